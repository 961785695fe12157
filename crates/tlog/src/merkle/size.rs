//! A tree's size and a leaf's index. They are different types, so that they cannot be added by mistake.

#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, derive_more::Display,
)]
pub struct TreeSize(u64);

impl TreeSize {
    pub const ZERO: Self = Self(0);

    /// The largest size that a signed text may state: 2^53, so that every reader represents it exactly, also
    /// with JavaScript's numbers. Parsers refuse larger sizes. The arithmetic in this module works for every
    /// `u64`.
    pub const MAX_STATED: Self = Self(1 << 53);

    pub const fn new(leaves: u64) -> Self {
        Self(leaves)
    }

    pub const fn get(self) -> u64 {
        self.0
    }

    /// The index of the last leaf. `None` for the empty tree.
    pub fn last_leaf(self) -> Option<LeafIndex> {
        self.0.checked_sub(1).map(LeafIndex)
    }
}

/// The index of a leaf, from 0.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, derive_more::Display,
)]
pub struct LeafIndex(u64);

impl LeafIndex {
    pub const fn new(index: u64) -> Self {
        Self(index)
    }

    pub const fn get(self) -> u64 {
        self.0
    }

    /// The smallest tree that has this leaf.
    pub const fn min_tree_size(self) -> TreeSize {
        TreeSize(self.0.saturating_add(1))
    }
}
