//! The disk of one node fails while reports come in: an fsync returns EIO, the disk is full, or the file system turns
//! read-only. The node exits with code 74 and acknowledges nothing more. The others continue. When the disk is
//! repaired, the node catches up.
//!
//! EIO comes from a small library that is compiled here and preloaded into the real program, because the kernel of a
//! build machine has neither dm-flakey nor fault injection. The compiler is `cc`, which Rust needs for linking anyway.
//! The other two faults come from the kernel, on a separate file system for the node. These tests need root, like those
//! with simulated networks.

use std::collections::BTreeMap;
use std::fs;
use std::ops::Range;
use std::path::Path;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use admin::auditor;
use cluster_client::answer::NodeFailure;
use tests::audit::{Log, verify_receipts};
use tests::cluster::Cluster;
use tests::figures::TestMeasurements;
use tests::stage::Stage;
use tests::volume::Volume;

use super::membership::admin_controls;
use super::switched::FaultyNodes;

/// With less free space than this, a node accepts no notes. This is the default of its configuration.
const MIN_FREE_BYTES: u64 = 64 << 20;

/// After this time, the cluster counts as failed.
const TIMEOUT: Duration = Duration::from_secs(20);

/// Waits until the nodes with these indexes have the same tree, with at least `size` leaves.
async fn wait_for_same_tree(cluster: &Cluster, nodes: &[usize], size: u64) {
    cluster
        .wait("the nodes to have the same tree", TIMEOUT, async || {
            let statuses = cluster.statuses().await;
            let mut trees = Vec::new();
            for index in nodes {
                let status = statuses[*index].clone()?;
                trees.push((status.tree_size, status.root, status.leaf_digest));
            }
            (trees[0].0 >= size && trees.iter().all(|tree| *tree == trees[0])).then_some(())
        })
        .await
        .unwrap();
}

/// Every receipt of the outbox must verify, and these nodes must have its leaf at its index.
async fn nothing_is_lost(stage: &Stage, nodes: &[usize], reports: usize) {
    let receipts = verify_receipts(
        stage.client.outbox.disk().path(),
        &stage.cluster.paths.bundle,
        stage.cluster.keyed_election.fingerprint,
    )
    .unwrap();
    assert_eq!(
        (receipts.failed.as_slice(), receipts.verified.len()),
        (&[][..], reports)
    );
    for node in nodes {
        let entries = auditor::log::fetch::fetch_log(&stage.cluster.connections, *node).await;
        let log = Log::new(entries.unwrap());
        assert_eq!(log.duplicates().unwrap(), 0);
        for (hash, leaf_index) in &receipts.verified {
            assert_eq!(log.index_of(hash), Some(*leaf_index), "leaf {leaf_index}");
        }
    }
}

/// Sends the reports of these units while a node exits with code 74. Returns the node's error message.
async fn expect_exit_during(stage: &Stage, ordinal: u64, reports: Range<usize>) -> String {
    let report_future = async {
        for n in reports {
            stage.send_report(n).await.unwrap();
        }
    };
    let (exit, ()) = tokio::join!(stage.cluster.wait_for_exit(ordinal), report_future);
    let (status, printed) = exit.unwrap();
    let mut output = printed
        .lines()
        .filter(|line| line.starts_with("tally-node: "));
    let last = output.next_back().unwrap_or_default();
    assert_eq!(status.code(), Some(74), "{last}");
    last.to_owned()
}

/// The fsync fails first on the leader, then on a follower. A node must not repeat a failed fsync, so at most one call
/// fails for each file.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_whose_fsync_fails_ends_and_acknowledges_nothing_more() {
    let faulty = FaultyNodes::set_up(Stage::prepare(24, 3).unwrap(), "fsync.c").await;
    let mut reported = 0;
    for leads in [true, false] {
        for _ in 0..3 {
            faulty.stage.send_report(reported).await.unwrap();
            reported += 1;
        }
        let cluster = &faulty.stage.cluster;
        let leader = cluster.leader().await.unwrap();
        let mut ordinals = cluster.ordinals().into_iter();
        let victim = ordinals
            .find(|ordinal| (*ordinal == leader) == leads)
            .unwrap();
        let switch = faulty.switch_file(victim);
        let failed_at = Instant::now();
        fs::write(&switch, "").unwrap();
        let reports = reported..reported + 4;
        reported = reports.end;
        let output = expect_exit_during(&faulty.stage, victim, reports).await;
        let elapsed = failed_at.elapsed();
        assert!(output.contains("the disk failed"), "{output}");

        // Data that is written again into another file may be synced. The write-ahead log of a database may not, once
        // its fsync has failed.
        let log = fs::read_to_string(switch.with_extension("log")).unwrap();
        let paths = log.lines().filter_map(|line| Some(line.split_once(' ')?.1));
        let mut calls: BTreeMap<&str, usize> = BTreeMap::new();
        for path in paths.filter(|path| Path::new(path).extension().is_some_and(|it| it == "log")) {
            *calls.entry(path).or_default() += 1;
        }
        let retried: Vec<_> = calls.iter().filter(|(_, count)| **count > 1).collect();
        assert!(retried.is_empty(), "fsync was tried again: {retried:?}");

        let others: Vec<usize> = (0..3)
            .filter(|index| u64::try_from(index + 1) != Ok(victim))
            .collect();
        let size = u64::try_from(reported).unwrap() + 1;
        wait_for_same_tree(&faulty.stage.cluster, &others, size).await;
        nothing_is_lost(&faulty.stage, &others, reported).await;
        fs::remove_file(&switch).unwrap();
        faulty.start(victim);
        wait_for_same_tree(&faulty.stage.cluster, &[0, 1, 2], size).await;
        let scenario = if leads {
            "disk: fsync of the leader fails"
        } else {
            "disk: fsync of a follower fails"
        };
        TestMeasurements::of(scenario)
            .count("failed_calls", log.lines().count())
            .count("reports_meanwhile", 4)
            .time("ended_and_reported", elapsed)
            .print();
    }
    nothing_is_lost(&faulty.stage, &[0, 1, 2], reported).await;
}

/// Three nodes. The first has a separate file system for its data.
struct SeparateDiskCluster {
    stage: Stage,
    volume: Volume,
}

impl SeparateDiskCluster {
    async fn set_up(units: u64) -> SeparateDiskCluster {
        let stage = Stage::prepare(units, 3).unwrap();
        let data = stage.cluster.node_folder(1).unwrap().join("data");
        let volume = Volume::open(&stage.folder().join("disk"), &data, 192).unwrap();
        let rig = SeparateDiskCluster { stage, volume };
        rig.start();
        for ordinal in [2, 3] {
            rig.stage.cluster.start_node(ordinal).unwrap();
        }
        rig.stage.cluster.open_log().await.unwrap();
        rig
    }

    fn start(&self) {
        let prefix = self.volume.command_prefix();
        let words: Vec<&str> = prefix.iter().map(String::as_str).collect();
        self.stage.cluster.start_with_prefix(1, &words).unwrap();
    }

    /// Sends the reports of these units while node 1 exits with code 74. Returns the time that it took.
    async fn time_exit_during(&self, reports: Range<usize>) -> Duration {
        let started = Instant::now();
        let exit = expect_exit_during(&self.stage, 1, reports);
        let output = exit.await;
        assert!(output.contains("the disk failed"), "{output}");
        started.elapsed()
    }
}

/// When the free space on a node's disk falls below the floor, the node accepts no reports. When the disk is full, the
/// node exits. With free space again, it catches up.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs root and a loop device"]
async fn a_node_without_room_ends_and_the_others_go_on() {
    const UNITS: usize = 60;
    let rig = SeparateDiskCluster::set_up(64).await;
    let stage = &rig.stage;
    stage.send_report(0).await.unwrap();

    rig.volume
        .fill_until_free(MIN_FREE_BYTES - (4 << 20))
        .unwrap();
    let note = stage.first_report_note(1).unwrap();
    let refused = stage
        .cluster
        .wait("the floor to be seen", TIMEOUT, async || {
            let answer = super::ports::send_to_node(stage, 0, note.bytes()).await;
            matches!(answer, Err(NodeFailure::Busy(_))).then_some(())
        });
    refused.await.unwrap();
    stage.send_report(1).await.unwrap();

    // If the node frees space in the meantime, that is filled again, until the node has exited.
    let has_exited = AtomicBool::new(false);
    let started = Instant::now();
    let exit_future = async {
        let output = expect_exit_during(stage, 1, 0..0).await;
        has_exited.store(true, Ordering::Relaxed);
        (output, started.elapsed())
    };
    let report_future = async {
        let mut next = 2;
        while next < 8 || (!has_exited.load(Ordering::Relaxed) && next < UNITS) {
            rig.volume.fill_until_free(0).unwrap();
            stage.send_report(next).await.unwrap();
            next += 1;
        }
        next
    };
    let ((output, elapsed), reports) = tokio::join!(exit_future, report_future);
    assert!(output.contains("the disk failed"), "{output}");
    let size = u64::try_from(reports).unwrap() + 1;
    wait_for_same_tree(&stage.cluster, &[1, 2], size).await;
    nothing_is_lost(stage, &[1, 2], reports).await;
    rig.volume.remove_ballast().unwrap();
    rig.start();
    wait_for_same_tree(&stage.cluster, &[0, 1, 2], size).await;
    nothing_is_lost(stage, &[0, 1, 2], reports).await;
    TestMeasurements::of("disk: no room")
        .count("reports_meanwhile", reports - 2)
        .time("ended", elapsed)
        .print();
    stage.cluster.stop(1).await.unwrap();
}

/// The leader accepts notes for the whole cluster, so a leader without free space transfers its leadership.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs root and a loop device"]
async fn a_leader_without_room_hands_over() {
    let rig = SeparateDiskCluster::set_up(24).await;
    let stage = &rig.stage;
    let cluster = &stage.cluster;
    let controls = admin_controls(stage, &cluster.connections, 0);
    let leader_wait = cluster.wait("node 1 to lead", TIMEOUT, async || {
        if cluster.leader().await != Some(1) {
            // The order is refused if another node has just been elected.
            let _ = controls.transfer_lead("n1").await;
        }
        (cluster.leader().await == Some(1)).then_some(())
    });
    leader_wait.await.unwrap();

    rig.volume
        .fill_until_free(MIN_FREE_BYTES - (4 << 20))
        .unwrap();
    let started = Instant::now();
    let leader_wait = cluster.wait("another node to lead", TIMEOUT, async || {
        cluster.leader().await.filter(|leader| *leader != 1)
    });
    leader_wait.await.unwrap();
    let elapsed = started.elapsed();
    for n in 0..4 {
        stage.send_report(n).await.unwrap();
    }
    wait_for_same_tree(cluster, &[0, 1, 2], 5).await;
    TestMeasurements::of("disk: a leader without room")
        .time("handed_over", elapsed)
        .print();
}

/// The kernel reports an error on a node's file system and makes it read-only. After a repair it has everything that
/// the node acknowledged.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs root and a loop device"]
async fn a_node_whose_file_system_turns_read_only_ends_and_the_others_go_on() {
    let rig = SeparateDiskCluster::set_up(24).await;
    let stage = &rig.stage;
    for n in 0..3 {
        stage.send_report(n).await.unwrap();
    }
    rig.volume.fail_writes().unwrap();
    let elapsed = rig.time_exit_during(3..8).await;
    wait_for_same_tree(&stage.cluster, &[1, 2], 9).await;
    nothing_is_lost(stage, &[1, 2], 8).await;
    rig.volume.repair().unwrap();
    rig.start();
    wait_for_same_tree(&stage.cluster, &[0, 1, 2], 9).await;
    nothing_is_lost(stage, &[0, 1, 2], 8).await;
    TestMeasurements::of("disk: read only")
        .count("reports_meanwhile", 5)
        .time("ended_and_reported", elapsed)
        .print();
    stage.cluster.stop(1).await.unwrap();
}
