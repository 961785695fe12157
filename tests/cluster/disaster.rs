//! Loss of disks: all of them with a backup, all of them without one, and two of three. Each test runs the commands of
//! the runbook. At the end the new log has every report once, with the bytes that its chair signed.

use std::collections::BTreeSet;
use std::ffi::OsStr;
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use admin::auditor;
use cluster_client::connection::{Connections, NodeAddress};
use cluster_client::outbox::EntryName;
use receipt::Leaf;
use serde_json::json;
use testkit::{Program, ProgramOutput};
use tests::audit::verify_receipts;
use tests::cluster::Cluster;
use tests::ports;
use tests::process::ChildProcess;
use tests::program::tally;
use tests::programs;
use tests::stage::Stage;

/// A call of `tally --json`, built flag by flag.
struct TallyCall(Program);

impl TallyCall {
    fn of(verb: &str) -> TallyCall {
        TallyCall(tally().arg("--json").arg_line(verb))
    }

    fn with(self, flag: &str, value: impl AsRef<OsStr>) -> TallyCall {
        TallyCall(self.0.arg(flag).arg(value))
    }

    fn file(self, path: &Path) -> TallyCall {
        TallyCall(self.0.arg(path))
    }

    /// Adds the addresses of these nodes and the certificate authority.
    fn with_nodes(self, cluster: &Cluster, nodes: &str) -> TallyCall {
        self.with("--nodes", nodes)
            .with("--ca", &cluster.paths.ca_file)
    }

    fn with_fingerprint(self, cluster: &Cluster) -> TallyCall {
        self.with(
            "--fingerprint",
            cluster.keyed_election.fingerprint.to_string(),
        )
    }

    async fn run_ok(self) -> ProgramOutput {
        let answer = self.0.run_async().await.exits(0);
        assert_eq!(
            answer.json.is_null(),
            answer.stdout.is_empty(),
            "{answer:?}"
        );
        answer
    }
}

/// The addresses of all nodes of the stage, or of one of them.
fn addresses(stage: &Stage, only_ordinal: Option<u64>) -> String {
    let nodes = &stage.cluster.keyed_election.plan.nodes;
    let selected_nodes = nodes
        .iter()
        .filter(|node| only_ordinal.is_none_or(|only_ordinal| only_ordinal == node.ordinal));
    selected_nodes
        .map(|node| node.api_address.to_string())
        .collect::<Vec<_>>()
        .join(",")
}

/// Kills a node and deletes its data.
async fn lose_disk(stage: &Stage, ordinal: u64) {
    stage.cluster.kill(ordinal).await.unwrap();
    let data = stage.cluster.node_folder(ordinal).unwrap().join("data");
    std::fs::remove_dir_all(data).unwrap();
}

/// The running nodes of the recovered log.
struct RecoveredNodes {
    nodes: Vec<ChildProcess>,
    addresses: String,
    bundle: PathBuf,
    connections: Connections,
}

/// Creates the manifest version that continues the log from a copy, starts new nodes for it, and restores the copy's
/// leaves.
async fn recover_from(stage: &Stage, copy: &Path) -> RecoveredNodes {
    let cluster = &stage.cluster;
    let folder = stage.folder().join("recovery");
    let mut command = TallyCall::of("recover manifest")
        .with("--origin", "tally.example/rehearsal-2028/r2")
        .with("--from", copy)
        .with("--out", &folder)
        .with("--development", &cluster.paths.folder)
        .with("--bundle", &cluster.paths.bundle)
        .with_fingerprint(cluster);
    let ports: Vec<String> = ports::reserve(9)
        .unwrap()
        .iter()
        .map(ToString::to_string)
        .collect();
    for node in ports.chunks(3) {
        command = command.with("--node", node.join(","));
    }
    let written = command.run_ok().await;
    let binary = programs::path("tally-node").unwrap();
    let nodes = written
        .json_list("node_configs")
        .iter()
        .map(|config| {
            let config = Path::new(config.as_str().unwrap());
            let log = config.with_file_name("node.log");
            ChildProcess::start(&[], &binary, config, &log).unwrap()
        })
        .collect();
    let api: Vec<String> = ports.iter().step_by(3).cloned().collect();
    let node_addresses: Vec<NodeAddress> = api
        .iter()
        .map(|address| NodeAddress::parse(address).unwrap())
        .collect();
    let authority = std::fs::read(&cluster.paths.ca_file).unwrap();
    let connections = Connections::open(&node_addresses, &authority).unwrap();
    let recovered = RecoveredNodes {
        nodes,
        addresses: api.join(","),
        bundle: folder.join("bundle"),
        connections,
    };
    let all_answer = cluster.wait("the new nodes", Duration::from_secs(20), async || {
        let view = admin::members::View::fetch(&recovered.connections).await;
        view.nodes
            .iter()
            .all(|(_, status)| status.is_ok())
            .then_some(())
    });
    all_answer.await.unwrap();
    TallyCall::of("recover start")
        .with("--from", copy)
        .with_nodes(cluster, &recovered.addresses)
        .with("--bundle", &recovered.bundle)
        .with("--key", cluster.admin_key_file())
        .with_fingerprint(cluster)
        .run_ok()
        .await;
    recovered
}

impl RecoveredNodes {
    /// Sends all notes in the stage's outbox again.
    async fn refill(&self, stage: &Stage) -> ProgramOutput {
        TallyCall::of("recover refill")
            .with("--receipts", stage.client.outbox.disk().path())
            .with("--out", stage.folder().join("again"))
            .with("--bundle", &self.bundle)
            .with("--wait", "60")
            .with_nodes(&stage.cluster, &self.addresses)
            .with_fingerprint(&stage.cluster)
            .run_ok()
            .await
    }

    /// Every node must have the same leaves: each note once, byte for byte, and the new manifest version.
    async fn expect_each_once(&self, notes: &[Vec<u8>]) -> usize {
        let mut logs = Vec::new();
        for node in 0..3 {
            let log = auditor::log::fetch::fetch_log(&self.connections, node).await;
            logs.push(log.unwrap());
        }
        assert!(logs.iter().all(|log| *log == logs[0]), "the nodes differ");
        let leaves: BTreeSet<&Vec<u8>> = logs[0].iter().collect();
        assert_eq!(leaves.len(), logs[0].len(), "a leaf is there twice");
        for note in notes {
            assert!(leaves.contains(note), "a report is not in the new log");
        }
        let manifests = logs[0].iter().filter(|leaf| {
            let leaf = Leaf::parse_entry(leaf);
            matches!(leaf, Ok((Leaf::Manifest(_), _)))
        });
        assert_eq!(manifests.count(), 2);
        logs[0].len()
    }

    async fn end(self) {
        for node in self.nodes {
            node.kill().await.unwrap();
        }
    }
}

/// Every old receipt must still verify with the new bundle.
fn expect_valid_receipts(stage: &Stage, bundle: &Path, count: usize) {
    let outbox = stage.client.outbox.disk().path();
    let receipts =
        verify_receipts(outbox, bundle, stage.cluster.keyed_election.fingerprint).unwrap();
    assert_eq!(
        (receipts.failed.as_slice(), receipts.verified.len()),
        (&[][..], count)
    );
}

fn elapsed_ms(since: Instant) -> u64 {
    u64::try_from(since.elapsed().as_millis()).unwrap()
}

/// Saves a backup while these units report. Returns the backup's number of leaves and the time that it took.
async fn save_while(stage: &Stage, file: &Path, reports: Range<usize>) -> (u64, u64) {
    let save_started = Instant::now();
    let save = TallyCall::of("backup save")
        .with("--out", file)
        .with_nodes(&stage.cluster, &addresses(stage, None))
        .with_fingerprint(&stage.cluster)
        .run_ok();
    let report_future = async {
        for n in reports {
            stage.send_report(n).await.unwrap();
        }
    };
    let (saved, ()) = tokio::join!(save, report_future);
    (saved.json_number("leaves"), elapsed_ms(save_started))
}

/// Keeps a signed report in the outbox without sending it.
fn keep_unsent(stage: &Stage, n: usize) {
    let unsent = stage.first_report_note(n).unwrap();
    let leaf = Leaf::parse(&unsent).unwrap();
    let name = EntryName::new(leaf.unit().unwrap().as_str(), &leaf.header().unwrap().id);
    stage.client.outbox.store(&name, unsent.bytes()).unwrap();
}

/// Deletes the only receipt of a unit.
fn lose_receipt(outbox: &Path, unit: &str) {
    let entries = std::fs::read_dir(outbox).unwrap();
    let lost: Vec<PathBuf> = entries
        .map(|entry| entry.unwrap().path())
        .filter(|path| {
            path.extension()
                .is_some_and(|extension| extension == "receipt")
        })
        .filter(|path| {
            let name = path.file_name().unwrap().to_str().unwrap();
            name.starts_with(&format!("{unit}."))
        })
        .collect();
    assert_eq!(lost.len(), 1);
    std::fs::remove_file(&lost[0]).unwrap();
}

/// Number of leaves in a copy, as verified by `log verify`.
async fn verified_leaves(stage: &Stage, copy: &Path) -> u64 {
    let output = TallyCall::of("log verify")
        .with("--from", copy)
        .with_fingerprint(&stage.cluster)
        .run_ok()
        .await;
    output.json_number("leaves")
}

/// The notes of the first `count` units, byte for byte.
fn notes(stage: &Stage, count: usize) -> Vec<Vec<u8>> {
    let note = |n| stage.first_report_note(n).unwrap().bytes().to_vec();
    (0..count).map(note).collect()
}

/// A backup is saved while reports come in. More reports follow, and the last one is never sent. Then every disk is
/// lost.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_backup_under_load_and_then_every_disk_is_lost() {
    const BEFORE: usize = 6;
    const DURING: usize = 8;
    const AFTER: usize = 4;
    const REPORTS: usize = BEFORE + DURING + AFTER;
    let stage = Stage::open(24).await.unwrap();
    for n in 0..BEFORE {
        stage.send_report(n).await.unwrap();
    }
    let file = stage.folder().join("night.tar");
    let (backup_leaves, save_ms) = save_while(&stage, &file, BEFORE..BEFORE + DURING).await;
    assert!(backup_leaves > u64::try_from(BEFORE).unwrap());
    for n in BEFORE + DURING..REPORTS {
        stage.send_report(n).await.unwrap();
    }
    keep_unsent(&stage, REPORTS);
    for ordinal in stage.cluster.ordinals() {
        lose_disk(&stage, ordinal).await;
    }

    // The cluster no longer exists, and the backup can still be verified.
    let verify = TallyCall::of("backup verify").file(&file);
    let verified = verify.with_fingerprint(&stage.cluster).run_ok().await;
    assert_eq!(verified.json_number("leaves"), backup_leaves);
    let restore_started = Instant::now();
    let copy = stage.folder().join("copy");
    let outbox = stage.client.outbox.disk().path().to_owned();
    let restored = TallyCall::of("backup restore")
        .file(&file)
        .with("--out", &copy)
        .with("--receipts", &outbox)
        .with_fingerprint(&stage.cluster)
        .run_ok()
        .await;
    // The command names every leaf that came after the backup.
    let leaf_count = u64::try_from(REPORTS).unwrap() + 1;
    let missing: Vec<u64> = restored
        .json_list("missing")
        .iter()
        .map(|leaf| leaf["leaf_index"].as_u64().unwrap())
        .collect();
    assert_eq!(missing, (backup_leaves..leaf_count).collect::<Vec<_>>());
    assert_eq!(restored.json_number("unaccounted"), 0);
    assert_eq!(restored.json_list("waiting").len(), 1);

    let recovered = recover_from(&stage, &copy).await;
    let refilled = recovered.refill(&stage).await;
    let restore_ms = elapsed_ms(restore_started);
    let sent_count = refilled.json_number("sent");
    assert_eq!(sent_count, leaf_count - backup_leaves + 1);
    let notes = notes(&stage, REPORTS + 1);
    let leaves = recovered.expect_each_once(&notes).await;
    assert_eq!(leaves, REPORTS + 3, "two manifests and every report");
    expect_valid_receipts(&stage, &recovered.bundle, REPORTS);
    recovered.end().await;
    println!(
        "figures {}",
        json!({
            "scenario": "all disks lost, with a backup", "reports": REPORTS,
            "backup_leaves": backup_leaves, "backup_bytes": std::fs::metadata(&file).unwrap().len(),
            "save_ms": save_ms, "lost_and_named": leaf_count - backup_leaves, "sent_again": sent_count,
            "restore_and_refill_ms": restore_ms,
        })
    );
}

/// There is no copy of the log. It is rebuilt from the receipts up to the first gap. Every leaf after the gap is
/// listed. The report without a receipt is sent again from the chair's outbox.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_disk_is_lost_and_there_is_no_backup() {
    const REPORTS: usize = 8;
    const GAP: u64 = 5;
    let stage = Stage::open(10).await.unwrap();
    let mut gap_unit = None;
    for n in 0..REPORTS {
        let receipted = stage.send_report(n).await.unwrap();
        if receipted.receipt.index().get() == GAP {
            gap_unit = Some(receipted.receipt.leaf().unit().unwrap().to_string());
        }
    }
    for ordinal in stage.cluster.ordinals() {
        lose_disk(&stage, ordinal).await;
    }
    let outbox = stage.client.outbox.disk().path().to_owned();
    let unit = gap_unit.unwrap();
    lose_receipt(&outbox, &unit);

    let started = Instant::now();
    let copy = stage.folder().join("copy");
    let rebuilt = TallyCall::of("recover rebuild")
        .with("--receipts", &outbox)
        .with("--out", &copy)
        .with("--bundle", &stage.cluster.paths.bundle)
        .with_fingerprint(&stage.cluster)
        .run_ok()
        .await;
    assert_eq!(rebuilt.json_number("leaves"), GAP);
    assert_eq!(rebuilt.json_list("gaps"), [json!(GAP)]);
    assert_eq!(verified_leaves(&stage, &copy).await, GAP);
    let listing = TallyCall::of("recover list")
        .with("--from", &copy)
        .with("--receipts", &outbox)
        .with("--bundle", &stage.cluster.paths.bundle)
        .with_fingerprint(&stage.cluster)
        .run_ok()
        .await;
    let after_gap = u64::try_from(REPORTS).unwrap() - GAP;
    assert_eq!(
        listing.json_list("missing").len(),
        usize::try_from(after_gap).unwrap()
    );
    assert_eq!(listing.json_number("unaccounted"), 1);
    assert_eq!(
        listing.json_list("waiting").len(),
        1,
        "the chair still has the note"
    );

    let recovered = recover_from(&stage, &copy).await;
    let refilled = recovered.refill(&stage).await;
    assert_eq!(refilled.json_number("sent"), after_gap + 1);
    let notes = notes(&stage, REPORTS);
    recovered.expect_each_once(&notes).await;
    expect_valid_receipts(&stage, &recovered.bundle, REPORTS - 1);
    recovered.end().await;
    println!(
        "figures {}",
        json!({
            "scenario": "all disks lost, no backup", "reports": REPORTS, "put_together": GAP,
            "lost_and_named": after_gap, "sent_again": after_gap + 1, "all_ms": elapsed_ms(started),
        })
    );
}

/// Two of three disks are lost. The third node is started alone. It acknowledges nothing, but its log can be copied,
/// and new nodes continue from the copy. Then the old node is retired.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn two_of_three_disks_are_lost() {
    const REPORTS: usize = 7;
    let stage = Stage::open(8).await.unwrap();
    for n in 0..REPORTS {
        stage.send_report(n).await.unwrap();
    }
    let leaf_count = u64::try_from(REPORTS).unwrap() + 1;
    stage.cluster.wait_for_same_tree(leaf_count).await.unwrap();
    lose_disk(&stage, 1).await;
    lose_disk(&stage, 3).await;
    stage.cluster.kill(2).await.unwrap();
    stage.cluster.start_node(2).unwrap();
    let survivor = addresses(&stage, Some(2));
    stage
        .cluster
        .wait("the survivor", Duration::from_secs(20), async || {
            stage.cluster.statuses().await.into_iter().flatten().next()
        })
        .await
        .unwrap();
    let started = Instant::now();
    let file = stage.folder().join("survivor.tar");
    let saved = TallyCall::of("backup save")
        .with("--out", &file)
        .with_nodes(&stage.cluster, &survivor)
        .with_fingerprint(&stage.cluster)
        .run_ok()
        .await;
    assert_eq!(saved.json_number("leaves"), leaf_count);
    let copy = stage.folder().join("copy");
    TallyCall::of("backup restore")
        .file(&file)
        .with("--out", &copy)
        .with("--receipts", stage.client.outbox.disk().path())
        .with_fingerprint(&stage.cluster)
        .run_ok()
        .await;
    let recovered = recover_from(&stage, &copy).await;
    let refilled = recovered.refill(&stage).await;
    assert_eq!(refilled.json_number("sent"), 0, "nothing was lost");
    let retired = TallyCall::of("recover retire")
        .with_nodes(&stage.cluster, &survivor)
        .with("--bundle", &recovered.bundle)
        .with_fingerprint(&stage.cluster)
        .run_ok()
        .await;
    assert_eq!(retired.json_list("retired").len(), 1);
    let notes = notes(&stage, REPORTS);
    recovered.expect_each_once(&notes).await;
    expect_valid_receipts(&stage, &recovered.bundle, REPORTS);
    recovered.end().await;
    println!(
        "figures {}",
        json!({
            "scenario": "two of three disks lost", "reports": REPORTS,
            "recovered_leaves": leaf_count, "lost": 0, "all_ms": elapsed_ms(started),
        })
    );
}
