//! Statistics over all items. They remain when personal data is deleted.

use std::time::Duration;

use serde::{Deserialize, Serialize};

use crate::queue::Queue;
use crate::state::item::{Caller, ItemContent};

/// The assumed length of a call, until enough calls have ended to compute it.
pub(crate) const PLANNED_CALL_LENGTH: Duration = Duration::from_mins(8);

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct ItemCounts {
    /// How many items were ever created.
    pub(crate) items: u64,
    /// How many calls were taken, of chairs and of others. The queue derives from it whose turn it is.
    #[serde(default)]
    pub(crate) turns: u32,
    /// Ended items by kind: calls of chairs, calls of others, photographs, reviews.
    #[serde(default)]
    pub(crate) ended: [EndedItems; 4],
}

impl ItemCounts {
    pub(crate) const fn ended_in(&self, queue: Queue) -> EndedItems {
        let [chair_calls, other_calls, photos, reviews] = self.ended;
        match queue {
            Queue::Calls => EndedItems {
                items: chair_calls.items.saturating_add(other_calls.items),
                worked_ms: chair_calls.worked_ms.saturating_add(other_calls.worked_ms),
            },
            Queue::Photos => photos,
            Queue::Review => reviews,
        }
    }

    /// The statistics for items of this kind. Listening to a call is not counted.
    pub(crate) fn ended_of_kind_mut(&mut self, content: &ItemContent) -> Option<&mut EndedItems> {
        let [chair_calls, other_calls, photos, reviews] = &mut self.ended;
        match content {
            ItemContent::Call { lane, .. } => match lane {
                Caller::Chair => Some(chair_calls),
                Caller::Other => Some(other_calls),
            },
            ItemContent::Listen { .. } => None,
            ItemContent::Photo { .. } => Some(photos),
            ItemContent::Review { .. } => Some(reviews),
        }
    }
}

/// The number of ended items, and how long people worked on them.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct EndedItems {
    pub(crate) items: u32,
    #[serde(rename = "held_ms")]
    pub(crate) worked_ms: u64,
}

impl EndedItems {
    /// The average time that people worked on one item, or the planned time if no item has ended.
    pub(crate) fn average_time(self) -> Duration {
        let average_ms = self.worked_ms.checked_div(u64::from(self.items));
        average_ms.map_or(PLANNED_CALL_LENGTH, Duration::from_millis)
    }
}
