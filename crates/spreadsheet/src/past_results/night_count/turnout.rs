//! Matches the rows of a file of turnout with the precincts of a file of votes. A row goes to exactly one precinct, or
//! is named in a warning.

use std::collections::BTreeMap;
use std::path::Path;

use super::sums::has_sum_label;
use super::votes::{ListedPrecinct, Turnout, VotesFile, line_warning, name_key};
use crate::past_results::stem_of;
use crate::{FieldError, Row, Table, TableError};

pub(super) fn add_turnout(file: &Path, votes: &mut VotesFile<'_>) -> Result<(), TableError> {
    let table = Table::read(file, &["county"])?;
    let name = stem_of(file);
    let index = PrecinctIndex::new(&votes.precincts);
    let mut unmatched_rows = Vec::new();
    let mut sum_lines = Vec::new();
    for row in table.rows() {
        let position = index.find(row, &votes.precincts);
        match position.and_then(|position| votes.precincts.get_mut(position)) {
            Some(precinct) if precinct.turnout.is_some() => {
                let name = precinct.row.text("precinct").to_owned();
                return Err(row.error("", FieldError::DuplicateId(name)));
            }
            Some(precinct) => precinct.turnout = Some(parse_turnout(row)?),
            None if has_sum_label(row) => sum_lines.push(row.line()),
            None => unmatched_rows.push(row.line()),
        }
    }
    let precincts = votes.precincts.iter();
    let unchecked = precincts.filter(|it| it.turnout.unwrap_or_default().attended.is_none());
    let unchecked_lines = unchecked.map(|precinct| precinct.row.line()).collect();
    let no_match_text = format!(
        "not used, because no single precinct of `{}` has this county, id and name",
        votes.name
    );
    let unchecked_text = format!(
        "not checked against turnout, because `{name}` has no `attended` or `voters` for the precinct"
    );
    let warnings = &mut votes.warnings;
    warnings.extend(table.warnings());
    warnings.extend(line_warning(&name, sum_lines, "left out as totals"));
    warnings.extend(line_warning(&name, unmatched_rows, &no_match_text));
    warnings.extend(line_warning(&votes.name, unchecked_lines, &unchecked_text));
    Ok(())
}

fn parse_turnout(row: Row<'_>) -> Result<Turnout, TableError> {
    let number = |field| row.optional_count(field);
    Ok(Turnout {
        registered: number("registered")?,
        attended: number("attended")?.or(number("voters")?),
        rejected: number("rejected")?,
    })
}

/// What a row says about its precinct, apart from the county.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum PrecinctKey {
    /// Without leading zeros, which spreadsheets drop.
    Id(String),
    Name(String),
    /// Nothing, which is enough in a count by county.
    WholeCounty,
}

impl PrecinctKey {
    fn id(id: &str) -> Self {
        Self::Id(id.trim_start_matches('0').to_lowercase())
    }
}

/// The places of the precincts in their file, by county and reference. The empty county has all of them.
struct PrecinctIndex {
    positions: BTreeMap<(String, PrecinctKey), Vec<usize>>,
    has_ids: bool,
}

impl PrecinctIndex {
    fn new(precincts: &[ListedPrecinct<'_>]) -> Self {
        let mut positions: BTreeMap<_, Vec<usize>> = BTreeMap::new();
        for (position, precinct) in precincts.iter().enumerate() {
            for county in [precinct.county.as_str(), ""] {
                let id = PrecinctKey::id(precinct.id());
                let name = PrecinctKey::Name(precinct.name.clone());
                for precinct_key in [id, name, PrecinctKey::WholeCounty] {
                    let key = (county.to_owned(), precinct_key);
                    positions.entry(key).or_default().push(position);
                }
            }
        }
        let has_ids = precincts.iter().any(|precinct| !precinct.id().is_empty());
        Self { positions, has_ids }
    }

    fn find(&self, row: Row<'_>, precincts: &[ListedPrecinct<'_>]) -> Option<usize> {
        let id = row.text("precinct_id");
        let name = name_key(row.text("precinct"));
        let county = name_key(row.text("county"));
        let lookup = |precinct_key| self.positions.get(&(county.clone(), precinct_key));
        let name_matches = lookup(PrecinctKey::Name(name.clone()));
        let positions = match (id, name.as_str()) {
            ("", "") => lookup(PrecinctKey::WholeCounty),
            _ if id.is_empty() || !self.has_ids => name_matches,
            _ => lookup(PrecinctKey::id(id)),
        }?;
        let is_exact = |position: &usize| {
            !id.is_empty() && precincts.get(*position).is_some_and(|it| it.id() == id)
        };
        let is_only = positions.len() == 1;
        let mut positions = positions.iter().filter(|it| is_only || is_exact(it));
        let position = *positions.next().filter(|_| positions.next().is_none())?;
        // The id of one precinct with the name of another one fits neither.
        let fits_name = name_matches.is_none_or(|it| it.contains(&position));
        fits_name.then_some(position)
    }
}
