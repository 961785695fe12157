//! An index of items, messages and photographs, so that a request about one precinct does not read the rows of all.
//!
//! It lives in the adapter's cache and is never stored. It only grows, so it may name too many rows and count too many
//! photographs, but never too few. Readers therefore check what it finds against the rows, and read all rows if there is
//! no index. Answers are the same with and without it.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;
use std::sync::{Arc, RwLock};

use ledger::{CachedValue, Changes, Fault, Tables};
use tlog::{Hash, sha256};

use crate::chairs::messages::{MESSAGES, SentMessage};
use crate::photos::limits::QuotaUsage;
use crate::state::item::{Item, ItemContent};
use crate::state::rows::{CHANGE_COUNT, ENDED_ITEMS, IMAGES, KnownImage, OPEN_ITEMS, Rows};

const CACHE_NAME: &[u8] = b"index of headquarters";

type SharedIndex = RwLock<Option<Index>>;

/// Texts are kept as hashes, so that no address outlasts the deletion of personal data.
#[derive(Debug)]
pub(crate) struct Index {
    /// INVARIANT: every row of the states with these values of [`CHANGE_COUNT`] was added.
    change_counts: RangeInclusive<u64>,
    /// Items by their precinct and by the hashes of their photographs, and messages by their notes.
    numbers: BTreeSet<(Hash, u64)>,
    last_message: u64,
    /// A row is written several times, and counts again only with another size or sender.
    counted_images: BTreeSet<Hash>,
    /// The most that can be in use.
    pub(crate) usage: QuotaUsage,
}

/// Adds the changes of a command that the log has recorded. `tables` has the state before them. A command that is only
/// tried must not come here, because its count of changes would then stand for another state.
pub(crate) fn record<T: Tables>(tables: &T, changes: &Changes) -> Result<(), Fault> {
    let rows = Rows::new(tables, 0);
    let Some(change_count) = rows.get(CHANGE_COUNT, "")? else {
        return Ok(());
    };
    if recall(tables).is_none() {
        let empty_index: CachedValue = Arc::new(SharedIndex::default());
        tables.remember(&sha256(CACHE_NAME), &empty_index);
    }
    // An adapter without a cache has kept nothing.
    let Some(shared_index) = recall(tables) else {
        return Ok(());
    };
    let Ok(mut slot) = shared_index.write() else {
        return Ok(());
    };
    // After a snapshot from another node, the index lacks the commands in between.
    let current_index = slot.take().filter(|it| it.covers(change_count));
    let index = current_index.map_or_else(|| Index::build(&rows, change_count), Ok);
    // A damaged row leaves no index. It is reported by the command or request that needs it.
    *slot = index.and_then(|it| it.with_changes(changes)).ok();
    Ok(())
}

fn recall<T: Tables>(tables: &T) -> Option<Arc<SharedIndex>> {
    tables.recall(&sha256(CACHE_NAME))?.downcast().ok()
}

impl<T: Tables> Rows<'_, T> {
    /// Reads the index, if there is one for this state. It lacks the rows that the current command has written.
    pub(crate) fn read_index<R>(&self, read: impl FnOnce(&Index) -> R) -> Result<Option<R>, Fault> {
        let change_count = self.get(CHANGE_COUNT, "")?;
        let Some((change_count, shared_index)) = change_count.zip(recall(&self.overlay)) else {
            return Ok(None);
        };
        let Ok(slot) = shared_index.read() else {
            return Ok(None);
        };
        let index = slot.as_ref().filter(|it| it.covers(change_count));
        Ok(index.map(read))
    }
}

impl Index {
    /// The numbers of the items and messages that may have this precinct, photograph or note.
    pub(super) fn numbers_with(&self, text: &str) -> BTreeSet<u64> {
        let hash = sha256(text.as_bytes());
        let entries = self.numbers.range((hash, 0)..=(hash, u64::MAX));
        entries.map(|(_, number)| *number).collect()
    }

    /// No message has a higher number.
    pub(crate) const fn last_message(&self) -> u64 {
        self.last_message
    }

    fn covers(&self, change_count: u64) -> bool {
        self.change_counts.contains(&change_count)
    }

    fn build<T: Tables>(rows: &Rows<'_, T>, change_count: u64) -> Result<Self, Fault> {
        let mut index = Self {
            change_counts: change_count..=change_count,
            numbers: BTreeSet::new(),
            last_message: 0,
            counted_images: BTreeSet::new(),
            usage: QuotaUsage::default(),
        };
        for item in rows.all(OPEN_ITEMS)?.iter().chain(&rows.all(ENDED_ITEMS)?) {
            index.add_item(item);
        }
        for message in rows.all(MESSAGES)? {
            index.add_message(&message);
        }
        for image in rows.all(IMAGES)? {
            index.add_image(&image);
        }
        Ok(index)
    }

    fn with_changes(mut self, changes: &Changes) -> Result<Self, Fault> {
        for row in &changes.rows {
            if let Some(item) = OPEN_ITEMS.value_in(row)? {
                self.add_item(&item);
            } else if let Some(item) = ENDED_ITEMS.value_in(row)? {
                self.add_item(&item);
            } else if let Some(message) = MESSAGES.value_in(row)? {
                self.add_message(&message);
            } else if let Some(image) = IMAGES.value_in(row)? {
                self.add_image(&image);
            } else if let Some(change_count) = CHANGE_COUNT.value_in(row)? {
                self.change_counts = *self.change_counts.start()..=change_count;
            }
        }
        Ok(self)
    }

    fn add_item(&mut self, item: &Item) {
        if let Some(unit) = &item.unit {
            self.add_number(unit, item.id.0);
        }
        if let ItemContent::Photo { images, .. } = &item.content {
            for image in images {
                self.add_number(&image.hash, item.id.0);
            }
        }
    }

    fn add_message(&mut self, message: &SentMessage) {
        self.add_number(&message.note, message.number);
        self.last_message = self.last_message.max(message.number);
    }

    fn add_number(&mut self, text: &str, number: u64) {
        self.numbers.insert((sha256(text.as_bytes()), number));
    }

    fn add_image(&mut self, image: &KnownImage) {
        let owner = image.from.as_deref().unwrap_or_default();
        let identity = format!("{} {} {owner}", image.hash, image.bytes);
        if self.counted_images.insert(sha256(identity.as_bytes())) {
            self.usage.add(image);
        }
    }
}
