//! One node's Raft replica: it proposes commands, waits until a majority has them on disk, and
//! returns their outcomes.
//!
//! ```text
//!   propose ─► openraft ─► log.rs ──────────► Log        (rocks.rs)      one fsync for a group
//!                 │  ▲
//!                 │  └── inbound.rs ◄──────── peers       (grpc.rs)       checked at the door
//!                 │        ▲ links.rs ◄─────► peers       (grpc.rs)       a large probe each second
//!                 ├────► network.rs ────────► Transport   (grpc.rs)       a deadline on each call
//!                 └────► state_machine.rs ──► State       (rocks.rs)      one write for a step
//! ```
//!
//! This crate has no election rules (the [`ledger`] judges every command), signs nothing, opens no
//! listening socket and does not read the time of day: each command carries its time. Only this
//! crate uses openraft. None of openraft's types is public or serialised: the wire and the disk use
//! the messages of `tally.raft.v1` and `tally.log.v1`.
//!
//! The crate is generic over its three [`interfaces`]. Consensus runs on the tokio runtime that
//! [`Replica::start`] is called on. A node gives it a separate runtime with its own thread, so that
//! checking signatures and serving pages cannot delay a heartbeat.

#[cfg(test)]
extern crate self as replica;

mod candidacy;
mod config;
mod error;
mod fetch;
mod flush_times;
mod inbound;
mod late_leader;
mod leader_transfer;
mod leader_watchdog;
mod link_report;
mod links;
mod log;
mod membership;
mod membership_change;
mod network;
mod propose;
mod read_index;
mod recent_digests;
mod snapshot;
mod state_machine;
mod status;
#[cfg(test)]
mod tests;
mod torn_log;
mod types;
mod verified_lines;
mod watermark;
mod wire;

pub mod codec;
pub mod grpc;
pub mod interfaces;
pub mod rocks;
pub mod trace;

pub use config::{BlockingExecutor, Observer, ReplicaConfig};
pub use error::{Error, RefusedMessage};
pub use fetch::{fetch_missing_state, last_stored_index, other_members};
pub use inbound::Inbound;
pub use leader_watchdog::{LeaderHealthSource, leader_test_entry};
pub use links::LinkMap;
pub use membership::{MembersStatus, PeerNode};
pub use propose::deadline_for;
pub use read_index::CoalescedReadIndex;
pub use state_machine::replay;
pub use status::{ReplicaStatus, Role};
pub use verified_lines::VerifiedLines;
pub use watermark::AppliedPosition;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use openraft::ReadPolicy;
use openraft::async_runtime::WatchReceiver;
use openraft::errors::{Fatal, ForwardToLeader, LinearizableReadError, RaftError};
use openraft::storage::RaftLogStorage as _;
use parking_lot::Mutex;
use tokio::runtime::Handle;
use tokio::sync::watch;
use tokio::task::JoinHandle;
use tokio::time::timeout;

use tlog::{Hash, TreeSize};

use crate::candidacy::Candidacy;
use crate::inbound::IncomingSnapshots;
use crate::interfaces::{Log, State, Transport};
use crate::leader_watchdog::WatchdogState;
use crate::links::Links;
use crate::log::LogStore;
use crate::network::Network;
use crate::recent_digests::RecentDigests;
use crate::state_machine::{Raft, StateMachine};
use crate::torn_log::TornLogRecovery;
use crate::trace::Event;
use crate::types::{SeededRng, TypeConfig};
use crate::watermark::DurableWatermark;

/// A running replica; clones are handles to the same one.
#[derive(derive_more::Debug)]
#[debug("Replica({})", self.inner.config.ordinal)]
pub struct Replica<S: State> {
    inner: Arc<Inner<S>>,
}

struct Inner<S: State> {
    raft: Raft<S>,
    runtime: Handle,
    state: Arc<S>,
    watermark: Arc<DurableWatermark>,
    digests: Arc<RecentDigests>,
    rng: Arc<SeededRng>,
    links: Arc<Links>,
    candidacy: Arc<Candidacy>,
    watchdog: WatchdogState,
    config: ReplicaConfig,
    torn_log: Arc<TornLogRecovery>,
    incoming: IncomingSnapshots,
    status: watch::Receiver<ReplicaStatus>,
    read_rounds: CoalescedReadIndex<Result<(), Error>>,
    /// Background tasks that end with consensus: the status reporter, the probes, the switch for elections, the watch
    /// on the leader, the task that saves the members in the log and, while the log is torn, its recovery.
    tasks: Mutex<Vec<JoinHandle<()>>>,
    /// Set by [`Replica::shutdown`], so that the end of consensus does not count as a failure.
    is_shutting_down: AtomicBool,
}

impl<S: State> Clone for Replica<S> {
    fn clone(&self) -> Self {
        Self {
            inner: Arc::clone(&self.inner),
        }
    }
}

impl<S: State> Replica<S> {
    /// Starts a replica from its disk, on the current tokio runtime. It takes part in a cluster
    /// once the cluster was initialised on this node or another member has contacted it.
    ///
    /// # Errors
    ///
    /// [`Error::Unavailable`] if a power cut has torn the log and too few other members report
    /// their votes. Nothing has changed, and the caller can try again. Any other error is final.
    pub async fn start<L: Log, T: Transport>(
        config: ReplicaConfig,
        log: Arc<L>,
        state: Arc<S>,
        transport: Arc<T>,
    ) -> Result<Self, Error> {
        let mut raft_config = config.to_openraft()?;
        let watermark = Arc::new(open_disk(&config, &*log, &state, &*transport).await?);
        let torn_log = Arc::new(TornLogRecovery::new(log.is_torn()));
        raft_config.enable_elect = !log.is_torn();
        let rng = Arc::new(SeededRng::new(config.seed));
        let machine = StateMachine::new(Arc::clone(&state), Arc::clone(&watermark), &config);
        let digests = Arc::clone(&machine.digests);
        let mut store = LogStore::new(&log, &watermark, &torn_log, &config);
        let log_state = store.get_log_state().await.map_err(Error::fatal)?;
        torn_log.record_flushed(log_state.last_log_id);
        let candidacy = Arc::clone(&store.candidacy);
        let disk_flushes = Arc::clone(&store.disk_flushes);
        let links = Arc::new(Links::new(&config, disk_flushes, Arc::clone(&torn_log)));
        let network = Network::<T, S>::new(Arc::clone(&transport), &links, &config);
        let raft_config = Arc::new(raft_config);
        let building = Raft::new(config.ordinal, raft_config, network, store, machine);
        let raft = rng.run_seeded(Box::pin(building)).await;
        let raft = raft.map_err(Error::fatal)?;
        let (status, reporter) = status::spawn_reporter(&raft, Arc::clone(&config.observer));
        let probing = links::run(Arc::clone(&links), raft.clone(), Arc::clone(&transport));
        let consensus = (raft.clone(), Arc::clone(&rng));
        let peers = (Arc::clone(&links), Arc::clone(&transport));
        let mut tasks = vec![
            tokio::spawn(late_leader::watch(consensus, peers, config.clone())),
            reporter,
            tokio::spawn(fetch::save_members(raft.clone(), Arc::clone(&log))),
            tokio::spawn(Arc::clone(&candidacy).run(raft.clone())),
            tokio::spawn(probing),
        ];
        if torn_log.is_torn() {
            let torn_log = Arc::clone(&torn_log);
            let candidacy = Arc::clone(&candidacy);
            let config = config.clone();
            let recovering =
                torn_log::recover(raft.clone(), log, transport, config, torn_log, candidacy);
            tasks.push(tokio::spawn(recovering));
        }
        Ok(Self {
            inner: Arc::new(Inner {
                torn_log,
                incoming: IncomingSnapshots::default(),
                raft,
                runtime: Handle::current(),
                state,
                watermark,
                digests,
                rng,
                links,
                candidacy,
                watchdog: WatchdogState::default(),
                config,
                status,
                read_rounds: CoalescedReadIndex::default(),
                tasks: Mutex::new(tasks),
                is_shutting_down: AtomicBool::new(false),
            }),
        })
    }

    /// Creates the cluster with `nodes`, keyed by ordinal. Call it once, on one node, while all
    /// disks are empty.
    pub async fn initialize(&self, nodes: BTreeMap<u64, PeerNode>) -> Result<(), Error> {
        membership::check_initial(self.inner.config.ordinal, &nodes)?;
        let call = self.inner.raft.initialize(nodes);
        match self.inner.rng.run_seeded(call).await {
            Ok(()) => Ok(()),
            Err(RaftError::APIError(error)) => Err(Error::invalid(error)),
            Err(RaftError::Fatal(fatal)) => Err(Error::fatal(fatal)),
        }
    }

    fn not_leader(&self, forward: &ForwardToLeader<TypeConfig>) -> Error {
        let is_other = |leader: &u64| *leader != self.inner.config.ordinal;
        Error::NotLeader {
            hint: forward.leader_id.filter(is_other),
        }
    }

    /// Returns once this node's state includes everything that was recorded on any node before the
    /// call. This works only on the leader. It confirms with a majority that it still leads, once
    /// for all calls that arrive at the same time.
    pub async fn linearize_read(&self) -> Result<(), Error> {
        // Joins the round of another caller or starts one. In a box, as `write` is: callers nest
        // this future deeply, and compilers lay out only so many futures within each other.
        let rounds = &self.inner.read_rounds;
        let read = Box::pin(rounds.join_next_round(async || self.ensure_linearizable().await));
        let call = timeout(self.inner.config.proposal_deadline, read).await;
        call.unwrap_or(Err(Error::Unavailable {
            what: "the state did not catch up within the deadline",
        }))
    }

    async fn ensure_linearizable(&self) -> Result<(), Error> {
        let read = self.inner.raft.ensure_linearizable(ReadPolicy::ReadIndex);
        match self.inner.rng.run_seeded(read).await {
            Ok(_) => Ok(()),
            Err(RaftError::APIError(LinearizableReadError::ForwardToLeader(forward))) => {
                Err(self.not_leader(&forward))
            }
            Err(RaftError::APIError(LinearizableReadError::QuorumNotEnough(_))) => {
                Err(Error::Unavailable {
                    what: "no majority confirmed that this node leads",
                })
            }
            Err(RaftError::Fatal(fatal)) => Err(Error::fatal(fatal)),
        }
    }

    /// Returns once consensus and the state machine have each answered: both still work.
    pub async fn ping(&self) -> Result<(), Error> {
        let call = self.inner.rng.run_seeded(self.inner.raft.is_initialized());
        call.await.map_err(Error::fatal)?;
        let call = self.inner.raft.with_state_machine(|_| Box::pin(async {}));
        self.inner.rng.run_seeded(call).await.map_err(Error::fatal)
    }

    pub fn status(&self) -> ReplicaStatus {
        ReplicaStatus::from(&*self.inner.raft.metrics().borrow_watched())
    }

    /// The index of the last entry in this node's log. It costs much less than the whole status.
    pub fn last_log_index(&self) -> Option<u64> {
        self.inner.raft.metrics().borrow_watched().last_log_index
    }

    pub fn runtime(&self) -> &Handle {
        &self.inner.runtime
    }

    /// Reads the last status without copying it. A status update waits until `read` returns, and
    /// other readers wait behind that update. `read` must therefore not read the status in another
    /// way, or both wait for ever.
    pub fn read_status<R>(&self, read: impl FnOnce(&ReplicaStatus) -> R) -> R {
        read(&self.inner.status.borrow())
    }

    /// Watches the status. Receivers wake up when another node leads, when the members or this
    /// node's role change, and when the replica fails. Log positions and answer times are kept up
    /// to date too, but wake no receiver: they change with every entry and every heartbeat.
    pub fn status_watch(&self) -> watch::Receiver<ReplicaStatus> {
        self.inner.status.clone()
    }

    /// Returns once `condition` is true of the status, or consensus has ended.
    pub async fn wait_for_status(&self, condition: impl Fn(&ReplicaStatus) -> bool + Send) {
        let mut metrics = self.inner.raft.metrics();
        let wait = metrics.wait_until(move |metrics| condition(&ReplicaStatus::from(metrics)));
        // An error means that consensus has ended, which the caller sees in the status.
        drop(wait.await);
    }

    pub fn state(&self) -> &Arc<S> {
        &self.inner.state
    }

    /// The receiving side, for the server that accepts the calls of other nodes.
    pub fn inbound(&self) -> Inbound<S> {
        let inner = Arc::clone(&self.inner);
        Inbound { inner }
    }

    /// The largest tree size all of whose entries are on this node's own disk. The node may cosign
    /// trees up to that size.
    pub fn flushed_tree_size(&self) -> TreeSize {
        TreeSize::new(self.inner.watermark.durable_tree_size())
    }

    /// Watches [`flushed_tree_size`](Self::flushed_tree_size), which only grows.
    pub fn flushed_size_watch(&self) -> watch::Receiver<u64> {
        self.inner.watermark.watch_durable_size()
    }

    /// Passes an event from outside consensus to the observer, for the trace.
    pub fn emit_trace_event(&self, event: &Event) {
        self.inner.config.observer.on_event(event);
    }

    /// The digest of the ledger's state without leaves, as it was after this log entry. `None`
    /// unless the entry is one of the last that this process has applied.
    pub fn side_digest_after(&self, log_index: u64) -> Option<Hash> {
        self.inner.digests.after_entry(log_index)
    }

    /// How far the state machine has applied the log. It is updated after the state was written, so
    /// the state may already be further. Do not pair this position with data read from the state.
    pub fn applied_watch(&self) -> watch::Receiver<AppliedPosition> {
        self.inner.watermark.watch_applied()
    }

    /// Requests a snapshot now, regardless of the settings. Returns before the snapshot is made.
    pub async fn request_snapshot(&self) -> Result<(), Error> {
        let trigger = self.inner.raft.trigger();
        let call = trigger.snapshot();
        self.inner.rng.run_seeded(call).await.map_err(Error::fatal)
    }

    /// Requests the removal of log entries up to and including `last_index`, as far as the last snapshot
    /// covers them. A leader keeps entries that another node still lacks; a follower does not.
    pub async fn purge_log(&self, last_index: u64) -> Result<(), Error> {
        let trigger = self.inner.raft.trigger();
        let call = trigger.purge_log(last_index);
        self.inner.rng.run_seeded(call).await.map_err(Error::fatal)
    }

    /// How long a flush of the log has lately taken; zero if there was none.
    pub fn flush_time(&self) -> Duration {
        self.inner.links.disk_flushes.typical()
    }

    /// The links between the members, as far as this node knows them.
    pub fn links(&self) -> Arc<LinkMap> {
        self.inner.links.link_map()
    }

    /// How long the last probe to this member took; `None` if it has failed.
    pub fn round_trip(&self, member: u64) -> Option<Duration> {
        self.inner.links.round_trip(member)
    }

    /// Resolves when the replica has failed, with the reason: the process then ends. Never
    /// resolves after an orderly [`shutdown`](Self::shutdown).
    pub async fn wait_for_failure(&self) -> Error {
        let mut watch = self.status_watch();
        loop {
            let status = watch.borrow_and_update().clone();
            if let Some(what) = status.failure {
                return Error::Fatal { what };
            }
            if watch.changed().await.is_err() && watch.borrow().failure.is_none() {
                if self.inner.is_shutting_down.load(Ordering::Acquire) {
                    return std::future::pending().await;
                }
                // It ended without reporting a failure, as happens after a panic.
                return Error::fatal("consensus ended in a panic");
            }
        }
    }

    /// Whether a storage error, of the log or the state, ended this replica.
    pub fn storage_failed(&self) -> bool {
        let metrics = self.inner.raft.metrics();
        let metrics = metrics.borrow_watched();
        matches!(metrics.running_state, Err(Fatal::StorageError(_)))
    }

    /// Stops this replica. A command that was proposed and not yet answered may or may not be
    /// recorded.
    pub async fn shutdown(&self) {
        self.inner.is_shutting_down.store(true, Ordering::Release);
        if self.inner.raft.try_shutdown().await.is_err() {
            tracing::error!("consensus ended in a panic");
        }
        let tasks = std::mem::take(&mut *self.inner.tasks.lock());
        for task in tasks {
            task.abort();
            // The aborted task ends at its next await.
            let _ = task.await;
        }
    }
}

/// The last log entry that `state` has applied, as saved in the state; `None` before the first.
pub fn applied_index<S: State>(state: &S) -> Result<Option<u64>, Error> {
    let position = state_machine::last_applied(state).map_err(Error::fatal)?;
    Ok(position.last_log_id.map(|log_id| log_id.index))
}

/// Refuses a state that ends before its log begins, and rejoins the cluster if the log is torn. Then it puts the applied
/// state on disk, because the returned watermark and openraft both rely on applied positions being there.
async fn open_disk<L: Log, S: State, T: Transport>(
    config: &ReplicaConfig,
    log: &L,
    state: &Arc<S>,
    transport: &T,
) -> Result<DurableWatermark, Error> {
    if let Some(missing) = fetch::missing_entry(log, &**state)? {
        let index = missing.index;
        return Err(Error::fatal(format!(
            "the log begins after index {index} but the state ends earlier: fetch a snapshot first"
        )));
    }
    if log.is_torn() {
        rejoin(config, log, &**state, transport).await?;
    }
    let state = Arc::clone(state);
    let syncing = config.executor.run(move || {
        state.sync()?;
        state_machine::applied_position(&*state)
    });
    let durable = syncing.await.map_err(Error::fatal)?;
    let bounds = log.bounds().map_err(Error::fatal)?;
    let applied = durable.log_index;
    let last = bounds.last.map(|last| last.index);
    config.observer.on_event(&Event::Started { applied, last });
    Ok(DurableWatermark::new(durable, last))
}

/// Lets a node with a torn log take part again: after it has saved the newest vote, or because an
/// operator accepts the loss.
async fn rejoin<L: Log, S: State, T: Transport>(
    config: &ReplicaConfig,
    log: &L,
    state: &S,
    transport: &T,
) -> Result<(), Error> {
    if config.accept_torn_log {
        tracing::warn!(
            "a power cut tore the log; the operator has accepted the loss, so this node votes at once"
        );
        return log.set_repaired().await.map_err(Error::fatal);
    }
    torn_log::save_newest_vote(config, log, state, transport).await
}
