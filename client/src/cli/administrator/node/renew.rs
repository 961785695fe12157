//! `tally node renew`: installs new certificates in a node's folder.

use std::path::PathBuf;

use clap::Args;
use receipt::NodeId;
use setup::node::{EtcFolder, renew_certificates};

use super::parse_node_id;
use crate::cli::shared::{CliResult, Output, secrets};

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

impl RenewCertificates {
    pub(super) fn run(self, output: Output) -> CliResult {
        let etc = EtcFolder::open(&self.root)?;
        let renewed = renew_certificates(output, &etc, &self.id, &self.from, |installed| {
            self.passphrases
                .passphrase_text(output, installed.into_iter())
        })?;
        output.print_files(&renewed)
    }
}
