//! The authority's amendments, for the public list of changes.

use alloc::vec::Vec;

use caucus::{AppliedEdit, UnitId, Worksheet};
use receipt::Leaf;
use receipt::leaf::StatedReason;
use tlog::UnixSeconds;

use super::View;
use crate::outcome::LeafRef;
use crate::rows;
use crate::tables::{Fault, Table, Tables, corrupt};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AmendView {
    pub leaf: LeafRef,
    /// The time of signing, as the signers state it.
    pub signed_at: UnixSeconds,
    pub edits: Vec<AppliedEdit>,
    pub reason: StatedReason,
}

impl<T: Tables> View<'_, T> {
    /// The authority's amendments, the oldest first.
    pub fn amendments(&self) -> Result<Vec<AmendView>, Fault> {
        let mut amendments = Vec::new();
        for (index, old_texts) in rows::AMENDMENTS.get(self.tables)?.unwrap_or_default() {
            let leaf = rows::leaf_ref(self.tables, index)?;
            let Leaf::Amend(amend) = &*rows::parsed_leaf_by_ref(self.tables, &leaf)? else {
                return Err(corrupt(Table::Meta, "a listed leaf is not an amendment"));
            };
            let edits = amend.edits.iter().cloned().zip(old_texts);
            let edits = edits.map(|(edit, before)| AppliedEdit {
                edit,
                replaced_text: before,
            });
            amendments.push(AmendView {
                leaf,
                signed_at: amend.header.time,
                edits: edits.collect(),
                reason: amend.reason.clone(),
            });
        }
        Ok(amendments)
    }

    /// The edits of all amendments, the oldest first.
    pub fn edits(&self) -> Result<Vec<AppliedEdit>, Fault> {
        let amendments = self.amendments()?.into_iter();
        Ok(amendments.flat_map(|amend| amend.edits).collect())
    }

    /// A unit's sheet as it counts: with 0 for the added groups that it lacks.
    pub(super) fn sheet_with_added_groups(
        &self,
        unit: &UnitId,
        sheet: Worksheet,
    ) -> Result<Worksheet, Fault> {
        Ok(match rows::rules(self.tables)? {
            Some(rules) => sheet.with_missing_groups(rows::unit_rules(self.tables, &rules, unit)?),
            None => sheet,
        })
    }
}
