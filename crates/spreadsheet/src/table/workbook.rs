//! Reads the sheets of a workbook (`.xlsx`, `.xls`, `.ods`) as rows of text. The content decides the format, not the
//! file's name. A formula gives the value that was saved with it; nothing is calculated.

use std::collections::{BTreeMap, BTreeSet};
use std::io::Cursor;
use std::panic::{AssertUnwindSafe, catch_unwind};

use calamine::{
    Data, ExcelDateTime, Ods, Reader as _, SheetType, SheetVisible, Sheets, Xls, XlsError,
    XlsOptions, Xlsx,
};
use zip::ZipArchive;

use super::header::{Body, HeaderMatcher};
use super::limits::{self, Budget, MAX_CELLS, MAX_COLUMNS, check_limit};
use super::metadata::{MAX_LISTED, Position, SheetMetadata, short_list};
use super::record::{Record, clean_cell};
use super::{ods, xls, xlsx};
use crate::error::{ExceededLimit, WorkbookError, damaged};

/// The sheets of a file, in their order.
#[derive(Default)]
pub(super) struct Workbook {
    pub(super) sheets: Vec<WorkbookSheet>,
    /// The names of the hidden sheets, which are not read.
    pub(super) hidden_sheet_names: Vec<String>,
}

pub(super) struct WorkbookSheet {
    pub(super) name: String,
    /// Its place among the visible sheets, from 1.
    pub(super) number: u64,
    pub(super) body: Body,
    warnings: Vec<String>,
}

type OpenWorkbook<'a> = Sheets<Cursor<&'a [u8]>>;

impl Workbook {
    pub(super) fn read(bytes: &[u8], matcher: HeaderMatcher<'_>) -> Result<Self, WorkbookError> {
        // The library indexes by offsets from the file, so a damaged one can make it panic.
        let outcome = catch_unwind(AssertUnwindSafe(|| read(bytes, matcher)));
        outcome.unwrap_or(Err(WorkbookError::Damaged))
    }
}

impl WorkbookSheet {
    /// Where a person sees other values than Tally reads.
    pub(super) fn warnings(&self) -> impl Iterator<Item = String> {
        let warnings = self.warnings.iter();
        warnings.map(|warning| format!("sheet `{}`, {warning}", self.name))
    }
}

/// The first of these sheets, for a message.
pub(super) fn sheet_list<'a>(names: impl Iterator<Item = &'a String>) -> String {
    let names: Vec<String> = names.map(|name| format!("`{name}`")).collect();
    short_list(&names, MAX_LISTED)
}

fn read(bytes: &[u8], matcher: HeaderMatcher<'_>) -> Result<Workbook, WorkbookError> {
    let (mut reader, metadata) = open(bytes)?;
    let sheet_entries = reader.sheets_metadata().to_vec();
    let mut workbook = Workbook::default();
    let mut budget = Budget::default();
    let mut number = 0_u64;
    let mut names = BTreeSet::new();
    let mut metadata = metadata.into_iter();
    for calamine::Sheet { name, typ, visible } in sheet_entries {
        let mut metadata = metadata.next().unwrap_or_default();
        let has_cells = typ == SheetType::WorkSheet;
        if visible != SheetVisible::Visible {
            let hidden_name = has_cells.then_some(name);
            workbook.hidden_sheet_names.extend(hidden_name);
            continue;
        }
        number = number.saturating_add(1);
        // The library finds a sheet by its name, and would give one sheet twice.
        if !names.insert(name.clone()) {
            return Err(WorkbookError::Damaged);
        }
        if !has_cells {
            continue;
        }
        let records = read_records(&mut reader, &name, &mut metadata, &mut budget)?;
        if !records.is_empty() {
            let mut warnings = metadata.sheet_warnings(&records);
            let body = Body::new(records.into_values().collect(), matcher);
            warnings.extend(metadata.format_warnings(&body.header, matcher));
            workbook.sheets.push(WorkbookSheet {
                name,
                number,
                body,
                warnings,
            });
        }
    }
    Ok(workbook)
}

/// Measures a file first, because the library reads all sheets of an .xls or .ods file when it opens it.
fn open(bytes: &[u8]) -> Result<(OpenWorkbook<'_>, Vec<SheetMetadata>), WorkbookError> {
    if !bytes.starts_with(b"PK") {
        let metadata = xls::scan(bytes)?;
        let mut options = XlsOptions::default();
        options.max_cells = MAX_CELLS;
        return match Xls::new_with_options(Cursor::new(bytes), options) {
            Ok(reader) => Ok((Sheets::Xls(reader), metadata)),
            Err(XlsError::CellLimitExceeded { .. }) => Err(ExceededLimit::Cells(MAX_CELLS).into()),
            Err(_) => Err(WorkbookError::Damaged),
        };
    }
    let mut archive = ZipArchive::new(Cursor::new(bytes)).map_err(damaged)?;
    limits::check_archive(&mut archive)?;
    if let Some(content) = archive.index_for_name("content.xml") {
        let metadata = ods::scan(&mut archive, content)?;
        let reader = Ods::new(Cursor::new(bytes)).map_err(damaged)?;
        return Ok((Sheets::Ods(reader), metadata));
    }
    let metadata = xlsx::scan(&mut archive)?;
    let reader = Xlsx::new(Cursor::new(bytes)).map_err(damaged)?;
    Ok((Sheets::Xlsx(reader), metadata))
}

/// The rows with a value, by their index. All have one length.
fn read_records(
    reader: &mut OpenWorkbook<'_>,
    sheet: &str,
    metadata: &mut SheetMetadata,
    budget: &mut Budget,
) -> Result<BTreeMap<usize, Record>, WorkbookError> {
    let mut rows: BTreeMap<usize, Record> = BTreeMap::new();
    each_cell(reader, sheet, |(row, column), value, format_code| {
        let text = cell_text(value);
        budget.spend_bytes(text.len())?;
        let text = clean_cell(&text);
        if text.is_empty() {
            return Ok(());
        }
        if matches!(value, Data::Int(_) | Data::Float(_)) {
            metadata.record_number_format((row, column), &text, format_code);
        } else if matches!(value, Data::DateTime(_) | Data::DurationIso(_)) && text.contains(':') {
            metadata.record_time((row, column), &text);
        }
        budget.spend_rows(usize::from(!rows.contains_key(&row)))?;
        let line = u64::try_from(row.saturating_add(1)).map_err(damaged)?;
        let record = rows
            .entry(row)
            .or_insert_with(|| Record::new(line, Vec::new()));
        widen(&mut record.cells, column.saturating_add(1), budget)?;
        *record.cells.get_mut(column).ok_or(WorkbookError::Damaged)? = text;
        Ok(())
    })?;
    let width = rows.values().map(|row| row.cells.len()).max().unwrap_or(0);
    for record in rows.values_mut() {
        widen(&mut record.cells, width, budget)?;
    }
    for range in &metadata.merged_ranges {
        fill_merged_cells(&mut rows, *range, budget)?;
    }
    Ok(rows)
}

/// Gives the name in a merged cell to all rows beside it. A number stays in the first, so that it is counted once.
fn fill_merged_cells(
    records: &mut BTreeMap<usize, Record>,
    ((top, column), (bottom, _)): (Position, Position),
    budget: &mut Budget,
) -> Result<(), ExceededLimit> {
    let text = records.get(&top).and_then(|row| row.cells.get(column));
    budget.spend_bytes(text.map_or(0, String::len))?;
    let name = text.filter(|text| text.contains(char::is_alphabetic));
    let Some(name) = name.cloned() else {
        return Ok(());
    };
    for (_, record) in records.range_mut(top..=bottom.max(top)).skip(1) {
        budget.spend(1, name.len())?;
        record.merged_texts.push((column, name.clone()));
    }
    Ok(())
}

fn widen(cells: &mut Vec<String>, width: usize, budget: &mut Budget) -> Result<(), ExceededLimit> {
    check_limit(width, MAX_COLUMNS, ExceededLimit::Columns)?;
    budget.spend_cells(width.saturating_sub(cells.len()))?;
    cells.resize(width.max(cells.len()), String::new());
    Ok(())
}

/// Visits the cells, each with the code of its format if the library gives it.
fn each_cell(
    reader: &mut OpenWorkbook<'_>,
    sheet: &str,
    mut visit: impl FnMut(Position, &Data, Option<&str>) -> Result<(), WorkbookError>,
) -> Result<(), WorkbookError> {
    match reader {
        // One by one, because a range would take memory for everything up to a stray cell in the last row.
        Sheets::Xlsx(reader) => {
            let mut cells = reader.worksheet_cells_reader(sheet).map_err(damaged)?;
            while let Some((cell, style)) = cells.next_cell_with_style_id().map_err(damaged)? {
                let style = cells.styles().get(style);
                let format = style.and_then(|it| it.number_format.as_ref());
                let format_code = format.map(|it| it.format_code.as_str());
                let value: Data = cell.get_value().clone().into();
                visit(position(cell.get_position())?, &value, format_code)?;
            }
        }
        Sheets::Xls(_) | Sheets::Ods(_) => {
            let range = reader.worksheet_range(sheet).map_err(damaged)?;
            let (top, left) = position(range.start().unwrap_or_default())?;
            for (row, column, value) in range.used_cells() {
                visit((top + row, left + column), value, None)?;
            }
        }
        Sheets::Xlsb(_) => return Err(WorkbookError::Damaged),
    }
    Ok(())
}

fn position((row, column): (u32, u32)) -> Result<Position, WorkbookError> {
    let index = |number: u32| usize::try_from(number).map_err(damaged);
    Ok((index(row)?, index(column)?))
}

/// A date stays recognisable as one, so that it is never taken for a count or a code.
fn cell_text(value: &Data) -> String {
    match value {
        Data::Empty | Data::Int(_) | Data::Bool(_) | Data::Error(_) => value.to_string(),
        // Spreadsheets show 15 digits. A formula's result may differ from a whole number after them.
        Data::Float(number) => format!("{number:.14e}")
            .parse()
            .unwrap_or(*number)
            .to_string(),
        Data::String(text) => text.replace("\r\n", "\n").replace('\r', "\n"),
        Data::DateTime(moment) => date_and_time(moment),
        Data::DateTimeIso(text) => text.trim_end_matches("T00:00:00").to_owned(),
        // A time of day in an .ods file: `PT20H10M00S`.
        Data::DurationIso(text) => text.trim_matches(['P', 'T', 'S']).replace(['H', 'M'], ":"),
    }
}

fn date_and_time(moment: &ExcelDateTime) -> String {
    let (year, month, day, hour, minute, second, _) = moment.to_ymd_hms_milli();
    let date = format!("{year:04}-{month:02}-{day:02}");
    let time = format!("{hour:02}:{minute:02}:{second:02}");
    if moment.as_f64() < 1.0 {
        time
    } else if (hour, minute, second) == (0, 0, 0) {
        date
    } else {
        format!("{date}T{time}")
    }
}
