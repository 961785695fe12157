//! Whether the open questions can still change who has a seat, or whether a threshold is reached.
//!
//! ```text
//! seats       every candidate with a seat keeps her margin over every candidate without one
//! threshold   the open precincts' figures are removed, and their limits are added to the base;
//!             each seat has the same answer with none and with all of these votes
//! ```

use alloc::vec::Vec;

use super::open::OpenUnit;
use super::{Decision, OpenQuestion, Outlook, OutlookArea, OutlookInput};
use crate::ranking::{Line, Ranking};
use crate::sde::Sde;

/// The outlook of an area, and of its outcome.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Prospect {
    /// The outlook of first place. If that is not the whole outcome, its questions are sized against the last seat or
    /// the threshold.
    pub outlook: Outlook,
    /// Whether the seats and the threshold are decided. `None` if first place is the whole outcome, as in a district.
    pub outcome: Option<Decision>,
}

impl Prospect {
    /// The decision that people read.
    pub fn decision(&self) -> Decision {
        self.outcome.unwrap_or(self.outlook.decision)
    }
}

impl OutlookInput<'_> {
    pub(super) fn prospect(&self, mut outlook: Outlook) -> Prospect {
        let has_outcome =
            outlook.contest == OutlookArea::Statewide && !self.rules.method().is_plain();
        let counted = has_outcome.then(|| self.results.clone().counted(self.roster));
        let ranking = counted.and_then(|it| Ranking::of(self.rules, &it.statewide, &[]));
        let outcome = ranking.map(|ranking| {
            let pair = self.closest_pair(&ranking);
            let is_bounded = outlook.unbounded == 0;
            let area = &outlook.contest;
            let are_seats_safe = pair.is_none_or(|(ahead, behind)| {
                let open = self.sizes(area, ahead.place, behind.place).total();
                is_bounded && ahead.total > behind.total.plus(&open)
            });
            if ranking.threshold().is_some() {
                outlook.questions = self.limits();
            } else if let Some((ahead, behind)) = pair {
                outlook.questions = self.questions(area, ahead.place, behind.place);
            }
            if are_seats_safe && self.is_threshold_safe(&ranking, is_bounded) {
                Decision::Decided
            } else {
                Decision::NotDecidableYet
            }
        });
        Prospect { outlook, outcome }
    }

    /// The candidates with and without a seat whose order is least safe. A question with a threshold has none.
    fn closest_pair<'r>(&self, ranking: &'r Ranking) -> Option<(&'r Line, &'r Line)> {
        let seats = usize::from(self.rules.method().seats());
        let (seated, others) = ranking.candidates().split_at_checked(seats)?;
        let pairs = seated.iter().filter(|_| ranking.in_favour().is_none());
        let pairs = pairs.flat_map(|ahead| others.iter().map(move |behind| (ahead, behind)));
        pairs.min_by_key(|(ahead, behind)| {
            let open = self.sizes(&OutlookArea::Statewide, ahead.place, behind.place);
            let reach = behind.total.plus(&open.total()).floor();
            i128::from(ahead.total.floor()).saturating_sub(reach.into())
        })
    }

    fn is_threshold_safe(&self, ranking: &Ranking, is_bounded: bool) -> bool {
        let (Some(needs), Some(threshold)) = (self.rules.method().needs(), ranking.threshold())
        else {
            return true;
        };
        let sum = |number: &dyn Fn(&OpenUnit<'_>) -> u64| {
            self.open_precincts()
                .map(number)
                .fold(0, u64::saturating_add)
        };
        let limits = sum(&|unit| unit.limit().unwrap_or(0));
        let open_base = sum(&|unit| unit.worksheet.map_or(0, |it| self.rules.base_of(it)));
        let needed = needs.of(threshold
            .base
            .saturating_sub(open_base)
            .saturating_add(limits));
        let seats = usize::from(self.rules.method().seats());
        let tested: Vec<&Line> = match ranking.in_favour() {
            Some(answer) => alloc::vec![answer],
            None => ranking.candidates().iter().take(seats).collect(),
        };
        is_bounded
            && tested.into_iter().all(|line| {
                let (now, is_enough) = (line.total.floor(), line.total.floor() >= threshold.votes);
                let fewest = now.saturating_sub(sum(&|unit| unit.given(line.place)));
                let extremes = [fewest, fewest.saturating_add(limits)];
                extremes
                    .into_iter()
                    .all(|votes| (votes >= needed) == is_enough)
            })
    }

    /// The open precincts with their limits, the largest first.
    fn limits(&self) -> Vec<OpenQuestion> {
        let units = self.open_precincts().filter(|it| it.limit() != Some(0));
        let questions = units.map(|unit| OpenQuestion {
            unit: unit.unit.id.clone(),
            kind: unit.kind,
            effect: Sde::of_number(unit.limit().unwrap_or(0)),
            pool: None,
        });
        let mut questions: Vec<OpenQuestion> = questions.collect();
        questions.sort_by(|one, other| (&other.effect, &one.unit).cmp(&(&one.effect, &other.unit)));
        questions
    }

    fn open_precincts(&self) -> impl Iterator<Item = &OpenUnit<'_>> {
        let units = self.counties.values().flat_map(|(_, _, units)| units);
        units.filter(|it| !self.roster.is_test_line(it.unit))
    }
}
