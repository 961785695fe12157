//! Who gets access to headquarters is logged by card, and a session reads figures only while its key is in force.

use std::time::Duration;

use admin::desks::Session;
use cluster_client::chair;
use cluster_client::clock::Clock as _;
use cluster_client::random::SystemRandom;
use headquarters::{DeskAction, PersonNumber, Queue, Role};
use receipt::Leaf;
use receipt::leaf::{Earlier, Revoke, Role as KeyRole, StatedReason};
use reqwest::{Certificate, StatusCode};
use testkit::{Night, NightSize};
use tests::desks::{Headquarters, Person};
use tests::metrics::metric;
use tests::stage::{LONG_RAFT_TIMEOUTS, Stage};

const PEOPLE: [(&str, Role); 2] = [("Wqzx", Role::Operator), ("Jkvp", Role::Supervisor)];

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn nodes_log_and_count_sign_ins_by_card_and_without_names() {
    let stage = Stage::open(2).await.unwrap();
    let headquarters = Headquarters::open(&stage.cluster, &PEOPLE).await.unwrap();
    headquarters.sign_in(1, "desk 1").await.unwrap();
    let supervisor = headquarters.sign_in(2, "desk 2").await.unwrap();
    let election = &stage.cluster.election;
    let card = &headquarters.cards[0].code;
    let guess = Session::begin(&headquarters.desks, election, card, "9999", "desk 3");
    guess.await.unwrap_err();
    let person = PersonNumber(1);
    supervisor.act(DeskAction::Unlock { person }).await.unwrap();

    // A node writes its log a moment after its answer.
    let read_logs = async || {
        let ordinals = stage.cluster.ordinals().into_iter();
        let files = ordinals.map(|it| stage.cluster.node_folder(it).unwrap().join("node.log"));
        let log: String = files
            .map(|it| std::fs::read_to_string(it).unwrap())
            .collect();
        log.contains("was unlocked").then_some(log)
    };
    let written = stage
        .cluster
        .wait("the last line", Duration::from_secs(30), read_logs);
    let log = written.await.unwrap();
    let mut refused = 0;
    for ordinal in stage.cluster.ordinals() {
        let name = "tally_desk_access_total{event=\"refused\"}";
        refused += metric(&stage, ordinal, name).await.unwrap();
    }
    assert_eq!(refused, 1);
    for (event, count) in [("signed in at", 2), ("was refused", 1), ("was unlocked", 1)] {
        let lines = log.lines().filter(|line| line.contains(event));
        let lines = lines.filter(|line| line.contains("card=") || line.contains("\"card\":"));
        assert_eq!(lines.count(), count, "{event}: {log}");
    }
    assert!(PEOPLE.iter().all(|(name, _)| !log.contains(name)), "{log}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn session_reads_under_an_embargo_only_while_its_key_is_in_force() {
    let night = Night::generate(7, &NightSize::with_units(2));
    let stage = Stage::prepare_embargoed(night, Vec::new()).unwrap();
    stage.append_config(LONG_RAFT_TIMEOUTS).unwrap();
    let stage = stage.start().await.unwrap();
    stage.send_report(0).await.unwrap();
    let headquarters = Headquarters::open(&stage.cluster, &PEOPLE).await.unwrap();
    let operator = headquarters.sign_in(1, "desk 1").await.unwrap();
    assert_eq!(read(&stage, &operator).await, StatusCode::FORBIDDEN);
    headquarters
        .admit_signing_keys(&stage.cluster)
        .await
        .unwrap();
    assert_eq!(read(&stage, &operator).await, StatusCode::OK);

    let election = &stage.cluster.election;
    let revoke = Leaf::Revoke(Revoke {
        header: chair::new_header(election, &mut SystemRandom, stage.client.clock.unix()),
        key: headquarters.cards[0]
            .signing_key(election)
            .unwrap()
            .verifier()
            .into(),
        earlier: Earlier::Stand,
        reason: StatedReason::parse("has left").unwrap(),
    });
    let registrars = stage.keys_of(KeyRole::Registrar).unwrap();
    let signers = [&registrars[0], &registrars[1]];
    let revoked = stage.send_act(&revoke, &signers).await.unwrap();
    revoked.expect_receipt().unwrap();
    assert_eq!(read(&stage, &operator).await, StatusCode::FORBIDDEN);
    operator.next_item(Queue::Photos).await.unwrap_err();
}

/// Asks the leader for the figures of the first unit.
async fn read(stage: &Stage, person: &Person) -> StatusCode {
    let authority = std::fs::read(&stage.cluster.paths.ca_file).unwrap();
    let client = reqwest::Client::builder()
        .tls_certs_only([Certificate::from_pem(&authority).unwrap()])
        .build()
        .unwrap();
    let leader = usize::try_from(stage.cluster.leader().await.unwrap()).unwrap();
    let node = &stage.cluster.keyed_election.plan.nodes[leader - 1].api_address;
    let url = format!("https://{node}/v1/units/{}", stage.unit_id(0).unwrap());
    let request = client.get(url).bearer_auth(person.token());
    request.send().await.unwrap().status()
}
