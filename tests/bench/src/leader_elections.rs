//! Leader elections, necessary and unnecessary ones. A killed leader must be replaced quickly, and a running leader
//! must not be replaced when the machine is overloaded.

use std::fmt;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread::JoinHandle;
use std::time::Duration;

use anyhow::Context;
use cluster_client::clock::Clock;
use serde_json::json;
use tests::load::{Load, LoadProgress, Times};
use tests::stage::Stage;

use super::{milliseconds, say};

/// Number of times that the leader is killed.
const KILLS: usize = 20;
/// Number of threads that keep cores busy.
const BUSY_THREADS: usize = 4;
/// Pause between two checks whether the overload has lasted long enough.
const POLL_INTERVAL: Duration = Duration::from_secs(1);

/// One chair who reports without pause. The machine is otherwise idle, and every interruption is visible.
const ONE_CHAIR: Load = Load {
    chairs: 1,
    pause: Duration::from_millis(5),
};

#[derive(Debug)]
pub struct LeaderElections {
    /// The longest time without a receipt after each kill.
    gaps: Times,
    overloaded: OverloadMeasurements,
}

/// Measurements while the cores were busy.
#[derive(Debug)]
struct OverloadMeasurements {
    load_time: Duration,
    /// Number of new terms. There should be none.
    terms: u64,
    receipts: usize,
    longest_gap: Duration,
}

pub(super) async fn run(
    settings: &[String],
    busy_time: Duration,
) -> anyhow::Result<LeaderElections> {
    let stage = Stage::prepare(16, 3)?;
    if !settings.is_empty() {
        let lines = settings
            .iter()
            .map(|setting| setting.replacen('=', " = ", 1));
        let lines: Vec<String> = lines.collect();
        stage.append_config(&format!("[raft]\n{}\n", lines.join("\n")))?;
    }
    let stage = stage.start().await?;
    say(&format!("killing {KILLS} leaders"));
    let (gaps, _) = ONE_CHAIR
        .during(&stage, async |progress| {
            kill_leaders(&stage, progress).await
        })
        .await?;
    say(&format!(
        "{BUSY_THREADS} busy threads run next to the nodes for {} s",
        busy_time.as_secs()
    ));
    let overloaded = overload(&stage, busy_time).await?;
    Ok(LeaderElections { gaps, overloaded })
}

async fn kill_leaders(stage: &Stage, progress: &LoadProgress) -> anyhow::Result<Times> {
    let mut gaps = Times::default();
    for _round in 0..KILLS {
        let (leader, _) = stage.cluster.leader_and_term().await.context("no leader")?;
        let from = stage.client.clock.monotonic();
        stage.cluster.kill(leader).await?;
        gaps.push(progress.gap_after(&stage.client.clock, from).await?);
        stage.cluster.start_node(leader)?;
        stage.cluster.wait_caught_up(leader).await?;
    }
    Ok(gaps)
}

async fn overload(stage: &Stage, duration: Duration) -> anyhow::Result<OverloadMeasurements> {
    let term = async || {
        let leadership = stage.cluster.leader_and_term().await;
        anyhow::Ok(leadership.context("no leader")?.1)
    };
    let before = term().await?;
    let clock = &stage.client.clock;
    let ((load_time, longest_gap), measurements) = ONE_CHAIR
        .during(stage, async |progress| {
            let busy = BusyThreads::start();
            let from = clock.monotonic();
            while clock.monotonic().saturating_sub(from) < duration {
                tokio::time::sleep(POLL_INTERVAL).await;
            }
            let until = clock.monotonic();
            drop(busy);
            Ok((
                until.saturating_sub(from),
                progress.longest_gap(from, until),
            ))
        })
        .await?;
    Ok(OverloadMeasurements {
        load_time,
        terms: term().await? - before,
        receipts: measurements.receipt_times.len(),
        longest_gap,
    })
}

/// Threads that use up processor time until this is dropped.
struct BusyThreads {
    stop: Arc<AtomicBool>,
    threads: Vec<JoinHandle<()>>,
}

impl BusyThreads {
    fn start() -> Self {
        let stop = Arc::new(AtomicBool::new(false));
        let spin = |_| {
            let stop = Arc::clone(&stop);
            std::thread::spawn(move || while !stop.load(Ordering::Relaxed) {})
        };
        let threads = (0..BUSY_THREADS).map(spin).collect();
        Self { stop, threads }
    }
}

impl Drop for BusyThreads {
    fn drop(&mut self) {
        self.stop.store(true, Ordering::Relaxed);
        for thread in self.threads.drain(..) {
            // The thread only reads a flag and cannot fail.
            let _ = thread.join();
        }
    }
}

impl LeaderElections {
    /// One line with every figure.
    pub fn to_json(&self) -> String {
        json!({
            "killed": self.gaps.count(),
            "gap_p50_ms": self.gaps.percentile(50).as_millis(),
            "gap_longest_ms": self.gaps.percentile(100).as_millis(),
            "busy_seconds": self.overloaded.load_time.as_secs(),
            "busy_terms": self.overloaded.terms,
            "busy_receipts": self.overloaded.receipts,
            "busy_longest_gap_ms": self.overloaded.longest_gap.as_millis(),
        })
        .to_string()
    }
}

impl fmt::Display for LeaderElections {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let OverloadMeasurements {
            load_time,
            terms,
            receipts,
            longest_gap,
        } = &self.overloaded;
        write!(
            formatter,
            "{} leaders killed: receipts went on within {} in half of the cases, within {} in all\n\
             {BUSY_THREADS} busy threads next to the nodes for {} s: {terms} needless elections, {receipts} receipts, the longest \
             time without one {}",
            self.gaps.count(),
            milliseconds(self.gaps.percentile(50)),
            milliseconds(self.gaps.percentile(100)),
            load_time.as_secs(),
            milliseconds(*longest_gap),
        )
    }
}
