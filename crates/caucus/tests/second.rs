//! A second award, written from the other form of the rules and sharing no code with the first.
//!
//! The first implementation rounds every share and then corrects the sum, one delegate at a time. This one never
//! rounds. It gives every viable group the one delegate that it is entitled to, computes the claim of each group to
//! each further delegate (`share - delegates before it`), sorts all claims, and grants as many as there are delegates
//! left: the method of largest remainders with a minimum of one. If the last granted claim equals the first refused
//! one, chance decides among the equal ones.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use caucus::{Award, GroupId, TieKind};

/// The result of the counts alone.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum SecondAward {
    /// One delegate, no groups.
    WholeRoom,
    NobodyViable,
    NobodyCame,
    /// Every group's certain delegates. Of the `tied` groups, `winners` get one more.
    Awarded {
        certain: BTreeMap<GroupId, u64>,
        tied: BTreeSet<GroupId>,
        winners: usize,
    },
}

/// The rules as numbers. The rounding of a half is not among them, because nothing is rounded here.
#[derive(Debug, Clone, Copy)]
pub(crate) struct RuleNumbers {
    /// The share for one, two, three, and four or more delegates. `None` if the whole room elects.
    pub(crate) shares: [Option<(u64, u64)>; 4],
    /// Whether the threshold is rounded up.
    pub(crate) rounds_up: bool,
}

/// The rules of 2020.
pub(crate) const IOWA: RuleNumbers = RuleNumbers {
    shares: [None, Some((1, 4)), Some((1, 6)), Some((15, 100))],
    rounds_up: true,
};

/// `ids` and `sizes` go together.
pub(crate) fn second_award(
    numbers: RuleNumbers,
    to_elect: u64,
    attendees: u64,
    ids: &[&GroupId],
    sizes: &[u64],
) -> SecondAward {
    if attendees == 0 {
        return SecondAward::NobodyCame;
    }
    let step = usize::try_from(to_elect.clamp(1, 4) - 1).unwrap();
    let Some((numerator, denominator)) = numbers.shares[step] else {
        return SecondAward::WholeRoom;
    };
    // If the threshold is rounded down, a group may be less than one person short of the share.
    let tolerance = if numbers.rounds_up {
        0
    } else {
        denominator - 1
    };
    let viable: Vec<(usize, u64)> = (0..)
        .zip(sizes)
        .filter(|(_, size)| **size > 0 && *size * denominator + tolerance >= attendees * numerator)
        .map(|(index, size)| (index, *size))
        .collect();
    if viable.is_empty() {
        return SecondAward::NobodyViable;
    }
    let seats = usize::try_from(to_elect).unwrap();
    let mut claims = Vec::new();
    let (floor, granted) = if viable.len() > seats {
        // More groups than delegates: the claim to a first delegate is the group's size (R4).
        claims.extend(
            viable
                .iter()
                .map(|(index, size)| (i128::from(*size), *index)),
        );
        (0, seats)
    } else {
        for (index, size) in &viable {
            for seat_count in 1..to_elect {
                let claim = i128::from(size * to_elect) - i128::from(seat_count * attendees);
                claims.push((claim, *index));
            }
        }
        (1, seats - viable.len())
    };
    grant(floor, claims, granted, &viable, ids)
}

fn grant(
    floor: u64,
    mut claims: Vec<(i128, usize)>,
    granted: usize,
    viable: &[(usize, u64)],
    ids: &[&GroupId],
) -> SecondAward {
    let mut certain_seats = vec![0; ids.len()];
    for (index, _) in viable {
        certain_seats[*index] = floor;
    }
    claims.sort_unstable_by_key(|(claim, _)| Reverse(*claim));
    let last = granted.checked_sub(1).map(|index| claims[index].0);
    let next = claims.get(granted).map(|claim| claim.0);
    let tied_claim = if last == next { last } else { None };
    let mut tied = BTreeSet::new();
    let mut winners = 0;
    for (rank, (claim, index)) in claims.into_iter().enumerate() {
        if Some(claim) == tied_claim {
            tied.insert(ids[index].clone());
            winners += usize::from(rank < granted);
        } else if rank < granted {
            certain_seats[index] += 1;
        } else {
            break;
        }
    }
    let certain_seats = ids
        .iter()
        .zip(certain_seats)
        .filter(|(_, count)| *count > 0);
    SecondAward::Awarded {
        certain: certain_seats
            .map(|(id, count)| ((*id).clone(), count))
            .collect(),
        tied,
        winners,
    }
}

/// The first implementation's result in the types of the second.
pub(crate) fn to_second_award(award: &Award) -> SecondAward {
    match award {
        Award::OneDelegate { .. } => SecondAward::WholeRoom,
        Award::NobodyViable { .. } => SecondAward::NobodyViable,
        Award::NoAttendees => SecondAward::NobodyCame,
        Award::Settled {
            by_group: seats, ..
        } => SecondAward::Awarded {
            certain: seats
                .iter()
                .map(|(group, count)| (group.clone(), count.get()))
                .collect(),
            tied: BTreeSet::new(),
            winners: 0,
        },
        Award::TieToBreak(tie) => {
            let prizes = usize::try_from(tie.prizes).unwrap();
            let tied: BTreeSet<GroupId> = tie.groups.iter().cloned().collect();
            let (lost, winners) = match tie.kind {
                TieKind::Award => (0, prizes),
                TieKind::Reduce | TieKind::Merge => (1, tied.len() - prizes),
            };
            let certain_seats = tie.awarded_so_far.iter().map(|(group, count)| {
                let lost = if tied.contains(group) { lost } else { 0 };
                (group.clone(), count.get() - lost)
            });
            SecondAward::Awarded {
                certain: certain_seats.filter(|(_, count)| *count > 0).collect(),
                tied,
                winners,
            }
        }
    }
}
