//! The replacement of a node by the spare, seen from outside. It begins as a fault and continues during
//! later ones. An administrator records the manifest's successor (`chairs.rs`), and the leader
//! changes the members (`voters.rs`).

use crate::cluster::Cluster;

/// How far the replacement is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Replacement {
    /// It has not begun, or none is planned.
    NotBegun,
    /// Not all nodes have the new membership yet.
    UnderWay,
    /// The spare votes, and the old node is gone.
    Complete,
}

/// Completes the replacement if all remaining nodes have the new membership on disk. The old node's
/// disk is then emptied.
pub fn complete_if_agreed(cluster: &mut Cluster) {
    let (Replacement::UnderWay, Some(old)) = (cluster.replacement, cluster.plan.replaced_node)
    else {
        return;
    };
    let mut remaining = cluster.members();
    remaining.retain(|node| *node != old);
    let has_new_membership = |node: &u64| {
        let replica = cluster.host(*node).replica();
        replica
            .map(|replica| replica.status())
            .is_some_and(|status| {
                status.members.voters.iter().eq(&remaining)
                    && !status.is_joint_membership
                    && status.applied_index >= status.membership_index
                    && cluster.disk(*node).durable_index() >= status.membership_index
            })
    };
    if !remaining.iter().all(has_new_membership) {
        return;
    }
    // A node that lost the new membership in a tear would wait for the old node's vote, and need an
    // operator.
    for node in remaining {
        cluster.disk(node).advance_log_mark();
    }
    if !cluster.wiped.contains(&old) {
        cluster.wipe(old);
    }
    cluster.replacement = Replacement::Complete;
}
