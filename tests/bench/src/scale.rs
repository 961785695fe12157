//! Measures how the figures change as the log grows. The same three nodes are measured whenever the log has ten times
//! as many leaves as before.

use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::{Context, anyhow};
use replica::interfaces::{Image, State};
use replica::rocks::RocksState;
use store::DataDir;
use tests::usage::Usage;

use super::generator::{LoadSettings, Pace};
use super::growth::{Growth, GrowthStep};
use super::measurement::quantiles;
use super::tally::TallyNodes;
use super::target::Target;
use super::{milliseconds, say};

/// Number of clients, both for filling the log and for measuring.
const CLIENTS: usize = 64;

/// How long the log is filled before its size is checked again.
const FILL_STEP: Duration = Duration::from_secs(20);

/// Number of requests from which the median is taken.
pub(super) const TIMED_REQUESTS: u32 = 51;

/// Pause between two requests. A node computes its results at most ten times a second, and an earlier request would
/// wait.
const PAUSE: Duration = Duration::from_millis(120);

const START_TIMEOUT: Duration = Duration::from_mins(30);

/// Measures the nodes at their current size, and again at each power of ten up to `max_leaves` leaves.
pub(super) async fn run(
    target: &mut Target<TallyNodes>,
    length: Duration,
    max_leaves: u64,
) -> anyhow::Result<Growth> {
    let mut growth = Growth::default();
    let sizes = (3..).map_while(|power| 10_u64.checked_pow(power));
    for size in sizes.take_while(|size| *size <= max_leaves) {
        fill(target, size).await?;
        let step = measure(target, length).await?;
        say(&format!(
            "{} leaves: {:.0} a second, a node starts in {}",
            step.leaves,
            step.per_second,
            milliseconds(step.catch_up_time)
        ));
        growth.steps.push(step);
    }
    Ok(growth)
}

/// Lets the clients report until the log has `size` leaves.
async fn fill(target: &mut Target<TallyNodes>, size: u64) -> anyhow::Result<()> {
    let mut per_second = None;
    loop {
        let missing = size.saturating_sub(leaves(target.nodes()).await?);
        if missing == 0 {
            return Ok(());
        }
        let needed_seconds = per_second.map_or(1, |rate: u64| missing / rate.max(1) + 1);
        let load = LoadSettings {
            clients: CLIENTS,
            pace: Pace::Closed,
            length: FILL_STEP.min(Duration::from_secs(needed_seconds)),
        };
        let measurement = target.measure(load).await?;
        let seconds = measurement.length.as_secs().max(1);
        per_second = Some(u64::try_from(measurement.answers())? / seconds);
    }
}

/// Takes all measurements at the current log size.
async fn measure(target: &mut Target<TallyNodes>, length: Duration) -> anyhow::Result<GrowthStep> {
    let load = LoadSettings {
        clients: CLIENTS,
        pace: Pace::Closed,
        length,
    };
    let measurement = target.measure(load).await?;
    let [p99] = measurement.latencies([0.99]);
    let nodes = target.nodes();
    let leaves = leaves(nodes).await?;
    let receipt = median_time(TIMED_REQUESTS, async |number| {
        let index = leaves * u64::from(number) / u64::from(TIMED_REQUESTS);
        nodes.receipt(index).await
    })
    .await?;
    let results = median_time(TIMED_REQUESTS, async |_| nodes.fetch_results().await).await?;

    let (leader, _) = nodes
        .cluster()
        .leader_and_term()
        .await
        .context("no node leads")?;
    let mut followers = nodes.cluster().ordinals().into_iter();
    let follower = followers.find(|ordinal| *ordinal != leader);
    let follower = follower.context("there is one node only")?;
    nodes.cluster().stop(follower).await?;
    let data = nodes.cluster().node_folder(follower)?.join("data");
    let disk_bytes = bytes_within(&data)?;
    let (snapshot, snapshot_bytes) =
        tokio::task::spawn_blocking(move || measure_snapshot(&data)).await??;
    let start = restart(nodes, follower, leaves).await?;
    let restarted = Usage::of(nodes.process_id(follower)?)?;
    Ok(GrowthStep {
        leaves,
        per_second: measurement.per_second(),
        p99,
        memory_kib: measurement
            .resident_kib
            .into_iter()
            .max()
            .unwrap_or_default(),
        disk_bytes,
        snapshot_time: snapshot,
        snapshot_bytes,
        catch_up_time: start,
        restart_memory_kib: restarted.resident_kib,
        receipt_time: receipt,
        results_time: results,
    })
}

async fn leaves(nodes: &TallyNodes) -> anyhow::Result<u64> {
    let statuses = nodes.cluster().statuses().await;
    let sizes = statuses.iter().flatten().map(|status| status.tree_size);
    sizes.max().context("no node answers")
}

/// The median time of `count` requests.
pub(super) async fn median_time(
    count: u32,
    mut ask: impl AsyncFnMut(u32) -> anyhow::Result<()>,
) -> anyhow::Result<Duration> {
    let mut times = Vec::new();
    for number in 0..count {
        tokio::time::sleep(PAUSE).await;
        let started = Instant::now();
        ask(number).await?;
        times.push(started.elapsed());
    }
    let [median] = quantiles(times.into_iter(), [0.5]);
    Ok(median)
}

/// Freezes the state of a stopped node for a snapshot. Returns the time that it took, and the size of the snapshot.
fn measure_snapshot(data: &Path) -> anyhow::Result<(Duration, u64)> {
    let state = RocksState::open(&DataDir::lock(data)?)?;
    let started = Instant::now();
    let image = state.make_image()?;
    let elapsed = started.elapsed();
    let bytes = image.files()?.iter().map(|file| file.size_bytes).sum();
    Ok((elapsed, bytes))
}

/// Measures the time from a node's start until it has caught up with the others.
async fn restart(nodes: &TallyNodes, ordinal: u64, leaves: u64) -> anyhow::Result<Duration> {
    let started = Instant::now();
    nodes.cluster().start_node(ordinal)?;
    let has_caught_up = async || {
        let statuses = nodes.cluster().statuses().await;
        let mut statuses = statuses.iter().flatten();
        let own_status = statuses.find(|status| status.ordinal == ordinal)?;
        (own_status.tree_size >= leaves).then_some(())
    };
    let wait = nodes
        .cluster()
        .wait("a node to start", START_TIMEOUT, has_caught_up);
    wait.await?;
    Ok(started.elapsed())
}

/// Total size of all files below a folder.
fn bytes_within(folder: &Path) -> anyhow::Result<u64> {
    let mut bytes = 0;
    for entry in std::fs::read_dir(folder)? {
        let entry = entry?;
        let file_info = entry.metadata()?;
        bytes += if file_info.is_dir() {
            bytes_within(&entry.path())?
        } else {
            file_info.len()
        };
    }
    Ok(bytes)
}

impl TallyNodes {
    /// Fetches the current results, as a results page does.
    pub(super) async fn fetch_results(&self) -> anyhow::Result<()> {
        let request = proto::v1::GetResultsRequest::default();
        self.cluster().connections.ask_any(&request).await?;
        Ok(())
    }

    /// Fetches the receipt of the leaf with this index.
    async fn receipt(&self, index: u64) -> anyhow::Result<()> {
        use proto::v1::get_receipt_request::Leaf;
        use proto::v1::get_receipt_response::Result as ReceiptResult;
        let leaf = Leaf::LeafIndex(index);
        let level = proto::v1::Level::Receipt;
        match self.cluster().connections.receipt(leaf, level).await? {
            ReceiptResult::Receipt(_) => Ok(()),
            other @ (ReceiptResult::Pending(_) | ReceiptResult::Unknown(_)) => {
                Err(anyhow!("leaf {index} has no receipt: {other:?}"))
            }
        }
    }
}
