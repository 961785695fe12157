//! This node's calls to the other nodes. Each has a deadline. The transport keeps the connections, which these calls
//! share with the small messages of consensus.

use std::sync::Arc;
use std::time::Duration;

use crate::telemetry::traces;
use bytes::Bytes;
use futures::TryFutureExt as _;
use ledger::{Command, Outcome, RuleLevel};
use proto::raft::{
    AgreeRequest, CosignRequest, CosignResponse, FetchImageRequest, ForwardRequest, GossipRequest,
    GossipResponse, PublishRequest, ReadIndexRequest, StoreImageRequest, WorkRequest,
    forward_response, read_index_response, work_response,
};
use replica::grpc::{GrpcTransport, PeerConnection};
use replica::{CoalescedReadIndex, PeerNode, ReplicaStatus};
use tlog::{Hash, SignedCheckpoint};
use tokio::sync::watch;
use tonic::{Request, Status};

/// The deadline for the outcome of a forwarded note; after it, the outcome is unknown. It is slightly shorter than a
/// proposal's own deadline, so that the caller gets an answer from its own node.
const FORWARD_TIMEOUT: Duration = Duration::from_secs(4);

/// The deadline for a request of a cosigning round. The other node flushes its signature before it answers. If its
/// disk is slow and the majority needs it, a shorter deadline would discard every signature.
const COSIGN_TIMEOUT: Duration = Duration::from_secs(3);

/// The deadline for a node's agreement to a new cluster. It is the first call to that node, which also writes to its
/// disk.
const AGREE_TIMEOUT: Duration = Duration::from_secs(5);

/// The deadline for an image of several megabytes, which is written to a disk.
const IMAGE_TIMEOUT: Duration = Duration::from_secs(10);

const DEFAULT_TIMEOUT: Duration = Duration::from_millis(800);

/// The result of forwarding a command to the presumed leader.
#[derive(Debug)]
pub(crate) enum ForwardAnswer<A> {
    Answer(A),
    /// The node does not lead; nothing was proposed.
    NotLeader,
    /// Nothing was proposed, for this reason.
    Rejected(String),
    /// There was no answer, so it is unknown whether the command was recorded.
    NoAnswer(String),
}

impl<A> ForwardAnswer<A> {
    fn from_decoded(answer: Result<A, impl std::fmt::Display>) -> Self {
        let unreadable =
            |error| Self::NoAnswer(format!("the leader's answer is unreadable: {error}"));
        answer.map_or_else(unreadable, Self::Answer)
    }
}

#[derive(Debug)]
pub(crate) struct PeerCalls {
    transport: Arc<GrpcTransport>,
    status: watch::Receiver<ReplicaStatus>,
    read_indexes: CoalescedReadIndex<Result<u64, replica::Error>>,
}

impl PeerCalls {
    pub(crate) fn new(
        transport: Arc<GrpcTransport>,
        status: watch::Receiver<ReplicaStatus>,
    ) -> Self {
        Self {
            transport,
            status,
            read_indexes: CoalescedReadIndex::default(),
        }
    }

    /// Forwards a command to `peer`, the presumed leader, with the rule level that it raises. `authentic` tells the
    /// leader whether this node found the note authentic.
    pub(crate) async fn forward(
        &self,
        peer: u64,
        command: &Command,
        level: RuleLevel,
        authentic: bool,
    ) -> ForwardAnswer<Outcome> {
        let command = match replica::codec::encode_with_level(command.clone(), level) {
            Ok(command) => command,
            Err(error) => return ForwardAnswer::NoAnswer(error.to_string()),
        };
        let deadline = replica::deadline_for(command.len(), FORWARD_TIMEOUT);
        let answer = self.call_peer(peer, deadline, |mut client| async move {
            let mut request = Request::new(ForwardRequest { command, authentic });
            let parent = traces::current_parent().and_then(|parent| parent.parse().ok());
            if let Some(parent) = parent {
                request.metadata_mut().insert(traces::TRACE_HEADER, parent);
            }
            client.forward(request).await
        });
        match answer.await.map(|response| response.result) {
            Ok(Some(forward_response::Result::Outcome(bytes))) => {
                ForwardAnswer::from_decoded(Outcome::decode(&bytes))
            }
            Ok(Some(forward_response::Result::NotLeader(_))) => ForwardAnswer::NotLeader,
            Ok(None) => ForwardAnswer::NoAnswer("the leader's answer is empty".to_owned()),
            Err(error) => ForwardAnswer::NoAnswer(error),
        }
    }

    /// Forwards a command of headquarters to `peer`, the presumed leader.
    pub(crate) async fn forward_desk_command(
        &self,
        peer: u64,
        command: Bytes,
    ) -> ForwardAnswer<headquarters::DeskReply> {
        let call = self.call_peer(peer, FORWARD_TIMEOUT, |mut client| async move {
            client.work(WorkRequest { command }).await
        });
        match call.await.map(|response| response.result) {
            Ok(Some(work_response::Result::Answer(bytes))) => {
                ForwardAnswer::from_decoded(serde_json::from_slice(&bytes))
            }
            Ok(Some(work_response::Result::NotLeader(_))) => ForwardAnswer::NotLeader,
            Ok(Some(work_response::Result::NotOpen(what))) => ForwardAnswer::Rejected(what),
            Ok(None) => ForwardAnswer::NoAnswer("the leader's answer is empty".to_owned()),
            Err(error) => ForwardAnswer::NoAnswer(error),
        }
    }

    pub(crate) async fn store_image(
        &self,
        peer: u64,
        hash: Hash,
        bytes: Bytes,
    ) -> Result<(), String> {
        let hash = hash.as_bytes().to_vec().into();
        let request = StoreImageRequest { hash, bytes };
        let call = self.call_peer(peer, IMAGE_TIMEOUT, |mut client| async move {
            client.store_image(request).await
        });
        call.await.map(drop)
    }

    /// Requests an image from `peer`; `None` if it does not have the image.
    pub(crate) async fn fetch_image(&self, peer: u64, hash: Hash) -> Result<Option<Bytes>, String> {
        let hash = hash.as_bytes().to_vec().into();
        let call = self.call_peer(peer, IMAGE_TIMEOUT, |mut client| async move {
            client.fetch_image(FetchImageRequest { hash }).await
        });
        let bytes = call.await?.bytes;
        Ok(Some(bytes).filter(|bytes| !bytes.is_empty()))
    }

    /// Asks `peer` to cosign a tree. The request contains the signatures collected so far.
    pub(crate) async fn cosign(
        &self,
        peer: u64,
        signed: &SignedCheckpoint,
    ) -> Result<CosignResponse, String> {
        let checkpoint = signed.checkpoint();
        let request = CosignRequest {
            size: checkpoint.size.get(),
            root: checkpoint.root.as_bytes().to_vec().into(),
            checkpoint: signed.to_bytes().into(),
        };
        self.call_peer(peer, COSIGN_TIMEOUT, |mut client| async move {
            client.cosign(request).await
        })
        .await
    }

    pub(crate) async fn publish(&self, peer: u64, checkpoint: Bytes) -> Result<(), String> {
        let request = PublishRequest { checkpoint };
        let call = self.call_peer(peer, DEFAULT_TIMEOUT, |mut client| async move {
            client.publish(request).await
        });
        call.await.map(drop)
    }

    pub(crate) async fn gossip(
        &self,
        peer: u64,
        request: GossipRequest,
    ) -> Result<GossipResponse, String> {
        self.call_peer(peer, DEFAULT_TIMEOUT, |mut client| async move {
            client.gossip(request).await
        })
        .await
    }

    /// The log position that this node must have applied, according to the leader. Concurrent callers share one
    /// request.
    pub(crate) async fn read_index(&self, leader: u64) -> Result<u64, replica::Error> {
        let fetch = async || self.fetch_read_index(leader).await;
        self.read_indexes.join_next_round(fetch).await
    }

    async fn fetch_read_index(&self, leader: u64) -> Result<u64, replica::Error> {
        let answer = self.call_peer(leader, DEFAULT_TIMEOUT, |mut client| async move {
            client.read_index(ReadIndexRequest {}).await
        });
        match answer.await.map(|response| response.result) {
            Ok(Some(read_index_response::Result::LogIndex(index))) => Ok(index),
            Ok(Some(read_index_response::Result::NotLeader(_))) => {
                Err(replica::Error::NotLeader { hint: None })
            }
            Ok(None) | Err(_) => Err(replica::Error::Unavailable {
                what: "the leader does not answer",
            }),
        }
    }

    /// Opens a new connection to `peer`. It tries twice, because a busy machine may miss one deadline.
    pub(crate) async fn test_connection(&self, peer: u64, node: &PeerNode) -> Result<(), String> {
        let test = || self.transport.test_connection(peer, node);
        test().or_else(|_| test()).await
    }

    /// Asks a member for the highest rule level that it supports. Unless the cluster `is_founded`, it must also agree to
    /// a new cluster of these members.
    pub(crate) async fn request_agreement(
        &self,
        peer: u64,
        node: &PeerNode,
        members_hash: Hash,
        is_founded: bool,
    ) -> Result<RuleLevel, String> {
        let request = AgreeRequest {
            members: members_hash.as_bytes().to_vec().into(),
            is_founded,
        };
        let call = self.call_at(peer, node, AGREE_TIMEOUT, |mut client| async move {
            client.agree(request).await
        });
        Ok(RuleLevel::new(call.await?.rule_level))
    }

    async fn call_peer<T, F: Future<Output = Result<tonic::Response<T>, Status>>>(
        &self,
        peer: u64,
        deadline: Duration,
        call: impl FnOnce(PeerConnection) -> F,
    ) -> Result<T, String> {
        let node = self.status.borrow().members.nodes.get(&peer).cloned();
        let node = node.ok_or_else(|| format!("node {peer} is not a member"))?;
        self.call_at(peer, &node, deadline, call).await
    }

    async fn call_at<T, F: Future<Output = Result<tonic::Response<T>, Status>>>(
        &self,
        peer: u64,
        node: &PeerNode,
        deadline: Duration,
        call: impl FnOnce(PeerConnection) -> F,
    ) -> Result<T, String> {
        let client = self.transport.peer_client(peer, node)?;
        let Ok(answer) = tokio::time::timeout(deadline, call(client)).await else {
            return Err("no answer in time".to_owned());
        };
        let answer = self.transport.check_answer(peer, node, answer);
        answer.map_err(|status| status.message().to_owned())
    }
}
