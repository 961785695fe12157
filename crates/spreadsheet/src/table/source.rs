//! Chooses the rows that are the table: the separator of a CSV file, or the sheet of a workbook.

use std::cmp::Reverse;

use files::text;

use super::header::{Body, Header, HeaderMatcher, MAX_HEADER_ROWS};
use super::join_sheets::join;
use super::limits;
use super::record::{Record, csv_records};
use super::workbook::{Workbook, WorkbookSheet, sheet_list};
use crate::error::{ExceededLimit, WorkbookError};

/// The separators that spreadsheets use: usually a comma, a semicolon in countries with decimal commas,
/// and a tab in files saved as "Unicode text".
const SEPARATORS: [u8; 3] = *b",;\t";

/// The separator is chosen from so many bytes, because a text is measured only after that.
const SAMPLE_BYTES: usize = 1 << 20;

/// The name that joins the sheets of a workbook, unless one of them has it.
const ALL_SHEETS: &str = "all";

/// A workbook with a sheet for each county may give the same warning for each.
const MAX_WARNINGS: usize = 20;

#[derive(Debug, Default)]
pub(super) struct TableSource {
    /// `None` for a workbook.
    pub(super) separator: Option<u8>,
    /// The name of a workbook's sheet, unless all were joined.
    pub(super) tab_name: Option<String>,
    /// What was left out of a workbook, and what is read differently from how a person sees it.
    pub(super) warnings: Vec<String>,
}

impl TableSource {
    /// Splits a text whose lines end in LF. Fails if it is too large.
    pub(super) fn from_csv(
        text: &str,
        matcher: HeaderMatcher<'_>,
    ) -> Result<(Self, Body), ExceededLimit> {
        let separator = detect_separator(text, matcher)?;
        limits::check_text(text, separator)?;
        let records = csv_records(text, separator).collect::<Result<_, _>>()?;
        let source = Self {
            separator: Some(separator),
            ..Self::default()
        };
        Ok((source, Body::new(records, matcher)))
    }

    /// Takes the chosen sheet, all sheets, or the one with the best header.
    pub(super) fn from_workbook(
        bytes: &[u8],
        sheet_name: Option<&str>,
        matcher: HeaderMatcher<'_>,
    ) -> Result<(Self, Body), WorkbookError> {
        let Workbook {
            sheets,
            hidden_sheet_names: hidden,
        } = Workbook::read(bytes, matcher)?;
        if sheets.is_empty() {
            return Err(WorkbookError::Empty);
        }
        let means_all = |name: &str| is_same_name(name, ALL_SHEETS);
        let joins_sheets =
            sheet_name.is_some_and(means_all) && !sheets.iter().any(|it| means_all(&it.name));
        let (sheet, (body, mut warnings)) = if joins_sheets {
            (None, join(sheets)?)
        } else {
            let (sheet, warnings) = choose_sheet(sheets, sheet_name)?;
            (Some(sheet.name), (sheet.body, warnings))
        };
        let omitted_count = warnings.len().saturating_sub(MAX_WARNINGS);
        warnings.truncate(MAX_WARNINGS);
        warnings.extend(
            (omitted_count > 0).then(|| format!("warnings that are not shown: {omitted_count}")),
        );
        if !hidden.is_empty() && (joins_sheets || sheet_name.is_none()) {
            let names = sheet_list(hidden.iter());
            warnings.push(format!("hidden sheets are not read: {names}"));
        }
        let source = Self {
            separator: None,
            tab_name: sheet,
            warnings,
        };
        Ok((source, body))
    }
}

/// The separator that gives the best header, or else the most values.
fn detect_separator(text: &str, matcher: HeaderMatcher<'_>) -> Result<u8, ExceededLimit> {
    let start = text.get(..text.floor_char_boundary(SAMPLE_BYTES));
    let mut ranks = Vec::new();
    for separator in SEPARATORS {
        let first_rows = csv_records(start.unwrap_or(text), separator)
            .take(MAX_HEADER_ROWS)
            .collect::<Result<Vec<_>, _>>()?;
        // With the wrong separator a whole line is one cell, and may contain a known word.
        let header = Header::find(&first_rows, matcher)
            .map(Header::rank)
            .filter(|rank| *rank != (0, 1));
        let values = first_rows.iter().flat_map(Record::values).count();
        ranks.push((separator, Reverse((header, values))));
    }
    let best_rank = ranks.into_iter().min_by_key(|(_, rank)| *rank);
    Ok(best_rank.map_or(b',', |(separator, _)| separator))
}

fn is_same_name(one: &str, other: &str) -> bool {
    text::normalize_name(one).eq_ignore_ascii_case(&text::normalize_name(other))
}

/// A sheet and the warnings. Equally good sheets may be parts of one list, so none of them is taken.
fn choose_sheet(
    sheets: Vec<WorkbookSheet>,
    sheet_name: Option<&str>,
) -> Result<(WorkbookSheet, Vec<String>), WorkbookError> {
    let known_names = |sheet: &WorkbookSheet| sheet.body.exact_name_count;
    let most_known_names = sheets.iter().filter_map(known_names).max();
    let (matches, other_sheets): (Vec<_>, Vec<_>) =
        sheets.into_iter().partition(|sheet| match sheet_name {
            Some(sheet_name) => is_same_name(&sheet.name, sheet_name),
            None => known_names(sheet) == most_known_names,
        });
    let names = |sheets: &[WorkbookSheet]| sheet_list(sheets.iter().map(|sheet| &sheet.name));
    let sheet = match <[WorkbookSheet; 1]>::try_from(matches) {
        Ok([sheet]) => sheet,
        Err(none) if none.is_empty() => {
            return Err(WorkbookError::NoSuchSheet(names(&other_sheets)));
        }
        Err(several) => return Err(WorkbookError::SeveralSheets(names(&several))),
    };
    let mut messages = Vec::new();
    if sheet_name.is_none() && !other_sheets.is_empty() {
        let name = &sheet.name;
        let other_sheets = names(&other_sheets);
        messages.push(format!("read the sheet `{name}`, and not {other_sheets}"));
    }
    messages.extend(sheet.warnings());
    Ok((sheet, messages))
}
