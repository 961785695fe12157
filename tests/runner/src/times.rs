//! Finds in the output of `./ops/test` how long each step took, and which tests took longest.

use std::cmp::Reverse;
use std::fmt;
use std::time::Duration;

/// The number of tests that are listed.
const SLOWEST: usize = 10;

#[derive(Debug, Default)]
pub(crate) struct Times<'o> {
    steps: Vec<(Duration, &'o str)>,
    tests: Vec<(Duration, &'o str)>,
}

impl<'o> Times<'o> {
    /// Reads the output of a run, without its colours.
    pub(crate) fn of(output: &'o str) -> Self {
        let mut times = Self::default();
        for line in output.lines().map(str::trim) {
            times.steps.extend(step(line));
            times.tests.extend(nextest(line).or_else(|| node(line)));
        }
        times
            .tests
            .sort_by_key(|&(time, name)| (Reverse(time), name));
        // nextest repeats its failed tests at the end.
        times.tests.dedup();
        times.tests.truncate(SLOWEST);
        times
    }
}

/// `step took 12 s: NAME`
fn step(line: &str) -> Option<(Duration, &str)> {
    let (time, name) = line.strip_prefix("step took ")?.split_once(" s: ")?;
    Some((seconds(time)?, name))
}

/// `PASS [   1.204s] (1/5) PROGRAM NAME`
fn nextest(line: &str) -> Option<(Duration, &str)> {
    let ("PASS" | "FAIL" | "LEAK" | "TIMEOUT", rest) = line.split_once(" [")? else {
        return None;
    };
    let (time, name) = rest.split_once("s] ")?;
    let name = name.split_once(") ").map_or(name, |(_, name)| name);
    Some((seconds(time)?, name))
}

/// `✔ NAME (12.5ms)`, as Node.js prints it.
fn node(line: &str) -> Option<(Duration, &str)> {
    let rest = line.strip_prefix(['✔', '✖'])?.strip_suffix("ms)")?;
    let (name, milliseconds) = rest.trim_start().rsplit_once(" (")?;
    Some((seconds(milliseconds)? / 1000, name))
}

fn seconds(number: &str) -> Option<Duration> {
    Duration::try_from_secs_f64(number.trim().parse().ok()?).ok()
}

impl fmt::Display for Times<'_> {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (title, rows) in [
            ("The slowest tests:", &self.tests),
            ("The steps, of which some ran side by side:", &self.steps),
        ] {
            if !rows.is_empty() {
                writeln!(formatter, "{title}")?;
                for (time, name) in rows {
                    writeln!(formatter, "{:>6} s  {name}", time.as_secs())?;
                }
                writeln!(formatter)?;
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_lists_the_steps_and_sorts_the_tests_of_all_runners() {
        let output = "step took 12 s: build
        SLOW [> 60.000s] (───) tests::cluster soak
        FAIL [  61.500s] (1/2) tests::cluster soak
        PASS [   2.004s] (2/2) ledger apply
        FAIL [  61.500s] (1/2) tests::cluster soak
✖ a chair - any chair - reports (30500.25ms)
ℹ duration_ms 99000
✔ a desk (of two) signs (7000.1ms)
step took 70 s: Rust tests";
        let expected = "The slowest tests:
    61 s  tests::cluster soak
    30 s  a chair - any chair - reports
     7 s  a desk (of two) signs
     2 s  ledger apply

The steps, of which some ran side by side:
    12 s  build
    70 s  Rust tests

";
        assert_eq!(Times::of(output).to_string(), expected);
    }

    #[test]
    fn times_keeps_only_the_ten_slowest_tests() {
        let lines = (1..=12).map(|number| format!("PASS [ {number}.0s] ledger t{number}\n"));
        let output = lines.collect::<Vec<_>>().concat();
        let times = Times::of(&output);
        assert_eq!(times.tests.len(), 10);
        assert_eq!(times.tests[9], (Duration::from_secs(3), "ledger t3"));
    }
}
