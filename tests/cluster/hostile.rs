//! Hostile connections at every port: thousands of idle ones, handshakes, headers and bodies that never end, and
//! garbage. Chairs report in the meantime.

use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use rustix::process::{Resource, getrlimit, setrlimit};
use tests::chairs::Report;
use tests::figures;
use tests::metrics::metric;
use tests::stage::Stage;
use tlog::LeafHash;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpSocket, TcpStream};
use tokio::time::Instant;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;
use tokio_rustls::rustls::crypto::aws_lc_rs::default_provider;
use tokio_rustls::rustls::pki_types::pem::PemObject;
use tokio_rustls::rustls::pki_types::{CertificateDer, ServerName};
use tokio_rustls::rustls::{ClientConfig, RootCertStore};

/// Idle connections: more than a node allows, in the normal test run and with `TALLY_NIGHTLY`.
const IDLE: (usize, usize) = (6_000, 10_000);
/// Every twentieth connection completes a TLS handshake first.
const HANDSHAKE_EVERY: usize = 20;
/// The most that a node's memory may grow with the largest allowed number of connections, in MiB.
const GROWTH_MIB: u64 = 256;

/// Connects from a loopback address that no chair uses.
async fn connect_from(last_octet: u8, to: SocketAddr) -> std::io::Result<TcpStream> {
    let socket = TcpSocket::new_v4()?;
    let local_address = IpAddr::V4(Ipv4Addr::new(127, 0, 2, last_octet));
    socket.bind(SocketAddr::new(local_address, 0))?;
    socket.connect(to).await
}

fn connector(stage: &Stage, protocol: &[u8]) -> TlsConnector {
    let mut roots = RootCertStore::empty();
    let authority = CertificateDer::from_pem_file(&stage.cluster.paths.ca_file).unwrap();
    roots.add(authority).unwrap();
    let mut config = ClientConfig::builder_with_provider(Arc::new(default_provider()))
        .with_safe_default_protocol_versions()
        .unwrap()
        .with_root_certificates(roots)
        .with_no_client_auth();
    config.alpn_protocols = vec![protocol.to_vec()];
    TlsConnector::from(Arc::new(config))
}

async fn connect_tls(
    connector: &TlsConnector,
    last_octet: u8,
    to: SocketAddr,
) -> std::io::Result<TlsStream<TcpStream>> {
    let name = ServerName::try_from("localhost").unwrap();
    connector
        .connect(name, connect_from(last_octet, to).await?)
        .await
}

/// Raises this program's limit of open files as far as the system allows. Returns how many connections fit, besides the
/// files of the test itself.
fn raise_file_limit(connections: usize) -> usize {
    let required_files = u64::try_from(connections + 512).unwrap();
    let mut limit = getrlimit(Resource::Nofile);
    let allowed = limit
        .maximum
        .map_or(required_files, |maximum| maximum.min(required_files));
    if limit.current.is_some_and(|current| current < allowed) {
        limit.current = Some(allowed);
        setrlimit(Resource::Nofile, limit).unwrap();
    }
    connections.min(usize::try_from(allowed).unwrap() - 512)
}

/// The reports of one chair, sent one after the other. Each must get its receipt.
struct Chair {
    seq: u64,
    supersedes: Option<LeafHash>,
}

impl Chair {
    async fn report(&mut self, stage: &Stage) -> Duration {
        let (unit, sheet) = stage.unit(0).unwrap();
        let (_, other) = stage.unit(1).unwrap();
        self.seq += 1;
        let sheet = if self.seq % 2 == 1 { sheet } else { other };
        let mut report = Report::first(unit.clone(), sheet);
        report.seq = self.seq;
        report.supersedes = self.supersedes;
        let note = stage
            .client
            .sign(report, stage.chair_key(&unit).unwrap(), 31);
        let sent = stage.client.send(&note.unwrap()).await.unwrap();
        let receipted = sent.expect_receipt().unwrap();
        let hash = *receipted.receipt.leaf_hash().as_hash();
        self.supersedes = Some(LeafHash::from_hash(hash));
        receipted.receipted_at.saturating_sub(receipted.sent_at)
    }
}

/// One node gets thousands of idle connections, some of them with a completed handshake. It closes the connections that
/// have been idle longest to accept new ones. Its memory stays within the limit, and a chair gets her receipts in the
/// meantime.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn thousands_of_idle_connections_do_not_keep_a_chair_waiting() {
    let stage = Stage::open(2).await.unwrap();
    let api = stage.cluster.keyed_election.plan.nodes[0].api_address;
    let mut chair = Chair {
        seq: 0,
        supersedes: None,
    };
    let mut quiet_times = Vec::new();
    for _ in 0..20 {
        quiet_times.push(chair.report(&stage).await);
    }
    let memory_metric = "process_resident_memory_bytes";
    let before = metric(&stage, 1, memory_metric).await.unwrap() >> 20;
    let h2_connector = connector(&stage, b"h2");
    let mut tcp_streams = Vec::new();
    let mut tls_streams = Vec::new();
    let mut crowded_times = Vec::new();
    let idle_count = raise_file_limit(figures::usual_or_nightly(IDLE.0, IDLE.1));
    for n in 0..idle_count {
        let last_octet = u8::try_from(1 + n % 200).unwrap();
        if n % HANDSHAKE_EVERY == 0 {
            // A connection that is closed immediately does not matter.
            tls_streams.extend(connect_tls(&h2_connector, last_octet, api).await.ok());
        } else {
            tcp_streams.extend(connect_from(last_octet, api).await.ok());
        }
        if n % 500 == 0 {
            crowded_times.push(chair.report(&stage).await);
        }
    }
    for _ in 0..20 {
        crowded_times.push(chair.report(&stage).await);
    }
    let memory_during = metric(&stage, 1, memory_metric).await.unwrap() >> 20;
    let open = metric(&stage, 1, "tally_api_connections").await.unwrap();
    let longest_ms = |times: &[Duration]| times.iter().max().unwrap().as_millis();
    println!(
        "figures {}",
        serde_json::json!({
            "scenario": "idle_connections",
            "opened": tcp_streams.len() + tls_streams.len(),
            "shaken": tls_streams.len(),
            "open_at_the_end": open,
            "memory_before_mib": before,
            "memory_during_mib": memory_during,
            "receipt_before_max_ms": u64::try_from(longest_ms(&quiet_times)).unwrap(),
            "receipt_during_max_ms": u64::try_from(longest_ms(&crowded_times)).unwrap(),
        })
    );
    assert!(
        tcp_streams.len() + tls_streams.len() > idle_count * 9 / 10,
        "the node takes new ones in"
    );
    assert!(open <= 4_096, "{open} connections are open");
    assert!(
        memory_during <= before + GROWTH_MIB,
        "{before} became {memory_during} MiB"
    );
    drop((tcp_streams, tls_streams));
    chair.report(&stage).await;
}

/// Sends garbage to every port of a node. The node continues to work.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn garbage_at_every_port_changes_nothing() {
    let stage = Stage::open(2).await.unwrap();
    let node = &stage.cluster.keyed_election.plan.nodes[0];
    let h2_connector = connector(&stage, b"h2");
    let garbage: Vec<u8> = (0..64_u32 * 1024)
        .map(|n| n.wrapping_mul(2_654_435_761).to_be_bytes()[0])
        .collect();
    let preface = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
    let oversized = [preface.as_slice(), &[0xff; 9]].concat();
    let endless_line = [b"GET /".as_slice(), &vec![b'a'; 1 << 20]].concat();
    for bytes in [
        &garbage,
        &oversized,
        &endless_line,
        &vec![0x16, 3, 1, 255, 255],
    ] {
        for port in [node.api_address, node.peer_address, node.operations_address] {
            let mut stream = connect_from(1, port).await.unwrap();
            // The node may close the connection at any byte.
            let _sent = stream.write_all(bytes).await;
            let _ended = stream.shutdown().await;
            let mut answer = Vec::new();
            let read = stream.read_to_end(&mut answer);
            let _ended = tokio::time::timeout(Duration::from_secs(2), read).await;
        }
        let mut stream = connect_tls(&h2_connector, 1, node.api_address)
            .await
            .unwrap();
        let _sent = stream.write_all(bytes).await;
        let _ended = stream.shutdown().await;
    }
    stage.send_report(0).await.unwrap();
    let statuses = stage.cluster.wait_for_same_tree(2).await.unwrap();
    assert_eq!(statuses.len(), 3);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_stalled_handshake_is_closed() {
    let stage = Stage::open(2).await.unwrap();
    let node = &stage.cluster.keyed_election.plan.nodes[0];
    let mut stalled: Vec<(&str, Box<dyn Stalled>)> = Vec::new();
    for (port, what) in [
        (node.api_address, "a handshake"),
        (node.peer_address, "a peer's handshake"),
    ] {
        let mut stream = connect_from(3, port).await.unwrap();
        stream.write_all(&[0x16, 3, 1]).await.unwrap();
        stalled.push((what, Box::new(stream)));
    }
    assert_closed(&stage, stalled).await;
}

/// Headers and bodies have longer deadlines than handshakes, so this test waits half a minute.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "runs with ./ops/test --nightly"]
async fn a_stalled_header_or_body_is_closed() {
    let stage = Stage::open(2).await.unwrap();
    let node = &stage.cluster.keyed_election.plan.nodes[0];
    let http1_connector = connector(&stage, b"http/1.1");
    let mut stalled: Vec<(&str, Box<dyn Stalled>)> = Vec::new();
    for (head, what) in [
        ("GET /checkpoint HTTP/1.1\r\nHost: a\r\nX: ", "headers"),
        (
            "POST /v1/submissions HTTP/1.1\r\nHost: a\r\nContent-Length: 8000\r\n\r\nprecinct",
            "a body",
        ),
    ] {
        let mut stream = connect_tls(&http1_connector, 4, node.api_address)
            .await
            .unwrap();
        stream.write_all(head.as_bytes()).await.unwrap();
        stalled.push((what, Box::new(stream)));
    }
    let mut stream = connect_from(5, node.operations_address).await.unwrap();
    let head = b"GET /metrics HTTP/1.1\r\nHost: ";
    stream.write_all(head).await.unwrap();
    stalled.push(("an operator's headers", Box::new(stream)));
    assert_closed(&stage, stalled).await;
}

/// Asserts that the node closes each stalled connection, and that chairs get receipts before and after that.
async fn assert_closed(stage: &Stage, stalled: Vec<(&str, Box<dyn Stalled>)>) {
    let started = Instant::now();
    stage.send_report(0).await.unwrap();
    for (what, mut stream) in stalled {
        // The longest of these deadlines is twenty seconds, but the machine may be busy.
        let end_result = tokio::time::timeout(Duration::from_mins(1), stream.ended()).await;
        assert!(
            end_result.is_ok(),
            "{what} is still open after {:?}",
            started.elapsed()
        );
    }
    stage.send_report(1).await.unwrap();
}

/// A body larger than a note with its frame is refused, over HTTP and gRPC.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn oversized_messages_are_refused() {
    use proto::v1::SubmitRequest;
    use proto::v1::submissions_client::SubmissionsClient;
    use tonic::transport::{Certificate, ClientTlsConfig, Endpoint};

    let stage = Stage::open(2).await.unwrap();
    let api = stage.cluster.keyed_election.plan.nodes[0].api_address;
    let authority = std::fs::read(&stage.cluster.paths.ca_file).unwrap();
    let tls = ClientTlsConfig::new().ca_certificate(Certificate::from_pem(authority));
    let endpoint = Endpoint::from_shared(format!("https://{api}")).unwrap();
    let channel = endpoint.tls_config(tls).unwrap().connect_lazy();
    let request = SubmitRequest {
        note: Bytes::from(vec![b'a'; 4 << 20]),
        wait_ms: 1,
    };
    let refused = SubmissionsClient::new(channel).submit(request).await;
    refused.unwrap_err();
    let mut stream = connect_tls(&connector(&stage, b"http/1.1"), 1, api)
        .await
        .unwrap();
    let head = "POST /v1/submissions HTTP/1.1\r\nHost: a\r\nContent-Length: 4194304\r\n\r\n";
    stream.write_all(head.as_bytes()).await.unwrap();
    let _cut = stream.write_all(&vec![b'a'; 64 << 10]).await;
    let mut status = [0; 12];
    stream.read_exact(&mut status).await.unwrap();
    assert_eq!(&status, b"HTTP/1.1 413");
    stage.send_report(0).await.unwrap();
}

/// A connection that the node must close.
#[tonic::async_trait]
trait Stalled {
    async fn ended(&mut self);
}

#[tonic::async_trait]
impl<S: AsyncReadExt + Unpin + Send> Stalled for S {
    async fn ended(&mut self) {
        let mut answer = [0; 1024];
        while self.read(&mut answer).await.is_ok_and(|read| read > 0) {}
    }
}
