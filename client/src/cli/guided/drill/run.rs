//! `tally drill run`: plays the plan's chairs, and continues after an interruption.

use std::cell::Cell;
use std::fs::File;
use std::path::{Path, PathBuf};
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use clap::Args;
use cluster_client::Client;
use cluster_client::clock::SystemClock;
use drill::{Event, Journal, Step};
use futures::TryStreamExt as _;
use ledger::Release;
use receipt::Election;
use receipt::leaf::Scope;
use rehearsal::words::{first_few, format_clock};
use rehearsal::{
    CHAIRS_LIST, Chairs, Drill, Error, JournalWriter, Pace, StepReply, UnitsOfRun, check_receipts,
    mark_played,
};
use serde_json::json;

use super::folder::open_drill;
use super::log::{self, READ_ERROR, VerifiedLog, require_some};
use super::monitor::DrillMonitor;
use crate::cli::block_on;
use crate::cli::guided::folder::Folder;
use crate::cli::shared::output::counted;
use crate::cli::shared::{
    Advise, CliError, CliResult, Exit, NetworkAndBundleFlags, OrFail, Output, ReadKeyFlag,
    RetryFlag, warn,
};
use crate::replay::unit_keys;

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

/// The most steps that wait for an answer at one time.
const MAX_IN_FLIGHT: usize = 64;

/// Long enough to switch on a machine that was switched off by mistake.
const RETRY_WINDOW: RetryFlag = RetryFlag { wait: 600 };

impl RunDrill {
    pub(super) fn run(self, output: Output) -> CliResult {
        let drill = open_drill(&self.folder, log::expect_rehearsal(&self.remote.trust)?)?;
        let _lock = Folder::at(&self.folder).lock()?;
        let _chairs_lock = self.reserve_chairs(&drill)?;
        let journal = drill.journal()?;
        block_on(async {
            let log_source = log::node_source(&self.remote, &self.reader);
            let read = log::read(output, &log_source, |log| {
                check_log(log, &drill)?;
                Ok((log.election.clone(), self.units(log, &drill, &journal)?))
            });
            let (election, units) = read.await?;
            self.play(output, &drill, &journal, election, &units).await
        })?;
        show(output, &drill, &journal)
    }

    fn keys_folder<'f>(&'f self, drill: &'f Drill) -> &'f Path {
        self.chairs.as_ref().unwrap_or(&drill.saved.chairs)
    }

    /// Keeps a second drill from playing the same chairs at the same time.
    fn reserve_chairs(&self, drill: &Drill) -> CliResult<File> {
        let keys_folder = self.keys_folder(drill);
        std::fs::read_dir(keys_folder)
            .or_unreadable(keys_folder)
            .advise("give the folder of the chairs' keys with --chairs DIR")?;
        Folder::at(keys_folder).lock().map_err(|_| {
            CliError::usage("another drill is playing these chairs; nothing was sent")
                .advise("wait for its end, then plan again with the precincts that it has left")
        })
    }

    fn units(
        &self,
        log: &VerifiedLog<'_>,
        drill: &Drill,
        journal: &Journal,
    ) -> CliResult<UnitsOfRun> {
        let keys_folder = self.keys_folder(drill);
        let ids = drill.saved.plan.units.iter().map(|it| &it.unit.id);
        let planned = ids.map(|id| unit_keys(keys_folder, id).map(|keys| (id.clone(), keys)));
        let planned = planned
            .collect::<Result<_, _>>()
            .or_fail(Exit::Usage, "cannot read the chairs' keys")
            .advise("give their folder with --chairs DIR")?;
        let units = UnitsOfRun::choose(&log.view, keys_folder, journal, planned)
            .or_fail(Exit::Failed, READ_ERROR)?;
        if units.keys.is_empty() {
            let why = "all its precincts have reports, other cards or another drill";
            return Err(outdated_plan(why));
        }
        if !units.left_out.is_empty() {
            warn(&format!(
                "left out, because of a report, a new card or another drill since the plan was made: {}",
                first_few(&units.left_out)
            ));
        }
        Ok(units)
    }

    async fn play(
        &self,
        output: Output,
        drill: &Drill,
        journal: &Journal,
        election: Election,
        units: &UnitsOfRun,
    ) -> CliResult<()> {
        let plan = &drill.saved.plan;
        let mut steps = plan.steps();
        steps.retain(|step| units.keys.contains_key(step.unit));
        let elapsed = if self.at_once {
            Duration::MAX
        } else {
            journal.elapsed()
        };
        let pace = Pace {
            elapsed,
            finished_steps: journal.ended_steps().into_keys().collect(),
            max_in_flight: MAX_IN_FLIGHT,
        };
        if pace.finished_steps.len() == steps.len() {
            return Ok(());
        }
        let chairs = self.connect_chairs(drill, election, units)?;
        let writer = &drill.continue_journal(chairs.clock)?;
        if journal.0.is_empty() {
            let left_out = units.left_out.clone();
            writer.write(Event::Start { left_out })?;
        }
        // The keys may be on a disk that cannot be written.
        if let Err(error) = mark_played(self.keys_folder(drill), units.keys.keys()) {
            warn(&format!(
                "{error}, so a later drill may take this one's unfinished precincts"
            ));
        }
        announce(output, drill, writer.now())?;
        let steps_done = &Cell::new(pace.finished_steps.len());
        let monitor = DrillMonitor {
            output,
            drill,
            chairs: &chairs,
            writer,
            steps: &steps,
            steps_done,
        };
        let playing = async {
            send_all(&chairs, steps.clone(), &pace, writer, steps_done)
                .await
                .advise(format!("`{}` continues the drill", drill.command("run")))?;
            if !self.at_once {
                tokio::time::sleep(plan.length().saturating_sub(writer.now())).await;
            }
            Ok(())
        };
        tokio::select! {
            played = playing => played,
            failure = monitor.run() => failure,
        }
    }

    fn connect_chairs<'c>(
        &self,
        drill: &Drill,
        election: Election,
        units: &'c UnitsOfRun,
    ) -> CliResult<Chairs<'c>> {
        let network = &self.remote.network;
        let schedule = RETRY_WINDOW.schedule();
        Ok(Chairs {
            retry_timeout: schedule.budget,
            client: Client::new(network.connect()?, Arc::new(election)).with_schedule(schedule),
            headquarters: network.desk_client()?,
            outbox: drill.outbox()?,
            keys: &units.keys,
            album: drill.album()?,
            seed: drill.id_seed(),
            clock: SystemClock::start(),
        })
    }
}

/// Fails if the plan no longer fits the log.
fn check_log(log: &VerifiedLog<'_>, drill: &Drill) -> CliResult<()> {
    let rules = require_some(log.view.rules())?;
    let mut units = drill.saved.plan.units.iter();
    if !units.all(|it| it.paper.lists_cells_of(rules.of_unit(&it.unit))) {
        return Err(outdated_plan("a candidate was added since it was made"));
    }
    let receipts = check_receipts(&log.view, log.election, &drill.outbox_entries()?)
        .or_fail(Exit::Failed, READ_ERROR)?;
    if receipts.verified == 0 && !receipts.problems.is_empty() {
        return Err(outdated_plan(
            "the log has none of the reports that it has sent; the rehearsal may have been reset",
        ));
    }
    let closed = log.view.first_close().or_fail(Exit::Failed, READ_ERROR)?;
    if closed.is_some() {
        warn("this rehearsal was closed, so all reports will be marked as late");
    }
    let gate = || log.view.gate(&Scope::All).or_fail(Exit::Failed, READ_ERROR);
    if log.view.is_embargoed().or_fail(Exit::Failed, READ_ERROR)? {
        warn(
            "the figures are under embargo; the score checks the totals once two publishers have ended it",
        );
    } else if gate()?.release != Release::Released {
        warn(
            "results are not published; let two publishers choose \"Show results\", or the score cannot check all totals",
        );
    }
    Ok(())
}

fn outdated_plan(why: &str) -> CliError {
    CliError::usage("the plan is out of date; nothing was sent")
        .why(why)
        .advise("make a new one with `tally drill plan`")
}

fn announce(output: Output, drill: &Drill, now: Duration) -> CliResult<()> {
    // `tally rehearse` has loaded the list itself, and has other ways to stop.
    if output.is_nested_command {
        return Ok(());
    }
    output.say(&format!(
        "The drill runs from {} to {}. Ctrl-C pauses it.",
        format_clock(now),
        format_clock(drill.saved.plan.length())
    ));
    if drill.folder.join(CHAIRS_LIST).exists() {
        output.say(&format!(
            "Load the players' numbers now, in another terminal. This time makes missing chairs late at {}:\n  \
             tally headquarters chairs {} --ends {} --time-zone UTC --yes --key REGISTRAR.key",
            format_clock(drill.saved.plan.last_arrival()),
            drill.quoted_path(CHAIRS_LIST),
            drill.caucuses_end()?
        ));
    }
    Ok(())
}

async fn send_all(
    chairs: &Chairs<'_>,
    steps: Vec<Step<'_>>,
    pace: &Pace,
    writer: &JournalWriter,
    steps_done: &Cell<usize>,
) -> CliResult<()> {
    let to_failure = |error: Error| {
        let exit = if matches!(error, Error::NoAnswer(_)) {
            Exit::NoAnswer
        } else {
            Exit::Failed
        };
        CliError::new(exit, "the drill has stopped").caused_by(&error)
    };
    let mut playing = pin!(chairs.play(steps, pace));
    while let Some(played) = playing.try_next().await.map_err(to_failure)? {
        if let StepReply::Refused(why) = &played.answer {
            let action = played.step.action.name();
            let unit = played.step.unit;
            warn(&format!("the {action} of {unit} was refused: {why}"));
        }
        writer.write_step(played)?;
        steps_done.set(steps_done.get() + 1);
    }
    Ok(())
}

fn show(output: Output, drill: &Drill, old_journal: &Journal) -> CliResult {
    let journal = drill.journal()?;
    let steps = journal.ended_steps();
    let receipts = journal.receipt_count();
    let refused = steps
        .values()
        .filter(|(_, step)| step.refusal.is_some())
        .count();
    let steps_this_run = steps.len().saturating_sub(old_journal.ended_steps().len());
    let value = json!({ "steps": steps.len(), "steps_of_this_run": steps_this_run, "receipts": receipts, "refused": refused });
    output.result("tally.drill-run/v1", &value, || {
        let state = if steps_this_run == 0 {
            "The drill had ended already, and nothing was sent"
        } else {
            "The chairs have finished"
        };
        format!(
            "{state}: {}, {}.\nSee the score: {}",
            counted(receipts, "receipt"),
            counted(refused, "refusal"),
            drill.command("score")
        )
    })?;
    Ok(Exit::Refused.or_done_if(refused == 0))
}
