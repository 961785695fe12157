//! A small election with fixed keys: two units, three nodes, one witness.

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::sync::LazyLock;

use caucus::{
    Alignments, Delegates, ElectionId, ElectionRules, GroupId, People, SubmissionId, UnitId,
    Worksheet,
};
use receipt::leaf::{Figures, Header, Leaf, Role, Submission};
use receipt::{
    Authority, Bundle, BundledManifest, CountedFile, Election, ElectionKind, Fingerprint, Manifest,
    NodeId, NodeLine, PersonKey, Policy, UnverifiedReceipt, VersionStart, WitnessLine,
};
use tlog::{
    Checkpoint, CosignerKey, Frontier, Hash, KeyName, LeafIndex, Nodes, Origin, SignatureLine,
    SignedCheckpoint, SignedNote, SignerKey, UnixSeconds, leaf_hash, prove_inclusion, sha256,
};

pub(crate) const ELECTION: &str = "caucus-2028-ia";
pub(crate) const ORIGIN: &str = "tally.example/caucus-2028-ia";

pub(crate) const ROSTER: &str = "precinct-tally/roster/v1\n\
    county 19 12 4 - Linn\n\
    unit P-1 precinct 19 5 First church\n\
    unit P-2 precinct 19 7 Second school\n";

fn seed(name: &str) -> [u8; 32] {
    *sha256(name.as_bytes()).as_bytes()
}

pub(crate) fn name(text: &str) -> KeyName {
    KeyName::parse(text).unwrap()
}

pub(crate) fn signer(text: &str) -> SignerKey {
    SignerKey::from_seed(name(text), seed(text))
}

pub(crate) fn person_key(role: Role, number: u8) -> SignerKey {
    signer(&format!("{ELECTION}/hq/{role}{number}"))
}

pub(crate) fn slot_key(unit: &str, slot: &str) -> SignerKey {
    signer(&format!("{ELECTION}/{unit}/{slot}"))
}

pub(crate) fn log_key(node: &str) -> SignerKey {
    log_key_of(ORIGIN, node)
}

pub(crate) fn log_key_of(origin: &str, node: &str) -> SignerKey {
    SignerKey::from_seed(name(origin), seed(&format!("log {origin} {node}")))
}

pub(crate) fn cosigner(node: &str) -> CosignerKey {
    cosigner_of(ORIGIN, node)
}

pub(crate) fn cosigner_of(origin: &str, node: &str) -> CosignerKey {
    let text = format!("{origin}/{node}");
    CosignerKey::from_seed(name(&text), seed(&text))
}

pub(crate) fn witness() -> CosignerKey {
    CosignerKey::from_seed(name("campaign-a.example/witness"), seed("witness"))
}

pub(crate) fn node_line(origin: &str, ordinal: u64, id: &str) -> NodeLine {
    NodeLine {
        ordinal,
        id: NodeId::parse(id).unwrap(),
        log_key: log_key_of(origin, id).verifier().clone(),
        cosigner: cosigner_of(origin, id).verifier().clone(),
    }
}

pub(crate) fn roll() -> String {
    let mut lines: Vec<String> = ["P-1", "P-2"]
        .iter()
        .flat_map(|unit| {
            ["a", "b", "s"].map(|slot| format!("{unit} {slot} {}", slot_key(unit, slot).verifier()))
        })
        .collect();
    lines.sort();
    lines.join("\n") + "\n"
}

pub(crate) fn header(genesis: Option<Hash>) -> Header {
    Header {
        election: ElectionId::parse(ELECTION).unwrap(),
        genesis,
        id: SubmissionId::from_bytes([7; 16]),
        time: UnixSeconds::new(1_706_576_460),
    }
}

/// Keys of headquarters: two of every role, three of the authority.
fn people() -> Vec<PersonKey> {
    let mut keys: Vec<PersonKey> = Role::ALL
        .iter()
        .flat_map(|role| {
            let count = if *role == Role::Authority { 3 } else { 2 };
            (1..=count).map(|number| PersonKey {
                role: *role,
                key: person_key(*role, number).verifier().clone(),
            })
        })
        .collect();
    keys.sort_by_key(|person| format!("{} {}", person.role, person.key));
    keys
}

/// Version 1: three nodes, one spare, one witness.
pub(crate) fn manifest() -> Manifest {
    let rules = ElectionRules::iowa_2020().to_string();
    let nodes = (1..=3)
        .map(|n| node_line(ORIGIN, n, &format!("n{n}")))
        .collect();
    let unfinished = Manifest {
        header: header(None),
        version: 1,
        previous_hash: None,
        takes_effect: VersionStart::WithItsLeaf,
        kind: ElectionKind::Live,
        origin: Origin::parse_election(ORIGIN).unwrap(),
        recovered_prefix: None,
        lost_versions: Vec::new(),
        authority: Authority {
            threshold: 2,
            names: (1..=3)
                .map(|number| {
                    person_key(Role::Authority, number)
                        .verifier()
                        .name()
                        .clone()
                })
                .collect(),
        },
        keys: people(),
        nodes,
        spares: vec![node_line(ORIGIN, 4, "n4")],
        witnesses: vec![WitnessLine {
            id: NodeId::parse("w1").unwrap(),
            key: witness().verifier().clone(),
        }],
        opens_at: UnixSeconds::new(1_706_576_400),
        closes_at: UnixSeconds::new(1_706_598_000),
        receipt_policy_hash: sha256(b""),
        final_policy_hash: sha256(b""),
        roll: CountedFile {
            count: 6,
            hash: sha256(roll().as_bytes()),
        },
        roster: CountedFile {
            count: 2,
            hash: sha256(ROSTER.as_bytes()),
        },
        rules_hash: sha256(rules.as_bytes()),
    };
    with_policies(unfinished)
}

/// The manifest with the hashes of the policies that follow from it.
pub(crate) fn with_policies(mut manifest: Manifest) -> Manifest {
    manifest.receipt_policy_hash =
        sha256(Policy::of_receipt_level(&manifest).to_string().as_bytes());
    manifest.final_policy_hash = sha256(Policy::final_policy_file(&manifest).as_bytes());
    manifest
}

pub(crate) fn sign(text: &str, signers: &[SignerKey]) -> SignedNote {
    let lines = signers.iter().map(|signer| signer.sign(text)).collect();
    SignedNote::assemble(text, lines).unwrap()
}

/// Signs a manifest with two keys of the authority.
pub(crate) fn sign_manifest(manifest: &Manifest) -> SignedNote {
    sign(
        &manifest.text(),
        &[
            person_key(Role::Authority, 1),
            person_key(Role::Authority, 3),
        ],
    )
}

/// Every file that these manifests name.
pub(crate) fn files(manifests: &[&Manifest]) -> BTreeMap<Hash, Vec<u8>> {
    let mut files = vec![
        ROSTER.to_owned(),
        roll(),
        ElectionRules::iowa_2020().to_string(),
    ];
    for manifest in manifests {
        files.push(Policy::of_receipt_level(manifest).to_string());
        files.push(Policy::final_policy_file(manifest));
    }
    files
        .into_iter()
        .map(|file| (sha256(file.as_bytes()), file.into_bytes()))
        .collect()
}

pub(crate) fn bundle(manifests: &[(&Manifest, Option<u64>)]) -> Bundle {
    let bundled = manifests.iter().map(|(manifest, leaf)| BundledManifest {
        note: sign_manifest(manifest),
        leaf_index: leaf.map(LeafIndex::new),
        receipt: None,
    });
    let all: Vec<&Manifest> = manifests.iter().map(|(manifest, _)| *manifest).collect();
    Bundle {
        manifests: bundled.collect(),
        files: files(&all),
    }
}

/// The hash of version 1, which nearly every note here has.
static GENESIS: LazyLock<Hash> = LazyLock::new(|| manifest().genesis());

pub(crate) fn genesis() -> Hash {
    *GENESIS
}

pub(crate) fn election() -> Election {
    Election::open(&bundle(&[(&manifest(), None)]), Fingerprint::of(genesis())).unwrap()
}

/// The version after `before`, otherwise the same.
pub(crate) fn next_version(before: &Manifest) -> Manifest {
    let mut next = before.clone();
    next.header.genesis = Some(genesis());
    next.version = before.version + 1;
    next.previous_hash = Some(sha256(before.text().as_bytes()));
    next
}

pub(crate) fn unit(id: &str) -> UnitId {
    UnitId::parse(id).unwrap()
}

pub(crate) fn groups() -> [GroupId; 2] {
    ["Biden", "Warren"].map(|group| GroupId::parse(group).unwrap())
}

/// A sheet with two groups. Only the ledger checks that they are the election's.
pub(crate) fn sheet() -> Worksheet {
    let people = || [30, 20].map(|n| People::new(n).unwrap());
    let delegates = [3, 2].map(|n| Delegates::new(n).unwrap());
    let alignments = Alignments {
        attendees: People::new(50).unwrap(),
        first: groups().into_iter().zip(people()).collect(),
        last: groups().into_iter().zip(people()).collect(),
        reported_delegates: groups().into_iter().zip(delegates).collect(),
        ties: Vec::new(),
    };
    alignments.into()
}

pub(crate) fn submission(unit_id: &str) -> Submission {
    Submission {
        header: header(Some(genesis())),
        unit: unit(unit_id),
        seq: 1,
        supersedes: None,
        channel: None,
        voucher: None,
        figures: Figures {
            worksheet: sheet(),
            evidence: Vec::new(),
        },
    }
}

/// The chair's report of P-1, signed.
pub(crate) fn report() -> SignedNote {
    sign(
        &Leaf::from(submission("P-1")).text(),
        &[slot_key("P-1", "a")],
    )
}

#[derive(Default)]
pub(crate) struct Log {
    /// The hashes of each level, from the left.
    nodes: [Vec<Hash>; 32],
    frontier: Frontier,
    entries: Vec<Vec<u8>>,
}

impl Nodes for Log {
    type Error = Infallible;

    fn node(&self, level: u8, index: u64) -> Result<Hash, Infallible> {
        Ok(self.nodes[usize::from(level)][usize::try_from(index).unwrap()])
    }
}

impl Log {
    /// A log with the manifest as leaf 0, then the entry, then other leaves up to this size.
    pub(crate) fn with_entry(entry: &[u8], size: u64) -> Self {
        let mut log = Self::default();
        log.push(sign_manifest(&manifest()).bytes());
        log.push(entry);
        for number in 2..size {
            log.push(format!("another leaf {number}").as_bytes());
        }
        log
    }

    pub(crate) fn push(&mut self, entry: &[u8]) {
        for node in self.frontier.push(leaf_hash(entry)) {
            self.nodes[usize::from(node.level)].push(node.hash);
        }
        self.entries.push(entry.to_vec());
    }

    pub(crate) fn checkpoint(&self, origin: &str) -> Checkpoint {
        Checkpoint {
            origin: Origin::parse(origin).unwrap(),
            size: self.frontier.size(),
            root: self.frontier.root(),
        }
    }

    pub(crate) fn receipt(&self, index: u64, signed: SignedCheckpoint) -> UnverifiedReceipt {
        let index = LeafIndex::new(index);
        let size = self.frontier.size();
        let entry = self.entries[usize::try_from(index.get()).unwrap()].clone();
        let proof = prove_inclusion(self, index, size).unwrap();
        UnverifiedReceipt::build(entry, index, proof, signed)
    }
}

pub(crate) const SIGNED_AT: u64 = 1_706_576_470;

/// A cosignature of a node of the election.
pub(crate) fn node_cosignature(checkpoint: &Checkpoint, node: &str) -> SignatureLine {
    cosigner_of(checkpoint.origin.as_str(), node).cosign(checkpoint, UnixSeconds::new(SIGNED_AT))
}

/// The checkpoint with a signature of n1's log key and with cosignatures of these nodes.
pub(crate) fn sign_checkpoint(checkpoint: &Checkpoint, nodes: &[&str]) -> SignedCheckpoint {
    let log = log_key_of(checkpoint.origin.as_str(), "n1").sign(&checkpoint.text());
    nodes.iter().fold(
        SignedCheckpoint::new(checkpoint.clone(), log),
        |signed, node| signed.with_line(node_cosignature(checkpoint, node)),
    )
}

/// The smallest valid receipt: leaf 1 of 13, one log signature, two of three nodes.
pub(crate) fn receipt() -> UnverifiedReceipt {
    let log = Log::with_entry(report().bytes(), 13);
    let checkpoint = log.checkpoint(ORIGIN);
    log.receipt(1, sign_checkpoint(&checkpoint, &["n2", "n3"]))
}
