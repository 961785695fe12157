//! Verifies receipts of a real cluster with programs by other authors from a package registry. One of them also reads
//! the public log over HTTPS.
//!
//! `./ops/test --only interop` prints what each program accepts and refuses. The test needs
//! Python 3.12 and, on its first run, the package registry. `ops/dev/interop.sh` has the pinned versions. `check.py`
//! calls the programs and makes the changes that they must refuse.

mod openapi;

use std::path::Path;
use std::process::Command;

use admin::members::replace::{Replacement, Successor};
use admin::members::{AdminControls, View};
use cluster_client::connection::Connections;
use receipt::leaf::{Role, StatedReason};
use tests::chairs::ReceiptedNote;
use tests::spares::{
    Spares, prepare_and_register, run_replacement, signed_successors, wait_until_up,
};
use tests::stage::Stage;

/// The cluster records six reports. In between its leader is killed, and its successor records a correction. Then a
/// spare replaces the dead node with a new manifest version, and two more reports follow. Every program must accept
/// every receipt with the policy of its version, and refuse every changed receipt. One program reads the whole log of
/// each running node, including the new one, and refuses it if any file is changed.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs Python 3.12"]
async fn programs_of_other_authors_accept_our_receipts_and_nothing_else() {
    let stage = Stage::open(8).await.unwrap();
    let mut receipts = Vec::new();
    for number in 0..3 {
        receipts.push(stage.send_report(number).await.unwrap());
    }
    let leader = stage.cluster.leader().await.unwrap();
    stage.cluster.kill(leader).await.unwrap();
    for number in 3..6 {
        receipts.push(stage.send_report(number).await.unwrap());
    }
    receipts.push(
        stage
            .send_correction(receipts.first().unwrap())
            .await
            .unwrap(),
    );
    let folder = stage.folder().join("interop");
    std::fs::create_dir_all(&folder).unwrap();
    let first_policy = stage.cluster.keyed_election.files.receipt_policy.as_bytes();
    write_receipts(&folder, "v1", first_policy, &receipts);

    let (spares, connections, manifest_v3) = replace_node(&stage, leader).await;
    let mut later = Vec::new();
    for number in 6..8 {
        later.push(stage.send_report(number).await.unwrap());
    }
    write_receipts(&folder, "v3", manifest_v3.files.first().unwrap(), &later);
    let addresses: Vec<_> = connections.addresses().collect();
    let view = View::fetch(&connections).await;
    let urls: Vec<String> = view
        .responding()
        .map(|node| format!("https://{}", addresses[node.index]))
        .collect();
    assert_eq!(urls.len(), 3, "two that were left and the spare");
    std::fs::write(folder.join("nodes.txt"), urls.join("\n")).unwrap();
    let authority = &stage.cluster.paths.ca_file;
    std::fs::copy(authority, folder.join("authority.pem")).unwrap();
    run_script("check", &folder);
    drop(spares);
}

/// Runs a Python script of this folder on the files in `folder`.
fn run_script(name: &str, folder: &Path) {
    let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("../ops/dev/interop.sh");
    let output = Command::new(script).arg(folder).arg(name).output().unwrap();
    println!("{}", String::from_utf8_lossy(&output.stdout));
    let complaint = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "{complaint}");
}

/// Writes the receipts of one manifest version, and the policy that they must satisfy.
fn write_receipts(folder: &Path, version: &str, policy: &[u8], receipts: &[ReceiptedNote]) {
    for (number, receipted) in receipts.iter().enumerate() {
        let file = folder.join(format!("{number}.{version}.receipt"));
        std::fs::write(file, receipted.receipt.to_bytes()).unwrap();
    }
    std::fs::write(folder.join(format!("policy.{version}.txt")), policy).unwrap();
}

/// Replaces a dead node with a spare, with administrators' orders and a manifest version that was signed in advance.
async fn replace_node(stage: &Stage, dead: u64) -> (Spares, Connections, Successor) {
    let cluster = &stage.cluster;
    let folder = stage.folder().join("spares");
    let (mut spares, connections, manifest_v2) =
        prepare_and_register(cluster, &[4], &folder).await.unwrap();
    spares.start(4).unwrap();
    wait_until_up(cluster, &connections, "n4").await.unwrap();
    let replacement = Replacement {
        old_node: format!("n{dead}"),
        spare: "n4".to_owned(),
        successors: signed_successors(cluster, &manifest_v2).unwrap(),
        reason: StatedReason::parse("it does not start again").unwrap(),
    };
    let admins = stage.keys_of(Role::Admin).unwrap();
    let controls = AdminControls {
        connections: &connections,
        election: &cluster.election,
        key: admins.first().unwrap(),
    };
    run_replacement(&controls, &replacement, admins)
        .await
        .unwrap();
    let mut successors = replacement.successors.into_iter();
    let has_left = |one: &Successor| one.manifest.nodes.iter().all(|node| node.ordinal != dead);
    let manifest_v3 = successors.find(has_left).unwrap();
    (spares, connections, manifest_v3)
}
