//! Sets up a node's folder with its keys, certificates and settings.

use std::fmt::Write as _;
use std::net::{IpAddr, Ipv6Addr};
use std::path::PathBuf;
use std::process::Command;

use cluster_client::clock::{Clock as _, SystemClock};
use cluster_client::{CliError, CliResult, Exit, Narrator, OrFail};
use receipt::{Election, NodeId};

use super::EtcFolder;
use super::credentials::Credentials;

/// No timeouts of consensus are known to work for machines that are further apart.
pub const SLOWEST_ROUND_TRIP_MS: u64 = 80;

/// The values for `node.toml`. The template `settings.toml` explains them.
#[derive(Debug)]
pub struct NodeSettings<'a> {
    pub id: &'a NodeId,
    pub host: &'a str,
    pub port: u16,
    pub public_port: u16,
    pub listen: IpAddr,
    pub page_addresses: &'a [String],
    pub round_trip_ms: u64,
    pub desk_networks: &'a [String],
    pub proxies: &'a [IpAddr],
    pub witnesses: &'a [WitnessAddress],
    pub readers_address: Option<String>,
    pub day_and_zone: Option<(String, String)>,
}

#[derive(Debug, Clone)]
pub struct WitnessAddress {
    pub id: NodeId,
    pub url: String,
}

impl NodeSettings<'_> {
    /// Checks the keys and certificates in the folders `from`, and writes the node's folder. Returns its path.
    pub fn install(
        &self,
        narrator: impl Narrator,
        etc: &EtcFolder,
        election: &Election,
        from: &[PathBuf],
        ask_passphrase: impl Fn() -> CliResult<String>,
    ) -> CliResult<PathBuf> {
        let manifest = election.latest_version().manifest();
        let now = SystemClock::start().unix();
        let mut credentials = Credentials::find(narrator, from, self.id, election)?;
        let typed_passphrase = credentials.decrypt(&ask_passphrase)?;
        credentials.check(self.host, now)?;
        credentials.warn_of_expiry(narrator);
        let passphrase = credentials.passphrase(ask_passphrase, typed_passphrase)?;
        for WitnessAddress { id, .. } in self.witnesses {
            if !manifest.witnesses.iter().any(|line| line.id == *id) {
                let what = format!("the manifest has no witness `{id}`");
                return Err(CliError::usage(what).advise(
                    "a witness needs a line in the manifest: `tally election plan --example`",
                ));
            }
        }
        let settings = self.text(election, passphrase.as_deref());
        let mut files = credentials.into_files();
        files.push(("node.toml", settings.into_bytes()));
        files.extend(passphrase.map(|text| ("passphrase", text.into_bytes())));
        etc.add_folder(self.id.as_str(), &files)
    }

    fn text(&self, election: &Election, passphrase: Option<&str>) -> String {
        let passphrase = passphrase.map(|_| {
            "# To keep the passphrase encrypted instead, see the top of tally-node@.service.\n\
             passphrase_file = \"passphrase\"\n"
        });
        let proxies: Vec<String> = self.proxies.iter().map(|it| format!("\"{it}\"")).collect();
        let mut witnesses = String::new();
        for WitnessAddress { id, url } in self.witnesses {
            let url = toml::Value::from(url.as_str());
            // Writing to a string cannot fail.
            let _ = write!(witnesses, "\n[[witnesses]]\nid = \"{id}\"\nurl = {url}\n");
        }
        format!(
            include_str!("settings.toml"),
            id = self.id,
            election = election.id(),
            port = self.port,
            public_port = self.public_port,
            listen = bracket_ipv6(&self.listen.to_string()),
            pages = toml::Value::from(self.page_addresses.to_vec()),
            desks = self.desks_section(),
            raft = raft_timeouts(self.round_trip_ms),
            peers = self.port.saturating_add(1),
            operations = self.port.saturating_add(2),
            host = bracket_ipv6(self.host),
            passphrase = passphrase.unwrap_or_default(),
            fingerprint = tlog::b64::encode_hash(election.genesis()),
            proxies = proxies.join(", "),
            calendar = self.publisher_section(),
            witnesses = witnesses,
        )
    }

    fn desks_section(&self) -> String {
        if self.desk_networks.is_empty() {
            return "# [desks]\n# networks = [\"10.20.0.0/16\"]".to_owned();
        }
        let networks = toml::Value::from(self.desk_networks.to_vec());
        format!("[desks]\nnetworks = {networks}")
    }

    /// The date, the time zone and the address for published files and pages. A commented example stands for the first
    /// two if they were not given.
    fn publisher_section(&self) -> String {
        let calendar = match &self.day_and_zone {
            Some((day, zone)) => format!("day = \"{day}\"\ntime_zone = \"{zone}\""),
            None => "# day = \"2028-01-31\"\n# time_zone = \"America/Chicago\"".to_owned(),
        };
        let readers = self.readers_address.as_deref().map(toml::Value::from);
        let readers = readers.map_or_default(|it| format!("\nreaders = {it}"));
        format!("[publisher]\n{calendar}{readers}")
    }
}

/// The section `[raft]` of a node's configuration, or nothing if the defaults fit. These are the rows of "Machines far
/// apart" in `docs/configuration.md`.
pub fn raft_timeouts(round_trip_ms: u64) -> String {
    let [heartbeat, min, max] = match round_trip_ms {
        ..=10 => return String::new(),
        11..=45 => [80, 250, 350],
        _ => [320, 1000, 1400],
    };
    format!(
        "\n# For round trips of {round_trip_ms} ms. Use the same on all nodes.\n[raft]\nheartbeat_ms = {heartbeat}\n\
         election_min_ms = {min}\nelection_max_ms = {max}\n"
    )
}

/// A host as it is written before a colon.
pub fn bracket_ipv6(host: &str) -> String {
    let parsed = host.parse::<Ipv6Addr>();
    parsed.map_or_else(|_| host.to_owned(), |address| format!("[{address}]"))
}

/// Returns when the node has told systemd that it is ready.
pub fn start_service(service: &str) -> CliResult<()> {
    let message = format!("the node is installed, but {service} did not start");
    let result = Command::new("systemctl")
        .args(["enable", "--now", "--", service])
        .output();
    let result = result.or_fail(Exit::Failed, &message)?;
    if result.status.success() {
        return Ok(());
    }
    Err(CliError::new(Exit::Failed, message)
        .why(String::from_utf8_lossy(&result.stderr).trim())
        .advise(format!(
            "`journalctl --unit {service}` says why; then run this command again"
        )))
}
