//! Measurements at growing log sizes, as a table, JSON, CSV and SVG, each with its growth exponent.

use std::fmt;
use std::time::Duration;

use comfy_table::{CellAlignment, Table, presets};
use serde_json::{Map, Value, json};

use super::chart::{Drawing, Pen};
use super::hundredths;

/// The measurements at one log size.
#[derive(Debug, Clone, Copy)]
pub(super) struct GrowthStep {
    pub(super) leaves: u64,
    pub(super) per_second: f64,
    /// The 99th percentile of the latency.
    pub(super) p99: Duration,
    /// Memory of the largest node under load.
    pub(super) memory_kib: u64,
    /// Size of a node's data directory.
    pub(super) disk_bytes: u64,
    /// Time to freeze the state for a snapshot.
    pub(super) snapshot_time: Duration,
    pub(super) snapshot_bytes: u64,
    /// Time from the start of a node until it has caught up with the others.
    pub(super) catch_up_time: Duration,
    /// Its memory then.
    pub(super) restart_memory_kib: u64,
    /// Time to fetch the receipt of an old leaf.
    pub(super) receipt_time: Duration,
    /// Time to fetch the results, confirmed by a majority.
    pub(super) results_time: Duration,
}

/// The name and the value of a figure.
type Figure = (&'static str, f64);

impl GrowthStep {
    fn figures(&self) -> [Figure; 10] {
        let milliseconds = |time: Duration| time.as_secs_f64() * 1000.0;
        let count = |count: u64| f64::from(u32::try_from(count).unwrap_or(u32::MAX));
        let leaves = count(self.leaves).max(1.0);
        [
            ("per_second", self.per_second),
            ("p99_ms", milliseconds(self.p99)),
            ("memory_mib", count(self.memory_kib) / 1024.0),
            (
                "disk_bytes_per_leaf",
                count(self.disk_bytes / 1024) * 1024.0 / leaves,
            ),
            ("snapshot_ms", milliseconds(self.snapshot_time)),
            ("snapshot_mib", count(self.snapshot_bytes / 1024) / 1024.0),
            ("start_ms", milliseconds(self.catch_up_time)),
            (
                "started_memory_mib",
                count(self.restart_memory_kib) / 1024.0,
            ),
            ("receipt_ms", milliseconds(self.receipt_time)),
            ("results_ms", milliseconds(self.results_time)),
        ]
    }

    fn figure(&self, index: usize) -> f64 {
        self.figures().get(index).map_or(0.0, |(_, figure)| *figure)
    }
}

/// The measurements at all log sizes.
#[derive(Debug, Default)]
pub struct Growth {
    pub(super) steps: Vec<GrowthStep>,
}

impl Growth {
    /// The growth exponent of each figure: the figure grows with the number of leaves to this power. 0 means that it
    /// does not grow, and 1 that it grows in proportion to the log.
    fn exponents(&self) -> Vec<Figure> {
        let (Some(first), Some(last)) = (self.steps.first(), self.steps.last()) else {
            return Vec::new();
        };
        let leaves = |step: &GrowthStep| f64::from(u32::try_from(step.leaves).unwrap_or(u32::MAX));
        let ln_size_ratio = (leaves(last) / leaves(first)).ln();
        let pairs = first.figures().into_iter().zip(last.figures());
        let exponents = pairs.map(|((name, first), (_, last))| {
            let exponent = (last / first).ln() / ln_size_ratio;
            (name, if exponent.is_finite() { exponent } else { 0.0 })
        });
        exponents.collect()
    }

    /// One line with every figure, and `NAME_exponent` for each.
    pub fn to_json(&self) -> String {
        let steps = self.steps.iter().map(|step| {
            let figures = step.figures().into_iter();
            let figures =
                figures.map(|(name, figure)| (name.to_owned(), json!(hundredths(figure))));
            let mut object: Map<String, Value> = figures.collect();
            object.insert("leaves".into(), json!(step.leaves));
            Value::Object(object)
        });
        let mut all = Map::new();
        all.insert("steps".into(), steps.collect());
        for (name, exponent) in self.exponents() {
            all.insert(format!("{name}_exponent"), json!(hundredths(exponent)));
        }
        Value::Object(all).to_string()
    }

    /// A header line with the names, then one line for each log size.
    pub(super) fn to_csv(&self) -> String {
        let first = self.steps.first().into_iter();
        let names = first.map(|step| {
            let names = step.figures().map(|(name, _)| name);
            format!("leaves,{}\n", names.join(","))
        });
        let lines = self.steps.iter().map(|step| {
            let figures = step
                .figures()
                .map(|(_, figure)| hundredths(figure).to_string());
            format!("{},{}\n", step.leaves, figures.join(","))
        });
        names.chain(lines).collect()
    }

    /// One panel for each figure. The x axis is logarithmic.
    pub(super) fn to_svg(&self) -> String {
        let mut drawing = Drawing::default();
        let pen = Pen {
            colour: "#0b5cad",
            width: 2.0,
        };
        let last = u32::try_from(self.steps.len()).unwrap_or(u32::MAX).max(2) - 1;
        for (index, (name, exponent)) in self.exponents().into_iter().enumerate() {
            let points = (0_u32..)
                .zip(&self.steps)
                .map(|(number, step)| (f64::from(number) / f64::from(last), step.figure(index)));
            let points: Vec<_> = points.collect();
            let figures = points.iter().map(|(_, figure)| *figure);
            let highest = figures.fold(f64::MIN_POSITIVE, f64::max);
            let top = hundredths(highest);
            let title = format!("{name}: leaves ^ {exponent:.2}; top {top}");
            drawing.panel(&title, highest, &[(pen, points)]);
        }
        drawing.to_svg()
    }
}

impl fmt::Display for Growth {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut table = Table::new();
        table.load_style(presets::NOTHING);
        let leaves = self
            .steps
            .iter()
            .map(|step| format!("{} leaves", step.leaves));
        let header = std::iter::once(String::new()).chain(leaves);
        table.set_header(header.chain(["grows as leaves ^".to_owned()]));
        for column in table.column_iter_mut().skip(1) {
            column.set_cell_alignment(CellAlignment::Right);
        }
        for (index, (name, exponent)) in self.exponents().into_iter().enumerate() {
            let figures = self
                .steps
                .iter()
                .map(|step| hundredths(step.figure(index)).to_string());
            let row = std::iter::once(name.to_owned()).chain(figures);
            table.add_row(row.chain([format!("{exponent:.2}")]));
        }
        write!(formatter, "{table}")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn growth() -> Growth {
        let step = |leaves, factor: u32| GrowthStep {
            leaves,
            per_second: 500.0,
            p99: Duration::from_millis(7) * factor,
            memory_kib: 1024,
            disk_bytes: leaves * 2048,
            snapshot_time: Duration::ZERO,
            snapshot_bytes: 0,
            catch_up_time: Duration::from_secs(1),
            restart_memory_kib: 1024,
            receipt_time: Duration::from_millis(1),
            results_time: Duration::from_millis(1),
        };
        Growth {
            steps: vec![step(1_000, 1), step(100_000, 10)],
        }
    }

    #[test]
    fn the_law_of_growth_is_the_power_of_the_leaves() {
        let exponents = growth().exponents();
        let exponent_of = |name| {
            exponents
                .iter()
                .find(|(other, _)| *other == name)
                .map(|(_, one)| *one)
        };
        assert!(exponent_of("per_second").is_some_and(|exponent| exponent.abs() < 1e-9));
        assert!(exponent_of("p99_ms").is_some_and(|exponent| (exponent - 0.5).abs() < 1e-9));
        // A figure that is zero has no exponent.
        assert_eq!(exponent_of("snapshot_ms"), Some(0.0));
    }

    #[test]
    fn a_line_of_csv_has_a_figure_for_every_name() {
        let csv = growth().to_csv();
        let counts: Vec<_> = csv.lines().map(|line| line.split(',').count()).collect();
        assert_eq!(counts, [11; 3]);
        assert!(csv.starts_with("leaves,per_second,p99_ms,"));
        assert!(csv.contains("\n1000,500,7,1,2048,"));
    }
}
