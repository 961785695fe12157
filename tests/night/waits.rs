//! `./ops/bench --waits` must know every command. This test is here because CI does not always compile the benchmark.

use tests::help::flags_by_command;

const STEPS: &str = include_str!("../bench/src/waits/steps.txt");

#[test]
fn steps_time_or_skip_every_command() {
    let mut listed = Vec::new();
    for line in STEPS.lines().filter(|it| !it.starts_with(['#', '$'])) {
        if let Some((names, _reason)) = line.split_once(" | | skip ") {
            listed.extend(names.split(", ").map(|name| format!("tally {name} ")));
        } else if let Some((_, arguments)) = line.split_once(" tally ") {
            listed.push(format!("tally {arguments} "));
        }
    }
    let all = flags_by_command("tally", &[]).unwrap();
    let all: Vec<String> = all.into_keys().collect();
    // A group of commands counts as listed with any of them.
    let is_listed = |name: &str| listed.iter().any(|it| it.starts_with(&format!("{name} ")));
    let missing = all.iter().filter(|it| *it != "tally ." && !is_listed(it));
    let missing: Vec<_> = missing.collect();
    assert!(missing.is_empty(), "steps.txt lacks {missing:?}");
}
