//! Flags that several commands share. Each can be given by an environment variable.

use std::path::{Path, PathBuf};
use std::time::Duration;

use admin::desks::DeskClient;
use caucus::Telephone;
use clap::Args;
use cluster_client::connection::{Connections, NodeAddress};
use cluster_client::disk::Directory;
use cluster_client::outbox::Outbox;
use cluster_client::retry::RetrySchedule;
use receipt::Fingerprint;

use super::expected_election::ExpectedElection;
use super::{Advise, CliError, CliResult, Exit, OrFail, Output, file_io, warn};

pub(crate) fn parse_telephone(text: &str) -> Result<Telephone, &'static str> {
    Telephone::parse(text).ok_or("a telephone number is written like 515-555-0100")
}

/// The addresses of the nodes and their certificate authority.
#[derive(Debug, Clone, Args)]
#[command(next_help_heading = "Cluster")]
pub(crate) struct NetworkFlags {
    /// Addresses of all nodes, separated by commas. The client uses any that responds.
    #[arg(
        long,
        env = "TALLY_NODES",
        value_delimiter = ',',
        value_name = "HOST:PORT"
    )]
    pub(crate) nodes: Vec<NodeAddress>,
    /// Certificate of the authority that signed the nodes' certificates (PEM) [default: the system's].
    #[arg(long, env = "TALLY_CA", value_name = "FILE")]
    pub(crate) ca: Option<PathBuf>,
    #[command(flatten)]
    pub(crate) election: ExpectedElection,
}

impl NetworkFlags {
    /// Prepares connections to the nodes; it sends nothing yet.
    pub(crate) fn connect(&self) -> CliResult<Connections> {
        let ca = file_io::read(self.ca_file()?)?;
        let connections = Connections::open(&self.nodes, &ca);
        let connections = connections.or_fail(Exit::Usage, "cannot set up the connections")?;
        Ok(connections.only_for_election(self.election.0))
    }

    /// The clients for headquarters on each node. Call this inside the runtime that drives the connections.
    pub(crate) fn desk_client(&self) -> CliResult<DeskClient> {
        // Fails with the same messages as other commands if a flag is missing.
        self.connect()?;
        let ca = file_io::read(self.ca_file()?)?;
        let desks = DeskClient::open(&self.nodes, &ca);
        let desks = desks.or_fail(Exit::Usage, "cannot set up the connections")?;
        Ok(desks.of_election(self.election.0))
    }

    /// The file with the authority's certificate. Fails if no nodes were given.
    pub(crate) fn ca_file(&self) -> CliResult<&Path> {
        if self.nodes.is_empty() {
            return Err(CliError::usage("no nodes were given")
                .advise("give --nodes host:port,host:port or set TALLY_NODES"));
        }
        let ca_flag = self.ca.as_deref();
        let file = ca_flag.or_else(|| system_ca_file().map(Path::new));
        file.ok_or_else(|| {
            CliError::usage("no certificate to verify the nodes")
                .advise("give --ca FILE or set TALLY_CA; the party has this file as ca.crt, and it is no secret")
        })
    }
}

/// The file with the public authorities that this system trusts, if it has one.
pub(crate) fn system_ca_file() -> Option<&'static str> {
    // Debian and Ubuntu, Fedora, macOS.
    let files = [
        "/etc/ssl/certs/ca-certificates.crt",
        "/etc/pki/tls/certs/ca-bundle.crt",
        "/etc/ssl/cert.pem",
    ];
    files.into_iter().find(|file| Path::new(file).is_file())
}

/// The election bundle and its fingerprint.
#[derive(Debug, Clone, Args)]
#[command(next_help_heading = "Trust")]
pub(crate) struct BundleFlags {
    /// Folder of the election bundle.
    #[arg(long, env = "TALLY_BUNDLE", value_name = "DIR")]
    pub(crate) bundle: Option<PathBuf>,
    /// The election's fingerprint as published: 34 letters and digits, or the whole hash.
    #[arg(long, env = "TALLY_FINGERPRINT", value_name = "CODE", value_parser = Fingerprint::parse)]
    pub(crate) fingerprint: Option<Fingerprint>,
}

impl BundleFlags {
    /// The exit of a check that has passed. Without a fingerprint it has only shown that the data fit some bundle.
    pub(crate) fn exit_after_check(&self) -> Exit {
        if self.fingerprint.is_some() {
            return Exit::Done;
        }
        warn(
            "not verified, because a forger can make a bundle too; give --fingerprint CODE, as it was published before the night",
        );
        Exit::CannotVerify
    }

    /// Warns if the fingerprint is the short code of earlier elections. The client accepts it, but the author of the
    /// election could have made a second one with the same code.
    pub(crate) fn warn_if_short_fingerprint(&self, output: Output) {
        if self.fingerprint.is_some_and(|code| code.is_short()) {
            output.say(
                "the fingerprint given is a short code, and two elections can be made with the same one; \
                 `tally election fingerprint` prints the long one to compare",
            );
        }
    }
}

/// The nodes to ask, and the election that they must serve.
#[derive(Debug, Clone, Args)]
pub(crate) struct NetworkAndBundleFlags {
    #[command(flatten)]
    pub(crate) network: NetworkFlags,
    #[command(flatten)]
    pub(crate) bundle_flags: BundleFlags,
}

/// A folder of this program among the user's data.
pub(crate) fn data_folder(name: &str) -> Option<PathBuf> {
    let env_path = |name| std::env::var_os(name).map(PathBuf::from);
    let data_home =
        env_path("XDG_DATA_HOME").or_else(|| Some(env_path("HOME")?.join(".local/share")));
    Some(data_home?.join("tally").join(name))
}

/// The outbox folder.
#[derive(Debug, Clone, Args)]
#[command(next_help_heading = "Outbox")]
pub(crate) struct OutboxFolder {
    /// Folder in which every signed report or act is saved before it is sent [default: ~/.local/share/tally/outbox].
    #[arg(long, env = "TALLY_OUTBOX", value_name = "DIR")]
    pub(crate) outbox: Option<PathBuf>,
}

impl OutboxFolder {
    pub(crate) fn folder(&self) -> CliResult<PathBuf> {
        let folder = self.outbox.clone().or_else(|| data_folder("outbox"));
        folder.ok_or_else(|| {
            CliError::usage("no folder for the outbox")
                .why("neither TALLY_OUTBOX nor HOME is set")
                .advise("give --outbox DIR")
        })
    }

    pub(crate) fn open(&self) -> CliResult<Outbox<Directory>> {
        let folder = self.folder()?;
        if !folder.exists() {
            // Reports may be under an embargo. A disk without permissions must not stop one.
            let _ = file_io::make_private_folder(&folder);
        }
        let what = format!("cannot open the outbox `{}`", folder.display());
        Directory::open(&folder)
            .map(Outbox::new)
            .or_fail(Exit::Failed, what)
            .advise("nothing was sent; give another folder with --outbox DIR")
    }
}

/// How long to retry.
#[derive(Debug, Clone, Copy, Args)]
pub(crate) struct RetryFlag {
    /// How many seconds to retry before it reports "not sent yet, safe here".
    #[arg(long, value_name = "SECONDS", default_value_t = 20)]
    pub(crate) wait: u64,
}

impl RetryFlag {
    pub(crate) fn schedule(self) -> RetrySchedule {
        RetrySchedule {
            time_limit: Duration::from_secs(self.wait),
            ..RetrySchedule::default()
        }
    }
}
