//! Finds the precinct of a roster that a row of a list is about.

use std::collections::BTreeMap;

use caucus::{Roster, Unit, UnitId, UnitKind};
use files::text::words;

use super::ids::{county_words, possible_ids};
use super::precinct::Precinct;

/// Finds the precincts of an election by any name that a list may use.
pub(super) struct UnitIndex<'a> {
    roster: &'a Roster,
    /// By their ids in lower case.
    ids: BTreeMap<String, &'a Unit>,
    names: BTreeMap<Vec<String>, Vec<&'a Unit>>,
}

impl<'a> UnitIndex<'a> {
    pub(super) fn new(roster: &'a Roster) -> Self {
        let mut names: BTreeMap<Vec<String>, Vec<&Unit>> = BTreeMap::new();
        for unit in roster.units() {
            names.entry(words(&unit.name)).or_default().push(unit);
        }
        let lowercase_id = |unit: &Unit| unit.id.as_str().to_lowercase();
        let ids = roster.units().map(|it| (lowercase_id(it), it)).collect();
        Self { roster, ids, names }
    }

    /// The units whose id this row may have been given, the likeliest first.
    pub(super) fn by_id(&self, precinct: &Precinct) -> Vec<&'a Unit> {
        let ids = possible_ids(precinct).map(|id| id.as_str().to_lowercase());
        ids.filter_map(|id| self.ids.get(&id).copied()).collect()
    }

    /// The units of the row's county with its name. A roster may have the county before the name and the code after it.
    pub(super) fn by_name(&self, precinct: &Precinct) -> Vec<&'a Unit> {
        let code = &precinct.code;
        let county = &precinct.county;
        let name = precinct.name_or_code();
        let is_number = !name.contains(char::is_alphabetic);
        let full_name = if is_number {
            format!("{county} {name}")
        } else {
            name.to_owned()
        };
        let units_named = |name: &str| -> Vec<&'a Unit> {
            let units = self.names.get(&words(name)).into_iter().flatten().copied();
            units.filter(|unit| self.in_county(unit, county)).collect()
        };
        let mut coded_units = units_named(&format!("{full_name} {code}"));
        coded_units.retain(|unit| unit.name.ends_with(&format!("({code})")));
        [coded_units, units_named(name), units_named(&full_name)]
            .into_iter()
            .find(|units| !units.is_empty())
            .unwrap_or_default()
    }

    pub(super) fn find(&self, precinct: &Precinct) -> Result<UnitId, String> {
        let by_id = self.by_id(precinct);
        let agrees = |unit: &&&Unit| self.check_agreement(unit, precinct).is_ok();
        if let Some(unit) = by_id.iter().find(agrees).or_else(|| by_id.first()) {
            self.check_agreement(unit, precinct)?;
            return Ok(unit.id.clone());
        }
        let label = precinct.name_or_code();
        match self.by_name(precinct).as_slice() {
            [unit] => Ok(unit.id.clone()),
            [] if !self.has_county(&precinct.county) => Err(format!(
                "the election has no county `{}`; write its name as on the results page",
                precinct.county
            )),
            [] => Err(format!(
                "the election has no precinct `{label}`; write its name or id as on its cards"
            )),
            [..] => Err(format!(
                "the election has several precincts `{label}`; add a column with the county, or with the ids"
            )),
        }
    }

    fn has_county(&self, county: &str) -> bool {
        let mut precincts = self.roster.units().filter(|unit| unit.section().is_some());
        precincts.any(|unit| self.in_county(unit, county))
    }

    /// Refuses a row whose id, name and county belong to different precincts, as with a column that only counts rows.
    fn check_agreement(&self, unit: &Unit, precinct: &Precinct) -> Result<(), String> {
        let row_words = words(&precinct.name);
        let roster_words = words(&unit.name);
        let is_subset =
            |part: &[String], all: &[String]| part.iter().all(|word| all.contains(word));
        let is_short_form = !self.names.contains_key(&row_words)
            && (is_subset(&row_words, &roster_words) || is_subset(&roster_words, &row_words));
        let is_id = precinct.name.eq_ignore_ascii_case(unit.id.as_str());
        let is_named = || self.by_name(precinct).contains(&unit);
        if (row_words == roster_words || is_id || is_short_form || is_named())
            && self.in_county(unit, &precinct.county)
        {
            return Ok(());
        }
        Err(format!(
            "the election's precinct `{}` is `{}`, but this line has another name or county; if the column of ids \
             only counts rows, leave it out with `--column id=`",
            unit.id, unit.name
        ))
    }

    pub(super) fn in_county(&self, unit: &Unit, county: &str) -> bool {
        let area = self.roster.area_of(unit);
        let roster_county = match &unit.kind {
            UnitKind::Precinct { county, .. } => self.roster.county(county),
            // A satellite is in no county of the roster.
            UnitKind::Satellite { .. } => return true,
        };
        county.is_empty()
            || area.eq_ignore_ascii_case(county)
            || roster_county.is_some_and(|found| county_words(&found.name) == county_words(county))
    }
}
