//! Chooses the free figures of a sheet so that the checks of its form pass.

use caucus::{Cell, Check, GroupId, Relation, SheetRules, Sum, Worksheet};

use crate::random::Random;

/// Changes only cells in `free_cells`. The result may still fail a check.
pub(super) fn satisfy_checks(
    random: &mut Random,
    rules: &SheetRules,
    mut sheet: Worksheet,
    free_cells: &[Cell],
) -> Worksheet {
    let checks = rules.form().checks();
    // Fixing one check can break another that shares a column.
    for check in checks.iter().flat_map(|_| checks) {
        for row in checked_rows(rules, check) {
            let adjustment = adjust(random, check, row, &sheet, free_cells);
            sheet = sheet.with(adjustment);
        }
    }
    sheet
}

/// A check applies to the whole sheet if it names a number of the room, and otherwise to each group.
fn checked_rows<'r>(rules: &'r SheetRules, check: &Check) -> Vec<Option<&'r GroupId>> {
    let mut columns = check.left.columns().chain(check.right.columns());
    if columns.any(|column| rules.has_cell(&Cell::total(column))) {
        vec![None]
    } else {
        rules.groups().iter().map(|group| Some(&group.id)).collect()
    }
}

/// Raises a free cell on the smaller side, or else lowers one on the larger side.
fn adjust(
    random: &mut Random,
    check: &Check,
    row: Option<&GroupId>,
    sheet: &Worksheet,
    free_cells: &[Cell],
) -> Option<(Cell, u64)> {
    let value = |sum| row.map_or_else(|| sheet.total(sum), |group| sheet.sum_of_group(sum, group));
    let left = value(&check.left);
    let right = value(&check.right);
    let (smaller, larger, margin) = match check.relation {
        Relation::AtMost if left > right => (&check.right, &check.left, random.below(left)),
        Relation::Equal if left > right => (&check.right, &check.left, 0),
        Relation::Equal if left < right => (&check.left, &check.right, 0),
        Relation::AtMost | Relation::Equal => return None,
    };
    let mut pick = |sum: &Sum| {
        let mut cells: Vec<&Cell> = free_cells.iter().collect();
        cells.retain(|cell| row.is_none() || cell.group.as_ref() == row);
        cells.retain(|cell| sum.columns().any(|id| id == cell.column));
        let cell = *random.pick(&cells)?;
        Some((cell.clone(), *sheet.get(cell)?))
    };
    let difference = left.abs_diff(right);
    match pick(smaller) {
        Some((cell, number)) => Some((cell, number.checked_add(difference)?.checked_add(margin)?)),
        None => pick(larger).map(|(cell, number)| (cell, number.saturating_sub(difference))),
    }
}
