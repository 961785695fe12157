//! The faults of a run. Each starts at its planned time, or as soon as there is a suitable node, and
//! is removed at its end. Several can be under way at once.

use std::collections::VecDeque;

use testkit::Random;
use tests::history::{Op, OperationKind};

use crate::chairs::{REPEATER, SharedClientState};
use crate::cluster::Cluster;
use crate::conditions::{self, Condition};
use crate::nemesis::{self, Counts, Fault, FaultKind};
use crate::replacement::{self, Replacement};
use crate::swarm::Plan;

/// How often an operator looks whether a replacement is complete, in milliseconds.
const REPLACEMENT_CHECK_MS: u64 = 100;

/// The progress through the faults of a run, and the violations found.
pub struct FaultSchedule {
    generator: Random,
    faults: VecDeque<Fault>,
    under_way: Vec<ActiveFault>,
    /// Delay of the plan in milliseconds, because a fault had to wait for a suitable node.
    pub delay_ms: u64,
    /// Number of faults that were caused, by kind.
    pub caused_faults: Counts,
    /// Number of faults that had a measurable effect, by kind.
    pub effective_faults: Counts,
    /// Number of faults that started during another one.
    pub overlaps: u64,
    /// The faults of the last group, each with the value of its effect counter before it.
    last_group: Vec<(FaultKind, u64)>,
    /// The leader and its term when a follower was cut off, and the time until which both must stay
    /// the same.
    stable_leader: Option<(u64, u64, u64)>,
    /// When the operator looks next, in milliseconds.
    replacement_check_at: u64,
    pub violations: Vec<String>,
}

/// A fault that is under way.
struct ActiveFault {
    /// Its kind and its real times.
    fault: Fault,
    conditions: Vec<Condition>,
    /// Whether the cluster has had no other problem since its start.
    is_alone: bool,
}

impl FaultSchedule {
    pub fn new(plan: &Plan) -> Self {
        Self {
            generator: Random::new(plan.seed * 7 + 3),
            faults: plan.faults.iter().copied().collect(),
            under_way: Vec::new(),
            delay_ms: 0,
            caused_faults: Counts::new(),
            effective_faults: Counts::new(),
            overlaps: 0,
            last_group: Vec::new(),
            stable_leader: None,
            replacement_check_at: 0,
            violations: Vec::new(),
        }
    }

    pub fn is_over(&self) -> bool {
        self.faults.is_empty() && self.under_way.is_empty()
    }

    /// Starts or removes a fault if its time has come.
    pub fn proceed(&mut self, cluster: &mut Cluster, clients: &SharedClientState, now: u64) {
        if let Some(ended) = self.under_way.iter().position(|it| now >= it.fault.end_ms) {
            let ended = self.under_way.remove(ended);
            if ended.is_alone {
                self.check_service(clients, ended.fault);
            }
            conditions::impose(cluster, &self.conditions());
        } else if let Some(fault) = self.faults.front().copied()
            && now >= fault.start_ms + self.delay_ms
        {
            if !clients
                .observed
                .lock()
                .unwrap()
                .receipted_notes
                .contains(&0)
            {
                // No fault is started before the election is founded.
                self.delay_ms = now + 1 - fault.start_ms;
            } else if self.inject(cluster, fault, now) {
                self.faults.pop_front();
                self.delay_ms = now - fault.start_ms;
            } else if now > fault.start_ms + self.delay_ms + 8_000 {
                self.violations.push(format!(
                    "no suitable node for `{}`: {:?}",
                    fault.kind.name(),
                    cluster.statuses()
                ));
            }
        }
        self.check_stable_leader(cluster, now);
    }

    /// Follows a replacement, and tells the clients whether it is under way.
    pub fn follow_replacement(
        &mut self,
        cluster: &mut Cluster,
        clients: &SharedClientState,
        now: u64,
    ) {
        if now >= self.replacement_check_at {
            self.replacement_check_at = now + REPLACEMENT_CHECK_MS;
            replacement::complete_if_agreed(cluster);
        }
        clients.promises.lock().unwrap().is_replacing_node =
            cluster.replacement == Replacement::UnderWay;
    }

    /// Causes a fault, if there is a suitable node.
    fn inject(&mut self, cluster: &mut Cluster, planned: Fault, now: u64) -> bool {
        let kind = planned.kind;
        let before = nemesis::effect_count(cluster, kind);
        let overlaps = !self.under_way.is_empty();
        if !overlaps {
            // A node that came back during the damage to snapshots had until now to fetch one.
            cluster.set_snapshot_damage(false);
        }
        let is_alone = !overlaps
            && cluster.members_with_lost_data().is_empty()
            && cluster.replacement != Replacement::UnderWay;
        let Some(conditions) = nemesis::inject(cluster, kind, &mut self.generator) else {
            return false;
        };
        if !overlaps {
            self.count_last_faults(cluster);
        }
        self.last_group.push((kind, before));
        *self.caused_faults.entry(kind.name()).or_default() += 1;
        self.overlaps += u64::from(overlaps);
        let until = now + planned.end_ms - planned.start_ms;
        let is_steady = is_alone && kind == FaultKind::IsolateFollower;
        self.stable_leader = leader_and_term(cluster)
            .filter(|_| is_steady && cluster.plan.loss_millionths == 0)
            .map(|(leader, term)| (leader, term, until + 150));
        for other in &mut self.under_way {
            other.is_alone = false;
        }
        self.under_way.push(ActiveFault {
            fault: Fault {
                kind,
                start_ms: now,
                end_ms: until,
            },
            conditions,
            is_alone,
        });
        conditions::impose(cluster, &self.conditions());
        true
    }

    fn conditions(&self) -> Vec<Condition> {
        let harms = self.under_way.iter().flat_map(|fault| &fault.conditions);
        harms.copied().collect()
    }

    /// Counts the faults of the last group that had a measurable effect. A replacement that is under
    /// way is counted with a later group.
    pub fn count_last_faults(&mut self, cluster: &Cluster) {
        let is_replacing = cluster.replacement == Replacement::UnderWay;
        let is_over = |(kind, _): &mut (FaultKind, u64)| !(is_replacing && kind.replaces_node());
        for (kind, before) in self.last_group.extract_if(.., is_over) {
            let had_effect = nemesis::effect_count(cluster, kind) > before;
            *self.effective_faults.entry(kind.name()).or_default() += u64::from(had_effect);
        }
    }

    /// Checks that a majority served clients during a fault that was the only one.
    fn check_service(&mut self, clients: &SharedClientState, fault: Fault) {
        let observations = clients.observed.lock().unwrap();
        let is_served =
            |op: &&Op| op.invoked_at > fault.start_ms * 1_000 && op.returned_at.is_some();
        let mut served_operations = observations.ops.iter().filter(is_served);
        let duration = fault.end_ms - fault.start_ms;
        if fault.kind == FaultKind::Bridge && served_operations.next().is_none() {
            self.violations.push(format!(
                "two halves that share a node answered no client for {duration} ms"
            ));
        }
        let is_write = |op: &Op| matches!(op.kind, OperationKind::Write { .. });
        if fault.kind == FaultKind::LargeMessageLoss && !served_operations.any(is_write) {
            self.violations.push(format!(
                "one node lost large messages, and no note was acknowledged for {duration} ms"
            ));
        }
        // A receipt may be on its way when the fault begins.
        let is_late = |op: &Op| op.returned_at > Some((fault.start_ms + 500) * 1_000);
        let is_receipt = |op: &Op| is_write(op) && op.client != REPEATER && is_late(op);
        let has_open_notes = observations.receipted_notes.len() + observations.refused_notes.len()
            < clients.stage.notes.len();
        if fault.kind.stalls_leader() && has_open_notes && !observations.ops.iter().any(is_receipt)
        {
            self.violations.push(format!(
                "the leader did no work, and no chair got a receipt for {duration} ms"
            ));
        }
    }

    /// Checks that a follower that is cut off or comes back does not change the leader.
    fn check_stable_leader(&mut self, cluster: &Cluster, now: u64) {
        let Some((leader, term, until)) = self.stable_leader else {
            return;
        };
        if leader_and_term(cluster) != Some((leader, term)) {
            self.violations.push(format!(
                "node {leader} led in term {term}, a follower was cut off or came back, and now {:?}",
                leader_and_term(cluster)
            ));
        }
        if now >= until {
            self.stable_leader = None;
        }
    }

    /// Checks nodes that have exited by themselves. The only valid reason is a failed disk.
    pub fn check_exited_nodes(&mut self, cluster: &mut Cluster) {
        for node in cluster.running_members() {
            let exit_reason = cluster.host(node).exit_reason.lock().unwrap().clone();
            let Some(reason) = exit_reason else { continue };
            if !reason.contains("the disk failed") {
                self.violations
                    .push(format!("node {node} has exited by itself: {reason}"));
            }
            if !self.conditions().contains(&Condition::StaysDown(node)) {
                cluster.crash(node);
                cluster.restart(node);
            }
        }
    }
}

fn leader_and_term(cluster: &Cluster) -> Option<(u64, u64)> {
    let leader = cluster.leader()?;
    let term = cluster.host(leader).replica()?.status().term;
    Some((leader, term))
}
