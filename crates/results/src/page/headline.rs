//! A ranking's sentences, seats and threshold in page documents.

use caucus::{ContestRules, Ranking, ResultRow};
use serde::Serialize;

use super::data_sets::to_fixed_point;
use crate::ContestResult;
use crate::announcement::{Announcement, Sentence};

/// Who leads in an area.
#[derive(Debug, Clone, Default, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(super) struct Headline {
    /// Who leads, in sentences. Empty while nothing is published.
    #[serde(rename = "headline")]
    sentences: Vec<Sentence>,
    /// The precincts under review whose figures cannot be right, if the seats differ without them.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    being_checked: Vec<NamedUnit>,
    /// In a whole contest with several seats or a threshold: who has them.
    #[serde(skip_serializing_if = "Option::is_none")]
    outcome: Option<PageOutcome>,
    /// In a whole contest: the words for this stage of the night. Pages show them instead of `headline`.
    #[serde(skip_serializing_if = "Option::is_none")]
    announcement: Option<Announcement>,
}

#[derive(Debug, Clone, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "PageNamedUnit"))]
struct NamedUnit {
    id: String,
    name: String,
}

impl Headline {
    pub(super) fn of_contest(contest: &ContestResult) -> Option<Self> {
        Some(Self {
            announcement: contest.announcement.clone(),
            ..Self::new(&contest.contest_rules, contest.ranking()?)
        })
    }

    pub(super) fn new(rules: &ContestRules, ranking: &Ranking) -> Self {
        let sentences = ranking.headline().into_iter().map(Sentence::from);
        let units = ranking.doubtful_units().iter().map(|unit| NamedUnit {
            id: unit.id.to_string(),
            name: unit.name.clone(),
        });
        Self {
            sentences: sentences.collect(),
            being_checked: units.collect(),
            outcome: PageOutcome::new(rules, ranking),
            announcement: None,
        }
    }
}

/// How a contest is won, and who has its seats.
#[derive(Debug, Clone, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct PageOutcome {
    /// How many candidates are elected.
    seats: u8,
    /// For how many candidates a voter may vote.
    marks: u8,
    /// For each group, best first: `in`, `tied` for the last seat, `short` of the threshold, `out`, or `never`.
    lines: Vec<&'static str>,
    threshold: Option<Threshold>,
}

#[derive(Debug, Clone, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "PageThreshold"))]
struct Threshold {
    /// Whether exactly the share is enough.
    inclusive: bool,
    /// Such as `2/3`.
    share: String,
    /// What it is a share of: `votes`, `ballots`, `ballots with a vote`, or the names of other numbers of the room.
    of: String,
    /// How many of these there are.
    base: u64,
    /// The fewest votes that are enough.
    votes: u64,
    /// The id of the answer that it tests; null in a race.
    answer: Option<String>,
    /// For each group, best first: its share of the base in percent. It is never rounded across the threshold.
    shares: Vec<String>,
}

/// How the answer in favour of a question stands in one county.
#[derive(Debug, Clone, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "PageSupport"))]
pub(super) struct CountySupport {
    /// Whether it would reach the threshold if only this county voted.
    reaches: bool,
    /// Its share of the county's base in percent. It is never rounded across the threshold.
    share: String,
    /// Its distance to the threshold, in whole points.
    points: u64,
}

impl CountySupport {
    /// `None` unless the contest is a question with a threshold, and the county has votes.
    pub(super) fn new(rules: &ContestRules, rows: &[ResultRow]) -> Option<Self> {
        let ranking = Ranking::of(rules, rows, &[]);
        let answer = ranking.yes_line()?;
        let threshold = ranking.votes_needed()?;
        let distance = to_fixed_point(&answer.total, 0).abs_diff(threshold.votes);
        Some(Self {
            reaches: ranking.winners().question_passed?,
            share: ranking.share_of_base(answer)?,
            points: distance.saturating_mul(100).checked_div(threshold.base)?,
        })
    }
}

impl PageOutcome {
    /// `None` if first place is the whole outcome.
    fn new(rules: &ContestRules, ranking: &Ranking) -> Option<Self> {
        let method = ranking.method();
        let threshold_rule = method.threshold();
        let threshold = threshold_rule.zip(ranking.votes_needed());
        let lines = ranking.lines().iter();
        (!method.is_plurality()).then(|| Self {
            seats: method.seats(),
            marks: method.marks_per_ballot(),
            lines: lines.clone().map(|it| it.seat.as_str()).collect(),
            threshold: threshold.map(|(rule, threshold)| Threshold {
                inclusive: rule.is_inclusive,
                share: rule.share.to_string(),
                of: rules.base_name(),
                base: threshold.base,
                votes: threshold.votes,
                answer: ranking.yes_line().map(|it| it.group.to_string()),
                shares: lines.filter_map(|it| ranking.share_of_base(it)).collect(),
            }),
        })
    }
}
