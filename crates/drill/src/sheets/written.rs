//! Builds a sheet in the form of its rules from the figures of an award.

use std::collections::BTreeMap;

use caucus::{Alignments, AwardRules, Cell, ColumnId, GroupId, Rules, Sum, Worksheet};

/// The sheet from which an award reads these figures. If the award adds up two columns, `early` returns the
/// part of a number that belongs in the first. The sheet is empty if the rules award nothing.
pub fn written(rules: &Rules, read: &Alignments, mut early: impl FnMut(u64) -> u64) -> Worksheet {
    let Some(reads) = rules.award().map(AwardRules::reads) else {
        return Worksheet::new([], Vec::new());
    };
    let mut cells = BTreeMap::new();
    let mut put = |sum: &Sum, group: Option<&GroupId>, number: u64| {
        let columns: Vec<ColumnId> = sum.columns().collect();
        let part = if columns.len() > 1 {
            early(number)
        } else {
            number
        };
        for (column, number) in columns.into_iter().zip([part, number - part]) {
            let group = group.cloned();
            cells.insert(Cell { column, group }, number);
        }
        part
    };
    let first = read.first.iter();
    let before: u64 = first
        .map(|(group, size)| put(&reads.first, Some(group), size.get()))
        .sum();
    for (group, size) in read.last.iter() {
        put(&reads.last, Some(group), size.get());
    }
    for (group, count) in read.reported.iter() {
        put(rules.form().result(), Some(group), count.get());
    }
    put(&reads.attendees, None, read.attendees.get());
    // People who voted early are counted in the first column, and the others in the second.
    let mut people = reads.attendees.columns();
    if let (Some(early), Some(present)) = (people.next(), people.next()) {
        let rest = read.attendees.get().saturating_sub(before);
        cells.insert(Cell::total(early), read.attendees.get() - rest);
        cells.insert(Cell::total(present), rest);
    }
    Worksheet::new(cells, read.ties.clone())
}
