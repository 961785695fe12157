//! Replicas in one process that call each other directly, without a network in between.

use std::collections::{BTreeMap, BTreeSet};
use std::future::{pending, ready};
use std::sync::Arc;
use std::time::Duration;

use futures::stream::{BoxStream, StreamExt};
use parking_lot::{Mutex, MutexGuard};

use proto::raft;

use super::other_members::members;
use super::sim::disk::{SimDisk, SimState};
use crate::config::BlockingExecutor;
use crate::interfaces::{AppendResponses, Lane, Peer, PeerFailure, SnapshotFrames, Transport};
use crate::{Inbound, PeerNode, RefusedMessage, Replica, ReplicaConfig};

/// The nodes that can be called.
#[derive(Clone, Default)]
pub(crate) struct InProcessCluster(Arc<Mutex<Network>>);

#[derive(Default)]
struct Network {
    running: BTreeMap<u64, Inbound<SimState>>,
    disks: BTreeMap<u64, SimDisk>,
    /// The calls `(from, to)` that find no connection.
    blocked_calls: BTreeSet<(u64, u64)>,
    /// The node whose probes, answers to probes and entries are lost.
    lossy_node: Option<u64>,
    /// Whether every node refuses snapshots.
    is_disk_full: bool,
    /// How many snapshots have been sent.
    snapshots: usize,
    /// How many append streams have been opened.
    append_streams: usize,
}

impl InProcessCluster {
    /// Starts node `ordinal` on an empty disk. Node 1 creates the cluster.
    pub(crate) async fn start(&self, ordinal: u64) -> Replica<SimState> {
        let disk = SimDisk::new(ordinal, 100..101);
        self.lock().disks.insert(ordinal, disk.clone());
        let mut config = ReplicaConfig::new(ordinal, ordinal);
        config.executor = BlockingExecutor::InPlace;
        config.entries_per_snapshot = 15;
        config.keep_entries = 15;
        let transport = Arc::new(InProcessTransport {
            from: ordinal,
            cluster: self.clone(),
        });
        let log = Arc::new(disk.open_log());
        let state = Arc::new(disk.open_state());
        let replica = Replica::start(config, log, state, transport).await.unwrap();
        self.lock().running.insert(ordinal, replica.inbound());
        if ordinal == 1 {
            replica
                .initialize(
                    members()
                        .nodes()
                        .map(|(id, node)| (*id, node.clone()))
                        .collect(),
                )
                .await
                .unwrap();
        }
        replica
    }

    /// Starts three nodes, and lets them become idle.
    pub(crate) async fn start_all(&self) -> [Replica<SimState>; 3] {
        let nodes = [
            self.start(1).await,
            self.start(2).await,
            self.start(3).await,
        ];
        tokio::time::sleep(Duration::from_secs(2)).await;
        nodes
    }

    /// How many append streams were opened until now.
    pub(crate) fn streams_opened(&self) -> usize {
        self.lock().append_streams
    }

    /// Cuts a node off. [`heal`](Self::heal) takes the returned value.
    pub(crate) fn cut(&self, ordinal: u64) -> Option<Inbound<SimState>> {
        self.lock().running.remove(&ordinal)
    }

    /// Lets a node be called again.
    pub(crate) fn heal(&self, inbound: Inbound<SimState>) {
        self.lock()
            .running
            .insert(inbound.inner.config.ordinal, inbound);
    }

    /// Refuses these calls `(from, to)`, and no others.
    pub(crate) fn block_calls(&self, calls: &[(u64, u64)]) {
        self.lock().blocked_calls = calls.iter().copied().collect();
    }

    /// Loses the large messages of this node, and of no other.
    pub(crate) fn drop_large_messages_of(&self, node: Option<u64>) {
        self.lock().lossy_node = node;
    }

    /// Makes each flush of a node take this long.
    pub(crate) fn slow_disk(&self, node: u64, milliseconds: u64) {
        self.lock().disks[&node].set_slowness(milliseconds * 10);
    }

    /// Makes every node refuse snapshots, or accept them again.
    pub(crate) fn refuse_snapshots(&self, refuse: bool) {
        self.lock().is_disk_full = refuse;
    }

    pub(crate) fn snapshots_sent(&self) -> usize {
        self.lock().snapshots
    }

    fn lock(&self) -> MutexGuard<'_, Network> {
        self.0.lock()
    }
}

pub(crate) struct InProcessTransport {
    from: u64,
    cluster: InProcessCluster,
}

#[derive(Clone)]
pub(crate) struct InProcessClient {
    from: u64,
    to: u64,
    cluster: InProcessCluster,
}

impl Transport for InProcessTransport {
    type Peer = InProcessClient;

    fn peer(&self, ordinal: u64, _node: &PeerNode, _lane: Lane) -> InProcessClient {
        InProcessClient {
            from: self.from,
            to: ordinal,
            cluster: self.cluster.clone(),
        }
    }
}

impl InProcessClient {
    fn inbound(&self) -> Result<Inbound<SimState>, PeerFailure> {
        let network = self.cluster.lock();
        let is_open = !network.blocked_calls.contains(&(self.from, self.to));
        let inbound = network.running.get(&self.to).filter(|_| is_open).cloned();
        inbound.ok_or_else(|| PeerFailure::Unreachable("connection refused".to_owned()))
    }
}

fn to_failure(refused: &RefusedMessage) -> PeerFailure {
    PeerFailure::Broken(refused.to_string())
}

impl Peer for InProcessClient {
    async fn append(
        &self,
        requests: BoxStream<'static, raft::AppendRequest>,
    ) -> Result<AppendResponses, PeerFailure> {
        self.cluster.lock().append_streams += 1;
        let link = self.clone();
        let requests = requests.take_while(move |request| {
            let is_large = !request.entries.is_empty();
            let is_lost = is_large && link.cluster.lock().lossy_node == Some(link.from);
            ready(!is_lost && link.inbound().is_ok())
        });
        let answers = self
            .inbound()?
            .append(self.from, requests.map(Ok::<_, RefusedMessage>));
        Ok(answers
            .map(|answer| answer.map_err(|refused| to_failure(&refused)))
            .boxed())
    }

    async fn vote(&self, request: raft::VoteRequest) -> Result<raft::VoteResponse, PeerFailure> {
        let answer = self.inbound()?.vote(self.from, request).await;
        answer.map_err(|refused| to_failure(&refused))
    }

    async fn pre_vote(
        &self,
        request: raft::VoteRequest,
    ) -> Result<raft::VoteResponse, PeerFailure> {
        let answer = self.inbound()?.pre_vote(self.from, request).await;
        answer.map_err(|refused| to_failure(&refused))
    }

    async fn snapshot(
        &self,
        frames: BoxStream<'static, raft::SnapshotFrame>,
    ) -> Result<raft::SnapshotResponse, PeerFailure> {
        let inbound = self.inbound()?;
        let is_disk_full = {
            let mut network = self.cluster.lock();
            network.snapshots += 1;
            network.is_disk_full
        };
        if is_disk_full {
            let _all = frames.count().await;
            return Err(to_failure(&RefusedMessage::Storage(
                "no space left on device".to_owned(),
            )));
        }
        let answer = inbound
            .snapshot(self.from, frames.map(Ok::<_, RefusedMessage>))
            .await;
        answer.map_err(|refused| to_failure(&refused))
    }

    async fn transfer_leader(
        &self,
        request: raft::TransferLeaderRequest,
    ) -> Result<raft::TransferLeaderResponse, PeerFailure> {
        let answer = self.inbound()?.transfer_leader(self.from, request).await;
        answer.map_err(|refused| to_failure(&refused))
    }

    async fn probe(&self, report: raft::LinkReport) -> Result<raft::LinkReport, PeerFailure> {
        let lossy_node = self.cluster.lock().lossy_node;
        if lossy_node == Some(self.from) {
            return pending().await;
        }
        let answer = self.inbound()?.probe(self.from, report);
        if lossy_node == Some(self.to) {
            return pending().await;
        }
        Ok(answer)
    }

    async fn fetch_snapshot(
        &self,
        request: raft::FetchSnapshotRequest,
    ) -> Result<SnapshotFrames, PeerFailure> {
        let frames = self.inbound()?.fetch_snapshot(self.from, request).await;
        let frames = frames.map_err(|refused| to_failure(&refused))?;
        Ok(frames
            .map(|frame| frame.map_err(|refused| to_failure(&refused)))
            .boxed())
    }
}
