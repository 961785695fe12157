//! New nodes that continue a lost log, on free loopback ports.

use std::path::{Path, PathBuf};

use admin::certificate::{CertificateAndKey, CertificateAuthority};
use anyhow::Context;
use cluster_client::clock::{Clock, SystemClock};
use cluster_client::connection::{Connections, NodeAddress};
use cluster_client::random::SeededRandom;
use receipt::leaf::Role;
use receipt::{Bundle, BundledManifest, Manifest, NodeId};
use setup::{DevCluster, NodePlan, make_log_key, make_node_keys, recovery_version, write_node};
use tlog::{Origin, SignedNote};

use crate::cluster::Cluster;
use crate::ports;

/// The seed that all keys of the new nodes are derived from.
const SEED: u64 = 11;

/// Three new nodes and the manifest version that names them. No node is started.
#[derive(Debug)]
pub struct RecoveryNodes {
    /// The version that continues the log from the copy.
    pub manifest: Manifest,
    /// The old bundle, extended by that version.
    pub bundle: Bundle,
    /// The new nodes' configurations.
    pub configs: Vec<PathBuf>,
    addresses: Vec<NodeAddress>,
    ca_pem: String,
}

impl RecoveryNodes {
    /// Creates the nodes and the version for a copy of a cluster's log.
    pub fn prepare(cluster: &Cluster, copy: &[Vec<u8>], folder: &Path) -> anyhow::Result<Self> {
        let now = SystemClock::start().unix();
        let mut random = SeededRandom::new(SEED);
        let origin = Origin::parse_election(&format!("{}/r2", cluster.keyed_election.plan.origin))
            .context("name the new log")?;
        let mut free = ports::reserve(9)?.into_iter();
        let mut port = || free.next().context("too few ports");
        let log_key = make_log_key(&origin, &mut random);
        let mut nodes = Vec::new();
        for ordinal in 11..=13 {
            let plan = NodePlan {
                ordinal,
                id: NodeId::parse(&format!("r{ordinal}")).context("name a node")?,
                api_address: port()?,
                peer_address: port()?,
                operations_address: port()?,
            };
            let keys = make_node_keys(&log_key, &plan, &mut random)?;
            nodes.push((plan, keys));
        }
        let lines = nodes.iter().map(|(_, keys)| keys.manifest_line()).collect();
        let manifest = recovery_version(&cluster.election, copy, origin, lines, &mut random, now)?;
        let text = manifest.text();
        let people = &cluster.keyed_election.people;
        let signers = people.get(&Role::Authority).context("no authority")?;
        let lines = signers.iter().take(2).map(|key| key.sign(&text)).collect();
        let mut bundle = cluster.keyed_election.bundle.clone();
        bundle.manifests.push(BundledManifest {
            note: SignedNote::assemble(&text, lines)?,
            leaf_index: None,
            receipt: None,
        });
        for file in &setup::policy_files(&manifest) {
            let hash = tlog::sha256(file.as_bytes());
            bundle.files.insert(hash, file.clone().into_bytes());
        }
        let pem = |name: &str| std::fs::read_to_string(cluster.paths.folder.join(name));
        let authority = CertificateAuthority::open(CertificateAndKey {
            certificate: pem("ca.crt")?,
            key: pem("ca.key")?,
        })?;
        let dev_cluster = DevCluster {
            election: &cluster.keyed_election.plan.election,
            genesis: &cluster.keyed_election.genesis,
            ca: &authority,
            witnesses: &[],
        };
        let mut configs = Vec::new();
        let mut addresses = Vec::new();
        for (plan, keys) in &nodes {
            let folder = folder.join(plan.id.as_str());
            configs.push(write_node(&folder, &dev_cluster, plan, keys, now)?);
            addresses.push(NodeAddress::parse(&plan.api_address.to_string())?);
        }
        Ok(Self {
            manifest,
            bundle,
            configs,
            addresses,
            ca_pem: authority.certificate_and_key().certificate.clone(),
        })
    }

    /// Connections to the new nodes.
    pub fn connect(&self) -> anyhow::Result<Connections> {
        Ok(Connections::open(&self.addresses, self.ca_pem.as_bytes())?)
    }

    /// Number of leaves that the new log starts with.
    pub fn recovered_size(&self) -> u64 {
        self.manifest
            .recovered_prefix
            .as_ref()
            .map_or(0, |recovered| recovered.size.get())
    }
}
