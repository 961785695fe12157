//! Checks that the right people signed a note: steps 5 and 6 of the order of refusals.
//!
//! [`Signers`](receipt::leaf::Signers) defines what each type needs; this module looks up the keys. Every signature
//! line must be from an active key of the role. A single surplus line that is not refuses the note, whose text can then
//! be signed again.

use alloc::collections::BTreeMap;
use alloc::string::ToString;
use alloc::sync::Arc;
use alloc::vec::Vec;

use caucus::{Refusal, Slot, Unit};
use receipt::Manifest;
use receipt::leaf::{KeyPurpose, KeyReference, Leaf, Role, Signers};

use crate::examined::ParsedNote;
use crate::rows::{self, GateRow, Grant, GrantState, KeyRow, Release, Signer};
use crate::rule_level::RuleLevel;
use crate::tables::{ApplyError, Fault, Table, Tables, corrupt};
use crate::{certification, override_limits, person_keys, publish_gates};

/// Checks the signers of a note and returns them in the note's order. `first_manifest` is the manifest that creates the
/// election; it is signed by the authority that it names.
pub(crate) fn check<T: Tables>(
    tables: &T,
    parsed: &ParsedNote,
    first_manifest: Option<&Manifest>,
) -> Result<Vec<Signer>, ApplyError> {
    let note = &parsed.note;
    let leaf = &*parsed.leaf;
    let authority = first_manifest.map(authority_of);
    let requirement = required_signers(tables, leaf)?;
    let mut keys = Vec::with_capacity(note.signatures().len());
    for line in note.signatures() {
        let key = KeyReference::of_line(line);
        let row = match &authority {
            Some(authority) => authority.get(&key).cloned(),
            None => rows::KEYS.get_shared(tables, &key)?,
        };
        keys.push((key, row.ok_or(Refusal::UnknownKey)?));
    }
    let mut grants = Vec::with_capacity(keys.len());
    for (_, row) in &keys {
        grants.push(best_grant(row, requirement, leaf).ok_or(Refusal::WrongRole)?);
    }
    if keys.len() > requirement.max_keys() {
        return Err(Refusal::TooManySigners.into());
    }
    let references = || keys.iter().map(|(key, _)| key);
    let has_card = references().any(|key| person_keys::card_number(key).is_some());
    if has_card && needs_key_files(tables, leaf)? {
        return Err(Refusal::KeyFilesOnly.into());
    }
    let signer_count = to_u32(person_keys::count_people(tables, leaf, references())?);
    let required_count =
        if signer_count == 1 && override_limits::reviews_own_entry(tables, leaf, references())? {
            2
        } else {
            min_signers(tables, requirement, leaf)?
        };
    if signer_count < required_count {
        let refusal = Refusal::TooFewSigners {
            need: required_count,
            got: signer_count,
        };
        return Err(refusal.into());
    }
    let is_revoked = keys.iter().any(|(_, row)| row.revoked.is_some());
    if is_revoked || grants.iter().any(|grant| grant.state == GrantState::Ended) {
        return Err(Refusal::RevokedKey.into());
    }
    for ((_, row), (line, verified_key)) in keys.iter().zip(parsed.lines()) {
        if verified_key == Some(row.vkey.text.as_str()) {
            continue;
        }
        let verifier = row.vkey.verifier_key();
        let verifier = verifier.map_err(|_| corrupt(Table::Key, "a key that does not parse"))?;
        if !tables.accepts(verifier, note.text(), line) {
            return Err(Refusal::BadSignature.into());
        }
    }
    let slots: Vec<Option<Slot>> = grants.iter().map(|grant| slot_of(&grant.purpose)).collect();
    let to_signer = |((key, _), slot)| Signer { key, slot };
    Ok(keys.into_iter().zip(slots).map(to_signer).collect())
}

/// Older elections take no call without a code. They keep their refusal, which presumes two operators.
fn required_signers<T: Tables>(tables: &T, leaf: &Leaf) -> Result<Signers, Fault> {
    if matches!(leaf, Leaf::Submission(report) if report.is_call_without_code())
        && !RuleLevel::CALLS_WITHOUT_CODE.is_in_rule_file(tables)?
    {
        let role = Role::Operator;
        return Ok(Signers::Role { role, count: 2 });
    }
    Ok(leaf.signers())
}

/// Whether headquarters' cards cannot sign this act. One registrar has printed and seen all cards, so they neither
/// certify nor decide anything afterwards.
pub(crate) fn needs_key_files<T: Tables>(tables: &T, act: &Leaf) -> Result<bool, Fault> {
    let is_decision = matches!(
        act.signers(),
        Signers::Role { role, .. } if ![Role::Operator, Role::Observer].contains(&role)
    );
    if !is_decision || !RuleLevel::KEY_HOLDERS.is_in_rule_file(tables)? {
        return Ok(false);
    }
    let certifies = matches!(act, Leaf::Close(close) if close.certified_totals().is_some());
    Ok(certifies || certification::newest(tables)?.is_some())
}

fn authority_of(manifest: &Manifest) -> BTreeMap<KeyReference, Arc<KeyRow>> {
    let rows = manifest.keys_of(Role::Authority).map(|key| {
        let mut row = KeyRow::new(key.to_string());
        row.activate_grant(KeyPurpose::Role(Role::Authority));
        (KeyReference::from(key), Arc::new(row))
    });
    rows.collect()
}

/// The key's best grant for a place that may sign this leaf. `None` if it never had one.
fn best_grant<'k>(key: &'k KeyRow, requirement: Signers, leaf: &Leaf) -> Option<&'k Grant> {
    let is_allowed = |grant: &&Grant| requirement.allows(leaf.unit(), &grant.purpose);
    let grants = key.grants.iter().filter(is_allowed);
    // A suspended chair may still sign: the report is recorded, as a rival.
    grants.min_by_key(|grant| grant.state)
}

const fn slot_of(place: &KeyPurpose) -> Option<Slot> {
    match place {
        KeyPurpose::Slot { slot, .. } => Some(*slot),
        KeyPurpose::Role(_) => None,
    }
}

/// How many people must sign. For the authority the version in force sets the number; the first manifest sets its own.
pub(crate) fn min_signers<T: Tables>(
    tables: &T,
    requirement: Signers,
    leaf: &Leaf,
) -> Result<u32, Fault> {
    if let Leaf::Review(review) = leaf
        && let Some(unit) = rows::UNITS.get(tables, &review.unit)?
        && (needs_two_reviewers(tables, &unit)?
            || override_limits::may_overturn_two_people(tables, review)?)
    {
        return Ok(2);
    }
    if requirement != Signers::Authority {
        return Ok(to_u32(requirement.min_keys()));
    }
    let current = rows::manifest_in_force(tables)?;
    let manifest = current.as_ref().or_else(|| leaf.manifest());
    let threshold = manifest.map_or(u64::MAX, |manifest| manifest.authority.threshold);
    Ok(u32::try_from(threshold).unwrap_or(u32::MAX))
}

/// One reviewer cannot decide about released figures. With safeguards neither can she about figures that were released
/// once, nor in an election that has an embargo or a certification.
fn needs_two_reviewers<T: Tables>(tables: &T, unit: &Unit) -> Result<bool, Fault> {
    let Some(rules) = rows::rules(tables)?.filter(|rules| rules.has_safeguards()) else {
        return Ok(publish_gates::release_of(tables, unit)? == Release::Released);
    };
    Ok(rules.has_embargo()
        || publish_gates::unit_gate(tables, unit)?.is_some_and(GateRow::was_released)
        || certification::newest(tables)?.is_some())
}

fn to_u32(number: usize) -> u32 {
    u32::try_from(number).unwrap_or(u32::MAX)
}
