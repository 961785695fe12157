//! Pages of this election from other servers: from a web server (`tally pages export`), or from another node, which may
//! have become unreachable since. Browsers let such a page read responses and send its session only if this node
//! confirms the page's address.

use axum::http::{HeaderMap, HeaderValue, Method, StatusCode, header};
use axum::response::{IntoResponse as _, Response};

/// How long a browser may remember the confirmation, in seconds.
const PREFLIGHT_MAX_AGE: HeaderValue = HeaderValue::from_static("600");

/// The headers that such pages may read in addition to the usual ones: when to retry, what recording a report did,
/// whether a majority lacks a leaf, how old figures are, and which election the node serves.
pub(super) const EXPOSED_HEADERS: HeaderValue = HeaderValue::from_static(
    "retry-after, tally-effect, tally-confirmed, tally-leader-heard-ms-ago, tally-as-of, date, age, \
     tally-genesis",
);

/// The address of the page that sent the request, if it is one of `pages` or comes from one of the nodes.
pub(super) fn trusted_origin(
    headers: &HeaderMap,
    pages: &[String],
    nodes: impl FnOnce() -> Vec<String>,
) -> Option<HeaderValue> {
    let origin = headers.get(header::ORIGIN)?;
    let is_origin = |address: &str| address.as_bytes() == origin.as_bytes();
    let is_page = |page: &String| is_origin(page.trim_end_matches('/'));
    // Browsers omit the default port.
    let is_node = |node: String| {
        let address = node.strip_suffix(":443").unwrap_or(&node);
        is_origin(&format!("https://{address}"))
    };
    let is_known = pages.iter().any(is_page) || nodes().into_iter().any(is_node);
    is_known.then(|| origin.clone())
}

/// The response to a browser that checks in advance whether such a page may call (a CORS preflight request).
pub(super) fn preflight_response(
    method: &Method,
    origin: Option<&HeaderValue>,
) -> Option<Response> {
    let origin = origin.filter(|_| method == Method::OPTIONS)?;
    let mut response = StatusCode::NO_CONTENT.into_response();
    let headers = response.headers_mut();
    let value = HeaderValue::from_static;
    headers.insert(header::ACCESS_CONTROL_ALLOW_METHODS, value("GET, POST"));
    let allowed_headers = value("accept, authorization, content-type");
    headers.insert(header::ACCESS_CONTROL_ALLOW_HEADERS, allowed_headers);
    headers.insert(header::ACCESS_CONTROL_MAX_AGE, PREFLIGHT_MAX_AGE);
    allow_origin(origin, headers);
    Some(response)
}

pub(super) fn allow_origin(origin: &HeaderValue, headers: &mut HeaderMap) {
    headers.insert(header::ACCESS_CONTROL_ALLOW_ORIGIN, origin.clone());
    headers.append(header::VARY, HeaderValue::from_static("origin"));
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pages_that_are_named_may_ask_and_others_may_not() {
        let pages = ["https://report.example/".to_owned()];
        let nodes = || {
            ["n1.example:7100", "n2.example:443", "www.example"]
                .map(str::to_owned)
                .into()
        };
        for (origin, expected) in [
            ("https://report.example", true),
            // A public name in the nodes' certificate.
            ("https://www.example", true),
            ("https://n1.example:7100", true),
            ("https://n2.example", true),
            ("https://n1.example", false),
            ("http://report.example", false),
            ("https://report.example.evil", false),
            ("null", false),
        ] {
            let mut headers = HeaderMap::new();
            headers.insert(header::ORIGIN, HeaderValue::from_static(origin));
            let page = trusted_origin(&headers, &pages, nodes);
            assert_eq!(page.is_some(), expected, "{origin}");
            assert!(preflight_response(&Method::POST, page.as_ref()).is_none());
            let answer = preflight_response(&Method::OPTIONS, page.as_ref());
            assert_eq!(answer.is_some(), expected, "{origin}");
        }
    }
}
