//! A precinct's story.

use receipt::Leaf;
use receipt::leaf::Scope;
use results::page::{Precinct, Story};
use serde_json::{Value, json};

use crate::announcement::certify;
use crate::poll::{Poll, unit_id};

fn story(poll: &Poll, unit: &str) -> Story {
    let view = poll.view();
    Story::read(&view, &view.unit(&unit_id(unit)).unwrap().unwrap()).unwrap()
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
    let page =
        |poll: &Poll| json!(Precinct::read(&poll.view(), &unit_id("p1")).unwrap()).to_string();
    assert!(page(&poll).contains("outdated"));
    poll.set_gate(Leaf::Hold, Scope::All);
    assert!(!page(&poll).contains("outdated") && !page(&poll).contains("as on paper"));
}
