//! The builds of the node that may take part. An administrator names them in a signed note, a *freeze*, which each node
//! keeps on its disk.
//!
//! A node does not start if a freeze excludes its build. The freeze on its own disk may be outdated, so it asks the
//! other nodes at the start, and is not ready until one of them has answered. A node that was ready before it received
//! the freeze keeps running and logs a warning, because a message from another node must not stop a working node.

use std::sync::atomic::{AtomicBool, Ordering};

use parking_lot::Mutex;
use receipt::BuildFreeze;
use store::DurableFile;
use tlog::SignedNote;

use crate::process::blocking;
use crate::process::node_error::NodeError;

/// The newest freeze, if there is one.
#[derive(Debug)]
pub(crate) struct AllowedBuilds {
    /// Locked during a write. Readers need only `newest`.
    file: Mutex<DurableFile>,
    newest: Mutex<Option<SignedBuildFreeze>>,
    /// Whether another member has sent its freeze in this run.
    is_up_to_date: AtomicBool,
    was_ready: AtomicBool,
}

#[derive(Debug, Clone)]
pub(crate) struct SignedBuildFreeze {
    pub(crate) freeze: BuildFreeze,
    pub(crate) note: SignedNote,
}

impl SignedBuildFreeze {
    /// Parses a freeze. It does not check the signatures.
    pub(crate) fn parse(bytes: &[u8]) -> Result<Self, String> {
        let note = SignedNote::parse(bytes).map_err(|error| error.to_string())?;
        let freeze = BuildFreeze::parse(note.text()).map_err(|error| error.to_string())?;
        Ok(Self { freeze, note })
    }
}

impl AllowedBuilds {
    pub(crate) fn open(file: DurableFile) -> Result<Self, NodeError> {
        let text = file.read_checksummed()?;
        let stored = text.map(|text| SignedBuildFreeze::parse(text.as_bytes()));
        let stored = stored.transpose().map_err(|why| NodeError::Identity {
            what: format!("`{}` is not a valid freeze: {why}", file.path().display()),
            advice: "run the version that made it",
        })?;
        Ok(Self {
            file: Mutex::new(file),
            newest: Mutex::new(stored),
            is_up_to_date: AtomicBool::new(false),
            was_ready: AtomicBool::new(false),
        })
    }

    /// Records that another member has sent its freeze, or that there was no cluster before this run.
    pub(crate) fn mark_up_to_date(&self) {
        self.is_up_to_date.store(true, Ordering::Release);
    }

    /// Whether another member has sent its freeze, or none was needed.
    pub(crate) fn is_up_to_date(&self) -> bool {
        self.is_up_to_date.load(Ordering::Acquire)
    }

    pub(crate) fn mark_node_ready(&self) {
        self.was_ready.store(true, Ordering::Release);
    }

    pub(crate) fn was_node_ready(&self) -> bool {
        self.was_ready.load(Ordering::Acquire)
    }

    pub(crate) fn check_build(&self, build: &str) -> Result<(), NodeError> {
        match &*self.newest.lock() {
            Some(SignedBuildFreeze { freeze, .. }) if !freeze.builds.allow(build) => {
                let names = freeze.builds.names().map(ToOwned::to_owned);
                Err(NodeError::BuildNotAllowed {
                    build: build.to_owned(),
                    allowed: names.collect(),
                })
            }
            Some(_) | None => Ok(()),
        }
    }

    /// The newest freeze as it was signed; empty if there never was one.
    pub(crate) fn signed_freeze_bytes(&self) -> Vec<u8> {
        let newest = self.newest.lock();
        let stored = newest.as_ref();
        stored.map_or_default(|it| it.note.bytes().to_vec())
    }

    /// The names of the builds that may take part; empty if every build may.
    pub(crate) fn names(&self) -> Vec<String> {
        let newest = self.newest.lock();
        let builds = newest.iter().flat_map(|it| it.freeze.builds.names());
        builds.map(ToOwned::to_owned).collect()
    }

    /// Whether this freeze would replace the known one.
    pub(crate) fn is_new(&self, freeze: &BuildFreeze) -> bool {
        let newest = self.newest.lock();
        newest.as_ref().is_none_or(|it| freeze.replaces(&it.freeze))
    }

    /// Saves a freeze if it replaces the known one.
    pub(crate) fn save(&self, signed: SignedBuildFreeze) -> Result<(), store::Error> {
        blocking::in_place(|| {
            let file = self.file.lock();
            if self.is_new(&signed.freeze) {
                file.replace_checksummed(&String::from_utf8_lossy(signed.note.bytes()))?;
                *self.newest.lock() = Some(signed);
            }
            Ok(())
        })
    }
}

#[cfg(test)]
mod tests {
    use caucus::{ElectionId, SubmissionId};
    use receipt::Header;
    use tlog::{KeyName, SignerKey, UnixSeconds};

    use super::*;

    fn signed(time: u64, builds: &str) -> SignedBuildFreeze {
        let header = Header {
            election: ElectionId::parse("e").unwrap(),
            genesis: Some(tlog::sha256(b"manifest")),
            id: SubmissionId::from_bytes([7; 16]),
            time: UnixSeconds::new(time),
        };
        let text = format!("precinct-tally/freeze/v1\n{header}builds {builds}\n");
        let key = SignerKey::from_seed(KeyName::parse("e/hq/admin-1").unwrap(), [1; 32]);
        let note = SignedNote::assemble(&text, vec![key.sign(&text)]).unwrap();
        SignedBuildFreeze::parse(note.bytes()).unwrap()
    }

    #[test]
    fn the_newest_freeze_says_who_may_take_part() {
        let folder = tempfile::tempdir().unwrap();
        let open = || AllowedBuilds::open(DurableFile::new(folder.path().join("freeze"))).unwrap();
        let stored = open();
        assert!(stored.signed_freeze_bytes().is_empty() && stored.names().is_empty());
        stored.check_build("anything").unwrap();

        stored.save(signed(100, "1.0.0")).unwrap();
        assert_eq!(open().names(), ["1.0.0"]);
        open().check_build("1.0.0").unwrap();
        let refused = open().check_build("1.0.1").unwrap_err();
        assert_eq!(refused.exit_code(), 78);
        assert!(refused.to_string().contains("frozen at 1.0.0"), "{refused}");

        stored.save(signed(101, "1.0.0,1.0.1")).unwrap();
        // An older freeze that arrives late changes nothing.
        stored.save(signed(99, "1.0.0")).unwrap();
        open().check_build("1.0.1").unwrap();
        stored.save(signed(102, "*")).unwrap();
        open().check_build("anything").unwrap();
    }
}
