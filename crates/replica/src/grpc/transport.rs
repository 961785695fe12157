//! Channels to the other nodes, connected on first use and then kept.
//!
//! openraft requests a client for each election and each follower, and a handshake for each would
//! cost more than the call. So there is one channel for each node, lane and address. If a node gets
//! a new address, it gets new channels, and the old ones close when their last user drops them.

use std::collections::BTreeMap;
use std::error::Error as _;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;

use futures::stream::{BoxStream, Stream, StreamExt, TryStreamExt};
use parking_lot::Mutex;
use tokio::runtime::Handle;
use tonic::metadata::{Ascii, MetadataMap, MetadataValue};
use tonic::service::Interceptor;
use tonic::service::interceptor::InterceptedService;
use tonic::transport::{Certificate, Channel, ClientTlsConfig, Endpoint, Identity};
use tonic::{Code, Request, Status};

use proto::raft;
use proto::raft::links_client::LinksClient;
use proto::raft::peer_client::PeerClient;
use proto::raft::raft_client::RaftClient;

use super::incarnations::{self, MismatchLog};
use super::{
    FROM, FROM_INCARNATION, GENESIS, MAX_MESSAGE_BYTES, SMALL_WINDOW, STREAM_WINDOW, TO,
    TO_INCARNATION,
};
use crate::error::Error;
use crate::interfaces::{AppendResponses, Lane, Peer, PeerFailure, SnapshotFrames, Transport};
use crate::membership::PeerNode;

/// The domain that follows a node's id in the name that its certificate must have.
const DOMAIN: &str = "tally.internal";

/// A node in the same building answers in a millisecond, one across the country in fifty.
const CONNECT_TIMEOUT: Duration = Duration::from_millis(300);

/// Without this limit, a channel would wait for ever for a node that froze while its kernel still accepted connections,
/// even once the node is back, because nothing tells this side that the connection is dead. A handshake needs processor
/// time on both machines, which may be busy: if it were given up too early, it would only start again.
const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(1);

/// With these, a connection that has been dead for under a second is replaced.
const PING_INTERVAL: Duration = Duration::from_millis(300);
const PING_TIMEOUT: Duration = Duration::from_millis(500);

/// A client for calls between nodes outside consensus.
pub type PeerConnection = PeerClient<InterceptedService<Channel, Headers>>;

/// This node's credentials towards the others, as PEM.
#[derive(Clone, derive_more::Debug)]
#[debug("PeerTls (a private key is not shown)")]
pub struct PeerTls {
    pub ca_pem: Vec<u8>,
    pub certificate_pem: Vec<u8>,
    pub key_pem: Vec<u8>,
}

/// Who this node is when it calls the others.
#[derive(Clone, Debug)]
pub struct TransportConfig {
    /// The election's genesis, as 44 characters of base64.
    pub genesis: String,
    pub own_ordinal: u64,
    pub incarnation: String,
    pub tls: PeerTls,
}

/// The metadata of every call: the election, the caller, the receiver, and the data directories of
/// both.
#[derive(Clone, Debug)]
pub struct Headers([(&'static str, MetadataValue<Ascii>); 5]);

impl Headers {
    fn request<T>(&self, message: T) -> Request<T> {
        let mut request = Request::new(message);
        self.insert_into(request.metadata_mut());
        request
    }

    fn insert_into(&self, metadata: &mut MetadataMap) {
        for (name, value) in &self.0 {
            metadata.insert(*name, value.clone());
        }
    }
}

impl Interceptor for Headers {
    fn call(&mut self, mut request: Request<()>) -> Result<Request<()>, Status> {
        self.insert_into(request.metadata_mut());
        Ok(request)
    }
}

/// Makes and keeps the channels to the other nodes.
#[derive(Clone, derive_more::Debug)]
#[debug("GrpcTransport({:?})", self.0.config)]
pub struct GrpcTransport(Arc<Channels>);

struct Channels {
    config: TransportConfig,
    genesis: MetadataValue<Ascii>,
    tls: Mutex<ClientTlsConfig>,
    /// The runtime that consensus runs on. It also drives the channels of consensus.
    runtime: Handle,
    cache: Mutex<BTreeMap<(u64, Lane), CachedChannel>>,
    mismatches: MismatchLog,
}

struct CachedChannel {
    address: String,
    name: String,
    channel: Channel,
}

impl GrpcTransport {
    /// A transport whose consensus lanes are driven by `runtime`, the one that
    /// [`Replica::start`](crate::Replica::start) is called on.
    pub fn new(config: TransportConfig, runtime: Handle) -> Result<Self, Error> {
        let not_base64 = |_| Error::invalid("the genesis is not base64");
        let genesis = config.genesis.parse().map_err(not_base64)?;
        let tls = Mutex::new(client_config(&config.tls));
        Ok(Self(Arc::new(Channels {
            config,
            genesis,
            tls,
            runtime,
            cache: Mutex::default(),
            mismatches: MismatchLog::default(),
        })))
    }

    /// Uses these credentials for new calls. Calls in progress continue with the old ones.
    pub fn renew(&self, tls: &PeerTls) {
        *self.0.tls.lock() = client_config(tls);
        self.0.cache.lock().clear();
    }

    /// A client for calls outside consensus, on the current runtime. The caller sets the deadlines.
    pub fn peer_client(&self, ordinal: u64, node: &PeerNode) -> Result<PeerConnection, String> {
        let channel = self.0.channel(ordinal, node, Lane::Application)?;
        let client = PeerClient::with_interceptor(channel, self.0.headers(ordinal, node));
        Ok(client
            .max_decoding_message_size(MAX_MESSAGE_BYTES)
            .max_encoding_message_size(MAX_MESSAGE_BYTES))
    }

    /// Opens a new connection to a node, as a restart or an election would need, and closes it again. A certificate is
    /// refused only after the handshake, so this makes a call: an empty request to cosign, which changes nothing.
    pub async fn test_connection(&self, ordinal: u64, node: &PeerNode) -> Result<(), String> {
        let channel = self.0.endpoint(node, Lane::Application)?.connect_lazy();
        let mut client = PeerClient::with_interceptor(channel, self.0.headers(ordinal, node));
        match client.cosign(raft::CosignRequest::default()).await {
            Err(status) if status.code() != Code::InvalidArgument => Err(describe(&status)),
            Ok(_) | Err(_) => Ok(()),
        }
    }

    /// Returns the answer to a call of such a client, if it comes from the data directory that
    /// `node` names.
    pub fn check_answer<T>(
        &self,
        ordinal: u64,
        node: &PeerNode,
        answer: Result<tonic::Response<T>, Status>,
    ) -> Result<T, Status> {
        let metadata = match &answer {
            Ok(response) => response.metadata(),
            Err(status) => status.metadata(),
        };
        let expected = node.incarnation.as_str();
        match (incarnations::from_metadata(metadata), &answer) {
            (Some(incarnation), _) if incarnation != expected => {
                self.0.mismatches.log_once(ordinal, expected, incarnation);
                let message = incarnations::mismatch_message(ordinal, expected, incarnation);
                Err(Status::permission_denied(message))
            }
            (None, Ok(_)) => Err(Status::permission_denied(format!(
                "the answer of node {ordinal} does not name its data directory"
            ))),
            (Some(_), _) | (None, Err(_)) => answer.map(tonic::Response::into_inner),
        }
    }
}

fn client_config(tls: &PeerTls) -> ClientTlsConfig {
    ClientTlsConfig::new()
        .ca_certificate(Certificate::from_pem(&tls.ca_pem))
        .identity(Identity::from_pem(&tls.certificate_pem, &tls.key_pem))
}

impl Channels {
    /// The channel to a node over a lane. Fails if the node's address or the credentials are
    /// invalid.
    fn channel(&self, ordinal: u64, node: &PeerNode, lane: Lane) -> Result<Channel, String> {
        let mut channels = self.cache.lock();
        if let Some(cached) = channels.get(&(ordinal, lane))
            && cached.address == node.peer_address
            && cached.name == node.name
        {
            return Ok(cached.channel.clone());
        }
        let endpoint = self.endpoint(node, lane)?;
        let channel = match lane {
            Lane::Control | Lane::Append | Lane::Bulk | Lane::Probe => {
                let _entered = self.runtime.enter();
                endpoint.connect_lazy()
            }
            // Its calls are other work of the node and must not run on consensus' thread.
            Lane::Application => endpoint.connect_lazy(),
        };
        let cached = CachedChannel {
            address: node.peer_address.clone(),
            name: node.name.clone(),
            channel: channel.clone(),
        };
        channels.insert((ordinal, lane), cached);
        Ok(channel)
    }

    fn endpoint(&self, node: &PeerNode, lane: Lane) -> Result<Endpoint, String> {
        let domain = format!("{}.{DOMAIN}", node.name);
        let tls = self.tls.lock().clone().domain_name(domain);
        let tls = tls.timeout(HANDSHAKE_TIMEOUT);
        // How much of an answer may arrive before it is read. For requests, the receiver sets this
        // limit. The only large answer is a snapshot that this node has requested.
        let window = match lane {
            Lane::Bulk => STREAM_WINDOW,
            Lane::Append | Lane::Control | Lane::Probe | Lane::Application => SMALL_WINDOW,
        };
        let endpoint = Endpoint::from_shared(format!("https://{}", node.peer_address))
            .and_then(|endpoint| endpoint.tls_config(tls))
            .map_err(|error| format!("peer address `{}`: {error}", node.peer_address))?;
        Ok(endpoint
            .tcp_nodelay(true)
            .connect_timeout(CONNECT_TIMEOUT)
            .http2_keep_alive_interval(PING_INTERVAL)
            .keep_alive_timeout(PING_TIMEOUT)
            // Nodes call each other every second on these lanes, and a call is tested too.
            .keep_alive_while_idle(!matches!(lane, Lane::Probe | Lane::Application))
            .http2_adaptive_window(false)
            .initial_stream_window_size(window)
            .initial_connection_window_size(window.saturating_mul(2)))
    }

    fn headers(&self, to: u64, node: &PeerNode) -> Headers {
        let own_incarnation = incarnations::to_metadata(&self.config.incarnation);
        Headers([
            (GENESIS, self.genesis.clone()),
            (FROM, self.config.own_ordinal.into()),
            (TO, to.into()),
            (FROM_INCARNATION, own_incarnation),
            (TO_INCARNATION, incarnations::to_metadata(&node.incarnation)),
        ])
    }
}

impl Transport for GrpcTransport {
    type Peer = GrpcPeer;

    fn peer(&self, ordinal: u64, node: &PeerNode, lane: Lane) -> GrpcPeer {
        GrpcPeer {
            transport: self.clone(),
            ordinal,
            node: node.clone(),
            lane,
            headers: self.0.headers(ordinal, node),
        }
    }
}

/// A client for one node over one lane. Each call looks up the current channel, so that new
/// credentials are used as soon as there are any.
#[derive(Clone, derive_more::Debug)]
#[debug("GrpcPeer({ordinal}, {node:?}, {lane:?})")]
pub struct GrpcPeer {
    transport: GrpcTransport,
    ordinal: u64,
    node: PeerNode,
    lane: Lane,
    headers: Headers,
}

impl GrpcPeer {
    /// An invalid address is detected only here, when it is used.
    fn channel(&self) -> Result<Channel, PeerFailure> {
        let channels = &self.transport.0;
        let channel = channels.channel(self.ordinal, &self.node, self.lane);
        channel.map_err(PeerFailure::Unreachable)
    }

    fn client(&self) -> Result<RaftClient<Channel>, PeerFailure> {
        Ok(RaftClient::new(self.channel()?)
            .max_decoding_message_size(MAX_MESSAGE_BYTES)
            .max_encoding_message_size(MAX_MESSAGE_BYTES))
    }

    fn check_answer<T>(
        &self,
        answer: Result<tonic::Response<T>, Status>,
    ) -> Result<T, PeerFailure> {
        self.transport
            .check_answer(self.ordinal, &self.node, answer)
            .map_err(|status| peer_failure(&status))
    }
}

/// The status message with the innermost cause, because the outer causes carry no details.
fn describe(status: &Status) -> String {
    let causes = std::iter::successors(status.source(), |&cause| cause.source());
    causes.last().map_or_else(
        || status.message().to_owned(),
        |cause| format!("{}: {cause}", status.message()),
    )
}

/// Classifies a failed call. An immediate retry is pointless after a refused or missing connection,
/// or if the node refuses calls from this one.
fn peer_failure(status: &Status) -> PeerFailure {
    let unreachable_codes = [
        Code::Unavailable,
        Code::DeadlineExceeded,
        Code::Unauthenticated,
        Code::PermissionDenied,
        Code::FailedPrecondition,
    ];
    if unreachable_codes.contains(&status.code()) {
        return PeerFailure::Unreachable(describe(status));
    }
    PeerFailure::Broken(describe(status))
}

/// A stream of outgoing messages. As a separate type it shows the compiler that it borrows nothing,
/// which the compiler cannot see for a boxed stream inside an async function.
struct OutgoingStream<T>(BoxStream<'static, T>);

impl<T> Stream for OutgoingStream<T> {
    type Item = T;

    fn poll_next(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Option<T>> {
        self.0.as_mut().poll_next(context)
    }
}

impl Peer for GrpcPeer {
    async fn append(
        &self,
        requests: BoxStream<'static, raft::AppendRequest>,
    ) -> Result<AppendResponses, PeerFailure> {
        let request = self.headers.request(OutgoingStream(requests));
        let answers = self.check_answer(self.client()?.append(request).await)?;
        Ok(answers.map_err(|status| peer_failure(&status)).boxed())
    }

    async fn vote(&self, request: raft::VoteRequest) -> Result<raft::VoteResponse, PeerFailure> {
        self.check_answer(self.client()?.vote(self.headers.request(request)).await)
    }

    async fn pre_vote(
        &self,
        request: raft::VoteRequest,
    ) -> Result<raft::VoteResponse, PeerFailure> {
        self.check_answer(self.client()?.pre_vote(self.headers.request(request)).await)
    }

    async fn snapshot(
        &self,
        frames: BoxStream<'static, raft::SnapshotFrame>,
    ) -> Result<raft::SnapshotResponse, PeerFailure> {
        let request = self.headers.request(OutgoingStream(frames));
        self.check_answer(self.client()?.snapshot(request).await)
    }

    async fn transfer_leader(
        &self,
        request: raft::TransferLeaderRequest,
    ) -> Result<raft::TransferLeaderResponse, PeerFailure> {
        let request = self.headers.request(request);
        self.check_answer(self.client()?.transfer_leader(request).await)
    }

    async fn probe(&self, report: raft::LinkReport) -> Result<raft::LinkReport, PeerFailure> {
        let mut client = LinksClient::new(self.channel()?);
        self.check_answer(client.probe(self.headers.request(report)).await)
    }

    async fn fetch_snapshot(
        &self,
        request: raft::FetchSnapshotRequest,
    ) -> Result<SnapshotFrames, PeerFailure> {
        let request = self.headers.request(request);
        let frames = self.check_answer(self.client()?.fetch_snapshot(request).await)?;
        Ok(frames.map_err(|status| peer_failure(&status)).boxed())
    }
}
