//! The state in memory, for tests, replays and audits of the public log.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::ops::Bound;

use caucus::ElectionRules;
use receipt::Leaf;
use tlog::{Hash, leaf_hash};

use crate::changes::{Changes, Row};
use crate::key_index::{KeyGroup, KeyIndex};
use crate::tables::{Fault, Table, Tables, Visit, read_rules};
use crate::value::{CachedValue, Value};

/// All tables in ordered maps. Two are equal if they have the same rows.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Memory {
    tables: BTreeMap<Table, BTreeMap<Vec<u8>, Value>>,
    /// The files that are rules, by their keys. Nearly every read needs them, and parsing grows with the contests.
    rules: BTreeMap<Vec<u8>, Arc<ElectionRules>>,
    /// The leaves that are manifests, by their hashes. Parsing one checks every key in it.
    manifests: BTreeMap<Hash, Arc<Leaf>>,
    key_index: KeyIndex,
}

impl Memory {
    /// The state before the first command.
    pub fn new() -> Self {
        Self::default()
    }

    pub fn absorb(&mut self, changes: Changes) {
        for row in changes.rows {
            self.write(row);
        }
    }

    pub fn write(&mut self, row: Row) {
        if row.table == Table::File {
            let file = row.value.as_deref();
            let file = file.filter(|file| file.starts_with(b"precinct-tally/rules/"));
            match file.and_then(|file| read_rules(file).ok()) {
                Some(rules) => self.rules.insert(row.key.clone(), Arc::new(rules)),
                None => self.rules.remove(&row.key),
            };
        }
        if row.table == Table::Leaf
            && let Some(entry) = row.value.as_deref()
            && entry.starts_with(b"precinct-tally/manifest/")
            && let Ok((leaf, _)) = Leaf::parse_entry(entry)
        {
            self.manifests
                .insert(*leaf_hash(entry).as_hash(), Arc::new(leaf));
        }
        self.key_index
            .add(row.table, &row.key, row.value.as_deref());
        let rows = self.tables.entry(row.table).or_default();
        match row.value {
            Some(value) => rows.insert(row.key, value),
            None => rows.remove(&row.key),
        };
    }

    /// The rows of one table, in ascending order of keys.
    pub fn rows(&self, table: Table) -> impl Iterator<Item = (&[u8], &[u8])> {
        let rows = self.tables.get(&table).into_iter().flatten();
        rows.map(|(key, value)| (key.as_slice(), &**value))
    }
}

impl Tables for Memory {
    fn read(&self, table: Table, key: &[u8]) -> Result<Option<Value>, Fault> {
        let rows = self.tables.get(&table);
        Ok(rows.and_then(|rows| rows.get(key)).cloned())
    }

    fn scan(&self, table: Table, prefix: &[u8], visit: Visit<'_>) -> Result<(), Fault> {
        let Some(rows) = self.tables.get(&table) else {
            return Ok(());
        };
        for (key, value) in rows.range::<[u8], _>((Bound::Included(prefix), Bound::Unbounded)) {
            if !key.starts_with(prefix) || visit(key, value).is_break() {
                break;
            }
        }
        Ok(())
    }

    fn indexed_keys(&self, group: &KeyGroup) -> Option<BTreeSet<Vec<u8>>> {
        Some(self.key_index.find(group))
    }

    fn recall(&self, hash: &Hash) -> Option<CachedValue> {
        if let Some(manifest) = self.manifests.get(hash) {
            return Some(Arc::<Leaf>::clone(manifest));
        }
        let rules = self.rules.get(hash.as_bytes().as_slice())?;
        Some(Arc::<ElectionRules>::clone(rules))
    }
}
