//! Compares a recorded report with the unit's current report: does it contradict it?
//!
//! A node reports the effect of a submission only once. If the same report is sent again, the node answers only that it
//! is already recorded, and it cannot see reports in other outboxes. So the client fetches the current report each
//! time, and the chair gets the same answer for the same figures, however often they are sent.

use caucus::Standing;
use cluster_client::Client;
use cluster_client::answer::Effect;
use cluster_client::retry::DeliveryReceipt;
use ledger::UnitEvent;
use receipt::{Leaf, Receipt};

use super::{Exit, current_report, warn};

/// A report that had one of these effects is no rival of the current one.
const EFFECTS_WITHOUT_CONFLICT: [UnitEvent; 4] = [
    UnitEvent::Reported,
    UnitEvent::Corrected,
    UnitEvent::Superseded,
    UnitEvent::Repeated,
];

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum RivalStatus {
    Current,
    SameFigures,
    Replaced,
    /// The current report has other figures, and this report does not correct it.
    Rival,
    /// The precinct has no current report, and this one waits for reviewers.
    AwaitsReview,
    /// It does not count: it waits for reviewers or was voided, or its unit does not meet.
    NotCounted,
}

/// Says how a second entry compares with the current report. Under an embargo, its author learns this only after sending.
pub(crate) async fn compare_second_entry(client: &Client, leaf: &Leaf) -> Option<String> {
    let Leaf::Attest(attest) = leaf else {
        return None;
    };
    let lookup = current_report::find(client.connections(), &attest.unit).await;
    let Ok(current) = lookup else {
        let text = "\nNot checked: whether your numbers agree with the current report.";
        return Some(text.to_owned());
    };
    let Some(current) = current else {
        let text =
            "\nThe precinct has no report yet. The nodes compare your numbers when it arrives.";
        return Some(text.to_owned());
    };
    let state = current.standing.in_words();
    let Some(worksheet) = leaf.worksheet() else {
        return Some(format!(
            "\nThe nodes compare the cells that you could read. The precinct is {state}."
        ));
    };
    let rules = client.election().latest_version().rules();
    let changes = current_report::change_lines(rules, &current.worksheet, &worksheet).join("\n  ");
    let is_irreplaceable = rules.has_safeguards() && rules.has_embargo();
    let caveat = if is_irreplaceable && current.standing == Standing::UnderReview {
        "\nA secretary's new entry does not replace one from the time of the embargo that differed: reviewers decide."
    } else {
        ""
    };
    Some(if changes.is_empty() {
        format!("\nYour numbers agree with the current report. The precinct is {state}.{caveat}")
    } else {
        format!(
            "\nYour numbers DIFFER from the current report (report -> yours). The precinct is {state}.\n  {changes}\n\
             Compare both with the paper. If yours are wrong, run `tally attest` again; otherwise the chair corrects her report.{caveat}"
        )
    })
}

/// Compares a report with the current one. Returns `None` if its effect already says everything, and for other acts.
pub(crate) async fn fetch_status(
    client: &Client,
    delivery: &DeliveryReceipt<Receipt>,
) -> Option<RivalStatus> {
    let Leaf::Submission(report) = delivery.receipt.leaf() else {
        return None;
    };
    let own_hash = delivery.receipt.leaf_hash();
    match (delivery.effect, delivery.head) {
        (
            Effect::Recorded
            | Effect::Corrected
            | Effect::Superseded
            | Effect::Stray
            | Effect::Trial
            | Effect::Applied,
            _,
        ) => return None,
        (Effect::Rival, None) => return Some(RivalStatus::AwaitsReview),
        (Effect::AlreadyRecorded, None) => return Some(RivalStatus::NotCounted),
        (Effect::AlreadyRecorded, Some(head)) if head.hash == own_hash => return None,
        (Effect::AlreadyRecorded | Effect::Rival, _) => {}
        (Effect::Repeated, head) => return head.map(|_| RivalStatus::SameFigures),
    }
    let lookup = current_report::find(client.connections(), &report.unit).await;
    let Ok(Some(current)) = lookup else {
        // Without an answer, the safe advice is that for two reports that differ.
        warn("not checked whether the other report has the same figures");
        return Some(RivalStatus::Rival);
    };
    let index = delivery.receipt.index().get();
    Some(if current.hash == own_hash {
        RivalStatus::Current
    } else if current.leaf_had_effect(index, &[UnitEvent::Stray]) {
        RivalStatus::NotCounted
    } else if current.worksheet == report.figures.worksheet {
        RivalStatus::SameFigures
    } else if current.leaf_had_effect(index, &EFFECTS_WITHOUT_CONFLICT) {
        RivalStatus::Replaced
    } else {
        RivalStatus::Rival
    })
}

impl RivalStatus {
    /// The exit, and the first line that the chair reads.
    pub(crate) const fn exit_and_headline(self) -> (Exit, &'static str) {
        match self {
            Self::Current => (Exit::Done, "Received: it counts for this precinct."),
            Self::SameFigures => (
                Exit::Done,
                "Already reported with the same figures: that report counts for this precinct.",
            ),
            Self::Replaced => (Exit::Done, "Received, and a correction has replaced it."),
            Self::Rival => (
                Exit::Conflict,
                "Received, but another report counts for this precinct. Headquarters will look at both.",
            ),
            Self::AwaitsReview => (
                Exit::Conflict,
                "Received, but it does not count yet: reviewers at headquarters decide.",
            ),
            Self::NotCounted => (
                Exit::Conflict,
                "Received, but it does not count: it waits for reviewers or was voided, or this \
                 precinct does not meet. Call headquarters.",
            ),
        }
    }
}
