//! The three queues of headquarters, and the ids of the calls, photographs and reviews in them.

use serde::{Deserialize, Serialize};

/// A queue of items, on which people work.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum Queue {
    /// People who want to be called.
    Calls,
    /// Photographs of sheets.
    Photos,
    /// Units under review, and reviews that need a second reviewer.
    Review,
}

impl Queue {
    /// All queues, in the order in which they are shown.
    pub const ALL: [Self; 3] = [Self::Calls, Self::Photos, Self::Review];

    /// Its name, for programs and metrics.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Calls => "calls",
            Self::Photos => "photos",
            Self::Review => "review",
        }
    }
}

/// The number of an item. Items are numbered in the order in which they are created.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(inline))]
#[serde(transparent)]
pub struct ItemId(pub u64);
