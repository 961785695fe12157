//! Starts and stops a node, in the right order.

mod observe;
pub mod service_manager;

use std::io;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use crate::telemetry::Metrics;
use axum::Router;
use axum_server::Handle;
use futures::future::BoxFuture;
use replica::ReplicaConfig;
use replica::grpc::{GrpcTransport, Incarnations, PeerGuard, TransportConfig, certificate_check};
use replica::interfaces::State as _;
use replica::rocks::RocksLog;
use tokio::task::JoinHandle;
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;
use tonic_health::server::HealthReporter;

use crate::cluster::voters;
use crate::config::Config;
use crate::consensus::peer_calls::PeerCalls;
use crate::consensus::threads::ConsensusRuntime;
use crate::consensus::{incarnations, step_down, write_state};
use crate::cosigning::witness::WitnessClient;
use crate::cosigning::{gossip, publish, rounds};
use crate::directory::open::{self, Disk};
use crate::directory::{deleted_files, membership};
use crate::front::listeners::{Listeners, Port, sweep_connections};
use crate::front::policy::RoutePolicies;
use crate::grpc::peer_service;
use crate::headquarters::{erase, images};
use crate::identity::credentials::Credentials;
use crate::identity::keys::NodeKeys;
use crate::identity::tls::{self, PeerCredentials};
use crate::identity::whoami::NodeIdentity;
use crate::operations::{self, MetricsToken, leader_watchdog};
use crate::process::clock::Clock;
use crate::process::node_error::NodeError;
use crate::process::secrets::SecretFilePolicy;
use crate::process::tasks::Tasks;
use crate::process::trace_file::{TraceFile, TracingObserver};
use crate::process::{open_files, random};
use crate::submission::deliver_receipts;
use crate::{Core, grpc, http};

/// A running node. Dropping it without [`RunningNode::stop`] has the effect of a crash.
#[derive(Debug)]
pub struct RunningNode {
    core: Arc<Core>,
    tasks: Tasks,
    health: HealthReporter,
    credentials: Arc<Credentials>,
    trace: Option<Arc<TraceFile>>,
    ports: Ports,
    consensus: ConsensusRuntime,
}

#[derive(Debug)]
struct Ports {
    api: (Handle<SocketAddr>, JoinHandle<()>),
    /// The operations port and the pages.
    secondary: Handle<SocketAddr>,
    stop_peers: CancellationToken,
    other_tasks: Vec<(&'static str, JoinHandle<()>)>,
}

/// The routes of each HTTP port, and the admission rules for the routes of the API and the pages.
struct Routers {
    api: Router,
    operations: Router,
    pages: Router,
    policies: Arc<RoutePolicies>,
}

/// How long calls in progress may take during shutdown.
const DRAIN_TIMEOUT: Duration = Duration::from_secs(5);

/// How long a listener without calls in progress may take to close.
const CLOSE_TIMEOUT: Duration = Duration::from_millis(200);

/// Checks the configured keys and certificates in the same way as a start. It changes nothing.
pub fn check(config: &Config) -> Result<(), NodeError> {
    let _installed = rustls::crypto::aws_lc_rs::default_provider().install_default();
    let secret_policy = SecretFilePolicy::for_data_dir(&config.data_dir);
    NodeKeys::load(config, secret_policy)?;
    PeerCredentials::load(&config.peers, secret_policy)?;
    tls::load_api(&config.api, secret_policy)?;
    MetricsToken::load(&config.operations, secret_policy)?;
    Ok(())
}

impl RunningNode {
    /// Starts a node: keys and certificates, ports, disk, consensus, listeners. When this returns, the node answers
    /// calls. Its health checks show whether it is ready.
    ///
    /// The future is boxed, like all public futures of this crate. They are therefore compiled here, and not again in
    /// the program.
    pub fn start(config: Config) -> BoxFuture<'static, Result<Self, NodeError>> {
        Box::pin(Self::open(config))
    }

    async fn open(mut config: Config) -> Result<Self, NodeError> {
        // All listeners share one cryptography provider. On a second start in one process, it is already installed.
        let _installed = rustls::crypto::aws_lc_rs::default_provider().install_default();
        let secret_policy = SecretFilePolicy::for_data_dir(&config.data_dir);
        let keys = NodeKeys::load(&config, secret_policy)?;
        let peer_credentials = PeerCredentials::load(&config.peers, secret_policy)?;
        let token = MetricsToken::load(&config.operations, secret_policy)?;
        let listeners = Listeners::bind(&config)?;
        let metrics = Metrics::new().map(Arc::new);
        let metrics = metrics.map_err(|error| NodeError::system("register the metrics", error))?;
        config.limits.connections = open_files::raise_limit(config.limits.connections)?;
        let whoami = whoami(&config, &keys, &peer_credentials);
        let disk = open::open_disk(&config, &whoami, keys, &metrics)?;
        let consensus = ConsensusRuntime::start()?;
        let witnesses = config.witnesses.iter().map(WitnessClient::new);
        let witnesses = witnesses.collect::<Result<Vec<_>, _>>()?;
        let incarnation = disk.incarnation.to_string();
        let transport = new_transport(&whoami, incarnation, &peer_credentials, &consensus)?;
        let credentials = Credentials::new(
            &config,
            &peer_credentials,
            Arc::clone(&transport),
            Arc::clone(&metrics),
            secret_policy,
        )?;
        let trace = open_trace(&config, &whoami)?;
        let observer = Arc::new(TracingObserver {
            metrics: Arc::clone(&metrics),
            trace: trace.clone(),
        });
        let core = start_core(&config, whoami, disk, transport, observer, &consensus).await?;

        let credentials = Arc::new(credentials);
        let [api, peers, operations] = listeners.addresses()?;
        let mut node = Self::serve(core, listeners, credentials, token, consensus)?;
        node.trace = trace;
        for witness in witnesses {
            let core = Arc::clone(&node.core);
            node.tasks.spawn("witness", witness.run(core));
        }
        tracing::info!(node = node.core.whoami.id, %api, %peers, %operations, "started");
        Ok(node)
    }

    fn serve(
        core: Arc<Core>,
        listeners: Listeners,
        credentials: Arc<Credentials>,
        token: Option<MetricsToken>,
        consensus: ConsensusRuntime,
    ) -> Result<Self, NodeError> {
        let (routes, health) =
            grpc::routes(&core).map_err(|error| NodeError::system("describe the API", error))?;
        let tasks = Tasks::new(&core.fatal_error);
        spawn_tasks(&tasks, &core, &health);
        tasks.spawn("credentials", Arc::clone(&credentials).watch());
        let (pages, policies) = http::router(&core, credentials.api_identity.clone());
        let routes = Routers {
            api: routes.prepare().into_axum_router().merge(pages.clone()),
            operations: operations::router(Arc::clone(&core), token),
            pages,
            policies: Arc::new(policies),
        };
        let ports = Ports::serve(&core, listeners, &credentials, routes, &tasks, &consensus);
        Ok(Self {
            core,
            tasks,
            health,
            credentials,
            trace: None,
            ports,
            consensus,
        })
    }

    /// Waits until the node can no longer run, and returns the reason. The caller must then end the process. This loses
    /// nothing, because only data on disk is acknowledged.
    pub fn wait_for_failure(&self) -> BoxFuture<'_, NodeError> {
        Box::pin(async {
            tokio::select! {
                error = self.core.replica.wait_for_failure() => self.core.consensus_stop_reason(&error),
                () = self.core.fatal_error.wait() => {
                    self.core.fatal_error.take().unwrap_or(NodeError::Panicked)
                }
            }
        })
    }

    /// Reloads the certificates and reopens the trace. New connections use the new certificates. A certificate that
    /// cannot be used changes nothing and is logged. If the trace was moved away, it continues in a new file.
    pub fn reload(&self) {
        self.credentials.reload();
        if let Some(trace) = &self.trace {
            trace.reopen();
        }
    }

    /// Stops the node in order: it refuses new submissions, hands over leadership, finishes the calls in progress and
    /// flushes its data.
    pub fn stop(self) -> BoxFuture<'static, ()> {
        Box::pin(self.shut_down())
    }

    async fn shut_down(self) {
        tracing::info!("stopping");
        let core = &self.core;
        let ports = self.ports;
        core.admission.drain();
        core.shutdown.cancel();
        grpc::report_health(&self.health, false).await;
        core.replica.set_electable(false);
        if let Err(error) = core.replica.transfer_leadership().await {
            tracing::info!(%error, "leadership was not handed over");
        }
        let (api, server_future) = ports.api;
        api.graceful_shutdown(Some(DRAIN_TIMEOUT));
        let _ended = server_future.await;
        self.tasks.stop_all().await;
        ports.stop_peers.cancel();
        ports.secondary.graceful_shutdown(Some(CLOSE_TIMEOUT));
        core.replica.shutdown().await;
        for (listener, mut handle) in ports.other_tasks {
            // Other nodes keep their connections open and notice the shutdown when the process ends.
            if timeout(CLOSE_TIMEOUT, &mut handle).await.is_err() {
                tracing::debug!(listener, "closed with connections open");
                handle.abort();
            }
        }
        flush(core).await;
        self.consensus.end(DRAIN_TIMEOUT).await;
        tracing::info!("stopped");
    }

    /// Ends the node immediately after [`RunningNode::wait_for_failure`]. It neither hands over leadership nor flushes data.
    pub fn abandon(self) -> BoxFuture<'static, ()> {
        Box::pin(async move {
            self.core.shutdown.cancel();
            self.consensus.end(DRAIN_TIMEOUT).await;
        })
    }
}

impl Ports {
    /// Serves the API, the operations port, the pages and the port for the other nodes.
    fn serve(
        core: &Arc<Core>,
        listeners: Listeners,
        credentials: &Credentials,
        routes: Routers,
        tasks: &Tasks,
        consensus: &ConsensusRuntime,
    ) -> Self {
        let identity = &credentials.api_identity;
        let api = Port::api(listeners.api, core, identity, &routes.policies);
        let identity = core.config.operations.tls.then(|| identity.clone());
        let operations = Port::operations(listeners.operations, core, identity);
        let mut secondary_ports = vec![("operations", operations, routes.operations)];
        if let Some(listener) = listeners.pages {
            let port = Port::pages(listener, core, &routes.policies);
            secondary_ports.push(("pages", port, routes.pages.fallback(http::unknown_path)));
        }
        let ports = secondary_ports.iter();
        let connections = ports.map(|(_, port, _)| port.connections()).collect();
        let sweep_loop =
            sweep_connections(api.connections(), connections, Arc::clone(&core.metrics));
        tasks.spawn("connections", sweep_loop);

        let api_handle = Handle::new();
        let secondary_handle = Handle::new();
        let stop_token = CancellationToken::new();
        let api_routes = routes.api.fallback(http::unknown_path);
        let api = log_failure("api", api.serve(api_routes, api_handle.clone()));
        let peers = peer_service::serve(
            listeners.peers,
            credentials.peers_identity.clone(),
            Arc::clone(core),
            peer_guard(core),
            tokio::runtime::Handle::current(),
            stop_token.clone(),
        );
        let mut other_tasks = vec![("peers", consensus.handle.spawn(log_failure("peers", peers)))];
        for (name, port, routes) in secondary_ports {
            let server_future = log_failure(name, port.serve(routes, secondary_handle.clone()));
            other_tasks.push((name, tokio::spawn(server_future)));
        }
        Self {
            api: (api_handle, tokio::spawn(api)),
            secondary: secondary_handle,
            stop_peers: stop_token,
            other_tasks,
        }
    }
}

async fn flush(core: &Arc<Core>) {
    let flush_task = core.run_blocking(|core| {
        core.replica.state().sync()?;
        core.disk.checkpoints.flush()?;
        core.disk.log.close()?;
        Ok::<_, io::Error>(())
    });
    if let Ok(Err(error)) = flush_task.await {
        tracing::error!(%error, "the databases were not closed cleanly");
    }
}

fn whoami(config: &Config, keys: &NodeKeys, credentials: &PeerCredentials) -> NodeIdentity {
    NodeIdentity {
        id: config.id.clone(),
        ordinal: credentials.name.ordinal,
        election: credentials.name.election.to_string(),
        origin: keys.origin.clone(),
        genesis: config.election.fingerprint.0,
        api_address: config.api.advertise.clone(),
        peer_address: config.peers.advertise.clone(),
    }
}

fn new_transport(
    whoami: &NodeIdentity,
    incarnation: String,
    credentials: &PeerCredentials,
    consensus: &ConsensusRuntime,
) -> Result<Arc<GrpcTransport>, NodeError> {
    let transport_config = TransportConfig {
        genesis: tlog::b64::encode_hash(&whoami.genesis),
        own_ordinal: whoami.ordinal,
        incarnation,
        tls: credentials.client.clone(),
    };
    GrpcTransport::new(transport_config, consensus.handle.clone())
        .map(Arc::new)
        .map_err(|error| NodeError::Replica(error.to_string()))
}

async fn start_core(
    config: &Config,
    whoami: NodeIdentity,
    disk: Disk,
    transport: Arc<GrpcTransport>,
    observer: Arc<TracingObserver>,
    consensus: &ConsensusRuntime,
) -> Result<Arc<Core>, NodeError> {
    let metrics = Arc::clone(&observer.metrics);
    let settings = replica_config(config, &whoami, observer)?;
    open::check_with_members(&whoami, &disk, &transport, Clock::SYSTEM.seconds()).await?;
    let restore_future = open::restore_state(config, &whoami, &settings, &disk, &transport);
    Box::pin(restore_future).await?;
    let log = Arc::new(RocksLog::new(Arc::clone(&disk.log)));
    let state = Arc::clone(&disk.state);
    let start_future = open::start_replica(&consensus.handle, settings, log, state, &transport);
    let replica = Box::pin(start_future).await?;
    let peers = PeerCalls::new(transport, replica.status_watch());
    let core = Core::new(whoami, config, metrics, disk, replica, peers);
    Ok(Arc::new(core))
}

fn replica_config(
    config: &Config,
    whoami: &NodeIdentity,
    observer: Arc<TracingObserver>,
) -> Result<ReplicaConfig, NodeError> {
    let mut settings = ReplicaConfig::new(whoami.ordinal, u64::from_le_bytes(random()?));
    settings.cluster_name.clone_from(&whoami.election);
    settings.accept_torn_log = config.accept_torn_log;
    settings.heartbeat_period = Duration::from_millis(config.raft.heartbeat_ms);
    settings.election_min = Duration::from_millis(config.raft.election_min_ms);
    settings.election_max = Duration::from_millis(config.raft.election_max_ms);
    // The other settings are derived from these, in the same proportions as the defaults.
    settings.quorum_loss_probe_interval = Some(settings.election_max.saturating_mul(3));
    settings.append_stall_timeout = settings.heartbeat_period.saturating_mul(8);
    settings.probe_period = settings.probe_period.max(settings.election_min);
    settings.vote_deadline = settings.vote_deadline.max(settings.election_max);
    settings.entries_per_snapshot = config.raft.keep_entries;
    settings.keep_entries = config.raft.keep_entries;
    if crate::has_test_mutant("told-late") {
        settings.announce_delay = Duration::from_millis(20);
    }
    settings.observer = observer;
    Ok(settings)
}

fn open_trace(config: &Config, whoami: &NodeIdentity) -> Result<Option<Arc<TraceFile>>, NodeError> {
    let open = |path: &PathBuf| {
        let opened = TraceFile::open(path, whoami.ordinal, Clock::SYSTEM);
        opened.map(Arc::new).map_err(|source| NodeError::File {
            action: "open the configured trace",
            file: path.clone(),
            source,
        })
    };
    config.log.trace.as_ref().map(open).transpose()
}

fn peer_guard(core: &Core) -> PeerGuard {
    let whoami = &core.whoami;
    let check_name = certificate_check(&whoami.election);
    let lookup = incarnations::incarnation_lookup(core.replica.status_watch());
    PeerGuard::new(
        tlog::b64::encode_hash(&whoami.genesis),
        whoami.ordinal,
        Incarnations::new(core.disk.incarnation.to_string(), lookup)
            .with_lost_flag(Arc::clone(&core.has_lost_directory)),
        membership::peer_check(Arc::clone(&core.disk.membership), check_name),
    )
}

fn spawn_tasks(tasks: &Tasks, core: &Arc<Core>, health: &HealthReporter) {
    let core = || Arc::clone(core);
    tasks.spawn("state", write_state::run(core()));
    tasks.spawn("cosign", rounds::run(core()));
    tasks.spawn("receipts", deliver_receipts(core()));
    tasks.spawn("publish", publish::run(core()));
    tasks.spawn("flush", publish::flush(core()));
    tasks.spawn("gossip", gossip::run(core()));
    tasks.spawn("files", deleted_files::watch(core()));
    tasks.spawn("images", images::run(core()));
    tasks.spawn("erase", erase::run(core()));
    tasks.spawn("observe", observe::run(core(), health.clone()));
    tasks.spawn("leaders", observe::watch_leaders(core()));
    tasks.spawn("judge", leader_watchdog::run(core()));
    tasks.spawn("step_down", step_down::run(core()));
    tasks.spawn("voters", voters::run(core()));
}

async fn log_failure<E: std::fmt::Display>(
    listener: &'static str,
    server_future: impl Future<Output = Result<(), E>>,
) {
    if let Err(error) = server_future.await {
        tracing::error!(listener, %error, "a listener failed");
    }
}
