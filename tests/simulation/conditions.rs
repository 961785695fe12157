//! The conditions that last as long as a fault does. They are imposed together, so that the end of
//! one fault does not remove what another has caused on the same node or link.

use std::sync::atomic::Ordering::Relaxed;

use crate::cluster::Cluster;
use crate::sim::net::host;

/// A lasting condition.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Condition {
    /// The node is not started again if it is down.
    StaysDown(u64),
    /// Messages from the first node to the second are lost.
    Cut(u64, u64),
    /// Messages between two nodes wait.
    Delay(u64, u64),
    /// The node's fsyncs take very long.
    SlowDisk(u64),
    /// The node's clock is wrong by this many seconds.
    WrongClock(u64, i64),
    /// Large messages to and from the node are lost.
    LargeMessageLoss(u64),
    /// The node starts no cosigning round.
    NoRounds(u64),
    /// The node proposes no note.
    NoProposals(u64),
}

/// Imposes exactly these conditions, and removes all others.
pub fn impose(cluster: &mut Cluster, conditions: &[Condition]) {
    cluster.crash_exited_nodes();
    cluster.stage.large_loss_nodes.lock().unwrap().clear();
    for node in cluster.stage.ordinals() {
        for other in 1..node {
            // This also repairs a cut.
            cluster.sim.release(host(node), host(other));
        }
        cluster.disk(node).set_slowness(1);
        cluster.host(node).clock_skew_seconds.store(0, Relaxed);
        let host_state = cluster.host(node);
        let has_condition = |condition| conditions.contains(&condition);
        host_state
            .skips_cosigning
            .store(has_condition(Condition::NoRounds(node)), Relaxed);
        host_state
            .skips_proposals
            .store(has_condition(Condition::NoProposals(node)), Relaxed);
        if !conditions.contains(&Condition::StaysDown(node)) {
            cluster.restart(node);
        }
    }
    // A delay would replace a cut of the same link, so cuts come last.
    let (cuts, others): (Vec<Condition>, Vec<Condition>) = conditions
        .iter()
        .partition(|condition| matches!(condition, Condition::Cut(..)));
    for condition in others.into_iter().chain(cuts) {
        match condition {
            Condition::StaysDown(_) | Condition::NoRounds(_) | Condition::NoProposals(_) => {}
            Condition::Cut(from, to) => cluster.sim.partition_oneway(host(from), host(to)),
            Condition::Delay(one, other) => cluster.sim.hold(host(one), host(other)),
            Condition::SlowDisk(node) => cluster.disk(node).set_slowness(30),
            Condition::WrongClock(node, seconds) => cluster
                .host(node)
                .clock_skew_seconds
                .store(seconds, Relaxed),
            Condition::LargeMessageLoss(node) => {
                cluster.stage.large_loss_nodes.lock().unwrap().insert(node);
            }
        }
    }
}
