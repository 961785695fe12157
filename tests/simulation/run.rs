//! One run: a phase with faults, then a phase without faults in which the cluster must recover.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use serde::{Deserialize, Serialize};
use testkit::Random;
use tlog::sha256;
use tokio::task::spawn_local;

use crate::chairs::{self, Observations, SharedClientState};
use crate::cluster::Cluster;
use crate::course::FaultSchedule;
use crate::invariants::{self, Invariant, RunResults};
use crate::nemesis::Counts;
use crate::panics::Panics;
use crate::place::Lines;
use crate::promises::Promises;
use crate::stage::SimulationStage;
use crate::swarm::{Plan, SNAPSHOT_DEADLINE_MS, plan};
use crate::{disaster, harm, room};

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
    pub history: String,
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
    pub felt: BTreeMap<String, u64>,
    /// Time from the end of the faults until every node had applied what was acknowledged
    /// afterwards, in virtual milliseconds.
    pub converged_ms: u64,
    pub violations: Vec<String>,
}

pub fn run(seed: u64) -> Report {
    let panics = Panics::watch();
    let plan = plan(seed);
    let stage = Arc::new(SimulationStage::new(plan.nodes, plan.units, plan.replaced));
    let lines = Lines::default();
    let mut cluster = Cluster::new(&plan, &stage, &lines);
    let crowd = crowd(&plan, &stage, &cluster);
    let senders = open_doors(&mut cluster, &crowd);
    let mut invariants = invariants::all();
    let mut course = FaultSchedule::new(&plan);
    let mut healed: Option<HealingPhase> = None;
    let mut step = 0_u64;
    loop {
        let now = cluster.sim.elapsed().as_millis() as u64;
        if healed.is_none() {
            course.proceed(&mut cluster, &crowd, now);
            if course.is_over() && now >= plan.heal_at + course.shift {
                cluster.damage_snapshots(false);
                cluster.sim.set_fail_rate(0.0);
                harm::impose(&mut cluster, &[]);
                healed = Some(HealingPhase::new(now));
            }
        }
        course.follow_replacement(&mut cluster, &crowd, now);
        if let Err(error) = cluster.sim.step() {
            course.violations.push(format!("a host failed: {error}"));
            break;
        }
        step += 1;
        course.watch_ended(&mut cluster);
        course.violations.extend(panics.take());
        if step.is_multiple_of(20) {
            watch(&mut invariants, &cluster, &mut course.violations);
        }
        if let Some(healed) = &mut healed
            && step.is_multiple_of(2)
        {
            healed.look(&cluster, &crowd);
            if healed.converged.is_none() && now > healed.deadline {
                course.violations.push(format!(
                    "I10 {} ms after everything was healed: {:?}",
                    now - healed.at,
                    cluster.statuses()
                ));
                break;
            }
            let done = *senders.lock().unwrap() == 0;
            if done && healed.converged.is_some() && cluster.agrees() {
                break;
            }
        }
        if now > LONGEST_MS {
            course
                .violations
                .push("the run does not come to rest".to_owned());
            break;
        }
        if !course.violations.is_empty() {
            break;
        }
    }
    crowd.seen.lock().unwrap().over = true;
    course.count_last_faults(&cluster);
    let converged = healed.and_then(|healed| healed.converged);
    conclude(Ending {
        plan: &plan,
        stage: &stage,
        cluster: &cluster,
        crowd: &crowd,
        lines: &lines,
        converged: converged.unwrap_or_default(),
        invariants,
        course,
    })
}

fn crowd(plan: &Plan, stage: &Arc<SimulationStage>, cluster: &Cluster) -> SharedClientState {
    let promises = Promises {
        keep_after: 1_000_000 + Random::new(plan.seed + 5).below(plan.heal_at) * 1_000,
        ..Promises::default()
    };
    SharedClientState {
        stage: Arc::clone(stage),
        seen: Arc::default(),
        promises: Arc::new(Mutex::new(promises)),
        places: cluster.places.clone(),
        seed: plan.seed,
        laptop_cuts: plan.laptop_cuts,
        pause_ms: plan.pause_ms,
    }
}

/// Starts the clients. Returns the number of those that have notes left to send. All clients share a host,
/// because every host costs simulation time and no fault affects the clients' hosts.
fn open_doors(cluster: &mut Cluster, crowd: &SharedClientState) -> Arc<Mutex<u64>> {
    let successor = crowd.stage.successor.as_ref().map(|it| it.number);
    let senders = Arc::new(Mutex::new(
        cluster.plan.chairs + u64::from(successor.is_some()),
    ));
    let of = cluster.plan.chairs;
    let crowd = crowd.clone();
    let counted = Arc::clone(&senders);
    cluster.sim.client("town", async move {
        let mut all = Vec::new();
        for number in 0..of {
            let crowd = crowd.clone();
            let senders = Arc::clone(&counted);
            all.push(spawn_local(async move {
                chairs::chair(crowd, number, of).await?;
                *senders.lock().unwrap() -= 1;
                Ok::<_, Box<dyn std::error::Error>>(())
            }));
        }
        if let Some(number) = successor {
            let crowd = crowd.clone();
            all.push(spawn_local(async move {
                chairs::administrator(crowd, number).await?;
                *counted.lock().unwrap() -= 1;
                Ok(())
            }));
        }
        all.push(spawn_local(chairs::repeater(crowd.clone())));
        all.push(spawn_local(room::desk(crowd.clone())));
        for number in 0..2 {
            all.push(spawn_local(chairs::reader(crowd.clone(), number)));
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
    mark: Option<u64>,
    /// The time until all nodes had applied that entry under one leader, in milliseconds.
    converged: Option<u64>,
}

impl HealingPhase {
    const fn new(at: u64) -> Self {
        Self {
            at,
            deadline: at + CONVERGENCE_MS,
            mark: None,
            converged: None,
        }
    }

    fn look(&mut self, cluster: &Cluster, crowd: &SharedClientState) {
        if self.converged.is_some() {
            return;
        }
        let now = cluster.sim.elapsed().as_millis() as u64;
        if cluster.owes_snapshot() {
            self.deadline = now.min(self.at + SNAPSHOT_PAUSE_MS) + CONVERGENCE_MS;
        }
        if self.mark.is_none() && served_since(crowd, self.at) {
            let applied = cluster.statuses().into_iter();
            self.mark = applied.filter_map(|status| status.applied).max();
        }
        if self.mark.is_some() && cluster.reached(self.mark) {
            self.converged = Some(now - self.at);
        }
    }
}

fn served_since(crowd: &SharedClientState, since_ms: u64) -> bool {
    let seen = crowd.seen.lock().unwrap();
    let mut ops = seen.ops.iter().rev();
    ops.any(|op| op.invoked >= since_ms * 1_000 && op.returned.is_some())
}

fn watch(invariants: &mut [Box<dyn Invariant>], cluster: &Cluster, violations: &mut Vec<String>) {
    for invariant in invariants {
        if let Err(why) = invariant.watch(cluster) {
            violations.push(format!("{}: {why}", invariant.name()));
        }
    }
}

/// The parts of a run after its end.
struct Ending<'a> {
    plan: &'a Plan,
    stage: &'a Arc<SimulationStage>,
    cluster: &'a Cluster,
    crowd: &'a SharedClientState,
    lines: &'a Lines,
    converged: u64,
    invariants: Vec<Box<dyn Invariant>>,
    course: FaultSchedule,
}

fn conclude(ending: Ending<'_>) -> Report {
    let Ending {
        plan,
        stage,
        cluster,
        crowd,
        lines,
        converged,
        mut invariants,
        course,
    } = ending;
    let seen = crowd.seen.lock().unwrap();
    let mut promises = crowd.promises.lock().unwrap();
    let lines = lines.lock().unwrap();
    let mut violations = course.violations;
    let at_rest = violations.is_empty();
    let rest = RunResults {
        stage,
        cluster,
        seen: &seen,
        promises: &promises,
        lines: &lines,
        at_rest,
    };
    let mut evaluations = 0;
    for invariant in &mut invariants {
        if let Err(why) = invariant.rest(&rest) {
            violations.push(format!("{}: {why}", invariant.name()));
        }
        evaluations += invariant.evaluations();
    }
    let mut effects = effects(cluster, &seen, &promises, &lines);
    effects.insert("faults_during_another".to_owned(), course.overlaps);
    if at_rest {
        for kind in &plan.kinds {
            if !course.counts.contains_key(kind.name()) {
                violations.push(format!("`{}` was planned and never done", kind.name()));
            }
        }
    }
    let mut text = format!("{:?}", seen.ops);
    for (at, node, incarnation, event) in lines.iter() {
        text.push_str(&event.line(*at, *node, *incarnation));
    }
    if violations.is_empty()
        && let Some(remains) = promises.remains.take()
    {
        match disaster::survive(plan, stage, &remains) {
            Ok(choices) => {
                effects.insert("disasters_survived".to_owned(), choices);
            }
            Err(why) => violations.push(format!("after a disaster: {why}")),
        }
    }
    Report {
        seed: plan.seed,
        history: sha256(text.as_bytes()).to_hex(),
        virtual_ms: cluster.sim.elapsed().as_millis() as u64,
        submissions: seen.receipted.len() as u64,
        receipts: promises.all.len() as u64,
        operations: seen.ops.len() as u64,
        evaluations,
        faults: named(&course.counts),
        felt: named(&course.felt),
        effects,
        converged_ms: converged,
        violations,
    }
}

fn named(counts: &Counts) -> BTreeMap<String, u64> {
    let counts = counts.iter();
    counts
        .map(|(name, many)| ((*name).to_owned(), *many))
        .collect()
}

fn effects(
    cluster: &Cluster,
    seen: &Observations,
    promises: &Promises,
    lines: &[crate::place::Line],
) -> BTreeMap<String, u64> {
    use std::sync::atomic::Ordering::Relaxed;
    let sum = |of: fn(&crate::place::HostState) -> u64| cluster.places.iter().map(of).sum::<u64>();
    let events = |name: &str| lines.iter().filter(|line| line.3.name() == name).count() as u64;
    [
        ("leaders", events("leads")),
        ("snapshots_made", events("snapshot")),
        ("snapshots_installed", events("installed")),
        ("truncations", events("truncated")),
        ("cosignatures", events("cosigned")),
        ("starts", sum(|place| place.starts.load(Relaxed))),
        ("writes_lost_in_power_cuts", sum(|place| place.disk.lost())),
        ("fsyncs_failed", sum(|place| place.disk.failures())),
        ("turned_away", sum(|place| place.turned_away.load(Relaxed))),
        (
            "snapshots_fetched",
            sum(|place| place.fetched.load(Relaxed)),
        ),
        ("frames_damaged", sum(|place| place.damaged.load(Relaxed))),
        ("calls_broken", sum(|place| place.broken.load(Relaxed))),
        ("slow_fsyncs", sum(|place| place.disk.slow_fsyncs())),
        (
            "asked_with_wrong_clock",
            sum(|place| place.skewed.load(Relaxed)),
        ),
        ("laptops_cut", seen.laptops),
        ("repeats", seen.repeats),
        ("keystrokes", seen.keystrokes),
        ("disks_looked_at", promises.looked),
    ]
    .into_iter()
    .map(|(name, many)| (name.to_owned(), many))
    .collect()
}
