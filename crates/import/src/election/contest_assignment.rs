//! Reads the columns of a list of precincts that give a precinct its contests by a mark or by its district.

use std::collections::{BTreeMap, BTreeSet};

use caucus::ContestId;
use spreadsheet::Table;

use super::contest::SheetContest;
use super::contest_ids::name_key;
use super::districts::{District, numbers_in};
use super::{ColumnKind, Columns, Contest};

/// What each such column says. Empty if the list has none.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ContestAssignment(Vec<AssigningColumn>);

#[derive(Debug, Clone, PartialEq, Eq)]
enum AssigningColumn {
    /// The column is named like this contest, and has `x` where it is asked.
    Contest(ContestId),
    /// The column has districts, and each of these contests has one of them.
    Districts(BTreeMap<ContestId, String>),
}

impl ContestAssignment {
    /// Finds such columns, and makes them the columns of the contests. If `columns` has another column for the
    /// contests, that one stays.
    pub fn find(table: &Table, columns: &mut Columns, contests: &[Contest]) -> Self {
        let kinds = [ColumnKind::Name, ColumnKind::Id, ColumnKind::County];
        let name_columns = kinds.map(|kind| columns.indexes_of(kind)).concat();
        let headings = table.header().iter().enumerate();
        let found_columns = headings.filter_map(|(index, heading)| {
            let cells: Vec<&str> = table.column_values(index).collect();
            let district_column = || {
                district_column(heading, &cells, contests)
                    .filter(|_| !name_columns.contains(&index))
            };
            let contest_column = mark_column_for_contest(heading, &cells, contests);
            Some((index, contest_column.or_else(district_column)?))
        });
        let (indexes, mark_columns): (Vec<usize>, Vec<AssigningColumn>) = found_columns.unzip();
        let mut chosen_columns = columns.indexes_of(ColumnKind::Contests).iter();
        // The cells of a row are joined by `;`, so with several columns none of them may have one.
        let has_separator =
            |index: &usize| table.column_values(*index).any(|cell| cell.contains(';'));
        let is_unclear = indexes.len() > 1 && indexes.iter().any(has_separator);
        if indexes.is_empty() || is_unclear || chosen_columns.any(|index| !indexes.contains(index))
        {
            return Self::default();
        }
        columns.reassign(ColumnKind::Contests, indexes);
        Self(mark_columns)
    }

    /// The contests of a precinct whose cells are joined by `;`, for a split precinct row after row. Every precinct has
    /// the contests without a column. `None` if the list has no such columns.
    pub(super) fn read(&self, cells: &str, contests: &[Contest]) -> Option<Vec<SheetContest>> {
        let entries = contests.iter().filter_map(|&Contest { id, .. }| {
            let mut has_column = false;
            let mut is_marked = false;
            let mut districts = BTreeSet::new();
            let mut is_for_some = false;
            for (cell, mark_column) in cells.split(';').zip(self.0.iter().cycle()) {
                match mark_column {
                    AssigningColumn::Contest(column_id) if *column_id == id => {
                        is_marked |= parse_yes_no(cell) == Some(true) || means_split(cell);
                        is_for_some |= means_split(cell);
                    }
                    AssigningColumn::Districts(numbers) if numbers.contains_key(&id) => {
                        districts.extend(numbers_in(cell));
                        is_marked |= numbers.get(&id).is_some_and(|it| districts.contains(it));
                    }
                    AssigningColumn::Contest(_) | AssigningColumn::Districts(_) => continue,
                }
                has_column = true;
            }
            let is_split = is_for_some || districts.len() > 1;
            (is_marked || !has_column).then_some(SheetContest { id, is_split })
        });
        (!self.0.is_empty()).then(|| entries.collect())
    }
}

fn mark_column_for_contest(
    heading: &str,
    cells: &[&str],
    contests: &[Contest],
) -> Option<AssigningColumn> {
    let contest = contests.iter().find(|it| is_contest_heading(it, heading))?;
    let mark = |cell: &&str| parse_yes_no(cell).or_else(|| means_split(cell).then_some(true));
    let marks: Vec<bool> = cells.iter().map(mark).collect::<Option<_>>()?;
    let has_mark = marks.contains(&true);
    has_mark.then_some(AssigningColumn::Contest(contest.id))
}

/// The heading must fit one office, or offices of single counties, and the cells must have a district of it.
fn district_column(heading: &str, cells: &[&str], contests: &[Contest]) -> Option<AssigningColumn> {
    let district = |contest: &Contest| District::from_name(&contest.name);
    let districts = contests.iter().filter_map(|it| Some((it, district(it)?)));
    let mut matches: Vec<_> = districts.collect();
    matches.retain(|(_, district)| district.fits_heading(heading));
    let all = matches.iter();
    let statewide = all.clone().filter(|(it, _)| !it.is_limited_to_counties());
    let offices: BTreeSet<_> = statewide.map(|(_, it)| &it.shared_words).collect();
    let numbers = all.map(|(contest, it)| (contest.id, it.number.clone()));
    let is_used = |cell: &&str| {
        let in_cell = numbers_in(cell);
        matches.iter().any(|(_, it)| in_cell.contains(&it.number))
    };
    let is_one_office = offices.len() <= 1 || District::is_legislative(heading);
    (is_one_office && cells.iter().any(is_used))
        .then(|| AssigningColumn::Districts(numbers.collect()))
}

fn is_contest_heading(contest: &Contest, heading: &str) -> bool {
    let heading = name_key(heading);
    let names = [contest.id.as_str(), &contest.code, &contest.name];
    !heading.is_empty() && names.into_iter().any(|name| name_key(name) == heading)
}

/// Whether a text says that only some voters of a precinct have a contest.
pub(super) fn means_split(text: &str) -> bool {
    ["part", "partly", "partial", "some", "split", "parte"]
        .contains(&name_key(text).concat().as_str())
}

/// Whether a cell says yes. `None` if it says neither yes nor no.
pub(super) fn parse_yes_no(cell: &str) -> Option<bool> {
    match cell.trim().to_lowercase().as_str() {
        "x" | "yes" | "y" | "sí" | "si" | "1" | "true" | "✓" | "✔" => Some(true),
        "" | "no" | "n" | "0" | "false" | "-" | "–" | "n/a" => Some(false),
        _ => None,
    }
}
