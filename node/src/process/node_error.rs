//! Why a node did not start or stopped running: one sentence each, with an exit code for the service manager.

use std::error::Error;
use std::io;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::time::Duration;

use crate::config::ConfigError;
use crate::process::system_errors::{self, SystemErrorKind, with_advice};

/// The error that ended a node. Its text says what to do.
#[derive(Debug, thiserror::Error)]
pub enum NodeError {
    /// The configuration, or a file it names, cannot be used.
    #[error("{}", with_advice(.0.to_string()))]
    Config(#[from] ConfigError),
    #[error("{what} `{}`: {}", file.display(), with_advice(reason.clone()))]
    Credential {
        /// The expected content of the file.
        what: &'static str,
        file: PathBuf,
        reason: String,
    },
    /// A listener's port is taken or may not be bound.
    #[error(
        "{listener} listener cannot bind {address}: {source}; stop what uses it or change `{listener}.listen`"
    )]
    Bind {
        /// The section of the configuration.
        listener: &'static str,
        address: SocketAddr,
        source: io::Error,
    },
    /// The data directory is in use by another process.
    #[error("{0}; stop the other process or change `data_dir`")]
    Locked(#[source] store::Error),
    /// The data directory cannot be used: another node's, damaged, or unreadable.
    #[error("{}", with_advice(error_chain(.0)))]
    Directory(#[source] store::Error),
    /// Another file that the node needs cannot be opened.
    #[error("{action} `{}`: {}", file.display(), with_advice(source.to_string()))]
    File {
        action: &'static str,
        file: PathBuf,
        source: io::Error,
    },
    /// The keys, certificates, configuration and manifest do not belong together.
    #[error("{what}; {advice}")]
    Identity { what: String, advice: &'static str },
    #[error(
        "this is build {build}, and the cluster is frozen at {}; install that build, or let this one in \
         with `tally cluster upgrade`", .allowed.join(" and ")
    )]
    BuildNotAllowed { build: String, allowed: Vec<String> },
    #[error("the state in `{}` is inconsistent: {reason}; keep the directory as evidence and replace this node", directory.display())]
    Broken { directory: PathBuf, reason: String },
    /// The state on the disk cannot be read. The reason says what to do.
    #[error("{0}")]
    UnreadableState(#[source] ledger::Fault),
    /// The state is missing, the log no longer reaches back to its first entry, and no other member sent a snapshot in
    /// this time.
    #[error(
        "the state is missing, the log no longer reaches back to its beginning, and no other member sent a snapshot within {} seconds; start the other nodes, then this node again", .0.as_secs()
    )]
    NoSnapshot(Duration),
    /// A power failure tore the end of the log, and too few other members reported in this time which leader they
    /// follow.
    #[error(
        "a power failure tore the end of this node's log, where a vote or reports may be missing, and too few \
         of the other nodes said within {} seconds whom they follow; start them, then this node again; \
         if they are permanently lost or torn as well, `--accept-torn-log` starts it on the rest", .0.as_secs()
    )]
    TornLog(Duration),
    /// The disk failed while the node ran. Nothing was acknowledged after that.
    #[error(
        "the disk failed: {0}; nothing more was acknowledged; check the disk and its free space, then start the node again"
    )]
    Disk(String),
    #[error("consensus has stopped: {0}")]
    Replica(String),
    /// The operating system refused something else.
    #[error("{action}: {source}")]
    System {
        action: &'static str,
        source: io::Error,
    },
    #[error("a task of the node has panicked; its last log lines name it")]
    Panicked,
}

impl NodeError {
    pub(crate) fn credential(
        what: &'static str,
        file: &Path,
        reason: &(impl ToString + ?Sized),
    ) -> Self {
        let file = file.to_owned();
        let reason = reason.to_string();
        Self::Credential { what, file, reason }
    }

    pub fn system(action: &'static str, error: impl Into<Box<dyn Error + Send + Sync>>) -> Self {
        let source = io::Error::other(error);
        Self::System { action, source }
    }

    /// The process's exit code, with the numbers of `sysexits.h`:
    /// - 64: the configuration or a file that it names is wrong
    /// - 73: another process uses the port or the directory
    /// - 74: the disk failed, and may work again
    /// - 75: the start can succeed later
    /// - 78: the node must not run with this directory, identity or build
    /// - 70: all other errors
    pub fn exit_code(&self) -> u8 {
        match self {
            _ if self.is_disk_error() => 74,
            Self::Config(_) | Self::Credential { .. } => 64,
            Self::Bind { .. } | Self::Locked(_) => 73,
            Self::Directory(_)
            | Self::Identity { .. }
            | Self::BuildNotAllowed { .. }
            | Self::Broken { .. }
            | Self::UnreadableState(_) => 78,
            Self::Disk(_) => 74,
            Self::NoSnapshot(_) | Self::TornLog(_) => 75,
            Self::Replica(_) | Self::System { .. } | Self::File { .. } | Self::Panicked => 70,
        }
    }

    /// Whether reading or writing failed, without a sign of damage or of a wrong path. The service manager must then
    /// start the node again.
    pub(crate) fn is_disk_error(&self) -> bool {
        let cause = system_errors::cause(&self.to_string());
        match self {
            Self::Disk(_) => true,
            Self::Directory(store::Error::Disk { .. } | store::Error::Stopped { .. }) => {
                cause != Some(SystemErrorKind::Setup)
            }
            // The step that failed reports the system's error as its own.
            Self::Config(_)
            | Self::Credential { .. }
            | Self::Directory(_)
            | Self::File { .. }
            | Self::UnreadableState(_)
            | Self::Replica(_) => cause == Some(SystemErrorKind::Disk),
            Self::Bind { .. }
            | Self::Locked(_)
            | Self::Identity { .. }
            | Self::BuildNotAllowed { .. }
            | Self::Broken { .. }
            | Self::NoSnapshot(_)
            | Self::TornLog(_)
            | Self::System { .. }
            | Self::Panicked => false,
        }
    }
}

/// An error with its causes. No text is repeated.
pub(crate) fn error_chain(error: &dyn Error) -> String {
    let mut text = error.to_string();
    let mut cause = error.source();
    while let Some(error) = cause {
        let reason = error.to_string();
        if !text.ends_with(&reason) {
            text = format!("{text}: {reason}");
        }
        cause = error.source();
    }
    text
}

impl From<store::Error> for NodeError {
    fn from(error: store::Error) -> Self {
        match error {
            store::Error::Locked { .. } => Self::Locked(error),
            store::Error::ForeignDirectory { .. }
            | store::Error::Damaged { .. }
            | store::Error::OtherVersion { .. }
            | store::Error::Stopped { .. }
            | store::Error::Misuse { .. }
            | store::Error::Disk { .. } => Self::Directory(error),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn exit_code_is_74_for_disk_errors_at_every_step() {
        let exit_codes = |errno| {
            let source = || io::Error::from_raw_os_error(errno);
            let action = "read";
            let file = PathBuf::from("file");
            let table = ledger::Table::Side;
            let what = source().to_string();
            let errors = [
                NodeError::Config(ConfigError::Unreadable {
                    file: file.clone(),
                    source: source(),
                }),
                NodeError::credential("secret key", &file, &source()),
                NodeError::from(store::Error::Disk {
                    action: action.to_owned(),
                    source: source().into(),
                }),
                NodeError::UnreadableState(ledger::Fault::Storage { table, what }),
                NodeError::File {
                    action,
                    file,
                    source: source(),
                },
                NodeError::Replica(source().to_string()),
            ];
            errors.map(|error| error.exit_code())
        };
        let failed = 5;
        let full = 28;
        let read_only = 30;
        let stale_errno = 116;
        let quota = 122;
        for errno in [failed, full, read_only, stale_errno, quota] {
            assert_eq!(exit_codes(errno), [74; 6], "error {errno}");
        }
        let missing = 2;
        let denied = 13;
        let not_a_folder = 20;
        for errno in [missing, denied, not_a_folder] {
            assert_eq!(exit_codes(errno), [64, 64, 78, 78, 70, 70], "error {errno}");
        }
    }

    /// The text names the path, the reason and what to do, for every kind of file.
    #[test]
    fn a_file_that_cannot_be_opened_is_named_with_the_reason_and_the_cure() {
        let denied = || io::Error::from_raw_os_error(13);
        let directory = NodeError::from(store::Error::Disk {
            action: "open `/var/lib/tally/lock`".to_owned(),
            source: denied().into(),
        });
        let advice = "Permission denied (os error 13); the user that runs the node may not use it; \
                    `chown` gives it to that user";
        assert_eq!(
            directory.to_string(),
            format!("open `/var/lib/tally/lock`: {advice}")
        );
        let file = NodeError::File {
            action: "open the published checkpoints",
            file: PathBuf::from("/var/lib/tally/checkpoints.log"),
            source: denied(),
        };
        assert_eq!(
            file.to_string(),
            format!("open the published checkpoints `/var/lib/tally/checkpoints.log`: {advice}")
        );
        let key = NodeError::Credential {
            what: "secret key",
            file: PathBuf::from("log.key"),
            reason: "not a key file".to_owned(),
        };
        assert_eq!(key.to_string(), "secret key `log.key`: not a key file");
    }
}
