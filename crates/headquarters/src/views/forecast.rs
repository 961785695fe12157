//! Forecasts when the last precinct will report. It counts all missing reports, not only the items in the queues.

use std::time::Duration;

use ledger::{Fault, Tables};
use serde::{Deserialize, Serialize};

use crate::queries::{Headquarters, to_u64};
use crate::queue::Queue;
use crate::state::item::ItemContent;
use crate::state::person::Role;
use crate::state::rows::PEOPLE;

/// With fewer reports than this, there is no estimate of the pace.
const MIN_REPORTS: u64 = 5;

/// A shorter time without a report is chance, at any pace.
const MIN_PAUSE: Duration = Duration::from_mins(2);

/// How fast reports have come in, according to the log.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Pace {
    pub reported: u64,
    /// Precincts that meet.
    pub expected_reports: u64,
    /// How many precincts have reported recently, within the time [`Pace::recent_period`].
    pub recent_reports: u64,
    /// How long ago "recently" begins.
    pub recent_period: Duration,
    /// The time since the last precinct reported. None before the first report.
    pub since_last_report: Option<Duration>,
}

impl Pace {
    /// The seconds until the last report arrives, if `more_people` additional people take waiting calls. None if too
    /// few reports came recently to estimate it, or if reports have stopped.
    fn seconds_to_last_report(&self, call_length: Duration, more_people: u32) -> Option<u64> {
        let missing_count = self.expected_reports.saturating_sub(self.reported);
        if missing_count == 0 {
            return Some(0);
        }
        let period_ms = self.recent_period.as_millis();
        let call_ms = call_length.as_millis();
        if self.recent_reports < MIN_REPORTS || self.has_stopped() || period_ms == 0 || call_ms == 0
        {
            return None;
        }
        // In the recent period, each additional person completes `period_ms / call_ms` calls.
        let extra_pace = period_ms.checked_mul(u128::from(more_people))?;
        let pace = u128::from(self.recent_reports)
            .checked_mul(call_ms)?
            .checked_add(extra_pace)?;
        let scaled_reports = u128::from(missing_count)
            .checked_mul(period_ms)?
            .checked_mul(call_ms)?;
        let millis = u64::try_from(scaled_reports.checked_div(pace)?).ok()?;
        Some(millis / 1_000)
    }

    /// Whether the recent pace no longer holds: at that pace five reports would have come since the last one.
    fn has_stopped(&self) -> bool {
        let recent = u32::try_from(self.recent_reports).unwrap_or(u32::MAX);
        let pause = self.since_last_report.filter(|pause| *pause >= MIN_PAUSE);
        pause.is_some_and(|pause| {
            pause.saturating_mul(recent) > self.recent_period.saturating_mul(5)
        })
    }
}

/// The forecast of the last report.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Forecast {
    /// Precincts that have reported.
    pub reported: u64,
    /// Precincts that meet.
    pub expected: u64,
    /// In how many seconds the last precinct reports at the current pace. None if too few reported recently to estimate
    /// it, or if reports have stopped.
    pub last_in_seconds: Option<u64>,
    /// Idle operators who could take waiting calls.
    pub free_people: u32,
    /// The same forecast if these people take calls.
    pub last_with_them_seconds: Option<u64>,
    /// The seconds since the last precinct reported. Absent before the first report.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub quiet_seconds: Option<u64>,
}

impl<T: Tables> Headquarters<'_, T> {
    /// Computes the forecast from the pace and the people who are present.
    pub fn forecast(&self, pace: Pace) -> Result<Forecast, Fault> {
        let calls = self.rows.item_counts()?.ended_in(Queue::Calls);
        let free_people = self.usable_idle_operators()?;
        let seconds_with_extra = |people| pace.seconds_to_last_report(calls.average_time(), people);
        Ok(Forecast {
            reported: pace.reported,
            expected: pace.expected_reports,
            last_in_seconds: seconds_with_extra(0),
            free_people,
            last_with_them_seconds: (free_people > 0)
                .then(|| seconds_with_extra(free_people))
                .flatten(),
            quiet_seconds: pace.since_last_report.map(|pause| pause.as_secs()),
        })
    }

    /// The number of operators who work on nothing, or the number of waiting calls if that is lower.
    fn usable_idle_operators(&self) -> Result<u32, Fault> {
        let present = self.rows.present_people()?;
        let items = self.rows.open_items()?;
        let waiting_items = items.iter().filter(|item| {
            let is_call = matches!(item.content, ItemContent::Call { .. });
            is_call && !item.is_being_worked_on(&present) && item.not_before <= self.rows.now
        });
        let people = self.rows.all(PEOPLE)?;
        let idle_people = people.iter().filter(|person| {
            person.role == Role::Operator
                && present.contains(&person.number)
                && !items.iter().any(|item| item.is_worked_on_by(person.number))
        });
        let idle_people = to_u64(idle_people.count()).min(to_u64(waiting_items.count()));
        Ok(u32::try_from(idle_people).unwrap_or(u32::MAX))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const CALL_LENGTH: Duration = Duration::from_mins(8);

    /// 561 reports are missing and 130 came in half an hour: 561 / 130 × 30 min. Six more people complete 6 × 30 / 8 =
    /// 22.5 calls in that time.
    const EVENING: Pace = Pace {
        reported: 439,
        expected_reports: 1_000,
        recent_reports: 130,
        recent_period: Duration::from_mins(30),
        since_last_report: None,
    };

    #[test]
    fn the_last_report_comes_at_the_pace_so_far_and_earlier_with_more_people() {
        let minutes = |people| EVENING.seconds_to_last_report(CALL_LENGTH, people).unwrap() / 60;
        assert_eq!((minutes(0), minutes(6)), (129, 110));
    }

    #[test]
    fn a_pace_of_few_reports_is_not_known() {
        let quiet_evening = Pace {
            recent_reports: 4,
            ..EVENING
        };
        assert_eq!(quiet_evening.seconds_to_last_report(CALL_LENGTH, 0), None);
        assert_eq!(quiet_evening.seconds_to_last_report(CALL_LENGTH, 50), None);
        let all_reported = Pace {
            reported: 1_000,
            ..quiet_evening
        };
        assert_eq!(all_reported.seconds_to_last_report(CALL_LENGTH, 0), Some(0));
    }

    #[test]
    fn no_figure_is_too_large() {
        let vast = Pace {
            expected_reports: u64::MAX,
            recent_reports: u64::MAX,
            recent_period: Duration::MAX,
            ..EVENING
        };
        assert_eq!(vast.seconds_to_last_report(Duration::MAX, u32::MAX), None);
    }
}
