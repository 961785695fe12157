//! Searches for a fault of one node that stops receipts. The faults come from the running node: its threads, its open
//! files and its connections. Under each fault the test also restarts the nodes that `tally status` calls safe.
//!
//! `TALLY_SEARCH` selects the faults whose description contains its text.

use std::time::Duration;

use admin::auditor;
use anyhow::{Context, anyhow, ensure};
use receipt::OrderVerb;
use serde_json::Value;
use testkit::Random;
use tests::audit::Log;
use tests::figures::TestMeasurements;
use tests::load::Times;
use tokio::time::{Instant, sleep};

use super::deadline::WAIT_LIMIT;
use super::draw::{Fault, Kind};
use super::inside::Opener;
use super::lab::Lab;
use crate::membership::admin_controls;

/// The places of [`Lab::wait_until_healthy`].
const LEADER: usize = 0;
const FOLLOWER: usize = 1;

/// The bits of `hanging_calls` in `faults/machine.c`.
pub(super) const FILE_CALLS: [(&str, i64); 3] = [("reads", 1), ("writes", 2), ("flushes", 4)];

/// The faults of one cluster. A node checks every leaf when it starts, so restarts become slow in a long log.
const FAULTS_PER_CLUSTER: usize = 12;

/// How long a fault gets to show, before the test asks for receipts.
const FAULT_LEAD_TIME: Duration = Duration::from_secs(1);

/// A fault of one node.
#[derive(Debug, Clone)]
pub(super) enum NodeFault {
    /// The thread with this name stops, the oldest one first.
    StoppedThread(String, usize),
    /// These calls hang on the files with this part of a path.
    HangingFileCalls((&'static str, i64), String),
    /// No new connection to or from the node opens, and one with each other node is reset, the busiest one first. The
    /// last number is added to that rank from node to node.
    ResetConnections(Opener, usize, usize),
    /// An administrator gives this order for the node.
    Order(OrderVerb),
    /// A bit flips in the tree in the node's memory.
    WrongTree,
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs network namespaces"]
async fn search_draws_find_no_fault_that_stops_receipts() {
    let mut random = Random::new(tests::seed::of_this_run().unwrap());
    let mut cases = find_cases(3, LEADER).await;
    cases.retain(|fault| !matches!(fault, NodeFault::WrongTree));
    let draw = |_| random.pick(&cases).unwrap().clone();
    let mut draws: Vec<NodeFault> = (0..2).map(draw).collect();
    draws.push(NodeFault::WrongTree);
    search("search_draws", 3, LEADER, &draws).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs network namespaces; runs with ./ops/test --only cluster"]
async fn search_of_the_leader_of_three() {
    search_all("search_leader_of_three", 3, LEADER).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs network namespaces; runs with ./ops/test --only cluster"]
async fn search_of_a_follower_of_three() {
    search_all("search_follower_of_three", 3, FOLLOWER).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs network namespaces; runs with ./ops/test --only cluster"]
async fn search_of_the_leader_of_five() {
    search_all("search_leader_of_five", 5, LEADER).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs network namespaces; runs with ./ops/test --only cluster"]
async fn search_of_a_follower_of_five() {
    search_all("search_follower_of_five", 5, FOLLOWER).await;
}

async fn search_all(scenario: &'static str, nodes: u64, place: usize) {
    let mut cases = find_cases(nodes, place).await;
    let filter = std::env::var("TALLY_SEARCH").unwrap_or_default();
    let is_wanted = |fault: &NodeFault| {
        filter
            .split(',')
            .any(|it| format!("{fault:?}").contains(it))
    };
    cases.retain(is_wanted);
    assert!(!cases.is_empty(), "no fault has `{filter}`");
    search(scenario, nodes, place, &cases).await;
}

/// Tries every fault, also after one has failed, and names all that have.
async fn search(scenario: &'static str, nodes: u64, place: usize, cases: &[NodeFault]) {
    let mut gaps = Times::default();
    let mut failures = Vec::new();
    let mut next = 0;
    while next < cases.len() {
        let batch = cases[next..].iter().take(FAULTS_PER_CLUSTER);
        let needs_spare = batch
            .clone()
            .any(|fault| matches!(fault, NodeFault::WrongTree));
        let first = next;
        let run = Lab::run(nodes, needs_spare.into(), "", async |lab| {
            for fault in batch {
                next += 1;
                let gap = Box::pin(try_fault(lab, fault, place)).await;
                let gap = gap.with_context(|| format!("{fault:?}"))?;
                println!("{fault:?}: longest gap {gap:.1?}");
                gaps.push(gap);
            }
            Ok(())
        });
        if let Err(error) = Box::pin(run).await {
            println!("FAILED: {error:#}");
            assert!(next > first, "the cluster does not start");
            failures.push(format!("{error:#}"));
        }
    }
    assert!(failures.is_empty(), "{failures:#?}");
    TestMeasurements::of(scenario)
        .count("faults", gaps.count())
        .time("longest_gap", gaps.percentile(100))
        .print();
}

/// Starts a cluster, and lists what can fail in the node at this place.
async fn find_cases(nodes: u64, place: usize) -> Vec<NodeFault> {
    let mut cases = Vec::new();
    let run = Lab::run(nodes, 0, "", async |lab| {
        let node = lab.wait_until_healthy().await?[place];
        let inspector = lab.machines[&node].inspector()?;
        // A node opens some files only for a moment. It keeps them open while its flushes are slow.
        lab.machines[&node].slow_disk(20)?;
        let mut files = inspector.kinds_of_files().await?;
        // This file exists only while the size of the tree gains a digit.
        files.insert("/data/cosigner.state.tmp".to_owned());
        for expected in ["/data/log/", "/data/cosigner.state", "/node.log"] {
            ensure!(files.contains(expected), "no {expected} in {files:?}");
        }
        for path in files.into_iter().chain(["/data/".to_owned()]) {
            cases.extend(FILE_CALLS.map(|calls| NodeFault::HangingFileCalls(calls, path.clone())));
        }
        for (name, ids) in inspector.threads()? {
            cases.extend((0..ids.len()).map(|rank| NodeFault::StoppedThread(name.clone(), rank)));
        }
        for opener in [Opener::ThisNode, Opener::OtherNode] {
            let busiest = inspector
                .connections(opener)
                .await?
                .iter()
                .map(Vec::len)
                .max();
            let ranks = 0..busiest.context("no connection")?;
            cases.extend(ranks.flat_map(|rank| {
                [0, 1].map(|step| NodeFault::ResetConnections(opener, rank, step))
            }));
        }
        Ok(())
    });
    Box::pin(run).await.unwrap();
    let orders = [OrderVerb::Drain, OrderVerb::Resume, OrderVerb::Transfer];
    cases.extend(orders.map(|verb| NodeFault::Order(verb(0))));
    cases.push(NodeFault::WrongTree);
    cases
}

/// Returns the longest time without a receipt.
async fn try_fault(lab: &Lab, fault: &NodeFault, place: usize) -> anyhow::Result<Duration> {
    let ordinals = lab.wait_until_healthy().await?;
    let node = ordinals[place];
    begin_node_fault(lab, fault, node).await?;
    let started = Instant::now();
    sleep(FAULT_LEAD_TIME).await;
    let gap = lab.traffic.longest_gap_since(started).await;
    gap.context("under the fault")?;
    // The faulty node stays, because its restart would end the fault.
    let mut restarted = vec![node];
    for _ in 0..2 {
        // A drained node still votes and cosigns, so a restart of the leader must be harmless too.
        let mut safe = if matches!(fault, NodeFault::Order(OrderVerb::Drain(_))) {
            lab.members()
        } else {
            restartable(lab).await?
        };
        safe.retain(|other| !restarted.contains(other));
        // First a follower, then the leader, which is listed last.
        let Some(other) = safe
            .pop_if(|_| restarted.len() > 1)
            .or_else(|| safe.first().copied())
        else {
            break;
        };
        restart(lab, other, fault, started)
            .await
            .with_context(|| format!("n{node} is faulty, and n{other} was safe to restart"))?;
        restarted.push(other);
    }
    let gap = lab.traffic.longest_gap_since(started).await?;
    if matches!(fault, NodeFault::WrongTree) {
        restart_with_wrong_tree(lab, node).await?;
        let kind = Kind::Replace;
        lab.begin_fault(Fault { place, kind }, &ordinals).await?;
    } else if matches!(fault, NodeFault::Order(_)) {
        let controls = admin_controls(&lab.stage, &lab.connections, 0);
        controls.resume(&format!("n{node}")).await?;
    }
    Ok(gap.max(lab.repair().await?))
}

pub(super) async fn begin_node_fault(
    lab: &Lab,
    fault: &NodeFault,
    node: u64,
) -> anyhow::Result<()> {
    let machine = &lab.machines[&node];
    let inspector = lab.machines[&node].inspector()?;
    match fault {
        NodeFault::StoppedThread(name, rank) => {
            let threads = inspector
                .threads()?
                .remove(name)
                .context("no such thread")?;
            // Threads that wait for work come and go.
            let thread = threads[rank % threads.len()];
            machine.stop_thread(thread)?;
            let is_stopped = async || inspector.is_stopped(thread).then_some(());
            let cluster = &lab.stage.cluster;
            cluster
                .wait("the thread to stop", WAIT_LIMIT, is_stopped)
                .await
        }
        NodeFault::HangingFileCalls((_, calls), path) => machine.hang_file_calls(*calls, path),
        NodeFault::ResetConnections(opener, rank, step) => {
            let connections = inspector.connections(*opener).await?;
            lab.block_new_connections(node);
            let nodes = connections.iter().enumerate();
            let mut chosen = nodes.map(|(index, all)| &all[(rank + index * step) % all.len()]);
            chosen.try_for_each(|connection| inspector.reset(connection))
        }
        NodeFault::Order(verb) => order(lab, verb, &format!("n{node}")).await,
        NodeFault::WrongTree => {
            lab.has_wrong_tree.set(true);
            machine.flip_bit(first_subtree(lab, node).await?.as_bytes())
        }
    }
}

/// A new kind of order does not compile until it is tried here, or is known to leave no state in a running node.
async fn order(lab: &Lab, verb: &OrderVerb, id: &str) -> anyhow::Result<()> {
    let controls = admin_controls(&lab.stage, &lab.connections, 0);
    match verb {
        OrderVerb::Drain(_) => drop(controls.drain(id).await?),
        OrderVerb::Resume(_) => {
            controls.drain(id).await?;
            controls.resume(id).await?;
        }
        OrderVerb::Transfer(_) => controls.transfer_lead(id).await?,
        // These follow a manifest or a stop. `Harm::WrongTree` ends with a replacement, which changes the members.
        OrderVerb::FoundCluster(_)
        | OrderVerb::Add { .. }
        | OrderVerb::Voters(_)
        | OrderVerb::Leave(_)
        | OrderVerb::ResumeCosigning(_) => anyhow::bail!("`{verb}` is not tried"),
    }
    Ok(())
}

/// The root of the largest complete subtree. Every root depends on it until the tree has doubled, which is not soon.
async fn first_subtree(lab: &Lab, node: u64) -> anyhow::Result<tlog::Hash> {
    loop {
        let entries =
            auditor::log::fetch::fetch_log(&lab.connections, usize::try_from(node - 1)?).await;
        let mut entries = entries.map_err(|error| anyhow!("{error}"))?;
        let size = 1 << entries.len().ilog2();
        if entries.len() + 30 < 2 * size {
            entries.truncate(size);
            return Ok(Log::new(entries).root);
        }
        sleep(Duration::from_millis(200)).await;
    }
}

/// If the wrong tree has reached the disk, the node refuses to start. Otherwise it starts with the right one.
async fn restart_with_wrong_tree(lab: &Lab, node: u64) -> anyhow::Result<()> {
    let machine = &lab.machines[&node];
    let cluster = &lab.stage.cluster;
    machine.stop()?;
    let has_ended = async || machine.inspector().is_err().then_some(());
    cluster.wait("its end", WAIT_LIMIT, has_ended).await?;
    machine.start();
    let has_decided = async || {
        let is_refused = machine.output().ok()?.contains("is inconsistent");
        let has_ended = is_refused && machine.inspector().is_err();
        (has_ended || lab.get_status_code(node, "/livez").await.is_ok()).then_some(())
    };
    cluster.wait("its start", WAIT_LIMIT, has_decided).await
}

/// The nodes that `tally status` calls safe to restart.
async fn restartable(lab: &Lab) -> anyhow::Result<Vec<u64>> {
    let status = lab.tally()?.arg("status").run_async().await;
    let ids = status
        .json_list("restartable")
        .iter()
        .filter_map(Value::as_str);
    ids.map(|id| Ok(id.trim_start_matches('n').parse()?))
        .collect()
}

/// Stops a node as systemd does, demands receipts without it, and waits until it is back.
async fn restart(lab: &Lab, node: u64, fault: &NodeFault, since: Instant) -> anyhow::Result<()> {
    let machine = &lab.machines[&node];
    machine.stop()?;
    sleep(FAULT_LEAD_TIME).await;
    lab.traffic.longest_gap_since(since).await?;
    machine.kill().await?;
    machine.start();
    // A leader that opens no new connection does not reach it again.
    let is_unreached = matches!(fault, NodeFault::ResetConnections(..));
    let path = if is_unreached { "/livez" } else { "/readyz" };
    let is_back = async || (lab.get_status_code(node, path).await.ok()? == 200).then_some(());
    lab.stage
        .cluster
        .wait("its return", WAIT_LIMIT, is_back)
        .await
}
