//! Parses the files that manifests name by hash, and checks them against the manifest.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::string::{String, ToString};
use alloc::sync::Arc;
use alloc::vec::Vec;

use caucus::{Roll, Roster, Rules};
use merkle::{Hash, sha256};

use super::chain::ChainLink;
use super::{Bundle, BundleError};
use crate::election::Version;
use crate::leaf::manifest::Manifest;
use crate::policy::Policy;

/// The files by hash, and the parsed ones, because most versions share their files.
pub(super) struct FileCache<'b> {
    bytes: &'b BTreeMap<Hash, Vec<u8>>,
    rolls: BTreeMap<Hash, Arc<Roll>>,
    rosters: BTreeMap<Hash, Arc<Roster>>,
    rules: BTreeMap<Hash, Arc<Rules>>,
}

impl<'b> FileCache<'b> {
    pub(super) fn new(bundle: &'b Bundle) -> Result<Self, BundleError> {
        let mut files = bundle.files.iter();
        if files.any(|(hash, bytes)| sha256(bytes) != *hash) {
            return Err(BundleError::WrongHash);
        }
        Ok(Self {
            bytes: &bundle.files,
            rolls: BTreeMap::new(),
            rosters: BTreeMap::new(),
            rules: BTreeMap::new(),
        })
    }

    pub(super) fn load_version(&mut self, link: ChainLink) -> Result<Version, BundleError> {
        let ChainLink {
            manifest,
            hash,
            leaf,
            ..
        } = link;
        let (receipt_policy, final_policy) = self.policies(&manifest)?;
        let rules = self.rules(&manifest)?;
        let roster = self.roster(&manifest, &rules)?;
        let roll = self.roll(&manifest, &roster)?;
        Ok(Version {
            manifest,
            hash,
            leaf,
            receipt_policy,
            final_policy,
            roll,
            roster,
            rules,
        })
    }

    fn text(&self, file: &FileOfVersion<'_>, hash: &Hash) -> Result<&'b str, BundleError> {
        let bytes = self.bytes.get(hash).ok_or_else(|| file.missing())?;
        core::str::from_utf8(bytes).map_err(|_| file.invalid("it is not text"))
    }

    /// Checks that the policy files contain exactly the policies that follow from the manifest, because
    /// quorums are counted over the manifest's node lines.
    fn policies(&self, manifest: &Manifest) -> Result<(Policy, Option<Policy>), BundleError> {
        let file = FileOfVersion::new(manifest, "receipt policy");
        let parsed = Policy::parse(self.text(&file, &manifest.receipt_policy)?);
        let parsed = parsed.map_err(|error| file.invalid(error.to_string()))?;
        let derived = Policy::receipt_for(manifest);
        if parsed.to_string() != derived.to_string() {
            return Err(file.invalid("it must require a majority of the node lines"));
        }
        let file = FileOfVersion::new(manifest, "final policy");
        if !Policy::is_final_file(manifest, self.text(&file, &manifest.final_policy)?) {
            return Err(file.invalid("it is not the strong quorum and an outside witness"));
        }
        Ok((derived, Policy::final_for(manifest)))
    }

    fn rules(&mut self, manifest: &Manifest) -> Result<Arc<Rules>, BundleError> {
        if let Some(rules) = self.rules.get(&manifest.rules) {
            return Ok(Arc::clone(rules));
        }
        let file = FileOfVersion::new(manifest, "rule");
        let rules = Rules::parse(self.text(&file, &manifest.rules)?)
            .map(Arc::new)
            .map_err(|error| file.invalid(error.to_string()))?;
        self.rules.insert(manifest.rules, Arc::clone(&rules));
        Ok(rules)
    }

    fn roster(&mut self, manifest: &Manifest, rules: &Rules) -> Result<Arc<Roster>, BundleError> {
        let file = FileOfVersion::new(manifest, "roster");
        let roster = match self.rosters.get(&manifest.roster.hash) {
            Some(roster) => Arc::clone(roster),
            None => Roster::parse(self.text(&file, &manifest.roster.hash)?)
                .map(Arc::new)
                .map_err(|error| file.invalid(error.to_string()))?,
        };
        file.check_count(manifest.roster.count, roster.unit_count(), "units")?;
        roster.check(rules).map_err(|what| file.invalid(what))?;
        self.rosters
            .insert(manifest.roster.hash, Arc::clone(&roster));
        Ok(roster)
    }

    fn roll(&mut self, manifest: &Manifest, roster: &Roster) -> Result<Arc<Roll>, BundleError> {
        let file = FileOfVersion::new(manifest, "roll");
        let roll = match self.rolls.get(&manifest.roll.hash) {
            Some(roll) => Arc::clone(roll),
            None => Roll::parse(self.text(&file, &manifest.roll.hash)?)
                .map(Arc::new)
                .map_err(|error| file.invalid(error.to_string()))?,
        };
        file.check_count(manifest.roll.count, roll.line_count(), "lines")?;
        check_chair_keys(manifest, &roll, roster).map_err(|why| file.invalid(why))?;
        self.rolls.insert(manifest.roll.hash, Arc::clone(&roll));
        Ok(roll)
    }
}

/// Checks that chairs' keys are named for their unit and slot, belong to units of the roster, and appear only
/// once. Whether a key is safe is checked when it is used, because there may be hundreds of thousands.
fn check_chair_keys(manifest: &Manifest, roll: &Roll, roster: &Roster) -> Result<(), String> {
    let public_key = |vkey: &str| vkey.splitn(3, '+').nth(2).map(ToString::to_string);
    let mut keys: BTreeSet<Option<String>> = manifest
        .keys
        .iter()
        .map(|person| public_key(&person.key.to_string()))
        .collect();
    for (unit, slot, vkey) in roll.keys() {
        let name = format!("{}/{unit}/{slot}", manifest.header.election);
        if vkey.split('+').next() != Some(name.as_str()) {
            return Err(format!(
                "the key of `{unit}`, slot {slot}, must be named `{name}`"
            ));
        }
        if !keys.insert(public_key(vkey)) {
            return Err(format!("the key of `{unit}`, slot {slot}, is listed twice"));
        }
    }
    let key_units = roll.keys().map(|(unit, _, _)| unit);
    let mut units = key_units.chain(roll.vouchers().map(|(unit, _)| unit));
    match units.find(|unit| roster.unit(unit).is_none()) {
        Some(unit) => Err(format!("there is no unit `{unit}` in the roster")),
        None => Ok(()),
    }
}

/// A file of a manifest version, for error messages.
struct FileOfVersion<'m> {
    manifest: &'m Manifest,
    what: &'static str,
}

impl<'m> FileOfVersion<'m> {
    const fn new(manifest: &'m Manifest, what: &'static str) -> Self {
        Self { manifest, what }
    }

    fn missing(&self) -> BundleError {
        BundleError::MissingFile {
            version: self.manifest.version,
            what: self.what,
        }
    }

    fn invalid(&self, why: impl Into<String>) -> BundleError {
        BundleError::BadFile {
            version: self.manifest.version,
            what: self.what,
            why: why.into(),
        }
    }

    fn check_count(&self, declared: u64, actual: usize, noun: &str) -> Result<(), BundleError> {
        if u64::try_from(actual) == Ok(declared) {
            return Ok(());
        }
        Err(self.invalid(format!(
            "it has {actual} {noun}, the manifest says {declared}"
        )))
    }
}
