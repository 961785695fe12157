//! The parts of a drill that need files or a cluster: its folder, its printed pages, the scripted chairs, and reading
//! the log for their score. `tally drill` and the demo use it.
//!
//! Scripted chairs use the outbox, the retries and the verification of real ones, and no key of headquarters.

mod chairs;
mod drill_folder;
mod error;
mod handouts;
mod notes;
mod photograph;
pub mod plan_tables;
mod played_units;
mod records;
mod score_inputs;
mod score_page;
mod units;
pub mod words;

pub use chairs::{Chairs, Pace, PlayedStep, StepReply};
pub use drill_folder::{CHAIRS_LIST, Drill, JournalWriter, PLAN_FILE, PlanFormat, SavedPlan};
pub use error::{Error, FolderError};
pub use handouts::{CALLERS_PDF, DRILL_LEADER_PDF, Handouts};
pub use notes::{deliver, leaf_of};
pub use photograph::{Album, can_photograph, photograph};
pub use played_units::{PLAYED_FILE, mark_played};
pub use records::{check_receipts, read_records};
pub use score_inputs::ScoreInputs;
pub use score_page::ScorePage;
pub use units::{TelephoneCodes, UnitsOfRun, playable_units};
