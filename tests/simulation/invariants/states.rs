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
        for host in &cluster.hosts {
            if let Some(difference) = host.state_differences.lock().unwrap().first() {
                return Err(difference.clone());
            }
        }
        Ok(())
    }

    fn check_end(&mut self, run: &RunResults<'_>) -> Result<(), String> {
        let hosts = run.cluster.hosts.iter();
        self.evaluations = hosts.map(|host| host.comparisons.load(Relaxed)).sum();
        self.watch(run.cluster)
    }

    fn evaluations(&self) -> u64 {
        self.evaluations
    }
}
