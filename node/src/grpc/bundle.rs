//! The election's bundle on this node: every manifest version with the files that it names. Each later version has a
//! receipt that proves that it is active. The receipts of the authority's amendments are among the files.

use std::collections::BTreeSet;

use bytes::Bytes;
use ledger::{Fault, Tables, View};
use proto::v1::{Bundle, ManifestVersion};
use receipt::ReceiptLevel;
use tlog::{Hash, LeafIndex};

use crate::Core;
use crate::cosigning::receipts::{self, ReceiptLookup};

/// All versions and their files; empty before the first version.
pub(super) fn read<T: Tables>(core: &Core, view: &View<'_, T>) -> Result<Bundle, Fault> {
    let mut bundle = Bundle::default();
    let mut file_hashes: BTreeSet<Hash> = BTreeSet::new();
    for version in view.manifests()? {
        if let Some(note) = view.leaf(version.index)? {
            bundle.manifests.push(ManifestVersion {
                note: note.into(),
                leaf_index: Some(version.index.get()),
                receipt: receipt_of(core, view, version.index)?,
            });
        }
        if let Some(manifest) = view.manifest_at(version.index.min_tree_size())? {
            file_hashes.extend(manifest.named_files());
        }
    }
    for hash in file_hashes {
        bundle.files.extend(view.file(&hash)?.map(Into::into));
    }
    for amend in view.amendments()? {
        let receipt = receipt_of(core, view, amend.leaf.index)?;
        if !receipt.is_empty() {
            bundle.files.push(receipt);
        }
    }
    Ok(bundle)
}

/// The receipt of a leaf; empty until it is cosigned. Version 1 needs none, because every client has pinned it.
fn receipt_of<T: Tables>(core: &Core, view: &View<'_, T>, leaf: LeafIndex) -> Result<Bytes, Fault> {
    if leaf.get() == 0 {
        return Ok(Bytes::new());
    }
    match receipts::build(core, view, leaf, ReceiptLevel::Receipt)? {
        ReceiptLookup::Receipt(receipt) => Ok(receipt),
        ReceiptLookup::Pending | ReceiptLookup::Unknown => Ok(Bytes::new()),
    }
}
