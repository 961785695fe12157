//! Ids of work items: the calls, photographs and reviews in the queues.

use serde::{Deserialize, Serialize};

/// The number of an item. Items are numbered in the order in which they are created.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(inline))]
#[serde(transparent)]
pub struct ItemId(pub u64);
