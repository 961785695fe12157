//! Runs Rust tests with nextest, or with `cargo test` if nextest is missing.

use std::path::Path;
use std::process::Command;

use anyhow::{Context, ensure};

use crate::command::succeeds;
use crate::program;

/// Records the processor time of each test.
const TIMED: &str = "target.'cfg(unix)'.runner = 'ops/dev/timed.sh'";

/// Runs the tests with these full names. Returns whether all passed.
///
/// `profile` is one of `.config/nextest.toml`. Except with `default`, tests that pass show their output.
pub(crate) fn run(root: &Path, profile: &str, ids: &[&str]) -> anyhow::Result<bool> {
    // Without names, both runners would run every test.
    ensure!(!ids.is_empty(), "name a test");
    let targets = program::cargo_options(ids.iter().copied());
    let names = ids.iter().filter_map(|id| id.splitn(3, "::").nth(2));
    let mut runner = runner(&targets, profile, profile != "default");
    let status = runner.arg("--exact").args(names).current_dir(root).status();
    Ok(status.context("run the tests")?.success())
}

/// The command that runs the tests whose names follow. nextest gives each test a process and a time limit, and runs
/// tests of different programs at once. `cargo test` runs the same tests more slowly.
fn runner(targets: &[String], profile: &str, shows_output: bool) -> Command {
    let mut command = Command::new("cargo");
    if succeeds(Command::new("cargo").args(["nextest", "--version"])) {
        command.args(["nextest", "run", "--locked"]).args(targets);
        command.args(["--profile", profile, "--config", TIMED]);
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
