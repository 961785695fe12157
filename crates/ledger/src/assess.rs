//! Computes a unit's standing from its head, the records beside it, the keys that signed them, and other units'
//! counts.
//!
//! The standing depends on what is recorded, not on the order of events, and is recomputed whenever one of these
//! changes. There is one deliberate exception: a rival that once differed from a head keeps the unit under review
//! until a reviewer decides, even if the head is later corrected to agree with it.
//!
//! Each reason for a review has a code and the last leaf that raised it. A review settles a code for one head, and
//! only as far as the code was raised before that review.

pub(crate) mod sums;

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use caucus::{ElectionRules, FindingCode, Severity, Unit, UnitId, Worksheet};
use tlog::{Hash, LeafIndex};

use crate::correction::{CorrectedCells, UncorrectedSheet};
use crate::rows::history::{UnitEvent, UnitState};
use crate::rows::{self, HeadRow, RecordStanding, Signer, StatusRow, UnitCounts};
use crate::sheet_hashes::{self, SheetHashes};
use crate::tables::{ApplyError, Fault, Table, Tables, corrupt};
use crate::transaction::Transaction;
use crate::{added_groups, call_without_code, second_entry};
use sums::CountedHead;

/// Writes a unit's status with its review reasons and its agreeing second entries recomputed. Then it updates
/// everything that depends on them: counts, sums, hashes, and the units with the same counts. Sums change nowhere
/// else. `figures` are the head's, if the caller has them.
pub(crate) fn update_unit<T: Tables>(
    txn: &mut Transaction<'_, T>,
    unit: &Unit,
    rules: &ElectionRules,
    status: StatusRow,
    figures: Option<&Worksheet>,
) -> Result<(), ApplyError> {
    update_changed_unit(txn, unit, unit, rules, status, figures)
}

/// As [`update_unit`], for a unit whose roster line changes at the same time: a merge changes its delegates.
pub(crate) fn update_changed_unit<T: Tables>(
    txn: &mut Transaction<'_, T>,
    old_unit: &Unit,
    unit: &Unit,
    rules: &ElectionRules,
    status: StatusRow,
    figures: Option<&Worksheet>,
) -> Result<(), ApplyError> {
    let old_status = rows::status(txn, &unit.id)?;
    let is_same_head = old_status.head() == status.head();
    let replaced_head = old_status.head.as_ref().filter(|_| !is_same_head);
    let old_figures = replaced_head.map(|head| rows::head_figures(txn, head));
    let old_figures = old_figures.transpose()?;
    let stored_figures;
    let figures = match (&status.head, figures) {
        (None, _) => None,
        (Some(_), Some(figures)) => Some(figures),
        (Some(head), None) => {
            stored_figures = rows::head_figures(txn, head)?;
            Some(&stored_figures)
        }
    };
    let hashes = |status: &StatusRow, figures: Option<&Worksheet>| {
        let head = status.head.as_ref().zip(figures);
        head.map(|(head, figures)| SheetHashes::of_head(txn, rules.of_unit(unit), head, figures))
            .transpose()
    };
    let new_hashes = hashes(&status, figures)?;
    let old_hashes = hashes(&old_status, old_figures.as_ref())?;
    if !is_same_head {
        replace_hashes(txn, &unit.id, old_hashes.as_ref(), new_hashes.as_ref());
    }

    let hash = new_hashes.as_ref().and_then(|it| it.whole_sheet);
    let duplicates = sheet_hashes::duplicates(txn, &unit.id, hash)?;
    let last_copy_leaf = duplicates.iter().map(|(_, leaf)| *leaf).max();
    let duplicate_leaf = last_copy_leaf
        .zip(new_hashes)
        .map(|(leaf, own_row)| leaf.max(own_row.leaf));
    let new_status = reassess(txn, unit, rules, status, figures, duplicate_leaf)?;
    let [before, after] = [&old_status, &new_status].map(UnitState::from_status);
    txn.put(rows::STATUSES, &unit.id, new_status);
    txn.unit_changes.set_states(&unit.id, before, after);
    if before.standing != after.standing {
        change_unit_counts(txn, |counts| {
            counts
                .minus_unit(before.standing)?
                .plus_unit(after.standing)
        })?;
    }
    let old_figures = if is_same_head {
        figures
    } else {
        old_figures.as_ref()
    };
    let old_head = old_figures.map(|it| CountedHead::new(old_unit, it, before.standing));
    let new_head = figures.map(|it| CountedHead::new(unit, it, after.standing));
    sums::replace_unit(txn, rules, old_head, new_head)?;
    if !is_same_head {
        let old_hash = old_hashes.and_then(|it| it.whole_sheet);
        let old_duplicates = sheet_hashes::duplicates(txn, &unit.id, old_hash)?;
        update_duplicates(txn, rules, old_hash, old_duplicates)?;
        update_duplicates(txn, rules, hash, duplicates)?;
    }
    Ok(())
}

/// Replaces the hash rows of a unit's old head by those of the new head.
fn replace_hashes<T: Tables>(
    txn: &mut Transaction<'_, T>,
    unit: &UnitId,
    old_hashes: Option<&SheetHashes>,
    new_hashes: Option<&SheetHashes>,
) {
    for hash in old_hashes.into_iter().flat_map(SheetHashes::iter) {
        txn.delete(rows::SHEET_HASHES, &(hash, unit.clone()));
    }
    if let Some(new_hashes) = new_hashes {
        for hash in new_hashes.iter() {
            txn.put(rows::SHEET_HASHES, &(hash, unit.clone()), new_hashes.leaf);
        }
    }
}

/// Updates the other units that have this hash. Most are under review for it already and stay so; they are skipped.
fn update_duplicates<T: Tables>(
    txn: &mut Transaction<'_, T>,
    rules: &ElectionRules,
    hash: Option<Hash>,
    duplicates: Vec<(UnitId, LeafIndex)>,
) -> Result<(), ApplyError> {
    for (duplicate, _) in duplicates {
        let status = rows::status(txn, &duplicate)?;
        let other_units = sheet_hashes::duplicates(txn, &duplicate, hash)?;
        let is_open = status.review_codes.contains(&FindingCode::DuplicateSheet);
        let is_unchanged = is_open != other_units.is_empty();
        let settlement = status.settlement_leaf(FindingCode::DuplicateSheet);
        if is_unchanged && settlement.is_none() {
            continue;
        }
        if let Some(unit) = rows::UNITS.get(txn, &duplicate)? {
            txn.add_event(&duplicate, UnitEvent::Compared);
            // Its head stays the same, so this does not recurse further.
            update_unit(txn, &unit, rules, status, None)?;
        }
    }
    Ok(())
}

/// The status with its review reasons, second entries and accepting review recomputed. `duplicate_leaf` is the last leaf
/// that made its sheet equal another precinct's.
fn reassess<T: Tables>(
    txn: &mut Transaction<'_, T>,
    unit: &Unit,
    rules: &ElectionRules,
    mut status: StatusRow,
    figures: Option<&Worksheet>,
    duplicate_leaf: Option<LeafIndex>,
) -> Result<StatusRow, Fault> {
    status.review_codes = Vec::new();
    status.confirmations = Vec::new();
    status.acceptance_leaf = None;
    let (Some(head), Some(worksheet)) = (&status.head, figures) else {
        return Ok(status);
    };
    let mut reasons = ReviewReasons::default();
    let head_index = head.leaf.index;
    for finding in caucus::findings(unit, rules, worksheet) {
        if finding.severity() == Severity::Error {
            reasons.raise(finding.code, head_index);
        }
    }
    let (stated_sheet, stated_leaf) = UncorrectedSheet::with_stated_rows(txn, head, worksheet)?;
    if !added_groups::missing_added_groups(txn, unit, rules, &stated_sheet)?.is_empty() {
        reasons.raise(FindingCode::MissingGroup, stated_leaf);
    }
    reasons.raise(FindingCode::DuplicateSheet, duplicate_leaf);
    let head_keys = second_entry::keys_of(&head.signers);
    let revocation = second_entry::last_theft_revocation(txn, head_keys)?;
    reasons.raise(FindingCode::KeyDoubted, revocation);
    reasons.raise(FindingCode::QuestionOpen, status.question_leaf);
    reasons.raise(FindingCode::HeldByReview, status.review_hold_leaf);
    let mut comparison = Comparison {
        unit,
        head,
        worksheet,
        corrected: CorrectedCells::of_head(txn, Some(head))?,
        reasons,
        confirmations: Vec::new(),
    };
    comparison.compare_rivals(txn)?;
    comparison.compare_second_entries(txn, rules)?;
    let mut reasons = comparison.reasons;
    let mut confirmations = comparison.confirmations;
    confirmations.sort_unstable();
    status.confirmations = confirmations;

    let settlements = valid_settlements(txn, &status, &mut reasons)?;
    status.acceptance_leaf = settlements.values().copied().max();
    status.review_codes = reasons.into_open_codes(&settlements);
    // Nothing shows who gave the figures of a call without a code, so nothing confirms them.
    if !call_without_code::has_proper_report(txn, &status)? {
        status.confirmations = Vec::new();
        status.acceptance_leaf = None;
    }
    Ok(status)
}

/// The settlements that count. One signed with a stolen key does not, and is a reason for a review.
fn valid_settlements<T: Tables>(
    txn: &Transaction<'_, T>,
    status: &StatusRow,
    reasons: &mut ReviewReasons,
) -> Result<BTreeMap<FindingCode, LeafIndex>, Fault> {
    let mut settlements = BTreeMap::new();
    for (code, leaf) in &status.settlements {
        let signers = second_entry::signers_of_leaf(txn, *leaf)?;
        match second_entry::last_theft_revocation(txn, &signers)? {
            Some(revocation) => reasons.raise(FindingCode::KeyDoubted, revocation),
            None => {
                settlements.insert(*code, *leaf);
            }
        }
    }
    Ok(settlements)
}

/// Reasons for a review, each with the last leaf that raised it.
#[derive(Debug, Default)]
struct ReviewReasons(BTreeMap<FindingCode, LeafIndex>);

impl ReviewReasons {
    /// Without a leaf there is no such reason.
    fn raise(&mut self, code: FindingCode, leaf: impl Into<Option<LeafIndex>>) {
        if let Some(leaf) = leaf.into() {
            let last = self.0.entry(code).or_insert(leaf);
            *last = leaf.max(*last);
        }
    }

    /// The codes that no review has settled since they were raised, ascending.
    fn into_open_codes(self, settlements: &BTreeMap<FindingCode, LeafIndex>) -> Vec<FindingCode> {
        let mut open = self.0;
        open.retain(|code, raised_at| settlements.get(code).is_none_or(|it| *it < *raised_at));
        open.into_keys().collect()
    }
}

/// A head, and what the comparison with other records has found so far.
#[derive(Debug)]
struct Comparison<'s> {
    unit: &'s Unit,
    head: &'s HeadRow,
    worksheet: &'s Worksheet,
    corrected: CorrectedCells,
    reasons: ReviewReasons,
    confirmations: Vec<LeafIndex>,
}

impl Comparison<'_> {
    fn compare_rivals<T: Tables>(&mut self, txn: &mut Transaction<'_, T>) -> Result<(), Fault> {
        for (index, mut rival) in rows::rivals(txn, &self.unit.id)? {
            if rival.standing == RecordStanding::Agrees {
                let figures = rows::leaf_figures(txn, index)?;
                let figures = self.corrected.applied_to(index, figures, self.worksheet);
                if !second_entry::same_cells(&figures, self.worksheet) {
                    rival.standing = RecordStanding::Differs;
                    txn.put_other_record(&self.unit.id, index, rival.clone());
                }
            }
            match rival.standing {
                RecordStanding::Agrees => self.add_confirmation(txn, index, &rival.signers)?,
                RecordStanding::Differs => self.reasons.raise(FindingCode::RivalDiffers, index),
                RecordStanding::Superseded
                | RecordStanding::Repeat
                | RecordStanding::Voided
                | RecordStanding::Stray => {}
            }
        }
        Ok(())
    }

    fn compare_second_entries<T: Tables>(
        &mut self,
        txn: &Transaction<'_, T>,
        rules: &ElectionRules,
    ) -> Result<(), Fault> {
        for (signer, index) in rows::attests(txn, &self.unit.id)? {
            let entries =
                second_entry::compared_entries(txn, rules, &self.unit.id, (&signer, index))?;
            let mut newest_first = entries.iter().rev();
            let mismatch = newest_first
                .find(|(leaf, it)| self.corrected.entry_differs(*leaf, it, self.worksheet));
            if let Some((leaf, _)) = mismatch {
                self.reasons.raise(FindingCode::AttestDiffers, *leaf);
            } else if let Some((_, newest)) = entries.last()
                && second_entry::can_confirm(newest, self.unit, rules)
            {
                self.add_confirmation(txn, index, &[signer])?;
            }
        }
        Ok(())
    }

    /// Adds a record of another signer that agrees with the head. A record signed with a stolen key does not count,
    /// and a reviewer must look at it.
    fn add_confirmation<T: Tables>(
        &mut self,
        txn: &Transaction<'_, T>,
        index: LeafIndex,
        signers: &[Signer],
    ) -> Result<(), Fault> {
        if let Some(revocation) =
            second_entry::last_theft_revocation(txn, second_entry::keys_of(signers))?
        {
            self.reasons.raise(FindingCode::KeyDoubted, revocation);
        } else if second_entry::have_no_common_signer(&self.head.signers, signers) {
            self.confirmations.push(index);
        }
        Ok(())
    }
}

/// Updates the count of disputed units when a unit gets its first open dispute or loses its last.
pub(crate) fn adjust_disputed_count<T: Tables>(
    txn: &mut Transaction<'_, T>,
    adjust: impl Fn(u64) -> Option<u64>,
) -> Result<(), Fault> {
    change_unit_counts(txn, |counts| {
        adjust(counts.disputed).map(|disputed| UnitCounts { disputed, ..counts })
    })
}

fn change_unit_counts<T: Tables>(
    txn: &mut Transaction<'_, T>,
    change: impl FnOnce(UnitCounts) -> Option<UnitCounts>,
) -> Result<(), Fault> {
    let counts = rows::UNIT_COUNTS.get(txn)?.unwrap_or_default();
    let counts = change(counts).ok_or(corrupt(Table::Meta, "a count is below zero"))?;
    txn.set(rows::UNIT_COUNTS, counts);
    Ok(())
}
