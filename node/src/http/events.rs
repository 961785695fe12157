//! The results as server-sent events.
//!
//! Events contain only the statewide figures, so that a thousand open pages cost little. An event's id is the number of
//! leaves. A client that reconnects with this id receives only newer events.

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;

use axum::body::Body;
use axum::extract::{Extension, Query, State};
use axum::http::{HeaderMap, HeaderName, header};
use axum::response::{IntoResponse, Response};
use bytes::Bytes;
use caucus::ContestId;
use futures::StreamExt as _;
use replica::AppliedPosition;
use results::Visibility;
use tokio::sync::watch;
use tokio::time::{Instant, sleep, sleep_until};

use super::results::visibility;
use crate::Core;
use crate::consensus::read_barrier;
use crate::figures::Detail;
use crate::figures::contest::{ContestOrAll, ContestOrFirst};
use crate::figures::response_cache::ResponseCache;
use crate::figures::snapshot::{self, cacheable_json};
use crate::front::access::Access;
use crate::front::freshness::Freshness;
use crate::front::problem::Problem;
use crate::front::response::Reply;

/// The pause between two events for one page. Together with [`MAX_AGE`], no page is two seconds behind.
const MIN_GAP: Duration = Duration::from_millis(1_250);

/// The largest age of an event that was made for another page.
const MAX_AGE: Duration = Duration::from_millis(500);

/// The interval between two `alive` events while nothing changes. If they stop, a page reports that its figures are
/// old.
const ALIVE_INTERVAL: Duration = Duration::from_secs(5);

/// The last event of the results, and under `None` that of the page, for each contest.
#[derive(Debug, Default)]
pub(super) struct EventCache(ResponseCache<(Option<Visibility>, Option<ContestId>), Event>);

/// What the events of a stream contain.
#[derive(Clone)]
enum Topic {
    Results(Visibility, Access, Option<ContestId>),
    PageTotals(Option<ContestId>),
}

/// One event, encoded once for all clients.
#[derive(Debug)]
struct Event {
    tree_size: u64,
    text: Bytes,
}

/// `GET /v1/results/events?contest=&unreleased=`
pub(super) async fn results(
    State(core): State<Arc<Core>>,
    Extension(access): Extension<Access>,
    Query(query): Query<BTreeMap<String, String>>,
    ContestOrFirst(contest): ContestOrFirst,
    Extension(freshness): Extension<Freshness>,
    headers: HeaderMap,
) -> Reply {
    let topic = Topic::Results(visibility(&access, &query)?, access, contest);
    Ok(stream(core, topic, freshness, &headers))
}

/// `GET /v1/page/events?contest=`
pub(super) async fn page(
    State(core): State<Arc<Core>>,
    ContestOrAll(contest): ContestOrAll,
    Extension(freshness): Extension<Freshness>,
    headers: HeaderMap,
) -> Response {
    stream(core, Topic::PageTotals(contest), freshness, &headers)
}

fn stream(core: Arc<Core>, topic: Topic, freshness: Freshness, headers: &HeaderMap) -> Response {
    let last_id = headers.get("last-event-id");
    let last_id = last_id.and_then(|id| tlog::parse_decimal(id.to_str().ok()?));
    let subscriber = Subscriber {
        applied: core.replica.applied_watch(),
        topic,
        core: Arc::clone(&core),
        last_sent: last_id,
        is_confirmed: false,
        send_at: Instant::now(),
    };
    let events = futures::stream::unfold(subscriber, Subscriber::next);
    let events = events.take_until(async move { freshness.wait_until_behind(&core).await });
    let headers = [
        (header::CONTENT_TYPE, "text/event-stream"),
        (header::CACHE_CONTROL, "no-store"),
        // Without this header, nginx would buffer the events.
        (HeaderName::from_static("x-accel-buffering"), "no"),
    ];
    (headers, Body::from_stream(events)).into_response()
}

struct Subscriber {
    core: Arc<Core>,
    applied: watch::Receiver<AppliedPosition>,
    topic: Topic,
    /// The number of leaves of the last event.
    last_sent: Option<u64>,
    /// Whether this node is known not to lag. If it then has fewer leaves than the client, it has another log.
    is_confirmed: bool,
    send_at: Instant,
}

impl Subscriber {
    /// The next event; `None` if the node stops, its state cannot be read, or the client may read no more.
    async fn next(mut self) -> Option<(Result<Bytes, Infallible>, Self)> {
        let core = Arc::clone(&self.core);
        let event = tokio::select! {
            event = self.wait() => event?,
            () = core.shutdown.cancelled() => return None,
        };
        if let Topic::Results(visibility, access, _) = &self.topic {
            access.recheck_access(&core, *visibility).ok()?;
        }
        Some((Ok(event), self))
    }

    async fn wait(&mut self) -> Option<Bytes> {
        let wait_start = Instant::now();
        loop {
            let tree_size = self.applied.borrow_and_update().tree_size;
            let is_behind = self.last_sent > Some(tree_size);
            if is_behind && !self.is_confirmed {
                self.is_confirmed = read_barrier::wait(&self.core).await.is_ok();
                if self.is_confirmed {
                    continue;
                }
            } else if self.last_sent != Some(tree_size) {
                sleep_until(self.send_at).await;
                let newest = self.core.api.events.event(&self.core, self.topic.clone());
                let event = newest.await.ok()?;
                // The newest event may be a moment old, and no newer than the client's last one.
                let is_new = is_behind || self.last_sent < Some(event.tree_size);
                self.send_at =
                    Instant::now().checked_add(if is_new { MIN_GAP } else { MAX_AGE })?;
                if is_new {
                    self.last_sent = Some(event.tree_size);
                    return Some(event.text.clone());
                }
                continue;
            }
            let remaining = ALIVE_INTERVAL.saturating_sub(wait_start.elapsed());
            tokio::select! {
                changed = self.applied.changed() => changed.ok()?,
                () = sleep(remaining) => return Some(alive_event(&self.core)),
            }
        }
    }
}

impl EventCache {
    async fn event(&self, core: &Arc<Core>, topic: Topic) -> Result<Arc<Event>, Problem> {
        let key = match topic {
            Topic::Results(visibility, _, contest) => (Some(visibility), contest),
            Topic::PageTotals(contest) => (None, contest),
        };
        let (_, contest) = key;
        let compute = async {
            let read = core.read_low_priority(move |core, view| {
                let view = &view.of_contest(contest);
                let json = match topic {
                    Topic::Results(visibility, ..) => {
                        cacheable_json(&snapshot::read(core, view, Detail::Statewide, visibility)?)
                    }
                    Topic::PageTotals(_) => serde_json::json!(core.api.page.totals(core, view)?),
                };
                Ok((view.tree_size()?.get(), json.to_string()))
            });
            let (tree_size, json) = read.await?;
            let text = format!("id: {tree_size}\nevent: results\ndata: {json}\n\n").into();
            Ok::<_, Problem>((tree_size, Event { tree_size, text }))
        };
        let tree_size = core.applied_size().get();
        self.0.get(key, tree_size, MAX_AGE, compute).await
    }
}

/// An event with the time since a leader confirmed the figures.
fn alive_event(core: &Core) -> Bytes {
    let age_ms = snapshot::confirmed_ms_ago(core);
    format!("event: alive\ndata: {{\"leader_heard_ms_ago\":{age_ms}}}\n\n").into()
}
