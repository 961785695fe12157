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
use super::record::{Record, clean_cell};
use super::workbook::{WorkbookSheet, sheet_list, sheet_warnings};
use crate::error::{Limit, WorkbookError};

/// The name of the added last column, which has each row's sheet.
const SHEET_COLUMN: &str = "Sheet";

/// The lines of one sheet, unless a sheet has more rows.
const MIN_LINES_PER_SHEET: u64 = 1_000;

/// A sheet whose header is known.
struct SheetTable {
    name: String,
    number: u64,
    body: Body,
    pending_warnings: Vec<PendingWarning>,
    /// The names of its columns, normalised and ascending.
    columns: Vec<String>,
}

/// Joins the most sheets that have the same column names. Also returns the warnings.
pub(super) fn join(
    sheets: Vec<WorkbookSheet>,
    matcher: HeaderMatcher<'_>,
) -> Result<(Body, Vec<String>), WorkbookError> {
    let tables = sheets.into_iter().map(|it| SheetTable::new(it, matcher));
    let tables: Vec<SheetTable> = tables.collect();
    let columns = usual_columns(&tables).ok_or(WorkbookError::NoColumnNames)?;
    let (tables, odd_sheets): (Vec<SheetTable>, Vec<SheetTable>) =
        tables.into_iter().partition(|it| it.columns == columns);
    let stride = line_stride(&tables);
    let mut messages = Vec::from_iter(tables.last().map(|last| {
        let row = last.body.header.line.saturating_add(1);
        format!(
            "joined {} and added the column `{SHEET_COLUMN}`; a line such as {} is row {row} of sheet {}, `{}`",
            sheet_list(tables.iter().map(|it| &it.name)),
            last.joined_line(row, stride),
            last.number,
            last.name
        )
    }));
    if !odd_sheets.is_empty() {
        let names = sheet_list(odd_sheets.iter().map(|it| &it.name));
        messages.push(format!("left out for other column names: {names}"));
    }
    let titled_sheets = || tables.iter().filter(|it| it.body.skipped.is_some());
    if titled_sheets().next().is_some() {
        let names = sheet_list(titled_sheets().map(|it| &it.name));
        messages.push(format!(
            "skipped the rows above the column names in {names}"
        ));
    }
    for sheet in &tables {
        messages.extend(sheet_warnings(
            &sheet.name,
            &sheet.pending_warnings,
            &sheet.body,
            matcher,
        ));
    }
    Ok((stack_sheets(tables, stride)?, messages))
}

impl SheetTable {
    fn new(sheet: WorkbookSheet, matcher: HeaderMatcher<'_>) -> Self {
        let body = Body::new(sheet.records, matcher);
        let mut columns: Vec<String> = body.header.values().map(|it| column_key(it.1)).collect();
        columns.sort_unstable();
        Self {
            name: sheet.name,
            number: sheet.number,
            body,
            pending_warnings: sheet.pending_warnings,
            columns,
        }
    }

    const fn joined_line(&self, row: u64, stride: u64) -> u64 {
        self.number.saturating_mul(stride).saturating_add(row)
    }

    /// The indexes of so many columns, in an order that is the same for all sheets with these names.
    fn column_order(&self, width: usize) -> Vec<usize> {
        let mut order: Vec<usize> = (0..width).collect();
        order.sort_by_cached_key(|column| column_key(self.body.header.cell(*column)));
        order
    }
}

fn column_key(name: &str) -> String {
    normalize(&one_line(name))
}

/// The column names that the most sheets have. A summary may have more known names than the parts.
fn usual_columns(tables: &[SheetTable]) -> Option<Vec<String>> {
    let mut counts: BTreeMap<&[String], usize> = BTreeMap::new();
    for sheet in tables {
        *counts.entry(sheet.columns.as_slice()).or_default() += 1;
    }
    let named = tables.iter().filter(|sheet| !sheet.columns.is_empty());
    let best = named.min_by_key(|sheet| {
        let counts = counts.get(&sheet.columns.as_slice()).copied();
        Reverse((
            sheet.body.exact_name_count > 0,
            counts,
            sheet.body.exact_name_count,
        ))
    });
    best.map(|sheet| sheet.columns.clone())
}

/// A power of ten above every row's number.
fn line_stride(tables: &[SheetTable]) -> u64 {
    let last_rows = tables.iter().filter_map(|sheet| sheet.body.rows.last());
    let last = last_rows.map(|row| row.line).max().unwrap_or(0);
    let mut stride = MIN_LINES_PER_SHEET;
    while stride <= last {
        stride = stride.saturating_mul(10);
    }
    stride
}

/// Puts the rows of all sheets below the header of the first.
fn stack_sheets(tables: Vec<SheetTable>, stride: u64) -> Result<Body, Limit> {
    let widths = tables.iter().map(|sheet| sheet.body.header.cells.len());
    let width = widths.max().unwrap_or(0);
    let (mut header, target_order, exact_name_count) = match tables.first() {
        Some(it @ SheetTable { body, .. }) => (
            body.header.cells.clone(),
            it.column_order(width),
            body.exact_name_count,
        ),
        None => (Vec::new(), Vec::new(), 0),
    };
    header.resize(width, String::new());
    header.push(SHEET_COLUMN.to_owned());
    let (mut rows, mut budget) = (Vec::new(), Budget::default());
    for mut sheet in tables {
        let count = sheet.body.rows.len().saturating_add(1);
        let bytes = count.saturating_mul(sheet.name.len());
        budget.spend_cells_and_bytes(count.saturating_mul(header.len()), bytes)?;
        let (order, name) = (sheet.column_order(width), clean_cell(&sheet.name));
        for mut row in std::mem::take(&mut sheet.body.rows) {
            let mut cells = Vec::with_capacity(header.len());
            cells.resize(width, String::new());
            for (from, to) in order.iter().zip(&target_order) {
                if let (Some(from), Some(to)) = (row.cells.get_mut(*from), cells.get_mut(*to)) {
                    std::mem::swap(from, to);
                }
            }
            cells.push(name.clone());
            rows.push(Record::new(sheet.joined_line(row.line, stride), cells));
        }
    }
    Ok(Body {
        skipped: None,
        header: Record::new(1, header),
        exact_name_count,
        rows,
    })
}
