//! Who signed the report.
//!
//! The known keys are those of the manifest and roll in force at the report's leaf. A key that was enrolled
//! during the night is recorded in its own leaf, which a bundle need not contain. Then the result is that the
//! signer is not known.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use caucus::{Slot, UnitId};
use tlog::{KeyName, SignatureLine, SignedNote, VerifierKey};

use super::ReceiptParts;
use super::check::{Check, CheckName, CheckResult, Reason};
use super::entry::ParsedEntry;
use crate::election::{Election, Version};
use crate::leaf::{KeyPurpose, Leaf, Role, Signers};

/// Who signed a report, as far as the bundle shows.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Author {
    /// Every signature is of a key in the bundle, verifies, and may sign this report. Empty for derived
    /// totals, which are not signed.
    Known(Vec<Signatory>),
    /// A key is not in the bundle. It may have been enrolled during the night.
    NotKnown { name: Option<KeyName> },
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Signatory {
    pub name: KeyName,
    pub purpose: KeyPurpose,
}

pub(super) fn check_author(
    parsed: &ParsedEntry,
    election: &Election,
    parts: &ReceiptParts<'_>,
) -> (Check, Author) {
    let name = CheckName::Author;
    let unknown = Author::NotKnown { name: None };
    let Some(leaf) = &parsed.leaf else {
        let sentence = if parts.entry.is_some() && parsed.check.result == CheckResult::NotChecked {
            "Not checked: who signed it, because this program does not know who may."
        } else {
            "Not checked: there is no report to look at."
        };
        return (Check::not_checked(name, sentence), unknown);
    };
    let Some(note) = &parsed.note else {
        let sentence = "Nobody signs derived totals: the nodes compute them, and so can anyone.";
        return (Check::passed(name, sentence), Author::Known(Vec::new()));
    };
    let version = election
        .in_force_at_leaf(parts.checkpoint.checkpoint(), parts.index)
        .unwrap_or_else(|| election.latest_version());
    let author = match identify_author(leaf, note, election, version) {
        Ok(author) => author,
        Err(reason) => {
            let sentence = format!("The report's signatures are not valid: {reason}.");
            return (Check::failed(name, reason, sentence), unknown);
        }
    };
    let check = match &author {
        Author::Known(people) => {
            let people = people.iter().map(|person| describe(&person.purpose));
            let people: Vec<_> = people.collect();
            Check::passed(name, format!("Signed by {}.", people.join(" and ")))
        }
        Author::NotKnown { name: Some(key) } => {
            let number = version.manifest().version;
            let sentence = format!(
                "Not checked: the key `{key}` is not in manifest {number} or its roll. It may have been enrolled later, and this bundle does not have the receipt of that."
            );
            Check::not_checked(name, sentence)
        }
        Author::NotKnown { name: None } => {
            let sentence =
                "Not checked: the manifest that names its signers is not in this bundle.";
            Check::not_checked(name, sentence)
        }
    };
    (check, author)
}

fn identify_author(
    leaf: &Leaf,
    note: &SignedNote,
    election: &Election,
    version: &Version,
) -> Result<Author, Reason> {
    let rule = leaf.signers();
    let signer_count = note.signatures().len();
    if !(rule.min_keys()..=rule.max_keys()).contains(&signer_count) {
        return Err(Reason::WrongSignerCount { got: signer_count });
    }
    // A manifest is signed by the authority of the version before it, even if that version is not in force.
    let version = match leaf.manifest().map(|manifest| manifest.previous_hash) {
        None => version,
        Some(None) => election.first_version(),
        Some(Some(previous)) => match election.version_of(&previous) {
            Some(before) => before,
            None => return Ok(Author::NotKnown { name: None }),
        },
    };
    let mut people = Vec::new();
    let mut unknown_key = None;
    for line in note.signatures() {
        let name = line.name.clone();
        let Some((purpose, key)) = find_key(version, line) else {
            unknown_key.get_or_insert(name);
            continue;
        };
        if !rule.allows(leaf.unit(), &purpose) {
            return Err(Reason::WrongSigner { name });
        }
        if !key.verifies(note.text(), line) {
            return Err(Reason::BadSignature { name });
        }
        people.push(Signatory { name, purpose });
    }
    if let Some(name) = unknown_key {
        return Ok(Author::NotKnown { name: Some(name) });
    }
    let threshold = version.manifest().authority.threshold;
    let has_quorum = u64::try_from(people.len()).unwrap_or(u64::MAX) >= threshold;
    if rule == Signers::Authority && !has_quorum {
        return Err(Reason::WrongSignerCount { got: signer_count });
    }
    Ok(Author::Known(people))
}

/// The key that a line claims, if this version's manifest or roll has it.
fn find_key(version: &Version, line: &SignatureLine) -> Option<(KeyPurpose, VerifierKey)> {
    let manifest = version.manifest();
    if let Some(person) = manifest.keys.iter().find(|it| it.key.is_claimed_by(line)) {
        return Some((KeyPurpose::Role(person.role), person.key.clone()));
    }
    let election_id = manifest.header.election.as_str();
    let rest = line.name.as_str().strip_prefix(election_id)?;
    let (unit, slot) = rest.strip_prefix('/')?.split_once('/')?;
    let unit = UnitId::parse(unit).ok()?;
    let slot = Slot::parse(slot)?;
    let key = version
        .key_of_slot(&unit, slot)
        .filter(|key| key.is_claimed_by(line))?;
    Some((KeyPurpose::Slot { unit, slot }, key))
}

fn describe(purpose: &KeyPurpose) -> String {
    match purpose {
        KeyPurpose::Slot { unit, slot } => match slot {
            Slot::A => format!("the chair of unit {unit}"),
            Slot::B => format!("the chair of unit {unit}, with the sealed spare key"),
            Slot::S => format!("the secretary of unit {unit}"),
        },
        KeyPurpose::Role(Role::Admin) => "an administrator".into(),
        KeyPurpose::Role(Role::Authority) => "the election's authority".into(),
        KeyPurpose::Role(Role::Observer) => "an observer".into(),
        KeyPurpose::Role(Role::Operator) => "an operator".into(),
        KeyPurpose::Role(Role::Publisher) => "a publisher".into(),
        KeyPurpose::Role(Role::Reader) => "a reader".into(),
        KeyPurpose::Role(Role::Registrar) => "a registrar".into(),
        KeyPurpose::Role(Role::Reviewer) => "a reviewer".into(),
    }
}
