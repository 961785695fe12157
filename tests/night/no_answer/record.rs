//! The nodes' answers to one run of a command, kept to answer its later runs.
//!
//! A run with a failed request asks more or less often than the recorded one, so the order of the answers is of no use.
//! The record has a state for each change that the command has sent, and a read gets the last answer of that state. A
//! command that polls thus never waits.

use std::convert::Infallible;
use std::future::poll_fn;
use std::pin::Pin;
use std::task::{Context, Poll};

use axum::body::{Body, Bytes, HttpBody};
use axum::http::request::Parts;
use axum::http::{HeaderMap, Method};
use axum::response::Response;
use http_body::Frame;

/// A request, whichever node it is sent to.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Call {
    pub(super) path: String,
    pub(super) is_grpc: bool,
    /// Whether it may change what the nodes answer later.
    pub(super) is_change: bool,
    body: Bytes,
}

impl Call {
    pub(super) fn new(head: &Parts, body: Bytes) -> Self {
        let path = head.uri.path().to_owned();
        let is_grpc = path.starts_with("/tally.v1.");
        let is_change = if is_grpc {
            !path.contains("/Get") && !path.contains("/Watch")
        } else {
            head.method != Method::GET
        };
        Self {
            path,
            is_grpc,
            is_change,
            body,
        }
    }
}

/// A call with one node's answer.
pub(super) struct Exchange {
    pub(super) node: usize,
    pub(super) call: Call,
    /// How many different changes the command had sent, including this call.
    pub(super) change_count: usize,
    pub(super) answer: Response<WholeBody>,
}

/// The recorded answer that fits best. Another node's answer stands in for a node that was not asked.
pub(super) fn find_answer(
    record: &[Exchange],
    node: usize,
    call: &Call,
    changes: usize,
) -> Option<Response> {
    let fits = |exchange: &&Exchange| {
        let is_due = exchange.change_count <= changes;
        if exchange.call == *call {
            // Changes that are sent at the same time may arrive in another order.
            return is_due || call.is_change;
        }
        // Each run signs its orders anew.
        is_due && call.is_change && exchange.call.is_change && exchange.call.path == call.path
    };
    let candidates = record.iter().filter(fits);
    // Of several equal ones, this is the last.
    let best = candidates.max_by_key(|it| (it.call == *call, it.change_count, it.node == node))?;
    Some(best.answer.clone().map(Body::new))
}

/// A body that can be sent again. gRPC has its status in the trailers.
#[derive(Clone)]
pub(super) struct WholeBody {
    data: Option<Bytes>,
    trailers: Option<HeaderMap>,
}

impl WholeBody {
    pub(super) async fn read(mut body: Body) -> Self {
        let mut data = Vec::new();
        let mut trailers = None;
        while let Some(Ok(frame)) = poll_fn(|it| Pin::new(&mut body).poll_frame(it)).await {
            match frame.into_data() {
                Ok(bytes) => data.extend_from_slice(&bytes),
                Err(frame) => trailers = frame.into_trailers().ok(),
            }
        }
        Self {
            data: (!data.is_empty()).then(|| Bytes::from(data)),
            trailers,
        }
    }
}

impl HttpBody for WholeBody {
    type Data = Bytes;
    type Error = Infallible;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        _: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, Infallible>>> {
        let data = self.data.take().map(Frame::data);
        let frame = data.or_else(|| self.trailers.take().map(Frame::trailers));
        Poll::Ready(frame.map(Ok))
    }

    fn is_end_stream(&self) -> bool {
        self.data.is_none() && self.trailers.is_none()
    }
}
