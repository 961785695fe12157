//! A contest as a party's table has it, and the sheets that list it.

use std::collections::BTreeMap;

use caucus::{ContestId, SheetId};

/// One contest of the table.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Contest {
    /// Its first line in an editor.
    pub(super) line: u64,
    pub(super) id: ContestId,
    /// What the table has in place of an id; empty if it has only a name.
    pub(super) code: String,
    pub(super) name: String,
    /// In the order of the table.
    pub(super) candidates: Vec<String>,
}

/// The contests on each kind of sheet, in the order of the paper. Empty if every precinct has every contest.
pub type Sheets = BTreeMap<SheetId, Vec<ContestId>>;
