//! The waits of all nights, as one table for each number of contests.

use std::fmt;
use std::time::Duration;

use ::tests::process::ChildProcess;
use comfy_table::{Table, presets};
use serde_json::{Value, json};

use super::timed::peak_kib;

/// The most that time and memory may grow at ten times the precincts.
const MAX_GROWTH: f64 = 12.0;

/// The ratios of shorter waits are noise.
const MIN_COMPARED_TIME: Duration = Duration::from_millis(50);

/// The measurement of one command or route.
#[derive(Debug, Clone)]
pub(super) enum Wait {
    Done {
        time: Duration,
        kib: u64,
    },
    /// It has reached the limit of time or of memory.
    OverLimit {
        time: Duration,
        kib: u64,
    },
    Failed(String),
    NotTimed(String),
}

/// One night.
#[derive(Debug)]
pub(super) struct Run {
    pub(super) contests: u8,
    pub(super) precincts: u32,
    /// Whether it had the programs of `--compare`.
    pub(super) is_baseline: bool,
    pub(super) waits: Vec<(String, Wait)>,
}

#[derive(Debug)]
pub struct Waits(pub(super) Vec<Run>);

impl Wait {
    /// Work of the nodes. Its memory is the peak of the largest node so far.
    pub(super) fn of_nodes(time: Duration, nodes: &[ChildProcess]) -> Self {
        let peaks = nodes.iter().filter_map(|node| peak_kib(node.id()?));
        let kib = peaks.max().unwrap_or(0);
        Self::Done { time, kib }
    }

    pub(super) const fn is_failure(&self) -> bool {
        matches!(self, Self::Failed(_) | Self::OverLimit { .. })
    }

    /// The ratios to a smaller election's wait, if one of them is above the limit.
    fn excess_over(&self, base: &Self) -> Option<String> {
        let (time, kib) = self.figures()?;
        let (base_time, base_kib) = base.figures()?;
        let time_ratio = time.div_duration_f64(base_time);
        let memory_ratio = kib / base_kib;
        let is_excess = time >= MIN_COMPARED_TIME && time_ratio.max(memory_ratio) > MAX_GROWTH;
        is_excess.then(|| format!("{time_ratio:.2}, {memory_ratio:.2} ({self})"))
    }

    /// The time, and the memory in KiB.
    fn figures(&self) -> Option<(Duration, f64)> {
        match self {
            Self::Done { time, kib } | Self::OverLimit { time, kib } => {
                Some((*time, u32::try_from(*kib).unwrap_or(u32::MAX).into()))
            }
            Self::Failed(_) | Self::NotTimed(_) => None,
        }
    }

    /// The ratios of time and memory to those of `base`.
    fn ratio_to(&self, base: &Self) -> Option<String> {
        let sign = match (self, base) {
            (Self::Done { .. }, Self::Done { .. }) => "",
            (Self::Done { .. }, Self::OverLimit { .. }) => "< ",
            _ => return None,
        };
        let (time, kib) = self.figures()?;
        let (base_time, base_kib) = base.figures()?;
        let time = time.div_duration_f64(base_time);
        let memory = kib / base_kib;
        Some(format!("{sign}{time:.2}, {sign}{memory:.2}"))
    }

    fn to_json(&self) -> Value {
        match self {
            Self::Done { time, kib } | Self::OverLimit { time, kib } => json!({
                "ms": time.as_millis(),
                "peak_kib": kib,
                "stopped": matches!(self, Self::OverLimit { .. }),
            }),
            Self::Failed(why) => json!({ "failed": why }),
            Self::NotTimed(why) => json!({ "not_timed": why }),
        }
    }
}

impl fmt::Display for Wait {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Done { time, kib } => {
                write!(formatter, "{:.3} s, {} MiB", time.as_secs_f64(), kib / 1024)
            }
            Self::OverLimit { time, kib } => write!(
                formatter,
                "stopped at {} s, {} MiB",
                time.as_secs(),
                kib / 1024
            ),
            Self::Failed(why) => write!(formatter, "FAILED: {why}"),
            Self::NotTimed(why) => write!(formatter, "not timed: {why}"),
        }
    }
}

impl Run {
    fn wait(&self, name: &str) -> Option<&Wait> {
        let found = self.waits.iter().find(|(other, _)| other == name);
        found.map(|(_, wait)| wait)
    }
}

impl Waits {
    /// Whether a command or route of this release has failed, or was stopped.
    pub fn has_failure(&self) -> bool {
        let own_runs = self.0.iter().filter(|run| !run.is_baseline);
        let mut waits = own_runs.flat_map(|run| &run.waits);
        waits.any(|(_, wait)| wait.is_failure())
    }

    /// One line with every figure.
    pub fn to_json(&self) -> String {
        let runs = self.0.iter().map(|run| {
            let waits = run.waits.iter();
            let waits: Value = waits
                .map(|(name, wait)| (name.clone(), wait.to_json()))
                .collect();
            json!({
                "contests": run.contests,
                "precincts": run.precincts,
                "compared": run.is_baseline,
                "waits": waits,
            })
        });
        json!({ "runs": runs.collect::<Value>() }).to_string()
    }
}

impl fmt::Display for Waits {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut excesses = Vec::new();
        for runs in self.0.chunk_by(|one, other| one.contests == other.contests) {
            writeln!(formatter, "{}\n", table_of(runs))?;
            excesses.extend(excesses_of(runs));
        }
        if excesses.is_empty() {
            excesses.push("none".to_owned());
        }
        write!(
            formatter,
            "Ratios are of time, then of memory. A route's memory is the peak of the largest node so far.\n\n\
            Ratios above {MAX_GROWTH} between the sizes, of waits of {MIN_COMPARED_TIME:?} or more:\n  {}",
            excesses.join("\n  ")
        )
    }
}

/// One line for each step of this release that grows too much from the first size to the last.
fn excesses_of(runs: &[Run]) -> Vec<String> {
    let own: Vec<&Run> = runs.iter().filter(|run| !run.is_baseline).collect();
    let [small, .., large] = own[..] else {
        return Vec::new();
    };
    let lines = large.waits.iter().filter_map(|(name, wait)| {
        let ratios = wait.excess_over(small.wait(name)?)?;
        Some(format!("{name}, contests: {}: {ratios}", large.contests))
    });
    lines.collect()
}

/// A column of the table: the figures of a run, or their ratios to those of a second run.
type Column<'r> = (String, &'r Run, Option<&'r Run>);

fn table_of(runs: &[Run]) -> Table {
    let columns = columns_of(runs);
    let mut table = Table::new();
    table.load_style(presets::NOTHING);
    let title = runs
        .first()
        .map(|run| format!("contests: {}", run.contests));
    table.set_header(
        title
            .into_iter()
            .chain(columns.iter().map(|(heading, ..)| heading.clone())),
    );
    let mut names: Vec<&String> = Vec::new();
    for (name, _) in runs.iter().flat_map(|run| &run.waits) {
        if !names.contains(&name) {
            names.push(name);
        }
    }
    for name in names {
        let cell = |(_, run, base): &Column<'_>| match (base, run.wait(name)?) {
            (Some(base), wait) => wait.ratio_to(base.wait(name)?),
            (None, Wait::Failed(_)) => Some("FAILED".to_owned()),
            (None, Wait::NotTimed(_)) => Some("not timed".to_owned()),
            (None, wait @ (Wait::Done { .. } | Wait::OverLimit { .. })) => Some(wait.to_string()),
        };
        let cells = columns
            .iter()
            .map(|column| cell(column).unwrap_or_default());
        table.add_row([name.clone()].into_iter().chain(cells));
    }
    table
}

fn columns_of(runs: &[Run]) -> Vec<Column<'_>> {
    let (compared_runs, own_runs): (Vec<&Run>, Vec<&Run>) =
        runs.iter().partition(|run| run.is_baseline);
    let mut columns = Vec::new();
    for &run in &own_runs {
        columns.push((format!("{} precincts", run.precincts), run, None));
    }
    if let [small, .., large] = own_runs[..] {
        columns.push((
            format!("{} : {}", large.precincts, small.precincts),
            large,
            Some(small),
        ));
    }
    for (run, other) in own_runs.into_iter().zip(compared_runs) {
        columns.push((format!("compared, {}", other.precincts), other, None));
        columns.push(("own : compared".to_owned(), run, Some(other)));
    }
    columns
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn excess_over_finds_time_and_memory_and_ignores_short_waits() {
        let wait = |milliseconds, kib| Wait::Done {
            time: Duration::from_millis(milliseconds),
            kib,
        };
        assert!(wait(130, 100).excess_over(&wait(10, 100)).is_some());
        assert!(wait(50, 1_300).excess_over(&wait(10, 100)).is_some());
        assert!(wait(110, 1_100).excess_over(&wait(10, 100)).is_none());
        assert!(wait(49, 100).excess_over(&wait(1, 100)).is_none());
    }
}
