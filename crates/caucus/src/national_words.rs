//! The sentences about national delegates.

use alloc::collections::BTreeMap;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use alloc::{format, vec};

use crate::headline::Sentence;
use crate::id::{DistrictId, GroupId};
use crate::national_delegates::{Apportionment, NationalDelegates, OpenSeats, Votes};
use crate::phrases::{count_with_plural, list_in_words, with_commas};
use crate::quantity::Delegates;
use crate::ranking::{Line, Ranking};
use crate::rules::{DelegateRounding, RequiredShare};
use crate::sde::Score;

#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum OpenSeatCause<'d> {
    Tie(Option<&'d DistrictId>, &'d [GroupId]),
    Threshold(Option<&'d DistrictId>),
    NoVotes(Option<&'d DistrictId>),
}

impl Ranking {
    /// Who has how many delegates, and which are open. Empty without delegates, and without a vote. Until they are
    /// final, a caucus speaks of its delegates only if it can name none.
    pub fn national_sentences(&self, is_final: bool) -> Vec<Sentence> {
        let apportionment = self.apportionment.as_ref();
        let Some(apportionment) = apportionment.filter(|it| has_votes(&it.statewide)) else {
            return Vec::new();
        };
        let Some(delegates) = self.delegates() else {
            let number = with_commas(&self.doubtful_sheet_count);
            let subject = count_with_plural(&number, "precinct is", "precincts are");
            let kind = if self.is_vote_for_delegates() {
                ""
            } else {
                "national "
            };
            let text = format!("No {kind}delegates yet: {subject} being checked");
            return vec![Sentence::new("national_being_checked", [], number, text)];
        };
        if !is_final && !self.is_vote_for_delegates() {
            return Vec::new();
        }
        let mut winners: Vec<&Line> = self.lines().iter().collect();
        winners.retain(|it| delegates.seats_of(&it.group) > Delegates::ZERO);
        winners.sort_by_key(|it| core::cmp::Reverse(delegates.seats_of(&it.group)));
        let mut sentences =
            Vec::from_iter(self.winners_sentence(apportionment, &delegates, &winners, is_final));
        sentences.extend(self.open_sentences(apportionment, &delegates));
        sentences.extend(winners.into_iter().filter(|it| it.has_several_people()).map(|line| {
            let text = format!(
                "“{}” has the votes of several people. They are not counted by name; the party must decide",
                line.name
            );
            Sentence::new("national_unnamed", [line], String::new(), text)
        }));
        sentences
    }

    /// The delegates that are another candidate's than in the ranking `before`. `None` if none is, and if sheets that
    /// cannot be right decide them.
    pub fn delegate_moves(&self, before: &Self) -> Option<Sentence> {
        let old = before.delegates()?;
        let new = self.delegates()?;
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
        let (kind, args, text) = if takes_all {
            let share = self.share_of(&leader.group)?;
            let name = self.join_names([leader], "");
            let text = format!("{name} takes all {total}, with {share}% of the votes");
            (takes_all_kind, vec![share], text)
        } else {
            let seats = |line: &&Line| delegates.seats_of(&line.group).to_string();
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
        delegates: &NationalDelegates,
    ) -> Vec<Sentence> {
        let share = apportionment.rule.threshold.map(RequiredShare::in_words);
        let share = share.unwrap_or_default();
        let mut sentences = Vec::new();
        for (cause, seats) in open_by_cause(apportionment, delegates) {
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

fn has_votes(votes: &Votes) -> bool {
    votes.values().any(|count| *count > Score::zero())
}

fn open_by_cause<'d>(
    apportionment: &'d Apportionment,
    delegates: &'d NationalDelegates,
) -> BTreeMap<OpenSeatCause<'d>, u64> {
    let districts = delegates.districts.iter();
    let districts = districts.map(|(id, it)| (apportionment.districts.get_key_value(id), it));
    let allocations = districts.chain([
        (None, &delegates.at_large),
        (None, &delegates.party_leaders),
    ]);
    let mut open: BTreeMap<OpenSeatCause<'_>, u64> = BTreeMap::new();
    for (district, allocation) in allocations {
        let id = district.map(|(id, _)| id);
        let has_votes = district.is_none_or(|(_, votes)| has_votes(votes));
        let cause = match &allocation.open {
            OpenSeats::None => continue,
            OpenSeats::Tied { groups, .. } => OpenSeatCause::Tie(id, groups),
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
