//! Rules from [`RuleLevel::SESSION_AND_PIN_LIMITS`] on: who is admitted, how long sessions last, and who decides about
//! people.

use headquarters::{
    Command, DecisionView, DeskAction, DeskReply, PersonNumber, Queue, Refusal, Role, SecretHash,
    card_key,
};
use receipt::VoucherCode;

use crate::room::{Room, refusal_of, session};

const DONE: DeskReply = DeskReply::Done { item: None };

/// The request of a desk without a card, sent from this address.
fn ask_admission(person: u32, name: &str, address: &str) -> Command {
    Command::AskAdmission {
        session: session(person),
        station: format!("desk {person}"),
        name: name.to_owned(),
        code: format!("{:04}", 1000 + person),
        key: None,
        source: Some(SecretHash::of_source_address(address)),
    }
}

fn admit(person: u32, role: Role) -> DeskAction {
    let code = format!("{:04}", 1000 + person);
    DeskAction::Admit {
        code,
        role,
        key: None,
    }
}

fn security_key(id: &str) -> String {
    format!(r#"{{"id":"{id}","key":"","site":"report.example"}}"#)
}

#[test]
fn a_supervisor_lets_in_operators_and_reviewers_and_no_supervisor() {
    let mut room = Room::at_newest_rule_level(&[(1, Role::Supervisor)]);
    room.sign_in(1);
    room.apply(&ask_admission(3, "Zoë", "192.0.2.7"));
    for role in [Role::Supervisor, Role::Mailbox] {
        let refusal = refusal_of(room.act(1, admit(3, role)));
        assert!(
            refusal.to_string().contains("the registrars' list"),
            "{refusal}"
        );
    }
    assert_eq!(room.act(1, admit(3, Role::Reviewer)), DONE);
    assert_eq!(room.act(3, DeskAction::Stay), DONE);
}

#[test]
fn admit_gives_a_returning_guest_her_number_and_role() {
    let mut room = Room::at_newest_rule_level(&[(1, Role::Supervisor)]);
    room.sign_in(1);
    for (desk, name) in [(3, "Nina New"), (4, "nina  new"), (5, "Nina Other")] {
        room.apply(&ask_admission(desk, name, "192.0.2.7"));
    }
    assert_eq!(room.act(1, admit(3, Role::Operator)), DONE);
    let refusal = refusal_of(room.act(1, admit(4, Role::Reviewer)));
    assert_eq!(refusal.code(), "still_open");
    room.act(3, DeskAction::SignOut);
    for desk in [4, 5] {
        assert_eq!(room.act(1, admit(desk, Role::Reviewer)), DONE);
    }
    let staff = room.view().staff().unwrap();
    let guests: Vec<_> = staff[1..].iter().map(|it| (it.number.0, it.role)).collect();
    assert_eq!(guests, [(10_001, Role::Operator), (10_002, Role::Reviewer)]);
}

#[test]
fn the_room_does_not_show_the_code_that_a_person_has_to_say() {
    let mut room = Room::at_newest_rule_level(&[(1, Role::Supervisor)]);
    room.apply(&ask_admission(3, "Zoë", "192.0.2.7"));
    let requests = room.view().admission_requests().unwrap();
    assert_eq!(
        (requests[0].name.as_str(), requests[0].code.as_str()),
        ("Zoë", "")
    );
}

#[test]
fn one_address_cannot_take_the_places_of_all_who_wait() {
    let mut room = Room::at_newest_rule_level(&[(1, Role::Supervisor)]);
    room.sign_in(1);
    for person in 100..120 {
        assert_eq!(
            room.apply(&ask_admission(person, "Somebody", "192.0.2.7")),
            DONE
        );
    }
    let refusal = refusal_of(room.apply(&ask_admission(120, "Somebody", "192.0.2.7")));
    assert!(refusal.to_string().contains("waiting already"), "{refusal}");
    assert_eq!(room.apply(&ask_admission(121, "Zoë", "192.0.2.8")), DONE);
    assert_eq!(room.act(1, admit(100, Role::Operator)), DONE);
    assert_eq!(
        room.apply(&ask_admission(120, "Somebody", "192.0.2.7")),
        DONE
    );
}

#[test]
fn a_stranger_cannot_turn_the_words_beside_a_name_around() {
    let mut room = Room::at_newest_rule_level(&[]);
    let refusal = refusal_of(room.apply(&ask_admission(3, "Zoë \u{202e}rotarepo", "192.0.2.7")));
    assert!(refusal.to_string().contains("direction"), "{refusal}");
    assert_eq!(
        room.apply(&ask_admission(3, "ליאת =1+1", "192.0.2.7")),
        DONE
    );
}

#[test]
fn supervisors_see_who_admitted_and_who_dismissed_whom_and_when() {
    let mut room = Room::at_newest_rule_level(&[(1, Role::Supervisor), (2, Role::Supervisor)]);
    room.sign_in(1);
    room.sign_in(2);
    room.apply(&ask_admission(3, "Zoë", "192.0.2.7"));
    let admitted_at = room.now;
    assert_eq!(room.act(1, admit(3, Role::Operator)), DONE);
    room.advance_seconds(60);
    let guest = PersonNumber(10_001);
    assert_eq!(room.act(2, DeskAction::Dismiss { person: guest }), DONE);
    let decision = |supervisor: u32, at| {
        Some(DecisionView {
            number: PersonNumber(supervisor),
            name: format!("Person {supervisor}"),
            at,
        })
    };
    let staff = room.view().staff().unwrap();
    let decisions = |number| {
        let found = staff.iter().find(|one| one.number == number).unwrap();
        (found.admission.clone(), found.dismissal.clone())
    };
    let expected = (decision(1, admitted_at), decision(2, room.now));
    assert_eq!(decisions(guest), expected);
    assert_eq!(decisions(PersonNumber(1)), (None, None));
}

#[test]
fn a_session_ends_when_nobody_is_there_and_its_item_goes_to_the_next() {
    let mut room =
        Room::at_newest_rule_level(&[(1, Role::Operator), (2, Role::Operator), (3, Role::Mailbox)]);
    for person in 1..=3 {
        room.sign_in(person);
    }
    room.request_call(0);
    let item = room.take_next(1, Queue::Calls).unwrap().id;
    let cells = [("attendees".to_owned(), "41".to_owned())].into();
    assert_eq!(room.act(1, DeskAction::Keep { item, cells }), DONE);
    // While a person reads a photograph, the page sends signs of life.
    for _ in 0..20 {
        room.advance_seconds(45);
        assert_eq!(room.act(1, DeskAction::Stay), DONE);
    }
    room.advance_seconds(300);
    assert_eq!(
        refusal_of(room.act(1, DeskAction::Stay)),
        Refusal::SignedOut
    );
    assert_eq!(room.act(3, DeskAction::Stay), DONE, "a program");
    assert_eq!(room.view().signed_in_person(&session(1)).unwrap(), None);
    room.sign_in(2);
    let next_item = room.take_next(2, Queue::Calls).unwrap();
    assert_eq!(next_item.id, item);
    assert_eq!(next_item.typed.unwrap().cells["attendees"], "41");
}

#[test]
fn decisions_about_people_and_keys_need_a_recent_pin() {
    let mut room = Room::at_newest_rule_level(&[(1, Role::Supervisor), (2, Role::Operator)]);
    room.sign_in(1);
    room.apply(&ask_admission(3, "Zoë", "192.0.2.7"));
    for _ in 0..4 {
        room.advance_seconds(45);
        assert_eq!(room.act(1, DeskAction::Stay), DONE);
    }
    let credential = security_key("a2V5");
    let person = PersonNumber(2);
    for act in [
        admit(3, Role::Operator),
        DeskAction::Dismiss { person },
        DeskAction::Unlock { person },
        DeskAction::AddSecurityKey { credential },
        DeskAction::RemoveSecurityKey {
            id: "a2V5".to_owned(),
        },
    ] {
        assert_eq!(
            refusal_of(room.act(1, act.clone())),
            Refusal::SignInAgain,
            "{act:?}"
        );
        room.sign_in(1);
        let answer = room.act(1, act.clone());
        assert_eq!(answer, DONE, "{act:?}");
        room.advance_seconds(180);
    }
}

#[test]
fn five_wrong_pins_lock_a_card_for_longer_each_time_until_a_supervisor_unlocks_it() {
    let mut room = Room::at_newest_rule_level(&[(1, Role::Operator), (2, Role::Supervisor)]);
    room.sign_in(1);
    let lock_card = |room: &mut Room| {
        for left in (1..5).rev() {
            let answer = room.sign_in_with(1, "9999", "a tablet");
            assert_eq!(refusal_of(answer), Refusal::WrongPin { left });
        }
        let refusal = refusal_of(room.sign_in_with(1, "9999", "a tablet"));
        let Refusal::Locked { seconds } = refusal else {
            panic!("{refusal}");
        };
        seconds
    };
    let mut lock_minutes = Vec::new();
    for _ in 0..8 {
        let seconds = lock_card(&mut room);
        lock_minutes.push(seconds / 60);
        room.advance_seconds(seconds - 1);
        let answer = room.sign_in_with(1, "1234", "a tablet");
        assert_eq!(refusal_of(answer), Refusal::Locked { seconds: 1 });
        room.advance_seconds(1);
    }
    assert_eq!(lock_minutes, [1, 2, 4, 8, 16, 32, 60, 60]);
    lock_card(&mut room);
    let locked = room.view().staff().unwrap()[0].locked_seconds;
    assert_eq!(locked, Some(3600));
    room.sign_in(2);
    let person = PersonNumber(1);
    assert_eq!(room.act(2, DeskAction::Unlock { person }), DONE);
    assert_eq!(room.sign_in_with(1, "1234", "a tablet"), DONE);
    assert_eq!(lock_card(&mut room), 60, "a right PIN forgives");
}

#[test]
fn one_lost_security_key_is_removed_and_the_others_stay() {
    let mut room = Room::at_newest_rule_level(&[(1, Role::Operator)]);
    room.sign_in(1);
    for id in ["b25l", "dHdv"] {
        let credential = security_key(id);
        assert_eq!(room.act(1, DeskAction::AddSecurityKey { credential }), DONE);
    }
    let remove = DeskAction::RemoveSecurityKey {
        id: "b25l".to_owned(),
    };
    assert_eq!(room.act(1, remove.clone()), DONE);
    assert!(matches!(
        refusal_of(room.act(1, remove)),
        Refusal::Malformed { .. }
    ));
    let person = room.view().person(PersonNumber(1)).unwrap().unwrap();
    assert_eq!(person.security_keys, [security_key("dHdv")]);
}

/// Until the rule level is raised, this release judges everything as earlier releases do.
#[test]
fn before_the_rules_change_nothing_of_this_holds() {
    let mut room = Room::at_first_rule_level(&[(1, Role::Supervisor), (2, Role::Operator)]);
    room.sign_in(1);
    room.advance_seconds(3600);
    room.apply(&ask_admission(3, "Zoë", "192.0.2.7"));
    assert_eq!(room.act(1, admit(3, Role::Supervisor)), DONE);
    let guest = room.view().person(PersonNumber(10_001)).unwrap().unwrap();
    assert_eq!(guest.admission, None);
    let person = PersonNumber(2);
    for act in [
        DeskAction::Unlock { person },
        DeskAction::RemoveSecurityKey { id: String::new() },
    ] {
        let refusal = refusal_of(room.act(1, act));
        assert_eq!(refusal.to_string(), "headquarters knows no such command");
    }
    room.sign_in(2);
    for _ in 0..5 {
        room.sign_in_with(2, "9999", "a tablet");
    }
    room.advance_seconds(36_000);
    let answer = room.sign_in_with(2, "1234", "a tablet");
    assert_eq!(refusal_of(answer), Refusal::WrongPin { left: 0 });
}

#[test]
fn somebody_without_a_card_comes_back_with_the_one_that_the_browser_has_drawn() {
    let mut room = Room::at_newest_rule_level(&[(1, Role::Supervisor)]);
    room.sign_in(1);
    room.apply(&ask_admission(3, "Zoë", "192.0.2.7"));
    assert_eq!(room.act(1, admit(3, Role::Operator)), DONE);
    let key = card_key(&VoucherCode::from_bytes([7; 10]))
        .verifier()
        .to_string();
    let card = DeskAction::TakeCard {
        key: key.clone(),
        pin: SecretHash::of_pin("the card", "4711"),
    };
    assert_eq!(
        refusal_of(room.act(1, card.clone())),
        Refusal::NotYours,
        "she has one"
    );
    assert_eq!(room.act(3, card.clone()), DONE);
    assert_eq!(refusal_of(room.act(3, card)), Refusal::NotYours, "once");
    let holder = room.view();
    let other = SecretHash::of_card("another");
    let holder = holder.card_holder(Some(&key), &other).unwrap().unwrap();
    assert_eq!((holder.name.as_str(), holder.has_pin()), ("Zoë", true));
}
