//! Judges the nodes together: their leader, their agreement and their majority.

use std::collections::{BTreeMap, BTreeSet};

use proto::health::Cause;
use proto::v1::NodeStatus;

use super::{Diagnosis, machines, nodes};
use crate::health::checks::{self, CheckName, Impact};
use crate::health::history::History;
use crate::health::observation::Observation;
use crate::health::summary::{NodePanel, State};
use crate::members::contact::Contact;
use crate::members::majority::Voters;
use crate::members::outage::{self, Outage};
use crate::members::{View, faults, health, links, signing};

pub(super) fn diagnose(
    observation: &Observation,
    history: &History,
    diagnosis: &mut Diagnosis,
) -> Vec<NodePanel> {
    let view = &observation.view;
    if view.responding().next().is_none() {
        let (panels, _) = nodes::check_answers(observation, history, diagnosis);
        let message = "if the nodes run, the machine that checks them has lost its network";
        diagnosis.add(checks::NO_ANSWER, message);
        return panels;
    }
    if let Some(step) = recovery_step(view) {
        let message = format!(
            "{step}; wait for `tally recover start`, or run it again if it was interrupted"
        );
        diagnosis.add(checks::IMPORTING, message);
    }
    let outage = Outage::detect(view);
    let stuck_leader = outage.as_ref().and_then(|it| it.node_to_stop.as_deref());
    if let Some(outage) = &outage {
        diagnosis.add_for_node(stuck_leader, checks::NO_RECEIPTS, &outage.verdict);
    }
    let slow_leader = outage::slow_leader(view);
    if let Some(leader) = slow_leader {
        let message = format!("{leader} leads and is slow. Move the lead to another node.");
        diagnosis.add_for_node(slow_leader, checks::SLOW_LEADER, message);
    }
    check_agreement(view, diagnosis);
    let culprit = stuck_leader.or(slow_leader);
    let panels = diagnosis.add_symptoms(culprit.is_some(), |diagnosis| {
        let (panels, unseen_count) = nodes::check_answers(observation, history, diagnosis);
        // A slow leader makes sound followers fail their checks.
        if slow_leader.is_none() {
            check_faults(view, diagnosis);
        }
        // These would advise against the verdict.
        if culprit.is_none() {
            check_majority(observation, unseen_count, diagnosis);
        }
        check_members(view, diagnosis);
        machines::diagnose(view, observation.now, diagnosis);
        panels
    });
    let Some(culprit) = culprit else {
        return panels;
    };
    let panel = |it: &NodePanel| culprit_panel(&it.name, culprit, slow_leader.is_some());
    panels.iter().map(panel).collect()
}

/// How far a recovery has come. `None` unless one runs or was interrupted.
fn recovery_step(view: &View) -> Option<String> {
    if let Some(size) = health::imported_size(view) {
        return Some(format!("a recovery has restored {size} entries so far"));
    }
    let size = health::refilled_size(view)?;
    Some(format!(
        "the nodes take no new report until a recovery has sent the lost entries again, and the log has {size} entries so far"
    ))
}

fn culprit_panel(name: &str, culprit: &str, is_slow: bool) -> NodePanel {
    let (badge, line) = if name != culprit {
        (State::Warning.badge("Waits"), "It waits for the leader")
    } else if is_slow {
        let line = "It leads and holds up the other nodes";
        (State::Failed.badge("Slow"), line)
    } else {
        let line = "It leads and gets no work done";
        (State::Failed.badge("Stop this node"), line)
    };
    badge.panel(name, vec![line.to_owned()])
}

/// Which node leads. A leader that has lost its majority does not count, unless it is the cause of an outage.
pub(super) fn leader_text(view: &View) -> String {
    let is_blamed = outage::blamed_leader(view).is_some();
    match health::named_leader(view) {
        _ if view.responding().next().is_none() => "It is not known which node leads.".to_owned(),
        Some(node) if is_blamed || health::why_leaderless(view).is_none() => {
            format!("{node} leads.")
        }
        Some(_) | None => "No node leads.".to_owned(),
    }
}

fn check_agreement(view: &View, diagnosis: &mut Diagnosis) {
    // A node without a majority names itself or the last leader, so it does not count.
    let with_leader = view.statuses().filter(|it| health::has_leader(it));
    let leaders: BTreeSet<u64> = with_leader.map(|it| it.leader).collect();
    if leaders.len() > 1 {
        let message = format!("the nodes name {} different leaders", leaders.len());
        diagnosis.add(checks::NODES_DISAGREE, message);
    }
    let mut states: BTreeMap<u64, BTreeSet<_>> = BTreeMap::new();
    for status in view.statuses() {
        let at_size = states.entry(status.tree_size).or_default();
        at_size.insert((&status.root, &status.leaf_digest));
    }
    for (size, states) in states.iter().filter(|(_, it)| it.len() > 1) {
        let count = states.len();
        let message = format!("CONTRADICTION: {count} different logs of {size} entries");
        diagnosis.add(checks::STATES_DIFFER, message);
    }
    let elections: BTreeSet<&str> = view.statuses().map(|it| it.election.as_str()).collect();
    if elections.len() > 1 {
        let message = "the addresses lead to different elections";
        diagnosis.add(checks::NODES_DISAGREE, message);
    }
    // Two empty spares say nothing about the nodes that have a log.
    let statuses = view.statuses();
    let comparable_nodes = statuses.filter(|it| it.tree_size > 0 || states.len() == 1);
    let sizes: Vec<u64> = comparable_nodes.map(|it| it.tree_size).collect();
    let distinct_sizes: BTreeSet<&u64> = sizes.iter().collect();
    if distinct_sizes.len() < sizes.len() {
        let message = "nodes with as many entries have the same log";
        diagnosis.pass(CheckName::Agreement, message);
    } else if view.statuses().count() > 1 {
        let message =
            "not checked whether the nodes have the same log: their logs have different sizes";
        diagnosis.add(checks::LOG_SIZES_DIFFER, message);
    } else {
        let message = "not checked whether the nodes have the same log: fewer than two answer";
        diagnosis.add(checks::LOGS_NOT_COMPARED, message);
    }
}

fn check_faults(view: &View, diagnosis: &mut Diagnosis) {
    if let Some(message) = health::silent_leader_message(view) {
        diagnosis.add(checks::SILENT_LEADER, message);
    }
    if !health::awaits_init(view) {
        nodes::check_faults(view, diagnosis);
    }
    for fault in links::faults(view) {
        diagnosis.add(checks::LINK_BROKEN, fault);
    }
}

/// Whether receipts can come. `unseen_count` nodes do not answer here, but may vote and sign.
fn check_majority(observation: &Observation, unseen_count: usize, diagnosis: &mut Diagnosis) {
    let view = &observation.view;
    let contacts = observation.contacts();
    let statuses = || {
        let statuses = contacts.iter().filter_map(Contact::status);
        statuses.filter(|it| nodes::may_vote(view, it))
    };
    let total = Some(health::voters(view).len()).filter(|it| *it > 0);
    let total = total.unwrap_or(contacts.len());
    let needed = total / 2 + 1;
    let signing_nodes = statuses().filter(|it| !signing::refuses_to_sign(it));
    let ready_count = statuses().filter(|it| it.ready).count();
    let is_waiting =
        |it: &NodeStatus| it.ready && faults::find(it, &[Cause::ReceiptsPending]).is_some();
    let why_leaderless = health::why_leaderless(view);
    if why_leaderless.is_none() {
        let leader = health::named_leader(view).unwrap_or("a node that was not asked");
        let message = format!("{leader} leads and has a majority");
        diagnosis.pass(CheckName::Leader, message);
    }
    if why_leaderless.is_none() && recovery_step(view).is_some() {
        return;
    }
    if ready_count == 0 {
        // The nodes that answer may be cut off from a majority that works.
        let contacted_count = contacts.iter().filter(|it| it.was_contacted()).count();
        let is_unknown = total.saturating_sub(contacted_count) >= needed;
        match why_leaderless {
            Some(why) if is_unknown => diagnosis.add(checks::NO_LEADER_SEEN, why),
            None if is_unknown => diagnosis.raise_impact(Impact::Unknown),
            Some(why) if health::awaits_init(view) => diagnosis.add(checks::NOT_STARTED, why),
            Some(why) => diagnosis.add(checks::NO_LEADER, why),
            None => diagnosis.add(checks::CANNOT_RECORD, "no node can record reports"),
        }
    } else if signing_nodes.count() + unseen_count < needed || statuses().any(is_waiting) {
        let message = "reports are recorded, but too few nodes sign their receipts";
        diagnosis.add(checks::NO_RECEIPTS, message);
    } else {
        let healthy = Voters::of(view).map_or(ready_count, |it| it.healthy.len().min(ready_count));
        check_margin(view, healthy + unseen_count, total, diagnosis);
    }
}

/// Whether one more node may fail.
fn check_margin(view: &View, healthy: usize, total: usize, diagnosis: &mut Diagnosis) {
    let needed = total / 2 + 1;
    if healthy <= needed && healthy < total {
        diagnosis.raise_impact(Impact::NoMargin);
    }
    // A drain is planned, and the node still votes.
    let is_drained = |it: &&NodeStatus| it.draining && nodes::may_vote(view, it);
    let voter_count = total.min(healthy + view.statuses().filter(is_drained).count());
    let count = format!("{voter_count} of {total} voters work, and {needed} are needed");
    if view.leader().is_err() {
        let message = "no leader answers, so it is unknown whether one more node may fail";
        diagnosis.add(checks::MARGIN_UNKNOWN, message);
    } else if voter_count <= needed {
        let message = format!("{count}: one more failure may stop reporting");
        diagnosis.add(checks::NO_MARGIN, message);
    }
    diagnosis.pass(CheckName::Margin, count);
}

/// The nodes that take no full part, and what keeps administrators from changing the members.
fn check_members(view: &View, diagnosis: &mut Diagnosis) {
    let level = view.statuses().map(|it| it.rule_level).max();
    for status in view.statuses() {
        let NodeStatus { node, role, .. } = status;
        if level > Some(status.known_rule_level) && status.admitted {
            let message = format!(
                "{node}: its release applies older rules than the others: install the same release"
            );
            diagnosis.add(checks::MEMBERSHIP_PROBLEM, message);
        }
        let drained_message = format!("{node} is drained, and takes no reports");
        if status.draining {
            diagnosis.add_for_node(Some(node), checks::DRAINED, &drained_message);
        }
        if !nodes::may_vote(view, status) {
            diagnosis.add(checks::NO_VOTE, format!("{node} is {role} and has no vote"));
        } else if status.draining {
            diagnosis.add(checks::MEMBERSHIP_PROBLEM, drained_message);
        }
    }
    if diagnosis.impact == Impact::NoMargin && diagnosis.problems().is_empty() {
        diagnosis.add(checks::NODE_LAGS, "a node lags behind the leader");
    }
    let Ok(leader) = view.leader().map(|it| it.status) else {
        return;
    };
    let has_other_voters = leader.members.iter().any(|it| it.voter != it.should_vote());
    if leader.joint || (has_other_voters && !health::is_importing(leader)) {
        let planned_voters = leader.members.iter().filter(|it| it.should_vote());
        let ids: Vec<&str> = planned_voters.map(|member| member.name.as_str()).collect();
        let message = format!(
            "manifest version {} gives votes to {}: the leader changes the voters when these nodes have caught up",
            leader.manifest_version,
            ids.join(", ")
        );
        diagnosis.add(checks::MEMBERSHIP_PROBLEM, message);
    }
}
