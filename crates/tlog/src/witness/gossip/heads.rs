//! Remembers the signed heads that were received lately, by signer and size.
//!
//! A node compares a head with its own tree, if that reaches so far. It also remembers the head. If
//! its tree is still too small, it compares the head later. If a key has signed two roots, the
//! second head shows that even while the node's own tree is too small.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use crate::merkle::TreeSize;
use crate::note::{Origin, SignedCheckpoint, VerifierKey};

use super::Comparison;
use super::contradiction::{Contradiction, verify_lines};

/// Most heads remembered of one signer: two minutes of gossip. A signer that sends more displaces
/// only its own oldest heads, so no node can make another one forget what a third one signed.
pub const MAX_HEADS_PER_SIGNER: usize = 128;

#[derive(Clone, Debug)]
pub struct Heads {
    origin: Origin,
    // INVARIANT: at most `MAX_HEADS_PER_SIGNER` heads a signer; each is of `origin` and every line of it
    // verified when it was heard.
    by_signer: BTreeMap<VerifierKey, BTreeMap<TreeSize, RememberedHead>>,
    equivocators: BTreeSet<VerifierKey>,
}

#[derive(Clone, Debug)]
struct RememberedHead {
    signed: SignedCheckpoint,
    /// How the node's own tree compared; `None` while that is too small.
    comparison: Option<Comparison>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HeadComparison {
    /// The known keys that signed it: at least one.
    pub signers: BTreeSet<VerifierKey>,
    /// How it compares with the node's own tree; `None` if that is too small.
    pub with_own_tree: Option<Comparison>,
    /// A contradiction with another signed head that the node knows. If there are several, it is
    /// one that identifies the most keys.
    pub contradiction: Option<Contradiction>,
}

impl Heads {
    pub const fn new(origin: Origin) -> Self {
        Self {
            origin,
            by_signer: BTreeMap::new(),
            equivocators: BTreeSet::new(),
        }
    }

    /// Takes in a head. `keys` are the log's and the cosigners' in force at its size. `own_head` is the
    /// node's own head of that size, signed, if its tree reaches so far. Returns `None`, and
    /// remembers nothing, if the head belongs to another log or none of the keys signed it.
    pub fn receive(
        &mut self,
        keys: &[VerifierKey],
        own_head: Option<&SignedCheckpoint>,
        head: &SignedCheckpoint,
    ) -> Option<HeadComparison> {
        let checkpoint = head.checkpoint();
        if checkpoint.origin != self.origin {
            return None;
        }
        let (signed, signers) = verify_lines(keys, head)?;
        let size = checkpoint.size;
        let known_heads = own_head.into_iter().chain(self.heads_at(size));
        let contradiction = known_heads
            .filter_map(|it| Contradiction::between(keys, it, &signed))
            .max_by_key(|evidence| evidence.double_signers().len());
        if let Some(evidence) = &contradiction {
            self.record_contradiction(evidence);
        }
        let comparison = own_head.map(|own_head| {
            if own_head.checkpoint() == checkpoint {
                Comparison::Agrees
            } else {
                Comparison::Differs
            }
        });
        for signer in &signers {
            let head = RememberedHead {
                signed: signed.clone(),
                comparison,
            };
            self.remember(signer, head);
        }
        Some(HeadComparison {
            signers: signers.into_iter().cloned().collect(),
            with_own_tree: comparison,
            contradiction,
        })
    }

    /// The heads that could not be compared with the node's own tree before and now can, because it
    /// reaches `size`. Each is returned until it is taken in again together with the own head.
    pub fn comparable_at(&self, size: TreeSize) -> Vec<SignedCheckpoint> {
        let mut comparable: Vec<SignedCheckpoint> = Vec::new();
        for heads in self.by_signer.values() {
            for head in heads.range(..=size).map(|(_, head)| head) {
                if head.comparison.is_none() && !comparable.contains(&head.signed) {
                    comparable.push(head.signed.clone());
                }
            }
        }
        comparable
    }

    pub fn record_contradiction(&mut self, evidence: &Contradiction) {
        self.equivocators
            .extend(evidence.double_signers().iter().cloned());
    }

    pub const fn equivocators(&self) -> &BTreeSet<VerifierKey> {
        &self.equivocators
    }

    fn heads_at(&self, size: TreeSize) -> impl Iterator<Item = &SignedCheckpoint> {
        self.by_signer
            .values()
            .filter_map(move |heads| heads.get(&size))
            .map(|head| &head.signed)
    }

    /// Of two roots the first stays, because the second was reported as a contradiction.
    fn remember(&mut self, signer: &VerifierKey, head: RememberedHead) {
        let heads = self.by_signer.entry(signer.clone()).or_default();
        let size = head.signed.checkpoint().size;
        match heads.get_mut(&size) {
            Some(known_head) if known_head.signed.checkpoint() == head.signed.checkpoint() => {
                if head.signed.lines().len() > known_head.signed.lines().len() {
                    known_head.signed = head.signed;
                }
                known_head.comparison = head.comparison.or(known_head.comparison);
            }
            Some(_) => {}
            None => {
                heads.insert(size, head);
            }
        }
        if heads.len() > MAX_HEADS_PER_SIGNER {
            heads.pop_first();
        }
    }
}
