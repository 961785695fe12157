//! Every disk is lost. The log is continued from a copy and the chairs' receipts, with the commands of an operator, and
//! the new log verifies.

use std::path::Path;
use std::time::Duration;

use caucus::{Cell, ColumnId, GroupId};
use cluster_client::sheet::Sheet;
use serde_json::Value;
use testkit::{Night, NightSize};
use tests::ports;
use tests::process::ChildProcess;
use tests::programs;
use tests::stage::Stage;

use crate::laptop::{Laptop, key_files};
use crate::safeguards::sign_as;

/// Number of reports before and after the copy was made.
const COPIED: usize = 4;
const LATER: usize = 3;

/// The folders of the recovery, as arguments for the commands.
pub(crate) struct Folders {
    pub(crate) copy: String,
    pub(crate) receipts: String,
    recovery: String,
    pub(crate) bundle: String,
    pub(crate) new_receipts: String,
}

impl Folders {
    pub(crate) fn of(stage: &Stage) -> Self {
        let path_of = |name: &str| stage.folder().join(name).display().to_string();
        Self {
            copy: path_of("copy"),
            receipts: path_of("outbox"),
            recovery: path_of("recovery"),
            bundle: path_of("recovery/bundle"),
            new_receipts: path_of("again"),
        }
    }
}

/// Copies the log, records further reports and then kills every node.
async fn everything_is_lost(stage: &Stage, folders: &Folders) {
    for n in 0..COPIED {
        stage.send_report(n).await.unwrap();
    }
    let size = u64::try_from(COPIED + 1).unwrap();
    stage.cluster.wait_for_same_tree(size).await.unwrap();
    let laptop = laptop(stage);
    laptop.run_json(&["log", "archive", &folders.copy], 0);
    for n in COPIED..COPIED + LATER {
        stage.send_report(n).await.unwrap();
    }
    check_warning_of_longer_log(&laptop, folders);
    for ordinal in stage.cluster.ordinals() {
        stage.cluster.kill(ordinal).await.unwrap();
    }
}

/// The old nodes still run, and have more than the copy.
fn check_warning_of_longer_log(laptop: &Laptop<'_>, folders: &Folders) {
    let manifest = laptop.program(&["recover", "manifest", "--from", &folders.copy]);
    let manifest = manifest
        .arg_line("--origin tally.example/unused --node 127.0.0.1:1,127.0.0.1:2,127.0.0.1:3")
        .arg("--out")
        .arg(laptop.stage.folder().join("unused"))
        .arg("--development")
        .arg(&laptop.stage.cluster.paths.folder);
    let warnings = manifest.run().exits(0).stderr;
    let expected = format!("entries, and the copy only {}", COPIED + 1);
    assert!(warnings.contains(&expected), "{warnings}");
}

pub(crate) fn laptop(stage: &Stage) -> Laptop<'_> {
    Laptop {
        stage,
        outbox: stage.folder().join("laptop"),
    }
}

/// Lists the missing leaves, using only the receipts.
fn check_missing_leaves(laptop: &Laptop<'_>, folders: &Folders) {
    let list = ["recover", "list", "--from", &folders.copy];
    let without_receipts = laptop.run_json(&list, 0);
    assert_eq!(without_receipts["leaves"], COPIED + 1, "{without_receipts}");
    assert!(
        without_receipts["missing"].as_array().unwrap().is_empty(),
        "{without_receipts}"
    );
    let with_receipts = [&list[..], &["--receipts", &folders.receipts]].concat();
    let listing = laptop.run_json(&with_receipts, 0);
    let missing = listing["missing"].as_array().unwrap();
    assert_eq!(missing.len(), LATER, "{listing}");
    assert_eq!(listing["unaccounted"], 0, "{listing}");
    for (n, lost) in (COPIED..).zip(missing) {
        let (unit, _) = laptop.stage.unit(n).unwrap();
        assert_eq!(lost["unit"], unit.as_str(), "{listing}");
    }
    let text = laptop.tally(&with_receipts).exits(0).stdout;
    let (unit, _) = laptop.stage.unit(COPIED).unwrap();
    let roster = laptop.stage.cluster.election.latest_version().roster();
    let line = format!("missing: a report of {}", roster.unit(&unit).unwrap().name);
    assert!(text.contains(&line) && !text.contains("leaves"), "{text}");
}

/// Creates the manifest version that continues from the copy, and starts its new nodes. Returns their addresses.
pub(crate) fn start_new_nodes(
    laptop: &Laptop<'_>,
    folders: &Folders,
) -> (String, Vec<ChildProcess>) {
    let stage = laptop.stage;
    let free_ports = ports::reserve(9).unwrap();
    let triples: Vec<String> = free_ports
        .chunks(3)
        .map(|three| {
            three
                .iter()
                .map(ToString::to_string)
                .collect::<Vec<_>>()
                .join(",")
        })
        .collect();
    let origin = format!("{}/r2", stage.cluster.keyed_election.plan.origin);
    let development = stage.cluster.paths.folder.display().to_string();
    let mut words = vec!["recover", "manifest", "--from", &folders.copy];
    words.extend(["--origin", &origin, "--out", &folders.recovery]);
    words.extend(["--development", &development]);
    words.extend(triples.iter().flat_map(|three| ["--node", three.as_str()]));
    let answer = laptop.run_json(&words, 0);
    assert_eq!(answer["signed"], true, "{answer}");
    let binary = programs::path("tally-node").unwrap();
    let start = |config: &Value| {
        let config = Path::new(config.as_str().unwrap());
        let log = config.with_file_name("node.log");
        ChildProcess::start(&[], &binary, config, &log).unwrap()
    };
    let processes = answer["node_configs"].as_array().unwrap().iter().map(start);
    let api_addresses: Vec<String> = free_ports
        .chunks(3)
        .map(|three| three[0].to_string())
        .collect();
    (api_addresses.join(","), processes.collect())
}

/// Retries the command, because the new nodes do not listen immediately.
async fn retry_start(laptop: &Laptop<'_>, start: &[&str]) -> Value {
    let answer = async || {
        let answer = laptop.program(start).arg("--json").run();
        (answer.code == 0).then_some(answer)
    };
    let cluster = &laptop.stage.cluster;
    let wait_limit = Duration::from_secs(20);
    let response = cluster.wait("the new nodes", wait_limit, answer).await;
    response.unwrap().only_json()
}

/// Checks the first report that the copy lacks, with its old receipt and the chair's old bundle.
fn check_first_lost(laptop: &Laptop<'_>, folders: &Folders, nodes: &str, exit: i32) -> Value {
    let (unit, _) = laptop.stage.unit(COPIED).unwrap();
    let mut files = std::fs::read_dir(&folders.receipts).unwrap();
    let receipt = files.find_map(|file| {
        let path = file.unwrap().path().display().to_string();
        let is_own = path.contains(&format!("/{unit}.")) && path.ends_with(".receipt");
        is_own.then_some(path)
    });
    let words = ["receipt", "current", &receipt.unwrap(), "--nodes", nodes];
    laptop.run_json(&words, exit)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn from_a_copy_and_receipts_to_a_new_log_that_verifies() {
    let stage = Stage::open(9).await.unwrap();
    let folders = Folders::of(&stage);
    everything_is_lost(&stage, &folders).await;
    let laptop = laptop(&stage);
    check_missing_leaves(&laptop, &folders);
    let (nodes, processes) = start_new_nodes(&laptop, &folders);
    let cluster_options = ["--bundle", &folders.bundle, "--nodes", &nodes];
    let run = |words: &[&str]| laptop.run_json(&[words, &cluster_options[..]].concat(), 0);

    let admin = stage.cluster.admin_key_file();
    let key = admin.to_str().unwrap();
    let start = ["recover", "start", "--from", &folders.copy, "--key", key];
    let started = retry_start(&laptop, &[&start[..], &cluster_options[..]].concat()).await;
    assert_eq!(started["leaves"], COPIED + 1, "{started}");
    let results = || {
        let words = ["results", "--units", "--unreleased", "--nodes", &nodes];
        laptop.run_json(&words, 0)
    };
    let before = results();
    assert_eq!(before["units_reported"], COPIED, "{before}");
    let loss = check_first_lost(&laptop, &folders, &nodes, 6);
    assert_eq!(
        (&loss["lost"], &loss["stands"]),
        (&true.into(), &false.into())
    );
    assert_eq!(loss["current_leaf_index"], Value::Null, "{loss}");
    let refill = ["recover", "refill", "--receipts", &folders.receipts];
    let refilled = run(&[&refill[..], &["--out", &folders.new_receipts]].concat());
    assert_eq!(refilled["sent"], LATER, "{refilled}");
    let after = results();
    assert_eq!(after["units_reported"], COPIED + LATER, "{after}");
    // In the old log it was the first leaf after the copy. In the new one the manifest version has that index, and the
    // report follows.
    let state = check_first_lost(&laptop, &folders, &nodes, 0);
    assert_eq!(state["leaf_index"], COPIED + 1, "{state}");
    assert_eq!(state["current_leaf_index"], COPIED + 2, "{state}");
    let verified = run(&["log", "verify"]);
    assert_eq!(verified["holds"], true, "{verified}");
    // Each new receipt is valid. Each old receipt of a lost leaf reports the loss.
    let receipts = std::fs::read_dir(&folders.new_receipts).unwrap();
    let receipts: Vec<String> = receipts
        .map(|file| file.unwrap().path())
        .filter(|path| {
            path.extension()
                .is_some_and(|extension| extension == "receipt")
        })
        .map(|path| path.display().to_string())
        .collect();
    assert_eq!(receipts.len(), LATER);
    for receipt in &receipts {
        let verify = ["receipt", "verify", receipt, "--bundle", &folders.bundle];
        let verdict = laptop.run_json(&verify, 0);
        assert_eq!(verdict["receipts"][0]["verdict"], "recorded", "{verdict}");
    }
    // A second run adds no leaf.
    run(&[&refill[..], &["--out", &folders.new_receipts]].concat());
    let repeat = results();
    assert_eq!(repeat["tree_size"], after["tree_size"], "{repeat}");
    drop(processes);
}

/// An old node that comes back is given the manifest version of the recovery, and accepts nothing more.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn old_nodes_that_come_back_are_retired_by_command() {
    let stage = Stage::open(9).await.unwrap();
    let folders = Folders::of(&stage);
    everything_is_lost(&stage, &folders).await;
    let (_, processes) = start_new_nodes(&laptop(&stage), &folders);
    drop(processes);
    for ordinal in stage.cluster.ordinals() {
        stage.cluster.start_node(ordinal).unwrap();
    }
    let next = COPIED + LATER;
    stage.send_report(next).await.unwrap();
    let laptop = laptop(&stage);
    let retired = laptop.run_json(&["recover", "retire", "--bundle", &folders.bundle], 0);
    assert_eq!(retired["retired"].as_array().unwrap().len(), 3, "{retired}");
    let (path, key) = crate::laptop::write_sheet(&stage, next + 1, stage.folder());
    let path = path.display().to_string();
    let key = key.display().to_string();
    let submit = ["submit", &path, "--key", &key, "--yes", "--wait", "3"];
    let answer = laptop.run_json(&submit, 3);
    assert_eq!(answer["state"], "waiting", "{answer}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn recovery_from_a_backup_keeps_the_embargo() {
    let night = Night::generate(7, &NightSize::with_units(5));
    let stage = Stage::prepare_embargoed(night, Vec::new())
        .unwrap()
        .start()
        .await
        .unwrap();
    let folders = Folders::of(&stage);
    let laptop = laptop(&stage);
    for n in 0..COPIED {
        stage.send_report(n).await.unwrap();
    }
    let reader = &key_files(&stage, "reader")[0];
    let backup = &format!("{}.tar", folders.copy);
    laptop.run_json(
        &["backup", "save", "--out", backup, "--read-key", reader],
        0,
    );
    let mode = std::os::unix::fs::MetadataExt::mode(&std::fs::metadata(backup).unwrap());
    assert_eq!(mode & 0o007, 0, "other users can read the backup");
    for ordinal in stage.cluster.ordinals() {
        stage.cluster.kill(ordinal).await.unwrap();
    }
    laptop.run_json(&["backup", "restore", backup, "--out", &folders.copy], 0);
    let (nodes, _running) = start_new_nodes(&laptop, &folders);
    let cluster_options = ["--bundle", &folders.bundle, "--nodes", &nodes];
    let start = [
        "recover",
        "start",
        "--from",
        &folders.copy,
        "--key",
        &key_files(&stage, "admin")[0],
    ];
    retry_start(&laptop, &[&start[..], &cluster_options].concat()).await;
    let results = ["results", "--unreleased", "--nodes", &nodes];
    laptop.run_json(&results, 4);
    let read = laptop.run_json(&[&results[..], &["--read-key", reader]].concat(), 0);
    assert_eq!(
        (&read["units_reported"], &read["embargoed"]),
        (&COPIED.into(), &true.into())
    );
}

/// A candidate is added and gets votes, the results are certified, and then another precinct reports.
fn amend_and_certify(laptop: &Laptop<'_>) {
    let stage = laptop.stage;
    let amend = ["election", "amend", "--add-candidate", "late=Lou Late"];
    sign_as(
        laptop,
        "authority",
        &[&amend[..], &["--reason", "late"]].concat(),
        0,
    );
    let (path, key) = crate::laptop::write_sheet(stage, 0, stage.folder());
    let (unit, worksheet) = stage.unit(0).unwrap();
    let late = GroupId::parse("late").unwrap();
    let added = ["early", "hall"].map(|it| (Cell::of(ColumnId::parse(it).unwrap(), &late), 3));
    let sheet = Sheet::of_raw(&testkit::raw_sheet(&unit, &worksheet.with(added)));
    std::fs::write(&path, serde_json::to_string(&sheet).unwrap()).unwrap();
    let path = path.to_str().unwrap();
    let key = key.to_str().unwrap();
    laptop.run_json(&["submit", path, "--key", key, "--yes"], 0);
    sign_as(
        laptop,
        "publisher",
        &["publish", "--all", "--reason", "time"],
        0,
    );
    sign_as(laptop, "publisher", &["close", "--reason", "done"], 0);
    sign_as(laptop, "publisher", &["certify"], 0);
    let (other, _) = stage.unit(1).unwrap();
    let text = std::fs::read_to_string(path).unwrap();
    std::fs::write(path, text.replace(unit.as_str(), other.as_str())).unwrap();
    let key = key.replace(unit.as_str(), other.as_str());
    laptop.run_json(&["submit", path, "--key", &key, "--yes"], 6);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn recovery_restores_an_added_candidate_and_publishes_nothing() {
    let mut night =
        Night::generate_of_kind(testkit::NightKind::Count, 7, &NightSize::with_units(6));
    night.rules = night.rules.with_safeguards();
    let stage = Stage::prepare_night_of(night, 3).unwrap();
    let stage = stage.start().await.unwrap();
    let folders = Folders::of(&stage);
    let laptop = laptop(&stage);
    stage.cluster.wait_for_same_tree(1).await.unwrap();
    laptop.run_json(&["log", "archive", &folders.copy], 0);
    amend_and_certify(&laptop);
    for ordinal in stage.cluster.ordinals() {
        stage.cluster.kill(ordinal).await.unwrap();
    }

    let (nodes, _running) = start_new_nodes(&laptop, &folders);
    let cluster_options = ["--bundle", &folders.bundle, "--nodes", &nodes];
    let admin = &key_files(&stage, "admin")[0];
    let start = ["recover", "start", "--from", &folders.copy, "--key", admin];
    let without_receipts = ["--outbox", &folders.new_receipts];
    let started = retry_start(
        &laptop,
        &[&start[..], &cluster_options, &without_receipts].concat(),
    )
    .await;
    assert_eq!(started["amendments"], 1, "{started}");
    let outbox = laptop.outbox.to_str().unwrap();
    let refill = [
        "recover",
        "refill",
        "--receipts",
        outbox,
        "--out",
        &folders.new_receipts,
    ];
    let refilled = laptop.run_json(&[&refill[..], &cluster_options].concat(), 4);
    assert_eq!(refilled["not_sent"], serde_json::json!([]), "{refilled}");
    let sign_again = refilled["sign_again"].to_string();
    assert!(
        sign_again.contains("publish of all") && sign_again.contains("the certification"),
        "{sign_again}"
    );
    let after_certification = refilled["after_certification"].to_string();
    assert!(
        after_certification.contains(stage.unit_id(1).unwrap().as_str()),
        "{after_certification}"
    );
    sign_as(
        &laptop,
        "publisher",
        &[&["certify"], &cluster_options[..]].concat(),
        0,
    );
    let refilled = laptop.run_json(&[&refill[..], &cluster_options].concat(), 4);
    assert_eq!(refilled["after_certification"], serde_json::json!([]));
    assert!(!refilled.to_string().contains("the certification"));
    let all = laptop.run_json(&["results", "--unreleased", "--nodes", &nodes], 0);
    assert_eq!(all["units_reported"], 1, "{all}");
    let public = laptop.run_json(&["results", "--nodes", &nodes], 0);
    assert_eq!(public["units_released"], 0, "{public}");
}
