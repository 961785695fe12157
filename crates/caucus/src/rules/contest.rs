//! The rules of one contest: how it is won, and how it divides delegates.

use alloc::collections::BTreeMap;
use alloc::string::String;
use core::ops::Deref;

use super::{DelegateRule, Method, SheetRules};
use crate::column::{Cell, ColumnId};
use crate::id::{ContestId, GroupId, SheetId};
use crate::special_groups::{LineKind, LineKinds};

/// One contest as a count of its own: its groups have their short ids, and its `each` numbers are in the room. An
/// election without `contest` lines has one, which has no heading.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ContestRules {
    pub(super) sheet: SheetRules,
    pub(super) settings: ContestSettings,
    /// The row of its `each` numbers in reports.
    pub(super) row: Option<GroupId>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ContestHeading {
    pub id: ContestId,
    pub name: String,
}

/// What a rule file says about one contest besides its groups.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct ContestSettings {
    /// The `each` number that it does not have.
    pub(super) omitted_column: Option<ColumnId>,
    pub(super) method: Method,
    pub(super) delegate_rule: Option<DelegateRule>,
    pub(super) line_kinds: LineKinds,
    /// The sheets on which only some voters have it, each with the first contest in its brackets.
    pub(super) splits: BTreeMap<SheetId, ContestId>,
}

impl Deref for ContestRules {
    type Target = SheetRules;

    fn deref(&self) -> &SheetRules {
        &self.sheet
    }
}

impl ContestRules {
    pub const fn method(&self) -> Method {
        self.settings.method
    }

    /// How this contest divides national delegates. An award has [`SheetRules::national_rules`] instead.
    pub const fn delegate_rule_of_count(&self) -> Option<&DelegateRule> {
        self.settings.delegate_rule.as_ref()
    }

    pub fn line_kind(&self, id: &GroupId) -> LineKind {
        let by_id = id.is_write_ins().then_some(LineKind::SeveralPeople);
        let kind = by_id.or_else(|| self.settings.line_kinds.get(id).copied());
        kind.unwrap_or(LineKind::Candidate)
    }

    /// The row and the name of the contest, if it is one of several.
    pub(crate) fn contest_row(&self) -> Option<(&GroupId, &String)> {
        Some((self.row.as_ref()?, &self.contest_heading()?.name))
    }

    /// The `each` number that this contest does not have.
    pub const fn omitted_column(&self) -> Option<ColumnId> {
        self.settings.omitted_column
    }

    /// Whether only some voters of any precinct have this contest.
    pub fn is_split(&self) -> bool {
        !self.settings.splits.is_empty()
    }

    pub(crate) fn is_split_on(&self, sheet: Option<&SheetId>) -> bool {
        sheet.is_some_and(|sheet| self.settings.splits.contains_key(sheet))
    }

    /// Whether the sum of this number of the room is about this contest. In a split precinct, the numbers that all
    /// contests share also count voters who do not have it.
    pub fn has_total_of(&self, column: ColumnId) -> bool {
        !self.is_split() || !self.is_shared_by_contests(&Cell::total(column))
    }
}
