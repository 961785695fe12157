//! Fixed cases of a node that sends or receives heartbeats, and cannot record. It is named, and it does not lead.

use std::time::Duration;

use anyhow::{Context, ensure};
use serde_json::Value;
use tests::figures::TestMeasurements;
use tests::program::tally;
use tokio::time::{Instant, sleep};

use super::deadline::WAIT_LIMIT;
use super::draw::{Fault, Kind};
use super::lab::Lab;
use super::packets::PacketLoss;
use crate::ports::get;

/// How long a fault lasts after the cluster has reacted to it. It is enough for many elections.
const OBSERVATION_TIME: Duration = Duration::from_secs(4);

/// The bit of `hanging_calls` in `faults/machine.c`.
const HANGING_READS: i64 = 1;

/// The exit code of `tally status` for a cluster with a problem.
const UNHEALTHY: i32 = 5;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs network namespaces"]
async fn leader_that_takes_no_connections_is_replaced_and_named() {
    faulty_leader("leader_closed", PacketLoss::INBOUND_BLOCKED).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs network namespaces"]
async fn leader_that_loses_large_packets_is_replaced_and_named() {
    faulty_leader("leader_loses_large_packets", PacketLoss::LARGE_PACKETS).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs network namespaces"]
async fn faulty_follower_is_named_and_changes_no_leader() {
    let run = Lab::run(3, 0, "", async |lab| {
        for (place, packets) in [
            (1, PacketLoss::INBOUND_BLOCKED),
            (2, PacketLoss::LARGE_PACKETS),
        ] {
            let ordinals = lab.wait_until_healthy().await?;
            let before = last_raft_election(lab)?;
            let kind = Kind::Drop(packets);
            let started = Instant::now();
            lab.begin_fault(Fault { place, kind }, &ordinals).await?;
            wait_until_named(lab, ordinals[place]).await?;
            sleep(OBSERVATION_TIME).await;
            lab.traffic.longest_gap_since(started).await?;
            lab.repair().await?;
            let after = last_raft_election(lab)?;
            ensure!(before == after, "{kind:?}: from {before:?} to {after:?}");
        }
        Ok(())
    });
    run.await.unwrap();
}

async fn faulty_leader(scenario: &'static str, packets: PacketLoss) {
    let mut gap = Duration::ZERO;
    let run = Lab::run(3, 0, "", async |lab| {
        let ordinals = lab.wait_until_healthy().await?;
        let faulty = ordinals[0];
        let kind = Kind::Drop(packets);
        let started = Instant::now();
        lab.begin_fault(Fault { place: 0, kind }, &ordinals).await?;
        lab.traffic.longest_gap_since(started).await?;
        wait_until_named(lab, faulty).await?;
        let (term, leader) = last_raft_election(lab)?;
        ensure!(leader != faulty, "n{faulty} still leads");
        sleep(OBSERVATION_TIME).await;
        gap = lab.traffic.longest_gap_since(started).await?;
        let later_term = terms_led(lab, faulty)?
            .into_iter()
            .find(|led_term| *led_term > term);
        ensure!(
            later_term.is_none(),
            "n{faulty} led again, in term {later_term:?}"
        );
        lab.repair().await.map(drop)
    });
    let counts = run.await.unwrap();
    TestMeasurements::of(scenario)
        .time("write_gap", gap)
        .count("receipts", counts.receipts)
        .print();
}

/// Its probes and heartbeats still come, so only the waiting reports show the fault.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs network namespaces"]
async fn accusation_of_a_leader_is_logged_and_counted() {
    let run = Lab::run(3, 0, "", async |lab| {
        let ordinals = lab.wait_until_healthy().await?;
        lab.machines[&ordinals[0]].hang_file_calls(HANGING_READS, "checkpoints.log")?;
        lab.traffic.longest_gap_since(Instant::now()).await?;
        for node in &ordinals[1..] {
            let output = lab.machines[node].output()?;
            let lines = output.matches("this node accuses the leader").count();
            let (_, metrics) =
                get(lab.stage.cluster.operations_address(*node)?, "/metrics").await?;
            let metric = format!("tally_raft_leader_accusations_total {lines}\n");
            ensure!(
                lines > 0 && metrics.contains(&metric),
                "n{node} has logged {lines}"
            );
        }
        lab.repair().await.map(drop)
    });
    run.await.unwrap();
}

/// Waits until only the faulty node fails `/readyz`, and `tally status` names it.
async fn wait_until_named(lab: &Lab, faulty: u64) -> anyhow::Result<()> {
    let started = Instant::now();
    loop {
        match check_named(lab, faulty).await {
            Err(_) if started.elapsed() < WAIT_LIMIT => sleep(Duration::from_millis(300)).await,
            named => return named.with_context(|| format!("n{faulty} is faulty")),
        }
    }
}

async fn check_named(lab: &Lab, faulty: u64) -> anyhow::Result<()> {
    let cluster = &lab.stage.cluster;
    for node in cluster.ordinals() {
        let (code, text) = get(cluster.operations_address(node)?, "/readyz").await?;
        let expected = if node == faulty { 503 } else { 200 };
        ensure!(code == expected, "`/readyz` of n{node}: {code} {text}");
    }
    let nodes = cluster.connections.addresses().map(ToString::to_string);
    let nodes = nodes.collect::<Vec<_>>().join(",");
    let authority = cluster.paths.ca_file.display().to_string();
    let words = ["--json", "status", "--nodes", &nodes, "--ca", &authority];
    let status = tally().args(words).run_async().await;
    let mut problems = status
        .json_list("problems")
        .iter()
        .filter_map(Value::as_str);
    let is_named = problems.any(|problem| problem.contains(&format!("n{faulty}")));
    ensure!(status.code == UNHEALTHY && is_named, "{status:?}");
    Ok(())
}

/// The term and the ordinal of the newest leader. The traces also cover a node that takes no connections.
pub(super) fn last_raft_election(lab: &Lab) -> anyhow::Result<(u64, u64)> {
    let mut elections = Vec::new();
    for node in lab.machines.keys().copied() {
        elections.extend(terms_led(lab, node)?.into_iter().map(|term| (term, node)));
    }
    elections.into_iter().max().context("no node has led")
}

fn terms_led(lab: &Lab, node: u64) -> anyhow::Result<Vec<u64>> {
    let lines = lab.machines[&node].trace()?.into_iter();
    let elections = lines.filter(|line| line.event == "leads");
    Ok(elections.filter_map(|line| line.number("term")).collect())
}
