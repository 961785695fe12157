//! Finds units whose heads have the same counts. A print is a hash of a head's counts; its rows change with the head.
//! If a report was entered for the wrong precinct, it is noticed when the second one arrives.
//!
//! A unit's partners are the other units with the same print. At most [`MAX_PARTNERS`] of them are compared, so that
//! many equal sheets cost no more than a pair. Each sheet that arrives finds partners and comes under review. The last
//! one left has no partner, and is no longer under review for it.

use alloc::string::String;
use alloc::vec::Vec;

use caucus::{ColumnId, Prints, Rules, UnitId, Worksheet};
use merkle::{Hash, LeafIndex};

use crate::rows;
use crate::tables::{Fault, Tables};

/// How many partners of a unit are compared. In 2020 no sheet had more than one.
pub(crate) const MAX_PARTNERS: usize = 8;

/// A sheet's prints, hashed as rows store them.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct CountHashes {
    /// The print of all columns. Units that share it are under review.
    pub(crate) all: Option<Hash>,
    pub(crate) columns: Vec<(ColumnId, Hash)>,
}

impl CountHashes {
    pub(crate) fn new(rules: &Rules, worksheet: &Worksheet) -> Self {
        let Prints { all, columns } = Prints::of(rules, worksheet);
        let hash = |print: String| merkle::sha256(print.as_bytes());
        let columns = columns.into_iter();
        Self {
            all: all.map(hash),
            columns: columns
                .map(|(column, print)| (column, hash(print)))
                .collect(),
        }
    }

    /// Every print.
    pub(crate) fn iter(&self) -> impl Iterator<Item = Hash> {
        let columns = self.columns.iter().map(|(_, print)| *print);
        self.all.into_iter().chain(columns)
    }
}

/// The other units with this print and the leaves of their heads, ascending by id.
pub(crate) fn partners<T: Tables>(
    tables: &T,
    unit: &UnitId,
    print: Option<Hash>,
) -> Result<Vec<(UnitId, LeafIndex)>, Fault> {
    let Some(print) = print else {
        return Ok(Vec::new());
    };
    // Read one more, because the unit itself may be among them.
    let limit = MAX_PARTNERS.saturating_add(1);
    let found = rows::PRINTS.under(tables, print.as_bytes(), limit)?;
    let partners = found.into_iter().map(|((_, unit), head)| (unit, head));
    let others = partners.filter(|(partner, _)| partner != unit);
    Ok(others.take(MAX_PARTNERS).collect())
}
