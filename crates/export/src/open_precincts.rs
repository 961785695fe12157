//! The precincts whose figures may still change, and whether they can change the outcome. Every outlook takes them from
//! here.

use std::collections::BTreeMap;

use caucus::{
    Dispute, OpenReason, Prospect, Ranking, Standing, TotalsError, Unit, UnitId, UnitState,
    Worksheet,
};
use ledger::{Fault, Table, Tables, View};

use crate::summary::{Summary, current_sheet};

/// The open precincts of one contest. A closed precinct that has reported all the same is among them.
#[derive(Debug, Clone)]
pub struct OpenPrecincts(BTreeMap<UnitId, OpenPrecinct>);

#[derive(Debug, Clone)]
struct OpenPrecinct {
    unit: Unit,
    reason: OpenReason,
    /// `None` unless its figures are in the sums.
    sheet: Option<Worksheet>,
}

impl OpenPrecincts {
    /// Reads them from the view of the summary's contest.
    pub fn read<T: Tables>(view: &View<'_, T>, summary: &Summary) -> Result<Self, Fault> {
        let open_units = summary.open_units.iter();
        let open_units =
            open_units.filter_map(|(id, reason)| Some((summary.roster.unit(id)?.clone(), *reason)));
        let mut open = BTreeMap::new();
        for (unit, reason) in open_units.chain(view.unsettled_units()?) {
            if !open.contains_key(&unit.id) {
                let is_shown = ![OpenReason::Missing, OpenReason::Unpublished].contains(&reason);
                let sheet = is_shown
                    .then(|| current_sheet(view, &unit.id, summary.rules()))
                    .transpose()?
                    .flatten();
                let precinct = OpenPrecinct {
                    unit,
                    reason,
                    sheet,
                };
                open.insert(precinct.unit.id.clone(), precinct);
            }
        }
        Ok(Self(open))
    }

    /// Why a precinct is open. `None` if it is not.
    pub fn reason(&self, unit: &UnitId) -> Option<OpenReason> {
        self.0.get(unit).map(|it| it.reason)
    }

    /// One of them.
    pub fn unit(&self, unit: &UnitId) -> Option<&Unit> {
        self.0.get(unit).map(|it| &it.unit)
    }

    /// Their states, ascending by id.
    pub fn states(&self) -> impl Iterator<Item = UnitState<'_>> {
        self.0.values().map(|it| UnitState {
            unit: &it.unit,
            worksheet: it.sheet.as_ref(),
            standing: match (&it.sheet, it.reason) {
                (None, _) => Standing::Silent,
                (Some(_), OpenReason::UnderReview) => Standing::Held,
                (Some(_), _) => Standing::Received,
            },
            dispute: Dispute::Open,
        })
    }

    /// The outlook of each area. `other_units` are the contest's precincts; open ones among them are replaced.
    pub fn prospects<'a>(
        &'a self,
        summary: &Summary,
        other_units: impl Iterator<Item = UnitState<'a>>,
    ) -> Result<Vec<Prospect>, Fault> {
        let other_units = other_units.filter(|it| self.reason(&it.unit.id).is_none());
        let units = other_units.chain(self.states());
        caucus::prospects(summary.rules(), &summary.roster, units).map_err(overflow_fault)
    }

    pub(crate) fn counts(&self) -> BTreeMap<OpenReason, u64> {
        let mut counts = BTreeMap::new();
        for precinct in self.0.values() {
            *counts.entry(precinct.reason).or_default() += 1;
        }
        counts
    }

    pub(crate) fn can_change_delegates(&self, summary: &Summary) -> bool {
        let states: Vec<UnitState<'_>> = self.states().collect();
        let contest = (summary.rules(), &*summary.roster);
        summary
            .results()
            .is_some_and(|it| caucus::delegates_can_change(contest, it, &states))
    }

    pub(crate) fn can_change<T: Tables>(
        &self,
        view: &View<'_, T>,
        summary: &Summary,
        ranking: &Ranking,
    ) -> Result<bool, Fault> {
        let Some(results) = summary.results() else {
            return Ok(false);
        };
        let contest = (summary.rules(), &*summary.roster);
        let can_change = |states: &[UnitState<'_>]| {
            caucus::can_change(contest, (ranking, results), states).map_err(overflow_fault)
        };
        let mut states: Vec<UnitState<'_>> = self.states().collect();
        let is_changeable = can_change(&states)?;
        if is_changeable || summary.rules().award().is_none() {
            return Ok(is_changeable);
        }
        // In a caucus any other sheet may lack a game of chance.
        let mut other_units = Vec::new();
        for unit in summary.roster.precincts() {
            if self.reason(&unit.id).is_none() {
                other_units.push((unit, current_sheet(view, &unit.id, summary.rules())?));
            }
        }
        states.extend(other_units.iter().map(|(unit, sheet)| UnitState {
            unit,
            worksheet: sheet.as_ref(),
            standing: Standing::Received,
            dispute: Dispute::Settled,
        }));
        can_change(&states)
    }
}

const fn overflow_fault(_: TotalsError) -> Fault {
    Fault::Corrupt {
        table: Table::CountyTotal,
        what: "the sums are beyond 64 bits",
    }
}
