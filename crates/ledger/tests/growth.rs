//! An act about one precinct, county or key reads as much in a large election as in a small one.

use std::cell::Cell;
use std::collections::BTreeSet;

use caucus::ElectionRules;
use ledger::{
    Fault, KeyGroup, Memory, RuleLevel, Table, Tables, Value, View, Visit, apply, as_if_signed,
    raise_rule_level,
};
use receipt::leaf::{CellCorrection, Channel, Figures, NewCount, Role, StatedReason, YesNo};
use receipt::{Leaf, LeafKind};
use tlog::{LeafHash, b64, sha256};

use crate::common::election::{Election, note_command};

const RULES: &str = "precinct-tally/rules/v1\ntitle Night\nembargo\nsafeguards\nlevel 5\n\
    room ballots Ballots\ncolumn votes Votes\nresult votes\nmust votes <= ballots\n\
    group ash Ash\ngroup elm Elm\n";

/// How many precincts have reported beside those that the acts are about.
const SIZES: [u64; 2] = [10, 100];

const PUBLISHERS: &str = "publisher1 publisher2";
const REGISTRARS: &str = "registrar1 registrar2";
const REVIEWERS: &str = "reviewer1 reviewer2";

#[test]
fn apply_and_preview_read_no_more_in_a_larger_election() {
    let [small, large] = SIZES.map(|size| {
        let mut night = Night::new(size);
        for kind in LeafKind::ALL {
            let earlier_acts = night.work.len();
            night.play(kind);
            let is_played = night.work[earlier_acts..].iter().any(|it| it.kind == kind);
            assert_eq!(is_played, !is_about_everything(kind), "{kind}");
        }
        night.work
    });
    let pairs = small.iter().zip(&large);
    let grown: Vec<_> = pairs.filter(|(small, large)| small != large).collect();
    assert!(grown.is_empty(), "{grown:#?}");
}

#[test]
fn keys_of_and_key_on_card_read_no_more_in_a_larger_election() {
    let [small, large] = SIZES.map(|size| {
        let night = Night::new(size);
        let counter = ReadCounter::new(&night.state);
        let view = View::new(&counter);
        let chair = night.election.key("A/a");
        let card = view.key_on_card(chair.verifier().public_bytes()).unwrap();
        assert_eq!(card, Some(chair.verifier().into()));
        assert_eq!(view.keys_of_role(Role::Operator).unwrap().len(), 3);
        let mut without_index = ReadCounter::new(&night.state);
        without_index.has_index = false;
        View::new(&without_index)
            .keys_of_role(Role::Operator)
            .unwrap();
        assert!(without_index.rows.get() > 3 * usize::try_from(size).unwrap());
        counter.rows.get()
    });
    assert_eq!(small, large);
}

#[test]
fn disputed_units_and_is_key_of_read_only_their_own_rows() {
    for size in SIZES {
        let mut night = Night::new(size);
        night.play(LeafKind::Submission);
        night.dispute();
        let counter = ReadCounter::new(&night.state);
        let view = View::new(&counter);
        let unit = View::new(&night.state).unit_on_roster(&"A".parse().unwrap());
        assert_eq!(view.disputed_units().unwrap(), [unit.unwrap().unwrap()]);
        assert_eq!(counter.rows.take(), 2);
        let key = night.election.key("operator1").verifier().to_string();
        assert!(view.is_key_of_role(Role::Operator, &key).unwrap());
        assert_eq!(counter.rows.take(), 1);
        assert!(!view.is_key_of_role(Role::Reviewer, &key).unwrap());
    }
}

/// A manifest lists all keys. The names of an amendment must differ from all others. The nodes derive totals.
const fn is_about_everything(kind: LeafKind) -> bool {
    matches!(
        kind,
        LeafKind::Manifest | LeafKind::Amend | LeafKind::Totals
    )
}

/// What the preview of an act and the act itself have read.
#[derive(Debug, PartialEq)]
struct Work {
    kind: LeafKind,
    lines: String,
    rows: usize,
    file_bytes: usize,
}

struct Night {
    election: Election,
    state: Memory,
    work: Vec<Work>,
    last_leaf: String,
}

impl Night {
    fn new(size: u64) -> Self {
        let others: Vec<String> = (0..size).map(|it| format!("P{it:04}")).collect();
        let mut roster = "precinct-tally/roster/v1\ncounty C1 - - 1 Alder\n".to_owned();
        for id in ["A", "B", "C", "D"]
            .into_iter()
            .chain(others.iter().map(String::as_str))
        {
            roster.extend(["unit ", id, " precinct C1 900 Hall ", id, "\n"]);
        }
        let election = Election::with_rules("night", ElectionRules::parse(RULES).unwrap(), &roster);
        let mut state = Memory::new();
        state.absorb(apply(&state, &election.first_command()).unwrap().1);
        state.absorb(raise_rule_level(&state, RuleLevel::NEWEST).unwrap());
        let mut night = Self {
            election,
            state,
            work: Vec::new(),
            last_leaf: String::new(),
        };
        for (ash, id) in (100..).zip(&others) {
            night.send(night.report(id, ash), &format!("{id}/a"));
        }
        night.work.clear();
        night
    }

    /// The kinds are played in the order of their enum, so later ones find the records of earlier ones.
    fn play(&mut self, kind: LeafKind) {
        let hash = b64::encode_hash(&sha256(b""));
        let mut act = |lines: &str, signers| self.act(kind, lines, signers);
        match kind {
            LeafKind::Manifest | LeafKind::Amend | LeafKind::Totals => {}
            LeafKind::Activate => act(&format!("manifest {hash}\n"), "admin1 admin2"),
            LeafKind::Submission => {
                self.send(self.report("A", 1), "A/a");
                self.send(self.report("B", 2), "B/b");
            }
            LeafKind::Attest => self.attest(),
            LeafKind::Review => self.act(kind, &(self.of("A") + "decision hold\n"), REVIEWERS),
            LeafKind::Void => self.act(kind, &self.of("B"), REGISTRARS),
            LeafKind::Dispute => self.dispute(),
            LeafKind::Answer => {
                let lines = format!("to {}\nupheld no\n", self.last_leaf);
                self.act(kind, &lines, REVIEWERS);
            }
            LeafKind::Recanvass => self.send(Leaf::Recanvass(self.new_count(3)), REVIEWERS),
            LeafKind::Recount => self.send(Leaf::Recount(self.new_count(4)), REVIEWERS),
            LeafKind::Publish | LeafKind::Hold => {
                for scope in ["unit A", "county C1", "all"] {
                    act(&format!("scope {scope}\n"), PUBLISHERS);
                }
            }
            LeafKind::Enrol => self.enrol(),
            LeafKind::Revoke => {
                let key = self.election.key("A/a");
                let (name, id) = (key.verifier().name(), key.verifier().id());
                self.act(
                    kind,
                    &format!("key {name} {id}\nearlier doubt\n"),
                    REGISTRARS,
                );
            }
            LeafKind::Roster => {
                let add = "add unit E precinct C1 40 Barn";
                for edit in [add, "close unit C", "merge D A 80", "withdraw elm"] {
                    act(&format!("{edit}\n"), REGISTRARS);
                }
            }
            LeafKind::Close => act("", PUBLISHERS),
            LeafKind::Vouchers => act(&format!("unit E\nvoucher {hash}\n"), REGISTRARS),
            LeafKind::CellCorrection => self.correct(),
            LeafKind::Ruling => act("part seats\namong ash\namong elm\ngive ash 1\n", "A1 A2"),
        }
    }

    fn attest(&mut self) {
        let attest = receipt::leaf::Attest {
            header: self.header(),
            unit: "A".parse().unwrap(),
            channel: Channel::Paper,
            figures: self.figures(1).to_attested(),
        };
        self.send(Leaf::Attest(Box::new(attest)), "operator1");
    }

    fn dispute(&mut self) {
        let (cell, _) = self.figures(1).worksheet.cells()[0].clone();
        let dispute = receipt::leaf::Dispute {
            header: self.header(),
            unit: "A".parse().unwrap(),
            of: self.head("A"),
            cells: vec![receipt::leaf::ClaimedCell { cell, claimed: 7 }],
            reason: StatedReason::parse("test").unwrap(),
        };
        self.send(Leaf::Dispute(dispute), "observer1");
    }

    fn enrol(&mut self) {
        for (place, key) in [
            ("unit C\nslot a", "C/a/2"),
            ("role operator", "person/7/x"),
            ("role registrar", "registrar3"),
        ] {
            let lines = format!("{place}\nvkey {}\n", self.election.key(key).verifier());
            self.act(LeafKind::Enrol, &lines, REGISTRARS);
        }
    }

    fn correct(&mut self) {
        let figures = self.figures(5);
        let mut old_cells = self.figures(4).worksheet.cells().to_vec();
        old_cells.retain(|(cell, number)| figures.worksheet.get(cell) != Some(number));
        let correction = CellCorrection {
            header: self.header(),
            unit: "A".parse().unwrap(),
            of: self.head("A"),
            was: old_cells,
            figures,
            reason: StatedReason::parse("test").unwrap(),
        };
        self.send(Leaf::CellCorrection(Box::new(correction)), REVIEWERS);
    }

    fn new_count(&self, ash: u64) -> Box<NewCount> {
        Box::new(NewCount {
            header: self.header(),
            unit: "A".parse().unwrap(),
            figures: self.figures(ash),
            adopt: YesNo::Yes,
            reason: StatedReason::parse("test").unwrap(),
        })
    }

    fn report(&self, unit: &str, ash: u64) -> Leaf {
        let lines = format!(
            "unit {unit}\nseq 1\nsupersedes -\ncell ballots - 300\ncell votes ash {ash}\ncell votes elm 20\n"
        );
        self.leaf(LeafKind::Submission, &lines)
    }

    fn figures(&self, ash: u64) -> Figures {
        Figures {
            worksheet: self.report("A", ash).worksheet().unwrap(),
            evidence: Vec::new(),
        }
    }

    fn head(&self, unit: &str) -> LeafHash {
        let head = View::new(&self.state).head(&unit.parse().unwrap());
        head.unwrap().unwrap().hash
    }

    /// The lines that name a precinct and its current report.
    fn of(&self, unit: &str) -> String {
        let head = b64::encode_hash(self.head(unit).as_hash());
        format!("unit {unit}\nof {head}\n")
    }

    fn header(&self) -> receipt::Header {
        self.election.header(&self.last_leaf)
    }

    fn leaf(&self, kind: LeafKind, lines: &str) -> Leaf {
        let text = format!("precinct-tally/{kind}/v1\n{}{lines}", self.header());
        Leaf::parse_text(&text).unwrap_or_else(|error| panic!("{text}{error}"))
    }

    fn act(&mut self, kind: LeafKind, lines: &str, signers: &str) {
        self.send(self.leaf(kind, &format!("{lines}reason test\n")), signers);
    }

    fn send(&mut self, leaf: Leaf, signers: &str) {
        let counter = ReadCounter::new(&self.state);
        let known_leaf = View::new(&counter).leaf_to_name(&leaf, &[]).unwrap();
        let leaf = leaf.naming_seen_leaf(&known_leaf.hash);
        as_if_signed(&counter, &leaf).unwrap();
        let signers: Vec<&str> = signers.split(' ').collect();
        let note = self.election.sign(&leaf, &signers);
        let (outcome, changes) = apply(&counter, &note_command(&note)).unwrap();
        assert!(outcome.leaf().is_some(), "{}{outcome:?}", note.text());
        let mut without_index = ReadCounter::new(&self.state);
        without_index.has_index = false;
        let (_, expected_changes) = apply(&without_index, &note_command(&note)).unwrap();
        assert_eq!(changes, expected_changes);
        let first_lines = note.text().lines().skip(5).take(1);
        self.work.push(Work {
            kind: leaf.kind(),
            lines: first_lines.filter(|it| it.len() < 40).collect(),
            rows: counter.rows.get(),
            file_bytes: counter.file_bytes.get(),
        });
        self.last_leaf = b64::encode_hash(note.leaf_hash().as_hash());
        self.state.absorb(changes);
    }
}

/// Counts the rows that are read. It caches nothing, so a file is read each time that it is parsed.
struct ReadCounter<'a> {
    state: &'a Memory,
    has_index: bool,
    rows: Cell<usize>,
    file_bytes: Cell<usize>,
}

impl<'a> ReadCounter<'a> {
    const fn new(state: &'a Memory) -> Self {
        Self {
            state,
            has_index: true,
            rows: Cell::new(0),
            file_bytes: Cell::new(0),
        }
    }

    fn count(&self, table: Table, value: &[u8]) {
        self.rows.update(|rows| rows + 1);
        if table == Table::File {
            self.file_bytes.update(|bytes| bytes + value.len());
        }
    }
}

impl Tables for ReadCounter<'_> {
    fn read(&self, table: Table, key: &[u8]) -> Result<Option<Value>, Fault> {
        let value = self.state.read(table, key)?;
        self.count(table, value.as_deref().unwrap_or_default());
        Ok(value)
    }

    fn scan(&self, table: Table, prefix: &[u8], visit: Visit<'_>) -> Result<(), Fault> {
        self.state.scan(table, prefix, &mut |key, value| {
            self.count(table, value);
            visit(key, value)
        })
    }

    fn indexed_keys(&self, group: &KeyGroup) -> Option<BTreeSet<Vec<u8>>> {
        self.state.indexed_keys(group).filter(|_| self.has_index)
    }
}
