//! Findings: facts about a sheet that contradict the rules or are worth knowing. Each has a code, a severity, and texts
//! for the chair and for headquarters.
//!
//! The checks of one sheet are in `findings.rs`, those of several sheets in `cross_checks.rs`, and those of published
//! figures in `published_checks.rs`. The list of codes is in `finding/codes.rs`.

mod codes;

use alloc::string::{String, ToString};
use alloc::vec::Vec;

use crate::column::{Cell, ColumnId};
use crate::quantity::People;
pub use codes::FindingCode;

crate::words! {
    pub Severity {
        /// Impossible or against the rules: the unit cannot be verified until a reviewer settles it.
        Error "error",
        /// Legal but rare: it is shown with the figures and needs no review.
        Warning "warning",
        /// Nothing is wrong, but evidence should be on record.
        Evidence "evidence",
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Finding {
    pub code: FindingCode,
    pub cells: Vec<Cell>,
    /// The figures that explain it, as text for headquarters.
    pub detail: String,
}

/// The end of [`Finding::detail`] if the sheet does not record a game of chance.
pub(crate) const NOT_RECORDED: &str = "not recorded on the sheet";

impl Finding {
    pub const fn new(code: FindingCode, cells: Vec<Cell>, detail: String) -> Self {
        Self {
            code,
            cells,
            detail,
        }
    }

    /// Both alignments were counted, with different totals. If there are fewer people at the end, some have left. If
    /// there are more, one of the two columns is wrong, so the finding is about both.
    pub fn totals_differ(first: People, last: People) -> Self {
        let columns: &[ColumnId] = if last > first {
            &[ColumnId::FIRST, ColumnId::FINAL]
        } else {
            &[ColumnId::FINAL]
        };
        let cells = columns.iter().copied().map(Cell::total).collect();
        let detail = alloc::format!("first {first}, final {last}");
        Self::new(FindingCode::TotalsDiffer, cells, detail)
    }

    pub const fn severity(&self) -> Severity {
        self.code.severity()
    }

    /// For the chair: what to look at, in plain words.
    pub fn for_chair(&self) -> String {
        self.with_groups(self.message())
    }

    /// As [`Finding::for_chair`], but with the fixed sentence of the code, whatever else the sheet shows. Recorded
    /// findings are shown with this text, so it must stay the same in every version.
    pub fn fixed_text_for_chair(&self) -> String {
        self.with_groups(self.code.message())
    }

    fn with_groups(&self, message: &str) -> String {
        let groups = self.groups();
        if groups.is_empty() {
            message.to_string()
        } else {
            alloc::format!("{message} ({})", groups.join(", "))
        }
    }

    /// The code's sentence, or a more exact one if the sheet shows more than the code covers.
    fn message(&self) -> &'static str {
        let both_columns = self.cells.iter().any(|cell| cell.column == ColumnId::FIRST);
        if self.code == FindingCode::GameOfChance && !self.detail.ends_with(NOT_RECORDED) {
            "groups are exactly tied for a delegate, and the sheet says how that was settled"
        } else if self.code == FindingCode::TotalsDiffer && both_columns {
            "the two counts have different totals, and more people at the end"
        } else {
            self.code.message()
        }
    }

    /// For headquarters: the code, the places and the figures.
    pub fn for_headquarters(&self) -> String {
        let groups = self.groups();
        if groups.is_empty() {
            alloc::format!("{}: {}", self.code, self.detail)
        } else {
            alloc::format!("{} [{}]: {}", self.code, groups.join(", "), self.detail)
        }
    }

    /// The groups that it is about, each once, in the order of its cells.
    fn groups(&self) -> Vec<&str> {
        let groups = self.cells.iter().filter_map(|cell| cell.group.as_ref());
        let mut unique: Vec<&str> = Vec::new();
        for group in groups {
            if !unique.contains(&group.as_str()) {
                unique.push(group.as_str());
            }
        }
        unique
    }
}
