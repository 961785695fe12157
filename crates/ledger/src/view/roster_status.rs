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
    /// The unit whose report counts for both, also after further merges. `None` if it was closed.
    pub merged_into: Option<UnitId>,
    /// Whether that report is from before the merge. The log cannot tell whether it has this unit's votes.
    pub has_older_report: bool,
    /// Whether a report of its own was voided.
    pub is_voided: bool,
}

impl RemovedUnit {
    /// Whether the totals may lack this unit's votes: its report was voided, and the one that counts is older than the merge.
    pub const fn may_be_uncounted(&self) -> bool {
        self.is_voided && self.has_older_report
    }
}

impl<T: Tables> View<'_, T> {
    /// The closed and merged units of the whole election, ascending by id.
    pub fn removed_units(&self) -> Result<Vec<RemovedUnit>, Fault> {
        let rows = rows::REMOVED_UNITS.all(self.tables)?;
        if rows.is_empty() {
            return Ok(Vec::new());
        }
        let voided_units = self.voided_units()?;
        let units = rows.into_iter().map(|(id, mut row)| {
            let unit = row.unit()?;
            // A merge needs two units in force, so merges form no cycle.
            while let Some(host) = &row.merged_into
                && let Some(next) = rows::REMOVED_UNITS.get(self.tables, host)?
                && next.merged_into.is_some()
            {
                row = next;
            }
            let host = row.merged_into.as_ref();
            Ok(RemovedUnit {
                unit,
                has_older_report: host
                    .map_or(Ok(false), |it| self.has_report_before(it, row.leaf))?,
                is_voided: voided_units.contains(&id),
                merged_into: row.merged_into,
            })
        });
        units.collect()
    }

    /// Whether the figures that count for a unit were recorded before this leaf.
    pub fn has_report_before(&self, unit: &UnitId, leaf: LeafIndex) -> Result<bool, Fault> {
        let status = self.shared_status(unit)?;
        let head = status.head.as_ref();
        Ok(head.is_some_and(|it| it.figures_leaf < leaf))
    }
}
