//! The words for an outcome at each stage of the night. The first sentence of each list can stand alone as a title.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use alloc::{format, vec};
use core::iter::once;

use crate::headline::{Sentence, format_margin};
use crate::id::GroupId;
use crate::national_delegates::NationalDelegates;
use crate::outlook::OpenReason;
use crate::phrases::{count_with_noun, list_in_words, with_commas};
use crate::quantity::Delegates;
use crate::ranking::{Line, Measure, Ranking, Seat, Winners};

impl Ranking {
    /// The words while the count runs.
    pub fn interim_sentences(&self) -> Vec<Sentence> {
        let mut sentences =
            self.unofficial_sentences(("passing", "Passing so far"), ("failing", "Failing so far"));
        sentences.extend(self.national_sentences(false));
        sentences
    }

    /// The words for figures that differ from the `certified` ones. `precincts` are those that have changed.
    pub fn correction_sentences(&self, certified: &Self, precincts: &[String]) -> Vec<Sentence> {
        const MAX_NAMED: usize = 3;
        let count = with_commas(&precincts.len());
        let (cause, names) = match precincts.len() {
            0 => ("A later change".to_string(), Vec::new()),
            1..=MAX_NAMED => {
                let names = list_in_words(precincts, "and");
                (format!("A correction in {names}"), precincts.to_vec())
            }
            _ => (format!("A correction in {count} precincts"), Vec::new()),
        };
        let text = format!("{cause} gives another outcome, which is not certified");
        let mut sentences =
            vec![Sentence::new("corrected", [], count, text).with_template_args(names)];
        let pass = ("would_pass", "It would pass");
        let fail = ("would_fail", "It would fail");
        sentences.extend(self.change_of_first_place(certified));
        let has_same_delegates = self.has_delegates_of(certified);
        let unmoved = || Sentence::plain("national_unmoved", "No delegate moves");
        sentences.extend(has_same_delegates.then(unmoved));
        sentences.extend(self.delegate_moves(certified));
        sentences.extend(self.unofficial_sentences(pass, fail));
        if !has_same_delegates {
            sentences.extend(self.national_sentences(false));
        }
        let winners = self.winners();
        if self.elects_winners() && !winners.is_in_doubt {
            let causes = self.vacancy_causes(&winners).into_iter();
            sentences.extend(causes.filter(|it| it.kind != "tie_to_break"));
        }
        sentences
    }

    fn unofficial_sentences(
        &self,
        pass: (&'static str, &str),
        fail: (&'static str, &str),
    ) -> Vec<Sentence> {
        let mut sentences = self.leader_sentences(|line| {
            let is_winning = line.seat == Seat::Winning;
            let (kind, text) = if is_winning { pass } else { fail };
            let title = self.yes_line().map(|_| Sentence::plain(kind, text));
            let threshold_text = self.threshold_sentence(line, false);
            title.into_iter().chain(threshold_text).collect()
        });
        let units = self.doubtful_units().iter();
        let units: Vec<String> = units.map(|it| it.name.clone()).collect();
        if !units.is_empty() {
            let names = list_in_words(&units, "and");
            let text = format!("The figures of {names} cannot be right, and decide the outcome");
            sentences.push(Sentence::plain("cannot_be_right", &text).with_template_args(units));
        }
        if self.method().is_partial_count() {
            // Such a count gives no seats.
            sentences.retain(|it| it.kind != "last_seat");
            if let Some((title, replacement)) = sentences.first_mut().zip(self.most_votes_title())
                && title.kind == "leading_for_seats"
            {
                *title = replacement;
            }
            let text = "This count does not decide the contest";
            sentences.push(Sentence::plain("partial", text));
        }
        sentences
    }

    fn has_delegates_of(&self, other: &Self) -> bool {
        let seats = |it: &Self| it.delegates().map(NationalDelegates::seats_by_allocation);
        self.delegates().is_some()
            && seats(self) == seats(other)
            && self.delegate_moves(other).is_none()
    }

    /// In a vote for delegates, the title does not say who is first. So a change of that needs a sentence.
    fn change_of_first_place(&self, certified: &Self) -> Option<Sentence> {
        let [old, new] = [certified, self].map(|it| it.first_place().0);
        let is_same = old
            .iter()
            .map(|it| &it.group)
            .eq(new.iter().map(|it| &it.group));
        let is_known = !old.is_empty() && !new.is_empty() && self.doubtful_units().is_empty();
        (self.is_vote_for_delegates() && is_known && !is_same).then(|| {
            let [old_names, new_names] = [old, new].map(|it| self.join_names(it, "and"));
            let text = format!("It puts {new_names} first instead of {old_names}");
            Sentence::new(
                "puts_first",
                new.iter().chain(old),
                new.len().to_string(),
                text,
            )
        })
    }

    pub(crate) fn tie_ruling_sentence(&self) -> Option<Sentence> {
        let shares = &self.tie_ruling.as_ref()?.shares;
        let lines = self.lines().iter();
        let lines = lines.filter(|it| shares.contains_key(&it.group));
        let names = self.join_names(lines.clone(), "and");
        let text = format!("The party has broken the tie for {names}");
        Some(Sentence::new("tie_broken", lines, String::new(), text))
    }

    /// After a ruling on delegates, "tied" would read as undecided.
    fn equal_votes_sentence(&self) -> Option<Sentence> {
        let (leaders, _) = self.first_place();
        let has_ruling = self.allocations().any(|it| !it.rulings.is_empty());
        let names = self.join_names(leaders, "and");
        let text = format!("{names} have the same number of votes");
        (has_ruling && leaders.len() > 1)
            .then(|| Sentence::new("equal_votes", leaders, String::new(), text))
    }

    /// Whether the candidates with a seat are elected. A partial count, a poll and a vote for delegates only say who has
    /// the most votes.
    pub fn elects_winners(&self) -> bool {
        !self.method().is_partial_count()
            && self.measure != Measure::Answers
            && !self.is_vote_for_delegates()
    }

    /// Whether these figures leave the party nothing to settle.
    pub fn leaves_nothing_open(&self) -> bool {
        let is_filled = self.winners().elected.len() == usize::from(self.method().seats());
        !self.method().is_partial_count()
            && (is_filled || !self.elects_winners())
            && self.allocations().all(|it| it.questions.is_empty())
            && self.blocking_sheet_count == 0
    }

    /// Whether sheets that cannot be right decide a seat, or from rule level 5 on a delegate.
    pub fn is_in_doubt(&self) -> bool {
        !self.doubtful_units().is_empty()
            || self.allocations().any(|it| it.in_doubt > Delegates::ZERO)
    }

    /// The words for certified figures: who is elected or what has passed, and what the party must still settle.
    pub fn final_sentences(&self) -> Vec<Sentence> {
        let winners = self.winners();
        if winners.is_in_doubt {
            return self.interim_sentences();
        }
        let (leaders, _margin) = self.first_place();
        if leaders.is_empty() && self.write_in_votes() == 0 && self.never_wins_sentence().is_none()
        {
            return vec![Sentence::plain("none_reported", "No votes were reported")];
        }
        if let Some(yes_line) = self.yes_line() {
            let title = match winners.question_passed {
                Some(true) => Sentence::plain("passed", "Passed"),
                Some(false) | None => Sentence::plain("failed", "Failed"),
            };
            return once(title)
                .chain(self.threshold_sentence(yes_line, true))
                .collect();
        }
        if self.is_vote_for_delegates() {
            let has_votes = !leaders.is_empty();
            let lead = has_votes.then(|| {
                self.margin_sentence()
                    .or_else(|| self.equal_votes_sentence())
                    .unwrap_or_else(|| self.lead_sentence())
            });
            let sentences = self.national_sentences(true);
            return sentences.into_iter().chain(lead).collect();
        }
        if !self.elects_winners() {
            return self.most_votes_sentences();
        }
        let elected_lines = self.candidates_among(&winners.elected);
        let names = self.join_names(elected_lines.clone(), "and");
        let (kind, text) = match (winners.elected.len(), self.method().seats()) {
            (0, _) => ("nobody_elected", "Nobody is elected".to_string()),
            (_, 1) => ("winner", format!("{names} wins")),
            _ => ("elected", format!("Elected: {names}")),
        };
        let mut sentences = vec![Sentence::new(kind, elected_lines, String::new(), text)];
        sentences.extend(self.tie_ruling_sentence());
        if winners.elected.len() == usize::from(self.method().seats()) {
            sentences.extend(self.margin_sentence());
            let threshold_line = self.threshold_line();
            sentences.extend(threshold_line.and_then(|line| self.threshold_sentence(line, true)));
        } else {
            sentences.extend(self.unfilled_sentences(&winners));
        }
        sentences.extend(self.national_sentences(true));
        sentences
    }

    /// What was certified, for an outcome that has changed to `current`. It names the part that has changed.
    pub fn certified_title(&self, current: &Self) -> Vec<Sentence> {
        if current.has_delegates_of(self) && current.change_of_first_place(self).is_some() {
            let (leaders, _) = self.first_place();
            let verb = if leaders.len() == 1 { "was" } else { "were" };
            let text = format!("{} {verb} certified first", self.join_names(leaders, "and"));
            return vec![Sentence::new(
                "certified_first",
                leaders,
                String::new(),
                text,
            )];
        }
        let mut sentences = self.final_sentences();
        sentences.truncate(1);
        for title in &mut sentences {
            title.text = match title.kind {
                "elected" => {
                    let names =
                        self.join_names(self.candidates_among(&self.winners().elected), "and");
                    format!("Certified: {names} elected")
                }
                _ => format!("Certified: {}", title.text),
            };
        }
        sentences
    }

    fn most_votes_sentences(&self) -> Vec<Sentence> {
        let mut sentences = self.interim_sentences();
        if let Some(title) = self.most_votes_title() {
            let has_one_seat = self.method().seats() == 1;
            let margin = self.margin_sentence().filter(|_| has_one_seat);
            sentences.splice(..1, once(title).chain(margin));
            sentences.dedup();
        }
        sentences
    }

    /// `None` if no candidate is ahead alone.
    fn most_votes_title(&self) -> Option<Sentence> {
        let candidates = self.candidates().iter();
        let leaders = candidates.filter(|it| it.seat == Seat::Winning);
        let (kind, title) = match (self.method().is_partial_count(), self.measure) {
            (true, Measure::Delegates) => {
                ("most_delegates_here", "Most state delegates in this count")
            }
            (true, _) => ("most_votes_here", "Most votes in this count"),
            (false, _) => ("most_votes", "Most votes"),
        };
        let text = format!("{title}: {}", self.join_names(leaders.clone(), "and"));
        let first = leaders.clone().next();
        first.map(|_| Sentence::new(kind, leaders, String::new(), text))
    }

    /// The distance between the last seat and the next candidate. It never says that a line has the most votes which has not.
    fn margin_sentence(&self) -> Option<Sentence> {
        let seats = usize::from(self.method().seats());
        if let Some(sentence) = self.never_wins_sentence().filter(|_| seats == 1) {
            return Some(sentence);
        }
        let Some(pair @ [last, next]) = self.candidates().get(seats.saturating_sub(1)..=seats)
        else {
            return (seats == 1 && self.candidates().len() == 1).then(|| self.lead_sentence());
        };
        let margin = last.total.minus(&next.total);
        let margin = margin.filter(|_| last.seat == Seat::Winning)?;
        let [last, next] = [last, next].map(|line| self.join_names([line], ""));
        let (kind, number, noun) = match self.measure {
            Measure::Delegates => ("delegates_more", format_margin(&margin), "state delegates"),
            Measure::Votes | Measure::Answers => {
                ("votes_more", with_commas(&margin.floor()), "votes")
            }
        };
        if seats == 1 {
            let text = format!("{last} has the most {noun}, {number} more than {next}");
            return Some(Sentence::new(kind, pair, number, text));
        }
        let votes = count_with_noun(&number, "vote");
        let text = format!("{last} won the last seat by {votes} over {next}");
        Some(Sentence::new("won_last_seat", pair, number, text))
    }

    /// Why seats are left, and what the party must do about them.
    fn unfilled_sentences(&self, winners: &Winners) -> Vec<Sentence> {
        let seats = usize::from(self.method().seats());
        let vacant = seats.saturating_sub(winners.elected.len());
        let mut causes = self.vacancy_causes(winners);
        let line_below_threshold = self
            .threshold_line()
            .filter(|it| it.seat == Seat::BelowThreshold);
        if line_below_threshold.is_some() || causes.is_empty() {
            let no_other_candidate =
                || Sentence::plain("no_other_candidate", "No other candidate has a vote");
            let threshold_text =
                line_below_threshold.and_then(|line| self.threshold_sentence(line, true));
            causes.push(threshold_text.unwrap_or_else(no_other_candidate));
            let mut text = "The party must settle how to fill the open seat".to_string();
            if vacant != 1 {
                text.push('s');
            }
            causes.push(Sentence::new("seats_to_fill", [], vacant.to_string(), text));
        }
        let verb = if vacant == 1 { "is" } else { "are" };
        if vacant < seats {
            let text = format!("{vacant} of {seats} seats {verb} not filled");
            let summary = Sentence::new("unfilled", [], vacant.to_string(), text);
            causes.insert(0, summary.with_template_args(vec![seats.to_string()]));
        }
        causes
    }

    /// The tie, the withdrawals and the write-ins that leave a seat open.
    fn vacancy_causes(&self, winners: &Winners) -> Vec<Sentence> {
        let mut causes = Vec::new();
        let mut add = |kind, ids: &BTreeSet<GroupId>, text: String| {
            let lines = self.candidates_among(ids);
            causes.push(Sentence::new(kind, lines, String::new(), text));
        };
        let names = |ids, conjunction| self.join_names(self.candidates_among(ids), conjunction);
        if !winners.tied.is_empty() {
            let names = names(&winners.tied, "and");
            let text = format!("{names} are tied. The party must break the tie");
            add("tie_to_break", &winners.tied, text);
        }
        if !winners.withdrawn.is_empty() {
            let names = names(&winners.withdrawn, "and");
            let text =
                format!("{names} would be elected. The party must settle who is elected instead");
            add("withdrawn_winner", &winners.withdrawn, text);
        }
        if winners.write_ins_could_win {
            let losers = match names(&winners.write_ins_may_beat, "or") {
                empty if empty.is_empty() => empty,
                names => format!(" from {}", names.trim_end_matches('.')),
            };
            let votes = with_commas(&self.write_in_votes());
            let (subject, lines) = self.unnamed_lines_subject();
            let text = format!(
                "{subject} have {}, and could take a seat{losers}. The party must count them by name",
                count_with_noun(&votes, "vote")
            );
            let challenged_lines = self.candidates_among(&winners.write_ins_may_beat);
            let sentence = Sentence::new("write_ins_to_count", challenged_lines, votes, text);
            causes.push(sentence.with_template_args(lines));
        }
        causes
    }

    /// A line's votes beside those that the threshold demands.
    fn threshold_sentence(&self, line: &Line, is_final: bool) -> Option<Sentence> {
        let threshold_text = self.method().threshold()?.in_words();
        let threshold = self.votes_needed()?;
        let numbers = [line.total.floor(), threshold.base, threshold.votes];
        let [votes, base, needed_votes] = numbers.map(|it| with_commas(&it));
        let name = self.join_names([line], "");
        let share = self.share_of_base(line)?;
        let ratio = format!("{votes} of {base} {}", self.base_name);
        let (kind, lead_in) = match (self.yes_line(), is_final, line.seat == Seat::BelowThreshold) {
            (Some(_), true, _) => (
                "answer_needed",
                format!("{ratio} were {name} ({share}%). It needed"),
            ),
            (Some(_), false, _) => (
                "answer_needs",
                format!("{ratio} are {name} ({share}%). It needs"),
            ),
            (None, true, _) => (
                "winner_needed",
                format!("{name} has {ratio} ({share}%). A winner needed"),
            ),
            (None, false, false) => (
                "enough_so_far",
                format!("Enough so far: {name} has {ratio} ({share}%). A winner needs"),
            ),
            (None, false, true) => (
                "short_so_far",
                format!("Not enough so far: {name} has {ratio} ({share}%). A winner needs"),
            ),
        };
        let text = format!("{lead_in} {threshold_text}, which is {needed_votes}");
        let args = vec![base, share, needed_votes];
        Some(Sentence::new(kind, [line], votes, text).with_template_args(args))
    }

    /// The candidates with these ids, the best first.
    pub fn candidates_among<'r>(
        &'r self,
        ids: &'r BTreeSet<GroupId>,
    ) -> impl Iterator<Item = &'r Line> + Clone {
        self.candidates()
            .iter()
            .filter(|it| ids.contains(&it.group))
    }
}

impl Sentence {
    /// Says which open precincts can change an outcome. Without any, it is an unrecorded game of chance. `further` has the
    /// number of precincts for each of the `REASONS`.
    pub fn can_change(open: &BTreeMap<OpenReason, u64>, is_certified: bool) -> Self {
        const REASONS: [OpenReason; 5] = [
            OpenReason::Missing,
            OpenReason::Unpublished,
            OpenReason::UnderReview,
            OpenReason::Disputed,
            OpenReason::Contradicted,
        ];
        let causes = open
            .iter()
            .map(|(it, count)| format!("{} {}", with_commas(count), it.noun(*count)));
        let causes = match list_in_words(&causes.collect::<Vec<_>>(), "and") {
            none if none.is_empty() => "An unrecorded game of chance".to_string(),
            one if open.values().eq([&1]) => one.replacen('1', "The", 1),
            causes => format!("The {causes}"),
        };
        let (kind, verb) = if is_certified {
            ("could_still_change", "could still")
        } else {
            ("can_change", "can")
        };
        let counts = REASONS.map(|it| with_commas(open.get(&it).unwrap_or(&0)));
        Self::plain(kind, &format!("{causes} {verb} change this")).with_template_args(counts.into())
    }

    /// Says that there are open precincts, and that they cannot change an outcome.
    pub fn cannot_change() -> Self {
        let text = "No precinct that is missing or under review can change this";
        Self::plain("cannot_change", text)
    }

    /// Says that figures have changed since the certification, but not the outcome.
    pub fn outcome_unchanged() -> Self {
        let text = "The corrections since the certification do not change this outcome";
        Self::plain("outcome_stands", text)
    }

    /// Says why figures that were certified are unofficial again.
    pub fn certification_revoked() -> Self {
        let text = "The certification has ended, because one of its keys was revoked as stolen";
        Self::plain("certification_revoked", text)
    }

    /// The words instead of a certified outcome, while some of its precincts are not shown.
    pub fn outcome_withheld() -> [Self; 2] {
        let title = "The certified outcome is not shown here";
        let text = "These figures leave out precincts that are not published";
        let title = Self::plain("outcome_withheld", title);
        [title, Self::plain("leaves_out", text)]
    }

    pub(crate) fn plain(kind: &'static str, text: &str) -> Self {
        Self::new(kind, [], String::new(), text.into())
    }
}
