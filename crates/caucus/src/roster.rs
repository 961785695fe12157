//! The roster file: the night's fixed facts about counties and units. `docs/formats.md` has the grammar.

mod sections;

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::string::{String, ToString};
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::fmt;

use crate::id::{CountyId, DistrictId, PoolId, SheetId, UnitId};
use crate::line_reader::{LineError, Lines, field, parse_name};
use crate::quantity::{Delegates, MAX_DELEGATES, parse_number};
use crate::rules::{ElectionRules, SheetRules, parse_district};
use crate::sde::Score;

const HEADING: &str = "precinct-tally/roster/v1";

/// The id and the name on the county lines of a list without counties.
pub const NO_COUNTY: (&str, &str) = ("all", "All precincts");

/// All counties and units of one election.
///
/// INVARIANT: every precinct's section is in `sections`, and `counties` has the county of every section.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Roster {
    sections: BTreeMap<CountyId, County>,
    /// By the id of each section.
    counties: BTreeMap<CountyId, County>,
    /// A contest that every unit has shares them with the whole election.
    units: Arc<BTreeMap<UnitId, Unit>>,
    /// The units of the test line, ascending. Every count of precincts leaves them out, so it must not search for them.
    test_unit_ids: Vec<UnitId>,
}

/// A county, or one of its sections.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct County {
    pub id: CountyId,
    /// The worth of its precincts' results.
    pub worth: CountyWorth,
    /// The congressional district that all its precincts count for, if there is one.
    pub district: Option<DistrictId>,
    pub name: String,
}

/// The worth of a county's results for the whole contest.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CountyWorth {
    /// In an award a delegate is worth `state / convention` (R10).
    Delegates {
        /// Delegates at its convention: at least one.
        convention: Delegates,
        /// Delegates it sends to the state convention.
        state: Delegates,
    },
    /// In a count every vote has the same worth.
    Votes,
    /// In a count its votes are not part of the result. Such a county is for tests on the night.
    TestOnly,
}

/// One reporting site.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Unit {
    pub id: UnitId,
    pub kind: UnitKind,
    pub name: String,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum UnitKind {
    Precinct {
        /// The section of its county.
        county: CountyId,
        /// In an award the delegates that it sends to the county convention, 1 to [`MAX_DELEGATES`]. In a count the
        /// number of people who may vote there, or `None` if that is not known.
        size: Option<u64>,
        /// Which contests it has. `None` if all precincts have the same.
        sheet: Option<SheetId>,
    },
    /// A satellite, whose delegates follow from its attendance (R9).
    Satellite { pool: PoolId },
}

impl UnitKind {
    /// The word used in tables and files.
    pub const fn as_str(&self) -> &'static str {
        match self {
            Self::Precinct { .. } => "precinct",
            Self::Satellite { .. } => "satellite",
        }
    }
}

impl Roster {
    /// Reads a roster file. The error names the first line that is wrong.
    pub fn parse(text: &str) -> Result<Self, LineError> {
        let mut lines = Lines::new(text)?;
        lines.expect_line(HEADING)?;
        let mut roster = Self {
            sections: BTreeMap::new(),
            counties: BTreeMap::new(),
            units: Arc::default(),
            test_unit_ids: Vec::new(),
        };
        while let Some(line) = lines.peek() {
            let at_line = |what: String| lines.error(what);
            if line.starts_with("county ") {
                if !roster.units.is_empty() {
                    return Err(lines.error("county lines must come before unit lines"));
                }
                let county = County::parse_line(line).map_err(at_line)?;
                roster.add_county(county).map_err(at_line)?;
            } else {
                let unit = Unit::parse_line(line).map_err(at_line)?;
                roster.add_unit(unit).map_err(at_line)?;
            }
            lines.advance();
        }
        if roster.units.is_empty() {
            return Err(lines.error("expected at least one `unit …`"));
        }
        roster.join_sections();
        roster.find_test_units();
        Ok(roster)
    }

    /// A roster of these sections and units, given in any order. The error describes what does not fit.
    pub fn new(
        sections: impl IntoIterator<Item = County>,
        units: impl IntoIterator<Item = Unit>,
    ) -> Result<Self, String> {
        let mut roster = Self {
            sections: sections.into_iter().map(|it| (it.id.clone(), it)).collect(),
            counties: BTreeMap::new(),
            units: Arc::new(units.into_iter().map(|it| (it.id.clone(), it)).collect()),
            test_unit_ids: Vec::new(),
        };
        for unit in roster.units() {
            roster.check_county(unit)?;
        }
        roster.join_sections();
        roster.find_test_units();
        Ok(roster)
    }

    fn find_test_units(&mut self) {
        let counties = self.sections().filter(|it| self.is_test_county(it));
        let ids: Vec<_> = counties.map(|it| &it.id).collect();
        let is_test = |unit: &&Unit| unit.section().is_some_and(|id| ids.contains(&id));
        let units = self.units().filter(is_test);
        self.test_unit_ids = units.map(|it| it.id.clone()).collect();
    }

    fn add_county(&mut self, county: County) -> Result<(), String> {
        let last = self.sections.last_key_value();
        if last.is_some_and(|(last, _)| *last >= county.id) {
            return Err("county lines must ascend, each once".to_string());
        }
        self.sections.insert(county.id.clone(), county);
        Ok(())
    }

    fn add_unit(&mut self, unit: Unit) -> Result<(), String> {
        let last = self.units.last_key_value();
        if last.is_some_and(|(last, _)| *last >= unit.id) {
            return Err("unit lines must ascend, each once".to_string());
        }
        self.check_county(&unit)?;
        Arc::make_mut(&mut self.units).insert(unit.id.clone(), unit);
        Ok(())
    }

    fn check_county(&self, unit: &Unit) -> Result<(), String> {
        match &unit.kind {
            UnitKind::Precinct { county, .. } if !self.sections.contains_key(county) => {
                Err(format!("county `{county}` is not listed"))
            }
            UnitKind::Precinct { .. } | UnitKind::Satellite { .. } => Ok(()),
        }
    }

    /// Returns the name before.
    pub(crate) fn rename_county(&mut self, id: &CountyId, name: &str) -> Result<String, String> {
        let county = self.sections.get_mut(id);
        let county = county.ok_or_else(|| format!("there is no county `{id}`"))?;
        let old_name = core::mem::replace(&mut county.name, name.into());
        self.join_sections();
        Ok(old_name)
    }

    /// Returns the name before.
    pub(crate) fn rename_unit(&mut self, id: &UnitId, name: &str) -> Result<String, String> {
        let unit = Arc::make_mut(&mut self.units).get_mut(id);
        let unit = unit.ok_or_else(|| format!("there is no precinct `{id}`"))?;
        Ok(core::mem::replace(&mut unit.name, name.into()))
    }

    /// Puts a precinct into its county's section in another district, and returns the district before. A new section
    /// gets the id `SECTION.DISTRICT`. Both lines get their district behind their names, if it fits.
    pub(crate) fn move_unit(
        &mut self,
        id: &UnitId,
        district: &DistrictId,
    ) -> Result<Option<String>, String> {
        let unit = self.unit(id).filter(|it| !self.is_test_line(it));
        let old = unit.and_then(|it| self.section(it.section()?)).cloned();
        let old = old.ok_or_else(|| format!("there is no precinct `{id}`"))?;
        let in_district = || {
            self.sections()
                .filter(|it| it.district.as_ref() == Some(district))
        };
        if in_district().next().is_none() || old.district.as_ref() == Some(district) {
            return Err(format!(
                "`{district}` is not another district of this election"
            ));
        }
        let section_id = in_district()
            .find(|it| it.county_name() == old.county_name())
            .map(|it| it.id.clone());
        let new_id = CountyId::parse(&format!("{}.{district}", old.id)).ok();
        let section_id = section_id.or_else(|| new_id.filter(|id| self.county(id).is_none()));
        let section_id = section_id
            .ok_or_else(|| format!("no id is free for this part of county `{}`", old.id))?;
        for (id, district) in [
            (&section_id, Some(district)),
            (&old.id, old.district.as_ref()),
        ] {
            let name = district
                .and_then(|it| parse_name(&format!("{} (district {it})", old.county_name())));
            let entry = self.sections.entry(id.clone());
            let county = entry.or_insert_with(|| old.clone());
            county.id = id.clone();
            county.district = district.cloned();
            county.name = name.unwrap_or_else(|| old.name.clone());
        }
        if let Some(unit) = Arc::make_mut(&mut self.units).get_mut(id)
            && let UnitKind::Precinct { county, .. } = &mut unit.kind
        {
            *county = section_id;
        }
        self.join_sections();
        self.find_test_units();
        Ok(old.district.map(|it| it.to_string()))
    }

    /// The precincts that have the contest `part` of these rules, and their counties.
    #[must_use]
    pub fn of_contest(&self, rules: &ElectionRules, part: &SheetRules) -> Self {
        let Some(contest) = part.contest_heading() else {
            return self.clone();
        };
        let has_contest = |rules: &ElectionRules| rules.contest_rules(contest.id).is_some();
        let units = if has_contest(rules) && rules.sheets().all(|(_, it)| has_contest(it)) {
            Arc::clone(&self.units)
        } else {
            let units = self.units().filter(|it| has_contest(rules.of_unit(it)));
            Arc::new(units.map(|it| (it.id.clone(), it.clone())).collect())
        };
        let mut used_counties: Vec<&CountyId> = units.values().filter_map(Unit::section).collect();
        // Ids begin with the county, so this leaves few to sort.
        used_counties.dedup();
        let used_counties = BTreeSet::from_iter(used_counties);
        let mut sections = self.sections.clone();
        let mut counties = self.counties.clone();
        sections.retain(|id, _| used_counties.contains(id));
        counties.retain(|id, _| used_counties.contains(id));
        // A county keeps its id, also if the contest lacks its first section.
        let kept_counties: Vec<County> = counties.values().cloned().collect();
        counties.extend(kept_counties.into_iter().map(|it| (it.id.clone(), it)));
        let mut test_unit_ids = self.test_unit_ids.clone();
        test_unit_ids.retain(|id| units.contains_key(id));
        Self {
            sections,
            counties,
            units,
            test_unit_ids,
        }
    }

    #[must_use]
    pub fn without_test_line(&self) -> Self {
        let mut roster = self.clone();
        Arc::make_mut(&mut roster.units).retain(|_, unit| !self.is_test_line(unit));
        roster.sections.retain(|_, it| !self.is_test_county(it));
        roster.counties.retain(|_, it| !self.is_test_county(it));
        roster.test_unit_ids.clear();
        roster
    }

    /// The units, ascending by id.
    pub fn units(&self) -> impl Iterator<Item = &Unit> + Clone {
        self.units.values()
    }

    /// The units that people count, ascending by id: all but those of the test line.
    pub fn real_units(&self) -> impl Iterator<Item = &Unit> {
        self.units().filter(|unit| !self.is_test_line(unit))
    }

    /// The units of the test line, ascending by id.
    pub fn test_units(&self) -> impl Iterator<Item = &Unit> {
        self.test_unit_ids.iter().filter_map(|id| self.unit(id))
    }

    pub fn is_test_line(&self, unit: &Unit) -> bool {
        let county = unit.section().and_then(|id| self.section(id));
        county.is_some_and(|it| self.is_test_county(it))
    }

    /// Whether a county [is there for tests](County::is_for_tests).
    pub fn is_test_county(&self, county: &County) -> bool {
        let canary = county
            .is_worth_nothing()
            .then(|| UnitId::parse("canary").ok());
        county.is_for_tests(canary.flatten().and_then(|id| self.unit(&id)))
    }

    /// How many units there are, with the test line.
    pub fn unit_count(&self) -> usize {
        self.units.len()
    }

    pub fn unit(&self, id: &UnitId) -> Option<&Unit> {
        self.units.get(id)
    }

    /// Checks that these counties and units fit the rules. The error names what does not, and what it should be.
    pub fn check(&self, rules: &ElectionRules) -> Result<(), String> {
        for county in self.sections() {
            let is_worth_valid = match county.worth {
                CountyWorth::Delegates { .. } => rules.award().is_some(),
                CountyWorth::Votes | CountyWorth::TestOnly => rules.award().is_none(),
            };
            if !is_worth_valid {
                let what = match rules.award() {
                    Some(_) => {
                        "two numbers: delegates at its convention, and those it sends to the state convention"
                    }
                    None => "`- -` in place of two numbers: votes are counted, not delegates",
                };
                return Err(format!("county `{}` needs {what}", county.id));
            }
        }
        self.units().try_for_each(|unit| unit.check(rules))?;
        rules
            .contests_in_order()
            .try_for_each(|part| self.check_delegate_districts(rules, part))
    }

    /// The first satellite whose pool the rules do not have, if there is one.
    pub fn unit_without_pool(&self, rules: &SheetRules) -> Option<&Unit> {
        let is_unknown = |pool: &PoolId| rules.pool(pool).is_none();
        self.units().find(|it| it.pool().is_some_and(is_unknown))
    }
}

impl County {
    /// Whether it only stands for all precincts of a list without counties.
    pub fn is_placeholder(&self) -> bool {
        self.name == NO_COUNTY.1
    }

    /// Whether it is worth nothing and is there for tests. In an award a real county may send no delegate, so only that
    /// of the unit `canary` is a test.
    pub fn is_for_tests(&self, canary: Option<&Unit>) -> bool {
        match self.worth {
            CountyWorth::TestOnly => true,
            CountyWorth::Votes => false,
            CountyWorth::Delegates { state, .. } => {
                state == Delegates::ZERO && canary.and_then(Unit::section) == Some(&self.id)
            }
        }
    }

    /// Reads one `county …` line, without its LF.
    pub fn parse_line(line: &str) -> Result<Self, String> {
        let mut words = line.splitn(6, ' ');
        field(words.next(), "`county`", |word| {
            (word == "county").then_some(())
        })?;
        let id = field(words.next(), "a county's id", CountyId::parse)?;
        let worth = match (words.next(), words.next()) {
            (Some("-"), Some("-")) => CountyWorth::Votes,
            (Some("-"), Some("0")) => CountyWorth::TestOnly,
            (convention, state) => CountyWorth::Delegates {
                convention: field(convention, "a number of convention delegates", |text| {
                    Delegates::parse(text).filter(|count| *count > Delegates::ZERO)
                })?,
                state: field(state, "a number of state delegates", Delegates::parse)?,
            },
        };
        let district = field(words.next(), "a district or `-`", parse_district)?;
        let name = field(words.next(), "a name", parse_name)?;
        Ok(Self {
            id,
            worth,
            district,
            name,
        })
    }

    /// The county's line, without its LF.
    pub fn to_line(&self) -> String {
        let district = self.district.as_ref().map_or("-", DistrictId::as_str);
        let Self { id, name, .. } = self;
        match self.worth {
            CountyWorth::Delegates { convention, state } => {
                format!("county {id} {convention} {state} {district} {name}")
            }
            CountyWorth::Votes => format!("county {id} - - {district} {name}"),
            CountyWorth::TestOnly => format!("county {id} - 0 {district} {name}"),
        }
    }

    /// The worth of one delegate or vote of its precincts, as a fraction.
    pub const fn worth_ratio(&self) -> (u64, u64) {
        match self.worth {
            CountyWorth::Delegates { convention, state } => (state.get(), convention.get()),
            CountyWorth::Votes => (1, 1),
            CountyWorth::TestOnly => (0, 1),
        }
    }

    pub const fn is_worth_nothing(&self) -> bool {
        let (numerator, _) = self.worth_ratio();
        numerator == 0
    }

    /// The worth of this many delegates or votes (R10).
    pub(crate) fn worth_of(&self, result: Delegates) -> Score {
        let (numer, denom) = self.worth_ratio();
        Score::precinct(result, Delegates::of_sum(numer), Delegates::of_sum(denom))
    }
}

impl Unit {
    /// Reads one `unit …` line, without its LF.
    pub fn parse_line(line: &str) -> Result<Self, String> {
        let mut words = line.splitn(4, ' ');
        field(words.next(), "`county` or `unit`", |word| {
            (word == "unit").then_some(())
        })?;
        let id = field(words.next(), "a unit's id", UnitId::parse)?;
        let keyword = field(words.next(), "`precinct` or `satellite`", |word| {
            matches!(word, "precinct" | "satellite").then_some(word)
        })?;
        let rest = words.next().unwrap_or_default();
        let (kind, name) = if keyword == "precinct" {
            let mut words = rest.splitn(3, ' ');
            let mut area = words.next().unwrap_or_default().splitn(2, '/');
            let county = field(area.next(), "a county's id", CountyId::parse)?;
            let parse_sheet = |id| field(Some(id), "a sheet's id", SheetId::parse);
            let sheet = area.next().map(parse_sheet).transpose()?;
            let what = "a number of delegates or voters, or `-`";
            let size = field(words.next(), what, |text| match text {
                "-" => Some(None),
                number => parse_number(number).map(Some),
            })?;
            let kind = UnitKind::Precinct {
                county,
                size,
                sheet,
            };
            (kind, words.next())
        } else {
            let mut words = rest.splitn(2, ' ');
            let pool = field(words.next(), "a pool's id", PoolId::parse)?;
            (UnitKind::Satellite { pool }, words.next())
        };
        let name = field(name, "a name", parse_name)?;
        Ok(Self { id, kind, name })
    }

    /// The section that a precinct's line names. A satellite has none.
    pub const fn section(&self) -> Option<&CountyId> {
        match &self.kind {
            UnitKind::Precinct { county, .. } => Some(county),
            UnitKind::Satellite { .. } => None,
        }
    }

    pub const fn pool(&self) -> Option<&PoolId> {
        match &self.kind {
            UnitKind::Precinct { .. } => None,
            UnitKind::Satellite { pool } => Some(pool),
        }
    }

    /// The delegates or the voters of a precinct, if the roster has them.
    pub const fn delegates_or_voters(&self) -> Option<u64> {
        match &self.kind {
            UnitKind::Precinct { size, .. } => *size,
            UnitKind::Satellite { .. } => None,
        }
    }

    /// The sheet that its line names.
    pub const fn sheet_id(&self) -> Option<&SheetId> {
        match &self.kind {
            UnitKind::Precinct { sheet, .. } => sheet.as_ref(),
            UnitKind::Satellite { .. } => None,
        }
    }

    pub fn check(&self, rules: &ElectionRules) -> Result<(), String> {
        let id = &self.id;
        match &self.kind {
            UnitKind::Precinct { size, .. } => {
                let has_valid_size = size.is_some_and(|size| (1..=MAX_DELEGATES).contains(&size));
                if rules.award().is_some() && !has_valid_size {
                    let what = "elects 1 to 10000 delegates, and its line has another number";
                    return Err(format!("precinct `{id}` {what}"));
                }
            }
            UnitKind::Satellite { pool } if rules.pool(pool).is_none() => {
                return Err(format!("the rules have no pool for unit `{id}`"));
            }
            UnitKind::Satellite { .. } => {}
        }
        match self.sheet_id() {
            // A part does not know the sheets.
            Some(sheet) if rules.contest_heading().is_none() && rules.sheet(sheet).is_none() => {
                Err(format!(
                    "the rules have no sheet `{sheet}` for precinct `{id}`"
                ))
            }
            None if rules.sheets().next().is_some() => Err(format!(
                "precinct `{id}` names no sheet, and the rules have `sheet` lines"
            )),
            Some(_) | None => Ok(()),
        }
    }

    /// The unit's line, without its LF.
    pub fn to_line(&self) -> String {
        let Self { id, kind, name } = self;
        match kind {
            UnitKind::Precinct { county, size, .. } => {
                let sheet = self.sheet_id().map(|id| format!("/{id}"));
                let sheet = sheet.unwrap_or_default();
                let size = size.map_or_else(|| "-".to_string(), |size| size.to_string());
                format!("unit {id} precinct {county}{sheet} {size} {name}")
            }
            UnitKind::Satellite { pool } => format!("unit {id} satellite {pool} {name}"),
        }
    }
}

impl ElectionRules {
    /// The rules with only the contests on this unit's sheet.
    pub fn of_unit(&self, unit: &Unit) -> &Self {
        unit.sheet_id()
            .and_then(|id| self.sheet(id))
            .unwrap_or(self)
    }
}

/// The canonical text: [`Roster::parse`] of it gives the same roster.
impl fmt::Display for Roster {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "{HEADING}")?;
        for county in self.sections() {
            writeln!(f, "{}", county.to_line())?;
        }
        for unit in self.units() {
            writeln!(f, "{}", unit.to_line())?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const TEXT: &str = "\
precinct-tally/roster/v1
county 19001 51 4 3 Adair
county 19153 1401 392 3 Polk
unit 19001-1NW precinct 19001 4 Adair, 1 NW
unit 19153-DM-080 precinct 19153 9 DM-80
unit sat-1111 satellite OOS Tucson, AZ - Flowing Wells Library
";

    #[test]
    fn a_roster_has_one_text() {
        let roster = Roster::parse(TEXT).unwrap();
        assert_eq!(roster.to_string(), TEXT);
        let rebuilt = Roster::new(roster.sections().cloned(), roster.units().cloned()).unwrap();
        assert_eq!(rebuilt, roster);
        assert_eq!(roster.unit_count(), 3);
        assert!(
            roster
                .unit_without_pool(&ElectionRules::iowa_2020())
                .is_none()
        );
    }

    #[test]
    fn sections_of_one_name_are_one_county() {
        let lines = "county a - - 1 Ash\ncounty a-2 - - 2 Ash\ncounty b-1 - - 1 Birch (district 1)\n\
            county b-2 - - 2 Birch (district 2)\ncounty c - - 1 Cedar\ncounty d - - 1 Cedar\nunit u precinct b-2 - U";
        let roster = Roster::parse(&format!("{HEADING}\n{lines}\n")).unwrap();
        let counties: Vec<String> = roster.counties().map(County::to_line).collect();
        let expected = [
            "county a - - - Ash",
            "county b-1 - - - Birch",
            "county c - - 1 Cedar",
            "county d - - 1 Cedar",
        ];
        assert_eq!(counties, expected);
        assert_eq!(roster.area_of(roster.units().next().unwrap()), "b-1");
    }

    #[test]
    fn test_units_are_those_of_counties_for_tests() {
        let lines = "county a - - - Ash\ncounty t - 0 - Test line\nunit a precinct a - A\nunit t precinct t - T";
        let roster = Roster::parse(&format!("{HEADING}\n{lines}\n")).unwrap();
        assert!(roster.test_units().map(|it| it.id.as_str()).eq(["t"]));
        let rebuilt = Roster::new(roster.sections().cloned(), roster.units().cloned()).unwrap();
        assert_eq!(rebuilt, roster);
        let real = roster.without_test_line();
        assert_eq!(Roster::parse(&real.to_string()).unwrap(), real);
    }

    #[test]
    fn a_pool_that_the_rules_lack_is_named() {
        let roster = Roster::parse(&TEXT.replace("OOS", "Mars")).unwrap();
        let unit = roster
            .unit_without_pool(&ElectionRules::iowa_2020())
            .unwrap();
        assert_eq!(unit.id.as_str(), "sat-1111");
    }

    #[test]
    fn a_wrong_roster_is_refused_at_its_line() {
        for (from, to, line) in [
            ("roster/v1", "roster/v3", 1),
            ("19001 51", "19001 0", 2),
            ("19001 51", "19001 -51", 2),
            ("county 19153", "county 19001", 3),
            ("precinct 19001 4", "precinct 19009 4", 4),
            ("precinct 19001 4", "precinct 19001 -4", 4),
            ("precinct 19001 4", "precinct 19001 x", 4),
            ("Adair, 1 NW", " Adair", 4),
            ("unit 19153-DM-080", "unit 19001-1NW", 5),
            ("unit 19153-DM-080", "unit 19153/DM", 5),
            ("satellite OOS", "ship OOS", 6),
            (" Tucson, AZ - Flowing Wells Library", "", 6),
            ("unit sat", "county sat", 6),
        ] {
            assert!(TEXT.contains(from), "{from:?}");
            let error = Roster::parse(&TEXT.replacen(from, to, 1)).unwrap_err();
            assert_eq!(error.line, line, "{from:?} -> {to:?}: {error}");
        }
        assert_eq!(
            Roster::parse("precinct-tally/roster/v1\n")
                .unwrap_err()
                .line,
            2
        );
    }
}
