//! The ports of a node: the API, the peer port and the operations port.

use std::net::SocketAddr;
use std::process::Command;
use std::time::Duration;

use anyhow::Context;
use cluster_client::answer::{NodeAnswer, NodeFailure};
use cluster_client::retry::Courier;
use rustix::process::Signal;
use tests::process::ChildProcess;
use tests::stage::Stage;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;

/// Sends these exact bytes to one node. Returns its answer, whether or not it has a receipt.
pub(crate) async fn send_to_node(
    stage: &Stage,
    index: usize,
    note: &[u8],
) -> Result<NodeAnswer, NodeFailure> {
    stage
        .cluster
        .connections
        .carry(index, note, Duration::from_secs(2))
        .await
}

/// Sends a plain HTTP GET request. Returns the status code and the body.
pub(crate) async fn get(address: SocketAddr, path: &str) -> anyhow::Result<(u16, String)> {
    let mut stream = TcpStream::connect(address).await?;
    let request = format!("GET {path} HTTP/1.1\r\nHost: {address}\r\nConnection: close\r\n\r\n");
    stream.write_all(request.as_bytes()).await?;
    let mut answer = String::new();
    stream.read_to_string(&mut answer).await?;
    let code = answer
        .split_whitespace()
        .nth(1)
        .context("no status line")?
        .parse()?;
    let body = answer.split_once("\r\n\r\n").map_or("", |(_, body)| body);
    Ok((code, body.to_owned()))
}

pub(crate) async fn get_status_code(address: SocketAddr, path: &str) -> anyhow::Result<u16> {
    get(address, path).await.map(|(code, _)| code)
}

/// The operations port reports a live and ready node, and promtool accepts its metrics.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs Prometheus"]
async fn operations_see_the_truth() {
    let stage = Stage::open(6).await.unwrap();
    for n in 0..3 {
        stage.send_report(n).await.unwrap();
    }
    stage.cluster.wait_for_same_tree(4).await.unwrap();
    for ordinal in stage.cluster.ordinals() {
        let operations = stage.cluster.operations_address(ordinal).unwrap();
        assert_eq!(get_status_code(operations, "/livez").await.unwrap(), 200);
        assert_eq!(get_status_code(operations, "/readyz").await.unwrap(), 200);
        let (code, metrics) = get(operations, "/metrics").await.unwrap();
        assert_eq!(code, 200);
        let sample = |name: &str| -> f64 {
            let line = metrics
                .lines()
                .find(|line| line.split(' ').next() == Some(name));
            line.unwrap_or_else(|| panic!("no {name}"))
                .rsplit(' ')
                .next()
                .unwrap()
                .parse()
                .unwrap()
        };
        let is_close = |a: f64, b: f64| (a - b).abs() < 0.5;
        assert!(
            is_close(sample("tally_tree_size"), 4.0),
            "{}",
            sample("tally_tree_size")
        );
        assert!(is_close(sample("tally_units{standing=\"silent\"}"), 3.0));
        assert!(is_close(sample("tally_raft_has_leader"), 1.0));
        lint(&metrics);
    }
}

/// Checks the metrics with promtool.
fn lint(metrics: &str) {
    let path = std::env::temp_dir().join(format!("tally-metrics-{}", std::process::id()));
    std::fs::write(&path, metrics).unwrap();
    let file = std::fs::File::open(&path).unwrap();
    let checked = Command::new("promtool")
        .args(["check", "metrics"])
        .stdin(file)
        .output();
    std::fs::remove_file(&path).unwrap();
    let output = checked.expect("promtool is missing: run ops/dev/install.sh test");
    let errors = String::from_utf8_lossy(&output.stderr).into_owned();
    assert!(output.status.success() && errors.is_empty(), "{errors}");
}

/// The peer port refuses callers without a node's certificate, and callers with the certificate of a node of another
/// election.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_peers_door_opens_to_nodes_only() {
    use proto::raft;
    use tonic::transport::{Certificate, ClientTlsConfig, Endpoint, Identity};

    let stage = Stage::open(2).await.unwrap();
    let plan = &stage.cluster.keyed_election.plan.nodes[0];
    let folder = stage.cluster.node_folder(2).unwrap();
    let read = |name: &str| std::fs::read(folder.join(name)).unwrap();
    let tls = ClientTlsConfig::new()
        .ca_certificate(Certificate::from_pem(read("ca.crt")))
        .domain_name("n1.tally.internal");
    let endpoint = Endpoint::from_shared(format!("https://{}", plan.peer_address)).unwrap();
    let gossip = raft::GossipRequest::default();

    // A call without a certificate.
    let channel = endpoint
        .clone()
        .tls_config(tls.clone())
        .unwrap()
        .connect_lazy();
    let refused = raft::peer_client::PeerClient::new(channel)
        .gossip(gossip.clone())
        .await;
    assert!(refused.is_err(), "{refused:?}");

    // A call with n2's certificate, but without the metadata that names the election, the sender and the receiver.
    let with_identity = tls.identity(Identity::from_pem(read("peer.crt"), read("peer.key")));
    let channel = endpoint.tls_config(with_identity).unwrap().connect_lazy();
    let mut peer = raft::peer_client::PeerClient::new(channel);
    let refused = peer.gossip(gossip.clone()).await.unwrap_err();
    assert_ne!(refused.code(), tonic::Code::Ok);

    // A call with n2's certificate that claims to come from n3 of another election.
    let mut request = tonic::Request::new(gossip);
    for (key, value) in [
        (
            "tally-genesis",
            "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=",
        ),
        ("tally-from", "3"),
        ("tally-to", "1"),
    ] {
        request.metadata_mut().insert(key, value.parse().unwrap());
    }
    peer.gossip(request).await.unwrap_err();
    stage.send_report(0).await.unwrap();
}

/// The log level can be changed without a restart.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_log_level_is_taken_over_while_a_node_runs() {
    let stage = Stage::open(1).await.unwrap();
    let folder = stage.cluster.node_folder(1).unwrap();
    let file = folder.join("node.toml");
    let config = std::fs::read_to_string(&file).unwrap();
    assert!(!config.contains("[log]"), "{config}");
    std::fs::write(&file, format!("{config}\n[log]\nlevel = \"debug\"\n")).unwrap();
    let reload = |node: &ChildProcess| node.signal(Signal::HUP);
    stage.cluster.with_process(1, reload).unwrap();
    let output = stage
        .cluster
        .wait("the new level", Duration::from_secs(20), async || {
            let log = std::fs::read_to_string(folder.join("node.log")).unwrap();
            log.contains("the log level was reloaded").then_some(log)
        });
    assert!(output.await.unwrap().contains("\"level\":\"debug\""));
}
