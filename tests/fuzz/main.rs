//! Fuzz tests for the parsers of untrusted bytes. Their inputs are the files in `corpus/` and mutations of these.
//!
//! Set `TALLY_FUZZ_SEED` to repeat a run: `TALLY_FUZZ_SEED=7 cargo test --test fuzz`. With `TALLY_NIGHTLY=1`
//! there are 200 times as many mutations. `run.sh` runs for a given time, with a new seed each time.
#![expect(
    clippy::expect_used,
    clippy::panic,
    clippy::indexing_slicing,
    reason = "a test should stop at an unexpected result"
)]

mod mutate;
mod targets;

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use tests::nightly::is_nightly;

use crate::mutate::Mutator;
use crate::targets::{TARGETS, Target};

/// Number of mutations of each target in a normal run.
const ORDINARY: u64 = 1_500;
/// Number of mutations with `TALLY_NIGHTLY`.
const NIGHTLY: u64 = 200 * ORDINARY;

fn corpus(name: &str) -> Vec<(PathBuf, Vec<u8>)> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("fuzz/corpus")
        .join(name);
    let listed =
        std::fs::read_dir(&folder).unwrap_or_else(|error| panic!("{}: {error}", folder.display()));
    let mut files: Vec<_> = listed
        .map(|file| file.expect("list the corpus").path())
        .map(|path| (path.clone(), std::fs::read(&path).expect("read the corpus")))
        .collect();
    files.sort();
    files
}

fn holds(target: Target, bytes: &[u8]) -> bool {
    catch_unwind(AssertUnwindSafe(|| target(bytes))).is_ok()
}

/// Checks every file in the corpus of every target, so that old faults stay fixed.
#[test]
fn what_is_kept_is_read_as_it_should_be() {
    for (name, target) in TARGETS {
        let kept = corpus(name);
        assert!(!kept.is_empty(), "{name} has a corpus");
        for (path, bytes) in kept {
            assert!(holds(*target, &bytes), "{}", path.display());
        }
    }
}

/// Checks deterministic mutations of the corpus. An input that fails is written to the folder for temporary files, and
/// its path is reported.
#[test]
fn no_mutation_makes_a_parser_panic_or_break_its_property() {
    let seed = number("TALLY_FUZZ_SEED").unwrap_or(1);
    let enough = Enough::asked();
    println!(
        "seed {seed}, {enough:?} for each of {} targets",
        TARGETS.len()
    );
    for (name, target) in TARGETS {
        let inputs: Vec<_> = corpus(name).into_iter().map(|(_, bytes)| bytes).collect();
        let mut mutator = Mutator::new(seed, inputs);
        let begun = Instant::now();
        let mut runs = 0;
        while !enough.is_reached(runs, begun) {
            let bytes = mutator.next_input();
            if !holds(*target, &bytes) {
                let path = std::env::temp_dir().join(format!("fuzz-{name}-{seed}-{runs}"));
                std::fs::write(&path, &bytes).expect("keep what failed");
                panic!(
                    "{name}: run {runs} of seed {seed} failed; its input is {}",
                    path.display()
                );
            }
            runs += 1;
        }
        println!("{name}: {runs} runs");
    }
}

/// How long each target is tested.
#[derive(Debug, Clone, Copy)]
enum Enough {
    Runs(u64),
    Seconds(u64),
}

impl Enough {
    fn asked() -> Enough {
        match number("TALLY_FUZZ_SECONDS") {
            Some(seconds) => Enough::Seconds(seconds),
            None if is_nightly() => Enough::Runs(NIGHTLY),
            None => Enough::Runs(ORDINARY),
        }
    }

    fn is_reached(self, runs: u64, begun: Instant) -> bool {
        match self {
            Enough::Runs(most) => runs >= most,
            // The clock is read only after every 64 runs, because most runs take less time than reading it.
            Enough::Seconds(most) => {
                runs.is_multiple_of(64) && begun.elapsed() >= Duration::from_secs(most)
            }
        }
    }
}

/// The number in an environment variable, if it is set.
fn number(variable: &str) -> Option<u64> {
    let text = std::env::var(variable).ok()?;
    Some(
        text.parse()
            .unwrap_or_else(|_| panic!("{variable} is no number: {text}")),
    )
}

/// Tests the fuzzer itself: a violated property must be found within a normal run.
#[test]
fn a_parser_that_is_wrong_is_found() {
    let refuses_two_dots: Target = |bytes| assert!(!bytes.windows(2).any(|pair| pair == b".."));
    let mut mutator = Mutator::new(1, vec![b"a.b.c.d".to_vec()]);
    let found = (0..ORDINARY).any(|_| !holds(refuses_two_dots, &mutator.next_input()));
    assert!(found);
}
