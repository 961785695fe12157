//! openraft's network over the [`Transport`] interface, with the deadlines.
//!
//! openraft waits for every call until it ends. Over a connection that drops packets, a call would
//! wait for hours until the kernel closes it. So each call has a deadline, and a stream with pending
//! requests must make progress, or it is closed and opened again.
//!
//! A follower answers a snapshot only when all of it is on its disk. The leader can then rely on the answer as on that
//! to an append.

mod acknowledged;
mod backoff;
mod follower;
mod heartbeats;
mod progress;

use std::fmt::Display;
use std::marker::PhantomData;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use futures::future::{self, Either};
use futures::stream::{Stream, StreamExt};
use openraft::base::{BoxFuture, BoxStream};
use openraft::errors::{NetworkError, ReplicationClosed, StreamingError, Timeout, Unreachable};
use openraft::network::{
    Backoff, NetBackoff, NetSnapshot, NetStreamAppend, NetTransferLeader, NetVote, RPCOption,
    RPCTypes, RaftNetworkFactory,
};
use openraft::raft::{
    SnapshotResponse, TransferLeaderRequest, TransferLeaderResponse, VoteRequest, VoteResponse,
};
use openraft::{ErrorSubject, ErrorVerb, StorageError};
use tokio::time::{Instant, timeout};

use self::acknowledged::Acknowledgements;
use self::backoff::SnapshotBackoff;
use self::follower::Follower;
use self::heartbeats::Heartbeats;
use crate::config::ReplicaConfig;
use crate::interfaces::{Lane, Peer, PeerFailure, State, Transport};
use crate::links::Links;
use crate::membership::PeerNode;
use crate::snapshot::{self, ErrorSlot};
use crate::types::{AppendEntries, AppendResult, RpcError, Snapshot, TypeConfig, Vote};
use crate::wire::{self, Unreadable};

/// Makes the links to the other nodes.
#[derive(Debug)]
pub(crate) struct Network<T, S> {
    transport: Arc<T>,
    config: Arc<ReplicaConfig>,
    acknowledged: Arc<Acknowledgements>,
    links: Arc<Links>,
    state: PhantomData<fn() -> S>,
}

impl<T, S> Network<T, S> {
    pub(crate) fn new(transport: Arc<T>, links: &Arc<Links>, config: &ReplicaConfig) -> Self {
        Self {
            transport,
            config: Arc::new(config.clone()),
            acknowledged: Arc::default(),
            links: Arc::clone(links),
            state: PhantomData,
        }
    }
}

impl<T: Transport, S: State> Network<T, S> {
    fn link(&self, to: u64, node: &PeerNode, lane: Lane) -> PeerLink<T::Peer, S> {
        PeerLink {
            control: self.transport.peer(to, node, Lane::Control),
            main_lane: self.transport.peer(to, node, lane),
            follower: Follower {
                ordinal: to,
                stall_timeout: self.config.append_stall_timeout,
                acknowledged: Arc::clone(&self.acknowledged),
                links: Arc::clone(&self.links),
            },
            heartbeats: (lane == Lane::Control).then(Heartbeats::default),
            backoff: (lane == Lane::Bulk).then(SnapshotBackoff::default),
            config: Arc::clone(&self.config),
            state: PhantomData,
        }
    }
}

impl<T: Transport, S: State> RaftNetworkFactory<TypeConfig> for Network<T, S> {
    type Network = PeerLink<T::Peer, S>;

    async fn new_client(&mut self, target: u64, node: &PeerNode) -> Self::Network {
        self.link(target, node, Lane::Append)
    }

    async fn new_heartbeat_client(&mut self, target: u64, node: &PeerNode) -> Self::Network {
        self.link(target, node, Lane::Control)
    }

    async fn new_snapshot_client(&mut self, target: u64, node: &PeerNode) -> Self::Network {
        self.link(target, node, Lane::Bulk)
    }
}

/// openraft's client for one node. Short requests use the control lane; all else uses the lane that
/// the link was made for.
#[derive(Debug)]
pub(crate) struct PeerLink<P, S> {
    control: P,
    main_lane: P,
    follower: Follower,
    /// Only on the link for heartbeats.
    heartbeats: Option<Heartbeats>,
    /// The pauses before a snapshot is sent again. Only on the link for snapshots.
    backoff: Option<SnapshotBackoff>,
    config: Arc<ReplicaConfig>,
    state: PhantomData<fn() -> S>,
}

impl<P, S> PeerLink<P, S> {
    async fn with_timeout<R>(
        &self,
        limit: Duration,
        action: RPCTypes,
        answer: impl Future<Output = Result<R, PeerFailure>>,
    ) -> Result<R, RpcError> {
        match timeout(limit, answer).await {
            Ok(answer) => answer.map_err(rpc_error),
            Err(_) => Err(self.timeout_error(limit, action)),
        }
    }

    fn timeout_error(&self, limit: Duration, action: RPCTypes) -> RpcError {
        RpcError::Timeout(Timeout {
            action,
            id: self.config.ordinal,
            target: self.follower.ordinal,
            timeout: limit,
        })
    }
}

fn rpc_error(error: PeerFailure) -> RpcError {
    match error {
        PeerFailure::Unreachable(what) => unreachable(what),
        PeerFailure::Broken(what) => RpcError::Network(NetworkError::from_string(what)),
    }
}

/// An error after which openraft waits before it tries again.
fn unreachable(what: impl Display) -> RpcError {
    RpcError::Unreachable(Unreachable::from_string(what))
}

fn unreadable(error: Unreadable) -> RpcError {
    RpcError::Network(NetworkError::new(&error))
}

impl<P: Peer, S: State> NetVote<TypeConfig> for PeerLink<P, S> {
    async fn vote(
        &mut self,
        request: VoteRequest<TypeConfig>,
        _option: RPCOption,
    ) -> Result<VoteResponse<TypeConfig>, RpcError> {
        let start = Instant::now();
        let limit = self.config.vote_deadline;
        let answer = self.control.vote(wire::encode_vote_request(&request));
        let answer = self.with_timeout(limit, RPCTypes::Vote, answer).await?;
        // A process that was suspended takes an answer before it looks at the time. By then the
        // voter may have lost this vote, and a node with a torn log relies on such late votes not
        // counting.
        if start.elapsed() > limit {
            return Err(self.timeout_error(limit, RPCTypes::Vote));
        }
        wire::decode_vote_response(answer).map_err(unreadable)
    }

    async fn pre_vote(
        &mut self,
        request: VoteRequest<TypeConfig>,
        option: RPCOption,
    ) -> Result<VoteResponse<TypeConfig>, RpcError> {
        let limit = option.hard_ttl();
        let answer = self.control.pre_vote(wire::encode_vote_request(&request));
        let answer = self.with_timeout(limit, RPCTypes::Vote, answer).await?;
        wire::decode_vote_response(answer).map_err(unreadable)
    }
}

impl<P: Peer, S: State> NetTransferLeader<TypeConfig> for PeerLink<P, S> {
    async fn transfer_leader(
        &mut self,
        request: TransferLeaderRequest<TypeConfig>,
        _option: RPCOption,
    ) -> Result<TransferLeaderResponse<TypeConfig>, RpcError> {
        let limit = self.config.vote_deadline;
        let action = RPCTypes::TransferLeader;
        let request = wire::encode_transfer(&request);
        let answer = self.control.transfer_leader(request);
        let answer = self.with_timeout(limit, action, answer).await?;
        wire::decode_transfer_result(answer).map_err(unreadable)
    }
}

impl<P: Peer, S: State> NetBackoff<TypeConfig> for PeerLink<P, S> {
    fn backoff(&self) -> Option<Backoff> {
        // `None` selects the configured backoff.
        self.backoff.as_ref().map(SnapshotBackoff::backoff)
    }
}

impl<P: Peer, S: State> NetStreamAppend<TypeConfig> for PeerLink<P, S> {
    fn stream_append<I>(
        &mut self,
        input: I,
        _option: RPCOption,
    ) -> BoxFuture<'_, Result<BoxStream<'_, Result<AppendResult, RpcError>>, RpcError>>
    where
        I: Stream<Item = AppendEntries> + Send + Unpin + 'static,
    {
        let link = &*self;
        let opening = async move {
            let Some(heartbeats) = &link.heartbeats else {
                return link.follower.append(&link.main_lane, input).await;
            };
            // openraft sends the next heartbeat only after this one has ended.
            let send = move |heartbeat| async move {
                let limit = link.config.election_max;
                let sending = heartbeats.send(&link.follower, &link.main_lane, heartbeat);
                let answer = timeout(limit, sending).await;
                answer.unwrap_or_else(|_| Err(link.timeout_error(limit, RPCTypes::AppendEntries)))
            };
            Ok(input.then(send).boxed())
        };
        Box::pin(opening)
    }
}

impl<P: Peer, S: State> NetSnapshot<TypeConfig> for PeerLink<P, S> {
    type SnapshotData = S::Image;

    async fn full_snapshot(
        &mut self,
        vote: Vote,
        snapshot: Snapshot<S::Image>,
        cancel: impl Future<Output = ReplicationClosed> + Send + 'static,
        option: RPCOption,
    ) -> Result<SnapshotResponse<TypeConfig>, StreamingError<TypeConfig>> {
        let header = snapshot::header(Some(&vote), &snapshot.meta);
        let last = snapshot.meta.last_log_id;
        let failure = ErrorSlot::default();
        let image = snapshot.snapshot;
        let executor = self.config.executor;
        let frames = snapshot::frames(header, image, executor, Arc::clone(&failure));
        let start = Instant::now();
        let sending = timeout(option.hard_ttl(), self.main_lane.snapshot(frames));
        let answer = match future::select(pin!(sending), pin!(cancel)).await {
            Either::Left((answer, _)) => answer,
            Either::Right((closed, _)) => return Err(closed.into()),
        };
        let read_error = failure.lock().take();
        if let Some(error) = read_error {
            // This node's own image cannot be read. That is not the follower's fault, and it is
            // final.
            let subject = ErrorSubject::Snapshot(None);
            return Err(StorageError::from_io_error(subject, ErrorVerb::Read, error).into());
        }
        let broken_error = |why: &str| PeerFailure::Broken(why.to_owned());
        let answer = answer
            .unwrap_or_else(|_| Err(broken_error("it was not accepted in time")))
            .and_then(|answer| {
                wire::decode_vote(answer.vote).map_err(|error| broken_error(error.0))
            })
            .map_err(|error| self.snapshot_error(&error, start.elapsed()))?;
        if let (Some(last), true) = (last, answer == vote) {
            let to = self.follower.ordinal;
            let acknowledged = &self.follower.acknowledged;
            acknowledged.record_ack(to, vote.leader_id, last);
        }
        Ok(SnapshotResponse::new(answer))
    }
}

impl<P, S> PeerLink<P, S> {
    /// The error for a snapshot that was not accepted or could not be sent. openraft pauses only
    /// for a node that it considers unreachable, so every failure is reported as that.
    fn snapshot_error(&self, why: &PeerFailure, duration: Duration) -> RpcError {
        match (why, &self.backoff) {
            (PeerFailure::Broken(why), Some(backoff)) => {
                let pause = backoff.after_refusal(duration);
                tracing::warn!(
                    peer = self.follower.ordinal,
                    why,
                    ?pause,
                    "a node did not accept its snapshot"
                );
            }
            (PeerFailure::Unreachable(_), Some(backoff)) => backoff.after_unreachable(),
            (_, None) => {}
        }
        unreachable(why)
    }
}

#[cfg(test)]
mod tests;
