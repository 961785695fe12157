//! The durable watermark: the tree size up to which all leaves are on this node's own disk.
//!
//! A follower may apply an entry that a majority has committed before it has flushed that entry
//! itself. If it cosigned such a tree and then lost power, it would come back without a leaf that
//! it signed for. So a tree size is released only if the entry that made it is at or below the log
//! writer's own contiguous flushed position, or if it came with an installed snapshot whose files
//! are synced. openraft's flush points are not used, because they are ordered by vote first.
//!
//! The answer to a leader that has sent a snapshot waits for the same position.

use std::collections::VecDeque;

use parking_lot::Mutex;
use tokio::sync::watch;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct AppliedPosition {
    /// The last applied log index; `None` before the first entry.
    pub log_index: Option<u64>,
    pub tree_size: u64,
}

#[derive(Debug)]
struct Pending {
    /// Everything at or below this index is on disk, in the log or in the state.
    flushed: Option<u64>,
    /// Applied entries above `flushed` that changed the tree, with the size after each, in order.
    // INVARIANT: indexes ascend, and all these entries are committed because they are applied, so a
    // truncation of the log never touches one.
    sizes: VecDeque<(u64, u64)>,
}

/// Combines what the state machine has applied with what the log writer has flushed.
#[derive(Debug)]
pub(crate) struct DurableWatermark {
    pending: Mutex<Pending>,
    applied: watch::Sender<AppliedPosition>,
    durable_size: watch::Sender<u64>,
    /// The log index up to which everything is on disk, in the log or in the state.
    durable_index: watch::Sender<Option<u64>>,
}

impl DurableWatermark {
    /// `opened_state` is the state as opened, after its own write-ahead log was synced; `flushed_index` is
    /// the last index in the log as opened.
    pub(crate) fn new(opened_state: AppliedPosition, flushed_index: Option<u64>) -> Self {
        let flushed_index = flushed_index.max(opened_state.log_index);
        Self {
            pending: Mutex::new(Pending {
                flushed: flushed_index,
                sizes: VecDeque::new(),
            }),
            applied: watch::Sender::new(opened_state),
            durable_size: watch::Sender::new(opened_state.tree_size),
            durable_index: watch::Sender::new(flushed_index),
        }
    }

    pub(crate) fn watch_applied(&self) -> watch::Receiver<AppliedPosition> {
        self.applied.subscribe()
    }

    pub(crate) fn watch_durable_size(&self) -> watch::Receiver<u64> {
        self.durable_size.subscribe()
    }

    pub(crate) fn durable_tree_size(&self) -> u64 {
        *self.durable_size.borrow()
    }

    /// Returns once every entry up to `index` is on this node's disk, in the log or in the state.
    pub(crate) async fn until_durable(&self, index: Option<u64>) {
        let mut durable = self.durable_index.subscribe();
        // This cannot fail, because `self` owns the sender.
        let _ = durable.wait_for(|durable| *durable >= index).await;
    }

    /// Returns once the entry at `index` has been announced as applied.
    pub(crate) async fn until_applied(&self, index: u64) {
        let mut applied = self.applied.subscribe();
        // This cannot fail, because `self` owns the sender.
        let _ = applied.wait_for(|it| it.log_index >= Some(index)).await;
    }

    /// Records that a batch was applied. `sizes` has the log index and tree size after each of its
    /// entries.
    pub(crate) fn record_applied(&self, sizes: &[(u64, u64)]) {
        let Some(&(log_index, tree_size)) = sizes.last() else {
            return;
        };
        let mut pending = self.pending.lock();
        let mut last_size = self.applied.borrow().tree_size;
        for &(index, size) in sizes {
            if size != last_size {
                pending.sizes.push_back((index, size));
                last_size = size;
            }
        }
        self.advance_durable_size(&mut pending);
        drop(pending);
        self.applied.send_replace(AppliedPosition {
            log_index: Some(log_index),
            tree_size,
        });
    }

    /// Records that the log is on disk up to `index`, without a gap.
    pub(crate) fn record_flushed(&self, index: u64) {
        let mut pending = self.pending.lock();
        pending.flushed = pending.flushed.max(Some(index));
        self.notify_durable(&pending);
        self.advance_durable_size(&mut pending);
    }

    /// Records that the log now ends at `last`. Call this before anything new is appended after it.
    pub(crate) fn record_truncated(&self, last: Option<u64>) {
        let mut pending = self.pending.lock();
        pending.flushed = pending.flushed.min(last);
        self.notify_durable(&pending);
    }

    /// Records that a snapshot has replaced the state, and that its files are synced.
    pub(crate) fn record_installed(&self, position: AppliedPosition) {
        let mut pending = self.pending.lock();
        pending.sizes.clear();
        pending.flushed = pending.flushed.max(position.log_index);
        self.notify_durable(&pending);
        drop(pending);
        self.raise_durable_size(position.tree_size);
        self.applied.send_replace(position);
    }

    /// Reports the new durable position to those who wait for it.
    fn notify_durable(&self, pending: &Pending) {
        self.durable_index.send_if_modified(|durable| {
            let before = std::mem::replace(durable, pending.flushed);
            before != *durable
        });
    }

    fn advance_durable_size(&self, pending: &mut Pending) {
        let is_flushed = |(index, _): &mut (u64, u64)| Some(*index) <= pending.flushed;
        let mut size = None;
        while let Some((_, tree_size)) = pending.sizes.pop_front_if(is_flushed) {
            size = Some(tree_size);
        }
        if let Some(size) = size {
            self.raise_durable_size(size);
        }
    }

    fn raise_durable_size(&self, size: u64) {
        self.durable_size.send_if_modified(|durable_size| {
            let is_higher = size > *durable_size;
            *durable_size = (*durable_size).max(size);
            is_higher
        });
    }
}

#[cfg(test)]
mod tests {
    use futures::FutureExt;

    use super::{AppliedPosition, DurableWatermark};

    fn fresh() -> DurableWatermark {
        DurableWatermark::new(AppliedPosition::default(), None)
    }

    #[test]
    fn an_applied_leaf_waits_for_its_own_flush() {
        let watermark = fresh();
        watermark.record_applied(&[(1, 0), (2, 1), (3, 2)]);
        assert_eq!(watermark.durable_tree_size(), 0);
        watermark.record_flushed(2);
        assert_eq!(watermark.durable_tree_size(), 1);
        watermark.record_flushed(3);
        assert_eq!(watermark.durable_tree_size(), 2);
    }

    #[test]
    fn a_flushed_leaf_waits_for_its_apply() {
        let watermark = fresh();
        watermark.record_flushed(9);
        assert_eq!(watermark.durable_tree_size(), 0);
        watermark.record_applied(&[(8, 4), (9, 4)]);
        assert_eq!(watermark.durable_tree_size(), 4);
    }

    /// Old entries 3 to 5 were flushed, then truncated. The new entry 4 is applied before its
    /// flush.
    #[test]
    fn a_cut_log_does_not_vouch_for_what_replaces_it() {
        let watermark = fresh();
        watermark.record_flushed(5);
        watermark.record_truncated(Some(2));
        watermark.record_applied(&[(3, 1), (4, 2)]);
        assert_eq!(watermark.durable_tree_size(), 0);
        watermark.record_flushed(4);
        assert_eq!(watermark.durable_tree_size(), 2);
    }

    #[test]
    fn a_snapshot_releases_its_size_at_once() {
        let watermark = fresh();
        watermark.record_installed(AppliedPosition {
            log_index: Some(40),
            tree_size: 17,
        });
        assert_eq!(watermark.durable_tree_size(), 17);
        watermark.record_applied(&[(41, 18)]);
        assert_eq!(watermark.durable_tree_size(), 17);
        watermark.record_flushed(41);
        assert_eq!(watermark.durable_tree_size(), 18);
    }

    /// Entries 3 to 5 were flushed, then truncated. Their replacements are not on disk yet.
    #[test]
    fn a_waiting_task_wakes_when_all_entries_are_on_disk() {
        let watermark = DurableWatermark::new(
            AppliedPosition {
                log_index: Some(2),
                tree_size: 1,
            },
            None,
        );
        let durable = |index| {
            watermark
                .until_durable(Some(index))
                .now_or_never()
                .is_some()
        };
        assert!(durable(2) && !durable(3), "a state without a log");
        watermark.record_flushed(5);
        assert!(durable(5) && !durable(6));
        watermark.record_truncated(Some(2));
        assert!(durable(2) && !durable(4));
        watermark.record_installed(AppliedPosition {
            log_index: Some(40),
            tree_size: 17,
        });
        assert!(durable(40) && !durable(41));
    }

    #[test]
    fn a_released_size_is_never_taken_back() {
        let watermark = fresh();
        watermark.record_flushed(3);
        watermark.record_applied(&[(3, 3)]);
        watermark.record_truncated(None);
        assert_eq!(watermark.durable_tree_size(), 3);
    }
}
