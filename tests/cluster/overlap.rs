//! One or two faults at a time on real processes, drawn from a seed, while chairs report and readers read. If a
//! majority of the nodes can exchange large messages, receipts must come. Afterwards the history, the logs and the
//! traces are checked.
//!
//! `docs/testing.md` lists the environment variables. A failure prints the ones that repeat its draw.

mod checks;
mod deadline;
mod draw;
mod half_dead;
// Faults under which the probes pass.
mod hidden;
// Reads a node's threads, files, connections and memory.
mod inside;
mod lab;
mod machine;
mod newsroom;
mod packets;
mod search;
mod traffic;
// Faults with the monitoring of an installed cluster.
mod watched;

use std::time::Duration;

use anyhow::Context;
use tests::figures::{self, TestMeasurements};
use tests::load::Times;
use tokio::time::{Instant, sleep};

use draw::Draw;
use lab::Lab;

/// The shortest time that the faults of a draw last. Nodes react to a broken link after three seconds, and that
/// reaction must not stop the receipts.
const FAULT_DURATION: Duration = Duration::from_secs(5);

/// The most draws in one cluster. A node checks every leaf when it starts, so restarts become slow in a long log.
const DRAWS_PER_CLUSTER: usize = 20;
/// The most replacements in one cluster. Each needs a spare.
const SPARES: u64 = 3;

/// The measurements of all draws so far.
#[derive(Default)]
struct DrawTotals {
    /// For each draw that leaves a majority, the longest time without a receipt.
    gaps: Times,
    /// For each draw, the longest time without a receipt after the repair.
    gaps_after_repair: Times,
    receipts: usize,
    reads: usize,
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs network namespaces"]
async fn drawn_faults_lose_nothing_and_stop_no_majority() {
    let seed = tests::seed::of_this_run().unwrap();
    let nodes = number_from_env("TALLY_FAULTS_NODES", 3);
    let first = number_from_env("TALLY_FAULTS_FIRST", 1);
    let draw_count = if is_long_run() { 20 } else { 4 };
    let count = number_from_env(
        "TALLY_FAULTS_DRAWS",
        figures::usual_or_nightly(draw_count, 100),
    );
    assert!([3, 5].contains(&nodes), "TALLY_FAULTS_NODES is 3 or 5");
    let draws = (first..).take(count);
    let draws: Vec<Draw> = draws.map(|number| Draw::new(seed, number, nodes)).collect();
    let mut totals = DrawTotals::default();
    let mut remaining_draws = draws.as_slice();
    while !remaining_draws.is_empty() {
        let (batch, later) = remaining_draws.split_at(fit_in_one_cluster(remaining_draws));
        let checked = Box::pin(run_cluster(batch, &mut totals)).await;
        checked.unwrap_or_else(|error| {
            panic!(
                "{error:?}\nrepeat this cluster's draws with TALLY_SEED={seed} TALLY_FAULTS_NODES={nodes} \
                 TALLY_FAULTS_FIRST={} TALLY_FAULTS_DRAWS={}",
                batch[0].number,
                batch.len()
            )
        });
        remaining_draws = later;
    }
    TestMeasurements::of("drawn_faults")
        .count("seed", usize::try_from(seed).unwrap())
        .count("nodes", usize::try_from(nodes).unwrap())
        .count("draws", count)
        .count("draws_with_majority", totals.gaps.count())
        .count("receipts", totals.receipts)
        .count("reads", totals.reads)
        .time("longest_gap", totals.gaps.percentile(100))
        .time(
            "longest_gap_after_repair",
            totals.gaps_after_repair.percentile(100),
        )
        .print();
}

/// Whether this is a run of `./ops/test --only cluster`, or a nightly one.
pub(crate) fn is_long_run() -> bool {
    tests::nightly::is_nightly() || std::env::var_os("TALLY_ALL_FAULTS").is_some()
}

fn number_from_env<T: std::str::FromStr>(name: &str, default: T) -> T {
    std::env::var(name).map_or(default, |text| {
        let number = text.parse().ok();
        number.unwrap_or_else(|| panic!("{name} is not a number"))
    })
}

/// How many of the first draws one cluster can take.
fn fit_in_one_cluster(draws: &[Draw]) -> usize {
    let mut spares = 0;
    let fits = |draw: &&Draw| {
        spares += u64::from(draw.needs_spare());
        spares <= SPARES
    };
    let draws = draws.iter().take(DRAWS_PER_CLUSTER);
    draws.take_while(fits).count()
}

async fn run_cluster(draws: &[Draw], totals: &mut DrawTotals) -> anyhow::Result<()> {
    let Draw { seed, nodes, .. } = draws[0];
    let spares = draws.iter().map(|draw| u64::from(draw.needs_spare())).sum();
    // With a short Raft log, nodes catch up from snapshots.
    let settings = ["", "\n[raft]\nkeep_entries = 40\n"][usize::from(seed % 2 == 1)];
    let counts = Lab::run(nodes, spares, settings, async |lab| {
        for draw in draws {
            let result = run_draw(lab, draw, totals).await;
            result.with_context(|| draw.to_string())?;
        }
        Ok(())
    });
    let counts = counts.await?;
    totals.receipts += counts.receipts;
    totals.reads += counts.reads;
    Ok(())
}

async fn run_draw(lab: &Lab, draw: &Draw, totals: &mut DrawTotals) -> anyhow::Result<()> {
    let ordinals = lab.wait_until_healthy().await?;
    println!("{draw}; the places have the nodes {ordinals:?}");
    lab.begin_fault(draw.first, &ordinals).await?;
    if let Some((pause, second)) = draw.second {
        sleep(pause).await;
        lab.begin_fault(second, &ordinals).await?;
    }
    let started = Instant::now();
    let keep_faults = async {
        sleep(FAULT_DURATION).await;
        if draw.keeps_majority() {
            let gap = lab.traffic.longest_gap_since(started).await;
            let gap = gap.context("under the faults")?;
            println!("  longest gap {gap:.1?}");
            totals.gaps.push(gap);
        }
        anyhow::Ok(())
    };
    // If the faults interrupt a replacement, it is run again after the repair, as the manual says.
    let replace = async {
        lab.finish_replacement().await;
        std::future::pending::<()>().await;
    };
    tokio::select! {
        held = keep_faults => held?,
        () = replace => {}
    }
    let gap = lab.repair().await?;
    println!("  longest gap after the repair {gap:.1?}");
    totals.gaps_after_repair.push(gap);
    Ok(())
}
