//! A complete election from one seed: every key, the manifest with its files, and notes signed by any of its
//! people.
//!
//! Keys are derived from the seed and their own names, so anyone who knows both can derive them. Never use
//! them for a real election.

use std::collections::BTreeMap;

use caucus::{ElectionId, Roll, RollEntry, RollKind, Slot, SubmissionId, UnitId, Worksheet};
use drill::Random;
use receipt::leaf::{Figures, Role, Submission};
use receipt::{
    Authority, Bundle, BundledManifest, CountedFile, ElectionKind, Fingerprint, Header, Leaf,
    Manifest, NodeId, NodeLine, PersonKey, Policy, VersionStart, VoucherCode,
};
use tlog::{
    Checkpoint, CosignerKey, Hash, KeyName, LeafHash, Origin, SignedCheckpoint, SignedNote,
    SignerKey, TreeSize, UnixSeconds, b64, sha256,
};

use crate::night::{Night, Report};

const ELECTION: &str = "tally-2020";
const ORIGIN: &str = "tally.example/tally-2020";

/// The time that every note of a fixture states.
const SIGNED_AT: UnixSeconds = UnixSeconds::new(1_580_776_200);
const OPENS: UnixSeconds = UnixSeconds::new(1_580_774_400);
const CLOSES: UnixSeconds = UnixSeconds::new(1_580_799_600);

/// How many keys each role has; two of the authority's three sign.
const KEYS_PER_ROLE: [(Role, u8); 7] = [
    (Role::Admin, 2),
    (Role::Authority, 3),
    (Role::Observer, 2),
    (Role::Operator, 3),
    (Role::Publisher, 2),
    (Role::Registrar, 3),
    (Role::Reviewer, 2),
];
const AUTHORITY_THRESHOLD: u64 = 2;

/// A person whose key a fixture has.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum Person {
    /// A person of the manifest: a role and a number from 1.
    Staff(Role, u8),
    /// A person whose key is in the roll, by unit and slot.
    Unit(UnitId, Slot),
}

/// A night's election with all of its keys.
#[derive(Debug)]
pub struct Fixture {
    pub night: Night,
    pub election: ElectionId,
    /// The signed manifest, version 1.
    pub manifest_note: SignedNote,
    /// The parsed text of `manifest_note`.
    pub parsed_manifest: Manifest,
    /// Roll, roster, rules, receipt policy and final policy, as bytes.
    pub files: Vec<Vec<u8>>,
    seed: u64,
    cosigners: BTreeMap<u64, CosignerKey>,
}

impl Fixture {
    /// An election for this night with `nodes` nodes, named `n1` and so on. Its manifest says that it is a
    /// rehearsal.
    pub fn new(night: Night, nodes: u64, seed: u64) -> Self {
        let election = ElectionId::parse(ELECTION).expect("a token");
        let origin = Origin::parse_election(ORIGIN).expect("an origin");
        let keys = KeyDeriver { seed };
        let roll = keys.roll(&night);
        let cosigners: BTreeMap<u64, CosignerKey> = (1..=nodes)
            .map(|ordinal| (ordinal, keys.cosigner(&origin, ordinal)))
            .collect();
        let node_lines = cosigners.iter().map(|(ordinal, cosigner)| NodeLine {
            ordinal: *ordinal,
            id: node_id(*ordinal),
            log_key: keys.log(&origin).verifier().clone(),
            cosigner: cosigner.verifier().clone(),
        });
        let mut content = keys.manifest(&election, &origin, node_lines.collect());
        let files = [
            roll.to_string(),
            night.roster.to_string(),
            night.rules.to_string(),
            Policy::of_receipt_level(&content).to_string(),
            Policy::final_policy_file(&content),
        ];
        let hashes = files.each_ref().map(|file| sha256(file.as_bytes()));
        [
            content.roll.hash,
            content.roster.hash,
            content.rules_hash,
            content.receipt_policy_hash,
            content.final_policy_hash,
        ] = hashes;
        content.roll.count = to_u64(roll.line_count());
        content.roster.count = to_u64(night.roster.unit_count());
        let text = content.text();
        let signers = (1..=2).map(|number| keys.person(Role::Authority, number).sign(&text));
        let manifest = SignedNote::assemble(&text, signers.collect()).expect("a manifest's note");
        Self {
            night,
            election,
            manifest_note: manifest,
            parsed_manifest: content,
            files: files.map(String::into_bytes).into(),
            seed,
            cosigners,
        }
    }

    /// A small election: 20 units, three nodes.
    pub fn small() -> Self {
        Self::new(Night::small(20), 3, 2020)
    }

    /// The key of a person. For a person or unit that the election does not have, it is a stranger's key.
    pub fn key(&self, person: &Person) -> SignerKey {
        let keys = KeyDeriver { seed: self.seed };
        match person {
            Person::Staff(role, number) => keys.person(*role, *number),
            Person::Unit(unit, slot) => keys.chair(unit, *slot),
        }
    }

    /// The log's key, which all nodes share.
    pub fn log_key(&self) -> SignerKey {
        KeyDeriver { seed: self.seed }.log(&self.parsed_manifest.origin)
    }

    pub fn cosigner_key(&self, ordinal: u64) -> Option<&CosignerKey> {
        self.cosigners.get(&ordinal)
    }

    pub fn voucher(&self, unit: &UnitId) -> VoucherCode {
        KeyDeriver { seed: self.seed }.voucher(unit)
    }

    /// SHA-256 of the manifest's text.
    pub fn genesis(&self) -> Hash {
        self.manifest_note.text_hash()
    }

    /// The fingerprint that people pin.
    pub fn fingerprint(&self) -> Fingerprint {
        Fingerprint::of(self.genesis())
    }

    pub fn bundle(&self) -> Bundle {
        let files = self.files.iter();
        Bundle {
            manifests: vec![BundledManifest {
                note: self.manifest_note.clone(),
                leaf_index: None,
                receipt: None,
            }],
            files: files.map(|file| (sha256(file), file.clone())).collect(),
        }
    }

    /// A note's header. Its id is derived from `label`, so different words give a different id.
    pub fn header(&self, label: &str) -> Header {
        Header {
            election: self.election.clone(),
            genesis: Some(self.genesis()),
            id: KeyDeriver { seed: self.seed }.id(label),
            time: SIGNED_AT,
        }
    }

    /// The chair's first report, with the sheet of the night.
    pub fn first_report_note(&self, report: &Report) -> SignedNote {
        self.report_note(&report.unit, report.worksheet.clone(), 1, None)
    }

    /// A report with any sheet and place in its unit's chain, signed with the chair's key.
    pub fn report_note(
        &self,
        unit: &UnitId,
        worksheet: Worksheet,
        seq: u64,
        supersedes: Option<LeafHash>,
    ) -> SignedNote {
        let submission = Submission {
            header: self.header(&format!("{unit} {seq}")),
            unit: unit.clone(),
            seq,
            supersedes,
            channel: None,
            voucher: None,
            figures: Figures {
                worksheet,
                evidence: Vec::new(),
            },
        };
        let chair = Person::Unit(unit.clone(), Slot::A);
        self.sign(&Leaf::from(submission), &[chair])
    }

    /// Any leaf, signed by these people.
    pub fn sign(&self, leaf: &Leaf, signers: &[Person]) -> SignedNote {
        let text = leaf.text();
        let lines = signers.iter().map(|person| self.key(person).sign(&text));
        SignedNote::assemble(&text, lines.collect()).expect("a leaf's note")
    }

    /// A checkpoint as a node would publish it, cosigned by the nodes of these ordinals.
    pub fn checkpoint(&self, size: TreeSize, root: Hash, nodes: &[u64]) -> SignedCheckpoint {
        let checkpoint = Checkpoint {
            origin: self.parsed_manifest.origin.clone(),
            size,
            root,
        };
        let log_signature = self.log_key().sign(&checkpoint.text());
        let cosignatures: Vec<_> = nodes
            .iter()
            .filter_map(|ordinal| self.cosigner_key(*ordinal))
            .map(|key| key.cosign(&checkpoint, SIGNED_AT))
            .collect();
        let signed = SignedCheckpoint::new(checkpoint, log_signature);
        cosignatures
            .into_iter()
            .fold(signed, SignedCheckpoint::with_line)
    }
}

fn to_u64(number: usize) -> u64 {
    u64::try_from(number).expect("a file's length")
}

fn node_id(ordinal: u64) -> NodeId {
    NodeId::parse(&format!("n{ordinal}")).expect("a node's id")
}

/// Derives every key and id from the seed.
struct KeyDeriver {
    seed: u64,
}

impl KeyDeriver {
    fn bytes<const N: usize>(&self, purpose: &str) -> [u8; N] {
        Random::fork(self.seed, purpose).bytes()
    }

    fn id(&self, label: &str) -> SubmissionId {
        SubmissionId::from_bytes(self.bytes(&format!("id {label}")))
    }

    fn voucher(&self, unit: &UnitId) -> VoucherCode {
        VoucherCode::from_bytes(self.bytes(&format!("voucher {unit}")))
    }

    fn signer(&self, name: &str) -> SignerKey {
        let name = KeyName::parse(name).expect("a key's name");
        let seed = self.bytes(&format!("key {name}"));
        SignerKey::from_seed(name, seed)
    }

    fn chair(&self, unit: &UnitId, slot: Slot) -> SignerKey {
        self.signer(&format!("{ELECTION}/{unit}/{slot}"))
    }

    fn person(&self, role: Role, number: u8) -> SignerKey {
        self.signer(&format!("{ELECTION}/hq/{role}-{number}"))
    }

    fn log(&self, origin: &Origin) -> SignerKey {
        SignerKey::from_seed(origin.key_name().clone(), self.bytes("log"))
    }

    fn cosigner(&self, origin: &Origin, ordinal: u64) -> CosignerKey {
        let name = origin
            .cosigner_name(node_id(ordinal).as_str())
            .expect("a node's key name");
        CosignerKey::from_seed(name, self.bytes(&format!("cosigner {ordinal}")))
    }

    /// A roll with three keys and one voucher for each unit.
    fn roll(&self, night: &Night) -> Roll {
        let mut roll = Roll::default();
        for unit in night.roster.units() {
            let keys = Slot::ALL.map(|slot| RollKind::Key {
                slot,
                vkey: self.chair(&unit.id, slot).verifier().to_string(),
            });
            let voucher = RollKind::Voucher {
                hash: b64::encode_hash(&self.voucher(&unit.id).hash(&unit.id)),
            };
            for kind in keys.into_iter().chain([voucher]) {
                let unit = unit.id.clone();
                roll.insert(RollEntry { unit, kind }).expect("a new entry");
            }
        }
        roll
    }

    /// The manifest without the hashes of its files. They are filled in later, because the policies among the
    /// files depend on the keys in the manifest.
    fn manifest(&self, election: &ElectionId, origin: &Origin, nodes: Vec<NodeLine>) -> Manifest {
        let mut keys: Vec<PersonKey> = Vec::new();
        for (role, count) in KEYS_PER_ROLE {
            let role_keys = (1..=count).map(|number| PersonKey {
                role,
                key: self.person(role, number).verifier().clone(),
            });
            keys.extend(role_keys);
        }
        keys.sort_by_cached_key(|person| format!("{} {}", person.role, person.key));
        let authority = keys.iter().filter(|person| person.role == Role::Authority);
        let mut names: Vec<KeyName> = authority.map(|person| person.key.name().clone()).collect();
        names.sort();
        let placeholder = CountedFile {
            count: 0,
            hash: sha256(b""),
        };
        Manifest {
            header: Header {
                election: election.clone(),
                genesis: None,
                id: self.id("manifest"),
                time: SIGNED_AT,
            },
            version: 1,
            previous_hash: None,
            takes_effect: VersionStart::WithItsLeaf,
            kind: ElectionKind::Rehearsal,
            origin: origin.clone(),
            recovered_prefix: None,
            lost_versions: Vec::new(),
            authority: Authority {
                threshold: AUTHORITY_THRESHOLD,
                names,
            },
            keys,
            nodes,
            spares: Vec::new(),
            witnesses: Vec::new(),
            opens_at: OPENS,
            closes_at: CLOSES,
            receipt_policy_hash: placeholder.hash,
            final_policy_hash: placeholder.hash,
            roll: placeholder,
            roster: placeholder,
            rules_hash: placeholder.hash,
        }
    }
}
