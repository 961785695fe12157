//! Makes the roster of an election from a list of precincts.

use std::collections::{BTreeMap, BTreeSet};

use caucus::{
    County, CountyId, CountyWorth, Delegates, DistrictId, MAX_DELEGATES, NO_COUNTY, Roster, Unit,
    UnitId, UnitKind,
};
use files::text::{words, words_without};

use super::ids::{county_words, non_latin_id, precinct_ids, reuse_ids, short_id};
use super::{NightTemplate, Precinct, Problem};

/// The roster of these precincts for this kind of night. Precincts of an `previous` roster keep their ids.
pub fn roster(
    precincts: &[Precinct],
    night_kind: NightTemplate,
    previous: Option<&Roster>,
) -> Result<Roster, Vec<Problem>> {
    let ids = previous.map_or_else(|| precinct_ids(precincts), |it| reuse_ids(precincts, it))?;
    let mut by_county: BTreeMap<Vec<String>, Vec<(&Precinct, UnitId)>> = BTreeMap::new();
    for (precinct, id) in precincts.iter().zip(ids) {
        let members = by_county.entry(county_words(&precinct.county)).or_default();
        members.push((precinct, id));
    }
    let mut counties: BTreeMap<CountyId, County> = BTreeMap::new();
    let mut units = Vec::new();
    let mut problems = Vec::new();
    for (name_words, precincts) in by_county {
        let listed_county =
            ListedCounty::new(name_words, precincts.iter().map(|(precinct, _)| *precinct));
        let sections = match listed_county.precinct_sections(night_kind) {
            Ok(sections) => sections,
            Err(problem) => {
                problems.push(problem);
                continue;
            }
        };
        for ((precinct, id), county) in precincts.into_iter().zip(sections) {
            units.push(listed_county.unit(precinct, id, &county));
            let earlier_county = counties
                .entry(county.id.clone())
                .or_insert_with(|| county.clone());
            if *earlier_county != county {
                let what = format!(
                    "the county `{}` cannot be told from `{}`; write a shorter name for one of them",
                    county.name, earlier_county.name
                );
                problems.push(Problem::new(precinct.line, what));
            }
        }
    }
    let last_line = precincts.last().map_or(1, |precinct| precinct.line);
    if problems.is_empty() {
        Roster::new(counties.into_values(), units)
            .map_err(|what| vec![Problem::new(last_line, what)])
    } else {
        problems.sort_by_key(|problem| problem.line);
        Err(problems)
    }
}

/// The roster with the unit for which `tally canary` reports. It is worth nothing, so it keeps no lead open.
pub fn with_canary(roster: &Roster, night_kind: NightTemplate) -> Result<Roster, String> {
    if roster.units().any(|unit| unit.id.is_canary()) {
        return Ok(roster.clone());
    }
    let elects_delegates = night_kind.elects_delegates();
    let (convention, size) = if elects_delegates { ("1", 1) } else { ("-", 0) };
    let county = County::parse_line(&format!("county canary {convention} 0 - Test line"))?;
    let unit = Unit::parse_line(&format!("unit canary precinct canary {size} Test line"))?;
    let counties = roster.sections().cloned().chain([county]);
    Roster::new(counties, roster.units().cloned().chain([unit]))
}

struct ListedCounty<'a> {
    name_words: Vec<String>,
    precincts: Vec<&'a Precinct>,
    districts: BTreeSet<&'a str>,
    /// The names that several precincts have, as words.
    shared_names: BTreeSet<Vec<String>>,
}

impl<'a> ListedCounty<'a> {
    fn new(name_words: Vec<String>, precincts: impl Iterator<Item = &'a Precinct>) -> Self {
        let precincts: Vec<&Precinct> = precincts.collect();
        let mut names_seen = BTreeSet::new();
        let names = precincts.iter().map(|precinct| words(&precinct.name));
        Self {
            name_words,
            districts: precincts.iter().map(|it| it.district.as_str()).collect(),
            shared_names: names.filter(|it| !names_seen.insert(it.clone())).collect(),
            precincts,
        }
    }

    fn precinct_sections(&self, night_kind: NightTemplate) -> Result<Vec<County>, Problem> {
        let worth = self.county_worth(night_kind)?;
        let precincts = self.precincts.iter();
        precincts.map(|it| self.section_of(it, worth)).collect()
    }

    /// What its results are worth. A county's convention has the delegates that its precincts elect.
    fn county_worth(&self, night_kind: NightTemplate) -> Result<CountyWorth, Problem> {
        if !night_kind.elects_delegates() {
            return Ok(CountyWorth::Votes);
        }
        let mut elected_total: u64 = 0;
        for precinct in &self.precincts {
            let is_possible = |size: &u64| (1..=MAX_DELEGATES).contains(size);
            let size = precinct.delegates_or_voters.filter(is_possible);
            let size = size.ok_or_else(|| {
                let what = "has no number of delegates from 1 to 10000; write how many it elects";
                Problem::new(precinct.line, format!("`{}` {what}", precinct.name))
            })?;
            elected_total = elected_total.saturating_add(size);
        }
        let convention = self.stated_number("convention", |it| it.convention_delegates)?;
        if let Some((number, line)) = convention.filter(|(number, _)| *number != elected_total) {
            let what = format!(
                "{} has {number} delegates at its convention, and its precincts elect {elected_total}; add the precincts that are missing, \
                 or correct the number",
                self.name()
            );
            return Err(Problem::new(line, what));
        }
        let stated_total = self.stated_number("state-delegates", |it| it.state_delegates)?;
        // Nevada's result was the delegates to the county conventions, each worth the same.
        let implied_total = (night_kind == NightTemplate::Nevada2020).then_some(elected_total);
        let Some(state_delegates) = stated_total.map(|(number, _)| number).or(implied_total) else {
            let what = "has no number of delegates to the state convention; write it into its rows";
            let what = format!("{} {what}", self.name());
            return Err(Problem::new(self.first_line(), what));
        };
        let delegates = |number| {
            let what = "a number of delegates is too large; correct it";
            Delegates::new(number).ok_or_else(|| Problem::new(self.first_line(), what))
        };
        Ok(CountyWorth::Delegates {
            convention: delegates(elected_total)?,
            state: delegates(state_delegates)?,
        })
    }

    /// The county's number according to its rows, and the first line that has it. Rows without the number
    /// are ignored.
    fn stated_number(
        &self,
        column: &str,
        number: impl Fn(&Precinct) -> Option<u64>,
    ) -> Result<Option<(u64, u64)>, Problem> {
        let rows = self.precincts.iter();
        let mut stated_numbers = rows.filter_map(|it| Some((number(it)?, it.line)));
        let Some((first, first_line)) = stated_numbers.next() else {
            return Ok(None);
        };
        let Some((other, line)) = stated_numbers.find(|(other, _)| *other != first) else {
            return Ok(Some((first, first_line)));
        };
        let what = format!(
            "`{column}` of {} is {other} here and {first} in line {first_line}; write one number into all its rows",
            self.name()
        );
        Err(Problem::new(line, what))
    }

    /// The county that a precinct counts for. A county in several districts is listed once for each.
    fn section_of(&self, precinct: &Precinct, worth: CountyWorth) -> Result<County, Problem> {
        let id_error = |what: &str, name: &str| {
            let what =
                format!("no id can be made of the {what} `{name}`; give it a name or a number");
            Problem::new(precinct.line, what)
        };
        let district =
            district_id(&precinct.district).map_err(|name| id_error("district", name))?;
        let mut id = self.name_words.clone();
        if self.name_words.is_empty() {
            id.push(NO_COUNTY.0.to_owned());
        }
        // The first section has the id of the county.
        let first = self.districts.first().and_then(|it| district_id(it).ok()?);
        if let Some(district) = district.as_ref().filter(|_| district != first) {
            id.push(district.to_string().to_lowercase());
        }
        let id = CountyId::parse(&short_id(&id))
            .ok()
            .or_else(|| CountyId::parse(&non_latin_id("c", &id)?).ok());
        Ok(County {
            id: id.ok_or_else(|| id_error("county", self.name()))?,
            worth,
            district,
            name: self.name().to_owned(),
        })
    }

    /// The precinct in the roster. If its name has no letters, the county is put in front. If several
    /// precincts have the same name, their codes are added.
    fn unit(&self, precinct: &Precinct, id: UnitId, county: &County) -> Unit {
        let is_shared = self.shared_names.contains(&words(&precinct.name));
        let mut name = precinct.name.clone();
        if !name.contains(char::is_alphabetic) && !precinct.county.is_empty() {
            name = format!("{} {name}", precinct.county);
        }
        if is_shared && !precinct.code.is_empty() {
            name = format!("{name} ({})", precinct.code);
        }
        Unit {
            id,
            kind: UnitKind::Precinct {
                county: county.id.clone(),
                size: precinct.delegates_or_voters,
                sheet: precinct.sheet.clone(),
            },
            name,
        }
    }

    fn name(&self) -> &str {
        let name = self.precincts.first().map(|it| it.county.as_str());
        name.filter(|name| !name.is_empty()).unwrap_or(NO_COUNTY.1)
    }

    fn first_line(&self) -> u64 {
        self.precincts.first().map_or(1, |precinct| precinct.line)
    }
}

/// The id of a district: its name if that is a token, or its words joined to one. `Congressional District
/// 3` is `3`.
fn district_id(name: &str) -> Result<Option<DistrictId>, &str> {
    if matches!(name, "" | "-") {
        return Ok(None);
    }
    let words = words_without(name, "congressional district distrito");
    let id = DistrictId::parse(name).or_else(|_| DistrictId::parse(&short_id(&words)));
    let hashed_id = || DistrictId::parse(&non_latin_id("d", &words)?).ok();
    id.ok().or_else(hashed_id).map(Some).ok_or(name)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each line is `county,name,code,size,state delegates,district`.
    fn roster_of(text: &str, night_kind: NightTemplate) -> Result<String, String> {
        let rows = (2..).zip(text.lines()).map(|(line, row)| {
            let cells: Vec<&str> = row.split(',').collect();
            Precinct {
                line,
                county: cells[0].to_owned(),
                name: cells[1].to_owned(),
                code: cells[2].to_owned(),
                delegates_or_voters: cells[3].parse().ok(),
                convention_delegates: None,
                state_delegates: cells[4].parse().ok(),
                district: cells[5].to_owned(),
                ..Precinct::default()
            }
        });
        let roster = roster(&rows.collect::<Vec<_>>(), night_kind, None);
        let roster = roster.map_err(|problems| problems[0].to_string())?;
        let text = roster.to_string();
        assert_eq!(Roster::parse(&text).unwrap(), roster);
        Ok(text.lines().skip(1).collect::<Vec<_>>().join("\n"))
    }

    #[test]
    fn a_count_knows_its_voters_or_does_not() {
        let list = "\
Story,Ames 1,,1204,,
Adair,Greenfield,,,,
STORY,Ames 2,,900,,
";
        let roster = "\
county adair - - - Adair
county story - - - Story
unit adair-greenfield precinct adair - Greenfield
unit story-ames-1 precinct story 1204 Ames 1
unit story-ames-2 precinct story 900 Ames 2";
        assert_eq!(roster_of(list, NightTemplate::Vote).unwrap(), roster);
        let list = ",Ward 1,,10,,\n,Ward 2,,20,,\n";
        let roster = "\
county all - - - All precincts
unit ward-1 precinct all 10 Ward 1
unit ward-2 precinct all 20 Ward 2";
        assert_eq!(roster_of(list, NightTemplate::Vote).unwrap(), roster);
    }

    /// The convention of Adair has the 4 + 5 delegates of its precincts.
    #[test]
    fn an_award_knows_what_a_county_is_worth() {
        let list = "Adair,Greenfield 1,,4,3,1\nAdair,Greenfield 2,,5,,1\n";
        let roster = "\
county adair 9 3 1 Adair
unit adair-greenfield-1 precinct adair 4 Greenfield 1
unit adair-greenfield-2 precinct adair 5 Greenfield 2";
        assert_eq!(roster_of(list, NightTemplate::Iowa2020).unwrap(), roster);
        let list_without_numbers = list.replace(",3,1", ",,1");
        let why = roster_of(&list_without_numbers, NightTemplate::Iowa2020).unwrap_err();
        assert!(why.starts_with("line 2: Adair has no number"), "{why}");
        let nevada = roster.replace("9 3 1", "9 9 1");
        assert_eq!(
            roster_of(&list_without_numbers, NightTemplate::Nevada2020).unwrap(),
            nevada
        );
        for (from, to, expected) in [
            (",5,,1", ",5,4,1", "is 4 here and 3 in line 2"),
            (",5,,1", ",0,,1", "line 3: `Greenfield 2` has no number"),
        ] {
            let why = roster_of(&list.replace(from, to), NightTemplate::Iowa2020).unwrap_err();
            assert!(why.contains(expected), "{why}");
        }
    }

    #[test]
    fn a_number_is_called_by_its_county() {
        let roster = roster_of("Clark,1067,,10,,\n", NightTemplate::Vote).unwrap();
        assert!(
            roster.ends_with("unit clark-1067 precinct clark 10 Clark 1067"),
            "{roster}"
        );
    }

    #[test]
    fn roster_gives_a_county_in_any_script_an_id() {
        let roster = roster_of("東京,Hall,7,10,,\n", NightTemplate::Vote).unwrap();
        assert!(
            roster.starts_with("county c-1984014309 - - - 東京"),
            "{roster}"
        );
    }

    #[test]
    fn counties_that_get_the_same_id_are_refused() {
        let list =
            "Cordillera Norte Occidental,Hall,1,10,,\nCordillera Norte Occidente,Hall,2,20,,\n";
        let why = roster_of(list, NightTemplate::Vote).unwrap_err();
        assert!(why.contains("cannot be told"), "{why}");
    }

    #[test]
    fn a_county_in_two_districts_is_listed_twice_and_one_name_twice_with_its_codes() {
        let list = "Polk,Hall,7,10,,3\nPolk,Hall,8,20,,District 4\n";
        let roster = "\
county polk - - 3 Polk
county polk-4 - - 4 Polk
unit 7 precinct polk 10 Hall (7)
unit 8 precinct polk-4 20 Hall (8)";
        assert_eq!(roster_of(list, NightTemplate::Vote).unwrap(), roster);
    }
}
