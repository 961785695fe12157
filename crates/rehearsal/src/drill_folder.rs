//! A drill in its folder: the plan, the journal, the outbox and the photographs.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};
use std::time::Duration;

use caucus::UnitId;
use cluster_client::clock::{Clock as _, SystemClock};
use cluster_client::disk::Directory;
use cluster_client::outbox::{Entry, Outbox};
use cluster_client::{Advise, CliError, CliResult, Exit, OrFail, file_io, shell};
use drill::{Event, Journal, JournalEntry, Photograph, Plan, Random, StepResult};
use files::dates::timestamp;
use print::pdf::Paper;
use print::pdf::statement::Statement;
use receipt::{Election, Fingerprint};
use serde::{Deserialize, Serialize};
use setup::folder::Folder;
use tlog::UnixSeconds;

use crate::chairs::{PlayedStep, StepReply};
use crate::photograph::{Album, photograph};

/// The plan has every figure of every precinct, so it grows with the contests too.
const MAX_FILE_BYTES: u64 = 2 * 1024 * 1024 * 1024;

pub const PLAN_FILE: &str = "plan.json";
/// The file with the players' numbers, for `tally headquarters chairs`.
pub const CHAIRS_LIST: &str = "chairs.csv";
const JOURNAL_FILE: &str = "journal.jsonl";

/// Headquarters lists a chair as late this long after the end of her caucus.
const LATE_AFTER: Duration = Duration::from_mins(45);

#[derive(Debug, Serialize, Deserialize)]
pub struct SavedPlan {
    pub format: PlanFormat,
    pub fingerprint: String,
    /// The size of the log when the plan was made. It keeps the ids of two drills with one seed apart.
    pub leaves: u64,
    pub chairs: PathBuf,
    pub paper: Paper,
    /// Whether the leading node is to be switched off.
    pub outage: bool,
    /// The names of each unit's files.
    pub photographs: BTreeMap<String, Vec<String>>,
    pub plan: Plan,
}

#[derive(Debug, Serialize, Deserialize)]
pub enum PlanFormat {
    #[serde(rename = "precinct-tally/drill/v1")]
    V1,
}

#[derive(Debug)]
pub struct Drill {
    pub folder: Folder,
    pub saved_plan: SavedPlan,
}

pub(crate) fn command_line(verb: &str, folder: &Path) -> String {
    format!("tally drill {verb} {}", shell::quote_path(folder))
}

impl Drill {
    /// Fails if the plan is for another election.
    pub fn open(folder: &Path, election: Fingerprint) -> CliResult<Self> {
        let path = folder.join(PLAN_FILE);
        let saved_plan: SavedPlan = file_io::read_up_to(&path, MAX_FILE_BYTES)
            .and_then(|bytes| serde_json::from_slice(&bytes).or_unreadable(&path))
            .advise("give a folder that `tally drill plan` wrote")?;
        if saved_plan.fingerprint != election.to_string() {
            let planned = saved_plan.fingerprint;
            let why = format!("its fingerprint is {planned}, and the bundle's is {election}");
            let failure = CliError::usage("the drill was planned for another election").why(why);
            let advice = "source the `tally.env` of that rehearsal, or make a new plan";
            return Err(failure.advise(advice));
        }
        let folder = Folder::at(folder);
        Ok(Self { folder, saved_plan })
    }

    /// Writes a document as a PDF on the plan's paper.
    pub(crate) fn write_pdf(&self, name: &str, document: &Statement) -> CliResult<()> {
        let pdf = document
            .to_pdf(self.saved_plan.paper)
            .or_fail(Exit::Failed, format!("cannot draw `{name}`"))?;
        self.folder.write(name, pdf)
    }

    /// Draws the plan's photographs, and notes their files. `progress` hears how many units are done.
    pub(crate) fn draw_photographs(
        &mut self,
        election: &Election,
        progress: impl Fn(usize),
    ) -> CliResult<()> {
        for (done_count, unit_plan) in self.saved_plan.plan.units.iter().enumerate() {
            let Some(Photograph { degrees, .. }) = unit_plan.photograph else {
                continue;
            };
            let unit = &unit_plan.unit;
            let blotted_cell = unit_plan.blotted_cell();
            let paper = &unit_plan.paper;
            let pages = photograph(election, Some(unit), paper, blotted_cell, degrees)
                .or_fail(Exit::Failed, "cannot draw a photograph")?;
            for (number, page) in (1..).zip(pages) {
                let name = format!("photographs/{}.{number}.jpg", unit.id);
                self.folder.write(&name, page)?;
                let names = self.saved_plan.photographs.entry(unit.id.to_string());
                names.or_default().push(name);
            }
            progress(done_count);
        }
        Ok(())
    }

    pub fn command_line(&self, verb: &str) -> String {
        command_line(verb, self.folder.root())
    }

    pub(crate) fn id_seed(&self) -> u64 {
        let SavedPlan { plan, leaves, .. } = &self.saved_plan;
        Random::fork(plan.seed, &leaves.to_string()).next_u64()
    }

    /// The outbox that all chairs of the drill share.
    pub(crate) fn outbox(&self) -> CliResult<Outbox<Directory>> {
        let path = self.folder.path("outbox");
        Directory::open(&path).map(Outbox::new).or_unwritable(&path)
    }

    pub(crate) fn outbox_entries(&self) -> CliResult<Vec<Entry>> {
        self.outbox()?.list().or_unreadable(self.folder.root())
    }

    /// Fails if a photograph is missing, so that a run does not stop halfway.
    pub(crate) fn album(&self) -> CliResult<Album> {
        let mut album = Album::default();
        for (unit, names) in &self.saved_plan.photographs {
            let paths: Vec<PathBuf> = names.iter().map(|name| self.folder.path(name)).collect();
            for path in &paths {
                File::open(path)
                    .or_unreadable(path)
                    .advise("copy the drill's whole folder, or make a new plan")?;
            }
            let unit = UnitId::parse(unit).or_unreadable(&self.folder.path(PLAN_FILE))?;
            album.0.insert(unit, paths);
        }
        Ok(album)
    }

    /// Whether earlier runs have played every step.
    pub fn has_ended(&self) -> CliResult<bool> {
        let plan = &self.saved_plan.plan;
        Ok(self.journal()?.steps_to_come(plan).is_empty())
    }

    /// What has happened so far. It is empty before the first run.
    pub(crate) fn journal(&self) -> CliResult<Journal> {
        let lines = self.complete_lines()?;
        let entries = serde_json::Deserializer::from_slice(&lines).into_iter();
        let journal = entries.collect::<Result<_, _>>().map(Journal);
        journal.or_unreadable(&self.folder.path(JOURNAL_FILE))
    }

    pub(crate) fn continue_journal(&self, clock: SystemClock) -> CliResult<JournalWriter> {
        self.folder.write(JOURNAL_FILE, self.complete_lines()?)?;
        let path = self.folder.path(JOURNAL_FILE);
        let file = File::options().append(true).open(&path);
        Ok(JournalWriter {
            file: file.or_unwritable(&path)?,
            path,
            clock,
            earlier_runs: self.journal()?.elapsed(),
        })
    }

    /// The journal without a last line that a crash has cut off. That line's step is played again.
    fn complete_lines(&self) -> CliResult<Vec<u8>> {
        let path = self.folder.path(JOURNAL_FILE);
        if !path.exists() {
            return Ok(Vec::new());
        }
        let mut bytes = file_io::read_up_to(&path, MAX_FILE_BYTES)?;
        let last = bytes.iter().rposition(|byte| *byte == b'\n');
        bytes.truncate(last.map_or(0, |end| end + 1));
        Ok(bytes)
    }

    /// The end of the caucuses in UTC for `tally headquarters chairs`. If the drill runs from now on, silent chairs
    /// become late when the last report has come.
    pub fn caucuses_end(&self) -> CliResult<String> {
        let last_arrival = self.saved_plan.plan.last_arrival();
        let remaining = last_arrival.saturating_sub(self.journal()?.elapsed());
        let end = (SystemClock::start().unix().get() + remaining.as_secs())
            .saturating_sub(LATE_AFTER.as_secs());
        let end = timestamp(UnixSeconds::new(end));
        Ok(end.strftime("%Y-%m-%dT%H:%M:%S").to_string())
    }
}

/// Appends to the journal. It does not sync, because the outbox is durable and a repeated step has no second effect.
#[derive(Debug)]
pub(crate) struct JournalWriter {
    file: File,
    path: PathBuf,
    clock: SystemClock,
    earlier_runs: Duration,
}

impl JournalWriter {
    /// The drill's clock.
    pub(crate) fn now(&self) -> Duration {
        self.earlier_runs + self.clock.monotonic()
    }

    pub(crate) fn write_step(&self, played_step: PlayedStep<'_>) -> CliResult<()> {
        let (leaf, refusal) = match played_step.answer {
            StepReply::Receipted(_, receipt) => (Some(receipt.index().get()), None),
            StepReply::Done => (None, None),
            StepReply::Refused(why) => (None, Some(why)),
        };
        self.write(Event::Step(StepResult {
            number: played_step.step.number,
            unit: played_step.step.unit.to_string(),
            action: played_step.step.action.name().to_owned(),
            took_ms: millis(played_step.answered_at.saturating_sub(played_step.sent_at)),
            leaf,
            refusal,
        }))
    }

    /// Appends an event with the present time.
    pub(crate) fn write(&self, event: Event) -> CliResult<()> {
        let entry = JournalEntry {
            at_ms: millis(self.now()),
            time: self.clock.unix().get(),
            event,
        };
        let line = serde_json::to_string(&entry).map_err(io::Error::from);
        line.and_then(|line| (&self.file).write_all((line + "\n").as_bytes()))
            .or_unwritable(&self.path)
    }
}

fn millis(duration: Duration) -> u64 {
    u64::try_from(duration.as_millis()).unwrap_or(u64::MAX)
}
