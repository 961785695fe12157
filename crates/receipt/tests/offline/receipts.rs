//! Tests that a receipt is valid for one report in one log, and for nothing else.

use receipt::leaf::KeyPurpose;
use receipt::{
    Author, CheckResult, CosignerKind, Fingerprint, Leaf, Reason, ReceiptLevel, UnverifiedReceipt,
    Verdict,
};
use tlog::{
    Checkpoint, CosignerKey, InclusionProof, KeyName, LeafIndex, Origin, SignatureLine,
    SignedCheckpoint, TreeSize, UnixSeconds, sha256,
};

use crate::fixture::{
    Log, ORIGIN, SIGNED_AT, bundle, cosigner, election, genesis, log_key, manifest, next_version,
    node_cosignature, receipt, report, sign_checkpoint, submission, with_policies, witness,
};

/// The parts of the minimal receipt, from which tests build changed ones.
struct Parts {
    entry: Vec<u8>,
    index: u64,
    proof: InclusionProof,
    checkpoint: Checkpoint,
    lines: Vec<SignatureLine>,
}

fn parts() -> Parts {
    let receipt = receipt();
    Parts {
        entry: receipt.entry().to_vec(),
        index: receipt.index().get(),
        proof: receipt.proof().clone(),
        checkpoint: receipt.checkpoint().checkpoint().clone(),
        lines: receipt.checkpoint().lines().to_vec(),
    }
}

impl Parts {
    fn verdict(self) -> Verdict {
        let mut lines = self.lines.into_iter();
        let first = SignedCheckpoint::new(self.checkpoint, lines.next().unwrap());
        let signed = lines.fold(first, SignedCheckpoint::with_line);
        let index = LeafIndex::new(self.index);
        let receipt = UnverifiedReceipt::build(self.entry, index, self.proof, signed);
        let reparsed = UnverifiedReceipt::parse(&receipt.to_bytes()).unwrap();
        assert_eq!(reparsed, receipt);
        receipt.verify(&election()).verdict
    }

    /// Signs the changed checkpoint again, as a majority of dishonest nodes could.
    fn signed_again(mut self) -> Self {
        self.lines = sign_checkpoint(&self.checkpoint, &["n2", "n3"])
            .lines()
            .to_vec();
        self
    }
}

fn verdict_with(nodes: &[&str]) -> Verdict {
    let mut parts = parts();
    parts.lines = sign_checkpoint(&parts.checkpoint, nodes).lines().to_vec();
    parts.verdict()
}

#[test]
fn the_minimal_receipt_holds() {
    let verification = receipt().verify(&election());
    for check in &verification.checks {
        assert_eq!(check.result, CheckResult::Passed, "{}", check.sentence);
    }
    assert!(verification.ignored_lines.is_empty());
    let recorded = verification.receipt().unwrap();
    assert_eq!(recorded.level(), ReceiptLevel::Receipt);
    assert_eq!(recorded.index(), LeafIndex::new(1));
    assert_eq!(recorded.manifest_version(), 1);
    assert_eq!(
        recorded.first_cosigned_at(),
        Some(UnixSeconds::new(SIGNED_AT))
    );
    let cosigner_kinds: Vec<_> = recorded
        .cosigners()
        .iter()
        .map(|signer| signer.kind)
        .collect();
    assert_eq!(
        cosigner_kinds,
        [CosignerKind::Node(2), CosignerKind::Node(3)]
    );
    let Author::Known(people) = recorded.author() else {
        panic!("the chair's key is in the roll")
    };
    assert!(matches!(&people[0].purpose, KeyPurpose::Slot { unit, .. } if unit.as_str() == "P-1"));
    assert_eq!(recorded.leaf(), &Leaf::from(submission("P-1")));
    assert!(
        verification
            .summary()
            .starts_with("RECORDED: the submission of unit P-1")
    );
}

#[test]
fn the_sentences_name_what_was_checked() {
    let verification = receipt().verify(&election());
    let all: Vec<&str> = verification
        .checks
        .iter()
        .map(|check| check.sentence.as_str())
        .collect();
    let all = all.join("\n");
    for part in [
        "leaf 1 of a log that had 13 leaves",
        ORIGIN,
        "2 of 3 nodes (n2, n3)",
        "2 are needed",
        "No outside witness",
        "First church",
        "50 people signed in",
        "the chair of unit P-1",
    ] {
        assert!(all.contains(part), "{part:?} is missing in:\n{all}");
    }
}

/// Flips every bit of the file. The result is either not a receipt or not a valid one.
#[test]
fn no_flipped_bit_of_a_minimal_receipt_passes() {
    let election = election();
    let bytes = receipt().to_bytes();
    for position in 0..bytes.len() * 8 {
        let mut flipped = bytes.clone();
        flipped[position / 8] ^= 1 << (position % 8);
        if let Ok(receipt) = UnverifiedReceipt::parse(&flipped) {
            let verification = receipt.verify(&election);
            assert!(
                verification.receipt().is_none(),
                "bit {position}: {}",
                verification.summary()
            );
        }
    }
}

/// If more nodes have signed than are needed, a flipped bit may turn a surplus line into one of an unknown
/// key. Then the receipt is valid without this line and says so. The entry, the index, the root and the other
/// signers never change.
#[test]
fn no_flipped_bit_of_a_final_receipt_changes_what_it_proves() {
    let election = election();
    let log = Log::with_entry(report().bytes(), 13);
    let checkpoint = log.checkpoint(ORIGIN);
    let line = witness().cosign(&checkpoint, UnixSeconds::new(SIGNED_AT));
    let signed = sign_checkpoint(&checkpoint, &["n1", "n2", "n3"]).with_line(line);
    let receipt = log.receipt(1, signed);
    let original = receipt.verify(&election).receipt().unwrap().clone();
    let bytes = receipt.to_bytes();
    let mut weakened = 0;
    for position in 0..bytes.len() * 8 {
        let mut flipped = bytes.clone();
        flipped[position / 8] ^= 1 << (position % 8);
        let Ok(receipt) = UnverifiedReceipt::parse(&flipped) else {
            continue;
        };
        let verification = receipt.verify(&election);
        let Some(recorded) = verification.receipt() else {
            continue;
        };
        weakened += 1;
        assert_eq!(recorded.entry(), original.entry(), "bit {position}");
        assert_eq!(recorded.index(), original.index(), "bit {position}");
        let flipped_checkpoint = recorded.checkpoint().checkpoint();
        let before = original.checkpoint();
        assert_eq!(flipped_checkpoint, before.checkpoint(), "bit {position}");
        let lost = original.cosigners().len() - recorded.cosigners().len();
        assert_eq!(lost, 1, "bit {position}");
        assert!(
            recorded
                .cosigners()
                .iter()
                .all(|one| original.cosigners().contains(one))
        );
        assert_eq!(verification.ignored_lines.len(), 1, "bit {position}");
    }
    assert!(
        weakened > 0,
        "there are surplus lines, so some flips are survived"
    );
}

#[test]
fn one_cosignature_short_is_not_yet_a_receipt() {
    for node in ["n1", "n2", "n3"] {
        let verdict = verdict_with(&[node]);
        assert_eq!(verdict, Verdict::TooFewCosigners { need: 2, got: 1 });
    }
    assert_eq!(
        verdict_with(&[]),
        Verdict::TooFewCosigners { need: 2, got: 0 }
    );
}

#[test]
fn one_key_twice_is_one_key() {
    let mut parts = parts();
    let cosign_at = |time| cosigner("n2").cosign(&parts.checkpoint, UnixSeconds::new(time));
    let log = log_key("n1").sign(&parts.checkpoint.text());
    parts.lines = vec![log, cosign_at(SIGNED_AT), cosign_at(SIGNED_AT + 1)];
    assert_eq!(
        parts.verdict(),
        Verdict::TooFewCosigners { need: 2, got: 1 }
    );
}

/// A second line of a key that this bundle has makes the receipt invalid. A second line of an unknown key is
/// ignored.
#[test]
fn a_line_given_twice_refuses_a_receipt_only_where_its_key_is_known() {
    let original = receipt();
    let election = election();
    let signed = original.checkpoint();
    let verify_with = |line: &SignatureLine, times: usize| {
        let more = format!("{line}\n").repeat(times);
        let bytes = [original.to_bytes(), more.into_bytes()].concat();
        UnverifiedReceipt::parse(&bytes).unwrap().verify(&election)
    };
    for known_line in signed.lines() {
        let verdict = verify_with(known_line, 1).verdict;
        assert!(
            matches!(verdict, Verdict::Invalid(Reason::BadLine { .. })),
            "{verdict:?}"
        );
    }
    let later = cosigner("n2").cosign(signed.checkpoint(), UnixSeconds::new(SIGNED_AT + 1));
    let verdict = verify_with(&later, 1).verdict;
    assert!(
        matches!(verdict, Verdict::Invalid(Reason::BadLine { .. })),
        "{verdict:?}"
    );
    let stranger = unknown_witness_line(signed.checkpoint());
    let verification = verify_with(&stranger, 2);
    assert!(
        verification.receipt().is_some(),
        "{}",
        verification.summary()
    );
    assert_eq!(verification.ignored_lines.len(), 2);
}

fn unknown_witness_line(checkpoint: &Checkpoint) -> SignatureLine {
    let name = KeyName::parse("witness.example/w9").unwrap();
    CosignerKey::from_seed(name, [99; 32]).cosign(checkpoint, UnixSeconds::new(SIGNED_AT))
}

/// A witness that is not in this bundle may have any name.
#[test]
fn a_foreign_name_among_the_signers_spoils_nothing() {
    let original = receipt();
    let election = election();
    let signature = tlog::b64::encode([7; 76]);
    for name in ["t\u{e9}moin.example/\u{6771}\u{4eac}", &"w".repeat(300)] {
        let line = format!("\u{2014} {name} {signature}\n");
        let bytes = [original.to_bytes(), line.into_bytes()].concat();
        let receipt = UnverifiedReceipt::parse(&bytes).unwrap();
        assert_eq!(receipt.to_bytes(), bytes);
        let verification = receipt.verify(&election);
        assert!(
            verification.receipt().is_some(),
            "{}",
            verification.summary()
        );
        // The name is untrusted text, and no sentence shows it.
        let [ignored] = verification.ignored_lines.as_slice() else {
            panic!("{:?}", verification.ignored_lines)
        };
        assert!(!ignored.contains(name), "{ignored}");
    }
}

#[test]
fn a_witness_does_not_stand_for_a_node() {
    let mut parts = parts();
    let outside = witness().cosign(&parts.checkpoint, UnixSeconds::new(SIGNED_AT));
    parts.lines = sign_checkpoint(&parts.checkpoint, &["n2"])
        .with_line(outside)
        .lines()
        .to_vec();
    assert_eq!(
        parts.verdict(),
        Verdict::TooFewCosigners { need: 2, got: 1 }
    );
}

#[test]
fn final_level_takes_the_strong_quorum_and_an_outside_witness() {
    let level_with = |nodes: &[&str], outside: bool| {
        let mut parts = parts();
        let mut signed = sign_checkpoint(&parts.checkpoint, nodes);
        if outside {
            signed = signed.with_line(witness().cosign(&parts.checkpoint, UnixSeconds::new(9)));
        }
        parts.lines = signed.lines().to_vec();
        let Verdict::Recorded(receipt) = parts.verdict() else {
            panic!("{nodes:?}")
        };
        receipt.level()
    };
    assert_eq!(level_with(&["n1", "n2", "n3"], true), ReceiptLevel::Final);
    assert_eq!(
        level_with(&["n1", "n2", "n3"], false),
        ReceiptLevel::Receipt
    );
    assert_eq!(level_with(&["n1", "n2"], true), ReceiptLevel::Receipt);
}

#[test]
fn another_origin_is_another_log() {
    let mut parts = parts();
    parts.checkpoint.origin = Origin::parse("tally.example/other").unwrap();
    let parts = parts.signed_again();
    assert_eq!(parts.verdict(), Verdict::Invalid(Reason::WrongLog));
}

#[test]
fn another_log_key_cannot_stand_for_the_log() {
    let with_log_line = |line: SignatureLine| {
        let mut parts = parts();
        parts.lines[0] = line;
        parts.verdict()
    };
    let text = parts().checkpoint.text();
    // No manifest names this key. The bundle may be old, so the verdict is not `Invalid`.
    let unnamed = with_log_line(log_key("nobody").sign(&text));
    assert_eq!(
        unnamed,
        Verdict::NeedsNewerBundle {
            manifest_version: 1
        }
    );
    // A known key's line with the signature of another key.
    let mut forged = log_key("n2").sign(&text);
    forged.body = log_key("nobody").sign(&text).body;
    assert!(matches!(
        with_log_line(forged),
        Verdict::Invalid(Reason::BadLine { .. })
    ));
    // No line of the log at all.
    let mut parts = parts();
    parts.lines.remove(0);
    assert_eq!(parts.verdict(), Verdict::Invalid(Reason::NoLogSignature));
}

#[test]
fn another_place_or_another_size_is_not_proven() {
    let change = |change: fn(&mut Parts)| {
        let mut parts = parts();
        change(&mut parts);
        parts.signed_again().verdict()
    };
    let not_included = Verdict::Invalid(Reason::NotIncluded);
    assert_eq!(change(|it| it.index += 1), not_included);
    assert_eq!(change(|it| it.index -= 1), not_included);
    assert_eq!(
        change(|it| it.checkpoint.size = TreeSize::new(17)),
        not_included
    );
    assert_eq!(
        change(|it| it.checkpoint.root = sha256(b"root")),
        not_included
    );
    assert_eq!(change(|it| it.proof.hashes.truncate(3)), not_included);
    assert_eq!(change(|it| it.proof.hashes.rotate_left(1)), not_included);
    assert_eq!(change(|it| it.proof.hashes.reverse()), not_included);
    assert_eq!(
        change(|it| it.proof.hashes.push(sha256(b"more"))),
        not_included
    );
    assert_eq!(
        change(|it| it.index = 13),
        Verdict::Invalid(Reason::OutsideTree)
    );
    assert_eq!(
        change(|it| it.index = u64::from(u32::MAX)),
        Verdict::Invalid(Reason::OutsideTree)
    );
}

/// The path for leaf 1 fits both sizes, 13 and 14, but their roots differ.
#[test]
fn a_root_of_another_size_does_not_fit() {
    let small = Log::with_entry(report().bytes(), 13);
    let large = Log::with_entry(report().bytes(), 14);
    let one = small.checkpoint(ORIGIN);
    let other = large.checkpoint(ORIGIN);
    let swap = |log: &Log, root| {
        let mut checkpoint = log.checkpoint(ORIGIN);
        checkpoint.root = root;
        log.receipt(1, sign_checkpoint(&checkpoint, &["n1", "n2"]))
            .verify(&election())
            .verdict
    };
    assert_eq!(
        swap(&small, other.root),
        Verdict::Invalid(Reason::NotIncluded)
    );
    assert_eq!(
        swap(&large, one.root),
        Verdict::Invalid(Reason::NotIncluded)
    );
    assert!(matches!(swap(&large, other.root), Verdict::Recorded(_)));
}

#[test]
fn a_line_of_a_known_key_that_fails_spoils_the_receipt() {
    for spoiled in [0, 1, 2] {
        let mut parts = parts();
        let other = Checkpoint {
            root: sha256(b"other"),
            ..parts.checkpoint.clone()
        };
        parts.lines[spoiled].body = sign_checkpoint(&other, &["n2", "n3"]).lines()[spoiled]
            .body
            .clone();
        assert!(
            matches!(parts.verdict(), Verdict::Invalid(Reason::BadLine { .. })),
            "{spoiled}"
        );
    }
    // This applies even if there are enough lines without it, and even if the key would not be counted.
    for node in ["n1", "n4"] {
        let mut parts = parts();
        let mut line = node_cosignature(&parts.checkpoint, node);
        let last = line.body.len() - 1;
        line.body[last] ^= 1;
        parts.lines.push(line);
        assert!(
            matches!(parts.verdict(), Verdict::Invalid(Reason::BadLine { .. })),
            "{node}"
        );
    }
}

#[test]
fn lines_of_strangers_are_reported_and_change_nothing() {
    let receipt = receipt();
    let checkpoint = receipt.checkpoint().checkpoint();
    let stranger = CosignerKey::from_seed(
        KeyName::parse("campaign-b.example/witness").unwrap(),
        [3; 32],
    );
    let signed = receipt
        .checkpoint()
        .clone()
        .with_line(stranger.cosign(checkpoint, UnixSeconds::new(SIGNED_AT)))
        .with_line(node_cosignature(checkpoint, "n4"));
    let verification = UnverifiedReceipt::build(
        receipt.entry().to_vec(),
        receipt.index(),
        receipt.proof().clone(),
        signed,
    )
    .verify(&election());
    assert!(verification.receipt().is_some());
    assert_eq!(
        verification.ignored_lines.len(),
        2,
        "{:?}",
        verification.ignored_lines
    );
    assert!(
        verification
            .ignored_lines
            .iter()
            .any(|line| line.contains("campaign-b.example"))
    );
}

/// n4 replaced n2 at leaf 7. The old bundle does not count its cosignature.
#[test]
fn an_old_bundle_says_that_it_is_old() {
    let mut second = next_version(&manifest());
    let spare = second.spares.pop().unwrap();
    second.nodes[1] = spare;
    second.nodes.sort_by_key(|node| node.ordinal);
    let second = with_policies(second);
    let newer = receipt::Election::open(
        &bundle(&[(&manifest(), None), (&second, Some(7))]),
        Fingerprint::of(genesis()),
    )
    .unwrap();
    let log = Log::with_entry(report().bytes(), 13);
    let receipt = log.receipt(1, sign_checkpoint(&log.checkpoint(ORIGIN), &["n1", "n4"]));
    let verdict = receipt.verify(&election()).verdict;
    assert_eq!(
        verdict,
        Verdict::NeedsNewerBundle {
            manifest_version: 1
        }
    );
    let verification = receipt.verify(&newer);
    assert_eq!(
        verification
            .receipt()
            .map(receipt::Receipt::manifest_version),
        Some(2)
    );
    // The replaced node no longer counts, although it did before.
    let receipt = log.receipt(1, sign_checkpoint(&log.checkpoint(ORIGIN), &["n1", "n2"]));
    assert!(receipt.verify(&election()).receipt().is_some());
    assert!(receipt.verify(&newer).receipt().is_none());
}
