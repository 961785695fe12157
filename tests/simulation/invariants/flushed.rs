//! No receipt without k flushed copies: when a receipt is verified, every signer must have the entry on disk, safe from
//! a power cut (`promises.rs` checks this). The same applies to each earlier step: a reported flush, a vote and a
//! cosignature (`place.rs`, `desk.rs`).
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
        let mut unkept = cluster.places.iter().filter_map(|place| {
            let unkept = place.unkept.lock().unwrap();
            unkept.first().cloned()
        });
        unkept.next().map_or(Ok(()), Err)
    }

    fn rest(&mut self, rest: &RunResults<'_>) -> Result<(), String> {
        self.watch(rest.cluster)?;
        let looked = rest.cluster.places.iter();
        let looked = looked.map(|place| place.looked.load(Ordering::Relaxed));
        self.evaluations += rest.promises.looked + looked.sum::<u64>();
        match rest.promises.unkept.first() {
            None => Ok(()),
            Some(first) => Err(first.clone()),
        }
    }

    fn evaluations(&self) -> u64 {
        self.evaluations
    }
}
