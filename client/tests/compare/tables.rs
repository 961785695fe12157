//! Tables as campaigns keep them.

use caucus::{ElectionRules, Roster};
use import::comparison::template;

use super::{read, roster, vote_rules};

/// Everything that was read or left out, one line each.
pub(super) fn read_as_lines(
    rules: &ElectionRules,
    text: &str,
    sheet_column: Option<&str>,
) -> Vec<String> {
    let (counts, unread_rows) =
        read(rules, &roster(), text, sheet_column).unwrap_or_else(|why| panic!("{text}: {why}"));
    let cells = counts.units.iter().flat_map(|(unit, cells)| {
        cells
            .iter()
            .map(move |(cell, figure)| format!("{unit} {cell} {figure}"))
    });
    let left_out = counts
        .left_out
        .iter()
        .map(|it| format!("{:?} {}", it.lines, it.why));
    cells.chain(left_out).chain(unread_rows).collect()
}

#[test]
fn counts_are_the_same_in_every_layout() {
    for text in [
        "id,biden first,biden final,yang final\nA1,1060,0,\np1,,-,7\n",
        "Our count\n\nCounty;Precinct;Joe Biden 1st;Final Alignment: BIDEN;Yang, Andrew (round 2)\nAdair County;ward 1;1.060;0;\n;;;;\nPolk;Ward 1;n/a;;7\n",
        "County,Precinct,Candidate,First,Final\nAdair,Ward 1,Biden,\"1,060\",0\nPolk,Ward 1,Andrew Yang,,7\n",
        "Precinct,Round,Biden,Yang\na1,first,1060,\na1,final,0,\np1,final,,7\n",
        "Precinct,Candidate,Alignment,Votes\na1,Biden,1st,1060\na1,Biden,2nd,0\np1,Yang,2nd,7\n",
        ",,Biden,,Yang,\nCounty,Precinct,First,Final,First,Final\nAdair,Ward 1,1060,0,,\nPolk,Ward 1,,,,7\n",
        "County,Precinct,First,,Final,\n,,Biden,Yang,Biden,Yang\nAdair,Ward 1,1060,,0,\nPolk,Ward 1,,,,7\n",
    ] {
        let expected = ["a1 biden final 0", "a1 biden first 1060", "p1 yang final 7"];
        assert_eq!(
            read_as_lines(&ElectionRules::iowa_2020(), text, None),
            expected,
            "{text}"
        );
    }
}

#[test]
fn counts_name_all_that_is_left_out() {
    let text = "\
County,Precinct,Biden final,Yang final,Yang 2nd,Bidden first,Biden final %
Adair,Ward 1,5,1,2,3,40
Polk,Ward 1,6,4,,,
Polk,Ward 1,7,4,,,
Polk,Ward 9,1,,,,
,Ward 1,1,,,,
Polk,1-2,12?,,,,
,Total,32,,,,
Story,Ward 1,1,,,,
";
    let expected = [
        "a1 biden final 5",
        "p1 yang final 4",
        "{2} `Yang 2nd` repeats `Yang final`; figures that contradict",
        "{3, 4} `p1` is listed more than once; equal figures",
        "{3, 4} `p1` is listed more than once; figures that contradict",
        "{5} the election has no precinct `Ward 9`",
        "{6} the election has several precincts `Ward 1`",
        "{7} under `Biden final`: `12?` is not a count",
        "{8} totals",
        "{9} the election has no county `Story`",
        "Bidden first",
        "Biden final %",
    ];
    let found = read_as_lines(&ElectionRules::iowa_2020(), text, None);
    assert_eq!(found.len(), expected.len(), "{found:#?}");
    for (found, expected) in found.iter().zip(expected) {
        assert!(found.starts_with(expected), "{found}");
    }
}

#[test]
fn layout_does_not_guess_the_alignment() {
    let rules = ElectionRules::iowa_2020();
    let text = "id,Attendance,Biden\na1,,5\n";
    let refused = read(&rules, &roster(), text, None).unwrap_err();
    assert!(
        refused.ends_with("--figures with one of first, final, delegates"),
        "{refused}"
    );
    assert_eq!(
        read_as_lines(&rules, text, Some("final")),
        ["a1 biden final 5"]
    );
}

#[test]
fn headings_do_not_guess_between_namesakes() {
    let rules = vote_rules("group ana Ana Ruiz\ngroup jo Jo Ruiz");
    let found = read_as_lines(&rules, "id,Ruiz,Jo Ruiz\na1,5,6\n", None);
    assert_eq!(found, ["a1 jo votes 6", "Ruiz"]);
}

#[test]
fn layout_takes_no_candidate_for_a_precinct_number() {
    let rules = vote_rules("group no No\ngroup yes Yes");
    let found = read_as_lines(&rules, "County,Precinct,Yes,No\nPolk,Ward 1,5,6\n", None);
    assert_eq!(found, ["p1 no votes 6", "p1 yes votes 5"]);
}

#[test]
fn template_keeps_names_text_and_is_read_back() {
    let rules = ElectionRules::iowa_2020();
    let empty = String::from_utf8(template(&rules, &roster()).unwrap()).unwrap();
    assert!(
        empty.contains("p2,Polk,Precinct 1-2,") && empty.contains("p3,Polk,'=Peñasco,"),
        "{empty}"
    );
    assert!(read_as_lines(&rules, &empty, None).is_empty());
    let filled = empty.replace(",\n", ",3\n");
    let without_ids: String = filled
        .split_inclusive('\n')
        .map(|line| line.split_once(',').unwrap().1)
        .collect();
    let expected =
        ["a1", "p1", "p2", "p3", "s1", "s2"].map(|unit| format!("{unit} yang delegates 3"));
    assert_eq!(read_as_lines(&rules, &filled, None), expected);
    assert_eq!(read_as_lines(&rules, &without_ids, None), expected);
}

#[test]
fn counts_find_a_code_that_follows_the_id_of_its_county() {
    let roster =
        "precinct-tally/roster/v1\ncounty 19 - - - Polk\nunit 19-DM-4 precinct 19 - Hall\n";
    let roster = Roster::parse(roster).unwrap();
    let rules = vote_rules("group no No\ngroup yes Yes");
    let (counts, _) = read(&rules, &roster, "County,Code,Yes\nPolk,DM 4,5\n", None).unwrap();
    assert_eq!(counts.units.len(), 1, "{counts:?}");
}
