//! A ranking in sentences that can be quoted. Pages translate them by their kind.

use alloc::string::String;
use alloc::vec::Vec;
use alloc::{format, vec};
use core::fmt;

use crate::id::GroupId;
use crate::phrases::{listed, with_commas};
use crate::ranking::{Line, Measure, Ranking};
use crate::sde::Sde;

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
    text: String,
}

impl Ranking {
    /// Who leads and by how much. A second sentence follows if write-ins have more votes.
    pub fn headline(&self) -> Vec<Sentence> {
        let (first, _) = self.first();
        let most = first.first().map(|it| it.total.clone()).unwrap_or_default();
        let mut lines = self.lines().iter();
        let are_write_ins_ahead = lines.any(|it| it.group.is_write_ins() && it.total > most);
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
            let (kind, text) = if are_write_ins_ahead {
                ("only_write_ins", "All votes so far are write-ins")
            } else if self.omits_reports {
                ("not_published", "No votes are published")
            } else {
                ("no_votes", "No votes have been reported yet")
            };
            return vec![Sentence::new(kind, &[], String::new(), text.into())];
        }
        let write_ins = are_write_ins_ahead.then(|| {
            let names = self.names(first, "or");
            // A name such as `Al Elm, Jr.` brings its own full stop.
            let names = names.trim_end_matches('.');
            let text =
                format!("Write-ins have more votes than {names}. They are not counted by name");
            Sentence::new("write_ins_ahead", first, String::new(), text)
        });
        [self.lead()].into_iter().chain(write_ins).collect()
    }

    /// The headline as one text, with its full stops. It names the precincts that keep it from naming a leader.
    pub fn headline_text(&self) -> String {
        let sentences = self.headline().into_iter().map(|it| format!("{it}."));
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
            text,
        }
    }
}

impl fmt::Display for Sentence {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}

/// A margin with one decimal. A small one gets as many as it needs, so that a lead is never printed as 0.0.
fn rounded(margin: &Sde) -> String {
    let mut texts = (1..=u8::MAX).map(|places| margin.decimal(places));
    let text = texts.find(|text| text.contains(|digit| !matches!(digit, '0' | '.')));
    with_commas(&text.unwrap_or_default())
}
