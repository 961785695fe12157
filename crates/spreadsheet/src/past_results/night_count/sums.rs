//! Removes the rows of a count that add up other rows. If they stayed, votes would be counted twice.

use std::collections::BTreeMap;

use files::text::{is_listed_word, words};

use super::votes::{ListedPrecinct, VotesFile, line_warning};
use crate::{Row, is_sum_label};

/// Rows about the whole precinct that public files list among the candidates.
const NON_CANDIDATES: &str = "ballots-cast total-ballots total-ballots-cast registered-voters";

/// With fewer votes, or fewer precincts in the area, a precinct can equal all others by chance.
const MIN_VOTES: u64 = 100;
const MIN_PRECINCTS: usize = 4;

/// Removes sums by their labels, then by their figures, and adds warnings that name the lines.
pub(super) fn remove_sum_rows(file: &mut VotesFile<'_>) {
    let mut sum_lines = Vec::new();
    let mut doubtful_lines = Vec::new();
    // A count by county may call each county's only row `Total`.
    let is_by_county = file.precincts.iter().all(|it| has_sum_label(it.row));
    for precinct in &mut file.precincts {
        let is_statewide =
            precinct.county.is_empty() || is_sum_label(&words(&precinct.county), |_| true);
        let is_sum = has_sum_label(precinct.row) && (is_statewide || !is_by_county);
        let sums = precinct.votes.extract_if(.., |candidate, _| {
            is_sum
                || is_listed_word(candidate, NON_CANDIDATES)
                || is_sum_label(&words(candidate), |_| false)
        });
        sum_lines.extend(sums.map(|(_, (row, _))| row.line()));
    }
    file.precincts.retain(|precinct| !precinct.votes.is_empty());
    for county in file.precincts.chunk_by_mut(|a, b| a.county == b.county) {
        clear_sum_precinct(county, &mut sum_lines, &mut doubtful_lines);
    }
    file.precincts.retain(|precinct| !precinct.votes.is_empty());
    clear_sum_precinct(&mut file.precincts, &mut sum_lines, &mut doubtful_lines);
    file.precincts.retain(|precinct| !precinct.votes.is_empty());
    doubtful_lines.dedup();
    let name = &file.name;
    let warnings = &mut file.warnings;
    warnings.extend(line_warning(name, sum_lines, "left out as totals"));
    let message = "counted as a precinct, but its votes equal those of the others together; delete its rows if they are totals";
    warnings.extend(line_warning(name, doubtful_lines, message));
}

/// Whether county, id or name call a row a sum.
pub(super) fn has_sum_label(row: Row<'_>) -> bool {
    let county = words(row.text("county"));
    let is_county_word = |word: &str| county.iter().any(|it| it == word);
    let is_label = |field| is_sum_label(&words(row.text(field)), is_county_word);
    is_label("county") || is_label("precinct_id") || is_label("precinct")
}

/// Empties the precinct that has half of each candidate's votes in an area, unless that may be chance.
fn clear_sum_precinct(
    area: &mut [ListedPrecinct<'_>],
    sum_lines: &mut Vec<u64>,
    doubtful_lines: &mut Vec<u64>,
) {
    let mut totals: BTreeMap<String, u64> = BTreeMap::new();
    for (candidate, (_, votes)) in area.iter().flat_map(|precinct| &precinct.votes) {
        let total = totals.entry(candidate.clone()).or_default();
        *total = total.saturating_add(*votes);
    }
    totals.retain(|_, total| *total > 0);
    let has_votes = |it: &&ListedPrecinct<'_>| it.votes.values().any(|(_, votes)| *votes > 0);
    let precinct_count = area.iter().filter(has_votes).count();
    let is_half = |precinct: &&mut ListedPrecinct<'_>| {
        let doubled_votes = |candidate| {
            let (_, votes) = precinct.votes.get(candidate)?;
            votes.checked_mul(2)
        };
        let mut sums = totals.iter();
        precinct_count > 1 && sums.all(|(name, sum)| doubled_votes(name) == Some(*sum))
    };
    let halves = area.iter_mut().filter(is_half);
    let Some(sum) = halves.max_by_key(|it| is_named_as_area(it)) else {
        return;
    };
    let votes = sum.votes.values().map(|(_, votes)| *votes);
    let votes = votes.fold(0, u64::saturating_add);
    if is_named_as_area(sum)
        || votes >= MIN_VOTES && precinct_count >= MIN_PRECINCTS && totals.len() > 1
    {
        sum_lines.extend(sum.votes.values().map(|(row, _)| row.line()));
        sum.votes.clear();
    } else if precinct_count > 2 {
        doubtful_lines.push(sum.row.line());
    }
}

fn is_named_as_area(precinct: &ListedPrecinct<'_>) -> bool {
    let name = precinct.name.as_str();
    ["", "all", "all-precincts", "countywide", "statewide"].contains(&name)
        || name.ends_with("-county")
}
