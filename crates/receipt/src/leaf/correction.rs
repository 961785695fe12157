//! The leaf with which two reviewers change single cells.

use alloc::vec::Vec;
use core::fmt;

use caucus::{Cell, GroupId, MAX_CELLS, UnitId, parse_number};
use merkle::LeafHash;

use super::field::{Field, fields};
use super::figures::{self, CELL_SHAPE, Figures};
use super::header::{Header, StatedReason};
use crate::lines::{self, Lines, Malformed};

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
pub struct Correction {
    pub header: Header,
    pub unit: UnitId,
    /// The current report that the reviewers looked at.
    pub of: LeafHash,
    /// Every cell that changes, with its number before. At least one, ascending by column and group.
    pub was: Vec<(Cell, u64)>,
    /// The sheet afterwards.
    pub figures: Figures,
    pub reason: StatedReason,
}

impl Correction {
    /// Whether these bytes begin like such a leaf.
    pub fn begins(entry: &[u8]) -> bool {
        entry.starts_with(b"precinct-tally/correction/v1\n")
    }
}

fields!(Correction: unit, of, was, figures, reason);

impl Field for Vec<(Cell, u64)> {
    fn read(lines: &mut Lines<'_>, keyword: &str) -> Result<Self, Malformed> {
        let cells = lines.sorted_list(keyword, CELL_SHAPE, MAX_CELLS, |text| {
            let [column, group, number] = lines::split_fields(text)?;
            let cell = figures::parse_cell(column, group)?;
            Some((cell.clone(), (cell, parse_number(number)?)))
        })?;
        if cells.is_empty() {
            return Err(lines.error(alloc::format!("expected `{keyword} {CELL_SHAPE}`")));
        }
        Ok(cells)
    }

    fn write(&self, keyword: &str, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.iter().try_for_each(|(cell, number)| {
            let group = cell.group.as_ref().map_or("-", GroupId::as_str);
            writeln!(f, "{keyword} {} {group} {number}", cell.column)
        })
    }
}
