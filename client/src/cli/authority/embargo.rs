//! The options and questions with which a new election gets an embargo.

use caucus::{LocalTime, Rules};
use clap::Args;
use client_core::clock::{Clock as _, SystemClock, timestamp};
use dialoguer::Input;
use export::Moment;
use jiff::tz::TimeZone;
use lists::import::Night;
use note::UnixSeconds;

use crate::cli::shared::time::{self, WrittenTime};
use crate::cli::shared::{Failure, Outcome, Output, warn};

const EMBARGO_TERMS: &str = "until two publishers release everything; planned for";
const DAY_SECONDS: u64 = 24 * 60 * 60;
const TIME_ADVICE: &str = "give the planned release, such as --first-results '2028-01-31 9:00 PM'";

// A doc comment here would replace the command's own in `--help`.
#[derive(Debug, Clone, Default, PartialEq, Eq, Args)]
pub(crate) struct EmbargoOptions {
    /// When the results page expects its first results, such as `2028-01-31 8:30 PM`.
    #[arg(long, value_name = "TIME", value_parser = check_time_syntax)]
    first_results: Option<String>,
    /// Give the public no figure until two publishers release everything. It cannot be added later.
    #[arg(long)]
    embargo: bool,
    /// Let anybody read reports at once, also before they are published.
    #[arg(long, conflicts_with = "embargo")]
    pub(super) no_embargo: bool,
    /// The time of an embargo for which none is given.
    #[arg(skip)]
    pub(crate) default_time: Option<LocalTime>,
}

/// Whether a command asks about an embargo, and which answer it suggests.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum EmbargoOffer {
    None,
    Optional,
    Recommended,
}

impl EmbargoOffer {
    /// Observers may be forbidden to show figures before an election commission does.
    pub(crate) fn for_night(night: Night) -> Self {
        if night == Night::Observers {
            Self::Recommended
        } else {
            Self::None
        }
    }
}

impl EmbargoOptions {
    /// As [`EmbargoOffer::for_night`]. A time for the first results is easily mistaken for an embargo, so it brings the offer too.
    pub(crate) fn offer_for(&self, night: Night) -> EmbargoOffer {
        let first_results = self.first_results.as_ref();
        let minimum = first_results.map_or(EmbargoOffer::None, |_| EmbargoOffer::Optional);
        EmbargoOffer::for_night(night).max(minimum)
    }

    /// These options with the answer to the question, unless they give one.
    pub(super) fn with_answer(
        &self,
        offer: EmbargoOffer,
        output: Output,
        skip_questions: bool,
    ) -> Outcome<Self> {
        let mut options = self.clone();
        if offer != EmbargoOffer::None && !self.embargo && !self.no_embargo {
            output.say("without an embargo (--embargo), anybody can read each report at once, also while other rooms vote and before results are published");
            let question = "Keep all figures from the public until two publishers release them?";
            options.embargo = !skip_questions
                && output.can_ask()
                && output.ask_with_default(question, offer == EmbargoOffer::Recommended)?;
        }
        Ok(options)
    }

    /// The rules with these options. `dialogue` may ask for a missing time.
    pub(crate) fn apply(
        &self,
        mut rules: Rules,
        opening: &OpeningTime,
        dialogue: Option<Output>,
    ) -> Outcome<Rules> {
        let flag_text = self.first_results.as_deref();
        let flag_time = flag_text
            .map(|text| opening.parse_time(text))
            .transpose()
            .map_err(|why| Failure::usage("cannot read --first-results").why(why))?;
        let mut time = flag_time.or_else(|| rules.first_results().cloned());
        if self.embargo && time.is_none() {
            time = match (
                &self.default_time,
                dialogue.filter(|output| output.can_ask()),
            ) {
                (None, Some(_)) => Some(opening.ask_release()?),
                (default_time, _) => default_time.clone(),
            };
        }
        if let Some(time) = time {
            rules = rules.with_first_results(time);
        }
        if self.embargo {
            return Ok(rules.with_embargo());
        }
        Ok(if self.no_embargo {
            rules.without_embargo()
        } else {
            rules
        })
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

    /// Asks for the planned release.
    pub(crate) fn ask_release(&self) -> Outcome<LocalTime> {
        let input = Input::<String>::new()
            .with_prompt("When do you plan to release the figures (such as 2028-01-31 9:00 PM)")
            .validate_with(|input: &String| self.parse_time(input).map(drop))
            .interact_text()?;
        self.parse_time(&input).map_err(Failure::usage)
    }

    /// Prints the embargo of these rules with its time in this zone, if they have one.
    pub(crate) fn say_embargo(&self, output: Output, rules: &Rules) {
        if let Some(release) = rules.planned_release().and_then(Moment::of_local) {
            let time = time::in_words(UnixSeconds::new(release.unix()), &self.zone);
            output.say(&format!("embargo: {EMBARGO_TERMS} {time}"));
            let delay = self
                .time
                .map_or(0, |opens| release.unix().saturating_sub(opens.get()));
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
        let day = self
            .time
            .map(|time| timestamp(time).to_zoned(self.zone.clone()).date());
        let parsed = match day {
            Some(day) => WrittenTime::parse_on(day, text)?,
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
pub(super) fn in_words(rules: &Rules) -> Option<String> {
    let time = time::local_in_words(rules.planned_release()?);
    Some(format!("{EMBARGO_TERMS} {time}"))
}

/// Fails if the release is planned before the election opens, as in rules that were taken from a rehearsal.
pub(crate) fn check_ends_after_opening(rules: &Rules, opens: UnixSeconds) -> Outcome<()> {
    match rules.planned_release() {
        Some(time) if Moment::of_local(time).is_none_or(|release| release.unix() < opens.get()) => {
            let what = "the embargo is planned to end before the election opens";
            let why = format!(
                "the rules have `first-results {time}`, which cannot change once they are signed"
            );
            let advice = format!("{TIME_ADVICE}, or --no-embargo");
            Err(Failure::usage(what).why(why).advise(advice))
        }
        Some(_) | None => Ok(()),
    }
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
