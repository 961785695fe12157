//! The contests of an election, each with its published votes and its leader.

use caucus::{Cell, ContestId, ElectionRules, Ranking};
use serde::Serialize;

use super::colours::Colours;
use super::data_sets::to_fixed_point;
use super::headline::Headline;
use crate::{ContestResult, ElectionResult};

/// The contests of an election.
#[derive(Debug, Clone, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Contests {
    /// The number of leaves that these figures come from.
    pub tree_size: u64,
    /// Whether an embargo is in force and nothing has been published yet. No contest has votes or a leader then.
    embargoed: bool,
    /// In the order of the paper. Empty if the rule file has no `contest` lines.
    #[serde(rename = "contests")]
    listed: Vec<ListedContest>,
}

/// One contest, by its published figures.
#[derive(Debug, Clone, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(super) struct ListedContest {
    id: String,
    name: String,
    /// Whether the candidates are the answers to a question.
    question: bool,
    /// The number of precincts whose sheets have it.
    precincts: u64,
    /// How many of them have published figures.
    released_precincts: u64,
    /// How many of these have figures in this contest that contradict each other.
    impossible: u64,
    /// The id of the candidate with the most votes. Null in a tie, and while no candidate has a vote. Write-ins and
    /// abstentions never lead.
    leader: Option<String>,
    /// The ids of the candidates who share the most votes. Empty unless there is a tie.
    tied: Vec<String>,
    #[serde(flatten)]
    headline: Headline,
    /// The most votes first, write-ins and abstentions last.
    candidates: Vec<Candidate>,
}

#[derive(Debug, Clone, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[cfg_attr(test, schemars(rename = "ListedCandidate"))]
struct Candidate {
    id: String,
    name: String,
    /// The sum of the columns that rank the candidates, in the published precincts.
    votes: u64,
    /// Its share in percent, as it is printed; empty if it has none.
    #[serde(skip_serializing_if = "Option::is_none")]
    share: Option<String>,
    withdrawn: bool,
    /// The number of its colour on the results page.
    colour: Option<usize>,
}

impl Contests {
    /// The contests of a whole election's released result.
    pub fn new(result: &ElectionResult, colours: &Colours) -> Self {
        Self {
            tree_size: result.state.log_head.size.get(),
            embargoed: result.state.awaits_first_publication,
            listed: list(result, colours),
        }
    }
}

/// Empty unless the result lists several contests.
pub(super) fn list(result: &ElectionResult, colours: &Colours) -> Vec<ListedContest> {
    let contests = result.contests().filter(|_| result.rules.has_contests());
    contests
        .filter_map(|it| ListedContest::new(it, colours))
        .collect()
}

impl ListedContest {
    fn new(contest: &ContestResult, colours: &Colours) -> Option<Self> {
        let rules = &*contest.contest_rules;
        let progress = contest.progress;
        let heading = rules.contest_heading()?;
        let without_votes = Ranking::of(rules, &[], &contest.withdrawn);
        let ranking = contest.ranking().unwrap_or(&without_votes);
        // Colours follow from all reports, and would tell who leads before anything is published.
        let is_shown = progress.included_count() > 0;
        let candidates = ranking.lines().iter().map(|line| Candidate {
            id: line.group.to_string(),
            name: line.name.clone(),
            votes: to_fixed_point(&line.total, 0),
            share: Some(ranking.share_of(&line.group).unwrap_or_default()),
            withdrawn: line.withdrawn,
            colour: (colours.number_of(&rules.group_in_report(&line.group))).filter(|_| is_shown),
        });
        let (leaders, _) = ranking.first_place();
        let mut leaders: Vec<String> = leaders.iter().map(|it| it.group.to_string()).collect();
        let headline = is_shown.then(|| Headline::of_contest(contest)).flatten();
        Some(Self {
            id: heading.id.to_string(),
            name: heading.name.clone(),
            question: rules.is_question(),
            precincts: progress.units,
            released_precincts: progress.included_count(),
            impossible: progress.impossible,
            leader: (leaders.len() == 1).then(|| leaders.pop()).flatten(),
            tied: leaders,
            headline: headline.unwrap_or_default(),
            candidates: candidates.collect(),
        })
    }
}

/// The ids of the contests of a whole election or of a sheet.
pub(super) fn ids(rules: &ElectionRules) -> impl Iterator<Item = ContestId> {
    let contests = rules.contests_in_order();
    contests.filter_map(|it| Some(it.contest_heading()?.id))
}

/// Whether an act that names these cells concerns a contest. One that names none, or the room, concerns all.
pub(super) fn concerns_contest<'c>(
    contest: ContestId,
    cells: impl Iterator<Item = &'c Cell>,
) -> bool {
    let rows = cells.map(|cell| ContestId::parse_row(cell.group.as_ref()?));
    let mut contests = rows.peekable();
    contests.peek().is_none() || contests.any(|entry| entry.is_none_or(|(id, _)| id == contest))
}
