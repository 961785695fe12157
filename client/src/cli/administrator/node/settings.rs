//! The text of `node.toml` for a node that runs as a service: the template `settings.toml`, filled in.

use std::fmt::Write as _;
use std::net::{IpAddr, Ipv6Addr};

use caucus::ElectionId;
use merkle::Hash;
use note::b64;
use receipt::NodeId;

/// No timeouts are known to work for machines that are further apart.
pub(crate) const SLOWEST_ROUND_TRIP_MS: u64 = 80;

#[derive(Debug, Clone)]
pub(super) struct WitnessAddress {
    pub(super) id: NodeId,
    url: String,
}

impl WitnessAddress {
    /// Parses `ID=URL`.
    pub(super) fn parse(text: &str) -> Result<Self, String> {
        let read = || {
            let (id, url) = text.split_once('=')?;
            let is_url = url.starts_with("https://") || url.starts_with("http://");
            Some(Self {
                id: NodeId::parse(id)?,
                url: is_url.then(|| url.to_owned())?,
            })
        };
        read().ok_or_else(|| "write ID=URL, such as w1=https://witness.example".to_owned())
    }
}

/// The values for the template.
#[derive(Debug)]
pub(super) struct Settings<'s> {
    pub(super) id: &'s NodeId,
    pub(super) election: &'s ElectionId,
    pub(super) genesis: &'s Hash,
    pub(super) host: &'s str,
    /// The port for clients. The next port is for the other nodes, and the one after it for Prometheus.
    pub(super) port: u16,
    pub(super) public_port: u16,
    pub(super) listen: IpAddr,
    pub(super) page_urls: &'s [String],
    pub(super) round_trip_ms: u64,
    pub(super) desk_networks: &'s [String],
    pub(super) has_passphrase: bool,
    pub(super) proxies: &'s [IpAddr],
    pub(super) witnesses: &'s [WitnessAddress],
    /// The date and the time zone of the caucuses.
    pub(super) calendar: Option<(String, String)>,
    pub(super) readers: Option<String>,
}

impl Settings<'_> {
    pub(super) fn text(&self) -> String {
        let passphrase = if self.has_passphrase {
            "# To keep the passphrase encrypted instead, see the top of tally-node@.service.\n\
             passphrase_file = \"passphrase\"\n"
        } else {
            ""
        };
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
            election = self.election,
            port = self.port,
            public_port = self.public_port,
            listen = bracket_ipv6(&self.listen.to_string()),
            pages = toml::Value::from(self.page_urls.to_vec()),
            desks = self.desks_section(),
            raft = ceremony::raft_timeouts(self.round_trip_ms),
            peers = self.port.saturating_add(1),
            operations = self.port.saturating_add(2),
            host = bracket_ipv6(self.host),
            passphrase = passphrase,
            fingerprint = b64::encode_hash(self.genesis),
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
        let calendar = match &self.calendar {
            Some((day, zone)) => format!("day = \"{day}\"\ntime_zone = \"{zone}\""),
            None => "# day = \"2028-01-31\"\n# time_zone = \"America/Chicago\"".to_owned(),
        };
        let readers = self.readers.as_deref().map(toml::Value::from);
        let readers = readers.map(|it| format!("\nreaders = {it}"));
        format!("[publisher]\n{calendar}{}", readers.unwrap_or_default())
    }
}

/// A host as it is written before a colon.
pub(crate) fn bracket_ipv6(host: &str) -> String {
    let parsed = host.parse::<Ipv6Addr>();
    parsed.map_or_else(|_| host.to_owned(), |address| format!("[{address}]"))
}
