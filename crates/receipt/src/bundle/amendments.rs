//! Applies the authority's amendments, whose receipts are among the files of a bundle.
//!
//! No verdict on a receipt depends on them. A receipt that does not prove an amendment is passed over like a missing
//! one: only the log shows whether a bundle has them all.

use alloc::collections::BTreeMap;

use super::Bundle;
use crate::election::Election;
use crate::leaf::{Amend, Leaf};
use crate::proof::UnverifiedReceipt;
use crate::verify::Author;

/// The most receipts that are verified. Bundles that were joined have several for one leaf.
const MOST_RECEIPTS: usize = 4 * Amend::MAX_LEAVES;

impl Bundle {
    /// Reads one of [`Bundle::files`] if it is the receipt of an amendment.
    pub fn amendment_in(file: &[u8]) -> Option<UnverifiedReceipt> {
        let receipt = UnverifiedReceipt::parse(file).ok()?;
        Amend::begins(receipt.entry()).then_some(receipt)
    }
}

/// Applies, in the order of the log, the amendments that the authority has signed and that no recovery has lost.
pub(super) fn apply(election: &mut Election, bundle: &Bundle) {
    let receipts = bundle
        .files
        .values()
        .filter_map(|file| Bundle::amendment_in(file));
    let mut proven = BTreeMap::new();
    for receipt in receipts.take(MOST_RECEIPTS) {
        if let Some(receipt) = receipt.verify(election).receipt()
            && let (Leaf::Amend(amend), Author::Known(_)) = (receipt.leaf(), receipt.author())
            && receipt.lost().is_none()
        {
            proven.insert(receipt.index(), amend.edits.clone());
        }
    }
    for edit in proven.values().flatten() {
        election.edit(edit);
    }
}
