//! `Transparency`: data for checking the log: checkpoint, entries and proofs.

use proto::v1::transparency_server::Transparency;
use proto::v1::{
    GetCheckpointRequest, GetCheckpointResponse, GetConsistencyProofRequest, GetEntriesRequest,
    GetEntriesResponse, GetInclusionProofRequest, ProofResponse,
};
use tlog::{LeafIndex, TreeSize};
use tonic::{Request, Response};

use super::{Reply, Service};
use crate::cosigning::receipts::optional_proof;
use crate::grpc::status;

/// The largest number of leaves in one response. At 8 KiB each they stay below gRPC's limit of 4 MiB.
const MAX_ENTRIES: u64 = 256;

/// The largest number of bytes in one response. It is needed because a manifest may have 48 KiB.
const MAX_RESPONSE_BYTES: usize = 2 * 1024 * 1024;

#[tonic::async_trait]
impl Transparency for Service {
    async fn get_checkpoint(
        &self,
        _request: Request<GetCheckpointRequest>,
    ) -> Reply<GetCheckpointResponse> {
        let core = &self.core;
        let lookup = core.read_low_priority(|_, view| Ok((view.tree_size()?, view.root()?)));
        let (size, root) = lookup.await?;
        let newest = core.disk.checkpoints.newest();
        Ok(Response::new(GetCheckpointResponse {
            checkpoint: newest.map_or_default(|it| it.to_bytes().into()),
            tree_size: size.get(),
            root: root.as_bytes().to_vec().into(),
        }))
    }

    async fn get_entries(&self, request: Request<GetEntriesRequest>) -> Reply<GetEntriesResponse> {
        let GetEntriesRequest { from, limit } = request.into_inner();
        let limit = match limit {
            0 => MAX_ENTRIES,
            limit => limit.min(MAX_ENTRIES),
        };
        let response = self.core.read_low_priority(move |_, view| {
            let tree_size = view.tree_size()?.get();
            let mut entries = Vec::new();
            let mut bytes = 0_usize;
            for index in from..from.saturating_add(limit).min(tree_size) {
                let Some(leaf) = view.leaf(LeafIndex::new(index))? else {
                    break;
                };
                bytes = bytes.saturating_add(leaf.len());
                if bytes > MAX_RESPONSE_BYTES && !entries.is_empty() {
                    break;
                }
                entries.push(leaf.into());
            }
            Ok(GetEntriesResponse {
                from,
                entries,
                tree_size,
            })
        });
        Ok(Response::new(response.await?))
    }

    async fn get_inclusion_proof(
        &self,
        request: Request<GetInclusionProofRequest>,
    ) -> Reply<ProofResponse> {
        let GetInclusionProofRequest { index, size } = request.into_inner();
        let proof = self.core.read_low_priority(move |_, view| {
            let proof = view.inclusion_proof(LeafIndex::new(index), TreeSize::new(size));
            optional_proof(proof.map(|proof| proof.hashes))
        });
        proof_response(proof.await?)
    }

    async fn get_consistency_proof(
        &self,
        request: Request<GetConsistencyProofRequest>,
    ) -> Reply<ProofResponse> {
        let GetConsistencyProofRequest { from, to } = request.into_inner();
        let proof = self.core.read_low_priority(move |_, view| {
            let proof = view.consistency_proof(TreeSize::new(from), TreeSize::new(to));
            optional_proof(proof.map(|proof| proof.hashes))
        });
        proof_response(proof.await?)
    }
}

fn proof_response(proof: Option<Vec<tlog::Hash>>) -> Reply<ProofResponse> {
    let hashes =
        proof.ok_or_else(|| status::invalid("this node's tree has no such size or leaf"))?;
    let hashes = hashes.iter().map(|hash| hash.as_bytes().to_vec().into());
    let hashes = hashes.collect();
    Ok(Response::new(ProofResponse { hashes }))
}
