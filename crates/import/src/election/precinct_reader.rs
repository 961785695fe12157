//! Reads which precinct a row is about, in the same way for lists of precincts and of chairs.

use files::text::is_digits;
use spreadsheet::{Row, Table};

use super::column_kind::ColumnKind::{self, County, District, Id, Name};
use super::columns::{Columns, join_cells};
use super::ids::{county_words, short_id};
use super::mangled_cells::describe_mangling;
use super::precinct::Precinct;
use super::row_kinds::ClassifiedRow;

const NAME_KINDS: [ColumnKind; 4] = [Name, Id, County, District];

pub(super) struct PrecinctReader<'a> {
    columns: &'a Columns,
    /// The indexes of columns whose codes were saved as decimals, such as `101.0`. Next to `101.1` that is a real code.
    decimal_columns: Vec<usize>,
}

impl<'a> PrecinctReader<'a> {
    pub(super) fn new(table: &Table, columns: &'a Columns) -> Self {
        let has_no_fraction = |index: &usize| {
            let mut numbers = table.column_values(*index).filter_map(split_decimal);
            numbers.all(|(_, fraction)| matches!(fraction, "0" | "00"))
        };
        let indexes = NAME_KINDS.iter().flat_map(|kind| columns.indexes_of(*kind));
        let decimal_columns = indexes.copied().filter(has_no_fraction).collect();
        Self {
            columns,
            decimal_columns,
        }
    }

    /// The precinct without its numbers.
    pub(super) fn read(&self, row: Row<'_>) -> Precinct {
        let cell_text = |index: &usize| match split_decimal(row.cell(*index)) {
            Some((whole, _)) if self.decimal_columns.contains(index) => whole.to_owned(),
            Some(_) | None => row.on_one_line(without_dash(row.cell(*index))),
        };
        let [name, code, county, district] =
            NAME_KINDS.map(|kind| join_cells(self.columns.indexes_of(kind).iter().map(cell_text)));
        let is_county = |kind| self.columns.indexes_of(kind) == self.columns.indexes_of(County);
        let is_whole_county = is_county(Name) && is_county(Id);
        Precinct {
            line: row.line(),
            code: if is_whole_county {
                short_id(&county_words(&code))
            } else {
                code
            },
            name,
            county,
            district,
            ..Precinct::default()
        }
    }

    /// The same, with the county of the heading above the row if it has none of its own.
    pub(super) fn read_classified(&self, classified_row: &ClassifiedRow<'_>) -> Precinct {
        let mut precinct = self.read(classified_row.row);
        if precinct.county.is_empty() {
            precinct.county = classified_row.row.on_one_line(classified_row.county);
        }
        precinct
    }

    /// What a spreadsheet has done to one of the cells that name the precinct.
    pub(super) fn find_mangled_cell(&self, row: Row<'_>) -> Option<String> {
        let columns = NAME_KINDS.map(|kind| self.columns.indexes_of(kind));
        let mut indexes = columns.into_iter().flatten();
        indexes.find_map(|index| describe_mangling(row.cell(*index)))
    }
}

/// A dash alone stands for an empty cell, and one before several words for a bullet.
fn without_dash(cell: &str) -> &str {
    let rest = cell.trim_start_matches(['-', '–', '—']);
    if rest.is_empty() || rest.contains(' ') {
        rest.trim_start()
    } else {
        cell
    }
}

fn split_decimal(cell: &str) -> Option<(&str, &str)> {
    cell.split_once(['.', ','])
        .filter(|(whole, fraction)| is_digits(whole) && is_digits(fraction))
}
