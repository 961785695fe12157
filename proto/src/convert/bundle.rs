//! The election bundle on the wire. These conversions verify nothing; `receipt::Election::open` does.

use receipt::{Bundle, BundledManifest};
use tlog::{LeafIndex, SignedNote, sha256};

use crate::v1;

pub fn to_wire(bundle: &Bundle) -> v1::Bundle {
    let version = |entry: &BundledManifest| v1::ManifestVersion {
        note: entry.note.bytes().to_vec().into(),
        leaf_index: entry.leaf_index.map(LeafIndex::get),
        receipt: entry.receipt.clone().unwrap_or_default().into(),
    };
    let files = bundle.files.values();
    v1::Bundle {
        manifests: bundle.manifests.iter().map(version).collect(),
        files: files.map(|file| file.clone().into()).collect(),
    }
}

/// Reads a received bundle. `None` if a manifest is not a signed note.
///
/// The leaf index that the sender states for a version is kept only if a receipt comes with it, which can prove it.
/// Without this check, a sender with the keys of a version that was never in force could claim that it was recorded.
pub fn from_wire(wire: v1::Bundle) -> Option<Bundle> {
    let version = |version: v1::ManifestVersion| {
        let receipt = Some(version.receipt.to_vec()).filter(|receipt| !receipt.is_empty());
        let leaf = version.leaf_index.filter(|_| receipt.is_some());
        Some(BundledManifest {
            note: SignedNote::parse(&version.note).ok()?,
            leaf_index: leaf.map(LeafIndex::new),
            receipt,
        })
    };
    let manifests = wire.manifests.into_iter();
    let files = wire.files.into_iter();
    Some(Bundle {
        manifests: manifests.map(version).collect::<Option<_>>()?,
        files: files.map(|file| (sha256(&file), file.to_vec())).collect(),
    })
}
