//! The rows of a file before its header is known.

use files::text;

use super::limits::{MAX_COLUMNS, check_limit};
use crate::error::ExceededLimit;

#[derive(Debug, Clone)]
pub(super) struct Record {
    /// Its first line in an editor, or its row in a spreadsheet, from 1.
    pub(super) line: u64,
    pub(super) cells: Vec<String>,
    /// The texts of merged cells that reach down into this row, with their columns.
    pub(super) merged_texts: Vec<(usize, String)>,
}

impl Record {
    pub(super) const fn new(line: u64, cells: Vec<String>) -> Self {
        Self {
            line,
            cells,
            merged_texts: Vec::new(),
        }
    }

    /// Writes the merged texts into their cells. A name of the header that covers two rows is not a value.
    pub(super) fn unmerge(&mut self, header: &Self) {
        for (column, text) in self.merged_texts.drain(..) {
            if header.cells.get(column) != Some(&text)
                && let Some(cell) = self.cells.get_mut(column)
            {
                *cell = text;
            }
        }
    }

    /// The value in a column; empty beyond the end.
    pub(super) fn cell(&self, column: usize) -> &str {
        self.cells.get(column).map_or("", String::as_str)
    }

    /// The cells that have a value, with their columns.
    pub(super) fn values(&self) -> impl Iterator<Item = (usize, &str)> {
        let cells = self.cells.iter().map(String::as_str).enumerate();
        cells.filter(|(_, cell)| !cell.is_empty())
    }

    /// The number of cells up to the last value.
    pub(super) fn filled_width(&self) -> usize {
        let last_value = self.values().last();
        last_value.map_or(0, |(column, _)| column.saturating_add(1))
    }

    /// Whether it has only the names that Excel gives to the columns of a new table: `Column1`, `Column2`.
    pub(super) fn has_only_default_names(&self) -> bool {
        let number_of = |name: &str| name.strip_prefix("column")?.parse::<u16>().ok();
        self.values()
            .all(|(_, cell)| number_of(&cell.to_lowercase()).is_some())
    }

    /// Whether it is no part of the table. A line such as `sep=;` only tells Excel the separator.
    fn is_blank(&self) -> bool {
        self.values().all(|(_, cell)| cell.starts_with("sep="))
    }
}

/// The records that are not blank, of a text whose lines end in LF, each with the line in which it begins.
pub(super) fn csv_records(
    text: &str,
    separator: u8,
) -> impl Iterator<Item = Result<Record, ExceededLimit>> {
    let reader = csv::ReaderBuilder::new()
        .has_headers(false)
        .flexible(true)
        .delimiter(separator)
        .from_reader(text.as_bytes());
    // The reader cannot fail: the text is in memory and is UTF-8, and rows may have any length.
    let records = reader.into_records().flatten().map(move |record| {
        check_limit(record.len(), MAX_COLUMNS, ExceededLimit::Columns)?;
        let start = record.position();
        let (line, byte) = start.map_or((1, 0), |it| (it.line(), it.byte()));
        // The reader skips empty lines before a record, but reports the position before them.
        let byte_offset = usize::try_from(byte).unwrap_or(usize::MAX);
        let rest = text.as_bytes().iter().skip(byte_offset);
        let empty_lines = rest.take_while(|byte| **byte == b'\n').count();
        let line = line.saturating_add(u64::try_from(empty_lines).unwrap_or(u64::MAX));
        let cells = record.iter().map(clean_cell).collect();
        Ok(Record::new(line, cells))
    });
    records.filter(|it: &Result<Record, ExceededLimit>| !it.as_ref().is_ok_and(Record::is_blank))
}

/// The value of a cell, without the spaces around it and without `="…"`, which keeps a spreadsheet from
/// turning a text such as `02` into a number.
pub(super) fn clean_cell(text: &str) -> String {
    let text = text.trim();
    // Nearly all cells are plain, and normalising them would take most of the time.
    let text = if text.is_ascii() && !text.contains('\t') {
        text.to_owned()
    } else {
        text::normalize_name(text)
    };
    let unquote = || Some(text.strip_prefix("=\"")?.strip_suffix('"')?.to_owned());
    unquote().unwrap_or(text)
}
