//! Reads the figures in the rows of a campaign's table.

use std::collections::{BTreeMap, BTreeSet};

use crate::election::{RowSubject, UnitFinder};
use caucus::{Cell, ColumnId, ContestRules, ElectionRules, GroupId, Roster, UnitId};
use serde::Serialize;
use spreadsheet::Row;

use super::breakdown::breakdown_label;
use super::cells::{COMPUTED_REASON, CellError, CellFinder};
use super::occurrences::{AddedRows, FigureResolver, Occurrence, RowRemarks, line_numbers};
use super::{Layout, is_blank};

#[derive(Debug, Default)]
pub struct ClaimedFigures {
    /// The stated cells of each unit that has any.
    pub units: BTreeMap<UnitId, BTreeMap<Cell, u64>>,
    /// What was not read, in the order of the file.
    pub left_out: Vec<LeftOut>,
}

/// Rows or cells that were not read for one cause.
#[derive(Debug, PartialEq, Eq, Serialize)]
pub struct LeftOut {
    pub lines: BTreeSet<u64>,
    /// The cause, and the remedy if one is needed.
    pub why: String,
}

/// The index of a column of ways of voting, and the part that it names; `None` for the whole.
type VotingMode = (usize, Option<Vec<String>>);

struct FiguresReader<'a> {
    layout: &'a Layout<'a>,
    roster: &'a Roster,
    cells: CellFinder<'a>,
    units: BTreeMap<UnitId, BTreeMap<Cell, Vec<Occurrence<'a>>>>,
    /// The write-ins that may lack votes, because the unit has votes for an unknown name.
    partial_write_ins: BTreeSet<(UnitId, GroupId)>,
    /// The rows and columns that name a cell, and have no figure that can be read.
    gaps: BTreeMap<(UnitId, Cell), Vec<(Row<'a>, usize)>>,
    remarks: RowRemarks,
}

impl ClaimedFigures {
    /// Reads all rows, and adds those that split a count by way of voting or by party line. A cell that the table states
    /// twice with different figures is left out. Also returns the rows that were added.
    pub fn read(layout: &Layout<'_>, roster: &Roster) -> (Self, Vec<AddedRows>) {
        let mut finder = UnitFinder::new(layout.table, &layout.precinct_columns, roster);
        let mut reader = FiguresReader {
            layout,
            roster,
            cells: CellFinder::default(),
            units: BTreeMap::new(),
            partial_write_ins: BTreeSet::new(),
            gaps: BTreeMap::new(),
            remarks: RowRemarks::default(),
        };
        for row in layout.table.rows() {
            let subject = if layout.is_computed_row(row) {
                RowSubject::Sum
            } else {
                finder.find(row)
            };
            let mut figures = layout.figure_columns.iter();
            let is_empty = figures.all(|(index, _)| is_blank(row.cell(*index)));
            match subject {
                RowSubject::Unit(unit) if !unit.is_canary() => reader.read_row(&unit, row),
                _ if is_empty => {}
                RowSubject::Unit(_) => reader.leave_out(row, "the test line is no precinct"),
                RowSubject::Sum => reader.leave_out(row, COMPUTED_REASON),
                RowSubject::Unknown(why) => reader.leave_out(row, &why),
            }
        }
        reader.finish()
    }

    /// The figures of one contest of `rules`, as cells of that part. The room's numbers are compared once: with the first
    /// contest of a unit that has figures, or else with the first on its sheet. `is_only_contest` gives them to this contest.
    #[must_use]
    pub fn for_contest(
        &self,
        rules: &ElectionRules,
        roster: &Roster,
        contest: &ContestRules,
        is_only_contest: bool,
    ) -> Self {
        let cell_pairs = contest.cells().map(|it| (contest.cell_in_report(&it), it));
        let cell_pairs: Vec<(Cell, Cell)> = cell_pairs.collect();
        let units = self.units.iter().filter_map(|(id, cells)| {
            let contests = rules.of_unit(roster.unit(id)?).contests_in_order();
            let is_this_contest =
                |part: &ContestRules| part.contest_heading() == contest.contest_heading();
            contests.clone().find(|it| is_this_contest(it))?;
            let has_figures = |contest: &&ContestRules| {
                let mut contest_cells = contest.cells().map(|cell| contest.cell_in_report(&cell));
                contest_cells.any(|cell| cell.group.is_some() && cells.contains_key(&cell))
            };
            let first = contests.clone().find(has_figures);
            let first = first.or_else(|| contests.clone().next());
            let has_room = is_only_contest || first.is_some_and(is_this_contest);
            let figures = cell_pairs.iter().filter_map(|(report_cell, cell)| {
                let figure = *cells.get(report_cell)?;
                (report_cell.group.is_some() || has_room).then(|| (cell.clone(), figure))
            });
            Some((id.clone(), figures.collect::<BTreeMap<Cell, u64>>()))
        });
        Self {
            units: units.filter(|(_, cells)| !cells.is_empty()).collect(),
            left_out: Vec::new(),
        }
    }
}

impl<'a> FiguresReader<'a> {
    fn read_row(&mut self, unit: &UnitId, row: Row<'a>) {
        for &(index, heading) in &self.layout.figure_columns {
            let cell = self.cells.find(self.layout, row, index, heading);
            let cell = cell.and_then(|cell| self.check_on_sheet(unit, cell));
            let figure = row.count_at(index);
            let is_empty = is_blank(row.cell(index));
            if let (Ok(cell), Err(_)) = (&cell, &figure) {
                let gaps = self.gaps.entry((unit.clone(), cell.clone()));
                gaps.or_default().push((row, index));
            }
            match (cell, figure) {
                _ if is_empty => {}
                (Ok(cell), Ok(figure)) => {
                    let cells = self.units.entry(unit.clone()).or_default();
                    // Nearly every cell is stated once.
                    let occurrences = cells.entry(cell).or_insert_with(|| Vec::with_capacity(1));
                    occurrences.push(Occurrence {
                        row,
                        column_index: index,
                        figure,
                    });
                }
                (Err(CellError { why, write_ins }), figure) => {
                    if let (Some(group), Ok(1..) | Err(_)) = (write_ins, figure) {
                        self.partial_write_ins.insert((unit.clone(), group));
                    }
                    self.leave_out(row, &why);
                }
                (Ok(_), Err(error)) => {
                    let label = self.layout.column_label(index);
                    let why = format!("under `{label}`: {error}; write a whole number, or nothing");
                    self.leave_out(row, &why);
                }
            }
        }
    }

    /// Refuses the cell of a contest that the unit does not have.
    fn check_on_sheet(&self, unit: &UnitId, cell: Cell) -> Result<Cell, CellError> {
        if let Some(rules) = &self.layout.headings.election_rules
            && let (Some(unit), Some(group)) = (self.roster.unit(unit), &cell.group)
            && rules.of_unit(unit).row_name(group).is_none()
        {
            let why = "figures of a contest that is not on the precinct's sheet";
            return Err(CellError::new(why.to_owned()));
        }
        Ok(cell)
    }

    fn leave_out(&mut self, row: Row<'_>, why: &str) {
        self.remarks.leave_out([row.line()], why);
    }

    /// Whether a cell has a number of the room or of a contest, and not of a candidate.
    fn is_shared_figure(&self, cell: &Cell) -> bool {
        let election_rules = self.layout.headings.election_rules.as_ref();
        let is_of_contest =
            |group: &GroupId| election_rules.is_some_and(|rules| rules.group(group).is_none());
        cell.group.as_ref().is_none_or(is_of_contest)
    }

    /// The shared numbers that the table splits by way of voting. It may split the ballots and repeat the registered
    /// voters, and two parts may be equal by chance. So most units decide.
    fn shared_columns_by_mode(&self) -> BTreeSet<ColumnId> {
        let mut split_margins: BTreeMap<ColumnId, i64> = BTreeMap::new();
        for (cell, occurrences) in self.units.values().flatten() {
            let Some((first, repeats)) = occurrences.split_first() else {
                continue;
            };
            let has_splits = |mode: &usize| {
                let label = |it: &Occurrence<'_>| breakdown_label(it.row.cell(*mode));
                repeats.iter().any(|it| label(it) != label(first))
            };
            if self.is_shared_figure(cell)
                && self.layout.breakdown.voting_modes.iter().any(has_splits)
            {
                let margin = split_margins.entry(cell.column).or_default();
                if repeats.iter().any(|it| it.figure != first.figure) {
                    *margin += 1;
                } else if first.figure > 0 {
                    *margin -= 1;
                }
            }
        }
        split_margins.retain(|_, margin| *margin > 0);
        split_margins.into_keys().collect()
    }

    /// The ways of voting that at least half of the candidates' figures have, each with its column.
    fn usual_modes(&self) -> BTreeSet<VotingMode> {
        let mut counts: BTreeMap<VotingMode, usize> = BTreeMap::new();
        let mut total = 0;
        let cells = self.units.values().flatten();
        for (_, occurrences) in cells.filter(|(cell, _)| !self.is_shared_figure(cell)) {
            total += 1;
            for mode in self.modes_in(occurrences) {
                *counts.entry(mode).or_default() += 1;
            }
        }
        counts.retain(|(_, name), count| name.is_some() && *count * 2 >= total);
        counts.into_keys().collect()
    }

    fn modes_in(&self, occurrences: &[Occurrence<'_>]) -> BTreeSet<VotingMode> {
        let columns = self.layout.breakdown.voting_modes.iter();
        let modes = columns.flat_map(|&column| {
            let values = occurrences.iter().map(move |it| it.row.cell(column));
            values.map(move |value| (column, breakdown_label(value)))
        });
        modes.collect()
    }

    /// Leaves out the figures that have no total and lack a usual part, because their sum would be too small.
    fn drop_partial_figures(&mut self) {
        let usual_modes = self.usual_modes();
        let mut units = std::mem::take(&mut self.units);
        for cells in units.values_mut() {
            cells.retain(|cell, occurrences| {
                let present_modes = self.modes_in(occurrences);
                let mut missing_modes = usual_modes.difference(&present_modes).filter(|(column, _)| !present_modes.contains(&(*column, None)));
                let Some((_, Some(name))) = missing_modes.next().filter(|_| !self.is_shared_figure(cell)) else {
                    return true;
                };
                let why = format!(
                    "the part `{}`, which most figures have, is missing; write 0 if it had no votes",
                    name.join(" ")
                );
                self.remarks.leave_out(line_numbers(occurrences), &why);
                false
            });
        }
        self.units = units;
    }

    /// Whether a place without a figure may be a part of the sum of these occurrences. A stated total has all parts, and
    /// an empty copy of a row is none.
    fn is_missing_addend(
        &self,
        (row, index): (Row<'_>, usize),
        occurrences: &[Occurrence<'_>],
        is_shared_figure: bool,
    ) -> bool {
        let splits = &self.layout.breakdown;
        let columns = if is_shared_figure {
            splits.voting_modes.clone()
        } else {
            splits.columns()
        };
        let split_labels = |row: Row<'_>| -> Vec<_> {
            let values = columns.iter().map(|it| row.cell(*it));
            values.map(breakdown_label).collect()
        };
        let own_labels = split_labels(row);
        let text = row.cell(index);
        let covers_gap = |it: &Occurrence<'_>| {
            let other = split_labels(it.row);
            if other != own_labels {
                let mut pairs = other.iter().zip(&own_labels);
                return pairs.all(|(other, own)| other.is_none() || other == own);
            }
            let mut label_columns = splits.unclassified.iter().chain(&self.layout.group_column);
            is_blank(text)
                && (text.is_empty() || it.column_index == index)
                && (is_shared_figure
                    || label_columns.all(|&label| it.row.cell(label) == row.cell(label)))
        };
        let has_own_labels = |it: &Occurrence<'_>| split_labels(it.row) == own_labels;
        let is_total =
            own_labels.iter().all(Option::is_none) && !occurrences.iter().any(has_own_labels);
        !is_total && !occurrences.iter().any(covers_gap)
    }

    /// The one figure of each of a unit's cells.
    fn resolve_figures(
        &mut self,
        unit: &UnitId,
        cells: BTreeMap<Cell, Vec<Occurrence<'a>>>,
        shared_columns_by_mode: &BTreeSet<ColumnId>,
    ) -> BTreeMap<Cell, u64> {
        let layout = self.layout;
        let split_columns = layout.breakdown.columns();
        let mut figures = BTreeMap::new();
        for (cell, occurrences) in cells {
            let write_ins = cell.group.clone().map(|group| (unit.clone(), group));
            if write_ins.is_some_and(|it| self.partial_write_ins.contains(&it)) {
                let why = "the sheet's write-ins may include the votes for names that are not known; correct those \
                           names, or add their votes here";
                self.remarks.leave_out(line_numbers(&occurrences), why);
                continue;
            }
            let is_shared_figure = self.is_shared_figure(&cell);
            let gaps = self.gaps.remove(&(unit.clone(), cell.clone()));
            let is_missing = |gap: &_| self.is_missing_addend(*gap, &occurrences, is_shared_figure);
            if let Some((row, _)) = gaps.into_iter().flatten().find(is_missing) {
                let why = "a part of this figure is hidden or cannot be read, so the figure is not compared; write every \
                           part as a number, also 0";
                let lines = line_numbers(&occurrences).chain([row.line()]);
                self.remarks.leave_out(lines, why);
                continue;
            }
            // A party beside a shared number is that of the row's candidate, or has its own primary.
            let is_split_by_mode = shared_columns_by_mode.contains(&cell.column);
            let columns: &[usize] = match (is_shared_figure, is_split_by_mode) {
                (false, _) => &split_columns,
                (true, true) => &layout.breakdown.voting_modes,
                (true, false) => &[],
            };
            let resolver = FigureResolver {
                layout,
                unit,
                may_repeat: is_shared_figure && layout.has_several_rows_for_unit(),
                remarks: &mut self.remarks,
            };
            if let Some(figure) = resolver.figure(&occurrences, columns) {
                figures.insert(cell, figure);
            }
        }
        figures
    }

    fn finish(mut self) -> (ClaimedFigures, Vec<AddedRows>) {
        self.drop_partial_figures();
        let shared_columns_by_mode = self.shared_columns_by_mode();
        let mut units = BTreeMap::new();
        for (unit, cells) in std::mem::take(&mut self.units) {
            let figures = self.resolve_figures(&unit, cells, &shared_columns_by_mode);
            if !figures.is_empty() {
                units.insert(unit, figures);
            }
        }
        let entry = |(why, lines)| LeftOut { lines, why };
        let mut left_out: Vec<_> = self.remarks.left_out.into_iter().map(entry).collect();
        left_out.sort_by_key(|it| it.lines.first().copied());
        let added_rows = self.remarks.added_rows.into_iter();
        let added = added_rows.map(|(index, rows)| AddedRows {
            column: self.layout.column_label(index),
            ..rows
        });
        (ClaimedFigures { units, left_out }, added.collect())
    }
}
