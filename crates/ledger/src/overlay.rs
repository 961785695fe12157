//! Unwritten changes on top of tables, so that later commands of a batch see the earlier ones.

use alloc::boxed::Box;
use alloc::collections::{BTreeMap, BTreeSet};
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::ops::{Bound, ControlFlow};

use caucus::Roster;
use tlog::{Hash, SignatureLine, VerifierKey};

use crate::changes::{Changes, Row};
use crate::key_index::{KeyGroup, KeyIndex};
use crate::rows::history::PendingChanges;
use crate::tables::{Fault, Table, Tables, Visit};
use crate::value::{CachedValue, Value};

/// Tables with not yet written changes on top.
#[derive(Debug)]
pub struct Overlay<'a, T> {
    base: &'a T,
    /// In the order of [`Table::ALL`].
    rows: Box<[PendingRows; Table::ALL.len()]>,
    /// Of the changed keys.
    key_index: KeyIndex,
    /// What the current leaf does to units.
    pub(crate) unit_changes: PendingChanges,
}

/// The changed rows of one table, by key.
type PendingRows = BTreeMap<Vec<u8>, PendingRow>;

#[derive(Debug)]
struct PendingRow {
    /// `None` if the row is deleted.
    value: Option<Value>,
    /// Written since the last [`Overlay::mark_digested`].
    is_undigested: bool,
}

impl<'a, T: Tables> Overlay<'a, T> {
    pub fn new(base: &'a T) -> Self {
        Self {
            base,
            rows: Box::new([const { PendingRows::new() }; Table::ALL.len()]),
            key_index: KeyIndex::default(),
            unit_changes: PendingChanges::default(),
        }
    }

    pub fn absorb(&mut self, changes: Changes) {
        for row in changes.rows {
            self.set_row(row.table, row.key, row.value);
        }
    }

    /// All changes since the overlay was made, each key once.
    pub fn into_changes(self) -> Changes {
        let mut rows = Vec::with_capacity(self.rows.iter().map(PendingRows::len).sum());
        for (&table, pending) in Table::ALL.iter().zip(*self.rows) {
            for (key, PendingRow { value, .. }) in pending {
                rows.push(Row { table, key, value });
            }
        }
        Changes { rows }
    }

    pub(crate) fn set_row(&mut self, table: Table, key: Vec<u8>, value: Option<Value>) {
        self.key_index.add(table, &key, value.as_deref());
        let row = PendingRow {
            value,
            is_undigested: true,
        };
        if let Some(rows) = self.rows.get_mut(table.position()) {
            rows.insert(key, row);
        }
    }

    /// The rows changed since the last [`Overlay::mark_digested`], in ascending order of table and key.
    pub(crate) fn undigested_rows(&self) -> impl Iterator<Item = (Table, &[u8], Option<&[u8]>)> {
        let tables = Table::ALL.iter().zip(self.rows.iter());
        tables
            .filter(|(_, rows)| !rows.is_empty())
            .flat_map(|(table, rows)| {
                let rows = rows.iter().filter(|(_, row)| row.is_undigested);
                rows.map(|(key, row)| (*table, key.as_slice(), row.value.as_deref()))
            })
    }

    /// Marks all rows so far as covered by a digest. A row that is written again enters the next one.
    pub(crate) fn mark_digested(&mut self) {
        for row in self.rows.iter_mut().flat_map(BTreeMap::values_mut) {
            row.is_undigested = false;
        }
    }

    fn changes_roster(&self) -> bool {
        let rows_of = |table: &Table| self.rows.get(table.position());
        Table::OF_ROSTER
            .iter()
            .filter_map(rows_of)
            .any(|rows| !rows.is_empty())
    }
}

impl<T: Tables> Tables for Overlay<'_, T> {
    fn read(&self, table: Table, key: &[u8]) -> Result<Option<Value>, Fault> {
        match self.rows.get(table.position()).and_then(|it| it.get(key)) {
            Some(row) => Ok(row.value.clone()),
            None => self.base.read(table, key),
        }
    }

    fn scan(&self, table: Table, prefix: &[u8], visit: Visit<'_>) -> Result<(), Fault> {
        let mut pending = self
            .rows
            .get(table.position())
            .into_iter()
            .flat_map(|rows| rows.range::<[u8], _>((Bound::Included(prefix), Bound::Unbounded)))
            .take_while(|(key, _)| key.starts_with(prefix))
            .map(|(key, row)| (key.as_slice(), row.value.as_deref()))
            .peekable();
        let mut flow = ControlFlow::Continue(());
        // Skips deleted rows, and all rows after the visitor has stopped.
        let mut visit_row = |key: &[u8], value: Option<&[u8]>| {
            if let Some(value) = value
                && flow.is_continue()
            {
                flow = visit(key, value);
            }
            flow
        };
        self.base.scan(table, prefix, &mut |key, value| {
            while let Some((new_key, new)) = pending.next_if(|(new_key, _)| *new_key < key) {
                visit_row(new_key, new)?;
            }
            match pending.next_if(|(new_key, _)| *new_key == key) {
                Some((_, new)) => visit_row(key, new),
                None => visit_row(key, Some(value)),
            }
        })?;
        let _ = pending.try_for_each(|(key, value)| visit_row(key, value));
        Ok(())
    }

    fn accepts(&self, key: &VerifierKey, text: &str, line: &SignatureLine) -> bool {
        self.base.accepts(key, text, line)
    }

    fn recall(&self, hash: &Hash) -> Option<CachedValue> {
        self.base.recall(hash)
    }

    fn remember(&self, hash: &Hash, parsed: &CachedValue) {
        self.base.remember(hash, parsed);
    }

    fn indexed_keys(&self, group: &KeyGroup) -> Option<BTreeSet<Vec<u8>>> {
        let mut keys = self.base.indexed_keys(group)?;
        keys.extend(self.key_index.find(group));
        Some(keys)
    }

    fn kept_roster(&self) -> Option<Arc<Roster>> {
        self.base.kept_roster().filter(|_| !self.changes_roster())
    }

    fn keep_roster(&self, roster: &Arc<Roster>) {
        if !self.changes_roster() {
            self.base.keep_roster(roster);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::memory::Memory;
    use proptest::prelude::*;

    fn rows() -> impl Strategy<Value = Changes> {
        let key = prop::collection::vec(0_u8..3, 0..3);
        let value = prop::option::of(prop::collection::vec(any::<u8>(), 0..2));
        let table = prop::sample::select(vec![Table::Unit, Table::OtherRecord]);
        let row = (table, key, value).prop_map(|(table, key, value)| Row {
            table,
            key,
            value: value.map(Value::from),
        });
        prop::collection::vec(row, 0..12).prop_map(|rows| Changes { rows })
    }

    /// The rows of a scan that is stopped after `stop_after` rows.
    fn scanned<T: Tables>(tables: &T, prefix: &[u8], stop_after: usize) -> Vec<(Vec<u8>, Vec<u8>)> {
        let mut visited_rows = Vec::new();
        tables
            .scan(Table::Unit, prefix, &mut |key, value| {
                visited_rows.push((key.to_vec(), value.to_vec()));
                if visited_rows.len() >= stop_after {
                    ControlFlow::Break(())
                } else {
                    ControlFlow::Continue(())
                }
            })
            .unwrap();
        visited_rows
    }

    proptest! {
        /// Reading and scanning through an overlay shows what writing its changes would show.
        #[test]
        fn an_overlay_shows_what_absorbing_would(
            below in rows(),
            above in rows(),
            prefix in prop::collection::vec(0_u8..3, 0..3),
            stop_after in 1_usize..8,
        ) {
            let mut base = Memory::new();
            base.absorb(below);
            let mut written = base.clone();
            written.absorb(above.clone());
            let mut overlay = Overlay::new(&base);
            overlay.absorb(above);
            prop_assert_eq!(
                scanned(&overlay, &prefix, stop_after),
                scanned(&written, &prefix, stop_after)
            );
            prop_assert_eq!(
                overlay.read(Table::Unit, &prefix).unwrap(),
                written.read(Table::Unit, &prefix).unwrap()
            );
            let changes = overlay.into_changes();
            base.absorb(changes);
            prop_assert_eq!(base.rows(Table::Unit).collect::<Vec<_>>(), written.rows(Table::Unit).collect::<Vec<_>>());
        }
    }
}
