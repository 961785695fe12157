//! Measures how long this node's log takes to reach its disk. Other nodes learn it from the probes.

use std::collections::VecDeque;
use std::time::Duration;

use parking_lot::Mutex;
use tokio::time::Instant;

/// How long a finished flush says something about the disk.
const MAX_AGE: Duration = Duration::from_secs(10);

/// The flushes of the log. They end in the order in which they began.
#[derive(Debug, Default)]
pub(crate) struct FlushTimes(Mutex<Flushes>);

#[derive(Debug, Default)]
struct Flushes {
    /// When each unfinished flush began.
    pending: VecDeque<Instant>,
    /// How long the last two flushes took.
    durations: [Duration; 2],
    last_end: Option<Instant>,
}

impl FlushTimes {
    pub(crate) fn begin(&self) {
        self.0.lock().pending.push_back(Instant::now());
    }

    pub(crate) fn end(&self) {
        let mut flushes = self.0.lock();
        let duration = flushes.pending.pop_front().map(|start| start.elapsed());
        let [_, last] = flushes.durations;
        flushes.durations = [last, duration.unwrap_or_default()];
        flushes.last_end = Some(Instant::now());
    }

    /// How long the oldest unfinished flush has waited, or the [typical](Self::typical) time if that is
    /// longer.
    pub(crate) fn current_delay(&self) -> Duration {
        let longest_wait = self.0.lock().pending.front().map(Instant::elapsed);
        longest_wait.unwrap_or_default().max(self.typical())
    }

    /// How long the quicker of the last two flushes took, so that a single slow one does not count.
    pub(crate) fn typical(&self) -> Duration {
        let flushes = self.0.lock();
        let [earlier, last] = flushes.durations;
        let last_end = flushes.last_end.filter(|at| at.elapsed() < MAX_AGE);
        last_end.map_or(Duration::ZERO, |_| earlier.min(last))
    }
}

#[cfg(test)]
mod tests {
    use tokio::time::sleep;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn delay_shows_a_stall_at_once_and_a_slow_disk_after_two_flushes() {
        let flushes = FlushTimes::default();
        let slow = Duration::from_millis(700);
        for expected in [Duration::ZERO, slow] {
            flushes.begin();
            sleep(slow).await;
            assert_eq!(flushes.current_delay(), slow);
            flushes.end();
            assert_eq!(flushes.current_delay(), expected);
        }
        sleep(MAX_AGE).await;
        assert_eq!(flushes.current_delay(), Duration::ZERO);
    }
}
