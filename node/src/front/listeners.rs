//! The ports. They are bound before anything else is opened, and are served until shutdown.

use std::io;
use std::net::{SocketAddr, TcpListener};
use std::sync::Arc;
use std::time::{Duration, Instant};

use crate::telemetry::Metrics;
use axum::Router;
use axum::middleware::from_fn_with_state;
use axum_server::Handle;
use hyper_util::rt::TokioTimer;

use super::acceptor::Acceptor;
use super::connections::{ConnectionLimits, Connections};
use super::middleware::{PortKind, admit_call};
use super::policy::RoutePolicies;
use super::redirect::Redirector;
use crate::Core;
use crate::config::{Config, Pages, Proxies};
use crate::identity::tls::TlsIdentity;
use crate::process::node_error::NodeError;
use crate::process::tasks::every;

/// The ports, bound but not served yet.
#[derive(Debug)]
pub(crate) struct Listeners {
    pub(crate) api: TcpListener,
    pub(crate) peers: TcpListener,
    pub(crate) operations: TcpListener,
    pub(crate) pages: Option<TcpListener>,
}

/// Concurrent calls on one client connection. A chair has two, and a results page has a handful.
pub(crate) const MAX_STREAMS: u32 = 64;

/// How many bytes a client may send on one stream, and on one connection, before they are read. A note needs 8 KiB, and
/// an idle connection must not use much memory.
const STREAM_WINDOW: u32 = 64 * 1024;
const CONNECTION_WINDOW: u32 = 128 * 1024;

pub(crate) const MAX_HEADER_BYTES: u32 = 16 * 1024;

/// How long the headers of a call may take over HTTP/1. This includes the idle time between two calls.
const HEADERS_TIMEOUT: Duration = Duration::from_secs(30);

/// If a client sends nothing for this long, the node checks with a ping whether the client is still there.
pub(crate) const PING_INTERVAL: Duration = Duration::from_secs(20);

pub(crate) const PING_TIMEOUT: Duration = Duration::from_secs(10);

/// How long a new connection may take until its first call. This includes the handshake.
const FIRST_CALL_TIMEOUT: Duration = Duration::from_secs(15);

/// How long a connection may be idle. A chair who waits for the second alignment keeps the connection.
const IDLE_TIMEOUT: Duration = Duration::from_mins(30);

/// Connections to the operations port: a monitoring system and a few people.
const MAX_OPERATIONS_CONNECTIONS: usize = 64;

/// Connections from browsers on this machine. Each page uses six.
const MAX_PAGES_CONNECTIONS: usize = 1_024;

const SWEEP_INTERVAL: Duration = Duration::from_secs(1);

impl Listeners {
    pub(crate) fn bind(config: &Config) -> Result<Self, NodeError> {
        let bind_pages = |pages: &Pages| bind("pages", pages.listen.get());
        Ok(Self {
            api: bind("api", config.api.listen)?,
            peers: bind("peers", config.peers.listen)?,
            operations: bind("operations", config.operations.listen)?,
            pages: config.pages.as_ref().map(bind_pages).transpose()?,
        })
    }

    /// The bound addresses of the API, the peers' port and the operations port.
    pub(crate) fn addresses(&self) -> Result<[SocketAddr; 3], NodeError> {
        let read = |listener: &TcpListener| {
            let address = listener.local_addr();
            address.map_err(|error| NodeError::system("read a bound address", error))
        };
        Ok([
            read(&self.api)?,
            read(&self.peers)?,
            read(&self.operations)?,
        ])
    }
}

fn bind(listener: &'static str, address: SocketAddr) -> Result<TcpListener, NodeError> {
    let socket = TcpListener::bind(address).and_then(|socket| {
        socket.set_nonblocking(true)?;
        Ok(socket)
    });
    socket.map_err(|source| NodeError::Bind {
        listener,
        address,
        source,
    })
}

/// A port that serves HTTP and gRPC.
#[derive(Debug)]
pub(crate) struct Port {
    listener: TcpListener,
    acceptor: Acceptor,
    kind: PortKind,
}

impl Port {
    pub(crate) fn api(
        listener: TcpListener,
        core: &Arc<Core>,
        identity: &TlsIdentity,
        policies: &Arc<RoutePolicies>,
    ) -> Self {
        let max_total = core.config.limits.connections;
        let kind = PortKind::Api(
            Arc::clone(core),
            Some(identity.clone()),
            Redirector::new(Some(identity.clone())),
            Arc::clone(policies),
        );
        let mut port = Self::new(listener, max_total, max_total.div_ceil(2), kind);
        port.acceptor.identity = Some(identity.clone());
        port.acceptor.proxies = core.config.api.proxies.clone();
        port
    }

    /// The port for metrics and health checks. It uses TLS if there is an `identity`.
    pub(crate) fn operations(
        listener: TcpListener,
        core: &Arc<Core>,
        identity: Option<TlsIdentity>,
    ) -> Self {
        let kind = PortKind::Operations(Arc::clone(core));
        let limit = MAX_OPERATIONS_CONNECTIONS;
        let mut port = Self::new(listener, limit, limit, kind);
        port.acceptor.identity = identity;
        port
    }

    /// The port for the pages and their requests on this machine.
    pub(crate) fn pages(
        listener: TcpListener,
        core: &Arc<Core>,
        policies: &Arc<RoutePolicies>,
    ) -> Self {
        let redirector = Redirector::new(None);
        let kind = PortKind::Api(Arc::clone(core), None, redirector, Arc::clone(policies));
        Self::new(listener, MAX_PAGES_CONNECTIONS, MAX_PAGES_CONNECTIONS, kind)
    }

    fn new(listener: TcpListener, max_total: usize, max_per_source: usize, kind: PortKind) -> Self {
        let connections = Connections::new(ConnectionLimits {
            max_total,
            max_per_source,
            first_call_timeout: FIRST_CALL_TIMEOUT,
            idle_timeout: IDLE_TIMEOUT,
        });
        let acceptor = Acceptor {
            connections,
            identity: None,
            proxies: Proxies::default(),
        };
        Self {
            listener,
            acceptor,
            kind,
        }
    }

    pub(crate) fn connections(&self) -> Arc<Connections> {
        Arc::clone(&self.acceptor.connections)
    }

    /// Serves until `handle` stops it.
    pub(crate) async fn serve(self, router: Router, handle: Handle<SocketAddr>) -> io::Result<()> {
        let router = router.layer(from_fn_with_state(self.kind, admit_call));
        let mut server = axum_server::from_tcp(self.listener)?
            .handle(handle)
            .acceptor(self.acceptor);
        // These limits apply to each connection.
        let builder = server.http_builder();
        builder
            .http1()
            .timer(TokioTimer::new())
            .header_read_timeout(HEADERS_TIMEOUT)
            .max_buf_size(usize::try_from(STREAM_WINDOW).unwrap_or(usize::MAX));
        builder
            .http2()
            .timer(TokioTimer::new())
            .max_concurrent_streams(MAX_STREAMS)
            // A page that loads itself again cancels more requests than the default of 20.
            .max_pending_accept_reset_streams(usize::try_from(MAX_STREAMS).ok())
            .initial_stream_window_size(STREAM_WINDOW)
            .initial_connection_window_size(CONNECTION_WINDOW)
            .max_header_list_size(MAX_HEADER_BYTES)
            .keep_alive_interval(PING_INTERVAL)
            .keep_alive_timeout(PING_TIMEOUT);
        server.serve(router.into_make_service()).await
    }
}

/// Closes idle connections on the API's port and on the others, and counts the API's connections.
pub(crate) async fn sweep_connections(
    api: Arc<Connections>,
    other_ports: Vec<Arc<Connections>>,
    metrics: Arc<Metrics>,
) {
    let mut tick = every(SWEEP_INTERVAL);
    loop {
        tick.tick().await;
        for connections in other_ports.iter().chain([&api]) {
            connections.close_idle(Instant::now());
        }
        metrics.api_connections.set(api.count());
    }
}
