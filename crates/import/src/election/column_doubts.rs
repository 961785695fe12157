//! Finds the guesses of columns that a person must make, because a wrong one would change an outcome.

use spreadsheet::Table;

use super::districts::is_congressional_heading;
use super::profile::ColumnProfile;
use super::{ColumnKind, Columns, NightTemplate};

/// A number that the list does not clearly have in one column.
#[derive(Debug)]
pub struct ColumnDoubt {
    pub kind: ColumnKind,
    pub columns: Vec<PossibleColumn>,
}

#[derive(Debug)]
pub struct PossibleColumn {
    /// `None` for the answer that no column has the number.
    pub index: Option<usize>,
    pub label: Option<String>,
    /// What helps a person to recognise it.
    pub contents: String,
}

impl Columns {
    /// The doubt about the guessed column of this kind, if there is one.
    pub(crate) fn doubt(
        &self,
        table: &Table,
        night_kind: NightTemplate,
        kind: ColumnKind,
    ) -> Option<ColumnDoubt> {
        let profiles = ColumnProfile::all(table);
        let guessed_column = profiles.get(self.index_of(kind)?)?;
        let mut numeric_columns: Vec<_> = profiles.iter().collect();
        numeric_columns.retain(|it| !self.uses(it.index) && it.sum().is_some());
        let is_rival = |it: &&ColumnProfile<'_>| {
            let has_heading = |kind| it.match_rank(kind).is_some();
            let is_of_county =
                has_heading(ColumnKind::StateDelegates) || has_heading(ColumnKind::Convention);
            has_heading(kind) && !(kind == ColumnKind::Delegates && is_of_county)
                || kind == ColumnKind::Voters && it.may_count_voters()
        };
        let mut rivals: Vec<_> = numeric_columns.iter().copied().filter(is_rival).collect();
        let may_be_votes = guessed_column.header_has_only("total") && numeric_columns.len() > 1;
        if rivals.is_empty() && !may_be_votes {
            return None;
        }
        rivals.insert(0, guessed_column);
        let columns = rivals.into_iter().map(|it| PossibleColumn {
            index: Some(it.index),
            label: Some(Self::label(table, it.index)),
            contents: self.describe_contents(table, night_kind, kind, it.index),
        });
        let no_column = (kind == ColumnKind::Voters).then(|| PossibleColumn {
            index: None,
            label: None,
            contents: "no column: no lead is decided while a precinct is missing".to_owned(),
        });
        let columns = columns.chain(no_column).collect();
        Some(ColumnDoubt { kind, columns })
    }

    /// The sum of a precinct's number, without the rows of totals. A county's number stands in several rows.
    fn describe_contents(
        &self,
        table: &Table,
        night_kind: NightTemplate,
        kind: ColumnKind,
        index: usize,
    ) -> String {
        let mut columns = self.clone();
        columns.set(kind, vec![index]);
        let parsed = super::read_precincts(table, &columns, night_kind, None, |_| None).ok();
        let is_of_precinct = matches!(kind, ColumnKind::Voters | ColumnKind::Delegates);
        if let Some(parsed) = parsed.filter(|_| is_of_precinct) {
            let precincts = parsed.precincts.iter();
            let sizes = precincts.filter_map(|it| it.delegates_or_voters);
            return format!("{} in all", sizes.fold(0, u64::saturating_add));
        }
        let first = table.column_values(index).next().unwrap_or_default();
        format!("`{first}` in the first row")
    }

    /// The names of all columns that could have the congressional districts, if there are several.
    pub(crate) fn rival_district_columns(table: &Table) -> Vec<String> {
        let columns = table.header().iter().zip(ColumnProfile::all(table));
        let rivals = columns.filter(|(name, it)| {
            let has_heading =
                is_congressional_heading(name) || it.match_rank(ColumnKind::District).is_some();
            has_heading && it.has_district_numbers()
        });
        let labels: Vec<String> = rivals.map(|(_, it)| Self::label(table, it.index)).collect();
        if labels.len() > 1 { labels } else { Vec::new() }
    }
}
