//! Three replicas on RocksDB and mutual TLS, in one process on loopback.

#![allow(
    clippy::unwrap_used,
    clippy::expect_used,
    clippy::panic,
    clippy::indexing_slicing,
    clippy::print_stdout,
    reason = "a test"
)]

#[path = "links.rs"]
mod links;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use ledger::{Command, Effect, Outcome, UnixMillis, View};
use rcgen::{BasicConstraints, CertificateParams, CertifiedIssuer, IsCa, KeyPair, SanType};
use tempfile::TempDir;
use testkit::{Fixture, Night, ports};
use tokio::net::TcpListener;
use tokio::runtime::Handle;
use tokio::sync::oneshot;
use tokio::task::JoinHandle;
use tokio_stream::wrappers::TcpListenerStream;
use tonic::transport::{Certificate, Identity, Server, ServerTlsConfig};

use replica::grpc::{
    GrpcTransport, Incarnations, PeerGuard, PeerTls, RaftService, TransportConfig,
    certificate_check,
};
use replica::rocks::{RocksLog, RocksState};
use replica::{Error, PeerNode, Replica, ReplicaConfig, Role};
use store::{BootId, DataDir, Identity as Owner, Incarnation, LogDb, LogOptions};

const ELECTION: &str = "tally-2020";
const ORIGIN: &str = "tally.example/tally-2020";

/// The CA of the peers, which issues one certificate for each node.
struct PeerCa {
    ca: CertifiedIssuer<'static, KeyPair>,
}

impl PeerCa {
    fn new() -> Self {
        let mut params = CertificateParams::new(Vec::new()).unwrap();
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        let key = KeyPair::generate().unwrap();
        Self {
            ca: CertifiedIssuer::self_signed(params, key).unwrap(),
        }
    }

    fn tls_for(&self, ordinal: u64) -> PeerTls {
        let name = format!("n{ordinal}.tally.internal");
        let mut params = CertificateParams::new(vec![name]).unwrap();
        let uri = format!("tally://{ELECTION}/node/{ordinal}");
        params
            .subject_alt_names
            .push(SanType::URI(uri.try_into().unwrap()));
        let key = KeyPair::generate().unwrap();
        let certificate = params.signed_by(&key, &self.ca).unwrap();
        PeerTls {
            ca_pem: self.ca.pem().into_bytes(),
            certificate_pem: certificate.pem().into_bytes(),
            key_pem: key.serialize_pem().into_bytes(),
        }
    }
}

/// One node. Its data directory outlives its runs.
struct Node {
    ordinal: u64,
    folder: TempDir,
    tls: PeerTls,
    members: BTreeMap<u64, PeerNode>,
    genesis: String,
    running: Option<Running>,
}

struct Running {
    replica: Replica<RocksState>,
    log: Arc<LogDb>,
    stop: oneshot::Sender<()>,
    server: JoinHandle<()>,
}

fn settings(ordinal: u64) -> ReplicaConfig {
    let mut config = ReplicaConfig::new(ordinal, 77 * ordinal);
    // The machine's two cores also run other tests.
    config.heartbeat_period = Duration::from_millis(60);
    config.election_min = Duration::from_millis(240);
    config.election_max = Duration::from_millis(320);
    config.quorum_loss_probe_interval = Some(Duration::from_millis(700));
    config.append_stall_timeout = Duration::from_millis(640);
    config.entries_per_snapshot = 20;
    config.keep_entries = 20;
    config
}

impl Node {
    fn open(&self) -> (Arc<LogDb>, RocksState) {
        let directory = DataDir::lock(self.folder.path()).unwrap();
        let owner = directory_owner(self.ordinal, &self.genesis);
        let found = directory
            .check_identity(&owner.genesis, &owner.origin, owner.ordinal)
            .unwrap();
        if found.is_none() {
            directory.write_identity(&owner).unwrap();
        }
        let options = LogOptions {
            boot: BootId::current().unwrap(),
            observer: Arc::new(()),
        };
        let log = LogDb::open(&directory, &owner, options).unwrap();
        let state = RocksState::open(&directory).unwrap();
        (Arc::new(log), state)
    }

    async fn start(&mut self) {
        let (log, state) = self.open();
        let config = TransportConfig {
            genesis: self.genesis.clone(),
            own_ordinal: self.ordinal,
            incarnation: incarnation_text(self.ordinal),
            tls: self.tls.clone(),
        };
        let transport = GrpcTransport::new(config, Handle::current()).unwrap();
        let replica = Replica::start(
            settings(self.ordinal),
            Arc::new(RocksLog::new(Arc::clone(&log))),
            Arc::new(state),
            Arc::new(transport),
        )
        .await
        .unwrap();
        let guard = PeerGuard::new(
            self.genesis.clone(),
            self.ordinal,
            Incarnations::new(
                incarnation_text(self.ordinal),
                Arc::new(|other| Some(incarnation_text(other))),
            ),
            certificate_check(ELECTION),
        );
        let service = RaftService::new(replica.inbound(), guard);
        let listener = TcpListener::bind(&self.members[&self.ordinal].peer_address)
            .await
            .unwrap();
        let (stop, stopped) = oneshot::channel::<()>();
        let serving = with_mutual_tls(replica::grpc::server(), &self.tls)
            .add_service(service.links_server())
            .add_service(service.into_server())
            .serve_with_incoming_shutdown(TcpListenerStream::new(listener), async {
                drop(stopped.await);
            });
        let server = tokio::spawn(async move { serving.await.unwrap() });
        self.running = Some(Running {
            replica,
            log,
            stop,
            server,
        });
    }

    /// Stops the node in the middle of its work: its connections close at once, and leadership is
    /// not transferred.
    async fn kill(&mut self) {
        let running = self.running.take().unwrap();
        drop(running.stop);
        running.server.abort();
        let _ = running.server.await;
        running.replica.shutdown().await;
        running.log.close().unwrap();
        drop(running.replica);
        drop(running.log);
        self.wait_for_the_lock().await;
    }

    /// The directory stays locked until the last task of the node has ended.
    async fn wait_for_the_lock(&self) {
        let deadline = Instant::now() + Duration::from_secs(20);
        while DataDir::lock(self.folder.path()).is_err() {
            assert!(Instant::now() < deadline, "node {} stays", self.ordinal);
            tokio::task::yield_now().await;
        }
    }

    fn replica(&self) -> &Replica<RocksState> {
        &self.running.as_ref().unwrap().replica
    }
}

/// The server of a node with these credentials, which requires a certificate from its callers.
fn with_mutual_tls(server: Server, tls: &PeerTls) -> Server {
    let identity = Identity::from_pem(&tls.certificate_pem, &tls.key_pem);
    let tls = ServerTlsConfig::new()
        .identity(identity)
        .client_ca_root(Certificate::from_pem(&tls.ca_pem));
    server.tls_config(tls).unwrap()
}

fn incarnation(ordinal: u64) -> Incarnation {
    let mut incarnation = [0; 16];
    incarnation[..8].copy_from_slice(&ordinal.to_be_bytes());
    Incarnation::from_bytes(incarnation)
}

fn incarnation_text(ordinal: u64) -> String {
    incarnation(ordinal).to_string()
}

fn directory_owner(ordinal: u64, genesis: &str) -> Owner {
    Owner {
        genesis: genesis.to_owned(),
        origin: ORIGIN.to_owned(),
        ordinal,
        incarnation: incarnation(ordinal),
    }
}

fn make_nodes(genesis: &str) -> Vec<Node> {
    let peer_ca = PeerCa::new();
    let mut members = BTreeMap::new();
    for (ordinal, address) in (1..).zip(ports::reserve(3).unwrap()) {
        let node = PeerNode {
            name: format!("n{ordinal}"),
            peer_address: address.to_string(),
            api_address: format!("127.0.0.1:{}", 9000 + ordinal),
            incarnation: incarnation_text(ordinal),
        };
        members.insert(ordinal, node);
    }
    (1..=3)
        .map(|ordinal| Node {
            ordinal,
            folder: tempfile::tempdir().unwrap(),
            tls: peer_ca.tls_for(ordinal),
            members: members.clone(),
            genesis: genesis.to_owned(),
            running: None,
        })
        .collect()
}

/// Proposes to the current leader until it answers.
async fn propose(nodes: &[Node], command: &Command) -> (u64, Outcome) {
    let mut leader_hint: Option<u64> = None;
    let deadline = Instant::now() + Duration::from_secs(30);
    loop {
        for node in nodes.iter().filter(|node| node.running.is_some()) {
            if leader_hint.is_some_and(|ordinal| ordinal != node.ordinal) {
                continue;
            }
            match node.replica().propose(command.clone()).await {
                Ok(outcome) => return (node.ordinal, outcome),
                Err(Error::NotLeader { hint }) => leader_hint = hint,
                Err(Error::Unavailable { .. }) => leader_hint = None,
                Err(error) => panic!("{error}"),
            }
        }
        let is_running = |ordinal| {
            let running = |node: &Node| node.ordinal == ordinal && node.running.is_some();
            nodes.iter().any(running)
        };
        leader_hint = leader_hint.filter(|ordinal| is_running(*ordinal));
        assert!(Instant::now() < deadline, "no node leads");
        tokio::task::yield_now().await;
    }
}

async fn wait_until_caught_up(node: &Node, tree_size: u64) {
    let mut watch = node.replica().flushed_size_watch();
    let reached = watch.wait_for(|size| *size >= tree_size);
    tokio::time::timeout(Duration::from_mins(1), reached)
        .await
        .unwrap_or_else(|_| {
            panic!(
                "node {} does not catch up: {:?}",
                node.ordinal,
                node.replica().status()
            )
        })
        .unwrap();
}

fn tree_head(node: &Node) -> (u64, tlog::Hash) {
    node.replica().state().read_snapshot(|tables| {
        let view = View::new(tables);
        (view.tree_size().unwrap().get(), view.root().unwrap())
    })
}

/// The cluster elects a leader, records reports, loses its leader and continues within a second or
/// so. The lost node returns with a snapshot, because the log no longer goes back to where that
/// node stopped.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_cluster_outlives_its_leader_and_brings_it_back_by_snapshot() {
    let fixture = Fixture::new(Night::small(80), 3, 1);
    let genesis = tlog::b64::encode_hash(&fixture.genesis());
    let mut nodes = make_nodes(&genesis);
    let manifest_command = found_cluster(&mut nodes, &fixture).await;

    let mut reports = fixture.night.reports.iter().map(|report| {
        let note = fixture.first_report_note(report);
        Command::note(UnixMillis::new(2), note.bytes())
    });
    let mut leader = 0;
    for command in reports.by_ref().take(10) {
        let (answered_by, outcome) = propose(&nodes, &command).await;
        assert!(outcome.leaf().is_some(), "{outcome:?}");
        leader = answered_by;
    }
    nodes[usize::try_from(leader - 1).unwrap()].kill().await;
    let killed_at = Instant::now();
    for (count, command) in reports.enumerate() {
        let (answered_by, outcome) = propose(&nodes, &command).await;
        assert!(outcome.leaf().is_some(), "{outcome:?}");
        if count == 0 {
            assert_ne!(answered_by, leader);
            println!(
                "first outcome {} ms after the leader went",
                killed_at.elapsed().as_millis()
            );
        }
    }
    wait_until_purged(&nodes, 20, &manifest_command).await;
    let size = 81;
    nodes[usize::try_from(leader - 1).unwrap()].start().await;
    for node in &nodes {
        wait_until_caught_up(node, size).await;
        assert_eq!(tree_head(node), tree_head(&nodes[0]));
    }
    // No log has the entries that it lacks any more, so it must have got a snapshot. Its status
    // shows that a moment later.
    let restarted = nodes[usize::try_from(leader - 1).unwrap()].replica();
    let installed = restarted.wait_for_status(|status| status.snapshot_index > Some(20));
    tokio::time::timeout(Duration::from_secs(20), installed)
        .await
        .unwrap_or_else(|_| panic!("no snapshot arrived: {:?}", restarted.status()));

    check_hand_over(&nodes).await;
    for node in &mut nodes {
        node.kill().await;
    }
}

/// Starts the nodes, creates the cluster once, and founds the election in it.
async fn found_cluster(nodes: &mut [Node], fixture: &Fixture) -> Command {
    for node in &mut *nodes {
        node.start().await;
    }
    let members = nodes[0].members.clone();
    let first = nodes[0].replica();
    first.initialize(members.clone()).await.unwrap();
    assert!(first.initialize(members).await.is_err(), "founded twice");
    let manifest = fixture.manifest_note.bytes().to_vec();
    let manifest_command = Command::manifest(UnixMillis::new(1), manifest, fixture.files.clone());
    let (_, outcome) = propose(nodes, &manifest_command).await;
    assert!(outcome.effect() == Some(Effect::Applied), "{outcome:?}");
    manifest_command
}

/// Waits until the leader's log no longer goes back to `index`. A leader purges after a snapshot,
/// and only when entries arrive, so the founding command is proposed repeatedly, to no effect.
async fn wait_until_purged(nodes: &[Node], index: u64, manifest_command: &Command) {
    let deadline = Instant::now() + Duration::from_mins(1);
    loop {
        let (leader, outcome) = propose(nodes, manifest_command).await;
        assert!(
            outcome.effect() == Some(Effect::AlreadyRecorded),
            "{outcome:?}"
        );
        let leads = |node: &&Node| node.ordinal == leader;
        let status = nodes.iter().find(leads).unwrap().replica().status();
        if status.purged_index > Some(index) {
            return;
        }
        assert!(Instant::now() < deadline, "nothing is purged: {status:?}");
    }
}

async fn check_hand_over(nodes: &[Node]) {
    let leads = |node: &&Node| node.replica().status().role == Role::Leader;
    let leader = nodes.iter().find(leads).unwrap();
    leader.replica().linearize_read().await.unwrap();
    let started = Instant::now();
    leader.replica().transfer_leadership().await.unwrap();
    println!("handed over in {} ms", started.elapsed().as_millis());
    assert_ne!(leader.replica().status().role, Role::Leader);
    assert!(matches!(
        leader.replica().linearize_read().await,
        Err(Error::NotLeader { .. })
    ));
}
