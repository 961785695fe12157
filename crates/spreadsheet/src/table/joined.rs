//! Joins the sheets of a workbook that have the same column names, such as one for each county.
//!
//! Every row needs a line number of its own that leads to it. So line 2005 is row 5 of the second sheet.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use super::body::Body;
use super::header::{HeaderMatcher, normalize};
use super::limits::Budget;
use super::metadata::PendingWarning;
use super::one_line;
use super::record::{Record, cell};
use super::workbook::{WorkbookSheet, listed_sheets, warnings};
use crate::error::{Limit, WorkbookError};

/// The name of the added last column, which has each row's sheet.
const SHEET_COLUMN: &str = "Sheet";

/// The lines of one sheet, unless a sheet has more rows.
const MIN_LINES_PER_SHEET: u64 = 1_000;

/// A sheet whose header is known.
struct Part {
    name: String,
    number: u64,
    body: Body,
    pending: Vec<PendingWarning>,
    /// The names of its columns, normalised and ascending.
    columns: Vec<String>,
}

/// Joins the most sheets that have the same column names. Also returns the warnings.
pub(super) fn join(
    sheets: Vec<WorkbookSheet>,
    matcher: HeaderMatcher<'_>,
) -> Result<(Body, Vec<String>), WorkbookError> {
    let parts: Vec<Part> = sheets
        .into_iter()
        .map(|it| Part::new(it, matcher))
        .collect();
    let columns = usual_columns(&parts).ok_or(WorkbookError::NoColumnNames)?;
    let (parts, others): (Vec<Part>, Vec<Part>) =
        parts.into_iter().partition(|it| it.columns == columns);
    let lines = lines_of_sheet(&parts);
    let mut messages = Vec::from_iter(parts.last().map(|last| {
        let row = last.body.header.line.saturating_add(1);
        format!(
            "joined {} and added the column `{SHEET_COLUMN}`; a line such as {} is row {row} of sheet {}, `{}`",
            listed_sheets(parts.iter().map(|it| &it.name)),
            last.line(row, lines),
            last.number,
            last.name
        )
    }));
    if !others.is_empty() {
        let names = listed_sheets(others.iter().map(|it| &it.name));
        messages.push(format!("left out for other column names: {names}"));
    }
    let titled = || parts.iter().filter(|it| it.body.skipped.is_some());
    if titled().next().is_some() {
        let names = listed_sheets(titled().map(|it| &it.name));
        messages.push(format!(
            "skipped the rows above the column names in {names}"
        ));
    }
    for part in &parts {
        messages.extend(warnings(&part.name, &part.pending, &part.body, matcher));
    }
    Ok((stack(parts, lines)?, messages))
}

impl Part {
    fn new(sheet: WorkbookSheet, matcher: HeaderMatcher<'_>) -> Self {
        let body = Body::new(sheet.records, matcher);
        let mut columns: Vec<String> = body.header.values().map(|it| key(it.1)).collect();
        columns.sort_unstable();
        Self {
            name: sheet.name,
            number: sheet.number,
            body,
            pending: sheet.pending,
            columns,
        }
    }

    const fn line(&self, row: u64, lines: u64) -> u64 {
        self.number.saturating_mul(lines).saturating_add(row)
    }

    /// The indexes of so many columns, in an order that is the same for all sheets with these names.
    fn order(&self, width: usize) -> Vec<usize> {
        let names = &self.body.header.cells;
        let mut order: Vec<usize> = (0..width).collect();
        order.sort_by_cached_key(|column| key(names.get(*column).map_or("", String::as_str)));
        order
    }
}

fn key(name: &str) -> String {
    normalize(&one_line(name))
}

/// The column names that the most sheets have. A summary may have more known names than the parts.
fn usual_columns(parts: &[Part]) -> Option<Vec<String>> {
    let mut sheets: BTreeMap<&[String], usize> = BTreeMap::new();
    for part in parts {
        *sheets.entry(part.columns.as_slice()).or_default() += 1;
    }
    let named = parts.iter().filter(|part| !part.columns.is_empty());
    let best = named.min_by_key(|part| {
        let sheets = sheets.get(&part.columns.as_slice()).copied();
        Reverse((part.body.exact > 0, sheets, part.body.exact))
    });
    best.map(|part| part.columns.clone())
}

/// A power of ten above every row's number.
fn lines_of_sheet(parts: &[Part]) -> u64 {
    let last_rows = parts.iter().filter_map(|part| part.body.rows.last());
    let last = last_rows.map(|row| row.line).max().unwrap_or(0);
    let mut lines = MIN_LINES_PER_SHEET;
    while lines <= last {
        lines = lines.saturating_mul(10);
    }
    lines
}

/// Puts the rows of all sheets below the header of the first.
fn stack(parts: Vec<Part>, lines: u64) -> Result<Body, Limit> {
    let widths = parts.iter().map(|part| part.body.header.cells.len());
    let width = widths.max().unwrap_or(0);
    let (mut header, target_order, exact) = parts
        .first()
        .map(|it| (it.body.header.cells.clone(), it.order(width), it.body.exact))
        .unwrap_or_default();
    header.resize(width, String::new());
    header.push(SHEET_COLUMN.to_owned());
    let (mut rows, mut budget) = (Vec::new(), Budget::default());
    for mut part in parts {
        let count = part.body.rows.len().saturating_add(1);
        let bytes = count.saturating_mul(part.name.len());
        budget.spend(count.saturating_mul(header.len()), bytes)?;
        let (order, name) = (part.order(width), cell(&part.name));
        for mut row in std::mem::take(&mut part.body.rows) {
            let mut cells = Vec::with_capacity(header.len());
            cells.resize(width, String::new());
            for (from, to) in order.iter().zip(&target_order) {
                if let (Some(from), Some(to)) = (row.cells.get_mut(*from), cells.get_mut(*to)) {
                    std::mem::swap(from, to);
                }
            }
            cells.push(name.clone());
            rows.push(Record::new(part.line(row.line, lines), cells));
        }
    }
    Ok(Body {
        skipped: None,
        header: Record::new(1, header),
        exact,
        rows,
    })
}
