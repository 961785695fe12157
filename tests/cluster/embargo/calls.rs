//! Turns the lines of `decisions.txt` into calls with every combination of parameters.

use prost::encoding::{bytes, string, uint64};
use receipt::Receipt;
use reqwest::header::HeaderMap;
use reqwest::{Client, Method, StatusCode, Url};
use tests::stage::Stage;
use tlog::b64;

use super::leaf;
use super::marks::MarkedFigures;

pub(super) const FORMATS: [&str; 5] = ["press", "csv", "csv-wide", "json", "nist"];

#[derive(Debug, Clone)]
pub(super) struct Call {
    pub(super) disclosure: &'static str,
    pub(super) route: &'static str,
    method: &'static str,
    url: String,
    message: Vec<u8>,
}

pub(super) struct CallResponse {
    pub(super) status: StatusCode,
    pub(super) headers: HeaderMap,
    pub(super) has_marked_figure: bool,
}

/// What the calls ask for.
pub(super) struct Targets<'t> {
    pub(super) stage: &'t Stage,
    /// The address of the node that is asked.
    pub(super) api: String,
    pub(super) units: Vec<String>,
    /// Receipts with marked figures. The first is that of a current report.
    pub(super) receipts: Vec<Receipt>,
    pub(super) image_hash: String,
    pub(super) tree_size: u64,
}

impl Targets<'_> {
    pub(super) fn calls(&self) -> Vec<Call> {
        let mut calls = Vec::new();
        for line in include_str!("decisions.txt")
            .lines()
            .filter(|line| !line.starts_with('#'))
        {
            let words: Vec<_> = line.split(' ').collect();
            let disclosure = words[0];
            let method = words[1];
            let route = words[2];
            let messages = match (method, disclosure) {
                ("grpc", "Released" | "Files" | "OneUnit" | "Figures") => self.messages(),
                _ => vec![Vec::new()],
            };
            for url in self.urls(route, &words[3..]) {
                let call = |message| Call {
                    disclosure,
                    route,
                    method,
                    url: url.to_string(),
                    message,
                };
                calls.extend(messages.iter().cloned().map(call));
            }
        }
        calls
    }

    /// The calls that can have figures, and the same calls for each of these contests.
    pub(super) fn calls_for_contests(&self, contests: &[&str]) -> Vec<Call> {
        let mut plain = self.calls();
        plain.retain(|call| call.disclosure != "NoFigures" && !call.url.contains("contest="));
        let mut calls = plain.clone();
        for (contest, call) in contests
            .iter()
            .flat_map(|id| plain.iter().map(move |it| (id, it)))
        {
            let mut call = call.clone();
            if call.method == "grpc" {
                let field = if call.route.ends_with("/GetResults") {
                    4
                } else {
                    3
                };
                string::encode(field, &(*contest).to_owned(), &mut call.message);
            } else {
                let mut url: Url = call.url.parse().unwrap();
                url.query_pairs_mut().append_pair("contest", contest);
                call.url = url.into();
            }
            calls.push(call);
        }
        // The field `all_contests`.
        for (method, field) in [("/GetResults", 5), ("/GetExport", 4)] {
            for call in plain.iter().filter(|call| call.route.ends_with(method)) {
                let mut call = call.clone();
                prost::encoding::bool::encode(field, &true, &mut call.message);
                calls.push(call);
            }
        }
        calls
    }

    fn urls(&self, route: &str, query: &[&str]) -> Vec<Url> {
        let mut paths = vec![format!("https://{}{route}", self.api)];
        for part in route.split('/').filter(|part| part.starts_with('{')) {
            let values = self.values(part.trim_matches(['{', '*', '}']));
            paths = paths
                .iter()
                .flat_map(|path| values.iter().map(|it| path.replace(part, it)))
                .collect();
        }
        let mut urls: Vec<Url> = paths.iter().map(|path| path.parse().unwrap()).collect();
        for name in query {
            for base_url in urls.clone() {
                for value in self.values(name) {
                    urls.push(
                        base_url
                            .clone()
                            .query_pairs_mut()
                            .append_pair(name, &value)
                            .finish()
                            .clone(),
                    );
                }
            }
        }
        urls
    }

    fn values(&self, parameter: &str) -> Vec<String> {
        let keyed_election = &self.stage.cluster.keyed_election;
        let size = self.tree_size;
        let fixed: &[&str] = match parameter {
            "unit" => return self.units.clone(),
            "handle" => {
                let handles = |it: &Receipt| [it.leaf_hash().to_hex(), it.code().to_string()];
                return self.receipts.iter().flat_map(handles).collect();
            }
            "text" => return self.acts(),
            "path" => &[&format!("000.p/{size}"), &format!("0/000.p/{size}")],
            "county" => &[self
                .stage
                .night
                .roster
                .counties()
                .next()
                .unwrap()
                .id
                .as_str()],
            "hash" => &[&keyed_election.parsed_manifest.rules_hash.to_hex()],
            "image" | "key" => &[&self.image_hash],
            "format" => &FORMATS,
            "units" | "unreleased" | "named" | "new" => &["true"],
            "areas" => &["false"],
            "from" | "to" | "version" | "cursor" | "search" => &["1"],
            "at" | "limit" => &["0"],
            "standing" | "question" => &["held"],
            "level" => &["final"],
            "act" => &["publish"],
            "paper" => &["a4"],
            "name" => &["TallyNodeDown"],
            // `calls_for_contests` adds it.
            "contest" => &[],
            other => panic!("give values for the parameter `{other}`"),
        };
        fixed.iter().map(ToString::to_string).collect()
    }

    /// Acts whose effect is asked for.
    fn acts(&self) -> Vec<String> {
        let report = &self.receipts[0];
        let unit = report.leaf().unit().unwrap();
        let hash = b64::encode_hash(report.leaf_hash().as_hash());
        let acts = [
            ("publish", "scope all".to_owned()),
            ("void", format!("unit {unit}\nof {hash}")),
        ];
        acts.map(|(kind, lines)| leaf(self.stage, kind, &format!("{lines}\nreason test")).text())
            .into()
    }

    /// Every method gets all these messages: each combination of three flags, each text, and each name of a leaf.
    fn messages(&self) -> Vec<Vec<u8>> {
        let mut messages = Vec::new();
        for flags in 0..8 {
            let message = messages.push_mut(Vec::new());
            for field in (1..=3).filter(|field| flags & (1 << (field - 1)) != 0) {
                uint64::encode(field, &1, message);
            }
        }
        for text in ["unit", "format", "text"]
            .map(|name| self.values(name))
            .concat()
        {
            string::encode(1, &text, messages.push_mut(Vec::new()));
        }
        for index in 2..self.tree_size {
            uint64::encode(1, &index, messages.push_mut(Vec::new()));
        }
        let report = &self.receipts[0];
        bytes::encode(
            2,
            &report.leaf_hash().as_bytes().to_vec(),
            messages.push_mut(Vec::new()),
        );
        let text_hash = tlog::sha256(report.leaf().text().as_bytes());
        bytes::encode(
            3,
            &text_hash.as_bytes().to_vec(),
            messages.push_mut(Vec::new()),
        );
        string::encode(5, &report.code().to_string(), messages.push_mut(Vec::new()));
        messages
    }
}

impl Call {
    /// Makes the call, and searches the unpacked answer. Of a stream it reads the first message.
    pub(super) async fn send(
        &self,
        client: &Client,
        authorization: Option<&str>,
        marks: &MarkedFigures,
    ) -> CallResponse {
        let method = if self.method == "get" {
            Method::GET
        } else {
            Method::POST
        };
        let mut request = client.request(method, &self.url);
        if let Some(value) = authorization {
            request = request.header("authorization", value);
        }
        if self.method == "grpc" {
            let length = u32::try_from(self.message.len()).unwrap().to_be_bytes();
            let frame = [&[0][..], &length, &self.message].concat();
            request = request
                .header("content-type", "application/grpc")
                .body(frame);
        }
        let mut response = request.send().await.unwrap();
        let mut body = Vec::new();
        while !self.has_first_message(&body)
            && let Some(chunk) = response.chunk().await.unwrap()
        {
            body.extend(chunk);
        }
        let headers = response.headers().clone();
        let message = body.get(5..).filter(|_| self.method == "grpc");
        let has_marked_figure = marks.are_in(&body)
            || marks.are_in(format!("{headers:?}").as_bytes())
            || message.is_some_and(|message| marks.are_in_message(message));
        CallResponse {
            status: response.status(),
            headers,
            has_marked_figure,
        }
    }

    fn has_first_message(&self, body: &[u8]) -> bool {
        if let (true, Some((&[_, length @ ..], message))) =
            (self.route.contains("/Watch"), body.split_first_chunk::<5>())
        {
            return u32::try_from(message.len()).unwrap() >= u32::from_be_bytes(length);
        }
        self.route.ends_with("/events") && body.ends_with(b"\n\n")
    }
}
