//! Whether two records come from different signers, and whether their figures agree.

use alloc::vec::Vec;

use caucus::{ElectionRules, Slot, Unit, UnitId, UnitKind, Worksheet};
use receipt::leaf::{AttestedFigures, KeyReference, Leaf};
use tlog::LeafIndex;

use crate::rows::{self, Revocation, Signer};
use crate::tables::{Fault, Table, Tables, corrupt};
use crate::{embargo, person_keys};

/// Whether the two records have no signer in common. The chair's key (A) and the spare (B) count as one signer. So do
/// the spare and the secretary's key (S), because the secretary may have the envelope with the spare.
pub(crate) fn have_no_common_signer(head: &[Signer], other: &[Signer]) -> bool {
    head.iter().all(|signer| {
        other.iter().all(|other_signer| {
            let slots = signer.slot.zip(other_signer.slot);
            let same_signer = matches!(slots, Some((Slot::A | Slot::B, Slot::A | Slot::B)))
                || matches!(slots, Some((Slot::B | Slot::S, Slot::B | Slot::S)));
            !same_signer && !person_keys::is_same_person(&signer.key, &other_signer.key)
        })
    })
}

/// The last leaf that revoked one of these keys as stolen.
pub(crate) fn last_theft_revocation<'k, T: Tables>(
    tables: &T,
    keys: impl IntoIterator<Item = &'k KeyReference>,
) -> Result<Option<LeafIndex>, Fault> {
    let mut last = None;
    for key in keys {
        let row = rows::KEYS.get_shared(tables, key)?;
        match row.and_then(|row| row.revoked) {
            Some(Revocation::Stolen(leaf)) => last = last.max(Some(leaf)),
            Some(Revocation::NotStolen) | None => {}
        }
    }
    Ok(last)
}

pub(crate) fn is_signed_by_stolen_key<T: Tables>(
    tables: &T,
    leaf: LeafIndex,
) -> Result<bool, Fault> {
    Ok(last_theft_revocation(tables, &signers_of_leaf(tables, leaf)?)?.is_some())
}

pub(crate) fn keys_of(signers: &[Signer]) -> impl Iterator<Item = &KeyReference> {
    signers.iter().map(|signer| &signer.key)
}

/// Whether two sheets agree in every cell. Ties are not compared.
pub(crate) fn same_cells(one: &Worksheet, other: &Worksheet) -> bool {
    one.cells() == other.cells()
}

/// Whether an attested cell differs from the sheet's. A cell of an added group that the sheet lacks is 0.
pub(crate) fn differs_from(figures: &AttestedFigures, sheet: &Worksheet) -> bool {
    let mut cells = figures.worksheet.cells().iter();
    cells.any(|(cell, stated_number)| {
        stated_number.is_some_and(|stated_number| *sheet.get(cell).unwrap_or(&0) != stated_number)
    })
}

/// Whether an attestation states enough to verify a head: all votes and delegates, and for a satellite also the
/// attendees, because its delegates depend on them.
pub(crate) fn can_confirm(figures: &AttestedFigures, unit: &Unit, rules: &ElectionRules) -> bool {
    let rules = rules.of_unit(unit);
    figures.is_complete()
        && figures.worksheet.missing_groups(rules).is_empty()
        && match &unit.kind {
            UnitKind::Precinct { .. } => true,
            UnitKind::Satellite { .. } => figures.as_worksheet().is_some(),
        }
}

/// The entries of a signer that are compared with the head, ascending by leaf. That is her `newest` one.
///
/// Under an embargo with safeguards, a secretary can read the precinct after her first entry, and could then copy it. So
/// her replaced entries are compared too, unless she replaced them while there was nothing else to read. An entry
/// from after the log's first opening was never blind, so her next one replaces it.
pub(crate) fn compared_entries<T: Tables>(
    tables: &T,
    rules: &ElectionRules,
    unit: &UnitId,
    (signer, newest): (&Signer, LeafIndex),
) -> Result<Vec<(LeafIndex, AttestedFigures)>, Fault> {
    let mut entries = alloc::vec![newest];
    if rules.has_safeguards() && rules.has_embargo() && signer.slot == Some(Slot::S) {
        let signed_leaves = rows::USED_NOTE_IDS.with_prefix(tables, &signer.key)?;
        entries = signed_leaves.into_iter().map(|(_, leaf)| leaf).collect();
        entries.sort_unstable();
    }
    if entries.len() > 1 {
        let trail = rows::unit_trail(tables, unit)?;
        let pairs = trail.iter().zip(&entries);
        let early_entries = pairs.take_while(|(leaf, entry)| leaf == entry);
        entries = entries.split_off(early_entries.count().saturating_sub(1));
    }
    if let Some(first_publish) = embargo::FIRST_FULL_PUBLISH.get(tables)? {
        entries.retain(|entry| *entry < first_publish || *entry == newest);
    }
    let read = |index| Ok((index, attested_figures(tables, index)?));
    entries.into_iter().map(read).collect()
}

pub(crate) fn attested_figures<T: Tables>(
    tables: &T,
    index: LeafIndex,
) -> Result<AttestedFigures, Fault> {
    let Leaf::Attest(attest) = &*rows::parsed_leaf(tables, index)? else {
        let what = "a row names a leaf that is not an attestation";
        return Err(corrupt(Table::Attest, what));
    };
    Ok(attest.figures.clone())
}

/// The keys that signed a leaf, in the note's order.
pub(crate) fn signers_of_leaf<T: Tables>(
    tables: &T,
    index: LeafIndex,
) -> Result<Vec<KeyReference>, Fault> {
    let (_, note) = rows::parsed_leaf_and_note(tables, index)?;
    let lines = note.iter().flat_map(tlog::SignedNote::signatures);
    Ok(lines.map(KeyReference::of_line).collect())
}
