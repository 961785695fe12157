//! Keeps new notes out of a recovered log until the lost ones are back. Those may revoke a key or withhold results.

use std::collections::BTreeSet;

use parking_lot::Mutex;
use store::DurableFile;
use tlog::{Hash, leaf_hash};

use crate::process::blocking;

/// The leaf hashes of the only notes that this node takes; empty if it takes all. Its file has one on each line.
#[derive(Debug)]
pub(crate) struct RecoveryGate {
    file: DurableFile,
    lost_leaves: Mutex<BTreeSet<Hash>>,
}

impl RecoveryGate {
    pub(crate) fn open(file: DurableFile) -> Result<Self, store::Error> {
        let text = file.read_checksummed()?.unwrap_or_default();
        let lost_leaves = Mutex::new(text.lines().filter_map(Hash::from_hex).collect());
        Ok(Self { file, lost_leaves })
    }

    /// Replaces the list. A log that has begun and is open is never closed again, because the order that founds a
    /// cluster can be repeated at any time.
    pub(crate) fn set(
        &self,
        leaves: BTreeSet<Hash>,
        has_log_begun: bool,
    ) -> Result<(), store::Error> {
        let mut lost_leaves = self.lost_leaves.lock();
        if *lost_leaves != leaves && (!has_log_begun || !lost_leaves.is_empty()) {
            let lines: Vec<String> = leaves.iter().map(Hash::to_hex).collect();
            let text = lines.join("\n") + "\n";
            blocking::in_place(|| self.file.replace_checksummed(&text))?;
            *lost_leaves = leaves;
        }
        Ok(())
    }

    pub(crate) fn is_closed(&self) -> bool {
        !self.lost_leaves.lock().is_empty()
    }

    pub(super) fn admits(&self, note: &[u8]) -> bool {
        let lost_leaves = self.lost_leaves.lock();
        lost_leaves.is_empty() || lost_leaves.contains(leaf_hash(note).as_hash())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn recovery_gate_survives_restarts_and_never_closes_an_open_log() {
        let folder = tempfile::tempdir().unwrap();
        let open = || RecoveryGate::open(DurableFile::new(folder.path().join("gate"))).unwrap();
        let lost = || [*leaf_hash(b"lost").as_hash()].into();
        open().set(lost(), false).unwrap();
        assert!(open().admits(b"lost") && !open().admits(b"new"));
        open().set(BTreeSet::new(), true).unwrap();
        open().set(lost(), true).unwrap();
        assert!(open().admits(b"new") && !open().is_closed());
    }
}
