//! A busy leader proposes reports in batches.
//!
//! Writing the log, applying and cosigning cost almost as much for one report as for several. So while many reports
//! have no receipt yet, new ones wait for those receipts and are then proposed together. The batches grow with the
//! load. A leader that is not busy proposes each report at once.

use std::sync::Arc;
use std::time::Duration;

use futures::future::join_all;
use ledger::{Command, Outcome, RuleLevel};
use parking_lot::Mutex;
use tokio::sync::oneshot;
use tokio::time::timeout;

use crate::Core;

/// A leader is busy from this many entries without a receipt, times [`Core::latency_factor`]: entries that only wait
/// for the network are no load.
const BUSY_ENTRIES: u64 = 8;

/// The longest wait for earlier receipts. Reports are recorded even while too few nodes cosign.
const TIMEOUT: Duration = Duration::from_millis(250);

/// The commands that wait to be proposed together.
#[derive(Debug, Default)]
// INVARIANT: while it is not empty, one task of `propose_batch` is waiting to take it.
pub(crate) struct NextBatch(Mutex<Vec<Proposal>>);

#[derive(Debug)]
struct Proposal {
    command: Command,
    level: RuleLevel,
    outcome: oneshot::Sender<Result<Outcome, replica::Error>>,
}

/// Proposes a command, at once or with the next batch.
pub(super) async fn propose(
    core: &Arc<Core>,
    command: Command,
    level: RuleLevel,
) -> Result<Outcome, replica::Error> {
    let is_busy = pending_entries(core) >= BUSY_ENTRIES.saturating_mul(core.latency_factor)
        || !core.next_batch.0.lock().is_empty();
    // Nothing is signed while a recovery imports its copy, so each leaf would wait for the whole `TIMEOUT`.
    if !is_busy || core.is_recovering().is_ok_and(|it| it) {
        return core.replica.propose_with_level(command, level).await;
    }
    let (outcome, receiver) = oneshot::channel();
    let is_first = {
        let mut proposals = core.next_batch.0.lock();
        proposals.push(Proposal {
            command,
            level,
            outcome,
        });
        proposals.len() == 1
    };
    if is_first {
        // On its own thread, consensus cannot begin before it has the whole batch.
        let consensus = core.replica.runtime();
        consensus.spawn(propose_batch(Arc::clone(core)));
    }
    receiver.await.unwrap_or(Err(replica::Error::Unavailable {
        what: "the node is stopping",
    }))
}

/// The entries that are not applied yet, and the leaves that no published checkpoint covers.
pub(super) fn pending_entries(core: &Core) -> u64 {
    let applied = *core.replica.applied_watch().borrow();
    let last_index = core.replica.last_log_index().unwrap_or_default();
    let unapplied_count = last_index.saturating_sub(applied.log_index.unwrap_or_default());
    let published = core.disk.checkpoints.newest_size().get();
    unapplied_count.saturating_add(applied.tree_size.saturating_sub(published))
}

async fn propose_batch(core: Arc<Core>) {
    // Propose the batch even after a timeout or a change of leader. A former leader answers with `NotLeader`.
    let mut status = core.replica.status_watch();
    status.mark_unchanged();
    if core.is_leader() {
        tokio::select! {
            _ = timeout(TIMEOUT, wait_for_receipts(&core)) => {}
            _ = status.changed() => {}
        }
    }
    let batch = std::mem::take(&mut *core.next_batch.0.lock());
    let replica = &core.replica;
    let proposals = batch.into_iter().map(|proposal| async move {
        let outcome = replica.propose_with_level(proposal.command, proposal.level);
        // This fails if the caller has given up.
        let _ = proposal.outcome.send(outcome.await);
    });
    join_all(proposals).await;
}

/// Returns when all entries that are in the log now have their receipts. `None` if the node stops before that.
async fn wait_for_receipts(core: &Core) -> Option<()> {
    let last_index = core.replica.last_log_index();
    let mut applied = core.replica.applied_watch();
    let apply_wait = applied.wait_for(|applied| applied.log_index >= last_index);
    let size = apply_wait.await.ok()?.tree_size;
    let mut published = core.disk.checkpoints.watch();
    while core.disk.checkpoints.newest_size().get() < size {
        published.changed().await.ok()?;
    }
    Some(())
}
