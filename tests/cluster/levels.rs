//! Receipts reach the final level with an outside witness. If the witness is unavailable, they only lack this level.

use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use axum::http::StatusCode;
use proto::v1;
use receipt::{NodeId, ReceiptLevel, UnverifiedReceipt, WitnessLine};
use setup::WitnessPlan;
use tests::stage::Stage;
use tlog::{CosignerKey, KeyName};

use crate::http_client::HttpClient;

/// A witness for the manifest, at this address.
pub(super) fn witness_at(address: SocketAddr) -> WitnessPlan {
    let name = KeyName::parse("campaign-a.example/witness").unwrap();
    WitnessPlan {
        manifest_line: WitnessLine {
            id: NodeId::parse("w1").unwrap(),
            key: CosignerKey::from_seed(name, [3; 32]).verifier().clone(),
        },
        url: format!("http://{address}"),
    }
}

/// A server that answers 404 to every request, like a witness that does not know the log.
async fn start_404_witness() -> (Arc<AtomicU32>, WitnessPlan, tokio::task::JoinHandle<()>) {
    let requests = Arc::new(AtomicU32::new(0));
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let plan = witness_at(listener.local_addr().unwrap());
    let counter = Arc::clone(&requests);
    let router = axum::Router::new().fallback(move || async move {
        counter.fetch_add(1, Ordering::Relaxed);
        StatusCode::NOT_FOUND
    });
    let server = tokio::spawn(async move { axum::serve(listener, router).await.unwrap() });
    (requests, plan, server)
}

/// Waits until a node has the final receipt of a leaf.
async fn final_receipt(stage: &Stage, index: u64) -> receipt::Receipt {
    let leaf = v1::get_receipt_request::Leaf::LeafIndex(index);
    stage
        .cluster
        .wait("the final receipt", Duration::from_mins(1), async || {
            let fetch_future = stage
                .cluster
                .connections
                .receipt(leaf.clone(), v1::Level::Final);
            let v1::get_receipt_response::Result::Receipt(bytes) = fetch_future.await.ok()? else {
                return None;
            };
            let unverified = UnverifiedReceipt::parse(&bytes).unwrap();
            let verification = unverified.verify(&stage.cluster.election);
            Some(verification.receipt().expect("it is valid").clone())
        })
        .await
        .unwrap()
}

/// A `tally-witness` process, as a campaign would run it.
pub(super) struct WitnessProcess {
    folder: tempfile::TempDir,
    pub(super) plan: WitnessPlan,
    address: SocketAddr,
}

impl WitnessProcess {
    /// Creates the witness's key. Its public half goes into the manifest.
    pub(super) async fn prepare() -> Self {
        let folder = tempfile::tempdir().unwrap();
        let output = program(&folder)
            .args(["--make-key", "tally.example/rehearsal-2028"])
            .args(["--name", "campaign-a.example/witness"])
            .output()
            .await
            .unwrap();
        assert!(output.status.success(), "{output:?}");
        let key = String::from_utf8(output.stdout).unwrap();
        let address = tests::ports::reserve(1).unwrap().remove(0);
        let plan = WitnessPlan::parse(&format!("w1 http://{address} {}", key.trim())).unwrap();
        Self {
            folder,
            plan,
            address,
        }
    }

    pub(super) fn start(&self, stage: &Stage) -> tokio::process::Child {
        program(&self.folder)
            .arg("--bundle")
            .arg(&stage.cluster.paths.bundle)
            .args([
                "--fingerprint",
                &stage.cluster.keyed_election.fingerprint.to_string(),
            ])
            .args(["--listen", &self.address.to_string()])
            .spawn()
            .unwrap()
    }
}

fn program(folder: &tempfile::TempDir) -> tokio::process::Command {
    let binary = tests::programs::path("tally-witness").unwrap();
    let mut command = tokio::process::Command::new(binary);
    command.arg("--state").arg(folder.path().join("state"));
    command.kill_on_drop(true);
    command
}

/// A leader may die after the witness has signed a tree that lacks one node's line.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn witness_that_is_beyond_the_last_checkpoint_of_all_nodes_gets_newer_ones() {
    let mut witness = WitnessProcess::prepare().await;
    let stage = Stage::open_with_witnesses(3, vec![witness.plan.clone()])
        .await
        .unwrap();
    let cluster = &stage.cluster;
    let wait_limit = Duration::from_secs(40);
    let leader = cluster.leader().await.unwrap();
    let node = HttpClient::of(&stage, leader);
    let has_all_lines = async || {
        (node
            .get("/checkpoint")
            .await
            .text()
            .matches("\n\u{2014} ")
            .count()
            > 3)
        .then_some(())
    };
    cluster
        .wait("the lines of all nodes", wait_limit, has_all_lines)
        .await
        .unwrap();
    cluster.kill(leader % 3 + 1).await.unwrap();
    stage.send_report(0).await.unwrap();

    // At another address, only this test reaches the witness.
    let listed_address =
        std::mem::replace(&mut witness.address, tests::ports::reserve(1).unwrap()[0]);
    let mut other_witness = witness.start(&stage);
    let is_signed = async || {
        let request =
            reqwest::Client::new().post(format!("http://{}/add-checkpoint", witness.address));
        let answer = request
            .body(node.get("/v1/consistency?from=0&to=2").await.body)
            .send()
            .await;
        answer.ok()?.error_for_status().ok()
    };
    cluster
        .wait("the witness", wait_limit, is_signed)
        .await
        .unwrap();
    other_witness.kill().await.unwrap();

    witness.address = listed_address;
    let _running = witness.start(&stage);
    stage.send_report(1).await.unwrap();
    let has_line = async || {
        node.get("/checkpoint")
            .await
            .text()
            .contains("campaign-a")
            .then_some(())
    };
    cluster
        .wait("the witness's line", wait_limit, has_line)
        .await
        .unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_campaigns_witness_makes_receipts_final_also_after_a_change_of_leader() {
    let witness = WitnessProcess::prepare().await;
    let stage = Stage::open_with_witnesses(12, vec![witness.plan.clone()])
        .await
        .unwrap();
    let mut witness_process = witness.start(&stage);
    let first = stage.send_report(0).await.unwrap().receipt;
    assert_eq!(first.level(), ReceiptLevel::Receipt);
    let found = final_receipt(&stage, first.index().get()).await;
    assert_eq!(found.level(), ReceiptLevel::Final);
    assert_eq!(
        (found.entry(), found.index()),
        (first.entry(), first.index())
    );

    // The new leader does not know which tree the witness has seen, and has to ask it. The witness was killed and
    // restarted in between.
    let leader = stage.cluster.leader().await.unwrap();
    stage.cluster.kill(leader).await.unwrap();
    witness_process.kill().await.unwrap();
    let second = stage.send_report(1).await.unwrap().receipt;
    let mut witness_process = witness.start(&stage);
    // The strong quorum is all three nodes, so the final level has to wait for the node that is down.
    stage.cluster.start_node(leader).unwrap();
    let third = stage.send_report(2).await.unwrap().receipt;
    let found = final_receipt(&stage, third.index().get()).await;
    assert_eq!(found.level(), ReceiptLevel::Final);
    let found = final_receipt(&stage, second.index().get()).await;
    assert_eq!(found.entry(), second.entry());

    // A witness restored from an old copy could sign trees that contradict its earlier ones. The node sends it its own
    // newer signature, and the witness stops.
    witness_process.kill().await.unwrap();
    let state = witness.folder.path().join("state");
    let copied: Vec<_> = std::fs::read_dir(&state)
        .unwrap()
        .map(|file| file.unwrap().path())
        .map(|file| (file.clone(), std::fs::read(file).unwrap()))
        .collect();
    let mut witness_process = witness.start(&stage);
    let fourth = stage.send_report(3).await.unwrap().receipt;
    final_receipt(&stage, fourth.index().get()).await;
    witness_process.kill().await.unwrap();
    for (file, bytes) in copied {
        std::fs::write(file, bytes).unwrap();
    }
    let mut witness_process = witness.start(&stage);
    stage.send_report(4).await.unwrap();
    let stopped = async || {
        let (code, _) = super::ports::get(witness.address, "/livez").await.ok()?;
        (code == 503).then_some(())
    };
    let wait_limit = Duration::from_mins(1);
    let cluster = &stage.cluster;
    cluster
        .wait("the witness to stop", wait_limit, stopped)
        .await
        .unwrap();

    // With its key but without its state, the witness refuses to start.
    witness_process.kill().await.unwrap();
    std::fs::remove_file(witness.folder.path().join("state/checkpoint")).unwrap();
    let output = witness.start(&stage).wait_with_output().await.unwrap();
    assert_eq!(output.status.code(), Some(1));
}

/// While reports keep coming, the newest checkpoint never has a witness's signature, but an earlier one has. Every node
/// must serve final receipts from it, not only the leader.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn receipts_become_final_on_every_node_while_reports_keep_coming() {
    const UNITS: usize = 400;
    let witness = WitnessProcess::prepare().await;
    let stage =
        Stage::open_with_witnesses(u64::try_from(UNITS).unwrap(), vec![witness.plan.clone()])
            .await
            .unwrap();
    let _running = witness.start(&stage);
    let first = stage.send_report(0).await.unwrap().receipt;
    let request = v1::GetReceiptRequest {
        leaf: Some(v1::get_receipt_request::Leaf::LeafIndex(
            first.index().get(),
        )),
        level: v1::Level::Final.into(),
    };
    let reported = AtomicU32::new(1);
    let reports = async {
        for number in 1..UNITS {
            stage.send_report(number).await.unwrap();
            reported.fetch_add(1, Ordering::Relaxed);
        }
    };
    let all_nodes_wait = async {
        let mut lacking_count = stage.cluster.ordinals().len();
        while lacking_count > 0 {
            let answers = stage
                .cluster
                .connections
                .ask_all(Duration::from_secs(2), &request)
                .await;
            let has_receipt = |answer: &v1::GetReceiptResponse| {
                matches!(
                    answer.result,
                    Some(v1::get_receipt_response::Result::Receipt(_))
                )
            };
            lacking_count = answers
                .iter()
                .filter(|(_, answer)| !answer.as_ref().is_ok_and(has_receipt))
                .count();
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
    };
    tokio::select! {
        () = all_nodes_wait => {}
        () = reports => panic!("all {UNITS} have reported, and the first is not final everywhere"),
    }
    println!(
        "final on every node after {} reports",
        reported.load(Ordering::Relaxed)
    );
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_witness_that_refuses_or_is_away_costs_no_receipt() {
    let (requests, plan, server) = start_404_witness().await;
    let stage = Stage::open_with_witnesses(12, vec![plan]).await.unwrap();
    for n in 0..3 {
        stage.send_report(n).await.unwrap();
    }
    let has_request = async || (requests.load(Ordering::Relaxed) > 0).then_some(());
    let wait_limit = Duration::from_secs(10);
    let cluster = &stage.cluster;
    cluster
        .wait("the witness to be asked", wait_limit, has_request)
        .await
        .unwrap();
    server.abort();
    for n in 3..6 {
        let receipt = stage.send_report(n).await.unwrap().receipt;
        assert_eq!(receipt.level(), ReceiptLevel::Receipt);
    }
}

/// Runs `tally --json` on a campaign's machine. Returns its exit code and its answer.
async fn run_json(stage: &Stage, words: &[&str]) -> (i32, serde_json::Value) {
    let tally = stage.cluster.tally().args(words);
    let answer = tally.arg("--json").run_async().await;
    (answer.code, answer.only_json())
}

/// Upgrades a receipt file until exactly these names are reported as missing.
async fn upgrade_waits_for(stage: &Stage, file: &str, nodes: &[&str], witnesses: &[&str]) {
    let wait_limit = Duration::from_secs(20);
    let has_names = async || {
        let (code, answer) = run_json(stage, &["receipt", "upgrade", file]).await;
        assert_eq!(code, 11, "{answer}");
        let missing = &answer["waiting"][0]["missing"];
        let expected = missing["nodes"] == serde_json::json!(nodes)
            && missing["witnesses"] == serde_json::json!(witnesses);
        expected.then_some(())
    };
    stage
        .cluster
        .wait("those names", wait_limit, has_names)
        .await
        .unwrap();
}

/// `upgrade` and `fetch` name the witness and the node that have not signed yet. When they have signed, the file is
/// replaced by the final receipt.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_commands_name_who_has_not_signed() {
    let witness = WitnessProcess::prepare().await;
    let stage = Stage::open_with_witnesses(12, vec![witness.plan.clone()])
        .await
        .unwrap();
    let receipt = stage.send_report(0).await.unwrap().receipt;
    let file = stage.folder().join("first.receipt").display().to_string();
    std::fs::write(&file, receipt.to_bytes()).unwrap();
    upgrade_waits_for(&stage, &file, &[], &["w1"]).await;
    assert_eq!(std::fs::read(&file).unwrap(), receipt.to_bytes());
    let index = receipt.index().to_string();
    let out = format!("{file}.final");
    let fetch = [
        "receipt", "fetch", &index, "--level", "final", "--out", &out,
    ];
    let (code, answer) = run_json(&stage, &fetch).await;
    assert_eq!(code, 11, "{answer}");
    let why = answer.to_string();
    assert!(why.contains("outside witness w1 has not signed"), "{why}");
    assert!(!std::path::Path::new(&out).exists());

    let leader = stage.cluster.leader().await.unwrap();
    let ordinals = stage.cluster.ordinals();
    let stopped_node = *ordinals.iter().find(|ordinal| **ordinal != leader).unwrap();
    stage.cluster.kill(stopped_node).await.unwrap();
    let second = stage.send_report(1).await.unwrap().receipt;
    let later = stage.folder().join("second.receipt").display().to_string();
    std::fs::write(&later, second.to_bytes()).unwrap();
    let node = format!("n{stopped_node}");
    upgrade_waits_for(&stage, &later, &[&node], &["w1"]).await;

    stage.cluster.start_node(stopped_node).unwrap();
    let witness_process = witness.start(&stage);
    let all = ["receipt", "upgrade", &file, &later];
    let final_answer = async || {
        let (code, answer) = run_json(&stage, &all).await;
        (code == 0).then_some(answer)
    };
    let wait_limit = Duration::from_secs(20);
    let wait = stage
        .cluster
        .wait("the final level", wait_limit, final_answer);
    let answer = wait.await.unwrap();
    assert_eq!(answer["final"], serde_json::json!([file, later]));
    for (path, before) in [(&file, &receipt), (&later, &second)] {
        let bytes = std::fs::read(path).unwrap();
        let found = UnverifiedReceipt::parse(&bytes).unwrap();
        let verification = found.verify(&stage.cluster.election);
        let found = verification.receipt().unwrap();
        assert_eq!(found.level(), ReceiptLevel::Final);
        assert_eq!(found.entry(), before.entry());
    }
    let (code, answer) = run_json(&stage, &fetch).await;
    assert_eq!(code, 0, "{answer}");
    assert_eq!(answer["level"], "final", "{answer}");
    drop(witness_process);
}
