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
use std::future::Future;
use std::io;
use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::body::{Body, to_bytes};
use axum::extract::{Path, State};
use axum::http::header::{CONTENT_TYPE, RETRY_AFTER};
use axum::http::{HeaderName, HeaderValue, StatusCode};
use axum::response::{IntoResponse, Response};
use axum::routing::{get, post};
use cluster_client::clock::Clock;
use cluster_client::disk::Disk;
use parking_lot::Mutex;
use tlog::UnixSeconds;
use tlog::witness::{Decline, MAX_REQUEST_BYTES};
use tokio::net::TcpListener;
use tokio::sync::Semaphore;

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

struct Service<D> {
    witness: Mutex<WitnessService<D>>,
    followed_log: Box<dyn FollowedLog>,
    now: Box<dyn Fn() -> UnixSeconds + Send + Sync>,
    permits: Semaphore,
    status_counts: Mutex<BTreeMap<u16, u64>>,
}

type SharedService<D> = Arc<Service<D>>;

pub fn router<D, P, C>(witness: WitnessService<D>, followed_log: P, clock: C) -> Router
where
    D: Disk + Send + 'static,
    P: FollowedLog,
    C: Clock + Send + 'static,
{
    let service = Arc::new(Service {
        witness: Mutex::new(witness),
        followed_log: Box::new(followed_log),
        now: Box::new(move || clock.unix()),
        permits: Semaphore::new(MAX_BODIES),
        status_counts: Mutex::default(),
    });
    Router::new()
        .route("/add-checkpoint", post(add_checkpoint::<D>))
        .route("/{log}/checkpoint", get(checkpoint::<D>))
        .route("/metrics", get(metrics::<D>))
        .route("/livez", get(livez::<D>))
        .with_state(service)
}

/// Serves until `stop` is ready. Requests that have begun are still answered.
pub async fn serve(
    listener: TcpListener,
    router: Router,
    stop: impl Future<Output = ()> + Send + 'static,
) -> io::Result<()> {
    axum::serve(listener, router)
        .with_graceful_shutdown(stop)
        .await
}

async fn add_checkpoint<D: Disk + Send + 'static>(
    State(service): State<SharedService<D>>,
    body: Body,
) -> Response {
    let response = match service.permits.try_acquire() {
        Err(_) => busy_response(),
        Ok(_permit) => {
            match tokio::time::timeout(BODY_TIMEOUT, to_bytes(body, MAX_REQUEST_BYTES)).await {
                Err(_) => text_response(StatusCode::REQUEST_TIMEOUT, "the body took too long"),
                Ok(Err(_)) => text_response(StatusCode::PAYLOAD_TOO_LARGE, "the body is too large"),
                Ok(Ok(body)) => {
                    let service = Arc::clone(&service);
                    // Blocking thread: the disk is flushed before the answer.
                    let task = tokio::task::spawn_blocking(move || {
                        let now = (service.now)();
                        service
                            .witness
                            .lock()
                            .add_checkpoint(&*service.followed_log, &body, now)
                    });
                    task.await.map_or_else(
                        |_| text_response(StatusCode::INTERNAL_SERVER_ERROR, "not checked"),
                        to_response,
                    )
                }
            }
        }
    };
    let mut status_counts = service.status_counts.lock();
    let count = status_counts.entry(response.status().as_u16()).or_default();
    *count = count.saturating_add(1);
    drop(status_counts);
    response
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

async fn checkpoint<D: Disk>(
    State(service): State<SharedService<D>>,
    Path(origin_hash): Path<String>,
) -> Response {
    if origin_hash != tlog::sha256(service.followed_log.origin().as_str().as_bytes()).to_hex() {
        return text_response(StatusCode::NOT_FOUND, "unknown log");
    }
    let newest = service.witness.lock().memory().newest().cloned();
    match newest {
        Some(newest) => media_response(StatusCode::OK, PLAIN_TYPE, newest.to_bytes()),
        None => text_response(StatusCode::NOT_FOUND, "nothing was cosigned yet"),
    }
}

async fn livez<D: Disk>(State(service): State<SharedService<D>>) -> Response {
    match service.witness.lock().stop_reason() {
        None => text_response(StatusCode::OK, "ok"),
        Some(why) => text_response(StatusCode::SERVICE_UNAVAILABLE, why),
    }
}

async fn metrics<D: Disk>(State(service): State<SharedService<D>>) -> Response {
    let (size, stopped, contradictions) = {
        let witness = service.witness.lock();
        let memory = witness.memory();
        let size = memory.last_seen().map_or(0, |last| last.size.get());
        let contradictions = memory.contradictions().map_or(0, |names| names.len());
        (
            size,
            u8::from(witness.stop_reason().is_some()),
            contradictions,
        )
    };
    let mut text = format!(
        "# HELP tally_outside_witness_size Leaves in the largest tree cosigned.\n\
         # TYPE tally_outside_witness_size gauge\n\
         tally_outside_witness_size {size}\n\
         # HELP tally_outside_witness_stopped 1 if it signs nothing until a person has checked it.\n\
         # TYPE tally_outside_witness_stopped gauge\n\
         tally_outside_witness_stopped {stopped}\n\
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
    let mut response = text_response(StatusCode::SERVICE_UNAVAILABLE, "busy: try again");
    let one_second = HeaderValue::from_static("1");
    response.headers_mut().insert(RETRY_AFTER, one_second);
    response
}

fn text_response(status: StatusCode, text: &str) -> Response {
    let mut line = text.trim_end_matches('\n').to_owned();
    line.push('\n');
    media_response(status, PLAIN_TYPE, line.into_bytes())
}

fn media_response(status: StatusCode, media: &'static str, body: Vec<u8>) -> Response {
    let header: [(HeaderName, &str); 1] = [(CONTENT_TYPE, media)];
    (status, header, body).into_response()
}

#[cfg(test)]
mod tests {
    use axum::http::Request;
    use futures::FutureExt as _;
    use futures::stream::{self, FuturesUnordered, StreamExt as _};
    use receipt::Election;
    use testkit::Fixture;
    use tlog::KeyName;
    use tower::ServiceExt as _;

    use super::*;
    use crate::memory::Memory;
    use cluster_client::clock::SystemClock;
    use cluster_client::random::SeededRandom;

    /// So many requests are open that there is no room, and their bodies never arrive.
    #[tokio::test]
    async fn a_busy_witness_says_when_to_ask_again() {
        let fixture = Fixture::small();
        let election = Election::open(&fixture.bundle(), fixture.fingerprint()).unwrap();
        let folder = tempfile::tempdir().unwrap();
        let origin = FollowedLog::origin(&election).clone();
        let name = KeyName::parse("observer").unwrap();
        let memory = Memory::open(folder.path(), &origin, &name, &mut SeededRandom::new(1));
        let witness = router(
            WitnessService::new(memory.unwrap()),
            election,
            SystemClock::start(),
        );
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
