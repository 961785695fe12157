//! Health reports during faults. `tally status`, `tally cluster status`, `/readyz` and the metrics name the node and
//! the reason. Without a majority they name no leader.

use std::time::Duration;

use serde_json::Value;
use testkit::ProgramOutput;
use tests::metrics::metric;
use tests::program::tally;
use tests::stage::Stage;

use super::clocks::faketime_preload;
use super::ports::get;

/// Every fault must be reported within this time.
const TIMEOUT: Duration = Duration::from_secs(20);

/// Runs `tally WORDS` for these nodes.
async fn run_tally(stage: &Stage, words: &[&str], nodes: &[String]) -> ProgramOutput {
    let tally = tally().arg("--json").args(words);
    let tally = tally.args(["--nodes", &nodes.join(","), "--ca"]);
    tally.arg(&stage.cluster.paths.ca_file).run_async().await
}

fn addresses(stage: &Stage) -> Vec<String> {
    let nodes = stage.cluster.keyed_election.plan.nodes.iter();
    nodes.map(|node| node.api_address.to_string()).collect()
}

/// Repeats the command until it exits with code 5 and one of its problems contains all these words.
async fn expect_problem(
    stage: &Stage,
    command: &[&str],
    nodes: &[String],
    words: &[&str],
) -> ProgramOutput {
    let mut last = None;
    let wait = stage.cluster.wait("the problem", TIMEOUT, async || {
        let answer = run_tally(stage, command, nodes).await;
        let has_all = |problem: &Value| {
            let problem = problem.as_str().unwrap_or_default();
            words.iter().all(|word| problem.contains(word))
        };
        let found = answer.code == 5 && answer.json_list("problems").iter().any(has_all);
        last = Some(answer.clone());
        found.then_some(answer)
    });
    wait.await
        .unwrap_or_else(|_| panic!("no problem has {words:?}: {last:?}"))
}

/// Waits until `path` of a node's operations port contains this line.
async fn expect_line(stage: &Stage, ordinal: u64, path: &str, line: &str) {
    let result = wait_for_page(stage, ordinal, path, |page| page.contains(line)).await;
    assert_eq!(result, Ok(()), "no `{line}`");
}

/// Waits until `path` of a node's operations port is as expected. The error is the last answer.
async fn wait_for_page(
    stage: &Stage,
    ordinal: u64,
    path: &str,
    is_expected: impl Fn(&str) -> bool,
) -> Result<(), String> {
    let operations = stage.cluster.operations_address(ordinal).unwrap();
    let mut last = String::new();
    let wait = stage.cluster.wait("the page", TIMEOUT, async || {
        (_, last) = get(operations, path).await.ok()?;
        is_expected(&last).then_some(())
    });
    wait.await.map_err(|_| last)
}

async fn wait_until_healthy(stage: &Stage) {
    let wait = stage.cluster.wait("a well cluster", TIMEOUT, async || {
        let answer = run_tally(stage, &["status"], &addresses(stage)).await;
        (answer.code == 0).then_some(())
    });
    wait.await.unwrap();
}

/// Two of three nodes are killed. The remaining one, whether it was the leader or a follower, names no leader.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn without_a_majority_no_leader_is_named() {
    let stage = Stage::open(4).await.unwrap();
    let nodes = addresses(&stage);
    let no_majority = "no majority: nothing can be recorded";
    for leader_stays in [true, false] {
        stage.send_report(usize::from(leader_stays)).await.unwrap();
        wait_until_healthy(&stage).await;
        let sentence = "No majority: nothing can be recorded";
        let leader = stage.cluster.leader().await.unwrap();
        let survivor = if leader_stays { leader } else { leader % 3 + 1 };
        let mut killed = stage.cluster.ordinals();
        killed.retain(|ordinal| *ordinal != survivor);
        for ordinal in &killed {
            stage.cluster.kill(*ordinal).await.unwrap();
        }
        expect_problem(&stage, &["status"], &nodes, &[sentence]).await;
        let answer = expect_problem(&stage, &["cluster", "status"], &nodes, &[sentence]).await;
        assert_eq!(answer.json["leader"], Value::Null, "{}", answer.json);
        let failed = format!("[-]leader failed: {no_majority}");
        expect_line(&stage, survivor, "/readyz?verbose", &failed).await;
        expect_line(
            &stage,
            survivor,
            "/metrics",
            "tally_check_failed{check=\"leader\"} 1",
        )
        .await;
        expect_line(&stage, survivor, "/metrics", "tally_quorum_margin -1").await;
        for ordinal in killed {
            stage.cluster.start_node(ordinal).unwrap();
        }
    }
    wait_until_healthy(&stage).await;
}

/// Three nodes with one report. The clock of node 2 is shifted, for example by `+1h`.
async fn open_with_wrong_clock(shift: &str) -> Stage {
    let stage = Stage::prepare(2, 3).unwrap();
    let library = faketime_preload();
    let shift = format!("FAKETIME={shift}");
    let prefix = ["env", &library, &shift, "FAKETIME_DONT_FAKE_MONOTONIC=1"];
    for node in stage.cluster.ordinals() {
        let prefix: &[&str] = if node == 2 { &prefix } else { &[] };
        stage.cluster.start_with_prefix(node, prefix).unwrap();
    }
    stage.cluster.open_log().await.unwrap();
    stage.send_report(0).await.unwrap();
    stage
}

/// The clock of one node is an hour ahead, and the node does not cosign; then an hour behind. Both are reported.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs faketime"]
async fn a_wrong_clock_is_named() {
    for (shift, direction, line) in [
        ("+1h", "ahead of", "[-]cosigning failed: "),
        ("-1h", "behind", "[+]cosigning ok"),
    ] {
        let stage = open_with_wrong_clock(shift).await;
        expect_problem(
            &stage,
            &["status"],
            &addresses(&stage),
            &["n2 fails its check \"clock\": ", direction],
        )
        .await;
        expect_line(&stage, 2, "/readyz?verbose", "[!]clock warning: ").await;
        expect_line(&stage, 2, "/readyz?verbose", line).await;
        let cosigning_status =
            run_tally(&stage, &["cluster", "cosigning"], &addresses(&stage)).await;
        let reason = cosigning_status.json_list("nodes")[1]["reason"].to_string();
        assert_eq!(
            reason.contains("clock"),
            shift == "+1h",
            "{cosigning_status:?}"
        );
        // The other nodes report no problems once they have heard each other.
        for other in [1, 3] {
            let is_clean = |checks: &str| {
                checks.contains("[+]clock ok") && checks.lines().all(|line| line.starts_with("[+]"))
            };
            let passed = wait_for_page(&stage, other, "/readyz?verbose", is_clean).await;
            assert_eq!(passed, Ok(()), "n{other}");
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs faketime"]
async fn node_that_hears_only_a_wrong_clock_does_not_blame_its_own() {
    let stage = open_with_wrong_clock("+1h").await;
    stage.cluster.stop(3).await.unwrap();
    // The restart makes node 1 forget the clock of node 3.
    stage.cluster.stop(1).await.unwrap();
    stage.cluster.start_node(1).unwrap();
    expect_line(&stage, 1, "/readyz?verbose", "either side may be wrong").await;
    stage.cluster.start_node(3).unwrap();
    expect_line(&stage, 1, "/readyz?verbose", "[+]clock ok").await;
}

/// A node is restarted with other ports. Nothing was reported since, so it is not behind yet.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_under_another_address_is_named_before_it_lacks_anything() {
    let stage = Stage::open(2).await.unwrap();
    stage.send_report(0).await.unwrap();
    wait_until_healthy(&stage).await;
    let leader = stage.cluster.leader().await.unwrap();
    let moved_node = leader % 3 + 1;
    stage.cluster.stop(moved_node).await.unwrap();

    let index = usize::try_from(moved_node).unwrap() - 1;
    let plan = &stage.cluster.keyed_election.plan.nodes[index];
    let config = &stage.cluster.paths.node_configs[index];
    let free_ports = tests::ports::reserve(2).unwrap();
    let text = std::fs::read_to_string(config).unwrap();
    let text = text
        .replace(&plan.api_address.to_string(), &free_ports[0].to_string())
        .replace(&plan.peer_address.to_string(), &free_ports[1].to_string());
    std::fs::write(config, text).unwrap();
    stage.cluster.start_node(moved_node).unwrap();

    let mut nodes = addresses(&stage);
    nodes[index] = free_ports[0].to_string();
    let problem_start = format!("n{moved_node} fails its check \"address\": ");
    let old = plan.peer_address.to_string();
    let new = free_ports[1].to_string();
    let words = [problem_start.as_str(), &old, &new];
    expect_problem(&stage, &["status"], &nodes, &words).await;
    expect_problem(&stage, &["cluster", "status"], &nodes, &words).await;
    expect_line(&stage, moved_node, "/readyz?verbose", "[-]address failed: ").await;

    // After the next report it is behind, and reports that.
    stage.send_report(1).await.unwrap();
    let lag_message = format!("n{moved_node} fails its check \"caught_up\": ");
    expect_problem(
        &stage,
        &["status"],
        &nodes,
        &[&lag_message, "behind the leader"],
    )
    .await;
}

/// Two of three nodes do not cosign, and no node has published a checkpoint since its start. The metrics must still
/// show since when receipts have been pending.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn receipts_that_wait_are_named_also_before_the_first() {
    let stage = Stage::open(2).await.unwrap();
    stage.send_report(0).await.unwrap();
    for ordinal in stage.cluster.ordinals() {
        stage.cluster.stop(ordinal).await.unwrap();
    }
    for ordinal in [1, 2] {
        let stop_file = stage.cluster.node_folder(ordinal).unwrap();
        let stop_file = store::DurableFile::new(stop_file.join("data/cosigning.stopped"));
        stop_file.replace_checksummed("for this test\n").unwrap();
    }
    for ordinal in stage.cluster.ordinals() {
        stage.cluster.start_node(ordinal).unwrap();
    }
    let note = stage.first_report_note(1).unwrap();
    let recorded = stage.cluster.wait("the report", TIMEOUT, async || {
        super::ports::send_to_node(&stage, 0, note.bytes())
            .await
            .ok()
    });
    recorded.await.unwrap();
    let since_metric = "tally_receipts_pending_since_timestamp_seconds";
    assert!(metric(&stage, 3, "tally_receipts_pending").await.unwrap() > 0);
    assert!(metric(&stage, 3, since_metric).await.unwrap() > 0);
    let nodes = addresses(&stage);
    expect_problem(
        &stage,
        &["status"],
        &nodes,
        // If several nodes have the problem, it is stated once, without a name.
        &["check \"receipts\"", "have waited"],
    )
    .await;
    expect_problem(
        &stage,
        &["status"],
        &nodes,
        &["n1 fails its check \"cosigning\": for this test"],
    )
    .await;
}
