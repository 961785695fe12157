//! Acts that one publisher has signed and that wait for a second publisher.

use caucus::SubmissionId;
use headquarters::{DeskAction, DeskReply, ListedCard, Refusal, Role, SecretHash};
use receipt::leaf::{Gate, Scope, StatedReason};
use receipt::{Header, Leaf};
use testkit::Person;
use tlog::{KeyName, SignedNote, SignerKey, UnixSeconds};

use crate::room::{Room, listed_person, refusal_of};

const DONE: DeskReply = DeskReply::Done { item: None };

fn key_of(room: &Room, person: u8) -> SignerKey {
    let name = format!("{}/person/{person}", room.fixture.election);
    SignerKey::from_seed(KeyName::parse(&name).unwrap(), [person; 32])
}

/// An act that publishes everything.
fn publish_leaf(room: &Room) -> Leaf {
    Leaf::Publish(Gate {
        header: Header {
            election: room.fixture.election.clone(),
            genesis: Some(room.fixture.genesis()),
            id: SubmissionId::from_bytes([1; 16]),
            time: UnixSeconds::new(room.now / 1_000),
        },
        scope: Scope::All,
        reason: StatedReason::parse("first results").unwrap(),
    })
}

/// The same act, signed by one person.
fn signed_publish_note(room: &Room, person: u8) -> String {
    let text = publish_leaf(room).text();
    let line = key_of(room, person).sign(&text);
    let note = SignedNote::assemble(&text, vec![line]).unwrap();
    String::from_utf8(note.bytes().to_vec()).unwrap()
}

/// Two publishers and an operator, who have signed in and offered their keys.
fn room() -> Room {
    let mut room = Room::empty();
    room.raise_rule_level();
    let roles = [Role::Publisher, Role::Publisher, Role::Operator];
    let people = (1..).zip(roles).map(|(number, role)| {
        let hash = SecretHash::of_card(&number.to_string());
        listed_person(number, role, ListedCard::Code(hash))
    });
    assert_eq!(room.apply_staff(people.collect()), DONE);
    for person in [1, 2, 3] {
        room.sign_in(person);
        let vkey = key_of(&room, u8::try_from(person).unwrap());
        let vkey = vkey.verifier().to_string();
        assert_eq!(
            room.act(person, DeskAction::OfferKey { vkey, card: None }),
            DONE
        );
    }
    room
}

#[test]
fn an_act_waits_with_one_signature_until_a_publisher_drops_it() {
    let mut room = room();
    let note = signed_publish_note(&room, 1);
    assert_eq!(
        room.act(1, DeskAction::Propose { note: note.clone() }),
        DONE
    );
    let waiting = room.view().proposals().unwrap();
    let [proposal] = waiting.as_slice() else {
        panic!("{waiting:?}");
    };
    assert_eq!((proposal.number.0, &proposal.note), (1, &note));
    let drop = || DeskAction::DropProposal {
        id: proposal.id.clone(),
    };
    assert_eq!(refusal_of(room.act(3, drop())), Refusal::NotYours);
    assert_eq!(room.act(2, drop()), DONE);
    assert!(room.view().proposals().unwrap().is_empty());
    assert_eq!(refusal_of(room.act(2, drop())), Refusal::NoItem);
}

#[test]
fn only_publishers_propose_and_only_with_their_own_keys() {
    let mut room = room();
    let foreign = signed_publish_note(&room, 2);
    let refusal = refusal_of(room.act(1, DeskAction::Propose { note: foreign }));
    assert_eq!(refusal, Refusal::BadSignature);
    let own_note = signed_publish_note(&room, 3);
    let refusal = refusal_of(room.act(3, DeskAction::Propose { note: own_note }));
    assert_eq!(refusal, Refusal::NotYours);
    let report = room
        .fixture
        .first_report_note(&room.fixture.night.reports[0]);
    let note = String::from_utf8(report.bytes().to_vec()).unwrap();
    let refusal = refusal_of(room.act(1, DeskAction::Propose { note }));
    assert!(matches!(refusal, Refusal::Malformed { .. }), "{refusal}");
}

#[test]
fn an_act_waits_no_longer_once_the_log_has_it() {
    let mut room = room();
    let note = signed_publish_note(&room, 1);
    assert_eq!(room.act(1, DeskAction::Propose { note }), DONE);
    // The same text, with two valid signatures.
    let publishers = [1, 2].map(|number| Person::Staff(receipt::leaf::Role::Publisher, number));
    room.record(&publish_leaf(&room), &publishers);
    assert!(room.view().proposals().unwrap().is_empty());
}
