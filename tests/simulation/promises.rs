//! Checks the promise of each receipt on the disks, at the moment when the receipt is verified.
//!
//! A receipt with the cosignatures of k nodes promises that the report survives even if all other
//! nodes are destroyed and these lose power. The disk of each signer is therefore checked as a
//! power cut would leave it, without unflushed data. For one receipt of each run the disks are
//! kept, and a cluster is started from them afterwards (`disaster.rs`).

use receipt::{CosignerKind, Receipt};
use tlog::Hash;

use crate::host_state::{HostState, now_micros};
use crate::sim::disk::SimDisk;

/// A receipt that a client has verified.
#[derive(Clone, Debug)]
pub struct Promise {
    pub note_number: usize,
    pub leaf_index: u64,
    pub tree_size: u64,
    pub root: Hash,
    /// The nodes that cosigned it.
    pub signers: Vec<u64>,
    /// The receipt file.
    pub bytes: Vec<u8>,
}

/// The disks of a receipt's signers after a power cut.
pub struct SignerDisks {
    pub promise: Promise,
    pub disks: Vec<(u64, SimDisk)>,
}

/// All receipts of a run, and the results of the checks.
#[derive(Default)]
pub struct Promises {
    pub all: Vec<Promise>,
    /// Number of signers' disks that were checked.
    pub disk_checks: u64,
    /// Descriptions of promises that were not kept.
    pub violations: Vec<String>,
    /// Virtual time after which the disks of the next receipt are kept.
    pub save_disks_after: u64,
    /// Whether a node is being replaced. The signers of a receipt may then be fewer than a majority
    /// of the voters, and could elect no leader by themselves.
    pub is_replacing_node: bool,
    pub saved_disks: Option<SignerDisks>,
}

impl Promises {
    /// Records a verified receipt, and checks its signers' disks.
    pub fn record(&mut self, number: usize, note: &[u8], receipt: &Receipt, hosts: &[HostState]) {
        let nodes = receipt
            .cosigners()
            .iter()
            .filter_map(|signer| match signer.kind {
                CosignerKind::Node(ordinal) => Some(ordinal),
                CosignerKind::Witness => None,
            });
        let checkpoint = receipt.checkpoint().checkpoint();
        let promise = Promise {
            note_number: number,
            leaf_index: receipt.index().get(),
            tree_size: checkpoint.size.get(),
            root: checkpoint.root,
            signers: nodes.collect(),
            bytes: receipt.to_bytes(),
        };
        let signers: Vec<&HostState> = hosts
            .iter()
            .filter(|host| promise.signers.contains(&host.ordinal))
            .collect();
        for host in &signers {
            // The promise allows for destroyed disks. A disk that was emptied, was torn or lost its
            // state after the signature counts as destroyed.
            if !host.disk.is_healthy() {
                continue;
            }
            self.disk_checks += 1;
            if !host.disk.would_keep_leaf(promise.leaf_index, note) {
                self.violations.push(format!(
                    "at {} µs node {} has cosigned size {}, and its disk would not keep leaf {}",
                    now_micros(),
                    host.ordinal,
                    promise.tree_size,
                    promise.leaf_index
                ));
            }
        }
        let are_healthy = signers.iter().all(|host| host.disk.is_healthy());
        if self.saved_disks.is_none()
            && are_healthy
            && !self.is_replacing_node
            && now_micros() >= self.save_disks_after
        {
            let disks = signers
                .iter()
                .map(|host| (host.ordinal, host.disk.copy_after_power_cut()));
            self.saved_disks = Some(SignerDisks {
                promise: promise.clone(),
                disks: disks.collect(),
            });
        }
        self.all.push(promise);
    }

    /// Records a receipt that did not verify.
    pub fn record_invalid(&mut self, number: usize, why: String) {
        self.violations
            .push(format!("a receipt of note {number} does not verify: {why}"));
    }
}
