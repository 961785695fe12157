//! A checkpoint, also called a tree head: the log's name, its number of leaves and its root.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::merkle::{Hash, TreeSize};

use crate::note::{NoteError, Origin, UnixSeconds, b64, parse_decimal};

/// The state of a log at one size.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Checkpoint {
    pub origin: Origin,
    pub size: TreeSize,
    pub root: Hash,
}

impl Checkpoint {
    /// The three lines that are signed, each with its LF.
    pub fn text(&self) -> String {
        let root = b64::encode_hash(&self.root);
        format!("{}\n{}\n{root}\n", self.origin, self.size)
    }

    /// Reads exactly three lines. The specification allows more but advises against them. They are refused
    /// here, because some verifiers cannot read them.
    pub fn parse_text(text: &str) -> Result<Self, CheckpointError> {
        let lines: Vec<&str> = text.splitn(5, '\n').collect();
        let [origin, size, root, ""] = lines[..] else {
            return Err(CheckpointError::NotThreeLines);
        };
        let origin = Origin::parse(origin).map_err(|_| CheckpointError::Origin)?;
        let size = TreeSize::new(parse_decimal(size).ok_or(CheckpointError::Size)?);
        if size > TreeSize::MAX_STATED {
            return Err(CheckpointError::Size);
        }
        let root = b64::decode_hash(root).ok_or(CheckpointError::Root)?;
        Ok(Self { origin, size, root })
    }

    pub(crate) fn cosigned_text(&self, time: UnixSeconds) -> String {
        format!("cosignature/v1\ntime {time}\n{}", self.text())
    }
}

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CheckpointError {
    /// The signed note around it is malformed.
    #[error("read a checkpoint's note")]
    Note(#[source] NoteError),
    #[error("a checkpoint has exactly three lines")]
    NotThreeLines,
    #[error("a checkpoint's first line is a log's origin")]
    Origin,
    #[error("a checkpoint's second line is its size, at most 2^53")]
    Size,
    #[error("a checkpoint's third line is its root, 32 bytes in base64")]
    Root,
}
