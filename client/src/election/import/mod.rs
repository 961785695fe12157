//! Makes the files of an election from a party's list of precincts. This module reads no files and asks
//! no questions.
//!
//! ```text
//! Table ─► Columns::guess ─► list ─► roster ─► Roster
//! names ─► groups ─► Night::rules ─► Rules          each kind of night has its template in nights/
//! Roster ─► staff                                   the people whom headquarters needs
//! Table, Roster ─► chairs                           whom headquarters can call, from a separate list
//! ```
//!
//! A list may have any columns in any order. Uncertain results are shown before anything is written. A
//! line that cannot be used is a [`Problem`], so nothing is left out silently.

mod candidates;
mod chairs;
mod column_kind;
mod columns;
mod ids;
mod list;
mod night;
mod phone;
mod precinct;
mod roster;
mod staff;
mod sums;

pub(crate) use candidates::{groups, heading};
pub(crate) use chairs::{Clock, chairs};
pub(crate) use column_kind::ColumnKind;
pub(crate) use columns::{Choice, Columns};
pub(crate) use list::{List, list};
pub(crate) use night::Night;
pub(crate) use roster::roster;
pub(crate) use staff::staff;
pub(crate) use sums::SumLine;

/// A line of the list that cannot be used: the cause and the remedy.
#[derive(Debug, Clone, PartialEq, Eq, derive_more::Display)]
#[display("line {line}: {what}")]
pub(crate) struct Problem {
    /// The line number in an editor.
    pub(crate) line: u64,
    /// What is wrong there, and what to do.
    pub(crate) what: String,
}

impl Problem {
    fn new(line: u64, what: impl Into<String>) -> Self {
        let what = what.into();
        Self { line, what }
    }
}
