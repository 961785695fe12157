//! Asks the nodes where the current log has a leaf. The number in a receipt may belong to another leaf by now.

use std::time::Duration;

use proto::embargo::EmbargoNotice;
use proto::v1::get_receipt_request::Leaf;
use proto::v1::get_receipt_response::Result as ReceiptResult;
use proto::v1::receipts_client::ReceiptsClient;
use proto::v1::{GetReceiptRequest, Level};
use receipt::UnverifiedReceipt;
use tlog::LeafHash;
use tonic::transport::Channel;
use tonic::{Response, Status};

use crate::answer::NodeFailure;
use crate::connection::{Connections, NodeAddress};

/// How long a node may take. It first waits a second for a leader if it lacks the leaf.
const NODE_TIMEOUT: Duration = Duration::from_secs(4);

/// Each node's number of the leaf; `None` if a leader has confirmed that the log lacks it. No answer is a proof.
pub async fn ask_all(
    connections: &Connections,
    leaf: LeafHash,
) -> Vec<(NodeAddress, Result<Option<u64>, NodeFailure>)> {
    let answers = connections.ask_all(NODE_TIMEOUT, |channel| ask(channel, leaf));
    answers.await
}

async fn ask(channel: Channel, leaf: LeafHash) -> Result<Response<Option<u64>>, Status> {
    let request = GetReceiptRequest {
        leaf: Some(Leaf::LeafHash(leaf.as_bytes().to_vec().into())),
        level: Level::Receipt.into(),
    };
    let answer = match ReceiptsClient::new(channel).get_receipt(request).await {
        Ok(answer) => answer,
        Err(status) => {
            // Under an embargo the refusal has the number.
            let notice = EmbargoNotice::from_headers(status.metadata().as_ref());
            let index = notice.and_then(|it| it.leaf).ok_or(status)?;
            return Ok(Response::new(Some(index.get())));
        }
    };
    let index = match &answer.get_ref().result {
        Some(ReceiptResult::Receipt(bytes)) => UnverifiedReceipt::parse(bytes)
            .ok()
            .map(|it| it.index().get()),
        Some(ReceiptResult::Pending(pending)) => Some(pending.leaf_index),
        Some(ReceiptResult::Unknown(_)) | None => None,
    };
    if index.is_none()
        && !answer
            .metadata()
            .contains_key(proto::ABSENCE_CONFIRMED_HEADER)
    {
        return Err(Status::unavailable("it lacks the leaf, but may be behind"));
    }
    Ok(Response::new(index))
}
