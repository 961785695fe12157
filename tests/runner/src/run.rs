//! Runs the selected Rust tests with nextest, or with `cargo test` if nextest is missing.

use std::path::Path;
use std::process::Command;

use anyhow::{Context, ensure};

use crate::requirement::{Environment, succeeds};
use crate::selection::Selection;
use crate::{catalog, summary};

/// Runs the selected tests, and prints a line for each one that is skipped. Returns whether all passed.
///
/// The words are options and [selectors](Selection). With `--ops`, the tests that run only with `./ops/test --only ops`
/// are added. `--show-output` prints the output of tests that pass. Without `--ops` it also runs one cluster at a time.
pub(crate) fn run(root: &Path, words: &[&str]) -> anyhow::Result<bool> {
    let (options, selectors): (Vec<&str>, Vec<&str>) =
        words.iter().partition(|word| word.starts_with("--"));
    for option in &options {
        let is_known = ["--ops", "--show-output"].contains(option);
        ensure!(is_known, "unknown option `{option}`");
    }
    let is_ops = options.contains(&"--ops");
    let selection = Selection::new(&selectors, is_ops);
    let targets = selection.cargo_options();
    let tests = catalog::read(root, &targets)?;
    let tests = selection.apply(&tests)?;
    let environment = Environment::probe(root, is_ops, &tests);
    let mut names = Vec::new();
    for test in tests {
        match environment.reason_to_skip(test)? {
            Some(reason) => anstream::println!("{}{} # {reason}", summary::SKIPPED, test.id),
            None => names.push(test.name.as_str()),
        }
    }
    // Without names, both runners would run every test.
    if names.is_empty() {
        return Ok(true);
    }
    let shows_output = options.contains(&"--show-output");
    // Figures are comparable only if no other cluster ran at the same time.
    let profile = if is_ops {
        "ops"
    } else if environment.is_nightly || shows_output {
        "alone"
    } else {
        "default"
    };
    let mut runner = runner(&targets, profile, shows_output);
    let status = runner.arg("--exact").args(names).current_dir(root).status();
    Ok(status.context("run the tests")?.success())
}

/// The command that runs the tests whose names follow. nextest gives each test a process and a time limit, and runs
/// tests of different programs at once. `cargo test` runs the same tests more slowly.
fn runner(targets: &[String], profile: &str, shows_output: bool) -> Command {
    let mut command = Command::new("cargo");
    if succeeds(Command::new("cargo").args(["nextest", "--version"])) {
        command.args(["nextest", "run", "--locked"]).args(targets);
        command.args(["--profile", profile]);
        command.args([
            "--success-output",
            if shows_output { "final" } else { "never" },
        ]);
        // Cluster tests wait for part of their time, so three tests keep two cores busy.
        if std::env::var_os("NEXTEST_TEST_THREADS").is_none() {
            let cores = std::thread::available_parallelism().map_or(1, usize::from);
            command.args(["--test-threads", &(cores + cores.div_ceil(2)).to_string()]);
        }
        command.args(["--run-ignored", "all", "--"]);
    } else {
        command
            .args(["test", "--locked", "--no-fail-fast"])
            .args(targets);
        command.args(["--quiet", "--", "--include-ignored"]);
        command.args(shows_output.then_some("--show-output"));
        command.args((profile != "default").then_some("--test-threads=1"));
    }
    command
}
