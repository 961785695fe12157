//! The public list of disputes and reviews.

use caucus::{Cell, ColumnId, GroupId};
use receipt::Leaf;
use receipt::leaf::{Answer, Decision, Role, Scope, YesNo};
use results::Visibility;
use results::page::DisputeLog;
use serde_json::{Value, json};
use testkit::Person;

use crate::poll::{Poll, reason};

fn dispute(poll: &mut Poll, unit: &str, claimed: u64, upheld: Option<YesNo>) {
    let cell = Cell::of(
        ColumnId::parse("votes").unwrap(),
        &GroupId::parse("ames").unwrap(),
    );
    let dispute_hash = poll.dispute(unit, cell, claimed);
    if let Some(upheld) = upheld {
        let answer = Answer {
            header: poll.header(),
            to: dispute_hash,
            upheld,
            reason: reason("the sheet says 8"),
        };
        poll.record_signed_by(&Leaf::Answer(answer), &[Person::Staff(Role::Reviewer, 2)]);
    }
}

fn disputed_poll() -> Poll {
    let mut poll = Poll::new();
    dispute(&mut poll, "p1", 9, Some(YesNo::Yes));
    dispute(&mut poll, "p1", 12, Some(YesNo::No));
    dispute(&mut poll, "d1", 11, None);
    dispute(&mut poll, "canary", 1, None);
    poll.adopt("p1", poll.sheet(12, [8, 4, 0]));
    poll.review("d2", Decision::Ask, &[]);
    poll.void("d1");
    poll
}

fn list(poll: &Poll, visibility: Visibility) -> Value {
    let log = DisputeLog::read(&poll.view()).unwrap();
    json!(log.list(&poll.view(), visibility).unwrap())
}

fn column(rows: &Value, field: &str) -> Value {
    let rows = rows.as_array().unwrap().iter();
    rows.map(|row| row[field].clone()).collect()
}

#[test]
fn disputes_are_listed_with_their_answers_and_the_reviews() {
    let poll = disputed_poll();
    let list = list(&poll, Visibility::Released);
    let disputes = &list["disputes"];
    let reviews = &list["reviews"];
    assert_eq!(
        column(disputes, "state"),
        json!(["open", "rejected", "upheld"])
    );
    assert_eq!(disputes[0]["cells"][0]["now"], Value::Null);
    let name = |person| poll.fixture.key(&person).verifier().name().to_string();
    let time = poll.header().time.get();
    let upheld = json!({
        "unit": "p1", "name": "Polk 1", "county": "Polk", "withheld": false, "state": "upheld",
        "leaf": 7, "time": time, "by": [name(Person::Staff(Role::Observer, 1))], "reason": "we counted more",
        "cells": [{ "column": "votes", "group": "Ann Ames", "reported": 7, "claimed": 9, "now": 8 }],
        "answer": { "leaf": 8, "time": time, "by": [name(Person::Staff(Role::Reviewer, 2))], "reason": "the sheet says 8" },
    });
    assert_eq!(disputes[2], upheld);
    assert_eq!(
        column(reviews, "decision"),
        json!(["void", "ask", "recanvass"])
    );
    assert_eq!(column(reviews, "changed"), json!([true, false, true]));
    assert_eq!(column(reviews, "open"), json!([false, true, false]));
}

#[test]
fn disputes_of_withheld_units_have_no_figures_and_no_reasons() {
    let mut poll = disputed_poll();
    let published = list(&poll, Visibility::Released);
    poll.set_gate(Leaf::Hold, Scope::All);
    let withheld = list(&poll, Visibility::Released);
    assert_eq!(column(&withheld["disputes"], "cells"), json!([[], [], []]));
    assert!(
        !withheld.to_string().contains(r#""reason":""#),
        "{withheld}"
    );
    assert_eq!(
        list(&poll, Visibility::Everything)["disputes"],
        published["disputes"]
    );
}
