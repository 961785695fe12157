//! Adds up the `JUnit` reports of nextest and of Node.js into the last lines of a run.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::fmt;
use std::path::PathBuf;
use std::time::{Duration, Instant};

use anyhow::Context;
use serde::Deserialize;
use xshell::Shell;

use super::requirement::remedy;

const SLOWEST: usize = 10;

#[derive(Debug, Default)]
pub(super) struct Summary {
    pub(super) folder: PathBuf,
    pub(super) notes: Vec<String>,
    /// The number of skipped tests for each reason.
    pub(super) skipped: BTreeMap<String, u64>,
    passed: u64,
    failed: Vec<String>,
    times: Vec<(Duration, String)>,
    steps: Vec<(Duration, String)>,
    failed_steps: Vec<String>,
    /// The lines `figures {…}` that tests have printed.
    measurements: Vec<String>,
}

/// Both `testsuites` and `testsuite`, which Node.js nests.
#[derive(Debug, Deserialize)]
struct Suite {
    #[serde(default, rename = "testsuite")]
    suites: Vec<Self>,
    #[serde(default, rename = "testcase")]
    cases: Vec<Case>,
}

#[derive(Debug, Deserialize)]
struct Case {
    #[serde(rename = "@name")]
    name: String,
    #[serde(default, rename = "@time")]
    seconds: f64,
    skipped: Option<Detail>,
    #[serde(alias = "error")]
    failure: Option<Detail>,
    #[serde(default, rename = "system-out")]
    output: String,
}

#[derive(Debug, Deserialize)]
struct Detail {
    #[serde(default, rename = "@message")]
    message: String,
}

impl Summary {
    /// Removes the reports of an earlier run.
    pub(super) fn new(shell: &Shell, folder: PathBuf) -> anyhow::Result<Self> {
        shell.remove_path(&folder)?;
        Ok(Self {
            folder: shell.create_dir(folder)?,
            ..Self::default()
        })
    }

    pub(super) fn next_report_path(&self) -> PathBuf {
        self.folder.join(format!("step-{}.xml", self.steps.len()))
    }

    pub(super) fn add_step(&mut self, name: &str, began: Instant, has_passed: bool) {
        self.steps.push((began.elapsed(), name.to_owned()));
        self.failed_steps
            .extend((!has_passed).then(|| name.to_owned()));
    }

    pub(super) fn read_reports(&mut self, shell: &Shell) -> anyhow::Result<()> {
        for path in shell.read_dir(&self.folder)? {
            // Node.js writes its report at the end, so a killed run leaves an empty file.
            let text = shell.read_file(&path)?;
            if text.contains("</testsuites>") {
                let report = quick_xml::de::from_str(&text);
                self.add(report.with_context(|| format!("read `{}`", path.display()))?);
            }
        }
        self.times.sort_by_key(|(time, _)| Reverse(*time));
        self.times.truncate(SLOWEST);
        Ok(())
    }

    pub(super) fn has_passed(&self) -> bool {
        self.failed_steps.is_empty() && self.failed.is_empty()
    }

    pub(super) fn has_tests(&self) -> bool {
        self.passed > 0
    }

    fn add(&mut self, suite: Suite) {
        suite.suites.into_iter().for_each(|inner| self.add(inner));
        for case in suite.cases {
            let figures = case
                .output
                .lines()
                .filter_map(|line| line.get(line.find("figures {")?..));
            self.measurements.extend(figures.map(str::to_owned));
            // The tests that Node.js runs for these are in reports of their own.
            let runs_node = ["browser::", "javascript::"]
                .iter()
                .any(|it| case.name.starts_with(it));
            match (case.failure, case.skipped) {
                (Some(_), _) => self.failed.push(case.name.clone()),
                (None, Some(skip)) => *self.skipped.entry(skip.message).or_default() += 1,
                (None, None) => self.passed += u64::from(!runs_node),
            }
            let time = Duration::try_from_secs_f64(case.seconds).unwrap_or_default();
            self.times.push((time, case.name));
        }
    }
}

impl fmt::Display for Summary {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (title, rows) in [
            ("The slowest tests:", &self.times),
            ("The steps:", &self.steps),
        ] {
            if !rows.is_empty() {
                writeln!(formatter, "{title}")?;
                for (time, name) in rows {
                    writeln!(formatter, "{:>6} s  {name}", time.as_secs())?;
                }
                writeln!(formatter)?;
            }
        }
        for line in self.measurements.iter().chain(&self.notes) {
            writeln!(formatter, "{line}")?;
        }
        for name in self.failed.iter().chain(&self.failed_steps) {
            writeln!(formatter, "failed: {name}")?;
        }
        for (reason, count) in &self.skipped {
            let remedy = remedy(reason).map_or_default(|text| format!("; {text}"));
            writeln!(formatter, "{count} skipped: {reason}{remedy}")?;
        }
        let failed = self.failed.len();
        let skipped: u64 = self.skipped.values().sum();
        write!(
            formatter,
            "{} passed, {failed} failed, {skipped} skipped",
            self.passed
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const NEXTEST: &str = r#"<testsuites><testsuite name="tests::cluster">
        <testcase name="soak" time="61.5"><failure type="timeout"/></testcase>
        <testcase name="apply" time="2.0"><system-out>ok
figures {"ms":1}</system-out></testcase>
        <testcase name="browser::story" time="40"/>
    </testsuite></testsuites>"#;

    const NODE: &str = r#"<testsuites>
        <testcase name="a chair reports" time="30.5"/>
        <testsuite name="desks"><testcase name="a desk signs" time="7"/></testsuite>
        <testcase name="vectors" time="0"><skipped type="skipped" message="needs the shared data"/></testcase>
        <!-- tests 3 -->
    </testsuites>"#;

    #[test]
    fn summary_adds_the_reports_of_all_runners() {
        let shell = Shell::new().unwrap();
        let folder = shell.create_temp_dir().unwrap();
        let mut summary = Summary::new(&shell, folder.path().join("reports")).unwrap();
        for (name, text) in [("a", NEXTEST), ("b", NODE), ("killed", "")] {
            shell.write_file(summary.folder.join(name), text).unwrap();
        }
        summary.read_reports(&shell).unwrap();
        let expected = r#"The slowest tests:
    61 s  soak
    40 s  browser::story
    30 s  a chair reports
     7 s  a desk signs
     2 s  apply
     0 s  vectors

figures {"ms":1}
failed: soak
1 skipped: needs the shared data; docs/testing.md says what it is; put it in ../shared, or set TALLY_SHARED
3 passed, 1 failed, 1 skipped"#;
        assert_eq!(summary.to_string(), expected);
        assert!(!summary.has_passed());
    }
}
