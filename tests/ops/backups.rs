//! Runs `tally backup keep` as its unit does. New backups are created, old ones are deleted, and
//! each can be verified.

use std::fs;
use std::path::PathBuf;
use std::time::Duration;

use tests::ports;
use tests::process::ChildProcess;
use tests::program::tally;
use tests::stage::Stage;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_newest_backups_are_kept() {
    let stage = Stage::open(2).await.unwrap();
    stage.send_report(0).await.unwrap();
    let folder = stage.folder().join("backups");
    let address = ports::reserve(1).unwrap()[0];
    let keep = format!("backup keep --every 1 --copies 2 --metrics {address} --to");
    let keep = stage.cluster.tally().arg_line(&keep).arg(&folder);
    let log = stage.folder().join("backups.log");
    let process = ChildProcess::spawn(keep.into_command().into(), &log).unwrap();
    let list_backups = || -> Vec<PathBuf> {
        let files = fs::read_dir(&folder).into_iter().flatten();
        let files = files.map(|file| file.unwrap().path());
        let saved = |file: &PathBuf| file.extension().is_some_and(|end| end == "tar");
        let mut files: Vec<PathBuf> = files.filter(saved).collect();
        files.sort();
        files
    };
    let wait_limit = Duration::from_secs(30);
    let first = stage.cluster.wait("two backups", wait_limit, async || {
        let files = list_backups();
        (files.len() == 2).then(|| files.first().cloned())?
    });
    let first = first.await;
    assert!(first.is_ok(), "{}", process.printed().unwrap());
    let first = first.unwrap();
    let deletion = async || (!first.exists()).then_some(());
    let deletion = stage.cluster.wait("the oldest to go", wait_limit, deletion);
    deletion.await.unwrap();

    let text = reqwest::get(format!("http://{address}/metrics")).await;
    let text = text.unwrap().text().await.unwrap();
    assert!(text.contains("\ntally_backup_leaves 2\n"), "{text}");
    assert!(
        text.contains("\ntally_backup_confirmed_complete 1\n"),
        "{text}"
    );
    drop(process);
    let newest = list_backups().pop().unwrap();
    let fingerprint = stage.cluster.keyed_election.fingerprint.to_string();
    let verify = tally().arg_line("--json backup verify").arg(newest);
    let proof = verify.args(["--fingerprint", &fingerprint]).run_async();
    assert_eq!(proof.await.exits(0).json_number("leaves"), 2);
}
