//! A contest's outcome: its winners, delegates and shares, and what may be said about them at this stage of the night.
//! Pages, commands, files and the statement all print it, and decide nothing themselves.

use caucus::{ContestId, GroupId, Line, Ranking, Seat};
use ledger::{Fault, Tables, View};
use serde::Serialize;

use crate::contest_result::ContestResult;
use crate::open_precincts::OpenPrecincts;
use crate::summary::OfficialStatus;

/// The outcome of one contest, in words and as data.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[cfg_attr(test, schemars(rename = "PageAnnouncement"))]
pub struct Announcement {
    /// `counting`, `certified`, or `corrected` since the certification.
    pub stage: &'static str,
    /// The ids of those who are elected, the best first. Empty while counting, and if a correction has changed the outcome.
    pub elected: Vec<String>,
    /// Whether a question has passed. Null in a race and in a poll, and whenever nobody would be elected.
    pub passed: Option<bool>,
    /// Whether it is certified and unchanged, the count has decided every seat and delegate, and no open precinct can change it.
    pub is_final: bool,
    /// Why it is not final: `not_certified`, `corrected`, `in_doubt`, `party_decides` or `can_change`. More may come.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) not_final: Vec<&'static str>,
    /// Whether precincts that are missing or open can change it.
    pub can_change: bool,
    /// The first is the title. If a correction has changed the outcome, it is the only one, and says what was certified.
    sentences: Vec<Sentence>,
    /// What a correction would change. Absent if the outcome is as it was certified.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    correction: Vec<Sentence>,
    /// Whether open precincts can change the outcome. Null if there is nothing to say.
    outlook: Option<Sentence>,
    /// The contest, if the election has several.
    #[serde(skip)]
    pub contest: Option<ContestId>,
    /// Whether it is certified and unchanged.
    #[serde(skip)]
    pub is_certified: bool,
    /// The names of the elected.
    #[serde(skip)]
    pub elected_names: Vec<String>,
    /// The order, the shares and the delegates.
    #[serde(skip)]
    pub ranking: Ranking,
}

/// What certified figures mean for one line. `Display` gives the words that people read.
#[derive(Debug, Clone, Copy, PartialEq, Eq, derive_more::Display)]
pub enum LineOutcome {
    Elected,
    Passed,
    Failed,
    Tied,
    #[display("Too few")]
    TooFew,
    #[display("Not settled")]
    NotSettled,
}

/// One sentence, with the parts from which pages translate it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "PageSentence"))]
pub(crate) struct Sentence {
    /// Which sentence it is, for translations. More kinds may come.
    kind: &'static str,
    /// The ids of the groups that it names, in its order.
    groups: Vec<String>,
    /// In a certified title: the names that these groups had then. Absent elsewhere.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    names: Vec<String>,
    /// Its number as it is printed; empty if it has none.
    number: String,
    /// Its other parts as they are printed. For a threshold: the base, the percentage and the votes needed.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    further: Vec<String>,
    /// In English, without the last full stop.
    pub(crate) text: String,
}

impl From<caucus::Sentence> for Sentence {
    fn from(sentence: caucus::Sentence) -> Self {
        Self {
            kind: sentence.kind,
            groups: sentence.groups.iter().map(ToString::to_string).collect(),
            text: sentence.to_string(),
            names: Vec::new(),
            number: sentence.number,
            further: sentence.template_args,
        }
    }
}

/// The words that depend on the stage.
#[derive(Default)]
struct Wording {
    stage: &'static str,
    sentences: Vec<caucus::Sentence>,
    /// The names of the groups in a certified title.
    certified_names: Vec<String>,
    correction: Vec<caucus::Sentence>,
    /// Whether they name the winners of the current figures.
    names_winners: bool,
    hides_outcome: bool,
}

impl Announcement {
    /// `view` shows this contest alone.
    pub(crate) fn read<T: Tables>(
        view: &View<'_, T>,
        contest: &ContestResult,
        ranking: Ranking,
    ) -> Result<Self, Fault> {
        let wording = Wording::read(view, contest, &ranking)?;
        let mut open_precincts = OpenPrecincts::read_partially(view, contest)?;
        let (lead_can_change, delegates_can_change) =
            open_precincts.can_change(view, contest, &ranking)?;
        let counts = open_precincts.counts_by_reason();
        let can_change = lead_can_change || delegates_can_change;
        let outlook = match (can_change, wording.names_winners) {
            _ if wording.hides_outcome
                || contest.progress.included_count() == 0 && !wording.names_winners =>
            {
                None
            }
            _ if delegates_can_change && !(lead_can_change && ranking.elects_winners()) => {
                Some(caucus::Sentence::delegates_can_change(lead_can_change))
            }
            (true, is_certified) => Some(caucus::Sentence::can_change(&counts, is_certified)),
            // Precincts elsewhere can change the outcome of a partial count.
            (false, false) if !counts.is_empty() && !ranking.method().is_partial_count() => {
                Some(caucus::Sentence::cannot_change())
            }
            (false, _) => None,
        };
        let winners = wording.names_winners.then(|| ranking.winners());
        let winners = winners.unwrap_or_default();
        let is_certified = wording.stage == "certified" && !winners.is_in_doubt;
        let elected_lines = || {
            ranking
                .candidates_among(&winners.elected)
                .filter(|_| ranking.elects_winners())
        };
        let is_left_to_party = is_certified && !ranking.leaves_nothing_open();
        let not_final = [
            (wording.stage == "counting", "not_certified"),
            (wording.stage == "corrected", "corrected"),
            (wording.names_winners && ranking.is_in_doubt(), "in_doubt"),
            (is_left_to_party, "party_decides"),
            (can_change, "can_change"),
        ];
        let not_final = not_final.into_iter().filter(|(applies, _)| *applies);
        let not_final: Vec<&str> = not_final.map(|(_, reason)| reason).collect();
        Ok(Self {
            stage: wording.stage,
            elected: elected_lines().map(|it| it.group.to_string()).collect(),
            elected_names: elected_lines().map(|it| it.name.clone()).collect(),
            passed: winners.question_passed,
            is_final: not_final.is_empty(),
            not_final,
            is_certified,
            can_change,
            sentences: with_names(wording.sentences, wording.certified_names),
            correction: wording.correction.into_iter().map(Into::into).collect(),
            outlook: outlook.map(Into::into),
            contest: contest.id(),
            ranking,
        })
    }

    /// What the certified figures mean for a line. `None` if they mean nothing special.
    pub fn line_outcome(&self, line: &Line) -> Option<LineOutcome> {
        let is_in_favour = self.ranking.yes_line() == Some(line);
        Some(match (self.passed.filter(|_| is_in_favour), line.seat) {
            _ if !self.is_certified => return None,
            (Some(true), _) => LineOutcome::Passed,
            (Some(false), _) => LineOutcome::Failed,
            _ if !self.ranking.elects_winners() => return None,
            _ if self.elected.iter().any(|it| it == line.group.as_str()) => LineOutcome::Elected,
            (_, Seat::Tied) => LineOutcome::Tied,
            (_, Seat::BelowThreshold) => LineOutcome::TooFew,
            (_, Seat::Winning) => LineOutcome::NotSettled,
            (_, Seat::Outranked | Seat::Ineligible) => return None,
        })
    }

    /// The first sentence, without its full stop: `Ana Ruiz wins`, or `Passing so far`.
    pub fn title(&self) -> &str {
        self.sentences.first().map_or("", |it| &it.text)
    }

    /// The sentences after the title.
    pub fn details(&self) -> String {
        join_sentences(self.all_sentences().skip(1))
    }

    pub fn text(&self) -> String {
        join_sentences(self.all_sentences())
    }

    /// What a correction would change. Empty if the outcome is as it was certified.
    pub fn correction_text(&self) -> String {
        join_sentences(self.correction.iter())
    }

    /// The text without the sentence about open precincts.
    pub(crate) fn text_without_outlook(&self) -> String {
        join_sentences(self.sentences.iter().chain(&self.correction))
    }

    fn all_sentences(&self) -> impl Iterator<Item = &Sentence> {
        let sentences = self.sentences.iter().chain(&self.correction);
        sentences.chain(&self.outlook)
    }
}

impl Wording {
    /// If a precinct is not shown, the certified outcome is not that of the shown figures, and stays hidden.
    fn read<T: Tables>(
        view: &View<'_, T>,
        contest: &ContestResult,
        ranking: &Ranking,
    ) -> Result<Self, Fault> {
        let mut wording = Self::default();
        let state = &contest.state;
        let certification = match contest.official {
            _ if contest.progress.unpublished > 0 && state.certification.is_some() => {
                wording.sentences = caucus::Sentence::outcome_withheld().into();
                wording.stage = "counting";
                wording.hides_outcome = true;
                return Ok(wording);
            }
            OfficialStatus::Unofficial => None,
            OfficialStatus::Certified | OfficialStatus::Withheld => {
                wording.stage = "certified";
                wording.sentences = ranking.final_sentences();
                wording.names_winners = true;
                return Ok(wording);
            }
            OfficialStatus::Corrected => state.certification,
        };
        let certified_totals = certification.map_or(Ok(None), |it| view.certified_scenario(&it))?;
        let Some((certified_ranking, changed_units)) =
            certified_totals.and_then(|(it, changed_units)| Some((it.ranking()?, changed_units)))
        else {
            wording.stage = "counting";
            wording.sentences = ranking.interim_sentences();
            let revocation = state.revoked_certification;
            let notice = revocation.map(|_| caucus::Sentence::certification_revoked());
            wording.sentences.extend(notice);
            return Ok(wording);
        };
        wording.stage = "corrected";
        wording.names_winners = certified_ranking.winners() == ranking.winners();
        if wording.names_winners {
            wording.sentences = ranking.final_sentences();
            if !changed_units.is_empty() {
                let unchanged = caucus::Sentence::outcome_unchanged();
                wording.sentences.push(unchanged);
            }
        } else {
            let unit_names: Vec<String> = changed_units.into_iter().map(|unit| unit.name).collect();
            wording.sentences = certified_ranking.certified_title(ranking);
            let lines = certified_ranking.lines();
            let name_of =
                |id: &GroupId| Some(lines.iter().find(|it| it.group == *id)?.name.clone());
            let named_groups = wording.sentences.iter().flat_map(|it| &it.groups);
            wording.certified_names = named_groups.filter_map(name_of).collect();
            wording.correction = ranking.correction_sentences(&certified_ranking, &unit_names);
        }
        Ok(wording)
    }
}

/// `names` are those of the first sentence.
fn with_names(sentences: Vec<caucus::Sentence>, names: Vec<String>) -> Vec<Sentence> {
    let mut sentences: Vec<Sentence> = sentences.into_iter().map(Into::into).collect();
    if let Some(title) = sentences.first_mut() {
        title.names = names;
    }
    sentences
}

fn join_sentences<'s>(sentences: impl Iterator<Item = &'s Sentence>) -> String {
    caucus::with_full_stops(sentences.map(|it| &it.text))
}
