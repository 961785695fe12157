//! Three replicas on simulated disks and a simulated network, through crashes and partitions.
//!
//! A run depends only on its seed: latencies, fsyncs, elections, what a crash leaves on a disk, and
//! the faults and their times. `TALLY_SIMULATION_SEED=n` runs only that seed.

#![allow(
    clippy::unwrap_used,
    clippy::expect_used,
    clippy::panic,
    clippy::indexing_slicing,
    clippy::as_conversions,
    clippy::cast_possible_truncation,
    clippy::print_stdout,
    reason = "a test"
)]

mod cluster;
#[path = "sim/lib.rs"]
mod sim;
mod torn;

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use bytes::Bytes;
use ledger::{Memory, View};
use replica::interfaces::State as _;
use replica::{Replica, codec};
use tlog::LeafIndex;

use cluster::{Cluster, Fault, SimNode, cluster, plan};
use sim::disk::SimState;
use sim::election;
use sim::net::{self, CommandReply, host};

/// The results of a run.
#[derive(Debug, PartialEq)]
struct History {
    /// Which leaf each report became, and the virtual time its answer came at, in microseconds.
    acknowledged: Vec<(usize, u64, u64)>,
    /// The longest time between two answers, in milliseconds.
    longest_gap_ms: u64,
    leaders: Vec<u64>,
    /// Snapshots installed, on all nodes.
    snapshots_installed: u64,
    state: Memory,
}

/// Sends every command until it is acknowledged, four at a time, as impatient clients do.
async fn run_client(
    commands: Vec<Bytes>,
    acknowledgements: Arc<Mutex<Vec<(usize, u64, u64)>>>,
) -> Result<(), Box<dyn std::error::Error>> {
    let mut commands = commands.into_iter().enumerate();
    // The election has to exist before anything can be reported.
    let (first, manifest_command) = commands.next().unwrap();
    send(first, manifest_command, &acknowledgements).await;
    let commands = Arc::new(Mutex::new(commands));
    let senders = (0..4).map(|_| {
        let commands = Arc::clone(&commands);
        let acknowledgements = Arc::clone(&acknowledgements);
        async move {
            loop {
                let next = commands.lock().unwrap().next();
                let Some((number, command)) = next else {
                    return;
                };
                send(number, command, &acknowledgements).await;
                tokio::time::sleep(Duration::from_millis(260)).await;
            }
        }
    });
    futures::future::join_all(senders).await;
    Ok(())
}

async fn send(number: usize, command: Bytes, acknowledgements: &Mutex<Vec<(usize, u64, u64)>>) {
    let mut to = 1 + (number as u64) % 3;
    loop {
        let answer = net::propose(to, command.clone(), Duration::from_millis(400)).await;
        match answer {
            CommandReply::Recorded(index) => {
                let at = turmoil::elapsed().as_micros() as u64;
                acknowledgements.lock().unwrap().push((number, index, at));
                return;
            }
            CommandReply::Elsewhere(Some(leader)) => to = leader,
            CommandReply::Elsewhere(None) | CommandReply::Unknown => {
                to = 1 + to % 3;
                tokio::time::sleep(Duration::from_millis(20)).await;
            }
        }
    }
}

fn simulate(seed: u64) -> History {
    let plan = plan(seed);
    let commands = election::commands();
    let acknowledgements = Arc::new(Mutex::new(Vec::new()));
    let mut cluster = cluster(&plan);
    cluster.sim.client(
        "chairs",
        run_client(commands.clone(), Arc::clone(&acknowledgements)),
    );
    let mut faults = plan.faults.into_iter().peekable();
    let mut leaders = Vec::new();
    let mut index_by_tree_size = BTreeMap::new();
    let mut done = false;
    loop {
        let now = cluster.sim.elapsed().as_millis() as u64;
        if let Some((_, fault)) = faults.next_if(|(at, _)| *at <= now) {
            cluster.inject(fault);
        }
        done |= cluster.sim.step().unwrap();
        if let Some(leader) = cluster.find_by_leadership(true)
            && leaders.last() != Some(&leader.ordinal)
        {
            leaders.push(leader.ordinal);
        }
        if plan.config.max_apply_entries == 1 {
            cluster.check_durability(&mut index_by_tree_size);
        }
        if done && faults.peek().is_none() && has_converged(&cluster) {
            break;
        }
        assert!(
            now < 110_000,
            "seed {seed}: the cluster did not come to rest"
        );
    }
    let state = cluster.nodes[0]
        .running_replica
        .lock()
        .unwrap()
        .clone()
        .unwrap();
    let state = state.state().rows();
    let installed = cluster
        .nodes
        .iter()
        .map(|node| node.disk.snapshots_installed())
        .sum();
    let mut acknowledged = acknowledgements.lock().unwrap().clone();
    acknowledged.sort_unstable();
    check_no_report_lost(seed, &cluster, &commands, &acknowledged);
    History {
        longest_gap_ms: longest_gap(&acknowledged),
        acknowledged,
        leaders,
        snapshots_installed: installed,
        state,
    }
}

/// Whether all nodes are up, at one position, with nothing left to apply.
fn has_converged(cluster: &Cluster<'_>) -> bool {
    let statuses: Vec<_> = cluster
        .nodes
        .iter()
        .filter_map(|node| {
            node.running_replica
                .lock()
                .unwrap()
                .as_ref()
                .map(Replica::status)
        })
        .collect();
    let first = statuses.first();
    statuses.len() == 3
        && first.is_some_and(|first| first.applied_index == first.last_log_index)
        && statuses.iter().all(|status| {
            Some(status.applied_index) == first.map(|first| first.applied_index)
                && Some(status.leader) == first.map(|first| first.leader)
                && status.leader.is_some()
        })
}

fn check_no_report_lost(
    seed: u64,
    cluster: &Cluster<'_>,
    commands: &[Bytes],
    acknowledged: &[(usize, u64, u64)],
) {
    assert_eq!(acknowledged.len(), commands.len(), "seed {seed}");
    let replicas: Vec<_> = cluster
        .nodes
        .iter()
        .map(|node| node.running_replica.lock().unwrap().clone().unwrap())
        .collect();
    let first = replicas[0].state().rows();
    for replica in &replicas {
        assert_eq!(replica.state().rows(), first, "seed {seed}: states differ");
        let applied = replica.state().applied().unwrap();
        assert_eq!(
            applied,
            replicas[0].state().applied().unwrap(),
            "seed {seed}"
        );
        election::check_invariants(&**replica.state());
    }
    let view = View::new(&first);
    let mut leaves = std::collections::BTreeSet::new();
    for (number, index, _) in acknowledged {
        let leaf = view.leaf(LeafIndex::new(*index)).unwrap();
        let sent = election::note(&commands[*number]);
        assert_eq!(leaf, Some(sent), "seed {seed}: report {number} is lost");
        assert!(leaves.insert(*index), "seed {seed}: leaf {index} twice");
    }
    assert_eq!(view.tree_size().unwrap().get(), commands.len() as u64);
}

fn longest_gap(acknowledged: &[(usize, u64, u64)]) -> u64 {
    let mut times: Vec<u64> = acknowledged.iter().map(|(_, _, at)| *at).collect();
    times.sort_unstable();
    let gaps = times.windows(2).map(|pair| pair[1] - pair[0]);
    gaps.max().unwrap_or_default() / 1_000
}

/// No acknowledged report is lost or recorded twice, and all states are equal, whatever the seed.
#[test]
fn no_seed_loses_an_acknowledged_report() {
    let seeds: Vec<u64> = match std::env::var("TALLY_SIMULATION_SEED") {
        Ok(seed) => vec![seed.parse().unwrap()],
        Err(_) if std::env::var_os("TALLY_NIGHTLY").is_some() => (1..=10).collect(),
        Err(_) => (1..=4).collect(),
    };
    let has_many_seeds = seeds.len() > 1;
    let mut installed = 0;
    // Whether a seed needs a snapshot depends on timing, so further seeds run until one has installed one.
    let extra_seeds = (11..=40).filter(|_| has_many_seeds);
    for (run_index, seed) in seeds.iter().copied().chain(extra_seeds).enumerate() {
        if run_index >= seeds.len() && installed > 0 {
            break;
        }
        let history = simulate(seed);
        installed += history.snapshots_installed;
        println!(
            "seed {seed}: {} reports, leaders {:?}, {} snapshots installed, longest gap {} ms",
            history.acknowledged.len(),
            history.leaders,
            history.snapshots_installed,
            history.longest_gap_ms
        );
        assert!(history.leaders.len() > 1, "seed {seed} lost no leader");
    }
    assert!(
        !has_many_seeds || installed > 0,
        "no seed installed a snapshot"
    );
}

/// A node that reports itself as leader must accept proposals from the first moment on. Otherwise a
/// caller that waited for a leader would not know which node to call next.
#[test]
fn a_new_leader_takes_what_it_is_offered_at_once() {
    for seed in 1..=10 {
        let mut cluster = cluster(&plan(seed));
        let nodes = cluster.nodes.clone();
        cluster.sim.client("impatient", async move {
            let leader = wait_for_leader(&nodes, |_| true).await;
            leader
                .propose(codec::decode(election::commands()[0].clone())?)
                .await?;
            Ok(())
        });
        while !cluster.sim.step().unwrap() {}
    }
}

/// The same for a change of its members, which an administrator would have to repeat.
#[test]
fn a_new_leader_changes_its_members_when_it_is_told_to() {
    for seed in 1..=10 {
        let mut cluster = cluster(&plan(seed));
        let nodes = cluster.nodes.clone();
        cluster.sim.client("impatient", async move {
            let first = wait_for_leader(&nodes, |_| true).await;
            first
                .propose(codec::decode(election::commands()[0].clone())?)
                .await?;
            let former = first.status().ordinal;
            first.transfer_leadership().await?;
            let leader = wait_for_leader(&nodes, |ordinal| ordinal != former).await;
            let status = leader.status();
            let expected = status.membership_index.unwrap_or_default();
            let voters = [status.ordinal, former].into();
            leader.change_voters(expected, voters).await?;
            Ok(())
        });
        while !cluster.sim.step().unwrap() {}
    }
}

/// A node that has lost its state gets a snapshot from another member if its own log has dropped
/// the beginning. If no other member is up, it waits for one.
#[test]
fn a_state_that_is_gone_comes_back_from_another_member() {
    for (seed, others_are_down) in [(1, false), (2, true), (3, false), (4, true)] {
        let mut plan = plan(seed);
        plan.config.entries_per_snapshot = 15;
        plan.config.keep_entries = 15;
        let commands = election::commands();
        let acknowledgements = Arc::new(Mutex::new(Vec::new()));
        let mut cluster = cluster(&plan);
        let client = run_client(commands.clone(), Arc::clone(&acknowledgements));
        cluster.sim.client("chairs", client);
        while !cluster.sim.step().unwrap() || !has_converged(&cluster) {}
        let victim = cluster.nodes[(seed % 3) as usize].clone();
        if others_are_down {
            cluster.inject(Fault::CrashAll);
        } else {
            cluster.crash(&victim);
        }
        victim.disk.lose_state();
        assert!(victim.disk.lacks_state(), "seed {seed}: its log is whole");
        let installed = victim.disk.snapshots_installed();
        cluster.sim.bounce(host(victim.ordinal));
        for _ in 0..1_000 {
            cluster.sim.step().unwrap();
        }
        assert_eq!(
            victim.running_replica.lock().unwrap().is_none(),
            others_are_down
        );
        cluster.down_nodes.retain(|node| *node != victim.ordinal);
        cluster.inject(Fault::RestartAll);
        while !has_converged(&cluster) {
            cluster.sim.step().unwrap();
        }
        assert!(victim.disk.snapshots_installed() > installed, "seed {seed}");
        let mut acknowledged = acknowledgements.lock().unwrap().clone();
        acknowledged.sort_unstable();
        check_no_report_lost(seed, &cluster, &commands, &acknowledged);
    }
}

/// The replica that leads, as soon as one of these does.
async fn wait_for_leader(
    nodes: &[SimNode],
    is_eligible: impl Fn(u64) -> bool,
) -> Replica<SimState> {
    loop {
        let running = nodes
            .iter()
            .map(|node| node.running_replica.lock().unwrap().clone());
        let mut leads = running.flatten().filter(|replica| {
            let status = replica.status();
            status.leader == Some(status.ordinal) && is_eligible(status.ordinal)
        });
        if let Some(leader) = leads.next() {
            return leader;
        }
        tokio::time::sleep(Duration::from_micros(500)).await;
    }
}

/// The same seed gives the same answers at the same virtual times, and the same state.
#[test]
fn a_seed_repeats_its_run() {
    assert_eq!(simulate(4), simulate(4));
}
