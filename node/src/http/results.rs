//! The results for pages and programs: complete, as a stream of events, and the results that can still change.
//!
//! Events contain only the statewide figures, so that a thousand open pages cost little. Pages fetch counties and units
//! when people open them. An event's id is the number of leaves. A client that reconnects with this id receives only
//! newer events.

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;

use axum::body::Body;
use axum::extract::{Query, State};
use axum::http::{HeaderMap, HeaderName, HeaderValue, header};
use axum::response::{IntoResponse, Response};
use bytes::Bytes;
use export::Shown;
use replica::Progress;
use tokio::sync::watch;
use tokio::time::{Instant, sleep, sleep_until};

use super::packed::PackedJson;
use crate::Core;
use crate::figures::Detail;
use crate::figures::newest::Newest;
use crate::figures::outlook::{self, Questions};
use crate::figures::snapshot::{self, published};
use crate::figures::timeline_reader::TimelineReader;
use crate::front::problem::Problem;

/// The time since a leader last confirmed this node's state, in milliseconds.
const HEARD: HeaderName = HeaderName::from_static("tally-leader-heard-ms-ago");

/// The pause between two events for one page. Together with [`FRESH`], no page is two seconds behind.
const PACE: Duration = Duration::from_millis(1_250);

/// The largest age of an event that was made for another page.
const FRESH: Duration = Duration::from_millis(500);

/// The largest age of the complete results and of the outlook.
const FRESH_ENOUGH: Duration = Duration::from_secs(2);

/// The largest age of the timeline.
const TIMELINE_AGE: Duration = Duration::from_secs(10);

/// The interval between two `alive` events while nothing changes. If they stop, a page reports that its figures are
/// old.
const ALIVE: Duration = Duration::from_secs(5);

/// The number of units listed for each contest.
const OPEN_UNITS: usize = 20;

/// The number of units listed for reviewers. They settle fewer between two updates.
const HELD_UNITS: usize = 200;

/// The last responses.
#[derive(Debug, Default)]
pub(super) struct ResultsCache {
    results: Newest<(Detail, Shown), PackedJson>,
    events: Newest<Shown, Event>,
    outlook: Newest<(Questions, Shown), PackedJson>,
    timeline: Newest<(), PackedJson>,
}

/// One event, encoded once for all clients.
#[derive(Debug)]
struct Event {
    size: u64,
    text: Bytes,
}

/// `GET /v1/results?areas=&units=&unreleased=`
pub(super) async fn results(
    State(core): State<Arc<Core>>,
    State(cache): State<Arc<ResultsCache>>,
    Query(query): Query<BTreeMap<String, String>>,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let units = flag(&query, "units")?;
    let areas = !query.contains_key("areas") || flag(&query, "areas")?;
    let detail = match (units, areas) {
        (true, _) => Detail::Units,
        (false, true) => Detail::Areas,
        (false, false) => Detail::Statewide,
    };
    let shown = shown(&query)?;
    let make = async || {
        let read = PackedJson::read(&core, move |core, view| {
            let made = snapshot::read(core, view, detail, shown)?;
            Ok((made.tree_size, published(&made)))
        });
        read.await
    };
    let size = core.applied_size().get();
    let newest = cache.results.get((detail, shown), size, FRESH_ENOUGH, make);
    let answer = newest.await?.answer(&headers);
    let heard = HeaderValue::from(snapshot::confirmed_ms_ago(&core));
    Ok(([(HEARD, heard)], answer).into_response())
}

/// `GET /v1/outlook`
pub(super) async fn outlook(
    State(core): State<Arc<Core>>,
    State(cache): State<Arc<ResultsCache>>,
    Query(query): Query<BTreeMap<String, String>>,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let shown = shown(&query)?;
    let (shown, questions, listed) = match query.get("question").map(String::as_str) {
        None => (shown, Questions::All, OPEN_UNITS),
        // Reviewers settle these units before they are released.
        Some("held") => (Shown::Everything, Questions::Held, HELD_UNITS),
        Some(other) => {
            let sentence = format!("`question` is held or left out, not `{other}`");
            return Err(Problem::bad(sentence));
        }
    };
    let make = async || {
        let read = PackedJson::read(&core, move |_, view| {
            let made = outlook::of(view, shown, questions, listed)?;
            Ok((made.tree_size, made))
        });
        read.await
    };
    let size = core.applied_size().get();
    let newest = cache
        .outlook
        .get((questions, shown), size, FRESH_ENOUGH, make);
    Ok(newest.await?.answer(&headers))
}

/// `GET /v1/timeline`: the course of the night.
pub(super) async fn timeline(
    State(core): State<Arc<Core>>,
    State(cache): State<Arc<ResultsCache>>,
    State(reader): State<Arc<TimelineReader>>,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let make = async || {
        let timeline = reader.read(&core).await?;
        let read = PackedJson::read(&core, move |_, view| {
            Ok((timeline.size().get(), timeline.to_json(view)?))
        });
        read.await
    };
    let size = core.applied_size().get();
    let newest = cache.timeline.get((), size, TIMELINE_AGE, make);
    Ok(newest.await?.answer(&headers))
}

/// `GET /v1/results/events?unreleased=`: server-sent events.
pub(super) async fn events(
    State(core): State<Arc<Core>>,
    State(cache): State<Arc<ResultsCache>>,
    Query(query): Query<BTreeMap<String, String>>,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let last = headers.get("last-event-id");
    let last = last.and_then(|id| note::parse_decimal(id.to_str().ok()?));
    // If this node has not caught up, or has another election, the stream starts with this node's current figures.
    let sent = last.filter(|last| *last == core.applied_size().get());
    let follower = Follower {
        applied: core.replica.applied_watch(),
        shown: shown(&query)?,
        core,
        cache,
        sent,
        next: Instant::now(),
    };
    let events = futures::stream::unfold(follower, Follower::next);
    let kept = [
        (header::CONTENT_TYPE, "text/event-stream"),
        (header::CACHE_CONTROL, "no-store"),
        // Without this header, nginx would buffer the events.
        (HeaderName::from_static("x-accel-buffering"), "no"),
    ];
    Ok((kept, Body::from_stream(events)).into_response())
}

/// One client of the event stream.
struct Follower {
    core: Arc<Core>,
    cache: Arc<ResultsCache>,
    applied: watch::Receiver<Progress>,
    shown: Shown,
    /// The number of leaves of the last event.
    sent: Option<u64>,
    /// The earliest time for the next event.
    next: Instant,
}

impl Follower {
    /// The next event; `None` if the node stops or its state cannot be read.
    async fn next(mut self) -> Option<(Result<Bytes, Infallible>, Self)> {
        let core = Arc::clone(&self.core);
        let event = tokio::select! {
            event = self.wait() => event?,
            () = core.draining.cancelled() => return None,
        };
        Some((Ok(event), self))
    }

    async fn wait(&mut self) -> Option<Bytes> {
        let silent = Instant::now();
        loop {
            let size = self.applied.borrow_and_update().tree_size;
            if self.sent.is_none_or(|sent| sent != size) {
                sleep_until(self.next).await;
                let event = self.cache.event(&self.core, self.shown).await.ok()?;
                // The newest event may be a moment old and identical to the last one.
                let is_new = self.sent != Some(event.size);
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

impl ResultsCache {
    /// The newest event.
    async fn event(&self, core: &Arc<Core>, shown: Shown) -> Result<Arc<Event>, Problem> {
        let make = async || {
            let made = core.read_for_caller(move |core, view| {
                let made = snapshot::read(core, view, Detail::Statewide, shown)?;
                Ok((made.tree_size, published(&made).to_string()))
            });
            let (size, json) = made.await?;
            let text = format!("id: {size}\nevent: results\ndata: {json}\n\n").into();
            Ok::<_, Problem>((size, Event { size, text }))
        };
        let size = core.applied_size().get();
        self.events.get(shown, size, FRESH, make).await
    }
}

/// An event with the time since a leader confirmed the figures.
fn alive(core: &Core) -> Bytes {
    let heard = snapshot::confirmed_ms_ago(core);
    format!("event: alive\ndata: {{\"leader_heard_ms_ago\":{heard}}}\n\n").into()
}

fn shown(query: &BTreeMap<String, String>) -> Result<Shown, Problem> {
    let unreleased = flag(query, "unreleased")?;
    Ok(if unreleased {
        Shown::Everything
    } else {
        Shown::Released
    })
}

/// Reads `name=true` or `name=false`; false if it is missing.
fn flag(query: &BTreeMap<String, String>, name: &str) -> Result<bool, Problem> {
    match query.get(name).map(String::as_str) {
        None | Some("false") => Ok(false),
        Some("true") => Ok(true),
        Some(_) => Err(Problem::bad(format!("`{name}` is `true` or `false`"))),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_flag_is_true_or_false_and_nothing_else() {
        let query = |value: &str| BTreeMap::from([("units".to_owned(), value.to_owned())]);
        assert!(flag(&query("true"), "units").unwrap());
        assert!(!flag(&query("false"), "units").unwrap());
        assert!(!flag(&BTreeMap::new(), "units").unwrap());
        assert!(flag(&query("1"), "units").is_err());
    }
}
