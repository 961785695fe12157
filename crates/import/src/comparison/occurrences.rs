//! Makes one figure of all that a table states about one cell of a unit. Parts are added, a total or a repeat counts
//! once, and a contradiction gives no figure.

use std::collections::{BTreeMap, BTreeSet};

use caucus::{MAX_WRITTEN_COUNT, UnitId};
use files::text::words;
use serde::Serialize;
use spreadsheet::Row;

use super::breakdown::breakdown_label;
use super::layout::Layout;
use super::names::{Name, split_brackets};

/// One place at which the table states a cell.
#[derive(Clone, Copy)]
pub(super) struct Occurrence<'a> {
    pub(super) row: Row<'a>,
    pub(super) column_index: usize,
    pub(super) figure: u64,
}

/// The rows that were added up because they differ in one column.
#[derive(Debug, Default, PartialEq, Eq, Serialize)]
pub struct AddedRows {
    pub column: String,
    pub lines: BTreeSet<u64>,
    /// The line numbers of the totals that equal their parts, and were not added.
    pub totals: BTreeSet<u64>,
}

/// What a person is told about the rows.
#[derive(Default)]
pub(super) struct RowRemarks {
    /// The line numbers for each cause.
    pub(super) left_out: BTreeMap<String, BTreeSet<u64>>,
    /// By the index of the column.
    pub(super) added_rows: BTreeMap<usize, AddedRows>,
}

/// The occurrences of one cell are judged together.
pub(super) struct FigureResolver<'a> {
    pub(super) layout: &'a Layout<'a>,
    pub(super) unit: &'a UnitId,
    /// Whether the table is expected to repeat this figure, as it repeats the ballots beside each candidate.
    pub(super) may_repeat: bool,
    pub(super) remarks: &'a mut RowRemarks,
}

/// A row that was added: the column that splits, the line, and whether it is a total.
type AddedLine = (usize, u64, bool);

impl RowRemarks {
    pub(super) fn leave_out(&mut self, lines: impl IntoIterator<Item = u64>, why: &str) {
        let of_cause = self.left_out.entry(why.to_owned()).or_default();
        of_cause.extend(lines);
    }
}

pub(super) fn line_numbers(occurrences: &[Occurrence<'_>]) -> impl Iterator<Item = u64> {
    occurrences.iter().map(|it| it.row.line())
}

impl FigureResolver<'_> {
    /// The figure, if the table has one. Rows that differ in one of `columns` are parts of it.
    pub(super) fn figure(
        mut self,
        occurrences: &[Occurrence<'_>],
        columns: &[usize],
    ) -> Option<u64> {
        let mut addends = Vec::new();
        let figure = self.sum(occurrences, columns, &mut addends)?;
        if !addends.is_empty()
            && let Some(column) = self.conflicting_name_column(occurrences)
        {
            self.leave_out_unclear(occurrences, column);
            return None;
        }
        if figure > MAX_WRITTEN_COUNT {
            let why = "the sum of these rows is too large; look for a digit too many";
            self.remarks.leave_out(line_numbers(occurrences), why);
            return None;
        }
        for (column, line, is_total) in addends {
            let added_lines = self.remarks.added_rows.entry(column).or_default();
            if is_total {
                added_lines.totals.insert(line);
            } else {
                added_lines.lines.insert(line);
            }
        }
        Some(figure)
    }

    /// Adds column by column, so that each party's line may have its own ways of voting and its own total.
    fn sum(
        &mut self,
        occurrences: &[Occurrence<'_>],
        columns: &[usize],
        addends: &mut Vec<AddedLine>,
    ) -> Option<u64> {
        let (&column, rest) = match columns.split_first() {
            Some(split) if occurrences.len() > 1 => split,
            Some(_) | None => return self.agreed_figure(occurrences),
        };
        let mut by_label: BTreeMap<Option<Vec<String>>, Vec<Occurrence<'_>>> = BTreeMap::new();
        for it in occurrences {
            let name = breakdown_label(it.row.cell(column));
            by_label.entry(name).or_default().push(*it);
        }
        if by_label.len() == 1 {
            return self.sum(occurrences, rest, addends);
        }
        let mut sum = 0_u64;
        let mut total = None;
        for (name, label_rows) in &by_label {
            let figure = self.sum(label_rows, rest, addends)?;
            addends.extend(line_numbers(label_rows).map(|line| (column, line, name.is_none())));
            if name.is_some() {
                sum = sum.saturating_add(figure);
            } else {
                total = Some(figure);
            }
        }
        if total.is_some_and(|total| total != sum) {
            let why = format!(
                "the row with a total or nothing under `{}` is not the sum of the others, so they are not compared; \
                 correct it, or name its part",
                self.layout.column_label(column)
            );
            self.remarks.leave_out(line_numbers(occurrences), &why);
            return None;
        }
        Some(sum)
    }

    /// The figure of occurrences that no known column tells apart.
    fn agreed_figure(&mut self, occurrences: &[Occurrence<'_>]) -> Option<u64> {
        let (first, repeats) = occurrences.split_first()?;
        let mut rows = repeats.iter().filter(|_| !self.may_repeat);
        if let Some(column) = rows.find_map(|it| self.possible_split_column(first.row, it.row)) {
            self.leave_out_unclear(occurrences, column);
            return None;
        }
        let all_agree = repeats.iter().all(|it| it.figure == first.figure);
        let outcome = match (all_agree, self.may_repeat) {
            (true, true) => return Some(first.figure),
            (true, false) => "equal figures are compared once",
            (false, _) => "figures that contradict each other are not compared, so keep one",
        };
        for other in repeats {
            let why = if first.row.line() == other.row.line() {
                let [one, other] =
                    [first, other].map(|it| self.layout.column_label(it.column_index));
                format!("`{other}` repeats `{one}`; {outcome}")
            } else {
                format!("`{}` is listed more than once; {outcome}", self.unit)
            };
            let line_pair = [first.row.line(), other.row.line()];
            self.remarks.leave_out(line_pair, &why);
        }
        all_agree.then_some(first.figure)
    }

    /// A column that may make two rows parts of one count: one without a known meaning, or `Ruiz (absentee)`.
    fn possible_split_column(&self, one: Row<'_>, other: Row<'_>) -> Option<usize> {
        let differs = |index: &usize| words(one.cell(*index)) != words(other.cell(*index));
        let bracket_words = |row: Row<'_>, index: usize| {
            let (_, in_brackets) = split_brackets(row.cell(index));
            words(&in_brackets)
        };
        let mut unclassified_columns = self.layout.breakdown.unclassified.iter().copied();
        let name_column = self.layout.group_column;
        unclassified_columns.find(differs).or_else(|| {
            name_column.filter(|index| bracket_words(one, *index) != bracket_words(other, *index))
        })
    }

    /// A column by which rows of one cell may be about two offices, or two people with one last name.
    fn conflicting_name_column(&self, occurrences: &[Occurrence<'_>]) -> Option<usize> {
        let layout = self.layout;
        let (first, repeats) = occurrences.split_first()?;
        let differs = |index: usize, is_equal: fn(&str, &str) -> bool| {
            let first_value = first.row.cell(index);
            let mut values = repeats.iter().map(|it| it.row.cell(index));
            values.any(|value| value != first_value && !is_equal(first_value, value))
        };
        let office_column = layout.office_column.filter(|index| {
            layout.contest_column.is_none() && differs(*index, str::eq_ignore_ascii_case)
        });
        let name_column = layout.group_column.filter(|_| !self.may_repeat);
        office_column.or_else(|| name_column.filter(|index| differs(*index, is_same_name)))
    }

    fn leave_out_unclear(&mut self, occurrences: &[Occurrence<'_>], column: usize) {
        let why = format!(
            "rows for one figure differ in `{}`, and are not compared; if they are its parts, name each in a column \
             `mode`, or else keep one",
            self.layout.column_label(column)
        );
        self.remarks.leave_out(line_numbers(occurrences), &why);
    }
}

fn is_same_name(one: &str, other: &str) -> bool {
    Name::parse(one).is_compatible(&Name::parse(other))
}
