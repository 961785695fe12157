//! Why an election, or a further version of one, cannot be made.

use caucus::UnitId;
use cluster_client::CliError;
use tlog::{Limits, NoteError};

#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("unit `{0}` belongs to a pool that the rules do not have")]
    UnknownPool(UnitId),
    /// The largest sheet that these groups allow does not fit into a note. A chair could find on the
    /// night that the report cannot be sent.
    #[error(
        "the largest possible sheet would have {bytes} bytes and {lines} lines; \
         a note has at most {} and {}",
        Limits::NOTE.bytes,
        Limits::NOTE.lines
    )]
    SheetTooLarge { bytes: usize, lines: usize },
    /// A sheet with these columns does not fit into a note, but with fewer columns it would.
    #[error(
        "a sheet of {groups} groups with {columns} columns would not fit into a note; with these groups {max_columns} \
         columns fit"
    )]
    TooManyColumns {
        groups: usize,
        columns: usize,
        max_columns: usize,
    },
    /// The contests of one sheet do not fit into a note.
    #[error(
        "a report for {sheet} could have {bytes} bytes, and a note has at most {}; use shorter ids for its \
         contests and candidates, or put fewer on one sheet",
        Limits::NOTE.bytes
    )]
    ContestsTooLarge { sheet: String, bytes: usize },
    /// The totals of all contests do not fit into a leaf, so results could not be published.
    #[error(
        "the totals of all {groups} candidates could have {bytes} bytes, and the log takes at most {}; use \
         shorter ids or fewer columns, or hold several elections",
        Limits::MANIFEST.bytes
    )]
    TotalsTooLarge { groups: usize, bytes: usize },
    /// A key's name would be too long, or have a character that names may not have.
    #[error("`{0}` cannot be the name of a key")]
    BadKeyName(String),
    #[error("write the roll: {0}")]
    Roll(String),
    /// A file that the manifest names is missing, or is not valid for its purpose.
    #[error("{0}")]
    File(String),
    /// The manifest breaks one of its own rules, for example because two nodes have the same ordinal.
    #[error("the manifest is not valid: {0}")]
    BadManifest(String),
    /// The manifest does not fit into a note.
    #[error("sign the manifest")]
    Sign(#[from] NoteError),
}

/// The failure when a plan, a roster or a version's files do not make a valid manifest.
impl From<Error> for CliError {
    fn from(error: Error) -> CliError {
        CliError::usage("cannot write a manifest from these files").caused_by(&error)
    }
}
