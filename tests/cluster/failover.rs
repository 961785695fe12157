//! Nodes are killed, stopped, or reduced to a minority. Reporting continues, and no acknowledged report is lost.

use std::time::Duration;

use admin::auditor;
use cluster_client::answer::Effect;
use tests::audit::{Log, verify_receipts};
use tests::stage::Stage;

/// Every receipt in the outbox must verify, every node must have its leaf at its index, and no leaf may occur twice.
pub(crate) async fn assert_nothing_lost(stage: &Stage, reports: usize) {
    let statuses = stage
        .cluster
        .wait_for_same_tree(u64::try_from(reports + 1).unwrap())
        .await
        .unwrap();
    let keyed_election = &stage.cluster.keyed_election;
    let receipts = verify_receipts(
        stage.client.outbox.disk().path(),
        &stage.cluster.paths.bundle,
        keyed_election.fingerprint,
    )
    .unwrap();
    assert_eq!(
        (receipts.failed.as_slice(), receipts.verified.len()),
        (&[][..], reports)
    );
    for (index, status) in statuses.iter().enumerate() {
        let entries = auditor::log::fetch::fetch_log(&stage.cluster.connections, index)
            .await
            .unwrap();
        let log = Log::new(entries);
        assert_eq!(log.root.as_bytes().as_slice(), status.root.as_ref());
        assert_eq!(log.duplicates().unwrap(), 0);
        for (hash, leaf_index) in &receipts.verified {
            assert_eq!(
                log.index_of(hash),
                Some(*leaf_index),
                "leaf {leaf_index} on node {}",
                status.ordinal
            );
        }
    }
    let first = &statuses[0];
    for other in &statuses[1..] {
        assert_eq!(
            (&first.leaf_digest, &first.root),
            (&other.leaf_digest, &other.root)
        );
    }
}

/// The leader is killed repeatedly while reports are in progress. Every report gets its receipt.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_killed_leader_loses_nothing() {
    let stage = Stage::open(24).await.unwrap();
    for round in 0..4 {
        let leader = stage.cluster.leader().await.unwrap();
        let numbers = [0, 1, 2, 3, 4, 5].map(|n| round * 6 + n);
        let notes = numbers.map(|n| stage.first_report_note(n).unwrap());
        let client = &stage.client;
        let cluster = &stage.cluster;
        let reports = futures::future::try_join_all(notes.iter().map(|note| client.send(note)));
        let (sent, killed) = tokio::join!(reports, cluster.kill(leader));
        killed.unwrap();
        for delivery in sent.unwrap() {
            // If its node was killed, a chair's client sends the report to another node, which may already have it.
            let effect = delivery.expect_receipt().unwrap().effect;
            assert!(
                matches!(effect, Effect::Recorded | Effect::AlreadyRecorded),
                "{effect:?}"
            );
        }
        stage.cluster.start_node(leader).unwrap();
        stage
            .cluster
            .wait_for_same_tree(u64::try_from(numbers[5] + 2).unwrap())
            .await
            .unwrap();
    }
    assert_nothing_lost(&stage, 24).await;
}

/// All nodes are killed at the same moment. Every report with a receipt is still there.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn all_nodes_killed_at_once_lose_nothing() {
    let stage = Stage::open(12).await.unwrap();
    for n in 0..8 {
        stage.send_report(n).await.unwrap();
    }
    for ordinal in stage.cluster.ordinals() {
        stage.cluster.kill(ordinal).await.unwrap();
    }
    for ordinal in stage.cluster.ordinals() {
        stage.cluster.start_node(ordinal).unwrap();
    }
    for n in 8..12 {
        stage.send_report(n).await.unwrap();
    }
    assert_nothing_lost(&stage, 12).await;
}

/// A minority acknowledges nothing. It reports that it is alive and not ready, and recovers with a majority.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_minority_acknowledges_nothing() {
    let stage = Stage::open(4).await.unwrap();
    stage.send_report(0).await.unwrap();
    stage.cluster.kill(1).await.unwrap();
    stage.cluster.kill(2).await.unwrap();

    let answer =
        super::ports::send_to_node(&stage, 2, stage.first_report_note(1).unwrap().bytes()).await;
    assert!(
        answer.is_err(),
        "a single node of three recorded a report: {answer:?}"
    );
    let operations = stage.cluster.operations_address(3).unwrap();
    let readyz_code = stage
        .cluster
        .wait("not ready", Duration::from_secs(5), async || {
            let (code, _) = super::ports::get(operations, "/readyz").await.ok()?;
            (code == 503).then_some(code)
        })
        .await;
    assert_eq!(readyz_code.unwrap(), 503);
    assert_eq!(
        super::ports::get_status_code(operations, "/livez")
            .await
            .unwrap(),
        200
    );
    let results = stage.cluster.local_results(3).await.unwrap();
    assert!(!results.linearizable && results.leader_heard_ms_ago > 0);

    stage.cluster.start_node(1).unwrap();
    stage.send_report(1).await.unwrap();
    stage.cluster.start_node(2).unwrap();
    assert_nothing_lost(&stage, 2).await;
}

/// After SIGTERM the leader transfers its leadership and exits with code 0. Reporting continues.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_stopped_leader_hands_over() {
    let stage = Stage::open(8).await.unwrap();
    stage.send_report(0).await.unwrap();
    let leader = stage.cluster.leader().await.unwrap();
    let notes = [1, 2, 3, 4].map(|n| stage.first_report_note(n).unwrap());
    let client = &stage.client;
    let cluster = &stage.cluster;
    let reports = futures::future::try_join_all(notes.iter().map(|note| client.send(note)));
    let (sent, status) = tokio::join!(reports, cluster.stop(leader));
    let status = status.unwrap();
    assert!(status.success(), "{status}");
    for delivery in sent.unwrap() {
        delivery.expect_receipt().unwrap();
    }
    assert_ne!(stage.cluster.leader().await, Some(leader));
    stage.cluster.start_node(leader).unwrap();
    assert_nothing_lost(&stage, 5).await;
}

/// A node that was stopped catches up, and then shows the same results as the others.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_that_was_away_catches_up() {
    let stage = Stage::open(16).await.unwrap();
    let leader = stage.cluster.leader().await.unwrap();
    let follower = stage
        .cluster
        .ordinals()
        .into_iter()
        .find(|one| *one != leader)
        .unwrap();
    stage.cluster.kill(follower).await.unwrap();
    for n in 0..16 {
        stage.send_report(n).await.unwrap();
    }
    assert_eq!(
        stage.cluster.leader().await,
        Some(leader),
        "a follower's death changes no leader"
    );
    stage.cluster.start_node(follower).unwrap();
    assert_nothing_lost(&stage, 16).await;
    let one = stage.cluster.local_results(leader).await.unwrap();
    let other = stage.cluster.local_results(follower).await.unwrap();
    assert_eq!((one.statewide, one.units), (other.statewide, other.units));
}
