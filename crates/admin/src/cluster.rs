//! Starts an empty cluster, once. It starts with the manifest whose fingerprint every node has pinned, or
//! as the successor of a log that was lost.

use std::collections::BTreeMap;
use std::time::Duration;

use cluster_client::answer::NodeFailure;
use cluster_client::bundle;
use cluster_client::connection::{Connections, NodeAddress};
use cluster_client::request::Admit;
use proto::v1;
use receipt::founders::{Founder, founders_hash};
use receipt::{Bundle, BundledManifest, Election, Manifest, NodeLine, OrderVerb};
use tlog::{LeafHash, SignerKey};

use crate::members::view::STATUS_TIMEOUT;
use crate::members::{View, orders, poll_until, wait_for};

const STARTUP_TIMEOUT: Duration = Duration::from_secs(5);
/// How long the nodes may take to elect a leader and apply leaf 0.
const FIRST_LEAF_TIMEOUT: Duration = Duration::from_secs(20);
/// How long the first node may take with the largest manifest. It answers within 45 seconds.
const INIT_TIMEOUT: Duration = Duration::from_secs(50);
pub use crate::members::Error;

/// What is needed to start an empty cluster.
#[derive(Debug, Clone, Copy)]
pub struct ClusterStart<'s> {
    pub connections: &'s Connections,
    /// The manifest versions and their files.
    pub bundle: &'s Bundle,
    pub election: &'s Election,
    /// An administrator's key, which signs the order that names the first members.
    pub key: &'s SignerKey,
}

impl ClusterStart<'_> {
    /// Asks every node for its identity, sends the manifest to one of them, and waits until every node
    /// has it as leaf 0. Nodes that already run this election are not changed.
    pub async fn initialize(&self) -> Result<(), Error> {
        let connections = self.connections;
        let nodes = &self.election.first_version().manifest().nodes;
        let members = fetch_members(connections, nodes).await?;
        if !has_started(connections, 1).await {
            // Later versions that were signed before the night have no part in the start.
            let bundle = first_version(self.bundle, self.election.first_version().manifest());
            let first_start = ClusterStart {
                bundle: &bundle,
                ..*self
            };
            let request = first_start.init_request(members)?;
            admit_founders(connections, &request).await?;
            check_init_answer(connections, send_start(connections, &request).await)?;
        }
        self.wait_until_started(1).await
    }

    /// Starts the nodes of a recovering version with the recovered leaves. It admits every node, sends
    /// one of them the leaves and then the version, and waits until every node has them. After an
    /// interruption, run it again: it continues.
    pub async fn recover(&self, manifest: &Manifest, leaves: &[Vec<u8>]) -> Result<(), Error> {
        let connections = self.connections;
        let size = u64::try_from(leaves.len()).map_or(u64::MAX, |it| it.saturating_add(1));
        let members = fetch_members(connections, &manifest.nodes).await?;
        if !has_started(connections, size).await {
            let start = self.init_request(members)?;
            admit_all(connections, &start).await?;
            let requests = recovery_requests(start, leaves);
            let replay = TIMEOUT_PER_LEAF.saturating_mul(size.try_into().unwrap_or(u32::MAX));
            let timeout = FIRST_LEAF_TIMEOUT.saturating_add(replay);
            let answer = connections.ask_one(0, timeout, &requests);
            check_init_answer(connections, answer.await)?;
        }
        self.wait_until_started(size).await
    }

    /// Waits until every node has applied that many leaves.
    async fn wait_until_started(&self, size: u64) -> Result<(), Error> {
        let poll = async || has_started(self.connections, size).await.then_some(());
        let what = "every node to have the manifest";
        wait_for(what, FIRST_LEAF_TIMEOUT, poll).await
    }

    /// Tells the nodes of a recovering version to take only these notes. An empty list lets them take all again.
    pub async fn accept_only(&self, manifest: &Manifest, notes: &[LeafHash]) -> Result<(), Error> {
        let members = fetch_members(self.connections, &manifest.nodes).await?;
        let hashes = notes.iter().map(|hash| hash.as_bytes().to_vec().into());
        let leaf_hashes = hashes.collect();
        let request = v1::InitRequest {
            refill: Some(v1::Refill { leaf_hashes }),
            ..self.init_request(members)?
        };
        admit_all(self.connections, &request).await
    }

    /// The request that starts a node with these members. The order in it is signed now.
    pub fn init_request(&self, members: Vec<v1::Member>) -> Result<v1::InitRequest, Error> {
        let founders = founders_hash(members.iter().map(|member| Founder {
            ordinal: member.ordinal,
            name: &member.name,
            incarnation: &member.incarnation,
            peer_address: &member.peer_address,
            api_address: &member.api_address,
        }));
        let verb = OrderVerb::FoundCluster(founders);
        let order = orders::sign(self.election, self.key, 0, verb)?;
        Ok(v1::InitRequest {
            bundle: Some(bundle::to_wire(self.bundle)),
            members,
            order: order.bytes().to_vec().into(),
            refill: None,
        })
    }
}

fn first_version(bundle: &Bundle, manifest: &Manifest) -> Bundle {
    let is_first = |bundled: &&BundledManifest| bundled.note.text_hash() == manifest.genesis();
    let named_files = manifest.named_files();
    let files = bundle.files.iter();
    Bundle {
        manifests: bundle.manifests.iter().filter(is_first).cloned().collect(),
        files: files
            .filter(|(hash, _)| named_files.contains(hash))
            .map(|(hash, file)| (*hash, file.clone()))
            .collect(),
    }
}

/// The longest that one leaf may take to be committed and applied again.
const TIMEOUT_PER_LEAF: Duration = Duration::from_millis(50);
/// The most leaves and bytes in one message.
const BATCH_LEAVES: usize = 256;
const BATCH_BYTES: usize = 3 * 1024 * 1024;

/// Splits the start request and the leaves into messages.
fn recovery_requests(start: v1::InitRequest, leaves: &[Vec<u8>]) -> Vec<v1::RecoverRequest> {
    use v1::recover_request::Part;
    let mut parts = vec![Part::Start(start)];
    let mut entries = Vec::new();
    let mut bytes = 0_usize;
    for leaf in leaves {
        if entries.len() >= BATCH_LEAVES || bytes.saturating_add(leaf.len()) > BATCH_BYTES {
            let entries = std::mem::take(&mut entries);
            parts.push(Part::Leaves(v1::Leaves { entries }));
            bytes = 0;
        }
        bytes = bytes.saturating_add(leaf.len());
        entries.push(leaf.clone().into());
    }
    parts.push(Part::Leaves(v1::Leaves { entries }));
    let request = |part| v1::RecoverRequest { part: Some(part) };
    parts.into_iter().map(request).collect()
}

/// Shows the nodes of the old log that a recovered cluster continues it. Every node that answers stops
/// signing.
pub async fn retire_old_nodes(
    connections: &Connections,
    bundle: &Bundle,
) -> Vec<(NodeAddress, Result<v1::RetireResponse, NodeFailure>)> {
    let request = v1::RetireRequest {
        bundle: Some(bundle::to_wire(bundle)),
    };
    connections.ask_all(STATUS_TIMEOUT, &request).await
}

/// The nodes' descriptions of themselves, if they are exactly the nodes that the manifest names.
async fn fetch_members(
    connections: &Connections,
    nodes: &[NodeLine],
) -> Result<Vec<v1::Member>, Error> {
    let answers = async || {
        let answers = View::fetch(connections).await.nodes.into_iter();
        let answers = answers.map(|(address, status)| {
            status.map_err(|failure| Error::NoAnswer { address, failure })
        });
        answers.collect::<Result<Vec<_>, _>>()
    };
    // Nodes that were just started may still be opening their databases.
    let answers = poll_until(STARTUP_TIMEOUT, answers).await?;
    let members = answers.into_iter().map(|status| v1::Member {
        ordinal: status.ordinal,
        name: status.node,
        peer_address: status.peer_address,
        api_address: status.api_address,
        incarnation: status.incarnation,
    });
    let members: BTreeMap<u64, v1::Member> = members.map(|it| (it.ordinal, it)).collect();
    let is_named = |node: &NodeLine| {
        let member = members.get(&node.ordinal);
        member.is_some_and(|member| member.name == node.id.as_str())
    };
    if members.len() == nodes.len() && nodes.iter().all(is_named) {
        return Ok(members.into_values().collect());
    }
    let label = |id: &str, ordinal: u64| format!("{id} ({ordinal})");
    let expected = nodes.iter().map(|it| label(it.id.as_str(), it.ordinal));
    let actual = members.values().map(|it| label(&it.name, it.ordinal));
    Err(Error::NodesDiffer(format!(
        "the manifest names {}; the addresses lead to {}",
        expected.collect::<Vec<_>>().join(", "),
        actual.collect::<Vec<_>>().join(", ")
    )))
}

/// Admits every node before any of them starts. It refuses if some nodes have leaves and another has
/// none, because a node that lost its directory must not be readmitted in this way.
async fn admit_founders(connections: &Connections, request: &v1::InitRequest) -> Result<(), Error> {
    let view = View::fetch(connections).await;
    if view.statuses().any(|status| status.tree_size > 0)
        && let Some(empty) = view.responding().find(|it| it.status.is_uninitialized())
    {
        return Err(Error::EmptyDataDirectory(empty.address.clone()));
    }
    admit_all(connections, request).await
}

async fn admit_all(connections: &Connections, request: &v1::InitRequest) -> Result<(), Error> {
    let request = Admit(request);
    for (address, answer) in connections.ask_all(FIRST_LEAF_TIMEOUT, &request).await {
        check_refusal(answer.map_err(|failure| Error::NoAnswer { address, failure })?)?;
    }
    Ok(())
}

/// On a busy machine the first node may give up before the nodes have a leader. A second request continues the start.
async fn send_start(
    connections: &Connections,
    request: &v1::InitRequest,
) -> Result<v1::InitResponse, NodeFailure> {
    let send = async || match connections.ask_one(0, INIT_TIMEOUT, request).await {
        Err(failure) if failure.is_transient() => Err(failure),
        answer => Ok(answer),
    };
    poll_until(INIT_TIMEOUT, send).await?
}

/// Reads the answer of the node that starts the cluster. A timeout is no error here: the caller checks
/// whether the nodes have started.
fn check_init_answer(
    connections: &Connections,
    answer: Result<v1::InitResponse, NodeFailure>,
) -> Result<(), Error> {
    match (answer, connections.address(0).cloned()) {
        (Ok(response), _) => check_refusal(response),
        (Err(NodeFailure::TimedOut), _) | (Err(_), None) => Ok(()),
        (Err(failure), Some(address)) => Err(Error::NoAnswer { address, failure }),
    }
}

fn check_refusal(response: v1::InitResponse) -> Result<(), Error> {
    match response.result {
        Some(v1::init_response::Result::Refused(refusal)) => Err(refusal.into()),
        Some(v1::init_response::Result::Initialized(_)) | None => Ok(()),
    }
}

/// Whether every node has applied that many leaves.
async fn has_started(connections: &Connections, size: u64) -> bool {
    let view = View::fetch(connections).await;
    view.silent_addresses().next().is_none()
        && view.statuses().all(|status| status.tree_size >= size)
}
