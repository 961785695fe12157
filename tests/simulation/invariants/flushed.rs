//! No receipt without k flushed copies: when a receipt is verified, every signer must have the entry on disk, safe from
//! a power cut (`promises.rs` checks this). The same applies to each earlier step: a reported flush, a vote and a
//! cosignature (`host_state.rs`, `node_service.rs`).
//!
//! The disks are read at the moment of the receipt, so that a later flush cannot hide a false claim.

use std::sync::atomic::Ordering;

use super::{Invariant, RunResults};
use crate::cluster::Cluster;

#[derive(Default)]
pub struct Flushed {
    evaluations: u64,
}

impl Invariant for Flushed {
    fn name(&self) -> &'static str {
        "no receipt without k flushed copies"
    }

    fn watch(&mut self, cluster: &Cluster) -> Result<(), String> {
        let mut violations = cluster.hosts.iter().filter_map(|host| {
            let violations = host.disk_violations.lock().unwrap();
            violations.first().cloned()
        });
        violations.next().map_or(Ok(()), Err)
    }

    fn check_end(&mut self, run: &RunResults<'_>) -> Result<(), String> {
        self.watch(run.cluster)?;
        let checks = run.cluster.hosts.iter();
        let checks = checks.map(|host| host.disk_checks.load(Ordering::Relaxed));
        self.evaluations += run.promises.disk_checks + checks.sum::<u64>();
        match run.promises.violations.first() {
            None => Ok(()),
            Some(first) => Err(first.clone()),
        }
    }

    fn evaluations(&self) -> u64 {
        self.evaluations
    }
}
