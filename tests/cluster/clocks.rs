//! Nodes with wrong clocks: an hour ahead, an hour behind, too fast, too slow. The time of day orders nothing, so
//! reporting continues. A node that is more than a minute ahead of the others does not cosign.

use std::time::Duration;

use anyhow::{Context, ensure};
use tests::figures::{self, TestMeasurements};
use tests::load::Load;
use tests::stage::Stage;

use super::failover::assert_nothing_lost;
use super::ports::get;

/// After this many receipts, reporting counts as resumed.
const RECEIPTS_PER_ROUND: usize = 20;
/// After this time without receipts, the cluster counts as failed.
const STALL_TIMEOUT: Duration = Duration::from_secs(20);

/// The `LD_PRELOAD` setting for faketime's library. The `faketime` program is not used, because it stays the parent of
/// its command: killing it would leave the node running.
pub(super) fn faketime_preload() -> String {
    let folders = std::fs::read_dir("/usr/lib").unwrap();
    let libraries =
        folders.map(|folder| folder.unwrap().path().join("faketime/libfaketimeMT.so.1"));
    let found = libraries.into_iter().find(|library| library.is_file());
    let library = found.expect("faketime is missing: run ops/dev/install.sh test");
    format!("LD_PRELOAD={}", library.display())
}

/// Runs three nodes under load, one of them with another clock. No report may be lost.
async fn run_with_wrong_clock(
    scenario: &'static str,
    ordinal: u64,
    prefix: &[&str],
    work: impl AsyncFnOnce(&Stage) -> anyhow::Result<()>,
) {
    let stage = Stage::prepare_stable_leader(16).unwrap();
    for node in stage.cluster.ordinals() {
        let prefix = if node == ordinal { prefix } else { &[] };
        stage.cluster.start_with_prefix(node, prefix).unwrap();
    }
    stage.cluster.open_log().await.unwrap();
    let ((), measurements) = Load::steady()
        .during(&stage, async |progress| {
            let before = stage.cluster.leader_and_term().await.context("no leader")?;
            for _round in 0..figures::usual_or_nightly(3, 20) {
                ensure!(
                    progress
                        .wait_for_receipts(RECEIPTS_PER_ROUND, STALL_TIMEOUT)
                        .await,
                    "nothing is reported"
                );
            }
            work(&stage).await?;
            let after = stage.cluster.leader_and_term().await.context("no leader")?;
            ensure!(before == after, "from {before:?} to {after:?}");
            Ok(())
        })
        .await
        .unwrap();
    assert_nothing_lost(&stage, measurements.receipt_times.len()).await;
    TestMeasurements::of(scenario)
        .count("receipts", measurements.receipt_times.len())
        .print();
}

async fn run_with_clock_shift(scenario: &'static str, shift: &str) {
    let library = faketime_preload();
    let shift = format!("FAKETIME={shift}");
    // Only the time of day is shifted. Timers are unchanged.
    let prefix = ["env", &library, &shift, "FAKETIME_DONT_FAKE_MONOTONIC=1"];
    run_with_wrong_clock(scenario, 2, &prefix, async |stage| {
        let (_, metrics) = get(stage.cluster.operations_address(1)?, "/metrics").await?;
        let skew = metrics
            .lines()
            .find(|line| line.starts_with("tally_peer_clock_skew_seconds{peer=\"n2\"}"))
            .context("no figure for the clock of n2")?;
        let seconds: f64 = skew.rsplit(' ').next().context("a figure")?.parse()?;
        ensure!(seconds.abs() > 3_500.0, "the clock is not shifted: {skew}");
        Ok(())
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs faketime"]
async fn an_hour_ahead_costs_nothing_but_its_own_cosignatures() {
    run_with_clock_shift("clock_hour_ahead", "+1h").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs faketime"]
async fn an_hour_behind_costs_nothing() {
    run_with_clock_shift("clock_hour_behind", "-1h").await;
}

/// A clock that runs 5 % fast or slow, including its timers, does not affect elections and confirmed reads.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs faketime"]
async fn timers_that_drift_change_no_leader() {
    let library = faketime_preload();
    let rates = [
        ("timers_fast", "FAKETIME=+0 x1.05"),
        ("timers_slow", "FAKETIME=+0 x0.95"),
    ];
    for (scenario, rate) in rates {
        let prefix = ["env", &library, rate];
        run_with_wrong_clock(scenario, 3, &prefix, async |_stage| Ok(())).await;
    }
}
