//! Builds receipts from data on this node: the leaf, its path, and the first published checkpoint that covers it. For a
//! manifest version, it uses the first checkpoint that proves to others that the version is active. Nothing is signed
//! here; all signatures exist already.

pub(crate) mod versions;

use std::sync::Arc;

use bytes::Bytes;
use ledger::{Fault, Tables, View};
use receipt::{ReceiptLevel, UnverifiedReceipt};
use tlog::{ConsistencyProof, LeafHash, LeafIndex, ProveError, TreeSize};

use crate::consensus::read_barrier;
use crate::cosigning::checkpoints::log_if_unreadable;
use crate::{Core, ReadError, ReadPriority};

#[derive(Debug)]
pub(crate) enum ReceiptLookup {
    /// The `.tlog-proof` file.
    Receipt(Bytes),
    /// This node has the leaf, but no published checkpoint covers it yet.
    Pending,
    /// This node has no such leaf.
    Unknown,
}

#[derive(Debug, Clone, Copy)]
pub(crate) enum LeafLocation {
    At(LeafIndex),
    /// The current log of a majority lacks it.
    NotInLog,
    /// This node lacks it, and may be behind.
    NotOnThisNode,
}

/// Looks a leaf up by its hash. A caller with a receipt takes [`LeafLocation::NotInLog`] for a loss.
pub(crate) async fn locate(core: &Arc<Core>, hash: LeafHash) -> Result<LeafLocation, ReadError> {
    let read = || core.read_with(ReadPriority::High, move |_, view| view.leaf_by_hash(&hash));
    if let Some(index) = read().await? {
        return Ok(LeafLocation::At(index));
    }
    let is_complete = core.gives_receipts() && !core.disk.recovery_gate.is_closed();
    if !is_complete || read_barrier::wait(core).await.is_err() {
        return Ok(LeafLocation::NotOnThisNode);
    }
    let index = read().await?;
    Ok(index.map_or(LeafLocation::NotInLog, LeafLocation::At))
}

/// The receipt of a leaf, if this node can build it now. It uses the first published checkpoint that covers the leaf at
/// the requested level.
pub(crate) async fn find(
    core: &Arc<Core>,
    leaf: LeafIndex,
    level: ReceiptLevel,
) -> Result<ReceiptLookup, ReadError> {
    let lookup = core.read_with(ReadPriority::High, move |core, view| {
        build(core, view, leaf, level)
    });
    lookup.await
}

/// Like [`find`], from a state that is already being read.
pub(crate) fn build<T: Tables>(
    core: &Core,
    view: &View<'_, T>,
    leaf: LeafIndex,
    level: ReceiptLevel,
) -> Result<ReceiptLookup, Fault> {
    let Some(entry) = view.leaf(leaf)? else {
        return Ok(ReceiptLookup::Unknown);
    };
    let activation = match level {
        ReceiptLevel::Receipt => versions::activation_checkpoint(core, view, leaf, &entry)?,
        ReceiptLevel::Final => None,
    };
    let covering_checkpoint = match activation {
        Some(signed) => Ok(Some((signed.checkpoint().size, signed.to_bytes()))),
        None => core.disk.checkpoints.bytes_covering(leaf, level),
    };
    let Some((size, checkpoint)) = log_if_unreadable(covering_checkpoint) else {
        return Ok(ReceiptLookup::Pending);
    };
    if view.tree_size()? < size {
        return Ok(ReceiptLookup::Pending);
    }
    let proof = optional_proof(view.inclusion_proof(leaf, size))?;
    // The proof exists: the leaf is below the checkpoint's size, and the checkpoint is not larger than the tree.
    Ok(proof.map_or(ReceiptLookup::Pending, |proof| {
        ReceiptLookup::Receipt(
            UnverifiedReceipt::encode_file(&entry, leaf, &proof, &checkpoint).into(),
        )
    }))
}

/// A proof, or `None` if this tree does not have the requested sizes. A fault is returned as a fault.
pub(crate) fn optional_proof<P>(proof: Result<P, ProveError<Fault>>) -> Result<Option<P>, Fault> {
    match proof {
        Ok(proof) => Ok(Some(proof)),
        Err(ProveError::Nodes(fault)) => Err(fault),
        Err(ProveError::NotInTree { .. } | ProveError::NotAnExtension { .. }) => Ok(None),
    }
}

/// The proof that the tree of `to` leaves begins with that of `from`. From the empty tree the proof is empty, as
/// witnesses expect.
pub(crate) fn consistency_proof<T: Tables>(
    view: &View<'_, T>,
    from: TreeSize,
    to: TreeSize,
) -> Result<Option<ConsistencyProof>, Fault> {
    if from == TreeSize::ZERO {
        return Ok(Some(ConsistencyProof { hashes: Vec::new() }));
    }
    optional_proof(view.consistency_proof(from, to))
}
