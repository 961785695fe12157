//! The files that a manifest names and the versions before it, read from the folders that are carried with it.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use caucus::{Roster, Rules};
use client_core::bundle;
use client_core::disk::folder_of;
use merkle::Hash;
use note::SignedNote;
use receipt::{Bundle, BundledManifest, Election, Leaf, Manifest};

use crate::cli::shared::{Advise, Exit, Failure, OrFail, Outcome, trust};

/// The files that manifests name, and the versions before them.
pub(super) struct VersionFiles {
    bundle: Bundle,
}

impl VersionFiles {
    /// Reads the files in the folders of these manifests, and the versions and files in these bundles.
    pub(super) fn read(manifests: &[PathBuf], bundles: &[PathBuf]) -> Outcome<VersionFiles> {
        let mut merged = Bundle::default();
        let manifest_folders: BTreeSet<&Path> =
            manifests.iter().map(|file| folder_of(file)).collect();
        let folders = manifest_folders.into_iter().map(|folder| (folder, false));
        let bundles = bundles.iter().map(|folder| (folder.as_path(), true));
        for (folder, is_bundle) in folders.chain(bundles) {
            let contents = bundle::read_folder(folder).or_unreadable(folder)?;
            merged.files.extend(contents.files);
            if is_bundle {
                merged.manifests.extend(contents.manifests);
            }
        }
        Ok(VersionFiles { bundle: merged })
    }

    /// The previous version, found by the hash in this one.
    pub(super) fn previous_version(&self, manifest: &Manifest) -> Outcome<Option<Manifest>> {
        let Some(previous) = manifest.previous else {
            return Ok(None);
        };
        self.bundle
            .manifests
            .iter()
            .filter(|bundled| bundled.note.text_hash() == previous)
            .find_map(|bundled| Leaf::parse(&bundled.note).ok()?.manifest().cloned())
            .or_else(|| self.unsigned_manifest(&previous))
            .map(Some)
            .ok_or_else(|| {
                let what = format!(
                    "the version before manifest {} is missing",
                    manifest.version
                );
                Failure::new(Exit::CannotVerify, what).advise("give its folder with --bundle DIR")
            })
    }

    /// A version whose signatures are still being collected; its text is among the files.
    fn unsigned_manifest(&self, hash: &Hash) -> Option<Manifest> {
        let text = std::str::from_utf8(self.bundle.files.get(hash)?).ok()?;
        Leaf::parse_text(text).ok()?.manifest().cloned()
    }

    /// Checks that every file that a manifest names is here and has the named hash.
    pub(super) fn check_files(&self, manifest: &Manifest) -> Outcome<()> {
        ceremony::check_files(manifest, &self.bundle.files)
            .map_err(Failure::from)
            .advise("copy the manifest together with its files, unchanged")
    }

    /// The rules that a manifest names. They exist if [`Self::check_files`] has passed.
    pub(super) fn rules(&self, manifest: &Manifest) -> Option<Rules> {
        let file = self.bundle.files.get(&manifest.rules)?;
        Rules::parse(std::str::from_utf8(file).ok()?).ok()
    }

    pub(super) fn roster(&self, manifest: &Manifest) -> Option<Roster> {
        let file = self.bundle.files.get(&manifest.roster.hash)?;
        Roster::parse(std::str::from_utf8(file).ok()?).ok()
    }

    /// Adds a version, and removes any partly signed copy of it.
    pub(super) fn add(&mut self, note: &SignedNote) -> Outcome<()> {
        let hash = note.text_hash();
        let manifests = &mut self.bundle.manifests;
        manifests.retain(|bundled| bundled.note.text_hash() != hash);
        manifests.push(BundledManifest {
            note: note.clone(),
            leaf: None,
            receipt: None,
        });
        self.verify()
    }

    /// Verifies the versions as every client does.
    fn verify(&self) -> Outcome<()> {
        let fingerprint = trust::bundle_fingerprint(&self.bundle).ok_or_else(|| {
            Failure::new(Exit::CannotVerify, "version 1 is missing")
                .advise("give the folder of the bundle with --bundle DIR")
        })?;
        Election::open(&self.bundle, fingerprint)
            .map(|_| ())
            .or_fail(Exit::Invalid, "the signed manifest is not valid")
    }

    /// The bundle for publication.
    pub(super) fn into_bundle(mut self) -> Outcome<Bundle> {
        self.verify()?;
        // The folders may contain unsigned texts and other files, which do not belong in a bundle.
        let manifests = self.bundle.manifests.iter();
        let named_hashes: Vec<Hash> = manifests
            .filter_map(|bundled| Leaf::parse(&bundled.note).ok()?.manifest().cloned())
            .flat_map(|manifest| manifest.named_files())
            .collect();
        self.bundle.files.retain(|hash, file| {
            named_hashes.contains(hash) || Bundle::amendment_in(file).is_some()
        });
        Ok(self.bundle)
    }
}
