//! What the result pages may show.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use caucus::{Basis, ElectionRules, Results, Roster, Scale, Sign, Totals, Unit, UnitId, UnitKind};
use receipt::leaf::Scope;
use tlog::LeafIndex;

use super::View;
use crate::assess::sums::CountedHead;
use crate::rows::{self, GateRow, Release};
use crate::tables::{Fault, Table, Tables, corrupt};
use crate::{publish_gates, totals};

/// The act that decides about a scope.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct GateView {
    pub release: Release,
    /// Its leaf. `None` before the first publish or hold.
    pub leaf: Option<LeafIndex>,
}

impl<T: Tables> View<'_, T> {
    /// Whether the result pages may show a unit's figures. `None` if it is not on the roster in force.
    pub fn release_of(&self, id: &UnitId) -> Result<Option<Release>, Fault> {
        match rows::UNITS.get(self.tables, id)? {
            Some(unit) => publish_gates::release_of(self.tables, &unit).map(Some),
            None => Ok(None),
        }
    }

    /// The act that decides about a scope as a whole: its own latest act, else that of the next wider scope.
    pub fn gate(&self, scope: &Scope) -> Result<GateView, Fault> {
        let row = match scope {
            Scope::All => rows::GATES.get(self.tables, scope)?,
            Scope::County(county) => publish_gates::county_gate(self.tables, county)?,
            Scope::Unit(id) => match rows::UNITS.get(self.tables, id)? {
                Some(unit) => publish_gates::unit_gate(self.tables, &unit)?,
                None => rows::GATES.get(self.tables, scope)?,
            },
        };
        Ok(GateView {
            release: gate_release(row),
            leaf: row.map(|row| row.leaf),
        })
    }

    /// The results of the released units on one basis, [without the test line](Results::for_readers). `None` before the first manifest.
    ///
    /// The gate of an area decides whether its sums are included. Then each unit whose own gate differs is added or
    /// subtracted. So adding up takes time for the areas and for the acts about single units, not for every unit. The
    /// worth of a satellite site depends on the attendance of its whole pool, released or not.
    pub fn released_results(&self, basis: Basis) -> Result<Option<Results>, Fault> {
        let (Some(roster), Some(rules), Some(scale)) = (
            self.of_contest(None).shared_roster()?,
            self.shared_rules()?,
            self.worth_scale()?,
        ) else {
            return Ok(None);
        };
        if rules.has_contests() {
            let mut contests = Vec::new();
            for contest_rules in rules.contests_in_order() {
                let results = self
                    .of_contest_rules(contest_rules)
                    .released_results(basis)?;
                contests.extend(results.map(|it| (contest_rules, it)));
            }
            return Ok(Some(Results::of_parts(basis, contests)));
        }
        let sums = self.released_totals(basis, (&rules, &roster, &scale))?;
        let results = sums.results(basis, roster.sections(), &rules, &scale);
        Ok(Some(results.map_err(|_| TOO_LARGE)?.for_readers(&roster)))
    }

    fn released_totals(&self, basis: Basis, inputs: ResultInputs<'_>) -> Result<Totals, Fault> {
        let (rules, roster, scale) = inputs;
        let mut totals = self.totals(basis)?;
        let global_release = gate_release(rows::GATES.get(self.tables, &Scope::All)?);
        if global_release == Release::Withheld {
            totals.pools.clear();
        }
        let mut county_releases = BTreeMap::new();
        for county in roster.sections() {
            let release = gate_release(publish_gates::county_gate(self.tables, &county.id)?);
            if release == Release::Withheld {
                totals.counties.remove(&county.id);
            }
            county_releases.insert(county.id.clone(), release);
        }
        let sums = Totals::of_areas(totals.counties, totals.pools, (rules, roster, scale));
        let mut sums = sums.map_err(|_| TOO_LARGE)?;
        for (scope, row) in rows::GATES.all(self.tables)? {
            let Scope::Unit(id) = scope else { continue };
            let Some(unit) = rows::UNITS.get(self.tables, &id)? else {
                continue;
            };
            let area_release = match &unit.kind {
                UnitKind::Precinct { county, .. } => county_releases.get(county).copied(),
                UnitKind::Satellite { .. } => Some(global_release),
            };
            if area_release != Some(row.release) {
                self.apply_unit_override(&mut sums, basis, &unit, row.release, inputs)?;
            }
        }
        totals::use_whole_pool_attendance(self.tables, &mut sums)?;
        Ok(sums)
    }

    /// Adds a released unit to the sums of a withheld area, or subtracts a withheld unit from those of a released area.
    fn apply_unit_override(
        &self,
        sums: &mut Totals,
        basis: Basis,
        unit: &Unit,
        release: Release,
        inputs: ResultInputs<'_>,
    ) -> Result<(), Fault> {
        let (rules, roster, scale) = inputs;
        let status = rows::status(self.tables, &unit.id)?;
        let Some(head) = &status.head else {
            return Ok(());
        };
        let worksheet = rows::head_figures(self.tables, head)?;
        let head = CountedHead::new(unit, &worksheet, status.standing());
        let Some((_, sheet)) = head.contribution(basis, rules) else {
            return Ok(());
        };
        let sign = match release {
            Release::Released => Sign::Add,
            Release::Withheld => Sign::Remove,
        };
        let result = sums.add_or_remove(unit, &sheet, (rules, roster, scale), sign);
        result.map_err(|_| TOO_LARGE)
    }
}

/// The data that turns sums into results.
type ResultInputs<'a> = (&'a ElectionRules, &'a Roster, &'a Scale);

const TOO_LARGE: Fault = corrupt(
    Table::CountyTotal,
    "the sums of the released units are beyond 64 bits",
);

fn gate_release(row: Option<GateRow>) -> Release {
    row.map_or(Release::Withheld, |row| row.release)
}
