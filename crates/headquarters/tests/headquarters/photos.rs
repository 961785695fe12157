//! Photographs: each becomes one item, two people read it independently, and no operator guesses illegible
//! figures.

use headquarters::{
    ChairRequestKind, DeskAction, DeskReply, DisplaySettings, Ending, ImageInfo, ItemContent, Mail,
    Queue, Refusal, Role, Turn, Zoom,
};
use tlog::{b64, sha256};

use crate::room::{Room, figures, refusal_of};

const DONE: DeskReply = DeskReply::Done { item: None };

pub(crate) fn image(content: &str) -> ImageInfo {
    ImageInfo {
        hash: b64::encode_hash(&sha256(content.as_bytes())),
        media_type: "image/jpeg".to_owned(),
        bytes: 1_000,
    }
}

pub(crate) fn store_image(room: &mut Room, content: &str) -> DeskReply {
    room.apply(&headquarters::Command::ImageStored {
        image: image(content).hash,
    })
}

pub(crate) fn send_photo(room: &mut Room, unit_index: usize, content: &str) {
    let images = vec![image(content)];
    let sent = room.send_wish(unit_index, ChairRequestKind::Photo { images });
    assert!(matches!(sent, DeskReply::Done { item: Some(_) }));
    assert_eq!(store_image(room, content), DONE);
}

#[test]
fn a_photograph_waits_until_a_majority_has_it() {
    let mut room = Room::at_first_rule_level(&[(1, Role::Operator)]);
    room.sign_in(1);
    let images = vec![image("sheet")];
    room.send_wish(0, ChairRequestKind::Photo { images });
    assert_eq!(room.take_next(1, Queue::Photos), None);
    assert_eq!(
        refusal_of(store_image(&mut room, "unasked")),
        Refusal::NoItem
    );
    assert_eq!(store_image(&mut room, "sheet"), DONE);
    let item = room.take_next(1, Queue::Photos).unwrap();
    assert_eq!(item.unit, Some(room.unit(0).to_string()));
}

#[test]
fn review_has_the_photograph_that_a_supervisor_has_passed_on() {
    let mut room = Room::at_newest_rule_level(&[(1, Role::Supervisor), (2, Role::Reviewer)]);
    room.sign_in(1);
    room.sign_in(2);
    send_photo(&mut room, 0, "sheet");
    room.take_next(1, Queue::Photos).unwrap();
    let unit = room.unit(0).to_string();
    for person in [1, 2] {
        room.act(person, DeskAction::Review { unit: unit.clone() });
        let review = room.item_of(person).unwrap();
        let ItemContent::Review { images, .. } = review.matter else {
            panic!("person {person} has no review");
        };
        let hashes: Vec<_> = images.into_iter().map(|image| image.hash).collect();
        assert_eq!(hashes, [image("sheet").hash]);
        room.act(
            person,
            DeskAction::Later {
                item: review.id,
                minutes: 0,
            },
        );
    }
}

/// A phone that was closed while it sent makes a new request when it continues.
#[test]
fn a_photograph_that_is_sent_again_is_the_same_item() {
    let mut room = Room::at_first_rule_level(&[(1, Role::Operator)]);
    room.sign_in(1);
    let send = |room: &mut Room, unit_index: usize, content: &str| {
        room.advance_seconds(1);
        let images = vec![image(content), image(content)];
        room.send_wish(unit_index, ChairRequestKind::Photo { images })
    };
    let first = send(&mut room, 0, "sheet");
    assert_eq!(send(&mut room, 0, "sheet"), first);
    assert_ne!(send(&mut room, 1, "sheet"), first);
    assert_ne!(send(&mut room, 0, "its other side"), first);
    store_image(&mut room, "sheet");
    assert_eq!(room.view().queues().unwrap()[1].waiting, 2);
    let item = room.take_next(1, Queue::Photos).unwrap().id;
    let ending = Ending::Settled;
    assert_eq!(room.act(1, DeskAction::End { item, ending }), DONE);
    assert_eq!(send(&mut room, 0, "sheet"), first);
    assert_eq!(room.view().queues().unwrap()[1].waiting, 1);
}

/// The precinct of a mail is a guess. If a report was signed for the wrong precinct, no operator is asked to sign
/// it too.
#[test]
fn reading_for_another_precinct_is_discarded() {
    let mut room = Room::at_first_rule_level(&[(1, Role::Operator), (2, Role::Operator)]);
    room.sign_in(1);
    room.sign_in(2);
    send_photo(&mut room, 0, "sheet");
    let item = room.take_next(1, Queue::Photos).unwrap().id;
    let read = |note: &str| DeskAction::Read {
        item,
        figures: figures(&[("attendees", 33)]),
        note: Some(note.to_owned()),
    };
    room.act(1, read("a report of the wrong precinct"));
    room.act(1, DeskAction::Later { item, minutes: 0 });
    assert_eq!(room.take_next(2, Queue::Photos).unwrap().read_by_others, 1);
    let unit = room.unit(1).to_string();
    let set_unit = DeskAction::Place {
        item,
        unit: unit.clone(),
    };
    assert_eq!(room.act(2, set_unit.clone()), DONE);
    room.act(2, read("a report of the right one"));
    assert_eq!(room.act(2, set_unit), DONE);
    let item_view = room.item_of(2).unwrap();
    assert_eq!(
        (item_view.unit, item_view.to_sign, item_view.read),
        (Some(unit), None, true)
    );
    assert_eq!(item_view.read_by_others, 0);
}

#[test]
fn a_message_that_is_fetched_twice_is_one_item() {
    let mut room = Room::at_first_rule_level(&[(1, Role::Mailbox), (2, Role::Operator)]);
    room.sign_in(1);
    room.sign_in(2);
    let mail = |content: &str, unit: &str| {
        DeskAction::Mail(Mail {
            hash: b64::encode_hash(&sha256(content.as_bytes())),
            sender: "a chair <chair@example.org>".to_owned(),
            subject: "=HYPERLINK(\"x\") <b>".to_owned(),
            text: String::new(),
            unit: Some(unit.to_owned()),
            images: Vec::new(),
            remarks: vec!["there is no image in this message".to_owned()],
        })
    };
    let unit = room.unit(3).to_string();
    let first = room.act(1, mail("a", &unit));
    assert!(matches!(first, DeskReply::Done { item: Some(_) }));
    assert_eq!(room.act(1, mail("a", &unit)), first);
    assert_ne!(room.act(1, mail("b", "NOWHERE")), first);
    assert_eq!(refusal_of(room.act(2, mail("c", &unit))), Refusal::NotYours);
    assert_eq!(room.view().queues().unwrap()[1].waiting, 2);
    let item = room.take_next(2, Queue::Photos).unwrap();
    assert_eq!(item.unit, Some(unit));
    assert_eq!(item.remarks[0].text, "there is no image in this message");
}

/// The second reader sees neither what the first one typed nor what the first one read, only which figures
/// differ.
#[test]
fn a_sheet_is_read_blind_by_two_and_they_sign_one_report() {
    let mut room = Room::at_first_rule_level(&[
        (1, Role::Operator),
        (2, Role::Operator),
        (3, Role::Operator),
    ]);
    for person in 1..=3 {
        room.sign_in(person);
    }
    send_photo(&mut room, 0, "sheet");
    let item = room.take_next(1, Queue::Photos).unwrap().id;
    let settings = DisplaySettings {
        turn: Turn::Left,
        zoom: Zoom::Double,
        contrast: 2,
        ..DisplaySettings::default()
    };
    let adjust = DeskAction::Adjust {
        item,
        image: 0,
        shown: settings,
    };
    assert_eq!(room.act(1, adjust), DONE);
    let typed = figures(&[("attendees", 33)]);
    room.act(1, DeskAction::Keep { item, cells: typed });
    let read = |count: u64, note: &str| DeskAction::Read {
        item,
        figures: figures(&[("attendees", count)]),
        note: Some(note.to_owned()),
    };
    room.act(1, read(33, "by 1"));
    let put_back = DeskAction::Later { item, minutes: 0 };
    assert_eq!(room.act(1, put_back.clone()), DONE);
    assert_eq!(
        room.take_next(1, Queue::Photos),
        None,
        "nobody reads a sheet twice"
    );

    let item_view = room.take_next(2, Queue::Photos).unwrap();
    assert_eq!((item_view.typed, item_view.read_by_others), (None, 1));
    let ItemContent::Photo { images, .. } = item_view.matter else {
        panic!("no photograph");
    };
    assert_eq!(images[0].shown, settings);
    room.act(2, read(38, "by 2"));
    let item_view = room.item_of(2).unwrap();
    assert_eq!((item_view.differs_in.len(), item_view.to_sign), (1, None));
    assert_eq!(room.act(2, put_back), DONE);

    // Two of three agree.
    room.take_next(3, Queue::Photos).unwrap();
    room.act(3, read(33, "by 3"));
    assert_eq!(room.item_of(3).unwrap().to_sign.as_deref(), Some("by 1"));
}

#[test]
fn a_cell_that_cannot_be_read_becomes_a_question_to_the_chair() {
    let mut room = Room::at_first_rule_level(&[(1, Role::Operator), (2, Role::Operator)]);
    room.sign_in(1);
    room.sign_in(2);
    send_photo(&mut room, 0, "sheet");
    let item = room.take_next(1, Queue::Photos).unwrap().id;
    let question = "Warren, final alignment: 23 or 28?".to_owned();
    let reply = room.act(
        1,
        DeskAction::Ask {
            item,
            question: question.clone(),
            cells: Vec::new(),
            waits: false,
        },
    );
    assert!(matches!(reply, DeskReply::Done { item: Some(_) }));
    let unit = room.unit(0).to_string();
    let progress = room
        .view()
        .call_progress_by_unit()
        .unwrap()
        .remove(&unit)
        .unwrap();
    assert_eq!(progress.questions, std::slice::from_ref(&question));
    assert_eq!(
        room.take_next(2, Queue::Calls).unwrap().remarks[0].text,
        question
    );
}

/// People who read photographs and call chairs, under the newest rules.
fn room_with_operators(people: u32) -> Room {
    let listed: Vec<(u32, Role)> = (1..=people)
        .map(|person| (person, Role::Operator))
        .collect();
    let mut room = Room::at_newest_rule_level(&listed);
    for person in 1..=people {
        room.sign_in(person);
    }
    room
}

#[test]
fn a_photograph_waits_for_the_chair_and_her_answer_completes_the_sheet() {
    let mut room = room_with_operators(3);
    send_photo(&mut room, 0, "sheet");
    let item = room.take_next(1, Queue::Photos).unwrap().id;
    let mut read = figures(&[("attendees", 33)]);
    read.insert("delegates biden".to_owned(), "?".to_owned());
    let read_action = DeskAction::Read {
        item,
        figures: read,
        note: None,
    };
    room.act(1, read_action);
    let ask = DeskAction::Ask {
        item,
        question: "Biden, delegates: what does your sheet say?".to_owned(),
        cells: vec!["delegates biden".to_owned()],
        waits: true,
    };
    assert!(matches!(
        room.act(1, ask),
        DeskReply::Done { item: Some(_) }
    ));
    assert_eq!(room.item_of(1), None, "the reader is free");
    let next = room.take_next(2, Queue::Photos);
    assert_eq!(next, None, "the chair comes first");

    let call = room.take_next(3, Queue::Calls).unwrap();
    let open_question = call.remarks[0].question.clone().unwrap();
    assert_eq!((open_question.about, open_question.images.len()), (item, 1));
    let answer = DeskAction::Answer {
        item: call.id,
        about: item,
        figures: figures(&[("delegates biden", 2)]),
        said: String::new(),
    };
    assert_eq!(room.act(3, answer), DONE);
    assert_eq!(room.item_of(3), None, "nothing else was to be asked");

    let whole = figures(&[("attendees", 33), ("delegates biden", 2)]);
    let item_view = room.take_next(1, Queue::Photos).unwrap();
    assert_eq!(
        item_view.typed.unwrap().cells,
        whole,
        "the first can finish"
    );
    room.act(1, DeskAction::Later { item, minutes: 0 });

    // The second reader starts with the chair's answer. The first one then only has to check the sheet and
    // sign too.
    let item_view = room.take_next(2, Queue::Photos).unwrap();
    assert_eq!(
        item_view.typed.unwrap().cells,
        figures(&[("delegates biden", 2)])
    );
    let read_action = DeskAction::Read {
        item,
        figures: whole.clone(),
        note: Some("by 2".to_owned()),
    };
    room.act(2, read_action);
    room.act(2, DeskAction::Later { item, minutes: 0 });
    let item_view = room.take_next(1, Queue::Photos).unwrap();
    assert_eq!(item_view.typed.unwrap().cells, whole);
    assert_eq!(item_view.to_sign.as_deref(), Some("by 2"));
}

/// Her question is added to the call that headquarters has started, which would otherwise end.
#[test]
fn a_call_for_a_question_goes_on_while_the_chair_has_one_of_her_own() {
    let mut room = room_with_operators(2);
    send_photo(&mut room, 0, "sheet");
    let item = room.take_next(1, Queue::Photos).unwrap().id;
    let ask = DeskAction::Ask {
        item,
        question: "How many delegates do you elect?".to_owned(),
        cells: Vec::new(),
        waits: true,
    };
    room.act(1, ask);
    let question = "When do we get the results?".to_owned();
    let reply = room.send_wish(0, ChairRequestKind::Question { question });
    assert!(
        matches!(reply, DeskReply::Done { item: Some(_) }),
        "{reply:?}"
    );
    let call = room.take_next(2, Queue::Calls).unwrap().id;
    let answer = DeskAction::Answer {
        item: call,
        about: item,
        figures: figures(&[]),
        said: "nine".to_owned(),
    };
    assert_eq!(room.act(2, answer), DONE);
    assert_eq!(room.item_of(2).map(|item| item.id), Some(call));
}

#[test]
fn every_sheet_in_a_picture_has_its_own_precinct_and_end() {
    let mut room = room_with_operators(2);
    send_photo(&mut room, 0, "two sheets");
    let first = room.take_next(1, Queue::Photos).unwrap().id;
    let added = room.act(1, DeskAction::AnotherSheet { item: first });
    let DeskReply::Done { item: Some(second) } = added else {
        panic!("{added:?}");
    };
    let ending = Ending::Settled;
    room.act(
        1,
        DeskAction::End {
            item: first,
            ending,
        },
    );
    let item_view = room.take_next(2, Queue::Photos).unwrap();
    assert_eq!((item_view.id, item_view.unit), (second, None));
    let ended: Vec<bool> = item_view
        .sheets
        .iter()
        .map(|sheet| sheet.has_ended)
        .collect();
    assert_eq!(ended, [true, false]);
    assert_eq!(item_view.sheets[0].unit, Some(room.unit(0).to_string()));
}

/// Both readers work blind until both have typed everything. Then they see both figures.
#[test]
fn two_readers_settle_a_difference_with_both_figures_before_them() {
    let mut room = room_with_operators(2);
    send_photo(&mut room, 0, "sheet");
    let item = room.take_next(1, Queue::Photos).unwrap().id;
    let read = |count: u64, note_text: &str| DeskAction::Read {
        item,
        figures: figures(&[("attendees", count)]),
        note: Some(note_text.to_owned()),
    };
    let put_back = DeskAction::Later { item, minutes: 0 };
    room.act(1, read(33, "by 1"));
    room.act(1, put_back.clone());
    let item_view = room.take_next(2, Queue::Photos).unwrap();
    assert!(
        item_view.differences.is_empty(),
        "{:?}",
        item_view.differences
    );
    room.act(2, read(38, "by 2"));
    let [difference] = &room.item_of(2).unwrap().differences[..] else {
        panic!("one figure differs");
    };
    let figures = (difference.own.as_deref(), difference.other.as_deref());
    assert_eq!(figures, (Some("38"), Some("33")));

    // The second reader insists, so the first one looks again and corrects the figure.
    room.act(2, put_back);
    assert_eq!(room.take_next(2, Queue::Photos), None);
    assert_eq!(
        room.take_next(1, Queue::Photos).unwrap().differences.len(),
        1
    );
    room.act(1, read(38, "by 1 again"));
    let item_view = room.item_of(1).unwrap();
    assert_eq!(item_view.to_sign.as_deref(), Some("by 2"));
}

/// Nodes of an earlier release have no limits, so the limits begin with a rule level.
#[test]
fn one_precinct_cannot_fill_the_disks() {
    let mut room = Room::at_first_rule_level(&[]);
    let send_batch = |room: &mut Room, unit_index: usize, batch: usize| {
        let images = (0..10).map(|number| image(&format!("{unit_index} {batch} {number}")));
        let images = images.collect();
        room.send_wish(unit_index, ChairRequestKind::Photo { images })
    };
    for batch in 0..25 {
        assert!(matches!(
            send_batch(&mut room, 0, batch),
            DeskReply::Done { .. }
        ));
    }
    room.raise_rule_level();
    let first_refused = (25..100).find(|batch| {
        let sent = send_batch(&mut room, 0, *batch);
        matches!(sent, DeskReply::Refused(Refusal::Malformed { .. }))
    });
    assert_eq!(first_refused, Some(45), "200 photographs, and not one more");
    assert!(matches!(
        send_batch(&mut room, 1, 0),
        DeskReply::Done { .. }
    ));
    // Photographs that are already known can be sent again.
    assert!(matches!(
        send_batch(&mut room, 0, 30),
        DeskReply::Done { .. }
    ));
}

#[test]
fn photographs_of_known_senders_come_before_those_of_strangers() {
    let mut room = Room::at_first_rule_level(&[(1, Role::Mailbox), (2, Role::Operator)]);
    room.sign_in(1);
    room.sign_in(2);
    let send_mail = |room: &mut Room, sender: &str, number: u32| {
        let mail = Mail {
            hash: b64::encode_hash(&sha256(format!("{sender} {number}").as_bytes())),
            sender: sender.to_owned(),
            subject: format!("{number}"),
            text: String::new(),
            unit: None,
            images: Vec::new(),
            remarks: Vec::new(),
        };
        assert!(matches!(
            room.act(1, DeskAction::Mail(mail)),
            DeskReply::Done { .. }
        ));
    };
    let end_next = |room: &mut Room, reported: Option<usize>| {
        let item = room.take_next(2, Queue::Photos).unwrap();
        let ending = match reported {
            Some(unit_index) => {
                let leaf = room.record_report(unit_index);
                let unit = room.unit(unit_index).to_string();
                let set_unit = DeskAction::Place {
                    item: item.id,
                    unit,
                };
                assert_eq!(room.act(2, set_unit), DONE);
                Ending::Recorded { leaf }
            }
            None => Ending::Junk,
        };
        assert_eq!(
            room.act(
                2,
                DeskAction::End {
                    item: item.id,
                    ending
                }
            ),
            DONE
        );
        let ItemContent::Photo { mail, .. } = item.matter else {
            panic!("{:?}", item.matter);
        };
        mail.map(|mail| mail.subject)
    };
    send_mail(&mut room, "Ana ana@example.org", 1);
    send_mail(&mut room, "stranger@example.com", 2);
    send_photo(&mut room, 0, "sheet");
    room.raise_rule_level();
    assert_eq!(end_next(&mut room, None), None, "a chair's page is known");
    assert_eq!(end_next(&mut room, Some(3)), Some("1".to_owned()));
    send_mail(&mut room, "Núñez ANA@example.org", 3);
    let order = [end_next(&mut room, None), end_next(&mut room, None)];
    assert_eq!(order, [Some("3".to_owned()), Some("2".to_owned())]);
}
