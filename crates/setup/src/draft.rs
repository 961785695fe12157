//! Writes the unsigned text of a manifest from the ceremony's decisions, for the authority to sign. This
//! module has no secret keys.

use std::collections::{BTreeMap, BTreeSet};

use caucus::{ElectionId, ElectionRules, Roll, Roster, SubmissionId};
use receipt::leaf::Role;
use receipt::{
    Authority, CountedFile, ElectionKind, Header, Leaf, Manifest, NodeLine, PersonKey, Policy,
    VersionStart, WitnessLine,
};
use tlog::{Hash, Origin, UnixSeconds, VerifierKey, sha256};

use super::error::Error;
use super::size::{check_roster_bytes, check_size};

/// The most bytes of a manifest's text when keys are added. The other 16 KiB of a note are room for up to 7 KiB of
/// signatures, and for what a recovery adds: its own lines, longer names of nodes, and enrolled administrators.
const MAX_RECOVERABLE_BYTES: usize = 32 * 1024;

/// Everything that a manifest states and names.
#[derive(Debug, Clone)]
pub struct ManifestParts {
    pub election: ElectionId,
    pub origin: Origin,
    pub kind: ElectionKind,
    /// How many members of the authority sign each version.
    pub authority_threshold: u64,
    /// Keys of people, including those of the authority.
    pub people: Vec<PersonKey>,
    /// The nodes that quorums count.
    pub nodes: Vec<NodeLine>,
    /// Nodes that may replace another.
    pub spares: Vec<NodeLine>,
    pub witnesses: Vec<WitnessLine>,
    pub opens: UnixSeconds,
    pub closes: UnixSeconds,
    pub roster: Roster,
    pub rules: ElectionRules,
    /// Which keys may report for which unit.
    pub roll: Roll,
}

/// An unsigned manifest and the files it names.
#[derive(Debug, Clone)]
pub struct Draft {
    pub manifest: Manifest,
    pub files: Files,
}

/// The files that a manifest names by their hash.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Files {
    pub roster: String,
    pub rules: String,
    /// Which keys may report for which unit.
    pub roll: String,
    /// Who must cosign at receipt level.
    pub receipt_policy: String,
    /// Who must cosign at final level.
    pub final_policy: String,
}

impl Files {
    /// Each file's name in a folder, and its text.
    pub(super) fn with_names(&self) -> [(&'static str, &str); 5] {
        [
            ("roster.txt", &self.roster),
            ("rules.txt", &self.rules),
            ("roll.txt", &self.roll),
            ("policy.receipt.txt", &self.receipt_policy),
            ("policy.final.txt", &self.final_policy),
        ]
    }
}

/// Writes the text that the authority will sign: version 1, or the version after `before`.
pub fn draft(
    parts: &ManifestParts,
    before: Option<&Manifest>,
    id: [u8; 16],
    now: UnixSeconds,
) -> Result<Draft, Error> {
    check_roster_fit(&parts.roster, &parts.rules)?;
    check_roll(parts)?;
    let new_draft = build_draft(parts, before, id, now);
    let bytes = new_draft.files.roster.len() + new_draft.files.roll.len();
    check_roster_bytes(parts.roster.unit_count(), bytes)?;
    check_manifest(&new_draft.manifest)?;
    // An earlier release may have written a larger version, and its nodes must stay replaceable.
    if before.is_none_or(|before| parts.people.len() > before.keys.len()) {
        check_recoverable(&new_draft.manifest)?;
    }
    if let Some(before) = before {
        check_succession(before, &new_draft.manifest)?;
    }
    Ok(new_draft)
}

/// Checks that the roster fits the rules, and that every sheet fits into a note.
pub(super) fn check_roster_fit(roster: &Roster, rules: &ElectionRules) -> Result<(), Error> {
    if let Some(unit) = roster.unit_without_pool(rules) {
        let id = &unit.id;
        let what = format!("precinct `{id}` belongs to a pool that the rules do not have");
        return Err(Error::BadInput(what));
    }
    roster
        .check(rules)
        .map_err(|what| Error::BadInput(format!("the roster does not fit the rules: {what}")))?;
    check_size(rules)
}

/// Makes the version and its files without checks, for parts that this program has made.
pub(super) fn build_draft(
    parts: &ManifestParts,
    before: Option<&Manifest>,
    id: [u8; 16],
    now: UnixSeconds,
) -> Draft {
    let roster = parts.roster.to_string();
    let rules = parts.rules.to_string();
    let roll = parts.roll.to_string();
    let counted_file = |lines, file: &str| CountedFile {
        count: to_u64(lines),
        hash: hash(file),
    };
    // The hashes of the policies are added later, because the policies are made from the version's keys.
    let placeholder = sha256(b"");
    let members = parts.people.iter().filter(|it| it.role == Role::Authority);
    let names: BTreeSet<_> = members.map(|person| person.key.name().clone()).collect();
    let mut manifest = Manifest {
        header: Header {
            election: parts.election.clone(),
            genesis: before.map(Manifest::genesis),
            id: SubmissionId::from_bytes(id),
            time: now,
        },
        version: before.map_or(1, |before| before.version.saturating_add(1)),
        previous_hash: before.map(|before| hash(&before.text())),
        takes_effect: VersionStart::WithItsLeaf,
        kind: parts.kind,
        origin: parts.origin.clone(),
        recovered_prefix: None,
        lost_versions: Vec::new(),
        authority: Authority {
            threshold: parts.authority_threshold,
            names: names.into_iter().collect(),
        },
        keys: sorted(&parts.people, |it| format!("{} {}", it.role, it.key)),
        nodes: sorted(&parts.nodes, |node| node.ordinal),
        spares: sorted(&parts.spares, |node| node.ordinal),
        witnesses: sorted(&parts.witnesses, |witness| witness.id.clone()),
        opens_at: parts.opens,
        closes_at: parts.closes,
        receipt_policy_hash: placeholder,
        final_policy_hash: placeholder,
        roll: counted_file(parts.roll.line_count(), &roll),
        roster: counted_file(parts.roster.unit_count(), &roster),
        rules_hash: hash(&rules),
    };
    set_policy_hashes(&mut manifest);
    let [receipt_policy, final_policy] = policy_files(&manifest);
    let files = Files {
        roster,
        rules,
        roll,
        receipt_policy,
        final_policy,
    };
    Draft { manifest, files }
}

/// The policies that follow from a version's keys: receipt level, final level.
pub fn policy_files(manifest: &Manifest) -> [String; 2] {
    [
        Policy::of_receipt_level(manifest).to_string(),
        Policy::final_policy_file(manifest),
    ]
}

pub(super) fn set_policy_hashes(manifest: &mut Manifest) {
    [manifest.receipt_policy_hash, manifest.final_policy_hash] =
        policy_files(manifest).map(|file| hash(&file));
}

/// Checks the manifest by its own rules, as every node and verifier does.
pub(super) fn check_manifest(content: &Manifest) -> Result<(), Error> {
    let text = content.text();
    let limits = tlog::Limits::MANIFEST;
    let bytes = text.len();
    let lines = text.lines().count();
    if bytes > limits.bytes || lines > limits.lines {
        return Err(Error::BadManifest(format!(
            "it has {bytes} bytes and {lines} lines; a manifest has at most {} and {}",
            limits.bytes, limits.lines
        )));
    }
    Leaf::parse_text(&text).map_err(|error| Error::BadManifest(error.to_string()))?;
    Ok(())
}

/// Refuses a manifest that leaves no room for its signatures and for a recovery.
pub(super) fn check_recoverable(manifest: &Manifest) -> Result<(), Error> {
    let bytes = manifest.text().len();
    if bytes > MAX_RECOVERABLE_BYTES {
        return Err(Error::BadManifest(format!(
            "it has {bytes} bytes, and a recovery needs it to have at most {MAX_RECOVERABLE_BYTES}; \
             list fewer people, and add the others with `tally enrol`"
        )));
    }
    Ok(())
}

/// Checks what a version may not change. Programs that open a bundle would refuse such a version.
fn check_succession(before: &Manifest, content: &Manifest) -> Result<(), Error> {
    let bad_manifest = |what: &str| Err(Error::BadManifest(what.to_owned()));
    if before.header.election != content.header.election {
        return bad_manifest("it names another election than the version before it");
    }
    if before.kind != content.kind {
        return bad_manifest("a rehearsal cannot become a live election, or the reverse");
    }
    if before.origin != content.origin {
        return bad_manifest("only a recovery changes the origin");
    }
    if let Some((_, new)) = content.find_reuse(before) {
        return bad_manifest(&format!(
            "node {} ({}) was a different node before; ordinals and ids are never used again",
            new.ordinal, new.id
        ));
    }
    Ok(())
}

/// Checks the roll. Every line must be for a unit of the roster, and every key must be valid, unique, and
/// named for its unit and slot.
fn check_roll(parts: &ManifestParts) -> Result<(), Error> {
    let mut keys_seen = BTreeSet::new();
    for (unit, slot, vkey) in parts.roll.keys() {
        let name = format!("{}/{unit}/{slot}", parts.election);
        let key_error = |why: &str| roll_error(&format!("precinct `{unit}`, slot {slot}: {why}"));
        let key = VerifierKey::parse(vkey).map_err(|error| key_error(&error.to_string()))?;
        if key.name().as_str() != name {
            return Err(key_error(&format!("the key must be named `{name}`")));
        }
        if !keys_seen.insert(*key.public_bytes()) {
            return Err(key_error("the key is listed twice"));
        }
    }
    let key_units = parts.roll.keys().map(|(unit, ..)| unit);
    let mut roll_units = key_units.chain(parts.roll.vouchers().map(|(unit, _)| unit));
    match roll_units.find(|unit| parts.roster.unit(unit).is_none()) {
        Some(unit) => Err(roll_error(&format!("the roster has no precinct `{unit}`"))),
        None => Ok(()),
    }
}

pub(super) fn roll_error(why: &str) -> Error {
    Error::BadInput(format!("write the roll: {why}"))
}

fn sorted<T: Clone, K: Ord>(list: &[T], key: impl Fn(&T) -> K) -> Vec<T> {
    let mut list = list.to_vec();
    list.sort_by_cached_key(key);
    list
}

/// Checks the files of a manifest: each must exist, have the hash that the manifest names, and be valid
/// for its purpose.
pub fn check_files(manifest: &Manifest, files: &BTreeMap<Hash, Vec<u8>>) -> Result<(), Error> {
    let file_text = |what: &str, hash: &Hash| {
        let bytes = files.get(hash).filter(|bytes| sha256(bytes) == *hash);
        let text = bytes.and_then(|bytes| std::str::from_utf8(bytes).ok());
        let why = format!("the {what} file is missing from the manifest's folder");
        text.ok_or(Error::BadInput(why))
    };
    let file_error = |what: &str, why: String| Error::BadInput(format!("the {what} file: {why}"));
    let receipt_policy = file_text("receipt policy", &manifest.receipt_policy_hash)?;
    if receipt_policy != Policy::of_receipt_level(manifest).to_string() {
        let why = "it is not the majority of the nodes";
        return Err(file_error("receipt policy", why.into()));
    }
    let final_policy = file_text("final policy", &manifest.final_policy_hash)?;
    if !Policy::is_final_policy_file(manifest, final_policy) {
        let why = "it is not the strong quorum and an outside witness";
        return Err(file_error("final policy", why.into()));
    }
    ElectionRules::parse(file_text("rule", &manifest.rules_hash)?)
        .map_err(|e| file_error("rule", e.to_string()))?;
    let roster = Roster::parse(file_text("roster", &manifest.roster.hash)?)
        .map_err(|error| file_error("roster", error.to_string()))?;
    let roll = Roll::parse(file_text("roll", &manifest.roll.hash)?)
        .map_err(|error| file_error("roll", error.to_string()))?;
    for (what, actual, stated) in [
        ("roster", roster.unit_count(), manifest.roster.count),
        ("roll", roll.line_count(), manifest.roll.count),
    ] {
        if to_u64(actual) != stated {
            let why = format!("it has {actual} lines, the manifest says {stated}");
            return Err(file_error(what, why));
        }
    }
    Ok(())
}

pub(super) fn hash(file: &str) -> Hash {
    sha256(file.as_bytes())
}

fn to_u64(number: usize) -> u64 {
    u64::try_from(number).unwrap_or(u64::MAX)
}
