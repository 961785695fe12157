//! Compares a campaign's own figures with the published ones. This module uses no network and signs nothing.
//!
//! ```text
//! file ─► Headings::open ─► Table ─► Layout ─► Counts ─┐
//! a node's results ─► PublishedSheets ─────────────────┴─► Comparison, with an Effect for each unit
//! ```
//!
//! With contests, headings and counts have the cells of whole reports. [`ClaimedFigures::for_contest`] gives one
//! contest's share, and each contest has its own published sheets and its own comparison.
//!
//! An empty cell is no figure. Every other row, column or cell that is not compared is named, and so are the rows that
//! are added up.

mod breakdown;
mod cells;
mod contest_name;
mod counts;
mod differences;
mod effect;
mod headings;
mod layout;
mod listing;
mod names;
mod occurrences;
mod published;
mod template;

pub use counts::{ClaimedFigures, LeftOut};
pub use differences::{Comparison, DifferingUnit};
pub use effect::{Shift, UnitImpact};
pub use headings::{Headings, PLACE_KINDS, cell_name};
pub use layout::Layout;
pub use listing::{ContestListing, Listing};
pub use occurrences::AddedRows;
pub use published::PublishedSheets;
pub use template::{contest_template, template};

/// What people write for a figure that they lack.
const BLANK_TEXTS: [&str; 7] = ["", "-", "–", "—", "?", "n/a", "na"];

fn is_blank(text: &str) -> bool {
    BLANK_TEXTS.iter().any(|it| it.eq_ignore_ascii_case(text))
}
