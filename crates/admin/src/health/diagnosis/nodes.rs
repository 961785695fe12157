//! Judges the nodes: each by its own checks, and together by their majority.

use std::collections::BTreeSet;

use crate::members::checkup::{self, Verdict};
use crate::members::majority::Voters;
use crate::members::outage::{self, Outage};
use crate::members::{
    EMPTY_MEMBER_ADVICE, View, faults, health, links, signing, slow_leader, view,
};
use cluster_client::answer::NodeFailure;
use proto::health::Cause;
use proto::v1::NodeStatus;
use tlog::UnixSeconds;

use super::{Diagnosis, Impact};
use crate::health::history::History;
use crate::health::observation::{NodeObservation, Observation};
use crate::health::summary::{Badge, NodePanel, Row};
use crate::health::verdict::State;
use crate::health::wording::{duration_text, format_time, plain_cause};

/// Faults of a node that has lost the leader. Their sentences claim too much while other nodes record.
const LEADER_LOST: [Cause; 3] = [Cause::NoMajority, Cause::NoLeader, Cause::Unconfirmed];

/// Faults that several nodes may have together. Each is then listed once, and blames no node.
const SHARED_CAUSES: [Cause; 4] = [
    Cause::Uncommitted,
    Cause::AwaitsInit,
    Cause::LogTimeAhead,
    Cause::ReceiptsPending,
];

/// The runbooks of the nodes' faults. `TallyNodeUnwell` explains the others.
const RUNBOOKS: [(Cause, &str); 9] = [
    (Cause::DiskFull, "TallyDiskFilling"),
    (Cause::DiskSlow, "TallyDiskSlow"),
    (Cause::DiskStalled, "TallyDiskSlow"),
    (Cause::DiskFailed, "TallyDiskSlow"),
    (Cause::TestUnwritten, "TallyDiskSlow"),
    (Cause::ReceiptsPending, "TallyReceiptsPending"),
    (Cause::LogTimeAhead, "TallyLogTimeAhead"),
    (Cause::BuildExcluded, "TallyBuildExcluded"),
    (Cause::CertificateExpired, "TallyCertificateExpiring"),
];

pub(super) fn diagnose(
    observation: &Observation,
    history: &History,
    diagnosis: &mut Diagnosis,
) -> Vec<NodePanel> {
    let view = &observation.view;
    let outage = Outage::detect(&observation.view);
    let stuck_leader = outage.as_ref().and_then(Outage::node_to_stop);
    if let Some(outage) = &outage {
        diagnosis.raise_impact(Impact::NoReceipts);
        diagnosis.add_for_node(stuck_leader, outage::RUNBOOK, &outage.to_string());
    }
    let slow_leader = slow_leader::detect(view);
    if let Some(leader) = slow_leader {
        diagnosis.raise_impact(Impact::Slow);
        let message = slow_leader::sentence(leader);
        diagnosis.add_for_node(slow_leader, "TallyLeaderSlow", &message);
    }
    let mismatches = health::state_mismatches(view);
    for disagreement in health::disagreements(view) {
        let runbook = if mismatches.contains(&disagreement) {
            "TallyRootMismatch"
        } else {
            "TallyNoLeader"
        };
        diagnosis.add(runbook, &disagreement);
    }
    if let Some(culprit) = stuck_leader.or(slow_leader) {
        // The other faults of the nodes follow from this one, and their runbooks would lead elsewhere.
        diagnosis.fault_count = diagnosis.problems.len();
        let panel = |it| culprit_panel(it, culprit, slow_leader.is_some());
        return observation.nodes.iter().map(panel).collect();
    }
    let mut peer_only_count = 0;
    let mut panels = Vec::new();
    for (node, (_, status)) in observation.nodes.iter().zip(&view.nodes) {
        panels.push(match status {
            Ok(status) => responding_panel(node, status, observation, history),
            Err(_) if works_for_peers(node, observation, history) => {
                peer_only_count += 1;
                closed_port_panel(node, diagnosis)
            }
            Err(failure) => unreachable_panel(node, failure, observation, history, diagnosis),
        });
    }
    if let Some(message) = health::silent_leader_message(view) {
        diagnosis.add("TallyAddressUnreachable", &message);
    }
    if !health::awaits_init(view) {
        add_node_faults(view, diagnosis);
    }
    for fault in links::faults(view) {
        diagnosis.add("TallyLinkBroken", &fault);
    }
    check_majority(view, peer_only_count, diagnosis);
    diagnosis.fault_count = diagnosis.problems.len();
    add_early_warnings(observation, diagnosis);
    panels
}

fn culprit_panel(node: &NodeObservation, culprit: &str, is_slow: bool) -> NodePanel {
    let (badge, line) = if node.name != culprit {
        (State::Warning.badge("Waits"), "It waits for the leader")
    } else if is_slow {
        let line = "It leads and holds up the other nodes";
        (State::Failed.badge("Slow"), line)
    } else {
        let line = "It leads and gets no work done";
        (State::Failed.badge("Stop this node"), line)
    };
    badge.panel(&node.name, vec![line.to_owned()])
}

/// Which node leads. A leader that has lost its majority does not count, unless it is the cause of an outage.
pub(super) fn leader_text(view: &View) -> String {
    let is_blamed = Outage::detect(view).is_some_and(|it| it.node_to_stop().is_some())
        || slow_leader::detect(view).is_some();
    match health::named_leader(view) {
        _ if view.responding().next().is_none() => "It is not known which node leads.".to_owned(),
        Some(node) if is_blamed || health::why_leaderless(view).is_none() => {
            format!("{node} leads.")
        }
        Some(_) | None => "No node leads.".to_owned(),
    }
}

/// The result of the nodes' own test. A node that fails it is among the problems already.
pub(super) fn self_test_row(view: &View) -> Row {
    const NAME: &str = "Path of a report";
    let nodes_with = |result: bool| {
        // A test may be some seconds old, so it is no proof for a node that has failed since.
        let nodes = view.statuses().filter(|it| it.ready || !result);
        let nodes = nodes.filter(|it| it.path_works == Some(result));
        let names: Vec<&str> = nodes.map(|it| it.node.as_str()).collect();
        names.join(", ")
    };
    let failed = nodes_with(false);
    let passed = nodes_with(true);
    let untested = health::untested_nodes(view).join(", ");
    if !failed.is_empty() {
        State::Failed
            .badge("Fails")
            .row(NAME, format!("on {failed}"))
    } else if !untested.is_empty() {
        Badge::NOT_CHECKED.row(NAME, format!("{untested} did not test it"))
    } else if passed.is_empty() {
        Badge::NOT_CHECKED.row(NAME, "no node has tested it")
    } else {
        Badge::GOOD.row(NAME, format!("tested on {passed}"))
    }
}

fn responding_panel(
    node: &NodeObservation,
    status: &NodeStatus,
    observation: &Observation,
    history: &History,
) -> NodePanel {
    let is_leaderless = health::why_leaderless(&observation.view).is_some();
    let faults = health::primary_faults(status, is_leaderless);
    let has_fault = faults.iter().any(|it| it.cause != Cause::Drained);
    let badge = match (status.ready, status.role.as_str()) {
        _ if status.draining => State::Warning.badge("Drained"),
        (false, _) if is_leaderless && !has_fault => State::Failed.badge("Has no leader"),
        (false, _) => State::Failed.badge("Cannot record"),
        (true, _) if has_fault => State::Warning.badge("Has a fault"),
        (true, "leader") => State::Good.badge("Leads"),
        (true, _) => State::Good.badge("Follows"),
    };
    let last_answer = history.last_answers.get(&node.name);
    let microseconds = last_answer.and_then(|it| it.flush_microseconds);
    let flush = microseconds.map(|it| format!("Disk flushes in {} ms", it.div_ceil(1_000)));
    let free = status.free_bytes.map(|bytes| match bytes >> 30 {
        0 => format!("{} MiB free", bytes >> 20),
        gibibytes => format!("{gibibytes} GiB free"),
    });
    let expiry = status.certificate_expires;
    let certificate = expiry.map(|expiry| match expiry.checked_sub(observation.now) {
        Some(remaining) => format!("Certificate for {}", duration_text(remaining)),
        None => "Certificate has expired".to_owned(),
    });
    let version = Some(format!("version {}", status.version));
    let line =
        |parts: [Option<String>; 2]| parts.into_iter().flatten().collect::<Vec<_>>().join(" · ");
    let lines = vec![line([flush, free]), line([certificate, version])];
    badge.panel(&node.name, lines)
}

/// The other nodes answer seconds before a poll gives up on a silent one, so they may not have noticed its failure.
fn has_just_stopped(node: &NodeObservation, history: &History) -> bool {
    let last_answer = history.last_answers.get(&node.name);
    last_answer.is_some_and(|it| it.missed_polls < 2)
}

/// Whether a node that does not answer here still works with the other nodes.
fn works_for_peers(node: &NodeObservation, observation: &Observation, history: &History) -> bool {
    if has_just_stopped(node, history) {
        return false;
    }
    let mut ready = observation.view.statuses().filter(|it| it.ready);
    ready.any(|status| {
        let member = view::member_named(status, &node.name);
        let answers_leader = |it| status.role == "leader" && view::is_responding(status, it);
        member
            .is_some_and(|it| !it.unreached && (it.ordinal == status.leader || answers_leader(it)))
    })
}

fn closed_port_panel(node: &NodeObservation, diagnosis: &mut Diagnosis) -> NodePanel {
    let name = &node.name;
    let message =
        format!("{name} runs and works with the other nodes, but its public port does not answer");
    diagnosis.add_for_node(Some(name), "TallyAddressUnreachable", &message);
    let lines = vec!["The other nodes reach it, but phones may not".to_owned()];
    State::Failed.badge("Port unreachable").panel(name, lines)
}

fn unreachable_panel(
    node: &NodeObservation,
    failure: &NodeFailure,
    observation: &Observation,
    history: &History,
    diagnosis: &mut Diagnosis,
) -> NodePanel {
    let name = &node.name;
    let last_answer = history.last_answers.get(&node.name);
    let error = failure.to_string();
    let cause = match failure {
        NodeFailure::Misbehaved(why) => why.clone(),
        _ if error.to_lowercase().contains("refused") => {
            "its machine runs, but the node's program has stopped".to_owned()
        }
        NodeFailure::TimedOut if has_just_stopped(node, history) => {
            "the cause is not known yet".to_owned()
        }
        NodeFailure::TimedOut => "the node is frozen, or its machine is off or cut off".to_owned(),
        NodeFailure::Unreachable(_)
        | NodeFailure::Unavailable(_)
        | NodeFailure::Busy(_)
        | NodeFailure::UnknownName(_)
        | NodeFailure::SameNode(_) => plain_cause(&error),
    };
    let message = format!("{name} does not respond: {cause}");
    diagnosis.add_for_node(Some(name), "TallyNodeDown", &message);
    let last_heard = last_answer.map(|it| {
        let role = if it.was_leader { ", when it led" } else { "" };
        let time = format_time(it.unix_seconds, &history.zone(), "%-I:%M %p");
        format!("Last heard at {time}{role}")
    });
    let leader = observation.view.leader().ok().filter(|it| it.status.ready);
    let new_leader = leader.filter(|_| last_answer.is_some_and(|it| it.was_leader));
    let new_leader = new_leader.map(|it| format!("{} leads now", it.status.node));
    let last_heard = last_heard.unwrap_or_else(|| "Not heard since the checks began".to_owned());
    let lines = [last_heard].into_iter().chain(new_leader).collect();
    State::Failed.badge("Not responding").panel(name, lines)
}

fn add_node_faults(view: &View, diagnosis: &mut Diagnosis) {
    let is_shared = |cause| SHARED_CAUSES.contains(&cause) && count_faulty(view, cause) > 1;
    let is_leaderless = health::why_leaderless(view).is_some();
    let mut listed_causes = BTreeSet::new();
    let voters = health::voters(view);
    for status in voting_statuses(view) {
        let node = &status.node;
        if status.role == "uninitialized" && !voters.is_empty() {
            let advice = EMPTY_MEMBER_ADVICE.replace("NODE", node);
            let message = format!("{node} is uninitialized, although it is a member: {advice}");
            diagnosis.add_for_node(Some(node), "TallyNodeDown", &message);
            continue;
        }
        for fault in health::local_faults(status, is_leaderless) {
            let check = fault.name;
            let why = fault.reason();
            let runbook = RUNBOOKS.iter().find(|(cause, _)| *cause == fault.cause);
            let runbook = runbook.map_or("TallyNodeUnwell", |(_, runbook)| runbook);
            if LEADER_LOST.contains(&fault.cause) {
                let message =
                    format!("{node} has lost contact with the leader or with the other nodes");
                diagnosis.add_for_node(Some(node), "TallyLinkBroken", &message);
            } else if !is_shared(fault.cause) {
                let sentence = format!("{node} fails its check \"{check}\": {why}");
                diagnosis.add_for_node(Some(node), runbook, &sentence);
            } else if listed_causes.insert(fault.cause) {
                diagnosis.add(runbook, &format!("the check \"{check}\" fails: {why}"));
            }
        }
    }
}

fn count_faulty(view: &View, cause: Cause) -> usize {
    let statuses = view.statuses();
    statuses.filter_map(|it| faults::find(it, &[cause])).count()
}

/// Leaves out spares and replaced nodes.
fn voting_statuses(view: &View) -> impl Iterator<Item = &NodeStatus> {
    let voters = health::voters(view);
    let statuses = view.statuses();
    statuses.filter(move |it| voters.is_empty() || voters.contains(&it.ordinal))
}

/// Drained nodes, and the checks of `tally doctor` that warn before a node fails.
fn add_early_warnings(observation: &Observation, diagnosis: &mut Diagnosis) {
    let view = &observation.view;
    for NodeStatus { node, .. } in view.statuses().filter(|it| it.draining) {
        let message = format!("{node} is drained, and takes no reports");
        diagnosis.add_for_node(Some(node), "TallyNodeUnwell", &message);
    }
    if diagnosis.impact == Impact::NoMargin && diagnosis.problems.is_empty() {
        diagnosis.add("TallyNodeDown", "a node lags behind the leader");
    }
    let is_listed = |cause| count_faulty(view, cause) > 0;
    for check in checkup::run(view, UnixSeconds::new(observation.now), None) {
        let runbook = match (check.name, check.verdict) {
            (_, Verdict::Passed) => continue,
            ("clocks", _) if !is_listed(Cause::ClockDiffers) => "TallyNodeUnwell",
            ("room", _) => "TallyDiskFilling",
            ("certificates", _) if !is_listed(Cause::CertificateExpired) => {
                "TallyCertificateExpiring"
            }
            ("embargo", Verdict::Warning) => "TallyEmbargoOverdue",
            _ => continue,
        };
        diagnosis.add(runbook, &check.message);
    }
}

/// `peer_only_count` nodes do not answer here, but vote and sign. So may the voters whose addresses were not given.
fn check_majority(view: &View, peer_only_count: usize, diagnosis: &mut Diagnosis) {
    let statuses = || voting_statuses(view);
    let total = Some(health::voters(view).len()).filter(|it| *it > 0);
    let total = total.unwrap_or(view.nodes.len());
    let needed = total / 2 + 1;
    let unasked = total.saturating_sub(view.nodes.len());
    let unseen = peer_only_count + unasked;
    let signing = statuses()
        .filter(|it| !signing::refuses_to_sign(it))
        .count()
        + unseen;
    let ready = statuses().filter(|it| it.ready).count();
    let is_waiting =
        |it: &NodeStatus| it.ready && faults::find(it, &[Cause::ReceiptsPending]).is_some();
    if statuses().next().is_none() {
        diagnosis.raise_impact(Impact::NoAnswer);
        let message = "if the nodes run, the machine that checks them has lost its network";
        diagnosis.add("TallyNoLeader", message);
    } else if ready == 0 && unasked >= needed {
        diagnosis.raise_impact(Impact::Unknown);
        if let Some(why) = health::why_leaderless(view) {
            diagnosis.add("TallyNoLeader", &why);
        }
    } else if ready == 0 {
        diagnosis.raise_impact(Impact::NoReceipts);
        let why = health::why_leaderless(view);
        let message = why.as_deref().unwrap_or("no node can record reports");
        diagnosis.add("TallyNoLeader", message);
    } else if signing < needed || statuses().any(is_waiting) {
        diagnosis.raise_impact(Impact::NoReceipts);
        let message = "reports are recorded, but too few nodes sign their receipts";
        diagnosis.add("TallyReceiptsPending", message);
    } else {
        let healthy = Voters::of(view).map_or(ready, |it| it.healthy.len().min(ready)) + unseen;
        if healthy <= needed && healthy < total {
            diagnosis.raise_impact(Impact::NoMargin);
        }
    }
}
