//! Calls to headquarters from callers without a card, and from other web sites. They must not add invented data to the
//! log, and must not delay the people at the desks.

use std::collections::BTreeMap;
use std::time::Duration;

use admin::desks::{DeskError, Session, chair_request};
use cluster_client::clock::{Clock as _, SystemClock};
use futures::future::join_all;
use headquarters::{ChairRequestKind, DeskAction, DeskRequest, Role};
use receipt::VoucherCode;
use reqwest::StatusCode;
use tests::desks::{Headquarters, Person};
use tests::stage::Stage;

/// Number of requests for admission sent at once from one address. This is more than a second site has desks.
const ADMISSION_REQUESTS: usize = 300;

/// The most of these requests that may be accepted from one address: those that it may send at once, and those that it
/// may add while the test runs on a busy machine.
const MAX_ACCEPTED_REQUESTS: usize = 200;

/// A client for one node's headquarters that does not retry.
struct SingleNodeClient {
    client: reqwest::Client,
    acts_url: String,
}

impl SingleNodeClient {
    fn of(stage: &Stage, ordinal: u64) -> Self {
        let authority = std::fs::read(&stage.cluster.paths.ca_file).unwrap();
        let client = reqwest::Client::builder()
            .tls_certs_only([reqwest::Certificate::from_pem(&authority).unwrap()])
            .timeout(Duration::from_secs(20))
            .build()
            .unwrap();
        let mut nodes = stage.cluster.keyed_election.plan.nodes.iter();
        let node = nodes.find(|node| node.ordinal == ordinal).unwrap();
        let acts = format!("https://{}/v1/headquarters/acts", node.api_address);
        Self {
            client,
            acts_url: acts,
        }
    }

    async fn ask(&self, headers: &[(&str, &str)], desk_request: &DeskRequest) -> StatusCode {
        let mut request = self.client.post(&self.acts_url);
        for (name, value) in headers {
            request = request.header(*name, *value);
        }
        let body = serde_json::to_vec(desk_request).unwrap();
        request.body(body).send().await.unwrap().status()
    }
}

fn session(number: usize) -> String {
    format!("an invented session number {number}")
}

fn admission_request(number: usize) -> DeskRequest {
    DeskRequest::Knock {
        session: session(number),
        station: "a tablet".to_owned(),
        name: "somebody".to_owned(),
        code: (10_000 + number).to_string(),
        key: None,
    }
}

/// Number of log entries, once all nodes have the same.
async fn raft_entry_count(stage: &Stage) -> u64 {
    let have_same_entries = async || {
        let statuses = stage.cluster.statuses().await;
        let entries = statuses
            .iter()
            .map(|status| Some(status.as_ref()?.last_log_index));
        let entries: Option<Vec<u64>> = entries.collect();
        let entries = entries?;
        let first = *entries.first()?;
        entries
            .iter()
            .all(|entries| *entries == first)
            .then_some(first)
    };
    let wait = stage
        .cluster
        .wait("equal logs", Duration::from_secs(20), have_same_entries);
    wait.await.unwrap()
}

async fn open_and_sign_in(stage: &Stage) -> (Headquarters, Person) {
    let people = [("Ana", Role::Operator)];
    let headquarters = Headquarters::open(&stage.cluster, &people).await.unwrap();
    let ana = headquarters.sign_in(1, "desk 1").await.unwrap();
    (headquarters, ana)
}

/// A chair's request, signed with the key of another unit's chair.
fn forged(stage: &Stage) -> DeskRequest {
    let unit = stage.unit_id(0).unwrap();
    let other = stage.unit_id(1).unwrap();
    let now = SystemClock::start().unix();
    let key = stage.chair_key(&other).unwrap();
    chair_request(
        &stage.cluster.election,
        &unit,
        ChairRequestKind::NoCall,
        now,
        key,
    )
    .unwrap()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn invented_cards_sessions_and_signatures_never_reach_the_log() {
    let stage = Stage::open(4).await.unwrap();
    let (headquarters, _ana) = open_and_sign_in(&stage).await;
    let before = raft_entry_count(&stage).await;
    let card = VoucherCode::from_bytes([77; 10]);
    let attempt = Session::begin(
        &headquarters.desks,
        &stage.cluster.election,
        &card,
        "1234",
        "a tablet",
    );
    assert!(matches!(attempt.await, Err(DeskError::Refused { .. })));
    let forged = forged(&stage);
    let mut answers = BTreeMap::new();
    for ordinal in stage.cluster.ordinals() {
        let client = SingleNodeClient::of(&stage, ordinal);
        for number in 0..20 {
            let card = VoucherCode::from_bytes([u8::try_from(number).unwrap(); 10]);
            let sign_in = DeskRequest::SignIn {
                card: card.to_string(),
                pin: "5831".to_owned(),
                session: session(number),
                station: "a tablet".to_owned(),
            };
            let bearer = format!("Bearer {}", session(number));
            let session_header = [("authorization", bearer.as_str())];
            for (kind, status) in [
                ("card", client.ask(&[], &sign_in).await),
                (
                    "session",
                    client
                        .ask(&session_header, &DeskRequest::Act(DeskAction::Stay))
                        .await,
                ),
                ("signature", client.ask(&[], &forged).await),
            ] {
                *answers.entry((kind, status.as_u16())).or_insert(0) += 1;
            }
        }
    }
    println!(
        "figures {}",
        serde_json::json!({ "scenario": "invented", "answers": format!("{answers:?}") })
    );
    assert_eq!(raft_entry_count(&stage).await, before, "{answers:?}");
    let expected = [("card", 403), ("session", 401), ("signature", 403)];
    assert_eq!(answers, expected.map(|kind| (kind, 60)).into());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn strangers_are_slowed_down_and_people_with_cards_and_chairs_are_not() {
    let stage = Stage::open(4).await.unwrap();
    let (mut headquarters, ana) = open_and_sign_in(&stage).await;
    let jo = headquarters.add_unproven_person(&stage.cluster, "Jo", Role::Operator);
    let jo = jo.await.unwrap();
    let before = raft_entry_count(&stage).await;
    let client = SingleNodeClient::of(&stage, 1);
    let admission_requests: Vec<DeskRequest> =
        (0..ADMISSION_REQUESTS).map(admission_request).collect();
    let answers = join_all(admission_requests.iter().map(|it| client.ask(&[], it))).await;
    let rejected = answers
        .iter()
        .filter(|status| **status == StatusCode::TOO_MANY_REQUESTS);
    let rejected = rejected.count();
    let written = raft_entry_count(&stage).await - before;
    println!(
        "figures {}",
        serde_json::json!({ "scenario": "knocks", "asked": ADMISSION_REQUESTS, "turned_away": rejected, "written": written })
    );
    assert!(
        rejected >= ADMISSION_REQUESTS - MAX_ACCEPTED_REQUESTS,
        "{rejected} were turned away"
    );
    assert!(
        written <= u64::try_from(MAX_ACCEPTED_REQUESTS).unwrap(),
        "{written} became entries"
    );
    // From the same address, at the same time.
    let card = headquarters.cards[jo - 1].code.to_string();
    let sign_in = DeskRequest::SignIn {
        card,
        pin: "5831".to_owned(),
        session: session(0),
        station: "desk 2".to_owned(),
    };
    assert_eq!(client.ask(&[], &sign_in).await, StatusCode::OK);
    let unit = stage.unit_id(0).unwrap();
    let now = SystemClock::start().unix();
    let chair = stage.chair_key(&unit).unwrap();
    let desk_request = chair_request(
        &stage.cluster.election,
        &unit,
        ChairRequestKind::NoCall,
        now,
        chair,
    )
    .unwrap();
    assert_eq!(client.ask(&[], &desk_request).await, StatusCode::OK);
    headquarters.sign_in(1, "desk 3").await.unwrap();
    ana.act(DeskAction::Stay).await.unwrap();
}

/// A web site can make its visitors' browsers send requests. Browsers include the origin.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn pages_of_other_web_sites_ask_for_nothing() {
    let stage = Stage::open(1).await.unwrap();
    let _opened = open_and_sign_in(&stage).await;
    let client = SingleNodeClient::of(&stage, 1);
    let plan = &stage.cluster.keyed_election.plan.nodes;
    let [own, other] = [0, 1].map(|node| format!("https://{}", plan[node].api_address));
    for (number, (headers, expected)) in [
        (vec![], StatusCode::OK),
        (
            vec![("origin", own.as_str()), ("sec-fetch-site", "same-origin")],
            StatusCode::OK,
        ),
        (vec![("origin", &own)], StatusCode::OK),
        (
            vec![("origin", &other), ("sec-fetch-site", "cross-site")],
            StatusCode::OK,
        ),
        // This name is in the certificates of all nodes.
        (
            vec![
                ("origin", "https://localhost:8443"),
                ("sec-fetch-site", "cross-site"),
            ],
            StatusCode::OK,
        ),
        (
            vec![
                ("origin", "https://evil.example"),
                ("sec-fetch-site", "cross-site"),
            ],
            StatusCode::FORBIDDEN,
        ),
        (
            vec![("origin", "https://evil.example")],
            StatusCode::FORBIDDEN,
        ),
        (vec![("origin", "null")], StatusCode::FORBIDDEN),
    ]
    .into_iter()
    .enumerate()
    {
        let status = client.ask(&headers, &admission_request(number)).await;
        assert_eq!(status, expected, "{headers:?}");
    }
}
