//! The data directories of the members, as far as this node's log is committed. A membership change that may still be
//! reverted is not used against a node.

use std::collections::BTreeMap;
use std::sync::Arc;

use parking_lot::Mutex;
use replica::ReplicaStatus;
use replica::grpc::IncarnationLookup;
use tokio::sync::watch;

/// Looks up a node's incarnation. A node that has left keeps its incarnation, because ordinals are never used again.
pub(crate) fn incarnation_lookup(status: watch::Receiver<ReplicaStatus>) -> IncarnationLookup {
    let cache = Mutex::new(KnownIncarnations::default());
    Arc::new(move |ordinal| {
        let mut cache = cache.lock();
        cache.update(&status.borrow());
        cache.incarnations.get(&ordinal).cloned()
    })
}

#[derive(Debug, Default)]
struct KnownIncarnations {
    /// The log position of the membership that was read last.
    log_index: Option<u64>,
    incarnations: BTreeMap<u64, String>,
}

impl KnownIncarnations {
    fn update(&mut self, status: &ReplicaStatus) {
        let committed = status.committed_index.max(status.applied_index);
        if status.membership_index == self.log_index || status.membership_index > committed {
            return;
        }
        self.log_index = status.membership_index;
        let nodes = status.members.nodes.iter();
        let incarnations = nodes.map(|(ordinal, node)| (*ordinal, node.incarnation.clone()));
        self.incarnations.extend(incarnations);
    }
}

#[cfg(test)]
mod tests {
    use replica::{MembersStatus, PeerNode, Role};

    use super::*;

    fn status(log_index: u64, committed: u64, nodes: &[(u64, &str)]) -> ReplicaStatus {
        let node = |(ordinal, incarnation): &(u64, &str)| {
            let node = PeerNode {
                incarnation: (*incarnation).to_owned(),
                ..PeerNode::default()
            };
            (*ordinal, node)
        };
        ReplicaStatus {
            ordinal: 1,
            leader: None,
            role: Role::Follower,
            term: 1,
            last_log_index: Some(log_index),
            committed_index: Some(committed),
            applied_index: None,
            snapshot_index: None,
            purged_index: None,
            members: MembersStatus {
                voters: nodes.iter().map(|(ordinal, _)| *ordinal).collect(),
                nodes: nodes.iter().map(node).collect(),
            },
            membership_index: Some(log_index),
            is_joint_membership: false,
            matched_indexes: BTreeMap::new(),
            quorum_ack_ms_ago: None,
            answered_ms_ago: BTreeMap::new(),
            failure: None,
        }
    }

    #[test]
    fn only_what_is_committed_is_known_and_it_is_not_forgotten() {
        let (sender, receiver) = watch::channel(status(0, 0, &[(1, "a"), (2, "b")]));
        let incarnation_of = incarnation_lookup(receiver);
        assert_eq!(incarnation_of(2).as_deref(), Some("b"));
        assert_eq!(incarnation_of(3), None);
        sender.send_replace(status(5, 4, &[(1, "a"), (2, "b"), (3, "c")]));
        assert_eq!(incarnation_of(3), None);
        sender.send_replace(status(6, 6, &[(1, "a"), (3, "d")]));
        assert_eq!(incarnation_of(3).as_deref(), Some("d"));
        assert_eq!(incarnation_of(2).as_deref(), Some("b"));
    }
}
