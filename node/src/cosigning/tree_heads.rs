//! Evaluates signed tree heads from other nodes. Each head is compared with this node's tree and with every other head
//! received lately. Contradictions become evidence, and this node may stop cosigning. `tlog::witness::gossip` decides which
//! heads contradict each other, and whether this node or the others are wrong.

use std::io;

use ledger::{Fault, Tables, View};
use tlog::witness::gossip::{
    Comparison, Contradiction, HeadComparison, MajorityStatus, TreePrefix,
};
use tlog::{Checkpoint, Hash, SignedCheckpoint, TreeSize};

use crate::Core;
use crate::cosigning::active_manifest::ActiveManifest;
use crate::cosigning::stop::StopKind;

/// Evaluates one head. `None` if it proves nothing: it belongs to another log, or no active node at its size has signed
/// it.
pub(crate) fn evaluate<T: Tables>(
    core: &Core,
    view: &View<'_, T>,
    head: &SignedCheckpoint,
) -> Result<Option<HeadComparison>, Fault> {
    let size = head.checkpoint().size;
    let active = core.manifests.at_size(view, size)?;
    // Leaves that are being imported from a lost log have no head of this node's origin.
    let active = active.filter(|active| active.manifest.origin == core.whoami.origin);
    let Some(active) = active else {
        return Ok(None);
    };
    let local_head = own_head(core, view, size)?;
    let keys = active.node_keys();
    let verdict = core
        .gossip()
        .receive_head(&keys, local_head.as_ref(), head, core.uptime());
    if let Some(verdict) = &verdict {
        if verdict.with_own_tree == Some(Comparison::Differs)
            && let Some(contradiction) = find_contradiction(core, view, &active, head)?
        {
            core.gossip().record_contradiction(&keys, &contradiction);
            save_evidence(core, &active, &contradiction);
        }
        handle_verdict(core, &active, head, verdict);
    }
    Ok(verdict)
}

/// This node's own root at a size; `None` if its tree is smaller.
pub(crate) fn own_root<T: Tables>(
    view: &View<'_, T>,
    size: TreeSize,
) -> Result<Option<Hash>, Fault> {
    if size > view.tree_size()? {
        Ok(None)
    } else {
        view.root_at(size)
    }
}

/// This node's own tree head at `size`, as a signed note that serves as evidence for others. It is signed with the
/// log's key. It also has the published cosignatures, and this node's own if this was the last tree it signed. All
/// nodes share the log's key, so only the cosignatures show whose tree it is.
fn own_head<T: Tables>(
    core: &Core,
    view: &View<'_, T>,
    size: TreeSize,
) -> Result<Option<SignedCheckpoint>, Fault> {
    let Some(root) = own_root(view, size)? else {
        return Ok(None);
    };
    let checkpoint = Checkpoint {
        origin: core.whoami.origin.clone(),
        size,
        root,
    };
    let log_signature = core.disk.log_key.sign(&checkpoint.text());
    // This node's line alone is also evidence, but weaker.
    let published = warn_if_unreadable(core.disk.checkpoints.at_size(size));
    let published = published
        .filter(|published| *published.checkpoint() == checkpoint)
        .map_or_default(|published| published.lines().to_vec());
    let last = core.disk.cosigner.last_signed();
    let last = last.filter(|(signed, _)| *signed == checkpoint);
    let lines = last.map(|(_, line)| line).into_iter().chain(published);
    let head = SignedCheckpoint::new(checkpoint, log_signature);
    Ok(Some(lines.fold(head, SignedCheckpoint::with_line)))
}

/// Compares a head of another tree with the newest published checkpoint that this node's tree covers. This names the
/// nodes that signed both, although the sizes differ.
fn find_contradiction<T: Tables>(
    core: &Core,
    view: &View<'_, T>,
    active: &ActiveManifest,
    head: &SignedCheckpoint,
) -> Result<Option<Contradiction>, Fault> {
    let head_size = head.checkpoint().size;
    let own_size = view.tree_size()?;
    let newest = warn_if_unreadable(core.disk.checkpoints.newest_within(own_size));
    let Some(larger) = newest.filter(|newest| newest.checkpoint().size > head_size) else {
        return Ok(None);
    };
    let Some(root) = view.root_at(head_size)? else {
        return Ok(None);
    };
    // There is no proof from the empty tree, and empty trees do not differ.
    let Ok(proof) = view.consistency_proof(head_size, larger.checkpoint().size) else {
        return Ok(None);
    };
    let nodes = active.node_keys().into_iter();
    let keys: Vec<_> = nodes.flat_map(|it| [it.log_key, it.cosigner]).collect();
    let prefix = TreePrefix { root, proof };
    Ok(Contradiction::across_sizes(&keys, head, prefix, &larger))
}

pub(super) fn warn_if_unreadable(
    read: io::Result<Option<SignedCheckpoint>>,
) -> Option<SignedCheckpoint> {
    read.unwrap_or_else(|error| {
        tracing::warn!(%error, "the published checkpoints cannot be read");
        None
    })
}

fn save_evidence(core: &Core, active: &ActiveManifest, contradiction: &Contradiction) {
    let label = evidence_label(active, contradiction);
    core.evidence
        .save("split-view", &label, &contradiction.to_text());
}

fn handle_verdict(
    core: &Core,
    active: &ActiveManifest,
    head: &SignedCheckpoint,
    verdict: &HeadComparison,
) {
    let size = head.checkpoint().size;
    if let Some(contradiction) = &verdict.contradiction {
        save_evidence(core, active, contradiction);
    }
    let keys = active.node_keys();
    let own_keys = keys.iter().find(|node| node.ordinal == core.whoami.ordinal);
    if own_keys.is_some_and(|own_keys| core.gossip().is_equivocator(own_keys)) {
        core.stop_cosigning(
            StopKind::KeyMisused,
            "this node's own key has signed two histories: a snapshot was restored, or the key is in other hands",
        );
    }
    if verdict.with_own_tree != Some(Comparison::Differs) {
        return;
    }
    core.metrics.root_mismatch.increment();
    if verdict.contradiction.is_none() {
        // This node is not in the manifest, so its own signature proves nothing to others.
        let note = head.to_bytes();
        let text = String::from_utf8_lossy(&note);
        core.evidence.save("other-root", &size.to_string(), &text);
    }
    if active.has_quorum(head) {
        // A majority has signed a root that differs from this node's. Either this node is wrong, or an attacker has a
        // majority of the keys. There cannot be another majority for this node's root unless keys signed both, and such
        // keys do not count. In both cases this node stops signing.
        let reason = "a majority has cosigned another root than this node computes";
        core.stop_cosigning(StopKind::OtherTree, reason);
    } else if core.state_agreement(active.nodes().len()) == MajorityStatus::Outvoted {
        let reason = "a majority of the nodes holds another tree than this one";
        core.stop_cosigning(StopKind::OtherTree, reason);
    }
}

/// The size and the nodes that signed both heads, such as `40-n1`.
fn evidence_label(active: &ActiveManifest, contradiction: &Contradiction) -> String {
    let signers = contradiction.double_signers();
    let nodes = active.nodes().iter();
    let nodes = nodes.filter(|it| signers.contains(&it.log_key) || signers.contains(&it.cosigner));
    nodes.fold(contradiction.size().to_string(), |label, node| {
        format!("{label}-{}", node.id)
    })
}
