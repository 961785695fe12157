//! Changes of the roster on the night: a site is added or closed, two precincts are merged, or a group withdraws.
//!
//! A closed or merged unit is no longer on the roster in force, but it stays known: notes for it are recorded as
//! strays. Its id is never reused.

use alloc::format;
use alloc::string::String;

use caucus::{Delegates, GroupId, Kind, MAX_DELEGATES, Refusal, Rules, Unit, UnitId};
use merkle::LeafIndex;
use receipt::leaf::{Amendment, RosterChange, Vouchers};

use crate::assess;
use crate::draft::Draft;
use crate::intake::Authentic;
use crate::outcome::Outcome;
use crate::rows::history::UnitEvent;
use crate::rows::{self, Area, GoneRow, VoucherRow};
use crate::stop::Stop;
use crate::tables::{Fault, Table, Tables};

/// Applies an amendment.
pub(crate) fn amend<T: Tables>(
    draft: &mut Draft<'_, T>,
    authentic: &Authentic,
    change: &RosterChange,
) -> Result<Outcome, Stop> {
    let rules = rows::rules(draft)?.ok_or(Refusal::NoManifest)?;
    match &change.amendment {
        Amendment::Add(unit) => add(draft, authentic, &rules, unit),
        Amendment::Close(unit) => close(draft, authentic, unit),
        Amendment::Merge {
            from,
            into,
            delegates,
        } => {
            let (from, into) = (in_force(draft, from)?, in_force(draft, into)?);
            merge(draft, authentic, &rules, &from, &into, *delegates)
        }
        Amendment::Withdraw(group) => withdraw(draft, authentic, &rules, group),
    }
}

/// Gives a unit its first vouchers. A second list is refused, so a used voucher never becomes valid again.
pub(crate) fn add_vouchers<T: Tables>(
    draft: &mut Draft<'_, T>,
    authentic: &Authentic,
    vouchers: &Vouchers,
) -> Result<Outcome, Stop> {
    let unit = in_force(draft, &vouchers.unit)?.id;
    if !rows::VOUCHERS.of(draft, &unit)?.is_empty() {
        return Err(bad(format!("unit `{unit}` has telephone codes already")));
    }
    let leaf = draft.append_note(authentic)?;
    for hash in &vouchers.hashes {
        draft.put(rows::VOUCHERS, &(unit.clone(), *hash), VoucherRow::Unused);
    }
    draft.seal_leaf(leaf.index)?;
    Ok(draft.applied(authentic, leaf)?)
}

pub(crate) fn bad(what: impl Into<String>) -> Stop {
    Refusal::BadAmendment { what: what.into() }.into()
}

/// A unit on the roster in force. Refuses closed, merged and unknown units.
fn in_force<T: Tables>(tables: &T, id: &UnitId) -> Result<Unit, Stop> {
    if let Some(unit) = rows::UNITS.get(tables, id)? {
        return Ok(unit);
    }
    match rows::GONE.get(tables, id)? {
        Some(_) => Err(bad(format!("unit `{id}` was closed or merged before"))),
        None => Err(Refusal::UnknownUnit { unit: id.clone() }.into()),
    }
}

fn add<T: Tables>(
    draft: &mut Draft<'_, T>,
    authentic: &Authentic,
    rules: &Rules,
    unit: &Unit,
) -> Result<Outcome, Stop> {
    if rows::is_known(draft, &unit.id)? {
        return Err(bad(format!("unit `{}` exists already", unit.id)));
    }
    match &unit.kind {
        Kind::Precinct { county, .. } if !rows::COUNTIES.has(draft, county)? => {
            return Err(bad(format!("there is no county `{county}`")));
        }
        Kind::Satellite { pool } if rules.pool(pool).is_none() => {
            return Err(bad(format!("the rules have no pool `{pool}`")));
        }
        Kind::Precinct { .. } | Kind::Satellite { .. } => unit.check(rules).map_err(bad)?,
    }

    let leaf = draft.append_note(authentic)?;
    draft.put(rows::UNITS, &unit.id, unit.clone());
    count_units(draft, unit, |count| count.checked_add(1))?;
    draft.did(&unit.id, UnitEvent::Added);
    draft.seal_leaf(leaf.index)?;
    Ok(draft.applied(authentic, leaf)?)
}

fn close<T: Tables>(
    draft: &mut Draft<'_, T>,
    authentic: &Authentic,
    id: &UnitId,
) -> Result<Outcome, Stop> {
    let unit = in_force(draft, id)?;
    without_head(draft, id)?;

    let leaf = draft.append_note(authentic)?;
    remove(draft, &unit, leaf.index, None)?;
    draft.did(id, UnitEvent::Closed);
    draft.seal_leaf(leaf.index)?;
    Ok(draft.applied(authentic, leaf)?)
}

/// Merges two precincts of one county. A delegate's worth stays the same; only the number of delegates of the remaining
/// precinct changes.
fn merge<T: Tables>(
    draft: &mut Draft<'_, T>,
    authentic: &Authentic,
    rules: &Rules,
    from: &Unit,
    into: &Unit,
    delegates: Delegates,
) -> Result<Outcome, Stop> {
    without_head(draft, &from.id)?;
    let county = match (from.county(), into.county()) {
        (Some(one), Some(other)) if one == other => one.clone(),
        (Some(_), Some(_)) => return Err(bad("the two units are in different counties")),
        (None, _) | (_, None) => return Err(bad("a satellite cannot be merged")),
    };
    if from.sheet() != into.sheet() {
        return Err(bad("the two precincts have different sheets"));
    }
    if rules.award().is_some() && !(1..=MAX_DELEGATES).contains(&delegates.get()) {
        return Err(bad(format!(
            "a precinct elects 1 to {MAX_DELEGATES} delegates"
        )));
    }

    let leaf = draft.append_note(authentic)?;
    remove(draft, from, leaf.index, Some(&into.id))?;
    // In an election without delegates the number is that of the people who may vote in both precincts. There 0 means
    // that it is unknown.
    let size = Some(delegates.get()).filter(|size| rules.award().is_some() || *size > 0);
    let now = Unit {
        kind: Kind::Precinct {
            county,
            size,
            sheet: into.sheet().cloned(),
        },
        ..into.clone()
    };
    draft.put(rows::UNITS, &now.id, now.clone());
    draft.did(&from.id, UnitEvent::Merged);
    draft.did(&into.id, UnitEvent::Joined);
    let sheet = rows::sheet(draft, &into.id)?;
    if sheet.head.is_some() {
        assess::settle_as(draft, into, &now, rules, sheet, None)?;
    }
    draft.seal_leaf(leaf.index)?;
    Ok(draft.applied(authentic, leaf)?)
}

/// Withdraws a group. From now on its non-zero cells are flagged on every sheet, but no sheet is refused for them.
fn withdraw<T: Tables>(
    draft: &mut Draft<'_, T>,
    authentic: &Authentic,
    rules: &Rules,
    group: &GroupId,
) -> Result<Outcome, Stop> {
    if rules.group(group).is_none() {
        return Err(bad(format!("there is no group `{group}`")));
    }
    if rows::WITHDRAWN.has(draft, group)? {
        return Err(bad(format!("group `{group}` has withdrawn before")));
    }

    let leaf = draft.append_note(authentic)?;
    draft.put(rows::WITHDRAWN, group, leaf.index);
    draft.about(receipt::leaf::Scope::All);
    draft.seal_leaf(leaf.index)?;
    Ok(draft.applied(authentic, leaf)?)
}

fn without_head<T: Tables>(tables: &T, unit: &UnitId) -> Result<(), Stop> {
    if rows::sheet(tables, unit)?.head.is_some() {
        return Err(Refusal::HasHead.into());
    }
    Ok(())
}

/// Removes a unit from the roster in force.
fn remove<T: Tables>(
    draft: &mut Draft<'_, T>,
    unit: &Unit,
    by: LeafIndex,
    into: Option<&UnitId>,
) -> Result<(), Fault> {
    draft.delete(rows::UNITS, &unit.id);
    let row = GoneRow {
        line: unit.to_line(),
        by,
        into: into.cloned(),
    };
    draft.put(rows::GONE, &unit.id, row);
    count_units(draft, unit, |count| count.checked_sub(1))
}

/// Updates the number of units in the unit's county or pool.
fn count_units<T: Tables>(
    draft: &mut Draft<'_, T>,
    unit: &Unit,
    by_one: impl Fn(u64) -> Option<u64>,
) -> Result<(), Fault> {
    let area = Area::of(&unit.kind);
    let before = rows::AREA_UNITS.get(draft, &area)?.unwrap_or(0);
    let count = by_one(before).ok_or(Fault::Corrupt {
        table: Table::AreaUnits,
        what: "a count is below zero",
    })?;
    draft.put(rows::AREA_UNITS, &area, count);
    Ok(())
}
