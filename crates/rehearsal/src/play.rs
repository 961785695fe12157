//! Plays the chairs of a plan, and continues after an interruption.

use std::cell::Cell;
use std::collections::BTreeMap;
use std::fs::File;
use std::path::Path;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use admin::desks::DeskClient;
use cluster_client::clock::SystemClock;
use cluster_client::connection::Connections;
use cluster_client::retry::RetrySchedule;
use cluster_client::{Advise, CliError, CliResult, Client, Narrator, OrFail, file_io};
use drill::{Event, Journal};
use futures::TryStreamExt as _;
use ledger::Release;
use receipt::leaf::Scope;
use serde::Serialize;

use crate::chairs::{Chairs, Pace, StepReply};
use crate::drill_folder::Drill;
use crate::monitor::DrillMonitor;
use crate::records::VerifiedLog;
use crate::units::{UnitsOfRun, are_in_force, mark_played, read_played, read_signing_keys};
use crate::words::{first_few, label_of};

const MAX_IN_FLIGHT: usize = 64;

/// Long enough to switch on a machine that was switched off by mistake.
const RETRY_WINDOW: Duration = Duration::from_mins(10);

const KEYS_ADVICE: &str = "give the folder of the chairs' keys with --chairs DIR";

/// Speaks to the person who leads a drill.
pub trait DrillNarrator: Narrator {
    /// The chairs begin, at this time of the drill's clock.
    fn announce_start(self, drill: &Drill, now: Duration) -> CliResult<()>;

    /// What she must do now. She must see it even if she has asked for no messages.
    fn instruct(self, instruction: &str);
}

/// One run of a drill. It keeps other runs away from the plan and from its chairs.
#[derive(Debug)]
pub struct DrillRun<'d> {
    drill: &'d Drill,
    keys_folder: &'d Path,
    /// What earlier runs have done.
    journal: Journal,
    _locks: [File; 2],
}

/// All runs of a drill so far.
#[derive(Debug, Serialize)]
pub struct RunReport {
    pub steps: usize,
    pub steps_of_this_run: usize,
    pub receipts: usize,
    pub refused: usize,
}

impl<'d> DrillRun<'d> {
    /// `keys_folder` is needed if the chairs' keys have moved since the plan was made.
    pub fn open(drill: &'d Drill, keys_folder: Option<&'d Path>) -> CliResult<Self> {
        let plan_lock = drill.folder.lock()?;
        let keys_folder = keys_folder.unwrap_or(&drill.saved_plan.chairs);
        std::fs::read_dir(keys_folder)
            .or_unreadable(keys_folder)
            .advise(KEYS_ADVICE)?;
        let chairs_lock = file_io::lock_folder(keys_folder).map_err(|_| {
            CliError::usage("another drill is playing these chairs; nothing was sent")
                .advise("wait for its end, then plan again with the precincts that it has left")
        })?;
        Ok(Self {
            drill,
            keys_folder,
            journal: drill.journal()?,
            _locks: [plan_lock, chairs_lock],
        })
    }

    /// The first run leaves out the units that have got a report, new cards or another drill since the plan was made.
    /// Later runs leave out the same units. Fails if the plan no longer fits the log.
    pub fn choose_units(
        &self,
        narrator: impl Narrator,
        log: &VerifiedLog<'_>,
    ) -> CliResult<UnitsOfRun> {
        check_log(narrator, log, self.drill)?;
        let played_units = read_played(self.keys_folder)?;
        let skipped_steps = self.journal.left_out_units();
        let mut keys = BTreeMap::new();
        let mut left_out = Vec::new();
        for unit_plan in &self.drill.saved_plan.plan.units {
            let id = &unit_plan.unit.id;
            let cards = read_signing_keys(self.keys_folder, id).advise(KEYS_ADVICE)?;
            let should_play = if self.journal.0.is_empty() {
                log.view.head(id)?.is_none()
                    && !played_units.contains(id)
                    && are_in_force(log, &cards)?
            } else {
                !skipped_steps.contains(id.as_str())
            };
            if should_play {
                keys.insert(id.clone(), cards);
            } else {
                left_out.push(id.to_string());
            }
        }
        if keys.is_empty() {
            let why = "all its precincts have reports, other cards or another drill";
            return Err(outdated_plan(why));
        }
        if !left_out.is_empty() {
            let roster = log.election.latest_version().roster();
            let labels: Vec<_> = left_out.iter().map(|id| label_of(roster, id)).collect();
            narrator.warn(&format!(
                "left out, because of a report, a new card or another drill since the plan was made: {}",
                first_few(&labels)
            ));
        }
        Ok(UnitsOfRun {
            election: Arc::new(log.election.clone()),
            keys,
            left_out_ids: left_out,
        })
    }

    /// Returns at the end of the plan's time, or with `is_at_once` when all steps have their answers.
    pub async fn play(
        &self,
        narrator: impl DrillNarrator,
        units: &UnitsOfRun,
        connections: Connections,
        headquarters: DeskClient,
        is_at_once: bool,
    ) -> CliResult<RunReport> {
        let drill = self.drill;
        let mut steps = drill.saved_plan.plan.steps();
        steps.retain(|step| units.keys.contains_key(step.unit));
        let elapsed = self.journal.elapsed();
        let pace = Pace {
            elapsed: if is_at_once { Duration::MAX } else { elapsed },
            finished_steps: self.journal.ended_steps().into_keys().collect(),
            max_in_flight: MAX_IN_FLIGHT,
        };
        if pace.finished_steps.len() == steps.len() {
            return self.report();
        }
        let chairs = &self.chairs(units, connections, headquarters)?;
        let writer = &drill.continue_journal(chairs.clock)?;
        if self.journal.0.is_empty() {
            let left_out = units.left_out_ids.clone();
            writer.write(Event::Start { left_out })?;
        }
        // The keys may be on a disk that cannot be written.
        if let Err(CliError { what, .. }) = mark_played(self.keys_folder, units.keys.keys()) {
            narrator.warn(&format!(
                "{what}, so a later drill may take this one's unfinished precincts"
            ));
        }
        narrator.announce_start(drill, writer.now())?;
        let monitor = DrillMonitor {
            drill,
            chairs,
            writer,
            steps: &steps,
            steps_done: Cell::new(pace.finished_steps.len()),
        };
        let playing = async {
            let advice = format!("`{}` continues the drill", drill.command_line("run"));
            send_all(narrator, &monitor, &pace).await.advise(advice)?;
            if !is_at_once {
                let length = drill.saved_plan.plan.duration();
                tokio::time::sleep(length.saturating_sub(writer.now())).await;
            }
            Ok::<_, CliError>(())
        };
        tokio::select! {
            played = playing => played?,
            failure = monitor.run(narrator) => failure?,
        }
        self.report()
    }

    fn chairs<'u>(
        &self,
        units: &'u UnitsOfRun,
        connections: Connections,
        headquarters: DeskClient,
    ) -> CliResult<Chairs<'u>> {
        let schedule = RetrySchedule {
            time_limit: RETRY_WINDOW,
            ..RetrySchedule::default()
        };
        let keys = units.keys.iter();
        Ok(Chairs {
            retry_timeout: RETRY_WINDOW,
            client: Client::new(connections, Arc::clone(&units.election)).with_schedule(schedule),
            headquarters,
            outbox: self.drill.outbox()?,
            keys: keys.map(|(unit, keys)| (unit, keys.each_ref())).collect(),
            album: self.drill.album()?,
            id_seed: self.drill.id_seed(),
            clock: SystemClock::start(),
        })
    }

    fn report(&self) -> CliResult<RunReport> {
        let journal = self.drill.journal()?;
        let steps = journal.ended_steps();
        let refused_steps = steps.values().filter(|(_, step)| step.refusal.is_some());
        Ok(RunReport {
            steps: steps.len(),
            steps_of_this_run: steps.len().saturating_sub(self.journal.ended_steps().len()),
            receipts: journal.receipt_count(),
            refused: refused_steps.count(),
        })
    }
}

fn check_log(narrator: impl Narrator, log: &VerifiedLog<'_>, drill: &Drill) -> CliResult<()> {
    let rules = log.rules()?;
    let mut units = drill.saved_plan.plan.units.iter();
    if !units.all(|it| it.paper.lists_cells_of(rules.of_unit(&it.unit))) {
        return Err(outdated_plan("a candidate was added since it was made"));
    }
    let receipts = log.check_receipts(&drill.outbox_entries()?)?;
    if receipts.verified == 0 && !receipts.problems.is_empty() {
        return Err(outdated_plan(
            "the log has none of the reports that it has sent; the rehearsal may have been reset",
        ));
    }
    if log.view.first_close()?.is_some() {
        narrator.warn("this rehearsal was closed, so all reports will be marked as late");
    }
    if log.view.is_embargoed()? {
        narrator.warn(
            "the figures are under embargo; the score checks the totals once two publishers have ended it",
        );
    } else if log.view.gate(&Scope::All)?.release != Release::Released {
        narrator.warn(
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

async fn send_all(
    narrator: impl Narrator,
    monitor: &DrillMonitor<'_>,
    pace: &Pace,
) -> CliResult<()> {
    let roster = monitor.chairs.client.election().latest_version().roster();
    let mut playing = pin!(monitor.chairs.play(monitor.steps.to_vec(), pace));
    while let Some(played_step) = playing.try_next().await? {
        if let StepReply::Refused(why) = &played_step.answer {
            let action = played_step.step.action.name();
            let unit = label_of(roster, played_step.step.unit.as_str());
            narrator.warn(&format!("the {action} of {unit} was refused: {why}"));
        }
        monitor.writer.write_step(played_step)?;
        monitor.steps_done.update(|done| done + 1);
    }
    Ok(())
}
