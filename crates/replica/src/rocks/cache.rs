//! Caches tables in memory, in front of RocksDB. Applying a report reads thirty rows, most of them the same as for the
//! report before, and looks for as many that do not exist.
//!
//! A table is cached completely or not at all, so a key that is missing in a cached table is missing in the state. A
//! commit changes the cache first and the rows behind it next. A reader of the state at one moment passes the number of
//! commits that this moment certainly includes. If a table has changed since, the reader cannot use the cache.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::ops::ControlFlow;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use foldhash::fast::RandomState;
use ledger::{Changes, KeyGroup, KeyIndex, Table, Value, Visit};
use parking_lot::RwLock;
use store::StateDb;

/// Most bytes of all cached tables together. A unit with its keys and one report takes 4.5 KiB, so those of about
/// 28,000 units fit.
const MAX_BYTES: usize = 128 << 20;
/// The memory of a row in addition to its key and its bytes. For most rows that includes the decoded value.
const ROW_BYTES: usize = 192;
/// A scan of more rows uses the database, which visits them one by one and blocks no other reader.
const MAX_SCANNED: usize = 32;

/// A number of commits. Each commit and each installed state adds one.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct CommitCount(u64);

impl CommitCount {
    pub(super) const ALL: Self = Self(u64::MAX);
}

/// The table must be read from the database.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct NotCached;

type CachedTables = BTreeMap<Table, CachedTable>;

#[derive(Debug, Default)]
pub(super) struct TableCache {
    tables: RwLock<CachedTables>,
    /// It stays if the table of keys is too large for the cache. `None` while a state is installed.
    key_index: RwLock<Option<KeyIndex>>,
    /// The number of commits that the rows behind the cache have.
    written: AtomicU64,
}

/// One whole table in memory, with an index for each way in which reports read it. Every index costs time at each
/// commit. A read for which there is no index uses the database.
#[derive(Debug)]
struct CachedTable {
    /// For reads of one key, often of a missing one. A tree would compare a dozen keys that are scattered in memory.
    by_key: Option<HashMap<Arc<[u8]>, Value, RandomState>>,
    /// For scans.
    sorted: Option<BTreeMap<SortedKey, Value>>,
    bytes: usize,
    last_commit: u64,
}

/// A key with its first bytes as a number. That number decides most comparisons, so a search need not load the keys
/// themselves.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
struct SortedKey {
    // INVARIANT: the key's first sixteen bytes, filled with zeros. So the derived order is that of the keys.
    prefix: u128,
    key: Arc<[u8]>,
}

impl SortedKey {
    fn new(key: Arc<[u8]>) -> Self {
        let prefix = std::array::from_fn(|index| key.get(index).copied().unwrap_or(0));
        let prefix = u128::from_be_bytes(prefix);
        Self { prefix, key }
    }
}

/// Whether applying or cosigning a report reads rows of this table. The other tables grow with every leaf, or are
/// large and read once.
const fn is_cached(table: Table) -> bool {
    !matches!(
        table,
        Table::Leaf | Table::LeafHash | Table::LeafDigest | Table::File | Table::Refused
    )
}

impl TableCache {
    /// The commits that every later read without the cache includes.
    pub(super) fn written_commits(&self) -> CommitCount {
        CommitCount(self.written.load(Ordering::Acquire))
    }

    /// The value at `key` after `as_of` commits.
    pub(super) fn read(
        &self,
        as_of: CommitCount,
        table: Table,
        key: &[u8],
    ) -> Result<Option<Value>, NotCached> {
        let tables = self.tables.read();
        let cached_table = unchanged_since(&tables, as_of, table)?;
        let rows = cached_table.by_key.as_ref().ok_or(NotCached)?;
        Ok(rows.get(key).cloned())
    }

    /// Visits the rows whose keys begin with `prefix`, ascending, after `as_of` commits, if they are few.
    pub(super) fn scan(
        &self,
        as_of: CommitCount,
        table: Table,
        prefix: &[u8],
        visit: Visit<'_>,
    ) -> Result<(), NotCached> {
        let tables = self.tables.read();
        let cached_table = unchanged_since(&tables, as_of, table)?;
        let mut matches = Vec::new();
        let sorted = cached_table.sorted.as_ref().ok_or(NotCached)?;
        let rows = sorted.range(SortedKey::new(prefix.into())..);
        for (SortedKey { key, .. }, value) in rows.take_while(|(it, _)| it.key.starts_with(prefix))
        {
            if matches.len() >= MAX_SCANNED {
                return Err(NotCached);
            }
            matches.push((Arc::clone(key), value.clone()));
        }
        // A visitor may be slow and may read the tables itself, so the lock is released first.
        drop(tables);
        let mut rows = matches.iter();
        // The visitor may end the scan early.
        let _ = rows.try_for_each(|(key, value)| visit(key, value));
        Ok(())
    }

    /// 0 unless the table is cached by key.
    pub(super) fn row_count(&self, table: Table) -> usize {
        let tables = self.tables.read();
        let rows = tables.get(&table).and_then(|it| it.by_key.as_ref());
        rows.map_or(0, HashMap::len)
    }

    pub(super) fn indexed_keys(&self, group: &KeyGroup) -> Option<BTreeSet<Vec<u8>>> {
        Some(self.key_index.read().as_ref()?.find(group))
    }

    /// The last commit that changed one of the tables, if none has changed after `as_of` commits.
    pub(super) fn last_change<const N: usize>(
        &self,
        as_of: CommitCount,
        tables: [Table; N],
    ) -> Result<CommitCount, NotCached> {
        let cached_tables = self.tables.read();
        let last_commits =
            tables.map(|table| Ok(unchanged_since(&cached_tables, as_of, table)?.last_commit));
        let last_commits: Result<Vec<u64>, NotCached> = last_commits.into_iter().collect();
        last_commits.map(|commits| CommitCount(commits.into_iter().max().unwrap_or_default()))
    }

    /// Commits changes. `add` makes them visible to readers that do not use the cache.
    pub(super) fn commit<R>(&self, changes: Changes, add: impl FnOnce(Changes) -> R) -> R {
        let commit = self.next_commit();
        if let Some(key_index) = &mut *self.key_index.write() {
            for row in &changes.rows {
                key_index.add(row.table, &row.key, row.value.as_deref());
            }
        }
        apply_changes(&mut self.tables.write(), &changes, commit);
        let added = add(changes);
        self.written.store(commit, Ordering::Release);
        added
    }

    /// Empties the cache, so that every read uses the database.
    pub(super) fn clear(&self) {
        self.tables.write().clear();
        *self.key_index.write() = None;
    }

    /// Caches the tables of the first state, or of one that replaces it.
    pub(super) fn load(&self, database: &StateDb) -> Result<(), store::Error> {
        let commit = self.next_commit();
        let mut tables = CachedTables::new();
        for table in Table::ALL.iter().filter(|table| is_cached(**table)) {
            let mut cached_table = CachedTable::new(*table);
            database.scan(table.name(), &[], &mut |key, value| {
                cached_table.put(key, Some(&value.to_vec().into()));
                if cached_table.bytes > MAX_BYTES {
                    ControlFlow::Break(())
                } else {
                    ControlFlow::Continue(())
                }
            })?;
            cached_table.last_commit = commit;
            // A table that was not read to its end is too large alone, and is removed at once.
            tables.insert(*table, cached_table);
            evict_to(&mut tables, MAX_BYTES);
        }
        let mut key_index = KeyIndex::default();
        database.scan(Table::Key.name(), &[], &mut |key, value| {
            key_index.add(Table::Key, key, Some(value));
            ControlFlow::Continue(())
        })?;
        *self.key_index.write() = Some(key_index);
        *self.tables.write() = tables;
        self.written.store(commit, Ordering::Release);
        Ok(())
    }

    /// The number of the next commit. Commits come from one place at a time.
    fn next_commit(&self) -> u64 {
        self.written.load(Ordering::Acquire).saturating_add(1)
    }
}

impl CachedTable {
    fn new(table: Table) -> Self {
        let is_only_scanned = matches!(table, Table::SheetHash | Table::Trail);
        let is_only_read_by_key = matches!(
            table,
            Table::UnitChange | Table::TreeNode | Table::Text | Table::UnitStatus
        );
        Self {
            by_key: (!is_only_scanned).then(HashMap::default),
            sorted: (!is_only_read_by_key).then(BTreeMap::new),
            bytes: 0,
            last_commit: 0,
        }
    }

    fn put(&mut self, key: &[u8], value: Option<&Value>) {
        let size = |value: &[u8]| {
            let row = key.len().saturating_add(value.len());
            row.saturating_add(ROW_BYTES)
        };
        let key: Arc<[u8]> = key.into();
        let mut old_value = None;
        if let Some(rows) = &mut self.by_key {
            old_value = match value {
                Some(value) => rows.insert(Arc::clone(&key), value.clone()),
                None => rows.remove(&key),
            };
        }
        if let Some(rows) = &mut self.sorted {
            old_value = match value {
                Some(value) => rows.insert(SortedKey::new(key), value.clone()),
                None => rows.remove(&SortedKey::new(key)),
            };
        }
        if let Some(value) = value {
            self.bytes = self.bytes.saturating_add(size(value));
        }
        if let Some(old_value) = old_value {
            self.bytes = self.bytes.saturating_sub(size(&old_value));
        }
    }
}

/// The table, if it is cached and has not changed after `as_of` commits.
fn unchanged_since(
    tables: &CachedTables,
    as_of: CommitCount,
    table: Table,
) -> Result<&CachedTable, NotCached> {
    let cached_table = tables.get(&table).ok_or(NotCached)?;
    let is_unchanged = cached_table.last_commit <= as_of.0;
    is_unchanged.then_some(cached_table).ok_or(NotCached)
}

fn apply_changes(tables: &mut CachedTables, changes: &Changes, commit: u64) {
    for row in &changes.rows {
        if let Some(cached_table) = tables.get_mut(&row.table) {
            cached_table.put(&row.key, row.value.as_ref());
            cached_table.last_commit = commit;
        }
    }
    evict_to(tables, MAX_BYTES);
}

/// Removes the largest tables until the others fit. The units' statuses go late, because every results page reads all.
/// The roster's tables go last, because the kept roster is valid only while they are cached.
fn evict_to(tables: &mut CachedTables, max_bytes: usize) {
    let total_bytes = |tables: &CachedTables| tables.values().map(|it| it.bytes).sum::<usize>();
    while total_bytes(tables) > max_bytes
        && let Some((&largest, _)) = tables.iter().max_by_key(|(table, cached_table)| {
            let is_roster = Table::OF_ROSTER.contains(table);
            (!is_roster, **table != Table::UnitStatus, cached_table.bytes)
        })
    {
        tables.remove(&largest);
    }
}

#[cfg(test)]
mod tests {
    use super::SortedKey;

    #[test]
    fn sorted_keys_have_the_order_of_their_bytes() {
        let starts: [&[u8]; 5] = [b"", b"\0", b"a", &[b'a'; 15], &[b'a'; 16]];
        let ends: [&[u8]; 5] = [b"", b"\0", b"\0\0", b"\x01", b"\xff"];
        let keys = starts.map(|start| ends.map(|end| [start, end].concat()));
        let keys = keys.as_flattened();
        let sorted = |key: &[u8]| SortedKey::new(key.into());
        for (one, other) in keys
            .iter()
            .flat_map(|one| keys.iter().map(move |other| (one, other)))
        {
            assert_eq!(
                sorted(one).cmp(&sorted(other)),
                one.cmp(other),
                "{one:?} {other:?}"
            );
        }
    }
}
