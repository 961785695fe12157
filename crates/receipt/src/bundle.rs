//! Turns a bundle into an election: verifies the manifest chain from a pinned fingerprint, and reads the
//! files that the manifests name.
//!
//! Opening a bundle checks everything that can be checked without the log. A later version is in force only
//! if its receipt proves it. Without a receipt it waits, like the successors that were signed before the
//! night.

mod amendments;
mod chain;
mod error;
mod files;
mod in_force;

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use tlog::{Hash, LeafIndex, SignedNote, sha256};

use crate::election::Election;
use crate::fingerprint::Fingerprint;
use crate::leaf::LeafKind;
use crate::proof_file::UnverifiedReceipt;

pub use error::BundleError;

/// The input of a verifier: every manifest version, and the files that they name.
#[derive(Debug, Clone, Default)]
pub struct Bundle {
    /// The versions, in any order.
    pub manifests: Vec<BundledManifest>,
    /// Files by the SHA-256 of their bytes: those that the manifests name, and the receipts of amendments.
    pub files: BTreeMap<Hash, Vec<u8>>,
}

/// One manifest version and its place in the log.
#[derive(Debug, Clone)]
pub struct BundledManifest {
    pub note: SignedNote,
    /// Its leaf, if the creator of this bundle read it in the log itself. Do not set it from an untrusted
    /// source: if `receipt` is set, only the receipt counts. Version 1 is always leaf 0, and a recovering
    /// version follows the leaves that it recovered, so these need neither. A version without a leaf is not
    /// in force.
    pub leaf_index: Option<LeafIndex>,
    /// Its own receipt, a `.tlog-proof`, which proves to every verifier that the version is in force.
    pub receipt: Option<Vec<u8>>,
}

impl Bundle {
    /// Sorts files by their content into manifests, receipts of manifests, and other files by their hash.
    /// Files that no manifest names are harmless.
    pub fn from_files(files: impl IntoIterator<Item = Vec<u8>>) -> Self {
        let mut bundle = Self::default();
        let mut receipts = BTreeMap::new();
        for file in files {
            if LeafKind::limits(&file) == tlog::Limits::MANIFEST
                && let Ok(note) = SignedNote::parse(&file)
            {
                bundle.manifests.push(BundledManifest {
                    note,
                    leaf_index: None,
                    receipt: None,
                });
            } else if let Ok(receipt) = UnverifiedReceipt::parse(&file)
                && !LeafKind::Amend.is_heading_of(receipt.entry())
            {
                receipts.insert(sha256(receipt.entry()), (receipt.index(), file));
            } else {
                bundle.files.insert(sha256(&file), file);
            }
        }
        for manifest in &mut bundle.manifests {
            if let Some((index, receipt)) = receipts.remove(&sha256(manifest.note.bytes())) {
                manifest.leaf_index = Some(index);
                manifest.receipt = Some(receipt);
            }
        }
        bundle
    }
}

impl Election {
    pub fn open(bundle: &Bundle, fingerprint: Fingerprint) -> Result<Self, BundleError> {
        Self::open_reusing(bundle, fingerprint, None)
    }

    /// Gives the result of [`Election::open`], but does not parse the files again that `known` has. The bundle must
    /// still contain them, and their hashes are checked.
    pub fn open_reusing(
        bundle: &Bundle,
        fingerprint: Fingerprint,
        known: Option<&Self>,
    ) -> Result<Self, BundleError> {
        let links = chain::verify(bundle, fingerprint)?;
        let mut files = files::FileCache::new(bundle)?;
        if let Some(known) = known {
            files.add_files_of(known);
        }
        let versions = links.into_iter().map(|link| files.load_version(link));
        let versions = versions.collect::<Result<Vec<_>, BundleError>>()?;
        let mut election = Self::from_chain(versions).ok_or(BundleError::NoManifest)?;
        in_force::resolve(&mut election, bundle)?;
        amendments::apply(&mut election, bundle);
        Ok(election)
    }
}
