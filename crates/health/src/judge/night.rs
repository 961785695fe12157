//! Judges the course of the night: refusals, reports that stop, and the work at headquarters.

use caucus::with_commas;
use proto::v1::node_activity::{Desks, Queue};

use super::{Findings, Impact};
use crate::health::{Badge, Row, State};
use crate::snapshot::Snapshot;
use crate::wording::{counted, duration_text};

/// The limits of `TallyReportsRefused`, `TallyReportsStopped`, `TallyQueueUnattended` and `TallyMailboxUnread`.
const MIN_REFUSALS: u64 = 10;
const STALLED_SECONDS: u64 = 900;
const CALL_SECONDS: u64 = 900;
const SHEET_SECONDS: u64 = 600;
const MAILBOX_SECONDS: u64 = 120;

pub(super) fn refusals(snapshot: &Snapshot, findings: &mut Findings) -> Row {
    const NAME: &str = "Refusals";
    let Some(answers) = snapshot.last_minute() else {
        return Badge::NOT_CHECKED.row(NAME, "no node has sent its counts");
    };
    let refused = answers
        .refusals
        .values()
        .fold(0_u64, |sum, it| sum.saturating_add(*it));
    let all = refused.saturating_add(answers.receipts);
    // A change of leader leaves some calls without an answer, and their pages get a receipt at the next attempt.
    if answers.unanswered >= MIN_REFUSALS
        && answers.unanswered > all
        && findings.impact < Impact::NoReceipts
    {
        findings.worsen(Impact::SomeUnanswered);
        let message = format!(
            "in the last minute the nodes could not take a report {}",
            counted(answers.unanswered, "time")
        );
        findings.add("TallySubmissionsFailing", &message);
    }
    let message = format!(
        "{} of {} in the last minute",
        with_commas(&refused),
        counted(all, "answer")
    );
    let commonest = answers.refusals.iter().max_by_key(|(_, count)| **count);
    match commonest {
        Some((code, _)) if refused >= MIN_REFUSALS && refused > answers.receipts => {
            findings.worsen(Impact::Refused);
            findings.add(
                "TallyReportsRefused",
                &format!("{message} were refusals, most with the code \"{code}\""),
            );
            State::Failed.badge("Too many").row(NAME, message)
        }
        Some(_) => Badge::GOOD.row(NAME, message),
        None => Badge::GOOD.row(NAME, "none in the last minute"),
    }
}

pub(super) fn stall(snapshot: &Snapshot, findings: &mut Findings) {
    let current = snapshot.activities().filter(|(status, _)| status.ready);
    let longest = current
        .map(|(_, it)| it)
        .max_by_key(|it| it.stalled_seconds);
    if let Some(activity) = longest.filter(|it| it.stalled_seconds > STALLED_SECONDS) {
        let missing = counted(
            activity.precincts.saturating_sub(activity.reported),
            "precinct",
        );
        let message = format!(
            "reports are overdue: {missing} are missing, and none has come for at least {}",
            duration_text(activity.stalled_seconds)
        );
        findings.worsen(Impact::Stalled);
        findings.add("TallyReportsStopped", &message);
    }
}

pub(super) fn headquarters(snapshot: &Snapshot, findings: &mut Findings) -> Vec<Row> {
    let unknown = |why| vec![Badge::NOT_CHECKED.row("Calls, photographs, reviews", why)];
    let current = snapshot.activities().filter(|(status, _)| status.ready);
    let Some((_, activity)) = current.max_by_key(|(status, _)| status.applied_index) else {
        return unknown("no node has the current state");
    };
    let Some(desks) = &activity.desks else {
        return unknown("this machine is outside the nodes' `desks.networks`");
    };
    let mut rows = vec![
        queue("call", desks.calls, CALL_SECONDS, findings),
        queue("photograph", desks.photographs, SHEET_SECONDS, findings),
        queue("review", desks.reviews, SHEET_SECONDS, findings),
    ];
    rows.extend(mailbox(desks, findings));
    rows
}

fn queue(noun: &str, queue: Option<Queue>, max_seconds: u64, findings: &mut Findings) -> Row {
    let queue = queue.unwrap_or_default();
    let (name, oldest) = (
        counted(queue.waiting, noun),
        duration_text(queue.oldest_seconds),
    );
    if queue.oldest_seconds > max_seconds {
        findings.add(
            "TallyQueueUnattended",
            &format!("a {noun} has waited at headquarters for {oldest}"),
        );
        return State::Warning
            .badge("Add people")
            .row(name, format!("the oldest for {oldest}"));
    }
    match queue.oldest_seconds {
        0 => Badge::GOOD.row(name, ""),
        _ => Badge::GOOD.row(name, format!("the oldest for {oldest}")),
    }
}

fn mailbox(desks: &Desks, findings: &mut Findings) -> Option<Row> {
    let unread_seconds = desks.mailbox_silent_seconds?;
    let message = format!("unread for {}", duration_text(unread_seconds));
    if unread_seconds <= MAILBOX_SECONDS {
        return Some(Badge::GOOD.row("Mailbox", message));
    }
    findings.add(
        "TallyMailboxUnread",
        &format!("the mailbox of photographs has been {message}"),
    );
    Some(State::Warning.badge("Unread").row("Mailbox", message))
}
