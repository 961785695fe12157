//! A new report answers a reviewer's question about the old one, and a call that asks for a missing one. The call and
//! the review then end without anybody's act.
//!
//! Reports do not pass through this crate. So readers skip such items at once, and a later command moves them.

use ledger::{Fault, Tables};

use crate::queue::Queue;
use crate::state::item::{Ending, Item};
use crate::state::rows::{OPEN_ITEMS, Rows};

impl<T: Tables> Rows<'_, T> {
    /// The open items, without those that a new report has ended.
    pub(crate) fn open_items(&self) -> Result<Vec<Item>, Fault> {
        self.without_answered(self.all(OPEN_ITEMS)?)
    }

    /// The open items of a precinct or a photograph. Others may be among them.
    pub(crate) fn open_items_mentioning(&self, text: &str) -> Result<Vec<Item>, Fault> {
        self.without_answered(self.rows_mentioning(OPEN_ITEMS, text)?)
    }

    fn without_answered(&self, items: Vec<Item>) -> Result<Vec<Item>, Fault> {
        let mut open_items = Vec::new();
        for item in items {
            if !self.is_ended_by_report(&item)? {
                open_items.push(item);
            }
        }
        Ok(open_items)
    }

    /// Moves the items that a new report has ended to the ended ones, and returns the others.
    pub(crate) fn close_answered_and_list_open(&mut self) -> Result<Vec<Item>, Fault> {
        let mut open_items = Vec::new();
        for item in self.all(OPEN_ITEMS)? {
            if self.is_ended_by_report(&item)? {
                self.mark_ended(item, None, Ending::Settled);
            } else {
                open_items.push(item);
            }
        }
        Ok(open_items)
    }

    /// The leaf of the current report of an item's precinct; 0 if there is none.
    pub(crate) fn current_report_leaf(&self, item: &Item) -> Result<u64, Fault> {
        let unit = item.unit_id();
        let current_report = unit.map_or(Ok(None), |unit| self.ledger().head(&unit))?;
        Ok(current_report.map_or(0, |report| report.index.get()))
    }

    /// Whether another report counts than the one that an item's questions are about.
    pub(crate) fn is_answered_by_report(&self, item: &Item) -> Result<bool, Fault> {
        let Some(leaf) = item.questioned_report else {
            return Ok(false);
        };
        Ok(self.current_report_leaf(item)? != leaf)
    }

    /// An item stays if somebody works on it or has signed it, or if the chair wants a call for another reason.
    fn is_ended_by_report(&self, item: &Item) -> Result<bool, Fault> {
        let is_untouched = item.holder.is_none() && item.readings.is_empty();
        let only_awaits_answer = item.queue() == Queue::Review
            || (item.is_only_questions && item.chair_questions.is_empty());
        Ok(is_untouched && only_awaits_answer && self.is_answered_by_report(item)?)
    }
}
