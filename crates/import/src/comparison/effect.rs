//! What a campaign's figures would do to the totals that rank the candidates: votes, or delegate equivalents.
//!
//! An effect belongs to a unit, not to a cell, because two cells can move a delegate that neither moves alone.

use std::collections::BTreeMap;

use caucus::{
    Basis, Cell, GroupId, Line, People, Ranking, Results, Scale, Score, SheetRules, Standing,
    Totals, TotalsError, Unit, UnitKind, Worksheet, unit_sdes,
};

use super::published::PublishedSheets;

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

/// The change of one candidate's total.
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
        let withheld = published.withheld_attendance.get(id).copied().unwrap_or(0);
        pool.attendees = People::new(pool.attendees.get().saturating_add(withheld))
            .ok_or(TotalsError::TooLarge)?;
    }
    let scale = Scale::of(roster.sections());
    let results = totals.results(Basis::Reported, roster.sections(), rules, &scale)?;
    Ok((totals, results.for_readers(roster)))
}

/// The ranking in the sum of these sheets. `None` for several contests.
pub(super) fn ranking(
    published: &PublishedSheets,
    sheets: &[(&Unit, &Worksheet)],
) -> Result<Option<Ranking>, TotalsError> {
    let PublishedSheets { rules, roster, .. } = published;
    let (sums, results) = totals(published, sheets.iter().copied())?;
    let impossible_sheets = sheets.iter().filter(|(unit, sheet)| {
        let findings = || caucus::findings(unit, rules, sheet).into_iter();
        published.under_review.contains(&unit.id) && findings().any(|it| it.code.is_impossible())
    });
    let sdes = |unit, sheet| unit_sdes(unit, sheet, &sums, roster, rules);
    let doubtful_sheets = impossible_sheets.map(|&(unit, sheet)| (unit, sdes(unit, sheet), sheet));
    let doubtful_sheets: Vec<_> = doubtful_sheets.collect();
    let doubtful_sheets = doubtful_sheets
        .iter()
        .map(|(unit, sdes, it)| (*unit, sdes, *it));
    let withdrawn = &published.withdrawn;
    let rank =
        |contest| Ranking::of_contest((contest, roster), &results, withdrawn, doubtful_sheets);
    Ok(rules.only_contest().map(AsRef::as_ref).map(rank))
}
