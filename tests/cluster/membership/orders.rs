//! Orders of administrators: an order needs an administrator's signature, can be used once and for a limited time, and
//! must name the state that it is based on.

use std::time::Duration;

use admin::members::{View, view};
use cluster_client::connection::Connections;
use proto::v1;
use receipt::leaf::Role;
use receipt::{Order, OrderVerb};
use tests::stage::Stage;
use tlog::{SignedNote, UnixSeconds};

use super::{admin_controls, refusal_code, voters, with_spares};

/// Two administrators send conflicting orders at the same time. One of them is refused, and the refusal tells what has
/// changed.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn of_two_administrators_one_is_told_to_look_again() {
    let stage = Stage::open(4).await.unwrap();
    let (_spares, connections, _) = with_spares(&stage).await;
    let first_admin = admin_controls(&stage, &connections, 0);
    let two = admin_controls(&stage, &connections, 1);
    let view = first_admin.wait_for_leader().await.unwrap();
    let leader = view.leader().unwrap();
    let add = |ordinal: u64| OrderVerb::Add {
        ordinal,
        incarnation: format!("{ordinal:032x}"),
        peer_address: format!("127.0.0.1:{ordinal}"),
        api_address: format!("127.0.0.1:1{ordinal}"),
    };
    let known_index = leader.status.membership_index;
    let (first, second) = tokio::join!(
        first_admin.send_order(leader, known_index, add(4)),
        two.send_order(leader, known_index, add(5))
    );
    let (done, refused) = match (first, second) {
        (Ok(done), Err(refused)) | (Err(refused), Ok(done)) => (done, refused),
        both => panic!("one of them decides: {both:?}"),
    };
    assert_eq!(refusal_code(&refused), "overtaken");
    let message = refused.to_string();
    let voters_now = view::voters(View::fetch(&connections).await.leader().unwrap().status);
    assert_eq!(voters_now, [1, 2, 3].into());
    assert!(message.contains("follow without a vote"), "{message}");
    assert!(done.membership_index > known_index);
}

/// An order is refused if its signer is no administrator, if it has expired or is valid for too long, or if it was used
/// before.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_order_needs_an_administrator_and_holds_once() {
    let stage = Stage::open(4).await.unwrap();
    let admin = &stage.keys_of(Role::Admin).unwrap()[0];
    let publisher = &stage.keys_of(Role::Publisher).unwrap()[0];
    let connections = &stage.cluster.connections;
    let view = admin_controls(&stage, connections, 0)
        .wait_for_leader()
        .await
        .unwrap();
    let leader = view.leader().unwrap();
    let now = stage.cluster.keyed_election.plan.opens.get();
    let near_time = now + 200;
    for (until, key, answer) in [
        (near_time, publisher, "no_authority"),
        (now - 10, admin, "out_of_time"),
        (now + 4_000, admin, "out_of_time"),
        (near_time, admin, ""),
        (near_time, admin, "order_seen"),
    ] {
        let order = Order {
            header: receipt::Header {
                election: stage.cluster.election.id().clone(),
                genesis: Some(*stage.cluster.election.genesis()),
                id: tests::chairs::submission_id(7),
                time: UnixSeconds::new(now),
            },
            expires_at: UnixSeconds::new(until),
            expected_value: leader.status.run,
            verb: OrderVerb::Resume(leader.status.ordinal),
        };
        let text = order.text();
        let note = SignedNote::assemble(&text, vec![key.sign(&text)]).unwrap();
        assert_eq!(send_order(connections, leader.index, &note).await, answer);
    }
}

/// Sends an order to a node. Returns the code of its refusal, or an empty string.
async fn send_order(connections: &Connections, node: usize, note: &SignedNote) -> String {
    let request = v1::OrderRequest {
        order: note.bytes().to_vec().into(),
    };
    let answer = connections.ask_one(node, Duration::from_secs(5), &request);
    match answer.await.unwrap().result.unwrap() {
        v1::order_response::Result::Obeyed(_) => String::new(),
        v1::order_response::Result::Refused(refused) => refused.code,
    }
}

/// A node that the manifest needs for receipts keeps its vote. An order for an earlier run of a process is refused.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_order_against_the_manifest_or_too_late_is_refused() {
    let stage = Stage::open(4).await.unwrap();
    let connections = &stage.cluster.connections;
    let admin = admin_controls(&stage, connections, 0);
    let refusal = admin.remove_member("n3").await.unwrap_err();
    assert_eq!(refusal_code(&refusal), "still_counts");
    let view = admin.wait_for_leader().await.unwrap();
    let leader = view.leader().unwrap();
    let verb = OrderVerb::Drain(leader.status.ordinal);
    let stale = admin
        .send_order(leader, leader.status.run + 1, verb)
        .await
        .unwrap_err();
    assert_eq!(refusal_code(&stale), "overtaken");
    assert_eq!(voters(connections).await, [1, 2, 3].into());
}

/// No report waits, because `tally submit` first reads the unit's current report, and that needs a leader.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn drained_node_with_the_longest_log_ends_a_time_without_a_leader() {
    let stage = Stage::open(2).await.unwrap();
    let cluster = &stage.cluster;
    let leader = cluster.leader().await.unwrap();
    let drained = leader % 3 + 1;
    let lagging_node = (leader + 1) % 3 + 1;
    let controls = admin_controls(&stage, &cluster.connections, 0);
    controls.drain(&format!("n{drained}")).await.unwrap();
    cluster.kill(lagging_node).await.unwrap();
    stage.send_report(0).await.unwrap();
    cluster.kill(leader).await.unwrap();
    cluster.start_node(lagging_node).unwrap();
    let has_results = async || cluster.linearizable_results(lagging_node).await.ok();
    let results = cluster.wait("a leader", Duration::from_secs(40), has_results);
    assert_eq!(results.await.unwrap().tree_size, 2);
}
