//! Measures how long reporting pauses when a process is killed or suspended. The pause is the longest time between two
//! verified receipts, with chairs that report without pause.

use std::time::Duration;

use anyhow::Context;
use cluster_client::clock::Clock;
use proto::v1;
use rustix::process::Signal;
use tests::figures::{self, TestMeasurements};
use tests::load::{Load, RECEIPTS_TO_RESUME, STALL_LIMIT, Times};
use tests::stage::Stage;

use super::failover::assert_nothing_lost;

/// Number of kills in one cluster. A node applies every leaf again when it starts, to check its state. These chairs
/// send thousands of reports an hour, more than on a real night, so later rounds would mainly measure that check.
const ROUNDS: usize = 20;

/// Number of units: one for each chair, and as many whose sheets are used for corrections.
const UNITS: u64 = 16;

pub(crate) async fn stage(nodes: u64) -> Stage {
    Stage::prepare(UNITS, nodes).unwrap().start().await.unwrap()
}

/// Kills and restarts `rounds` nodes, either always the leader or always a follower. Returns the pauses, the changes of
/// leader and the receipts.
async fn kill_again_and_again(
    stage: &Stage,
    rounds: usize,
    kill_leader: bool,
) -> anyhow::Result<(Times, usize, usize)> {
    let ((gaps, changes), measurements) = Load::steady()
        .during(stage, async |progress| {
            let mut gaps = Times::default();
            let mut changes = 0;
            for _round in 0..rounds {
                anyhow::ensure!(
                    progress
                        .wait_for_receipts(RECEIPTS_TO_RESUME, STALL_LIMIT)
                        .await,
                    "nothing is reported"
                );
                let (leader, term) = stage.cluster.leader_and_term().await.context("no leader")?;
                let victim = if kill_leader {
                    leader
                } else {
                    let mut others = stage.cluster.ordinals().into_iter();
                    others
                        .find(|ordinal| *ordinal != leader)
                        .context("one node")?
                };
                let from = stage.client.clock.monotonic();
                stage.cluster.kill(victim).await?;
                gaps.push(progress.gap_after(&stage.client.clock, from).await?);
                stage.cluster.start_node(victim)?;
                stage.cluster.wait_caught_up(victim).await?;
                let (_, new_term) = stage.cluster.leader_and_term().await.context("no leader")?;
                changes += usize::from(new_term != term);
            }
            Ok((gaps, changes))
        })
        .await?;
    Ok((gaps, changes, measurements.receipt_times.len()))
}

/// Kills and restarts `rounds` nodes in total, in several clusters.
async fn kill_in_many_clusters(
    nodes: u64,
    rounds: usize,
    kill_leader: bool,
) -> (Times, usize, usize) {
    let mut gaps = Times::default();
    let mut changes = 0;
    let mut receipts = 0;
    while gaps.count() < rounds {
        let stage = stage(nodes).await;
        let batch_size = ROUNDS.min(rounds - gaps.count());
        let (batch_gaps, batch_changes, batch_receipts) =
            kill_again_and_again(&stage, batch_size, kill_leader)
                .await
                .unwrap();
        assert_nothing_lost(&stage, batch_receipts).await;
        gaps.append(&batch_gaps);
        changes += batch_changes;
        receipts += batch_receipts;
    }
    (gaps, changes, receipts)
}

async fn leaders_die(scenario: &'static str, nodes: u64) {
    let rounds = figures::usual_or_nightly(2, 200);
    let (gaps, changes, receipts) = kill_in_many_clusters(nodes, rounds, true).await;
    assert!(
        changes >= rounds,
        "a leader was killed and none was elected"
    );
    TestMeasurements::of(scenario)
        .times("write_gap", &gaps)
        .count("receipts", receipts)
        .print();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_gap_after_a_killed_leader_of_three() {
    leaders_die("leader_killed_3", 3).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_gap_after_a_killed_leader_of_five() {
    leaders_die("leader_killed_5", 5).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_killed_follower_changes_no_leader() {
    let rounds = figures::usual_or_nightly(2, 50);
    let (gaps, changes, receipts) = kill_in_many_clusters(3, rounds, false).await;
    assert_eq!(changes, 0, "a follower's death changed the leader");
    TestMeasurements::of("follower_killed")
        .times("write_gap", &gaps)
        .count("receipts", receipts)
        .print();
}

/// A suspended leader, like a virtual machine during a migration, is replaced. After it resumes, it must not present
/// old results as current, and must not sign anything that contradicts the others.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_leader_that_stood_still_is_replaced_and_comes_back_as_a_follower() {
    let stage = stage(3).await;
    let (gap, measurements) = Load::steady()
        .during(&stage, async |progress| {
            anyhow::ensure!(
                progress
                    .wait_for_receipts(RECEIPTS_TO_RESUME, STALL_LIMIT)
                    .await,
                "nothing is reported"
            );
            let (leader, term) = stage.cluster.leader_and_term().await.context("no leader")?;
            let signal = |signal| {
                stage
                    .cluster
                    .with_process(leader, |process| process.signal(signal))
            };
            let from = stage.client.clock.monotonic();
            signal(Signal::STOP)?;
            let gap = progress.gap_after(&stage.client.clock, from).await?;
            tokio::time::sleep(Duration::from_secs(2)).await;
            let acknowledged = progress.receipt_count();
            signal(Signal::CONT)?;
            // The first answer after the pause must either have every report with a receipt, or be an error.
            if let Ok(results) = stage.cluster.linearizable_results(leader).await {
                anyhow::ensure!(
                    results.linearizable && results.tree_size > u64::try_from(acknowledged)?,
                    "old results as new ones: {} leaves after {acknowledged} receipts",
                    results.tree_size
                );
            }
            stage.cluster.wait_caught_up(leader).await?;
            let (new_leader, new_term) =
                stage.cluster.leader_and_term().await.context("no leader")?;
            anyhow::ensure!(
                new_leader != leader && new_term > term,
                "it was not replaced"
            );
            Ok(gap)
        })
        .await
        .unwrap();
    assert_nothing_lost(&stage, measurements.receipt_times.len()).await;
    TestMeasurements::of("leader_frozen")
        .time("write_gap", gap)
        .print();
}

/// A chair's correction begins with such a read.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn read_just_after_the_leaders_death_waits_for_the_next_leader() {
    let stage = stage(3).await;
    let cluster = &stage.cluster;
    cluster.kill(cluster.leader().await.unwrap()).await.unwrap();
    let request = v1::GetResultsRequest::default();
    cluster.connections.ask_any(&request).await.unwrap();
}

/// Each leader is killed as soon as there is one, at most every 400 milliseconds. No report is lost, and some
/// get through in between.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn leaders_that_die_one_after_the_other_lose_nothing() {
    let stage = stage(3).await;
    let rounds = figures::usual_or_nightly(6, 150);
    let (killed, measurements) = Load::steady()
        .during(&stage, async |progress| {
            let before = progress.receipt_count();
            let mut killed = 0;
            while killed < rounds || progress.receipt_count() == before {
                anyhow::ensure!(killed < 5 * rounds, "nothing got through");
                killed += 1;
                let leader_wait = stage.cluster.wait("a leader", STALL_LIMIT, async || {
                    stage.cluster.leader_and_term().await
                });
                let (leader, _) = leader_wait.await?;
                stage.cluster.kill(leader).await?;
                stage.cluster.start_node(leader)?;
                tokio::time::sleep(Duration::from_millis(400)).await;
            }
            anyhow::ensure!(
                progress
                    .wait_for_receipts(RECEIPTS_TO_RESUME, STALL_LIMIT)
                    .await,
                "it did not recover"
            );
            Ok(killed)
        })
        .await
        .unwrap();
    assert_nothing_lost(&stage, measurements.receipt_times.len()).await;
    TestMeasurements::of("crash_loop")
        .count("killed", killed)
        .count("receipts", measurements.receipt_times.len())
        .print();
}

/// Lets a node run for ten of every hundred milliseconds, as on an overloaded host.
async fn starve(stage: &Stage, ordinal: u64, rounds: usize) -> anyhow::Result<()> {
    for _round in 0..rounds {
        let signal = |signal| {
            stage
                .cluster
                .with_process(ordinal, |process| process.signal(signal))
        };
        signal(Signal::STOP)?;
        tokio::time::sleep(Duration::from_millis(90)).await;
        signal(Signal::CONT)?;
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
    Ok(())
}

async fn a_starved_node(scenario: &'static str, leads: bool) {
    let stage = stage(3).await;
    let (new_terms, measurements) = Load::steady()
        .during(&stage, async |progress| {
            anyhow::ensure!(
                progress
                    .wait_for_receipts(RECEIPTS_TO_RESUME, STALL_LIMIT)
                    .await,
                "nothing is reported"
            );
            let (leader, before) = stage.cluster.leader_and_term().await.context("no leader")?;
            let mut nodes = stage.cluster.ordinals().into_iter();
            let starved = nodes.find(|ordinal| (*ordinal == leader) == leads);
            let reported = progress.receipt_count();
            starve(
                &stage,
                starved.context("a node")?,
                figures::usual_or_nightly(30, 50),
            )
            .await?;
            anyhow::ensure!(progress.receipt_count() > reported, "nothing got through");
            anyhow::ensure!(
                progress
                    .wait_for_receipts(RECEIPTS_TO_RESUME, STALL_LIMIT)
                    .await,
                "it did not recover"
            );
            let (_, after) = stage.cluster.leader_and_term().await.context("no leader")?;
            Ok(after - before)
        })
        .await
        .unwrap();
    assert!(
        leads || new_terms == 0,
        "a starved follower changed the leader"
    );
    assert_nothing_lost(&stage, measurements.receipt_times.len()).await;
    TestMeasurements::of(scenario)
        .count("terms", usize::try_from(new_terms).unwrap())
        .count("receipts", measurements.receipt_times.len())
        .print();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_starved_follower_changes_no_leader() {
    a_starved_node("follower_starved", false).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_starved_leader_loses_nothing() {
    a_starved_node("leader_starved", true).await;
}
