//! Tests elections with one key for the log. A program that pinned it when the election began accepts every
//! checkpoint, whichever node leads, is down or was replaced. The cosigner keys show which nodes signed.

use receipt::{
    CompactError, CompactReceipt, Election, Fingerprint, Leaf, Manifest, Policy, UnverifiedReceipt,
    Verdict,
};
use tlog::{SignedCheckpoint, VerifierKey};

use crate::fixture::{
    Log, ORIGIN, bundle, header, log_key, manifest, next_version, node_line, sign, sign_checkpoint,
    slot_key, submission, with_policies,
};

/// Version 1, in which every machine has the log's key.
fn first_manifest() -> Manifest {
    with_one_key(manifest())
}

fn with_one_key(mut manifest: Manifest) -> Manifest {
    for node in manifest.nodes.iter_mut().chain(&mut manifest.spares) {
        node.log_key = log_key("n1").verifier().clone();
    }
    with_policies(manifest)
}

/// Version 2: the spare n4 replaces n1.
fn second_manifest() -> Manifest {
    let first = first_manifest();
    let mut second = next_version(&first);
    second.header.genesis = Some(first.genesis());
    second.nodes.remove(0);
    second.nodes.push(second.spares.remove(0));
    with_policies(second)
}

fn election() -> Election {
    let first = first_manifest();
    let second = second_manifest();
    let bundle = bundle(&[(&first, None), (&second, Some(13))]);
    Election::open(&bundle, Fingerprint::of(first.genesis())).unwrap()
}

/// The receipt of leaf 1 in a log of this size, cosigned by these nodes.
fn receipt(size: u64, nodes: &[&str]) -> UnverifiedReceipt {
    let mut report = submission("P-1");
    report.header = header(Some(first_manifest().genesis()));
    let note = sign(&Leaf::from(report).text(), &[slot_key("P-1", "a")]);
    let log = Log::with_entry(note.bytes(), size);
    let checkpoint = log.checkpoint(ORIGIN);
    log.receipt(1, sign_checkpoint(&checkpoint, nodes))
}

/// Verifies a checkpoint like other programs, which have only one key for a log.
fn accepts(pinned: &VerifierKey, signed: &SignedCheckpoint) -> bool {
    let text = signed.checkpoint().text();
    let line = signed.line_of(pinned);
    line.is_some_and(|line| pinned.verifies(&text, line))
}

#[test]
fn one_pinned_key_is_enough_before_and_after_a_replacement() {
    let election = election();
    let policy = Policy::parse(&Policy::of_receipt_level(&first_manifest()).to_string()).unwrap();
    let [pinned] = policy.logs() else {
        panic!("one `log` line: {policy}")
    };
    for (size, nodes, version) in [
        (13, ["n1", "n2"], 1),
        (13, ["n2", "n3"], 1),
        (20, ["n3", "n4"], 2),
    ] {
        let receipt = receipt(size, &nodes);
        assert!(accepts(&pinned.key, receipt.checkpoint()), "{nodes:?}");
        let verification = receipt.verify(&election);
        let Verdict::Recorded(recorded) = &verification.verdict else {
            panic!("{nodes:?}: {}", verification.summary())
        };
        assert_eq!(recorded.manifest_version(), version);
        assert_eq!(
            verification.checks[2].sentence,
            "The state of the log is signed with the log's own key."
        );
    }
    // A signature of the log's key is not enough for a receipt.
    let one_signer_verdict = receipt(20, &["n4"]).verify(&election).verdict;
    assert_eq!(
        one_signer_verdict,
        Verdict::TooFewCosigners { need: 2, got: 1 }
    );
}

#[test]
fn either_all_machines_have_the_logs_key_or_each_has_its_own() {
    let parsed = |manifest: &Manifest| Leaf::parse_text(&with_policies(manifest.clone()).text());
    let separate_keys = manifest();
    assert_eq!(
        (separate_keys.log_key(), separate_keys.log_keys().count()),
        (None, 3)
    );
    let shared_key = first_manifest();
    assert_eq!(shared_key.log_key(), Some(log_key("n1").verifier()));
    assert_eq!(shared_key.log_keys().count(), 1);
    assert!(parsed(&separate_keys).is_ok() && parsed(&shared_key).is_ok());

    let assert_listed_twice = |manifest: &Manifest| {
        let error = parsed(manifest).unwrap_err().to_string();
        assert!(error.contains("is listed twice"), "{error}");
    };
    let mut mixed = shared_key.clone();
    mixed.spares = vec![node_line(ORIGIN, 4, "n4")];
    assert_listed_twice(&mixed);
    let mut mixed = separate_keys;
    mixed.nodes[1].log_key = mixed.nodes[0].log_key.clone();
    assert_listed_twice(&mixed);
    // The log's key must not be used for a person either.
    let mut reused_key = shared_key;
    reused_key.keys[0].key = VerifierKey::new(
        reused_key.keys[0].key.name().clone(),
        reused_key.keys[0].key.algorithm(),
        log_key("n1").verifier().public_bytes(),
    )
    .unwrap();
    reused_key
        .keys
        .sort_by_key(|person| format!("{} {}", person.role, person.key));
    assert_listed_twice(&reused_key);
}

/// The QR code names a key by a node. If several nodes have the same key, only the first of them is accepted.
#[test]
fn a_qr_code_names_the_logs_key_in_one_way() {
    let election = election();
    let receipt = receipt(13, &["n2", "n3"]);
    let text = CompactReceipt::of(&receipt, &election).unwrap().to_text();
    let read = CompactReceipt::parse(&text).unwrap();
    let expanded = read.expand(&election, receipt.entry().to_vec()).unwrap();
    assert_eq!(expanded.to_bytes(), receipt.to_bytes());

    let bytes = base45::decode(text.strip_prefix("PT1:").unwrap()).unwrap();
    let lines_offset = 1 + 8 + 32 + 4 + 4 + 1 + 32 * receipt.proof().hashes.len() + 1;
    assert_eq!(bytes[lines_offset], 1, "n1's, which is the log's");
    let mut other = bytes;
    other[lines_offset] = 3;
    let other = format!("PT1:{}", base45::encode(&other));
    let read = CompactReceipt::parse(&other).unwrap();
    assert_eq!(
        read.verify(&election, None).unwrap_err(),
        CompactError::UnknownKeys
    );
}
