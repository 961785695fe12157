//! The options for seats and thresholds, and the question about a threshold that was not stated.

use clap::Args;
use dialoguer::Input;
use lists::import::{Threshold, Winning, other_method, seats_warning};

use super::questions::NO_ANSWER;
use crate::cli::shared::{Exit, Failure, OrFail as _, Outcome, Output, warn};

#[derive(Debug, Clone, Default, PartialEq, Eq, Args)]
pub(super) struct WinningOptions {
    /// With one contest: how many candidates are elected [default: 1].
    #[arg(long, value_name = "NUMBER", value_parser = clap::value_parser!(u8).range(1..=64), conflicts_with = "contests")]
    seats: Option<u8>,
    /// With one contest: for how many candidates a voter may vote [default: the seats].
    #[arg(long, value_name = "NUMBER", value_parser = clap::value_parser!(u8).range(1..=64), conflicts_with = "contests")]
    marks: Option<u8>,
    /// With one contest: the share that “Yes” or a winner needs, such as `majority`, `2/3` or `60% of ballots`.
    #[arg(long, value_name = "SHARE", value_parser = Threshold::parse, conflicts_with = "contests")]
    needs: Option<Threshold>,
}

impl WinningOptions {
    pub(super) const fn flag_values(&self) -> Winning {
        Winning {
            seats: self.seats,
            marks: self.marks,
            needs: self.needs,
        }
    }

    /// The options together with what the title and the file of candidates say.
    pub(super) fn merge(&self, title: Option<&str>, from_file: Winning) -> Outcome<Winning> {
        if let Some(warning) = title.and_then(other_method) {
            warn(&warning);
        }
        let from_title = title.map(Winning::of_name).unwrap_or_default();
        let merged = self.flag_values().and(from_title);
        let merged = merged.and_then(|it| it.and(from_file));
        if let Ok(merged) = merged {
            seats_warning(title.map(|it| (it, merged)).into_iter())
                .inspect(|warning| warn(warning));
        }
        let what = "options, title and candidates disagree about the contest";
        merged.map_err(|why| Failure::usage(what).why(why))
    }
}

/// Asks what a question needs to pass, unless that was stated. Without a `dialogue` it warns, with this `remedy`.
pub(super) fn ask_threshold(
    winning: &mut Winning,
    name: &str,
    dialogue: Option<Output>,
    remedy: &str,
) -> Outcome<()> {
    if winning.needs.is_some() {
        return Ok(());
    }
    if !dialogue.is_some_and(Output::can_ask) {
        warn(&format!(
            "`{name}` has no threshold, so the results will say which answer leads, and not whether it passes; {remedy}"
        ));
        return Ok(());
    }
    let input = Input::<String>::new()
        .with_prompt(format!(
            "What `{name}` needs to pass (majority, 2/3, 60% of ballots, none)"
        ))
        .default("majority".to_owned())
        .validate_with(|input: &String| Threshold::parse(input).map(drop))
        .interact_text()
        .or_fail(Exit::Interrupted, NO_ANSWER)?;
    winning.needs = Threshold::parse(&input).ok();
    Ok(())
}
