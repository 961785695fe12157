//! Verifies a receipt against an election, offline, and explains each check in a sentence.
//!
//! Every possible check is made, so that a person sees everything that is valid and everything that is not.
//! The verdict follows from the checks. *Recorded* means that the report is in the log as shown. It does not
//! mean that nothing was recorded after it: only the log itself shows whether it is still the unit's current
//! report.

mod author;
mod check;
mod checkpoint;
mod entry;
mod receipt;
mod verdict;

use alloc::boxed::Box;
use alloc::format;
use alloc::vec::Vec;

use tlog::{Checkpoint, InclusionProof, LeafHash, LeafIndex, SignedCheckpoint};

use crate::code::ShortCode;
use crate::election::{Election, Version};
use crate::leaf::manifest::RecoveredPrefix;
use crate::proof_file::UnverifiedReceipt;

pub use author::{Author, Signatory};
pub use check::{Check, CheckName, CheckResult, Reason};
pub use receipt::{Cosigner, CosignerKind, HashOnlyLeaf, Receipt, ReceiptLevel};
pub use verdict::{Verdict, Verification};

impl UnverifiedReceipt {
    pub fn verify(&self, election: &Election) -> Verification {
        let parts = ReceiptParts {
            entry: Some(self.entry()),
            leaf_hash: self.leaf_hash(),
            index: self.index(),
            proof: self.proof(),
            checkpoint: self.checkpoint(),
        };
        parts.verify(election)
    }
}

/// The content of a receipt, from its file or its short form.
pub(crate) struct ReceiptParts<'r> {
    /// The exact bytes of the leaf, if they are available. INVARIANT: `leaf_hash` is their hash.
    pub(crate) entry: Option<&'r [u8]>,
    pub(crate) leaf_hash: LeafHash,
    pub(crate) index: LeafIndex,
    pub(crate) proof: &'r InclusionProof,
    pub(crate) checkpoint: &'r SignedCheckpoint,
}

impl ReceiptParts<'_> {
    pub(crate) fn verify(&self, election: &Election) -> Verification {
        let index_check = self.check_index();
        let (origin_check, version) = self.check_origin(election);
        let signatures = match version {
            Some(version) => checkpoint::check_lines(self.checkpoint, election, version),
            None => checkpoint::not_checked(),
        };
        let inclusion = self.check_inclusion();
        let parsed_entry = entry::read(self.entry, election);
        let (author_check, author) = author::check_author(&parsed_entry, election, self);
        let checks = Vec::from([
            index_check,
            origin_check,
            signatures.log_signature,
            signatures.cosignatures,
            inclusion,
            parsed_entry.check,
            author_check,
        ]);
        let version = version.unwrap_or_else(|| election.latest_version());
        let manifest_version = version.manifest().version;
        let recorded = HashOnlyLeaf {
            leaf_hash: self.leaf_hash,
            index: self.index,
            level: signatures.level,
            cosigners: signatures.signers,
            manifest_version,
            lost_in_recovery: self.recovery_that_lost_leaf(election),
        };
        let verdict = match (worst_failure(&checks), self.entry, parsed_entry.leaf) {
            (Some(reason), ..) if lacks_signatures(reason) && signatures.has_new_nodes => {
                Verdict::NeedsNewerBundle { manifest_version }
            }
            (Some(&Reason::TooFewNodes { need, got }), ..) => {
                Verdict::TooFewCosigners { need, got }
            }
            (Some(reason), ..) => Verdict::Invalid(reason.clone()),
            (None, Some(entry), Some(leaf)) => Verdict::Recorded(Box::new(Receipt {
                unverified: self.with_entry(entry),
                leaf,
                author,
                recorded,
            })),
            (None, None, _) => Verdict::RecordedHashOnly(Box::new(recorded)),
            // An entry that gives no leaf and fails no check is of an unknown kind.
            (None, Some(_), None) => Verdict::NeedsNewerBundle { manifest_version },
        };
        Verification {
            verdict,
            checks,
            ignored_lines: signatures.ignored_lines,
        }
    }

    fn with_entry(&self, entry: &[u8]) -> UnverifiedReceipt {
        let proof = self.proof.clone();
        UnverifiedReceipt::build(entry.to_vec(), self.index, proof, self.checkpoint.clone())
    }

    /// The recovery that continued this log without the leaf, if there was one.
    fn recovery_that_lost_leaf(&self, election: &Election) -> Option<RecoveredPrefix> {
        election
            .recovery_of(&self.checkpoint.checkpoint().origin)
            .filter(|prefix| self.index.get() >= prefix.size.get())
            .cloned()
    }

    fn check_index(&self) -> Check {
        let index = self.index.get();
        let size = self.checkpoint.checkpoint().size.get();
        let leaves = caucus::count_with_plural(size, "leaf", "leaves");
        if index < size {
            let sentence = format!(
                "The report is leaf {index} of a log that had {leaves} when this receipt was made."
            );
            return Check::passed(CheckName::Index, sentence);
        }
        let sentence = format!("There is no leaf {index} in a log of {leaves}.");
        Check::failed(CheckName::Index, Reason::OutsideTree, sentence)
    }

    fn check_origin<'e>(&self, election: &'e Election) -> (Check, Option<&'e Version>) {
        let checkpoint = self.checkpoint.checkpoint();
        let origin = &checkpoint.origin;
        if let Some(version) = election.version_in_force(origin, checkpoint.size) {
            let number = version.manifest().version;
            let sentence = format!(
                "The log is `{origin}`, the one of election {}; the keys are those of manifest {number}.",
                election.id()
            );
            return (Check::passed(CheckName::Origin, sentence), Some(version));
        }
        let expected = &election.latest_version().manifest().origin;
        let sentence = if origin == expected {
            let size = checkpoint.size;
            format!("The log `{origin}` cannot have had only {size} leaves.")
        } else {
            format!("The receipt is of the log `{origin}`; this election's is `{expected}`.")
        };
        let check = Check::failed(CheckName::Origin, Reason::WrongLog, sentence);
        (check, None)
    }

    fn check_inclusion(&self) -> Check {
        let Checkpoint { size, root, .. } = self.checkpoint.checkpoint();
        let proof_result = self.proof.verify(self.index, *size, self.leaf_hash, root);
        let hashes = self.proof.hashes.len();
        let hashes_lead = caucus::count_with_plural(hashes, "hash leads", "hashes lead");
        if proof_result.is_err() {
            let sentence = "The hashes do not lead from the report to the root: the log does not contain it as shown here.";
            return Check::failed(CheckName::Inclusion, Reason::NotIncluded, sentence);
        }
        let sentence = format!(
            "{hashes_lead} from the report to the root: it is in the log exactly as shown here, under the code {}.",
            ShortCode::of_leaf(&self.leaf_hash)
        );
        Check::passed(CheckName::Inclusion, sentence)
    }
}

/// The first failure that shows something wrong, or else the first for which signatures are missing.
fn worst_failure(checks: &[Check]) -> Option<&Reason> {
    let reasons = checks.iter().filter_map(|check| match &check.result {
        CheckResult::Failed(reason) => Some(reason),
        CheckResult::Passed | CheckResult::NotChecked => None,
    });
    reasons.min_by_key(|reason| lacks_signatures(reason))
}

const fn lacks_signatures(reason: &Reason) -> bool {
    matches!(reason, Reason::TooFewNodes { .. } | Reason::NoLogSignature)
}
