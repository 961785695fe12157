//! A correction changes the cells that it names, and nothing else about its precinct. Reviewers' decisions, questions
//! and confirmations stay. An earlier record is overruled only in these cells, and is still compared in all others.

use alloc::borrow::Cow;
use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use caucus::{Cell, Difference, ElectionRules, FindingCode, Refusal, Unit, Worksheet};
use receipt::leaf::{AttestedFigures, CellCorrection, Decision, Leaf};
use tlog::LeafIndex;

use crate::intake::AuthenticAct;
use crate::outcome::Outcome;
use crate::rows::history::UnitEvent;
use crate::rows::{self, HeadOrigin, HeadRow, RecordStanding, StatusRow};
use crate::tables::{ApplyError, Fault, Tables};
use crate::transaction::Transaction;
use crate::{assess, call_without_code, dispute, publish_gates, second_entry};

pub(crate) fn record<T: Tables>(
    txn: &mut Transaction<'_, T>,
    act: &AuthenticAct,
    correction: &CellCorrection,
) -> Result<Outcome, ApplyError> {
    let (unit, mut status, old_head) = rows::require_head(txn, &correction.unit, correction.of)?;
    let rules = rows::rules(txn)?.ok_or(Refusal::NoManifest)?;
    let unit_rules = rules.of_unit(&unit);
    let figures = &correction.figures.worksheet;
    if !figures.lists_cells_of(unit_rules) {
        return Err(Refusal::WrongGroups.into());
    }
    let old_figures = rows::head_figures(txn, &old_head)?.with_missing_groups(unit_rules);
    let mut changes = caucus::differences(unit_rules, &old_figures, figures);
    changes.sort_by(|one, other| one.cell.cmp(&other.cell));
    let old_cells = changes.iter().map(|it| (&it.cell, it.head_figure));
    if !old_cells.eq(correction.was.iter().map(|(cell, number)| (cell, *number))) {
        return Err(Refusal::WrongCells.into());
    }

    let leaf = txn.append_act(act)?;
    let stays_call = call_without_code::remains_call(txn, &unit.id, &status, &correction.figures)?;
    if publish_gates::was_shown(txn, &unit, old_head.leaf.index)? {
        status.changed_after_shown = Some(leaf.index);
    }
    let lasting_findings = unchanged_contest_errors(&unit, unit_rules, correction);
    let lasting_codes = lasting_accepted_codes(txn, &status, lasting_findings)?;
    keep_settlements(&mut status, &lasting_codes, leaf.index);
    let mut signers = old_head.signers;
    signers.retain(|signer| !act.signers.contains(signer));
    signers.extend(act.signers.iter().cloned());
    status.head = Some(HeadRow {
        leaf: leaf.to_head(old_head.leaf.seq.saturating_add(1)),
        figures_leaf: leaf.index,
        origin: if stays_call {
            HeadOrigin::ChangedCodelessCall
        } else {
            HeadOrigin::CellsCorrected
        },
        signers,
    });
    reset_rivals(txn, &unit, &changes)?;
    txn.add_event(&unit.id, UnitEvent::CellsCorrected);
    dispute::uphold_claims_of(txn, &unit.id, figures, leaf.index)?;
    assess::update_unit(txn, &unit, &rules, status, Some(figures))?;
    txn.finish_act(act, leaf)
}

/// Keeps the decisions about other records and about the whole sheet, and those about the errors in `lasting_codes`.
fn keep_settlements(status: &mut StatusRow, lasting_codes: &[FindingCode], leaf: LeafIndex) {
    use FindingCode::{
        AttestDiffers, DuplicateSheet, HeldByReview, KeyDoubted, MissingGroup, QuestionOpen,
        RivalDiffers,
    };
    let was_accepted = status.review_codes.is_empty() && status.acceptance_leaf.is_some();
    status.settlements.retain(|(code, _)| {
        matches!(
            code,
            QuestionOpen
                | AttestDiffers
                | DuplicateSheet
                | HeldByReview
                | KeyDoubted
                | MissingGroup
                | RivalDiffers
        )
    });
    for code in lasting_codes {
        status.settle(*code, leaf);
    }
    // The precinct stays confirmed, also if the correction ends the only error that reviewers had accepted.
    if was_accepted && status.settlements.is_empty() {
        status.settle(RivalDiffers, leaf);
    }
}

/// The accepted errors that outlast a correction.
fn lasting_accepted_codes<T: Tables>(
    tables: &T,
    status: &StatusRow,
    lasting_findings: Vec<FindingCode>,
) -> Result<Vec<FindingCode>, Fault> {
    let mut codes = Vec::new();
    for code in lasting_findings {
        if let Some(review) = status.settlement_leaf(code)
            && !status.review_codes.contains(&code)
            && !second_entry::is_signed_by_stolen_key(tables, review)?
        {
            codes.push(code);
        }
    }
    Ok(codes)
}

/// The errors that only unchanged contests have after a correction. Their acceptance stays.
pub(crate) fn unchanged_contest_errors(
    unit: &Unit,
    rules: &ElectionRules,
    correction: &CellCorrection,
) -> Vec<FindingCode> {
    let after = &correction.figures.worksheet;
    let findings = caucus::findings(unit, rules, after);
    let mut codes: Vec<_> = findings.iter().map(|it| it.code).collect();
    for contest in rules.contests_in_order() {
        let mut changed_cells = correction.was.iter();
        if changed_cells.any(|(cell, _)| contest.cell_in_contest(cell).is_some())
            && let Some(sheet) = after.of_contest(contest)
        {
            // Split contests are also checked together.
            let is_own =
                |cell: &Cell| cell.group.is_some() && contest.cell_in_contest(cell).is_some();
            let joint_findings = findings.iter().filter(|it| it.cells.iter().any(is_own));
            let own_findings = caucus::contest_findings(unit, contest, &sheet);
            let contest_findings = own_findings.iter().chain(joint_findings);
            codes.retain(|code| contest_findings.clone().all(|it| it.code != *code));
        }
    }
    codes
}

/// The rivals that differed in a changed cell are compared anew.
fn reset_rivals<T: Tables>(
    txn: &mut Transaction<'_, T>,
    unit: &Unit,
    changes: &[Difference],
) -> Result<(), Fault> {
    for (index, mut rival) in rows::rivals(txn, &unit.id)? {
        let figures = rows::leaf_figures(txn, index)?;
        let differs = |it: &Difference| *figures.get(&it.cell).unwrap_or(&0) != it.head_figure;
        if changes.iter().any(differs) {
            rival.standing = RecordStanding::Agrees;
            txn.put_other_record(&unit.id, index, rival);
        }
    }
    Ok(())
}

/// The whole sheet that corrections have changed. It may be a neighbour's, or lack a candidate, and a correction of other
/// cells says nothing about that.
#[derive(Debug)]
pub(crate) struct UncorrectedSheet {
    /// The head that the first correction has changed.
    leaf: LeafIndex,
    pub(crate) figures: Worksheet,
}

impl UncorrectedSheet {
    /// `None` unless the head is a correction.
    pub(crate) fn of_head<T: Tables>(tables: &T, head: &HeadRow) -> Result<Option<Self>, Fault> {
        let sheet_leaf = CorrectedCells::of_head(tables, Some(head))?.uncorrected_leaf;
        let Some(leaf) = sheet_leaf.filter(|it| *it != head.leaf.index) else {
            return Ok(None);
        };
        let taken_leaf = if let Leaf::Review(review) = &*rows::parsed_leaf(tables, leaf)?
            && let Decision::Take(hash) = &review.decision
        {
            rows::LEAF_BY_HASH.get(tables, hash)?
        } else {
            None
        };
        let figures = rows::leaf_figures(tables, taken_leaf.unwrap_or(leaf))?;
        Ok(Some(Self { leaf, figures }))
    }

    /// The sheet that is compared with other precincts, and its leaf. If corrections have changed most figures, it is a
    /// new sheet.
    pub(crate) fn for_comparison<'s, T: Tables>(
        tables: &T,
        head: &HeadRow,
        current: &'s Worksheet,
    ) -> Result<(Cow<'s, Worksheet>, LeafIndex), Fault> {
        let is_mostly_unchanged = |before: &Self| {
            let changed_cells = current.cells().iter();
            let changed_cells =
                changed_cells.filter(|(cell, it)| before.figures.get(cell).unwrap_or(&0) != it);
            let filled_cells = before.figures.cells().iter().filter(|(_, it)| *it > 0);
            changed_cells.count().saturating_mul(2) <= filled_cells.count()
        };
        let uncorrected = Self::of_head(tables, head)?;
        Ok(match uncorrected.filter(is_mostly_unchanged) {
            Some(before) => (Cow::Owned(before.figures), before.leaf),
            None => (Cow::Borrowed(current), head.leaf.index),
        })
    }

    /// The sheet with only the rows for which somebody has given a figure, and its leaf. A correction lists all rows.
    pub(crate) fn with_stated_rows<'s, T: Tables>(
        tables: &T,
        head: &HeadRow,
        current: &'s Worksheet,
    ) -> Result<(Cow<'s, Worksheet>, LeafIndex), Fault> {
        let filled_cells = current.cells().iter().filter(|(_, it)| *it > 0).cloned();
        Ok(match Self::of_head(tables, head)? {
            Some(before) => (Cow::Owned(before.figures.with(filled_cells)), before.leaf),
            None => (Cow::Borrowed(current), head.leaf.index),
        })
    }
}

/// The cells that corrections have changed since a whole sheet last became the head, each with its newest correction.
#[derive(Debug, Default)]
pub(crate) struct CorrectedCells {
    cells: BTreeMap<Cell, LeafIndex>,
    /// The head that the first correction has changed.
    pub(crate) uncorrected_leaf: Option<LeafIndex>,
}

impl CorrectedCells {
    /// A correction that a stolen key has signed overrules nothing.
    pub(crate) fn of_head<T: Tables>(tables: &T, head: Option<&HeadRow>) -> Result<Self, Fault> {
        let mut cells = BTreeMap::new();
        let head = head.filter(|it| {
            matches!(
                it.origin,
                HeadOrigin::CellsCorrected | HeadOrigin::ChangedCodelessCall
            )
        });
        let mut next = head.map(|it| it.leaf.index);
        while let Some(index) = next
            && let Leaf::CellCorrection(correction) = &*rows::parsed_leaf(tables, index)?
        {
            if !second_entry::is_signed_by_stolen_key(tables, index)? {
                for (cell, _) in &correction.was {
                    cells.entry(cell.clone()).or_insert(index);
                }
            }
            next = rows::LEAF_BY_HASH.get(tables, &correction.of)?;
        }
        Ok(Self {
            cells,
            uncorrected_leaf: next,
        })
    }

    pub(crate) fn overruled_by(&self, record: LeafIndex, cell: &Cell) -> Option<LeafIndex> {
        self.cells.get(cell).copied().filter(|it| *it > record)
    }

    /// The newest of the corrections that have overruled all these cells. `None` if one cell is left.
    pub(crate) fn overruling_leaf<'c>(
        &self,
        record: LeafIndex,
        cells: impl IntoIterator<Item = &'c Cell>,
    ) -> Option<LeafIndex> {
        let corrections = cells
            .into_iter()
            .map(|cell| self.overruled_by(record, cell));
        corrections.collect::<Option<Vec<_>>>()?.into_iter().max()
    }

    /// Whether a second entry differs from the `current` figures in a cell in which it is not overruled.
    pub(crate) fn entry_differs(
        &self,
        leaf: LeafIndex,
        entry: &AttestedFigures,
        current: &Worksheet,
    ) -> bool {
        let differs = |cell, stated_number| {
            *current.get(cell).unwrap_or(&0) != stated_number
                && self.overruled_by(leaf, cell).is_none()
        };
        let mut cells = entry.worksheet.cells().iter();
        cells.any(|(cell, stated_number)| stated_number.is_some_and(|it| differs(cell, it)))
    }

    /// A record's sheet, with the `current` figures in the cells in which it is overruled.
    pub(crate) fn applied_to<N: Clone + From<u64>>(
        &self,
        record: LeafIndex,
        sheet: Worksheet<N>,
        current: &Worksheet,
    ) -> Worksheet<N> {
        if self.cells.is_empty() {
            return sheet;
        }
        let cells = current.cells().iter();
        let overruled_cells = cells.filter(|(cell, _)| self.overruled_by(record, cell).is_some());
        sheet.with(overruled_cells.map(|(cell, number)| (cell.clone(), N::from(*number))))
    }
}
