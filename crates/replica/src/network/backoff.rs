//! Decides when a snapshot that was not accepted is sent again.
//!
//! A node that cannot be reached may be back at any moment, and trying costs nothing. A node that
//! was sent a snapshot and did not accept it, for example because its disk is full, will probably
//! fail again a moment later. openraft treats both the same: by itself it would send the whole
//! snapshot ten times without a pause and then five times a second.

use std::iter;
use std::sync::Arc;
use std::time::Duration;

use openraft::network::Backoff;
use parking_lot::Mutex;

const RECONNECT_PAUSE: Duration = Duration::from_millis(100);

/// The pause after the first snapshot that was not accepted. Each further one doubles it.
const FIRST_PAUSE: Duration = Duration::from_millis(100);

/// The longest pause, as a multiple of the time that sending took. A small snapshot costs little,
/// and may only have been damaged in transit.
const PAUSE_FACTOR: u32 = 16;

/// The limits for that longest pause. An operator who has made room on the disk soon sees whether
/// it helped.
const MIN_CAP: Duration = Duration::from_secs(1);
const MAX_CAP: Duration = Duration::from_secs(30);

/// The pauses between the attempts to send a snapshot to one node.
#[derive(Clone, Debug, Default)]
pub(super) struct SnapshotBackoff(Arc<Mutex<Pauses>>);

#[derive(Debug, Default)]
struct Pauses {
    /// The pause that begins now.
    next: Duration,
    /// The pause after the last snapshot that was not accepted; zero before the first.
    backoff: Duration,
}

impl SnapshotBackoff {
    /// The node could not be reached, so nothing was sent.
    pub(super) fn after_unreachable(&self) {
        self.0.lock().next = RECONNECT_PAUSE;
    }

    /// A snapshot was sent, which took `time_spent`, and was not accepted. The pause is never shorter
    /// than `time_spent`, so that both sides have their network and disks free at least half of the time.
    pub(super) fn after_refusal(&self, time_spent: Duration) -> Duration {
        let mut pauses = self.0.lock();
        let cap = time_spent
            .saturating_mul(PAUSE_FACTOR)
            .clamp(MIN_CAP, MAX_CAP);
        pauses.backoff = pauses.backoff.saturating_mul(2).clamp(FIRST_PAUSE, cap);
        pauses.next = pauses.backoff.max(time_spent);
        pauses.next
    }

    /// The pauses for openraft: one after each failure.
    pub(super) fn backoff(&self) -> Backoff {
        let pauses = self.clone();
        Backoff::new(iter::from_fn(move || Some(pauses.0.lock().next)))
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::SnapshotBackoff;

    #[test]
    fn refusals_are_answered_with_longer_pauses_and_silence_is_not() {
        let snapshot_backoff = SnapshotBackoff::default();
        let mut backoff = snapshot_backoff.backoff();
        let mut pause_ms = |spent: Option<u64>| {
            match spent {
                Some(seconds) => {
                    snapshot_backoff.after_refusal(Duration::from_secs(seconds));
                }
                None => snapshot_backoff.after_unreachable(),
            }
            backoff.next().unwrap().as_millis()
        };
        assert_eq!(
            [pause_ms(Some(0)), pause_ms(Some(0)), pause_ms(Some(0))],
            [100, 200, 400]
        );
        assert_eq!([pause_ms(None), pause_ms(None)], [100, 100]);
        // It was restarted and still refuses.
        assert_eq!(pause_ms(Some(0)), 800);
        assert_eq!([pause_ms(Some(0)), pause_ms(Some(0))], [1_000, 1_000]);
        // Large ones, the first over a slow line.
        assert_eq!([pause_ms(Some(90)), pause_ms(Some(1))], [90_000, 4_000]);
        assert_eq!([pause_ms(Some(1)), pause_ms(Some(1))], [8_000, 16_000]);
        assert_eq!([pause_ms(Some(1)), pause_ms(Some(2))], [16_000, 30_000]);
    }
}
