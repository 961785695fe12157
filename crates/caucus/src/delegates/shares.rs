//! Rounds the shares of the viable groups, and corrects them until they add up (R5, R6, R7).

use alloc::collections::BTreeMap;
use alloc::vec::Vec;
use core::cmp::Ordering;

use super::{Award, TieToBreak, adjust_by_one};
use crate::award_steps::{self, StepLog};
use crate::id::GroupId;
use crate::quantity::{Delegates, People};
use crate::rules::HalfRounding;
use crate::tie::TieKind;

/// The shares of the viable groups.
pub(super) struct Shares<'a> {
    rows: Vec<ShareRow<'a>>,
    /// The number of delegates to give: as planned, and at least one for each group.
    to_award: Delegates,
    attendees: People,
    log: &'a mut StepLog,
}

struct ShareRow<'a> {
    group: &'a GroupId,
    /// The exact share times the attendance: group size times delegates to elect.
    numer: i128,
    delegates: Delegates,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Direction {
    Take,
    Give,
}

impl<'a> Shares<'a> {
    /// R5: each viable group's share, rounded, at least one.
    pub(super) fn round(
        viable: &[(&'a GroupId, People)],
        to_elect: Delegates,
        attendees: People,
        half: HalfRounding,
        log: &'a mut StepLog,
    ) -> Self {
        let denom = u128::from(attendees.get());
        let mut rows = Vec::with_capacity(viable.len());
        for (group, size) in viable {
            // At most 2^53 people times 10,000 delegates.
            let numer = u128::from(size.get()).saturating_mul(u128::from(to_elect.get()));
            // floor(x + 1/2) = floor((2 numer + denom) / (2 denom)); one less on top sends x.5 down.
            let half_up = numer.saturating_mul(2).saturating_add(denom);
            let doubled = match half {
                HalfRounding::Up => half_up,
                HalfRounding::Down => half_up.saturating_sub(1),
            };
            let whole = doubled.checked_div(denom.saturating_mul(2)).unwrap_or(0);
            let rounded = u64::try_from(whole.max(1)).ok().and_then(Delegates::new);
            // Only a group larger than the room can have more than all delegates.
            let delegates = rounded.unwrap_or(to_elect).min(to_elect);
            log.add(|| {
                award_steps::rounding_text(group, *size, to_elect, attendees, half, delegates)
            });
            rows.push(ShareRow {
                group,
                numer: i128::try_from(numer).unwrap_or(i128::MAX),
                delegates,
            });
        }
        let group_count = u64::try_from(rows.len()).unwrap_or(u64::MAX);
        Self {
            rows,
            to_award: to_elect.max(Delegates::of_sum(group_count)),
            attendees,
            log,
        }
    }

    /// R6 and R7: takes one delegate from each group that is furthest above its share, or gives one to each that is
    /// furthest below, until the sum is right.
    pub(super) fn correct_total(mut self) -> Award {
        let to_award = self.to_award;
        let mut awarded_total = Delegates::sum(self.rows.iter().map(|row| row.delegates));
        if awarded_total != to_award {
            self.log
                .add(|| award_steps::wrong_sum(awarded_total, to_award));
        }
        loop {
            let (direction, gap) = match awarded_total.cmp(&to_award) {
                Ordering::Equal => return self.into_settled(),
                Ordering::Greater => (Direction::Take, awarded_total.checked_sub(to_award)),
                Ordering::Less => (Direction::Give, to_award.checked_sub(awarded_total)),
            };
            let gap = gap.unwrap_or_default().get();
            let Some((claim, count)) = self.strongest_claim(direction) else {
                // Never reached: there is a delegate for each group, so if the sum is too large, some group has more
                // than one.
                return self.into_settled();
            };
            if count > gap {
                return self.into_tie(direction, claim, gap);
            }
            self.apply_step(direction, claim);
            awarded_total = Delegates::sum(self.rows.iter().map(|row| row.delegates));
        }
    }

    /// The strongest claim to the next step, and how many groups have it.
    fn strongest_claim(&self, direction: Direction) -> Option<(i128, u64)> {
        let rows = self.rows.iter();
        let claims = rows.filter_map(|it| it.claim(direction, self.attendees));
        let strongest = claims.clone().max()?;
        let count = claims.filter(|claim| *claim == strongest).count();
        Some((strongest, u64::try_from(count).unwrap_or(u64::MAX)))
    }

    /// Takes from, or gives to, every group with this claim.
    fn apply_step(&mut self, direction: Direction, claim: i128) {
        let attendees = self.attendees;
        let rows = self.rows.iter_mut();
        for row in rows.filter(|row| row.claim(direction, attendees) == Some(claim)) {
            row.delegates = adjust_by_one(row.delegates, direction.kind()).unwrap_or(row.delegates);
            self.log.add(|| match direction {
                Direction::Take => {
                    award_steps::loss_text(row.group, claim, attendees, row.delegates)
                }
                Direction::Give => {
                    award_steps::gain_text(row.group, claim, attendees, row.delegates)
                }
            });
        }
    }

    fn by_group(rows: Vec<ShareRow<'_>>) -> BTreeMap<GroupId, Delegates> {
        rows.into_iter()
            .map(|row| (row.group.clone(), row.delegates))
            .collect()
    }

    fn into_settled(self) -> Award {
        Award::Settled {
            by_group: Self::by_group(self.rows),
        }
    }

    fn into_tie(self, direction: Direction, claim: i128, prizes: u64) -> Award {
        let has_claim = |row: &&ShareRow<'_>| row.claim(direction, self.attendees) == Some(claim);
        let tied_rows = self.rows.iter().filter(has_claim);
        let groups = tied_rows.map(|row| row.group.clone()).collect();
        let so_far = Self::by_group(self.rows);
        TieToBreak::open_award(direction.kind(), groups, prizes, so_far, self.log)
    }
}

impl ShareRow<'_> {
    /// Its claim to the next step, multiplied by the attendance. `None` if the step cannot apply to it.
    fn claim(&self, direction: Direction, attendees: People) -> Option<i128> {
        let current = self.delegates.get();
        let rounded = i128::from(current).saturating_mul(i128::from(attendees.get()));
        match direction {
            // R6: a group that has only one delegate keeps it.
            Direction::Take => (current > 1).then(|| rounded.saturating_sub(self.numer)),
            Direction::Give => Some(self.numer.saturating_sub(rounded)),
        }
    }
}

impl Direction {
    /// The kind of tie if claims to this step are equal.
    const fn kind(self) -> TieKind {
        match self {
            Self::Take => TieKind::Reduce,
            Self::Give => TieKind::Award,
        }
    }
}
