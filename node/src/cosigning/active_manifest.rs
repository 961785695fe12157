//! The active manifest and the policies that follow from it: which nodes cosign, and how many are enough. Each version
//! is parsed once, not for every call.

use std::sync::Arc;

use ledger::{Fault, Tables, View};
use parking_lot::Mutex;
use receipt::{ElectionKind, Manifest, NodeLine, Policy};
use replica::VerifiedLines;
use tlog::witness::gossip::NodeKeys;
use tlog::{SignatureLine, SignedCheckpoint, TreeSize, VerifierKey};

use crate::cosigning::checkpoints::CheckpointLevel;

/// One manifest version, parsed and with its policies.
#[derive(Debug)]
pub(crate) struct ActiveManifest {
    pub(crate) manifest: Manifest,
    receipt_policy: Policy,
    final_policy: Option<Policy>,
    verified_lines: Arc<VerifiedLines>,
}

/// The active manifests. The newest one is cached.
#[derive(Debug, Default)]
pub(crate) struct ActiveManifests {
    /// The signature lines of checkpoints that this node has verified or made.
    pub(crate) verified_lines: Arc<VerifiedLines>,
    newest: Mutex<Option<(u64, Arc<ActiveManifest>)>>,
}

impl ActiveManifests {
    /// The manifest that is active for a tree of `size` leaves; `None` before the first manifest.
    pub(crate) fn at_size<T: Tables>(
        &self,
        view: &View<'_, T>,
        size: TreeSize,
    ) -> Result<Option<Arc<ActiveManifest>>, Fault> {
        let versions = view.manifests()?;
        let Some(version) = versions.iter().rfind(|it| it.index.get() < size.get()) else {
            return Ok(None);
        };
        let version = version.version;
        let cached = self.newest.lock().clone();
        if let Some((_, active)) = cached.filter(|(newest, _)| *newest == version) {
            return Ok(Some(active));
        }
        let Some(manifest) = view.manifest_at(size)? else {
            return Ok(None);
        };
        let verified_lines = Arc::clone(&self.verified_lines);
        let active = Arc::new(ActiveManifest::new(manifest, verified_lines));
        *self.newest.lock() = Some((version, Arc::clone(&active)));
        Ok(Some(active))
    }

    /// The manifest that is active for the whole tree of `view`.
    pub(crate) fn current<T: Tables>(
        &self,
        view: &View<'_, T>,
    ) -> Result<Option<Arc<ActiveManifest>>, Fault> {
        self.at_size(view, view.tree_size()?)
    }
}

impl ActiveManifest {
    fn new(manifest: Manifest, verified_lines: Arc<VerifiedLines>) -> Self {
        Self {
            verified_lines,
            receipt_policy: Policy::of_receipt_level(&manifest),
            final_policy: Policy::of_final_level(&manifest),
            manifest,
        }
    }

    /// The nodes that quorums count.
    pub(crate) fn nodes(&self) -> &[NodeLine] {
        &self.manifest.nodes
    }

    pub(crate) fn node_keys(&self) -> Vec<NodeKeys> {
        let keys = |node: &NodeLine| NodeKeys {
            ordinal: node.ordinal,
            log_key: node.log_key.clone(),
            cosigner: node.cosigner.clone(),
        };
        self.nodes().iter().map(keys).collect()
    }

    pub(crate) fn node(&self, ordinal: u64) -> Option<&NodeLine> {
        self.manifest.node(ordinal)
    }

    pub(crate) fn witness_key(&self, id: &str) -> Option<&VerifierKey> {
        let mut witnesses = self.manifest.witnesses.iter();
        Some(&witnesses.find(|witness| witness.id.as_str() == id)?.key)
    }

    /// Whether a majority of the nodes has cosigned, and no line is invalid.
    pub(crate) fn has_quorum(&self, signed: &SignedCheckpoint) -> bool {
        signed.checkpoint().origin == self.manifest.origin
            && self.satisfies(&self.receipt_policy, signed)
    }

    /// Whether the checkpoint has a valid line of this key.
    pub(crate) fn is_signed_by(&self, signed: &SignedCheckpoint, key: &VerifierKey) -> bool {
        let checkpoint = signed.checkpoint();
        let line = signed.line_of(key);
        line.is_some_and(|line| self.verified_lines.signs_checkpoint(key, checkpoint, line))
    }

    /// Verifies the nodes' lines now, so that later checks find them remembered.
    pub(crate) fn preverify(&self, signed: &SignedCheckpoint) {
        for node in self.nodes() {
            self.is_signed_by(signed, &node.log_key);
            self.is_signed_by(signed, &node.cosigner);
        }
    }

    fn satisfies(&self, policy: &Policy, signed: &SignedCheckpoint) -> bool {
        let checkpoint = signed.checkpoint();
        policy.satisfied_by(signed, |key, line| {
            self.verified_lines.signs_checkpoint(key, checkpoint, line)
        })
    }

    /// Removes the lines of keys that the manifest does not name. Otherwise a publishing node could add as many lines
    /// as fit, and every receipt with this checkpoint would contain them.
    pub(crate) fn retain_known_lines(&self, signed: SignedCheckpoint) -> SignedCheckpoint {
        let logs = self.receipt_policy.logs();
        let cosigners = self.receipt_policy.witnesses();
        let is_known = |line: &&SignatureLine| {
            logs.iter().any(|log| log.key.is_claimed_by(line))
                || cosigners.iter().any(|it| it.key.is_claimed_by(line))
        };
        let mut lines = signed.lines().iter().filter(is_known).cloned();
        let Some(first) = lines.next() else {
            return signed;
        };
        let filtered = SignedCheckpoint::new(signed.checkpoint().clone(), first);
        lines.fold(filtered, SignedCheckpoint::with_line)
    }

    pub(crate) fn level_of(&self, signed: &SignedCheckpoint) -> CheckpointLevel {
        let final_policy = self.final_policy.as_ref();
        if final_policy.is_some_and(|policy| self.satisfies(policy, signed)) {
            return CheckpointLevel::Final;
        }
        let nodes = self.nodes().iter();
        let cosigning_nodes = nodes.filter(|node| self.is_signed_by(signed, &node.cosigner));
        if cosigning_nodes.count() >= self.manifest.final_quorum() {
            CheckpointLevel::Witnessable
        } else {
            CheckpointLevel::Majority
        }
    }

    /// Whether this is a rehearsal. All pages and outputs show that.
    pub(crate) fn is_rehearsal(&self) -> bool {
        self.manifest.kind == ElectionKind::Rehearsal
    }
}

#[cfg(test)]
mod tests {
    use testkit::Fixture;
    use tlog::EMPTY_ROOT;

    use super::*;

    #[test]
    fn a_checkpoint_is_receipted_by_a_majority_of_the_manifests_nodes() {
        let fixture = Fixture::small();
        let active = ActiveManifest::new(fixture.parsed_manifest.clone(), Arc::default());
        let ordinals: Vec<u64> = active.nodes().iter().map(|node| node.ordinal).collect();
        let signed = |nodes: &[u64]| fixture.checkpoint(TreeSize::new(7), EMPTY_ROOT, nodes);
        for count in 0..=ordinals.len() {
            let is_majority = count > ordinals.len() / 2;
            assert_eq!(
                active.has_quorum(&signed(&ordinals[..count])),
                is_majority,
                "{count}"
            );
        }
        let stranger = SignatureLine {
            name: tlog::KeyName::parse("stranger.example").unwrap(),
            id: tlog::KeyId::from_bytes([7; 4]),
            body: vec![7; 2_428],
        };
        let with_stranger = signed(&ordinals).with_line(stranger);
        assert_eq!(active.retain_known_lines(with_stranger), signed(&ordinals));
        // The lines of all nodes do not replace an outside witness.
        assert_eq!(
            active.level_of(&signed(&ordinals)),
            CheckpointLevel::Witnessable
        );
        assert_eq!(
            active.level_of(&signed(&ordinals[..2])),
            CheckpointLevel::Majority
        );
    }
}
