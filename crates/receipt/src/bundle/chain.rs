//! Verifies that manifest versions follow each other.
//!
//! Version 1 must be the pinned one and is signed by its own authority. Every other version names the
//! previous version by hash and is signed by the authority of that version. Two versions may follow the same
//! one: successors that wait for their activation, and versions that were lost with a majority of the nodes.
//! `in_force` decides which versions are in force.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use caucus::LineError;
use tlog::{Hash, LeafIndex, SignedNote};

use super::{Bundle, BundleError, BundledManifest};
use crate::code::ShortCode;
use crate::fingerprint::Fingerprint;
use crate::leaf::Leaf;
use crate::leaf::manifest::Manifest;

/// One verified version, without its files.
pub(super) struct ChainLink {
    pub(super) manifest: Manifest,
    pub(super) hash: Hash,
    pub(super) leaf_index: Option<LeafIndex>,
    note: SignedNote,
}

/// The versions, ascending by number, version 1 first.
pub(super) fn verify(bundle: &Bundle, pinned: Fingerprint) -> Result<Vec<ChainLink>, BundleError> {
    let links = bundle.manifests.iter().map(ChainLink::read);
    let mut links = links.collect::<Result<Vec<_>, _>>()?;
    links.sort_by_key(|link| (link.manifest.version, link.hash));
    links.dedup_by_key(|link| link.hash);
    let first = match links.as_slice() {
        [first] if first.manifest.version == 1 => first,
        [first, second, ..] if first.manifest.version == 1 && second.manifest.version != 1 => first,
        [..] => return Err(BundleError::NoManifest),
    };
    if !pinned.matches(&first.hash) {
        let found = ShortCode::of(&first.hash);
        let pinned = pinned.short_code();
        return Err(BundleError::NotPinned { found, pinned });
    }
    check_endorsed(&first.manifest, first)?;
    for link in links.iter().skip(1) {
        let previous = predecessor(&links, link)?;
        check_follows(previous, link, first).map_err(|what| link.does_not_follow(what))?;
        check_no_reuse(&links, link).map_err(|what| link.does_not_follow(what))?;
        check_endorsed(&previous.manifest, link)?;
    }
    Ok(links)
}

impl ChainLink {
    fn read(bundled_manifest: &BundledManifest) -> Result<Self, BundleError> {
        let note = bundled_manifest.note.clone();
        let Leaf::Manifest(manifest) = Leaf::parse(&note).map_err(BundleError::Malformed)? else {
            return Err(BundleError::Malformed(LineError::new(1, "not a manifest")));
        };
        let implied_leaf = match (&manifest.recovered_prefix, manifest.version) {
            // Leaf 0 is version 1. No leaf is accepted before it.
            (None, 1) => Some(LeafIndex::new(0)),
            (Some(prefix), _) => Some(LeafIndex::new(prefix.size.get())),
            (None, _) => None,
        };
        // If there is a receipt, `in_force` takes the leaf from it once the chain is verified.
        let stated_leaf = bundled_manifest
            .leaf_index
            .filter(|_| bundled_manifest.receipt.is_none());
        let link = Self {
            hash: note.text_hash(),
            leaf_index: implied_leaf.or(stated_leaf),
            manifest: *manifest,
            note,
        };
        match (implied_leaf, bundled_manifest.leaf_index) {
            (Some(implied_leaf), Some(leaf)) if leaf != implied_leaf => {
                Err(link.does_not_follow(format!("its leaf must be {implied_leaf}, not {leaf}")))
            }
            (Some(_) | None, _) => Ok(link),
        }
    }

    fn does_not_follow(&self, what: impl Into<String>) -> BundleError {
        BundleError::DoesNotFollow {
            version: self.manifest.version,
            what: what.into(),
        }
    }
}

fn check_endorsed(endorser: &Manifest, link: &ChainLink) -> Result<(), BundleError> {
    let version = link.manifest.version;
    endorser
        .check_endorsement(&link.note)
        .map_err(|why| BundleError::NotEndorsed { version, why })
}

fn predecessor<'l>(links: &'l [ChainLink], link: &ChainLink) -> Result<&'l ChainLink, BundleError> {
    links
        .iter()
        .find(|other| Some(other.hash) == link.manifest.previous_hash)
        .ok_or_else(|| link.does_not_follow("the version before it is not in the bundle"))
}

/// Checks what a version may not change, and what it must change.
fn check_follows(
    previous: &ChainLink,
    link: &ChainLink,
    first: &ChainLink,
) -> Result<(), &'static str> {
    let old = &previous.manifest;
    let new = &link.manifest;
    if new.header.genesis != Some(first.hash) || new.header.election != old.header.election {
        return Err("it names another election");
    }
    if Some(new.version) != old.version.checked_add(1) {
        return Err("its number is not one more than that of the version before it");
    }
    if new.kind != old.kind {
        return Err("a rehearsal cannot become a live election, or the reverse");
    }
    match &new.recovered_prefix {
        None if new.origin != old.origin => Err("only a recovery changes the origin"),
        Some(prefix) if prefix.origin != old.origin => {
            Err("it recovers another log than the one before it")
        }
        Some(_) | None => Ok(()),
    }
}

/// Checks that ordinals, ids and keys are never reused.
fn check_no_reuse(links: &[ChainLink], link: &ChainLink) -> Result<(), String> {
    let mut ancestor = Some(link);
    while let Some(previous) = ancestor.and_then(|child| predecessor(links, child).ok()) {
        if let Some((_, new)) = link.manifest.find_reuse(&previous.manifest) {
            let version = previous.manifest.version;
            return Err(format!(
                "node {} ({}) reuses an ordinal, id or key of version {version}",
                new.ordinal, new.id
            ));
        }
        ancestor = Some(previous);
    }
    Ok(())
}
