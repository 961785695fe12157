//! `tally cert`: makes a certificate authority and certificates for the nodes.

use std::path::{Path, PathBuf};

use admin::certificate::{self, CertificateAndKey, CertificateAuthority, Description, NodeName};
use caucus::ElectionId;
use clap::{Args, Subcommand};
use cluster_client::clock::{Clock as _, SystemClock};
use files::keyfile::Passphrase;
use files::whole::Access;
use serde::Serialize;

use crate::cli::shared::{
    CliResult, Exit, OrFail, Output, Passphrases, container, file_io, secrets,
};

/// Make and show certificates for the nodes.
#[derive(Debug, Subcommand)]
#[command(after_help = "\
`tally election new` makes all of them. Use `tally cert` to renew one, or to add a node.

All keys are encrypted. `issue` needs the passphrase of ca.key, and then the one that the node's
other keys have. If they differ, give --passphrase-file twice, in this order.

Example:
  tally cert init ca --election caucus-2028
  tally cert issue n4 --ca ca --election caucus-2028 --id n4 --ordinal 4 --host n4.example
  tally cert show n4/api.crt")]
pub(crate) enum CertCommand {
    Init(InitCa),
    Issue(IssueCertificates),
    Show(ShowCertificate),
}

/// Make a certificate authority: ca.crt, which is public, and ca.key, which signs.
#[derive(Debug, Args)]
pub(crate) struct InitCa {
    /// The folder to write to.
    folder: PathBuf,
    /// The election's name.
    #[arg(long, value_name = "NAME")]
    election: ElectionId,
    #[command(flatten)]
    encryption: secrets::Encryption,
    #[command(flatten)]
    passphrases: Passphrases,
}

/// Issue a node's two certificates: api.crt for clients, peer.crt for the other nodes.
#[derive(Debug, Args)]
pub(crate) struct IssueCertificates {
    /// The folder to write to.
    folder: PathBuf,
    /// The folder with ca.crt and ca.key.
    #[arg(long, value_name = "DIR")]
    ca: PathBuf,
    /// The election's name.
    #[arg(long, value_name = "NAME")]
    election: ElectionId,
    /// The node's id in the manifest.
    #[arg(long)]
    id: String,
    /// The node's ordinal in the manifest.
    #[arg(long)]
    ordinal: u64,
    /// Another name or address that clients use, besides localhost. Repeat it for each.
    #[arg(long = "host", value_name = "HOST")]
    hosts: Vec<String>,
    #[command(flatten)]
    encryption: secrets::Encryption,
    #[command(flatten)]
    passphrases: Passphrases,
}

/// Show the names and the period for which a certificate is valid.
#[derive(Debug, Args)]
pub(crate) struct ShowCertificate {
    /// PEM files.
    #[arg(required = true)]
    files: Vec<PathBuf>,
}

impl CertCommand {
    pub(crate) fn run(self, output: Output) -> CliResult {
        match self {
            CertCommand::Init(init) => init.run(output),
            CertCommand::Issue(issue) => issue.run(output),
            CertCommand::Show(show) => show.run(output),
        }
    }
}

impl InitCa {
    fn run(self, output: Output) -> CliResult {
        let ca = CertificateAuthority::new(&self.election, SystemClock::start().unix())?;
        let hint = secrets::CHOOSE_PASSPHRASE;
        let passphrase = self
            .encryption
            .passphrase(output, &self.passphrases, hint)?;
        let pairs = [("ca", ca.certificate_and_key())];
        output.print_files(&write_pairs(&self.folder, &pairs, passphrase.as_ref())?)
    }
}

impl IssueCertificates {
    fn run(self, output: Output) -> CliResult {
        let certificate = file_io::read_text(&self.ca.join("ca.crt"))?;
        let key_file = self.ca.join("ca.key");
        let key = self.passphrases.open_pem_file(output, &key_file)?;
        let ca = CertificateAuthority::open(CertificateAndKey { certificate, key })?;
        let node = NodeName {
            election: &self.election,
            id: &self.id,
            ordinal: self.ordinal,
        };
        let now = SystemClock::start().unix();
        let api_pair = ca.issue_api(&node, &self.hosts, now)?;
        let peer_pair = ca.issue_peer(&node, now)?;
        let files = Vec::from_iter(self.passphrases.files.last().cloned());
        let hint = "type the passphrase of this node's other keys, which the new ones get too";
        let last_file = Passphrases { files };
        let passphrase = self.encryption.passphrase(output, &last_file, hint)?;
        let pairs = [("api", &api_pair), ("peer", &peer_pair)];
        let written = write_pairs(&self.folder, &pairs, passphrase.as_ref())?;
        if let Ok(description) = certificate::describe(&api_pair.certificate) {
            output.say(&format!("valid until {}", description.not_after));
        }
        output.print_files(&written)
    }
}

#[derive(Serialize)]
struct CertificatesJson {
    certificates: Vec<Description>,
}

impl ShowCertificate {
    fn run(self, output: Output) -> CliResult {
        let describe = |file: &PathBuf| {
            certificate::describe(&file_io::read_text(file)?)
                .or_fail(Exit::Usage, format!("cannot show `{}`", file.display()))
        };
        let certificates = self.files.iter().map(describe);
        let certificates = certificates.collect::<CliResult<Vec<_>>>()?;
        let json = CertificatesJson { certificates };
        output.print_result("tally.certificates/v1", &json, || {
            let texts: Vec<String> = json.certificates.iter().map(describe_certificate).collect();
            texts.join("\n\n")
        })
    }
}

fn describe_certificate(description: &Description) -> String {
    let kind = if description.authority {
        "authority"
    } else {
        "node"
    };
    format!(
        "subject  {}\nissuer   {}\nkind     {kind}\nnames    {}\nvalid    {} to {}\nsha256   {}",
        description.subject,
        description.issuer,
        if description.names.is_empty() {
            "-".to_owned()
        } else {
            description.names.join(", ")
        },
        description.not_before,
        description.not_after,
        description.sha256,
    )
}

fn write_pairs(
    folder: &Path,
    pairs: &[(&str, &CertificateAndKey)],
    passphrase: Option<&Passphrase>,
) -> CliResult<Vec<String>> {
    container::expect_persistent(folder)?;
    let mut files = Vec::new();
    for (name, pair) in pairs {
        let key_file = format!("{name}.key");
        let advice = "choose another folder; keys are never overwritten";
        file_io::expect_absent(&folder.join(&key_file), advice)?;
        let sealed = passphrase.map(|it| secrets::seal_pem(&pair.key, it));
        let key = sealed.transpose()?.unwrap_or_else(|| pair.key.clone());
        let certificate = pair.certificate.clone();
        files.push((format!("{name}.crt"), certificate, Access::Everyone));
        files.push((key_file, key, Access::Owner));
    }
    let paths = files.iter().map(|(name, ..)| folder.join(name));
    let written = paths.map(|path| path.display().to_string()).collect();
    file_io::add_files(folder, files)?;
    Ok(written)
}
