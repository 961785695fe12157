//! `Receipts`: the receipt of a leaf, by its index, its hash, the hash of its text or its code.

use merkle::{LeafHash, LeafIndex};
use proto::v1::get_receipt_request::Leaf;
use proto::v1::receipts_server::Receipts;
use proto::v1::{self, GetReceiptRequest, GetReceiptResponse, get_receipt_response};
use receipt::{ReceiptLevel, ShortCode};
use tonic::{Request, Response, Status};

use super::Service;
use crate::ReadFor;
use crate::cosigning::receipts::{self, ReceiptLookup};
use crate::front::access::Access;
use crate::grpc::status;

impl Service {
    async fn index_of(&self, leaf: Leaf) -> Result<Option<LeafIndex>, Status> {
        match leaf {
            Leaf::LeafIndex(index) => Ok(Some(LeafIndex::new(index))),
            Leaf::LeafHash(bytes) => {
                let hash = LeafHash::from_hash(status::hash(&bytes)?);
                Ok(self
                    .core
                    .read_as(ReadFor::Chair, move |_, view| view.leaf_by_hash(&hash))
                    .await?)
            }
            Leaf::Code(code) => {
                let code = ShortCode::parse(&code)
                    .map_err(|error| status::invalid(&format!("the code: {error}")))?;
                let leaves = self
                    .core
                    .read_as(ReadFor::Chair, move |_, view| view.leaves_by_code(&code))
                    .await?;
                match leaves.as_slice() {
                    [] => Ok(None),
                    [leaf] => Ok(Some(leaf.index)),
                    // The code has 80 bits of a hash, so two leaves with the same code do not occur by accident.
                    [_, _, ..] => Err(Status::failed_precondition(
                        "several leaves have this code; name the leaf by its hash",
                    )),
                }
            }
            Leaf::TextHash(bytes) => {
                let hash = status::hash(&bytes)?;
                let leaf = self
                    .core
                    .read_as(ReadFor::Chair, move |_, view| view.leaf_by_text(&hash))
                    .await?;
                Ok(leaf.map(|leaf| leaf.index))
            }
        }
    }
}

#[tonic::async_trait]
impl Receipts for Service {
    async fn get_receipt(
        &self,
        request: Request<GetReceiptRequest>,
    ) -> Result<Response<GetReceiptResponse>, Status> {
        let access = Access::of(&request)?;
        let GetReceiptRequest { leaf, level } = request.into_inner();
        let level = match v1::Level::try_from(level) {
            Ok(v1::Level::Receipt) => ReceiptLevel::Receipt,
            Ok(v1::Level::Final) => ReceiptLevel::Final,
            Err(_unknown) => return Err(status::invalid("there is no such level")),
        };
        let leaf = leaf.ok_or_else(|| status::invalid("the leaf is missing"))?;
        let result = match self.index_of(leaf).await? {
            None => get_receipt_response::Result::Unknown(v1::Unknown {}),
            Some(index) => match receipts::find(&self.core, index, level, ReadFor::Chair).await? {
                ReceiptLookup::Receipt(receipt) => {
                    access.check_leaf(&self.core, index)?;
                    get_receipt_response::Result::Receipt(receipt)
                }
                ReceiptLookup::Pending => get_receipt_response::Result::Pending(v1::Pending {
                    leaf_index: index.get(),
                }),
                ReceiptLookup::Unknown => get_receipt_response::Result::Unknown(v1::Unknown {}),
            },
        };
        Ok(Response::new(GetReceiptResponse {
            result: Some(result),
        }))
    }
}
