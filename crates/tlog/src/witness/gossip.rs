//! Compares the tree heads that a node receives from other nodes than the leader. Nothing is sent,
//! saved on disk or signed here. The node passes the heads that it received, and its own tree as a
//! signed note.
//!
//! A majority of cosignatures does not prevent a leader from showing two nodes two histories: with
//! three nodes it needs one follower for each, and itself twice. So the nodes tell each other which
//! signed heads they have seen. Two heads that cannot both be true are a [`Contradiction`], which
//! proves that a node that signed both has lied. [`Agreement`] decides whether a node may continue
//! meanwhile.
//!
//! Evidence of two histories has both signed heads, even if their sizes differ. Otherwise a leader could escape by
//! never signing two roots of one size.

mod agreement;
mod contradiction;
mod heads;
mod states;

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;
use core::time::Duration;

use crate::merkle::TreeSize;
use crate::note::{Origin, SignedCheckpoint, VerifierKey};

pub use agreement::{Agreement, Comparison, MAX_ANSWER_AGE, MajorityStatus};
pub use contradiction::{Contradiction, TreePrefix};
pub use heads::{HeadComparison, Heads, MAX_HEADS_PER_SIGNER};
pub use states::{
    DigestPosition, MAX_RECHECKS, MIN_RECHECK_DELAY, StateComparison, StateMismatches,
};

/// A node's keys, as the manifest in force at a head's size lists them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeKeys {
    pub ordinal: u64,
    /// Signs checkpoints for the log. If other nodes have the same key, it does not identify this
    /// one.
    pub log_key: VerifierKey,
    /// Cosigns checkpoints for the node, and identifies it.
    pub cosigner: VerifierKey,
}

/// One node's side of the gossip: the heads that it received, and whether its peers agree with it.
#[derive(Debug)]
pub struct Gossip {
    ordinal: u64,
    heads: Heads,
    states: StateMismatches,
    agreement: Agreement,
}

impl Gossip {
    /// Node `ordinal` of a log, before it has received anything.
    pub fn new(ordinal: u64, origin: Origin) -> Self {
        Self {
            ordinal,
            heads: Heads::new(origin),
            states: StateMismatches::default(),
            agreement: Agreement::default(),
        }
    }

    /// Takes in a head that any of `nodes` signed, no matter which node passed it on. `own_head` is this
    /// node's own head of that size, signed, if its tree reaches so far. `now` is time since any
    /// fixed instant.
    ///
    /// This also updates the count of votes: a node that signed two histories no longer counts, and
    /// a node that signed another root than this one's differs. The caller saves the evidence.
    pub fn receive_head(
        &mut self,
        nodes: &[NodeKeys],
        own_head: Option<&SignedCheckpoint>,
        head: &SignedCheckpoint,
        now: Duration,
    ) -> Option<HeadComparison> {
        let keys: Vec<_> = nodes
            .iter()
            .flat_map(|node| [node.log_key.clone(), node.cosigner.clone()])
            .collect();
        let result = self.heads.receive(&keys, own_head, head)?;
        self.distrust_equivocators(nodes);
        if result.with_own_tree == Some(Comparison::Differs) {
            self.agreement.mark_contradicted();
            for node in self.peers_with_keys(nodes, &result.signers) {
                self.agreement.record(node, Comparison::Differs, now);
            }
        }
        Some(result)
    }

    /// Records a contradiction that the caller found. If a head differs from this node's own, a
    /// larger published one may show which node signed for both trees.
    pub fn record_contradiction(&mut self, nodes: &[NodeKeys], evidence: &Contradiction) {
        self.heads.record_contradiction(evidence);
        self.distrust_equivocators(nodes);
    }

    /// Whether this node's own keys are proven to have signed two histories. Then they were stolen,
    /// or their saved state was lost.
    pub fn is_equivocator(&self, node: &NodeKeys) -> bool {
        // The log's own key, which all nodes have, is never among them.
        let equivocators = self.heads.equivocators();
        equivocators.contains(&node.log_key) || equivocators.contains(&node.cosigner)
    }

    /// Takes in the result of an exchange with `peer`: whether the digests of the states were
    /// equal, by place, and how its signed head compared with this node's tree, if it did. A
    /// difference between states counts once it is confirmed. Until then, this exchange counts for
    /// neither side.
    pub fn record_exchange(
        &mut self,
        peer: u64,
        matches: &BTreeMap<DigestPosition, bool>,
        head_comparison: Option<Comparison>,
        now: Duration,
    ) -> StateComparison {
        let states = self.states.compare(peer, matches, now);
        let result = match (head_comparison, states) {
            (Some(Comparison::Differs), _) | (_, StateComparison::Differs(_)) => {
                Some(Comparison::Differs)
            }
            (_, StateComparison::FirstMismatch(_)) => None,
            (_, StateComparison::Agrees) => Some(Comparison::Agrees),
            // Equal trees do not resolve an open difference between the states.
            (head_comparison, StateComparison::NotCompared) => {
                head_comparison.filter(|_| self.states.positions_to_recheck(peer).is_empty())
            }
        };
        if let Some(result) = result {
            self.agreement.record(peer, result, now);
        }
        states
    }

    /// The places at which to compare the state with `peer`'s again.
    pub fn positions_to_recheck(&self, peer: u64) -> Vec<DigestPosition> {
        self.states.positions_to_recheck(peer)
    }

    /// Whether a signed head has contradicted this node's own tree.
    pub const fn is_contradicted(&self) -> bool {
        self.agreement.is_contradicted()
    }

    /// Whether this node agrees with the majority of `nodes` nodes, itself included.
    pub fn majority_status(&self, nodes: usize, now: Duration) -> MajorityStatus {
        self.agreement.status(nodes, now)
    }

    /// The heads to take in again, now that this node's tree reaches `size`.
    pub fn comparable_heads(&self, size: TreeSize) -> Vec<SignedCheckpoint> {
        self.heads.comparable_at(size)
    }

    fn distrust_equivocators(&mut self, nodes: &[NodeKeys]) {
        for node in self.peers_with_keys(nodes, self.heads.equivocators()) {
            self.agreement.distrust(node);
        }
    }

    /// The peers that these keys identify. A log key that several nodes have identifies none.
    fn peers_with_keys(&self, nodes: &[NodeKeys], keys: &BTreeSet<VerifierKey>) -> Vec<u64> {
        let has_unique_log = |node: &NodeKeys| {
            let holders = nodes.iter().filter(|other| other.log_key == node.log_key);
            holders.count() == 1 && keys.contains(&node.log_key)
        };
        nodes
            .iter()
            .filter(|node| keys.contains(&node.cosigner) || has_unique_log(node))
            .map(|node| node.ordinal)
            .filter(|ordinal| *ordinal != self.ordinal)
            .collect()
    }
}
