//! Finds the nodes and witnesses that have not signed for a leaf yet, from the newest checkpoints that the nodes
//! publish. Every signature is verified here. If a receipt is late, an operator can then check these machines.

use std::collections::{BTreeMap, BTreeSet};

use admin::auditor::log::fetch;
use cluster_client::connection::Connections;
use receipt::{Election, Manifest, Receipt, ReceiptLevel, Version};
use serde::Serialize;
use tlog::{LeafIndex, SignedCheckpoint};

/// The signatures that a leaf lacks for a level.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub(super) struct MissingSignatures {
    /// How many nodes the level needs.
    needed: usize,
    no_answer: Vec<String>,
    /// Nodes that have not signed. It is empty if enough have.
    nodes: Vec<String>,
    /// Nodes that have signed for the leaf.
    signed: Vec<String>,
    /// Outside witnesses, none of which has signed. It is empty if one has, or if none is needed.
    witnesses: Vec<String>,
}

impl MissingSignatures {
    pub(super) async fn fetch(
        connections: &Connections,
        election: &Election,
        leaf: LeafIndex,
        level: ReceiptLevel,
        receipt: Option<&Receipt>,
    ) -> MissingSignatures {
        let version = election.latest_version();
        let mut signers: BTreeMap<u64, BTreeSet<String>> = BTreeMap::new();
        if let Some(receipt) = receipt {
            add_signers(version, leaf, receipt.checkpoint(), &mut signers);
        }
        let mut no_answer = Vec::new();
        for (node, address) in connections.addresses().enumerate() {
            match fetch::fetch_checkpoint(connections, node).await {
                Ok((bytes, _, _)) => {
                    if let Ok(signed) = SignedCheckpoint::parse(&bytes) {
                        add_signers(version, leaf, &signed, &mut signers);
                    }
                }
                Err(_) => no_answer.push(address.to_string()),
            }
        }
        // Signatures only count together if they are on the same checkpoint. Take the one with the most.
        let largest_set = signers.into_values().max_by_key(BTreeSet::len);
        let signers = largest_set.unwrap_or_default();
        MissingSignatures::new(version.manifest(), level, &signers, no_answer)
    }

    /// Compares the signers, named by their ids in the manifest, with the level's requirements.
    fn new(
        manifest: &Manifest,
        level: ReceiptLevel,
        signers: &BTreeSet<String>,
        no_answer: Vec<String>,
    ) -> MissingSignatures {
        let ids = manifest.nodes.iter().map(|node| node.id.to_string());
        let (signed, mut nodes): (Vec<String>, Vec<String>) =
            ids.partition(|id| signers.contains(id));
        let witness_ids = manifest.witnesses.iter().map(|line| line.id.to_string());
        let mut witnesses: Vec<String> = witness_ids.collect();
        let (required_count, needs_witness) = match level {
            ReceiptLevel::Receipt => (manifest.receipt_quorum(), false),
            ReceiptLevel::Final => (manifest.final_quorum(), true),
        };
        if signed.len() >= required_count {
            nodes.clear();
        }
        if !needs_witness || witnesses.iter().any(|id| signers.contains(id)) {
            witnesses.clear();
        }
        MissingSignatures {
            needed: required_count,
            no_answer,
            nodes,
            signed,
            witnesses,
        }
    }

    /// Describes the missing signatures in a sentence without a full stop.
    pub(super) fn to_text(&self) -> String {
        let mut clauses = Vec::new();
        let shortfall = self.needed.saturating_sub(self.signed.len());
        match (self.nodes.as_slice(), shortfall) {
            ([], _) | (_, 0) => {}
            ([name], _) => clauses.push(format!("node {name} has not signed")),
            (nodes, _) => clauses.push(format!(
                "{shortfall} more of the nodes {} must sign",
                nodes.join(", ")
            )),
        }
        match self.witnesses.as_slice() {
            [] => {}
            [name] => clauses.push(format!("outside witness {name} has not signed")),
            names => clauses.push(format!(
                "none of the outside witnesses {} has signed",
                names.join(", ")
            )),
        }
        if clauses.is_empty() {
            clauses.push("all required signers have signed; try again in a moment".to_owned());
        }
        clauses.push(match self.signed.as_slice() {
            [] => "no node has signed for it yet".to_owned(),
            signed => format!("signed by {}", signed.join(", ")),
        });
        if !self.no_answer.is_empty() {
            clauses.push(format!("no answer from {}", self.no_answer.join(", ")));
        }
        clauses.join("; ")
    }
}

/// Adds the signers of a checkpoint that includes the leaf to the signers of the same tree size.
fn add_signers(
    version: &Version,
    leaf: LeafIndex,
    signed: &SignedCheckpoint,
    signers: &mut BTreeMap<u64, BTreeSet<String>>,
) {
    let checkpoint = signed.checkpoint();
    if checkpoint.origin != version.manifest().origin || checkpoint.size.get() <= leaf.get() {
        return;
    }
    let policy = version.final_policy();
    let policy = policy.unwrap_or_else(|| version.receipt_policy());
    let same_size = signers.entry(checkpoint.size.get()).or_default();
    same_size.extend(policy.evaluate(signed).cosigners.into_keys());
}

#[cfg(test)]
mod tests {
    use caucus::{ElectionId, ElectionRules};
    use receipt::{ElectionKind, NodeId, WitnessLine};
    use tlog::{Checkpoint, CosignerKey, Hash, KeyName, Origin, TreeSize, UnixSeconds};

    use super::*;
    use cluster_client::random::SeededRandom;
    use setup::{KeyedElection, NodePlan, Plan, WitnessPlan, make, small_roster};

    fn witness(id: &str, seed: u8) -> WitnessPlan {
        let name = KeyName::parse(&format!("campaign.example/{id}")).unwrap();
        WitnessPlan {
            manifest_line: WitnessLine {
                id: NodeId::parse(id).unwrap(),
                key: CosignerKey::from_seed(name, [seed; 32]).verifier().clone(),
            },
            url: "http://127.0.0.1:1".to_owned(),
        }
    }

    fn make_election(nodes: u16, witnesses: &[&str]) -> (KeyedElection, Election) {
        let rules = ElectionRules::iowa_2020();
        let plan = Plan {
            election: ElectionId::parse("desk").unwrap(),
            origin: Origin::parse_election("tally.example/desk").unwrap(),
            kind: ElectionKind::Rehearsal,
            roster: small_roster(2, &rules).unwrap(),
            rules,
            nodes: NodePlan::on_loopback(nodes, 7100).unwrap(),
            opens: UnixSeconds::new(100),
            closes: UnixSeconds::new(200),
            vouchers_per_unit: 1,
            witnesses: (1..)
                .zip(witnesses)
                .map(|(seed, id)| witness(id, seed))
                .collect(),
        };
        let keyed_election = make(plan, &mut SeededRandom::new(7), UnixSeconds::new(50)).unwrap();
        let election = Election::open(&keyed_election.bundle, keyed_election.fingerprint).unwrap();
        (keyed_election, election)
    }

    fn message(nodes: u16, witnesses: &[&str], level: ReceiptLevel, signers: &[&str]) -> String {
        let (_, election) = make_election(nodes, witnesses);
        let signers = signers.iter().map(|id| (*id).to_owned()).collect();
        let manifest = election.latest_version().manifest();
        MissingSignatures::new(manifest, level, &signers, Vec::new()).to_text()
    }

    #[test]
    fn missing_names_nodes_and_witnesses_that_have_not_signed() {
        let final_level = ReceiptLevel::Final;
        assert_eq!(
            message(3, &["w1"], final_level, &["n1", "n2"]),
            "node n3 has not signed; outside witness w1 has not signed; signed by n1, n2"
        );
        assert_eq!(
            message(3, &["w1"], final_level, &["n1", "n2", "n3"]),
            "outside witness w1 has not signed; signed by n1, n2, n3"
        );
        assert_eq!(
            message(3, &["w1", "w2"], final_level, &["n1", "n2", "w2"]),
            "node n3 has not signed; signed by n1, n2"
        );
        assert_eq!(
            message(3, &["w1", "w2"], final_level, &[]),
            "3 more of the nodes n1, n2, n3 must sign; none of the outside witnesses w1, w2 has \
             signed; no node has signed for it yet"
        );
    }

    /// Five nodes: four make the strong quorum, three a majority.
    #[test]
    fn missing_omits_signers_that_the_quorum_does_not_need() {
        assert_eq!(
            message(5, &["w1"], ReceiptLevel::Final, &["n1", "n2", "n4", "n5"]),
            "outside witness w1 has not signed; signed by n1, n2, n4, n5"
        );
        assert_eq!(
            message(5, &["w1"], ReceiptLevel::Receipt, &["n2", "n5"]),
            "1 more of the nodes n1, n3, n4 must sign; signed by n2, n5"
        );
        assert_eq!(
            message(3, &["w1"], ReceiptLevel::Final, &["n1", "n2", "n3", "w1"]),
            "all required signers have signed; try again in a moment; signed by n1, n2, n3"
        );
    }

    /// A checkpoint of five leaves includes the fifth leaf but not the sixth. An invalid signature does not count.
    #[test]
    fn only_valid_signatures_on_a_tree_with_the_leaf_count() {
        let (keyed_election, election) = make_election(3, &["w1"]);
        let checkpoint = Checkpoint {
            origin: keyed_election.plan.origin.clone(),
            size: TreeSize::new(5),
            root: Hash::from_bytes([1; 32]),
        };
        let other = Checkpoint {
            root: Hash::from_bytes([2; 32]),
            ..checkpoint.clone()
        };
        let time = UnixSeconds::new(150);
        let [n1, n2, _] = keyed_election.nodes.as_slice() else {
            panic!("three nodes");
        };
        let signed =
            SignedCheckpoint::new(checkpoint.clone(), n1.cosigner.cosign(&checkpoint, time))
                .with_line(n2.cosigner.cosign(&other, time));
        let signers_for_leaf = |leaf| {
            let mut signers = BTreeMap::new();
            add_signers(
                election.latest_version(),
                LeafIndex::new(leaf),
                &signed,
                &mut signers,
            );
            signers
        };
        let signers = BTreeSet::from(["n1".to_owned()]);
        assert_eq!(signers_for_leaf(4), BTreeMap::from([(5, signers)]));
        assert_eq!(signers_for_leaf(5), BTreeMap::new());
    }
}
