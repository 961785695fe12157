//! Rows of figures: one for each group, in the order of the rules. Except for the form of Iowa 2020, there is also one
//! for the whole room. A sheet with several contests also has one for each contest's `each` numbers.

use caucus::{Column, ColumnId, ElectionRules, GroupId, ResultRow, SheetRules};
use proto::v1::GroupResult;
use results::UnitSdes;

use super::SDE_DECIMALS;

pub(crate) fn encode_area(rules: &SheetRules, rows: &[ResultRow]) -> Vec<GroupResult> {
    rows.iter().map(|row| encode_row(rules, row)).collect()
}

fn encode_row(rules: &SheetRules, row: &ResultRow) -> GroupResult {
    let form = rules.form();
    let group = row.group.as_ref();
    let name = group.and_then(|group| rules.row_name(group));
    let mut result = GroupResult {
        group: group.map_or_default(ToString::to_string),
        name: name.unwrap_or_default().to_owned(),
        ..GroupResult::default()
    };
    let is_contest_row = rules.has_contests() && group.is_some_and(|id| rules.group(id).is_none());
    if form.column(ColumnId::ATTENDEES).is_none() {
        let columns = match group {
            Some(row_id) if is_contest_row => rules.columns_in_row(row_id),
            Some(_) => form.group_columns(),
            None => form.room_columns(),
        }
        .iter();
        let to_entry = |(column, number): (&Column, &u64)| (column.id.to_string(), *number);
        result.numbers = columns.zip(&row.numbers).map(to_entry).collect();
    }
    match (rules.award(), group) {
        (Some(award), _) => {
            result.first_alignment = row.sum_of(rules, &award.inputs().first);
            result.final_alignment = row.sum_of(rules, &award.inputs().last);
            result.delegates = row.sum_of(rules, form.result_sum());
            result.sde_exact = row.sde.fraction_text();
            result.sde = row.sde.decimal(SDE_DECIMALS);
        }
        (None, Some(_)) if !is_contest_row => result.result = row.sum_of(rules, form.result_sum()),
        (None, Some(_) | None) => {}
    }
    result
}

/// The rows of a sheet, with the worth of its results. `number` returns the number that counts for a cell.
pub(crate) fn encode_sheet(
    rules: &ElectionRules,
    number: impl Fn(ColumnId, Option<&GroupId>) -> u64,
    delegate_equivalents: &UnitSdes,
) -> Vec<GroupResult> {
    let form = rules.form();
    let row = |group: Option<&GroupId>, columns: &[Column]| ResultRow {
        group: group.cloned(),
        numbers: columns.iter().map(|it| number(it.id, group)).collect(),
        sde: group
            .and_then(|group| delegate_equivalents.get(group))
            .cloned()
            .unwrap_or_default(),
    };
    let mut rows = Vec::new();
    for contest_rules in rules.contests_in_order() {
        let has_contests = rules.has_contests();
        for group in contest_rules.groups() {
            let full_id = has_contests.then(|| contest_rules.group_in_report(&group.id));
            let id = full_id.as_ref().unwrap_or(&group.id);
            rows.push(row(Some(id), form.group_columns()));
        }
        let contest_columns = contest_rules.per_contest_columns();
        let heading = contest_rules.contest_heading();
        let contest_row = heading.filter(|_| has_contests && !contest_columns.is_empty());
        rows.extend(contest_row.map(|contest| row(Some(&contest.id.row_id()), contest_columns)));
    }
    // A sheet of Iowa 2020 has a separate field for the number of people present.
    let has_room_row =
        form.column(ColumnId::ATTENDEES).is_none() && !form.room_columns().is_empty();
    rows.extend(has_room_row.then(|| row(None, form.room_columns())));
    encode_area(rules, &rows)
}
