//! The election of a run, with its keys and notes. All hosts share it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, OnceLock};

use ledger::{Command, UnixMillis, View};
use receipt::leaf::Role;
use receipt::{BundledManifest, Election, Manifest, NodeId, NodeLine, Policy};
use testkit::{Fixture, Night, Person, Random};
use tlog::{CosignerKey, LeafIndex, Origin, SignedNote, TreeSize, UnixSeconds, leaf_hash, sha256};

use crate::host_state::HostState;
use crate::sim::disk::SimState;
use crate::sim::net::host;

const KEY_SEED: u64 = 1;

/// The data that all hosts of a run share.
pub struct SimulationStage {
    /// The election with its keys.
    pub fixture: Fixture,
    pub node_count: u64,
    /// Number of hosts: the nodes, and the spare if a node is replaced.
    pub host_count: u64,
    /// The manifest's second version, if a node is replaced.
    pub successor: Option<Successor>,
    /// Nodes that can neither send nor receive large messages now.
    pub large_loss_nodes: Mutex<BTreeSet<u64>>,
    /// All notes. The first is the manifest, and the last its successor if there is one. A note's
    /// number is its index here.
    pub notes: Vec<SignedNote>,
    /// The number of each note, by its bytes.
    pub note_numbers: BTreeMap<Vec<u8>, usize>,
    election: Election,
    /// The election with the successor in force.
    successor_election: OnceLock<Election>,
    host_states: Mutex<Vec<HostState>>,
}

/// The manifest version in which the spare has the place of a node.
pub struct Successor {
    pub note_number: usize,
    content: Manifest,
    policies: Vec<Vec<u8>>,
}

impl SimulationStage {
    /// Creates an election with `nodes` nodes. Every unit has a report, every second one a
    /// correction, and every fifth a rival of the correction.
    pub fn new(nodes: u64, units: u64, replaced: Option<u64>) -> Self {
        let fixture = Fixture::new(Night::small(units), nodes, KEY_SEED);
        let election = Election::open(&fixture.bundle(), fixture.fingerprint()).unwrap();
        let mut notes = vec![fixture.manifest_note.clone()];
        let reports = &fixture.night.reports;
        let firsts: Vec<_> = reports
            .iter()
            .map(|r| fixture.first_report_note(r))
            .collect();
        notes.extend(firsts.iter().cloned());
        for (number, report) in reports.iter().enumerate() {
            let first = leaf_hash(firsts[number].bytes());
            for (interval, seq) in [(2, 2), (5, 3)] {
                if number % interval == 0 {
                    let sheet = report.worksheet.clone();
                    notes.push(fixture.report_note(&report.unit, sheet, seq, Some(first)));
                }
            }
        }
        let successor = replaced.map(|replaced| {
            let successor = Successor::new(&fixture, replaced, notes.len());
            notes.push(successor.note(&fixture));
            successor
        });
        let numbers = notes.iter().enumerate();
        let numbers = numbers.map(|(number, note)| (note.bytes().to_vec(), number));
        Self {
            note_numbers: numbers.collect(),
            election,
            successor_election: OnceLock::new(),
            node_count: nodes,
            host_count: nodes + u64::from(successor.is_some()),
            successor,
            large_loss_nodes: Mutex::default(),
            notes,
            host_states: Mutex::default(),
            fixture,
        }
    }

    pub fn set_hosts(&self, hosts: Vec<HostState>) {
        *self.host_states.lock().unwrap() = hosts;
    }

    /// The ordinals of the nodes and the spare.
    pub fn ordinals(&self) -> std::ops::RangeInclusive<u64> {
        1..=self.host_count
    }

    pub fn cosigner(&self, ordinal: u64) -> CosignerKey {
        cosigner(&self.fixture.parsed_manifest.origin, ordinal)
    }

    /// Whether a chair sends the note with this number.
    pub fn is_report(&self, number: usize) -> bool {
        number > 0
            && self
                .successor
                .as_ref()
                .is_none_or(|it| it.note_number != number)
    }

    /// What receipts are verified with.
    pub fn election(&self) -> &Election {
        self.successor_election.get().unwrap_or(&self.election)
    }

    /// The nodes of the manifest that is in force for the first `size` leaves of a state. If that
    /// is the successor, the clients learn of it here, instead of fetching a new bundle.
    pub fn nodes_at(&self, state: &SimState, size: TreeSize) -> &[NodeLine] {
        let versions = View::new(state).manifests().unwrap();
        let leaf = versions.get(1).map(|version| version.index);
        let leaf = leaf.filter(|leaf| leaf.min_tree_size() <= size);
        let Some((successor, leaf)) = self.successor.as_ref().zip(leaf) else {
            return &self.fixture.parsed_manifest.nodes;
        };
        self.successor_election
            .get_or_init(|| self.open(successor, leaf));
        &successor.content.nodes
    }

    fn open(&self, successor: &Successor, leaf: LeafIndex) -> Election {
        let mut bundle = self.fixture.bundle();
        bundle.manifests.push(BundledManifest {
            note: self.notes[successor.note_number].clone(),
            leaf_index: Some(leaf),
            receipt: None,
        });
        for policy in &successor.policies {
            bundle.files.insert(sha256(policy), policy.clone());
        }
        Election::open(&bundle, self.fixture.fingerprint()).unwrap()
    }

    /// The current time of every node's clock.
    pub fn clocks(&self) -> Vec<UnixSeconds> {
        let hosts = self.host_states.lock().unwrap();
        let clock = |host: &HostState| UnixSeconds::new(host.clock_ms() / 1_000);
        hosts.iter().map(clock).collect()
    }

    pub fn command(&self, at: UnixMillis, note: Vec<u8>) -> Command {
        if note == self.notes[0].bytes() {
            Command::manifest(at, note, self.fixture.files.clone())
        } else if let Some(successor) = &self.successor
            && note == self.notes[successor.note_number].bytes()
        {
            Command::manifest(at, note, successor.policies.clone())
        } else {
            Command::note(at, note)
        }
    }
}

impl Successor {
    fn new(fixture: &Fixture, replaced: u64, number: usize) -> Self {
        let mut content = fixture.parsed_manifest.clone();
        content.header = fixture.header("version 2");
        content.version = 2;
        content.previous_hash = Some(fixture.genesis());
        let spare = content.nodes.len() as u64 + 1;
        content.nodes.retain(|node| node.ordinal != replaced);
        content.nodes.push(NodeLine {
            ordinal: spare,
            id: NodeId::parse(&host(spare)).unwrap(),
            log_key: fixture.log_key().verifier().clone(),
            cosigner: cosigner(&content.origin, spare).verifier().clone(),
        });
        let receipt_policy = Policy::of_receipt_level(&content).to_string().into_bytes();
        let final_policy = Policy::final_policy_file(&content).into_bytes();
        content.receipt_policy_hash = sha256(&receipt_policy);
        content.final_policy_hash = sha256(&final_policy);
        Self {
            note_number: number,
            content,
            policies: vec![receipt_policy, final_policy],
        }
    }

    fn note(&self, fixture: &Fixture) -> SignedNote {
        let text = self.content.text();
        let authority = (1..=2).map(|number| fixture.key(&Person::Staff(Role::Authority, number)));
        SignedNote::assemble(&text, authority.map(|key| key.sign(&text)).collect()).unwrap()
    }
}

fn cosigner(origin: &Origin, ordinal: u64) -> CosignerKey {
    // The seed is derived as in the fixture, which does not expose its keys.
    let seed = Random::fork(KEY_SEED, &format!("cosigner {ordinal}")).bytes();
    CosignerKey::from_seed(origin.cosigner_name(&host(ordinal)).unwrap(), seed)
}
