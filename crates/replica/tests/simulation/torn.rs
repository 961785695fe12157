//! A node that has lost its vote, because a power cut tore off the end of its log.

use std::sync::{Arc, Mutex};

use replica::Role;
use replica::interfaces::MetaKey;

use super::sim::disk::SimDisk;
use super::sim::election;
use super::sim::net::host;
use crate::simulation::cluster::{Cluster, Fault, Place, cluster, plan};
use crate::simulation::{agreed, check, run_client};

/// Reports that are recorded before the first fault.
const BEFORE: usize = 12;

/// How long the deposed leader and the node that lost its vote are alone with each other, in steps of half a
/// millisecond.
const ALONE: usize = 4_000;

/// The leader is cut off, one of the others is elected with the vote of the third, and that voter loses its vote. Then
/// it meets the old leader, which knows nothing of the new one. The new leader would overwrite anything that the two
/// recorded together.
#[test]
fn a_vote_that_was_torn_off_lets_no_deposed_leader_record_anything() {
    for seed in 1..=4 {
        let mut plan = plan(seed);
        plan.config.snapshot_every = 5_000;
        plan.config.keep_entries = 5_000;
        plan.config.snapshot_behind = 5_010;
        let commands = election::commands();
        let acknowledgements = Arc::new(Mutex::new(Vec::new()));
        let mut cluster = cluster(&plan);
        let client = run_client(commands.clone(), Arc::clone(&acknowledgements));
        cluster.sim.client("chairs", client);
        while acknowledgements.lock().unwrap().len() < BEFORE {
            cluster.sim.step().unwrap();
        }
        let deposed = cluster.find(true).unwrap();
        let (newer, voter, before) = depose(&mut cluster, &deposed);

        cluster.crash(&voter);
        voter.disk.tear_back_to(&before);
        cluster.isolate(newer.ordinal);
        cluster
            .sim
            .repair(host(deposed.ordinal), host(voter.ordinal));
        cluster.fault(Fault::RestartAll);
        for _ in 0..ALONE {
            cluster.sim.step().unwrap();
        }

        let recorded = acknowledgements.lock().unwrap().clone();
        cluster.fault(Fault::HealAll);
        for _ in 0..ALONE {
            cluster.sim.step().unwrap();
        }
        let leader = cluster.find(true).unwrap();
        for (number, leaf, _) in recorded {
            let kept = leader
                .disk
                .would_keep(leaf, &election::note(&commands[number]));
            assert!(
                kept,
                "seed {seed}: report {number} had its receipt and is lost"
            );
        }
        while !cluster.sim.step().unwrap() || !agreed(&cluster) {}
        assert!(!voter.disk.is_torn(), "seed {seed}: it never voted again");
        let mut acknowledged = acknowledgements.lock().unwrap().clone();
        acknowledged.sort_unstable();
        check(seed, &cluster, &commands, &acknowledged);
    }
}

/// Cuts the leader off until another is elected. Returns the new leader, the node that voted for it, and that node's
/// disk from before the vote.
fn depose(cluster: &mut Cluster<'_>, leader: &Place) -> (Place, Place, SimDisk) {
    cluster.isolate(leader.ordinal);
    let others = cluster.places.iter();
    let others = others.filter(|place| place.ordinal != leader.ordinal);
    let mut others: Vec<_> = others
        .map(|place| (place.clone(), place.disk.copy_after_power_cut()))
        .collect();
    loop {
        cluster.sim.step().unwrap();
        for (place, before) in &mut others {
            if place.disk.kept_meta(MetaKey::Vote) == before.kept_meta(MetaKey::Vote) {
                *before = place.disk.copy_after_power_cut();
            }
        }
        let leads = |(place, _): &(Place, _)| Cluster::role(place) == Some(Role::Leader);
        if let Some(newer) = others.iter().position(leads) {
            let (newer, _) = others.remove(newer);
            let (voter, before) = others.remove(0);
            return (newer, voter, before);
        }
    }
}
