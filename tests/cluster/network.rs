//! Network faults between nodes in separate namespaces: complete and partial cuts, slow and lossy links. Chairs report
//! in the meantime, and their network reaches every node.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, ensure};
use cluster_client::clock::Clock;
use futures::future::join_all;
use tests::figures::{self, TestMeasurements};
use tests::load::{Load, LoadProgress, Times};
use tests::net::Network;
use tests::net::link::Link;
use tests::programs;
use tests::stage::{LONG_RAFT_TIMEOUTS, Stage};

use super::failover::assert_nothing_lost;
use super::ports::get_status_code;

/// After this many receipts, reporting counts as resumed.
const RESUMED_RECEIPTS: usize = 20;
/// After this time without receipts, the cluster counts as failed.
const WAIT_LIMIT: Duration = Duration::from_secs(20);

/// A cluster with its network. The fields are dropped in this order, so the nodes end before the network does.
struct Lab {
    stage: Stage,
    network: Arc<Network>,
}

impl Lab {
    async fn open(nodes: u64) -> Self {
        let network = Arc::new(Network::open(nodes, 2020).unwrap());
        let stage = Stage::open_in(Arc::clone(&network), 16, nodes)
            .await
            .unwrap();
        Self { stage, network }
    }

    /// Runs `work` while chairs report, then removes all network faults and checks that no report is lost.
    async fn under_load<T>(&self, work: impl AsyncFnOnce(&LoadProgress) -> anyhow::Result<T>) -> T {
        let (result, measurements) = Load::steady()
            .during(&self.stage, async |progress| {
                ensure!(
                    progress
                        .wait_for_receipts(RESUMED_RECEIPTS, WAIT_LIMIT)
                        .await,
                    "nothing is reported"
                );
                let result = work(progress).await?;
                self.network.heal();
                ensure!(
                    progress
                        .wait_for_receipts(RESUMED_RECEIPTS, WAIT_LIMIT)
                        .await,
                    "it did not recover"
                );
                Ok(result)
            })
            .await
            .unwrap();
        assert_nothing_lost(&self.stage, measurements.receipt_times.len()).await;
        result
    }

    /// Asks again if the leader's answer is late. An election meanwhile shows in the term.
    async fn leadership(&self) -> anyhow::Result<(u64, u64)> {
        let cluster = &self.stage.cluster;
        let leadership = async || cluster.leader_and_term().await;
        cluster.wait("a leader", WAIT_LIMIT, leadership).await
    }

    fn now(&self) -> Duration {
        self.stage.client.clock.monotonic()
    }

    async fn gap(&self, progress: &LoadProgress, from: Duration) -> anyhow::Result<Duration> {
        progress.gap_after(&self.stage.client.clock, from).await
    }

    /// Every ordered pair of different nodes.
    fn directions(&self) -> Vec<(u64, u64)> {
        let nodes = self.stage.cluster.ordinals();
        let pairs = nodes
            .iter()
            .flat_map(|from| nodes.iter().map(|to| (*from, *to)));
        pairs.filter(|(from, to)| from != to).collect()
    }

    fn set_all_links(&self, link: Link) {
        for (from, to) in self.directions() {
            self.network.set_link(from, to, link);
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs network namespaces"]
async fn an_isolated_leader_is_replaced_and_confirms_nothing() {
    let lab = Lab::open(3).await;
    let gaps = lab
        .under_load(async |progress| {
            let mut gaps = Times::default();
            for _round in 0..figures::usual_or_nightly(2, 50) {
                let (leader, term) = lab.leadership().await?;
                let from = lab.now();
                lab.network.isolate(leader);
                gaps.push(lab.gap(progress, from).await?);
                let results = lab.stage.cluster.linearizable_results(leader).await;
                ensure!(results.is_err(), "it confirms results without a majority");
                let (new_leader, new_term) = lab.leadership().await?;
                ensure!(
                    new_leader != leader && new_term > term,
                    "it was not replaced"
                );
                lab.network.heal();
                lab.stage.cluster.wait_caught_up(leader).await?;
            }
            Ok(gaps)
        })
        .await;
    assert!(lab.network.packet_counts().dropped > 0, "nothing was cut");
    TestMeasurements::of("leader_isolated")
        .times("write_gap", &gaps)
        .print();
}

/// An isolated follower that reconnects first asks for votes without raising the term, so it does not disturb the
/// leader.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs network namespaces"]
async fn a_follower_isolated_and_healed_changes_no_leader() {
    let lab = Lab::open(3).await;
    let gaps = lab
        .under_load(async |progress| {
            let before = lab.leadership().await?;
            let (leader, _) = before;
            let mut nodes = lab.stage.cluster.ordinals().into_iter();
            let follower = nodes
                .find(|ordinal| *ordinal != leader)
                .context("one node")?;
            let mut cut_gaps = Times::default();
            let mut healed_gaps = Times::default();
            for _round in 0..figures::usual_or_nightly(2, 50) {
                let from = lab.now();
                lab.network.isolate(follower);
                tokio::time::sleep(Duration::from_millis(1_500)).await;
                cut_gaps.push(progress.longest_gap(from, lab.now()));
                let from = lab.now();
                lab.network.heal();
                lab.stage.cluster.wait_caught_up(follower).await?;
                healed_gaps.push(lab.gap(progress, from).await?);
            }
            let after = lab.leadership().await?;
            ensure!(before == after, "from {before:?} to {after:?}");
            Ok((cut_gaps, healed_gaps))
        })
        .await;
    assert!(lab.network.packet_counts().dropped > 0, "nothing was cut");
    let (cut_gaps, healed_gaps) = gaps;
    TestMeasurements::of("follower_isolated")
        .times("write_gap_cut", &cut_gaps)
        .times("write_gap_healed", &healed_gaps)
        .print();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs network namespaces"]
async fn a_link_that_is_dead_one_way_stops_nobody() {
    let lab = Lab::open(3).await;
    let gaps = lab
        .under_load(async |progress| {
            let mut gaps = Times::default();
            for (from, to) in lab.directions() {
                let started = lab.now();
                lab.network.set_link(from, to, Link::CUT);
                tokio::time::sleep(Duration::from_secs(2)).await;
                gaps.push(lab.gap(progress, started).await?);
                lab.network.heal();
                lab.stage.cluster.wait_caught_up(to).await?;
            }
            Ok(gaps)
        })
        .await;
    assert!(lab.network.packet_counts().dropped > 0, "nothing was cut");
    TestMeasurements::of("one_way_cuts")
        .times("write_gap", &gaps)
        .print();
}

/// Without a majority nothing is acknowledged, the nodes report that they are alive and not ready, and results have
/// their age. When the links are restored, reporting resumes without intervention.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs network namespaces"]
async fn without_a_quorum_nothing_is_acknowledged_and_healing_is_enough() {
    let lab = Lab::open(3).await;
    let recovered = lab
        .under_load(async |progress| {
            lab.set_all_links(Link::CUT);
            // Reports that were in progress when the links were cut may still be answered.
            tokio::time::sleep(Duration::from_secs(2)).await;
            let before = progress.receipt_count();
            tokio::time::sleep(Duration::from_secs(3)).await;
            ensure!(
                progress.receipt_count() == before,
                "a minority gave a receipt"
            );
            for ordinal in lab.stage.cluster.ordinals() {
                let operations = lab.stage.cluster.operations_address(ordinal)?;
                ensure!(get_status_code(operations, "/livez").await? == 200, "alive");
                ensure!(
                    get_status_code(operations, "/readyz").await? == 503,
                    "not ready"
                );
                let stale = lab.stage.cluster.local_results(ordinal).await?;
                ensure!(
                    !stale.linearizable && stale.leader_heard_ms_ago > 1_000,
                    "old results without their age"
                );
            }
            let healed_at = lab.now();
            lab.network.heal();
            ensure!(
                progress.wait_for_receipts(1, WAIT_LIMIT).await,
                "it did not recover"
            );
            Ok(lab.now().saturating_sub(healed_at))
        })
        .await;
    TestMeasurements::of("quorum_lost")
        .time("recovery", recovered)
        .print();
}

/// Two pairs of nodes cannot reach each other, but both reach the fifth node. The cluster keeps working.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs network namespaces"]
async fn five_nodes_joined_by_one_stay_a_cluster() {
    let lab = Lab::open(5).await;
    let gaps = lab
        .under_load(async |progress| {
            let mut gaps = Times::default();
            // The bridge is first the leader, then the nodes after it.
            let mut bridges = lab.stage.cluster.ordinals();
            bridges.rotate_left(usize::try_from(lab.leadership().await?.0 - 1)?);
            for bridge in bridges.into_iter().take(figures::usual_or_nightly(2, 5)) {
                let from = lab.now();
                let rest: Vec<u64> = lab
                    .stage
                    .cluster
                    .ordinals()
                    .into_iter()
                    .filter(|ordinal| *ordinal != bridge)
                    .collect();
                let (left, right) = rest.split_at(rest.len() / 2);
                for ordinal in left {
                    for other in right {
                        lab.network.set_both(*ordinal, *other, Link::CUT);
                    }
                }
                tokio::time::sleep(Duration::from_secs(2)).await;
                gaps.push(lab.gap(progress, from).await?);
                lab.network.heal();
            }
            Ok(gaps)
        })
        .await;
    assert!(lab.network.packet_counts().dropped > 0, "nothing was cut");
    TestMeasurements::of("bridge_of_five")
        .times("write_gap", &gaps)
        .print();
}

/// Nodes are cut off one by one, and reconnected in another order.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs network namespaces"]
async fn nodes_that_drop_out_in_turn_and_come_back_in_another_lose_nothing() {
    let lab = Lab::open(3).await;
    lab.under_load(async |progress| {
        for round in 0..figures::usual_or_nightly(2, 30) {
            let mut nodes = lab.stage.cluster.ordinals();
            nodes.rotate_left(round % 3);
            for isolated_node in &nodes {
                lab.network.isolate(*isolated_node);
                tokio::time::sleep(Duration::from_millis(300)).await;
            }
            nodes.rotate_left(1 + round % 2);
            for rejoining_node in &nodes {
                for other in &nodes {
                    lab.network.set_both(*rejoining_node, *other, Link::PERFECT);
                }
                tokio::time::sleep(Duration::from_millis(300)).await;
            }
            ensure!(
                progress
                    .wait_for_receipts(RESUMED_RECEIPTS, WAIT_LIMIT)
                    .await,
                "it did not recover"
            );
        }
        Ok(())
    })
    .await;
    assert!(lab.network.packet_counts().dropped > 0, "nothing was cut");
}

/// The links of the leader fail and recover repeatedly. Reporting continues in most of the time.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs network namespaces"]
async fn links_that_come_and_go_do_not_stop_reporting() {
    let lab = Lab::open(3).await;
    let (changes, receipts) = lab
        .under_load(async |progress| {
            let (leader, before) = lab.leadership().await?;
            let first_count = progress.receipt_count();
            for round in 0..figures::usual_or_nightly(15, 300) {
                let other = 1 + (leader + u64::try_from(round)?) % 3;
                if other != leader {
                    lab.network.set_both(leader, other, Link::CUT);
                }
                let ms = 50 + u64::try_from(round * 37 % 250)?;
                tokio::time::sleep(Duration::from_millis(ms)).await;
                lab.network.heal();
                tokio::time::sleep(Duration::from_millis(100)).await;
            }
            let receipts = progress.receipt_count() - first_count;
            ensure!(receipts > 0, "nothing got through");
            let (_, after) = lab.leadership().await?;
            Ok((after - before, receipts))
        })
        .await;
    assert!(lab.network.packet_counts().dropped > 0, "nothing was cut");
    TestMeasurements::of("flapping_links")
        .count("terms", usize::try_from(changes).unwrap())
        .count("receipts", receipts)
        .print();
}

/// A delay of ten milliseconds on every packet causes no change of leader.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs network namespaces"]
async fn slow_links_change_no_leader() {
    let lab = Lab::open(3).await;
    let gap = lab
        .under_load(async |progress| {
            let before = lab.leadership().await?;
            lab.set_all_links(Link::slow(Duration::from_millis(10)));
            let from = lab.now();
            tokio::time::sleep(Duration::from_secs(5)).await;
            let gap = lab.gap(progress, from).await?;
            let after = lab.leadership().await?;
            ensure!(before == after, "from {before:?} to {after:?}");
            Ok(gap)
        })
        .await;
    assert!(
        lab.network.packet_counts().delayed > 0,
        "nothing was delayed"
    );
    TestMeasurements::of("slow_links_10ms")
        .time("write_gap", gap)
        .print();
}

/// A round trip takes 40 to 60 ms, and the nodes have the timeouts that setup chooses for 40 ms.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs network namespaces"]
async fn jitter_between_distant_nodes_changes_no_leader() {
    let seconds = if super::overlap::is_long_run() {
        600
    } else {
        8
    };
    let network = Arc::new(Network::open(3, 2020).unwrap());
    let stage = Stage::prepare_in(Arc::clone(&network), 16, 3).unwrap();
    stage.append_config(&setup::raft_timeouts(40)).unwrap();
    let stage = stage.start().await.unwrap();
    let lab = Lab { stage, network };
    let gap = lab
        .under_load(async |progress| {
            let before = lab.leadership().await?;
            lab.set_all_links(Link {
                jitter: Duration::from_millis(10),
                ..Link::slow(Duration::from_millis(20))
            });
            let from = lab.now();
            tokio::time::sleep(Duration::from_secs(seconds)).await;
            let gap = lab.gap(progress, from).await?;
            let after = lab.leadership().await?;
            ensure!(before == after, "from {before:?} to {after:?}");
            Ok(gap)
        })
        .await;
    TestMeasurements::of("jitter_10ms")
        .time("write_gap", gap)
        .print();
}

/// Ten reports come within 300 ms, and a round trip takes 200 ms. If each cosigning round waited for the one before it,
/// their receipts would have three different checkpoints.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs network namespaces"]
async fn cosigning_rounds_overlap_between_distant_nodes() {
    let network = Arc::new(Network::open(3, 2020).unwrap());
    let stage = Stage::prepare_in(Arc::clone(&network), 16, 3).unwrap();
    stage.append_config(LONG_RAFT_TIMEOUTS).unwrap();
    let stage = stage.start().await.unwrap();
    let lab = Lab { stage, network };
    lab.stage.send_report(10).await.unwrap();
    lab.set_all_links(Link::slow(Duration::from_millis(100)));
    let stage = &lab.stage;
    let reports = (0..10_u8).map(|number| async move {
        tokio::time::sleep(Duration::from_millis(30) * number.into()).await;
        let answer = stage.send_report(number.into()).await.unwrap();
        answer.receipt.checkpoint().checkpoint().size
    });
    let sizes: BTreeSet<_> = join_all(reports).await.into_iter().collect();
    assert!(sizes.len() > 4, "{sizes:?}");
    lab.network.heal();
    assert_nothing_lost(stage, 11).await;
}

/// The benchmark fails if a report gets no valid receipt, or if its delays are not in effect.
#[test]
#[ignore = "needs network namespaces"]
fn bench_of_the_real_night_measures_every_report() {
    let mut bench = std::process::Command::new(programs::path("bench").unwrap());
    bench.args(["--real-night", "--night-seconds", "4", "--json"]);
    let output = bench.output().unwrap();
    assert!(output.status.success(), "{output:?}");
    let night: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap();
    assert_eq!(night["precincts"], 273);
    assert_eq!(night["floor"]["us"], 90_000);
    // The reports that began at the dead leader were sent again.
    for tally in [&night["tally"], &night["silent_leader"]["tally"]] {
        assert!(tally["repeated"].as_u64() > Some(10), "{night}");
    }
}

/// Lost, reordered and duplicated packets cost only time.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs network namespaces"]
async fn lossy_links_lose_no_report() {
    let lab = Lab::open(3).await;
    let gaps = lab
        .under_load(async |progress| {
            let mut gaps = Times::default();
            for loss_per_mille in [10, 50, 200] {
                lab.set_all_links(Link {
                    jitter: Duration::from_millis(4),
                    duplicates_per_mille: 20,
                    ..Link::lossy(loss_per_mille)
                });
                let from = lab.now();
                tokio::time::sleep(Duration::from_secs(3)).await;
                gaps.push(lab.gap(progress, from).await?);
            }
            Ok(gaps)
        })
        .await;
    let count = lab.network.packet_counts();
    assert!(count.dropped > 0 && count.duplicated > 0, "{count:?}");
    TestMeasurements::of("lossy_links")
        .times("write_gap", &gaps)
        .print();
}
