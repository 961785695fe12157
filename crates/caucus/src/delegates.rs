//! The award (R4 to R8): how a unit's delegates are shared among the groups.
//!
//! Shares are rounded first and corrected afterwards (R5, R6, R7). All compared fractions have the same denominator,
//! the attendance, so only the numerators are compared. If the arithmetic leaves a delegate open, there is a tie. A
//! game of chance that the sheet records settles it; without a record the result is the open tie.

mod shares;

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::vec::Vec;

use crate::alignment::{Alignments, Reported};
use crate::award_steps::{self, StepLog, people_text};
use crate::id::GroupId;
use crate::quantity::{Delegates, People};
use crate::roster::{Unit, UnitKind};
use crate::rules::SheetRules;
use crate::tie::TieKind;
use crate::viability::{Threshold, threshold};
use crate::worksheet::Worksheet;
use shares::Shares;

/// The result of applying the rules to a sheet.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Award {
    Settled {
        /// Delegates by group; a group that is not listed gets none.
        by_group: BTreeMap<GroupId, Delegates>,
    },
    /// A game of chance is needed, and the sheet does not record it.
    TieToBreak(TieToBreak),
    /// The whole room elects one delegate, and counts do not decide (R8).
    OneDelegate {
        /// The largest final groups: the likely, not the certain, winners.
        largest: Vec<GroupId>,
    },
    /// No group reached the threshold, so people have to realign.
    NobodyViable {
        threshold: Threshold,
    },
    NoAttendees,
}

/// A tie that people must settle (R7a).
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TieToBreak {
    pub kind: TieKind,
    /// The groups with equal claims, ascending: more than there are prizes.
    pub groups: Vec<GroupId>,
    /// How many of them win, lose or must realign: at least one.
    pub prizes: u64,
    /// Delegates by group before the tie is settled; for a merge, one for every group in it.
    pub awarded_so_far: BTreeMap<GroupId, Delegates>,
}

/// The delegates that the unit elects with this attendance. A precinct's number is fixed; a satellite's depends on the
/// attendance (R9).
pub fn delegates_to_elect(rules: &SheetRules, unit: &Unit, attendees: People) -> Delegates {
    match &unit.kind {
        UnitKind::Precinct { size, .. } => Delegates::of_sum(size.unwrap_or(0)),
        UnitKind::Satellite { .. } => rules.satellite_delegates(attendees),
    }
}

pub fn award(rules: &SheetRules, unit: &Unit, worksheet: &Worksheet) -> Award {
    let counts = Alignments::of(rules, worksheet);
    award_after_ties(rules, unit, &counts, &mut StepLog::discarding())
}

/// The award after the games of chance that the sheet records.
pub(crate) fn award_after_ties(
    rules: &SheetRules,
    unit: &Unit,
    counts: &Alignments,
    log: &mut StepLog,
) -> Award {
    let award = compute_award(rules, unit, counts, log);
    settle_ties(award, counts, log)
}

/// The award before any game of chance is settled.
pub(crate) fn award_before_ties(rules: &SheetRules, unit: &Unit, counts: &Alignments) -> Award {
    compute_award(rules, unit, counts, &mut StepLog::discarding())
}

/// Whether the rules permit this award for the sheet's counts, with any result of a game of chance.
///
/// If the whole room elects (R8), any one group may have the delegate. If no group is viable or no voter came, an award
/// must not contain any delegates.
pub fn is_award_permitted(
    rules: &SheetRules,
    unit: &Unit,
    worksheet: &Worksheet,
    reported: &Reported,
) -> bool {
    award_before_ties(rules, unit, &Alignments::of(rules, worksheet)).permits(reported)
}

impl Award {
    /// Whether this award is the reported one, or some way of settling its tie leads to it.
    pub(crate) fn permits(&self, reported: &Reported) -> bool {
        match self {
            Self::Settled { by_group: awards } => {
                let delegates_of = |group: &GroupId| awards.get(group).copied().unwrap_or_default();
                let mut groups = awards.keys().chain(reported.groups());
                groups.all(|group| delegates_of(group) == reported.get(group))
            }
            Self::TieToBreak(tie) => tie.permits(reported),
            Self::OneDelegate { .. } => reported.total().get() == 1,
            Self::NobodyViable { .. } | Self::NoAttendees => reported.total() == Delegates::ZERO,
        }
    }
}

impl TieToBreak {
    fn open_award(
        kind: TieKind,
        groups: Vec<GroupId>,
        prizes: u64,
        so_far: BTreeMap<GroupId, Delegates>,
        log: &mut StepLog,
    ) -> Award {
        log.add(|| award_steps::tie_text(kind, &groups, prizes));
        Award::TieToBreak(Self {
            kind,
            groups,
            prizes,
            awarded_so_far: so_far,
        })
    }

    /// Whether some way of settling the tie leads to this award.
    pub(crate) fn permits(&self, reported: &Reported) -> bool {
        let so_far = |group: &GroupId| self.awarded_so_far.get(group).copied().unwrap_or_default();
        let is_chosen_by_chance = |group: &GroupId| {
            self.groups.contains(group)
                && adjust_by_one(so_far(group), self.kind) == Some(reported.get(group))
        };
        let mut groups = self.awarded_so_far.keys().chain(reported.groups());
        let winners = self.groups.iter().filter(|it| is_chosen_by_chance(it));
        groups.all(|group| reported.get(group) == so_far(group) || is_chosen_by_chance(group))
            && u64::try_from(winners.count()) == Ok(self.prizes)
    }
}

/// Applies the games of chance that the sheet records, in their order, and skips those that do not fit.
///
/// A record fits if it has the tie's kind, is settled for one of the groups still in the tie, and names either those
/// groups or all groups that were in it at first (straws are drawn once for several prizes).
pub(crate) fn settle_ties(award: Award, counts: &Alignments, log: &mut StepLog) -> Award {
    let Award::TieToBreak(mut tie) = award else {
        return award;
    };
    let initial_groups = tie.groups.clone();
    for record in &counts.ties {
        let matches_tie = record.kind() == tie.kind
            && (record.groups() == tie.groups || record.groups() == initial_groups)
            && tie.groups.contains(record.settled_for());
        if !matches_tie {
            continue;
        }
        let group = record.settled_for().clone();
        let before = tie.awarded_so_far.get(&group).copied().unwrap_or_default();
        let after = adjust_by_one(before, tie.kind).unwrap_or(before);
        tie.awarded_so_far.insert(group.clone(), after);
        tie.groups.retain(|tied| *tied != group);
        log.add(|| award_steps::chance_text(record));
        tie.prizes = tie.prizes.saturating_sub(1);
        if tie.prizes == 0 {
            tie.awarded_so_far
                .retain(|_, count| *count > Delegates::ZERO);
            return Award::Settled {
                by_group: tie.awarded_so_far,
            };
        }
    }
    Award::TieToBreak(tie)
}

/// A group's delegates after it gains or loses one.
fn adjust_by_one(before: Delegates, kind: TieKind) -> Option<Delegates> {
    let one = Delegates::new(1)?;
    match kind {
        TieKind::Award => before.checked_add(one),
        TieKind::Reduce | TieKind::Merge => before.checked_sub(one),
    }
}

/// The award before the recorded games of chance are applied.
fn compute_award(rules: &SheetRules, unit: &Unit, counts: &Alignments, log: &mut StepLog) -> Award {
    let attendees = counts.attendees;
    if attendees == People::ZERO {
        return Award::NoAttendees;
    }
    let to_elect = delegates_to_elect(rules, unit, attendees);
    let threshold = threshold(rules, to_elect, attendees);
    let Threshold::AtLeast { people, share } = threshold else {
        let largest = largest_groups(counts);
        return Award::OneDelegate { largest };
    };
    let mut viable: Vec<(&GroupId, People)> = counts.last.iter().collect();
    viable.retain(|(_, size)| *size >= people);
    let viable_count = u64::try_from(viable.len()).unwrap_or(u64::MAX);
    let must_merge = viable_count > to_elect.get() && !rules.guarantees_one_delegate();
    log.add(|| award_steps::threshold_text(people, share, rules.rounding(), attendees));
    for (group, size) in counts.last.iter().filter(|(_, size)| *size > People::ZERO) {
        if size < people {
            log.add(|| format!("{group} has {}: not enough", people_text(size)));
        } else if must_merge {
            log.add(|| format!("{group} has {}: enough", people_text(size)));
        }
    }
    if viable.is_empty() {
        return Award::NobodyViable { threshold };
    }
    if must_merge {
        log.add(|| award_steps::too_many_groups(viable_count, to_elect));
        return merge_smallest(viable, viable_count.saturating_sub(to_elect.get()), log);
    }
    Shares::round(&viable, to_elect, attendees, rules.half_rounding(), log).correct_total()
}

/// The groups with the largest final count, if it is above zero.
fn largest_groups(counts: &Alignments) -> Vec<GroupId> {
    let max = counts.last.iter().map(|(_, size)| size).max();
    let groups = counts.last.iter();
    let largest = groups.filter(|(_, size)| Some(*size) == max && *size > People::ZERO);
    largest.map(|(group, _)| group.clone()).collect()
}

/// R4: the `surplus` smallest of the viable groups must realign. Each of the others gets one delegate, because there
/// are then as many groups as delegates and each is entitled to one.
fn merge_smallest(
    mut remaining: Vec<(&GroupId, People)>,
    surplus: u64,
    log: &mut StepLog,
) -> Award {
    let one = Delegates::of_sum(1);
    let mut to_merge = surplus;
    loop {
        let smallest = remaining.iter().map(|(_, size)| *size).min();
        let is_smallest = |(_, size): &&(&GroupId, People)| Some(*size) == smallest;
        let tied_count = remaining.iter().filter(is_smallest).count();
        let count = u64::try_from(tied_count).unwrap_or(u64::MAX);
        if to_merge == 0 || count > to_merge || tied_count == 0 {
            let groups = remaining.iter().filter(is_smallest);
            let groups = groups.map(|(group, _)| (*group).clone()).collect();
            let so_far = remaining.iter().map(|(group, _)| ((*group).clone(), one));
            let so_far = so_far.collect();
            return if to_merge == 0 {
                Award::Settled { by_group: so_far }
            } else {
                TieToBreak::open_award(TieKind::Merge, groups, to_merge, so_far, log)
            };
        }
        for (group, size) in remaining.iter().filter(is_smallest) {
            log.add(|| award_steps::merge_text(group, *size));
        }
        remaining.retain(|(_, size)| Some(*size) != smallest);
        to_merge = to_merge.saturating_sub(count);
    }
}
