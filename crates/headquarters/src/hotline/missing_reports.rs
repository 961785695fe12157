//! Estimates when the last report of the night arrives, at the current pace.

use std::time::Duration;

/// With fewer reports than this, there is no estimate of the pace.
const MIN_REPORTS: u64 = 5;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct MissingReports {
    pub missing_count: u64,
    pub recent_reports: u64,
    pub recent_period: Duration,
    pub call_length: Duration,
}

impl MissingReports {
    /// How long it takes until the last report arrives, if `more_people` additional people take waiting calls. None if
    /// too few reports came recently to estimate it.
    pub fn time_to_last_report(&self, more_people: u32) -> Option<Duration> {
        if self.missing_count == 0 {
            return Some(Duration::ZERO);
        }
        let period_ms = self.recent_period.as_millis();
        let call_ms = self.call_length.as_millis();
        if self.recent_reports < MIN_REPORTS || period_ms == 0 || call_ms == 0 {
            return None;
        }
        // In the time `period_ms`, each additional person completes `within / call_length` calls.
        let extra_pace = period_ms.checked_mul(u128::from(more_people))?;
        let pace = u128::from(self.recent_reports)
            .checked_mul(call_ms)?
            .checked_add(extra_pace)?;
        let scaled_reports = u128::from(self.missing_count)
            .checked_mul(period_ms)?
            .checked_mul(call_ms)?;
        let millis = u64::try_from(scaled_reports.checked_div(pace)?).ok()?;
        Some(Duration::from_millis(millis))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// 561 reports are missing and 130 came in half an hour: 561 / 130 × 30 min. Six more people complete 6 × 30 / 8 =
    /// 22.5 calls in that time.
    const EVENING: MissingReports = MissingReports {
        missing_count: 561,
        recent_reports: 130,
        recent_period: Duration::from_mins(30),
        call_length: Duration::from_mins(8),
    };

    #[test]
    fn the_last_report_comes_at_the_pace_so_far_and_earlier_with_more_people() {
        let minutes = |people| EVENING.time_to_last_report(people).unwrap().as_secs() / 60;
        assert_eq!((minutes(0), minutes(6)), (129, 110));
    }

    #[test]
    fn a_pace_of_few_reports_is_not_known() {
        let quiet_evening = MissingReports {
            recent_reports: 4,
            ..EVENING
        };
        assert_eq!(quiet_evening.time_to_last_report(0), None);
        assert_eq!(quiet_evening.time_to_last_report(50), None);
        let all_reported = MissingReports {
            missing_count: 0,
            ..quiet_evening
        };
        assert_eq!(all_reported.time_to_last_report(0), Some(Duration::ZERO));
    }

    #[test]
    fn no_figure_is_too_large() {
        let vast = MissingReports {
            missing_count: u64::MAX,
            recent_reports: u64::MAX,
            recent_period: Duration::MAX,
            call_length: Duration::MAX,
        };
        assert_eq!(vast.time_to_last_report(u32::MAX), None);
    }
}
