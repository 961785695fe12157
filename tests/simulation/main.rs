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
mod course;
mod damage;
mod desk;
mod disaster;
mod harm;
mod host;
mod invariants;
mod large_loss;
mod mutants;
mod nemesis;
mod panics;
mod place;
mod promises;
mod replacement;
mod room;
mod run;
mod seeds;
#[path = "../../crates/replica/tests/sim/lib.rs"]
mod sim;
mod stage;
mod states;
mod swarm;
mod torn;
mod voters;
mod wire;

/// Runs one seed, in a separate process like all runs: the one in `TALLY_SIMULATION_SEED`, or 1.
#[test]
fn one_seed() {
    let seed = std::env::var("TALLY_SIMULATION_SEED").map_or(1, |seed| seed.parse().unwrap());
    if std::env::var_os(seeds::CHILD).is_none() {
        seeds::run(std::iter::once(seed), None, |ended| {
            println!("{:#?}", ended.report);
            assert_eq!(ended.wrong, None, "seed {seed}");
            false
        });
        return;
    }
    let report = run::run(seed);
    println!("{}{}", seeds::MARK, serde_json::to_string(&report).unwrap());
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
    seeds::run([11, 11].into_iter(), None, |ended| {
        let report = ended.report.as_ref().unwrap();
        histories.push((report.history.clone(), report.clone()));
        false
    });
    assert_eq!(histories.len(), 2);
    assert_eq!(histories[0], histories[1]);
    let mut other = None;
    seeds::run(std::iter::once(12), None, |ended| {
        other = ended.report.as_ref().map(|report| report.history.clone());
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
    let total = seeds::gate();
    total.print();
    println!("figures {}", serde_json::to_string(&total).unwrap());
    assert!(total.failed.is_empty(), "failed: {:?}", total.failed);
    let never = total.never();
    let few = total.seeds < 50;
    assert!(few || never.is_empty(), "never happened: {never:?}");
}
