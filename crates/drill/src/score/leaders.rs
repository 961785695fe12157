//! Who leads on some sheets. No verdict depends on this.

use caucus::{Basis, Group, Results, Rules, Standing, Unit, Worksheet};
use serde::Serialize;

use super::records::Records;
use crate::sheets::votes;

/// Who leads in one of several contests.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct ContestLeaders {
    /// The contest's id.
    pub contest: String,
    /// Its name.
    pub contest_name: String,
    /// Who leads on the true sheets of the played units.
    pub true_leaders: Vec<String>,
    /// Who leads on their current reports.
    pub current_leaders: Vec<String>,
}

impl ContestLeaders {
    /// The leaders of every contest. Empty in an election without contests.
    pub(super) fn all(
        records: &Records,
        papers: &[(&Unit, &Worksheet)],
        reports: &[(&Unit, &Worksheet)],
    ) -> Vec<Self> {
        let contests = records.rules.parts().filter_map(|part| {
            let contest = part.contest()?;
            Some(Self {
                contest: contest.id.to_string(),
                contest_name: contest.name.clone(),
                true_leaders: leaders(records, part, papers),
                current_leaders: leaders(records, part, reports),
            })
        });
        contests.collect()
    }
}

/// The names of the candidates in first place in the contest `rules`: several in a tie, none without a vote.
pub(super) fn leaders(
    records: &Records,
    rules: &Rules,
    sheets: &[(&Unit, &Worksheet)],
) -> Vec<String> {
    let total = |group: &Group| {
        votes(
            rules,
            sheets.iter().map(|(_, sheet)| *sheet),
            &rules.whole_group(&group.id),
        )
    };
    let candidates: Vec<&Group> = rules
        .groups()
        .iter()
        .filter(|group| !group.id.is_write_ins() && total(group) > 0)
        .collect();
    if rules.award().is_none() {
        return first_by(&candidates, total);
    }
    // Delegates of different counties differ in worth.
    let counted = sheets
        .iter()
        .map(|(unit, sheet)| (*unit, *sheet, Standing::Received));
    let Ok(results) = Results::of(Basis::Reported, rules, &records.roster, counted) else {
        return Vec::new();
    };
    first_by(&candidates, |group| {
        let row = results
            .statewide
            .iter()
            .find(|row| row.group.as_ref() == Some(&group.id));
        row.map(|row| &row.sde)
    })
}

fn first_by<K: Ord>(candidates: &[&Group], key: impl Fn(&Group) -> K) -> Vec<String> {
    let most = candidates.iter().map(|group| key(group)).max();
    let first = candidates.iter().filter(|group| Some(key(group)) == most);
    first.map(|group| group.name.clone()).collect()
}
