//! Tests that a file with even the smallest difference from the publication is refused.

use caucus::{Cell, ColumnId, GroupId, Worksheet};
use proptest::prelude::*;
use results::{Difference, Format, Publication, check_file, write_checked};
use testkit::Night;

use crate::common::{all_confirmed, mixed_stages};

fn with_cells_moved(night: &Night, move_cell: impl Fn(&mut Cell)) -> Night {
    let mut night = night.clone();
    for report in &mut night.reports {
        let mut cells = report.worksheet.cells().to_vec();
        for (cell, _) in &mut cells {
            move_cell(cell);
        }
        report.worksheet = Worksheet::new(cells, report.worksheet.ties.clone());
    }
    night
}

/// Checks that files of another publication, which are valid by themselves, are refused for this one.
fn assert_refused(expected: &Publication, written: &Publication) {
    for format in Format::ALL {
        let bytes = write_checked(format, written).unwrap();
        let fault = check_file(format, expected, &bytes).unwrap_err();
        assert_eq!(fault.format, format);
        assert!(matches!(fault.what, Difference::Differs { .. }), "{fault}");
    }
}

#[test]
fn two_candidates_columns_that_changed_places_are_refused() {
    let night = Night::small(30);
    let [biden, warren] = ["biden", "warren"].map(|id| GroupId::parse(id).unwrap());
    let swapped = with_cells_moved(&night, |cell| match &mut cell.group {
        Some(group) if *group == biden => *group = warren.clone(),
        Some(group) if *group == warren => *group = biden.clone(),
        Some(_) | None => {}
    });
    assert_refused(&all_confirmed(&night), &all_confirmed(&swapped));
}

#[test]
fn a_set_under_another_set_s_heading_is_refused() {
    let night = Night::small(30);
    let shifted = with_cells_moved(&night, |cell| match cell.column {
        ColumnId::FIRST => cell.column = ColumnId::FINAL,
        ColumnId::FINAL => cell.column = ColumnId::FIRST,
        _ => {}
    });
    assert_refused(&all_confirmed(&night), &all_confirmed(&shifted));
}

#[test]
fn names_that_changed_places_are_refused() {
    let publication = all_confirmed(&Night::small(10));
    for (format, one, two) in [
        (
            Format::Nist,
            "\"CandidateIds\":[\"cand-biden\"]",
            "\"CandidateIds\":[\"cand-warren\"]",
        ),
        (Format::Nist, "Joe Biden", "Elizabeth Warren"),
        (Format::Json, "Joe Biden", "Elizabeth Warren"),
        (Format::CsvWide, "biden first", "warren first"),
        (Format::CsvWide, ",marks,", ",findings,"),
        (
            Format::CsvTidy,
            ",reported,biden,first,",
            ",reported,warren,first,",
        ),
    ] {
        let text = String::from_utf8(write_checked(format, &publication).unwrap()).unwrap();
        assert!(text.contains(one) && text.contains(two), "{format} {one}");
        let swapped = text
            .replace(one, "\u{0}")
            .replace(two, one)
            .replace('\u{0}', two);
        assert!(
            check_file(format, &publication, swapped.as_bytes()).is_err(),
            "{format} {one}"
        );
    }
}

#[test]
fn a_file_without_a_unit_is_refused_and_the_unit_is_named() {
    let publication = all_confirmed(&Night::small(20));
    let unit = publication.units[7].unit.as_str();
    for format in [Format::CsvTidy, Format::CsvWide] {
        let text = String::from_utf8(write_checked(format, &publication).unwrap()).unwrap();
        let unit_marker = format!(",{unit},");
        let text_without_unit: String = text
            .split_inclusive('\n')
            .filter(|line| !line.contains(&unit_marker))
            .collect();
        let fault = check_file(format, &publication, text_without_unit.as_bytes()).unwrap_err();
        assert_eq!(fault.place, format!("unit {unit}"));
        assert!(matches!(fault.what, Difference::Missing { .. }), "{fault}");
    }
    let text = String::from_utf8(write_checked(Format::Json, &publication).unwrap()).unwrap();
    let rows = text.split("{\"unit\":\"");
    let unit_marker = format!("{unit}\"");
    let text_without_unit: Vec<&str> = rows.filter(|row| !row.starts_with(&unit_marker)).collect();
    let text_without_unit = text_without_unit.join("{\"unit\":\"");
    let fault = check_file(Format::Json, &publication, text_without_unit.as_bytes()).unwrap_err();
    assert_eq!(fault.place, format!("unit {unit}"));
    let text = String::from_utf8(write_checked(Format::Nist, &publication).unwrap()).unwrap();
    let text_without_unit = text.replace(&format!("gp-unit-{unit}\""), "gp-unit-gone\"");
    let fault = check_file(Format::Nist, &publication, text_without_unit.as_bytes()).unwrap_err();
    assert_eq!(fault.place, "unit gone");
}

#[test]
fn a_line_that_stands_twice_is_refused() {
    let publication = all_confirmed(&Night::small(8));
    for format in [Format::CsvTidy, Format::CsvWide] {
        let text = String::from_utf8(write_checked(format, &publication).unwrap()).unwrap();
        let last = text.lines().last().unwrap();
        let fault = check_file(format, &publication, format!("{text}{last}\n").as_bytes());
        assert_eq!(fault.unwrap_err().what, Difference::Twice);
    }
}

/// The positions of the digits in a fact. These are all digits, except in NIST files, where rounds, votes
/// allowed, notes and external identifiers have digits too.
fn digit_positions(format: Format, text: &[u8]) -> Vec<usize> {
    let all = (0..text.len()).filter(|position| text[*position].is_ascii_digit());
    match format {
        Format::CsvTidy | Format::CsvWide | Format::Json => all.collect(),
        Format::Nist => {
            let is_in_count = |position: usize| {
                let before = &text[..position];
                let start = before
                    .iter()
                    .rposition(|byte| !(byte.is_ascii_digit() || *byte == b'.'));
                let before = &before[..=start.unwrap_or(0)];
                let fields: [&[u8]; 3] = [
                    b"\"Count\":",
                    b"\"BallotsCast\":",
                    b"\"VotersParticipated\":",
                ];
                fields.iter().any(|field| before.ends_with(field))
            };
            all.filter(|position| is_in_count(*position)).collect()
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(300))]

    #[test]
    fn no_digit_of_a_file_changes_unnoticed(
        number in 0..4_usize, which in any::<proptest::sample::Index>(), by in 1..10_u8,
    ) {
        let publication = mixed_stages(&Night::small(9));
        let format = Format::ALL[number];
        let mut bytes = write_checked(format, &publication).unwrap();
        let position = *which.get(&digit_positions(format, &bytes));
        bytes[position] = b'0' + (bytes[position] - b'0' + by) % 10;
        prop_assert!(check_file(format, &publication, &bytes).is_err());
    }
}
