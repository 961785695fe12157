//! Small files that would take gigabytes are refused with the limit that they are above.

use spreadsheet::{ExceededLimit, HeaderMatch, Table, TableError, WorkbookError};

use super::builders::{archive, ods, record, sheet, text_record, xls, xlsx};
use super::workbooks::{read, refusal};

const ROWS: ExceededLimit = ExceededLimit::Rows(1_048_576);
const COLUMNS: ExceededLimit = ExceededLimit::Columns(16_384);
const CELLS: ExceededLimit = ExceededLimit::Cells(5_000_000);
const BYTES: ExceededLimit = ExceededLimit::Mebibytes(128);

#[track_caller]
fn assert_too_large(book: &[u8], limit: ExceededLimit) {
    assert_eq!(refusal(book, None), WorkbookError::TooLarge(limit));
}

#[test]
fn read_any_refuses_a_text_with_too_many_rows_or_columns() {
    for (text, limit) in [
        (format!("Precinct\n{}", "a\n".repeat(1 << 20)), ROWS),
        (format!("Precinct{}", ";x".repeat(20_000)), COLUMNS),
        ("a,b\n".repeat(40) + &",".repeat(20_000), COLUMNS),
        ("a,b\n".repeat(40) + &"\"\n\",".repeat(20_000), COLUMNS),
    ] {
        let error = read(text.as_bytes(), None, &["Precinct"]).unwrap_err();
        assert!(
            matches!(error, TableError::TooLarge { source, .. } if source == limit),
            "{error}"
        );
    }
}

#[test]
fn read_any_refuses_an_xls_file_with_far_cells_or_copied_strings() {
    let distant_cells = [text_record(0, 0, "Precinct"), text_record(65_535, 255, "x")];
    assert_too_large(&xls(&[], &distant_cells.concat()), CELLS);
    let text = format!("\0{}", "x".repeat(8_000));
    let strings = record(0x00FC, &[1, 0, 1, 0, 8_000], text.as_bytes());
    let copies = (0..20_000).flat_map(|row| record(0x00FD, &[row, 0, 0, 0, 0], &[]));
    assert_too_large(&xls(&strings, &copies.collect::<Vec<u8>>()), BYTES);
}

#[test]
fn read_any_refuses_an_ods_file_with_too_many_repeats() {
    let repeated = |rows: u32, columns: u32, text: &str| {
        ods(&format!(
            "<table:table-row table:number-rows-repeated='{rows}'>\
             <table:table-cell table:number-columns-repeated='{columns}' office:value-type='string'>{text}\
             </table:table-cell></table:table-row>"
        ))
    };
    assert_too_large(&repeated(60_000, 100, "x"), CELLS);
    assert_too_large(&repeated(2_000_000, 1, "x"), ROWS);
    assert_too_large(&repeated(1, 20_000, "x"), COLUMNS);
    assert_too_large(&repeated(1000, 100, &"x".repeat(2000)), BYTES);
    assert_too_large(&repeated(1000, 100, "<text:s text:c='2000'/>"), BYTES);
}

#[test]
fn read_any_refuses_an_xlsx_file_that_unpacks_to_too_much() {
    let spaces = " ".repeat(129 << 20);
    assert_too_large(
        &archive(&[("xl/sharedStrings.xml", spaces.as_str())]),
        BYTES,
    );
    let distant_row = |row: u32| format!("<row><c r='XFD{row}'><v>1</v></c></row>");
    let rows: String = (1..400).map(distant_row).collect();
    let wide = format!("<sheetData>{rows}</sheetData>");
    assert_too_large(&xlsx(&[("List", wide)]), CELLS);
    let sheets = vec![("List", String::new()); 2_001];
    assert_too_large(&xlsx(&sheets), ExceededLimit::Sheets(2_000));
}

#[test]
fn read_any_ignores_the_range_that_a_sheet_declares() {
    let list = format!(
        "<dimension ref='A1:XFD1048576'/>{}",
        sheet("Precinct\nMill")
    );
    let table = read(&xlsx(&[("List", list)]), None, &["Precinct"]).unwrap();
    assert_eq!((table.header().len(), table.rows().count()), (1, 1));
}

#[test]
fn read_any_judges_no_more_cells_in_a_longer_table() {
    let matcher_calls = |rows: usize| {
        let file = tempfile::NamedTempFile::new().unwrap();
        let text = format!("County,Precinct\n{}", "Alder,Mill\n".repeat(rows));
        std::fs::write(&file, text).unwrap();
        let matcher_calls = std::cell::Cell::new(0);
        let matcher = |cell: &str| {
            matcher_calls.set(matcher_calls.get() + 1);
            (cell == "Precinct").then_some(HeaderMatch::Exact)
        };
        Table::read_any(file.path(), None, matcher).unwrap();
        matcher_calls.get()
    };
    assert_eq!(matcher_calls(100), matcher_calls(1_000));
}
