//! `tally drill`: plays the chairs of a night against a rehearsal, and scores the system and headquarters.

pub(super) mod log;
mod plan;
mod run;
mod score;

use clap::Subcommand;

pub(super) use self::plan::write_plan;
pub(super) use self::score::ScoreDrill;
use crate::cli::shared::{CliResult, Output};

/// Practise a whole night on a rehearsal cluster, with planted mistakes and a score.
#[derive(Debug, Subcommand)]
#[command(after_help = "\
The drill plays the chairs, and your volunteers work at headquarters. It refuses a live election.
To try it on this computer alone, run `tally rehearse --drill`.

Examples:
  tally drill plan --chairs sealed/chairs --players players.csv --minutes 60 --out plan
  tally drill run plan
  tally drill score plan")]
pub(crate) enum DrillCommand {
    Plan(Box<plan::PlanDrill>),
    Run(run::RunDrill),
    Score(ScoreDrill),
}

impl DrillCommand {
    pub(crate) fn run(self, output: Output) -> CliResult {
        match self {
            Self::Plan(plan) => plan.run(output),
            Self::Run(run) => run.run(output),
            Self::Score(score) => score.run(output),
        }
    }
}
