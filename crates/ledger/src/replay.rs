//! Rebuilds the state from the leaves and the manifests' files alone. Auditors do this with the public log, and a node
//! does it with its own log before it cosigns.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::cell::RefCell;

use receipt::{Leaf, Manifest};
use tlog::{Hash, LeafIndex};

use crate::apply::apply_examined;
use crate::changes::Changes;
use crate::command::UnixMillis;
use crate::examined::{ExaminedNote, KnownKeys};
use crate::memory::Memory;
use crate::outcome::Outcome;
use crate::replay_cache::{CachedTables, ReplayCache};
use crate::tables::{Fault, Tables};
use crate::view::View;

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ReplayError {
    /// The state machine would not have recorded this leaf here.
    #[error("leaf {index}: {what}")]
    Leaf { index: u64, what: String },
    /// The state being built cannot be read. For a state in memory that is a bug in this program.
    #[error(transparent)]
    Fault(#[from] Fault),
}

/// Applies leaves in their order and verifies every signature again.
///
/// Derived leaves are not applied, but compared with the newly derived ones. The state without leaves (time, refused
/// notes) is not in the log, and stays empty.
pub fn replay<L: AsRef<[u8]>>(
    leaves: impl IntoIterator<Item = L>,
    files: &BTreeMap<Hash, Vec<u8>>,
) -> Result<Memory, ReplayError> {
    Replay::new(files, Memory::new()).run(leaves)
}

/// As [`replay`], for leaves whose signatures were verified when they were applied.
pub(crate) fn replay_unverified<L: AsRef<[u8]>>(
    leaves: impl IntoIterator<Item = L>,
    files: &BTreeMap<Hash, Vec<u8>>,
) -> Result<Memory, ReplayError> {
    let mut replay = Replay::new(files, Memory::new());
    replay.trusts_signatures = true;
    replay.run(leaves)
}

/// A state that changes can be written to.
pub trait Absorb: Tables {
    fn absorb(&mut self, changes: Changes);
}

impl Absorb for Memory {
    fn absorb(&mut self, changes: Changes) {
        Memory::absorb(self, changes);
    }
}

/// A replay that takes one leaf at a time, so that a long log need not fit into memory. The state decides which leaves
/// it keeps: [`Memory`] keeps them all.
#[derive(Debug)]
pub struct Replay<'f, S> {
    files: &'f BTreeMap<Hash, Vec<u8>>,
    state: S,
    cache: RefCell<ReplayCache>,
    leaf_count: u64,
    trusts_signatures: bool,
}

impl<'f, S: Absorb> Replay<'f, S> {
    /// Begins before the first leaf, with an empty state and the files that manifests name.
    pub fn new(files: &'f BTreeMap<Hash, Vec<u8>>, state: S) -> Self {
        Self {
            files,
            state,
            cache: RefCell::default(),
            leaf_count: 0,
            trusts_signatures: false,
        }
    }

    fn run(mut self, leaves: impl IntoIterator<Item: AsRef<[u8]>>) -> Result<S, ReplayError> {
        for leaf in leaves {
            self.push(leaf.as_ref())?;
        }
        self.finish()
    }

    pub fn push(&mut self, leaf: &[u8]) -> Result<(), ReplayError> {
        self.push_examined(ExaminedNote::of(leaf, &KnownKeys::none()))
    }

    /// Applies the next leaf, which was examined beforehand.
    pub fn push_examined(&mut self, leaf: ExaminedNote) -> Result<(), ReplayError> {
        let index = self.leaf_count;
        self.leaf_count = self.leaf_count.saturating_add(1);
        if let Ok(parsed_note) = &leaf.content {
            let hash = leaf.leaf_hash().as_hash();
            let parsed = Arc::clone(&parsed_note.leaf);
            self.cache.get_mut().put(*hash, parsed);
        }
        let tables = CachedTables {
            tables: &self.state,
            cache: &self.cache,
            trusts_signatures: self.trusts_signatures,
        };
        if let Some(changes) = changes_of(&tables, self.files, index, leaf)? {
            self.state.absorb(changes);
        }
        Ok(())
    }

    pub const fn state(&self) -> &S {
        &self.state
    }

    /// The state so far, for callers that change it between two leaves.
    pub const fn state_mut(&mut self) -> &mut S {
        &mut self.state
    }

    /// Ends the replay. Fails if a derived leaf that must follow is missing.
    pub fn finish(self) -> Result<S, ReplayError> {
        if View::new(&self.state).tree_size()?.get() > self.leaf_count {
            return Err(ReplayError::Leaf {
                index: self.leaf_count,
                what: "the leaf that is derived here is missing".to_string(),
            });
        }
        Ok(self.state)
    }
}

/// The changes of the leaf at `index`. `None` if the leaf was derived from the one before it. This function is not
/// generic, so that the rules are compiled only once.
fn changes_of(
    tables: &CachedTables<'_>,
    files: &BTreeMap<Hash, Vec<u8>>,
    index: u64,
    leaf: ExaminedNote,
) -> Result<Option<Changes>, ReplayError> {
    let refuse = |what| ReplayError::Leaf { index, what };
    let view = View::new(tables);
    // An act that derives a leaf has appended it already: the next leaf must be that one.
    if index < view.tree_size()?.get() {
        if view.leaf(LeafIndex::new(index))?.as_deref() == Some(leaf.bytes()) {
            return Ok(None);
        }
        let what = "differs from the leaf that is derived here";
        return Err(refuse(what.to_string()));
    }
    let Ok(parsed) = &leaf.content else {
        return Err(refuse(parse_error(leaf.bytes())));
    };
    let files = parsed.leaf.manifest().map(|it| files_of(it, files));
    // The time of a command is not in the log.
    let time = UnixMillis::default();
    let (outcome, changes) = apply_examined(tables, time, leaf, &files.unwrap_or_default())?;
    match outcome {
        Outcome::Recorded { leaf, .. } if leaf.index.get() != index => {
            Err(refuse(format!("its text is leaf {} already", leaf.index)))
        }
        Outcome::Recorded { .. } => Ok(Some(changes)),
        Outcome::Refused { refusal, .. } => Err(refuse(refusal.to_string())),
    }
}

/// Why bytes that are not a note cannot be a leaf here.
fn parse_error(leaf: &[u8]) -> String {
    match Leaf::parse_entry(leaf) {
        Ok(_) => "no leaf before it derives this one".to_string(),
        Err(malformed) => malformed.to_string(),
    }
}

fn files_of(manifest: &Manifest, files: &BTreeMap<Hash, Vec<u8>>) -> Vec<Vec<u8>> {
    let file = |hash: &Hash| files.get(hash).cloned();
    manifest.named_files().iter().filter_map(file).collect()
}
