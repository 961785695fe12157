//! The faults of a cluster, as its nodes report them. Each node judges itself once, in its readiness.
//! This module combines their faults for every command that shows them.

use std::collections::BTreeSet;

use proto::health::{Cause, Severity};
use proto::v1::NodeStatus;
use proto::v1::node_status::Member;

use super::faults::{self, Fault};
use super::outage::Outage;
use super::view::{self, View};
use super::{contact, links};

/// The faults that follow on a node that has no leader or no link to it.
const NO_LEADER_CAUSES: [Cause; 5] = [
    Cause::NoMajority,
    Cause::NoLeader,
    Cause::ReadUnconfirmed,
    Cause::EntriesUncommitted,
    Cause::TestUnrecorded,
];

/// The ids of the voters that did not test the path of a report when they were asked to.
pub fn untested_nodes(view: &View) -> Vec<&str> {
    let statuses = view.statuses().filter(|it| !is_importing(it));
    let is_voter = |it: &NodeStatus| view::voters(it).contains(&it.ordinal);
    let untested_statuses = statuses.filter(|it| it.path_works.is_none() && is_voter(it));
    untested_statuses.map(|it| it.node.as_str()).collect()
}

/// The [`untested_nodes`], and the voters that were not asked.
pub fn unchecked_nodes(view: &View) -> Vec<String> {
    let untested_names = untested_nodes(view).into_iter();
    let unchecked_names = untested_names.chain(contact::uncontacted_voters(view));
    unchecked_names.map(str::to_owned).collect()
}

/// Whether the node has only leaves of a recovery's copy. Their manifest names the old nodes, and nothing is signed.
pub(crate) fn is_importing(status: &NodeStatus) -> bool {
    let has_manifest = status.manifest_version > 0;
    has_manifest && status.checkpoint_size == 0 && !status.members.iter().any(Member::should_vote)
}

/// How many leaves of its copy a recovery has imported. `None` unless an import runs or was interrupted.
pub fn imported_size(view: &View) -> Option<u64> {
    // A node that catches up after the recovery passes through the same leaves.
    if view.statuses().any(|it| it.checkpoint_size > 0) {
        return None;
    }
    let importing_nodes = view.statuses().filter(|it| is_importing(it));
    importing_nodes.map(|it| it.tree_size).max()
}

/// The size of the log while every voter that answers takes only the lost entries of a recovery. `None` otherwise.
pub(crate) fn refilled_size(view: &View) -> Option<u64> {
    let ordinals = voters(view);
    let voting_nodes = || view.statuses().filter(|it| ordinals.contains(&it.ordinal));
    let is_refilling = voting_nodes().all(|it| faults::find(it, &[Cause::Refilling]).is_some());
    let size = voting_nodes().map(|it| it.tree_size).max();
    size.filter(|_| is_refilling)
}

/// The ordinals of the voters, by the newest member list of a node that has a log. Empty if there is none.
pub fn voters(view: &View) -> BTreeSet<u64> {
    view.newest_members_status().map_or_default(view::voters)
}

/// The leader's member list, or else the newest.
pub fn members(view: &View) -> &[Member] {
    let leader = view.leader().ok().map(|leader| leader.status);
    let source = leader.or_else(|| view.newest_members_status());
    source.map_or_default(|status| status.members.as_slice())
}

/// Whether a leader with a majority has answered this node recently.
pub fn has_leader(status: &NodeStatus) -> bool {
    status.has_leader == Some(true)
}

/// The id of the node that most nodes name as their leader. It may not answer the caller, or have lost its majority.
pub fn named_leader(view: &View) -> Option<&str> {
    let statuses = || view.statuses();
    let named_leaders = statuses().filter_map(|it| Some((it, view::member(it, it.leader)?)));
    // A node still names a dead leader until another one is elected.
    let named_leaders =
        named_leaders.filter(|(_, it)| !it.unreached || view.node(&it.name).is_ok());
    let follower_count = |ordinal| statuses().filter(|it| it.leader == ordinal).count();
    let (_, leader) = named_leaders.max_by_key(|(it, _)| (follower_count(it.leader), it.term))?;
    Some(&leader.name)
}

/// Why nothing can be recorded. `None` if it can, and also if no node answers.
pub fn why_leaderless(view: &View) -> Option<String> {
    if view.responding().next().is_none() || view.statuses().any(has_leader) {
        return None;
    }
    if awaits_init(view) {
        let why = "the cluster has not been started: every node waits for `tally cluster init`, or in a recovery for \
                   `tally recover start`";
        return Some(why.to_owned());
    }
    let mut statuses = view.statuses();
    let no_majority = statuses.find_map(|status| faults::find(status, &[Cause::NoMajority]));
    let why = no_majority.map_or("no node leads: nothing can be recorded", |it| it.reason());
    Some(why.to_owned())
}

/// The id of a leader that the other nodes follow, and that does not answer at its public address.
pub fn silent_leader(view: &View) -> Option<&str> {
    if view.leader().is_ok_and(|it| has_leader(it.status)) {
        return None;
    }
    let is_following =
        |it: &&NodeStatus| it.ready && has_leader(it) && it.path_works != Some(false);
    let followers = view.statuses().filter(is_following);
    let mut leaders = followers.filter_map(|it| view::member(it, it.leader));
    Some(&leaders.find(|leader| view.is_silent(leader))?.name)
}

pub fn silent_leader_message(view: &View) -> Option<String> {
    let advice = if others_can_elect(view) {
        "open its public port, or stop it so that another node leads"
    } else {
        "open its public port, and do not stop it, because reporting needs it"
    };
    let name = silent_leader(view).filter(|_| Outage::detect(view).is_none())?;
    Some(format!(
        "{name} leads, and the other nodes give receipts, but it takes no orders: {advice}"
    ))
}

/// Whether a majority of the voters answers without any problem or warning, and they reach each other.
pub(super) fn others_can_elect(view: &View) -> bool {
    let is_healthy = |it: &&NodeStatus| it.ready && it.warnings.is_empty();
    let healthy: Vec<_> = view.statuses().filter(is_healthy).collect();
    let voters = healthy.first().map(|status| view::voters(status));
    let names: Vec<&str> = healthy.iter().map(|it| it.node.as_str()).collect();
    voters.is_some_and(|voters| links::largest_linked_set(view, &names).len() > voters.len() / 2)
}

/// Whether every node responds and waits for the cluster's first start. A waiting spare beside unreachable members
/// does not count, nor does a member that knows that it has lost its data.
pub fn awaits_init(view: &View) -> bool {
    let is_waiting = |status: &NodeStatus| faults::find(status, &[Cause::AwaitsInit]).is_some();
    let mut answers = view.nodes.iter();
    !view.nodes.is_empty() && answers.all(|(_, answer)| answer.as_ref().is_ok_and(is_waiting))
}

/// The faults that a node reports about itself, without those that [`why_leaderless`] covers or that follow from broken
/// links.
pub fn primary_faults(status: &NodeStatus, leaderless: bool) -> Vec<Fault<'_>> {
    let mut faults = faults::list(status);
    let is_cut = |it: &Fault<'_>| it.cause == Cause::LinkBroken && it.severity == Severity::Failed;
    let is_unlinked = faults.iter().any(is_cut);
    if is_unlinked {
        faults.retain(|fault| fault.cause != Cause::SignsLate);
    }
    // A node with another tree accepts no checkpoint, although the others give receipts. Nodes of earlier releases
    // also count imported leaves, which get none.
    if is_importing(status) || faults.iter().any(|it| it.cause == Cause::CosigningStopped) {
        faults.retain(|fault| fault.cause != Cause::ReceiptsPending);
    }
    if leaderless || is_unlinked {
        faults.retain(|fault| !NO_LEADER_CAUSES.contains(&fault.cause));
    } else if faults.len() > 1 {
        faults.retain(|fault| fault.cause != Cause::ReadUnconfirmed);
    }
    faults
}

/// The [`primary_faults`] that concern this node alone. A drain is no fault, and [`links::faults`] judges the links.
pub fn local_faults(status: &NodeStatus, leaderless: bool) -> impl Iterator<Item = Fault<'_>> {
    let faults = primary_faults(status, leaderless).into_iter();
    faults.filter(|fault| ![Cause::Drained, Cause::LinkBroken].contains(&fault.cause))
}

#[cfg(test)]
mod tests {
    use cluster_client::connection::NodeAddress;

    use super::*;
    use crate::members::faults::tests::failed;

    fn view(nodes: Vec<NodeStatus>) -> View {
        let address = NodeAddress::parse("h:1").unwrap();
        let nodes = (1..).zip(nodes);
        let nodes = nodes.map(|(run, status)| (address.clone(), Ok(NodeStatus { run, ..status })));
        View {
            nodes: nodes.collect(),
        }
    }

    fn node(has_leader: bool, faults: &[(Cause, &str)]) -> NodeStatus {
        let checks = faults.iter().map(|(cause, text)| failed(*cause, text));
        NodeStatus {
            role: "leader".to_owned(),
            leader: 1,
            has_leader: Some(has_leader),
            checks: checks.collect(),
            ..NodeStatus::default()
        }
    }

    fn root_causes(status: &NodeStatus, leaderless: bool) -> Vec<Cause> {
        let faults = primary_faults(status, leaderless).into_iter();
        faults.map(|fault| fault.cause).collect()
    }

    const UNCONFIRMED: (Cause, &str) = (Cause::ReadUnconfirmed, "linearizable_read: not now");

    #[test]
    fn a_leader_without_a_majority_is_none() {
        let no_majority_text = "no majority: nothing can be recorded; 1 of 3 nodes respond";
        let sentence = format!("leader: {no_majority_text}");
        let last = node(false, &[(Cause::NoMajority, &sentence), UNCONFIRMED]);
        assert_eq!(root_causes(&last, true), []);
        assert_eq!(
            why_leaderless(&view(vec![last.clone()])).as_deref(),
            Some(no_majority_text)
        );
        assert_eq!(why_leaderless(&view(vec![last, node(true, &[])])), None);
        assert_eq!(why_leaderless(&view(Vec::new())), None);
        let electing = node(false, &[(Cause::NoLeader, "leader: no leader is known")]);
        let reason = why_leaderless(&view(vec![electing]));
        assert_eq!(
            reason.as_deref(),
            Some("no node leads: nothing can be recorded")
        );
    }

    #[test]
    fn health_omits_a_fault_that_follows_from_another() {
        let lagging_node = node(true, &[(Cause::LogBehind, "caught_up: no"), UNCONFIRMED]);
        assert_eq!(root_causes(&lagging_node, false), [Cause::LogBehind]);
        let unread = node(true, &[UNCONFIRMED]);
        assert_eq!(root_causes(&unread, false), [Cause::ReadUnconfirmed]);
    }
}
