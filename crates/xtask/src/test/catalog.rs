//! Lists tests with the reasons of their `#[ignore]`. nextest knows only whether a test is ignored.

use std::collections::BTreeMap;
use std::path::PathBuf;

use anyhow::ensure;
use serde::Deserialize;
use xshell::{Cmd, Shell, cmd};

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Test {
    pub(super) binary_id: String,
    pub(super) name: String,
    /// The reasons of `#[ignore]`, which are separated by `; ` there.
    pub(super) ignore_reasons: Vec<String>,
    pub(super) matches_filter: bool,
}

#[derive(Debug, Deserialize)]
#[serde(rename_all = "kebab-case")]
struct List {
    rust_suites: BTreeMap<String, Suite>,
}

#[derive(Debug, Deserialize)]
#[serde(rename_all = "kebab-case")]
struct Suite {
    binary_path: PathBuf,
    testcases: BTreeMap<String, Case>,
}

#[derive(Debug, Deserialize)]
#[serde(rename_all = "kebab-case")]
struct Case {
    ignored: bool,
    filter_match: FilterMatch,
}

#[derive(Debug, Deserialize)]
struct FilterMatch {
    status: String,
}

impl Test {
    pub(super) fn has_reason(&self, reason: &str) -> bool {
        self.ignore_reasons
            .iter()
            .any(|known_reason| known_reason == reason)
    }
}

/// The filterset of exactly these tests.
pub(super) fn filter_of<'t>(tests: impl IntoIterator<Item = &'t Test>) -> String {
    let filter = |test: &Test| format!(" | binary_id({}) & test(={})", test.binary_id, test.name);
    let filters: String = tests.into_iter().map(filter).collect();
    format!("none(){filters}")
}

/// Runs a command `cargo nextest list`, which compiles the programs.
pub(super) fn read(shell: &Shell, list: Cmd<'_>) -> anyhow::Result<Vec<Test>> {
    let list: List = serde_json::from_str(&list.arg("--message-format=json").read()?)?;
    let mut tests = Vec::new();
    for (binary_id, suite) in list.rust_suites {
        let ignored = suite.testcases.iter().filter(|(_, case)| case.ignored);
        let ignored: Vec<&String> = ignored.map(|(name, _)| name).collect();
        // A program prints the reasons when it is asked to run tests that it ignores.
        let program = &suite.binary_path;
        let printed = match ignored.as_slice() {
            [] => String::new(),
            names => cmd!(shell, "{program} --exact {names...}").read()?,
        };
        let texts = ignore_texts(&printed);
        ensure!(
            texts.len() == ignored.len(),
            "`{binary_id}` printed:\n{printed}"
        );
        tests.extend(suite.testcases.into_iter().map(|(name, case)| {
            let text = texts.get(name.as_str()).into_iter();
            let reasons = text.flat_map(|text| text.split("; "));
            Test {
                binary_id: binary_id.clone(),
                ignore_reasons: reasons.map(str::to_owned).collect(),
                matches_filter: case.filter_match.status == "matches",
                name,
            }
        }));
    }
    Ok(tests)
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
pub(super) mod tests {
    use super::*;

    pub(in super::super) fn test(name: &str, reasons: &[&str]) -> Test {
        Test {
            binary_id: "tests::ops".to_owned(),
            name: name.to_owned(),
            ignore_reasons: reasons.iter().map(ToString::to_string).collect(),
            matches_filter: true,
        }
    }

    #[test]
    fn ignore_texts_reads_tests_with_and_without_a_reason() {
        let printed = "running 2 tests\ntest a::b ... ignored, needs x; needs y\ntest c ... ignored\n\n\
                       test result: ok. 0 passed; 0 failed; 2 ignored";
        let expected = BTreeMap::from([("a::b", "needs x; needs y"), ("c", "")]);
        assert_eq!(ignore_texts(printed), expected);
    }
}
