//! Finds the header of a table. No file marks it: titles may come before it, and rows such as `Polk County, Precinct
//! Hall` contain the same words.

use std::cmp::Reverse;

use super::record::Record;

/// How many rows are searched for the header. Reports of other programs have titles of up to a dozen
/// rows.
pub(super) const MAX_HEADER_ROWS: usize = 30;

/// How much a cell looks like the name of a column.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum HeaderMatch {
    /// It contains such a name among other words, as values also do.
    Partial,
    Exact,
}

/// Judges a cell; `None` if it does not look like the name of a column.
pub(super) type HeaderMatcher<'a> = &'a dyn Fn(&str) -> Option<HeaderMatch>;

#[derive(Clone, Copy)]
pub(super) struct Header {
    index: usize,
    exact_name_count: usize,
    name_count: usize,
}

impl Header {
    /// Finds the first row with the most known names that is not a row of data.
    pub(super) fn find(records: &[Record], matcher: HeaderMatcher<'_>) -> Option<Self> {
        let records = records.get(..MAX_HEADER_ROWS).unwrap_or(records);
        let headers =
            (0..records.len()).filter_map(|index| Self::from_row(index, records, matcher));
        headers.min_by_key(|header| Reverse(header.rank()))
    }

    /// The larger, the likelier.
    pub(super) const fn rank(self) -> (usize, usize) {
        (self.exact_name_count, self.name_count)
    }

    fn from_row(index: usize, records: &[Record], matcher: HeaderMatcher<'_>) -> Option<Self> {
        let record = records.get(index)?;
        // A printed report repeats its whole header on each page; data repeat single values.
        let other_rows = records.iter().filter(|other| other.cells != record.cells);
        let other_rows: Vec<&Record> = other_rows.collect();
        let is_repeated =
            |&(column, cell): &(usize, &str)| other_rows.iter().any(|it| it.cell(column) == cell);
        let is_exact = |(_, cell): &(usize, &str)| matcher(cell) == Some(HeaderMatch::Exact);
        let exact_names = || record.values().filter(is_exact);
        let name_count = record.values().count();
        let is_data = |value: (usize, &str)| is_non_year_number(value.1) || is_repeated(&value);
        let has_data = record.values().any(is_data);
        let is_header = match exact_names().filter(|value| !is_repeated(value)).count() {
            0 => {
                let mut rows_above = records.iter().take(index);
                !has_data
                    && rows_above.all(|title| title.values().count() < name_count)
                    && looks_like_header(record, records.get(index.saturating_add(1))?, matcher)
            }
            1 => !has_data,
            _ => true,
        };
        is_header.then(|| Self {
            index,
            exact_name_count: exact_names().count(),
            name_count,
        })
    }
}

/// Whether a row is more than a title, and has a known word above a cell that has none.
fn looks_like_header(record: &Record, next: &Record, matcher: HeaderMatcher<'_>) -> bool {
    let is_title = record.values().count() == 1 && next.values().count() > 1;
    let names = record.values();
    let mut pairs = names.filter_map(|(column, name)| Some((name, next.cells.get(column)?)));
    !is_title && pairs.any(|(name, value)| matcher(name).is_some() && matcher(value).is_none())
}

/// A year may be the name of a column.
fn is_non_year_number(cell: &str) -> bool {
    cell.parse::<u64>()
        .is_ok_and(|number| !(1990..2100).contains(&number))
}

/// Normalises a column's name: `precinct_id`, `Precinct ID` and `PRECINCT-ID` are the same column.
pub(super) fn normalize(name: &str) -> String {
    name.to_lowercase().replace([' ', '-'], "_")
}

/// The rows of a file or sheet, divided into title, header and data.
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
        let skipped_rows = title_rows.first().zip(title_rows.last());
        Self {
            skipped_lines: skipped_rows.map(|(first, last)| (first.line, last.line)),
            header,
            exact_name_count: found_header.map(|header| header.exact_name_count),
            rows,
        }
    }
}
