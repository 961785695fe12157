//! `tally drill run`: plays the plan's chairs, and continues after an interruption.

use std::path::PathBuf;
use std::time::Duration;

use clap::Args;
use rehearsal::{CHAIRS_LIST, Drill, DrillNarrator, DrillRun, format_clock};

use super::{expect_rehearsal, node_source, read_log};
use crate::cli::block_on;
use crate::cli::shared::output::count_with_noun;
use crate::cli::shared::{CliResult, Exit, NetworkAndBundleFlags, Output, ReadKeyFlag, warn};

/// Play the chairs of a plan, and show the progress.
#[derive(Debug, Args)]
#[command(after_help = "\
The command says when to switch the leading node off and on; it never touches a machine. Ctrl-C
pauses the drill. Run the command again to continue: no report is recorded twice.

Exit codes: 3 if the cluster has not answered for ten minutes, 4 if it has refused something.

Examples:
  tally drill run drill
  tally drill run drill --at-once")]
pub(crate) struct RunDrill {
    /// The folder that `tally drill plan` wrote.
    #[arg(value_name = "DIR", default_value = "drill")]
    folder: PathBuf,
    /// Send all that is left without waiting, to end early or to test only the machines.
    #[arg(long)]
    at_once: bool,
    /// The folder with the chairs' keys, if it has moved since the plan was made.
    #[arg(long, value_name = "DIR")]
    chairs: Option<PathBuf>,
    #[command(flatten)]
    remote: NetworkAndBundleFlags,
    #[command(flatten)]
    reader: ReadKeyFlag,
}

impl RunDrill {
    pub(super) fn run(self, output: Output) -> CliResult {
        let drill = Drill::open(&self.folder, expect_rehearsal(&self.remote.bundle_flags)?)?;
        let run = DrillRun::open(&drill, self.chairs.as_deref())?;
        let source = node_source(self.remote, self.reader);
        let report = block_on(async {
            let units = read_log(output, &source, |log| run.choose_units(output, log)).await?;
            let network = &source.remote.network;
            let desks = network.desk_client()?;
            run.play(output, &units, network.connect()?, desks, self.at_once)
                .await
        })?;
        output.print_result("tally.drill-run/v1", &report, || {
            let state = if report.steps_of_this_run == 0 {
                "The drill had ended already, and nothing was sent"
            } else {
                "The chairs have finished"
            };
            format!(
                "{state}: {}, {}.\nSee the score: {}",
                count_with_noun(report.receipts, "receipt"),
                count_with_noun(report.refused, "refusal"),
                drill.command_line("score")
            )
        })?;
        Ok(Exit::Refused.or_done_if(report.refused == 0))
    }
}

impl DrillNarrator for Output {
    fn announce_start(self, drill: &Drill, now: Duration) -> CliResult<()> {
        // `tally rehearse` has loaded the list itself, and has other ways to stop.
        if self.is_nested_command {
            return Ok(());
        }
        self.say(&format!(
            "The drill runs from {} to {}. Ctrl-C pauses it.",
            format_clock(now),
            format_clock(drill.saved_plan.plan.duration())
        ));
        if drill.folder.has(CHAIRS_LIST) {
            self.say(&format!(
                "Load the players' numbers now, in another terminal. This time makes missing chairs late at {}:\n  \
                 tally headquarters chairs {} --ends {} --time-zone UTC --yes --key REGISTRAR.key",
                format_clock(drill.saved_plan.plan.last_arrival()),
                drill.folder.quoted_path(CHAIRS_LIST),
                drill.caucuses_end()?
            ));
        }
        Ok(())
    }

    fn instruct(self, instruction: &str) {
        if self.quiet || self.json {
            warn(instruction);
        } else {
            self.say(&format!("\n>>> {instruction}\n"));
        }
    }
}
