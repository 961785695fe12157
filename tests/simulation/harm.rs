//! The conditions that last as long as a fault does. They are imposed together, so that the end of
//! one fault does not remove what another has caused on the same node or link.

use std::sync::atomic::Ordering::Relaxed;

use crate::cluster::Cluster;
use crate::sim::net::host;

/// A lasting condition.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Harm {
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
    LargeLoss(u64),
    /// The node starts no cosigning round.
    NoRounds(u64),
    /// The node proposes no note.
    NoProposals(u64),
}

/// Imposes exactly these conditions, and removes all others.
pub fn impose(cluster: &mut Cluster, harms: &[Harm]) {
    cluster.bury();
    cluster.stage.losing_large.lock().unwrap().clear();
    for node in cluster.stage.ordinals() {
        for other in 1..node {
            // This also repairs a cut.
            cluster.sim.release(host(node), host(other));
        }
        cluster.disk(node).slow(1);
        cluster.place(node).skew.store(0, Relaxed);
        let place = cluster.place(node);
        let has = |harm| harms.contains(&harm);
        place.no_rounds.store(has(Harm::NoRounds(node)), Relaxed);
        place
            .no_proposals
            .store(has(Harm::NoProposals(node)), Relaxed);
        if !harms.contains(&Harm::StaysDown(node)) {
            cluster.restart(node);
        }
    }
    // A delay would replace a cut of the same link, so cuts come last.
    let (cuts, others): (Vec<Harm>, Vec<Harm>) =
        harms.iter().partition(|harm| matches!(harm, Harm::Cut(..)));
    for harm in others.into_iter().chain(cuts) {
        match harm {
            Harm::StaysDown(_) | Harm::NoRounds(_) | Harm::NoProposals(_) => {}
            Harm::Cut(from, to) => cluster.sim.partition_oneway(host(from), host(to)),
            Harm::Delay(one, other) => cluster.sim.hold(host(one), host(other)),
            Harm::SlowDisk(node) => cluster.disk(node).slow(30),
            Harm::WrongClock(node, seconds) => cluster.place(node).skew.store(seconds, Relaxed),
            Harm::LargeLoss(node) => {
                cluster.stage.losing_large.lock().unwrap().insert(node);
            }
        }
    }
}
