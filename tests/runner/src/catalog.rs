//! Lists the Rust tests with the reasons of their `#[ignore]`, the files of browser tests, and the steps of
//! `./ops/test`.

use std::collections::BTreeMap;
use std::path::Path;
use std::process::Command;

use anyhow::{Context, ensure};
use serde_json::Value;

use crate::command::output;
use crate::program;
use crate::reason::{NIGHTLY, OPS};

/// The names that `run_step` of `./ops/test` knows, each with the mode that it needs.
const STEPS: [(&str, Option<&str>); 12] = [
    ("verifier", None),
    ("rules", None),
    ("examples", None),
    ("quick", None),
    ("rocksdb-cache", None),
    ("cargo-install", Some(OPS)),
    ("kubernetes", Some(OPS)),
    ("release", Some(OPS)),
    ("elections", Some(OPS)),
    ("alert", Some(OPS)),
    ("fuzzing", Some(NIGHTLY)),
    ("instructions", Some(NIGHTLY)),
];

/// A test function, a file of browser tests, or a step.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Test {
    /// `PACKAGE::PROGRAM::NAME`, `browser::FILE` or `step::NAME`.
    pub(crate) id: String,
    /// The text of `#[ignore]`. It is empty if the attribute has no text.
    ignore: Option<String>,
}

impl Test {
    pub(crate) fn new(program: &str, name: &str, ignore: Option<&str>) -> Self {
        Self {
            id: format!("{program}::{name}"),
            ignore: ignore.map(str::to_owned),
        }
    }

    /// The reasons of `#[ignore]`, which are separated by `; `.
    pub(crate) fn reasons(&self) -> impl Iterator<Item = &str> {
        self.ignore.iter().flat_map(|text| text.split("; "))
    }
}

/// The steps, the files of browser tests, and the tests of these programs.
pub(crate) fn read(root: &Path, programs: &[String]) -> anyhow::Result<Vec<Test>> {
    let steps = STEPS.map(|(name, mode)| Test::new("step", name, mode));
    let mut tests = Vec::from(steps);
    tests.extend(browser_files(root)?);
    if !programs.is_empty() {
        tests.extend(rust_tests(root, programs)?);
    }
    tests.sort();
    Ok(tests)
}

/// `package.json` names the files that need no browser. The step `rules` runs those.
fn browser_files(root: &Path) -> anyhow::Result<Vec<Test>> {
    let scripts = std::fs::read_to_string(root.join("client/web/package.json"))?;
    let mut files = Vec::new();
    for entry in std::fs::read_dir(root.join("client/web/test"))? {
        let name = entry?.file_name().display().to_string();
        if name.ends_with(".test.mjs") && !scripts.contains(&format!("test/{name}")) {
            files.push(Test::new("browser", &name, None));
        }
    }
    Ok(files)
}

/// Builds the programs if necessary, and asks each for its tests.
fn rust_tests(root: &Path, programs: &[String]) -> anyhow::Result<Vec<Test>> {
    let targets = program::cargo_options(programs.iter().map(String::as_str));
    let mut build = Command::new("cargo");
    build.args(["test", "--locked", "--no-run"]).args(targets);
    build.args(["--message-format", "json-render-diagnostics"]);
    let mut tests = Vec::new();
    for message in output(build.current_dir(root))?.lines() {
        let message: Value = serde_json::from_str(message).context("read Cargo's message")?;
        let Some((program, path)) = test_program(&message) else {
            continue;
        };
        let names = list(path, &[])?;
        let ignored = list(path, &["--ignored"])?;
        // A list has no reasons. A program prints them when it is asked to run tests that it ignores.
        let printed = if ignored.is_empty() {
            String::new()
        } else {
            output(Command::new(path).arg("--exact").args(&ignored))?
        };
        let reasons = ignore_texts(&printed);
        ensure!(
            reasons.len() == ignored.len(),
            "`{path}` printed:\n{printed}"
        );
        let test = |name: &String| Test::new(&program, name, reasons.get(name.as_str()).copied());
        tests.extend(names.iter().map(test));
    }
    Ok(tests)
}

/// `PACKAGE::PROGRAM` and the path, if Cargo's message is about a test program.
fn test_program(message: &Value) -> Option<(String, &str)> {
    let text = |pointer: &str| message.pointer(pointer).and_then(Value::as_str);
    message.pointer("/profile/test")?.as_bool()?.then_some(())?;
    // Every package has the name of its folder.
    let package = Path::new(text("/manifest_path")?).parent()?.file_name()?;
    let program = program::name_of(message.get("target")?)?;
    let program = format!("{}::{program}", package.display());
    Some((program, text("/executable")?))
}

fn list(program: &str, options: &[&str]) -> anyhow::Result<Vec<String>> {
    let mut command = Command::new(program);
    let listed = output(command.args(["--list", "--format", "terse"]).args(options))?;
    let names = listed
        .lines()
        .filter_map(|line| line.strip_suffix(": test"));
    Ok(names.map(str::to_owned).collect())
}

/// The text of `#[ignore]` for each line `test NAME ... ignored, TEXT`.
fn ignore_texts(printed: &str) -> BTreeMap<&str, &str> {
    let lines = printed.lines().filter_map(|line| {
        let (name, text) = line.strip_prefix("test ")?.split_once(" ... ignored")?;
        Some((name, text.trim_start_matches(", ")))
    });
    lines.collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ignore_texts_reads_tests_with_and_without_a_reason() {
        let printed = "running 2 tests\ntest a::b ... ignored, needs x; needs y\ntest c ... ignored\n\n\
                       test result: ok. 0 passed; 0 failed; 2 ignored";
        let expected = BTreeMap::from([("a::b", "needs x; needs y"), ("c", "")]);
        assert_eq!(ignore_texts(printed), expected);
    }
}
