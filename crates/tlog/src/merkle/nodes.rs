//! Computes roots and proofs from stored nodes, for any size up to the stored one. Nothing is verified here,
//! because a prover trusts its own nodes. `proof` verifies the results.

use alloc::vec::Vec;

use crate::merkle::frontier::fold_peaks;
use crate::merkle::{ConsistencyProof, EMPTY_ROOT, Hash, InclusionProof, LeafIndex, TreeSize};

/// Storage for completed nodes, as [`Frontier::push`](crate::merkle::Frontier::push) returned them.
pub trait Nodes {
    /// Why a node cannot be read: the storage failed, or the node is missing.
    type Error;

    /// The hash of the node at this level and index. It is only called for nodes whose leaves are all within
    /// the size that the caller named.
    fn node(&self, level: u8, index: u64) -> Result<Hash, Self::Error>;
}

pub fn root_at<N: Nodes>(nodes: &N, size: TreeSize) -> Result<Hash, N::Error> {
    Ok(right_edge(nodes, size.get(), LEVELS)?.unwrap_or(EMPTY_ROOT))
}

/// The path from a leaf to the root of the first `size` leaves (RFC 9162 section 2.1.3.1).
pub fn prove_inclusion<N: Nodes>(
    nodes: &N,
    index: LeafIndex,
    size: TreeSize,
) -> Result<InclusionProof, ProveError<N::Error>> {
    if index.get() >= size.get() {
        return Err(ProveError::NotInTree { index, size });
    }
    let mut hashes = Vec::new();
    push_siblings(nodes, 0, index.get(), size.get(), &mut hashes).map_err(ProveError::Nodes)?;
    Ok(InclusionProof { hashes })
}

/// Proves that the first `from` of `to` leaves are the tree of size `from` (RFC 9162 section 2.1.4.1). The
/// proof is empty if the sizes are equal. There is no proof from the empty tree, because there is nothing to
/// prove.
pub fn prove_consistency<N: Nodes>(
    nodes: &N,
    from: TreeSize,
    to: TreeSize,
) -> Result<ConsistencyProof, ProveError<N::Error>> {
    if from.get() == 0 || from > to {
        return Err(ProveError::NotAnExtension { from, to });
    }
    let mut hashes = Vec::new();
    if from < to {
        // Both trees meet at the last complete subtree of the old tree.
        let level = lowest_peak_level(from.get());
        let index = (from.get() >> level) - 1;
        // If it is the whole old tree, its hash is the old root, which the verifier already has.
        if index > 0 {
            hashes.push(nodes.node(level, index).map_err(ProveError::Nodes)?);
        }
        push_siblings(nodes, level, index, to.get(), &mut hashes).map_err(ProveError::Nodes)?;
    }
    Ok(ConsistencyProof { hashes })
}

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ProveError<E> {
    #[error("leaf {index} is not in a tree of {size}")]
    NotInTree { index: LeafIndex, size: TreeSize },
    /// The new tree is smaller than the old, or the old one is empty.
    #[error("cannot prove that a tree of {to} extends one of {from}")]
    NotAnExtension { from: TreeSize, to: TreeSize },
    #[error("read the tree's nodes")]
    Nodes(E),
}

/// Levels that a tree of `u64` leaves can have.
const LEVELS: u8 = 64;

/// Appends the siblings on the path from a node up to the root of `size` leaves.
fn push_siblings<N: Nodes>(
    nodes: &N,
    mut level: u8,
    mut index: u64,
    size: u64,
    hashes: &mut Vec<Hash>,
) -> Result<(), N::Error> {
    let mut last = size.saturating_sub(1) >> level;
    while last > 0 {
        let sibling = index ^ 1;
        let complete = size >> level;
        if sibling < complete {
            hashes.push(nodes.node(level, sibling)?);
        } else if sibling == last {
            // The rightmost node of this level is incomplete. Its hash is the root of the leaves that exist,
            // computed from the complete subtrees below it.
            hashes.extend(right_edge(nodes, size, level)?);
        }
        // Otherwise the node has no sibling on this level and moves up unchanged.
        level = level.saturating_add(1);
        index >>= 1;
        last >>= 1;
    }
    Ok(())
}

/// The root over those complete subtrees of `size` leaves that are below a level. `None` if there are none.
fn right_edge<N: Nodes>(nodes: &N, size: u64, end_level: u8) -> Result<Option<Hash>, N::Error> {
    let mut peaks = Vec::new();
    for level in (0..end_level).filter(|level| size >> level & 1 == 1) {
        // The bit is set, so the last complete node of this level is the root of such a subtree.
        peaks.push(nodes.node(level, (size >> level) - 1)?);
    }
    Ok(fold_peaks(peaks))
}

/// The level of the smallest complete subtree of a tree that is not empty.
fn lowest_peak_level(size: u64) -> u8 {
    u8::try_from(size.trailing_zeros()).unwrap_or(LEVELS)
}
