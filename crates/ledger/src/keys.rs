//! Changes of keys on the night: enrol, revoke, and the spare key, whose first use suspends the chair's key.

use alloc::collections::BTreeSet;
use alloc::string::{String, ToString};

use caucus::{ElectionId, Refusal, Slot, UnitId};
use note::VerifierKey;
use receipt::leaf::{Earlier, Enrol, KeyReference, Place, Revoke, Role};

use crate::apply_error::ApplyError;
use crate::assess;
use crate::draft::Draft;
use crate::intake::AuthenticAct;
use crate::outcome::Outcome;
use crate::person;
use crate::rows::history::UnitEvent;
use crate::rows::{self, GrantState, KeyRow, Revocation, Signer, Usage};
use crate::tables::{Fault, Tables};

/// The fewest active registrars that a note may leave, because enrol, revoke and roster notes need two.
const MIN_REGISTRARS: usize = 2;

/// Grants a key a place, from the next leaf on.
///
/// A revoked key is never enrolled again. A key has only one place and one name: with two names it would count as two
/// signers.
pub(crate) fn enrol<T: Tables>(
    draft: &mut Draft<'_, T>,
    act: &AuthenticAct,
    enrol: &Enrol,
) -> Result<Outcome, ApplyError> {
    let place = enrol.place.clone();
    let key = KeyReference::from(&enrol.key);
    let old_row = rows::KEYS.get(draft, &key)?;
    if old_row.as_ref().is_some_and(|row| row.revoked.is_some()) {
        return Err(Refusal::RevokedKey.into());
    }
    if has_other_identity(draft, &enrol.key, &place)? {
        let line = match &enrol.place {
            Place::Slot { .. } => 8,
            Place::Role(_) => 7,
        };
        let what = "the key has another place already".to_string();
        return Err(Refusal::Malformed { line, what }.into());
    }
    person::check_enrolment(draft, enrol)?;
    let old_key = match &enrol.replaces {
        Some(reference) => Some(replaced_key(draft, reference, &place)?),
        None => None,
    };

    let leaf = draft.append_note(act)?;
    if let Place::Slot { unit, .. } = &place {
        draft.add_event(unit, UnitEvent::Enrolled);
    }
    if let Some((old_key, mut row)) = old_key {
        row.end_grant(&place);
        draft.put(rows::KEYS, &old_key, row);
    }
    let is_registrar = place == Place::Role(Role::Registrar);
    add_grant(draft, &enrol.key, place)?;
    // Replacing a registrar by a key that is a registrar already leaves one fewer.
    if is_registrar && below_min_registrars(registrar_count(draft)?) {
        return Err(Refusal::FewRegistrars.into());
    }
    draft.seal_leaf(leaf.index)?;
    Ok(draft.applied_outcome(act, leaf)?)
}

/// Revokes a key for every place, from the next leaf on. If it was stolen, its earlier signatures are in doubt, and the
/// units that they concern come under review.
pub(crate) fn revoke<T: Tables>(
    draft: &mut Draft<'_, T>,
    act: &AuthenticAct,
    revoke: &Revoke,
) -> Result<Outcome, ApplyError> {
    let key = &revoke.key;
    let mut row = rows::KEYS.get(draft, key)?.ok_or(Refusal::UnknownTarget)?;
    // Only manifests change the authority's keys.
    if row.grant(&Place::Role(Role::Authority)).is_some() {
        return Err(Refusal::UnknownTarget.into());
    }
    let was_registrar = row.grant(&Place::Role(Role::Registrar)).is_some();
    if was_registrar && registrars_without(draft, key)? < MIN_REGISTRARS {
        return Err(Refusal::FewRegistrars.into());
    }

    let leaf = draft.append_note(act)?;
    // A key once in doubt stays in doubt.
    row.revoked = Some(match (row.revoked, revoke.earlier) {
        (Some(Revocation::Doubted(leaf)), _) => Revocation::Doubted(leaf),
        (Some(Revocation::Trusted) | None, Earlier::Doubt) => Revocation::Doubted(leaf.index),
        (Some(Revocation::Trusted) | None, Earlier::Stand) => Revocation::Trusted,
    });
    draft.put(rows::KEYS, key, row.clone());
    for grant in &row.grants {
        if let Place::Slot { unit, .. } = &grant.place {
            draft.add_event(unit, UnitEvent::Revoked);
        }
    }
    if revoke.earlier == Earlier::Doubt {
        let rules = rows::rules(draft)?.ok_or(Refusal::NoManifest)?;
        for id in units_signed_by(draft, key)? {
            if let Some(unit) = rows::UNITS.get(draft, &id)? {
                draft.add_event(&id, UnitEvent::Doubted);
                let sheet = rows::sheet(draft, &id)?;
                assess::update(draft, &unit, &rules, sheet, None)?;
            }
        }
    }
    draft.seal_leaf(leaf.index)?;
    Ok(draft.applied_outcome(act, leaf)?)
}

/// Records the use of a spare key. Its first leaf suspends the chair's key, because from then on the two keys could be
/// used by two people.
pub(crate) fn record_spare_use<T: Tables>(
    draft: &mut Draft<'_, T>,
    unit: &UnitId,
    signer: &Signer,
) -> Result<(), Fault> {
    if signer.slot != Some(Slot::B) {
        return Ok(());
    }
    let spare = Place::Slot {
        unit: unit.clone(),
        slot: Slot::B,
    };
    let Some(mut row) = rows::KEYS.get(draft, &signer.key)? else {
        return Ok(());
    };
    if !row.mark_used(&spare) {
        return Ok(());
    }
    draft.put(rows::KEYS, &signer.key, row);
    let chair = Place::Slot {
        unit: unit.clone(),
        slot: Slot::A,
    };
    let name = slot_name(draft, unit, Slot::A)?;
    for (key, mut row) in rows::keys_named(draft, &name)? {
        if row.suspend(&chair) {
            draft.put(rows::KEYS, &key, row);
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
    let place = Place::Slot {
        unit: unit.clone(),
        slot,
    };
    let row = rows::KEYS.shared(tables, &signer.key)?;
    Ok(row.is_some_and(|row| row.is_suspended(&place)))
}

/// The name of the key for a unit's slot.
pub(crate) fn slot_name<T: Tables>(tables: &T, unit: &UnitId, slot: Slot) -> Result<String, Fault> {
    let election = rows::ELECTION.get(tables)?;
    let election = election.as_ref().map_or("", ElectionId::as_str);
    Ok(alloc::format!("{election}/{unit}/{slot}"))
}

/// Grants a key a place, or makes an earlier grant active again.
pub(crate) fn add_grant<T: Tables>(
    draft: &mut Draft<'_, T>,
    key: &VerifierKey,
    place: Place,
) -> Result<(), Fault> {
    let name = KeyReference::from(key);
    let mut row = rows::KEYS
        .get(draft, &name)?
        .unwrap_or_else(|| KeyRow::new(key.to_string()));
    row.activate_grant(place);
    draft.put(rows::KEYS, &name, row);
    Ok(())
}

/// Ends a key's grant for a place.
pub(crate) fn end_grant<T: Tables>(
    draft: &mut Draft<'_, T>,
    key: &KeyReference,
    place: &Place,
) -> Result<(), Fault> {
    if let Some(mut row) = rows::KEYS.get(draft, key)? {
        row.end_grant(place);
        draft.put(rows::KEYS, key, row);
    }
    Ok(())
}

/// The number of active registrars.
pub(crate) fn registrar_count<T: Tables>(tables: &T) -> Result<usize, Fault> {
    let registrar = Place::Role(Role::Registrar);
    let keys = rows::KEYS.all(tables)?;
    Ok(keys
        .iter()
        .filter(|(_, row)| row.is_active(&registrar))
        .count())
}

/// Whether these are fewer registrars than a note may leave.
pub(crate) const fn below_min_registrars(registrars: usize) -> bool {
    registrars < MIN_REGISTRARS
}

fn registrars_without<T: Tables>(tables: &T, key: &KeyReference) -> Result<usize, Fault> {
    let registrar = Place::Role(Role::Registrar);
    let keys = rows::KEYS.all(tables)?;
    let other_keys = keys
        .iter()
        .filter(|(other, row)| other != key && row.is_active(&registrar));
    Ok(other_keys.count())
}

/// The key that a note replaces. It must have a grant for the place.
fn replaced_key<T: Tables>(
    tables: &T,
    reference: &KeyReference,
    place: &Place,
) -> Result<(KeyReference, KeyRow), ApplyError> {
    let key = KeyReference {
        id: reference.id,
        name: reference.name.clone(),
    };
    let row = rows::KEYS
        .get(tables, &key)?
        .ok_or(Refusal::UnknownTarget)?;
    if row.grant(place).is_none() {
        return Err(Refusal::UnknownTarget.into());
    }
    Ok((reference.clone(), row))
}

/// Whether the same public key has another name or another place.
fn has_other_identity<T: Tables>(
    tables: &T,
    key: &VerifierKey,
    place: &Place,
) -> Result<bool, Fault> {
    let public_key = public_part(&key.to_string()).map(ToString::to_string);
    let name = KeyReference::from(key);
    let keys = rows::KEYS.all(tables)?;
    Ok(keys.iter().any(|(other, row)| {
        public_part(&row.vkey.text) == public_key.as_deref()
            && (*other != name || row.grants.iter().any(|grant| grant.place != *place))
    }))
}

/// The type and public key in a key's text: the part after its name and id.
pub(crate) fn public_part(vkey: &str) -> Option<&str> {
    vkey.splitn(3, '+').nth(2)
}

/// Every unit about which this key signed a leaf. [`rows::SIGNER_IDS`] has a row for each leaf that the key signed.
fn units_signed_by<T: Tables>(tables: &T, key: &KeyReference) -> Result<BTreeSet<UnitId>, Fault> {
    let mut units = BTreeSet::new();
    for (_, index) in rows::SIGNER_IDS.with_prefix(tables, key)? {
        units.extend(rows::parsed_leaf(tables, index)?.unit().cloned());
    }
    Ok(units)
}

impl KeyRow {
    fn end_grant(&mut self, place: &Place) {
        if let Some(grant) = self.grants.iter_mut().find(|grant| grant.place == *place) {
            grant.state = GrantState::Ended;
        }
    }

    /// Suspends the grant. Returns whether it was active until now.
    fn suspend(&mut self, place: &Place) -> bool {
        let mut grants = self.grants.iter_mut();
        let active =
            grants.find(|grant| grant.place == *place && grant.state == GrantState::Active);
        match active {
            Some(grant) => {
                grant.state = GrantState::Suspended;
                true
            }
            None => false,
        }
    }

    /// Marks the grant as used. Returns whether this was its first use.
    fn mark_used(&mut self, place: &Place) -> bool {
        let mut grants = self.grants.iter_mut();
        let unused = grants.find(|grant| grant.place == *place && grant.usage == Usage::Unused);
        match unused {
            Some(grant) => {
                grant.usage = Usage::Used;
                true
            }
            None => false,
        }
    }
}
