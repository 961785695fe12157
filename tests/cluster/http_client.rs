//! A client for one node's public port. It is a common HTTP client that knows only the cluster's certificate authority.

use std::collections::BTreeMap;
use std::time::Duration;

use reqwest::{Method, StatusCode};
use serde_json::Value;
use tests::stage::Stage;

/// The `cache-control` of a resource that never changes.
pub(crate) const IMMUTABLE: &str = "public, max-age=31536000, immutable";
/// The content type of plain text.
pub(crate) const TEXT: &str = "text/plain; charset=utf-8";

/// A client for one node's public port.
pub(crate) struct HttpClient {
    client: reqwest::Client,
    base: String,
}

pub(crate) struct HttpResponse {
    pub(crate) status: StatusCode,
    headers: BTreeMap<String, String>,
    pub(crate) body: Vec<u8>,
}

impl HttpClient {
    pub(crate) fn of(stage: &Stage, ordinal: u64) -> HttpClient {
        let pem = std::fs::read(&stage.cluster.paths.ca_file).unwrap();
        let authority = reqwest::Certificate::from_pem(&pem).unwrap();
        let client = reqwest::Client::builder()
            .tls_certs_only([authority])
            .https_only(true)
            .no_gzip()
            .timeout(Duration::from_secs(20))
            .build()
            .unwrap();
        let plan = &stage.cluster.keyed_election.plan.nodes;
        let node = plan.iter().find(|node| node.ordinal == ordinal).unwrap();
        HttpClient {
            client,
            base: format!("https://{}", node.api_address),
        }
    }

    pub(crate) async fn ask(
        &self,
        method: Method,
        path: &str,
        headers: &[(&str, &str)],
        body: &[u8],
    ) -> HttpResponse {
        let mut request = self.client.request(method, format!("{}{path}", self.base));
        for (name, value) in headers {
            request = request.header(*name, *value);
        }
        let answer = request.body(body.to_vec()).send().await.unwrap();
        // This applies to errors as well: a browser must not treat their text as a page.
        let content_type_options = answer.headers().get("x-content-type-options");
        assert_eq!(content_type_options.unwrap(), "nosniff", "{path}");
        let headers = answer.headers().iter().map(|(name, value)| {
            let value = value.to_str().unwrap().to_owned();
            (name.as_str().to_owned(), value)
        });
        HttpResponse {
            status: answer.status(),
            headers: headers.collect(),
            body: answer.bytes().await.unwrap().to_vec(),
        }
    }

    /// Opens a stream of events.
    pub(crate) async fn open_event_stream(
        &self,
        path: &str,
        headers: &[(&str, &str)],
    ) -> reqwest::Response {
        let mut request = self.client.get(format!("{}{path}", self.base));
        for (name, value) in headers {
            request = request.header(*name, *value);
        }
        request.send().await.unwrap()
    }

    pub(crate) async fn get(&self, path: &str) -> HttpResponse {
        self.ask(Method::GET, path, &[], &[]).await
    }

    pub(crate) async fn get_json(&self, path: &str) -> HttpResponse {
        let accept = [("accept", "application/json")];
        self.ask(Method::GET, path, &accept, &[]).await
    }

    pub(crate) async fn post_note(&self, headers: &[(&str, &str)], note: &[u8]) -> HttpResponse {
        self.ask(Method::POST, "/v1/submissions", headers, note)
            .await
    }
}

impl HttpResponse {
    /// Checks for success with these two headers, and that pages of any origin may read the answer. Returns the body.
    #[track_caller]
    pub(crate) fn expect_ok(self, content_type: &str, cache_control: &str) -> Vec<u8> {
        assert_eq!(self.status, StatusCode::OK, "{}", self.text());
        assert_eq!(self.header("content-type"), content_type);
        assert_eq!(self.header("cache-control"), cache_control);
        assert_eq!(self.header("access-control-allow-origin"), "*");
        let readable = self.header("access-control-expose-headers");
        assert!(readable.contains("tally-effect"), "{readable}");
        self.body
    }

    /// Checks for this status and an error text that contains these words.
    #[track_caller]
    pub(crate) fn assert_refused(&self, status: StatusCode, words: &str) {
        assert_eq!(self.status, status, "{}", self.text());
        assert_eq!(self.header("cache-control"), "no-cache");
        assert!(self.text().contains(words), "{}", self.text());
    }

    pub(crate) fn header(&self, name: &str) -> &str {
        self.headers.get(name).map_or("", String::as_str)
    }

    pub(crate) fn text(&self) -> String {
        String::from_utf8_lossy(&self.body).into_owned()
    }

    pub(crate) fn json(&self) -> Value {
        assert_eq!(self.header("content-type"), "application/json");
        serde_json::from_slice(&self.body).unwrap()
    }
}
