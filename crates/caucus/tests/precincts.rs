//! Each file has one sheet, with the award and the findings that the rules give for it.
//!
//! ```text
//! # what the sheet shows, with the sum
//! precinct <delegates>            or: satellite
//! attendees <n>
//! <group> <first> <final> <delegates>                     groups that are not listed have zeros
//! tie <kind> <group>,<group> <settled for> <coin|straws>
//! = settled <group> <delegates> …     = tie <kind> <group>,<group> <prizes>
//! = nobody <threshold>                = one-delegate <group>,<group>         = nothing
//! = findings <code> …                                     in the order they are found
//! > <a sentence>                                          the award as it is worked out aloud
//! ```
//!
//! A file has either all sentences or none.

#![expect(
    clippy::expect_used,
    clippy::panic,
    clippy::unwrap_used,
    reason = "a test fails by panicking, in its helpers too"
)]

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::path::Path;

use caucus::{
    Award, Chance, ElectionRules, GroupId, RawRow, RawTie, RawWorksheet, Threshold, TieKind, Unit,
    award, explain_award, findings,
};

/// Reads a file's sheet, and returns the file's text with the results that the rules give now.
fn with_actual_results(text: &str, rules: &ElectionRules) -> String {
    let mut unit = None;
    let mut raw = RawWorksheet {
        unit: "P-1".to_owned(),
        ..RawWorksheet::default()
    };
    let number = |text: &str| text.parse::<i64>().expect("a number");
    let row = |numbers: [i64; 3]| {
        let columns = ["first", "final", "delegates"].map(str::to_owned);
        columns.into_iter().zip(numbers).collect::<RawRow>()
    };
    let mut output = String::new();
    for line in text.lines().filter(|line| !line.starts_with(['=', '>'])) {
        writeln!(output, "{line}").unwrap();
        let words: Vec<&str> = line.split(' ').collect();
        match words.as_slice() {
            ["#", ..] => {}
            ["precinct", n] => unit = Some(format!("unit P-1 precinct C {n} One")),
            ["satellite"] => unit = Some("unit P-1 satellite CD1 One".to_owned()),
            ["attendees", n] => {
                raw.room.insert("attendees".to_owned(), number(n));
            }
            ["tie", kind, groups, settled_for, chance] => raw.ties.push(RawTie {
                kind: TieKind::parse(kind).expect("a kind"),
                groups: groups.split(',').map(str::to_owned).collect(),
                settled_for: (*settled_for).to_owned(),
                chance: Chance::parse(chance).expect("coin or straws"),
            }),
            [group, first, last, delegates] => {
                let numbers = [first, last, delegates].map(|text| number(text));
                raw.groups.insert((*group).to_owned(), row(numbers));
            }
            _ => panic!("`{line}` is not a line of a sheet"),
        }
    }
    for group in rules.groups() {
        let id = group.id.to_string();
        raw.groups.entry(id).or_insert_with(|| row([0; 3]));
    }
    let unit = Unit::parse_line(&unit.expect("precinct or satellite")).unwrap();
    let sheet = raw.check(&unit, rules).unwrap();
    writeln!(output, "= {}", award_line(&award(rules, &unit, &sheet))).unwrap();
    let found = findings(&unit, rules, &sheet);
    let mut line = "= findings".to_owned();
    for finding in found {
        write!(line, " {}", finding.code).unwrap();
    }
    writeln!(output, "{line}").unwrap();
    if text.contains("\n> ") {
        for sentence in explain_award(rules, &unit, &sheet) {
            writeln!(output, "> {sentence}").unwrap();
        }
    }
    output
}

fn award_line(award: &Award) -> String {
    let list = |groups: &[GroupId]| {
        let names: Vec<&str> = groups.iter().map(GroupId::as_str).collect();
        names.join(",")
    };
    match award {
        Award::Settled {
            by_group: seats, ..
        } => {
            let mut line = "settled".to_owned();
            for (group, count) in seats {
                write!(line, " {group} {count}").unwrap();
            }
            line
        }
        Award::TieToBreak(tie) => {
            format!("tie {} {} {}", tie.kind, list(&tie.groups), tie.prizes)
        }
        Award::OneDelegate { largest } => format!("one-delegate {}", list(largest)),
        Award::NobodyViable { threshold } => match threshold {
            Threshold::AtLeast { people, .. } => format!("nobody {people}"),
            Threshold::WholeRoom => panic!("there is no threshold if the whole room elects"),
        },
        Award::NoAttendees => "nothing".to_owned(),
    }
}

#[test]
fn every_sheet_gets_the_award_and_the_findings_it_expects() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/precincts");
    let rules = ElectionRules::iowa_2020();
    let mut sheets = BTreeMap::new();
    for entry in std::fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        sheets.insert(path.clone(), std::fs::read_to_string(path).unwrap());
    }
    let with_sentences = sheets.values().filter(|text| text.contains("\n> "));
    assert!(
        sheets.len() >= 35 && with_sentences.count() >= 12,
        "the sheets are not there"
    );
    let mut wrong = String::new();
    for (path, text) in &sheets {
        let answer = with_actual_results(text, &rules);
        if answer != *text {
            let name = path.file_name().unwrap().display();
            writeln!(wrong, "--- {name}\n{text}--- the rules say\n{answer}").unwrap();
        }
    }
    assert!(wrong.is_empty(), "{wrong}");
}
