//! One open question, and the most that its answer can take from a margin.

use alloc::vec::Vec;

use super::{Dispute, OpenKind, UnitState};
use crate::count::Delegates;
use crate::delegates::{Award, award, delegates_to_elect};
use crate::results::ResultRow;
use crate::roster::{Kind, Unit};
use crate::rules::{Pool, Rules};
use crate::sde::Sde;
use crate::standing::Standing;
use crate::tie::TieKind;
use crate::worksheet::Worksheet;

/// A unit with an open question, its delegates by group in the order of the rules.
pub(super) struct OpenUnit<'a> {
    pub(super) unit: &'a Unit,
    pub(super) worksheet: Option<&'a Worksheet>,
    pub(super) kind: OpenKind,
    current: Vec<u64>,
    /// The most that its answer can give to one group. `None` if it is not known how many people may vote
    /// there.
    max: Option<u64>,
    /// The least and the most that each group can have after a game of chance, if only that is open.
    chance_ranges: Option<Vec<(u64, u64)>>,
}

/// A pool with open questions.
pub(super) struct OpenPool<'a> {
    pub(super) pool: &'a Pool,
    pub(super) rows: Option<&'a [ResultRow]>,
    /// The most that one group can have of the pool, if a site's attendance is open.
    pub(super) max: Sde,
    pub(super) units: Vec<OpenUnit<'a>>,
}

impl<'a> OpenUnit<'a> {
    /// The unit, if something is open about it.
    pub(super) fn new(rules: &Rules, state: &UnitState<'a>) -> Option<Self> {
        let (unit, worksheet) = (state.unit, state.worksheet);
        let result_columns = rules.form().result();
        let groups = || rules.groups().iter().map(|group| &group.id);
        let current: Vec<u64> = groups()
            .map(|group| worksheet.map_or(0, |worksheet| worksheet.of_group(result_columns, group)))
            .collect();
        let (kind, chance_ranges) = match (state.standing, worksheet) {
            (Standing::Silent, _) | (_, None) => (OpenKind::Silent, None),
            (Standing::Held, Some(_)) => (OpenKind::Held, None),
            (Standing::Received | Standing::Verified, Some(worksheet)) => match state.dispute {
                Dispute::Open => (OpenKind::Disputed, None),
                Dispute::Settled => (OpenKind::Chance, Some(tie_ranges(rules, unit, worksheet)?)),
            },
        };
        let voters_or_delegates = match &unit.kind {
            // A unit for absentee ballots has no voters of its own.
            Kind::Precinct { size, .. } => size.filter(|it| *it > 0 || rules.award().is_some()),
            Kind::Satellite { .. } => Some(0),
        };
        let ballots = |sheet| {
            rules
                .min_ballots(sheet, result_columns)
                .max(rules.base_of(sheet))
        };
        Some(Self {
            unit,
            worksheet,
            kind,
            current,
            max: voters_or_delegates.map(|size| size.max(worksheet.map_or(0, ballots))),
            chance_ranges,
        })
    }

    /// Whether there is no known limit to what its answer may give.
    pub(super) const fn is_unbounded(&self) -> bool {
        self.max.is_none()
    }

    /// The most votes that an answer may give to one group, or add to the base of a threshold.
    pub(super) const fn max_votes(&self) -> Option<u64> {
        self.max
    }

    /// What its figures give to a group now.
    pub(super) fn current(&self, index: usize) -> u64 {
        self.current.get(index).copied().unwrap_or(0)
    }

    /// The most that an answer can take from the leader's margin over the rival. 0 if there is no known limit.
    pub(super) fn swing(&self, leader: usize, rival: usize) -> u64 {
        let current = |index| self.current(index);
        let (min, max) = match &self.chance_ranges {
            None => match self.max {
                Some(max) => (0, max),
                None => return 0,
            },
            Some(chance_ranges) => {
                let range = |index: usize| chance_ranges.get(index).copied();
                let min = range(leader).map_or_else(|| current(leader), |(min, _)| min);
                let max = range(rival).map_or_else(|| current(rival), |(_, max)| max);
                (min, max)
            }
        };
        let lost = current(leader).saturating_sub(min);
        lost.saturating_add(max.saturating_sub(current(rival)))
    }
}

impl OpenPool<'_> {
    /// The first reason for which a site's attendance is open, and with it the whole pool.
    pub(super) fn why_attendance_is_open(&self) -> Option<OpenKind> {
        let kinds = self.units.iter().map(|unit| unit.kind);
        kinds.filter(|kind| *kind != OpenKind::Chance).min()
    }

    /// How much the leader's margin over the rival shrinks if the whole pool goes to the rival.
    pub(super) fn swing(&self, leader: usize, rival: usize) -> Sde {
        let sde_of = |index: usize| {
            let row = self.rows.and_then(|rows| rows.get(index));
            row.map(|row| row.sde.clone()).unwrap_or_default()
        };
        let max = self.max.minus(&sde_of(rival)).unwrap_or_default();
        max.plus(&sde_of(leader))
    }
}

/// What one group would have of the pool if all of the pool's people had been at this site. That is more than the pool
/// is worth if the site's sheet awards too many delegates.
pub(super) fn max_pool_worth(rules: &Rules, pool: &Pool, state: &UnitState<'_>) -> Sde {
    let Some(worksheet) = state.worksheet else {
        return Sde::zero();
    };
    let to_elect = delegates_to_elect(rules, state.unit, rules.attendees(worksheet));
    let current = Delegates::of_sum(worksheet.total(rules.form().result()));
    Sde::precinct(current, pool.worth, to_elect)
}

/// The least and the most delegates that each group can have after a game of chance that is due and not recorded, in
/// the order of the rules. `None` if there is no such game.
fn tie_ranges(rules: &Rules, unit: &Unit, worksheet: &Worksheet) -> Option<Vec<(u64, u64)>> {
    let Award::TieToBreak(tie) = award(rules, unit, worksheet) else {
        return None;
    };
    let ranges = rules.groups().iter().map(|group| {
        let so_far = tie.so_far.get(&group.id).map_or(0, |count| count.get());
        if !tie.groups.contains(&group.id) {
            return (so_far, so_far);
        }
        match tie.kind {
            TieKind::Award => (so_far, so_far.saturating_add(1)),
            TieKind::Reduce | TieKind::Merge => (so_far.saturating_sub(1), so_far),
        }
    });
    Some(ranges.collect())
}
