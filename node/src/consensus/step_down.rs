//! Hands over leadership if this node knows that it cannot use it. For all other faults, the other nodes replace the
//! leader without its help (`operations/leader_watchdog.rs`).

use std::sync::Arc;
use std::time::Duration;

use crate::Core;
use crate::process::tasks::every;

/// The interval between two checks.
const CHECK_INTERVAL: Duration = Duration::from_millis(250);

/// The pause after a hand-over has failed.
const RETRY_PAUSE: Duration = Duration::from_secs(5);

/// Checks for as long as the node runs. A node that stops hands over by itself.
pub(crate) async fn run(core: Arc<Core>) {
    let mut tick = every(CHECK_INTERVAL);
    let mut has_failed = false;
    while !core.shutdown.is_cancelled() {
        if let Some(why) = reason_not_to_lead(&core).filter(|_| core.is_leader()) {
            let result = core.replica.transfer_leadership().await;
            match &result {
                Ok(()) => tracing::warn!("{why}; leadership was handed over"),
                // A new leader may not have heard from the others yet, so it tries again at once.
                Err(_) if !has_failed => {}
                Err(error) => {
                    tracing::error!(%error, "{why}, and the hand-over has failed");
                    tokio::time::sleep(RETRY_PAUSE).await;
                }
            }
            has_failed = result.is_err();
        }
        tick.tick().await;
    }
}

/// Why this node could not use the lead.
pub(crate) fn reason_not_to_lead(core: &Core) -> Option<&'static str> {
    if core.admission.is_draining() {
        Some("this node is drained")
    } else if core.admission.is_disk_full() {
        Some("the disk is nearly full")
    } else {
        let stop = core.disk.cosigner.stopped();
        stop.map(|_| "this node has stopped cosigning")
    }
}
