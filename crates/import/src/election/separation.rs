//! Finds, by their values, the columns that tell apart precincts with the same name or code.

use std::collections::HashMap;

use files::text::joined;
use spreadsheet::{Row, Table};

use super::column_kind::ColumnKind::{self, County, District, Id, Name};
use super::joined_rows::DetailColumns;
use super::profile::ColumnProfile;
use super::{ColumnChoice, Columns, Precinct};

/// How many columns are tried alone, and how many in pairs. Each try may read the whole list.
const MAX_SINGLE_COLUMNS: usize = 24;
const MAX_PAIRED_COLUMNS: usize = 6;

const MAX_SEPARATIONS: usize = 3;

/// Columns with these words are private or have results, so they are never part of a name.
const EXCLUDED_WORDS: &str = "chair captain contact first last surname phone email votes ballots voters total turnout candidate office contest";

/// A choice of columns under which the precincts differ.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SeparatingColumns {
    pub choice: ColumnChoice,
    /// Whether the name of a column says that it has the precincts. Then the rows are surely different precincts.
    pub is_certain: bool,
}

/// The likeliest choices under which only copies of a whole row repeat. Empty if nothing else repeats now.
pub fn separating_columns(
    table: &Table,
    columns: &Columns,
    precincts: &[Precinct],
) -> Vec<SeparatingColumns> {
    let detail_columns = DetailColumns::new(table);
    let rows: Vec<Row<'_>> = table.rows().collect();
    let separates = |columns: &Columns| {
        let mut first_rows = HashMap::new();
        precincts.iter().all(|precinct| {
            rows.get(precinct.row_index).is_none_or(|row| {
                let details = detail_columns.cells(*row);
                let key = (&precinct.county, columns.row_key(*row), details);
                let first_row: Row<'_> = *first_rows.entry(key).or_insert(*row);
                (0..table.header().len()).all(|index| first_row.cell(index) == row.cell(index))
            })
        })
    };
    if separates(columns) {
        return Vec::new();
    }
    let profiles = ColumnProfile::all(table);
    let mut unused_columns: Vec<&ColumnProfile<'_>> = profiles.iter().collect();
    unused_columns.retain(|it| {
        let is_unused = !columns.uses(it.index) || columns.indexes_of(District).contains(&it.index);
        is_unused
            && it.distinct_count > 1
            && !detail_columns.contains(it.index)
            && !it.header_has(EXCLUDED_WORDS)
            && !it.has_phones()
    });
    // An area has fewer values than an address or a figure.
    unused_columns.sort_by_key(|it| (!is_local_area(it), it.distinct_count));
    unused_columns.truncate(MAX_SINGLE_COLUMNS);
    let sure_choices = precinct_name_choices(&profiles, &unused_columns, columns).into_iter();
    let sure_choices = sure_choices.map(|indexes| (Name, indexes, true));
    let more_choices = other_choices(&unused_columns, columns).into_iter();
    let choices = sure_choices.chain(more_choices.map(|(kind, indexes)| (kind, indexes, false)));
    let separations = choices.filter_map(|(kind, indexes, is_certain)| {
        let names = indexes.iter().map(|index| Columns::label(table, *index));
        let choice = ColumnChoice::new(kind, &joined(names, "+"));
        let mut revised_columns = columns.clone();
        revised_columns.set(kind, indexes);
        separates(&revised_columns).then_some(SeparatingColumns { choice, is_certain })
    });
    separations.take(MAX_SEPARATIONS).collect()
}

/// The columns that are called like precincts, if a building passes for the name. An area in front makes a name such
/// as `Ward 1` clear.
fn precinct_name_choices(
    profiles: &[ColumnProfile<'_>],
    unused_columns: &[&ColumnProfile<'_>],
    columns: &Columns,
) -> Vec<Vec<usize>> {
    let name = columns.index_of(Name).and_then(|index| profiles.get(index));
    if columns.key_kind() != Name
        || name.is_none_or(|name| name.header_has("precinct pct ward recinto"))
    {
        return Vec::new();
    }
    let mut choices = Vec::new();
    let unused = || unused_columns.iter();
    for column in unused().filter(|it| it.has_fallback_heading(Name)) {
        let areas = unused().filter(|it| is_local_area(it) && it.index < column.index);
        choices.extend(areas.map(|area| vec![area.index, column.index]));
        choices.push(vec![column.index]);
    }
    choices
}

/// A column as the county, no ids, and one or two columns beside the name or code.
fn other_choices(
    unused_columns: &[&ColumnProfile<'_>],
    columns: &Columns,
) -> Vec<(ColumnKind, Vec<usize>)> {
    let kind = columns.key_kind();
    let key_with = |extra_columns: &[usize]| {
        let mut indexes = [columns.indexes_of(kind), extra_columns].concat();
        indexes.sort_unstable();
        (kind, indexes)
    };
    let counties = unused_columns.iter().filter(|it| {
        columns.index_of(County).is_none() && it.has_value_blocks() && !is_local_area(it)
    });
    let mut choices: Vec<_> = counties.map(|it| (County, vec![it.index])).collect();
    if kind == Id && columns.index_of(Name).is_some() {
        choices.push((Id, Vec::new()));
    }
    choices.extend(unused_columns.iter().map(|it| key_with(&[it.index])));
    for (index, inner) in unused_columns.iter().take(MAX_PAIRED_COLUMNS).enumerate() {
        let outer = unused_columns.iter().take(index);
        choices.extend(outer.map(|outer| key_with(&[outer.index, inner.index])));
    }
    choices
}

fn is_local_area(column: &ColumnProfile<'_>) -> bool {
    column.is_about_area() || column.header_has("muni twp")
}
