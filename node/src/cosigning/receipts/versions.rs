//! Finds the checkpoint that proves to others that a manifest version is active.
//!
//! Every published checkpoint that covers a version's leaf is signed by enough of that version's own nodes. These
//! signatures are not enough for clients that do not know the version yet. They need a checkpoint that enough nodes of
//! the previous version have signed as well. The first checkpoints usually have those lines, because the previous nodes
//! had to store the leaf before it was committed. If some lines came late, a later checkpoint has them.

use std::io;
use std::sync::Arc;

use ledger::{Fault, Tables, View};
use receipt::{Bundle, BundledManifest, Election, LeafKind, Manifest, Policy, UnverifiedReceipt};
use tlog::{LeafIndex, SignedCheckpoint, TreeSize};

use crate::Core;
use crate::cosigning::checkpoints::{CheckpointLevel, log_if_unreadable};

/// The number of checkpoints to search forwards from the version's leaf, and backwards from the newest one.
const SEARCH_FORWARD: usize = 256;
const SEARCH_BACKWARD: usize = 16;

/// The checkpoint for the receipt of a manifest version. `None` for other leaves, for version 1, which every client has
/// pinned, and if this node has no such checkpoint.
pub(super) fn activation_checkpoint<T: Tables>(
    core: &Core,
    view: &View<'_, T>,
    leaf: LeafIndex,
    entry: &[u8],
) -> Result<Option<SignedCheckpoint>, Fault> {
    if leaf.get() == 0 || LeafKind::limits(entry) != tlog::Limits::MANIFEST {
        return Ok(None);
    }
    let previous = view.manifest_at(TreeSize::new(leaf.get()))?;
    // The nodes of a lost log sign nothing under the name of the log that continues it.
    let is_own_log = |previous: &Manifest| previous.origin == core.whoami.origin;
    let Some(previous) = previous.filter(is_own_log) else {
        return Ok(None);
    };
    let applied_size = view.tree_size()?;
    let checkpoint = search(core, &previous, leaf, applied_size);
    Ok(log_if_unreadable(checkpoint))
}

fn search(
    core: &Core,
    previous: &Manifest,
    leaf: LeafIndex,
    applied_size: TreeSize,
) -> io::Result<Option<SignedCheckpoint>> {
    let policy = Policy::of_receipt_level(previous);
    let has_quorum = |signed: &SignedCheckpoint| policy.satisfied(signed);
    let mut next = leaf;
    for _ in 0..SEARCH_FORWARD {
        let Some(signed) = core.disk.checkpoints.first_covering(next)? else {
            return Ok(None);
        };
        let size = signed.checkpoint().size;
        if size > applied_size {
            return Ok(None);
        }
        if has_quorum(&signed) {
            return Ok(Some(signed));
        }
        next = LeafIndex::new(size.get());
    }
    let mut max_size = applied_size;
    for _ in 0..SEARCH_BACKWARD {
        let Some(signed) = core.disk.checkpoints.newest_within(max_size)? else {
            return Ok(None);
        };
        let size = signed.checkpoint().size;
        if size <= leaf.min_tree_size() {
            return Ok(None);
        }
        if has_quorum(&signed) {
            return Ok(Some(signed));
        }
        max_size = TreeSize::new(size.get().saturating_sub(1));
    }
    Ok(None)
}

/// Keeps the checkpoints with which a bundle proves that its versions are active. A node that joins later did not
/// receive them when they were published. With them it can issue the same proofs when the other nodes are unreachable.
pub(crate) async fn import_checkpoints(core: &Arc<Core>, bundle: &Bundle, election: &Election) {
    let is_in_force = |bundled_manifest: &&BundledManifest| {
        let version = election.version_of(&bundled_manifest.note.text_hash());
        version.is_some_and(|version| version.leaf_index().is_some())
    };
    let receipts = bundle.manifests.iter().filter(is_in_force);
    let receipts = receipts.filter_map(|bundled_manifest| bundled_manifest.receipt.as_deref());
    for receipt in receipts.filter_map(|bytes| UnverifiedReceipt::parse(bytes).ok()) {
        let signed = receipt.checkpoint().clone();
        if signed.checkpoint().origin != core.whoami.origin {
            continue;
        }
        let insertion = core.run_blocking(|core| {
            let checkpoints = &core.disk.checkpoints;
            checkpoints.insert(signed, |_| CheckpointLevel::Majority)
        });
        if let Ok(Err(error)) = insertion.await {
            tracing::warn!(%error, "a checkpoint from the bundle could not be saved");
        }
    }
}
