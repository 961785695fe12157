//! The form of a sheet: its numbers, the sum that ranks the groups, and the sums that must agree.
//!
//! A rule file without a form has the form of Iowa 2020. See `docs/formats.md` for the grammar.

use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;

use crate::column::{Column, ColumnId};

/// The most numbers of the room that a form may have, those for each contest included.
pub const MAX_ROOM_COLUMNS: usize = 16;

/// The most numbers of each group that a form may have. More would not fit next to each other on a phone or on paper.
pub const MAX_COLUMNS: usize = 8;

/// The most cells of a sheet. A note has room for this many lines in addition to its header and its evidence.
pub const MAX_CELLS: usize = 256;

/// The columns of a sheet and the checks between them.
///
/// INVARIANT: every id is unique, and sums name only columns of the form.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Form {
    pub(crate) precinct_columns: Vec<Column>,
    pub(crate) contest_columns: Vec<Column>,
    pub(crate) columns: Vec<Column>,
    pub(crate) result: Sum,
    pub(crate) checks: Vec<Check>,
}

/// Columns that are added up: at least one.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Sum(pub(crate) Vec<ColumnId>);

/// Two sums that must agree.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Check {
    /// What happens if they do not agree.
    pub severity: CheckSeverity,
    pub left: Sum,
    pub relation: Relation,
    pub right: Sum,
}

crate::words! {
    pub CheckSeverity {
        /// The unit comes under review.
        Must "must",
        /// It is only noted.
        Should "should",
    }

    pub Relation {
        Equal "=",
        AtMost "<=",
    }
}

impl Form {
    pub(crate) fn iowa_2020() -> Self {
        let column = |id, name: &str| Column {
            id,
            name: name.into(),
        };
        Self {
            precinct_columns: alloc::vec![column(ColumnId::ATTENDEES, "people present")],
            contest_columns: Vec::new(),
            columns: alloc::vec![
                column(ColumnId::FIRST, "first alignment"),
                column(ColumnId::FINAL, "final alignment"),
                column(ColumnId::DELEGATES, "delegates"),
            ],
            result: Sum(alloc::vec![ColumnId::DELEGATES]),
            checks: Vec::new(),
        }
    }

    /// The numbers of the whole room, in the order of the paper.
    pub fn room_columns(&self) -> &[Column] {
        &self.precinct_columns
    }

    /// The numbers that each contest has once, in the order of the paper. Empty without contests.
    pub fn per_contest_columns(&self) -> &[Column] {
        &self.contest_columns
    }

    /// The numbers of each group, in the order of the paper.
    pub fn group_columns(&self) -> &[Column] {
        &self.columns
    }

    /// The sum that ranks the groups.
    pub const fn result_sum(&self) -> &Sum {
        &self.result
    }

    pub fn checks(&self) -> &[Check] {
        &self.checks
    }

    /// A column of the room, the contests or the groups.
    pub fn column(&self, id: ColumnId) -> Option<&Column> {
        let totals = self.precinct_columns.iter().chain(&self.contest_columns);
        totals.chain(&self.columns).find(|column| column.id == id)
    }

    /// The form of one contest, whose `each` numbers are in the room. Without one of them, a sum that had it may be too
    /// small.
    pub(crate) fn for_contest(&self, omitted_column: Option<ColumnId>) -> Self {
        let mut form = self.clone();
        form.precinct_columns.append(&mut form.contest_columns);
        form.precinct_columns
            .retain(|it| Some(it.id) != omitted_column);
        for check in &mut form.checks {
            let terms = &mut check.left.0;
            if let Some(index) = terms.iter().position(|id| Some(*id) == omitted_column) {
                terms.remove(index);
                check.relation = Relation::AtMost;
            }
        }
        form
    }

    /// Whether the rule file states the form. The form of Iowa 2020 is implied.
    pub(crate) fn is_in_rule_file(&self) -> bool {
        self.column(ColumnId::ATTENDEES).is_none()
    }

    pub(crate) fn column_names(&self, sum: &Sum) -> String {
        let columns = sum.columns().filter_map(|id| self.column(id));
        let names: Vec<&str> = columns.map(|column| column.name.as_str()).collect();
        names.join(" + ")
    }
}

impl Sum {
    /// The columns, in the order in which they are written.
    pub fn columns(&self) -> impl Iterator<Item = ColumnId> {
        self.0.iter().copied()
    }
}

impl fmt::Display for Sum {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let ids: Vec<&str> = self.0.iter().map(ColumnId::as_str).collect();
        f.write_str(&ids.join(" + "))
    }
}

/// The lines of the rule file that define the form.
impl fmt::Display for Form {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for column in &self.precinct_columns {
            writeln!(f, "room {} {}", column.id, column.name)?;
        }
        for column in &self.contest_columns {
            writeln!(f, "each {} {}", column.id, column.name)?;
        }
        for column in &self.columns {
            writeln!(f, "column {} {}", column.id, column.name)?;
        }
        writeln!(f, "result {}", self.result)?;
        for check in &self.checks {
            let Check { left, right, .. } = check;
            writeln!(f, "{} {left} {} {right}", check.severity, check.relation)?;
        }
        Ok(())
    }
}
