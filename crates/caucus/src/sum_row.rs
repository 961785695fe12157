//! The numbers of a sum, and how counts are added to it and subtracted from it.

use alloc::vec::Vec;

use crate::form::Sum;
use crate::quantity::{Delegates, People};
use crate::rules::SheetRules;
use crate::scale::ScaledScore;

/// How many numbers a row of a sum has.
pub(crate) const ROW_WIDTH: usize = 3;

/// Three numbers of an area's sums.
///
/// A group has one of these for every three columns of the form; the last one may be filled with zeros. The numbers of
/// the room follow those of the groups. With the three columns of Iowa 2020 each group has one: first alignment, final
/// alignment, delegates.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct SumRow(pub [u64; ROW_WIDTH]);

impl SumRow {
    /// Adds the cells of a sheet or of another sum, or subtracts them.
    pub(crate) fn add_or_remove(&mut self, cells: &Self, sign: Sign) -> Result<(), TotalsError> {
        for (sum, number) in self.0.iter_mut().zip(cells.0) {
            *sum = sign.apply(*sum, number)?;
        }
        Ok(())
    }
}

impl SheetRules {
    pub(crate) fn rows_per_group(&self) -> usize {
        self.form().group_columns().len().div_ceil(ROW_WIDTH)
    }

    /// The numbers of one group in the rows of a sum, in the order of the form.
    pub(crate) fn numbers_of_group(&self, rows: &[SumRow], index: usize) -> Vec<u64> {
        let columns = self.form().group_columns().len();
        let offset = columns.div_ceil(ROW_WIDTH).saturating_mul(index);
        let rows = rows.get(offset..).unwrap_or_default().iter();
        let numbers = rows.flat_map(|row| row.0).chain(core::iter::repeat(0));
        numbers.take(columns).collect()
    }

    /// The numbers of the room. Empty with an award, which does not add them up.
    pub(crate) fn numbers_of_room(&self, rows: &[SumRow]) -> Vec<u64> {
        let offset = self.rows_per_group().saturating_mul(self.groups().len());
        let rows = rows.get(offset..).unwrap_or_default().iter();
        let numbers = rows.flat_map(|row| row.0);
        numbers.take(self.form().room_columns().len()).collect()
    }

    pub(crate) fn result_of(&self, numbers: &[u64]) -> Delegates {
        Delegates::of_sum(self.sum_in(numbers, self.form().result_sum()))
    }

    /// A sum of columns in one group's numbers.
    pub(crate) fn sum_in(&self, numbers: &[u64], sum: &Sum) -> u64 {
        let columns = self.form().group_columns().iter().zip(numbers);
        let terms = columns.filter(|(column, _)| sum.0.contains(&column.id));
        terms.fold(0, |total, (_, number)| total.saturating_add(*number))
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Sign {
    Add,
    /// It was added before, and is subtracted.
    Remove,
}

impl Sign {
    /// Returns `added` or `removed`, depending on the sign, or the error if there is no such value.
    fn select<T>(self, added: Option<T>, removed: Option<T>) -> Result<T, TotalsError> {
        match self {
            Self::Add => added.ok_or(TotalsError::TooLarge),
            Self::Remove => removed.ok_or(TotalsError::NotCounted),
        }
    }

    pub(crate) fn apply(self, sum: u64, number: u64) -> Result<u64, TotalsError> {
        self.select(sum.checked_add(number), sum.checked_sub(number))
    }

    pub(crate) fn apply_people(self, sum: People, count: People) -> Result<People, TotalsError> {
        self.apply(sum.get(), count.get()).map(People::of_sum)
    }

    pub(crate) fn apply_u128(self, sum: u128, weight: u128) -> Result<u128, TotalsError> {
        self.select(sum.checked_add(weight), sum.checked_sub(weight))
    }

    pub(crate) fn apply_scaled(
        self,
        total: &mut ScaledScore,
        amount: &ScaledScore,
    ) -> Result<(), TotalsError> {
        match self {
            Self::Add => *total = total.plus(amount),
            Self::Remove => *total = total.minus(amount).ok_or(TotalsError::NotCounted)?,
        }
        Ok(())
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum TotalsError {
    /// A sum is beyond 64 bits. This takes at least two thousand sheets that each state the largest number.
    #[error("a total is beyond 64 bits")]
    TooLarge,
    #[error("a sheet that was not counted cannot be subtracted")]
    NotCounted,
    /// The unit's county is not on the roster, or the scale does not fit it.
    #[error("a precinct's county is unknown")]
    UnknownCounty,
}
