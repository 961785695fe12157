//! Reads the sheets of a workbook (`.xlsx`, `.xls`, `.ods`) as rows of text. The content decides the format, not the
//! file's name. A formula gives the value that was saved with it; nothing is calculated.

use std::collections::BTreeMap;
use std::io::Cursor;

use calamine::{Data, Dimensions, ExcelDateTime, Reader as _, SheetType, SheetVisible, Sheets};

use super::record::{Record, cell};
use super::unpacked_size::{self, Budget};
use crate::error::WorkbookError;

/// A visible sheet that has values.
pub(super) struct Sheet {
    pub(super) name: String,
    /// Its rows with a value, all of one length.
    pub(super) records: Vec<Record>,
}

type Workbook<'a> = Sheets<Cursor<&'a [u8]>>;

/// The sheets in their order.
pub(super) fn sheets(bytes: &[u8]) -> Result<Vec<Sheet>, WorkbookError> {
    unpacked_size::check(bytes)?;
    // The library indexes by offsets from the file, so a damaged one can make it panic.
    std::panic::catch_unwind(|| read(bytes)).unwrap_or(Err(WorkbookError::Damaged))
}

fn read(bytes: &[u8]) -> Result<Vec<Sheet>, WorkbookError> {
    let mut workbook =
        calamine::open_workbook_auto_from_rs(Cursor::new(bytes)).map_err(WorkbookError::damaged)?;
    let mut listed = workbook.sheets_metadata().to_vec();
    listed.retain(|sheet| {
        sheet.visible == SheetVisible::Visible && sheet.typ == SheetType::WorkSheet
    });
    let mut budget = Budget::default();
    let mut sheets = Vec::new();
    for calamine::Sheet { name, .. } in listed {
        let records = records(&mut workbook, &name, &mut budget)?;
        if !records.is_empty() {
            sheets.push(Sheet { name, records });
        }
    }
    Ok(sheets)
}

fn records(
    workbook: &mut Workbook<'_>,
    sheet: &str,
    budget: &mut Budget,
) -> Result<Vec<Record>, WorkbookError> {
    let mut rows: BTreeMap<u32, Vec<String>> = BTreeMap::new();
    each_cell(workbook, sheet, |(row, column), value| {
        let text = text(value);
        budget.spend(0, text.len())?;
        let text = cell(&text);
        if !text.is_empty() {
            let column = usize::try_from(column).map_err(WorkbookError::damaged)?;
            let cells = rows.entry(row).or_default();
            widen(cells, column.saturating_add(1), budget)?;
            *cells.get_mut(column).ok_or(WorkbookError::Damaged)? = text;
        }
        Ok(())
    })?;
    let width = rows.values().map(Vec::len).max().unwrap_or(0);
    let record = |(row, mut cells): (u32, Vec<String>)| {
        widen(&mut cells, width, budget)?;
        let line = u64::from(row).saturating_add(1);
        Ok((row, Record::new(line, cells)))
    };
    let records = rows.into_iter().map(record);
    let mut records = records.collect::<Result<_, WorkbookError>>()?;
    for range in merged_ranges(workbook, sheet)? {
        extend_down(&mut records, range, budget)?;
    }
    Ok(records.into_values().collect())
}

/// The library does not list those of an .ods file.
fn merged_ranges(
    workbook: &mut Workbook<'_>,
    sheet: &str,
) -> Result<Vec<Dimensions>, WorkbookError> {
    match workbook {
        Sheets::Xlsx(workbook) => workbook
            .merge_cells_by_sheet_name(sheet)
            .map_err(WorkbookError::damaged),
        Sheets::Xls(workbook) => workbook
            .merge_cells_by_sheet_name(sheet)
            .map_err(WorkbookError::damaged),
        Sheets::Ods(_) | Sheets::Xlsb(_) => Ok(Vec::new()),
    }
}

/// Gives the name in a merged cell to all rows beside it. A number stays in the first, so that it is counted once.
fn extend_down(
    records: &mut BTreeMap<u32, Record>,
    range: Dimensions,
    budget: &mut Budget,
) -> Result<(), WorkbookError> {
    let ((top, column), (bottom, _)) = (range.start, range.end);
    let column = usize::try_from(column).map_err(WorkbookError::damaged)?;
    let text = records.get(&top).and_then(|row| row.cells.get(column));
    let Some(name) = text
        .filter(|text| text.contains(char::is_alphabetic))
        .cloned()
    else {
        return Ok(());
    };
    for (_, record) in records.range_mut(top..=bottom.max(top)).skip(1) {
        budget.spend(1, name.len())?;
        record.merged.push((column, name.clone()));
    }
    Ok(())
}

fn widen(cells: &mut Vec<String>, width: usize, budget: &mut Budget) -> Result<(), WorkbookError> {
    budget.spend(width.saturating_sub(cells.len()), 0)?;
    cells.resize(width.max(cells.len()), String::new());
    Ok(())
}

/// Visits the cells with their row and column, from 0.
fn each_cell(
    workbook: &mut Workbook<'_>,
    sheet: &str,
    mut visit: impl FnMut((u32, u32), &Data) -> Result<(), WorkbookError>,
) -> Result<(), WorkbookError> {
    match workbook {
        // One by one, because a range would take memory for everything up to a stray cell in the last row.
        Sheets::Xlsx(workbook) => {
            let mut cells = workbook
                .worksheet_cells_reader(sheet)
                .map_err(WorkbookError::damaged)?;
            while let Some(cell) = cells.next_cell().map_err(WorkbookError::damaged)? {
                visit(cell.get_position(), &cell.get_value().clone().into())?;
            }
        }
        Sheets::Xls(_) | Sheets::Ods(_) => {
            let range = workbook
                .worksheet_range(sheet)
                .map_err(WorkbookError::damaged)?;
            let (top, left) = range.start().unwrap_or_default();
            for (row, values) in (top..).zip(range.rows()) {
                for (column, value) in (left..).zip(values) {
                    visit((row, column), value)?;
                }
            }
        }
        Sheets::Xlsb(_) => return Err(WorkbookError::Damaged),
    }
    Ok(())
}

/// A date stays recognisable as one, so that it is never taken for a count or a code.
fn text(value: &Data) -> String {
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
