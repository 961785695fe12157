//! A node is killed at each step of the work. No data that was shown as saved is lost, and no item is assigned to two
//! people.

use std::collections::BTreeMap;

use headquarters::{ChairRequestKind, Desk, DeskAction, Ending, ItemContent, ItemId, Queue, Role};
use tests::desks::{Headquarters, Person};
use tests::stage::Stage;

/// Kills the leader, runs `step` without it, and starts it again.
async fn without_its_leader<T>(stage: &Stage, step: impl Future<Output = anyhow::Result<T>>) -> T {
    let leader = stage.cluster.leader().await.unwrap();
    stage.cluster.kill(leader).await.unwrap();
    let result = step.await.unwrap();
    stage.cluster.start_node(leader).unwrap();
    stage.cluster.wait_caught_up(leader).await.unwrap();
    result
}

fn assigned_item(desk: &Desk) -> ItemId {
    desk.item.as_ref().expect("nothing is held").id
}

fn figures(count: u64) -> BTreeMap<String, String> {
    BTreeMap::from([("attendees".to_owned(), count.to_string())])
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_that_dies_at_any_step_loses_no_item_no_claim_and_no_keystroke() {
    let stage = Stage::open(4).await.unwrap();
    let people = [("Ana", Role::Operator), ("José", Role::Operator)];
    let headquarters = Headquarters::open(&stage.cluster, &people).await.unwrap();
    let (unit, _) = stage.unit(0).unwrap();
    let ana = without_its_leader(&stage, headquarters.sign_in(1, "desk 1")).await;
    let jose = without_its_leader(&stage, headquarters.sign_in(2, "desk 2")).await;
    let call = ChairRequestKind::Call {
        phone: "515 555 0100".to_owned(),
        caller: "the chair".to_owned(),
    };
    let reply = headquarters.send_chair_request(&stage.cluster, &unit, call);
    without_its_leader(&stage, reply).await;

    let taken_item = without_its_leader(&stage, ana.next_item(Queue::Calls)).await;
    let item = assigned_item(&taken_item);
    let no_item = jose.next_item(Queue::Calls).await.unwrap();
    assert_eq!(no_item.item, None, "one item is in two hands");
    let keep = ana.act(DeskAction::Keep {
        item,
        cells: figures(41),
    });
    without_its_leader(&stage, keep).await;
    without_its_leader(&stage, ana.act(DeskAction::Listen { item })).await;
    let listener_desk = without_its_leader(&stage, jose.next_item(Queue::Calls)).await;
    let listen_item = listener_desk.item.unwrap();
    assert!(matches!(listen_item.matter, ItemContent::Listen { .. }));
    let read = |person: &Person, item, note: Option<&str>| {
        let act = DeskAction::Read {
            item,
            figures: figures(41),
            note: note.map(str::to_owned),
        };
        let person = person.clone();
        async move { person.act(act).await }
    };
    without_its_leader(&stage, read(&ana, item, Some("a report"))).await;
    let second_reply = without_its_leader(&stage, read(&jose, listen_item.id, None)).await;
    assert_eq!(
        second_reply.item.unwrap().to_sign.as_deref(),
        Some("a report")
    );

    for ordinal in stage.cluster.ordinals() {
        stage.cluster.wait_caught_up(ordinal).await.unwrap();
    }
    let last_screen = ana.screen().await.unwrap();
    assert_eq!(last_screen.item.unwrap().typed.unwrap().cells, figures(41));
    let end = ana.act(DeskAction::End {
        item,
        ending: Ending::Settled,
    });
    let result = without_its_leader(&stage, end).await;
    assert_eq!(result.item, None);
    assert_eq!(headquarters.queues().await.unwrap()[0].ended, 1);
    assert_eq!(jose.screen().await.unwrap().item, None);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_photograph_outlives_the_node_that_took_it_in() {
    let stage = Stage::open(3).await.unwrap();
    let people = [("Ana", Role::Operator)];
    let headquarters = Headquarters::open(&stage.cluster, &people).await.unwrap();
    let (unit, _) = stage.unit(0).unwrap();
    let image: Vec<u8> = (0xffd8_ff00_u32..)
        .take(200_000)
        .flat_map(u32::to_be_bytes)
        .collect();
    headquarters
        .send_photograph(&stage.cluster, &unit, "image/jpeg", &image)
        .await
        .unwrap();
    // The nodes are called in this order, so the first one received the photograph.
    stage.cluster.kill(1).await.unwrap();
    let ana = headquarters.sign_in(1, "desk 1").await.unwrap();
    let desk = ana.next_item(Queue::Photos).await.unwrap();
    assert_eq!(desk.item.unwrap().unit, Some(unit.to_string()));
    assert!(
        ana.fetch_image(&image).await.unwrap() == image,
        "other bytes"
    );
}
