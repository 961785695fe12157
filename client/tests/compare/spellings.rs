//! Names of candidates and contests as other people write them.

use caucus::{ElectionRules, Roster};

use super::contests::cells;
use super::tables::read_as_lines;
use super::{read, vote_rules};

const GROUPS: &str =
    "group i Ana Ruiz (I)\ngroup park Jo Park, Jr.\ngroup vale Lee M. Stone / Kim Vale";

const RULES: &str = "\
precinct-tally/rules/v1
title General election
room ballots Ballots cast
column votes Votes
result votes
contest h12 State House, district 12
group best Bo Best
group write-ins Write-ins
contest h13 State House, district 13
group oak Ed Oak
group write-ins Write-ins
contest board School Board (Vote for 2)
group ash Di Ash
group elm Al Elm
";

fn read_row(groups: &str, name: &str) -> String {
    let text = format!("id,candidate,votes\na1,\"{name}\",5\n");
    read_as_lines(&vote_rules(groups), &text, None).concat()
}

#[test]
fn counts_match_a_name_that_fits_one_candidate() {
    for (names, id) in [
        ("Ana Ruiz|RUIZ|ANA RUIZ (I)|Ana Ruiz (Blue)|A. Ruiz", "i"),
        ("Jo Park|Park, Jo|Park|Jo T. Park Jr.", "park"),
        ("Stone|Lee Stone|Stone/Vale|L. Stone and K. Vale", "vale"),
    ] {
        for name in names.split('|') {
            assert_eq!(read_row(GROUPS, name), format!("a1 {id} votes 5"), "{name}");
        }
    }
    let found = read_as_lines(&vote_rules(GROUPS), "id,Ana Ruiz,Lee Stone\na1,5,6\n", None);
    assert_eq!(found, ["a1 i votes 5", "a1 vale votes 6"]);
}

#[test]
fn counts_match_no_name_that_fits_two_candidates_or_none() {
    let groups = "group i Ana Ruiz (I)\ngroup ruiz Al Ruiz";
    for name in ["Ruiz", "A. Ruiz", "Eva Ruiz"] {
        let found = read_row(groups, name);
        assert!(found.contains("does not name one candidate"), "{found}");
    }
    assert_eq!(read_row(groups, "ruiz"), "a1 ruiz votes 5");
}

#[test]
fn counts_read_the_form_of_open_elections() {
    let rules = ElectionRules::parse(RULES).unwrap();
    let roster = "precinct-tally/roster/v1\ncounty C1 - - - Alder\nunit p1 precinct C1 - Mill\n";
    let roster = Roster::parse(roster).unwrap();
    let text = "\
county,precinct,office,district,party,candidate,votes,absentee
Alder,Mill,Registered Voters,,,,200,
Alder,Mill,Ballots Cast,,,,100,9
Alder,Mill,State House,12,DEM,Bo Best,52,5
Alder,Mill,State House,12,WFP,Bo Best,8,1
Alder,Mill,State House,12,,Write-ins,2,0
Alder,Mill,State House,12,,Under Votes,7,0
Alder,Mill,State House,13.0,REP,Ed Oak,30,3
Alder,Mill,State House,14,REP,Cy Yew,1,0
Alder,Mill,School Board,,,Di Ash,70,6
Alder,Mill,School Board (Vote for two),NA,,Al Elm,80,7
Alder,Mill,School Board,,,Ballots Cast,100,9
";
    let (counts, unread_rows) = read(&rules, &roster, text, None).unwrap();
    let expected = [
        "p1 ballots - 100",
        "p1 votes board.ash 70",
        "p1 votes board.elm 80",
        "p1 votes h12.best 60",
        "p1 votes h12.write-ins 2",
        "p1 votes h13.oak 30",
    ];
    assert_eq!(cells(&counts), expected);
    assert_eq!(unread_rows, ["absentee"]);
    let causes = counts.left_out.iter().map(|it| it.why.as_str());
    let expected = [
        "the sheet has no line `Registered Voters`",
        "the sheet has no line `Under Votes`",
        "`State House` in district `14` does not name one contest; write the name as on the results page",
    ];
    assert_eq!(causes.collect::<Vec<_>>(), expected);
}
