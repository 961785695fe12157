//! Judges the nodes: each by its own checks, and together by their majority.

use std::collections::BTreeSet;

use admin::members::checkup::{self, Verdict};
use admin::members::majority::Voters;
use admin::members::outage::{self, Outage};
use admin::members::{View, faults, health, links, signing, view};
use client_core::answer::Trouble;
use note::UnixSeconds;
use proto::health::Cause;
use proto::v1::NodeStatus;

use super::{Effect, Findings};
use crate::health::{Badge, NodeCard, Row, State};
use crate::history::History;
use crate::look::{Look, NodeLook};
use crate::words::{counted, plain_cause, span, time};

/// Faults of a node that has lost the leader. Their sentences claim too much while other nodes record.
const LEADER_LOST: [Cause; 3] = [Cause::NoMajority, Cause::NoLeader, Cause::Unconfirmed];

/// Faults that several nodes may have together. Each is then listed once, and blames no node.
const SHARED: [Cause; 4] = [
    Cause::Uncommitted,
    Cause::AwaitsInit,
    Cause::LogTimeAhead,
    Cause::ReceiptsPending,
];

/// The runbooks of the nodes' faults. `TallyNodeUnwell` explains the others.
const RUNBOOKS: [(Cause, &str); 9] = [
    (Cause::DiskFull, "TallyDiskFilling"),
    (Cause::DiskSlow, "TallyDiskSlow"),
    (Cause::DiskStalled, "TallyDiskStalled"),
    (Cause::DiskFailed, "TallyDiskStalled"),
    (Cause::TestUnwritten, "TallyDiskStalled"),
    (Cause::ReceiptsPending, "TallyReceiptsPending"),
    (Cause::LogTimeAhead, "TallyLogTimeAhead"),
    (Cause::BuildExcluded, "TallyBuildExcluded"),
    (Cause::CertificateExpired, "TallyCertificateExpiring"),
];

pub(super) fn judge(look: &Look, history: &History, findings: &mut Findings) -> Vec<NodeCard> {
    let (view, outage) = (&look.view, Outage::of(&look.view));
    let culprit = outage.as_ref().and_then(Outage::node_to_stop);
    if let Some(outage) = &outage {
        findings.worsen(Effect::NoReceipts);
        findings.add_about(culprit, outage::RUNBOOK, &outage.to_string());
    }
    for contradiction in health::contradictions(view) {
        findings.add("TallyRootMismatch", &contradiction);
    }
    if let Some(culprit) = culprit {
        // The other faults of the nodes follow from this one, and their runbooks would lead elsewhere.
        return look.nodes.iter().map(|it| in_outage(it, culprit)).collect();
    }
    let mut hidden = 0;
    let mut cards = Vec::new();
    for (node, (_, status)) in look.nodes.iter().zip(&view.nodes) {
        cards.push(match status {
            Ok(status) => answering(node, status, look, history),
            Err(_) if works_for_peers(node, look, history) => {
                hidden += 1;
                without_public_port(node, findings)
            }
            Err(trouble) => silent(node, trouble, look, history, findings),
        });
    }
    own_faults(view, findings);
    for fault in links::faults(view) {
        findings.add("TallyLinkBroken", &fault);
    }
    reserves(look, findings);
    majority(view, hidden, findings);
    cards
}

fn in_outage(node: &NodeLook, culprit: &str) -> NodeCard {
    let (badge, line) = if node.name == culprit {
        (
            State::Failed.badge("Stop this node"),
            "It leads and gets no work done",
        )
    } else {
        (
            State::Warning.badge("Waits"),
            "It gets no receipts from the leader",
        )
    };
    NodeCard {
        name: node.name.clone(),
        badge,
        lines: vec![line.to_owned()],
    }
}

/// Which node leads. A leader that has lost its majority does not count, unless it is the cause of an outage.
pub(super) fn leader(view: &View) -> String {
    let is_blamed = Outage::of(view).is_some_and(|it| it.node_to_stop().is_some());
    match health::named_leader(view) {
        _ if view.seen().next().is_none() => "It is not known which node leads.".to_owned(),
        Some(node) if is_blamed || health::leaderless(view).is_none() => format!("{node} leads."),
        Some(_) | None => "No node leads.".to_owned(),
    }
}

/// The result of the nodes' own test. A node that fails it is among the problems already.
pub(super) fn path(view: &View) -> Row {
    const NAME: &str = "Path of a report";
    let with = |result: bool| {
        // A test may be some seconds old, so it is no proof for a node that has failed since.
        let nodes = view.seen().filter(|it| it.says.ready || !result);
        let nodes = nodes.filter(|it| it.says.path_works == Some(result));
        let names: Vec<&str> = nodes.map(|it| it.says.node.as_str()).collect();
        names.join(", ")
    };
    let (failed, untested, passed) = (with(false), health::not_tested(view).join(", "), with(true));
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

fn answering(node: &NodeLook, status: &NodeStatus, look: &Look, history: &History) -> NodeCard {
    let is_leaderless = health::leaderless(&look.view).is_some();
    let has_fault = health::faults_of(status, is_leaderless).next().is_some();
    let badge = match (status.ready, status.role.as_str()) {
        _ if status.draining => State::Warning.badge("Drained"),
        (false, _) if is_leaderless && !has_fault => State::Failed.badge("Has no leader"),
        (false, _) => State::Failed.badge("Cannot record"),
        (true, _) if has_fault => State::Warning.badge("Has a fault"),
        (true, "leader") => State::Good.badge("Leads"),
        (true, _) => State::Good.badge("Follows"),
    };
    let flush = history
        .heard
        .get(&node.name)
        .and_then(|it| it.flush_microseconds);
    let flush = flush.map(|microseconds| microseconds.div_ceil(1_000));
    let disk = [
        flush.map(|milliseconds| format!("Disk flushes in {milliseconds} ms")),
        status.free_bytes.map(|bytes| match bytes >> 30 {
            0 => format!("{} MiB free", bytes >> 20),
            gibibytes => format!("{gibibytes} GiB free"),
        }),
    ];
    let software = [
        status
            .certificate_expires
            .map(|ends| match ends.checked_sub(look.now) {
                Some(left) => format!("Certificate for {}", span(left)),
                None => "Certificate has expired".to_owned(),
            }),
        Some(format!("version {}", status.version)),
    ];
    let line =
        |parts: [Option<String>; 2]| parts.into_iter().flatten().collect::<Vec<_>>().join(" · ");
    NodeCard {
        name: node.name.clone(),
        badge,
        lines: [disk, software].map(line).into(),
    }
}

/// The other nodes answer seconds before a look gives up on a silent one, so they may not have noticed its failure.
fn has_just_stopped(node: &NodeLook, history: &History) -> bool {
    let heard = history.heard.get(&node.name);
    heard.is_some_and(|it| it.silent_looks < 2)
}

/// Whether a node that does not answer here still works with the other nodes.
fn works_for_peers(node: &NodeLook, look: &Look, history: &History) -> bool {
    if has_just_stopped(node, history) {
        return false;
    }
    look.view.seen().filter(|it| it.says.ready).any(|seen| {
        let (says, member) = (seen.says, view::member_named(seen.says, &node.name));
        let is_heard = |it| says.role == "leader" && view::answers(says, it);
        member.is_some_and(|it| !it.unreached && (it.ordinal == says.leader || is_heard(it)))
    })
}

fn without_public_port(node: &NodeLook, findings: &mut Findings) -> NodeCard {
    let name = node.name.clone();
    let says =
        format!("{name} runs and works with the other nodes, but its public port does not answer");
    findings.add_about(Some(&name), "TallyAddressUnreachable", &says);
    NodeCard {
        name,
        badge: State::Failed.badge("Port unreachable"),
        lines: vec!["The other nodes reach it, but phones may not".to_owned()],
    }
}

fn silent(
    node: &NodeLook,
    trouble: &Trouble,
    look: &Look,
    history: &History,
    findings: &mut Findings,
) -> NodeCard {
    let (name, heard) = (node.name.clone(), history.heard.get(&node.name));
    let since = heard.map_or_else(
        || "does not answer".to_owned(),
        |it| {
            format!(
                "has not answered for {}",
                span(look.now.saturating_sub(it.unix_seconds))
            )
        },
    );
    let error = trouble.to_string();
    let cause = match error.to_lowercase() {
        it if it.contains("refused") => {
            "its machine runs, but the node's program has stopped".to_owned()
        }
        it if it.contains("certificate") => plain_cause(&error),
        _ if has_just_stopped(node, history) => "the cause is not known yet".to_owned(),
        _ => "the node is frozen, or its machine is off or cut off".to_owned(),
    };
    findings.add_about(
        Some(&name),
        "TallyNodeDown",
        &format!("{name} {since}: {cause}"),
    );
    let last = heard.map(|it| {
        let role = if it.was_leader { ", when it led" } else { "" };
        format!(
            "Last heard at {}{role}",
            time(it.unix_seconds, &history.zone(), "%-I:%M %p")
        )
    });
    let leader = look.view.leader().ok().filter(|it| it.says.ready);
    let successor = leader.filter(|_| heard.is_some_and(|it| it.was_leader));
    let successor = successor.map(|it| format!("{} leads now", it.says.node));
    let last = last.unwrap_or_else(|| "Not heard since the checks began".to_owned());
    NodeCard {
        name,
        badge: State::Failed.badge("Not responding"),
        lines: [last].into_iter().chain(successor).collect(),
    }
}

/// The nodes' one list of checks.
fn own_faults(view: &View, findings: &mut Findings) {
    let is_shared = |cause| {
        let has = |it: &view::Seen<'_>| faults::find(it.says, &[cause]).is_some();
        SHARED.contains(&cause) && view.seen().filter(has).count() > 1
    };
    let is_leaderless = health::leaderless(view).is_some();
    let mut listed = BTreeSet::new();
    for says in view.seen().map(|seen| seen.says) {
        let node = &says.node;
        if says.draining {
            let drained =
                format!("{node} takes no reports, because an administrator has drained it");
            findings.add_about(Some(node), "TallyNodeUnwell", &drained);
        }
        for fault in health::own_causes(says, is_leaderless) {
            let (check, why) = (fault.name, fault.reason());
            let runbook = RUNBOOKS.iter().find(|(cause, _)| *cause == fault.cause);
            let runbook = runbook.map_or("TallyNodeUnwell", |(_, runbook)| runbook);
            if LEADER_LOST.contains(&fault.cause) {
                let says =
                    format!("{node} has lost contact with the leader or with the other nodes");
                findings.add_about(Some(node), "TallyLinkBroken", &says);
            } else if !is_shared(fault.cause) {
                let sentence = format!("{node} fails its check \"{check}\": {why}");
                findings.add_about(Some(node), runbook, &sentence);
            } else if listed.insert(fault.cause) {
                findings.add(runbook, &format!("the check \"{check}\" fails: {why}"));
            }
        }
    }
}

/// The checks of `tally doctor` that warn before a node fails.
fn reserves(look: &Look, findings: &mut Findings) {
    let is_listed = |cause| {
        look.view
            .seen()
            .any(|it| faults::find(it.says, &[cause]).is_some())
    };
    for check in checkup::of(&look.view, UnixSeconds::new(look.now)) {
        let runbook = match (check.check, check.verdict) {
            (_, Verdict::Passed) => continue,
            ("clocks", _) if !is_listed(Cause::ClockDiffers) => "TallyNodeUnwell",
            ("room", _) => "TallyDiskFilling",
            ("certificates", _) if !is_listed(Cause::CertificateExpired) => {
                "TallyCertificateExpiring"
            }
            ("embargo", Verdict::Warning) => "TallyEmbargoOverdue",
            _ => continue,
        };
        findings.add(runbook, &check.says);
    }
}

/// `hidden` nodes do not answer here, but vote and sign.
fn majority(view: &View, hidden: usize, findings: &mut Findings) {
    let statuses = || view.seen().map(|seen| seen.says);
    let (all, needed) = (view.nodes.len(), view.nodes.len() / 2 + 1);
    let answering = statuses().count();
    let signing = statuses().filter(|it| !signing::refuses(it)).count() + hidden;
    let is_waiting =
        |it: &NodeStatus| it.ready && faults::find(it, &[Cause::ReceiptsPending]).is_some();
    let nodes = |count: usize| counted(count.try_into().unwrap_or(u64::MAX), "node");
    if answering == 0 {
        findings.worsen(Effect::NoAnswer);
        findings.add(
            "TallyNoLeader",
            "if the nodes run, the machine that checks them has lost its network",
        );
    } else if !statuses().any(|it| it.ready) {
        findings.worsen(Effect::NoReceipts);
        let (runbook, says) = match health::leaderless(view) {
            Some(_) if answering < needed => (
                "TallyNoLeader",
                format!(
                    "a receipt needs {needed} of the {all} nodes, and this page reaches {}",
                    nodes(answering)
                ),
            ),
            Some(why) => ("TallyNoLeader", why),
            None => ("TallyNoNodeReady", "no node can record reports".to_owned()),
        };
        findings.add(runbook, &says);
    } else if signing < needed || statuses().any(is_waiting) {
        findings.worsen(Effect::NoReceipts);
        findings.add(
            "TallyReceiptsPending",
            "reports are recorded, but too few nodes sign their receipts",
        );
    } else {
        let ready = || statuses().filter(|it| it.ready).count();
        let healthy =
            Voters::of(view).map_or_else(ready, |it| it.healthy.len().min(ready())) + hidden;
        if healthy <= needed && healthy < all {
            findings.worsen(Effect::NoMargin);
            if findings.problems.is_empty() {
                findings.add("TallyQuorumAtRisk", "a node lags behind the leader");
            }
        }
    }
}
