//! The cluster's time: the time of day on which the nodes' clocks agree.
//!
//! The log keeps the latest time of all its commands, and headquarters works by that time. One command from a fast
//! clock would therefore stop sessions, PIN locks and queue ages until the real time catches up. So commands get the
//! cluster's time, which one wrong clock cannot move forward.
//!
//! ```text
//! clocks heard, with this node's   the cluster's time
//! one                              the earlier of it and the last agreement; without one, unknown
//! two, four                        the median of them and the last agreement; without one, the earlier median
//! three, five                      their median
//! ```
//! Other nodes' times advance by this node's monotonic clock, so a jump of this node's time of day does not move them.

use std::collections::BTreeMap;
use std::time::Duration;

use ledger::UnixMillis;
use tlog::UnixSeconds;
use tlog::witness::gate::MAX_CLOCK_AHEAD_SECONDS;
use tlog::witness::gossip::MAX_ANSWER_AGE;

use crate::Core;

/// A clock that is this close to the median counts as right. Nodes send whole seconds, and a message takes some time.
const PRECISION: Duration = Duration::from_secs(2);

impl Core {
    /// The time for a new command. If the cluster's time is unknown, it is 0, which leaves the log's time as it is.
    pub(crate) fn command_time(&self) -> UnixMillis {
        self.cluster_time().map_or_default(to_millis)
    }

    /// The time for reads that are compared with times in the log. If the cluster's time is unknown, it is this
    /// node's.
    pub(crate) fn now(&self) -> UnixMillis {
        self.cluster_time()
            .map_or_else(|| self.clock.millis(), to_millis)
    }

    pub(crate) fn now_seconds(&self) -> u64 {
        self.now().get() / 1_000
    }

    /// The cluster's time since the Unix epoch; `None` while no other node has confirmed or outvoted this node's clock.
    pub(crate) fn cluster_time(&self) -> Option<Duration> {
        let own_time = self.clock.since_epoch();
        let uptime = self.uptime();
        let cluster_time = self.observations().clocks.cluster_time(own_time, uptime);
        cluster_time.or_else(|| {
            let node_count = self.replica.read_status(|it| it.members.nodes.len());
            (node_count == 1).then_some(own_time)
        })
    }
}

fn to_millis(time: Duration) -> UnixMillis {
    UnixMillis::new(u64::try_from(time.as_millis()).unwrap_or(u64::MAX))
}

/// The other nodes' clocks. `uptime` is always the time since the start of this process.
#[derive(Debug, Default)]
pub(crate) struct PeerClocks {
    samples: BTreeMap<u64, ClockSample>,
    /// The last time on which a peer and this node agreed. It decides between two clocks that differ later.
    last_agreed: Option<ClockSample>,
}

/// A time of day, and when this node learned it.
#[derive(Debug, Clone, Copy)]
struct ClockSample {
    time: Duration,
    uptime: Duration,
}

impl ClockSample {
    fn time_at(self, uptime: Duration) -> Duration {
        self.time.saturating_add(self.age(uptime))
    }

    fn age(self, uptime: Duration) -> Duration {
        uptime.saturating_sub(self.uptime)
    }
}

impl PeerClocks {
    /// Records the time that a peer has sent while this node's clock showed `own_time`.
    pub(crate) fn record(
        &mut self,
        peer: u64,
        peer_time: UnixSeconds,
        own_time: Duration,
        uptime: Duration,
    ) {
        let time = Duration::from_secs(peer_time.get());
        self.samples.insert(peer, ClockSample { time, uptime });
        if time.abs_diff(own_time).as_secs() <= MAX_CLOCK_AHEAD_SECONDS {
            let time = time.min(own_time);
            self.last_agreed = Some(ClockSample { time, uptime });
        }
    }

    pub(crate) fn last_contact_age(&self, peer: u64, uptime: Duration) -> Option<Duration> {
        self.samples.get(&peer).map(|sample| sample.age(uptime))
    }

    /// The current times of the peers that were heard lately.
    pub(crate) fn current_times(&self, uptime: Duration) -> impl Iterator<Item = Duration> {
        let samples = self.samples.values();
        let fresh_samples = samples.filter(move |sample| sample.age(uptime) <= MAX_ANSWER_AGE);
        fresh_samples.map(move |sample| sample.time_at(uptime))
    }

    /// The cluster's time, by the table at the head of this file.
    fn cluster_time(&self, own_time: Duration, uptime: Duration) -> Option<Duration> {
        let mut times: Vec<Duration> = self.current_times(uptime).chain([own_time]).collect();
        if times.len() == 1 || times.len().is_multiple_of(2) {
            times.extend(self.last_agreed.map(|sample| sample.time_at(uptime)));
        }
        if times.len() == 1 {
            return None;
        }
        times.sort_unstable();
        let median = *times.get(times.len().saturating_sub(1) >> 1)?;
        let is_accurate = own_time.abs_diff(median) <= PRECISION;
        Some(if is_accurate { own_time } else { median })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const START: u64 = 1_000_000;
    const DAY: i64 = 86_400;

    /// A clock that is `error` seconds ahead, in this second of the process.
    fn clock(second: u64, error: i64) -> Duration {
        Duration::from_secs((START + second).saturating_add_signed(error))
    }

    /// Each message is the second in which it arrives, the peer, the peer's error and this node's error. `expected` is
    /// the error of the cluster's time in second 100, when this node's error is `own_error`.
    #[track_caller]
    fn check(messages: &[(u64, u64, i64, i64)], own_error: i64, expected: Option<i64>) {
        let mut clocks = PeerClocks::default();
        for &(second, peer, error, own_error) in messages {
            let peer_time = UnixSeconds::new(clock(second, error).as_secs());
            clocks.record(
                peer,
                peer_time,
                clock(second, own_error),
                Duration::from_secs(second),
            );
        }
        assert_eq!(
            clocks.cluster_time(clock(100, own_error), Duration::from_secs(100)),
            expected.map(|error| clock(100, error))
        );
    }

    #[test]
    fn cluster_time_ignores_one_wrong_clock_of_three() {
        for error in [DAY, 30, -30, -DAY] {
            check(&[(99, 2, error, 0), (99, 3, 0, 0)], 0, Some(0));
            check(&[(99, 2, 0, error), (99, 3, 0, error)], error, Some(0));
        }
    }

    #[test]
    fn cluster_time_ignores_two_wrong_clocks_of_five() {
        for error in [DAY, -DAY] {
            let right = [2, 3, 4].map(|peer| (99, peer, 0, error));
            let messages = [&right[..], &[(99, 5, error, error)]].concat();
            check(&messages, error, Some(0));
        }
    }

    #[test]
    fn cluster_time_ignores_a_jump_since_the_last_message() {
        for error in [DAY, -DAY] {
            check(&[(97, 2, 0, 0), (97, 3, 0, 0)], error, Some(0));
            check(&[(97, 2, 0, error), (97, 3, 0, error)], 0, Some(0));
        }
    }

    #[test]
    fn cluster_time_is_unknown_without_a_second_clock() {
        check(&[], DAY, None);
        check(&[(10, 2, 0, DAY)], DAY, None);
    }

    #[test]
    fn cluster_time_takes_the_earlier_of_two_clocks_that_never_agreed() {
        check(&[(99, 2, DAY, 0)], 0, Some(0));
        check(&[(99, 2, 0, DAY)], DAY, Some(0));
        check(&[(99, 2, -DAY, 0)], 0, Some(-DAY));
    }

    #[test]
    fn cluster_time_decides_between_two_clocks_by_the_last_agreement() {
        for error in [DAY, -DAY] {
            check(&[(10, 3, 0, 0), (99, 2, error, 0)], 0, Some(0));
            check(&[(10, 3, 0, 0), (99, 2, 0, error)], error, Some(0));
        }
        check(&[(99, 2, 50, 0)], 0, Some(0));
        check(&[(10, 3, 0, 0)], DAY, Some(0));
    }

    #[test]
    fn cluster_time_follows_clocks_that_were_all_corrected() {
        for error in [DAY, -DAY] {
            check(&[(10, 3, error, error), (99, 2, 0, 0)], 0, Some(0));
        }
    }

    #[test]
    fn cluster_time_keeps_the_milliseconds_of_a_right_clock() {
        let mut clocks = PeerClocks::default();
        let own_time = Duration::from_millis(9_750);
        for peer in [2, 3] {
            clocks.record(peer, UnixSeconds::new(9), own_time, Duration::ZERO);
        }
        assert_eq!(
            clocks.cluster_time(own_time, Duration::ZERO),
            Some(own_time)
        );
    }
}
