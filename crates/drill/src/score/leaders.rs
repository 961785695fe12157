//! Who leads on some sheets. No verdict depends on this.

use caucus::{
    Basis, ContestRules, Line, Ranking, Results, Seat, Standing, Unit, Worksheet, with_full_stops,
};
use serde::Serialize;

use super::Records;

type Sheets<'s> = [(&'s Unit, &'s Worksheet)];

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct ContestLeaders {
    pub contest: String,
    pub contest_name: String,
    /// Who leads on the true sheets of the played units.
    pub true_leaders: Vec<String>,
    /// Who leads on their current reports.
    pub current_leaders: Vec<String>,
}

impl ContestLeaders {
    /// The leaders of every contest. Empty in an election without contests.
    pub(super) fn all(records: &Records, papers: &Sheets<'_>, reports: &Sheets<'_>) -> Vec<Self> {
        let contests = records.rules.contests_in_order().filter_map(|part| {
            let contest = part.contest_heading()?;
            Some(Self {
                contest: contest.id.to_string(),
                contest_name: contest.name.clone(),
                true_leaders: records.leader_names(part, papers),
                current_leaders: records.leader_names(part, reports),
            })
        });
        contests.collect()
    }
}

/// The national delegates of one count, in sentences.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct ContestDelegates {
    /// The name of the contest, or the election's title.
    pub name: String,
    /// On the true sheets of the played units.
    pub true_delegates: String,
    /// On their current reports.
    pub current_delegates: String,
}

impl ContestDelegates {
    pub(super) fn all(records: &Records, papers: &Sheets<'_>, reports: &Sheets<'_>) -> Vec<Self> {
        let contests = records.rules.contests_in_order();
        let parts = contests.filter(|it| it.delegate_rule_of_count().is_some());
        let describe = |part, sheets| {
            let ranking = records.ranking(part, sheets);
            with_full_stops(ranking.iter().flat_map(|it| it.national_sentences(true)))
        };
        let contests = parts.map(|part| Self {
            name: part
                .contest_heading()
                .map_or_else(|| part.title(), |it| &it.name)
                .to_owned(),
            true_delegates: describe(part, papers),
            current_delegates: describe(part, reports),
        });
        contests.collect()
    }
}

impl Records {
    /// The names of the candidates who have the seats in the contest `rules`: several in a tie, none without a vote.
    pub(super) fn leader_names(&self, rules: &ContestRules, sheets: &Sheets<'_>) -> Vec<String> {
        let ranking = self.ranking(rules, sheets);
        let seated_lines = ranking.iter().flat_map(Ranking::seat_claimants);
        let name = |line: &Line| {
            if line.seat == Seat::BelowThreshold {
                format!("{} (not enough)", line.name)
            } else {
                line.name.clone()
            }
        };
        seated_lines.map(name).collect()
    }

    fn ranking(&self, rules: &ContestRules, sheets: &Sheets<'_>) -> Option<Ranking> {
        let parts = sheets.iter();
        let parts = parts.filter_map(|(unit, sheet)| Some((*unit, sheet.of_contest(rules)?)));
        let parts: Vec<(&Unit, Worksheet)> = parts.collect();
        let entries = parts
            .iter()
            .map(|(unit, sheet)| (*unit, sheet, Standing::ReportedOnce));
        let results = Results::of(Basis::Reported, rules, &self.roster, entries).ok()?;
        Some(Ranking::of_contest(
            (rules, &self.roster),
            &results,
            &caucus::PartyDecisions::default(),
            std::iter::empty(),
        ))
    }
}
