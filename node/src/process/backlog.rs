//! Measures since when work has waited without progress: log entries for the disk, recorded reports for their
//! receipts, or published leaves for an outside witness. The amount of waiting work says little, because in a busy hour
//! some always waits. No progress at all means that something is wrong.

use std::time::Duration;

/// Work to do and work done, as counts that only grow.
#[derive(Debug, Default, Clone, Copy)]
pub(crate) struct Backlog {
    done: u64,
    since: Option<Duration>,
}

impl Backlog {
    /// Compares both counts. Returns since when `total` has been ahead of `done` without any progress; `None` if
    /// nothing waits. `now` is the time since any fixed instant.
    pub(crate) fn update(&mut self, total: u64, done: u64, now: Duration) -> Option<Duration> {
        let has_progress = done != self.done;
        self.done = done;
        self.since = if total <= done {
            None
        } else if has_progress {
            Some(now)
        } else {
            self.since.or(Some(now))
        };
        self.since
    }

    /// The result of the last update.
    pub(crate) const fn stalled_since(&self) -> Option<Duration> {
        self.since
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_backlog_without_progress_grows_old() {
        let at = Duration::from_secs;
        let mut backlog = Backlog::default();
        for (total, done, now, since) in [
            (0, 0, 1, None),
            // This process has never done any work, but the wait begins all the same.
            (7, 0, 2, Some(2)),
            (9, 0, 60, Some(2)),
            // In a busy hour some work always waits, and some is always done.
            (90, 50, 61, Some(61)),
            (190, 150, 90, Some(90)),
            (190, 150, 95, Some(90)),
            (190, 190, 96, None),
            (191, 190, 500, Some(500)),
        ] {
            assert_eq!(backlog.update(total, done, at(now)), since.map(at), "{now}");
        }
        assert_eq!(backlog.stalled_since(), Some(at(500)));
    }
}
