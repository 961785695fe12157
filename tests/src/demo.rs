//! The night of `./ops/demo`. It is generated or read from files, 1,765 chairs report, and the leader is killed in the
//! meantime. Afterwards everything is checked as an outside auditor would do it.

mod check;
mod counted;
mod feed;
mod headquarters;
mod night;
mod observe;
mod options;
mod recount;
mod summary;

use std::net::SocketAddr;
use std::path::{Path, PathBuf};

use anyhow::Context;
use caucus::Telephone;
use cluster_client::clock::{Clock, SystemClock};
use cluster_client::{chair, shell};
use testkit::{Night, NightSize};

use crate::cluster::{Cluster, LogKeys, Spec};
use crate::ports;
use crate::process::ChildProcess;
use crate::programs;
use crate::stage::with_canary;
use crate::watchers::Watchers;

pub use options::{DemoOptions, Kind};
pub use summary::Summary;

/// Headquarters' telephone number in generated nights. Numbers with 555-01 are reserved for fiction.
const TELEPHONE: &str = "515-555-0100";

/// Runs the night and checks it. Without `--json`, it prints the result as soon as that is known. All processes and
/// files are removed afterwards, except with `--keep`.
pub async fn run(options: &DemoOptions) -> anyhow::Result<Summary> {
    let clock = SystemClock::start();
    let mut night = make_night(options)?;
    night.rules = if options.older {
        night.rules.with_safeguards()
    } else {
        night.rules.with_newest_safeguards()
    };
    let folder = NightFolder::make(options.keep)?;
    options.print_progress(&format!(
        "a night of {} units: making keys, starting {} nodes",
        night.reports.len(),
        options.nodes
    ));
    let cluster = prepare_cluster(options, &night, &folder)?;
    let pages = cluster.enable_pages()?;
    let mut cluster = cluster.start_prepared().await?;
    let outbox = folder.path.join("outbox");
    let timeline = night::play(&mut cluster, &night, &outbox, options).await?;
    let idle = check::IdleNodes::wait_for(&cluster, &night).await?;
    // The recount and the checks each need one processor for about the same time.
    let recount = options
        .recount
        .then(|| recount::start(&cluster, folder.path.join("recount")));
    let checked = check::after_the_night(&cluster, &night, &outbox, &timeline, idle).await?;
    let feed_check = options
        .replay_folder
        .as_ref()
        .map(|_| feed::ReplayCheck::of(&night, &checked));
    let mut summary = Summary::new(options, &night, &timeline, checked, feed_check.transpose()?);
    if !options.json {
        anstream::print!("{}", summary.night_text());
    }
    if let Some(recount) = recount {
        options.print_progress("\nrecounting with the second verifier");
        summary.recount = Some(recount.await??);
    }
    let mut watchers = None;
    if options.observe {
        let started = observe::start_watchers(&cluster, &folder.path, &pages, options).await?;
        let watchers = watchers.insert(started);
        summary.observed = Some(observe::lose_machines(&cluster, watchers, options).await?);
    }
    summary.elapsed_ms = night::millis(clock.monotonic());
    if options.keep {
        let node = pages.first().context("no node shows pages")?;
        let node = format!("http://{node}");
        let sign_in_links = headquarters::populate(&cluster, &night, &node).await?;
        // No correction has replaced the last report.
        let last = timeline.receipted.last().context("no receipt was kept")?;
        let receipt = folder.path.join("last.receipt");
        std::fs::write(&receipt, last.receipt.to_bytes())?;
        keep_running(cluster, watchers, folder, &pages, &receipt, &mut summary)?;
        if let Some(kept_cluster) = &mut summary.kept {
            kept_cluster.headquarters = Some(sign_in_links);
        }
    }
    Ok(summary)
}

fn prepare_cluster(
    options: &DemoOptions,
    night: &Night,
    folder: &NightFolder,
) -> anyhow::Result<Cluster> {
    let roster = if options.observe {
        with_canary(&night.roster).map_err(anyhow::Error::msg)?
    } else {
        night.roster.clone()
    };
    let spec = Spec {
        log_keys: LogKeys::Shared,
        network: None,
        witnesses: Vec::new(),
        nodes: options.nodes,
        roster,
        rules: night.rules.clone(),
        seed: options.seed,
        folder: folder.path.join("election"),
        binary: programs::path("tally-node")?,
    };
    let cluster = Cluster::prepare(spec)?;
    // The nodes share a laptop that may be busy, so a slow leader gets as much time as in a rehearsal.
    cluster.append_config(
        "\n[raft]\nheartbeat_ms = 160\nelection_min_ms = 500\nelection_max_ms = 700\n",
    )?;
    cluster.append_config("\n[publisher]\ntime_zone = \"America/Chicago\"\n")?;
    Ok(cluster)
}

fn make_night(options: &DemoOptions) -> anyhow::Result<Night> {
    if let Some(folder) = &options.replay_folder {
        let read = Night::read(folder);
        return read.with_context(|| format!("read the night in `{}`", folder.display()));
    }
    let scale = if options.quick {
        NightSize::with_units(options::QUICK_UNITS)
    } else {
        NightSize::iowa_2020()
    };
    let mut night = Night::generate_of_kind(options.kind.into(), options.seed, &scale);
    if !options.real_names {
        night = night.with_invented_names();
    }
    let telephone =
        Telephone::parse(TELEPHONE).context("the demo's telephone number is not one")?;
    night.rules = night.rules.with_telephone(telephone);
    Ok(night)
}

/// The folder of the night. It is removed afterwards, except with `--keep`.
struct NightFolder {
    path: PathBuf,
    temporary: Option<tempfile::TempDir>,
}

impl NightFolder {
    fn make(keep: bool) -> anyhow::Result<Self> {
        let folder = tempfile::Builder::new().prefix("tally-demo-").tempdir()?;
        Ok(if keep {
            Self {
                path: folder.keep(),
                temporary: None,
            }
        } else {
            Self {
                path: folder.path().to_path_buf(),
                temporary: Some(folder),
            }
        })
    }
}

/// Starts the health page. Without `--observe` the roster has no unit for a canary, so `tally top` serves it.
fn serve_health(
    cluster: &Cluster,
    pages: &[SocketAddr],
) -> anyhow::Result<(SocketAddr, ChildProcess)> {
    let address = ports::reserve(1)?.pop().context("no port is free")?;
    let mut top = tokio::process::Command::new(programs::path("tally")?);
    top.envs(cluster.variables());
    top.args(["top", "--every=2", &format!("--listen={address}")]);
    for (flag, page) in [
        ("pages", pages.first()),
        ("second-pages", pages.last()),
        ("readers", pages.first()),
    ] {
        top.args(page.map(|page| format!("--{flag}=http://{page}")));
    }
    Ok((address, ChildProcess::spawn(top, Path::new("/dev/null"))?))
}

/// Leaves the cluster running, and adds to the summary how to use and stop it.
fn keep_running(
    cluster: Cluster,
    watchers: Option<Watchers>,
    folder: NightFolder,
    pages: &[SocketAddr],
    receipt: &Path,
    summary: &mut Summary,
) -> anyhow::Result<()> {
    let environment = cluster.paths.folder.join("tally.env");
    let apis: Vec<String> = cluster
        .keyed_election
        .plan
        .nodes
        .iter()
        .map(|node| node.api_address.to_string())
        .collect();
    let operations: Vec<String> = cluster
        .keyed_election
        .plan
        .nodes
        .iter()
        .map(|node| format!("http://{}/metrics", node.operations_address))
        .collect();
    let tally = programs::path("tally")?;
    let node = pages.first().context("no node shows pages")?;
    let node = format!("http://{node}");
    let chair = cluster.keyed_election.units.values().next();
    let chair = chair.context("there are no units")?;
    let chair = chair::page_url_with_key(&node, &chair.chair, cluster.keyed_election.fingerprint);
    let (health, top) = serve_health(&cluster, pages)?;
    let mut processes = cluster.leave_running()?;
    processes.push(top.leave_running()?);
    let mut alerts_page = None;
    if let Some(watchers) = watchers {
        alerts_page = watchers.running().next().map(|(it, _)| it.alerts_url());
        processes.extend(watchers.leave_running()?);
    }
    let ids: Vec<String> = processes.iter().map(u32::to_string).collect();
    summary.kept = Some(summary::KeptCluster {
        processes,
        board: format!("{node}/"),
        chair,
        verifier: format!("{node}/check"),
        health: format!("http://{health}/"),
        headquarters: None,
        alerts: alerts_page,
        pages: pages.iter().map(|page| format!("http://{page}")).collect(),
        apis,
        operations,
        commands: vec![
            format!(". {}", shell::quote_path(environment)),
            format!("{} status", shell::quote_path(&tally)),
            format!("{} results", shell::quote_path(&tally)),
            format!(
                "{} receipt verify {}",
                shell::quote_path(&tally),
                shell::quote_path(receipt)
            ),
        ],
        stop: format!(
            "kill {} && sleep 2 && rm -r {}",
            ids.join(" "),
            shell::quote_path(&folder.path)
        ),
    });
    drop(folder.temporary);
    Ok(())
}
