//! Chooses the units of a drill, and gives each its true sheet.

use std::path::{Path, PathBuf};

use caucus::{ElectionRules, Roster, Unit, Worksheet};
use clap::Args;
use drill::Random;
use drill::sheets::{first_error, generate};
use rehearsal::words::first_few;
use rehearsal::{PLAYED_FILE, TelephoneCodes, playable_units};

use super::lists;
use super::log::{READ_ERROR, VerifiedLog};
use crate::cli::headquarters::publish::require_county_in;
use crate::cli::shared::output::counted;
use crate::cli::shared::{Advise, CliError, CliResult, Exit, OrFail, warn};
use crate::replay::unit_keys;

/// The options that choose precincts.
#[derive(Debug, Args)]
#[command(next_help_heading = "Precincts")]
pub(super) struct UnitOptions {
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

impl UnitOptions {
    /// The chosen units with their true sheets, in the order of the roster.
    pub(super) fn sheets(
        &self,
        seed: u64,
        rules: &ElectionRules,
        roster: &Roster,
        playable: &TelephoneCodes,
    ) -> CliResult<Vec<(Unit, Worksheet)>> {
        let true_sheets = self.sheets.as_ref();
        let true_sheets = true_sheets
            .map(|file| lists::read_sheets(file, rules, roster))
            .transpose()?;
        let mut units = self.selected_units(roster)?;
        if let Some(true_sheets) = &true_sheets {
            units.retain(|unit| true_sheets.contains_key(&unit.id));
        }
        let (part, whole) = self.share.unwrap_or((1, 1));
        let max_units = (units.len() * part).div_ceil(whole);
        units.retain(|unit| playable.contains_key(&unit.id));
        Random::fork(seed, "units").shuffle(&mut units);
        units.truncate(max_units);
        units.sort_by(|one, other| one.id.cmp(&other.id));
        if units.is_empty() {
            return Err(CliError::usage("no precinct is left for a drill")
                .why(format!("a drill plays only precincts that have no report, and that `{PLAYED_FILE}` beside the keys does not list"))
                .advise("choose other precincts, or begin a new rehearsal; on a laptop, run `tally rehearse` with --reset"));
        }
        let Some(mut true_sheets) = true_sheets else {
            return generate(seed, rules, units)
                .or_fail(Exit::Usage, "cannot invent figures for these rules")
                .advise("give true figures with --sheets FILE");
        };
        let sheets: Vec<_> = units
            .into_iter()
            .filter_map(|unit| true_sheets.remove(&unit.id).map(|sheet| (unit, sheet)))
            .collect();
        warn_of_errors(rules, &sheets);
        Ok(sheets)
    }

    fn selected_units(&self, roster: &Roster) -> CliResult<Vec<Unit>> {
        let counties = self
            .county
            .iter()
            .map(|name| require_county_in(roster, name));
        let counties = counties.collect::<CliResult<Vec<_>>>()?;
        let except = self.except.as_ref();
        let except = except.map(|file| lists::read_precincts(file, roster));
        let except = except.transpose()?.unwrap_or_default();
        let units = roster
            .real_units()
            .filter(|unit| !except.contains(&unit.id));
        let units = units.filter(|unit| {
            counties.is_empty() || counties.iter().any(|id| roster.is_in_county(unit, id))
        });
        Ok(units.cloned().collect())
    }
}

fn warn_of_errors(rules: &ElectionRules, sheets: &[(Unit, Worksheet)]) {
    let errors = sheets.iter().filter_map(|(unit, sheet)| {
        let error = first_error(unit, rules, sheet)?;
        Some(format!("{} ({})", unit.id, error.code))
    });
    let errors: Vec<String> = errors.collect();
    if !errors.is_empty() {
        warn(&format!(
            "the rules will put true sheets under review, which reviewers should leave as they are: {}",
            first_few(&errors)
        ));
    }
}

/// The units that have no report and no earlier drill, and whose valid cards are in the folder `chairs`.
pub(super) fn playable_units_with_codes(
    log: &VerifiedLog<'_>,
    chairs: &Path,
) -> CliResult<TelephoneCodes> {
    const ADVICE: &str = "give this rehearsal's folder `sealed/chairs` with --chairs; after `tally rehearse` it is `chairs`";
    std::fs::read_dir(chairs)
        .or_unreadable(chairs)
        .advise(ADVICE)?;
    let units = playable_units(&log.view, chairs, |id| unit_keys(chairs, id).ok());
    let (playable, without_cards) = units.or_fail(Exit::Failed, READ_ERROR)?;
    let message = format!(
        "`{}` lacks the valid cards of {}",
        chairs.display(),
        counted(without_cards.len(), "precinct")
    );
    match (without_cards.is_empty(), playable.is_empty()) {
        (true, _) => {}
        (false, true) => return Err(CliError::usage(message).advise(ADVICE)),
        (false, false) => warn(&format!(
            "{message}, which the drill leaves out: {}",
            first_few(&without_cards)
        )),
    }
    Ok(playable)
}

fn parse_share(text: &str) -> Result<(usize, usize), &'static str> {
    let parts = text
        .strip_suffix('%')
        .map(|percent| (percent, "100"))
        .or_else(|| text.split_once('/'));
    let number = |text: &str| text.trim().parse::<u16>().ok().map(usize::from);
    let share = parts.and_then(|(part, whole)| number(part).zip(number(whole)));
    share
        .filter(|(part, whole)| (1..=*whole).contains(part))
        .ok_or("write a share such as 1/3 or 25%")
}
