//! Answers one request of a cosigning round: wait for this node's own disk, decide, save the decision, sign. Requests
//! from other nodes and from this node's own rounds are treated alike.

use std::sync::Arc;
use std::time::Duration;

use ledger::{Tables, View};
use proto::raft::cosign_response::{self, Refusal};
use proto::raft::{CosignRequest, CosignResponse};
use replica::trace::Event;
use tlog::witness::gate::{Decision, ProposedHead};
use tlog::witness::gossip::MajorityStatus;
use tlog::{Checkpoint, Hash, SignatureLine, TreeSize};
use tokio::time::timeout;

use crate::Core;
use crate::cosigning::cosigner::{self, SignOutcome};
use crate::cosigning::stop::StopKind;

/// How long a node waits until its own disk has stored the tree that it should sign, and then the signature before: a
/// few fsyncs.
const DISK_TIMEOUT: Duration = Duration::from_millis(250);

/// The answer to a request: the node's line, or why it does not sign now.
pub(crate) type CosignAnswer = Result<SignatureLine, Refusal>;

pub(crate) fn parse_request(request: &CosignRequest) -> Option<ProposedHead> {
    let root = Hash::from_slice(&request.root)?;
    Some(ProposedHead {
        size: TreeSize::new(request.size),
        root,
    })
}

/// Answers a request from node `caller`. This node's own rounds also send requests.
pub(crate) async fn handle(core: &Arc<Core>, caller: u64, tree: ProposedHead) -> CosignAnswer {
    let result = try_sign(core, caller, tree).await;
    let refusal = result.as_ref().err().copied();
    // A refusal because this node has already signed a larger tree is no problem.
    let refusal = refusal.filter(|refusal| *refusal != Refusal::Behind);
    core.observations().record_cosigning(refusal, core.uptime());
    result
}

async fn try_sign(core: &Arc<Core>, caller: u64, tree: ProposedHead) -> CosignAnswer {
    if !wait_flushed(core, tree.size).await {
        return Err(Refusal::NotYet);
    }
    let Ok(Ok(permit)) = timeout(DISK_TIMEOUT, core.signing_permit.take()).await else {
        return Err(Refusal::NotYet);
    };
    let task_core = Arc::clone(core);
    let decision = permit.run(move || {
        let state = task_core.replica.state();
        state.read_snapshot(|tables| decide(&task_core, &View::new(tables), caller, tree))
    });
    match decision.await {
        Ok(Ok(result)) => result,
        Ok(Err(error)) => {
            tracing::error!(%error, "a request to cosign could not be decided");
            if let cosigner::CosignError::Disk(cause) = &error {
                core.fail_on_disk_error(cause);
            }
            Err(Refusal::Stopped)
        }
        Err(_interrupted) => Err(Refusal::NotYet),
    }
}

pub(crate) fn encode_response(core: &Core, result: CosignAnswer) -> CosignResponse {
    let is_behind = result == Err(Refusal::Behind);
    let signed_size = is_behind.then(|| core.disk.cosigner.last_signed_size().get());
    CosignResponse {
        clock_unix_seconds: core.clock.seconds().get(),
        last_signed_size: signed_size.unwrap_or_default(),
        result: Some(match result {
            Ok(line) => cosign_response::Result::Cosignature(line.to_string()),
            Err(refusal) => cosign_response::Result::Refusal(refusal.into()),
        }),
    }
}

/// Reads another node's answer; `None` if it is invalid.
pub(crate) fn parse_response(response: &CosignResponse) -> Option<CosignAnswer> {
    match response.result.as_ref()? {
        cosign_response::Result::Cosignature(line) => SignatureLine::parse(line).ok().map(Ok),
        cosign_response::Result::Refusal(code) => Refusal::try_from(*code).ok().map(Err),
    }
}

async fn wait_flushed(core: &Core, size: TreeSize) -> bool {
    let mut flushed = core.replica.flushed_size_watch();
    let flush_wait = flushed.wait_for(|flushed| *flushed >= size.get());
    matches!(timeout(DISK_TIMEOUT, flush_wait).await, Ok(Ok(_)))
}

/// Reads everything that the decision needs from the state and the disk in one step, because this runs for every
/// published tree.
fn decide<T: Tables>(
    core: &Core,
    view: &View<'_, T>,
    caller: u64,
    tree: ProposedHead,
) -> Result<CosignAnswer, cosigner::CosignError> {
    // Leaves that are being imported from a lost log are never signed on their own. Under this node's origin, the
    // smallest tree is the one with the recovering version.
    let active = core.manifests.at_size(view, tree.size)?;
    let Some(active) = active.filter(|active| active.manifest.origin == core.whoami.origin) else {
        return Ok(Err(Refusal::NotYet));
    };
    if core.disk.log_replaced.is_set() {
        return Ok(Err(Refusal::Stopped));
    }
    if core.state_agreement(active.nodes().len()) == MajorityStatus::InDoubt {
        return Ok(Err(Refusal::NotYet));
    }
    let published = core.disk.checkpoints.newest();
    let state = core.replica.state();
    if let Err(reason) = core.snapshot_check.check(state, published.as_deref()) {
        let reason = format!("the snapshot this node was sent is wrong: {reason}");
        core.stop_cosigning(StopKind::SnapshotWrong, &reason);
        return Ok(Err(Refusal::Stopped));
    }
    let clocks = cosigner::clocks(core.clock.seconds(), core.peer_clocks());
    let durable = core.replica.flushed_tree_size();
    // Reported while the cosigner is locked, so that the trace has the signatures in their order.
    let on_sign = |event: &Event| core.replica.emit_trace_event(event);
    let cosigner = &core.disk.cosigner;
    let answer =
        cosigner.sign_if_allowed(tree, durable, |size| view.root_at(size), clocks, on_sign)?;
    Ok(match answer {
        SignOutcome::Signed(line) => {
            let checkpoint = Checkpoint {
                origin: core.whoami.origin.clone(),
                size: tree.size,
                root: tree.root,
            };
            let verified = &core.manifests.verified_lines;
            verified.remember_own(cosigner.verifier(), &checkpoint, &line);
            Ok(line)
        }
        SignOutcome::Stopped => Err(Refusal::Stopped),
        SignOutcome::Declined(decision) => handle_declined(core, caller, tree, decision),
    })
}

fn handle_declined(
    core: &Core,
    caller: u64,
    tree: ProposedHead,
    decision: Decision,
) -> CosignAnswer {
    match decision {
        Decision::RequesterBehind { .. } => Err(Refusal::Behind),
        Decision::ClockAhead { ahead_seconds } => {
            tracing::warn!(
                ahead_seconds,
                "this node's clock leads the others'; it does not sign"
            );
            Err(Refusal::Clock)
        }
        // The request alone proves nothing. The tree head that came with it is signed, and is evaluated like any other
        // (`gossip::compare_request`).
        Decision::Mismatch { own } => {
            let size = tree.size;
            let root = tree.root;
            tracing::warn!(peer = caller, %size, ?root, ?own, "a peer requested a signature for another tree than this node has");
            Err(Refusal::Mismatch)
        }
        Decision::OwnTreeRewritten { signed, own } => {
            core.metrics.root_mismatch.increment();
            let text = format!(
                "this node signed size {} with root {:?}; its tree has {own:?} there now\n",
                signed.size, signed.root
            );
            core.evidence
                .save("rewrite", &signed.size.to_string(), &text);
            let reason = "its own tree no longer begins with the tree it signed";
            core.stop_cosigning(StopKind::TreeRewritten, reason);
            Err(Refusal::Rewrite)
        }
        Decision::NotYet | Decision::Sign { .. } => Err(Refusal::NotYet),
    }
}
