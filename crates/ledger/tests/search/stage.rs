//! The elections in which the search starts: precincts A and B, and the test line.

use std::collections::BTreeMap;

use caucus::{Rules, Standing, UnitId};
use ledger::{Command, Fault, Head, Memory, Outcome, Shared, Table, Tables, UnitView, UnixMillis};
use ledger::{RuleLevel, Value, View, Visit, apply, raise_rule_level};
use merkle::Hash;
use note::{SignatureLine, SignedNote, UnixSeconds, VerifierKey};
use receipt::{Header, ReadRequest};

use super::acts::Act;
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
const PEOPLE: &str = "A/a A/s B/a canary/a A1 A2 publisher1 publisher2 person/7/x registrar1 registrar2 reviewer1 reviewer2";

/// What has happened to precinct A before the search.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Start {
    Empty,
    Confirmed,
    Certified,
}

/// How people's programs make the ids of their acts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Ids {
    /// An id names the newest leaf. The clocks run backwards, so that no rule can rely on them.
    NameLeaves,
    /// As in released programs. The clocks are right.
    Random,
}

pub(super) struct SearchStage {
    pub(super) name: String,
    pub(super) header: Header,
    pub(super) ids: Ids,
    pub(super) state: Unchecked,
    /// How many acts have led to `state`.
    pub(super) acts: usize,
    /// A request to read, and a time at which it is valid.
    pub(super) secretarys_request: (SignedNote, UnixSeconds),
    keys: BTreeMap<&'static str, VerifierKey>,
}

impl SearchStage {
    /// Without an embargo everything is published.
    pub(super) fn new(has_safeguards: bool, has_embargo: bool, ids: Ids, start: Start) -> Self {
        let line = |has, text| if has { text } else { "" };
        let embargo = line(
            has_embargo,
            "first-results 2028-01-31T21:00-06:00\nembargo\n",
        );
        let safeguards = line(has_safeguards, "safeguards\n");
        let rules = format!("precinct-tally/rules/v1\ntitle Poll\n{embargo}{safeguards}{FORM}");
        let election = Election::with_rules("search", Rules::parse(&rules).unwrap(), ROSTER);
        let key = |name| (name, election.key(name).verifier().clone());
        let mut state = Memory::new();
        state.absorb(apply(&state, &election.begin()).unwrap().1);
        state.absorb(raise_rule_level(&state, RuleLevel::NEWEST).unwrap());
        let request = ReadRequest::new(election.header("read"));
        let text = request.to_string();
        let note = SignedNote::assemble(&text, vec![election.key("A/s").sign(&text)]);
        let mut stage = Self {
            secretarys_request: (note.unwrap(), request.header.time),
            name: format!("{start:?}{}", line(has_embargo, " under an embargo")),
            keys: PEOPLE.split(' ').map(key).collect(),
            state: Unchecked(state),
            acts: 0,
            header: election.header("card"),
            ids,
        };
        stage.enrol_card();
        let acts = [
            (Act::PublishAll, !has_embargo),
            (Act::ChairCorrects, start >= Start::Confirmed),
            (Act::SecretaryAgrees, start >= Start::Confirmed),
            (Act::Close, start == Start::Certified),
            (Act::Certify, start == Start::Certified),
        ];
        for (act, _) in acts.into_iter().filter(|(_, is_due)| *is_due) {
            let signed = act.sign(&stage, &stage.state, 0, 0).unwrap();
            assert!(stage.state.send(&signed.note).leaf().is_some(), "{act:?}");
            stage.acts += 1;
        }
        stage
    }

    /// Gives the first publisher a desk's key beside her key file.
    fn enrol_card(&mut self) {
        let (header, key) = (&self.header, &self.keys["person/7/x"]);
        let text =
            format!("precinct-tally/enrol/v1\n{header}role publisher\nvkey {key}\nreason card\n");
        let note = self.note(&text, &["registrar1", "registrar2"]);
        assert!(self.state.send(&note).leaf().is_some());
    }

    /// A note whose signatures only [`Unchecked`] accepts.
    pub(super) fn note(&self, text: &str, signers: &[&str]) -> SignedNote {
        let lines = signers.iter().map(|name| SignatureLine {
            name: self.keys[name].name().clone(),
            id: self.keys[name].id(),
            body: vec![0; 64],
        });
        SignedNote::assemble(text, lines.collect()).unwrap()
    }
}

/// A state that accepts every signature. Verifying them would take most of the search's time.
#[derive(Clone)]
pub(super) struct Unchecked(Memory);

impl Unchecked {
    pub(super) fn send(&mut self, note: &SignedNote) -> Outcome {
        let command = Command::note(UnixMillis::default(), note.bytes());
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

impl Tables for Unchecked {
    fn read(&self, table: Table, key: &[u8]) -> Result<Option<Value>, Fault> {
        self.0.read(table, key)
    }

    fn scan(&self, table: Table, prefix: &[u8], visit: Visit<'_>) -> Result<(), Fault> {
        self.0.scan(table, prefix, visit)
    }

    fn accepts(&self, _: &VerifierKey, _: &str, _: &SignatureLine) -> bool {
        true
    }

    fn recall(&self, hash: &Hash) -> Option<Shared> {
        self.0.recall(hash)
    }
}
