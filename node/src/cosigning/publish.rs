//! The leader sends the newest published checkpoint to every other node, so that each can issue receipts. A node that
//! was slow or unreachable gets only the newest one, not all that it missed.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::sync::Arc;
use std::time::Duration;

use merkle::TreeSize;
use note::SignedCheckpoint;
use replica::Role;
use tokio::sync::Notify;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, sleep_until};

use crate::Core;
use crate::cosigning::checkpoints::Checkpoints;
use crate::process::blocking;

/// The pause before a checkpoint is sent again to a node that did not accept it.
const RETRY: Duration = Duration::from_millis(200);

/// The pause between two checkpoints for a node that has no callers, or that could complete the newest one itself
/// ([`gossip::complete`](crate::cosigning::gossip::complete)).
const PAUSE: Duration = Duration::from_millis(200);

/// How long a node that was asked to cosign gets to complete the checkpoint itself, before it is sent the leader's.
const GRACE: Duration = Duration::from_millis(10);

/// The cluster size at which two nodes are a majority.
const SMALL: usize = 3;

/// Publishes for as long as the node runs.
pub(crate) async fn run(core: Arc<Core>) {
    let mut newest = core.disk.checkpoints.watch();
    let mut status = core.replica.watch();
    let mut board = Transfers::default();
    loop {
        let checkpoint = newest.borrow_and_update().clone();
        let leads = status.borrow_and_update().role == Role::Leader;
        let offered = checkpoint.filter(|_| leads);
        let due = offered.and_then(|checkpoint| board.offer(&core, &checkpoint));
        tokio::select! {
            changed = newest.changed() => if changed.is_err() { return },
            changed = status.changed() => if changed.is_err() { return },
            Some(done) = board.sending.join_next() => board.sent(done),
            () = sleep_until(due.unwrap_or_else(Instant::now)), if due.is_some() => {}
        }
    }
}

/// The pause before a flush. A power failure can lose the checkpoints published in this time.
const FLUSH: Duration = Duration::from_secs(1);

/// Writes published checkpoints at once, and makes them durable after a pause. Nothing waits for this; `checkpoints.rs`
/// explains why.
pub(crate) async fn flush(core: Arc<Core>) {
    let written = Notify::new();
    let writing = async {
        loop {
            core.disk.checkpoints.kept().await;
            on_disk(&core, Checkpoints::write).await;
            written.notify_one();
        }
    };
    let flushing = async {
        loop {
            written.notified().await;
            sleep(FLUSH).await;
            on_disk(&core, Checkpoints::flush).await;
        }
    };
    tokio::select! { () = writing => {}, () = flushing => {} }
}

async fn on_disk(core: &Arc<Core>, work: fn(&Checkpoints) -> io::Result<()>) {
    let core_too = Arc::clone(core);
    if let Ok(Err(error)) = blocking::run(move || work(&core_too.disk.checkpoints)).await {
        tracing::error!(%error, "the published checkpoints could not be written to disk");
        core.disk_failed(&error);
    }
}

/// The checkpoint that each node has, and the transfers in progress: at most one for each node.
#[derive(Default)]
struct Transfers {
    sending: JoinSet<(u64, Option<Arc<SignedCheckpoint>>)>,
    nodes: BTreeMap<u64, Delivery>,
    /// For each node: the oldest tree that it has not completed yet, and the end of its [`GRACE`].
    awaited: BTreeMap<u64, (TreeSize, Instant)>,
    /// The nodes whose last transfer failed.
    unreached: BTreeSet<u64>,
}

enum Delivery {
    UnderWay,
    Has {
        newest: Option<Arc<SignedCheckpoint>>,
        since: Instant,
    },
}

impl Transfers {
    /// Sends the checkpoint to every node that is due. Returns when the next node is due.
    fn offer(&mut self, core: &Arc<Core>, checkpoint: &Arc<SignedCheckpoint>) -> Option<Instant> {
        let mut due: Option<Instant> = None;
        let others = core.others();
        let small = others.len() < SMALL;
        let now = Instant::now();
        let size = checkpoint.checkpoint().size;
        // If a node is unreachable, the other could be the last survivor, so it gets every checkpoint at once.
        let all_reached = others
            .iter()
            .all(|(peer, _)| !self.unreached.contains(peer));
        for (peer, node) in others {
            let completed = |size| small && core.completions.has_completed(&node.name, size);
            if self
                .awaited
                .get(&peer)
                .is_some_and(|(size, _)| completed(*size))
            {
                self.awaited.remove(&peer);
            }
            match self.nodes.get(&peer) {
                Some(Delivery::UnderWay) => continue,
                Some(Delivery::Has { newest, since }) => {
                    if newest.as_ref() == Some(checkpoint) {
                        continue;
                    }
                    let turn = if completed(size) {
                        *since + PAUSE
                    } else if small && core.completions.were_asked(size) {
                        self.awaited.entry(peer).or_insert((size, now + GRACE)).1
                    } else if small
                        && all_reached
                        && !core.completions.has_callers(peer, core.uptime())
                    {
                        *since + PAUSE
                    } else {
                        now
                    };
                    if newest.is_some() && now < turn {
                        due = Some(due.map_or(turn, |due| due.min(turn)));
                        continue;
                    }
                }
                None => {}
            }
            self.nodes.insert(peer, Delivery::UnderWay);
            let (core, checkpoint) = (Arc::clone(core), Arc::clone(checkpoint));
            self.sending.spawn(async move {
                let bytes = checkpoint.to_bytes().into();
                if core.peers.publish(peer, bytes).await.is_ok() {
                    return (peer, Some(checkpoint));
                }
                sleep(RETRY).await;
                (peer, None)
            });
        }
        due
    }

    fn sent(&mut self, done: Result<(u64, Option<Arc<SignedCheckpoint>>), tokio::task::JoinError>) {
        if let Ok((peer, newest)) = done {
            if newest.is_some() {
                self.unreached.remove(&peer);
            } else {
                self.unreached.insert(peer);
            }
            let since = Instant::now();
            self.nodes.insert(peer, Delivery::Has { newest, since });
        }
    }
}
