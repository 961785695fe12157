//! Sends notes that must be refused for each possible reason. Each refusal names the reason, and the results do not
//! change.

use caucus::{ElectionId, UnitId};
use cluster_client::answer::{Effect, NodeFailure, Outcome};
use cluster_client::chair;
use cluster_client::random::SeededRandom;
use receipt::leaf::{
    Channel, Earlier, Evidence, Figures, KeyReference, MediaType, Revoke, Role, StatedReason,
    Submission,
};
use receipt::{Header, Leaf};
use serde_json::json;
use tests::stage::{Stage, with_more_attendees};
use tlog::{Hash, KeyName, LeafHash, SignedNote, SignerKey, UnixSeconds};

use super::http_client::HttpClient;
use super::ports::send_to_node;

/// The tree, the heads and the results of the nodes. A refused note must not change them.
async fn recorded_state(stage: &Stage) -> (u64, Vec<u8>, Vec<u8>, proto::v1::ResultsSnapshot) {
    let size = stage.cluster.statuses().await[0]
        .as_ref()
        .unwrap()
        .tree_size;
    let statuses = stage.cluster.wait_for_same_tree(size).await.unwrap();
    let mut results = stage
        .cluster
        .local_results(statuses[0].ordinal)
        .await
        .unwrap();
    results.leader_heard_ms_ago = 0;
    (
        statuses[0].tree_size,
        statuses[0].root.to_vec(),
        statuses[0].leaf_digest.to_vec(),
        results,
    )
}

/// Every node must refuse these bytes with this code.
async fn assert_refused(stage: &Stage, note: &[u8], code: &str) {
    for index in 0..3 {
        let answer = send_to_node(stage, index, note).await.unwrap();
        let Outcome::Refused { refusal, .. } = answer.outcome else {
            panic!("{code}: {answer:?}")
        };
        assert_eq!(refusal.code, code, "{}", refusal.message);
        assert!(
            !refusal.message.is_empty() && !refusal.advice.is_empty(),
            "{refusal:?}"
        );
    }
}

/// A submission that a test can change before it is signed.
fn submission(stage: &Stage, n: usize, seed: u64) -> Submission {
    let (unit, worksheet) = stage.unit(n).unwrap();
    let mut random = SeededRandom::new(seed);
    let header = chair::new_header(
        stage.client.inner.election(),
        &mut random,
        UnixSeconds::new(1),
    );
    let figures = Figures {
        worksheet,
        evidence: Vec::new(),
    };
    Submission {
        header,
        unit,
        seq: 1,
        supersedes: None,
        channel: None,
        voucher: None,
        figures,
    }
}

fn signed(submission: Submission, keys: &[&SignerKey]) -> Vec<u8> {
    chair::sign(&Leaf::from(submission), keys)
        .unwrap()
        .bytes()
        .to_vec()
}

fn registrars(stage: &Stage) -> Vec<&SignerKey> {
    stage
        .keys_of(Role::Registrar)
        .unwrap()
        .iter()
        .take(2)
        .collect()
}

fn operators(stage: &Stage) -> Vec<&SignerKey> {
    stage
        .keys_of(Role::Operator)
        .unwrap()
        .iter()
        .take(2)
        .collect()
}

/// Malformed notes, notes that name unknown things, and notes signed with the wrong key are refused.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn inauthentic_notes_are_refused_by_name() {
    let stage = Stage::open(8).await.unwrap();
    stage.send_report(0).await.unwrap();
    let before = recorded_state(&stage).await;
    let valid_note = stage.first_report_note(1).unwrap();
    let key = stage.chair_key(&submission(&stage, 1, 0).unit).unwrap();

    let text = valid_note.text();
    let original = valid_note.bytes().to_vec();
    let edited = |from: &str, to: &str| {
        String::from_utf8(original.clone())
            .unwrap()
            .replacen(from, to, 1)
            .into_bytes()
    };
    assert_refused(&stage, &edited("\nattendees", "\n\nattendees"), "malformed").await;
    assert_refused(&stage, &[valid_note.bytes(), b"\n"].concat(), "malformed").await;
    assert_refused(&stage, &[valid_note.bytes(), b"more"].concat(), "malformed").await;
    assert_refused(&stage, text.as_bytes(), "malformed").await;
    assert_refused(&stage, &vec![b'x'; 9000], "too_large").await;

    let mut foreign = submission(&stage, 1, 1);
    foreign.header.election = ElectionId::parse("another-night").unwrap();
    assert_refused(&stage, &signed(foreign, &[key]), "wrong_election").await;
    let mut rehearsal = submission(&stage, 1, 2);
    rehearsal.header.genesis = Some(Hash::from_bytes([7; 32]));
    assert_refused(&stage, &signed(rehearsal, &[key]), "wrong_election").await;
    let mut unknown = submission(&stage, 1, 3);
    unknown.unit = UnitId::parse("no-such-precinct").unwrap();
    assert_refused(&stage, &signed(unknown, &[key]), "unknown_unit").await;

    let stranger = SignerKey::from_seed(
        KeyName::parse(key.verifier().name().as_str()).unwrap(),
        [9; 32],
    );
    assert_refused(
        &stage,
        &signed(submission(&stage, 1, 4), &[&stranger]),
        "unknown_key",
    )
    .await;
    let neighbour = stage.chair_key(&submission(&stage, 2, 0).unit).unwrap();
    assert_refused(
        &stage,
        &signed(submission(&stage, 1, 5), &[neighbour]),
        "wrong_role",
    )
    .await;
    let mut single_signer_submission = submission(&stage, 1, 6);
    single_signer_submission.channel = Some(Channel::Phone);
    let one_operator = &operators(&stage)[..1];
    assert_refused(
        &stage,
        &signed(single_signer_submission, one_operator),
        "too_few_signers",
    )
    .await;

    assert_eq!(recorded_state(&stage).await, before);
}

/// A note is sent repeatedly, each time with one flipped bit at another position. None is recorded, and the original
/// note is still accepted.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_flipped_bit_is_refused_wherever_it_is() {
    let stage = Stage::open(8).await.unwrap();
    stage.send_report(0).await.unwrap();
    let before = recorded_state(&stage).await;
    let valid_note = stage.first_report_note(1).unwrap();
    let mut reasons = std::collections::BTreeSet::new();
    for offset in 0..valid_note.bytes().len() {
        let mut bytes = valid_note.bytes().to_vec();
        bytes[offset] ^= 1 << (offset % 8);
        // A source of invalid signatures is slowed down, and told when to retry.
        let answer = loop {
            match send_to_node(&stage, offset % 3, &bytes).await {
                Err(NodeFailure::Busy(pause)) => tokio::time::sleep(pause).await,
                answer => break answer.unwrap(),
            }
        };
        let Outcome::Refused { refusal, .. } = answer.outcome else {
            panic!("byte {offset}: {answer:?}")
        };
        reasons.insert(refusal.code);
    }
    let expected = [
        "bad_signature",
        "malformed",
        "unknown_unit",
        "wrong_election",
    ];
    assert!(
        expected.iter().all(|code| reasons.contains(*code)),
        "{reasons:?}"
    );
    assert_eq!(recorded_state(&stage).await, before);
    assert_eq!(stage.send_report(1).await.unwrap().effect, Effect::Recorded);
}

/// Sends a signed submission until it has its receipt.
async fn record(stage: &Stage, bytes: &[u8]) {
    let note = SignedNote::parse(bytes).unwrap();
    stage
        .client
        .send(&note)
        .await
        .unwrap()
        .expect_receipt()
        .unwrap();
}

/// An id and a voucher can be used once. A report without the chair's signature needs a voucher or a photograph.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn used_ids_and_vouchers_are_refused_by_name() {
    let stage = Stage::open(8).await.unwrap();
    let operators = operators(&stage);
    let first = submission(&stage, 0, 10);
    let key = stage.chair_key(&first.unit).unwrap();
    record(&stage, &signed(first.clone(), &[key])).await;
    let mut by_phone = submission(&stage, 1, 11);
    by_phone.channel = Some(Channel::Phone);
    by_phone.voucher = Some(stage.cluster.keyed_election.units[&by_phone.unit].vouchers[0].clone());
    record(&stage, &signed(by_phone.clone(), &operators)).await;
    let before = recorded_state(&stage).await;

    let mut reused = first.clone();
    reused.figures.worksheet = with_more_attendees(reused.figures.worksheet, 1);
    assert_refused(&stage, &signed(reused, &[key]), "id_reuse").await;
    let mut again = submission(&stage, 1, 14);
    again.channel = Some(Channel::Phone);
    again.voucher = by_phone.voucher.clone();
    assert_refused(&stage, &signed(again.clone(), &operators), "voucher_used").await;
    again.voucher = None;
    assert_refused(
        &stage,
        &signed(again.clone(), &operators),
        "voucher_missing",
    )
    .await;
    let other = stage.unit_id(3).unwrap();
    again.voucher = Some(stage.cluster.keyed_election.units[&other].vouchers[0].clone());
    assert_refused(&stage, &signed(again, &operators), "voucher_unknown").await;
    let mut bare = submission(&stage, 4, 15);
    bare.channel = Some(Channel::Photo);
    assert_refused(
        &stage,
        &signed(bare.clone(), &operators),
        "evidence_missing",
    )
    .await;
    assert_eq!(recorded_state(&stage).await, before);

    bare.figures.evidence = vec![Evidence {
        hash: Hash::from_bytes([3; 32]),
        media_type: MediaType::parse("image/jpeg").unwrap(),
        byte_count: 1234,
    }];
    record(&stage, &signed(bare, &operators)).await;
}

/// A key that two registrars have revoked can no longer sign.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_revoked_key_is_refused_by_name() {
    let stage = Stage::open(8).await.unwrap();
    let lost = submission(&stage, 2, 12);
    let key = stage.chair_key(&lost.unit).unwrap();
    let mut random = SeededRandom::new(13);
    let header = chair::new_header(
        stage.client.inner.election(),
        &mut random,
        UnixSeconds::new(1),
    );
    let verifier = key.verifier();
    let revoke = Leaf::Revoke(Revoke {
        header,
        key: KeyReference {
            name: verifier.name().clone(),
            id: verifier.id(),
        },
        earlier: Earlier::Stand,
        reason: StatedReason::parse("left in a taxi").unwrap(),
    });
    let sent = stage.send_act(&revoke, &registrars(&stage)).await.unwrap();
    sent.expect_receipt().unwrap();
    let before = recorded_state(&stage).await;
    assert_refused(&stage, &signed(lost, &[key]), "revoked_key").await;
    assert_eq!(recorded_state(&stage).await, before);
}

/// A second authentic report that does not correct the current one is recorded as a rival, with a receipt. A correction
/// replaces the current report. A repeated note is the same leaf.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn rivals_and_corrections_are_recorded() {
    let stage = Stage::open(4).await.unwrap();
    let first = stage.send_report(0).await.unwrap();
    let again = stage.send_report(0).await.unwrap();
    assert_eq!(again.effect, Effect::AlreadyRecorded);
    assert_eq!(again.receipt.index(), first.receipt.index());

    let (size_before, .., results_before) = recorded_state(&stage).await;
    let rival = submission(&stage, 0, 20);
    let key = stage.chair_key(&rival.unit).unwrap();
    let mut changed_rival = rival.clone();
    changed_rival.figures.worksheet = with_more_attendees(changed_rival.figures.worksheet, 2);
    let note = SignedNote::parse(&signed(changed_rival, &[key])).unwrap();
    let delivery = stage.client.send(&note).await.unwrap();
    let recorded = delivery.expect_receipt().unwrap();
    assert_eq!(recorded.effect, Effect::Rival);
    let (size, .., results) = recorded_state(&stage).await;
    assert_eq!(size, size_before + 1);
    assert_eq!(results.statewide, results_before.statewide);
    let unit = |results: &proto::v1::ResultsSnapshot| {
        results
            .units
            .iter()
            .find(|it| it.unit == rival.unit.as_str())
            .cloned()
            .unwrap()
    };
    assert_eq!((unit(&results).rivals, unit(&results).seq), (1, 1));
    // A chair's page uses this to show that another report counts.
    let client = HttpClient::of(&stage, 1);
    let head = client
        .get(&format!("/v1/units/{}/head", rival.unit))
        .await
        .json();
    assert_eq!(
        (&head["seq"], &head["standing"]),
        (&json!(1), &json!("held"))
    );
    let beside = json!([{
        "leaf_index": recorded.receipt.index().get(), "leaf_hash": recorded.receipt.leaf_hash().to_hex(),
        "standing": "differs",
    }]);
    assert_eq!(head["beside"], beside);

    let mut correction = submission(&stage, 0, 21);
    correction.seq = 2;
    correction.supersedes = Some(LeafHash::from_hash(*first.receipt.leaf_hash().as_hash()));
    let note = SignedNote::parse(&signed(correction, &[key])).unwrap();
    let delivery = stage.client.send(&note).await.unwrap();
    let corrected = delivery.expect_receipt().unwrap();
    assert_eq!(corrected.effect, Effect::Corrected);
    let (.., last_results) = recorded_state(&stage).await;
    assert_eq!(unit(&last_results).seq, 2);
    let header: &Header = corrected.receipt.leaf().header().unwrap();
    assert_eq!(header.election, *stage.client.inner.election().id());
}
