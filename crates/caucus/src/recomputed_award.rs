//! The award as the rules give it, to compare with the reported one (R13).
//!
//! Recomputed results use this award. The rules leave delegates open if a game of chance was due and its result was not
//! written down, if the whole room elects, or if no group is viable. Such delegates count as undecided; the code never
//! gives them to a group.

use alloc::collections::BTreeMap;

use crate::alignment::{Alignments, RecomputedAward, Reported};
use crate::award_steps::StepLog;
use crate::delegates::{Award, TieToBreak, award_after_ties, delegates_to_elect};
use crate::id::GroupId;
use crate::quantity::Delegates;
use crate::roster::Unit;
use crate::rules::SheetRules;
use crate::tie::TieKind;
use crate::worksheet::Worksheet;

/// What the rules give, and what they leave open.
///
/// INVARIANT: if anybody came, both together are the delegates that the unit elects.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct AwardByRules {
    /// Delegates by group, as far as they are certain; a group that is not listed gets none.
    pub by_group: RecomputedAward,
    /// Delegates that no group is certain of.
    pub undecided: Delegates,
}

/// The award of the rules for this sheet.
///
/// If chance had to decide and the sheet does not record the result, the chair's award counts if chance could have led
/// to it. If the whole room elects (R8), the chair's award counts if it is one delegate.
pub fn recompute_award(rules: &SheetRules, unit: &Unit, worksheet: &Worksheet) -> AwardByRules {
    let counts = &Alignments::of(rules, worksheet);
    let undecided = |undecided| AwardByRules {
        by_group: RecomputedAward::default(),
        undecided,
    };
    match award_after_ties(rules, unit, counts, &mut StepLog::discarding()) {
        Award::Settled { by_group: awards } => fully_decided(awards),
        Award::TieToBreak(tie) if tie.permits(&counts.reported_delegates) => {
            as_reported(&counts.reported_delegates)
        }
        Award::TieToBreak(tie) => certain_part(tie),
        Award::OneDelegate { .. } if counts.reported_delegates.total().get() == 1 => {
            as_reported(&counts.reported_delegates)
        }
        Award::OneDelegate { .. } | Award::NobodyViable { .. } => {
            undecided(delegates_to_elect(rules, unit, counts.attendees))
        }
        Award::NoAttendees => undecided(Delegates::ZERO),
    }
}

fn fully_decided(awards: BTreeMap<GroupId, Delegates>) -> AwardByRules {
    AwardByRules {
        by_group: RecomputedAward::new(awards),
        undecided: Delegates::ZERO,
    }
}

fn as_reported(reported: &Reported) -> AwardByRules {
    let awards = reported.iter().filter(|(_, it)| *it > Delegates::ZERO);
    let awards = awards.map(|(group, count)| (group.clone(), count));
    fully_decided(awards.collect())
}

/// The delegates that groups keep whatever the result of the open game of chance, and the number of delegates that it
/// decides. Of `groups` tied to give one up or to realign, all but `prizes` keep theirs.
fn certain_part(tie: TieToBreak) -> AwardByRules {
    let groups = tie.groups;
    let prizes = tie.prizes;
    let mut awards = tie.awarded_so_far;
    let undecided_count = match tie.kind {
        TieKind::Award => prizes,
        TieKind::Reduce | TieKind::Merge => {
            for group in &groups {
                if let Some(count) = awards.get_mut(group) {
                    *count = Delegates::of_sum(count.get().saturating_sub(1));
                }
            }
            let tied_count = u64::try_from(groups.len()).unwrap_or(u64::MAX);
            tied_count.saturating_sub(prizes)
        }
    };
    awards.retain(|_, count| *count > Delegates::ZERO);
    AwardByRules {
        by_group: RecomputedAward::new(awards),
        undecided: Delegates::of_sum(undecided_count),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ElectionRules;
    use crate::quantity::People;
    use crate::tie::{Chance, Tie};
    use alloc::vec::Vec;

    /// Delegates of the unit, attendance, and rows of a group, its final size and its delegates.
    fn sheet(elect: u64, attendees: u64, rows: &[(&str, u64, u64)]) -> (Unit, Worksheet) {
        let line = alloc::format!("unit P-1 precinct C {elect} One");
        let group = |id: &str| GroupId::parse(id).unwrap();
        let size = |(id, size, _): &(&str, u64, u64)| (group(id), People::new(*size).unwrap());
        let awarded = |(id, _, n): &(&str, u64, u64)| (group(id), Delegates::new(*n).unwrap());
        let worksheet = Alignments {
            attendees: People::new(attendees).unwrap(),
            first: rows.iter().map(size).collect(),
            last: rows.iter().map(size).collect(),
            reported_delegates: rows.iter().map(awarded).collect(),
            ties: Vec::new(),
        };
        (Unit::parse_line(&line).unwrap(), worksheet.into())
    }

    fn award_of((unit, worksheet): &(Unit, Worksheet)) -> (Vec<(&'static str, u64)>, u64) {
        let AwardByRules {
            by_group: awards,
            undecided,
        } = recompute_award(&ElectionRules::iowa_2020(), unit, worksheet);
        let names = ["biden", "sanders", "warren"];
        let awarded = awards.iter().map(|(group, count)| {
            let name = names.iter().find(|name| **name == group.as_str());
            (*name.unwrap(), count.get())
        });
        (awarded.collect(), undecided.get())
    }

    /// 10*4/30 = 1.33 each: three are given, and the fourth is a matter of chance.
    const EVEN: [(&str, u64, u64); 3] = [("biden", 10, 2), ("sanders", 10, 1), ("warren", 10, 1)];

    #[test]
    fn recomputed_award_ignores_reported_delegates_if_the_rules_settle_it() {
        let without_tie = sheet(3, 30, &[("biden", 20, 1), ("sanders", 10, 2)]);
        assert_eq!(
            award_of(&without_tie),
            (alloc::vec![("biden", 2), ("sanders", 1)], 0)
        );
    }

    #[test]
    fn an_award_that_chance_permits_counts_and_a_record_of_chance_goes_before_it() {
        let mut even = sheet(4, 30, &EVEN);
        let all = |biden, sanders, warren| {
            let row = [("biden", biden), ("sanders", sanders), ("warren", warren)];
            (Vec::from(row), 0)
        };
        assert_eq!(award_of(&even), all(2, 1, 1));
        let groups = EVEN.map(|(id, ..)| GroupId::parse(id).unwrap());
        let [_, sanders, _] = groups.clone();
        let tie = Tie::new(TieKind::Award, groups.into(), sanders, Chance::Straws).unwrap();
        even.1.ties.push(tie);
        assert_eq!(award_of(&even), all(1, 2, 1));
    }

    #[test]
    fn recomputed_award_counts_only_certain_delegates_in_an_open_tie() {
        let [_, sanders, warren] = EVEN;
        let three = sheet(4, 30, &[("biden", 10, 3), sanders, warren]);
        let each = alloc::vec![("biden", 1), ("sanders", 1), ("warren", 1)];
        assert_eq!(award_of(&three), (each, 1));
        // 6*5/20 and 4*5/20 round up and 10*5/20 = 2.5 does: six of five, one of the larger two loses.
        let reduce = [("biden", 10, 0), ("sanders", 6, 0), ("warren", 4, 0)];
        let certain_awards = alloc::vec![("biden", 2), ("sanders", 1), ("warren", 1)];
        assert_eq!(award_of(&sheet(5, 20, &reduce)), (certain_awards, 1));
        // Three equal groups for two delegates: one must realign, and it may be any.
        let merge = [("biden", 10, 0), ("sanders", 10, 0), ("warren", 10, 0)];
        assert_eq!(award_of(&sheet(2, 30, &merge)), (Vec::new(), 2));
    }

    #[test]
    fn the_room_s_only_delegate_is_the_chair_s_if_one_was_given() {
        let one = |biden, sanders| sheet(1, 9, &[("biden", 4, biden), ("sanders", 5, sanders)]);
        assert_eq!(award_of(&one(1, 0)), (alloc::vec![("biden", 1)], 0));
        assert_eq!(award_of(&one(1, 1)), (Vec::new(), 1));
        assert_eq!(award_of(&one(0, 0)), (Vec::new(), 1));
    }

    #[test]
    fn where_nobody_is_viable_all_is_open_and_where_nobody_came_nothing_is() {
        assert_eq!(
            award_of(&sheet(4, 100, &[("biden", 10, 4)])),
            (Vec::new(), 4)
        );
        assert_eq!(award_of(&sheet(4, 0, &[])), (Vec::new(), 0));
    }
}
