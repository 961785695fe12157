//! What a campaign's figures would do to the totals that rank the candidates: votes, or delegate equivalents.
//!
//! An effect belongs to a unit, not to a cell, because two cells can move a delegate that neither moves alone.

use std::collections::{BTreeMap, BTreeSet};

use caucus::{
    Basis, Cell, FindingCode, GroupId, Line, People, Ranking, Results, Scale, Score, SheetRules,
    Standing, Totals, TotalsError, Unit, UnitKind, Worksheet, unit_sdes,
};

use super::{DifferingUnit, PublishedSheets};

#[derive(Debug)]
pub struct UnitImpact {
    /// The candidates whose totals change.
    pub shifts: Vec<(GroupId, Shift)>,
    /// The largest change of the margin between any two candidates.
    pub margin_change: Score,
    /// Delegates that the rules would leave to a game of chance or to the room. They count for no candidate.
    pub undecided_delegates: u64,
    /// The unit's delegates as published and as claimed, if these sums differ.
    pub delegate_sums: Option<(u64, u64)>,
    /// The sheet that would count.
    pub(super) resulting_sheet: Worksheet,
}

#[derive(Debug, PartialEq, Eq)]
pub enum Shift {
    Gain(Score),
    Loss(Score),
}

type GroupTotals = BTreeMap<GroupId, Score>;

impl UnitImpact {
    /// The changes of these candidates' totals, added up.
    pub(super) fn total_shift_of(&self, lines: &[Line]) -> Score {
        let is_listed = |id: &GroupId| lines.iter().any(|it| it.group == *id);
        let shifts = self.shifts.iter().filter(|(id, _)| is_listed(id));
        let sizes = shifts.map(|(_, Shift::Gain(size) | Shift::Loss(size))| size.clone());
        sizes.sum()
    }

    /// The effect if `claimed_sheet` replaced the unit's published sheet `current`.
    pub(super) fn new(
        published: &PublishedSheets,
        unit: &Unit,
        current: &Worksheet,
        claimed_sheet: Worksheet,
    ) -> Result<Self, TotalsError> {
        let (sheet, undecided_count) = apply_award(&published.rules, unit, current, claimed_sheet);
        let before = affected_totals(published, unit, current)?;
        let after = affected_totals(published, unit, &sheet)?;
        let mut shifts = Vec::new();
        let mut gain = Score::zero();
        let mut loss = Score::zero();
        let pairs = before.into_iter().zip(after.into_values());
        for ((group, before), after) in pairs.filter(|((_, before), after)| before != after) {
            if let Some(increase) = after.minus(&before) {
                gain = gain.max(increase.clone());
                shifts.push((group, Shift::Gain(increase)));
            } else if let Some(decrease) = before.minus(&after) {
                loss = loss.max(decrease.clone());
                shifts.push((group, Shift::Loss(decrease)));
            }
        }
        let result_columns = published.rules.form().result_sum();
        let claimed_sum = sheet.total(result_columns).saturating_add(undecided_count);
        let published_sum = current.total(result_columns);
        let sums_differ = published.rules.award().is_some() && published_sum != claimed_sum;
        Ok(Self {
            delegate_sums: sums_differ.then_some((published_sum, claimed_sum)),
            shifts,
            margin_change: gain.plus(&loss),
            undecided_delegates: undecided_count,
            resulting_sheet: sheet,
        })
    }
}

/// The claimed sheet with the delegates that would count, and the number of undecided ones. A campaign often states only
/// its own delegates: if the rules confirm them, the others follow the rules. If it states no other delegates, the rules
/// apply only if its figures change what they give: a chair's wrong award is no effect of the campaign's figures.
fn apply_award(
    rules: &SheetRules,
    unit: &Unit,
    current: &Worksheet,
    claimed_sheet: Worksheet,
) -> (Worksheet, u64) {
    let result_columns = rules.form().result_sum();
    let Some(column) = rules.award().and_then(|_| result_columns.columns().next()) else {
        return (claimed_sheet, 0);
    };
    let award = |sheet: &Worksheet| {
        let award = caucus::recompute_award(rules, unit, sheet);
        let groups = rules.groups().iter();
        let cells = groups.map(|it| (Cell::of(column, &it.id), award.by_group.get(&it.id).get()));
        (cells.collect::<Vec<_>>(), award.undecided.get())
    };
    let (rule_cells, undecided_count) = award(&claimed_sheet);
    let mut stated_cells = claimed_sheet.column(column).to_vec();
    stated_cells.retain(|it| !current.column(column).contains(it));
    let uses_rule_award = if stated_cells.is_empty() {
        let (current_cells, current_undecided_count) = award(current);
        rule_cells != current_cells || undecided_count != current_undecided_count
    } else {
        stated_cells.iter().all(|it| rule_cells.contains(it))
            && claimed_sheet.total(result_columns) != current.total(result_columns)
    };
    if uses_rule_award {
        (claimed_sheet.with(rule_cells), undecided_count)
    } else {
        (claimed_sheet, 0)
    }
}

/// The totals that depend on a unit's sheet. A satellite's attendance changes the worth of its whole pool.
fn affected_totals(
    published: &PublishedSheets,
    unit: &Unit,
    sheet: &Worksheet,
) -> Result<GroupTotals, TotalsError> {
    let PublishedSheets { rules, roster, .. } = published;
    match unit.kind {
        UnitKind::Precinct { .. } => Ok(unit_sdes(unit, sheet, &Totals::default(), roster, rules)),
        UnitKind::Satellite { .. } => {
            let sheets = published.unit_sheets();
            let pool_sites = sheets.filter(|(it, _)| it.kind == unit.kind && it.id != unit.id);
            let (_, results) = totals(published, pool_sites.chain([(unit, sheet)]))?;
            let rows = results.statewide.into_iter();
            Ok(rows.filter_map(|row| Some((row.group?, row.sde))).collect())
        }
    }
}

fn totals<'s>(
    published: &PublishedSheets,
    sheets: impl Iterator<Item = (&'s Unit, &'s Worksheet)>,
) -> Result<(Totals, Results), TotalsError> {
    let sheets = sheets.map(|(unit, sheet)| (unit, sheet, Standing::ReportedOnce));
    let PublishedSheets { rules, roster, .. } = published;
    let mut totals = Totals::of(Basis::Reported, rules, roster, sheets)?;
    for (id, pool) in &mut totals.pools {
        let withheld = published.withheld_attendance.get(id.as_str());
        let withheld = withheld.copied().unwrap_or(0);
        pool.attendees = People::new(pool.attendees.get().saturating_add(withheld))
            .ok_or(TotalsError::TooLarge)?;
    }
    let scale = Scale::of(roster.sections());
    let results = totals.results(Basis::Reported, roster.sections(), rules, &scale)?;
    Ok((totals, results.for_readers(roster)))
}

impl PublishedSheets {
    /// The ranking if the campaign's figures counted in these units. Without any it is that of the node's result. `None`
    /// for several contests.
    pub fn ranking(&self, claims: &[DifferingUnit<'_>]) -> Result<Option<Ranking>, TotalsError> {
        let Self { rules, roster, .. } = self;
        let Some(terms) = self.terms() else {
            return Ok(None);
        };
        let claims: BTreeMap<_, _> = claims.iter().map(|it| (&it.unit.id, it)).collect();
        let sheets = self.unit_sheets().map(|(unit, sheet)| {
            let claimed_sheet = claims.get(&unit.id).map(|it| &it.effect.resulting_sheet);
            (unit, claimed_sheet.unwrap_or(sheet))
        });
        let sheets: Vec<_> = sheets.collect();
        let (sums, results) = totals(self, sheets.iter().copied())?;
        let doubtful = sheets.into_iter().filter(|(unit, _)| {
            let claim = claims.get(&unit.id);
            claim.map_or_else(|| self.is_in_doubt(unit), |it| it.is_in_doubt)
        });
        let worth = |unit, sheet| unit_sdes(unit, sheet, &sums, roster, rules);
        let doubtful = doubtful.map(|(unit, sheet)| (unit, worth(unit, sheet), sheet));
        let doubtful: Vec<_> = doubtful.collect();
        let doubtful = doubtful.iter().map(|(unit, worth, it)| (*unit, worth, *it));
        let contest = (rules.first_contest(), roster);
        let ranking = Ranking::of_contest(contest, &results, &terms.decisions, doubtful);
        let omits_reports = roster.real_units().any(|it| self.withheld.contains(&it.id));
        Ok(Some(ranking.omitting_reports(omits_reports)))
    }

    /// Whether the sheet with a campaign's cells must not decide an outcome. A few cells of the campaign need not add up
    /// with the chair's others, so only a whole sheet is checked like a report.
    pub(super) fn is_claim_in_doubt(
        &self,
        unit: &Unit,
        [current, claimed]: [&Worksheet; 2],
        stated_cells: &BTreeMap<Cell, u64>,
    ) -> bool {
        if self.is_in_doubt(unit) {
            return !self.contradictions(unit, claimed).is_empty();
        }
        let mut cells = claimed.cells().to_vec();
        let is_whole = cells.iter().all(|(it, _)| stated_cells.contains_key(it));
        cells.retain(|(it, _)| it.group.is_none() || stated_cells.contains_key(it));
        let contradictions = self.contradictions(unit, &Worksheet::new(cells, Vec::new()));
        // The current sheet is not in doubt, so reviewers have accepted its contradictions.
        let accepted = self.contradictions(unit, current);
        let above_roster = [FindingCode::MoreVotesThanVoters, FindingCode::OverAwarded];
        let mut new_contradictions = contradictions.difference(&accepted);
        new_contradictions.any(|code| is_whole || above_roster.contains(code))
    }

    fn is_in_doubt(&self, unit: &Unit) -> bool {
        self.terms()
            .is_some_and(|it| it.doubtful_units.contains(unit.id.as_str()))
    }

    fn contradictions(&self, unit: &Unit, sheet: &Worksheet) -> BTreeSet<FindingCode> {
        let contest = self.rules.first_contest();
        let findings = caucus::findings(unit, &self.rules, sheet).into_iter();
        let codes = findings.map(|it| it.code).filter(|it| it.is_impossible());
        let has_too_many = contest.has_more_ballots_than_voters(unit, sheet);
        let above_roster = has_too_many.then_some(FindingCode::MoreVotesThanVoters);
        codes.chain(above_roster).collect()
    }
}
