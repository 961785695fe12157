//! Runs a rehearsal on this computer, and plans, plays and scores drills. `tally rehearse`, `tally drill` and the demo
//! use it.
//!
//! Scripted chairs use the outbox, the retries and the verification of real ones, and no key of headquarters.

mod chairs;
mod drill_folder;
mod handouts;
pub mod local;
mod monitor;
mod notes;
mod photograph;
mod plan;
pub mod plan_tables;
mod play;
mod records;
mod replay;
mod score;
mod score_page;
mod unit_choice;
mod units;
mod words;

pub use chairs::{Chairs, Pace, PlayedStep, StepReply};
pub use drill_folder::{CHAIRS_LIST, Drill, PLAN_FILE, PlanFormat, SavedPlan};
pub use handouts::{CALLERS_PDF, DRILL_LEADER_PDF};
pub use notes::{deliver, leaf_of};
pub use photograph::{Album, can_photograph, photograph};
pub use plan::PlanSettings;
pub use play::{DrillNarrator, DrillRun, RunReport};
pub use records::{VerifiedLog, read_records};
pub use replay::{ReplaySender, ReplayedNote, results_of_log};
pub use score::ScoreInputs;
pub use score_page::ScorePage;
pub use unit_choice::UnitChoice;
pub use units::{UnitsOfRun, read_key, read_unit_keys};
pub use words::format_clock;
