//! `Receipts`: the receipt of a leaf, by its index, its hash, the hash of its text or its code.

use proto::v1::get_receipt_request::Leaf;
use proto::v1::get_receipt_response::Result as ReceiptResult;
use proto::v1::receipts_server::Receipts;
use proto::v1::{self, GetReceiptRequest, GetReceiptResponse};
use receipt::{ReceiptLevel, ShortCode};
use tlog::{LeafHash, LeafIndex};
use tonic::{Request, Response, Status};

use super::{Reply, Service};
use crate::ReadPriority;
use crate::cosigning::receipts::{self, LeafLocation, ReceiptLookup};
use crate::front::access::Access;
use crate::grpc::status;

impl Service {
    async fn locate(&self, leaf: Leaf) -> Result<LeafLocation, Status> {
        let core = &self.core;
        match leaf {
            Leaf::LeafIndex(index) => Ok(LeafLocation::At(LeafIndex::new(index))),
            Leaf::LeafHash(bytes) => {
                let hash = LeafHash::from_hash(status::parse_hash(&bytes)?);
                Ok(receipts::locate(core, hash).await?)
            }
            Leaf::Code(code) => {
                let code = ShortCode::parse(&code)
                    .map_err(|error| status::invalid(&format!("the code: {error}")))?;
                let leaves = core.read_with(ReadPriority::High, move |_, view| {
                    view.leaves_by_code(&code)
                });
                match leaves.await?.as_slice() {
                    [] => Ok(LeafLocation::NotOnThisNode),
                    [leaf] => Ok(LeafLocation::At(leaf.index)),
                    // The code has 80 bits of a hash, so two leaves with the same code do not occur by accident.
                    [_, _, ..] => Err(Status::failed_precondition(
                        "several leaves have this code; name the leaf by its hash",
                    )),
                }
            }
            Leaf::TextHash(bytes) => {
                let hash = status::parse_hash(&bytes)?;
                let lookup =
                    core.read_with(ReadPriority::High, move |_, view| view.leaf_by_text(&hash));
                let leaf = lookup.await?;
                Ok(leaf.map_or(LeafLocation::NotOnThisNode, |leaf| {
                    LeafLocation::At(leaf.index)
                }))
            }
        }
    }
}

#[tonic::async_trait]
impl Receipts for Service {
    async fn get_receipt(&self, request: Request<GetReceiptRequest>) -> Reply<GetReceiptResponse> {
        let access = Access::from_grpc(&request)?;
        let GetReceiptRequest { leaf, level } = request.into_inner();
        let level = match v1::Level::try_from(level) {
            Ok(v1::Level::Receipt) => ReceiptLevel::Receipt,
            Ok(v1::Level::Final) => ReceiptLevel::Final,
            Err(_unknown) => return Err(status::invalid("there is no such level")),
        };
        let leaf = leaf.ok_or_else(|| status::invalid("the leaf is missing"))?;
        let location = self.locate(leaf).await?;
        let result = match location {
            LeafLocation::NotInLog | LeafLocation::NotOnThisNode => {
                ReceiptResult::Unknown(v1::Unknown {})
            }
            LeafLocation::At(index) => match receipts::find(&self.core, index, level).await? {
                ReceiptLookup::Receipt(receipt) => {
                    access.check_leaf(&self.core, index)?;
                    ReceiptResult::Receipt(receipt)
                }
                ReceiptLookup::Pending => ReceiptResult::Pending(v1::Pending {
                    leaf_index: index.get(),
                }),
                ReceiptLookup::Unknown => ReceiptResult::Unknown(v1::Unknown {}),
            },
        };
        let result = Some(result);
        let mut response = Response::new(GetReceiptResponse { result });
        if matches!(location, LeafLocation::NotInLog) {
            let metadata = response.metadata_mut();
            metadata.insert(proto::ABSENCE_CONFIRMED_HEADER, 1.into());
        }
        Ok(response)
    }
}
