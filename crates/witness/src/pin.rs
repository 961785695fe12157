//! The keys and rules that a witness pins for the log that it follows.

use std::sync::Arc;

use parking_lot::RwLock;
use receipt::Election;
use tlog::witness::Witness;
use tlog::{Checkpoint, Origin, SignedCheckpoint, VerifierKey};

/// The election as it was last read.
pub(crate) struct FollowedLog {
    /// The log's origin at the start. The witness's memory belongs to it, so a recovery does not change it.
    pub(crate) origin: Origin,
    pub(crate) election: RwLock<Arc<Election>>,
}

/// The rules for cosigning one log: a log key, and cosignatures of a majority of nodes.
pub(crate) struct CosignPolicy {
    pub(crate) witness: Witness,
    /// The log is responsible for everything that one of these keys signed.
    log_keys: Vec<VerifierKey>,
}

impl FollowedLog {
    pub(crate) fn new(election: Election) -> Self {
        Self {
            origin: election.latest_version().manifest().origin.clone(),
            election: RwLock::new(Arc::new(election)),
        }
    }

    /// The rules for this checkpoint; `None` for another log's. They come from the manifest in force at its size, so
    /// that the witness follows changes of the nodes.
    pub(crate) fn policy_for(&self, checkpoint: &Checkpoint) -> Option<CosignPolicy> {
        let election = Arc::clone(&self.election.read());
        let origin = &checkpoint.origin;
        if *origin != self.origin || *origin != election.latest_version().manifest().origin {
            return None;
        }
        let version = election.version_in_force(origin, checkpoint.size)?;
        let manifest = version.manifest();
        let log_keys: Vec<_> = manifest.log_keys().cloned().collect();
        let cosigners = manifest.nodes.iter().map(|node| node.cosigner.clone());
        let witness = Witness::new(
            manifest.origin.clone(),
            log_keys.clone(),
            cosigners.collect(),
            manifest.receipt_quorum(),
        )
        .ok()?;
        Some(CosignPolicy { witness, log_keys })
    }
}

impl CosignPolicy {
    pub(crate) fn signed_by_log(&self, signed: &SignedCheckpoint) -> bool {
        let text = signed.checkpoint().text();
        self.log_keys.iter().any(|key| {
            let line = signed.line_of(key);
            line.is_some_and(|line| key.verifies(&text, line))
        })
    }
}
