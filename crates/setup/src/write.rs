//! Writes the folder of an election, for `tally election new --development`.
//!
//! ```text
//! manifest.note  roster.txt  rules.txt  roll.txt  policy.receipt.txt  policy.final.txt
//! fingerprint.txt        what verifiers and nodes pin: the published code, and the whole hash below it
//! bundle/                manifest and files: what `tally receipt verify` needs to verify a receipt
//! ca.crt  ca.key         the authority for certificates; clients pin ca.crt
//! keys/<role>/<name>.key people: authority, admin, observer, operator, publisher, registrar, reviewer
//! chairs/<unit>.key      the chair's key; also <unit>.b.key, <unit>.s.key, <unit>.vouchers
//! nodes/<id>/            node.toml, log.key, cosigner.key, api.crt, api.key, peer.crt, peer.key, ca.crt
//! tally.env              addresses, bundle, fingerprint, ca and outbox for a shell to source
//! ```

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::io;
use std::path::{Path, PathBuf};

use admin::certificate::{self, CertificateAuthority, NodeName};
use caucus::{ElectionId, UnitId};
use cluster_client::{CliError, bundle, file_io};
use files::whole::{self, Access, Unfinished};
use receipt::Fingerprint;
use tlog::{Hash, SignerKey, UnixSeconds, b64};

use super::draft::{Draft, Files};
use super::make::{KeyedElection, NodeKeys, UnitKeys};
use super::plan::{NodePlan, WitnessPlan};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct WrittenPaths {
    pub folder: PathBuf,
    /// One configuration for each node, in the order of the plan.
    pub node_configs: Vec<PathBuf>,
    /// The certificate that clients pin.
    pub ca_file: PathBuf,
    pub bundle: PathBuf,
}

#[derive(Debug, thiserror::Error)]
pub enum WriteError {
    /// The folder is not empty, or cannot be written. Keys are never overwritten.
    #[error(transparent)]
    Disk(#[from] io::Error),
    #[error("make the certificates")]
    Certificate(#[from] certificate::Error),
}

/// Writes the whole folder, which must be empty or not exist yet. `calendar` is the day of the caucuses and their time
/// zone, such as `America/Chicago`, in which pages show times.
pub fn write(
    election: &KeyedElection,
    folder: &Path,
    calendar: Option<(String, String)>,
    now: UnixSeconds,
) -> Result<WrittenPaths, WriteError> {
    let unfinished = Unfinished::begin_empty_folder(folder, Access::Everyone)?;
    let temporary_folder = unfinished.path();
    write_files(&election.files, &election.genesis, temporary_folder)?;
    let note = election.manifest_note.bytes();
    write_file(&temporary_folder.join("manifest.note"), note)?;
    bundle::write_folder(&election.bundle, &temporary_folder.join("bundle"))?;
    write_people(election, temporary_folder)?;
    write_chairs(&election.units, temporary_folder)?;
    let configs = write_nodes(election, temporary_folder, now)?;
    if let Some((day, time_zone)) = calendar {
        let section = format!("\n[publisher]\nday = \"{day}\"\ntime_zone = \"{time_zone}\"\n");
        for config in configs {
            let text = std::fs::read_to_string(&config)? + &section;
            whole::replace_if_changed(&config, text.as_bytes())?;
        }
    }
    let environment = env_file_text(election, folder);
    write_file(&temporary_folder.join("tally.env"), environment)?;
    unfinished.finish()?;
    let config = |node: &NodePlan| folder.join(format!("nodes/{}/node.toml", node.id));
    Ok(WrittenPaths {
        folder: folder.to_owned(),
        node_configs: election.plan.nodes.iter().map(config).collect(),
        ca_file: folder.join("ca.crt"),
        bundle: folder.join("bundle"),
    })
}

/// Writes an unsigned manifest with its files; the folder must be empty or not exist yet.
pub fn write_draft(draft: &Draft, folder: &Path) -> io::Result<()> {
    let folder = Unfinished::begin_empty_folder(folder, Access::Everyone)?;
    write_files(&draft.files, &draft.manifest.genesis(), folder.path())?;
    write_file(&folder.path().join("manifest.txt"), draft.manifest.text())?;
    folder.finish()
}

/// Writes the files that a manifest names, and the fingerprint that verifiers pin.
fn write_files(files: &Files, genesis: &Hash, folder: &Path) -> io::Result<()> {
    let fingerprint = Fingerprint::of(*genesis);
    let fingerprint_text = format!("{fingerprint}\n{}\n", b64::encode_hash(genesis));
    for (name, text) in files.with_names() {
        write_file(&folder.join(name), text)?;
    }
    write_file(&folder.join("fingerprint.txt"), fingerprint_text)
}

fn write_people(election: &KeyedElection, folder: &Path) -> io::Result<()> {
    for (role, keys) in &election.people {
        let folder = folder.join("keys").join(role.to_string());
        for key in keys {
            let name = key.verifier().name().as_str();
            let last = name.rsplit('/').next().unwrap_or(name);
            write_key(&folder.join(format!("{last}.key")), key)?;
        }
    }
    Ok(())
}

/// Writes the keys and vouchers of units into `chairs`, in an unfinished folder.
pub fn write_chairs(units: &BTreeMap<UnitId, UnitKeys>, folder: &Path) -> io::Result<()> {
    let folder = folder.join("chairs");
    for (unit, keys) in units {
        write_key(&folder.join(format!("{unit}.key")), &keys.chair)?;
        write_key(&folder.join(format!("{unit}.b.key")), &keys.spare)?;
        write_key(&folder.join(format!("{unit}.s.key")), &keys.secretary)?;
        let codes = keys.vouchers.iter().map(|code| code.to_string() + "\n");
        let codes: String = codes.collect();
        write_secret_file(&folder.join(format!("{unit}.vouchers")), &codes)?;
    }
    Ok(())
}

fn write_nodes(
    election: &KeyedElection,
    folder: &Path,
    now: UnixSeconds,
) -> Result<Vec<PathBuf>, WriteError> {
    let ca = CertificateAuthority::new(&election.plan.election, now)?;
    let pair = ca.certificate_and_key();
    write_file(&folder.join("ca.crt"), &pair.certificate)?;
    write_secret_file(&folder.join("ca.key"), &pair.key)?;
    let nodes = &election.plan.nodes;
    let addresses = nodes.iter().map(|it| format!("https://{}", it.api_address));
    let addresses = addresses.collect::<Vec<_>>().join("\n");
    let cluster = DevCluster {
        election: &election.plan.election,
        genesis: &election.genesis,
        ca: &ca,
        witnesses: &election.plan.witnesses,
    };
    let mut configs = Vec::new();
    for (plan, keys) in nodes.iter().zip(&election.nodes) {
        let folder = folder.join("nodes").join(plan.id.as_str());
        configs.push(write_node(&folder, &cluster, plan, keys, now)?);
        write_file(&folder.join("nodes.txt"), &addresses)?;
    }
    Ok(configs)
}

/// What all nodes of a development cluster have in common.
#[derive(Debug)]
pub struct DevCluster<'d> {
    pub election: &'d ElectionId,
    /// The hash of the first manifest, which nodes pin.
    pub genesis: &'d Hash,
    /// Signs their certificates.
    pub ca: &'d CertificateAuthority,
    /// The outside witnesses that the nodes ask for cosignatures.
    pub witnesses: &'d [WitnessPlan],
}

/// Writes one node's folder: keys, certificates, configuration. Returns the path of the configuration.
pub fn write_node(
    folder: &Path,
    cluster: &DevCluster<'_>,
    plan: &NodePlan,
    keys: &NodeKeys,
    now: UnixSeconds,
) -> Result<PathBuf, WriteError> {
    let name = NodeName {
        election: cluster.election,
        id: plan.id.as_str(),
        ordinal: plan.ordinal,
    };
    write_key(&folder.join("log.key"), &keys.log_key)?;
    let cosigner = format!("{}\n", keys.cosigner.to_secret_text());
    write_secret_file(&folder.join("cosigner.key"), &cosigner)?;
    let hosts = [plan.api_address.ip().to_string()];
    let api = cluster.ca.issue_api(&name, &hosts, now)?;
    let peer = cluster.ca.issue_peer(&name, now)?;
    for (kind, pair) in [("api", api), ("peer", peer)] {
        write_file(&folder.join(format!("{kind}.crt")), pair.certificate)?;
        write_secret_file(&folder.join(format!("{kind}.key")), &pair.key)?;
    }
    let ca = cluster.ca.certificate_and_key();
    write_file(&folder.join("ca.crt"), &ca.certificate)?;
    let config = folder.join("node.toml");
    let text = node_config(plan, cluster.genesis, cluster.witnesses);
    write_file(&config, text)?;
    Ok(config)
}

/// The configuration of a node whose keys and certificates are in the same folder.
pub fn node_config(plan: &NodePlan, genesis: &Hash, witnesses: &[WitnessPlan]) -> String {
    let id = &plan.id;
    let api = plan.api_address;
    let peers = plan.peer_address;
    let operations = plan.operations_address;
    let fingerprint = b64::encode_hash(genesis);
    let mut tables = String::new();
    for WitnessPlan { manifest_line, url } in witnesses {
        let id = &manifest_line.id;
        // Writing to a string cannot fail.
        let _ = write!(tables, "\n[[witnesses]]\nid = \"{id}\"\nurl = \"{url}\"\n");
    }
    format!(
        r#"# One node of the cluster. Paths are relative to this file.
id = "{id}"
data_dir = "data"

[keys]
log = "log.key"
cosigner = "cosigner.key"

[election]
fingerprint = "{fingerprint}"

[api]
listen = "{api}"
advertise = "{api}"
certificate = "api.crt"
key = "api.key"

[peers]
listen = "{peers}"
advertise = "{peers}"
certificate = "peer.crt"
key = "peer.key"
ca = "ca.crt"

[operations]
listen = "{operations}"
{tables}"#
    )
}

/// The environment variables with which a shell can use this cluster.
fn env_file_text(election: &KeyedElection, folder: &Path) -> String {
    let folder = std::path::absolute(folder).unwrap_or_else(|_| folder.to_owned());
    let path = |name: &str| shell_quote(&folder.join(name).display().to_string());
    let nodes = election.plan.nodes.iter();
    let nodes: Vec<String> = nodes.map(|node| node.api_address.to_string()).collect();
    format!(
        "export TALLY_NODES={}\nexport TALLY_BUNDLE={}\nexport TALLY_FINGERPRINT={}\n\
         export TALLY_CA={}\nexport TALLY_OUTBOX={}\n",
        shell_quote(&nodes.join(",")),
        path("bundle"),
        shell_quote(&election.fingerprint.to_string()),
        path("ca.crt"),
        path("outbox"),
    )
}

fn shell_quote(text: &str) -> String {
    format!("'{}'", text.replace('\'', r"'\''"))
}

fn write_file(path: &Path, bytes: impl AsRef<[u8]>) -> io::Result<()> {
    whole::write_in_unfinished(path, bytes, Access::Everyone)
}

fn write_key(path: &Path, key: &SignerKey) -> io::Result<()> {
    write_secret_file(path, &format!("{}\n", key.to_secret_text()))
}

fn write_secret_file(path: &Path, text: &str) -> io::Result<()> {
    whole::write_in_unfinished(path, text, Access::Owner)
}

impl From<WriteError> for CliError {
    fn from(error: WriteError) -> CliError {
        match error {
            WriteError::Disk(error) => {
                file_io::write_failure("the election was not written", &error)
            }
            WriteError::Certificate(error) => error.into(),
        }
    }
}
