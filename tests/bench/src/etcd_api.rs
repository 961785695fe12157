//! The two calls of etcd's version 3 API that the benchmark needs. The messages have only the fields that are read or
//! written here (`etcdserverpb`, rpc.proto).

use bytes::Bytes;
use tonic::client::Grpc;
use tonic::codegen::http::uri::PathAndQuery;
use tonic::transport::Channel;
use tonic::{Request, Status};
use tonic_prost::ProstCodec;

/// Sets the value of a key.
#[derive(Clone, PartialEq, prost::Message)]
pub(super) struct PutRequest {
    #[prost(bytes = "bytes", tag = "1")]
    pub(super) key: Bytes,
    #[prost(bytes = "bytes", tag = "2")]
    pub(super) value: Bytes,
}

/// Sent when the value is on the disks of a majority.
#[derive(Clone, PartialEq, prost::Message)]
pub(super) struct PutResponse {
    #[prost(message, optional, tag = "1")]
    pub(super) header: Option<ResponseHeader>,
}

#[derive(Clone, Copy, PartialEq, prost::Message)]
pub(super) struct ResponseHeader {
    #[prost(uint64, tag = "2")]
    pub(super) member_id: u64,
    /// Increases by one with every write.
    #[prost(int64, tag = "3")]
    pub(super) revision: i64,
}

#[derive(Clone, Copy, PartialEq, prost::Message)]
struct StatusRequest {}

/// A member's view of the cluster.
#[derive(Clone, Copy, PartialEq, prost::Message)]
pub(super) struct StatusResponse {
    #[prost(message, optional, tag = "1")]
    pub(super) header: Option<ResponseHeader>,
    /// The leader's member id; 0 if there is no leader.
    #[prost(uint64, tag = "4")]
    pub(super) leader: u64,
    #[prost(uint64, tag = "6")]
    pub(super) raft_term: u64,
}

pub(super) async fn put(channel: Channel, request: PutRequest) -> Result<PutResponse, Status> {
    call(channel, "/etcdserverpb.KV/Put", request).await
}

/// Requests a member's status, which names the leader.
pub(super) async fn status(channel: Channel) -> Result<StatusResponse, Status> {
    call(
        channel,
        "/etcdserverpb.Maintenance/Status",
        StatusRequest {},
    )
    .await
}

async fn call<Question, Answer>(
    channel: Channel,
    path: &'static str,
    question: Question,
) -> Result<Answer, Status>
where
    Question: prost::Message + 'static,
    Answer: prost::Message + Default + 'static,
{
    let mut calls = Grpc::new(channel);
    let ready = calls.ready().await;
    ready.map_err(|error| Status::unavailable(error.to_string()))?;
    let codec = ProstCodec::<Question, Answer>::default();
    let path = PathAndQuery::from_static(path);
    let answer = calls.unary(Request::new(question), path, codec).await?;
    Ok(answer.into_inner())
}
