//! A cluster is upgraded from a release to this build, node by node, while chairs report, and then downgraded again.
//!
//! The tests in this file start with the first release, and those in `desks` with later ones.

mod desks;

use std::path::Path;

use admin::members::replace::Replacement;
use cluster_client::clock::Clock as _;
use receipt::leaf::{Role, StatedReason};
use tests::figures::TestMeasurements;
use tests::ports;
use tests::programs;
use tests::spares::{run_replacement, signed_successors, wait_until_up};
use tests::stage::Stage;

use super::{admin_controls, every_receipt_verifies, follower, under_load, voters, with_spares};
use crate::levels::witness_at;
use crate::released_node;

/// Replaces the program of every node, the leader's last.
async fn replace_programs(stage: &Stage, program: &Path) {
    let cluster = &stage.cluster;
    let mut ordinals = cluster.ordinals();
    let leader = cluster.leader().await.unwrap();
    ordinals.sort_by_key(|ordinal| *ordinal == leader);
    for ordinal in ordinals {
        let status = cluster.stop(ordinal).await.unwrap();
        assert!(status.success(), "n{ordinal}: {status}");
        cluster.start_program(ordinal, program).unwrap();
        cluster.wait_caught_up(ordinal).await.unwrap();
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "runs with ./ops/test --only ops"]
async fn the_released_version_goes_over_to_this_one_and_back() {
    let released_binary = released_node::newest_binary();
    let current = programs::path("tally-node").unwrap();
    let absent_witness = witness_at(ports::reserve(1).unwrap()[0]);
    let stage = Stage::prepare_old_release(24, absent_witness, released_binary.clone()).unwrap();
    let stage = stage.start().await.unwrap();
    let connections = stage.cluster.connections.clone();
    for (scenario, program) in [
        ("upgrade", &current),
        ("step back", &released_binary),
        ("upgrade again", &current),
    ] {
        let (longest, measurements) = under_load(&stage, 4, async |progress| {
            let started = stage.client.clock.monotonic();
            replace_programs(&stage, program).await;
            progress.longest_gap(started, stage.client.clock.monotonic())
        })
        .await;
        for ordinal in stage.cluster.ordinals() {
            let process = stage
                .cluster
                .with_process(ordinal, |process| Ok(process.id()));
            let id = process.unwrap().unwrap();
            let running_program = std::fs::read_link(format!("/proc/{id}/exe")).unwrap();
            assert_eq!(running_program, program.canonicalize().unwrap());
        }
        every_receipt_verifies(&stage, &connections).await;
        TestMeasurements::of(scenario)
            .count("receipts", measurements.receipt_times.len())
            .time("longest_gap", longest)
            .print();
    }
    let size = stage.cluster.statuses().await;
    let size = size.iter().flatten().map(|status| status.tree_size).max();
    stage
        .cluster
        .wait_for_same_tree(size.unwrap())
        .await
        .unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "runs with ./ops/test --only ops"]
async fn a_node_of_the_released_version_is_replaced() {
    let released_binary = released_node::newest_binary();
    let absent_witness = witness_at(ports::reserve(1).unwrap()[0]);
    let stage = Stage::prepare_old_release(4, absent_witness, released_binary).unwrap();
    let stage = stage.start().await.unwrap();
    let (mut spares, connections, manifest_v2) = with_spares(&stage).await;
    spares.start(4).unwrap();
    wait_until_up(&stage.cluster, &connections, "n4")
        .await
        .unwrap();
    let dead = follower(&stage).await;
    stage.cluster.kill(dead).await.unwrap();
    let replacement = Replacement {
        old_node: format!("n{dead}"),
        spare: "n4".to_owned(),
        successors: signed_successors(&stage.cluster, &manifest_v2).unwrap(),
        reason: StatedReason::parse("its disk is gone").unwrap(),
    };
    let admin = admin_controls(&stage, &connections, 0);
    let admins = stage.keys_of(Role::Admin).unwrap();
    run_replacement(&admin, &replacement, admins).await.unwrap();
    let others = (1..=4).filter(|ordinal| *ordinal != dead);
    assert_eq!(voters(&connections).await, others.collect());
    stage.send_report(0).await.unwrap();
}
