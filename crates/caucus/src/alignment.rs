//! The columns of a sheet that an award reads, and the column that the rules compute. Each has its own type, so that
//! they cannot be confused.
//!
//! A column maps groups to counts. The rule file decides which groups a column must list, and `worksheet.rs` checks the
//! whole sheet.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;
use core::iter::once;

use crate::column::{Cell, ColumnId};
use crate::form::Sum;
use crate::id::GroupId;
use crate::quantity::{Delegates, People};
use crate::rules::{AwardRules, SheetRules};
use crate::tie::Tie;
use crate::worksheet::Worksheet;

/// The part of a sheet that an award reads.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Alignments {
    /// People counted when the doors closed (R1).
    pub attendees: People,
    /// Group sizes before realigning.
    pub first: FirstAlignment,
    /// Group sizes after realigning.
    pub last: FinalAlignment,
    /// Delegates as the chair wrote them.
    pub reported_delegates: Reported,
    /// Games of chance, in the order they were settled, one for each prize (R7a).
    pub ties: Vec<Tie>,
}

impl Alignments {
    /// Reads the columns that the rules' award uses. Empty if the rules have no award.
    pub fn of(rules: &SheetRules, worksheet: &Worksheet) -> Self {
        let Some(award) = rules.award() else {
            return Self::default();
        };
        let inputs = award.inputs();
        Self {
            attendees: rules.attendees(worksheet),
            first: sum_columns(rules, worksheet, &inputs.first, People::of_sum),
            last: sum_columns(rules, worksheet, &inputs.last, People::of_sum),
            reported_delegates: sum_columns(
                rules,
                worksheet,
                rules.form().result_sum(),
                Delegates::of_sum,
            ),
            ties: worksheet.ties.clone(),
        }
    }
}

impl SheetRules {
    /// The people who signed in, as an award reads them. 0 if the rules have no award.
    pub fn attendees(&self, worksheet: &Worksheet) -> People {
        let inputs = self.award().map(AwardRules::inputs);
        People::of_sum(inputs.map_or(0, |inputs| worksheet.total(&inputs.attendees)))
    }
}

/// Adds up several columns into one.
fn sum_columns<T, C: FromIterator<(GroupId, T)>>(
    rules: &SheetRules,
    worksheet: &Worksheet,
    sum: &Sum,
    to_count: impl Fn(u64) -> T,
) -> C {
    if let [column] = sum.0.as_slice() {
        let cells = worksheet.column(*column);
        let mut groups = Vec::with_capacity(cells.len());
        for (cell, number) in cells {
            groups.extend(cell.group.clone().map(|group| (group, to_count(*number))));
        }
        return groups.into_iter().collect();
    }
    let groups = rules.groups().iter().map(|group| &group.id);
    groups
        .map(|group| (group.clone(), to_count(worksheet.sum_of_group(sum, group))))
        .collect()
}

/// The sheet of Iowa 2020 with these figures.
impl From<Alignments> for Worksheet {
    fn from(alignments: Alignments) -> Self {
        let attendees = (Cell::total(ColumnId::ATTENDEES), alignments.attendees.get());
        let first = alignments.first.iter();
        let first = first.map(|(group, size)| (Cell::of(ColumnId::FIRST, group), size.get()));
        let last = alignments.last.iter();
        let last = last.map(|(group, size)| (Cell::of(ColumnId::FINAL, group), size.get()));
        let delegates = alignments.reported_delegates.iter();
        let delegates =
            delegates.map(|(group, count)| (Cell::of(ColumnId::DELEGATES, group), count.get()));
        // In the order of a sheet's cells.
        let cells = once(attendees).chain(delegates).chain(last).chain(first);
        Self::new(cells, alignments.ties)
    }
}

macro_rules! columns {
    ($($(#[$doc:meta])* $name:ident of $count:ident;)*) => {$(
        $(#[$doc])*
        #[derive(Debug, Clone, Default, PartialEq, Eq)]
        pub struct $name(
            // INVARIANT: ascending by group, each once.
            Vec<(GroupId, $count)>,
        );

        impl $name {
            pub fn new(cells: BTreeMap<GroupId, $count>) -> Self {
                Self(cells.into_iter().collect())
            }

            /// The group's count. 0 if the group is not listed.
            pub fn get(&self, group: &GroupId) -> $count {
                let index = self.0.binary_search_by(|(listed, _)| listed.cmp(group));
                let cell = index.ok().and_then(|index| self.0.get(index));
                cell.map_or_else($count::default, |(_, count)| *count)
            }

            pub fn total(&self) -> $count {
                $count::sum(self.0.iter().map(|(_, count)| *count))
            }

            /// The cells, ascending by group.
            pub fn iter(&self) -> impl Iterator<Item = (&GroupId, $count)> {
                self.0.iter().map(|(group, count)| (group, *count))
            }

            /// The groups listed, ascending.
            pub fn groups(&self) -> impl Iterator<Item = &GroupId> {
                self.0.iter().map(|(group, _)| group)
            }
        }

        impl FromIterator<(GroupId, $count)> for $name {
            /// If a group is given twice, the last count is used.
            fn from_iter<I: IntoIterator<Item = (GroupId, $count)>>(cells: I) -> Self {
                let cells: Vec<_> = cells.into_iter().collect();
                if cells.is_sorted_by(|(before, _), (after, _)| before < after) {
                    Self(cells)
                } else {
                    Self::new(cells.into_iter().collect())
                }
            }
        }
    )*};
}

columns! {
    /// Group sizes before realigning.
    FirstAlignment of People;
    /// Group sizes after realigning.
    FinalAlignment of People;
    /// Delegates as the chair wrote them (R13: never altered).
    Reported of Delegates;
    /// Delegates as the rules give them, see [`crate::recompute_award`].
    RecomputedAward of Delegates;
}
