//! The precincts whose figures may still change, and whether they can change the outcome. Every outlook takes them from
//! here.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::sync::Arc;

use caucus::{
    Basis, Cell, Claims, OpenReason, Outlook, Ranking, Roster, SheetRules, TotalsError, Unit,
    UnitId, UnitInput, Worksheet,
};
use ledger::{ContraryRecord, Fault, Table, Tables, View};

use crate::contest_result::ContestResult;
use crate::precinct_rows::current_sheet;

/// The reasons with which only the figures of open records can replace those that count.
const BOUNDED_BY_CLAIMS: [OpenReason; 2] = [OpenReason::Disputed, OpenReason::Contradicted];

/// The reasons with which every figure may change, whatever open records claim.
const FULLY_OPEN: [OpenReason; 2] = [OpenReason::Missing, OpenReason::UnderReview];

/// The open precincts of one contest. A closed precinct that has reported all the same is among them.
#[derive(Debug, Clone)]
pub struct OpenPrecincts {
    precincts: BTreeMap<UnitId, OpenPrecinct>,
    claims: BTreeMap<UnitId, Claims>,
    /// It has the counties of all these precincts.
    roster: Arc<Roster>,
}

#[derive(Debug, Clone)]
struct OpenPrecinct {
    unit: Unit,
    reason: OpenReason,
    /// `None` unless its figures are in the sums.
    sheet: Option<Worksheet>,
}

/// What can still change in one contest.
#[derive(Debug)]
pub struct ContestOutlook {
    /// The whole contest first, then its districts.
    pub areas: Vec<Outlook>,
    pub open_precincts: OpenPrecincts,
    /// Signed records with other figures that are not settled. A precinct that is not shown has none.
    pub contrary_records: Vec<ContraryRecord>,
}

impl ContestResult {
    /// `view` must show this contest, at the size of this result. At most `limit` contrary records are listed.
    pub fn read_outlook<T: Tables>(
        &self,
        view: &View<'_, T>,
        limit: usize,
    ) -> Result<ContestOutlook, Fault> {
        let open_precincts = OpenPrecincts::read(view, self)?;
        let sheets = self.read_sheets(view)?;
        let units = self.precincts().zip(&sheets).map(|(it, sheet)| UnitInput {
            unit: it.unit,
            worksheet: sheet.as_ref(),
            open_reason: None,
        });
        let mut contrary_records = Vec::new();
        for input in open_precincts.unit_inputs() {
            if contrary_records.len() < limit && input.open_reason != Some(OpenReason::Unpublished)
            {
                contrary_records.extend(view.open_records_of(input.unit)?);
            }
        }
        contrary_records.truncate(limit);
        Ok(ContestOutlook {
            areas: open_precincts.outlooks(self, units)?,
            open_precincts,
            contrary_records,
        })
    }
}

impl OpenPrecincts {
    pub(crate) fn read<T: Tables>(
        view: &View<'_, T>,
        contest: &ContestResult,
    ) -> Result<Self, Fault> {
        let mut open = Self::read_partially(view, contest)?;
        open.read_claims(view, contest, &FULLY_OPEN)?;
        Ok(open)
    }

    /// Leaves out the records of precincts that are open in any case. Those can only raise their limits.
    pub(crate) fn read_partially<T: Tables>(
        view: &View<'_, T>,
        contest: &ContestResult,
    ) -> Result<Self, Fault> {
        let open_units = contest
            .open_units()
            .map(|(unit, reason)| (unit.clone(), reason));
        let mut open = Self {
            precincts: BTreeMap::new(),
            claims: BTreeMap::new(),
            roster: Arc::clone(&contest.roster),
        };
        for (unit, reason) in open_units.chain(view.unsettled_units()?) {
            let is_elsewhere = |id| open.roster.county(id).is_none();
            if unit.section().is_some_and(is_elsewhere) {
                open.roster = Arc::clone(&contest.state.whole_roster);
            }
            if let Entry::Vacant(entry) = open.precincts.entry(unit.id.clone()) {
                let is_shown = ![OpenReason::Missing, OpenReason::Unpublished].contains(&reason);
                let sheet = is_shown.then(|| current_sheet(view, &unit.id, &contest.rules));
                entry.insert(OpenPrecinct {
                    sheet: sheet.transpose()?.flatten(),
                    unit,
                    reason,
                });
            }
        }
        open.read_claims(view, contest, &BOUNDED_BY_CLAIMS)?;
        Ok(open)
    }

    fn read_claims<T: Tables>(
        &mut self,
        view: &View<'_, T>,
        contest: &ContestResult,
        reasons: &[OpenReason],
    ) -> Result<(), Fault> {
        let precincts = self.precincts.values();
        for precinct in precincts.filter(|it| reasons.contains(&it.reason)) {
            let records = view.open_records_of(&precinct.unit)?;
            let cells = records.into_iter().flat_map(|it| it.cells);
            let claims = precinct.claims(&contest.rules, cells);
            self.claims.insert(precinct.unit.id.clone(), claims);
        }
        Ok(())
    }

    /// Why a precinct is open. `None` if it is not.
    pub fn reason(&self, unit: &UnitId) -> Option<OpenReason> {
        self.precincts.get(unit).map(|it| it.reason)
    }

    pub fn unit(&self, unit: &UnitId) -> Option<&Unit> {
        self.precincts.get(unit).map(|it| &it.unit)
    }

    /// Their states, ascending by id.
    pub fn unit_inputs(&self) -> impl Iterator<Item = UnitInput<'_>> {
        self.precincts.values().map(|it| UnitInput {
            unit: &it.unit,
            worksheet: it.sheet.as_ref(),
            open_reason: Some(it.reason),
        })
    }

    /// The outlook of each area. `other_units` are the contest's precincts; open ones among them are replaced. Where such
    /// a state is open too, every figure may change.
    pub(crate) fn outlooks<'a>(
        &'a self,
        contest: &ContestResult,
        other_units: impl Iterator<Item = UnitInput<'a>>,
    ) -> Result<Vec<Outlook>, Fault> {
        let mut units: Vec<_> = self.unit_inputs().collect();
        let mut claims = self.claims.clone();
        for input in other_units {
            if let Some(claims) = claims.get_mut(&input.unit.id) {
                claims.covers_all_open &= input.open_reason.is_none();
            }
            units.extend(self.reason(&input.unit.id).is_none().then_some(input));
        }
        let rules = &contest.contest_rules;
        caucus::outlook(rules, &self.roster, units, &claims, &contest.decisions)
            .map_err(overflow_fault)
    }

    pub(crate) fn counts_by_reason(&self) -> BTreeMap<OpenReason, u64> {
        let mut counts = BTreeMap::new();
        for precinct in self.precincts.values() {
            *counts.entry(precinct.reason).or_default() += 1;
        }
        counts
    }

    /// Whether they can change who has the seats or the lead, and whether they can move a national delegate. It reads
    /// what [`Self::read_partially`] has left out only if the answer depends on it.
    pub(crate) fn can_change<T: Tables>(
        &mut self,
        view: &View<'_, T>,
        contest: &ContestResult,
        ranking: &Ranking,
    ) -> Result<(bool, bool), Fault> {
        let rules = &*contest.contest_rules;
        let results = contest.sums(Basis::Reported);
        let can_change = |open: &Self, others: &[(&Unit, Option<Worksheet>)]| {
            let others = others.iter().map(|(unit, sheet)| UnitInput {
                unit,
                worksheet: sheet.as_ref(),
                open_reason: None,
            });
            let states: Vec<UnitInput<'_>> = open.unit_inputs().chain(others).collect();
            caucus::lead_and_delegates_can_change(
                (rules, &open.roster),
                (ranking, results),
                &states,
                &open.claims,
            )
            .map_err(overflow_fault)
        };
        let (lead, delegates) = can_change(self, &[])?;
        let mut reasons = self.precincts.values().map(|it| it.reason);
        let has_unread_records =
            rules.award().is_some() || reasons.any(|it| FULLY_OPEN.contains(&it));
        if !has_unread_records || lead && (delegates || rules.national_rule().is_none()) {
            return Ok((lead, delegates));
        }
        self.read_claims(view, contest, &FULLY_OPEN)?;
        // In a caucus any other sheet may lack a game of chance.
        let mut others = Vec::new();
        for unit in contest.roster.real_units() {
            if rules.award().is_some() && self.reason(&unit.id).is_none() {
                others.push((unit, current_sheet(view, &unit.id, rules)?));
            }
        }
        can_change(self, &others)
    }
}

impl OpenPrecinct {
    /// `cells` are those of its open records, with the ids of a whole sheet.
    fn claims(&self, rules: &SheetRules, cells: impl Iterator<Item = (Cell, u64)>) -> Claims {
        let current = self.sheet.iter().flat_map(Worksheet::cells);
        let current = current.map(|(cell, number)| (cell.clone(), [*number; 2]));
        let mut ranges: BTreeMap<Cell, [u64; 2]> = current.collect();
        for (cell, claim) in
            cells.filter_map(|(cell, it)| Some((rules.cell_in_contest(&cell)?, it)))
        {
            let [lowest, highest] = ranges.entry(cell).or_default();
            *lowest = claim.min(*lowest);
            *highest = claim.max(*highest);
        }
        let sheet = |side: fn([u64; 2]) -> u64| {
            let ties = self.sheet.iter().flat_map(|it| it.ties.clone()).collect();
            let cells = ranges.iter().map(|(cell, it)| (cell.clone(), side(*it)));
            Worksheet::new(cells, ties)
        };
        Claims {
            lowest: sheet(|[lowest, _]| lowest),
            highest: sheet(|[_, highest]| highest),
            covers_all_open: BOUNDED_BY_CLAIMS.contains(&self.reason),
        }
    }
}

const fn overflow_fault(_: TotalsError) -> Fault {
    Fault::Corrupt {
        table: Table::CountyTotal,
        what: "the sums are beyond 64 bits",
    }
}
