//! Closes an append stream whose pending requests make no progress.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use futures::stream::{self, Stream, StreamExt};
use parking_lot::Mutex;
use tokio::time::{Instant, timeout_at};

use super::{rpc_error, unreachable, unreadable};
use crate::interfaces::{AppendResponses, PeerFailure};
use crate::types::{AppendResult, RpcError};
use crate::wire;

/// The slowest link that append streams support, in bytes a second: 1 Mbit/s. Pending requests get
/// the additional time that such a link needs for them.
const MIN_BYTES_PER_SECOND: u64 = 128 * 1024;

/// Passes the answers on, and ends the stream if they no longer come.
pub(super) fn watch_progress(
    answers: AppendResponses,
    progress: Arc<AppendProgress>,
) -> impl Stream<Item = Result<AppendResult, RpcError>> + Send {
    stream::unfold(Some((answers, progress)), |state| async move {
        let (mut answers, progress) = state?;
        loop {
            let deadline = progress.deadline();
            match timeout_at(deadline, answers.next()).await {
                // If the stream simply ended, openraft would continue from what it sent last to
                // that node. That may have been purged since, and openraft's task would end for
                // good.
                Ok(None) if progress.has_unanswered() => {
                    let what = "the append stream ended before all was answered";
                    return Some((Err(rpc_error(PeerFailure::Broken(what.to_owned()))), None));
                }
                Ok(None) => return None,
                Ok(Some(Ok(answer))) => {
                    progress.record_answer();
                    let answer = wire::decode_append_result(answer).map_err(unreadable);
                    let state = answer.is_ok().then_some((answers, progress));
                    return Some((answer, state));
                }
                Ok(Some(Err(failure))) => return Some((Err(rpc_error(failure)), None)),
                Err(_) if progress.is_overdue() => {
                    return Some((Err(unreachable("the append stream made no progress")), None));
                }
                // The end of the stream may have been lost on the way, and nothing would ever
                // report that: the node would get no more entries.
                Err(_) if progress.all_answered() => return None,
                Err(_) => {}
            }
        }
    })
}

#[derive(Debug)]
pub(super) struct AppendProgress {
    max_wait: Duration,
    in_flight: Mutex<InFlight>,
}

#[derive(Debug)]
struct InFlight {
    /// Sizes of the unanswered requests, in order.
    requests: VecDeque<usize>,
    /// When the stream last made progress: an answer came, or the first request after a pause was
    /// sent.
    since: Instant,
    /// Whether there will be no more requests.
    ended: bool,
}

impl AppendProgress {
    pub(super) fn new(max_wait: Duration) -> Self {
        Self {
            max_wait,
            in_flight: Mutex::new(InFlight {
                requests: VecDeque::new(),
                since: Instant::now(),
                ended: false,
            }),
        }
    }

    pub(super) fn record_request(&self, bytes: usize) {
        let mut in_flight = self.in_flight.lock();
        if in_flight.requests.is_empty() {
            in_flight.since = Instant::now();
        }
        in_flight.requests.push_back(bytes);
    }

    fn record_answer(&self) {
        let mut in_flight = self.in_flight.lock();
        in_flight.requests.pop_front();
        in_flight.since = Instant::now();
    }

    pub(super) fn mark_ended(&self) {
        self.in_flight.lock().ended = true;
    }

    /// Whether the requests have ended and each has its answer.
    fn all_answered(&self) -> bool {
        let in_flight = self.in_flight.lock();
        in_flight.ended && in_flight.requests.is_empty()
    }

    fn has_unanswered(&self) -> bool {
        !self.in_flight.lock().requests.is_empty()
    }

    /// When to check the stream next. Without pending requests, that is only a repeated check.
    fn deadline(&self) -> Instant {
        let in_flight = self.in_flight.lock();
        let bytes: usize = in_flight.requests.iter().sum();
        let bytes = u64::try_from(bytes).unwrap_or(u64::MAX);
        let transfer_ms = bytes.saturating_mul(1000).checked_div(MIN_BYTES_PER_SECOND);
        let start = if in_flight.requests.is_empty() {
            Instant::now()
        } else {
            in_flight.since
        };
        start + self.max_wait + Duration::from_millis(transfer_ms.unwrap_or_default())
    }

    fn is_overdue(&self) -> bool {
        self.has_unanswered() && self.deadline() <= Instant::now()
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;
    use std::time::Duration;

    use futures::stream::{self, StreamExt};
    use tokio::time::{Instant, sleep};

    use super::{AppendProgress, watch_progress};

    const MAX_WAIT: Duration = Duration::from_millis(320);

    #[tokio::test(start_paused = true)]
    async fn an_idle_stream_is_left_alone() {
        let progress = Arc::new(AppendProgress::new(MAX_WAIT));
        let mut answers = Box::pin(watch_progress(stream::pending().boxed(), progress));
        let waited = tokio::time::timeout(Duration::from_mins(1), answers.next()).await;
        assert!(waited.is_err());
    }

    /// The request goes out one millisecond before the idle stream would be checked again.
    #[tokio::test(start_paused = true)]
    async fn a_request_has_its_full_time_whenever_it_goes_out() {
        let progress = Arc::new(AppendProgress::new(MAX_WAIT));
        let sending = Arc::clone(&progress);
        let late = async move {
            sleep(Duration::from_millis(319)).await;
            sending.record_request(10);
        };
        let mut answers = Box::pin(watch_progress(stream::pending().boxed(), progress));
        let (answer, ()) = futures::join!(answers.next(), late);
        assert!(answer.unwrap().is_err());
        assert!(answers.next().await.is_none());
    }

    #[tokio::test(start_paused = true)]
    async fn a_swallowed_request_ends_the_stream_in_time() {
        let start = Instant::now();
        let progress = Arc::new(AppendProgress::new(MAX_WAIT));
        progress.record_request(10);
        let mut answers = Box::pin(watch_progress(stream::pending().boxed(), progress));
        assert!(answers.next().await.unwrap().is_err());
        assert!(start.elapsed() < MAX_WAIT * 2);
    }

    #[tokio::test(start_paused = true)]
    async fn a_stream_whose_closing_was_swallowed_ends_when_all_is_answered() {
        let progress = Arc::new(AppendProgress::new(MAX_WAIT));
        let mut answers = Box::pin(watch_progress(
            stream::pending().boxed(),
            Arc::clone(&progress),
        ));
        progress.mark_ended();
        let waited = tokio::time::timeout(Duration::from_mins(1), answers.next()).await;
        assert!(waited.unwrap().is_none());
    }

    #[tokio::test(start_paused = true)]
    async fn answers_that_end_before_all_is_answered_are_an_error() {
        let progress = Arc::new(AppendProgress::new(MAX_WAIT));
        progress.record_request(10);
        let mut answers = Box::pin(watch_progress(
            stream::empty().boxed(),
            Arc::clone(&progress),
        ));
        assert!(answers.next().await.unwrap().is_err());
        assert!(answers.next().await.is_none());
    }

    /// One mebibyte at one megabit a second is under way for eight seconds.
    #[tokio::test(start_paused = true)]
    async fn a_large_request_is_given_the_time_a_slow_link_takes() {
        let start = Instant::now();
        let progress = Arc::new(AppendProgress::new(MAX_WAIT));
        progress.record_request(1024 * 1024);
        let mut answers = Box::pin(watch_progress(stream::pending().boxed(), progress));
        assert!(answers.next().await.unwrap().is_err());
        assert!(start.elapsed() >= Duration::from_secs(8));
    }
}
