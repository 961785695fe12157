//! Which nodes need not be sent a checkpoint at once: those without callers, and those that have completed it
//! themselves.
//!
//! In a cluster of three, a request to cosign that contains the leader's line lets the other node complete the
//! checkpoint with its own line ([`gossip::complete_checkpoint`](crate::cosigning::gossip::complete_checkpoint)).

use std::collections::BTreeMap;
use std::time::Duration;

use bytes::Bytes;
use parking_lot::Mutex;
use tlog::{SignatureLine, TreeSize};

/// A node has callers for this long after it forwarded a note. A caller waits no longer for its receipt.
const CALLER_WINDOW: Duration = Duration::from_secs(10);

/// The leader's record of the other nodes, and a follower's request that it has not completed.
#[derive(Debug, Default)]
pub(crate) struct CompletionTracker(Mutex<CompletionState>);

#[derive(Debug, Default)]
struct CompletionState {
    /// The tree of the last request that contained this node's line.
    requested_size: TreeSize,
    /// The largest tree that each node has signed in answer to such a request, by the node's name.
    completed_sizes: BTreeMap<String, TreeSize>,
    /// When each node last forwarded a note, by its ordinal.
    forwarded_at: BTreeMap<u64, Duration>,
    /// The checkpoint of the last request that this node signed without completing it, and its line.
    deferred: Option<(Bytes, SignatureLine)>,
}

impl CompletionTracker {
    /// Records that the other nodes are asked about this tree, with this node's line.
    pub(crate) fn record_request(&self, size: TreeSize) {
        self.0.lock().requested_size = size;
    }

    /// Records that a node has answered such a request with its line.
    pub(crate) fn record_completion(&self, node: &str, size: TreeSize) {
        let mut state = self.0.lock();
        let completed_size = state.completed_sizes.entry(node.to_owned()).or_default();
        *completed_size = size.max(*completed_size);
    }

    /// Whether the other nodes were asked about this tree or a later one, with this node's line.
    pub(crate) fn was_requested(&self, size: TreeSize) -> bool {
        self.0.lock().requested_size >= size
    }

    /// Whether a node has completed a checkpoint of at least this size.
    pub(crate) fn has_completed(&self, node: &str, size: TreeSize) -> bool {
        let state = self.0.lock();
        let signed = state.completed_sizes.get(node);
        signed.is_some_and(|signed| *signed >= size)
    }

    pub(crate) fn record_forward(&self, node: u64, now: Duration) {
        self.0.lock().forwarded_at.insert(node, now);
    }

    pub(crate) fn may_await_receipt(&self, node: u64, now: Duration) -> bool {
        let forwarded_at = self.0.lock().forwarded_at.get(&node).copied();
        forwarded_at.is_some_and(|at| now.saturating_sub(at) <= CALLER_WINDOW)
    }

    /// Keeps a signed request in place of the one before. The leader may die before it sends the checkpoint.
    pub(crate) fn defer_request(&self, checkpoint: Bytes, line: SignatureLine) {
        self.0.lock().deferred = Some((checkpoint, line));
    }

    pub(crate) fn take_deferred(&self) -> Option<(Bytes, SignatureLine)> {
        self.0.lock().deferred.take()
    }
}
