//! `tally node install`: sets up a node's folder below `/etc/tally` with its keys, certificates and settings.

use std::net::IpAddr;
use std::path::PathBuf;

use clap::Args;
use receipt::NodeId;
use serde::Serialize;
use setup::SLOWEST_ROUND_TRIP_MS;
use setup::node::{EtcFolder, NodeSettings, WitnessAddress};

use super::parse_node_id;
use crate::cli::shared::card_addresses::ReadersFlag;
use crate::cli::shared::zone_flag::ZoneFlag;
use crate::cli::shared::{BundleFlags, CliResult, Output, Passphrases, trust, warn};

/// Set up this machine for a node: its folder below /etc/tally, with settings, keys and certificates.
#[derive(Debug, Args)]
#[command(after_help = "\
Run it as root on the node's machine. It takes log.key and cosigner.key from `tally node keygen`,
and api.crt, api.key, peer.crt, peer.key and ca.crt from `tally cert issue`, and checks them
against the election's bundle. It does not change existing files. The passphrase of the keys is
typed or read from a file.

The folder belongs to root and the group tally (mode 750, files 640). The node keeps its data in
/var/lib/tally/ID.

Example:
  tally node install n1 --host n1.example --from n1 --bundle bundle
  systemctl enable --now tally-node@n1")]
pub(crate) struct InstallNode {
    /// The node's id in the manifest, such as n1.
    #[arg(value_name = "ID", value_parser = parse_node_id)]
    id: NodeId,
    /// The name or address under which clients and the other nodes reach this machine.
    #[arg(long, value_name = "HOST", value_parser = parse_host)]
    host: String,
    /// A folder with keys or certificates. Repeat it for each.
    #[arg(long, value_name = "DIR", default_value = ".")]
    from: Vec<PathBuf>,
    /// The port for clients. The other nodes use the next port, and Prometheus the one after it.
    #[arg(long, value_name = "PORT", default_value_t = 7100, value_parser = clap::value_parser!(u16).range(1..=65_533))]
    port: u16,
    /// The port that clients are told, if the firewall leads it to --port, such as 443 [default: that of --port].
    #[arg(long, value_name = "PORT", value_parser = clap::value_parser!(u16).range(1..))]
    public_port: Option<u16>,
    /// The address to listen on; `::` is for both IPv6 and IPv4.
    #[arg(long, value_name = "ADDRESS", default_value = "0.0.0.0")]
    listen: IpAddr,
    /// An address on the cards, such as `https://report.example`. Repeat it for each that the certificate may lack.
    #[arg(long = "page", value_name = "URL", value_parser = parse_page)]
    pages: Vec<String>,
    /// The slowest round trip between two machines. It chooses the timeouts, so give the same for every node.
    #[arg(long, value_name = "MILLISECONDS", default_value_t = 0, value_parser = clap::value_parser!(u64).range(..=SLOWEST_ROUND_TRIP_MS))]
    round_trip: u64,
    /// A network from which people may work at headquarters. Repeat it for each [default: all].
    #[arg(long = "desk-network", value_name = "NETWORK", value_parser = parse_network)]
    desk_networks: Vec<String>,
    /// The address of a proxy in front of the nodes that uses the PROXY protocol. Repeat it for each.
    #[arg(long = "proxy", value_name = "ADDRESS")]
    proxies: Vec<IpAddr>,
    /// An outside witness of the manifest with its address, such as w1=https://witness.example. Repeat it for each.
    #[arg(long = "witness", value_name = "ID=URL", value_parser = parse_witness)]
    witnesses: Vec<WitnessAddress>,
    #[command(flatten)]
    readers: ReadersFlag,
    #[command(flatten)]
    zone_flag: ZoneFlag,
    /// Another root folder, such as that of a disk image.
    #[arg(long, value_name = "DIR", default_value = "/")]
    root: PathBuf,
    #[command(flatten)]
    trust: BundleFlags,
    #[command(flatten)]
    passphrases: Passphrases,
}

#[derive(Serialize)]
struct InstalledNode {
    fingerprint: String,
    folder: String,
}

impl InstallNode {
    pub(super) fn run(self, output: Output) -> CliResult {
        let etc = EtcFolder::open(&self.root)?;
        etc.require_absent(self.id.as_str())?;
        let election = &trust::open_bundle(&self.trust)?.election;
        let opens = election.latest_version().manifest().opens_at;
        let node = NodeSettings {
            id: &self.id,
            host: &self.host,
            port: self.port,
            public_port: self.public_port.unwrap_or(self.port),
            listen: self.listen,
            page_addresses: &self.pages,
            round_trip_ms: self.round_trip,
            desk_networks: &self.desk_networks,
            proxies: &self.proxies,
            witnesses: &self.witnesses,
            readers_address: self.readers.address(),
            day_and_zone: self.zone_flag.day_and_zone(opens),
        };
        let folder = node.install(output, &etc, election, &self.from, || {
            let files = self.from.iter().map(|folder| folder.join("passphrase"));
            self.passphrases
                .passphrase_text(output, files.filter(|it| it.exists()))
        })?;
        let fingerprint = receipt::Fingerprint::of(*election.genesis()).to_string();
        if self.trust.fingerprint.is_none() {
            warn(&format!(
                "compare the fingerprint with the published one: {fingerprint}"
            ));
        }
        let folder = folder.display();
        let installed = InstalledNode {
            fingerprint,
            folder: folder.to_string(),
        };
        output.print_result("tally.node-installed/v1", &installed, || {
            let id = &self.id;
            format!("{folder} is ready. Start the node: systemctl enable --now tally-node@{id}")
        })
    }
}

fn parse_witness(text: &str) -> Result<WitnessAddress, &'static str> {
    const FORMAT: &str = "write ID=URL, such as w1=https://witness.example";
    let (id, url) = text.split_once('=').ok_or(FORMAT)?;
    let is_url = url.starts_with("https://") || url.starts_with("http://");
    Ok(WitnessAddress {
        id: NodeId::parse(id).ok_or(FORMAT)?,
        url: is_url.then(|| url.to_owned()).ok_or(FORMAT)?,
    })
}

/// Parses a name or an address without a port.
pub(crate) fn parse_host(text: &str) -> Result<String, String> {
    // DNS panels show names with a final dot, which no certificate has.
    let text = text.strip_suffix('.').unwrap_or(text);
    rustls_pki_types::ServerName::try_from(text)
        .map(|_| text.to_owned())
        .map_err(|_| "write a name such as n1.example, or an address, without a port".to_owned())
}

/// Parses an address, or a network such as `192.0.2.0/24`.
pub(crate) fn parse_network(text: &str) -> Result<String, String> {
    let (address, prefix) = text.split_once('/').unwrap_or((text, "0"));
    match (address.parse(), prefix.parse::<u8>()) {
        (Ok(IpAddr::V4(_)), Ok(..=32)) | (Ok(IpAddr::V6(_)), Ok(..=128)) => Ok(text.to_owned()),
        _ => Err("write an address, or a network such as 192.0.2.0/24".to_owned()),
    }
}

fn parse_page(text: &str) -> Result<String, String> {
    let address = reqwest::Url::parse(text).ok();
    let address = address.filter(|it| it.scheme() == "https");
    let origin = address.map(|it| it.origin().ascii_serialization());
    origin.ok_or_else(|| "write an address such as https://report.example".to_owned())
}
