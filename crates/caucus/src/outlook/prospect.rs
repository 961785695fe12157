//! Whether the open questions can still change who has a seat, or whether a threshold is reached.

use alloc::vec::Vec;
use core::iter::empty;

use super::open_questions::{ClaimsByUnit, OpenUnit};
use super::{
    Decision, OpenQuestion, Outlook, OutlookArea, OutlookInput, UnitInput, delegate_bounds,
    reported_totals, vote_bounds,
};
use crate::ranking::{Line, Ranking};
use crate::results::Results;
use crate::roster::Roster;
use crate::rules::ContestRules;
use crate::ruling::PartyDecisions;
use crate::scale::Scale;
use crate::sde::Score;
use crate::sum_row::TotalsError;

/// Whether these units can change the seats or the leader of a whole contest with these results, and whether they can
/// change its national delegates. Unlike [`outlook`](super::outlook) it adds up no sheets, so a count needs only its
/// open units.
pub fn lead_and_delegates_can_change(
    (rules, roster): (&ContestRules, &Roster),
    (ranking, results): (&Ranking, &Results),
    units: &[UnitInput<'_>],
    claims: &ClaimsByUnit,
) -> Result<(bool, bool), TotalsError> {
    let open: Vec<_> = units
        .iter()
        .filter_map(|it| OpenUnit::new(rules, it, claims))
        .collect();
    let open = Vec::from_iter(&open);
    let apportionment = ranking.apportionment.as_ref();
    let delegates_may_move = delegate_bounds::can_change((rules, roster), apportionment, &open);
    if rules.award().is_none() {
        let lead_may_move = vote_bounds::can_change(rules, ranking, &open);
        return Ok((lead_may_move, delegates_may_move));
    }
    let totals = reported_totals(rules, roster, units)?;
    let scale = Scale::of(roster.sections());
    let input = OutlookInput::new((rules, roster, &scale), &totals, results, (units, claims));
    let can_overtake = input.can_overtake(&OutlookArea::Statewide, ranking);
    let lead_may_move = can_overtake || !ranking.doubtful_units().is_empty();
    Ok((lead_may_move, delegates_may_move))
}

impl OutlookInput<'_> {
    pub(super) fn with_outcome(&self, mut outlook: Outlook, decisions: &PartyDecisions) -> Outlook {
        let area = outlook.area.clone();
        let results = self.results;
        let open = self.open_units_in(&area);
        let contest = (self.rules, self.roster);
        let ranking = match &area {
            OutlookArea::Statewide => Ranking::of_contest(contest, results, decisions, empty()),
            OutlookArea::District(id) => {
                let rows = results.districts.get(id).map(Vec::as_slice);
                Ranking::of_county_or_district(self.rules, rows.unwrap_or_default(), &[])
            }
        };
        let national = ranking.delegates();
        let delegates_can_change =
            delegate_bounds::can_change(contest, ranking.apportionment.as_ref(), &open);
        let can_end_tie = !outlook.tied_leaders().is_empty() && self.can_overtake(&area, &ranking);
        if self.rules.award().is_some() {
            let is_open = |it: &super::Rival| {
                it.decision != Decision::Decided && it.swing_by_reason.total() > Score::zero()
            };
            let is_decided = outlook.lead_decision == Decision::Decided && !delegates_can_change;
            return Outlook {
                can_change: delegates_can_change
                    || can_end_tie
                    || outlook.unbounded_count > 0
                    || outlook.rivals.iter().any(is_open),
                outcome_decision: national
                    .map(|it| Decision::decided_if(is_decided && it.open_seats().get() == 0)),
                ..outlook
            };
        }
        let can_change = vote_bounds::can_change(self.rules, &ranking, &open);
        let is_simple_plurality = ranking.method().is_plurality();
        if !is_simple_plurality && let Some((ahead, behind)) = self.closest_pair(&ranking) {
            outlook.questions = self.questions(&area, ahead.group_index, behind.group_index);
        }
        // The questions are sized against one rival. Write-ins and a threshold are none.
        let has_other_rival =
            is_simple_plurality && can_change && outlook.lead_decision == Decision::Decided;
        if has_other_rival
            || national.is_some()
            || ranking.votes_needed().is_some()
            || outlook.questions.is_empty()
        {
            outlook.questions = questions_by_max_votes(&open);
        }
        if has_other_rival {
            outlook.lead_decision = Decision::NotDecidableYet;
        }
        let can_change = can_change || delegates_can_change;
        let is_tied = match &national {
            Some(it) => it.open_seats().get() > 0,
            None => !ranking.winners().tied.is_empty(),
        };
        let outcome = Decision::decided_if(!can_change && !is_tied);
        let is_only_lead =
            is_simple_plurality && national.is_none() && ranking.tie_ruling.is_none();
        Outlook {
            outcome_decision: (!is_only_lead).then_some(outcome),
            can_change,
            ..outlook
        }
    }

    fn can_overtake(&self, area: &OutlookArea, ranking: &Ranking) -> bool {
        let Some((top, trailing)) = ranking.candidates().split_first() else {
            return false;
        };
        self.count_unbounded(area) > 0
            || trailing.iter().any(|line| {
                let swing = self.swing(area, top, line);
                // A tie also ends if the first of the tied gains, or another of them loses.
                let ends_tie =
                    top.total == line.total && self.swing(area, line, top) > Score::zero();
                ends_tie || swing > Score::zero() && top.total <= line.total.plus(&swing)
            })
    }

    /// The candidates with and without a seat whose order is least safe. A question with a threshold has none.
    fn closest_pair<'r>(&self, ranking: &'r Ranking) -> Option<(&'r Line, &'r Line)> {
        let seats = usize::from(self.rules.method().seats());
        let (seated_lines, trailing) = ranking.candidates().split_at_checked(seats)?;
        let pairs = seated_lines.iter().filter(|_| ranking.yes_line().is_none());
        let pairs = pairs.flat_map(|ahead| trailing.iter().map(move |behind| (ahead, behind)));
        pairs.min_by_key(|(ahead, behind)| {
            let swing = self.swing(&OutlookArea::Statewide, ahead, behind);
            let best_case = behind.total.plus(&swing).floor();
            i128::from(ahead.total.floor()).saturating_sub(best_case.into())
        })
    }

    /// The most that all open questions can take from the margin between two lines.
    fn swing(&self, area: &OutlookArea, ahead: &Line, behind: &Line) -> Score {
        self.open_sizes(area, ahead.group_index, behind.group_index)
            .total()
    }

    fn open_units_in(&self, area: &OutlookArea) -> Vec<&OpenUnit<'_>> {
        let units = self.counties_of(area).flat_map(|(_, _, units)| units);
        units
            .chain(self.pools_of(area).flat_map(|it| &it.units))
            .filter(|it| !self.roster.is_test_line(it.unit))
            .collect()
    }
}

/// The open precincts with their limits, the largest first.
fn questions_by_max_votes(open: &[&OpenUnit<'_>]) -> Vec<OpenQuestion> {
    let questions = open.iter().map(|unit| OpenQuestion {
        unit: unit.unit.id.clone(),
        reason: unit.reason,
        max_swing: Score::of_number(unit.widest_range()),
        pool: None,
    });
    let mut questions: Vec<OpenQuestion> = questions.collect();
    questions
        .sort_by(|one, other| (&other.max_swing, &one.unit).cmp(&(&one.max_swing, &other.unit)));
    questions
}
