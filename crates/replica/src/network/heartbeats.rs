//! Sends all heartbeats for one follower over one stream.
//!
//! openraft asks for a new stream for each heartbeat. Opening and closing it takes more messages
//! than the heartbeat itself, and most of an idle node's processor time.

use futures::StreamExt;
use futures::channel::mpsc::{self, UnboundedSender};
use parking_lot::Mutex;

use super::follower::{Answers, Follower};
use super::rpc_error;
use crate::interfaces::{Peer, PeerFailure};
use crate::types::{AppendEntries, AppendResult, RpcError};

/// The stream between two heartbeats.
// INVARIANT: every request in the stream has been answered, so the next answer belongs to the next
// request. A heartbeat takes the stream out. At its deadline, the stream is dropped.
#[derive(Default, derive_more::Debug)]
#[debug("Heartbeats")]
pub(super) struct Heartbeats(Mutex<Option<OpenStream>>);

struct OpenStream {
    requests: UnboundedSender<AppendEntries>,
    answers: Answers,
}

impl Heartbeats {
    pub(super) async fn send(
        &self,
        follower: &Follower,
        peer: &impl Peer,
        heartbeat: AppendEntries,
    ) -> Result<AppendResult, RpcError> {
        let ended_error = || {
            let what = "the heartbeat stream has ended";
            rpc_error(PeerFailure::Broken(what.to_owned()))
        };
        let enqueue =
            |requests: &UnboundedSender<AppendEntries>| requests.unbounded_send(heartbeat).ok();
        let cached_stream = self.0.lock().take();
        let mut open = if let Some(open) = cached_stream.filter(|open| !open.requests.is_closed()) {
            enqueue(&open.requests).ok_or_else(ended_error)?;
            open
        } else {
            let (requests, input) = mpsc::unbounded();
            enqueue(&requests).ok_or_else(ended_error)?;
            let answers = follower.append(peer, input).await?;
            OpenStream { requests, answers }
        };
        let answer = open.answers.next().await.ok_or_else(ended_error)??;
        // A follower ends the stream after a request that it does not accept.
        if answer.is_ok() {
            *self.0.lock() = Some(open);
        }
        Ok(answer)
    }
}
