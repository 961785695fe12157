//! Attestations: second entries of a sheet, made without seeing the first. They need no head, and are compared with
//! the current head and with every later one.

use caucus::{ElectionRules, Refusal, Slot, Unit};
use receipt::leaf::Attest;
use tlog::LeafIndex;

use crate::intake::AuthenticAct;
use crate::outcome::Outcome;
use crate::rows::history::UnitEvent;
use crate::rows::{self, AttestRow, MAX_RIVALS, Signer};
use crate::tables::{ApplyError, Tables};
use crate::transaction::Transaction;
use crate::{added_groups, assess, override_limits, stray_notes, trials};

/// Records an attestation. It replaces an older one of the same signer.
pub(crate) fn record<T: Tables>(
    txn: &mut Transaction<'_, T>,
    act: &AuthenticAct,
    attest: &Attest,
) -> Result<Outcome, ApplyError> {
    let rules = rows::rules(txn)?.ok_or(Refusal::NoManifest)?;
    let mut cells = attest.figures.worksheet.cells().iter();
    let has_votes = cells.any(|(_, number)| *number > Some(0));
    let unit = stray_notes::unit_unless_stray(txn, &rules, &attest.unit, has_votes)?;
    if unit.is_none() {
        act.check_rival_limit(&rows::strays(txn, &attest.unit)?)?;
    } else if rules.has_safeguards() {
        check_entry_limit(txn, act, attest)?;
    }
    added_groups::check_cells(txn, &rules, &attest.unit, &attest.figures.worksheet)?;
    let Some(unit) = unit else {
        return stray_notes::record(txn, act, &attest.unit);
    };
    if trials::is_trial(txn, &unit, &attest.header)? {
        let leaf = trials::record(txn, act, &unit.id)?;
        return trials::finish(txn, leaf);
    }

    let leaf = txn.append_act(act)?;
    apply_entry(txn, &unit, &rules, &act.signers, leaf.index)?;
    txn.finish_act(act, leaf)
}

/// Makes the entry in `leaf` the newest one of its signers, and compares it with the head.
pub(crate) fn apply_entry<T: Tables>(
    txn: &mut Transaction<'_, T>,
    unit: &Unit,
    rules: &ElectionRules,
    signers: &[Signer],
    leaf: LeafIndex,
) -> Result<(), ApplyError> {
    for signer in signers {
        let slot = signer.slot;
        let key = (unit.id.clone(), signer.key.clone());
        txn.put(rows::ATTESTS, &key, AttestRow { leaf, slot });
    }
    txn.add_event(&unit.id, UnitEvent::Attested);
    let status = rows::status(txn, &unit.id)?;
    assess::update_unit(txn, unit, rules, status, None)
}

/// Limits a signer to as many entries as a chair may send rivals. Each one overtakes a waiting decision, and may be
/// compared for the rest of the night.
fn check_entry_limit<T: Tables>(
    tables: &T,
    act: &AuthenticAct,
    attest: &Attest,
) -> Result<(), ApplyError> {
    for signer in &act.signers {
        if signer.slot.is_none() {
            override_limits::check_operator_entry(tables, &attest.unit, &signer.key)?;
        }
        if signer.slot == Some(Slot::S)
            && rows::USED_NOTE_IDS.with_prefix(tables, &signer.key)?.len() >= MAX_RIVALS
        {
            return Err(Refusal::TooManyRecords.into());
        }
    }
    Ok(())
}
