//! Personal data is deleted once the election is closed and two registrars have signed.

use caucus::{Cell, ColumnId, Slot};
use headquarters::{ChairRequestKind, Command, DeskAction, DeskReply, Forget, Mail, Refusal, Role};
use receipt::leaf::{Answer as Reply, ClaimedCell, Close, Dispute, StatedReason, YesNo};
use receipt::{Leaf, leaf};
use testkit::Person;
use tlog::{SignerKey, b64, sha256};

use crate::room::{Room, refusal_of, signed_by};

const DONE: DeskReply = DeskReply::Done { item: None };

/// A room with a chair's number, a sender, an operator and photographs.
fn room() -> Room {
    let mut room = Room::at_first_rule_level(&[(1, Role::Mailbox), (2, Role::Operator)]);
    room.raise_rule_level();
    room.sign_in(1);
    room.sign_in(2);
    room.request_call(0);
    let mail = Mail {
        hash: b64::encode_hash(&sha256(b"mail")),
        sender: "Ana ana@example.org".to_owned(),
        subject: "our sheet".to_owned(),
        text: String::new(),
        unit: None,
        images: vec![headquarters::ImageInfo::of("image/jpeg", b"a picture")],
        remarks: Vec::new(),
    };
    assert!(matches!(
        room.act(1, DeskAction::Mail(mail)),
        DeskReply::Done { item: Some(_) }
    ));
    let comment = DeskAction::Comment {
        unit: room.unit(0).to_string(),
        text: "her daughter answers".to_owned(),
    };
    assert_eq!(room.act(2, comment), DONE);
    let progress = ChairRequestKind::Progress {
        practised: true,
        read: 0,
    };
    assert_eq!(room.send_wish(1, progress), DONE);
    let images = vec![headquarters::ImageInfo::of("image/jpeg", b"another")];
    room.send_wish(1, ChairRequestKind::Photo { images });
    room
}

fn registrar(room: &Room, number: u8) -> SignerKey {
    room.fixture
        .key(&Person::Staff(leaf::Role::Registrar, number))
}

fn forget(room: &mut Room, time: u64, registrars: &[u8]) -> DeskReply {
    let content = Forget {
        election: room.fixture.election.to_string(),
        genesis: b64::encode_hash(&room.fixture.genesis()),
        time,
    };
    let keys: Vec<_> = registrars
        .iter()
        .map(|number| registrar(room, *number))
        .collect();
    let note = signed_by(&content, &keys);
    room.apply(&Command::Forget { note })
}

fn reason() -> StatedReason {
    StatedReason::parse("all is counted").unwrap()
}

fn close(room: &mut Room) {
    let header = room.fixture.header("close");
    let close = Close {
        header,
        reason: reason(),
    };
    let publishers = [1, 2].map(|number| Person::Staff(leaf::Role::Publisher, number));
    room.record(&Leaf::Close(close), &publishers);
}

#[test]
fn two_registrars_delete_what_is_known_of_people_once() {
    let mut room = room();
    close(&mut room);
    assert_eq!(
        refusal_of(forget(&mut room, 1, &[1])),
        Refusal::BadSignature
    );
    let before = room.rows_text();
    for personal_data in [
        "515 555 0000",
        "ana@example.org",
        "Person 2",
        "work/image/",
        "her daughter answers",
        "work/chair/",
    ] {
        assert!(before.contains(personal_data), "{personal_data}");
    }
    assert_eq!(forget(&mut room, 1, &[1, 2]), DONE);
    let after = room.rows_text();
    let keys: Vec<&str> = after
        .lines()
        .filter_map(|row| row.split(' ').next())
        .collect();
    assert_eq!(
        keys,
        ["work/changes", "work/counts", "work/forgotten"],
        "{after}"
    );

    // The answer may be lost, so the request can be sent again. It does not delete data that came
    // later.
    room.request_call(0);
    assert_eq!(forget(&mut room, 1, &[1, 2]), DONE);
    assert!(room.rows_text().contains("515 555 0000"));
    assert_eq!(
        refusal_of(forget(&mut room, 3, &[1, 2])).code(),
        "malformed"
    );
    assert_eq!(forget(&mut room, 2, &[2, 1]), DONE);
    assert!(!room.rows_text().contains("515 555 0000"));
}

#[test]
fn nothing_is_deleted_while_the_election_or_a_dispute_is_open() {
    let mut room = room();
    let unit = room.unit(0);
    let report = &room.fixture.night.reports[0];
    let Ok(Leaf::Submission(submission)) = Leaf::parse(&room.fixture.first_report_note(report))
    else {
        panic!("no report");
    };
    let head = room.record(
        &Leaf::Submission(submission),
        &[Person::Unit(unit.clone(), Slot::A)],
    );
    let refusal = refusal_of(forget(&mut room, 1, &[1, 2]));
    assert_eq!(refusal.code(), "still_open");
    assert!(refusal.to_string().contains("`tally close`"), "{refusal}");

    close(&mut room);
    let dispute = Dispute {
        header: room.fixture.header("dispute"),
        unit,
        of: head,
        cells: vec![ClaimedCell {
            cell: Cell::total(ColumnId::ATTENDEES),
            claimed: 7,
        }],
        reason: reason(),
    };
    let observer = Person::Staff(leaf::Role::Observer, 1);
    let dispute_hash = room.record(&Leaf::Dispute(dispute), &[observer]);
    let refusal = refusal_of(forget(&mut room, 1, &[1, 2]));
    assert!(refusal.to_string().contains("dispute"), "{refusal}");
    assert!(room.rows_text().contains("ana@example.org"));

    let answer = Reply {
        header: room.fixture.header("answer"),
        to: dispute_hash,
        upheld: YesNo::No,
        reason: reason(),
    };
    room.record(
        &Leaf::Answer(answer),
        &[Person::Staff(leaf::Role::Reviewer, 1)],
    );
    assert_eq!(forget(&mut room, 1, &[1, 2]), DONE);
}
