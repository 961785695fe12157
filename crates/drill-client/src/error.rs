//! Why scripted chairs cannot go on.

use caucus::UnitId;
use client_core::outbox;

/// An error that ends a run. A refusal by the nodes is an answer, not an error.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// No node has answered in time. A later run sends the same bytes again.
    #[error("no answer in time: {0}")]
    NoAnswer(String),
    /// The caller has given no keys for a unit.
    #[error("the keys of `{0}` are missing")]
    NoKeys(UnitId),
    /// A note cannot be signed, or a saved one is damaged.
    #[error("sign or read a note")]
    Note(#[from] note::NoteError),
    /// The outbox cannot be written.
    #[error(transparent)]
    Outbox(#[from] outbox::Error),
    /// A photograph or a saved note cannot be read.
    #[error("read a file of the drill")]
    File(#[from] std::io::Error),
}
