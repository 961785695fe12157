//! Connections to all nodes, over TLS with the election's own authority pinned.
//!
//! A channel connects when it is first used and reconnects after a failure. Every node accepts every
//! call, so the client does not need to know the leader. Answers are converted to the types of
//! `answer.rs`; they are not verified here. `classify.rs` interprets failed calls.

mod classify;

use std::future::Future;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use futures::stream::{FuturesUnordered, StreamExt};
use proto::v1;
use receipt::Fingerprint;
use tlog::SignerKey;
use tokio::time::Instant;
use tonic::codegen::http::HeaderMap;
use tonic::transport::{Certificate, Channel, ClientTlsConfig, Endpoint};

use self::classify::{classify_status, may_be_choosing_leader};
use super::read_key::ReadKey;
use crate::answer::{NodeAnswer, NodeFailure};
use crate::cause;
use crate::retry::Courier;

/// How long a node may take to accept a connection, and then to complete the TLS handshake.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(2);
/// How long a call may take beyond the time that the node was asked to wait.
const GRACE_PERIOD: Duration = Duration::from_secs(3);
/// If a node takes longer than this, the next node is asked too.
const HEDGE_DELAY: Duration = Duration::from_millis(700);
/// How long a node may take to write a file that was not requested since the log grew, and after how long
/// the next node is asked too. The second limit is high because three nodes writing on one machine would
/// slow each other down.
const FILE_TIMEOUT: Duration = Duration::from_secs(20);
const FILE_HEDGE_DELAY: Duration = Duration::from_secs(10);
/// A connection without traffic is pinged this often, so that a frozen node is noticed.
const PING_INTERVAL: Duration = Duration::from_secs(5);
/// How long the nodes are asked again while they may be electing a leader, and the pause between two rounds.
const LEADER_CHANGE_TIMEOUT: Duration = Duration::from_secs(3);
const LEADER_CHANGE_PAUSE: Duration = Duration::from_millis(250);
/// The largest answer that is read; a bundle with the roll of the largest contest fits.
const MAX_ANSWER_BYTES: usize = 256 * 1024 * 1024;

/// Why the answer of a node was not used.
pub const OTHER_ELECTION: &str = "it belongs to another election";

/// The answer or the refusal of one node.
pub type CallResult<T> = Result<tonic::Response<T>, tonic::Status>;

pub trait Call<T>: Future<Output = CallResult<T>> {}

impl<T, F: Future<Output = CallResult<T>>> Call<T> for F {}

#[derive(Clone, Copy)]
struct Timeouts {
    /// After this time the next node is asked too.
    hedge: Duration,
    /// After this time the node counts as not responding.
    total: Duration,
}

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
        let host_port = text
            .strip_prefix("https://")
            .unwrap_or(text)
            .trim_end_matches('/');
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
    AllFailed(Vec<(NodeAddress, NodeFailure)>),
}

impl Error {
    /// Whether nodes of another election have answered, and no other node.
    pub fn is_other_election(&self) -> bool {
        let Self::AllFailed(failures) = self else {
            return false;
        };
        let answers = failures.iter().map(|(_, failure)| failure);
        let mut answers = answers
            .filter(|it| !matches!(it, NodeFailure::Unreachable(_) | NodeFailure::TimedOut))
            .peekable();
        answers.peek().is_some()
            && answers
                .all(|it| matches!(it, NodeFailure::Unavailable(why) if why == OTHER_ELECTION))
    }
}

/// Each node with the reason why it did not answer, in one line.
pub fn describe_failures(failures: &[(NodeAddress, NodeFailure)]) -> String {
    let lines = failures
        .iter()
        .map(|(address, failure)| format!("{address}: {failure}"));
    lines.collect::<Vec<_>>().join("; ")
}

/// Channels to all nodes. Cloning shares them.
#[derive(Debug, Clone)]
pub struct Connections {
    nodes: Vec<(NodeAddress, Channel)>,
    read_key: Option<Arc<ReadKey>>,
    allows_stale_reads: bool,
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

    /// The same connections, which refuse the nodes of any other election than this one.
    #[must_use]
    pub fn of_election(self, fingerprint: Option<Fingerprint>) -> Connections {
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

    /// The request for a call that reads figures. Make it inside `ask`, which is called again after a refusal.
    pub fn request<T>(&self, message: T) -> tonic::Request<T> {
        let mut request = tonic::Request::new(message);
        let key = self.read_key.as_ref();
        if let Some(header) = key.and_then(|key| key.authorization().clone()) {
            request.metadata_mut().insert("authorization", header);
        }
        if self.allows_stale_reads {
            let value = tonic::metadata::MetadataValue::from_static("true");
            request.metadata_mut().insert(proto::LOCAL_HEADER, value);
        }
        request
    }

    /// Calls one node, and once more with a new signature if it refuses because of an embargo.
    async fn call<T, F: Call<T>>(
        &self,
        channel: &Channel,
        ask: &impl Fn(Channel) -> F,
    ) -> CallResult<T> {
        let refusal = match self.check_election(ask(channel.clone()).await) {
            Ok(answer) => return Ok(answer),
            Err(refusal) => refusal,
        };
        let key = self.read_key.as_ref();
        key.and_then(|key| key.renew(&refusal)).ok_or(refusal)?;
        self.check_election(ask(channel.clone()).await)
    }

    /// The addresses, in the order in which this client numbers the nodes.
    pub fn addresses(&self) -> impl Iterator<Item = &NodeAddress> {
        self.nodes.iter().map(|(address, _)| address)
    }

    pub fn address(&self, node: usize) -> Option<&NodeAddress> {
        self.nodes.get(node).map(|(address, _)| address)
    }

    /// Asks one node after the other until one answers. The next node is asked if the previous one failed
    /// or is slow. The first answer counts. If the nodes may be electing a leader, they are asked again for a while.
    pub async fn ask_any<T, F: Call<T>>(&self, ask: impl Fn(Channel) -> F) -> Result<T, Error> {
        self.ask_any_that(ask, Ok).await
    }

    /// The same as [`ask_any`](Self::ask_any), but only an answer that passes `accept` counts, because a node may
    /// lie or be behind. Once an answer was rejected, unresponsive nodes get less time.
    pub async fn ask_any_that<T, U, F: Call<T>>(
        &self,
        ask: impl Fn(Channel) -> F,
        accept: impl FnMut(T) -> Result<U, NodeFailure>,
    ) -> Result<U, Error> {
        let timeouts = Timeouts {
            hedge: HEDGE_DELAY,
            total: CONNECT_TIMEOUT.saturating_add(GRACE_PERIOD),
        };
        Ok(self.first_answer(timeouts, ask, accept).await?.1)
    }

    /// The same as [`ask_any`](Self::ask_any), for a file that a node may have to write first.
    pub async fn ask_any_file<T, F: Call<T>>(
        &self,
        ask: impl Fn(Channel) -> F,
    ) -> Result<T, Error> {
        Ok(self.ask_any_file_from(ask).await?.1)
    }

    /// The same as [`ask_any_file`](Self::ask_any_file), with the node that has answered.
    pub async fn ask_any_file_from<T, F: Call<T>>(
        &self,
        ask: impl Fn(Channel) -> F,
    ) -> Result<(&NodeAddress, T), Error> {
        let timeouts = Timeouts {
            hedge: FILE_HEDGE_DELAY,
            total: CONNECT_TIMEOUT.saturating_add(FILE_TIMEOUT),
        };
        self.first_answer(timeouts, ask, Ok).await
    }

    async fn first_answer<T, U, F: Call<T>>(
        &self,
        timeouts: Timeouts,
        ask: impl Fn(Channel) -> F,
        mut accept: impl FnMut(T) -> Result<U, NodeFailure>,
    ) -> Result<(&NodeAddress, U), Error> {
        let mut first_failure = None;
        loop {
            // `accept` may count the answers, so no node gives it a second one.
            let mut had_answer = false;
            let accept = |answer| {
                had_answer = true;
                accept(answer)
            };
            let failures = match self.ask_round(timeouts, &ask, accept).await {
                Ok(answer) => return Ok(answer),
                Err(failures) => failures,
            };
            let waited = first_failure.get_or_insert_with(Instant::now).elapsed();
            if had_answer || waited >= LEADER_CHANGE_TIMEOUT || !may_be_choosing_leader(&failures) {
                return Err(Error::AllFailed(failures));
            }
            tokio::time::sleep(LEADER_CHANGE_PAUSE).await;
        }
    }

    /// Asks each node at most once.
    async fn ask_round<T, U, F: Call<T>>(
        &self,
        timeouts: Timeouts,
        ask: &impl Fn(Channel) -> F,
        mut accept: impl FnMut(T) -> Result<U, NodeFailure>,
    ) -> Result<(&NodeAddress, U), Vec<(NodeAddress, NodeFailure)>> {
        let mut failures = Vec::new();
        let mut unasked = self.nodes.iter();
        let mut in_flight = FuturesUnordered::new();
        let mut was_rejected = false;
        loop {
            let next = unasked.next();
            if let Some((address, channel)) = next {
                let call = with_timeout(timeouts.total, self.call(channel, ask));
                in_flight.push(async move { (address, call.await) });
            }
            // If every node has been asked, only wait for the pending answers.
            let pause = match next {
                Some(_) => timeouts.hedge,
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
    /// because that node may be behind or have left the cluster. An empty answer means that the leaf is
    /// unknown.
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
        let ask = |channel| async {
            v1::receipts_client::ReceiptsClient::new(channel)
                .get_receipt(self.request(request.clone()))
                .await
        };
        let unknown = ReceiptResult::Unknown(v1::Unknown {});
        let first_result = self.ask_any(ask).await?.result.unwrap_or(unknown);
        if matches!(first_result, ReceiptResult::Receipt(_)) {
            return Ok(first_result);
        }
        let answers = self.ask_all(CONNECT_TIMEOUT, ask).await.into_iter();
        let mut answers = answers.filter_map(|(_, answer)| answer.ok()?.result);
        let receipt = answers.find(|answer| matches!(answer, ReceiptResult::Receipt(_)));
        Ok(receipt.unwrap_or(first_result))
    }

    pub async fn ask_one<T, F: Call<T>>(
        &self,
        node: usize,
        timeout: Duration,
        ask: impl Fn(Channel) -> F,
    ) -> Result<T, NodeFailure> {
        let Some((_, channel)) = self.nodes.get(node) else {
            return Err(NodeFailure::Unreachable("no such node".to_owned()));
        };
        let timeout = timeout.saturating_add(GRACE_PERIOD);
        with_timeout(timeout, self.call(channel, &ask)).await
    }

    /// Asks every node at once; the answers are in the order of the addresses.
    pub async fn ask_all<T, F: Call<T>>(
        &self,
        timeout: Duration,
        ask: impl Fn(Channel) -> F,
    ) -> Vec<(NodeAddress, Result<T, NodeFailure>)> {
        let calls = self.nodes.iter().map(|(address, channel)| {
            let call = with_timeout(timeout, self.call(channel, &ask));
            async move { (address.clone(), call.await) }
        });
        futures::future::join_all(calls).await
    }
}

/// Whether the headers of an answer name another election than the expected one. Proxies' own answers name none.
pub fn is_of_other_election(headers: &HeaderMap, expected: Option<&Fingerprint>) -> bool {
    let named = headers.get("tally-genesis").and_then(|it| it.to_str().ok());
    let genesis = named.and_then(tlog::b64::decode_hash);
    expected
        .zip(genesis)
        .is_some_and(|(expected, genesis)| !expected.matches(&genesis))
}

async fn with_timeout<T>(timeout: Duration, call: impl Call<T>) -> Result<T, NodeFailure> {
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
        let answer = self
            .ask_one(node, timeout, |channel| async {
                v1::submissions_client::SubmissionsClient::new(channel)
                    .submit(request.clone())
                    .await
            })
            .await?;
        NodeAnswer::read(answer)
            .ok_or_else(|| NodeFailure::Misbehaved("an answer without a result".to_owned()))
    }
}

/// An election client that accepts and sends large messages.
pub fn election_client(channel: Channel) -> v1::election_client::ElectionClient<Channel> {
    v1::election_client::ElectionClient::new(channel)
        .max_decoding_message_size(MAX_ANSWER_BYTES)
        .max_encoding_message_size(MAX_ANSWER_BYTES)
}

pub async fn get_bundle(channel: Channel) -> CallResult<v1::Bundle> {
    election_client(channel)
        .get_bundle(v1::GetBundleRequest {})
        .await
}

/// Cleans every text in a node's status, so that each is on one line and cannot imitate a line of this
/// program's output.
pub fn sanitise_status(mut status: v1::NodeStatus) -> v1::NodeStatus {
    let fields = [
        &mut status.election,
        &mut status.origin,
        &mut status.node,
        &mut status.role,
        &mut status.cosigning_stopped,
        &mut status.version,
        &mut status.installed_build,
        &mut status.incarnation,
        &mut status.peer_address,
        &mut status.api_address,
    ];
    let members = status.members.iter_mut().flat_map(|member| {
        [
            &mut member.name,
            &mut member.peer_address,
            &mut member.api_address,
            &mut member.line,
            &mut member.connection_error,
        ]
    });
    let checks = status.checks.iter_mut();
    let checks = checks.flat_map(|it| [&mut it.name, &mut it.node, &mut it.sentence]);
    let sentences = status.problems.iter_mut().chain(&mut status.warnings);
    let texts = fields
        .into_iter()
        .chain(members)
        .chain(checks)
        .chain(sentences);
    for text in texts.chain(&mut status.allowed_builds) {
        *text = cause::sanitise(text);
    }
    status
}

#[cfg(test)]
mod tests {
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

#[cfg(test)]
mod frozen_node;
