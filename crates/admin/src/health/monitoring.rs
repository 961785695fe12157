//! Calls to the HTTP APIs of Prometheus and Alertmanager. Errors are sentences for the checklist.

use std::collections::BTreeMap;
use std::time::Duration;

use cluster_client::{CliResult, Exit, OrFail};
use proto::v1::NodeStatus;
use reqwest::header::CONTENT_TYPE;
use reqwest::{Client, RequestBuilder, Url};
use serde::de::{DeserializeOwned, IgnoredAny};
use serde::{Deserialize, Serialize};

use crate::health::browser::parse_address;
use crate::health::observation::Comparison;

const HTTP_TIMEOUT: Duration = Duration::from_secs(5);

/// A Prometheus or an Alertmanager.
#[derive(Debug)]
pub struct ApiClient {
    program: &'static str,
    address: Url,
    client: Client,
}

/// The envelope of Prometheus's answers.
#[derive(Deserialize)]
struct Envelope<T> {
    data: T,
}

#[derive(Deserialize)]
struct Samples {
    result: Vec<Sample>,
}

#[derive(Deserialize)]
struct Sample {
    metric: BTreeMap<String, String>,
    /// The time, and the number.
    value: (IgnoredAny, String),
}

#[derive(Deserialize)]
struct Alertmanagers {
    #[serde(rename = "activeAlertmanagers")]
    active: Vec<Alertmanager>,
}

#[derive(Deserialize)]
struct Alertmanager {
    url: String,
}

/// Parses `http://monitor:9090`, or the same without `http://`.
pub fn parse_url(text: &str) -> Result<Url, &'static str> {
    parse_address(text, "http://").ok_or("an address is written like http://127.0.0.1:9090")
}

impl ApiClient {
    pub fn prometheus(address: Url) -> CliResult<Self> {
        let client = Client::builder().timeout(HTTP_TIMEOUT).no_proxy().build();
        Ok(Self {
            program: "Prometheus",
            address,
            client: client.or_fail(Exit::Failed, "cannot set up the connection to Prometheus")?,
        })
    }

    /// The Alertmanager to which this Prometheus sends alerts, if any. `address_override` is its address from this machine.
    pub(super) async fn alertmanager(
        &self,
        address_override: Option<&Url>,
    ) -> Result<Option<Self>, String> {
        let answer: Envelope<Alertmanagers> = self.get_json("api/v1/alertmanagers", &[]).await?;
        let active = answer.data.active.first();
        let active = active.and_then(|it| reachable_base(&it.url, &self.address));
        Ok(active.map(|active| Self {
            program: "Alertmanager",
            address: address_override.cloned().unwrap_or(active),
            client: self.client.clone(),
        }))
    }

    /// How many nodes of this election this Prometheus reads.
    pub(super) async fn watched_node_count(&self, node: &NodeStatus) -> Result<u64, String> {
        let kind = if node.rehearsal { "rehearsal" } else { "live" };
        let labels = format!("job=\"tally\",election={:?},kind={kind:?}", node.election);
        let query = format!("count(tally_election_info{{{labels}}})");
        Ok(self.query_number(&query).await?.unwrap_or(0))
    }

    /// Whether this Prometheus sees every watcher work.
    pub async fn check_watchers(&self) -> Comparison {
        let samples = match self.query("instance:tally_watcher:up == 0").await {
            Ok(samples) => samples,
            Err(cause) => {
                return Comparison::Differs(format!("this watcher sends no alerts: {cause}"));
            }
        };
        let names = samples.iter().filter_map(|it| it.metric.get("instance"));
        let names = names.map(String::as_str);
        match names.collect::<Vec<_>>().join(" and ") {
            names if names.is_empty() => Comparison::Same("none is missing".to_owned()),
            names => Comparison::Differs(format!("the monitoring on {names} does not work")),
        }
    }

    /// The whole number that a query gives; `None` if it has no result.
    pub(super) async fn query_number(&self, query: &str) -> Result<Option<u64>, String> {
        let samples = self.query(query).await?;
        let value = samples.first().map(|it| &it.value);
        Ok(value.and_then(|(_time, number)| number.parse().ok()))
    }

    async fn query(&self, query: &str) -> Result<Vec<Sample>, String> {
        let answer: Envelope<Samples> = self.get_json("api/v1/query", &[("query", query)]).await?;
        Ok(answer.data.result)
    }

    pub(super) async fn get_json<T: DeserializeOwned>(
        &self,
        path: &str,
        query: &[(&str, &str)],
    ) -> Result<T, String> {
        let text = self.get_text(path, query).await?;
        serde_json::from_str(&text)
            .map_err(|_other| self.error_text("another program answers there"))
    }

    pub(super) async fn get_text(
        &self,
        path: &str,
        query: &[(&str, &str)],
    ) -> Result<String, String> {
        let mut address = self.url_of(path);
        address.query_pairs_mut().extend_pairs(query);
        self.send(self.client.get(address)).await
    }

    pub(super) async fn post(&self, path: &str, body: &impl Serialize) -> Result<(), String> {
        let body = serde_json::to_string(body).map_err(|error| error.to_string())?;
        let request = self.client.post(self.url_of(path));
        let request = request.header(CONTENT_TYPE, "application/json");
        self.send(request.body(body)).await.map(drop)
    }

    fn url_of(&self, path: &str) -> Url {
        let mut address = self.address.clone();
        let base = self.address.path().trim_end_matches('/');
        address.set_path(&format!("{base}/{path}"));
        address
    }

    async fn send(&self, request: RequestBuilder) -> Result<String, String> {
        let text = async { request.send().await?.error_for_status()?.text().await };
        text.await.map_err(|error| {
            self.error_text(&cluster_client::cause::root_cause(&error.without_url()))
        })
    }

    /// Names the server without a password that its address may have.
    fn error_text(&self, cause: &str) -> String {
        let origin = self.address.origin().ascii_serialization();
        format!("cannot ask {} at {origin}: {cause}", self.program)
    }
}

/// The base of the address to which Prometheus posts alerts. A loopback address there means Prometheus's machine.
fn reachable_base(posted_to: &str, prometheus: &Url) -> Option<Url> {
    let (base, _) = posted_to.rsplit_once("/api/")?;
    let mut address = parse_url(base).ok()?;
    if let Some("127.0.0.1" | "localhost" | "[::1]") = address.host_str() {
        address.set_host(prometheus.host_str()).ok()?;
    }
    Some(address)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn seen_from_here_replaces_only_a_loopback_host() {
        let prometheus = parse_url("monitor.example:9090").unwrap();
        let base_of = |url| reachable_base(url, &prometheus).unwrap().to_string();
        assert_eq!(
            base_of("http://127.0.0.1:9093/api/v2/alerts"),
            "http://monitor.example:9093/"
        );
        assert_eq!(
            base_of("https://other.example/am/api/v2/alerts"),
            "https://other.example/am"
        );
    }
}
