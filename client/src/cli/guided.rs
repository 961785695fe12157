//! Commands that lead through many steps and keep their state in a folder: `tally rehearse`, `tally drill` and
//! `tally election setup`.

mod cluster;
mod drill;
mod print;
mod rehearse;
mod setup;
mod step;

use ::setup::folder;
use clap::Subcommand;

pub(crate) use self::drill::DrillCommand;
pub(crate) use self::rehearse::Rehearse;
use crate::cli::authority;
use crate::cli::shared::{CliResult, Output};

/// Set up an election from a spreadsheet of precincts; sign, show and change it.
#[derive(Debug, Subcommand)]
pub(crate) enum ElectionSubcommand {
    Setup(Box<setup::Setup>),
    #[command(flatten)]
    Step(Box<authority::ElectionCommand>),
}

impl ElectionSubcommand {
    pub(crate) fn run(self, output: Output) -> CliResult {
        match self {
            Self::Setup(setup) => setup.run(output),
            Self::Step(step) => step.run(output),
        }
    }
}
