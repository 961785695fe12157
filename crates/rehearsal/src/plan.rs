//! Plans a drill, and writes its folder. Nothing is sent.

use std::collections::BTreeMap;
use std::path::PathBuf;

use caucus::{ElectionRules, Unit, Worksheet};
use cluster_client::random::{Random as _, SystemRandom};
use cluster_client::{Advise, CliError, CliResult, Exit, Narrator, OrFail};
use drill::{Plan, Planner, Player, Workload};
use print::pdf::Paper;
use receipt::Fingerprint;
use setup::folder::Folder;

use crate::drill_folder::{Drill, PLAN_FILE, PlanFormat, SavedPlan};
use crate::handouts::Handouts;
use crate::photograph::can_photograph;
use crate::records::VerifiedLog;
use crate::unit_choice::UnitChoice;
use crate::units::{playable_units, players_codes};

const POPPLER_ADVICE: &str = "install Poppler, on Debian with `apt-get install poppler-utils`";

/// What the drill's leader decides. A number that is `None` has its usual value.
#[derive(Debug)]
pub struct PlanSettings {
    /// The drill's folder, which must be new or empty.
    pub folder: PathBuf,
    pub chair_keys_folder: PathBuf,
    pub minutes: u16,
    pub mistakes: Option<usize>,
    pub calls: Option<usize>,
    pub photographs: Option<usize>,
    /// `None` for one player in the room.
    pub players: Option<Vec<Player>>,
    /// Whether the leading node is to be switched off.
    pub has_outage: bool,
    pub seed: Option<u64>,
    pub paper: Paper,
    pub units: UnitChoice,
}

impl PlanSettings {
    /// Writes the folder whole or not at all. `progress` hears how many units are done.
    pub fn write(
        &self,
        narrator: impl Narrator,
        log: &VerifiedLog<'_>,
        progress: impl Fn(usize),
    ) -> CliResult<Drill> {
        let rules = &log.rules()?;
        let roster = &log.roster()?;
        let random_seed = u64::from(u32::from_le_bytes(SystemRandom.array()));
        let seed = self.seed.unwrap_or(random_seed);
        let playable = &playable_units(narrator, log, roster, &self.chair_keys_folder)?;
        let sheets = self.units.sheets(narrator, seed, rules, roster, playable)?;
        let saved_plan = SavedPlan {
            format: PlanFormat::V1,
            fingerprint: Fingerprint::of(*log.election.genesis()).to_string(),
            leaves: log.view.tree_size()?.get(),
            chairs: std::path::absolute(&self.chair_keys_folder)
                .or_unreadable(&self.chair_keys_folder)?,
            paper: self.paper,
            outage: self.has_outage,
            photographs: BTreeMap::new(),
            plan: self.plan(narrator, seed, rules, &sheets)?,
        };
        let codes = &players_codes(log, &self.chair_keys_folder, &saved_plan.plan)?;
        Folder::at(&self.folder).fill(|temporary_folder| {
            let folder = temporary_folder.clone();
            let mut drill = Drill { folder, saved_plan };
            drill.draw_photographs(log.election, progress)?;
            let handouts = Handouts {
                drill: &drill,
                folder: &self.folder,
                rules,
                roster,
                codes,
            };
            handouts.write()?;
            let json = serde_json::to_vec_pretty(&drill.saved_plan)
                .or_unwritable(temporary_folder.root())?;
            temporary_folder.write(PLAN_FILE, json)?;
            drill.folder = Folder::at(&self.folder);
            Ok(drill)
        })
    }

    fn plan(
        &self,
        narrator: impl Narrator,
        seed: u64,
        rules: &ElectionRules,
        sheets: &[(Unit, Worksheet)],
    ) -> CliResult<Plan> {
        let can_photograph = can_photograph();
        let photographs = if can_photograph {
            self.photographs
        } else if self.photographs.is_some_and(|count| count > 0) {
            return Err(CliError::usage("cannot draw photographs").advise(POPPLER_ADVICE));
        } else {
            narrator.warn(&format!(
                "the drill has no photographs, so secretaries and players give the true figures; for photographs, {POPPLER_ADVICE}"
            ));
            Some(0)
        };
        // Numbers with 555-01 are reserved for fiction.
        let player_in_room = [Player {
            name: "Player with callers.pdf".to_owned(),
            phone: "515 555 0199".to_owned(),
        }];
        let planner = Planner {
            rules,
            seed,
            minutes: self.minutes,
            workload: Workload::with_defaults(sheets.len(), self.mistakes, self.calls, photographs),
            players: self.players.as_deref().unwrap_or(&player_in_room),
            can_photograph,
        };
        planner
            .plan(sheets)
            .or_fail(Exit::Usage, "the drill has too few precincts")
            .advise("lower --faults, --calls or --photographs")
    }
}
