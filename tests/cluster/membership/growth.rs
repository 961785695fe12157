//! A cluster grows, and then shrinks.

use std::collections::BTreeSet;
use std::time::Duration;

use admin::members::View;
use admin::members::replace::{Successor, send_successor};
use cluster_client::connection::Connections;
use tests::spares::{Spares, next_version, wait_until_up};
use tests::stage::Stage;

use super::{admin_controls, every_receipt_verifies, refusal_code, voters};

/// The cluster grows from one node to three, then to five. Then the leader is removed.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_cluster_grows_from_one_to_five_and_loses_its_leader() {
    let stage = Stage::prepare(24, 1).unwrap();
    stage.cluster.start_node(1).unwrap();
    stage.cluster.open_log().await.unwrap();
    let folder = stage.folder().join("spares");
    let mut spares = Spares::prepare(&stage.cluster, &[2, 3, 4, 5], &folder).unwrap();
    let connections = spares.connect(&stage.cluster).unwrap();
    let mut all = stage.cluster.keyed_election.parsed_manifest.nodes.clone();
    all.extend(spares.lines());
    for ordinal in 2..=5 {
        spares.start(ordinal).unwrap();
        wait_until_up(&stage.cluster, &connections, &format!("n{ordinal}"))
            .await
            .unwrap();
    }
    let mut manifest = stage.cluster.keyed_election.parsed_manifest.clone();
    let newcomers = [vec![], vec!["n2", "n3"], vec!["n4", "n5"]];
    let mut next_unit = 0;
    for (nodes, new_nodes) in [1, 3, 5].into_iter().zip(newcomers) {
        let (voting_nodes, spare_nodes) = all.split_at(nodes);
        let next = next_version(&stage.cluster, &manifest, voting_nodes, spare_nodes).unwrap();
        grow(&stage, &connections, &next, &new_nodes).await;
        manifest = next.manifest;
        assert_eq!(voters(&connections).await, ordinals(voting_nodes));
        for _ in 0..4 {
            stage.send_report(next_unit).await.unwrap();
            next_unit += 1;
        }
    }
    let view = View::fetch(&connections).await;
    let leader = view.leader().unwrap().status.node.clone();
    all.retain(|line| line.id.as_str() != leader);
    let next = next_version(&stage.cluster, &manifest, &all, &[]).unwrap();
    send_successor(&connections, &next).await.unwrap();
    let admin = admin_controls(&stage, &connections, 0);
    admin.remove_member(&leader).await.unwrap();
    assert_eq!(voters(&connections).await, ordinals(&all));
    let election = std::sync::Arc::clone(&stage.cluster.election);
    let client = cluster_client::Client::new(connections.clone(), election);
    let delivery = client
        .submit_signed(&stage.first_report_note(next_unit).unwrap())
        .await;
    let receipted = matches!(delivery, cluster_client::retry::Delivery::Receipted(_));
    assert!(receipted, "{delivery:?}");
    // A removed node cannot join again, even with its old data directory.
    let second_error = admin.add_member(&leader).await.unwrap_err();
    assert_eq!(refusal_code(&second_error), "has_left");
    every_receipt_verifies(&stage, &connections).await;
}

/// Lets nodes join, records the manifest version that names them, and waits for their votes.
async fn grow(stage: &Stage, connections: &Connections, next: &Successor, new_nodes: &[&str]) {
    let admin = admin_controls(stage, connections, 0);
    for id in new_nodes {
        admin.add_member(id).await.unwrap();
        admin
            .wait_caught_up(id, Duration::from_secs(20))
            .await
            .unwrap();
    }
    send_successor(connections, next).await.unwrap();
    let ids: Vec<String> = new_nodes.iter().map(|id| (*id).to_owned()).collect();
    admin.promote(&ids).await.unwrap();
}

fn ordinals(lines: &[receipt::NodeLine]) -> BTreeSet<u64> {
    lines.iter().map(|line| line.ordinal).collect()
}
