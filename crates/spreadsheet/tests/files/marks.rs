//! Warnings about what a spreadsheet shows differently from how it is read.

use super::builders::{ods, record, sheet, text_cell, text_record, xls, xlsx};
use super::workbooks::read;

/// What the three formats say of one sheet, whose second row and second column are hidden.
const EXPECTED: [&str; 4] = [
    "row 2: hidden, but read",
    "column B: hidden, but read",
    "cell B2: formulas were saved with 0 or without a value, and are read so",
    "cell A2: `1.10` is read as `1.1`, without its format",
];

/// The warnings without file, sheet and remedy.
fn warnings(book: &[u8]) -> Vec<String> {
    let table = read(book, None, &["Precinct", "Voters", "Ends"]).unwrap();
    let shorten = |warning: String| {
        let (_, warning) = warning.split_once("sheet `List`, ").unwrap();
        warning.split_once(';').unwrap().0.to_owned()
    };
    table.warnings().map(shorten).collect()
}

/// An .xlsx file with the XML of its columns, their names, and the XML of its rows.
fn xlsx_list(columns: &str, names: &str, rows: &str) -> Vec<u8> {
    let sheet = sheet(names).replace("</row>", &format!("</row>{rows}"));
    xlsx(&[("List", format!("<cols>{columns}</cols>{sheet}"))])
}

#[test]
fn warnings_name_the_marks_of_an_xlsx_file() {
    let book = xlsx_list(
        "<col min='2' max='9' hidden='1'/>",
        "Precinct,Voters",
        "<row hidden='1'><c s='2'><v>1.1</v></c><c><f>C2*2</f><v>0</v></c></row><row hidden='1'/>",
    );
    assert_eq!(warnings(&book), EXPECTED);
    let rows = "<row><c s='1'><v>108</v></c><c><f>C2</f><v/></c></row><row><c s='1'><v>109</v></c></row>\
                <row><c s='3'><v>0.125</v></c></row>";
    assert_eq!(
        warnings(&xlsx_list("", "Precinct,Voters", rows)),
        [
            EXPECTED[2],
            "cell A2 and 1 more: `0108` is read as `108`, without its format",
            "cell A4: the value is read as the time `03:00:00`",
        ]
    );
}

#[test]
fn warnings_name_the_marks_of_an_ods_file() {
    let book = ods(
        "<table:table-column/><table:table-column table:visibility='collapse'/><table:table-row>\
         <table:table-cell office:string-value='Precinct'/><table:table-cell office:string-value='Voters'/>\
         </table:table-row><table:table-row table:visibility='filter'>\
         <table:table-cell office:value='1.1'><text:p>1.10</text:p></table:table-cell>\
         <table:table-cell table:formula='of:=[.C2]' office:value='0'/></table:table-row>",
    );
    assert_eq!(warnings(&book), EXPECTED);
}

#[test]
fn warnings_name_the_marks_of_an_xls_file() {
    let styles = [record(0x00E0, &[0, 0], &[]), record(0x00E0, &[0, 2], &[])];
    let cells = [
        record(0x007D, &[1, 1, 0, 0, 1], &[]),
        record(0x0208, &[1, 0, 2, 0, 0, 0, 0x20, 0], &[]),
        text_record(0, 0, "Precinct"),
        text_record(0, 1, "Voters"),
        record(0x0203, &[1, 0, 1], &1.1_f64.to_le_bytes()),
        // The formula `=7`, with the value 0.
        record(0x0006, &[1, 1, 0, 0, 0, 0, 0, 0, 0, 0, 3], b"\x1e\x07\0"),
    ];
    assert_eq!(warnings(&xls(&styles.concat(), &cells.concat())), EXPECTED);
}

#[test]
fn warnings_spare_true_zeros_times_and_prices() {
    let rows = format!(
        "<row>{}<c><f>1-1</f><v>0</v></c><c s='3'><v>0.75</v></c><c s='2'><v>12.5</v></c></row>\
         <row>{}<c s='2'><f>1+1</f><v>2</v></c></row>",
        text_cell("Mill"),
        text_cell("Hall")
    );
    let book = xlsx_list("", "Precinct,Voters,Ends,Rent", &rows);
    assert_eq!(warnings(&book), [""; 0]);
}
