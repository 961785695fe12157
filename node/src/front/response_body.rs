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
const PIECE: usize = 32 * 1024;

/// How far a client may fall behind: long enough for a phone that changes between cells.
const PATIENCE: Duration = Duration::from_secs(10);

/// How much of that time each piece restores. On average, a client must therefore read 32 KiB a second. The largest
/// responses need this speed anyway to arrive within their limit of one minute.
const EARNED: Duration = Duration::from_secs(1);

pub(crate) struct ResponseBody {
    body: Body,
    /// Data from the body that has not been sent yet.
    rest: Bytes,
    /// The deadline for the next piece; `None` while the client waits for the node.
    due: Option<Instant>,
    call: Option<CallGuard>,
    _permit: Permit,
}

impl ResponseBody {
    pub(crate) fn new(body: Body, call: Option<CallGuard>, permit: Permit) -> Self {
        Self {
            body,
            rest: Bytes::new(),
            due: None,
            call,
            _permit: permit,
        }
    }

    fn set_due(&mut self, due: Option<Instant>) {
        self.due = due;
        if let Some(call) = &self.call {
            call.part_due(due);
        }
    }

    /// The next frame of the body, or the rest of the last one.
    fn poll_rest(
        &mut self,
        context: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, axum::Error>>> {
        if self.rest.is_empty() {
            let frame = ready!(Pin::new(&mut self.body).poll_frame(context));
            let data = match frame.map(|frame| frame.map(Frame::into_data)) {
                None => return Poll::Ready(None),
                Some(Err(error)) => return Poll::Ready(Some(Err(error))),
                Some(Ok(Err(other))) => return Poll::Ready(Some(Ok(other))),
                Some(Ok(Ok(data))) => data,
            };
            self.rest = data;
        }
        let piece = self.rest.len().min(PIECE);
        let piece = self.rest.split_to(piece);
        Poll::Ready(Some(Ok(Frame::data(piece))))
    }
}

/// The deadline for the piece after this one.
fn next_due(due: Option<Instant>, now: Instant) -> Option<Instant> {
    let latest = now.checked_add(PATIENCE)?;
    let earned = due.and_then(|due| due.checked_add(EARNED));
    Some(earned.map_or(latest, |earned| earned.min(latest)))
}

impl HttpBody for ResponseBody {
    type Data = Bytes;
    type Error = axum::Error;

    /// This is called when the client has taken the previous frame.
    fn poll_frame(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, axum::Error>>> {
        let polled = self.poll_rest(context);
        let due = match &polled {
            Poll::Pending => None,
            Poll::Ready(_) => next_due(self.due, Instant::now()),
        };
        self.set_due(due);
        polled
    }

    fn is_end_stream(&self) -> bool {
        self.rest.is_empty() && self.body.is_end_stream()
    }

    fn size_hint(&self) -> SizeHint {
        let rest = u64::try_from(self.rest.len()).unwrap_or(u64::MAX);
        let body = self.body.size_hint();
        let mut hint = SizeHint::new();
        if let Some(upper) = body.upper().and_then(|upper| upper.checked_add(rest)) {
            hint.set_upper(upper);
        }
        hint.set_lower(body.lower().saturating_add(rest));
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
        let mut got = Vec::new();
        while let Some(frame) =
            std::future::poll_fn(|context| Pin::new(&mut body).poll_frame(context)).await
        {
            let data = frame.unwrap().into_data().unwrap();
            assert!(data.len() <= PIECE);
            got.extend_from_slice(&data);
            let left = u64::try_from(whole.len() - got.len()).unwrap();
            assert_eq!(body.size_hint().exact(), Some(left));
            assert!(permits.take_for_node().is_err());
        }
        assert_eq!(got, whole);
        drop(body);
        permits.take_for_node().unwrap();
    }
    /// Polls a response `times` times, like a client that reads this many parts of it. Returns whether its connection
    /// is closed `after` that time.
    async fn is_closed(body: Body, times: usize, after: Duration) -> bool {
        let limits = ConnectionLimits {
            most: 1,
            most_of_source: 1,
            first_call: Duration::MAX,
            rest: Duration::MAX,
        };
        let (connections, now) = (Connections::new(limits), Instant::now());
        let from = SocketAddr::from(([192, 0, 2, 1], 1));
        let open = connections.admit(from, now).unwrap();
        let call = open.connection().call(None);
        let permit = Permits::new(1, 1).take(source(1)).unwrap();
        let mut held = ResponseBody::new(body, Some(call), permit);
        for _ in 0..times {
            let _polled = futures::poll!(std::future::poll_fn(|context| {
                Pin::new(&mut held).poll_frame(context)
            }));
        }
        connections.sweep(Instant::now() + after);
        open.connection().is_closing()
    }

    #[tokio::test]
    async fn a_client_that_stops_reading_loses_its_connection_and_one_that_waits_does_not() {
        let large = || Body::from(vec![0; 10 * PIECE]);
        assert!(!is_closed(large(), 1, PATIENCE / 2).await);
        assert!(is_closed(large(), 1, PATIENCE).await);
        let event = stream::iter([Ok::<_, Infallible>("an event")]);
        let events = Body::from_stream(event.chain(stream::pending()));
        assert!(!is_closed(events, 2, Duration::from_hours(1)).await);
    }

    #[test]
    fn a_client_that_always_reads_a_little_falls_behind() {
        let mut now = Instant::now();
        let mut due = next_due(None, now);
        let mut pieces = 0;
        while due.is_some_and(|due| now < due) {
            now += 2 * EARNED;
            due = next_due(due, now);
            pieces += 1;
        }
        assert_eq!(pieces, 10);
    }
}
