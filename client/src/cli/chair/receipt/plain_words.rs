//! What a chair reads about a receipt. The verifier's own sentences name leaves and nodes, and stand in `--json`.

use receipt::leaf::KeyPurpose;
use receipt::{
    Author, Check, CheckName, CheckResult, Cosigner, CosignerKind, Election, Leaf, Reason, Receipt,
    ReceiptLevel, ShortCode, Verdict, Verification,
};

use crate::cli::shared::{Joined, describe};

pub(super) struct CheckedReceipt<'a> {
    pub(super) verification: &'a Verification,
    pub(super) code: ShortCode,
    /// The signed report. A QR code does not have it.
    pub(super) entry: Option<&'a [u8]>,
    pub(super) election: &'a Election,
}

impl CheckedReceipt<'_> {
    /// The sentence for a check, or `None` if the verifier's own is to be shown.
    pub(super) fn check_text(&self, check: &Check) -> Option<String> {
        match &check.result {
            CheckResult::Passed => self.passed_check_text(check.name),
            CheckResult::Failed(reason) => Some(format!("The {}.", failure_text(reason)?)),
            CheckResult::NotChecked => None,
        }
    }

    /// The last line, or `None` if the verifier's own is to be shown.
    pub(super) fn verdict_text(&self) -> Option<String> {
        let (line, caveat, is_lost) = match &self.verification.verdict {
            Verdict::Recorded(receipt) => {
                let report = format!("the {}", subject(receipt.leaf(), self.election));
                let line = recorded_text(&report, receipt.level(), receipt.cosigners());
                let caveat = match receipt.author() {
                    Author::Known(_) => "",
                    Author::NotKnown { .. } => " This bundle does not show who signed it.",
                };
                (line, caveat, receipt.lost_in_recovery().is_some())
            }
            Verdict::RecordedHashOnly(leaf) => {
                let report = format!("a report with the code {}", self.code);
                let line = recorded_text(&report, leaf.level, &leaf.cosigners);
                let caveat = " Its content is in the note, which was not given.";
                (line, caveat, leaf.lost_in_recovery.is_some())
            }
            Verdict::Invalid(reason) => {
                return Some(format!("NOT A RECEIPT: the {}.", failure_text(reason)?));
            }
            Verdict::TooFewCosigners { .. } | Verdict::NeedsNewerBundle { .. } => return None,
        };
        let loss = if is_lost { LOSS_NOTICE } else { "" };
        Some(format!("{line}{caveat}{loss}"))
    }

    fn passed_check_text(&self, name: CheckName) -> Option<String> {
        let sentence = match name {
            CheckName::Index => "The receipt names a place in the log.",
            CheckName::Origin => "The log is that of this election.",
            CheckName::LogSignature => "The log's signature is valid.",
            CheckName::Cosignatures => "Enough nodes confirm that they have stored it.",
            CheckName::Inclusion => &format!(
                "The log has it exactly as it was signed, under the code {}.",
                self.code
            ),
            CheckName::Entry => {
                let (leaf, _) = Leaf::parse_entry(self.entry?).ok()?;
                return Some(format!("It is a {}.", subject(&leaf, self.election)));
            }
            CheckName::Author => return self.author_text(),
        };
        Some(sentence.to_owned())
    }

    fn author_text(&self) -> Option<String> {
        if let Some(receipt) = self.verification.receipt() {
            return Some(format!("Signed by {}.", signers(receipt, self.election)?));
        }
        // Derived totals have no signatures.
        let (_, note) = Leaf::parse_entry(self.entry?).ok()?;
        note.map(|_| "The report's signatures are valid.".to_owned())
    }
}

const LOSS_NOTICE: &str = " LOST SINCE THEN: the log was recovered without it. This receipt proves it; send the note again.";

/// What is wrong, as the words after `the`. `None` if the verifier's own words name no leaf, node or key.
fn failure_text(reason: &Reason) -> Option<&'static str> {
    Some(match reason {
        Reason::OutsideTree => "receipt names a place that the log does not have",
        Reason::WrongLog => "receipt is not of this election's log",
        Reason::BadLine { .. } => "receipt has an invalid signature of a node or a witness",
        Reason::TooFewNodes { .. } => "receipt is confirmed by too few nodes",
        Reason::NotIncluded => "log does not have the report as it is shown here",
        Reason::BadSignature { .. } => "report has an invalid signature",
        Reason::WrongSigner { .. } => "report is signed with a key that may not sign it",
        Reason::NoLogSignature
        | Reason::MalformedEntry(_)
        | Reason::WrongElection
        | Reason::WrongSignerCount { .. } => return None,
    })
}

fn recorded_text(report: &str, level: ReceiptLevel, cosigners: &[Cosigner]) -> String {
    let level = match level {
        ReceiptLevel::Receipt => "",
        ReceiptLevel::Final => ", final",
    };
    let nodes = cosigners
        .iter()
        .filter(|it| it.kind != CosignerKind::Witness);
    format!(
        "RECORDED{level}: {report} is in the log, confirmed by {}.",
        caucus::count_with_noun(nodes.count(), "node")
    )
}

/// What a receipt is for, such as `report of Polk 2 (P-0002)`.
pub(super) fn subject(leaf: &Leaf, election: &Election) -> String {
    let kind = if let Leaf::Submission(report) = leaf {
        report.supersedes.map_or("report", |_| "correction")
    } else {
        &format!("signed act `{}`", leaf.kind())
    };
    let precinct = leaf.unit().map(|it| describe::unit(election, it));
    let precinct = precinct.map_or_default(|it| format!(" of {it}"));
    format!("{kind}{precinct}")
}

fn signers(receipt: &Receipt, election: &Election) -> Option<String> {
    let Author::Known(people) = receipt.author() else {
        return None;
    };
    let holders = people.iter().map(|person| match &person.purpose {
        KeyPurpose::Slot { unit, slot } => {
            let precinct = describe::unit(election, unit);
            format!("{} of {precinct}", describe::slot_holder(*slot))
        }
        KeyPurpose::Role(role) => format!("{role} {}", person.name),
    });
    Some(holders.joined(" and ")).filter(|it| !it.is_empty())
}
