//! What a sheet has beside its values, and the warnings where a person sees other values than Tally reads.

use std::collections::{BTreeMap, BTreeSet};

use files::text::{has_listed_word, words};

use super::header::HeaderMatcher;
use super::record::Record;

/// How many rows, columns or sheets a message names.
pub(super) const MAX_LISTED: usize = 8;

/// The longest code of a format that only adds zeros and dashes.
const MAX_FORMAT_CODE: usize = 32;

/// Words in the name of a column whose values are meant to be times.
const TIME_WORDS: &str = "time end ends until date utc hora fin hasta termina";

/// What a formula's cell has if the program that wrote it does not calculate.
const UNCALCULATED_VALUES: [&str; 3] = ["", "0", "00:00:00"];

/// A cell's row and column, from 0.
pub(super) type Position = (usize, usize);

/// The metadata of one sheet. A range has its first and its last member.
#[derive(Default)]
pub(super) struct SheetMetadata {
    pub(super) hidden_rows: Vec<(usize, usize)>,
    pub(super) hidden_columns: Vec<(usize, usize)>,
    pub(super) formulas: Vec<Position>,
    pub(super) merged_ranges: Vec<(Position, Position)>,
    /// The codes of formats that add zeros, where the library does not give them.
    pub(super) padding_formats: BTreeMap<Position, String>,
    /// For each topic the first changed value, and how many there are.
    changed_values: BTreeMap<WarningTopic, (Position, String, usize)>,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum WarningTopic {
    /// The numbers in the column with this index.
    Numbers(usize),
    Times(usize),
}

impl SheetMetadata {
    /// Records a number if its format shows it with zeros or dashes that the value lacks.
    pub(super) fn record_number_format(
        &mut self,
        position: Position,
        number: &str,
        format: Option<&str>,
    ) {
        let format = format.or_else(|| self.padding_formats.get(&position).map(String::as_str));
        if let Some(formatted) = format.and_then(|format| apply_format(number, format)) {
            let text = format!("`{formatted}` is read as `{number}`, without its format");
            self.record_change(WarningTopic::Numbers(position.1), position, text);
        }
    }

    /// Records a time, which a spreadsheet also makes of a code such as `3:02`.
    pub(super) fn record_time(&mut self, position: Position, time: &str) {
        let text = format!("the value is read as the time `{time}`");
        self.record_change(WarningTopic::Times(position.1), position, text);
    }

    fn record_change(&mut self, topic: WarningTopic, position: Position, text: String) {
        let entry = self.changed_values.entry(topic);
        let (_, _, count) = entry.or_insert((position, text, 0));
        *count = count.saturating_add(1);
    }

    /// The doubts about a sheet that has these rows with values.
    pub(super) fn sheet_warnings(&self, rows: &BTreeMap<usize, Record>) -> Vec<String> {
        let hidden_rows = within_ranges(&self.hidden_rows, rows.keys().copied());
        let hidden_rows = hidden_rows.map(|row| (row + 1).to_string());
        let mut filled_columns = BTreeSet::new();
        if !self.hidden_columns.is_empty() {
            filled_columns.extend(rows.values().flat_map(Record::values).map(|it| it.0));
        }
        let hidden_columns = within_ranges(&self.hidden_columns, filled_columns.into_iter());
        let warnings = [
            hidden_warning("row", hidden_rows),
            hidden_warning("column", hidden_columns.map(column_letters)),
            self.formula_warning(rows),
        ];
        warnings.into_iter().flatten().collect()
    }

    /// Formats matter only in columns that may be read: prices and opening hours are ordinary.
    pub(super) fn format_warnings(
        self,
        header: &Record,
        matcher: HeaderMatcher<'_>,
    ) -> Vec<String> {
        let is_read = |name: &str| name.is_empty() || matcher(name).is_some();
        let mut changed_values = self.changed_values;
        changed_values.retain(|topic, _| match *topic {
            WarningTopic::Numbers(column) => is_read(header.cell(column)),
            WarningTopic::Times(column) => {
                let name = header.cell(column);
                is_read(name) && !has_listed_word(&words(name), TIME_WORDS)
            }
        });
        let advice = "if it is a name or a code, format the column as text and type it again";
        let warnings = changed_values.into_values().map(|(first, text, count)| {
            format!("{}: {text}; {advice}", describe_cells(first, count))
        });
        warnings.collect()
    }

    /// If one formula has another value, a spreadsheet has calculated the sheet, and its zeros are true.
    fn formula_warning(&self, rows: &BTreeMap<usize, Record>) -> Option<String> {
        let lacks_value = |(row, column): &Position| {
            let value = rows.get(row).and_then(|it| it.cells.get(*column));
            value.is_none_or(|value| UNCALCULATED_VALUES.contains(&value.as_str()))
        };
        let first = *self.formulas.first()?;
        self.formulas.iter().all(lacks_value).then(|| {
            format!(
                "{}: formulas were saved with 0 or without a value, and are read so; recalculate the workbook in \
                 a spreadsheet and save it again",
                describe_cells(first, self.formulas.len())
            )
        })
    }
}

/// Whether the code of a format has only zeros, dashes and a point, as `0000`, `00\-00` and `0.00` do.
pub(super) fn is_zero_padding_format(format: &str) -> bool {
    (2..=MAX_FORMAT_CODE).contains(&format.len()) && format.chars().all(|it| "0.-\\\"".contains(it))
}

/// A number as its format shows it. `None` if it shows the same digits, or a count with decimals that are zero.
fn apply_format(number: &str, format: &str) -> Option<String> {
    if !is_zero_padding_format(format) || number.starts_with('-') {
        return None;
    }
    let format = format.replace(['\\', '"'], "");
    let (pattern, zeros) = format.split_once('.').unwrap_or((format.as_str(), ""));
    let (whole, decimals) = number.split_once('.').unwrap_or((number, ""));
    let mut digits = whole.chars().rev();
    let fill = |character: char| match character {
        '0' => digits.next().unwrap_or('0'),
        other => other,
    };
    let mut characters: Vec<char> = pattern.chars().rev().map(fill).collect();
    characters.extend(digits);
    let padded: String = characters.into_iter().rev().collect();
    let width = zeros.len();
    if padded == whole && !(1..width).contains(&decimals.len()) {
        None
    } else if width == 0 {
        Some(padded)
    } else {
        Some(format!("{padded}.{decimals:0<width$}"))
    }
}

/// Those of the ascending indexes that are in one of the ranges.
fn within_ranges(
    ranges: &[(usize, usize)],
    indexes: impl Iterator<Item = usize>,
) -> impl Iterator<Item = usize> {
    let mut ranges = BTreeSet::from_iter(ranges).into_iter().peekable();
    indexes.filter(move |index| {
        while ranges.next_if(|range| range.1 < *index).is_some() {}
        ranges.peek().is_some_and(|range| range.0 <= *index)
    })
}

fn hidden_warning(noun: &str, names: impl Iterator<Item = String>) -> Option<String> {
    let names: Vec<String> = names.collect();
    let plural = if names.len() == 1 { "" } else { "s" };
    let list = short_list(&names, MAX_LISTED);
    let advice = "hidden, but read; delete what does not belong to the table";
    (!names.is_empty()).then(|| format!("{noun}{plural} {list}: {advice}"))
}

/// `cell B4 and 2 more`
fn describe_cells((row, column): Position, count: usize) -> String {
    let first = format!("cell {}{}", column_letters(column), row.saturating_add(1));
    match count.saturating_sub(1) {
        0 => first,
        other_count => format!("{first} and {other_count} more"),
    }
}

/// A column as a spreadsheet calls it: `A`, `AB`.
pub fn column_letters(column: usize) -> String {
    let digits = std::iter::successors(Some(column), |number| (number / 26).checked_sub(1));
    let letters = digits.filter_map(|digit| ('A'..='Z').nth(digit % 26));
    letters.collect::<Vec<_>>().into_iter().rev().collect()
}

/// The first `max` names, and how many follow.
pub fn short_list(names: &[String], max: usize) -> String {
    let first = names.get(..max).unwrap_or(names).join(", ");
    match names.len().saturating_sub(max) {
        0 => first,
        other_count => format!("{first} and {other_count} more"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn apply_format_restores_only_lost_zeros_and_dashes() {
        for (number, format, expected) in [
            ("1.1", "0.00", Some("1.10")),
            ("108", "0000", Some("0108")),
            ("102", "00\\-00", Some("01-02")),
            ("12345", "0000", None),
            ("1.25", "0.00", None),
            ("60", "0.00", None),
            ("0.5", "0.00%", None),
            ("1060", "#,##0", None),
            ("1.1", "General", None),
        ] {
            assert_eq!(
                apply_format(number, format).as_deref(),
                expected,
                "{number} {format}"
            );
        }
    }
}
