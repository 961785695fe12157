//! Reads a tidy or a wide table back. Only the headings determine what a cell contains, as for any outside
//! reader. Every cell is compared with the publication.

use caucus::{Basis, ColumnId};

use crate::Format;
use crate::expected::{Column, ExpectedValues, Field};
use crate::fault::{Difference, ExportFault};
use crate::names::csv_text;
use crate::place::{Level, PlaceId, place_of};

#[derive(Clone, Copy, PartialEq, Eq)]
enum Heading<'a> {
    /// A value about the whole, in every row.
    Document(Field),
    /// A value about the row's place.
    Field(Field),
    /// A figure of the row's place.
    Figure(Basis, ColumnId, &'a str),
    /// Identifies the place or the figure of a row.
    Key,
}

pub(crate) fn verify(
    format: Format,
    expected: &ExpectedValues<'_>,
    bytes: &[u8],
) -> Result<(), ExportFault> {
    let unreadable = |error: csv::Error| ExportFault::unreadable(format, &error);
    let unexpected = |written: &str| {
        let written = written.to_owned();
        ExportFault::of_file(format, Difference::Unexpected { written })
    };
    let mut table = csv::Reader::from_reader(bytes);
    let header = table.headers().map_err(unreadable)?.clone();
    let headings = header.iter();
    let headings = headings.map(|text| heading(text).ok_or_else(|| unexpected(text)));
    let headings = headings.collect::<Result<Vec<_>, _>>()?;
    let keys = ["unit", "level", "place", "basis", "group", "set", "figure"];
    let keys = keys.map(|name| header.iter().position(|heading| heading == name));
    let mut record = csv::StringRecord::new();
    while table.read_record(&mut record).map_err(unreadable)? {
        let [unit, level, place, basis, group, column_id, figure] =
            keys.map(|index| index.and_then(|it| record.get(it)).unwrap_or_default());
        let place = match unit {
            "" => place_of(level, place).ok_or_else(|| unexpected(level))?,
            unit => Level::Unit.with_id(unit),
        };
        for (heading, text) in headings.iter().zip(&record) {
            heading.check_value(expected, place, text, !unit.is_empty())?;
        }
        let column = match (basis, group, column_id) {
            ("", "", "") if figure.is_empty() => continue,
            ("recomputed", "", "undecided") => Column::Field(Field::Undecided),
            ("reported", "", "being_checked") => Column::Field(Field::BeingChecked),
            _ => Column::Cell(
                Basis::parse(basis).ok_or_else(|| unexpected(basis))?,
                ColumnId::parse(column_id).ok_or_else(|| unexpected(column_id))?,
                group,
            ),
        };
        expected.check_value(place, column, figure)?;
    }
    Ok(())
}

impl Heading<'_> {
    /// Compares a cell of this column with the expected one. A wide table has one row for each unit. A tidy
    /// table repeats the values about a place in each of its rows.
    fn check_value(
        self,
        expected: &ExpectedValues<'_>,
        place: PlaceId<'_>,
        text: &str,
        is_wide: bool,
    ) -> Result<(), ExportFault> {
        let (place, column) = match self {
            Self::Key => return Ok(()),
            Self::Field(_) | Self::Figure(..) | Self::Document(Field::CertifiedAt)
                if text.is_empty() =>
            {
                return Ok(());
            }
            Self::Field(field) if Field::OUTCOME_FIELDS.contains(&field) => {
                (PlaceId::DOCUMENT, Column::Field(field))
            }
            Self::Document(field) => (PlaceId::DOCUMENT, Column::Field(field)),
            Self::Field(Field::Level) if place.level == Level::NationalDelegates => return Ok(()),
            Self::Field(field) => (place, Column::Field(field)),
            Self::Figure(basis, column_id, group) => (place, Column::Cell(basis, column_id, group)),
        };
        let check_value = |text| {
            if is_wide && place != PlaceId::DOCUMENT {
                return expected.check_value(place, column, text);
            }
            expected.check_repeatable(place, column, text).map(drop)
        };
        // A name that begins like a formula is written with an apostrophe.
        match text.strip_prefix('\'') {
            Some(name)
                if matches!(
                    self,
                    Self::Field(Field::Name | Field::Outcome | Field::Elected)
                ) && csv_text(name) == text =>
            {
                check_value(name).or_else(|_| check_value(text))
            }
            Some(_) | None => check_value(text),
        }
    }
}

fn heading(text: &str) -> Option<Heading<'_>> {
    if ["unit", "place", "basis", "group", "set", "figure"].contains(&text) {
        return Some(Heading::Key);
    }
    match Field::parse(text) {
        Some(field) if field.is_in_every_row() => Some(Heading::Document(field)),
        Some(field) => Some(Heading::Field(field)),
        None => {
            // A figure of the room has no group.
            let (group, figure) = text.split_once(' ').unwrap_or(("", text));
            let recomputed = figure.strip_prefix("recomputed ");
            let basis = recomputed.map_or(Basis::Reported, |_| Basis::Recomputed);
            let column_id = ColumnId::parse(recomputed.unwrap_or(figure))?;
            Some(Heading::Figure(basis, column_id, group))
        }
    }
}
