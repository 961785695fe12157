//! Trials: reports and second entries of a live election that were signed more than twelve hours before it opens. A
//! trial is a leaf and gets a receipt. It is in no trail of its unit, so no rule and no total reads it.
//!
//! The signed time decides, so a trial that waited on a phone is still one when it arrives on the night.
//!
//! If the election's date is wrong, publishers [open the night](Gate::opens_night). Its time then takes the place of the
//! opening, and each signer's newest trial of the twelve hours before it counts.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use caucus::{ElectionRules, Refusal, Unit, UnitId};
use receipt::leaf::{Gate, Header, Leaf};
use receipt::{ElectionKind, Manifest};
use tlog::UnixSeconds;

use crate::intake::{self, AuthenticAct};
use crate::outcome::{Effect, LeafRef, Outcome};
use crate::rows::history::{UnitChange, UnitEvent, UnitState};
use crate::rows::{self, OtherRecordRow, RecordSet, RecordStanding};
use crate::rule_level::RuleLevel;
use crate::tables::{ApplyError, Fault, Tables};
use crate::transaction::Transaction;
use crate::{attest, second_entry, staleness, submit};

/// Takes the opening from a version of the manifest, unless the `previous` one had the same.
pub(crate) fn update_opening<T: Tables>(
    txn: &mut Transaction<'_, T>,
    previous: Option<&Manifest>,
    manifest: &Manifest,
) -> Result<(), Fault> {
    let is_new = previous.is_none_or(|it| it.opens_at != manifest.opens_at);
    if is_new && manifest.kind == ElectionKind::Live && RuleLevel::TRIALS.is_in_rule_file(txn)? {
        txn.set(rows::OPENING_TIME, manifest.opens_at.get());
    }
    Ok(())
}

/// When the night opens, by the manifest or by the publishers. `None` if the election has no trials.
pub(crate) fn opening_time<T: Tables>(tables: &T) -> Result<Option<UnixSeconds>, Fault> {
    Ok(rows::OPENING_TIME.get(tables)?.map(UnixSeconds::new))
}

/// Whether a report or second entry with this header is a trial. The canary's never are.
pub(crate) fn is_trial<T: Tables>(tables: &T, unit: &Unit, header: &Header) -> Result<bool, Fault> {
    let is_early =
        opening_time(tables)?.is_some_and(|it| header.time < Manifest::end_of_trials(it));
    Ok(is_early && !rows::is_test_line(tables, unit)?)
}

/// Records a trial. A key may send as many as it may send rivals.
pub(crate) fn record<T: Tables>(
    txn: &mut Transaction<'_, T>,
    act: &AuthenticAct,
    unit: &UnitId,
) -> Result<LeafRef, ApplyError> {
    let records = RecordSet::Trials(unit.clone());
    act.check_rival_limit(&rows::OTHER_RECORDS.with_prefix(txn, &records)?)?;
    let leaf = txn.append_leaf(act.note.bytes(), act.leaf_hash, &act.text_hash)?;
    let row = OtherRecordRow::new(leaf.hash, RecordStanding::Stray, &act.signers);
    txn.put(rows::OTHER_RECORDS, &(records, leaf.index), row);
    let state = UnitState::from_status(&rows::status(txn, unit)?);
    let change = UnitChange {
        unit: unit.clone(),
        events: alloc::vec![UnitEvent::Trial],
        before: state,
        after: state,
    };
    txn.put(rows::UNIT_CHANGES, &leaf.index, alloc::vec![change]);
    Ok(leaf)
}

/// Ends the leaf of a trial.
pub(crate) fn finish<T: Tables>(
    txn: &mut Transaction<'_, T>,
    leaf: LeafRef,
) -> Result<Outcome, ApplyError> {
    txn.finish_leaf(leaf.index)?;
    Ok(outcome(leaf))
}

const fn outcome(leaf: LeafRef) -> Outcome {
    Outcome::Recorded {
        effect: Effect::Trial,
        leaf,
        head: None,
    }
}

/// Tells the sender of a note that is a leaf already whether it still is a trial.
pub(crate) fn outcome_of_resent<T: Tables>(
    tables: &T,
    known_outcome: Outcome,
) -> Result<Outcome, Fault> {
    if let Some(leaf) = known_outcome.leaf()
        && opening_time(tables)?.is_some()
        && let Some(unit) = intake::subject_unit(&*rows::parsed_leaf_by_ref(tables, &leaf)?)
        && rows::OTHER_RECORDS.has(tables, &(RecordSet::Trials(unit.clone()), leaf.index))?
    {
        return Ok(outcome(leaf));
    }
    Ok(known_outcome)
}

/// A trial that counts if the night is opened.
#[derive(Debug)]
pub(crate) struct RecentTrial {
    pub(crate) unit: Unit,
    leaf: LeafRef,
    row: OtherRecordRow,
}

/// The trials that count if the night opens at this time, the oldest first.
pub(crate) fn counting_at_opening<T: Tables>(
    tables: &T,
    opening_time: UnixSeconds,
) -> Result<Vec<RecentTrial>, Fault> {
    let mut newest = BTreeMap::new();
    for ((records, index), row) in rows::OTHER_RECORDS.all(tables)? {
        if let RecordSet::Trials(id) = records
            && staleness::signed_at(tables, index)? >= Some(Manifest::end_of_trials(opening_time))
            && let Some(unit) = rows::UNITS.get(tables, &id)?
            && second_entry::last_theft_revocation(tables, second_entry::keys_of(&row.signers))?
                .is_none()
        {
            let signers: Vec<_> = second_entry::keys_of(&row.signers).cloned().collect();
            let leaf = LeafRef::new(index, row.hash);
            newest.insert((id, signers), RecentTrial { unit, leaf, row });
        }
    }
    let mut trials: Vec<RecentTrial> = newest.into_values().collect();
    trials.sort_by_key(|trial| trial.leaf.index);
    Ok(trials)
}

/// Whether this hold opens a night that is not open yet.
pub(crate) fn is_night_opened_by<T: Tables>(tables: &T, hold: &Gate) -> Result<bool, Fault> {
    Ok(hold.opens_night() && Some(hold.header.time) < opening_time(tables)?)
}

/// Opens the night, if this hold does. The changes belong to the hold's leaf, which the caller appends.
pub(crate) fn open_night<T: Tables>(
    txn: &mut Transaction<'_, T>,
    hold: &Gate,
) -> Result<(), ApplyError> {
    if !is_night_opened_by(txn, hold)? {
        return Ok(());
    }
    let rules = rows::rules(txn)?.ok_or(Refusal::NoManifest)?;
    txn.set(rows::OPENING_TIME, hold.header.time.get());
    for trial in counting_at_opening(txn, hold.header.time)? {
        apply_trial(txn, &rules, &trial)?;
    }
    Ok(())
}

/// Treats a trial as if it arrived now.
fn apply_trial<T: Tables>(
    txn: &mut Transaction<'_, T>,
    rules: &ElectionRules,
    RecentTrial { unit, leaf, row }: &RecentTrial,
) -> Result<(), ApplyError> {
    let content = rows::parsed_leaf_by_ref(txn, leaf)?;
    let header = content.header().ok_or(Refusal::WrongRole)?;
    let records = RecordSet::Trials(unit.id.clone());
    txn.delete(rows::OTHER_RECORDS, &(records, leaf.index));
    let scope = receipt::leaf::Scope::Unit(unit.id.clone());
    txn.put(rows::TRAILS, &(scope, leaf.index), ());
    for signer in &row.signers {
        let id = (signer.key.clone(), header.id);
        txn.put(rows::USED_NOTE_IDS, &id, leaf.index);
    }
    if let Leaf::Submission(submission) = &*content {
        let report = submit::Report {
            unit,
            rules,
            submission,
            signers: &row.signers,
            leaf: *leaf,
        };
        return report.apply_trial(txn).map(drop);
    }
    attest::apply_entry(txn, unit, rules, &row.signers, leaf.index)
}
