//! Reads a list of precincts that has a column for each contest, with a mark where a precinct has it.

use caucus::ContestId;
use release::Table;

use super::column_kind::ColumnKind;
use super::columns::Columns;
use super::contest::Contest;
use super::contest_ids::key;

/// The contest of each column of marks. Empty if the list has no such columns.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ContestMarks(Vec<ContestId>);

impl ContestMarks {
    /// Finds the columns that are named like a contest and have only marks, and makes them the columns of the
    /// contests. If `columns` has another column for the contests, that one stays.
    pub fn find(table: &Table, columns: &mut Columns, contests: &[Contest]) -> Self {
        let headings = table.header().iter().enumerate();
        let found = headings.filter_map(|(place, heading)| {
            let contest = contests.iter().find(|it| is_named(it, heading))?;
            let marks = table.rows().map(|row| mark(row.cell(place)));
            let marks: Vec<bool> = marks.collect::<Option<_>>()?;
            marks.contains(&true).then_some((place, contest.id))
        });
        let (places, ids): (Vec<usize>, Vec<ContestId>) = found.unzip();
        let mut others = columns.places(ColumnKind::Contests).iter();
        if places.is_empty() || others.any(|place| !places.contains(place)) {
            return Self::default();
        }
        columns.reassign(ColumnKind::Contests, places);
        Self(ids)
    }

    /// The contests of a precinct whose cells are joined by `;`, for a split precinct row after row. Every precinct has
    /// the contests without a column. `None` if the list has no marks.
    pub(super) fn read(&self, cells: &str, contests: &[Contest]) -> Option<Vec<ContestId>> {
        let marks = || cells.split(';').zip(self.0.iter().cycle());
        let is_marked =
            |id: &ContestId| marks().any(|(cell, of)| of == id && mark(cell) == Some(true));
        let ids = contests.iter().map(|contest| contest.id);
        let ids = ids.filter(|id| !self.0.contains(id) || is_marked(id));
        (!self.0.is_empty()).then(|| ids.collect())
    }
}

fn is_named(contest: &Contest, heading: &str) -> bool {
    let (heading, names) = (
        key(heading),
        [contest.id.as_str(), &contest.code, &contest.name],
    );
    !heading.is_empty() && names.into_iter().any(|name| key(name) == heading)
}

/// Whether a cell says yes. `None` if it says neither yes nor no.
fn mark(cell: &str) -> Option<bool> {
    match cell.trim().to_lowercase().as_str() {
        "x" | "yes" | "y" | "sí" | "si" | "1" | "true" | "✓" | "✔" => Some(true),
        "" | "no" | "n" | "0" | "false" | "-" | "–" | "n/a" => Some(false),
        _ => None,
    }
}
