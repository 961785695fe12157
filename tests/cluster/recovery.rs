//! Every disk is lost. The log continues from a copy under a new origin. The receipts prove which later reports are
//! missing from the copy, and these are submitted again byte for byte.

use std::sync::Arc;
use std::time::Duration;

use admin::auditor;
use admin::cluster;
use admin::members::View;
use cluster_client::Client;
use cluster_client::connection::Connections;
use ledger::RuleLevel;
use proto::v1;
use receipt::{Election, Receipt};
use testkit::Program;
use tests::process::ChildProcess;
use tests::programs;
use tests::recovery_nodes::RecoveryNodes;
use tests::stage::Stage;
use tlog::{Frontier, LeafIndex, leaf_hash};

/// Number of reports before and after the copy was made.
const COPIED: usize = 6;
const LATER: usize = 3;

/// A copy that makes the leader busy. If each leaf waited for receipts, its import would pass the command's deadline.
const LONG_COPY: usize = 160;

struct Loss {
    stage: Stage,
    copy: Vec<Vec<u8>>,
    receipts: Vec<Receipt>,
    /// New nodes for the copy. They are not started.
    new_nodes: RecoveryNodes,
}

/// Copies the log, records further reports and then kills every node.
async fn everything_is_lost(copied: usize) -> Loss {
    let units = u64::try_from(copied + 2 * LATER).unwrap();
    let stage = Stage::open(units).await.unwrap();
    let mut receipts = Vec::new();
    for n in 0..copied {
        receipts.push(stage.send_report(n).await.unwrap().receipt);
    }
    let size = u64::try_from(copied + 1).unwrap();
    stage.cluster.wait_for_same_tree(size).await.unwrap();
    let copy = auditor::log::fetch::fetch_log(&stage.cluster.connections, 0)
        .await
        .unwrap();
    for n in copied..copied + LATER {
        receipts.push(stage.send_report(n).await.unwrap().receipt);
    }
    for ordinal in stage.cluster.ordinals() {
        stage.cluster.kill(ordinal).await.unwrap();
    }
    assert_eq!(copy.len(), copied + 1);
    let folder = stage.folder().join("recovery");
    let new_nodes = RecoveryNodes::prepare(&stage.cluster, &copy, &folder).unwrap();
    Loss {
        stage,
        copy,
        receipts,
        new_nodes,
    }
}

fn start(new_nodes: &RecoveryNodes) -> Vec<ChildProcess> {
    let binary = programs::path("tally-node").unwrap();
    new_nodes
        .configs
        .iter()
        .map(|config| {
            let log = config.with_file_name("node.log");
            ChildProcess::start(&[], &binary, config, &log).unwrap()
        })
        .collect()
}

async fn try_recover(
    stage: &Stage,
    new_nodes: &RecoveryNodes,
    connections: &Connections,
    copy: &[Vec<u8>],
) -> Result<(), cluster::Error> {
    let election =
        Election::open(&new_nodes.bundle, stage.cluster.keyed_election.fingerprint).unwrap();
    let start = cluster::ClusterStart {
        connections,
        bundle: &new_nodes.bundle,
        election: &election,
        key: stage.cluster.admin_key().unwrap(),
    };
    start.recover(&new_nodes.manifest, copy).await
}

async fn recover(
    stage: &Stage,
    new_nodes: &RecoveryNodes,
    connections: &Connections,
    copy: &[Vec<u8>],
) {
    let started = try_recover(stage, new_nodes, connections, copy).await;
    started.unwrap();
}

/// Long enough for an election, but short if no answer comes.
fn short_schedule() -> cluster_client::retry::RetrySchedule {
    cluster_client::retry::RetrySchedule {
        time_limit: Duration::from_secs(2),
        ..cluster_client::retry::RetrySchedule::default()
    }
}

fn verified(receipt: &Receipt, election: &Election) -> Receipt {
    let unverified = receipt::UnverifiedReceipt::parse(&receipt.to_bytes()).unwrap();
    let verification = unverified.verify(election);
    verification.receipt().expect("it is valid").clone()
}

/// The second verifier, written in TypeScript, marks the same receipts as lost.
fn second_verifier_agrees(stage: &Stage, new_nodes: &RecoveryNodes, receipts: &[Receipt]) {
    let root = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    let build = Program::new(root.join("ops/dev/verifier.sh")).arg("build");
    build.run().exits(0);
    let folder = stage.folder().join("second");
    let bundle = folder.join("bundle");
    std::fs::create_dir_all(&bundle).unwrap();
    cluster_client::bundle::write_folder(&new_nodes.bundle, &bundle).unwrap();
    for (n, receipt) in receipts.iter().enumerate() {
        let file = folder.join(format!("{n}.receipt"));
        std::fs::write(&file, receipt.to_bytes()).unwrap();
        let verify = Program::new("node").arg(root.join("client/verifier/bin/verify.mjs"));
        let verify = verify.arg(&file).arg("--bundle").arg(&bundle);
        let pinned = format!("--fingerprint {}", stage.cluster.keyed_election.fingerprint);
        let output = verify.arg_line(&pinned).run().exits(0).stdout;
        assert_eq!(output.contains("LOST SINCE"), n >= COPIED, "{output}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn after_total_loss_the_log_goes_on_and_the_receipts_prove_what_is_missing() {
    let Loss {
        stage,
        copy,
        receipts,
        new_nodes,
    } = everything_is_lost(COPIED).await;
    let nodes = start(&new_nodes);
    let connections = new_nodes.connect().unwrap();
    recover(&stage, &new_nodes, &connections, &copy).await;

    // The new log starts with the recovered leaves, unchanged. The manifest version follows.
    let entries = auditor::log::fetch::fetch_log(&connections, 1)
        .await
        .unwrap();
    assert_eq!(&entries[..copy.len()], &copy[..]);
    assert_eq!(entries.len(), copy.len() + 1);
    let mut frontier = Frontier::new();
    for entry in &entries {
        frontier.push(leaf_hash(entry));
    }
    for (_, status) in View::fetch(&connections).await.nodes {
        let status = status.unwrap();
        assert_eq!(status.root.as_ref(), frontier.root().as_bytes());
        assert_eq!(status.rule_level, RuleLevel::NEWEST.get());
    }

    // Old receipts are valid with the new bundle. Receipts of leaves that the copy lacks prove the loss.
    let election =
        Election::open(&new_nodes.bundle, stage.cluster.keyed_election.fingerprint).unwrap();
    for (n, receipt) in receipts.iter().enumerate() {
        let lost = verified(receipt, &election).lost_in_recovery().cloned();
        assert_eq!(lost.is_some(), n >= COPIED, "report {n}");
    }

    second_verifier_agrees(&stage, &new_nodes, &receipts);

    // The missing notes are submitted again, byte for byte, and get receipts of the new log.
    let election = Arc::new(election);
    let client = Client::new(connections.clone(), Arc::clone(&election));
    for receipt in &receipts {
        let note = tlog::SignedNote::parse(receipt.entry()).unwrap();
        let cluster_client::retry::Delivery::Receipted(second_receipt) =
            client.submit_signed(&note).await
        else {
            panic!("leaf {} does not go in again", receipt.index());
        };
        assert_eq!(second_receipt.receipt.entry(), receipt.entry());
        let origin = &second_receipt.receipt.checkpoint().checkpoint().origin;
        assert_eq!(*origin, new_nodes.manifest.origin);
        assert_eq!(second_receipt.receipt.lost_in_recovery(), None);
        assert!(
            second_receipt.receipt.checkpoint().checkpoint().size.get()
                > new_nodes.recovered_size()
        );
    }
    let entries = auditor::log::fetch::fetch_log(&connections, 0)
        .await
        .unwrap();
    assert_eq!(entries.len(), COPIED + LATER + 2, "no leaf is there twice");
    drop(nodes);
}

/// Until all recovered leaves are recorded, no other note is accepted, nothing is signed and no figure is shown. An
/// interrupted recovery can be continued.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn nothing_comes_between_the_recovered_leaves() {
    let Loss {
        stage,
        copy,
        receipts,
        new_nodes,
    } = everything_is_lost(LONG_COPY).await;
    let nodes = start(&new_nodes);
    let connections = new_nodes.connect().unwrap();
    // The copy is incomplete. The manifest version names more leaves, so the recovery is refused at the end.
    let short_copy = &copy[..4];
    let result = try_recover(&stage, &new_nodes, &connections, short_copy).await;
    result.unwrap_err();
    let request = v1::GetResultsRequest::default();
    let results = connections.ask_one(0, Duration::from_secs(10), &request);
    let error = results.await.unwrap_err().to_string();
    assert!(error.contains("being recovered"), "{error}");
    let view = View::fetch(&connections).await;
    assert_eq!(admin::members::health::imported_size(&view), Some(4));

    let election = Arc::new(
        Election::open(&new_nodes.bundle, stage.cluster.keyed_election.fingerprint).unwrap(),
    );
    let note = tlog::SignedNote::parse(receipts[LONG_COPY].entry()).unwrap();
    let client = Client::new(connections.clone(), election).with_schedule(short_schedule());
    let delivery = client.submit_signed(&note).await;
    assert!(
        matches!(&delivery, cluster_client::retry::Delivery::NoReceiptYet(pending) if pending.claimed_record.is_none()),
        "{delivery:?}"
    );
    for (node, _) in connections.addresses().enumerate() {
        let (checkpoint, size, _) = auditor::log::fetch::fetch_checkpoint(&connections, node)
            .await
            .unwrap();
        assert!(checkpoint.is_empty(), "nothing is signed below the version");
        assert!(size.get() <= 4);
    }

    recover(&stage, &new_nodes, &connections, &copy).await;
    let cluster_client::retry::Delivery::Receipted(second_receipt) =
        client.submit_signed(&note).await
    else {
        panic!("the log does not go on");
    };
    assert_eq!(
        second_receipt.receipt.index(),
        LeafIndex::new(new_nodes.recovered_size() + 1)
    );
    drop(nodes);
}

/// An old node that comes back is given the manifest version of the recovery. From then on it signs and accepts
/// nothing, even after a restart.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_old_node_that_comes_back_is_retired() {
    let Loss {
        stage, new_nodes, ..
    } = everything_is_lost(COPIED).await;
    for ordinal in stage.cluster.ordinals() {
        stage.cluster.start_node(ordinal).unwrap();
    }
    stage.cluster.wait_for_answers().await.unwrap();
    stage.send_report(COPIED + LATER).await.unwrap();
    for (address, answer) in
        cluster::retire_old_nodes(&stage.cluster.connections, &new_nodes.bundle).await
    {
        answer.unwrap_or_else(|error| panic!("{address}: {error}"));
    }
    let note = stage.first_report_note(COPIED + LATER + 1).unwrap();
    let connections = stage.cluster.connections.clone();
    let client = Client::new(connections, Arc::clone(&stage.cluster.election));
    let client = client.with_schedule(short_schedule());
    for round in ["at once", "after a restart"] {
        let sent = client.submit_signed(&note).await;
        assert!(
            matches!(&sent, cluster_client::retry::Delivery::NoReceiptYet(pending) if pending.claimed_record.is_none()),
            "{round}: {sent:?}"
        );
        let status = stage.cluster.statuses().await.into_iter().flatten().next();
        assert_eq!(
            status.map(|status| status.tree_size),
            Some(u64::try_from(COPIED + LATER + 2).unwrap()),
            "{round}"
        );
        for ordinal in stage.cluster.ordinals() {
            stage.cluster.stop(ordinal).await.unwrap();
            stage.cluster.start_node(ordinal).unwrap();
        }
        stage.cluster.wait_for_answers().await.unwrap();
    }
}
