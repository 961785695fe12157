//! The list of all precincts, for county pages and the search.

use caucus::{ContestRules, GroupId, Ranking, ResultRow, Score, Unit, Worksheet};
use ledger::{Fault, Tables, View};
use serde::Serialize;

use super::state_word;
use crate::Summary;

/// Every unit, ascending by id.
#[derive(Debug, Clone, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "PagePrecincts"))]
pub struct Precincts {
    /// The number of leaves that the list comes from.
    pub tree_size: u64,
    units: Vec<ListedUnit>,
    /// The precincts that have left the list, with the state `closed` or `merged`. Absent if there are none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    removed: Vec<ListedUnit>,
}

#[derive(Debug, Clone, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "PageListed"))]
struct ListedUnit {
    id: String,
    name: String,
    /// The id of its county or pool.
    area: String,
    /// `silent`, `unpublished`, or the standing of a published unit: `received`, `verified` or `held`.
    state: &'static str,
    /// Whether its figures are published and cannot be right.
    impossible: bool,
    /// True if it is `silent` because registrars have voided its report. Absent otherwise.
    #[serde(skip_serializing_if = "Option::is_none")]
    voided: Option<bool>,
    /// Absent unless it is published, and in the list of a whole election with contests.
    #[serde(skip_serializing_if = "Option::is_none")]
    lead: Option<Lead>,
}

/// First place in one unit: by votes, or in an award by the people of the final alignment.
#[derive(Debug, Clone, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "PageLead"))]
struct Lead {
    /// The ids of the groups in first place: several in a tie, and none if no candidate has a vote.
    groups: Vec<String>,
    /// The votes of each of them.
    value: u64,
    /// The votes of all groups.
    sum: u64,
}

impl Precincts {
    /// `view` must be the one from which the summary was read. It gives only the voids, and the sheets, which a whole
    /// election with contests does not need.
    pub fn read<T: Tables>(view: &View<'_, T>, summary: &Summary) -> Result<Self, Fault> {
        let contest = summary.rules.only_contest();
        let sheets = contest.map(|_| summary.read_sheets(view));
        let sheets = sheets.transpose()?.unwrap_or_default();
        let voided_units = view.voided_units()?;
        let listed = |unit: &Unit, state| ListedUnit {
            id: unit.id.to_string(),
            name: unit.name.clone(),
            area: summary.state.whole_roster.area_of(unit).to_owned(),
            state,
            impossible: false,
            voided: None,
            lead: None,
        };
        let units = summary.precincts().enumerate().map(|(index, it)| {
            let sheet = sheets.get(index).and_then(Option::as_ref);
            ListedUnit {
                impossible: it.is_impossible,
                voided: voided_units.contains(&it.unit.id).then_some(true),
                lead: contest
                    .zip(sheet)
                    .map(|(rules, sheet)| Lead::new(rules, sheet)),
                ..listed(it.unit, state_word(it.standing, it.release))
            }
        });
        let removed = summary.removed_units().map(|it| {
            let state = it.merged_into.as_ref().map_or("closed", |_| "merged");
            listed(&it.unit, state)
        });
        Ok(Self {
            tree_size: summary.state.log_head.size.get(),
            units: units.collect(),
            removed: removed.collect(),
        })
    }
}

impl Lead {
    fn new(rules: &ContestRules, sheet: &Worksheet) -> Self {
        let final_columns = rules.award().map(|award| &award.inputs().last);
        let vote_columns = final_columns.unwrap_or_else(|| rules.form().result_sum());
        let rows = rules.groups().iter().map(|group| ResultRow {
            group: Some(group.id.clone()),
            numbers: Vec::new(),
            sde: Score::zero(),
        });
        let votes_of = |group: &GroupId| sheet.sum_of_group(vote_columns, group);
        let number = |row: &ResultRow| row.group.as_ref().map_or(0, votes_of);
        let ranking = Ranking::by_number(rules, &rows.collect::<Vec<_>>(), number);
        let (leaders, _) = ranking.first_place();
        Self {
            groups: leaders.iter().map(|line| line.group.to_string()).collect(),
            value: leaders.first().map_or(0, |line| votes_of(&line.group)),
            sum: sheet.total(vote_columns),
        }
    }
}
