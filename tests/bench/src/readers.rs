//! Measures the cost of showing the results to many readers while the units report, and how far one reader is behind
//! another.

use std::fmt;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use anyhow::Context;
use futures::future::try_join_all;
use prost::Message;
use proto::v1::results_client::ResultsClient;
use proto::v1::{ResultsSnapshot, WatchResultsRequest};
use serde_json::json;
use tests::usage::Usage;
use tokio::task::JoinSet;
use tokio::time::Instant;
use tonic::Streaming;

use super::generator::{LoadSettings, Pace};
use super::measurement::Measurement;
use super::phones::{self, Phones, Requests};
use super::reader::{Reader, ReaderTotals};
use super::tally::TallyNodes;
use super::target::{Nodes, Target};
use super::{boards, milliseconds, say};

/// 1,765 units report within 18 seconds.
const PEAK_LOAD: LoadSettings = LoadSettings {
    clients: 64,
    pace: Pace::Open { per_minute: 6_000 },
    length: Duration::ZERO,
};

/// The same within two hours, as on a real night. Results pages are open all the time.
const REAL_PACE: LoadSettings = LoadSettings {
    pace: Pace::Open { per_minute: 15 },
    ..PEAK_LOAD
};

/// The same within three minutes, which gives enough receipts for a p99.
const PEAK: LoadSettings = LoadSettings {
    pace: Pace::Open { per_minute: 600 },
    ..PEAK_LOAD
};

/// Nodes that show the results.
const NODES: u32 = 3;

/// Number of streams that share one set of connections. With more, a node's limit of open calls would be exceeded.
const STREAMS_PER_SET: usize = 500;

/// The measurements without readers and with them.
#[derive(Debug)]
pub struct ReaderCost {
    kind: ReaderKind,
    count: usize,
    /// The answered and the failed requests of phones and of precincts' pages.
    requests: [u64; 2],
    updates: u64,
    bytes: u64,
    /// The longest time that a reader still showed older figures than another.
    behind: Duration,
    /// Processor time of all nodes for the same reports, without readers and with them.
    processor: [Duration; 2],
    /// Length of the measurement with readers.
    elapsed: Duration,
    p99: [Duration; 2],
    memory_kib: u64,
}

/// How readers follow the results.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ReaderKind {
    /// Programs that use gRPC streams over shared connections.
    Streams,
    /// Results pages in browsers.
    Browsers,
}

/// Measurements while the units reported.
struct ReaderMeasurements {
    measured: Measurement,
    processor: Duration,
    elapsed: Duration,
}

/// Measures the same load without readers and with them.
pub(super) async fn run(
    target: &mut Target<TallyNodes>,
    kind: ReaderKind,
    (readers, phones): (usize, Option<Phones>),
    length: Duration,
) -> anyhow::Result<ReaderCost> {
    let load = LoadSettings {
        length,
        ..match kind {
            ReaderKind::Streams => PEAK_LOAD,
            ReaderKind::Browsers if phones.is_some() => PEAK,
            ReaderKind::Browsers => REAL_PACE,
        }
    };
    say("the reports alone");
    let without_readers = measure(target, load).await?;
    say(&format!("the same with {readers} readers"));
    let totals = Arc::new(ReaderTotals::default());
    let _reading = match kind {
        ReaderKind::Streams => watch(target.nodes(), readers, &totals).await?,
        ReaderKind::Browsers => boards::watch(target.nodes(), readers, &totals).await?,
    };
    let requests = Arc::new(Requests::default());
    let phones_task = phones.map(|it| phones::open(target.nodes(), it, readers, &requests));
    let phones_task = phones_task.transpose()?;
    if phones_task.is_some() {
        // The pages first open their connections.
        tokio::time::sleep(Duration::from_secs(3)).await;
    }
    // The reports of the measurement start now. Earlier updates are not counted.
    for counter in [
        &totals.updates,
        &totals.bytes,
        &totals.longest_lag_ms,
        &requests.answered,
    ] {
        counter.store(0, Ordering::Relaxed);
    }
    let with_readers = measure(target, load).await?;
    let p99 = |measurements: &ReaderMeasurements| {
        let [p99] = measurements.measured.latencies([0.99]);
        p99
    };
    let count_of = |counter: &AtomicU64| counter.load(Ordering::Relaxed);
    Ok(ReaderCost {
        kind,
        count: readers,
        requests: [count_of(&requests.answered), count_of(&requests.failed)],
        updates: count_of(&totals.updates),
        bytes: count_of(&totals.bytes),
        behind: Duration::from_millis(count_of(&totals.longest_lag_ms)),
        processor: [without_readers.processor, with_readers.processor],
        elapsed: with_readers.elapsed,
        p99: [p99(&without_readers), p99(&with_readers)],
        memory_kib: with_readers
            .measured
            .resident_kib
            .into_iter()
            .max()
            .unwrap_or_default(),
    })
}

/// Lets the units report, and measures the nodes' processor time.
async fn measure(
    target: &mut Target<TallyNodes>,
    load: LoadSettings,
) -> anyhow::Result<ReaderMeasurements> {
    let started = Instant::now();
    let before = processor_time(target.nodes())?;
    let measurement = target.measure(load).await?;
    let after = processor_time(target.nodes())?;
    Ok(ReaderMeasurements {
        measured: measurement,
        processor: after.saturating_sub(before),
        elapsed: started.elapsed(),
    })
}

fn processor_time(nodes: &TallyNodes) -> anyhow::Result<Duration> {
    let usages = nodes.processes()?.into_iter().map(Usage::of);
    usages.map(|usage| Ok(usage?.cpu_time)).sum()
}

/// Opens the streams, and reads them until the returned set is dropped.
async fn watch(
    nodes: &TallyNodes,
    readers: usize,
    totals: &Arc<ReaderTotals>,
) -> anyhow::Result<JoinSet<()>> {
    let mut reader_tasks = JoinSet::new();
    let mut missing = readers;
    while missing > 0 {
        let stream_count = missing.min(STREAMS_PER_SET);
        missing -= stream_count;
        let connections = nodes.connect().await?;
        let streams = connections
            .iter()
            .cycle()
            .take(stream_count)
            .map(|connection| {
                let mut client = ResultsClient::new(connection.clone());
                async move { client.watch_results(WatchResultsRequest::default()).await }
            });
        let streams = try_join_all(streams)
            .await
            .context("open a stream of results")?;
        for stream in streams {
            reader_tasks.spawn(read(stream.into_inner(), Reader::new(totals)));
        }
    }
    Ok(reader_tasks)
}

async fn read(mut stream: Streaming<ResultsSnapshot>, mut reader: Reader) {
    while let Ok(Some(update)) = stream.message().await {
        reader.record_update(update.encoded_len(), update.tree_size);
    }
}

impl ReaderCost {
    /// The nodes' processor time for one update of one reader.
    fn cpu_per_update(&self) -> Duration {
        let [without_readers, with_readers] = self.processor;
        let updates = u32::try_from(self.updates).unwrap_or(u32::MAX).max(1);
        with_readers.saturating_sub(without_readers) / updates
    }

    /// Processor time of one node in a minute, for all readers together.
    fn cpu_per_node_minute(&self) -> Duration {
        let [without_readers, with_readers] = self.processor;
        let share = with_readers.saturating_sub(without_readers) / NODES;
        share.mul_f64(60.0 / self.elapsed.as_secs_f64().max(1.0))
    }

    fn bytes_per_update(&self) -> u64 {
        self.bytes / self.updates.max(1)
    }

    /// One line with every figure.
    pub fn to_json(&self) -> String {
        let [p99_alone, p99] = self.p99;
        json!({
            "readers": self.count,
            "boards": self.kind == ReaderKind::Browsers,
            "requests_answered": self.requests[0],
            "requests_failed": self.requests[1],
            "updates": self.updates,
            "bytes_each": self.bytes_per_update(),
            "processor_us_each": self.cpu_per_update().as_micros(),
            "processor_ms_node_minute": self.cpu_per_node_minute().as_millis(),
            "behind_ms": self.behind.as_millis(),
            "p99_us_without_readers": p99_alone.as_micros(),
            "p99_us": p99.as_micros(),
            "resident_kib": self.memory_kib,
        })
        .to_string()
    }
}

impl fmt::Display for ReaderCost {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let [p99_alone, p99] = self.p99.map(milliseconds);
        write!(
            formatter,
            "{} readers got {} results of {} bytes; each cost the nodes {} µs of processor time, \
             all together {} ms a node and minute\n\
             nobody showed older figures than another for longer than {}\n\
             99 of 100 receipts within {p99}, without readers within {p99_alone}; a node held {} MiB",
            self.count,
            self.updates,
            self.bytes_per_update(),
            self.cpu_per_update().as_micros(),
            self.cpu_per_node_minute().as_millis(),
            milliseconds(self.behind),
            self.memory_kib / 1024,
        )?;
        match self.requests {
            [0, 0] => Ok(()),
            [answered, failed] => write!(
                formatter,
                "\n{answered} requests of pages were answered, and {failed} failed"
            ),
        }
    }
}
