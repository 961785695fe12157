//! The measurements of one run, as a table for people and as one line of JSON.

use std::fmt;
use std::time::Duration;

use comfy_table::{CellAlignment, Table, presets};
use serde_json::{Map, Value, json};

use super::disk::Disk;
use super::generator::{LoadSettings, Pace};
use super::measurement::Measurement;
use super::{hundredths, milliseconds};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum System {
    Tally,
    Etcd,
}

impl fmt::Display for System {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(match self {
            Self::Tally => "Tally",
            Self::Etcd => "etcd",
        })
    }
}

/// The measurements of one system at one load, over all rounds.
#[derive(Debug)]
pub(super) struct Row {
    pub(super) system: System,
    pub(super) load: LoadSettings,
    pub(super) measured: Measurement,
}

/// The result of a run.
#[derive(Debug)]
pub struct BenchReport {
    disk: Disk,
    /// The time of three checks of a report's signature.
    signature_time: Duration,
    compares_etcd: bool,
    pub(super) rows: Vec<Row>,
}

impl BenchReport {
    pub(super) const fn new(disk: Disk, signature_time: Duration, compares_etcd: bool) -> Self {
        Self {
            disk,
            signature_time,
            compares_etcd,
            rows: Vec::new(),
        }
    }

    /// Adds a measurement to those at the same load.
    pub(super) fn add(&mut self, system: System, load: LoadSettings, measurement: Measurement) {
        let matching_rows = self.rows.iter_mut();
        let mut matching_rows =
            matching_rows.filter(|row| row.system == system && row.load == load);
        match matching_rows.next() {
            Some(row) => row.measured.append(measurement),
            None => self.rows.push(Row {
                system,
                load,
                measured: measurement,
            }),
        }
    }

    /// The highest number of reports a second that Tally recorded.
    pub(super) fn most_per_second(&self) -> Option<u32> {
        let tally_rows = self.rows.iter().filter(|row| row.system == System::Tally);
        let rates = tally_rows.map(|row| {
            let length = u32::try_from(row.measured.length.as_secs()).unwrap_or(u32::MAX);
            u32::try_from(row.measured.answers()).unwrap_or(u32::MAX) / length.max(1)
        });
        rates.max()
    }

    /// Pairs of measurements at the same load. Tally's comes first.
    fn compared(&self) -> impl Iterator<Item = (&Measurement, &Measurement)> {
        let etcd = self.rows.iter().filter(|row| row.system == System::Etcd);
        etcd.filter_map(|etcd| {
            let mut rows = self.rows.iter();
            let tally_row =
                rows.find(|row| row.system == System::Tally && row.load == etcd.load)?;
            Some((&tally_row.measured, &etcd.measured))
        })
    }

    /// One line with every figure, and for each number of clients N the ratios `throughput_ratio_N`,
    /// `p50_ratio_N`, `p99_ratio_N` and `processor_ratio_N` of Tally to etcd.
    pub fn to_json(&self) -> String {
        let rows_of = |system| {
            let rows = self.rows.iter().filter(move |row| row.system == system);
            Value::Array(rows.map(Row::to_json).collect())
        };
        let [p50, p99] = self.disk.sync_times;
        let mut all = Map::new();
        all.insert("disk_sync_p50_us".into(), json!(p50.as_micros()));
        all.insert("disk_sync_p99_us".into(), json!(p99.as_micros()));
        all.insert("disk_in_memory".into(), json!(self.disk.in_memory));
        all.insert(
            "signatures_us".into(),
            json!(self.signature_time.as_micros()),
        );
        all.insert("tally".into(), rows_of(System::Tally));
        if self.compares_etcd {
            all.insert("etcd".into(), rows_of(System::Etcd));
        }
        for (tally, etcd) in self.compared() {
            let ratios = Ratios::of(tally, etcd);
            let named_ratios = [
                ("throughput", ratios.throughput),
                ("p50", ratios.p50),
                ("p99", ratios.p99),
                ("processor", ratios.processor),
            ];
            for (name, ratio) in named_ratios {
                let ratio = json!(hundredths(ratio));
                all.insert(format!("{name}_ratio_{}", tally.clients), ratio);
            }
        }
        Value::Object(all).to_string()
    }
}

/// Tally's figures divided by etcd's.
struct Ratios {
    throughput: f64,
    p50: f64,
    p99: f64,
    /// Processor time of all nodes for each request.
    processor: f64,
}

impl Ratios {
    fn of(tally: &Measurement, etcd: &Measurement) -> Self {
        let shares = [0.5, 0.99];
        let [own_p50, own_p99] = tally.latencies(shares);
        let [p50, p99] = etcd.latencies(shares);
        let quotient = |tally: Duration, other: Duration| tally.as_secs_f64() / other.as_secs_f64();
        Self {
            throughput: tally.per_second() / etcd.per_second(),
            p50: quotient(own_p50, p50),
            p99: quotient(own_p99, p99),
            processor: quotient(tally.cpu_per_request(), etcd.cpu_per_request()),
        }
    }
}

impl Row {
    fn to_json(&self) -> Value {
        let measurement = &self.measured;
        let [p50, p90, p99, p999] = measurement.latencies([0.5, 0.9, 0.99, 0.999]);
        let due_per_second = match self.load.pace {
            Pace::Closed => None,
            Pace::Open { per_minute } => Some(per_minute / 60),
        };
        json!({
            "clients": measurement.clients,
            "due_per_second": due_per_second,
            "per_second": measurement.per_second().round(),
            "answers": measurement.answers(),
            "checked": measurement.checked_answers,
            "p50_us": p50.as_micros(),
            "p90_us": p90.as_micros(),
            "p99_us": p99.as_micros(),
            "p999_us": p999.as_micros(),
            "processor_us_each": measurement.cpu_per_request().as_micros(),
            "generator_us_each": measurement.generator_cpu_per_request().as_micros(),
            "resident_kib": measurement.resident_kib,
            "leader_changes": measurement.leader_changes,
            "repeated": measurement.retries,
            "ended_early": measurement.ended_early,
        })
    }

    fn cells(&self) -> [String; 9] {
        let measurement = &self.measured;
        let [p50, p99, p999] = measurement.latencies([0.5, 0.99, 0.999]).map(milliseconds);
        let largest_kib = measurement.resident_kib.iter().max().copied();
        let repeated = measurement.retries.values().sum::<u64>();
        let mut remarks = Vec::new();
        if measurement.leader_changes > 0 {
            remarks.push(format!("leader changed {} ×", measurement.leader_changes));
        }
        if repeated > 0 {
            remarks.push(format!("{repeated} sent again"));
        }
        if measurement.ended_early {
            remarks.push("ended early: all prepared reports were sent".to_owned());
        }
        [
            self.load.to_string(),
            self.system.to_string(),
            format!("{:.0}", measurement.per_second()),
            p50,
            p99,
            p999,
            format!(
                "{:.2} ms",
                measurement.cpu_per_request().as_secs_f64() * 1000.0
            ),
            format!("{} MiB", largest_kib.unwrap_or_default() / 1024),
            remarks.join(", "),
        ]
    }
}

impl fmt::Display for BenchReport {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut table = Table::new();
        table.load_style(presets::NOTHING);
        table.set_header([
            "load", "", "a second", "p50", "p99", "p99.9", "CPU each", "memory", "",
        ]);
        for column in table.column_iter_mut().skip(2).take(6) {
            column.set_cell_alignment(CellAlignment::Right);
        }
        let mut rows: Vec<&Row> = self.rows.iter().collect();
        rows.sort_by_key(|row| (row.load.pace != Pace::Closed, row.load.clients));
        for row in rows {
            table.add_row(row.cells());
        }
        writeln!(formatter, "{table}")?;
        for (tally, etcd) in self.compared() {
            let Ratios {
                throughput,
                p50,
                p99,
                processor,
            } = Ratios::of(tally, etcd);
            writeln!(
                formatter,
                "{} clients: {throughput:.2} × etcd's throughput, {p50:.1} × its p50, {p99:.1} × its p99, {processor:.1} × \
                 its processor time",
                tally.clients
            )?;
        }
        let signatures = self.signature_time.as_secs_f64() * 1000.0;
        writeln!(
            formatter,
            "three checks of a report's signature, one for each node: {signatures:.2} ms"
        )?;
        let [sync_p50, sync_p99] = self.disk.sync_times.map(milliseconds);
        let kind = if self.disk.in_memory {
            "the nodes' folder is in memory, so no write waited for a disk"
        } else {
            "4 KiB on the nodes' disk"
        };
        write!(
            formatter,
            "{kind}: {sync_p50} to be durable, {sync_p99} at most for 99 of 100"
        )
    }
}
