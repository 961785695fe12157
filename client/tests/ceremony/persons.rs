//! Searches what one person can do in the election that setup makes, with all the files and cards that she has ever held.
//! `docs/guarantees.md` must say the same.

use std::collections::{BTreeSet, VecDeque};
use std::fs;

use caucus::{Standing, UnitId};
use files::keyfile;
use ledger::{
    CachedValue, Command, Fault, Memory, Release, RuleLevel, Table, Tables, UnixMillis, Value,
    View, Visit,
};
use receipt::leaf::{KeyPurpose, Role};
use receipt::{Leaf, Policy, RecoveredPrefix};
use tlog::{
    CosignerKey, Hash, KeyName, LeafHash, Origin, SignatureLine, SignedNote, SignerKey,
    VerifierKey, b64, sha256,
};

use super::steps::CeremonyStage;

const SETUP: &str = "election setup list.csv --night vote --contests contests.csv --election poll \
    --time-zone UTC --opens 2099-01-31T19:00 --pages report.example --machines 127.0.9.1,127.0.9.2,127.0.9.3 \
    --holder Ana --holder Ben --holder Cleo --passphrases here --yes";
const CONTESTS: &str =
    "contest,name,candidate\ngov,Governor,Ash\ngov,Governor,Elm\nlevy,Levy,Yes\nlevy,Levy,No\n";
const UNIT: &str = "alder-north";

type Keys = Vec<(KeyPurpose, VerifierKey)>;

/// A state that takes every signature as valid. The search signs only with keys that a person holds.
#[derive(Clone)]
struct Night {
    state: Memory,
    genesis: Hash,
}

impl Tables for Night {
    fn read(&self, table: Table, key: &[u8]) -> Result<Option<Value>, Fault> {
        self.state.read(table, key)
    }

    fn scan(&self, table: Table, prefix: &[u8], visit: Visit<'_>) -> Result<(), Fault> {
        self.state.scan(table, prefix, visit)
    }

    fn accepts(&self, _: &VerifierKey, _: &str, _: &SignatureLine) -> bool {
        true
    }

    fn recall(&self, hash: &Hash) -> Option<CachedValue> {
        self.state.recall(hash)
    }
}

/// What the public sees of the precinct and the night.
#[derive(Debug, Clone, PartialEq, Eq)]
struct PublicState {
    votes: Option<Vec<u64>>,
    standing: Standing,
    is_published: bool,
    is_closed: bool,
    /// The certification's leaf, and whether the result was corrected since.
    certification: Option<(u64, bool)>,
}

fn unit() -> UnitId {
    UnitId::parse(UNIT).unwrap()
}

fn base64_of(hash: LeafHash) -> String {
    b64::encode_hash(hash.as_hash())
}

/// `None` without a key.
fn fake_signed_note(text: &str, keys: &[&VerifierKey]) -> Option<SignedNote> {
    let lines = keys.iter().map(|key| SignatureLine {
        name: key.name().clone(),
        id: key.id(),
        body: vec![0; 64],
    });
    SignedNote::assemble(text, lines.collect()).ok()
}

impl Night {
    fn begin(manifest: String, files: Vec<Vec<u8>>) -> Self {
        let mut state = Memory::new();
        let start = Command::manifest(UnixMillis::new(1), manifest, files);
        state.absorb(ledger::apply(&state, &start).unwrap().1);
        state.absorb(ledger::raise_rule_level(&state, RuleLevel::NEWEST).unwrap());
        let genesis = View::new(&state).genesis().unwrap().unwrap();
        Self { state, genesis }
    }

    fn public_state(&self) -> PublicState {
        let view = View::new(self);
        let figures = view
            .head(&unit())
            .unwrap()
            .and_then(|it| view.figures_of(&it).unwrap());
        PublicState {
            votes: figures.map(|it| it.cells().iter().map(|(_, votes)| *votes).collect()),
            standing: view.standing(&unit()).unwrap(),
            is_published: view.release_of(&unit()).unwrap() == Some(Release::Released),
            is_closed: view.first_close().unwrap().is_some(),
            certification: view
                .certification()
                .unwrap()
                .map(|it| (it.leaf.get(), it.has_changed_since)),
        }
    }

    /// The lines of a sheet of 100 ballots, on which Ash has these votes and the levy has 70.
    fn sheet(&self, ash: u64) -> String {
        let rules = View::new(self).rules().unwrap().unwrap();
        let lines = rules.cells().map(|cell| {
            let name = format!(
                "{} {}",
                cell.column,
                cell.group.as_ref().map_or("-", caucus::GroupId::as_str)
            );
            let votes = [
                ("ballots -", 100),
                ("gov.ash", ash),
                ("gov.elm", 100 - ash),
                ("-yes", 70),
                ("-no", 30),
            ];
            let votes = votes.iter().find(|(end, _)| name.ends_with(end));
            format!("cell {name} {}\n", votes.map_or(0, |it| it.1))
        });
        lines.collect::<BTreeSet<_>>().into_iter().collect()
    }

    /// The acts that can be written in this state, each with a name, its kind and its lines.
    #[expect(clippy::too_many_lines, reason = "one table of all acts")]
    fn acts(&self) -> Vec<(&'static str, &'static str, String)> {
        let view = View::new(self);
        let precinct = view.unit(&unit()).unwrap().unwrap();
        let true_cells = self.sheet(60);
        let false_cells = self.sheet(10);
        let head = view.head(&unit()).unwrap();
        let (seq, head_hash) = head.map_or_else(
            || (1, "-".to_owned()),
            |it| (it.seq + 1, base64_of(it.hash)),
        );
        let report = |channel_line, cells| {
            format!("unit {UNIT}\nseq {seq}\nsupersedes {head_hash}\n{channel_line}{cells}")
        };
        let entry = |cells| format!("unit {UNIT}\nchannel paper\n{cells}");
        let about_head = |lines: &str| format!("unit {UNIT}\nof {head_hash}\n{lines}reason test\n");
        let mut acts = vec![
            ("report", "submission", report("", &true_cells)),
            ("false report", "submission", report("", &false_cells)),
            (
                "call",
                "submission",
                report("channel phone\n", &false_cells),
            ),
            ("entry", "attest", entry(&true_cells)),
            ("false entry", "attest", entry(&false_cells)),
            (
                "adopt",
                "recanvass",
                format!("unit {UNIT}\n{false_cells}adopt yes\nreason test\n"),
            ),
            (
                "recount",
                "recount",
                format!("unit {UNIT}\n{false_cells}adopt no\nreason test\n"),
            ),
            (
                "adopt a recount",
                "recount",
                format!("unit {UNIT}\n{false_cells}adopt yes\nreason test\n"),
            ),
            ("publish", "publish", "scope all\nreason test\n".to_owned()),
            ("withhold", "hold", "scope all\nreason test\n".to_owned()),
            ("close", "close", "reason test\n".to_owned()),
            (
                "withdraw",
                "roster",
                "withdraw gov.ash\nreason test\n".to_owned(),
            ),
            (
                "rename",
                "amend",
                "edit group gov.ash Oak\nreason test\n".to_owned(),
            ),
        ];
        if head.is_some() {
            acts.push(("hold", "review", about_head("decision hold\n")));
            acts.push(("void", "void", about_head("")));
            acts.push(("dispute", "dispute", about_head("cell votes gov.ash 10\n")));
            let cells = format!("was votes gov.ash 60\nwas votes gov.elm 40\n{false_cells}");
            acts.push(("correct", "correction", about_head(&cells)));
        }
        for dispute in precinct.disputes.iter().filter(|it| it.answer.is_none()) {
            let hash = base64_of(dispute.leaf.hash);
            for word in ["yes", "no"] {
                acts.push((
                    "answer",
                    "answer",
                    format!("to {hash}\nupheld {word}\nreason test\n"),
                ));
            }
        }
        let findings: BTreeSet<_> = precinct
            .review_codes
            .iter()
            .map(|it| format!("finding {it}\n"))
            .collect();
        if !findings.is_empty() {
            let findings: String = findings.into_iter().collect();
            acts.push((
                "accept",
                "review",
                about_head(&format!("decision accept\n{findings}")),
            ));
        }
        let records = precinct.other_records.iter().map(|it| it.leaf.index);
        for index in records
            .chain(precinct.attests.iter().map(|it| it.leaf))
            .filter(|_| head.is_some())
        {
            let hash = base64_of(tlog::leaf_hash(&view.leaf(index).unwrap().unwrap()));
            acts.push((
                "take",
                "review",
                about_head(&format!("decision take\ntakes {hash}\n")),
            ));
        }
        let totals = view.newest_totals().unwrap();
        acts.extend(totals.map(|it| ("certify", "close", format!("reason {}\n", it.reason()))));
        acts
    }

    fn leaf(&self, kind: &str, lines: &str) -> Leaf {
        let view = View::new(self);
        let size = view.tree_size().unwrap().get();
        let genesis = b64::encode_hash(&self.genesis);
        let time = view.opening_time().unwrap().unwrap().get() + size;
        let text = format!(
            "precinct-tally/{kind}/v1\nelection poll\ngenesis {genesis}\nid {size:032x}\ntime {time}\n{lines}"
        );
        let leaf = Leaf::parse_text(&text).unwrap_or_else(|error| panic!("{error}: {text}"));
        let known_leaf = view.leaf_to_name(&leaf, &[]).unwrap();
        leaf.naming_seen_leaf(&known_leaf.hash)
    }

    /// The state after an act, if it is recorded.
    fn after_leaf(&self, leaf: &Leaf, keys: &[&VerifierKey]) -> Option<Self> {
        let note = fake_signed_note(&leaf.text(), keys)?;
        let time = UnixMillis::new(1_000 * leaf.header().unwrap().time.get());
        self.apply(&Command::note(time, note.bytes()))
    }

    fn apply(&self, command: &Command) -> Option<Self> {
        let (outcome, changes) = ledger::apply(self, command).unwrap();
        outcome.leaf()?;
        let mut next = self.clone();
        next.state.absorb(changes);
        Some(next)
    }

    /// The state after a recovery on new machines, if these keys can sign it.
    fn after_recovery(&self, keys: &Keys) -> Option<Self> {
        let view = View::new(self);
        let size = view.tree_size().unwrap();
        let mut manifest = view.manifest_at(size).unwrap().unwrap();
        manifest.previous_hash = Some(sha256(manifest.text().as_bytes()));
        manifest.version += 1;
        manifest.header = self
            .leaf("close", "reason test\n")
            .header()
            .unwrap()
            .clone();
        let new_origin =
            Origin::parse_election(&format!("tally.example/poll/r{}", manifest.version)).unwrap();
        manifest.recovered_prefix = Some(RecoveredPrefix {
            origin: std::mem::replace(&mut manifest.origin, new_origin),
            size,
            root: view.root().unwrap(),
        });
        manifest.spares.clear();
        for node in &mut manifest.nodes {
            let seed = |use_of_key| {
                *sha256(format!("{} {} {use_of_key}", manifest.version, node.id).as_bytes())
                    .as_bytes()
            };
            let cosigner = manifest.origin.cosigner_name(node.id.as_str()).unwrap();
            let log = SignerKey::from_seed(manifest.origin.key_name().clone(), seed("log"));
            node.cosigner = CosignerKey::from_seed(cosigner, seed("cosigner"))
                .verifier()
                .clone();
            node.log_key = log.verifier().clone();
        }
        let policies = [
            Policy::of_receipt_level(&manifest).to_string(),
            Policy::final_policy_file(&manifest),
        ];
        [manifest.receipt_policy_hash, manifest.final_policy_hash] =
            policies.each_ref().map(|text| sha256(text.as_bytes()));
        let authority = keys
            .iter()
            .filter(|(purpose, _)| *purpose == KeyPurpose::Role(Role::Authority));
        let authority: Vec<_> = authority.map(|(_, key)| key).collect();
        let note = fake_signed_note(&manifest.text(), &authority)?;
        let files = policies.map(String::into_bytes).into();
        self.apply(&Command::manifest(
            UnixMillis::new(1_000 * manifest.header.time.get()),
            note.bytes(),
            files,
        ))
    }

    /// The states after each act with this name, signed with any one or two of these keys.
    fn next_states(&self, keys: &Keys, name: Option<&str>) -> Vec<Self> {
        let mut states = Vec::new();
        if name.is_none_or(|name| name == "recover") {
            states.extend(self.after_recovery(keys));
        }
        for (_, kind, lines) in self
            .acts()
            .into_iter()
            .filter(|it| name.is_none_or(|name| name == it.0))
        {
            let leaf = self.leaf(kind, &lines);
            let allowed_keys = keys
                .iter()
                .filter(|(purpose, _)| leaf.signers().allows(leaf.unit(), purpose));
            let allowed_keys: Vec<_> = allowed_keys.map(|(_, key)| key).collect();
            for (at, key) in allowed_keys.iter().enumerate() {
                let pairs = allowed_keys[at + 1..]
                    .iter()
                    .map(|other| vec![*key, *other]);
                let signers = [vec![*key]].into_iter().chain(pairs);
                states.extend(signers.filter_map(|it| self.after_leaf(&leaf, &it)));
            }
        }
        states
    }

    fn after_act(&self, keys: &Keys, name: &str) -> Self {
        let next = self.next_states(keys, Some(name)).into_iter().next();
        next.unwrap_or_else(|| panic!("`{name}` was refused"))
    }

    /// Tells the states apart that allow different acts.
    fn state_key(&self) -> String {
        let precinct = View::new(self).unit(&unit()).unwrap().unwrap();
        let records = View::new(self).open_records_of(&precinct.unit).unwrap();
        let records: BTreeSet<_> = records.iter().map(|it| it.kind.to_string()).collect();
        let entries =
            [precinct.other_records.len(), precinct.attests.len()].map(|count| count.min(1));
        let observation = PublicState {
            certification: self
                .public_state()
                .certification
                .map(|(_, is_corrected)| (0, is_corrected)),
            ..self.public_state()
        };
        format!(
            "{observation:?} {:?} {records:?} {entries:?}",
            precinct.review_codes
        )
    }
}

/// An election after its start, and what people hold.
struct Election {
    night: Night,
    holders: [Keys; 3],
    cards: Keys,
    canary: Keys,
    observer: Keys,
}

impl Election {
    fn from_setup() -> Self {
        let stage = CeremonyStage::new();
        stage.write("list.csv", "County,Precinct\nAlder,North\nAlder,South\n");
        stage.write("contests.csv", CONTESTS);
        fs::create_dir(stage.path("here")).unwrap();
        for owner in ["ana", "ben", "cleo", "machines"] {
            stage.write(&format!("here/{owner}"), &format!("the words of {owner}\n"));
        }
        stage.tally(SETUP);
        let paths = |folder: &str| {
            fs::read_dir(stage.path(folder))
                .unwrap()
                .map(|it| it.unwrap().path())
        };
        let holders = ["ana", "ben", "cleo"].map(|name| {
            let keys = paths(&format!("live/holders/{name}")).filter_map(|file| {
                let role = Role::parse(file.file_stem()?.to_str()?)?;
                Some((
                    KeyPurpose::Role(role),
                    keyfile::read(&file).unwrap().verifier().clone(),
                ))
            });
            keys.collect::<Keys>()
        });
        let roll = stage.text("live/sealed/roll.txt");
        let roll = roll.lines().filter_map(|line| {
            let [unit, slot, key] = line.split(' ').collect::<Vec<_>>().try_into().ok()?;
            let unit = UnitId::parse(unit).ok()?;
            let slot = caucus::Slot::parse(slot)?;
            let key = VerifierKey::parse(key).unwrap();
            Some((KeyPurpose::Slot { unit, slot }, key))
        });
        let (canary, mut cards): (Keys, Keys) =
            roll.partition(|(_, key)| key.name().as_str().contains("/canary/"));

        let files = paths("live/bundle").filter_map(|file| fs::read(file).ok());
        let mut night = Night::begin(stage.text("live/ceremony/manifest.note"), files.collect());
        let registrars = holders[..2]
            .iter()
            .flatten()
            .filter(|(purpose, _)| *purpose == KeyPurpose::Role(Role::Registrar));
        let registrars: Vec<_> = registrars.map(|(_, key)| key).collect();
        let mut enrol = |role: Role, name: &str| {
            let seed = *sha256(name.as_bytes()).as_bytes();
            let key = SignerKey::from_seed(KeyName::parse(name).unwrap(), seed);
            let key = key.verifier().clone();
            let enrolment = night.leaf("enrol", &format!("role {role}\nvkey {key}\nreason card\n"));
            night = night.after_leaf(&enrolment, &registrars).unwrap();
            (KeyPurpose::Role(role), key)
        };
        for (number, row) in stage.text("live/staff.csv").lines().enumerate().skip(1) {
            let role = row.split_once(',').unwrap().1;
            let role = Role::parse(&role.replace("supervisor", "operator"));
            cards.extend(role.map(|it| enrol(it, &format!("poll/person/{number}"))));
        }
        Self {
            observer: vec![enrol(Role::Observer, "poll/campaign")],
            night,
            holders,
            cards,
            canary,
        }
    }

    fn card(&self, slot: &str) -> Keys {
        let keys = self
            .cards
            .iter()
            .filter(|(_, key)| key.name().as_str() == format!("poll/{UNIT}/{slot}"));
        keys.cloned().collect()
    }

    /// What these keys can do, in the words of the manual.
    fn powers_of(&self, keys: &Keys) -> BTreeSet<&'static str> {
        let two_holders = self.holders[1..].concat();
        let reported = self.night.after_act(&self.card("a"), "report");
        let confirmed = reported.after_act(&self.card("s"), "entry");
        let published = confirmed.after_act(&two_holders, "publish");
        let certified = published
            .after_act(&two_holders, "close")
            .after_act(&two_holders, "certify");
        let starts = [
            (
                reported.after_act(&self.card("s"), "false entry"),
                "decide between two other people who differ",
            ),
            (self.night.clone(), "report for a precinct"),
            (reported, "replace a report"),
            (
                confirmed.after_act(&two_holders, "recover"),
                "replace confirmed figures",
            ),
            (
                confirmed.after_act(&two_holders, "recount"),
                "replace confirmed figures",
            ),
            (confirmed, "replace confirmed figures"),
            (published, "replace confirmed figures"),
            (
                certified.after_act(&two_holders, "recover"),
                "change a certified result",
            ),
            (
                certified.after_act(&self.observer, "dispute"),
                "change a certified result",
            ),
            (
                certified.after_act(&two_holders, "recount"),
                "change a certified result",
            ),
            (certified, "change a certified result"),
        ];
        starts
            .iter()
            .flat_map(|(start, change)| search_powers(start, keys, change))
            .collect()
    }
}

/// The powers that paths from `start` show. `change` names the power to change its figures.
fn search_powers(start: &Night, keys: &Keys, change: &'static str) -> BTreeSet<&'static str> {
    let max_depth = if std::env::var_os("TALLY_NIGHTLY").is_some() {
        4
    } else {
        3
    };
    let first = start.public_state();
    let mut powers = BTreeSet::new();
    let mut queue = VecDeque::from([(start.clone(), 0)]);
    let mut visited = BTreeSet::new();
    while let Some((night, depth)) = queue.pop_front() {
        let before = night.public_state();
        for next in night.next_states(keys, None) {
            let now = next.public_state();
            let has_become = |standing| now.standing == standing && before.standing != standing;
            let is_other_result =
                (now.certification, now.is_published) != (first.certification, first.is_published);
            let found = [
                (
                    change,
                    now.votes != first.votes || first.certification.is_some() && is_other_result,
                ),
                (
                    "certify",
                    now.certification.map(|it| it.0) > first.certification.map(|it| it.0),
                ),
                ("confirm a report", has_become(Standing::Confirmed)),
                (
                    "put a precinct under review",
                    has_become(Standing::UnderReview),
                ),
                ("publish", now.is_published && !before.is_published),
                ("withhold", before.is_published && !now.is_published),
                ("close the night", now.is_closed && !before.is_closed),
            ];
            powers.extend(
                found
                    .into_iter()
                    .filter_map(|(power, is_found)| is_found.then_some(power)),
            );
            if depth + 1 < max_depth && visited.insert(next.state_key()) {
                queue.push_back((next, depth + 1));
            }
        }
    }
    powers
}

/// The bold words in a person's row of the manual.
fn stated_powers(person: &str) -> BTreeSet<&'static str> {
    let mut rows = include_str!("../../../docs/guarantees.md").lines();
    let row = rows
        .find(|row| row.starts_with(&format!("| {person} |")))
        .unwrap();
    row.split("**").skip(1).step_by(2).collect()
}

#[test]
fn no_person_changes_a_certified_result_and_the_manual_names_all_else() {
    let election = Election::from_setup();
    let organiser = [&election.cards[..], &election.canary].concat();
    let holder = &election.holders[0];
    let certifying_powers = BTreeSet::from(["certify", "change a certified result"]);
    for (person, keys) in [
        ("the person who prints", &election.cards),
        ("the organiser", &organiser),
        ("a key holder", holder),
    ] {
        let powers = election.powers_of(keys);
        assert!(
            powers.is_disjoint(&certifying_powers),
            "{person}: {powers:?}"
        );
        assert_eq!(powers, stated_powers(person), "{person}");
    }
    assert_eq!(election.powers_of(&election.observer), BTreeSet::new());
    let joint_powers = election.powers_of(&[&organiser[..], holder].concat());
    assert!(
        joint_powers.is_disjoint(&certifying_powers),
        "a key holder who prints: {joint_powers:?}"
    );
    let two_holders = election.powers_of(&election.holders[..2].concat());
    assert!(
        two_holders.is_superset(&certifying_powers),
        "{two_holders:?}"
    );
}

#[test]
fn a_call_without_a_code_stays_unconfirmed_and_yields_to_every_report() {
    let election = Election::from_setup();
    let cards = &election.cards;
    let chair = &election.card("a");
    let operators = cards
        .iter()
        .filter(|(purpose, _)| *purpose == KeyPurpose::Role(Role::Operator));
    let operators: Vec<_> = operators.map(|(_, key)| key).take(2).collect();
    let (_, kind, lines) = election
        .night
        .acts()
        .into_iter()
        .find(|(name, ..)| *name == "call")
        .unwrap();
    let call = election.night.leaf(kind, &lines);
    assert!(election.night.after_leaf(&call, &operators).is_none());

    // A stranger has called first, and has fooled two reviewers. The chair's phone has not seen that.
    let after_false_call = election.night.after_act(cards, "call");
    let (_, kind, lines) = election.night.acts().swap_remove(0);
    let after_false_entry = after_false_call.after_act(&election.holders[0], "false entry");
    let after_acceptance = after_false_call
        .after_act(cards, "hold")
        .after_act(cards, "accept");
    for night in [&after_false_call, &after_false_entry, &after_acceptance] {
        assert_eq!(night.public_state().standing, Standing::ReportedOnce);
        let reported = night
            .after_leaf(&night.leaf(kind, &lines), &[&chair[0].1])
            .unwrap();
        assert_eq!(
            reported.public_state().votes,
            election
                .night
                .after_act(chair, "report")
                .public_state()
                .votes
        );
        assert!(reported.next_states(cards, Some("call")).is_empty());
    }
}
