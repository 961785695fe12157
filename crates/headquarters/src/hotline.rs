//! Forecasts before the night how a number of stations copes with the expected calls, and the people that a night needs.

use std::num::NonZeroU32;
use std::time::Duration;

const MAX_STATIONS: u32 = 10_000;

/// The expected calls, and the stations that answer them.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Plan {
    pub call_count: u32,
    /// The period in which they come. Most come in its middle.
    pub period: Duration,
    pub call_length: Duration,
    /// How many calls can be answered at the same time.
    pub stations: NonZeroU32,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Forecast {
    pub last_call_end: Duration,
    pub median_wait: Duration,
    pub longest_wait: Duration,
}

impl Plan {
    /// Simulates the plan. Calls are answered in the order in which they come.
    pub fn forecast(&self) -> Forecast {
        let stations = usize::try_from(self.stations.get()).unwrap_or(usize::MAX);
        let mut end_times: Vec<Duration> = Vec::new();
        let mut waits = Vec::new();
        for arrival in self.arrivals() {
            // All calls are equally long, so the stations become free in the order in which they were taken.
            let earlier_call = end_times.len().checked_sub(stations);
            let free_at = earlier_call.and_then(|index| end_times.get(index));
            let start = free_at.map_or(arrival, |time| arrival.max(*time));
            waits.push(start.saturating_sub(arrival));
            end_times.push(start.saturating_add(self.call_length));
        }
        waits.sort_unstable();
        Forecast {
            last_call_end: end_times.last().copied().unwrap_or_default(),
            median_wait: waits.get(waits.len() / 2).copied().unwrap_or_default(),
            longest_wait: waits.last().copied().unwrap_or_default(),
        }
    }

    /// The fewest stations at which no caller waits longer than `max_wait`. None if even 10,000 are too few.
    pub fn stations_for(&self, max_wait: Duration) -> Option<NonZeroU32> {
        let try_stations = |stations: u32| {
            let stations = NonZeroU32::new(stations)?;
            let plan = Self { stations, ..*self };
            (plan.forecast().longest_wait <= max_wait).then_some(stations)
        };
        let mut too_few = 0_u32;
        let mut enough_stations = MAX_STATIONS;
        try_stations(enough_stations)?;
        while enough_stations.saturating_sub(too_few) > 1 {
            let middle = too_few.midpoint(enough_stations);
            match try_stations(middle) {
                Some(_) => enough_stations = middle,
                None => too_few = middle,
            }
        }
        NonZeroU32::new(enough_stations)
    }

    /// When the calls come, in ascending order. Their rate rises until the middle of the period and falls after it.
    fn arrivals(&self) -> Vec<Duration> {
        let period_ms = self.period.as_millis();
        let call_count = u128::from(self.call_count).max(1);
        let offset_from_edge = |number: u128| {
            // Half of them come before the middle, and their number grows with the square of the time.
            let square = period_ms.saturating_mul(period_ms).saturating_mul(number)
                / call_count.saturating_mul(2);
            Duration::from_millis(u64::try_from(square.isqrt()).unwrap_or(u64::MAX))
        };
        let calls = (0..self.call_count).map(u128::from).map(|number| {
            if number.saturating_mul(2) < call_count {
                offset_from_edge(number)
            } else {
                self.period
                    .saturating_sub(offset_from_edge(call_count.saturating_sub(number)))
            }
        });
        calls.collect()
    }
}

/// One in this many chairs calls; the others report from their phones.
const CHAIRS_PER_CALL: u32 = 5;
/// The length of a call, in which the figures are read back.
const CALL_LENGTH: Duration = Duration::from_mins(8);
/// All calls come within this time.
const CALL_PERIOD: Duration = Duration::from_hours(1);
const MAX_WAIT: Duration = Duration::from_mins(15);
/// One reviewer for this many precincts, to settle contradictory reports.
const PRECINCTS_PER_REVIEWER: u32 = 100;
/// Two people sign what the results page shows.
const PUBLISHERS: u32 = 2;
const OPERATORS_PER_SUPERVISOR: u32 = 15;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Staffing {
    /// They admit people and distribute the work.
    pub supervisors: u32,
    /// They answer calls and type sheets.
    pub operators: u32,
    /// They decide about reports under review.
    pub reviewers: u32,
    /// They decide what the results page shows.
    pub publishers: u32,
}

impl Staffing {
    /// The people for this many precincts. The number of operators comes from a simulation of the calls.
    pub fn for_precincts(precincts: usize) -> Self {
        let precincts = u32::try_from(precincts).unwrap_or(u32::MAX);
        let plan = Plan {
            call_count: precincts.div_ceil(CHAIRS_PER_CALL),
            period: CALL_PERIOD,
            call_length: CALL_LENGTH,
            stations: NonZeroU32::MIN,
        };
        // Two operators read a photographed sheet, and two reviewers sign once figures are published.
        let operators = plan
            .stations_for(MAX_WAIT)
            .map_or(2, |stations| stations.get().max(2));
        Self {
            supervisors: operators.div_ceil(OPERATORS_PER_SUPERVISOR),
            operators,
            reviewers: precincts.div_ceil(PRECINCTS_PER_REVIEWER).max(2),
            publishers: PUBLISHERS,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn plan(stations: u32) -> Plan {
        Plan {
            call_count: 1_765,
            period: Duration::from_hours(1),
            call_length: Duration::from_mins(8),
            stations: NonZeroU32::new(stations).unwrap(),
        }
    }

    /// 1,765 calls of eight minutes are 235 hours of talk, shared by all stations. The night takes a little longer,
    /// because some stations are idle before the first call and after the rush.
    #[test]
    fn the_queue_clears_as_fast_as_people_can_talk() {
        for stations in [24, 50, 90] {
            let plan = plan(stations);
            let talk_time = plan.call_length * plan.call_count / stations;
            let cleared = plan.forecast().last_call_end;
            assert!(
                talk_time <= cleared && cleared < talk_time + talk_time / 10,
                "{stations} stations: {talk_time:?}, {cleared:?}"
            );
        }
    }

    /// Four calls come after 0, 21:12.792, 30 and 38:47.208 minutes. With two stations, only the last two wait.
    #[test]
    fn forecast_lets_a_call_wait_for_the_first_free_station() {
        let plan = Plan {
            call_count: 4,
            call_length: Duration::from_mins(40),
            ..plan(2)
        };
        let expected = Forecast {
            last_call_end: Duration::from_millis(6_072_792),
            median_wait: Duration::from_mins(10),
            longest_wait: Duration::from_millis(1_345_584),
        };
        assert_eq!(plan.forecast(), expected);
    }

    #[test]
    fn it_says_how_many_stations_a_short_wait_takes() {
        let max_wait = Duration::from_mins(15);
        let enough_stations = plan(1).stations_for(max_wait).unwrap().get();
        assert!(plan(enough_stations).forecast().longest_wait <= max_wait);
        assert!(plan(enough_stations - 1).forecast().longest_wait > max_wait);
    }

    #[test]
    fn calls_come_within_their_time_and_most_in_its_middle() {
        let plan = plan(50);
        let arrivals = plan.arrivals();
        assert!(arrivals.is_sorted());
        assert!(arrivals.iter().all(|at| *at <= plan.period));
        let middle = Duration::from_mins(15)..Duration::from_mins(45);
        let middle_calls = arrivals.iter().filter(|at| middle.contains(*at));
        // Three quarters of the area under the triangle.
        assert!(middle_calls.count().abs_diff(1_324) < 5);
        let no_calls = Plan {
            call_count: 0,
            ..plan
        };
        assert_eq!(no_calls.forecast().last_call_end, Duration::ZERO);
    }
}
