//! Reads the sums of heads by county, by satellite pool, by district and for the whole contest, on each [`Basis`].
//! `assess/sums.rs` updates them whenever a head or a standing changes.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use caucus::{
    Basis, ContestId, ContestRules, CountyId, ElectionRules, PoolId, Refusal, Results, SheetRules,
    Totals, TotalsError,
};

use crate::rows::{self, Area, RowKey as _, SumsKey};
use crate::tables::{ApplyError, Fault, Table, Tables, corrupt};

/// How many units are under review, by area. Areas without any are left out.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub(crate) struct HeldUnitCounts {
    pub(crate) counties: BTreeMap<CountyId, u64>,
    pub(crate) pools: BTreeMap<PoolId, u64>,
}

pub(crate) fn read_sums<T: Tables>(tables: &T, key: SumsKey) -> Result<Totals, Fault> {
    let counties = rows::COUNTY_TOTALS.with_prefix(tables, &key)?;
    let pools = rows::POOL_TOTALS.with_prefix(tables, &key)?;
    let mut totals = Totals {
        counties: counties.into_iter().collect(),
        pools: pools.into_iter().collect(),
        ..Totals::default()
    };
    for (district, total) in rows::DISTRICT_TOTALS.with_prefix(tables, &key)? {
        match district {
            None => totals.precincts = total,
            Some(id) => {
                totals.districts.insert(id, total);
            }
        }
    }
    Ok(totals)
}

/// The results that the sums on one basis give, for each part of these rules.
pub(crate) fn results<'r, T: Tables>(
    tables: &T,
    rules: &'r ElectionRules,
    basis: Basis,
) -> Result<Vec<(&'r ContestRules, Results)>, ApplyError> {
    let scale = rows::WORTH_SCALE.get(tables)?;
    let scale = scale.ok_or(corrupt(Table::Meta, "the scale is missing"))?;
    let counties = rows::counties(tables)?;
    let contest_results = |contest_rules: &'r ContestRules| {
        let mut totals = read_sums(
            tables,
            (contest_rules.contest_heading().map(|it| it.id), basis),
        )?;
        use_whole_pool_attendance(tables, &mut totals)?;
        let results = totals.results(basis, &counties, contest_rules, &scale);
        let results = results.map_err(|error| to_apply_error(Table::CountyTotal, error))?;
        Ok((contest_rules, results))
    };
    rules.contests_in_order().map(contest_results).collect()
}

/// The results of all parts of these rules as one, see [`Results::of_parts`].
pub(crate) fn join_contests(
    rules: &SheetRules,
    basis: Basis,
    mut contests: Vec<(&ContestRules, Results)>,
) -> Results {
    match contests.pop_if(|_| !rules.has_contests()) {
        Some((_, results)) => results,
        None => Results::of_parts(basis, contests),
    }
}

/// Sets the attendance of each pool to that of all its heads. A site's worth is its share of the whole pool (R9), even
/// if only verified or released sites are added up.
pub(crate) fn use_whole_pool_attendance<T: Tables>(
    tables: &T,
    totals: &mut Totals,
) -> Result<(), Fault> {
    for (id, pool) in &mut totals.pools {
        let pool_total = rows::POOL_TOTALS.get(tables, &((None, Basis::Reported), id.clone()))?;
        if let Some(pool_total) = pool_total {
            pool.attendees = pool_total.attendees;
        }
    }
    Ok(())
}

/// How many units are under review, by county and by pool. Areas without any are left out.
pub(crate) fn held_unit_counts<T: Tables>(
    tables: &T,
    contest: Option<ContestId>,
) -> Result<HeldUnitCounts, Fault> {
    let mut held_units = HeldUnitCounts::default();
    let mut held_rows = rows::HELD_UNIT_COUNTS.scan(tables, &contest.to_prefix(), usize::MAX)?;
    held_rows.retain(|((row_contest, _), _)| *row_contest == contest);
    for ((_, area), units) in held_rows {
        match area {
            Area::County(id) => held_units.counties.insert(id, units),
            Area::Pool(id) => held_units.pools.insert(id, units),
        };
    }
    Ok(held_units)
}

/// Turns an error of the sums into a refusal or a fault. Two thousand sheets with the largest allowed number add up to
/// more than 64 bits. The report that no longer fits is refused, because an overflow would publish a small number
/// instead.
pub(crate) fn to_apply_error(table: Table, error: TotalsError) -> ApplyError {
    match error {
        TotalsError::TooLarge => Refusal::SumTooLarge.into(),
        TotalsError::NotCounted => corrupt(table, "a head is missing from its sum").into(),
        TotalsError::UnknownCounty => corrupt(table, "a precinct's county is missing").into(),
    }
}
