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
use export::Shown;
use replica::Progress;
use tokio::sync::watch;
use tokio::time::{Instant, sleep, sleep_until};

use super::page::PageCache;
use super::results::shown;
use crate::Core;
use crate::consensus::barrier;
use crate::figures::Detail;
use crate::figures::contest_query::{ChosenContest, NamedContest};
use crate::figures::newest::Newest;
use crate::figures::snapshot::{self, published};
use crate::front::access::Access;
use crate::front::problem::Problem;

/// The pause between two events for one page. Together with [`FRESH`], no page is two seconds behind.
const PACE: Duration = Duration::from_millis(1_250);

/// The largest age of an event that was made for another page.
const FRESH: Duration = Duration::from_millis(500);

/// The interval between two `alive` events while nothing changes. If they stop, a page reports that its figures are
/// old.
const ALIVE: Duration = Duration::from_secs(5);

/// The last event of the results, and under `None` that of the page, for each contest.
#[derive(Debug, Default)]
pub(super) struct EventCache(Newest<(Option<Shown>, Option<ContestId>), Event>);

/// What the events of a stream contain.
#[derive(Clone)]
enum Topic {
    Results(Shown, Access, Option<ContestId>),
    Page(Arc<PageCache>, Option<ContestId>),
}

/// One event, encoded once for all clients.
#[derive(Debug)]
struct Event {
    size: u64,
    text: Bytes,
}

/// `GET /v1/results/events?contest=&unreleased=`
pub(super) async fn results(
    State(core): State<Arc<Core>>,
    State(cache): State<Arc<EventCache>>,
    Extension(access): Extension<Access>,
    Query(query): Query<BTreeMap<String, String>>,
    ChosenContest(contest): ChosenContest,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let topic = Topic::Results(shown(&access, &query)?, access, contest);
    Ok(stream(core, cache, topic, &headers))
}

/// `GET /v1/page/events?contest=`
pub(super) async fn page(
    State(core): State<Arc<Core>>,
    State(cache): State<Arc<EventCache>>,
    State(page): State<Arc<PageCache>>,
    NamedContest(contest): NamedContest,
    headers: HeaderMap,
) -> Response {
    stream(core, cache, Topic::Page(page, contest), &headers)
}

fn stream(core: Arc<Core>, cache: Arc<EventCache>, topic: Topic, headers: &HeaderMap) -> Response {
    let last = headers.get("last-event-id");
    let last = last.and_then(|id| note::parse_decimal(id.to_str().ok()?));
    let follower = Follower {
        applied: core.replica.applied_watch(),
        topic,
        core,
        cache,
        sent: last,
        is_confirmed: false,
        next: Instant::now(),
    };
    let events = futures::stream::unfold(follower, Follower::next);
    let kept = [
        (header::CONTENT_TYPE, "text/event-stream"),
        (header::CACHE_CONTROL, "no-store"),
        // Without this header, nginx would buffer the events.
        (HeaderName::from_static("x-accel-buffering"), "no"),
    ];
    (kept, Body::from_stream(events)).into_response()
}

/// One client of the event stream.
struct Follower {
    core: Arc<Core>,
    cache: Arc<EventCache>,
    applied: watch::Receiver<Progress>,
    topic: Topic,
    /// The number of leaves of the last event.
    sent: Option<u64>,
    /// Whether this node is known not to lag. If it then has fewer leaves than the client, it has another log.
    is_confirmed: bool,
    /// The earliest time for the next event.
    next: Instant,
}

impl Follower {
    /// The next event; `None` if the node stops, its state cannot be read, or the client may read no more.
    async fn next(mut self) -> Option<(Result<Bytes, Infallible>, Self)> {
        let core = Arc::clone(&self.core);
        let event = tokio::select! {
            event = self.wait() => event?,
            () = core.draining.cancelled() => return None,
        };
        if let Topic::Results(shown, access, _) = &self.topic {
            access.check_again(&core, *shown).ok()?;
        }
        Some((Ok(event), self))
    }

    async fn wait(&mut self) -> Option<Bytes> {
        let silent = Instant::now();
        loop {
            let size = self.applied.borrow_and_update().tree_size;
            let is_shorter = self.sent > Some(size);
            if is_shorter && !self.is_confirmed {
                self.is_confirmed = barrier::pass(&self.core).await.is_ok();
                if self.is_confirmed {
                    continue;
                }
            } else if self.sent != Some(size) {
                sleep_until(self.next).await;
                let event = self
                    .cache
                    .event(&self.core, self.topic.clone())
                    .await
                    .ok()?;
                // The newest event may be a moment old, and no newer than the client's last one.
                let is_new = is_shorter || self.sent < Some(event.size);
                self.next = Instant::now().checked_add(if is_new { PACE } else { FRESH })?;
                if is_new {
                    self.sent = Some(event.size);
                    return Some(event.text.clone());
                }
                continue;
            }
            let rest = ALIVE.saturating_sub(silent.elapsed());
            tokio::select! {
                changed = self.applied.changed() => changed.ok()?,
                () = sleep(rest) => return Some(alive(&self.core)),
            }
        }
    }
}

impl EventCache {
    /// The newest event.
    async fn event(&self, core: &Arc<Core>, topic: Topic) -> Result<Arc<Event>, Problem> {
        let kind = match topic {
            Topic::Results(shown, _, contest) => (Some(shown), contest),
            Topic::Page(_, contest) => (None, contest),
        };
        let make = async {
            let made = core.read_for_caller(move |core, view| {
                let view = &view.of_contest(kind.1);
                let json = match topic {
                    Topic::Results(shown, ..) => {
                        published(&snapshot::read(core, view, Detail::Statewide, shown)?)
                    }
                    Topic::Page(page, _) => serde_json::json!(page.totals(core, view)?),
                };
                Ok((view.tree_size()?.get(), json.to_string()))
            });
            let (size, json) = made.await?;
            let text = format!("id: {size}\nevent: results\ndata: {json}\n\n").into();
            Ok::<_, Problem>((size, Event { size, text }))
        };
        let size = core.applied_size().get();
        self.0.get(kind, size, FRESH, make).await
    }
}

/// An event with the time since a leader confirmed the figures.
fn alive(core: &Core) -> Bytes {
    let heard = snapshot::confirmed_ms_ago(core);
    format!("event: alive\ndata: {{\"leader_heard_ms_ago\":{heard}}}\n\n").into()
}
