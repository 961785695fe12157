//! The transport between nodes, tested with faulty peers and slow paths.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use futures::stream::{self, BoxStream, StreamExt};
use proto::raft;
use proto::raft::raft_server::{Raft, RaftServer};
use proto::raft::snapshot_frame::Frame;
use replica::PeerNode;
use replica::grpc::{GrpcTransport, Incarnations, PeerGuard, TransportConfig, certificate_check};
use replica::interfaces::{Lane, Peer, Transport};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::tcp::{OwnedReadHalf, OwnedWriteHalf};
use tokio::net::{TcpListener, TcpStream};
use tokio::runtime::Handle;
use tokio::sync::mpsc;
use tokio::task::JoinHandle;
use tokio::time::timeout;
use tokio_stream::wrappers::TcpListenerStream;
use tonic::transport::Server;
use tonic::{Request, Response, Status, Streaming};

use super::{ELECTION, PeerCa, incarnation_text, with_mutual_tls};

const GENESIS: &str = "genesis";

/// Node 2, which answers votes and accepts snapshots without checking them.
struct TrustingPeer(PeerGuard);

#[tonic::async_trait]
impl Raft for TrustingPeer {
    type AppendStream = BoxStream<'static, Result<raft::AppendResponse, Status>>;
    type FetchSnapshotStream = BoxStream<'static, Result<raft::SnapshotFrame, Status>>;

    async fn append(
        &self,
        _request: Request<Streaming<raft::AppendRequest>>,
    ) -> Result<Response<Self::AppendStream>, Status> {
        Err(Status::unimplemented("append"))
    }

    async fn vote(
        &self,
        request: Request<raft::VoteRequest>,
    ) -> Result<Response<raft::VoteResponse>, Status> {
        self.0.check(&request)?;
        Ok(self.0.with_incarnation(raft::VoteResponse::default()))
    }

    async fn pre_vote(
        &self,
        _request: Request<raft::VoteRequest>,
    ) -> Result<Response<raft::VoteResponse>, Status> {
        Err(Status::unimplemented("pre-vote"))
    }

    async fn snapshot(
        &self,
        request: Request<Streaming<raft::SnapshotFrame>>,
    ) -> Result<Response<raft::SnapshotResponse>, Status> {
        let mut frames = request.into_inner();
        while frames.message().await?.is_some() {}
        Ok(self.0.with_incarnation(raft::SnapshotResponse::default()))
    }

    async fn transfer_leader(
        &self,
        _request: Request<raft::TransferLeaderRequest>,
    ) -> Result<Response<raft::TransferLeaderResponse>, Status> {
        Err(Status::unimplemented("transfer"))
    }

    async fn fetch_snapshot(
        &self,
        _request: Request<raft::FetchSnapshotRequest>,
    ) -> Result<Response<Self::FetchSnapshotStream>, Status> {
        Err(Status::unimplemented("fetch"))
    }
}

/// Serves node 2 on `listener`, with the settings of `server`.
fn serve(server: Server, listener: TcpListener, peer_ca: &PeerCa) -> JoinHandle<()> {
    let incarnations = Incarnations::new(
        incarnation_text(2),
        Arc::new(|other| Some(incarnation_text(other))),
    );
    let guard = PeerGuard::new(GENESIS, 2, incarnations, certificate_check(ELECTION));
    let serving = with_mutual_tls(server, &peer_ca.tls_for(2))
        .add_service(RaftServer::new(TrustingPeer(guard)))
        .serve_with_incoming(TcpListenerStream::new(listener));
    tokio::spawn(async move { serving.await.unwrap() })
}

/// The transport of node 1.
fn transport(peer_ca: &PeerCa) -> GrpcTransport {
    let config = TransportConfig {
        genesis: GENESIS.to_owned(),
        own_ordinal: 1,
        incarnation: incarnation_text(1),
        tls: peer_ca.tls_for(1),
    };
    GrpcTransport::new(config, Handle::current()).unwrap()
}

fn node_two(address: SocketAddr) -> PeerNode {
    PeerNode {
        name: "n2".to_owned(),
        peer_address: address.to_string(),
        api_address: "127.0.0.1:9002".to_owned(),
        incarnation: incarnation_text(2),
    }
}

/// A frozen node: its kernel accepts the connection, but no process does the handshake. When the
/// machine is switched off, nothing tells the caller that the connection is dead.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_that_froze_and_was_started_anew_is_reached_again() {
    let peer_ca = PeerCa::new();
    let address = testkit::ports::reserve(1).unwrap()[0];
    let frozen = TcpListener::bind(address).await.unwrap();
    let peer = transport(&peer_ca).peer(2, &node_two(address), Lane::Control);
    let ask = || {
        timeout(
            Duration::from_secs(1),
            peer.vote(raft::VoteRequest::default()),
        )
    };
    let (reply, accepted) = tokio::join!(ask(), frozen.accept());
    assert!(!matches!(reply, Ok(Ok(_))), "no process can answer");
    let (dead_connection, _) = accepted.unwrap();
    drop(frozen);
    let listener = TcpListener::bind(address).await.unwrap();
    let server = serve(Server::builder(), listener, &peer_ca);
    let mut attempts = 0;
    while !matches!(ask().await, Ok(Ok(_))) {
        attempts += 1;
        assert!(attempts < 20, "the node is back and is not reached");
    }
    server.abort();
    drop(dead_connection);
}

/// A path to `to` that delays every byte by `delay` in each direction, however many are in transit.
async fn delaying_proxy(to: SocketAddr, delay: Duration) -> (SocketAddr, JoinHandle<()>) {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let near = listener.local_addr().unwrap();
    let carrying = tokio::spawn(async move {
        while let Ok((near, _)) = listener.accept().await {
            let far = TcpStream::connect(to).await.unwrap();
            near.set_nodelay(true).unwrap();
            far.set_nodelay(true).unwrap();
            let (near_in, near_out) = near.into_split();
            let (far_in, far_out) = far.into_split();
            tokio::spawn(copy_delayed(near_in, far_out, delay));
            tokio::spawn(copy_delayed(far_in, near_out, delay));
        }
    });
    (near, carrying)
}

async fn copy_delayed(mut from: OwnedReadHalf, mut to: OwnedWriteHalf, delay: Duration) {
    let (sender, mut under_way) = mpsc::unbounded_channel();
    let reading = async move {
        loop {
            let mut bytes = vec![0; 64 * 1024];
            match from.read(&mut bytes).await {
                Ok(0) | Err(_) => return,
                Ok(length) => bytes.truncate(length),
            }
            if sender
                .send((tokio::time::Instant::now() + delay, bytes))
                .is_err()
            {
                return;
            }
        }
    };
    let writing = async move {
        while let Some((arrives, bytes)) = under_way.recv().await {
            tokio::time::sleep_until(arrives).await;
            if to.write_all(&bytes).await.is_err() {
                return;
            }
        }
    };
    tokio::join!(reading, writing);
}

const MIB: usize = 1024 * 1024;

/// How long a snapshot of this many bytes takes over a path of 50 ms each way.
async fn time_snapshot(bytes: usize, server: Server, peer_ca: &PeerCa) -> Duration {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let far = listener.local_addr().unwrap();
    let server = serve(server, listener, peer_ca);
    let (near, proxy_task) = delaying_proxy(far, Duration::from_millis(50)).await;
    let peer = transport(peer_ca).peer(2, &node_two(near), Lane::Bulk);
    let snapshot = |bytes: usize| {
        let chunk = vec![7; 128 * 1024];
        let frame = raft::SnapshotFrame {
            frame: Some(Frame::Chunk(chunk.into())),
        };
        peer.snapshot(stream::repeat(frame).take(bytes / (128 * 1024)).boxed())
    };
    // The first one makes the connection.
    snapshot(0).await.unwrap();
    let started = Instant::now();
    snapshot(bytes).await.unwrap();
    let elapsed = started.elapsed();
    server.abort();
    proxy_task.abort();
    elapsed
}

/// How many bytes may be in transit before the receiver answers decides how fast a long path is.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_snapshot_uses_a_long_path() {
    let peer_ca = PeerCa::new();
    let usual = time_snapshot(16 * MIB, Server::builder(), &peer_ca).await;
    let ours = time_snapshot(16 * MIB, replica::grpc::server(), &peer_ca).await;
    println!(
        "16 MiB over 100 ms there and back: {usual:?} with a server's usual windows, {ours:?} with ours"
    );
    assert!(usual > ours * 2, "{usual:?} and {ours:?}");
}
