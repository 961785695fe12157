//! Chairs: the registrars' phone list, calls to chairs, and messages in both directions.

use std::collections::BTreeSet;

use headquarters::{
    Addressees, ChairContact, ChairList, ChairMessage, ChairRequestKind, ChairView, Command,
    DeskAction, DeskReply, Ending, ItemContent, ItemId, ListedChair, Queue, Refusal, Role,
};
use receipt::Leaf;
use receipt::leaf::{self, Enrol, KeyPurpose, StatedReason};
use testkit::Person;
use tlog::{KeyName, SignerKey, b64};

use crate::room::{Room, refusal_of, signed};

const DONE: DeskReply = DeskReply::Done { item: None };
const MINUTE: u64 = 60;

fn room() -> Room {
    let people = [
        (1, Role::Supervisor),
        (2, Role::Operator),
        (3, Role::Operator),
    ];
    let mut room = Room::at_newest_rule_level(&people);
    for (person, _) in people {
        room.sign_in(person);
    }
    room
}

pub(crate) fn listed_chair(
    room: &Room,
    unit_index: usize,
    phone: &str,
    ends: Option<u64>,
) -> ListedChair {
    ListedChair {
        unit: room.unit(unit_index).to_string(),
        people: vec![ChairContact {
            name: "Ana Núñez".to_owned(),
            phone: phone.to_owned(),
        }],
        ends,
    }
}

pub(crate) fn apply_list(room: &mut Room, time: u64, chairs: Vec<ListedChair>) -> DeskReply {
    let registrar = room.fixture.key(&Person::Staff(leaf::Role::Registrar, 1));
    apply_list_by(room, time, chairs, &registrar)
}

fn apply_list_by(
    room: &mut Room,
    time: u64,
    chairs: Vec<ListedChair>,
    key: &SignerKey,
) -> DeskReply {
    room.apply(&list_command(room, time, chairs, key))
}

fn list_command(room: &Room, time: u64, chairs: Vec<ListedChair>, key: &SignerKey) -> Command {
    let content = ChairList {
        election: room.fixture.election.to_string(),
        genesis: b64::encode_hash(&room.fixture.genesis()),
        time,
        chairs,
    };
    let note = signed(&content, key);
    Command::Chairs { note }
}

/// Otherwise the time for a whole list grows with the square of the election's size.
#[test]
fn list_of_chairs_reads_no_other_units_or_keys() {
    let room = room();
    let registrar = room.fixture.key(&Person::Staff(leaf::Role::Registrar, 1));
    let chairs = (0..10).map(|index| listed_chair(&room, index, "515 555 0100", None));
    let command = list_command(&room, room.now, chairs.collect(), &registrar);
    assert_eq!(room.rows_scanned(&command), 1);
}

fn chair_view(room: &Room, unit_index: usize) -> ChairView {
    let unit = room.unit(unit_index).to_string();
    let chairs = room.view().chairs().unwrap();
    chairs.into_iter().find(|chair| chair.unit == unit).unwrap()
}

/// Enrols a signing key for a person's browser.
pub(crate) fn enrol(room: &mut Room, person: u32) -> SignerKey {
    let name = format!("{}/person/{person}", room.fixture.election);
    let seed = [u8::try_from(person).unwrap(); 32];
    let key = SignerKey::from_seed(KeyName::parse(&name).unwrap(), seed);
    let vkey = key.verifier().to_string();
    assert_eq!(
        room.act(person, DeskAction::OfferKey { vkey, card: None }),
        DONE
    );
    let enrol = Enrol {
        header: room.fixture.header(&name),
        purpose: KeyPurpose::Role(leaf::Role::Operator),
        key: key.verifier().clone(),
        replaces: None,
        reason: StatedReason::parse("works here").unwrap(),
    };
    let registrars = [1, 2].map(|number| Person::Staff(leaf::Role::Registrar, number));
    room.record(&Leaf::Enrol(enrol), &registrars);
    key
}

pub(crate) fn message(room: &Room, to: Addressees, text: &str, key: &SignerKey) -> DeskAction {
    let content = ChairMessage {
        election: room.fixture.election.to_string(),
        genesis: b64::encode_hash(&room.fixture.genesis()),
        time: room.now,
        to,
        text: text.to_owned(),
    };
    DeskAction::TellChairs {
        note: signed(&content, key),
    }
}

fn send_progress(room: &mut Room, unit_index: usize, practised: bool, read: u64) {
    assert_eq!(
        room.send_wish(unit_index, ChairRequestKind::Progress { practised, read }),
        DONE
    );
}

#[test]
fn nodes_of_older_rules_refuse_everything_about_chairs() {
    let mut room = Room::at_first_rule_level(&[(1, Role::Supervisor)]);
    room.sign_in(1);
    let before = room.rows_text();
    let entry = listed_chair(&room, 0, "515 555 0101", None);
    let now = room.now;
    assert_eq!(
        refusal_of(apply_list(&mut room, now, vec![entry])).code(),
        "malformed"
    );
    let progress = ChairRequestKind::Progress {
        practised: true,
        read: 0,
    };
    let question = ChairRequestKind::Question {
        question: "Where?".to_owned(),
    };
    for request_kind in [progress, question] {
        assert_eq!(
            refusal_of(room.send_wish(0, request_kind)).code(),
            "malformed"
        );
    }
    let units = vec![room.unit(0).to_string()];
    assert_eq!(
        refusal_of(room.act(1, DeskAction::CallChairs { units })).code(),
        "malformed"
    );
    assert_eq!(room.rows_text(), before);
}

#[test]
fn a_registrars_list_says_whom_to_call_and_a_later_one_stays() {
    let mut room = room();
    let now = room.now;
    let entry = listed_chair(&room, 0, "515 555 0101", None);
    let stranger = room.fixture.key(&Person::Staff(leaf::Role::Operator, 1));
    let stranger_reply = apply_list_by(&mut room, now, vec![entry.clone()], &stranger);
    assert_eq!(refusal_of(stranger_reply), Refusal::BadSignature);
    assert_eq!(apply_list(&mut room, now, vec![entry.clone()]), DONE);
    let other = listed_chair(&room, 1, "515 555 0102", None);
    assert_eq!(apply_list(&mut room, now + 1, vec![other]), DONE);
    assert_eq!(
        chair_view(&room, 0).people,
        entry.people,
        "another part of the list"
    );

    let earlier = listed_chair(&room, 1, "515 555 9999", None);
    assert_eq!(
        refusal_of(apply_list(&mut room, now, vec![earlier])).code(),
        "malformed"
    );
    assert_eq!(chair_view(&room, 1).people[0].phone, "515 555 0102");

    let empty_entry = ListedChair {
        people: Vec::new(),
        ..entry
    };
    assert_eq!(apply_list(&mut room, now + 2, vec![empty_entry]), DONE);
    assert!(chair_view(&room, 0).people.is_empty());
    assert!(
        !format!("{:?}", chair_view(&room, 1)).contains("555"),
        "a number in a log"
    );
}

/// Her caucus ends at 8 p.m. From 8:45 p.m. on she is late, unless she has reported.
#[test]
fn a_chair_is_late_45_minutes_after_the_end() {
    let mut room = room();
    let ends = room.now + 10 * MINUTE * 1_000;
    let now = room.now;
    let chairs = vec![
        listed_chair(&room, 0, "515 555 0101", Some(ends)),
        listed_chair(&room, 1, "515 555 0102", Some(ends)),
        listed_chair(&room, 2, "515 555 0103", None),
    ];
    assert_eq!(apply_list(&mut room, now, chairs), DONE);
    room.record_report(1);
    room.advance_seconds(54 * MINUTE);
    assert!(!chair_view(&room, 0).late);
    room.advance_seconds(MINUTE);
    let late: Vec<bool> = (0..3).map(|index| chair_view(&room, index).late).collect();
    assert_eq!(late, [true, false, false]);
    assert!(chair_view(&room, 1).reported);
}

#[test]
fn a_late_chair_becomes_one_call_and_is_in_one_pair_of_hands() {
    let mut room = room();
    let now = room.now;
    let entry = listed_chair(&room, 0, "515 555 0101", None);
    assert_eq!(apply_list(&mut room, now, vec![entry.clone()]), DONE);
    let call = DeskAction::CallChairs {
        units: vec![entry.unit.clone()],
    };
    let call_reply = room.act(2, call.clone());
    assert_eq!(room.act(3, call), call_reply, "the same call again");
    assert_eq!(chair_view(&room, 0).call.unwrap().by, None);

    let next_item = room.take_next(2, Queue::Calls).unwrap();
    assert_eq!(
        DeskReply::Done {
            item: Some(next_item.id)
        },
        call_reply
    );
    assert_eq!(next_item.chair.unwrap().people, entry.people);
    assert_eq!(room.take_next(3, Queue::Calls), None);
    assert_eq!(
        chair_view(&room, 0).call.unwrap().by.as_deref(),
        Some("Person 2")
    );
    let unknown = DeskAction::CallChairs {
        units: vec!["nowhere".to_owned()],
    };
    assert_eq!(refusal_of(room.act(2, unknown)), Refusal::UnknownUnit);
}

#[test]
fn call_to_a_late_chair_ends_with_her_report_unless_she_wants_it() {
    let mut room = room();
    let units = [0, 1].map(|index| room.unit(index).to_string()).into();
    room.act(2, DeskAction::CallChairs { units });
    room.request_call(1);
    room.record_report(0);
    room.record_report(1);
    let waiting = room.take_next(2, Queue::Calls).unwrap();
    assert_eq!(waiting.unit, Some(room.unit(1).to_string()));
    assert_eq!(room.take_next(3, Queue::Calls), None);
}

#[test]
fn her_page_tells_that_her_card_was_opened_and_that_she_has_practised() {
    let mut room = room();
    assert_eq!(
        (chair_view(&room, 0).opened, chair_view(&room, 0).practised),
        (None, None)
    );
    let opened = room.now;
    send_progress(&mut room, 0, false, 0);
    room.advance_seconds(MINUTE);
    send_progress(&mut room, 0, true, 0);
    let practised = room.now;
    room.advance_seconds(MINUTE);
    send_progress(&mut room, 0, false, 0);
    let view = chair_view(&room, 0);
    assert_eq!(
        (view.opened, view.practised),
        (Some(opened), Some(practised))
    );
    // A later list does not change this.
    let now = room.now;
    let entry = listed_chair(&room, 0, "515 555 0101", None);
    assert_eq!(apply_list(&mut room, now, vec![entry]), DONE);
    assert_eq!(chair_view(&room, 0).practised, Some(practised));
}

#[test]
fn a_supervisor_writes_to_chairs_with_a_key_that_registrars_have_let_in() {
    let mut room = room();
    room.record_report(0);
    let to_all =
        |room: &Room, key: &SignerKey| message(room, Addressees::All, "We begin at 7.", key);
    let stranger = room.fixture.key(&Person::Staff(leaf::Role::Operator, 1));
    let act = to_all(&room, &stranger);
    assert_eq!(
        refusal_of(room.act(1, act)),
        Refusal::BadSignature,
        "another person's key"
    );
    let supervisor_key = enrol(&mut room, 1);
    let operator_key = enrol(&mut room, 2);
    let act = to_all(&room, &operator_key);
    assert_eq!(
        refusal_of(room.act(2, act)),
        Refusal::NotYours,
        "an operator"
    );
    let act = message(
        &room,
        Addressees::All,
        "left \u{202e}right",
        &supervisor_key,
    );
    assert_eq!(refusal_of(room.act(1, act)).code(), "malformed");

    let act = to_all(&room, &supervisor_key);
    assert_eq!(room.act(1, act.clone()), DONE);
    assert_eq!(room.act(1, act), DONE, "once, however often it comes");
    let act = message(
        &room,
        Addressees::NotReported,
        "Please report.",
        &supervisor_key,
    );
    assert_eq!(room.act(1, act), DONE);
    let messages = room.view().messages().unwrap();
    let sent = &messages.sent;
    let units = room.view().chairs().unwrap().len();
    assert_eq!(
        sent.iter().map(|sent| sent.to.len()).collect::<Vec<_>>(),
        [units, units - 1]
    );
    assert!(!sent[1].to.contains(room.unit(0).as_str()));
    // Her page requests the receipt of this leaf.
    assert_eq!(sent[0].enrolment.len(), 64);
    assert_eq!(messages.unread_by(room.unit(0).as_str()).count(), 1);

    send_progress(&mut room, 0, false, 1);
    send_progress(&mut room, 1, false, 2);
    let read = room.view().broadcasts().unwrap();
    let read: Vec<_> = read
        .iter()
        .map(|view| (view.number, view.read, view.chairs))
        .collect();
    assert_eq!(read, [(2, 1, units - 1), (1, 2, units)]);
    let messages_after = room.view().messages().unwrap();
    assert_eq!(messages_after.unread_by(room.unit(0).as_str()).count(), 0);
}

#[test]
fn a_chairs_question_is_answered_on_her_page_by_the_volunteer_who_took_it() {
    let mut room = room();
    let operator_key = enrol(&mut room, 2);
    let question = "May we begin late?".to_owned();
    let reply = room.send_wish(
        0,
        ChairRequestKind::Question {
            question: question.clone(),
        },
    );
    assert!(matches!(
        reply,
        DeskReply::Done {
            item: Some(ItemId(_))
        }
    ));
    let unit = room.unit(0).to_string();
    assert_eq!(
        room.view().call_progress_by_unit().unwrap()[&unit].asked,
        [question.as_str()]
    );

    let answer = |room: &Room| {
        message(
            room,
            Addressees::Unit(unit.clone()),
            "Yes, until 7:30.",
            &operator_key,
        )
    };
    let act = answer(&room);
    assert_eq!(
        refusal_of(room.act(2, act)),
        Refusal::NotYours,
        "not in hand"
    );
    let item = room.take_next(2, Queue::Calls).unwrap();
    assert_eq!(item.asked, [question]);
    let act = answer(&room);
    assert_eq!(room.act(2, act), DONE);
    assert_eq!(room.item_of(2), None);
    assert_eq!(
        room.ended_items()[0].end.as_ref().unwrap().how,
        Ending::Settled
    );
    assert_eq!(
        room.view().messages().unwrap().sent[0].to,
        BTreeSet::from([unit.clone()])
    );
    assert!(room.view().broadcasts().unwrap().is_empty());
}

#[test]
fn an_answer_does_not_end_a_call_that_she_wants_as_well() {
    let mut room = room();
    let operator_key = enrol(&mut room, 2);
    room.request_call(0);
    room.send_wish(
        0,
        ChairRequestKind::Question {
            question: "Where?".to_owned(),
        },
    );
    let item = room.take_next(2, Queue::Calls).unwrap();
    assert!(matches!(&item.matter, ItemContent::Call { phone, .. } if !phone.is_empty()));
    let act = message(
        &room,
        Addressees::Unit(room.unit(0).to_string()),
        "Here.",
        &operator_key,
    );
    assert_eq!(
        room.act(2, act),
        DeskReply::Done {
            item: Some(item.id)
        }
    );
    let item = room.item_of(2).unwrap();
    assert!(item.asked.is_empty());
}

fn ask(room: &mut Room, question: &str) {
    let question = question.to_owned();
    room.send_wish(0, ChairRequestKind::Question { question });
}

/// The chair's unanswered questions, as her page shows them.
fn waiting_questions(room: &Room) -> Vec<String> {
    let call = room
        .view()
        .call_progress_by_unit()
        .unwrap()
        .remove(room.unit(0).as_str());
    call.map_or_default(|call| call.asked)
}

#[test]
fn question_that_comes_during_a_task_outlasts_its_answer_and_its_end() {
    for is_answered in [true, false] {
        let mut room = room();
        let operator_key = enrol(&mut room, 2);
        ask(&mut room, "When?");
        let item = room.take_next(2, Queue::Calls).unwrap().id;
        ask(&mut room, "We found 20 more ballots.");
        let act = if is_answered {
            let to = Addressees::Unit(room.unit(0).to_string());
            message(&room, to, "At ten.", &operator_key)
        } else {
            let ending = Ending::Settled;
            DeskAction::End { item, ending }
        };
        assert!(matches!(room.act(2, act), DeskReply::Done { .. }));
        assert_eq!(waiting_questions(&room), ["We found 20 more ballots."]);
    }
}

#[test]
fn question_outlasts_a_cancelled_call() {
    let mut room = room();
    room.request_call(0);
    ask(&mut room, "Is my sheet valid?");
    let unit = room.unit(0).to_string();
    assert!(!room.view().call_progress_by_unit().unwrap()[&unit].only_written);
    room.send_wish(0, ChairRequestKind::NoCall);
    assert_eq!(waiting_questions(&room), ["Is my sheet valid?"]);
    assert!(room.view().call_progress_by_unit().unwrap()[&unit].only_written);
}
