//! The service for calls from the other nodes over mutual TLS, except for consensus. The service of `replica` handles
//! consensus on the same port. The caller's identity has already been checked.

use std::net::TcpListener;
use std::sync::Arc;

use crate::telemetry::traces;
use ledger::Outcome;
use proto::raft::cosign_response::Refusal;
use proto::raft::peer_server::{Peer, PeerServer};
use proto::raft::{
    AgreeRequest, AgreeResponse, CosignRequest, CosignResponse, FetchImageRequest,
    FetchImageResponse, ForwardRequest, ForwardResponse, GossipRequest, GossipResponse,
    PublishRequest, PublishResponse, ReadIndexRequest, ReadIndexResponse, StoreImageRequest,
    StoreImageResponse, WorkRequest, WorkResponse, forward_response, read_index_response,
    work_response,
};
use replica::grpc::{MAX_MESSAGE_BYTES, PeerGuard, RaftService};
use tokio::runtime::Handle;
use tokio::sync::oneshot;
use tokio_util::sync::CancellationToken;
use tonic::Request;
use tracing::{Instrument as _, trace_span};

use super::Reply;
use crate::cluster::bootstrap;
use crate::cosigning::{cosign_request, gossip};
use crate::front::listeners::{MAX_HEADER_BYTES, MAX_STREAMS, PING_INTERVAL, PING_TIMEOUT};
use crate::front::peers::incoming;
use crate::front::problem::Problem;
use crate::grpc::status;
use crate::headquarters::{images, work};
use crate::identity::tls::TlsIdentity;
use crate::{Core, ReadError, submission};

/// Serves consensus and the other calls between nodes.
pub(crate) async fn serve(
    listener: TcpListener,
    identity: TlsIdentity,
    core: Arc<Core>,
    guard: PeerGuard,
    client_runtime: Handle,
    stop_token: CancellationToken,
) -> Result<(), tonic::transport::Error> {
    let raft = RaftService::new(core.replica.inbound(), guard.clone());
    let peer = PeerServer::new(PeerService {
        core,
        guard,
        client_runtime,
    });
    let incoming = match tokio::net::TcpListener::from_std(listener) {
        Ok(listener) => incoming(listener, identity, stop_token.clone()),
        Err(error) => {
            tracing::error!(%error, "the peer listener cannot be served");
            return Ok(());
        }
    };
    replica::grpc::server()
        .max_concurrent_streams(Some(MAX_STREAMS))
        .http2_max_header_list_size(Some(MAX_HEADER_BYTES))
        .http2_keepalive_interval(Some(PING_INTERVAL))
        .http2_keepalive_timeout(Some(PING_TIMEOUT))
        .add_service(raft.links_server())
        .add_service(raft.into_server())
        .add_service(peer.max_decoding_message_size(MAX_MESSAGE_BYTES))
        .serve_with_incoming_shutdown(incoming, stop_token.cancelled_owned())
        .await
}

#[derive(Debug)]
struct PeerService {
    core: Arc<Core>,
    guard: PeerGuard,
    /// The runtime that serves clients. Work for them must not delay consensus.
    client_runtime: Handle,
}

#[tonic::async_trait]
impl Peer for PeerService {
    async fn forward(&self, request: Request<ForwardRequest>) -> Reply<ForwardResponse> {
        let caller = self.guard.check(&request)?;
        let core = &self.core;
        core.peer_completions.record_forward(caller, core.uptime());
        let _permit = core.admission.admit_forwarded().map_err(Problem::from)?;
        let span = trace_span!(target: traces::TARGET, "forwarded", otel.kind = "server");
        let parent = request.metadata().get(traces::TRACE_HEADER);
        if let Some(parent) = parent.and_then(|parent| parent.to_str().ok()) {
            traces::set_parent(&span, parent);
        }
        let ForwardRequest { command, authentic } = request.into_inner();
        let command = replica::codec::decode_entry(command)
            .map_err(|error| status::invalid(&error.to_string()))?;
        if authentic {
            submission::verify_in_background(core, &self.client_runtime, &command.command);
        }
        let recorded = submission::record_forwarded(core, command, authentic).instrument(span);
        let result = match recorded.await {
            Ok(outcome) => forward_response::Result::Outcome(Outcome::encode(&outcome).into()),
            Err(replica::Error::NotLeader { hint }) => {
                forward_response::Result::NotLeader(hint.unwrap_or_default())
            }
            Err(error) => return Err(status::read_unconfirmed(&error).into()),
        };
        let result = Some(result);
        Ok(self.guard.with_incarnation(ForwardResponse { result }))
    }

    async fn cosign(&self, request: Request<CosignRequest>) -> Reply<CosignResponse> {
        let caller = self.guard.check(&request)?;
        let request = request.into_inner();
        let tree = cosign_request::parse_request(&request)
            .ok_or_else(|| status::invalid("a root has 32 bytes"))?;
        let core = &self.core;
        let (line_sender, line_receiver) = oneshot::channel();
        // Without callers, it is enough to complete the last request if no checkpoint follows it.
        if core.awaited_receipts.has_callers() {
            let core = Arc::clone(core);
            let checkpoint = request.checkpoint.clone();
            self.client_runtime
                .spawn(gossip::complete_checkpoint(core, checkpoint, line_receiver));
        } else {
            drop(line_receiver);
        }
        let answer = cosign_request::handle(core, caller, tree).await;
        match &answer {
            Ok(line) => {
                if let Err(line) = line_sender.send(line.clone()) {
                    core.peer_completions
                        .defer_request(request.checkpoint, line);
                }
            }
            Err(Refusal::Mismatch) => {
                let core = Arc::clone(core);
                tokio::spawn(gossip::compare_request(core, caller, request.checkpoint));
            }
            Err(_) => {}
        }
        let response = cosign_request::encode_response(core, answer);
        Ok(self.guard.with_incarnation(response))
    }

    async fn publish(&self, request: Request<PublishRequest>) -> Reply<PublishResponse> {
        let caller = self.guard.check(&request)?;
        let checkpoint = request.into_inner().checkpoint;
        let read = self
            .core
            .read(move |core, view| gossip::receive_published(core, view, caller, &checkpoint));
        read.await?;
        Ok(self.guard.with_incarnation(PublishResponse {}))
    }

    async fn gossip(&self, request: Request<GossipRequest>) -> Reply<GossipResponse> {
        let caller = self.guard.check(&request)?;
        let answer = gossip::handle_request(&self.core, caller, request.into_inner()).await?;
        Ok(self.guard.with_incarnation(answer))
    }

    async fn read_index(&self, request: Request<ReadIndexRequest>) -> Reply<ReadIndexResponse> {
        self.guard.check(&request)?;
        let result = match self.core.replica.linearize_read().await {
            Ok(()) => {
                let applied = self.core.replica.applied_watch().borrow().log_index;
                read_index_response::Result::LogIndex(applied.unwrap_or_default())
            }
            Err(replica::Error::NotLeader { hint }) => {
                read_index_response::Result::NotLeader(hint.unwrap_or_default())
            }
            Err(error) => return Err(status::read_unconfirmed(&error).into()),
        };
        let result = Some(result);
        Ok(self.guard.with_incarnation(ReadIndexResponse { result }))
    }

    async fn work(&self, request: Request<WorkRequest>) -> Reply<WorkResponse> {
        self.guard.check(&request)?;
        let core = &self.core;
        let _permit = core.admission.admit_forwarded().map_err(Problem::from)?;
        let command = request.into_inner().command;
        let result = match work::propose(core, command).await {
            Ok(answer) => {
                let answer = serde_json::to_vec(&answer).unwrap_or_default();
                work_response::Result::Answer(answer.into())
            }
            Err(replica::Error::Invalid { what }) => work_response::Result::NotOpen(what),
            Err(replica::Error::NotLeader { hint }) => {
                work_response::Result::NotLeader(hint.unwrap_or_default())
            }
            Err(error) => return Err(status::read_unconfirmed(&error).into()),
        };
        let result = Some(result);
        Ok(self.guard.with_incarnation(WorkResponse { result }))
    }

    async fn store_image(&self, request: Request<StoreImageRequest>) -> Reply<StoreImageResponse> {
        self.guard.check(&request)?;
        let StoreImageRequest { hash, bytes } = request.into_inner();
        let stored = images::store(&self.core, status::parse_hash(&hash)?, bytes).await;
        if !stored.map_err(Problem::from)? {
            return Err(status::invalid("the bytes do not match the hash"));
        }
        Ok(self.guard.with_incarnation(StoreImageResponse {}))
    }

    async fn fetch_image(&self, request: Request<FetchImageRequest>) -> Reply<FetchImageResponse> {
        self.guard.check(&request)?;
        let hash = status::parse_hash(&request.into_inner().hash)?;
        let bytes = images::read_local(&self.core, hash).await;
        let bytes = bytes.map_err(Problem::from)?.unwrap_or_default();
        Ok(self.guard.with_incarnation(FetchImageResponse { bytes }))
    }

    async fn agree(&self, request: Request<AgreeRequest>) -> Reply<AgreeResponse> {
        let caller = self.guard.check(&request)?;
        let request = request.into_inner();
        if !request.is_founded {
            let members_hash = status::parse_hash(&request.members)?;
            let agree = move |core: &Core| bootstrap::agree_to_members(core, members_hash);
            let agreement = self.core.run_blocking(agree).await;
            agreement.map_err(|_interrupted| ReadError::Interrupted)??;
            tracing::info!(
                peer = caller,
                "agreed to start with the members that it names"
            );
        }
        Ok(self.guard.with_incarnation(AgreeResponse {
            rule_level: ledger::RuleLevel::NEWEST.get(),
            // Nodes of 1.3.0 read this.
            restores_amendments: true,
        }))
    }
}
