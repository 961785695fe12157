//! The options for the title and the lines of the sheet, and their defaults.

use clap::{Args, ValueEnum};
use lists::import::{Ballot, Night};

use super::questions;
use crate::cli::shared::{Failure, Outcome, Output};

/// What an import chooses where no option decides.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Defaults {
    /// Nothing beyond the options, so that a script keeps getting the same files.
    Legacy,
    /// What a real night needs.
    Recommended,
}

impl Defaults {
    /// The value of a pair of flags such as `--canary` and `--no-canary`.
    fn is_enabled(self, on_flag: bool, off_flag: bool) -> bool {
        on_flag || !off_flag && self == Self::Recommended
    }
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Args)]
#[expect(clippy::struct_excessive_bools, reason = "each is a flag")]
pub(super) struct BallotOptions {
    /// The title on pages and guides. The command asks if it is missing.
    #[arg(long, value_name = "TEXT", value_parser = questions::parse_title)]
    title: Option<String>,
    /// The order of the candidates on sheets and phones.
    #[arg(long, value_name = "ORDER")]
    order: Option<Order>,
    /// Add a line for blank or rejected ballots.
    #[arg(long, overrides_with = "no_blank_ballots")]
    blank_ballots: bool,
    /// Add no line for blank or rejected ballots.
    #[arg(long)]
    no_blank_ballots: bool,
    /// Ask for votes only, and not for the number of ballots. No check can then find a mistyped number.
    #[arg(long, conflicts_with = "blank_ballots")]
    votes_only: bool,
    /// Add a line for write-ins, which never lead.
    #[arg(long, overrides_with = "no_write_ins")]
    write_ins: bool,
    /// Add no line for write-ins.
    #[arg(long)]
    no_write_ins: bool,
    /// Add the test line for which `tally canary` reports.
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

impl BallotOptions {
    pub(super) fn has_canary(&self, defaults: Defaults) -> bool {
        defaults.is_enabled(self.canary, self.no_canary)
    }

    pub(super) const fn has_canary_flag(&self) -> bool {
        self.canary || self.no_canary
    }

    /// An earlier ballot with the changes that the options ask for.
    pub(super) fn apply_to(&self, previous: Ballot) -> Ballot {
        Ballot {
            title: self.title.clone().or(previous.title),
            blank: self.blank_ballots || previous.blank && !self.no_blank_ballots,
            write_ins: self.write_ins || previous.write_ins && !self.no_write_ins,
            keeps_order: self.order != Some(Order::Surname),
            has_votes_only: self.votes_only || previous.has_votes_only && !self.blank_ballots,
        }
    }

    /// Refuses options that this kind of night cannot follow.
    pub(super) fn check(&self, night: Night) -> Outcome<()> {
        let (why, advice) = if night.awards() && (self.blank_ballots || self.write_ins) {
            (
                "has no ballots",
                "leave out --blank-ballots and --write-ins",
            )
        } else if self.votes_only && (night.awards() || night == Night::Observers) {
            (
                "needs more than the votes",
                "leave out --votes-only, or give --night vote",
            )
        } else if night == Night::Observers && self.no_blank_ballots {
            (
                "always counts rejected ballots",
                "leave out --no-blank-ballots",
            )
        } else {
            return Ok(());
        };
        let what = format!("a night of the kind `{}` {why}", night.as_str());
        Err(Failure::usage(what).advise(advice))
    }

    /// The ballot. `dialogue` is where a missing title is asked for.
    pub(super) fn ballot(
        &self,
        night: Night,
        defaults: Defaults,
        dialogue: Option<Output>,
    ) -> Outcome<Ballot> {
        let title = match (&self.title, defaults, dialogue) {
            (Some(_), ..) | (None, Defaults::Legacy, _) => self.title.clone(),
            (None, Defaults::Recommended, Some(output)) => {
                Some(questions::ask_title(output, default_title(night))?)
            }
            (None, Defaults::Recommended, None) => Some(default_title(night).to_owned()),
        };
        let write_ins = defaults.is_enabled(self.write_ins, self.no_write_ins || night.awards());
        Ok(Ballot {
            title,
            blank: defaults.is_enabled(self.blank_ballots, self.no_blank_ballots),
            write_ins,
            has_votes_only: self.votes_only,
            keeps_order: defaults.is_enabled(
                self.order == Some(Order::Given),
                self.order == Some(Order::Surname),
            ),
        })
    }
}

const fn default_title(night: Night) -> &'static str {
    match night {
        Night::Vote => "Straw poll",
        Night::EarlyVote => "Party vote",
        Night::Observers => "Parallel vote tabulation",
        Night::Nevada2020 | Night::Iowa2020 => "Precinct caucuses",
    }
}
