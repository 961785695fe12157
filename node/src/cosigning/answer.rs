//! Answers one request of a cosigning round: wait for this node's own disk, decide, save the decision, sign. Requests
//! from other nodes and from this node's own rounds are treated alike.

use std::sync::Arc;
use std::time::Duration;

use ledger::{Tables, View};
use merkle::{Hash, TreeSize};
use note::{Checkpoint, SignatureLine};
use proto::raft::cosign_response::{self, Refusal};
use proto::raft::{CosignRequest, CosignResponse};
use replica::trace::Event;
use tokio::time::timeout;
use witness::gate::{Asked, Decision};
use witness::gossip::Stand;

use crate::Core;
use crate::cosigning::cosigner::{self, Answer};
use crate::cosigning::stop::StopKind;

/// How long a node waits until its own disk has stored the tree that it should sign, and then the signature before: a
/// few fsyncs.
const DISK_PATIENCE: Duration = Duration::from_millis(250);

/// The answer to a request: the node's line, or why it does not sign now.
pub(crate) type Said = Result<SignatureLine, Refusal>;

/// Reads the request from a message.
pub(crate) fn asked(request: &CosignRequest) -> Option<Asked> {
    let root = Hash::from_slice(&request.root)?;
    Some(Asked {
        size: TreeSize::new(request.size),
        root,
    })
}

/// Answers a request from node `from`. This node's own rounds also send requests.
pub(crate) async fn answer(core: &Arc<Core>, from: u64, asked: Asked) -> Said {
    let said = consider(core, from, asked).await;
    let refusal = said.as_ref().err().copied();
    // A refusal because this node has already signed a larger tree is no problem.
    let refusal = refusal.filter(|refusal| *refusal != Refusal::Behind);
    core.observed().note_cosigning(refusal, core.uptime());
    said
}

async fn consider(core: &Arc<Core>, from: u64, asked: Asked) -> Said {
    if !disk_holds(core, asked.size).await {
        return Err(Refusal::NotYet);
    }
    let Ok(Ok(turn)) = timeout(DISK_PATIENCE, core.signing.take()).await else {
        return Err(Refusal::NotYet);
    };
    let core_too = Arc::clone(core);
    let deciding = turn.run(move || {
        let state = core_too.replica.state();
        state.read_at_once(|tables| decide(&core_too, &View::new(tables), from, asked))
    });
    match deciding.await {
        Ok(Ok(said)) => said,
        Ok(Err(error)) => {
            tracing::error!(%error, "a request to cosign could not be decided");
            if let cosigner::CosignError::Disk(cause) = &error {
                core.disk_failed(cause);
            }
            Err(Refusal::Stopped)
        }
        Err(_cut_short) => Err(Refusal::NotYet),
    }
}

/// The answer as a message.
pub(crate) fn response(core: &Core, said: Said) -> CosignResponse {
    let is_behind = said == Err(Refusal::Behind);
    let signed = is_behind.then(|| core.disk.cosigner.last_size().get());
    CosignResponse {
        clock_unix_seconds: core.clock.seconds().get(),
        last_signed_size: signed.unwrap_or_default(),
        result: Some(match said {
            Ok(line) => cosign_response::Result::Cosignature(line.to_string()),
            Err(refusal) => cosign_response::Result::Refusal(refusal.into()),
        }),
    }
}

/// Reads another node's answer; `None` if it is invalid.
pub(crate) fn said(response: &CosignResponse) -> Option<Said> {
    match response.result.as_ref()? {
        cosign_response::Result::Cosignature(line) => SignatureLine::parse(line).ok().map(Ok),
        cosign_response::Result::Refusal(code) => Refusal::try_from(*code).ok().map(Err),
    }
}

async fn disk_holds(core: &Core, size: TreeSize) -> bool {
    let mut flushed = core.replica.flushed_watch();
    let reached = flushed.wait_for(|flushed| *flushed >= size.get());
    matches!(timeout(DISK_PATIENCE, reached).await, Ok(Ok(_)))
}

/// Reads everything that the decision needs from the state and the disk in one step, because this runs for every
/// published tree.
fn decide<T: Tables>(
    core: &Core,
    view: &View<'_, T>,
    from: u64,
    asked: Asked,
) -> Result<Said, cosigner::CosignError> {
    // Leaves that are being imported from a lost log are never signed on their own. Under this node's origin, the
    // smallest tree is the one with the recovering version.
    let active = core.manifests.at(view, asked.size)?;
    let Some(active) = active.filter(|active| active.manifest.origin == core.whoami.origin) else {
        return Ok(Err(Refusal::NotYet));
    };
    if core.disk.retired.is() {
        return Ok(Err(Refusal::Stopped));
    }
    if core.stand(active.nodes().len()) == Stand::InDoubt {
        return Ok(Err(Refusal::NotYet));
    }
    let published = core.disk.checkpoints.newest();
    if let Err(reason) = core
        .vetted
        .check(core.replica.state(), published.as_deref())
    {
        let reason = format!("the snapshot this node was sent is wrong: {reason}");
        core.stop_cosigning(StopKind::SnapshotWrong, &reason);
        return Ok(Err(Refusal::Stopped));
    }
    let clocks = cosigner::clocks(core.clock.seconds(), core.heard_clocks());
    let durable = core.replica.flushed_tree_size();
    // Reported while the cosigner is locked, so that the trace has the signatures in their order.
    let signs = |event: &Event| core.replica.tell(event);
    let cosigner = &core.disk.cosigner;
    let answer = cosigner.consider(asked, durable, |size| view.root_at(size), clocks, signs)?;
    Ok(match answer {
        Answer::Signed(line) => {
            let checkpoint = Checkpoint {
                origin: core.whoami.origin.clone(),
                size: asked.size,
                root: asked.root,
            };
            let verified = &core.manifests.verified;
            verified.made(cosigner.verifier(), &checkpoint, &line);
            Ok(line)
        }
        Answer::Stopped => Err(Refusal::Stopped),
        Answer::Declined(decision) => declined(core, from, asked, decision),
    })
}

/// Acts on a decision not to sign.
fn declined(core: &Core, from: u64, asked: Asked, decision: Decision) -> Said {
    match decision {
        Decision::Behind { .. } => Err(Refusal::Behind),
        Decision::Clock { ahead_seconds } => {
            tracing::warn!(
                ahead_seconds,
                "this node's clock leads the others'; it does not sign"
            );
            Err(Refusal::Clock)
        }
        // The request alone proves nothing. The tree head that came with it is signed, and is evaluated like any other
        // (`gossip::hear_asked`).
        Decision::Mismatch { own } => {
            let (size, root) = (asked.size, asked.root);
            tracing::warn!(peer = from, %size, ?root, ?own, "a peer requested a signature for another tree than this node has");
            Err(Refusal::Mismatch)
        }
        Decision::Rewrite { signed, own } => {
            core.metrics.root_mismatch.increment();
            let text = format!(
                "this node signed size {} with root {:?}; its tree has {own:?} there now\n",
                signed.size, signed.root
            );
            core.evidence
                .keep("rewrite", &signed.size.to_string(), &text);
            core.stop_cosigning(
                StopKind::TreeRewritten,
                "its own tree no longer begins with the tree it signed",
            );
            Err(Refusal::Rewrite)
        }
        Decision::NotYet | Decision::Sign { .. } | Decision::SignAgain { .. } => {
            Err(Refusal::NotYet)
        }
    }
}
