//! Tests which versions after the first are in force, and whose signatures prove it.

use receipt::leaf::Leaf;
use receipt::{
    Bundle, Election, Fingerprint, Manifest, RecoveredPrefix, UnverifiedReceipt, Verdict,
    VersionStart,
};
use tlog::{Origin, SignedCheckpoint, SignedNote, UnixSeconds, sha256};

use crate::fixture::{
    Log, ORIGIN, SIGNED_AT, cosigner_of, files, log_key_of, manifest, node_line, sign,
    sign_manifest, slot_key, submission, with_policies,
};

const NEW_ORIGIN: &str = "tally.example/caucus-2028-ia/r2";

/// Version 1: nodes n1 to n3 and two spares.
fn first_manifest() -> Manifest {
    let mut first = manifest();
    first.spares.push(node_line(ORIGIN, 5, "n5"));
    with_policies(first)
}

/// The version after `before` in which a spare replaces a node, signed before the night.
fn successor(before: &Manifest, replaced_id: &str, spare_id: &str) -> Manifest {
    let mut next = next_version(before);
    next.takes_effect = VersionStart::OnceActivated;
    next.nodes.retain(|node| node.id.as_str() != replaced_id);
    let spare = next.spares.iter().position(|it| it.id.as_str() == spare_id);
    next.nodes.push(next.spares.remove(spare.unwrap()));
    with_policies(next)
}

fn next_version(before: &Manifest) -> Manifest {
    let mut next = before.clone();
    next.header.genesis = Some(first_manifest().genesis());
    next.version = before.version + 1;
    next.previous_hash = Some(sha256(before.text().as_bytes()));
    next
}

/// The chair's report of P-1 in this election.
fn report() -> SignedNote {
    let mut report = submission("P-1");
    report.header.genesis = Some(first_manifest().genesis());
    sign(&Leaf::from(report).text(), &[slot_key("P-1", "a")])
}

fn log(entries: &[&SignedNote]) -> Log {
    let mut log = Log::default();
    for entry in entries {
        log.push(entry.bytes());
    }
    log
}

/// The log's newest checkpoint with the log line of the first of these nodes and a cosignature of each.
fn signed(log: &Log, origin: &str, nodes: &[&str]) -> SignedCheckpoint {
    let checkpoint = log.checkpoint(origin);
    let line = log_key_of(origin, nodes[0]).sign(&checkpoint.text());
    let at = UnixSeconds::new(SIGNED_AT);
    let signed_by_log = SignedCheckpoint::new(checkpoint.clone(), line);
    nodes.iter().fold(signed_by_log, |signed, node| {
        signed.with_line(cosigner_of(origin, node).cosign(&checkpoint, at))
    })
}

/// The bundle of a folder with these versions and receipts.
fn bundle_of(versions: &[&Manifest], receipts: &[UnverifiedReceipt]) -> Bundle {
    let notes = versions
        .iter()
        .map(|version| sign_manifest(version).bytes().to_vec());
    let receipts = receipts.iter().map(UnverifiedReceipt::to_bytes);
    Bundle::from_files(
        notes
            .chain(receipts)
            .chain(files(versions).into_values())
            .collect::<Vec<_>>(),
    )
}

fn open(versions: &[&Manifest], receipts: &[UnverifiedReceipt]) -> Election {
    let pin = Fingerprint::of(first_manifest().genesis());
    Election::open(&bundle_of(versions, receipts), pin).unwrap()
}

/// The leaves of the versions, in their order.
fn version_leaves(election: &Election) -> Vec<Option<u64>> {
    let leaf = |version: &receipt::Version| version.leaf_index().map(tlog::LeafIndex::get);
    election.versions().iter().map(leaf).collect()
}

/// The successors are in the public bundle. With the keys of two spares, an attacker can make up a log in
/// which both have replaced nodes, with receipts for all of it. The cluster never received the report, so no
/// chair may be told that it is recorded.
#[test]
fn two_spares_cannot_put_their_own_successor_in_force() {
    let second = successor(&first_manifest(), "n2", "n4");
    let third = successor(&second, "n1", "n5");
    let versions = [&first_manifest(), &second, &third];
    let [one, two, three] = versions.map(sign_manifest);
    let made_up = log(&[&one, &two, &three, &report()]);
    let receipt = |index| made_up.receipt(index, signed(&made_up, ORIGIN, &["n4", "n5"]));
    let receipts = [1, 2].map(receipt);
    let election = open(&versions, &receipts);
    let verification = receipt(3).verify(&election);
    assert_eq!(
        verification.verdict,
        Verdict::NeedsNewerBundle {
            manifest_version: 1
        }
    );
    assert_eq!(version_leaves(&election), [Some(0), None, None]);
}

/// n4 replaced n2, then n5 replaced n1. Nodes of the version before prove each version.
#[test]
fn each_successor_is_shown_by_the_nodes_before_it() {
    let second = successor(&first_manifest(), "n2", "n4");
    let third = successor(&second, "n1", "n5");
    let versions = [&first_manifest(), &second, &third];
    let [one, two, three] = versions.map(sign_manifest);
    let early = log(&[&one, &report(), &two]);
    let late = log(&[&one, &report(), &two, &three]);
    let second_receipt = early.receipt(2, signed(&early, ORIGIN, &["n1", "n3", "n4"]));
    let third_receipt = late.receipt(3, signed(&late, ORIGIN, &["n3", "n4"]));
    let both_receipts = [second_receipt, third_receipt.clone()];
    let election = open(&versions, &both_receipts);
    assert_eq!(version_leaves(&election), [Some(0), Some(2), Some(3)]);
    let newest = late.receipt(1, signed(&late, ORIGIN, &["n4", "n5"]));
    let verification = newest.verify(&election);
    assert_eq!(
        verification
            .receipt()
            .map(receipt::Receipt::manifest_version),
        Some(3)
    );
    // Without the proof for version 2, the one for version 3 proves nothing. The bundle is old, not forged.
    let election = open(&versions, &[third_receipt]);
    assert_eq!(version_leaves(&election), [Some(0), None, None]);
    let verdict = newest.verify(&election).verdict;
    assert_eq!(
        verdict,
        Verdict::NeedsNewerBundle {
            manifest_version: 1
        }
    );
}

/// Receipts that earlier releases kept: only the new nodes signed their checkpoint.
#[test]
fn a_bundle_whose_receipts_show_too_little_opens_and_is_old() {
    let second = successor(&first_manifest(), "n2", "n4");
    let [one, two] = [&first_manifest(), &second].map(sign_manifest);
    let full_log = log(&[&one, &report(), &two]);
    let receipt = |index| full_log.receipt(index, signed(&full_log, ORIGIN, &["n3", "n4"]));
    let election = open(&[&first_manifest(), &second], &[receipt(0), receipt(2)]);
    assert_eq!(version_leaves(&election), [Some(0), None]);
    let verdict = receipt(1).verify(&election).verdict;
    assert_eq!(
        verdict,
        Verdict::NeedsNewerBundle {
            manifest_version: 1
        }
    );
    // A changed receipt is refused; it does not count as old.
    let other = log(&[&one, &two, &report()]);
    let changed = other.receipt(1, signed(&full_log, ORIGIN, &["n3", "n4"]));
    let pin = Fingerprint::of(first_manifest().genesis());
    let opened = Election::open(&bundle_of(&[&first_manifest(), &second], &[changed]), pin);
    assert!(matches!(opened, Err(receipt::BundleError::Receipt { .. })));
}

/// A version that takes effect with its leaf may name only new nodes. It needs neither a node of the version
/// before nor a decision.
#[test]
fn a_version_that_takes_effect_with_its_leaf_is_shown_by_its_own_nodes() {
    let mut second = next_version(&first_manifest());
    second.nodes = (6..=8)
        .map(|ordinal| node_line(ORIGIN, ordinal, &format!("n{ordinal}")))
        .collect();
    let second = with_policies(second);
    let [one, two] = [&first_manifest(), &second].map(sign_manifest);
    let full_log = log(&[&one, &two]);
    let receipt_by = |nodes: &[&str]| full_log.receipt(1, signed(&full_log, ORIGIN, nodes));
    let election = open(&[&first_manifest(), &second], &[receipt_by(&["n6", "n8"])]);
    assert_eq!(version_leaves(&election), [Some(0), Some(1)]);
    // A quorum of the new nodes is needed; one of them is not enough.
    let pin = Fingerprint::of(first_manifest().genesis());
    let one_signer_bundle = bundle_of(&[&first_manifest(), &second], &[receipt_by(&["n6"])]);
    assert!(Election::open(&one_signer_bundle, pin).is_err());
}

/// n4 had replaced n2 when the log was lost. The authority states where the new log continues. Its nodes have
/// the old leaves, so they prove the leaf of version 2, although no node of version 1 is left.
#[test]
fn after_a_recovery_the_new_nodes_show_the_versions_of_the_old_log() {
    let second = successor(&first_manifest(), "n2", "n4");
    let [one, two] = [&first_manifest(), &second].map(sign_manifest);
    let old = log(&[&one, &two, &report()]);
    let old_checkpoint = old.checkpoint(ORIGIN);
    let mut third = next_version(&second);
    third.takes_effect = VersionStart::WithItsLeaf;
    third.recovered_prefix = Some(RecoveredPrefix {
        origin: old_checkpoint.origin,
        size: old_checkpoint.size,
        root: old_checkpoint.root,
    });
    third.origin = Origin::parse_election(NEW_ORIGIN).unwrap();
    third.nodes = (11..=13)
        .map(|ordinal| node_line(NEW_ORIGIN, ordinal, &format!("r{ordinal}")))
        .collect();
    third.spares.clear();
    let third = with_policies(third);
    let new = log(&[&one, &two, &report(), &sign_manifest(&third)]);
    let receipt = |index| new.receipt(index, signed(&new, NEW_ORIGIN, &["r11", "r12"]));
    let versions = [&first_manifest(), &second, &third];
    assert_eq!(
        version_leaves(&open(&versions, &[])),
        [Some(0), None, Some(3)]
    );
    let election = open(&versions, &[receipt(1)]);
    assert_eq!(version_leaves(&election), [Some(0), Some(1), Some(3)]);
    let before = old.receipt(2, signed(&old, ORIGIN, &["n3", "n4"]));
    assert!(before.verify(&election).receipt().is_some());
}
