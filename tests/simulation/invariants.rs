//! The invariants, one in each file. Some are checked while a run goes on, and all of them at its
//! end.

mod acknowledged;
mod conflicts;
mod current_reports;
mod flushed;
mod identical;
mod linear;
mod once;
mod receipts;
mod roots;
mod states;
mod trace_rules;

use crate::chairs::Observations;
use crate::cluster::Cluster;
use crate::host_state::TracedEvent;
use crate::promises::Promises;
use crate::sim::disk::SimState;
use crate::stage::SimulationStage;

/// A condition that every run must satisfy.
pub trait Invariant {
    /// Its number in the test plan, and what it requires.
    fn name(&self) -> &'static str;

    /// Checks the running cluster.
    fn watch(&mut self, _cluster: &Cluster) -> Result<(), String> {
        Ok(())
    }

    /// Checks everything at the end of the run.
    fn check_end(&mut self, run: &RunResults<'_>) -> Result<(), String>;

    /// Number of checks so far.
    fn evaluations(&self) -> u64;
}

/// The results of a run.
pub struct RunResults<'a> {
    pub stage: &'a SimulationStage,
    pub cluster: &'a Cluster,
    pub observed: &'a Observations,
    /// The verified receipts.
    pub promises: &'a Promises,
    /// The trace of all nodes.
    pub trace: &'a [TracedEvent],
    /// Whether all nodes agreed at the end. If not, their states may differ.
    pub has_converged: bool,
}

impl RunResults<'_> {
    /// The states of all nodes that are up.
    pub fn states(&self) -> Vec<std::sync::Arc<SimState>> {
        let running_nodes = self.cluster.running_members().into_iter();
        running_nodes
            .filter_map(|node| self.cluster.host(node).replica())
            .map(|replica| std::sync::Arc::clone(replica.state()))
            .collect()
    }

    /// The leaves of a node that is up.
    pub fn leaves(&self) -> Vec<Vec<u8>> {
        let Some(state) = self.states().into_iter().next() else {
            return Vec::new();
        };
        let view = ledger::View::new(&*state);
        let size = view.tree_size().unwrap().get();
        let leaf = |index| view.leaf(tlog::LeafIndex::new(index)).unwrap().unwrap();
        (0..size).map(leaf).collect()
    }
}

pub fn all() -> Vec<Box<dyn Invariant>> {
    vec![
        Box::new(acknowledged::Acknowledged::default()),
        Box::new(receipts::Receipts::default()),
        Box::new(flushed::Flushed::default()),
        Box::new(roots::Roots::default()),
        Box::new(linear::Linear::default()),
        Box::new(identical::Identical::default()),
        Box::new(once::Once::default()),
        Box::new(current_reports::CurrentReports::default()),
        Box::new(trace_rules::TraceRules::default()),
        Box::new(conflicts::Conflicts::default()),
        Box::new(states::States::default()),
    ]
}
