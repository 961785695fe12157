//! National delegates: by district, at large and for party leaders. A caucus divides them by state delegate equivalents
//! (R11), and a count by its votes.
//!
//! A group with the winner's share of the whole takes all. Otherwise each part is divided separately, among the groups
//! that have the threshold's share there, or goes to the first of them. Abstentions are no votes. A seat for which groups
//! are tied stays open until the party has ruled on it.

mod division;

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use crate::id::{DistrictId, GroupId};
use crate::phrases::{delegate_count, list_in_words};
use crate::quantity::Delegates;
use crate::results::{ResultRow, Results};
use crate::roster::{Roster, Unit};
use crate::rules::{ContestRules, DelegateRounding, DelegateRule, ElectionRules};
use crate::ruling::{Part, PartyDecisions, PartyQuestion, Ruling};
use crate::sde::Score;
use crate::special_groups::LineKind;

/// The votes or equivalents of each group in one area.
pub(crate) type Votes = BTreeMap<GroupId, Score>;

pub(crate) type SeatsByAllocation = Vec<BTreeMap<GroupId, Delegates>>;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NationalDelegates {
    /// In the order of [`DelegateRule::parts`]. A district has its precincts, and the pools that count for it.
    pub parts: Vec<(Part, Allocation)>,
}

/// Seats divided among groups.
///
/// INVARIANT: the seats that are given, open and in doubt are together all seats.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Allocation {
    pub seats: Delegates,
    /// Seats by group; a group that is not listed has none.
    pub by_group: BTreeMap<GroupId, Delegates>,
    /// The seats that the arithmetic leaves open.
    pub open: OpenSeats,
    /// The seats that sheets which cannot be right could move.
    pub in_doubt: Delegates,
    /// The groups that could get one of the seats in doubt.
    pub contenders: BTreeSet<GroupId>,
    /// What the party must still settle here. Empty while a seat is in doubt.
    pub questions: Vec<PartyQuestion>,
    /// The rulings that `by_group` includes. Empty while a seat is in doubt.
    pub rulings: Vec<Ruling>,
}

/// Seats that the arithmetic does not give.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub enum OpenSeats {
    #[default]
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

    /// A group's seats as they are printed.
    pub fn count_in_words(&self, group: &GroupId) -> String {
        delegate_count(self.seats_of(group).get(), self.is_contender(group))
    }

    /// Whether a group could get one of the seats in doubt.
    pub fn is_contender(&self, group: &GroupId) -> bool {
        self.allocations().any(|it| it.contenders.contains(group))
    }

    /// Every allocation: the districts, at large, party leaders.
    pub fn allocations(&self) -> impl Iterator<Item = &Allocation> {
        self.parts.iter().map(|(_, allocation)| allocation)
    }

    /// The seats that the arithmetic gives to no group.
    pub fn open_seats(&self) -> Delegates {
        Delegates::sum(self.allocations().map(Allocation::open_seats))
    }

    pub fn seats_in_doubt(&self) -> Delegates {
        Delegates::sum(self.allocations().map(|it| it.in_doubt))
    }

    pub fn given_seats(&self) -> Delegates {
        Delegates::sum(self.allocations().map(Allocation::given_seats))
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

    /// Whether a group could get one of the seats that are open or in doubt.
    pub fn can_rise(&self, group: &GroupId) -> bool {
        match &self.open {
            OpenSeats::None => self.contenders.contains(group),
            OpenSeats::Tied { groups, .. } => groups.contains(group),
            OpenSeats::NobodyQualifies => true,
        }
    }

    fn given_seats(&self) -> Delegates {
        Delegates::sum(self.by_group.values().copied())
    }

    /// Gives the seats on which the party has ruled, and lists the other questions. `unnamed` are the lines for several
    /// people.
    fn settle(&mut self, part: &Part, unnamed: &[GroupId], rulings: &[Ruling]) {
        let tied_groups = match &self.open {
            OpenSeats::Tied { groups, .. } => groups.clone(),
            OpenSeats::None | OpenSeats::NobodyQualifies => Vec::new(),
        };
        let claims = unnamed
            .iter()
            .map(|id| (alloc::vec![id.clone()], self.seats_of(id)));
        let claims: Vec<_> = claims.chain([(tied_groups, self.open_seats())]).collect();
        for (mut among, seats) in claims.into_iter().filter(|(_, it)| it.get() > 0) {
            among.sort();
            let question = PartyQuestion {
                part: part.clone(),
                among,
                count: seats.get(),
            };
            let Some(ruling) = rulings.iter().find(|it| it.question() == question) else {
                self.questions.push(question);
                continue;
            };
            match question.among.as_slice() {
                [line] => self.change_seats(line, |it| it.saturating_sub(seats.get())),
                _ => self.open = OpenSeats::None,
            }
            for (group, share) in &ruling.shares {
                self.change_seats(group, |it| it.saturating_add(*share));
            }
            self.rulings.push(ruling.clone());
        }
    }

    fn change_seats(&mut self, group: &GroupId, change: impl FnOnce(u64) -> u64) {
        match change(self.seats_of(group).get()) {
            0 => self.by_group.remove(group),
            seats => self
                .by_group
                .insert(group.clone(), Delegates::of_sum(seats)),
        };
    }

    /// Leaves each group only the seats that it also has in the other case.
    fn keep_common_seats(&mut self, other: &Self) {
        if (&self.by_group, &self.open) == (&other.by_group, &other.open) {
            return;
        }
        for group in self.by_group.clone().keys() {
            self.change_seats(group, |it| it.min(other.seats_of(group).get()));
        }
        *self = Self {
            seats: self.seats,
            in_doubt: self
                .seats
                .checked_sub(self.given_seats())
                .unwrap_or_default(),
            by_group: core::mem::take(&mut self.by_group),
            ..Self::default()
        };
    }
}

/// The national delegates that these results give. `None` if the rules allocate none.
pub fn allocate_national(
    rules: &ContestRules,
    results: &Results,
    decisions: &PartyDecisions,
) -> Option<NationalDelegates> {
    Some(Apportionment::new(rules, results, decisions)?.delegates())
}

/// A rule for delegates with the votes that it divides.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Apportionment {
    pub(crate) rule: DelegateRule,
    pub(crate) statewide: Votes,
    /// Each district of the rule that has its own votes.
    pub(crate) districts: BTreeMap<DistrictId, Votes>,
    decisions: PartyDecisions,
    /// The lines for several people.
    unnamed: Vec<GroupId>,
}

impl ContestRules {
    /// How this count or caucus divides its national delegates.
    pub fn national_rule(&self) -> Option<DelegateRule> {
        let ids = self.groups().iter().map(|it| it.id.clone());
        let never_winning = ids.filter(|id| self.line_kind(id) == LineKind::NeverWins);
        self.national_rules().cloned().or_else(|| {
            Some(DelegateRule {
                never_winning: never_winning.collect(),
                ..self.delegate_rule_of_count()?.clone()
            })
        })
    }
}

impl Apportionment {
    pub(crate) fn new(
        rules: &ContestRules,
        results: &Results,
        decisions: &PartyDecisions,
    ) -> Option<Self> {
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
        let ids = ids.filter(|id| is_award || !id.is_statewide());
        let districts = ids.map(|id| (id.clone(), votes(results.districts.get(id))));
        let groups = rules.groups().iter().map(|it| it.id.clone());
        let is_unnamed = |id: &GroupId| {
            id.has_several_people() || rules.line_kind(id) == LineKind::SeveralPeople
        };
        Some(Self {
            statewide: votes(Some(&results.statewide)),
            districts: districts.collect(),
            decisions: decisions.clone(),
            unnamed: groups.filter(is_unnamed).collect(),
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

    /// Gives every group in one precinct this many more votes.
    pub(crate) fn raise(&mut self, district: Option<&DistrictId>, votes: u64) {
        let district = district.and_then(|id| self.districts.get_mut(id));
        for (_, total) in district.into_iter().flatten().chain(&mut self.statewide) {
            *total = total.plus(&Score::of_number(votes));
        }
    }

    /// A district's own votes. `None` for a part of the whole state.
    pub(crate) fn district_votes(&self, part: &Part) -> Option<(&DistrictId, &Votes)> {
        match part {
            Part::District(id) => self.districts.get_key_value(id),
            Part::Seats | Part::AtLarge | Part::PartyLeaders => None,
        }
    }

    /// As [`Self::district_votes`], but `None` too if the first in the state gets the district's delegates.
    pub(crate) fn dividing_district(&self, part: &Part) -> Option<(&DistrictId, &Votes)> {
        let district = self.district_votes(part);
        district.filter(|_| self.rule.rounding != DelegateRounding::MostVotes)
    }

    /// The votes that divide a part.
    pub(crate) fn votes_of(&self, part: &Part) -> &Votes {
        let district = self.dividing_district(part);
        district.map_or(&self.statewide, |(_, votes)| votes)
    }

    /// The groups whose delegates in a part go to the others.
    pub(crate) fn passed_over(&self, part: &Part) -> &[GroupId] {
        let applies = self.rule.passes_on_withdrawn && !matches!(part, Part::District(_));
        if applies {
            &self.decisions.withdrawn
        } else {
            &[]
        }
    }

    /// One part with the party's rulings. `winner` takes all in the whole state.
    pub(crate) fn divide(
        &self,
        (part, seats): &(Part, Delegates),
        votes: &Votes,
        winner: Option<&GroupId>,
    ) -> Allocation {
        let only_winner = winner.map(|group| Votes::from([(group.clone(), Score::of_number(1))]));
        let votes = only_winner.as_ref().unwrap_or(votes);
        let mut allocation = self.rule.allocate(votes, *seats, self.passed_over(part));
        allocation.settle(part, &self.unnamed, &self.decisions.rulings);
        allocation
    }

    pub(crate) fn delegates(&self) -> NationalDelegates {
        let winner = self.rule.winner(&self.statewide);
        let parts = self.rule.parts().into_iter().map(|sized_part| {
            let allocation = self.divide(&sized_part, self.votes_of(&sized_part.0), winner);
            (sized_part.0, allocation)
        });
        NationalDelegates {
            parts: parts.collect(),
        }
    }

    /// The delegates that stand if some sheets are wrong. `trusted` has the sums without these sheets, and `highest` the
    /// most that each group can have with them. The cases are that one group has its least, that it has its most, and
    /// that it alone has votes there. Leaving the sheets out is not enough, because that also lowers the rivals.
    ///
    /// The cases between these are not tried. One of them can differ, for example if a third group just reaches the threshold.
    pub(crate) fn delegates_between(&self, trusted: &Self, highest: &Self) -> NationalDelegates {
        let groups = highest.statewide.iter();
        let groups = groups.filter(|(id, votes)| trusted.statewide.get(*id) != Some(*votes));
        let cases = groups.flat_map(|(id, _)| {
            [
                self.with_line_of(trusted, id),
                self.with_line_of(highest, id),
                trusted.with_line_of(highest, id),
            ]
        });
        let mut delegates = self.delegates();
        for case in cases.chain([trusted.clone()]) {
            let other = case.delegates();
            for ((_, allocation), other) in delegates.parts.iter_mut().zip(other.allocations()) {
                allocation.keep_common_seats(other);
            }
        }
        for group in highest.statewide.keys() {
            let best_case = trusted.with_line_of(highest, group);
            for (part, allocation) in &mut delegates.parts {
                if allocation.in_doubt > Delegates::ZERO && best_case.can_qualify(part, group) {
                    allocation.contenders.insert(group.clone());
                }
            }
        }
        delegates
    }

    /// Whether a group can share a part, if these are its most votes and the fewest of all others. More votes for the
    /// others can lower the threshold, so half of the leader's are enough here.
    fn can_qualify(&self, part: &Part, group: &GroupId) -> bool {
        let votes = self.votes_of(part);
        let qualified = self.rule.qualification(votes).groups;
        let has_half = votes.get(group).zip(qualified.first());
        let has_half = has_half.is_some_and(|(own, &(_, top))| own.plus(own) >= *top);
        let qualifies = qualified.iter().any(|(id, _)| *id == group)
            || self.rule.lowers_threshold && has_half
            || self.rule.winner(&self.statewide) == Some(group);
        qualifies && !self.passed_over(part).contains(group)
    }

    /// These sums, but with one group's votes from the other ones.
    fn with_line_of(&self, other: &Self, group: &GroupId) -> Self {
        let mut mixed = self.clone();
        let areas = mixed.districts.values_mut().chain([&mut mixed.statewide]);
        for (votes, other) in areas.zip(other.districts.values().chain([&other.statewide])) {
            votes.extend(other.get(group).map(|it| (group.clone(), it.clone())));
        }
        mixed
    }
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
