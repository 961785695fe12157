//! Commands of the state machine: one command is one entry of the Raft log.
//!
//! A command carries bytes, never parsed values. Every node checks the exact signed bytes and trusts no result of the
//! proposing node.

use alloc::vec::Vec;

/// Unix time in milliseconds, from the proposing node's clock.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct UnixMillis(u64);

impl UnixMillis {
    pub const fn new(milliseconds: u64) -> Self {
        Self(milliseconds)
    }

    pub const fn get(self) -> u64 {
        self.0
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Command {
    /// When it was proposed. [`apply`](crate::apply()) never lets the recorded time go back, and decides nothing by
    /// it.
    pub at: UnixMillis,
    pub body: CommandBody,
}

/// What a command does. The first line of a note names its type.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum CommandBody {
    /// A signed note of any type. Its exact bytes become a leaf if it is accepted.
    Note { bytes: Vec<u8> },
    /// A manifest together with the files it binds by hash: roster, roll, rules and policies.
    Manifest {
        note: Vec<u8>,
        /// The files, in any order. Files that the manifest does not name are ignored. A manifest that recovers a log
        /// may also come with signed amendments, which are recorded directly after it, in their order.
        files: Vec<Vec<u8>>,
    },
}

impl Command {
    pub fn note(at: UnixMillis, bytes: impl Into<Vec<u8>>) -> Self {
        let bytes = bytes.into();
        let act = CommandBody::Note { bytes };
        Self { at, body: act }
    }

    pub fn manifest(at: UnixMillis, note: impl Into<Vec<u8>>, files: Vec<Vec<u8>>) -> Self {
        let note = note.into();
        let act = CommandBody::Manifest { note, files };
        Self { at, body: act }
    }

    pub fn note_bytes(&self) -> &[u8] {
        match &self.body {
            CommandBody::Note { bytes } => bytes,
            CommandBody::Manifest { note, .. } => note,
        }
    }
}
