//! Finds the node or the link that is to blame for failing probes. Each node knows only a part, and the faulty one may
//! not answer, so this combines what all of them report.

use std::collections::BTreeSet;

use cluster_client::connection::NodeAddress;
use proto::health::Cause;
use proto::v1::NodeStatus;
use proto::v1::node_status::Member;

use super::{View, faults};

/// The broken links, one sentence for each node that is cut off and for each node that reports one.
pub fn faults(view: &View) -> Vec<String> {
    let cut_off = members(view).filter(|member| member.cut_off);
    let cut_off: BTreeSet<&String> = cut_off.map(|member| &member.name).collect();
    let sentence = |name| format!("{name} runs, but is cut off from the other nodes");
    let mut faults: Vec<String> = cut_off.into_iter().map(sentence).collect();
    for status in view.statuses() {
        let fault = faults::find(status, &[Cause::LinkBroken]);
        let fault = fault.filter(|_| may_be_link_fault(view, status));
        faults.extend(fault.map(|fault| format!("{}: {}", status.node, fault.sentence)));
    }
    faults.extend(connection_faults(view));
    faults
}

/// The pairs of running nodes whose probes pass on an old connection, although no new one can be opened. An
/// expired certificate is its node's own fault, and is not repeated here.
fn connection_faults(view: &View) -> Vec<String> {
    let is_valid = |status| faults::find(status, &[Cause::CertificateExpired]).is_none();
    let mut faults = Vec::new();
    for status in view.statuses() {
        for member in status.members.iter().filter(|member| !member.unreached) {
            let from = &status.node;
            let to = &member.name;
            let why = &member.connection_error;
            let is_unexplained = view.node(to).is_ok_and(|it| is_valid(it.status));
            if !why.is_empty() && is_unexplained && is_valid(status) {
                faults.push(format!("{from} can open no new connection to {to}: {why}"));
            }
        }
    }
    faults
}

/// The most of these nodes between which no link is broken. If there are several such sets, earlier nodes are kept.
pub(super) fn largest_linked_set<'n>(view: &View, nodes: &[&'n str]) -> Vec<&'n str> {
    let set_from = |first: &&'n str| {
        let mut linked = vec![*first];
        for node in nodes.iter().filter(|node| *node != first) {
            if !linked.iter().any(|other| is_broken(view, node, other)) {
                linked.push(node);
            }
        }
        linked
    };
    let sets = nodes.iter().rev().map(set_from);
    sets.max_by_key(Vec::len).unwrap_or_default()
}

/// The id of the member with this public address, as the nodes that answer know it.
pub fn member_id_at<'v>(view: &'v View, address: &NodeAddress) -> Option<&'v str> {
    let mut members = members(view);
    let member = members.find(|member| member.api_address == address.as_str());
    member.map(|member| member.name.as_str())
}

/// Whether probes or new connections between two nodes fail, in either direction.
fn is_broken(view: &View, one: &str, other: &str) -> bool {
    let fails = |from, to: &str| {
        let node = view.node(from).into_iter();
        let mut members = node.flat_map(|it| &it.status.members);
        members.any(|it| it.name == to && (it.unreached || !it.connection_error.is_empty()))
    };
    fails(one, other) || fails(other, one)
}

/// Whether the node's complaint can be about a link. If every node that it misses is down, it is not.
fn may_be_link_fault(view: &View, status: &NodeStatus) -> bool {
    let is_down = |member| view.is_silent(member);
    let mut unreached_members = status.members.iter().filter(|it| it.unreached).peekable();
    status.has_leader == Some(true)
        || unreached_members.peek().is_none()
        || !unreached_members.all(is_down)
}

fn members(view: &View) -> impl Iterator<Item = &Member> {
    view.statuses().flat_map(|it| &it.members)
}

#[cfg(test)]
mod tests {
    use cluster_client::answer::NodeFailure;

    use super::*;
    use crate::members::faults::tests::failed;
    use crate::members::{checkup, health};

    /// Node `own_ordinal` of three, of which n2 leads. It does not reach `unreached`.
    fn node(own_ordinal: u64, unreached: &[u64], cut_off: u64, problem: &str) -> NodeStatus {
        let member = |ordinal| Member {
            ordinal,
            name: format!("n{ordinal}"),
            api_address: format!("h:{ordinal}"),
            voter: true,
            matched_index: Some(0),
            answered_ms_ago: Some(1),
            unreached: unreached.contains(&ordinal),
            cut_off: ordinal == cut_off,
            ..Member::default()
        };
        NodeStatus {
            node: format!("n{own_ordinal}"),
            ordinal: own_ordinal,
            leader: 2,
            role: if own_ordinal == 2 {
                "leader"
            } else {
                "follower"
            }
            .to_owned(),
            members: (1..=3).map(member).collect(),
            checks: Vec::from_iter(
                (!problem.is_empty()).then(|| failed(Cause::LinkBroken, problem)),
            ),
            ..NodeStatus::default()
        }
    }

    fn view(nodes: [Option<NodeStatus>; 3]) -> View {
        let at = |port| NodeAddress::parse(&format!("h:{port}")).unwrap();
        let nodes = (1..)
            .zip(nodes)
            .map(|(port, it)| (at(port), it.ok_or(NodeFailure::TimedOut)));
        View {
            nodes: nodes.collect(),
        }
    }

    #[test]
    fn faults_name_a_cut_off_node_that_does_not_answer() {
        let view = view([None, Some(node(2, &[1], 1, "")), Some(node(3, &[1], 1, ""))]);
        let expected = "n1 runs, but is cut off from the other nodes";
        assert_eq!(faults(&view), [expected]);
        assert_eq!(member_id_at(&view, &view.nodes[0].0), Some("n1"));
        assert_eq!(checkup::restartable_nodes(&view), ["n1"]);
    }

    #[test]
    fn faults_name_both_ends_of_one_link_and_the_leader_must_stay() {
        let sentence = "links: a link is broken: messages from n1 to n3 fail";
        let nodes = [
            node(1, &[3], 0, sentence),
            node(2, &[], 0, ""),
            node(3, &[], 0, sentence),
        ];
        let view = view(nodes.map(Some));
        assert_eq!(
            faults(&view),
            [format!("n1: {sentence}"), format!("n3: {sentence}")]
        );
        assert_eq!(checkup::restartable_nodes(&view), ["n3"]);
    }

    #[test]
    fn leader_with_a_closed_public_port_is_named_and_may_be_stopped() {
        let follower = |own_ordinal| NodeStatus {
            has_leader: Some(true),
            ready: true,
            ..node(own_ordinal, &[], 0, "")
        };
        let two_followers = view([Some(follower(1)), None, Some(follower(3))]);
        assert_eq!(health::silent_leader(&two_followers), Some("n2"));
        assert_eq!(checkup::restartable_nodes(&two_followers), ["n2"]);
        assert!(
            health::silent_leader_message(&two_followers)
                .unwrap()
                .contains("or stop it")
        );
        let one = view([Some(follower(1)), None, None]);
        assert!(checkup::restartable_nodes(&one).is_empty());
        assert!(
            health::silent_leader_message(&one)
                .unwrap()
                .contains("do not stop it")
        );
    }

    #[test]
    fn node_without_new_connections_is_the_only_one_that_may_be_stopped() {
        for faulty in 1..=3 {
            let nodes = [1, 2, 3].map(|own_ordinal| {
                let mut status = node(own_ordinal, &[], 0, "");
                let others = status
                    .members
                    .iter_mut()
                    .filter(|it| it.ordinal != own_ordinal);
                for member in others.filter(|it| own_ordinal == faulty || it.ordinal == faulty) {
                    member.connection_error = "expired".to_owned();
                }
                Some(status)
            });
            let view = view(nodes);
            assert_eq!(faults(&view).len(), 4);
            assert_eq!(checkup::restartable_nodes(&view), [format!("n{faulty}")]);
        }
    }

    #[test]
    fn faults_do_not_blame_the_last_node_that_runs() {
        let sentence = "links: cut off from the majority: messages from n1 to n2, n3 fail";
        assert!(faults(&view([Some(node(1, &[2, 3], 0, sentence)), None, None])).is_empty());
    }
}
