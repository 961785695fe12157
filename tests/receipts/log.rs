//! A log in memory for creating receipts, with all keys of its election.

use std::collections::BTreeMap;

use admin::auditor::log::hashes::HashTree;
use receipt::{Election, UnverifiedReceipt};
use testkit::{Fixture, Night};
use tlog::{Hash, LeafIndex, SignedCheckpoint, TreeSize, leaf_hash, prove_inclusion};

/// An election with `nodes` nodes, and the log of its night.
pub(crate) struct Log {
    pub(crate) fixture: Fixture,
    pub(crate) election: Election,
    entries: BTreeMap<u64, Vec<u8>>,
    hashes: HashTree,
}

impl Log {
    /// Creates a log with the manifest and every report of a night with `units` units.
    pub(crate) fn of_night(units: u64, nodes: u64) -> Self {
        let fixture = Fixture::new(Night::small(units), nodes, 2020);
        let election = Election::open(&fixture.bundle(), fixture.fingerprint()).unwrap();
        let mut log = Self {
            election,
            entries: BTreeMap::new(),
            hashes: HashTree::new(),
            fixture,
        };
        log.push(log.fixture.manifest_note.bytes().to_vec());
        let reports: Vec<_> = log
            .fixture
            .night
            .reports
            .iter()
            .map(|report| log.fixture.first_report_note(report).bytes().to_vec())
            .collect();
        for report in reports {
            log.push(report);
        }
        log
    }

    fn push(&mut self, entry: Vec<u8>) {
        let index = self.size().get();
        self.hashes.push(leaf_hash(&entry));
        self.entries.insert(index, entry);
    }

    /// Adds leaves without content until the log has `size` leaves. They cannot have receipts.
    pub(crate) fn grow_to(&mut self, size: u64) {
        for number in self.size().get()..size {
            self.hashes.push(leaf_hash(&number.to_be_bytes()));
        }
    }

    pub(crate) fn size(&self) -> TreeSize {
        self.hashes.size()
    }

    pub(crate) fn root(&self) -> Hash {
        self.hashes.root_at(self.size()).unwrap()
    }

    pub(crate) fn entry(&self, index: u64) -> &[u8] {
        &self.entries[&index]
    }

    /// The checkpoint of the tree, cosigned by these nodes.
    pub(crate) fn checkpoint(&self, nodes: &[u64]) -> SignedCheckpoint {
        self.fixture.checkpoint(self.size(), self.root(), nodes)
    }

    /// The receipt of a leaf in the current tree.
    pub(crate) fn receipt(&self, index: u64, nodes: &[u64]) -> UnverifiedReceipt {
        let index = LeafIndex::new(index);
        let Ok(proof) = prove_inclusion(&self.hashes, index, self.size()) else {
            panic!("leaf {index} is in the tree")
        };
        let entry = self.entry(index.get()).to_vec();
        UnverifiedReceipt::build(entry, index, proof, self.checkpoint(nodes))
    }
}
