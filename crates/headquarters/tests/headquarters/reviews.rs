//! Reviews: units under review, and two reviewers who may disagree.

use headquarters::{DeskAction, DeskReply, ItemContent, Queue, Role};
use ledger::View;
use receipt::Leaf;
use receipt::leaf::{self, Decision, Review, StatedReason};
use testkit::Person;

use crate::room::Room;

const DONE: DeskReply = DeskReply::Done { item: None };

fn room() -> Room {
    let mut room = Room::at_newest_rule_level(&[(1, Role::Reviewer), (2, Role::Reviewer)]);
    room.sign_in(1);
    room.sign_in(2);
    room
}

/// A precinct reports, and a reviewer puts it under review.
fn report_and_hold(room: &mut Room) -> String {
    let report = room.fixture.night.reports[0].clone();
    let report_leaf = Leaf::parse(&room.fixture.first_report_note(&report)).unwrap();
    let chair = Person::Unit(report.unit.clone(), caucus::Slot::A);
    let report_hash = room.record(&report_leaf, &[chair]);
    let review = Review {
        header: room.fixture.header("hold"),
        unit: report.unit.clone(),
        of: report_hash,
        decision: Decision::Hold,
        findings: Vec::new(),
        reason: StatedReason::parse("the chair has telephoned").unwrap(),
    };
    let reviewer = Person::Staff(leaf::Role::Reviewer, 1);
    room.record(&Leaf::Review(review), &[reviewer]);
    report.unit.to_string()
}

fn waiting_reviews(room: &Room) -> u64 {
    let queues = room.view().queues().unwrap();
    let review = queues.iter().find(|queue| queue.queue == Queue::Review);
    review.unwrap().waiting
}

#[test]
fn the_next_review_is_one_of_those_that_are_counted() {
    let mut room = room();
    assert_eq!(
        (waiting_reviews(&room), room.take_next(1, Queue::Review)),
        (0, None)
    );
    let held_unit = report_and_hold(&mut room);
    assert_eq!(waiting_reviews(&room), 1);
    let item = room.take_next(1, Queue::Review).unwrap();
    assert_eq!(item.unit, Some(held_unit));
    assert_eq!(
        (waiting_reviews(&room), room.take_next(2, Queue::Review)),
        (0, None)
    );
}

#[test]
fn a_second_reviewer_disagrees_and_the_first_is_told_why() {
    let mut room = room();
    report_and_hold(&mut room);
    let item = room.take_next(1, Queue::Review).unwrap().id;
    let note = "accept".to_owned();
    assert_eq!(room.act(1, DeskAction::Countersign { item, note }), DONE);
    assert_eq!(room.take_next(1, Queue::Review), None);
    room.take_next(2, Queue::Review).unwrap();
    let why = "nine are elected".to_owned();
    assert_eq!(room.act(2, DeskAction::Disagree { item, why }), DONE);
    let item_view = room.take_next(1, Queue::Review).unwrap();
    assert_eq!(item_view.remarks[0].text, "nine are elected");
    assert!(matches!(
        item_view.matter,
        ItemContent::Review { note: None, .. }
    ));
}

/// The chair of the first precinct replaces her report.
fn correct_report(room: &mut Room) {
    let report = room.fixture.night.reports[0].clone();
    let head = View::new(&room.state).head(&report.unit).unwrap().unwrap();
    let note = room
        .fixture
        .report_note(&report.unit, report.worksheet, 2, Some(head.hash));
    let chair = Person::Unit(report.unit, caucus::Slot::A);
    room.record(&Leaf::parse(&note).unwrap(), &[chair]);
}

/// A reviewer asks the chair of a precinct under review.
fn hold_and_ask_chair(room: &mut Room) -> String {
    let unit = report_and_hold(room);
    let item = room.take_next(1, Queue::Review).unwrap().id;
    let question = "read the second row again".to_owned();
    room.act(
        1,
        DeskAction::Ask {
            item,
            question,
            cells: Vec::new(),
            waits: true,
        },
    );
    assert_eq!(
        room.view().call_progress_by_unit().unwrap()[&unit]
            .questions
            .len(),
        1
    );
    unit
}

#[test]
fn a_correction_ends_its_question_call_and_review() {
    let mut room = room();
    hold_and_ask_chair(&mut room);
    assert_eq!(room.view().open_items().unwrap().len(), 2);
    correct_report(&mut room);
    assert!(room.view().call_progress_by_unit().unwrap().is_empty());
    assert!(room.view().open_items().unwrap().is_empty());
    assert_eq!(room.take_next(2, Queue::Calls), None);
    assert_eq!(room.ended_items().len(), 2);
}

#[test]
fn a_correction_leaves_the_call_that_the_chair_wants() {
    let mut room = room();
    let unit = hold_and_ask_chair(&mut room);
    room.request_call(0);
    correct_report(&mut room);
    assert!(
        room.view().call_progress_by_unit().unwrap()[&unit]
            .questions
            .is_empty()
    );
}

#[test]
fn a_dispute_waits_for_reviewers_until_it_is_answered() {
    let mut room = room();
    room.record_report(0);
    let unit = room.unit(0);
    let dispute = leaf::Dispute {
        header: room.fixture.header("dispute"),
        of: View::new(&room.state).head(&unit).unwrap().unwrap().hash,
        unit: unit.clone(),
        cells: vec![leaf::ClaimedCell {
            cell: room.fixture.night.rules.cells().last().unwrap(),
            claimed: 9,
        }],
        reason: StatedReason::parse("our captain counted nine").unwrap(),
    };
    let dispute_hash = room.record(
        &Leaf::Dispute(dispute),
        &[Person::Staff(leaf::Role::Observer, 1)],
    );
    assert_eq!(waiting_reviews(&room), 1);
    let review = room.take_next(1, Queue::Review).unwrap();
    assert_eq!(
        (review.unit, waiting_reviews(&room)),
        (Some(unit.to_string()), 0)
    );
    let item = review.id;
    let ending = headquarters::Ending::Settled;
    room.act(1, DeskAction::End { item, ending });
    assert_eq!(waiting_reviews(&room), 1);
    let answer = leaf::Answer {
        header: room.fixture.header("answer"),
        to: dispute_hash,
        upheld: leaf::YesNo::No,
        reason: StatedReason::parse("the sheet is right").unwrap(),
    };
    room.record(
        &Leaf::Answer(answer),
        &[Person::Staff(leaf::Role::Reviewer, 1)],
    );
    assert_eq!(
        (waiting_reviews(&room), room.take_next(1, Queue::Review)),
        (0, None)
    );
}

#[test]
fn version_follows_the_log_and_the_work_but_no_heartbeat() {
    let mut room = room();
    let version = |room: &Room| room.view().desk_version().unwrap().unwrap();
    let idle_version = version(&room);
    room.advance_seconds(45);
    room.act(1, DeskAction::Stay);
    assert_eq!(version(&room), idle_version);
    room.record_report(0);
    let reported = version(&room);
    room.request_call(1);
    assert!(reported != idle_version && version(&room) != reported);
}
