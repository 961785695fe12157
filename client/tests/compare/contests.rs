//! Files of an election with contests.

use caucus::{ContestId, ElectionRules, Roster};
use import::comparison::{ClaimedFigures, contest_template, template};

use super::read;

const RULES: &str = "\
precinct-tally/rules/v1
title Straw polls
room ballots Ballots cast
each rejected Rejected
column votes Votes
result votes
contest governor Governor
group ash Ann Ash
group elm Ed Elm
contest levy Library levy
group no No
group yes Yes
contest dues Dues
group no No
group yes Yes
sheet all governor levy dues
sheet few levy
";

const ROSTER: &str = "\
precinct-tally/roster/v1
county C1 - - - Alder
unit p1 precinct C1/all - One
unit p2 precinct C1/few - Two
";

fn election() -> (ElectionRules, Roster) {
    (
        ElectionRules::parse(RULES).unwrap(),
        Roster::parse(ROSTER).unwrap(),
    )
}

pub(super) fn cells(counts: &ClaimedFigures) -> Vec<String> {
    let cells = counts.units.iter().flat_map(|(unit, cells)| {
        cells.iter().map(move |(cell, figure)| {
            let row = cell.group.as_ref().map_or("-", |row| row.as_str());
            format!("{unit} {} {row} {figure}", cell.column)
        })
    });
    let mut cells: Vec<String> = cells.collect();
    cells.sort();
    cells
}

#[test]
fn counts_need_the_contest_of_a_shared_name() {
    let (rules, roster) = election();
    let text = "id,Ash,Yes,Library levy: Yes,dues no\np1,1,2,3,4\np2,5,6,7,\n";
    let (counts, unread_rows) = read(&rules, &roster, text, None).unwrap();
    let expected = [
        "p1 votes dues.no 4",
        "p1 votes governor.ash 1",
        "p1 votes levy.yes 3",
        "p2 votes levy.yes 7",
    ];
    assert_eq!(cells(&counts), expected);
    assert_eq!(unread_rows, ["Yes"]);
    assert!(
        counts.left_out[0]
            .why
            .contains("not on the precinct's sheet")
    );
}

#[test]
fn counts_read_each_row_within_its_contest() {
    let (rules, roster) = election();
    let text = "id,contest,candidate,votes,rejected,ballots\np1,levy,Yes,1,2,9\np1,Library levy,No,3,2,9\n\
                p1,dues,Yes,4,5,9\np1,mayor,Yes,6,7,9\n";
    let (counts, _) = read(&rules, &roster, text, None).unwrap();
    assert_eq!(counts.left_out.len(), 1, "{:?}", counts.left_out);
    assert!(
        counts.left_out[0]
            .why
            .starts_with("`mayor` does not name one contest")
    );
    let part = |id, is_only_contest| {
        let part = rules.contest_rules(ContestId::parse(id).unwrap()).unwrap();
        cells(&counts.for_contest(&rules, &roster, part, is_only_contest))
    };
    assert_eq!(part("governor", false), [""; 0]);
    assert_eq!(
        part("levy", false),
        [
            "p1 ballots - 9",
            "p1 rejected - 2",
            "p1 votes no 3",
            "p1 votes yes 1"
        ]
    );
    assert_eq!(part("dues", false), ["p1 rejected - 5", "p1 votes yes 4"]);
    assert_eq!(part("dues", true).len(), 3);
}

#[test]
fn template_has_the_cells_of_each_sheet() {
    let (rules, roster) = election();
    let cell_counts = |bytes: Vec<u8>| {
        let text = String::from_utf8(bytes).unwrap();
        let text = text
            .replace(",,", ",1,")
            .replace(",,", ",1,")
            .replace(",\n", ",1\n");
        let (counts, unread_rows) = read(&rules, &roster, &text, None).unwrap();
        assert!(
            unread_rows.is_empty() && counts.left_out.is_empty(),
            "{text}"
        );
        counts
            .units
            .values()
            .map(std::collections::BTreeMap::len)
            .collect::<Vec<_>>()
    };
    assert_eq!(cell_counts(template(&rules, &roster).unwrap()), [10, 4]);
    let dues = rules
        .contest_rules(ContestId::parse("dues").unwrap())
        .unwrap();
    assert_eq!(
        cell_counts(contest_template(&rules, &roster, dues).unwrap()),
        [4]
    );
}
