//! The figures of the night, as a table and as JSON.

use std::fmt;
use std::time::Duration;

use anyhow::{Context, ensure};
use serde_json::{Value, json};

use super::chairs::Exchange;
use super::machines::{FLUSH, ROUND_TRIP};
use crate::measurement::quantiles;
use crate::{hundredths, milliseconds};

/// The waits that a receipt through a follower cannot avoid. The report travels to the leader, back as a log entry, and
/// its acknowledgement to the leader again. The leader's cosignature then travels to the follower. The log is flushed
/// before the acknowledgement, and the record of the cosignature before it is sent.
pub(super) const RECEIPT_FLOOR: LatencyFloor = LatencyFloor {
    round_trips: 2,
    flushes: 2,
};

/// The same for a put of etcd. Its followers may flush while the leader's commit is on its way.
pub(super) const PUT_FLOOR: LatencyFloor = LatencyFloor {
    round_trips: 2,
    flushes: 1,
};

/// Waits that come one after the other.
#[derive(Debug, Clone, Copy)]
pub(super) struct LatencyFloor {
    round_trips: u32,
    flushes: u32,
}

impl LatencyFloor {
    fn time(self) -> Duration {
        ROUND_TRIP * self.round_trips + FLUSH * self.flushes
    }
}

#[derive(Debug)]
pub(super) struct ClusterFigures {
    /// The median, the 99th percentile and the maximum.
    latencies: [Duration; 3],
    /// The median of the answers from the leader and from its followers, before the kill.
    medians_by_role: [Duration; 2],
    /// The longest time in which no report was answered. Unlike the slowest answer, it does not depend on how long a
    /// client waits for a request that was lost with the leader.
    longest_gap: Duration,
    /// Reports that were sent more than once.
    repeated: usize,
    /// Terms that began before the kill.
    needless_elections: u64,
}

/// What was known when the leader was killed.
#[derive(Debug, Clone, Copy)]
pub(super) struct Kill {
    /// From the start of the night.
    pub(super) at: Duration,
    /// The leader's index among the nodes.
    pub(super) leader: usize,
    pub(super) earlier_elections: u64,
}

impl ClusterFigures {
    /// Fails if the answers through followers were quicker than `floor`, because the delays were not in effect then.
    pub(super) fn new(
        exchanges: &[Exchange],
        kill: Kill,
        floor: LatencyFloor,
    ) -> anyhow::Result<Self> {
        let end = |exchange: &Exchange| exchange.due_at + exchange.latency;
        let medians_by_role = [true, false].map(|is_leader| {
            let earlier_exchanges = exchanges.iter().filter(|it| end(it) < kill.at);
            let earlier_exchanges =
                earlier_exchanges.filter(|it| (it.node == kill.leader) == is_leader);
            let [median] = quantiles(earlier_exchanges.map(|it| it.latency), [0.5]);
            median
        });
        let [_, follower] = medians_by_role;
        ensure!(
            follower >= floor.time(),
            "answers through followers took {}, which the delays do not allow",
            milliseconds(follower)
        );
        let mut ends: Vec<Duration> = exchanges.iter().map(end).collect();
        ends.sort_unstable();
        let gaps = ends.iter().zip(ends.iter().skip(1));
        let gaps = gaps.map(|(earlier, later)| later.saturating_sub(*earlier));
        Ok(Self {
            latencies: quantiles(exchanges.iter().map(|it| it.latency), [0.5, 0.99, 1.0]),
            medians_by_role,
            longest_gap: gaps.max().context("too few reports")?,
            repeated: exchanges.iter().filter(|it| it.attempts > 1).count(),
            needless_elections: kill.earlier_elections,
        })
    }

    fn to_json(&self) -> Value {
        let [p50, p99, slowest] = self.latencies.map(|time| time.as_micros());
        let [leader, follower] = self.medians_by_role.map(|time| time.as_micros());
        json!({
            "p50_us": p50,
            "p99_us": p99,
            "slowest_us": slowest,
            "p50_through_leader_us": leader,
            "p50_through_follower_us": follower,
            "longest_gap_us": self.longest_gap.as_micros(),
            "repeated": self.repeated,
            "needless_elections": self.needless_elections,
        })
    }

    fn row(&self, name: &str) -> Vec<String> {
        let times = self.latencies.into_iter().chain([self.longest_gap]);
        let mut row = vec![name.to_owned()];
        row.extend(times.map(milliseconds));
        row.push(self.needless_elections.to_string());
        row
    }
}

/// The night of Tally with one kind of fault, and that of etcd if it was asked for.
#[derive(Debug)]
pub(super) struct Nights {
    pub(super) precincts: usize,
    pub(super) tally: ClusterFigures,
    /// With its default timeouts, and with the shortest that its manual advises.
    pub(super) etcd: Option<[ClusterFigures; 2]>,
}

impl Nights {
    fn to_json(&self) -> [Value; 3] {
        let etcd = [0, 1].map(|at| self.etcd.as_ref()?.get(at).map(ClusterFigures::to_json));
        let [default, shortest] = etcd.map(Value::from);
        [self.tally.to_json(), default, shortest]
    }

    fn table(&self, title: &str) -> comfy_table::Table {
        let mut table = comfy_table::Table::new();
        table.load_style(comfy_table::presets::NOTHING);
        table.set_header([
            title,
            "median",
            "p99",
            "slowest",
            "longest gap",
            "needless elections",
        ]);
        table.add_row(self.tally.row("Tally"));
        if let Some([default, shortest]) = &self.etcd {
            table.add_row(default.row("etcd"));
            table.add_row(shortest.row("etcd, shortest timeouts"));
        }
        table
    }
}

/// The nights in which the leader is killed, and those in which its machine falls silent.
#[derive(Debug)]
pub struct RealNight {
    pub(super) length: Duration,
    pub(super) leader_killed: Nights,
    pub(super) leader_silent: Nights,
}

impl RealNight {
    fn median_to_floor(&self) -> f64 {
        let [median, ..] = self.leader_killed.tally.latencies;
        hundredths(median.div_duration_f64(RECEIPT_FLOOR.time()))
    }

    /// One line with every figure.
    pub fn to_json(&self) -> String {
        let [tally, etcd, shortest] = self.leader_killed.to_json();
        let [silent_tally, silent_etcd, silent_shortest] = self.leader_silent.to_json();
        json!({
            "precincts": self.leader_killed.precincts,
            "seconds": self.length.as_secs(),
            "round_trip_us": ROUND_TRIP.as_micros(),
            "flush_us": FLUSH.as_micros(),
            "floor": {
                "round_trips": RECEIPT_FLOOR.round_trips,
                "flushes": RECEIPT_FLOOR.flushes,
                "us": RECEIPT_FLOOR.time().as_micros(),
            },
            "median_to_floor": self.median_to_floor(),
            "tally": tally,
            "etcd": etcd,
            "etcd_shortest_timeouts": shortest,
            "silent_leader": {
                "tally": silent_tally,
                "etcd": silent_etcd,
                "etcd_shortest_timeouts": silent_shortest,
            },
        })
        .to_string()
    }
}

impl fmt::Display for RealNight {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let killed = self.leader_killed.table("killed leader");
        let silent = self.leader_silent.table("silent leader");
        write!(
            formatter,
            "{} precincts report within {} s, and the leader ends halfway\n{killed}\n{silent}\n\
             the floor of a receipt through a follower is {}: {} round trips of {} and {} flushes of {}\n\
             Tally's median is {} times the floor; every receipt is valid",
            self.leader_killed.precincts,
            self.length.as_secs(),
            milliseconds(RECEIPT_FLOOR.time()),
            RECEIPT_FLOOR.round_trips,
            milliseconds(ROUND_TRIP),
            RECEIPT_FLOOR.flushes,
            milliseconds(FLUSH),
            self.median_to_floor(),
        )
    }
}
