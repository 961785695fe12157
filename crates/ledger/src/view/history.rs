//! The history of the night, by leaf and by unit. The trace and the feed are made from it.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::ToString as _;
use alloc::sync::Arc;
use alloc::vec::Vec;

use caucus::{UnitId, UnitKind, Worksheet};
use receipt::leaf::{Decision, KeyReference, Leaf, LeafKind, Role, Scope, StatedReason};
use tlog::{LeafIndex, SignedNote, UnixSeconds};

use super::View;
use crate::key_index::{KeyGroup, keys_in};
use crate::outcome::{Head, LeafRef};
use crate::rows::history::UnitChange;
use crate::tables::{Fault, Table, Tables, corrupt};
use crate::{call_without_code, rows, staleness};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LeafChange {
    pub leaf: LeafRef,
    pub kind: LeafKind,
    /// Who signed it, in the note's order. Empty for derived totals, which are not signed.
    pub signers: Vec<KeyReference>,
    /// The time of signing, as the signer states it. It decides nothing.
    pub signed_at: Option<UnixSeconds>,
    /// The scope that a publish or hold released or withheld.
    pub scope: Option<Scope>,
    /// The units that the leaf changed, ascending by id.
    pub units: Vec<UnitChange>,
}

/// The version of the manifest that has continued the log from a copy.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Recovery {
    /// Its leaf. All earlier leaves come from the copy.
    pub leaf: LeafIndex,
    /// The time that its signers state.
    pub signed_at: UnixSeconds,
}

impl<T: Tables> View<'_, T> {
    /// What each leaf from `from` on did, at most `limit` of them. This is the feed, and its cursor is the index of a
    /// leaf. Leaves that changed no unit are included.
    pub fn leaf_changes_from(
        &self,
        from: LeafIndex,
        limit: usize,
    ) -> Result<Vec<LeafChange>, Fault> {
        let size = self.tree_size()?.get();
        let indices = (from.get()..size).take(limit).map(LeafIndex::new);
        let changes = indices.map(|index| self.leaf_change(index, self.unit_changes(index)?));
        changes.collect()
    }

    /// The bytes of the up to 256 leaves whose indices differ from `index` only in their last byte. A database finds
    /// them with one search, so callers that read the whole log use this instead of [`View::leaf`].
    pub fn leaves_around(&self, index: LeafIndex) -> Result<BTreeMap<LeafIndex, Vec<u8>>, Fault> {
        let [prefix @ .., _] = index.get().to_be_bytes();
        let leaves = rows::LEAVES.scan(self.tables, &prefix, usize::MAX)?;
        Ok(leaves.into_iter().map(|(key, it)| (key, it.0)).collect())
    }

    /// The content of a leaf of the tree.
    pub fn parsed_leaf(&self, index: LeafIndex) -> Result<Arc<Leaf>, Fault> {
        rows::parsed_leaf(self.tables, index)
    }

    /// What the leaf `index` did to units, without reading the leaf itself: acts about a county or about everything
    /// name no units here.
    pub fn unit_changes(&self, index: LeafIndex) -> Result<Vec<UnitChange>, Fault> {
        let changes = rows::UNIT_CHANGES.get(self.tables, &index)?;
        Ok(changes.unwrap_or_default())
    }

    /// The figures that counted while this was a unit's head: those of its leaf, or of the record that a review took.
    pub fn figures_of(&self, head: &Head) -> Result<Option<Worksheet>, Fault> {
        let Head { index, hash, .. } = *head;
        let leaf = rows::parsed_leaf_by_ref(self.tables, &LeafRef { index, hash })?;
        let Some(unit) = leaf.unit() else {
            return Ok(None);
        };
        let Leaf::Review(review) = &*leaf else {
            let sheet = leaf.worksheet();
            return sheet
                .map(|it| self.sheet_with_added_groups(unit, it))
                .transpose();
        };
        let Decision::Take(taken) = review.decision else {
            return Ok(None);
        };
        let taken = rows::LEAF_BY_HASH.get(self.tables, &taken)?;
        let taken = taken.map(|index| {
            self.sheet_with_added_groups(unit, rows::leaf_figures(self.tables, index)?)
        });
        taken.transpose()
    }

    /// The reason that a leaf states, if its type has one. `None` if the leaf does not exist yet, as in the preview of
    /// a decision by [`as_if_gates_set`](crate::as_if_gates_set).
    pub fn reason_of(&self, index: LeafIndex) -> Result<Option<StatedReason>, Fault> {
        if index.get() >= self.tree_size()?.get() {
            return Ok(None);
        }
        Ok(rows::parsed_leaf(self.tables, index)?.reason().cloned())
    }

    /// Every leaf about a unit, in order: its own, and the publishes, holds, withdrawals and closes that concern its
    /// county or everything. Changes of other units are left out.
    pub fn trail(&self, id: &UnitId) -> Result<Vec<LeafChange>, Fault> {
        self.recent_trail(id, rows::next_index(self.tables)?, usize::MAX)
    }

    /// The trail before `end`, without what the unit did before its newest `limit` leaves. The work does not grow with
    /// the older ones.
    pub fn recent_trail(
        &self,
        id: &UnitId,
        end: LeafIndex,
        limit: usize,
    ) -> Result<Vec<LeafChange>, Fault> {
        let Some(unit) = rows::known_unit(self.tables, id)? else {
            return Ok(Vec::new());
        };
        let mut leaves = rows::trail(self.tables, &Scope::All)?;
        if let UnitKind::Precinct { county, .. } = unit.kind {
            for scope in crate::publish_gates::gates_of(self.tables, &Scope::County(county))? {
                leaves.extend(rows::trail(self.tables, &scope)?);
            }
        }
        leaves.retain(|index| *index < end);
        let mut older = rows::unit_trail_backwards(self.tables, id, end)?;
        let mut remaining = limit;
        while remaining > 0
            && let Some(index) = older.next().transpose()?
        {
            remaining = remaining.saturating_sub(self.is_own_leaf(id, index)?.into());
            leaves.push(index);
        }
        leaves.sort_unstable();
        // The hold that opens the night is about everything, and changes units too.
        leaves.dedup();
        let mut trail = Vec::with_capacity(leaves.len());
        for index in leaves {
            // One leaf may have changed every unit, so the other changes are not copied.
            let changes = rows::UNIT_CHANGES.get_shared(self.tables, &index)?;
            let changes = changes.as_deref().map_or_default(Vec::as_slice);
            let position = changes.binary_search_by(|change| change.unit.cmp(id));
            let own_change = position.ok().and_then(|position| changes.get(position));
            trail.push(self.leaf_change(index, Vec::from_iter(own_change.cloned()))?);
        }
        Ok(trail)
    }

    /// [`View::recent_trail`] without the leaves of other units. It has those if two units have reported the same counts.
    pub fn recent_own_trail(
        &self,
        id: &UnitId,
        end: LeafIndex,
        limit: usize,
    ) -> Result<Vec<LeafChange>, Fault> {
        let mut own_changes = Vec::new();
        for change in self.recent_trail(id, end, limit)? {
            if self.is_own_leaf(id, change.leaf.index)? {
                own_changes.push(change);
            }
        }
        Ok(own_changes)
    }

    fn is_own_leaf(&self, id: &UnitId, index: LeafIndex) -> Result<bool, Fault> {
        let leaf = rows::parsed_leaf(self.tables, index)?;
        Ok(leaf.unit().is_none_or(|unit| unit == id))
    }

    /// The first leaf that enrols this key. It reads only the leaves that registrars have signed.
    pub fn enrolment_of(&self, key: &str) -> Result<Option<LeafRef>, Fault> {
        let mut leaves = BTreeSet::new();
        for (signer, _) in keys_in(self.tables, &KeyGroup::Role(Role::Registrar))? {
            let note_ids = rows::USED_NOTE_IDS.with_prefix(self.tables, &signer)?;
            leaves.extend(note_ids.into_iter().map(|(_, index)| index));
        }
        for index in leaves {
            let leaf = rows::parsed_leaf(self.tables, index)?;
            if matches!(&*leaf, Leaf::Enrol(enrol) if enrol.key.to_string() == key) {
                return rows::leaf_ref(self.tables, index).map(Some);
            }
        }
        Ok(None)
    }

    /// A unit's newest report if operators have entered it, and whether its figures are those that count.
    pub fn newest_operator_report(&self, id: &UnitId) -> Result<Option<(LeafRef, bool)>, Fault> {
        for index in rows::unit_trail_backwards(self.tables, id, rows::next_index(self.tables)?)? {
            let index = index?;
            let leaf = rows::leaf_ref(self.tables, index)?;
            if let Leaf::Submission(report) = &*rows::parsed_leaf_by_ref(self.tables, &leaf)?
                && report.unit == *id
            {
                let head = rows::status(self.tables, id)?.head;
                let is_current = head.is_some_and(|head| head.figures_leaf == index);
                // Only a report that operators have entered names a channel.
                return Ok(report.channel.map(|_| (leaf, is_current)));
            }
        }
        Ok(None)
    }

    pub fn is_call_without_code(&self, report: &Head) -> Result<bool, Fault> {
        call_without_code::is_call_without_code(self.tables, report)
    }

    /// The units in which a report has replaced the figures of such a call by others.
    pub fn replaced_call_units(&self) -> Result<Vec<UnitId>, Fault> {
        let units = call_without_code::REPLACED_CALL_UNITS.get(self.tables)?;
        Ok(units.unwrap_or_default())
    }

    pub fn recovery(&self) -> Result<Option<Recovery>, Fault> {
        let Some(leaf) = staleness::newest_recovery(self.tables)? else {
            return Ok(None);
        };
        Ok(staleness::signed_at(self.tables, leaf)?.map(|signed_at| Recovery { leaf, signed_at }))
    }

    fn leaf_change(&self, index: LeafIndex, units: Vec<UnitChange>) -> Result<LeafChange, Fault> {
        let bytes = rows::leaf(self.tables, index)?;
        let bytes = bytes.ok_or(corrupt(Table::Leaf, "a leaf of a trail is missing"))?;
        let leaf = rows::leaf_ref(self.tables, index)?;
        let content = rows::parsed_leaf_by_ref(self.tables, &leaf)?;
        let is_signed = content.kind() != LeafKind::Totals;
        let note = is_signed.then(|| SignedNote::parse(&bytes)).transpose();
        let note = note.map_err(|_| corrupt(Table::Leaf, "a leaf does not parse"))?;
        let signatures = note.iter().flat_map(SignedNote::signatures);
        Ok(LeafChange {
            leaf,
            kind: content.kind(),
            signers: signatures.map(KeyReference::of_line).collect(),
            signed_at: content.header().map(|header| header.time),
            scope: scope_of(&content),
            units,
        })
    }
}

fn scope_of(leaf: &Leaf) -> Option<Scope> {
    if let Leaf::Publish(gate) | Leaf::Hold(gate) = leaf {
        Some(gate.scope.clone())
    } else {
        None
    }
}
