//! Keeps new notes out of a recovered log until the lost ones are back. Those may revoke a key or withhold results.

use std::collections::BTreeSet;
use std::sync::Mutex;

use merkle::{Hash, leaf_hash};

use crate::process::lock;

/// The leaf hashes of the only notes that this node takes; empty if it takes all.
#[derive(Debug, Default)]
pub(crate) struct RecoveryGate(Mutex<BTreeSet<Hash>>);

impl RecoveryGate {
    /// Replaces the list. A log that has begun and is open is never closed again, because the order that founds a
    /// cluster can be repeated at any time.
    pub(crate) fn set(&self, leaves: BTreeSet<Hash>, has_log_begun: bool) {
        let mut lost_leaves = lock(&self.0);
        if !has_log_begun || !lost_leaves.is_empty() {
            *lost_leaves = leaves;
        }
    }

    pub(crate) fn is_closed(&self) -> bool {
        !lock(&self.0).is_empty()
    }

    pub(super) fn admits(&self, note: &[u8]) -> bool {
        let lost_leaves = lock(&self.0);
        lost_leaves.is_empty() || lost_leaves.contains(leaf_hash(note).as_hash())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn recovery_gate_admits_only_lost_notes_and_never_closes_an_open_log() {
        let (gate, lost) = (RecoveryGate::default(), || {
            [*leaf_hash(b"lost").as_hash()].into()
        });
        gate.set(lost(), false);
        assert!(gate.admits(b"lost") && !gate.admits(b"new"));
        gate.set(BTreeSet::new(), true);
        gate.set(lost(), true);
        assert!(gate.admits(b"new") && !gate.is_closed());
    }
}
