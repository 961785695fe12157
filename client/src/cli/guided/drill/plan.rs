//! `tally drill plan`: writes the folder of a drill. It sends nothing.

use std::collections::BTreeMap;
use std::path::PathBuf;

use clap::Args;
use cluster_client::random::{Random as _, SystemRandom};
use drill::{Channel, Planner, Player, UnitPlan, Workload};
use receipt::{Election, Fingerprint};
use rehearsal::{
    CALLERS_PDF, DRILL_LEADER_PDF, Drill, Handouts, PlanFormat, SavedPlan, can_photograph,
};
use serde_json::json;

use super::lists;
use super::log::{self, READ_ERROR, VerifiedLog, require_some};
use super::units::{self, UnitOptions};
use crate::cli::block_on;
use crate::cli::guided::folder::Folder;
use crate::cli::shared::output::counted;
use crate::cli::shared::paper_size::PaperSize;
use crate::cli::shared::{
    Advise, CliError, CliResult, Exit, NetworkAndBundleFlags, OrFail, Output, Progress,
    ReadKeyFlag, file_io, warn,
};

/// Invent a night with mistakes, and write what the drill's leader and the players need.
#[derive(Debug, Args)]
#[command(after_help = "\
The plan takes the precincts that have no report, and sends nothing. Players are people who answer
the telephone as chairs, and read their figures from callers.pdf. Keep the folder away from
headquarters: it has the answers. Photographs need the package poppler-utils.

Examples:
  tally drill plan --chairs sealed/chairs --players players.csv
  tally drill plan --chairs sealed/chairs --share 1/20 --minutes 10 --faults 6 --out short-drill")]
pub(crate) struct PlanDrill {
    /// The folder with the rehearsal's keys and telephone codes of chairs.
    #[arg(long, value_name = "DIR")]
    chairs: PathBuf,
    /// The new folder of the drill.
    #[arg(long, value_name = "DIR", default_value = "drill")]
    out: PathBuf,
    /// How long the drill lasts.
    #[arg(long, value_name = "NUMBER", default_value_t = 60, value_parser = clap::value_parser!(u16).range(1..=1440))]
    minutes: u16,
    /// How many precincts get a planted mistake [default: one in six].
    #[arg(long, value_name = "NUMBER")]
    faults: Option<usize>,
    /// How many others ask to be called [default: one in 45].
    #[arg(long, value_name = "NUMBER")]
    calls: Option<usize>,
    /// How many others send only a photograph [default: one in 18].
    #[arg(long, value_name = "NUMBER")]
    photographs: Option<usize>,
    /// The players' names and telephone numbers [default: one player in the room].
    #[arg(long, value_name = "FILE")]
    players: Option<PathBuf>,
    /// Do not ask for the leading node to be switched off.
    #[arg(long)]
    no_outage: bool,
    /// The same number gives the same plan again [default: a random one].
    #[arg(long, value_name = "NUMBER")]
    seed: Option<u64>,
    /// The size of the paper.
    #[arg(long, value_enum, default_value = "letter")]
    paper: PaperSize,
    #[command(flatten)]
    units: UnitOptions,
    #[command(flatten)]
    remote: NetworkAndBundleFlags,
    #[command(flatten)]
    reader: ReadKeyFlag,
}

const POPPLER_ADVICE: &str = "install Poppler, on Debian with `apt-get install poppler-utils`";

impl PlanDrill {
    pub(super) fn run(self, output: Output) -> CliResult {
        log::expect_rehearsal(&self.remote.trust)?;
        file_io::expect_empty(&self.out).advise("give a new folder with --out DIR")?;
        let players = match &self.players {
            Some(file) => lists::read_players(file)?,
            // Numbers with 555-01 are reserved for fiction.
            None => vec![Player {
                name: "Player with callers.pdf".to_owned(),
                phone: "515 555 0199".to_owned(),
            }],
        };
        let log_source = log::node_source(&self.remote, &self.reader);
        let drill = block_on(log::read(output, &log_source, |log| {
            Folder::at(&self.out).fill(|hidden| self.write_drill(output, log, &players, hidden))
        }))?;
        let folder = self.out;
        show(output, &Drill { folder, ..drill })
    }

    fn write_drill(
        &self,
        output: Output,
        log: &VerifiedLog<'_>,
        players: &[Player],
        hidden: &Folder,
    ) -> CliResult<Drill> {
        let rules = &require_some(log.view.rules())?;
        let roster = &require_some(log.view.roster())?;
        let [a, b, c, d, ..] = SystemRandom.id();
        let seed = self
            .seed
            .unwrap_or_else(|| u32::from_le_bytes([a, b, c, d]).into());
        let telephone_codes = &units::playable_units_with_codes(log, &self.chairs)?;
        let sheets = self.units.sheets(seed, rules, roster, telephone_codes)?;
        let can_photograph = self.can_photograph()?;
        let photographs = if can_photograph {
            self.photographs
        } else {
            Some(0)
        };
        let amounts = Workload::with_defaults(sheets.len(), self.faults, self.calls, photographs);
        let planner = Planner {
            rules,
            seed,
            minutes: self.minutes,
            workload: amounts,
            players,
            can_photograph,
        };
        let plan = planner
            .plan(&sheets)
            .or_fail(Exit::Usage, "the drill has too few precincts")
            .advise("lower --faults, --calls or --photographs")?;
        let size = log.view.tree_size().or_fail(Exit::Failed, READ_ERROR)?;
        let saved = SavedPlan {
            format: PlanFormat::V1,
            fingerprint: Fingerprint::of(*log.election.genesis()).to_string(),
            leaves: size.get(),
            chairs: std::path::absolute(&self.chairs).or_unreadable(&self.chairs)?,
            paper: self.paper.into(),
            outage: !self.no_outage,
            photographs: BTreeMap::new(),
            plan,
        };
        let mut drill = Drill {
            folder: hidden.root().to_owned(),
            saved,
        };
        draw_photographs(output, &mut drill, log.election)?;
        Handouts {
            drill: &drill,
            folder: &self.out,
            rules,
            roster,
            codes: telephone_codes,
        }
        .write()?;
        drill.save()?;
        Ok(drill)
    }

    fn can_photograph(&self) -> CliResult<bool> {
        if can_photograph() {
            return Ok(true);
        }
        if self.photographs.is_some_and(|count| count > 0) {
            return Err(CliError::usage("cannot draw photographs").advise(POPPLER_ADVICE));
        }
        warn(&format!(
            "the drill has no photographs, so secretaries and players give the true figures; for photographs, {POPPLER_ADVICE}"
        ));
        Ok(false)
    }
}

fn draw_photographs(output: Output, drill: &mut Drill, election: &Election) -> CliResult<()> {
    let units = drill.saved.plan.units.iter();
    let total = units.filter(|it| it.photograph.is_some()).count();
    let progress = Progress::start(output, "drawing", total, "photographs");
    Ok(drill.draw_photographs(election, |done| progress.set_done(done))?)
}

fn show(output: Output, drill: &Drill) -> CliResult {
    let plan = &drill.saved.plan;
    let units = &plan.units;
    let count = |matches: fn(&UnitPlan) -> bool| units.iter().filter(|it| matches(it)).count();
    let mistakes = count(|it| it.mistake.is_some());
    let calls = count(|it| it.channel == Channel::Call);
    let photographs = count(|it| it.photograph.is_some());
    let played_units = count(|it| it.player.is_some());
    let value = json!({
        "folder": drill.folder.display().to_string(),
        "seed": plan.seed,
        "minutes": plan.minutes,
        "units": units.len(),
        "faults": mistakes,
        "calls": calls,
        "photographs": photographs,
    });
    output.result("tally.drill-plan/v1", &value, || {
        let callers = if played_units > 0 {
            format!(
                "Players  print {}: the figures of {}\n",
                drill.quoted_path(CALLERS_PDF),
                counted(played_units, "chair")
            )
        } else {
            String::new()
        };
        format!(
            "Planned {} in {}, with seed {}. Nothing was sent.\n\
             Headquarters gets {}, {} and {}, including those that show mistakes.\n\n\
             You      print {}: the timetable and the answers\n{callers}Start    {}",
            counted(units.len(), "precinct"),
            counted(plan.minutes, "minute"),
            plan.seed,
            counted(mistakes, "mistake"),
            counted(calls, "call"),
            counted(photographs, "photograph"),
            drill.quoted_path(DRILL_LEADER_PDF),
            drill.command("run"),
        )
    })
}
