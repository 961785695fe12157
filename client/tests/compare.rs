//! A campaign's spreadsheet against published results, without a node.

#![cfg(test)]

mod contests;
mod effects;
mod parts;
mod planted;
mod spellings;
mod tables;

use caucus::{ElectionRules, Roster, SheetRules, UnitId, Worksheet};
use import::comparison::{ClaimedFigures, Headings, Layout, PublishedSheets};
use proto::v1::{self, ContestTerms, GroupResult, ResultsSnapshot, UnitResult};

/// Reads a text as a campaign's file: its figures, and the columns that were not read.
fn read(
    rules: &ElectionRules,
    roster: &Roster,
    text: &str,
    sheet_column: Option<&str>,
) -> Result<(ClaimedFigures, Vec<String>), String> {
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, text).unwrap();
    let headings = Headings::of(rules);
    let table = headings.read_table(file.path(), None, &[]).unwrap();
    let layout = Layout::of(&table, &headings, rules, &[], sheet_column)?;
    Ok((
        ClaimedFigures::read(&layout, roster).0,
        layout.unread_columns(),
    ))
}

fn counts(published: &PublishedSheets, text: &str) -> ClaimedFigures {
    let (counts, unread_rows) = read(&published.rules, &published.roster, text, None).unwrap();
    assert_eq!((&counts.left_out[..], &unread_rows[..]), (&[][..], &[][..]));
    counts
}

/// A node's results of one contest, in which no sheet is in doubt.
fn snapshot(units: Vec<UnitResult>) -> ResultsSnapshot {
    let terms = ContestTerms {
        ranking: Some(v1::Ranking::default()),
        ..ContestTerms::default()
    };
    ResultsSnapshot {
        units,
        terms: vec![terms],
        ..ResultsSnapshot::default()
    }
}

/// A published unit in a node's results.
fn unit_result(rules: &SheetRules, unit: &UnitId, sheet: &Worksheet) -> UnitResult {
    let groups = rules.groups().iter().map(|group| Some(&group.id));
    let rows = groups.chain([None]).map(|group| {
        let cells = sheet
            .cells()
            .iter()
            .filter(|(cell, _)| cell.group.as_ref() == group);
        GroupResult {
            group: group.map_or_default(ToString::to_string),
            numbers: cells
                .map(|(cell, figure)| (cell.column.to_string(), *figure))
                .collect(),
            ..GroupResult::default()
        }
    });
    UnitResult {
        unit: unit.to_string(),
        released: true,
        attendees: rules.attendees(sheet).get(),
        groups: rows.collect(),
        ..UnitResult::default()
    }
}

/// A delegate is worth 1/10 in Adair and 1/2 in Polk.
fn roster() -> Roster {
    let pool = ElectionRules::iowa_2020().pools()[0].id.clone();
    Roster::parse(&format!(
        "precinct-tally/roster/v1
county C1 50 5 1 Adair
county C2 100 50 1 Polk
unit a1 precinct C1 4 Ward 1
unit p1 precinct C2 4 Ward 1
unit p2 precinct C2 4 1-2
unit p3 precinct C2 4 =Peñasco
unit s1 satellite {pool} Paris
unit s2 satellite {pool} Tucson
"
    ))
    .unwrap()
}

fn vote_rules(groups: &str) -> ElectionRules {
    let form = "room ballots Ballots cast\ncolumn votes Votes\nresult votes";
    ElectionRules::parse(&format!(
        "precinct-tally/rules/v1\ntitle Vote\n{form}\n{groups}\n"
    ))
    .unwrap()
}
