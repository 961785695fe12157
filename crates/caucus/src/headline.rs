//! A ranking in sentences that can be quoted. Pages translate them by their kind.

use alloc::string::{String, ToString};
use alloc::vec::Vec;
use alloc::{format, vec};

use crate::id::GroupId;
use crate::phrases::{
    count_with_noun, count_with_plural, list_in_words, with_commas, with_full_stops,
};
use crate::ranking::{Line, Measure, Ranking, Seat, take_prefix};
use crate::rules::RequiredShare;
use crate::sde::Score;
use crate::special_groups::LineKind;

/// One statement of a headline. It prints in English, without a last full stop.
#[derive(Debug, Clone, PartialEq, Eq, derive_more::Display)]
#[display("{text}")]
pub struct Sentence {
    /// Which sentence it is, such as `leads_by_votes`. These words never change, and more may come.
    pub kind: &'static str,
    /// The groups that it names, in its order.
    pub groups: Vec<GroupId>,
    /// Its number as it is printed; empty if it has none.
    pub number: String,
    /// Its other parts as they are printed. For a threshold: the base, the percentage and the votes needed.
    pub template_args: Vec<String>,
    pub(crate) text: String,
}

impl Ranking {
    /// Who leads and by how much. Further sentences follow about the last seat, the threshold, and write-ins that have
    /// more votes than a candidate with a seat, and about national delegates.
    pub fn headline(&self) -> Vec<Sentence> {
        let mut sentences =
            self.leader_sentences(|line| Vec::from_iter(self.threshold_verdict(line)));
        sentences.extend(self.national_sentences(false));
        sentences
    }

    /// The headline, with these sentences about the line that the threshold tests.
    pub(crate) fn leader_sentences(
        &self,
        threshold_sentences: impl Fn(&Line) -> Vec<Sentence>,
    ) -> Vec<Sentence> {
        let (first, _) = self.first_place();
        let write_ins: Score = self.unnamed_lines().map(|it| it.total.clone()).sum();
        if !self.doubtful_units().is_empty() {
            let number = with_commas(&self.doubtful_units().len());
            let subject = count_with_plural(&number, "precinct is", "precincts are");
            let text = format!("No leader yet: {subject} being checked");
            return vec![Sentence::new("being_checked", &[], number, text)];
        }
        if first.is_empty() {
            return vec![self.no_leader_sentence()];
        }
        if let Some(yes_line) = self.yes_line() {
            return threshold_sentences(yes_line);
        }
        let seated_lines = take_prefix(self.candidates(), |it| it.seat != Seat::Outranked);
        let ahead_count = take_prefix(seated_lines, |it| it.total >= write_ins).len();
        let trailing_lines = seated_lines.get(ahead_count..).unwrap_or_default();
        let write_in_sentence = (!trailing_lines.is_empty()).then(|| {
            let names = self.join_names(trailing_lines, "or");
            // A name such as `Al Elm, Jr.` brings its own full stop.
            let names = names.trim_end_matches('.');
            let (subject, lines) = self.unnamed_lines_subject();
            let text =
                format!("{subject} have more votes than {names}. They are not counted by name");
            Sentence::new("write_ins_ahead", trailing_lines, String::new(), text)
                .with_template_args(lines)
        });
        let mut sentences = match self.method().seats() {
            1 => vec![self.lead_sentence()],
            seats => self.seat_sentences(seats.into(), seated_lines),
        };
        sentences.extend(self.never_wins_sentence());
        sentences.extend(self.threshold_line().map_or_default(threshold_sentences));
        sentences.extend(write_in_sentence);
        sentences.extend(self.tie_ruling_sentence());
        sentences
    }

    fn no_leader_sentence(&self) -> Sentence {
        let (_, line_names) = self.unnamed_lines_subject();
        let (kind, text) = match (self.never_wins_sentence(), self.write_in_votes()) {
            (Some(sentence), _) => return sentence,
            (None, 0) if self.omits_reports => ("not_published", "No votes are published"),
            (None, 0) => ("no_votes", "No votes have been reported yet"),
            (None, _) if line_names.is_empty() => {
                ("only_write_ins", "All votes so far are write-ins")
            }
            (None, _) => ("only_unnamed", "No named candidate has a vote so far"),
        };
        Sentence::plain(kind, text)
    }

    /// What sentences call the lines for several people. Unless only write-ins have votes, it gives their names too.
    pub(crate) fn unnamed_lines_subject(&self) -> (String, Vec<String>) {
        let lines = self.unnamed_lines().filter(|it| it.total > Score::zero());
        if lines.clone().all(|it| it.group.is_write_ins()) {
            return ("Write-ins".into(), Vec::new());
        }
        let quoted_names: Vec<String> = lines.clone().map(|it| format!("“{}”", it.name)).collect();
        let subject = format!("The people under {}", list_in_words(&quoted_names, "and"));
        (subject, lines.map(|it| it.name.clone()).collect())
    }

    /// Says that a line which never wins has more votes than any candidate.
    pub(crate) fn never_wins_sentence(&self) -> Option<Sentence> {
        let mut lines = self.lines().iter();
        let line = lines.find(|it| it.kind == LineKind::NeverWins)?;
        let top_total = self.candidates().first().map(|it| it.total.clone());
        let name = &line.name;
        let text = format!("“{name}” has more votes than any candidate, but cannot win");
        (line.total > top_total.unwrap_or_default())
            .then(|| Sentence::new("cannot_win", [line], String::new(), text))
    }

    /// The line of a race whose distance to the threshold matters most: the first that misses it, or the last with a seat.
    pub(crate) fn threshold_line(&self) -> Option<&Line> {
        let seated_lines = take_prefix(self.candidates(), |it| it.seat != Seat::Outranked);
        let below_threshold = seated_lines
            .iter()
            .find(|it| it.seat == Seat::BelowThreshold);
        self.votes_needed()
            .and_then(|_| below_threshold.or_else(|| seated_lines.last()))
    }

    /// A line's share of the threshold's base, in percent. It has more than one decimal if rounding would carry it
    /// across the threshold. `None` without a threshold.
    pub fn share_of_base(&self, line: &Line) -> Option<String> {
        let threshold = self.method().threshold()?;
        let votes_needed = self.votes_needed()?;
        let yes_line = self.yes_line();
        let threshold_applies = yes_line.map_or_else(|| line.can_lead(), |it| it == line);
        let thresholds = Vec::from_iter(threshold_applies.then_some(threshold));
        let base = Score::of_number(votes_needed.base);
        let share = RequiredShare::percent(&thresholds, &line.total, &base);
        Some(share.unwrap_or_else(|| "0.0".to_string()))
    }

    /// A line's share in percent, as every output prints it. It has the base of the threshold or of the rule for
    /// delegates, and is never rounded across either. `None` for a line outside that base, and without any vote.
    pub fn share_of(&self, group: &GroupId) -> Option<String> {
        let is_in_base = |it: &&Line| self.has_abstentions_in_base || !it.group.is_abstention();
        let mut lines = self.lines().iter().filter(is_in_base);
        let sum: Score = lines.clone().map(|it| it.total.clone()).sum();
        let line = lines.find(|it| it.group == *group)?;
        self.share_of_base(line)
            .or_else(|| RequiredShare::percent(&self.delegate_thresholds, &line.total, &sum))
    }

    /// Who has the seats, and how close the last one is.
    fn seat_sentences(&self, seats: usize, seated_lines: &[Line]) -> Vec<Sentence> {
        let all = self.candidates();
        if all.len() == 1 {
            return vec![self.lead_sentence()];
        }
        if all.len() <= seats {
            let text = format!("{} are the only candidates", self.join_names(all, "and"));
            return vec![Sentence::new("all_unopposed", all, String::new(), text)];
        }
        let next = all.get(seats).map(|it| &it.total);
        let leaders = take_prefix(seated_lines, |it| Some(&it.total) > next);
        let remaining = seated_lines.get(leaders.len()..).unwrap_or_default();
        let tied_lines = take_prefix(remaining, |it| it.seat == Seat::Tied);
        let mut sentences = Vec::new();
        if !leaders.is_empty() {
            let number = seats.to_string();
            let names = self.join_names(leaders, "and");
            let text = format!("Leading for {number} seats: {names}");
            sentences.push(Sentence::new("leading_for_seats", leaders, number, text));
        }
        let pair = all.get(seats.saturating_sub(1)..=seats).unwrap_or_default();
        if !tied_lines.is_empty() {
            let vacant = seats.saturating_sub(leaders.len()).to_string();
            let open = count_with_noun(&vacant, "seat");
            let text = format!("{} are tied for {open}", self.join_names(tied_lines, "and"));
            sentences.push(Sentence::new("tied_for_seats", tied_lines, vacant, text));
        } else if let ([last, next], true) = (pair, leaders.len() == seats) {
            let margin = with_commas(&last.total.floor().saturating_sub(next.total.floor()));
            let votes = count_with_noun(&margin, "vote");
            let [last, next] = [last, next].map(|it| self.join_names([it], ""));
            let text = format!("Last seat: {last} leads {next} by {votes}");
            sentences.push(Sentence::new("last_seat", pair, margin, text));
        }
        sentences
    }

    /// Whether a line has enough votes to `pass` or to `win`. `None` without a threshold.
    fn threshold_verdict(&self, line: &Line) -> Option<Sentence> {
        let verb = self.yes_line().map_or("win", |_| "pass");
        let threshold = self.method().threshold()?.in_words();
        let votes_needed = self.votes_needed()?;
        let votes = line.total.floor();
        let (kind, verdict) = match (votes >= votes_needed.votes, verb) {
            (true, "pass") => ("passes", "Enough"),
            (false, "pass") => ("fails", "Not enough"),
            (true, _) => ("wins", "Enough"),
            (false, _) => ("falls_short", "Not enough"),
        };
        let share = self.share_of_base(line)?;
        let [votes, base, votes_needed] =
            [votes, votes_needed.base, votes_needed.votes].map(|it| with_commas(&it));
        let name = self.join_names([line], "");
        let noun = &self.base_name;
        let text = format!(
            "{verdict} to {verb}: {name} has {votes} of {base} {noun} ({share}%); {threshold} is {votes_needed}"
        );
        let args = vec![base, share, votes_needed];
        Some(Sentence::new(kind, [line], votes, text).with_template_args(args))
    }

    /// The headline as one text, with its full stops. It names the precincts that keep it from naming a leader.
    pub fn headline_text(&self) -> String {
        let mut sentences = vec![with_full_stops(self.headline())];
        let units = self.doubtful_units().iter();
        let units: Vec<String> = units.map(|it| format!("{} ({})", it.name, it.id)).collect();
        if !units.is_empty() {
            let units = list_in_words(&units, "and");
            sentences.push(format!(
                "The figures of {units} cannot be right, and decide who leads."
            ));
        }
        sentences.join(" ")
    }

    /// The sentence about first place, which is not empty.
    pub(crate) fn lead_sentence(&self) -> Sentence {
        let (first, margin) = self.first_place();
        let leader = self.join_names(first, "and");
        let pair = self.candidates().get(..2).unwrap_or_default();
        if pair.is_empty() || first.len() > 1 {
            let (kind, predicate) = match self.measure {
                _ if pair.is_empty() => ("unopposed", "is the only candidate"),
                Measure::Answers => ("answers_tied", "are tied"),
                Measure::Delegates | Measure::Votes => ("tied", "are tied"),
            };
            return Sentence::new(kind, first, String::new(), format!("{leader} {predicate}"));
        }
        let gap = with_commas(&margin.decimal(0));
        let votes = if gap == "1" { "vote" } else { "votes" };
        let runner_up = self.join_names(pair.get(1..).unwrap_or_default(), "and");
        match self.measure {
            Measure::Answers => {
                let text = format!("{leader} leads by {gap} {votes}");
                Sentence::new("answer_leads", first, gap, text)
            }
            Measure::Votes => {
                let text = format!("{leader} leads {runner_up} by {gap} {votes}");
                Sentence::new("leads_by_votes", pair, gap, text)
            }
            Measure::Delegates => {
                let number = format_margin(&margin);
                let text = format!("{leader} leads {runner_up} by {number} state delegates");
                Sentence::new("leads_by_delegates", pair, number, text)
            }
        }
    }

    /// `a, b and c`, if `conjunction` is `and`.
    pub(crate) fn join_names<'l>(
        &self,
        lines: impl IntoIterator<Item = &'l Line>,
        conjunction: &str,
    ) -> String {
        let names = lines.into_iter().map(|line| match self.measure {
            Measure::Answers => format!("“{}”", line.name),
            Measure::Delegates | Measure::Votes => {
                crate::name_with_withdrawal(&line.name, line.withdrawn)
            }
        });
        list_in_words(&names.collect::<Vec<_>>(), conjunction)
    }
}

impl Sentence {
    pub(crate) fn new<'l>(
        kind: &'static str,
        lines: impl IntoIterator<Item = &'l Line>,
        number: String,
        text: String,
    ) -> Self {
        Self {
            kind,
            groups: lines.into_iter().map(|line| line.group.clone()).collect(),
            number,
            template_args: Vec::new(),
            text,
        }
    }

    pub(crate) fn with_template_args(self, template_args: Vec<String>) -> Self {
        Self {
            template_args,
            ..self
        }
    }
}

/// A margin with one decimal. A small one gets as many as it needs, so that a lead is never printed as 0.0.
pub(crate) fn format_margin(margin: &Score) -> String {
    let mut texts = (1..=u8::MAX).map(|places| margin.decimal(places));
    let text = texts.find(|text| text.contains(|digit| !matches!(digit, '0' | '.')));
    with_commas(&text.unwrap_or_default())
}
