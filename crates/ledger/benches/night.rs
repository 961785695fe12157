//! Measures how long it takes to compute the totals of a night from its leaves, and to apply one more report.
//!
//! ```text
//! recompute   every leaf parsed, then sums and results on three bases from the sheets; no signature
//!             is checked and no tree is built
//! correction  apply() of one correction that moves all sums, in memory: parsing, findings, sums,
//!             tree, digest; the signature is not verified
//! ```
//! Before the timings it prints how much memory each size takes.

#![expect(
    clippy::unwrap_used,
    clippy::print_stdout,
    reason = "a bench fails by panicking, and prints how much memory it takes"
)]

use std::hint::black_box;

use caucus::{Basis, ColumnId, Results, Standing, UnitKind};
use criterion::{BenchmarkId, Criterion, criterion_group, criterion_main};
use ledger::{
    Command, Effect, Fault, Memory, Outcome, Table, Tables, UnixMillis, Value, Visit, apply,
};
use receipt::Leaf;
use testkit::{Fixture, Night, NightSize};
use tlog::{SignatureLine, VerifierKey};

const SIZES: [u64; 2] = [1_765, 200_000];

/// A state in memory that accepts every signature unchecked.
struct UncheckedTables(Memory);

impl Tables for UncheckedTables {
    fn read(&self, table: Table, key: &[u8]) -> Result<Option<Value>, Fault> {
        self.0.read(table, key)
    }

    fn scan(&self, table: Table, prefix: &[u8], visit: Visit<'_>) -> Result<(), Fault> {
        self.0.scan(table, prefix, visit)
    }

    fn accepts(&self, _: &VerifierKey, _: &str, _: &SignatureLine) -> bool {
        true
    }
}

fn memory_kib(field: &str) -> u64 {
    let status = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
    let line = status.lines().find_map(|line| line.strip_prefix(field));
    let words = line.and_then(|line| line.split_whitespace().nth(1));
    words.and_then(|word| word.parse().ok()).unwrap_or(0)
}

fn night(size: u64) -> Night {
    Night::generate(7, &NightSize::with_units(size))
}

/// The reports as leaves, without roll and manifest.
fn leaves(fixture: &Fixture) -> Vec<Vec<u8>> {
    let reports = fixture.night.reports.iter();
    reports
        .map(|report| fixture.first_report_note(report).bytes().to_vec())
        .collect()
}

fn results(fixture: &Fixture, leaves: &[Vec<u8>]) -> [Results; 3] {
    let night = &fixture.night;
    let parsed = leaves.iter().filter_map(|leaf| {
        if let Leaf::Submission(submission) = Leaf::parse_entry(leaf).unwrap().0 {
            Some(submission)
        } else {
            None
        }
    });
    let sheets: Vec<_> = parsed.collect();
    assert_eq!(sheets.len(), leaves.len());
    let sheets = || {
        sheets.iter().map(|submission| {
            let unit = night.roster.unit(&submission.unit).unwrap();
            (unit, &submission.figures.worksheet, Standing::Confirmed)
        })
    };
    Basis::ALL.map(|basis| Results::of(basis, &night.rules, &night.roster, sheets()).unwrap())
}

fn recompute(criterion: &mut Criterion) {
    let mut group = criterion.benchmark_group("recompute");
    group.sample_size(10);
    for size in SIZES {
        let fixture = Fixture::new(night(size), 3, 7);
        let leaves = leaves(&fixture);
        let before = memory_kib("VmRSS");
        black_box(results(&fixture, &leaves));
        let bytes: usize = leaves.iter().map(Vec::len).sum();
        println!(
            "{size} units: {} KiB of leaves; {before} KiB before, {} KiB at most while recomputing",
            bytes / 1024,
            memory_kib("VmHWM"),
        );
        group.bench_function(BenchmarkId::from_parameter(size), |bencher| {
            bencher.iter(|| black_box(results(&fixture, &leaves)));
        });
    }
    group.finish();
}

/// A night in which every unit has reported.
fn state_after_reports(fixture: &Fixture) -> UncheckedTables {
    let at = UnixMillis::default();
    let manifest = fixture.manifest_note.bytes().to_vec();
    let manifest_command = Command::manifest(at, manifest, fixture.files.clone());
    let reports = leaves(fixture).into_iter();
    let reports = reports.map(|leaf| Command::note(at, leaf));
    let mut state = UncheckedTables(Memory::new());
    for command in std::iter::once(manifest_command).chain(reports) {
        let (outcome, changes) = apply(&state, &command).unwrap();
        assert!(!matches!(outcome, Outcome::Refused { .. }), "{outcome:?}");
        state.0.absorb(changes);
    }
    state
}

fn correction(criterion: &mut Criterion) {
    let mut group = criterion.benchmark_group("correction");
    for size in SIZES {
        let fixture = Fixture::new(night(size), 3, 7);
        let state = state_after_reports(&fixture);
        let first =
            fixture.night.reports.iter().find(|report| {
                matches!(fixture.night.unit(report).kind, UnitKind::Precinct { .. })
            });
        let first = first.unwrap();
        let empty_cells = first.worksheet.column(ColumnId::FINAL).iter();
        let empty_cells = empty_cells.map(|(cell, _)| (cell.clone(), 0));
        let worksheet = first.worksheet.clone().with(empty_cells);
        let head = fixture.first_report_note(first).leaf_hash();
        let note = fixture.report_note(&first.unit, worksheet, 2, Some(head));
        let command = Command::note(UnixMillis::default(), note.bytes().to_vec());
        group.bench_function(BenchmarkId::from_parameter(size), |bencher| {
            bencher.iter(|| {
                let (outcome, changes) = apply(&state, &command).unwrap();
                assert_eq!(outcome.effect(), Some(Effect::Corrected));
                changes
            });
        });
    }
    group.finish();
}

criterion_group!(benches, recompute, correction);
criterion_main!(benches);
