//! A county in several districts has one line for each, with the same name. Each line is a *section*. A precinct names
//! its section, and the sums are kept by section. People see only counties, each with the id of its first section.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use super::{County, Roster, Unit, UnitKind};
use crate::id::{CountyId, DistrictId};
use crate::rules::SheetRules;

impl County {
    /// The name of a section's county. Moves, and the imports of 1.2 and 1.3, write the district behind it.
    pub(super) fn county_name(&self) -> &str {
        self.name.split(" (district ").next().unwrap_or_default()
    }
}

impl Roster {
    /// Lines of one name are one county, unless two of them have the same district.
    pub(super) fn join_sections(&mut self) {
        let mut by_name: BTreeMap<&str, Vec<&County>> = BTreeMap::new();
        for section in self.sections.values() {
            by_name
                .entry(section.county_name())
                .or_default()
                .push(section);
        }
        self.counties.clone_from(&self.sections);
        for (name, sections) in by_name {
            let districts: BTreeSet<_> = sections.iter().map(|it| &it.district).collect();
            if let [first, _, ..] = sections[..]
                && districts.len() == sections.len()
            {
                let county = County {
                    name: name.into(),
                    district: None,
                    ..first.clone()
                };
                self.counties
                    .extend(sections.iter().map(|it| (it.id.clone(), county.clone())));
            }
        }
    }

    /// The counties as people know them, ascending by id.
    pub fn counties(&self) -> impl Iterator<Item = &County> {
        let firsts = self
            .counties
            .iter()
            .filter(|(id, county)| **id == county.id);
        firsts.map(|(_, county)| county)
    }

    /// The county with this id, or the county of the section with this id.
    pub fn county(&self, id: &CountyId) -> Option<&County> {
        self.counties.get(id)
    }

    /// A precinct's county. A satellite has none, and neither has a precinct of a list without counties.
    pub fn county_of(&self, unit: &Unit) -> Option<&County> {
        self.county(unit.section()?)
            .filter(|it| !it.is_placeholder())
    }

    /// The id of a unit's county or pool.
    pub fn area_of<'a>(&'a self, unit: &'a Unit) -> &'a str {
        match &unit.kind {
            UnitKind::Precinct { county, .. } => {
                self.county(county).map_or(county, |it| &it.id).as_str()
            }
            UnitKind::Satellite { pool } => pool.as_str(),
        }
    }

    /// Whether a unit lies in the county with this id, or in that of the section with this id.
    pub fn is_in_county(&self, unit: &Unit, id: &CountyId) -> bool {
        let county_id = |id| self.county(id).map(|it| &it.id);
        unit.section().is_some_and(|own_district| {
            own_district == id || county_id(own_district) == county_id(id)
        })
    }

    /// The county lines, ascending by id.
    pub fn sections(&self) -> impl Iterator<Item = &County> {
        self.sections.values()
    }

    pub fn section(&self, id: &CountyId) -> Option<&County> {
        self.sections.get(id)
    }

    pub fn sections_of(&self, id: &CountyId) -> impl Iterator<Item = &County> {
        let county = self.county(id).map(|it| &it.id);
        let county_districts = self
            .counties
            .iter()
            .filter(move |(_, it)| Some(&it.id) == county);
        county_districts.filter_map(|(id, _)| self.section(id))
    }

    /// The district that a unit counts for: that of its county or its pool.
    pub fn district_of<'a>(&'a self, rules: &'a SheetRules, unit: &Unit) -> Option<&'a DistrictId> {
        match &unit.kind {
            UnitKind::Precinct { county, .. } => self.section(county)?.district.as_ref(),
            UnitKind::Satellite { pool } => rules.pool(pool)?.district.as_ref(),
        }
    }

    /// The district of a precinct whose county lies in several.
    pub fn district_if_divided(&self, unit: &Unit) -> Option<&DistrictId> {
        let id = unit.section()?;
        let spans_districts = self.county(id)?.district.is_none();
        self.section(id)?
            .district
            .as_ref()
            .filter(|_| spans_districts)
    }
}
