//! A state with the cache of a node. It counts the rows of headquarters that are read.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;

use ledger::{CachedValue, Fault, Memory, Table, Tables, Value, Visit};
use tlog::Hash;

pub(crate) type Cache = RefCell<BTreeMap<Hash, CachedValue>>;

pub(crate) struct RowCounter<'a> {
    state: &'a Memory,
    cache: &'a Cache,
    pub(crate) scanned: Cell<usize>,
    looked_up: Cell<usize>,
}

impl<'a> RowCounter<'a> {
    pub(crate) const fn new(state: &'a Memory, cache: &'a Cache) -> Self {
        Self {
            state,
            cache,
            scanned: Cell::new(0),
            looked_up: Cell::new(0),
        }
    }

    pub(crate) fn total(&self) -> usize {
        self.scanned.get() + self.looked_up.get()
    }
}

impl Tables for RowCounter<'_> {
    fn read(&self, table: Table, key: &[u8]) -> Result<Option<Value>, Fault> {
        self.looked_up
            .update(|rows| rows + usize::from(key.starts_with(b"work/")));
        self.state.read(table, key)
    }

    fn scan(&self, table: Table, prefix: &[u8], visit: Visit<'_>) -> Result<(), Fault> {
        self.state.scan(table, prefix, &mut |key, value| {
            self.scanned
                .update(|rows| rows + usize::from(table == Table::Side));
            visit(key, value)
        })
    }

    fn recall(&self, hash: &Hash) -> Option<CachedValue> {
        self.cache.borrow().get(hash).cloned()
    }

    fn remember(&self, hash: &Hash, parsed: &CachedValue) {
        let parsed = CachedValue::clone(parsed);
        self.cache.borrow_mut().insert(*hash, parsed);
    }
}
