//! Makes the files of an election from a party's list of precincts. This module reads no files and asks
//! no questions.
//!
//! ```text
//! Table ─► Columns::guess ─► list ─► roster ─► Roster
//! names, Ballot ─► Night::rules ─► ElectionRules    each kind of night has its template in nights/
//! Table ─► contests ─► assign_sheets ─► Night::rules_of_contests
//! Roster ─► staff                                   the people whom headquarters needs
//! Table, Roster ─► chairs                           whom headquarters can call
//! ```
//!
//! A list may have any columns in any order. Uncertain results are shown before anything is written. A
//! line that cannot be used is a [`Problem`], so nothing is left out silently.

mod candidate_columns;
mod candidates;
mod chairs;
mod column_doubts;
mod column_kind;
mod columns;
mod contest;
mod contest_assignment;
mod contest_columns;
mod contest_ids;
mod contest_row;
mod contest_warnings;
mod contests;
mod delegates;
mod districts;
mod guess;
mod ids;
mod joined_rows;
mod list;
mod mangled_cells;
mod night;
mod phone;
mod precinct;
mod precinct_reader;
mod profile;
mod roster;
mod row_kinds;
mod separation;
mod sheets;
mod staff;
mod sums;
mod unit_index;
mod winning;

pub use candidate_columns::CandidateColumns;
pub use candidates::{
    candidate_heading_rank, groups_from_names, guess_line_kind, is_blank_or_sum, is_question,
    is_write_ins, new_candidate_id, truncated_id,
};
pub use chairs::{EndTimeReader, ParsedChairs, read_chairs};
pub use column_doubts::{ColumnDoubt, PossibleColumn};
pub use column_kind::ColumnKind;
pub use columns::{ColumnChoice, Columns};
pub use contest::{Contest, ContestsBySheet};
pub use contest_assignment::ContestAssignment;
pub use contest_columns::{ContestColumns, TableDoubts};
pub use contest_warnings::{doubtful_line_warnings, seats_warning};
pub use contests::contests;
pub use delegates::{DelegateSettings, RuleName};
pub use ids::first_unusable_code;
pub use joined_rows::JoinRows;
pub use list::{HeadingUse, ParsedPrecincts, read_precincts};
pub use night::{BallotOptions, NightTemplate};
pub use phone::parse_numbers as phone_numbers;
pub use precinct::{NamedLine, Precinct};
pub use roster::{roster, with_canary};
pub use separation::{SeparatingColumns, separating_columns};
pub use sheets::{
    SheetProblems, assign_sheets, overlooked_contest_column, unassigned_districts,
    with_canary_sheet,
};
pub use staff::staff_template;
pub use sums::SumLine;
pub use unit_index::{RowSubject, UnitFinder};
pub use winning::{Threshold, WinningRule, unsupported_method_warning};

/// A line of the list that cannot be used: the cause and the remedy.
#[derive(Debug, Clone, PartialEq, Eq, derive_more::Display)]
#[display("line {line}: {what}")]
pub struct Problem {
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

#[cfg(test)]
mod tests {
    use spreadsheet::Table;

    use super::{ColumnKind, Columns};

    pub(super) fn table_of(text: &str, kinds: &[ColumnKind]) -> Table {
        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(&file, text).unwrap();
        Table::read_any(file.path(), None, |cell| {
            Columns::header_match(kinds, cell, &[])
        })
        .unwrap()
    }
}
