//! The figures of one contest at one moment. A later ruling completes their outcome, so the outcome cannot be kept instead.

use std::collections::BTreeMap;
use std::sync::Arc;

use caucus::{
    Basis, Cell, GroupId, PartyDecisions, Ranking, Results, Ruling, Score, Standing, Unit, UnitId,
    Worksheet,
};
use ledger::{Memory, View};
use results::{ContestResult, ElectionResult, Visibility};

pub(super) type Claim = (UnitId, Vec<(Cell, u64)>);

pub(super) struct ContestFigures {
    /// With all reports, published or not.
    pub(super) contest: Arc<ContestResult>,
    doubtful_sheets: Vec<(Unit, BTreeMap<GroupId, Score>, Worksheet)>,
}

impl ContestFigures {
    /// One for each contest, in the order of the paper.
    pub(super) fn read_all(view: &View<'_, Memory>) -> Vec<Self> {
        let result = ElectionResult::read(view, Visibility::Everything);
        let result = result.unwrap().unwrap();
        result.contests().map(|it| Self::read(view, it)).collect()
    }

    fn read(view: &View<'_, Memory>, contest: &Arc<ContestResult>) -> Self {
        let rules = &contest.contest_rules;
        let totals = view.of_contest(contest.id()).totals(Basis::Reported);
        let totals = totals.unwrap();
        let doubtful_sheets = contest.doubtful_units().map(|unit| {
            let whole_sheet = view.unit(&unit.id).unwrap().unwrap().worksheet.unwrap();
            let sheet = whole_sheet.of_contest(rules).unwrap();
            let worth = caucus::unit_sdes(unit, &sheet, &totals, &contest.roster, rules);
            (unit.clone(), worth, sheet)
        });
        Self {
            doubtful_sheets: doubtful_sheets.collect(),
            contest: Arc::clone(contest),
        }
    }

    pub(super) fn ranking(&self, rulings: &[Ruling]) -> Ranking {
        let contest = &*self.contest;
        let decisions = PartyDecisions {
            withdrawn: contest.withdrawn.clone(),
            rulings: rulings.to_vec(),
        };
        let sheets = self.doubtful_sheets.iter();
        Ranking::of_contest(
            (&*contest.contest_rules, &*contest.roster),
            contest.sums(Basis::Reported),
            &decisions,
            sheets.map(|(unit, worth, sheet)| (unit, worth, sheet)),
        )
    }
}

/// The ranking of a view's contest from the sheets of the included precincts alone, if these claims were right. No sheet
/// is in doubt.
pub(super) fn ranking_of_sheets(
    view: &View<'_, Memory>,
    claims: &[&Claim],
    is_included: impl Fn(&UnitId) -> bool,
) -> Ranking {
    let rules = view.rules().unwrap().unwrap();
    let whole_view = view.of_contest(None);
    let roster = whole_view.roster().unwrap().unwrap();
    let units = ["A", "B", "C", "D", "E"].into_iter();
    let units = units.filter_map(|id| whole_view.unit(&id.parse().unwrap()).unwrap());
    let units = units.filter(|it| is_included(&it.unit.id));
    let sheets = units.filter_map(|it| {
        let own_claims = claims.iter().filter(|(id, _)| *id == it.unit.id);
        let sheet = it
            .worksheet
            .unwrap_or_else(|| Worksheet::new([], Vec::new()));
        let sheet = sheet.with(own_claims.flat_map(|(_, cells)| cells.clone()));
        let sheet = sheet
            .of_contest(&rules)
            .filter(|it| !it.cells().is_empty())?;
        Some((it.unit, sheet.with_missing_groups(&rules)))
    });
    let sheets: Vec<_> = sheets.collect();
    let sheets = sheets
        .iter()
        .map(|(unit, sheet)| (unit, sheet, Standing::ReportedOnce));
    let results = Results::of(Basis::Reported, &rules, &roster, sheets).unwrap();
    Ranking::of_contest(
        (rules.first_contest(), &roster),
        &results,
        &view.party_decisions().unwrap(),
        std::iter::empty(),
    )
}
