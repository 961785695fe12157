//! A drill in its folder: the plan, the journal, the outbox and the photographs.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, Write as _};
use std::path::PathBuf;
use std::time::Duration;

use caucus::UnitId;
use client_core::clock::{Clock as _, SystemClock, timestamp};
use client_core::disk::Directory;
use client_core::outbox::Outbox;
use client_core::shell;
use drill::{Event, Journal, JournalEntry, Plan, Random};
use drill_client::Album;
use note::UnixSeconds;
use receipt::Fingerprint;
use serde::{Deserialize, Serialize};

use crate::cli::guided::folder::Folder;
use crate::cli::shared::paper_size::PaperSize;
use crate::cli::shared::{Advise, Exit, Failure, OrFail, Outcome, files};

pub(in crate::cli::guided) const PLAN: &str = "plan.json";
pub(in crate::cli::guided) const CHAIRS_LIST: &str = "chairs.csv";
const JOURNAL: &str = "journal.jsonl";

/// Headquarters lists a chair as late this long after the end of her caucus.
const LATE: Duration = Duration::from_mins(45);

/// The content of `plan.json`.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct SavedPlan {
    pub(super) format: Format,
    pub(super) fingerprint: String,
    /// The size of the log when the plan was made. It keeps the ids of two drills with one seed apart.
    pub(super) leaves: u64,
    /// The folder with the chairs' keys.
    pub(super) chairs: PathBuf,
    pub(super) paper: PaperSize,
    /// Whether the leading node is to be switched off.
    pub(super) outage: bool,
    /// The names of each unit's files.
    pub(super) photographs: BTreeMap<String, Vec<String>>,
    pub(super) plan: Plan,
}

#[derive(Debug, Serialize, Deserialize)]
pub(super) enum Format {
    #[serde(rename = "precinct-tally/drill/v1")]
    V1,
}

/// A drill that was planned.
#[derive(Debug)]
pub(in crate::cli::guided) struct Drill {
    pub(super) folder: Folder,
    pub(super) saved: SavedPlan,
}

impl Drill {
    /// Fails if the plan is for another election.
    pub(in crate::cli::guided) fn open(folder: Folder, election: Fingerprint) -> Outcome<Self> {
        let path = folder.path(PLAN);
        let read = files::read(&path)
            .and_then(|bytes| serde_json::from_slice(&bytes).or_unreadable(&path));
        let saved: SavedPlan = read.now("give a folder that `tally drill plan` wrote")?;
        if saved.fingerprint != election.to_string() {
            return Err(
                Failure::new(Exit::Usage, "the drill was planned for another election")
                    .why(format!(
                        "its fingerprint is {}, and the bundle's is {election}",
                        saved.fingerprint
                    ))
                    .now("source the `tally.env` of that rehearsal, or make a new plan"),
            );
        }
        Ok(Self { folder, saved })
    }

    /// `tally drill VERB` for this folder.
    pub(super) fn command(&self, verb: &str) -> String {
        format!("tally drill {verb} {}", shell::path(self.folder.root()))
    }

    /// The seed of the notes' ids.
    pub(super) fn id_seed(&self) -> u64 {
        Random::fork(self.saved.plan.seed, &self.saved.leaves.to_string()).number()
    }

    pub(super) fn outbox(&self) -> Outcome<Outbox<Directory>> {
        let path = self.folder.path("outbox");
        Directory::open(&path).map(Outbox::new).or_unwritable(&path)
    }

    /// Fails if a photograph is missing, so that a run does not stop halfway.
    pub(super) fn album(&self) -> Outcome<Album> {
        let mut album = Album::default();
        for (unit, names) in &self.saved.photographs {
            let paths: Vec<PathBuf> = names.iter().map(|name| self.folder.path(name)).collect();
            for path in &paths {
                File::open(path)
                    .or_unreadable(path)
                    .now("copy the drill's whole folder, or make a new plan")?;
            }
            album.0.insert(
                UnitId::parse(unit).or_unreadable(&self.folder.path(PLAN))?,
                paths,
            );
        }
        Ok(album)
    }

    pub(super) fn journal(&self) -> Outcome<Journal> {
        let lines = self.whole_lines()?;
        let entries: Result<_, _> = serde_json::Deserializer::from_slice(&lines)
            .into_iter()
            .collect();
        entries
            .map(Journal)
            .or_unreadable(&self.folder.path(JOURNAL))
    }

    /// Continues the journal and the drill's clock.
    pub(super) fn continue_journal(&self, clock: SystemClock) -> Outcome<JournalWriter> {
        self.folder.write(JOURNAL, self.whole_lines()?)?;
        let path = self.folder.path(JOURNAL);
        let file = File::options()
            .append(true)
            .open(&path)
            .or_unwritable(&path)?;
        Ok(JournalWriter {
            file,
            path,
            clock,
            before: self.journal()?.elapsed(),
        })
    }

    /// The journal without a last line that a crash has cut off. That line's step is played again.
    fn whole_lines(&self) -> Outcome<Vec<u8>> {
        if !self.folder.has(JOURNAL) {
            return Ok(Vec::new());
        }
        let mut bytes = files::read(&self.folder.path(JOURNAL))?;
        bytes.truncate(
            bytes
                .iter()
                .rposition(|byte| *byte == b'\n')
                .map_or(0, |end| end + 1),
        );
        Ok(bytes)
    }

    /// The end of the caucuses in UTC for `tally headquarters chairs`. If the drill runs from now on, silent chairs
    /// become late when the last report has come.
    pub(in crate::cli::guided) fn caucuses_end(&self) -> Outcome<String> {
        let left = self
            .saved
            .plan
            .last_arrival()
            .saturating_sub(self.journal()?.elapsed());
        let end =
            (SystemClock::start().unix().get() + left.as_secs()).saturating_sub(LATE.as_secs());
        Ok(timestamp(UnixSeconds::new(end))
            .strftime("%Y-%m-%dT%H:%M:%S")
            .to_string())
    }
}

/// Appends to the journal. It does not sync, because the outbox is durable and a repeated step has no second effect.
#[derive(Debug)]
pub(super) struct JournalWriter {
    file: File,
    path: PathBuf,
    clock: SystemClock,
    before: Duration,
}

impl JournalWriter {
    /// The drill's clock.
    pub(super) fn now(&self) -> Duration {
        self.before + self.clock.monotonic()
    }

    pub(super) fn write(&self, event: Event) -> Outcome<()> {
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

pub(super) fn millis(duration: Duration) -> u64 {
    u64::try_from(duration.as_millis()).unwrap_or(u64::MAX)
}
