//! A ledger with a small straw poll, and the acts that tests apply to it.

use std::collections::BTreeMap;

use caucus::{Cell, ColumnId, ElectionRules, FindingCode, Roster, UnitId, Worksheet};
use ledger::{Command, Memory, Outcome, Tables, UnixMillis, View};
use receipt::leaf::{
    ClaimedCell, Decision, Dispute, Figures, FindingName, Gate, NewCount, Review, Role, Scope,
    StatedReason, Void, YesNo,
};
use receipt::{Header, Leaf};
use results::page::{Colours, Totals};
use results::{Download, ElectionResult, Issuer, Moment, Publication, PublicationInfo, Visibility};
use serde_json::{Value, json};
use testkit::{Fixture, Night, Person};
use tlog::{LeafHash, LeafIndex};

const RULES: &str = "\
precinct-tally/rules/v1
title Straw poll
room ballots Ballots cast
column votes Votes
result votes
must votes = ballots
group ames Ann Ames
group nunez José Núñez
group write-ins Write-ins
";

const ROSTER: &str = "\
precinct-tally/roster/v1
county canary - 0 - Test line
county dona - - - Doña Ana
county polk - - - Polk
unit canary precinct canary - Test line
unit d1 precinct dona 5000 =Peñasco
unit d2 precinct dona 5000 1-2
unit p1 precinct polk 5000 Polk 1
unit p2 precinct polk 5000 Polk 2
";

pub(crate) struct Poll {
    pub(crate) fixture: Fixture,
    pub(crate) state: Memory,
}

impl Poll {
    /// Everything is published. Polk 2 has not reported, and the ballots of 1-2 cannot be right.
    pub(crate) fn new() -> Self {
        let mut poll = Self::empty(
            ElectionRules::parse(RULES).unwrap(),
            Roster::parse(ROSTER).unwrap(),
        );
        poll.report("canary", 0, [0, 0, 0]);
        poll.report("d1", 100, [10, 20, 70]);
        poll.report("d2", 4000, [11, 19, 10]);
        poll.report("p1", 12, [7, 5, 0]);
        poll.set_gate(Leaf::Publish, Scope::All);
        poll
    }

    /// An election without reports.
    pub(crate) fn empty(rules: ElectionRules, roster: Roster) -> Self {
        let night = Night {
            rules,
            roster,
            reports: Vec::new(),
            correction_batches: Vec::new(),
            unsupported_events: Vec::new(),
            published_units: BTreeMap::new(),
        };
        let fixture = Fixture::new(night, 3, 1);
        let state = Memory::new();
        let manifest = Command::manifest(
            UnixMillis::new(1),
            fixture.manifest_note.bytes(),
            fixture.files.clone(),
        );
        let mut poll = Self { fixture, state };
        poll.apply(&manifest);
        poll
    }

    pub(crate) fn apply(&mut self, command: &Command) {
        let (outcome, changes) = ledger::apply(&self.state, command).unwrap();
        assert!(!matches!(outcome, Outcome::Refused { .. }), "{outcome:?}");
        self.state.absorb(changes);
    }

    pub(crate) fn sheet(&self, ballots: u64, votes: [u64; 3]) -> Worksheet {
        let column = |id| ColumnId::parse(id).unwrap();
        let groups = self.fixture.night.rules.groups().iter();
        let cells = groups
            .map(|it| Cell::of(column("votes"), &it.id))
            .zip(votes);
        let cells = cells.chain([(Cell::total(column("ballots")), ballots)]);
        Worksheet::new(cells, Vec::new())
    }

    pub(crate) fn report(&mut self, unit: &str, ballots: u64, votes: [u64; 3]) {
        self.submit(unit, self.sheet(ballots, votes));
    }

    /// The chair's first report, or her correction.
    pub(crate) fn submit(&mut self, unit: &str, sheet: Worksheet) {
        let head = self.view().head(&unit_id(unit)).unwrap();
        let seq = head.map_or(1, |head| head.seq + 1);
        let note = self
            .fixture
            .report_note(&unit_id(unit), sheet, seq, head.map(|head| head.hash));
        self.apply(&Command::note(UnixMillis::new(2), note.bytes()));
    }

    pub(crate) fn record_by_role(&mut self, leaf: &Leaf, role: Role) -> LeafHash {
        self.record_signed_by(leaf, &[Person::Staff(role, 1), Person::Staff(role, 2)])
    }

    pub(crate) fn record_signed_by(&mut self, leaf: &Leaf, signers: &[Person]) -> LeafHash {
        let mut leaf = leaf.clone();
        if self.view().has_safeguards().unwrap() {
            let newest_leaf = self.view().leaf_to_name(&leaf, &[]).unwrap();
            leaf = leaf.naming_seen_leaf(&newest_leaf.hash);
        }
        let note = self.fixture.sign(&leaf, signers);
        self.apply(&Command::note(UnixMillis::new(2), note.bytes()));
        tlog::leaf_hash(note.bytes())
    }

    pub(crate) const fn view(&self) -> View<'_, Memory> {
        View::new(&self.state)
    }

    /// A header whose id no earlier note has.
    pub(crate) fn header(&self) -> Header {
        self.fixture
            .header(&self.view().tree_size().unwrap().to_string())
    }

    pub(crate) fn head(&self, unit: &str) -> LeafHash {
        self.view().head(&unit_id(unit)).unwrap().unwrap().hash
    }

    /// Two reviewers decide about these findings.
    pub(crate) fn review(&mut self, unit: &str, decision: Decision, codes: &[FindingCode]) {
        let names = codes
            .iter()
            .map(|code| FindingName::parse(code.as_str()).unwrap());
        let review = Review {
            header: self.header(),
            unit: unit_id(unit),
            of: self.head(unit),
            decision,
            findings: names.collect(),
            reason: reason("the cards say 7"),
        };
        self.record_by_role(&Leaf::Review(review), Role::Reviewer);
    }

    pub(crate) fn adopt(&mut self, unit: &str, worksheet: Worksheet) {
        let count = NewCount {
            header: self.header(),
            unit: unit_id(unit),
            figures: Figures {
                worksheet,
                evidence: Vec::new(),
            },
            adopt: YesNo::Yes,
            reason: reason("as on paper"),
        };
        self.record_by_role(&Leaf::Recanvass(Box::new(count)), Role::Reviewer);
    }

    /// An observer claims another number for one cell.
    pub(crate) fn dispute(&mut self, unit: &str, cell: Cell, claimed: u64) -> LeafHash {
        let dispute = Dispute {
            header: self.header(),
            unit: unit_id(unit),
            of: self.head(unit),
            cells: vec![ClaimedCell { cell, claimed }],
            reason: reason("we counted more"),
        };
        self.record_signed_by(&Leaf::Dispute(dispute), &[Person::Staff(Role::Observer, 1)])
    }

    pub(crate) fn void(&mut self, unit: &str) {
        let void = Void {
            header: self.header(),
            unit: unit_id(unit),
            of: self.head(unit),
            reason: reason("the form is lost"),
        };
        self.record_by_role(&Leaf::Void(void), Role::Registrar);
    }

    pub(crate) fn set_gate(&mut self, act: fn(Gate) -> Leaf, scope: Scope) {
        let gate = Gate {
            header: self.header(),
            scope,
            reason: reason("a box was opened"),
        };
        self.record_by_role(&act(gate), Role::Publisher);
    }

    pub(crate) fn totals(&self) -> Value {
        let view = View::new(&self.state);
        let mut colours = Colours::default();
        colours.update(&view).unwrap();
        json!(Totals::new(&self.released(), &colours))
    }

    pub(crate) fn released(&self) -> ElectionResult {
        result_of(&self.view(), Visibility::Released)
    }

    pub(crate) fn publication(&self) -> Publication {
        let generated = Moment::from_unix(1_832_954_400).unwrap();
        let info = PublicationInfo {
            issuer: Issuer {
                name: "A party".to_owned(),
                abbreviation: "AP".to_owned(),
                state: "A state".to_owned(),
            },
            day: generated.utc_day(),
            generated_at: generated,
            build: "tally".to_owned(),
        };
        Publication::of(&self.view(), info).unwrap().unwrap()
    }

    pub(crate) fn file(&self, download: Download) -> String {
        let publication = self.publication();
        String::from_utf8(download.write_checked(&publication).unwrap()).unwrap()
    }

    /// The whole feed as one page.
    pub(crate) fn feed(&self) -> String {
        let publication = self.publication();
        let [first, next] = [0, publication.log_head.size.get()].map(LeafIndex::new);
        let changes = self.view().leaf_changes_from(first, usize::MAX).unwrap();
        let changes = results::feed_changes(&changes, &publication.roster);
        let page = results::feed::page(&publication, &changes, first, next);
        String::from_utf8(page.unwrap()).unwrap()
    }
}

pub(crate) fn result_of(view: &View<'_, impl Tables>, visibility: Visibility) -> ElectionResult {
    ElectionResult::read(view, visibility).unwrap().unwrap()
}

pub(crate) fn unit_id(unit: &str) -> UnitId {
    UnitId::parse(unit).unwrap()
}

pub(crate) fn reason(text: &str) -> StatedReason {
    StatedReason::parse(text).unwrap()
}
