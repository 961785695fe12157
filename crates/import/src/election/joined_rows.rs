//! Makes one precinct of several rows, as in results with a row for each candidate, or a list with a row for each
//! split, street or district.
//!
//! Rows with the same name may also be different precincts. They are joined only if the list shows that they are not,
//! or if a person says so.

use std::collections::{BTreeMap, BTreeSet};

use files::text::{self, words};
use spreadsheet::{Row, Table, is_sum_label};

use super::column_kind::header_words;
use super::profile::is_wordlike;
use super::{Precinct, Problem};

const CANDIDATE_WORDS: &str = "candidate candidato choice";

/// Words in the names of the other columns that say which result a row has.
const RESULT_WORDS: &str = "office contest race party mode method type";

/// How the voters or delegates in the rows of one precinct are counted.
#[derive(Debug, Clone, Copy, PartialEq, Eq, derive_more::Display)]
#[display(rename_all = "kebab-case")]
pub enum JoinRows {
    /// Each row repeats the number of the whole precinct.
    Once,
    /// Each row has the number of a part.
    Add,
}

/// The columns in which the rows of one precinct differ.
pub(super) struct DetailColumns {
    /// Those that say which result a row has. Empty if the list has no column of candidates.
    results: Vec<usize>,
    /// Those that name a part of a precinct.
    splits: Vec<usize>,
}

impl DetailColumns {
    pub(super) fn new(table: &Table) -> Self {
        let mut results = Vec::new();
        let mut splits = Vec::new();
        let mut has_candidates = false;
        for (index, name) in table.header().iter().enumerate() {
            let header = header_words(name);
            let header_has = |keywords| text::has_listed_word(&header, keywords);
            let is_candidate =
                header_has(CANDIDATE_WORDS) && table.column_values(index).any(is_wordlike);
            has_candidates |= is_candidate;
            // A district after the office is the office's. Before it, it may number its precincts anew.
            if header_has("split") {
                splits.push(index);
            } else if is_candidate
                || header_has(RESULT_WORDS)
                || !results.is_empty() && header_has("district")
            {
                results.push(index);
            }
        }
        results.retain(|_| has_candidates);
        Self { results, splits }
    }

    pub(super) fn contains(&self, index: usize) -> bool {
        self.results.contains(&index) || self.splits.contains(&index)
    }

    pub(super) fn cells<'a>(&self, row: Row<'a>) -> Vec<&'a str> {
        let indexes = self.results.iter().chain(&self.splits);
        indexes.map(|index| row.cell(*index)).collect()
    }
}

/// The rows of a list, grouped by their county, code and name.
pub(super) struct RowsByPrecinct<'a> {
    rows: Vec<Row<'a>>,
    column_count: usize,
    columns: DetailColumns,
    row_sets: Vec<Vec<&'a Precinct>>,
}

impl<'a> RowsByPrecinct<'a> {
    pub(super) fn new(table: &'a Table, precincts: &'a [Precinct]) -> Self {
        let mut set_indexes = BTreeMap::new();
        let mut row_sets: Vec<Vec<&Precinct>> = Vec::new();
        for precinct_row in precincts {
            let key = [&precinct_row.county, &precinct_row.code, &precinct_row.name]
                .map(|text| text.to_lowercase());
            let index = *set_indexes.entry(key).or_insert(row_sets.len());
            match row_sets.get_mut(index) {
                Some(row_set) => row_set.push(precinct_row),
                None => row_sets.push(vec![precinct_row]),
            }
        }
        Self {
            rows: table.rows().collect(),
            column_count: table.header().len(),
            columns: DetailColumns::new(table),
            row_sets,
        }
    }

    /// Whether the list shows that each group is one precinct, and leaves no doubt about its number.
    pub(super) fn can_join(&self) -> bool {
        let mut precinct_rows = self.multi_row_sets().flatten();
        let are_splits = !self.columns.splits.is_empty()
            && !self.has_several_districts()
            && precinct_rows.all(|precinct_row| precinct_row.delegates_or_voters.is_none());
        // Two precincts with one name would have the same candidates.
        let has_each_result_once = |row_set: &Vec<&'a Precinct>| {
            let mut results_seen = BTreeSet::new();
            let mut rows = row_set.iter().filter_map(|it| self.rows.get(it.row_index));
            rows.all(|row| results_seen.insert(self.columns.cells(*row)))
                && repeated_size(row_set).is_ok()
        };
        let are_results = !self.columns.results.is_empty()
            && self.multi_row_sets().count().saturating_mul(2) >= self.row_sets.len()
            && self.multi_row_sets().all(has_each_result_once);
        are_splits || are_results
    }

    /// Whether the rows of some precinct differ in their district. The column then has no districts of precincts.
    pub(super) fn has_several_districts(&self) -> bool {
        let mut pairs = self.multi_row_sets().flat_map(|it| it.array_windows::<2>());
        pairs.any(|[one, next]| one.district != next.district)
    }

    /// One precinct for each group, with the contests of all its rows.
    pub(super) fn join(&self, mode: JoinRows, problems: &mut Vec<Problem>) -> Vec<Precinct> {
        let has_several_districts = self.has_several_districts();
        let mut precincts = Vec::new();
        for row_set in &self.row_sets {
            let Some(mut precinct) = row_set.first().copied().cloned() else {
                continue;
            };
            match mode {
                JoinRows::Add => precinct.delegates_or_voters = self.summed_size(row_set),
                JoinRows::Once => match repeated_size(row_set) {
                    Ok(size) => precinct.delegates_or_voters = size,
                    Err(problem) => problems.push(problem),
                },
            }
            for part in row_set.iter().skip(1) {
                precinct.contests_text.push(';');
                precinct.contests_text.push_str(&part.contests_text);
                precinct.convention_delegates =
                    precinct.convention_delegates.or(part.convention_delegates);
                precinct.state_delegates = precinct.state_delegates.or(part.state_delegates);
            }
            if has_several_districts {
                precinct.district.clear();
            }
            precincts.push(precinct);
        }
        precincts
    }

    /// Adds up the parts. Results repeat them for each candidate, and a row with their total repeats them too.
    fn summed_size(&self, row_set: &[&Precinct]) -> Option<u64> {
        let mut sums: BTreeMap<(bool, Vec<&str>), u64> = BTreeMap::new();
        for precinct_row in row_set {
            if let Some(size) = precinct_row.delegates_or_voters
                && let Some(row) = self.rows.get(precinct_row.row_index)
            {
                let is_total = (0..self.column_count)
                    .any(|index| is_sum_label(&words(row.cell(index)), |_| false));
                let result = self.columns.results.iter().map(|index| row.cell(*index));
                let sum = sums.entry((is_total, result.collect())).or_default();
                *sum = sum.saturating_add(size);
            }
        }
        sums.into_values().max()
    }

    fn multi_row_sets(&self) -> impl Iterator<Item = &Vec<&'a Precinct>> {
        self.row_sets.iter().filter(|row_set| row_set.len() > 1)
    }
}

/// The number that the rows of one precinct repeat. Rows without a number are ignored.
fn repeated_size(row_set: &[&Precinct]) -> Result<Option<u64>, Problem> {
    let rows = row_set.iter();
    let mut sizes = rows.filter_map(|it| Some((it.delegates_or_voters?, *it)));
    let Some((size, first_row)) = sizes.next() else {
        return Ok(None);
    };
    let Some((other_size, precinct_row)) = sizes.find(|(other_size, _)| *other_size != size) else {
        return Ok(Some(size));
    };
    let what = format!(
        "`{}` has {other_size} here and {size} in line {}; correct one number, or give --join-rows add if each line has the \
         number of a part",
        precinct_row.name, first_row.line
    );
    Err(Problem::new(precinct_row.line, what))
}
