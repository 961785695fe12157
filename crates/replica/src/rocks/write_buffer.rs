//! Commits that the database does not have yet.
//!
//! Every report rewrites the same sums, and RocksDB takes many rows in one batch faster than in many batches. So
//! commits are collected in memory, where readers see them at once, and written together. If the process ends before
//! that, the next start applies them again from the log, as it does after a power cut.

use std::sync::Arc;

use bytes::Bytes;
use ledger::{Changes, Row, Table, Value};
use parking_lot::{Mutex, RwLock};

/// The unwritten commits of one state.
#[derive(Debug, Default)]
pub(super) struct WriteBuffer {
    // INVARIANT: a commit is removed only after the database has it.
    commits: RwLock<PendingCommits>,
    /// Held during a write, so that batches reach the database in order.
    writing: Mutex<()>,
}

/// The unwritten commits at one moment, oldest first.
#[derive(Debug, Default, Clone)]
pub(super) struct PendingCommits(Arc<Vec<Arc<Commit>>>);

#[derive(Debug)]
struct Commit {
    // INVARIANT: in ascending order of table and key.
    rows: Vec<Row>,
    applied: Bytes,
}

/// The newest change of each row, in ascending order of table and key.
pub(super) type Batch<'a> = Vec<&'a Row>;

impl WriteBuffer {
    /// Adds a commit. Returns the number of rows that now wait.
    pub(super) fn add(&self, Changes { mut rows }: Changes, applied: Bytes) -> usize {
        rows.sort_by(|one, other| (one.table, &one.key).cmp(&(other.table, &other.key)));
        let mut pending = self.commits.write();
        Arc::make_mut(&mut pending.0).push(Arc::new(Commit { rows, applied }));
        pending.0.iter().map(|commit| commit.rows.len()).sum()
    }

    /// Returns the pending commits and a snapshot of the database. No later commit is written until `snapshot` has
    /// returned, so the two together are the state at one moment.
    pub(super) fn pending_with_snapshot<S>(
        &self,
        snapshot: impl FnOnce() -> S,
    ) -> (PendingCommits, S) {
        let pending = self.commits.read();
        (pending.clone(), snapshot())
    }

    /// Passes the rows of all waiting commits and the label of the last to `write`. Commits and reads go on meanwhile.
    pub(super) fn write<E>(
        &self,
        write: impl FnOnce(Batch<'_>, &[u8]) -> Result<(), E>,
    ) -> Result<(), E> {
        let _guard = self.writing.lock();
        let pending = self.commits.read().clone();
        let Some(applied_label) = pending.applied_label() else {
            return Ok(());
        };
        let rows = pending.0.iter().flat_map(|commit| &commit.rows);
        let mut batch: Batch<'_> = rows.rev().collect();
        // The sort is stable, so the first change of each row is its newest.
        batch.sort_by_key(|row| (row.table, &row.key));
        batch.dedup_by_key(|row| (row.table, &row.key));
        write(batch, applied_label)?;
        Arc::make_mut(&mut self.commits.write().0).drain(..pending.0.len());
        Ok(())
    }
}

impl PendingCommits {
    /// The label of the last commit.
    pub(super) fn applied_label(&self) -> Option<&Bytes> {
        self.0.last().map(|commit| &commit.applied)
    }

    /// The newest change of a row: its value, or `None` if it is deleted.
    pub(super) fn newest_change(&self, table: Table, key: &[u8]) -> Option<&Option<Value>> {
        self.0.iter().rev().find_map(|commit| {
            let row = commit.rows_from(table, key).next()?;
            (row.key == key).then_some(&row.value)
        })
    }

    /// The changes of all rows whose keys begin with `prefix`, oldest first.
    pub(super) fn changes_with_prefix(&self, table: Table, prefix: &[u8]) -> Changes {
        let rows = self.0.iter().flat_map(|commit| {
            let rows = commit.rows_from(table, prefix);
            rows.take_while(|row| row.key.starts_with(prefix)).cloned()
        });
        Changes {
            rows: rows.collect(),
        }
    }
}

impl Commit {
    /// Its rows of `table`, beginning with the first whose key is not below `key`.
    fn rows_from(&self, table: Table, key: &[u8]) -> impl Iterator<Item = &Row> + use<'_> {
        let is_before = |row: &Row| (row.table, row.key.as_slice()) < (table, key);
        let rows = self.rows.iter().skip(self.rows.partition_point(is_before));
        rows.take_while(move |row| row.table == table)
    }
}

#[cfg(test)]
mod tests;
