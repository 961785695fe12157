//! Why a drill cannot go on.

use std::error::Error as _;
use std::io;
use std::path::{Path, PathBuf};

use caucus::UnitId;
use cluster_client::cause::causes;
use cluster_client::{CliError, Exit, outbox};
use print::pdf;

/// An error that ends a run. A refusal by the nodes is an answer, not an error.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// No node has answered in time. A later run sends the same bytes again.
    #[error("no answer in time: {0}")]
    NoAnswer(String),
    #[error("the keys of `{0}` are missing")]
    NoKeys(UnitId),
    /// A note cannot be signed, or a saved one is damaged.
    #[error("sign or read a note")]
    Note(#[from] tlog::NoteError),
    #[error(transparent)]
    Outbox(#[from] outbox::Error),
    /// A photograph or a saved note cannot be read.
    #[error("read a file of the drill")]
    File(#[from] io::Error),
}

type Cause = Box<dyn std::error::Error + Send + Sync>;

#[derive(Debug, thiserror::Error)]
pub enum FolderError {
    /// A file is missing or damaged.
    #[error("cannot read `{}`", .0.display())]
    Unreadable(PathBuf, #[source] Cause),
    #[error("cannot read `{}`", .0.display())]
    NoPhotograph(PathBuf, #[source] io::Error),
    #[error("cannot write `{}`", .0.display())]
    Unwritable(PathBuf, #[source] Cause),
    #[error("cannot draw `{0}`")]
    Document(&'static str, #[source] pdf::Error),
    #[error("cannot draw a photograph")]
    Photograph(#[source] io::Error),
}

pub(crate) fn unreadable<E: Into<Cause>>(path: &Path) -> impl FnOnce(E) -> FolderError {
    |error| FolderError::Unreadable(path.to_owned(), error.into())
}

pub(crate) fn unwritable<E: Into<Cause>>(path: &Path) -> impl FnOnce(E) -> FolderError {
    |error| FolderError::Unwritable(path.to_owned(), error.into())
}

impl From<FolderError> for CliError {
    fn from(error: FolderError) -> CliError {
        let why = error.source().map_or_default(causes);
        let failure = |exit| CliError::new(exit, error.to_string()).why_each(why);
        match error {
            FolderError::Unreadable(..) => failure(Exit::Usage),
            FolderError::NoPhotograph(..) => {
                failure(Exit::Usage).advise("copy the drill's whole folder, or make a new plan")
            }
            FolderError::Unwritable(..)
            | FolderError::Document(..)
            | FolderError::Photograph(_) => failure(Exit::Failed),
        }
    }
}
