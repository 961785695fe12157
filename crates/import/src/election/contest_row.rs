//! The rows of a table of contests, and their column `County`. It says where a contest is held, or only where a
//! candidate lives.

use std::collections::{BTreeMap, BTreeSet};

use files::text::{has_listed_word, is_listed_word, words};

use super::candidates::is_electable_name;
use super::contest_ids::name_key;
use super::{DelegateSettings, WinningRule};

/// One row, with the contest of the row above if it names none.
#[derive(Debug, Clone, Default)]
pub(super) struct ContestRow {
    pub(super) line: u64,
    pub(super) code: String,
    /// With its district, if the table has a column for it.
    pub(super) name: String,
    /// Whether it names the office of the row above without its district, which may mean that district or none.
    pub(super) inherits_district: bool,
    pub(super) county: String,
    /// Seats, marks and threshold.
    pub(super) winning_cells: [String; 3],
    /// Delegates, their rule, their threshold, the share that takes all, and the rounding.
    pub(super) delegate_cells: [String; 5],
    pub(super) blank_line_cell: String,
    pub(super) candidate: String,
}

impl ContestRow {
    pub(super) fn parse_winning_rule(&self) -> Result<WinningRule, String> {
        WinningRule::from_cells(self.winning_cells.each_ref().map(String::as_str))
    }

    pub(super) fn parse_delegates(&self) -> Result<DelegateSettings, String> {
        DelegateSettings::from_cells(self.delegate_cells.each_ref().map(String::as_str))
    }

    /// The name, or the code in a table without names.
    pub(super) fn display_name(&self) -> &str {
        if self.name.is_empty() {
            &self.code
        } else {
            &self.name
        }
    }
}

type CandidatesByCounty = BTreeMap<Vec<String>, BTreeSet<Vec<String>>>;

/// A county's name without the word for a county.
pub(super) fn county_key(name: &str) -> Vec<String> {
    let mut words = name_key(name);
    words.retain(|word| !is_listed_word(word, "county condado parish all statewide"));
    words
}

/// Whether the column says where contests are held: some have no county, or a county's office or own field.
pub(super) fn counties_limit_contests(rows: &[ContestRow]) -> bool {
    let contests = group_by_contest(rows);
    let has_county = |counties: &CandidatesByCounty| counties.keys().any(|it| !it.is_empty());
    let is_local = |(name, counties): (&Vec<String>, &CandidatesByCounty)| {
        let has_own_candidates =
            counties.len() > 1 && counties.values().all(|people| people.len() > 1);
        !has_county(counties) || has_own_candidates || has_listed_word(name, "county condado")
    };
    contests.values().any(has_county) && contests.iter().any(is_local)
}

/// Gives each county its own contest. A contest with the same candidate in several counties stays one.
pub(super) fn split_by_county(rows: &mut [ContestRow]) {
    let contests = group_by_contest(rows);
    let mut first_counties = BTreeMap::new();
    for row in rows {
        let Some(counties) = contests.get(&contest_key(row)).filter(|it| it.len() > 1) else {
            continue;
        };
        let people: Vec<_> = counties.values().flatten().collect();
        if people.iter().collect::<BTreeSet<_>>().len() < people.len() {
            let first_county = first_counties
                .entry((contest_key(row), words(&row.candidate)))
                .or_insert_with(|| row.county.clone());
            if *first_county != row.county {
                row.candidate.clear();
            }
        } else if !county_key(&row.county).is_empty() {
            row.name = format!("{}, {}", row.display_name(), row.county);
            if !row.code.is_empty() {
                row.code = format!("{} {}", row.code, row.county);
            }
        }
    }
}

fn contest_key(row: &ContestRow) -> Vec<String> {
    name_key(row.display_name())
}

fn group_by_contest(rows: &[ContestRow]) -> BTreeMap<Vec<String>, CandidatesByCounty> {
    let mut contests: BTreeMap<_, CandidatesByCounty> = BTreeMap::new();
    for row in rows.iter().filter(|row| !row.candidate.is_empty()) {
        let counties = contests.entry(contest_key(row)).or_default();
        let people = counties.entry(county_key(&row.county)).or_default();
        people.extend(is_electable_name(&row.candidate).then(|| words(&row.candidate)));
    }
    contests
}
