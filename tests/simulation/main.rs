//! Simulations of whole evenings in virtual time. Consensus, the ledger, the replica, the cosigner,
//! and the client's outbox and retry are the real code. The disks lose unflushed data, and the
//! network loses, delays and cuts connections. Faults overlap. The course of a run depends only on
//! its seed. `docs/testing.md` lists the code of a node that does not run here.
//!
//! This command repeats run n exactly:
//!
//! ```text
//! TALLY_SIMULATION_SEED=n cargo test --test simulation -- one_seed --nocapture
//! ```
//!
//! `fresh_seeds` starts at the seed in `TALLY_SIMULATION_FIRST`, or at one derived from `tests/seed.txt`.
//! `TALLY_SIMULATION_SEEDS` sets the number of seeds. The default is 5, or 3,000 if
//! `TALLY_NIGHTLY` is set. Seeds that once failed are in `seeds.txt` and run first.

#![allow(
    missing_docs,
    unreachable_pub,
    clippy::unwrap_used,
    clippy::expect_used,
    clippy::panic,
    clippy::indexing_slicing,
    clippy::as_conversions,
    clippy::cast_possible_truncation,
    clippy::cast_possible_wrap,
    clippy::cast_sign_loss,
    clippy::cast_precision_loss,
    clippy::arithmetic_side_effects,
    clippy::print_stdout,
    clippy::struct_field_names,
    clippy::too_many_lines,
    clippy::type_complexity,
    clippy::needless_pass_by_value,
    missing_debug_implementations,
    reason = "a test"
)]

mod chairs;
mod cluster;
mod conditions;
mod disaster;
mod fault_schedule;
mod faulty_peer;
mod host;
mod host_state;
mod invariants;
mod large_loss;
mod mutants;
// The kinds of faults, and how each is caused.
mod nemesis;
mod node_service;
// The simulated headquarters.
mod operator;
mod panics;
mod promises;
mod replacement;
mod run;
mod seeds;
#[path = "../../crates/replica/tests/sim/lib.rs"]
mod sim;
mod stage;
mod states;
// Derives the settings of a run from its seed.
mod swarm;
mod torn;
mod voters;
mod wire;

/// Runs one seed, in a separate process like all runs: the one in `TALLY_SIMULATION_SEED`, or 1.
#[test]
fn one_seed() {
    let seed = std::env::var("TALLY_SIMULATION_SEED").map_or(1, |seed| seed.parse().unwrap());
    if std::env::var_os(seeds::CHILD_VARIABLE).is_none() {
        seeds::run(std::iter::once(seed), None, |result| {
            println!("{:#?}", result.report);
            assert_eq!(result.violation, None, "seed {seed}");
            false
        });
        return;
    }
    let report = run::run(seed);
    println!(
        "{}{}",
        seeds::REPORT_PREFIX,
        serde_json::to_string(&report).unwrap()
    );
    assert!(
        report.violations.is_empty(),
        "seed {seed}: {:#?}",
        report.violations
    );
}

/// The same seed in two processes gives the same history, to the microsecond.
#[test]
fn a_seed_repeats_its_run_bit_for_bit() {
    let mut histories = Vec::new();
    seeds::run([11, 11].into_iter(), None, |result| {
        let report = result.report.as_ref().unwrap();
        histories.push((report.history_hash.clone(), report.clone()));
        false
    });
    assert_eq!(histories.len(), 2);
    assert_eq!(histories[0], histories[1]);
    let mut other = None;
    seeds::run(std::iter::once(12), None, |result| {
        other = result
            .report
            .as_ref()
            .map(|report| report.history_hash.clone());
        false
    });
    assert_ne!(
        other.as_ref(),
        Some(&histories[0].0),
        "another seed, another run"
    );
}

/// Runs the seeds that once failed, then fresh ones. Every planned fault must occur, and every
/// invariant must be satisfied.
#[test]
fn fresh_seeds() {
    let total = seeds::run_all();
    total.print();
    println!("figures {}", serde_json::to_string(&total).unwrap());
    assert!(total.failed.is_empty(), "failed: {:?}", total.failed);
    let untested = total.untested();
    let has_few_seeds = total.seeds < 50;
    assert!(
        has_few_seeds || untested.is_empty(),
        "never happened: {untested:?}"
    );
}
