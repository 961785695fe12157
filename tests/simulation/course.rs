//! The faults of a run, one after the other. Each starts at its planned time, or as soon as there
//! is a suitable node, and is removed at its end.

use std::collections::VecDeque;

use crate::chairs::Crowd;
use crate::cluster::Cluster;
use crate::nemesis::{self, Counts, Fault, Kind};
use crate::sim::generator::Generator;
use crate::swarm::Plan;

/// The progress through the faults of a run, and the violations found.
pub struct Course {
    /// The source of random decisions.
    pub generator: Generator,
    faults: VecDeque<Fault>,
    under_way: Option<Fault>,
    /// Delay of the plan in milliseconds, because a fault had to wait for a suitable node.
    pub shift: u64,
    /// Number of faults that were caused, by kind.
    pub counts: Counts,
    /// Number of faults that had a measurable effect, by kind.
    pub felt: Counts,
    /// The last fault, and the value of its effect counter before it.
    last: Option<(Kind, u64)>,
    /// The leader and its term when a follower was cut off, and the time until which both must stay
    /// the same.
    steady: Option<(u64, u64, u64)>,
    /// Descriptions of violations.
    pub violations: Vec<String>,
}

impl Course {
    /// Starts the plan.
    pub fn new(plan: &Plan) -> Self {
        Self {
            generator: Generator::new(plan.seed * 7 + 3),
            faults: plan.faults.iter().copied().collect(),
            under_way: None,
            shift: 0,
            counts: Counts::new(),
            felt: Counts::new(),
            last: None,
            steady: None,
            violations: Vec::new(),
        }
    }

    /// Whether all faults are over.
    pub fn is_over(&self) -> bool {
        self.faults.is_empty() && self.under_way.is_none()
    }

    /// Starts or removes a fault if its time has come.
    pub fn proceed(&mut self, cluster: &mut Cluster, crowd: &Crowd, now: u64) {
        if let Some(fault) = self.under_way {
            if now >= fault.until + self.shift {
                self.take_back(cluster, crowd, fault, now);
            }
        } else if let Some(fault) = self.faults.front().copied()
            && now >= fault.at + self.shift
        {
            if !crowd.seen.lock().unwrap().receipted.contains(&0) {
                // No fault is started before the election is founded.
                self.shift = now + 1 - fault.at;
            } else if self.strike(cluster, fault.kind) {
                self.faults.pop_front();
                *self.counts.entry(fault.kind.name()).or_default() += 1;
                self.under_way = Some(fault);
                self.shift = now - fault.at;
                if fault.kind == Kind::IsolateFollower && cluster.plan.loss_millionths == 0 {
                    self.steady = leader_and_term(cluster)
                        .map(|(leader, term)| (leader, term, fault.until + self.shift + 150));
                }
            } else if now > fault.at + self.shift + 8_000 {
                self.violations
                    .push(format!("no suitable node for `{}`", fault.kind.name()));
            }
        }
        if let Some((leader, term, until)) = self.steady {
            if leader_and_term(cluster) != Some((leader, term)) {
                self.violations.push(format!(
                    "node {leader} led in term {term}, a follower was cut off or came back, and now {:?}",
                    leader_and_term(cluster)
                ));
            }
            if now >= until {
                self.steady = None;
            }
        }
    }

    /// Causes a fault, if there is a suitable node.
    fn strike(&mut self, cluster: &mut Cluster, kind: Kind) -> bool {
        let before = nemesis::trace(cluster, kind);
        // There is one fault at a time. A node that came back during the damage to snapshots had
        // until now to fetch one.
        cluster.damage_snapshots(false);
        let done = nemesis::strike(cluster, kind, &mut self.generator);
        if done {
            self.count_last_fault(cluster);
            self.last = Some((kind, before));
        }
        done
    }

    /// Counts the last fault if it had a measurable effect.
    pub fn count_last_fault(&mut self, cluster: &Cluster) {
        let Some((kind, before)) = self.last.take() else {
            return;
        };
        let felt = nemesis::trace(cluster, kind) > before;
        *self.felt.entry(kind.name()).or_default() += u64::from(felt);
    }

    fn take_back(&mut self, cluster: &mut Cluster, crowd: &Crowd, fault: Fault, now: u64) {
        if fault.kind == Kind::Bridge {
            let since = (now - (fault.until - fault.at)) * 1_000;
            let seen = crowd.seen.lock().unwrap();
            let served = |op: &tests::history::Op| op.invoked > since && op.returned.is_some();
            if !seen.ops.iter().any(served) {
                let lasted = fault.until - fault.at;
                self.violations.push(format!(
                    "two halves that share a node answered no client for {lasted} ms"
                ));
            }
        }
        nemesis::relieve(cluster, &mut self.generator);
        self.under_way = None;
    }

    /// Checks nodes that have exited by themselves. The only valid reason is a failed disk.
    pub fn watch_ended(&mut self, cluster: &mut Cluster, healed: bool) {
        for node in cluster.up() {
            let ended = cluster.place(node).ended.lock().unwrap().clone();
            let Some(reason) = ended else { continue };
            if !reason.contains("the disk failed") {
                self.violations
                    .push(format!("node {node} has exited by itself: {reason}"));
            }
            if healed || self.under_way.is_none() {
                cluster.crash(node);
                cluster.restart(node);
            }
        }
    }
}

fn leader_and_term(cluster: &Cluster) -> Option<(u64, u64)> {
    let leader = cluster.leader()?;
    let term = cluster.place(leader).replica()?.status().term;
    Some((leader, term))
}
