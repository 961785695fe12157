//! A rehearsal on this computer. Its folder has what `tally election new --development` writes, and the file
//! `rehearsal.toml`.

mod nodes;
mod ports;
mod proxy;
mod reset;
mod staff;
mod startup;

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use caucus::Unit;
use cluster_client::{CliError, CliResult, Narrator, shell};
use drill::{Mistake, Workload};
use print::pdf::Paper;
use receipt::{Election, Fingerprint};
use serde::{Deserialize, Serialize};
use setup::folder::Folder;

pub use self::nodes::Nodes;
pub use self::ports::Ports;
pub use self::proxy::{Proxy, lan_address};
pub use self::reset::read_acts_to_keep;
use self::staff::SavedCard;
use crate::photograph::can_photograph;
use crate::plan::PlanSettings;
use crate::records::VerifiedLog;
use crate::unit_choice::UnitChoice;

pub const SETTINGS_FILE: &str = "rehearsal.toml";

/// The step that gives empty nodes their election and makes the cards work.
const START_STEP: &str = "start";

pub const DRILL_FOLDER: &str = "drill";

/// The act with which a drill publishes stays out of the user's outbox.
pub const DRILL_OUTBOX: &str = "nodes/outbox";

#[derive(Debug, Clone)]
pub struct Rehearsal {
    pub folder: Folder,
    pub election: Arc<Election>,
    pub settings: Settings,
}

/// What a rehearsal keeps between two runs.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Settings {
    /// The hash of the list of precincts; the sample has none.
    pub list_hash: Option<String>,
    pub ports: Ports,
    pub paper: Paper,
    /// The entries of the outbox that an empty log gets again, in order.
    kept_acts: Vec<String>,
    cards: Vec<SavedCard>,
}

impl Settings {
    /// The settings of a new rehearsal, with a card for each person in the list `staff`.
    pub fn new(list_hash: Option<String>, ports: Ports, staff: &Path) -> CliResult<Self> {
        Ok(Self {
            list_hash,
            ports,
            paper: Paper::Letter,
            kept_acts: Vec::new(),
            cards: staff::new_cards(staff)?,
        })
    }

    pub fn read(folder: &Folder) -> CliResult<Self> {
        if folder.has(SETTINGS_FILE) {
            return folder.read_toml(SETTINGS_FILE);
        }
        let root = folder.root().display();
        let what = format!("`tally rehearse` did not make the folder `{root}`");
        Err(CliError::usage(what).advise("give a list of precincts, or the folder of a rehearsal"))
    }
}

impl Rehearsal {
    /// Makes the folder ready for nodes at these ports, and saves the settings.
    pub fn prepare(
        &mut self,
        narrator: impl Narrator,
        ports: Ports,
        resets: bool,
    ) -> CliResult<()> {
        let keeps_log = self.has_started() && !resets;
        if keeps_log && ports != self.settings.ports {
            let what = "nodes that have a log cannot move to other ports";
            return Err(CliError::usage(what).advise("leave --base-port out, or add --reset"));
        }
        nodes::expect_none_running(&self.folder)?;
        ports.expect_free()?;
        if !keeps_log {
            self.clear_log(narrator)?;
        }
        self.settings.ports = ports;
        self.folder.write_toml(SETTINGS_FILE, &self.settings)
    }

    fn has_started(&self) -> bool {
        self.folder.is_step_done(START_STEP)
    }

    pub fn fingerprint(&self) -> Fingerprint {
        Fingerprint::of(*self.election.genesis())
    }

    pub fn resume_command(&self) -> String {
        format!("tally rehearse {}", shell::quote_path(self.folder.root()))
    }

    /// The file of a person's key, such as that of the first `publisher`.
    pub fn key_file(&self, role: &str, number: u8) -> PathBuf {
        let name = format!("keys/{role}/{role}-{number}.key");
        self.folder.path(&name)
    }

    /// The reader's key, if the election has an embargo.
    pub fn reader_key_file(&self) -> Option<PathBuf> {
        let has_embargo = self.election.latest_version().rules().has_embargo();
        has_embargo.then(|| self.key_file("reader", 1))
    }

    /// The precinct whose chair the user plays.
    pub fn user_unit(&self) -> CliResult<&Unit> {
        let reissued_units = self.units_with_later_cards()?;
        let units = self.election.latest_version().roster().units();
        let unit =
            units.min_by_key(|unit| (unit.id.is_canary(), reissued_units.contains(&unit.id)));
        unit.ok_or_else(|| CliError::usage("the rehearsal has no precinct"))
    }

    /// One person must manage the work, so even a long list gets one mistake of each kind, one call and one photograph.
    pub fn drill_settings(&self, log: &VerifiedLog<'_>, minutes: u16) -> CliResult<PlanSettings> {
        let mut unreported_count = 0;
        for unit in log.roster()?.real_units() {
            unreported_count += usize::from(log.view.head(&unit.id)?.is_none());
        }
        let usual = Workload::usual(unreported_count);
        Ok(PlanSettings {
            folder: self.folder.path(DRILL_FOLDER),
            chair_keys_folder: self.folder.path("chairs"),
            minutes,
            mistakes: Some((unreported_count / 2).min(Mistake::ALL.len())),
            calls: Some(usual.calls.min(1)),
            photographs: Some(usual.photographs.min(can_photograph().into())),
            players: None,
            has_outage: false,
            seed: None,
            paper: self.settings.paper,
            units: UnitChoice {
                except: BTreeSet::from([self.user_unit()?.id.clone()]),
                ..UnitChoice::default()
            },
        })
    }
}
