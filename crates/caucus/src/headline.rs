//! A ranking in sentences that can be quoted. Pages translate them by their kind.

use alloc::string::{String, ToString};
use alloc::vec::Vec;
use alloc::{format, vec};
use core::fmt;
use core::slice::from_ref;

use crate::id::GroupId;
use crate::phrases::{counted, listed, with_commas};
use crate::ranking::{Line, Measure, Ranking, Seat, VotesNeeded, leading};
use crate::rules::Share;
use crate::sde::{Sde, percent};

/// One statement of a headline. It prints in English, without a last full stop.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Sentence {
    /// Which sentence it is, such as `leads_by_votes`. These words never change, and more may come.
    pub kind: &'static str,
    /// The groups that it names, in its order.
    pub groups: Vec<GroupId>,
    /// Its number as it is printed; empty if it has none.
    pub number: String,
    /// In a sentence about a threshold: the base, the percentage and the votes needed, as they are printed.
    pub further: Vec<String>,
    text: String,
}

impl Ranking {
    /// Who leads and by how much. Further sentences follow about the last seat, the threshold, and write-ins that have
    /// more votes than a candidate with a seat.
    pub fn headline(&self) -> Vec<Sentence> {
        let (first, _) = self.first();
        let write_ins = self.lines().iter().find(|it| it.group.is_write_ins());
        let write_ins = write_ins.map(|it| it.total.clone()).unwrap_or_default();
        if !self.being_checked().is_empty() {
            let count = self.being_checked().len();
            let subject = if count == 1 {
                "precinct is"
            } else {
                "precincts are"
            };
            let number = with_commas(&count);
            let text = format!("No leader yet: {number} {subject} being checked");
            return vec![Sentence::new("being_checked", &[], number, text)];
        }
        if first.is_empty() {
            let (kind, text) = if write_ins > Sde::zero() {
                ("only_write_ins", "All votes so far are write-ins")
            } else if self.omits_reports {
                ("not_published", "No votes are published")
            } else {
                ("no_votes", "No votes have been reported yet")
            };
            return vec![Sentence::new(kind, &[], String::new(), text.into())];
        }
        if let Some(answer) = self.in_favour() {
            return Vec::from_iter(self.against_threshold(answer, "pass"));
        }
        let seated = leading(self.candidates(), |it| it.seat != Seat::Out);
        let ahead = leading(seated, |it| it.total >= write_ins).len();
        let behind = seated.get(ahead..).unwrap_or_default();
        let write_ins = (!behind.is_empty()).then(|| {
            let names = self.names(behind, "or");
            // A name such as `Al Elm, Jr.` brings its own full stop.
            let names = names.trim_end_matches('.');
            let text =
                format!("Write-ins have more votes than {names}. They are not counted by name");
            Sentence::new("write_ins_ahead", behind, String::new(), text)
        });
        let mut sentences = match self.method().seats() {
            1 => vec![self.lead()],
            seats => self.of_seats(seats.into(), seated),
        };
        let tested = seated
            .iter()
            .find(|it| it.seat == Seat::Short)
            .or_else(|| seated.last());
        sentences.extend(tested.and_then(|line| self.against_threshold(line, "win")));
        sentences.extend(write_ins);
        sentences
    }

    /// Who has the seats, and how close the last one is.
    fn of_seats(&self, seats: usize, seated: &[Line]) -> Vec<Sentence> {
        let all = self.candidates();
        if all.len() <= seats {
            let text = format!("{} are the only candidates", self.names(all, "and"));
            let several = || Sentence::new("all_unopposed", all, String::new(), text);
            return vec![if all.len() == 1 {
                self.lead()
            } else {
                several()
            }];
        }
        let ahead = leading(seated, |it| it.seat != Seat::Tied);
        let tied = seated.get(ahead.len()..).unwrap_or_default();
        let mut sentences = Vec::new();
        if !ahead.is_empty() {
            let text = format!("Leading for {seats} seats: {}", self.names(ahead, "and"));
            sentences.push(Sentence::new(
                "leading_for_seats",
                ahead,
                seats.to_string(),
                text,
            ));
        }
        let pair = all.get(seats.saturating_sub(1)..=seats).unwrap_or_default();
        if !tied.is_empty() {
            let left = seats.saturating_sub(ahead.len());
            let open = counted(left, "seat");
            let text = format!("{} are tied for {open}", self.names(tied, "and"));
            sentences.push(Sentence::new(
                "tied_for_seats",
                tied,
                left.to_string(),
                text,
            ));
        } else if let ([last, next], true) = (pair, ahead.len() == seats) {
            let margin = with_commas(&last.total.floor().saturating_sub(next.total.floor()));
            let votes = if margin == "1" { "vote" } else { "votes" };
            let [last, next] = [last, next].map(|it| self.names(from_ref(it), ""));
            let text = format!("Last seat: {last} leads {next} by {margin} {votes}");
            sentences.push(Sentence::new("last_seat", pair, margin, text));
        }
        sentences
    }

    /// Whether a line has enough votes to `pass` or to `win`. `None` without a threshold.
    fn against_threshold(&self, line: &Line, verb: &str) -> Option<Sentence> {
        let (needs, needed) = (self.method().needs()?.in_words(), self.threshold()?);
        let votes = line.total.floor();
        let (kind, verdict) = match (votes >= needed.votes, verb) {
            (true, "pass") => ("passes", "Enough"),
            (false, "pass") => ("fails", "Not enough"),
            (true, _) => ("wins", "Enough"),
            (false, _) => ("falls_short", "Not enough"),
        };
        let share = share_beside(votes, needed, self.method().needs()?.share);
        let [votes, base, needed] = [votes, needed.base, needed.votes].map(|it| with_commas(&it));
        let (name, noun) = (self.names(from_ref(line), ""), &self.base_name);
        let text = format!(
            "{verdict} to {verb}: {name} has {votes} of {base} {noun} ({share}%); {needs} is {needed}"
        );
        Some(Sentence {
            further: vec![base, share, needed],
            ..Sentence::new(kind, from_ref(line), votes, text)
        })
    }

    /// The headline as one text, with its full stops. It names the precincts that keep it from naming a leader.
    pub fn headline_text(&self) -> String {
        let sentences = self
            .headline()
            .into_iter()
            .map(|it| format!("{}.", it.text.trim_end_matches('.')));
        let mut sentences: Vec<String> = sentences.collect();
        let units = self.being_checked().iter();
        let units: Vec<String> = units.map(|it| format!("{} ({})", it.name, it.id)).collect();
        if !units.is_empty() {
            let units = listed(&units, "and");
            sentences.push(format!(
                "The figures of {units} cannot be right, and decide who leads."
            ));
        }
        sentences.join(" ")
    }

    /// The sentence about first place, which is not empty.
    fn lead(&self) -> Sentence {
        let (first, margin) = self.first();
        let ahead = self.names(first, "and");
        let pair = self.candidates().get(..2).unwrap_or_default();
        if pair.is_empty() || first.len() > 1 {
            let (kind, are) = match self.measure {
                _ if pair.is_empty() => ("unopposed", "is the only candidate"),
                Measure::Answers => ("answers_tied", "are tied"),
                Measure::Delegates | Measure::Votes => ("tied", "are tied"),
            };
            return Sentence::new(kind, first, String::new(), format!("{ahead} {are}"));
        }
        let whole = with_commas(&margin.decimal(0));
        let votes = if whole == "1" { "vote" } else { "votes" };
        let behind = self.names(pair.get(1..).unwrap_or_default(), "and");
        match self.measure {
            Measure::Answers => {
                let text = format!("{ahead} leads by {whole} {votes}");
                Sentence::new("answer_leads", first, whole, text)
            }
            Measure::Votes => {
                let text = format!("{ahead} leads {behind} by {whole} {votes}");
                Sentence::new("leads_by_votes", pair, whole, text)
            }
            Measure::Delegates => {
                let number = rounded(&margin);
                let text = format!("{ahead} leads {behind} by {number} state delegates");
                Sentence::new("leads_by_delegates", pair, number, text)
            }
        }
    }

    /// `a, b and c`, with `and` as the last joint.
    fn names(&self, lines: &[Line], and: &str) -> String {
        let names = lines.iter().map(|line| match self.measure {
            Measure::Answers => format!("“{}”", line.name),
            _ if line.withdrawn => format!("{} (withdrawn)", line.name),
            Measure::Delegates | Measure::Votes => line.name.clone(),
        });
        listed(&names.collect::<Vec<_>>(), and)
    }
}

impl Sentence {
    fn new(kind: &'static str, lines: &[Line], number: String, text: String) -> Self {
        Self {
            kind,
            groups: lines.iter().map(|line| line.group.clone()).collect(),
            number,
            further: Vec::new(),
            text,
        }
    }
}

impl fmt::Display for Sentence {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}

/// A percentage with one decimal. One that falls short gets as many as tell it from the threshold.
fn share_beside(votes: u64, needed: VotesNeeded, threshold: Share) -> String {
    let of_threshold = |places| percent(threshold.numerator(), threshold.denominator(), places);
    let differs = |places: &u8| {
        votes >= needed.votes || percent(votes, needed.base, *places) != of_threshold(*places)
    };
    let share = percent(votes, needed.base, (1..=6).find(differs).unwrap_or(1));
    share.unwrap_or_else(|| "0.0".to_string())
}

/// A margin with one decimal. A small one gets as many as it needs, so that a lead is never printed as 0.0.
fn rounded(margin: &Sde) -> String {
    let mut texts = (1..=u8::MAX).map(|places| margin.decimal(places));
    let text = texts.find(|text| text.contains(|digit| !matches!(digit, '0' | '.')));
    with_commas(&text.unwrap_or_default())
}
