//! Changes of the members while reports come in: a dead node is replaced, a cluster grows, leadership is transferred,
//! and every node is restarted. Reporting continues, and no vote is counted twice.

mod growth;
mod orders;
mod replacement;
mod rolling;
mod shut_out;
mod upgrade;

use std::collections::BTreeSet;
use std::time::Duration;

use admin::members::{AdminControls, Error, View, view};
use cluster_client::connection::Connections;
use receipt::leaf::Role;
use tests::audit::verify_receipts;
use tests::load::{Load, LoadProgress, LoadReceipts};
use tests::spares::{Spares, prepare_and_register};
use tests::stage::Stage;

pub(super) fn admin_controls<'d>(
    stage: &'d Stage,
    connections: &'d Connections,
    admin_index: usize,
) -> AdminControls<'d> {
    AdminControls {
        connections,
        election: &stage.cluster.election,
        key: &stage.keys_of(Role::Admin).unwrap()[admin_index],
    }
}

/// Runs `work` while chairs report. Every report must get its receipt.
async fn under_load<T>(
    stage: &Stage,
    chairs: usize,
    work: impl AsyncFnOnce(&LoadProgress) -> T,
) -> (T, LoadReceipts) {
    let load = Load {
        chairs,
        ..Load::steady()
    };
    let load_future = load.during(stage, async |progress| Ok(work(progress).await));
    load_future.await.unwrap()
}

/// Every receipt in the outbox must verify with the newest bundle. The test retries, because a node that has just
/// joined may not have the newest version yet.
async fn every_receipt_verifies(stage: &Stage, connections: &Connections) {
    let fingerprint = stage.cluster.keyed_election.fingerprint;
    let folder = stage.folder().join("newest-bundle");
    let outbox = stage.client.outbox.disk().path();
    let mut failed = Vec::new();
    let all_verify = async || {
        let fetched = cluster_client::bundle::fetch(connections, fingerprint).await;
        let (bundle, _) = fetched.ok()?;
        cluster_client::bundle::write_folder(&bundle, &folder).unwrap();
        let saved_bundle = cluster_client::bundle::read_folder(&folder).unwrap();
        let election = receipt::Election::open(&saved_bundle, fingerprint).unwrap();
        let all_in_log = election
            .versions()
            .iter()
            .all(|version| version.leaf_index().is_some());
        if !all_in_log {
            return None;
        }
        let receipts = verify_receipts(outbox, &folder, fingerprint).unwrap();
        failed.clone_from(&receipts.failed);
        (receipts.failed.is_empty() && !receipts.verified.is_empty()).then_some(())
    };
    let wait_limit = Duration::from_secs(20);
    let verified = stage
        .cluster
        .wait("all receipts to verify", wait_limit, all_verify);
    let verified = verified.await;
    assert!(verified.is_ok(), "{failed:?}");
}

async fn voters(connections: &Connections) -> BTreeSet<u64> {
    let view = View::fetch(connections).await;
    view::voters(view.leader().unwrap().status)
}

/// Prepares spares 4 and 5 for a cluster of three, and puts a second manifest version into force that names them.
async fn with_spares(stage: &Stage) -> (Spares, Connections, receipt::Manifest) {
    let folder = stage.folder().join("spares");
    prepare_and_register(&stage.cluster, &[4, 5], &folder)
        .await
        .unwrap()
}

fn refusal_code(error: &Error) -> &str {
    let Error::Refused(refused) = error else {
        panic!("{error}");
    };
    &refused.code
}
/// The ordinal of a node that does not lead.
async fn follower(stage: &Stage) -> u64 {
    stage.cluster.leader().await.unwrap() % 3 + 1
}
