//! Receives snapshots from a leader, and sends them to members that have lost their state.

use std::sync::Arc;

use futures::stream::{self, BoxStream, Stream, StreamExt};
use openraft::async_runtime::WatchReceiver;
use parking_lot::Mutex;
use tokio::sync::{Notify, OwnedMutexGuard};
use tokio::time::timeout;

use proto::raft;

use super::Inbound;
use crate::error::RefusedMessage::{self, Invalid};
use crate::interfaces::State;
use crate::snapshot::{self, ReceivedSnapshot};
use crate::types::{LogId, Snapshot, Vote};
use crate::wire;

impl<S: State> Inbound<S> {
    /// Receives a snapshot from a leader. Answers when everything that it covers is on this node's
    /// disk. If the call is dropped, the snapshot is either discarded or installed completely.
    pub async fn snapshot<E>(
        &self,
        from: u64,
        frames: impl Stream<Item = Result<raft::SnapshotFrame, E>> + Send,
    ) -> Result<raft::SnapshotResponse, RefusedMessage> {
        if from == self.inner.config.ordinal {
            return Err(Invalid("this node called itself"));
        }
        let Some(superseded_signal) = self.inner.incoming.begin(from) else {
            return Err(Invalid("another snapshot is being received"));
        };
        // The stream ends only between frames, so that a write in progress is finished first.
        let frames = frames.take_until(superseded_signal.notified());
        let install = async {
            let guard = Arc::clone(&self.inner.incoming.slot).lock_owned().await;
            let state = Arc::clone(&self.inner.state);
            // The cluster may have committed more than this, which is all that this node knows of.
            let last_committed = self.inner.raft.metrics().borrow_watched().local_committed;
            let check = |header| snapshot::check_sent_header(header, from, last_committed);
            let received =
                snapshot::receive(state, self.inner.config.executor, frames, check).await?;
            self.install(received, guard).await
        };
        let result = timeout(self.inner.config.snapshot_deadline, install).await;
        result.unwrap_or(Err(Invalid("a snapshot that took too long")))
    }

    /// Gives a snapshot to consensus. An installation that has begun continues if the call is
    /// dropped, for example because the sender's stream was reset. So a separate task waits for it
    /// and keeps the lock until the installation is over: no other snapshot is accepted before
    /// that.
    async fn install(
        &self,
        received: ReceivedSnapshot<Vote, S::Image>,
        guard: OwnedMutexGuard<()>,
    ) -> Result<raft::SnapshotResponse, RefusedMessage> {
        let vote = received.header;
        let last = received.meta.last_log_id;
        let snapshot = Snapshot {
            meta: received.meta,
            snapshot: received.image,
        };
        let raft = self.inner.raft.clone();
        let rng = Arc::clone(&self.inner.rng);
        let installing = tokio::spawn(async move {
            let install = raft.install_full_snapshot(vote, snapshot);
            let answer = rng.run_seeded(install).await;
            drop(guard);
            answer
        });
        let answer = installing.await.map_err(|_| RefusedMessage::Stopped)?;
        let answer = answer.map_err(|_| RefusedMessage::Stopped)?;
        if answer.vote == vote {
            // openraft answers at once if the snapshot is not newer than what is committed here,
            // although those entries may not be on disk yet. The leader relies on them being on
            // disk.
            let index = last.map(|last| last.index);
            self.inner.watermark.until_durable(index).await;
        }
        Ok(raft::SnapshotResponse {
            vote: Some(wire::encode_vote(&answer.vote)),
        })
    }

    /// Sends a snapshot to a member that has lost its state. Frames are made as fast as the caller
    /// takes them and are not queued here. The whole must not take longer than `snapshot_deadline`.
    pub async fn fetch_snapshot(
        &self,
        from: u64,
        request: raft::FetchSnapshotRequest,
    ) -> Result<BoxStream<'static, Result<raft::SnapshotFrame, RefusedMessage>>, RefusedMessage>
    {
        if from == self.inner.config.ordinal {
            return Err(Invalid("this node called itself"));
        }
        let build = self.snapshot_covering(request.reach);
        let built = timeout(self.inner.config.snapshot_deadline, build).await;
        let snapshot = built.unwrap_or(Err(RefusedMessage::SnapshotNotApplied))?;
        let header = snapshot::header(None, &snapshot.meta);
        let image = snapshot.snapshot;
        let failure = snapshot::ErrorSlot::default();
        let executor = self.inner.config.executor;
        let frames = snapshot::frames(header, image, executor, Arc::clone(&failure));
        let failed = stream::once(async move {
            let failed = failure.lock().take();
            failed.map(|error| Err(RefusedMessage::Storage(error.to_string())))
        });
        Ok(frames
            .map(Ok)
            .chain(failed.filter_map(futures::future::ready))
            .take_until(tokio::time::sleep(self.inner.config.snapshot_deadline))
            .boxed())
    }

    /// The current snapshot, or a new one if the current one does not cover the log up to `min_index`.
    async fn snapshot_covering(
        &self,
        min_index: u64,
    ) -> Result<Snapshot<S::Image>, RefusedMessage> {
        let covers = |last: Option<LogId>| last.is_some_and(|last| last.index >= min_index);
        let current = || async {
            let call = self.inner.rng.run_seeded(self.inner.raft.get_snapshot());
            let current = call.await.map_err(|_| RefusedMessage::Stopped)?;
            Ok::<_, RefusedMessage>(current.filter(|snapshot| covers(snapshot.meta.last_log_id)))
        };
        if let Some(snapshot) = current().await? {
            return Ok(snapshot);
        }
        let mut metrics = self.inner.raft.metrics();
        if !covers(metrics.borrow_watched().last_applied) {
            return Err(RefusedMessage::SnapshotNotApplied);
        }
        let trigger = self.inner.raft.trigger();
        let build = self.inner.rng.run_seeded(trigger.snapshot());
        build.await.map_err(|_| RefusedMessage::Stopped)?;
        while !covers(metrics.borrow_watched().snapshot) {
            let changed = metrics.changed().await;
            changed.map_err(|_| RefusedMessage::Stopped)?;
        }
        current().await?.ok_or(RefusedMessage::SnapshotNotApplied)
    }
}

/// Incoming snapshots, one at a time, because a state has room for only one.
#[derive(Debug, Default)]
pub(crate) struct IncomingSnapshots {
    /// Locked while a snapshot is received, and until it is installed.
    slot: Arc<tokio::sync::Mutex<()>>,
    sender: Mutex<Option<Sender>>,
}

/// The node whose snapshot began last.
#[derive(Debug)]
struct Sender {
    from: u64,
    superseded: Arc<Notify>,
}

impl IncomingSnapshots {
    /// Begins to receive a snapshot from a node, unless another node's is in progress. The returned
    /// [`Notify`] fires when this snapshot is superseded. A node that begins again has given up its
    /// earlier transfer, which may hang on a broken connection until its deadline.
    fn begin(&self, from: u64) -> Option<Arc<Notify>> {
        let mut sender = self.sender.lock();
        if let Some(previous) = &*sender {
            if previous.from == from {
                previous.superseded.notify_one();
            } else if self.slot.try_lock().is_err() {
                return None;
            }
        }
        let superseded_signal = Arc::new(Notify::new());
        *sender = Some(Sender {
            from,
            superseded: Arc::clone(&superseded_signal),
        });
        Some(superseded_signal)
    }
}

#[cfg(test)]
mod tests;
