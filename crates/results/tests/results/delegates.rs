//! The table of the national delegates, on the page and in the files.

use std::collections::BTreeMap;

use caucus::{ElectionRules, Roster};
use receipt::Leaf;
use receipt::leaf::Scope;
use results::{Download, Format};
use serde_json::Value;

use crate::announcement::{BASE_RULES, RACE, file, outcome_text, report, sheet};
use crate::poll::Poll;

const DELEGATES: &str = "\
delegates district 1 4
delegates district 2 4
delegates at-large 4
delegates rounding largest-fraction
";

const ROSTER: &str = "\
precinct-tally/roster/v1
county gila - - 1 Gila
county yuma - - 2 Yuma
unit depot precinct yuma 50 Depot
unit hall precinct yuma 1000 Hall
unit library precinct gila 1000 Library
";

/// The delegates of Jo Park, those of Ana Ruiz, and those that are being checked.
type Row = [u64; 3];

/// The `delegates` of the entry that has these members.
fn delegates_in(list: &Value, members: &[(&str, &str)]) -> u64 {
    let mut entries = list.as_array().unwrap().iter();
    let entry = entries.find(|it| members.iter().all(|(name, value)| it[name] == *value));
    entry.unwrap()["delegates"].as_u64().unwrap()
}

fn page_rows(poll: &Poll) -> Vec<Row> {
    let totals = poll.totals();
    let parts = totals["delegates"].as_array().unwrap().iter();
    let rows = parts.map(|part| {
        let [park, ruiz] =
            ["park", "ruiz"].map(|id| delegates_in(&part["lines"], &[("group", id)]));
        [park, ruiz, part["being_checked"].as_u64().unwrap()]
    });
    rows.collect()
}

fn json_rows(poll: &Poll) -> [Row; 3] {
    let json = file(poll, Format::Json);
    let reported = &json["national"]["reported"];
    ["1", "2", "at-large"].map(|part| {
        let [park, ruiz] =
            ["park", "ruiz"].map(|id| delegates_in(reported, &[("part", part), ("group", id)]));
        let being_checked = json["national_being_checked"][part].as_u64();
        [park, ruiz, being_checked.unwrap_or(0)]
    })
}

fn press_rows(poll: &Poll, levels: &[&str]) -> Vec<Row> {
    let text = poll.file(Download::Press);
    let records = csv::Reader::from_reader(text.as_bytes()).into_deserialize();
    let mut records: Vec<BTreeMap<String, String>> = records.map(Result::unwrap).collect();
    records.retain(|it| levels.contains(&it["Level"].as_str()));
    let headings = [
        "Jo Park, National delegates",
        "Ana Ruiz, National delegates",
        "National delegates being checked",
    ];
    let rows = records
        .iter()
        .map(|record| headings.map(|heading| record[heading].parse::<u64>().unwrap()));
    rows.collect()
}

/// `parts` are the two districts and the delegates at large.
fn check(poll: &Poll, parts: [Row; 3], total: Row) {
    assert_eq!(page_rows(poll), parts);
    assert_eq!(json_rows(poll), parts);
    assert_eq!(press_rows(poll, &["District", "Delegates"]), parts);
    assert_eq!(press_rows(poll, &["Total"]), [total]);
    let [park, ruiz, being_checked] = total;
    let groups = &poll.totals()["groups"];
    assert_eq!(
        [&groups[0]["national"], &groups[1]["national"]],
        [park, ruiz]
    );
    assert_eq!(file(poll, Format::Json)["national_open"], being_checked);
    // Each file is read back before it is returned.
    for format in Format::ALL {
        poll.file(Download::Data(format));
    }
}

#[test]
fn page_and_files_hold_back_only_the_delegate_that_a_doubtful_sheet_could_move() {
    let rules = ElectionRules::parse(&format!("{BASE_RULES}{DELEGATES}{RACE}")).unwrap();
    let roster = Roster::parse(ROSTER).unwrap();
    let mut poll = Poll::empty(rules.with_newest_safeguards(), roster);
    poll.set_gate(Leaf::Publish, Scope::All);
    report(&mut poll, "library", [300, 100]);
    report(&mut poll, "hall", [60, 20]);
    // Ten ballots have no vote. District 2 gives 2 and 2 with this sheet, and 3 and 1 without it.
    poll.submit("depot", sheet(&poll, &[50, 0, 0, 40]));
    check(&poll, [[3, 1, 0], [2, 1, 1], [3, 1, 0]], [8, 3, 1]);
    let text = outcome_text(&poll);
    assert!(
        text.contains("Jo Park 8+, Ana Ruiz 3+. 11 delegates stand, and 1 is being checked."),
        "{text}"
    );

    poll.adopt("depot", sheet(&poll, &[40, 0, 0, 40]));
    check(&poll, [[3, 1, 0], [2, 2, 0], [3, 1, 0]], [8, 4, 0]);
    assert!(!outcome_text(&poll).contains("being checked"));
}
