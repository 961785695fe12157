//! Finds the leaves of later versions, and so which versions are in force.
//!
//! Future versions are public: successors are signed before the night and are part of the public bundle, each
//! with the keys of its nodes. If the nodes of a version could prove that it is in force, two spares whose
//! successor was never needed could cosign a log that they made up. So a version counts only with a receipt
//! that is valid without it: its leaf must be in a tree that the nodes of a version in force have cosigned.
//! Nodes record a successor only after its `activate`, so a cosignature on the successor also confirms the
//! `activate`. No second receipt is needed.
//!
//! Two kinds of versions need less:
//!
//! - A version that takes effect with its leaf needs no decision: any node or client that has it may bring it
//!   into the log. All of its nodes may be new, so its own quorum may prove its leaf.
//! - A version that recovers a lost log states its own leaf, and the authority signs that. The nodes of the
//!   old log are gone and cannot cosign it.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use tlog::{Hash, LeafIndex, SignedNote};

use super::{Bundle, BundleError};
use crate::election::{Election, Version};
use crate::leaf::manifest::VersionStart;
use crate::proof_file::UnverifiedReceipt;
use crate::verify::{Reason, Verdict};

/// Puts in force the versions whose leaf a receipt proves, and checks that all leaves are consistent.
pub(super) fn resolve(election: &mut Election, bundle: &Bundle) -> Result<(), BundleError> {
    let mut receipts: BTreeMap<Hash, Vec<UnverifiedReceipt>> = BTreeMap::new();
    for bundled in &bundle.manifests {
        if let Some(bytes) = &bundled.receipt {
            let receipt = UnverifiedReceipt::parse(bytes);
            let receipt = receipt.map_err(|error| receipt_error(format!("{error}")))?;
            check_matches(&receipt, &bundled.note, bundled.leaf_index)?;
            let list = receipts.entry(bundled.note.text_hash()).or_default();
            list.push(receipt);
        }
    }
    // A version's receipt is verified with the versions before it, so these come first.
    let versions: Vec<Hash> = election.versions().iter().map(|it| it.hash).collect();
    for hash in versions {
        for receipt in receipts.remove(&hash).unwrap_or_default() {
            if let Some(leaf) = proven_leaf(election, hash, &receipt)? {
                election.set_leaf_index(&hash, Some(leaf));
            }
        }
    }
    check_consistent(election)
}

/// Checks that a receipt is for this manifest and for the leaf that the bundle states.
fn check_matches(
    receipt: &UnverifiedReceipt,
    note: &SignedNote,
    stated_leaf: Option<LeafIndex>,
) -> Result<(), BundleError> {
    let recorded_note = SignedNote::parse_within(receipt.entry(), tlog::Limits::MANIFEST);
    // Only the text must match. Other keys of the authority may have signed the recorded note.
    let is_same =
        recorded_note.is_ok_and(|recorded_note| recorded_note.text_hash() == note.text_hash());
    if is_same && stated_leaf.is_none_or(|stated_leaf| stated_leaf == receipt.index()) {
        return Ok(());
    }
    Err(receipt_error(format!(
        "a manifest's receipt, for leaf {}, does not match the bundle",
        receipt.index()
    )))
}

/// The leaf of a version: proven by the receipt, or already known. `None` if it is neither.
fn proven_leaf(
    election: &mut Election,
    hash: Hash,
    receipt: &UnverifiedReceipt,
) -> Result<Option<LeafIndex>, BundleError> {
    let index = receipt.index();
    let Some(version) = election.version_of(&hash) else {
        return Ok(None);
    };
    let known_leaf = version.leaf_index;
    let start = version.manifest.takes_effect;
    let previous = version.manifest.previous_hash;
    let previous_leaf = previous.and_then(|previous| election.version_of(&previous)?.leaf_index);
    if known_leaf.is_none() && previous_leaf.is_none() {
        // The version before it is not in force, so this one is not either.
        return Ok(None);
    }
    if is_valid(election, receipt)? {
        return match known_leaf {
            Some(known_leaf) if known_leaf != index => Err(receipt_error(format!(
                "a manifest's receipt, for leaf {index}, does not match the bundle"
            ))),
            Some(_) | None => Ok(Some(index)),
        };
    }
    if known_leaf.is_some() || start == VersionStart::OnceActivated {
        return Ok(known_leaf);
    }
    election.set_leaf_index(&hash, Some(index));
    let is_self_proven = is_valid(election, receipt)?;
    election.set_leaf_index(&hash, None);
    Ok(is_self_proven.then_some(index))
}

/// Whether a receipt is valid under the versions in force so far. If only signatures are missing, it may
/// become valid with a version that is not in force yet or not in this bundle. Every other failure is an
/// error: the receipt was forged or changed.
fn is_valid(election: &Election, receipt: &UnverifiedReceipt) -> Result<bool, BundleError> {
    let verification = receipt.verify(election);
    let has_pending = || election.versions().iter().any(|it| it.leaf_index.is_none());
    match &verification.verdict {
        Verdict::Recorded(_) => Ok(true),
        Verdict::NeedsNewerBundle { .. } | Verdict::Invalid(Reason::WrongLog) => Ok(false),
        Verdict::TooFewCosigners { .. } if has_pending() => Ok(false),
        Verdict::RecordedHashOnly(_) | Verdict::TooFewCosigners { .. } | Verdict::Invalid(_) => {
            Err(receipt_error(format!(
                "a manifest's receipt is not valid: {}",
                verification.summary()
            )))
        }
    }
}

/// Checks that the leaves of one log are consistent. A version comes after the one that it follows, no two
/// versions have the same leaf, and no two versions in force follow the same one.
fn check_consistent(election: &Election) -> Result<(), BundleError> {
    for (position, version) in election.in_force().enumerate() {
        let previous = version.manifest.previous_hash;
        let previous = previous.and_then(|previous| election.version_of(&previous));
        match previous.map(|previous| previous.leaf_index) {
            Some(Some(earlier)) if version.leaf_index <= Some(earlier) => {
                let what = "its leaf is not after that of the version before it";
                return Err(does_not_follow(version, what));
            }
            // The authority names the log that it recovers. So the version before was in force there, even if
            // its leaf is unknown.
            Some(None) if version.manifest.recovered_prefix.is_none() => {
                let what = "it is in force, but the version before it is not";
                return Err(does_not_follow(version, what));
            }
            Some(_) | None => {}
        }
        let later_versions = election.in_force().skip(position.saturating_add(1));
        for other in later_versions.filter(|other| other.manifest.origin == version.manifest.origin)
        {
            if other.leaf_index == version.leaf_index {
                let what = "another version has the same leaf";
                return Err(does_not_follow(other, what));
            }
            if other.manifest.previous_hash == version.manifest.previous_hash {
                let what = "another version in force follows the same one";
                return Err(does_not_follow(other, what));
            }
        }
    }
    Ok(())
}

fn does_not_follow(version: &Version, what: &str) -> BundleError {
    BundleError::DoesNotFollow {
        version: version.manifest.version,
        what: what.into(),
    }
}

const fn receipt_error(what: String) -> BundleError {
    BundleError::Receipt { what }
}
