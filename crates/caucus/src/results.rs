//! Turns sums into the published rows (R9 to R11).

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use crate::basis::Basis;
use crate::delegates::delegates_to_elect;
use crate::form::Sum;
use crate::id::{CountyId, DistrictId, GroupId, PoolId};
use crate::quantity::{Delegates, People};
use crate::roster::{County, Roster, Unit, UnitKind};
use crate::rules::{ContestRules, Pool, SheetRules};
use crate::scale::Scale;
use crate::sde::Score;
use crate::standing::Standing;
use crate::sum_row::{Sign, SumRow, TotalsError};
use crate::totals::{CountyTotal, PoolTotal, PrecinctsTotal, Totals};
use crate::worksheet::Worksheet;

/// One published row: of a group, or of the room, which a count adds up as well.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ResultRow {
    /// The group. `None` for the room, whose row is the last.
    pub group: Option<GroupId>,
    /// One number for each of its columns, in the order of the form. On the recomputed basis the delegates are those
    /// that the rules give.
    pub numbers: Vec<u64>,
    /// The value that ranks the groups: state delegate equivalents, or in a count the result itself. The test line is
    /// worth nothing here.
    pub sde: Score,
}

impl ResultRow {
    /// A sum of columns of the groups.
    pub fn sum_of(&self, rules: &SheetRules, sum: &Sum) -> u64 {
        rules.sum_in(&self.numbers, sum)
    }
}

/// All published rows. Each list has every group of the rules, ascending, and in a count the room.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Results {
    pub basis: Basis,
    pub statewide: Vec<ResultRow>,
    /// By district: its precincts and the pools that count for it, only those with a counted unit.
    pub districts: BTreeMap<DistrictId, Vec<ResultRow>>,
    /// By section, or after [`Self::for_readers`] by county. Only those with a counted precinct.
    pub counties: BTreeMap<CountyId, Vec<ResultRow>>,
    /// By pool, only those with a counted site.
    pub pools: BTreeMap<PoolId, Vec<ResultRow>>,
}

impl Results {
    pub fn of<'s>(
        basis: Basis,
        rules: &SheetRules,
        roster: &Roster,
        sheets: impl IntoIterator<Item = (&'s Unit, &'s Worksheet, Standing)>,
    ) -> Result<Self, TotalsError> {
        let scale = Scale::of(roster.sections());
        let totals = Totals::of(basis, rules, roster, sheets)?;
        totals.results(basis, roster.sections(), rules, &scale)
    }

    /// These results as people read them: whole counties, and the state and districts without the test line. Its own rows
    /// stay, so call this once. Totals leaves and results files have the raw numbers.
    #[must_use]
    pub fn for_readers(mut self, roster: &Roster) -> Self {
        for county in roster.sections().filter(|it| roster.is_test_county(it)) {
            let district = county.district.as_ref();
            let district = district.and_then(|id| self.districts.get_mut(id));
            let sums = district.into_iter().flatten().chain(&mut self.statewide);
            let test_line_rows = self.counties.get(&county.id).map_or(&[][..], Vec::as_slice);
            for sum in sums {
                let test_line_row = test_line_rows.iter().filter(|row| row.group == sum.group);
                let test_numbers = test_line_row.flat_map(|it| &it.numbers);
                for (sum, number) in sum.numbers.iter_mut().zip(test_numbers) {
                    *sum = sum.saturating_sub(*number);
                }
            }
        }
        for (id, rows) in core::mem::take(&mut self.counties) {
            let id = roster.county(&id).map_or(id, |county| county.id.clone());
            let Some(sums) = self.counties.get_mut(&id) else {
                self.counties.insert(id, rows);
                continue;
            };
            for row in rows {
                match sums.iter_mut().find(|sum| sum.group == row.group) {
                    Some(sum) => {
                        sum.sde = sum.sde.plus(&row.sde);
                        for (sum, number) in sum.numbers.iter_mut().zip(row.numbers) {
                            *sum = sum.saturating_add(number);
                        }
                    }
                    None => sums.push(row),
                }
            }
            // Two sections may have different contests. The room comes last.
            sums.sort_by_key(|row| (row.group.is_none(), row.group.clone()));
        }
        self
    }

    /// The rows of several contests in one list for each area, with the ids of reports and without the room. An area
    /// has the rows of those contests that count one of its units.
    pub fn of_parts<'p>(
        basis: Basis,
        parts: impl IntoIterator<Item = (&'p ContestRules, Self)>,
    ) -> Self {
        let mut merged = Self {
            basis,
            statewide: Vec::new(),
            districts: BTreeMap::new(),
            counties: BTreeMap::new(),
            pools: BTreeMap::new(),
        };
        for (part, results) in parts {
            let add = |all: &mut Vec<ResultRow>, rows: Vec<ResultRow>| {
                all.extend(rows.into_iter().filter_map(|row| {
                    let group = Some(part.group_in_report(row.group.as_ref()?));
                    Some(ResultRow { group, ..row })
                }));
            };
            add(&mut merged.statewide, results.statewide);
            for (id, rows) in results.districts {
                add(merged.districts.entry(id).or_default(), rows);
            }
            for (id, rows) in results.counties {
                add(merged.counties.entry(id).or_default(), rows);
            }
        }
        let districts = merged.districts.values_mut();
        let areas = districts.chain(merged.counties.values_mut());
        for rows in areas.chain([&mut merged.statewide]) {
            rows.sort_by(|one, other| one.group.cmp(&other.group));
        }
        merged
    }
}

impl Totals {
    /// The published rows. The sums must be those of `basis`, over the `scale` of `counties`, which are those of
    /// [`Roster::sections`]. An unknown county or pool is worth nothing. The only error is [`TotalsError::TooLarge`].
    pub fn results<'c>(
        &self,
        basis: Basis,
        counties: impl IntoIterator<Item = &'c County>,
        rules: &SheetRules,
        scale: &Scale,
    ) -> Result<Results, TotalsError> {
        let mut pools = BTreeMap::new();
        let mut districts = BTreeMap::new();
        for (id, total) in &self.pools {
            pools.insert(id.clone(), total.rows(rules.pool(id), rules));
        }
        for (id, total) in &self.districts {
            districts.insert(id.clone(), total.rows(rules, scale));
        }
        let mut statewide = self.precincts.rows(rules, scale);
        for (id, rows) in &pools {
            add_rows(&mut statewide, rows)?;
            if let Some(district) = rules.pool(id).and_then(|pool| pool.district.as_ref()) {
                let empty = || PrecinctsTotal::default().rows(rules, scale);
                let sums = districts.entry(district.clone()).or_insert_with(empty);
                add_rows(sums, rows)?;
            }
        }
        let by_id: BTreeMap<_, _> = counties.into_iter().map(|it| (&it.id, it)).collect();
        let counties = self.counties.iter().map(|(id, total)| {
            let rows = total.rows(by_id.get(id).copied(), rules);
            (id.clone(), rows)
        });
        Ok(Results {
            basis,
            statewide,
            districts,
            counties: counties.collect(),
            pools,
        })
    }
}

impl CountyTotal {
    /// The county's rows; worth nothing if the county is not known.
    pub fn rows(&self, county: Option<&County>, rules: &SheetRules) -> Vec<ResultRow> {
        result_rows(rules, &self.group_sums, |_, result| {
            county.map_or_else(Score::zero, |county| county.worth_of(result))
        })
    }
}

impl PrecinctsTotal {
    pub fn rows(&self, rules: &SheetRules, scale: &Scale) -> Vec<ResultRow> {
        let sums: Vec<SumRow> = self.group_sums.iter().map(|(total, _)| *total).collect();
        let stride = rules.rows_per_group();
        result_rows(rules, &sums, |index, _| {
            let worth = self.group_sums.get(index.saturating_mul(stride));
            worth.map_or_else(Score::zero, |(_, worth)| scale.sde(worth))
        })
    }
}

impl PoolTotal {
    /// The pool's rows (R9); worth nothing if the pool is not known or no voter came.
    pub fn rows(&self, pool: Option<&Pool>, rules: &SheetRules) -> Vec<ResultRow> {
        let worth = pool.map_or(Delegates::ZERO, |pool| pool.worth);
        let stride = rules.rows_per_group();
        result_rows(rules, &self.group_sums, |index, _| {
            let weights = self.weights.iter().map(|(seats, weight)| {
                let weight = weight.group_weights.get(index.saturating_mul(stride));
                Score::pool(worth, weight.copied().unwrap_or(0), self.attendees, *seats)
            });
            weights.sum()
        })
    }
}

/// One row for every group, and one for the room if it is added up. A group that the sums do not contain has zeros.
/// `worth` computes the worth from a group's index and its result.
fn result_rows(
    rules: &SheetRules,
    sums: &[SumRow],
    sde_of: impl Fn(usize, Delegates) -> Score,
) -> Vec<ResultRow> {
    let groups = rules.groups().iter().enumerate().map(|(index, group)| {
        let numbers = rules.numbers_of_group(sums, index);
        ResultRow {
            group: Some(group.id.clone()),
            sde: sde_of(index, rules.result_of(&numbers)),
            numbers,
        }
    });
    let mut rows: Vec<ResultRow> = groups.collect();
    let room_totals = rules.numbers_of_room(sums);
    if rules.award().is_none() && !room_totals.is_empty() {
        rows.push(ResultRow {
            group: None,
            numbers: room_totals,
            sde: Score::zero(),
        });
    }
    rows
}

fn add_rows(sums: &mut [ResultRow], rows: &[ResultRow]) -> Result<(), TotalsError> {
    for (sum, row) in sums.iter_mut().zip(rows) {
        for (sum, number) in sum.numbers.iter_mut().zip(&row.numbers) {
            *sum = Sign::Add.apply(*sum, *number)?;
        }
        sum.sde = sum.sde.plus(&row.sde);
    }
    Ok(())
}

/// The worth of a unit's results, by group. That of a satellite depends on the attendance of its whole pool, so one
/// more site changes it for all sites (R9).
pub fn unit_sdes(
    unit: &Unit,
    worksheet: &Worksheet,
    totals: &Totals,
    roster: &Roster,
    rules: &SheetRules,
) -> BTreeMap<GroupId, Score> {
    let attendees = rules.attendees(worksheet);
    let worth = |result| match &unit.kind {
        UnitKind::Precinct { county, .. } => roster
            .section(county)
            .map_or_else(Score::zero, |county| county.worth_of(result)),
        UnitKind::Satellite { pool: id } => {
            let worth = rules.pool(id).map_or(Delegates::ZERO, |pool| pool.worth);
            let pool = totals.pools.get(id);
            let pool_attendees = pool.map_or(People::ZERO, |pool| pool.attendees);
            let seats = delegates_to_elect(rules, unit, attendees);
            Score::satellite(worth, attendees, pool_attendees, result, seats)
        }
    };
    let groups = rules.groups().iter().map(|group| {
        let result = worksheet.sum_of_group(rules.form().result_sum(), &group.id);
        (group.id.clone(), worth(Delegates::of_sum(result)))
    });
    groups.collect()
}
