//! Records that this node's log was recovered under another origin. Anything that the node signed or accepted
//! afterwards would belong to a second history. So it permanently does neither.

use std::sync::atomic::{AtomicBool, Ordering};

use store::DurableFile;

use crate::process::blocking;

#[derive(Debug)]
pub(crate) struct LogReplacedMark {
    file: DurableFile,
    is_set: AtomicBool,
}

impl LogReplacedMark {
    pub(crate) fn open(file: DurableFile) -> Result<Self, store::Error> {
        let is_set = AtomicBool::new(file.read_checksummed()?.is_some());
        Ok(Self { file, is_set })
    }

    pub(crate) fn is_set(&self) -> bool {
        self.is_set.load(Ordering::Acquire)
    }

    /// Marks the log as replaced; `message` names the log that continues it. This takes effect immediately, even if it
    /// cannot be saved to disk.
    pub(crate) fn set(&self, message: &str) -> Result<(), store::Error> {
        self.is_set.store(true, Ordering::Release);
        blocking::in_place(|| self.file.replace_checksummed(&format!("{message}\n")))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_retired_log_stays_retired_after_a_restart() {
        let folder = tempfile::tempdir().unwrap();
        let open =
            || LogReplacedMark::open(DurableFile::new(folder.path().join("retired"))).unwrap();
        assert!(!open().is_set());
        open().set("it goes on as tally.example/r2").unwrap();
        assert!(open().is_set());
    }
}
