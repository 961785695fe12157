//! Successors that were signed before the night are in the public bundle. These tests show when they take effect, for
//! both verifiers and for clients that fetch the bundle from a node.

use admin::auditor::log::hashes::HashTree;
use caucus::SubmissionId;
use cluster_client::bundle::{from_wire, to_wire};
use cluster_client::random::SeededRandom;
use receipt::leaf::Role;
use receipt::{
    Bundle, BundledManifest, Election, Leaf, LeafKind, Manifest, NodeLine, Policy,
    UnverifiedReceipt, Verdict, VersionStart,
};
use setup::{NodeKeys, NodePlan, make_node_keys};
use tlog::{
    Checkpoint, LeafIndex, SignedCheckpoint, SignedNote, UnixSeconds, leaf_hash, prove_inclusion,
    sha256,
};

use crate::night::fixture::{LedgerNight, OPENS, night};
use crate::night::second::SecondVerifier;

/// A night with two spares, and two manifest versions. They replace n3 and then n2 with the spares.
struct NightWithSpares {
    night: LedgerNight,
    /// The nodes' keys, in the order of their ordinals from 1.
    nodes: Vec<NodeKeys>,
    bundle: Bundle,
    /// The leaves of a log in which both versions took effect: three versions and a report.
    leaves: [SignedNote; 4],
}

impl NightWithSpares {
    fn new() -> Self {
        let mut night = night();
        let mut nodes: Vec<NodeKeys> = std::mem::take(&mut night.keyed_election.nodes);
        let mut random = SeededRandom::new(11);
        for plan in &NodePlan::on_loopback(5, 7_100).unwrap()[3..] {
            let spare = make_node_keys(&nodes[0].log_key, plan, &mut random).unwrap();
            nodes.push(spare);
        }
        let mut bundle = night.keyed_election.bundle.clone();
        let lines =
            |ordinals: [usize; 3]| ordinals.map(|it| nodes[it - 1].manifest_line()).to_vec();
        let (second, second_note) = successor(
            &night,
            &night.keyed_election.parsed_manifest,
            lines([1, 2, 4]),
            &mut bundle,
        );
        let (_, third_note) = successor(&night, &second, lines([1, 4, 5]), &mut bundle);
        let report = night.signed_report(0, 30);
        let first_note = night.keyed_election.manifest_note.clone();
        Self {
            leaves: [first_note, second_note, third_note, report],
            night,
            nodes,
            bundle,
        }
    }

    /// The receipt of a leaf in the log's first `size` leaves, signed by these nodes.
    fn receipt(&self, leaf: usize, size: usize, cosigners: &[usize]) -> UnverifiedReceipt {
        let mut tree = HashTree::new();
        for note in &self.leaves[..size] {
            tree.push(leaf_hash(note.bytes()));
        }
        let checkpoint = Checkpoint {
            origin: self.night.keyed_election.plan.origin.clone(),
            size: tree.size(),
            root: tree.root_at(tree.size()).unwrap(),
        };
        let log = self.nodes[cosigners[0] - 1]
            .log_key
            .sign(&checkpoint.text());
        let at = UnixSeconds::new(OPENS);
        let signed = SignedCheckpoint::new(checkpoint.clone(), log);
        let signed = cosigners.iter().fold(signed, |signed, node| {
            signed.with_line(self.nodes[node - 1].cosigner.cosign(&checkpoint, at))
        });
        let index = LeafIndex::new(u64::try_from(leaf).unwrap());
        let proof = prove_inclusion(&tree, index, tree.size()).unwrap();
        UnverifiedReceipt::build(self.leaves[leaf].bytes().to_vec(), index, proof, signed)
    }

    /// The files of the bundle, including these receipts of manifest versions.
    fn files(&self, receipts: &[UnverifiedReceipt]) -> Vec<Vec<u8>> {
        let notes = self.leaves.iter().map(|note| note.bytes().to_vec());
        let manifests = notes.filter(|note| LeafKind::limits(note) == tlog::Limits::MANIFEST);
        let receipts = receipts.iter().map(UnverifiedReceipt::to_bytes);
        let files = self.bundle.files.values().cloned();
        manifests.chain(receipts).chain(files).collect()
    }
}

/// A version that waits for its activation, signed by the authority before the night.
fn successor(
    night: &LedgerNight,
    before: &Manifest,
    nodes: Vec<NodeLine>,
    bundle: &mut Bundle,
) -> (Manifest, SignedNote) {
    let mut next = before.clone();
    next.header.genesis = Some(night.keyed_election.genesis);
    next.header.id = SubmissionId::from_bytes([u8::try_from(before.version).unwrap(); 16]);
    next.version = before.version + 1;
    next.previous_hash = Some(sha256(before.text().as_bytes()));
    next.takes_effect = VersionStart::OnceActivated;
    next.nodes = nodes;
    for (policy, final_one) in [
        (Policy::of_receipt_level(&next).to_string(), false),
        (Policy::final_policy_file(&next), true),
    ] {
        let hash = sha256(policy.as_bytes());
        bundle.files.insert(hash, policy.into_bytes());
        if final_one {
            next.final_policy_hash = hash;
        } else {
            next.receipt_policy_hash = hash;
        }
    }
    let text = Leaf::from(next.clone()).text();
    let authority = &night.keyed_election.people[&Role::Authority];
    let lines = authority.iter().take(2).map(|key| key.sign(&text));
    let note = SignedNote::assemble(&text, lines.collect()).unwrap();
    bundle.manifests.push(BundledManifest {
        note: note.clone(),
        leaf_index: None,
        receipt: None,
    });
    (next, note)
}

/// With the keys of the two spares, an attacker could create a false log and receipts for its leaves. Neither verifier
/// may accept such a receipt. When the nodes of the previous version have cosigned a successor, it is in force for both
/// verifiers, and receipts of its nodes are valid.
#[test]
fn both_verifiers_take_a_successor_from_the_nodes_before_it_alone() {
    let scene = NightWithSpares::new();
    let fingerprint = scene.night.keyed_election.fingerprint;
    let forged = [1, 2].map(|leaf| scene.receipt(leaf, 4, &[4, 5]));
    let early = scene.receipt(1, 2, &[1, 2, 4]);
    let genuine = [early.clone(), scene.receipt(2, 3, &[4, 1])];
    let signers: [&[usize]; 6] = [&[4, 5], &[1, 4], &[1, 2], &[5], &[2, 3], &[1, 4, 5]];
    let receipts = signers.map(|ordinals| scene.receipt(3, 4, ordinals).to_bytes());
    for (version_receipts, in_force, valid_indexes) in [
        (vec![], 1, vec![2, 4]),
        (forged.to_vec(), 1, vec![2, 4]),
        (vec![early], 2, vec![1, 2, 5]),
        (genuine.to_vec(), 3, vec![0, 1, 5]),
    ] {
        let files = scene.files(&version_receipts);
        let election = Election::open(&Bundle::from_files(files.clone()), fingerprint).unwrap();
        assert_eq!(election.versions_in_force(), in_force);
        let answers =
            SecondVerifier::open_files(&files, fingerprint).assert_agrees(&receipts, &election);
        let accepted = answers.iter().enumerate();
        let accepted = accepted.filter(|(_, answer)| answer["verdict"] == "recorded");
        let accepted: Vec<usize> = accepted.map(|(index, _)| index).collect();
        assert_eq!(accepted, valid_indexes, "{in_force} in force");
        assert!(answers.iter().all(|answer| answer["verdict"] != "invalid"));
    }
}

/// A node can claim the leaf index of a manifest version. Without a receipt that proves it, the claim is ignored.
#[test]
fn a_leaf_that_a_node_states_puts_no_version_in_force() {
    let scene = NightWithSpares::new();
    let mut wire = to_wire(&scene.bundle);
    wire.manifests[1].leaf_index = Some(1);
    wire.manifests[2].leaf_index = Some(2);
    let open = |wire| {
        let bundle = from_wire(wire).unwrap();
        Election::open(&bundle, scene.night.keyed_election.fingerprint).unwrap()
    };
    let report = scene.receipt(3, 4, &[4, 5]);
    let verdict = report.verify(&open(wire.clone())).verdict;
    assert_eq!(
        verdict,
        Verdict::NeedsNewerBundle {
            manifest_version: 1
        }
    );
    wire.manifests[1].receipt = scene.receipt(1, 2, &[1, 2]).to_bytes().into();
    wire.manifests[2].receipt = scene.receipt(2, 3, &[1, 4]).to_bytes().into();
    assert!(report.verify(&open(wire)).receipt().is_some());
}
