//! The local date of the caucuses. Published files are dated with it, because an evening in Iowa is the next day in
//! UTC.

use clap::Args;
use files::dates::{timestamp, zone_name};
use jiff::tz::{TimeZone, TimeZoneDatabase};
use tlog::UnixSeconds;

/// The time zone that dates the results.
#[derive(Debug, Args)]
pub(crate) struct ZoneFlag {
    /// The time zone of the caucuses, such as America/Chicago. The nodes date published files in it, and pages show
    /// times in it [default: files in UTC, pages in each reader's zone].
    #[arg(long, value_name = "ZONE", value_parser = parse_zone)]
    time_zone: Option<TimeZone>,
}

impl ZoneFlag {
    /// The zone of a time that is written without one: that of the caucuses, or else this machine's.
    pub(crate) fn local_zone(&self) -> TimeZone {
        self.time_zone.clone().unwrap_or_else(TimeZone::system)
    }

    /// The date on which the night opens and the time zone, if one was given.
    pub(crate) fn day_and_zone(&self, opens: UnixSeconds) -> Option<(String, String)> {
        let zone = self.time_zone.as_ref()?;
        let day = timestamp(opens).to_zoned_datetime(zone.clone()).date();
        Some((day.to_string(), zone_name(zone).to_owned()))
    }
}

/// A zone of the program's own database, so that times in it are the same on every machine.
pub(crate) fn parse_zone(name: &str) -> Result<TimeZone, String> {
    let zone = TimeZoneDatabase::bundled().get(name).ok();
    zone.filter(|it| it.iana_name().is_some())
        .ok_or_else(|| "a time zone is named as in America/Chicago".to_owned())
}
