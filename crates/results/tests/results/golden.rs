//! The complete files of a very small night. Readers of the formats rely on these bytes.

use std::fs;
use std::path::Path;

use caucus::{Delegates, ElectionRules, RawWorksheet, Roster, Standing};
use results::{Format, write_checked};
use testkit::{Night, Report};

use crate::common::{UnitStage, publication};

const RULES: &str = "\
precinct-tally/rules/v1
title Small caucuses
viability 1 whole-room
viability 2 1/4
viability 3 1/6
viability 4 15/100
rounding up
half up
satellite 1 4
pool OOS 1 - Out of state
group alder Ann Alder
group uncommitted Uncommitted
";

const ROSTER: &str = "\
precinct-tally/roster/v1
county 19001 30 4 3 Adair
unit p-1 precinct 19001 4 First, Ward
unit p-2 precinct 19001 3 Second
unit p-3 precinct 19001 2 Third
unit s-1 satellite OOS Tucson
";

/// Three rooms of 24, 10 and 7 people. Nothing of `p-2` is shown, and `p-3` is silent.
fn night() -> Night {
    night_of(RULES, ROSTER)
}

/// The same rooms with other names.
fn night_of(rules: &str, roster: &str) -> Night {
    let rules = ElectionRules::parse(rules).unwrap();
    let roster = Roster::parse(roster).unwrap();
    let sheets = [
        ("p-1", [14, 10], [15, 9], [3, 1]),
        ("p-2", [6, 4], [6, 4], [2, 1]),
        ("s-1", [7, 0], [7, 0], [4, 0]),
    ];
    let reports = sheets
        .into_iter()
        .zip(0..)
        .map(|((id, first, last, delegates), arrival_ms)| {
            let unit = roster.units().find(|unit| unit.id.as_str() == id).unwrap();
            let rows = ["alder", "uncommitted"]
                .into_iter()
                .enumerate()
                .map(|(at, group)| {
                    let columns = ["first", "final", "delegates"].map(str::to_owned);
                    let numbers = [first[at], last[at], delegates[at]];
                    (group.to_owned(), columns.into_iter().zip(numbers).collect())
                });
            let raw = RawWorksheet {
                unit: id.to_owned(),
                room: [("attendees".to_owned(), first[0] + first[1])].into(),
                groups: rows.collect(),
                ties: Vec::new(),
            };
            Report {
                unit: unit.id.clone(),
                worksheet: raw.check(unit, &rules).unwrap(),
                arrival_ms,
                slip: None,
            }
        });
    Night {
        reports: reports.collect(),
        rules,
        roster,
        ..Night::small(1)
    }
}

fn one_object_per_line(text: &str) -> String {
    text.replace("},{", "},\n{")
}

/// Set `TALLY_GOLDEN=write` to write the files again after an intended change.
#[test]
fn the_formats_are_what_they_were() {
    let mut publication = publication(&night(), |position| match position {
        1 => UnitStage::Withheld(Standing::UnderReview),
        _ => UnitStage::Released(Standing::Confirmed),
    });
    publication.national_delegates.insert(
        caucus::Basis::Reported,
        vec![results::NationalRow {
            category: "at-large".to_owned(),
            group: publication.rules.groups()[0].id.clone(),
            delegates: Delegates::new(1).unwrap(),
        }],
    );
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/golden");
    for (format, name) in [
        (Format::CsvTidy, "tidy.csv"),
        (Format::CsvWide, "wide.csv"),
        (Format::Json, "results.json"),
        (Format::Nist, "nist.json"),
    ] {
        let text = one_object_per_line(
            &String::from_utf8(write_checked(format, &publication).unwrap()).unwrap(),
        );
        let path = folder.join(name);
        if std::env::var("TALLY_GOLDEN").is_ok_and(|word| word == "write") {
            fs::write(&path, &text).unwrap();
        }
        let golden = fs::read_to_string(&path).unwrap_or_default();
        assert!(golden == text, "{} has changed", path.display());
    }
}

#[test]
fn every_format_has_names_as_people_write_them() {
    let rules = RULES.replace("Ann Alder", "Julián Castro");
    let roster = ROSTER
        .replace("Second", "Тбилиси")
        .replace("First, Ward", "Peña “Blanca”, 東京");
    let night = night_of(&rules, &roster);
    let publication = publication(&night, |_| UnitStage::Released(Standing::Confirmed));
    for format in [Format::CsvTidy, Format::CsvWide, Format::Json, Format::Nist] {
        let text = String::from_utf8(write_checked(format, &publication).unwrap()).unwrap();
        for name in ["Peña “Blanca”, 東京", "Тбилиси"] {
            assert!(text.contains(name), "{format:?} lacks {name}");
        }
        // The tables name groups by their ids.
        if matches!(format, Format::Json | Format::Nist) {
            assert!(text.contains("Julián Castro"), "{format:?} lacks the group");
        }
    }
}
