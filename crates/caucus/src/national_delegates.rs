//! National delegates: by district, at large and for party leaders. A caucus divides them by state delegate equivalents
//! (R11), and a count by its votes.
//!
//! A group with the winner's share of the whole takes all. Otherwise each part is divided separately, among the groups
//! that have the threshold's share there, or goes to the first of them. Abstentions are no votes. A seat for which groups are tied stays open.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use crate::id::{DistrictId, GroupId};
use crate::phrases::list_in_words;
use crate::quantity::Delegates;
use crate::results::{ResultRow, Results};
use crate::roster::{Roster, Unit};
use crate::rules::{
    Base, ContestRules, DelegateRounding, DelegateRule, ElectionRules, RequiredShare,
};
use crate::sde::Score;
use crate::special_groups::LineKind;

/// The votes or equivalents of each group in one area.
pub(crate) type Votes = BTreeMap<GroupId, Score>;

pub(crate) type SeatsByAllocation = Vec<BTreeMap<GroupId, Delegates>>;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NationalDelegates {
    /// By district, ascending: its precincts and the pools that count for it.
    pub districts: Vec<(DistrictId, Allocation)>,
    /// At large, by the statewide result.
    pub at_large: Allocation,
    /// Pledged party leaders and elected officials, by the statewide result.
    pub party_leaders: Allocation,
}

/// Seats divided among groups.
///
/// INVARIANT: the seats given and those left open are together all seats.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Allocation {
    pub seats: Delegates,
    /// Seats by group; a group that is not listed has none.
    pub by_group: BTreeMap<GroupId, Delegates>,
    /// The seats that the arithmetic leaves open.
    pub open: OpenSeats,
}

/// Seats that the arithmetic does not give.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum OpenSeats {
    None,
    /// Groups with equal claims, for which too few seats are left.
    Tied {
        /// The groups, ascending.
        groups: Vec<GroupId>,
        seats: Delegates,
    },
    /// No group has the required share, so all seats are open.
    NobodyQualifies,
}

impl NationalDelegates {
    /// A group's seats in all allocations, without open seats.
    pub fn seats_of(&self, group: &GroupId) -> Delegates {
        Delegates::sum(self.allocations().map(|it| it.seats_of(group)))
    }

    /// Every allocation: the districts, at large, party leaders.
    pub fn allocations(&self) -> impl Iterator<Item = &Allocation> {
        let districts = self.districts.iter().map(|(_, allocation)| allocation);
        districts.chain([&self.at_large, &self.party_leaders])
    }

    /// The seats that no group has.
    pub fn open_seats(&self) -> Delegates {
        Delegates::sum(self.allocations().map(Allocation::open_seats))
    }

    pub(crate) fn seats_by_allocation(&self) -> SeatsByAllocation {
        self.allocations().map(|it| it.by_group.clone()).collect()
    }
}

impl Allocation {
    pub fn seats_of(&self, group: &GroupId) -> Delegates {
        self.by_group.get(group).copied().unwrap_or_default()
    }

    pub const fn open_seats(&self) -> Delegates {
        match self.open {
            OpenSeats::None => Delegates::ZERO,
            OpenSeats::Tied { seats, .. } => seats,
            OpenSeats::NobodyQualifies => self.seats,
        }
    }
}

/// The national delegates that these results give. `None` if the rules allocate none.
pub fn allocate_national(rules: &ContestRules, results: &Results) -> Option<NationalDelegates> {
    Some(Apportionment::new(rules, results)?.delegates())
}

/// A rule for delegates with the votes that it divides.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Apportionment {
    pub(crate) rule: DelegateRule,
    pub(crate) statewide: Votes,
    /// Each district of the rule that has its own votes.
    pub(crate) districts: BTreeMap<DistrictId, Votes>,
}

impl ContestRules {
    /// How this count or caucus divides its national delegates.
    pub fn national_rule(&self) -> Option<DelegateRule> {
        let from_award = self.national_rules().map(|it| DelegateRule {
            districts: it.districts.clone(),
            at_large: it.at_large,
            party_leaders: it.party_leaders,
            threshold: RequiredShare::new(true, it.threshold, Base::Votes),
            ..DelegateRule::default()
        });
        let ids = self.groups().iter().map(|it| it.id.clone());
        let never_winning = ids.filter(|id| self.line_kind(id) == LineKind::NeverWins);
        from_award.or_else(|| {
            Some(DelegateRule {
                never_winning: never_winning.collect(),
                ..self.delegate_rule_of_count()?.clone()
            })
        })
    }
}

impl Apportionment {
    pub(crate) fn new(rules: &ContestRules, results: &Results) -> Option<Self> {
        let rule = rules.national_rule()?;
        let is_award = rules.award().is_some();
        let votes = |rows: Option<&Vec<ResultRow>>| -> Votes {
            let row = |id| rows?.iter().find(|it| it.group.as_ref() == Some(id));
            let total = |id| row(id).map_or_else(Score::zero, |row| row.sde.clone());
            let ids = rules.groups().iter().map(|group| &group.id);
            let ids = ids.filter(|id| is_award || !id.is_abstention());
            ids.map(|id| (id.clone(), total(id))).collect()
        };
        let ids = rule.districts.iter().map(|(id, _)| id);
        let goes_by_state = rule.rounding == DelegateRounding::MostVotes;
        let ids = ids.filter(|id| is_award || !id.is_statewide() && !goes_by_state);
        let districts = ids.map(|id| (id.clone(), votes(results.districts.get(id))));
        Some(Self {
            statewide: votes(Some(&results.statewide)),
            districts: districts.collect(),
            rule,
        })
    }

    /// Takes one precinct's votes out of the sums.
    pub(crate) fn remove(&mut self, district: Option<&DistrictId>, votes: &Votes) {
        let district = district.and_then(|id| self.districts.get_mut(id));
        for (group, total) in district.into_iter().flatten().chain(&mut self.statewide) {
            if let Some(count) = votes.get(group) {
                *total = total.minus(count).unwrap_or_default();
            }
        }
    }

    pub(crate) fn delegates(&self) -> NationalDelegates {
        let winner = self.rule.winner(&self.statewide);
        let only_winner = winner.map(|group| Votes::from([(group.clone(), Score::of_number(1))]));
        let divide = |votes: &Votes, seats: Delegates| {
            let votes = only_winner.as_ref().unwrap_or(votes);
            self.rule.allocate(votes, seats)
        };
        let districts = self.rule.districts.iter();
        let votes_in = |id| self.districts.get(id).unwrap_or(&self.statewide);
        NationalDelegates {
            districts: districts
                .map(|(id, seats)| (id.clone(), divide(votes_in(id), *seats)))
                .collect(),
            at_large: divide(&self.statewide, self.rule.at_large),
            party_leaders: divide(&self.statewide, self.rule.party_leaders),
        }
    }
}

impl DelegateRule {
    /// The group that takes all delegates with these votes of the whole state.
    pub(crate) fn winner<'v>(&self, votes: &'v Votes) -> Option<&'v GroupId> {
        let winning_share = self.takes_all_share?;
        let total = votes.values().cloned().sum();
        let mut lines = votes
            .iter()
            .filter(|(id, _)| !self.never_winning.contains(id));
        lines.find_map(|(group, count)| winning_share.is_reached(count, &total).then_some(group))
    }

    /// The groups that share a part, the most votes first.
    pub(crate) fn qualified_groups<'v>(&self, votes: &'v Votes) -> Vec<(&'v GroupId, &'v Score)> {
        let total = votes.values().cloned().sum();
        let has_enough = |count: &Score| {
            *count > Score::zero() && self.threshold.is_none_or(|it| it.is_reached(count, &total))
        };
        let mut qualified_votes: Vec<_> = votes.iter().filter(|(_, it)| has_enough(it)).collect();
        qualified_votes.retain(|(id, _)| !self.never_winning.contains(id));
        qualified_votes.sort_by(|(_, one), (_, other)| other.cmp(one));
        qualified_votes
    }

    pub(crate) fn allocate(&self, votes: &Votes, seats: Delegates) -> Allocation {
        let mut qualified_votes = self.qualified_groups(votes);
        if !self.rounding.is_proportional()
            && let Some(&(_, top_votes)) = qualified_votes.first()
        {
            qualified_votes.retain(|(_, count)| *count == top_votes);
        }
        let total: Score = qualified_votes.iter().map(|&(_, it)| it.clone()).sum();
        let shares = qualified_votes.iter().map(|(group, count)| {
            let (whole, remainder) = count.share_of(&total, seats);
            (*group, whole, remainder)
        });
        let mut shares: Vec<(&GroupId, Delegates, Score)> = shares.collect();
        let open = match self.rounding {
            _ if seats == Delegates::ZERO => OpenSeats::None,
            _ if qualified_votes.is_empty() => OpenSeats::NobodyQualifies,
            DelegateRounding::MostVotes | DelegateRounding::MostVotesByPart if shares.len() > 1 => {
                let groups = shares.drain(..).map(|(group, ..)| group.clone()).collect();
                OpenSeats::Tied { groups, seats }
            }
            DelegateRounding::MostVotes | DelegateRounding::MostVotesByPart => OpenSeats::None,
            DelegateRounding::UpFromTop => round_up(&mut shares, seats),
            DelegateRounding::LargestFraction => {
                shares.sort();
                let awarded_total = Delegates::sum(shares.iter().map(|(_, whole, _)| *whole));
                let vacant = seats.checked_sub(awarded_total).unwrap_or_default();
                give_remaining(&mut shares, vacant)
            }
        };
        shares.retain(|(_, seats, _)| *seats > Delegates::ZERO);
        let by_group = shares.into_iter();
        let by_group = by_group.map(|(group, seats, _)| (group.clone(), seats));
        Allocation {
            seats,
            by_group: by_group.collect(),
            open,
        }
    }
}

/// Rounds descending shares up, until no seat is left. Each of equal groups gets what it would get as the last of them.
fn round_up(shares: &mut [(&GroupId, Delegates, Score)], seats: Delegates) -> OpenSeats {
    let mut vacant = seats.get();
    let mut open = OpenSeats::None;
    for equal_shares in shares.chunk_by_mut(|(_, whole, rest), (_, next_whole, next_rest)| {
        (whole, rest) == (next_whole, next_rest)
    }) {
        let count = u64::try_from(equal_shares.len()).unwrap_or(u64::MAX);
        let mut undivided_seats = vacant;
        let mut claimed_seats = 0;
        for (_, whole, remainder) in equal_shares.iter_mut() {
            let has_remainder = *remainder > Score::zero();
            let claim = whole.get().saturating_add(has_remainder.into());
            claimed_seats = claim.saturating_mul(count);
            *whole = Delegates::of_sum(claim.saturating_sub(claimed_seats.saturating_sub(vacant)));
            undivided_seats = undivided_seats.saturating_sub(whole.get());
        }
        if claimed_seats > vacant && undivided_seats > 0 {
            let groups = equal_shares.iter().map(|&(id, ..)| id.clone()).collect();
            let seats = Delegates::of_sum(undivided_seats);
            open = OpenSeats::Tied { groups, seats };
        }
        vacant = vacant.saturating_sub(claimed_seats);
    }
    open
}

impl Roster {
    /// The districts of the precincts that have the contest `part` of these rules.
    pub fn districts_of<'r>(
        &'r self,
        rules: &'r ElectionRules,
        part: &ContestRules,
    ) -> BTreeSet<&'r DistrictId> {
        let contest = part.contest_heading().map(|contest| contest.id);
        let has_part =
            |it: &&Unit| contest.is_none_or(|id| rules.of_unit(it).contest_rules(id).is_some());
        let units = self.real_units().filter(has_part);
        units.filter_map(|it| self.district_of(rules, it)).collect()
    }

    /// Checks that a contest's delegates have the districts of its precincts, or none.
    pub fn check_delegate_districts(
        &self,
        rules: &ElectionRules,
        part: &ContestRules,
    ) -> Result<(), String> {
        let rule = part.delegate_rule_of_count();
        let in_rules = rule.into_iter().flat_map(|it| &it.districts);
        let mut in_rules: BTreeSet<&DistrictId> = in_rules.map(|(id, _)| id).collect();
        in_rules.retain(|id| !id.is_statewide());
        if in_rules.is_empty() {
            return Ok(());
        }
        let in_roster = self.districts_of(rules, part);
        let different = in_roster.symmetric_difference(&in_rules);
        let different: Vec<String> = different.map(ToString::to_string).collect();
        if different.is_empty() {
            return Ok(());
        }
        Err(format!(
            "the delegates and the precincts must have the same districts, but only one of them has district {}",
            list_in_words(&different, "and")
        ))
    }
}

/// Gives the seats that whole shares leave over to the groups with the largest remainders, until equal remainders
/// compete for too few seats. Fewer seats are left over than there are groups, because each remainder is less than one
/// seat.
fn give_remaining(shares: &mut [(&GroupId, Delegates, Score)], mut vacant: Delegates) -> OpenSeats {
    let one = Delegates::of_sum(1);
    let mut ceiling: Option<Score> = None;
    while vacant > Delegates::ZERO {
        let is_lower = |rest: &Score| ceiling.as_ref().is_none_or(|ceiling| rest < ceiling);
        let remainders = shares.iter().map(|(_, _, rest)| rest);
        let Some(largest) = remainders.filter(|rest| is_lower(rest)).max().cloned() else {
            break;
        };
        let tied_shares = shares.iter().filter(|(_, _, rest)| *rest == largest);
        let groups: Vec<GroupId> = tied_shares.map(|(group, ..)| (*group).clone()).collect();
        let count = u64::try_from(groups.len()).unwrap_or(u64::MAX);
        let Some(rest) = vacant.get().checked_sub(count) else {
            let seats = vacant;
            return OpenSeats::Tied { groups, seats };
        };
        for (_, seats, _) in shares.iter_mut().filter(|(_, _, rest)| *rest == largest) {
            *seats = seats.checked_add(one).unwrap_or(*seats);
        }
        vacant = Delegates::of_sum(rest);
        ceiling = Some(largest);
    }
    OpenSeats::None
}

#[cfg(test)]
mod tests {
    use super::*;

    fn divide(seats: u64, worth: &[(&str, u64)]) -> (Vec<u64>, OpenSeats) {
        let rule = DelegateRule {
            threshold: RequiredShare::read("15%"),
            ..DelegateRule::default()
        };
        let votes = worth
            .iter()
            .map(|(id, worth)| (GroupId::parse(id).unwrap(), Score::of_number(*worth)));
        let allocation = rule.allocate(&votes.collect(), Delegates::of_sum(seats));
        let seats = worth.iter().map(|(id, _)| {
            let group = GroupId::parse(id).unwrap();
            allocation.seats_of(&group).get()
        });
        (seats.collect(), allocation.open)
    }

    /// 45, 30, 20 of 100 are shared out over 95, the 5 take no part: 3.3, 2.2, 1.5 of seven.
    #[test]
    fn seats_go_by_largest_remainder_among_those_with_the_share() {
        let open = OpenSeats::None;
        let worth = [("a", 45), ("b", 30), ("c", 20), ("d", 5)];
        assert_eq!(divide(7, &worth), (alloc::vec![3, 2, 2, 0], open.clone()));
        assert_eq!(divide(0, &worth), (alloc::vec![0, 0, 0, 0], open.clone()));
        // Exactly fifteen of a hundred are enough.
        let worth = [("a", 85), ("b", 15)];
        assert_eq!(divide(6, &worth), (alloc::vec![5, 1], open));
    }

    #[test]
    fn equal_remainders_for_the_last_seat_are_left_open() {
        let groups = ["a", "b"].map(|id| GroupId::parse(id).unwrap());
        let open = OpenSeats::Tied {
            groups: groups.into(),
            seats: Delegates::of_sum(1),
        };
        // 2.5 each of five; both of six have three.
        assert_eq!(
            divide(5, &[("a", 40), ("b", 40)]),
            (alloc::vec![2, 2], open)
        );
        let even = (alloc::vec![3, 3], OpenSeats::None);
        assert_eq!(divide(6, &[("a", 40), ("b", 40)]), even);
    }

    #[test]
    fn where_nobody_qualifies_all_seats_are_open() {
        let many = ["a", "b", "c", "d", "e", "f", "g", "h"].map(|id| (id, 1));
        let none_qualify = (alloc::vec![0; 8], OpenSeats::NobodyQualifies);
        assert_eq!(divide(7, &many), none_qualify);
        assert_eq!(divide(7, &[]), (Vec::new(), OpenSeats::NobodyQualifies));
    }
}
