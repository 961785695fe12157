//! `tally drill plan`: writes the folder of a drill. It sends nothing.

use std::path::{Path, PathBuf};

use clap::Args;
use cluster_client::shell;
use drill::{Channel, UnitPlan};
use rehearsal::plan_tables::{read_players, read_precincts, read_sheets};
use rehearsal::{CALLERS_PDF, DRILL_LEADER_PDF, Drill, PlanSettings, UnitChoice, VerifiedLog};
use serde::Serialize;

use super::{expect_rehearsal, node_source, read_log};
use crate::cli::block_on;
use crate::cli::headquarters::publish::require_county_in;
use crate::cli::shared::output::count_with_noun;
use crate::cli::shared::paper_size::PaperSize;
use crate::cli::shared::{
    Advise, CliError, CliResult, Exit, NetworkAndBundleFlags, Output, Progress, ReadKeyFlag,
    file_io, warn,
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

/// The options that choose precincts.
#[derive(Debug, Args)]
#[command(next_help_heading = "Precincts")]
struct UnitOptions {
    /// Play only this county. Repeat it for each [default: all].
    #[arg(long, value_name = "NAME")]
    county: Vec<String>,
    /// Play only this share of the precincts, such as 1/3. The others remain for later drills.
    #[arg(long, value_name = "SHARE", value_parser = parse_share)]
    share: Option<(usize, usize)>,
    /// A list of precincts whose real chairs will report.
    #[arg(long, value_name = "FILE")]
    except: Option<PathBuf>,
    /// A table of true figures, as for `tally compare`. Only its precincts are played.
    #[arg(long, value_name = "FILE")]
    sheets: Option<PathBuf>,
}

#[derive(Debug, Serialize)]
struct PlanSummary {
    folder: String,
    seed: u64,
    minutes: u16,
    units: usize,
    faults: usize,
    calls: usize,
    photographs: usize,
}

impl PlanDrill {
    pub(super) fn run(self, output: Output) -> CliResult {
        expect_rehearsal(&self.remote.bundle_flags)?;
        file_io::expect_empty(&self.out).advise("give a new folder with --out DIR")?;
        let players = self.players.map(|it| read_players(&it, warn)).transpose()?;
        let source = node_source(self.remote, self.reader);
        let reader_key = self.chairs.with_file_name(READER_KEY_FILE);
        let drill = block_on(read_log(output, &source, |log| {
            let settings = PlanSettings {
                folder: self.out,
                chair_keys_folder: self.chairs,
                minutes: self.minutes,
                mistakes: self.faults,
                calls: self.calls,
                photographs: self.photographs,
                players,
                has_outage: !self.no_outage,
                seed: self.seed,
                paper: self.paper.into(),
                units: self.units.choice(log)?,
            };
            write_plan(output, log, &settings)
        }));
        let drill = drill.map_err(|failure| advise_reader_key(failure, &reader_key))?;
        show(output, &drill)
    }
}

/// Where the folder of `tally rehearse` has the reader's key, beside the chairs' folder.
const READER_KEY_FILE: &str = "keys/reader/reader-1.key";

/// A rehearsal's folder has a key that reads the log under an embargo, so the advice names that file.
fn advise_reader_key(failure: CliError, file: &Path) -> CliError {
    if failure.exit != Exit::Refused || !file.is_file() {
        return failure;
    }
    let key = shell::quote_path(file);
    failure.advise(format!(
        "add --read-key {key}, which is the key of the rehearsal's reader"
    ))
}

impl UnitOptions {
    fn choice(self, log: &VerifiedLog<'_>) -> CliResult<UnitChoice> {
        let rules = &log.rules()?;
        let roster = &log.roster()?;
        let counties = self.county.iter().map(|it| require_county_in(roster, it));
        let except = self.except.map(|file| read_precincts(&file, roster, warn));
        let true_sheets = self.sheets.map(|it| read_sheets(&it, rules, roster, warn));
        Ok(UnitChoice {
            counties: counties.collect::<CliResult<_>>()?,
            share: self.share,
            except: except.transpose()?.unwrap_or_default(),
            true_sheets: true_sheets.transpose()?,
        })
    }
}

pub(in crate::cli::guided) fn write_plan(
    output: Output,
    log: &VerifiedLog<'_>,
    settings: &PlanSettings,
) -> CliResult<Drill> {
    let roster = log.election.latest_version().roster();
    let progress = Progress::for_precincts(output, "planning the drill of", roster);
    settings.write(output, log, |done| progress.set_done(done))
}

fn show(output: Output, drill: &Drill) -> CliResult {
    let plan = &drill.saved_plan.plan;
    let units = &plan.units;
    let count = |matches: fn(&UnitPlan) -> bool| units.iter().filter(|it| matches(it)).count();
    let summary = PlanSummary {
        folder: drill.folder.root().display().to_string(),
        seed: plan.seed,
        minutes: plan.minutes,
        units: units.len(),
        faults: count(|it| it.mistake.is_some()),
        calls: count(|it| it.channel == Channel::Call),
        photographs: count(|it| it.photograph.is_some()),
    };
    output.print_result("tally.drill-plan/v1", &summary, || {
        let callers = match count(|it| it.player.is_some()) {
            0 => String::new(),
            chairs => format!(
                "Players  print {}: the figures of {}\n",
                drill.folder.quoted_path(CALLERS_PDF),
                count_with_noun(chairs, "chair")
            ),
        };
        format!(
            "Planned {} in {}, with seed {}. Nothing was sent.\n\
             Headquarters gets {}, {} and {}, including those that show mistakes.\n\n\
             You      print {}: the timetable and the answers\n{callers}Start    {}",
            count_with_noun(units.len(), "precinct"),
            count_with_noun(plan.minutes, "minute"),
            plan.seed,
            count_with_noun(summary.faults, "mistake"),
            count_with_noun(summary.calls, "call"),
            count_with_noun(summary.photographs, "photograph"),
            drill.folder.quoted_path(DRILL_LEADER_PDF),
            drill.command_line("run"),
        )
    })
}

fn parse_share(text: &str) -> Result<(usize, usize), &'static str> {
    let percent = text.strip_suffix('%').map(|percent| (percent, "100"));
    let parts = percent.or_else(|| text.split_once('/'));
    let number = |text: &str| text.trim().parse::<u16>().ok().map(usize::from);
    let share = parts.and_then(|(part, whole)| number(part).zip(number(whole)));
    share
        .filter(|(part, whole)| (1..=*whole).contains(part))
        .ok_or("write a share such as 1/3 or 25%")
}
