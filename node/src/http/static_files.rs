//! The pages. The output of `client/web` is embedded in this program. A debug build reads it from the checkout for each
//! request, so that changes are visible immediately.

use std::path::Path;
use std::sync::Arc;

use assets::pages;
use assets::pages::{PageFile, PageFiles};
use axum::extract::State;
use axum::http::uri::Authority;
use axum::http::{Extensions, HeaderMap, HeaderValue, StatusCode, Uri, header};
use axum::response::{Html, IntoResponse, Response};
use bytes::Bytes;

use crate::Core;
use crate::front::networks;
use crate::front::response::{IMMUTABLE, SHARED_CACHE, accepts_encoding, build, with_etag};

const NOT_BUILT_PAGE: &str = "<!doctype html>\n<html lang=\"en\">\n<meta charset=\"utf-8\">\n<title>Tally</title>\n\
    <p>This node works, and its pages were not built. Run <code>./ops/pages</code> in the checkout, \
    then build the node again.</p>\n</html>\n";

/// The page of a node without a log. Its own pages would not know the other nodes, and phones would store them.
const NO_LOG_PAGE: &str = include_str!("../../../client/web/pages/no-log.html");

/// The script for an open page of another version, instead of its own script.
const OTHER_VERSION_SCRIPT: &str = include_str!("../../../client/web/pages/other-version.js");

/// For pages that handle keys or verify receipts. A cache that served them could change them.
const PRIVATE_CACHE: &str = "private, no-cache";

/// The encodings for which a compressed file exists, the smallest first.
const ENCODINGS: [(&str, &str); 2] = [("br", ".br"), ("gzip", ".gz")];

/// `GET /desk`: headquarters, for callers in its networks.
pub(super) async fn desk(
    state: State<Arc<Core>>,
    extensions: Extensions,
    uri: Uri,
    headers: HeaderMap,
) -> Response {
    match networks::check(&state.config.desks, &extensions) {
        Ok(()) => page(state, uri, headers).await,
        Err(refusal) => refusal.page(),
    }
}

pub(super) async fn page(
    State(core): State<Arc<Core>>,
    uri: Uri,
    request_headers: HeaderMap,
) -> Response {
    let path = match uri.path() {
        "/" => "board.html",
        "/report" => "report.html",
        "/check" => "check.html",
        "/feeds" => "feeds.html",
        "/desk" => "desk.html",
        path => path.trim_start_matches('/'),
    };
    let Some(file) = PageFiles::get(path) else {
        if is_script_of_page(path, &request_headers) {
            return build(media_type(path), "no-store", OTHER_VERSION_SCRIPT);
        }
        let message = if is_page(path) {
            NOT_BUILT_PAGE
        } else {
            "this part of a page does not exist\n"
        };
        let kind = [(header::CONTENT_TYPE, media_type(path))];
        return (StatusCode::NOT_FOUND, kind, message).into_response();
    };
    if (is_page(path) || path == "worker.js") && core.applied_size().get() == 0 {
        let headers = [(header::CACHE_CONTROL, "no-store")];
        return (StatusCode::SERVICE_UNAVAILABLE, headers, Html(NO_LOG_PAGE)).into_response();
    }
    let policy = is_page(path)
        .then(|| content_policy(&core.api_addresses(), &core.config.local_page_origins()));
    let response = file_response(path, file, policy.as_deref(), &request_headers);
    let Some(policy) = policy else {
        return response;
    };
    let policy = HeaderValue::try_from(policy);
    let policy = policy.unwrap_or_else(|_| HeaderValue::from_static("default-src 'none'"));
    let policy = [(header::CONTENT_SECURITY_POLICY, policy)];
    let isolation = [
        // Keys and receipts are in the part of the address after the `#`, which no other site may see.
        ("referrer-policy", "no-referrer"),
        ("cross-origin-opener-policy", "same-origin"),
    ];
    let hsts = [(header::STRICT_TRANSPORT_SECURITY, "max-age=31536000")];
    let hsts = has_no_port(&uri, &request_headers).then_some(hsts);
    (policy, isolation, hsts, response).into_response()
}

/// Whether a page requests a script that this node does not have, in order to run it. A service worker requests the
/// same files to cache them, and must learn that they are missing.
fn is_script_of_page(path: &str, request_headers: &HeaderMap) -> bool {
    let destination = request_headers.get("sec-fetch-dest");
    path.starts_with("assets/")
        && Path::new(path).extension().is_some_and(|kind| kind == "js")
        && destination.is_some_and(|destination| destination == "script")
}

/// The file in the smallest form that the browser accepts, or no body if the browser has the current version. The tag
/// of a page also depends on its policy, which contains the addresses of the nodes.
fn file_response(
    path: &str,
    file: PageFile,
    policy: Option<&str>,
    request_headers: &HeaderMap,
) -> Response {
    let mut hash = file.hash;
    if let Some(policy) = policy {
        hash = tlog::sha256(&[hash.as_bytes(), policy.as_bytes()].concat());
    }
    // The names of files in `assets` change with their content.
    let cache_control = match path {
        _ if path.starts_with("assets/") => IMMUTABLE,
        "board.html" | "feeds.html" => SHARED_CACHE,
        _ => PRIVATE_CACHE,
    };
    let content_type = media_type(path);
    with_etag(content_type, cache_control, hash, request_headers, || {
        let mut compressed = ENCODINGS.iter().filter_map(|(encoding, suffix)| {
            let compressed = accepts_encoding(request_headers, encoding)
                .then(|| PageFiles::get(&format!("{path}{suffix}")));
            Some((Some(*encoding), compressed??))
        });
        let (encoding, file) = compressed.next().unwrap_or((None, file));
        (encoding, Bytes::from_owner(file.data))
    })
}

/// Whether the page was requested at a public address, which has no port. Browsers that have visited such an address do
/// not let people ignore certificate warnings for it. At an address with a port, this would also block operators'
/// services on the same host that do not use TLS.
fn has_no_port(uri: &Uri, request_headers: &HeaderMap) -> bool {
    let host = request_headers.get(header::HOST);
    let host = host.and_then(|it| it.to_str().ok());
    let authority = uri.authority().map(Authority::as_str).or(host);
    authority.is_some_and(|address| !address.contains(':'))
}

fn is_page(path: &str) -> bool {
    media_type(path).starts_with("text/html")
}

fn media_type(path: &str) -> &'static str {
    match path.rsplit('.').next() {
        Some("html") => "text/html; charset=utf-8",
        Some("js") => "text/javascript; charset=utf-8",
        Some("css") => "text/css; charset=utf-8",
        Some("json") => "application/json",
        Some("svg") => "image/svg+xml",
        Some("png") => "image/png",
        Some("webmanifest") => "application/manifest+json",
        _ => "text/plain; charset=utf-8",
    }
}

/// The policy of a page that may connect to the nodes and to the origins in `plain_origins`.
fn content_policy(nodes: &[String], plain_origins: &[String]) -> String {
    let nodes = nodes.iter().map(|node| format!("https://{node}"));
    let origins: Vec<String> = nodes.chain(plain_origins.iter().cloned()).collect();
    // This directive works only in a header. Pages from other servers have the rest in their text.
    format!(
        "{}; frame-ancestors 'none'",
        pages::security_policy(&origins)
    )
}

#[cfg(test)]
mod tests {
    use axum::http::HeaderName;

    use super::*;

    #[test]
    fn only_the_public_address_insists_on_its_certificate() {
        for (address, expected) in [
            ("report.example", true),
            ("n1.example:7100", false),
            ("[::1]", false),
        ] {
            let mut request = HeaderMap::new();
            assert!(!has_no_port(&Uri::from_static("/report"), &request));
            request.insert(header::HOST, HeaderValue::from_static(address));
            assert_eq!(
                has_no_port(&Uri::from_static("/report"), &request),
                expected
            );
        }
    }

    #[test]
    fn a_page_may_talk_to_the_nodes_and_to_nobody_else() {
        let policy = content_policy(
            &["n1.example:8080".to_owned(), "n2.example:8080".to_owned()],
            &[],
        );
        let connect = "connect-src 'self' https://n1.example:8080 https://n2.example:8080;";
        assert!(policy.contains(connect), "{policy}");
        assert!(!policy.contains("unsafe"), "{policy}");
    }

    #[test]
    fn only_a_page_gets_another_script_than_it_asks_for() {
        let request = |destination: &'static str| {
            let value = HeaderValue::from_static(destination);
            HeaderMap::from_iter([(HeaderName::from_static("sec-fetch-dest"), value)])
        };
        for (path, headers, expected) in [
            ("assets/main-0123.js", request("script"), true),
            ("assets/main-0123.js", request("empty"), false),
            ("assets/main-0123.js", HeaderMap::new(), false),
            ("assets/tally-0123.css", request("style"), false),
            ("worker.js", request("script"), false),
        ] {
            assert_eq!(is_script_of_page(path, &headers), expected, "{path}");
        }
    }

    #[test]
    fn a_built_page_begins_with_the_script_that_its_policy_allows() {
        let Some(page) = PageFiles::get("report.html") else {
            eprintln!("the pages are not built");
            return;
        };
        let page = String::from_utf8(page.data.into_owned()).unwrap();
        let (_, after) = page.split_once("<script>").unwrap();
        let script = format!("{}</script>", pages::REMOVE_SECRET_SCRIPT);
        assert!(after.starts_with(&script), "{page}");
    }
}
