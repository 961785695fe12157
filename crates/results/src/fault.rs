//! Why a file is not offered.

use crate::Format;

/// Why most formats refuse the publication of a whole election with contests.
pub(crate) const ONE_CONTEST_ONLY: &str =
    "this format has one contest, but the publication has several";

/// A file does not contain exactly what was published, so it is not offered. The ledger never waits for an
/// export, so reports are still collected.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{format}: {place}, {cell}: {what}")]
pub struct ExportFault {
    pub format: Format,
    /// The unit or area, or the publication as a whole.
    pub place: String,
    pub cell: String,
    pub what: Difference,
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Difference {
    #[error("`{expected_text}` is missing")]
    Missing { expected_text: String },
    #[error("`{written}` was never published")]
    Unexpected { written: String },
    #[error("the file has `{written}` instead of `{expected_text}`")]
    Differs {
        written: String,
        expected_text: String,
    },
    #[error("is written twice")]
    Twice,
    #[error("cannot be read: {0}")]
    Unreadable(String),
    /// The publication contradicts itself, or the file breaks a rule of its format.
    #[error("{0}")]
    Inconsistent(String),
}

impl ExportFault {
    pub(crate) fn unreadable(format: Format, error: &(impl ToString + ?Sized)) -> Self {
        Self::of_file(format, Difference::Unreadable(error.to_string()))
    }

    pub(crate) fn of_file(format: Format, what: Difference) -> Self {
        Self {
            format,
            place: "the file".to_owned(),
            cell: "as a whole".to_owned(),
            what,
        }
    }
}
