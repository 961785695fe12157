//! The same release, saved by spreadsheets, editors and scripts. The cells are always the same, and
//! errors name the line that an editor shows.

use std::collections::BTreeMap;
use std::fs;

use caucus::UnitId;
use spreadsheet::past_results::{PublishedUnit, RosterFiles, Snapshot};

use super::{SNAPSHOT_2, edited_folder, rules};

type Units = BTreeMap<UnitId, PublishedUnit>;

/// Reads a snapshot that was saved in this form. Returns its units and the skipped lines.
fn save_and_read(name: &str, bytes: &[u8]) -> (Units, Option<String>) {
    let dir = edited_folder("counties.csv", "Adair", "Adair");
    let file = dir.path().join("snapshots").join(name);
    fs::write(&file, bytes).unwrap();
    let roster_files = RosterFiles::read(dir.path(), &rules()).unwrap();
    let snapshot = Snapshot::read(&file, &roster_files, &rules());
    let describe = |error| format!("{error}\n{}", String::from_utf8_lossy(bytes));
    let snapshot = snapshot.map_err(describe).unwrap();
    let skipped = snapshot.skipped_lines.map(|warning| {
        let (_, rest) = warning.split_once("`: skipped ").unwrap();
        rest.split_once(", which").unwrap().0.to_owned()
    });
    (snapshot.units, skipped)
}

fn utf16(text: &str) -> Vec<u8> {
    let units = "\u{feff}".encode_utf16().chain(text.encode_utf16());
    units.flat_map(u16::to_le_bytes).collect()
}

fn each_line(text: &str, change: impl Fn(&str) -> String) -> String {
    text.lines().map(|line| change(line) + "\n").collect()
}

#[test]
fn every_program_s_table_has_the_same_cells() {
    let (expected, skipped) = save_and_read("02_second.csv", SNAPSHOT_2.as_bytes());
    assert_eq!((expected.len(), skipped), (5, None));
    let (header, rows) = SNAPSHOT_2.split_once('\n').unwrap();
    let tabs = SNAPSHOT_2.replace(',', "\t");
    for text in [
        SNAPSHOT_2.replace('\n', "\r\n"),
        SNAPSHOT_2.replace('\n', "\r"),
        format!("\u{feff}{SNAPSHOT_2}"),
        format!("{}\n{rows}", header.to_uppercase()),
        format!("{}\n{rows}", header.replace('_', " ")),
        format!("{}\n{rows}", header.replace(',', " ,")),
        SNAPSHOT_2.replace(',', " , "),
        SNAPSHOT_2.replace(',', ";"),
        SNAPSHOT_2.replace(',', ";").replace('.', ","),
        tabs.clone(),
        each_line(SNAPSHOT_2, |line| {
            format!("\"{}\"", line.replace(',', "\",\""))
        }),
        each_line(SNAPSHOT_2, |line| format!("{line},,")),
        each_line(SNAPSHOT_2, |line| format!("{line}\n   ")),
        format!("\n\n{SNAPSHOT_2},,,,,,\n,,,,,,\n"),
        format!("sep=,\n{SNAPSHOT_2}"),
        SNAPSHOT_2
            .replace(",20,22,", ",20.0,22.00,")
            .replace("\n7,", "\n7.0,"),
        SNAPSHOT_2.replace("\n8,", "\n=\"8\","),
    ] {
        assert_eq!(
            save_and_read("02_second.CSV", text.as_bytes()),
            (expected.clone(), None)
        );
    }
    let unicode_text = utf16(&tabs.replace('\n', "\r\n"));
    assert_eq!(save_and_read("02.csv", &unicode_text), (expected, None));
}

#[test]
fn a_title_above_the_header_is_skipped_and_said() {
    let (expected, _) = save_and_read("02_second.csv", SNAPSHOT_2.as_bytes());
    for (title, lines) in [
        ("Results,,,,,,\n,,,,,,\n", "line 1"),
        (
            "Caucus results\nas of 4 February, 17:00\n\n",
            "lines 1 to 2",
        ),
        ("Unit,,,,Figures,,\n", "line 1"),
    ] {
        let text = format!("{title}{SNAPSHOT_2}");
        let read = save_and_read("02_second.csv", text.as_bytes());
        assert_eq!(
            read,
            (expected.clone(), Some(lines.to_owned())),
            "{title:?}"
        );
    }
}

/// 1,060 people in one row: with a quoted comma, with a narrow space, or with a point where decimals
/// have a comma.
#[test]
fn thousands_are_read_where_only_one_number_can_be_meant() {
    let plain = SNAPSHOT_2.replace("Sanders,30,30", "Sanders,1060,1060");
    let (expected, _) = save_and_read("02_second.csv", plain.as_bytes());
    let quoted = plain.replace("1060", "\"1,060\"");
    let spaced = plain.replace("1060", "1\u{202f}060");
    let german = plain.replace('.', "#").replace("1060", "1.060");
    let german = german.replace(',', ";").replace('#', ",");
    for text in [quoted, spaced, german] {
        let (read, _) = save_and_read("02_second.csv", text.as_bytes());
        assert_eq!(read, expected, "{text}");
    }
}

/// macOS stores an accent as a separate character. The names still count as equal.
#[test]
fn names_of_places_have_one_spelling() {
    let dir = edited_folder("counties.csv", "Adair", "Adai\u{301}r");
    let precincts = dir.path().join("precincts.csv");
    let text = fs::read_to_string(&precincts).unwrap();
    fs::write(&precincts, text.replace("Adair", "Adaír")).unwrap();
    let roster_files = RosterFiles::read(dir.path(), &rules()).unwrap();
    let county = roster_files.roster.sections().next().unwrap();
    assert_eq!(county.name, "Adaír");
    let file = dir.path().join("snapshots/02_second.csv");
    fs::write(&file, SNAPSHOT_2.replace("Adair", "Adai\u{301}r")).unwrap();
    let snapshot = Snapshot::read(&file, &roster_files, &rules()).unwrap();
    assert_eq!(snapshot.units.len(), 5);
}

#[test]
fn a_wrong_cell_is_named_at_the_line_that_an_editor_shows() {
    for before in ["", "\n\n", "Title\n\n"] {
        for line_end in ["\n", "\r\n", "\r"] {
            let text = SNAPSHOT_2.replace("Sanders,30", "Sanders,3O");
            let text = text.replace("\n8,Adair,2SE,Biden", "\n\n8,Adair,2SE,Biden");
            let text = format!("{before}{text}").replace('\n', line_end);
            let dir = edited_folder("counties.csv", "Adair", "Adair");
            let file = dir.path().join("snapshots/02_second.csv");
            fs::write(&file, &text).unwrap();
            let roster_files = RosterFiles::read(dir.path(), &rules()).unwrap();
            let message = Snapshot::read(&file, &roster_files, &rules())
                .unwrap_err()
                .to_string();
            let line = 6 + before.matches('\n').count();
            let expected = format!("line {line}, field `first_alignment`: `3O` is not a count");
            assert!(message.contains(&expected), "{text:?}: {message}");
        }
    }
}

#[test]
fn read_refuses_a_damaged_workbook() {
    let dir = edited_folder("counties.csv", "Adair", "Adair");
    let file = dir.path().join("snapshots/02_second.csv");
    fs::write(&file, b"PK\x03\x04\x14\0\x06\0").unwrap();
    let roster_files = RosterFiles::read(dir.path(), &rules()).unwrap();
    let error = Snapshot::read(&file, &roster_files, &rules()).unwrap_err();
    let why = std::error::Error::source(&error).unwrap().to_string();
    assert!(why.contains("CSV UTF-8"), "{why}");
}
