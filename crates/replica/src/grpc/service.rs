//! `tally.raft.v1.Raft` and `Links`: passes calls to [`Inbound`] once [`PeerGuard`] has checked them.

use futures::stream::{BoxStream, StreamExt};
use tonic::{Request, Response, Status, Streaming};

use proto::raft;
use proto::raft::links_server::{Links, LinksServer};
use proto::raft::raft_server::{Raft, RaftServer};

use super::{MAX_MESSAGE_BYTES, PeerGuard};
use crate::error::RefusedMessage;
use crate::inbound::Inbound;
use crate::interfaces::State;

type Reply<T> = Result<Response<T>, Status>;

#[derive(Debug)]
pub struct RaftService<S: State> {
    inbound: Inbound<S>,
    guard: PeerGuard,
}

impl<S: State> RaftService<S> {
    /// A service that checks calls with `guard` and passes them to `inbound`.
    pub fn new(inbound: Inbound<S>, guard: PeerGuard) -> Self {
        Self { inbound, guard }
    }

    /// The tonic server for the probes. It belongs on the same listener.
    pub fn links_server(&self) -> LinksServer<Self> {
        LinksServer::new(Self::new(self.inbound.clone(), self.guard.clone()))
    }

    /// The tonic server for it, with limits that let the largest command through.
    pub fn into_server(self) -> RaftServer<Self> {
        RaftServer::new(self)
            .max_decoding_message_size(MAX_MESSAGE_BYTES)
            .max_encoding_message_size(MAX_MESSAGE_BYTES)
    }

    fn reply<T>(&self, from: u64, answer: Result<T, RefusedMessage>) -> Reply<T> {
        let answer = answer.map_err(|refusal| to_status(from, &refusal))?;
        Ok(self.guard.with_incarnation(answer))
    }
}

fn to_status(from: u64, refusal: &RefusedMessage) -> Status {
    match refusal {
        RefusedMessage::Invalid(_) => {
            tracing::warn!(peer = from, error = %refusal, "message from a peer refused");
            Status::invalid_argument(refusal.to_string())
        }
        RefusedMessage::Storage(_) => {
            tracing::warn!(peer = from, error = %refusal, "snapshot from a peer not stored");
            Status::internal(refusal.to_string())
        }
        RefusedMessage::TornLog | RefusedMessage::CutOff | RefusedMessage::SnapshotNotApplied => {
            Status::failed_precondition(refusal.to_string())
        }
        RefusedMessage::Stopped => Status::unavailable(refusal.to_string()),
    }
}

#[tonic::async_trait]
impl<S: State> Links for RaftService<S> {
    async fn probe(&self, request: Request<raft::LinkReport>) -> Reply<raft::LinkReport> {
        let from = self.guard.check(&request)?;
        let report = self.inbound.probe(from, request.into_inner());
        Ok(self.guard.with_incarnation(report))
    }
}

#[tonic::async_trait]
impl<S: State> Raft for RaftService<S> {
    type AppendStream = BoxStream<'static, Result<raft::AppendResponse, Status>>;
    type FetchSnapshotStream = BoxStream<'static, Result<raft::SnapshotFrame, Status>>;

    async fn append(
        &self,
        request: Request<Streaming<raft::AppendRequest>>,
    ) -> Reply<Self::AppendStream> {
        let from = self.guard.check(&request)?;
        let answers = self.inbound.append(from, request.into_inner());
        let answers =
            answers.map(move |answer| answer.map_err(|refusal| to_status(from, &refusal)));
        Ok(self.guard.with_incarnation(answers.boxed()))
    }

    async fn vote(&self, request: Request<raft::VoteRequest>) -> Reply<raft::VoteResponse> {
        let from = self.guard.check(&request)?;
        let answer = self.inbound.vote(from, request.into_inner()).await;
        self.reply(from, answer)
    }

    async fn pre_vote(&self, request: Request<raft::VoteRequest>) -> Reply<raft::VoteResponse> {
        let from = self.guard.check(&request)?;
        let answer = self.inbound.pre_vote(from, request.into_inner()).await;
        self.reply(from, answer)
    }

    async fn snapshot(
        &self,
        request: Request<Streaming<raft::SnapshotFrame>>,
    ) -> Reply<raft::SnapshotResponse> {
        let from = self.guard.check(&request)?;
        let answer = self.inbound.snapshot(from, request.into_inner()).await;
        self.reply(from, answer)
    }

    async fn transfer_leader(
        &self,
        request: Request<raft::TransferLeaderRequest>,
    ) -> Reply<raft::TransferLeaderResponse> {
        let from = self.guard.check(&request)?;
        let request = request.into_inner();
        self.reply(from, self.inbound.transfer_leader(from, request).await)
    }

    async fn fetch_snapshot(
        &self,
        request: Request<raft::FetchSnapshotRequest>,
    ) -> Reply<Self::FetchSnapshotStream> {
        let from = self.guard.check(&request)?;
        let frames = self.inbound.fetch_snapshot(from, request.into_inner());
        let frames = frames.await.map_err(|refusal| to_status(from, &refusal))?;
        let frames = frames.map(move |frame| frame.map_err(|refusal| to_status(from, &refusal)));
        Ok(self.guard.with_incarnation(frames.boxed()))
    }
}
