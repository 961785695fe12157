//! Spare nodes that join a cluster later, and the manifest versions that name them, signed by the authority as before a
//! real night.

use std::path::{Path, PathBuf};
use std::time::Duration;

use admin::certificate::{CertificateAndKey, CertificateAuthority};
use admin::members::replace::{Replacement, Successor, send_successor};
use admin::members::{AdminControls, Error, View};
use anyhow::{Context, ensure};
use cluster_client::clock::{Clock, SystemClock};
use cluster_client::connection::{Connections, NodeAddress};
use cluster_client::random::{Random, SeededRandom, SystemRandom};
use receipt::leaf::Role;
use receipt::{Manifest, NodeId, NodeLine, Policy, VersionStart};
use setup::{DevCluster, NodeKeys, NodePlan, make_log_key, make_node_keys, successors, write_node};
use tlog::{SignedNote, SignerKey};

use crate::cluster::Cluster;
use crate::process::ChildProcess;
use crate::programs;

/// The seed that all keys of the spares are derived from.
const SEED: u64 = 23;

/// Nodes with their own keys, certificates and configurations. They are started only on request.
#[derive(Debug)]
pub struct Spares {
    nodes: Vec<Spare>,
}

#[derive(Debug)]
struct Spare {
    keys: NodeKeys,
    config: PathBuf,
    address: NodeAddress,
    process: Option<ChildProcess>,
}

impl Spares {
    /// Creates the nodes with these ordinals.
    pub fn prepare(cluster: &Cluster, ordinals: &[u64], folder: &Path) -> anyhow::Result<Self> {
        let now = SystemClock::start().unix();
        let mut random = SeededRandom::new(SEED);
        let pem = |name: &str| std::fs::read_to_string(cluster.paths.folder.join(name));
        let authority = CertificateAuthority::open(CertificateAndKey {
            certificate: pem("ca.crt")?,
            key: pem("ca.key")?,
        })?;
        let dev_cluster = DevCluster {
            election: &cluster.keyed_election.plan.election,
            genesis: &cluster.keyed_election.genesis,
            ca: &authority,
            witnesses: &cluster.keyed_election.plan.witnesses,
        };
        let log = &cluster
            .keyed_election
            .nodes
            .first()
            .context("a node")?
            .log_key;
        let mut nodes = Vec::new();
        for ordinal in ordinals {
            let [api, peers, operations] = cluster.spare_addresses(*ordinal)?;
            let plan = NodePlan {
                ordinal: *ordinal,
                id: NodeId::parse(&format!("n{ordinal}")).context("name a node")?,
                api_address: api,
                peer_address: peers,
                operations_address: operations,
            };
            // A manifest is valid only if all nodes share the log key, or if each has its own.
            let keys = if cluster.keyed_election.parsed_manifest.log_key().is_some() {
                make_node_keys(log, &plan, &mut random)?
            } else {
                let own_log_key = make_log_key(&cluster.keyed_election.plan.origin, &mut random);
                make_node_keys(&own_log_key, &plan, &mut random)?
            };
            let config = write_node(
                &folder.join(plan.id.as_str()),
                &dev_cluster,
                &plan,
                &keys,
                now,
            )?;
            nodes.push(Spare {
                keys,
                config,
                address: NodeAddress::parse(&plan.api_address.to_string())?,
                process: None,
            });
        }
        Ok(Self { nodes })
    }

    pub fn lines(&self) -> Vec<NodeLine> {
        self.nodes
            .iter()
            .map(|node| node.keys.manifest_line())
            .collect()
    }

    pub fn start(&mut self, ordinal: u64) -> anyhow::Result<()> {
        let node = self.node(ordinal)?;
        ensure!(node.process.is_none(), "node {ordinal} runs already");
        let log = node.config.with_file_name("node.log");
        let binary = programs::path("tally-node")?;
        node.process = Some(ChildProcess::start(&[], &binary, &node.config, &log)?);
        Ok(())
    }

    /// Sends SIGKILL.
    pub async fn kill(&mut self, ordinal: u64) -> anyhow::Result<()> {
        let process = self.node(ordinal)?.process.take();
        process.context("the spare does not run")?.kill().await
    }

    /// The folder with a spare's configuration, keys and data.
    pub fn folder(&mut self, ordinal: u64) -> anyhow::Result<PathBuf> {
        let config = &self.node(ordinal)?.config;
        Ok(config
            .parent()
            .context("the configuration has no parent folder")?
            .to_path_buf())
    }

    /// Connections to the cluster's nodes and to the spares, in the order of their ordinals.
    pub fn connect(&self, cluster: &Cluster) -> anyhow::Result<Connections> {
        let mut addresses: Vec<NodeAddress> = cluster.connections.addresses().cloned().collect();
        addresses.extend(self.nodes.iter().map(|node| node.address.clone()));
        let authority = std::fs::read(&cluster.paths.ca_file)?;
        Ok(Connections::open(&addresses, &authority)?)
    }

    fn node(&mut self, ordinal: u64) -> anyhow::Result<&mut Spare> {
        let mut nodes = self.nodes.iter_mut();
        nodes
            .find(|node| node.keys.ordinal == ordinal)
            .with_context(|| format!("there is no spare {ordinal}"))
    }
}

/// Creates spares for a cluster, and puts a second manifest version into force that names them.
pub async fn prepare_and_register(
    cluster: &Cluster,
    ordinals: &[u64],
    folder: &Path,
) -> anyhow::Result<(Spares, Connections, Manifest)> {
    let spares = Spares::prepare(cluster, ordinals, folder)?;
    let connections = spares.connect(cluster)?;
    let first = &cluster.keyed_election.parsed_manifest;
    let second = next_version(cluster, first, &first.nodes, &spares.lines())?;
    send_successor(&connections, &second).await?;
    Ok((spares, connections, second.manifest))
}

/// Takes all steps of a replacement, as `tally cluster replace` does.
pub async fn run_replacement(
    controls: &AdminControls<'_>,
    replacement: &Replacement,
    admins: &[SignerKey],
) -> Result<(), Error> {
    let version = controls
        .begin_replacement(replacement, admins, |_| ())
        .await?;
    controls
        .finish_replacement(replacement, version, |_| ())
        .await
}

/// Waits until a node answers.
pub async fn wait_until_up(
    cluster: &Cluster,
    connections: &Connections,
    id: &str,
) -> anyhow::Result<()> {
    let answers = async || {
        let view = View::fetch(connections).await;
        view.node(id).is_ok().then_some(())
    };
    cluster.wait(id, Duration::from_secs(20), answers).await
}

/// Signs a version that follows `before`, names other machines and takes effect with its leaf.
pub fn next_version(
    cluster: &Cluster,
    before: &Manifest,
    nodes: &[NodeLine],
    spares: &[NodeLine],
) -> anyhow::Result<Successor> {
    let mut content = before.clone();
    content.header.genesis = Some(cluster.keyed_election.genesis);
    content.header.id = caucus::SubmissionId::from_bytes(SystemRandom.id());
    content.version = before.version + 1;
    content.previous_hash = Some(tlog::sha256(before.text().as_bytes()));
    content.takes_effect = VersionStart::WithItsLeaf;
    content.nodes = sorted(nodes);
    content.spares = sorted(spares);
    let policies = [
        Policy::of_receipt_level(&content).to_string(),
        Policy::final_policy_file(&content),
    ];
    content.receipt_policy_hash = tlog::sha256(policies[0].as_bytes());
    content.final_policy_hash = tlog::sha256(policies[1].as_bytes());
    signed(cluster, content, policies)
}

/// Signs every version that can follow `before` by replacing one node with one spare.
pub fn signed_successors(cluster: &Cluster, before: &Manifest) -> anyhow::Result<Vec<Successor>> {
    let now = SystemClock::start().unix();
    let all = successors(before, 1, &mut SystemRandom, now)?;
    all.into_iter()
        .map(|one| {
            let policies = setup::policy_files(&one.manifest);
            signed(cluster, one.manifest, policies)
        })
        .collect()
}

fn signed(
    cluster: &Cluster,
    manifest: Manifest,
    policies: [String; 2],
) -> anyhow::Result<Successor> {
    let text = manifest.text();
    let people = &cluster.keyed_election.people;
    let signers = people.get(&Role::Authority).context("no authority")?;
    let lines = signers.iter().take(2).map(|key| key.sign(&text)).collect();
    Ok(Successor {
        note: SignedNote::assemble(&text, lines)?,
        manifest,
        files: policies.map(String::into_bytes).to_vec(),
    })
}

fn sorted(lines: &[NodeLine]) -> Vec<NodeLine> {
    let mut lines = lines.to_vec();
    lines.sort_by_key(|line| line.ordinal);
    lines
}
