//! The files that a manifest names and the versions before it, read from the folders that are carried with it.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use caucus::{ElectionRules, Roster};
use cluster_client::bundle;
use files::whole::folder_of;
use receipt::{Bundle, BundledManifest, Election, Leaf, Manifest};
use tlog::{Hash, SignedNote};

use crate::cli::shared::{Advise, CliError, CliResult, Exit, OrFail, trust};

pub(super) struct VersionFiles {
    bundle: Bundle,
}

impl VersionFiles {
    /// Reads the files in the folders of these manifests, and the versions and files in these bundles.
    pub(super) fn read(manifests: &[PathBuf], bundles: &[PathBuf]) -> CliResult<VersionFiles> {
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

    pub(super) fn previous_version(&self, manifest: &Manifest) -> CliResult<Option<Manifest>> {
        let Some(previous) = manifest.previous_hash else {
            return Ok(None);
        };
        let versions = self.bundle.manifests.iter();
        let mut copies =
            versions.filter(|bundled_manifest| bundled_manifest.note.text_hash() == previous);
        let signed = copies.find_map(manifest_in);
        // While the signatures of a version are being collected, its text is among the files.
        let leaf = || Leaf::parse_text(self.text(&previous)?).ok();
        let unsigned = || leaf()?.manifest().cloned();
        signed.or_else(unsigned).map(Some).ok_or_else(|| {
            let version = manifest.version;
            let what = format!("the version before manifest {version} is missing");
            CliError::new(Exit::CannotVerify, what).advise("give its folder with --bundle DIR")
        })
    }

    fn text(&self, hash: &Hash) -> Option<&str> {
        std::str::from_utf8(self.bundle.files.get(hash)?).ok()
    }

    /// Checks that every file that a manifest names is here and has the named hash.
    pub(super) fn check_files(&self, manifest: &Manifest) -> CliResult<()> {
        setup::check_files(manifest, &self.bundle.files)
            .map_err(CliError::from)
            .advise("copy the manifest together with its files, unchanged")
    }

    /// The rules and the roster that a manifest names. They exist if [`Self::check_files`] has passed.
    pub(super) fn rules_and_roster(&self, manifest: &Manifest) -> Option<(ElectionRules, Roster)> {
        let rules = ElectionRules::parse(self.text(&manifest.rules_hash)?).ok()?;
        let roster = Roster::parse(self.text(&manifest.roster.hash)?).ok()?;
        Some((rules, roster))
    }

    /// Adds a version, and removes any partly signed copy of it.
    pub(super) fn add_version(&mut self, note: &SignedNote) -> CliResult<()> {
        let hash = note.text_hash();
        let manifests = &mut self.bundle.manifests;
        manifests.retain(|version| version.note.text_hash() != hash);
        manifests.push(BundledManifest {
            note: note.clone(),
            leaf_index: None,
            receipt: None,
        });
        self.verify()
    }

    fn verify(&self) -> CliResult<()> {
        let fingerprint = trust::bundle_fingerprint(&self.bundle).ok_or_else(|| {
            CliError::new(Exit::CannotVerify, "version 1 is missing")
                .advise("give the folder of the bundle with --bundle DIR")
        })?;
        let open_result = Election::open(&self.bundle, fingerprint).map(drop);
        open_result.or_fail(Exit::Invalid, "the signed manifest is not valid")
    }

    pub(super) fn into_bundle(mut self) -> CliResult<Bundle> {
        self.verify()?;
        // The folders may contain unsigned texts and other files, which do not belong in a bundle.
        let manifests = self.bundle.manifests.iter().filter_map(manifest_in);
        let named_hashes: Vec<Hash> = manifests.flat_map(|it| it.named_files()).collect();
        self.bundle.files.retain(|hash, file| {
            named_hashes.contains(hash) || Bundle::amendment_in(file).is_some()
        });
        Ok(self.bundle)
    }
}

fn manifest_in(version: &BundledManifest) -> Option<Manifest> {
    Leaf::parse(&version.note).ok()?.manifest().cloned()
}
