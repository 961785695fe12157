//! The chair's outbox: every note is written to disk before it is sent, and stays there.
//!
//! It is one directory without subdirectories. An entry is named for its unit (or its act) and its id:
//!
//! ```text
//! P-12.4ffc941809e0f5337b50f32307a2654f.note       the exact bytes that were signed
//! P-12.4ffc941809e0f5337b50f32307a2654f.recorded   the node's claim that the note is leaf n (JSON)
//! P-12.4ffc941809e0f5337b50f32307a2654f.refused    why a majority of the nodes refused it (JSON)
//! P-12.4ffc941809e0f5337b50f32307a2654f.receipt    the verified `.tlog-proof`
//! ```
//!
//! The state of an entry follows from which of these files exist, so there is no index to lose. Notes are
//! never deleted. A file ending in `.unfinished` comes from a write that a power cut interrupted before
//! it was confirmed; it is never read.

use std::collections::BTreeSet;
use std::io;

use caucus::SubmissionId;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::answer::{Effect, NodeRefusal};
use crate::disk::{Disk, read_if_any, write_durably};
use crate::{CliError, Exit};

/// The name of an entry: its unit (or its act, for notes without a unit), a dot, and its id.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, derive_more::Display)]
pub struct EntryName(String);

impl EntryName {
    pub fn new(subject: &str, id: &SubmissionId) -> EntryName {
        EntryName(format!("{subject}.{id}"))
    }

    /// The name for the same text with new signatures, for the `copy_number`-th time. Both notes are kept.
    #[must_use]
    pub fn signed_anew(&self, copy_number: u32) -> EntryName {
        EntryName(format!("{}-{copy_number}", self.0))
    }

    pub fn as_str(&self) -> &str {
        &self.0
    }

    fn file(&self, suffix: &str) -> String {
        format!("{}{suffix}", self.0)
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Entry {
    pub name: EntryName,
    /// The exact bytes that were signed.
    pub note: Vec<u8>,
    pub state: State,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum State {
    /// No node has answered yet.
    Waiting,
    /// A node claims that it is recorded; there is no receipt yet.
    Recorded(UnprovenRecord),
    Refused(NodeRefusal),
    /// A receipt was verified and is stored beside it.
    Receipted {
        /// The `.tlog-proof` file.
        receipt: Vec<u8>,
    },
}

impl State {
    /// The name of the state on the screen and in JSON.
    pub fn name(&self) -> &'static str {
        match self {
            State::Waiting => "waiting",
            State::Recorded(_) => "recorded",
            State::Refused(_) => "refused",
            State::Receipted { .. } => "receipted",
        }
    }

    /// Whether sending the note again can still change its state.
    pub fn is_unfinished(&self) -> bool {
        match self {
            State::Waiting | State::Recorded(_) => true,
            State::Refused(_) | State::Receipted { .. } => false,
        }
    }
}

/// A node's claim that it recorded a note. It proves nothing.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct UnprovenRecord {
    pub leaf_index: u64,
    pub effect: Effect,
}

#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The disk failed. A note is sent only after it was stored.
    #[error("{action} in the outbox")]
    Disk {
        action: &'static str,
        #[source]
        source: io::Error,
    },
    /// Another note has this name, because an id was generated twice.
    #[error("another file is kept as `{0}`")]
    NameTaken(EntryName),
    #[error("no entry `{0}`")]
    NoSuchEntry(EntryName),
}

#[derive(Debug)]
pub struct Outbox<D> {
    disk: D,
}

impl<D: Disk> Outbox<D> {
    pub fn new(disk: D) -> Outbox<D> {
        Outbox { disk }
    }

    pub fn disk(&self) -> &D {
        &self.disk
    }

    /// Stores a note. When this returns, the note survives a power cut; send it only then. Storing the
    /// same bytes again does nothing.
    pub fn store(&self, name: &EntryName, note: &[u8]) -> Result<(), Error> {
        let file = name.file(NOTE_SUFFIX);
        let stored = match read_if_any(&self.disk, &file).map_err(disk_error("look for a file"))? {
            None => write_durably(&self.disk, &file, note),
            // An earlier run may have stopped after the rename and before the sync of the directory.
            Some(old_note) if old_note == note => self.disk.sync_directory(),
            Some(_) => return Err(Error::NameTaken(name.clone())),
        };
        stored.map_err(disk_error("keep a file"))
    }

    pub fn mark_recorded(&self, name: &EntryName, record: &UnprovenRecord) -> Result<(), Error> {
        self.mark(name, RECORDED_SUFFIX, &to_json(record))
    }

    pub fn mark_refused(&self, name: &EntryName, refusal: &NodeRefusal) -> Result<(), Error> {
        self.mark(name, REFUSED_SUFFIX, &to_json(refusal))
    }

    /// Stores a receipt beside its note. The caller must have verified it.
    pub fn store_receipt(&self, name: &EntryName, receipt: &[u8]) -> Result<(), Error> {
        self.mark(name, RECEIPT_SUFFIX, receipt)
    }

    fn mark(&self, name: &EntryName, suffix: &str, bytes: &[u8]) -> Result<(), Error> {
        if self.read(name, NOTE_SUFFIX)?.is_none() {
            return Err(Error::NoSuchEntry(name.clone()));
        }
        write_durably(&self.disk, &name.file(suffix), bytes).map_err(disk_error("keep an answer"))
    }

    /// The bytes of the note with this name, if it was stored.
    pub fn note(&self, name: &EntryName) -> Result<Option<Vec<u8>>, Error> {
        self.read(name, NOTE_SUFFIX)
    }

    pub fn has_receipt(&self, name: &EntryName) -> Result<bool, Error> {
        Ok(self.read(name, RECEIPT_SUFFIX)?.is_some())
    }

    pub fn list(&self) -> Result<Vec<Entry>, Error> {
        let files = self.disk.list().map_err(disk_error("list the files"))?;
        let names = files.iter().filter_map(|it| it.strip_suffix(NOTE_SUFFIX));
        let names: BTreeSet<_> = names.map(|it| EntryName(it.to_owned())).collect();
        names.into_iter().map(|name| self.entry(name)).collect()
    }

    /// The entries whose names begin with `prefix`, for example a unit or a whole name.
    pub fn find(&self, prefix: &str) -> Result<Vec<Entry>, Error> {
        let mut entries = self.list()?;
        entries.retain(|entry| entry.name.as_str().starts_with(prefix));
        Ok(entries)
    }

    /// The file names of the note and, if there is one, its receipt.
    pub fn file_names(&self, entry: &Entry) -> (String, Option<String>) {
        let has_receipt = matches!(entry.state, State::Receipted { .. });
        let receipt = has_receipt.then(|| entry.name.file(RECEIPT_SUFFIX));
        (entry.name.file(NOTE_SUFFIX), receipt)
    }

    fn entry(&self, name: EntryName) -> Result<Entry, Error> {
        let Some(note) = self.read(&name, NOTE_SUFFIX)? else {
            return Err(Error::NoSuchEntry(name));
        };
        // The strongest evidence counts. A receipt is proof. A claim that the note is recorded outweighs
        // a refusal, because asking again may yield the receipt.
        let record: Option<UnprovenRecord> = self.read_json(&name, RECORDED_SUFFIX)?;
        let state = if let Some(receipt) = self.read(&name, RECEIPT_SUFFIX)? {
            State::Receipted { receipt }
        } else if let Some(record) = record {
            State::Recorded(record)
        } else if let Some(refusal) = self.read_json(&name, REFUSED_SUFFIX)? {
            State::Refused(refusal)
        } else {
            State::Waiting
        };
        Ok(Entry { name, note, state })
    }

    fn read(&self, name: &EntryName, suffix: &str) -> Result<Option<Vec<u8>>, Error> {
        read_if_any(&self.disk, &name.file(suffix)).map_err(disk_error("read a file"))
    }

    /// A mark that does not parse is ignored, because a node can give the same answer again.
    fn read_json<T: DeserializeOwned>(
        &self,
        name: &EntryName,
        suffix: &str,
    ) -> Result<Option<T>, Error> {
        let bytes = self.read(name, suffix)?;
        Ok(bytes.and_then(|bytes| serde_json::from_slice(&bytes).ok()))
    }
}

const NOTE_SUFFIX: &str = ".note";
const RECORDED_SUFFIX: &str = ".recorded";
const REFUSED_SUFFIX: &str = ".refused";
const RECEIPT_SUFFIX: &str = ".receipt";

fn disk_error(action: &'static str) -> impl Fn(io::Error) -> Error {
    move |source| Error::Disk { action, source }
}

/// The values contain only strings and numbers, so encoding cannot fail.
fn to_json<T: Serialize>(value: &T) -> Vec<u8> {
    serde_json::to_vec(value).unwrap_or_default()
}

/// The failure if the outbox could not save the answer after sending. The note itself is saved.
impl From<Error> for CliError {
    fn from(error: Error) -> CliError {
        CliError::new(Exit::Failed, "the answer could not be saved in the outbox")
            .caused_by(&error)
            .advise(
                "the report itself is in the outbox; `tally outbox send` fetches the answer again",
            )
    }
}

#[cfg(test)]
mod tests;
