//! Generates sheets for any rules, and puts contradictions into them.

mod checks;
mod contests;
mod marks;
mod race;
mod rooms;
mod slips;
mod true_sheets;
mod written;

pub(crate) use race::Race;
pub use rooms::{Strengths, cast_votes, simulate_caucus};
pub use slips::{Slip, first_error, slip};
pub use true_sheets::{Unsatisfiable, complete, generate};
pub use written::to_worksheet;
