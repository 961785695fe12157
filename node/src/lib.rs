//! The tally node: one process of a cluster that records signed reports and hands out receipts.
//!
//! ```text
//!  chairs ─► front ─► grpc, http ─► submission ─► replica ─► ledger, on every node
//!                                    │   └► peers (forwarded once)    │ applied
//!                                receipts ◄─ checkpoints ◄─ cosigning ◄─ a majority's cosigners
//! ```
//! [`RunningNode::start`] opens everything in an order in which the likeliest failures come first.
//! [`RunningNode::stop`] hands over leadership and closes everything in reverse. `ledger` decides what a submission
//! means, `replica` makes the nodes agree, and `receipt` defines receipts. This crate connects them to sockets, clocks
//! and files.
//!
//! All parts of a running node share `Core`. Each folder is one part.

mod cache_headers;
mod cluster;
pub mod config;
mod consensus;
pub mod cosigning;
mod directory;
mod figures;
mod front;
mod grpc;
mod headquarters;
mod http;
mod identity;
mod operations;
mod orders;
pub mod process;
pub mod start;
mod submission;
pub mod telemetry;

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering};
use std::time::{Duration, Instant};

use crate::telemetry::Metrics;
use futures::future::BoxFuture;
use ledger::{Fault, View};
use parking_lot::{Mutex, MutexGuard};
use replica::Role;
use replica::rocks::{RocksState, TablesSnapshot};
use tlog::witness::gossip::{Gossip, MajorityStatus};
use tlog::{TreeSize, UnixSeconds};
use tokio::sync::Semaphore;
use tokio_util::sync::CancellationToken;

use crate::cluster::bundles::Throttle;
use crate::config::Config;
use crate::consensus::peer_calls::PeerCalls;
use crate::cosigning::active_manifest::{ActiveManifest, ActiveManifests};
use crate::cosigning::completions::CompletionTracker;
use crate::cosigning::evidence::Evidence;
use crate::cosigning::snapshot_check::SnapshotCheck;
use crate::cosigning::stale_directory::PeerRecords;
use crate::cosigning::stop::{CosigningStop, StopKind};
use crate::directory::open::Disk;
use crate::front::Admission;
use crate::front::request_id::RequestIds;
use crate::http::ApiState;
use crate::identity::whoami::NodeIdentity;
use crate::operations::observations::Observations;
use crate::operations::recent_answers::RecentAnswers;
use crate::operations::self_test::SelfTester;
use crate::orders::authorization::SeenOrders;
use crate::process::blocking::{self, Interrupted};
use crate::process::clock::Clock;
use crate::process::disk_permits::DiskPermits;
use crate::process::fatal_error::FatalError;
use crate::process::node_error::error_chain;
use crate::submission::{AwaitedReceipts, NextBatch};

pub use process::node_error::NodeError;
pub use start::{RunningNode, check};

/// Whether a test started this process with the named bug. Release builds have no such bugs. Faults in consensus
/// and disks are injected by the simulation instead.
fn has_test_mutant(name: &str) -> bool {
    cfg!(debug_assertions) && std::env::var("TALLY_MUTANT").is_ok_and(|value| value == name)
}

/// The build that may or may not take part: [`files::VERSION`], or another name if a test asks for a node of another build.
fn build_name() -> &'static str {
    if has_test_mutant("other-build") {
        "other-build"
    } else {
        files::VERSION
    }
}

pub(crate) type Replica = replica::Replica<RocksState>;

/// The state that all parts of a running node share.
#[derive(Debug)]
pub(crate) struct Core {
    pub(crate) whoami: NodeIdentity,
    pub(crate) config: Config,
    /// Other web servers that serve this election's pages.
    pub(crate) page_origins: Vec<String>,
    pub(crate) clock: Clock,
    pub(crate) metrics: Arc<Metrics>,
    pub(crate) admission: Admission,
    pub(crate) api: ApiState,
    pub(crate) replica: Replica,
    pub(crate) disk: Disk,
    /// The files that prove that two views of this log were signed.
    pub(crate) evidence: Evidence,
    pub(crate) manifests: ActiveManifests,
    pub(crate) snapshot_check: SnapshotCheck,
    pub(crate) peer_calls: PeerCalls,
    /// What the other nodes have signed and stored, to detect an old copy of a data directory.
    pub(crate) peer_records: PeerRecords,
    /// When this process started, in Unix milliseconds: tells its runs apart.
    pub(crate) run_id: u64,
    pub(crate) request_ids: RequestIds,
    /// How far apart the machines are: the configured heartbeat as a multiple of the default one, and at least 1.
    pub(crate) latency_factor: u64,
    /// The rule level that a release must know to use this data directory, as far as this run has written it to disk.
    pub(crate) required_rule_level: AtomicU32,
    pub(crate) seen_orders: SeenOrders,
    /// Commands that wait to be proposed.
    pub(crate) next_batch: NextBatch,
    pub(crate) awaited_receipts: AwaitedReceipts,
    pub(crate) recent_answers: RecentAnswers,
    pub(crate) self_tester: SelfTester,
    pub(crate) bundle_throttle: Throttle,
    /// Cancelled when the node begins to stop: streams end, and submissions are refused.
    pub(crate) shutdown: CancellationToken,
    /// The error that ends the node, set once.
    pub(crate) fatal_error: Arc<FatalError>,
    /// Whether other members expect an earlier data directory of this node.
    pub(crate) has_lost_directory: Arc<AtomicBool>,
    /// Lets one request to cosign at a time wait for the disk.
    pub(crate) signing_permit: DiskPermits,
    /// Limits the threads that read and write photographs.
    pub(crate) image_permits: DiskPermits,
    /// Limits concurrent reads for the public.
    low_priority_reads: Semaphore,
    /// Limits concurrent reads for chairs and desks, so that many public readers cannot delay them.
    high_priority_reads: Semaphore,
    started: Instant,
    gossip: Mutex<Gossip>,
    observations: Mutex<Observations>,
    /// Whether a manifest of this node's own origin has been active. It never becomes false again.
    has_own_origin: AtomicBool,
    /// Which nodes need not be sent the newest checkpoint at once.
    pub(crate) peer_completions: CompletionTracker,
}

/// Concurrent reads for each kind of caller: a quarter of the threads that may block (`READER_THREADS` in `main.rs`), and at
/// most two for each core of a small machine.
const CONCURRENT_READS: usize = 4;

/// Threads for photographs. Other nodes send them on the runtime of consensus, which has eight threads that may block.
const IMAGE_THREADS: usize = 3;

/// Which queue a read waits in. It has no effect on what the caller may see.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum ReadPriority {
    /// A submission in progress, or the node itself.
    Immediate,
    /// A chair's page, a receipt or a desk.
    High,
    /// Any other caller.
    Low,
}

#[derive(Debug, thiserror::Error)]
pub(crate) enum ReadError {
    /// The state is damaged; the node ends.
    #[error(transparent)]
    Fault(#[from] Fault),
    /// The reading thread panicked, or the node is shutting down.
    #[error("the read was interrupted")]
    Interrupted,
}

impl Core {
    pub(crate) fn new(
        whoami: NodeIdentity,
        config: &Config,
        metrics: Arc<Metrics>,
        disk: Disk,
        replica: Replica,
        peers: PeerCalls,
    ) -> Self {
        let folder = disk.directory.root().join("evidence");
        let evidence = Evidence::new(folder, metrics.split_view_evidence.clone());
        let gossip = Gossip::new(whoami.ordinal, whoami.origin.clone());
        let clock = Clock::SYSTEM;
        let run_id = clock.millis().get();
        Self {
            config: config.clone(),
            page_origins: [config.api.pages.clone(), config.local_page_origins()].concat(),
            run_id,
            request_ids: RequestIds::new(&whoami.id, run_id),
            clock,
            admission: Admission::new(config.limits, Arc::clone(&metrics)),
            metrics,
            api: ApiState::default(),
            // All reports on the disk were checked when it was opened.
            snapshot_check: SnapshotCheck::new(replica.state()),
            replica,
            evidence,
            manifests: ActiveManifests::default(),
            peer_calls: peers,
            peer_records: PeerRecords::default(),
            latency_factor: (config.raft.heartbeat_ms / config::Raft::default().heartbeat_ms)
                .max(1),
            required_rule_level: AtomicU32::new(0),
            seen_orders: SeenOrders::default(),
            next_batch: NextBatch::default(),
            awaited_receipts: AwaitedReceipts::default(),
            recent_answers: RecentAnswers::default(),
            self_tester: SelfTester::default(),
            bundle_throttle: Throttle::new(),
            shutdown: CancellationToken::new(),
            fatal_error: Arc::clone(&disk.fatal_error),
            has_lost_directory: Arc::default(),
            disk,
            signing_permit: DiskPermits::new(1),
            image_permits: DiskPermits::new(IMAGE_THREADS),
            low_priority_reads: Semaphore::new(CONCURRENT_READS),
            high_priority_reads: Semaphore::new(CONCURRENT_READS),
            started: Instant::now(),
            gossip: Mutex::new(gossip),
            observations: Mutex::default(),
            has_own_origin: AtomicBool::new(false),
            peer_completions: CompletionTracker::default(),
            whoami,
        }
    }

    /// Ends the node because a small file could not be made durable. After a failed fsync, the kernel does not say
    /// what it did with the pages. A failure of the log also ends the node.
    pub(crate) fn fail_on_disk_error(&self, error: &dyn std::error::Error) {
        self.fatal_error.set(NodeError::Disk(error_chain(error)));
    }

    /// Why consensus has stopped. A disk failure is reported as such, because the operator must act on it.
    pub(crate) fn consensus_stop_reason(&self, error: &replica::Error) -> NodeError {
        if let Some(reason) = self.disk.log.stop_reason() {
            return NodeError::Disk(reason);
        }
        if self.replica.storage_failed() {
            return NodeError::Disk(error.to_string());
        }
        NodeError::Replica(error.to_string())
    }

    /// Returns once consensus, the state machine and the database have each answered.
    pub(crate) async fn ping(self: &Arc<Self>) -> Result<(), NodeError> {
        let result = self.replica.ping().await;
        result.map_err(|error| self.consensus_stop_reason(&error))?;
        let read = self.read(|_, view| view.tree_size()).await;
        read.map(drop)
            .map_err(|error| NodeError::Replica(error.to_string()))
    }

    /// Does `work` on a thread that may block.
    pub(crate) async fn run_blocking<T: Send + 'static>(
        self: &Arc<Self>,
        work: impl FnOnce(&Self) -> T + Send + 'static,
    ) -> Result<T, Interrupted> {
        let core = Arc::clone(self);
        blocking::run(move || work(&core)).await
    }

    /// Reads one consistent state on a thread that may block.
    pub(crate) fn read<T: Send + 'static>(
        self: &Arc<Self>,
        work: impl FnOnce(&Self, &View<'_, TablesSnapshot<'_>>) -> Result<T, Fault> + Send + 'static,
    ) -> BoxFuture<'static, Result<T, ReadError>> {
        self.read_with(ReadPriority::Immediate, work)
    }

    /// Like [`Self::read`], for a public caller. It waits until one of the threads for callers is free, so that many
    /// queries cannot take the threads that submissions need.
    pub(crate) fn read_low_priority<T: Send + 'static>(
        self: &Arc<Self>,
        work: impl FnOnce(&Self, &View<'_, TablesSnapshot<'_>>) -> Result<T, Fault> + Send + 'static,
    ) -> BoxFuture<'static, Result<T, ReadError>> {
        self.read_with(ReadPriority::Low, work)
    }

    /// Reads for any kind of caller. The future is boxed: otherwise the compiler analyses its contents, down to the
    /// last field of consensus, for each method that awaits it. That was half of this crate's compile time.
    pub(crate) fn read_with<T: Send + 'static>(
        self: &Arc<Self>,
        priority: ReadPriority,
        work: impl FnOnce(&Self, &View<'_, TablesSnapshot<'_>>) -> Result<T, Fault> + Send + 'static,
    ) -> BoxFuture<'static, Result<T, ReadError>> {
        self.read_tables(priority, move |core, tables| work(core, &View::new(tables)))
    }

    /// Like [`Self::read_with`], for callers that also read tables outside the ledger.
    pub(crate) fn read_tables<T: Send + 'static>(
        self: &Arc<Self>,
        priority: ReadPriority,
        work: impl FnOnce(&Self, &TablesSnapshot<'_>) -> Result<T, Fault> + Send + 'static,
    ) -> BoxFuture<'static, Result<T, ReadError>> {
        let core = Arc::clone(self);
        Box::pin(async move {
            // The semaphores are never closed, so every waiting caller gets a turn. Admission limits how many wait.
            let _permit = match priority {
                ReadPriority::Immediate => None,
                ReadPriority::High => core.high_priority_reads.acquire().await.ok(),
                ReadPriority::Low => core.low_priority_reads.acquire().await.ok(),
            };
            let read_task = core.run_blocking(|core| core.read_on_this_thread(work));
            let read = read_task.await;
            Ok(read.map_err(|_interrupted| ReadError::Interrupted)??)
        })
    }

    /// Reads one consistent state on the current thread. For a few rows that are in memory, this costs less than
    /// waking another thread.
    pub(crate) fn read_on_this_thread<T>(
        &self,
        work: impl FnOnce(&Self, &TablesSnapshot<'_>) -> Result<T, Fault>,
    ) -> Result<T, Fault> {
        let state = self.replica.state();
        let read = state.read_snapshot(|tables| work(self, tables));
        read.inspect_err(|fault| {
            self.fatal_error
                .set(NodeError::UnreadableState(fault.clone()));
        })
    }

    pub(crate) async fn active_manifest(
        self: &Arc<Self>,
        size: TreeSize,
    ) -> Result<Option<Arc<ActiveManifest>>, ReadError> {
        self.read(move |core, view| core.manifests.at_size(view, size))
            .await
    }

    pub(crate) fn active_manifest_now(&self) -> Result<Option<Arc<ActiveManifest>>, ReadError> {
        Ok(self.read_on_this_thread(|core, tables| core.manifests.current(&View::new(tables)))?)
    }

    /// Whether the leaves of a lost log are being imported. The active manifest then still has the origin of the lost
    /// log, not this node's.
    pub(crate) fn is_recovering(&self) -> Result<bool, ReadError> {
        Ok(self.has_own_manifest()? == Some(false))
    }

    /// Whether the active manifest has this node's own origin. `None` before there is a manifest.
    fn has_own_manifest(&self) -> Result<Option<bool>, ReadError> {
        if self.has_own_origin.load(Ordering::Acquire) {
            return Ok(Some(true));
        }
        let active = self.active_manifest_now()?;
        let is_own = active.map(|active| active.manifest.origin == self.whoami.origin);
        self.has_own_origin
            .store(is_own == Some(true), Ordering::Release);
        Ok(is_own)
    }

    /// Whether this cluster has begun: the active manifest has this node's own origin.
    pub(crate) fn has_log_begun(&self) -> Result<bool, ReadError> {
        Ok(self.has_own_manifest()? == Some(true))
    }

    /// Whether this log is meant to give receipts now: it has begun, and no recovery has replaced it.
    pub(crate) fn gives_receipts(&self) -> bool {
        self.has_log_begun().is_ok_and(|has_begun| has_begun) && !self.disk.log_replaced.is_set()
    }

    pub(crate) fn applied_size(&self) -> TreeSize {
        TreeSize::new(self.replica.applied_watch().borrow().tree_size)
    }

    /// For how long the disk has finished no write although the log or a signature waits for one.
    pub(crate) fn disk_stall_time(&self) -> Duration {
        let accepted_end = self.replica.last_log_index();
        let accepted_end = accepted_end.map_or(0, |index| index.saturating_add(1));
        let flushed_end = self.disk.log.flushed_end();
        let now = self.uptime();
        let since = self
            .observations()
            .unflushed
            .update(accepted_end, flushed_end, now);
        let log_stall = since.map_or(Duration::ZERO, |since| now.saturating_sub(since));
        log_stall.max(self.disk.cosigner.flush_wait())
    }

    pub(crate) fn is_initialized(&self) -> bool {
        self.replica
            .read_status(|status| !status.members.nodes.is_empty())
    }

    pub(crate) fn other_members(&self) -> Vec<(u64, replica::PeerNode)> {
        let own_ordinal = self.whoami.ordinal;
        self.replica.read_status(|status| {
            let nodes = status.members.nodes.iter();
            let others = nodes.filter(|(peer, _)| **peer != own_ordinal);
            others.map(|(peer, node)| (*peer, node.clone())).collect()
        })
    }

    /// Where clients reach the members.
    pub(crate) fn api_addresses(&self) -> Vec<String> {
        self.replica.read_status(|status| {
            let nodes = status.members.nodes.values();
            nodes.map(|node| node.api_address.clone()).collect()
        })
    }

    /// Whether this node's state agrees with the majority of `nodes` nodes, as the gossip shows it.
    pub(crate) fn state_agreement(&self, nodes: usize) -> MajorityStatus {
        let now = self.started.elapsed();
        self.gossip().majority_status(nodes, now)
    }

    /// What the nodes have told each other. Do not keep the lock during slow work.
    pub(crate) fn gossip(&self) -> MutexGuard<'_, Gossip> {
        self.gossip.lock()
    }

    pub(crate) fn record_clock(&self, peer: u64, clock: UnixSeconds) {
        let own_time = self.clock.since_epoch();
        let now = self.uptime();
        self.observations()
            .clocks
            .record(peer, clock, own_time, now);
        let skew_seconds = i128::from(clock.get()).saturating_sub(own_time.as_secs().into());
        let name = self.replica.read_status(|status| {
            let node = status.members.nodes.get(&peer);
            node.map(|node| node.name.clone())
        });
        if let Some(name) = name {
            self.metrics.peer_clock_skew.set(&name, skew_seconds);
        }
    }

    /// The current time on the peers heard lately, estimated from their last messages.
    pub(crate) fn peer_clocks(&self) -> Vec<UnixSeconds> {
        let observations = self.observations();
        let times = observations.clocks.current_times(self.uptime());
        times.map(|time| UnixSeconds::new(time.as_secs())).collect()
    }

    /// What this node has observed lately. Do not keep the lock during slow work.
    pub(crate) fn observations(&self) -> MutexGuard<'_, Observations> {
        self.observations.lock()
    }

    /// Time since the start of the process. Observations use it as their clock.
    pub(crate) fn uptime(&self) -> Duration {
        self.started.elapsed()
    }

    /// Converts a moment of this process to Unix seconds; 0 for `None`.
    pub(crate) fn unix_seconds_at(&self, moment: Option<Duration>) -> u64 {
        let ago = |moment| self.uptime().saturating_sub(moment).as_secs();
        moment.map_or(0, |moment| {
            self.clock.seconds().get().saturating_sub(ago(moment))
        })
    }

    /// Whether a leader is known and has proven lately that it leads. The leader that consensus names may be dead if
    /// no other node can be elected, and a leader without a majority still believes that it leads.
    pub(crate) fn has_leader(&self) -> bool {
        let is_known = self.replica.read_status(|status| status.leader.is_some());
        is_known && self.observations().has_leader(self.uptime())
    }

    pub(crate) fn is_leader(&self) -> bool {
        self.replica
            .read_status(|status| status.role == Role::Leader)
    }

    /// Stops cosigning permanently, logs the reason and keeps it on disk.
    pub(crate) fn stop_cosigning(&self, kind: StopKind, reason: &str) {
        self.metrics.cosigning_stopped.set(1);
        let stop = CosigningStop::new(kind, reason);
        match blocking::in_place(|| self.disk.cosigner.stop(stop)) {
            Ok(false) => {}
            Ok(true) => {
                let kind = kind.as_str();
                tracing::error!(kind, reason, "this node has stopped cosigning");
            }
            Err(error) => {
                tracing::error!(reason, %error, "this node has stopped cosigning, but could not save the reason");
                self.fail_on_disk_error(&error);
            }
        }
    }
}
