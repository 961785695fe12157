//! Changes of keys on the night: enrol, revoke, and the spare key, whose first use suspends the chair's key.

use alloc::collections::BTreeSet;
use alloc::string::{String, ToString};

use caucus::{ElectionId, Refusal, Slot, UnitId};
use receipt::leaf::{Earlier, Enrol, KeyPurpose, KeyReference, Revoke, Role};
use tlog::VerifierKey;

use crate::intake::AuthenticAct;
use crate::key_index::{KeyGroup, keys_in};
use crate::outcome::Outcome;
use crate::rows::history::UnitEvent;
use crate::rows::{self, GrantState, KeyRow, Revocation, Signer, Usage};
use crate::tables::{ApplyError, Fault, Tables};
use crate::transaction::Transaction;
use crate::{assess, person_keys};

/// The fewest active registrars that a note may leave, because enrol, revoke and roster notes need two.
const MIN_REGISTRARS: usize = 2;

/// Grants a key a place, from the next leaf on.
///
/// A revoked key is never enrolled again. A key has only one place and one name: with two names it would count as two
/// signers.
pub(crate) fn enrol<T: Tables>(
    txn: &mut Transaction<'_, T>,
    act: &AuthenticAct,
    enrol: &Enrol,
) -> Result<Outcome, ApplyError> {
    // A key's place is a slot of a unit, or a role.
    let place = enrol.purpose.clone();
    let key = KeyReference::from(&enrol.key);
    let old_row = rows::KEYS.get(txn, &key)?;
    if old_row.as_ref().is_some_and(|row| row.revoked.is_some()) {
        return Err(Refusal::RevokedKey.into());
    }
    if has_other_identity(txn, &enrol.key, &place)? {
        return Err(Refusal::KeyInUse.into());
    }
    person_keys::check_enrolment(txn, enrol)?;
    if let Some(old_key) = &enrol.replaces {
        let row = rows::KEYS.get(txn, old_key)?;
        if row.is_none_or(|row| row.grant(&place).is_none()) {
            return Err(Refusal::UnknownTarget.into());
        }
    }

    let leaf = txn.append_act(act)?;
    if let KeyPurpose::Slot { unit, .. } = &place {
        txn.add_event(unit, UnitEvent::Enrolled);
    }
    if let Some(old_key) = &enrol.replaces {
        end_grant(txn, old_key, &place)?;
    }
    let is_registrar = place == KeyPurpose::Role(Role::Registrar);
    add_grant(txn, &enrol.key, place)?;
    // Replacing a registrar by a key that is a registrar already leaves one fewer.
    if is_registrar {
        check_enough_registrars(txn, None)?;
    }
    txn.finish_act(act, leaf)
}

/// Revokes a key for every place, from the next leaf on. If it was stolen, its earlier signatures are in doubt, and the
/// units that they concern come under review.
pub(crate) fn revoke<T: Tables>(
    txn: &mut Transaction<'_, T>,
    act: &AuthenticAct,
    revoke: &Revoke,
) -> Result<Outcome, ApplyError> {
    let key = &revoke.key;
    let mut row = rows::KEYS.get(txn, key)?.ok_or(Refusal::UnknownTarget)?;
    // Only manifests change the authority's keys.
    if row.grant(&KeyPurpose::Role(Role::Authority)).is_some() {
        return Err(Refusal::UnknownTarget.into());
    }
    let was_registrar = row.grant(&KeyPurpose::Role(Role::Registrar)).is_some();
    if was_registrar {
        check_enough_registrars(txn, Some(key))?;
    }

    let leaf = txn.append_act(act)?;
    // A key once in doubt stays in doubt.
    row.revoked = Some(match (row.revoked, revoke.earlier) {
        (Some(Revocation::Stolen(leaf)), _) => Revocation::Stolen(leaf),
        (Some(Revocation::NotStolen) | None, Earlier::Doubt) => Revocation::Stolen(leaf.index),
        (Some(Revocation::NotStolen) | None, Earlier::Stand) => Revocation::NotStolen,
    });
    txn.put(rows::KEYS, key, row.clone());
    for grant in &row.grants {
        if let KeyPurpose::Slot { unit, .. } = &grant.purpose {
            txn.add_event(unit, UnitEvent::Revoked);
        }
    }
    if revoke.earlier == Earlier::Doubt {
        let rules = rows::rules(txn)?.ok_or(Refusal::NoManifest)?;
        for id in units_signed_by(txn, key)? {
            if let Some(unit) = rows::UNITS.get(txn, &id)? {
                txn.add_event(&id, UnitEvent::Doubted);
                let status = rows::status(txn, &id)?;
                assess::update_unit(txn, &unit, &rules, status, None)?;
            }
        }
    }
    txn.finish_act(act, leaf)
}

/// Records the use of a spare key. Its first leaf suspends the chair's key, because from then on the two keys could be
/// used by two people.
pub(crate) fn record_spare_use<T: Tables>(
    txn: &mut Transaction<'_, T>,
    unit: &UnitId,
    signer: &Signer,
) -> Result<(), Fault> {
    if signer.slot != Some(Slot::B) {
        return Ok(());
    }
    let Some(mut row) = rows::KEYS.get(txn, &signer.key)? else {
        return Ok(());
    };
    if !row.mark_used(&slot_purpose(unit, Slot::B)) {
        return Ok(());
    }
    txn.put(rows::KEYS, &signer.key, row);
    let chair_place = slot_purpose(unit, Slot::A);
    let name = slot_name(txn, unit, Slot::A)?;
    for (key, mut row) in rows::keys_named(txn, &name)? {
        if row.suspend(&chair_place) {
            txn.put(rows::KEYS, &key, row);
        }
    }
    Ok(())
}

/// Whether this key is suspended, so that its reports are recorded as rivals.
pub(crate) fn is_suspended<T: Tables>(
    tables: &T,
    unit: &UnitId,
    signer: &Signer,
) -> Result<bool, Fault> {
    let Some(slot) = signer.slot else {
        return Ok(false);
    };
    let row = rows::KEYS.get_shared(tables, &signer.key)?;
    Ok(row.is_some_and(|row| row.is_suspended(&slot_purpose(unit, slot))))
}

pub(crate) fn slot_purpose(unit: &UnitId, slot: Slot) -> KeyPurpose {
    let unit = unit.clone();
    KeyPurpose::Slot { unit, slot }
}

pub(crate) fn slot_name<T: Tables>(tables: &T, unit: &UnitId, slot: Slot) -> Result<String, Fault> {
    let election = rows::ELECTION.get(tables)?;
    let election = election.as_ref().map_or("", ElectionId::as_str);
    Ok(alloc::format!("{election}/{unit}/{slot}"))
}

/// Grants a key a place, or makes an earlier grant active again.
pub(crate) fn add_grant<T: Tables>(
    txn: &mut Transaction<'_, T>,
    key: &VerifierKey,
    place: KeyPurpose,
) -> Result<(), Fault> {
    let reference = KeyReference::from(key);
    let row = rows::KEYS.get(txn, &reference)?;
    let mut row = row.unwrap_or_else(|| KeyRow::new(key.to_string()));
    row.activate_grant(place);
    txn.put(rows::KEYS, &reference, row);
    Ok(())
}

pub(crate) fn end_grant<T: Tables>(
    txn: &mut Transaction<'_, T>,
    key: &KeyReference,
    place: &KeyPurpose,
) -> Result<(), Fault> {
    if let Some(mut row) = rows::KEYS.get(txn, key)? {
        if let Some(grant) = row.grants.iter_mut().find(|grant| grant.purpose == *place) {
            grant.state = GrantState::Ended;
        }
        txn.put(rows::KEYS, key, row);
    }
    Ok(())
}

/// Refuses a state with too few active registrars. The key `leaving_key` does not count.
pub(crate) fn check_enough_registrars<T: Tables>(
    tables: &T,
    leaving_key: Option<&KeyReference>,
) -> Result<(), ApplyError> {
    let registrar = KeyPurpose::Role(Role::Registrar);
    let mut keys = keys_in(tables, &KeyGroup::Role(Role::Registrar))?;
    keys.retain(|(key, row)| Some(key) != leaving_key && row.is_active_in(&registrar));
    if keys.len() < MIN_REGISTRARS {
        return Err(Refusal::FewRegistrars.into());
    }
    Ok(())
}

/// Whether the same public key has another name or another place.
fn has_other_identity<T: Tables>(
    tables: &T,
    key: &VerifierKey,
    place: &KeyPurpose,
) -> Result<bool, Fault> {
    let reference = KeyReference::from(key);
    let keys = keys_in(tables, &KeyGroup::of_vkey(&key.to_string()))?;
    Ok(keys.iter().any(|(other, row)| {
        *other != reference || row.grants.iter().any(|grant| grant.purpose != *place)
    }))
}

/// Every unit about which this key signed a leaf. [`rows::USED_NOTE_IDS`] has a row for each leaf that the key signed.
fn units_signed_by<T: Tables>(tables: &T, key: &KeyReference) -> Result<BTreeSet<UnitId>, Fault> {
    let mut units = BTreeSet::new();
    for (_, index) in rows::USED_NOTE_IDS.with_prefix(tables, key)? {
        units.extend(rows::parsed_leaf(tables, index)?.unit().cloned());
    }
    Ok(units)
}

impl KeyRow {
    /// Suspends the grant. Returns whether it was active until now.
    fn suspend(&mut self, place: &KeyPurpose) -> bool {
        let mut grants = self.grants.iter_mut();
        let active = grants.find(|it| it.purpose == *place && it.state == GrantState::Active);
        active.map(|it| it.state = GrantState::Suspended).is_some()
    }

    /// Marks the grant as used. Returns whether this was its first use.
    fn mark_used(&mut self, place: &KeyPurpose) -> bool {
        let mut grants = self.grants.iter_mut();
        let unused_grant =
            grants.find(|grant| grant.purpose == *place && grant.usage == Usage::Unused);
        unused_grant.map(|it| it.usage = Usage::Used).is_some()
    }
}
