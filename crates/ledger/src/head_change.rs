//! Replaces a unit's head. Settlements of the old head do not apply to the new one.
//!
//! With [`RuleLevel::DECISIONS_SETTLE`], reviewers who adopt a count or take other figures have decided between all records
//! so far. These open no second review, the unit is confirmed, and disputes that claim the new figures are upheld.

use caucus::{ElectionRules, FindingCode, Unit, Worksheet};
use tlog::LeafIndex;

use crate::rows::{self, HeadOrigin, HeadRow, RecordStanding, StatusRow};
use crate::rule_level::RuleLevel;
use crate::tables::{ApplyError, Fault, Tables};
use crate::transaction::Transaction;
use crate::{assess, dispute, publish_gates, second_entry};

#[derive(Debug)]
pub(crate) struct HeadChange<'c> {
    pub(crate) unit: &'c Unit,
    pub(crate) rules: &'c ElectionRules,
    pub(crate) old_status: StatusRow,
    /// The new head; `None` leaves the unit without a report.
    pub(crate) head: Option<HeadRow>,
    pub(crate) figures: Option<&'c Worksheet>,
    pub(crate) leaf: LeafIndex,
}

impl<'c> HeadChange<'c> {
    /// Replaces the head and recomputes the unit's standing.
    pub(crate) fn apply<T: Tables>(self, txn: &mut Transaction<'_, T>) -> Result<(), ApplyError> {
        self.reset_rivals(txn)?;
        let decided_figures = self.decided_figures(txn)?;
        let old_status = self.old_status;
        // Whether the old figures were shown matters only now. A first head needs no lookup.
        let was_published = match old_status.head() {
            Some(old_head) => publish_gates::was_shown(txn, self.unit, old_head.index)?,
            None => false,
        };
        let lifting_leaf = old_status.settlement_leaf(FindingCode::HeldByReview);
        let mut new_status = StatusRow {
            head: self.head,
            // A reviewer's question is about the old head and ends with it. A reviewer's hold ends only when a
            // reviewer settles it.
            review_hold_leaf: old_status
                .review_hold_leaf
                .filter(|hold| lifting_leaf < Some(*hold)),
            changed_after_shown: if was_published {
                Some(self.leaf)
            } else {
                old_status.changed_after_shown
            },
            ..StatusRow::default()
        };
        if let Some(figures) = decided_figures {
            new_status.settle(FindingCode::RivalDiffers, self.leaf);
            new_status.settle(FindingCode::AttestDiffers, self.leaf);
            dispute::uphold_claims_of(txn, &self.unit.id, figures, self.leaf)?;
        }
        assess::update_unit(txn, self.unit, self.rules, new_status, self.figures)
    }

    /// The new figures, if they settle the earlier records.
    fn decided_figures<T: Tables>(&self, tables: &T) -> Result<Option<&'c Worksheet>, Fault> {
        let origin = self.head.as_ref().map(|it| it.origin);
        let decides = match (origin, &self.old_status.head) {
            _ if self.rules.rule_level() < RuleLevel::DECISIONS_SETTLE.get() => false,
            (Some(HeadOrigin::AdoptedRecount | HeadOrigin::ChangedCodelessCall), _) => true,
            (Some(HeadOrigin::TakenByReview), Some(old_head)) => {
                let old_figures = rows::head_figures(tables, old_head)?;
                self.figures
                    .is_some_and(|it| !second_entry::same_cells(it, &old_figures))
            }
            (
                Some(
                    HeadOrigin::Submitted | HeadOrigin::TakenByReview | HeadOrigin::CellsCorrected,
                )
                | None,
                _,
            ) => false,
        };
        Ok(self.figures.filter(|_| decides))
    }

    /// The rivals that a reviewer has seen are compared with the new head as if they had just arrived: after a report
    /// those that were accepted with the old head, and after a reviewers' act all. Each other rival keeps the unit under
    /// review if it ever differed from a head.
    fn reset_rivals<T: Tables>(&self, txn: &mut Transaction<'_, T>) -> Result<(), Fault> {
        let is_new_report =
            |head: &HeadRow| head.origin == HeadOrigin::Submitted && head.leaf.index == self.leaf;
        let review_leaf = if self.head.as_ref().is_some_and(is_new_report) {
            self.old_status.settlement_leaf(FindingCode::RivalDiffers)
        } else {
            Some(self.leaf)
        };
        let Some(review_leaf) = review_leaf else {
            return Ok(());
        };
        for (index, mut rival) in rows::rivals(txn, &self.unit.id)? {
            if index < review_leaf && rival.standing == RecordStanding::Differs {
                // `assess` compares it again, and sets `Differs` if it differs from the new head.
                rival.standing = RecordStanding::Agrees;
                txn.put_other_record(&self.unit.id, index, rival);
            }
        }
        Ok(())
    }
}
