//! Calls that found or end a cluster, from callers who are not authorized: an outside caller with the largest possible
//! request, a caller who sends nothing, and a revoked administrator.

use std::time::Duration;

use admin::auditor;
use admin::cluster::{ClusterStart, Error};
use admin::members::AdminControls;
use cluster_client::clock::{Clock, SystemClock};
use proto::v1;
use receipt::leaf::{Earlier, KeyReference, Revoke, Role, StatedReason};
use receipt::{Election, Leaf, PersonKey};
use tests::process::ChildProcess;
use tests::recovery_nodes::RecoveryNodes;
use tests::stage::Stage;
use tlog::{KeyName, SignedNote, SignerKey};
use tokio::time::Instant;

use super::callers::election_client;

/// Number of versions, and of people in each, in a bundle that is just small enough for a request.
const VERSIONS: u64 = 300;
const PEOPLE: u32 = 380;

/// The longest time that a chair may wait for a receipt in the meantime. The machine may be busy with other tests.
const MAX_WAIT: Duration = Duration::from_millis(2_500);

/// The election's manifest, with many successors that are full of keys and signed by an unknown key.
fn heavy_bundle(stage: &Stage) -> v1::Bundle {
    let first = stage.cluster.election.first_version();
    let stranger = SignerKey::from_seed(KeyName::parse("a/b").unwrap(), [1; 32]);
    let person = |number: u32| {
        let mut seed = [2; 32];
        seed[..4].copy_from_slice(&number.to_le_bytes());
        let name = KeyName::parse(&format!("a/{number}")).unwrap();
        let key = SignerKey::from_seed(name, seed).verifier().clone();
        let role = Role::Observer;
        PersonKey { role, key }
    };
    let mut manifest = first.manifest().clone();
    manifest.header.genesis = Some(*stage.cluster.election.genesis());
    manifest.previous_hash = Some(*first.hash());
    manifest.keys.extend((0..PEOPLE).map(person));
    manifest
        .keys
        .sort_by_cached_key(|person| format!("{} {}", person.role, person.key));
    let unsigned = (2..2 + VERSIONS).map(|version| {
        manifest.version = version;
        let text = manifest.text();
        let note = SignedNote::assemble(&text, vec![stranger.sign(&text)]).unwrap();
        // The notes differ only in their version, and reading all of them takes seconds.
        if version % 50 == 2 || tests::nightly::is_nightly() {
            assert!(Leaf::parse(&note).is_ok(), "it is worth reading");
        }
        v1::ManifestVersion {
            note: note.bytes().to_vec().into(),
            ..v1::ManifestVersion::default()
        }
    });
    let unsigned: Vec<_> = unsigned.collect();
    let mut bundle = cluster_client::bundle::to_wire(&stage.cluster.keyed_election.bundle);
    bundle.manifests.extend(unsigned);
    bundle
}

/// Two callers send this bundle repeatedly, each time as soon as they have an answer.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_passer_by_with_a_heavy_bundle_keeps_no_chair_waiting() {
    let stage = Stage::open(12).await.unwrap();
    stage.send_report(0).await.unwrap();
    let leader = stage.cluster.leader().await.unwrap();
    let request = v1::RetireRequest {
        bundle: Some(heavy_bundle(&stage)),
    };
    let stop_token = tokio_util::sync::CancellationToken::new();
    let passers_by: Vec<_> = (0..2)
        .map(|_| {
            let mut client = election_client(&stage, leader).max_encoding_message_size(16 << 20);
            let request = request.clone();
            let stop_token = stop_token.clone();
            tokio::spawn(async move {
                let mut answers = Vec::new();
                while !stop_token.is_cancelled() {
                    let answer = client.retire(request.clone()).await.unwrap_err();
                    answers.push(answer.message().to_owned());
                }
                answers
            })
        })
        .collect();
    let mut slowest = Duration::ZERO;
    for n in 1..12 {
        let started = Instant::now();
        stage.send_report(n).await.unwrap();
        slowest = slowest.max(started.elapsed());
        tokio::time::sleep(Duration::from_millis(150)).await;
    }
    stop_token.cancel();
    for stranger in passers_by {
        for answer in stranger.await.unwrap() {
            assert!(answer.contains("has not signed a version"), "{answer}");
        }
    }
    assert!(slowest <= MAX_WAIT, "a chair waited {slowest:?}");
}

/// Any caller that reaches a new node can open a call. A call without a message must not delay the start of the
/// cluster.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_call_that_says_nothing_does_not_hold_the_start() {
    let stage = Stage::prepare(2, 3).unwrap();
    for ordinal in stage.cluster.ordinals() {
        stage.cluster.start_node(ordinal).unwrap();
    }
    stage.cluster.wait_for_answers().await.unwrap();
    let mut silent_connections = Vec::new();
    for ordinal in stage.cluster.ordinals() {
        let mut client = election_client(&stage, ordinal);
        let mut same_connection = client.clone();
        silent_connections.push(tokio::spawn(async move {
            client.recover(futures::stream::pending()).await.map(drop)
        }));
        // When the node answers the second call of a connection, it has received the first one.
        tokio::task::yield_now().await;
        same_connection
            .get_bundle(v1::GetBundleRequest {})
            .await
            .unwrap_err();
    }
    stage.cluster.open_log().await.unwrap();
    stage.send_report(0).await.unwrap();
    for call in silent_connections {
        assert!(
            !call.is_finished(),
            "the node still waits for its first word"
        );
        call.abort();
    }
}

/// Revokes an administrator's key, signed by two registrars.
async fn revoke(stage: &Stage, key: &SignerKey) {
    let leaf = Leaf::Revoke(Revoke {
        header: receipt::Header {
            election: stage.cluster.election.id().clone(),
            genesis: Some(*stage.cluster.election.genesis()),
            id: tests::chairs::submission_id(99),
            time: SystemClock::start().unix(),
        },
        key: KeyReference {
            name: key.verifier().name().clone(),
            id: key.verifier().id(),
        },
        earlier: Earlier::Stand,
        reason: StatedReason::parse("left the party").unwrap(),
    });
    let registrars: Vec<_> = stage.keys_of(Role::Registrar).unwrap().iter().collect();
    let sent = stage.send_act(&leaf, &registrars[..2]).await.unwrap();
    sent.expect_receipt().unwrap();
}

/// A node that is cut off cannot know of a revocation. It still obeys the revoked administrator and says that it is cut
/// off. When it reaches the others again, it refuses him.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_revoked_administrator_is_obeyed_only_where_nobody_can_know() {
    let stage = Stage::open(2).await.unwrap();
    let [revoked, other] = stage.keys_of(Role::Admin).unwrap() else {
        panic!("two administrators")
    };
    let isolated = stage.cluster.leader().await.unwrap() % 3 + 1;
    stage.cluster.stop(isolated).await.unwrap();
    revoke(&stage, revoked).await;
    let others: Vec<u64> = stage.cluster.ordinals();
    let others: Vec<u64> = others.into_iter().filter(|it| *it != isolated).collect();
    for ordinal in &others {
        stage.cluster.stop(*ordinal).await.unwrap();
    }
    stage.cluster.start_node(isolated).unwrap();
    let response = resume(&stage, isolated, revoked).await.unwrap();
    assert!(response.unconfirmed_seconds.is_some(), "{response:?}");
    for ordinal in others {
        stage.cluster.start_node(ordinal).unwrap();
    }
    stage.send_report(0).await.unwrap();
    match resume(&stage, isolated, revoked).await {
        Err(Error::Refused(refused)) => assert_eq!(refused.code, "no_authority"),
        answer => panic!("it can know now: {answer:?}"),
    }
    let response = resume(&stage, isolated, other).await.unwrap();
    assert_eq!(response.unconfirmed_seconds, None);
}

/// Orders a node to resume normal work, which it is already doing.
async fn resume(stage: &Stage, ordinal: u64, key: &SignerKey) -> Result<v1::Obeyed, Error> {
    stage.cluster.wait_for_answers().await.unwrap();
    let controls = AdminControls {
        connections: &stage.cluster.connections,
        election: &stage.cluster.election,
        key,
    };
    controls.resume(&format!("n{ordinal}")).await
}

/// A revoked administrator cannot found the successor of the log, even if its manifest version still names him. The new
/// nodes sign nothing before an administrator in force has given the same order.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_revoked_administrator_founds_no_successor() {
    let stage = Stage::open(3).await.unwrap();
    let [revoked, other] = stage.keys_of(Role::Admin).unwrap() else {
        panic!("two administrators")
    };
    stage.send_report(0).await.unwrap();
    revoke(&stage, revoked).await;
    stage.cluster.wait_for_same_tree(3).await.unwrap();
    let connections = &stage.cluster.connections;
    let copy = auditor::log::fetch::fetch_log(connections, 0)
        .await
        .unwrap();
    for ordinal in stage.cluster.ordinals() {
        stage.cluster.kill(ordinal).await.unwrap();
    }
    let folder = stage.folder().join("recovery");
    let new_nodes = RecoveryNodes::prepare(&stage.cluster, &copy, &folder).unwrap();
    let is_listed = |key: &SignerKey| {
        let mut admins = new_nodes.manifest.keys_of(Role::Admin);
        admins.any(|admin| admin == key.verifier())
    };
    assert!(is_listed(revoked), "the version does not know better");
    let binary = tests::programs::path("tally-node").unwrap();
    let start = |config: &std::path::PathBuf| {
        let log = config.with_file_name("node.log");
        ChildProcess::start(&[], &binary, config, &log).unwrap()
    };
    let nodes: Vec<_> = new_nodes.configs.iter().map(start).collect();
    let connections = new_nodes.connect().unwrap();
    let fingerprint = stage.cluster.keyed_election.fingerprint;
    let election = Election::open(&new_nodes.bundle, fingerprint).unwrap();
    let begin = async |key| {
        let start = ClusterStart {
            connections: &connections,
            bundle: &new_nodes.bundle,
            election: &election,
            key,
        };
        start.recover(&new_nodes.manifest, &copy).await
    };
    let refused = begin(revoked).await;
    let Err(Error::Refused(refused)) = refused else {
        panic!("the log has revoked him: {refused:?}")
    };
    assert_eq!(refused.code, "no_authority");
    let (checkpoint, ..) = auditor::log::fetch::fetch_checkpoint(&connections, 0)
        .await
        .unwrap();
    assert!(checkpoint.is_empty(), "nothing is signed");
    begin(other).await.unwrap();
    drop(nodes);
}
