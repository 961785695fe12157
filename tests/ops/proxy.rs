//! Runs HAProxy in front of the nodes, with `ops/haproxy/haproxy.cfg`.

use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::path::Path;
use std::time::Duration;

use reqwest::{Certificate, Client};
use rustix::process::Signal;
use serde_json::Value;
use tests::ports;
use tests::process::ChildProcess;
use tests::stage::Stage;
use tokio::io::AsyncReadExt as _;
use tokio::net::{TcpSocket, TcpStream};
use tokio::process::Command;
use tokio::time::timeout;

/// The address from which HAProxy calls the nodes. The test's own calls come from 127.0.0.1.
const PROXY: &str = "127.0.0.2";

/// HAProxy must find out within this time which nodes are ready.
const WAIT_LIMIT: Duration = Duration::from_secs(30);

/// Number of connections that a node accepts. One source may have half of them.
const CONNECTIONS: usize = 40;

/// Connections of each of two callers. One caller stays below its limit, but both together exceed it.
const PER_CALLER: usize = 15;

/// A machine that loses power does not close its connections. Without the proxy's timeout, a browser would wait for
/// half an hour.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs HAProxy"]
async fn event_streams_end_when_their_node_freezes() {
    let stage = Stage::prepare(3, 3).unwrap();
    trust_the_proxy(&stage);
    let stage = stage.start().await.unwrap();
    let addresses = ports::reserve(3).unwrap();
    let nodes = &stage.cluster.keyed_election.plan.nodes;
    let haproxy = start_haproxy(
        &stage,
        &addresses,
        &[0, 1, 2].map(|node| nodes[node].api_address),
    );
    for address in &addresses[..2] {
        let client = browser(&stage, Ipv4Addr::LOCALHOST);
        let answer = fetch_status(&stage, &client, *address).await;
        assert!(answer.is_some(), "{}", haproxy.printed().unwrap());
        let events = format!("https://{address}/v1/results/events");
        let mut events = client.get(events).send().await.unwrap();
        assert!(events.chunk().await.unwrap().is_some());

        let id = events.headers()["x-request-id"].to_str().unwrap();
        let (node_id, _run) = id.split_once('-').unwrap();
        let node_id = node_id.to_owned();
        let frozen = nodes.iter().find(|node| node_id == node.id.as_str());
        let frozen = frozen.unwrap().ordinal;
        let signal = |signal| {
            stage
                .cluster
                .with_process(frozen, |node| node.signal(signal))
        };
        signal(Signal::STOP).unwrap();
        let stream_end = timeout(WAIT_LIMIT, async {
            while let Ok(Some(_event)) = events.chunk().await {}
        });
        assert!(
            stream_end.await.is_ok(),
            "the stream of {node_id} stays open"
        );
        let other = fetch_status(&stage, &client, *address).await.unwrap();
        assert_ne!(other["node"], node_id);
        signal(Signal::CONT).unwrap();
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs HAProxy"]
async fn a_node_tells_the_callers_of_a_proxy_apart() {
    let stage = Stage::prepare(3, 3).unwrap();
    trust_the_proxy(&stage);
    let limits = format!("\n[limits]\nconnections = {CONNECTIONS}\n");
    stage.append_config(&limits).unwrap();
    let stage = stage.start().await.unwrap();
    let addresses = ports::reserve(3).unwrap();
    let first = stage.cluster.keyed_election.plan.nodes[0].api_address;
    let haproxy = start_haproxy(&stage, &addresses, &[first; 3]);
    let client = browser(&stage, Ipv4Addr::LOCALHOST);
    let answer = fetch_status(&stage, &client, addresses[1]).await;
    let answer = answer.unwrap_or_else(|| panic!("{}", haproxy.printed().unwrap()));
    assert_eq!(answer["ready"], true, "{answer}");
    // On the proxy's own machine, `tally` calls a node directly.
    let client = browser(&stage, PROXY.parse().unwrap());
    let answer = fetch_status(&stage, &client, first).await;
    assert_eq!(answer.unwrap()["ready"], true);

    // All connections go to the same node.
    let mut connections = Vec::new();
    for caller in [3, 4] {
        for _ in 0..PER_CALLER {
            connections.push(connect(caller, addresses[0]).await);
        }
    }
    let mut open = 0;
    for mut connection in connections {
        let response = timeout(Duration::from_millis(50), connection.read_u8()).await;
        open += usize::from(response.is_err());
    }
    assert_eq!(open, 2 * PER_CALLER, "callers were taken for one");
}

/// The third node's name does not resolve, so HAProxy must start without it.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs HAProxy"]
async fn survivor_without_a_majority_serves_both_pages() {
    let stage = Stage::prepare(3, 3).unwrap();
    trust_the_proxy(&stage);
    let stage = stage.start().await.unwrap();
    let cluster = &stage.cluster;
    let addresses = ports::reserve(3).unwrap();
    let [first, second] = [0, 1].map(|node| {
        cluster.keyed_election.plan.nodes[node]
            .api_address
            .to_string()
    });
    for ordinal in [2, 3] {
        cluster.kill(ordinal).await.unwrap();
    }
    let readyz = format!("http://{}/readyz", cluster.operations_address(1).unwrap());
    let status = async |query| {
        reqwest::get(format!("{readyz}{query}"))
            .await
            .unwrap()
            .status()
    };
    let unready = cluster.wait("the loss of the majority", WAIT_LIMIT, async || {
        (status("").await == 503).then_some(())
    });
    unready.await.unwrap();
    assert_eq!(
        status("?alone").await,
        200,
        "Kubernetes would drop the survivor"
    );

    // A label of this length is refused without a question to any name server.
    let unknown = format!("{}.invalid:7100", "n".repeat(70));
    let haproxy = start_haproxy(&stage, &addresses, &[first, second, unknown]);
    let client = browser(&stage, Ipv4Addr::LOCALHOST);
    for (address, path) in [
        (addresses[0], "/report"),
        (addresses[1], "/"),
        (addresses[1], "/v1/results"),
    ] {
        let wait = cluster.wait(path, WAIT_LIMIT, async || {
            let answer = client
                .get(format!("https://{address}{path}"))
                .send()
                .await
                .ok()?;
            answer.status().is_success().then_some(())
        });
        assert!(wait.await.is_ok(), "{path}: {}", haproxy.printed().unwrap());
    }
}

/// Configures the nodes to trust the callers' addresses that HAProxy sends.
fn trust_the_proxy(stage: &Stage) {
    for config in &stage.cluster.paths.node_configs {
        let text = std::fs::read_to_string(config).unwrap();
        let setting = format!("proxies = [\"{PROXY}\"]\n\n[peers]");
        std::fs::write(config, text.replace("[peers]", &setting)).unwrap();
    }
}

/// Starts HAProxy for reports, results and metrics at these addresses.
fn start_haproxy(
    stage: &Stage,
    addresses: &[SocketAddr],
    nodes: &[impl std::fmt::Display; 3],
) -> ChildProcess {
    let example = xtask::root().join("ops/haproxy/haproxy.cfg");
    let text = std::fs::read_to_string(example).unwrap();
    // This machine may not allow as many open files as a real night needs.
    let text = text
        .replace("maxconn 9010", "maxconn 1000")
        // Only root may change the user.
        .replace("    user haproxy\n    group haproxy\n", "")
        .replace(
            "default-server ",
            &format!("default-server source {PROXY} "),
        )
        .replace("127.0.0.1:8404", &addresses[2].to_string());
    let config = stage.folder().join("haproxy.cfg");
    std::fs::write(&config, text).unwrap();
    let mut command = Command::new("haproxy");
    command
        .args([Path::new("-f"), &config])
        .env("TALLY_NODE_1", nodes[0].to_string())
        .env("TALLY_NODE_2", nodes[1].to_string())
        .env("TALLY_NODE_3", nodes[2].to_string())
        .env("TALLY_CA", &stage.cluster.paths.ca_file)
        .env("TALLY_REPORTS", addresses[0].to_string())
        .env("TALLY_RESULTS", addresses[1].to_string());
    ChildProcess::spawn(command, &stage.folder().join("haproxy.log"))
        .expect("this test needs haproxy: ops/dev/install.sh test")
}

/// A client at this address that trusts the nodes' certificates.
fn browser(stage: &Stage, from: Ipv4Addr) -> Client {
    let authority = std::fs::read(&stage.cluster.paths.ca_file).unwrap();
    let authority = Certificate::from_pem(&authority).unwrap();
    let client = Client::builder().tls_certs_only([authority]);
    client.local_address(IpAddr::from(from)).build().unwrap()
}

/// A node's status through this address. Retries, because the proxy first has to find out that the node is ready.
async fn fetch_status(stage: &Stage, client: &Client, address: SocketAddr) -> Option<Value> {
    let ask = async || {
        let answer = client.get(format!("https://{address}/v1/status")).send();
        let text = answer.await.ok()?.text().await.ok()?;
        serde_json::from_str(&text).ok()
    };
    let result = stage
        .cluster
        .wait("an answer through HAProxy", WAIT_LIMIT, ask);
    result.await.ok()
}

/// Connects from another loopback address.
async fn connect(caller: u8, to: SocketAddr) -> TcpStream {
    let socket = TcpSocket::new_v4().unwrap();
    let from = Ipv4Addr::new(127, 0, 0, caller);
    socket.bind((from, 0).into()).unwrap();
    socket.connect(to).await.unwrap()
}
