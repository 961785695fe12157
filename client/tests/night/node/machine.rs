//! The mock node's status, and its answers to administrators' orders.

use std::net::SocketAddr;

use ledger::View;
use proto::v1;
use proto::v1::node_status::Member;
use tlog::SignedNote;
use tonic::{Request, Response, Status};

use super::{Api, now};
use crate::night::fixture::LedgerNight;

/// The status of a healthy node. There are three nodes, and n1 is the leader.
pub(super) fn status(night: &LedgerNight, ordinal: u64) -> v1::NodeStatus {
    let view = View::new(&night.state);
    let member = |ordinal: u64| Member {
        ordinal,
        name: format!("n{ordinal}"),
        voter: true,
        matched_index: Some(10),
        answered_ms_ago: Some(1),
        line: "node".to_owned(),
        ..Member::default()
    };
    v1::NodeStatus {
        election: night.election.id().to_string(),
        genesis: night.election.genesis().as_bytes().to_vec().into(),
        origin: night.keyed_election.plan.origin.to_string(),
        rehearsal: true,
        node: format!("n{ordinal}"),
        ordinal,
        role: if ordinal == 1 { "leader" } else { "follower" }.to_owned(),
        leader: 1,
        has_leader: Some(true),
        term: 1,
        last_log_index: 10,
        committed_index: 10,
        applied_index: 10,
        flushed_index: 10,
        tree_size: view.tree_size().unwrap().get(),
        root: view.root().unwrap().as_bytes().to_vec().into(),
        members: (1..=3).map(member).collect(),
        version: "1.0.0".to_owned(),
        membership_index: 1,
        incarnation: format!("{ordinal:032x}"),
        run: 1,
        ready: true,
        admitted: true,
        manifest_version: 1,
        time: Some(now().get()),
        ..v1::NodeStatus::default()
    }
}

/// Sets the nodes' addresses, once their ports are known.
pub(super) fn set_addresses(status: &mut v1::NodeStatus, addresses: [SocketAddr; 3]) {
    for (member, address) in status.members.iter_mut().zip(addresses) {
        member.api_address = address.to_string();
        member.peer_address = format!("{}.tally.internal:7000", member.name);
        if member.ordinal == status.ordinal {
            status.api_address = member.api_address.clone();
            status.peer_address = member.peer_address.clone();
        }
    }
}

#[tonic::async_trait]
impl v1::status_server::Status for Api {
    async fn get_status(
        &self,
        _request: Request<v1::GetStatusRequest>,
    ) -> Result<Response<v1::NodeStatus>, Status> {
        Ok(Response::new(self.responses().status))
    }
}

#[tonic::async_trait]
impl v1::cluster_server::Cluster for Api {
    async fn obey(
        &self,
        request: Request<v1::OrderRequest>,
    ) -> Result<Response<v1::OrderResponse>, Status> {
        use v1::order_response::Result;
        let note = SignedNote::parse(&request.into_inner().order).unwrap();
        let order = note.text().to_owned();
        let mut responses = self.responses.lock().unwrap();
        if order.contains("\ndrain ") {
            responses.status.run += 1;
        }
        self.requests.lock().unwrap().orders.push(order);
        let result = match responses.order_answer.clone() {
            Ok(response) => Result::Obeyed(response),
            Err(refusal) => Result::Refused(refusal),
        };
        Ok(Response::new(v1::OrderResponse {
            result: Some(result),
        }))
    }

    async fn join(
        &self,
        _request: Request<v1::JoinRequest>,
    ) -> Result<Response<v1::JoinResponse>, Status> {
        Err(Status::unimplemented("a mock takes part from its start"))
    }

    async fn succeed(
        &self,
        _request: Request<v1::SucceedRequest>,
    ) -> Result<Response<v1::SucceedResponse>, Status> {
        Err(Status::unimplemented("a mock has one manifest"))
    }
}
