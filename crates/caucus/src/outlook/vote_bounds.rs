//! Whether open precincts can change the outcome of a count of votes.
//!
//! Their figures are removed, which leaves each line its fixed votes. They can then give each candidate at most `max_votes`
//! votes, the write-ins `max_votes` for each mark, and the base `max_votes`. The outcome stays if each candidate is surely
//! elected or surely not, and the write-ins are surely enough for a seat or surely not.

use alloc::vec::Vec;

use super::open_questions::OpenUnit;
use crate::ranking::{Line, Ranking, Seat};
use crate::rules::Rules;

struct VoteBounds<'b> {
    ranking: &'b Ranking,
    open: &'b [&'b OpenUnit<'b>],
    max_votes: u64,
    /// The votes that are enough if all who may still vote do. Whoever cannot reach them with all of these votes cannot
    /// reach the threshold of a smaller base either.
    needed: u64,
}

/// It is never too sure, but with several seats it may be too careful.
pub(super) fn can_change(rules: &Rules, ranking: &Ranking, open: &[&OpenUnit<'_>]) -> bool {
    if open.is_empty() {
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
    let max_base = base.net().saturating_add(max_votes);
    let threshold = ranking.method().needs();
    let bounds = VoteBounds {
        ranking,
        open,
        max_votes,
        needed: threshold.map_or(1, |it| it.of(max_base)),
    };
    !ranking.being_checked().is_empty() || !bounds.is_decided()
}

impl VoteBounds<'_> {
    fn fixed_votes(&self, line: &Line) -> u64 {
        let current = self.open.iter().map(|unit| unit.current(line.place));
        current.fold(line.total.floor(), u64::saturating_sub)
    }

    fn is_decided(&self) -> bool {
        let (method, candidates) = (self.ranking.method(), self.ranking.candidates());
        let fixed: Vec<u64> = candidates.iter().map(|it| self.fixed_votes(it)).collect();
        let max = |votes: u64| votes.saturating_add(self.max_votes);
        if let Some(yes_line) = self.ranking.in_favour() {
            let (votes, passes) = (self.fixed_votes(yes_line), yes_line.seat == Seat::In);
            let is_same = |votes| (votes >= self.needed) == passes;
            return fixed.iter().any(|it| *it > 0) && is_same(votes) && is_same(max(votes));
        }
        let lines = self.ranking.lines();
        let write_ins = lines.iter().find(|it| it.group.is_write_ins());
        let min_write_ins = write_ins.map_or(0, |it| self.fixed_votes(it));
        let marks = self.max_votes.saturating_mul(method.marks().into());
        let max_write_ins = write_ins.map_or(0, |_| min_write_ins.saturating_add(marks));
        let seats = usize::from(method.seats());
        let count =
            |is_wanted: &dyn Fn(u64) -> bool| fixed.iter().filter(|it| is_wanted(**it)).count();
        let stays_out = |max: u64| max < self.needed || count(&|other| other > max) >= seats;
        let stays_in = |votes: u64| {
            let write_in_rivals = max_write_ins.checked_div(votes).unwrap_or(0);
            let write_in_rivals = usize::try_from(write_in_rivals).unwrap_or(usize::MAX);
            let contenders = count(&|other| max(other) >= votes);
            votes >= self.needed && contenders.saturating_add(write_in_rivals) <= seats
        };
        let mut lines = candidates.iter().zip(&fixed);
        lines.all(|(line, votes)| match line.seat {
            Seat::In => stays_in(*votes),
            Seat::Tied => false,
            Seat::Short | Seat::Out | Seat::Never => stays_out(max(*votes)),
        }) && (stays_out(max_write_ins) || min_write_ins >= self.needed && count(&stays_in) < seats)
    }
}
