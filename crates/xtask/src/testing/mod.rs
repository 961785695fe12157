//! Runs the Rust tests for `./ops/test`, and counts the results of all its test runners.
//!
//! Rust's test harness cannot skip a test at run time. So a test with a prerequisite is `#[ignore = "REASON"]`, and
//! this module runs it if the prerequisite is met. `requirement.rs` lists the reasons.

mod catalog;
mod requirement;
mod summary;

use std::path::Path;
use std::process::{Command, Stdio};

use anyhow::{Context, ensure};

use catalog::Test;
use requirement::Environment;
pub use summary::Summary;

/// Runs the selected tests, and prints a line for each one that is skipped. Returns whether all passed.
///
/// A selector is the start of a test's full name, `PACKAGE::PROGRAM::NAME`, where `PROGRAM` is `lib` for unit tests.
/// After a `!` it excludes these tests. With `--ops`, the tests that run only with `./ops/test --only ops` are added.
/// `--show-output` prints the output of tests that pass, and runs one cluster at a time.
pub fn run(root: &Path, words: &[&str]) -> anyhow::Result<bool> {
    let (options, selectors): (Vec<&str>, Vec<&str>) =
        words.iter().partition(|word| word.starts_with("--"));
    for option in &options {
        let is_known = ["--ops", "--show-output"].contains(option);
        ensure!(is_known, "unknown option `{option}`");
    }
    let environment = Environment::probe(root, options.contains(&"--ops"));
    let tests = catalog::read(root)?;
    let mut names = Vec::new();
    for test in select(&tests, &selectors, environment.is_ops)? {
        match environment.reason_to_skip(test)? {
            Some(reason) => anstream::println!("{}{} # {reason}", summary::SKIPPED, test.id),
            None => names.push(test.name.as_str()),
        }
    }
    // Without names, both runners would run every test.
    if names.is_empty() {
        return Ok(true);
    }
    let mut runner = runner(environment.is_nightly, options.contains(&"--show-output"));
    let status = runner.arg("--exact").args(names).current_dir(root).status();
    Ok(status.context("run the tests")?.success())
}

fn select<'t>(
    tests: &'t [Test],
    selectors: &[&str],
    is_ops: bool,
) -> anyhow::Result<Vec<&'t Test>> {
    let matches =
        |test: &Test, selector: &str| test.id.starts_with(selector.trim_start_matches('!'));
    for selector in selectors {
        let is_used = tests.iter().any(|test| matches(test, selector));
        ensure!(is_used, "no test's name starts with `{selector}`");
    }
    let (excluded, included): (Vec<&str>, Vec<&str>) = selectors
        .iter()
        .partition(|selector| selector.starts_with('!'));
    let is_selected = |test: &&Test| {
        let is_in = |selectors: &[&str]| selectors.iter().any(|selector| matches(test, selector));
        let is_added = is_ops && test.reasons().any(|reason| reason == requirement::OPS);
        (included.is_empty() || is_in(&included) || is_added) && !is_in(&excluded)
    };
    Ok(tests.iter().filter(is_selected).collect())
}

/// The command that runs the tests whose names follow. nextest gives each test a process and a time limit, and runs
/// tests of different programs at once. `cargo test` runs the same tests more slowly.
///
/// Both build the whole workspace. A single package would select other features of the dependencies, and most of them
/// would be compiled again.
fn runner(is_nightly: bool, shows_output: bool) -> Command {
    let mut version = Command::new("cargo");
    version.args(["nextest", "--version"]);
    let version = version.stdout(Stdio::null()).stderr(Stdio::null()).status();
    // Figures are comparable only if no other cluster ran at the same time.
    let is_alone = is_nightly || shows_output;
    let mut command = Command::new("cargo");
    if version.is_ok_and(|status| status.success()) {
        command.args(["nextest", "run", "--locked", "--workspace"]);
        command.args(["--profile", if is_alone { "alone" } else { "default" }]);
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
        command.args([
            "test",
            "--locked",
            "--workspace",
            "--tests",
            "--no-fail-fast",
        ]);
        command.args(["--quiet", "--", "--include-ignored"]);
        command.args(shows_output.then_some("--show-output"));
        command.args(is_alone.then_some("--test-threads=1"));
    }
    command
}

#[cfg(test)]
mod tests {
    use super::*;

    fn selected(selectors: &[&str], is_ops: bool) -> anyhow::Result<Vec<String>> {
        let tests = [
            Test::new("ledger::lib", "apply", None),
            Test::new("tests::cluster", "kills::leader", None),
            Test::new("tests::cluster", "upgrade", Some(requirement::OPS)),
        ];
        let selected = select(&tests, selectors, is_ops)?;
        Ok(selected.iter().map(|test| test.name.clone()).collect())
    }

    #[test]
    fn select_takes_tests_by_the_start_of_their_full_name() {
        assert_eq!(selected(&[], false).unwrap().len(), 3);
        assert_eq!(selected(&["!tests::"], false).unwrap(), ["apply"]);
        assert_eq!(
            selected(&["tests::cluster::kills"], false).unwrap(),
            ["kills::leader"]
        );
    }

    #[test]
    fn select_adds_the_tests_of_ops_from_every_program() {
        assert_eq!(selected(&["ledger::"], true).unwrap(), ["apply", "upgrade"]);
    }

    #[test]
    fn select_rejects_a_selector_without_tests() {
        assert!(selected(&["ledger::", "tests::clutser"], false).is_err());
    }
}
