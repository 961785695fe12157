//! The leader sends the newest published checkpoint to every other node, so that each can issue receipts. A node that
//! was slow or unreachable gets only the newest one, not all that it missed.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::sync::Arc;
use std::time::Duration;

use replica::Role;
use tlog::{SignedCheckpoint, TreeSize};
use tokio::sync::Notify;
use tokio::task::{JoinError, JoinSet};
use tokio::time::{Instant, sleep, sleep_until};

use crate::Core;
use crate::cosigning::checkpoints::Checkpoints;

/// The pause before a checkpoint is sent again to a node that did not accept it.
const RETRY_PAUSE: Duration = Duration::from_millis(200);

/// The pause between two checkpoints for a node that has no callers, or that could complete the newest one itself
/// ([`gossip::complete_checkpoint`](crate::cosigning::gossip::complete_checkpoint)).
const IDLE_PAUSE: Duration = Duration::from_millis(200);

/// How long a node that was asked to cosign gets to complete the checkpoint itself, before it is sent the leader's.
const GRACE: Duration = Duration::from_millis(10);

/// The cluster size at which two nodes are a majority.
const SMALL_CLUSTER: usize = 3;

pub(crate) async fn run(core: Arc<Core>) {
    let mut newest = core.disk.checkpoints.watch();
    let mut status = core.replica.status_watch();
    let mut transfers = Transfers::default();
    loop {
        let checkpoint = newest.borrow_and_update().clone();
        let leads = status.borrow_and_update().role == Role::Leader;
        let to_send = checkpoint.filter(|_| leads);
        let next_send_at = to_send.and_then(|checkpoint| transfers.send_due(&core, &checkpoint));
        tokio::select! {
            changed = newest.changed() => if changed.is_err() { return },
            changed = status.changed() => if changed.is_err() { return },
            Some(result) = transfers.sends.join_next() => transfers.finish(result),
            () = sleep_until(next_send_at.unwrap_or_else(Instant::now)), if next_send_at.is_some() => {}
        }
    }
}

/// The pause before a flush. A power failure can lose the checkpoints published in this time.
const FLUSH_PAUSE: Duration = Duration::from_secs(1);

/// Writes published checkpoints at once, and makes them durable after a pause. Nothing waits for this; `checkpoints.rs`
/// explains why.
pub(crate) async fn flush(core: Arc<Core>) {
    let written = Notify::new();
    let write_loop = async {
        loop {
            core.disk.checkpoints.wait_for_insert().await;
            run_disk_io(&core, Checkpoints::write).await;
            written.notify_one();
        }
    };
    let flush_loop = async {
        loop {
            written.notified().await;
            sleep(FLUSH_PAUSE).await;
            run_disk_io(&core, Checkpoints::flush).await;
        }
    };
    tokio::select! { () = write_loop => {}, () = flush_loop => {} }
}

async fn run_disk_io(core: &Arc<Core>, work: fn(&Checkpoints) -> io::Result<()>) {
    let task = core.run_blocking(move |core| work(&core.disk.checkpoints));
    if let Ok(Err(error)) = task.await {
        tracing::error!(%error, "the published checkpoints could not be written to disk");
        core.fail_on_disk_error(&error);
    }
}

/// The checkpoint that each node has, and the transfers in progress: at most one for each node.
#[derive(Default)]
struct Transfers {
    sends: JoinSet<(u64, Option<Arc<SignedCheckpoint>>)>,
    deliveries: BTreeMap<u64, Delivery>,
    /// For each node: the oldest tree that it has not completed yet, and the end of its [`GRACE`].
    grace_deadlines: BTreeMap<u64, (TreeSize, Instant)>,
    /// The nodes whose last transfer failed.
    unreachable: BTreeSet<u64>,
}

enum Delivery {
    InFlight,
    Done {
        newest: Option<Arc<SignedCheckpoint>>,
        since: Instant,
    },
}

impl Transfers {
    /// Sends the checkpoint to every node that is due. Returns when the next node is due.
    fn send_due(
        &mut self,
        core: &Arc<Core>,
        checkpoint: &Arc<SignedCheckpoint>,
    ) -> Option<Instant> {
        let mut next_send_at: Option<Instant> = None;
        let peers = core.other_members();
        let is_small = peers.len() < SMALL_CLUSTER;
        let now = Instant::now();
        let size = checkpoint.checkpoint().size;
        // If a node is unreachable, the other could be the last survivor, so it gets every checkpoint at once.
        let all_reached = peers.iter().all(|(id, _)| !self.unreachable.contains(id));
        for (peer, node) in peers {
            let has_completed =
                |size| is_small && core.peer_completions.has_completed(&node.name, size);
            let grace = self.grace_deadlines.get(&peer);
            if grace.is_some_and(|(size, _)| has_completed(*size)) {
                self.grace_deadlines.remove(&peer);
            }
            match self.deliveries.get(&peer) {
                Some(Delivery::InFlight) => continue,
                Some(Delivery::Done { newest, since }) => {
                    if newest.as_ref() == Some(checkpoint) {
                        continue;
                    }
                    let send_at = if has_completed(size) {
                        *since + IDLE_PAUSE
                    } else if is_small && core.peer_completions.was_requested(size) {
                        let grace = self.grace_deadlines.entry(peer);
                        let (_, deadline) = *grace.or_insert((size, now + GRACE));
                        deadline
                    } else if is_small
                        && all_reached
                        && !core.peer_completions.may_await_receipt(peer, core.uptime())
                    {
                        *since + IDLE_PAUSE
                    } else {
                        now
                    };
                    if newest.is_some() && now < send_at {
                        next_send_at = Some(next_send_at.unwrap_or(send_at).min(send_at));
                        continue;
                    }
                }
                None => {}
            }
            self.deliveries.insert(peer, Delivery::InFlight);
            let core = Arc::clone(core);
            let checkpoint = Arc::clone(checkpoint);
            self.sends.spawn(async move {
                let bytes = checkpoint.to_bytes().into();
                if core.peer_calls.publish(peer, bytes).await.is_ok() {
                    return (peer, Some(checkpoint));
                }
                sleep(RETRY_PAUSE).await;
                (peer, None)
            });
        }
        next_send_at
    }

    fn finish(&mut self, result: Result<(u64, Option<Arc<SignedCheckpoint>>), JoinError>) {
        if let Ok((peer, newest)) = result {
            if newest.is_some() {
                self.unreachable.remove(&peer);
            } else {
                self.unreachable.insert(peer);
            }
            let since = Instant::now();
            self.deliveries
                .insert(peer, Delivery::Done { newest, since });
        }
    }
}
