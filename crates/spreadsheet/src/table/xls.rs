//! Measures an .xls file before the library opens it, and finds the metadata that the library does not report.
//!
//! ```text
//! stream = 1*record              ; the workbook's records, then those of each sheet ([MS-XLS] 2.1.4)
//! record = kind length body      ; two bytes each for kind and length, the lower one first
//! ```

use std::collections::BTreeMap;
use std::io::{Cursor, Read as _};

use super::limits::{Budget, MAX_SHEETS, check_limit, max_bytes_to_read};
use super::metadata::{Position, SheetMetadata, is_zero_padding_format};
use super::xls_strings::{read_u16, read_u32, string_lengths};
use crate::error::{ExceededLimit, WorkbookError, damaged};

// The kinds of records ([MS-XLS] 2.3).
const FORMULA: usize = 0x0006;
const END: usize = 0x000A;
const PASSWORD: usize = 0x002F;
const CONTINUE: usize = 0x003C;
const COLUMNS: usize = 0x007D;
const SHEET: usize = 0x0085;
const NUMBERS: usize = 0x00BD;
const RICH_TEXT: usize = 0x00D6;
const STYLE: usize = 0x00E0;
const MERGED: usize = 0x00E5;
const STRINGS: usize = 0x00FC;
const SHARED_TEXT: usize = 0x00FD;
const NUMBER: usize = 0x0203;
const TEXT: usize = 0x0204;
const BOOLEAN: usize = 0x0205;
const FORMULA_TEXT: usize = 0x0207;
const ROW: usize = 0x0208;
const ARRAY: usize = 0x0221;
const SHORT_NUMBER: usize = 0x027E;
const FORMAT: usize = 0x041E;
const SHARED_FORMULA: usize = 0x04BC;
const BEGIN: usize = 0x0809;

/// The version of Excel 97 and later, in which a text has a longer head.
const UNICODE_VERSION: usize = 0x0600;

/// A full record. The library takes quadratic time in the number of records that continue the strings.
const RECORD_BYTES: usize = 8 << 10;

#[derive(Default)]
struct WorkbookGlobals {
    /// Where each sheet begins in the stream.
    sheets: Vec<usize>,
    string_lengths: Vec<usize>,
    /// The number of each style's format.
    styles: Vec<usize>,
    /// The formats that add zeros, by their numbers.
    formats: BTreeMap<usize, String>,
}

/// The metadata of all sheets, in their order.
pub(super) fn scan(bytes: &[u8]) -> Result<Vec<SheetMetadata>, WorkbookError> {
    let stream = workbook_stream(bytes).map_err(damaged)?;
    let globals = WorkbookGlobals::read(&stream)?;
    let mut budget = Budget::default();
    let mut sheets = Vec::new();
    for start in &globals.sheets {
        let sheet = stream.get(*start..).ok_or(WorkbookError::Damaged)?;
        sheets.push(globals.scan_sheet(sheet, &mut budget)?);
    }
    Ok(sheets)
}

fn workbook_stream(bytes: &[u8]) -> std::io::Result<Vec<u8>> {
    let mut file = cfb::CompoundFile::open(Cursor::new(bytes))?;
    let is_excel_97 = file.is_stream("Workbook");
    let source = file.open_stream(if is_excel_97 { "Workbook" } else { "Book" })?;
    let mut stream = Vec::new();
    source.take(max_bytes_to_read()).read_to_end(&mut stream)?;
    Ok(stream)
}

fn records(mut stream: &[u8]) -> impl Iterator<Item = (usize, &[u8])> {
    std::iter::from_fn(move || {
        let (head, rest) = stream.split_at_checked(4)?;
        let (body, rest) = rest.split_at_checked(read_u16(head, 2))?;
        stream = rest;
        Some((read_u16(head, 0), body))
    })
}

impl WorkbookGlobals {
    fn read(stream: &[u8]) -> Result<Self, WorkbookError> {
        let mut globals = Self::default();
        let mut budget = Budget::default();
        globals.formats.insert(2, "0.00".to_owned());
        let mut strings = Vec::new();
        let mut continued_kind = 0;
        let mut format_code_offset = 5;
        for (kind, body) in records(stream).take_while(|(kind, _)| *kind != END) {
            match kind {
                PASSWORD => return Err(WorkbookError::Damaged),
                BEGIN if read_u16(body, 0) != UNICODE_VERSION => format_code_offset = 3,
                SHEET => globals.sheets.push(read_u32(body, 0)),
                STYLE => globals.styles.push(read_u16(body, 2)),
                FORMAT => {
                    globals.add_format(read_u16(body, 0), bytes_from(body, format_code_offset));
                }
                STRINGS => strings = vec![bytes_from(body, 8)],
                CONTINUE if continued_kind == STRINGS => {
                    budget.spend_bytes(RECORD_BYTES)?;
                    strings.push(body);
                }
                _ => {}
            }
            if kind != CONTINUE {
                continued_kind = kind;
            }
            check_limit(globals.sheets.len(), MAX_SHEETS, ExceededLimit::Sheets)?;
        }
        for length in string_lengths(strings) {
            budget.spend_cells(1)?;
            globals.string_lengths.push(length);
        }
        Ok(globals)
    }

    /// In UTF-16 every second byte of such a code is zero.
    fn add_format(&mut self, number: usize, code: &[u8]) {
        let bytes = code.iter().filter(|byte| **byte != 0);
        let code: String = bytes.map(|byte| char::from(*byte)).collect();
        if is_zero_padding_format(&code) {
            self.formats.insert(number, code);
        } else {
            self.formats.remove(&number);
        }
    }

    fn scan_sheet(
        &self,
        sheet: &[u8],
        budget: &mut Budget,
    ) -> Result<SheetMetadata, ExceededLimit> {
        let mut metadata = SheetMetadata::default();
        // A chart has its own beginning and end within a sheet.
        let mut depth = 0_usize;
        let mut longest_formula = 0_usize;
        let mut sharing_cells = 0_usize;
        for (kind, body) in records(sheet) {
            budget.spend_bytes(body.len().saturating_add(4))?;
            match kind {
                BEGIN => depth = depth.saturating_add(1),
                END if depth <= 1 => break,
                END => depth = depth.saturating_sub(1),
                _ if depth > 1 => {}
                SHARED_FORMULA | ARRAY => longest_formula = longest_formula.max(body.len()),
                _ => {
                    // The library writes a shared formula out for each cell whose first token refers to it.
                    let is_sharing = kind == FORMULA && body.get(22) == Some(&1);
                    sharing_cells = sharing_cells.saturating_add(usize::from(is_sharing));
                    self.charge_budget(kind, body, budget)?;
                    self.collect_metadata(kind, body, &mut metadata);
                }
            }
        }
        budget.spend_bytes(sharing_cells.saturating_mul(longest_formula))?;
        Ok(metadata)
    }

    /// The library copies a shared string into each cell, and reserves the length that a text declares.
    fn charge_budget(
        &self,
        kind: usize,
        body: &[u8],
        budget: &mut Budget,
    ) -> Result<(), ExceededLimit> {
        match kind {
            NUMBER | SHORT_NUMBER | BOOLEAN | FORMULA => budget.spend_cells(1),
            NUMBERS => budget.spend_cells(body.len().saturating_sub(6) / 6),
            TEXT | RICH_TEXT => budget.spend(1, read_u16(body, 6)),
            FORMULA_TEXT => budget.spend(1, read_u16(body, 0)),
            SHARED_TEXT => {
                let length = self.string_lengths.get(read_u32(body, 6));
                budget.spend(1, length.copied().unwrap_or(0))
            }
            _ => Ok(()),
        }
    }

    fn collect_metadata(&self, kind: usize, body: &[u8], metadata: &mut SheetMetadata) {
        let first = read_u16(body, 0);
        let second = read_u16(body, 2);
        let mut collect_format = |position: Position, style: usize| {
            if let Some(code) = self.styles.get(style).and_then(|it| self.formats.get(it)) {
                metadata.padding_formats.insert(position, code.clone());
            }
        };
        match kind {
            ROW if read_u16(body, 12) & 0x20 != 0 => metadata.hidden_rows.push((first, first)),
            COLUMNS if read_u16(body, 8) & 0x01 != 0 => {
                metadata.hidden_columns.push((first, second));
            }
            NUMBER | SHORT_NUMBER => collect_format((first, second), read_u16(body, 4)),
            FORMULA => {
                collect_format((first, second), read_u16(body, 4));
                metadata.formulas.push((first, second));
            }
            NUMBERS => {
                let numbers = bytes_from(body, 4).chunks(6).filter(|it| it.len() == 6);
                for (column, number) in (second..).zip(numbers) {
                    collect_format((first, column), read_u16(number, 0));
                }
            }
            MERGED => {
                for range in bytes_from(body, 2).chunks(8) {
                    let [top, bottom, left, right] = [0, 2, 4, 6].map(|at| read_u16(range, at));
                    metadata.merged_ranges.push(((top, left), (bottom, right)));
                }
            }
            _ => {}
        }
    }
}

fn bytes_from(body: &[u8], start: usize) -> &[u8] {
    body.get(start..).unwrap_or_default()
}
