//! The headers of a response: its media type, how long it may be cached, and the requested form of a receipt.

use std::cmp::Reverse;

use axum::body::Body;
use axum::http::{HeaderMap, HeaderName, HeaderValue, StatusCode, header};
use axum::response::{IntoResponse, Response};
use serde::Serialize;

pub(crate) use crate::front::claim::JSON;
use crate::front::claim::media_type;
use crate::front::problem::Problem;
pub(crate) use crate::front::problem::{NO_CACHE, TEXT};

pub(crate) type Reply = Result<Response, Problem>;

/// For content that never changes. Caches may keep it for a year, the longest time in use.
pub(crate) const IMMUTABLE: &str = "public, max-age=31536000, immutable";

/// For the results page and its documents. A cache serves them for a second, and for a week while no node answers. `s-maxage` would
/// forbid the latter (RFC 9111, section 5.2.2.10).
pub(crate) const SHARED_CACHE: &str = "public, max-age=1, stale-if-error=604800";

pub(crate) const BYTES: &str = "application/octet-stream";

/// Text that may change.
pub(crate) fn text(bytes: impl Into<Body>) -> Response {
    build(TEXT, NO_CACHE, bytes)
}

/// JSON that may change.
pub(crate) fn json(value: &impl Serialize) -> Response {
    json_with_status(StatusCode::OK, value)
}

/// The same with another status than 200.
pub(crate) fn json_with_status(status: StatusCode, value: &impl Serialize) -> Response {
    match serde_json::to_vec(value) {
        Ok(bytes) => (status, build(JSON, NO_CACHE, bytes)).into_response(),
        Err(error) => (StatusCode::INTERNAL_SERVER_ERROR, error.to_string()).into_response(),
    }
}

pub(crate) fn build(
    content_type: &'static str,
    cache_control: &'static str,
    bytes: impl Into<Body>,
) -> Response {
    let headers = [
        (header::CONTENT_TYPE, content_type),
        (header::CACHE_CONTROL, cache_control),
    ];
    (headers, bytes.into()).into_response()
}

/// Content with a tag that changes with it, so that a client whose `headers` name the current version is not sent it
/// again. `body` returns the bytes, and their encoding if they have one.
pub(crate) fn with_etag<B: Into<Body>>(
    content_type: &'static str,
    cache_control: &'static str,
    tag: tlog::Hash,
    headers: &HeaderMap,
    body: impl FnOnce() -> (Option<&'static str>, B),
) -> Response {
    let tag = HeaderValue::try_from(format!("\"{}\"", tag.to_hex()));
    let tag = tag.unwrap_or_else(|_| HeaderValue::from_static("\"\""));
    let lifetime = HeaderValue::from_static(cache_control);
    let cache_headers = [
        (header::ETAG, tag.clone()),
        (header::CACHE_CONTROL, lifetime),
        (header::VARY, HeaderValue::from_static("accept-encoding")),
    ];
    if headers.get(header::IF_NONE_MATCH) == Some(&tag) {
        return (StatusCode::NOT_MODIFIED, cache_headers).into_response();
    }
    let (encoding, bytes) = body();
    let encoding = encoding.map(|encoding| [(header::CONTENT_ENCODING, encoding)]);
    let content = build(content_type, cache_control, bytes);
    (cache_headers, encoding, content).into_response()
}

pub(crate) fn accepts_encoding(headers: &HeaderMap, encoding: &str) -> bool {
    list_entries(headers, header::ACCEPT_ENCODING).any(|entry| {
        let name = entry.split(';').next().unwrap_or_default();
        name.trim().eq_ignore_ascii_case(encoding) && accept_weight(entry) > 0
    })
}

/// The comma-separated entries of all headers of this name.
fn list_entries(headers: &HeaderMap, name: HeaderName) -> impl Iterator<Item = &str> {
    let values = headers.get_all(name).into_iter();
    let values = values.filter_map(|value| value.to_str().ok());
    values.flat_map(|value| value.split(','))
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum ReceiptFormat {
    /// The `.tlog-proof` file.
    File,
    Json,
}

impl ReceiptFormat {
    /// The form of a receipt that the caller prefers. If it prefers both equally, the first one in the header wins.
    pub(crate) fn from_accept(headers: &HeaderMap) -> Self {
        list_entries(headers, header::ACCEPT)
            .filter_map(|range| match media_type(range).as_str() {
                JSON => Some((Self::Json, accept_weight(range))),
                "text/plain" => Some((Self::File, accept_weight(range))),
                _ => None,
            })
            .filter(|(_, weight)| *weight > 0)
            .min_by_key(|(_, weight)| Reverse(*weight))
            .map_or(Self::File, |(form, _)| form)
    }
}

/// The weight of a media range or an encoding, in thousandths (RFC 9110, section 12.4.2). The default is 1000.
pub(crate) fn accept_weight(range: &str) -> u16 {
    const MAX_WEIGHT: u16 = 1000;
    let quality = range.split(';').skip(1).find_map(|parameter| {
        let (name, value) = parameter.split_once('=')?;
        name.trim().eq_ignore_ascii_case("q").then(|| value.trim())
    });
    let Some(quality) = quality else {
        return MAX_WEIGHT;
    };
    let (whole, fraction) = quality.split_once('.').unwrap_or((quality, ""));
    let thousandths = format!("{whole}{fraction:0<3.3}").parse();
    thousandths.map_or(MAX_WEIGHT, |weight: u16| weight.min(MAX_WEIGHT))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_receipt_is_the_file_unless_json_is_named() {
        for (accept, form) in [
            (None, ReceiptFormat::File),
            (Some("*/*"), ReceiptFormat::File),
            (Some("text/html, */*;q=0.8"), ReceiptFormat::File),
            (Some("application/json"), ReceiptFormat::Json),
            (Some("Application/JSON; charset=utf-8"), ReceiptFormat::Json),
            (
                Some("application/json, text/plain, */*"),
                ReceiptFormat::Json,
            ),
            (Some("text/plain, application/json"), ReceiptFormat::File),
            (Some("application/jsonlines"), ReceiptFormat::File),
            (
                Some("application/json;q=0.1, text/plain"),
                ReceiptFormat::File,
            ),
            (
                Some("text/plain;q=0.25, application/json; Q=0.3"),
                ReceiptFormat::Json,
            ),
            (Some("application/json;q=0"), ReceiptFormat::File),
            (
                Some("text/plain;q=0.8, application/json;q=0.8"),
                ReceiptFormat::File,
            ),
        ] {
            let mut headers = HeaderMap::new();
            if let Some(accept) = accept {
                headers.insert(header::ACCEPT, accept.parse().unwrap());
            }
            assert_eq!(ReceiptFormat::from_accept(&headers), form, "{accept:?}");
        }
    }
}
