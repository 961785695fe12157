//! A small election with every role, made anew for each test from fixed seeds: two counties, six
//! precincts, three satellites in two pools, the twelve groups of 2020.

use std::collections::BTreeMap;

use caucus::{
    Alignments, Delegates, ElectionId, ElectionRules, People, Reported, Roster, Slot, SubmissionId,
    UnitId, Worksheet,
};
use ledger::{Command, UnixMillis};
use receipt::leaf::{Channel, Evidence, Figures, MediaType, Role, Submission};
use receipt::{
    Authority, CountedFile, ElectionKind, Header, Leaf, Manifest, NodeId, NodeLine, PersonKey,
    Policy, VersionStart, VoucherCode,
};
use tlog::{CosignerKey, Hash, KeyName, Origin, SignedNote, SignerKey, UnixSeconds, sha256};

const ROSTER: &str = "\
precinct-tally/roster/v1
county C1 51 7 4 Adair
county C2 119 23 3 Polk
unit P-1 precinct C1 4 Adair 1
unit P-2 precinct C1 6 Adair 2
unit P-3 precinct C1 1 Adair 3
unit P-4 precinct C2 10 Polk 4
unit P-5 precinct C2 2 Polk 5
unit P-6 precinct C2 5 Polk 6
unit S-1 satellite CD1 Davenport
unit S-2 satellite CD1 Dubuque
unit S-3 satellite OOS Tucson
";

/// The groups whose counts a script gives, in this order. The others have 0.
const GROUPS: [&str; 4] = ["biden", "buttigieg", "sanders", "warren"];

/// The number of vouchers for each unit.
const VOUCHERS: u8 = 2;

/// The files and keys of a made-up election.
#[derive(Debug, Clone)]
pub(crate) struct Election {
    pub(crate) id: ElectionId,
    pub(crate) rules: ElectionRules,
    pub(crate) roster: Roster,
    pub(crate) manifest: Manifest,
    pub(crate) files: BTreeMap<Hash, Vec<u8>>,
}

impl Election {
    /// An election with this name. Another name gives other keys and another genesis.
    pub(crate) fn new(name: &str) -> Self {
        Self::with_roster(name, ROSTER)
    }

    /// An election with safeguards and a test line.
    pub(crate) fn with_safeguards(name: &str) -> Self {
        let county = "county canary 1 0 - Test line\nunit P-1";
        let roster = ROSTER.replace("unit P-1", county) + "unit canary precinct canary 1 Test\n";
        Self::with_rules(name, ElectionRules::iowa_2020().with_safeguards(), &roster)
    }

    /// An election with these units.
    pub(crate) fn with_roster(name: &str, roster: &str) -> Self {
        Self::with_rules(name, ElectionRules::iowa_2020(), roster)
    }

    /// An election with these rules and units.
    pub(crate) fn with_rules(name: &str, rules: ElectionRules, roster: &str) -> Self {
        let id = ElectionId::parse(name).unwrap();
        let roster = Roster::parse(roster).unwrap();
        let mut lines: Vec<String> = Vec::new();
        for unit in roster.units() {
            for slot in Slot::ALL {
                let key = chair_key(name, unit.id.as_str(), slot, 0);
                lines.push(format!("{} {slot} {}", unit.id, key.verifier()));
            }
            for number in 1..=VOUCHERS {
                let hash = tlog::b64::encode_hash(&voucher(number).hash(&unit.id));
                lines.push(format!("{} v {hash}", unit.id));
            }
        }
        lines.sort();
        let roll: String = lines.join("\n") + "\n";
        let mut manifest = first_manifest(&id, name);
        let mut files = BTreeMap::new();
        let mut bind = |text: String| {
            let hash = sha256(text.as_bytes());
            files.insert(hash, text.into_bytes());
            hash
        };
        manifest.rules_hash = bind(rules.to_string());
        let units = u64::try_from(roster.unit_count()).unwrap();
        manifest.roster = CountedFile {
            count: units,
            hash: bind(roster.to_string()),
        };
        let count = u64::try_from(lines.len()).unwrap();
        manifest.roll = CountedFile {
            count,
            hash: bind(roll),
        };
        manifest.receipt_policy_hash = bind(Policy::of_receipt_level(&manifest).to_string());
        manifest.final_policy_hash = bind(Policy::final_policy_file(&manifest));
        Self {
            id,
            rules,
            roster,
            manifest,
            files,
        }
    }

    pub(crate) fn first_command(&self) -> Command {
        self.manifest_command(&self.manifest, &["A1", "A2"])
    }

    /// A manifest version with all its files, signed by these people of its authority.
    pub(crate) fn manifest_command(&self, manifest: &Manifest, signers: &[&str]) -> Command {
        let text = manifest.text();
        let lines = signers
            .iter()
            .map(|name| authority_key(self.name(), name).sign(&text));
        let note = SignedNote::assemble(&text, lines.collect()).unwrap();
        let files = self.files.values().cloned().collect();
        Command::manifest(UnixMillis::new(1), note.bytes().to_vec(), files)
    }

    pub(crate) fn name(&self) -> &str {
        self.id.as_str()
    }

    pub(crate) fn genesis(&self) -> Hash {
        self.manifest.genesis()
    }

    /// The header of a note whose id is made of this word.
    pub(crate) fn header(&self, id: &str) -> Header {
        Header {
            election: self.id.clone(),
            genesis: Some(self.genesis()),
            id: note_id(id),
            time: UnixSeconds::new(1_706_576_460),
        }
    }

    /// A key by its name in scripts: `P-1/a`, `operator1`, `A1`. `P-1/a/2` is the second key made for that slot, and
    /// `person/7/x` is the key that browser x made for person 7 of headquarters.
    pub(crate) fn key(&self, key_name: &str) -> SignerKey {
        let parts: Vec<&str> = key_name.split('/').collect();
        match parts.as_slice() {
            [kind @ ("person" | "desk"), number, browser] => {
                browser_key(&format!("{}/{kind}/{number}", self.name()), browser)
            }
            [unit, slot] => chair_key(self.name(), unit, Slot::parse(slot).unwrap(), 0),
            [unit, slot, generation] => {
                let generation = generation.parse().unwrap();
                chair_key(self.name(), unit, Slot::parse(slot).unwrap(), generation)
            }
            [name] if name.starts_with('A') => authority_key(self.name(), name),
            [name] => person_key(self.name(), name),
            _ => panic!("unknown key `{key_name}`"),
        }
    }

    /// A leaf's note, signed by these keys.
    pub(crate) fn sign(&self, leaf: &Leaf, signers: &[&str]) -> SignedNote {
        let text = leaf.text();
        let lines = signers
            .iter()
            .map(|word| self.key(word).sign(&text))
            .collect();
        SignedNote::assemble(&text, lines).unwrap()
    }

    /// A sheet with these counts for the first groups, in both alignments. It has the delegates that the rules award.
    /// If the rules leave that open, the largest group gets them all.
    pub(crate) fn sheet(&self, unit: &UnitId, counts: &[u64]) -> Worksheet {
        let unit = self.roster.unit(unit).unwrap();
        let count_of = |group: &str| {
            let group_index = GROUPS.iter().position(|name| *name == group);
            group_index
                .and_then(|group_index| counts.get(group_index))
                .copied()
                .unwrap_or(0)
        };
        let groups = || self.rules.groups().iter().map(|group| group.id.clone());
        let people = || {
            groups().map(|group| {
                let count = count_of(group.as_str());
                (group, People::new(count).unwrap())
            })
        };
        let mut alignments = Alignments {
            attendees: People::new(counts.iter().sum()).unwrap(),
            first: people().collect(),
            last: people().collect(),
            reported_delegates: Reported::default(),
            ties: Vec::new(),
        };
        let delegate_count = caucus::delegates_to_elect(&self.rules, unit, alignments.attendees);
        let mut award: BTreeMap<_, _> = groups()
            .map(|group| (group, Delegates::default()))
            .collect();
        if let caucus::Award::Settled {
            by_group: delegates,
            ..
        } = caucus::award(&self.rules, unit, &alignments.clone().into())
        {
            award.extend(delegates);
        } else if counts.iter().any(|count| *count > 0) {
            let largest = groups()
                .max_by_key(|group| count_of(group.as_str()))
                .unwrap();
            award.insert(largest, delegate_count);
        }
        alignments.reported_delegates = Reported::new(award);
        alignments.into()
    }

    /// A first submission, unsigned.
    pub(crate) fn submission(&self, id: &str, unit: &str, counts: &[u64]) -> Submission {
        let unit = UnitId::parse(unit).unwrap();
        Submission {
            header: self.header(id),
            seq: 1,
            supersedes: None,
            channel: None,
            voucher: None,
            figures: Figures {
                worksheet: self.sheet(&unit, counts),
                evidence: Vec::new(),
            },
            unit,
        }
    }

    /// A first submission, signed by the unit's chair.
    pub(crate) fn report(&self, id: &str, unit: &str, counts: &[u64]) -> SignedNote {
        let submission = self.submission(id, unit, counts);
        self.sign(&submission.into(), &[&format!("{unit}/a")])
    }
}

/// A command with this note, at a fixed time.
pub(crate) fn note_command(note: &SignedNote) -> Command {
    Command::note(UnixMillis::new(1_000), note.bytes())
}

/// The n-th voucher of any unit; its hash differs from unit to unit.
pub(crate) fn voucher(number: u8) -> VoucherCode {
    VoucherCode::from_bytes([number; 10])
}

pub(crate) fn photograph() -> Evidence {
    Evidence {
        hash: sha256(b"a photograph"),
        media_type: MediaType::parse("image/jpeg").unwrap(),
        byte_count: 12,
    }
}

/// The note id for a word in a script.
pub(crate) fn note_id(word: &str) -> SubmissionId {
    let bytes = *sha256(word.as_bytes()).as_bytes();
    SubmissionId::from_bytes(*bytes.first_chunk().unwrap())
}

pub(crate) fn channel(word: &str) -> Channel {
    Channel::parse(word).unwrap()
}

fn seed(words: &str) -> [u8; 32] {
    *sha256(words.as_bytes()).as_bytes()
}

fn chair_key(election: &str, unit: &str, slot: Slot, generation: u64) -> SignerKey {
    let name = format!("{election}/{unit}/{slot}");
    SignerKey::from_seed(
        KeyName::parse(&name).unwrap(),
        seed(&format!("{name} {generation}")),
    )
}

fn browser_key(name: &str, browser: &str) -> SignerKey {
    let seed = sha256(format!("{name} {browser}").as_bytes());
    SignerKey::from_seed(KeyName::parse(name).unwrap(), *seed.as_bytes())
}

fn person_key(election: &str, person: &str) -> SignerKey {
    let name = format!("{election}/hq/{person}");
    SignerKey::from_seed(KeyName::parse(&name).unwrap(), seed(&name))
}

fn authority_key(election: &str, name: &str) -> SignerKey {
    let full_name = format!("authority.example/{name}");
    let seed = seed(&format!("{election} {full_name}"));
    SignerKey::from_seed(KeyName::parse(&full_name).unwrap(), seed)
}

/// Two or three people for every role.
fn people(election: &str) -> Vec<PersonKey> {
    let mut keys: Vec<PersonKey> = Vec::new();
    for (role, count) in [
        (Role::Admin, 2),
        (Role::Observer, 1),
        (Role::Operator, 3),
        (Role::Publisher, 2),
        (Role::Registrar, 2),
        (Role::Reviewer, 2),
    ] {
        for number in 1..=count {
            let key = person_key(election, &format!("{role}{number}"));
            keys.push(PersonKey {
                role,
                key: key.verifier().clone(),
            });
        }
    }
    keys
}

/// The manifest without its files.
fn first_manifest(id: &ElectionId, name: &str) -> Manifest {
    let origin = Origin::parse_election(&format!("tally.example/{name}")).unwrap();
    let mut keys = people(name);
    let authority: Vec<_> = ["A1", "A2", "A3"]
        .iter()
        .map(|person| authority_key(name, person).verifier().clone())
        .collect();
    let names = authority.iter().map(|key| key.name().clone()).collect();
    keys.extend(authority.into_iter().map(|key| PersonKey {
        role: Role::Authority,
        key,
    }));
    keys.sort_by_key(|person| format!("{} {}", person.role, person.key));
    let placeholder = CountedFile {
        count: 0,
        hash: sha256(b""),
    };
    Manifest {
        header: Header {
            election: id.clone(),
            genesis: None,
            id: note_id("manifest"),
            time: UnixSeconds::new(1_706_000_000),
        },
        version: 1,
        previous_hash: None,
        takes_effect: VersionStart::WithItsLeaf,
        kind: ElectionKind::Rehearsal,
        recovered_prefix: None,
        lost_versions: Vec::new(),
        authority: Authority {
            threshold: 2,
            names,
        },
        keys,
        nodes: (1..=3).map(|ordinal| node_line(&origin, ordinal)).collect(),
        spares: vec![node_line(&origin, 4)],
        witnesses: Vec::new(),
        opens_at: UnixSeconds::new(1_706_576_400),
        closes_at: UnixSeconds::new(1_706_590_800),
        receipt_policy_hash: placeholder.hash,
        final_policy_hash: placeholder.hash,
        roll: placeholder,
        roster: placeholder,
        rules_hash: placeholder.hash,
        origin,
    }
}

pub(crate) fn node_line(origin: &Origin, ordinal: u64) -> NodeLine {
    let id = format!("n{ordinal}");
    let log = seed(&format!("{} {id} log", origin.as_str()));
    let cosigner = seed(&format!("{} {id} cosigner", origin.as_str()));
    NodeLine {
        ordinal,
        log_key: SignerKey::from_seed(origin.key_name().clone(), log)
            .verifier()
            .clone(),
        cosigner: CosignerKey::from_seed(origin.cosigner_name(&id).unwrap(), cosigner)
            .verifier()
            .clone(),
        id: NodeId::parse(&id).unwrap(),
    }
}
