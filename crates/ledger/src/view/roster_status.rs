//! Whether a unit still meets.

use alloc::vec::Vec;

use caucus::{Unit, UnitId};
use tlog::LeafIndex;

use super::View;
use crate::rows;
use crate::tables::{Fault, Tables};

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum RosterStatus {
    /// It meets.
    InForce,
    /// It was closed. Notes for it are strays.
    Closed { by: LeafIndex },
    /// It meets together with another unit. Notes for it are strays.
    Merged {
        by: LeafIndex,
        /// The unit it meets with.
        into: UnitId,
    },
}

impl<T: Tables> View<'_, T> {
    /// The precincts of this view's contest that were closed and not merged, ascending by id.
    pub fn closed_units(&self) -> Result<Vec<Unit>, Fault> {
        let mut units = Vec::new();
        for (_, row) in rows::REMOVED_UNITS.all(self.tables)? {
            let unit = row.unit()?;
            if row.merged_into.is_none() && self.includes_unit(&unit)? {
                units.push(unit);
            }
        }
        Ok(units)
    }
}
