//! Chooses the rows that are the table: the separator of a CSV file, or the sheet of a workbook.

use std::cmp::Reverse;

use text::DecimalMark;

use super::header::{Header, Judge, LOOKED_THROUGH};
use super::record::{Record, records};
use super::workbook::{self, Sheet};
use crate::error::WorkbookError;

/// The separators that spreadsheets use: usually a comma, a semicolon in countries with decimal commas,
/// and a tab in files saved as "Unicode text".
const SEPARATORS: [u8; 3] = [b',', b';', b'\t'];

/// How many sheets a message names.
const NAMED: usize = 8;

/// Where the rows of a table come from.
#[derive(Debug)]
pub(super) enum Source {
    Csv { separator: u8 },
    Sheet { name: String, unread: Vec<String> },
}

impl Source {
    /// Splits a text at the separator that gives the best header, or else the most values.
    pub(super) fn csv(text: &str, judge: Judge<'_>) -> Result<(Self, Vec<Record>), csv::Error> {
        let split = |separator| {
            records(text, separator).filter(|it| !it.as_ref().is_ok_and(Record::is_blank))
        };
        let rank = |separator: &u8| {
            let head: Vec<Record> = split(*separator).take(LOOKED_THROUGH).flatten().collect();
            // With the wrong separator a whole line is one cell, and may contain a known word.
            let header = Header::find(&head, judge)
                .map(Header::rank)
                .filter(|rank| *rank != (0, 1));
            Reverse((header, head.iter().flat_map(Record::values).count()))
        };
        let separator = SEPARATORS.into_iter().min_by_key(rank).unwrap_or(b',');
        Ok((
            Self::Csv { separator },
            split(separator).collect::<Result<_, _>>()?,
        ))
    }

    /// Takes the chosen sheet, or the one with the best header. Equally good sheets may be parts of one list, so none
    /// of them is taken.
    pub(super) fn workbook(
        bytes: &[u8],
        chosen: Option<&str>,
        judge: Judge<'_>,
    ) -> Result<(Self, Vec<Record>), WorkbookError> {
        let sheets = workbook::sheets(bytes)?;
        let rank = |sheet: &Sheet| Header::find(&sheet.records, judge).map(|header| header.exact);
        let best = sheets.iter().filter_map(rank).max();
        let (fitting, others): (Vec<_>, Vec<_>) =
            sheets.into_iter().partition(|sheet| match chosen {
                Some(chosen) => text::name(&sheet.name).eq_ignore_ascii_case(&text::name(chosen)),
                None => rank(sheet) == best,
            });
        let names = |sheets: Vec<Sheet>| -> Vec<String> {
            sheets.into_iter().map(|sheet| sheet.name).collect()
        };
        match <[Sheet; 1]>::try_from(fitting) {
            Ok([Sheet { name, records }]) => {
                let unread = if chosen.is_some() {
                    Vec::new()
                } else {
                    names(others)
                };
                Ok((Self::Sheet { name, unread }, records))
            }
            Err(several) if !several.is_empty() => {
                Err(WorkbookError::SeveralSheets(listed(&names(several))))
            }
            Err(_) if others.is_empty() => Err(WorkbookError::Empty),
            Err(_) => Err(WorkbookError::NoSuchSheet(listed(&names(others)))),
        }
    }

    pub(super) const fn decimal_mark(&self) -> Option<DecimalMark> {
        match self {
            Self::Csv { separator: b',' } | Self::Sheet { .. } => Some(DecimalMark::Point),
            Self::Csv { separator: b';' } => Some(DecimalMark::Comma),
            Self::Csv { .. } => None,
        }
    }

    pub(super) fn unread_sheets(&self) -> Option<String> {
        match self {
            Self::Sheet { name, unread } if !unread.is_empty() => Some(format!(
                "read the sheet `{name}`, and not {}",
                listed(unread)
            )),
            Self::Sheet { .. } | Self::Csv { .. } => None,
        }
    }

    /// Whether a cell holds further rows of a table with this many columns, because a quotation mark is missing.
    pub(super) fn has_rows_in(&self, cell: &str, columns: usize) -> bool {
        match self {
            Self::Csv { separator } => cell.split(char::from(*separator)).count() >= columns,
            Self::Sheet { .. } => false,
        }
    }
}

fn listed(names: &[String]) -> String {
    let first: Vec<String> = names
        .iter()
        .take(NAMED)
        .map(|name| format!("`{name}`"))
        .collect();
    match names.len().saturating_sub(NAMED) {
        0 => first.join(", "),
        more => format!("{} and {more} more", first.join(", ")),
    }
}
