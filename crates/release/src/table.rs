//! One CSV file: its columns by name, and its rows with the line numbers that an editor shows.
//!
//! Spreadsheets save the same table in many ways, and all of them can be read. [`text::decode`] handles
//! the encodings, and [`header`] handles separators and titles. Rows without any value are skipped.

mod header;

use std::path::Path;

use caucus::{Delegates, MAX_WRITTEN};
use text::{DecimalMark, NotText, whole_digits};

use crate::error::{Place, ReleaseError, SkippedLines, Wrong, has_exponent};
use header::{Header, normal, records};

/// A file whose header has every required column, and whose rows are as long as the header.
#[derive(Debug)]
pub struct Table {
    file: String,
    /// The names of the columns, as the file writes them.
    header: Vec<String>,
    /// The same names, normalised by [`normal`].
    columns: Vec<String>,
    rows: Vec<(u64, Vec<String>)>,
    decimal_mark: DecimalMark,
    /// Lines above the header.
    pub skipped: Option<SkippedLines>,
}

/// How to recognise a header.
#[derive(Clone, Copy)]
struct Sought<'a> {
    /// Names that it must contain exactly once.
    columns: &'a [&'a str],
    /// Whether a cell looks like the name of a column.
    is_known: &'a dyn Fn(&str) -> bool,
}

/// One row of a table.
#[derive(Debug, Clone, Copy)]
pub struct Row<'a> {
    table: &'a Table,
    line: u64,
    cells: &'a [String],
}

impl Table {
    /// Reads a whole file. Every name in `columns` must be in the header exactly once.
    pub fn read(path: &Path, columns: &[&str]) -> Result<Self, ReleaseError> {
        let is_known = |name: &str| columns.contains(&normal(name).as_str());
        let is_known = &is_known;
        Self::open(path, Sought { columns, is_known })
    }

    /// Reads a file whose columns can have any names. Its header is the row with the most known names.
    pub fn read_any(path: &Path, is_known: impl Fn(&str) -> bool) -> Result<Self, ReleaseError> {
        let (columns, is_known) = (&[][..], &is_known);
        Self::open(path, Sought { columns, is_known })
    }

    fn open(path: &Path, sought: Sought<'_>) -> Result<Self, ReleaseError> {
        let file = path.display().to_string();
        let bytes = std::fs::read(path).map_err(|source| ReleaseError::Unreadable {
            path: file.clone(),
            source,
        })?;
        match text::decode(&bytes) {
            Ok(text) => Self::parse(&file, &text, sought),
            Err(NotText::Encoding { line, .. }) => Err(not_utf8(&file, &bytes, line, sought)),
            Err(source) => Err(ReleaseError::NotText { path: file, source }),
        }
    }

    fn parse(file: &str, text: &str, sought: Sought<'_>) -> Result<Self, ReleaseError> {
        let broken = |error: &csv::Error| {
            let line = error.position().map_or(1, csv::Position::line);
            wrong(file, line, "", Wrong::NotCsv(error.to_string()))
        };
        let header = Header::find(text, sought.is_known).map_err(|error| broken(&error))?;
        let names: Vec<String> = header.names.iter().map(|name| normal(name)).collect();
        for name in sought.columns {
            match names.iter().filter(|column| column == name).count() {
                1 => {}
                0 => return Err(wrong(file, header.line, name, Wrong::NoColumn)),
                _ => return Err(wrong(file, header.line, name, Wrong::ColumnTwice)),
            }
        }
        let mut table = Self {
            file: file.to_owned(),
            rows: Vec::new(),
            decimal_mark: DecimalMark::Point,
            skipped: header.above.map(|(first, last)| SkippedLines {
                file: file.to_owned(),
                first,
                last,
            }),
            columns: names,
            header: header.names,
        };
        for record in records(text, header.separator) {
            let (line, cells) = record.map_err(|error| broken(&error))?;
            if line > header.line {
                table.add(line, cells)?;
            }
        }
        Ok(table)
    }

    /// Adds a row unless it is empty. A row must be as long as the header. Surplus empty cells at its end
    /// are dropped, because a spreadsheet writes a separator for every column that was ever touched.
    fn add(&mut self, line: u64, mut cells: Vec<String>) -> Result<(), ReleaseError> {
        if cells.iter().all(String::is_empty) {
            return Ok(());
        }
        while cells.len() > self.columns.len() && cells.last().is_some_and(String::is_empty) {
            cells.pop();
        }
        if let Some(missing) = self.columns.get(cells.len()) {
            return Err(self.wrong(line, missing, Wrong::RowTooShort));
        }
        match self.columns.last() {
            Some(last) if cells.len() > self.columns.len() => {
                Err(self.wrong(line, last, Wrong::RowTooLong))
            }
            Some(_) | None => {
                self.rows.push((line, cells));
                Ok(())
            }
        }
    }

    /// Sets the decimal mark from a column of decimal numbers. It is a comma if the column contains commas
    /// and no points. If the column contains both, the commas are errors.
    pub(crate) fn with_decimals_in(mut self, field: &str) -> Self {
        let has = |sign| self.rows().any(|row| row.text(field).contains(sign));
        if has(',') && !has('.') {
            self.decimal_mark = DecimalMark::Comma;
        }
        self
    }

    /// Whether there are rows and none of them has a value in this column.
    pub(crate) fn lacks(&self, field: &str) -> bool {
        !self.rows.is_empty() && self.rows().all(|row| row.text(field).is_empty())
    }

    /// The names of the columns, as the file writes them.
    pub fn header(&self) -> &[String] {
        &self.header
    }

    /// The rows in their order.
    pub fn rows(&self) -> impl Iterator<Item = Row<'_>> {
        self.rows.iter().map(|(line, cells)| Row {
            table: self,
            line: *line,
            cells,
        })
    }

    fn wrong(&self, line: u64, field: &str, what: Wrong) -> ReleaseError {
        wrong(&self.file, line, field, what)
    }
}

fn wrong(file: &str, line: u64, field: &str, wrong: Wrong) -> ReleaseError {
    ReleaseError::Field {
        place: Place {
            file: file.to_owned(),
            line,
            field: field.to_owned(),
        },
        wrong,
    }
}

/// Names the field that contains the invalid UTF-8, if the rest of the file can be read.
fn not_utf8(file: &str, bytes: &[u8], line: u64, sought: Sought<'_>) -> ReleaseError {
    let lossy = text::decode(String::from_utf8_lossy(bytes).as_bytes());
    let table = lossy
        .ok()
        .and_then(|text| Table::parse(file, &text, sought).ok());
    let damaged = |cell: &String| cell.contains(char::REPLACEMENT_CHARACTER);
    let field = table.as_ref().and_then(|table| {
        let (_, cells) = table.rows.iter().find(|(here, _)| *here == line)?;
        table.columns.get(cells.iter().position(damaged)?)
    });
    wrong(file, line, field.map_or("", String::as_str), Wrong::NotText)
}

impl<'a> Row<'a> {
    /// Its line number, as an editor shows it.
    pub fn line(self) -> u64 {
        self.line
    }

    /// The value in the column with this index in [`Table::header`].
    pub fn cell(self, column: usize) -> &'a str {
        self.cells.get(column).map_or("", String::as_str)
    }

    /// The value in a column. None if the file has no such column.
    pub fn optional(self, field: &str) -> Option<&'a str> {
        let column = self.table.columns.iter().position(|name| name == field)?;
        self.cells.get(column).map(String::as_str)
    }

    /// The value in a required column.
    pub fn text(self, field: &str) -> &'a str {
        self.optional(field).unwrap_or_default()
    }

    /// A count, as [`whole_digits`] reads it.
    pub(crate) fn count(self, field: &str) -> Result<u64, ReleaseError> {
        count(self.text(field), self.table.decimal_mark).map_err(|wrong| self.wrong(field, wrong))
    }

    /// A decimal number with a point, even if the file uses commas.
    pub(crate) fn decimal(self, field: &str) -> String {
        let text = self.text(field);
        match self.table.decimal_mark {
            DecimalMark::Point => text.to_owned(),
            DecimalMark::Comma => text.replacen(',', ".", 1),
        }
    }

    /// A number of delegates that is at least `least`.
    pub(crate) fn delegates(self, field: &str, least: u64) -> Result<Delegates, ReleaseError> {
        let number = self.count(field)?;
        Delegates::new(number)
            .filter(|_| number >= least)
            .ok_or_else(|| self.wrong(field, Wrong::NotDelegates(self.text(field).to_owned())))
    }

    /// Parses a field. If `parse` returns nothing, `wrong` makes an error from the field's text.
    pub(crate) fn parse<T, P: IntoIterator<Item = T>>(
        self,
        field: &str,
        parse: impl FnOnce(&'a str) -> P,
        wrong: fn(String) -> Wrong,
    ) -> Result<T, ReleaseError> {
        let text = self.text(field);
        let value = parse(text).into_iter().next();
        value.ok_or_else(|| self.wrong(field, wrong(text.to_owned())))
    }

    /// This row's error at a field.
    pub(crate) fn wrong(self, field: &str, wrong: Wrong) -> ReleaseError {
        self.table.wrong(self.line, field, wrong)
    }
}

/// Reads a count. Leading zeros are accepted, because spreadsheets write them.
fn count(text: &str, mark: DecimalMark) -> Result<u64, Wrong> {
    let below = text.strip_prefix(['-', '\u{2212}']);
    if below.is_some_and(|text| whole_digits(text, mark).is_some()) {
        return Err(Wrong::Negative(text.to_owned()));
    }
    let digits = whole_digits(text, mark).ok_or_else(|| {
        if has_exponent(text) {
            Wrong::Exponent(text.to_owned())
        } else {
            Wrong::NotACount(text.to_owned())
        }
    })?;
    digits
        .parse()
        .ok()
        .filter(|count| *count <= MAX_WRITTEN)
        .ok_or_else(|| Wrong::TooLarge(text.to_owned()))
}
