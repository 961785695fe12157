//! One run: a phase with faults, then a phase without faults in which the cluster must recover.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use serde::{Deserialize, Serialize};
use testkit::Random;
use tlog::sha256;
use tokio::task::spawn_local;

use crate::chairs::{self, Observations, SharedClientState};
use crate::cluster::Cluster;
use crate::fault_schedule::FaultSchedule;
use crate::host_state::Trace;
use crate::invariants::{self, Invariant, RunResults};
use crate::nemesis::Counts;
use crate::panics::Panics;
use crate::promises::Promises;
use crate::stage::SimulationStage;
use crate::swarm::{Plan, SNAPSHOT_DEADLINE_MS, plan};
use crate::{conditions, disaster, operator};

/// After the last fault is removed, the cluster must recover within this time, in virtual
/// milliseconds.
pub const CONVERGENCE_MS: u64 = 2_000;

/// A leader pauses after snapshots that failed, at most 16 times as long as one may take. Recovery
/// may begin this much later while a node waits for a snapshot, in virtual milliseconds.
const SNAPSHOT_PAUSE_MS: u64 = 16 * SNAPSHOT_DEADLINE_MS;

/// A run that takes longer than this does not end, in virtual milliseconds.
const LONGEST_MS: u64 = 90_000;

/// The results of a run.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Report {
    pub seed: u64,
    /// A hash of all events with their times.
    pub history_hash: String,
    /// Its virtual length.
    pub virtual_ms: u64,
    /// Number of recorded notes.
    pub submissions: u64,
    /// Number of verified receipts.
    pub receipts: u64,
    /// Number of operations in the history.
    pub operations: u64,
    /// Number of checks of invariants.
    pub evaluations: u64,
    /// Number of faults, by kind.
    pub faults: BTreeMap<String, u64>,
    /// Number of effects in the cluster, by name.
    pub effects: BTreeMap<String, u64>,
    /// Number of faults with a measurable effect, by kind: broken calls, a failed fsync, a restart.
    pub effective_faults: BTreeMap<String, u64>,
    /// Time from the end of the faults until every node had applied what was acknowledged
    /// afterwards, in virtual milliseconds.
    pub converged_ms: u64,
    pub violations: Vec<String>,
}

pub fn run(seed: u64) -> Report {
    let panics = Panics::watch();
    let plan = plan(seed);
    let stage = Arc::new(SimulationStage::new(
        plan.node_count,
        plan.unit_count,
        plan.replaced_node,
    ));
    let trace = Trace::default();
    let mut cluster = Cluster::new(&plan, &stage, &trace);
    let clients = client_state(&plan, &stage, &cluster);
    let senders = start_clients(&mut cluster, &clients);
    let mut invariants = invariants::all();
    let mut schedule = FaultSchedule::new(&plan);
    let mut healing: Option<HealingPhase> = None;
    let mut step = 0_u64;
    loop {
        let now = cluster.sim.elapsed().as_millis() as u64;
        if healing.is_none() {
            schedule.proceed(&mut cluster, &clients, now);
            if schedule.is_over() && now >= plan.heal_at_ms + schedule.delay_ms {
                cluster.set_snapshot_damage(false);
                cluster.sim.set_fail_rate(0.0);
                conditions::impose(&mut cluster, &[]);
                healing = Some(HealingPhase::new(now));
            }
        }
        schedule.follow_replacement(&mut cluster, &clients, now);
        if let Err(error) = cluster.sim.step() {
            schedule.violations.push(format!("a host failed: {error}"));
            break;
        }
        step += 1;
        schedule.check_exited_nodes(&mut cluster);
        schedule.violations.extend(panics.take());
        if step.is_multiple_of(20) {
            watch(&mut invariants, &cluster, &mut schedule.violations);
        }
        if let Some(healing) = &mut healing
            && step.is_multiple_of(2)
        {
            healing.check_convergence(&cluster, &clients);
            if healing.converged_ms.is_none() && now > healing.deadline {
                schedule.violations.push(format!(
                    "I10 {} ms after everything was healed: {:?}",
                    now - healing.at,
                    cluster.statuses()
                ));
                break;
            }
            let is_done = *senders.lock().unwrap() == 0;
            if is_done && healing.converged_ms.is_some() && cluster.has_converged() {
                break;
            }
        }
        if now > LONGEST_MS {
            schedule
                .violations
                .push("the run does not come to rest".to_owned());
            break;
        }
        if !schedule.violations.is_empty() {
            break;
        }
    }
    clients.observed.lock().unwrap().should_stop = true;
    schedule.count_last_faults(&cluster);
    let converged = healing.and_then(|healing| healing.converged_ms);
    conclude(FinishedRun {
        plan: &plan,
        stage: &stage,
        cluster: &cluster,
        clients: &clients,
        lines: &trace,
        converged: converged.unwrap_or_default(),
        invariants,
        schedule,
    })
}

fn client_state(plan: &Plan, stage: &Arc<SimulationStage>, cluster: &Cluster) -> SharedClientState {
    let promises = Promises {
        save_disks_after: 1_000_000 + Random::new(plan.seed + 5).below(plan.heal_at_ms) * 1_000,
        ..Promises::default()
    };
    SharedClientState {
        stage: Arc::clone(stage),
        observed: Arc::default(),
        promises: Arc::new(Mutex::new(promises)),
        hosts: cluster.hosts.clone(),
        seed: plan.seed,
        laptop_cuts_per_mille: plan.laptop_cuts_per_mille,
        pause_ms: plan.pause_ms,
    }
}

/// Starts the clients. Returns the number of those that have notes left to send. All clients share a host,
/// because every host costs simulation time and no fault affects the clients' hosts.
fn start_clients(cluster: &mut Cluster, clients: &SharedClientState) -> Arc<Mutex<u64>> {
    let successor = clients.stage.successor.as_ref().map(|it| it.note_number);
    let senders = Arc::new(Mutex::new(
        cluster.plan.chair_count + u64::from(successor.is_some()),
    ));
    let chair_count = cluster.plan.chair_count;
    let clients = clients.clone();
    let senders_left = Arc::clone(&senders);
    cluster.sim.client("town", async move {
        let mut all = Vec::new();
        for number in 0..chair_count {
            let clients = clients.clone();
            let senders = Arc::clone(&senders_left);
            all.push(spawn_local(async move {
                chairs::run_chair(clients, number, chair_count).await?;
                *senders.lock().unwrap() -= 1;
                Ok::<_, Box<dyn std::error::Error>>(())
            }));
        }
        if let Some(number) = successor {
            let clients = clients.clone();
            all.push(spawn_local(async move {
                chairs::run_administrator(clients, number).await?;
                *senders_left.lock().unwrap() -= 1;
                Ok(())
            }));
        }
        all.push(spawn_local(chairs::run_repeater(clients.clone())));
        all.push(spawn_local(operator::run_operator(clients.clone())));
        for number in 0..2 {
            all.push(spawn_local(chairs::run_reader(clients.clone(), number)));
        }
        for client in all {
            client.await??;
        }
        Ok(())
    });
    senders
}

/// The phase without faults, in which the cluster must recover.
struct HealingPhase {
    /// When it started, in milliseconds.
    at: u64,
    /// When the cluster must have recovered, in milliseconds.
    deadline: u64,
    /// The last entry applied on any node when the first operation of this phase was answered.
    target_index: Option<u64>,
    /// The time until all nodes had applied that entry under one leader, in milliseconds.
    converged_ms: Option<u64>,
}

impl HealingPhase {
    const fn new(at: u64) -> Self {
        Self {
            at,
            deadline: at + CONVERGENCE_MS,
            target_index: None,
            converged_ms: None,
        }
    }

    fn check_convergence(&mut self, cluster: &Cluster, clients: &SharedClientState) {
        if self.converged_ms.is_some() {
            return;
        }
        let now = cluster.sim.elapsed().as_millis() as u64;
        if cluster.leader_owes_snapshot() {
            self.deadline = now.min(self.at + SNAPSHOT_PAUSE_MS) + CONVERGENCE_MS;
        }
        if self.target_index.is_none() && served_since(clients, self.at) {
            let applied = cluster.statuses().into_iter();
            self.target_index = applied.filter_map(|status| status.applied_index).max();
        }
        if self.target_index.is_some() && cluster.has_applied(self.target_index) {
            self.converged_ms = Some(now - self.at);
        }
    }
}

fn served_since(clients: &SharedClientState, since_ms: u64) -> bool {
    let observations = clients.observed.lock().unwrap();
    let mut ops = observations.ops.iter().rev();
    ops.any(|op| op.invoked_at >= since_ms * 1_000 && op.returned_at.is_some())
}

fn watch(invariants: &mut [Box<dyn Invariant>], cluster: &Cluster, violations: &mut Vec<String>) {
    for invariant in invariants {
        if let Err(why) = invariant.watch(cluster) {
            violations.push(format!("{}: {why}", invariant.name()));
        }
    }
}

/// The parts of a run after its end.
struct FinishedRun<'a> {
    plan: &'a Plan,
    stage: &'a Arc<SimulationStage>,
    cluster: &'a Cluster,
    clients: &'a SharedClientState,
    lines: &'a Trace,
    converged: u64,
    invariants: Vec<Box<dyn Invariant>>,
    schedule: FaultSchedule,
}

fn conclude(finished_run: FinishedRun<'_>) -> Report {
    let FinishedRun {
        plan,
        stage,
        cluster,
        clients,
        lines,
        converged,
        mut invariants,
        schedule,
    } = finished_run;
    let observations = clients.observed.lock().unwrap();
    let mut promises = clients.promises.lock().unwrap();
    let lines = lines.lock().unwrap();
    let mut violations = schedule.violations;
    let has_converged = violations.is_empty();
    let results = RunResults {
        stage,
        cluster,
        observed: &observations,
        promises: &promises,
        trace: &lines,
        has_converged,
    };
    let mut evaluations = 0;
    for invariant in &mut invariants {
        if let Err(why) = invariant.check_end(&results) {
            violations.push(format!("{}: {why}", invariant.name()));
        }
        evaluations += invariant.evaluations();
    }
    let mut effects = effects(cluster, &observations, &promises, &lines);
    effects.insert("faults_during_another".to_owned(), schedule.overlaps);
    if has_converged {
        for kind in &plan.fault_kinds {
            if !schedule.caused_faults.contains_key(kind.name()) {
                violations.push(format!("`{}` was planned and never done", kind.name()));
            }
        }
    }
    let mut text = format!("{:?}", observations.ops);
    for (at, node, incarnation, event) in lines.iter() {
        text.push_str(&event.line(*at, *node, *incarnation));
    }
    if violations.is_empty()
        && let Some(disks) = promises.saved_disks.take()
    {
        match disaster::check_survival(plan, stage, &disks) {
            Ok(choices) => {
                effects.insert("disasters_survived".to_owned(), choices);
            }
            Err(why) => violations.push(format!("after a disaster: {why}")),
        }
    }
    Report {
        seed: plan.seed,
        history_hash: sha256(text.as_bytes()).to_hex(),
        virtual_ms: cluster.sim.elapsed().as_millis() as u64,
        submissions: observations.receipted_notes.len() as u64,
        receipts: promises.all.len() as u64,
        operations: observations.ops.len() as u64,
        evaluations,
        faults: with_owned_keys(&schedule.caused_faults),
        effective_faults: with_owned_keys(&schedule.effective_faults),
        effects,
        converged_ms: converged,
        violations,
    }
}

fn with_owned_keys(counts: &Counts) -> BTreeMap<String, u64> {
    let counts = counts.iter();
    counts
        .map(|(name, count)| ((*name).to_owned(), *count))
        .collect()
}

fn effects(
    cluster: &Cluster,
    observations: &Observations,
    promises: &Promises,
    lines: &[crate::host_state::TracedEvent],
) -> BTreeMap<String, u64> {
    use std::sync::atomic::Ordering::Relaxed;
    let sum = |counter: fn(&crate::host_state::HostState) -> u64| {
        cluster.hosts.iter().map(counter).sum::<u64>()
    };
    let events = |name: &str| {
        lines
            .iter()
            .filter(|(.., event)| event.name() == name)
            .count() as u64
    };
    [
        ("leaders", events("leads")),
        ("snapshots_made", events("snapshot")),
        ("snapshots_installed", events("installed")),
        ("truncations", events("truncated")),
        ("cosignatures", events("cosigned")),
        ("starts", sum(|host| host.start_count.load(Relaxed))),
        (
            "writes_lost_in_power_cuts",
            sum(|host| host.disk.lost_writes()),
        ),
        ("fsyncs_failed", sum(|host| host.disk.failed_fsyncs())),
        ("turned_away", sum(|host| host.refused_starts.load(Relaxed))),
        (
            "snapshots_fetched",
            sum(|host| host.fetched_snapshots.load(Relaxed)),
        ),
        (
            "frames_damaged",
            sum(|host| host.damaged_chunks.load(Relaxed)),
        ),
        ("calls_broken", sum(|host| host.failed_calls.load(Relaxed))),
        ("slow_fsyncs", sum(|host| host.disk.slow_fsyncs())),
        (
            "asked_with_wrong_clock",
            sum(|host| host.skewed_requests.load(Relaxed)),
        ),
        ("laptops_cut", observations.laptop_power_cuts),
        ("repeats", observations.resent_notes),
        ("keystrokes", observations.keystrokes),
        ("disks_looked_at", promises.disk_checks),
    ]
    .into_iter()
    .map(|(name, count)| (name.to_owned(), count))
    .collect()
}
