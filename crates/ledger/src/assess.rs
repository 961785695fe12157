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

use caucus::{FindingCode, Rules, Severity, Standing, Unit, UnitId, Worksheet};
use merkle::{Hash, LeafIndex};

use crate::added_groups;
use crate::apply_error::ApplyError;
use crate::count_hashes::{self, CountHashes};
use crate::draft::Draft;
use crate::rows::history::{UnitEvent, UnitState};
use crate::rows::{self, Counts, HeadRow, RecordSet, RivalStanding, Signer, StatusRow};
use crate::second_entry;
use crate::tables::{Fault, Table, Tables, corrupt};
use sums::CountedHead;

/// Writes a unit's status with its review reasons and its agreeing second entries recomputed. Then it updates
/// everything that depends on them: counts, sums, hashes, and the units with the same counts. Sums change nowhere
/// else. `figures` are the head's, if the caller has them.
pub(crate) fn update_unit<T: Tables>(
    draft: &mut Draft<'_, T>,
    unit: &Unit,
    rules: &Rules,
    status: StatusRow,
    figures: Option<&Worksheet>,
) -> Result<(), ApplyError> {
    update_changed_unit(draft, unit, unit, rules, status, figures)
}

/// As [`update_unit`], for a unit whose roster line changes at the same time: a merge changes its delegates.
pub(crate) fn update_changed_unit<T: Tables>(
    draft: &mut Draft<'_, T>,
    old_unit: &Unit,
    unit: &Unit,
    rules: &Rules,
    status: StatusRow,
    figures: Option<&Worksheet>,
) -> Result<(), ApplyError> {
    let old_status = rows::status(draft, &unit.id)?;
    let (is_same_head, old_figures) = old_figures(draft, &old_status, &status)?;
    let stored_figures;
    let figures = match (&status.head, figures) {
        (None, _) => None,
        (Some(_), Some(figures)) => Some(figures),
        (Some(head), None) => {
            stored_figures = rows::head_figures(draft, head)?;
            Some(&stored_figures)
        }
    };
    let hashes = |figures| CountHashes::new(rules.of_unit(unit), figures);
    let (new_hashes, old_hashes) = (figures.map(hashes), old_figures.as_ref().map(hashes));
    if !is_same_head {
        let hashes_and_leaf = new_hashes
            .as_ref()
            .zip(status.head().map(|head| head.index));
        replace_hashes(draft, &unit.id, old_hashes.as_ref(), hashes_and_leaf);
    }

    let hash = new_hashes.and_then(|it| it.all);
    let duplicates = count_hashes::duplicates(draft, &unit.id, hash)?;
    let new_status = reassess(draft, unit, rules, status, figures, &duplicates)?;
    let [before, after] = [&old_status, &new_status].map(UnitState::from_status);
    draft.put(rows::STATUSES, &unit.id, new_status);
    draft.set_states(&unit.id, before, after);
    update_counts(draft, before.standing, after.standing)?;
    let old_figures = if is_same_head {
        figures
    } else {
        old_figures.as_ref()
    };
    let old_head = old_figures.map(|it| CountedHead::new(old_unit, it, before.standing));
    let new_head = figures.map(|it| CountedHead::new(unit, it, after.standing));
    sums::replace_unit(draft, rules, old_head, new_head)?;
    if !is_same_head {
        let old_hash = old_hashes.and_then(|it| it.all);
        let old_duplicates = count_hashes::duplicates(draft, &unit.id, old_hash)?;
        update_duplicates(draft, rules, old_hash, old_duplicates)?;
        update_duplicates(draft, rules, hash, duplicates)?;
    }
    Ok(())
}

/// Whether the head stays the same, and the old head's figures if it does not.
fn old_figures<T: Tables>(
    tables: &T,
    old_status: &StatusRow,
    new_status: &StatusRow,
) -> Result<(bool, Option<Worksheet>), Fault> {
    match &old_status.head {
        _ if old_status.head() == new_status.head() => Ok((true, None)),
        None => Ok((false, None)),
        Some(head) => Ok((false, Some(rows::head_figures(tables, head)?))),
    }
}

/// Replaces the hash rows of a unit's old head by those of the new head, which is the leaf `head`.
fn replace_hashes<T: Tables>(
    draft: &mut Draft<'_, T>,
    unit: &UnitId,
    old_hashes: Option<&CountHashes>,
    new_hashes: Option<(&CountHashes, LeafIndex)>,
) {
    for hash in old_hashes.into_iter().flat_map(CountHashes::iter) {
        draft.delete(rows::COUNT_HASHES, &(hash, unit.clone()));
    }
    if let Some((new_hashes, head)) = new_hashes {
        for hash in new_hashes.iter() {
            draft.put(rows::COUNT_HASHES, &(hash, unit.clone()), head);
        }
    }
}

/// Updates the other units that have this hash. Most are under review for it already and stay so; they are skipped.
fn update_duplicates<T: Tables>(
    draft: &mut Draft<'_, T>,
    rules: &Rules,
    hash: Option<Hash>,
    duplicates: Vec<(UnitId, LeafIndex)>,
) -> Result<(), ApplyError> {
    for (duplicate, _) in duplicates {
        let status = rows::status(draft, &duplicate)?;
        let other_units = count_hashes::duplicates(draft, &duplicate, hash)?;
        let is_open = status.open_codes.contains(&FindingCode::DuplicateRow);
        let is_unchanged = is_open != other_units.is_empty();
        if is_unchanged && status.settled_by(FindingCode::DuplicateRow).is_none() {
            continue;
        }
        if let Some(unit) = rows::UNITS.get(draft, &duplicate)? {
            draft.add_event(&duplicate, UnitEvent::Compared);
            // Its head stays the same, so this does not recurse further.
            update_unit(draft, &unit, rules, status, None)?;
        }
    }
    Ok(())
}

/// The status with its review reasons, second entries and accepting review recomputed.
fn reassess<T: Tables>(
    draft: &mut Draft<'_, T>,
    unit: &Unit,
    rules: &Rules,
    mut status: StatusRow,
    figures: Option<&Worksheet>,
    duplicates: &[(UnitId, LeafIndex)],
) -> Result<StatusRow, Fault> {
    status.open_codes = Vec::new();
    status.confirmations = Vec::new();
    status.accepted_by = None;
    let (Some(head), Some(worksheet)) = (&status.head, figures) else {
        return Ok(status);
    };
    let mut reasons = ReviewReasons::default();
    let head_index = head.head.index;
    for finding in caucus::findings(unit, rules, worksheet) {
        if finding.severity() == Severity::Error {
            reasons.raise(finding.code, head_index);
        }
    }
    if !added_groups::missing_added_groups(draft, unit, rules, worksheet)?.is_empty() {
        reasons.raise(FindingCode::MissingGroup, head_index);
    }
    for (_, duplicate) in duplicates {
        let later = head_index.max(*duplicate);
        reasons.raise(FindingCode::DuplicateRow, later);
    }
    let head_keys = second_entry::keys_of(&head.signers);
    if let Some(leaf) = second_entry::last_theft_revocation(draft, head_keys)? {
        reasons.raise(FindingCode::KeyDoubted, leaf);
    }
    if let Some(leaf) = status.asked_by {
        reasons.raise(FindingCode::Asked, leaf);
    }
    if let Some(leaf) = status.held_by {
        reasons.raise(FindingCode::HeldByReview, leaf);
    }
    let mut comparison = Comparison {
        unit,
        head,
        worksheet,
        reasons,
        confirmations: Vec::new(),
    };
    comparison.compare_rivals(draft)?;
    comparison.compare_attests(draft, rules)?;
    let (mut reasons, mut confirmations) = (comparison.reasons, comparison.confirmations);
    confirmations.sort_unstable();
    status.confirmations = confirmations;

    let mut settlements = BTreeMap::new();
    for (code, leaf) in &status.settlements {
        // A settlement signed with a stolen key does not count, and a reviewer must look at it.
        let signers = second_entry::signers_of_leaf(draft, *leaf)?;
        match second_entry::last_theft_revocation(draft, &signers)? {
            Some(revocation) => reasons.raise(FindingCode::KeyDoubted, revocation),
            None => {
                settlements.insert(*code, *leaf);
            }
        }
    }
    status.accepted_by = settlements.values().copied().max();
    status.open_codes = reasons.into_open_codes(&settlements);
    Ok(status)
}

/// Reasons for a review, each with the last leaf that raised it.
#[derive(Debug, Default)]
struct ReviewReasons(BTreeMap<FindingCode, LeafIndex>);

impl ReviewReasons {
    fn raise(&mut self, code: FindingCode, leaf: LeafIndex) {
        let last = self.0.entry(code).or_insert(leaf);
        *last = leaf.max(*last);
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
    reasons: ReviewReasons,
    confirmations: Vec<LeafIndex>,
}

impl Comparison<'_> {
    fn compare_rivals<T: Tables>(&mut self, draft: &mut Draft<'_, T>) -> Result<(), Fault> {
        for (index, mut rival) in rows::rivals(draft, &self.unit.id)? {
            if rival.standing == RivalStanding::Agrees
                && !second_entry::same_cells(&rows::leaf_figures(draft, index)?, self.worksheet)
            {
                rival.standing = RivalStanding::Differs;
                let key = (RecordSet::Rivals(self.unit.id.clone()), index);
                draft.put(rows::RIVALS, &key, rival.clone());
            }
            match rival.standing {
                RivalStanding::Agrees => self.add_confirmation(draft, index, &rival.signers)?,
                RivalStanding::Differs => self.reasons.raise(FindingCode::RivalDiffers, index),
                RivalStanding::Superseded | RivalStanding::Voided | RivalStanding::Stray => {}
            }
        }
        Ok(())
    }

    fn compare_attests<T: Tables>(
        &mut self,
        draft: &Draft<'_, T>,
        rules: &Rules,
    ) -> Result<(), Fault> {
        for (signer, index) in rows::attests(draft, &self.unit.id)? {
            let entries =
                second_entry::compared_entries(draft, rules, &self.unit.id, (&signer, index))?;
            let mut newest_first = entries.iter().rev();
            let mismatch =
                newest_first.find(|(_, it)| second_entry::differs_from(it, self.worksheet));
            if let Some((leaf, _)) = mismatch {
                self.reasons.raise(FindingCode::AttestDiffers, *leaf);
            } else if let Some((_, newest)) = entries.last()
                && second_entry::can_confirm(newest, self.unit, rules)
            {
                self.add_confirmation(draft, index, &[signer])?;
            }
        }
        Ok(())
    }

    /// Adds a record of another signer that agrees with the head. A record signed with a stolen key does not count,
    /// and a reviewer must look at it.
    fn add_confirmation<T: Tables>(
        &mut self,
        draft: &Draft<'_, T>,
        index: LeafIndex,
        signers: &[Signer],
    ) -> Result<(), Fault> {
        if let Some(revocation) =
            second_entry::last_theft_revocation(draft, second_entry::keys_of(signers))?
        {
            self.reasons.raise(FindingCode::KeyDoubted, revocation);
        } else if second_entry::are_independent(&self.head.signers, signers) {
            self.confirmations.push(index);
        }
        Ok(())
    }
}

fn update_counts<T: Tables>(
    draft: &mut Draft<'_, T>,
    before: Standing,
    after: Standing,
) -> Result<(), Fault> {
    if before == after {
        return Ok(());
    }
    let counts = rows::COUNTS.get(draft)?.unwrap_or_default();
    let counts = counts.minus_unit(before).and_then(|it| it.plus_unit(after));
    put_counts(draft, counts)
}

/// Updates the count of disputed units when a unit gets its first open dispute or loses its last.
pub(crate) fn adjust_disputed_count<T: Tables>(
    draft: &mut Draft<'_, T>,
    adjust: impl Fn(u64) -> Option<u64>,
) -> Result<(), Fault> {
    let counts = rows::COUNTS.get(draft)?.unwrap_or_default();
    let counts = adjust(counts.disputed).map(|disputed| Counts { disputed, ..counts });
    put_counts(draft, counts)
}

fn put_counts<T: Tables>(draft: &mut Draft<'_, T>, counts: Option<Counts>) -> Result<(), Fault> {
    let counts = counts.ok_or(corrupt(Table::Meta, "a count is below zero"))?;
    draft.set(rows::COUNTS, counts);
    Ok(())
}
