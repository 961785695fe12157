//! Makes sure that no file of this node keeps data that headquarters has ordered to erase.
//!
//! The entry in the log deletes rows, and every node applies it. But files still contain the deleted rows and old
//! entries. So each node then rewrites its databases, in this order:
//!
//! ```text
//! the state's files      without the deleted rows
//! a snapshot of them     replaces the previous one
//! the Raft log           cut off up to that snapshot, and its files rewritten
//! damaged states         deleted
//! photographs            deleted, except those that were announced since
//! ```
//! A mark next to the state's files records that this is done. A state from another node has no such mark. So a node
//! that was stopped or is new does the same after it has caught up.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use headquarters::{Headquarters, NodeDeletion};
use ledger::{Fault, Tables};
use replica::ReplicaStatus;
use store::StateDb;
use tlog::b64;
use tokio::time::{sleep, timeout};

use super::work::{RemainingWork, read, wait_for_check};
use crate::Core;

const CHECK_INTERVAL: Duration = Duration::from_secs(1);

/// How long consensus may take to make a snapshot, and to cut off the log.
const SNAPSHOT_TIMEOUT: Duration = Duration::from_secs(5);

/// The pause between two looks at the snapshots' folders.
const POLL_PAUSE: Duration = Duration::from_millis(50);

/// Why the data is not erased yet. The node tries again.
#[derive(Debug, thiserror::Error)]
enum EraseError {
    #[error("old rows are still being read")]
    StillRead,
    #[error("consensus did not make a snapshot in time")]
    NoSnapshot,
    #[error("the log is kept for a node that lacks it")]
    LogKept,
    #[error("the node is stopping")]
    Interrupted,
    #[error(transparent)]
    Replica(#[from] replica::Error),
    #[error(transparent)]
    Disk(#[from] store::Error),
}

pub(crate) async fn run(core: Arc<Core>) {
    let mut applied = core.replica.applied_watch();
    loop {
        let remaining = erase_if_ordered(&core).await;
        wait_for_check(&mut applied, CHECK_INTERVAL, remaining).await;
    }
}

async fn erase_if_ordered(core: &Arc<Core>) -> RemainingWork {
    let Ok(Some(erasure)) = read(core, |hq| hq.deletions()).await else {
        return RemainingWork::Done;
    };
    let state = core.replica.state().database();
    if is_erased(&state, erasure.times) {
        return RemainingWork::Done;
    }
    match erase(core, &state, erasure.times).await {
        Ok(()) => {
            tracing::info!("erased data of headquarters has been removed from this disk");
            RemainingWork::Done
        }
        Err(error) => {
            tracing::debug!(%error, "erased data has not been removed from this disk yet");
            RemainingWork::Pending
        }
    }
}

/// The last erasure, and whether this node's files still contain its data.
pub(crate) fn last_erasure<T: Tables>(
    core: &Core,
    hq: &Headquarters<'_, T>,
) -> Result<Option<NodeDeletion>, Fault> {
    let erasure = hq.deletions()?;
    Ok(erasure.map(|erasure| NodeDeletion {
        node: core.whoami.id.clone(),
        times: erasure.times,
        at: erasure.at,
        is_off_disk: is_erased(&core.replica.state().database(), erasure.times),
    }))
}

fn is_erased(state: &StateDb, erasure_count: u64) -> bool {
    let mark = state.erasure_mark();
    mark.is_ok_and(|mark| mark.is_some_and(|mark| mark == erasure_count.to_string().as_bytes()))
}

async fn erase(
    core: &Arc<Core>,
    state: &Arc<StateDb>,
    erasure_count: u64,
) -> Result<(), EraseError> {
    // The deletions must be in the database before it is rewritten.
    let database = Arc::clone(state);
    run_rewrite(core, move |core| {
        core.replica.state().write_pending()?;
        database.rewrite_files()
    })
    .await?;
    truncate_log(core).await?;
    run_rewrite(core, |core| core.disk.log.rewrite_files()).await?;

    let images = read(core, |hq| hq.images()).await;
    let images = images.map_err(|_fatal| EraseError::Interrupted)?;
    let hashes = images.iter().filter_map(|it| b64::decode_hash(&it.hash));
    let to_keep: BTreeSet<[u8; 32]> = hashes.map(|hash| *hash.as_bytes()).collect();
    let state = Arc::clone(state);
    run_disk_io(core, move |core| {
        core.disk.directory.delete_states_set_aside()?;
        core.metrics.states_set_aside.set(0);
        core.disk.images.retain(&to_keep)?;
        state.set_erasure_mark(erasure_count.to_string().as_bytes())
    })
    .await
}

/// Makes a snapshot of the rewritten state, and cuts off the log up to it.
async fn truncate_log(core: &Arc<Core>) -> Result<(), EraseError> {
    let old_snapshots = snapshots(core).await?;
    let last_applied = core.replica.status().applied_index.unwrap_or_default();
    core.replica.request_snapshot().await?;
    if !wait_for_status(core, |status| status.snapshot_index >= Some(last_applied)).await {
        return Err(EraseError::NoSnapshot);
    }
    core.replica.purge_log(last_applied).await?;
    if !wait_for_status(core, |status| status.purged_index >= Some(last_applied)).await {
        // A leader keeps entries for a follower that is down. The next leader sends that follower a snapshot instead.
        if core.is_leader() {
            core.replica.transfer_leadership().await?;
        }
        return Err(EraseError::LogKept);
    }
    // The status does not show a new snapshot that ends at the same entry as the old one, so it may still be in the
    // making. And a snapshot that is being sent to another node is kept until the transfer ends.
    let replacement = async {
        while !snapshots(core).await?.is_disjoint(&old_snapshots) {
            sleep(POLL_PAUSE).await;
        }
        Ok(())
    };
    let replacement = timeout(SNAPSHOT_TIMEOUT, replacement).await;
    replacement.unwrap_or(Err(EraseError::StillRead))
}

/// Waits until the replica's status satisfies the condition. Returns false if that takes too long.
async fn wait_for_status(core: &Core, condition: impl Fn(&ReplicaStatus) -> bool + Send) -> bool {
    let status_wait = core.replica.wait_for_status(condition);
    timeout(SNAPSHOT_TIMEOUT, status_wait).await.is_ok()
}

async fn snapshots(core: &Arc<Core>) -> Result<BTreeSet<PathBuf>, EraseError> {
    run_disk_io(core, |core| core.disk.directory.list_snapshots()).await
}

async fn run_rewrite(
    core: &Arc<Core>,
    work: impl FnOnce(&Core) -> Result<bool, store::Error> + Send + 'static,
) -> Result<(), EraseError> {
    let is_rewritten = run_disk_io(core, work).await?;
    is_rewritten.then_some(()).ok_or(EraseError::StillRead)
}

async fn run_disk_io<T: Send + 'static>(
    core: &Arc<Core>,
    work: impl FnOnce(&Core) -> Result<T, store::Error> + Send + 'static,
) -> Result<T, EraseError> {
    let result = core.run_blocking(work).await;
    Ok(result.map_err(|_interrupted| EraseError::Interrupted)??)
}
