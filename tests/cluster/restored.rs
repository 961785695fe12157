//! Nodes whose data went back or were deleted. `tests/night/two_histories.rs` has the way out.

use std::time::Duration;

use admin::members::{View, checkup, faults};
use proto::health::Cause;
use reqwest::StatusCode;
use tests::process::ChildProcess;
use tests::snapshots;
use tests::stage::Stage;

use crate::http_client::HttpClient;
use crate::membership::admin_controls;

const WAIT_LIMIT: Duration = Duration::from_mins(1);

async fn leader_and_followers(stage: &Stage) -> [u64; 3] {
    stage.cluster.wait_for_same_tree(1).await.unwrap();
    let leader = stage.cluster.leader().await.unwrap();
    [leader, leader % 3 + 1, (leader + 1) % 3 + 1]
}

async fn assert_is_refused(stage: &Stage, node: u64, reason: &str) {
    let cluster = &stage.cluster;
    snapshots::put_back(&cluster.node_folder(node).unwrap()).unwrap();
    cluster.start_node(node).unwrap();
    let (status, printed) = cluster.wait_for_exit(node).await.unwrap();
    assert_eq!(status.code(), Some(78), "{printed}");
    assert!(printed.contains(reason), "{printed}");
}

/// The newest checkpoint lacks its signature, and the other nodes have only their disks to know it by.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn old_copy_is_refused_after_the_others_have_restarted() {
    let stage = Stage::open(3).await.unwrap();
    let [leader, old, third] = leader_and_followers(&stage).await;
    let cluster = &stage.cluster;
    cluster.snapshot_disks(&[old]).unwrap();
    cluster.stop(third).await.unwrap();
    stage.send_report(0).await.unwrap();
    cluster.kill(old).await.unwrap();
    cluster.start_node(third).unwrap();
    stage.send_report(1).await.unwrap();
    cluster.stop(leader).await.unwrap();
    cluster.start_node(leader).unwrap();
    stage.send_report(2).await.unwrap();
    assert_is_refused(&stage, old, "it has signed a tree of 2 leaves").await;
}

/// It has signed nothing since the copy. Only the earlier leader knows what it had stored.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn old_copy_is_refused_after_a_change_of_leader() {
    let stage = Stage::open(1).await.unwrap();
    let [_, old, third] = leader_and_followers(&stage).await;
    let cluster = &stage.cluster;
    cluster.snapshot_disks(&[old]).unwrap();
    let is_tested = async || {
        let view = View::fetch_with_recent_self_test(&cluster.connections, 0).await;
        let passed = view
            .responding()
            .filter(|it| it.status.path_works == Some(true));
        (passed.count() == 3).then_some(())
    };
    cluster
        .wait("test entries", WAIT_LIMIT, is_tested)
        .await
        .unwrap();
    // The leader notes the acknowledgements once a second.
    tokio::time::sleep(Duration::from_millis(1_500)).await;
    cluster.kill(old).await.unwrap();
    let controls = admin_controls(&stage, &cluster.connections, 0);
    controls.transfer_lead(&format!("n{third}")).await.unwrap();
    assert_is_refused(&stage, old, "this data directory is an old copy").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn node_with_the_lost_history_keeps_running_and_serves_it() {
    let stage = Stage::open(6).await.unwrap();
    let [leader, old, third] = leader_and_followers(&stage).await;
    let cluster = &stage.cluster;
    cluster.snapshot_disks(&[old]).unwrap();
    cluster.kill(third).await.unwrap();
    for n in 0..3 {
        stage.send_report(n).await.unwrap();
    }
    let lost = cluster.local_results(leader).await.unwrap();
    cluster.stop(leader).await.unwrap();
    cluster.restore_disks(&[old]).await.unwrap();
    cluster.start_node(third).unwrap();
    stage.send_report(3).await.unwrap();
    cluster.start_node(leader).unwrap();
    // If the old copy ends before it has passed on the second history's checkpoint, one node stands against one.
    let has_noticed = async || {
        let statuses: Vec<_> = cluster.statuses().await.into_iter().flatten().collect();
        let is_disputed = |it| faults::find(it, &[Cause::StateDisputed]).is_some();
        let is_tie = statuses.len() == 2 && statuses.iter().all(is_disputed);
        let mut advice = statuses.iter().map(|it| &it.cosigning_advice);
        (is_tie || advice.any(|it| it.contains("snapshot"))).then_some(())
    };
    cluster
        .wait("the advice", WAIT_LIMIT, has_noticed)
        .await
        .unwrap();
    tokio::time::sleep(Duration::from_secs(3)).await;
    assert_eq!(cluster.local_results(leader).await.unwrap().root, lost.root);
    for node in [leader, old, third] {
        let printed = cluster.with_process(node, ChildProcess::printed).unwrap();
        assert!(!printed.contains("panicked"), "{printed}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn node_without_its_files_signs_nothing_and_is_not_safe_to_restart() {
    let stage = Stage::open(1).await.unwrap();
    let [leader, ..] = leader_and_followers(&stage).await;
    let cluster = &stage.cluster;
    let id = format!("n{leader}");
    for file in std::fs::read_dir(cluster.node_folder(leader).unwrap().join("data/log")).unwrap() {
        let file = file.unwrap().path();
        if file.extension().is_some_and(|extension| extension == "log") {
            std::fs::remove_file(file).unwrap();
        }
    }
    let has_handed_over = async || {
        let view = View::fetch_with_self_test(&cluster.connections).await;
        faults::find(view.node(&id).ok()?.status, &[Cause::FilesDeleted])?;
        (view.leader().ok()?.status.node != id).then_some(view)
    };
    let view = cluster
        .wait("its check", WAIT_LIMIT, has_handed_over)
        .await
        .unwrap();
    assert_eq!(checkup::restartable_nodes(&view), [""; 0]);
    assert_eq!(
        view.node(&id).unwrap().status.cosigning_stop_kind,
        "files-deleted"
    );
    stage.send_report(0).await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn missing_leaf_is_confirmed_only_with_a_majority() {
    let stage = Stage::open(1).await.unwrap();
    let [leader, one, other] = leader_and_followers(&stage).await;
    let client = HttpClient::of(&stage, one);
    let path = format!("/v1/receipts/{}", "0".repeat(64));
    let answer = client.open_event_stream(&path, &[]).await;
    assert_eq!(answer.status(), StatusCode::NOT_FOUND);
    assert!(
        answer
            .headers()
            .contains_key(proto::ABSENCE_CONFIRMED_HEADER)
    );
    for node in [leader, other] {
        stage.cluster.kill(node).await.unwrap();
    }
    let answer = client.open_event_stream(&path, &[]).await;
    assert_eq!(answer.status(), StatusCode::NOT_FOUND);
    assert!(
        !answer
            .headers()
            .contains_key(proto::ABSENCE_CONFIRMED_HEADER)
    );
}
