//! The log loses entries with receipts. The services notice, and the runbook's commands bring all entries back.

use std::net::SocketAddr;
use std::path::PathBuf;
use std::time::Duration;

use cluster_client::disk::files_with_extension;
use serde_json::json;
use testkit::{Night, NightKind, NightSize};
use tests::ports;
use tests::process::ChildProcess;
use tests::stage::Stage;

use crate::laptop::{Laptop, key_files, write_sheet};
use crate::recovery::{Folders, laptop, start_new_nodes};
use crate::safeguards::sign_as;

const WAIT_LIMIT: Duration = Duration::from_mins(1);

/// Runs the backup service. It keeps one backup, and saves one every second.
fn start_backups(stage: &Stage, metrics: SocketAddr, nodes: &[&str]) -> ChildProcess {
    let words = format!("backup keep --every 1 --copies 1 --metrics {metrics} --to backups");
    let keep = stage
        .cluster
        .tally()
        .arg_line(&words)
        .args(nodes)
        .folder(stage.folder());
    ChildProcess::spawn(keep.into_command().into(), &stage.folder().join("keep.log")).unwrap()
}

async fn wait_for_metric(stage: &Stage, metrics: SocketAddr, line: &str) {
    let has_line = async || {
        let text = reqwest::get(format!("http://{metrics}/metrics")).await;
        let text = text.ok()?.text().await.ok()?;
        text.lines().any(|it| it == line).then_some(())
    };
    stage
        .cluster
        .wait(line, WAIT_LIMIT, has_line)
        .await
        .unwrap();
}

/// Waits until the service has a checkpoint of this size on its disk.
async fn wait_for_checkpoint(stage: &Stage, part: &str) {
    let has_part = async || {
        let file = files_with_extension(&stage.folder().join("backups"), "json")
            .ok()?
            .pop()?;
        std::fs::read_to_string(file)
            .ok()?
            .contains(part)
            .then_some(())
    };
    stage
        .cluster
        .wait(part, WAIT_LIMIT, has_part)
        .await
        .unwrap();
}

/// The chair of the unit with this index reports with `tally submit`.
fn submit(laptop: &Laptop<'_>, n: usize, options: &[&str]) {
    let (sheet, key) = write_sheet(laptop.stage, n, laptop.stage.folder());
    let submit = laptop.program(&["submit", "--yes"]).arg(sheet);
    submit.arg("--key").arg(key).args(options).run().exits(0);
}

/// The first word of `tally receipt current` for each receipt in the stage's outbox, sorted.
fn verdicts(laptop: &Laptop<'_>, options: &[&str]) -> Vec<String> {
    let receipts = files_with_extension(&laptop.stage.folder().join("outbox"), "receipt").unwrap();
    let verdict = |file| {
        let current = laptop.program(&["receipt", "current"]).arg(file);
        let printed = current.args(options).run().stdout;
        printed.split(':').next().unwrap().to_owned()
    };
    let mut verdicts: Vec<String> = receipts.iter().map(verdict).collect();
    verdicts.sort();
    verdicts
}

/// Two reports vanish, of which a backup has one, and three others take their numbers. Returns that backup.
async fn lose_two_reports(laptop: &Laptop<'_>, metrics: SocketAddr) -> PathBuf {
    let stage = laptop.stage;
    let cluster = &laptop.stage.cluster;
    stage.send_report(0).await.unwrap();
    cluster.snapshot_disks(&[1, 2, 3]).unwrap();
    let service = start_backups(stage, metrics, &[]);
    stage.send_report(1).await.unwrap();
    wait_for_metric(stage, metrics, "tally_backup_leaves 3").await;
    wait_for_checkpoint(stage, "\\n3\\n").await;
    wait_for_metric(stage, metrics, "tally_backup_log_lost 0").await;
    drop(service);
    let backups = files_with_extension(&stage.folder().join("backups"), "tar").unwrap();
    stage.send_report(2).await.unwrap();

    cluster.restore_disks(&[1, 2, 3]).await.unwrap();
    let _service = start_backups(stage, metrics, &[]);
    wait_for_metric(stage, metrics, "tally_backup_log_lost 1").await;
    // These chairs hand in no outbox.
    (3..6).for_each(|n| submit(laptop, n, &[]));
    wait_for_metric(stage, metrics, "tally_backup_leaves 5").await;
    // A further round has removed the backups that the newest one covers.
    tokio::time::sleep(Duration::from_secs(2)).await;
    wait_for_metric(stage, metrics, "tally_backup_log_lost 1").await;
    backups.into_iter().max().unwrap()
}

/// Copies each receipt of the stage into its own subfolder, under the name that a chair's page gives it.
fn collect_outboxes(stage: &Stage) -> String {
    let outboxes = stage.folder().join("outboxes");
    let receipts = files_with_extension(&stage.folder().join("outbox"), "receipt").unwrap();
    for (n, receipt) in receipts.iter().enumerate() {
        let folder = outboxes.join(n.to_string());
        std::fs::create_dir_all(&folder).unwrap();
        std::fs::copy(receipt, folder.join("precinct.tlog-proof")).unwrap();
    }
    outboxes.display().to_string()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn restored_nodes_raise_the_alarm_and_a_recovery_joins_both_histories() {
    let stage = Stage::open(7).await.unwrap();
    let folders = Folders::of(&stage);
    let laptop = laptop(&stage);
    let metrics = ports::reserve(1).unwrap()[0];
    let first_backup = lose_two_reports(&laptop, metrics).await;
    assert_eq!(verdicts(&laptop, &[]), ["CURRENT", "LOST", "LOST"]);

    let first_backup = first_backup.to_str().unwrap();
    laptop.run_json(
        &["backup", "restore", first_backup, "--out", &folders.copy],
        0,
    );
    let (nodes, _running) = start_new_nodes(&laptop, &folders);
    let second_log = stage.folder().join("second").display().to_string();
    let file = format!("{second_log}.tar");
    laptop.run_json(&["recover", "retire", "--bundle", &folders.bundle], 0);
    laptop.run_json(&["backup", "save", "--out", &file], 0);
    laptop.run_json(&["backup", "restore", &file, "--out", &second_log], 0);
    let cluster_options = ["--bundle", &folders.bundle, "--nodes", &nodes];
    let start = ["recover", "start", "--from", &folders.copy];
    let outboxes = collect_outboxes(&stage);
    let sources = ["--receipts", &outboxes, "--log", &second_log];
    let other_words = [
        "--key",
        &key_files(&stage, "admin")[0],
        "--out",
        &folders.new_receipts,
    ];
    let swapped = [
        "recover",
        "start",
        "--from",
        &second_log,
        "--log",
        &folders.copy,
    ];
    laptop
        .tally(&[&swapped[..], &other_words, &cluster_options].concat())
        .exits(10);
    let started = laptop.run_json(
        &[&start[..], &sources, &other_words, &cluster_options].concat(),
        0,
    );
    assert_eq!(started["refill"]["sent"], 4, "{started}");
    assert_eq!(verdicts(&laptop, &cluster_options), ["CURRENT"; 3]);
    let repeated = laptop.run_json(
        &[&start[..], &sources, &other_words, &cluster_options].concat(),
        0,
    );
    assert_eq!(repeated["refill"]["recorded"], 0, "{repeated}");
    submit(&laptop, 6, &cluster_options);
    let results = laptop.run_json(&["results", "--unreleased", "--nodes", &nodes], 0);
    assert_eq!(results["units_reported"], 7, "{results}");

    let _service = start_backups(&stage, metrics, &cluster_options);
    wait_for_checkpoint(&stage, "/r2").await;
    wait_for_metric(&stage, metrics, "tally_backup_log_lost 0").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn refill_names_the_report_of_a_revoked_key_and_the_lost_certification() {
    let mut night = Night::generate_of_kind(NightKind::Count, 7, &NightSize::with_units(3));
    night.rules = night.rules.with_safeguards();
    let stage = Stage::prepare_night_of(night, 3).unwrap();
    let stage = stage.start().await.unwrap();
    let folders = Folders::of(&stage);
    let laptop = laptop(&stage);
    stage.send_report(0).await.unwrap();
    stage.cluster.wait_for_same_tree(2).await.unwrap();
    laptop.run_json(&["log", "archive", &folders.copy], 0);
    let (unit, _) = stage.unit(1).unwrap();
    let stolen = stage.folder().join("stolen.pub").display().to_string();
    let verifier = stage.chair_key(&unit).unwrap().verifier();
    std::fs::write(&stolen, format!("{verifier}\n")).unwrap();
    let revoke = ["revoke", "--verifier", &stolen, "--reason", "missing"];
    sign_as(&laptop, "registrar", &revoke, 0);
    let publish = ["publish", "--all", "--reason", "time"];
    for act in [&publish[..], &["close", "--reason", "done"], &["certify"]] {
        sign_as(&laptop, "publisher", act, 0);
    }

    let (nodes, _running) = start_new_nodes(&laptop, &folders);
    let cluster_options = ["--bundle", &folders.bundle, "--nodes", &nodes];
    let program = |words: &[&str]| laptop.program(words).args(cluster_options);
    // This computer has none of the receipts.
    let start = program(&["recover", "start", "--from", &folders.copy]);
    start
        .variable("TALLY_OUTBOX", &folders.new_receipts)
        .arg("--key")
        .arg(&key_files(&stage, "admin")[0])
        .run()
        .exits(0);
    let other_outbox_options =
        [&cluster_options[..], &["--outbox", &folders.new_receipts]].concat();
    submit(&laptop, 1, &other_outbox_options);
    let refill = program(&[
        "--json",
        "recover",
        "refill",
        "--out",
        &folders.new_receipts,
    ]);
    let refilled = refill.arg("--receipts").arg(&laptop.outbox).run();
    let refilled = refilled.exits(4).only_json();
    let expected_line =
        format!("leaf 3: submission of {unit}; stopped by leaf 2 of the old log: revoke");
    assert_eq!(refilled["unguarded"], json!([expected_line]), "{refilled}");
    let to_sign = refilled["sign_again"].to_string();
    assert!(to_sign.contains("the certification"), "{refilled}");
    let statement = program(&["statement"]).folder(stage.folder()).run().stdout;
    assert!(statement.contains("The log was recovered"), "{statement}");
}
