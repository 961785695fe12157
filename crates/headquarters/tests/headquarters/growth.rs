//! Work that comes once for each precinct or volunteer does not read the rows of all the others.

use headquarters::{
    Addressees, ChairRequestKind, Command, DeskAction, DeskReply, Ending, Headquarters, ImageInfo,
    Queue, Role,
};
use receipt::Leaf;
use receipt::leaf::{Gate, Scope, StatedReason};

use crate::chairs::{apply_list, enrol, listed_chair, message};
use crate::photos::{image, send_photo, store_image};
use crate::room::{Room, session};
use crate::row_counter::{Cache, RowCounter};

#[test]
fn call_chairs_reads_open_items_once() {
    let mut room = Room::at_newest_rule_level(&[(1, Role::Supervisor)]);
    room.sign_in(1);
    (0..3).for_each(|index| room.request_call(index));
    let call_chairs = |count: usize| {
        let units = (0..count).map(|index| room.unit(index).to_string());
        let units = units.clone().chain(units).collect();
        Command::Act {
            session: session(1),
            act: DeskAction::CallChairs { units },
        }
    };
    let [few, many] = [4, 10].map(call_chairs);
    let [few_rows, many_rows] = [&few, &many].map(|command| {
        let cache = Cache::default();
        let tables = RowCounter::new(&room.state, &cache);
        let bytes = serde_json::to_vec(command).unwrap();
        let (answer, _) = headquarters::apply(&tables, &bytes).unwrap();
        assert!(matches!(answer, DeskReply::Done { item: Some(_) }));
        tables.scanned.get()
    });
    assert_eq!(few_rows, many_rows);
    room.apply(&many);
    assert_eq!(room.view().open_items().unwrap().len(), 10);
}

#[test]
fn is_listed_person_in_reads_lists_again_only_after_a_change() {
    for chair_count in [2, 10] {
        let mut room = Room::at_newest_rule_level(&[(1, Role::Supervisor)]);
        let now = room.now;
        let mut chairs: Vec<_> = (0..chair_count)
            .map(|index| listed_chair(&room, index, "515 555 0100", None))
            .collect();
        apply_list(&mut room, now, chairs.clone());
        let leaf = Leaf::Hold(Gate {
            header: room.fixture.header("hold"),
            scope: Scope::All,
            reason: StatedReason::parse("Zoltan Quibble has asked").unwrap(),
        });
        let is_listed = |tables: &RowCounter<'_>| {
            let answer = Headquarters::new(tables, 0).reason_names_person(&leaf);
            (answer.unwrap(), tables.scanned.take())
        };
        let cache = Cache::default();
        let tables = RowCounter::new(&room.state, &cache);
        let (is_found, rows) = is_listed(&tables);
        assert!(!is_found && rows >= chair_count);
        assert_eq!(is_listed(&tables), (false, 0));

        "Zoltan Quibble".clone_into(&mut chairs[0].people[0].name);
        apply_list(&mut room, now, chairs);
        let tables = RowCounter::new(&room.state, &cache);
        assert!(is_listed(&tables).0 && is_listed(&tables).0);
    }
}

#[test]
fn acts_about_one_precinct_read_no_rows_of_the_others() {
    assert_eq!(rows_read_for_one_precinct(2), rows_read_for_one_precinct(9));
}

/// The rows that each step of the first precinct reads, after so many others have had the same kinds of work.
fn rows_read_for_one_precinct(others: usize) -> Vec<(&'static str, usize)> {
    let mut room = Room::at_newest_rule_level(&[(1, Role::Supervisor)]);
    room.sign_in(1);
    let key = enrol(&mut room, 1);
    let answer_chair = |room: &mut Room, index: usize| {
        let to = Addressees::Unit(room.unit(index).to_string());
        let act = message(room, to, "Yes.", &key);
        assert_eq!(room.act(1, act), DeskReply::Done { item: None });
    };
    for index in 1..=others {
        send_photo(&mut room, index, &format!("blurred {index}"));
        let item = room.take_next(1, Queue::Photos).unwrap().id;
        let ending = Ending::Junk;
        room.act(1, DeskAction::End { item, ending });
        room.request_call(index);
        answer_chair(&mut room, index);
    }
    assert_eq!(room.ended_items().len(), others);

    let mut counts = Vec::new();
    let images = vec![image("sheet")];
    room.send_wish(0, ChairRequestKind::Photo { images });
    counts.push(("announcement", room.rows_read));
    store_image(&mut room, "sheet");
    counts.push(("upload", room.rows_read));
    let question = DeskAction::Ask {
        item: room.take_next(1, Queue::Photos).unwrap().id,
        question: "23 or 28?".to_owned(),
        cells: Vec::new(),
        waits: true,
    };
    let reply = room.act(1, question);
    assert!(matches!(reply, DeskReply::Done { item: Some(_) }));
    counts.push(("question to the chair", room.rows_read));
    room.request_call(0);
    counts.push(("request for a call", room.rows_read));
    let unit = room.unit(0).to_string();
    let units = vec![unit.clone()];
    room.act(1, DeskAction::CallChairs { units });
    counts.push(("call to the chair", room.rows_read));
    answer_chair(&mut room, 0);
    counts.push(("answer", room.rows_read));

    let tables = RowCounter::new(&room.state, &room.cache);
    let view = Headquarters::new(&tables, room.now);
    assert_eq!(view.items_of_unit(&unit).unwrap().len(), 2);
    assert_eq!(view.open_items_of(&unit).unwrap().len(), 2);
    counts.push(("the precinct's items", tables.total()));
    counts
}

/// [`Room::apply`] compares each answer with that of a node without an index.
#[test]
fn index_is_built_again_after_a_snapshot() {
    let mut room = Room::at_newest_rule_level(&[]);
    (0..2).for_each(|index| room.request_call(index));
    let old_cache = room.cache.take();
    room.request_call(2);
    room.cache.replace(old_cache);
    for _ in 0..2 {
        room.advance_seconds(1);
        room.request_call(2);
    }
    assert_eq!(room.view().open_items().unwrap().len(), 3);
}

/// The index still counts these for the first sender.
#[test]
fn check_quotas_frees_images_that_another_sender_has_announced() {
    let mut room = Room::at_newest_rule_level(&[]);
    let announce = |room: &mut Room, unit_index: usize, batch: usize| {
        let large_image = |number| ImageInfo {
            bytes: 12 << 20,
            ..image(&format!("{batch} {number}"))
        };
        let images = (0..16).map(large_image).collect();
        let reply = room.send_wish(unit_index, ChairRequestKind::Photo { images });
        matches!(reply, DeskReply::Done { .. })
    };
    assert!(announce(&mut room, 0, 0));
    assert!(!announce(&mut room, 0, 1));
    assert!(announce(&mut room, 1, 0));
    assert!(announce(&mut room, 0, 1));
}
