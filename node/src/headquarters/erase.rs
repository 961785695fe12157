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
#![expect(
    clippy::redundant_closure_for_method_calls,
    reason = "a closure accepts any lifetime, but the path of a method only one"
)]

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use headquarters::{ForgottenHere, Headquarters};
use ledger::{Fault, Tables};
use note::b64;
use replica::ReplicaStatus;
use store::StateDb;
use tokio::time::{sleep, timeout};

use super::work::{RemainingWork, next_look, read};
use crate::Core;

/// The interval between two checks.
const PERIOD: Duration = Duration::from_secs(1);

/// How long consensus may take to make a snapshot, and to cut off the log.
const PATIENCE: Duration = Duration::from_secs(5);

/// The pause between two looks at the snapshots' folders.
const PAUSE: Duration = Duration::from_millis(50);

/// Why the data is not erased yet. The node tries again.
#[derive(Debug, thiserror::Error)]
enum NotErased {
    #[error("old rows are still being read")]
    StillRead,
    #[error("consensus did not make a snapshot in time")]
    NoSnapshot,
    #[error("the log is kept for a node that lacks it")]
    LogKept,
    #[error("the node is stopping")]
    CutShort,
    #[error(transparent)]
    Replica(#[from] replica::Error),
    #[error(transparent)]
    Disk(#[from] store::Error),
}

/// Checks for as long as the node runs.
pub(crate) async fn run(core: Arc<Core>) {
    let mut applied = core.replica.applied_watch();
    loop {
        let left = erase_if_ordered(&core).await;
        next_look(&mut applied, PERIOD, left).await;
    }
}

async fn erase_if_ordered(core: &Arc<Core>) -> RemainingWork {
    let Ok(Some(forgotten)) = read(core, |work| work.forgotten()).await else {
        return RemainingWork::Nothing;
    };
    let state = core.replica.state().database();
    if is_erased(&state, forgotten.times) {
        return RemainingWork::Nothing;
    }
    match erase(core, &state, forgotten.times).await {
        Ok(()) => {
            tracing::info!("erased data of headquarters has been removed from this disk");
            RemainingWork::Nothing
        }
        Err(error) => {
            tracing::debug!(%error, "erased data has not been removed from this disk yet");
            RemainingWork::Something
        }
    }
}

/// The last erasure, and whether this node's files still contain its data.
pub(crate) fn forgotten_here<T: Tables>(
    core: &Core,
    work: &Headquarters<'_, T>,
) -> Result<Option<ForgottenHere>, Fault> {
    let forgotten = work.forgotten()?;
    Ok(forgotten.map(|forgotten| ForgottenHere {
        node: core.whoami.id.clone(),
        times: forgotten.times,
        at: forgotten.at,
        is_off_disk: is_erased(&core.replica.state().database(), forgotten.times),
    }))
}

fn is_erased(state: &StateDb, times: u64) -> bool {
    let mark = state.erased();
    mark.is_ok_and(|mark| mark.is_some_and(|mark| mark == times.to_string().as_bytes()))
}

async fn erase(core: &Arc<Core>, state: &Arc<StateDb>, times: u64) -> Result<(), NotErased> {
    // The deletions must be in the database before it is rewritten.
    let (rows, rewriting) = (Arc::clone(core.replica.state()), Arc::clone(state));
    rewritten(move || rows.write().and_then(|()| rewriting.rewrite())).await?;
    cut_log(core).await?;
    let log = Arc::clone(&core.disk.log);
    rewritten(move || log.rewrite()).await?;

    let announced = read(core, |work| work.images()).await;
    let announced = announced.map_err(|_fatal| NotErased::CutShort)?;
    let kept = announced
        .iter()
        .filter_map(|image| Some(*b64::decode_hash(&image.hash)?.as_bytes()));
    let kept: BTreeSet<[u8; 32]> = kept.collect();
    let (disk, state) = (Arc::clone(core), Arc::clone(state));
    on_disk(move || {
        disk.disk.directory.delete_states_set_aside()?;
        disk.metrics.states_set_aside.set(0);
        disk.disk.images.retain(&kept)?;
        state.set_erased(times.to_string().as_bytes())
    })
    .await
}

/// Makes a snapshot of the rewritten state, and cuts off the log up to it.
async fn cut_log(core: &Arc<Core>) -> Result<(), NotErased> {
    let old = snapshots(core).await?;
    let upto = core.replica.status().applied.unwrap_or_default();
    core.replica.snapshot().await?;
    reached(core, |status| status.snapshot >= Some(upto))
        .await
        .ok_or(NotErased::NoSnapshot)?;
    core.replica.cut_log(upto).await?;
    if reached(core, |status| status.purged >= Some(upto))
        .await
        .is_none()
    {
        // A leader keeps entries for a follower that is down. The next leader sends that follower a snapshot instead.
        if core.leads() {
            core.replica.transfer_leadership().await?;
        }
        return Err(NotErased::LogKept);
    }
    // The status does not show a new snapshot that ends at the same entry as the old one, so it may still be in the
    // making. And a snapshot that is being sent to another node is kept until the transfer ends.
    let replaced = async {
        while !snapshots(core).await?.is_disjoint(&old) {
            sleep(PAUSE).await;
        }
        Ok(())
    };
    let replaced = timeout(PATIENCE, replaced).await;
    replaced.unwrap_or(Err(NotErased::StillRead))
}

/// Waits until the replica's status satisfies the condition; `None` if that takes too long.
async fn reached(core: &Core, is_there: impl Fn(&ReplicaStatus) -> bool + Send) -> Option<()> {
    timeout(PATIENCE, core.replica.reached(is_there)).await.ok()
}

/// The folders of the snapshots on this disk.
async fn snapshots(core: &Arc<Core>) -> Result<BTreeSet<PathBuf>, NotErased> {
    let core = Arc::clone(core);
    on_disk(move || core.disk.directory.snapshots_kept()).await
}

async fn rewritten(
    work: impl FnOnce() -> Result<bool, store::Error> + Send + 'static,
) -> Result<(), NotErased> {
    if on_disk(work).await? {
        Ok(())
    } else {
        Err(NotErased::StillRead)
    }
}

async fn on_disk<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, store::Error> + Send + 'static,
) -> Result<T, NotErased> {
    let done = crate::process::blocking::run(work).await;
    Ok(done.map_err(|_cut_short| NotErased::CutShort)??)
}
