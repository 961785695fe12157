//! A whole evening, from a chair's report to the press, with the real programs: `tally` on a chair's laptop and three
//! `tally-node` processes.

use std::path::Path;

use cluster_client::sheet::Sheet;
use tests::stage::{Stage, with_more_attendees};

use crate::laptop::{Laptop, write_sheet};

/// No node is running. The report is not sent, but is kept in the outbox.
fn not_sent_and_safe(laptop: &Laptop<'_>, submit: &[&str]) {
    let output = laptop.tally(submit).exits(3).stdout;
    assert!(output.contains("Not sent yet. It is safe here"), "{output}");
    let listing = laptop.run_json(&["outbox", "list"], 0);
    assert_eq!(listing["entries"].as_array().unwrap().len(), 1, "{listing}");
}

/// The receipt in the outbox verifies offline. If one letter is changed, it does not.
fn check_receipt(laptop: &Laptop<'_>, folder: &Path) {
    let receipt = std::fs::read_dir(&laptop.outbox)
        .unwrap()
        .map(|file| file.unwrap().path())
        .find(|file| file.extension().is_some_and(|e| e == "receipt"))
        .unwrap();
    let verdict = laptop.run_json(&["receipt", "verify", receipt.to_str().unwrap()], 0);
    assert_eq!(verdict["receipts"][0]["verdict"], "recorded", "{verdict}");
    let mut bytes = std::fs::read(&receipt).unwrap();
    let middle = bytes.len() / 2;
    bytes[middle] = if bytes[middle] == b'A' { b'B' } else { b'A' };
    let forged = folder.join("forged.receipt");
    std::fs::write(&forged, bytes).unwrap();
    laptop.run_json(&["receipt", "verify", forged.to_str().unwrap()], 10);
}

/// A correction with the same figures changes nothing. With other figures it replaces the current report.
fn a_correction(laptop: &Laptop<'_>, path: &str, key: &str) {
    let correct = ["correct", path, "--key", key, "--yes"];
    let same_answer = laptop.run_json(&correct, 0);
    assert_eq!(same_answer["effect"], "unchanged", "{same_answer}");
    let (unit, worksheet) = laptop.stage.unit(0).unwrap();
    let sheet = serde_json::to_string(&Sheet::of_raw(&testkit::raw_sheet(
        &unit,
        &with_more_attendees(worksheet, 1),
    )))
    .unwrap();
    std::fs::write(path, sheet).unwrap();
    let corrected = laptop.run_json(&correct, 0);
    assert_eq!(corrected["effect"], "corrected", "{corrected}");
    let results = laptop.run_json(&["results", "--units"], 0);
    assert_eq!(results["units_reported"], 1, "{results}");
}

/// All nodes are down, and a chair's report stays in her outbox. When the nodes run, it gets a receipt, which verifies
/// offline. The results and the status show the report. A correction replaces it. With one node down, reports are still
/// accepted.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_evening() {
    let stage = Stage::prepare(5, 3).unwrap();
    let folder = stage.folder().to_path_buf();
    let outbox = folder.join("laptop");
    let (path, key) = write_sheet(&stage, 0, &folder);
    let path = path.to_str().unwrap();
    let key = key.to_str().unwrap();
    let laptop = Laptop {
        stage: &stage,
        outbox: outbox.clone(),
    };
    not_sent_and_safe(
        &laptop,
        &["submit", path, "--key", key, "--yes", "--wait", "2"],
    );

    for ordinal in stage.cluster.ordinals() {
        stage.cluster.start_node(ordinal).unwrap();
    }
    let laptop = Laptop {
        stage: &stage,
        outbox: outbox.clone(),
    };
    let admin = stage.cluster.admin_key_file();
    laptop.run_json(&["cluster", "init", "--key", admin.to_str().unwrap()], 0);
    let answer = laptop.run_json(&["outbox", "send"], 0);
    assert_eq!(answer["sent"][0]["state"], "receipted", "{answer}");
    check_receipt(&laptop, &folder);
    let results = laptop.run_json(&["results", "--units"], 0);
    assert_eq!(results["units_reported"], 1, "{results}");
    let status = laptop.run_json(&["status"], 0);
    assert_eq!(status["nodes"].as_array().unwrap().len(), 3, "{status}");
    a_correction(&laptop, path, key);

    let leader = stage.cluster.leader().await.unwrap();
    stage.cluster.kill(leader).await.unwrap();
    let (path, key) = write_sheet(&stage, 1, &folder);
    let laptop = Laptop {
        stage: &stage,
        outbox,
    };
    let path = path.to_str().unwrap();
    let key = key.to_str().unwrap();
    let answer = laptop.run_json(&["submit", path, "--key", key, "--yes"], 0);
    assert_eq!(answer["effect"], "recorded", "{answer}");
    laptop.run_json(&["status"], 5);
}

/// `tally export` writes files above the limit of other inputs.
#[test]
fn check_export_reads_a_file_of_65_mib_and_a_node_refuses_it_as_its_configuration() {
    let file = tempfile::NamedTempFile::new().unwrap();
    file.as_file().set_len(65 << 20).unwrap();
    let program = |name| testkit::Program::new(tests::programs::path(name).unwrap());
    let verdict = program("tally").arg("check-export").arg(file.path()).run();
    assert!(verdict.exits(10).stdout.contains("problem"));
    let started = program("tally-node").arg("--config").arg(file.path()).run();
    assert!(
        started.printed().contains("larger than 1 MiB"),
        "{}",
        started.printed()
    );
}
