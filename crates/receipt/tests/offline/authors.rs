//! Tests who may sign a report: an entry counts only with the signatures that its type requires.

use receipt::leaf::{Channel, Role, Submission};
use receipt::{Author, CheckName, CheckResult, Leaf, Reason, Verdict};
use tlog::{SignedNote, sha256};

use crate::fixture::{
    Log, ORIGIN, election, person_key, sign, sign_checkpoint, slot_key, submission,
};

/// The verdict on leaf 1 of a log with two nodes' cosignatures.
fn verify_entry(entry: &[u8]) -> receipt::Verification {
    let log = Log::with_entry(entry, 5);
    log.receipt(1, sign_checkpoint(&log.checkpoint(ORIGIN), &["n1", "n2"]))
        .verify(&election())
}

fn verify_report(leaf: Submission, signers: &[tlog::SignerKey]) -> receipt::Verification {
    verify_entry(sign(&Leaf::from(leaf).text(), signers).bytes())
}

#[test]
fn a_report_of_another_election_is_none_of_ours() {
    let mut other = submission("P-1");
    other.header.genesis = Some(sha256(b"rehearsal"));
    let verification = verify_report(other, &[slot_key("P-1", "a")]);
    assert_eq!(
        verification.verdict,
        Verdict::Invalid(Reason::WrongElection)
    );
    let mut other = submission("P-1");
    other.header.election = caucus::ElectionId::parse("another").unwrap();
    let verification = verify_report(other, &[slot_key("P-1", "a")]);
    assert_eq!(
        verification.verdict,
        Verdict::Invalid(Reason::WrongElection)
    );
    let verification = verify_entry(b"not a leaf");
    assert!(matches!(
        verification.verdict,
        Verdict::Invalid(Reason::MalformedEntry(_))
    ));
}

#[test]
fn a_report_is_signed_by_its_own_chair() {
    let assert_wrong_signer = |verification: receipt::Verification| {
        assert!(
            matches!(
                verification.verdict,
                Verdict::Invalid(Reason::WrongSigner { .. })
            ),
            "{}",
            verification.summary()
        );
    };
    assert_wrong_signer(verify_report(submission("P-1"), &[slot_key("P-2", "a")]));
    assert_wrong_signer(verify_report(submission("P-1"), &[slot_key("P-1", "s")]));
    assert_wrong_signer(verify_report(
        submission("P-1"),
        &[person_key(Role::Operator, 1)],
    ));
    let two = [slot_key("P-1", "a"), slot_key("P-1", "b")];
    let verification = verify_report(submission("P-1"), &two);
    assert_eq!(
        verification.verdict,
        Verdict::Invalid(Reason::WrongSignerCount { got: 2 })
    );
    let by_paper = Submission {
        channel: Some(Channel::Paper),
        ..submission("P-1")
    };
    let operators = [person_key(Role::Operator, 1), person_key(Role::Operator, 2)];
    assert!(
        verify_report(by_paper.clone(), &operators)
            .receipt()
            .is_some()
    );
    let one = [person_key(Role::Operator, 1)];
    assert!(verify_report(by_paper, &one).receipt().is_none());
    assert!(
        verify_report(submission("P-1"), &[slot_key("P-1", "b")])
            .receipt()
            .is_some()
    );
}

#[test]
fn a_forged_signature_of_a_known_key_is_found_even_if_the_nodes_let_it_pass() {
    let text = Leaf::from(submission("P-1")).text();
    let line = slot_key("P-1", "a").sign(&Leaf::from(submission("P-2")).text());
    let forged = SignedNote::assemble(&text, vec![line]).unwrap();
    let verification = verify_entry(forged.bytes());
    assert!(matches!(
        verification.verdict,
        Verdict::Invalid(Reason::BadSignature { .. })
    ));
}

#[test]
fn a_key_enrolled_on_the_night_is_said_to_be_unknown_not_guessed() {
    let name = slot_key("P-1", "a").verifier().name().clone();
    let enrolled = tlog::SignerKey::from_seed(name.clone(), [5; 32]);
    let verification = verify_report(submission("P-1"), &[enrolled]);
    let author = verification
        .checks
        .iter()
        .find(|check| check.name == CheckName::Author)
        .unwrap();
    assert_eq!(author.result, CheckResult::NotChecked);
    assert!(
        author.sentence.contains("enrolled later"),
        "{}",
        author.sentence
    );
    let receipt = verification.receipt().expect("the log has it all the same");
    assert_eq!(receipt.author(), &Author::NotKnown { name: Some(name) });
    assert!(
        verification
            .summary()
            .contains("does not show who has the key"),
        "{}",
        verification.summary()
    );
}

#[test]
fn every_type_of_leaf_can_have_a_receipt() {
    for leaf in crate::samples::every_leaf() {
        let text = leaf.text();
        if leaf.kind() == receipt::LeafKind::Totals {
            assert!(verify_entry(text.as_bytes()).receipt().is_some());
            continue;
        }
        let verification = verify_entry(sign(&text, &signers_of(leaf)).bytes());
        assert!(
            verification.receipt().is_some(),
            "{}: {}",
            leaf.kind(),
            verification.summary()
        );
    }
}

/// The keys that must sign a leaf.
fn signers_of(leaf: &Leaf) -> Vec<tlog::SignerKey> {
    use receipt::leaf::Signers;
    let unit = leaf.unit().map_or("P-1", |unit| unit.as_str());
    match leaf.signers() {
        Signers::Authority => [1, 2]
            .map(|number| person_key(Role::Authority, number))
            .into(),
        Signers::Chair => vec![slot_key(unit, "a")],
        Signers::OperatorOrSecretary => vec![slot_key(unit, "s")],
        Signers::Role { role, count } => (1..=u8::try_from(count).unwrap())
            .map(|number| person_key(role, number))
            .collect(),
        Signers::Nobody => Vec::new(),
    }
}
