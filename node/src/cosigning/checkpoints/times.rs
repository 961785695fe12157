//! When leaves were recorded, by the nodes' clocks. The log has no such time; the cosignatures have.

use tlog::{LeafIndex, SignatureLine, SignedCheckpoint, TreeSize, UnixSeconds, witness};

use super::Checkpoints;

/// The time at which the nodes cosigned a checkpoint: the upper median of their clocks.
pub(crate) fn cosign_time(signed: &SignedCheckpoint) -> UnixSeconds {
    let lines = signed.lines().iter();
    let mut times: Vec<_> = lines.filter_map(SignatureLine::claimed_time).collect();
    witness::gate::upper_median(&mut times).unwrap_or_default()
}

impl Checkpoints {
    /// The time of the first checkpoint that contains a leaf; `None` if there is none, or it cannot be read.
    pub(crate) fn leaf_cosigned_at(&self, leaf: LeafIndex) -> Option<UnixSeconds> {
        self.first_covering(leaf).ok()?.as_ref().map(cosign_time)
    }

    /// The size of the first checkpoint that was cosigned at `time` or later.
    pub(crate) fn first_size_since(&self, time: UnixSeconds) -> Option<TreeSize> {
        let mut low = 0;
        let mut high = self.newest_size().get();
        while low < high {
            let middle = low.midpoint(high);
            let cosigned_at = self.leaf_cosigned_at(LeafIndex::new(middle));
            if cosigned_at.is_some_and(|cosigned_at| cosigned_at < time) {
                low = middle.saturating_add(1);
            } else {
                high = middle;
            }
        }
        let first = self.first_covering(LeafIndex::new(low)).ok()??;
        Some(first.checkpoint().size)
    }
}
