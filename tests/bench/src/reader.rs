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
    pub(super) behind_ms: AtomicU64,
    /// When a reader first received the results of each log size, in ascending order.
    first: Mutex<Vec<(u64, Instant)>>,
}

#[derive(Debug)]
pub(super) struct Reader {
    got: Arc<ReaderTotals>,
    /// Log size of the results that it shows.
    size: Option<u64>,
}

impl Reader {
    pub(super) fn new(got: &Arc<ReaderTotals>) -> Self {
        Self {
            got: Arc::clone(got),
            size: None,
        }
    }

    /// Records an update of `bytes` bytes with the results of `size` leaves.
    pub(super) fn got(&mut self, bytes: usize, size: u64) {
        let now = Instant::now();
        let got = &self.got;
        got.updates.fetch_add(1, Ordering::Relaxed);
        got.bytes.fetch_add(number(bytes), Ordering::Relaxed);
        let mut first = got.first.lock().unwrap_or_else(PoisonError::into_inner);
        if first.last().is_none_or(|(newest, _)| *newest < size) {
            first.push((size, now));
        }
        if let Some(shown) = self.size.replace(size) {
            let newer = first.partition_point(|(size, _)| *size <= shown);
            let since = first.get(newer).map_or(now, |(_, time)| *time);
            let behind = u64::try_from((now - since).as_millis()).unwrap_or(u64::MAX);
            got.behind_ms.fetch_max(behind, Ordering::Relaxed);
        }
    }
}

fn number(number: usize) -> u64 {
    u64::try_from(number).unwrap_or(u64::MAX)
}
