//! One row of a table of contests.

use super::delegates::DelegateSettings;
use super::winning::WinningRule;

/// One row, with the contest of the row above if it names none.
#[derive(Debug, Clone, Default)]
pub(super) struct ContestRow {
    pub(super) line: u64,
    pub(super) code: String,
    /// With its district, if the table has a column for it.
    pub(super) name: String,
    /// Whether it names the office of the row above without its district, which may mean that district or none.
    pub(super) inherits_district: bool,
    pub(super) county: String,
    /// Seats, marks and threshold.
    pub(super) winning_cells: [String; 3],
    /// Delegates, their threshold, the share that takes all, and the rounding.
    pub(super) delegate_cells: [String; 4],
    /// Whether the contest has a line for blank ballots.
    pub(super) has_blank_cell: String,
    pub(super) candidate: String,
}

impl ContestRow {
    pub(super) fn parse_winning(&self) -> Result<WinningRule, String> {
        WinningRule::from_cells(self.winning_cells.each_ref().map(String::as_str))
    }

    pub(super) fn parse_delegates(&self) -> Result<DelegateSettings, String> {
        DelegateSettings::from_cells(self.delegate_cells.each_ref().map(String::as_str))
    }

    /// The name, or the code in a table without names.
    pub(super) fn display_name(&self) -> &str {
        if self.name.is_empty() {
            &self.code
        } else {
            &self.name
        }
    }
}
