//! Rules with several contests. Each contest is an ordinary count, and one type serves three uses:
//!
//! ```text
//! whole   the rule file      all groups, as `governor.ash`; the `each` numbers of a contest in its row `governor`
//! sheet   Rules::of_unit     the same with only the contests of one unit: what its reports list
//! part    Rules::parts       one contest as a count of its own: the group `ash`, and `each` numbers in the room
//! ```
//! Without contests all three are the same value. Groups are ranked only within a part. Sheets and parts are built
//! once, so the work for a report does not grow with the contests of other sheets.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::fmt;

use super::{DelegateRule, Group, Method, Rules};
use crate::column::{Cell, Column, ColumnId};
use crate::id::{ContestId, GroupId, SheetId};
use crate::line_kind::LineKinds;

/// The most contests of an election.
pub const MAX_CONTESTS: usize = 128;

/// The most groups of all contests together. A totals leaf has a line for each.
pub const MAX_ALL_GROUPS: usize = 512;

/// The most kinds of sheets. Every program that reads the rules keeps the groups of each in memory.
pub const MAX_SHEETS: usize = 4_096;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ContestHeading {
    pub id: ContestId,
    pub name: String,
}

/// The sheets on which a contest is split, each with the first contest in its brackets.
pub(super) type Splits = BTreeMap<SheetId, ContestId>;

/// How rules relate to contests.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum ContestCoverage {
    /// The election asks one question, which has no id.
    Single,
    /// One contest of several.
    Part {
        heading: ContestHeading,
        /// The row of its `each` numbers in reports.
        row: GroupId,
        /// How many of the room's numbers are shared with the other contests. The `each` numbers follow them.
        shared_column_count: usize,
        /// The sheets on which only some voters have it.
        split_on: Splits,
    },
    /// A whole election, or one of its sheets.
    Several {
        /// In the order of the paper.
        parts: Vec<Arc<Rules>>,
        sheets: Arc<BTreeMap<SheetId, Rules>>,
        own_id: Option<SheetId>,
    },
}

/// The `contest`, `group` and `sheet` lines of a rule file.
#[derive(Debug, Default)]
pub(super) struct ContestOutline {
    pub(super) contests: Vec<(ContestHeading, Vec<Group>)>,
    pub(super) sheets: Vec<(SheetId, Vec<ContestId>)>,
    pub(super) settings: BTreeMap<ContestId, ContestSettings>,
    /// The sheets on which a contest is in brackets.
    pub(super) splits: BTreeMap<ContestId, Splits>,
}

/// The lines of one count above its groups.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct ContestSettings {
    /// The `each` number that it does not have.
    pub(super) omitted: Option<ColumnId>,
    pub(super) method: Method,
    pub(super) delegate_rule: Option<DelegateRule>,
    pub(super) line_kinds: LineKinds,
}

impl Rules {
    /// Whether these are the rules of a whole election with contests, or of one of its sheets.
    pub const fn has_contests(&self) -> bool {
        matches!(self.coverage, ContestCoverage::Several { .. })
    }

    pub const fn contest(&self) -> Option<&ContestHeading> {
        match &self.coverage {
            ContestCoverage::Part { heading, .. } => Some(heading),
            ContestCoverage::Single | ContestCoverage::Several { .. } => None,
        }
    }

    /// The row and the name of the contest, if these rules are a part.
    pub(crate) const fn contest_row(&self) -> Option<(&GroupId, &String)> {
        match &self.coverage {
            ContestCoverage::Part { heading, row, .. } => Some((row, &heading.name)),
            ContestCoverage::Single | ContestCoverage::Several { .. } => None,
        }
    }

    /// One count for each contest, in the order of the paper. Rules without contests are their own only part.
    pub fn parts(&self) -> impl Iterator<Item = &Self> + Clone {
        let only_part = (!self.has_contests()).then_some(self).into_iter();
        only_part.chain(self.part_arcs().iter().map(Arc::as_ref))
    }

    pub fn part(&self, id: ContestId) -> Option<&Arc<Self>> {
        let mut parts = self.part_arcs().iter();
        parts.find(|part| part.contest().is_some_and(|contest| contest.id == id))
    }

    /// The count of the contest with this id, or else with this name in any case and with any punctuation.
    pub fn part_named(&self, name: &str) -> Option<&Self> {
        let fold = |text: &str| {
            let words = text.split(|it: char| !it.is_alphanumeric());
            let words = words.filter(|it| !it.is_empty());
            words.map(str::to_lowercase).collect::<Vec<_>>()
        };
        let unique_part = |is_match: &dyn Fn(&ContestHeading) -> bool| {
            let mut parts = self.parts().filter(|it| it.contest().is_some_and(is_match));
            parts.next().filter(|_| parts.next().is_none())
        };
        unique_part(&|it| it.id.as_str() == name)
            .or_else(|| unique_part(&|it| it.name == name))
            .or_else(|| unique_part(&|it| fold(&it.name) == fold(name)))
    }

    /// The `each` numbers that this contest has. Empty unless these rules are a part.
    pub fn per_contest_columns(&self) -> &[Column] {
        match self.coverage {
            ContestCoverage::Part {
                shared_column_count,
                ..
            } => self
                .form
                .precinct_columns
                .get(shared_column_count..)
                .unwrap_or_default(),
            ContestCoverage::Single | ContestCoverage::Several { .. } => &[],
        }
    }

    pub fn columns_in_row(&self, row: &GroupId) -> &[Column] {
        let part = ContestId::parse(row.as_str()).and_then(|id| self.part(id));
        part.map_or(&[], |it| it.per_contest_columns())
    }

    /// The `each` number that this contest does not have.
    pub const fn omitted_column(&self) -> Option<ColumnId> {
        self.settings.omitted
    }

    fn part_arcs(&self) -> &[Arc<Self>] {
        match &self.coverage {
            ContestCoverage::Several { parts, .. } => parts,
            ContestCoverage::Single | ContestCoverage::Part { .. } => &[],
        }
    }

    /// The kinds of sheets, ascending by id. There are none if every precinct has every contest.
    pub fn sheets(&self) -> impl Iterator<Item = (&SheetId, &Self)> + Clone {
        self.sheets_by_id().into_iter().flatten()
    }

    pub fn sheet(&self, id: &SheetId) -> Option<&Self> {
        self.sheets_by_id()?.get(id)
    }

    fn sheets_by_id(&self) -> Option<&BTreeMap<SheetId, Self>> {
        match &self.coverage {
            ContestCoverage::Several { sheets, .. } => Some(sheets),
            ContestCoverage::Single | ContestCoverage::Part { .. } => None,
        }
    }

    /// Whether these are the rules of a sheet on which only some voters have the contest `part`.
    pub fn splits(&self, part: &Self) -> bool {
        part.is_split_on(self.sheet_id())
    }

    pub fn is_split(&self) -> bool {
        self.split_on().is_some_and(|sheets| !sheets.is_empty())
    }

    /// Whether the sum of this number of the room is about this contest. In a split precinct, the numbers that all
    /// contests share also count voters who do not have it.
    pub fn has_total_of(&self, column: ColumnId) -> bool {
        !self.is_split() || !self.is_shared(&Cell::total(column))
    }

    /// The contests in each pair of brackets of this sheet.
    pub(crate) fn split_contest_sets(&self) -> Vec<Vec<&Self>> {
        let parts: Vec<&Self> = self.parts().filter(|part| self.splits(part)).collect();
        let brackets = parts.chunk_by(|one, other| self.bracket_of(one) == self.bracket_of(other));
        brackets.map(<[_]>::to_vec).collect()
    }

    fn bracket_of(&self, part: &Self) -> Option<ContestId> {
        part.split_on()?.get(self.sheet_id()?).copied()
    }

    pub(crate) fn is_split_on(&self, sheet: Option<&SheetId>) -> bool {
        let pair = sheet.zip(self.split_on());
        pair.is_some_and(|(sheet, split_on)| split_on.contains_key(sheet))
    }

    const fn split_on(&self) -> Option<&Splits> {
        match &self.coverage {
            ContestCoverage::Part { split_on, .. } => Some(split_on),
            ContestCoverage::Single | ContestCoverage::Several { .. } => None,
        }
    }

    const fn sheet_id(&self) -> Option<&SheetId> {
        match &self.coverage {
            ContestCoverage::Several { own_id, .. } => own_id.as_ref(),
            ContestCoverage::Single | ContestCoverage::Part { .. } => None,
        }
    }

    /// The name of a group, or of the contest whose row this is.
    pub fn row_name(&self, row: &GroupId) -> Option<&str> {
        if let Some(group) = self.group(row) {
            return Some(&group.name);
        }
        let part = self.part(ContestId::parse(row.as_str())?)?;
        part.contest().map(|contest| contest.name.as_str())
    }

    /// The id that one of this part's groups has in reports.
    pub fn whole_group(&self, group: &GroupId) -> GroupId {
        // The parser has checked that the ids of this part's groups fit.
        let qualified_id = self.contest().and_then(|contest| contest.id.group(group));
        qualified_id.unwrap_or_else(|| group.clone())
    }

    /// The id that a group of a report has in this part. `None` if it belongs to another contest.
    pub fn part_group(&self, group: &GroupId) -> Option<GroupId> {
        let Some(contest) = self.contest() else {
            return Some(group.clone());
        };
        let rest = group.as_str().strip_prefix(contest.id.as_str())?;
        GroupId::parse(rest.strip_prefix('.')?).ok()
    }

    /// The place that a cell of this part has in reports. A column's total is in the row of the contest.
    pub fn whole_cell(&self, cell: &Cell) -> Cell {
        let group = match (&cell.group, self.contest()) {
            (Some(group), _) => Some(self.whole_group(group)),
            (None, Some(contest)) if !self.is_shared(cell) => Some(contest.id.row()),
            (None, _) => None,
        };
        Cell { group, ..*cell }
    }

    /// The place that a cell of a report has in this part. `None` if it belongs to another contest.
    pub fn part_cell(&self, cell: &Cell) -> Option<Cell> {
        let group = match (&cell.group, self.contest()) {
            (Some(row), Some(contest)) if *row == contest.id.row() => None,
            (Some(group), _) => Some(self.part_group(group)?),
            (None, _) => None,
        };
        Some(Cell { group, ..*cell })
    }

    /// Whether a cell of this part is a number of the room that all contests share.
    fn is_shared(&self, cell: &Cell) -> bool {
        let ContestCoverage::Part {
            shared_column_count,
            ..
        } = self.coverage
        else {
            return false;
        };
        let mut shared = self.form.precinct_columns.iter().take(shared_column_count);
        shared.any(|column| column.id == cell.column)
    }

    /// The cells behind the room, in the order of the paper: for each contest its columns, then its `each` numbers.
    pub(super) fn cells_of_parts(&self) -> impl Iterator<Item = Cell> {
        self.parts().flat_map(move |part| {
            let columns = self.form.columns.iter().flat_map(move |column| {
                let groups = part.groups.iter();
                groups.map(move |group| Cell::of(column.id, &group.id))
            });
            let is_prefixed = self.has_contests();
            let numbers = part
                .per_contest_columns()
                .iter()
                .filter(move |_| is_prefixed);
            let numbers = numbers.map(|column| Cell::total(column.id));
            columns.chain(numbers).map(move |cell| {
                if is_prefixed {
                    part.whole_cell(&cell)
                } else {
                    cell
                }
            })
        })
    }

    /// The contests and sheets, as the rule file lists them.
    pub(super) fn outline(&self) -> ContestOutline {
        let ids = |sheet: &Self| {
            let headings = sheet.parts().filter_map(Self::contest);
            headings.map(|heading| heading.id).collect()
        };
        let parts = self.parts();
        let contests =
            parts.filter_map(|part| Some((part.contest()?.clone(), part.groups.clone())));
        let sheets = self.sheets().map(|(id, sheet)| (id.clone(), ids(sheet)));
        let parts = || {
            self.parts()
                .filter_map(|part| Some((part.contest()?.id, part)))
        };
        let splits = parts().filter_map(|(id, part)| Some((id, part.split_on()?.clone())));
        ContestOutline {
            contests: contests.collect(),
            sheets: sheets.collect(),
            settings: parts()
                .map(|(id, part)| (id, part.settings.clone()))
                .collect(),
            splits: splits.collect(),
        }
    }

    /// These rules with other contests and sheets, which get their title and their form.
    pub(super) fn with_outline(self, mut outline: ContestOutline) -> Self {
        let template = Self {
            groups: Vec::new(),
            coverage: ContestCoverage::Single,
            ..self
        };
        let contests = outline.contests.into_iter();
        let parts = contests.map(|(heading, groups)| {
            let settings = outline.settings.remove(&heading.id).unwrap_or_default();
            let split_on = outline.splits.remove(&heading.id).unwrap_or_default();
            Arc::new(template.new_part(heading, groups, settings, split_on))
        });
        let election = template.join_parts(parts.collect(), BTreeMap::new(), None);
        let sheets = outline.sheets.into_iter().map(|(id, contests)| {
            let parts = contests.into_iter().filter_map(|id| election.part(id));
            let sheet =
                template.join_parts(parts.cloned().collect(), BTreeMap::new(), Some(id.clone()));
            (id, sheet)
        });
        template.join_parts(election.part_arcs().to_vec(), sheets.collect(), None)
    }

    /// Passes a changed title, telephone number, time or flag on to the parts and sheets.
    pub(super) fn with_parts_rebuilt(self) -> Self {
        if self.has_contests() {
            let outline = self.outline();
            self.with_outline(outline)
        } else {
            self
        }
    }

    fn new_part(
        &self,
        heading: ContestHeading,
        groups: Vec<Group>,
        settings: ContestSettings,
        split_on: Splits,
    ) -> Self {
        Self {
            form: self.form.for_contest(settings.omitted),
            settings,
            groups,
            coverage: ContestCoverage::Part {
                row: heading.id.row(),
                heading,
                shared_column_count: self.form.precinct_columns.len(),
                split_on,
            },
            ..self.clone()
        }
    }

    fn join_parts(
        &self,
        parts: Vec<Arc<Self>>,
        sheets: BTreeMap<SheetId, Self>,
        own_id: Option<SheetId>,
    ) -> Self {
        let mut groups = Vec::new();
        for part in &parts {
            let contest = part.contest().map_or("", |contest| &contest.name);
            groups.extend(part.groups.iter().map(|group| Group {
                id: part.whole_group(&group.id),
                name: format!("{contest}: {}", group.name),
            }));
        }
        groups.sort_unstable_by(|one, other| one.id.cmp(&other.id));
        let sheets = Arc::new(sheets);
        Self {
            groups,
            coverage: ContestCoverage::Several {
                parts,
                sheets,
                own_id,
            },
            ..self.clone()
        }
    }

    /// Writes the contests and the `sheet` lines. The rules of one sheet have their own line only if it has brackets.
    pub(super) fn write_groups(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for part in self.parts() {
            if let Some(contest) = part.contest().filter(|_| self.has_contests()) {
                writeln!(f, "contest {} {}", contest.id, contest.name)?;
                if let Some(id) = part.omitted_column() {
                    writeln!(f, "without {id}")?;
                }
            }
            write!(f, "{}", part.method())?;
            if let Some(delegate_rule) = part.delegate_rule() {
                write!(f, "{delegate_rule}")?;
            }
            for (id, kind) in &part.settings.line_kinds {
                writeln!(f, "line {id} {kind}")?;
            }
            for group in &part.groups {
                writeln!(f, "group {} {}", group.id, group.name)?;
            }
        }
        let has_brackets = self.parts().any(|part| self.splits(part));
        let own_id = self.sheet_id().filter(|_| has_brackets);
        for (id, sheet) in self.sheets().chain(own_id.map(|id| (id, self))) {
            write!(f, "sheet {id}")?;
            let parts = sheet
                .parts()
                .filter_map(|it| Some((sheet.bracket_of(it), it.contest()?.id)));
            let mut parts = parts.peekable();
            while let Some((bracket, id)) = parts.next() {
                let is_last =
                    bracket.is_some() && parts.peek().is_none_or(|(next, _)| *next != bracket);
                let open = if bracket == Some(id) { "(" } else { "" };
                write!(f, " {open}{id}{}", if is_last { ")" } else { "" })?;
            }
            writeln!(f)?;
        }
        Ok(())
    }
}
