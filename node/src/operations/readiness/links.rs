//! Judges this node's links to the other nodes. A node reports only links that may be its own fault: the link to a node
//! that is down or cut off is that node's problem.

use proto::health::Cause;
use replica::{LinkMap, ReplicaStatus, Role};

use super::Readiness;

pub(super) fn check(links: &LinkMap, status: &ReplicaStatus) -> Readiness {
    let own_id = status.ordinal;
    let voters = status.members.voters.iter().copied();
    let broken: Vec<u64> = voters.filter(|it| !links.is_whole(own_id, *it)).collect();
    if links.is_cut_off(own_id) {
        let why = describe_failures(links, status, &broken);
        // A leader that takes no calls leads on if no other node can, and it still records its own callers' reports.
        let is_recording = status.role == Role::Leader
            && links.calls_majority(own_id)
            && !links.is_ignored(own_id);
        return if is_recording {
            Readiness::Warning(
                Cause::LinkBroken,
                format!("it records only the reports that reach it directly: {why}"),
            )
        } else {
            Readiness::Failed(
                Cause::LinkBroken,
                format!("cut off from the majority: {why}"),
            )
        };
    }
    let is_leader = |node: &u64| status.leader == Some(*node);
    let suspects = broken
        .into_iter()
        .filter(|it| is_leader(it) || !links.is_cut_off(*it));
    let suspects: Vec<u64> = suspects.collect();
    if suspects.is_empty() {
        return Readiness::Passed;
    }
    let why = describe_failures(links, status, &suspects);
    if suspects.iter().any(is_leader) {
        Readiness::Failed(
            Cause::LinkBroken,
            format!("the link to the leader is broken: {why}"),
        )
    } else {
        Readiness::Warning(Cause::LinkBroken, format!("a link is broken: {why}"))
    }
}

/// Says in which directions the links to `peers` fail.
fn describe_failures(links: &LinkMap, status: &ReplicaStatus, peers: &[u64]) -> String {
    let own_id = status.ordinal;
    let names = |nodes: &[u64], fails: &dyn Fn(u64) -> bool| {
        let failing = nodes.iter().filter(|node| fails(**node));
        let members = failing.filter_map(|node| status.members.nodes.get(node));
        members
            .map(|it| it.name.as_str())
            .collect::<Vec<_>>()
            .join(", ")
    };
    let name = names(&[own_id], &|_| true);
    let name = if name.is_empty() { "this node" } else { &name };
    let outgoing = names(peers, &|node| links.fails(own_id, node));
    let incoming = names(peers, &|node| links.fails(node, own_id));
    match (outgoing.is_empty(), incoming.is_empty()) {
        (false, true) => format!("messages from {name} to {outgoing} fail"),
        (true, _) => format!("messages from {incoming} to {name} fail"),
        (false, false) => {
            format!("messages from {name} to {outgoing} fail, and from {incoming} to {name}")
        }
    }
}
