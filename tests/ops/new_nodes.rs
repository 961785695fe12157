//! New nodes that administrators have added or recovered are no reason for the alarm about a lost log.

use std::path::Path;
use std::time::Duration;

use admin::members::AdminControls;
use admin::members::replace::Replacement;
use cluster_client::connection::NodeAddress;
use receipt::leaf::{Role, StatedReason};
use serde_json::Value;
use tests::process::ChildProcess;
use tests::programs;
use tests::{ports, spares};

use crate::canary::CanaryNight;
use crate::outside::start_monitoring;

const WAIT_LIMIT: Duration = Duration::from_mins(2);

/// Replaces the third node by a spare. Returns it, with the addresses of the nodes.
async fn replace_node(night: &CanaryNight) -> (spares::Spares, String) {
    let cluster = &night.cluster;
    let folder = night.path("spares");
    let prepare_future = spares::prepare_and_register(cluster, &[4], &folder);
    let (mut spares, connections, manifest) = prepare_future.await.unwrap();
    cluster.kill(3).await.unwrap();
    spares.start(4).unwrap();
    spares::wait_until_up(cluster, &connections, "n4")
        .await
        .unwrap();
    let replacement = Replacement {
        old_node: "n3".to_owned(),
        spare: "n4".to_owned(),
        successors: spares::signed_successors(cluster, &manifest).unwrap(),
        reason: StatedReason::parse("burnt out").unwrap(),
    };
    let controls = AdminControls {
        connections: &connections,
        election: &cluster.election,
        key: cluster.admin_key().unwrap(),
    };
    let admins = &cluster.keyed_election.people[&Role::Admin];
    let replace = async || {
        let replace_future = spares::run_replacement(&controls, &replacement, admins);
        Box::pin(replace_future).await.ok()
    };
    cluster.wait("n4", WAIT_LIMIT, replace).await.unwrap();
    let mut nodes: Vec<&str> = connections.addresses().map(NodeAddress::as_str).collect();
    nodes.remove(2);
    (spares, nodes.join(","))
}

/// Runs a command in the night's folder, and returns its answer.
fn tally(night: &CanaryNight, line: &str) -> Value {
    let program = night.cluster.tally().arg("--json").arg_line(line);
    let answer = program.folder(night.path("")).run();
    answer.exits(0).only_json()
}

/// Continues the log of `night.tar` on new nodes. Returns them, with their addresses.
fn recover(night: &CanaryNight) -> (Vec<ChildProcess>, String) {
    tally(night, "backup restore night.tar --out copy");
    let free: Vec<String> = ports::reserve(9)
        .unwrap()
        .iter()
        .map(ToString::to_string)
        .collect();
    let machines = free.chunks(3).map(|it| format!("--node {}", it.join(",")));
    let machines = machines.collect::<Vec<_>>().join(" ");
    let origin = &night.cluster.keyed_election.plan.origin;
    let answer = tally(
        night,
        &format!(
            "recover manifest --from copy --origin {origin}/r2 --out new --development election {machines} --bundle copy/bundle"
        ),
    );
    let start = |config: &Value| {
        let config = night.path("").join(Path::new(config.as_str().unwrap()));
        let binary = programs::path("tally-node").unwrap();
        ChildProcess::start(&[], &binary, &config, &config.with_file_name("log")).unwrap()
    };
    let processes = answer["node_configs"].as_array().unwrap().iter().map(start);
    let nodes: Vec<String> = free.iter().step_by(3).cloned().collect();
    (processes.collect(), nodes.join(","))
}

/// Starts the canary for these nodes, and waits until it has sent a report and compared the log.
async fn run_canary(night: &CanaryNight, nodes: &str) -> ChildProcess {
    let canary = night.run_canary_only_with(&format!("--every 1 --nodes {nodes}"));
    let has_compared = async || {
        let page = reqwest::get(format!("http://{}/", night.canary_address)).await;
        let page = page.ok()?.text().await.ok()?;
        let has_sent = canary.printed().ok()?.contains("leaf");
        (has_sent && page.contains("has kept all")).then_some(())
    };
    let cluster = &night.cluster;
    cluster.wait(nodes, WAIT_LIMIT, has_compared).await.unwrap();
    // Prometheus asks every five seconds.
    tokio::time::sleep(Duration::from_secs(11)).await;
    canary
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "runs with ./ops/test --only ops"]
async fn replaced_node_and_recovery_raise_no_alarm_about_the_log() {
    let night = CanaryNight::start(3, 0).await;
    let cluster = &night.cluster;
    let monitoring = start_monitoring(&night).await;
    let first: Vec<&str> = cluster
        .connections
        .addresses()
        .map(NodeAddress::as_str)
        .collect();
    let canary = run_canary(&night, &first.join(",")).await;
    let (mut spares, nodes) = replace_node(&night).await;
    tally(
        &night,
        &format!("backup save --out night.tar --nodes {nodes}"),
    );
    drop(canary);

    // The backup lacks this canary's reports, and so does the recovered log.
    let canary = run_canary(&night, &nodes).await;
    spares.kill(4).await.unwrap();
    for node in [1, 2] {
        cluster.kill(node).await.unwrap();
    }
    let (_running, nodes) = recover(&night);
    drop(canary);
    let start = format!("recover start --from copy --bundle new/bundle --nodes {nodes} --key");
    let is_started = async || {
        let start = cluster
            .tally()
            .arg_line(&start)
            .arg(cluster.admin_key_file());
        (start.folder(night.path("")).run().code == 0).then_some(())
    };
    let (_canary, started) = tokio::join!(
        run_canary(&night, &nodes),
        cluster.wait("the new nodes", WAIT_LIMIT, is_started)
    );
    started.unwrap();

    let max_log_lost = monitoring
        .query("max_over_time(tally_canary_log_lost[10m])")
        .await;
    assert_eq!(max_log_lost.unwrap()[0]["value"][1], "0");
    let alerts = "count_over_time(ALERTS{alertname=~\"TallyLogLost|TallyScriptsChanged\"}[10m])";
    assert_eq!(monitoring.query(alerts).await.unwrap(), Vec::<Value>::new());
}
