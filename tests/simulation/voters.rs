//! The leader changes the members to match the manifest, like `node::cluster::voters`. It also adds
//! a new node, which on a real cluster needs an administrator's order. The choice of the next voters
//! and the changes of the membership are the real code.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use proto::members::next_voters;
use proto::v1::NodeStatus;
use proto::v1::node_status::Member;
use replica::{Error, Replica, ReplicaStatus, Role};
use tlog::TreeSize;
use tokio::time::sleep;

use crate::host;
use crate::sim::disk::SimState;
use crate::stage::SimulationStage;

/// The pause between two steps. It is long enough for other faults to start in between.
const PERIOD: Duration = Duration::from_millis(200);

/// Takes one step after the other whenever this node leads.
pub async fn follow_manifest(replica: Replica<SimState>, stage: Arc<SimulationStage>) {
    loop {
        sleep(PERIOD).await;
        // After any other error, this node or the next leader repeats the step.
        if let Err(Error::Invalid { what }) = step(&replica, &stage).await {
            panic!("a change of the members was refused: {what}");
        }
    }
}

async fn step(replica: &Replica<SimState>, stage: &SimulationStage) -> Result<(), Error> {
    if replica.status().role != Role::Leader {
        return Ok(());
    }
    // A new leader may not have applied the newest manifest yet.
    replica.linearize_read().await?;
    let size = TreeSize::new(replica.applied_watch().borrow().tree_size);
    let nodes = stage.nodes_at(replica.state(), size).iter();
    let nodes: BTreeSet<u64> = nodes.map(|node| node.ordinal).collect();
    let status = replica.status();
    let known_index = status.membership_index.unwrap_or_default();
    let is_new = |node: &&u64| !status.members.nodes.contains_key(*node);
    if let Some(&new) = nodes.iter().find(is_new) {
        return replica
            .add_learner(known_index, new, host::member(new))
            .await;
    }
    match next_voters(&node_status(&status), &nodes) {
        Some(voters) => replica.change_voters(known_index, voters).await,
        None => Ok(()),
    }
}

fn node_status(status: &ReplicaStatus) -> NodeStatus {
    let member = |ordinal: &u64| Member {
        ordinal: *ordinal,
        voter: status.members.voters.contains(ordinal),
        matched_index: status.matched_indexes.get(ordinal).copied().flatten(),
        answered_ms_ago: status.answered_ms_ago.get(ordinal).copied().flatten(),
        ..Member::default()
    };
    NodeStatus {
        ordinal: status.ordinal,
        last_log_index: status.last_log_index.unwrap_or_default(),
        members: status.members.nodes.keys().map(member).collect(),
        joint: status.is_joint_membership,
        ..NodeStatus::default()
    }
}
