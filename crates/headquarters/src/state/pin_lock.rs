//! How long wrong PINs lock a card.

use serde::{Deserialize, Serialize};

/// How long a card is locked for the first time. Each time after that takes twice as long, so that a thief of a card has
/// about 65 tries in a night of eight hours.
const FIRST_LOCK_MS: u64 = 60 * 1000;

const LONGEST_LOCK_MS: u64 = 60 * 60 * 1000;

/// The lock of a card after wrong PINs.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct PinLock {
    /// How often it was locked since the last right PIN.
    times: u8,
    /// When the lock ends, in Unix milliseconds.
    until: u64,
}

impl PinLock {
    /// The remaining time in seconds. None if the lock has ended.
    pub(crate) fn seconds_left(&self, now: u64) -> Option<u64> {
        let left_ms = self.until.saturating_sub(now);
        (left_ms > 0).then(|| left_ms.div_ceil(1000))
    }

    /// The next lock, which depends on the previous one, `previous`.
    pub(crate) fn next(previous: Option<Self>, now: u64) -> Self {
        let times = previous.map_or(0, |lock| lock.times);
        let doubled_ms = FIRST_LOCK_MS.checked_shl(times.into());
        let duration = doubled_ms.unwrap_or(LONGEST_LOCK_MS).min(LONGEST_LOCK_MS);
        Self {
            times: times.saturating_add(1).min(32),
            until: now.saturating_add(duration),
        }
    }
}
