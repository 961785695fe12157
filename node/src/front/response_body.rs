//! The body of a response. It keeps its call's permit until the client has taken the last byte. A client that reads too
//! slowly loses its connection and the permit.

use std::pin::Pin;
use std::task::{Context, Poll, ready};
use std::time::{Duration, Instant};

use axum::body::{Body, Bytes, HttpBody};
use http_body::{Frame, SizeHint};

use super::Permit;
use crate::front::connections::CallGuard;

/// Responses are sent in pieces of this size, so that the node notices if the client stops reading.
const CHUNK_BYTES: usize = 32 * 1024;

/// How far a client may fall behind: long enough for a phone that changes between cells.
const MAX_LAG: Duration = Duration::from_secs(10);

/// How much of that time each piece restores. On average, a client must therefore read 32 KiB a second. The largest
/// responses need this speed anyway to arrive within their limit of one minute.
const CREDIT_PER_CHUNK: Duration = Duration::from_secs(1);

pub(crate) struct ResponseBody {
    body: Body,
    /// Data from the body that has not been sent yet.
    unsent: Bytes,
    /// The deadline for the next piece; `None` while the client waits for the node.
    deadline: Option<Instant>,
    call: Option<CallGuard>,
    _permit: Permit,
}

impl ResponseBody {
    pub(crate) fn new(body: Body, call: Option<CallGuard>, permit: Permit) -> Self {
        Self {
            body,
            unsent: Bytes::new(),
            deadline: None,
            call,
            _permit: permit,
        }
    }

    fn set_deadline(&mut self, deadline: Option<Instant>) {
        self.deadline = deadline;
        if let Some(call) = &self.call {
            call.set_chunk_deadline(deadline);
        }
    }

    /// The next frame of the body, or the rest of the last one.
    fn poll_chunk(
        &mut self,
        context: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, axum::Error>>> {
        if self.unsent.is_empty() {
            let frame = ready!(Pin::new(&mut self.body).poll_frame(context));
            self.unsent = match frame.map(|frame| frame.map(Frame::into_data)) {
                None => return Poll::Ready(None),
                Some(Err(error)) => return Poll::Ready(Some(Err(error))),
                Some(Ok(Err(other))) => return Poll::Ready(Some(Ok(other))),
                Some(Ok(Ok(data))) => data,
            };
        }
        let chunk = self.unsent.len().min(CHUNK_BYTES);
        let chunk = self.unsent.split_to(chunk);
        Poll::Ready(Some(Ok(Frame::data(chunk))))
    }
}

fn next_deadline(deadline: Option<Instant>, now: Instant) -> Option<Instant> {
    let latest = now.checked_add(MAX_LAG)?;
    let extended = deadline.and_then(|deadline| deadline.checked_add(CREDIT_PER_CHUNK));
    Some(extended.map_or(latest, |extended| extended.min(latest)))
}

impl HttpBody for ResponseBody {
    type Data = Bytes;
    type Error = axum::Error;

    /// This is called when the client has taken the previous frame.
    fn poll_frame(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, axum::Error>>> {
        let poll_result = self.poll_chunk(context);
        let deadline = match &poll_result {
            Poll::Pending => None,
            Poll::Ready(_) => next_deadline(self.deadline, Instant::now()),
        };
        self.set_deadline(deadline);
        poll_result
    }

    fn is_end_stream(&self) -> bool {
        self.unsent.is_empty() && self.body.is_end_stream()
    }

    fn size_hint(&self) -> SizeHint {
        let unsent = u64::try_from(self.unsent.len()).unwrap_or(u64::MAX);
        let body = self.body.size_hint();
        let mut hint = SizeHint::new();
        if let Some(upper) = body.upper().and_then(|upper| upper.checked_add(unsent)) {
            hint.set_upper(upper);
        }
        hint.set_lower(body.lower().saturating_add(unsent));
        hint
    }
}

#[cfg(test)]
mod tests {
    use std::convert::Infallible;
    use std::net::SocketAddr;

    use futures::stream::{self, StreamExt as _};

    use super::*;
    use crate::front::connections::{ConnectionLimits, Connections};
    use crate::front::permits::Permits;
    use crate::front::source::tests::source;

    #[tokio::test]
    async fn an_answer_comes_in_pieces_and_holds_its_place_until_the_last() {
        let permits = Permits::new(1, 1);
        let whole: Vec<u8> = (0..100_000_u32).map(|n| n.to_le_bytes()[0]).collect();
        let permit = permits.take(source(1)).unwrap();
        let mut body = Body::new(ResponseBody::new(Body::from(whole.clone()), None, permit));
        assert_eq!(body.size_hint().exact(), Some(100_000));
        let mut received = Vec::new();
        while let Some(frame) =
            std::future::poll_fn(|context| Pin::new(&mut body).poll_frame(context)).await
        {
            let data = frame.unwrap().into_data().unwrap();
            assert!(data.len() <= CHUNK_BYTES);
            received.extend_from_slice(&data);
            let remaining = u64::try_from(whole.len() - received.len()).unwrap();
            assert_eq!(body.size_hint().exact(), Some(remaining));
            assert!(permits.take_for_node().is_err());
        }
        assert_eq!(received, whole);
        drop(body);
        permits.take_for_node().unwrap();
    }
    /// Polls a response `times` times, like a client that reads this many parts of it. Returns whether its connection
    /// is closed `after` that time.
    async fn is_cut_off(body: Body, times: usize, after: Duration) -> bool {
        let limits = ConnectionLimits {
            max_total: 1,
            max_per_source: 1,
            first_call_timeout: Duration::MAX,
            idle_timeout: Duration::MAX,
        };
        let connections = Connections::new(limits);
        let now = Instant::now();
        let from = SocketAddr::from(([192, 0, 2, 1], 1));
        let entry = connections.admit(from, now).unwrap();
        let call = entry.connection.start_call(None);
        let permit = Permits::new(1, 1).take(source(1)).unwrap();
        let mut response = ResponseBody::new(body, Some(call), permit);
        for _ in 0..times {
            let _polled = futures::poll!(std::future::poll_fn(|context| {
                Pin::new(&mut response).poll_frame(context)
            }));
        }
        connections.close_idle(Instant::now() + after);
        entry.connection.is_closing()
    }

    #[tokio::test]
    async fn a_client_that_stops_reading_loses_its_connection_and_one_that_waits_does_not() {
        let large = || Body::from(vec![0; 10 * CHUNK_BYTES]);
        assert!(!is_cut_off(large(), 1, MAX_LAG / 2).await);
        assert!(is_cut_off(large(), 1, MAX_LAG).await);
        let event = stream::iter([Ok::<_, Infallible>("an event")]);
        let events = Body::from_stream(event.chain(stream::pending()));
        assert!(!is_cut_off(events, 2, Duration::from_hours(1)).await);
    }

    #[test]
    fn a_client_that_always_reads_a_little_falls_behind() {
        let mut now = Instant::now();
        let mut deadline = next_deadline(None, now);
        let mut pieces = 0;
        while deadline.is_some_and(|deadline| now < deadline) {
            now += 2 * CREDIT_PER_CHUNK;
            deadline = next_deadline(deadline, now);
            pieces += 1;
        }
        assert_eq!(pieces, 10);
    }
}
