//! Tests with the published examples, which an independent implementation made. Their trees, checkpoints and
//! cosignatures must verify. Their submissions and manifest have an older grammar.

use std::path::{Path, PathBuf};

use receipt::{Leaf, Policy, ShortCode, UnverifiedReceipt};
use tlog::{SignedCheckpoint, TreeSize, VerifierKey, leaf_hash};

/// Reads an example from the folder `shared` beside the checkout, or from the folder that `TALLY_SHARED` names.
fn read(name: &str) -> String {
    let default_folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../shared");
    let shared = std::env::var_os("TALLY_SHARED").map_or(default_folder, PathBuf::from);
    let file = shared.join("receipts/examples").join(name);
    assert!(file.is_file(), "no `{}`: set TALLY_SHARED", file.display());
    std::fs::read_to_string(file).unwrap()
}

#[test]
#[ignore = "needs the shared data"]
fn the_published_receipts_read_back_and_prove_their_leaf() {
    for name in [
        "receipt.tlog-proof",
        "receipt.final.tlog-proof",
        "receipt.weak.tlog-proof",
    ] {
        let text = read(name);
        let receipt = UnverifiedReceipt::parse(text.as_bytes()).unwrap();
        assert_eq!(receipt.to_bytes(), text.as_bytes(), "{name}");
        let checkpoint = receipt.checkpoint().checkpoint();
        let proven = receipt.proof().verify(
            receipt.index(),
            checkpoint.size,
            leaf_hash(receipt.entry()),
            &checkpoint.root,
        );
        assert_eq!(proven, Ok(()), "{name}");
        assert_eq!(
            receipt.code(),
            ShortCode::parse("G2HP-YXPC-V819-BHS9-FA").unwrap()
        );
    }
}

/// Two of three nodes reach receipt level. All three and the witness reach final level. One node reaches
/// neither.
#[test]
#[ignore = "needs the shared data"]
fn the_published_policies_judge_the_published_checkpoints() {
    let receipt_policy = read("policy.receipt.txt");
    let final_policy = read("policy.final.txt");
    let [receipt_policy, final_policy] = [receipt_policy, final_policy].map(|text| {
        let policy = Policy::parse(&text).unwrap();
        assert_eq!(policy.to_string(), text);
        policy
    });
    for (name, expected) in [
        ("receipt.weak.tlog-proof", [false, false]),
        ("receipt.tlog-proof", [true, false]),
        ("receipt.final.tlog-proof", [true, true]),
    ] {
        let text = read(name);
        let proof = UnverifiedReceipt::parse(text.as_bytes()).unwrap();
        let satisfied =
            [&receipt_policy, &final_policy].map(|policy| policy.satisfied(proof.checkpoint()));
        assert_eq!(satisfied, expected, "{name}");
        assert!(
            receipt_policy
                .evaluate(proof.checkpoint())
                .failing_lines
                .is_empty()
        );
    }
}

/// The log at 7 and at 13 leaves: both are receipt level, and neither has all three nodes.
#[test]
#[ignore = "needs the shared data"]
fn the_published_checkpoints_are_of_receipt_level() {
    let policy = read("policy.receipt.txt");
    let policy = Policy::parse(&policy).unwrap();
    for (name, size) in [("checkpoint.old", 7), ("checkpoint.new", 13)] {
        let text = read(name);
        let signed = SignedCheckpoint::parse(text.as_bytes()).unwrap();
        assert_eq!(signed.checkpoint().size, TreeSize::new(size));
        let evaluation = policy.evaluate(&signed);
        assert!(
            evaluation.has_log_and_quorum && evaluation.unknown_lines.is_empty(),
            "{name}: {evaluation:?}"
        );
    }
}

#[test]
#[ignore = "needs the shared data"]
fn the_older_grammar_is_refused() {
    for name in ["submission.note", "manifest.note"] {
        let text = read(name);
        assert!(Leaf::parse_entry(text.as_bytes()).is_err(), "{name}");
    }
}

#[test]
#[ignore = "needs the shared data"]
fn the_published_roll_names_sound_keys() {
    let text = read("roll.txt");
    let roll = caucus::Roll::parse(&text).unwrap();
    assert_eq!(roll.to_string(), text);
    for (unit, slot, vkey) in roll.keys() {
        let key = VerifierKey::parse(vkey).unwrap();
        assert_eq!(key.name().as_str(), format!("caucus-2028-ia/{unit}/{slot}"));
    }
}
