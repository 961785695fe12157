//! The order of the groups of one count, its first place and its seats. Every screen and file takes them from here.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;

use crate::ballots::BaseTerms;
use crate::id::GroupId;
use crate::national_delegates::{Allocation, Apportionment, NationalDelegates, SeatsByAllocation};
use crate::national_words::has_votes;
use crate::results::{ResultRow, Results};
use crate::roster::{Roster, Unit};
use crate::rules::{Base, ContestRules, Method, RequiredShare};
use crate::ruling::{Part, PartyDecisions, PartyQuestion, Ruling};
use crate::sde::Score;
use crate::special_groups::LineKind;
use crate::worksheet::Worksheet;

/// From this level of the rule file on, a sheet that cannot be right holds back only the delegates that it could move.
/// Below it, such sheets hold back all of them or none. An upgrade must not change the result of a log.
const LOCAL_DOUBT_LEVEL: u32 = 5;

/// The groups of one count in one area, the best first.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Ranking {
    // INVARIANT: the lines that can lead come first. Both parts descend by total, then follow the paper.
    lines: Vec<Line>,
    pub(crate) measure: Measure,
    doubtful_units: Vec<Unit>,
    pub(crate) omits_reports: bool,
    method: Method,
    pub(crate) base: BaseTerms,
    pub(crate) base_name: String,
    /// The place of the answer that the threshold tests.
    yes_index: Option<usize>,
    /// The shares at which national delegates are won.
    pub(crate) delegate_thresholds: Vec<RequiredShare>,
    pub(crate) has_abstentions_in_base: bool,
    /// In a whole contest with national delegates.
    pub(crate) apportionment: Option<Apportionment>,
    /// Those of the apportionment, without the ones that are in doubt.
    delegates: Option<NationalDelegates>,
    /// Below [`LOCAL_DOUBT_LEVEL`], the number of sheets in doubt if they hold back all delegates. Otherwise 0.
    pub(crate) blocking_sheet_count: usize,
    /// How the party has broken the tie for the last seats.
    pub(crate) tie_ruling: Option<Ruling>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct VotesNeeded {
    /// The fewest votes that are enough.
    pub votes: u64,
    /// The number of which they are a share.
    pub base: u64,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Line {
    pub group: GroupId,
    pub name: String,
    /// Its position on the paper, from 0.
    pub group_index: usize,
    /// Its votes, or its state delegate equivalents.
    pub total: Score,
    pub seat: Seat,
    /// Whether it has withdrawn. It keeps its place.
    pub withdrawn: bool,
    pub(crate) kind: LineKind,
}

impl Line {
    pub(crate) fn can_lead(&self) -> bool {
        self.kind == LineKind::Candidate && self.group.can_lead()
    }
}

crate::words! {
    /// Whether a line has a seat. In a question with a threshold, only the answer in favour can have one.
    pub Seat {
        Winning "in",
        /// Equal totals lie across the last seat, and it has one of them.
        Tied "tied",
        /// It would have a seat or be tied for one, but misses the threshold.
        BelowThreshold "short",
        /// It is behind, or has no vote.
        Outranked "out",
        /// Write-ins, abstentions and the lines that are marked as no candidates never lead.
        Ineligible "never",
    }
}

/// What the figures of a count decide. In a partial count and in a poll, the "elected" only have the most votes.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Winners {
    /// Who has a seat that nothing below puts in question.
    pub elected: BTreeSet<GroupId>,
    pub tied: BTreeSet<GroupId>,
    /// Who would be elected, but has withdrawn.
    pub withdrawn: BTreeSet<GroupId>,
    /// Who would lose her seat if the write-ins were for few enough people.
    pub write_ins_may_beat: BTreeSet<GroupId>,
    /// Whether the write-ins are enough for a seat, or for a tie. They are not counted by name.
    pub write_ins_could_win: bool,
    /// Whether a question reaches its threshold. `None` without a threshold or without a vote.
    pub question_passed: Option<bool>,
    /// Whether sheets that cannot be right decide. Everything else is then empty.
    pub is_in_doubt: bool,
    /// The national delegates that are not in doubt.
    delegates: Option<SeatsByAllocation>,
    /// The names of those who have a seat or a delegate. Another name may be another person.
    names: BTreeMap<GroupId, String>,
}

/// What the totals count.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Measure {
    Delegates,
    #[default]
    Votes,
    Answers,
}

impl Ranking {
    /// Ranks an area's rows by their results, in which the test line is worth nothing.
    pub fn of(part: &ContestRules, rows: &[ResultRow], withdrawn: &[GroupId]) -> Self {
        let mut ranking = Self::of_county_or_district(part, rows, withdrawn);
        let method = part.method().for_ranking();
        if method != Method::default() {
            let threshold = method.threshold();
            let answer = threshold.and_then(|_| part.answer_in_favour());
            let answer = answer.map(|it| &it.id);
            let answer = ranking.lines.iter().find(|it| Some(&it.group) == answer);
            ranking.yes_index = answer.map(|line| line.group_index);
            ranking.method = method;
            ranking.base = part.base_terms_in(rows);
            ranking.base_name = part.base_name();
            ranking.assign_seats();
        }
        ranking
    }

    /// The ranking of a whole contest with its national delegates. The `doubtful_sheets` are as in
    /// [`Self::with_doubtful_sheets`].
    pub fn of_contest<'s>(
        (part, roster): (&ContestRules, &Roster),
        results: &Results,
        decisions: &PartyDecisions,
        doubtful_sheets: impl Iterator<Item = (&'s Unit, &'s BTreeMap<GroupId, Score>, &'s Worksheet)>
        + Clone,
    ) -> Self {
        let mut ranking = Self::of(part, &results.statewide, &decisions.withdrawn)
            .with_doubtful_sheets(part, doubtful_sheets.clone());
        if let Some(apportionment) = Apportionment::new(part, results, decisions) {
            let mut trusted = apportionment.clone();
            let mut highest = apportionment.clone();
            for (unit, votes, sheet) in doubtful_sheets.clone() {
                let district = roster.district_of(part, unit);
                trusted.remove(district, votes);
                highest.raise(district, part.ballots_without_votes(unit, sheet));
            }
            let counted = apportionment.delegates();
            // Below level 4, a caucus gives its delegates by all sheets.
            let ignores_doubt = part.award().is_some() && part.rule_level() == 0;
            if trusted == highest || ignores_doubt {
                ranking.delegates = Some(counted);
            } else if part.rule_level() >= LOCAL_DOUBT_LEVEL {
                ranking.delegates = Some(apportionment.delegates_between(&trusted, &highest));
            } else if trusted.delegates().seats_by_allocation() == counted.seats_by_allocation() {
                ranking.delegates = Some(counted);
            } else {
                ranking.blocking_sheet_count = doubtful_sheets.count();
            }
            ranking.apportionment = Some(apportionment);
        }
        let tie = ranking.tie_for_seats();
        let mut rulings = decisions.rulings.iter();
        ranking.tie_ruling = rulings.find(|it| Some(it.question()) == tie).cloned();
        ranking
    }

    /// The national delegates, without those that sheets which cannot be right could move. `None` in a contest without
    /// any, and while such sheets hold back all of them below rule level 5.
    pub const fn delegates(&self) -> Option<&NationalDelegates> {
        self.delegates.as_ref()
    }

    pub(crate) fn apportionment_with_votes(&self) -> Option<&Apportionment> {
        let apportionment = self.apportionment.as_ref();
        apportionment.filter(|it| has_votes(&it.statewide))
    }

    pub(crate) fn allocations(&self) -> impl Iterator<Item = &Allocation> {
        let delegates = self.delegates.iter();
        delegates.flat_map(NationalDelegates::allocations)
    }

    /// The national delegates by all sheets as they are. They show what an act moves while others are in doubt.
    pub fn counted_delegates(&self) -> Option<NationalDelegates> {
        self.apportionment.as_ref().map(Apportionment::delegates)
    }

    /// The tie for the last seats and the delegates that no ruling has settled. Empty without a vote.
    pub fn party_questions(&self) -> Vec<PartyQuestion> {
        let is_counted = self.apportionment_with_votes().is_some();
        let allocations = self.allocations().filter(|_| is_counted);
        let questions = allocations.flat_map(|it| it.questions.clone());
        self.tie_for_seats().into_iter().chain(questions).collect()
    }

    fn tie_for_seats(&self) -> Option<PartyQuestion> {
        let tied = self.winners().tied;
        let ahead = take_prefix(self.candidates(), |it| it.seat == Seat::Winning).len();
        let count = usize::from(self.method.seats()).saturating_sub(ahead);
        (self.elects_winners() && !tied.is_empty()).then(|| PartyQuestion {
            part: Part::Seats,
            among: tied.into_iter().collect(),
            count: u64::try_from(count).unwrap_or(u64::MAX),
        })
    }

    /// As [`Self::of`], for a county or a district. Seats and thresholds are not decided there, so it has none.
    pub fn of_county_or_district(
        part: &ContestRules,
        rows: &[ResultRow],
        withdrawn: &[GroupId],
    ) -> Self {
        Self::rank_by(part, rows, withdrawn, |row| row.sde.clone())
    }

    /// As [`Self::of_county_or_district`], by another number of the rows, such as the people of the first alignment.
    pub fn by_number(
        part: &ContestRules,
        rows: &[ResultRow],
        number: impl Fn(&ResultRow) -> u64,
    ) -> Self {
        Self::rank_by(part, rows, &[], |row| Score::of_number(number(row)))
    }

    fn rank_by(
        part: &ContestRules,
        rows: &[ResultRow],
        withdrawn: &[GroupId],
        total: impl Fn(&ResultRow) -> Score,
    ) -> Self {
        let groups = part.groups().iter().enumerate();
        let lines = groups.map(|(group_index, group)| {
            let row = rows.iter().find(|it| it.group.as_ref() == Some(&group.id));
            Line {
                group: group.id.clone(),
                name: group.name.clone(),
                group_index,
                total: row.map_or_default(&total),
                seat: Seat::Ineligible,
                withdrawn: withdrawn.contains(&group.id),
                kind: part.line_kind(&group.id),
            }
        });
        let measure = match part.award() {
            Some(_) => Measure::Delegates,
            None if part.is_question() => Measure::Answers,
            None => Measure::Votes,
        };
        let thresholds = part
            .national_rule()
            .map(|it| [it.threshold, it.takes_all_share]);
        let base = part.method().for_ranking().threshold().map(|it| it.base);
        let mut ranking = Self {
            lines: lines.collect(),
            delegate_thresholds: thresholds.into_iter().flatten().flatten().collect(),
            has_abstentions_in_base: part.delegate_rule_of_count().is_none()
                && base != Some(Base::Votes),
            measure,
            ..Self::default()
        };
        ranking.assign_seats();
        ranking
    }

    /// Takes sheets that are in the totals and cannot be right, each with its [worth](crate::unit_sdes). If the outcome
    /// differs without them, the headline names no leader.
    #[must_use]
    pub fn with_doubtful_sheets<'s>(
        mut self,
        part: &ContestRules,
        sheets: impl IntoIterator<Item = (&'s Unit, &'s BTreeMap<GroupId, Score>, &'s Worksheet)>,
    ) -> Self {
        let mut without_doubtful = self.clone();
        let mut units = Vec::new();
        for (unit, sdes, sheet) in sheets {
            units.push(unit.clone());
            without_doubtful.base = without_doubtful.base.without(part.base_terms_of(sheet));
            for line in &mut without_doubtful.lines {
                if let Some(sde) = sdes.get(&line.group) {
                    line.total = line.total.minus(sde).unwrap_or_default();
                }
            }
        }
        without_doubtful.assign_seats();
        let seats = |it: &Self| {
            let lines = it.seat_claimants().into_iter();
            Vec::from_iter(lines.map(|it| (it.group_index, it.seat)))
        };
        let is_contested = self.candidates().len() > usize::from(self.method.seats())
            || self.votes_needed().is_some();
        let winners = self.winners();
        let winners_without_doubtful = without_doubtful.winners();
        let have_write_ins =
            winners.write_ins_could_win || winners_without_doubtful.write_ins_could_win;
        if is_contested && seats(&without_doubtful) != seats(&self)
            || have_write_ins && winners != winners_without_doubtful
        {
            self.doubtful_units = units;
        }
        self
    }

    /// Says whether the totals leave out reports that are not published. The headline must not deny those.
    #[must_use]
    pub const fn omitting_reports(mut self, omits_reports: bool) -> Self {
        self.omits_reports = omits_reports;
        self
    }

    /// All groups: the largest total first, equal ones as on the paper, write-ins and abstentions last.
    pub fn lines(&self) -> &[Line] {
        &self.lines
    }

    pub fn candidates(&self) -> &[Line] {
        take_prefix(&self.lines, |line| line.seat != Seat::Ineligible)
    }

    /// First place, and the distance between the two best candidates. It has several lines in a tie, and none without a
    /// vote.
    pub fn first_place(&self) -> (&[Line], Score) {
        let margin = match self.candidates() {
            [] => Score::zero(),
            [only] => only.total.clone(),
            [first, second, ..] => first.total.minus(&second.total).unwrap_or_default(),
        };
        let max = self.candidates().first().map(|it| &it.total);
        let is_first = |line: &Line| Some(&line.total) == max && line.total > Score::zero();
        (take_prefix(self.candidates(), is_first), margin)
    }

    /// The lines that are `Winning`, `Tied` or `BelowThreshold`, in the order of the paper.
    pub fn seat_claimants(&self) -> Vec<&Line> {
        let lines = self.candidates().iter();
        let mut lines: Vec<&Line> = lines.filter(|it| it.seat != Seat::Outranked).collect();
        lines.sort_by_key(|line| line.group_index);
        lines
    }

    /// The seats and the threshold that apply here.
    pub const fn method(&self) -> Method {
        self.method
    }

    pub fn votes_needed(&self) -> Option<VotesNeeded> {
        let base = self.base.net();
        let threshold = self.method.threshold()?;
        let votes = threshold.votes_needed(base);
        Some(VotesNeeded { votes, base })
    }

    /// The answer that the threshold of a question tests.
    pub fn yes_line(&self) -> Option<&Line> {
        let index = self.yes_index?;
        self.lines.iter().find(|it| it.group_index == index)
    }

    /// The precincts whose impossible sheets decide a seat, see [`Self::with_doubtful_sheets`].
    pub fn doubtful_units(&self) -> &[Unit] {
        &self.doubtful_units
    }

    /// What these figures decide. Two rankings have the same outcome if this is equal.
    pub fn winners(&self) -> Winners {
        let mut winners = Winners {
            is_in_doubt: !self.doubtful_units.is_empty(),
            ..Winners::default()
        };
        if winners.is_in_doubt {
            return winners;
        }
        winners.delegates = self.delegates().map(NationalDelegates::seats_by_allocation);
        let named_lines = self.lines.iter().filter(|line| {
            let mut allocations = winners.delegates.iter().flatten();
            matches!(line.seat, Seat::Winning | Seat::Tied)
                || allocations.any(|it| it.contains_key(&line.group))
        });
        winners.names = named_lines
            .map(|it| (it.group.clone(), it.name.clone()))
            .collect();
        if let Some(answer) = self.yes_line() {
            winners.question_passed =
                (answer.seat != Seat::Outranked).then_some(answer.seat == Seat::Winning);
            return winners;
        }
        let seats = usize::from(self.method.seats());
        let write_ins = self.write_in_votes();
        let last = self.candidates().get(seats.saturating_sub(1));
        winners.write_ins_could_win = write_ins >= self.votes_needed().map_or(1, |it| it.votes)
            && last.is_none_or(|it| Score::of_number(write_ins) >= it.total);
        for line in self.candidates() {
            // She is among those with at least her votes, and so is each person whom the write-ins could bring there.
            let contenders = take_prefix(self.candidates(), |it| it.total >= line.total).len();
            let write_in_rivals = write_ins.checked_div(line.total.floor()).unwrap_or(0);
            let write_in_rivals = usize::try_from(write_in_rivals).unwrap_or(usize::MAX);
            let (seat, contenders) =
                match self.tie_ruling.as_ref().filter(|_| line.seat == Seat::Tied) {
                    Some(ruling) if ruling.shares.contains_key(&line.group) => {
                        (Seat::Winning, seats)
                    }
                    Some(_) => continue,
                    None => (line.seat, contenders),
                };
            let list = match seat {
                Seat::Tied => &mut winners.tied,
                Seat::Winning if contenders.saturating_add(write_in_rivals) > seats => {
                    &mut winners.write_ins_may_beat
                }
                Seat::Winning if line.withdrawn && !self.is_vote_for_delegates() => {
                    &mut winners.withdrawn
                }
                Seat::Winning => &mut winners.elected,
                Seat::BelowThreshold | Seat::Outranked | Seat::Ineligible => continue,
            };
            list.insert(line.group.clone());
        }
        winners
    }

    /// Whether this is a count that divides national delegates. Unlike a caucus, it elects no candidate.
    pub(crate) fn is_vote_for_delegates(&self) -> bool {
        self.apportionment.is_some() && self.measure != Measure::Delegates
    }

    /// The write-ins, and the other lines for several people. One person may have all their votes.
    pub(crate) fn unnamed_lines(&self) -> impl Iterator<Item = &Line> + Clone {
        self.lines
            .iter()
            .filter(|it| it.kind == LineKind::SeveralPeople)
    }

    /// The votes of the [`Self::unnamed_lines`].
    pub(crate) fn write_in_votes(&self) -> u64 {
        self.unnamed_lines()
            .map(|it| it.total.floor())
            .fold(0, u64::saturating_add)
    }

    /// Sorts the lines, and gives them their seats.
    fn assign_seats(&mut self) {
        self.lines.sort_by(|one, other| {
            let by_role = other.can_lead().cmp(&one.can_lead());
            let by_total = by_role.then_with(|| other.total.cmp(&one.total));
            by_total.then(one.group_index.cmp(&other.group_index))
        });
        let seats = usize::from(self.method.seats());
        let total = |index: usize| {
            let line = self.lines.get(index).filter(|it| it.can_lead());
            line.map_or_default(|it| it.total.clone())
        };
        let last = total(seats.saturating_sub(1));
        let next = total(seats);
        let has_votes = total(0) > Score::zero();
        let votes_needed = Score::of_number(self.votes_needed().map_or(0, |it| it.votes));
        for line in &mut self.lines {
            let seat = if line.total >= votes_needed {
                Seat::Winning
            } else {
                Seat::BelowThreshold
            };
            line.seat = match self.yes_index {
                _ if !line.can_lead() => Seat::Ineligible,
                Some(place) if place == line.group_index && has_votes => seat,
                None if line.total > next => seat,
                None if line.total < last || last == Score::zero() => Seat::Outranked,
                None if seat == Seat::Winning => Seat::Tied,
                None => Seat::BelowThreshold,
                Some(_) => Seat::Outranked,
            };
        }
    }
}

pub(crate) fn take_prefix(lines: &[Line], is_wanted: impl Fn(&Line) -> bool) -> &[Line] {
    let count = lines.iter().take_while(|line| is_wanted(line)).count();
    lines.get(..count).unwrap_or_default()
}
