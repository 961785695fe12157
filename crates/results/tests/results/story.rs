//! A precinct's story.

use caucus::{Cell, ColumnId, CountyId, Delegates, ElectionRules, Roster};
use receipt::Leaf;
use receipt::leaf::{Answer, Role, RosterChange, RosterEdit, Scope, YesNo};
use results::Download;
use results::page::{Precinct, Precincts, Story};
use serde_json::{Value, json};
use testkit::Person;

use crate::announcement::certify;
use crate::poll::{Poll, reason, unit_id};

fn story(poll: &Poll, unit: &str) -> Story {
    let view = poll.view();
    Story::read(&view, &view.unit(&unit_id(unit)).unwrap().unwrap()).unwrap()
}

fn page(poll: &Poll, unit: &str) -> Value {
    json!(Precinct::read(&poll.view(), &unit_id(unit)).unwrap())
}

/// These fields of the only act on a unit's page.
fn act<const N: usize>(poll: &Poll, unit: &str, fields: [&str; N]) -> Value {
    let page = page(poll, unit);
    assert_eq!(page["acts"].as_array().map(Vec::len), Some(1), "{page}");
    fields
        .iter()
        .map(|it| page["acts"][0][*it].clone())
        .collect()
}

fn change_roster(poll: &mut Poll, edit: RosterEdit) {
    let change = RosterChange {
        header: poll.header(),
        edit,
        reason: reason("flooded"),
    };
    poll.record_by_role(&Leaf::Roster(change), Role::Registrar);
}

fn kinds(story: &Story) -> Vec<(&str, &str)> {
    story.events.iter().map(|it| (it.by, it.kind)).collect()
}

fn cell(group: &str, before: u64, after: u64) -> Value {
    json!({ "column": "votes", "group": group, "before": before, "after": after })
}

#[test]
fn story_names_each_change_and_what_is_left_of_each_report() {
    let mut poll = Poll::new();
    poll.report("p1", 12, [6, 6, 0]);
    poll.adopt("p1", poll.sheet(12, [7, 4, 1]));
    let story = story(&poll, "p1");
    assert_eq!(
        kinds(&story),
        [
            ("chair", "reported"),
            ("chair", "corrected"),
            ("reviewers", "changed")
        ]
    );
    let [first, second, last] = story.events.as_slice() else {
        panic!()
    };
    assert!(first.cells.is_empty() && last.outdated.is_empty());
    assert_eq!(
        json!(second.cells),
        json!([cell("ames", 7, 6), cell("nunez", 5, 6)])
    );
    assert_eq!(
        json!(first.outdated),
        json!([cell("nunez", 5, 4), cell("write-ins", 0, 1)])
    );
    assert_eq!(
        (last.reason.as_str(), last.signers, story.certification),
        ("as on paper", 2, "none")
    );
}

#[test]
fn story_is_certified_only_while_the_certified_figures_count() {
    let mut poll = Poll::new();
    certify(&mut poll);
    assert_eq!(story(&poll, "p1").certification, "included");
    poll.adopt("p1", poll.sheet(12, [5, 7, 0]));
    let changed = story(&poll, "p1");
    assert_eq!(
        kinds(&changed)[1..],
        [("", "certified"), ("reviewers", "changed")]
    );
    assert_eq!(
        [changed.certification, story(&poll, "d1").certification],
        ["changed", "included"]
    );
    poll.adopt("p1", poll.sheet(12, [7, 5, 0]));
    assert_eq!(story(&poll, "p1").certification, "included");
    poll.void("p1");
    assert_eq!(story(&poll, "p1").certification, "changed");
}

#[test]
fn page_of_a_withheld_precinct_has_no_story() {
    let mut poll = Poll::new();
    poll.adopt("p1", poll.sheet(12, [5, 7, 0]));
    let text = |poll: &Poll| page(poll, "p1").to_string();
    assert!(text(&poll).contains("outdated"));
    poll.set_gate(Leaf::Hold, Scope::All);
    assert!(!text(&poll).contains("outdated") && !text(&poll).contains("as on paper"));
}

#[test]
fn page_of_a_voided_precinct_has_only_figures_that_were_published() {
    let mut poll = Poll::new();
    let void = |poll: &Poll, unit| act(poll, unit, ["kind", "reason", "cells"]);
    poll.void("p1");
    let ballots = json!({ "column": "ballots", "group": "", "before": 12, "after": 0 });
    let cells = [ballots, cell("ames", 7, 0), cell("nunez", 5, 0)];
    assert_eq!(
        void(&poll, "p1"),
        json!(["voided", "the form is lost", cells])
    );
    poll.set_gate(Leaf::Hold, Scope::All);
    assert_eq!(void(&poll, "p1"), json!(["voided", null, []]));
    poll.report("p2", 9, [4, 5, 0]);
    poll.void("p2");
    poll.set_gate(Leaf::Publish, Scope::All);
    assert_eq!(void(&poll, "p2"), json!(["voided", "the form is lost", []]));
}

#[test]
fn lists_name_voided_closed_and_merged_precincts() {
    let mut poll = Poll::new();
    let voided = |poll: &Poll| {
        let list = json!(Precincts::read(&poll.view(), &poll.released()).unwrap());
        let units = list["units"].as_array().unwrap().iter();
        let voided = units.filter(|it| it["voided"] == true);
        voided.map(|it| it["id"].clone()).collect::<Value>()
    };
    poll.void("p1");
    assert_eq!(voided(&poll), json!(["p1"]));
    poll.void("d2");
    change_roster(&mut poll, RosterEdit::Close(unit_id("d2")));
    let merge = RosterEdit::Merge {
        from: unit_id("p2"),
        into: unit_id("p1"),
        delegates: Delegates::ZERO,
    };
    change_roster(&mut poll, merge);
    let file = poll.file(Download::Press);
    for row in [
        "\nPrecinct,Polk,Polk 1,Not reported,0,1,,,,,Its report was taken out of the results,",
        "\nFormer precinct,Doña Ana,Precinct 1-2,Closed,,,,,,,It did not meet. Its own report was taken out of the results,",
        "\nFormer precinct,Polk,Polk 2,Merged,,,,,,,Only the report of Polk 1 counts for both,",
    ] {
        assert!(file.contains(row), "{row} in {file}");
    }
    poll.adopt("p1", poll.sheet(12, [7, 5, 0]));
    assert_eq!(voided(&poll), json!([]));
}

#[test]
fn merge_after_a_void_says_that_the_remaining_report_is_older() {
    let mut poll = Poll::new();
    poll.report("p2", 9, [4, 5, 0]);
    poll.void("p2");
    let merge = RosterEdit::Merge {
        from: unit_id("p2"),
        into: unit_id("p1"),
        delegates: Delegates::ZERO,
    };
    change_roster(&mut poll, merge);
    let facts = |poll: &Poll| act(poll, "p1", ["older_report", "other_voided"]);
    assert_eq!(facts(&poll), json!([true, true]));
    assert_eq!(page(&poll, "p2")["acts"][1]["older_report"], true);
    let note = "for both. That report is from before the merge. Its own report was taken out";
    assert!(poll.file(Download::Press).contains(note));

    poll.report("p1", 21, [11, 10, 0]);
    assert_eq!(facts(&poll), json!([null, true]));
    let note = "for both. Its own report was taken out";
    assert!(poll.file(Download::Press).contains(note));
}

#[test]
fn pages_of_merged_precincts_name_each_other() {
    let mut poll = Poll::new();
    let merge = RosterEdit::Merge {
        from: unit_id("p2"),
        into: unit_id("p1"),
        delegates: Delegates::ZERO,
    };
    change_roster(&mut poll, merge);
    let acts = |poll: &Poll| {
        json!(["p2", "p1"].map(|it| act(poll, it, ["kind", "other_id", "other_name", "reason"])))
    };
    let expected = |reason: Option<&str>| {
        json!([
            ["merged", "p1", "Polk 1", reason],
            ["joined", "p2", "Polk 2", reason]
        ])
    };
    assert_eq!(page(&poll, "p2")["state"], "merged");
    assert_eq!(acts(&poll), expected(Some("flooded")));
    poll.set_gate(Leaf::Hold, Scope::Unit(unit_id("p1")));
    assert_eq!(acts(&poll), expected(None));
}

#[test]
fn page_has_no_reason_that_an_embargo_hides() {
    for (embargo, is_open) in [("", true), ("embargo\n", false)] {
        let rules = format!(
            "precinct-tally/rules/v1\ntitle Poll\n{embargo}safeguards\nlevel 5\nroom ballots Ballots\n\
             column votes Votes\nresult votes\nmust votes = ballots\ngroup ames Ann Ames\n\
             group park Jo Park\ngroup ruiz Ana Ruiz\n"
        );
        let roster = "precinct-tally/roster/v1\ncounty polk - - - Polk\n\
            unit p1 precinct polk 900 Polk 1\nunit p2 precinct polk 900 Polk 2\n";
        let mut poll = Poll::empty(
            ElectionRules::parse(&rules).unwrap(),
            Roster::parse(roster).unwrap(),
        );
        change_roster(&mut poll, RosterEdit::Close(unit_id("p2")));
        assert_eq!(page(&poll, "p2")["state"], "closed");
        assert_eq!(
            act(&poll, "p2", ["kind", "reason"]),
            json!(["closed", is_open.then_some("flooded")])
        );
        poll.report("p1", 12, [7, 5, 0]);
        poll.set_gate(
            Leaf::Publish,
            Scope::County(CountyId::parse("polk").unwrap()),
        );
        let notes = page(&poll, "p1")["sheet"]["notes"].to_string();
        assert!(notes.contains("submission"), "{notes}");
        assert_eq!(notes.contains("a box was opened"), is_open, "{notes}");

        let ballots = Cell::total(ColumnId::parse("ballots").unwrap());
        let to = poll.dispute("p1", ballots, 13);
        let answer = Answer {
            header: poll.header(),
            to,
            upheld: YesNo::No,
            reason: reason("the sheet says 12"),
        };
        let reviewer = [Person::Staff(Role::Reviewer, 2)];
        let answer = poll.record_signed_by(&Leaf::Answer(answer), &reviewer);
        let notes = page(&poll, "p1")["sheet"]["notes"].to_string();
        assert!(notes.contains("the sheet says 12"), "{notes}");
        poll.set_gate(Leaf::Hold, Scope::Unit(unit_id("p1")));
        let index = poll.view().leaf_by_hash(&answer).unwrap().unwrap();
        let public_reason = poll.view().public_reason_of(index).unwrap();
        assert_eq!(public_reason.is_some(), is_open);
    }
}
