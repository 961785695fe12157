//! Why an election, or a further version of one, cannot be made.

use cluster_client::CliError;
use tlog::NoteError;

#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The roster, the rules, the roll or a name cannot be used, or a file that the manifest names is missing.
    #[error("{0}")]
    BadInput(String),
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
