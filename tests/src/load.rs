//! Chairs who report without pause while a test acts on the cluster, and the times of their receipts.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use anyhow::{Context, ensure};
use cluster_client::answer::Effect;
use cluster_client::clock::Clock;
use futures::stream::{FuturesUnordered, StreamExt};
use tlog::LeafHash;

use crate::chairs::Report;
use crate::nightly::is_nightly;
use crate::stage::Stage;

/// The seed for the ids of these reports.
const SEED: u64 = 11;

/// After this many receipts, reporting counts as resumed.
pub const RECEIPTS_TO_RESUME: usize = 20;
/// After this time without receipts, a test fails because the cluster did not recover.
pub const STALL_LIMIT: Duration = Duration::from_secs(20);

/// The number of chairs and their pace.
#[derive(Debug, Clone, Copy)]
pub struct Load {
    /// Number of chairs who report at the same time. Each has its own unit, and corrects its figures repeatedly.
    pub chairs: usize,
    /// Pause of each chair between a receipt and the next report.
    pub pause: Duration,
}

impl Load {
    /// About 15 receipts a second, so that other tests can run at the same time. With `TALLY_NIGHTLY`, enough receipts
    /// to measure a pause of some milliseconds.
    pub fn steady() -> Self {
        let (chairs, pause_ms) = if is_nightly() { (8, 25) } else { (4, 200) };
        Self {
            chairs,
            pause: Duration::from_millis(pause_ms),
        }
    }
}

#[derive(Debug, Default)]
pub struct LoadReceipts {
    /// When each receipt was verified, by the desk's clock, in order.
    pub receipt_times: Vec<Duration>,
}

impl LoadReceipts {
    /// Time from the first receipt to the last.
    pub fn duration(&self) -> Duration {
        let first = self.receipt_times.first();
        let last = self.receipt_times.last();
        let times = first.zip(last);
        times.map_or(Duration::ZERO, |(first, last)| last.saturating_sub(*first))
    }
}

/// The receipts so far, for a test that acts on the cluster in the meantime.
#[derive(Debug, Default)]
pub struct LoadProgress {
    receipts: Mutex<Vec<Duration>>,
    stop: AtomicBool,
}

impl LoadProgress {
    pub fn receipt_count(&self) -> usize {
        self.receipts().len()
    }

    /// The longest time without a receipt between two times of the desk's clock.
    pub fn longest_gap(&self, from: Duration, to: Duration) -> Duration {
        longest_gap(&self.receipts(), from, to)
    }

    /// Waits for `extra_count` further receipts. Returns false if they take longer than `wait_limit`.
    pub async fn wait_for_receipts(&self, extra_count: usize, wait_limit: Duration) -> bool {
        let target_count = self.receipt_count() + extra_count;
        let deadline = tokio::time::Instant::now() + wait_limit;
        while self.receipt_count() < target_count {
            if tokio::time::Instant::now() > deadline {
                return false;
            }
            tokio::time::sleep(Duration::from_millis(2)).await;
        }
        true
    }

    /// The longest time without a receipt, from `from` until reporting has resumed.
    pub async fn gap_after(&self, clock: &impl Clock, from: Duration) -> anyhow::Result<Duration> {
        ensure!(
            self.wait_for_receipts(RECEIPTS_TO_RESUME, STALL_LIMIT)
                .await,
            "no receipts within {} s",
            STALL_LIMIT.as_secs()
        );
        Ok(self.longest_gap(from, clock.monotonic()))
    }

    fn receipts(&self) -> std::sync::MutexGuard<'_, Vec<Duration>> {
        self.receipts.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// The longest time between `from` and `to` without one of these ascending times.
pub fn longest_gap(receipts: &[Duration], from: Duration, to: Duration) -> Duration {
    let receipts_in_range = receipts.iter().filter(|at| (from..=to).contains(*at));
    let mut longest = Duration::ZERO;
    let mut last = from;
    for at in receipts_in_range.chain([&to]) {
        longest = longest.max(at.saturating_sub(last));
        last = *at;
    }
    longest
}

impl Load {
    /// Lets the chairs report until `work` is done and each has the receipt for its last report. The run fails if a
    /// report gets no receipt.
    pub async fn during<T>(
        self,
        stage: &Stage,
        work: impl AsyncFnOnce(&LoadProgress) -> anyhow::Result<T>,
    ) -> anyhow::Result<(T, LoadReceipts)> {
        let progress = LoadProgress::default();
        let chairs = async {
            let mut working: FuturesUnordered<_> = (0..self.chairs)
                .map(|number| self.chair(stage, &progress, number))
                .collect();
            while let Some(chair_result) = working.next().await {
                chair_result?;
            }
            anyhow::Ok(())
        };
        let work_future = async {
            let result = work(&progress).await;
            progress.stop.store(true, Ordering::Relaxed);
            result
        };
        let (result, chairs) = tokio::join!(work_future, chairs);
        let result = result?;
        chairs?;
        let receipts = std::mem::take(&mut *progress.receipts());
        Ok((
            result,
            LoadReceipts {
                receipt_times: receipts,
            },
        ))
    }

    /// One chair: sends the first report of a unit, then corrections.
    async fn chair(
        self,
        stage: &Stage,
        progress: &LoadProgress,
        number: usize,
    ) -> anyhow::Result<()> {
        let (unit, sheet) = stage.unit(number)?;
        let (_, other_sheet) = stage.unit(number + self.chairs)?;
        let key = stage.chair_key(&unit)?;
        let mut seq = 0;
        let mut supersedes = None;
        while !progress.stop.load(Ordering::Relaxed) {
            seq += 1;
            let sheet = if seq % 2 == 1 { &sheet } else { &other_sheet };
            let mut report = Report::first(unit.clone(), sheet.clone());
            report.seq = seq;
            report.supersedes = supersedes;
            let note = stage.client.sign(report, key, SEED)?;
            let sent = stage.client.send(&note).await?.expect_receipt();
            let receipted = sent.with_context(|| format!("report {seq} of `{unit}`"))?;
            ensure!(
                !matches!(receipted.effect, Effect::Rival),
                "report {seq} of `{unit}` became a rival of the report that it corrects"
            );
            supersedes = Some(LeafHash::from_hash(
                *receipted.receipt.leaf_hash().as_hash(),
            ));
            progress.receipts().push(stage.client.clock.monotonic());
            tokio::time::sleep(self.pause).await;
        }
        Ok(())
    }
}

/// Sorted times, for percentiles.
#[derive(Debug, Clone, Default)]
pub struct Times(Vec<Duration>);

impl FromIterator<Duration> for Times {
    fn from_iter<I: IntoIterator<Item = Duration>>(times: I) -> Self {
        let mut times: Vec<Duration> = times.into_iter().collect();
        times.sort_unstable();
        Self(times)
    }
}

impl Times {
    pub fn push(&mut self, time: Duration) {
        let index = self.0.partition_point(|earlier| *earlier <= time);
        self.0.insert(index, time);
    }

    pub fn append(&mut self, others: &Self) {
        self.0.extend(&others.0);
        self.0.sort_unstable();
    }

    pub fn count(&self) -> usize {
        self.0.len()
    }

    /// The percentile (nearest rank); zero if there are no times.
    pub fn percentile(&self, percent: usize) -> Duration {
        let rank = (self.0.len() * percent).div_ceil(100).max(1);
        self.0.get(rank - 1).copied().unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const fn ms(ms: u64) -> Duration {
        Duration::from_millis(ms)
    }

    #[test]
    fn a_gap_reaches_to_the_edges_of_the_time_looked_at() {
        let receipts = [ms(10), ms(20), ms(90), ms(100)];
        assert_eq!(longest_gap(&receipts, ms(15), ms(100)), ms(70));
        assert_eq!(longest_gap(&receipts, ms(0), ms(15)), ms(10));
        assert_eq!(longest_gap(&receipts, ms(95), ms(195)), ms(95));
    }

    #[test]
    fn percentiles_are_of_the_nearest_rank() {
        let mut times = Times::default();
        for one in [5, 1, 4, 2, 3] {
            times.push(ms(one));
        }
        assert_eq!(
            (
                times.percentile(50),
                times.percentile(99),
                times.percentile(1)
            ),
            (ms(3), ms(5), ms(1))
        );
    }
}
