//! Rows of figures: one for each group, in the order of the rules. Except for the form of Iowa 2020, there is also one
//! for the whole room. A sheet with several contests also has one for each contest's `each` numbers.

use std::collections::BTreeMap;

use caucus::{Column, ColumnId, GroupId, ResultRow, Rules, Sde};
use proto::v1::GroupResult;

use super::PLACES;

pub(crate) fn of_area(rules: &Rules, rows: &[ResultRow]) -> Vec<GroupResult> {
    rows.iter().map(|row| of_row(rules, row)).collect()
}

fn of_row(rules: &Rules, row: &ResultRow) -> GroupResult {
    let form = rules.form();
    let group = row.group.as_ref();
    let mut shown = GroupResult {
        group: group.map(ToString::to_string).unwrap_or_default(),
        name: group
            .and_then(|group| rules.row_name(group))
            .unwrap_or_default()
            .to_owned(),
        ..GroupResult::default()
    };
    let is_of_contest = rules.has_contests() && group.is_some_and(|id| rules.group(id).is_none());
    if form.column(ColumnId::ATTENDEES).is_none() {
        let columns = match group {
            Some(row) if is_of_contest => rules.numbers_in_row(row),
            Some(_) => form.columns(),
            None => form.room(),
        }
        .iter();
        let named = |(column, number): (&Column, &u64)| (column.id.to_string(), *number);
        shown.numbers = columns.zip(&row.numbers).map(named).collect();
    }
    match (rules.award(), group) {
        (Some(award), _) => {
            shown.first_alignment = row.of(rules, &award.reads().first);
            shown.final_alignment = row.of(rules, &award.reads().last);
            shown.delegates = row.of(rules, form.result());
            shown.sde_exact = row.sde.exact();
            shown.sde = row.sde.decimal(PLACES);
        }
        (None, Some(_)) if !is_of_contest => shown.result = row.of(rules, form.result()),
        (None, Some(_) | None) => {}
    }
    shown
}

/// The rows of a sheet, with the worth of its results. `number` returns the number that counts for a cell.
pub(crate) fn of_sheet(
    rules: &Rules,
    number: impl Fn(ColumnId, Option<&GroupId>) -> u64,
    worth: &BTreeMap<GroupId, Sde>,
) -> Vec<GroupResult> {
    let form = rules.form();
    let row = |group: Option<&GroupId>, columns: &[Column]| ResultRow {
        group: group.cloned(),
        numbers: columns
            .iter()
            .map(|column| number(column.id, group))
            .collect(),
        sde: group
            .and_then(|group| worth.get(group))
            .cloned()
            .unwrap_or_default(),
    };
    let mut rows = Vec::new();
    for part in rules.parts() {
        let is_whole = rules.has_contests();
        for group in part.groups() {
            let whole = is_whole.then(|| part.whole_group(&group.id));
            rows.push(row(whole.as_ref().or(Some(&group.id)), form.columns()));
        }
        let own = part.own_numbers();
        let each = part.contest().filter(|_| is_whole && !own.is_empty());
        rows.extend(each.map(|contest| row(Some(&contest.id.row()), own)));
    }
    // A sheet of Iowa 2020 has a separate field for the number of people present.
    let room = form.column(ColumnId::ATTENDEES).is_none() && !form.room().is_empty();
    rows.extend(room.then(|| row(None, form.room())));
    of_area(rules, &rows)
}
