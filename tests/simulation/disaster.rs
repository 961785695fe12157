//! Tests the promise of a receipt. Immediately after a receipt was verified, the disks of all nodes
//! that did not sign it are destroyed, and the signers lose power and all unflushed data. A cluster
//! that is started from the disks of any majority of the signers must have the entry.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use ledger::View;
use replica::interfaces::State as _;
use replica::{Replica, Role};
use tlog::{LeafIndex, TreeSize};

use crate::promises::{Promise, SignerDisks};
use crate::sim::disk::{SimDisk, SimState};
use crate::sim::net::{self, SimTransport, host};
use crate::stage::SimulationStage;
use crate::swarm::Plan;

/// The survivors must elect a leader within this virtual time.
const WAIT_LIMIT: Duration = Duration::from_secs(10);

/// Tries every majority among the signers. Returns their number.
pub fn check_survival(
    plan: &Plan,
    stage: &Arc<SimulationStage>,
    signer_disks: &SignerDisks,
) -> Result<u64, String> {
    let majority = (plan.node_count / 2 + 1) as usize;
    let mut choices = 0;
    for chosen in subsets(&signer_disks.disks, majority) {
        choices += 1;
        start_from(plan, stage, &signer_disks.promise, &chosen, choices)?;
    }
    if choices == 0 {
        return Err("a receipt with fewer signers than a majority".to_owned());
    }
    Ok(choices)
}

fn subsets(disks: &[(u64, SimDisk)], size: usize) -> Vec<Vec<(u64, SimDisk)>> {
    let all = 0_u32..1 << disks.len();
    let of_size = all.filter(|bits| bits.count_ones() as usize == size);
    of_size
        .map(|bits| {
            let chosen = disks.iter().enumerate();
            let chosen = chosen.filter(|(index, _)| bits & (1 << index) != 0);
            chosen.map(|(_, disk)| disk.clone()).collect()
        })
        .collect()
}

type Replicas = Arc<Mutex<Vec<Replica<SimState>>>>;

fn start_from(
    plan: &Plan,
    stage: &Arc<SimulationStage>,
    promise: &Promise,
    chosen: &[(u64, SimDisk)],
    choice: u64,
) -> Result<(), String> {
    let mut builder = turmoil::Builder::new();
    builder
        .rng_seed(plan.seed * 100 + choice)
        .simulation_duration(WAIT_LIMIT)
        .tick_duration(Duration::from_millis(1))
        .tcp_capacity(4_096);
    let mut sim = builder.build();
    let replicas = Replicas::default();
    for (ordinal, disk) in chosen {
        let ordinal = *ordinal;
        let disk = disk.copy_after_power_cut();
        let config = plan.config.clone();
        let replicas = Arc::clone(&replicas);
        sim.host(host(ordinal), move || {
            node(ordinal, disk.clone(), config.clone(), Arc::clone(&replicas))
        });
    }
    // The survivors still have the other members in their configuration, so these hosts must exist.
    // They do not answer.
    for ordinal in stage.ordinals() {
        if !chosen
            .iter()
            .any(|(chosen_ordinal, _)| *chosen_ordinal == ordinal)
        {
            sim.host(host(ordinal), || async {
                std::future::pending::<()>().await;
                Ok(())
            });
        }
    }
    let survivors: Vec<u64> = chosen.iter().map(|(ordinal, _)| *ordinal).collect();
    while sim.elapsed() + Duration::from_millis(5) < WAIT_LIMIT {
        sim.step()
            .map_err(|error| format!("nodes {survivors:?}: {error}"))?;
        let replicas = replicas.lock().unwrap();
        let leader = replicas.iter().find(|replica| {
            let status = replica.status();
            status.role == Role::Leader && status.applied_index == status.last_log_index
        });
        if let Some(leader) = leader {
            return check_promise_kept(leader.state(), stage, promise)
                .map_err(|why| format!("nodes {survivors:?}: {why}"));
        }
    }
    Err(format!("nodes {survivors:?} elect no leader"))
}

async fn node(
    ordinal: u64,
    disk: SimDisk,
    config: replica::ReplicaConfig,
    replicas: Replicas,
) -> Result<(), Box<dyn std::error::Error>> {
    let mut config = config;
    config.ordinal = ordinal;
    config.seed = config.seed.wrapping_add(ordinal);
    config.observer = Arc::new(());
    let log = Arc::new(disk.open_log());
    let state = Arc::new(disk.open_state());
    let transport = Arc::new(SimTransport { from: ordinal });
    let replica = Replica::start(config, log, state, transport).await?;
    replicas.lock().unwrap().push(replica.clone());
    net::serve(replica).await?;
    Ok(())
}

fn check_promise_kept(
    state: &SimState,
    stage: &SimulationStage,
    promise: &Promise,
) -> Result<(), String> {
    let _ = state.applied();
    let view = View::new(state);
    let leaf = view.leaf(LeafIndex::new(promise.leaf_index)).unwrap();
    if leaf.as_deref() != Some(stage.notes[promise.note_number].bytes()) {
        return Err(format!(
            "leaf {} is not what was promised",
            promise.leaf_index
        ));
    }
    let root = view.root_at(TreeSize::new(promise.tree_size)).unwrap();
    if root != Some(promise.root) {
        return Err(format!(
            "the root over {} leaves is another",
            promise.tree_size
        ));
    }
    Ok(())
}
