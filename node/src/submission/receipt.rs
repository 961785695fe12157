//! Waits for receipts. Each caller is woken only when its leaf is covered. Receipts that are due at the same time are
//! built in one read of the state.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use ledger::{Fault, Tables, View};
use parking_lot::Mutex;
use receipt::ReceiptLevel;
use tlog::{LeafIndex, TreeSize};
use tokio::sync::{Notify, oneshot};
use tokio::time::timeout;

use crate::cosigning::receipts::{ReceiptLookup, build};
use crate::{Core, ReadError};

/// Up to this many receipts are built on the current thread.
const MAX_INLINE: usize = 4;

type Waiters = BTreeMap<LeafIndex, Vec<oneshot::Sender<Bytes>>>;

#[derive(Debug, Default)]
pub(crate) struct AwaitedReceipts {
    waiters: Mutex<Waiters>,
    /// Notified when a caller was added, because its leaf may already be covered.
    added: Notify,
    /// Each caller holds a clone from the arrival of its note to the answer.
    callers: Arc<()>,
}

impl AwaitedReceipts {
    /// Counts a caller until the result is dropped.
    pub(super) fn register_caller(&self) -> Arc<()> {
        Arc::clone(&self.callers)
    }

    /// Whether a caller waits for a receipt, or will when its note is recorded.
    pub(crate) fn has_callers(&self) -> bool {
        Arc::strong_count(&self.callers) > 1
    }

    fn add(&self, leaf: LeafIndex) -> oneshot::Receiver<Bytes> {
        let (sender, receiver) = oneshot::channel();
        self.waiters.lock().entry(leaf).or_default().push(sender);
        self.added.notify_one();
        receiver
    }

    /// Removes and returns the callers whose leaves are in a tree of this size.
    fn take_within(&self, size: TreeSize) -> Waiters {
        let mut waiters = self.waiters.lock();
        let uncovered_waiters = waiters.split_off(&LeafIndex::new(size.get()));
        std::mem::replace(&mut *waiters, uncovered_waiters)
    }

    /// Adds callers again, except those that have given up.
    fn put_back(&self, leaf: LeafIndex, mut senders: Vec<oneshot::Sender<Bytes>>) {
        senders.retain(|sender| !sender.is_closed());
        if !senders.is_empty() {
            let mut waiters = self.waiters.lock();
            waiters.entry(leaf).or_default().append(&mut senders);
        }
    }
}

/// Waits for the receipt of a leaf for at most `max_wait`; `None` if it is not available by then.
pub(super) async fn wait_for(core: &Core, leaf: LeafIndex, max_wait: Duration) -> Option<Bytes> {
    let receipt = core.awaited_receipts.add(leaf);
    tokio::select! {
        received = timeout(max_wait, receipt) => received.ok()?.ok(),
        () = core.fatal_error.wait() => None,
    }
}

/// Sends receipts to waiting callers for as long as the node runs.
pub(crate) async fn deliver_receipts(core: Arc<Core>) {
    let mut published = core.disk.checkpoints.watch();
    let mut applied = core.replica.applied_watch();
    loop {
        published.mark_unchanged();
        let size = TreeSize::new(applied.borrow_and_update().tree_size);
        // This is the newest checkpoint that this node has applied, not the newest of all. Under load, a node may
        // always be slightly behind.
        let covered_size = core.disk.checkpoints.newest_size_within(size);
        let due_waiters = core.awaited_receipts.take_within(covered_size);
        if !due_waiters.is_empty() {
            send_receipts(&core, due_waiters).await;
        }
        tokio::select! {
            changed = published.changed() => if changed.is_err() { return },
            changed = applied.changed() => if changed.is_err() { return },
            () = core.awaited_receipts.added.notified() => {}
        }
    }
}

/// Builds the receipts of covered leaves. The receipt of a manifest may need a later checkpoint than the first.
async fn send_receipts(core: &Arc<Core>, due_waiters: Waiters) {
    let result = if due_waiters.len() <= MAX_INLINE {
        core.read_on_this_thread(|core, tables| send_each(core, &View::new(tables), due_waiters))
            .map_err(ReadError::from)
    } else {
        core.read(|core, view| send_each(core, view, due_waiters))
            .await
    };
    // The note is recorded nevertheless. Its caller gets the outcome without a receipt.
    if let Err(error) = result {
        tracing::error!(%error, "receipts could not be made");
    }
}

fn send_each<T: Tables>(core: &Core, view: &View<'_, T>, due: Waiters) -> Result<(), Fault> {
    for (leaf, senders) in due {
        if let ReceiptLookup::Receipt(receipt) = build(core, view, leaf, ReceiptLevel::Receipt)? {
            for sender in senders {
                // This fails if the caller has given up. It can request the receipt again.
                let _ = sender.send(receipt.clone());
            }
        } else {
            core.awaited_receipts.put_back(leaf, senders);
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_leaves_that_are_covered_are_taken_out() {
        let awaited = AwaitedReceipts::default();
        let leaves = [3, 4, 5].map(LeafIndex::new);
        let _receivers = leaves.map(|leaf| awaited.add(leaf));
        let due_waiters = awaited.take_within(TreeSize::new(5));
        assert!(due_waiters.keys().eq(&leaves[..2]));
        assert!(awaited.waiters.lock().keys().eq(&leaves[2..]));
    }

    #[test]
    fn awaited_receipts_forget_callers_that_gave_up() {
        let awaited = AwaitedReceipts::default();
        let leaf = LeafIndex::new(3);
        let receiver = awaited.add(leaf);
        let abandoned_waiter = awaited.add(leaf);
        drop(abandoned_waiter);
        for (leaf, senders) in awaited.take_within(TreeSize::new(4)) {
            awaited.put_back(leaf, senders);
        }
        assert_eq!(awaited.waiters.lock().get(&leaf).map(Vec::len), Some(1));
        drop(receiver);
    }
}
