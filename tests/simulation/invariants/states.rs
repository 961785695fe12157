//! All nodes are honest, so no node may find that another one has a different state. A wrong finding would stop
//! cosigning.

use std::sync::atomic::Ordering::Relaxed;

use super::{Invariant, RunResults};
use crate::cluster::Cluster;

/// Counts comparisons.
#[derive(Default)]
pub struct States {
    evaluations: u64,
}

impl Invariant for States {
    fn name(&self) -> &'static str {
        "I11 no node sees a state that differs"
    }

    fn watch(&mut self, cluster: &Cluster) -> Result<(), String> {
        for place in &cluster.places {
            if let Some(seen) = place.differed.lock().unwrap().first() {
                return Err(seen.clone());
            }
        }
        Ok(())
    }

    fn rest(&mut self, rest: &RunResults<'_>) -> Result<(), String> {
        let places = rest.cluster.places.iter();
        self.evaluations = places.map(|place| place.compared.load(Relaxed)).sum();
        self.watch(rest.cluster)
    }

    fn evaluations(&self) -> u64 {
        self.evaluations
    }
}
