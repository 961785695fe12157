//! Finds the precinct of a roster that a row is about, in a list or in a table of figures.

use std::collections::BTreeMap;

use caucus::{Roster, Unit, UnitId, UnitKind};
use files::text::words;
use spreadsheet::{Row, Table};

use super::ids::{county_words, possible_ids};
use super::precinct_reader::PrecinctReader;
use super::{Columns, Precinct, sums};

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
        let Precinct { code, county, .. } = precinct;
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
        let mut matches = [coded_units, units_named(name), units_named(&full_name)].into_iter();
        matches.find(|units| !units.is_empty()).unwrap_or_default()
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

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum RowSubject {
    Unit(UnitId),
    /// Its label says that it adds up other rows.
    Sum,
    /// No single unit fits: the cause and the remedy.
    Unknown(String),
}

#[derive(derive_more::Debug)]
#[debug("UnitFinder {{ .. }}")]
pub struct UnitFinder<'a> {
    unit_index: UnitIndex<'a>,
    reader: PrecinctReader<'a>,
    /// A table with one row for each figure names the same unit many times in a row.
    last_lookup: Option<(Precinct, RowSubject)>,
}

impl<'a> UnitFinder<'a> {
    pub fn new(table: &Table, columns: &'a Columns, roster: &'a Roster) -> Self {
        Self {
            unit_index: UnitIndex::new(roster),
            reader: PrecinctReader::new(table, columns),
            last_lookup: None,
        }
    }

    /// What a row is about. If its id, name and county contradict each other, it is about no unit.
    pub fn find(&mut self, row: Row<'_>) -> RowSubject {
        let precinct = Precinct {
            line: 0,
            ..self.reader.read(row)
        };
        let subject = match self.last_lookup.take() {
            Some((last, subject)) if last == precinct => subject,
            Some(_) | None => self.look_up(row, &precinct),
        };
        self.last_lookup = Some((precinct, subject.clone()));
        subject
    }

    fn look_up(&self, row: Row<'_>, precinct: &Precinct) -> RowSubject {
        let matched = self.unit_index.find(precinct).or_else(|why| {
            let mut spellings =
                std::iter::once(without_prefix(precinct)).chain(self.with_county_id(precinct));
            let unit = spellings.find_map(|other| self.unit_index.find(&other).ok());
            unit.ok_or(why)
        });
        match matched {
            Ok(unit) => RowSubject::Unit(unit),
            Err(_) if sums::is_sum(precinct) => RowSubject::Sum,
            Err(_) if precinct.name.is_empty() && precinct.code.is_empty() => RowSubject::Unknown(
                "no precinct is named; write its name or id in every row".to_owned(),
            ),
            Err(why) => RowSubject::Unknown(self.reader.find_mangled_cell(row).unwrap_or(why)),
        }
    }

    /// A roster that was made from published releases has the county's id before each code: `19057-BU1T`.
    fn with_county_id(&self, precinct: &Precinct) -> Option<Precinct> {
        let mut counties = self.unit_index.roster.counties();
        let county = counties.find(|county| county.name.eq_ignore_ascii_case(&precinct.county))?;
        Some(Precinct {
            code: format!("{}-{}", county.id, precinct.code.replace([' ', '/'], "-")),
            ..precinct.clone()
        })
    }
}

/// Tally's own tables write `Precinct 1-2` for `1-2`, which a spreadsheet would turn into a date.
fn without_prefix(precinct: &Precinct) -> Precinct {
    let name = precinct.name.strip_prefix("Precinct ");
    Precinct {
        name: name.unwrap_or(&precinct.name).to_owned(),
        ..precinct.clone()
    }
}
