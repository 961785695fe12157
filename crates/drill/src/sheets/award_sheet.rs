//! Builds a sheet in the form of its rules from the figures of an award.

use std::collections::BTreeMap;

use caucus::{Alignments, AwardRules, Cell, ColumnId, GroupId, SheetRules, Sum, Worksheet};

/// The sheet from which an award reads these figures. If the award adds up two columns, `early_part_of` returns the
/// part of a number that belongs in the first. The sheet is empty if the rules award nothing.
pub fn to_worksheet(
    rules: &SheetRules,
    counts: &Alignments,
    mut early_part_of: impl FnMut(u64) -> u64,
) -> Worksheet {
    let Some(inputs) = rules.award().map(AwardRules::inputs) else {
        return Worksheet::new([], Vec::new());
    };
    let mut cells = BTreeMap::new();
    let mut write_cell = |sum: &Sum, group: Option<&GroupId>, number: u64| {
        let columns: Vec<ColumnId> = sum.columns().collect();
        let early_part = if columns.len() > 1 {
            early_part_of(number)
        } else {
            number
        };
        for (column, number) in columns.into_iter().zip([early_part, number - early_part]) {
            let group = group.cloned();
            cells.insert(Cell { column, group }, number);
        }
        early_part
    };
    let first = counts.first.iter();
    let early_total: u64 = first
        .map(|(group, size)| write_cell(&inputs.first, Some(group), size.get()))
        .sum();
    for (group, size) in counts.last.iter() {
        write_cell(&inputs.last, Some(group), size.get());
    }
    for (group, count) in counts.reported_delegates.iter() {
        write_cell(rules.form().result_sum(), Some(group), count.get());
    }
    write_cell(&inputs.attendees, None, counts.attendees.get());
    // People who voted early are counted in the first column, and the others in the second.
    let attendee_columns: Vec<ColumnId> = inputs.attendees.columns().collect();
    if let [early_column, later_column, ..] = *attendee_columns {
        let remaining_people = counts.attendees.get().saturating_sub(early_total);
        let early_people = counts.attendees.get() - remaining_people;
        cells.insert(Cell::total(early_column), early_people);
        cells.insert(Cell::total(later_column), remaining_people);
    }
    Worksheet::new(cells, counts.ties.clone())
}
