//! The errors of the disk, grouped by what the caller does next.

use std::error::Error as StdError;
use std::io;
use std::path::{Path, PathBuf};

use rocksdb::ErrorKind;

/// Why an operation on the disk failed. Every text is one sentence that an operator can act on.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// Another process uses the directory: wait for it or stop it, then start again.
    #[error("data directory `{}` is in use by {holder}", .path.display())]
    Locked {
        path: PathBuf,
        /// The process that uses it, as far as the lock file names it.
        holder: String,
    },
    /// The directory belongs to another node: correct the configured path, the keys or the node's
    /// id.
    #[error("`{}` belongs to {found}, but this is {expected}", .path.display())]
    ForeignDirectory {
        /// The directory or the file that names another owner.
        path: PathBuf,
        found: String,
        expected: String,
    },
    /// The data on disk is not what was written. The node must not run on it.
    #[error("{what}; {advice}")]
    Damaged {
        /// What was found, with the file and, where known, the entry.
        what: String,
        advice: String,
    },
    /// The data on disk was written by another version of the node. No damage was found.
    #[error("{what}; run the version of the node that wrote it")]
    OtherVersion { what: String },
    /// The log has stopped after an earlier error and accepts nothing more: end the process.
    #[error("the log writer has stopped: {reason}")]
    Stopped { reason: String },
    /// The call breaks a rule of this crate, which is a bug of the caller. Nothing was changed.
    #[error("{what}")]
    Misuse { what: String },
    /// The operating system or RocksDB failed. It is unknown whether a write took place.
    #[error("{action}")]
    Disk {
        /// What was being done, verb and object.
        action: String,
        #[source]
        source: Box<dyn StdError + Send + Sync>,
    },
}

/// The advice for lost or altered entries. The only safe repair is a new member.
pub(crate) const REPLACE_NODE: &str = "a node that has lost acknowledged entries or votes must not vote: \
     keep this directory for examination and bring the node back as a new member";

impl Error {
    pub(crate) fn damaged(what: impl Into<String>, advice: impl Into<String>) -> Self {
        Self::Damaged {
            what: what.into(),
            advice: advice.into(),
        }
    }

    pub(crate) fn other_version(what: impl Into<String>) -> Self {
        Self::OtherVersion { what: what.into() }
    }

    pub(crate) fn misuse(what: impl Into<String>) -> Self {
        Self::Misuse { what: what.into() }
    }

    pub(crate) fn stopped(reason: &str) -> Self {
        let reason = reason.to_owned();
        Self::Stopped { reason }
    }

    pub(crate) fn disk(
        action: impl Into<String>,
        source: impl Into<Box<dyn StdError + Send + Sync>>,
    ) -> Self {
        Self::Disk {
            action: action.into(),
            source: source.into(),
        }
    }

    pub(crate) fn file(verb: &str, path: &Path, source: io::Error) -> Self {
        Self::disk(format!("{verb} `{}`", path.display()), source)
    }

    /// Converts an error of RocksDB. If it means that bytes are missing or altered, it becomes
    /// damage with `advice`.
    pub(crate) fn database(
        action: &str,
        path: &Path,
        advice: &str,
        source: rocksdb::Error,
    ) -> Self {
        if is_damage(&source) {
            return Self::damaged(format!("{action} `{}`: {source}", path.display()), advice);
        }
        Self::disk(format!("{action} `{}`", path.display()), source)
    }
}

impl From<Error> for io::Error {
    /// The text includes the cause, because consensus and the ledger pass on only the text.
    fn from(error: Error) -> Self {
        match error.source() {
            Some(cause) => Self::other(format!("{error}: {cause}")),
            None => Self::other(error),
        }
    }
}

/// Whether RocksDB's error means that stored data is wrong, rather than that storing failed. A
/// missing table file is reported as an input/output error, a missing `CURRENT` as an invalid
/// argument.
pub(crate) fn is_damage(error: &rocksdb::Error) -> bool {
    let text = error.as_ref();
    error.kind() == ErrorKind::Corruption
        || text.contains("No such file")
        || text.contains("does not exist (create_if_missing is false)")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lock_names_the_directory_and_its_holder() {
        let error = Error::Locked {
            path: PathBuf::from("/var/lib/tally"),
            holder: "process 17".to_owned(),
        };
        assert_eq!(
            error.to_string(),
            "data directory `/var/lib/tally` is in use by process 17"
        );
    }

    #[test]
    fn as_an_io_error_the_sentence_is_kept() {
        let error = io::Error::from(Error::Stopped {
            reason: "disk full".to_owned(),
        });
        assert_eq!(error.to_string(), "the log writer has stopped: disk full");
    }
}
