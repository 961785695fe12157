//! Readers that follow the results, and what all of them together received.

use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, PoisonError};

use tokio::time::Instant;

/// Everything that the readers have received so far.
#[derive(Debug, Default)]
pub(super) struct ReaderTotals {
    pub(super) updates: AtomicU64,
    pub(super) bytes: AtomicU64,
    /// The longest time that a reader still showed older figures than another.
    pub(super) longest_lag_ms: AtomicU64,
    /// When a reader first received the results of each log size, in ascending order.
    first_arrivals: Mutex<Vec<(u64, Instant)>>,
}

#[derive(Debug)]
pub(super) struct Reader {
    totals: Arc<ReaderTotals>,
    /// Log size of the results that it shows.
    size: Option<u64>,
}

impl Reader {
    pub(super) fn new(totals: &Arc<ReaderTotals>) -> Self {
        Self {
            totals: Arc::clone(totals),
            size: None,
        }
    }

    /// Records an update of `bytes` bytes with the results of `size` leaves.
    pub(super) fn record_update(&mut self, bytes: usize, size: u64) {
        let now = Instant::now();
        let totals = &self.totals;
        totals.updates.fetch_add(1, Ordering::Relaxed);
        totals.bytes.fetch_add(to_u64(bytes), Ordering::Relaxed);
        let mut arrivals = totals
            .first_arrivals
            .lock()
            .unwrap_or_else(PoisonError::into_inner);
        if arrivals.last().is_none_or(|(newest, _)| *newest < size) {
            arrivals.push((size, now));
        }
        if let Some(previous_size) = self.size.replace(size) {
            let newer = arrivals.partition_point(|(size, _)| *size <= previous_size);
            let since = arrivals.get(newer).map_or(now, |(_, time)| *time);
            let lag_ms = u64::try_from((now - since).as_millis()).unwrap_or(u64::MAX);
            totals.longest_lag_ms.fetch_max(lag_ms, Ordering::Relaxed);
        }
    }
}

fn to_u64(number: usize) -> u64 {
    u64::try_from(number).unwrap_or(u64::MAX)
}
