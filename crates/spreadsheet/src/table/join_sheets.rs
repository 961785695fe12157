//! Joins the sheets of a workbook that have the same column names, such as one for each county.
//!
//! Every row needs a line number of its own that leads to it. So line 2005 is row 5 of the second sheet.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use super::header::{Body, normalize};
use super::limits::Budget;
use super::one_line;
use super::record::{Record, clean_cell};
use super::workbook::{WorkbookSheet, sheet_list};
use crate::error::WorkbookError;

/// The name of the added last column, which has each row's sheet.
const SHEET_COLUMN: &str = "Sheet";

/// The lines of one sheet, unless a sheet has more rows.
const MIN_LINES_PER_SHEET: u64 = 1_000;

/// Joins the most sheets that have the same column names. Also returns the warnings.
pub(super) fn join(sheets: Vec<WorkbookSheet>) -> Result<(Body, Vec<String>), WorkbookError> {
    let columns = usual_columns(&sheets).ok_or(WorkbookError::NoColumnNames)?;
    let (sheets, odd_sheets): (Vec<_>, Vec<_>) =
        sheets.into_iter().partition(|it| it.columns() == columns);
    let stride = line_stride(&sheets);
    let mut messages = Vec::from_iter(sheets.last().map(|last| {
        let row = last.body.header.line.saturating_add(1);
        format!(
            "joined {} and added the column `{SHEET_COLUMN}`; a line such as {} is row {row} of sheet {}, `{}`",
            sheet_list(sheets.iter().map(|it| &it.name)),
            last.joined_line(row, stride),
            last.number,
            last.name
        )
    }));
    if !odd_sheets.is_empty() {
        let names = sheet_list(odd_sheets.iter().map(|it| &it.name));
        messages.push(format!("left out for other column names: {names}"));
    }
    let titled_sheets = sheets.iter().filter(|it| it.body.skipped_lines.is_some());
    let titled_names = sheet_list(titled_sheets.map(|it| &it.name));
    if !titled_names.is_empty() {
        messages.push(format!(
            "skipped the rows above the column names in {titled_names}"
        ));
    }
    messages.extend(sheets.iter().flat_map(WorkbookSheet::warnings));
    Ok((stack_sheets(sheets, stride)?, messages))
}

impl WorkbookSheet {
    /// The names of its columns, normalised and ascending.
    fn columns(&self) -> Vec<String> {
        let names = self.body.header.values();
        let mut columns: Vec<String> = names.map(|(_, name)| column_key(name)).collect();
        columns.sort_unstable();
        columns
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
fn usual_columns(sheets: &[WorkbookSheet]) -> Option<Vec<String>> {
    let mut counts: BTreeMap<Vec<String>, usize> = BTreeMap::new();
    for sheet in sheets {
        *counts.entry(sheet.columns()).or_default() += 1;
    }
    let ranked_sheets = sheets.iter().filter_map(|sheet| {
        let known_names = sheet.body.exact_name_count?;
        let rank = (known_names > 0, counts.get(&sheet.columns()), known_names);
        Some((sheet, rank))
    });
    let (best, _) = ranked_sheets.min_by_key(|(_, rank)| Reverse(*rank))?;
    Some(best.columns())
}

/// A power of ten above every row's number.
fn line_stride(sheets: &[WorkbookSheet]) -> u64 {
    let last_rows = sheets.iter().filter_map(|sheet| sheet.body.rows.last());
    let last = last_rows.map(|row| row.line).max().unwrap_or(0);
    let mut stride = MIN_LINES_PER_SHEET;
    while stride <= last {
        stride = stride.saturating_mul(10);
    }
    stride
}

/// Puts the rows of all sheets below the header of the first.
fn stack_sheets(sheets: Vec<WorkbookSheet>, stride: u64) -> Result<Body, WorkbookError> {
    let widths = sheets.iter().map(|sheet| sheet.body.header.cells.len());
    let width = widths.max().unwrap_or(0);
    let first = sheets.first().ok_or(WorkbookError::NoColumnNames)?;
    let target_order = first.column_order(width);
    let exact_name_count = first.body.exact_name_count;
    let mut header = first.body.header.cells.clone();
    header.resize(width, String::new());
    header.push(SHEET_COLUMN.to_owned());
    let mut rows = Vec::new();
    let mut budget = Budget::default();
    for mut sheet in sheets {
        let count = sheet.body.rows.len().saturating_add(1);
        let bytes = count.saturating_mul(sheet.name.len());
        budget.spend(count.saturating_mul(header.len()), bytes)?;
        let order = sheet.column_order(width);
        let name = clean_cell(&sheet.name);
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
        skipped_lines: None,
        header: Record::new(1, header),
        exact_name_count,
        rows,
    })
}
