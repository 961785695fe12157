//! The bases of totals: the same night counted in three ways, which are shown together (R13).

use alloc::vec::Vec;

use crate::quantity::{Delegates, People};
use crate::recomputed_award::recompute_award;
use crate::roster::Unit;
use crate::rules::SheetRules;
use crate::standing::Standing;
use crate::sum_row::SumRow;
use crate::worksheet::Worksheet;

crate::words! {
    /// Which figures of a sheet count, and of which units.
    pub Basis {
        /// Every sheet as the chair delivered it: the headline.
        Reported "reported",
        /// The people on every sheet, with the delegates that the rules give for them.
        Recomputed "recomputed",
        /// As delivered, but only the units that are verified.
        Verified "verified",
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct BasisSheet {
    attendees: People,
    /// Its numbers, in the rows that sums have, see [`SumRow`].
    rows: Vec<SumRow>,
    /// The result that ranks each group, at the index of the group's first row. All other entries are 0.
    results: Vec<Delegates>,
}

impl Basis {
    /// Whether a sheet of this standing counts on this basis. Rules without an award give no recomputed figures.
    pub fn includes(self, rules: &SheetRules, standing: Standing) -> bool {
        match self {
            Self::Reported => true,
            Self::Verified => standing == Standing::Confirmed,
            Self::Recomputed => rules.award().is_some(),
        }
    }

    /// A unit's sheet on this basis. `None` if it does not [count](Self::includes) there.
    pub fn sheet(
        self,
        rules: &SheetRules,
        unit: &Unit,
        worksheet: &Worksheet,
        standing: Standing,
    ) -> Option<BasisSheet> {
        if !self.includes(rules, standing) {
            return None;
        }
        let recomputed_delegates =
            (self == Self::Recomputed).then(|| recompute_award(rules, unit, worksheet).by_group);
        let form = rules.form();
        let mut rows = Vec::with_capacity(rules.groups().len());
        let mut results = Vec::with_capacity(rules.groups().len());
        let numbers_of = |column| (column, worksheet.numbers(column, rules));
        let columns = form.group_columns().iter();
        let mut columns: Vec<_> = columns.map(|it| numbers_of(it.id)).collect();
        let mut result_columns: Vec<_> = form.result_sum().columns().map(numbers_of).collect();
        for group in rules.groups() {
            let awarded_delegates = recomputed_delegates
                .as_ref()
                .map(|award| award.get(&group.id));
            let figure = result_columns
                .iter_mut()
                .filter_map(|(_, numbers)| numbers.next());
            let figure = figure.fold(0, u64::saturating_add);
            let result = awarded_delegates.map_or(figure, Delegates::get);
            let numbers = columns.iter_mut().map(|(column, numbers)| {
                let figure = numbers.next().unwrap_or(0);
                match awarded_delegates {
                    // An award's result is one column.
                    Some(awarded_delegates) if form.result_sum().columns().eq([*column]) => {
                        awarded_delegates.get()
                    }
                    Some(_) | None => figure,
                }
            });
            push_rows(&mut rows, numbers);
            results.push(Delegates::of_sum(result));
            results.resize(rows.len(), Delegates::ZERO);
        }
        // With an award the numbers of the room are not added up.
        if rules.award().is_none() {
            let precinct_columns = form.room_columns().iter();
            push_rows(
                &mut rows,
                precinct_columns.map(|it| worksheet.number(it.id, None)),
            );
            results.resize(rows.len(), Delegates::ZERO);
        }
        Some(BasisSheet {
            attendees: rules.attendees(worksheet),
            rows,
            results,
        })
    }
}

/// Splits numbers into rows of three, and fills the last row with zeros.
fn push_rows(rows: &mut Vec<SumRow>, mut numbers: impl Iterator<Item = u64>) {
    while let Some(first) = numbers.next() {
        let mut next = || numbers.next().unwrap_or(0);
        rows.push(SumRow([first, next(), next()]));
    }
}

impl BasisSheet {
    /// A sheet without figures. Sums of such sheets count only units.
    pub const EMPTY: Self = Self {
        attendees: People::ZERO,
        rows: Vec::new(),
        results: Vec::new(),
    };

    /// People counted when the doors closed.
    pub const fn attendees(&self) -> People {
        self.attendees
    }

    /// The rows that it adds to a sum, each with the result that ranks its group.
    pub(crate) fn rows(&self) -> impl ExactSizeIterator<Item = (&SumRow, Delegates)> {
        self.rows.iter().zip(self.results.iter().copied())
    }
}
