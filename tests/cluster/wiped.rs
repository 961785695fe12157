//! A node that lost its data directory still has its keys and its certificate, but no longer knows its votes and what
//! it acknowledged. An administrator may admit it and tell it to start, as for a new cluster. This must not give it a
//! place, neither its old one nor one in a second cluster. Other callers are refused.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use cluster_client::Client;
use cluster_client::retry::{Delivery, RetrySchedule};
use proto::v1;
use tests::metrics::metric;
use tests::stage::Stage;
use tlog::SignedNote;

use super::callers::election_client;
use super::ports::get_status_code;

/// Long enough for several elections, and for the backoff of a leader that is refused.
const ELECTION_WAIT: Duration = Duration::from_secs(3);

/// The members as public data describes them: their addresses, and the incarnation that each node reports.
fn members(stage: &Stage, incarnations: &BTreeMap<u64, String>) -> Vec<v1::Member> {
    let plans = &stage.cluster.keyed_election.plan.nodes;
    let member = |plan: &setup::NodePlan| v1::Member {
        ordinal: plan.ordinal,
        name: plan.id.to_string(),
        peer_address: plan.peer_address.to_string(),
        api_address: plan.api_address.to_string(),
        incarnation: incarnations[&plan.ordinal].clone(),
    };
    plans.iter().map(member).collect()
}

async fn status(stage: &Stage, ordinal: u64) -> v1::NodeStatus {
    let own_status = async || {
        let statuses = stage.cluster.statuses().await;
        let mut statuses = statuses.into_iter().flatten();
        statuses.find(|status| status.ordinal == ordinal)
    };
    let wait = stage
        .cluster
        .wait("the node to answer", Duration::from_secs(20), own_status);
    wait.await.unwrap()
}

async fn fetch_incarnations(stage: &Stage) -> BTreeMap<u64, String> {
    let mut incarnations = BTreeMap::new();
    for ordinal in stage.cluster.ordinals() {
        incarnations.insert(ordinal, status(stage, ordinal).await.incarnation);
    }
    incarnations
}

/// Kills a node, deletes its data and starts it again. Returns its new incarnation.
async fn wipe(stage: &Stage, ordinal: u64) -> String {
    stage.cluster.kill(ordinal).await.unwrap();
    let folder = stage.cluster.node_folder(ordinal).unwrap();
    std::fs::remove_dir_all(folder.join("data")).unwrap();
    stage.cluster.start_node(ordinal).unwrap();
    status(stage, ordinal).await.incarnation
}

fn founding_request(stage: &Stage, incarnations: &BTreeMap<u64, String>) -> v1::InitRequest {
    let founding = stage.cluster.founding_call().unwrap();
    founding.init_request(members(stage, incarnations)).unwrap()
}

/// The order of a request, signed by a chair instead of an administrator.
fn by_a_chair(stage: &Stage, request: &v1::InitRequest) -> Vec<u8> {
    let order = SignedNote::parse(&request.order).unwrap();
    let (unit, _) = stage.unit(0).unwrap();
    let line = stage.chair_key(&unit).unwrap().sign(order.text());
    let note = SignedNote::assemble(order.text(), vec![line]).unwrap();
    note.bytes().to_vec()
}

/// The code with which a node refused to start a cluster.
pub(super) fn refusal_code(
    answer: Result<tonic::Response<v1::InitResponse>, tonic::Status>,
) -> String {
    match answer.unwrap().into_inner().result {
        Some(v1::init_response::Result::Refused(refusal)) => refusal.code,
        other => panic!("it was not refused: {other:?}"),
    }
}

/// Checks that the node has received no vote, no entry and no leaf.
async fn assert_outside(stage: &Stage, ordinal: u64) {
    let status = status(stage, ordinal).await;
    assert_eq!(
        (
            status.role.as_str(),
            status.term,
            status.last_log_index,
            status.tree_size
        ),
        ("uninitialized", 0, 0, 0),
        "node {ordinal}"
    );
    let operations = stage.cluster.operations_address(ordinal).unwrap();
    assert_eq!(get_status_code(operations, "/readyz").await.unwrap(), 503);
}

fn impatient_client(stage: &Stage) -> Client {
    let connections = stage.cluster.connections.clone();
    let client = Client::new(connections, Arc::clone(&stage.cluster.election));
    client.with_schedule(RetrySchedule {
        time_limit: ELECTION_WAIT,
        ..RetrySchedule::default()
    })
}

/// Before the first start, any caller can reach the nodes and has the public bundle. The nodes must start only the
/// cluster that an administrator has ordered, including the addresses for clients.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn cluster_starts_only_by_an_administrators_order() {
    let stage = Stage::prepare(2, 3).unwrap();
    for ordinal in stage.cluster.ordinals() {
        stage.cluster.start_node(ordinal).unwrap();
    }
    let incarnations = fetch_incarnations(&stage).await;
    let init_request = founding_request(&stage, &incarnations);
    let with_order = |order: &[u8]| v1::InitRequest {
        order: order.to_vec().into(),
        ..init_request.clone()
    };
    let mut other_request = init_request.clone();
    other_request.members[1].api_address = "198.51.100.7:7100".to_owned();
    for (start, code) in [
        (with_order(b""), "no_authority"),
        (
            with_order(&by_a_chair(&stage, &init_request)),
            "no_authority",
        ),
        (with_order(b"nonsense"), "malformed"),
        (other_request, "other_members"),
    ] {
        for ordinal in stage.cluster.ordinals() {
            let mut client = election_client(&stage, ordinal);
            assert_eq!(refusal_code(client.admit(start.clone()).await), code);
            assert_eq!(refusal_code(client.init(start.clone()).await), code);
        }
    }
    for ordinal in stage.cluster.ordinals() {
        assert!(!status(&stage, ordinal).await.admitted, "node {ordinal}");
    }
    stage.cluster.open_log().await.unwrap();
    stage.send_report(0).await.unwrap();
}

/// The other nodes still call the incarnation that the wiped node had. The node therefore reports that it must be
/// replaced, and does not wait for a new cluster.
async fn says_that_it_must_be_replaced(stage: &Stage, wiped: u64) {
    let advice = format!("`tally cluster replace n{wiped} --by SPARE`");
    let has_message = async || {
        let problems = status(stage, wiped).await.problems;
        let mut problems = problems.iter();
        problems
            .any(|problem| problem.contains(&advice))
            .then_some(())
    };
    let wait_limit = Duration::from_secs(20);
    let wait = stage
        .cluster
        .wait("the node to report it", wait_limit, has_message)
        .await;
    wait.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_wiped_node_gets_no_place_by_any_order() {
    let stage = Stage::open(4).await.unwrap();
    stage.send_report(0).await.unwrap();
    stage.cluster.wait_for_same_tree(2).await.unwrap();
    let before = fetch_incarnations(&stage).await;
    let leader = stage.cluster.leader().await.unwrap();
    let mut others = stage.cluster.ordinals().into_iter();
    let wiped = others.find(|ordinal| *ordinal != leader).unwrap();
    let other = others.find(|ordinal| *ordinal != leader).unwrap();

    let mut after = before.clone();
    after.insert(wiped, wipe(&stage, wiped).await);
    assert_ne!(after[&wiped], before[&wiped]);
    says_that_it_must_be_replaced(&stage, wiped).await;
    let mut client = election_client(&stage, wiped);
    // The request names the old incarnation, so the node refuses it.
    let old = founding_request(&stage, &before);
    client.admit(old.clone()).await.unwrap_err();
    client.init(old).await.unwrap_err();
    let new = founding_request(&stage, &after);
    // With its new incarnation the node is admitted and waits for a cluster to start, but none starts.
    client.admit(new.clone()).await.unwrap();
    assert!(status(&stage, wiped).await.admitted);
    let refused = client.init(new).await.unwrap_err();
    assert_eq!(refused.code(), tonic::Code::FailedPrecondition);
    assert!(refused.message().contains("does not agree"), "{refused}");

    // The others continue, and the leader reports the node that it leaves out.
    stage.send_report(1).await.unwrap();
    let log = stage.cluster.node_folder(leader).unwrap().join("node.log");
    let reported = async || {
        let text = std::fs::read_to_string(&log).unwrap();
        text.contains("a node has lost its data directory")
            .then_some(())
    };
    let wait = stage
        .cluster
        .wait("the leader to report it", Duration::from_secs(20), reported);
    wait.await.unwrap();
    let margin = async || {
        let margin = metric(&stage, leader, "tally_quorum_margin").await;
        margin.is_ok_and(|margin| margin == 0).then_some(())
    };
    let wait = stage
        .cluster
        .wait("the margin", Duration::from_secs(20), margin);
    wait.await.unwrap();
    assert_outside(&stage, wiped).await;

    // It does not form a majority with the leader, and it does not vote.
    stage.cluster.kill(other).await.unwrap();
    let sent = impatient_client(&stage)
        .submit_signed(&stage.first_report_note(2).unwrap())
        .await;
    assert!(
        matches!(&sent, Delivery::NoReceiptYet(pending) if pending.claimed_record.is_none()),
        "{sent:?}"
    );
    assert_outside(&stage, wiped).await;
    stage.cluster.kill(leader).await.unwrap();
    stage.cluster.start_node(other).unwrap();
    status(&stage, other).await;
    tokio::time::sleep(ELECTION_WAIT).await;
    assert_eq!(stage.cluster.leader().await, None);
    assert_outside(&stage, wiped).await;

    stage.cluster.start_node(leader).unwrap();
    stage.send_report(3).await.unwrap();
    assert_outside(&stage, wiped).await;
}

/// Two of three nodes have lost their data directories. Although they are a majority, they cannot found a new cluster,
/// regardless of who orders it and whether the third node is running or not.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn wiped_nodes_found_no_second_cluster() {
    let stage = Stage::open(2).await.unwrap();
    stage.send_report(0).await.unwrap();
    stage.cluster.wait_for_same_tree(2).await.unwrap();
    let mut incarnations = fetch_incarnations(&stage).await;
    stage.cluster.kill(3).await.unwrap();
    for ordinal in [1, 2] {
        incarnations.insert(ordinal, wipe(&stage, ordinal).await);
    }
    let request = founding_request(&stage, &incarnations);
    for third in ["away", "there"] {
        for ordinal in [1, 2] {
            let mut client = election_client(&stage, ordinal);
            client.admit(request.clone()).await.unwrap();
        }
        for ordinal in [1, 2] {
            let refused = election_client(&stage, ordinal).init(request.clone()).await;
            let refused = refused.unwrap_err();
            assert!(
                refused.message().contains("node 3 does not agree"),
                "{third}: {refused}"
            );
        }
        tokio::time::sleep(ELECTION_WAIT / 3).await;
        assert_outside(&stage, 1).await;
        assert_outside(&stage, 2).await;
        if third == "away" {
            stage.cluster.start_node(3).unwrap();
        }
        if third == "there" {
            let third = status(&stage, 3).await;
            assert_eq!((third.tree_size, third.role != "leader"), (2, true));
        } else {
            status(&stage, 3).await;
        }
    }
}
