//! Divides the rows of a file or sheet into title, header and data.

use super::header::{Header, HeaderMatcher};
use super::record::Record;

pub(super) struct Body {
    /// The first and the last line above the header.
    pub(super) skipped_lines: Option<(u64, u64)>,
    /// All its cells are empty if no header was found.
    pub(super) header: Record,
    /// How many of its names are known exactly; `None` if no header was found.
    pub(super) exact_name_count: Option<usize>,
    pub(super) rows: Vec<Record>,
}

impl Body {
    /// Finds the header, and leaves out the rows that repeat it.
    pub(super) fn new(mut rows: Vec<Record>, matcher: HeaderMatcher<'_>) -> Self {
        let found_header = Header::find(&rows, matcher);
        let data_start = found_header.map_or(0, |header| header.index.saturating_add(1));
        let mut title_rows: Vec<Record> = rows.drain(..data_start).collect();
        let header = title_rows.pop().unwrap_or_else(|| {
            let width = rows.iter().map(|row| row.cells.len()).max().unwrap_or(0);
            Record::new(1, vec![String::new(); width])
        });
        rows.retain(|row| row.cells != header.cells && !row.has_only_default_names());
        for row in &mut rows {
            row.unmerge(&header);
        }
        let skipped = title_rows.first().zip(title_rows.last());
        Self {
            skipped_lines: skipped.map(|(first, last)| (first.line, last.line)),
            header,
            exact_name_count: found_header.map(|header| header.exact_name_count),
            rows,
        }
    }
}
