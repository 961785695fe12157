//! Whether open precincts can change the outcome of a count of votes.
//!
//! Their figures are removed, which leaves each line its fixed votes. They can then give each candidate at most `max_votes`
//! votes, the write-ins `max_votes` for each mark, and the base `max_votes`. A precinct of which only claims are open keeps
//! its lowest figures, and can add the distance to its highest. The outcome stays if each candidate is surely elected or
//! surely not, and the write-ins are surely enough for a seat or surely not.

use alloc::vec::Vec;
use core::iter::{once, repeat};

use super::open_questions::OpenUnit;
use crate::ranking::{Line, Ranking, Seat};
use crate::rules::ContestRules;

struct VoteBounds<'b> {
    ranking: &'b Ranking,
    open: &'b [&'b OpenUnit<'b>],
    max_votes: u64,
    /// The votes that are enough if all who may still vote do, with the lowest and the highest claims about the base.
    /// A candidate who misses them with all of these votes also misses the threshold of a smaller base.
    needed: [u64; 2],
}

/// It is never too sure, but with several seats it may be too careful.
pub(super) fn can_change(rules: &ContestRules, ranking: &Ranking, open: &[&OpenUnit<'_>]) -> bool {
    if !open.iter().any(|unit| unit.can_affect_outcome()) {
        return false;
    }
    let mut limits = open.iter().map(|unit| unit.max_votes());
    let Some(max_votes) = limits.try_fold(0_u64, |sum, it| Some(sum.saturating_add(it?))) else {
        return true;
    };
    let sheets = open.iter().filter_map(|unit| unit.worksheet);
    let base = sheets.fold(ranking.base, |base, it| {
        base.without(rules.base_terms_of(it))
    });
    let needed_range = [0, 1].map(|side| {
        let open_bases = open.iter().filter_map(|unit| unit.base_range.get(side));
        let base = open_bases.fold(base, |base, it| base.with(*it));
        let threshold = ranking.method().threshold();
        threshold.map_or(1, |it| {
            it.votes_needed(base.net().saturating_add(max_votes))
        })
    });
    let bounds = VoteBounds {
        ranking,
        open,
        max_votes,
        needed: needed_range,
    };
    !ranking.doubtful_units().is_empty() || !bounds.is_decided()
}

impl VoteBounds<'_> {
    /// The least and the most that a line can have, if each ballot gives it up to `marks` votes.
    fn range(&self, line: &Line, marks: u8) -> (u64, u64) {
        let at_risk = self.open.iter().map(|unit| unit.max_loss(line.group_index));
        let min = at_risk.fold(line.total.floor(), u64::saturating_sub);
        let gains = self.open.iter().map(|unit| unit.max_gain(line.group_index));
        let gains = gains.chain([self.max_votes.saturating_mul(marks.into())]);
        (min, gains.fold(min, u64::saturating_add))
    }

    fn is_decided(&self) -> bool {
        let method = self.ranking.method();
        let candidates = self.ranking.candidates();
        let ranges: Vec<(u64, u64)> = candidates.iter().map(|it| self.range(it, 1)).collect();
        let [least_needed, most_needed] = self.needed;
        if let Some(yes_line) = self.ranking.yes_line() {
            let (min, max) = self.range(yes_line, 1);
            let is_same = match yes_line.seat {
                Seat::Winning => min >= most_needed,
                Seat::Tied | Seat::BelowThreshold | Seat::Outranked | Seat::Ineligible => {
                    max < least_needed
                }
            };
            return is_same && ranges.iter().any(|(min, _)| *min > 0);
        }
        // A ballot's marks are shared among these lines, so the first gets them all.
        let marks = once(method.marks_per_ballot()).chain(repeat(0));
        let unnamed_lines = self.ranking.unnamed_lines().zip(marks);
        let unnamed_lines = unnamed_lines.map(|(line, marks)| self.range(line, marks));
        let (min_write_ins, max_write_ins) =
            unnamed_lines.fold((0_u64, 0_u64), |(min_sum, max_sum), (min, max)| {
                (min_sum.saturating_add(min), max_sum.saturating_add(max))
            });
        let seats = usize::from(method.seats());
        let count = |is_wanted: &dyn Fn(u64, u64) -> bool| {
            let ranges = ranges.iter();
            ranges.filter(|(min, max)| is_wanted(*min, *max)).count()
        };
        let stays_out = |max: u64| max < least_needed || count(&|other, _| other > max) >= seats;
        let stays_in = |min: u64| {
            let write_in_rivals = max_write_ins.checked_div(min).unwrap_or(0);
            let write_in_rivals = usize::try_from(write_in_rivals).unwrap_or(usize::MAX);
            let contenders = count(&|_, other| other >= min);
            min >= most_needed && contenders.saturating_add(write_in_rivals) <= seats
        };
        let mut lines = candidates.iter().zip(&ranges);
        lines.all(|(line, (min, max))| match line.seat {
            Seat::Winning => stays_in(*min),
            Seat::Tied => false,
            Seat::BelowThreshold | Seat::Outranked | Seat::Ineligible => stays_out(*max),
        }) && (stays_out(max_write_ins)
            || min_write_ins >= most_needed && count(&|min, _| stays_in(min)) < seats)
    }
}
