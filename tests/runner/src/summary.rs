//! Adds up the results in the output of `./ops/test`: those of nextest, `cargo test`, Node's test runner, and the
//! script's own checks.

use std::collections::BTreeMap;
use std::fmt;

use crate::requirement::remedy;

/// The start of the line `skipped: NAME # REASON`.
pub(crate) const SKIPPED: &str = "skipped: ";

/// The start of a line that says what the run has drawn or left out.
pub(crate) const PLAN: &str = "plan: ";

/// The last lines of a test run.
#[derive(Debug, Default)]
pub(crate) struct Summary {
    passed: u64,
    failed: u64,
    /// The number of skipped tests for each reason.
    skipped: BTreeMap<String, u64>,
    failed_steps: Vec<String>,
    plan: Vec<String>,
}

impl Summary {
    /// Reads the output of a run, without its colours.
    pub(crate) fn of(output: &str) -> Self {
        let mut summary = Self::default();
        for line in output.lines() {
            summary.read(line);
        }
        summary
    }

    fn read(&mut self, line: &str) {
        if let Some(reason) = skip_reason(line) {
            *self.skipped.entry(reason.to_owned()).or_default() += 1;
        } else if let Some(counts) = line.trim_start().strip_prefix("Summary [") {
            // nextest: `Summary [ 9.1s] 5 tests run: 3 passed (1 slow), 1 failed, 1 timed out, 2 skipped`
            let (run, results) = counts.split_once(" run: ").unwrap_or_default();
            let passed = number_before(results, "passed");
            let run = number_before(run, "test");
            self.passed += passed;
            self.failed += run.saturating_sub(passed);
        } else if let Some(counts) = line.strip_prefix("test result: ") {
            self.passed += number_before(counts, "passed");
            self.failed += number_before(counts, "failed");
            // Only documentation tests get here as ignored.
            let ignored = number_before(counts, "ignored");
            if ignored > 0 {
                *self
                    .skipped
                    .entry("is an example marked `ignore`".to_owned())
                    .or_default() += ignored;
            }
        } else if let Some(count) = line.strip_prefix("ℹ ") {
            match count
                .split_once(' ')
                .map(|(kind, count)| (kind, count.parse::<u64>()))
            {
                Some(("pass", Ok(count))) => self.passed += count,
                Some(("fail" | "cancelled", Ok(count))) => self.failed += count,
                _ => {}
            }
        } else if line.starts_with("check passed: ") {
            self.passed += 1;
        } else if line.starts_with("check failed: ") {
            self.failed += 1;
        } else if let Some(step) = line.strip_prefix("step failed: ") {
            self.failed_steps.push(step.to_owned());
        } else if let Some(sentence) = line.strip_prefix(PLAN) {
            self.plan.push(sentence.to_owned());
        }
    }
}

/// The reason, if the line reports a skipped test in this project's form or in Node's.
fn skip_reason(line: &str) -> Option<&str> {
    let (_, reason) = line.rsplit_once(" # ")?;
    (line.starts_with(SKIPPED) || line.trim_start().starts_with("﹣ ")).then_some(reason)
}

/// The number before the first word that starts with `word`, or 0. Of `3/5` it is the 3.
fn number_before(text: &str, word: &str) -> u64 {
    let words = text.split_whitespace();
    let mut pairs = words.clone().zip(words.skip(1));
    let found = pairs.find(|(_, next)| next.starts_with(word));
    let number = found.and_then(|(number, _)| number.split('/').next()?.parse().ok());
    number.unwrap_or_default()
}

impl fmt::Display for Summary {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        for sentence in &self.plan {
            writeln!(formatter, "{sentence}")?;
        }
        for step in &self.failed_steps {
            writeln!(formatter, "failed: {step}")?;
        }
        for (reason, count) in &self.skipped {
            write!(formatter, "{count} skipped: {reason}")?;
            match remedy(reason) {
                Some(remedy) => writeln!(formatter, "; {remedy}")?,
                None => writeln!(formatter)?,
            }
        }
        let skipped: u64 = self.skipped.values().sum();
        let Self { passed, failed, .. } = self;
        write!(
            formatter,
            "{passed} passed, {failed} failed, {skipped} skipped"
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn summary_adds_the_counts_of_all_runners() {
        let summary = Summary::of(
            "skipped: merkle::tree::vectors # needs the shared data
        PASS [   0.004s] (1/5) ledger apply
    test result: ok. 1 passed; 0 failed; 0 ignored; 0 measured; 9 filtered out
     Summary [   9.1s] 5 tests run: 3 passed (1 slow), 1 failed, 1 timed out, 1 skipped
step failed: Rust tests
test result: ok. 10 passed; 0 failed; 0 ignored; 0 measured; 0 filtered out
﹣ vectors (0.1ms) # needs the shared data
ℹ pass 100
ℹ fail 0
﹣ 200 phones (0.1ms) # runs with ./ops/test --nightly
ℹ pass 1000
ℹ cancelled 1
plan: 7 tests were left out.
check passed: Kubernetes",
        );
        let expected = "7 tests were left out.
failed: Rust tests
2 skipped: needs the shared data; docs/testing.md says what it is; put it in ../shared, or set TALLY_SHARED
1 skipped: runs with ./ops/test --nightly
1114 passed, 3 failed, 3 skipped";
        assert_eq!(summary.to_string(), expected);
    }
}
