//! The mock node's answers about notes, receipts, the log and the units.

use caucus::{ColumnId, UnitId};
use ledger::{CommandBody, LeafChange, View};
use proto::convert::answer::SubmitAnswer;
use proto::v1;
use tlog::{LeafHash, LeafIndex};
use tonic::service::Routes;
use tonic::{Request, Response, Status, Streaming};

use super::{Api, NodeBehaviour};

impl Api {
    /// All gRPC services of the mock node.
    pub(super) fn grpc(&self) -> Routes {
        Routes::new(v1::submissions_server::SubmissionsServer::new(self.clone()))
            .add_service(v1::trace_server::TraceServer::new(self.clone()))
            .add_service(v1::transparency_server::TransparencyServer::new(
                self.clone(),
            ))
            .add_service(v1::receipts_server::ReceiptsServer::new(self.clone()))
            .add_service(v1::election_server::ElectionServer::new(self.clone()))
            .add_service(v1::status_server::StatusServer::new(self.clone()))
            .add_service(v1::cluster_server::ClusterServer::new(self.clone()))
    }
}

#[tonic::async_trait]
impl v1::submissions_server::Submissions for Api {
    async fn submit(
        &self,
        request: Request<v1::SubmitRequest>,
    ) -> Result<Response<v1::SubmitResponse>, Status> {
        let bytes = request.into_inner().note.to_vec();
        self.requests.lock().unwrap().notes.push(bytes.clone());
        let behaviour = self.responses().behaviour;
        if let NodeBehaviour::SameResponse(answer) = behaviour {
            return Ok(Response::new(answer));
        }
        if let NodeBehaviour::Refusing(words) = behaviour {
            let refusal = v1::Refusal {
                code: "unknown_unit".to_owned(),
                message: words.to_owned(),
                ..v1::Refusal::default()
            };
            return Ok(Response::new(v1::SubmitResponse {
                result: Some(v1::submit_response::Result::Refused(refusal)),
                head: None,
            }));
        }
        let mut night = self.night.lock().unwrap();
        let outcome = night.apply(CommandBody::Note { bytes });
        let receipt = outcome.leaf().map(|leaf| match behaviour {
            NodeBehaviour::SameReceipt(receipt) => receipt.into(),
            NodeBehaviour::Honest
            | NodeBehaviour::Mute
            | NodeBehaviour::Refusing(_)
            | NodeBehaviour::SameResponse(_) => {
                night.receipt(leaf.index, &[0, 1]).to_bytes().into()
            }
        });
        Ok(Response::new(SubmitAnswer { outcome, receipt }.into()))
    }
}

#[tonic::async_trait]
impl v1::election_server::Election for Api {
    async fn get_bundle(
        &self,
        _request: Request<v1::GetBundleRequest>,
    ) -> Result<Response<v1::Bundle>, Status> {
        let night = self.night.lock().unwrap();
        Ok(Response::new(cluster_client::bundle::to_wire(
            &night.keyed_election.bundle,
        )))
    }

    async fn admit(
        &self,
        _request: Request<v1::InitRequest>,
    ) -> Result<Response<v1::InitResponse>, Status> {
        Err(Status::unimplemented("a mock node starts with its night"))
    }

    async fn init(
        &self,
        _request: Request<v1::InitRequest>,
    ) -> Result<Response<v1::InitResponse>, Status> {
        Err(Status::unimplemented("a mock node starts with its night"))
    }

    async fn recover(
        &self,
        _request: Request<Streaming<v1::RecoverRequest>>,
    ) -> Result<Response<v1::InitResponse>, Status> {
        Err(Status::unimplemented("a mock node has only one night"))
    }

    async fn retire(
        &self,
        _request: Request<v1::RetireRequest>,
    ) -> Result<Response<v1::RetireResponse>, Status> {
        Err(Status::unimplemented("a mock node has only one night"))
    }
}

/// Answers only what a client requests before an act: the current report, its figures, the other
/// reports and the notes.
#[tonic::async_trait]
impl v1::trace_server::Trace for Api {
    async fn get_unit(
        &self,
        request: Request<v1::GetUnitRequest>,
    ) -> Result<Response<v1::UnitTrace>, Status> {
        let id = UnitId::parse(&request.into_inner().unit).unwrap();
        let night = self.night.lock().unwrap();
        let view = View::new(&night.state);
        let unit = view
            .unit(&id)
            .unwrap()
            .ok_or_else(|| Status::not_found("the roster has no such unit"))?;
        let trail = view.trail(&id).unwrap();
        let entry = |change: &LeafChange| v1::TrailEntry {
            leaf_index: change.leaf.index.get(),
            leaf_hash: change.leaf.hash.as_bytes().to_vec().into(),
            note: view.leaf(change.leaf.index).unwrap().unwrap().into(),
            effects: (change.units.iter().flat_map(|unit| &unit.events))
                .map(|event| event.as_str().to_owned())
                .collect(),
            ..v1::TrailEntry::default()
        };
        let figures = unit
            .head_source
            .as_ref()
            .map(|source| source.figures_leaf.get());
        Ok(Response::new(v1::UnitTrace {
            head: unit.head.map(v1::Head::from),
            figures_leaf: figures.unwrap_or_default(),
            trail: trail.iter().map(entry).collect(),
            result: unit_result(unit),
            ..v1::UnitTrace::default()
        }))
    }
}

fn unit_result(unit: ledger::UnitView) -> Option<v1::UnitResult> {
    let worksheet = unit.worksheet?;
    let groups = worksheet
        .column(ColumnId::FIRST)
        .iter()
        .filter_map(|(cell, first)| {
            let group = cell.group.as_ref()?;
            Some(v1::GroupResult {
                group: group.to_string(),
                first_alignment: *first,
                final_alignment: worksheet.number(ColumnId::FINAL, Some(group)),
                delegates: worksheet.number(ColumnId::DELEGATES, Some(group)),
                ..v1::GroupResult::default()
            })
        });
    Some(v1::UnitResult {
        unit: unit.unit.id.to_string(),
        standing: unit.standing.to_string(),
        attendees: worksheet.number(ColumnId::ATTENDEES, None),
        groups: groups.collect(),
        ..v1::UnitResult::default()
    })
}

#[tonic::async_trait]
impl v1::transparency_server::Transparency for Api {
    async fn get_checkpoint(
        &self,
        _request: Request<v1::GetCheckpointRequest>,
    ) -> Result<Response<v1::GetCheckpointResponse>, Status> {
        Err(Status::unimplemented("a mock node publishes no checkpoint"))
    }

    async fn get_entries(
        &self,
        request: Request<v1::GetEntriesRequest>,
    ) -> Result<Response<v1::GetEntriesResponse>, Status> {
        let from = request.into_inner().from;
        let night = self.night.lock().unwrap();
        let view = View::new(&night.state);
        let entry = view.leaf(LeafIndex::new(from)).unwrap();
        Ok(Response::new(v1::GetEntriesResponse {
            from,
            entries: entry.into_iter().map(Into::into).collect(),
            tree_size: view.tree_size().unwrap().get(),
        }))
    }

    async fn get_inclusion_proof(
        &self,
        _request: Request<v1::GetInclusionProofRequest>,
    ) -> Result<Response<v1::ProofResponse>, Status> {
        Err(Status::unimplemented(
            "a mock node has no proofs except receipts",
        ))
    }

    async fn get_consistency_proof(
        &self,
        _request: Request<v1::GetConsistencyProofRequest>,
    ) -> Result<Response<v1::ProofResponse>, Status> {
        Err(Status::unimplemented(
            "a mock node has no proofs except receipts",
        ))
    }
}

#[tonic::async_trait]
impl v1::receipts_server::Receipts for Api {
    async fn get_receipt(
        &self,
        request: Request<v1::GetReceiptRequest>,
    ) -> Result<Response<v1::GetReceiptResponse>, Status> {
        use v1::get_receipt_request::Leaf;
        use v1::get_receipt_response::Result;
        let night = self.night.lock().unwrap();
        let view = View::new(&night.state);
        let index = match request.into_inner().leaf {
            Some(Leaf::LeafHash(hash)) => tlog::Hash::from_slice(&hash)
                .and_then(|hash| view.leaf_by_hash(&LeafHash::from_hash(hash)).unwrap()),
            Some(Leaf::LeafIndex(index)) => Some(LeafIndex::new(index)),
            Some(Leaf::Code(code)) => receipt::ShortCode::parse(&code)
                .ok()
                .and_then(|code| view.leaves_by_code(&code).unwrap().first().copied())
                .map(|leaf| leaf.index),
            Some(Leaf::TextHash(_)) | None => None,
        };
        let result = index.map_or(Result::Unknown(v1::Unknown {}), |index| {
            Result::Receipt(night.receipt(index, &[0, 1]).to_bytes().into())
        });
        Ok(Response::new(v1::GetReceiptResponse {
            result: Some(result),
        }))
    }
}
