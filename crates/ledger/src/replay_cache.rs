//! A cache for replays, so that the same bytes are not parsed twice. It contains the rules in force and the newest
//! leaves: a correction subtracts the figures of the leaf that it replaces from the sums.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;
use core::cell::RefCell;

use tlog::{Hash, SignatureLine, VerifierKey};

use crate::key_index::KeyGroup;
use crate::tables::{Fault, Table, Tables, Visit};
use crate::value::{CachedValue, Value};

/// How many leaves each of the two generations keeps: one for each unit of a large state's night, a few kilobytes each.
/// Older leaves are parsed again.
const GENERATION_SIZE: usize = 2_048;

/// Recently parsed content, by the hash of its bytes.
#[derive(Debug, Default)]
pub(crate) struct ReplayCache {
    recent: BTreeMap<Hash, CachedValue>,
    old: BTreeMap<Hash, CachedValue>,
}

impl ReplayCache {
    pub(crate) fn put(&mut self, hash: Hash, parsed: CachedValue) {
        if self.recent.len() >= GENERATION_SIZE {
            self.old = core::mem::take(&mut self.recent);
        }
        self.recent.insert(hash, parsed);
    }

    fn get(&self, hash: &Hash) -> Option<CachedValue> {
        let cached = self.recent.get(hash).or_else(|| self.old.get(hash));
        cached.cloned()
    }
}

pub(crate) struct CachedTables<'k> {
    pub(crate) tables: &'k dyn Tables,
    pub(crate) cache: &'k RefCell<ReplayCache>,
    /// Only for leaves whose signatures were verified when they were applied.
    pub(crate) trusts_signatures: bool,
}

impl Tables for CachedTables<'_> {
    fn read(&self, table: Table, key: &[u8]) -> Result<Option<Value>, Fault> {
        self.tables.read(table, key)
    }

    fn scan(&self, table: Table, prefix: &[u8], visit: Visit<'_>) -> Result<(), Fault> {
        self.tables.scan(table, prefix, visit)
    }

    fn accepts(&self, key: &VerifierKey, text: &str, line: &SignatureLine) -> bool {
        self.trusts_signatures || self.tables.accepts(key, text, line)
    }

    fn indexed_keys(&self, group: &KeyGroup) -> Option<BTreeSet<Vec<u8>>> {
        self.tables.indexed_keys(group)
    }

    fn recall(&self, hash: &Hash) -> Option<CachedValue> {
        self.cache.borrow().get(hash)
    }

    fn remember(&self, hash: &Hash, parsed: &CachedValue) {
        self.cache
            .borrow_mut()
            .put(*hash, CachedValue::clone(parsed));
    }
}
