//! Checks that each node still has its original data directory.
//!
//! A node that lost its data directory still has its certificate, but not its votes and the entries
//! that it acknowledged. So each directory has an incarnation. The members list one for each node,
//! every call names the caller's and the receiver's, and every answer names its own. A node with
//! another incarnation is refused.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use parking_lot::Mutex;
use tonic::metadata::{Ascii, MetadataMap, MetadataValue};

use super::INCARNATION;

/// Returns the incarnation of a node's data directory according to the members, or `None` if the
/// node is not known to be a member.
pub type IncarnationLookup = Arc<dyn Fn(u64) -> Option<String> + Send + Sync>;

/// This node's own incarnation, and the others' as far as they are known.
#[derive(Clone, derive_more::Debug)]
#[debug("Incarnations({own})")]
pub struct Incarnations {
    own: Arc<str>,
    lookup: IncarnationLookup,
    mismatches: Arc<MismatchLog>,
    /// Set once a caller names another directory of this node.
    is_lost: Arc<AtomicBool>,
}

impl Incarnations {
    /// This node's own incarnation, and the function that returns those of the others.
    pub fn new(own: impl Into<Arc<str>>, lookup: IncarnationLookup) -> Self {
        Self {
            own: own.into(),
            lookup,
            mismatches: Arc::default(),
            is_lost: Arc::default(),
        }
    }

    /// Sets `is_lost` once a caller names another directory of this node: the members then list the
    /// one that it lost.
    #[must_use]
    pub fn with_lost_flag(self, is_lost: Arc<AtomicBool>) -> Self {
        Self { is_lost, ..self }
    }

    /// Whether a caller means this node's directory. If not, the `is_lost` flag is set.
    pub(super) fn check_is_own(&self, to_incarnation: &str) -> bool {
        let is_own = to_incarnation == &*self.own;
        if !is_own {
            self.is_lost.store(true, Ordering::Relaxed);
        }
        is_own
    }

    pub(super) fn own(&self) -> &str {
        &self.own
    }

    /// Checks that `from` calls with the directory that the members list for it. For an unknown
    /// node its certificate is enough, because this node's log may lag behind the change that added
    /// it.
    pub(super) fn check_caller(&self, from: u64, incarnation: &str) -> Result<(), String> {
        match (self.lookup)(from) {
            Some(expected) if expected != incarnation => {
                self.mismatches.log_once(from, &expected, incarnation);
                Err(mismatch_message(from, &expected, incarnation))
            }
            Some(_) | None => Ok(()),
        }
    }
}

/// The refusal of a node with another directory.
pub(super) fn mismatch_message(node: u64, expected: &str, found: &str) -> String {
    format!(
        "the members list node {node} with data directory {expected}, but this is {found}: a node \
         that lost its directory has also lost its votes and must be replaced"
    )
}

pub(super) fn from_metadata(metadata: &MetadataMap) -> Option<&str> {
    metadata.get(INCARNATION)?.to_str().ok()
}

/// An incarnation as metadata. An invalid one is sent as an empty text, which matches no directory.
pub(super) fn to_metadata(incarnation: &str) -> MetadataValue<Ascii> {
    let empty = |_| MetadataValue::from_static("");
    incarnation.parse().unwrap_or_else(empty)
}

/// Logs each wrong directory once.
#[derive(Debug, Default)]
pub(super) struct MismatchLog(Mutex<BTreeMap<u64, String>>);

impl MismatchLog {
    pub(super) fn log_once(&self, node: u64, expected: &str, found: &str) {
        let mut logged_nodes = self.0.lock();
        if logged_nodes.get(&node).is_none_or(|last| last != found) {
            logged_nodes.insert(node, found.to_owned());
            tracing::error!(
                peer = node,
                expected,
                found,
                "a node has lost its data directory and its votes; it is refused and must \
                 be replaced"
            );
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::{Incarnations, mismatch_message};

    #[test]
    fn a_caller_is_held_against_what_the_members_have_of_it() {
        let known = |node| (node == 2).then(|| "old".to_owned());
        let incarnations = Incarnations::new("own", Arc::new(known));
        incarnations.check_caller(2, "old").unwrap();
        let refused = incarnations.check_caller(2, "new").unwrap_err();
        assert_eq!(refused, mismatch_message(2, "old", "new"));
        assert!(incarnations.check_caller(2, "").is_err());
        incarnations.check_caller(4, "any").unwrap();
    }
}
