//! Judges this node's links to the other nodes. A node reports only links that may be its own fault: the link to a node
//! that is down or cut off is that node's problem.

use proto::health::Cause;
use replica::{LinkMap, ReplicaStatus, Role};

use super::Verdict;

pub(super) fn check(links: &LinkMap, status: &ReplicaStatus) -> Verdict {
    let own_id = status.ordinal;
    let voters = status.members.voters.iter().copied();
    let broken: Vec<u64> = voters.filter(|it| !links.is_linked(own_id, *it)).collect();
    if links.is_cut_off(own_id) {
        let why = describe_failures(links, status, &broken);
        // A leader that takes no calls leads on if no other node can, and it still records its own callers' reports.
        let is_recording = status.role == Role::Leader
            && links.reaches_majority(own_id)
            && !links.should_not_lead(own_id);
        return if is_recording {
            let why = format!("it records only the reports that reach it directly: {why}");
            Verdict::Warning(Cause::LinkBroken, why)
        } else {
            let why = format!("cut off from the majority: {why}");
            Verdict::Failed(Cause::LinkBroken, why)
        };
    }
    let is_leader = |node: &u64| status.leader == Some(*node);
    let is_suspect = |node: &u64| is_leader(node) || !links.is_cut_off(*node);
    let suspects: Vec<u64> = broken.into_iter().filter(is_suspect).collect();
    if suspects.is_empty() {
        return Verdict::Passed;
    }
    let why = describe_failures(links, status, &suspects);
    if suspects.iter().any(is_leader) {
        let why = format!("the link to the leader is broken: {why}");
        Verdict::Failed(Cause::LinkBroken, why)
    } else {
        Verdict::Warning(Cause::LinkBroken, format!("a link is broken: {why}"))
    }
}

/// Says in which directions the links to `peers` fail.
fn describe_failures(links: &LinkMap, status: &ReplicaStatus, peers: &[u64]) -> String {
    let own_id = status.ordinal;
    let names = |nodes: &[u64], is_failing: &dyn Fn(u64) -> bool| {
        let failing = nodes.iter().filter(|node| is_failing(**node));
        let members = failing.filter_map(|node| status.members.nodes.get(node));
        let names: Vec<_> = members.map(|it| it.name.as_str()).collect();
        names.join(", ")
    };
    let name = names(&[own_id], &|_| true);
    let name = if name.is_empty() { "this node" } else { &name };
    let outgoing = names(peers, &|node| links.probes_fail(own_id, node));
    let incoming = names(peers, &|node| links.probes_fail(node, own_id));
    match (outgoing.is_empty(), incoming.is_empty()) {
        (false, true) => format!("messages from {name} to {outgoing} fail"),
        (true, _) => format!("messages from {incoming} to {name} fail"),
        (false, false) => {
            format!("messages from {name} to {outgoing} fail, and from {incoming} to {name}")
        }
    }
}
