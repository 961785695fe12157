//! Opens the files and databases of a node, in the order in which mistakes are easiest to explain: first the
//! directory's identity, then the cosigner's memory, then the databases, then the consistency of their content. A state
//! that the log cannot rebuild is fetched from another member later, when the network is available.

use std::sync::Arc;
use std::time::Duration;

use crate::telemetry::Metrics;
use futures::future::join_all;
use ledger::{InvariantError, RuleLevel, View};
use proto::raft::{GossipRequest, GossipResponse};
use replica::grpc::GrpcTransport;
use replica::rocks::{RocksLog, RocksState};
use replica::{Error, PeerNode, Replica, ReplicaConfig, fetch_missing_state};
use store::{BootId, DataDir, HashedFiles, Identity, Incarnation, LogDb, LogObserver, LogOptions};
use tlog::{TreeSize, UnixSeconds, b64};
use tokio::runtime::Handle;
use tokio::time::Instant;

use crate::config::Config;
use crate::cosigning::active_manifest::ActiveManifests;
use crate::cosigning::checkpoints::Checkpoints;
use crate::cosigning::cosigner::Cosigner;
use crate::cosigning::stale_directory::{self, StaleEvidence};
use crate::directory::log_replaced::LogReplacedMark;
use crate::directory::membership::DirectoryMembership;
use crate::directory::migrations;
use crate::identity::keys::NodeKeys;
use crate::identity::whoami::{self, NodeIdentity, PublicKeys};
use crate::orders::allowed_builds::{AllowedBuilds, SignedBuildFreeze};
use crate::orders::authorization::signed_by_admin;
use crate::process::fatal_error::FatalError;
use crate::process::node_error::NodeError;
use crate::process::random;
use crate::submission::RecoveryGate;

#[derive(Debug)]
pub(crate) struct Disk {
    pub(crate) directory: DataDir,
    /// Whether the directory takes part in the cluster.
    pub(crate) membership: Arc<DirectoryMembership>,
    pub(crate) log_replaced: LogReplacedMark,
    /// Keeps new notes out of a recovered log until the lost ones are back.
    pub(crate) recovery_gate: RecoveryGate,
    /// The freeze that limits which builds may take part.
    pub(crate) allowed_builds: AllowedBuilds,
    pub(crate) log: Arc<LogDb>,
    pub(crate) state: Arc<RocksState>,
    pub(crate) public_keys: PublicKeys,
    pub(crate) cosigner: Cosigner,
    pub(crate) checkpoints: Checkpoints,
    pub(crate) images: HashedFiles,
    pub(crate) log_key: tlog::SignerKey,
    /// The random id of this data directory.
    pub(crate) incarnation: Incarnation,
    /// The error that ends the node. The log needs it before there is a [`Core`](crate::Core).
    pub(crate) fatal_error: Arc<FatalError>,
}

/// Opens the data directory, and refuses one of another node.
pub(crate) fn open_disk(
    config: &Config,
    whoami: &NodeIdentity,
    keys: NodeKeys,
    metrics: &Arc<Metrics>,
) -> Result<Disk, NodeError> {
    let directory = DataDir::lock(&config.data_dir)?;
    let genesis = b64::encode_hash(&whoami.genesis);
    let stored_identity =
        directory.check_identity(&genesis, whoami.origin.as_str(), whoami.ordinal)?;
    let rule_level = RuleLevel::new(directory.rule_level()?);
    if rule_level > RuleLevel::NEWEST {
        return Err(NodeError::Identity {
            what: format!(
                "the cluster uses rule level {rule_level}, and this release supports only up to {}",
                RuleLevel::NEWEST
            ),
            advice: "install the release that the other nodes run",
        });
    }
    let public_keys = PublicKeys {
        log_key: keys.log.verifier().clone(),
        cosigner: keys.cosigner.verifier().clone(),
    };
    // The cosigner's memory is written before the identity, so a directory with an owner always has one.
    let state_file = directory.file("cosigner.state");
    let files = (state_file, directory.file("cosigning.stopped"));
    let cosigner = Cosigner::open(keys.cosigner, keys.origin, files, stored_identity.is_none())?;
    let identity = match stored_identity {
        Some(identity) => identity,
        None => write_identity(&directory, whoami, genesis)?,
    };
    let membership = Arc::new(DirectoryMembership::open(directory.file("admitted"))?);
    let log_replaced = LogReplacedMark::open(directory.file("retired"))?;
    let recovery_gate = RecoveryGate::open(directory.file("lost-notes"))?;
    let allowed_builds = AllowedBuilds::open(directory.file("freeze"))?;
    let fatal = Arc::new(FatalError::default());
    let monitor = Arc::new(LogMonitor {
        metrics: Arc::clone(metrics),
        fatal: Arc::clone(&fatal),
    });
    let (state, log) =
        open_databases(config, whoami, &public_keys, &directory, &identity, monitor)?;
    let file = directory.root().join("checkpoints.log");
    let checkpoints = Checkpoints::open(&file).map_err(|source| NodeError::File {
        action: "open the published checkpoints",
        file,
        source,
    })?;
    Ok(Disk {
        images: HashedFiles::open(&directory, "images")?,
        directory,
        membership,
        log_replaced,
        recovery_gate,
        allowed_builds,
        log: Arc::new(log),
        state: Arc::new(state),
        public_keys,
        cosigner,
        checkpoints,
        log_key: keys.log,
        incarnation: identity.incarnation,
        fatal_error: fatal,
    })
}

/// Opens both databases. If the log is damaged, the start fails. The state can be computed from the log, so a damaged
/// state is set aside and rebuilt. If the log no longer reaches back to its first entry, the state comes from another
/// member ([`restore_state`]).
fn open_databases(
    config: &Config,
    whoami: &NodeIdentity,
    public_keys: &PublicKeys,
    directory: &DataDir,
    identity: &Identity,
    monitor: Arc<LogMonitor>,
) -> Result<(RocksState, LogDb), NodeError> {
    let open_state = || -> Result<RocksState, NodeError> {
        let state = RocksState::open(directory)?;
        migrations::check_headquarters(&state).map_err(NodeError::UnreadableState)?;
        check_state(config, whoami, public_keys, &state)?;
        Ok(state)
    };
    let result = open_state();
    let metrics = Arc::clone(&monitor.metrics);
    let options = LogOptions {
        boot: BootId::current()?,
        observer: monitor,
    };
    let log = LogDb::open(directory, identity, options)?;
    let state = match result {
        Err(damage) if is_rebuildable(&damage) => {
            let moved_to = directory.set_state_aside()?;
            tracing::error!(reason = %damage, kept = %moved_to.display(), "the state was damaged and is being rebuilt");
            open_state()?
        }
        result => result?,
    };
    metrics.states_set_aside.set(directory.set_aside_count()?);
    Ok((state, log))
}

/// Whether the state is damaged and can be rebuilt. The log has already been checked completely. A state that is
/// readable but inconsistent is different: something was computed wrongly, and rebuilding the state would hide that.
fn is_rebuildable(damage: &NodeError) -> bool {
    matches!(
        damage,
        NodeError::Directory(store::Error::Damaged { .. }) | NodeError::UnreadableState(_)
    ) && !damage.is_disk_error()
}

/// How long this node tries to get data from the other members before it gives up, and the pause between two attempts.
const RETRY_TIMEOUT: Duration = Duration::from_mins(1);
const RETRY_PAUSE: Duration = Duration::from_millis(500);

/// How long another member may take to answer at the start.
const MEMBER_TIMEOUT: Duration = Duration::from_secs(2);

/// Fetches from another member the state that the log can no longer rebuild, and checks its consistency. Most starts do
/// not need this.
pub(crate) async fn restore_state(
    config: &Config,
    whoami: &NodeIdentity,
    settings: &ReplicaConfig,
    disk: &Disk,
    transport: &GrpcTransport,
) -> Result<(), NodeError> {
    let log = RocksLog::new(Arc::clone(&disk.log));
    let deadline = Instant::now() + RETRY_TIMEOUT;
    loop {
        match fetch_missing_state(settings, &log, &disk.state, transport).await {
            Ok(None) => return Ok(()),
            Ok(Some(_)) => return check_state(config, whoami, &disk.public_keys, &disk.state),
            Err(Error::Unavailable { .. }) if Instant::now() < deadline => {
                tokio::time::sleep(RETRY_PAUSE).await;
            }
            Err(Error::Unavailable { .. }) => return Err(NodeError::NoSnapshot(RETRY_TIMEOUT)),
            Err(Error::Invalid { what: reason }) => {
                let directory = config.data_dir.clone();
                return Err(NodeError::Broken { directory, reason });
            }
            Err(error) => return Err(NodeError::Replica(error.to_string())),
        }
    }
}

/// Checks whether this directory and this build may take part. The other members know if the directory is an old copy,
/// and this node may have been stopped when a freeze was set or lifted.
pub(crate) async fn check_with_members(
    whoami: &NodeIdentity,
    disk: &Disk,
    transport: &GrpcTransport,
    now: UnixSeconds,
) -> Result<(), NodeError> {
    let log = RocksLog::new(Arc::clone(&disk.log));
    let peers = replica::other_members(&log, whoami.ordinal);
    let peers = peers.map_err(|error| NodeError::Replica(error.to_string()))?;
    let peers = peers.into_iter().flatten();
    let calls = peers
        .map(async |(peer, node)| Some((peer, fetch_gossip(peer, node, transport, now).await?)));
    let answers: Vec<_> = join_all(calls).await.into_iter().flatten().collect();
    for (peer, answer) in &answers {
        check_release(*peer, RuleLevel::new(answer.rule_level))?;
    }
    let mut unconfirmed_error = None;
    for (peer, answer) in &answers {
        match stale_directory::detect(disk, *peer, answer) {
            Some(StaleEvidence::OwnSignature(reason)) => {
                return Err(disk.membership.exclude(&reason));
            }
            Some(StaleEvidence::Unproven(error)) => unconfirmed_error = Some(error),
            None => {}
        }
    }
    unconfirmed_error.map_or(Ok(()), Err)?;
    for (_, answer) in answers {
        if let Ok(signed) = SignedBuildFreeze::parse(&answer.freeze) {
            let view = View::new(&*disk.state);
            let is_authentic = signed_by_admin(&view, &signed.note);
            if is_authentic.map_err(NodeError::UnreadableState)? {
                disk.allowed_builds.save(signed)?;
            }
        }
        disk.allowed_builds.mark_up_to_date();
    }
    disk.allowed_builds.check_build(crate::build_name())
}

/// Refuses to join a member that is too old. The cluster goes on with the old nodes.
fn check_release(peer: u64, level: RuleLevel) -> Result<(), NodeError> {
    if level >= RuleLevel::OLDEST_PEER {
        return Ok(());
    }
    Err(NodeError::Identity {
        what: format!("node {peer} runs a release before 1.3.0"),
        advice: "upgrade every node to 1.3.0 first, or stop all nodes and then upgrade them",
    })
}

/// `None` if the member does not answer.
async fn fetch_gossip(
    peer: u64,
    node: PeerNode,
    transport: &GrpcTransport,
    now: UnixSeconds,
) -> Option<GossipResponse> {
    let mut client = transport.peer_client(peer, &node).ok()?;
    let request = GossipRequest {
        clock_unix_seconds: now.get(),
        work: true,
        rule_level: RuleLevel::NEWEST.get(),
        ..GossipRequest::default()
    };
    let answer = tokio::time::timeout(MEMBER_TIMEOUT, client.gossip(request)).await;
    transport.check_answer(peer, &node, answer.ok()?).ok()
}

/// Starts consensus on its own runtime. If a power failure has torn the log, it waits for the other members.
pub(crate) async fn start_replica(
    consensus: &Handle,
    settings: ReplicaConfig,
    log: Arc<RocksLog>,
    state: Arc<RocksState>,
    transport: &Arc<GrpcTransport>,
) -> Result<Replica<RocksState>, NodeError> {
    let deadline = Instant::now() + RETRY_TIMEOUT;
    loop {
        let settings = settings.clone();
        let log = Arc::clone(&log);
        let state = Arc::clone(&state);
        let transport = Arc::clone(transport);
        let start_task = consensus.spawn(replica::rocks::start(settings, log, state, transport));
        match start_task.await {
            Ok(Ok(replica)) => return Ok(replica),
            Ok(Err(Error::Unavailable { .. })) if Instant::now() < deadline => {
                tokio::time::sleep(RETRY_PAUSE).await;
            }
            Ok(Err(Error::Unavailable { .. })) => return Err(NodeError::TornLog(RETRY_TIMEOUT)),
            Ok(Err(error)) => return Err(NodeError::Replica(error.to_string())),
            Err(error) => return Err(NodeError::Replica(error.to_string())),
        }
    }
}

fn write_identity(
    directory: &DataDir,
    whoami: &NodeIdentity,
    genesis: String,
) -> Result<Identity, NodeError> {
    let identity = Identity {
        genesis,
        origin: whoami.origin.to_string(),
        ordinal: whoami.ordinal,
        incarnation: Incarnation::from_bytes(random()?),
    };
    directory.write_identity(&identity)?;
    tracing::info!(directory = %directory.root().display(), "a new data directory");
    Ok(identity)
}

/// Checks that the state is consistent, and that its manifest, if there is one, names this node.
fn check_state(
    config: &Config,
    whoami: &NodeIdentity,
    keys: &PublicKeys,
    state: &RocksState,
) -> Result<(), NodeError> {
    let broken_error = |reason: String| NodeError::Broken {
        directory: config.data_dir.clone(),
        reason,
    };
    let database = state.database();
    let was_checked = database.has_passed_check();
    let checked = if was_checked {
        // Results that this node has computed itself are not computed again.
        ledger::check_results(state)
    } else {
        ledger::check(state)
    };
    match checked {
        Ok(()) if was_checked => {}
        Ok(()) => database.set_check_passed()?,
        Err(InvariantError::Fault(fault)) => return Err(NodeError::UnreadableState(fault)),
        Err(error @ (InvariantError::Row { .. } | InvariantError::Replay(_))) => {
            return Err(broken_error(error.to_string()));
        }
    }
    let view = View::new(state);
    let size = view.tree_size().map_err(NodeError::UnreadableState)?;
    if size == TreeSize::ZERO {
        return Ok(());
    }
    let active = ActiveManifests::default().at_size(&view, size);
    match active.map_err(NodeError::UnreadableState)? {
        // A recovery was interrupted. The directory has this node's origin, but the leaves so far come from the
        // previous log, whose manifest has no line for this node.
        Some(active) if active.manifest.origin != whoami.origin => Ok(()),
        Some(active) => whoami::check_manifest_entry(whoami, keys, &active.manifest),
        None => Err(broken_error("there are leaves and no manifest".to_owned())),
    }
}

/// Passes the log writer's fsync times to the metrics, and ends the node when the writer stops. Consensus may be
/// waiting for nothing at that moment, and would not notice.
struct LogMonitor {
    metrics: Arc<Metrics>,
    fatal: Arc<FatalError>,
}

impl LogObserver for LogMonitor {
    fn on_group_written(&self, group: &store::GroupCommit) {
        let duration = group.write_duration;
        self.metrics.log_fsync_duration.observe(duration);
    }

    fn on_stopped(&self, reason: &str) {
        tracing::error!(reason, "the log can no longer be written");
        self.fatal.set(NodeError::Disk(reason.to_owned()));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn check_release_refuses_a_member_before_1_3_0_with_the_step_to_take() {
        // Releases without rule levels send no such field, which reads as 0.
        for level in 0..4 {
            let error = check_release(2, RuleLevel::new(level)).unwrap_err();
            let NodeError::Identity { what, advice } = error else {
                panic!("{error}");
            };
            assert_eq!(what, "node 2 runs a release before 1.3.0");
            assert!(advice.starts_with("upgrade every node to 1.3.0 first"));
        }
        for level in 4..=RuleLevel::NEWEST.get() + 1 {
            assert!(check_release(2, RuleLevel::new(level)).is_ok());
        }
    }
}
