//! Opens streams of append requests to one follower, for entries and for heartbeats.

use std::sync::Arc;
use std::time::Duration;

use futures::future;
use futures::stream::{self, BoxStream, Stream, StreamExt};
use openraft::raft::AppendError;
use prost::Message;
use tokio::time::timeout;

use super::acknowledged::Acknowledgements;
use super::progress::{AppendProgress, watch_progress};
use super::{rpc_error, unreachable};
use crate::interfaces::Peer;
use crate::links::Links;
use crate::types::{AppendEntries, AppendResult, RpcError};
use crate::wire;

/// The longest flush that an append stream waits for.
const SLOWEST_FLUSH: Duration = Duration::from_secs(3);

/// The answers to the requests of one stream, in their order.
pub(super) type Answers = BoxStream<'static, Result<AppendResult, RpcError>>;

#[derive(Debug)]
pub(super) struct Follower {
    pub(super) ordinal: u64,
    /// A stream with pending requests must make progress within this time, if the follower's disk is quick.
    pub(super) stall_timeout: Duration,
    pub(super) acknowledged: Arc<Acknowledgements>,
    pub(super) links: Arc<Links>,
}

impl Follower {
    /// Opens a stream that sends `input`.
    pub(super) async fn append(
        &self,
        peer: &impl Peer,
        mut input: impl Stream<Item = AppendEntries> + Send + Unpin + 'static,
    ) -> Result<Answers, RpcError> {
        // openraft waits for its backoff when the first request is taken. Taking it before
        // connecting prevents a tight loop of calls to a node that refuses connections.
        let Some(first_request) = input.next().await else {
            return Ok(stream::empty().boxed());
        };
        let leader = first_request.vote.leader_id;
        let input = stream::iter([first_request]).chain(input);
        // A request may wait for the flush before its own.
        let flush_time = self.links.link_map().flush_time(self.ordinal);
        let disk_time = flush_time.min(SLOWEST_FLUSH) * 2;
        let progress = Arc::new(AppendProgress::new(self.stall_timeout + disk_time));
        let on_request = Arc::clone(&progress);
        let on_end = Arc::clone(&progress);
        let requests = input.map(move |request| {
            let request = wire::encode_append(request);
            on_request.record_request(request.encoded_len());
            request
        });
        let end = stream::once(async move { on_end.mark_ended() });
        let requests = requests.chain(end.filter_map(|()| future::ready(None)));
        let answers = timeout(self.stall_timeout, peer.append(requests.boxed())).await;
        let answers = answers.map_err(|_| unreachable("the append stream did not open in time"))?;
        let answers = answers.map_err(rpc_error)?;
        let to = self.ordinal;
        let acknowledged = Arc::clone(&self.acknowledged);
        let links = Arc::clone(&self.links);
        let answers = watch_progress(answers, progress).map(move |answer| {
            let answer = answer?;
            if matches!(answer, Err(AppendError::Conflict { .. }))
                && links.link_map().has_torn_log(to)
            {
                return Ok(answer);
            }
            acknowledged.check_regression(to, leader, answer)
        });
        Ok(answers.boxed())
    }
}
