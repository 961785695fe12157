//! The areas for which figures are summed, and how complete each one is.

use std::collections::{BTreeSet, HashMap};

use caucus::{Basis, CountyId, DistrictId, PoolId, ResultRow, Results, Standing, Unit};
use serde::Serialize;

use crate::place::{Level, PlaceId};
use crate::publication::{Publication, PublishState, UnitRow};

/// How many units of an area are in each state. Percent reporting and percent verified are different numbers,
/// and neither is ever published under the other's name.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize)]
pub struct Counts {
    pub units: u64,
    /// Units whose figures are released.
    pub reported: u64,
    /// Of these, verified.
    pub verified: u64,
    /// Of these, under review.
    pub held: u64,
    /// Units that have reported, but are not released.
    pub withheld: u64,
}

impl Counts {
    pub fn percent_reporting(&self) -> String {
        percent_rounded_down(self.reported, self.units)
    }

    pub fn percent_verified(&self) -> String {
        percent_rounded_down(self.verified, self.units)
    }

    fn add_unit(&mut self, row: &UnitRow) {
        self.units += 1;
        match row.report.publish_state() {
            PublishState::NotReported => {}
            PublishState::Withheld => self.withheld += 1,
            PublishState::Released => {
                self.reported += 1;
                match row.standing {
                    Standing::NotReported | Standing::ReportedOnce => {}
                    Standing::Confirmed => self.verified += 1,
                    Standing::UnderReview => self.held += 1,
                }
            }
        }
    }
}

/// A percentage with two decimals. It is rounded down, so that only all units give 100.00.
pub fn percent_rounded_down(part: u64, whole: u64) -> String {
    let hundredths = u128::from(part) * 10_000;
    let hundredths = hundredths.checked_div(u128::from(whole)).unwrap_or(0);
    format!("{}.{:02}", hundredths / 100, hundredths % 100)
}

#[derive(Debug, Clone, Copy)]
pub(crate) struct Area<'a> {
    pub(crate) place: PlaceId<'a>,
    pub(crate) name: &'a str,
    pub(crate) district: Option<&'a DistrictId>,
    pub(crate) counts: Counts,
}

impl Area<'_> {
    /// Whether it is one of the counties and pools that make up the state or a district.
    pub(crate) fn is_child_of(&self, parent: PlaceId<'_>) -> bool {
        let is_county_or_pool = matches!(self.place.level, Level::County | Level::Pool);
        let district = self.district.map(DistrictId::as_str);
        is_county_or_pool
            && (parent == PlaceId::STATE
                || district.map(|id| Level::District.with_id(id)) == Some(parent))
    }
}

/// All areas of a publication: the state, then districts, counties and pools, each ascending.
pub(crate) fn areas(publication: &Publication) -> Vec<Area<'_>> {
    let mut areas = vec![empty_area(PlaceId::STATE, &publication.issuer.state, None)];
    for district in districts(publication) {
        let place = Level::District.with_id(district.as_str());
        areas.push(empty_area(place, district.as_str(), None));
    }
    for county in publication.roster.counties() {
        let place = Level::County.with_id(county.id.as_str());
        areas.push(empty_area(place, &county.name, county.district.as_ref()));
    }
    for pool in publication.rules.pools() {
        let place = Level::Pool.with_id(pool.id.as_str());
        areas.push(empty_area(place, &pool.name, pool.district.as_ref()));
    }
    let mut counts: HashMap<PlaceId<'_>, Counts> = HashMap::new();
    for (unit, row) in publication.unit_rows() {
        for place in areas_of(publication, unit) {
            counts.entry(place).or_default().add_unit(row);
        }
    }
    for area in &mut areas {
        area.counts = counts.get(&area.place).copied().unwrap_or_default();
    }
    areas
}

fn empty_area<'a>(place: PlaceId<'a>, name: &'a str, district: Option<&'a DistrictId>) -> Area<'a> {
    Area {
        place,
        name,
        district,
        counts: Counts::default(),
    }
}

fn districts(publication: &Publication) -> BTreeSet<&DistrictId> {
    let counties = publication.roster.sections();
    let counties = counties.filter_map(|county| county.district.as_ref());
    let pools = publication.rules.pools().iter();
    counties
        .chain(pools.filter_map(|pool| pool.district.as_ref()))
        .collect()
}

/// The areas that a unit belongs to: the state, its county or pool, and the district of that.
pub(crate) fn areas_of<'a>(publication: &'a Publication, unit: &'a Unit) -> Vec<PlaceId<'a>> {
    let district = publication.roster.district_of(&publication.rules, unit);
    let district = district.map(|district| Level::District.with_id(district.as_str()));
    let county_or_pool = publication.county_or_pool_of(unit);
    let places = [Some(PlaceId::STATE), district, Some(county_or_pool)];
    places.into_iter().flatten().collect()
}

/// The rows of an area on a basis. `None` if nothing was counted there.
pub(crate) fn area_rows<'a>(
    publication: &'a Publication,
    basis: Basis,
    place: PlaceId<'_>,
) -> Option<&'a [ResultRow]> {
    let results: &Results = publication.results.get(&basis)?;
    let id = place.id;
    let rows = match place.level {
        // If nothing was counted, there is no statewide sum. It is not zero.
        Level::State if results.counties.is_empty() && results.pools.is_empty() => None,
        Level::State => Some(&results.statewide),
        Level::District => results.districts.get(&DistrictId::parse(id).ok()?),
        Level::County => results.counties.get(&CountyId::parse(id).ok()?),
        Level::Pool => results.pools.get(&PoolId::parse(id).ok()?),
        Level::Document
        | Level::Unit
        | Level::NationalDelegates
        | Level::Group
        | Level::Contest => None,
    };
    rows.map(Vec::as_slice)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_hundred_percent_is_all_of_them() {
        assert_eq!(percent_rounded_down(1764, 1765), "99.94");
        assert_eq!(percent_rounded_down(199_999, 200_000), "99.99");
        assert_eq!(percent_rounded_down(1765, 1765), "100.00");
        assert_eq!(percent_rounded_down(0, 1765), "0.00");
        assert_eq!(percent_rounded_down(0, 0), "0.00");
    }
}
