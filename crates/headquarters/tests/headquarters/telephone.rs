//! Calls whose figures two people take down one after the other. No chair waits for a listener, and no typed text is
//! lost.

use std::collections::BTreeMap;

use headquarters::{
    Caller, Contact, DeskAction, DeskReply, Ending, ItemContent, ItemId, ItemView, NewCall, Queue,
    Refusal, Role,
};

use crate::room::{Room, figures, refusal_of};

const DONE: DeskReply = DeskReply::Done { item: None };

fn read(item: ItemId, figures: &BTreeMap<String, String>) -> DeskAction {
    DeskAction::Read {
        item,
        figures: figures.clone(),
        note: Some(format!("a report with {figures:?}")),
    }
}

const fn put_back(item: ItemId) -> DeskAction {
    DeskAction::Later { item, minutes: 0 }
}

fn item_id_of(answer: &DeskReply) -> ItemId {
    let DeskReply::Done { item: Some(item) } = answer else {
        panic!("{answer:?}");
    };
    *item
}

fn room_with_operators(count: u32) -> Room {
    let people: Vec<(u32, Role)> = (1..=count).map(|number| (number, Role::Operator)).collect();
    let mut room = Room::at_newest_rule_level(&people);
    (1..=count).for_each(|person| room.sign_in(person));
    room
}

/// A person's telephone rings, and the caller reads out a code.
fn answer_call(room: &mut Room, person: u32, unit_index: usize) -> ItemView {
    let item = item_id_of(&room.act(person, DeskAction::TakeCall));
    let unit = room.unit(unit_index);
    let code = room.fixture.voucher(&unit).to_string();
    let identify = DeskAction::Identify {
        item,
        unit: unit.to_string(),
        code,
    };
    item_id_of(&room.act(person, identify));
    room.item_of(person).unwrap()
}

/// Every operator is on a call when the figures have been read back, so none is free to listen.
#[test]
fn twelve_operators_on_calls_never_wait_for_each_other() {
    let mut room = room_with_operators(12);
    let first: Vec<ItemView> = (1..=12)
        .map(|person| answer_call(&mut room, person, usize::try_from(person).unwrap() - 1))
        .collect();
    for (person, call) in (1..).zip(&first) {
        assert_eq!(
            room.act(person, DeskAction::Listen { item: call.id }),
            DeskReply::Done {
                item: Some(call.id)
            }
        );
        let sheet = figures(&[("attendees", 40 + u64::from(person))]);
        room.act(person, read(call.id, &sheet));
        assert_eq!(room.act(person, put_back(call.id)), DONE, "{person} waits");
    }
    // Each operator immediately gets a call that another one has taken down, without its figures.
    for person in 1..=12 {
        let call = room.take_next(person, Queue::Calls).unwrap();
        assert!(matches!(call.matter, ItemContent::Call { .. }));
        assert_eq!(
            (call.typed, call.read, call.read_by_others),
            (None, false, 1)
        );
        assert!(
            call.voucher.is_some(),
            "the chair would have to read out another code"
        );
        let taker = 1 + first.iter().position(|taken| taken.id == call.id).unwrap();
        assert_ne!(u32::try_from(taker).unwrap(), person);
        let sheet = figures(&[("attendees", 40 + u64::try_from(taker).unwrap())]);
        room.act(person, read(call.id, &sheet));
        assert!(room.item_of(person).unwrap().to_sign.is_some());
        let leaf = room.record_report(taker - 1);
        let recorded = DeskAction::End {
            item: call.id,
            ending: Ending::Recorded { leaf },
        };
        assert_eq!(room.act(person, recorded), DONE);
    }
    assert_eq!(room.view().queues().unwrap()[0].waiting, 0);
    // Both people who worked on a call are credited.
    for member in room.view().staff().unwrap() {
        assert_eq!(member.ended, 2, "{}", member.name);
    }
}

#[test]
fn a_difference_is_shown_to_both_once_both_have_finished() {
    let mut room = room_with_operators(3);
    let call = answer_call(&mut room, 1, 0).id;
    room.act(1, read(call, &figures(&[("attendees", 41), ("biden", 15)])));
    room.act(1, put_back(call));
    assert_eq!(
        room.take_next(1, Queue::Calls),
        None,
        "she would check herself"
    );
    let second = room.take_next(2, Queue::Calls).unwrap();
    assert!(second.differences.is_empty());
    room.act(2, read(call, &figures(&[("attendees", 41), ("biden", 51)])));
    let item = room.item_of(2).unwrap();
    assert_eq!(item.to_sign, None);
    let [difference] = item.differences.as_slice() else {
        panic!("{:?}", item.differences);
    };
    assert_eq!(difference.name, "biden");
    assert_eq!(difference.own.as_deref(), Some("51"));
    assert_eq!(difference.other.as_deref(), Some("15"));
    assert_eq!(difference.by, "Person 1");
    // The chair repeats 51. The first operator has to sign that, and there is no third call.
    room.act(2, put_back(call));
    assert_eq!(room.take_next(2, Queue::Calls), None);
    assert_eq!(room.take_next(3, Queue::Calls), None);
    let returned_call = room.take_next(1, Queue::Calls).unwrap();
    assert_eq!(returned_call.typed.unwrap().cells["biden"], "15");
    assert_eq!(returned_call.differences[0].other.as_deref(), Some("51"));
    room.act(1, read(call, &figures(&[("attendees", 41), ("biden", 51)])));
    assert!(room.item_of(1).unwrap().to_sign.is_some());
}

/// If one of two people who disagree has left, somebody else calls the chair.
#[test]
fn a_difference_does_not_wait_for_somebody_who_has_left() {
    let mut room = room_with_operators(3);
    let call = answer_call(&mut room, 1, 0).id;
    for (person, biden) in [(1, 15), (2, 51)] {
        room.take_next(person, Queue::Calls);
        room.act(person, read(call, &figures(&[("biden", biden)])));
        room.act(person, put_back(call));
    }
    assert_eq!(room.act(1, DeskAction::SignOut), DONE);
    let third = room.take_next(3, Queue::Calls).unwrap();
    assert_eq!((third.id, third.typed), (call, None));
}

#[test]
fn postponed_call_keeps_its_typed_cells() {
    let mut room = room_with_operators(2);
    let call = answer_call(&mut room, 1, 0).id;
    let cells = figures(&[("attendees", 41)]);
    let keep = DeskAction::Keep {
        item: call,
        cells: cells.clone(),
    };
    room.act(1, keep);
    let note = DeskAction::AddNote {
        item: call,
        text: "the line dropped".to_owned(),
    };
    room.act(1, note);
    room.act(
        1,
        DeskAction::Later {
            item: call,
            minutes: 10,
        },
    );
    assert_eq!(room.take_next(2, Queue::Calls), None);
    room.advance_seconds(601);
    room.sign_in(2);
    let next_item = room.take_next(2, Queue::Calls).unwrap();
    assert_eq!(next_item.typed.unwrap().cells, cells);
    assert_eq!(next_item.remarks[0].text, "the line dropped");
    assert!(next_item.remarks[0].at.is_some());
}

#[test]
fn second_call_goes_to_the_operator_who_began_the_first_only_as_the_last_and_empty() {
    let mut room = room_with_operators(3);
    let item = answer_call(&mut room, 1, 0).id;
    let cells = figures(&[("attendees", 41)]);
    let keep = DeskAction::Keep {
        item,
        cells: cells.clone(),
    };
    room.act(1, keep);
    room.act(1, put_back(item));
    assert_eq!(
        room.take_next(2, Queue::Calls)
            .unwrap()
            .typed
            .unwrap()
            .cells,
        cells
    );
    room.act(2, read(item, &cells));
    room.act(2, put_back(item));
    assert_eq!(room.take_next(1, Queue::Calls), None);
    room.act(3, DeskAction::SignOut);
    assert_eq!(room.take_next(1, Queue::Calls).unwrap().typed, None);
}

#[test]
fn reopen_takes_back_an_item_however_it_was_left() {
    let mut room = room_with_operators(2);
    let call = answer_call(&mut room, 1, 0).id;
    let reopen = DeskAction::Reopen { item: call };
    let ways_to_leave = [
        DeskAction::Later {
            item: call,
            minutes: 10,
        },
        DeskAction::HandOver {
            item: call,
            why: "she asks for somebody else".to_owned(),
        },
        DeskAction::End {
            item: call,
            ending: Ending::Junk,
        },
    ];
    for way_to_leave in ways_to_leave {
        assert_eq!(room.act(1, way_to_leave), DONE);
        assert_eq!(refusal_of(room.act(2, reopen.clone())), Refusal::NotYours);
        assert_eq!(item_id_of(&room.act(1, reopen.clone())), call);
    }
    room.act(1, put_back(call));
    room.take_next(2, Queue::Calls).unwrap();
    assert!(matches!(
        refusal_of(room.act(1, reopen)),
        Refusal::Taken { .. }
    ));
}

/// She waits in the queue and also telephones. Both calls become one, with everything that was typed for it.
#[test]
fn a_caller_who_waits_already_keeps_what_was_taken_down() {
    let mut room = room_with_operators(2);
    let call = answer_call(&mut room, 1, 0).id;
    let contact = Contact {
        phone: "515 555 0144".to_owned(),
        caller: "Bob Chen".to_owned(),
    };
    room.act(
        1,
        DeskAction::Reach {
            item: call,
            contact,
        },
    );
    room.act(1, read(call, &figures(&[("attendees", 41)])));
    room.act(1, put_back(call));
    let next_item = answer_call(&mut room, 2, 0);
    assert_eq!((next_item.id, next_item.read_by_others), (call, 1));
    let ItemContent::Call {
        phone,
        caller,
        lane,
    } = next_item.matter
    else {
        panic!("no call");
    };
    assert_eq!(
        (phone.as_str(), caller.as_str(), lane),
        ("515 555 0144", "Bob Chen", Caller::Chair)
    );
    assert_eq!(room.view().queues().unwrap()[0].waiting, 0);
}

#[test]
fn a_code_is_found_in_every_spelling_and_before_its_end() {
    let mut room = room_with_operators(1);
    let unit = room.unit(0).to_string();
    let code = room.fixture.voucher(&room.unit(0)).to_string();
    let symbols = code.replace('-', "");
    let find =
        |room: &Room, typed: &str, unit: Option<&str>| room.view().find_code(typed, unit).unwrap();
    let spellings = [
        code.to_lowercase(),
        code.replace('-', " "),
        symbols.replace('0', "o").replace('1', "l"),
        symbols.split_at(15).0.to_owned(),
    ];
    for typed in spellings {
        let found = find(&room, &typed, None).unwrap().unwrap();
        assert_eq!(
            (found.unit, found.code, found.used),
            (unit.clone(), code.clone(), false),
            "{typed}"
        );
    }
    assert!(
        find(&room, symbols.split_at(13).0, Some(&unit))
            .unwrap()
            .is_some()
    );
    assert!(
        find(&room, &code, Some(room.unit(1).as_str()))
            .unwrap()
            .is_none()
    );
    assert!(find(&room, "no code", None).is_err());

    let other = DeskAction::Identify {
        item: item_id_of(&room.act(1, DeskAction::TakeCall)),
        unit: room.unit(1).to_string(),
        code,
    };
    assert!(matches!(
        refusal_of(room.act(1, other)),
        Refusal::Malformed { .. }
    ));
}

/// Nodes of the previous release do not know these acts, and clear the readings of a call.
#[test]
fn nothing_changes_before_every_node_follows_the_new_rules() {
    let mut room = Room::at_first_rule_level(&[(1, Role::Operator), (2, Role::Operator)]);
    room.sign_in(1);
    assert!(matches!(
        refusal_of(room.act(1, DeskAction::TakeCall)),
        Refusal::Malformed { .. }
    ));
    let call = NewCall {
        phone: "515 555 0100".to_owned(),
        caller: "a caller".to_owned(),
        unit: None,
        voucher: None,
    };
    let call = item_id_of(&room.act(1, DeskAction::PutIn(call)));
    room.take_next(1, Queue::Calls);
    room.act(1, read(call, &figures(&[("attendees", 41)])));
    room.act(1, put_back(call));
    let next_item = room.take_next(1, Queue::Calls).unwrap();
    assert_eq!((next_item.id, next_item.read), (call, false));
}

#[test]
fn an_operator_sees_the_earlier_reports_of_the_callers_precinct() {
    let mut room = room_with_operators(1);
    let call = answer_call(&mut room, 1, 0).id;
    room.act(
        1,
        DeskAction::End {
            item: call,
            ending: Ending::Settled,
        },
    );
    answer_call(&mut room, 1, 0);
    answer_call(&mut room, 1, 1);
    let history = room.view().items_of_unit(room.unit(0).as_str()).unwrap();
    let ends: Vec<_> = history.iter().map(|item| item.how.clone()).collect();
    assert_eq!(ends, [Some(Ending::Settled), None]);
    assert_eq!(history[0].by.as_deref(), Some("Person 1"));
}

#[test]
fn take_call_twice_leaves_no_blank_call_in_the_queue() {
    let mut room = room_with_operators(2);
    room.act(1, DeskAction::TakeCall);
    let item = item_id_of(&room.act(1, DeskAction::TakeCall));
    assert_eq!(room.item_of(1).unwrap().id, item);
    assert_eq!(room.take_next(2, Queue::Calls), None);
}
