//! A response that many pages request. It is encoded and compressed once for all of them.

use std::io;
use std::sync::Arc;

use axum::body::Body;
use axum::http::HeaderMap;
use axum::response::Response;
use caucus::ContestId;
use ledger::{Fault, View};
use replica::rocks::TablesSnapshot;
use serde::Serialize;

use crate::Core;
use crate::figures::compressed::CompressedBytes;
use crate::front::problem::Problem;
use crate::front::response::{JSON, NO_CACHE, accepts_encoding, with_etag};

/// JSON, plain and compressed, with a tag that changes with its content.
#[derive(Debug)]
pub(super) struct CompressedJson(CompressedBytes);

impl CompressedJson {
    /// Reads a value of one contest, or of all, from one state and encodes it. Also returns the size of the tree
    /// that it was read from.
    pub(super) async fn read<V: Serialize>(
        core: &Arc<Core>,
        contest: Option<ContestId>,
        read: impl FnOnce(&Core, &View<'_, TablesSnapshot<'_>>) -> Result<V, Fault> + Send + 'static,
    ) -> Result<(u64, Self), Problem> {
        let lookup = core.read_low_priority(move |core, view| {
            let view = &view.of_contest(contest);
            Ok((view.tree_size()?.get(), Self::json(&read(core, view)?)))
        });
        let (size, json) = lookup.await?;
        let json = json.map_err(|error| Problem::internal(error.to_string()))?;
        Ok((size, json))
    }

    fn json(value: &impl Serialize) -> io::Result<Self> {
        CompressedBytes::new(serde_json::to_vec(value)?).map(Self)
    }

    /// The response to a request with these headers. It has no body if the client already has the current version.
    pub(super) fn respond(&self, headers: &HeaderMap) -> Response {
        let body = || smallest_encoding(&self.0, headers);
        with_etag(JSON, NO_CACHE, self.0.sha256, headers, body)
    }
}

/// The smallest form that the caller can read, and its encoding.
pub(super) fn smallest_encoding(
    bytes: &CompressedBytes,
    headers: &HeaderMap,
) -> (Option<&'static str>, Body) {
    if accepts_encoding(headers, "gzip") {
        return (Some("gzip"), bytes.gzip.clone().into());
    }
    let stream = || Body::from_stream(futures::stream::iter(bytes.chunks()));
    (None, bytes.plain.clone().map_or_else(stream, Body::from))
}

#[cfg(test)]
mod tests {
    use axum::http::{HeaderValue, header};

    use super::*;

    #[test]
    fn a_client_with_the_file_gets_no_body_and_others_get_an_encoding_they_accept() {
        let json = CompressedJson::json(&vec!["a"; 100]).unwrap();
        let respond_to = |name, value: &str| {
            let mut headers = HeaderMap::new();
            headers.insert(name, value.parse().unwrap());
            json.respond(&headers)
        };
        let tag = format!("\"{}\"", json.0.sha256.to_hex());
        assert_eq!(respond_to(header::IF_NONE_MATCH, &tag).status(), 304);
        assert_eq!(respond_to(header::IF_NONE_MATCH, "\"other\"").status(), 200);
        for (accepted, encoding) in [
            ("gzip, deflate, br", Some("gzip")),
            ("br;q=1.0, GZIP;q=0.5", Some("gzip")),
            ("gzip;q=0", None),
            ("identity", None),
        ] {
            let answer = respond_to(header::ACCEPT_ENCODING, accepted);
            let found = answer.headers().get(header::CONTENT_ENCODING);
            assert_eq!(
                found.map(HeaderValue::as_bytes),
                encoding.map(str::as_bytes)
            );
        }
    }
}
