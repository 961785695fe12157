//! Replaces a unit's head. Settlements of the old head do not apply to the new one.

use caucus::{FindingCode, Rules, Unit, Worksheet};
use merkle::LeafIndex;

use crate::apply_error::ApplyError;
use crate::assess;
use crate::draft::Draft;
use crate::gates;
use crate::rows::{self, HeadRow, OtherRecords, RivalStanding, SheetRow};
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
pub(crate) struct Change<'c> {
    pub(crate) unit: &'c Unit,
    pub(crate) rules: &'c Rules,
    /// The unit's sheet before the change.
    pub(crate) before: SheetRow,
    /// The new head; `None` leaves the unit without a report.
    pub(crate) head: Option<HeadRow>,
    /// The new head's figures, if the caller has them.
    pub(crate) figures: Option<&'c Worksheet>,
    /// The leaf that changes the head.
    pub(crate) by: LeafIndex,
    pub(crate) reviewed: ReviewedRivals,
}

impl Change<'_> {
    /// Replaces the head and settles the unit.
    pub(crate) fn apply<T: Tables>(self, draft: &mut Draft<'_, T>) -> Result<(), ApplyError> {
        self.reset_reviewed_rivals(draft)?;
        let before = self.before;
        // Whether the old figures were shown matters only now. A first head needs no lookup.
        let was_published = match before.head() {
            Some(old) => gates::was_shown(draft, self.unit, old.index)?,
            None => false,
        };
        let lifted_by = before.settled_by(FindingCode::HeldByReview);
        let after = SheetRow {
            head: self.head,
            // A reviewer's question is about the old head and ends with it. A reviewer's hold ends only when a
            // reviewer settles it.
            held_by: before
                .held_by
                .filter(|held_by| lifted_by.is_none_or(|by| by < *held_by)),
            changed_after: if was_published {
                Some(self.by)
            } else {
                before.changed_after
            },
            ..SheetRow::default()
        };
        assess::settle(draft, self.unit, self.rules, after, self.figures)
    }

    fn reset_reviewed_rivals<T: Tables>(&self, draft: &mut Draft<'_, T>) -> Result<(), Fault> {
        let until = match self.reviewed {
            ReviewedRivals::All => Some(self.by),
            ReviewedRivals::Accepted => self.before.settled_by(FindingCode::RivalDiffers),
        };
        let Some(until) = until else {
            return Ok(());
        };
        for (index, mut rival) in rows::rivals(draft, &self.unit.id)? {
            if index < until && rival.standing == RivalStanding::Differs {
                rival.standing = RivalStanding::Agrees;
                let key = (OtherRecords::Rivals(self.unit.id.clone()), index);
                draft.put(rows::RIVALS, &key, rival);
            }
        }
        Ok(())
    }
}
