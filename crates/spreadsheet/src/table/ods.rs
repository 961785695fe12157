//! Measures an .ods file before the library opens it, and finds the metadata that the library does not report. A row, a
//! cell or a space of such a file says how often it is repeated.

use quick_xml::events::{BytesStart, Event};

use super::limits::{Archive, Budget, MAX_COLUMNS, MAX_ROWS, MAX_SHEETS, check_limit};
use super::metadata::{Position, SheetMetadata, is_zero_padding_format};
use super::xml::{attribute, each_event};
use crate::error::{ExceededLimit, WorkbookError, damaged};

const TABLE_TAG: &str = "table:table";
const ROW_TAG: &str = "table:table-row";
const COLUMNS_REPEATED: &str = "table:number-columns-repeated";

/// The part of a sheet that has been read. Empty rows and cells after the last value take no memory.
#[derive(Default)]
struct SheetScan {
    /// The library skips a table without a name.
    has_name: bool,
    rows: usize,
    row_repeats: usize,
    row_has_value: bool,
    columns: usize,
    /// The columns whose style and visibility have been stated.
    described_columns: usize,
    /// The last column with a value in any row.
    width: usize,
    /// The cells that the budget already has.
    counted_cells: usize,
    /// How often the current cell's value is stored.
    cell_copies: usize,
    /// The current cell and its value, if that is a number.
    current_number: Option<(Position, String)>,
    metadata: SheetMetadata,
}

/// The metadata of all sheets, in their order.
pub(super) fn scan(
    archive: &mut Archive<'_>,
    content_index: usize,
) -> Result<Vec<SheetMetadata>, WorkbookError> {
    let mut budget = Budget::default();
    let mut sheet = SheetScan::default();
    let mut sheets = Vec::new();
    let mut open_tags = Vec::new();
    each_event(archive, content_index, |event| {
        if let Event::Start(tag) = event {
            // A table in a table, or a row in a row, would restart the count of the outer one.
            if let Some(name) = table_or_row(tag.name().into_inner()) {
                if open_tags.contains(&name) {
                    return Err(WorkbookError::Damaged);
                }
                open_tags.push(name);
            }
            sheet.enter(tag, &mut budget)?;
        } else if let Event::End(tag) = event
            && let Some(name) = table_or_row(tag.name().into_inner())
        {
            open_tags.pop();
            if name == TABLE_TAG && sheet.has_name {
                sheets.push(std::mem::take(&mut sheet).metadata);
                check_limit(sheets.len(), MAX_SHEETS, ExceededLimit::Sheets)?;
            }
        } else if let Event::Text(text) = event {
            sheet.collect_format(text);
        }
        Ok(budget.spend_bytes(event.len().saturating_mul(sheet.cell_copies))?)
    })?;
    Ok(sheets)
}

fn table_or_row(name: &str) -> Option<&'static str> {
    [TABLE_TAG, ROW_TAG].into_iter().find(|it| *it == name)
}

impl SheetScan {
    fn enter(&mut self, tag: &BytesStart<'_>, budget: &mut Budget) -> Result<(), WorkbookError> {
        match tag.name().into_inner() {
            TABLE_TAG => {
                let name = tag.try_get_attribute("table:name").map_err(damaged)?;
                *self = Self {
                    has_name: name.is_some(),
                    ..Self::default()
                };
            }
            "table:table-column" => {
                let first = self.described_columns;
                self.described_columns = first.saturating_add(repeat_count(tag, COLUMNS_REPEATED)?);
                if is_hidden(tag)? {
                    let last = self.described_columns.saturating_sub(1);
                    self.metadata.hidden_columns.push((first, last));
                }
            }
            ROW_TAG => {
                let first = self.rows;
                self.row_repeats = repeat_count(tag, "table:number-rows-repeated")?;
                self.rows = first.saturating_add(self.row_repeats);
                self.columns = 0;
                self.cell_copies = 0;
                self.row_has_value = false;
                if is_hidden(tag)? {
                    let last = self.rows.saturating_sub(1);
                    self.metadata.hidden_rows.push((first, last));
                }
            }
            "table:table-cell" | "table:covered-table-cell" => self.enter_cell(tag, budget)?,
            "text:s" => {
                let spaces = repeat_count(tag, "text:c")?;
                budget.spend_bytes(spaces.saturating_mul(self.cell_copies))?;
            }
            _ => {}
        }
        Ok(())
    }

    fn enter_cell(
        &mut self,
        tag: &BytesStart<'_>,
        budget: &mut Budget,
    ) -> Result<(), WorkbookError> {
        let position = (self.rows.saturating_sub(self.row_repeats), self.columns);
        let repeat_count = repeat_count(tag, COLUMNS_REPEATED)?;
        self.columns = self.columns.saturating_add(repeat_count);
        self.cell_copies = 0;
        self.current_number = None;
        if !has_value(tag) {
            return Ok(());
        }
        // The library would drop what is beyond these two without an error.
        check_limit(self.rows, MAX_ROWS, ExceededLimit::Rows)?;
        check_limit(self.columns, MAX_COLUMNS, ExceededLimit::Columns)?;
        if !std::mem::replace(&mut self.row_has_value, true) {
            budget.spend_rows(self.row_repeats)?;
        }
        self.cell_copies = repeat_count.saturating_mul(self.row_repeats);
        self.width = self.width.max(self.columns);
        let counted_cells = self.rows.saturating_mul(self.width);
        budget.spend_cells(counted_cells.saturating_sub(self.counted_cells))?;
        self.counted_cells = counted_cells;
        if !attribute(tag, "table:formula")?.is_empty() {
            self.metadata.formulas.push(position);
        }
        let value = attribute(tag, "office:value")?;
        self.current_number = (!value.is_empty()).then(|| (position, value.into_owned()));
        Ok(())
    }

    /// A cell has the text that it shows. With a zero for each digit, that is the code of its format.
    fn collect_format(&mut self, text: &str) {
        if let Some((position, value)) = &self.current_number
            && value != text
        {
            let code = text.replace(|character: char| character.is_ascii_digit(), "0");
            if is_zero_padding_format(&code) {
                self.metadata.padding_formats.insert(*position, code);
            }
        }
    }
}

/// At least 1, because the library also stores a row that is repeated 0 times.
fn repeat_count(tag: &BytesStart<'_>, name: &str) -> Result<usize, WorkbookError> {
    let value = attribute(tag, name)?;
    if value.is_empty() {
        return Ok(1);
    }
    Ok(value.parse::<usize>().map_err(damaged)?.max(1))
}

fn is_hidden(tag: &BytesStart<'_>) -> Result<bool, WorkbookError> {
    let value = attribute(tag, "table:visibility")?;
    Ok(value == "collapse" || value == "filter")
}

fn has_value(cell: &BytesStart<'_>) -> bool {
    cell.attributes().flatten().any(|attribute| {
        let name: &str = attribute.key.as_ref();
        name.contains("value") || name == "table:formula"
    })
}
