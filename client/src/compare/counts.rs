//! Reads the figures in the rows of a campaign's table.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};

use caucus::{Cell, GroupId, Roster, Rules, UnitId};
use ceremony::import::{RowSubject, UnitFinder};
use release::Row;
use serde::Serialize;

use super::headings::{Heading, Headings};
use super::layout::Layout;

/// A campaign's figures.
#[derive(Debug, Default)]
pub struct Counts {
    /// The stated cells of each unit that has any.
    pub units: BTreeMap<UnitId, BTreeMap<Cell, u64>>,
    /// What was not read, in the order of the file.
    pub left_out: Vec<LeftOut>,
}

/// Rows or cells that were not read for one cause.
#[derive(Debug, PartialEq, Eq, Serialize)]
pub struct LeftOut {
    /// Their line numbers.
    pub lines: BTreeSet<u64>,
    /// The cause, and the remedy if one is needed.
    pub why: String,
}

/// What people write for a figure that they lack.
const NO_FIGURE: [&str; 7] = ["", "-", "–", "—", "?", "n/a", "na"];

const COMPUTED: &str = "totals and computed figures are on no sheet";

/// The first place at which the table states a cell.
struct Statement {
    line: u64,
    index: usize,
    /// `None` once another place contradicts it.
    figure: Option<u64>,
}

struct Reader<'a> {
    layout: &'a Layout<'a>,
    roster: &'a Roster,
    units: BTreeMap<UnitId, BTreeMap<Cell, Statement>>,
    left_out: BTreeMap<String, BTreeSet<u64>>,
}

impl Counts {
    /// Reads all rows. A cell that the table states twice with different figures is left out.
    pub fn read(layout: &Layout<'_>, roster: &Roster) -> Self {
        let mut finder = UnitFinder::new(layout.table, &layout.places, roster);
        let mut reader = Reader {
            layout,
            roster,
            units: BTreeMap::new(),
            left_out: BTreeMap::new(),
        };
        for row in layout
            .table
            .rows()
            .filter(|row| filled(layout, *row).next().is_some())
        {
            let subject = if layout.is_derived(row) {
                RowSubject::Sum
            } else {
                finder.find(row)
            };
            match subject {
                RowSubject::Unit(unit) if unit.is_canary() => {
                    reader.leave_out(row.line(), "the test line is no precinct");
                }
                RowSubject::Unit(unit) => reader.read_row(&unit, row),
                RowSubject::Sum => reader.leave_out(row.line(), COMPUTED),
                RowSubject::Unknown(why) => reader.leave_out(row.line(), why),
            }
        }
        reader.finish()
    }

    /// The figures of one contest of `rules`, as cells of that part. The room's numbers are compared once: with the first
    /// contest of a unit that has figures, or else with the first on its sheet. `is_only` gives them to this contest.
    #[must_use]
    pub fn part(&self, rules: &Rules, roster: &Roster, part: &Rules, is_only: bool) -> Self {
        let units = self.units.iter().filter_map(|(id, cells)| {
            let mut parts = rules.of_unit(roster.unit(id)?).parts();
            parts.clone().find(|it| it.contest() == part.contest())?;
            let has_figures = |part: &&Rules| {
                let mut rows = cells.keys().filter(|cell| cell.group.is_some());
                rows.any(|cell| part.part_cell(cell).is_some())
            };
            let first = parts.clone().find(has_figures).or_else(|| parts.next())?;
            let has_room = is_only || first.contest() == part.contest();
            let own = cells
                .iter()
                .filter(|(cell, _)| has_room || cell.group.is_some());
            let own = own.filter_map(|(cell, figure)| Some((part.part_cell(cell)?, *figure)));
            Some((id.clone(), own.collect::<BTreeMap<_, _>>()))
        });
        Self {
            units: units.filter(|(_, cells)| !cells.is_empty()).collect(),
            left_out: Vec::new(),
        }
    }
}

/// The columns in which a row has a figure.
fn filled<'a>(layout: &Layout<'a>, row: Row<'_>) -> impl Iterator<Item = (usize, &'a Heading)> {
    let is_empty = |text: &str| NO_FIGURE.iter().any(|it| it.eq_ignore_ascii_case(text));
    layout
        .figures
        .iter()
        .copied()
        .filter(move |(index, _)| !is_empty(row.cell(*index)))
}

impl<'a> Reader<'a> {
    fn read_row(&mut self, unit: &UnitId, row: Row<'_>) {
        for (index, heading) in filled(self.layout, row) {
            let line = row.line();
            let cell = self.cell_at(row, index, heading);
            match (
                cell.and_then(|cell| self.on_sheet(unit, cell)),
                row.count_at(index),
            ) {
                (Ok(cell), Ok(figure)) => self.state(
                    unit,
                    cell,
                    Statement {
                        line,
                        index,
                        figure: Some(figure),
                    },
                ),
                (Err(why), _) => self.leave_out(line, why),
                (_, Err(wrong)) => self.leave_out(
                    line,
                    format!(
                        "under `{}`: {wrong}; write a whole number, or nothing",
                        self.layout.label(index)
                    ),
                ),
            }
        }
    }

    /// The cell of a row's figure. If the row names a contest, all names are read within that contest.
    fn cell_at(&self, row: Row<'_>, index: usize, heading: &Heading) -> Result<Cell, String> {
        let Layout {
            headings, table, ..
        } = self.layout;
        let contest = self
            .layout
            .contest_names
            .map_or("", |index| row.cell(index));
        if self.layout.contest_names.is_none() {
            return self.cell_of(headings, heading, row);
        }
        let headings = match contest {
            "" => headings,
            name => headings.within(name).ok_or_else(|| {
                format!("`{name}` does not name one contest; write the name as on the results page")
            })?,
        };
        let heading = table
            .header()
            .get(index)
            .and_then(|name| headings.find(name));
        let heading = heading.ok_or_else(|| {
            format!(
                "`{}` does not belong to the row's contest",
                self.layout.label(index)
            )
        })?;
        self.cell_of(headings, heading, row)
    }

    /// Refuses the cell of a contest that the unit does not have.
    fn on_sheet(&self, unit: &UnitId, cell: Cell) -> Result<Cell, String> {
        let sheet = self
            .layout
            .headings
            .whole
            .as_ref()
            .zip(self.roster.unit(unit));
        match (sheet, &cell.group) {
            (Some((rules, unit)), Some(row)) if rules.of_unit(unit).row_name(row).is_none() => {
                Err("figures of a contest that is not on the precinct's sheet".to_owned())
            }
            _ => Ok(cell),
        }
    }

    /// The cell that a heading and its row name together.
    fn cell_of(
        &self,
        headings: &'a Headings,
        heading: &Heading,
        row: Row<'_>,
    ) -> Result<Cell, String> {
        let group = match heading {
            Heading::Cell(cell) => return Ok(cell.clone()),
            Heading::Column(column) => return Ok(Cell::of(*column, self.group_of(headings, row)?)),
            Heading::Group(group) => Ok(group),
            Heading::Figure
            | Heading::GroupNames
            | Heading::ColumnNames
            | Heading::ContestNames => self.group_of(headings, row),
        };
        let name = self.layout.column_names.map_or("", |index| row.cell(index));
        match (headings.find(name), self.layout.usual_column) {
            (Some(Heading::Column(column)), _) => Ok(Cell::of(*column, group?)),
            (Some(Heading::Cell(cell)), _) if group.is_err() => Ok(cell.clone()),
            (_, Some(column)) if name.is_empty() => Ok(Cell::of(column, group?)),
            _ => Err(format!(
                "the sheet has no column `{name}`; write it as in the template"
            )),
        }
    }

    fn group_of(&self, headings: &'a Headings, row: Row<'_>) -> Result<&'a GroupId, String> {
        let name = self.layout.group_names.map_or("", |index| row.cell(index));
        match headings.find(name) {
            Some(Heading::Group(group)) => Ok(group),
            _ => Err(format!(
                "`{name}` does not name one candidate; write the name as on the results page"
            )),
        }
    }

    fn state(&mut self, unit: &UnitId, cell: Cell, new: Statement) {
        // A table with several rows for a unit repeats the numbers of the room, or of a contest, in each.
        let whole = self.layout.headings.whole.as_ref();
        let is_of_contest = |row| whole.is_some_and(|rules| rules.group(row).is_none());
        let may_repeat = cell.group.as_ref().is_none_or(is_of_contest)
            && self
                .layout
                .group_names
                .or(self.layout.column_names)
                .or(self.layout.contest_names)
                .is_some();
        let first = match self.units.entry(unit.clone()).or_default().entry(cell) {
            Entry::Occupied(entry) => entry.into_mut(),
            Entry::Vacant(entry) => {
                entry.insert(new);
                return;
            }
        };
        let outcome = match (first.figure == new.figure, may_repeat) {
            (true, true) => return,
            (true, false) => "equal figures are compared once",
            (false, _) => {
                first.figure = None;
                "figures that contradict each other are not compared, so keep one"
            }
        };
        let why = if first.line == new.line {
            let [one, other] = [first.index, new.index].map(|index| self.layout.label(index));
            format!("`{other}` repeats `{one}`; {outcome}")
        } else {
            format!("`{unit}` is listed more than once; {outcome}")
        };
        self.left_out
            .entry(why)
            .or_default()
            .extend([first.line, new.line]);
    }

    fn leave_out(&mut self, line: u64, why: impl Into<String>) {
        self.left_out.entry(why.into()).or_default().insert(line);
    }

    fn finish(self) -> Counts {
        let units = self.units.into_iter().map(|(unit, cells)| {
            let cells = cells
                .into_iter()
                .filter_map(|(cell, it)| Some((cell, it.figure?)));
            (unit, cells.collect::<BTreeMap<_, _>>())
        });
        let mut left_out: Vec<_> = self
            .left_out
            .into_iter()
            .map(|(why, lines)| LeftOut { lines, why })
            .collect();
        left_out.sort_by_key(|it| it.lines.first().copied());
        Counts {
            units: units.filter(|(_, cells)| !cells.is_empty()).collect(),
            left_out,
        }
    }
}
