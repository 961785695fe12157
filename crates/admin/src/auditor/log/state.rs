//! The state that the rules lead to, in bounded memory. The leaves stay in the folder, and the tree is
//! the one whose tiles were checked against the checkpoint. Tables that are only needed for histories are
//! kept only on request. A leaf that is read again is checked against the tree again.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::ops::ControlFlow;
use std::sync::{Arc, OnceLock};

use caucus::{Roster, UnitId};
use ledger::{
    Absorb, CachedValue, Changes, ExaminedNote, Fault, KeyGroup, Memory, Row, Table, Tables, Value,
    Visit,
};
use parking_lot::RwLock;
use tlog::{EntryBundle, Hash, LeafHash, Nodes as _, TILE_WIDTH, TreeSize, leaf_hash};

use super::folder::Folder;
use super::hashes::HashTree;
use super::submission_ids::SubmissionIds;

/// The number of leaves that stay in memory once the replay has ended. That is several for each precinct of the largest
/// election, whose pages and tables read each current report many times.
const MAX_CACHED_LEAVES: usize = 100_000;

/// Whether a state has the trails and moves of units. Every leaf adds some, and only the rules of an election with
/// safeguards read them. Without them a view finds no history, no correction and no certification.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum History {
    Kept,
    Dropped,
}

/// The state during the replay of a folder's leaves.
#[derive(Debug, Clone)]
pub struct State<'f> {
    memory: Memory,
    history: History,
    folder: &'f Folder,
    tree: &'f HashTree,
    /// The index of a leaf, by the leaf's hash and by the hash of its text.
    by_hash: BTreeMap<[u8; 32], u64>,
    by_text: HashMap<[u8; 32], u64>,
    ids: SubmissionIds,
    /// The offset of each leaf in its file, and its length.
    positions: Vec<(u32, u16)>,
    /// The unit that each leaf is about. They are part of the history.
    units: Vec<Option<UnitId>>,
    /// The leaves whose place is not known yet: those of the file that is being replayed, and the derived
    /// leaves that follow them.
    pending: BTreeMap<u64, Value>,
    /// The newest leaf digest with its key. Each digest is made from the previous one, so no other is
    /// read.
    digest: Option<(Vec<u8>, Value)>,
    /// The roster in force, once it was read.
    roster: OnceLock<Arc<Roster>>,
    /// `None` during the replay, which reads few leaves twice.
    cache: Option<Arc<LeafCache>>,
}

#[derive(Debug, Default)]
struct LeafCache {
    bytes: RwLock<HashMap<u64, Value>>,
    parsed: RwLock<HashMap<Hash, CachedValue>>,
}

fn insert_if_room<K: Eq + std::hash::Hash, V>(cache: &RwLock<HashMap<K, V>>, key: K, value: V) {
    let mut cache = cache.write();
    if cache.len() < MAX_CACHED_LEAVES {
        cache.insert(key, value);
    }
}

impl<'f> State<'f> {
    pub(super) fn new(folder: &'f Folder, tree: &'f HashTree, history: History) -> Self {
        Self {
            memory: Memory::new(),
            history,
            folder,
            tree,
            by_hash: BTreeMap::new(),
            by_text: HashMap::new(),
            ids: SubmissionIds::default(),
            positions: Vec::new(),
            units: Vec::new(),
            pending: BTreeMap::new(),
            digest: None,
            roster: OnceLock::new(),
            cache: None,
        }
    }

    /// Call this after the last leaf was replayed.
    pub(super) fn finish_replay(&mut self) {
        self.cache = Some(Arc::default());
    }

    /// The hash of each leaf, and the unit that it is about. This reads no leaf again.
    pub fn leaf_hashes_and_units(&self) -> impl Iterator<Item = (LeafHash, Option<&UnitId>)> {
        let hashes = (0..).map_while(|index| self.tree.leaf_hash(index));
        let units = self.units.iter().map(Option::as_ref);
        hashes.map(LeafHash::from_hash).zip(units)
    }

    /// Call this before a file of leaves is replayed.
    pub(super) fn begin_file(&mut self, leaves: &[ExaminedNote]) {
        if self.history == History::Kept {
            self.units
                .extend(leaves.iter().map(|it| it.unit().cloned()));
        }
    }

    /// Call this after a file of leaves was replayed: from then on they are read from that file.
    /// `lengths` are the lengths of its leaves.
    pub(super) fn finish_file(&mut self, lengths: &[usize]) {
        let mut offset = 0_u32;
        for length in lengths {
            let length = u16::try_from(*length).unwrap_or(u16::MAX);
            offset = offset.saturating_add(2);
            self.positions.push((offset, length));
            offset = offset.saturating_add(u32::from(length));
        }
        let leaf_count = u64::try_from(self.positions.len()).unwrap_or(u64::MAX);
        self.pending = self.pending.split_off(&leaf_count);
    }

    fn leaf(&self, index: u64) -> Result<Option<Value>, Fault> {
        let Some(cache) = &self.cache else {
            return self.read_leaf(index);
        };
        if let Some(leaf) = cache.bytes.read().get(&index) {
            return Ok(Some(leaf.clone()));
        }
        let leaf = self.read_leaf(index)?;
        Ok(leaf.inspect(|leaf| insert_if_room(&cache.bytes, index, leaf.clone())))
    }

    fn read_leaf(&self, index: u64) -> Result<Option<Value>, Fault> {
        if let Some(pending) = self.pending.get(&index) {
            return Ok(Some(pending.clone()));
        }
        let position = usize::try_from(index).ok();
        let Some((offset, length)) = position.and_then(|position| self.positions.get(position))
        else {
            return Ok(None);
        };
        let entry_bundle = entry_bundle_of(index, self.tree.size());
        let file = entry_bundle.path();
        let read = self.folder.read_within(&file, *offset, *length);
        let bytes = read.map_err(|error| storage_fault(format!("`{file}`: {error}")))?;
        let is_leaf =
            |bytes: &Vec<u8>| Some(*leaf_hash(bytes).as_hash()) == self.tree.leaf_hash(index);
        // In a file whose line ends were changed, the leaf has another position.
        let leaf = Some(bytes).filter(is_leaf).or_else(|| {
            let entries = self.folder.entries(&entry_bundle).ok()?;
            entries.into_iter().find(is_leaf)
        });
        let leaf =
            leaf.ok_or_else(|| storage_fault(format!("`{file}` changed while it was read")))?;
        Ok(Some(leaf.into()))
    }

    fn put(&mut self, Row { table, key, value }: Row) {
        let index = |key: &[u8]| key.try_into().map(u64::from_be_bytes).ok();
        match (table, value) {
            (Table::Leaf, Some(bytes)) => {
                if let Some(index) = index(&key) {
                    self.pending.insert(index, bytes);
                }
            }
            (Table::LeafHash, Some(value)) => {
                if let (Ok(hash), Some(index)) = (key.as_slice().try_into(), index(&value)) {
                    self.by_hash.insert(hash, index);
                }
            }
            (Table::Text, Some(value)) => {
                if let (Ok(hash), Some(index)) = (key.as_slice().try_into(), index(&value)) {
                    self.by_text.insert(hash, index);
                }
            }
            (Table::SignerId, value) => {
                if let Some(other) = self.ids.put(Row { table, key, value }) {
                    self.memory.write(other);
                }
            }
            (Table::LeafDigest, Some(value)) => self.digest = Some((key, value)),
            // The tiles provide the tree.
            (Table::TreeNode, _) => {}
            (Table::Trail | Table::UnitChange, _) if self.history == History::Dropped => {}
            (_, value) => self.memory.write(Row { table, key, value }),
        }
    }
}

impl Absorb for State<'_> {
    fn absorb(&mut self, changes: Changes) {
        self.roster.take();
        for row in changes.rows {
            self.put(row);
        }
    }
}

impl Tables for State<'_> {
    #[expect(
        clippy::wildcard_enum_match_arm,
        reason = "every other table is kept in memory, including future ones"
    )]
    fn read(&self, table: Table, key: &[u8]) -> Result<Option<Value>, Fault> {
        let hash = <&[u8; 32]>::try_from(key).ok();
        let row = |index: Option<&u64>| index.map(|index| index.to_be_bytes().to_vec().into());
        match table {
            Table::Leaf => match key.try_into().map(u64::from_be_bytes) {
                Ok(index) => self.leaf(index),
                Err(_) => Ok(None),
            },
            Table::LeafHash => Ok(row(hash.and_then(|hash| self.by_hash.get(hash)))),
            Table::Text => Ok(row(hash.and_then(|hash| self.by_text.get(hash)))),
            Table::SignerId => match self.ids.read(key) {
                Some(leaf) => Ok(Some(leaf.into())),
                None => self.memory.read(table, key),
            },
            Table::TreeNode => Ok(node_key(key)
                .and_then(|(level, index)| self.tree.node(level, index).ok())
                .map(|hash| hash.as_bytes().to_vec().into())),
            Table::LeafDigest => {
                let stored = self.digest.as_ref().filter(|(it, _)| it == key);
                Ok(stored.map(|(_, digest)| digest.clone()))
            }
            _ => self.memory.read(table, key),
        }
    }

    fn scan(&self, table: Table, prefix: &[u8], visit: Visit<'_>) -> Result<(), Fault> {
        let mut flow = ControlFlow::Continue(());
        if table == Table::SignerId {
            self.ids.scan(prefix, &mut |key, value| {
                flow = visit(key, value);
                flow
            });
        }
        if table == Table::LeafHash {
            let start = std::array::from_fn(|position| prefix.get(position).copied().unwrap_or(0));
            let entries = self.by_hash.range::<[u8; 32], _>(start..);
            let mut matches = entries.take_while(|(hash, _)| hash.starts_with(prefix));
            flow = matches.try_for_each(|(hash, index)| visit(hash, &index.to_be_bytes()));
        }
        if flow.is_break() {
            return Ok(());
        }
        self.memory.scan(table, prefix, visit)
    }

    fn indexed_keys(&self, group: &KeyGroup) -> Option<BTreeSet<Vec<u8>>> {
        self.memory.indexed_keys(group)
    }

    fn recall(&self, hash: &Hash) -> Option<CachedValue> {
        let cached = || self.cache.as_ref()?.parsed.read().get(hash).cloned();
        self.memory.recall(hash).or_else(cached)
    }

    fn remember(&self, hash: &Hash, parsed: &CachedValue) {
        if let Some(cache) = &self.cache {
            insert_if_room(&cache.parsed, *hash, Arc::clone(parsed));
        }
    }

    fn kept_roster(&self) -> Option<Arc<Roster>> {
        self.roster.get().cloned()
    }

    fn keep_roster(&self, roster: &Arc<Roster>) {
        self.roster.get_or_init(|| Arc::clone(roster));
    }
}

/// The file of leaves that contains a leaf, in a tree of this size.
pub(super) fn entry_bundle_of(leaf: u64, size: TreeSize) -> EntryBundle {
    let width = u64::from(TILE_WIDTH);
    let index = leaf / width;
    let remaining = size.get().saturating_sub(index.saturating_mul(width));
    EntryBundle {
        index,
        width: u16::try_from(remaining.min(width)).unwrap_or(TILE_WIDTH),
    }
}

fn node_key(key: &[u8]) -> Option<(u8, u64)> {
    let (level, index) = key.split_first()?;
    Some((*level, u64::from_be_bytes(index.try_into().ok()?)))
}

const fn storage_fault(what: String) -> Fault {
    Fault::Storage {
        table: Table::Leaf,
        what,
    }
}
