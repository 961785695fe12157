//! Counts the instructions of the most frequent steps of a report with Valgrind. Unlike times, these counts are the
//! same on every machine of one kind.
//!
//! ```console
//! $ cargo bench --workspace --profile dev --bench instructions             # compares with tests/load/instructions.csv
//! $ cargo bench --workspace --profile dev --bench instructions -- --write  # updates that file
//! ```
//! The count of a step is the difference between a run that takes it [`ROUNDS`] times and a run that never takes it, so
//! that the creation of the night does not count.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::fs;
use std::hint::black_box;
use std::path::Path;
use std::process::{Command as Process, ExitCode};
use std::sync::Arc;

use admin::auditor::log::hashes::HashTree;
use caucus::{ColumnId, ElectionRules, Roster, SheetRules, Worksheet, award, findings};
use ledger::{
    CachedValue, Command, Effect, Fault, Memory, Outcome, Table, Tables, UnixMillis, Value, View,
    Visit, apply,
};
use receipt::{Election, Leaf, UnverifiedReceipt};
use testkit::{Fixture, Night, Report};
use tlog::{Hash, LeafIndex, SignatureLine, VerifierKey, leaf_hash, prove_inclusion};

/// The recorded counts, one step on each line.
const COUNTS_FILE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/load/instructions.csv");
/// How often a step is taken for one count.
const ROUNDS: u64 = 50;
/// Number of units, so that the sums are not empty.
const UNITS: u64 = 300;
/// The largest difference from the recorded count in percent. Compilers change.
const TOLERANCE: u64 = 10;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Step {
    /// Compute a sheet's delegates and find violations of the rules.
    CheckSheet,
    /// Parse the text of a report.
    ParseReport,
    /// Verify one signature of a report.
    VerifySignature,
    /// Apply a precinct's first report: sums, standing, tree and digest. The signature counts as already verified.
    FirstReport,
    /// The same for a correction.
    Correction,
    /// The same in an election with 2 contests, which are both on the sheet.
    TwoOfTwo,
    /// The same sheet in an election with 100 contests.
    TwoOfHundred,
    /// A sheet with 10 of these contests.
    TenOfHundred,
    /// Read a leaf and its path from the state, and write its whole receipt.
    WriteReceipt,
    /// Parse and verify a receipt with all its signatures.
    VerifyReceipt,
}

impl Step {
    const ALL: [Self; 10] = [
        Self::CheckSheet,
        Self::ParseReport,
        Self::VerifySignature,
        Self::FirstReport,
        Self::Correction,
        Self::TwoOfTwo,
        Self::TwoOfHundred,
        Self::TenOfHundred,
        Self::WriteReceipt,
        Self::VerifyReceipt,
    ];

    const fn name(self) -> &'static str {
        match self {
            Self::CheckSheet => "judge a sheet",
            Self::ParseReport => "read a report",
            Self::VerifySignature => "verify a signature",
            Self::FirstReport => "apply a first report",
            Self::Correction => "apply a correction",
            Self::TwoOfTwo => "correct 2 of 2 contests",
            Self::TwoOfHundred => "correct 2 of 100 contests",
            Self::TenOfHundred => "correct 10 of 100 contests",
            Self::WriteReceipt => "write a receipt",
            Self::VerifyReceipt => "verify a receipt",
        }
    }

    fn night(self) -> Night {
        match self {
            Self::TwoOfTwo => night_with_contests(2, 2),
            Self::TwoOfHundred => night_with_contests(100, 2),
            Self::TenOfHundred => night_with_contests(100, 10),
            Self::CheckSheet
            | Self::ParseReport
            | Self::VerifySignature
            | Self::FirstReport
            | Self::Correction
            | Self::WriteReceipt
            | Self::VerifyReceipt => Night::small(UNITS),
        }
    }

    /// Creates the night, and takes the step `rounds` times.
    fn take(self, rounds: u64) {
        let fixture = Fixture::new(self.night(), 3, 7);
        let night = &fixture.night;
        let report = night.reports.first().unwrap();
        let note = fixture.first_report_note(report);
        match self {
            Self::CheckSheet => repeat(rounds, || {
                let unit = night.unit(report);
                let sheet = &report.worksheet;
                (
                    award(&night.rules, unit, sheet),
                    findings(unit, &night.rules, sheet),
                )
            }),
            Self::ParseReport => repeat(rounds, || Leaf::parse_entry(note.bytes()).unwrap()),
            Self::VerifySignature => {
                let key = fixture.key(&testkit::Person::Unit(report.unit.clone(), caucus::Slot::A));
                let line = note.signatures().first().unwrap();
                repeat(rounds, || {
                    assert!(key.verifier().verifies(note.text(), line));
                });
            }
            Self::FirstReport => {
                let state = state_after(&fixture, night.reports.iter().skip(1));
                let command = Command::note(UnixMillis::default(), note.bytes().to_vec());
                repeat(rounds, || {
                    let (outcome, changes) = apply(&state, &command).unwrap();
                    assert_eq!(outcome.effect(), Some(Effect::Recorded));
                    changes
                });
            }
            Self::Correction | Self::TwoOfTwo | Self::TwoOfHundred | Self::TenOfHundred => {
                let state = state_after(&fixture, &night.reports);
                let sheet = corrected(&night.rules, &report.worksheet);
                let head = note.leaf_hash();
                let correction = fixture.report_note(&report.unit, sheet, 2, Some(head));
                let command = Command::note(UnixMillis::default(), correction.bytes().to_vec());
                repeat(rounds, || {
                    let (outcome, changes) = apply(&state, &command).unwrap();
                    assert_eq!(outcome.effect(), Some(Effect::Corrected));
                    changes
                });
            }
            Self::WriteReceipt => write_receipts(&fixture, rounds),
            Self::VerifyReceipt => {
                let election = Election::open(&fixture.bundle(), fixture.fingerprint()).unwrap();
                let receipt = receipt(&fixture, note.bytes().to_vec());
                repeat(rounds, || {
                    let receipt = UnverifiedReceipt::parse(&receipt).unwrap();
                    assert!(receipt.verify(&election).receipt().is_some());
                });
            }
        }
    }
}

/// Writes the receipt of the first report `rounds` times.
fn write_receipts(fixture: &Fixture, rounds: u64) {
    let state = state_after(fixture, &fixture.night.reports);
    let view = View::new(&state);
    let index = LeafIndex::new(1);
    let size = view.tree_size().unwrap();
    let root = view.root_at(size).unwrap().unwrap();
    let checkpoint = fixture.checkpoint(size, root, &[1, 2]).to_bytes();
    repeat(rounds, || {
        let entry = view.leaf(index).unwrap().unwrap();
        let proof = view.inclusion_proof(index, size).unwrap();
        UnverifiedReceipt::encode_file(&entry, index, &proof, &checkpoint)
    });
}

/// A night whose precincts have the first contest and `on_sheet - 1` others, each with two candidates.
fn night_with_contests(contests: u64, on_sheet: u64) -> Night {
    let mut rules =
        "precinct-tally/rules/v1\ntitle Polls\ncolumn votes Votes\nresult votes\n".to_owned();
    for id in 0..contests {
        writeln!(rules, "contest c{id:02} Office {id}\ngroup a A\ngroup b B").unwrap();
    }
    let sheets = (contests - 1) / (on_sheet - 1);
    for sheet in 0..sheets {
        write!(rules, "sheet s{sheet:02} c00").unwrap();
        for position in 1..on_sheet {
            write!(rules, " c{:02}", sheet * (on_sheet - 1) + position).unwrap();
        }
        rules.push('\n');
    }
    let mut roster = "precinct-tally/roster/v1\ncounty C - - - County\n".to_owned();
    for id in 0..UNITS {
        writeln!(
            roster,
            "unit P-{id:04} precinct C/s{:02} - Precinct {id}",
            id % sheets
        )
        .unwrap();
    }
    let rules = ElectionRules::parse(&rules).unwrap();
    let roster = Roster::parse(&roster).unwrap();
    let reports = roster.units().zip(100..).map(|(unit, votes)| Report {
        unit: unit.id.clone(),
        worksheet: Worksheet::new(rules.of_unit(unit).cells().zip(votes..), Vec::new()),
        arrival_ms: 0,
        slip: None,
    });
    Night {
        reports: reports.collect(),
        rules,
        roster,
        correction_batches: Vec::new(),
        unsupported_events: Vec::new(),
        published_units: BTreeMap::new(),
    }
}

/// A sheet that moves all sums: with contests each number is doubled, otherwise the final alignment is empty.
fn corrected(rules: &SheetRules, sheet: &Worksheet) -> Worksheet {
    let (cells, factor) = if rules.has_contests() {
        (sheet.cells(), 2)
    } else {
        (sheet.column(ColumnId::FINAL), 0)
    };
    let cells = cells
        .iter()
        .map(|(cell, number)| (cell.clone(), number * factor));
    sheet.clone().with(cells)
}

#[inline(never)]
fn repeat<T>(rounds: u64, mut work: impl FnMut() -> T) {
    for _ in 0..rounds {
        black_box(work());
    }
}

/// Tables in memory that accept all signatures and cache parsed notes, as a node does.
struct TrustingTables {
    memory: Memory,
    parsed_notes: RefCell<BTreeMap<Hash, CachedValue>>,
}

impl Tables for TrustingTables {
    fn read(&self, table: Table, key: &[u8]) -> Result<Option<Value>, Fault> {
        self.memory.read(table, key)
    }

    fn scan(&self, table: Table, prefix: &[u8], visit: Visit<'_>) -> Result<(), Fault> {
        self.memory.scan(table, prefix, visit)
    }

    fn accepts(&self, _: &VerifierKey, _: &str, _: &SignatureLine) -> bool {
        true
    }

    fn recall(&self, hash: &Hash) -> Option<CachedValue> {
        self.parsed_notes.borrow().get(hash).cloned()
    }

    fn remember(&self, hash: &Hash, shared: &CachedValue) {
        self.parsed_notes
            .borrow_mut()
            .insert(*hash, Arc::clone(shared));
    }
}

fn state_after<'r>(
    fixture: &Fixture,
    reports: impl IntoIterator<Item = &'r Report>,
) -> TrustingTables {
    let at = UnixMillis::default();
    let manifest = fixture.manifest_note.bytes().to_vec();
    let founding = Command::manifest(at, manifest, fixture.files.clone());
    let mut state = TrustingTables {
        memory: Memory::new(),
        parsed_notes: RefCell::default(),
    };
    state.apply(&founding);
    for report in reports {
        let note = fixture.first_report_note(report);
        state.apply(&Command::note(at, note.bytes().to_vec()));
    }
    state
}

impl TrustingTables {
    fn apply(&mut self, command: &Command) {
        let (outcome, changes) = apply(self, command).unwrap();
        assert!(!matches!(outcome, Outcome::Refused { .. }), "{outcome:?}");
        self.memory.absorb(changes);
    }
}

/// The receipt of a report in a tree of a thousand leaves, cosigned by two of three nodes.
fn receipt(fixture: &Fixture, entry: Vec<u8>) -> Vec<u8> {
    let mut hashes = HashTree::new();
    hashes.push(leaf_hash(&entry));
    for number in 1..1_000_u64 {
        hashes.push(leaf_hash(&number.to_be_bytes()));
    }
    let index = LeafIndex::new(0);
    let size = hashes.size();
    let Ok(proof) = prove_inclusion(&hashes, index, size) else {
        panic!("the first leaf is in the tree")
    };
    let root = hashes.root_at(size).unwrap();
    let checkpoint = fixture.checkpoint(size, root, &[1, 2]);
    UnverifiedReceipt::build(entry, index, proof, checkpoint).to_bytes()
}

/// Number of instructions of this program when it takes a step `rounds` times.
fn count_instructions(step: Step, rounds: u64) -> u64 {
    let program = std::env::current_exe().unwrap();
    let run = Process::new("valgrind")
        .args([
            "--tool=callgrind",
            "--callgrind-out-file=/dev/null",
            "--error-exitcode=1",
        ])
        .arg(program)
        .args([step.name(), &rounds.to_string()])
        .output()
        .expect("valgrind is installed by ops/dev/install.sh bench");
    let errors = String::from_utf8_lossy(&run.stderr);
    assert!(run.status.success(), "{errors}");
    let after_label = errors.split("Collected : ").nth(1);
    let number = after_label.and_then(|rest| rest.split_whitespace().next());
    number.and_then(|number| number.parse().ok()).unwrap()
}

fn recorded_counts() -> BTreeMap<String, u64> {
    let text = fs::read_to_string(COUNTS_FILE).unwrap_or_default();
    let lines = text.lines().skip(1).filter_map(|line| line.split_once(','));
    lines
        .map(|(step, count)| (step.to_owned(), count.parse().unwrap()))
        .collect()
}

fn main() -> ExitCode {
    let words: Vec<String> = std::env::args().skip(1).collect();
    let step = |name: &String| Step::ALL.into_iter().find(|step| step.name() == name);
    if let [name, rounds, ..] = &words[..]
        && let (Some(step), Ok(rounds)) = (step(name), rounds.parse())
    {
        step.take(rounds);
        return ExitCode::SUCCESS;
    }
    let counts = Step::ALL.map(|step| {
        let instructions =
            count_instructions(step, ROUNDS).saturating_sub(count_instructions(step, 0));
        (step, instructions / ROUNDS)
    });
    if words.iter().any(|word| word == "--write") {
        let lines = counts.map(|(step, count)| format!("{},{count}\n", step.name()));
        fs::write(
            Path::new(COUNTS_FILE),
            format!("step,instructions\n{}", lines.concat()),
        )
        .unwrap();
    }
    let record = recorded_counts();
    let mut code = ExitCode::SUCCESS;
    for (step, count) in counts {
        let expected = record.get(step.name()).copied().unwrap_or(0);
        let is_within_tolerance =
            count.abs_diff(expected).saturating_mul(100) <= expected * TOLERANCE;
        let verdict = if is_within_tolerance {
            "as on record"
        } else {
            "differs: fix it, or record it with --write"
        };
        println!(
            "{:26} {count:>9} instructions, {expected:>9} on record: {verdict}",
            step.name()
        );
        if !is_within_tolerance {
            code = ExitCode::FAILURE;
        }
    }
    code
}
