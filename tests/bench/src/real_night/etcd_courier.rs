//! Sends reports to etcd in place of Tally.

use std::time::Duration;

use bytes::Bytes;
use cluster_client::answer::{Effect, LeafRef, NodeAnswer, NodeFailure, Outcome};
use cluster_client::retry::Courier;
use tlog::{LeafIndex, leaf_hash};
use tonic::transport::Channel;

use crate::etcd_api::{self, PutRequest};

/// What the client of Tally adds to a call's patience for the transport.
const GRACE: Duration = Duration::from_secs(3);

/// One connection to each member.
#[derive(Debug)]
pub(super) struct EtcdCourier(pub(super) Vec<Channel>);

impl Courier for EtcdCourier {
    fn nodes(&self) -> usize {
        self.0.len()
    }

    /// Stores the note under its hash. The answer of a put stands in for a receipt.
    async fn carry(
        &self,
        node: usize,
        note: &[u8],
        wait_limit: Duration,
    ) -> Result<NodeAnswer, NodeFailure> {
        let channel = self.0.get(node).cloned();
        let channel =
            channel.ok_or_else(|| NodeFailure::Unreachable("no such member".to_owned()))?;
        let hash = leaf_hash(note);
        let request = PutRequest {
            key: hash.to_hex().into(),
            value: Bytes::copy_from_slice(note),
        };
        let put = tokio::time::timeout(wait_limit + GRACE, etcd_api::put(channel, request));
        let answer = put.await.map_err(|_elapsed| NodeFailure::TimedOut)?;
        answer.map_err(|status| NodeFailure::Unavailable(status.message().to_owned()))?;
        let index = LeafIndex::new(0);
        Ok(NodeAnswer {
            outcome: Outcome::Recorded {
                effect: Effect::Recorded,
                leaf: LeafRef { index, hash },
                head: None,
            },
            receipt: Some(Bytes::new()),
        })
    }
}
