//! Replays the published releases as the notes that chairs and headquarters would have signed.
//!
//! A note's hash does not depend on its place in a log. So the notes that were applied in memory are sent
//! to a cluster unchanged and in the same order.

mod generated_release;
mod generator;
mod keys;
mod releases;
mod replayer;

pub use generated_release::record_generated_release;
pub use keys::Keys;
pub use releases::replay_release;
pub use replayer::{AppliedNote, Replayer, Standings};

use caucus::{Refusal, UnitId};
use receipt::leaf::Role;
use tlog::NoteError;

#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// A key is missing, because the election has another roster or was made by another tool.
    #[error("the election has no key of unit `{0}`; make one with --releases")]
    NoUnitKey(UnitId),
    #[error("the election has too few keys of role `{0}`")]
    TooFewKeys(Role),
    /// No unit is left for an act of the generated release.
    #[error(
        "the releases are too small for the generated one; it needs satellite sites, and forty precincts with more \
         than 20 people each, two of them in one county"
    )]
    UnsuitableNight,
    #[error("write a note")]
    Note(#[from] NoteError),
    /// The state machine refused what was generated.
    #[error("{what} of {about} was refused: {refusal}")]
    Refused {
        /// The act.
        what: &'static str,
        /// The unit, or `the contest`.
        about: String,
        refusal: Refusal,
    },
    #[error("read the state in memory")]
    Fault(#[from] ledger::Fault),
    #[error("add up the totals")]
    Totals(#[from] caucus::TotalsError),
    /// The leaves do not lead to the state that was recorded with them.
    #[error("recompute the state from its leaves")]
    Replay(#[from] ledger::ReplayError),
    #[error("{}: {}", .0.what, .0.why.join(": "))]
    Key(cluster_client::CliError),
}
