//! One open question, and the most that its answer can take from a margin.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use super::{OpenReason, UnitInput};
use crate::ballots::BaseTerms;
use crate::delegates::{Award, award, delegates_to_elect};
use crate::id::UnitId;
use crate::quantity::Delegates;
use crate::results::ResultRow;
use crate::roster::{Unit, UnitKind};
use crate::rules::{ContestRules, Pool, SheetRules};
use crate::sde::Score;
use crate::tie::TieKind;
use crate::worksheet::Worksheet;

/// The numbers that a unit's cells can have by its current report and its open records. Each claim may be right or wrong.
#[derive(Debug, Clone)]
pub struct Claims {
    pub lowest: Worksheet,
    pub highest: Worksheet,
    /// Whether nothing else about the unit is open.
    pub covers_all_open: bool,
}

pub(super) type ClaimsByUnit = BTreeMap<UnitId, Claims>;

impl Claims {
    /// In a caucus, other numbers of people can give any award.
    fn can_bound_result(&self, rules: &SheetRules, unit: &Unit) -> bool {
        let keeps_award = rules.award().is_none_or(|it| {
            let mut people = [&it.inputs().attendees, &it.inputs().last].into_iter();
            people.all(|sum| self.lowest.total(sum) == self.highest.total(sum))
                && unit.section().is_some()
                && tie_ranges(rules, unit, &self.lowest).is_none()
        });
        self.covers_all_open && keeps_award
    }
}

/// A unit with an open question, its delegates by group in the order of the rules.
pub(super) struct OpenUnit<'a> {
    pub(super) unit: &'a Unit,
    pub(super) worksheet: Option<&'a Worksheet>,
    pub(super) reason: OpenReason,
    current: Vec<u64>,
    /// The most that its answer can give to one group. `None` if it is not known how many people may vote
    /// there.
    max: Option<u64>,
    /// The least and the most that each group can have, if only a game of chance or claims are open. `max` is then 0.
    ranges: Option<Vec<(u64, u64)>>,
    /// The least and the most that claims add to the base of a threshold.
    pub(super) base_range: [BaseTerms; 2],
}

pub(super) struct OpenPool<'a> {
    pub(super) pool: &'a Pool,
    pub(super) rows: Option<&'a [ResultRow]>,
    /// The most that one group can have of the pool, if a site's attendance is open.
    pub(super) max_worth: Score,
    pub(super) units: Vec<OpenUnit<'a>>,
}

impl<'a> OpenUnit<'a> {
    pub(super) fn new(
        rules: &ContestRules,
        input: &UnitInput<'a>,
        claims: &ClaimsByUnit,
    ) -> Option<Self> {
        let unit = input.unit;
        let worksheet = input.worksheet;
        let claims = claims.get(&input.unit.id);
        let result_columns = rules.form().result_sum();
        let results = |sheet: Option<&Worksheet>| -> Vec<u64> {
            let result = |id| sheet.map_or(0, |it| it.sum_of_group(result_columns, id));
            rules.groups().iter().map(|it| result(&it.id)).collect()
        };
        let (kind, mut ranges) = match (input.open_reason, worksheet) {
            (_, None) => (OpenReason::Missing, None),
            (Some(reason), Some(_)) => (reason, None),
            (None, Some(sheet)) => (
                OpenReason::UnrecordedChance,
                Some(tie_ranges(rules, unit, sheet)?),
            ),
        };
        let mut base_range = [BaseTerms::default(); 2];
        if let Some(Claims {
            lowest, highest, ..
        }) = claims.filter(|it| it.can_bound_result(rules, unit))
        {
            let pairs = results(Some(lowest)).into_iter();
            ranges = Some(pairs.zip(results(Some(highest))).collect());
            base_range = [(lowest, highest), (highest, lowest)].map(|(one, other)| BaseTerms {
                gross: rules.base_terms_of(one).gross,
                deducted: rules.base_terms_of(other).deducted,
            });
        }
        let voters_or_delegates = match &unit.kind {
            // A unit for absentee ballots has no voters of its own.
            UnitKind::Precinct { size, .. } => size.filter(|it| *it > 0 || rules.award().is_some()),
            UnitKind::Satellite { .. } => Some(0),
        };
        let largest_sheet = claims.map(|it| &it.highest).or(worksheet);
        let ballots = largest_sheet.map_or(0, |sheet| {
            let gross = rules.base_terms_of(sheet).gross;
            rules.min_ballots(sheet, result_columns).max(gross)
        });
        Some(Self {
            unit,
            worksheet,
            reason: kind,
            current: results(worksheet),
            max: match ranges {
                Some(_) => Some(0),
                None => voters_or_delegates.map(|size| size.max(ballots)),
            },
            ranges,
            base_range,
        })
    }

    /// Whether any answer changes a number that decides.
    pub(super) fn can_affect_outcome(&self) -> bool {
        let [least, most] = self.base_range;
        self.ranges.is_none() || self.widest_range() > 0 || least != most
    }

    /// The most that an answer can add to one group. 0 if there is no known limit.
    pub(super) fn widest_range(&self) -> u64 {
        let gains = (0..self.current.len()).map(|index| self.max_gain(index));
        gains.fold(self.max.unwrap_or(0), u64::max)
    }

    /// Whether there is no known limit to what its answer may give.
    pub(super) const fn is_unbounded(&self) -> bool {
        self.max.is_none()
    }

    /// The most votes that an answer may give to one group, or add to the base of a threshold.
    pub(super) const fn max_votes(&self) -> Option<u64> {
        self.max
    }

    /// The most that an answer can take from a group.
    pub(super) fn max_loss(&self, index: usize) -> u64 {
        let current = self.current.get(index).copied().unwrap_or(0);
        let (least, _) = self.range(index);
        current.saturating_sub(least)
    }

    /// What a claim or a game of chance can add to the least that a group has.
    pub(super) fn max_gain(&self, index: usize) -> u64 {
        let (least, most) = self.range(index);
        most.saturating_sub(least)
    }

    fn range(&self, index: usize) -> (u64, u64) {
        let range = self.ranges.as_ref().and_then(|it| it.get(index));
        range.copied().unwrap_or_default()
    }

    /// The most that an answer can take from the leader's margin over the rival. 0 if there is no known limit.
    pub(super) fn swing(&self, leader: usize, rival: usize) -> u64 {
        self.max.map_or(0, |max| {
            let (_, most_claimed) = self.range(rival);
            let most = max.max(most_claimed);
            let gain = most.saturating_sub(self.current.get(rival).copied().unwrap_or(0));
            self.max_loss(leader).saturating_add(gain)
        })
    }
}

impl OpenPool<'_> {
    /// The reason for which a site's attendance is open, and with it the whole pool. A review comes first, and a missing
    /// sheet last.
    pub(super) fn why_attendance_is_open(&self) -> Option<OpenReason> {
        let kinds = self.units.iter().map(|unit| unit.reason);
        let kinds = kinds.filter(|kind| *kind != OpenReason::UnrecordedChance);
        kinds.min_by_key(|it| (*it != OpenReason::UnderReview, *it == OpenReason::Missing))
    }

    /// How much the leader's margin over the rival shrinks if the whole pool goes to the rival.
    pub(super) fn swing(&self, leader: usize, rival: usize) -> Score {
        let sde_of = |index: usize| {
            let row = self.rows.and_then(|rows| rows.get(index));
            row.map_or_default(|row| row.sde.clone())
        };
        let max = self.max_worth.minus(&sde_of(rival)).unwrap_or_default();
        max.plus(&sde_of(leader))
    }
}

/// What one group would have of the pool if all of the pool's people had been at this site. That is more than the pool
/// is worth if the site's sheet awards too many delegates.
pub(super) fn max_pool_worth(rules: &SheetRules, pool: &Pool, input: &UnitInput<'_>) -> Score {
    let Some(worksheet) = input.worksheet else {
        return Score::zero();
    };
    let to_elect = delegates_to_elect(rules, input.unit, rules.attendees(worksheet));
    let current = Delegates::of_sum(worksheet.total(rules.form().result_sum()));
    Score::precinct(current, pool.worth, to_elect)
}

/// The least and the most delegates that each group can have after a game of chance that is due and not recorded, in
/// the order of the rules. `None` if there is no such game.
fn tie_ranges(rules: &SheetRules, unit: &Unit, worksheet: &Worksheet) -> Option<Vec<(u64, u64)>> {
    let Award::TieToBreak(tie) = award(rules, unit, worksheet) else {
        return None;
    };
    let ranges = rules.groups().iter().map(|group| {
        let so_far = tie.awarded_so_far.get(&group.id);
        let so_far = so_far.map_or(0, |count| count.get());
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
