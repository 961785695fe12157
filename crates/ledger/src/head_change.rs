//! Replaces a unit's head. Settlements of the old head do not apply to the new one.

use caucus::{FindingCode, Rules, Unit, Worksheet};
use merkle::LeafIndex;

use crate::apply_error::ApplyError;
use crate::assess;
use crate::draft::Draft;
use crate::publish_gates;
use crate::rows::{self, HeadRow, RecordSet, RivalStanding, StatusRow};
use crate::tables::{Fault, Tables};

/// Which rivals are compared with the new head as if they had just arrived. Each other rival keeps the unit under
/// review if it ever differed from a head.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum ReviewedRivals {
    /// Those that a reviewer had seen when accepting the old head.
    Accepted,
    /// All: the person who made the new head had seen the records before it.
    All,
}

/// A change of heads.
#[derive(Debug)]
pub(crate) struct HeadChange<'c> {
    pub(crate) unit: &'c Unit,
    pub(crate) rules: &'c Rules,
    /// The unit's status before the change.
    pub(crate) old_status: StatusRow,
    /// The new head; `None` leaves the unit without a report.
    pub(crate) head: Option<HeadRow>,
    /// The new head's figures, if the caller has them.
    pub(crate) figures: Option<&'c Worksheet>,
    /// The leaf that changes the head.
    pub(crate) leaf: LeafIndex,
    pub(crate) reviewed_rivals: ReviewedRivals,
}

impl HeadChange<'_> {
    /// Replaces the head and settles the unit.
    pub(crate) fn apply<T: Tables>(self, draft: &mut Draft<'_, T>) -> Result<(), ApplyError> {
        self.reset_reviewed_rivals(draft)?;
        let old_status = self.old_status;
        // Whether the old figures were shown matters only now. A first head needs no lookup.
        let was_published = match old_status.head() {
            Some(old_head) => publish_gates::was_shown(draft, self.unit, old_head.index)?,
            None => false,
        };
        let lifted_by = old_status.settled_by(FindingCode::HeldByReview);
        let new_status = StatusRow {
            head: self.head,
            // A reviewer's question is about the old head and ends with it. A reviewer's hold ends only when a
            // reviewer settles it.
            held_by: old_status.held_by.filter(|hold| lifted_by < Some(*hold)),
            changed_after_shown: if was_published {
                Some(self.leaf)
            } else {
                old_status.changed_after_shown
            },
            ..StatusRow::default()
        };
        assess::update_unit(draft, self.unit, self.rules, new_status, self.figures)
    }

    fn reset_reviewed_rivals<T: Tables>(&self, draft: &mut Draft<'_, T>) -> Result<(), Fault> {
        let review_leaf = match self.reviewed_rivals {
            ReviewedRivals::All => Some(self.leaf),
            ReviewedRivals::Accepted => self.old_status.settled_by(FindingCode::RivalDiffers),
        };
        let Some(review_leaf) = review_leaf else {
            return Ok(());
        };
        for (index, mut rival) in rows::rivals(draft, &self.unit.id)? {
            if index < review_leaf && rival.standing == RivalStanding::Differs {
                rival.standing = RivalStanding::Agrees;
                let key = (RecordSet::Rivals(self.unit.id.clone()), index);
                draft.put(rows::RIVALS, &key, rival);
            }
        }
        Ok(())
    }
}
