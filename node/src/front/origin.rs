//! Detects requests that another web site's page has sent. Any web site can make its visitors' browsers send requests
//! to this node. Browsers then add headers that the page cannot suppress. Programs send no such headers and are
//! admitted.

use axum::http::uri::Authority;
use axum::http::{HeaderMap, HeaderName, Uri, header};

/// Whether the page has the same address as the request, from the browser's view (W3C Fetch Metadata).
const FETCH_SITE: HeaderName = HeaderName::from_static("sec-fetch-site");

/// Whether a call comes from a program or from a page of this election. Such a page comes from the address of the
/// request or from one of `hosts`. Ports may differ, because a public address may have another port than the nodes.
pub(crate) fn is_own_page(
    headers: &HeaderMap,
    uri: &Uri,
    hosts: impl FnOnce() -> Vec<String>,
) -> bool {
    let text = |name: &HeaderName| headers.get(name).and_then(|value| value.to_str().ok());
    // A proxy may send another host name than the browser did, so the browser's own header is checked first.
    if matches!(text(&FETCH_SITE), Some("same-origin" | "none")) {
        return true;
    }
    let Some(origin) = headers.get(header::ORIGIN) else {
        return text(&FETCH_SITE).is_none();
    };
    let origin = origin.to_str().ok().and_then(|origin| {
        let (_, address) = origin.split_once("://")?;
        Some(host_of(address))
    });
    let request_host = uri.authority().map(Authority::as_str);
    let request_host = request_host.or_else(|| text(&header::HOST)).map(host_of);
    origin.is_some_and(|origin| {
        let hosts = hosts();
        let mut own_hosts = hosts.iter().map(|host| host_of(host)).chain(request_host);
        own_hosts.any(|own_host| own_host.eq_ignore_ascii_case(origin))
    })
}

fn host_of(address: &str) -> &str {
    match address.rsplit_once(':') {
        Some((host, port)) if port.bytes().all(|byte| byte.is_ascii_digit()) => host,
        Some(_) | None => address,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pages_of_the_election_and_programs_may_ask_and_other_pages_may_not() {
        let hosts = ["report.example", "n2.example:7101", "[2001:db8::2]:7101"];
        let hosts = hosts.map(ToOwned::to_owned);
        for (site, origin, expected) in [
            // A program that is not a browser.
            (None, None, true),
            // The node's own page, with and without Fetch Metadata.
            (Some("same-origin"), Some("https://n1.example:7101"), true),
            (None, Some("https://n1.example:7101"), true),
            // A proxy that calls the node by another name.
            (Some("same-origin"), Some("https://www.example"), true),
            // The page came from the public address, or from another node.
            (Some("cross-site"), Some("https://report.example"), true),
            (Some("same-site"), Some("https://N2.example:7101"), true),
            (Some("cross-site"), Some("https://[2001:db8::2]"), true),
            // Pages of other web sites.
            (Some("cross-site"), Some("https://evil.example"), false),
            (Some("same-site"), Some("https://blog.example"), false),
            (None, Some("https://report.example.evil"), false),
            (None, Some("null"), false),
            (Some("cross-site"), None, false),
        ] {
            let mut headers = HeaderMap::new();
            headers.insert(header::HOST, "n1.example:7101".parse().unwrap());
            if let Some(site) = site {
                headers.insert(FETCH_SITE, site.parse().unwrap());
            }
            if let Some(origin) = origin {
                headers.insert(header::ORIGIN, origin.parse().unwrap());
            }
            let uri = Uri::from_static("/v1/headquarters/acts");
            let is_own = is_own_page(&headers, &uri, || hosts.clone().into());
            assert_eq!(is_own, expected, "{site:?} {origin:?}");
        }
    }
}
