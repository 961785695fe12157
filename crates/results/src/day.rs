//! Days and times as the formats write them: `2020-02-03` and `2020-02-04T03:15:00Z`.
//!
//! This module reads no clock and has no time zones. A [`Moment`] is in whole seconds of UTC; a [`Day`] is
//! a day of the local calendar.

use caucus::LocalTime;
use jiff::civil::{Date, DateTime};
use jiff::fmt::strtime;
use jiff::{SignedDuration, Timestamp};

/// A day of the calendar, from year 1 to 9999.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, derive_more::Display)]
pub struct Day(Date);

/// Whole seconds since the beginning of 1970, at most to the end of year 9999.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, derive_more::Display)]
#[display("{}Z", self.date_time())]
pub struct Moment(u64);

const EPOCH: DateTime = DateTime::constant(1970, 1, 1, 0, 0, 0, 0);

/// The first second of year 10000, which no format here can write.
const END_SECONDS: u64 = 253_402_300_800;

const SECONDS_PER_DAY: u64 = 86_400;

const MAX_OFFSET_SECONDS: i32 = 14 * 3600;

impl Day {
    /// Reads `2020-02-03` and nothing else.
    pub fn parse(text: &str) -> Option<Self> {
        let date: Date = text.parse().ok()?;
        (date.year() >= 1 && date.to_string() == text).then_some(Self(date))
    }
}

impl Moment {
    /// The moment, if it is before year 10000.
    pub fn from_unix(seconds: u64) -> Option<Self> {
        (seconds < END_SECONDS).then_some(Self(seconds))
    }

    /// Reads `2020-02-04T03:15:00Z` and nothing else.
    pub fn parse(text: &str) -> Option<Self> {
        let time: DateTime = text.strip_suffix('Z')?.parse().ok()?;
        let seconds = time.duration_since(EPOCH).as_secs();
        let moment = Self::from_unix(seconds.try_into().ok()?)?;
        (moment.to_string() == text).then_some(moment)
    }

    /// Reads a time in any zone: `2020-02-03T21:15:00-06:00`, with `Z` or an offset of at most 14 hours.
    /// `24:00:00` is the end of a day.
    pub fn parse_zoned(text: &str) -> Option<Self> {
        let (local, offset) = if let Some(local) = text.strip_suffix('Z') {
            (local, 0)
        } else {
            let (local, offset) = text.split_at_checked(text.len().checked_sub(6)?)?;
            let offset = strtime::parse("%:z", offset).ok()?.offset()?.seconds();
            (local, offset)
        };
        let (local, extra_seconds) = match local.strip_suffix("24:00:00") {
            Some(day) => (format!("{day}00:00:00Z"), SECONDS_PER_DAY),
            None => (format!("{local}Z"), 0),
        };
        let Self(seconds) = Self::parse(&local)?;
        let moment = (seconds + extra_seconds).checked_add_signed(-i64::from(offset))?;
        (offset.abs() <= MAX_OFFSET_SECONDS).then(|| Self::from_unix(moment))?
    }

    /// The moment of a time in the rule file, if its day exists.
    pub fn of_local(time: &LocalTime) -> Option<Self> {
        let time: Timestamp = time.to_string().parse().ok()?;
        Self::from_unix(time.as_second().try_into().ok()?)
    }

    pub const fn unix_seconds(self) -> u64 {
        self.0
    }

    pub fn utc_day(self) -> Day {
        Day(self.date_time().date())
    }

    fn date_time(self) -> DateTime {
        EPOCH.saturating_add(SignedDuration::from_secs(self.0.cast_signed()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_moment_is_written_as_whole_seconds_of_utc() {
        for (seconds, text) in [
            (0, "1970-01-01T00:00:00Z"),
            (951_782_399, "2000-02-28T23:59:59Z"),
            (951_782_400, "2000-02-29T00:00:00Z"),
            (1_580_786_100, "2020-02-04T03:15:00Z"),
            (4_107_542_400, "2100-03-01T00:00:00Z"),
            (END_SECONDS - 1, "9999-12-31T23:59:59Z"),
        ] {
            let moment = Moment::from_unix(seconds).unwrap();
            assert_eq!(moment.to_string(), text);
            assert_eq!(Moment::parse(text), Some(moment));
        }
        assert_eq!(Moment::from_unix(END_SECONDS), None);
    }

    #[test]
    fn parse_refuses_invalid_timestamps() {
        for bad in [
            "2020-02-04T03:15:00.5Z",
            "2020-02-04T03:15:00",
            "2020-02-04T24:00:00Z",
            "2020-02-04T03:15:60Z",
            "2020-02-04 03:15:00Z",
            "2020-2-4T03:15:00Z",
            "1969-12-31T23:59:59Z",
        ] {
            assert_eq!(Moment::parse(bad), None, "{bad}");
        }
    }

    #[test]
    fn a_moment_by_another_clock_is_the_same_moment() {
        let moment = Moment::from_unix(1_580_786_100);
        for text in [
            "2020-02-04T03:15:00Z",
            "2020-02-03T21:15:00-06:00",
            "2020-02-04T17:15:00+14:00",
            "2020-02-04T08:45:00+05:30",
        ] {
            assert_eq!(Moment::parse_zoned(text), moment, "{text}");
        }
        let midnight = Moment::parse("2020-02-04T00:00:00Z");
        assert_eq!(Moment::parse_zoned("2020-02-03T24:00:00Z"), midnight);
        for bad in [
            "2020-02-03T21:15:00",
            "2020-02-03T21:15:00-6:00",
            "2020-02-03T21:15:00+14:01",
            "2020-02-03T21:15:00+05:60",
            "2020-02-03T21:15:00.5-06:00",
            "2020-02-03T24:00:01Z",
            "1970-01-01T00:00:00+01:00",
            "-06:00",
            "\u{2212}06:00",
        ] {
            assert_eq!(Moment::parse_zoned(bad), None, "{bad}");
        }
    }

    #[test]
    fn a_day_is_one_of_the_calendar() {
        assert_eq!(Day::parse("2020-02-29").unwrap().to_string(), "2020-02-29");
        for bad in [
            "2019-02-29",
            "2020-13-01",
            "2020-04-31",
            "03/02/2030",
            "2020-02-3",
            "+020-02-03",
        ] {
            assert_eq!(Day::parse(bad), None, "{bad}");
        }
    }
}
