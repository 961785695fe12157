//! Headquarters from outside: its desks, its cards, and the requests of chairs.

mod chairs;
pub mod offers;
mod reported_images;
pub mod restore;
mod session;
mod staff;

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use cluster_client::connection::{NodeAddress, OTHER_ELECTION, is_of_other_election};
use cluster_client::{CliError, Exit};
use futures::stream::{FuturesUnordered, StreamExt as _};
use headquarters::readiness::{Findings, Readiness};
use headquarters::{Desk, DeskRequest, Photograph, Signable, text_to_sign};
use receipt::Fingerprint;
use reqwest::{Method, RequestBuilder, StatusCode};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use tlog::{Hash, NoteError, SignedNote, SignerKey, sha256};

pub use chairs::{chair_lists, chair_request};
pub use reported_images::{images_of, reported_images};
pub use session::Session;
pub use staff::{Card, enrolment_leaf, lists_with_codes, lists_with_keys};

/// How long the nodes are asked, one after the other: longer than a change of leader takes.
const RETRY_BUDGET: Duration = Duration::from_secs(15);

const RETRY_PAUSE: Duration = Duration::from_millis(200);

const NODE_TIMEOUT: Duration = Duration::from_secs(8);

/// Bytes of an image that are sent at a time.
const IMAGE_PART_BYTES: usize = 60 * 1024;

const DESK_PATH: &str = "/v1/headquarters";
const ACTS_PATH: &str = "/v1/headquarters/acts";

pub const MALFORMED: &str = "malformed";

/// Part of the answer to a request that a node's release does not know. Another node may know it.
const UNKNOWN_REQUEST: &str = "JSON: unknown variant";

#[derive(Debug, Clone)]
pub struct DeskClient {
    client: reqwest::Client,
    nodes: Vec<String>,
    /// The node that answered last is asked first, so a dead machine delays one request and not all.
    last_answered: Arc<AtomicUsize>,
    /// The only election whose nodes may answer.
    election: Option<Fingerprint>,
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum DeskError {
    #[error("{message}")]
    Refused {
        /// The refusal's name.
        code: String,
        message: String,
    },
    /// No node answered in time. The request may have been carried out all the same; it can be sent
    /// again.
    #[error("no node has answered in time: {0}")]
    Unavailable(String),
}

pub fn desk_failure(what: &str, error: &DeskError) -> CliError {
    let exit = match error {
        DeskError::Refused { .. } => Exit::Refused,
        DeskError::Unavailable(_) => Exit::NoAnswer,
    };
    CliError::new(exit, what).caused_by(error)
}

#[derive(Deserialize)]
struct RefusalBody {
    code: String,
    message: String,
}

#[derive(Deserialize)]
struct UploadProgress {
    bytes: usize,
    stored: bool,
}

impl DeskClient {
    /// Opens the desks at these nodes, whose certificates must be signed by this authority (PEM).
    pub fn open(nodes: &[NodeAddress], ca_pem: &[u8]) -> Result<Self, reqwest::Error> {
        let ca = reqwest::Certificate::from_pem(ca_pem)?;
        let client = reqwest::Client::builder()
            .tls_certs_only([ca])
            .https_only(true)
            .timeout(NODE_TIMEOUT)
            .no_proxy()
            .build()?;
        // Ask a node that is named twice only once, because answers are compared between nodes.
        let mut urls: Vec<String> = Vec::with_capacity(nodes.len());
        for node in nodes.iter().map(|node| format!("https://{node}")) {
            if !urls.contains(&node) {
                urls.push(node);
            }
        }
        Ok(Self {
            client,
            nodes: urls,
            last_answered: Arc::default(),
            election: None,
        })
    }

    /// The same desks, which refuse the nodes of any other election than this one.
    #[must_use]
    pub fn of_election(self, election: Option<Fingerprint>) -> Self {
        Self { election, ..self }
    }

    /// The desk as this session sees it; without a session, only the queues.
    pub async fn desk(&self, session: Option<&str>) -> Result<Desk, DeskError> {
        let answer = self.ask_any(Method::GET, DESK_PATH, |it| with_session(it, session));
        parse_answer(&answer.await?)
    }

    /// The desk without a session, from each node that answers.
    pub async fn desk_of_each_node(&self) -> Vec<Desk> {
        let answers = self.ask_all::<Desk>(Method::GET, DESK_PATH, |it| it).await;
        answers.into_iter().flatten().collect()
    }

    /// The nodes' time, if they check the proofs of card holders. One node that reports it is enough. If it is wrong,
    /// the others refuse the list, so a single node cannot cause weaker cards.
    pub async fn time_for_card_proofs(&self) -> Option<u64> {
        let desk_states = self.desk_of_each_node().await;
        if !desk_states.iter().any(|state| state.proofs) {
            return None;
        }
        let mut times: Vec<u64> = desk_states.iter().filter_map(|state| state.time).collect();
        times.sort_unstable();
        times.get(times.len() / 2).copied()
    }

    /// The name of the election's time zone, from the first node that has one. Fails if no node answers.
    pub async fn time_zone(&self) -> Result<Option<String>, DeskError> {
        #[derive(Deserialize)]
        struct Status {
            time_zone: Option<String>,
        }
        let calls = self.nodes.iter().map(|node| {
            let request = self.client.get(format!("{node}/v1/status"));
            Box::pin(fetch_json::<Status>(request, self.election))
        });
        let mut answers: FuturesUnordered<_> = calls.collect();
        let mut outcome = Err(DeskError::Unavailable("no node was asked".to_owned()));
        while let Some(answer) = answers.next().await {
            match answer.map(|status| status.time_zone) {
                Ok(Some(zone)) => return Ok(Some(zone)),
                other => outcome = outcome.or(other),
            }
        }
        outcome
    }

    /// Sends the same request to every node, and returns each answer.
    pub async fn ask_each(&self, request: &DeskRequest) -> Vec<Result<Desk, DeskError>> {
        let body = serde_json::to_vec(request).unwrap_or_default();
        let answers = self.ask_all(Method::POST, ACTS_PATH, |it| it.body(body.clone()));
        answers.await
    }

    /// Sends a request for the person who is signed in with this session.
    pub async fn ask(
        &self,
        session: Option<&str>,
        request: &DeskRequest,
    ) -> Result<Desk, DeskError> {
        let body = serde_json::to_vec(request).unwrap_or_default();
        let configure = |builder| with_session(builder, session).body(body.clone());
        parse_answer(&self.ask_any(Method::POST, ACTS_PATH, configure).await?)
    }

    /// Each node's own checks, in the order of the nodes.
    pub async fn readiness(&self) -> Vec<Result<Readiness, DeskError>> {
        let path = "/v1/headquarters/readiness";
        self.ask_all(Method::GET, path, |it| it).await
    }

    /// Sends an administrator's findings to every node. Each answers with the list that supervisors now see.
    pub async fn share_checks(
        &self,
        findings: &Findings,
        key: &SignerKey,
    ) -> Result<Vec<Result<Readiness, DeskError>>, NoteError> {
        let note = sign_note(findings, key)?;
        let path = "/v1/headquarters/findings";
        let answers = self.ask_all(Method::POST, path, |it| it.body(note.clone()));
        Ok(answers.await)
    }

    /// Sends an image that was announced, until a majority of the nodes has it.
    pub async fn send_image(&self, bytes: &[u8]) -> Result<Hash, DeskError> {
        let hash = sha256(bytes);
        let mut offset = 0;
        loop {
            let remaining = bytes.get(offset..).unwrap_or_default();
            let chunk = remaining.get(..IMAGE_PART_BYTES).unwrap_or(remaining);
            let path = format!("/v1/images/{}/from/{offset}", hash.to_hex());
            let answer = self.ask_any(Method::POST, &path, |it| it.body(chunk.to_vec()));
            let progress: UploadProgress = parse_answer(&answer.await?)?;
            if progress.stored {
                return Ok(hash);
            }
            offset = progress.bytes;
        }
    }

    /// Whether headquarters has this image: an item names it, and a majority of the nodes stores it.
    pub async fn has_image(&self, hash: &Hash) -> Result<bool, DeskError> {
        let path = format!("/v1/images/{}/from/0", hash.to_hex());
        match self.ask_any(Method::POST, &path, |it| it).await {
            Ok(answer) => Ok(parse_answer::<UploadProgress>(&answer)?.stored),
            Err(DeskError::Refused { .. }) => Ok(false),
            Err(error) => Err(error),
        }
    }

    /// An image, for a person who is signed in.
    pub async fn image(&self, session: &str, hash: &Hash) -> Result<Vec<u8>, DeskError> {
        let path = format!("/v1/images/{}", hash.to_hex());
        let answer = self.ask_any(Method::GET, &path, |it| it.bearer_auth(session));
        answer.await
    }

    /// Every stored photograph. `request` is a registrar's signed request to read.
    pub async fn photographs(&self, request: &SignedNote) -> Result<Vec<Photograph>, DeskError> {
        let answer = self.read_signed(request, "/v1/headquarters/photographs");
        parse_answer(&answer.await?)
    }

    /// As [`Self::image`], for a registrar.
    pub async fn photograph(
        &self,
        request: &SignedNote,
        hash: &Hash,
    ) -> Result<Vec<u8>, DeskError> {
        self.read_signed(request, &format!("/v1/images/{}", hash.to_hex()))
            .await
    }

    async fn read_signed(&self, request: &SignedNote, path: &str) -> Result<Vec<u8>, DeskError> {
        let authorization = format!("Note {}", tlog::b64::encode(request.bytes()));
        let configure = |builder: RequestBuilder| builder.header("authorization", &authorization);
        self.ask_any(Method::GET, path, configure).await
    }

    /// Asks every node at once. The answers are in the order of the nodes.
    async fn ask_all<T: DeserializeOwned>(
        &self,
        method: Method,
        path: &str,
        configure: impl Fn(RequestBuilder) -> RequestBuilder,
    ) -> Vec<Result<T, DeskError>> {
        let request = |node: &String| self.client.request(method.clone(), format!("{node}{path}"));
        let requests = self.nodes.iter().map(request).map(configure);
        let calls = requests.map(|it| fetch_json(it, self.election));
        futures::future::join_all(calls).await
    }

    /// Asks one node after the other until one has an answer.
    async fn ask_any(
        &self,
        method: Method,
        path: &str,
        configure: impl Fn(RequestBuilder) -> RequestBuilder,
    ) -> Result<Vec<u8>, DeskError> {
        let start = Instant::now();
        let mut last_error = "there are no nodes".to_owned();
        loop {
            let start_index = self.last_answered.load(Ordering::Relaxed);
            let nodes = self.nodes.iter().enumerate().cycle().skip(start_index);
            for (index, node) in nodes.take(self.nodes.len()) {
                let request = self.client.request(method.clone(), format!("{node}{path}"));
                match send_request(configure(request), self.election).await {
                    Err(DeskError::Unavailable(reason)) => last_error = format!("{node}: {reason}"),
                    result => {
                        self.last_answered.store(index, Ordering::Relaxed);
                        return result;
                    }
                }
            }
            if start.elapsed() > RETRY_BUDGET {
                return Err(DeskError::Unavailable(last_error));
            }
            tokio::time::sleep(RETRY_PAUSE).await;
        }
    }
}

fn with_session(request: RequestBuilder, session: Option<&str>) -> RequestBuilder {
    match session {
        Some(session) => request.bearer_auth(session),
        None => request,
    }
}

async fn send_request(
    request: RequestBuilder,
    election: Option<Fingerprint>,
) -> Result<Vec<u8>, DeskError> {
    let unavailable =
        |error: reqwest::Error| DeskError::Unavailable(cluster_client::cause::root_cause(&error));
    let answer = request.send().await.map_err(unavailable)?;
    if is_of_other_election(answer.headers(), election.as_ref()) {
        return Err(DeskError::Unavailable(OTHER_ELECTION.to_owned()));
    }
    let status = answer.status();
    let body = answer.bytes().await.map_err(unavailable)?.to_vec();
    if status == StatusCode::OK {
        return Ok(body);
    }
    let body_text = || String::from_utf8_lossy(&body).trim().to_owned();
    if status.is_server_error()
        || status == StatusCode::TOO_MANY_REQUESTS
        || status == StatusCode::REQUEST_TIMEOUT
        || body_text().contains(UNKNOWN_REQUEST)
    {
        return Err(DeskError::Unavailable(body_text()));
    }
    Err(match serde_json::from_slice::<RefusalBody>(&body) {
        Ok(RefusalBody { code, message }) => DeskError::Refused { code, message },
        Err(_) => DeskError::Refused {
            code: status.as_str().to_owned(),
            message: body_text(),
        },
    })
}

pub fn sign_note(request: &impl Signable, key: &SignerKey) -> Result<String, NoteError> {
    let text = text_to_sign(request);
    let note = SignedNote::assemble(&text, vec![key.sign(&text)])?;
    Ok(String::from_utf8_lossy(note.bytes()).into_owned())
}

/// The most bytes of text in one list, so that it fits into a note with its signature.
const MAX_LIST_BYTES: usize = 7_500;

/// Signs items as lists that each fit into a note. Without items there is one empty list.
fn sign_as_lists<T: Clone, S: Signable>(
    items: Vec<T>,
    make_list: impl Fn(Vec<T>) -> S,
    key: &SignerKey,
) -> Result<Vec<String>, NoteError> {
    let mut notes = Vec::new();
    let mut chunk = Vec::new();
    for item in items {
        chunk.push(item);
        if chunk.len() > 1 && text_to_sign(&make_list(chunk.clone())).len() > MAX_LIST_BYTES {
            let remaining = chunk.split_off(chunk.len().saturating_sub(1));
            notes.push(sign_note(&make_list(chunk), key)?);
            chunk = remaining;
        }
    }
    notes.push(sign_note(&make_list(chunk), key)?);
    Ok(notes)
}

async fn fetch_json<T: DeserializeOwned>(
    request: RequestBuilder,
    election: Option<Fingerprint>,
) -> Result<T, DeskError> {
    parse_answer(&send_request(request, election).await?)
}

fn parse_answer<T: DeserializeOwned>(body: &[u8]) -> Result<T, DeskError> {
    serde_json::from_slice(body)
        .map_err(|error| DeskError::Unavailable(format!("an answer that makes no sense: {error}")))
}
