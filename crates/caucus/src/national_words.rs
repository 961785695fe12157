//! The sentences about national delegates.

use alloc::collections::BTreeMap;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use alloc::{format, vec};

use crate::headline::Sentence;
use crate::id::{DistrictId, GroupId};
use crate::national_delegates::{Allocation, Apportionment, NationalDelegates, OpenSeats, Votes};
use crate::phrases::{count_with_noun, count_with_plural, list_in_words, with_commas};
use crate::quantity::Delegates;
use crate::ranking::{Line, Ranking};
use crate::rules::{DelegateRounding, RequiredShare};
use crate::ruling::Part;
use crate::sde::Score;

#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum OpenSeatCause<'d> {
    Tie(Option<&'d DistrictId>, &'d [GroupId]),
    Threshold(Option<&'d DistrictId>),
    Withdrawal,
    NoVotes(Option<&'d DistrictId>),
}

impl Ranking {
    /// Who has how many delegates, and which are open or in doubt. Empty without delegates, and without a vote. Until
    /// they are final, a caucus speaks only of the doubt.
    pub fn national_sentences(&self, is_final: bool) -> Vec<Sentence> {
        let Some(apportionment) = self.apportionment_with_votes() else {
            return Vec::new();
        };
        let Some(delegates) = self.delegates() else {
            return vec![self.no_delegates_sentence()];
        };
        let doubt = doubt_sentence(delegates);
        if !is_final && !self.is_vote_for_delegates() {
            return Vec::from_iter(doubt);
        }
        let mut winners: Vec<&Line> = self.lines().iter().collect();
        winners.retain(|it| delegates.seats_of(&it.group) > Delegates::ZERO);
        winners.sort_by_key(|it| core::cmp::Reverse(delegates.seats_of(&it.group)));
        let mut sentences =
            Vec::from_iter(self.winners_sentence(apportionment, delegates, &winners, is_final));
        sentences.extend(doubt);
        sentences.extend(self.settlement_sentences(apportionment, &delegates.parts));
        sentences
    }

    fn no_delegates_sentence(&self) -> Sentence {
        let number = with_commas(&self.blocking_sheet_count);
        let subject = count_with_plural(&number, "precinct is", "precincts are");
        let text = if self.is_vote_for_delegates() {
            format!("No delegates yet: {subject} being checked")
        } else {
            format!("No national delegates yet: {subject} being checked")
        };
        Sentence::new("national_being_checked", [], number, text)
    }

    /// What the party has settled in these parts, and what it must still settle.
    pub(crate) fn settlement_sentences(
        &self,
        apportionment: &Apportionment,
        parts: &[(Part, Allocation)],
    ) -> Vec<Sentence> {
        let allocations = || parts.iter().map(|(_, allocation)| allocation);
        let ruled_seats = |line: &Line| {
            let rulings = allocations().flat_map(|it| &it.rulings);
            let shares = rulings.filter_map(|it| it.shares.get(&line.group).copied());
            shares.fold(0, u64::saturating_add)
        };
        let ruled_lines = self.lines().iter().filter(|it| ruled_seats(it) > 0);
        let mut sentences: Vec<Sentence> = ruled_lines
            .map(|line| {
                let number = ruled_seats(line).to_string();
                let delegates = count_with_noun(&number, "delegate");
                let text = format!("The party's ruling gives {delegates} to {}", line.name);
                Sentence::new("national_ruled", [line], number, text)
            })
            .collect();
        sentences.extend(self.open_sentences(apportionment, parts));
        let is_unnamed = |line: &&Line| {
            let mut questions = allocations().flat_map(|it| &it.questions);
            questions.any(|it| it.among.iter().eq([&line.group]))
        };
        sentences.extend(self.lines().iter().filter(is_unnamed).map(|line| {
            let text = format!(
                "“{}” has the votes of several people. They are not counted by name; the party must decide",
                line.name
            );
            Sentence::new("national_unnamed", [line], String::new(), text)
        }));
        sentences
    }

    /// The delegates that are another candidate's than in the ranking `before`. `None` if none is. Sheets that
    /// cannot be right count as they are, so that one of them hides no other move.
    pub fn delegate_moves(&self, before: &Self) -> Option<Sentence> {
        let old = before.counted_delegates()?;
        let new = self.counted_delegates()?;
        let surplus = |higher: &NationalDelegates, lower: &NationalDelegates| {
            let surplus = |it: &Line| {
                higher
                    .seats_of(&it.group)
                    .checked_sub(lower.seats_of(&it.group))
            };
            let lines = self.lines().iter();
            let lines = lines.filter_map(|it| Some((Some(it), surplus(it)?.get())));
            let open = higher.open_seats().checked_sub(lower.open_seats());
            let all = lines.chain(open.map(|it| (None, it.get())));
            all.filter(|(_, count)| *count > 0).collect::<Vec<_>>()
        };
        let sides = [surplus(&old, &new), surplus(&new, &old)];
        let [losers, _] = &sides;
        if losers.is_empty() {
            let text = "Delegates move between districts, but each candidate keeps her number";
            return (old.seats_by_allocation() != new.seats_by_allocation())
                .then(|| Sentence::plain("national_exchanged", text));
        }
        let [from, to] = sides.each_ref().map(|side| {
            let names = side.iter().map(|(line, count)| {
                let name = line.map_or("those that are open", |it| &it.name);
                match side.len() {
                    1 => name.to_string(),
                    _ => format!("{name} ({count})"),
                }
            });
            list_in_words(&names.collect::<Vec<_>>(), "and")
        });
        let count: u64 = losers.iter().map(|(_, count)| count).sum();
        let subject = count_with_plural(count, "delegate moves", "delegates move");
        let text = format!("{subject} from {from} to {to}");
        let lines = sides.iter().flatten().filter_map(|(line, _)| *line);
        let named_losers = losers.iter().filter(|(line, _)| line.is_some()).count();
        let sentence = Sentence::new("national_move", lines, count.to_string(), text);
        Some(sentence.with_template_args(vec![named_losers.to_string()]))
    }

    fn winners_sentence(
        &self,
        apportionment: &Apportionment,
        delegates: &NationalDelegates,
        lines: &[&Line],
        is_final: bool,
    ) -> Option<Sentence> {
        let leader = *lines.first()?;
        let rule = &apportionment.rule;
        let (start, shared_kind, takes_all_kind) = if is_final {
            ("Delegates", "national", "takes_all")
        } else {
            let start = "Delegates if these results stand";
            (start, "national_so_far", "takes_all_so_far")
        };
        let total = rule.total().to_string();
        let takes_all = rule.rounding == DelegateRounding::MostVotes
            || rule.winner(&apportionment.statewide).is_some();
        let has_all = delegates.seats_of(&leader.group) == rule.total();
        let (kind, args, text) = if takes_all && has_all {
            let share = self.share_of(&leader.group)?;
            let name = self.join_names([leader], "");
            let text = format!("{name} takes all {total}, with {share}% of the votes");
            (takes_all_kind, vec![share], text)
        } else {
            let seats = |line: &&Line| delegates.count_in_words(&line.group);
            let entry = |line: &&Line| format!("{} {}", self.join_names([*line], ""), seats(line));
            let text = lines.iter().map(entry).collect::<Vec<_>>().join(", ");
            (shared_kind, lines.iter().map(seats).collect(), text)
        };
        let text = format!("{start}: {text}");
        Some(Sentence::new(kind, lines.iter().copied(), total, text).with_template_args(args))
    }

    fn open_sentences(
        &self,
        apportionment: &Apportionment,
        parts: &[(Part, Allocation)],
    ) -> Vec<Sentence> {
        let share = apportionment.rule.threshold.map(RequiredShare::in_words);
        let share = share.unwrap_or_default();
        let mut sentences = Vec::new();
        for (cause, seats) in open_by_cause(apportionment, parts) {
            let mut tied_lines: Vec<&Line> = Vec::new();
            let (kind, district, text) = match cause {
                OpenSeatCause::Tie(id, groups) => {
                    tied_lines.extend(self.lines().iter().filter(|it| groups.contains(&it.group)));
                    let names = self.join_names(tied_lines.iter().copied(), "and");
                    let suffix = if seats == 1 { "for it" } else { "for them" };
                    ("national_tied", id, format!("{names} are tied {suffix}"))
                }
                OpenSeatCause::Threshold(id) => {
                    ("national_unqualified", id, format!("nobody has {share}"))
                }
                OpenSeatCause::Withdrawal => {
                    let text = "all who qualify have withdrawn".into();
                    ("national_all_withdrawn", None, text)
                }
                OpenSeatCause::NoVotes(id) => {
                    ("national_no_votes", id, "no votes are in the sums".into())
                }
            };
            let location = district.map_or_else(String::new, |id| format!(" in district {id}"));
            let subject = count_with_plural(seats, "delegate is", "delegates are");
            let text = format!("{subject} open{location}: {text}");
            let args = district.iter().map(ToString::to_string).collect();
            let sentence = Sentence::new(kind, tied_lines, seats.to_string(), text);
            sentences.push(sentence.with_template_args(args));
        }
        sentences
    }
}

/// `75 delegates stand, and 2 are being checked`. `None` if none is in doubt.
fn doubt_sentence(delegates: &NationalDelegates) -> Option<Sentence> {
    let [given, in_doubt] = [delegates.given_seats(), delegates.seats_in_doubt()];
    let text = match given.get() {
        0 => count_with_plural(in_doubt, "delegate is", "delegates are"),
        _ => format!(
            "{}, and {}",
            count_with_plural(given, "delegate stands", "delegates stand"),
            count_with_plural(in_doubt, "is", "are")
        ),
    };
    let text = format!("{text} being checked");
    let sentence = Sentence::new("national_in_doubt", [], in_doubt.to_string(), text);
    (in_doubt > Delegates::ZERO).then(|| sentence.with_template_args(vec![given.to_string()]))
}

pub(crate) fn has_votes(votes: &Votes) -> bool {
    votes.values().any(|count| *count > Score::zero())
}

fn open_by_cause<'d>(
    apportionment: &'d Apportionment,
    parts: &'d [(Part, Allocation)],
) -> BTreeMap<OpenSeatCause<'d>, u64> {
    let mut open: BTreeMap<OpenSeatCause<'_>, u64> = BTreeMap::new();
    for (part, allocation) in parts {
        let district = apportionment.dividing_district(part);
        let qualification = apportionment
            .rule
            .qualification(apportionment.votes_of(part));
        let id = district.map(|(id, _)| id);
        let has_votes = district.is_none_or(|(_, votes)| has_votes(votes));
        let cause = match &allocation.open {
            OpenSeats::None => continue,
            OpenSeats::Tied { groups, .. } => OpenSeatCause::Tie(id, groups),
            OpenSeats::NobodyQualifies if !qualification.groups.is_empty() => {
                OpenSeatCause::Withdrawal
            }
            OpenSeats::NobodyQualifies if has_votes => OpenSeatCause::Threshold(id),
            OpenSeats::NobodyQualifies => OpenSeatCause::NoVotes(id),
        };
        let seats = open.entry(cause).or_default();
        *seats = seats.saturating_add(allocation.open_seats().get());
    }
    open
}

impl Sentence {
    /// Says that open precincts can change the delegates, and perhaps who leads.
    pub fn delegates_can_change(includes_lead: bool) -> Self {
        if !includes_lead {
            return Self::plain("national_can_change", "The delegates can still change");
        }
        let text = "The lead and the delegates can still change";
        Self::plain("lead_and_national_can_change", text)
    }
}
