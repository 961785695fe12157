//! A log as old as on the night: the canary has corrected its report every minute for weeks.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::time::Duration;

use caucus::{UnitId, Worksheet};
use cluster_client::chair;
use cluster_client::clock::Clock as _;
use cluster_client::random::SystemRandom;
use cluster_client::retry::Courier as _;
use tests::chairs::Report;
use tests::figures::TestMeasurements;
use tests::stage::{LONG_RAFT_TIMEOUTS, Stage};
use tlog::{Hash, LeafHash};

use super::overlap::is_long_run;
use super::ports::{get, get_status_code};

const REPORTS_A_DAY: u64 = 1_440;

/// Each cost is the median of so many runs.
const RUNS: usize = 7;

/// The reads whose answers do not grow with the canary's reports.
const READS: [&str; 23] = [
    "/v1/canvass",
    "/v1/contests",
    "/v1/exports/csv",
    "/v1/exports/press",
    // The young log must fill this page too.
    "/v1/feed?limit=100",
    "/v1/headquarters",
    "/v1/outlook",
    "/v1/page/changes",
    "/v1/page/corrections",
    "/v1/page/counties",
    "/v1/page/disputes",
    "/v1/page/precinct/canary",
    "/v1/page/precincts",
    "/v1/page/totals",
    "/v1/results",
    "/v1/status",
    "/v1/timeline",
    "/v1/units",
    "/v1/units/canary",
    "/v1/units/canary/call",
    "/v1/units/canary/head",
    "/v1/units/canary/sheet",
    "/checkpoint",
];

/// A read this cheap is lost among the nodes' heartbeats.
const NOISE: Duration = Duration::from_millis(5);

/// Adds the canary's reports until there are so many. It waits for no receipt, which would take twice as long.
async fn add_canary_reports(stage: &Stage, pages: SocketAddr, reports: u64) -> anyhow::Result<()> {
    let cluster = &stage.cluster;
    let id = UnitId::parse("canary").unwrap();
    let cells = stage.night.rules.cells().map(|cell| (cell, 0));
    let mut report = Report::first(id.clone(), Worksheet::new(cells, Vec::new()));
    if let (200, head) = get(pages, "/v1/units/canary/head").await? {
        let head: serde_json::Value = serde_json::from_str(&head)?;
        report.seq = head["seq"].as_u64().unwrap() + 1;
        let hash = Hash::from_hex(head["leaf_hash"].as_str().unwrap()).unwrap();
        report.supersedes = Some(LeafHash::from_hash(hash));
    }
    let leader = usize::try_from(cluster.leader().await.unwrap() - 1)?;
    while report.seq <= reports {
        let header = chair::new_header(
            &cluster.election,
            &mut SystemRandom,
            stage.client.clock.unix(),
        );
        let note = report.clone().sign(header, stage.chair_key(&id)?)?;
        let carry = async || {
            let send_future =
                cluster
                    .connections
                    .carry(leader, note.bytes(), Duration::from_millis(1));
            send_future.await.ok()
        };
        cluster
            .wait("a report", Duration::from_mins(1), carry)
            .await?;
        report.seq += 1;
        report.supersedes = Some(note.leaf_hash());
    }
    Ok(())
}

/// The processor time of the nodes' threads, by thread. `/proc/PID/stat` counts only hundredths of a second.
fn thread_times(stage: &Stage) -> BTreeMap<PathBuf, u64> {
    let cluster = &stage.cluster;
    let process = |node| {
        cluster
            .with_process(node, |it| Ok(it.id()))
            .unwrap()
            .unwrap()
    };
    let threads = |node| std::fs::read_dir(format!("/proc/{}/task", process(node))).unwrap();
    let times = cluster
        .ordinals()
        .into_iter()
        .flat_map(threads)
        .filter_map(|thread| {
            let path = thread.ok()?.path();
            let text = std::fs::read_to_string(path.join("schedstat")).ok()?;
            Some((path, text.split(' ').next()?.parse().ok()?))
        });
    times.collect()
}

async fn cost_of(stage: &Stage, work: impl Future<Output = ()>) -> Duration {
    let before = thread_times(stage);
    work.await;
    let cpu_times = thread_times(stage).into_iter();
    let cpu_times = cpu_times.map(|(thread, time)| time - before.get(&thread).unwrap_or(&0));
    Duration::from_nanos(cpu_times.sum())
}

/// The cost of one run of the canary, and then that of each read. The new report makes the nodes' caches useless.
async fn costs(stage: &Stage, pages: SocketAddr) -> Vec<Duration> {
    let mut costs = vec![Vec::new(); READS.len() + 1];
    for _ in 0..RUNS {
        let canary = stage.cluster.tally().arg_line("canary --reports 1 --key");
        let canary = canary.arg(stage.canary_key_file());
        let report = async { drop(canary.run_async().await.exits(0)) };
        costs[0].push(cost_of(stage, report).await);
        for (path, costs) in READS.iter().zip(&mut costs[1..]) {
            let read =
                async { assert_eq!(get_status_code(pages, path).await.unwrap(), 200, "{path}") };
            costs.push(cost_of(stage, read).await);
        }
    }
    let median = |mut costs: Vec<Duration>| *costs.select_nth_unstable(RUNS / 2).1;
    costs.into_iter().map(median).collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn routine_reads_cost_the_same_after_weeks_of_the_canary() {
    let (young, old) = if is_long_run() {
        (REPORTS_A_DAY, 42 * REPORTS_A_DAY)
    } else {
        (REPORTS_A_DAY / 4, 2 * REPORTS_A_DAY)
    };
    let stage = Stage::prepare_with_canary(None, 3, 3).unwrap();
    stage.append_config(LONG_RAFT_TIMEOUTS).unwrap();
    let pages = stage.cluster.enable_pages().unwrap()[0];
    let stage = stage.start().await.unwrap();
    stage.send_report(0).await.unwrap();
    let publishers = stage.keys_of(receipt::leaf::Role::Publisher).unwrap();
    stage.client.publish_all(publishers).await.unwrap();

    add_canary_reports(&stage, pages, young).await.unwrap();
    let before = costs(&stage, pages).await;
    add_canary_reports(&stage, pages, old).await.unwrap();
    let after = costs(&stage, pages).await;

    TestMeasurements::of("canary_processor_time")
        .count("reports", usize::try_from(old).unwrap())
        .time("young", before[0])
        .time("old", after[0])
        .print();
    let names = std::iter::once("the canary").chain(READS);
    let mut grown: Vec<_> = names.zip(before.into_iter().zip(after)).collect();
    println!("{grown:?}");
    grown.retain(|(_, (before, after))| *after > NOISE.max(*before) * 2);
    assert!(grown.is_empty(), "{grown:?}");
}
