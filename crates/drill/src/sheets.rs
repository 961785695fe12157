//! Generates sheets for any rules, and puts contradictions into them.

mod award_sheet;
mod checks;
mod marks;
mod race;
mod room_simulation;
mod slips;
mod true_sheets;

pub use award_sheet::to_worksheet;
pub(crate) use race::SeatRace;
pub use room_simulation::{CandidateStrengths, cast_votes, simulate_caucus};
pub use slips::{Slip, first_error, plant_slip};
pub use true_sheets::{Unsatisfiable, complete_sheet, generate};
