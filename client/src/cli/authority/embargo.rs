//! The time for the first results, which is also the planned end of an embargo.

use caucus::{ElectionRules, LocalTime};
use clap::Args;
use cluster_client::clock::{Clock as _, SystemClock};
use files::dates::timestamp;
use jiff::tz::TimeZone;
use results::Moment;
use tlog::UnixSeconds;

use crate::cli::shared::time::{self, WrittenTime};
use crate::cli::shared::{CliError, CliResult, Output, warn};

const EMBARGO_TERMS: &str = "the public reads only what two publishers have published";
const DAY_SECONDS: u64 = 24 * 60 * 60;

// A doc comment here would replace the command's own in `--help`.
#[derive(Debug, Clone, Default, PartialEq, Eq, Args)]
pub(crate) struct FirstResultsFlag {
    /// When the results page expects its first results, such as `2028-01-31 8:30 PM`.
    #[arg(long, value_name = "TIME", value_parser = check_time_syntax)]
    first_results: Option<String>,
}

impl FirstResultsFlag {
    pub(crate) fn apply(
        &self,
        rules: ElectionRules,
        opening: &OpeningTime,
    ) -> CliResult<ElectionRules> {
        let Some(text) = &self.first_results else {
            return Ok(rules);
        };
        let time = opening.parse_time(text);
        let time = time.map_err(|why| CliError::usage("cannot read --first-results").why(why))?;
        Ok(rules.with_first_results(time))
    }
}

/// When and where an election opens. It completes a time that lacks its zone or its day.
#[derive(Debug, Clone)]
pub(crate) struct OpeningTime {
    /// `None` if it is decided later.
    time: Option<UnixSeconds>,
    zone: TimeZone,
}

impl OpeningTime {
    pub(crate) const fn new(time: Option<UnixSeconds>, zone: TimeZone) -> Self {
        Self { time, zone }
    }

    pub(crate) fn say_planned_release(&self, output: Output, rules: &ElectionRules) {
        if let Some(release) = rules.planned_release().and_then(Moment::of_local) {
            let release = release.unix_seconds();
            let time = time::in_words(UnixSeconds::new(release), &self.zone);
            output.say(&format!("the first results are planned for {time}"));
            let delay = self.time.map_or(0, |it| release.saturating_sub(it.get()));
            if delay > DAY_SECONDS {
                warn(
                    "the release is planned more than a day after the opening; --first-results changes that until the election is signed",
                );
            }
        }
    }

    fn parse_time(&self, text: &str) -> Result<LocalTime, String> {
        if let Some(time) = LocalTime::parse(text) {
            return Ok(time);
        }
        if text.trim().parse::<u64>().is_ok() {
            return Err(format!(
                "`{text}` is no time; write one such as 9:00 PM or 21:00"
            ));
        }
        let day = |time| timestamp(time).to_zoned_datetime(self.zone.clone()).date();
        let parsed = match self.time {
            Some(time) => WrittenTime::parse_on(day(time), text)?,
            None => text.parse()?,
        };
        let zone = parsed.zone_or(&self.zone);
        let moment = parsed.resolve(&zone).map_err(|failure| failure.what)?;
        time::to_local_time(moment, &zone).ok_or_else(|| "this time cannot be used".to_owned())
    }
}

/// Refuses a mistyped time before the command asks any question.
fn check_time_syntax(text: &str) -> Result<String, String> {
    let opening = OpeningTime::new(Some(SystemClock::start().unix()), TimeZone::UTC);
    opening.parse_time(text).map(|_| text.to_owned())
}

/// The embargo of these rules for proofreading, if they have one.
pub(super) fn in_words(rules: &ElectionRules) -> Option<String> {
    let time = rules.planned_release().map(time::local_in_words);
    let plan = time.map_or_else(String::new, |time| format!("; planned for {time}"));
    let terms = format!("{EMBARGO_TERMS}{plan}");
    rules.has_embargo().then_some(terms)
}

pub(crate) fn check_ends_after_opening(rules: &ElectionRules, opens: UnixSeconds) -> CliResult<()> {
    if let Some(time) = rules.planned_release()
        && Moment::of_local(time).is_none_or(|release| release.unix_seconds() < opens.get())
    {
        let what = "the embargo is planned to end before the election opens";
        let why = format!(
            "the rules have `first-results {time}`, which cannot change once they are signed"
        );
        let advice = "give a later time, such as --first-results '2028-01-31 9:00 PM'";
        return Err(CliError::usage(what).why(why).advise(advice));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn read_takes_a_missing_day_and_zone_from_the_opening() {
        // January 31 at 7 PM in Chicago, which is February 1 in UTC.
        let opens = UnixSeconds::new(1_832_979_600);
        let opening = OpeningTime::new(Some(opens), TimeZone::get("America/Chicago").unwrap());
        let parse_time = |text| opening.parse_time(text).map(|time| time.to_string());
        for text in ["9 PM", "21:00", "Jan 31 2028 9pm", "2028-01-31T21:00-06:00"] {
            assert_eq!(
                parse_time(text).as_deref(),
                Ok("2028-01-31T21:00-06:00"),
                "{text}"
            );
        }
        assert_eq!(
            parse_time("10pm America/New_York").unwrap(),
            "2028-01-31T22:00-05:00"
        );
        for text in ["9", "2100", "9:00", "tonight", ""] {
            parse_time(text).expect_err(text);
        }
        assert!(parse_time("9:00").unwrap_err().contains("AM or PM"));
        OpeningTime::new(None, TimeZone::UTC)
            .parse_time("9 PM")
            .unwrap_err();
    }
}
