//! The notes of scripted chairs: their content, and their way through the outbox.

use caucus::Worksheet;
use cluster_client::disk::Directory;
use cluster_client::outbox::{self, EntryName, Outbox};
use cluster_client::random::SeededRandom;
use cluster_client::retry::{Delivery, NoReceiptYet};
use cluster_client::{CliError, Client, Exit};
use drill::{Action, Random, Step};
use receipt::leaf::{Attest, Channel, Evidence, Figures, Submission};
use receipt::{Header, Leaf, Receipt};
use tlog::{LeafHash, SignedNote};

/// A unit's latest report: its sequence number and its hash.
pub(crate) type LastReport = Option<(u64, LeafHash)>;

/// The leaf of a step; `None` if the step sends none. `last_report` is the sequence number and hash of the unit's last report.
pub fn leaf_of(
    step: Step<'_>,
    header: Header,
    last_report: LastReport,
    evidence: Vec<Evidence>,
) -> Option<Leaf> {
    let unit = step.unit.clone();
    let figures = |sheet: &Worksheet, evidence| Figures {
        worksheet: sheet.clone(),
        evidence,
    };
    match step.action {
        Action::Report(sheet) => Some(Leaf::from(Submission {
            header,
            unit,
            seq: next_seq(last_report),
            supersedes: last_report.map(|(_, hash)| hash),
            channel: None,
            voucher: None,
            figures: figures(sheet, evidence),
        })),
        Action::SecondEntry(sheet) => Some(Leaf::Attest(Box::new(Attest {
            header,
            unit,
            channel: Channel::Room,
            figures: figures(sheet, Vec::new()).to_attested(),
        }))),
        Action::Photograph | Action::Call(_) | Action::Silence => None,
    }
}

pub(crate) fn id_source(seed: u64, step: Step<'_>) -> SeededRandom {
    SeededRandom::new(Random::fork(seed, &format!("{} {}", step.unit, step.number)).next_u64())
}

pub(crate) fn next_seq(last_report: LastReport) -> u64 {
    last_report.map_or(1, |(seq, _)| seq + 1)
}

/// Sends a note that is in the outbox, and saves its receipt or refusal beside it.
pub async fn deliver(
    client: &Client,
    outbox: &Outbox<Directory>,
    name: &EntryName,
    note: &SignedNote,
) -> Result<Delivery<Receipt>, outbox::Error> {
    let delivery = client.submit_signed(note).await;
    match &delivery {
        Delivery::Receipted(delivered) => outbox.store_receipt(name, &delivered.bytes)?,
        Delivery::Refused { refusal, .. } => outbox.mark_refused(name, refusal)?,
        Delivery::NoReceiptYet(_) => {}
    }
    Ok(delivery)
}

/// The failure `what`, with each node's reason for giving no receipt.
pub(crate) fn no_receipt_failure(what: &str, status: &NoReceiptYet) -> CliError {
    CliError::new(Exit::NoAnswer, what).why_each(status.failures.values())
}
