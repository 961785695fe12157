//! Calls: their order, the people who listen, and how a call leads to a report.

use headquarters::{
    Caller, ChairRequestKind, Command, DeskAction, DeskReply, Ending, ItemContent, NewCall, Queue,
    Refusal, Role,
};
use testkit::Person;

use crate::room::{Room, figures, refusal_of, signed};

const DONE: DeskReply = DeskReply::Done { item: None };

#[test]
fn an_item_is_in_one_pair_of_hands_and_a_person_holds_one_item() {
    let mut room = Room::at_first_rule_level(&[(1, Role::Operator), (2, Role::Operator)]);
    room.sign_in(1);
    room.sign_in(2);
    room.request_call(0);
    room.request_call(1);
    let one = room.take_next(1, Queue::Calls).unwrap();
    let other = room.take_next(2, Queue::Calls).unwrap();
    assert_ne!(one.id, other.id);
    assert_eq!(room.take_next(1, Queue::Photos).unwrap().id, one.id);
    let keep = DeskAction::Keep {
        item: other.id,
        cells: figures(&[]),
    };
    assert!(matches!(
        refusal_of(room.act(1, keep)),
        Refusal::Taken { .. }
    ));
}

/// If a tablet's battery is empty, the next person continues with what was typed there.
#[test]
fn item_of_a_silent_desk_returns_to_the_queue_with_its_cells() {
    let mut room = Room::at_first_rule_level(&[(1, Role::Operator), (2, Role::Operator)]);
    room.sign_in(1);
    room.request_call(0);
    let taken_item = room.take_next(1, Queue::Calls).unwrap();
    let cells = figures(&[("attendees", 41)]);
    let keep = DeskAction::Keep {
        item: taken_item.id,
        cells: cells.clone(),
    };
    assert_eq!(room.act(1, keep), DONE);
    room.advance_seconds(60);
    room.sign_in(2);
    assert_eq!(room.take_next(2, Queue::Calls), None);
    room.advance_seconds(150);
    let taken_over = room.take_next(2, Queue::Calls).unwrap();
    assert_eq!(taken_over.id, taken_item.id);
    assert_eq!(taken_over.typed.unwrap().cells, cells);
}

#[test]
fn a_caller_proves_the_precinct_and_other_callers_wait_apart() {
    let mut room = Room::at_first_rule_level(&[(1, Role::Operator)]);
    room.sign_in(1);
    let request = room.request(0, ChairRequestKind::NoCall);
    let stranger = room
        .fixture
        .key(&Person::Unit(room.unit(1), caucus::Slot::A));
    let note = signed(&request, &stranger);
    assert_eq!(
        refusal_of(room.apply(&Command::Chair { note })),
        Refusal::BadSignature
    );

    let unit = room.unit(0);
    let code = room.fixture.voucher(&unit).to_string();
    let call = |voucher: Option<String>| {
        DeskAction::PutIn(NewCall {
            phone: "515 555 0100".to_owned(),
            caller: "a caller".to_owned(),
            unit: Some(unit.to_string()),
            voucher,
        })
    };
    assert!(matches!(
        room.act(1, call(None)),
        DeskReply::Done { item: Some(_) }
    ));
    room.advance_seconds(1);
    assert!(matches!(
        room.act(1, call(Some(code))),
        DeskReply::Done { item: Some(_) }
    ));
    let other = room.fixture.voucher(&room.unit(1)).to_string();
    assert!(matches!(
        refusal_of(room.act(1, call(Some(other)))),
        Refusal::Malformed { .. }
    ));
    let first = room.take_next(1, Queue::Calls).unwrap();
    assert!(matches!(
        first.matter,
        ItemContent::Call {
            lane: Caller::Chair,
            ..
        }
    ));
}

/// A chair who also telephones does not wait twice, and is called at her current number.
#[test]
fn a_chair_who_telephones_keeps_the_place_that_she_has() {
    let mut room = Room::at_first_rule_level(&[(1, Role::Operator)]);
    room.sign_in(1);
    room.request_call(0);
    room.request_call(1);
    let unit = room.unit(0);
    let call = |caller: &str, voucher: Option<String>| {
        DeskAction::PutIn(NewCall {
            phone: "515 555 0999".to_owned(),
            caller: caller.to_owned(),
            unit: Some(unit.to_string()),
            voucher,
        })
    };
    let code = room.fixture.voucher(&unit).to_string();
    room.act(1, call("the chair", Some(code)));
    room.act(1, call("somebody who asks about her precinct", None));
    assert_eq!(room.view().queues().unwrap()[0].waiting, 3);
    let first = room.take_next(1, Queue::Calls).unwrap();
    let ItemContent::Call { phone, caller, .. } = first.matter else {
        panic!("no call");
    };
    assert_eq!(
        (phone.as_str(), caller.as_str()),
        ("515 555 0999", "the chair")
    );
}

/// The line breaks after the figures were read back. The same people can take the call again, and the listener's item
/// ends.
#[test]
fn a_call_that_broke_off_begins_anew() {
    let mut room = Room::at_first_rule_level(&[(1, Role::Operator), (2, Role::Operator)]);
    room.sign_in(1);
    room.sign_in(2);
    room.request_call(0);
    let call = room.take_next(1, Queue::Calls).unwrap().id;
    room.act(1, DeskAction::Listen { item: call });
    let listen_id = room.take_next(2, Queue::Calls).unwrap().id;
    for (person, item) in [(1, call), (2, listen_id)] {
        let read = DeskAction::Read {
            item,
            figures: figures(&[("attendees", 41)]),
            note: Some("a report".to_owned()),
        };
        assert!(matches!(room.act(person, read), DeskReply::Done { .. }));
    }
    let postpone = DeskAction::Later {
        item: call,
        minutes: 1,
    };
    assert_eq!(room.act(1, postpone), DONE);
    assert_eq!(room.item_of(2), None);
    assert_eq!(room.take_next(2, Queue::Calls), None);
    room.advance_seconds(61);
    let next_item = room.take_next(1, Queue::Calls).unwrap();
    assert_eq!(
        (next_item.id, next_item.read, next_item.to_sign),
        (call, false, None)
    );
}

/// A single key marks a call as a prank, and it is next to other keys.
#[test]
fn an_item_that_was_ended_by_mistake_can_be_reopened() {
    let mut room = Room::at_first_rule_level(&[(1, Role::Operator), (2, Role::Operator)]);
    room.sign_in(1);
    room.sign_in(2);
    room.request_call(0);
    let call = room.take_next(1, Queue::Calls).unwrap();
    let end = |ending| DeskAction::End {
        item: call.id,
        ending,
    };
    let reopen = DeskAction::Reopen { item: call.id };
    assert_eq!(refusal_of(room.act(1, reopen.clone())), Refusal::NoItem);
    room.act(1, end(Ending::Junk));
    assert_eq!(refusal_of(room.act(2, reopen.clone())), Refusal::NotYours);
    let reopen_reply = DeskReply::Done {
        item: Some(call.id),
    };
    assert_eq!(room.act(1, reopen.clone()), reopen_reply);
    assert_eq!(room.item_of(1), Some(call.clone()));
    assert!(room.ended_items().is_empty());
    assert_eq!(room.view().queues().unwrap()[0].ended, 0);
    assert_eq!(room.view().staff().unwrap()[0].ended, 0);
    let leaf = "ab".repeat(32);
    room.act(1, end(Ending::Recorded { leaf }));
    assert_eq!(refusal_of(room.act(1, reopen)), Refusal::NotYours);
}

#[test]
fn nothing_is_called_recorded_whose_leaf_does_not_exist() {
    let mut room = Room::at_first_rule_level(&[(1, Role::Operator)]);
    room.sign_in(1);
    room.raise_rule_level();
    room.request_call(0);
    let item = room.take_next(1, Queue::Calls).unwrap().id;
    let recorded = |leaf: &str| DeskAction::End {
        item,
        ending: Ending::Recorded {
            leaf: leaf.to_owned(),
        },
    };
    let other_leaf = room.record_report(1);
    for leaf in ["ab".repeat(32).as_str(), "no hash", &other_leaf] {
        let refusal = refusal_of(room.act(1, recorded(leaf)));
        assert_eq!(refusal, Refusal::NotRecorded, "{leaf}");
    }
    assert!(room.item_of(1).is_some());
    let own_leaf = room.record_report(0);
    assert_eq!(room.act(1, recorded(&own_leaf)), DONE);
}

#[test]
fn a_chair_knows_her_place_and_may_change_her_mind() {
    let mut room = Room::at_first_rule_level(&[(1, Role::Operator)]);
    room.sign_in(1);
    for unit_index in 0..4 {
        room.request_call(unit_index);
        room.advance_seconds(1);
    }
    // She asks twice, but waits once, at her first place.
    room.request_call(1);
    assert_eq!(room.view().queues().unwrap()[0].waiting, 4);
    room.take_next(1, Queue::Calls).unwrap();
    let progress_of = |room: &Room, unit_index: usize| {
        let unit = room.unit(unit_index).to_string();
        room.view().call_progress_by_unit().unwrap().remove(&unit)
    };
    assert_eq!(progress_of(&room, 0).unwrap().ahead, None);
    assert_eq!(progress_of(&room, 1).unwrap().ahead, Some(0));
    let last = progress_of(&room, 3).unwrap();
    assert_eq!(last.ahead, Some(2));
    // A call of eight minutes is in progress, and two more come before hers.
    assert_eq!(last.wait_seconds, Some(24 * 60));
    assert!(matches!(
        room.send_wish(2, ChairRequestKind::NoCall),
        DeskReply::Done { item: Some(_) }
    ));
    assert_eq!(progress_of(&room, 2), None);
    assert_eq!(progress_of(&room, 3).unwrap().ahead, Some(1));
}

#[test]
fn a_chair_learns_that_her_figures_are_signed() {
    let mut room = Room::at_first_rule_level(&[(1, Role::Operator)]);
    room.sign_in(1);
    room.request_call(0);
    let item = room.take_next(1, Queue::Calls).unwrap().id;
    let unit = room.unit(0).to_string();
    for (note, signatures) in [(None, 0), (Some("a note".to_owned()), 1)] {
        let figures = figures(&[("attendees", 41)]);
        room.act(
            1,
            DeskAction::Read {
                item,
                figures,
                note,
            },
        );
        assert_eq!(
            room.view().call_progress_by_unit().unwrap()[&unit].signatures,
            signatures
        );
    }
}

#[test]
fn a_call_that_lacks_only_a_signature_comes_before_older_ones() {
    let mut room = Room::at_first_rule_level(&[(1, Role::Operator), (2, Role::Operator)]);
    room.raise_rule_level();
    room.sign_in(1);
    room.sign_in(2);
    let postpone = |item, minutes| DeskAction::Later { item, minutes };
    room.request_call(0);
    let older = room.take_next(1, Queue::Calls).unwrap().id;
    room.act(1, postpone(older, 1));
    room.advance_seconds(1);
    room.request_call(1);
    for (person, attendees) in [(1, 41), (2, 14)] {
        let item = room.take_next(person, Queue::Calls).unwrap().id;
        let read = DeskAction::Read {
            item,
            figures: figures(&[("attendees", attendees)]),
            note: Some("a note".to_owned()),
        };
        assert_ne!(item, older);
        room.act(person, read);
        room.act(person, postpone(item, 0));
    }
    room.advance_seconds(61);
    assert_eq!(
        room.take_next(1, Queue::Calls).unwrap().differs_in,
        ["attendees"]
    );
}

/// The operator has written a report with the voucher. A second person hears the figures read back and also writes them
/// down. Once both have the same figures, the second person signs too.
#[test]
fn two_people_hear_a_report_and_one_ends_the_call_for_both() {
    let mut room = Room::at_first_rule_level(&[(1, Role::Operator), (2, Role::Operator)]);
    room.sign_in(1);
    room.sign_in(2);
    room.request_call(0);
    let call = room.take_next(1, Queue::Calls).unwrap().id;
    assert_eq!(
        room.act(1, DeskAction::Listen { item: call }),
        DeskReply::Done { item: Some(call) }
    );
    let listen_item = room.take_next(2, Queue::Calls).unwrap();
    assert!(matches!(listen_item.matter, ItemContent::Listen { .. }));

    let read = |item, cells: &[(&str, u64)], note: Option<&str>| DeskAction::Read {
        item,
        figures: figures(cells),
        note: note.map(str::to_owned),
    };
    room.act(
        2,
        read(listen_item.id, &[("attendees", 41), ("biden", 12)], None),
    );
    room.act(
        1,
        read(call, &[("attendees", 41), ("biden", 21)], Some("a note")),
    );
    for (person, item) in [(1, call), (2, listen_item.id)] {
        let item_view = room.item_of(person).unwrap();
        assert_eq!((item_view.id, item_view.to_sign), (item, None));
        assert_eq!(item_view.differs_in, ["biden"]);
    }
    // The caller repeats the figure: the second person was right.
    room.act(
        1,
        read(
            call,
            &[("attendees", 41), ("biden", 12)],
            Some("a better note"),
        ),
    );
    assert_eq!(room.item_of(1).unwrap().to_sign, None);
    let item_view = room.item_of(2).unwrap();
    assert_eq!(item_view.to_sign.as_deref(), Some("a better note"));
    assert!(item_view.differs_in.is_empty());

    let ending = Ending::Recorded {
        leaf: "ab".repeat(32),
    };
    assert_eq!(
        room.act(
            2,
            DeskAction::End {
                item: listen_item.id,
                ending
            }
        ),
        DONE
    );
    assert_eq!((room.item_of(1), room.item_of(2)), (None, None));
    assert_eq!(room.view().queues().unwrap()[0].ended, 1);
}

#[test]
fn a_call_back_keeps_its_place_and_a_supervisor_gets_what_is_handed_over() {
    let mut room = Room::at_first_rule_level(&[(1, Role::Operator), (2, Role::Supervisor)]);
    room.sign_in(1);
    room.sign_in(2);
    room.request_call(0);
    room.advance_seconds(1);
    room.request_call(1);
    let first = room.take_next(1, Queue::Calls).unwrap().id;
    let postpone = DeskAction::Later {
        item: first,
        minutes: 2,
    };
    assert_eq!(room.act(1, postpone), DONE);
    let second = room.take_next(1, Queue::Calls).unwrap().id;
    assert_ne!(first, second);
    let hand_over = DeskAction::HandOver {
        item: second,
        why: "she wants to speak with somebody".to_owned(),
    };
    assert_eq!(room.act(1, hand_over), DONE);
    room.advance_seconds(130);
    assert_eq!(room.take_next(1, Queue::Calls).unwrap().id, first);
    let supervisor_item = room.take_next(2, Queue::Calls).unwrap();
    assert_eq!(supervisor_item.id, second);
    assert_eq!(supervisor_item.remarks[0].by, "Person 1");
}
