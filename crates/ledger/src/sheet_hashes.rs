//! Finds units whose heads have the same counts. A hash covers a head's counts; its rows change with the head.
//! If a report was entered for the wrong precinct, it is noticed when the second one arrives.
//!
//! A unit's duplicates are the other units with the same hash. At most [`MAX_DUPLICATES`] of them are compared, so that
//! many equal sheets cost no more than a pair. Each sheet that arrives finds duplicates and comes under review. The last
//! one left has no duplicate, and is no longer under review for it.

use alloc::string::String;
use alloc::vec::Vec;

use caucus::{ColumnId, ElectionRules, SheetFingerprints, UnitId, Worksheet};
use tlog::{Hash, LeafIndex};

use crate::correction::UncorrectedSheet;
use crate::rows::{self, HeadRow};
use crate::tables::{Fault, Tables};

/// How many duplicates of a unit are compared. In 2020 no sheet had more than one.
pub(crate) const MAX_DUPLICATES: usize = 8;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct SheetHashes {
    /// The hash of all columns. Units that share it are under review.
    pub(crate) whole_sheet: Option<Hash>,
    pub(crate) columns: Vec<(ColumnId, Hash)>,
    pub(crate) leaf: LeafIndex,
}

impl SheetHashes {
    pub(crate) fn of_head<T: Tables>(
        tables: &T,
        rules: &ElectionRules,
        head: &HeadRow,
        figures: &Worksheet,
    ) -> Result<Self, Fault> {
        let (sheet, leaf) = UncorrectedSheet::for_comparison(tables, head, figures)?;
        let SheetFingerprints { whole, columns } = SheetFingerprints::of(rules, &sheet);
        let hash = |text: String| tlog::sha256(text.as_bytes());
        let columns = columns.into_iter();
        Ok(Self {
            leaf,
            whole_sheet: whole.map(hash),
            columns: columns.map(|(column, text)| (column, hash(text))).collect(),
        })
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = Hash> {
        let columns = self.columns.iter().map(|(_, hash)| *hash);
        self.whole_sheet.into_iter().chain(columns)
    }
}

/// The other units with this hash and the leaves of their sheets, ascending by id.
pub(crate) fn duplicates<T: Tables>(
    tables: &T,
    unit: &UnitId,
    hash: Option<Hash>,
) -> Result<Vec<(UnitId, LeafIndex)>, Fault> {
    let Some(hash) = hash else {
        return Ok(Vec::new());
    };
    // Read one more, because the unit itself may be among them.
    let limit = MAX_DUPLICATES.saturating_add(1);
    let matches = rows::SHEET_HASHES.scan(tables, hash.as_bytes(), limit)?;
    let duplicates = matches.into_iter().map(|((_, unit), leaf)| (unit, leaf));
    let other_units = duplicates.filter(|(duplicate, _)| duplicate != unit);
    Ok(other_units.take(MAX_DUPLICATES).collect())
}
