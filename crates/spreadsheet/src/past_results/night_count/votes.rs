//! Groups the rows of a file of votes by precinct.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use files::text::{joined, words};

use crate::past_results::stem_of;
use crate::{FieldError, Row, Table, TableError, short_list};

pub(super) const VOTE_COLUMNS: [&str; 4] = ["county", "precinct", "candidate", "votes"];

const MAX_LINES: usize = 5;

pub(super) struct VotesFile<'a> {
    pub(super) name: String,
    pub(super) precincts: Vec<ListedPrecinct<'a>>,
    pub(super) warnings: Vec<String>,
}

/// The rows of one precinct. County, name and candidates are in the form of [`name_key`].
pub(super) struct ListedPrecinct<'a> {
    /// The first of them.
    pub(super) row: Row<'a>,
    pub(super) county: String,
    pub(super) name: String,
    pub(super) votes: BTreeMap<String, (Row<'a>, u64)>,
    pub(super) turnout: Option<Turnout>,
}

/// A precinct's row in a file of turnout.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Turnout {
    pub(super) registered: Option<u64>,
    pub(super) attended: Option<u64>,
    pub(super) rejected: Option<u64>,
}

impl<'a> VotesFile<'a> {
    pub(super) fn read(
        path: &Path,
        table: &'a Table,
        office: Option<&str>,
    ) -> Result<Self, TableError> {
        let mut precincts = BTreeMap::new();
        for row in rows_of_office(path, table, office)? {
            let county = name_key(row.text("county"));
            let name = name_key(row.text("precinct"));
            let id_or_name = match row.text("precinct_id") {
                "" => name.clone(),
                id => id.to_owned(),
            };
            let precinct = precincts
                .entry((county.clone(), id_or_name))
                .or_insert_with(|| ListedPrecinct {
                    row,
                    county,
                    name,
                    votes: BTreeMap::new(),
                    turnout: None,
                });
            let candidate = row.text("candidate");
            let votes = (row, row.count("votes")?);
            if precinct.votes.insert(name_key(candidate), votes).is_some() {
                return Err(row.error("candidate", FieldError::GroupTwice(candidate.to_owned())));
            }
        }
        Ok(Self {
            name: stem_of(path),
            precincts: precincts.into_values().collect(),
            warnings: table.warnings().collect(),
        })
    }

    /// Whether two counties have a precinct with the same id.
    pub(super) fn repeats_ids(&self) -> bool {
        let mut unique = BTreeSet::new();
        let mut ids = self.precincts.iter().map(ListedPrecinct::id);
        ids.any(|id| !id.is_empty() && !unique.insert(id))
    }
}

impl ListedPrecinct<'_> {
    /// Empty if the file has no ids.
    pub(super) fn id(&self) -> &str {
        self.row.text("precinct_id")
    }
}

/// The votes for different offices must not be added.
fn rows_of_office<'a>(
    path: &Path,
    table: &'a Table,
    office: Option<&str>,
) -> Result<Vec<Row<'a>>, TableError> {
    let mut offices: BTreeSet<&str> = table.rows().map(|row| row.text("office")).collect();
    offices.remove("");
    let mut rows: Vec<Row<'a>> = table.rows().collect();
    match office.map(name_key) {
        _ if offices.is_empty() => return Ok(rows),
        None if offices.len() == 1 => {}
        office => rows.retain(|row| Some(name_key(row.text("office"))) == office),
    }
    if rows.is_empty() {
        return Err(TableError::OfficeNotChosen {
            path: path.display().to_string(),
            offices: format!("`{}`", joined(offices, "`, `")),
        });
    }
    Ok(rows)
}

/// A warning about these lines of a file; `None` if there are none.
pub(super) fn line_warning(file: &str, mut lines: Vec<u64>, message: &str) -> Option<String> {
    lines.sort_unstable();
    let numbers: Vec<String> = lines.iter().map(u64::to_string).collect();
    let list = short_list(&numbers, MAX_LINES);
    let noun = if lines.len() == 1 { "line" } else { "lines" };
    (!lines.is_empty()).then(|| format!("`{file}`, {noun} {list}: {message}"))
}

/// A name in the form in which it is compared.
pub(super) fn name_key(name: &str) -> String {
    words(name).join("-")
}
