//! `./ops/bench`: measures how many reports a second three nodes record and receipt, and how long a receipt takes. On
//! request it measures three etcd members in turn, with the same load generator on the same disk.

mod boards;
mod cache;
mod chart;
mod connections;
mod disk;
mod etcd;
mod etcd_api;
mod generator;
mod growth;
mod idle;
mod leader_elections;
mod measurement;
mod night;
mod options;
mod phones;
mod reader;
mod readers;
mod real_night;
mod report;
mod scale;
mod signatures;
mod tally;
mod target;
mod waits;
mod wrk;

use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::Context;

pub use cache::CacheFigures;
pub use growth::Growth;
pub use idle::Idle;
pub use leader_elections::LeaderElections;
pub use night::WholeNight;
pub use options::BenchOptions;
pub use readers::{ReaderCost, ReaderKind};
pub use real_night::RealNight;
pub use report::BenchReport;
pub use waits::Waits;

use disk::Disk;
use generator::{LoadSettings, Pace};
use tally::ClusterSetup;
use target::{Nodes, Target};

/// Runs the selected measurements. All processes and files are removed afterwards.
pub async fn run(options: &BenchOptions) -> anyhow::Result<BenchReport> {
    let folder = create_data_folder(options)?;
    let disk = Disk::of(folder.path())?;
    let mut report = BenchReport::new(disk, signatures::time_three_checks()?, options.compare_etcd);
    say("making keys, starting three nodes, every unit reports once");
    let setting = ClusterSetup {
        no_safeguards: options.no_safeguards,
        ..ClusterSetup::default()
    };
    let (mut tally, notes) = tally::start(setting, &folder.path().join("tally"), None).await?;
    let mut etcd = if options.compare_etcd {
        Some(etcd::start(&folder.path().join("etcd"), notes).await?)
    } else {
        None
    };
    let clients = options.clients();
    for round in 1..=options.rounds() {
        for &clients in &clients {
            let load = LoadSettings {
                clients,
                pace: Pace::Closed,
                length: options.length(),
            };
            measure(&mut report, &mut tally, round, load).await?;
            if let Some(etcd) = &mut etcd {
                measure(&mut report, etcd, round, load).await?;
            }
        }
    }
    if let (Some(peak_rate), Some(&clients)) = (report.most_per_second(), clients.last()) {
        let per_minute = (peak_rate / 2).max(1).saturating_mul(60);
        let load = LoadSettings {
            clients,
            pace: Pace::Open { per_minute },
            length: options.half_load_length(),
        };
        measure(&mut report, &mut tally, 1, load).await?;
    }
    if let Some(path) = &options.svg {
        write(path, chart::draw(&report))?;
    }
    Ok(report)
}

/// Measures how the figures change as the log grows.
pub async fn run_scale(options: &BenchOptions) -> anyhow::Result<Growth> {
    let folder = create_data_folder(options)?;
    say("making keys, starting three nodes, every unit reports once");
    let (mut tally, _notes) =
        tally::start(ClusterSetup::default(), &folder.path().join("tally"), None).await?;
    let growth = scale::run(&mut tally, options.length(), options.leaves).await?;
    if let Some(path) = &options.svg {
        write(path, growth.to_svg())?;
    }
    if let Some(path) = &options.csv {
        write(path, growth.to_csv())?;
    }
    Ok(growth)
}

/// Measures the cost of this many readers that follow the results.
pub async fn run_readers(
    options: &BenchOptions,
    kind: ReaderKind,
    readers: usize,
) -> anyhow::Result<ReaderCost> {
    let folder = create_data_folder(options)?;
    say("making keys, starting three nodes, every unit reports once");
    let data_folder = folder.path().join("tally");
    let (mut tally, _notes) =
        tally::start(ClusterSetup::default(), &data_folder, Some(readers)).await?;
    let phones = options.phones.map(|count| phones::Phones {
        count: count.into(),
        are_release_1_1: options.phones_of.is_some(),
    });
    readers::run(&mut tally, kind, (readers, phones), options.length()).await
}

/// Measures the results page behind a cache with this many connections.
pub async fn run_cache(options: &BenchOptions, connections: u16) -> anyhow::Result<CacheFigures> {
    let folder = create_data_folder(options)?;
    say("making keys, starting three nodes, every unit reports once");
    let (mut tally, _notes) =
        tally::start(ClusterSetup::default(), &folder.path().join("tally"), None).await?;
    cache::run(&mut tally, folder.path(), connections, options.length()).await
}

/// Measures a whole night with this many units.
pub async fn run_night(options: &BenchOptions, units: u32) -> anyhow::Result<WholeNight> {
    let folder = create_data_folder(options)?;
    night::run(&folder.path().join("tally"), units).await
}

/// Measures first reports between distant nodes, whose leader is killed halfway.
pub async fn run_real_night(options: &BenchOptions) -> anyhow::Result<RealNight> {
    real_night::run(create_data_folder(options)?.path(), options).await
}

/// Times the commands and routes of a night at several sizes.
pub async fn run_waits(options: &BenchOptions) -> anyhow::Result<Waits> {
    waits::run(create_data_folder(options)?.path(), options).await
}

/// Measures the activity of idle nodes.
pub async fn run_idle(options: &BenchOptions, seconds: u16) -> anyhow::Result<Idle> {
    let folder = create_data_folder(options)?;
    let (tally, _notes) =
        tally::start(ClusterSetup::default(), &folder.path().join("tally"), None).await?;
    idle::run(tally.nodes(), Duration::from_secs(seconds.into())).await
}

/// Measures how quickly a killed leader is replaced, and whether a running one is replaced without need.
pub async fn run_elections(
    options: &BenchOptions,
    busy_seconds: u16,
) -> anyhow::Result<LeaderElections> {
    leader_elections::run(&options.raft, Duration::from_secs(busy_seconds.into())).await
}

fn write(path: &Path, text: String) -> anyhow::Result<()> {
    std::fs::write(path, text).with_context(|| format!("write `{}`", path.display()))
}

/// Measures one load, prints a summary and adds it to the report.
async fn measure<N: Nodes>(
    report: &mut BenchReport,
    target: &mut Target<N>,
    round: u8,
    load: LoadSettings,
) -> anyhow::Result<()> {
    let system = N::SYSTEM;
    let measurement = target.measure(load).await;
    let measurement = measurement.with_context(|| format!("{system}, {load}"))?;
    let [p50] = measurement.latencies([0.5]);
    say(&format!(
        "round {round}: {system}, {load}: {:.0} a second, half of them within {}",
        measurement.per_second(),
        milliseconds(p50)
    ));
    report.add(system, load, measurement);
    Ok(())
}

/// Creates a folder for the nodes' data, which is removed afterwards. By default it is next to this program, because
/// the folder for temporary files is in memory on many machines.
fn create_data_folder(options: &BenchOptions) -> anyhow::Result<tempfile::TempDir> {
    let program = std::env::current_exe().context("find this program")?;
    let program_folder = program.parent().map(PathBuf::from);
    let location = options.data.clone().or(program_folder);
    let location = location.context("find this program's folder")?;
    let folder = tempfile::Builder::new()
        .prefix("tally-bench-")
        .tempdir_in(&location);
    folder.with_context(|| format!("make a folder in `{}`", location.display()))
}

fn milliseconds(time: Duration) -> String {
    format!("{:.1} ms", time.as_secs_f64() * 1000.0)
}

/// Rounds a figure to two decimals for printing.
fn hundredths(figure: f64) -> f64 {
    (figure * 100.0).round() / 100.0
}

fn say(what: &str) {
    anstream::eprintln!("{what}");
}
