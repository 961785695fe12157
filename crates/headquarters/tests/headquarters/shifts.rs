//! Whole rooms of people: how long it takes until all of them work, and who is credited with an entry.

use std::collections::BTreeMap;

use headquarters::{Command, DeskAction, DeskReply, Ending, PersonNumber, Queue, Role, SecretHash};

use crate::room::{Room, session};

/// How long a person needs to find a place and read a screen, to type a letter from a card, and to type a digit of a
/// PIN.
/// (Card, Moran and Newell, 1980: 1.35 s to prepare, 0.28 s a key for an average typist, 0.5 s for random letters.)
const SETTLE_MS: u64 = 60_000;
const PREPARE_MS: u64 = 1_350;
const LETTER_MS: u64 = 500;
const DIGIT_MS: u64 = 280;

/// The letters of a card's code.
const CODE_LETTERS: u64 = 18;

/// Fifty people with only their cards sign in at ten desks, one after the other. The last one can work within ten
/// minutes.
#[test]
fn fifty_people_without_a_phone_are_at_work_within_ten_minutes() {
    let people: Vec<(u32, Role)> = (1..=50).map(|number| (number, Role::Operator)).collect();
    let mut room = Room::at_first_rule_level(&people);
    let start_ms = room.now;
    let sign_in_ms = SETTLE_MS + 3 * PREPARE_MS + CODE_LETTERS * LETTER_MS + 2 * 4 * DIGIT_MS;
    let mut desk_free_at = [start_ms; 10];
    for (number, _) in &people {
        let desk = desk_free_at.iter_mut().min().unwrap();
        *desk += sign_in_ms;
        room.now = *desk;
        room.sign_in(*number);
    }
    let total_ms = desk_free_at.iter().max().unwrap() - start_ms;
    println!(
        "figures {{\"people\":50,\"signed_in_after_seconds\":{}}}",
        total_ms / 1_000
    );
    assert!(total_ms < 600_000, "{} s", total_ms / 1_000);
    let staff = room.view().staff().unwrap();
    assert_eq!(staff.len(), 50);
}

/// Twelve people take turns at three tablets. Each signs in with card and PIN, and every entry has the right name.
#[test]
fn twelve_people_share_three_tablets_and_every_entry_has_the_right_name() {
    let people: Vec<(u32, Role)> = (1..=12).map(|number| (number, Role::Operator)).collect();
    let mut room = Room::at_first_rule_level(&people);
    let mut done_counts: BTreeMap<PersonNumber, u32> = BTreeMap::new();
    let switch_ms = PREPARE_MS + 4 * DIGIT_MS;
    assert!(switch_ms < 5_000);
    for entry in 0..200_u32 {
        let person = entry * 7 % 12 + 1;
        let tablet = entry % 3;
        room.now += switch_ms;
        let card = person.to_string();
        let signed_in = room.apply(&Command::SignIn {
            card: SecretHash::of_card(&card),
            pin: SecretHash::of_pin(&card, "1234"),
            session: session(person),
            station: format!("tablet {tablet}"),
        });
        assert_eq!(signed_in, DeskReply::Done { item: None });
        room.request_call(usize::try_from(entry % 20).unwrap());
        let item = room.take_next(person, Queue::Calls).unwrap().id;
        room.advance_seconds(30);
        room.act(
            person,
            DeskAction::End {
                item,
                ending: Ending::Settled,
            },
        );
        assert_eq!(
            room.act(person, DeskAction::SignOut),
            DeskReply::Done { item: None }
        );
        *done_counts.entry(PersonNumber(person)).or_default() += 1;
    }
    let staff = room.view().staff().unwrap();
    let counted = staff.iter().map(|one| (one.number, one.ended));
    let counted: BTreeMap<PersonNumber, u32> = counted.collect();
    println!(
        "figures {{\"entries\":{},\"people\":12,\"seconds_to_switch\":{}}}",
        counted.values().sum::<u32>(),
        switch_ms / 1_000
    );
    assert_eq!(counted, done_counts);
}

#[test]
fn signing_out_also_ends_the_session_from_before_a_reload() {
    let mut room = Room::at_newest_rule_level(&[(1, Role::Operator)]);
    room.sign_in(1);
    room.apply(&Command::SignIn {
        card: SecretHash::of_card("1"),
        pin: SecretHash::of_pin("1", "1234"),
        session: session(2),
        station: "desk".to_owned(),
    });
    assert_eq!(
        room.act(2, DeskAction::SignOut),
        DeskReply::Done { item: None }
    );
    assert_eq!(room.view().staff().unwrap()[0].station, None);
}
