//! The least that a report can cost: each of the three nodes verifies its signature.

use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use caucus::Slot;
use testkit::{Fixture, Person};

use super::measurement::quantiles;

/// Number of timed reports.
const REPORTS: usize = 500;
const NODES: usize = 3;

/// The median time of three checks of a report's signature, without other load.
pub(super) fn time_three_checks() -> anyhow::Result<Duration> {
    let fixture = Fixture::small();
    let report = fixture.night.reports.first().context("make a report")?;
    let note = fixture.first_report_note(report);
    let line = note.signatures().first().context("sign a report")?;
    let key = fixture.key(&Person::Unit(report.unit.clone(), Slot::A));
    let mut times = Vec::new();
    for _ in 0..REPORTS {
        let started = Instant::now();
        for _ in 0..NODES {
            let is_valid = key.verifier().verifies(note.text(), line);
            ensure!(is_valid, "a report's signature does not verify");
        }
        times.push(started.elapsed());
    }
    let [median] = quantiles(times.into_iter(), [0.5]);
    Ok(median)
}
