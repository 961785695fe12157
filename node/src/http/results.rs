//! The results for programs and desks: complete, what can still change, and the course of the night.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use axum::extract::{Extension, Query, State};
use axum::http::HeaderMap;
use axum::response::IntoResponse;
use caucus::ContestId;
use results::Visibility;
use results::canvass::Canvass;

use super::compressed_json::CompressedJson;
use crate::Core;
use crate::cache_headers::ResultsCacheHeaders;
use crate::figures::contest::ContestOrFirst;
use crate::figures::outlook::{self, OpenUnitFilter};
use crate::figures::response_cache::ResponseCache;
use crate::figures::snapshot::{self, cacheable_json};
use crate::figures::{CACHED_SNAPSHOTS, Detail};
use crate::front::access::Access;
use crate::front::problem::Problem;
use crate::front::response::Reply;

/// The largest age of the complete results, the outlook and the timeline. A cache adds up to three seconds, and a hold
/// must be visible within five.
const MAX_AGE: Duration = Duration::from_secs(1);

const MAX_OPEN_UNITS: usize = 20;

/// The number of units listed for reviewers. They settle fewer between two updates.
const MAX_HELD_UNITS: usize = 200;

#[derive(Debug)]
pub(super) struct ResultsCache {
    results: ResponseCache<(Detail, Visibility, Option<ContestId>), CompressedJson>,
    outlook: ResponseCache<(OpenUnitFilter, Visibility, Option<ContestId>), CompressedJson>,
    canvass: ResponseCache<Visibility, CompressedJson>,
    timeline: ResponseCache<Option<ContestId>, CompressedJson>,
}

impl Default for ResultsCache {
    fn default() -> Self {
        Self {
            results: ResponseCache::with_capacity(CACHED_SNAPSHOTS),
            outlook: ResponseCache::default(),
            canvass: ResponseCache::default(),
            timeline: ResponseCache::default(),
        }
    }
}

/// `GET /v1/results?contest=&areas=&units=&unreleased=`
pub(super) async fn results(
    State(core): State<Arc<Core>>,
    Extension(access): Extension<Access>,
    Query(query): Query<BTreeMap<String, String>>,
    ContestOrFirst(contest): ContestOrFirst,
    cache_headers: ResultsCacheHeaders,
    headers: HeaderMap,
) -> Reply {
    let units = parse_flag(&query, "units")?;
    let areas = !query.contains_key("areas") || parse_flag(&query, "areas")?;
    let detail = match (units, areas) {
        (true, _) => Detail::Units,
        (false, true) => Detail::Areas,
        (false, false) => Detail::Statewide,
    };
    let visibility = visibility(&access, &query)?;
    let compute = CompressedJson::read(&core, contest, move |core, view| {
        snapshot::read(core, view, detail, visibility).map(|it| cacheable_json(&it))
    });
    let key = (detail, visibility, contest);
    let cache = &core.api.results.results;
    let newest = cache.get(key, core.applied_size().get(), MAX_AGE, compute);
    let answer = newest.await?.respond(&headers);
    Ok((cache_headers.only_if_released(visibility), answer).into_response())
}

/// `GET /v1/outlook`
pub(super) async fn outlook(
    State(core): State<Arc<Core>>,
    Extension(access): Extension<Access>,
    Query(query): Query<BTreeMap<String, String>>,
    ContestOrFirst(contest): ContestOrFirst,
    cache_headers: ResultsCacheHeaders,
    headers: HeaderMap,
) -> Reply {
    let visibility = visibility(&access, &query)?;
    let (visibility, filter, limit) = match query.get("question").map(String::as_str) {
        None => (visibility, OpenUnitFilter::All, MAX_OPEN_UNITS),
        // Reviewers settle these units before they are released.
        Some("held") => (
            Visibility::Everything,
            OpenUnitFilter::UnderReview,
            MAX_HELD_UNITS,
        ),
        Some(other) => {
            let message = format!("`question` is held or left out, not `{other}`");
            return Err(Problem::invalid(message));
        }
    };
    let compute = CompressedJson::read(&core, contest, move |core, view| {
        let result = core.api.result.read(view, visibility)?;
        outlook::read(view, result.as_ref(), (filter, limit))
    });
    let key = (filter, visibility, contest);
    let cache = &core.api.results.outlook;
    let newest = cache.get(key, core.applied_size().get(), MAX_AGE, compute);
    let answer = newest.await?.respond(&headers);
    Ok((cache_headers.only_if_released(visibility), answer).into_response())
}

/// `GET /v1/canvass?unreleased=`
pub(super) async fn canvass(
    State(core): State<Arc<Core>>,
    Extension(access): Extension<Access>,
    Query(query): Query<BTreeMap<String, String>>,
    cache_headers: ResultsCacheHeaders,
    headers: HeaderMap,
) -> Reply {
    let visibility = visibility(&access, &query)?;
    let compute = CompressedJson::read(&core, None, move |core, view| {
        let result = core.api.result.read(view, visibility)?;
        result.map(|it| Canvass::read(view, &it)).transpose()
    });
    let cache = &core.api.results.canvass;
    let newest = cache.get(visibility, core.applied_size().get(), MAX_AGE, compute);
    let answer = newest.await?.respond(&headers);
    Ok((cache_headers.only_if_released(visibility), answer).into_response())
}

/// `GET /v1/timeline`: the course of the night.
pub(super) async fn timeline(
    State(core): State<Arc<Core>>,
    ContestOrFirst(contest): ContestOrFirst,
    cache_headers: ResultsCacheHeaders,
    headers: HeaderMap,
) -> Reply {
    let compute = async {
        let timeline = core.api.timeline.read(&core).await?;
        let size = timeline.tree_size.get();
        let read = CompressedJson::read(&core, contest, move |_, view| timeline.to_json(view));
        read.await.map(|(_, json)| (size, json))
    };
    let cache = &core.api.results.timeline;
    let newest = cache.get(contest, core.applied_size().get(), MAX_AGE, compute);
    Ok((cache_headers.for_page(), newest.await?.respond(&headers)).into_response())
}

pub(super) fn visibility(
    access: &Access,
    query: &BTreeMap<String, String>,
) -> Result<Visibility, Problem> {
    Ok(access.visibility(parse_flag(query, "unreleased")?)?)
}

/// Reads `name=true` or `name=false`; false if it is missing.
fn parse_flag(query: &BTreeMap<String, String>, name: &str) -> Result<bool, Problem> {
    match query.get(name).map(String::as_str) {
        None | Some("false") => Ok(false),
        Some("true") => Ok(true),
        Some(_) => Err(Problem::invalid(format!("`{name}` is `true` or `false`"))),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_flag_is_true_or_false_and_nothing_else() {
        let query = |value: &str| BTreeMap::from([("units".to_owned(), value.to_owned())]);
        assert!(parse_flag(&query("true"), "units").unwrap());
        assert!(!parse_flag(&query("false"), "units").unwrap());
        assert!(!parse_flag(&BTreeMap::new(), "units").unwrap());
        assert!(parse_flag(&query("1"), "units").is_err());
    }
}
