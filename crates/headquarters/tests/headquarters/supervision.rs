//! Rules from [`RuleLevel::SUPERVISION`] on: what supervisors do with the queues, who is credited, and comments.

use std::collections::BTreeMap;
use std::time::Duration;

use headquarters::{
    DeskAction, DeskReply, Ending, ItemId, OpenItem, Pace, PersonNumber, Queue, Refusal, Role,
    WaitReason,
};

use crate::room::{Room, figures, refusal_of};

const DONE: DeskReply = DeskReply::Done { item: None };

/// A supervisor, three operators and a reviewer, who are all present, and `calls` chairs who wait to be called.
fn room(calls: usize) -> Room {
    let people = [
        (1, Role::Supervisor),
        (2, Role::Operator),
        (3, Role::Operator),
        (4, Role::Operator),
        (5, Role::Reviewer),
    ];
    let mut room = Room::at_newest_rule_level(&people);
    for (number, _) in people {
        room.sign_in(number);
    }
    for unit_index in 0..calls {
        room.request_call(unit_index);
        room.advance_seconds(1);
    }
    room
}

fn items(room: &Room) -> Vec<OpenItem> {
    room.view().open_items().unwrap()
}

fn give(item: ItemId, person: u32) -> DeskAction {
    let person = PersonNumber(person);
    DeskAction::Give { item, person }
}

fn assign(people: &[u32], queue: Queue) -> DeskAction {
    let people = people.iter().copied().map(PersonNumber).collect();
    DeskAction::Assign { people, queue }
}

fn ended_count(room: &Room, person: u32) -> u32 {
    let person = room.view().person(PersonNumber(person)).unwrap();
    person.unwrap().ended
}

#[test]
fn a_supervisor_opens_what_was_handed_over_and_sees_who_did_it_and_why() {
    let mut room = room(1);
    let item = room.take_next(2, Queue::Calls).unwrap().id;
    let why = "She speaks only Somali".to_owned();
    assert_eq!(room.act(2, DeskAction::HandOver { item, why }), DONE);
    assert_eq!(room.take_next(3, Queue::Calls), None);
    let [open] = items(&room).try_into().unwrap();
    assert_eq!((open.awaits, open.holder), (WaitReason::Supervisor, None));
    let handover = open.handed_over.unwrap();
    assert_eq!(
        (handover.by.as_str(), handover.text.as_str()),
        ("Person 2", "She speaks only Somali")
    );
    assert_eq!(
        refusal_of(room.act(3, DeskAction::Open { item })),
        Refusal::NotYours
    );
    assert_eq!(
        room.act(1, DeskAction::Open { item }),
        DeskReply::Done { item: Some(item) }
    );
    assert_eq!(room.item_of(1).unwrap().id, item);
    room.act(1, DeskAction::Later { item, minutes: 0 });
    assert_eq!(items(&room)[0].awaits, WaitReason::Anybody);
}

#[test]
fn supervisor_cannot_take_an_item_from_its_holder() {
    let mut room = room(1);
    let item = room.take_next(2, Queue::Calls).unwrap().id;
    let taken_refusal = Refusal::Taken {
        by: "Person 2".to_owned(),
    };
    assert_eq!(
        refusal_of(room.act(1, DeskAction::Open { item })),
        taken_refusal
    );
    assert_eq!(refusal_of(room.act(1, give(item, 3))), taken_refusal);
    // A person who has left no longer works on anything.
    room.advance_seconds(4 * 60);
    room.sign_in(1);
    room.sign_in(3);
    assert_eq!(room.act(1, give(item, 3)), DONE);
    assert_eq!(room.item_of(2), None);
    assert_eq!(room.take_next(3, Queue::Photos).unwrap().id, item);
}

#[test]
fn given_item_is_next_for_its_person_and_hidden_from_others() {
    let mut room = room(2);
    let [first, second] = [0, 1].map(|at| items(&room)[at].id);
    assert_eq!(room.act(1, give(first, 3)), DONE);
    assert_eq!(items(&room)[0].given_to, Some(PersonNumber(3)));
    let reserved = room.view().reserved_item(PersonNumber(3)).unwrap();
    assert_eq!(reserved.unwrap().id, first);
    assert_eq!(room.take_next(2, Queue::Calls).unwrap().id, second);
    assert_eq!(room.take_next(4, Queue::Calls), None);
    assert_eq!(room.take_next(3, Queue::Photos).unwrap().id, first);
    assert_eq!(room.view().reserved_item(PersonNumber(3)).unwrap(), None);
}

#[test]
fn given_item_returns_to_the_queue_if_it_is_not_taken() {
    let mut room = room(1);
    let item = items(&room)[0].id;
    assert_eq!(room.act(1, give(item, 3)), DONE);
    for _ in 0..5 {
        room.advance_seconds(2 * 60);
        for person in [2, 3] {
            assert_eq!(room.act(person, DeskAction::Stay), DONE);
        }
    }
    assert_eq!(room.take_next(2, Queue::Calls).unwrap().id, item);
}

#[test]
fn an_item_goes_only_to_people_who_can_finish_it() {
    let mut room = room(1);
    let item = items(&room)[0].id;
    assert_eq!(refusal_of(room.act(1, give(item, 5))), Refusal::NotForThem);
    assert_eq!(refusal_of(room.act(1, give(item, 9))), Refusal::UnknownCard);
    assert_eq!(refusal_of(room.act(2, give(item, 3))), Refusal::NotYours);
}

#[test]
fn moving_several_people_leaves_somebody_in_each_queue() {
    let mut room = room(0);
    let all = assign(&[2, 3, 4], Queue::Photos);
    let queue = Queue::Calls;
    assert_eq!(
        refusal_of(room.act(1, all)),
        Refusal::EmptiesQueue { queue }
    );
    assert_eq!(room.act(1, assign(&[2, 3], Queue::Photos)), DONE);
    assert_eq!(room.act(1, assign(&[4], Queue::Photos)), DONE);
}

#[test]
fn a_person_is_told_who_sent_them_until_they_take_an_item() {
    let mut room = room(1);
    let queue_change_of = |room: &Room| {
        room.view()
            .person(PersonNumber(2))
            .unwrap()
            .unwrap()
            .queue_change
    };
    assert_eq!(room.act(1, assign(&[2], Queue::Calls)), DONE);
    assert_eq!(queue_change_of(&room), None, "she was there already");
    assert_eq!(room.act(1, assign(&[2], Queue::Photos)), DONE);
    assert_eq!(queue_change_of(&room).unwrap().by, PersonNumber(1));
    assert!(room.take_next(2, Queue::Calls).is_some());
    assert_eq!(queue_change_of(&room), None);
}

#[test]
fn a_reported_call_is_done_by_the_operator_and_by_who_has_listened() {
    let mut room = room(1);
    let call = room.take_next(2, Queue::Calls).unwrap().id;
    room.act(2, DeskAction::Listen { item: call });
    let listen = room.take_next(3, Queue::Calls).unwrap().id;
    for (person, item) in [(2, call), (3, listen)] {
        let figures = figures(&[("attendees", 41)]);
        let note = None;
        room.act(
            person,
            DeskAction::Read {
                item,
                figures,
                note,
            },
        );
    }
    let leaf = room.record_report(0);
    let ending = Ending::Recorded { leaf };
    assert_eq!(
        room.act(
            3,
            DeskAction::End {
                item: listen,
                ending
            }
        ),
        DONE
    );
    assert_eq!(
        [2, 3, 4].map(|person| ended_count(&room, person)),
        [1, 1, 0]
    );
}

#[test]
fn calls_that_wait_for_their_time_are_counted_apart() {
    let mut room = room(2);
    let item = room.take_next(2, Queue::Calls).unwrap().id;
    room.act(2, DeskAction::Later { item, minutes: 10 });
    let calls = &room.view().queues().unwrap()[0];
    assert_eq!((calls.waiting, calls.later), (2, 1));
}

#[test]
fn everybody_reads_what_somebody_writes_about_a_precinct() {
    let mut room = room(0);
    let unit = room.unit(0).to_string();
    let comment = |text: &str| DeskAction::Comment {
        unit: unit.clone(),
        text: text.to_owned(),
    };
    assert_eq!(
        room.act(5, comment("The school is closed; they meet next door.")),
        DONE
    );
    let comments = room.view().comments(&unit).unwrap();
    assert_eq!(
        (comments[0].by.as_str(), comments[0].at),
        ("Person 5", room.now)
    );
    assert_eq!(
        room.view().comment_counts().unwrap(),
        BTreeMap::from([(unit.clone(), 1)])
    );
    for text in [" ", &"long ".repeat(300)] {
        let refusal = refusal_of(room.act(5, comment(text)));
        assert!(refusal.to_string().contains("1 to 1000 bytes"), "{refusal}");
    }
    let elsewhere = DeskAction::Comment {
        unit: "ELSEWHERE".to_owned(),
        text: "?".to_owned(),
    };
    assert_eq!(refusal_of(room.act(5, elsewhere)), Refusal::UnknownUnit);
}

/// Nodes of an earlier release do not know these acts.
#[test]
fn new_acts_wait_until_every_node_knows_them() {
    let mut room = Room::at_first_rule_level(&[(1, Role::Supervisor), (2, Role::Operator)]);
    room.sign_in(1);
    room.request_call(0);
    let item = items(&room)[0].id;
    let unit = room.unit(0).to_string();
    let text = "?".to_owned();
    for act in [
        DeskAction::Open { item },
        give(item, 2),
        DeskAction::Comment { unit, text },
    ] {
        let refusal = refusal_of(room.act(1, act));
        assert!(refusal.to_string().contains("no such command"), "{refusal}");
    }
    assert_eq!(room.act(1, assign(&[1, 2], Queue::Photos)), DONE);
}

/// 561 precincts are missing, and 130 have reported within half an hour. Three operators are free, and two calls wait.
#[test]
fn the_forecast_covers_precincts_that_have_not_reported() {
    let room = room(2);
    let pace = Pace {
        reported: 1_204,
        expected_reports: 1_765,
        recent_reports: 130,
        recent_period: Duration::from_mins(30),
        since_last_report: Some(Duration::from_mins(1)),
    };
    let forecast = room.view().forecast(pace).unwrap();
    assert_eq!(forecast.last_in_seconds, Some(561 * 1_800 / 130));
    assert_eq!(forecast.free_people, 2);
    assert!(forecast.last_with_them_seconds < forecast.last_in_seconds);
    let long_pause = Some(Duration::from_mins(9));
    let stopped = room
        .view()
        .forecast(Pace {
            since_last_report: long_pause,
            ..pace
        })
        .unwrap();
    assert_eq!(
        (stopped.last_in_seconds, stopped.quiet_seconds),
        (None, Some(540))
    );
    let without_reports = room
        .view()
        .forecast(Pace {
            recent_reports: 0,
            ..pace
        })
        .unwrap();
    assert_eq!(
        (
            without_reports.last_in_seconds,
            without_reports.last_with_them_seconds
        ),
        (None, None)
    );
}
