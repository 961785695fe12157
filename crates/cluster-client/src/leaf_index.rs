//! Asks the nodes where the current log has a leaf. The number in a receipt may belong to another leaf by now.

use std::time::Duration;

use proto::embargo::EmbargoNotice;
use proto::v1::get_receipt_request::Leaf;
use proto::v1::get_receipt_response::Result as ReceiptResult;
use proto::v1::{GetReceiptRequest, Level};
use receipt::UnverifiedReceipt;
use tlog::LeafHash;
use tonic::metadata::MetadataMap;
use tonic::transport::Channel;
use tonic::{Response, Status};

use crate::agreement::Poll;
use crate::connection::Connections;
use crate::request::{CallResult, Request, Subject};

/// How long a node may take. It first waits a second for a leader if it lacks the leaf.
const NODE_TIMEOUT: Duration = Duration::from_secs(4);

/// Each node's number of the leaf; `None` if a leader has confirmed that the log lacks it. No answer is a proof.
pub async fn ask_all(connections: &Connections, leaf: LeafHash) -> Poll<Option<u64>> {
    let request = FindLeaf(leaf);
    connections.ask_each_node(NODE_TIMEOUT, &request).await
}

struct FindLeaf(LeafHash);

impl Request for FindLeaf {
    type Answer = Option<u64>;
    const SUBJECT: Subject = Subject::Public;

    async fn send(&self, channel: Channel, _: MetadataMap) -> CallResult<Self::Answer> {
        let request = GetReceiptRequest {
            leaf: Some(Leaf::LeafHash(self.0.as_bytes().to_vec().into())),
            level: Level::Receipt.into(),
        };
        let answer = match request.send(channel, MetadataMap::new()).await {
            Ok(answer) => answer,
            Err(status) => {
                // Under an embargo the refusal has the number.
                let notice = EmbargoNotice::from_headers(status.metadata().as_ref());
                let index = notice.and_then(|it| it.requested_leaf).ok_or(status)?;
                return Ok(Response::new(Some(index.get())));
            }
        };
        let index = match &answer.get_ref().result {
            Some(ReceiptResult::Receipt(bytes)) => {
                let invalid = |_| Status::data_loss("it has no valid receipt");
                let receipt = UnverifiedReceipt::parse(bytes).map_err(invalid)?;
                Some(receipt.index().get())
            }
            Some(ReceiptResult::Pending(pending)) => Some(pending.leaf_index),
            Some(ReceiptResult::Unknown(_)) => None,
            None => return Err(Status::data_loss("it has no valid result")),
        };
        let headers = answer.metadata();
        if index.is_none() && !headers.contains_key(proto::ABSENCE_CONFIRMED_HEADER) {
            return Err(Status::unavailable("it lacks the leaf, but may be behind"));
        }
        Ok(Response::new(index))
    }
}
