//! Which nodes have completed a checkpoint themselves, so that the leader need not send it at once.
//!
//! In a cluster of three, a request to cosign that contains the leader's line lets the other node complete the
//! checkpoint with its own line ([`gossip::complete`](crate::cosigning::gossip::complete)).

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard};

use merkle::TreeSize;

use crate::process::lock;

/// The leader's record of its requests that contained its own line.
#[derive(Debug, Default)]
pub(crate) struct Completions(Mutex<Sizes>);

#[derive(Debug, Default)]
struct Sizes {
    /// The tree of the last such request.
    asked: TreeSize,
    /// The largest tree that each node has signed in answer to such a request, by the node's name.
    signed: BTreeMap<String, TreeSize>,
}

impl Completions {
    /// Records that the other nodes are asked about this tree, with this node's line.
    pub(crate) fn ask(&self, size: TreeSize) {
        self.sizes().asked = size;
    }

    /// Records that a node has answered such a request with its line.
    pub(crate) fn sign(&self, node: &str, size: TreeSize) {
        let mut sizes = self.sizes();
        let signed = sizes.signed.entry(node.to_owned()).or_default();
        *signed = size.max(*signed);
    }

    /// Whether the other nodes were asked about this tree or a later one, with this node's line.
    pub(crate) fn were_asked(&self, size: TreeSize) -> bool {
        self.sizes().asked >= size
    }

    /// Whether a node has completed a checkpoint of at least this size.
    pub(crate) fn has_completed(&self, node: &str, size: TreeSize) -> bool {
        let sizes = self.sizes();
        sizes.signed.get(node).is_some_and(|signed| *signed >= size)
    }

    fn sizes(&self) -> MutexGuard<'_, Sizes> {
        lock(&self.0)
    }
}
