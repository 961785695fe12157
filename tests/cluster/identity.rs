//! A node that must not run exits with a specific code and one line that says why.

use std::path::Path;

use files::keyfile::SecretKey;
use tests::stage::Stage;
use tlog::SignerKey;

/// Starts node 1, expects it to exit with `code`, and returns its error message.
async fn refuses_to_start(stage: &Stage, code: i32) -> String {
    let log = stage.cluster.node_folder(1).unwrap().join("node.log");
    let before = std::fs::read_to_string(&log).unwrap_or_default().len();
    stage.cluster.start_node(1).unwrap();
    let (status, printed) = stage.cluster.wait_for_exit(1).await.unwrap();
    let output = printed
        .get(before..)
        .unwrap()
        .lines()
        .filter(|line| line.starts_with("tally-node: "))
        .collect::<Vec<_>>();
    assert_eq!((status.code(), output.len()), (Some(code), 1), "{printed}");
    output[0].to_owned()
}

async fn a_night_then_stop(units: u64) -> Stage {
    let stage = Stage::open(units).await.unwrap();
    for n in 0..usize::try_from(units).unwrap() {
        stage.send_report(n).await.unwrap();
    }
    for ordinal in stage.cluster.ordinals() {
        stage.cluster.stop(ordinal).await.unwrap();
    }
    stage
}

pub(super) fn copy_folder(from: &Path, to: &Path) {
    std::fs::create_dir_all(to).unwrap();
    for entry in std::fs::read_dir(from).unwrap() {
        let path = entry.unwrap().path();
        let target = to.join(path.file_name().unwrap());
        if path.is_dir() {
            copy_folder(&path, &target);
        } else {
            std::fs::copy(&path, &target).unwrap();
        }
    }
}

/// The data directory belongs to another node; the keys are this node's.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn another_nodes_directory_is_refused() {
    let stage = a_night_then_stop(2).await;
    let first_folder = stage.cluster.node_folder(1).unwrap();
    let two = stage.cluster.node_folder(2).unwrap();
    std::fs::remove_dir_all(first_folder.join("data")).unwrap();
    copy_folder(&two.join("data"), &first_folder.join("data"));
    let output = refuses_to_start(&stage, 78).await;
    assert!(
        output.contains("node 2") || output.contains("ordinal 2"),
        "{output}"
    );
}

/// The cosigner key belongs to another node, or the log key to another log.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_wrong_key_is_refused() {
    let stage = a_night_then_stop(2).await;
    let first_folder = stage.cluster.node_folder(1).unwrap();
    let two = stage.cluster.node_folder(2).unwrap();
    let log_key_name = stage.cluster.keyed_election.nodes[0]
        .log_key
        .verifier()
        .name()
        .clone();
    let other_log = SecretKey::Signer(SignerKey::from_seed(log_key_name, [9; 32]));
    let other_node = std::fs::read_to_string(two.join("cosigner.key")).unwrap();
    for (key, other) in [
        ("log.key", other_log.to_plain()),
        ("cosigner.key", other_node),
    ] {
        let own_key = std::fs::read(first_folder.join(key)).unwrap();
        std::fs::write(first_folder.join(key), other).unwrap();
        let output = refuses_to_start(&stage, 78).await;
        assert!(output.contains("key"), "{output}");
        std::fs::write(first_folder.join(key), own_key).unwrap();
    }
}

/// Some bits of the log database are flipped, or one of its files is missing.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_damaged_log_is_refused() {
    let stage = a_night_then_stop(6).await;
    let data = stage.cluster.node_folder(1).unwrap().join("data");
    let backup = stage.folder().join("keep");
    copy_folder(&data, &backup);
    let log = log_file(&data);
    let mut bytes = std::fs::read(&log).unwrap();
    let middle = bytes.len() / 2;
    bytes[middle] ^= 0x10;
    std::fs::write(&log, bytes).unwrap();
    refuses_to_start(&stage, 78).await;

    std::fs::remove_dir_all(&data).unwrap();
    copy_folder(&backup, &data);
    std::fs::remove_file(log_file(&data)).unwrap();
    refuses_to_start(&stage, 78).await;

    // The unchanged directory is accepted.
    std::fs::remove_dir_all(&data).unwrap();
    copy_folder(&backup, &data);
    for ordinal in stage.cluster.ordinals() {
        stage.cluster.start_node(ordinal).unwrap();
    }
    stage.cluster.wait_for_same_tree(7).await.unwrap();
}

/// The largest file of the log database with entries: its write-ahead log or a table.
fn log_file(data: &Path) -> std::path::PathBuf {
    let folder = data.join("log");
    std::fs::read_dir(folder)
        .unwrap()
        .map(|entry| entry.unwrap().path())
        .filter(|path| path.extension().is_some_and(|e| e == "log" || e == "sst"))
        .max_by_key(|path| path.metadata().unwrap().len())
        .unwrap()
}

/// Another program listens on the port.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_occupied_port_is_named() {
    let stage = Stage::prepare(2, 3).unwrap();
    let plan = stage.cluster.keyed_election.plan.nodes[0].clone();
    for address in [plan.api_address, plan.peer_address, plan.operations_address] {
        let _taken = std::net::TcpListener::bind(address).unwrap();
        let output = refuses_to_start(&stage, 73).await;
        assert!(output.contains(&address.to_string()), "{output}");
    }
}

/// A node whose disk was lost no longer knows its votes. It stays outside the cluster, and the others continue without
/// it.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_empty_directory_does_not_start_by_itself() {
    let stage = a_night_then_stop(2).await;
    let data = stage.cluster.node_folder(1).unwrap().join("data");
    std::fs::remove_dir_all(&data).unwrap();
    for ordinal in stage.cluster.ordinals() {
        stage.cluster.start_node(ordinal).unwrap();
    }
    stage.send_report(0).await.unwrap();
    let status = stage
        .cluster
        .wait(
            "the empty node to answer",
            std::time::Duration::from_secs(10),
            async || stage.cluster.statuses().await.into_iter().next().flatten(),
        )
        .await
        .unwrap();
    assert_eq!(
        (status.role.as_str(), status.tree_size),
        ("uninitialized", 0)
    );
}
