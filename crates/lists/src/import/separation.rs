//! Finds, by their values, the columns that tell apart precincts with the same name or code.

use std::collections::HashMap;

use spreadsheet::{Row, Table};

use super::column_kind::ColumnKind::{self, County, District, Id, Name};
use super::columns::Columns;
use super::joined_rows::PartColumns;
use super::precinct::Precinct;
use super::profile::Profile;

/// How many columns are tried alone, and how many in pairs. Each try may read the whole list.
const MOST_ALONE: usize = 24;
const MOST_PAIRED: usize = 6;

/// How many ways are returned.
const MOST_FOUND: usize = 3;

/// Columns with these words are private or have results, so they are never part of a name.
const UNFIT: &str = "chair captain contact first last surname phone email votes ballots voters total turnout candidate office contest";

/// A choice of columns under which the precincts differ.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Separation {
    /// What the columns contain.
    pub kind: ColumnKind,
    /// Their names, joined by `+`. Empty if no column should be read as this kind.
    pub header: String,
    /// Whether the name of a column says that it has the precincts. Then the rows are surely different precincts.
    pub is_certain: bool,
}

/// The likeliest choices under which only copies of a whole row repeat. Empty if nothing else repeats now.
pub fn separations(table: &Table, columns: &Columns, precincts: &[Precinct]) -> Vec<Separation> {
    let parts = PartColumns::of(table);
    let rows: Vec<Row<'_>> = table.rows().collect();
    let separates = |columns: &Columns| {
        let mut seen = HashMap::new();
        precincts.iter().all(|precinct| {
            rows.get(precinct.row).is_none_or(|row| {
                let key = (&precinct.county, columns.key_of(*row), parts.cells(*row));
                let first: Row<'_> = *seen.entry(key).or_insert(*row);
                (0..table.header().len()).all(|place| first.cell(place) == row.cell(place))
            })
        })
    };
    if separates(columns) {
        return Vec::new();
    }
    let profiles = Profile::all(table);
    let mut free: Vec<&Profile<'_>> = profiles.iter().collect();
    free.retain(|it| {
        let is_free = !columns.uses(it.place) || columns.places(District).contains(&it.place);
        is_free && it.distinct > 1 && !parts.contains(it.place) && !it.says(UNFIT)
    });
    free.retain(|it| !it.has_phones());
    // An area has fewer values than an address or a figure.
    free.sort_by_key(|it| (!is_area(it), it.distinct));
    free.truncate(MOST_ALONE);
    let certain = better_names(&profiles, &free, columns).into_iter();
    let certain = certain.map(|places| (Name, places, true));
    let others = other_choices(&free, columns).into_iter();
    let all = certain.chain(others.map(|(kind, places)| (kind, places, false)));
    let found = all.filter_map(|(kind, places, is_certain)| {
        let names = places.iter().map(|place| Columns::label(table, *place));
        let header = names.collect::<Vec<_>>().join("+");
        let mut revised = columns.clone();
        revised.set(kind, places);
        separates(&revised).then_some(Separation {
            kind,
            header,
            is_certain,
        })
    });
    found.take(MOST_FOUND).collect()
}

/// The columns that are called like precincts, if a building passes for the name. An area in front makes a name such
/// as `Ward 1` clear.
fn better_names(all: &[Profile<'_>], free: &[&Profile<'_>], columns: &Columns) -> Vec<Vec<usize>> {
    let name = columns.place(Name).and_then(|place| all.get(place));
    if columns.key() != Name || name.is_none_or(|name| name.says("precinct pct ward recinto")) {
        return Vec::new();
    }
    let mut choices = Vec::new();
    for own in free.iter().filter(|it| it.has_local_name(Name)) {
        let areas = free.iter().filter(|it| is_area(it) && it.place < own.place);
        choices.extend(areas.map(|area| vec![area.place, own.place]));
        choices.push(vec![own.place]);
    }
    choices
}

/// A column as the county, no ids, and one or two columns beside the name or code.
fn other_choices(free: &[&Profile<'_>], columns: &Columns) -> Vec<(ColumnKind, Vec<usize>)> {
    let kind = columns.key();
    let with = |more: &[usize]| {
        let mut places = [columns.places(kind), more].concat();
        places.sort_unstable();
        (kind, places)
    };
    let counties = free
        .iter()
        .filter(|it| columns.place(County).is_none() && it.has_blocks() && !is_area(it));
    let mut choices: Vec<_> = counties.map(|it| (County, vec![it.place])).collect();
    if kind == Id && columns.place(Name).is_some() {
        choices.push((Id, Vec::new()));
    }
    choices.extend(free.iter().map(|it| with(&[it.place])));
    for (index, inner) in free.iter().take(MOST_PAIRED).enumerate() {
        let outer = free.iter().take(index);
        choices.extend(outer.map(|outer| with(&[outer.place, inner.place])));
    }
    choices
}

fn is_area(column: &Profile<'_>) -> bool {
    column.is_area() || column.says("muni twp")
}
