//! The disk of one node stalls while reports come in: from the flush of one file on, no flush and no write of that node
//! returns. Every report gets its receipt before the disk is back, the node answers, and its metric raises the alert.
//!
//! The long form stalls for ten seconds at every file that a running node flushes, and also checks the times.

use std::fs;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use futures::future::join_all;
use tests::figures::{TestMeasurements, usual_or_nightly};
use tests::load::Times;
use tests::metrics::metric;
use tests::nightly::is_nightly;
use tests::stage::Stage;
use tokio::time::{Instant, sleep, sleep_until};

use super::switched::FaultyNodes;

/// Parts of the paths of the files that a node flushes while reports come in. The state is flushed for a snapshot.
const FILES: [&str; 6] = [
    "/data/log/",
    "cosigner.state",
    "log.mark",
    "checkpoints.log",
    "/data/state/",
    "/data/snapshots/",
];

const REPORTS: usize = 32;
const QUICK_RECEIPT_TIME: Duration = Duration::from_secs(2);
const WAIT_LIMIT: Duration = Duration::from_secs(30);

/// The limit of `TallyDiskStalled`, in seconds.
const ALERT_SECONDS: u64 = 3;

struct StalledNight {
    nodes: FaultyNodes,
    reported: AtomicUsize,
}

impl StalledNight {
    async fn open(stage: Stage) -> StalledNight {
        let nodes = FaultyNodes::set_up(stage, "stall.c").await;
        let reported = AtomicUsize::new(0);
        StalledNight { nodes, reported }
    }

    /// Sends the next report, and returns the time until its receipt.
    async fn report(&self) -> Duration {
        let next = self.reported.fetch_add(1, Ordering::Relaxed);
        let receipted = self.nodes.stage.send_report(next).await.unwrap();
        receipted.receipted_at.saturating_sub(receipted.sent_at)
    }

    /// Reports until the leader or a follower flushes `file` and stalls. Returns that node.
    async fn stall(&self, of_leader: bool, file: &str) -> u64 {
        let cluster = &self.nodes.stage.cluster;
        let leader = cluster.wait("a leader", WAIT_LIMIT, async || {
            cluster.leader_and_term().await
        });
        let (leader, _) = leader.await.unwrap();
        let mut ordinals = cluster.ordinals().into_iter();
        let victim = ordinals
            .find(|ordinal| (*ordinal == leader) == of_leader)
            .unwrap();
        let switch = self.nodes.switch_file(victim);
        fs::write(&switch, file).unwrap();
        let stall_wait = cluster.wait(file, WAIT_LIMIT, async || {
            self.report().await;
            fs::remove_file(switch.with_extension("begun")).ok()
        });
        stall_wait.await.unwrap();
        victim
    }

    /// Checks that the stalled node answers and shows the stall. Then gives its disk back. `/livez` may fail only
    /// if the stall can reach the state.
    async fn end_stall(&self, victim: u64, reaches_state: bool) {
        let stage = &self.nodes.stage;
        let cluster = &stage.cluster;
        let operations = stage.cluster.operations_address(victim).unwrap();
        let livez = reqwest::get(format!("http://{operations}/livez"));
        let livez = tokio::time::timeout(WAIT_LIMIT, livez).await;
        let status = livez.expect("`/livez` hangs").unwrap().status();
        assert!(
            status == 200 || (reaches_state && status == 503),
            "{status}"
        );
        let metric_wait = cluster.wait("the stall's metric", WAIT_LIMIT, async || {
            let seconds = metric(stage, victim, "tally_disk_stall_seconds").await;
            (seconds.unwrap() >= ALERT_SECONDS).then_some(())
        });
        metric_wait.await.unwrap();
        fs::remove_file(self.nodes.switch_file(victim)).unwrap();
        let leaves = u64::try_from(self.reported.load(Ordering::Relaxed)).unwrap() + 1;
        cluster.wait_for_same_tree(leaves).await.unwrap();
        let _ = fs::remove_file(self.nodes.switch_file(victim).with_extension("begun"));
    }

    async fn check(&self, of_leader: bool, file: &str) {
        let victim = self.stall(of_leader, file).await;
        let started = Instant::now();
        let pause = Duration::from_millis(u64::try_from(usual_or_nightly(80, 250)).unwrap());
        let reports = (0..REPORTS).map(async |turn| {
            sleep(pause * u32::try_from(turn).unwrap()).await;
            self.report().await
        });
        let latencies = join_all(reports).await;
        if is_nightly() {
            sleep_until(started + Duration::from_secs(10)).await;
        }
        self.end_stall(victim, file.starts_with("/data/s")).await;
        let quick_count = latencies
            .iter()
            .filter(|latency| **latency <= QUICK_RECEIPT_TIME)
            .count();
        let role = if of_leader { "leader" } else { "follower" };
        TestMeasurements::of("stall")
            .count(
                &format!("{role} at {file}: receipts within 2 s"),
                quick_count,
            )
            .times("receipt", &latencies.into_iter().collect::<Times>())
            .print();
        assert!(
            quick_count >= 28 || !is_nightly(),
            "{role} at {file}: {quick_count}"
        );
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn stalled_disk_of_leader_or_follower_costs_no_receipt() {
    let stage = Stage::prepare(u64::try_from(usual_or_nightly(150, 1_500)).unwrap(), 3).unwrap();
    if is_nightly() {
        stage
            .append_config("\n[raft]\nkeep_entries = 40\n")
            .unwrap();
    }
    let night = StalledNight::open(stage).await;
    let files = if is_nightly() { &FILES } else { &FILES[1..2] };
    for file in files {
        night.check(true, file).await;
        night.check(false, file).await;
    }
}

/// The state keeps some hundred reports in memory. After that the leader cannot apply entries without its disk.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "runs with ./ops/test --nightly"]
async fn stalled_leader_that_cannot_apply_is_replaced() {
    let night = StalledNight::open(Stage::prepare(1_700, 3).unwrap()).await;
    let victim = night.stall(true, "cosigner.state").await;
    let chairs = (0..16).map(async |_| {
        let mut latencies = Vec::new();
        for _ in 0..100 {
            latencies.push(night.report().await);
        }
        latencies
    });
    let latencies = join_all(chairs).await.into_iter().flatten();
    let (leader, _) = night.nodes.stage.cluster.leader_and_term().await.unwrap();
    assert_ne!(leader, victim);
    night.end_stall(victim, true).await;
    TestMeasurements::of("stall: a busy leader")
        .times("receipt", &latencies.collect::<Times>())
        .print();
}

/// The other follower is dead, so the survivor has cosigned every receipt.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn backup_of_a_lone_survivor_has_every_cosigned_report_or_counts_the_rest() {
    let stage = Stage::open(24).await.unwrap();
    let cluster = &stage.cluster;
    let leader = stage.cluster.leader().await.unwrap();
    let follower = cluster
        .ordinals()
        .into_iter()
        .find(|ordinal| *ordinal != leader);
    cluster.kill(follower.unwrap()).await.unwrap();
    for report in join_all((0..24).map(|unit| stage.send_report(unit))).await {
        report.unwrap();
    }
    cluster.kill(leader).await.unwrap();

    let save = cluster.tally().arg_line("--json backup save --out");
    let saved = save
        .arg(stage.folder().join("survivor.tar"))
        .run()
        .only_json();
    let number = |name: &str| saved[name].as_u64().unwrap_or_else(|| panic!("{saved}"));
    assert_eq!(number("leaves") + number("leaves_lacking"), 25, "{saved}");
    assert_eq!(saved["confirmed_complete"], false, "{saved}");
}
