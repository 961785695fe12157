//! The elections in which the search starts: precincts A and B, and the test line.

use std::collections::BTreeMap;

use caucus::{ElectionRules, Standing, UnitId};
use ledger::{
    CachedValue, Command, Fault, Head, Memory, Outcome, RuleLevel, Table, Tables, UnitView,
    UnixMillis, Value, View, Visit, apply, raise_rule_level,
};
use receipt::{Header, ReadRequest};
use tlog::{Hash, SignatureLine, SignedNote, SignerKey, UnixSeconds, VerifierKey};

use super::acts::{SearchAct, SignedAct};
use crate::common::election::Election;

const FORM: &str = "column votes Votes\nresult votes\ngroup ash Ash\ngroup elm Elm\n";

const ROSTER: &str = "\
precinct-tally/roster/v1
county C1 - - - Alder
county canary - 0 - Test line
unit A precinct C1 - One
unit B precinct C1 - Two
unit canary precinct canary - Test line
";

/// Everybody who signs, by the names of [`Election::key`].
const PEOPLE: &str = "A/a A/b A/s B/a canary/a A1 A2 admin1 admin2 observer1 operator1 operator2 operator3 publisher1 \
                      publisher2 person/7/x registrar1 registrar2 reviewer1 reviewer2";

/// Whether the election has an embargo, and the acts before the search.
pub(super) type Start = (bool, &'static [SearchAct]);

pub(super) const STARTS: [Start; 9] = {
    use SearchAct::{
        AdoptRecount, BReports, Certify, ChairCorrects, ChairSendsRival, Close, Dispute,
        HoldAllWithKeyAndCard as Hold, PaperDiffers, PublishAll, SecretaryAgrees, SecretaryDiffers,
    };
    [
        (true, &[]),
        (true, &[ChairCorrects, SecretaryDiffers]),
        (false, &[ChairCorrects, SecretaryAgrees]),
        (false, &[ChairCorrects, PaperDiffers]),
        (false, &[ChairCorrects, ChairSendsRival, AdoptRecount]),
        (false, &[PublishAll, ChairCorrects, Hold, PublishAll]),
        (
            false,
            &[PublishAll, ChairCorrects, BReports, Close, ChairSendsRival],
        ),
        (true, &[ChairCorrects, SecretaryAgrees, Close, Certify]),
        (
            false,
            &[
                PublishAll,
                ChairCorrects,
                ChairSendsRival,
                Dispute,
                Close,
                Certify,
            ],
        ),
    ]
};

/// How people's programs make the ids of their acts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum IdScheme {
    /// An id names the leaf that the nodes ask for. The clocks run backwards, so that no rule can rely on them.
    NameLeaves,
    /// As in release 1.1.0, where only some kinds name a leaf. Their signers' clocks are a day ahead.
    Mixed,
    /// As without a network. The clocks are right.
    Random,
}

/// The rules of an election.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum RuleChoice {
    NoSafeguards,
    Safeguards(RuleLevel),
    /// The safeguards of a new election, whose rule file names the level.
    NewElection,
}

pub(super) struct SearchStage {
    pub(super) path_prefix: String,
    pub(super) election: Election,
    pub(super) header: Header,
    pub(super) id_scheme: IdScheme,
    /// The state before the acts of the start.
    pub(super) state: UncheckedState,
    /// A request to read, and a time at which it is valid.
    pub(super) secretarys_request: (SignedNote, UnixSeconds),
    /// Signing would take much of the search's time.
    pub(super) has_real_signatures: bool,
    keys: BTreeMap<&'static str, SignerKey>,
}

impl SearchStage {
    pub(super) fn new(rule_choice: RuleChoice, has_embargo: bool, ids: IdScheme) -> Self {
        let text_if = |condition, text| if condition { text } else { "" };
        let embargo = text_if(
            has_embargo,
            "first-results 2028-01-31T21:00-06:00\nembargo\n",
        );
        let (safeguards, level) = match rule_choice {
            RuleChoice::NoSafeguards => ("", RuleLevel::NEWEST),
            RuleChoice::Safeguards(level) => ("safeguards\n", level),
            RuleChoice::NewElection => ("safeguards\nlevel 5\n", RuleLevel::NEWEST),
        };
        let rules = format!("precinct-tally/rules/v1\ntitle Poll\n{embargo}{safeguards}{FORM}");
        let election =
            Election::with_rules("search", ElectionRules::parse(&rules).unwrap(), ROSTER);
        let mut state = Memory::new();
        state.absorb(apply(&state, &election.first_command()).unwrap().1);
        state.absorb(raise_rule_level(&state, level).unwrap());
        let request = ReadRequest::new(election.header("read"));
        let text = request.to_string();
        let note = SignedNote::assemble(&text, vec![election.key("A/s").sign(&text)]);
        let mut stage = Self {
            secretarys_request: (note.unwrap(), request.header.time),
            path_prefix: text_if(has_embargo, "under an embargo: ").to_owned(),
            keys: PEOPLE
                .split(' ')
                .map(|name| (name, election.key(name)))
                .collect(),
            state: UncheckedState(state),
            header: election.header("card"),
            has_real_signatures: true,
            election,
            id_scheme: ids,
        };
        stage.enrol_card();
        stage.has_real_signatures = false;
        stage
    }

    /// Gives the first publisher a desk's key beside her key file.
    fn enrol_card(&mut self) {
        let header = &self.header;
        let key = self.key("person/7/x");
        let text =
            format!("precinct-tally/enrol/v1\n{header}role publisher\nvkey {key}\nreason card\n");
        let note = self.note(&text, &["registrar1", "registrar2"]);
        assert!(self.state.send(&note, header.time.get()).leaf().is_some());
    }

    pub(super) fn key(&self, name: &str) -> &VerifierKey {
        self.keys[name].verifier()
    }

    pub(super) fn step_number(step: usize) -> u64 {
        u64::try_from(step).unwrap() + 1
    }

    /// The nodes' time at a step, in seconds.
    pub(super) fn seconds_at_step(&self, step: usize) -> u64 {
        self.header.time.get() + 10 * Self::step_number(step)
    }

    /// Sends an act at the time of its step.
    pub(super) fn send(&self, state: &mut UncheckedState, signed: &SignedAct) -> Outcome {
        state.send(&signed.note, self.seconds_at_step(signed.sending_step))
    }

    /// The lines after the header of a version that changes nothing.
    pub(super) fn next_manifest(&self, state: &UncheckedState) -> String {
        let mut next = self.election.manifest.clone();
        let versions = state.view().manifests().unwrap();
        let newest = versions.last().unwrap();
        next.version = newest.version + 1;
        next.previous_hash = Some(newest.text_hash);
        next.text().split_inclusive('\n').skip(5).collect()
    }

    pub(super) fn note(&self, text: &str, signers: &[&str]) -> SignedNote {
        let line = |name: &&str| {
            if self.has_real_signatures {
                return self.keys[name].sign(text);
            }
            SignatureLine {
                name: self.key(name).name().clone(),
                id: self.key(name).id(),
                body: vec![0; 64],
            }
        };
        SignedNote::assemble(text, signers.iter().map(line).collect()).unwrap()
    }
}

/// A state that accepts every signature. Verifying them would take most of the search's time.
#[derive(Clone)]
pub(super) struct UncheckedState(Memory);

impl UncheckedState {
    pub(super) fn send(&mut self, note: &SignedNote, seconds: u64) -> Outcome {
        let command = Command::note(UnixMillis::new(1_000 * seconds + 500), note.bytes());
        let (outcome, changes) = apply(self, &command).unwrap();
        self.0.absorb(changes);
        outcome
    }

    pub(super) const fn view(&self) -> View<'_, Self> {
        View::new(self)
    }

    pub(super) fn unit(&self, id: &str) -> UnitView {
        self.view().unit(&unit_id(id)).unwrap().unwrap()
    }

    pub(super) fn head(&self, id: &str) -> Option<Head> {
        self.view().head(&unit_id(id)).unwrap()
    }

    pub(super) fn standing(&self, id: &str) -> Standing {
        self.view().standing(&unit_id(id)).unwrap()
    }
}

pub(super) fn unit_id(id: &str) -> UnitId {
    UnitId::parse(id).unwrap()
}

impl Tables for UncheckedState {
    fn read(&self, table: Table, key: &[u8]) -> Result<Option<Value>, Fault> {
        self.0.read(table, key)
    }

    fn scan(&self, table: Table, prefix: &[u8], visit: Visit<'_>) -> Result<(), Fault> {
        self.0.scan(table, prefix, visit)
    }

    fn accepts(&self, _: &VerifierKey, _: &str, _: &SignatureLine) -> bool {
        true
    }

    fn recall(&self, hash: &Hash) -> Option<CachedValue> {
        self.0.recall(hash)
    }
}
