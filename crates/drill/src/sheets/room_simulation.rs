//! Simulates one room: people stand, some move, delegates are awarded, coins are tossed.

use std::collections::BTreeMap;

use caucus::{
    Alignments, Award, AwardRules, AwardVariant, Chance, Delegates, Group, GroupId, People,
    Reported, SheetRules, Threshold, Tie, TieToBreak, Unit, award, delegates_to_elect, threshold,
};

use super::award_sheet::to_worksheet;
use crate::random::Random;

/// How popular each group is, relative to the others.
pub type CandidateStrengths = BTreeMap<GroupId, u64>;

/// In two rooms of five, people leave between the two counts: one in twelve of those who may leave.
const LEAVER_ROOMS_PER_MILLE: u64 = 400;
const LEAVERS_PER_MILLE: u64 = 80;

/// A sheet that follows the rules, with every game of chance played and recorded.
pub fn simulate_caucus(
    random: &mut Random,
    rules: &SheetRules,
    strengths: &CandidateStrengths,
    unit: &Unit,
    attendees: People,
) -> Alignments {
    let mut room = CaucusRoom::populate(random, rules, strengths, attendees.get());
    let first = room.sizes.clone();
    let to_elect = delegates_to_elect(rules, unit, attendees);
    let threshold = threshold(rules, to_elect, attendees);
    if let Threshold::AtLeast { .. } = threshold {
        let variant = rules.award().map(AwardRules::variant);
        // In Nevada, a viable group never has to realign because there are too few delegates.
        let max_groups = (variant == Some(AwardVariant::Iowa2020)).then_some(to_elect);
        room.realign(
            random,
            threshold,
            max_groups.map_or(u64::MAX, Delegates::get),
        );
    }
    let mut counts = Alignments {
        attendees,
        first: first.into_iter().map(to_people).collect(),
        last: room.sizes.into_iter().map(to_people).collect(),
        reported_delegates: Reported::default(),
        ties: Vec::new(),
    };
    let awards = award_delegates(random, rules, unit, &mut counts);
    let delegates_of = |group: &GroupId| awards.get(group).copied().unwrap_or_default();
    let groups = rules.groups().iter();
    let reported = groups.map(|it| (it.id.clone(), delegates_of(&it.id)));
    counts.reported_delegates = reported.collect();
    counts
}

/// How many people stand for each group.
pub fn cast_votes(
    random: &mut Random,
    rules: &SheetRules,
    strengths: &CandidateStrengths,
    people: People,
) -> BTreeMap<GroupId, u64> {
    CaucusRoom::populate(random, rules, strengths, people.get()).sizes
}

fn to_people((group, size): (GroupId, u64)) -> (GroupId, People) {
    (group, People::of_sum(size))
}

struct CaucusRoom {
    sizes: BTreeMap<GroupId, u64>,
    preferences: BTreeMap<GroupId, u64>,
}

impl CaucusRoom {
    /// Every person stands for a group. Each room has its own preferences.
    fn populate(
        random: &mut Random,
        rules: &SheetRules,
        strengths: &CandidateStrengths,
        attendees: u64,
    ) -> Self {
        let strength = |group: &GroupId| strengths.get(group).copied().unwrap_or(1);
        let mut preferences = BTreeMap::new();
        for Group { id, .. } in rules.groups() {
            preferences.insert(id.clone(), strength(id) * random.between(300, 1900));
        }
        let mut room = Self {
            sizes: preferences.keys().map(|group| (group.clone(), 0)).collect(),
            preferences,
        };
        let open_groups: Vec<GroupId> = room.sizes.keys().cloned().collect();
        room.join(random, attendees, &open_groups, false);
        room
    }

    /// Each person joins one of the open groups, or leaves.
    fn join(&mut self, random: &mut Random, people: u64, open_groups: &[GroupId], may_leave: bool) {
        let weight = |group: &GroupId| self.preferences.get(group).copied().unwrap_or(1);
        let weights: Vec<u64> = open_groups.iter().map(weight).collect();
        let mut counts = vec![0_u64; open_groups.len()];
        for _ in 0..people {
            if !(may_leave && random.chance_per_mille(LEAVERS_PER_MILLE))
                && let Some(index) = random.weighted_index(&weights)
                && let Some(count) = counts.get_mut(index)
            {
                *count += 1;
            }
        }
        for (group, count) in open_groups.iter().zip(counts) {
            *self.sizes.entry(group.clone()).or_default() += count;
        }
    }

    fn viable(&self, threshold: Threshold) -> Vec<GroupId> {
        let viable = |size: u64| {
            let size = People::new(size).unwrap_or_default();
            threshold.people().is_some_and(|needed| size >= needed)
        };
        let groups = self.sizes.iter().filter(|(_, size)| viable(**size));
        groups.map(|(group, _)| group.clone()).collect()
    }

    /// R3 and R4. Viable groups are locked, and the people of other groups move once. If there are more
    /// viable groups than `max_groups`, the smallest groups must move as well. If no group is viable, people join
    /// the largest group until it is.
    fn realign(&mut self, random: &mut Random, threshold: Threshold, max_groups: u64) {
        let may_leave = random.chance_per_mille(LEAVER_ROOMS_PER_MILLE);
        let viable = self.viable(threshold);
        if viable.is_empty() {
            return self.merge_until_viable(threshold);
        }
        let mut movers: Vec<GroupId> = self.sizes.keys().cloned().collect();
        movers.retain(|group| !viable.contains(group));
        for group in movers {
            let size = self.sizes.insert(group, 0).unwrap_or_default();
            self.join(random, size, &viable, may_leave);
        }
        let mut remaining = viable;
        while u64::try_from(remaining.len()).is_ok_and(|groups| groups > max_groups) {
            let smallest = remaining.iter().map(|group| self.size(group)).min();
            let mut tied_groups = remaining.clone();
            tied_groups.retain(|group| Some(self.size(group)) == smallest);
            let Some(loser) = random.pick(&tied_groups).cloned() else {
                return;
            };
            remaining.retain(|group| *group != loser);
            let size = self.sizes.insert(loser, 0).unwrap_or_default();
            self.join(random, size, &remaining, may_leave);
        }
    }

    fn size(&self, group: &GroupId) -> u64 {
        self.sizes.get(group).copied().unwrap_or_default()
    }

    /// The smaller groups join the largest one, smallest first, until it is viable.
    fn merge_until_viable(&mut self, threshold: Threshold) {
        while self.viable(threshold).is_empty() {
            let occupied_groups = self.sizes.clone().into_iter().filter(|(_, size)| *size > 0);
            let mut occupied_groups: Vec<(GroupId, u64)> = occupied_groups.collect();
            occupied_groups.sort_by_key(|(_, size)| *size);
            let [(smallest, size), .., (largest, _)] = occupied_groups.as_slice() else {
                return;
            };
            self.sizes.insert(smallest.clone(), 0);
            *self.sizes.entry(largest.clone()).or_default() += size;
        }
    }
}

/// Awards the delegates. If the rules require a coin or straws, the result is drawn and recorded.
fn award_delegates(
    random: &mut Random,
    rules: &SheetRules,
    unit: &Unit,
    counts: &mut Alignments,
) -> BTreeMap<GroupId, Delegates> {
    loop {
        match award(rules, unit, &to_worksheet(rules, counts, |_| 0)) {
            Award::Settled { by_group, .. } => return by_group,
            Award::TieToBreak(tie) => match break_tie(random, rules, tie) {
                Some(tie) => counts.ties.push(tie),
                None => return BTreeMap::new(),
            },
            Award::OneDelegate { largest } => {
                let one = Delegates::of_sum(1);
                let winner = random.pick(&largest).cloned();
                return winner.into_iter().map(|group| (group, one)).collect();
            }
            Award::NobodyViable { .. } | Award::NoAttendees => return BTreeMap::new(),
        }
    }
}

fn break_tie(random: &mut Random, rules: &SheetRules, tie: TieToBreak) -> Option<Tie> {
    let tie_breakers = rules.award().map_or(&[][..], AwardRules::games_of_chance);
    let tie_breaker = match (tie_breakers, tie.groups.len()) {
        ([only], _) => *only,
        (_, 2) => Chance::Coin,
        _ => Chance::Straws,
    };
    let winner = random.pick(&tie.groups).cloned()?;
    Tie::new(tie.kind, tie.groups, winner, tie_breaker).ok()
}
