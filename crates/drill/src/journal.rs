//! The journal: what a run has done and seen. The drill's clock stops while no run is active.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use serde::{Deserialize, Serialize};

use crate::plan::Plan;
use crate::script::Step;

/// On a laptop, Ctrl-C stops the nodes a moment before the drill. That looks like an outage, but tests nothing.
const MIN_OUTAGE_MS: u64 = 5_000;

/// The entries of all runs of one plan, in order.
#[derive(Debug, Clone, Default)]
pub struct Journal(pub Vec<JournalEntry>);

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct JournalEntry {
    /// The drill's clock in milliseconds.
    pub at_ms: u64,
    /// The time of day in Unix seconds.
    pub time: u64,
    pub event: Event,
}

/// Something that a run has done or seen.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Event {
    /// The first run began.
    Start {
        /// Units that have reported since the plan was made. They are not played or scored.
        left_out: Vec<String>,
    },
    Step(StepResult),
    /// The nodes were asked for their status.
    Nodes {
        leader: Option<String>,
        unreachable: Vec<String>,
    },
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct StepResult {
    pub number: usize,
    pub unit: String,
    pub action: String,
    /// The time from the first attempt of the last run to the answer.
    pub took_ms: u64,
    pub leaf: Option<u64>,
    pub refusal: Option<String>,
}

/// A time in which a node did not respond.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Outage {
    pub node: String,
    /// Whether it led until then.
    pub was_leader: bool,
    /// The drill's clock when it was first missed.
    pub from_ms: u64,
    /// The drill's clock when it responded again.
    pub to_ms: Option<u64>,
    /// How many receipts came meanwhile.
    pub receipts: usize,
}

impl Journal {
    /// The drill's clock at the last entry.
    pub fn elapsed(&self) -> Duration {
        Duration::from_millis(self.0.last().map_or(0, |entry| entry.at_ms))
    }

    /// The units that are not played.
    pub fn left_out_units(&self) -> BTreeSet<&str> {
        match self.0.first().map(|entry| &entry.event) {
            Some(Event::Start { left_out }) => left_out.iter().map(String::as_str).collect(),
            Some(Event::Step(_) | Event::Nodes { .. }) | None => BTreeSet::new(),
        }
    }

    /// The steps that have ended, by number, each with its time of day.
    pub fn ended_steps(&self) -> BTreeMap<usize, (u64, &StepResult)> {
        let steps = self.0.iter().filter_map(|entry| match &entry.event {
            Event::Step(step) => Some((step.number, (entry.time, step))),
            Event::Start { .. } | Event::Nodes { .. } => None,
        });
        steps.collect()
    }

    /// The steps of the plan that are still to be played, in the order of their times.
    pub fn steps_to_come<'p>(&self, plan: &'p Plan) -> Vec<Step<'p>> {
        let left_out = self.left_out_units();
        let ended_steps = self.ended_steps();
        let mut steps = plan.steps();
        steps.retain(|it| !left_out.contains(it.unit.as_str()));
        steps.retain(|it| !ended_steps.contains_key(&it.number));
        steps
    }

    /// The wait for each receipt in milliseconds. It counts from when the step was due, unless the step was sent earlier.
    /// So it includes earlier runs, and the time in the queue behind steps without an answer.
    pub(crate) fn receipt_waits_ms(&self, plan: &Plan) -> Vec<u64> {
        let steps = plan.steps();
        let waits = self.0.iter().filter_map(|entry| match &entry.event {
            Event::Step(result) if result.leaf.is_some() => {
                let due_ms = u64::try_from(steps.get(result.number)?.at.as_millis()).ok()?;
                Some(entry.at_ms.saturating_sub(due_ms).max(result.took_ms))
            }
            Event::Step(_) | Event::Start { .. } | Event::Nodes { .. } => None,
        });
        waits.collect()
    }

    pub fn receipt_count(&self) -> usize {
        let steps = self.ended_steps().into_values();
        steps.filter(|(_, step)| step.leaf.is_some()).count()
    }

    /// The outages that count, and those that were short and had no receipt. Both are in the order in which they began.
    pub fn outages(&self) -> (Vec<Outage>, Vec<Outage>) {
        let mut outages = Vec::<Outage>::new();
        let mut last_leader = None;
        for entry in &self.0 {
            let open = outages.iter_mut().filter(|outage| outage.to_ms.is_none());
            match &entry.event {
                Event::Start { .. } => {}
                Event::Step(step) => {
                    open.for_each(|outage| outage.receipts += usize::from(step.leaf.is_some()));
                }
                Event::Nodes {
                    leader,
                    unreachable,
                } => {
                    let mut newly_down: BTreeSet<&String> = unreachable.iter().collect();
                    for outage in open {
                        outage.to_ms = (!newly_down.remove(&outage.node)).then_some(entry.at_ms);
                    }
                    outages.extend(newly_down.into_iter().map(|node| Outage {
                        node: node.clone(),
                        was_leader: last_leader == Some(node),
                        from_ms: entry.at_ms,
                        to_ms: None,
                        receipts: 0,
                    }));
                    last_leader = leader.as_ref().or(last_leader);
                }
            }
        }
        let end = self.0.last().map_or(0, |entry| entry.at_ms);
        outages.into_iter().partition(|it| {
            it.receipts > 0 || it.to_ms.unwrap_or(end).saturating_sub(it.from_ms) >= MIN_OUTAGE_MS
        })
    }
}
