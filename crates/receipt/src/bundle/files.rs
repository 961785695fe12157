//! Parses the files that manifests name by hash, and checks them against the manifest.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::string::{String, ToString};
use alloc::sync::Arc;
use alloc::vec::Vec;

use caucus::{ElectionId, ElectionRules, LineError, Roll, Roster};
use tlog::{Hash, sha256};

use super::chain::ChainLink;
use super::{Bundle, BundleError};
use crate::election::{Election, Version};
use crate::leaf::manifest::{Manifest, PersonKey};
use crate::policy::Policy;

/// The files by hash, and the parsed ones, because most versions share their files.
pub(super) struct FileCache<'b> {
    bytes: &'b BTreeMap<Hash, Vec<u8>>,
    rolls: BTreeMap<Hash, Arc<Roll>>,
    rosters: BTreeMap<Hash, Arc<Roster>>,
    rules: BTreeMap<Hash, Arc<ElectionRules>>,
    checked_rolls: Vec<RollContext>,
}

/// All inputs of [`check_chair_keys`].
#[derive(PartialEq, Eq)]
struct RollContext {
    election: ElectionId,
    people_keys: Vec<PersonKey>,
    roll: Hash,
    roster: Hash,
}

impl RollContext {
    fn of(manifest: &Manifest) -> Self {
        Self {
            election: manifest.header.election.clone(),
            people_keys: manifest.keys.clone(),
            roll: manifest.roll.hash,
            roster: manifest.roster.hash,
        }
    }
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
            checked_rolls: Vec::new(),
        })
    }

    /// Adds the parsed files of an election that was opened before.
    pub(super) fn add_files_of(&mut self, election: &Election) {
        for version in election.versions() {
            let manifest = &version.manifest;
            let roll = Arc::clone(&version.roll);
            self.rolls.insert(manifest.roll.hash, roll);
            self.checked_rolls.push(RollContext::of(manifest));
            // After an amendment, the rules and the roster differ from their files.
            if election.edits().is_empty() {
                let roster = Arc::clone(&version.roster);
                self.rosters.insert(manifest.roster.hash, roster);
                let rules = Arc::clone(&version.rules);
                self.rules.insert(manifest.rules_hash, rules);
            }
        }
    }

    pub(super) fn load_version(&mut self, link: ChainLink) -> Result<Version, BundleError> {
        let manifest = link.manifest;
        let (receipt_policy, final_policy) = self.policies(&manifest)?;
        let file = self.open(&manifest, "rule", manifest.rules_hash)?;
        let rules = file.parse_once(&mut self.rules, ElectionRules::parse)?;
        let roster = self.roster(&manifest, &rules)?;
        let roll = self.roll(&manifest, &roster)?;
        Ok(Version {
            manifest,
            hash: link.hash,
            leaf_index: link.leaf_index,
            receipt_policy,
            final_policy,
            roll,
            roster,
            rules,
        })
    }

    fn open(
        &self,
        manifest: &Manifest,
        what: &'static str,
        hash: Hash,
    ) -> Result<FileOfVersion<'b>, BundleError> {
        let version = manifest.version;
        let missing = BundleError::MissingFile { version, what };
        let bytes = self.bytes.get(&hash).ok_or(missing)?;
        Ok(FileOfVersion {
            version,
            what,
            hash,
            bytes,
        })
    }

    /// Checks that the policy files contain exactly the policies that follow from the manifest, because
    /// quorums are counted over the manifest's node lines.
    fn policies(&self, manifest: &Manifest) -> Result<(Policy, Option<Policy>), BundleError> {
        let file = self.open(manifest, "receipt policy", manifest.receipt_policy_hash)?;
        let parsed = Policy::parse(file.text()?);
        let parsed = parsed.map_err(|error| file.invalid(error.to_string()))?;
        let derived_policy = Policy::of_receipt_level(manifest);
        if parsed.to_string() != derived_policy.to_string() {
            return Err(file.invalid("it must require a majority of the node lines"));
        }
        let file = self.open(manifest, "final policy", manifest.final_policy_hash)?;
        if !Policy::is_final_policy_file(manifest, file.text()?) {
            return Err(file.invalid("it is not the strong quorum and an outside witness"));
        }
        Ok((derived_policy, Policy::of_final_level(manifest)))
    }

    fn roster(
        &mut self,
        manifest: &Manifest,
        rules: &ElectionRules,
    ) -> Result<Arc<Roster>, BundleError> {
        let file = self.open(manifest, "roster", manifest.roster.hash)?;
        let roster = file.parse_once(&mut self.rosters, Roster::parse)?;
        file.check_count(manifest.roster.count, roster.unit_count(), "units")?;
        roster.check(rules).map_err(|what| file.invalid(what))?;
        Ok(roster)
    }

    fn roll(&mut self, manifest: &Manifest, roster: &Roster) -> Result<Arc<Roll>, BundleError> {
        let file = self.open(manifest, "roll", manifest.roll.hash)?;
        let roll = file.parse_once(&mut self.rolls, Roll::parse)?;
        file.check_count(manifest.roll.count, roll.line_count(), "lines")?;
        let context = RollContext::of(manifest);
        if !self.checked_rolls.contains(&context) {
            check_chair_keys(manifest, &roll, roster).map_err(|why| file.invalid(why))?;
            self.checked_rolls.push(context);
        }
        Ok(roll)
    }
}

/// Checks that chairs' keys are named for their unit and slot, belong to units of the roster, and appear only
/// once. Whether a key is safe is checked when it is used, because there may be hundreds of thousands.
fn check_chair_keys(manifest: &Manifest, roll: &Roll, roster: &Roster) -> Result<(), String> {
    let people = manifest.keys.iter();
    let people_keys: Vec<String> = people.map(|person| person.key.to_string()).collect();
    let mut keys: BTreeSet<Option<&str>> = people_keys.iter().map(|it| public_key(it)).collect();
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
    let mut units = Vec::from_iter(key_units.chain(roll.vouchers().map(|(unit, _)| unit)));
    units.dedup();
    match units.into_iter().find(|unit| roster.unit(unit).is_none()) {
        Some(unit) => Err(format!("there is no unit `{unit}` in the roster")),
        None => Ok(()),
    }
}

fn public_key(vkey: &str) -> Option<&str> {
    vkey.splitn(3, '+').nth(2)
}

struct FileOfVersion<'b> {
    version: u64,
    what: &'static str,
    hash: Hash,
    bytes: &'b [u8],
}

impl FileOfVersion<'_> {
    fn text(&self) -> Result<&str, BundleError> {
        core::str::from_utf8(self.bytes).map_err(|_| self.invalid("it is not text"))
    }

    fn parse_once<T>(
        &self,
        cache: &mut BTreeMap<Hash, Arc<T>>,
        parse: fn(&str) -> Result<T, LineError>,
    ) -> Result<Arc<T>, BundleError> {
        if let Some(parsed) = cache.get(&self.hash) {
            return Ok(Arc::clone(parsed));
        }
        let parsed = parse(self.text()?).map_err(|error| self.invalid(error.to_string()))?;
        let cached = cache.entry(self.hash).or_insert_with(|| Arc::new(parsed));
        Ok(Arc::clone(cached))
    }

    fn invalid(&self, why: impl Into<String>) -> BundleError {
        BundleError::BadFile {
            version: self.version,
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
