//! Reads a small release that the test creates. If one thing in it is wrong, the error names the
//! file, line and field.
#![expect(
    clippy::unwrap_used,
    reason = "a test fails by panicking, in its helpers too"
)]

mod audit;
mod counts;
mod spreadsheets;
mod votes;

use std::fs;
use std::path::Path;

use caucus::{Alignments, ElectionRules, UnitId};
use spreadsheet::past_results::{InferredSheets, RosterFiles, Series, Snapshot, snapshot_files};
use spreadsheet::{FieldError, TableError};
use tempfile::TempDir;

const RULES: &str = "\
precinct-tally/rules/v1
title A small contest
viability 1 whole-room
viability 2 1/4
viability 3 1/6
viability 4 15/100
rounding up
half up
satellite 1 4
satellite 21 5
pool CD1 6 1 Satellites
group biden Joe Biden
group sanders Bernie Sanders
";

const COUNTIES: &str = "\
county,county_fips,congressional_district,county_convention_delegates,state_delegates
Adair,19001,1,51,4
";

const PRECINCTS: &str = "\
precinct_id,county,county_fips,congressional_district,kind,code,name,delegates,published_batch_utc
7,Adair,19001,1,precinct,1 NW,\"Adair, 1 NW\",4,2020-02-04T03:21:29
8,Adair,19001,1,precinct,2SE,Two,5,2020-02-04T18:52:35
11,CD1 Satellite,,1,satellite_in_state,Hall,Hall,,2020-02-04T18:52:35
12,CD1 Satellite,,1,satellite_in_state,Home,Home,,2020-02-04T18:52:35
13,CD1 Satellite,,1,satellite_in_state,Mill,Mill,,2020-02-04T18:52:35
";

const SNAPSHOT_1: &str = "\
precinct_id,county,code,candidate,first_alignment,final_alignment,sde
7,Adair,1 NW,Biden,20,22,0.1569
7,Adair,1 NW,Sanders,20,18,0.1569
";

/// The three sites have 20, 24 and 36 people, so the pool's worth of 6 is divided by 80. Only 34 of
/// the mill's 36 people aligned.
const SNAPSHOT_2: &str = "\
precinct_id,county,code,candidate,first_alignment,final_alignment,sde
7,Adair,1 NW,Biden,20,22,0.1569
7,Adair,1 NW,Sanders,20,18,0.1569
8,Adair,2SE,Biden,0,0,0
8,Adair,2SE,Sanders,30,30,0.3922
11,CD1 Satellite,Hall,Biden,10,10,0.75
11,CD1 Satellite,Hall,Sanders,10,10,0.75
12,CD1 Satellite,Home,Biden,24,24,1.8
12,CD1 Satellite,Home,Sanders,0,0,0
13,CD1 Satellite,Mill,Biden,34,34,2.7
13,CD1 Satellite,Mill,Sanders,0,0,0
";

fn rules() -> ElectionRules {
    ElectionRules::parse(RULES).unwrap()
}

fn unit(text: &str) -> UnitId {
    UnitId::parse(text).unwrap()
}

/// Creates the folder of the release, with one replacement in `file`.
fn edited_folder(file: &str, from: &str, to: &str) -> TempDir {
    let dir = tempfile::tempdir().unwrap();
    fs::create_dir(dir.path().join("snapshots")).unwrap();
    for (name, text) in [
        ("counties.csv", COUNTIES),
        ("precincts.csv", PRECINCTS),
        ("snapshots/01_first.csv", SNAPSHOT_1),
        ("snapshots/02_second.csv", SNAPSHOT_2),
    ] {
        let text = if name == file {
            assert!(text.contains(from), "{from:?} is not in {name}");
            text.replacen(from, to, 1)
        } else {
            text.to_owned()
        };
        fs::write(dir.path().join(name), text).unwrap();
    }
    dir
}

fn read(dir: &Path) -> Result<(RosterFiles, Series), TableError> {
    let rules = rules();
    let roster_files = RosterFiles::read(dir, &rules)?;
    let series = Series::read(dir, &roster_files, &rules)?;
    Ok((roster_files, series))
}

/// The error for a changed file, without the file's name, and what is wrong. Every error text ends
/// with advice.
fn error_after_edit(file: &str, from: &str, to: &str) -> (String, FieldError) {
    let dir = edited_folder(file, from, to);
    let error = read(dir.path()).unwrap_err();
    let text = error.to_string();
    let field_fault = field_error_of(error);
    assert!(text.ends_with(field_fault.advice()), "{text}");
    let name = format!("`{}`, ", dir.path().join(file).display());
    let after = text.strip_prefix(&name);
    (after.unwrap_or(&text).to_owned(), field_fault)
}

fn field_error_of(error: TableError) -> FieldError {
    let field = match error {
        TableError::Field { field_fault, .. } => Some(field_fault),
        TableError::Unreadable { .. }
        | TableError::NotText { .. }
        | TableError::NoSnapshot { .. }
        | TableError::TooLarge { .. }
        | TableError::Workbook { .. }
        | TableError::OfficeNotChosen { .. }
        | TableError::InvalidElection { .. } => None,
    };
    field.unwrap()
}

#[test]
fn all_snapshots_are_read_in_order_with_what_each_adds() {
    let dir = edited_folder("counties.csv", "Adair", "Adair");
    let (roster_files, series) = read(dir.path()).unwrap();
    assert_eq!(roster_files.roster.unit_count(), 5);
    let added: Vec<(&str, usize)> = series
        .steps
        .iter()
        .map(|step| (step.snapshot.name.as_str(), step.added_units.len()))
        .collect();
    assert_eq!(added, [("01_first", 1), ("02_second", 4)]);
    assert_eq!(series.changed_units().count(), 0);
    assert_eq!(
        snapshot_files(&dir.path().join("snapshots")).unwrap().len(),
        2
    );
}

#[test]
fn a_cell_that_changes_between_two_releases_is_named_with_both_figures() {
    let dir = edited_folder("snapshots/02_second.csv", "Biden,20,22", "Biden,20,23");
    let (_, series) = read(dir.path()).unwrap();
    let changed: Vec<String> = series
        .changed_units()
        .map(|(unit, finding)| format!("{unit} {}", finding.for_headquarters()))
        .collect();
    assert_eq!(
        changed,
        ["19001-1-NW I_changed_after_publication [biden]: biden final: 22, now 23"]
    );
}

#[test]
fn a_unit_that_vanishes_is_gone() {
    let dir = edited_folder("counties.csv", "Adair", "Adair");
    let snapshots = dir.path().join("snapshots");
    fs::rename(
        snapshots.join("01_first.csv"),
        snapshots.join("03_third.csv"),
    )
    .unwrap();
    let (_, series) = read(dir.path()).unwrap();
    assert_eq!(series.steps.last().unwrap().removed_units.len(), 4);
}

/// R9 backwards: the pool's 80 people are inferred. Of the three sites, only the mill's attendance
/// differs from its alignment.
#[test]
fn head_counts_and_delegates_are_inferred_from_what_they_were_worth() {
    let dir = edited_folder("counties.csv", "Adair", "Adair");
    let (roster_files, series) = read(dir.path()).unwrap();
    let snapshot = &series.steps.last().unwrap().snapshot;
    let sheets = InferredSheets::infer(&rules(), &roster_files.roster, snapshot);
    let pools: Vec<u64> = sheets
        .pool_attendance
        .values()
        .map(|people| people.get())
        .collect();
    assert_eq!(pools, [80]);
    let findings: Vec<(&str, &str)> = sheets
        .sde_findings
        .iter()
        .map(|(unit, finding)| (unit.as_str(), finding.code.as_str()))
        .collect();
    assert_eq!(findings, [("sat-13", "E_sat_attendance_vs_sde")]);
    for (id, attendees, delegates) in [
        ("19001-1-NW", 40, [2, 2]),
        ("19001-2SE", 30, [0, 5]),
        ("sat-11", 20, [2, 2]),
        ("sat-12", 24, [5, 0]),
        ("sat-13", 36, [5, 0]),
    ] {
        let sheet = sheets.units.get(&unit(id)).unwrap();
        let alignments = Alignments::of(&rules(), sheet);
        let reported: Vec<u64> = alignments
            .reported_delegates
            .iter()
            .map(|(_, n)| n.get())
            .collect();
        assert_eq!(
            (alignments.attendees.get(), reported.as_slice()),
            (attendees, &delegates[..]),
            "{id}"
        );
    }
}

#[test]
fn equivalents_of_no_whole_delegates_are_kept_beside_the_nearest() {
    let dir = edited_folder("snapshots/01_first.csv", "22,0.1569", "22,0.1769");
    let (roster_files, series) = read(dir.path()).unwrap();
    let snapshot = &series.steps.first().unwrap().snapshot;
    let sheets = InferredSheets::infer(&rules(), &roster_files.roster, snapshot);
    let id = unit("19001-1-NW");
    let finding = sheets.sde_findings.get(&id).unwrap();
    assert_eq!(
        finding.for_headquarters(),
        "E_sde_not_multiple [biden]: biden 0.1769; one delegate is worth 4/51"
    );
    let sheet = sheets.units.get(&id).unwrap();
    assert_eq!(sheet.total(rules().form().result_sum()), 4);
}

/// Each line has the old text, its replacement and the expected error.
const WRONG_SNAPSHOTS: &str = "\
22,0.1569    | 22,-0.1569   | line 2, field `sde`: `-0.1569` is negative
Biden,20     | Biden,-20    | line 2, field `first_alignment`: `-20` is negative
20,22        | 20,22.5      | line 2, field `final_alignment`: `22.5` is not a count
Biden,20     | Biden,       | line 2, field `first_alignment`: `` is not a count
Biden,20     | Biden,2.0E+04 | line 2, field `first_alignment`: `2.0E+04` may have lost digits
Biden,20     | Biden,1.060  | line 2, field `first_alignment`: `1.060` is not a count
7,Adair      | ,Adair       | line 2, field `precinct_id`: the row names no precinct
Biden,20     | Biden,9007199254740992 | line 2, field `first_alignment`: `9007199254740992` is too large
Biden,20     | Biden,9007199254740991 | line 3, field `first_alignment`: `9007199254741011` is too large
0.1569       | 0.15686      | line 2, field `sde`: `0.15686` is not a decimal number
8,Adair      | 9,Adair      | line 4, field `precinct_id`: precinct `9` is not listed
8,Adair,2SE  | 7,Adair,2SE  | line 4, field `code`: `2SE`, but this precinct is listed as `1 NW`
8,Adair,2SE  | 8,Adams,2SE  | line 4, field `county`: `Adams`, but this precinct is listed as `Adair`
Sanders      | Sander       | line 3, field `candidate`: `Sander` is not a candidate of the rules
Sanders      | Biden        | line 3, field `candidate`: the precinct has `Biden` twice
8,Adair,2SE,Biden,0,0,0\\n | | line 4, field `candidate`: the precinct's rows end without `biden`
22,0.1569    | 22           | line 2, field `sde`: the row ends before this column
22,0.1569    | 22,0,1569    | line 2, field `sde`: the row has more fields than the header
final_align  | finale       | line 1, field `final_alignment`: the header lacks this column
county,code  | county,county,code | line 1, field `county`: the header has this column twice
";

const WRONG_UNITS: &str = "\
precinct,1 NW | city,1 NW   | line 2, field `kind`: `city` is not a kind of precinct
8,Adair,19001 | 8,Adair,19003 | line 3, field `county_fips`: `19003` is not known
,1,satellite | ,3,satellite | line 4, field `congressional_district`: `CD3` is not known
Two,5        | Two,0        | line 3, field `delegates`: `0` is not a possible number of delegates
Two,5        | Two,10001    | line 3, field `delegates`: `10001` is not a possible number of delegates
8,Adair      | 7,Adair      | line 3, field `precinct_id`: `7` is already in an earlier row
2SE          | 1-NW         | line 3, field `code`: `19001-1-NW` is already in an earlier row
,Two,        | ,,           | line 3, field `name`: `` cannot be a name
2020-02-04T18 | 4 Feb 18    | line 3, field `published_batch_utc`: `4 Feb 18:52:35` is not a time in February 2020
";

const WRONG_COUNTIES: &str = "\
51,4         | 0,4          | line 2, field `county_convention_delegates`: `0` is not a possible number of delegates
19001        | 19 001       | line 2, field `county_fips`: `19 001` cannot be an id
";

#[test]
fn wrong_input_is_refused_with_file_line_and_field() {
    for (file, cases) in [
        ("snapshots/02_second.csv", WRONG_SNAPSHOTS),
        ("precincts.csv", WRONG_UNITS),
        ("counties.csv", WRONG_COUNTIES),
    ] {
        for case in cases.lines() {
            let mut parts = case.split('|').map(|part| part.trim().replace("\\n", "\n"));
            let mut part = || parts.next().unwrap();
            let from = part();
            let to = part();
            let expected = part();
            let output = error_after_edit(file, &from, &to).0;
            assert!(output.starts_with(&expected), "{case}\n{output}");
        }
    }
}

/// If a file states the attendance, no group can be larger. No release of 2020 stated it.
#[test]
fn a_count_above_attendance_is_refused() {
    let with_attendance = |attendance: &str| {
        format!(
            "precinct_id,county,code,candidate,first_alignment,final_alignment,sde,attendees\n\
             7,Adair,1 NW,Biden,20,22,0.1569,{attendance}\n7,Adair,1 NW,Sanders,20,18,0.1569,40\n"
        )
    };
    let (output, field_fault) =
        error_after_edit("snapshots/01_first.csv", SNAPSHOT_1, &with_attendance("21"));
    let above = FieldError::AboveAttendance {
        count: 22,
        attendees: 21,
    };
    assert_eq!(field_fault, above);
    assert!(
        output.starts_with("line 2, field `final_alignment`"),
        "{output}"
    );
    let (output, _) =
        error_after_edit("snapshots/01_first.csv", SNAPSHOT_1, &with_attendance("41"));
    assert!(output.starts_with("line 3, field `attendees`"), "{output}");
    let dir = edited_folder("snapshots/01_first.csv", SNAPSHOT_1, &with_attendance("40"));
    let (_, series) = read(dir.path()).unwrap();
    let first = &series.steps.first().unwrap().snapshot;
    let published = first.units.values().next().unwrap();
    assert_eq!(published.attendees, caucus::People::new(40));
}

#[test]
fn read_names_the_line_and_the_text_before_an_invalid_letter() {
    let dir = edited_folder("counties.csv", "Adair", "Adair");
    let file = dir.path().join("snapshots/01_first.csv");
    let mut bytes = SNAPSHOT_1.as_bytes().to_vec();
    bytes.extend(b"8,Adair,2SE,Bid\xffn,0,0,0\n");
    fs::write(&file, bytes).unwrap();
    let error = read(dir.path()).unwrap_err();
    let cause = std::error::Error::source(&error).unwrap().to_string();
    let expected = "line 4: the letter after `8,Adair,2SE,Bid` is not UTF-8";
    assert!(cause.starts_with(expected), "{cause}");
}

#[test]
fn read_names_a_missing_file() {
    let dir = tempfile::tempdir().unwrap();
    let error = read(dir.path()).unwrap_err().to_string();
    assert!(error.contains("counties.csv"), "{error}");
    let error = snapshot_files(dir.path()).unwrap_err().to_string();
    assert!(error.contains("contains no snapshots"), "{error}");
    let rules = rules();
    let complete_dir = edited_folder("counties.csv", "Adair", "Adair");
    let roster_files = RosterFiles::read(complete_dir.path(), &rules).unwrap();
    let missing_file_result = Snapshot::read(&dir.path().join("06.csv"), &roster_files, &rules);
    assert!(
        missing_file_result
            .unwrap_err()
            .to_string()
            .contains("06.csv")
    );
}
