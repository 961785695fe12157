//! The part of the rules that an election and a contest both have.

use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::{
    AwardRules, AwardVariant, ContestHeading, ContestRules, DelegateRule, Group, HalfRounding,
    Pool, Rounding, ViabilityRule,
};
use crate::column::{Cell, Column};
use crate::form::Form;
use crate::id::{ContestId, GroupId, PoolId};
use crate::local_time::LocalTime;
use crate::quantity::{Delegates, People};
use crate::telephone::Telephone;

/// The cells of a sheet, and how a caucus awards delegates by them.
///
/// INVARIANT: groups ascend strictly by id; there is at least one.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SheetRules {
    pub(super) preamble: Arc<Preamble>,
    pub(super) form: Form,
    pub(super) award: Option<AwardRules>,
    pub(super) groups: Vec<Group>,
    pub(super) national: Option<DelegateRule>,
    /// Set if this is the sheet of one contest of several.
    pub(super) heading: Option<ContestHeading>,
    /// How many of the room's numbers all contests share. The `each` numbers follow them.
    pub(super) shared_column_count: usize,
    /// The contests whose ids begin the ids of the groups, in the order of the paper. Otherwise empty.
    pub(super) contests: Vec<Arc<ContestRules>>,
}

/// The lines of a rule file above its form.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Preamble {
    pub(super) title: String,
    pub(super) telephone: Option<Telephone>,
    pub(super) first_results: Option<LocalTime>,
    pub(super) has_embargo: bool,
    pub(super) has_safeguards: bool,
    /// 0 without the line.
    pub(super) level: u32,
}

impl SheetRules {
    pub fn title(&self) -> &str {
        &self.preamble.title
    }

    /// The rule level that the file names, or 0.
    pub fn rule_level(&self) -> u32 {
        self.preamble.level
    }

    /// The contest, if this sheet has only one of the election's several.
    pub const fn contest_heading(&self) -> Option<&ContestHeading> {
        self.heading.as_ref()
    }

    /// Whether this sheet lists contests, and begins each group's id with that of its contest.
    pub const fn has_contests(&self) -> bool {
        !self.contests.is_empty()
    }

    /// One of the contests that this sheet lists.
    pub fn contest_rules(&self, id: ContestId) -> Option<&Arc<ContestRules>> {
        let mut parts = self.contests.iter();
        parts.find(|part| {
            part.contest_heading()
                .is_some_and(|contest| contest.id == id)
        })
    }

    /// The groups, ascending by id. With contests their ids and names begin with those of their contest.
    pub fn groups(&self) -> &[Group] {
        &self.groups
    }

    pub fn group(&self, id: &GroupId) -> Option<&Group> {
        let index = self.groups.binary_search_by(|group| group.id.cmp(id));
        self.groups.get(index.ok()?)
    }

    pub const fn form(&self) -> &Form {
        &self.form
    }

    pub fn has_cell(&self, cell: &Cell) -> bool {
        let columns = match &cell.group {
            None => self.form.precinct_columns.as_slice(),
            Some(group) if self.group(group).is_some() => &self.form.columns,
            Some(contest) => self.columns_in_row(contest),
        };
        columns.iter().any(|column| column.id == cell.column)
    }

    pub fn columns_in_row(&self, row: &GroupId) -> &[Column] {
        let part = ContestId::parse(row.as_str()).and_then(|id| self.contest_rules(id));
        part.map_or(&[], |it| it.per_contest_columns())
    }

    /// The name of a group, or of the contest whose row this is.
    pub fn row_name(&self, row: &GroupId) -> Option<&str> {
        if let Some(group) = self.group(row) {
            return Some(&group.name);
        }
        let part = self.contest_rules(ContestId::parse(row.as_str())?)?;
        part.contest_heading().map(|contest| contest.name.as_str())
    }

    /// Every cell of a sheet, in the order of the paper: the room, then contest by contest and column by column.
    pub fn cells(&self) -> impl Iterator<Item = Cell> {
        let room = self.form.precinct_columns.iter();
        let room = room.map(|column| Cell::total(column.id));
        let own_cells = (!self.has_contests()).then(|| self.cells_of_groups());
        let of_contests = self.contests.iter().flat_map(|part| {
            let numbers = part.per_contest_columns().iter();
            let numbers = numbers.map(|column| Cell::total(column.id));
            let cells = part.cells_of_groups().chain(numbers);
            cells.map(|cell| part.cell_in_report(&cell))
        });
        room.chain(own_cells.into_iter().flatten())
            .chain(of_contests)
    }

    fn cells_of_groups(&self) -> impl Iterator<Item = Cell> {
        self.form.columns.iter().flat_map(|column| {
            let groups = self.groups.iter();
            groups.map(|group| Cell::of(column.id, &group.id))
        })
    }

    /// The `each` numbers in the room. Only the sheet of one contest has them there.
    pub fn per_contest_columns(&self) -> &[Column] {
        let room = &self.form.precinct_columns;
        room.get(self.shared_column_count..).unwrap_or_default()
    }

    /// The id that one of this sheet's groups has in reports.
    pub fn group_in_report(&self, group: &GroupId) -> GroupId {
        // The parser has checked that the ids of this sheet's groups fit.
        let qualified_id = self
            .contest_heading()
            .and_then(|contest| contest.id.group_row(group));
        qualified_id.unwrap_or_else(|| group.clone())
    }

    /// The id that a group of a report has on this sheet. `None` if it belongs to another contest.
    pub fn group_in_contest(&self, group: &GroupId) -> Option<GroupId> {
        let Some(contest) = self.contest_heading() else {
            return Some(group.clone());
        };
        let rest = group.as_str().strip_prefix(contest.id.as_str())?;
        GroupId::parse(rest.strip_prefix('.')?).ok()
    }

    /// The place that a cell of this sheet has in reports. A column's total is in the row of the contest.
    pub fn cell_in_report(&self, cell: &Cell) -> Cell {
        let group = match (&cell.group, self.contest_heading()) {
            (Some(group), _) => Some(self.group_in_report(group)),
            (None, Some(contest)) if !self.is_shared_by_contests(cell) => Some(contest.id.row_id()),
            (None, _) => None,
        };
        Cell { group, ..*cell }
    }

    /// The place that a cell of a report has on this sheet. `None` if it belongs to another contest.
    pub fn cell_in_contest(&self, cell: &Cell) -> Option<Cell> {
        let group = match (&cell.group, self.contest_heading()) {
            (Some(row), Some(contest)) if *row == contest.id.row_id() => None,
            (Some(group), _) => Some(self.group_in_contest(group)?),
            (None, _) => None,
        };
        Some(Cell { group, ..*cell })
    }

    /// Whether a cell of this sheet is a number of the room that all contests share.
    pub(super) fn is_shared_by_contests(&self, cell: &Cell) -> bool {
        let room = self.form.precinct_columns.iter();
        let mut shared_columns = room.take(self.shared_column_count);
        shared_columns.any(|column| column.id == cell.column)
    }

    /// How delegates are awarded. `None` in a count.
    pub const fn award(&self) -> Option<&AwardRules> {
        self.award.as_ref()
    }

    /// Whether each viable group gets a delegate, even if that makes more than planned.
    pub(crate) fn guarantees_one_delegate(&self) -> bool {
        self.award().map(AwardRules::variant) == Some(AwardVariant::Nevada2020)
    }

    /// The satellite pools, ascending by id.
    pub fn pools(&self) -> &[Pool] {
        self.award.as_ref().map_or(&[], |award| &award.pools)
    }

    pub fn pool(&self, id: &PoolId) -> Option<&Pool> {
        self.pools().iter().find(|pool| pool.id == *id)
    }

    /// The national delegates of an award (R11). Their threshold is a share of state delegate equivalents.
    pub const fn national_rules(&self) -> Option<&DelegateRule> {
        self.national.as_ref()
    }

    pub fn rounding(&self) -> Rounding {
        self.award().map_or(Rounding::Up, |award| award.rounding)
    }

    pub fn half_rounding(&self) -> HalfRounding {
        self.award().map_or(HalfRounding::Up, |award| award.half)
    }

    /// What makes a group viable if `delegates` are elected. With no delegates the first step applies.
    pub fn viability(&self, delegates: Delegates) -> ViabilityRule {
        let steps = self.award.iter().flat_map(|award| &award.viability);
        let last = steps.clone().rfind(|step| step.min_delegates <= delegates);
        let step = last.or_else(|| steps.clone().next());
        step.map_or(ViabilityRule::WholeRoom, |step| step.rule)
    }

    /// Delegates of a satellite with this attendance (R9). 0 if no voter came.
    pub fn satellite_delegates(&self, attendees: People) -> Delegates {
        let mut steps = self.award.iter().flat_map(|award| &award.satellites);
        let step = steps.rfind(|step| step.min_attendees <= attendees);
        step.map_or(Delegates::ZERO, |step| step.delegates)
    }
}
