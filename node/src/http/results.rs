//! The results for programs and desks: complete, what can still change, and the course of the night.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use axum::extract::{Extension, Query, State};
use axum::http::HeaderMap;
use axum::response::{IntoResponse, Response};
use caucus::ContestId;
use export::Shown;
use export::canvass::Canvass;

use super::packed::PackedJson;
use crate::Core;
use crate::caching::Published;
use crate::figures::contest_query::ChosenContest;
use crate::figures::newest::Newest;
use crate::figures::outlook::{self, Questions};
use crate::figures::snapshot::{self, published};
use crate::figures::timeline_reader::TimelineReader;
use crate::figures::{Detail, KEPT_SNAPSHOTS};
use crate::front::access::Access;
use crate::front::problem::Problem;

/// The largest age of the complete results, the outlook and the timeline. A cache adds up to three seconds, and a hold
/// must be visible within five.
const FRESH_ENOUGH: Duration = Duration::from_secs(1);

/// The number of units listed for each area.
const OPEN_UNITS: usize = 20;

/// The number of units listed for reviewers. They settle fewer between two updates.
const HELD_UNITS: usize = 200;

/// The last responses.
#[derive(Debug)]
pub(super) struct ResultsCache {
    results: Newest<(Detail, Shown, Option<ContestId>), PackedJson>,
    outlook: Newest<(Questions, Shown, Option<ContestId>), PackedJson>,
    canvass: Newest<Shown, PackedJson>,
    timeline: Newest<Option<ContestId>, PackedJson>,
}

impl Default for ResultsCache {
    fn default() -> Self {
        Self {
            results: Newest::at_most(KEPT_SNAPSHOTS),
            outlook: Newest::default(),
            canvass: Newest::default(),
            timeline: Newest::default(),
        }
    }
}

/// `GET /v1/results?contest=&areas=&units=&unreleased=`
pub(super) async fn results(
    State(core): State<Arc<Core>>,
    State(cache): State<Arc<ResultsCache>>,
    Extension(access): Extension<Access>,
    Query(query): Query<BTreeMap<String, String>>,
    ChosenContest(contest): ChosenContest,
    marks: Published,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let units = flag(&query, "units")?;
    let areas = !query.contains_key("areas") || flag(&query, "areas")?;
    let detail = match (units, areas) {
        (true, _) => Detail::Units,
        (false, true) => Detail::Areas,
        (false, false) => Detail::Statewide,
    };
    let shown = shown(&access, &query)?;
    let make = PackedJson::read(&core, move |core, view| {
        let made = snapshot::read(core, &view.of_contest(contest), detail, shown)?;
        Ok(published(&made))
    });
    let size = core.applied_size().get();
    let newest = cache
        .results
        .get((detail, shown, contest), size, FRESH_ENOUGH, make);
    let answer = newest.await?.answer(&headers);
    Ok((marks.only_if(shown == Shown::Released), answer).into_response())
}

/// `GET /v1/outlook`
pub(super) async fn outlook(
    State(core): State<Arc<Core>>,
    State(cache): State<Arc<ResultsCache>>,
    Extension(access): Extension<Access>,
    Query(query): Query<BTreeMap<String, String>>,
    ChosenContest(contest): ChosenContest,
    marks: Published,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let shown = shown(&access, &query)?;
    let (shown, questions, listed) = match query.get("question").map(String::as_str) {
        None => (shown, Questions::All, OPEN_UNITS),
        // Reviewers settle these units before they are released.
        Some("held") => (Shown::Everything, Questions::Held, HELD_UNITS),
        Some(other) => {
            let sentence = format!("`question` is held or left out, not `{other}`");
            return Err(Problem::bad(sentence));
        }
    };
    let make = PackedJson::read(&core, move |_, view| {
        outlook::of(&view.of_contest(contest), shown, questions, listed)
    });
    let size = core.applied_size().get();
    let newest = cache
        .outlook
        .get((questions, shown, contest), size, FRESH_ENOUGH, make);
    let answer = newest.await?.answer(&headers);
    Ok((marks.only_if(shown == Shown::Released), answer).into_response())
}

/// `GET /v1/canvass?unreleased=`
pub(super) async fn canvass(
    State(core): State<Arc<Core>>,
    State(cache): State<Arc<ResultsCache>>,
    Extension(access): Extension<Access>,
    Query(query): Query<BTreeMap<String, String>>,
    marks: Published,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let shown = shown(&access, &query)?;
    let make = PackedJson::read(&core, move |_, view| Canvass::read(view, shown));
    let size = core.applied_size().get();
    let newest = cache.canvass.get(shown, size, FRESH_ENOUGH, make);
    let answer = newest.await?.answer(&headers);
    Ok((marks.only_if(shown == Shown::Released), answer).into_response())
}

/// `GET /v1/timeline`: the course of the night.
pub(super) async fn timeline(
    State(core): State<Arc<Core>>,
    State(cache): State<Arc<ResultsCache>>,
    State(reader): State<Arc<TimelineReader>>,
    ChosenContest(contest): ChosenContest,
    marks: Published,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let make = async {
        let timeline = reader.read(&core).await?;
        let size = timeline.size().get();
        let read = PackedJson::read(&core, move |_, view| {
            timeline.to_json(&view.of_contest(contest))
        });
        read.await.map(|(_, packed)| (size, packed))
    };
    let size = core.applied_size().get();
    let newest = cache.timeline.get(contest, size, FRESH_ENOUGH, make);
    Ok((marks, newest.await?.answer(&headers)).into_response())
}

pub(super) fn shown(access: &Access, query: &BTreeMap<String, String>) -> Result<Shown, Problem> {
    Ok(access.shown(flag(query, "unreleased")?)?)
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
