//! Limits the size of a table before it takes memory. A workbook of a few kilobytes can hold gigabytes, by compression,
//! by repeated cells or by cells that are far apart.

use std::io::{self, Cursor, Read as _};

use zip::ZipArchive;

use crate::error::{ExceededLimit, WorkbookError, damaged};

/// As many as one sheet of a spreadsheet has. A state's results, with a row for each precinct and candidate, have
/// several 100,000 rows.
pub(super) const MAX_ROWS: usize = 1 << 20;
/// As many as a spreadsheet has. The largest rules give a template of about 6,000 columns.
pub(super) const MAX_COLUMNS: usize = 1 << 14;
/// A cell takes about 60 bytes of memory.
const MAX_CSV_CELLS: usize = 10_000_000;
/// The library keeps its own copy of them. The longest list of an election, 35,000 precincts, has a million cells.
pub(super) const MAX_CELLS: usize = 5_000_000;
/// Of a file, and of what it unpacks to. The longest list has 50 MiB of XML with 30 columns.
const MAX_BYTES: usize = 128 << 20;
/// Texas has 254 counties.
pub(super) const MAX_SHEETS: usize = 2_000;

pub(super) type Archive<'a> = ZipArchive<Cursor<&'a [u8]>>;

/// The rows, cells and bytes that a workbook has taken so far.
#[derive(Default)]
pub(super) struct Budget {
    rows: usize,
    cells: usize,
    bytes: usize,
}

impl Budget {
    pub(super) fn spend(&mut self, cells: usize, bytes: usize) -> Result<(), ExceededLimit> {
        self.cells = self.cells.saturating_add(cells);
        self.bytes = self.bytes.saturating_add(bytes);
        check_limit(self.cells, MAX_CELLS, ExceededLimit::Cells)?;
        check_bytes(self.bytes)
    }

    pub(super) fn spend_cells(&mut self, cells: usize) -> Result<(), ExceededLimit> {
        self.spend(cells, 0)
    }

    pub(super) fn spend_bytes(&mut self, bytes: usize) -> Result<(), ExceededLimit> {
        self.spend(0, bytes)
    }

    pub(super) fn spend_rows(&mut self, rows: usize) -> Result<(), ExceededLimit> {
        self.rows = self.rows.saturating_add(rows);
        check_limit(self.rows, MAX_ROWS, ExceededLimit::Rows)
    }
}

pub(super) fn check_limit(
    count: usize,
    max: usize,
    limit: fn(usize) -> ExceededLimit,
) -> Result<(), ExceededLimit> {
    if count > max { Err(limit(max)) } else { Ok(()) }
}

pub(super) fn check_bytes(bytes: usize) -> Result<(), ExceededLimit> {
    check_limit(bytes, MAX_BYTES, |max| ExceededLimit::Mebibytes(max >> 20))
}

/// How much must be read of a file to see that it is too large.
pub(super) fn max_bytes_to_read() -> u64 {
    u64::try_from(MAX_BYTES + 1).unwrap_or(u64::MAX)
}

/// Unpacks an archive without keeping it, because the sizes that it declares may be wrong.
pub(super) fn check_archive(archive: &mut Archive<'_>) -> Result<(), WorkbookError> {
    let mut budget = Budget::default();
    for index in 0..archive.len() {
        let entry = archive.by_index(index).map_err(damaged)?;
        let size =
            io::copy(&mut entry.take(max_bytes_to_read()), &mut io::sink()).map_err(damaged)?;
        budget.spend_bytes(usize::try_from(size).unwrap_or(usize::MAX))?;
    }
    Ok(())
}

/// Counts the rows and cells of a CSV text whose lines end in LF. Empty ones count too, because they take time.
/// Separators and line ends between quotation marks count as well, so the counts can be too high, but never too low.
pub(super) fn check_text(text: &str, separator: u8) -> Result<(), ExceededLimit> {
    let rows = text.lines().count();
    check_limit(rows, MAX_ROWS, ExceededLimit::Rows)?;
    let separators = text.bytes().filter(|byte| *byte == separator).count();
    let cells = rows.saturating_add(separators);
    check_limit(cells, MAX_CSV_CELLS, ExceededLimit::Cells)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn check_text_allows_each_limit_and_no_more() {
        let check = |text: String| check_text(&text, b',');
        let rows = "a\n".repeat(MAX_ROWS);
        assert_eq!(check(rows.clone()), Ok(()));
        assert_eq!(check(rows + "a"), Err(ExceededLimit::Rows(MAX_ROWS)));
        let cells = (",".repeat(9_999) + "\n").repeat(1_000);
        assert_eq!(check(cells.clone()), Ok(()));
        assert_eq!(check(cells + "a"), Err(ExceededLimit::Cells(MAX_CSV_CELLS)));
    }
}
