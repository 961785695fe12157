//! An order to resume cosigning. The node obeys only if it stopped because its state differed, and only after it has
//! compared the states again. A difference that was detected in error must not disable a node's signature for the whole
//! night.

use std::sync::Arc;
use std::time::Duration;

use tlog::witness::gossip::{DigestPosition, MajorityStatus};
use tokio::time::{Instant, sleep};
use tonic::Status;

use crate::Core;
use crate::cosigning::gossip;
use crate::cosigning::state_digests::DigestMatches;
use crate::front::CallError;
use crate::orders::{OrderError, OrderRefusal};
use crate::process::blocking;

/// How long it may take to compare the state with a majority. This allows for several rounds, and is shorter than an
/// administrator's program waits for an answer.
const COMPARE_TIMEOUT: Duration = Duration::from_secs(8);

const RETRY_PAUSE: Duration = Duration::from_millis(250);

/// Resumes cosigning on this node if its state equals that of a majority.
pub(crate) async fn execute(core: &Arc<Core>) -> Result<(), OrderError> {
    let Some(stop) = core.disk.cosigner.stop_reason() else {
        let message = "this node has not stopped cosigning";
        return Err(
            OrderRefusal::new("cosigns", message, "check `tally cluster cosigning`").into(),
        );
    };
    if !stop.kind.is_resumable() {
        let reason = &stop.reason;
        let message = format!("it stopped for another reason than a differing state: {reason}");
        return Err(OrderRefusal::new("not_lifted", message, stop.kind.advice()).into());
    }
    compare_again(core).await?;
    match blocking::in_place(|| core.disk.cosigner.resume(&stop)) {
        Ok(true) => {}
        Ok(false) => {
            let message = "the reason has changed meanwhile";
            let advice = "check `tally cluster cosigning`";
            return Err(OrderRefusal::new("overtaken", message, advice).into());
        }
        Err(error) => {
            core.fail_on_disk_error(&error);
            let message = "that it cosigns again could not be saved on this node's disk";
            return Err(Status::internal(message).into());
        }
    }
    core.metrics.cosigning_stopped.set(0);
    tracing::info!("this node cosigns again: its state is that of a majority");
    Ok(())
}

/// Compares the state with the other nodes' until a majority of the manifest's nodes is known to have the same state.
/// This node counts towards the majority.
async fn compare_again(core: &Arc<Core>) -> Result<(), OrderError> {
    let deadline = Instant::now() + COMPARE_TIMEOUT;
    loop {
        let Some(active) = core.active_manifest_now()? else {
            return Err(CallError::NoElection.into());
        };
        let nodes = active.nodes();
        let mut by_peer = gossip::round(core).await;
        let is_listed = |peer: &u64| nodes.iter().any(|node| node.ordinal == *peer);
        by_peer.retain(|peer, matches| is_listed(peer) && covers_whole_state(matches));
        let compared_count = by_peer.len();
        let is_same = |matches: &&DigestMatches| matches.values().all(|is_equal| *is_equal);
        let equal_count = by_peer.values().filter(is_same).count();
        match core.state_agreement(nodes.len()) {
            // This node itself completes the majority.
            MajorityStatus::Sound if equal_count >= nodes.len() / 2 => return Ok(()),
            MajorityStatus::Outvoted => {
                let message = "its state still differs from that of a majority of the nodes";
                let advice = "replace the node (`tally cluster replace`)";
                return Err(OrderRefusal::new("still_differs", message, advice).into());
            }
            MajorityStatus::Sound | MajorityStatus::InDoubt => {}
        }
        if Instant::now() >= deadline {
            let peer_count = nodes.len().saturating_sub(1);
            let message = format!(
                "its state could be compared with {compared_count} of the {peer_count} other nodes, and {equal_count} of them have the same"
            );
            let advice =
                "start the other nodes, upgrade them to this release, and give the order again";
            return Err(OrderRefusal::new("not_compared", message, advice).into());
        }
        sleep(RETRY_PAUSE).await;
    }
}

/// Whether an exchange has compared the whole state, not only the part that follows from the leaves.
fn covers_whole_state(matches: &DigestMatches) -> bool {
    let mut positions = matches.keys();
    positions.any(|it| matches!(it, DigestPosition::SideState(_)))
}
