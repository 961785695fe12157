//! Judges the course of the night: refusals, reports that stop, and the work at headquarters.

use assets::runbooks::limits;
use caucus::with_commas;
use proto::v1::node_activity::{Desks, Queue};

use super::Diagnosis;
use crate::health::checks::{self, Impact};
use crate::health::observation::Observation;
use crate::health::summary::{Badge, Row, State};
use crate::health::wording::{counted, duration_text};

pub(super) fn refusals_row(observation: &Observation, diagnosis: &mut Diagnosis) -> Row {
    const NAME: &str = "Refusals";
    let Some(answers) = observation.answer_counts() else {
        return Badge::NOT_CHECKED.row(NAME, "no node has sent its counts");
    };
    let counts = answers.refusals.values().copied();
    let refusal_count = counts.fold(0, u64::saturating_add);
    let total = refusal_count.saturating_add(answers.receipts);
    let message = format!(
        "{} of {} in the last minute",
        with_commas(&refusal_count),
        counted(total, "answer")
    );
    let commonest = answers.refusals.iter().max_by_key(|(_, count)| **count);
    match commonest {
        Some((code, _))
            if refusal_count >= limits::REFUSALS_TO_WARN && refusal_count > answers.receipts =>
        {
            let problem = format!("{message} were refusals, most with the code \"{code}\"");
            diagnosis.add(checks::REPORTS_REFUSED, problem);
            State::Failed.badge("Too many").row(NAME, message)
        }
        Some(_) => Badge::GOOD.row(NAME, message),
        None => Badge::GOOD.row(NAME, "none in the last minute"),
    }
}

/// A page turns to another node if one does not take its report, so only a majority of such nodes makes chairs wait.
pub(super) fn check_waits(observation: &Observation, diagnosis: &mut Diagnosis) {
    let minutes = || {
        let activities = observation.activities();
        activities.filter_map(|(_, it)| it.last_minute.as_ref())
    };
    let failing_minutes = minutes().filter(|it| it.unanswered > it.receipts);
    let Some(answers) = observation.answer_counts() else {
        return;
    };
    let seconds = answers.longest_wait_ms / 1_000;
    // A change of leader leaves some calls without an answer, and their pages get a receipt at the next attempt.
    let mostly_fail =
        answers.unanswered >= limits::REFUSALS_TO_WARN && answers.unanswered > answers.receipts;
    if diagnosis.impact >= Impact::NoReceipts {
        return;
    }
    if mostly_fail && failing_minutes.count() > minutes().count() / 2 {
        let times = counted(answers.unanswered, "time");
        let message = format!("in the last minute the nodes could not take a report {times}");
        diagnosis.add(checks::REPORTS_UNANSWERED, message);
    } else if seconds >= limits::SLOW_RECEIPT_SECONDS {
        let message = format!("in the last minute a report waited {seconds} s for its receipt");
        diagnosis.add(checks::RECEIPTS_SLOW, message);
    }
}

pub(super) fn check_stall(observation: &Observation, diagnosis: &mut Diagnosis) {
    let ready_nodes = observation.activities().filter(|(status, _)| status.ready);
    let activities = ready_nodes.map(|(_, it)| it);
    let longest = activities.max_by_key(|it| it.stalled_seconds);
    if let Some(activity) = longest.filter(|it| it.stalled_seconds > limits::NO_REPORT_SECONDS) {
        let missing = activity.precincts.saturating_sub(activity.reported);
        let missing = counted(missing, "precinct");
        let message = format!(
            "reports are overdue: {missing} are missing, and none has come for at least {}",
            duration_text(activity.stalled_seconds)
        );
        diagnosis.add(checks::REPORTS_STOPPED, message);
    }
}

pub(super) fn queue_rows(observation: &Observation, diagnosis: &mut Diagnosis) -> Vec<Row> {
    let unchecked_rows = |why| vec![Badge::NOT_CHECKED.row("Calls, photographs, reviews", why)];
    let ready_nodes = observation.activities().filter(|(status, _)| status.ready);
    let Some((_, activity)) = ready_nodes.max_by_key(|(status, _)| status.applied_index) else {
        return unchecked_rows("no node has the current state");
    };
    let Some(desks) = &activity.desks else {
        return unchecked_rows("this machine is outside the nodes' `desks.networks`");
    };
    let queues = [
        ("call", desks.calls, limits::CALL_WAIT_SECONDS),
        ("photograph", desks.photographs, limits::SHEET_WAIT_SECONDS),
        ("review", desks.reviews, limits::SHEET_WAIT_SECONDS),
    ];
    let rows = queues.map(|(noun, queue, limit)| queue_row(noun, queue, limit, diagnosis));
    let mailbox = mailbox_row(desks, diagnosis);
    rows.into_iter().chain(mailbox).collect()
}

fn queue_row(noun: &str, queue: Option<Queue>, max_seconds: u64, diagnosis: &mut Diagnosis) -> Row {
    let queue = queue.unwrap_or_default();
    let name = counted(queue.waiting, noun);
    let oldest = duration_text(queue.oldest_seconds);
    let message = format!("the oldest for {oldest}");
    if queue.oldest_seconds > max_seconds {
        let problem = format!("a {noun} has waited at headquarters for {oldest}");
        diagnosis.add(checks::QUEUE_UNATTENDED, problem);
        return State::Warning.badge("Add people").row(name, message);
    }
    match queue.oldest_seconds {
        0 => Badge::GOOD.row(name, ""),
        _ => Badge::GOOD.row(name, message),
    }
}

fn mailbox_row(desks: &Desks, diagnosis: &mut Diagnosis) -> Option<Row> {
    let unread_seconds = desks.mailbox_silent_seconds?;
    let message = format!("unread for {}", duration_text(unread_seconds));
    if unread_seconds <= limits::UNREAD_SECONDS {
        return Some(Badge::GOOD.row("Mailbox", message));
    }
    let problem = format!("the mailbox of photographs has been {message}");
    diagnosis.add(checks::MAILBOX_UNREAD, problem);
    Some(State::Warning.badge("Unread").row("Mailbox", message))
}
