//! Deliberate defects, one at a time. The simulation must find each of them within a limited number of seeds. The
//! defects are in the simulated disk, network and node, and inactive until `TALLY_MUTANT` names one.
//!
//! ```text
//! ./ops/test --only mutants                       all of them
//! TALLY_MUTANTS=dedupe-off ./ops/test --only mutants
//! ```
//! The normal test run tries the one that its seed chooses.

use serde::Serialize;
use tests::nightly::is_nightly;

use crate::nemesis::FaultKind;
use crate::seeds;
use crate::swarm::first_fault_kind;

/// Each defect, with a description.
pub const MUTANTS: [(&str, &str); 18] = [
    (
        "callback-before-fsync",
        "the log reports a flush before it is complete",
    ),
    ("vote-not-fsynced", "a vote is sent before it is on disk"),
    ("dedupe-off", "a repeated text is not recognized"),
    (
        "dedupe-not-in-snapshot",
        "a snapshot lacks the list of recorded texts",
    ),
    (
        "read-without-barrier",
        "a default read is not confirmed by a leader",
    ),
    (
        "watermark-without-flush",
        "a node cosigns leaves that are not on its own disk",
    ),
    (
        "head-unapplied",
        "a node cosigns a tree that it has not applied",
    ),
    ("snapshot-without-hash", "a damaged snapshot is installed"),
    (
        "node-id-reuse",
        "a node with an empty disk takes its old place",
    ),
    (
        "no-pre-vote",
        "a reconnected node starts an election immediately",
    ),
    (
        "no-probe",
        "a leader without a majority is never silent, so no other is elected",
    ),
    (
        "system-time-in-apply",
        "each node applies with its own clock",
    ),
    (
        "append-without-deadline",
        "a node waits forever for a lost connection",
    ),
    (
        "position-from-watch",
        "a node reports the digest of its state for an earlier position",
    ),
    (
        "tear-not-reported",
        "the leader does not learn that a follower's log is torn",
    ),
    ("small-probes", "probes pass a link that loses reports"),
    (
        "leader-not-judged",
        "no node notices that checkpoints have stopped",
    ),
    (
        "wait-not-told",
        "a node keeps to itself that the leader has not answered",
    ),
];

/// If a defect is not found within this many seeds, the test fails.
const MOST_SEEDS: usize = 60;

#[derive(Debug, Serialize)]
struct MutantResult {
    name: &'static str,
    mutant: &'static str,
    /// The seed that found the defect.
    seed: Option<u64>,
    /// Number of seeds that were run.
    seeds: u64,
    /// The violation that was found.
    by: String,
}

/// The fault without which a defect has no effect. Only seeds with that fault are tried.
fn needed_fault(mutant: &str) -> Option<FaultKind> {
    match mutant {
        "snapshot-without-hash" => Some(FaultKind::DamagedSnapshot),
        "node-id-reuse" => Some(FaultKind::Wipe),
        "no-pre-vote" => Some(FaultKind::IsolateFollower),
        "no-probe" => Some(FaultKind::Bridge),
        "tear-not-reported" => Some(FaultKind::TornLog),
        "small-probes" => Some(FaultKind::LargeMessageLoss),
        "leader-not-judged" => Some(FaultKind::NoRounds),
        "wait-not-told" => Some(FaultKind::NoProposals),
        _ => None,
    }
}

fn find_failing_seed(mutant: &'static str) -> MutantResult {
    let mut caught = MutantResult {
        name: "mutant",
        mutant,
        seed: None,
        seeds: 0,
        by: String::new(),
    };
    let required_fault = needed_fault(mutant);
    let suitable =
        (1..).filter(|seed| required_fault.is_none_or(|kind| kind == first_fault_kind(*seed)));
    seeds::run(suitable.take(MOST_SEEDS), Some(mutant), |result| {
        caught.seeds += 1;
        if let Some(violation) = &result.violation {
            caught.seed = Some(result.seed);
            caught.by = violation.chars().take(160).collect();
        }
        caught.seed.is_some()
    });
    caught
}

fn mutants_of_this_run() -> Vec<&'static str> {
    let all = MUTANTS.iter().map(|(name, _)| *name);
    if let Ok(names) = std::env::var("TALLY_MUTANTS") {
        return all
            .filter(|name| names.split(',').any(|listed_name| listed_name == *name))
            .collect();
    }
    if is_nightly() {
        return all.collect();
    }
    let seed = usize::try_from(tests::seed::of_this_run().unwrap()).unwrap();
    all.skip(seed % MUTANTS.len()).take(1).collect()
}

/// The defects are compiled in only with debug assertions. No release profile may enable them.
#[test]
fn no_release_build_has_a_defect() {
    let manifest = include_str!("../../Cargo.toml");
    let mut tables = manifest.split("\n[");
    assert!(manifest.contains("[profile.release]"));
    assert!(
        tables.all(|table| table.starts_with("profile.dev") || !table.contains("debug-assertions"))
    );
}

#[test]
fn each_mutant_is_caught() {
    let mut survivors = Vec::new();
    for mutant in mutants_of_this_run() {
        let caught = find_failing_seed(mutant);
        match caught.seed {
            Some(seed) => println!("{mutant}: caught by `{}` at seed {seed}", caught.by),
            None => println!("{mutant}: survived {} seeds", caught.seeds),
        }
        println!("figures {}", serde_json::to_string(&caught).unwrap());
        if caught.seed.is_none() {
            survivors.push(mutant);
        }
    }
    assert!(survivors.is_empty(), "not found: {survivors:?}");
}
