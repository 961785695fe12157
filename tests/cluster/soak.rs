//! A long run at 80 % of the load that the cluster can take. There must be no election, and the traces of the nodes
//! must satisfy the rules of Raft and of cosigning.

use std::time::Duration;

use anyhow::Context;
use cluster_client::clock::Clock;
use tests::figures::{self, TestMeasurements};
use tests::load::{Load, STALL_LIMIT};
use tests::stage::Stage;
use tests::trace;

use super::failover::assert_nothing_lost;
use super::traces::{enable_traces, stop_and_read_traces};

/// Number of chairs: enough to keep the nodes and the disk busy.
const CHAIRS: usize = 48;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn four_fifths_of_the_load_it_can_take_change_no_leader() {
    let units = u64::try_from(2 * CHAIRS).unwrap();
    let stage = Stage::prepare(units, 3).unwrap().start().await.unwrap();
    let full = Load {
        chairs: CHAIRS,
        pause: Duration::ZERO,
    };
    let ((), at_full) = full
        .during(&stage, async |progress| {
            let measured_count = figures::usual_or_nightly(4, 16) * CHAIRS;
            anyhow::ensure!(
                progress
                    .wait_for_receipts(measured_count, 3 * STALL_LIMIT)
                    .await,
                "nothing is reported"
            );
            Ok(())
        })
        .await
        .unwrap();
    let full_receipts = at_full.receipt_times.len();
    let elapsed = at_full.duration();
    // At full load a chair's report takes `time_per_report`. A pause of a quarter of it reduces the load to 80 %.
    let chairs = u32::try_from(CHAIRS).unwrap();
    let time_per_report = elapsed * chairs / u32::try_from(full_receipts).unwrap();
    let steady = Load {
        chairs: CHAIRS,
        pause: time_per_report / 4,
    };
    let seconds = u64::try_from(figures::usual_or_nightly(5, 600)).unwrap();
    let stage = Stage::prepare(units, 3).unwrap();
    enable_traces(&stage);
    let stage = stage.start().await.unwrap();
    let ((gap, terms), measurements) = steady
        .during(&stage, async |progress| {
            let before = stage.cluster.leader_and_term().await.context("no leader")?;
            let from = stage.client.clock.monotonic();
            tokio::time::sleep(Duration::from_secs(seconds)).await;
            let gap = progress.longest_gap(from, stage.client.clock.monotonic());
            let after = stage.cluster.leader_and_term().await.context("no leader")?;
            anyhow::ensure!(before == after, "from {before:?} to {after:?}");
            let ((_, term_before), (_, term_after)) = (before, after);
            Ok((gap, term_after - term_before))
        })
        .await
        .unwrap();
    assert_nothing_lost(&stage, measurements.receipt_times.len()).await;
    let lines = stop_and_read_traces(&stage).await;
    let line_count = lines.len();
    trace::check(lines, 3).unwrap_or_else(|violation| panic!("{violation}"));
    TestMeasurements::of("soak")
        .count("seconds", usize::try_from(seconds).unwrap())
        .count("receipts", measurements.receipt_times.len())
        .count("receipts_at_full_load", full_receipts)
        .time("full_load", elapsed)
        .time("longest_gap", gap)
        .count("trace_lines", line_count)
        .count("leader_changes", usize::try_from(terms).unwrap())
        .print();
}
