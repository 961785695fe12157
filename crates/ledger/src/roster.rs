//! Changes of the roster on the night: a site is added or closed, two precincts are merged, or a group withdraws.
//!
//! A closed or merged unit is no longer on the roster in force, but it stays known: notes for it are recorded as
//! strays. Its id is never reused.

use alloc::format;
use alloc::string::String;

use caucus::{
    Delegates, ElectionRules, GroupId, MAX_DELEGATES, Refusal, SheetRules, Unit, UnitId, UnitKind,
};
use receipt::leaf::{RosterChange, RosterEdit, Scope, Vouchers};
use tlog::LeafIndex;

use crate::assess;
use crate::intake::AuthenticAct;
use crate::outcome::Outcome;
use crate::rows::history::UnitEvent;
use crate::rows::{self, Area, RemovedRow, VoucherRow};
use crate::tables::{ApplyError, Fault, Table, Tables, corrupt};
use crate::transaction::Transaction;

pub(crate) fn apply_change<T: Tables>(
    txn: &mut Transaction<'_, T>,
    act: &AuthenticAct,
    change: &RosterChange,
) -> Result<Outcome, ApplyError> {
    let rules = rows::rules(txn)?.ok_or(Refusal::NoManifest)?;
    match &change.edit {
        RosterEdit::Add(unit) => add(txn, act, &rules, unit),
        RosterEdit::Close(unit) => close(txn, act, unit),
        RosterEdit::Merge {
            from,
            into: target,
            delegates,
        } => {
            let from = require_unit(txn, from)?;
            let target = require_unit(txn, target)?;
            merge(txn, act, &rules, &from, &target, *delegates)
        }
        RosterEdit::Withdraw(group) => withdraw(txn, act, &rules, group),
    }
}

/// Gives a unit its first vouchers. A second list is refused, so a used voucher never becomes valid again.
pub(crate) fn add_vouchers<T: Tables>(
    txn: &mut Transaction<'_, T>,
    act: &AuthenticAct,
    vouchers: &Vouchers,
) -> Result<Outcome, ApplyError> {
    let unit = require_unit(txn, &vouchers.unit)?.id;
    if !rows::VOUCHERS.with_prefix(txn, &unit)?.is_empty() {
        return Err(bad_amendment(format!(
            "unit `{unit}` has telephone codes already"
        )));
    }
    let leaf = txn.append_act(act)?;
    for hash in &vouchers.hashes {
        txn.put(rows::VOUCHERS, &(unit.clone(), *hash), VoucherRow::Unused);
    }
    txn.finish_act(act, leaf)
}

pub(crate) fn bad_amendment(what: impl Into<String>) -> ApplyError {
    Refusal::BadAmendment { what: what.into() }.into()
}

/// A unit on the roster in force. Refuses closed, merged and unknown units.
fn require_unit<T: Tables>(tables: &T, id: &UnitId) -> Result<Unit, ApplyError> {
    if let Some(unit) = rows::UNITS.get(tables, id)? {
        return Ok(unit);
    }
    Err(match rows::REMOVED_UNITS.get(tables, id)? {
        Some(_) => bad_amendment(format!("unit `{id}` was closed or merged before")),
        None => Refusal::UnknownUnit { unit: id.clone() }.into(),
    })
}

fn add<T: Tables>(
    txn: &mut Transaction<'_, T>,
    act: &AuthenticAct,
    rules: &ElectionRules,
    unit: &Unit,
) -> Result<Outcome, ApplyError> {
    if rows::is_known_unit(txn, &unit.id)? {
        return Err(bad_amendment(format!("unit `{}` exists already", unit.id)));
    }
    match &unit.kind {
        UnitKind::Precinct { county, .. } if !rows::COUNTIES.has(txn, county)? => {
            return Err(bad_amendment(format!("there is no county `{county}`")));
        }
        UnitKind::Satellite { pool } if rules.pool(pool).is_none() => {
            return Err(bad_amendment(format!("the rules have no pool `{pool}`")));
        }
        UnitKind::Precinct { .. } | UnitKind::Satellite { .. } => {
            unit.check(rules).map_err(bad_amendment)?;
        }
    }

    let leaf = txn.append_act(act)?;
    txn.put(rows::UNITS, &unit.id, unit.clone());
    adjust_unit_count(txn, unit, |count| count.checked_add(1))?;
    txn.add_event(&unit.id, UnitEvent::Added);
    txn.finish_act(act, leaf)
}

fn close<T: Tables>(
    txn: &mut Transaction<'_, T>,
    act: &AuthenticAct,
    id: &UnitId,
) -> Result<Outcome, ApplyError> {
    let unit = require_unit(txn, id)?;
    require_no_head(txn, id)?;

    let leaf = txn.append_act(act)?;
    remove(txn, &unit, leaf.index, None)?;
    txn.add_event(id, UnitEvent::Closed);
    txn.finish_act(act, leaf)
}

/// Merges two precincts of one county. A delegate's worth stays the same; only the number of delegates of the remaining
/// precinct changes.
fn merge<T: Tables>(
    txn: &mut Transaction<'_, T>,
    act: &AuthenticAct,
    rules: &ElectionRules,
    from: &Unit,
    target: &Unit,
    delegates: Delegates,
) -> Result<Outcome, ApplyError> {
    require_no_head(txn, &from.id)?;
    let county = match (from.section(), target.section()) {
        (Some(one), Some(other)) if one == other => one.clone(),
        (Some(_), Some(_)) => {
            return Err(bad_amendment(
                "the two units are in different counties or districts",
            ));
        }
        (None, _) | (_, None) => return Err(bad_amendment("a satellite cannot be merged")),
    };
    if from.sheet_id() != target.sheet_id() {
        return Err(bad_amendment("the two precincts have different sheets"));
    }
    if rules.award().is_some() && !(1..=MAX_DELEGATES).contains(&delegates.get()) {
        return Err(bad_amendment(format!(
            "a precinct elects 1 to {MAX_DELEGATES} delegates"
        )));
    }

    let leaf = txn.append_act(act)?;
    remove(txn, from, leaf.index, Some(&target.id))?;
    // In an election without delegates the number is that of the people who may vote in both precincts. There 0 means
    // that it is unknown.
    let size = Some(delegates.get()).filter(|size| rules.award().is_some() || *size > 0);
    let merged_unit = Unit {
        kind: UnitKind::Precinct {
            county,
            size,
            sheet: target.sheet_id().cloned(),
        },
        ..target.clone()
    };
    txn.put(rows::UNITS, &merged_unit.id, merged_unit.clone());
    txn.add_event(&from.id, UnitEvent::Merged);
    txn.add_event(&target.id, UnitEvent::Joined);
    let status = rows::status(txn, &target.id)?;
    if status.head.is_some() {
        assess::update_changed_unit(txn, target, &merged_unit, rules, status, None)?;
    }
    txn.finish_act(act, leaf)
}

/// Withdraws a group. From now on its non-zero cells are flagged on every sheet, but no sheet is refused for them.
fn withdraw<T: Tables>(
    txn: &mut Transaction<'_, T>,
    act: &AuthenticAct,
    rules: &SheetRules,
    group: &GroupId,
) -> Result<Outcome, ApplyError> {
    if rules.group(group).is_none() {
        return Err(bad_amendment(format!("there is no group `{group}`")));
    }
    if rows::WITHDRAWALS.has(txn, group)? {
        return Err(bad_amendment(format!(
            "group `{group}` has withdrawn before"
        )));
    }

    let leaf = txn.append_act(act)?;
    txn.put(rows::WITHDRAWALS, group, leaf.index);
    txn.set_leaf_scope(Scope::All);
    txn.finish_act(act, leaf)
}

fn require_no_head<T: Tables>(tables: &T, unit: &UnitId) -> Result<(), ApplyError> {
    if rows::status(tables, unit)?.head.is_some() {
        return Err(Refusal::HasHead.into());
    }
    Ok(())
}

fn remove<T: Tables>(
    txn: &mut Transaction<'_, T>,
    unit: &Unit,
    leaf: LeafIndex,
    merged_into: Option<&UnitId>,
) -> Result<(), Fault> {
    txn.delete(rows::UNITS, &unit.id);
    let row = RemovedRow {
        roster_line: unit.to_line(),
        leaf,
        merged_into: merged_into.cloned(),
    };
    txn.put(rows::REMOVED_UNITS, &unit.id, row);
    adjust_unit_count(txn, unit, |count| count.checked_sub(1))
}

pub(crate) fn adjust_unit_count<T: Tables>(
    txn: &mut Transaction<'_, T>,
    unit: &Unit,
    adjust: impl Fn(u64) -> Option<u64>,
) -> Result<(), Fault> {
    let area = Area::from_kind(&unit.kind);
    let old_count = rows::AREA_UNIT_COUNTS.get(txn, &area)?.unwrap_or(0);
    let count = adjust(old_count).ok_or(corrupt(Table::AreaUnits, "a count is below zero"))?;
    txn.put(rows::AREA_UNIT_COUNTS, &area, count);
    Ok(())
}
