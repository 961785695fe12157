//! Scans of sheets. The public can read released copies, and people at headquarters also see the photographs that still
//! need a copy.

use std::sync::Arc;

use axum::extract::{Path, State};
use axum::http::{HeaderMap, StatusCode};
use axum::response::{IntoResponse as _, Response};
use caucus::UnitId;
use headquarters::{COPY_MEDIA_TYPES, Headquarters, ListedScan, ScanList};
use ledger::{Fault, Release, Tables, View};
use serde::Serialize;
use tlog::{Hash, b64};

use super::desk_user::DeskUser;
use super::images::check_viewer;
use crate::cache_headers::ResultsCacheHeaders;
use crate::figures::unit::county_name;
use crate::front::path::image_hash;
use crate::front::problem::Problem;
use crate::front::response::{self, Reply, with_etag};
use crate::headquarters::images::find;
use crate::{Core, ReadPriority};

/// A copy that was withheld or taken back must vanish from caches, also while no node answers. The answer that it is
/// missing is cached too, because only a new answer replaces the copy. Some CDNs heed only `stale-if-error=0`.
const SHORT_CACHE: &str = "public, max-age=1, must-revalidate, stale-if-error=0";

/// A released copy of a sheet.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(crate) struct ReleasedScan {
    /// SHA-256 of the photograph, as in the log, in base64.
    pub(crate) original: String,
    /// SHA-256 of the copy, in base64.
    pub(crate) copy: String,
    media_type: String,
    /// The note that two people have signed.
    note: String,
}

/// The released copies of a unit's sheets. There are none while its results are withheld, because the sheet shows them.
pub(crate) fn released_scans<T: Tables>(
    tables: &T,
    unit: &UnitId,
) -> Result<Vec<ReleasedScan>, Fault> {
    if View::new(tables).release_of(unit)? != Some(Release::Released) {
        return Ok(Vec::new());
    }
    let scans = Headquarters::new(tables, 0).released_scans(unit.as_str())?;
    let copies = scans.into_iter().filter_map(|scan| {
        let released = scan.released?;
        Some(ReleasedScan {
            original: scan.original,
            copy: released.copy.hash,
            media_type: released.copy.media_type,
            note: released.note,
        })
    });
    Ok(copies.collect())
}

/// `GET /v1/scans/{image}`: a released copy. The public can read images only here.
pub(crate) async fn scan(
    State(core): State<Arc<Core>>,
    Path(image): Path<String>,
    cache_headers: ResultsCacheHeaders,
    headers: HeaderMap,
) -> Response {
    let answer = released_copy(core, &image, &headers).await.into_response();
    let is_cacheable = answer.status() == StatusCode::NOT_FOUND || answer.status().as_u16() < 400;
    let cache_control = is_cacheable.then_some(SHORT_CACHE);
    (cache_headers.with_cache_control(cache_control), answer).into_response()
}

async fn released_copy(core: Arc<Core>, image: &str, headers: &HeaderMap) -> Reply {
    let not_found = || Problem::not_found("no released scan has this hash");
    let hash = image_hash(image)?;
    let content_type = core.read_tables(ReadPriority::Low, move |_, tables| {
        released_media_type(tables, &hash)
    });
    let content_type = content_type.await?.ok_or_else(not_found)?;
    let bytes = find(&core, hash).await?.ok_or_else(not_found)?;
    let body = || (None, bytes);
    Ok(with_etag(content_type, SHORT_CACHE, hash, headers, body))
}

/// The media type of a released copy, if the public may see it now.
fn released_media_type<T: Tables>(tables: &T, copy: &Hash) -> Result<Option<&'static str>, Fault> {
    let hq = Headquarters::new(tables, 0);
    let Some(scan) = hq.scan_of_copy(&b64::encode_hash(copy))? else {
        return Ok(None);
    };
    let Ok(unit) = UnitId::parse(&scan.unit) else {
        return Ok(None);
    };
    let release = View::new(tables).release_of(&unit)?;
    let released = scan.released.filter(|_| release == Some(Release::Released));
    let content_type = released.map(|released| released.copy.media_type);
    let mut allowed = COPY_MEDIA_TYPES.into_iter();
    Ok(allowed.find(|it| content_type.as_deref() == Some(it)))
}

/// `GET /v1/headquarters/scans`, for signed-in people.
pub(crate) async fn list(State(core): State<Arc<Core>>, caller: DeskUser) -> Reply {
    check_viewer(&caller)?;
    let lookup = core.read_tables(ReadPriority::High, |core, tables| {
        let scans = Headquarters::new(tables, core.now().get()).scans()?;
        let roster = View::new(tables).shared_roster()?;
        let entries = scans.into_iter().map(|scan| {
            let id = UnitId::parse(&scan.unit).ok();
            let names = roster.as_ref().zip(id).and_then(|(roster, id)| {
                let unit = roster.unit(&id)?;
                Some((unit.name.clone(), county_name(roster, unit)))
            });
            let (name, county) = names.unwrap_or_default();
            ListedScan { scan, name, county }
        });
        Ok(ScanList {
            scans: entries.collect(),
        })
    });
    Ok(response::json(&lookup.await?))
}
