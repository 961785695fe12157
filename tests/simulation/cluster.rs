//! The simulated hosts of a run, and the operations on them from outside.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use replica::{ReplicaStatus, Role};
use testkit::Random;

use crate::host;
use crate::host_state::{HostState, Trace};
use crate::nemesis::is_leader;
use crate::replacement::Replacement;
use crate::sim::disk::SimDisk;
use crate::sim::net::host as host_name;
use crate::stage::SimulationStage;
use crate::swarm::Plan;
use crate::torn::Tear;

/// A cluster under simulation.
pub struct Cluster {
    pub sim: turmoil::Sim<'static>,
    pub stage: Arc<SimulationStage>,
    /// The hosts of the nodes and the spare.
    pub hosts: Vec<HostState>,
    pub plan: Plan,
    /// Nodes without power.
    pub down_nodes: BTreeSet<u64>,
    /// Nodes whose disk was emptied.
    pub wiped: BTreeSet<u64>,
    /// How far the replacement of a node is.
    pub replacement: Replacement,
    /// The torn logs so far, in order.
    pub tears: Vec<Tear>,
}

impl Cluster {
    /// Creates all nodes. They start with the first step of the simulation.
    pub fn new(plan: &Plan, stage: &Arc<SimulationStage>, trace: &Trace) -> Self {
        let mut builder = turmoil::Builder::new();
        builder
            .rng_seed(plan.seed)
            .simulation_duration(Duration::from_mins(3))
            .tick_duration(Duration::from_micros(500))
            .min_message_latency(Duration::from_micros(100))
            .max_message_latency(plan.latency)
            .tcp_capacity(4_096);
        let loss = plan.loss_millionths as f64 / 1e6;
        builder.fail_rate(loss).repair_rate(0.02);
        let mut cluster = Self {
            sim: builder.build(),
            hosts: Vec::new(),
            plan: plan.clone(),
            down_nodes: BTreeSet::new(),
            wiped: BTreeSet::new(),
            stage: Arc::clone(stage),
            replacement: Replacement::NotBegun,
            tears: Vec::new(),
        };
        for ordinal in stage.ordinals() {
            let disk = SimDisk::new(plan.seed * 10 + ordinal, plan.fsync_micros.clone());
            let host_state = HostState::new(ordinal, disk, Arc::clone(trace));
            cluster.hosts.push(host_state.clone());
            let config = plan.config.clone();
            let stage = Arc::clone(stage);
            cluster.sim.host(host_name(ordinal), move || {
                host::run(host_state.clone(), Arc::clone(&stage), config.clone())
            });
        }
        stage.set_hosts(cluster.hosts.clone());
        cluster
    }

    pub fn host(&self, node: u64) -> &HostState {
        let found = self.hosts.iter().find(|host| host.ordinal == node);
        found.expect("a node of the plan")
    }

    pub fn disk(&self, node: u64) -> &SimDisk {
        &self.host(node).disk
    }

    /// The nodes of the cluster. During a replacement these include the old node and the spare.
    pub fn members(&self) -> Vec<u64> {
        let is_member = |node: &u64| match self.replacement {
            Replacement::NotBegun => *node <= self.plan.node_count,
            Replacement::UnderWay => true,
            Replacement::Complete => Some(*node) != self.plan.replaced_node,
        };
        self.stage.ordinals().filter(is_member).collect()
    }

    /// Members with power and with their original disk.
    pub fn running_members(&self) -> Vec<u64> {
        let nodes = self.members().into_iter();
        nodes
            .filter(|node| !self.down_nodes.contains(node) && !self.wiped.contains(node))
            .collect()
    }

    /// Members that have lost their disk, their state or the end of their log, and have not recovered.
    pub fn members_with_lost_data(&self) -> Vec<u64> {
        let nodes = self.members().into_iter();
        nodes
            .filter(|node| !self.disk(*node).is_healthy())
            .collect()
    }

    /// Whether the cluster recovers by itself if one more node loses data.
    pub fn survives_more_damage(&self) -> bool {
        (self.members_with_lost_data().len() as u64) < self.plan.node_count / 2
    }

    /// A random running node for which `is_suitable` is true, if one more node may lose data. The spare is
    /// left out until it votes, because it may not know any member to recover from.
    pub fn pick_to_damage(
        &self,
        generator: &mut Random,
        is_suitable: impl Fn(u64) -> bool,
    ) -> Option<u64> {
        if !self.survives_more_damage() {
            return None;
        }
        let may_lose = |node: &u64| {
            let is_joining =
                *node > self.plan.node_count && self.replacement != Replacement::Complete;
            let host = self.host(*node);
            !is_joining && host.disk.is_healthy() && host.replica().is_some() && is_suitable(*node)
        };
        pick(
            self.running_members().into_iter().filter(may_lose),
            generator,
        )
    }

    /// The leader. If two nodes claim to lead, the one with the higher term.
    pub fn leader(&self) -> Option<u64> {
        let running_nodes = self
            .running_members()
            .into_iter()
            .filter(|node| is_leader(self, *node));
        let term = |node: &u64| {
            let replica = self.host(*node).replica();
            replica.map_or(0, |replica| replica.status().term)
        };
        running_nodes.max_by_key(term)
    }

    /// A random node that is up and does not lead.
    pub fn random_follower(&self, generator: &mut Random) -> Option<u64> {
        self.leader()?;
        let running_nodes = self.running_members();
        pick(
            running_nodes
                .into_iter()
                .filter(|node| !is_leader(self, *node)),
            generator,
        )
    }

    /// A random node that is up.
    pub fn random_node(&self, generator: &mut Random) -> Option<u64> {
        pick(self.running_members().into_iter(), generator)
    }

    /// Two random nodes that are up, one of them the leader if there is one.
    pub fn random_pair(&self, generator: &mut Random) -> Option<(u64, u64)> {
        let one = self.leader().or_else(|| self.random_node(generator))?;
        let other = pick(
            self.running_members()
                .into_iter()
                .filter(|node| *node != one),
            generator,
        )?;
        Some(if generator.below(2) == 0 {
            (one, other)
        } else {
            (other, one)
        })
    }

    /// All members in random order.
    pub fn shuffled_members(&self, generator: &mut Random) -> Vec<u64> {
        let mut remaining_nodes = self.members();
        let mut order = Vec::new();
        while !remaining_nodes.is_empty() {
            order.push(
                remaining_nodes.remove(generator.below(remaining_nodes.len() as u64) as usize),
            );
        }
        order
    }

    /// Cuts a node's power.
    pub fn crash(&mut self, node: u64) {
        self.sim.crash(host_name(node));
        let host = self.host(node);
        host.running_replica.lock().unwrap().take();
        host.exit_reason.lock().unwrap().take();
        host.disk.lose_power();
        self.down_nodes.insert(node);
    }

    /// Cuts a node's power and removes its state. Its log remains.
    pub fn lose_state(&mut self, node: u64) {
        self.crash(node);
        self.disk(node).lose_state();
    }

    /// Restores a node's power.
    pub fn restart(&mut self, node: u64) {
        if self.down_nodes.remove(&node) {
            self.sim.bounce(host_name(node));
        }
    }

    /// Cuts a node's power, empties its disk and starts it again.
    pub fn wipe(&mut self, node: u64) {
        self.crash(node);
        self.disk(node).wipe();
        let (signed_tree_file, stop_reason_file) = &self.host(node).cosigner_files;
        signed_tree_file.remove();
        stop_reason_file.remove();
        self.wiped.insert(node);
        self.restart(node);
    }

    /// Turns the damage to sent snapshots on or off.
    pub fn set_snapshot_damage(&self, damaged: bool) {
        for host in &self.hosts {
            host.damages_snapshots
                .store(u64::from(damaged), Ordering::Relaxed);
        }
    }

    /// Cuts the power of nodes that have exited by themselves, so that they can be started again.
    pub fn crash_exited_nodes(&mut self) {
        for node in self.running_members() {
            if self.host(node).exit_reason.lock().unwrap().is_some() {
                self.crash(node);
            }
        }
    }

    /// The status of every node that is up.
    pub fn statuses(&self) -> Vec<ReplicaStatus> {
        let running_nodes = self.running_members().into_iter();
        running_nodes
            .filter_map(|node| self.host(node).replica())
            .map(|replica| replica.status())
            .collect()
    }

    /// Whether the leader has dropped entries that a running member lacks.
    pub fn leader_owes_snapshot(&self) -> bool {
        let statuses = self.statuses();
        let leader = statuses.iter().find(|status| status.role == Role::Leader);
        leader.is_some_and(|leader| {
            statuses
                .iter()
                .any(|it| it.last_log_index < leader.purged_index)
        })
    }

    /// Whether no replacement is under way, and all members that have their disk run and are whole.
    fn are_members_ready(&self) -> bool {
        let is_ready = |node: &u64| {
            let host = self.host(*node);
            self.wiped.contains(node) || (host.replica().is_some() && host.disk.is_healthy())
        };
        self.replacement != Replacement::UnderWay && self.members().iter().all(is_ready)
    }

    /// Whether the cluster is complete, has one leader, and has applied the entries up to `last_index`.
    pub fn has_applied(&self, last_index: Option<u64>) -> bool {
        let statuses = self.statuses();
        let leader = statuses.first().and_then(|first| first.leader);
        self.are_members_ready()
            && leader.is_some()
            && statuses
                .iter()
                .all(|status| status.leader == leader && status.applied_index >= last_index)
    }

    /// Whether the cluster is complete, has one leader, and has applied the same entries on all nodes.
    pub fn has_converged(&self) -> bool {
        let statuses = self.statuses();
        let first = statuses.first();
        self.are_members_ready()
            && first.is_some_and(|first| first.leader.is_some())
            && statuses.iter().all(|status| {
                Some(status.leader) == first.map(|first| first.leader)
                    && Some(status.applied_index) == first.map(|first| first.applied_index)
                    && status.applied_index == status.last_log_index
            })
    }
}

fn pick(nodes: impl Iterator<Item = u64>, generator: &mut Random) -> Option<u64> {
    let nodes: Vec<u64> = nodes.collect();
    nodes
        .get(generator.below(nodes.len() as u64) as usize)
        .copied()
}
