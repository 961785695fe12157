//! Judges each node: whether it responds, and by its own checks.

use std::collections::BTreeSet;

use cluster_client::answer::NodeFailure;
use files::text::joined;
use proto::health::Cause;
use proto::v1::NodeStatus;

use super::Diagnosis;
use crate::health::checks::{self, CheckName};
use crate::health::history::History;
use crate::health::observation::Observation;
use crate::health::summary::{Badge, NodePanel, Row, State};
use crate::health::wording::{duration_text, format_time, plain_cause};
use crate::members::contact::{Contact, Reach};
use crate::members::{EMPTY_MEMBER_ADVICE, View, faults, health, view};

/// Faults of a node that has lost the leader. Their sentences claim too much while other nodes record.
const LEADER_LOST: [Cause; 3] = [Cause::NoMajority, Cause::NoLeader, Cause::ReadUnconfirmed];

/// Faults that several nodes may have together. Each is then listed once, and blames no node.
const SHARED_CAUSES: [Cause; 4] = [
    Cause::EntriesUncommitted,
    Cause::AwaitsInit,
    Cause::LogTimeAhead,
    Cause::ReceiptsPending,
];

/// Returns a panel for each node, and how many of them may vote and sign although they give no answer here.
pub(super) fn check_answers(
    observation: &Observation,
    history: &History,
    diagnosis: &mut Diagnosis,
) -> (Vec<NodePanel>, usize) {
    let mut unseen_count = 0;
    let mut panels = Vec::new();
    for contact in observation.contacts() {
        let name = contact.name();
        panels.push(match contact.reach {
            Reach::Responds(node) => responding_panel(node.status, observation, history),
            Reach::Fails(_) if works_for_peers(name, observation, history) => {
                unseen_count += 1;
                closed_port_panel(name, diagnosis)
            }
            Reach::Fails(failure) => {
                add_failure(contact, failure, observation, history, diagnosis);
                unreachable_panel(name, observation, history)
            }
            Reach::UnreachableFrom(other) => {
                let message = format!("{name} does not respond to {other}");
                diagnosis.add_for_node(contact.id, checks::NODE_DOWN, message);
                unreachable_panel(name, observation, history)
            }
            Reach::NotContacted => {
                unseen_count += 1;
                let message = format!("{name} was not asked, because its address was not given");
                diagnosis.add(checks::NODE_NOT_ASKED, &message);
                diagnosis.add(checks::MEMBERSHIP_PROBLEM, message);
                State::NotChecked.badge("Not asked").panel(name, Vec::new())
            }
        });
    }
    let message = format!("all {} nodes answer", panels.len());
    diagnosis.pass(CheckName::Nodes, message);
    (panels, unseen_count)
}

/// The result of the nodes' own test. A node that fails it is among the problems already.
pub(super) fn self_test_row(view: &View) -> Row {
    const NAME: &str = "Path of a report";
    let nodes_with = |result: bool| {
        // A test may be some seconds old, so it is no proof for a node that has failed since.
        let nodes = view.statuses().filter(|it| it.ready || !result);
        let nodes = nodes.filter(|it| it.path_works == Some(result));
        joined(nodes.map(|it| &it.node), ", ")
    };
    let failed_nodes = nodes_with(false);
    let passed_nodes = nodes_with(true);
    let untested_nodes = health::untested_nodes(view).join(", ");
    if !failed_nodes.is_empty() {
        State::Failed
            .badge("Fails")
            .row(NAME, format!("on {failed_nodes}"))
    } else if !untested_nodes.is_empty() {
        Badge::NOT_CHECKED.row(NAME, format!("{untested_nodes} did not test it"))
    } else if passed_nodes.is_empty() {
        Badge::NOT_CHECKED.row(NAME, "no node has tested it")
    } else {
        Badge::GOOD.row(NAME, format!("tested on {passed_nodes}"))
    }
}

fn responding_panel(
    status: &NodeStatus,
    observation: &Observation,
    history: &History,
) -> NodePanel {
    let is_leaderless = health::why_leaderless(&observation.view).is_some();
    let faults = health::primary_faults(status, is_leaderless);
    let has_fault = faults.iter().any(|it| it.cause != Cause::Drained);
    let badge = match (status.ready, status.is_leader()) {
        _ if status.draining => State::Warning.badge("Drained"),
        (false, _) if is_leaderless && !has_fault => State::Failed.badge("Has no leader"),
        (false, _) => State::Failed.badge("Cannot record"),
        (true, _) if has_fault => State::Warning.badge("Has a fault"),
        (true, true) => State::Good.badge("Leads"),
        (true, false) => State::Good.badge("Follows"),
    };
    let last_answer = history.last_answers.get(&status.node);
    let microseconds = last_answer.and_then(|it| it.flush_microseconds);
    let flush = microseconds.map(|it| format!("Disk flushes in {} ms", it.div_ceil(1_000)));
    let flush = flush.or_else(|| Some("Disk's speed not checked".to_owned()));
    let free_space = status.free_bytes.map(|bytes| match bytes >> 30 {
        0 => format!("{} MiB free", bytes >> 20),
        gibibytes => format!("{gibibytes} GiB free"),
    });
    let expiry = status.certificate_expires;
    let certificate = expiry.map(|expiry| match expiry.checked_sub(observation.now) {
        Some(remaining) => format!("Certificate for {}", duration_text(remaining)),
        None => "Certificate has expired".to_owned(),
    });
    let version = Some(format!("version {}", status.version));
    let line = |parts: [Option<String>; 2]| joined(parts.into_iter().flatten(), " · ");
    let lines = vec![line([flush, free_space]), line([certificate, version])];
    badge.panel(&status.node, lines)
}

/// The other nodes answer seconds before a poll gives up on a silent one, so they may not have noticed its failure.
fn has_just_stopped(name: &str, history: &History) -> bool {
    let last_answer = history.last_answers.get(name);
    last_answer.is_some_and(|it| it.missed_polls < 2)
}

/// Whether a node that does not answer here still works with the other nodes.
fn works_for_peers(name: &str, observation: &Observation, history: &History) -> bool {
    if has_just_stopped(name, history) {
        return false;
    }
    let mut ready_nodes = observation.view.statuses().filter(|it| it.ready);
    ready_nodes.any(|status| {
        let member = view::member_named(status, name);
        let answers_leader = |it| status.is_leader() && view::is_responding(status, it);
        member
            .is_some_and(|it| !it.unreached && (it.ordinal == status.leader || answers_leader(it)))
    })
}

fn closed_port_panel(name: &str, diagnosis: &mut Diagnosis) -> NodePanel {
    let message =
        format!("{name} runs and works with the other nodes, but its public port does not answer");
    diagnosis.add_for_node(Some(name), checks::ADDRESS_DOWN, message);
    let lines = vec!["The other nodes reach it, but phones may not".to_owned()];
    State::Failed.badge("Port unreachable").panel(name, lines)
}

fn add_failure(
    contact: Contact<'_>,
    failure: &NodeFailure,
    observation: &Observation,
    history: &History,
    diagnosis: &mut Diagnosis,
) {
    let name = contact.name();
    let error = failure.to_string();
    // An address that is no member's may be that of a proxy. A member that is down has a finding of its own.
    let is_node = contact.id.is_some() || health::voters(&observation.view).is_empty();
    let cause = match failure {
        NodeFailure::Misbehaved(why) => why.clone(),
        _ if !is_node => plain_cause(&error),
        _ if error.to_lowercase().contains("refused") => {
            "its machine runs, but the node's program has stopped".to_owned()
        }
        NodeFailure::TimedOut if has_just_stopped(name, history) => {
            "the cause is not known yet".to_owned()
        }
        NodeFailure::TimedOut => "the node is frozen, or its machine is off or cut off".to_owned(),
        NodeFailure::Unreachable(_)
        | NodeFailure::Unavailable(_)
        | NodeFailure::Busy(_)
        | NodeFailure::UnknownName(_)
        | NodeFailure::SameNodeAs(_) => plain_cause(&error),
    };
    let check = if is_node {
        checks::NODE_DOWN
    } else {
        checks::ADDRESS_DOWN
    };
    let message = format!("{name} does not respond: {cause}");
    diagnosis.add_for_node(contact.id, check, message);
}

fn unreachable_panel(name: &str, observation: &Observation, history: &History) -> NodePanel {
    let last_answer = history.last_answers.get(name);
    let last_answer_text = last_answer.map(|it| {
        let role = if it.was_leader { ", when it led" } else { "" };
        let time = format_time(it.unix_seconds, &history.zone(), "%-I:%M %p");
        format!("Last heard at {time}{role}")
    });
    let leader = observation.view.leader().ok().filter(|it| it.status.ready);
    let new_leader = leader.filter(|_| last_answer.is_some_and(|it| it.was_leader));
    let new_leader = new_leader.map(|it| format!("{} leads now", it.status.node));
    let last_answer_text =
        last_answer_text.unwrap_or_else(|| "Not heard since the checks began".to_owned());
    let lines = [last_answer_text].into_iter().chain(new_leader).collect();
    State::Failed.badge("Not responding").panel(name, lines)
}

/// The faults that the nodes report about themselves.
pub(super) fn check_faults(view: &View, diagnosis: &mut Diagnosis) {
    let is_shared = |cause| SHARED_CAUSES.contains(&cause) && count_faulty(view, cause) > 1;
    let is_leaderless = health::why_leaderless(view).is_some();
    // The recovery has a finding of its own.
    let is_explained = |cause| cause == Cause::Refilling && health::refilled_size(view).is_some();
    let mut listed_causes = BTreeSet::new();
    for status in view.statuses() {
        let node = &status.node;
        if status.is_uninitialized() && health::voters(view).contains(&status.ordinal) {
            let advice = EMPTY_MEMBER_ADVICE.replace("NODE", node);
            let message = format!("{node} is uninitialized, although it is a member: {advice}");
            diagnosis.add_for_node(Some(node), checks::EMPTY_MEMBER, message);
            continue;
        }
        let own_faults = health::local_faults(status, is_leaderless);
        for fault in own_faults.filter(|it| !is_explained(it.cause)) {
            let name = fault.name;
            let why = fault.reason();
            let check = checks::check_for_cause(fault.cause);
            let sentence = format!("{node} fails its check \"{name}\": {why}");
            if !may_vote(view, status) {
                diagnosis.add(checks::SPARE_FAULT, sentence);
            } else if LEADER_LOST.contains(&fault.cause) {
                let message =
                    format!("{node} has lost contact with the leader or with the other nodes");
                diagnosis.add_for_node(Some(node), checks::LEADER_LOST, message);
            } else if !is_shared(fault.cause) {
                diagnosis.add_for_node(Some(node), check, sentence);
            } else if listed_causes.insert(fault.cause) {
                diagnosis.add(check, format!("the check \"{name}\" fails: {why}"));
            }
        }
    }
    diagnosis.pass(CheckName::OwnChecks, "no node reports a fault");
}

pub(super) fn count_faulty(view: &View, cause: Cause) -> usize {
    let statuses = view.statuses();
    statuses.filter_map(|it| faults::find(it, &[cause])).count()
}

/// False for spares and replaced nodes.
pub(super) fn may_vote(view: &View, status: &NodeStatus) -> bool {
    let voters = health::voters(view);
    voters.is_empty() || voters.contains(&status.ordinal)
}
