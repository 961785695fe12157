//! The verdict that follows from the checks.

use alloc::boxed::Box;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::check::{Check, CheckResult, Reason};
use super::receipt::{HashOnlyLeaf, Receipt};

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Verdict {
    /// The report is recorded, and the receipt proves it.
    Recorded(Box<Receipt>),
    /// A report is recorded, and the receipt proves it. Only the report's hash is known.
    RecordedHashOnly(Box<HashOnlyLeaf>),
    /// Everything is valid, but too few nodes have cosigned. The report may be recorded, but this does not
    /// prove it yet.
    TooFewCosigners { need: usize, got: usize },
    /// The nodes that signed are not in this bundle's manifests. The bundle may be out of date.
    ///
    /// It is also the verdict if the program is out of date: see [`Verification::needs_newer_program`]. Released
    /// programs match every variant of this enum, so it cannot gain one.
    NeedsNewerBundle { manifest_version: u64 },
    /// Not a receipt of this election.
    Invalid(Reason),
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Verification {
    pub checks: Vec<Check>,
    /// Lines that were not counted, a sentence each.
    pub ignored_lines: Vec<String>,
    pub verdict: Verdict,
}

impl Verification {
    /// The receipt, if it is valid and its report is known.
    pub fn receipt(&self) -> Option<&Receipt> {
        match &self.verdict {
            Verdict::Recorded(receipt) => Some(receipt),
            Verdict::RecordedHashOnly(_)
            | Verdict::TooFewCosigners { .. }
            | Verdict::NeedsNewerBundle { .. }
            | Verdict::Invalid(_) => None,
        }
    }

    /// Whether the log has the entry, but its kind is from a later release. No check has failed then.
    pub fn needs_newer_program(&self) -> bool {
        let has_failed = |check: &Check| matches!(check.result, CheckResult::Failed(_));
        matches!(self.verdict, Verdict::NeedsNewerBundle { .. })
            && !self.checks.iter().any(has_failed)
    }

    pub fn summary(&self) -> String {
        match &self.verdict {
            Verdict::Recorded(receipt) => receipt.summary(),
            Verdict::RecordedHashOnly(unread) => unread.summary(),
            Verdict::TooFewCosigners { need, got } => format!(
                "NOT YET RECEIPTED: {got} of the {need} nodes needed have confirmed it. Keep the report and fetch the receipt again."
            ),
            Verdict::NeedsNewerBundle { .. } if self.needs_newer_program() => {
                "CANNOT TELL: the nodes have signed this entry, but this program does not know its kind. Update this program and check again. If it is the newest release, do not trust the entry.".into()
            }
            Verdict::NeedsNewerBundle { manifest_version: manifest } => format!(
                "CANNOT TELL: nodes signed that manifest {manifest} does not name. Fetch the newer election bundle and check again."
            ),
            Verdict::Invalid(reason) => format!("NOT A RECEIPT: {reason}."),
        }
    }
}
