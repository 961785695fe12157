//! A new rule level takes effect at one entry of the log, once every node supports it.

use std::time::Duration;

use ledger::RuleLevel;
use proto::v1::NodeStatus;
use tests::ports;
use tests::programs;
use tests::stage::Stage;

use crate::levels::witness_at;
use crate::released_node;

/// A configuration with which a new rule level takes effect as soon as every node supports it.
const AT_ONCE: &str = "\n[upgrade]\nway_back_seconds = 0\n";

/// Waits until every running node applies this rule level.
async fn wait_for_level(stage: &Stage, level: RuleLevel) -> Vec<NodeStatus> {
    let wait = stage
        .cluster
        .wait("a rule level", Duration::from_secs(30), async || {
            let statuses = stage.cluster.statuses().await;
            let statuses: Vec<_> = statuses.into_iter().collect::<Option<_>>()?;
            let has_level = |status: &NodeStatus| status.rule_level == level.get();
            statuses.iter().all(has_level).then_some(statuses)
        });
    wait.await.unwrap()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_new_cluster_begins_with_the_newest_rules() {
    let stage = Stage::open(2).await.unwrap();
    // The level was raised together with the manifest, so no report was judged by older rules.
    let statuses = stage.cluster.wait_for_same_tree(1).await.unwrap();
    let levels: Vec<u32> = statuses.iter().map(|status| status.rule_level).collect();
    assert_eq!(levels, [RuleLevel::NEWEST.get(); 3]);
    stage.send_report(0).await.unwrap();
}

/// The cluster starts with the newest release, whose rule level is one lower.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "runs with ./ops/test --only ops"]
async fn an_upgraded_cluster_changes_its_rules_when_every_node_knows_them() {
    let released_binary = released_node::newest_binary();
    let current = programs::path("tally-node").unwrap();
    let absent_witness = witness_at(ports::reserve(1).unwrap()[0]);
    let stage = Stage::prepare_old_release(4, absent_witness, released_binary.clone()).unwrap();
    let stage = stage.start().await.unwrap();
    stage.send_report(0).await.unwrap();
    let cluster = &stage.cluster;
    stage.append_config(AT_ONCE).unwrap();
    for ordinal in [1, 2] {
        cluster.stop(ordinal).await.unwrap();
        cluster.start_program(ordinal, &current).unwrap();
        cluster.wait_caught_up(ordinal).await.unwrap();
    }
    // One node does not support the new rules, so all nodes keep the old ones.
    stage.send_report(1).await.unwrap();
    for it in wait_for_level(&stage, RuleLevel::new(RuleLevel::NEWEST.get() - 1)).await {
        assert_eq!(it.way_back_seconds, None, "{}", it.node);
    }
    cluster.stop(3).await.unwrap();
    cluster.start_program(3, &current).unwrap();
    wait_for_level(&stage, RuleLevel::NEWEST).await;
    stage.send_report(2).await.unwrap();

    // The previous release would judge entries differently, so it must refuse the data directory. This release can
    // still use it.
    let refused = |output: &str| output.contains("this release supports only up to");
    cluster
        .wait(
            "the directory to be closed",
            Duration::from_secs(30),
            async || {
                let identity = cluster.node_folder(3).ok()?.join("data/identity");
                let text = std::fs::read_to_string(identity).ok()?;
                let level = format!("rule-level {}", RuleLevel::NEWEST.get());
                text.contains(&level).then_some(())
            },
        )
        .await
        .unwrap();
    cluster.stop(3).await.unwrap();
    cluster.start_program(3, &released_binary).unwrap();
    let (status, output) = cluster.wait_for_exit(3).await.unwrap();
    assert!(!status.success() && refused(&output), "{status}: {output}");
    cluster.start_program(3, &current).unwrap();
    cluster.wait_caught_up(3).await.unwrap();
    stage.send_report(3).await.unwrap();
    let statuses = cluster.wait_for_same_tree(5).await.unwrap();
    assert!(
        statuses
            .iter()
            .all(|it| it.side_digest == statuses[0].side_digest)
    );
}
