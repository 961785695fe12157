//! Nevada's caucus of 2020: the awards that precincts reported, checked here and by a script that shares no
//! code with this project.

#![expect(
    clippy::unwrap_used,
    reason = "a test fails by panicking, in its helpers too"
)]

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use caucus::{
    Cell, ColumnId, CountyId, ElectionRules, FindingCode, Reported, Severity, SheetRules, Unit,
    UnitId, UnitKind, Worksheet, findings, is_award_permitted,
};
use spreadsheet::Table;
use testkit::{Program, shared_data};

const RULES: &str = "precinct-tally/rules/v1
title Nevada Democratic caucus 2020
room present People present
column first First alignment
column final Final alignment
column delegates County delegates
result delegates
award nevada-2020
uses attendees present
uses first first
uses final final
viability 1 whole-room
viability 2 1/4
viability 3 1/6
viability 4 15/100
rounding up
half up
";

/// Contradictions in the arithmetic of the award, not in the counts that it uses.
const ARITHMETIC: [FindingCode; 9] = [
    FindingCode::OverAwarded,
    FindingCode::UnderAwarded,
    FindingCode::NonviableAwarded,
    FindingCode::ThresholdRoundedDown,
    FindingCode::AwardWithoutVotes,
    FindingCode::ViableUnrewarded,
    FindingCode::OrderInversion,
    FindingCode::WrongDistribution,
    FindingCode::InvalidAward,
];

struct Precinct {
    unit: Unit,
    sheet: Worksheet,
}

/// The precincts with at least two delegates and a final alignment. The number of planned delegates is
/// assumed to be the number that was awarded.
fn precincts(folder: &Path, rules: &SheetRules) -> Vec<Precinct> {
    let turnout = folder.join("turnout-20200224-1830.csv");
    let turnout = Table::read(&turnout, &["precinct_id", "attended"]).unwrap();
    let people: BTreeMap<&str, u64> = turnout
        .rows()
        .filter_map(|row| Some((row.text("precinct_id"), row.text("attended").parse().ok()?)))
        .collect();
    let columns = ["first", "final", "delegates"];
    let required_columns = ["precinct_id", "candidate", "first", "final", "delegates"];
    let alignments = Table::read(
        &folder.join("alignments-20200224-1830.csv"),
        &required_columns,
    )
    .unwrap();
    let mut sheets: BTreeMap<&str, Vec<(Cell, u64)>> = BTreeMap::new();
    for row in alignments.rows() {
        let name = row.text("candidate").to_lowercase();
        let group = rules
            .groups()
            .iter()
            .find(|group| group.id.as_str() == name);
        for column in columns {
            let cell = Cell::of(ColumnId::parse(column).unwrap(), &group.unwrap().id);
            let cells = sheets.entry(row.text("precinct_id")).or_default();
            cells.push((cell, row.text(column).parse().unwrap_or(0)));
        }
    }
    let precincts = sheets.into_iter().filter_map(|(id, mut cells)| {
        let present = *people.get(id).filter(|people| **people > 0)?;
        cells.push((Cell::total(ColumnId::parse("present")?), present));
        let sheet = Worksheet::new(cells, Vec::new());
        let total = |column| sheet.column(column).iter().map(|(_, number)| number).sum();
        let awarded: u64 = total(ColumnId::DELEGATES);
        let final_total: u64 = total(ColumnId::FINAL);
        let kind = UnitKind::Precinct {
            county: CountyId::parse("nevada").unwrap(),
            size: Some(awarded),
            sheet: None,
        };
        (awarded >= 2 && final_total > 0).then(|| Precinct {
            unit: Unit {
                id: UnitId::parse(id).unwrap(),
                kind,
                name: id.to_owned(),
            },
            sheet,
        })
    });
    precincts.collect()
}

#[test]
#[ignore = "needs the shared data"]
fn the_awards_of_2020_are_judged_as_an_independent_script_judges_them() {
    let folder = shared_data("nights").unwrap().join("nv-2020-dem");
    let names = Table::read(&folder.join("alignments-20200224-1830.csv"), &["candidate"]).unwrap();
    let names: BTreeSet<&str> = names.rows().map(|row| row.text("candidate")).collect();
    let mut groups: Vec<String> = names
        .into_iter()
        .map(|name| format!("group {} {name}\n", name.to_lowercase()))
        .collect();
    groups.sort();
    let rules = ElectionRules::parse(&format!("{RULES}{}", groups.concat())).unwrap();

    let precincts = precincts(&folder, &rules);
    let permitted: Vec<&Precinct> = precincts
        .iter()
        .filter(|Precinct { unit, sheet }| {
            let awards = sheet.column(ColumnId::DELEGATES).iter();
            let awards = awards.map(|(cell, number)| {
                let count = caucus::Delegates::new(*number).unwrap();
                (cell.group.clone().unwrap(), count)
            });
            is_award_permitted(&rules, unit, sheet, &Reported::new(awards.collect()))
        })
        .collect();
    println!(
        "figures {{\"nevada_precincts\":{},\"permitted\":{}}}",
        precincts.len(),
        permitted.len()
    );

    let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/nevada.py");
    let python = Program::new("python3").arg(script).arg(&folder);
    let output = python.run().stdout;
    let ids: Vec<&str> = permitted.iter().map(|it| it.unit.id.as_str()).collect();
    assert_eq!(ids, output.lines().collect::<Vec<_>>());
    assert!(permitted.len() * 100 >= precincts.len() * 92);

    for Precinct { unit, sheet } in permitted {
        let errors: Vec<_> = findings(unit, &rules, sheet)
            .into_iter()
            .filter(|found| found.severity() == Severity::Error && ARITHMETIC.contains(&found.code))
            .collect();
        assert_eq!(errors, [], "{}", unit.id);
    }
}
