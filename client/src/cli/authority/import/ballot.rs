//! The options for the title and the lines of the sheet, and their defaults.

use clap::{Args, ValueEnum};
use import::election::{BallotOptions, NightTemplate};

use super::questions;
use crate::cli::shared::dialogue::Dialogue;
use crate::cli::shared::{CliError, CliResult};

#[derive(Debug, Clone, Default, PartialEq, Eq, Args)]
#[expect(clippy::struct_excessive_bools, reason = "each is a flag")]
pub(super) struct BallotArgs {
    /// The title on pages and guides. The command asks if it is missing.
    #[arg(long, value_name = "TEXT", value_parser = questions::parse_title)]
    title: Option<String>,
    /// The order of the candidates on sheets and phones [default: given].
    #[arg(long, value_name = "ORDER")]
    order: Option<Order>,
    /// Add a line for blank or rejected ballots. This is the default.
    #[arg(long, overrides_with = "no_blank_ballots")]
    blank_ballots: bool,
    /// Add no line for blank or rejected ballots.
    #[arg(long)]
    no_blank_ballots: bool,
    /// Ask for votes only, and not for the number of ballots. No check can then find a mistyped number.
    #[arg(long, conflicts_with = "blank_ballots")]
    votes_only: bool,
    /// Add a line for write-ins, which never lead. This is the default.
    #[arg(long, overrides_with = "no_write_ins")]
    write_ins: bool,
    /// Add no line for write-ins.
    #[arg(long)]
    no_write_ins: bool,
    /// Add the test line for which `tally canary` reports. This is the default.
    #[arg(long, overrides_with = "no_canary")]
    canary: bool,
    /// Add no test line.
    #[arg(long)]
    no_canary: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Order {
    Given,
    Surname,
}

impl BallotArgs {
    pub(super) const fn has_canary(&self) -> bool {
        self.canary || !self.no_canary
    }

    pub(super) const fn has_canary_flag(&self) -> bool {
        self.canary || self.no_canary
    }

    /// An earlier ballot with the changes that the options ask for.
    pub(super) fn apply_to(&self, previous: BallotOptions) -> BallotOptions {
        BallotOptions {
            title: self.title.clone().or(previous.title),
            has_blank_line: self.blank_ballots || previous.has_blank_line && !self.no_blank_ballots,
            has_write_ins: self.write_ins || previous.has_write_ins && !self.no_write_ins,
            keeps_order: self.order != Some(Order::Surname),
            has_votes_only: self.votes_only || previous.has_votes_only && !self.blank_ballots,
        }
    }

    /// Refuses options that this kind of night cannot follow.
    pub(super) fn check_fits_template(&self, template: NightTemplate) -> CliResult<()> {
        let refuse = |why: &str, advice: &str| {
            let what = format!("a night of the kind `{}` {why}", template.as_str());
            Err(CliError::usage(what).advise(advice))
        };
        let is_for_observers = template == NightTemplate::Observers;
        if template.elects_delegates() && (self.blank_ballots || self.write_ins) {
            let advice = "leave out --blank-ballots and --write-ins";
            refuse("has no ballots", advice)
        } else if self.votes_only && (template.elects_delegates() || is_for_observers) {
            let advice = "leave out --votes-only, or give --night vote";
            refuse("needs more than the votes", advice)
        } else if is_for_observers && self.no_blank_ballots {
            let advice = "leave out --no-blank-ballots";
            refuse("always counts rejected ballots", advice)
        } else {
            Ok(())
        }
    }

    pub(super) fn ask_ballot(
        &self,
        template: NightTemplate,
        dialogue: Dialogue,
    ) -> CliResult<BallotOptions> {
        let title = dialogue.ask_text(
            self.title.clone(),
            "Title on pages and guides",
            Some(default_title(template)),
            questions::parse_title,
        )?;
        Ok(self.apply_to(BallotOptions {
            title: Some(title),
            has_blank_line: true,
            has_write_ins: !template.elects_delegates(),
            keeps_order: true,
            has_votes_only: false,
        }))
    }
}

const fn default_title(template: NightTemplate) -> &'static str {
    match template {
        NightTemplate::Vote => "Straw poll",
        NightTemplate::EarlyVote => "Party vote",
        NightTemplate::Observers => "Parallel vote tabulation",
        NightTemplate::Nevada2020 | NightTemplate::Iowa2020 => "Precinct caucuses",
    }
}
