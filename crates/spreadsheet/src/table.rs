//! One CSV file or sheet of a workbook: its columns by name, and its rows with the numbers that an editor or a
//! spreadsheet shows.
//!
//! Spreadsheets save the same table in many ways, and all of them can be read. [`files::text::decode`] handles
//! the encodings, [`source`] separators and sheets, and [`header`] titles. Rows without any value are skipped.
//! A table beyond the [`limits`] is refused before it takes memory.

mod header;
mod join_sheets;
mod limits;
mod metadata;
mod ods;
mod record;
mod source;
mod workbook;
mod xls;
mod xls_strings;
mod xlsx;
mod xml;

use std::fs::File;
use std::io::Read as _;
use std::ops::RangeBounds;
use std::path::{Path, PathBuf};

use caucus::{Delegates, MAX_WRITTEN_COUNT};
use files::text::{self, DecimalMark, NotText, whole_number_digits};

use crate::error::{FieldError, TableError, has_exponent};
pub use header::HeaderMatch;
use header::{Body, HeaderMatcher, normalize};
use metadata::MAX_LISTED;
pub use metadata::{column_letters, short_list};
use record::Record;
use source::TableSource;

const EXTENSIONS: [&str; 4] = ["csv", "xlsx", "xls", "ods"];

/// A file whose header has every required column. If any is required, the rows are as long as the header.
#[derive(Debug)]
pub struct Table {
    file: String,
    source: TableSource,
    /// The names of the columns, as the file writes them.
    header: Vec<String>,
    /// The same names, normalised by [`normalize`].
    columns: Vec<String>,
    rows: Vec<Record>,
    decimal_mark: DecimalMark,
    /// The lines that ended before the last named column.
    short_lines: Vec<u64>,
    /// The warning about lines above the column names, such as a title or the details of an export.
    pub skipped_lines: Option<String>,
}

#[derive(Debug, Clone, Copy)]
pub struct Row<'a> {
    table: &'a Table,
    record: &'a Record,
}

impl Table {
    /// Reads a whole file. Every name in `columns` must be in the header exactly once.
    pub fn read(path: &Path, columns: &[&str]) -> Result<Self, TableError> {
        let matcher = &|name: &str| {
            let is_required = columns.contains(&normalize(name).as_str());
            is_required.then_some(HeaderMatch::Exact)
        };
        Self::open(path, columns, None, matcher)
    }

    /// Reads a file whose columns can have any names. Its header is the row with the most known names. If there is
    /// none, all names are empty and every row is data. `sheet` chooses among the sheets of a workbook. If no sheet is
    /// called `all`, that name joins the sheets that have the same column names, with a last column `Sheet`.
    pub fn read_any(
        path: &Path,
        sheet: Option<&str>,
        matcher: impl Fn(&str) -> Option<HeaderMatch>,
    ) -> Result<Self, TableError> {
        Self::open(path, &[], sheet, &matcher)
    }

    fn open(
        path: &Path,
        columns: &[&str],
        sheet: Option<&str>,
        matcher: HeaderMatcher<'_>,
    ) -> Result<Self, TableError> {
        let file = path.display().to_string();
        let mut bytes = Vec::new();
        File::open(path)
            .and_then(|it| it.take(limits::max_bytes_to_read()).read_to_end(&mut bytes))
            .map_err(|source| TableError::Unreadable {
                path: file.clone(),
                source,
            })?;
        let too_large = |source| TableError::TooLarge {
            path: file.clone(),
            source,
        };
        limits::check_bytes(bytes.len()).map_err(too_large)?;
        match text::decode(&bytes) {
            Ok(text) => {
                drop(bytes);
                let (source, body) = TableSource::from_csv(&text, matcher).map_err(too_large)?;
                Self::new(&file, source, body, columns)
            }
            Err(NotText::Workbook) => match TableSource::from_workbook(&bytes, sheet, matcher) {
                Ok((source, body)) => Self::new(&file, source, body, columns),
                Err(source) => Err(TableError::Workbook { path: file, source }),
            },
            Err(source) => Err(TableError::NotText { path: file, source }),
        }
    }

    fn new(
        file: &str,
        source: TableSource,
        body: Body,
        required_columns: &[&str],
    ) -> Result<Self, TableError> {
        let header = body.header;
        let widths = body.rows.iter().map(Record::filled_width);
        let width = widths.fold(header.filled_width(), usize::max);
        let names = header.cells.iter().take(width);
        let names: Vec<String> = names.map(|name| one_line(name)).collect();
        let mut table = Self {
            file: file.to_owned(),
            source,
            columns: names.iter().map(|name| normalize(name)).collect(),
            header: names,
            rows: body.rows,
            decimal_mark: DecimalMark::Point,
            short_lines: Vec::new(),
            skipped_lines: body.skipped_lines.map(|(first, last)| {
                let lines = if first == last {
                    format!("line {first}, which is")
                } else {
                    format!("lines {first} to {last}, which are")
                };
                format!("`{file}`: skipped {lines} above the column names")
            }),
        };
        for name in required_columns {
            match table.columns.iter().filter(|column| column == name).count() {
                1 => {}
                0 => return Err(table.field_error(header.line, name, FieldError::NoColumn)),
                _ => return Err(table.field_error(header.line, name, FieldError::ColumnTwice)),
            }
        }
        let is_short = |row: &&mut Record| {
            required_columns.is_empty() && row.cells.len() < header.filled_width()
        };
        for row in table.rows.iter_mut().filter(is_short) {
            row.cells.resize(header.filled_width(), String::new());
            table.short_lines.push(row.line);
        }
        for row in &table.rows {
            table.check_length(row, &header)?;
        }
        Ok(table)
    }

    /// A row must have every named column. A spreadsheet writes a separator for every column that was ever touched, so
    /// values after the last name are a column without a name only if the header has separators for them.
    fn check_length(&self, row: &Record, header: &Record) -> Result<(), TableError> {
        let named_count = header.filled_width();
        let named_columns = self.columns.get(..named_count).unwrap_or_default();
        if let Some(missing_column) = named_columns.get(row.cells.len()) {
            return Err(self.field_error(row.line, missing_column, FieldError::RowTooShort));
        }
        if row.filled_width() > named_columns.len() && row.cells.len() > header.cells.len() {
            let last_column = named_columns.last().map_or("", String::as_str);
            return Err(self.field_error(row.line, last_column, FieldError::RowTooLong));
        }
        Ok(())
    }

    /// What was left out of the file: other sheets, and lines above the header. Also what is read differently from how a
    /// spreadsheet shows it: hidden rows and columns, formulas without a value, and numbers without their format.
    pub fn warnings(&self) -> impl Iterator<Item = String> {
        let short_rows = (!self.short_lines.is_empty()).then(|| {
            let count = caucus::count_with_noun(self.short_lines.len(), "line");
            let lines = text::joined(self.short_lines.iter().take(MAX_LISTED), ", ");
            format!("the last cells are missing in {count}, and are read as empty; check that none is missing further left, first in line {lines}")
        });
        let source_warnings = self.source.warnings.iter().cloned();
        source_warnings
            .chain(short_rows)
            .map(|warning| format!("`{}`: {warning}", self.file))
            .chain(self.skipped_lines.clone())
    }

    /// The name of the workbook's sheet. `None` for a CSV file and for joined sheets.
    pub fn tab_name(&self) -> Option<&str> {
        self.source.tab_name.as_deref()
    }

    /// Whether a row with the names of the columns was found.
    pub fn has_header(&self) -> bool {
        self.header.iter().any(|name| !name.is_empty())
    }

    /// Takes the first row as the second line of the header: `Ruiz` above `First` and `Final` gives the columns
    /// `Ruiz First` and `Ruiz Final`.
    #[must_use]
    pub fn with_two_header_rows(mut self) -> Self {
        if self.rows.is_empty() {
            return self;
        }
        let mut upper_name = String::new();
        for (name, lower_name) in self.header.iter_mut().zip(self.rows.remove(0).cells) {
            if lower_name.is_empty() {
                upper_name.clear();
                continue;
            }
            if !name.is_empty() {
                upper_name.clone_from(name);
            }
            *name = one_line(&format!("{upper_name} {lower_name}"));
        }
        self.columns = self.header.iter().map(|name| normalize(name)).collect();
        self
    }

    /// Sets the decimal mark from a column of decimal numbers. It is a comma if the column contains commas
    /// and no points. If the column contains both, the commas are errors.
    #[must_use]
    pub fn with_decimal_mark_from(mut self, field: &str) -> Self {
        let has_char = |character| self.rows().any(|row| row.text(field).contains(character));
        if has_char(',') && !has_char('.') {
            self.decimal_mark = DecimalMark::Comma;
        }
        self
    }

    /// Whether there are rows and none of them has a value in this column.
    pub fn is_column_empty(&self, field: &str) -> bool {
        !self.rows.is_empty() && self.rows().all(|row| row.text(field).is_empty())
    }

    /// The names of the columns, as the file writes them.
    pub fn header(&self) -> &[String] {
        &self.header
    }

    pub fn rows(&self) -> impl Iterator<Item = Row<'_>> {
        self.rows.iter().map(|record| Row {
            table: self,
            record,
        })
    }

    /// The values in the column with this index, also the empty ones.
    pub fn column_values(&self, index: usize) -> impl Iterator<Item = &str> {
        self.rows.iter().map(move |row| row.cell(index))
    }

    pub fn has_values(&self, column: usize) -> bool {
        self.column_values(column).any(|cell| !cell.is_empty())
    }

    /// `field` is empty if the error concerns the whole line.
    fn field_error(&self, line: u64, field: &str, field_fault: FieldError) -> TableError {
        let place = match field {
            "" => format!("`{}`, line {line}", self.file),
            _ => format!("`{}`, line {line}, field `{field}`", self.file),
        };
        TableError::Field { place, field_fault }
    }
}

pub fn is_table(path: &Path) -> bool {
    let extension = path.extension().unwrap_or_default();
    let is_extension = |known| extension.eq_ignore_ascii_case(known);
    EXTENSIONS.into_iter().any(is_extension)
}

/// The table of this name in a folder; the CSV file if there is none.
pub fn table_path(folder: &Path, name: &str) -> PathBuf {
    let path = |extension| folder.join(name).with_extension(extension);
    let existing = EXTENSIONS.into_iter().map(path).find(|it| it.exists());
    existing.unwrap_or_else(|| path("csv"))
}

fn one_line(cell: &str) -> String {
    let lines = cell.lines().map(str::trim).filter(|line| !line.is_empty());
    lines.collect::<Vec<_>>().join(" ")
}

impl<'a> Row<'a> {
    /// Its line number, as an editor shows it. In joined sheets, line 2005 is row 5 of the second sheet.
    pub fn line(self) -> u64 {
        self.record.line
    }

    /// The value in the column with this index in [`Table::header`].
    pub fn cell(self, column: usize) -> &'a str {
        self.record.cell(column)
    }

    /// A value of this row with spaces for its line breaks. They stay if the value seems to contain further rows,
    /// because a quotation mark is missing.
    pub fn on_one_line(self, value: &str) -> String {
        let Table { source, header, .. } = self.table;
        let separator = source.separator.map(char::from);
        if separator.is_some_and(|it| value.split(it).count() >= header.len()) {
            value.to_owned()
        } else {
            one_line(value)
        }
    }

    /// The decimal mark that the file's separator implies. A tab implies none.
    pub const fn implied_decimal_mark(self) -> Option<DecimalMark> {
        match self.table.source.separator {
            None | Some(b',') => Some(DecimalMark::Point),
            Some(b';') => Some(DecimalMark::Comma),
            Some(_) => None,
        }
    }

    /// The value in a column; empty if the file has no such column.
    pub fn text(self, field: &str) -> &'a str {
        let column = self.table.columns.iter().position(|name| name == field);
        column.map_or("", |column| self.cell(column))
    }

    /// A count, as [`whole_number_digits`] reads it.
    pub fn count(self, field: &str) -> Result<u64, TableError> {
        parse_count(self.text(field), self.table.decimal_mark)
            .map_err(|field_fault| self.error(field, field_fault))
    }

    /// The same for a column that may be empty or missing.
    pub fn optional_count(self, field: &str) -> Result<Option<u64>, TableError> {
        let is_stated = !self.text(field).is_empty();
        is_stated.then(|| self.count(field)).transpose()
    }

    /// The count in the column with this index, with the decimal mark that the file's separator implies.
    pub fn count_at(self, column: usize) -> Result<u64, FieldError> {
        let mark = self.implied_decimal_mark().unwrap_or_default();
        parse_count(self.cell(column), mark)
    }

    /// A decimal number with a point, even if the file uses commas.
    pub fn decimal(self, field: &str) -> String {
        let text = self.text(field);
        match self.table.decimal_mark {
            DecimalMark::Point => text.to_owned(),
            DecimalMark::Comma => text.replacen(',', ".", 1),
        }
    }

    /// A name for people, such as that of a county or candidate.
    pub fn name(self, field: &str) -> Result<String, TableError> {
        let name = |text| caucus::parse_name(&self.on_one_line(text));
        self.parse(field, name, FieldError::NotAName)
    }

    pub fn delegates(
        self,
        field: &str,
        range: impl RangeBounds<u64>,
    ) -> Result<Delegates, TableError> {
        let number = self.count(field)?;
        let delegates = Delegates::new(number).filter(|_| range.contains(&number));
        self.parse(field, |_| delegates, FieldError::NotDelegates)
    }

    /// Parses a field. If `parse` returns nothing, `to_error` makes an error from the field's text.
    pub fn parse<T, P: IntoIterator<Item = T>>(
        self,
        field: &str,
        parse: impl FnOnce(&'a str) -> P,
        to_error: fn(String) -> FieldError,
    ) -> Result<T, TableError> {
        let text = self.text(field);
        let value = parse(text).into_iter().next();
        value.ok_or_else(|| self.error(field, to_error(text.to_owned())))
    }

    pub fn error(self, field: &str, field_fault: FieldError) -> TableError {
        self.table.field_error(self.line(), field, field_fault)
    }
}

/// Reads a count. Leading zeros are accepted, because spreadsheets write them.
fn parse_count(text: &str, mark: DecimalMark) -> Result<u64, FieldError> {
    let unsigned = text.strip_prefix(['-', '\u{2212}']);
    if unsigned.is_some_and(|text| whole_number_digits(text, mark).is_some()) {
        return Err(FieldError::Negative(text.to_owned()));
    }
    let digits = whole_number_digits(text, mark).ok_or_else(|| {
        if has_exponent(text) && text::without_exponent(text).is_none() {
            FieldError::Exponent(text.to_owned())
        } else {
            FieldError::NotACount(text.to_owned())
        }
    })?;
    let count = digits.parse().ok().filter(|it| *it <= MAX_WRITTEN_COUNT);
    count.ok_or_else(|| FieldError::TooLarge(text.to_owned()))
}
