//! Applies the authority's amendments, whose receipts are among the files of a bundle.
//!
//! No verdict on a receipt depends on them. A receipt that does not prove an amendment is passed over like a missing
//! one: only the log shows whether a bundle has them all.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use tlog::LeafIndex;

use super::Bundle;
use crate::election::Election;
use crate::leaf::{Amend, Leaf, LeafKind};
use crate::proof_file::UnverifiedReceipt;
use crate::verify::{Author, Receipt};

/// The most receipts that are verified. Bundles that were joined have several for one leaf.
const MAX_RECEIPTS: usize = 4 * Amend::MAX_LEAVES;

impl Bundle {
    pub fn amendment_in(file: &[u8]) -> Option<UnverifiedReceipt> {
        let receipt = UnverifiedReceipt::parse(file).ok()?;
        let is_amendment = LeafKind::Amend.is_heading_of(receipt.entry());
        is_amendment.then_some(receipt)
    }

    /// The receipts of the amendments that a recovery has lost, in the order of their log.
    pub fn lost_amendments(&self, election: &Election) -> Vec<Receipt> {
        verify_all(election, self, true).into_values().collect()
    }
}

/// Applies, in the order of the log, the amendments that the authority has signed and that no recovery has lost.
pub(super) fn apply(election: &mut Election, bundle: &Bundle) {
    for receipt in verify_all(election, bundle, false).values() {
        if let Leaf::Amend(amend) = receipt.leaf() {
            for edit in &amend.edits {
                election.apply_edit(edit);
            }
        }
    }
}

/// The valid receipts of either the lost amendments or the others, by their leaves.
fn verify_all(
    election: &Election,
    bundle: &Bundle,
    wants_lost: bool,
) -> BTreeMap<LeafIndex, Receipt> {
    let files = bundle.files.values();
    let receipts = files.filter_map(|file| Bundle::amendment_in(file));
    let mut by_leaf = BTreeMap::new();
    for receipt in receipts.take(MAX_RECEIPTS) {
        if let Some(receipt) = receipt.verify(election).receipt()
            && let Author::Known(_) = receipt.author()
            && receipt.lost_in_recovery().is_some() == wants_lost
        {
            by_leaf.insert(receipt.index(), receipt.clone());
        }
    }
    by_leaf
}
