//! The keys and rules that a witness pins for the log that it follows.

use receipt::{Election, Manifest};
use tlog::witness::{Witness, WitnessKeyError};
use tlog::{Checkpoint, Origin, SignedCheckpoint, VerifierKey};

/// The rules for cosigning one log, and the keys that the log itself signs with.
#[derive(Debug, Clone)]
pub struct CosignPolicy {
    /// Decides what to cosign.
    pub witness: Witness,
    /// The log's keys. The log is responsible for everything that one of them signed.
    pub log_keys: Vec<VerifierKey>,
}

impl CosignPolicy {
    pub fn signed_by_log(&self, signed: &SignedCheckpoint) -> bool {
        let text = signed.checkpoint().text();
        self.log_keys.iter().any(|key| {
            let line = signed.line_of(key);
            line.is_some_and(|line| key.verifies(&text, line))
        })
    }
}

/// Finds the rules that apply to a checkpoint.
pub trait FollowedLog: Send + Sync + 'static {
    fn origin(&self) -> &Origin;
    /// The rules for this checkpoint; `None` for another log's.
    fn judge(&self, checkpoint: &Checkpoint) -> Option<CosignPolicy>;
}

/// Uses the manifest in force at the checkpoint's size, so that the witness follows changes of the nodes.
impl FollowedLog for Election {
    fn origin(&self) -> &Origin {
        &self.latest().manifest().origin
    }

    fn judge(&self, checkpoint: &Checkpoint) -> Option<CosignPolicy> {
        if checkpoint.origin != *FollowedLog::origin(self) {
            return None;
        }
        let version = self.version_in_force(&checkpoint.origin, checkpoint.size)?;
        cosign_policy_of(version.manifest()).ok()
    }
}

/// The receipt policy of a manifest: a log key, and cosignatures of a majority of nodes.
pub fn cosign_policy_of(manifest: &Manifest) -> Result<CosignPolicy, WitnessKeyError> {
    let log_keys: Vec<_> = manifest.log_keys().cloned().collect();
    let cosigners = manifest.nodes.iter().map(|node| node.cosigner.clone());
    let witness = Witness::new(
        manifest.origin.clone(),
        log_keys.clone(),
        cosigners.collect(),
        manifest.receipt_quorum(),
    )?;
    Ok(CosignPolicy { witness, log_keys })
}
