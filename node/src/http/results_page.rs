//! The documents of the results page (`results::page`). Their only query is `contest`, so a cache can ignore all others.
//! Without it they are about the whole election.

use std::sync::Arc;
use std::time::Duration;

use axum::extract::{Path, State};
use axum::http::HeaderMap;
use axum::response::IntoResponse as _;
use caucus::ContestId;
use ledger::{Fault, View};
use parking_lot::Mutex;
use replica::rocks::TablesSnapshot;
use results::Visibility;
use results::page::{Colours, Contests, Counties, Precinct, Precincts, Scan, Totals};

use super::compressed_json::CompressedJson;
use crate::cache_headers::ResultsCacheHeaders;
use crate::figures::response_cache::ResponseCache;
use crate::front::path::unit_id;
use crate::front::problem::Problem;
use crate::front::response::{self, Reply};
use crate::headquarters::http::scans;
use crate::{Core, ReadPriority};

/// The largest age of a document that was made for another reader. A cache adds up to three seconds, and a hold must
/// be visible within five.
const MAX_AGE: Duration = Duration::from_millis(500);

pub(super) const NEWEST_CORRECTIONS: usize = 4;

#[derive(Debug, Default)]
pub(super) struct PageCache {
    documents: ResponseCache<(Document, Option<ContestId>), CompressedJson>,
    colours: Mutex<Colours>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Document {
    Totals,
    Counties,
    Precincts,
    /// The newest corrections, up to this number.
    Corrections(usize),
    Disputes,
    Contests,
}

impl PageCache {
    pub(super) fn totals(
        &self,
        core: &Core,
        view: &View<'_, TablesSnapshot<'_>>,
    ) -> Result<Option<Totals>, Fault> {
        let Some(result) = core.api.result.read(view, Visibility::Released)? else {
            return Ok(None);
        };
        let mut totals = Totals::new(&result, &self.colours(view)?);
        totals.time_zone = core.config.publisher.time_zone.clone().map(|zone| zone.0);
        totals.paper = core.api.paper_states(&view.of_contest(None))?.counts();
        Ok(Some(totals))
    }

    fn colours(&self, view: &View<'_, TablesSnapshot<'_>>) -> Result<Colours, Fault> {
        let mut colours = self.colours.lock();
        colours.update(view)?;
        Ok(colours.clone())
    }
}

async fn compute(
    core: &Arc<Core>,
    document: Document,
    contest: Option<ContestId>,
) -> Result<(u64, CompressedJson), Problem> {
    match document {
        Document::Totals => {
            CompressedJson::read(core, contest, |core, view| core.api.page.totals(core, view)).await
        }
        Document::Counties => {
            let read = CompressedJson::read(core, contest, |core, view| {
                let result = core.api.result.read(view, Visibility::Released)?;
                Ok(result.as_ref().map(Counties::new))
            });
            read.await
        }
        Document::Precincts => {
            let read = CompressedJson::read(core, contest, |core, view| {
                let result = core.api.result.read(view, Visibility::Released)?;
                result.map(|it| Precincts::read(view, &it)).transpose()
            });
            read.await
        }
        Document::Contests => {
            let read = CompressedJson::read(core, None, |core, view| {
                let colours = core.api.page.colours(view)?;
                let result = core.api.result.read(view, Visibility::Released)?;
                Ok(result.map(|it| Contests::new(&it, &colours)))
            });
            read.await
        }
        Document::Corrections(limit) => {
            let timeline = core.api.timeline.read(core).await?;
            let size = timeline.tree_size.get();
            let read = CompressedJson::read(core, contest, move |_, view| {
                timeline.corrections.newest(view, limit)
            });
            let (_, json) = read.await?;
            Ok((size, json))
        }
        Document::Disputes => {
            let timeline = core.api.timeline.read(core).await?;
            let size = timeline.tree_size.get();
            let read = CompressedJson::read(core, contest, move |_, view| {
                timeline.disputes.list(view, Visibility::Released)
            });
            let (_, json) = read.await?;
            Ok((size, json))
        }
    }
}

/// `GET /v1/contests`, and `GET /v1/page/totals`, `counties`, `precincts`, `corrections`, `changes` and `disputes`
pub(super) async fn document(
    document: Document,
    contest: Option<ContestId>,
    (State(core), cache_headers, headers): (State<Arc<Core>>, ResultsCacheHeaders, HeaderMap),
) -> Reply {
    let key = (document, contest);
    let compute = compute(&core, document, contest);
    let size = core.applied_size().get();
    let cache = &core.api.page.documents;
    let newest = cache.get(key, size, MAX_AGE, compute).await?;
    Ok((cache_headers.for_page(), newest.respond(&headers)).into_response())
}

/// `GET /v1/page/precinct/{unit}`
pub(super) async fn precinct(
    State(core): State<Arc<Core>>,
    Path(unit): Path<String>,
    cache_headers: ResultsCacheHeaders,
) -> Reply {
    let id = unit_id(&unit)?;
    let lookup = core.read_tables(ReadPriority::Low, move |_, tables| {
        let Some(mut precinct) = Precinct::read(&View::new(tables), &id)? else {
            return Ok(None);
        };
        let released_scans = scans::released_scans(tables, &id)?.into_iter();
        precinct.scans.extend(released_scans.map(|scan| Scan {
            original: scan.original,
            copy: scan.copy,
        }));
        Ok(Some(precinct))
    });
    let response = lookup.await?.map(|it| response::json(&it));
    let not_found = || Problem::not_found(format!("the roster has no precinct `{unit}`"));
    Ok((cache_headers.for_page(), response.ok_or_else(not_found)).into_response())
}
