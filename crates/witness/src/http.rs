//! The HTTP paths of a witness.
//!
//! | path | answers |
//! | --- | --- |
//! | `POST /add-checkpoint` | the cosignature line, or why not |
//! | `GET /<hex SHA-256 of the origin>/checkpoint` | the newest checkpoint cosigned |
//! | `GET /metrics` | numbers for Prometheus |
//! | `GET /livez` | whether it would sign |

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::body::{Body, to_bytes};
use axum::extract::{Path, State};
use axum::http::StatusCode;
use axum::http::header::{CONTENT_TYPE, RETRY_AFTER};
use axum::response::{IntoResponse, Response};
use axum::routing::{get, post};
use cluster_client::clock::{Clock as _, SystemClock};
use parking_lot::Mutex;
use tlog::witness::{Decline, MAX_REQUEST_BYTES};
use tokio::sync::Semaphore;

use super::memory::Memory;
use super::pin::FollowedLog;
use super::service::{WitnessReply, WitnessService};

/// How many bodies are read at the same time; further requests get the answer 503. A log sends one
/// request at a time.
const MAX_BODIES: usize = 8;
const BODY_TIMEOUT: Duration = Duration::from_secs(10);
/// The media type of a 409's body, by the specification.
const SIZE_TYPE: &str = "text/x.tlog.size";
const PLAIN_TYPE: &str = "text/plain; charset=utf-8";
const METRICS_TYPE: &str = "text/plain; version=0.0.4; charset=utf-8";

struct Service {
    witness: Mutex<WitnessService>,
    followed_log: Arc<FollowedLog>,
    clock: SystemClock,
    permits: Semaphore,
    status_counts: Mutex<BTreeMap<u16, u64>>,
}

pub(crate) fn router(memory: Memory, followed_log: Arc<FollowedLog>) -> Router {
    let service = Arc::new(Service {
        witness: Mutex::new(WitnessService {
            memory,
            stop_reason: None,
        }),
        followed_log,
        clock: SystemClock::start(),
        permits: Semaphore::new(MAX_BODIES),
        status_counts: Mutex::default(),
    });
    Router::new()
        .route("/add-checkpoint", post(add_checkpoint))
        .route("/{log}/checkpoint", get(checkpoint))
        .route("/metrics", get(metrics))
        .route("/livez", get(livez))
        .with_state(service)
}

async fn add_checkpoint(State(service): State<Arc<Service>>, body: Body) -> Response {
    let response = match service.permits.try_acquire() {
        Err(_) => busy_response(),
        Ok(_permit) => answer(Arc::clone(&service), body).await,
    };
    let mut status_counts = service.status_counts.lock();
    let count = status_counts.entry(response.status().as_u16()).or_default();
    *count = count.saturating_add(1);
    drop(status_counts);
    response
}

async fn answer(service: Arc<Service>, body: Body) -> Response {
    let body = match tokio::time::timeout(BODY_TIMEOUT, to_bytes(body, MAX_REQUEST_BYTES)).await {
        Err(_) => return text_response(StatusCode::REQUEST_TIMEOUT, "the body took too long"),
        Ok(Err(_)) => return text_response(StatusCode::PAYLOAD_TOO_LARGE, "the body is too large"),
        Ok(Ok(body)) => body,
    };
    // Blocking thread: the disk is flushed before the answer.
    let task = tokio::task::spawn_blocking(move || {
        let now = service.clock.unix();
        let mut witness = service.witness.lock();
        witness.add_checkpoint(&service.followed_log, &body, now)
    });
    match task.await {
        Ok(reply) => to_response(reply),
        Err(_) => text_response(StatusCode::INTERNAL_SERVER_ERROR, "not checked"),
    }
}

fn to_response(answer: WitnessReply) -> Response {
    match answer {
        WitnessReply::Cosigned(line) => text_response(StatusCode::OK, &line.to_string()),
        WitnessReply::Malformed(error) => {
            text_response(StatusCode::BAD_REQUEST, &error.to_string())
        }
        WitnessReply::Stopped(why) => text_response(StatusCode::SERVICE_UNAVAILABLE, why),
        WitnessReply::Declined(Decline::WrongOldSize { seen }) => {
            media_response(StatusCode::CONFLICT, SIZE_TYPE, format!("{seen}\n").into())
        }
        WitnessReply::Declined(decline) => {
            let status = StatusCode::from_u16(decline.status());
            let status = status.unwrap_or(StatusCode::INTERNAL_SERVER_ERROR);
            text_response(status, &decline.to_string())
        }
    }
}

async fn checkpoint(
    State(service): State<Arc<Service>>,
    Path(origin_hash): Path<String>,
) -> Response {
    if origin_hash != tlog::sha256(service.followed_log.origin.as_str().as_bytes()).to_hex() {
        return text_response(StatusCode::NOT_FOUND, "unknown log");
    }
    let newest = service.witness.lock().memory.newest_checkpoint().cloned();
    match newest {
        Some(newest) => media_response(StatusCode::OK, PLAIN_TYPE, newest.to_bytes()),
        None => text_response(StatusCode::NOT_FOUND, "nothing was cosigned yet"),
    }
}

async fn livez(State(service): State<Arc<Service>>) -> Response {
    match service.witness.lock().stop_reason {
        None => text_response(StatusCode::OK, "ok"),
        Some(why) => text_response(StatusCode::SERVICE_UNAVAILABLE, why),
    }
}

async fn metrics(State(service): State<Arc<Service>>) -> Response {
    let witness = service.witness.lock();
    let size = witness.memory.last_seen().map_or(0, |last| last.size.get());
    let contradictions = witness.memory.contradictions().map_or(0, |it| it.len());
    let stopped_flag = u8::from(witness.stop_reason.is_some());
    drop(witness);
    let mut text = format!(
        "# HELP tally_outside_witness_size Leaves in the largest tree cosigned.\n\
         # TYPE tally_outside_witness_size gauge\n\
         tally_outside_witness_size {size}\n\
         # HELP tally_outside_witness_stopped 1 if it signs nothing until a person has checked it.\n\
         # TYPE tally_outside_witness_stopped gauge\n\
         tally_outside_witness_stopped {stopped_flag}\n\
         # HELP tally_outside_witness_contradictions Files of contradictions signed by the log.\n\
         # TYPE tally_outside_witness_contradictions gauge\n\
         tally_outside_witness_contradictions {contradictions}\n\
         # HELP tally_outside_witness_requests_total Checkpoints received, by HTTP status.\n\
         # TYPE tally_outside_witness_requests_total counter\n"
    );
    for (status, count) in service.status_counts.lock().iter() {
        // Writing to a string does not fail.
        let _: std::fmt::Result = writeln!(
            text,
            "tally_outside_witness_requests_total{{status=\"{status}\"}} {count}"
        );
    }
    media_response(StatusCode::OK, METRICS_TYPE, text.into_bytes())
}

/// Too many bodies are being read. Each takes at most [`BODY_TIMEOUT`], and most take much less.
fn busy_response() -> Response {
    let response = text_response(StatusCode::SERVICE_UNAVAILABLE, "busy: try again");
    ([(RETRY_AFTER, "1")], response).into_response()
}

fn text_response(status: StatusCode, text: &str) -> Response {
    let line = format!("{}\n", text.trim_end_matches('\n'));
    media_response(status, PLAIN_TYPE, line.into_bytes())
}

fn media_response(status: StatusCode, media: &'static str, body: Vec<u8>) -> Response {
    (status, [(CONTENT_TYPE, media)], body).into_response()
}

#[cfg(test)]
mod tests {
    use std::io;

    use axum::http::Request;
    use futures::FutureExt as _;
    use futures::stream::{self, FuturesUnordered, StreamExt as _};
    use receipt::Election;
    use testkit::Fixture;
    use tlog::KeyName;
    use tower::ServiceExt as _;

    use super::*;

    /// So many requests are open that there is no room, and their bodies never arrive.
    #[tokio::test]
    async fn a_busy_witness_says_when_to_ask_again() {
        let fixture = Fixture::small();
        let election = Election::open(&fixture.bundle(), fixture.fingerprint()).unwrap();
        let folder = tempfile::tempdir().unwrap();
        let followed_log = Arc::new(FollowedLog::new(election));
        let name = KeyName::parse("observer").unwrap();
        let memory = Memory::open(folder.path(), &followed_log.origin, &name);
        let witness = router(memory.unwrap(), followed_log);
        let ask = |body| {
            let request = Request::post("/add-checkpoint").body(body).unwrap();
            witness.clone().oneshot(request)
        };
        let stalled_body = || Body::from_stream(stream::pending::<io::Result<Vec<u8>>>());
        let mut waiting: FuturesUnordered<_> =
            (0..MAX_BODIES).map(|_| ask(stalled_body())).collect();
        assert!(waiting.next().now_or_never().is_none());
        let answer = ask(Body::empty()).await.unwrap();
        assert_eq!(answer.status(), StatusCode::SERVICE_UNAVAILABLE);
        assert_eq!(answer.headers().get(RETRY_AFTER).unwrap(), "1");
        drop(waiting);
        let answer = ask(Body::empty()).await.unwrap();
        assert_eq!(answer.status(), StatusCode::BAD_REQUEST);
        assert_eq!(answer.headers().get(RETRY_AFTER), None);
    }
}
