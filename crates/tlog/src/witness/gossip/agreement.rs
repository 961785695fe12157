//! Counts which nodes agree with this one, by the gossip of the last seconds.
//!
//! The root covers leaves only, and the leader could show two nodes two histories. So the nodes
//! compare roots and digests without the leader. A difference alone does not show which node is
//! wrong. A node stops only if it sees no majority of the manifest's nodes, itself included, on its
//! side. Until that is known, it does not sign.
//!
//! A node whose key is proven to have signed two histories counts for neither side. Once a signed
//! head has contradicted this node's tree, a missing answer no longer counts as agreement: an
//! attacker that shows two histories may also prevent the nodes from reaching each other.

use alloc::collections::{BTreeMap, BTreeSet};
use core::time::Duration;

/// How long an answer counts: five rounds of gossip.
pub const MAX_ANSWER_AGE: Duration = Duration::from_secs(5);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Comparison {
    /// There was something to compare, and all of it was equal.
    Agrees,
    Differs,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MajorityStatus {
    /// No node differs and no signed head contradicts this node, or a majority agrees with it.
    Sound,
    /// A node differs or a signed head contradicts this node, and no majority has been seen on
    /// either side: do not sign.
    InDoubt,
    /// A majority differs from this node, so this node's state is the wrong one.
    Outvoted,
}

/// The newest comparison with each peer.
#[derive(Debug, Default)]
pub struct Agreement {
    newest: BTreeMap<u64, (Comparison, Duration)>,
    distrusted: BTreeSet<u64>,
    contradicted: bool,
}

impl Agreement {
    /// Records the result of an exchange with `peer` at `now`, time since any fixed instant.
    pub fn record(&mut self, peer: u64, comparison: Comparison, now: Duration) {
        self.newest.insert(peer, (comparison, now));
    }

    /// Ignores `peer` from now on, because its key is proven to have signed two histories.
    pub fn distrust(&mut self, peer: u64) {
        self.distrusted.insert(peer);
    }

    /// Records that a signed head contradicts this node's own tree. From now on a majority must
    /// actually agree.
    pub const fn mark_contradicted(&mut self) {
        self.contradicted = true;
    }

    /// Whether a signed head has contradicted this node's own tree.
    pub const fn is_contradicted(&self) -> bool {
        self.contradicted
    }

    /// Whether this node agrees with the majority of the manifest's `nodes` nodes, itself included.
    pub fn status(&self, nodes: usize, now: Duration) -> MajorityStatus {
        let majority = nodes / 2 + 1;
        let count = |wanted| {
            let is_fresh = |at: Duration| now.saturating_sub(at) <= MAX_ANSWER_AGE;
            self.newest
                .iter()
                .filter(|(peer, _)| !self.distrusted.contains(peer))
                .filter(|(_, (result, at))| *result == wanted && is_fresh(*at))
                .count()
        };
        let agreeing_count = count(Comparison::Agrees) + 1;
        let differing_count = count(Comparison::Differs);
        let is_unopposed = differing_count == 0 && !self.contradicted;
        if is_unopposed || agreeing_count >= majority {
            MajorityStatus::Sound
        } else if differing_count >= majority {
            MajorityStatus::Outvoted
        } else {
            MajorityStatus::InDoubt
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Peers are `a`grees, `d`iffers or `-` silent; all heard now.
    fn status_with(peers: &str) -> MajorityStatus {
        let mut agreement = Agreement::default();
        for (peer, result) in (2..).zip(peers.chars()) {
            match result {
                'a' => agreement.record(peer, Comparison::Agrees, MAX_ANSWER_AGE),
                'd' => agreement.record(peer, Comparison::Differs, MAX_ANSWER_AGE),
                _ => {}
            }
        }
        agreement.status(peers.len() + 1, MAX_ANSWER_AGE)
    }

    #[test]
    fn only_a_node_outside_the_majority_stops() {
        for (peers, expected) in [
            ("--", MajorityStatus::Sound),
            ("a-", MajorityStatus::Sound),
            ("ad", MajorityStatus::Sound),
            ("d-", MajorityStatus::InDoubt),
            ("dd", MajorityStatus::Outvoted),
            ("aadd", MajorityStatus::Sound),
            ("addd", MajorityStatus::Outvoted),
            ("add-", MajorityStatus::InDoubt),
        ] {
            assert_eq!(status_with(peers), expected, "{peers}");
        }
    }

    #[test]
    fn agreement_ignores_old_comparisons() {
        let mut agreement = Agreement::default();
        agreement.record(2, Comparison::Differs, Duration::ZERO);
        assert_eq!(agreement.status(3, MAX_ANSWER_AGE), MajorityStatus::InDoubt);
        assert_eq!(
            agreement.status(3, MAX_ANSWER_AGE + Duration::from_millis(1)),
            MajorityStatus::Sound
        );
        agreement.record(2, Comparison::Agrees, MAX_ANSWER_AGE);
        assert_eq!(
            agreement.status(3, MAX_ANSWER_AGE * 2),
            MajorityStatus::Sound
        );
    }

    #[test]
    fn a_node_that_signed_two_histories_counts_for_neither_side() {
        let mut agreement = Agreement::default();
        agreement.record(2, Comparison::Agrees, MAX_ANSWER_AGE);
        agreement.record(3, Comparison::Differs, MAX_ANSWER_AGE);
        assert_eq!(agreement.status(3, MAX_ANSWER_AGE), MajorityStatus::Sound);
        agreement.distrust(2);
        assert_eq!(agreement.status(3, MAX_ANSWER_AGE), MajorityStatus::InDoubt);
        agreement.distrust(3);
        assert_eq!(agreement.status(3, MAX_ANSWER_AGE), MajorityStatus::Sound);
    }

    #[test]
    fn after_a_contradiction_silence_is_no_agreement() {
        let mut agreement = Agreement::default();
        agreement.mark_contradicted();
        assert_eq!(agreement.status(3, MAX_ANSWER_AGE), MajorityStatus::InDoubt);
        agreement.record(2, Comparison::Agrees, MAX_ANSWER_AGE);
        assert_eq!(agreement.status(3, MAX_ANSWER_AGE), MajorityStatus::Sound);
        let later = MAX_ANSWER_AGE * 3;
        assert_eq!(agreement.status(3, later), MajorityStatus::InDoubt);
        agreement.record(2, Comparison::Differs, later);
        agreement.record(3, Comparison::Differs, later);
        assert_eq!(agreement.status(3, later), MajorityStatus::Outvoted);
    }
}
