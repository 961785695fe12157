//! The contests of an election, each with its published votes and its leader.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use caucus::{Basis, Cell, ContestId, GroupId, Rules};
use ledger::{Fault, Tables, UnitSummary, View};
use serde::Serialize;

use super::colours::Colours;
use super::units::{is_published, summaries};

/// The contests of an election.
#[derive(Debug, Clone, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Contests {
    /// The number of leaves that these figures come from.
    pub tree_size: u64,
    /// Whether the figures are under embargo. No contest has votes or a leader then.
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
    /// The number of precincts whose sheets have it.
    precincts: u64,
    /// How many of them have published figures.
    released_precincts: u64,
    /// How many of these have figures in this contest that contradict each other.
    impossible: u64,
    /// The id of the candidate with the most votes. Null in a tie, and while no candidate has a vote. Write-ins never
    /// lead.
    leader: Option<String>,
    /// The ids of the candidates who share the most votes. Empty unless there is a tie.
    tied: Vec<String>,
    /// The most votes first, and write-ins last.
    candidates: Vec<Candidate>,
}

#[derive(Debug, Clone, Serialize)]
#[cfg_attr(
    test,
    derive(schemars::JsonSchema),
    schemars(rename = "ListedCandidate")
)]
struct Candidate {
    id: String,
    name: String,
    /// The sum of the columns that rank the candidates, in the published precincts.
    votes: u64,
    withdrawn: bool,
    /// The number of its colour on the results page.
    colour: Option<usize>,
}

/// How many precincts have a contest, and how many of them are published.
#[derive(Debug, Clone, Copy, Default)]
struct Coverage {
    precincts: u64,
    released: u64,
    impossible: u64,
}

impl Contests {
    /// The contests of the whole election that `view` shows. `None` before the first manifest.
    pub fn read<T: Tables>(view: &View<'_, T>, colours: &Colours) -> Result<Option<Self>, Fault> {
        let (Some(roster), Some(rules)) = (view.shared_roster()?, view.shared_rules()?) else {
            return Ok(None);
        };
        Ok(Some(Self {
            tree_size: view.tree_size()?.get(),
            embargoed: view.is_embargoed()?,
            listed: list(view, &rules, &summaries(view, &roster)?, colours)?,
        }))
    }
}

/// The contests of `rules`. `units` are all units of the election but the canary.
pub(super) fn list<T: Tables>(
    view: &View<'_, T>,
    rules: &Rules,
    units: &[UnitSummary<'_>],
    colours: &Colours,
) -> Result<Vec<ListedContest>, Fault> {
    if !rules.has_contests() {
        return Ok(Vec::new());
    }
    let mut covered: BTreeMap<ContestId, Coverage> = BTreeMap::new();
    for summary in units {
        for id in ids(rules.of_unit(summary.unit)) {
            let coverage = covered.entry(id).or_default();
            coverage.precincts += 1;
            coverage.released += u64::from(is_published(summary));
            if summary.is_impossible && is_published(summary) {
                let view = view.of_contest(Some(id));
                coverage.impossible += u64::from(view.has_impossible_cells(summary.unit)?);
            }
        }
    }
    let mut listed = Vec::new();
    for part in rules.parts() {
        let Some(heading) = part.contest() else {
            continue;
        };
        let coverage = covered.get(&heading.id).copied().unwrap_or_default();
        let view = view.of_contest(Some(heading.id));
        let colours = Some(colours).filter(|_| coverage.released > 0);
        let (candidates, mut leaders) = ranked(&view, part, colours)?;
        listed.push(ListedContest {
            id: heading.id.to_string(),
            name: heading.name.clone(),
            precincts: coverage.precincts,
            released_precincts: coverage.released,
            impossible: coverage.impossible,
            leader: (leaders.len() == 1).then(|| leaders.pop()).flatten(),
            tied: leaders,
            candidates,
        });
    }
    Ok(listed)
}

/// The ids of the contests of a whole election or of a sheet.
pub(super) fn ids(rules: &Rules) -> impl Iterator<Item = ContestId> {
    rules.parts().filter_map(Rules::contest).map(|it| it.id)
}

/// Whether an act that names these cells concerns a contest. One that names none, or the room, concerns all.
pub(super) fn is_about<'c>(contest: ContestId, cells: impl Iterator<Item = &'c Cell>) -> bool {
    let mut owners = cells
        .map(|cell| ContestId::split(cell.group.as_ref()?))
        .peekable();
    owners.peek().is_none() || owners.any(|owner| owner.is_none_or(|(id, _)| id == contest))
}

/// The candidates of one contest, and the ids of those with the most votes. `colours` is `None` while no precinct of
/// the contest is published: colours follow from all reports, and would tell who leads.
fn ranked<T: Tables>(
    view: &View<'_, T>,
    part: &Rules,
    colours: Option<&Colours>,
) -> Result<(Vec<Candidate>, Vec<String>), Fault> {
    let released = colours.map(|_| view.released_results(Basis::Reported));
    let released = released.transpose()?.flatten();
    let rows = released.iter().flat_map(|it| &it.results.statewide);
    let votes: BTreeMap<&GroupId, u64> = rows
        .filter_map(|row| Some((row.group.as_ref()?, row.of(part, part.form().result()))))
        .collect();
    let votes_of = |id: &GroupId| votes.get(id).copied().unwrap_or_default();
    let mut groups: Vec<_> = part.groups().iter().collect();
    groups.sort_by_key(|group| (group.id.is_write_ins(), Reverse(votes_of(&group.id))));
    let most = groups.first().map_or(0, |group| votes_of(&group.id));
    let named = groups.iter().filter(|group| !group.id.is_write_ins());
    let leaders = named.filter(|group| most > 0 && votes_of(&group.id) == most);
    let withdrawn = view.withdrawn_groups()?;
    let candidates = groups.iter().map(|group| Candidate {
        id: group.id.to_string(),
        name: group.name.clone(),
        votes: votes_of(&group.id),
        withdrawn: withdrawn.contains(&group.id),
        colour: colours.and_then(|colours| colours.of(&part.whole_group(&group.id))),
    });
    let leaders = leaders.map(|group| group.id.to_string());
    Ok((candidates.collect(), leaders.collect()))
}
