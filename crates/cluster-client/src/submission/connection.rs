//! Connections to all nodes, over TLS with the election's own authority pinned.
//!
//! A channel connects when it is first used and reconnects after a failure. Every node accepts every
//! call, so the client does not need to know the leader. `request.rs` has what can be asked.
//! Answers are not verified here. `classify.rs` interprets failed calls.

mod classify;

use std::sync::{Arc, OnceLock};
use std::time::Duration;

use futures::stream::{FuturesUnordered, StreamExt};
use proto::convert::words::Certification;
use proto::v1;
use receipt::Fingerprint;
use tlog::SignerKey;
use tokio::time::Instant;
use tonic::codegen::http::HeaderMap;
use tonic::metadata::{MetadataMap, MetadataValue};
use tonic::transport::{Certificate, Channel, ClientTlsConfig, Endpoint};

use self::classify::{classify_status, may_answer_soon};
use super::read_key::ReadKey;
use crate::answer::{NodeAnswer, NodeFailure};
use crate::request::{CallResult, Request, Subject};
use crate::retry::Courier;

/// How long a node may take to accept a connection, and then to complete the TLS handshake.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(2);
/// How long a call may take beyond the time that the node was asked to wait.
const GRACE_PERIOD: Duration = Duration::from_secs(3);
/// If a node takes longer than this, the next node is asked too.
const HEDGE_DELAY: Duration = Duration::from_millis(700);
/// How long a node may take to write a file, and after how long the next node is asked too. Pings end the wait for a
/// frozen node earlier. Three nodes that write on one machine would slow each other down.
const FILE_TIMEOUT: Duration = Duration::from_secs(300);
const FILE_HEDGE_DELAY: Duration = Duration::from_secs(10);
/// A connection without traffic is pinged this often, so that a frozen node is noticed.
const PING_INTERVAL: Duration = Duration::from_secs(5);
/// How long a slow answer or a new leader is awaited by a caller that goes on without it, and by one that would fail.
const SHORT_PATIENCE: Duration = Duration::from_secs(3);
pub const LONG_PATIENCE: Duration = Duration::from_secs(20);
pub(crate) const ROUND_PAUSE: Duration = Duration::from_millis(250);

/// Why the answer of a node was not used.
pub const OTHER_ELECTION: &str = "it belongs to another election";

/// Each node that was asked, with the reason why its answer was not used.
pub type Failures = Vec<(NodeAddress, NodeFailure)>;

/// The address of a node's API: `https://host:port`, or `host:port` for short.
#[derive(Debug, Clone, PartialEq, Eq, Hash, derive_more::Display)]
pub struct NodeAddress(String);

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("`{0}` is not an address: write host:port or https://host:port")]
pub struct BadAddress(String);

impl NodeAddress {
    /// Reads an address. Plain `http` is refused: a chair's report is not sent in the clear.
    pub fn parse(text: &str) -> Result<NodeAddress, BadAddress> {
        let bad_address = || BadAddress(text.to_owned());
        let without_scheme = text.strip_prefix("https://").unwrap_or(text);
        let host_port = without_scheme.trim_end_matches('/');
        let (host, port) = host_port.rsplit_once(':').ok_or_else(bad_address)?;
        if host.is_empty() || host.contains('/') || port.parse::<u16>().is_err() {
            return Err(bad_address());
        }
        Ok(NodeAddress(host_port.to_owned()))
    }

    /// `host:port`.
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl std::str::FromStr for NodeAddress {
    type Err = BadAddress;

    fn from_str(text: &str) -> Result<NodeAddress, BadAddress> {
        NodeAddress::parse(text)
    }
}

#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("no node addresses")]
    NoNodes,
    /// The authority's certificate or an address cannot be used.
    #[error("set up the connection to {address}")]
    SetUp {
        address: NodeAddress,
        #[source]
        source: tonic::transport::Error,
    },
    #[error("none of {} nodes gave an answer: {}", .0.len(), describe_failures(.0))]
    AllFailed(Failures),
}

impl Error {
    fn failures(&self) -> impl Iterator<Item = &NodeFailure> {
        let failures = match self {
            Self::AllFailed(failures) => failures.as_slice(),
            Self::NoNodes | Self::SetUp { .. } => &[],
        };
        failures.iter().map(|(_, failure)| failure)
    }

    /// Whether nodes of another election have answered, and no other node.
    pub fn is_other_election(&self) -> bool {
        self.is_every_answer(NodeFailure::is_other_election)
    }

    /// Whether at least one node has answered, and every answer is of this kind.
    pub fn is_every_answer(&self, is_of_kind: impl Fn(&NodeFailure) -> bool) -> bool {
        let mut answers = self.failures().filter(|it| !it.is_silence()).peekable();
        answers.peek().is_some() && answers.all(is_of_kind)
    }

    /// What a node says, if it has refused because the figures are under embargo.
    pub fn embargo_notice(&self) -> Option<&str> {
        self.failures().find_map(NodeFailure::embargo_notice)
    }

    /// What a node says, if the election has no unit or contest with the name in the request.
    pub fn unknown_name(&self) -> Option<&str> {
        self.failures().find_map(NodeFailure::unknown_name)
    }
}

/// Each node with the reason why it did not answer, in one line.
pub fn describe_failures(failures: &[(NodeAddress, NodeFailure)]) -> String {
    let line = |(address, failure): &(_, _)| format!("{address}: {failure}");
    failures.iter().map(line).collect::<Vec<_>>().join("; ")
}

/// Channels to all nodes. Cloning shares them.
#[derive(Debug, Clone)]
pub struct Connections {
    nodes: Vec<(NodeAddress, Channel)>,
    read_key: Option<Arc<ReadKey>>,
    allows_stale_reads: bool,
    patience: Duration,
    /// The only election whose nodes may answer.
    election: Arc<OnceLock<Fingerprint>>,
}

impl Connections {
    /// Prepares channels to these nodes; `ca_pem` is the PEM certificate that must have signed
    /// theirs. No byte is sent yet. Must be called within a tokio runtime.
    pub fn open(addresses: &[NodeAddress], ca_pem: &[u8]) -> Result<Connections, Error> {
        Connections::with_connect_timeout(addresses, ca_pem, CONNECT_TIMEOUT)
    }

    fn with_connect_timeout(
        addresses: &[NodeAddress],
        ca_pem: &[u8],
        timeout: Duration,
    ) -> Result<Connections, Error> {
        if addresses.is_empty() {
            return Err(Error::NoNodes);
        }
        let open = |address: &NodeAddress| {
            let setup_error = |source| Error::SetUp {
                address: address.clone(),
                source,
            };
            // Without this limit, a channel waits forever for the handshake with a node that is frozen
            // but has not closed the connection.
            let tls = ClientTlsConfig::new()
                .ca_certificate(Certificate::from_pem(ca_pem))
                .timeout(timeout);
            let endpoint = Endpoint::from_shared(format!("https://{address}"))
                .and_then(|endpoint| endpoint.tls_config(tls))
                .map_err(setup_error)?
                .connect_timeout(timeout)
                .tcp_nodelay(true)
                .http2_keep_alive_interval(PING_INTERVAL)
                .keep_alive_timeout(PING_INTERVAL);
            Ok((address.clone(), endpoint.connect_lazy()))
        };
        let nodes = addresses.iter().map(open).collect::<Result<_, Error>>()?;
        Ok(Connections {
            nodes,
            read_key: None,
            allows_stale_reads: false,
            patience: SHORT_PATIENCE,
            election: Arc::default(),
        })
    }

    /// The same connections, which read with this key if the figures are under embargo.
    #[must_use]
    pub fn reading_with(self, key: &SignerKey) -> Connections {
        let read_key = Some(Arc::new(ReadKey::new(key)));
        Connections { read_key, ..self }
    }

    /// The same channels, whose reads accept the state of a node that may be behind, such as the last one left.
    #[must_use]
    pub fn allowing_stale_reads(&self) -> Connections {
        Connections {
            allows_stale_reads: true,
            ..self.clone()
        }
    }

    /// The same connections, whose reads wait this long for nodes that run but cannot answer yet.
    #[must_use]
    pub fn with_patience(self, patience: Duration) -> Connections {
        Connections { patience, ..self }
    }

    /// The same connections, which refuse the nodes of any other election than this one.
    #[must_use]
    pub fn only_for_election(self, fingerprint: Option<Fingerprint>) -> Connections {
        let election = Arc::new(fingerprint.map_or_default(OnceLock::from));
        Connections { election, ..self }
    }

    /// From now on, an answer from a node of another election leads to the next node.
    pub(crate) fn expect_election(&self, genesis: &tlog::Hash) {
        self.election.get_or_init(|| Fingerprint::of(*genesis));
    }

    /// Replaces an answer or a refusal by a failure if it is from a node of another election.
    fn check_election<T>(&self, answer: CallResult<T>) -> CallResult<T> {
        let metadata = answer
            .as_ref()
            .map_or_else(tonic::Status::metadata, tonic::Response::metadata);
        if is_of_other_election(metadata.as_ref(), self.election.get()) {
            return Err(tonic::Status::unavailable(OTHER_ELECTION));
        }
        answer
    }

    fn headers<R: Request>(&self) -> MetadataMap {
        let mut headers = MetadataMap::new();
        if R::SUBJECT == Subject::Public {
            return headers;
        }
        let key = self.read_key.as_ref();
        if let Some(header) = key.and_then(|key| key.authorization().clone()) {
            headers.insert("authorization", header);
        }
        if self.allows_stale_reads {
            headers.insert(proto::LOCAL_HEADER, MetadataValue::from_static("true"));
        }
        headers
    }

    /// Calls one node, and once more with a new signature if it refuses because of an embargo.
    async fn call<R: Request>(&self, channel: &Channel, request: &R) -> CallResult<R::Answer> {
        let send = || request.send(channel.clone(), self.headers::<R>());
        let refusal = match self.check_election(send().await) {
            Ok(answer) => return Ok(answer),
            Err(refusal) => refusal,
        };
        let key = self.read_key.as_ref();
        key.and_then(|key| key.renew(&refusal)).ok_or(refusal)?;
        self.check_election(send().await)
    }

    /// After this time a node counts as not responding.
    pub(crate) fn timeout<R: Request>(&self) -> Duration {
        CONNECT_TIMEOUT.saturating_add(match R::SUBJECT {
            Subject::Public | Subject::Figures => self.patience,
            Subject::Preview => self.patience.max(LONG_PATIENCE),
            Subject::File => FILE_TIMEOUT,
        })
    }

    /// Whether to ask again after a round without any answer. The first such round ended at `first_failure_at`.
    pub(crate) fn should_ask_again(&self, failures: &Failures, first_failure_at: Instant) -> bool {
        first_failure_at.elapsed() < self.patience && may_answer_soon(failures)
    }

    /// The addresses, in the order in which this client numbers the nodes.
    pub fn addresses(&self) -> impl Iterator<Item = &NodeAddress> {
        self.nodes.iter().map(|(address, _)| address)
    }

    pub fn address(&self, node: usize) -> Option<&NodeAddress> {
        self.nodes.get(node).map(|(address, _)| address)
    }

    /// Asks one node after the other until one answers. The next node is asked if the previous one failed
    /// or is slow. The first answer counts. While most nodes run but cannot answer yet, they are asked again.
    pub async fn ask_any<R: Request>(&self, request: &R) -> Result<R::Answer, Error> {
        let (_, answer) = self.ask_until_accepted(request, Ok).await?;
        Ok(answer)
    }

    /// The same as [`ask_any`](Self::ask_any), but only an answer that passes `accept` counts, because a node may
    /// lie or be behind. Once an answer was rejected, unresponsive nodes get less time.
    pub async fn ask_until_accepted<R: Request, U>(
        &self,
        request: &R,
        mut accept: impl FnMut(R::Answer) -> Result<U, NodeFailure>,
    ) -> Result<(&NodeAddress, U), Error> {
        let mut first_failure = None;
        loop {
            // `accept` may count the answers, so no node gives it a second one.
            let mut had_answer = false;
            let accept = |answer| {
                had_answer = true;
                accept(answer)
            };
            let failures = match self.ask_round(request, accept).await {
                Ok(answer) => return Ok(answer),
                Err(failures) => failures,
            };
            let first_failure_at = *first_failure.get_or_insert_with(Instant::now);
            if had_answer || !self.should_ask_again(&failures, first_failure_at) {
                return Err(Error::AllFailed(failures));
            }
            tokio::time::sleep(ROUND_PAUSE).await;
        }
    }

    /// Asks each node at most once.
    async fn ask_round<R: Request, U>(
        &self,
        request: &R,
        mut accept: impl FnMut(R::Answer) -> Result<U, NodeFailure>,
    ) -> Result<(&NodeAddress, U), Failures> {
        let mut failures = Vec::new();
        let mut untried_nodes = self.nodes.iter();
        let mut in_flight = FuturesUnordered::new();
        let mut was_rejected = false;
        loop {
            let next = untried_nodes.next();
            if let Some((address, channel)) = next {
                let call = with_timeout(self.timeout::<R>(), self.call(channel, request));
                in_flight.push(async move { (address, call.await) });
            }
            // If every node has been asked, only wait for the pending answers.
            let pause = match next {
                Some(_) if R::SUBJECT == Subject::File => FILE_HEDGE_DELAY,
                Some(_) => HEDGE_DELAY,
                None if was_rejected => GRACE_PERIOD,
                None => Duration::MAX,
            };
            match tokio::time::timeout(pause, in_flight.next()).await {
                Ok(Some((address, Ok(answer)))) => match accept(answer) {
                    Ok(value) => return Ok((address, value)),
                    Err(failure) => {
                        was_rejected = true;
                        failures.push((address.clone(), failure));
                    }
                },
                Ok(Some((address, Err(failure)))) => failures.push((address.clone(), failure)),
                Err(_) if next.is_some() => {}
                Ok(None) | Err(_) => return Err(failures),
            }
        }
    }

    /// Asks for the receipt of a leaf. If the first node that answers has none, all nodes are asked,
    /// because that node may be behind or have left the cluster.
    pub async fn receipt(
        &self,
        leaf: v1::get_receipt_request::Leaf,
        level: v1::Level,
    ) -> Result<v1::get_receipt_response::Result, Error> {
        use v1::get_receipt_response::Result as ReceiptResult;
        let request = v1::GetReceiptRequest {
            leaf: Some(leaf),
            level: level.into(),
        };
        let first_result = self.ask_for(&request, "result", |it| it.result).await?;
        if matches!(first_result, ReceiptResult::Receipt(_)) {
            return Ok(first_result);
        }
        let answers = self.ask_all(CONNECT_TIMEOUT, &request).await.into_iter();
        let mut answers = answers.filter_map(|(_, answer)| answer.ok()?.result);
        let receipt = answers.find(|answer| matches!(answer, ReceiptResult::Receipt(_)));
        Ok(receipt.unwrap_or(first_result))
    }

    /// The state of the night, as the first node that answers has it.
    pub async fn night_state(&self) -> Result<v1::NightState, Error> {
        let request = v1::GetEffectRequest::default();
        self.ask_for(&request, "state", |it| it.before).await
    }

    /// A word that this release does not know is no answer, and never means "not certified".
    pub async fn certification(&self) -> Result<Certification, Error> {
        let request = v1::GetEffectRequest::default();
        let parse = |effect: v1::ActEffect| Certification::parse(&effect.before?.certification);
        self.ask_for(&request, "certification", parse).await
    }

    /// One part of the first answer that has it.
    async fn ask_for<R: Request, U>(
        &self,
        request: &R,
        name: &str,
        part_of: impl Fn(R::Answer) -> Option<U>,
    ) -> Result<U, Error> {
        let missing = || NodeFailure::Misbehaved(format!("it has no valid {name}"));
        let accept = |answer| part_of(answer).ok_or_else(missing);
        let (_, part) = self.ask_until_accepted(request, accept).await?;
        Ok(part)
    }

    /// What the act with this text would change, or has changed.
    pub async fn effect_of(&self, text: &str) -> Result<v1::ActEffect, Error> {
        let request = v1::GetEffectRequest {
            text: text.to_owned(),
            ..v1::GetEffectRequest::default()
        };
        self.ask_any(&request).await
    }

    pub async fn ask_one<R: Request>(
        &self,
        node: usize,
        timeout: Duration,
        request: &R,
    ) -> Result<R::Answer, NodeFailure> {
        let Some((_, channel)) = self.nodes.get(node) else {
            return Err(NodeFailure::Unreachable("no such node".to_owned()));
        };
        let timeout = timeout.saturating_add(GRACE_PERIOD);
        with_timeout(timeout, self.call(channel, request)).await
    }

    /// Asks every node at once; the answers are in the order of the addresses.
    pub async fn ask_all<R: Request>(
        &self,
        timeout: Duration,
        request: &R,
    ) -> Vec<(NodeAddress, Result<R::Answer, NodeFailure>)> {
        futures::future::join_all(self.calls_to_all(timeout, request)).await
    }

    pub(crate) fn calls_to_all<R: Request>(
        &self,
        timeout: Duration,
        request: &R,
    ) -> Vec<impl Future<Output = (NodeAddress, Result<R::Answer, NodeFailure>)>> {
        let mut calls = Vec::new();
        for (address, channel) in &self.nodes {
            let call = with_timeout(timeout, self.call(channel, request));
            calls.push(async move { (address.clone(), call.await) });
        }
        calls
    }
}

/// Whether the headers of an answer name another election than the expected one. Proxies' own answers name none.
pub fn is_of_other_election(headers: &HeaderMap, expected: Option<&Fingerprint>) -> bool {
    let genesis_header = headers.get("tally-genesis").and_then(|it| it.to_str().ok());
    let genesis = genesis_header.and_then(tlog::b64::decode_hash);
    expected
        .zip(genesis)
        .is_some_and(|(expected, genesis)| !expected.matches(&genesis))
}

async fn with_timeout<T>(
    timeout: Duration,
    call: impl Future<Output = CallResult<T>>,
) -> Result<T, NodeFailure> {
    match tokio::time::timeout(timeout, call).await {
        Ok(Ok(response)) => Ok(response.into_inner()),
        Ok(Err(status)) => Err(classify_status(&status)),
        Err(_) => Err(NodeFailure::TimedOut),
    }
}

impl Courier for Connections {
    fn nodes(&self) -> usize {
        self.nodes.len()
    }

    async fn carry(
        &self,
        node: usize,
        note: &[u8],
        timeout: Duration,
    ) -> Result<NodeAnswer, NodeFailure> {
        let request = v1::SubmitRequest {
            note: note.to_vec().into(),
            wait_ms: u32::try_from(timeout.as_millis()).unwrap_or(u32::MAX),
        };
        let answer = self.ask_one(node, timeout, &request).await?;
        NodeAnswer::read(answer)
            .ok_or_else(|| NodeFailure::Misbehaved("an answer without a result".to_owned()))
    }
}

#[cfg(test)]
mod tests {
    mod frozen_node;

    use super::*;

    #[test]
    fn an_address_has_a_port_and_is_never_plain_http() {
        for (text, read) in [
            ("127.0.0.1:7101", Some("127.0.0.1:7101")),
            ("https://tally.example:443/", Some("tally.example:443")),
            ("[::1]:7101", Some("[::1]:7101")),
            ("http://tally.example:443", None),
            ("tally.example", None),
            (":7101", None),
            ("host:99999", None),
            ("host/path:7101", None),
        ] {
            assert_eq!(
                NodeAddress::parse(text).ok().map(|a| a.0).as_deref(),
                read,
                "{text}"
            );
        }
    }
}
