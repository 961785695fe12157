//! The sheet: as typed, and as checked.
//!
//! [`RawWorksheet::check`] returns a [`Worksheet`], or every problem that the typed sheet has: a cell that is missing,
//! negative or too large, an unknown group, a tie that names only one group. It does not check the arithmetic: a sheet
//! that contradicts the rules is still a valid sheet, and [`crate::findings`] reports what is wrong with it.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::string::{String, ToString};
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::cmp::Ordering;

use crate::column::{Cell, Column, ColumnId};
use crate::form::Sum;
use crate::id::GroupId;
use crate::quantity::MAX_WRITTEN_COUNT;
use crate::roster::Unit;
use crate::rules::{AwardRules, ContestRules, ElectionRules, SheetRules};
use crate::tie::{Chance, MAX_TIES, Tie, TieKind};

/// A checked sheet: a chair's report for one unit, with the columns of the rules' form. `N` is the content of a cell: a
/// number, or an optional number if a second reader may have been unable to read it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Worksheet<N = u64> {
    // INVARIANT: ascending by cell, each once. Clones share them, because a sheet of twenty contests has kilobytes.
    cells: Arc<[(Cell, N)]>,
    /// Games of chance, in the order they were settled, one for each prize (R7a).
    pub ties: Vec<Tie>,
}

/// A sheet as typed. Any cell may be missing, and any name may be wrong.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct RawWorksheet {
    pub unit: String,
    /// Numbers of the whole room, by column.
    pub room: RawRow,
    /// Rows by group. The `each` numbers of a contest are in the row with its id.
    pub groups: BTreeMap<String, RawRow>,
    /// Games of chance, in the order they were settled.
    pub ties: Vec<RawTie>,
}

/// One group's row as typed, or the room's: numbers by column.
pub type RawRow = BTreeMap<String, i64>;

/// One game of chance as typed. The groups may be in any order.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RawTie {
    pub kind: TieKind,
    /// Who took part.
    pub groups: Vec<String>,
    /// Who won the delegate, lost it, or must realign.
    pub settled_for: String,
    pub chance: Chance,
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{field}: {what}")]
pub struct Problem {
    /// The cell, named so that the person who types the sheet can find it: `attendees`, `biden first`, `tie 2`.
    pub field: String,
    /// What is wrong, and what to write.
    pub what: String,
}

impl<N> Worksheet<N> {
    /// A sheet with these cells, given in any order. If a cell is given twice, the last one is used.
    pub fn new(cells: impl IntoIterator<Item = (Cell, N)>, ties: Vec<Tie>) -> Self {
        let mut cells: Vec<_> = cells.into_iter().collect();
        if !cells.is_sorted_by(|(before, _), (after, _)| before < after) {
            let unique: BTreeMap<_, _> = cells.into_iter().collect();
            cells = unique.into_iter().collect();
        }
        Self {
            cells: cells.into(),
            ties,
        }
    }

    /// The same sheet with these cells added or replaced.
    #[must_use]
    pub fn with(self, cells: impl IntoIterator<Item = (Cell, N)>) -> Self
    where
        N: Clone,
    {
        Self::new(self.cells.iter().cloned().chain(cells), self.ties)
    }

    /// The cells, ascending by column and group.
    pub fn cells(&self) -> &[(Cell, N)] {
        &self.cells
    }

    pub fn get(&self, cell: &Cell) -> Option<&N> {
        let index = self.cells.binary_search_by(|(other, _)| other.cmp(cell));
        self.cells.get(index.ok()?).map(|(_, number)| number)
    }

    /// The cells of one column, ascending by group.
    pub fn column(&self, column: ColumnId) -> &[(Cell, N)] {
        let from = self.cells.partition_point(|(cell, _)| cell.column < column);
        let tail = self.cells.get(from..).unwrap_or_default();
        let to = tail.partition_point(|(cell, _)| cell.column == column);
        tail.get(..to).unwrap_or_default()
    }

    /// The sheet of one contest, with the cells that `part` has. `None` if this sheet has no group of that contest.
    pub fn of_contest(&self, part: &SheetRules) -> Option<Self>
    where
        N: Clone,
    {
        if part.contest_heading().is_none() {
            return Some(self.clone());
        }
        let cells = part.cells().filter_map(|cell| {
            let number = self.get(&part.cell_in_report(&cell))?;
            Some((cell, number.clone()))
        });
        let sheet = Self::new(cells, Vec::new());
        let has_group = sheet.cells.iter().any(|(cell, _)| cell.group.is_some());
        has_group.then_some(sheet)
    }

    /// The groups of the rules for which it has no cell. The sheet must have no other groups than theirs.
    pub fn missing_groups<'r>(&self, rules: &'r SheetRules) -> Vec<&'r GroupId> {
        let first = rules.form().group_columns().first();
        // Nearly every sheet has all rows, and this runs for each report.
        if first.is_some_and(|column| self.column(column.id).len() == rules.groups().len()) {
            return Vec::new();
        }
        let listed_groups = self.cells.iter().filter_map(|(it, _)| it.group.as_ref());
        let groups = rules.groups().iter().map(|group| &group.id);
        let missing = groups.filter(|id| listed_groups.clone().all(|other| other != *id));
        missing.collect()
    }

    /// The same sheet with an empty row for each missing group.
    #[must_use]
    pub fn with_missing_groups(self, rules: &SheetRules) -> Self
    where
        N: Clone + Default,
    {
        let missing = self.missing_groups(rules);
        if missing.is_empty() {
            return self;
        }
        let is_missing = |cell: &Cell| cell.group.as_ref().is_some_and(|id| missing.contains(&id));
        let missing_cells = rules.cells().filter(is_missing);
        self.with(missing_cells.map(|cell| (cell, N::default())))
    }

    /// Whether it has exactly the cells of the form. With contests the rules must be those of its unit.
    pub fn lists_cells_of(&self, rules: &SheetRules) -> bool {
        if rules.has_contests() {
            return self.cells.len() == rules.cells().count()
                && rules.cells().all(|cell| self.get(&cell).is_some());
        }
        let form = rules.form();
        let groups = || rules.groups().iter().map(|group| Some(&group.id));
        let groups_in = |column: &Column| {
            let cells = self.column(column.id).iter();
            cells.map(|(cell, _)| cell.group.as_ref())
        };
        // The groups of the rules ascend, as those of a column do.
        let mut room_columns = form.room_columns().iter();
        let mut group_columns = form.group_columns().iter();
        room_columns.all(|column| groups_in(column).eq([None]))
            && group_columns.all(|it| groups_in(it).eq(groups()))
            && self.cells.len() == rules.cells().count()
    }
}

impl Worksheet {
    /// A cell's number. 0 if the sheet does not list the cell.
    pub fn number(&self, column: ColumnId, group: Option<&GroupId>) -> u64 {
        let in_column = self.column(column);
        let index = in_column.binary_search_by(|(cell, _)| cell.group.as_ref().cmp(&group));
        let cell = index.ok().and_then(|index| in_column.get(index));
        cell.map_or(0, |(_, number)| *number)
    }

    /// One column's numbers for the groups of the rules, in their order. 0 for a cell that the sheet does not list.
    pub(crate) fn numbers(
        &self,
        column: ColumnId,
        rules: &SheetRules,
    ) -> impl Iterator<Item = u64> {
        // Groups and cells both ascend, so one pass is enough.
        let mut cells = self.column(column);
        rules.groups().iter().map(move |group| {
            while let [(cell, number), rest @ ..] = cells {
                match cell.group.as_ref().cmp(&Some(&group.id)) {
                    Ordering::Less => cells = rest,
                    Ordering::Equal => {
                        cells = rest;
                        return *number;
                    }
                    Ordering::Greater => break,
                }
            }
            0
        })
    }

    /// The sum of these columns in one group's row.
    pub fn sum_of_group(&self, sum: &Sum, group: &GroupId) -> u64 {
        let numbers = sum.columns().map(|column| self.number(column, Some(group)));
        numbers.fold(0, u64::saturating_add)
    }

    /// The sum of these columns over all rows. A note's 512 lines of at most 2^53 - 1 stay far below 2^64, so a sheet
    /// never reaches the largest number.
    pub fn total(&self, sum: &Sum) -> u64 {
        let cells = sum.columns().flat_map(|column| self.column(column));
        cells.fold(0, |total: u64, (_, number)| total.saturating_add(*number))
    }

    pub fn is_zero(&self) -> bool {
        self.cells.iter().all(|(_, number)| *number == 0)
    }
}

impl RawWorksheet {
    /// Checks the sheet for this unit under these rules. The error lists all problems at once.
    pub fn check(&self, unit: &Unit, rules: &ElectionRules) -> Result<Worksheet, Vec<Problem>> {
        let election_rules = rules;
        let rules = rules.of_unit(unit);
        let mut problems = Vec::new();
        if self.unit != unit.id.as_str() {
            let stated_unit = &self.unit;
            let actual = &unit.id;
            let what = format!("the sheet says `{stated_unit}`, it is sent for `{actual}`");
            problems.push(problem("unit", what));
        }
        let mut cells = Vec::new();
        for column in rules.form().room_columns() {
            let entered_number = self.room.get(column.id.as_str());
            let cell = Cell::total(column.id);
            let number = read_number(&cell, entered_number, &mut problems);
            cells.push((cell, number));
        }
        check_unknown(&self.room, rules.form().room_columns(), "", &mut problems);
        for row in self.groups.keys() {
            let id = GroupId::parse(row).ok();
            let has_row =
                |rules: &SheetRules| id.as_ref().and_then(|id| rules.row_name(id)).is_some();
            if !has_row(election_rules) {
                problems.push(problem(row, "there is no such group"));
            } else if !has_row(rules) {
                problems.push(problem(row, "this precinct does not have that contest"));
            }
        }
        let form = rules.form();
        let empty = RawRow::new();
        let groups = rules.groups().iter();
        let groups = groups.map(|it| (&it.id, form.group_columns()));
        let contests = rules
            .contests_in_order()
            .filter_map(ContestRules::contest_row);
        let contests = contests.filter(|_| rules.has_contests());
        for (id, columns) in groups.chain(contests.map(|(row, _)| (row, rules.columns_in_row(row))))
        {
            let row = self.groups.get(id.as_str()).unwrap_or(&empty);
            for column in columns {
                let cell = Cell::of(column.id, id);
                let number = read_number(&cell, row.get(column.id.as_str()), &mut problems);
                cells.push((cell, number));
            }
            check_unknown(row, columns, id.as_str(), &mut problems);
        }
        let ties = self.check_ties(rules, &mut problems);
        if problems.is_empty() {
            Ok(Worksheet::new(cells, ties))
        } else {
            Err(problems)
        }
    }

    fn check_ties(&self, rules: &SheetRules, problems: &mut Vec<Problem>) -> Vec<Tie> {
        if self.ties.len() > MAX_TIES {
            problems.push(problem("ties", "at most 16 may be written"));
        }
        let mut ties = Vec::new();
        for (number, raw) in (1_usize..).zip(&self.ties) {
            match raw.check(rules) {
                Ok(tie) => ties.push(tie),
                Err(what) => problems.push(problem(&format!("tie {number}"), what)),
            }
        }
        ties
    }
}

impl RawTie {
    fn check(&self, rules: &SheetRules) -> Result<Tie, String> {
        let to_id = |text: &String| {
            let mut ids = rules.groups().iter().map(|group| &group.id);
            let id = ids.find(|id| id.as_str() == text).cloned();
            id.ok_or_else(|| format!("there is no group `{text}`"))
        };
        let groups: BTreeSet<GroupId> = self.groups.iter().map(to_id).collect::<Result<_, _>>()?;
        let settled_for = to_id(&self.settled_for)?;
        let games_of_chance = rules.award().map_or(&[][..], AwardRules::games_of_chance);
        if !games_of_chance.contains(&self.chance) {
            let names: Vec<&str> = games_of_chance.iter().map(|it| it.as_str()).collect();
            if names.is_empty() {
                return Err("a count has no ties to settle".to_string());
            }
            let names = names.join(" or ");
            return Err(format!("it is settled by {names}, not by {}", self.chance));
        }
        let groups = groups.into_iter().collect();
        Tie::new(self.kind, groups, settled_for, self.chance).map_err(|error| error.to_string())
    }
}

fn problem(field: &str, what: impl Into<String>) -> Problem {
    Problem {
        field: field.to_string(),
        what: what.into(),
    }
}

/// Adds a problem for each number that was typed for an unknown column.
fn check_unknown(row: &RawRow, columns: &[Column], group: &str, problems: &mut Vec<Problem>) {
    for name in row.keys() {
        if columns.iter().all(|column| column.id.as_str() != name) {
            let field = format!("{group} {name}");
            problems.push(problem(field.trim_start(), "there is no such column"));
        }
    }
}

/// Reads a typed cell as a count. If it is not a valid count, adds a problem and returns 0.
fn read_number(cell: &Cell, entered_number: Option<&i64>, problems: &mut Vec<Problem>) -> u64 {
    let what = match entered_number {
        None => "is missing; write 0 where there is nobody".to_string(),
        Some(number) if *number < 0 => format!("`{number}` is below zero"),
        Some(number) => match u64::try_from(*number) {
            Ok(count) if count <= MAX_WRITTEN_COUNT => return count,
            Ok(_) | Err(_) => format!("`{number}` is more than can be written"),
        },
    };
    problems.push(problem(&cell.to_string(), what));
    0
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::roster::Unit;

    fn raw() -> RawWorksheet {
        let rules = ElectionRules::iowa_2020();
        let zero = ["first", "final", "delegates"].map(|column| (column.to_string(), 0));
        let zero = RawRow::from(zero);
        let groups = rules
            .groups()
            .iter()
            .map(|group| (group.id.to_string(), zero.clone()));
        RawWorksheet {
            unit: "P-1".to_string(),
            room: RawRow::from([("attendees".to_string(), 10)]),
            groups: groups.collect(),
            ties: Vec::new(),
        }
    }

    fn problems(raw: &RawWorksheet) -> Vec<String> {
        let unit = Unit::parse_line("unit P-1 precinct C 4 One").unwrap();
        match raw.check(&unit, &ElectionRules::iowa_2020()) {
            Ok(sheet) => {
                assert!(sheet.lists_cells_of(&ElectionRules::iowa_2020()));
                Vec::new()
            }
            Err(problems) => problems.iter().map(ToString::to_string).collect(),
        }
    }

    #[test]
    fn all_problems_of_a_typed_sheet_are_named_at_once() {
        assert_eq!(problems(&raw()), Vec::<String>::new());
        let mut sheet = raw();
        sheet.unit = "P-2".to_string();
        sheet.room.clear();
        let mut type_into = |group: &str, column: &str, number| {
            let row = sheet.groups.get_mut(group).unwrap();
            row.insert(column.to_string(), number);
        };
        type_into("biden", "first", -3);
        type_into("warren", "final", i64::MAX);
        type_into("yang", "votes", 3);
        sheet.groups.get_mut("yang").unwrap().remove("delegates");
        sheet.groups.remove("sanders");
        sheet.groups.insert("trump".to_string(), RawRow::default());
        sheet.ties.push(RawTie {
            kind: TieKind::Award,
            groups: alloc::vec!["biden".to_string(), "biden".to_string()],
            settled_for: "biden".to_string(),
            chance: Chance::Coin,
        });
        assert_eq!(
            problems(&sheet),
            [
                "unit: the sheet says `P-2`, it is sent for `P-1`",
                "attendees: is missing; write 0 where there is nobody",
                "trump: there is no such group",
                "biden first: `-3` is below zero",
                "sanders first: is missing; write 0 where there is nobody",
                "sanders final: is missing; write 0 where there is nobody",
                "sanders delegates: is missing; write 0 where there is nobody",
                "warren final: `9223372036854775807` is more than can be written",
                "yang delegates: is missing; write 0 where there is nobody",
                "yang votes: there is no such column",
                "tie 1: a tie is between at least two groups",
            ]
        );
    }

    #[test]
    fn a_missing_surplus_or_misplaced_cell_is_not_the_form() {
        let rules = ElectionRules::iowa_2020();
        let all: Vec<Cell> = rules.cells().collect();
        let all_fit = |cells: Vec<&Cell>| {
            let cells = cells.into_iter().map(|cell| (cell.clone(), 0_u64));
            Worksheet::new(cells, Vec::new()).lists_cells_of(&rules)
        };
        assert!(all_fit(all.iter().collect()));
        let unknown = GroupId::parse("nobody").unwrap();
        let others = [
            Cell::total(ColumnId::FIRST),
            Cell::total(ColumnId::SDE),
            Cell::of(ColumnId::FIRST, &unknown),
            Cell::of(ColumnId::ATTENDEES, &rules.groups()[0].id),
        ];
        for missing in &all {
            let rest = || all.iter().filter(|cell| *cell != missing);
            assert!(!all_fit(rest().collect()), "{missing}");
            for other in &others {
                assert!(
                    !all_fit(rest().chain([other]).collect()),
                    "{missing} {other}"
                );
                assert!(!all_fit(all.iter().chain([other]).collect()), "{other}");
            }
        }
    }

    #[test]
    fn one_pass_over_a_column_finds_what_a_search_finds() {
        let rules = ElectionRules::iowa_2020();
        let unknown = ["a", "nobody", "zz"].map(|id| GroupId::parse(id).unwrap());
        let surplus = unknown.iter().map(|id| Cell::of(ColumnId::FIRST, id));
        let cells = rules.cells().step_by(2).chain(surplus);
        let cells = cells.chain([Cell::total(ColumnId::FIRST)]);
        let sheet = Worksheet::new(cells.zip(1..), Vec::new());
        for column in [ColumnId::FIRST, ColumnId::FINAL, ColumnId::SDE] {
            let groups = rules.groups().iter();
            let searched = groups.map(|group| sheet.number(column, Some(&group.id)));
            assert!(sheet.numbers(column, &rules).eq(searched), "{column}");
        }
    }
}
