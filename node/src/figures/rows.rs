//! Rows of figures: one for each group, in the order of the rules. Except for the form of Iowa 2020, there is also one
//! for the whole room. A sheet with several contests also has one for each contest's `each` numbers.

use std::collections::BTreeMap;

use caucus::{Column, ColumnId, GroupId, ResultRow, Rules, Sde};
use proto::v1::GroupResult;

use super::DECIMALS;

pub(crate) fn encode_area(rules: &Rules, rows: &[ResultRow]) -> Vec<GroupResult> {
    rows.iter().map(|row| encode_row(rules, row)).collect()
}

fn encode_row(rules: &Rules, row: &ResultRow) -> GroupResult {
    let form = rules.form();
    let group = row.group.as_ref();
    let mut result = GroupResult {
        group: group.map(ToString::to_string).unwrap_or_default(),
        name: group
            .and_then(|group| rules.row_name(group))
            .unwrap_or_default()
            .to_owned(),
        ..GroupResult::default()
    };
    let is_contest_row = rules.has_contests() && group.is_some_and(|id| rules.group(id).is_none());
    if form.column(ColumnId::ATTENDEES).is_none() {
        let columns = match group {
            Some(row) if is_contest_row => rules.numbers_in_row(row),
            Some(_) => form.columns(),
            None => form.room(),
        }
        .iter();
        let to_entry = |(column, number): (&Column, &u64)| (column.id.to_string(), *number);
        result.numbers = columns.zip(&row.numbers).map(to_entry).collect();
    }
    match (rules.award(), group) {
        (Some(award), _) => {
            result.first_alignment = row.of(rules, &award.reads().first);
            result.final_alignment = row.of(rules, &award.reads().last);
            result.delegates = row.of(rules, form.result());
            result.sde_exact = row.sde.exact();
            result.sde = row.sde.decimal(DECIMALS);
        }
        (None, Some(_)) if !is_contest_row => result.result = row.of(rules, form.result()),
        (None, Some(_) | None) => {}
    }
    result
}

/// The rows of a sheet, with the worth of its results. `number` returns the number that counts for a cell.
pub(crate) fn encode_sheet(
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
        let own_columns = part.own_numbers();
        let contest_row = part
            .contest()
            .filter(|_| is_whole && !own_columns.is_empty());
        rows.extend(contest_row.map(|contest| row(Some(&contest.id.row()), own_columns)));
    }
    // A sheet of Iowa 2020 has a separate field for the number of people present.
    let room = form.column(ColumnId::ATTENDEES).is_none() && !form.room().is_empty();
    rows.extend(room.then(|| row(None, form.room())));
    encode_area(rules, &rows)
}
