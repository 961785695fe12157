//! Submitting notes and fetching receipts over HTTP: by leaf hash, by spoken code, and while a receipt is still
//! pending.

use std::time::Duration;

use receipt::{ShortCode, UnverifiedReceipt};
use reqwest::StatusCode;
use serde_json::Value;
use tests::stage::Stage;
use tlog::{SignedCheckpoint, leaf_hash};

use crate::http_client::{HttpClient, TEXT};

/// A receipt is found by the leaf's hash and by its spoken code, as a file and as JSON. The head of the unit shows
/// whether the report still counts.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_receipt_is_found_by_hash_and_by_spoken_code() {
    let stage = Stage::open(3).await.unwrap();
    let original = stage.send_report(0).await.unwrap().receipt;
    let (unit, _) = stage.unit(0).unwrap();
    let (unreported, _) = stage.unit(1).unwrap();
    let statuses = stage.cluster.wait_for_same_tree(2).await.unwrap();
    let client = HttpClient::of(&stage, statuses.last().unwrap().ordinal);
    let verified = |bytes: &[u8]| {
        let receipt = UnverifiedReceipt::parse(bytes).unwrap();
        let verification = receipt.verify(&stage.cluster.election);
        let receipt = verification.receipt().expect("a valid receipt");
        assert_eq!(receipt.leaf_hash(), original.leaf_hash());
    };

    let hash = original.leaf_hash();
    let code = original.code().to_string();
    for handle in [
        hash.to_hex(),
        code.clone(),
        code.to_lowercase(),
        code.replace('-', "%20"),
        code.replace('-', ""),
    ] {
        let response = client.get(&format!("/v1/receipts/{handle}")).await;
        assert_eq!(response.header("vary"), "accept");
        verified(&response.expect_ok(TEXT, "no-cache"));
        let response = client.get_json(&format!("/v1/receipts/{handle}")).await;
        assert_eq!(response.json()["level"], "receipt");
        let json = response.expect_ok("application/json", "no-cache");
        verified(&cluster_client::form::from_json(&json).unwrap().to_bytes());
    }

    let changed = if code.ends_with('0') { '1' } else { '0' };
    let misread: String = code.chars().take(code.len() - 1).chain([changed]).collect();
    let response = client.get(&format!("/v1/receipts/{misread}")).await;
    response.assert_refused(StatusCode::BAD_REQUEST, "its check letters do not fit");
    for handle in ["7", "P-0001", &hash.to_hex().to_uppercase()] {
        let response = client.get(&format!("/v1/receipts/{handle}")).await;
        response.assert_refused(StatusCode::BAD_REQUEST, "a leaf hash");
    }
    let unknown_hash = leaf_hash(b"nobody sent this");
    let code_text = ShortCode::of_leaf(&unknown_hash).to_string();
    for handle in [unknown_hash.to_hex(), code_text] {
        let response = client.get(&format!("/v1/receipts/{handle}")).await;
        response.assert_refused(StatusCode::NOT_FOUND, "no such leaf");
    }

    let head_response = client.get(&format!("/v1/units/{unit}/head")).await;
    let expected = serde_json::json!({
        "unit": unit.as_str(), "index": original.index().get(), "leaf_hash": hash.to_hex(), "seq": 1,
        "standing": "received", "figures_leaf": original.index().get(), "beside": [],
        "secretary_entries": [],
    });
    assert_eq!(head_response.json(), expected);
    head_response.expect_ok("application/json", "no-cache");
    let response = client.get(&format!("/v1/units/{unreported}/head")).await;
    response.assert_refused(StatusCode::NOT_FOUND, "no report counts for");
    let response = client.get("/v1/units/a%20b/head").await;
    response.assert_refused(StatusCode::BAD_REQUEST, "cannot be the id of a unit");
}

/// The same note is sent over HTTP and gRPC, to different nodes and in different forms. It is always the same leaf.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_note_is_handed_in_over_http() {
    let stage = Stage::open(3).await.unwrap();
    let note = stage.first_report_note(0).unwrap();
    let json = [("content-type", "application/json")];
    let wrapped = serde_json::json!({ "note": std::str::from_utf8(note.bytes()).unwrap() });
    let wrapped = wrapped.to_string().into_bytes();

    let mut effects = Vec::new();
    for ordinal in stage.cluster.ordinals() {
        let client = HttpClient::of(&stage, ordinal);
        let plain = client.post_note(&[], note.bytes()).await;
        let in_json = client.post_note(&json, &wrapped).await;
        for output in [plain, in_json] {
            assert_eq!(output.status, StatusCode::OK, "{}", output.text());
            effects.push(output.header("tally-effect").to_owned());
            let receipt = UnverifiedReceipt::parse(&output.body).unwrap();
            assert_eq!((receipt.entry(), receipt.index().get()), (note.bytes(), 1));
            let verification = receipt.verify(&stage.cluster.election);
            assert!(verification.receipt().is_some());
        }
        let accept = client
            .post_note(&[("accept", "application/json")], note.bytes())
            .await;
        let receipt = cluster_client::form::from_json(&accept.body).unwrap();
        assert_eq!(receipt.entry(), note.bytes());
    }
    let (first, again) = effects.split_first().unwrap();
    assert_eq!(first, "recorded");
    assert!(
        again.iter().all(|effect| effect == "already_recorded"),
        "{again:?}"
    );

    let client = HttpClient::of(&stage, 1);
    check_refusals(&stage, &client, &json).await;
    let statuses = stage.cluster.wait_for_same_tree(2).await.unwrap();
    assert_eq!(statuses[0].tree_size, 2);
}

/// A refusal has a fitting HTTP status and says why.
async fn check_refusals(stage: &Stage, client: &HttpClient, json: &[(&str, &str)]) {
    let output = client.post_note(&[], b"junk").await;
    assert_eq!(output.status, StatusCode::UNPROCESSABLE_ENTITY);
    let refusal = output.json();
    assert_eq!(refusal["status"], "refused");
    assert_eq!(refusal["code"], "malformed");
    assert_eq!(refusal["head"], Value::Null);
    assert!(!refusal["advice"].as_str().unwrap().is_empty());

    let other = stage.first_report_note(1).unwrap();
    let changed = String::from_utf8(other.bytes().to_vec()).unwrap();
    let changed = changed.replacen("\ntime ", "\ntime 1", 1);
    let output = client.post_note(&[], changed.as_bytes()).await;
    assert_eq!(output.status, StatusCode::UNPROCESSABLE_ENTITY);
    assert_eq!(output.json()["code"], "bad_signature");

    let output = client.post_note(&[], &[b'x'; 9_000]).await;
    assert_eq!(output.status, StatusCode::PAYLOAD_TOO_LARGE);
    assert_eq!(output.json()["code"], "too_large");
    let output = client.post_note(&[], &vec![b'x'; 20_000]).await;
    assert_eq!(output.status, StatusCode::PAYLOAD_TOO_LARGE);
    let output = client.post_note(json, b"{\"text\":\"junk\"}").await;
    output.assert_refused(StatusCode::BAD_REQUEST, "send the note itself");
    let output = client.get("/v1/submissions").await;
    assert_eq!(output.status, StatusCode::METHOD_NOT_ALLOWED);
}

/// While too few nodes cosign, a report is recorded without a receipt. The answer says so, and the report is not in the
/// public log yet. When the nodes cosign again, the receipt is available.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn recorded_is_not_receipted() {
    let stage = Stage::open(3).await.unwrap();
    stage.cluster.wait_for_same_tree(1).await.unwrap();
    for ordinal in [2, 3] {
        stage.cluster.stop(ordinal).await.unwrap();
        let folder = stage.cluster.node_folder(ordinal).unwrap().join("data");
        std::fs::write(folder.join("cosigning.stopped"), STOPPED).unwrap();
        stage.cluster.start_node(ordinal).unwrap();
    }
    let wait_limit = Duration::from_secs(20);
    let leader = async || stage.cluster.leader().await;
    stage
        .cluster
        .wait("a leader", wait_limit, leader)
        .await
        .unwrap();

    let note = stage.first_report_note(0).unwrap();
    let hash = leaf_hash(note.bytes());
    let expected = serde_json::json!({
        "status": "recorded-not-receipted", "index": 1, "leaf_hash": hash.to_hex(),
    });
    let client = HttpClient::of(&stage, 1);
    let mut output = client.post_note(&[], note.bytes()).await;
    // The nodes have just restarted. As chairs' programs do, the test sends the note again until a node accepts it.
    while output.status == StatusCode::SERVICE_UNAVAILABLE {
        output = client.post_note(&[], note.bytes()).await;
    }
    assert_eq!(output.status, StatusCode::ACCEPTED, "{}", output.text());
    assert_eq!(output.json(), expected);
    let receipt_path = format!("/v1/receipts/{}", hash.to_hex());
    let output = client.get(&receipt_path).await;
    assert_eq!(
        (output.status, output.json()),
        (StatusCode::ACCEPTED, expected)
    );

    let checkpoint = client.get("/checkpoint").await;
    let signed = SignedCheckpoint::parse(&checkpoint.body).unwrap();
    assert_eq!(signed.checkpoint().size.get(), 1);
    let output = client.get("/tile/entries/000.p/2").await;
    output.assert_refused(StatusCode::NOT_FOUND, "1 leaves");

    for ordinal in [2, 3] {
        stage.cluster.stop(ordinal).await.unwrap();
        let folder = stage.cluster.node_folder(ordinal).unwrap().join("data");
        std::fs::remove_file(folder.join("cosigning.stopped")).unwrap();
        stage.cluster.start_node(ordinal).unwrap();
    }
    stage.cluster.wait_for_same_tree(2).await.unwrap();
    let receipt = UnverifiedReceipt::parse(&client.get(&receipt_path).await.body).unwrap();
    let verification = receipt.verify(&stage.cluster.election);
    assert!(verification.receipt().is_some());
}

/// The content of `cosigning.stopped` on a node that has stopped cosigning.
const STOPPED: &str = "stopped for a test of receipts that are not there yet\ncheck ac51e6a3\n";

/// Every page requests the status every few seconds. Code that borrows the same watched value twice in one statement
/// can deadlock with a change in between, and the node would never answer again.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_status_is_answered_however_often_it_is_asked_for() {
    let stage = Stage::prepare_stable_leader(40)
        .unwrap()
        .start()
        .await
        .unwrap();
    let leader = stage.cluster.leader().await.unwrap();
    let client = HttpClient::of(&stage, leader);
    let poll_future = async {
        for _ in 0..tests::figures::usual_or_nightly(500, 2_000) {
            let answers = [(); 4].map(|()| client.get("/v1/status"));
            for output in futures::future::join_all(answers).await {
                assert_eq!(output.json()["leads"], true);
            }
        }
    };
    let reported = async {
        for n in 0..40 {
            stage.send_report(n).await.unwrap();
        }
    };
    let joined_futures = async { tokio::join!(poll_future, reported) };
    let result = tokio::time::timeout(Duration::from_mins(1), joined_futures).await;
    assert!(result.is_ok(), "node {leader} no longer answers");
}
