//! Hands over leadership if this node's disk is too full for notes, or has stalled so that the state cannot follow the
//! log. All notes go through the leader, so such a leader would block the whole cluster.

use std::sync::Arc;
use std::time::Duration;

use crate::Core;
use crate::process::backlog::Backlog;
use crate::process::tasks::every;

/// The interval between two checks.
const PERIOD: Duration = Duration::from_millis(250);

/// How long the disk and the state must both have made no progress. A leader whose disk alone stalls keeps leading,
/// because the other nodes' disks are a majority.
const STUCK: Duration = Duration::from_millis(500);

/// The pause after leadership was handed over. If no node has space, leadership moves from node to node.
const PAUSE: Duration = Duration::from_secs(5);

/// Checks for as long as the node runs.
pub(crate) async fn run(core: Arc<Core>) {
    let mut tick = every(PERIOD);
    let mut unapplied = Backlog::default();
    loop {
        tick.tick().await;
        // This also runs on followers, so that the beginning of a stall is known when metrics are read.
        let is_stuck = is_stuck(&core, &mut unapplied);
        let replica = &core.replica;
        let (why, handed) = match (core.leads(), core.admission.lacks_room(), is_stuck) {
            (true, true, _) => (
                "the disk is nearly full",
                replica.transfer_leadership().await,
            ),
            (true, false, true) => {
                // If all disks are slow, another leader would be no quicker.
                let Some(successor) = replica.quick_successor() else {
                    continue;
                };
                let handing = replica.transfer_leadership_to(successor);
                ("the disk has stalled", handing.await)
            }
            (false, _, _) | (true, false, false) => continue,
        };
        match handed {
            Ok(()) => tracing::warn!("{why}; leadership was handed over"),
            Err(error) => tracing::error!(%error, "{why}, and the hand-over has failed"),
        }
        tokio::time::sleep(PAUSE).await;
    }
}

fn is_stuck(core: &Core, unapplied: &mut Backlog) -> bool {
    let (committed, applied) = core.replica.read_status(|status| {
        let (committed, applied) = (status.committed, status.applied);
        (committed.unwrap_or_default(), applied.unwrap_or_default())
    });
    let now = core.uptime();
    let since = unapplied.look(committed, applied, now);
    // Writing and applying a large manifest looks the same, and no report waits before the first.
    let has_election = core.applied_size().get() > 0;
    let is_waiting = since.is_some_and(|since| now.saturating_sub(since) >= STUCK);
    core.disk_stall() >= STUCK && is_waiting && has_election
}
