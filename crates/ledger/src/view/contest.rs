//! Views of one contest. Through such a view the state looks like an election that has only this contest, so results,
//! pages and files are made in the same way for every election.
//!
//! Leaves, history, amendments, papers and the certification are about whole reports, and stay as they are.

use alloc::vec::Vec;

use caucus::{Basis, Cell, ContestId, Roster, SheetRules, Unit};

use super::findings::{FindingState, UnitFinding};
use super::{UnitView, View};
use crate::rows::{self, UnitCounts};
use crate::tables::{Fault, Tables};
use crate::totals;

impl<T: Tables> View<'_, T> {
    /// The view of one contest, or with `None` of the whole election. An unknown contest has no rules and no units.
    #[must_use]
    pub const fn of_contest(&self, contest: Option<ContestId>) -> Self {
        Self {
            tables: self.tables,
            contest,
        }
    }

    /// The contest that this view shows. `None` for the whole election.
    pub const fn contest(&self) -> Option<ContestId> {
        self.contest
    }

    /// One view for each contest, in the order of the paper. Without contests, and for one contest, only this view.
    pub fn contest_views(&self) -> Result<Vec<Self>, Fault> {
        let Some(rules) = self.shared_rules()? else {
            return Ok(alloc::vec![self.of_contest(self.contest)]);
        };
        let views = rules
            .contests_in_order()
            .map(|rules| self.of_contest_rules(rules));
        Ok(views.collect())
    }

    pub(super) fn of_contest_rules(&self, rules: &SheetRules) -> Self {
        self.of_contest(rules.contest_heading().map(|contest| contest.id))
    }

    pub(super) fn includes_unit(&self, unit: &Unit) -> Result<bool, Fault> {
        let Some(contest) = self.contest else {
            return Ok(true);
        };
        let rules = rows::rules(self.tables)?;
        Ok(rules.is_some_and(|rules| rules.of_unit(unit).contest_rules(contest).is_some()))
    }

    pub(super) fn contest_roster(&self, roster: &Roster) -> Result<Option<Roster>, Fault> {
        let rules = rows::rules(self.tables)?.zip(self.shared_rules()?);
        Ok(rules.map(|(rules, contest_rules)| roster.of_contest(&rules, &contest_rules)))
    }

    pub(super) fn counts_of_contest(&self) -> Result<UnitCounts, Fault> {
        let unit_count = |basis: Basis| -> Result<u64, Fault> {
            let key = ((self.contest, basis), None);
            let total = rows::DISTRICT_TOTALS.get_shared(self.tables, &key)?;
            Ok(total.map_or(0, |total| total.unit_count))
        };
        let mut disputed = 0_u64;
        for id in self.open_dispute_counts()?.keys() {
            if let Some(unit) = rows::known_unit(self.tables, id)? {
                disputed = disputed.saturating_add(self.includes_unit(&unit)?.into());
            }
        }
        let held_units = totals::held_unit_counts(self.tables, self.contest)?.counties;
        Ok(UnitCounts {
            reported: unit_count(Basis::Reported)?,
            verified: unit_count(Basis::Verified)?,
            held: held_units.into_values().fold(0, u64::saturating_add),
            disputed,
        })
    }
}

impl UnitView {
    /// What one contest shows of the unit. The unit has one standing, so the reasons for a review stay, whichever
    /// contest they are about.
    pub(super) fn for_contest(mut self, rules: &SheetRules) -> Self {
        self.worksheet = self.worksheet.and_then(|sheet| sheet.of_contest(rules));
        self.recounts.retain_mut(|count| {
            let sheet = count.worksheet.of_contest(rules);
            sheet.map(|sheet| count.worksheet = sheet).is_some()
        });
        self.findings.retain_mut(|it| narrow_to_contest(it, rules));
        self
    }
}

/// Leaves a finding only the cells of one contest. Returns whether that contest shows it.
fn narrow_to_contest(finding: &mut UnitFinding, rules: &SheetRules) -> bool {
    let own_cells = contest_cells(&finding.finding.cells, rules);
    let is_shown = own_cells.is_some() || finding.state == FindingState::Open;
    finding.finding.cells = own_cells.unwrap_or_default();
    is_shown
}

/// The places that a finding's cells have in one contest. `None` if the finding is about other contests.
pub(super) fn contest_cells(cells: &[Cell], rules: &SheetRules) -> Option<Vec<Cell>> {
    let group_cells = || cells.iter().filter(|cell| cell.group.is_some());
    let is_other_contest = group_cells().count() > 0
        && group_cells().all(|cell| rules.cell_in_contest(cell).is_none());
    let own_cells = cells.iter().filter_map(|cell| rules.cell_in_contest(cell));
    (!is_other_contest).then(|| own_cells.collect())
}
