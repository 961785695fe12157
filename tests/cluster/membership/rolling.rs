//! Leadership is transferred and every node is restarted while chairs report.

use std::time::{Duration, Instant};

use admin::members::restart::{self, Restart};
use admin::members::{Error, View};
use cluster_client::clock::Clock;
use tests::figures::usual_or_nightly;
use tests::load::Times;
use tests::programs;
use tests::stage::Stage;

use super::{admin_controls, every_receipt_verifies, under_load};

/// Leadership is transferred repeatedly while chairs report.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_hand_over_is_hardly_seen() {
    let stage = Stage::open(24).await.unwrap();
    let connections = stage.cluster.connections.clone();
    let rounds = usual_or_nightly(3, 100);
    let admin = admin_controls(&stage, &connections, 0);
    let (gaps, measurements) = under_load(&stage, 8, async |progress| {
        let mut gaps = Times::default();
        let mut tries = 0;
        while gaps.count() < rounds {
            let view = admin.wait_for_leader().await.unwrap();
            let leader = view.leader().unwrap().status;
            let transfer_target = leader.ordinal % 3 + 1;
            tokio::time::sleep(Duration::from_millis(400)).await;
            let started = stage.client.clock.monotonic();
            match admin.transfer_lead(&format!("n{transfer_target}")).await {
                Ok(()) => {
                    progress.wait_for_receipts(8, Duration::from_secs(5)).await;
                    gaps.push(progress.longest_gap(started, stage.client.clock.monotonic()));
                }
                // On a busy machine another node may have been elected in the meantime.
                Err(Error::Refused(_) | Error::TimedOut { .. } | Error::NoAnswer { .. }) => {}
                Err(error) => panic!("{error}"),
            }
            tries += 1;
            assert!(
                tries < rounds * 5,
                "{tries} tries for {} rounds",
                gaps.count()
            );
        }
        gaps
    })
    .await;
    let at = |percent: usize| gaps.percentile(percent).as_millis();
    anstream::println!(
        "figures {{\"scenario\":\"hand-over\",\"rounds\":{rounds},\"receipts\":{},\"gap_p50_ms\":{},\"gap_p99_ms\":{},\"gap_max_ms\":{}}}",
        measurements.receipt_times.len(),
        at(50),
        at(99),
        at(100)
    );
    every_receipt_verifies(&stage, &connections).await;
}

/// Processes started by the restart command. They are killed at the end of the test.
struct Restarted(std::path::PathBuf);

impl Drop for Restarted {
    fn drop(&mut self) {
        for id in ["n1", "n2", "n3"] {
            let file = self.0.join(format!("{id}.pid"));
            let pid = std::fs::read_to_string(file).ok();
            let pid = pid.and_then(|pid| pid.trim().parse().ok());
            if let Some(pid) = pid.and_then(rustix::process::Pid::from_raw) {
                let _ = rustix::process::kill_process(pid, rustix::process::Signal::KILL);
            }
        }
    }
}

/// Every node is restarted while chairs report, the leader last. Every report gets its receipt.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_rolling_restart_fails_no_report() {
    let stage = Stage::open(24).await.unwrap();
    let connections = stage.cluster.connections.clone();
    let folder = stage.folder().join("restart");
    std::fs::create_dir_all(&folder).unwrap();
    let _restarted = Restarted(folder.clone());
    for ordinal in stage.cluster.ordinals() {
        let id = |process: &tests::process::ChildProcess| Ok(process.id());
        let pid = stage.cluster.with_process(ordinal, id).unwrap().unwrap();
        std::fs::write(folder.join(format!("n{ordinal}.first")), pid.to_string()).unwrap();
    }
    let nodes_folder = stage.cluster.node_folder(1).unwrap();
    let nodes_folder = nodes_folder.parent().unwrap().display();
    let binary = programs::path("tally-node").unwrap();
    // A process that has exited stays a zombie of this test, so the command checks its state.
    let command = format!(
        "pid=$(cat {here}/{{id}}.first); kill -TERM $pid; \
         while grep -q '^State:[[:space:]]*[^Z[:space:]]' /proc/$pid/status 2>/dev/null; do sleep 0.05; done; \
         {binary} --config {nodes_folder}/{{id}}/node.toml >>{nodes_folder}/{{id}}/node.log 2>&1 </dev/null & \
         echo $! > {here}/{{id}}.pid",
        here = folder.display(),
        binary = binary.display(),
    );
    let plan = Restart {
        other_nodes: restart::OtherNodes::Healthy,
        command,
        only_nodes: Vec::new(),
        timeout: Duration::from_mins(2),
    };
    let admin = admin_controls(&stage, &connections, 0);
    let view = admin.wait_for_leader().await.unwrap();
    let leader = view.leader().unwrap().status.node.clone();
    let ((restarts, total_time, longest), measurements) = under_load(&stage, 4, async |progress| {
        let started = Instant::now();
        let from = stage.client.clock.monotonic();
        let restarts = admin.restart(&plan, |_| {}).await.unwrap();
        let longest = progress.longest_gap(from, stage.client.clock.monotonic());
        (restarts, started.elapsed(), longest)
    })
    .await;
    assert_eq!(restarts.len(), 3, "{restarts:?}");
    assert_ne!(restarts[0].node, leader, "the leader is not the first");
    anstream::println!(
        "figures {{\"scenario\":\"rolling restart\",\"took_ms\":{},\"receipts\":{},\"longest_gap_ms\":{}}} {restarts:?}",
        total_time.as_millis(),
        measurements.receipt_times.len(),
        longest.as_millis()
    );
    every_receipt_verifies(&stage, &connections).await;
}

/// If the command fails, the node keeps running and no other node is restarted.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_restart_that_fails_stops_at_once() {
    let stage = Stage::open(4).await.unwrap();
    let connections = stage.cluster.connections.clone();
    let admin = admin_controls(&stage, &connections, 0);
    let plan = Restart {
        other_nodes: restart::OtherNodes::Healthy,
        command: "exit 7".to_owned(),
        only_nodes: Vec::new(),
        timeout: Duration::from_secs(30),
    };
    let mut steps = Vec::new();
    let error = admin
        .restart(&plan, |step| steps.push(step.to_owned()))
        .await
        .unwrap_err();
    assert!(matches!(error, Error::Command { .. }), "{error}");
    assert_eq!(steps.len(), 1, "{steps:?}");
    let view = View::fetch(&connections).await;
    assert!(view.responding().all(|node| !node.status.draining));
    stage.send_report(0).await.unwrap();
}
