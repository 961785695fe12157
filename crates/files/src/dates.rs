//! Moments as people read them.

use jiff::Timestamp;
use jiff::tz::TimeZone;
use tlog::UnixSeconds;

/// Converts a moment for the calendar. A moment after the calendar's last year becomes its last moment.
pub fn timestamp(time: UnixSeconds) -> Timestamp {
    let seconds = i64::try_from(time.get()).unwrap_or(i64::MAX);
    Timestamp::from_second(seconds).unwrap_or(Timestamp::MAX)
}

/// A moment for proofreading: `Monday, January 31, 2028, 7:00 PM (America/Chicago)`.
pub fn in_words(moment: UnixSeconds, zone: &TimeZone) -> String {
    let local_time = timestamp(moment).to_zoned_datetime(zone.clone());
    local_time
        .strftime("%A, %B %-d, %Y, %-I:%M %p (%:Q)")
        .to_string()
}

/// A zone's name as `--time-zone` takes it.
pub fn zone_name(zone: &TimeZone) -> &str {
    zone.iana_name().unwrap_or("UTC")
}
