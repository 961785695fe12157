//! Fixed cases of faults under which the probes pass.

use std::time::Duration;

use admin::members::{View, health};
use anyhow::{Context, ensure};
use receipt::leaf::Role;
use serde_json::json;
use tests::figures::TestMeasurements;
use tests::ports;
use tests::process::ChildProcess;
use tests::stage::LONG_RAFT_TIMEOUTS;
use tokio::time::{Instant, sleep};

use super::deadline::WAIT_LIMIT;
use super::draw::{Fault, Kind};
use super::half_dead::last_raft_election;
use super::lab::Lab;
use crate::membership::admin_controls;
use crate::ports::get;

/// The exit code of `tally` for a cluster with a problem.
const UNHEALTHY: i32 = 5;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs network namespaces"]
async fn livez_fails_while_consensus_hangs() {
    let run = Lab::run(3, 0, LONG_RAFT_TIMEOUTS, async |lab| {
        let node = lab.wait_until_healthy().await?[1];
        ensure!(lab.get_status_code(node, "/livez").await? == 200);
        let machine = &lab.machines[&node];
        let threads = machine.inspector()?.threads()?;
        machine.stop_thread(threads.get("consensus").context("its thread")?[0])?;
        let is_not_live =
            async || (lab.get_status_code(node, "/livez").await.ok()? == 503).then_some(());
        lab.stage
            .cluster
            .wait("`/livez`", WAIT_LIMIT, is_not_live)
            .await?;
        lab.repair().await?;
        ensure!(lab.get_status_code(node, "/livez").await? == 200);
        Ok(())
    });
    run.await.unwrap();
}

/// A new leader would need new connections to that follower.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs network namespaces"]
async fn follower_without_new_connections_forbids_other_maintenance() {
    let run = Lab::run(3, 0, LONG_RAFT_TIMEOUTS, async |lab| {
        let ordinals = lab.wait_until_healthy().await?;
        let leader = format!("n{}", ordinals[0]);
        let faulty = format!("n{}", ordinals[1]);
        lab.block_new_connections(ordinals[1]);
        let status = lab.tally()?.arg("status").run_async().await;
        let is_only_restartable = status.json["restartable"] == json!([faulty]);
        ensure!(
            status.code == UNHEALTHY && is_only_restartable,
            "{status:?}"
        );

        let key = lab.stage.folder().join("drain.key");
        std::fs::write(&key, lab.stage.keys_of(Role::Admin)?[0].to_secret_text())?;
        let drain = lab.tally()?.args(["cluster", "drain", &leader, "--key"]);
        let drain = drain.arg(&key).run_async().await;
        ensure!(drain.code == UNHEALTHY, "{drain:?}");
        ensure!(lab.wait_until_healthy().await? == ordinals);
        lab.repair().await.map(drop)
    });
    run.await.unwrap();
}

/// The other follower lacks entries, so it cannot win.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs network namespaces"]
async fn drained_node_with_the_longest_log_is_elected_and_hands_over() {
    let run = Lab::run(3, 0, "", async |lab| {
        let [leader, drained, lagging_node] = lab.wait_until_healthy().await?[..] else {
            anyhow::bail!("there are three nodes");
        };
        let controls = admin_controls(&lab.stage, &lab.connections, 0);
        controls.drain(&format!("n{drained}")).await?;
        lab.machines[&lagging_node].kill().await?;
        lab.traffic.longest_gap_since(Instant::now()).await?;
        lab.machines[&leader].kill().await?;
        lab.machines[&lagging_node].start();
        let answers = async || lab.get_status_code(lagging_node, "/livez").await.ok();
        lab.stage
            .cluster
            .wait("its start", WAIT_LIMIT, answers)
            .await?;
        lab.traffic.longest_gap_since(Instant::now()).await?;
        let leads = async || (last_raft_election(lab).ok()?.1 == lagging_node).then_some(());
        lab.stage
            .cluster
            .wait("the hand-over", WAIT_LIMIT, leads)
            .await?;
        controls.resume(&format!("n{drained}")).await?;
        lab.repair().await.map(drop)
    });
    run.await.unwrap();
}

/// Measures the longest pause without monitoring, and then with the canary, its health page and `tally status`.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs network namespaces"]
async fn flushes_of_a_second_on_all_nodes_keep_the_leader_and_the_pace() {
    let is_long = super::is_long_run();
    let period = Duration::from_secs(if is_long { 60 } else { 12 });
    let run = Lab::run(3, 0, "", async |lab| {
        let ordinals = lab.wait_until_healthy().await?;
        let before = last_raft_election(lab)?;
        let kind = Kind::SlowDisks(1_000);
        let longest_pause = async || {
            let started = Instant::now();
            sleep(period).await;
            lab.traffic.longest_gap_since(started).await
        };
        lab.begin_fault(Fault { place: 0, kind }, &ordinals).await?;
        lab.traffic.longest_gap_since(Instant::now()).await?;
        let unmonitored_pause = longest_pause().await?;
        let monitored_pause = tokio::select! {
            Err(error) = poll_monitoring(lab) => Err(error),
            pause = longest_pause() => pause,
        }?;
        TestMeasurements::of("flushes_1s")
            .time("unwatched_gap", unmonitored_pause)
            .time("watched_gap", monitored_pause)
            .print();
        ensure!(
            !is_long || monitored_pause * 5 <= unmonitored_pause * 6,
            "looking delays receipts"
        );
        lab.repair().await?;
        let after = last_raft_election(lab)?;
        ensure!(before == after, "from {before:?} to {after:?}");
        Ok(())
    });
    run.await.unwrap();
}

/// Runs the canary, and reads its health page and `tally status` every second.
async fn poll_monitoring(lab: &Lab) -> anyhow::Result<()> {
    let stage = &lab.stage;
    let page = ports::reserve(1)?[0];
    let canary = lab
        .tally()?
        .arg_line(&format!("canary --every 10 --metrics {page}"));
    let canary = canary.arg("--key").arg(stage.canary_key_file());
    let canary = canary
        .arg("--state")
        .arg(stage.folder().join("canary-state"));
    let log = stage.folder().join("canary.log");
    let _running = ChildProcess::spawn(canary.into_command().into(), &log)?;
    let answers = async || get(page, "/").await.ok();
    stage
        .cluster
        .wait("the health page", WAIT_LIMIT, answers)
        .await?;
    loop {
        get(page, "/").await?;
        lab.tally()?.arg("status").run_async().await;
        sleep(Duration::from_secs(1)).await;
    }
}

/// The nodes would repeat the result of the first test, which is only a moment old.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs network namespaces"]
async fn test_before_a_failure_proves_nothing_after_it() {
    let run = Lab::run(3, 0, LONG_RAFT_TIMEOUTS, async |lab| {
        let ordinals = lab.wait_until_healthy().await?;
        let passes = |view: &View| {
            view.responding()
                .any(|it| it.status.path_works == Some(true))
        };
        ensure!(passes(&View::fetch_with_self_test(&lab.connections).await));
        lab.machines[&ordinals[0]].kill().await?;
        lab.machines[&ordinals[1]].kill().await?;
        let view = View::fetch_with_recent_self_test(&lab.connections, 60).await;
        ensure!(!passes(&view), "{view:?}");
        ensure!(health::silent_leader_message(&view).is_none(), "{view:?}");
        lab.repair().await.map(drop)
    });
    run.await.unwrap();
}
