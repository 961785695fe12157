//! A node that has lost its vote, because a power cut tore off the end of its log.

use std::sync::{Arc, Mutex};

use replica::Role;
use replica::interfaces::MetaKey;

use super::sim::disk::SimDisk;
use super::sim::election;
use super::sim::net::host;
use crate::simulation::cluster::{Cluster, Fault, SimNode, cluster, plan};
use crate::simulation::{check_no_report_lost, has_converged, run_client};

const REPORTS_BEFORE_FAULT: usize = 12;

/// How long the deposed leader and the node that lost its vote are alone with each other, in steps of half a
/// millisecond.
const ISOLATED_STEPS: usize = 4_000;

/// The leader is cut off, one of the others is elected with the vote of the third, and that voter loses its vote. Then
/// it meets the old leader, which knows nothing of the new one. The new leader would overwrite anything that the two
/// recorded together.
#[test]
fn a_vote_that_was_torn_off_lets_no_deposed_leader_record_anything() {
    for seed in 1..=4 {
        let mut plan = plan(seed);
        plan.config.entries_per_snapshot = 5_000;
        plan.config.keep_entries = 5_000;
        let commands = election::commands();
        let acknowledgements = Arc::new(Mutex::new(Vec::new()));
        let mut cluster = cluster(&plan);
        let client = run_client(commands.clone(), Arc::clone(&acknowledgements));
        cluster.sim.client("chairs", client);
        while acknowledgements.lock().unwrap().len() < REPORTS_BEFORE_FAULT {
            cluster.sim.step().unwrap();
        }
        let deposed = cluster.find_by_leadership(true).unwrap();
        let (new_leader, voter, disk_before_vote) = depose(&mut cluster, &deposed);

        cluster.crash(&voter);
        voter.disk.tear_back_to(&disk_before_vote);
        cluster.isolate(new_leader.ordinal);
        cluster
            .sim
            .repair(host(deposed.ordinal), host(voter.ordinal));
        cluster.inject(Fault::RestartAll);
        for _ in 0..ISOLATED_STEPS {
            cluster.sim.step().unwrap();
        }

        let recorded = acknowledgements.lock().unwrap().clone();
        cluster.inject(Fault::HealAll);
        for _ in 0..ISOLATED_STEPS {
            cluster.sim.step().unwrap();
        }
        let leader = cluster.find_by_leadership(true).unwrap();
        for (number, leaf, _) in recorded {
            let keeps_leaf = leader
                .disk
                .would_keep_leaf(leaf, &election::note(&commands[number]));
            assert!(
                keeps_leaf,
                "seed {seed}: report {number} had its receipt and is lost"
            );
        }
        while !cluster.sim.step().unwrap() || !has_converged(&cluster) {}
        assert!(!voter.disk.is_torn(), "seed {seed}: it never voted again");
        let mut acknowledged = acknowledgements.lock().unwrap().clone();
        acknowledged.sort_unstable();
        check_no_report_lost(seed, &cluster, &commands, &acknowledged);
    }
}

/// Cuts the leader off until another is elected. Returns the new leader, the node that voted for it, and that node's
/// disk from before the vote.
fn depose(cluster: &mut Cluster<'_>, leader: &SimNode) -> (SimNode, SimNode, SimDisk) {
    cluster.isolate(leader.ordinal);
    let others = cluster.nodes.iter();
    let others = others.filter(|node| node.ordinal != leader.ordinal);
    let mut others: Vec<_> = others
        .map(|node| (node.clone(), node.disk.copy_after_power_cut()))
        .collect();
    loop {
        cluster.sim.step().unwrap();
        for (node, before) in &mut others {
            if node.disk.durable_meta(MetaKey::Vote) == before.durable_meta(MetaKey::Vote) {
                *before = node.disk.copy_after_power_cut();
            }
        }
        let leads = |(node, _): &(SimNode, _)| Cluster::role(node) == Some(Role::Leader);
        if let Some(new_leader) = others.iter().position(leads) {
            let (new_leader, _) = others.remove(new_leader);
            let (voter, before) = others.remove(0);
            return (new_leader, voter, before);
        }
    }
}
