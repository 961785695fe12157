//! The measurements of a test, printed as one line of JSON.

use std::time::Duration;

use serde_json::{Map, Value, json};

use crate::load::Times;
use crate::nightly::is_nightly;

/// The measurements of one scenario.
#[derive(Debug)]
pub struct TestMeasurements {
    scenario: &'static str,
    values: Map<String, Value>,
}

impl TestMeasurements {
    /// Starts without figures.
    pub fn of(scenario: &'static str) -> Self {
        Self {
            scenario,
            values: Map::new(),
        }
    }

    #[must_use]
    pub fn count(mut self, what: &str, count: usize) -> Self {
        self.values.insert(what.to_owned(), json!(count));
        self
    }

    /// Adds a time, in milliseconds.
    #[must_use]
    pub fn time(mut self, what: &str, time: Duration) -> Self {
        let ms = u64::try_from(time.as_millis()).unwrap_or(u64::MAX);
        self.values.insert(format!("{what}_ms"), json!(ms));
        self
    }

    /// Adds the percentiles of these times, in milliseconds.
    #[must_use]
    pub fn times(self, what: &str, times: &Times) -> Self {
        [("p50", 50), ("p90", 90), ("p99", 99), ("max", 100)]
            .into_iter()
            .fold(
                self.count(&format!("{what}_n"), times.count()),
                |figures, (name, percent)| {
                    figures.time(&format!("{what}_{name}"), times.percentile(percent))
                },
            )
    }

    /// Prints the figures. `./ops/test --only cluster` shows the output of tests.
    pub fn print(self) {
        let mut line = Map::new();
        line.insert("scenario".to_owned(), json!(self.scenario));
        line.extend(self.values);
        anstream::println!("figures {}", Value::Object(line));
    }
}

/// How often a test repeats something: `usual` times in the normal test run, `nightly` if
/// `TALLY_NIGHTLY` is set.
pub fn usual_or_nightly(usual: usize, nightly: usize) -> usize {
    if is_nightly() { nightly } else { usual }
}
