//! The cluster of a run: its hosts, their disks, and the faults.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use replica::{
    BlockingExecutor, Error, PeerNode, Replica, ReplicaConfig, Role, fetch_missing_state,
};
use testkit::Random;

use super::sim::disk::{SimDisk, SimState};
use super::sim::net::{self, SimTransport, host};

pub(crate) const NODES: std::ops::RangeInclusive<u64> = 1..=3;

/// The host of one node. Its disk outlives the host's crashes.
#[derive(Clone)]
pub(crate) struct SimNode {
    pub(crate) ordinal: u64,
    pub(crate) disk: SimDisk,
    /// The replica that runs on it now, for the test to check.
    pub(crate) running_replica: Arc<Mutex<Option<Replica<SimState>>>>,
    /// How often it has started.
    pub(crate) start_count: Arc<Mutex<u64>>,
    /// Notified when the node should transfer leadership.
    pub(crate) hand_over_signal: Arc<tokio::sync::Notify>,
}

/// How a run goes, drawn from its seed.
pub(crate) struct Plan {
    pub(crate) seed: u64,
    pub(crate) config: ReplicaConfig,
    pub(crate) fsync_micros: std::ops::Range<u64>,
    pub(crate) latency: Duration,
    /// The faults, with their times in milliseconds.
    pub(crate) faults: Vec<(u64, Fault)>,
}

#[derive(Clone, Copy, Debug)]
pub(crate) enum Fault {
    CrashLeader,
    CrashFollower,
    /// Power fails on all nodes at once.
    CrashAll,
    RestartAll,
    CutLeaderOff,
    CutFollowerOff,
    HealAll,
    HandOver,
}

pub(crate) fn plan(seed: u64) -> Plan {
    let mut generator = Random::new(seed ^ 0x0074_616c_6c79);
    let mut config = ReplicaConfig::new(0, seed);
    config.executor = BlockingExecutor::InPlace;
    config.max_apply_entries = [1, 4, 128][generator.below(3) as usize];
    config.entries_per_snapshot = [15, 60, 5_000][generator.below(3) as usize];
    config.keep_entries = config.entries_per_snapshot;
    config.proposal_deadline = Duration::from_secs(1);
    let fsync_micros = [50..200, 400..1_500, 3_000..9_000][generator.below(3) as usize].clone();
    let latency = Duration::from_micros([300, 1_000, 4_000][generator.below(3) as usize]);
    let mut faults = Vec::new();
    let mut at = 900;
    for _ in 0..5 {
        let (fault, repair) = [
            (Fault::CrashLeader, Fault::RestartAll),
            (Fault::CrashFollower, Fault::RestartAll),
            (Fault::CrashAll, Fault::RestartAll),
            (Fault::CutLeaderOff, Fault::HealAll),
            (Fault::CutFollowerOff, Fault::HealAll),
            (Fault::HandOver, Fault::HealAll),
        ][generator.below(6) as usize];
        faults.push((at, fault));
        at += 200 + generator.below(900);
        faults.push((at, repair));
        at += 300 + generator.below(500);
    }
    // Every run loses a leader at least once, whatever its seed.
    faults.push((at, Fault::CrashLeader));
    faults.push((at + 700, Fault::RestartAll));
    Plan {
        seed,
        config,
        fsync_micros,
        latency,
        faults,
    }
}

fn members() -> BTreeMap<u64, PeerNode> {
    let node = |ordinal| PeerNode {
        name: host(ordinal),
        peer_address: format!("{}:7000", host(ordinal)),
        api_address: format!("{}:443", host(ordinal)),
        incarnation: String::new(),
    };
    NODES.map(|ordinal| (ordinal, node(ordinal))).collect()
}

async fn run_node(node: SimNode, config: ReplicaConfig) -> Result<(), Box<dyn std::error::Error>> {
    let start_number = {
        let mut starts = node.start_count.lock().unwrap();
        *starts += 1;
        *starts
    };
    let mut config = config;
    config.ordinal = node.ordinal;
    config.seed = config
        .seed
        .wrapping_mul(1_000)
        .wrapping_add(node.ordinal * 100 + start_number);
    let log = Arc::new(node.disk.open_log());
    let state = Arc::new(node.disk.open_state());
    let transport = Arc::new(SimTransport { from: node.ordinal });
    while let Err(error) = fetch_missing_state(&config, &*log, &state, &*transport).await {
        if !matches!(error, Error::Unavailable { .. }) {
            return Err(error.into());
        }
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    let replica = loop {
        let log = Arc::clone(&log);
        let state = Arc::clone(&state);
        let starting = Replica::start(config.clone(), log, state, Arc::clone(&transport));
        match starting.await {
            Ok(replica) => break replica,
            Err(Error::Unavailable { .. }) => tokio::time::sleep(Duration::from_millis(50)).await,
            Err(error) => return Err(error.into()),
        }
    };
    if start_number == 1 && node.ordinal == 1 {
        replica.initialize(members()).await?;
    }
    *node.running_replica.lock().unwrap() = Some(replica.clone());
    let leaving = replica.clone();
    let wants_handover = Arc::clone(&node.hand_over_signal);
    tokio::spawn(async move {
        loop {
            wants_handover.notified().await;
            // It need not succeed in time. The test checks only that nothing is lost by it.
            let _ = leaving.transfer_leadership().await;
        }
    });
    net::serve(replica).await?;
    Ok(())
}

pub(crate) struct Cluster<'a> {
    pub(crate) sim: turmoil::Sim<'a>,
    pub(crate) nodes: Vec<SimNode>,
    pub(crate) down_nodes: Vec<u64>,
}

impl Cluster<'_> {
    pub(crate) fn role(node: &SimNode) -> Option<Role> {
        let running = node.running_replica.lock().unwrap();
        running.as_ref().map(|replica| replica.status().role)
    }

    pub(crate) fn find_by_leadership(&self, leads: bool) -> Option<SimNode> {
        let is_up = |node: &&SimNode| !self.down_nodes.contains(&node.ordinal);
        let mut nodes = self.nodes.iter().filter(is_up);
        nodes
            .find(|node| (Self::role(node) == Some(Role::Leader)) == leads)
            .cloned()
    }

    pub(crate) fn crash(&mut self, node: &SimNode) {
        self.sim.crash(host(node.ordinal));
        node.running_replica.lock().unwrap().take();
        node.disk.lose_power();
        self.down_nodes.push(node.ordinal);
    }

    pub(crate) fn isolate(&mut self, ordinal: u64) {
        for other in NODES.filter(|other| *other != ordinal) {
            self.sim.partition(host(ordinal), host(other));
        }
    }

    pub(crate) fn inject(&mut self, fault: Fault) {
        match fault {
            Fault::CrashLeader | Fault::CrashFollower => {
                let leads = matches!(fault, Fault::CrashLeader);
                if let Some(node) = self.find_by_leadership(leads) {
                    self.crash(&node);
                }
            }
            Fault::CrashAll => {
                for node in self.nodes.clone() {
                    if !self.down_nodes.contains(&node.ordinal) {
                        self.crash(&node);
                    }
                }
            }
            Fault::RestartAll => {
                for ordinal in std::mem::take(&mut self.down_nodes) {
                    self.sim.bounce(host(ordinal));
                }
            }
            Fault::CutLeaderOff | Fault::CutFollowerOff => {
                let leads = matches!(fault, Fault::CutLeaderOff);
                if let Some(node) = self.find_by_leadership(leads) {
                    self.isolate(node.ordinal);
                }
            }
            Fault::HealAll => {
                for ordinal in NODES {
                    for other in NODES.filter(|other| *other != ordinal) {
                        self.sim.repair(host(ordinal), host(other));
                    }
                }
            }
            Fault::HandOver => {
                if let Some(node) = self.find_by_leadership(true) {
                    node.hand_over_signal.notify_one();
                }
            }
        }
    }

    /// Checks the durable watermark: what a node calls durable must be on its own disk.
    pub(crate) fn check_durability(&self, index_by_size: &mut BTreeMap<u64, u64>) {
        for node in &self.nodes {
            let running = node.running_replica.lock().unwrap();
            let Some(replica) = running.as_ref() else {
                continue;
            };
            let applied = *replica.applied_watch().borrow();
            if let Some(index) = applied.log_index {
                index_by_size.entry(applied.tree_size).or_insert(index);
            }
            let flushed = replica.flushed_tree_size().get();
            // `index_by_size` has the first index at which a node was seen with that size. That is the
            // entry that made it only if every step applies a single entry.
            if let Some(index) = index_by_size.get(&flushed)
                && flushed > 0
            {
                let durable = node.disk.durable_index();
                let synced = node.disk.durable_tree_size();
                assert!(
                    durable >= Some(*index) || synced >= flushed,
                    "node {} would cosign size {flushed} (entry {index}) with {durable:?} on disk",
                    node.ordinal
                );
            }
        }
    }
}

/// The three nodes of a plan, not yet started.
pub(crate) fn cluster(plan: &Plan) -> Cluster<'static> {
    let mut builder = turmoil::Builder::new();
    builder
        .rng_seed(plan.seed)
        .simulation_duration(Duration::from_mins(2))
        .tick_duration(Duration::from_micros(500))
        .min_message_latency(Duration::from_micros(100))
        .max_message_latency(plan.latency);
    let mut cluster = Cluster {
        sim: builder.build(),
        nodes: Vec::new(),
        down_nodes: Vec::new(),
    };
    for ordinal in NODES {
        let node = SimNode {
            ordinal,
            disk: SimDisk::new(plan.seed * 10 + ordinal, plan.fsync_micros.clone()),
            running_replica: Arc::default(),
            start_count: Arc::default(),
            hand_over_signal: Arc::default(),
        };
        cluster.nodes.push(node.clone());
        let config = plan.config.clone();
        cluster.sim.host(host(ordinal), move || {
            run_node(node.clone(), config.clone())
        });
    }
    cluster
}
