//! Why a bundle is not an election.

use alloc::format;
use alloc::string::String;

use caucus::LineError;

use crate::code::ShortCode;
use crate::leaf::manifest::NotEndorsed;

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum BundleError {
    /// There is no version 1, or there are two.
    #[error("the bundle needs exactly one manifest of version 1")]
    NoManifest,
    #[error("{}", not_pinned(found, pinned))]
    NotPinned {
        /// The code of the bundle's version 1.
        found: ShortCode,
        pinned: ShortCode,
    },
    #[error("a manifest is malformed")]
    Malformed(#[source] LineError),
    #[error("manifest version {version} is not signed by the authority")]
    NotEndorsed {
        version: u64,
        #[source]
        why: NotEndorsed,
    },
    #[error("manifest version {version} does not follow: {what}")]
    DoesNotFollow { version: u64, what: String },
    #[error("the {what} file of manifest version {version} is missing")]
    MissingFile { version: u64, what: &'static str },
    /// A file is malformed or does not match the manifest.
    #[error("the {what} file of manifest version {version}: {why}")]
    BadFile {
        version: u64,
        what: &'static str,
        why: String,
    },
    /// The SHA-256 of a file is not the hash under which the bundle lists it.
    #[error("a file of the bundle does not match its hash")]
    WrongHash,
    #[error("{what}")]
    Receipt { what: String },
}

/// The message for [`BundleError::NotPinned`]. Both codes are short, and another election can be made with
/// the same short code.
fn not_pinned(found: &ShortCode, pinned: &ShortCode) -> String {
    if found == pinned {
        return format!(
            "the bundle is of another election that was made to have the same short code `{pinned}`"
        );
    }
    format!("the bundle is of `{found}`, the pinned fingerprint is `{pinned}`")
}
