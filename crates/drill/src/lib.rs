//! Plans and scores a drill: a night with planted mistakes whose true result is known.
//!
//! ```text
//! rules, units ─► sheets ─► Planner ─► Plan ─► steps ─► (drill-client plays them) ─► Journal
//! Plan, Journal, Records of the log, the export ─► Score
//! ```
//!
//! This crate uses no network, clock or file, and one seed always gives the same plan. It does not depend on `ledger`
//! or `export`, because the score checks their sums.

mod journal;
mod plan;
mod planner;
mod random;
pub mod score;
mod script;
pub mod sheets;

pub use journal::{Event, Journal, JournalEntry, Outage, StepResult};
pub use plan::{Channel, Mistake, Photograph, Plan, Player, UnitPlan};
pub use planner::{Planner, TooFewUnits, Workload};
pub use random::Random;
pub use script::{Action, Step};
