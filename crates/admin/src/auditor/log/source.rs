//! Reads a log from a node over gRPC, or from a web server that has the log's files, such as a node.
//! Nothing is verified here.

use std::collections::BTreeSet;
use std::time::Duration;

use cluster_client::answer::NodeFailure;
use cluster_client::bundle::{self, LARGEST_FILE};
use cluster_client::cause;
use cluster_client::connection::Connections;
use cluster_client::text_repair::repair_text;
use proto::embargo::EmbargoNotice;
use proto::v1;
use receipt::{Bundle, BundledManifest, Leaf, UnverifiedReceipt};
use serde::Deserialize;
use tlog::witness::AddCheckpoint;
use tlog::{ConsistencyProof, EntryBundle, Hash, LeafIndex, SignedNote, TreeSize, sha256};

use super::fetch::{self, PAGE_TIMEOUT};
use super::folder::{BUNDLE_FOLDER, CHECKPOINT_FILE, FileError, decode, ends_within_line};

const CONNECT_TIMEOUT: Duration = Duration::from_secs(2);

/// The highest manifest version that is looked up in a folder.
const MAX_VERSIONS: u64 = 1_000;

/// How a web page begins, in lower case. No file of a log begins so.
const PAGE_STARTS: [&[u8]; 3] = [b"<!doctype", b"<html", b"<!--"];

#[derive(Debug, Clone)]
pub enum LogLocation {
    Node {
        connections: Connections,
        /// The node's place in the list.
        node: usize,
    },
    Web(WebSource),
}

/// A web server that has the files of a log below one address.
#[derive(Debug, Clone)]
pub struct WebSource {
    pub(super) base_url: String,
    client: reqwest::Client,
}

#[derive(Debug, thiserror::Error)]
pub enum WebSourceError {
    #[error("`{0}` is not an address: write http://host/path or https://host:port")]
    Address(String),
    /// The certificate or the address cannot be used.
    #[error("set up the connection to `{address}`")]
    SetUp {
        address: String,
        source: reqwest::Error,
    },
}

/// A version in the list `v1/manifests`.
#[derive(Deserialize)]
struct ListedVersion {
    version: u64,
}

impl LogLocation {
    pub fn nodes(connections: &Connections) -> Vec<LogLocation> {
        let source = |node| Self::Node {
            connections: connections.clone(),
            node,
        };
        (0..connections.addresses().count()).map(source).collect()
    }

    pub fn name(&self) -> String {
        match self {
            Self::Node { connections, node } => connections
                .address(*node)
                .map_or_default(ToString::to_string),
            Self::Web(web) => web.base_url.clone(),
        }
    }

    /// The newest checkpoint; `None` if none was published yet.
    pub async fn checkpoint(&self) -> Result<Option<Vec<u8>>, NodeFailure> {
        match self {
            Self::Node { connections, node } => {
                let (bytes, _, _) = fetch::fetch_checkpoint(connections, *node).await?;
                Ok(Some(bytes).filter(|bytes| !bytes.is_empty()))
            }
            Self::Web(web) => web.get_text(CHECKPOINT_FILE, None).await,
        }
    }

    pub async fn entries(&self, entry_bundle: &EntryBundle) -> Result<Vec<Vec<u8>>, NodeFailure> {
        match self {
            Self::Node { connections, node } => fetch_pages(connections, *node, entry_bundle).await,
            Self::Web(web) => {
                let bytes = web.require(&entry_bundle.path()).await?;
                decode(entry_bundle, &bytes).map_err(|error| file_failure(&error))
            }
        }
    }

    /// The proof that the tree of `to` leaves begins with that of `from`. Only nodes have it.
    pub async fn consistency_proof(
        &self,
        from: TreeSize,
        to: TreeSize,
    ) -> Result<ConsistencyProof, NodeFailure> {
        let proof = match self {
            Self::Node { connections, node } => {
                let request = v1::GetConsistencyProofRequest {
                    from: from.get(),
                    to: to.get(),
                };
                let answer = connections.ask_one(*node, PAGE_TIMEOUT, &request);
                let hashes = answer.await?.hashes;
                let hashes: Option<_> = hashes.iter().map(|hash| Hash::from_slice(hash)).collect();
                hashes.map(|hashes| ConsistencyProof { hashes })
            }
            Self::Web(web) => {
                let path = format!("v1/consistency?from={from}&to={to}");
                let body = web.require(&path).await?;
                AddCheckpoint::parse(&body).ok().map(|body| body.proof)
            }
        };
        proof.ok_or_else(|| NodeFailure::Misbehaved("a proof that cannot be read".to_owned()))
    }

    /// The election's bundle, not yet verified against a fingerprint.
    pub async fn bundle(&self) -> Result<Bundle, NodeFailure> {
        match self {
            Self::Node { connections, node } => {
                let request = v1::GetBundleRequest {};
                let wire = connections.ask_one(*node, PAGE_TIMEOUT, &request).await?;
                bundle::from_wire(wire).ok_or_else(|| {
                    NodeFailure::Misbehaved("a manifest that is not a signed note".to_owned())
                })
            }
            Self::Web(web) => match web.get("v1/manifests").await? {
                Some(list) => web.fetch_node_bundle(&list).await,
                None => web.fetch_folder_bundle().await,
            },
        }
    }
}

/// The leaves of a bundle, page after page.
async fn fetch_pages(
    connections: &Connections,
    node: usize,
    entry_bundle: &EntryBundle,
) -> Result<Vec<Vec<u8>>, NodeFailure> {
    let leaves = entry_bundle.leaves();
    let mut entries = Vec::with_capacity(usize::from(entry_bundle.width));
    let mut from = leaves.start;
    while from < leaves.end {
        let limit = leaves.end.saturating_sub(from);
        let page = fetch::fetch_entries(connections, node, from, limit).await?;
        let count = u64::try_from(page.entries.len()).unwrap_or(u64::MAX);
        if page.from != from || count == 0 || count > limit {
            let what = "other leaves than were requested";
            return Err(NodeFailure::Misbehaved(what.to_owned()));
        }
        entries.extend(page.entries.iter().map(|entry| entry.to_vec()));
        from = from.saturating_add(count);
    }
    Ok(entries)
}

impl WebSource {
    /// A web server at this address. With `ca_pem`, a PEM certificate, only servers whose certificate
    /// it signed are accepted. Without it, this machine's trusted authorities decide.
    pub fn open(address: &str, ca_pem: Option<&[u8]>) -> Result<WebSource, WebSourceError> {
        // People paste the address of the archive's page, as their browser shows it.
        let page = address.split(['?', '#']).next().unwrap_or(address);
        let folder = page.trim_end_matches("/index.html");
        let base_url = folder.trim_end_matches('/').to_owned();
        if !base_url.starts_with("http://") && !base_url.starts_with("https://") {
            return Err(WebSourceError::Address(address.to_owned()));
        }
        let setup_error = |source| WebSourceError::SetUp {
            address: base_url.clone(),
            source,
        };
        let mut builder = reqwest::Client::builder()
            .connect_timeout(CONNECT_TIMEOUT)
            .timeout(PAGE_TIMEOUT)
            .redirect(reqwest::redirect::Policy::none())
            .no_proxy();
        if let Some(pem) = ca_pem {
            let certificate = reqwest::Certificate::from_pem(pem).map_err(setup_error)?;
            builder = builder.tls_certs_only([certificate]);
        }
        let client = builder.build().map_err(setup_error)?;
        Ok(WebSource { base_url, client })
    }

    /// A file; none if the server does not have it. Many hosts then send their start page.
    pub async fn get(&self, file: &str) -> Result<Option<Vec<u8>>, NodeFailure> {
        let url = format!("{}/{file}", self.base_url);
        let to_failure = |error: reqwest::Error| {
            if error.is_timeout() {
                return NodeFailure::TimedOut;
            }
            NodeFailure::Unreachable(cause::root_cause(&error))
        };
        let mut answer = self.client.get(url).send().await.map_err(to_failure)?;
        if let Some(notice) = EmbargoNotice::from_headers(answer.headers()) {
            return Err(NodeFailure::Unavailable(notice.to_string()));
        }
        match answer.status() {
            reqwest::StatusCode::OK => {}
            reqwest::StatusCode::NOT_FOUND => return Ok(None),
            status => return Err(NodeFailure::Unavailable(format!("`{file}`: {status}"))),
        }
        let mut bytes = Vec::new();
        while let Some(chunk) = answer.chunk().await.map_err(to_failure)? {
            bytes.extend_from_slice(&chunk);
            if u64::try_from(bytes.len()).unwrap_or(u64::MAX) > LARGEST_FILE {
                return Err(NodeFailure::Misbehaved(format!("`{file}` is too large")));
            }
        }
        let text = bytes.trim_ascii_start();
        let start = text.get(..16).unwrap_or(text).to_ascii_lowercase();
        let is_page = PAGE_STARTS.iter().any(|it| start.starts_with(it));
        Ok((!is_page).then_some(bytes))
    }

    /// A text file as it was written, whatever line ends it has got since. With the right `hash` it may end anywhere.
    async fn get_text(
        &self,
        file: &str,
        hash: Option<Hash>,
    ) -> Result<Option<Vec<u8>>, NodeFailure> {
        let Some(bytes) = self.get(file).await? else {
            return Ok(None);
        };
        let text = repair_text(&bytes).into_owned();
        if ends_within_line(&bytes) && hash != Some(sha256(&text)) {
            return Err(file_failure(&FileError::cut_short(file)));
        }
        Ok(Some(text))
    }

    async fn require(&self, file: &str) -> Result<Vec<u8>, NodeFailure> {
        self.get(file).await?.ok_or_else(|| missing(file))
    }

    /// The bundle as a node serves it: versions by number, files by hash.
    async fn fetch_node_bundle(&self, list: &[u8]) -> Result<Bundle, NodeFailure> {
        let versions: Vec<ListedVersion> = serde_json::from_slice(list)
            .map_err(|error| NodeFailure::Misbehaved(format!("`v1/manifests`: {error}")))?;
        let mut bundle = Bundle::default();
        for ListedVersion { version } in versions {
            let note = self.require(&format!("v1/manifests/{version}")).await?;
            let note = manifest_note(&note)?;
            for (_, hash) in named_files(&note) {
                if !bundle.files.contains_key(&hash) {
                    let file = self.require(&format!("v1/files/{}", hash.to_hex())).await?;
                    bundle.files.insert(sha256(&file), file);
                }
            }
            // A later version's place in the log comes from its receipt, which proves it.
            let leaf_hash = note.leaf_hash().as_hash().to_hex();
            let receipt = if version > 1 {
                self.manifest_receipt(&leaf_hash).await?
            } else {
                None
            };
            let (leaf, receipt) = receipt.unzip();
            bundle.manifests.push(BundledManifest {
                note,
                leaf_index: leaf,
                receipt,
            });
        }
        Ok(bundle)
    }

    /// The leaf and the receipt of a manifest version, if the node has them.
    async fn manifest_receipt(
        &self,
        leaf_hash: &str,
    ) -> Result<Option<(LeafIndex, Vec<u8>)>, NodeFailure> {
        let bytes = match self.get(&format!("v1/receipts/{leaf_hash}")).await {
            Ok(Some(bytes)) => bytes,
            // Without the receipt, a valid checkpoint of that version would be refused.
            Err(failure) if failure.is_silence() => return Err(failure),
            Ok(None) | Err(_) => return Ok(None),
        };
        let index = UnverifiedReceipt::parse(&bytes).ok().map(|it| it.index());
        Ok(index.map(|index| (index, bytes)))
    }

    /// The bundle as an archive has it: files by the names that [`bundle::write_folder`] gives.
    async fn fetch_folder_bundle(&self) -> Result<Bundle, NodeFailure> {
        let mut files = Vec::new();
        let mut fetched_hashes = BTreeSet::new();
        for version in 1..=MAX_VERSIONS {
            let name = format!("{BUNDLE_FOLDER}/manifest-{version}.note");
            let bytes = match self.get_text(&name, None).await? {
                Some(bytes) => bytes,
                None if version == 1 => return Err(missing(&name)),
                None => break,
            };
            for (file_kind, hash) in named_files(&manifest_note(&bytes)?) {
                if fetched_hashes.insert(hash) {
                    let file = format!("{BUNDLE_FOLDER}/{}", bundle::file_name(file_kind, version));
                    let text = self.get_text(&file, Some(hash)).await?;
                    files.push(text.ok_or_else(|| missing(&file))?);
                }
            }
            files.push(bytes);
            let receipt = format!("{BUNDLE_FOLDER}/manifest-{version}.receipt");
            files.extend(self.get_text(&receipt, None).await?);
        }
        Ok(Bundle::from_files(files))
    }
}

/// A server that lacks a file has not sent a wrong one: its copy may be incomplete, or the address is wrong.
fn missing(file: &str) -> NodeFailure {
    NodeFailure::Unavailable(format!("it does not have `{file}`"))
}

fn file_failure(error: &FileError) -> NodeFailure {
    if matches!(error, FileError::Wrong { .. }) {
        return NodeFailure::Misbehaved(error.to_string());
    }
    NodeFailure::Unavailable(error.to_string())
}

fn manifest_note(bytes: &[u8]) -> Result<SignedNote, NodeFailure> {
    SignedNote::parse_within(bytes, tlog::Limits::MANIFEST)
        .map_err(|error| NodeFailure::Misbehaved(format!("a manifest: {error}")))
}

/// The files that a manifest names; none if the note is not a manifest.
fn named_files(note: &SignedNote) -> Vec<(&'static str, Hash)> {
    match Leaf::parse(note) {
        Ok(Leaf::Manifest(manifest)) => bundle::files_by_kind(&manifest).to_vec(),
        Ok(_) | Err(_) => Vec::new(),
    }
}
