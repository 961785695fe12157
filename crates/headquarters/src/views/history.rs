//! The items of one precinct, for people who talk to its chair.

use ledger::{Fault, Tables};
use serde::{Deserialize, Serialize};

use crate::queries::Headquarters;
use crate::queue::{ItemId, Queue};
use crate::state::item::{Ending, Image, Item, ItemContent};
use crate::state::rows::{ENDED_ITEMS, OPEN_ITEMS};

/// An item of a precinct, without the figures that people have read in it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ItemOfUnit {
    /// Its number.
    pub id: ItemId,
    /// Its queue.
    pub queue: Queue,
    /// When it arrived, in Unix milliseconds.
    pub came: u64,
    /// When it ended, in Unix milliseconds.
    pub ended: Option<u64>,
    /// Its outcome. None while it is open.
    pub how: Option<Ending>,
    /// Name of the person who works on it or has ended it.
    pub by: Option<String>,
    /// Its photographs.
    pub images: Vec<Image>,
}

impl<T: Tables> Headquarters<'_, T> {
    /// All items of this precinct, the oldest first. Items of people who only listen to a call are left out.
    pub fn items_of_unit(&self, unit: &str) -> Result<Vec<ItemOfUnit>, Fault> {
        let open_items = self.rows.rows_mentioning(OPEN_ITEMS, unit)?;
        let ended_items = self.rows.rows_mentioning(ENDED_ITEMS, unit)?;
        let items = open_items.into_iter().chain(ended_items);
        let items = items.filter(|item| {
            item.unit.as_deref() == Some(unit)
                && !matches!(item.content, ItemContent::Listen { .. })
        });
        let entries = items.map(|item| self.history_entry(item));
        let mut history = entries.collect::<Result<Vec<_>, _>>()?;
        history.sort_by_key(|item| (item.came, item.id));
        Ok(history)
    }

    fn history_entry(&self, item: Item) -> Result<ItemOfUnit, Fault> {
        let person = match &item.end {
            Some(end) => end.by,
            None => item.holder.map(|holder| holder.person),
        };

        Ok(ItemOfUnit {
            id: item.id,
            queue: item.queue(),
            came: item.arrived_at,
            ended: item.end.as_ref().map(|end| end.at),
            how: item.end.map(|end| end.how),
            by: self.rows.name_of(person)?,
            images: match item.content {
                ItemContent::Photo { images, .. } => images,
                ItemContent::Call { .. }
                | ItemContent::Listen { .. }
                | ItemContent::Review { .. } => Vec::new(),
            },
        })
    }
}
