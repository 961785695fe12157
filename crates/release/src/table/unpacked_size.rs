//! Limits what a workbook may unpack to. A file of a few kilobytes can hold gigabytes, by compression or by repeated
//! cells.

use std::io::{self, BufRead, BufReader, Cursor, Read as _};

use quick_xml::events::{BytesStart, Event};
use zip::ZipArchive;

use crate::error::WorkbookError;

/// The longest list of an election, 35,000 precincts, has a million cells and 50 MiB of XML with 30 columns.
const MOST_CELLS: usize = 5_000_000;
const MOST_BYTES: usize = 128 << 20;

/// The cells and bytes that a workbook has taken so far.
#[derive(Default)]
pub(super) struct Budget {
    cells: usize,
    bytes: usize,
}

impl Budget {
    pub(super) fn spend(&mut self, cells: usize, bytes: usize) -> Result<(), WorkbookError> {
        self.cells = self.cells.saturating_add(cells);
        self.bytes = self.bytes.saturating_add(bytes);
        if self.cells > MOST_CELLS || self.bytes > MOST_BYTES {
            return Err(WorkbookError::TooLarge {
                cells: MOST_CELLS,
                mebibytes: MOST_BYTES >> 20,
            });
        }
        Ok(())
    }
}

/// Unpacks an archive without keeping it, because the sizes that it declares may be wrong.
pub(super) fn check(bytes: &[u8]) -> Result<(), WorkbookError> {
    let mut budget = Budget::default();
    let Ok(mut archive) = ZipArchive::new(Cursor::new(bytes)) else {
        // An .xls file is not compressed.
        return budget.spend(0, bytes.len());
    };
    let too_many = u64::try_from(MOST_BYTES + 1).unwrap_or(u64::MAX);
    for index in 0..archive.len() {
        let part = archive.by_index(index).map_err(WorkbookError::damaged)?;
        let size =
            io::copy(&mut part.take(too_many), &mut io::sink()).map_err(WorkbookError::damaged)?;
        budget.spend(0, usize::try_from(size).unwrap_or(usize::MAX))?;
    }
    archive
        .by_name("content.xml")
        .map_or(Ok(()), |content| check_repeats(BufReader::new(content)))
}

/// Measures the sheets of an .ods file, in which a row, a cell or a space says how often it is repeated.
fn check_repeats(content: impl BufRead) -> Result<(), WorkbookError> {
    let mut reader = quick_xml::Reader::from_reader(content);
    let (mut budget, mut extent, mut buffer) = (Budget::default(), Extent::default(), Vec::new());
    loop {
        buffer.clear();
        let event = reader
            .read_event_into(&mut buffer)
            .map_err(WorkbookError::damaged)?;
        if let Event::Start(tag) | Event::Empty(tag) = &event {
            extent.enter(tag, &mut budget)?;
        } else if event == Event::Eof {
            return Ok(());
        }
        budget.spend(0, event.len().saturating_mul(extent.copies))?;
    }
}

/// The part of a sheet that has been read. Empty rows and cells after the last value take no memory.
#[derive(Default)]
struct Extent {
    rows: usize,
    row_repeats: usize,
    columns: usize,
    /// The last column with a value in any row.
    width: usize,
    /// The cells that the budget already has.
    cells: usize,
    /// How often the current cell's value is stored.
    copies: usize,
}

impl Extent {
    fn enter(&mut self, tag: &BytesStart<'_>, budget: &mut Budget) -> Result<(), WorkbookError> {
        let repeats = |name: &str| {
            let attribute = tag
                .try_get_attribute(name)
                .map_err(WorkbookError::damaged)?;
            attribute.map_or(Ok(1), |it| {
                it.value.parse::<usize>().map_err(WorkbookError::damaged)
            })
        };
        match tag.name().as_ref() {
            "table:table" => *self = Self::default(),
            "table:table-row" => {
                self.row_repeats = repeats("table:number-rows-repeated")?;
                self.rows = self.rows.saturating_add(self.row_repeats);
                (self.columns, self.copies) = (0, 0);
            }
            "table:table-cell" | "table:covered-table-cell" => {
                let repeats = repeats("table:number-columns-repeated")?;
                self.columns = self.columns.saturating_add(repeats);
                self.copies = 0;
                if has_value(tag) {
                    self.copies = repeats.saturating_mul(self.row_repeats);
                    self.width = self.width.max(self.columns);
                    let cells = self.rows.saturating_mul(self.width);
                    budget.spend(cells.saturating_sub(self.cells), 0)?;
                    self.cells = cells;
                }
            }
            "text:s" => budget.spend(0, repeats("text:c")?.saturating_mul(self.copies))?,
            _ => {}
        }
        Ok(())
    }
}

fn has_value(cell: &BytesStart<'_>) -> bool {
    cell.attributes().flatten().any(|attribute| {
        let name: &str = attribute.key.as_ref();
        name.contains("value") || name == "table:formula"
    })
}
