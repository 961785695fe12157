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
    Merged { by: LeafIndex, into: UnitId },
}

/// A unit that has left the roster.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RemovedUnit {
    pub unit: Unit,
    /// `None` if it was closed.
    pub merged_into: Option<UnitId>,
}

impl<T: Tables> View<'_, T> {
    /// The closed and merged units of the whole election, ascending by id.
    pub fn removed_units(&self) -> Result<Vec<RemovedUnit>, Fault> {
        let rows = rows::REMOVED_UNITS.all(self.tables)?.into_iter();
        let units = rows.map(|(_, row)| {
            Ok(RemovedUnit {
                unit: row.unit()?,
                merged_into: row.merged_into,
            })
        });
        units.collect()
    }
}
