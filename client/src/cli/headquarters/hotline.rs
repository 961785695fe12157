//! `tally hotline plan`: estimates how long chairs wait on the telephone.

use std::num::NonZeroU32;
use std::time::Duration;

use clap::{Args, Subcommand};
use headquarters::hotline::Plan;
use serde::Serialize;

use crate::cli::shared::{CliResult, Output};

/// Plan the telephones: waiting times, and the number of stations that are needed.
#[derive(Debug, Subcommand)]
pub(crate) enum HotlineCommand {
    Plan(PlanHotline),
}

/// Estimate how long callers wait, and when the last call is answered.
#[derive(Debug, Args)]
#[command(after_help = "\
The simulation answers calls in the order in which they come; most come in the middle of the
period. Give times in minutes, or in minutes and seconds: 8 or 7:30.

Example:
  tally hotline plan --calls 1765 --stations 50 --length 8")]
pub(crate) struct PlanHotline {
    /// The number of calls: one for each precinct, if reports come only by telephone.
    #[arg(long, value_name = "NUMBER", value_parser = clap::value_parser!(u32).range(1..=100_000))]
    calls: u32,
    /// The number of people who answer calls.
    #[arg(long, value_name = "NUMBER")]
    stations: NonZeroU32,
    /// The length of a call, including the time to read the figures back.
    #[arg(long, value_name = "MINUTES", value_parser = parse_minutes)]
    length: Duration,
    /// The period in which the calls come.
    #[arg(long, value_name = "MINUTES", default_value = "60", value_parser = parse_minutes)]
    within: Duration,
    /// The longest acceptable waiting time.
    #[arg(long, value_name = "MINUTES", default_value = "15", value_parser = parse_minutes)]
    patience: Duration,
}

#[derive(Serialize)]
struct ForecastJson {
    calls: u32,
    stations: NonZeroU32,
    cleared_after_seconds: u64,
    median_wait_seconds: u64,
    longest_wait_seconds: u64,
    patience_seconds: u64,
    /// `None` if no possible number of stations is enough.
    stations_for_patience: Option<u32>,
}

impl HotlineCommand {
    pub(crate) fn run(self, output: Output) -> CliResult {
        let HotlineCommand::Plan(flags) = self;
        let plan = Plan {
            call_count: flags.calls,
            period: flags.within,
            call_length: flags.length,
            stations: flags.stations,
        };
        let forecast = plan.forecast();
        let stations_needed = plan.stations_for(flags.patience).map(NonZeroU32::get);
        let result = ForecastJson {
            calls: flags.calls,
            stations: flags.stations,
            cleared_after_seconds: forecast.last_call_end.as_secs(),
            median_wait_seconds: forecast.median_wait.as_secs(),
            longest_wait_seconds: forecast.longest_wait.as_secs(),
            patience_seconds: flags.patience.as_secs(),
            stations_for_patience: stations_needed,
        };
        output.print_result("tally.hotline-plan/v1", &result, || {
            let stations_needed = stations_needed.map_or_else(
                || "no number of stations is enough".to_owned(),
                |stations_needed| format!("you need {stations_needed} stations"),
            );
            format!(
                "{} stations answer {} calls within {} of the first\n\
                 half of the callers wait up to {}, the last up to {}\n\
                 so that no caller waits longer than {}: {stations_needed}",
                flags.stations,
                flags.calls,
                duration_text(forecast.last_call_end),
                duration_text(forecast.median_wait),
                duration_text(forecast.longest_wait),
                duration_text(flags.patience),
            )
        })
    }
}

/// A time in hours and minutes, rounded up.
fn duration_text(duration: Duration) -> String {
    let minutes = duration.as_secs().div_ceil(60);
    match (minutes / 60, minutes % 60) {
        (0, minutes) => format!("{minutes} min"),
        (hours, minutes) => format!("{hours} h {minutes} min"),
    }
}

/// The longest accepted time in minutes: a week.
const MAX_MINUTES: u64 = 7 * 24 * 60;

fn parse_minutes(text: &str) -> Result<Duration, String> {
    let (minutes, seconds) = text.split_once(':').unwrap_or((text, "0"));
    let whole_minutes = minutes.parse::<u64>().ok().filter(|it| *it <= MAX_MINUTES);
    let extra_seconds = seconds.parse::<u64>().ok().filter(|seconds| *seconds < 60);
    whole_minutes
        .zip(extra_seconds)
        .map(|(minutes, seconds)| Duration::from_secs(minutes * 60 + seconds))
        .filter(|duration| !duration.is_zero())
        .ok_or_else(|| "a time is minutes, or minutes and seconds: 8 or 7:30".to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_are_read_as_people_write_them_and_said_as_they_say_them() {
        assert_eq!(parse_minutes("8"), Ok(Duration::from_mins(8)));
        assert_eq!(parse_minutes("7:30"), Ok(Duration::from_secs(450)));
        for wrong in [
            "",
            "0",
            "0:00",
            "7.5",
            "7:60",
            "-1",
            "8 min",
            "99999999999999999999",
        ] {
            assert!(parse_minutes(wrong).is_err(), "{wrong}");
        }
        assert_eq!(duration_text(Duration::from_secs(61)), "2 min");
        assert_eq!(duration_text(Duration::from_mins(282)), "4 h 42 min");
    }
}
