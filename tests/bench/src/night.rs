//! A whole night from the start: three nodes start, and then all units report as quickly as the nodes answer.

use std::fmt;
use std::path::Path;
use std::time::{Duration, Instant};

use serde_json::json;
use testkit::NightSize;
use tests::usage::Usage;

use super::connections::PER_NODE;
use super::generator::{FIRST_CLIENTS, Record, write_each_once};
use super::measurement::Measurement;
use super::scale::{TIMED_REQUESTS, median_time};
use super::tally::{self, ClusterSetup, TallyNodes};
use super::target::Nodes;
use super::{milliseconds, say};

/// Units that report before all others. Some report to each node, so that every node has seen an authentic note from
/// this address.
const FIRST_UNITS: usize = 3 * FIRST_CLIENTS;

/// The most units that report at the same moment. This is more than a night of 2020 had, and fewer notes than three
/// nodes let one address have in progress.
const MAX_CONCURRENT: usize = 2_000;

/// Number of open calls that a node allows on one connection.
const CALLS_PER_CONNECTION: usize = 64;

#[derive(Debug)]
pub struct WholeNight {
    units: usize,
    /// Time from the start of the nodes until the election is founded.
    founding_time: Duration,
    /// Memory of the largest node before the first report, and after the last.
    before_kib: u64,
    after_kib: u64,
    /// Time from the first report to the last receipt.
    duration: Duration,
    /// The 50th and the 99th percentile and the maximum of the receipts' latency.
    latencies: [Duration; 3],
    /// Time to fetch the results afterwards, confirmed by a majority.
    results: Duration,
}

/// Runs the night. Every receipt is verified afterwards.
pub(super) async fn run(folder: &Path, units: u32) -> anyhow::Result<WholeNight> {
    say(&format!("making the keys of {units} units"));
    let (cluster, mut reports) = tally::prepare(
        ClusterSetup::default(),
        folder,
        &NightSize::with_units(units.into()),
    )?;
    for report in &mut reports {
        report.prepare(1)?;
    }
    let cluster_started = Instant::now();
    let nodes = TallyNodes::begin(cluster).await?;
    let founding_time = cluster_started.elapsed();
    let before_kib = memory(&nodes)?;
    say(&format!(
        "the nodes have their election after {}; all units report",
        milliseconds(founding_time)
    ));
    let at_once = reports.len().min(MAX_CONCURRENT);
    let mut connections = Vec::new();
    let connection_sets =
        at_once.div_ceil(CALLS_PER_CONNECTION * PER_NODE * nodes.processes()?.len());
    for _ in 0..=connection_sets {
        connections.extend(nodes.connect().await?);
    }
    let (first, others) = reports.split_at_mut(FIRST_UNITS.min(at_once));
    write_each_once(first, &connections, FIRST_CLIENTS).await?;
    let reports_started = Instant::now();
    let clients = others.len().min(MAX_CONCURRENT);
    let measurements = write_each_once(others, &connections, clients).await?;
    let duration = reports_started.elapsed();
    let after_kib = memory(&nodes)?;
    for report in &mut reports {
        report.check()?;
    }
    Ok(WholeNight {
        units: reports.len(),
        founding_time,
        before_kib,
        after_kib,
        duration,
        latencies: Measurement::new(clients, measurements, duration).latencies([0.5, 0.99, 1.0]),
        results: median_time(TIMED_REQUESTS, async |_| nodes.fetch_results().await).await?,
    })
}

fn memory(nodes: &TallyNodes) -> anyhow::Result<u64> {
    let mut largest = 0;
    for process in nodes.processes()? {
        largest = largest.max(Usage::of(process)?.resident_kib);
    }
    Ok(largest)
}

impl WholeNight {
    /// One line with every figure.
    pub fn to_json(&self) -> String {
        let [p50, p99, longest] = self.latencies.map(|latency| latency.as_micros());
        json!({
            "units": self.units,
            "began_ms": self.founding_time.as_millis(),
            "resident_kib_before": self.before_kib,
            "resident_kib_after": self.after_kib,
            "lasted_ms": self.duration.as_millis(),
            "p50_us": p50,
            "p99_us": p99,
            "longest_us": longest,
            "results_us": self.results.as_micros(),
        })
        .to_string()
    }
}

impl fmt::Display for WholeNight {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let [p50, p99, longest] = self.latencies.map(milliseconds);
        write!(
            formatter,
            "{} units: the nodes had their election after {}, all receipts were there {} after the first report\n\
             half of the receipts within {p50}, 99 of 100 within {p99}, all within {longest}\n\
             a node held {} MiB before the first report and {} MiB after the last; the results take {}",
            self.units,
            milliseconds(self.founding_time),
            milliseconds(self.duration),
            self.before_kib / 1024,
            self.after_kib / 1024,
            milliseconds(self.results),
        )
    }
}
