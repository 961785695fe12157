//! Reviews: units under review, and two reviewers who may disagree.

use headquarters::{Act, Answer, ItemContent, Queue, Role};
use receipt::Leaf;
use receipt::leaf::{self, Decision, Review, StatedReason};
use testkit::Person;

use crate::room::Room;

const DONE: Answer = Answer::Done { item: None };

fn room() -> Room {
    let mut room = Room::guarded(&[(1, Role::Reviewer), (2, Role::Reviewer)]);
    room.sign_in(1);
    room.sign_in(2);
    room
}

/// A precinct reports, and a reviewer puts it under review.
fn hold(room: &mut Room) -> String {
    let report = room.fixture.night.reports[0].clone();
    let reported = Leaf::parse(&room.fixture.submission(&report)).unwrap();
    let chair = Person::For(report.unit.clone(), caucus::Slot::A);
    let of = room.record(&reported, &[chair]);
    let review = Review {
        header: room.fixture.header("hold"),
        unit: report.unit.clone(),
        of,
        decision: Decision::Hold,
        findings: Vec::new(),
        reason: StatedReason::parse("the chair has telephoned").unwrap(),
    };
    let reviewer = Person::Of(leaf::Role::Reviewer, 1);
    room.record(&Leaf::Review(review), &[reviewer]);
    report.unit.to_string()
}

fn waiting(room: &Room) -> u64 {
    let queues = room.view().queues().unwrap();
    let review = queues.iter().find(|queue| queue.queue == Queue::Review);
    review.unwrap().waiting
}

#[test]
fn the_next_review_is_one_of_those_that_are_counted() {
    let mut room = room();
    assert_eq!((waiting(&room), room.next(1, Queue::Review)), (0, None));
    let held = hold(&mut room);
    assert_eq!(waiting(&room), 1);
    let seen = room.next(1, Queue::Review).unwrap();
    assert_eq!(seen.unit, Some(held));
    assert_eq!((waiting(&room), room.next(2, Queue::Review)), (0, None));
}

#[test]
fn a_second_reviewer_disagrees_and_the_first_is_told_why() {
    let mut room = room();
    hold(&mut room);
    let item = room.next(1, Queue::Review).unwrap().id;
    let note = "accept".to_owned();
    assert_eq!(room.act(1, Act::Countersign { item, note }), DONE);
    assert_eq!(room.next(1, Queue::Review), None);
    room.next(2, Queue::Review).unwrap();
    let why = "nine are elected".to_owned();
    assert_eq!(room.act(2, Act::Disagree { item, why }), DONE);
    let seen = room.next(1, Queue::Review).unwrap();
    assert_eq!(seen.remarks[0].text, "nine are elected");
    assert!(matches!(
        seen.matter,
        ItemContent::Review { note: None, .. }
    ));
}
