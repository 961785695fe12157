//! Real nodes write traces while leaders and followers are killed and restarted. The traces are checked afterwards
//! against the rules of Raft and of cosigning.

use std::io::Write as _;

use anyhow::Context;
use tests::figures::{self, TestMeasurements};
use tests::load::Load;
use tests::stage::Stage;
use tests::trace::{self, Line};

use super::failover::assert_nothing_lost;

const NODES: u64 = 3;
const UNITS: u64 = 16;

/// The trace file of a node.
fn file(stage: &Stage, ordinal: u64) -> std::path::PathBuf {
    let folder = stage.cluster.node_folder(ordinal).unwrap();
    folder.join("trace.jsonl")
}

/// Configures every node to write a trace from its start.
pub(super) fn enable_traces(stage: &Stage) {
    let configs = &stage.cluster.paths.node_configs;
    for (config, ordinal) in configs.iter().zip(1..) {
        let mut config = std::fs::File::options().append(true).open(config).unwrap();
        writeln!(config, "\n[log]\ntrace = {:?}", file(stage, ordinal)).unwrap();
    }
}

pub(super) async fn stop_and_read_traces(stage: &Stage) -> Vec<Line> {
    for ordinal in stage.cluster.ordinals() {
        stage.cluster.stop(ordinal).await.unwrap();
    }
    let nodes = stage.cluster.ordinals().into_iter();
    let texts = nodes.map(|ordinal| std::fs::read_to_string(file(stage, ordinal)).unwrap());
    texts
        .flat_map(|text| {
            let lines = text.lines().map(|line| Line::parse(line).unwrap());
            lines.collect::<Vec<_>>()
        })
        .collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_traces_of_nodes_that_are_killed_keep_the_rules() {
    let stage = Stage::prepare(UNITS, NODES).unwrap();
    enable_traces(&stage);
    let stage = stage.start().await.unwrap();
    let rounds = figures::usual_or_nightly(2, 20);
    let ((), measurements) = Load::steady()
        .during(&stage, async |progress| {
            for _round in 0..rounds {
                for of_leader in [true, false] {
                    let (leader, _) = stage.cluster.leader_and_term().await.context("no leader")?;
                    let mut others = stage.cluster.ordinals().into_iter();
                    let other = others
                        .find(|ordinal| *ordinal != leader)
                        .context("one node")?;
                    let victim = if of_leader { leader } else { other };
                    let from = cluster_client::clock::Clock::monotonic(&stage.client.clock);
                    stage.cluster.kill(victim).await?;
                    progress.gap_after(&stage.client.clock, from).await?;
                    stage.cluster.start_node(victim)?;
                    stage.cluster.wait_caught_up(victim).await?;
                }
            }
            Ok(())
        })
        .await
        .unwrap();
    assert_nothing_lost(&stage, measurements.receipt_times.len()).await;
    let lines = stop_and_read_traces(&stage).await;
    let checked = trace::check(lines.clone(), 3).unwrap_or_else(|violation| panic!("{violation}"));
    let count_of = |event: &str| checked.events.get(event).copied().unwrap_or_default();
    let starts = NODES + 2 * u64::try_from(rounds).unwrap();
    assert_eq!(count_of("started"), starts, "starts: {:?}", checked.events);
    for event in [
        "voted",
        "flushed",
        "committed",
        "applied",
        "answered",
        "cosigned",
    ] {
        assert!(count_of(event) > 0, "no `{event}` in {:?}", checked.events);
    }
    let elections = usize::try_from(count_of("leads")).unwrap();
    assert!(
        elections > rounds,
        "{elections} elections, {rounds} leaders killed"
    );
    // Without the flush events, the same traces must violate the rules.
    let unflushed = lines.iter().filter(|line| line.event != "flushed");
    assert!(trace::check(unflushed.cloned().collect(), 3).is_err());
    TestMeasurements::of("traces")
        .count("lines", lines.len())
        .count(
            "rules_applied",
            usize::try_from(checked.evaluations).unwrap(),
        )
        .count("starts", usize::try_from(starts).unwrap())
        .count("elections", elections)
        .count("receipts", measurements.receipt_times.len())
        .print();
}
