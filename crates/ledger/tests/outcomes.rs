//! Plays random nights of every kind of contest, and checks after each act what the outputs say about the outcome.
//!
//! `TALLY_NIGHTS` is the number of nights, and `TALLY_SEED` chooses them.

#![expect(
    clippy::wildcard_enum_match_arm,
    reason = "each match is about a few of the many acts"
)]

mod acts;
mod checks;
mod contests;
mod delegates;
mod figures;
mod night;
mod one_act;
mod outputs;
mod rulings;
mod settled;
mod variants;

use std::collections::{BTreeMap, BTreeSet};
use std::io::Write as _;

use checks::{CertifiedOutcomes, Check};
use night::RandomNight;

use crate::common::second_verifier::{self, ROOT};

/// The acts that are drawn after the first reports.
const DRAWN_ACTS: usize = 24;

fn env_number(name: &str) -> Option<usize> {
    std::env::var(name).ok().map(|it| it.parse().unwrap())
}

#[test]
fn random_nights_have_one_outcome_in_every_output() {
    let seed_file = std::fs::read_to_string(format!("{ROOT}/tests/seed.txt")).unwrap();
    let seed = env_number("TALLY_SEED").unwrap_or_else(|| seed_file.trim().parse().unwrap());
    let elections = contests::elections();
    let nights = env_number("TALLY_NIGHTS").unwrap_or(2 * elections.len());
    let mut recount = second_verifier::start("nights.mjs");
    let mut recount_input = recount.stdin.take().unwrap();

    let mut broken: BTreeMap<Check, (usize, String)> = BTreeMap::new();
    let mut state_counts: BTreeMap<&str, usize> = BTreeMap::new();
    let mut recorded_variants = BTreeSet::new();
    for number in 0..nights {
        let election = &elections[number % elections.len()];
        let mut night = RandomNight::new(election, &format!("{seed} {number}"));
        let mut certified = CertifiedOutcomes::default();
        let mut files = Vec::new();
        let mut failed_checks = BTreeSet::new();
        let before_reports = night.draw_early_acts();
        let is_live = election.manifest.kind == receipt::ElectionKind::Live;
        let trials = acts::TRIAL_ACTS.map(Some).into_iter().filter(|_| is_live);
        let scripted_acts = before_reports
            .into_iter()
            .map(Some)
            .chain(trials)
            .chain(acts::FIRST_ACTS.map(Some));
        for act in scripted_acts.chain([None; DRAWN_ACTS]) {
            let Some(note) = night.play(act) else {
                continue;
            };
            recorded_variants.extend(variants::names_of(&note));
            let outputs = outputs::read(&night.view());
            let mut failures = certified.check(&night, &outputs, &mut state_counts);
            failures.extend(night.check_newest_act());
            for (check, detail) in failures {
                let acts = night.act_descriptions.join(", ");
                let example = format!("night {number}: {acts}\n{detail}");
                broken.entry(check).or_insert((0, example)).0 +=
                    usize::from(failed_checks.insert(check));
            }
            if night.has_just_recovered() {
                files.clear();
            }
            files.push(outputs.into_iter().map(|it| it.json).collect::<Vec<_>>());
        }
        writeln!(recount_input, "{}", night.verifier_input(number, files)).unwrap();
    }
    drop(recount_input);
    let recount = recount.wait().unwrap();
    println!(
        "figures {}",
        serde_json::json!({ "nights": nights, "checked": state_counts })
    );
    for (check, (count, example)) in &broken {
        println!("{check:?} fails in {count} nights, first in {example}\n");
    }
    assert!(broken.is_empty() && recount.success());

    // An act that is never recorded, or a state that is never reached, would check nothing.
    assert_eq!(recorded_variants, variants::all());
    assert_eq!(
        state_counts.keys().copied().collect::<Vec<_>>(),
        checks::STATES
    );
}
