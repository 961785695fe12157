//! Updates the sums of heads whenever a head or a standing changes.

use alloc::collections::BTreeMap;
use alloc::collections::btree_map::Entry;

use caucus::{
    Basis, BasisSheet, ContestId, CountyId, CountyTotal, DistrictId, ElectionRules, PoolId,
    PoolTotal, PrecinctsTotal, ScaledWorth, SheetRules, Sign, Standing, TotalsError, Unit,
    UnitKind, Worksheet,
};

use crate::rows::{self, Area, RowKey, SumsKey, TypedTable};
use crate::tables::{ApplyError, Fault, Table, Tables, corrupt};
use crate::totals::to_apply_error;
use crate::transaction::Transaction;
use crate::value::CacheableRow;

/// A head as it enters the sums: its unit, its figures and the unit's standing.
#[derive(Debug, Clone, Copy)]
pub(crate) struct CountedHead<'a> {
    pub(crate) unit: &'a Unit,
    pub(crate) worksheet: &'a Worksheet,
    pub(crate) standing: Standing,
}

impl<'a> CountedHead<'a> {
    pub(crate) const fn new(unit: &'a Unit, worksheet: &'a Worksheet, standing: Standing) -> Self {
        Self {
            unit,
            worksheet,
            standing,
        }
    }

    /// What the head adds to the sums that belong to these rules: those of a contest, or those of the whole election.
    pub(crate) fn contribution(
        self,
        basis: Basis,
        rules: &SheetRules,
    ) -> Option<(&'a Unit, BasisSheet)> {
        self.contributions(rules)(basis)
    }

    /// As [`CountedHead::contribution`] for any basis. A contest's figures are taken from the sheet only once.
    fn contributions(self, rules: &SheetRules) -> impl Fn(Basis) -> Option<(&'a Unit, BasisSheet)> {
        let sheet_part = rules
            .contest_heading()
            .map(|_| self.worksheet.of_contest(rules));
        move |basis| {
            let sheet_for = |worksheet| basis.sheet(rules, self.unit, worksheet, self.standing);
            let sheet = match &sheet_part {
                _ if rules.has_contests() => basis
                    .includes(rules, self.standing)
                    .then_some(BasisSheet::EMPTY),
                Some(sheet_part) => sheet_for(sheet_part.as_ref()?),
                None => sheet_for(self.worksheet),
            };
            Some((self.unit, sheet?))
        }
    }

    fn area_under_review(self) -> Option<Area> {
        match self.standing {
            Standing::UnderReview => Some(Area::from_kind(&self.unit.kind)),
            Standing::NotReported | Standing::ReportedOnce | Standing::Confirmed => None,
        }
    }
}

/// Replaces a unit's old part of every sum by its new one. Sums change only here. If a part stays the same, nothing is
/// written.
pub(crate) fn replace_unit<T: Tables>(
    txn: &mut Transaction<'_, T>,
    rules: &ElectionRules,
    before: Option<CountedHead<'_>>,
    after: Option<CountedHead<'_>>,
) -> Result<(), ApplyError> {
    replace_in_contest(txn, rules, before, after)?;
    // A unit never changes its sheet.
    if let Some(head) = before.or(after).filter(|_| rules.has_contests()) {
        for contest_rules in rules.of_unit(head.unit).contests_in_order() {
            replace_in_contest(txn, contest_rules, before, after)?;
        }
    }
    Ok(())
}

/// As [`replace_unit`], in the sums of one contest or of the whole election.
fn replace_in_contest<T: Tables>(
    txn: &mut Transaction<'_, T>,
    rules: &SheetRules,
    before: Option<CountedHead<'_>>,
    after: Option<CountedHead<'_>>,
) -> Result<(), ApplyError> {
    let contest = rules.contest_heading().map(|contest| contest.id);
    let mut sums = ChangedSums::default();
    let contributions = [before, after].map(|head| head.map(|head| head.contributions(rules)));
    for basis in Basis::ALL {
        let [before, after] = contributions.each_ref().map(|head| head.as_ref()?(basis));
        if before == after {
            continue;
        }
        if let Some((unit, sheet)) = before {
            sums.change(txn, rules, (contest, basis), unit, &sheet, Sign::Remove)?;
        }
        if let Some((unit, sheet)) = after {
            sums.change(txn, rules, (contest, basis), unit, &sheet, Sign::Add)?;
        }
    }
    sums.write(txn);
    let [before, after] = [before, after].map(|head| head?.area_under_review());
    if before == after {
        return Ok(());
    }
    if let Some(area) = before {
        adjust_review_count(txn, &(contest, area), |count| count.checked_sub(1))?;
    }
    if let Some(area) = after {
        adjust_review_count(txn, &(contest, area), |count| count.checked_add(1))?;
    }
    Ok(())
}

fn adjust_review_count<T: Tables>(
    txn: &mut Transaction<'_, T>,
    area: &(Option<ContestId>, Area),
    adjust: impl FnOnce(u64) -> Option<u64>,
) -> Result<(), Fault> {
    let count = rows::HELD_UNIT_COUNTS.get(txn, area)?.unwrap_or(0);
    match adjust(count) {
        Some(0) => txn.delete(rows::HELD_UNIT_COUNTS, area),
        Some(count) => txn.put(rows::HELD_UNIT_COUNTS, area, count),
        None => return Err(corrupt(Table::AreaHeld, "a count is below zero")),
    }
    Ok(())
}

/// The data of a precinct's county that the sums need.
#[derive(Debug)]
struct CountyInputs {
    ratio: ScaledWorth,
    district: Option<DistrictId>,
}

/// The rows that one unit's move changes, each read once and written once.
#[derive(Debug, Default)]
struct ChangedSums {
    county_inputs: BTreeMap<CountyId, CountyInputs>,
    counties: BTreeMap<(SumsKey, CountyId), CountyTotal>,
    pools: BTreeMap<(SumsKey, PoolId), PoolTotal>,
    /// The district `None` is the whole contest.
    districts: BTreeMap<(SumsKey, Option<DistrictId>), PrecinctsTotal>,
}

impl ChangedSums {
    fn change<T: Tables>(
        &mut self,
        txn: &Transaction<'_, T>,
        rules: &SheetRules,
        sums_key: SumsKey,
        unit: &Unit,
        sheet: &BasisSheet,
        sign: Sign,
    ) -> Result<(), ApplyError> {
        match &unit.kind {
            UnitKind::Satellite { pool } => {
                let key = (sums_key, pool.clone());
                change_sum(txn, rows::POOL_TOTALS, &mut self.pools, key, |sum| {
                    sum.add_or_remove(sheet, rules, sign)
                })
            }
            UnitKind::Precinct { county, .. } => {
                let key = (sums_key, county.clone());
                change_sum(txn, rows::COUNTY_TOTALS, &mut self.counties, key, |sum| {
                    sum.add_or_remove(sheet, sign)
                })?;
                let inputs = match self.county_inputs.entry(county.clone()) {
                    Entry::Occupied(entry) => entry.into_mut(),
                    Entry::Vacant(entry) => entry.insert(read_county_inputs(txn, county)?),
                };
                let district = inputs.district.clone().map(Some);
                for district in district.into_iter().chain([None]) {
                    let key = (sums_key, district);
                    let sums = &mut self.districts;
                    change_sum(txn, rows::DISTRICT_TOTALS, sums, key, |sum| {
                        sum.add_or_remove(sheet, &inputs.ratio, sign)
                    })?;
                }
                Ok(())
            }
        }
    }

    /// Writes the changed sums. An area without a head has no row.
    fn write<T: Tables>(self, txn: &mut Transaction<'_, T>) {
        write_sums(txn, rows::COUNTY_TOTALS, self.counties, |it| it.unit_count);
        write_sums(txn, rows::POOL_TOTALS, self.pools, |sum| sum.unit_count);
        write_sums(txn, rows::DISTRICT_TOTALS, self.districts, |it| {
            it.unit_count
        });
    }
}

/// Changes a sum, and reads it first if it has not been changed yet.
fn change_sum<T: Tables, K: RowKey + Ord, V: CacheableRow + Default>(
    txn: &Transaction<'_, T>,
    table: TypedTable<K, V>,
    cache: &mut BTreeMap<K, V>,
    key: K,
    change: impl FnOnce(&mut V) -> Result<(), TotalsError>,
) -> Result<(), ApplyError> {
    let sum = match cache.entry(key) {
        Entry::Occupied(sum) => sum.into_mut(),
        Entry::Vacant(sum) => {
            let row = table.get(txn, sum.key())?;
            sum.insert(row.unwrap_or_default())
        }
    };
    change(sum).map_err(|error| to_apply_error(table.table, error))
}

fn write_sums<T: Tables, K: RowKey, V: CacheableRow>(
    txn: &mut Transaction<'_, T>,
    table: TypedTable<K, V>,
    cache: BTreeMap<K, V>,
    units: impl Fn(&V) -> u64,
) {
    for (key, sum) in cache {
        if units(&sum) == 0 {
            txn.delete(table, &key);
        } else {
            txn.put(table, &key, sum);
        }
    }
}

fn read_county_inputs<T: Tables>(tables: &T, county: &CountyId) -> Result<CountyInputs, Fault> {
    let county = rows::COUNTIES.get(tables, county)?;
    let county = county.ok_or(corrupt(Table::County, "a precinct's county is missing"))?;
    let scale = rows::WORTH_SCALE.get(tables)?;
    let ratio = scale.and_then(|it| it.worth_in(&county));
    let ratio = ratio.ok_or(corrupt(Table::Meta, "the scale does not fit a county"))?;
    let district = county.district;
    Ok(CountyInputs { ratio, district })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::changes::{Changes, Row};
    use crate::codec::Codec;
    use crate::memory::Memory;
    use crate::totals::read_sums;
    use alloc::vec;
    use caucus::{Alignments, County, Delegates, GroupId, People, Refusal, Scale, SumRow, Totals};

    fn group() -> GroupId {
        GroupId::parse("warren").unwrap()
    }

    fn sheet(people: u64) -> Worksheet {
        let people = People::new(people).unwrap();
        let alignments = Alignments {
            attendees: people,
            first: [(group(), people)].into_iter().collect(),
            last: [(group(), people)].into_iter().collect(),
            reported_delegates: [(group(), Delegates::ZERO)].into_iter().collect(),
            ties: Vec::new(),
        };
        alignments.into()
    }

    fn reported_once<'a>(unit: &'a Unit, worksheet: &'a Worksheet) -> CountedHead<'a> {
        CountedHead {
            unit,
            worksheet,
            standing: Standing::ReportedOnce,
        }
    }

    /// A county whose sum is nearly full: the sheet that no longer fits is refused, and the sums
    /// stay what they were.
    #[test]
    fn a_sheet_that_would_wrap_a_sum_is_refused() {
        let unit = Unit::parse_line("unit P-1 precinct C1 4 One").unwrap();
        let rules = ElectionRules::iowa_2020();
        let group_index = rules
            .groups()
            .iter()
            .position(|one| one.id == group())
            .unwrap();
        let mut county = CountyTotal {
            unit_count: 1,
            group_sums: vec![SumRow::default(); rules.groups().len()],
        };
        county.group_sums[group_index] = SumRow([u64::MAX - 10, 0, 0]);
        let mut state = Memory::new();
        let county_line = County::parse_line("county C1 51 4 3 Adair").unwrap();
        let scale = Scale::of([&county_line]).to_bytes();
        let rows = [
            (Table::Meta, b"scale".to_vec(), scale),
            (
                Table::County,
                b"C1".to_vec(),
                county_line.to_line().into_bytes(),
            ),
            (Table::CountyTotal, b"\0C1".to_vec(), county.to_row()),
        ];
        let rows = rows.map(|(table, key, value)| Row {
            table,
            key,
            value: Some(value.into()),
        });
        state.absorb(Changes { rows: rows.into() });
        let mut txn = Transaction::new(&state);
        let refused = replace_unit(
            &mut txn,
            &rules,
            None,
            Some(reported_once(&unit, &sheet(11))),
        );
        assert!(
            matches!(refused, Err(ApplyError::Refused(Refusal::SumTooLarge))),
            "{refused:?}"
        );
        assert!(txn.into_changes().is_empty());
        let mut txn = Transaction::new(&state);
        assert!(
            replace_unit(
                &mut txn,
                &rules,
                None,
                Some(reported_once(&unit, &sheet(10)))
            )
            .is_ok()
        );
    }

    #[test]
    fn taking_the_last_sheet_away_leaves_no_row() {
        let site_count = |sums: &Totals| sums.pools.values().map(|it| it.unit_count).sum::<u64>();
        let unit = Unit::parse_line("unit S-1 satellite CD1 One").unwrap();
        let rules = ElectionRules::iowa_2020();
        let state = Memory::new();
        let mut txn = Transaction::new(&state);
        let sheet = sheet(25);
        let unconfirmed_head = Some(reported_once(&unit, &sheet));
        replace_unit(&mut txn, &rules, None, unconfirmed_head).unwrap();
        for basis in Basis::ALL {
            let units = site_count(&read_sums(&txn, (None, basis)).unwrap());
            assert_eq!(units, u64::from(basis != Basis::Verified), "{basis}");
        }
        let verified = unconfirmed_head.map(|unconfirmed_head| CountedHead {
            standing: Standing::Confirmed,
            ..unconfirmed_head
        });
        replace_unit(&mut txn, &rules, unconfirmed_head, verified).unwrap();
        let verified_sums = read_sums(&txn, (None, Basis::Verified)).unwrap();
        assert_eq!(site_count(&verified_sums), 1);
        replace_unit(&mut txn, &rules, verified, None).unwrap();
        for basis in Basis::ALL {
            assert_eq!(read_sums(&txn, (None, basis)).unwrap(), Totals::default());
        }
        let second_removal = replace_unit(&mut txn, &rules, unconfirmed_head, None);
        assert!(
            matches!(
                second_removal,
                Err(ApplyError::Fault(Fault::Corrupt { .. }))
            ),
            "{second_removal:?}"
        );
    }
}
