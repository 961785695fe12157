//! Reads a tidy or a wide table back. Only the headings determine what a cell contains, as for any outside
//! reader. Every cell is compared with the publication.

use caucus::{Basis, ColumnId};

use crate::Format;
use crate::facts::{Column, ExpectedFacts, Fact};
use crate::fault::{Difference, ExportFault};
use crate::names::as_text;
use crate::place::{Level, PlaceId, place_of};

/// The content of a column.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Heading<'a> {
    /// A fact about the whole, in every row.
    Whole(Fact),
    /// A fact about the row's place.
    Fact(Fact),
    /// A figure of the row's place.
    Figure(Basis, ColumnId, &'a str),
    /// Identifies the place or the figure of a row.
    Key,
}

pub(crate) fn read(
    format: Format,
    expected: &ExpectedFacts<'_>,
    bytes: &[u8],
) -> Result<(), ExportFault> {
    let unreadable = |error: csv::Error| ExportFault::unreadable(format, &error);
    let unexpected = |written: &str| {
        let written = written.to_owned();
        ExportFault::of_file(format, Difference::Stranger { written })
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
            heading.check_fact(expected, place, text, !unit.is_empty())?;
        }
        let column = match (basis, group, column_id) {
            ("", "", "") if figure.is_empty() => continue,
            ("recomputed", "", "undecided") => Column::Fact(Fact::Undecided),
            _ => Column::Cell(
                Basis::parse(basis).ok_or_else(|| unexpected(basis))?,
                ColumnId::parse(column_id).ok_or_else(|| unexpected(column_id))?,
                group,
            ),
        };
        expected.check_fact(place, column, figure)?;
    }
    Ok(())
}

impl Heading<'_> {
    /// Compares a cell of this column with the expected one. A wide table has one row for each unit. A tidy
    /// table repeats the facts about a place in each of its rows.
    fn check_fact(
        self,
        expected: &ExpectedFacts<'_>,
        place: PlaceId<'_>,
        text: &str,
        is_wide: bool,
    ) -> Result<(), ExportFault> {
        let (place, column) = match self {
            Self::Key => return Ok(()),
            Self::Fact(_) | Self::Figure(..) | Self::Whole(Fact::CertifiedAt)
                if text.is_empty() =>
            {
                return Ok(());
            }
            Self::Fact(fact) if Fact::OUTCOME_FACTS.contains(&fact) => {
                (PlaceId::WHOLE, Column::Fact(fact))
            }
            Self::Whole(fact) => (PlaceId::WHOLE, Column::Fact(fact)),
            Self::Fact(Fact::Level) if place.level == Level::National => return Ok(()),
            Self::Fact(fact) => (place, Column::Fact(fact)),
            Self::Figure(basis, column_id, group) => (place, Column::Cell(basis, column_id, group)),
        };
        let check_fact = |text| {
            if is_wide && place != PlaceId::WHOLE {
                return expected.check_fact(place, column, text);
            }
            expected.check_repeated(place, column, text).map(drop)
        };
        // A name that begins like a formula is written with an apostrophe.
        match text.strip_prefix('\'') {
            Some(name)
                if matches!(self, Self::Fact(Fact::Name | Fact::Outcome | Fact::Elected))
                    && as_text(name) == text =>
            {
                check_fact(name).or_else(|_| check_fact(text))
            }
            Some(_) | None => check_fact(text),
        }
    }
}

fn heading(text: &str) -> Option<Heading<'_>> {
    if matches!(
        text,
        "unit" | "place" | "basis" | "group" | "set" | "figure"
    ) {
        return Some(Heading::Key);
    }
    match Fact::parse(text) {
        Some(fact) if fact.is_in_every_row() => Some(Heading::Whole(fact)),
        Some(fact) => Some(Heading::Fact(fact)),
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
