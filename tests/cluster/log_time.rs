//! The log's time, by which headquarters works, follows the majority of the nodes' clocks. If it is ahead, the nodes
//! say so.

use std::fs;
use std::time::Duration;

use cluster_client::clock::{Clock as _, SystemClock};
use headquarters::{DeskAction, Role};
use ledger::View;
use replica::rocks::RocksState;
use tests::desks::Headquarters;
use tests::stage::Stage;

use super::ports::{get, send_to_node};
use super::switched::FaultyNodes;

const HOUR: i64 = 3_600;

const WAIT_LIMIT: Duration = Duration::from_secs(30);

async fn open() -> FaultyNodes {
    FaultyNodes::set_up(Stage::prepare_stable_leader(8).unwrap(), "clock.c").await
}

/// Puts a node's clock ahead by `seconds`, at once.
fn set_clock(nodes: &FaultyNodes, ordinal: u64, seconds: i64) {
    let switch = nodes.switch_file(ordinal);
    let next = switch.with_extension("next");
    fs::write(&next, seconds.to_string()).unwrap();
    fs::rename(next, switch).unwrap();
}

/// Sends the report of unit `n` to one node until that node gives a receipt.
async fn report_through(stage: &Stage, ordinal: u64, n: usize) {
    let note = stage.first_report_note(n).unwrap();
    let index = usize::try_from(ordinal).unwrap() - 1;
    let receipted = stage.cluster.wait("a receipt", WAIT_LIMIT, async || {
        send_to_node(stage, index, note.bytes()).await.ok()?.receipt
    });
    receipted.await.unwrap();
}

/// Waits until a node's checks contain these words.
async fn wait_for_check(stage: &Stage, ordinal: u64, words: &str) {
    let operations = stage.cluster.operations_address(ordinal).unwrap();
    let wait = stage.cluster.wait(words, WAIT_LIMIT, async || {
        let (_, checks) = get(operations, "/readyz?verbose").await.ok()?;
        checks.contains(words).then_some(())
    });
    wait.await.unwrap();
}

/// Waits until every other node sees the clock of node `peer` ahead by the expected seconds.
async fn wait_until_heard(stage: &Stage, peer: u64, is_expected: fn(f64) -> bool) {
    let series = format!("tally_peer_clock_skew_seconds{{peer=\"n{peer}\"}} ");
    for ordinal in stage
        .cluster
        .ordinals()
        .into_iter()
        .filter(|it| *it != peer)
    {
        let operations = stage.cluster.operations_address(ordinal).unwrap();
        let value = stage.cluster.wait(&series, WAIT_LIMIT, async || {
            let (_, metrics) = get(operations, "/metrics").await.ok()?;
            let skew = metrics.lines().find_map(|it| it.strip_prefix(&series))?;
            is_expected(skew.parse().ok()?).then_some(())
        });
        value.await.unwrap();
    }
}

/// Stops a node, and returns by how many whole hours the time of its log is ahead, to the nearest one.
async fn hours_ahead(stage: &Stage, ordinal: u64) -> u64 {
    stage.cluster.wait_caught_up(ordinal).await.unwrap();
    stage.cluster.stop(ordinal).await.unwrap();
    let data = stage.cluster.node_folder(ordinal).unwrap().join("data");
    let state = RocksState::open(&store::DataDir::lock(&data).unwrap()).unwrap();
    let log_seconds = View::new(&state).latest_command_time().unwrap().get() / 1_000;
    let ahead_seconds = (log_seconds + 1_800).checked_sub(SystemClock::start().unix().get());
    ahead_seconds.expect("the log's time is behind") / 3_600
}

/// Each clock in turn jumps, so the leader's does too. The commands follow the jump at once, before the next gossip.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn log_time_ignores_a_clock_that_jumps_ahead() {
    let nodes = open().await;
    let stage = &nodes.stage;
    let people = [("Ada", Role::Operator)];
    let headquarters = Headquarters::open(&stage.cluster, &people).await.unwrap();
    let operator = headquarters.sign_in(1, "desk").await.unwrap();
    for (n, ordinal) in stage.cluster.ordinals().into_iter().enumerate() {
        set_clock(&nodes, ordinal, HOUR);
        report_through(stage, ordinal, n).await;
        let desk = operator.act(DeskAction::Stay).await.unwrap();
        let desk_seconds = desk.time.unwrap() / 1_000;
        assert!(
            desk_seconds < SystemClock::start().unix().get() + 60,
            "n{ordinal}"
        );
        // Two wrong clocks are a majority, so the others must hear of the correction before the next jump.
        wait_until_heard(stage, ordinal, |skew| skew > 60.0).await;
        set_clock(&nodes, ordinal, 0);
        wait_until_heard(stage, ordinal, |skew| skew.abs() < 60.0).await;
    }
    assert_eq!(hours_ahead(stage, 1).await, 0);
}

/// Node 3 is down. Nodes 1 and 2 have just started, so neither has ever heard a right clock but its own.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn log_time_ignores_a_fast_clock_at_the_start_of_two_nodes() {
    let nodes = open().await;
    let stage = &nodes.stage;
    stage.send_report(0).await.unwrap();
    for ordinal in stage.cluster.ordinals() {
        stage.cluster.kill(ordinal).await.unwrap();
    }
    set_clock(&nodes, 1, HOUR);
    nodes.start(1);
    nodes.start(2);
    report_through(stage, 1, 1).await;
    report_through(stage, 2, 2).await;
    assert_eq!(hours_ahead(stage, 2).await, 0);
}

/// Both followers go an hour ahead, so the leader's clock is the slow one. Afterwards the followers go back.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn log_time_follows_the_majority_and_is_named_when_ahead() {
    let nodes = open().await;
    let stage = &nodes.stage;
    let leader = stage.cluster.leader().await.unwrap();
    let mut followers = stage.cluster.ordinals();
    followers.retain(|ordinal| *ordinal != leader);
    for follower in &followers {
        set_clock(&nodes, *follower, HOUR);
    }
    wait_for_check(stage, leader, "behind the other nodes' clocks").await;
    report_through(stage, leader, 0).await;
    // The clocks agree on the log's time so far.
    wait_for_check(stage, leader, "[+]log_time ok").await;
    for follower in &followers {
        set_clock(&nodes, *follower, 0);
    }

    let warning = "[!]log_time warning: headquarters' time is ";
    wait_for_check(stage, leader, warning).await;
    report_through(stage, leader, 1).await;
    for words in ["status", "doctor"] {
        let answer = stage.cluster.tally().arg(words).run_async().await;
        let output = answer.exits(5).stdout;
        assert!(output.contains("TallyLogTimeAhead"), "{output}");
    }
    let operations = stage.cluster.operations_address(leader).unwrap();
    let (_, metrics) = get(operations, "/metrics").await.unwrap();
    assert!(metrics.contains("tally_check_failed{check=\"log_time\"} 1"));
    assert_eq!(hours_ahead(stage, leader).await, 1);
}
