//! One workbook in three formats. Its sheets are `Notes`, `Precincts`, `Damaged` and `Candidates`; the .xlsx file also
//! has a hidden copy of `Precincts`.

use spreadsheet::{HeaderMatch, Table, TableError, WorkbookError};

const BOOKS: [&[u8]; 3] = [
    include_bytes!("workbooks/party.xlsx"),
    include_bytes!("workbooks/party.xls"),
    include_bytes!("workbooks/party.ods"),
];

pub(super) fn read(
    bytes: &[u8],
    sheet: Option<&str>,
    known_headings: &[&str],
) -> Result<Table, TableError> {
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, bytes).unwrap();
    Table::read_any(file.path(), sheet, |cell| {
        known_headings.contains(&cell).then_some(HeaderMatch::Exact)
    })
}

pub(super) fn refusal(bytes: &[u8], sheet: Option<&str>) -> WorkbookError {
    let error = read(bytes, sheet, &["Precinct"]).unwrap_err();
    let source = std::error::Error::source(&error).unwrap();
    source.downcast_ref::<WorkbookError>().unwrap().clone()
}

pub(super) fn rows(table: &Table) -> Vec<String> {
    let rows = table.rows().map(|row| {
        let cells = (0..table.header().len()).map(|column| row.on_one_line(row.cell(column)));
        format!("{}: {}", row.line(), cells.collect::<Vec<_>>().join(","))
    });
    rows.collect()
}

#[test]
fn read_any_finds_the_sheet_and_keeps_its_row_numbers() {
    for book in BOOKS {
        let table = read(book, None, &["County", "Precinct"]).unwrap();
        assert_eq!(
            rows(&table),
            ["4: ,Alder,Peña Blanca,1204,20:10:00", "5: ,Alder,101,7,"]
        );
        let warning = table.warnings().next().unwrap();
        assert!(
            warning.ends_with("`Precincts`, and not `Notes`, `Damaged`, `Candidates`"),
            "{warning}"
        );
    }
}

#[test]
fn read_any_repeats_merged_names_but_no_numbers_or_headings() {
    // Merged: the headings A1:A2 and B1:B2, the county A3:A5, and the number C3:C4.
    let book = include_bytes!("workbooks/merged.xlsx");
    let table = read(book, None, &["County", "Precinct"]).unwrap();
    assert_eq!(
        rows(&table),
        [
            "2: ,,in May",
            "3: Alder,Mill,40",
            "4: Alder,Library,",
            "6: ,School,9"
        ]
    );
}

#[test]
fn read_any_keeps_dates_and_errors_recognisable() {
    for book in BOOKS {
        let table = read(book, Some("damaged"), &["Precinct"]).unwrap();
        assert_eq!(rows(&table), ["2: 2026-03-02", "3: #N/A"]);
    }
}

#[test]
fn read_any_refuses_equal_sheets_a_missing_one_and_half_a_file() {
    for book in BOOKS {
        let both_names = "`Precincts`, `Damaged`".to_owned();
        assert_eq!(
            refusal(book, None),
            WorkbookError::SeveralSheets(both_names)
        );
        assert!(matches!(
            refusal(book, Some("Polk")),
            WorkbookError::NoSuchSheet(_)
        ));
        assert_eq!(
            refusal(&book[..book.len() / 2], None),
            WorkbookError::Damaged
        );
    }
}

#[test]
fn read_any_judges_no_empty_cell_of_a_wide_row() {
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, format!("a{0}b\nc{0}d\n", ",".repeat(16_000))).unwrap();
    let matcher_calls = std::cell::Cell::new(0);
    let matcher = |_: &str| {
        matcher_calls.set(matcher_calls.get() + 1);
        None
    };
    Table::read_any(file.path(), None, matcher).unwrap();
    assert!(matcher_calls.get() < 100, "{matcher_calls:?}");
}
