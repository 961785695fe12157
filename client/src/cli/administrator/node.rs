//! `tally node`: makes a node's keys and sets up its folder, on its own machine.

pub(crate) mod install;
mod service;

use std::path::PathBuf;

use clap::{Args, Subcommand};
use cluster_client::random::{Random as _, SystemRandom};
use files::keyfile::{Passphrase, SecretKey};
use files::whole::Access;
use receipt::NodeId;
use serde::Serialize;
use setup::make_log_key;
use setup::node::{EtcFolder, renew_certificates};
use tlog::{CosignerKey, Origin, SignerKey};

use crate::cli::shared::secrets::{self, Passphrases};
use crate::cli::shared::{CliError, CliResult, Exit, OrFail, Output, container, file_io};

/// Make a node's keys and set up its folder, on its own machine.
#[derive(Debug, Subcommand)]
pub(crate) enum NodeCommand {
    Keygen(Keygen),
    Install(Box<install::InstallNode>),
    Renew(RenewCertificates),
    Service(Box<service::InstallService>),
}

/// Make a node's two keys, encrypted, and print its line for the manifest.
#[derive(Debug, Args)]
#[command(after_help = "\
The cosigner key belongs to the node and never leaves it. All nodes of a log share the log key:
the first node makes it, and every other node and spare gets it with --log-key. Programs that
store one key for the log then accept its checkpoints, whichever node leads. Carry the encrypted
file by hand, and send its passphrase another way. The new node encrypts it with its own
passphrase: with two --passphrase-file, the first is for the new keys, and the second opens the
file.

Give only the printed line to the authority. Never reuse an id or an ordinal; a node that has lost
its keys needs new ones. The passphrase is typed or read from a file. The node reads it from
`keys.passphrase_file`, or from the service manager's credential `tally-passphrase`.

Examples:
  tally node keygen --id n1 --origin tally.example/caucus-2028 --out keys
  tally node keygen --id n2 --origin tally.example/caucus-2028 --out keys --log-key usb/log.key")]
pub(crate) struct Keygen {
    /// The node's id, such as n1.
    #[arg(long, value_name = "ID", value_parser = parse_node_id)]
    id: NodeId,
    /// The node's ordinal in consensus [default: the number at the end of its id].
    #[arg(long, value_name = "NUMBER")]
    ordinal: Option<u64>,
    /// The log's name.
    #[arg(long, value_parser = crate::cli::authority::parse_origin)]
    origin: Origin,
    /// The folder for log.key and cosigner.key; neither file may exist.
    #[arg(long, value_name = "DIR")]
    out: PathBuf,
    /// The log key that the first node made: its `log.key`. Without it a new one is made.
    #[arg(long, value_name = "FILE")]
    log_key: Option<PathBuf>,
    /// Make the keys of a spare, which takes part only after it has replaced a node.
    #[arg(long)]
    spare: bool,
    /// Write the keys unencrypted, for development.
    #[arg(long, conflicts_with = "files")]
    plain: bool,
    #[command(flatten)]
    passphrases: Passphrases,
}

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
    passphrases: Passphrases,
}

#[derive(Serialize)]
struct WrittenKeys {
    cosigner_key: String,
    line: String,
    log_key: String,
}

impl NodeCommand {
    pub(crate) fn run(self, output: Output) -> CliResult {
        match self {
            NodeCommand::Keygen(keygen) => keygen.run(output),
            NodeCommand::Install(install) => install.run(output),
            NodeCommand::Renew(renew) => renew.run(output),
            NodeCommand::Service(service) => service.run(output),
        }
    }
}

impl Keygen {
    fn run(self, output: Output) -> CliResult {
        let id = self.id.as_str();
        let id_number = id.trim_start_matches(|c: char| !c.is_ascii_digit());
        let ordinal = self.ordinal.or_else(|| id_number.parse().ok());
        let ordinal = ordinal.filter(|it| (1..=receipt::MAX_ORDINAL).contains(it));
        let ordinal = ordinal.ok_or_else(|| {
            CliError::usage("the node's ordinal was not given")
                .advise("give --ordinal NUMBER; no node may have had it before")
        })?;
        let name = self.origin.cosigner_name(id);
        let name = name.or_fail(Exit::Usage, "the node's key cannot be named")?;
        let log = SecretKey::Signer(self.log_key(output)?);
        let cosigner = SecretKey::Cosigner(CosignerKey::from_seed(name, SystemRandom.seed()));
        let passphrase = (!self.plain).then(|| self.new_passphrase(output));
        let passphrase = passphrase.transpose()?;
        container::expect_persistent(&self.out)?;
        let mut files = Vec::new();
        for (name, key) in [("log.key", &log), ("cosigner.key", &cosigner)] {
            let advice = "keys are never overwritten; if a key was lost, add a new node";
            file_io::expect_absent(&self.out.join(name), advice)?;
            let text = secrets::key_text(key, passphrase.as_ref())?;
            files.push((name, text, Access::Owner));
        }
        file_io::add_files(&self.out, files)?;
        let keyword = if self.spare { "spare" } else { "node" };
        let id = &self.id;
        let log = log.verifier();
        let cosigner = cosigner.verifier();
        let keys = WrittenKeys {
            cosigner_key: self.out.join("cosigner.key").display().to_string(),
            line: format!("{keyword} {ordinal} {id} {log} {cosigner}"),
            log_key: self.out.join("log.key").display().to_string(),
        };
        output.say("keep the secret keys here; give this line to the authority, for the manifest:");
        output.print_result("tally.node-keys/v1", &keys, || keys.line.clone())
    }

    fn log_key(&self, output: Output) -> CliResult<SignerKey> {
        let Some(file) = &self.log_key else {
            return Ok(make_log_key(&self.origin, &mut SystemRandom));
        };
        let key = self.passphrases.open_signer(output, file)?;
        let name = key.verifier().name();
        let origin = &self.origin;
        if name == origin.key_name() {
            return Ok(key);
        }
        let what = format!("`{}` is not the key of `{origin}`", file.display());
        Err(CliError::usage(what)
            .why(format!("it is the key of {name}"))
            .advise("give the `log.key` of the first node of this log"))
    }

    /// The passphrase for this node's keys. A second file only opens the given log key.
    fn new_passphrase(&self, output: Output) -> CliResult<Passphrase> {
        let mut passphrases = self.passphrases.clone();
        if self.log_key.is_some() {
            passphrases.files.truncate(1);
        }
        passphrases.new_passphrase(output)
    }
}

impl RenewCertificates {
    fn run(self, output: Output) -> CliResult {
        let etc = EtcFolder::open(&self.root)?;
        let renewed = renew_certificates(output, &etc, &self.id, &self.from, |installed| {
            self.passphrases
                .passphrase_text(output, installed.into_iter())
        })?;
        output.print_files(&renewed)
    }
}

fn parse_node_id(text: &str) -> Result<NodeId, String> {
    NodeId::parse(text)
        .ok_or_else(|| "an id is 1 to 32 of a-z 0-9 and `-`, first a letter or digit".to_owned())
}
