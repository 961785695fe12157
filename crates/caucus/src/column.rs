//! The columns of a sheet and its cells.
//!
//! ```abnf
//! column-id = lower *15(lower / DIGIT / "-")
//! ```

use alloc::string::String;
use core::cmp::Ordering;
use core::fmt;

use crate::id::GroupId;

/// The longest id of a column, in bytes. A note names a column once for each group, within 8,192 bytes.
const ID_MAX: usize = 16;

/// A column's name in files and notes.
#[derive(Clone, Copy, PartialEq, Eq, Hash, derive_more::Display, derive_more::Debug)]
#[display("{}", self.as_str())]
#[debug("ColumnId({self})")]
pub struct ColumnId(
    // INVARIANT: the id, then zeros. A zero is below every character of an id, so these bytes order as the texts do.
    [u8; ID_MAX],
);

/// One column: its id in files and its name for people.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Column {
    pub id: ColumnId,
    pub name: String,
}

/// A place on the sheet.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Cell {
    pub column: ColumnId,
    /// The row. `None` for a number of the whole room and for a column's total.
    pub group: Option<GroupId>,
}

impl ColumnId {
    /// The people who signed in, in the rules of Iowa 2020.
    pub const ATTENDEES: Self = Self::from_const("attendees");
    /// The first alignment, in the rules of Iowa 2020.
    pub const FIRST: Self = Self::from_const("first");
    /// The final alignment, in the rules of Iowa 2020.
    pub const FINAL: Self = Self::from_const("final");
    /// The delegates as reported, in the rules of Iowa 2020.
    pub const DELEGATES: Self = Self::from_const("delegates");
    /// The published worth of the delegates. No sheet has this column.
    pub const SDE: Self = Self::from_const("sde");

    /// An id that is a constant of this crate, and short enough.
    const fn from_const(text: &str) -> Self {
        let mut id = [0; ID_MAX];
        id.split_at_mut(text.len())
            .0
            .copy_from_slice(text.as_bytes());
        Self(id)
    }

    pub fn parse(text: &str) -> Option<Self> {
        let mut id = [0; ID_MAX];
        id.get_mut(..text.len())?.copy_from_slice(text.as_bytes());
        let has_letter = text.starts_with(|first: char| first.is_ascii_lowercase());
        let is_allowed = text
            .bytes()
            .all(|byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'-'));
        (has_letter && is_allowed).then_some(Self(id))
    }

    pub fn as_str(&self) -> &str {
        let text = self.0.split(|byte| *byte == 0).next().unwrap_or_default();
        // An id is always ASCII, so the conversion never fails.
        core::str::from_utf8(text).unwrap_or_default()
    }
}

/// By bytes. They are compared as one number, which saves a call of `memcmp` in every step of a search.
impl Ord for ColumnId {
    fn cmp(&self, other: &Self) -> Ordering {
        u128::from_be_bytes(self.0).cmp(&u128::from_be_bytes(other.0))
    }
}

impl PartialOrd for ColumnId {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Cell {
    pub fn of(column: ColumnId, group: &GroupId) -> Self {
        Self {
            column,
            group: Some(group.clone()),
        }
    }

    /// A number of the whole room, or a column as a whole.
    pub const fn total(column: ColumnId) -> Self {
        Self {
            column,
            group: None,
        }
    }
}

impl fmt::Display for Cell {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.group {
            Some(group) => write!(f, "{group} {}", self.column),
            None => write!(f, "{}", self.column),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_id_has_one_form_and_orders_as_its_text() {
        let longest = "abcdefghijklmnop";
        for id in ["a", "first-early", "hall2", longest] {
            assert_eq!(ColumnId::parse(id).unwrap().as_str(), id);
        }
        for wrong in [
            "",
            "-a",
            "2nd",
            "Votes",
            "a_b",
            "a b",
            "é",
            "abcdefghijklmnopq",
        ] {
            assert_eq!(ColumnId::parse(wrong), None, "{wrong:?}");
        }
        assert!(ColumnId::ATTENDEES < ColumnId::DELEGATES);
        assert!(ColumnId::parse("votes") < ColumnId::parse("votes-2"));
    }
}
