//! Sheets whose signers did not know of a group that the authority has added. Such a report is recorded, counts 0 for
//! the group, and comes under review.

use alloc::vec::Vec;

use caucus::{EditSubject, ElectionRules, GroupId, Refusal, Unit, UnitId, UnitKind, Worksheet};
use receipt::Leaf;

use crate::rows;
use crate::tables::{ApplyError, Fault, Tables};

/// Whether a report is what `tally canary` sends: zeros, in a county that is worth nothing.
pub(crate) fn is_canary_report<T: Tables>(
    tables: &T,
    unit: &Unit,
    worksheet: &Worksheet,
) -> Result<bool, Fault> {
    let UnitKind::Precinct { county, .. } = &unit.kind else {
        return Ok(false);
    };
    let county = rows::COUNTIES.get(tables, county)?;
    let is_worth_nothing = county.is_some_and(|county| county.is_worth_nothing());
    Ok(is_worth_nothing && (unit.id.is_canary() || worksheet.is_zero()))
}

/// Refuses a sheet unless it has exactly the cells of its unit. Only whole rows of added groups may be missing.
pub(crate) fn check_cells<T: Tables, N: Clone + Default>(
    tables: &T,
    rules: &ElectionRules,
    unit: &UnitId,
    worksheet: &Worksheet<N>,
) -> Result<(), ApplyError> {
    let rules = rows::unit_rules(tables, rules, unit)?;
    if worksheet.lists_cells_of(rules) {
        return Ok(());
    }
    let mut edit_subjects = Vec::new();
    for (index, _) in rows::AMENDMENTS.get(tables)?.unwrap_or_default() {
        if let Leaf::Amend(amend) = &*rows::parsed_leaf(tables, index)? {
            edit_subjects.extend(amend.edits.iter().map(|edit| edit.subject().clone()));
        }
    }
    let was_added = |id: &GroupId| edit_subjects.contains(&EditSubject::NewGroup(id.clone()));
    if worksheet.missing_groups(rules).into_iter().all(was_added)
        && worksheet
            .clone()
            .with_missing_groups(rules)
            .lists_cells_of(rules)
    {
        return Ok(());
    }
    Err(Refusal::WrongGroups.into())
}

/// The added groups that a report lacks and that reviewers must ask for. A canary keeps the rules with which it was
/// started, and needs no review.
pub(crate) fn missing_added_groups<'r, T: Tables>(
    tables: &T,
    unit: &Unit,
    rules: &'r ElectionRules,
    worksheet: &Worksheet,
) -> Result<Vec<&'r GroupId>, Fault> {
    let missing = worksheet.missing_groups(rules.of_unit(unit));
    if missing.is_empty() || is_canary_report(tables, unit, worksheet)? {
        return Ok(Vec::new());
    }
    Ok(missing)
}
