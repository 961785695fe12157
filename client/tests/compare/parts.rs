//! Rows that split one count, and rows that only look so.

use import::comparison::{ClaimedFigures, Headings, Layout};

use super::tables::read_as_lines;
use super::{roster, vote_rules};

const GROUPS: &str = "group ash Ash\ngroup best Bo Best\ngroup write-ins Write-ins";

/// Reads rows of the precinct `a1`, which `;` separates. Each line must begin with its expected text.
#[track_caller]
fn check(header: &str, rows: &str, expected: &[&str]) {
    let text = format!("id,{header}\na1,{}\n", rows.replace(';', "\na1,"));
    let found = read_as_lines(&vote_rules(GROUPS), &text, None);
    assert_eq!(found.len(), expected.len(), "{found:#?}");
    for (found, expected) in found.iter().zip(expected) {
        assert!(found.starts_with(expected), "{found}");
    }
}

#[test]
fn counts_add_ways_and_party_lines_but_no_totals() {
    for (columns, rows) in [
        ("mode", "Best,Election day,30;Bo Best,Absentee,30"),
        ("how", "Best,Early,30;Best,At the polls,30;Best,Total,60"),
        ("party", "Best,Blue,52;Best,Labor,8"),
        ("party", "Best,Blue,52;Best,Labor,8;Best,,60"),
        (
            "party,mode",
            "Best,Blue,Early,50;Best,Blue,Mail,2;Best,Blue,Total,52;Best,Labor,Total,8",
        ),
    ] {
        let header = format!("candidate,{columns},votes");
        check(&header, rows, &["a1 best votes 60"]);
    }
}

#[test]
fn counts_leave_out_a_figure_that_lacks_a_usual_part() {
    let missing = "{4} the part `mail`, which most figures have, is missing";
    for other_rows in ["Ash,Early,5", "Ash,Early,5;Ash,Mail,"] {
        let rows = format!("Best,Early,30;Best,Mail,30;{other_rows}");
        check(
            "candidate,mode,votes",
            &rows,
            &["a1 best votes 60", missing],
        );
    }
}

#[test]
fn counts_leave_out_a_figure_with_a_hidden_part() {
    for (column, rows) in [
        ("mode", "Best,Election day,30;Best,Mail,*"),
        ("mode", "Best,Election day,30;Best,Mail,"),
        ("party", "Best,Blue,30;Best,Labor,N/A"),
        ("party", "Best,,30;Best,,<10"),
    ] {
        let found = read_as_lines(
            &vote_rules(GROUPS),
            &format!(
                "id,candidate,{column},votes\na1,{}\n",
                rows.replace(';', "\na1,")
            ),
            None,
        );
        assert!(found.iter().all(|it| !it.starts_with("a1 ")), "{found:#?}");
        assert!(
            found
                .iter()
                .any(|it| it.starts_with("{2, 3} a part of this figure is hidden")),
            "{found:#?}"
        );
    }
    let header = "candidate,mode,votes";
    check(
        header,
        "Best,Total,3.2E+01;Best,Mail,*",
        &["a1 best votes 32", "{3} under `votes`"],
    );
    check(header, "Best,Mail,30;Best,Mail,", &["a1 best votes 30"]);
}

#[test]
fn counts_keep_repeats_and_contradictions() {
    let repeat = "{2, 3} `a1` is listed more than once; equal figures";
    let contradiction = "{2, 3} `a1` is listed more than once; figures that contradict";
    let once = "a1 best votes 30";
    let rows = "Best,Mail,30;Best,Mail,30";
    check("candidate,mode,votes", rows, &[once, repeat]);
    let rows = "Best,Jo,30;Best,Al,30";
    check("candidate,captain,votes", rows, &[once, repeat, "captain"]);
    let header = "candidate,absentee,votes";
    let rows = "Best,5,30;Best,6,31";
    check(header, rows, &[contradiction, "absentee"]);
    let header = "candidate,type,votes";
    let rows = "Best,Original,30;Best,Recount,31";
    check(header, rows, &[contradiction, "type"]);
}

#[test]
fn counts_leave_out_what_may_be_parts_or_not() {
    let header = "candidate,room,votes";
    let rows = "Best,East,30;Best,West,30";
    let ambiguity_message = "{2, 3} rows for one figure differ in `room`";
    check(header, rows, &[ambiguity_message, "room"]);
    let namesakes = "{2, 3} rows for one figure differ in `candidate`";
    let rows = "Ann Ash,Blue,30;Ed Ash,Green,2";
    check("candidate,party,votes", rows, &[namesakes]);
    let rows = "Best,Early,30;Best,Mail,30;Best,Total,70";
    let wrong_total = "{2, 3, 4} the row with a total";
    check("candidate,mode,votes", rows, &[wrong_total]);
    check(
        "candidate,votes",
        "Write-ins,1;Al Fir,2",
        &["{2} the sheet's write-ins", "{3} `Al Fir` does not name"],
    );
}

#[test]
fn counts_add_the_ballots_only_if_the_table_splits_them() {
    for rows in ["Early,60,5;Mail,40,5", "Early,100,5;Mail,100,5"] {
        let text = format!("id,mode,ballots,Best\na1,{}\n", rows.replace(';', "\na1,"));
        let found = read_as_lines(&vote_rules(GROUPS), &text, None);
        assert_eq!(found.len(), 2, "{found:?}");
        assert!(found[0].ends_with("ballots 100"), "{found:?}");
        assert_eq!(found[1], "a1 best votes 10");
    }
}

#[test]
fn layout_takes_no_way_of_voting_for_the_county() {
    let text = "id,mode,Best\na1,Early,1\np1,Early,2\na1,Mail,3\np1,Mail,4\n";
    let found = read_as_lines(&vote_rules(GROUPS), text, None);
    assert_eq!(found, ["a1 best votes 4", "p1 best votes 6"]);
}

#[test]
fn read_names_the_added_rows() {
    let rules = vote_rules(GROUPS);
    let file = tempfile::NamedTempFile::new().unwrap();
    let text = "id,Mode,Best\na1,Early,1\na1,Mail,2\na1,Total,3\np1,Mail,4\n";
    std::fs::write(&file, text).unwrap();
    let headings = Headings::of(&rules);
    let table = headings.read_table(file.path(), None, &[]).unwrap();
    let layout = Layout::of(&table, &headings, &rules, &[], None).unwrap();
    let (_, summed_rows) = ClaimedFigures::read(&layout, &roster());
    assert_eq!(
        serde_json::to_string(&summed_rows).unwrap(),
        r#"[{"column":"Mode","lines":[2,3],"totals":[4]}]"#
    );
}
