//! Measures how long this node's log takes to reach its disk. Other nodes learn it from the probes.

use std::collections::VecDeque;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use tokio::time::Instant;

/// How long a finished flush says something about the disk.
const LATELY: Duration = Duration::from_secs(10);

/// The flushes of the log. They end in the order in which they began.
#[derive(Debug, Default)]
pub(crate) struct FlushTimes(Mutex<Flushes>);

#[derive(Debug, Default)]
struct Flushes {
    /// When each unfinished flush began.
    pending: VecDeque<Instant>,
    /// How long the last two flushes took.
    finished: [Duration; 2],
    /// When the last flush ended.
    ended: Option<Instant>,
}

impl FlushTimes {
    pub(crate) fn begin(&self) {
        self.lock().pending.push_back(Instant::now());
    }

    /// Ends the oldest flush.
    pub(crate) fn end(&self) {
        let mut flushes = self.lock();
        let took = flushes.pending.pop_front().map(|began| began.elapsed());
        let [_, last] = flushes.finished;
        flushes.finished = [last, took.unwrap_or_default()];
        flushes.ended = Some(Instant::now());
    }

    /// How long the oldest unfinished flush has waited, or how long the quicker of the last two took,
    /// whichever is longer. A single slow flush that is over does not count.
    pub(crate) fn delay(&self) -> Duration {
        let flushes = self.lock();
        let waiting = flushes.pending.front().map(Instant::elapsed);
        let [earlier, last] = flushes.finished;
        let ended = flushes.ended.filter(|ended| ended.elapsed() < LATELY);
        let usual = ended.map(|_| earlier.min(last));
        waiting.max(usual).unwrap_or_default()
    }

    fn lock(&self) -> MutexGuard<'_, Flushes> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[cfg(test)]
mod tests {
    use tokio::time::sleep;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn delay_shows_a_stall_at_once_and_a_slow_disk_after_two_flushes() {
        let (flushes, slow) = (FlushTimes::default(), Duration::from_millis(700));
        for expected in [Duration::ZERO, slow] {
            flushes.begin();
            sleep(slow).await;
            assert_eq!(flushes.delay(), slow);
            flushes.end();
            assert_eq!(flushes.delay(), expected);
        }
        sleep(LATELY).await;
        assert_eq!(flushes.delay(), Duration::ZERO);
    }
}
