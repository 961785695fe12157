//! The arithmetic that divides one part of the national delegates.

use alloc::vec::Vec;

use super::{Allocation, OpenSeats, Votes};
use crate::id::GroupId;
use crate::quantity::Delegates;
use crate::rules::{DelegateRounding, DelegateRule};
use crate::sde::Score;

/// The groups that reach a part's threshold.
pub(crate) struct Qualification<'v> {
    /// The most votes first.
    pub(crate) groups: Vec<(&'v GroupId, &'v Score)>,
    /// Whether they have only half of the leader's votes, because no group has the rule's share.
    pub(crate) is_lowered: bool,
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

    pub(crate) fn qualification<'v>(&self, votes: &'v Votes) -> Qualification<'v> {
        let total = votes.values().cloned().sum();
        let mut groups: Vec<_> = votes.iter().collect();
        groups.retain(|(id, count)| **count > Score::zero() && !self.never_winning.contains(id));
        groups.sort_by(|(_, one), (_, other)| other.cmp(one));
        let has_share = |count| self.threshold.is_none_or(|it| it.is_reached(count, &total));
        let top_votes = groups.first().map(|(_, count)| *count);
        let top_votes = top_votes.filter(|it| self.lowers_threshold && !has_share(*it));
        groups.retain(|(_, count)| match top_votes {
            Some(top_votes) => count.plus(count) >= *top_votes,
            None => has_share(*count),
        });
        Qualification {
            groups,
            is_lowered: top_votes.is_some(),
        }
    }

    /// What a division rests on besides the sizes of the shares: who qualifies, and where it matters who leads or the
    /// whole order. If two sets of votes agree in this and in their allocation, so does every mix of the two.
    pub(crate) fn division_terms(&self, votes: &Votes) -> [Vec<GroupId>; 2] {
        let Qualification { groups, is_lowered } = self.qualification(votes);
        let mut ids: Vec<GroupId> = groups.into_iter().map(|(id, _)| id.clone()).collect();
        let leader = Vec::from_iter(ids.first().filter(|_| is_lowered).cloned());
        if self.rounding != DelegateRounding::UpFromTop {
            ids.sort();
        }
        [ids, leader]
    }

    /// The groups that are `passed_over` count for the threshold, and get nothing.
    pub(crate) fn allocate(
        &self,
        votes: &Votes,
        seats: Delegates,
        passed_over: &[GroupId],
    ) -> Allocation {
        let mut qualified_votes = self.qualification(votes).groups;
        qualified_votes.retain(|(id, _)| !passed_over.contains(id));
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
            ..Allocation::default()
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
    use crate::rules::RequiredShare;

    fn divide(seats: u64, worth: &[(&str, u64)]) -> (Vec<u64>, OpenSeats) {
        let rule = DelegateRule {
            threshold: RequiredShare::read("15%"),
            ..DelegateRule::default()
        };
        let votes = worth
            .iter()
            .map(|(id, worth)| (GroupId::parse(id).unwrap(), Score::of_number(*worth)));
        let allocation = rule.allocate(&votes.collect(), Delegates::of_sum(seats), &[]);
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
