//! `tally node renew`: installs new certificates in a node's folder.

use std::path::{Path, PathBuf};

use admin::certificate::{Chain, ChainError, peer_host};
use clap::Args;
use cluster_client::clock::{Clock as _, SystemClock};
use files::keyfile;
use receipt::NodeId;

use super::parse_node_id;
use crate::cli::administrator::etc_folder::EtcFolder;
use crate::cli::shared::{CliError, CliResult, OrFail, Output, file_io, secrets};

/// The names of certificate and key as programs write them, and the table of node.toml with their paths.
const FILE_PAIRS: [(&str, &str, &str); 3] = [
    ("fullchain.pem", "privkey.pem", "api"),
    ("api.crt", "api.key", "api"),
    ("peer.crt", "peer.key", "peers"),
];

/// Install renewed certificates in a node's folder, while the node runs.
#[derive(Debug, Args)]
#[command(after_help = "\
It takes fullchain.pem and privkey.pem from certbot, or api.crt, api.key, peer.crt and peer.key
from `tally cert issue`: all pairs that it finds. If clients or other nodes would refuse a pair,
nothing is changed. The node reads new files within six seconds, and open connections stay.
Encrypted keys are opened with the node's own passphrase.

Examples:
  tally node renew n1 --from /etc/letsencrypt/live/report.example
  certbot certonly -d report.example -d n1.example --deploy-hook /usr/share/tally/certbot-hook")]
pub(crate) struct RenewCertificates {
    /// The node's id.
    #[arg(value_name = "ID", value_parser = parse_node_id)]
    id: NodeId,
    /// The folder with the new certificates.
    #[arg(long, value_name = "DIR")]
    from: PathBuf,
    /// Another root folder, such as that of a disk image.
    #[arg(long, value_name = "DIR", default_value = "/")]
    root: PathBuf,
    #[command(flatten)]
    passphrases: secrets::Passphrases,
}

struct NodeSettings {
    folder: PathBuf,
    settings: toml::Table,
}

impl NodeSettings {
    fn read(etc: &EtcFolder, id: &NodeId) -> CliResult<Self> {
        let folder = etc.path(id.as_str());
        let file = folder.join("node.toml");
        let settings = file_io::read_text(&file)?.parse().or_unreadable(&file)?;
        Ok(Self { folder, settings })
    }

    fn field(&self, table: &str, name: &str) -> CliResult<&str> {
        let value = self.settings.get(table).and_then(|table| table.get(name));
        value.and_then(toml::Value::as_str).ok_or_else(|| {
            let file = self.folder.join("node.toml");
            let what = format!("`{}` has no `{table}.{name}`", file.display());
            CliError::usage(what)
        })
    }
}

impl RenewCertificates {
    pub(super) fn run(self, output: Output) -> CliResult {
        let etc = EtcFolder::open(&self.root)?;
        let node = NodeSettings::read(&etc, &self.id)?;
        let new_files = self.checked_files(output, &node)?;
        etc.replace(&new_files)?;
        let paths = new_files.iter().map(|(path, _)| path.display().to_string());
        let renewed: Vec<String> = paths.collect();
        if renewed.is_empty() {
            let folder = self.from.display();
            let what = format!("there is no certificate with a key in `{folder}`");
            return Err(CliError::usage(what).advise(
                "give the folder with fullchain.pem and privkey.pem, or with api.crt and api.key",
            ));
        }
        output.print_files(&renewed)
    }

    /// The new files with their paths. If one is refused, none is installed.
    fn checked_files(
        &self,
        output: Output,
        node: &NodeSettings,
    ) -> CliResult<Vec<(PathBuf, String)>> {
        let mut accepted = Vec::new();
        for (certificate, key, table) in FILE_PAIRS {
            let certificate = self.from.join(certificate);
            let key = self.from.join(key);
            if !certificate.exists() || !key.exists() {
                continue;
            }
            let mut key_text = secrets::read_text(&key)?;
            if keyfile::is_sealed_pem(&key_text) {
                let installed = Some(node.folder.join("passphrase")).filter(|it| it.exists());
                let passphrase = self
                    .passphrases
                    .passphrase_text(output, installed.into_iter())?;
                key_text = secrets::open_pem(&key, &key_text, &passphrase)?;
            }
            let texts = [file_io::read_text(&certificate)?, key_text];
            self.check(node, table, &texts).map_err(|error| {
                let remedy = if table == "peers" {
                    "issue it with the authority of this node's ca.crt: `tally cert issue`"
                } else {
                    "its names must include the host of this node's `advertise`"
                };
                let what = format!("`{}` cannot be used", certificate.display());
                CliError::usage(what)
                    .caused_by(&error)
                    .advise(format!("{remedy}; nothing was changed"))
            })?;
            for (field, text) in ["certificate", "key"].into_iter().zip(texts) {
                accepted.push((node.folder.join(node.field(table, field)?), text));
            }
        }
        Ok(accepted)
    }

    /// Checks that clients or the other nodes would accept the new certificate.
    fn check(
        &self,
        node: &NodeSettings,
        table: &str,
        [certificate, key]: &[String; 2],
    ) -> Result<(), ChainError> {
        let chain = Chain::with_key(certificate.as_bytes(), key.as_bytes())?;
        let now = SystemClock::start().unix();
        let ca = node.field("peers", "ca").unwrap_or("ca.crt");
        let ca = std::fs::read(node.folder.join(Path::new(ca))).unwrap_or_default();
        if table == "peers" {
            return chain.accepted_by(&ca, &peer_host(self.id.as_str()), now);
        }
        let advertised = node.field("api", "advertise").unwrap_or_default();
        let (host, _) = advertised.rsplit_once(':').unwrap_or((advertised, ""));
        let host = host.trim_start_matches('[').trim_end_matches(']');
        chain.accepted_by_tools_or_browsers(&ca, host, now)
    }
}
