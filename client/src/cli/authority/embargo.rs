//! The options and questions with which a new election gets an embargo.

use caucus::{LocalTime, Rules};
use clap::Args;
use dialoguer::Input;
use export::Moment;
use jiff::tz::TimeZone;
use note::UnixSeconds;

use crate::cli::shared::time::{self, WrittenTime};
use crate::cli::shared::{Exit, Failure, Outcome, Output, args};

const GIVE_TIME: &str = "give the planned release, such as --first-results 2028-01-31T21:00-06:00";

// A doc comment here would replace the command's own in `--help`.
#[derive(Debug, Clone, Default, PartialEq, Eq, Args)]
pub(crate) struct EmbargoOptions {
    /// When the results page expects its first results: `2028-01-31T20:30-06:00`.
    #[arg(long, value_name = "TIME", value_parser = args::local_time)]
    first_results: Option<LocalTime>,
    /// Give the public no figure until two publishers release everything. It cannot be added later.
    #[arg(long)]
    embargo: bool,
    /// Let anybody read reports at once, also before they are published.
    #[arg(long, conflicts_with = "embargo")]
    no_embargo: bool,
    /// The time of an embargo for which none is given.
    #[arg(skip)]
    pub(crate) usual_time: Option<LocalTime>,
}

impl EmbargoOptions {
    /// These options with the answer to the question for observers, unless they give one.
    pub(super) fn suggested(&self, output: Output, yes: bool) -> Outcome<Self> {
        let mut options = self.clone();
        if !self.embargo && !self.no_embargo {
            output.say("without an embargo (--embargo), anybody can read each report at once, also before an election commission has spoken");
            let question = "Keep all figures from the public until two publishers release them?";
            options.embargo =
                !yes && output.can_ask() && output.ask_with_default(question, true)?;
        }
        Ok(options)
    }

    /// The rules with these options. `asking` may ask for a missing time.
    pub(crate) fn apply(&self, mut rules: Rules, asking: Option<Output>) -> Outcome<Rules> {
        let mut time = self
            .first_results
            .as_ref()
            .or_else(|| rules.first_results())
            .cloned();
        if self.embargo && time.is_none() {
            time = match (&self.usual_time, asking.filter(|output| output.can_ask())) {
                (None, Some(_)) => Some(ask_time(&TimeZone::system())?),
                (usual, _) => usual.clone(),
            };
        }
        if let Some(time) = time {
            rules = rules.with_first_results(time);
        }
        if self.embargo {
            let missing = || {
                Failure::new(
                    Exit::Usage,
                    "an embargo needs the time at which the figures are expected",
                )
                .now(GIVE_TIME)
            };
            return rules.with_embargo().ok_or_else(missing);
        }
        Ok(if self.no_embargo {
            rules.without_embargo()
        } else {
            rules
        })
    }
}

/// Asks for the planned release. `zone` applies if the answer names none.
pub(crate) fn ask_time(zone: &TimeZone) -> Outcome<LocalTime> {
    let read = |typed: &str| -> Result<LocalTime, String> {
        let written: WrittenTime = typed.parse()?;
        let zone = written.zone_or(zone);
        let moment = written.resolve(&zone).map_err(|failure| failure.what)?;
        time::local(moment, &zone).ok_or_else(|| "this time cannot be used".to_owned())
    };
    let typed = Input::<String>::new()
        .with_prompt("When do you plan to release the figures (such as 2028-01-31 9:00 PM)")
        .validate_with(|typed: &String| read(typed).map(drop))
        .interact_text()?;
    read(&typed).map_err(|why| Failure::new(Exit::Usage, why))
}

/// The embargo of these rules for proofreading, if they have one.
pub(super) fn in_words(rules: &Rules) -> Option<String> {
    let time = time::local_in_words(rules.embargo()?);
    Some(format!(
        "until two publishers release everything; planned for {time}"
    ))
}

/// Fails if the release is planned before the election opens, as in rules that were taken from a rehearsal.
pub(crate) fn check_time(rules: &Rules, opens: UnixSeconds) -> Outcome<()> {
    match rules.embargo() {
        Some(time) if Moment::of_local(time).is_none_or(|planned| planned.unix() < opens.get()) => {
            Err(Failure::new(
                Exit::Usage,
                "the embargo is planned to end before the election opens",
            )
            .why(format!(
                "the rules have `first-results {time}`, which cannot change once they are signed"
            ))
            .now(format!("{GIVE_TIME}, or --no-embargo")))
        }
        Some(_) | None => Ok(()),
    }
}
