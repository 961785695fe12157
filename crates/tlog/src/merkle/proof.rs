//! Verifies proofs exactly as RFC 9162 sections 2.1.3.2 and 2.1.4.2 specify.

use alloc::vec::Vec;

use crate::merkle::{Hash, LeafHash, LeafIndex, TreeSize, node_hash};

/// Maximum number of hashes in a proof. Readers refuse longer proofs before any work. The largest size that a
/// signed text may state needs at most 54.
pub const MAX_PROOF_HASHES: usize = 63;

/// The siblings on the path from a leaf to a root, the leaf's own first.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InclusionProof {
    /// At most [`MAX_PROOF_HASHES`].
    pub hashes: Vec<Hash>,
}

impl InclusionProof {
    /// Checks that `leaf` is at `index` in the tree of `size` leaves with this root.
    pub fn verify(
        &self,
        index: LeafIndex,
        size: TreeSize,
        leaf: LeafHash,
        root: &Hash,
    ) -> Result<(), ProofError> {
        (self.root(index, size, leaf)? == *root).ok_or(ProofError::WrongRoot)
    }

    /// The root of the tree of `size` leaves, computed from `leaf` at `index` and these siblings. It proves
    /// nothing until it is compared with a signed root.
    pub fn root(
        &self,
        index: LeafIndex,
        size: TreeSize,
        leaf: LeafHash,
    ) -> Result<Hash, ProofError> {
        let last = size.last_leaf().ok_or(ProofError::EmptyTree)?;
        if index > last {
            return Err(ProofError::NotInTree);
        }
        let mut walk = PathWalk::new(index.get(), last.get());
        let mut root = *leaf.as_hash();
        for sibling in &self.hashes {
            root = match walk.step()? {
                Side::Left => node_hash(sibling, &root),
                Side::Right => node_hash(&root, sibling),
            };
        }
        walk.finish()?;
        Ok(root)
    }
}

/// Proves that a larger tree begins with a smaller one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ConsistencyProof {
    /// The node where both trees meet, then its siblings upwards. The node is omitted if it is the whole old
    /// tree.
    pub hashes: Vec<Hash>,
}

impl ConsistencyProof {
    /// Checks that the tree of `to` leaves with `new_root` begins with the tree of `from` leaves with
    /// `old_root`. Equal sizes need equal roots and no hashes. The empty tree is refused, because every tree
    /// begins with it and such a proof would prove nothing.
    pub fn verify(
        &self,
        from: TreeSize,
        to: TreeSize,
        old_root: &Hash,
        new_root: &Hash,
    ) -> Result<(), ProofError> {
        let proven_root = self.old_root(from, to, old_root, new_root)?;
        (proven_root == *old_root).ok_or(ProofError::WrongRoot)
    }

    /// The proven root of the first `from` leaves of the tree with `new_root`. If it is not `expected`, the two trees
    /// contradict each other; an error proves nothing. A proof omits the root of a perfect tree, so `expected` is used.
    pub fn old_root(
        &self,
        from: TreeSize,
        to: TreeSize,
        expected: &Hash,
        new_root: &Hash,
    ) -> Result<Hash, ProofError> {
        let (Some(old_last), Some(new_last)) = (from.last_leaf(), to.last_leaf()) else {
            return Err(ProofError::EmptyTree);
        };
        if from > to {
            return Err(ProofError::Shrinks);
        }
        if from == to {
            if !self.hashes.is_empty() {
                return Err(ProofError::WrongLength);
            }
            return Ok(*new_root);
        }
        let mut hashes = self.hashes.iter();
        let start = if from.get().is_power_of_two() {
            expected
        } else {
            hashes.next().ok_or(ProofError::WrongLength)?
        };
        let mut walk = PathWalk::new(old_last.get(), new_last.get());
        walk.rise_to_left_child();
        let mut old = *start;
        let mut new = *start;
        for sibling in hashes {
            match walk.step()? {
                Side::Left => {
                    old = node_hash(sibling, &old);
                    new = node_hash(sibling, &new);
                }
                Side::Right => new = node_hash(&new, sibling),
            }
        }
        walk.finish()?;
        (new == *new_root).ok_or(ProofError::WrongRoot)?;
        Ok(old)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ProofError {
    /// A tree without leaves contains no leaf, and every tree extends it.
    #[error("nothing can be proven about an empty tree")]
    EmptyTree,
    #[error("the leaf lies beyond the tree")]
    NotInTree,
    #[error("the new tree is smaller than the old")]
    Shrinks,
    #[error("the proof has a wrong number of hashes for these sizes")]
    WrongLength,
    #[error("the proof leads to another root")]
    WrongRoot,
}

/// The side of a node on which its sibling is.
enum Side {
    Left,
    Right,
}

/// The path up the tree, which both verifications share: `fn` and `sn` of RFC 9162.
struct PathWalk {
    node: u64,
    last: u64,
}

impl PathWalk {
    fn new(node: u64, last: u64) -> Self {
        Self { node, last }
    }

    /// Goes up until the node is a left child, where a consistency proof begins.
    fn rise_to_left_child(&mut self) {
        while self.node & 1 == 1 {
            self.up();
        }
    }

    /// Takes one sibling and goes up one level. If the last node has no sibling, goes up further first.
    fn step(&mut self) -> Result<Side, ProofError> {
        if self.last == 0 {
            return Err(ProofError::WrongLength);
        }
        let side = if self.node & 1 == 1 || self.node == self.last {
            while self.node & 1 == 0 && self.node != 0 {
                self.up();
            }
            Side::Left
        } else {
            Side::Right
        };
        self.up();
        Ok(side)
    }

    fn finish(&self) -> Result<(), ProofError> {
        (self.last == 0).ok_or(ProofError::WrongLength)
    }

    fn up(&mut self) {
        self.node >>= 1;
        self.last >>= 1;
    }
}
