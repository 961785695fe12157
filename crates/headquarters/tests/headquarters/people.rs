//! People: signing in, admission, dismissal, and what happens to their items and keys.

use headquarters::{
    Command, DeskAction, DeskReply, ListedCard, ListedPerson, PersonNumber, Queue, Refusal, Role,
    SecretHash, Staff,
};
use testkit::Person;
use tlog::b64;

use crate::room::{Room, refusal_of, session, signed};

const DONE: DeskReply = DeskReply::Done { item: None };

#[test]
fn the_first_use_of_a_card_chooses_its_pin_and_five_wrong_ones_lock_it() {
    let mut room = Room::at_first_rule_level(&[(1, Role::Operator)]);
    assert_eq!(room.sign_in_with(1, "1234", "a tablet"), DONE);
    assert_eq!(room.sign_in_with(1, "1234", "another tablet"), DONE);
    for left in (0..5).rev() {
        let answer = room.sign_in_with(1, "9999", "a tablet");
        assert_eq!(refusal_of(answer), Refusal::WrongPin { left });
    }
    let answer = room.sign_in_with(1, "1234", "a tablet");
    assert_eq!(refusal_of(answer), Refusal::WrongPin { left: 0 });
    let answer = room.sign_in_with(2, "1234", "a tablet");
    assert_eq!(refusal_of(answer), Refusal::UnknownCard);
}

#[test]
fn a_lost_card_ends_with_the_next_list_and_everything_signed_in_with_it() {
    let mut room = Room::at_first_rule_level(&[(1, Role::Operator)]);
    room.sign_in(1);
    let new = ListedPerson {
        number: PersonNumber(1),
        name: "Person 1".to_owned(),
        role: Role::Operator,
        card: ListedCard::Code(SecretHash::of_card("a new one")),
        signing: None,
    };
    assert_eq!(room.apply_staff(vec![new]), DONE);
    assert_eq!(
        refusal_of(room.act(1, DeskAction::Stay)),
        Refusal::SignedOut
    );
    let answer = room.sign_in_with(1, "1234", "desk");
    assert_eq!(refusal_of(answer), Refusal::UnknownCard);
}

#[test]
fn staff_list_needs_a_registrars_signature() {
    let mut room = Room::at_first_rule_level(&[]);
    let staff = Staff {
        election: room.fixture.election.to_string(),
        genesis: b64::encode_hash(&room.fixture.genesis()),
        time: None,
        people: Vec::new(),
    };
    for person in [
        Person::Staff(receipt::leaf::Role::Operator, 1),
        Person::Staff(receipt::leaf::Role::Registrar, 9),
    ] {
        let note = signed(&staff, &room.fixture.key(&person));
        let answer = room.apply(&Command::Staff { note });
        assert_eq!(refusal_of(answer), Refusal::BadSignature, "{person:?}");
    }
}

#[test]
fn a_supervisor_lets_a_desk_in_by_its_code_and_nobody_else_does() {
    let mut room = Room::at_first_rule_level(&[(1, Role::Supervisor), (2, Role::Operator)]);
    room.sign_in(1);
    room.sign_in(2);
    let admission_request = Command::AskAdmission {
        session: session(3),
        station: "desk 3".to_owned(),
        name: "Zoë".to_owned(),
        code: "482".to_owned(),
        key: None,
        source: None,
    };
    assert_eq!(room.apply(&admission_request), DONE);
    assert_eq!(
        refusal_of(room.act(3, DeskAction::Stay)),
        Refusal::SignedOut
    );
    let admit = |code: &str| DeskAction::Admit {
        code: code.to_owned(),
        role: Role::Operator,
        key: None,
    };
    assert_eq!(refusal_of(room.act(2, admit("482"))), Refusal::NotYours);
    assert_eq!(refusal_of(room.act(1, admit("483"))), Refusal::NoDoor);
    assert_eq!(room.act(1, admit("482")), DONE);
    assert_eq!(room.act(3, DeskAction::Stay), DONE);
    let (person, guest_session) = room.view().signed_in_person(&session(3)).unwrap().unwrap();
    assert_eq!(
        (person.name.as_str(), guest_session.station.as_str()),
        ("Zoë", "desk 3")
    );
}

#[test]
fn a_supervisor_moves_people_and_sees_who_is_free() {
    let mut room = Room::at_first_rule_level(&[
        (1, Role::Supervisor),
        (2, Role::Operator),
        (3, Role::Operator),
    ]);
    for person in 1..=3 {
        room.sign_in(person);
    }
    let assign = |people: &[u32]| DeskAction::Assign {
        people: people.iter().copied().map(PersonNumber).collect(),
        queue: Queue::Photos,
    };
    assert_eq!(refusal_of(room.act(2, assign(&[3]))), Refusal::NotYours);
    assert_eq!(
        refusal_of(room.act(1, assign(&[2, 9]))),
        Refusal::UnknownCard
    );
    assert_eq!(room.view().staff().unwrap()[1].queue, None);
    let owners = |room: &Room| {
        let queues = room.view().queues().unwrap().into_iter();
        queues.map(|queue| queue.owners.join(", ")).collect()
    };
    let no_owners: Vec<String> = owners(&room);
    assert_eq!(no_owners, ["", "", ""]);
    assert_eq!(room.act(1, assign(&[2, 3])), DONE);
    room.request_call(0);
    let item = room.take_next(2, Queue::Calls).unwrap().id;
    assert_eq!(owners(&room), ["Person 2", "Person 2, Person 3", ""]);
    room.advance_seconds(100);
    room.act(2, DeskAction::Later { item, minutes: 5 });
    room.advance_seconds(10);
    let staff = room.view().staff().unwrap().into_iter();
    let staff: Vec<_> = staff
        .map(|one| (one.queue, one.item, one.for_seconds))
        .collect();
    let photos = Some(Queue::Photos);
    assert_eq!(
        staff[1..],
        [(photos, None, Some(10)), (photos, None, Some(110))]
    );
}

#[test]
fn a_mailbox_that_nobody_looks_into_is_noticed_until_it_is_closed() {
    let mut room = Room::at_first_rule_level(&[(1, Role::Mailbox), (2, Role::Operator)]);
    let silent_seconds = |room: &Room| room.view().mailbox_silent_seconds().unwrap();
    room.sign_in(2);
    assert_eq!(silent_seconds(&room), None);
    room.sign_in(1);
    room.advance_seconds(200);
    assert_eq!(silent_seconds(&room), Some(200));
    // The program's successor, after the first one was killed.
    let second_sign_in = Command::SignIn {
        card: SecretHash::of_card("1"),
        pin: SecretHash::of_pin("1", "1234"),
        session: session(9),
        station: "mailbox".to_owned(),
    };
    assert_eq!(room.apply(&second_sign_in), DONE);
    assert_eq!(silent_seconds(&room), Some(0));
    assert_eq!(room.act(9, DeskAction::SignOut), DONE);
    assert_eq!(silent_seconds(&room), None);
}

#[test]
fn a_dismissed_person_is_out_everywhere_and_what_was_held_goes_back() {
    let mut room = Room::at_first_rule_level(&[(1, Role::Supervisor), (2, Role::Operator)]);
    room.sign_in(1);
    room.sign_in(2);
    room.request_call(0);
    let taken_item = room.take_next(2, Queue::Calls).unwrap();
    assert_eq!(
        room.act(
            1,
            DeskAction::Dismiss {
                person: PersonNumber(2)
            }
        ),
        DONE
    );
    assert_eq!(
        refusal_of(room.act(2, DeskAction::Stay)),
        Refusal::SignedOut
    );
    let answer = room.sign_in_with(2, "1234", "desk");
    assert_eq!(refusal_of(answer), Refusal::Dismissed);
    assert_eq!(room.take_next(1, Queue::Calls).unwrap().id, taken_item.id);
}

#[test]
fn a_signing_key_has_the_number_of_the_person_who_offers_it() {
    let mut room = Room::at_first_rule_level(&[(7, Role::Operator)]);
    room.sign_in(7);
    let key = |name: &str| {
        let name = tlog::KeyName::parse(name).unwrap();
        let key = tlog::SignerKey::from_seed(name, [7; 32]);
        DeskAction::OfferKey {
            vkey: key.verifier().to_string(),
            card: None,
        }
    };
    assert!(matches!(
        refusal_of(room.act(7, key("tally-2020/desk/8"))),
        Refusal::Malformed { .. }
    ));
    assert_eq!(room.act(7, key("tally-2020/desk/7")), DONE);
    assert_eq!(room.act(7, key("tally-2020/desk/7")), DONE);
    let person = room.view().person(PersonNumber(7)).unwrap().unwrap();
    assert_eq!(person.keys.len(), 1);

    // A key of another kind of name would count as another person's.
    assert_eq!(room.act(7, key("tally-2020/other/7")), DONE);
    room.raise_rule_level();
    for name in ["tally-2020/another/7", "tally-2020/person/7/8"] {
        assert!(matches!(
            refusal_of(room.act(7, key(name))),
            Refusal::Malformed { .. }
        ));
    }
    assert_eq!(room.act(7, key("tally-2020/person/7")), DONE);
}
