//! Nodes that have stopped cosigning: `tally cluster cosigning` shows the reason, and for some reasons an administrator
//! can order them to sign again.

use std::path::Path;
use std::time::Duration;

use ledger::{Command as LedgerCommand, UnixMillis, View};
use proto::v1;
use proto::v1::submit_response::Result as SubmitResult;
use replica::interfaces::State as _;
use replica::rocks::RocksState;
use serde_json::Value;
use tests::metrics::metric;
use tests::stage::Stage;

/// Enough time for two rounds of comparison on a busy machine.
const TIMEOUT: Duration = Duration::from_secs(30);

/// The texts that release 0dfe35f writes into `cosigning.stopped`.
const OTHER_STATE: &str = "a majority of the nodes holds another state than this one\n";
const REWRITTEN: &str = "its own tree no longer begins with the tree it signed\n";

/// Runs `tally cluster` with these arguments. Returns its exit code and its line of JSON.
async fn cluster_command(stage: &Stage, words: &[&str]) -> (i32, Value) {
    let tally = stage.cluster.tally().arg_line("--json cluster");
    let answer = tally.args(words).run_async().await;
    (answer.code, answer.only_json())
}

async fn resume(stage: &Stage, node: &str) -> (i32, Value) {
    let key = stage.cluster.admin_key_file();
    let key = key.to_str().unwrap();
    cluster_command(stage, &["resume-cosigning", node, "--key", key]).await
}

/// What the command shows about one node.
async fn cosigning_status(stage: &Stage, ordinal: u64) -> (i32, Value) {
    let (code, answer) = cluster_command(stage, &["cosigning"]).await;
    let index = usize::try_from(ordinal).unwrap() - 1;
    (code, answer["nodes"][index].clone())
}

/// Restarts a node that has stopped cosigning for this reason.
async fn restart_without_cosigning(stage: &Stage, ordinal: u64, reason: &str) {
    stage.cluster.stop(ordinal).await.unwrap();
    let folder = stage.cluster.node_folder(ordinal).unwrap();
    let file = store::DurableFile::new(folder.join("data/cosigning.stopped"));
    file.replace_checksummed(reason).unwrap();
    stage.cluster.start_node(ordinal).unwrap();
    stage.cluster.wait_caught_up(ordinal).await.unwrap();
}

/// Two nodes have stopped cosigning in error, so no report gets a receipt until they sign again.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_stop_for_a_differing_state_is_lifted_after_a_comparison() {
    let stage = Stage::open(4).await.unwrap();
    stage.send_report(0).await.unwrap();
    for ordinal in [2, 3] {
        restart_without_cosigning(&stage, ordinal, OTHER_STATE).await;
    }
    let (code, node) = cosigning_status(&stage, 2).await;
    assert_eq!((code, &node["cosigns"]), (5, &Value::Bool(false)));
    assert_eq!(node["kind"], "other-state");
    assert_eq!(node["reason"], OTHER_STATE.trim_end());
    let advice = node["advice"].as_str().unwrap();
    assert!(advice.contains("resume-cosigning"), "{advice}");
    for node in ["n2", "n3"] {
        let (code, output) = resume(&stage, node).await;
        assert_eq!(code, 0, "{output}");
    }
    stage.send_report(1).await.unwrap();
    assert_eq!(cluster_command(&stage, &["cosigning"]).await.0, 0);
    // The order is permanent, and it cannot be repeated.
    stage.cluster.stop(2).await.unwrap();
    stage.cluster.start_node(2).unwrap();
    stage.cluster.wait_caught_up(2).await.unwrap();
    let signs = stage.cluster.wait("node 2 to sign", TIMEOUT, async || {
        (cosigning_status(&stage, 2).await.1["cosigns"] == true).then_some(())
    });
    signs.await.unwrap();
    assert_eq!(resume(&stage, "n2").await.0, 4);
}

/// Sends the first report of unit `n` to one node, once.
async fn submit(stage: &Stage, ordinal: u64, n: usize, wait_ms: u32) -> SubmitResult {
    let note = stage.first_report_note(n).unwrap().bytes().to_vec().into();
    let request = v1::SubmitRequest { note, wait_ms };
    let index = usize::try_from(ordinal).unwrap() - 1;
    let answer = stage
        .cluster
        .connections
        .ask_one(index, TIMEOUT, &request)
        .await;
    answer.unwrap().result.unwrap()
}

/// From eight reports without a receipt, a leader holds new ones back until those have theirs. That must not keep them
/// out of the log.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn reports_are_recorded_while_too_few_nodes_cosign() {
    let stage = Stage::open(12).await.unwrap();
    for ordinal in [2, 3] {
        restart_without_cosigning(&stage, ordinal, OTHER_STATE).await;
    }
    for n in 0..12 {
        let answer = submit(&stage, 1, n, 1).await;
        assert!(
            matches!(answer, SubmitResult::Recorded(_)),
            "{n}: {answer:?}"
        );
    }
    assert_eq!(resume(&stage, "n2").await.0, 0);
    stage.cluster.wait_for_same_tree(13).await.unwrap();
}

/// A node without callers does not keep every checkpoint. It must still give the receipt of a report that is sent again.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_that_took_no_report_gives_all_receipts() {
    let stage = Stage::open(12).await.unwrap();
    let leader = stage.cluster.leader().await.unwrap();
    for ordinal in [leader, leader % 3 + 1] {
        for n in 0..12 {
            let answer = submit(&stage, ordinal, n, 10_000).await;
            assert!(
                matches!(answer, SubmitResult::Receipted(_)),
                "{n}: {answer:?}"
            );
        }
    }
    let statuses = stage.cluster.wait_for_same_tree(13).await.unwrap();
    assert!(statuses.iter().all(|status| status.tree_size == 13));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_stop_for_any_other_reason_stays() {
    let stage = Stage::open(4).await.unwrap();
    stage.send_report(0).await.unwrap();
    for (reason, kind, advice) in [
        (REWRITTEN, "tree-rewritten", "tally cluster replace"),
        ("for this test\n", "unknown", "cosigning.stopped"),
    ] {
        restart_without_cosigning(&stage, 3, reason).await;
        let (code, output) = resume(&stage, "n3").await;
        assert_eq!(code, 4, "{output}");
        assert!(output.to_string().contains(advice), "{output}");
        let (_, node) = cosigning_status(&stage, 3).await;
        assert_eq!(
            (&node["cosigns"], &node["kind"]),
            (&false.into(), &kind.into())
        );
    }
    stage.send_report(1).await.unwrap();
}

/// Changes a node's state so that its last entry has a time one hour later.
fn apply_an_hour_later(data: &Path) {
    let directory = store::DataDir::lock(data).unwrap();
    let state = RocksState::open(&directory).unwrap();
    let last = View::new(&state).latest_command_time().unwrap().get();
    let empty_note = LedgerCommand::note(UnixMillis::new(last + 3_600_000), Vec::new());
    let (_, changes) = ledger::apply(&state, &empty_note).unwrap();
    let applied = state.applied().unwrap().unwrap();
    state.commit(changes, applied).unwrap();
    state.sync().unwrap();
}

/// A node has recorded another time for the last entry, so its state differs. The node stops cosigning, and the others
/// continue.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_state_that_does_differ_stops_the_node_and_the_order_is_refused() {
    let stage = Stage::open(4).await.unwrap();
    stage.send_report(0).await.unwrap();
    stage.cluster.stop(3).await.unwrap();
    apply_an_hour_later(&stage.cluster.node_folder(3).unwrap().join("data"));
    stage.cluster.start_node(3).unwrap();
    let wait = stage.cluster.wait("the node to stop", TIMEOUT, async || {
        let (_, node) = cosigning_status(&stage, 3).await;
        // The node first only pauses, without a kind, until it has heard from a majority.
        (node["cosigns"] == false && node["kind"].is_string()).then_some(node)
    });
    let node = wait.await.unwrap();
    assert_eq!(node["kind"], "other-state", "{node}");
    let mismatches = stage.cluster.wait("another to see it", TIMEOUT, async || {
        let mismatches = metric(&stage, 1, "tally_state_mismatch_total").await;
        mismatches.ok().filter(|mismatches| *mismatches > 0)
    });
    mismatches.await.unwrap();
    for ordinal in stage.cluster.ordinals() {
        // The trees are the same. Only the state differs.
        let root_mismatches = metric(&stage, ordinal, "tally_root_mismatch_total").await;
        assert_eq!(root_mismatches.unwrap(), 0);
    }
    let (code, output) = resume(&stage, "n3").await;
    assert_eq!(code, 4, "{output}");
    assert!(output.to_string().contains("still differs"), "{output}");
    for ordinal in [1, 2] {
        assert_eq!(cosigning_status(&stage, ordinal).await.1["cosigns"], true);
    }
    stage.send_report(1).await.unwrap();
}
