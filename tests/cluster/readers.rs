//! Many readers: some that do not read their answers, and thousands that follow the results. Chairs report in the
//! meantime, and headquarters works.

use std::net::{IpAddr, Ipv4Addr};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use anyhow::Context;
use futures::future::try_join_all;
use reqwest::{Client, Response, StatusCode};
use tests::figures;
use tests::stage::Stage;
use tokio::time::Instant;

use super::overload::Chairs;

/// Open calls of one client, fewer than a connection allows.
const CALLS: usize = 60;

/// Number of clients that do not read their answers. Together they need more places than the public has.
const IDLE_CLIENTS: u8 = 4;

/// Number of answers to the public that one node has in progress at most.
const MAX_PUBLIC_ANSWERS: usize = 128;

/// Clients that do not read are disconnected within this time. In an earlier version they kept their places for a
/// minute.
const DISCONNECT_WITHIN: Duration = Duration::from_secs(40);

/// Number of clients for each node in the normal test run and with `TALLY_NIGHTLY`. Each opens [`CALLS`] streams.
const STREAM_CLIENTS: (usize, usize) = (12, 33);

/// How long chairs report, in seconds, in the normal test run and with `TALLY_NIGHTLY`.
const PHASE: (usize, usize) = (4, 20);

/// A client with a separate loopback address. `window` is the number of bytes that it accepts before the answer is
/// read.
fn client(stage: &Stage, from: Ipv4Addr, window: u32) -> anyhow::Result<Client> {
    let authority = std::fs::read(&stage.cluster.paths.ca_file)?;
    let client = Client::builder()
        .tls_certs_only([reqwest::Certificate::from_pem(&authority)?])
        .local_address(IpAddr::V4(from))
        .http2_initial_stream_window_size(window)
        .no_gzip();
    Ok(client.build()?)
}

async fn status(client: &Client, address: &str) -> StatusCode {
    client.get(address).send().await.unwrap().status()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn readers_who_take_nothing_lose_their_places_and_have_none_of_chairs() {
    let stage = Stage::open(4).await.unwrap();
    let node = format!(
        "https://{}",
        stage.cluster.keyed_election.plan.nodes[0].api_address
    );
    let large_url = format!("{node}/v1/openapi.json");
    let started = Instant::now();
    let mut unread_answers: Vec<Response> = Vec::new();
    for from in 1..=IDLE_CLIENTS {
        let idle = client(&stage, Ipv4Addr::new(127, 0, 3, from), 1_024).unwrap();
        let request = (0..CALLS).map(|_| idle.get(&large_url).send());
        let answers = try_join_all(request).await.unwrap();
        unread_answers.extend(
            answers
                .into_iter()
                .filter(|answer| answer.status() == StatusCode::OK),
        );
    }
    assert_eq!(
        unread_answers.len(),
        MAX_PUBLIC_ANSWERS,
        "all places of the public are taken"
    );
    let reader = client(&stage, Ipv4Addr::LOCALHOST, 1 << 20).unwrap();
    let results = format!("{node}/v1/results");
    assert_eq!(
        status(&reader, &results).await,
        StatusCode::TOO_MANY_REQUESTS
    );
    let unit = stage.unit_id(0).unwrap();
    for path in [
        &format!("/v1/units/{unit}/sheet"),
        "/v1/status",
        "/v1/manifests",
        "/v1/headquarters",
    ] {
        assert_eq!(
            status(&reader, &format!("{node}{path}")).await,
            StatusCode::OK,
            "{path}"
        );
    }
    stage.send_report(0).await.unwrap();
    let free = async || (status(&reader, &results).await == StatusCode::OK).then_some(());
    let wait = stage
        .cluster
        .wait("a place for readers", DISCONNECT_WITHIN, free);
    wait.await.unwrap();
    let free_after = started.elapsed().as_secs();
    let mut lost_count = 0;
    for answer in unread_answers {
        lost_count += usize::from(answer.bytes().await.is_err());
    }
    println!(
        "figures {}",
        serde_json::json!({ "scenario": "idle_readers", "held": MAX_PUBLIC_ANSWERS, "lost": lost_count, "free_after_seconds": free_after })
    );
    // Answers that started later may complete, because they are read now.
    assert!(lost_count >= CALLS, "{lost_count} answers were broken off");
}

/// Reads a stream until it ends, and counts the events.
async fn follow(mut answer: Response, events: Arc<AtomicUsize>) {
    while let Ok(Some(_event)) = answer.chunk().await {
        events.fetch_add(1, Ordering::Relaxed);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn thousands_follow_the_results_and_every_chair_gets_her_receipts() {
    let stage = Stage::open(64).await.unwrap();
    let mut chairs = Chairs::new(&stage);
    let phase = u64::try_from(figures::usual_or_nightly(PHASE.0, PHASE.1)).unwrap();
    let phase = Duration::from_secs(phase);
    // The first reports also open the connections.
    chairs.report(Duration::from_secs(1)).await.unwrap();
    let quiet_phase = chairs.report(phase).await.unwrap();
    let events = Arc::new(AtomicUsize::new(0));
    let mut followers = Vec::new();
    for node in &stage.cluster.keyed_election.plan.nodes {
        let address = format!("https://{}/v1/results/events", node.api_address);
        for from in 1..=figures::usual_or_nightly(STREAM_CLIENTS.0, STREAM_CLIENTS.1) {
            let from = Ipv4Addr::new(127, 0, 4, u8::try_from(from).unwrap());
            let reader = client(&stage, from, 64 << 10).unwrap();
            let request = (0..CALLS).map(|_| reader.get(&address).send());
            for answer in try_join_all(request).await.context("a stream").unwrap() {
                assert_eq!(answer.status(), StatusCode::OK);
                followers.push(tokio::spawn(follow(answer, Arc::clone(&events))));
            }
        }
    }
    let crowded_phase = chairs.report(phase).await.unwrap();
    let lost_count = followers
        .iter()
        .filter(|stream| stream.is_finished())
        .count();
    let event_count = events.load(Ordering::Relaxed);
    println!(
        "figures {}",
        serde_json::json!({
            "scenario": "followers",
            "streams": followers.len(),
            "streams_lost": lost_count,
            "events": event_count,
            "reports_per_second_quiet": quiet_phase.per_second(),
            "reports_per_second_crowded": crowded_phase.per_second(),
            "receipt_quiet_p50_ms": quiet_phase.percentile(50).as_millis().to_string(),
            "receipt_quiet_p99_ms": quiet_phase.percentile(99).as_millis().to_string(),
            "receipt_crowded_p50_ms": crowded_phase.percentile(50).as_millis().to_string(),
            "receipt_crowded_p99_ms": crowded_phase.percentile(99).as_millis().to_string(),
        })
    );
    assert_eq!(lost_count, 0, "streams that were read have ended");
    assert!(
        event_count >= 2 * followers.len(),
        "{event_count} events for {} readers",
        followers.len()
    );
    // Every report was recorded, because `report` waits for each receipt.
    stage
        .cluster
        .wait_for_same_tree(1 + chairs.sent())
        .await
        .unwrap();
    for stream in followers {
        stream.abort();
    }
}
