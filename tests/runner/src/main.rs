//! Chooses the tests of a run of `./ops/test`, runs those in Rust, and sums up the results of all test runners.
//!
//! Rust's test harness cannot skip a test at run time. So a test with a prerequisite is `#[ignore = "REASON"]`, and
//! this program runs it if the prerequisite is met. `requirement.rs` lists the reasons.

mod catalog;
mod command;
mod part;
mod plan;
mod program;
mod reason;
mod requirement;
mod run;
mod selection;
mod summary;
mod table;
mod times;

use std::path::Path;
use std::process::ExitCode;

use anyhow::{Context, bail, ensure};

use summary::Summary;
use times::Times;

const USAGE: &str = "\
usage: runner plan [--first | --ci --seed N [--since REVISION]] [--ops] [--part K/N] [SELECTOR]...
                                     compile and list the tests of a run
       runner test PROFILE ID...     run these Rust tests
       runner summary FILE           sum up the output of ./ops/test";

fn main() -> ExitCode {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let words: Vec<&str> = arguments.iter().map(String::as_str).collect();
    match dispatch(&words) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            anstream::eprintln!("error: {error:#}");
            ExitCode::FAILURE
        }
    }
}

fn dispatch(words: &[&str]) -> anyhow::Result<()> {
    match words {
        ["plan", words @ ..] => plan::print(root(), words)?,
        ["test", profile, ids @ ..] => ensure!(run::run(root(), profile, ids)?, "tests failed"),
        ["summary", file] => {
            let output = std::fs::read(file).with_context(|| format!("read `{file}`"))?;
            let output = String::from_utf8_lossy(&output);
            let output = anstream::adapter::strip_str(&output).to_string();
            anstream::println!("{}{}", Times::of(&output), Summary::of(&output));
        }
        _ => bail!("{USAGE}"),
    }
    Ok(())
}

/// The workspace's root folder.
fn root() -> &'static Path {
    Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/../.."))
}
