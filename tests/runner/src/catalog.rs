//! Lists the workspace's tests, each with the reason of its `#[ignore]`.

use std::collections::BTreeMap;
use std::path::Path;
use std::process::{Command, Stdio};

use anyhow::{Context, ensure};
use serde_json::Value;

/// A test function.
#[derive(Debug)]
pub(crate) struct Test {
    /// `PACKAGE::PROGRAM::NAME`.
    pub(crate) id: String,
    /// The name within its program.
    pub(crate) name: String,
    /// The text of `#[ignore]`. It is empty if the attribute has no text.
    ignore: Option<String>,
}

impl Test {
    pub(crate) fn new(program: &str, name: &str, ignore: Option<&str>) -> Self {
        Self {
            id: format!("{program}::{name}"),
            name: name.to_owned(),
            ignore: ignore.map(str::to_owned),
        }
    }

    /// The reasons of `#[ignore]`, which are separated by `; `.
    pub(crate) fn reasons(&self) -> impl Iterator<Item = &str> {
        self.ignore.iter().flat_map(|text| text.split("; "))
    }
}

/// Builds the test programs that these options of Cargo select if necessary, and asks each for its tests.
pub(crate) fn read(root: &Path, targets: &[String]) -> anyhow::Result<Vec<Test>> {
    let mut build = Command::new("cargo");
    build
        .args(["test", "--locked", "--no-run", "--quiet"])
        .args(targets);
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
    let program = match text("/target/kind/0")? {
        "lib" => "lib",
        _ => text("/target/name")?,
    };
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

fn output(command: &mut Command) -> anyhow::Result<String> {
    let program = command.get_program().display().to_string();
    let output = command.stderr(Stdio::inherit()).output();
    let output = output.with_context(|| format!("run `{program}`"))?;
    ensure!(output.status.success(), "`{program}` failed");
    Ok(String::from_utf8(output.stdout)?)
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
