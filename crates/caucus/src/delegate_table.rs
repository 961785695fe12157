//! The working of the national delegates, part by part, so that a rules committee can check it with a pencil. Every
//! screen and file prints this table.

use alloc::collections::BTreeSet;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use alloc::{format, vec};

use crate::headline::Sentence;
use crate::id::GroupId;
use crate::national_delegates::{Allocation, Apportionment, Votes};
use crate::national_words::has_votes;
use crate::phrases::{count_with_noun, count_with_plural, with_commas};
use crate::quantity::Delegates;
use crate::ranking::{Line, Measure, Ranking};
use crate::rules::RequiredShare;
use crate::ruling::Part;
use crate::sde::Score;

/// One part of the delegates.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PartTable {
    pub part: Part,
    pub allocation: Allocation,
    /// The most votes first. Abstentions are no votes, and have no line.
    pub lines: Vec<PartLine>,
    /// `None` in a caucus, whose equivalents are no votes, and while a delegate of the part is in doubt.
    pub closest_move: Option<VoteMove>,
    /// The threshold, the quota's formula, the delegates that no line has, and the closest move.
    pub notes: Vec<Sentence>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PartLine {
    pub line: Line,
    /// Its votes or equivalents in this part, as they are printed.
    pub votes: String,
    /// Its share in percent. `None` without a vote in the part.
    pub share: Option<String>,
    /// Its exact claim to delegates, as it is printed. `None` unless it shares the part in proportion.
    pub quota: Option<String>,
}

/// The fewest votes that move a delegate of one part if they go from one line to another. A tie counts as a move.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct VoteMove {
    pub votes: u64,
    pub from: GroupId,
    pub to: GroupId,
}

impl Ranking {
    /// The parts that have delegates. Empty for a contest without any, and without a vote.
    pub fn delegate_table(&self) -> Vec<PartTable> {
        let apportionment = self.apportionment_with_votes();
        let Some((apportionment, delegates)) = apportionment.zip(self.delegates()) else {
            return Vec::new();
        };
        let parts = delegates.parts.iter();
        let parts = parts.filter(|(_, it)| it.seats > Delegates::ZERO);
        parts.map(|it| self.part_table(apportionment, it)).collect()
    }

    /// The votes of each part while sheets that cannot be right hold back all delegates, below rule level 5.
    pub fn held_back_table(&self) -> Vec<PartTable> {
        let apportionment = self.apportionment_with_votes();
        let Some(apportionment) = apportionment.filter(|_| self.delegates().is_none()) else {
            return Vec::new();
        };
        let parts = apportionment.rule.parts().into_iter();
        let tables = parts.map(|(part, seats)| {
            let allocation = Allocation {
                seats,
                in_doubt: seats,
                contenders: apportionment.statewide.keys().cloned().collect(),
                ..Allocation::default()
            };
            self.part_table(apportionment, &(part, allocation))
        });
        tables.collect()
    }

    fn part_table(&self, apportionment: &Apportionment, entry: &(Part, Allocation)) -> PartTable {
        let (part, allocation) = entry;
        let rule = &apportionment.rule;
        let votes = apportionment.votes_of(part);
        let is_shared = rule.winner(&apportionment.statewide).is_none();
        let mut sharing = rule.qualification(votes).groups;
        sharing.retain(|(id, _)| !apportionment.passed_over(part).contains(id));
        sharing.retain(|_| is_shared && rule.rounding.is_proportional());
        let sharing: Votes = sharing
            .into_iter()
            .map(|(id, it)| (id.clone(), it.clone()))
            .collect();
        let own_votes = apportionment.district_votes(part).map(|(_, it)| it);
        let goes_by_state = !is_shared || apportionment.dividing_district(part).is_none();
        let mut notes = Vec::new();
        if own_votes.is_some() && goes_by_state {
            let text = "The votes of the whole state decide these delegates";
            notes.push(Sentence::plain("part_by_state", text));
        }
        if is_shared {
            notes.extend(self.threshold_note(apportionment, votes));
            notes.extend(self.withdrawal_notes(apportionment, part));
        }
        if !sharing.is_empty() {
            let seats = allocation.seats.to_string();
            let total = self.votes_text(&sharing.values().cloned().sum());
            let text = format!(
                "A quota is a candidate's total × {seats} ÷ {total}, the sum of those who share the delegates"
            );
            notes
                .push(Sentence::new("part_quota", [], seats, text).with_template_args(vec![total]));
        }
        notes.extend(self.settlement_sentences(apportionment, core::slice::from_ref(entry)));
        let is_in_doubt = allocation.in_doubt > Delegates::ZERO;
        if is_in_doubt {
            let number = allocation.in_doubt.to_string();
            let subject = count_with_plural(&number, "delegate is", "delegates are");
            let text = format!(
                "{subject} being checked, because these totals include figures that cannot be right"
            );
            notes.push(Sentence::new("part_in_doubt", [], number, text));
        }
        let has_move = !is_in_doubt && self.measure != Measure::Delegates;
        let closest_move =
            has_move.then(|| apportionment.closest_move(&(part.clone(), allocation.seats)));
        let closest_move = closest_move.flatten();
        notes.extend(closest_move.as_ref().and_then(|it| self.move_note(it)));
        PartTable {
            part: part.clone(),
            allocation: allocation.clone(),
            lines: self.part_lines(own_votes.unwrap_or(votes), &sharing, allocation.seats),
            closest_move,
            notes,
        }
    }

    fn part_lines(&self, votes: &Votes, sharing: &Votes, seats: Delegates) -> Vec<PartLine> {
        let total: Score = votes.values().cloned().sum();
        let shared_total: Score = sharing.values().cloned().sum();
        let quota_of = |count: &Score| count.share_of(&shared_total, seats);
        let decimals = quota_decimals(sharing.values().map(|it| quota_of(it).1));
        let lines = self.lines().iter();
        let mut lines: Vec<_> = lines
            .filter_map(|it| Some((it, votes.get(&it.group)?)))
            .collect();
        lines.sort_by(|(_, one), (_, other)| other.cmp(one));
        let lines = lines.into_iter().map(|(line, count)| PartLine {
            line: line.clone(),
            votes: self.votes_text(count),
            share: RequiredShare::percent(&self.delegate_thresholds, count, &total),
            quota: sharing.get(&line.group).map(|count| {
                let (whole, fraction) = quota_of(count);
                fraction
                    .plus(&Score::of_number(whole.get()))
                    .decimal(decimals)
            }),
        });
        lines.collect()
    }

    fn votes_text(&self, votes: &Score) -> String {
        let decimals = if self.measure == Measure::Delegates {
            4
        } else {
            0
        };
        with_commas(&votes.decimal(decimals))
    }

    /// `None` in a caucus, where the shares show the threshold.
    fn threshold_note(&self, apportionment: &Apportionment, votes: &Votes) -> Option<Sentence> {
        let rule = &apportionment.rule;
        let threshold = rule
            .threshold
            .filter(|_| self.measure != Measure::Delegates && has_votes(votes))?;
        let total = votes.values().cloned().sum::<Score>().floor();
        let qualification = rule.qualification(votes);
        let share = threshold.in_words();
        let leader = qualification
            .groups
            .first()
            .filter(|_| qualification.is_lowered);
        let (kind, needed, base) = match leader {
            Some((_, it)) => ("part_lowered", it.floor().div_ceil(2), it.floor()),
            None => ("part_threshold", threshold.votes_needed(total), total),
        };
        let [needed, base] = [needed, base].map(|it| with_commas(&it));
        let text = match leader {
            Some(_) => format!(
                "Nobody has {share}, so a candidate needs half of the leader's {base} votes, which is {needed}"
            ),
            None => format!("A candidate needs {share} of {base} votes, which is {needed}"),
        };
        Some(Sentence::new(kind, [], needed, text).with_template_args(vec![base]))
    }

    fn withdrawal_notes(&self, apportionment: &Apportionment, part: &Part) -> Vec<Sentence> {
        let qualification = apportionment
            .rule
            .qualification(apportionment.votes_of(part));
        let qualified = qualification.groups.into_iter().map(|(id, _)| id);
        let passed_over = qualified.filter(|id| apportionment.passed_over(part).contains(id));
        let notes = passed_over.filter_map(|id| self.line(id)).map(|line| {
            let text = format!(
                "{} has withdrawn, so the others share these delegates",
                line.name
            );
            Sentence::new("part_passed_on", [line], String::new(), text)
        });
        notes.collect()
    }

    fn move_note(&self, closest: &VoteMove) -> Option<Sentence> {
        let [from, to] = [self.line(&closest.from)?, self.line(&closest.to)?];
        let number = with_commas(&closest.votes);
        let votes = count_with_noun(&number, "vote");
        let text = format!(
            "{votes} going from {} to {} would move a delegate",
            from.name, to.name
        );
        Some(Sentence::new("part_closest", [from, to], number, text))
    }

    fn line(&self, group: &GroupId) -> Option<&Line> {
        self.lines().iter().find(|it| it.group == *group)
    }
}

/// Three, or as many as it takes to tell these fractions from each other and from whole numbers.
fn quota_decimals(fractions: impl Iterator<Item = Score>) -> u8 {
    let fractions: BTreeSet<Score> = fractions.chain([0, 1].map(Score::of_number)).collect();
    let are_distinct = |decimals: &u8| {
        let texts: BTreeSet<String> = fractions.iter().map(|it| it.decimal(*decimals)).collect();
        texts.len() == fractions.len()
    };
    (3..u8::MAX).find(are_distinct).unwrap_or(u8::MAX)
}

/// A part's allocation, who takes all, and the other terms of its division.
type Division = (Allocation, Option<GroupId>, [Vec<GroupId>; 2]);

impl Apportionment {
    fn closest_move(&self, sized_part: &(Part, Delegates)) -> Option<VoteMove> {
        let votes = self.votes_of(&sized_part.0);
        let lines = self.deciding_lines(votes);
        let mut closest: Option<VoteMove> = None;
        for from in &lines {
            for to in lines.iter().filter(|it| *it != from) {
                let available = votes.get(*from).map_or(0, Score::floor);
                let limit = closest
                    .as_ref()
                    .map_or(available, |it| available.min(it.votes.saturating_sub(1)));
                let division = |count| self.division_after(sized_part, [*from, *to], count);
                if let Some(votes) = first_change(limit, division) {
                    closest = Some(VoteMove {
                        votes,
                        from: (*from).clone(),
                        to: (*to).clone(),
                    });
                }
            }
        }
        closest
    }

    /// The lines that qualify, the two largest others of each kind, and the first two of the state. A move from or to a
    /// smaller line does no more than one of theirs.
    fn deciding_lines<'v>(&'v self, votes: &'v Votes) -> Vec<&'v GroupId> {
        let qualified = self.rule.qualification(votes).groups.into_iter();
        let mut lines: Vec<&GroupId> = qualified.map(|(id, _)| id).collect();
        for (votes, never_wins) in [(votes, false), (votes, true), (&self.statewide, false)] {
            let mut others: Vec<_> = votes.iter().collect();
            others.retain(|(id, _)| {
                !lines.contains(id) && self.rule.never_winning.contains(id) == never_wins
            });
            others.sort_by(|(_, one), (_, other)| other.cmp(one));
            lines.extend(others.into_iter().take(2).map(|(id, _)| id));
        }
        lines
    }

    fn division_after(
        &self,
        sized_part: &(Part, Delegates),
        [from, to]: [&GroupId; 2],
        count: u64,
    ) -> Division {
        let count = Score::of_number(count);
        let moved = |votes: &Votes| {
            let mut votes = votes.clone();
            votes
                .entry(from.clone())
                .and_modify(|it| *it = it.minus(&count).unwrap_or_default());
            votes
                .entry(to.clone())
                .and_modify(|it| *it = it.plus(&count));
            votes
        };
        let votes = moved(self.votes_of(&sized_part.0));
        let statewide = self.rule.takes_all_share.map(|_| moved(&self.statewide));
        let winner = statewide.as_ref().and_then(|it| self.rule.winner(it));
        let allocation = self.divide(sized_part, &votes, winner);
        (
            allocation,
            winner.cloned(),
            self.rule.division_terms(&votes),
        )
    }
}

/// The smallest count up to `limit` that gives a group other seats than 0 does. The counts with one division lie side by
/// side, so bisection finds the end of each such stretch.
fn first_change(limit: u64, division: impl Fn(u64) -> Division) -> Option<u64> {
    let last = division(limit);
    let mut current = division(0);
    let seats = current.0.by_group.clone();
    let mut low = 0;
    while current != last {
        let mut high = limit;
        while high.abs_diff(low) > 1 {
            let middle = low.midpoint(high);
            if division(middle) == current {
                low = middle;
            } else {
                high = middle;
            }
        }
        current = division(high);
        if current.0.by_group != seats {
            return Some(high);
        }
        low = high;
    }
    None
}
