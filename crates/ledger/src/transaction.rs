//! The changes of one command in progress. Reads see the command's own writes. Nothing leaves the transaction until
//! the whole command is accepted.
//!
//! Leaves are appended here, and their rows enter the leaf digest here.

use caucus::UnitId;
use receipt::leaf::Scope;
use tlog::{Hash, LeafHash, LeafIndex, TreeSize};

use crate::changes::{self, EMPTY_DIGEST};
use crate::codec::RawBytes;
use crate::intake::{self, AuthenticAct};
use crate::outcome::{Effect, LeafRef, Outcome};
use crate::overlay::Overlay;
use crate::rows::history::UnitEvent;
use crate::rows::{self, NamedRow, OtherRecordRow, RecordSet, RowKey, TypedTable};
use crate::tables::{ApplyError, Fault, Table, Tables, corrupt};
use crate::value::{CacheableRow, Value};

/// The pending writes of one command. The next digest covers the rows written since the last leaf was finished.
pub(crate) type Transaction<'a, T> = Overlay<'a, T>;

impl<T: Tables> Transaction<'_, T> {
    pub(crate) fn put<K: RowKey, V: CacheableRow>(
        &mut self,
        table: TypedTable<K, V>,
        key: &K,
        row: V,
    ) {
        let row = table.encode(row);
        self.set_row(table.table, key.to_key(), Some(row));
    }

    pub(crate) fn set<V: CacheableRow>(&mut self, named_row: NamedRow<V>, row: V) {
        let key = named_row.name.as_bytes().to_vec();
        self.set_row(named_row.table, key, Some(Value::encode(row)));
    }

    pub(crate) fn delete<K: RowKey, V>(&mut self, table: TypedTable<K, V>, key: &K) {
        self.set_row(table.table, key.to_key(), None);
    }

    /// Writes a record beside a unit's head, into the set that its standing belongs to.
    pub(crate) fn put_other_record(&mut self, unit: &UnitId, leaf: LeafIndex, row: OtherRecordRow) {
        let records = RecordSet::for_standing(row.standing, unit);
        self.put(rows::OTHER_RECORDS, &(records, leaf), row);
    }

    /// Appends a leaf with these exact bytes to the tree; `hash` and `text_hash` are hashes of them. The caller then
    /// writes the leaf's other rows and ends it with [`Transaction::finish_leaf`].
    pub(crate) fn append_leaf(
        &mut self,
        bytes: &[u8],
        hash: LeafHash,
        text_hash: &Hash,
    ) -> Result<LeafRef, Fault> {
        let mut frontier = rows::FRONTIER.get(self)?.unwrap_or_default();
        let leaf = LeafRef::new(LeafIndex::new(frontier.size().get()), hash);
        for node in frontier.push(leaf.hash) {
            self.put(rows::TREE_NODES, &(node.level, node.index), node.hash);
        }
        self.set(rows::FRONTIER, frontier);
        self.put(rows::LEAVES, &leaf.index, RawBytes(bytes.to_vec()));
        self.put(rows::LEAF_BY_HASH, &leaf.hash, leaf.index);
        self.put(rows::LEAF_BY_TEXT, text_hash, leaf.index);
        Ok(leaf)
    }

    /// Appends a note as a leaf and marks its id as used by its signers.
    pub(crate) fn append_act(&mut self, act: &AuthenticAct) -> Result<LeafRef, Fault> {
        let leaf = self.append_leaf(act.note.bytes(), act.leaf_hash, &act.text_hash)?;
        for signer in &act.signers {
            let id = (signer.key.clone(), act.id);
            self.put(rows::USED_NOTE_IDS, &id, leaf.index);
        }
        Ok(leaf)
    }

    /// Finishes the leaf of an act that took effect, and returns its outcome with the head of the unit that it is about.
    pub(crate) fn finish_act(
        &mut self,
        act: &AuthenticAct,
        leaf: LeafRef,
    ) -> Result<Outcome, ApplyError> {
        self.finish_leaf(leaf.index)?;
        let head = rows::head_of(self, intake::subject_unit(&act.leaf))?;
        let effect = Effect::Applied;
        Ok(Outcome::Recorded { effect, leaf, head })
    }

    pub(crate) fn add_event(&mut self, unit: &UnitId, event: UnitEvent) {
        self.unit_changes.add_event(unit, event);
    }

    /// Records that the current leaf is about a county or about everything.
    pub(crate) fn set_leaf_scope(&mut self, scope: Scope) {
        self.unit_changes.scope = Some(scope);
    }

    /// Writes the changes to units: a trail row for each scope, and one row for the feed.
    fn write_unit_changes(&mut self, index: LeafIndex) -> Result<(), Fault> {
        let unit_changes = core::mem::take(&mut self.unit_changes);
        for scope in unit_changes.scopes() {
            self.put(rows::TRAILS, &(scope, index), ());
        }
        let changes = unit_changes.changes(self)?;
        if !changes.is_empty() {
            self.put(rows::UNIT_CHANGES, &index, changes);
        }
        Ok(())
    }

    /// Ends a leaf: everything written since the previous one enters the digest under this index.
    pub(crate) fn finish_leaf(&mut self, index: LeafIndex) -> Result<(), Fault> {
        self.write_unit_changes(index)?;
        let what = "the digest of the leaf before is missing";
        let missing = corrupt(Table::LeafDigest, what);
        let previous = rows::leaf_digest(self, TreeSize::new(index.get()))?.ok_or(missing)?;
        let digest = changes::leaf_digest(&previous, index, self.undigested_rows());
        self.put(rows::LEAF_DIGESTS, &index, digest);
        self.mark_digested();
        Ok(())
    }

    /// Ends a command: the rows written to the side state enter the side digest.
    pub(crate) fn update_side_digest(&mut self) -> Result<(), Fault> {
        if self.undigested_rows().next().is_none() {
            return Ok(());
        }
        let previous = rows::SIDE_DIGEST.get(self)?.unwrap_or(EMPTY_DIGEST);
        let digest = changes::side_digest(&previous, self.undigested_rows());
        self.set(rows::SIDE_DIGEST, digest);
        self.mark_digested();
        Ok(())
    }
}
