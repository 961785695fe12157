//! The options for seats and thresholds, and the question about a threshold that was not stated.

use clap::Args;
use import::election::{
    Contest, Threshold, WinningRule, seats_warning, unsupported_method_warning,
};

use crate::cli::shared::dialogue::Dialogue;
use crate::cli::shared::{CliError, CliResult, warn};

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
    pub(super) const fn flag_values(&self) -> WinningRule {
        WinningRule {
            seats: self.seats,
            marks: self.marks,
            threshold: self.needs,
        }
    }

    /// The options together with what the title and the file of candidates say. `file_ambiguity` says why that file may
    /// mean several seats.
    pub(super) fn merge(
        &self,
        title: Option<&str>,
        from_file: WinningRule,
        file_ambiguity: Option<&str>,
    ) -> CliResult<WinningRule> {
        if let Some(warning) = title.and_then(unsupported_method_warning) {
            warn(&warning);
        }
        let from_title = title.map_or_default(WinningRule::of_name);
        let merged = self.flag_values().merge(from_title);
        let merged = merged.and_then(|it| it.merge(from_file));
        let what = "options, title and candidates disagree about the contest";
        let merged = merged.map_err(|why| CliError::usage(what).why(why))?;
        let title_ambiguity = seats_warning(title.map(|it| (it, merged)).into_iter());
        if !merged.has_seats_or_marks()
            && let Some(ambiguity) = file_ambiguity.or(title_ambiguity.as_deref())
        {
            let failure = CliError::usage("the number of seats is not clear; nothing was written");
            let advice = "give --seats NUMBER, also if it is 1";
            return Err(failure.why(ambiguity).advise(advice));
        }
        title_ambiguity.inspect(|warning| warn(warning));
        Ok(merged)
    }
}

pub(super) fn ask_thresholds(contests: &mut [Contest], dialogue: Dialogue) -> CliResult<()> {
    let mut questions = contests.iter_mut().filter(|it| it.is_question());
    questions.try_for_each(|it| ask_threshold(&mut it.winning_rule, &it.name, dialogue))
}

pub(super) fn ask_threshold(
    winning_rule: &mut WinningRule,
    name: &str,
    dialogue: Dialogue,
) -> CliResult<()> {
    if winning_rule.threshold.is_none() {
        let question = format!("What `{name}` needs to pass (majority, 2/3, 60% of ballots, none)");
        winning_rule.threshold =
            Some(dialogue.ask_text(None, &question, Some("majority"), Threshold::parse)?);
    }
    Ok(())
}
