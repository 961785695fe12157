//! Makes keys, files and a signed manifest from a plan.

use std::collections::BTreeMap;

use caucus::{ElectionId, Roll, RollEntry, RollKind, Roster, Slot, UnitId};
use cluster_client::random::Random;
use receipt::leaf::Role;
use receipt::{
    Bundle, BundledManifest, Fingerprint, Manifest, NodeId, NodeLine, PersonKey, VoucherCode,
};
use tlog::{CosignerKey, Hash, KeyName, Origin, SignedNote, SignerKey, UnixSeconds, b64};

use super::draft::{
    Files, ManifestParts, build_draft, check_recoverable, check_roster_fit, hash, roll_error,
};
use super::error::Error;
use super::plan::{NodePlan, Plan};
use super::size::check_roster_size;

/// How many people of each role are made: as many as must sign an act together, and one more if one may
/// be lost on the night.
const PEOPLE_PER_ROLE: [(Role, u8); 6] = [
    (Role::Admin, 2),
    (Role::Observer, 1),
    (Role::Operator, 4),
    (Role::Publisher, 2),
    (Role::Registrar, 3),
    (Role::Reviewer, 2),
];

const AUTHORITY_MEMBERS: u8 = 3;
const AUTHORITY_THRESHOLD: u64 = 2;

#[derive(derive_more::Debug)]
#[debug("Made({}, {fingerprint})", plan.election)]
pub struct KeyedElection {
    pub plan: Plan,
    /// The manifest, signed by the required number of the authority's members.
    pub manifest_note: SignedNote,
    pub parsed_manifest: Manifest,
    /// Everything a verifier needs.
    pub bundle: Bundle,
    /// SHA-256 of the manifest's text, which is in every note.
    pub genesis: Hash,
    /// The same hash in the form that verifiers and nodes pin.
    pub fingerprint: Fingerprint,
    /// The files the manifest names, as text.
    pub files: Files,
    pub people: BTreeMap<Role, Vec<SignerKey>>,
    pub units: BTreeMap<UnitId, UnitKeys>,
    pub nodes: Vec<NodeKeys>,
}

#[derive(Debug)]
pub struct UnitKeys {
    pub chair: SignerKey,
    /// The sealed spare.
    pub spare: SignerKey,
    pub secretary: SignerKey,
    /// Vouchers for reports by telephone. Each is valid for one report.
    pub vouchers: Vec<VoucherCode>,
}

#[derive(Debug)]
pub struct NodeKeys {
    /// Its number in consensus.
    pub ordinal: u64,
    pub id: NodeId,
    /// The log's own key, which signs checkpoints for the log. Every node has it.
    pub log_key: SignerKey,
    /// The node's own key, which cosigns checkpoints.
    pub cosigner: CosignerKey,
}

#[derive(Debug)]
pub struct Keys {
    /// By role, including the authority's.
    pub people: BTreeMap<Role, Vec<SignerKey>>,
    pub units: BTreeMap<UnitId, UnitKeys>,
    /// By ordinal.
    pub nodes: Vec<NodeKeys>,
}

/// People by role, each by the part after `hq/` in the name of the key.
pub type NamesByRole = BTreeMap<Role, Vec<String>>;

/// Makes an election. The same plan, random bytes and time give the same election.
pub fn make(
    plan: Plan,
    random: &mut impl Random,
    now: UnixSeconds,
) -> Result<KeyedElection, Error> {
    let names = PEOPLE_PER_ROLE.map(|(role, count)| {
        let names = (1..=count).map(|number| format!("{role}-{number}"));
        (role, names.collect())
    });
    make_with_people(plan, &NamesByRole::from(names), random, now)
}

/// Makes an election for these people; the authority's three are always named A1 to A3. It has a reader if it has an
/// embargo, and only then.
pub fn make_with_people(
    plan: Plan,
    names: &NamesByRole,
    random: &mut impl Random,
    now: UnixSeconds,
) -> Result<KeyedElection, Error> {
    check_roster_fit(&plan.roster, &plan.rules)?;
    let keys = Keys {
        people: make_people(&plan, names, random)?,
        units: make_unit_keys(&plan.election, &plan.roster, plan.vouchers_per_unit, random)?,
        nodes: make_nodes(&plan, random)?,
    };
    assemble(plan, keys, random, now)
}

/// Makes an election from existing keys, and signs its manifest.
pub fn assemble(
    plan: Plan,
    keys: Keys,
    random: &mut impl Random,
    now: UnixSeconds,
) -> Result<KeyedElection, Error> {
    let witnesses = plan.witnesses.iter();
    let parts = ManifestParts {
        election: plan.election.clone(),
        origin: plan.origin.clone(),
        kind: plan.kind,
        authority_threshold: AUTHORITY_THRESHOLD,
        people: public_keys(&keys.people),
        nodes: keys.nodes.iter().map(NodeKeys::manifest_line).collect(),
        spares: Vec::new(),
        witnesses: witnesses.map(|it| it.manifest_line.clone()).collect(),
        opens: plan.opens,
        closes: plan.closes,
        roster: plan.roster.clone(),
        rules: plan.rules.clone(),
        roll: make_roll(&keys.units)?,
    };
    let draft = build_draft(&parts, None, random.id(), now);
    check_recoverable(&draft.manifest)?;
    let text = draft.manifest.text();
    let signers = keys.people.get(&Role::Authority).into_iter().flatten();
    let signatures = signers
        .take(usize::try_from(AUTHORITY_THRESHOLD).unwrap_or(usize::MAX))
        .map(|key| key.sign(&text))
        .collect();
    let manifest = SignedNote::assemble(&text, signatures)?;
    receipt::Leaf::parse(&manifest).map_err(|error| Error::BadManifest(error.to_string()))?;
    let genesis = manifest.text_hash();
    let texts = draft.files.with_names();
    let bundle = Bundle {
        manifests: vec![BundledManifest {
            note: manifest.clone(),
            leaf_index: None,
            receipt: None,
        }],
        files: texts.map(|(_, text)| (hash(text), text.into())).into(),
    };
    Ok(KeyedElection {
        plan,
        bundle,
        manifest_note: manifest,
        parsed_manifest: draft.manifest,
        genesis,
        fingerprint: Fingerprint::of(genesis),
        files: draft.files,
        people: keys.people,
        units: keys.units,
        nodes: keys.nodes,
    })
}

fn make_people(
    plan: &Plan,
    names: &NamesByRole,
    random: &mut impl Random,
) -> Result<BTreeMap<Role, Vec<SignerKey>>, Error> {
    let mut people: BTreeMap<Role, Vec<SignerKey>> = BTreeMap::new();
    for number in 1..=AUTHORITY_MEMBERS {
        let key = new_signer(&format!("{}/authority/A{number}", plan.election), random)?;
        people.entry(Role::Authority).or_default().push(key);
    }
    let mut names = names.clone();
    if plan.rules.has_embargo() {
        let one_reader = || vec!["reader-1".to_owned()];
        names.entry(Role::Reader).or_insert_with(one_reader);
    } else {
        names.remove(&Role::Reader);
    }
    for (role, role_names) in &names {
        for name in role_names {
            let key = new_signer(&format!("{}/hq/{name}", plan.election), random)?;
            people.entry(*role).or_default().push(key);
        }
    }
    Ok(people)
}

pub fn make_unit_keys(
    election: &ElectionId,
    roster: &Roster,
    vouchers_per_unit: u8,
    random: &mut impl Random,
) -> Result<BTreeMap<UnitId, UnitKeys>, Error> {
    check_roster_size(roster, election.as_str(), vouchers_per_unit)?;
    let mut units = BTreeMap::new();
    for unit in roster.units() {
        let mut key = |slot: Slot| {
            let name = key_name(&format!("{election}/{}/{slot}", unit.id))?;
            Ok::<_, Error>(SignerKey::from_seed(name, random.card_seed()))
        };
        let keys = UnitKeys {
            chair: key(Slot::A)?,
            spare: key(Slot::B)?,
            secretary: key(Slot::S)?,
            vouchers: (0..vouchers_per_unit)
                .map(|_| VoucherCode::from_bytes(random.array()))
                .collect(),
        };
        units.insert(unit.id.clone(), keys);
    }
    Ok(units)
}

fn make_nodes(plan: &Plan, random: &mut impl Random) -> Result<Vec<NodeKeys>, Error> {
    let log_key = make_log_key(&plan.origin, random);
    let make_keys = |node| make_node_keys(&log_key, node, random);
    plan.nodes.iter().map(make_keys).collect()
}

/// Makes the key of the log of this origin, which each of its nodes and spares gets.
pub fn make_log_key(origin: &Origin, random: &mut impl Random) -> SignerKey {
    SignerKey::from_seed(origin.key_name().clone(), random.seed())
}

/// Makes the keys of a node: a copy of the log's key, and the node's own key for cosigning.
pub fn make_node_keys(
    log_key: &SignerKey,
    node: &NodePlan,
    random: &mut impl Random,
) -> Result<NodeKeys, Error> {
    let name = log_key.verifier().name();
    let cosigner = format!("{name}/{}", node.id);
    Ok(NodeKeys {
        ordinal: node.ordinal,
        id: node.id.clone(),
        log_key: SignerKey::from_seed(name.clone(), log_key.seed()),
        cosigner: CosignerKey::from_seed(key_name(&cosigner)?, random.seed()),
    })
}

impl NodeKeys {
    pub fn manifest_line(&self) -> NodeLine {
        NodeLine {
            ordinal: self.ordinal,
            id: self.id.clone(),
            log_key: self.log_key.verifier().clone(),
            cosigner: self.cosigner.verifier().clone(),
        }
    }
}

pub fn make_roll(units: &BTreeMap<UnitId, UnitKeys>) -> Result<Roll, Error> {
    let mut roll = Roll::default();
    for (unit, keys) in units {
        let slots = [
            (Slot::A, &keys.chair),
            (Slot::B, &keys.spare),
            (Slot::S, &keys.secretary),
        ];
        let key_entries = slots.into_iter().map(|(slot, key)| RollKind::Key {
            slot,
            vkey: key.verifier().to_string(),
        });
        let vouchers = keys.vouchers.iter().map(|voucher| RollKind::Voucher {
            hash: b64::encode_hash(&voucher.hash(unit)),
        });
        for kind in key_entries.chain(vouchers) {
            let unit = unit.clone();
            roll.insert(RollEntry { unit, kind })
                .map_err(|why| roll_error(&why))?;
        }
    }
    Ok(roll)
}

fn public_keys(people: &BTreeMap<Role, Vec<SignerKey>>) -> Vec<PersonKey> {
    let keys = people.iter().flat_map(|(&role, keys)| {
        let public = keys.iter().map(|key| key.verifier().clone());
        public.map(move |key| PersonKey { role, key })
    });
    keys.collect()
}

fn new_signer(name: &str, random: &mut impl Random) -> Result<SignerKey, Error> {
    Ok(SignerKey::from_seed(key_name(name)?, random.seed()))
}

fn key_name(name: &str) -> Result<KeyName, Error> {
    KeyName::parse(name)
        .map_err(|_| Error::BadInput(format!("`{name}` cannot be the name of a key")))
}

#[cfg(test)]
mod tests {
    use caucus::ElectionRules;
    use receipt::{Election, ElectionKind};
    use tlog::Origin;

    use super::*;
    use crate::small_roster;
    use cluster_client::random::SeededRandom;

    fn plan(units: u32) -> Plan {
        let rules = ElectionRules::iowa_2020();
        Plan {
            election: ElectionId::parse("desk").unwrap(),
            origin: Origin::parse_election("tally.example/desk").unwrap(),
            kind: ElectionKind::Rehearsal,
            roster: small_roster(units, &rules).unwrap(),
            rules,
            nodes: NodePlan::on_loopback(3, 7100).unwrap(),
            opens: UnixSeconds::new(100),
            closes: UnixSeconds::new(200),
            vouchers_per_unit: 3,
            witnesses: Vec::new(),
        }
    }

    fn test_election(seed: u64) -> KeyedElection {
        make(plan(9), &mut SeededRandom::new(seed), UnixSeconds::new(50)).unwrap()
    }

    /// These keys fit into a note, but leave too little room in it.
    #[test]
    fn make_with_people_refuses_manifest_without_room_for_recovery() {
        let operators = (1..=450).map(|number| format!("operator-{number}"));
        let names = NamesByRole::from([(Role::Operator, operators.collect())]);
        let random = &mut SeededRandom::new(1);
        let election = make_with_people(plan(9), &names, random, UnixSeconds::new(50));
        let message = election.err().unwrap().to_string();
        assert!(message.contains("a recovery needs"), "{message}");
    }

    #[test]
    fn a_made_election_opens_under_its_own_fingerprint_and_no_other() {
        let other = test_election(2);
        let election = test_election(1);
        assert!(Election::open(&election.bundle, election.fingerprint).is_ok());
        assert!(Election::open(&election.bundle, other.fingerprint).is_err());
    }

    #[test]
    fn the_same_seed_makes_the_same_election() {
        assert_eq!(
            test_election(1).manifest_note.bytes(),
            test_election(1).manifest_note.bytes()
        );
        assert_eq!(test_election(1).files, test_election(1).files);
        assert_ne!(
            test_election(1).manifest_note.bytes(),
            test_election(2).manifest_note.bytes()
        );
    }

    /// A verifier that pins the log's key before the night needs no other.
    #[test]
    fn all_nodes_have_the_logs_one_key() {
        let election = test_election(1);
        assert_eq!(
            election.parsed_manifest.log_key(),
            Some(election.nodes[2].log_key.verifier()),
            "{}",
            election.parsed_manifest.text()
        );
        let logs = election.files.receipt_policy.lines();
        assert_eq!(logs.filter(|line| line.starts_with("log ")).count(), 1);
    }

    #[test]
    fn every_unit_has_three_keys_and_its_vouchers_on_the_roll() {
        let election = test_election(1);
        let roll = Roll::parse(&election.files.roll).unwrap();
        assert_eq!(roll.keys().count(), 27);
        assert_eq!(roll.vouchers().count(), 27);
        for (unit, keys) in &election.units {
            let a = keys.chair.verifier().to_string();
            assert_eq!(roll.key(unit, Slot::A), Some(a.as_str()));
        }
    }

    #[test]
    fn make_refuses_rules_whose_largest_sheet_does_not_fit() {
        let mut text = ElectionRules::iowa_2020().to_string();
        let line = |n| format!("group zz-a-rather-long-name-{n} Group {n}\n");
        let groups = (10..60).map(line).collect::<Vec<_>>().concat();
        text = text.replace("group yang Andrew Yang\n", "");
        text = text.replace(
            "national district 1 ",
            &format!("{groups}national district 1 "),
        );
        let mut plan = plan(3);
        plan.rules = ElectionRules::parse(&text).unwrap();
        let error = make(plan, &mut SeededRandom::new(1), UnixSeconds::new(0)).unwrap_err();
        assert!(
            error.to_string().starts_with("the largest possible sheet"),
            "{error}"
        );
    }

    #[test]
    fn no_secret_shows_in_debug_output() {
        let election = test_election(1);
        let debug_text = format!("{election:?} {:?}", election.units.values().next());
        assert!(!debug_text.contains("PRIVATE"), "{debug_text}");
        assert!(
            !debug_text.contains(&election.units.values().next().unwrap().vouchers[0].to_string())
        );
    }
}
