//! A dead node is replaced by a spare while reporting continues.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use admin::members::replace::{Replacement, send_successor};
use admin::members::{View, view};
use cluster_client::connection::Connections;
use futures::stream::{self, StreamExt};
use receipt::leaf::{Role, StatedReason};
use tests::figures::usual_or_nightly;
use tests::spares::{next_version, signed_successors, wait_until_up};
use tests::stage::Stage;

use super::{admin_controls, every_receipt_verifies, follower, under_load, voters, with_spares};

/// Number of units. With `TALLY_NIGHTLY` it is a whole state.
fn unit_count() -> u64 {
    u64::try_from(usual_or_nightly(300, 1_765)).unwrap()
}

/// Many reports are recorded, then a node is lost with its disk. A spare takes its place while reporting continues.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_dead_node_is_replaced_under_load() {
    const CHAIRS: usize = 4;
    let units = unit_count();
    let stage = Stage::open(units).await.unwrap();
    let (mut spares, connections, manifest_v2) = with_spares(&stage).await;
    let successors = signed_successors(&stage.cluster, &manifest_v2).unwrap();
    let reports = CHAIRS..usize::try_from(units).unwrap();
    let report_future = stream::iter(reports).for_each_concurrent(12, |n| {
        let stage = &stage;
        async move {
            stage.send_report(n).await.unwrap();
        }
    });
    report_future.await;
    let dead = follower(&stage).await;
    stage.cluster.kill(dead).await.unwrap();
    std::fs::remove_dir_all(stage.cluster.node_folder(dead).unwrap().join("data")).unwrap();
    spares.start(4).unwrap();
    wait_until_up(&stage.cluster, &connections, "n4")
        .await
        .unwrap();

    let replacement = Replacement {
        old_node: format!("n{dead}"),
        spare: "n4".to_owned(),
        successors,
        reason: StatedReason::parse("its disk is gone").unwrap(),
    };
    let ((elapsed, steps), load) = under_load(&stage, CHAIRS, async |_| {
        replace(&stage, &connections, &replacement).await
    })
    .await;
    let in_force = steps
        .iter()
        .any(|(step, _)| step.starts_with("manifest version 3 is in force"));
    assert!(in_force, "{steps:?}");
    let others = (1..=4).filter(|ordinal| *ordinal != dead);
    assert_eq!(voters(&connections).await, others.collect());
    // Running the replacement again records nothing new.
    let size = max_tree_size(&stage).await;
    let (_, steps_again) = replace(&stage, &connections, &replacement).await;
    assert_eq!(steps_again.len(), steps.len());
    assert_eq!(
        size,
        max_tree_size(&stage).await,
        "nothing was recorded by doing it again"
    );
    every_receipt_verifies(&stage, &connections).await;
    anstream::println!(
        "figures {{\"scenario\":\"replace a dead node\",\"units\":{units},\"replaced_ms\":{},\"receipts_meanwhile\":{}}} {steps:?}",
        elapsed.as_millis(),
        load.receipt_times.len()
    );
}

/// A manifest version replaces a node with a spare, and the leader dies before the spare has its vote. The next leader
/// completes the change without an order.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_next_leader_finishes_a_replacement() {
    let stage = Stage::open(4).await.unwrap();
    let (mut spares, connections, manifest_v2) = with_spares(&stage).await;
    spares.start(4).unwrap();
    wait_until_up(&stage.cluster, &connections, "n4")
        .await
        .unwrap();
    let admin = admin_controls(&stage, &connections, 0);
    admin.add_member("n4").await.unwrap();
    admin
        .wait_caught_up("n4", Duration::from_secs(20))
        .await
        .unwrap();
    // While the spare is unreachable, the voters do not change.
    spares.kill(4).await.unwrap();
    let is_not_responding = async || {
        let view = View::fetch(&connections).await;
        let status = view.leader().ok()?.status;
        (!view::is_responding(status, view::member(status, 4)?)).then_some(())
    };
    let wait_limit = Duration::from_secs(30);
    let wait = stage.cluster.wait(
        "the leader to miss the spare",
        wait_limit,
        is_not_responding,
    );
    wait.await.unwrap();
    let leader = stage.cluster.leader().await.unwrap();
    let old_node = leader % 3 + 1;
    let mut lines = manifest_v2.nodes.clone();
    lines.retain(|line| line.ordinal != old_node);
    lines.extend(spares.lines().into_iter().filter(|line| line.ordinal == 4));
    let manifest_v3 = next_version(&stage.cluster, &manifest_v2, &lines, &[]).unwrap();
    send_successor(&connections, &manifest_v3).await.unwrap();
    assert_eq!(voters(&connections).await, [1, 2, 3].into());
    stage.cluster.kill(leader).await.unwrap();
    spares.start(4).unwrap();

    let named: BTreeSet<u64> = lines.iter().map(|line| line.ordinal).collect();
    let has_new_voters = async || {
        let view = View::fetch(&connections).await;
        let status = view.leader().ok()?.status;
        (!status.joint && view::voters(status) == named).then_some(())
    };
    let wait = stage
        .cluster
        .wait("the spare to vote", wait_limit, has_new_voters);
    wait.await.unwrap();
    stage.send_report(0).await.unwrap();
    every_receipt_verifies(&stage, &connections).await;
}

async fn max_tree_size(stage: &Stage) -> u64 {
    let statuses = stage.cluster.statuses().await;
    let sizes = statuses.iter().flatten().map(|status| status.tree_size);
    sizes.max().unwrap()
}
/// Replaces a node and watches the voters in the meantime. Returns the total time and the time of each step.
async fn replace(
    stage: &Stage,
    connections: &Connections,
    replacement: &Replacement,
) -> (Duration, Vec<(String, Duration)>) {
    let admins = stage.keys_of(Role::Admin).unwrap();
    let admin = admin_controls(stage, connections, 0);
    let started = Instant::now();
    let mut steps = Vec::new();
    let replacing = async {
        let mut say = |step: &str| steps.push((step.to_owned(), started.elapsed()));
        let version = admin
            .begin_replacement(replacement, admins, &mut say)
            .await?;
        admin
            .finish_replacement(replacement, version, &mut say)
            .await
    };
    tokio::select! {
        replaced = replacing => replaced.unwrap(),
        few = until_too_few_voters(connections) => panic!("only {few:?} vote"),
    }
    (started.elapsed(), steps)
}

/// Watches the voters. Returns only if there are fewer than three.
async fn until_too_few_voters(connections: &Connections) -> BTreeSet<u64> {
    loop {
        let view = View::fetch(connections).await;
        if let Ok(leader) = view.leader() {
            let voters = view::voters(leader.status);
            if voters.len() < 3 {
                return voters;
            }
        }
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
}
