//! Runs many seeds, two at a time. Each has its own process, so that a panic or a hang affects no other seed and only
//! the seed determines the run (`entropy.c`). Prints the total results, the last line as JSON.

use std::collections::BTreeMap;
use std::io::Read as _;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use serde::Serialize;
use tests::nightly::is_nightly;

use crate::nemesis::FaultKind;
use crate::run::Report;

/// Marks the line with the report on standard output.
pub const REPORT_PREFIX: &str = "REPORT ";

/// A seed that takes longer than this real time counts as hanging.
const WAIT_LIMIT: Duration = Duration::from_mins(3);

/// Number of processes at a time.
const AT_ONCE: usize = 2;

/// The total results of all runs.
#[derive(Debug, Default, Serialize)]
pub struct Total {
    pub name: &'static str,
    /// Number of runs.
    pub seeds: u64,
    /// The first seed of the fresh ones.
    pub first_seed: u64,
    /// Simulated time in hours.
    pub virtual_hours: f64,
    /// Number of recorded notes.
    pub submissions: u64,
    /// Number of verified receipts.
    pub receipts: u64,
    /// Number of operations in the histories.
    pub operations: u64,
    /// Number of checks of invariants.
    pub evaluations: u64,
    /// Number of faults, by kind.
    pub faults: BTreeMap<String, u64>,
    /// Number of faults with a measurable effect, by kind.
    pub effective_faults: BTreeMap<String, u64>,
    /// Number of effects in the cluster, by name.
    pub effects: BTreeMap<String, u64>,
    /// Time from the end of the faults to the recovery, in virtual milliseconds: median, 99th percentile and maximum.
    pub converged_ms: [u64; 3],
    #[serde(skip)]
    converged: Vec<u64>,
    pub failed: Vec<u64>,
    /// Real time in seconds.
    pub seconds: u64,
}

#[derive(Debug)]
pub struct SeedResult {
    pub seed: u64,
    /// Its report, unless the run was aborted.
    pub report: Option<Report>,
    /// A description of the violation, if there was one.
    pub violation: Option<String>,
}

struct SeedProcess {
    seed: u64,
    child: Child,
    since: Instant,
}

/// The environment variable that marks a process for one seed.
pub const CHILD_VARIABLE: &str = "TALLY_SIMULATION_CHILD";

/// Compiles the library that removes randomness from a process.
fn compile_entropy_library(folder: &Path) -> PathBuf {
    let library = folder.join("entropy.so");
    let compiled = Command::new("cc")
        .args(["-shared", "-fPIC", "-Wall", "-Werror", "-o"])
        .arg(&library)
        .arg(Path::new(env!("CARGO_MANIFEST_DIR")).join("simulation/entropy.c"))
        .status()
        .expect("the C compiler that RocksDB was built with");
    assert!(compiled.success(), "entropy.c");
    library
}

/// Starts this program again for one seed.
fn start(seed: u64, mutant: Option<&str>, entropy: &Path) -> SeedProcess {
    let program = std::env::current_exe().unwrap();
    let mut command = Command::new(program);
    if let Some(mutant) = mutant {
        command.env("TALLY_MUTANT", mutant);
    }
    let child = command
        .args(["--exact", "one_seed", "--nocapture"])
        .env("TALLY_SIMULATION_SEED", seed.to_string())
        .env(CHILD_VARIABLE, "1")
        .env("LD_PRELOAD", entropy)
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .unwrap();
    SeedProcess {
        seed,
        child,
        since: Instant::now(),
    }
}

impl SeedProcess {
    /// The result, once the process has ended.
    fn try_result(&mut self) -> Option<SeedResult> {
        let seed = self.seed;
        let exit = match self.child.try_wait().unwrap() {
            Some(status) => status,
            None if self.since.elapsed() > WAIT_LIMIT => {
                self.child.kill().unwrap();
                self.child.wait().unwrap();
                return Some(SeedResult {
                    seed,
                    report: None,
                    violation: Some("it hangs".to_owned()),
                });
            }
            None => return None,
        };
        let mut out = String::new();
        let mut err = String::new();
        self.child
            .stdout
            .take()
            .unwrap()
            .read_to_string(&mut out)
            .unwrap();
        self.child
            .stderr
            .take()
            .unwrap()
            .read_to_string(&mut err)
            .unwrap();
        let report = out.lines().find_map(|line| {
            let (_, report) = line.split_once(REPORT_PREFIX)?;
            serde_json::from_str::<Report>(report).ok()
        });
        let violations = report.as_ref().map(|report| report.violations.clone());
        let violation = match violations {
            Some(no_violations) if no_violations.is_empty() && exit.success() => None,
            Some(found_violations) if !found_violations.is_empty() => {
                Some(found_violations.join("; "))
            }
            _ => Some(panic_in(&err)),
        };
        Some(SeedResult {
            seed,
            report,
            violation,
        })
    }
}

/// The line of a panic and the next one.
fn panic_in(err: &str) -> String {
    let mut lines = err.lines().skip_while(|line| !line.contains("panicked at"));
    let first = lines.next().unwrap_or("it ended without a report");
    format!("{first} {}", lines.next().unwrap_or_default())
}

/// Runs seeds until all are done or `is_enough` returns true. `is_enough` gets the results in the order in which the
/// processes end.
pub fn run(
    seeds: impl Iterator<Item = u64>,
    mutant: Option<&str>,
    mut is_enough: impl FnMut(&SeedResult) -> bool,
) {
    let folder = tempfile::tempdir().unwrap();
    let entropy = compile_entropy_library(folder.path());
    let mut seeds = seeds.fuse();
    let mut running: Vec<SeedProcess> = Vec::new();
    loop {
        while running.len() < AT_ONCE
            && let Some(seed) = seeds.next()
        {
            running.push(start(seed, mutant, &entropy));
        }
        if running.is_empty() {
            return;
        }
        let mut at = 0;
        while at < running.len() {
            if let Some(result) = running[at].try_result() {
                running.remove(at);
                if is_enough(&result) {
                    for mut other in running {
                        // It may have ended in the meantime.
                        let _ = other.child.kill();
                        let _ = other.child.wait();
                    }
                    return;
                }
            } else {
                at += 1;
            }
        }
        std::thread::sleep(Duration::from_millis(5));
    }
}

impl Total {
    pub fn add(&mut self, result: &SeedResult) {
        self.seeds += 1;
        if result.violation.is_some() {
            self.failed.push(result.seed);
        }
        let Some(report) = &result.report else { return };
        self.virtual_hours += report.virtual_ms as f64 / 3_600_000.0;
        self.submissions += report.submissions;
        self.receipts += report.receipts;
        self.operations += report.operations;
        self.evaluations += report.evaluations;
        if result.violation.is_none() {
            self.converged.push(report.converged_ms);
        }
        for (from, to) in [
            (&report.faults, &mut self.faults),
            (&report.effective_faults, &mut self.effective_faults),
            (&report.effects, &mut self.effects),
        ] {
            for (name, count) in from {
                *to.entry(name.clone()).or_default() += count;
            }
        }
    }
}

/// The seeds that once failed.
fn regression_seeds() -> Vec<u64> {
    let lines = include_str!("seeds.txt").lines();
    let lines = lines.filter(|line| !line.starts_with('#') && !line.is_empty());
    lines
        .map(|line| {
            let number = line.split_whitespace().next().unwrap();
            number
                .parse()
                .expect("a line of seeds.txt begins with a seed")
        })
        .collect()
}

/// The first fresh seed: the one in `TALLY_SIMULATION_FIRST`, or one that follows the seed of the run.
fn first_fresh() -> u64 {
    std::env::var("TALLY_SIMULATION_FIRST").map_or_else(
        |_| tests::seed::of_this_run().unwrap() * 100_000,
        |first| first.parse().unwrap(),
    )
}

/// The number of this part of a run, from 0, and the count of parts. `./ops/test --part` sets `TALLY_PART`.
fn part() -> (u64, u64) {
    let part = std::env::var("TALLY_PART").unwrap_or_else(|_| "1/1".to_owned());
    let (number, count) = part.split_once('/').unwrap();
    (number.parse::<u64>().unwrap() - 1, count.parse().unwrap())
}

/// Runs the known and the fresh seeds.
pub fn run_all() -> Total {
    let (part, parts) = if is_nightly() { part() } else { (0, 1) };
    let seed_count: u64 = match std::env::var("TALLY_SIMULATION_SEEDS") {
        Ok(seed_count) => seed_count.parse().unwrap(),
        Err(_) if is_nightly() => 3_000_u64.div_ceil(parts),
        Err(_) => 5,
    };
    let first = first_fresh() + part * seed_count;
    let mut total = Total {
        name: "simulation",
        first_seed: first,
        ..Total::default()
    };
    println!("{seed_count} fresh seeds from {first}");
    let since = Instant::now();
    let seeds = regression_seeds()
        .into_iter()
        .chain(first..first + seed_count);
    run(seeds, None, |result| {
        if let Some(violation) = &result.violation {
            println!("seed {}: {violation}", result.seed);
        }
        total.add(result);
        false
    });
    total.seconds = since.elapsed().as_secs();
    total.converged.sort_unstable();
    let last = total.converged.len().saturating_sub(1);
    total.converged_ms = [50, 99, 100].map(|percent| {
        let at = last * percent / 100;
        total.converged.get(at).copied().unwrap_or_default()
    });
    total
}

impl Total {
    /// Faults and effects that occurred in none of these runs. These runs prove nothing about them.
    pub fn untested(&self) -> Vec<String> {
        let kinds = FaultKind::ALL.iter().map(|kind| kind.name().to_owned());
        let without_effect =
            kinds.filter(|name| self.effective_faults.get(name).copied().unwrap_or_default() == 0);
        let effects = self.effects.iter().filter(|(_, count)| **count == 0);
        without_effect
            .chain(effects.map(|(name, _)| name.clone()))
            .collect()
    }

    /// Prints the results for people.
    pub fn print(&self) {
        println!(
            "{} seeds, {:.2} virtual hours, {} notes, {} receipts, {} operations, {} checks",
            self.seeds,
            self.virtual_hours,
            self.submissions,
            self.receipts,
            self.operations,
            self.evaluations
        );
        for (name, count) in &self.faults {
            let effective_count = self.effective_faults.get(name).copied().unwrap_or_default();
            println!("  {name}: done {count}, with an effect {effective_count}");
        }
        for (name, count) in &self.effects {
            println!("  {name}: {count}");
        }
        let [median, high_percentile, all] = self.converged_ms;
        println!(
            "  healed to converged: half within {median} ms, 99 of 100 {high_percentile} ms, all {all} ms"
        );
    }
}
