//! Headquarters' work on this node: brings commands into the log, and reads the recorded work.
//!
//! A command takes the same path as a note. It is forwarded once to the leader and stored by a majority, and then every
//! node applies it (crate [`headquarters`]). Images are stored outside the log: [`images`](super::images).

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures::future::BoxFuture;
use headquarters::{Command, DeskReply, Headquarters, Queue, QueueView, Refusal};
use ledger::{Fault, Tables, View};
use replica::AppliedPosition;
use replica::rocks::TablesSnapshot;
use tlog::TreeSize;
use tokio::sync::watch;
use tokio::time::sleep;

use crate::consensus::read_barrier;
use crate::submission::{RecordError, check_log_is_open, run_on_leader, unavailable};
use crate::{Core, ReadError, ReadPriority};

/// Brings a command from a caller to its answer. Only commands that the state accepts are proposed, so that invalid
/// cards, sessions and signatures cost a check and never a log entry.
pub(crate) fn submit<'a>(
    core: &'a Arc<Core>,
    command: &'a Command,
) -> BoxFuture<'a, Result<DeskReply, RecordError>> {
    Box::pin(async move {
        if find_refusal(core, command).await?.is_some() {
            // This node may not have applied a card, a session or a key that the other nodes already have.
            let result = read_barrier::wait(core).await;
            result.map_err(|error| unavailable(core, error.to_string()))?;
            if let Some(refusal) = find_refusal(core, command).await? {
                return Ok(DeskReply::Refused(refusal));
            }
        }
        record(core, command).await
    })
}

async fn find_refusal(core: &Arc<Core>, command: &Command) -> Result<Option<Refusal>, RecordError> {
    let command = serde_json::to_vec(command).unwrap_or_default();
    let now = core.now().get();
    let check = core.read_tables(ReadPriority::High, move |_, tables| {
        headquarters::find_refusal(tables, now, &command)
    });
    check.await.map_err(RecordError::stopped)
}

/// Brings a command to its answer, on whichever node leads.
pub(crate) fn record<'a>(
    core: &'a Arc<Core>,
    command: &Command,
) -> BoxFuture<'a, Result<DeskReply, RecordError>> {
    let command = Bytes::from(serde_json::to_vec(command).unwrap_or_default());
    Box::pin(async move {
        check_log_is_open(core)?;
        let local = || propose(core, command.clone());
        let remote = |peer| core.peer_calls.forward_desk_command(peer, command.clone());
        run_on_leader(core, local, remote).await
    })
}

/// Proposes a command on this node, which must be the leader.
pub(crate) async fn propose(core: &Arc<Core>, command: Bytes) -> Result<DeskReply, replica::Error> {
    let time = core.command_time();
    core.replica.propose_headquarters(time, command).await
}

/// Whether a check of headquarters' work has left something to do.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum RemainingWork {
    Pending,
    Done,
}

/// Waits until the next check is due: after a pause, and if nothing is left to do, also until new entries were applied.
pub(super) async fn wait_for_check(
    applied: &mut watch::Receiver<AppliedPosition>,
    pause: Duration,
    remaining: RemainingWork,
) {
    sleep(pause).await;
    if remaining == RemainingWork::Done {
        // This fails when consensus ends, and with it this node.
        let _ended = applied.changed().await;
    }
}

#[derive(Debug)]
pub(crate) struct WaitingWork {
    pub(crate) queues: Vec<QueueView>,
    /// For how long no program has read the mailbox, in seconds; `None` if there is no mailbox.
    pub(crate) mailbox_idle_seconds: Option<u64>,
}

/// Reads the waiting work. Units under review in the ledger count as waiting, unless a reviewer is working on them.
pub(crate) fn waiting_work(core: &Core, tables: &TablesSnapshot<'_>) -> Result<WaitingWork, Fault> {
    let hq = Headquarters::new(tables, core.now().get());
    let mut queues = hq.queues()?;
    let review = queues.iter_mut().find(|queue| queue.queue == Queue::Review);
    if let Some(review) = review.filter(|_| hq.was_used().unwrap_or(false)) {
        let held_units = View::new(tables).unit_counts()?.held;
        // `review.held` counts the items that reviewers are working on.
        review.waiting = review.waiting.max(held_units.saturating_sub(review.held));
        let is_unattended = held_units > 0 && review.held == 0;
        let unattended_for = core
            .observations()
            .track_unattended_reviews(is_unattended, core.uptime());
        let unattended_for = unattended_for.map(|time| time.as_secs());
        review.oldest_seconds = review.oldest_seconds.max(unattended_for);
    }
    Ok(WaitingWork {
        queues,
        mailbox_idle_seconds: match hq.mailbox_silent_seconds()? {
            None => mailbox_idle_since_recovery(core, tables, &hq)?,
            idle_seconds => idle_seconds,
        },
    })
}

/// For how long no program has read the mailbox since the log was recovered, in seconds. The previous log may have had
/// such a program, but the new log has no record of it.
fn mailbox_idle_since_recovery<T: Tables>(
    core: &Core,
    tables: &T,
    hq: &Headquarters<'_, T>,
) -> Result<Option<u64>, Fault> {
    let view = View::new(tables);
    if view.manifests()?.len() < 2 || !hq.mailbox_never_signed_in()? {
        return Ok(None);
    }
    let first_manifest = view.manifest_at(TreeSize::new(1))?;
    let active = core.manifests.current(&view)?;
    let (Some(first_manifest), Some(active)) = (first_manifest, active) else {
        return Ok(None);
    };
    let since = active.manifest.header.time.get();
    let is_recovered = active.manifest.origin != first_manifest.origin;
    Ok(is_recovered.then(|| core.now_seconds().saturating_sub(since)))
}

/// Reads headquarters' work as this node has applied it.
pub(crate) fn read<T: Send + 'static>(
    core: &Arc<Core>,
    work: impl FnOnce(&Headquarters<'_, TablesSnapshot<'_>>) -> Result<T, Fault> + Send + 'static,
) -> BoxFuture<'static, Result<T, ReadError>> {
    core.read_tables(ReadPriority::High, move |core, tables| {
        work(&Headquarters::new(tables, core.now().get()))
    })
}
