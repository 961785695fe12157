//! Sums of sheets by area: county, satellite pool, district and the whole contest (R9 to R11).
//!
//! Sums contain only integers; state delegate equivalents are computed when they are read. A county's sums contain its
//! delegates, and a pool's the numbers that R9 needs. Those of a district and of the contest contain the worth of their
//! precincts over the [`Scale`] of all counties. Pools are added to these when they are read, because one more site
//! changes the worth of all. Adding a sheet and subtracting it again restores the sums. The order of sheets does not
//! matter: two totals of the same sheets are equal value by value.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use crate::basis::{Basis, BasisSheet};
use crate::id::{CountyId, DistrictId, PoolId};
use crate::quantity::{Delegates, People};
use crate::roster::{Roster, Unit, UnitKind};
use crate::rules::SheetRules;
use crate::scale::{Scale, ScaledScore, ScaledWorth};
use crate::standing::Standing;
use crate::sum_row::{Sign, SumRow, TotalsError};
use crate::worksheet::Worksheet;

/// The sums of one county's precincts. A county without a counted precinct has none.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct CountyTotal {
    pub unit_count: u64,
    /// Sums by group, in the order of the rules, see [`SumRow`].
    pub group_sums: Vec<SumRow>,
}

/// The sums of one pool's satellites. A pool without a counted site has none.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct PoolTotal {
    pub unit_count: u64,
    /// Attendance of all sites counted. Before the worth is computed, it must be set to that of the whole pool.
    pub attendees: People,
    /// Sums by group, in the order of the rules, see [`SumRow`].
    pub group_sums: Vec<SumRow>,
    /// The other numbers that R9 needs, by the number of delegates that a site elects.
    pub weights: BTreeMap<Delegates, PoolWeight>,
}

/// The sites of a pool that elect the same number of delegates. There is no entry without a site.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct PoolWeight {
    pub unit_count: u64,
    /// By group, in the order of the rules: the sum over the sites of attendance times delegates.
    pub group_weights: Vec<u128>,
}

/// The sums of all precincts of a district, or of the contest.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct PrecinctsTotal {
    pub unit_count: u64,
    /// Sums by group, in the order of the rules, with their worth over the scale.
    pub group_sums: Vec<(SumRow, ScaledScore)>,
}

/// All sums of one contest on one basis.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Totals {
    /// By county; a county without a counted precinct has no row.
    pub counties: BTreeMap<CountyId, CountyTotal>,
    /// By pool; a pool without a counted site has no row.
    pub pools: BTreeMap<PoolId, PoolTotal>,
    /// By district: its precincts, without the pools that count for it. Counties without a district are only in the
    /// sums of the contest.
    pub districts: BTreeMap<DistrictId, PrecinctsTotal>,
    pub precincts: PrecinctsTotal,
}

impl CountyTotal {
    /// Adds or subtracts a precinct's sheet. After an error the total must not be used.
    pub fn add_or_remove(&mut self, sheet: &BasisSheet, sign: Sign) -> Result<(), TotalsError> {
        self.unit_count = sign.apply(self.unit_count, 1)?;
        let rows = sheet.rows().len();
        self.group_sums.resize(rows, SumRow::default());
        for (total, (cells, _)) in self.group_sums.iter_mut().zip(sheet.rows()) {
            total.add_or_remove(cells, sign)?;
        }
        Ok(())
    }
}

impl PrecinctsTotal {
    /// Adds or subtracts a precinct's sheet. A delegate of its county is worth `ratio`. After an error the total must
    /// not be used.
    pub fn add_or_remove(
        &mut self,
        sheet: &BasisSheet,
        ratio: &ScaledWorth,
        sign: Sign,
    ) -> Result<(), TotalsError> {
        self.unit_count = sign.apply(self.unit_count, 1)?;
        let rows = sheet.rows().len();
        self.group_sums.resize_with(rows, Default::default);
        for ((total, worth), (cells, result)) in self.group_sums.iter_mut().zip(sheet.rows()) {
            total.add_or_remove(cells, sign)?;
            if result > Delegates::ZERO {
                sign.apply_scaled(worth, &ratio.times(result))?;
            }
        }
        // Without a precinct the total is empty, and has no rows of zeros.
        if self.unit_count == 0 {
            self.group_sums.clear();
        }
        Ok(())
    }

    /// Adds a whole county, whose delegates are worth `ratio` each.
    fn add_county(
        &mut self,
        county: &CountyTotal,
        ratio: &ScaledWorth,
        rules: &SheetRules,
    ) -> Result<(), TotalsError> {
        self.unit_count = Sign::Add.apply(self.unit_count, county.unit_count)?;
        if self.group_sums.len() < county.group_sums.len() {
            self.group_sums
                .resize_with(county.group_sums.len(), Default::default);
        }
        let results = results_of(rules, &county.group_sums);
        let county_rows = county.group_sums.iter().zip(results);
        for ((total, worth), (county_row, result)) in self.group_sums.iter_mut().zip(county_rows) {
            total.add_or_remove(county_row, Sign::Add)?;
            Sign::Add.apply_scaled(worth, &ratio.times(result))?;
        }
        Ok(())
    }
}

/// The results that rank the groups, each at the index of the group's first row. All other entries are 0.
fn results_of(rules: &SheetRules, rows: &[SumRow]) -> Vec<Delegates> {
    let stride = rules.rows_per_group();
    let mut results = Vec::with_capacity(rows.len());
    for index in 0..rules.groups().len() {
        results.push(rules.result_of(&rules.numbers_of_group(rows, index)));
        let end = stride.saturating_mul(index.saturating_add(1));
        results.resize(end, Delegates::ZERO);
    }
    results.resize(rows.len(), Delegates::ZERO);
    results
}

impl PoolTotal {
    /// Adds or subtracts a site's sheet. After an error the total must not be used.
    pub fn add_or_remove(
        &mut self,
        sheet: &BasisSheet,
        rules: &SheetRules,
        sign: Sign,
    ) -> Result<(), TotalsError> {
        let groups = sheet.rows().len();
        self.unit_count = sign.apply(self.unit_count, 1)?;
        self.attendees = sign.apply_people(self.attendees, sheet.attendees())?;
        self.group_sums.resize(groups, SumRow::default());
        let to_elect = rules.satellite_delegates(sheet.attendees());
        let weight = self.weights.entry(to_elect).or_default();
        weight.unit_count = sign.apply(weight.unit_count, 1)?;
        weight.group_weights.resize(groups, 0);
        let totals = self.group_sums.iter_mut().zip(&mut weight.group_weights);
        for ((total, weight), (cells, delegates)) in totals.zip(sheet.rows()) {
            total.add_or_remove(cells, sign)?;
            let attendees = u128::from(sheet.attendees().get());
            let product = attendees.checked_mul(u128::from(delegates.get()));
            *weight = sign.apply_u128(*weight, product.ok_or(TotalsError::TooLarge)?)?;
        }
        if weight.unit_count == 0 {
            self.weights.remove(&to_elect);
        }
        Ok(())
    }
}

impl Totals {
    /// The sums of these sheets on one basis. Units that do not count on it are skipped, but a pool's attendance is
    /// that of all its sheets: a site's worth is its share of the whole pool (R9), even if only verified sites are
    /// added up.
    pub fn of<'s>(
        basis: Basis,
        rules: &SheetRules,
        roster: &Roster,
        sheets: impl IntoIterator<Item = (&'s Unit, &'s Worksheet, Standing)>,
    ) -> Result<Self, TotalsError> {
        let mut counties = BTreeMap::new();
        let mut pools = BTreeMap::new();
        let mut attendance: BTreeMap<&PoolId, People> = BTreeMap::new();
        for (unit, worksheet, standing) in sheets {
            let counted_sheet = basis.sheet(rules, unit, worksheet, standing);
            match &unit.kind {
                UnitKind::Precinct { county, .. } => {
                    if let Some(sheet) = counted_sheet {
                        let total: &mut CountyTotal = counties.entry(county.clone()).or_default();
                        total.add_or_remove(&sheet, Sign::Add)?;
                    }
                }
                UnitKind::Satellite { pool } => {
                    let sum = attendance.entry(pool).or_default();
                    *sum = Sign::Add.apply_people(*sum, rules.attendees(worksheet))?;
                    if let Some(sheet) = counted_sheet {
                        let total: &mut PoolTotal = pools.entry(pool.clone()).or_default();
                        total.add_or_remove(&sheet, rules, Sign::Add)?;
                    }
                }
            }
        }
        for (id, total) in &mut pools {
            total.attendees = attendance.get(id).copied().unwrap_or(total.attendees);
        }
        let scale = Scale::of(roster.sections());
        Self::of_areas(counties, pools, (rules, roster, &scale))
    }

    /// The totals of these counties and pools: districts and contest follow from the counties.
    pub fn of_areas(
        counties: BTreeMap<CountyId, CountyTotal>,
        pools: BTreeMap<PoolId, PoolTotal>,
        (rules, roster, scale): (&SheetRules, &Roster, &Scale),
    ) -> Result<Self, TotalsError> {
        let mut totals = Self {
            counties,
            pools,
            ..Self::default()
        };
        for (id, total) in &totals.counties {
            let county = roster.section(id).ok_or(TotalsError::UnknownCounty)?;
            let ratio = scale.worth_in(county).ok_or(TotalsError::UnknownCounty)?;
            if let Some(district) = &county.district {
                let sums = totals.districts.entry(district.clone()).or_default();
                sums.add_county(total, &ratio, rules)?;
            }
            totals.precincts.add_county(total, &ratio, rules)?;
        }
        Ok(totals)
    }

    /// Adds a unit's sheet to all its sums, or subtracts it. After an error the totals must not be used.
    pub fn add_or_remove(
        &mut self,
        unit: &Unit,
        sheet: &BasisSheet,
        (rules, roster, scale): (&SheetRules, &Roster, &Scale),
        sign: Sign,
    ) -> Result<(), TotalsError> {
        match &unit.kind {
            UnitKind::Satellite { pool } => {
                let total = self.pools.entry(pool.clone()).or_default();
                total.add_or_remove(sheet, rules, sign)?;
            }
            UnitKind::Precinct { county, .. } => {
                let county = roster.section(county).ok_or(TotalsError::UnknownCounty)?;
                let ratio = scale.worth_in(county).ok_or(TotalsError::UnknownCounty)?;
                let total = self.counties.entry(county.id.clone()).or_default();
                total.add_or_remove(sheet, sign)?;
                if let Some(district) = &county.district {
                    let total = self.districts.entry(district.clone()).or_default();
                    total.add_or_remove(sheet, &ratio, sign)?;
                }
                self.precincts.add_or_remove(sheet, &ratio, sign)?;
            }
        }
        if sign == Sign::Remove {
            self.counties.retain(|_, total| total.unit_count > 0);
            self.districts.retain(|_, total| total.unit_count > 0);
            self.pools.retain(|_, total| total.unit_count > 0);
        }
        Ok(())
    }
}
