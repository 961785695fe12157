//! Commands that run many others in order: `tally rehearse` and `tally election setup`.

mod changes;
mod cluster;
mod folder;
mod print;
mod rehearse;
mod setup;
mod step;

use clap::Subcommand;

pub(crate) use self::rehearse::Rehearse;
use crate::cli::authority;
use crate::cli::shared::{Outcome, Output};

/// Set up an election from a spreadsheet of precincts; sign, show and change it.
#[derive(Debug, Subcommand)]
pub(crate) enum SetupOrStep {
    Setup(Box<setup::Setup>),
    #[command(flatten)]
    Step(Box<authority::ElectionCommand>),
}

impl SetupOrStep {
    pub(crate) fn run(self, output: Output) -> Outcome {
        match self {
            Self::Setup(setup) => setup.run(output),
            Self::Step(step) => step.run(output),
        }
    }
}
