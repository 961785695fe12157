//! Tests mistakes of real nights, entered as they were described. Each is found, or the test shows who can
//! find it.

#![expect(
    clippy::unwrap_used,
    reason = "a test fails by panicking, in its helpers too"
)]

use caucus::{
    Cell, ColumnId, CountyId, ElectionRules, FindingCode, GroupId, Roster, Unit, UnitId, UnitKind,
    Worksheet, differences, findings,
};

/// The rules of an observers' count, with the figures that the checks need.
const RULES: &str = "precinct-tally/rules/v1
title Parallel count
room ballots Ballots in the box
room rejected Rejected ballots
column votes Votes
result votes
must votes + rejected = ballots
group cc CC
group mas MAS
group mts MTS
";

/// The codes of a sheet in a precinct where 224 people may vote.
fn finding_codes(ballots: u64, rejected: u64, votes: [u64; 3]) -> Vec<FindingCode> {
    let unit = Unit {
        id: UnitId::parse("T-1").unwrap(),
        kind: UnitKind::Precinct {
            county: CountyId::parse("potosi").unwrap(),
            size: Some(224),
            sheet: None,
        },
        name: "Table 1".to_owned(),
    };
    let rules = ElectionRules::parse(RULES).unwrap();
    let found = findings(&unit, &rules, &sheet(ballots, rejected, votes));
    found.into_iter().map(|finding| finding.code).collect()
}

fn sheet(ballots: u64, rejected: u64, votes: [u64; 3]) -> Worksheet {
    let column = |id| ColumnId::parse(id).unwrap();
    let room = [("ballots", ballots), ("rejected", rejected)];
    let room = room.map(|(id, number)| (Cell::total(column(id)), number));
    let votes = ["cc", "mas", "mts"].into_iter().zip(votes);
    let votes = votes.map(|(group, number)| {
        let group = GroupId::parse(group).unwrap();
        (Cell::of(column("votes"), &group), number)
    });
    Worksheet::new(room.into_iter().chain(votes), Vec::new())
}

#[test]
fn findings_name_the_contradictions_of_a_sheet() {
    let no_codes: [FindingCode; 0] = [];
    assert_eq!(finding_codes(202, 9, [122, 71, 0]), no_codes);
    for (actual_codes, codes) in [
        // Bolivia 2020, table 50062: the number of registered voters is in the first party's row, and all
        // other numbers are one row further.
        (
            finding_codes(202, 9, [224, 122, 71]),
            vec![
                FindingCode::MoreVotesThanVoters,
                FindingCode::RequiredSumDiffers,
            ],
        ),
        // Bolivia 2020: in 387 tables the written total is not the sum. Maine 2012: Gorham 59 and not 56.
        (
            finding_codes(205, 9, [122, 71, 0]),
            vec![FindingCode::RequiredSumDiffers],
        ),
        // Morelos 2012: the total is missing, though the votes are there.
        (
            finding_codes(0, 9, [122, 71, 0]),
            vec![FindingCode::RequiredSumDiffers],
        ),
        // Iowa 2008: a candidate with 247 votes is missing in the form.
        (
            finding_codes(202 + 12, 9, [122, 71, 0]),
            vec![FindingCode::RequiredSumDiffers],
        ),
        // Iowa 2012, Washington-Wells: 22 votes were published, but the paper said 2.
        (
            finding_codes(202, 9, [122, 71, 20]),
            vec![FindingCode::RequiredSumDiffers],
        ),
        // Minnesota 2016, Itasca: a unit reports zeros, and its votes come later.
        (
            finding_codes(202, 202, [0, 0, 0]),
            vec![FindingCode::NoVotes],
        ),
    ] {
        assert_eq!(actual_codes, codes);
    }
}

/// Bolivia 2019, table 36127: all 213 votes are one line too low. Maine 2012: two candidates' counts are
/// swapped. Such a sheet adds up, so only a second reader of the paper can find the mistake. Every report
/// gets one.
#[test]
fn votes_in_the_wrong_line_are_found_by_the_second_reader() {
    let none: [FindingCode; 0] = [];
    assert_eq!(finding_codes(213, 0, [0, 0, 213]), none);
    let first_reading = sheet(213, 0, [0, 0, 213]);
    let second_reading = sheet(213, 0, [0, 213, 0]);
    let differs = differences(
        &ElectionRules::parse(RULES).unwrap(),
        &first_reading,
        &second_reading,
    );
    let cells: Vec<String> = differs.iter().map(|it| it.cell.to_string()).collect();
    assert_eq!(cells, ["mas votes", "mts votes"]);
}

/// Iowa 2008: a precinct is listed under a county that does not exist.
#[test]
fn a_precinct_needs_its_county() {
    let text = "precinct-tally/roster/v1\ncounty washington - - - Washington\n\
                unit riverside precinct riverside - Riverside Precinct\n";
    let error = Roster::parse(text).unwrap_err();
    assert_eq!(
        error.to_string(),
        "line 3: county `riverside` is not listed"
    );
}
