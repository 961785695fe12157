//! The documents of the results page and the files, made from a ledger with a small straw poll.

use caucus::{CountyId, ElectionRules, GroupId, Roster, UnitId, UnitInput};
use ledger::View;
use receipt::Leaf;
use receipt::leaf::{Role, RosterChange, RosterEdit, Scope, StatedReason};
use results::page::{Counties, Precinct, Precincts};
use results::{Download, Format};
use serde_json::{Value, json};
use testkit::Night;

use crate::poll::Poll;

#[test]
fn totals_leave_out_the_canary_and_count_impossible_sheets() {
    let poll = Poll::new();
    let totals = poll.totals();
    let progress = json!({ "units": 4, "not_reported": 1, "confirmed": 0, "reported_once": 2, "under_review": 1, "unpublished": 0, "impossible": 1 });
    assert_eq!(totals["whole"]["progress"], progress);
    assert_eq!(totals["whole"]["values"], json!([[28], [44], [80]]));
    let ballots = json!([{ "name": "Ballots cast", "value": 4112, "impossible": 4000 }]);
    assert_eq!(totals["room"], ballots);
    let view = View::new(&poll.state);
    let counties = json!(Counties::new(&poll.released()));
    let impossible = |at: usize| &counties["counties"][at]["progress"]["impossible"];
    assert_eq!([impossible(0), impossible(1)], [1, 0]);
    let lists = json!([counties, Precincts::read(&view, &poll.released()).unwrap()]);
    assert!(!lists.to_string().contains("canary"), "{lists}");
}

#[test]
fn documents_have_no_withheld_figure_and_give_the_reason() {
    let mut poll = Poll::new();
    poll.set_gate(Leaf::Hold, Scope::County(CountyId::parse("dona").unwrap()));
    let totals = poll.totals();
    assert_eq!(totals["whole"]["values"], json!([[7], [5], [0]]));
    assert_eq!(totals["whole"]["progress"]["impossible"], 0);
    let hold = json!({ "scope": "county dona", "name": "Doña Ana", "reason": "a box was opened", "units": 2, "leaf": 7 });
    assert_eq!(totals["withheld"], json!([hold]));
    let view = View::new(&poll.state);
    let counties = json!(Counties::new(&poll.released()));
    assert_eq!(counties["counties"][0]["values"], json!([]));
    let precinct = json!(Precinct::read(&view, &UnitId::parse("d2").unwrap()).unwrap());
    assert_eq!(precinct["sheet"], Value::Null);
    assert_eq!(precinct["state"], "unpublished");
    assert_eq!(precinct["withheld_because"], "a box was opened");
    let press = poll.file(Download::Press);
    let row = "County,Doña Ana,,,0,2,,,,,Leaves out 2 precincts whose figures are not published,";
    assert!(press.contains(row), "{press}");
    assert!(!poll.file(Download::Press).contains("4000"));
}

#[test]
fn precincts_have_a_leader_only_while_they_are_published() {
    let mut poll = Poll::new();
    poll.report("p2", 90, [10, 10, 70]);
    let leads = |poll: &Poll| {
        let list = json!(Precincts::read(&poll.view(), &poll.released()).unwrap());
        let units = list["units"].as_array().unwrap().iter();
        units.map(|it| it["lead"].clone()).collect::<Vec<_>>()
    };
    let before = leads(&poll);
    assert!(before.iter().all(Value::is_object), "{before:?}");
    // Write-ins have most votes in the last precinct, and never lead.
    let tied = before[3]["groups"].as_array().unwrap().len();
    assert_eq!(
        json!([tied, before[3]["value"], before[3]["sum"]]),
        json!([2, 10, 90])
    );
    poll.set_gate(Leaf::Hold, Scope::County(CountyId::parse("dona").unwrap()));
    assert_eq!(leads(&poll)[..2], [Value::Null, Value::Null]);
    assert_eq!(leads(&poll)[2..], before[2..]);
}

#[test]
fn colours_stay_when_the_lead_changes() {
    let mut poll = Poll::new();
    let colours = |poll: &Poll| [0, 1, 2].map(|at| poll.totals()["groups"][at]["colour"].as_u64());
    assert_eq!(colours(&poll), [Some(1), Some(0), None]);
    poll.report("p2", 900, [900, 0, 0]);
    assert_eq!(colours(&poll), [Some(1), Some(0), None]);
}

#[test]
fn outlook_never_has_write_ins_in_the_lead() {
    let poll = Poll::new();
    let view = View::new(&poll.state);
    let Night { rules, roster, .. } = &poll.fixture.night;
    let units: Vec<_> = roster
        .units()
        .map(|unit| view.unit(&unit.id).unwrap().unwrap())
        .collect();
    let states = units.iter().map(|it| UnitInput {
        unit: &it.unit,
        worksheet: it.worksheet.as_ref(),
        open_reason: (it.standing == caucus::Standing::UnderReview)
            .then_some(caucus::OpenReason::UnderReview),
    });
    let outlook = &caucus::outlook(
        rules.first_contest(),
        roster,
        states,
        &std::collections::BTreeMap::new(),
        &caucus::PartyDecisions::default(),
    )
    .unwrap()[0];
    let rivals: Vec<_> = outlook.rivals.iter().map(|it| it.group.as_str()).collect();
    assert_eq!((outlook.leader.as_str(), rivals), ("nunez", vec!["ames"]));
}

#[test]
fn nist_marks_only_the_write_ins() {
    let nist: Value =
        serde_json::from_str(&Poll::new().file(Download::Data(Format::Nist))).unwrap();
    let selections = &nist["Election"][0]["Contest"][0]["ContestSelection"];
    let write_in_flags = [0, 1, 2].map(|index| selections[index]["IsWriteIn"].as_bool());
    assert_eq!(write_in_flags, [None, None, Some(true)]);
}

#[test]
fn a_withdrawn_candidate_is_marked_on_the_page_and_in_the_files() {
    let mut poll = Poll::new();
    let withdrawal = RosterChange {
        header: poll.fixture.header("withdrawal"),
        edit: RosterEdit::Withdraw(GroupId::parse("ames").unwrap()),
        reason: StatedReason::parse("she said so").unwrap(),
    };
    poll.record_by_role(&Leaf::Roster(withdrawal), Role::Registrar);
    let json = |format| serde_json::from_str::<Value>(&poll.file(Download::Data(format))).unwrap();
    let own_json = json(Format::Json);
    let nist = json(Format::Nist);
    assert_eq!(poll.totals()["groups"][0]["withdrawn"], true);
    assert_eq!(own_json["groups"][0]["withdrawn"], true);
    assert_eq!(own_json["groups"][1].get("withdrawn"), None);
    let candidates = &nist["Election"][0]["Candidate"];
    assert_eq!(candidates[0]["PreElectionStatus"], "withdrawn");
    assert_eq!(candidates[1].get("PreElectionStatus"), None);
    assert!(
        poll.file(Download::Press)
            .contains("Ann Ames (withdrawn), Votes")
    );
}

#[test]
fn press_file_passes_its_check_without_counties_and_with_a_repeated_heading() {
    let rules = "precinct-tally/rules/v1\ntitle Poll\nroom ballots Precincts\ncolumn votes Votes\nresult votes\n\
        must votes = ballots\ngroup ames Ann Ames\ngroup park Jo Park\ngroup ruiz Ana Ruiz\n";
    let roster = "precinct-tally/roster/v1\ncounty all - - - All precincts\n\
        unit hall precinct all 900 Hall\nunit mill precinct all 900 Mill\n";
    let rules = ElectionRules::parse(rules).unwrap();
    let mut poll = Poll::empty(rules, Roster::parse(roster).unwrap());
    poll.report("hall", 12, [7, 5, 0]);
    poll.set_gate(Leaf::Publish, Scope::All);
    let file = poll.file(Download::Press);
    assert!(file.contains("\nTotal,,,,1,2,12,7,5,0,"), "{file}");
    assert!(file.contains("\nPrecinct,,Hall,"), "{file}");
    assert!(!file.contains("\nCounty,"), "{file}");
}

#[test]
fn press_file_has_names_sums_and_a_byte_order_mark() {
    let file = Poll::new().file(Download::Press);
    let rows = file
        .split("\r\n")
        .map(|row| row.split(",Straw poll,").next().unwrap());
    let expected = "\u{feff}\
Level,County,Precinct,Status,Precincts included,Precincts,Ballots cast,\"Ann Ames, Votes\",\"José Núñez, Votes\",\"Write-ins, Votes\",Note,Election,Results,As of,Percent of precincts,FIPS,Outcome,Elected,Passed,Final
Total,,,,3,4,4112,28,44,80,Includes 1 precinct whose figures cannot be right
County,Doña Ana,,,2,2,4100,21,39,80,Includes 1 precinct whose figures cannot be right
County,Polk,,,1,2,12,7,5,0,
Precinct,Doña Ana,'=Peñasco,Reported once,1,1,100,10,20,70,
Precinct,Doña Ana,Precinct 1-2,Under review,1,1,4000,11,19,10,These figures cannot be right
Precinct,Polk,Polk 1,Reported once,1,1,12,7,5,0,
Precinct,Polk,Polk 2,Not reported,0,1,,,,,
";
    assert_eq!(rows.collect::<Vec<_>>().join("\n"), expected);
}
