//! Copies of sheets for the public: two people must sign to release one, and one person can
//! withdraw it.

use caucus::Slot;
use headquarters::{
    ChairRequestKind, Command, DeskReply, ImageInfo, Refusal, Role, ScanRelease, ScanState,
};
use receipt::Leaf;
use receipt::leaf::{Evidence, MediaType, Role as KeyRole};
use testkit::Person;
use tlog::{b64, sha256};

use crate::room::{Room, refusal_of, signed_by};

const DONE: DeskReply = DeskReply::Done { item: None };
const PHOTOGRAPH: &[u8] = b"a sheet with names";

/// A room in which the report of the first unit refers to a photograph that headquarters has.
fn room() -> Room {
    let mut room = Room::at_newest_rule_level(&[(1, Role::Operator)]);
    let report = room.fixture.night.reports[0].clone();
    let Ok(Leaf::Submission(mut submission)) =
        Leaf::parse(&room.fixture.first_report_note(&report))
    else {
        panic!("no report");
    };
    submission.figures.evidence = vec![Evidence {
        hash: sha256(PHOTOGRAPH),
        media_type: MediaType::parse("image/jpeg").unwrap(),
        byte_count: 18,
    }];
    let chair = Person::Unit(room.unit(0), Slot::A);
    room.record(&Leaf::Submission(submission), &[chair]);
    let images = vec![ImageInfo::of("image/jpeg", PHOTOGRAPH)];
    assert!(matches!(
        room.send_wish(0, ChairRequestKind::Photo { images }),
        DeskReply::Done { item: Some(_) }
    ));
    room
}

fn scan_release(room: &Room, copy: Option<&[u8]>) -> ScanRelease {
    ScanRelease {
        election: room.fixture.election.to_string(),
        genesis: b64::encode_hash(&room.fixture.genesis()),
        unit: room.unit(0).to_string(),
        original: b64::encode_hash(&sha256(PHOTOGRAPH)),
        copy: copy.map(|copy| ImageInfo::of("image/jpeg", copy)),
        time: room.now,
    }
}

fn sign_and_apply(room: &mut Room, content: &ScanRelease, signers: &[(KeyRole, u8)]) -> DeskReply {
    let keys: Vec<_> = signers
        .iter()
        .map(|(role, number)| room.fixture.key(&Person::Staff(*role, *number)))
        .collect();
    let note = signed_by(content, &keys);
    room.apply(&Command::Scan { note })
}

fn store(room: &mut Room, copy: &[u8]) {
    let image = b64::encode_hash(&sha256(copy));
    assert_eq!(room.apply(&Command::ImageStored { image }), DONE);
}

fn released_hashes(room: &Room) -> Vec<String> {
    let scans = room.view().released_scans(room.unit(0).as_str()).unwrap();
    scans
        .into_iter()
        .map(|scan| scan.released.unwrap().copy.hash)
        .collect()
}

const PUBLISHER: (KeyRole, u8) = (KeyRole::Publisher, 1);
const REVIEWER: (KeyRole, u8) = (KeyRole::Reviewer, 1);

#[test]
fn a_copy_is_shown_when_two_people_have_signed_it_and_the_nodes_have_it() {
    let mut room = room();
    let hash = b64::encode_hash(&sha256(b"covered"));
    let one = scan_release(&room, Some(b"covered"));
    assert_eq!(sign_and_apply(&mut room, &one, &[PUBLISHER]), DONE);
    store(&mut room, b"covered");
    assert_eq!(released_hashes(&room), [""; 0], "one person is not enough");
    assert_eq!(room.view().scans().unwrap()[0].state, ScanState::Waiting);
    assert_eq!(
        sign_and_apply(&mut room, &one, &[PUBLISHER, REVIEWER]),
        DONE
    );
    assert_eq!(released_hashes(&room), std::slice::from_ref(&hash));
    assert!(room.view().scan_of_copy(&hash).unwrap().is_some());

    // A better copy waits for a second signature, and the first one remains until then.
    room.advance_seconds(60);
    let other = scan_release(&room, Some(b"covered better"));
    assert_eq!(sign_and_apply(&mut room, &other, &[REVIEWER]), DONE);
    assert_eq!(released_hashes(&room), std::slice::from_ref(&hash));
    assert_eq!(
        sign_and_apply(&mut room, &other, &[REVIEWER, PUBLISHER]),
        DONE
    );
    assert_eq!(released_hashes(&room), [""; 0], "its bytes have not come");
    store(&mut room, b"covered better");
    assert_eq!(released_hashes(&room).len(), 1);
    assert!(room.view().scan_of_copy(&hash).unwrap().is_none());
}

#[test]
fn one_person_takes_a_copy_back_and_nobody_brings_it_again_with_the_old_note() {
    let mut room = room();
    let released = scan_release(&room, Some(b"covered"));
    assert_eq!(
        sign_and_apply(&mut room, &released, &[PUBLISHER, REVIEWER]),
        DONE
    );
    store(&mut room, b"covered");
    room.advance_seconds(60);
    let withdrawal = scan_release(&room, None);
    assert_eq!(sign_and_apply(&mut room, &withdrawal, &[REVIEWER]), DONE);
    assert_eq!(
        sign_and_apply(&mut room, &withdrawal, &[REVIEWER]),
        DONE,
        "its answer was lost"
    );
    assert_eq!(released_hashes(&room), [""; 0]);
    let second_reply = sign_and_apply(&mut room, &released, &[PUBLISHER, REVIEWER]);
    assert_eq!(refusal_of(second_reply).code(), "malformed");
    assert_eq!(released_hashes(&room), [""; 0]);
}

#[test]
fn only_covered_copies_of_sheets_in_the_log_are_released() {
    let mut room = room();
    let both_signers = [PUBLISHER, REVIEWER];
    let mut other = scan_release(&room, Some(b"covered"));
    other.original = b64::encode_hash(&sha256(b"a holiday"));
    assert_eq!(
        refusal_of(sign_and_apply(&mut room, &other, &both_signers)),
        Refusal::NotRecorded
    );
    let uncovered_copy = scan_release(&room, Some(PHOTOGRAPH));
    assert_eq!(
        refusal_of(sign_and_apply(&mut room, &uncovered_copy, &both_signers)).code(),
        "malformed"
    );
    let mut page = scan_release(&room, Some(b"<script>"));
    page.copy.as_mut().unwrap().media_type = "text/html".to_owned();
    assert_eq!(
        refusal_of(sign_and_apply(&mut room, &page, &both_signers)).code(),
        "malformed"
    );
    let valid_release = scan_release(&room, Some(b"covered"));
    let operators = [(KeyRole::Operator, 1), (KeyRole::Operator, 2)];
    assert_eq!(
        refusal_of(sign_and_apply(&mut room, &valid_release, &operators)),
        Refusal::BadSignature
    );
}

#[test]
fn nodes_judge_as_before_until_all_know_how() {
    let mut room = Room::empty();
    let valid_release = scan_release(&room, Some(b"covered"));
    let refusal = refusal_of(sign_and_apply(
        &mut room,
        &valid_release,
        &[PUBLISHER, REVIEWER],
    ));
    assert_eq!(refusal.to_string(), "headquarters knows no such command");
}
