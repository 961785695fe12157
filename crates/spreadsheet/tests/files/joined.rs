//! A workbook with a sheet for each county.

use spreadsheet::WorkbookError;

use super::builders::{sheet, xlsx};
use super::workbooks::{read, refusal, rows};

const COLUMN_NAMES: [&str; 4] = ["County", "Precinct", "Precincts", "Voters"];

#[test]
fn read_any_joins_all_sheets_with_the_same_column_names() {
    let book = xlsx(&[
        ("Summary", sheet("County,Precincts,Voters\nAlder,2,30")),
        ("Alder", sheet("Precinct,Voters\nMill,10\nHall,20")),
        ("Birch", sheet("Birch County\nVoters,Precinct\n40,Mill")),
    ]);
    let table = read(&book, Some("All"), &COLUMN_NAMES).unwrap();
    assert_eq!(table.header(), ["Precinct", "Voters", "Sheet"]);
    assert_eq!(
        rows(&table),
        [
            "2002: Mill,10,Alder",
            "2003: Hall,20,Alder",
            "3003: Mill,40,Birch"
        ]
    );
    let without_file = |warning: String| warning.split_once("`: ").unwrap().1.to_owned();
    assert_eq!(
        table.warnings().map(without_file).collect::<Vec<_>>(),
        [
            "joined `Alder`, `Birch` and added the column `Sheet`; a line such as 3003 is row 3 of sheet 3, `Birch`",
            "left out for other column names: `Summary`",
            "skipped the rows above the column names in `Birch`",
        ]
    );
    assert!(matches!(
        refusal(&book, None),
        WorkbookError::SeveralSheets(_)
    ));
}

#[test]
fn read_any_prefers_a_sheet_that_is_called_all() {
    let book = xlsx(&[
        ("Alder", sheet("Precinct\nMill")),
        ("ALL", sheet("Precinct\nHall")),
    ]);
    let table = read(&book, Some("all"), &COLUMN_NAMES).unwrap();
    assert_eq!(rows(&table), ["2: Hall"]);
}

#[test]
fn read_any_joins_no_sheets_without_a_header() {
    let book = xlsx(&[("Alder", sheet("Mill,10")), ("Birch", sheet("Hall,20"))]);
    assert_eq!(refusal(&book, Some("all")), WorkbookError::NoColumnNames);
}
