//! Chooses the units of a drill, and gives each its true sheet.

use std::collections::{BTreeMap, BTreeSet};

use caucus::{CountyId, ElectionRules, Roster, Unit, UnitId, Worksheet};
use cluster_client::{Advise, CliError, CliResult, Exit, Narrator, OrFail};
use drill::Random;
use drill::sheets::{first_error, generate};

use crate::units::PLAYED_FILE;
use crate::words::{first_few, unit_label};

/// The default is every unit, with invented figures.
#[derive(Debug, Default)]
pub struct UnitChoice {
    /// Empty for all counties.
    pub counties: Vec<CountyId>,
    /// A numerator, and a denominator that is not zero.
    pub share: Option<(usize, usize)>,
    pub except: BTreeSet<UnitId>,
    /// If there are true sheets, only their units are played.
    pub true_sheets: Option<BTreeMap<UnitId, Worksheet>>,
}

impl UnitChoice {
    /// The chosen units with their true sheets, in the order of the roster.
    pub(crate) fn sheets(
        &self,
        narrator: impl Narrator,
        seed: u64,
        rules: &ElectionRules,
        roster: &Roster,
        playable: &BTreeSet<UnitId>,
    ) -> CliResult<Vec<(Unit, Worksheet)>> {
        let units = roster.real_units().filter(|unit| self.has(roster, unit));
        let mut units: Vec<Unit> = units.cloned().collect();
        let (part, whole) = self.share.unwrap_or((1, 1));
        let max_units = (units.len() * part).div_ceil(whole);
        units.retain(|unit| playable.contains(&unit.id));
        Random::fork(seed, "units").shuffle(&mut units);
        units.truncate(max_units);
        units.sort_by(|one, other| one.id.cmp(&other.id));
        if units.is_empty() {
            return Err(CliError::usage("no precinct is left for a drill")
                .why(format!("a drill plays only precincts that have no report, and that `{PLAYED_FILE}` beside the keys does not list"))
                .advise("choose other precincts, or begin a new rehearsal; on a laptop, run `tally rehearse` with --reset"));
        }
        let Some(true_sheets) = &self.true_sheets else {
            return generate(seed, rules, units)
                .or_fail(Exit::Usage, "cannot invent figures for these rules")
                .advise("give true figures with --sheets FILE");
        };
        let sheets: Vec<_> = units
            .into_iter()
            .filter_map(|unit| true_sheets.get(&unit.id).map(|sheet| (unit, sheet.clone())))
            .collect();
        let errors = sheets.iter().filter_map(|(unit, sheet)| {
            let error = first_error(unit, rules, sheet)?;
            Some(format!("{} ({})", unit_label(roster, unit), error.code))
        });
        let errors: Vec<String> = errors.collect();
        if !errors.is_empty() {
            narrator.warn(&format!(
                "the rules will put true sheets under review, which reviewers should leave as they are: {}",
                first_few(&errors)
            ));
        }
        Ok(sheets)
    }

    fn has(&self, roster: &Roster, unit: &Unit) -> bool {
        let is_in = |county| roster.is_in_county(unit, county);
        let true_sheets = self.true_sheets.as_ref();
        !self.except.contains(&unit.id)
            && (self.counties.is_empty() || self.counties.iter().any(is_in))
            && true_sheets.is_none_or(|sheets| sheets.contains_key(&unit.id))
    }
}
