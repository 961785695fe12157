//! No node can act for a person whose card has a key. If a command lacks the person's signature, all other nodes refuse
//! it.

use caucus::ElectionId;
use headquarters::{
    Command, DeskAction, DeskKey, DeskReply, ListedCard, ListedPerson, NewSession, PersonNumber,
    Queue, Refusal, Role, SecretHash, SessionAct, SignInWith, card_key, session_key, signing_key,
};
use receipt::VoucherCode;
use serde::Deserialize;
use tlog::{KeyName, SignerKey, b64};

use crate::fake_security_key::FakeSecurityKey;
use crate::room::{Room, listed_person, refusal_of, session, signed};

const DONE: DeskReply = DeskReply::Done { item: None };

fn card_code(person: u32) -> VoucherCode {
    let [a, b, c, d] = person.to_be_bytes();
    VoucherCode::from_bytes([a, b, c, d, 7, 7, 7, 7, 7, 7])
}

fn card_key_of(person: u32) -> SignerKey {
    card_key(&card_code(person))
}

fn keyed_person(person: u32, role: Role) -> ListedPerson {
    let key = card_key_of(person).verifier().to_string();
    listed_person(person, role, ListedCard::Key(key))
}

fn session_key_of(person: u32) -> SignerKey {
    session_key([u8::try_from(person).unwrap(); 32])
}

/// A room in which every card has a key.
fn room(people: &[(u32, Role)]) -> Room {
    let mut room = Room::empty();
    room.raise_rule_level();
    let people = people
        .iter()
        .map(|(person, role)| keyed_person(*person, *role));
    let time = Some(room.now);
    assert_eq!(room.apply_staff_at(time, people.collect()), DONE);
    room
}

fn new_session(room: &Room, person: u32, method: SignInWith) -> NewSession {
    NewSession {
        election: room.fixture.election.to_string(),
        genesis: b64::encode_hash(&room.fixture.genesis()),
        time: room.now,
        session: session(person),
        key: session_key_of(person).verifier().to_string(),
        station: "desk".to_owned(),
        with: method,
    }
}

fn proven_sign_in(room: &Room, person: u32, pin: &str) -> Command {
    let method = SignInWith::Card {
        key: card_key_of(person).verifier().to_string(),
        pin: SecretHash::of_pin(&card_code(person).to_string(), pin),
    };
    let new = new_session(room, person, method);
    let note = signed(&new, &card_key_of(person));
    Command::ProvenSignIn { note }
}

fn proven_act(room: &Room, person: u32, number: u64, act: DeskAction) -> Command {
    let act = SessionAct {
        election: room.fixture.election.to_string(),
        genesis: b64::encode_hash(&room.fixture.genesis()),
        session: session(person),
        number,
        act,
    };
    let note = signed(&act, &session_key_of(person));
    Command::ProvenAct { note }
}

#[test]
fn an_act_without_the_signature_of_its_session_is_refused() {
    let mut room = room(&[(1, Role::Supervisor), (2, Role::Operator)]);
    for person in [1, 2] {
        let command = proven_sign_in(&room, person, "5831");
        assert_eq!(room.apply(&command), DONE);
    }
    let dismiss = || DeskAction::Dismiss {
        person: PersonNumber(2),
    };
    // Every node knows the hash of the session.
    let forged = room.act(1, dismiss());
    assert_eq!(refusal_of(forged), Refusal::BadSignature);
    // The key of another session, whose owner is signed in.
    let content = SessionAct {
        election: room.fixture.election.to_string(),
        genesis: b64::encode_hash(&room.fixture.genesis()),
        session: session(1),
        number: 1,
        act: dismiss(),
    };
    let note = signed(&content, &session_key_of(2));
    let forged = room.apply(&Command::ProvenAct { note });
    assert_eq!(refusal_of(forged), Refusal::BadSignature);
    let genuine_act = proven_act(&room, 1, 1, dismiss());
    assert_eq!(room.apply(&genuine_act), DONE);
}

/// Before the caucuses begin, the log gets no commands for hours. People must still be able to sign in.
#[test]
fn people_sign_in_however_old_the_last_command_is() {
    let mut room = room(&[(1, Role::Operator)]);
    let last = room.now;
    room.now = last + 60 * 60 * 1000;
    let command = proven_sign_in(&room, 1, "5831");
    assert_eq!(room.find_refusal(room.now, &command), None);
    assert!(room.find_refusal(last, &command).is_some());
}

#[test]
fn sign_in_with_a_keyed_card_needs_its_signature() {
    let mut room = room(&[(1, Role::Supervisor), (2, Role::Operator)]);
    // With the hashes of the code and the PIN, in case a node has obtained them.
    let by_hash = Command::SignIn {
        card: SecretHash::of_card(&card_code(1).to_string()),
        pin: SecretHash::of_pin(&card_code(1).to_string(), "5831"),
        session: session(9),
        station: "desk".to_owned(),
    };
    assert_eq!(refusal_of(room.apply(&by_hash)), Refusal::UnknownCard);
    // With the public key, which is in the registrars' list.
    let by_key = Command::SignIn {
        card: serde_json::from_value(card_key_of(1).verifier().to_string().into()).unwrap(),
        pin: SecretHash::of_pin(&card_code(1).to_string(), "5831"),
        session: session(9),
        station: "desk".to_owned(),
    };
    assert_eq!(refusal_of(room.apply(&by_key)), Refusal::UnknownCard);
    let by_vouching = Command::VouchedSignIn {
        person: PersonNumber(1),
        session: session(9),
        station: "desk".to_owned(),
    };
    assert_eq!(refusal_of(room.apply(&by_vouching)), Refusal::BadSignature);
    // With another person's card.
    let method = SignInWith::Card {
        key: card_key_of(1).verifier().to_string(),
        pin: SecretHash::of_pin(&card_code(1).to_string(), "5831"),
    };
    let note = signed(&new_session(&room, 1, method), &card_key_of(2));
    let by_another = Command::ProvenSignIn { note };
    assert_eq!(refusal_of(room.apply(&by_another)), Refusal::BadSignature);
    assert_eq!(room.view().signed_in_person(&session(9)).unwrap(), None);
}

#[test]
fn a_session_that_ended_never_begins_again_and_nobody_takes_one_over() {
    let mut room = room(&[(1, Role::Operator)]);
    let command = proven_sign_in(&room, 1, "5831");
    assert_eq!(room.apply(&command), DONE);
    assert_eq!(
        room.apply(&command),
        DONE,
        "asked again after a lost answer"
    );
    let unproven = ListedCard::Code(SecretHash::of_card("2"));
    room.apply_staff(vec![listed_person(2, Role::Operator, unproven)]);
    let taken_over = room.apply(&Command::SignIn {
        card: SecretHash::of_card("2"),
        pin: SecretHash::of_pin("2", "5831"),
        session: session(1),
        station: "desk".to_owned(),
    });
    assert!(matches!(refusal_of(taken_over), Refusal::Malformed { .. }));
    let sign_out = proven_act(&room, 1, 1, DeskAction::SignOut);
    assert_eq!(room.apply(&sign_out), DONE);
    assert_eq!(refusal_of(room.apply(&command)), Refusal::SignedOut);
    room.advance_seconds(601);
    let late_refusal = refusal_of(room.apply(&command));
    assert!(
        matches!(late_refusal, Refusal::Malformed { .. }),
        "{late_refusal}"
    );
    assert_eq!(room.view().signed_in_person(&session(1)).unwrap(), None);
}

#[test]
fn a_wrong_pin_that_comes_again_is_counted_once() {
    let mut room = room(&[(1, Role::Operator)]);
    let first = proven_sign_in(&room, 1, "5831");
    assert_eq!(room.apply(&first), DONE);
    let sign_out = proven_act(&room, 1, 1, DeskAction::SignOut);
    assert_eq!(room.apply(&sign_out), DONE);
    let mut wrong = new_session(
        &room,
        1,
        SignInWith::Card {
            key: card_key_of(1).verifier().to_string(),
            pin: SecretHash::of_pin(&card_code(1).to_string(), "9999"),
        },
    );
    wrong.session = session(8);
    let note = signed(&wrong, &card_key_of(1));
    let wrong = Command::ProvenSignIn { note };
    assert_eq!(
        refusal_of(room.apply(&wrong)),
        Refusal::WrongPin { left: 4 }
    );
    for _again in 0..9 {
        assert_eq!(refusal_of(room.apply(&wrong)), Refusal::SignedOut);
    }
}

#[test]
fn an_act_that_comes_again_gets_its_answer_and_changes_nothing() {
    let mut room = room(&[(1, Role::Operator), (2, Role::Operator)]);
    for person in [1, 2] {
        let command = proven_sign_in(&room, person, "5831");
        room.apply(&command);
    }
    let next = || DeskAction::Next {
        queue: Some(Queue::Calls),
    };
    room.request_call(0);
    let take = proven_act(&room, 1, 7, next());
    let take_reply = room.apply(&take);
    let DeskReply::Done { item: Some(item) } = take_reply else {
        panic!("{take_reply:?}");
    };
    let listen = proven_act(&room, 2, 1, DeskAction::Listen { item });
    let refusal = room.apply(&listen);
    assert!(matches!(refusal, DeskReply::Refused(Refusal::Taken { .. })));
    let postponement = proven_act(&room, 1, 8, DeskAction::Later { item, minutes: 0 });
    assert_eq!(room.apply(&postponement), DONE);

    // A node that has stored both proposes them again.
    assert_eq!(room.apply(&take), take_reply);
    assert_eq!(room.item_of(1), None, "it was taken again");
    let second_take = proven_act(&room, 2, 2, next());
    assert_eq!(room.apply(&second_take), take_reply);
    assert_eq!(room.apply(&listen), refusal, "what was refused stays so");
}

#[test]
fn acts_may_overtake_each_other_and_none_is_older_than_all_that_are_remembered() {
    let mut room = room(&[(1, Role::Operator)]);
    let command = proven_sign_in(&room, 1, "5831");
    room.apply(&command);
    for number in [9, 8, 10] {
        let keepalive = proven_act(&room, 1, number, DeskAction::Stay);
        assert_eq!(room.apply(&keepalive), DONE, "{number}");
    }
    for number in 100..132 {
        let keepalive = proven_act(&room, 1, number, DeskAction::Stay);
        assert_eq!(room.apply(&keepalive), DONE);
    }
    let old = proven_act(&room, 1, 9, DeskAction::Stay);
    assert!(matches!(
        refusal_of(room.apply(&old)),
        Refusal::Malformed { .. }
    ));
}

#[test]
fn a_security_key_signs_the_session_that_it_begins() {
    let mut room = room(&[(1, Role::Operator), (2, Role::Operator)]);
    for person in [1, 2] {
        let sign_in_command = proven_sign_in(&room, person, "5831");
        room.apply(&sign_in_command);
    }
    let security_key = FakeSecurityKey::new();
    let credential = security_key.stored_json();
    let add_key = proven_act(&room, 1, 1, DeskAction::AddSecurityKey { credential });
    assert_eq!(room.apply(&add_key), DONE);

    let text_for = |room: &Room, person: u32, session_number: u32| {
        let method = SignInWith::SecurityKey {
            person: PersonNumber(person),
        };
        headquarters::text_to_sign(&new_session(room, session_number, method))
    };
    let text = text_for(&room, 1, 5);
    let touch = security_key.sign_challenge(&text);
    let command = |text: &str| Command::SecurityKeySignIn {
        text: text.to_owned(),
        touch: touch.clone(),
    };
    for forged in [text_for(&room, 2, 5), text_for(&room, 1, 6)] {
        let answer = room.apply(&command(&forged));
        assert_eq!(refusal_of(answer), Refusal::BadSignature);
    }
    assert_eq!(room.apply(&command(&text)), DONE);
    let sign_out = proven_act(&room, 5, 1, DeskAction::SignOut);
    assert_eq!(room.apply(&sign_out), DONE);
    assert_eq!(refusal_of(room.apply(&command(&text))), Refusal::SignedOut);
}

#[test]
fn a_card_vouches_for_its_desks_signing_key() {
    let mut room = room(&[(7, Role::Operator)]);
    let command = proven_sign_in(&room, 7, "5831");
    room.apply(&command);
    let name = KeyName::parse("tally-2020/desk/7").unwrap();
    let vkey = SignerKey::from_seed(name, [7; 32]).verifier().to_string();
    let content = DeskKey {
        election: room.fixture.election.to_string(),
        genesis: b64::encode_hash(&room.fixture.genesis()),
        vkey: vkey.clone(),
    };
    let offer = |room: &Room, number, signer: &SignerKey| {
        let card = Some(signed(&content, signer));
        let vkey = vkey.clone();
        proven_act(room, 7, number, DeskAction::OfferKey { vkey, card })
    };
    let forged = offer(&room, 1, &card_key_of(8));
    assert_eq!(refusal_of(room.apply(&forged)), Refusal::BadSignature);
    let genuine_offer = offer(&room, 2, &card_key_of(7));
    assert_eq!(room.apply(&genuine_offer), DONE);
    let person = room.view().person(PersonNumber(7)).unwrap().unwrap();
    assert_eq!(person.vouched_keys.keys().collect::<Vec<_>>(), [&vkey]);
    assert_eq!(person.keys, [vkey]);
}

#[test]
fn a_supervisor_lets_in_the_key_that_her_page_has_shown() {
    let mut room = room(&[(1, Role::Supervisor)]);
    let command = proven_sign_in(&room, 1, "5831");
    room.apply(&command);
    let key = Some(session_key_of(3).verifier().to_string());
    let request_reply = room.apply(&Command::AskAdmission {
        session: session(3),
        station: "desk 3".to_owned(),
        name: "Zoë".to_owned(),
        code: "482".to_owned(),
        key: key.clone(),
        source: None,
    });
    assert_eq!(request_reply, DONE);
    let admit = |room: &Room, number, key| {
        let code = "482".to_owned();
        let role = Role::Operator;
        proven_act(room, 1, number, DeskAction::Admit { code, role, key })
    };
    let another = Some(session_key_of(4).verifier().to_string());
    let admit_wrong_key = admit(&room, 1, another);
    assert_eq!(refusal_of(room.apply(&admit_wrong_key)), Refusal::NoDoor);
    let admit_right_key = admit(&room, 2, key);
    assert_eq!(room.apply(&admit_right_key), DONE);
    let keepalive = proven_act(&room, 3, 1, DeskAction::Stay);
    assert_eq!(room.apply(&keepalive), DONE);
    assert_eq!(
        refusal_of(room.act(3, DeskAction::Stay)),
        Refusal::BadSignature
    );
    let staff = room.view().staff().unwrap();
    assert!(staff.iter().all(|person| person.proven));
}

#[test]
fn a_list_never_takes_the_place_of_a_later_one() {
    let mut room = room(&[(1, Role::Operator)]);
    let first = room.staff_note(Some(room.now), vec![keyed_person(1, Role::Operator)]);
    room.advance_seconds(60);
    let time = Some(room.now);
    let mut new = keyed_person(1, Role::Operator);
    new.card = keyed_person(2, Role::Operator).card;
    assert_eq!(room.apply_staff_at(time, vec![new.clone()]), DONE);
    // The lost card is on the first list, and on one without a time.
    let old = Command::Staff { note: first };
    assert!(matches!(
        refusal_of(room.apply(&old)),
        Refusal::Malformed { .. }
    ));
    let hash = ListedCard::Code(SecretHash::of_card("1"));
    let untimed = room.apply_staff(vec![listed_person(1, Role::Operator, hash)]);
    assert!(matches!(refusal_of(untimed), Refusal::Malformed { .. }));
    assert_eq!(room.apply_staff_at(time, vec![new]), DONE, "the same again");
    let future = Some(room.now + 3_600_000);
    let dated = room.apply_staff_at(future, vec![keyed_person(1, Role::Operator)]);
    assert!(matches!(refusal_of(dated), Refusal::Malformed { .. }));
}

/// Cards and programs of the previous release sign in and act as before, and are displayed as unproven.
#[test]
fn an_unproven_card_works_as_before() {
    let mut room = Room::at_first_rule_level(&[(1, Role::Supervisor), (2, Role::Operator)]);
    room.raise_rule_level();
    room.sign_in(1);
    assert_eq!(room.act(1, DeskAction::Stay), DONE);
    let vouched = Command::VouchedSignIn {
        person: PersonNumber(2),
        session: session(2),
        station: "desk".to_owned(),
    };
    assert_eq!(room.apply(&vouched), DONE);
    assert_eq!(room.act(2, DeskAction::Stay), DONE);
    let staff = room.view().staff().unwrap();
    assert!(staff.iter().all(|person| !person.proven));
}

/// A node of the previous release ignores what it does not know, and must still compute the same state.
#[test]
fn nothing_is_proven_before_every_node_checks_it() {
    let mut room = Room::at_first_rule_level(&[(1, Role::Operator)]);
    let before = room.view().people().unwrap();
    let keyed = room.apply_staff_at(Some(room.now), vec![keyed_person(2, Role::Operator)]);
    assert!(matches!(refusal_of(keyed), Refusal::Malformed { .. }));
    let command = proven_sign_in(&room, 1, "5831");
    assert!(matches!(
        refusal_of(room.apply(&command)),
        Refusal::Malformed { .. }
    ));
    assert_eq!(room.view().people().unwrap(), before);
    // A new field in an old command is ignored.
    let key = Some(session_key_of(3).verifier().to_string());
    room.apply(&Command::AskAdmission {
        session: session(3),
        station: "desk 3".to_owned(),
        name: "Zoë".to_owned(),
        code: "482".to_owned(),
        key,
        source: None,
    });
    assert_eq!(room.view().admission_requests().unwrap()[0].key, None);
}

/// The web page derives the same keys and texts from the same code: `client/web/test/proof.test.mjs`.
#[test]
fn keys_and_texts_are_those_of_the_vectors() {
    #[derive(Deserialize)]
    struct Vector {
        code: VectorCode,
        session: NewSession,
        text: String,
        note: String,
    }
    #[derive(Deserialize)]
    struct VectorCode {
        printed: String,
        key: String,
        hash: SecretHash,
        pin: SecretHash,
        /// The signing key of person 7.
        signing: String,
    }
    let vectors: Vec<Vector> = serde_json::from_str(include_str!("vectors.json")).unwrap();
    assert!(!vectors.is_empty());
    for Vector {
        code,
        session,
        text,
        note,
    } in vectors
    {
        let card = VoucherCode::parse(&code.printed).unwrap();
        let key = card_key(&card);
        assert_eq!(key.verifier().to_string(), code.key);
        assert_eq!(SecretHash::of_card(&code.printed), code.hash);
        assert_eq!(SecretHash::of_pin(&code.printed, "5831"), code.pin);
        let election = ElectionId::parse(&session.election).unwrap();
        let signing = signing_key(&card, &election, PersonNumber(7));
        assert_eq!(signing.verifier().to_string(), code.signing);
        assert_eq!(headquarters::text_to_sign(&session), text);
        assert_eq!(signed(&session, &key), note);
    }
}

/// A listed person whose card vouches for its signing key, as `tally headquarters cards` writes it.
fn with_signing_key(
    room: &Room,
    person: u32,
    card: &VoucherCode,
    role: Role,
) -> (ListedPerson, SignerKey) {
    let signing = signing_key(card, &room.fixture.election, PersonNumber(person));
    let content = DeskKey {
        election: room.fixture.election.to_string(),
        genesis: b64::encode_hash(&room.fixture.genesis()),
        vkey: signing.verifier().to_string(),
    };
    let key = card_key(card);
    let listed = ListedPerson {
        signing: Some(signed(&content, &key)),
        ..listed_person(person, role, ListedCard::Key(key.verifier().to_string()))
    };
    (listed, signing)
}

#[test]
fn a_card_that_is_lost_signs_no_longer_and_its_successor_does() {
    let mut room = room(&[(1, Role::Supervisor)]);
    let command = proven_sign_in(&room, 1, "5831");
    room.apply(&command);
    let (ana, lost_key) = with_signing_key(&room, 7, &card_code(7), Role::Operator);
    assert_eq!(room.apply_staff_at(Some(room.now), vec![ana]), DONE);
    let refuses = |room: &Room, key: &SignerKey| {
        let key = key.verifier();
        room.view().refuses_key(key.name(), key.id()).unwrap()
    };
    assert!(!refuses(&room, &lost_key));
    assert_eq!(
        room.view().person(PersonNumber(7)).unwrap().unwrap().keys,
        [lost_key.verifier().to_string()]
    );

    let dismiss = proven_act(
        &room,
        1,
        1,
        DeskAction::Dismiss {
            person: PersonNumber(7),
        },
    );
    assert_eq!(room.apply(&dismiss), DONE);
    assert!(refuses(&room, &lost_key), "a card that is out of use signs");

    let (ana, new_key) = with_signing_key(&room, 7, &card_code(8), Role::Operator);
    assert_eq!(room.apply_staff_at(Some(room.now + 1), vec![ana]), DONE);
    assert!(refuses(&room, &lost_key), "the lost card signs again");
    assert!(!refuses(&room, &new_key));
    // For a key that is named after nobody here, only the ledger decides.
    assert!(!refuses(&room, &session_key_of(7)));
}

#[test]
fn a_list_names_no_signing_key_of_somebody_else() {
    let mut room = room(&[]);
    let (ana, _) = with_signing_key(&room, 7, &card_code(7), Role::Operator);
    let (eve, _) = with_signing_key(&room, 8, &card_code(8), Role::Operator);
    for signing in [eve.signing, Some("no note".to_owned())] {
        let listed = ListedPerson {
            signing,
            ..ana.clone()
        };
        refusal_of(room.apply_staff_at(Some(room.now), vec![listed]));
    }
}

#[test]
fn nodes_of_the_release_before_and_of_this_one_judge_a_list_with_publishers_alike() {
    let mut room = Room::empty();
    let publisher = || {
        let hash = SecretHash::of_card("3");
        vec![listed_person(3, Role::Publisher, ListedCard::Code(hash))]
    };
    refusal_of(room.apply_staff(publisher()));
    room.raise_rule_level();
    assert_eq!(room.apply_staff(publisher()), DONE);
}
