//! The changes since a position in the log, and the results as files.

use std::collections::BTreeMap;
use std::sync::Arc;

use axum::extract::{Path, Query, State};
use axum::http::{HeaderMap, HeaderName, HeaderValue, header};
use axum::response::IntoResponse;
use results::Download;

use super::compressed_json::smallest_encoding;
use crate::Core;
use crate::cache_headers::ResultsCacheHeaders;
use crate::figures::contest::ContestOrFirst;
use crate::figures::export_cache;
use crate::front::problem::Problem;
use crate::front::response::{JSON, NO_CACHE, Reply, with_etag};

/// The size of the log that a file was made from.
const TREE_SIZE: HeaderName = HeaderName::from_static("tally-tree-size");

/// `GET /v1/feed?contest=&cursor=&limit=`
pub(super) async fn page(
    State(core): State<Arc<Core>>,
    Query(query): Query<BTreeMap<String, String>>,
    ContestOrFirst(contest): ContestOrFirst,
    cache_headers: ResultsCacheHeaders,
) -> Reply {
    let number = |name: &str| match query.get(name) {
        None => Ok(0),
        Some(text) => tlog::parse_decimal(text)
            .ok_or_else(|| Problem::invalid(format!("`{name}` is a number, from 0"))),
    };
    let cursor = number("cursor")?;
    let limit = number("limit")?;
    let page = export_cache::feed_page(&core, contest, cursor, limit).await?;
    Ok(([(header::CONTENT_TYPE, JSON)], cache_headers, page.page).into_response())
}

/// `GET /v1/exports/{format}?contest=`
pub(super) async fn file(
    State(core): State<Arc<Core>>,
    Path(format): Path<String>,
    ContestOrFirst(contest): ContestOrFirst,
    cache_headers: ResultsCacheHeaders,
    headers: HeaderMap,
) -> Reply {
    let format =
        Download::parse(&format).ok_or_else(|| Problem::not_found(Download::FORMATS_HINT))?;
    let export_set = export_cache::export_set_for(&core, format, contest).await?;
    let file = export_cache::file(&core, &export_set, format).await?;
    let name = format.file_name(&export_set.publication);
    let disposition = HeaderValue::try_from(format!("attachment; filename=\"{name}\""));
    let disposition = disposition.unwrap_or_else(|_| HeaderValue::from_static("attachment"));
    let size = HeaderValue::from(export_set.publication.log_head.size.get());
    let file_headers = [
        (header::CONTENT_DISPOSITION, disposition),
        (TREE_SIZE, size),
    ];
    let body = || smallest_encoding(&file, &headers);
    let file = with_etag(format.media_type(), NO_CACHE, file.sha256, &headers, body);
    Ok((file_headers, cache_headers, file).into_response())
}
