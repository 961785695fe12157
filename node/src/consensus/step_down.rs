//! Hands over leadership if this node knows that it cannot use it. For all other faults, the other nodes replace the
//! leader without its help (`operations/leader_watchdog.rs`).

use std::sync::Arc;
use std::time::Duration;

use crate::Core;
use crate::process::tasks::every;

const CHECK_INTERVAL: Duration = Duration::from_millis(250);

/// The pause after a hand-over has failed.
const RETRY_PAUSE: Duration = Duration::from_secs(5);

/// A leader is slow if no probe of it comes back sooner. Setup allows 80 ms, and followers fail checks from about here.
const SLOW_ROUND_TRIP: Duration = Duration::from_millis(300);

/// A leader that is slow in so many checks, for 15 seconds, hands over.
const SLOW_CHECKS: u32 = 60;

/// After that it does not hand over for this reason for so long, because all links may be slow.
const SLOW_PAUSE: Duration = Duration::from_mins(10);

/// Checks for as long as the node runs. A node that stops hands over by itself.
pub(crate) async fn run(core: Arc<Core>) {
    let mut tick = every(CHECK_INTERVAL);
    let mut has_failed = false;
    let mut slow_checks = 0_u32;
    let mut paused_until = Duration::ZERO;
    while !core.shutdown.is_cancelled() {
        let checks_links = core.uptime() >= paused_until && core.is_leader();
        match has_only_slow_links(&core) {
            Some(true) if checks_links => slow_checks = slow_checks.saturating_add(1),
            // Slow links lose probes too.
            None if checks_links => {}
            Some(_) | None => slow_checks = 0,
        }
        let slowness = (slow_checks >= SLOW_CHECKS).then_some("all links of this node are slow");
        if slowness.is_some() {
            paused_until = core.uptime().saturating_add(SLOW_PAUSE);
        }
        let reason = reason_not_to_lead(&core).or(slowness);
        if let Some(why) = reason.filter(|_| core.is_leader()) {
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

/// Whether this node reaches no other voter quickly. `None` if too few of them are known to run to form a majority.
fn has_only_slow_links(core: &Core) -> Option<bool> {
    let links = core.replica.links();
    let voters = core.replica.read_status(|it| it.members.voters.clone());
    let is_other = |it: &&u64| **it != core.whoami.ordinal && links.has_link_report(**it);
    let others = voters.iter().filter(is_other);
    let is_slow = |voter: &u64| {
        let round_trip = core.replica.round_trip(*voter);
        round_trip.is_none_or(|it| it >= SLOW_ROUND_TRIP)
    };
    let is_majority = others.clone().count() > voters.len() / 2;
    let are_slow = others.into_iter().all(is_slow);
    (is_majority || !are_slow).then_some(are_slow)
}

pub(crate) fn reason_not_to_lead(core: &Core) -> Option<&'static str> {
    if core.admission.is_draining() {
        Some("this node is drained")
    } else if core.admission.is_disk_full() {
        Some("the disk is nearly full")
    } else {
        let stop = core.disk.cosigner.stop_reason();
        stop.map(|_| "this node has stopped cosigning")
    }
}
