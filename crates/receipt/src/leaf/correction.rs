//! The leaf with which two reviewers change single cells.

use alloc::vec::Vec;
use core::fmt;

use caucus::{Cell, LineError, UnitId};
use tlog::LeafHash;

use super::field::{Field, fields};
use super::figures::{self, Figures};
use super::header::{Header, StatedReason};
use crate::lines::Lines;

/// A change of some cells. It repeats the whole sheet, so that its receipt shows the figures that count.
///
/// ```text
/// unit <unit>
/// of <leaf hash of the current report>
/// was <column> <group, or '-' for a number of the room> <number before>   1*
/// <figures>
/// reason <text>
/// ```
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CellCorrection {
    pub header: Header,
    pub unit: UnitId,
    /// The current report that the reviewers looked at.
    pub of: LeafHash,
    /// Every cell that changes, with its number before. At least one, ascending by column and group.
    pub was: Vec<(Cell, u64)>,
    pub figures: Figures,
    pub reason: StatedReason,
}

fields!(CellCorrection: unit, of, was, figures, reason);

impl Field for Vec<(Cell, u64)> {
    fn read(lines: &mut Lines<'_>, keyword: &str) -> Result<Self, LineError> {
        figures::read_cells(lines, keyword)
    }

    fn write(&self, keyword: &str, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.iter()
            .try_for_each(|(cell, number)| figures::write_cell(f, keyword, cell, *number))
    }
}
