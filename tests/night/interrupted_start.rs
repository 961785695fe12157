//! `tally cluster init` and `tally recover start` are interrupted after each of their steps, and run again.

use std::time::Duration;

use admin::auditor;
use admin::cluster::ClusterStart;
use admin::members::View;
use cluster_client::connection::{Connections, NodeAddress};
use ledger::RuleLevel;
use proto::v1;
use receipt::Election;
use testkit::{Night, NightKind, NightSize};
use tests::process::ChildProcess;
use tests::programs;
use tests::stage::Stage;

use crate::laptop::{key_files, write_sheet};
use crate::recovery::{Folders, laptop, start_new_nodes};
use crate::safeguards::sign_as;

/// With these lines in its configuration, a node answers reads and takes no note.
const FULL_DISK: &str = "\n[limits]\nfree_bytes_floor = 9000000000000000000\n";

fn night() -> Night {
    let mut night = Night::generate_of_kind(NightKind::Count, 7, &NightSize::with_units(6));
    night.rules = night.rules.with_newest_safeguards();
    night
}

/// The nodes' states, once all answer and `is_ready` accepts each.
async fn wait_for(
    stage: &Stage,
    nodes: &Connections,
    is_ready: impl Fn(&v1::NodeStatus) -> bool,
) -> Vec<v1::NodeStatus> {
    let all_ready = async || {
        let all = View::fetch(nodes).await.nodes.into_iter();
        all.map(|(_, it)| it.ok().filter(&is_ready)).collect()
    };
    let wait_limit = Duration::from_secs(40);
    stage
        .cluster
        .wait("the nodes", wait_limit, all_ready)
        .await
        .unwrap()
}

async fn founding_request(stage: &Stage, start: ClusterStart<'_>) -> v1::InitRequest {
    let all = wait_for(stage, start.connections, |_| true)
        .await
        .into_iter();
    let members = all.map(|it| v1::Member {
        ordinal: it.ordinal,
        name: it.node,
        peer_address: it.peer_address,
        api_address: it.api_address,
        incarnation: it.incarnation,
    });
    start.init_request(members.collect()).unwrap()
}

/// Kills the new nodes and starts them again, with these lines after their own configuration.
async fn restart(stage: &Stage, processes: Vec<ChildProcess>, settings: &str) -> Vec<ChildProcess> {
    for node in processes {
        node.kill().await.unwrap();
    }
    let binary = programs::path("tally-node").unwrap();
    let node_folders = std::fs::read_dir(stage.folder().join("recovery/nodes")).unwrap();
    let start = |folder: std::path::PathBuf| {
        let own_settings = std::fs::read_to_string(folder.join("node.toml")).unwrap();
        let config = folder.join("again.toml");
        std::fs::write(&config, own_settings + settings).unwrap();
        ChildProcess::start(&[], &binary, &config, &folder.join("again.log")).unwrap()
    };
    node_folders.map(|it| start(it.unwrap().path())).collect()
}

async fn expect_no_figures(connections: &Connections) {
    let request = v1::GetResultsRequest {
        local: true,
        ..v1::GetResultsRequest::default()
    };
    for (_, answer) in connections.ask_all(Duration::from_secs(10), &request).await {
        let error = answer.unwrap_err().to_string();
        assert!(error.contains("being recovered"), "{error}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[expect(clippy::too_many_lines, reason = "one night, step by step")]
async fn recovery_is_closed_and_at_the_newest_level_after_every_interruption() {
    let stage = Stage::prepare_night_of(night(), 3).unwrap();
    let stage = stage.start().await.unwrap();
    let folders = Folders::of(&stage);
    let laptop = laptop(&stage);
    let submit = |n, flags: &[&str], exit| {
        let (path, key) = write_sheet(&stage, n, stage.folder());
        let words = [
            "submit",
            path.to_str().unwrap(),
            "--key",
            key.to_str().unwrap(),
            "--yes",
        ];
        laptop.run_json(&[&words[..], flags].concat(), exit)
    };
    submit(0, &[], 0);
    sign_as(
        &laptop,
        "publisher",
        &["publish", "--all", "--reason", "time"],
        0,
    );
    stage.cluster.wait_for_same_tree(4).await.unwrap();
    laptop.run_json(&["log", "archive", &folders.copy], 0);
    let leaves = auditor::log::fetch::fetch_log(&stage.cluster.connections, 0)
        .await
        .unwrap();
    submit(1, &[], 0);
    for ordinal in stage.cluster.ordinals() {
        stage.cluster.kill(ordinal).await.unwrap();
    }

    let (nodes, processes) = start_new_nodes(&laptop, &folders);
    let addresses: Vec<_> = nodes
        .split(',')
        .map(|it| NodeAddress::parse(it).unwrap())
        .collect();
    let authority = std::fs::read(&stage.cluster.paths.ca_file).unwrap();
    let connections = &Connections::open(&addresses, &authority).unwrap();
    let bundle = &cluster_client::bundle::read_folder(folders.bundle.as_ref()).unwrap();
    let election = &Election::open(bundle, stage.cluster.keyed_election.fingerprint).unwrap();
    let key = stage.cluster.admin_key().unwrap();
    let start = ClusterStart {
        connections,
        bundle,
        election,
        key,
    };
    let manifest = election.versions().last().unwrap().manifest();
    wait_for(&stage, connections, |_| true).await;
    let lost = [tlog::leaf_hash(b"a lost note")];
    start.accept_only(manifest, &lost).await.unwrap();

    // The stream of leaves ends after each of them. The first run only founds the cluster.
    for count in 0..leaves.len() {
        let entries = leaves[..count].iter().map(|it| it.clone().into()).collect();
        let parts = [
            v1::recover_request::Part::Start(founding_request(&stage, start).await),
            v1::recover_request::Part::Leaves(v1::Leaves { entries }),
        ];
        let parts = parts
            .map(|part| v1::RecoverRequest { part: Some(part) })
            .to_vec();
        let answer = connections.ask_one(count % 3, Duration::from_secs(40), &parts);
        let error = answer.await.unwrap_err().to_string();
        assert!(error.contains("fewer leaves"), "{error}");
        let size = u64::try_from(count).unwrap();
        let all = wait_for(&stage, connections, |it| {
            it.tree_size >= size && it.role != "uninitialized"
        })
        .await;
        assert!(all.iter().all(|it| it.rule_level == 0), "{all:?}");
    }

    // The log begins, and all nodes restart before the lost notes are back.
    start.recover(manifest, &leaves).await.unwrap();
    let processes = restart(&stage, processes, FULL_DISK).await;
    let all = wait_for(&stage, connections, |it| it.leader > 0).await;
    assert!(
        all.iter()
            .all(|it| it.rule_level == RuleLevel::NEWEST.get()),
        "{all:?}"
    );
    let cluster_options = ["--bundle", &folders.bundle, "--nodes", &nodes];
    let admin = &key_files(&stage, "admin")[0];
    let start_words = ["recover", "start", "--from", &folders.copy, "--key", admin];
    let start_words = [&start_words[..], &cluster_options].concat();

    // The lost report gets no receipt. The nodes stay closed, also when their disks have room again.
    let stopped = laptop.tally(&start_words).exits(3);
    assert!(stopped.stderr.contains("no receipt in time"), "{stopped:?}");
    let _running = restart(&stage, processes, "").await;
    wait_for(&stage, connections, |it| it.leader > 0).await;
    expect_no_figures(connections).await;
    submit(2, &[&cluster_options[..], &["--wait", "3"]].concat(), 3);

    for recorded in [2, 0] {
        let started = laptop.run_json(&start_words, 0);
        assert_eq!(started["refill"]["recorded"], recorded, "{started}");
    }
    submit(3, &cluster_options, 0);
    let public = laptop.run_json(&["results", "--nodes", &nodes], 0);
    assert_eq!(public["units_released"], 0, "{public}");
    laptop.run_json(&[&["log", "verify"][..], &cluster_options].concat(), 0);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn init_starts_at_the_newest_level_if_the_cluster_was_founded_before() {
    let stage = Stage::prepare_night_of(night(), 3).unwrap();
    let cluster = &stage.cluster;
    for ordinal in cluster.ordinals() {
        cluster.start_node(ordinal).unwrap();
    }
    let connections = &cluster.connections;
    let key = cluster.admin_key().unwrap();
    let start = ClusterStart {
        connections,
        bundle: &cluster.keyed_election.bundle,
        election: &cluster.election,
        key,
    };
    let request = founding_request(&stage, start).await;
    let wait_limit = Duration::from_secs(40);
    let admit = cluster_client::request::Admit(&request);
    let admitted = connections.ask_all(wait_limit, &admit);
    assert!(admitted.await.iter().all(|(_, answer)| answer.is_ok()));
    let init_future = connections.ask_one(0, wait_limit, &request);
    // The call is dropped while the new cluster elects its first leader.
    let is_founded = async {
        let first_status = async || View::fetch(connections).await.nodes.remove(0).1.unwrap();
        while first_status().await.role == "uninitialized" {}
    };
    tokio::select! {
        answer = init_future => drop(answer.unwrap()),
        () = is_founded => {}
    }
    wait_for(&stage, connections, |it| it.leader > 0).await;

    start.initialize().await.unwrap();
    let all = wait_for(&stage, connections, |it| it.tree_size == 1).await;
    assert!(
        all.iter()
            .all(|it| it.rule_level == RuleLevel::NEWEST.get()),
        "{all:?}"
    );
}
