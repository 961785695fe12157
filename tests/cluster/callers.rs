//! Access control: no method of any service changes anything without credentials. A node whose disk
//! is nearly full only answers reads.

use std::collections::BTreeSet;
use std::time::Duration;

use cluster_client::answer::NodeFailure;
use prost::Message;
use proto::v1;
use proto::v1::election_client::ElectionClient;
use tests::stage::Stage;
use tonic::transport::{Certificate, Channel, ClientTlsConfig, Endpoint};

use super::ports::{get_status_code, send_to_node};
use super::wiped::refusal_code;

/// The parts of `google.protobuf.FileDescriptorSet` that name methods.
#[derive(Message)]
struct FileSet {
    #[prost(message, repeated, tag = "1")]
    files: Vec<File>,
}

#[derive(Message)]
struct File {
    #[prost(string, tag = "2")]
    package: String,
    #[prost(message, repeated, tag = "6")]
    services: Vec<Service>,
}

#[derive(Message)]
struct Service {
    #[prost(string, tag = "1")]
    name: String,
    #[prost(message, repeated, tag = "2")]
    methods: Vec<Method>,
}

#[derive(Message)]
struct Method {
    #[prost(string, tag = "1")]
    name: String,
}

/// The names of all methods in the descriptors, as `package.Service/Method`.
fn methods() -> BTreeSet<String> {
    let files = FileSet::decode(proto::FILE_DESCRIPTOR_SET).unwrap().files;
    let mut methods = BTreeSet::new();
    for File { package, services } in files {
        for Service {
            name: service,
            methods: all,
        } in services
        {
            let full_names = all
                .iter()
                .map(|method| format!("{package}.{service}/{}", method.name));
            methods.extend(full_names);
        }
    }
    methods
}

/// The manual must list exactly the existing methods, each with its callers.
#[test]
fn the_manual_lists_every_method_with_who_may_call_it() {
    let manual = include_str!("../../docs/api.md");
    let (_, table) = manual.split_once("\n## gRPC\n").unwrap();
    let (table, _) = table.split_once("\n## ").unwrap();
    let documented_names = table.split('`').filter(|name| name.starts_with("tally."));
    let listed: BTreeSet<String> = documented_names.map(str::to_owned).collect();
    assert_eq!(listed, methods());
}

fn http(stage: &Stage) -> reqwest::Client {
    let authority = std::fs::read(&stage.cluster.paths.ca_file).unwrap();
    reqwest::Client::builder()
        .tls_certs_only([reqwest::Certificate::from_pem(&authority).unwrap()])
        .timeout(Duration::from_secs(3))
        .build()
        .unwrap()
}

/// The state that unauthorized calls must not change: the tree, the tables and the members.
#[derive(Debug, PartialEq)]
struct ProtectedState {
    tree_size: u64,
    root: Vec<u8>,
    side_digest: Vec<u8>,
    membership_index: u64,
    /// Ordinal, peer address and whether it votes.
    members: Vec<(u64, String, bool)>,
}

async fn protected_states(stage: &Stage, size: u64) -> Vec<ProtectedState> {
    let statuses = stage.cluster.wait_for_same_tree(size).await.unwrap();
    let state_of = |status: v1::NodeStatus| ProtectedState {
        tree_size: status.tree_size,
        root: status.root.to_vec(),
        side_digest: status.side_digest.to_vec(),
        membership_index: status.membership_index,
        members: status
            .members
            .into_iter()
            .map(|member| (member.ordinal, member.peer_address, member.voter))
            .collect(),
    };
    statuses.into_iter().map(state_of).collect()
}

/// Calls every method of every service with an empty message, with garbage and with a note that has
/// no valid signature.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_method_writes_without_credentials() {
    let stage = Stage::open(2).await.unwrap();
    stage.send_report(0).await.unwrap();
    let before = protected_states(&stage, 2).await;
    let http = http(&stage);
    let mut unsigned = Vec::new();
    let note = stage.first_report_note(1).unwrap();
    let text = String::from_utf8(note.text().as_bytes().to_vec()).unwrap();
    let note = format!("{text}\n\u{2014} nobody AAAAAAAA\n");
    v1::SubmitRequest {
        note: note.into_bytes().into(),
        wait_ms: 1,
    }
    .encode(&mut unsigned)
    .unwrap();
    let messages = [Vec::new(), vec![0xff; 100], unsigned];
    let mut answered_calls = 0;
    for node in &stage.cluster.keyed_election.plan.nodes {
        for method in methods() {
            for message in &messages {
                let length = u32::try_from(message.len()).unwrap().to_be_bytes();
                let framed = [&[0], length.as_slice(), message].concat();
                let answer = http
                    .post(format!("https://{}/{method}", node.api_address))
                    .header("content-type", "application/grpc")
                    .header("te", "trailers")
                    .body(framed)
                    .send();
                // Some streams never end, so only the start of the answer counts.
                answered_calls += usize::from(answer.await.is_ok());
            }
        }
        for (method, path) in [
            ("PUT", "/checkpoint"),
            ("DELETE", "/v1/manifests/1"),
            ("POST", "/v1/receipts/x"),
            ("POST", "/v1/submissions"),
            ("POST", "/livez"),
        ] {
            let method = reqwest::Method::from_bytes(method.as_bytes()).unwrap();
            let url = format!("https://{}{path}", node.api_address);
            let answer = http.request(method, url).body("x").send().await.unwrap();
            assert!(answer.status().is_client_error(), "{path}: {answer:?}");
        }
    }
    assert!(answered_calls > 0);
    assert_eq!(protected_states(&stage, 2).await, before);
    for ordinal in stage.cluster.ordinals() {
        let operations = stage.cluster.operations_address(ordinal).unwrap();
        for path in ["/metrics", "/livez", "/readyz", "/version"] {
            let answer = reqwest::Client::new()
                .post(format!("http://{operations}{path}"))
                .send();
            assert_eq!(answer.await.unwrap().status(), 405, "{path}");
        }
        assert_eq!(get_status_code(operations, "/readyz").await.unwrap(), 200);
    }
    stage.send_report(1).await.unwrap();
}

/// A client for a node's `Election` service.
pub(crate) fn election_client(stage: &Stage, ordinal: u64) -> ElectionClient<Channel> {
    let authority = std::fs::read(&stage.cluster.paths.ca_file).unwrap();
    let tls = ClientTlsConfig::new().ca_certificate(Certificate::from_pem(&authority));
    let mut plans = stage.cluster.keyed_election.plan.nodes.iter();
    let plan = plans.find(|plan| plan.ordinal == ordinal).unwrap();
    let endpoint = Endpoint::from_shared(format!("https://{}", plan.api_address)).unwrap();
    let channel = endpoint.tls_config(tls).unwrap().connect_lazy();
    ElectionClient::new(channel).max_decoding_message_size(16 << 20)
}

/// The bundle of a running election is public. With the bundle alone, a caller cannot found the
/// cluster again, admit other members or end the log.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_public_bundle_is_no_credential() {
    let stage = Stage::open(2).await.unwrap();
    stage.send_report(0).await.unwrap();
    let before = protected_states(&stage, 2).await;
    for ordinal in stage.cluster.ordinals() {
        let mut election = election_client(&stage, ordinal);
        let bundle = election.get_bundle(v1::GetBundleRequest {}).await.unwrap();
        let bundle = Some(bundle.into_inner());
        let members = (1..=3).map(|ordinal| v1::Member {
            ordinal,
            name: format!("n{ordinal}"),
            peer_address: "127.0.0.9:1".to_owned(),
            api_address: "127.0.0.9:2".to_owned(),
            incarnation: "0".repeat(32),
        });
        let request = v1::InitRequest {
            bundle: bundle.clone(),
            members: members.collect(),
            ..v1::InitRequest::default()
        };
        assert_eq!(
            refusal_code(election.admit(request.clone()).await),
            "no_authority"
        );
        assert_eq!(
            refusal_code(election.init(request.clone()).await),
            "no_authority"
        );
        let start = v1::RecoverRequest {
            part: Some(v1::recover_request::Part::Start(request)),
        };
        let recovery = election.recover(futures::stream::iter([start]));
        recovery.await.unwrap_err();
        let retire_future = election.retire(v1::RetireRequest { bundle });
        retire_future.await.unwrap_err();
    }
    assert_eq!(protected_states(&stage, 2).await, before);
    stage.send_report(1).await.unwrap();
}

/// If the disk has less free space than the configured floor, the node refuses notes with the
/// reason and a time to retry. All recorded data can still be read.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn below_the_disk_floor_a_node_only_answers_reads() {
    let mut stage = Stage::prepare(2, 1).unwrap();
    let config = stage.cluster.node_folder(1).unwrap().join("node.toml");
    let text = std::fs::read_to_string(&config).unwrap();
    let floor = "\n[limits]\nfree_bytes_floor = 9000000000000000000\n";
    std::fs::write(&config, format!("{text}{floor}")).unwrap();
    start(&mut stage, 1);
    stage.cluster.open_log().await.unwrap();
    let note = stage.first_report_note(0).unwrap();
    let busy = async || match send_to_node(&stage, 0, note.bytes()).await {
        Err(NodeFailure::Busy(pause)) => Some(pause),
        _ => None,
    };
    let pause = stage
        .cluster
        .wait("the floor", Duration::from_secs(5), busy);
    assert!(pause.await.unwrap() >= Duration::from_secs(1));
    let http = http(&stage);
    let api = stage.cluster.keyed_election.plan.nodes[0].api_address;
    let posted = http
        .post(format!("https://{api}/v1/submissions"))
        .body(note.bytes().to_vec())
        .send()
        .await
        .unwrap();
    assert_eq!(posted.status(), 503);
    assert!(posted.headers().contains_key("retry-after"));
    let response = posted.text().await.unwrap();
    assert!(response.contains("disk is nearly full"), "{response}");
    stage.cluster.wait_for_same_tree(1).await.unwrap();
    let read = http.get(format!("https://{api}/checkpoint")).send().await;
    assert_eq!(read.unwrap().status(), 200);
    let results = stage.cluster.local_results(1).await.unwrap();
    assert_eq!(results.tree_size, 1);
}

fn start(stage: &mut Stage, ordinal: u64) {
    stage.cluster.start_node(ordinal).unwrap();
}
