//! Practises a recovery on one computer, with the folder of a rehearsal or of development, which has all keys.

use std::net::{Ipv4Addr, SocketAddr, TcpListener};
use std::path::{Path, PathBuf};
use std::time::Duration;

use admin::certificate::{CertificateAndKey, CertificateAuthority};
use admin::members::{View, poll_until};
use admin::recovery::LogCopy;
use cluster_client::clock::{Clock as _, SystemClock};
use cluster_client::connection::{Connections, NodeAddress};
use cluster_client::random::SystemRandom;
use cluster_client::{CliError, CliResult, Exit, Narrator, OrFail, bundle, file_io, shell};
use files::whole::{Access, Unfinished};
use receipt::leaf::Role;
use receipt::{BundledManifest, Election, Leaf, Manifest, NodeLine};
use serde::{Deserialize, Serialize};
use tlog::{Origin, SignedNote, SignerKey, sha256};

use super::write_unsigned;
use crate::folder::Folder;
use crate::hosting::unasked_nodes_warning;
use crate::node_process::{find_node_program, is_node_running, node_command};
use crate::{
    DevCluster, NodeKeys, NodePlan, make_log_key, make_node_keys, policy_files, write_node,
};

/// How long the nodes may take to answer on a busy laptop.
const STARTUP_TIMEOUT: Duration = Duration::from_secs(30);

/// The new nodes with their keys. On a real night each node makes its own.
#[derive(Debug)]
pub struct PracticeNodes<'p> {
    development: &'p Path,
    nodes: Vec<(NodePlan, NodeKeys)>,
    /// The old text of `tally.env`, if the new nodes take the place of the old ones in it.
    environment: Option<String>,
}

impl<'p> PracticeNodes<'p> {
    /// Without addresses, three nodes take free ports, the addresses on the cards, and the old nodes' place in `tally.env`.
    pub fn make(
        development: &'p Path,
        election: &Election,
        origin: &Origin,
        addresses: &[[SocketAddr; 3]],
    ) -> CliResult<Self> {
        let (addresses, environment) = if addresses.is_empty() {
            let environment = file_io::read_text(&development.join("tally.env"))?;
            (free_addresses()?, Some(environment))
        } else {
            (addresses.to_vec(), None)
        };
        let manifests = election.versions().iter().map(receipt::Version::manifest);
        let lines = manifests.flat_map(Manifest::nodes_and_spares);
        let max_ordinal = lines.map(|line| line.ordinal).max().unwrap_or(0);
        let random = &mut SystemRandom;
        let log_key = make_log_key(origin, random);
        let mut nodes = Vec::new();
        for (addresses, ordinal) in addresses.into_iter().zip(max_ordinal.saturating_add(1)..) {
            let plan = NodePlan::numbered('r', ordinal, addresses)
                .ok_or_else(|| CliError::usage("too many nodes for their ids"))?;
            let keys =
                make_node_keys(&log_key, &plan, random).or_fail(Exit::Usage, "cannot make keys")?;
            nodes.push((plan, keys));
        }
        Ok(Self {
            development,
            nodes,
            environment,
        })
    }

    pub fn manifest_lines(&self) -> Vec<NodeLine> {
        let nodes = self.nodes.iter();
        nodes.map(|(_, keys)| keys.manifest_line()).collect()
    }

    /// Warns if an old node has more leaves than the copy. This is no refusal, because a rehearsal may still run, and
    /// its canary then adds leaves all the time.
    pub async fn check_old_nodes(&self, copy: &LogCopy, narrator: impl Narrator) -> CliResult<()> {
        let Some(connections) = self.connect_to_old_nodes()? else {
            narrator.warn(
                "not checked whether an old node has more than the copy: tally.env names no nodes",
            );
            return Ok(());
        };
        let view = View::fetch(&connections).await;
        let genesis = copy.election.genesis().as_bytes().as_slice();
        let old_nodes = view.statuses().filter(|it| it.genesis == genesis);
        let longest = old_nodes.max_by_key(|it| it.checkpoint_size);
        let copy_size = u64::try_from(copy.leaves.len()).unwrap_or(u64::MAX);
        if let Some(status) = longest.filter(|it| it.checkpoint_size > copy_size) {
            narrator.warn(&format!(
                "{} still has {} entries, and the copy only {copy_size}; to keep them, run `tally log archive DIR` \
                 before you stop that node, and give `--log DIR` to `tally recover start`",
                status.node, status.checkpoint_size
            ));
        }
        let next_step = "make a new copy with `tally log archive DIR`";
        if let Some(warning) = unasked_nodes_warning(&view, next_step) {
            narrator.warn(&warning);
        }
        Ok(())
    }

    /// Only `tally.env` names the nodes of an earlier recovery. `None` if the folder names no nodes.
    fn connect_to_old_nodes(&self) -> CliResult<Option<Connections>> {
        let folder = Folder::at(self.development);
        if !folder.has("tally.env") {
            return Ok(None);
        }
        let environment = folder.read("tally.env")?;
        let Some(list) = exported_value(&environment, "TALLY_NODES") else {
            return Ok(None);
        };
        let what = "cannot ask the nodes that tally.env names";
        let addresses: Result<Vec<_>, _> = list.split(',').map(NodeAddress::parse).collect();
        let addresses = addresses.or_fail(Exit::Usage, what)?;
        let ca = file_io::read(&folder.path("ca.crt"))?;
        let connections = Connections::open(&addresses, &ca);
        connections.map(Some).or_fail(Exit::Usage, what)
    }

    /// As many of the authority's keys as its threshold requires.
    pub fn authority_key_files(&self, manifest: &Manifest) -> Vec<PathBuf> {
        let file = |number| format!("keys/{}/A{number}.key", Role::Authority);
        let numbers = 1..=manifest.authority.threshold;
        numbers.map(|it| self.development.join(file(it))).collect()
    }

    /// Writes the signed version, its bundle and the nodes into a new folder. Returns the nodes' configurations.
    pub fn write(
        &self,
        output_folder: &Path,
        copy: &LogCopy,
        manifest: &Manifest,
        authority: &[SignerKey],
    ) -> CliResult<Vec<PathBuf>> {
        // A full disk must show before the folder has its name, because the command cannot run again after that.
        let environment = self.begin_environment(output_folder)?;
        file_io::write_folder(output_folder, Access::Everyone, |temporary_folder| {
            write_unsigned(temporary_folder, manifest)?;
            write_signed(temporary_folder, copy, manifest, authority)?;
            self.write_nodes(temporary_folder, &copy.election)
        })?;
        let replaced = environment.map_or(Ok(()), Unfinished::replace);
        replaced.or_unwritable(self.development)?;
        let config = |plan: &NodePlan| output_folder.join(format!("nodes/{}/node.toml", plan.id));
        Ok(self.nodes.iter().map(|(plan, _)| config(plan)).collect())
    }

    fn begin_environment(&self, output_folder: &Path) -> CliResult<Option<Unfinished>> {
        let Some(old) = &self.environment else {
            return Ok(None);
        };
        let addresses = self.nodes.iter().map(|(it, _)| it.api_address.to_string());
        let nodes = addresses.collect::<Vec<_>>().join(",");
        let path = std::path::absolute(output_folder.join("bundle"));
        let bundle = shell::quote_path(path.or_unwritable(output_folder)?);
        let text = format!("{old}\nexport TALLY_NODES={nodes}\nexport TALLY_BUNDLE={bundle}\n");
        let file = self.development.join("tally.env");
        let begun = Unfinished::begin_file(&file, text.as_bytes(), Access::Everyone);
        begun.map(Some).map_err(file_io::write_error_for(&file))
    }

    fn write_nodes(&self, folder: &Path, election: &Election) -> CliResult<()> {
        let ca = CertificateAuthority::open(CertificateAndKey {
            certificate: file_io::read_text(&self.development.join("ca.crt"))?,
            key: file_io::read_text(&self.development.join("ca.key"))?,
        });
        let cluster = DevCluster {
            election: election.id(),
            genesis: election.genesis(),
            ca: &ca.or_fail(Exit::Usage, "the certificate authority cannot be used")?,
            witnesses: &[],
        };
        let now = SystemClock::start().unix();
        let mut ports = card_ports(self.environment.as_deref().unwrap_or_default());
        let publisher = self.old_publisher_section(election)?;
        for (plan, keys) in &self.nodes {
            let folder = folder.join("nodes").join(plan.id.as_str());
            let config = write_node(&folder, &cluster, plan, keys, now)?;
            let old = file_io::read_text(&config)?;
            let section = |port| format!("\n[pages]\nlisten = \"127.0.0.1:{port}\"\n");
            let pages = ports.next().map_or_default(section);
            file_io::replace(&config, format!("{old}{pages}\n{publisher}").as_bytes())?;
        }
        Ok(())
    }

    /// The day and the time zone are not in the log, so they come from an old node's settings, if a file is left.
    fn old_publisher_section(&self, election: &Election) -> CliResult<String> {
        let folder = Folder::at(self.development);
        let nodes = election.first_version().manifest().nodes.iter();
        let mut files = nodes.map(|node| format!("nodes/{}/node.toml", node.id));
        let Some(file) = files.find(|it| folder.has(it)) else {
            return Ok(String::new());
        };
        let mut settings: PublisherSettings = folder.read_toml(&file)?;
        if let Some(publisher) = &mut settings.publisher {
            // That address ends with the rehearsal.
            publisher.remove("readers");
        }
        toml::to_string(&settings).or_unreadable(&folder.path(&file))
    }
}

/// The part of `node.toml` that the new nodes inherit.
#[derive(Debug, Serialize, Deserialize)]
struct PublisherSettings {
    publisher: Option<toml::Table>,
}

/// The ports lie between those that rehearsals take by default, so the old nodes can be started again.
fn free_addresses() -> CliResult<Vec<[SocketAddr; 3]>> {
    let addresses = |base: u16| {
        let address = |port: u16| SocketAddr::from((Ipv4Addr::LOCALHOST, port));
        [base, base + 10, base + 20].map(|it| [it, it + 1, it + 2].map(address))
    };
    let is_free = |address: &SocketAddr| TcpListener::bind(address).is_ok();
    let mut candidates = (7550..9000).step_by(100).map(addresses);
    let free_ports = candidates.find(|nodes| nodes.iter().flatten().all(is_free));
    free_ports.map(Vec::from).ok_or_else(|| {
        CliError::usage("no free ports were found").advise("give each node's addresses with --node")
    })
}

/// The ports of the two addresses on a rehearsal's cards, from its `tally.env`.
fn card_ports(environment: &str) -> impl Iterator<Item = u16> {
    let names = ["TALLY_PAGES", "TALLY_SECOND_PAGES"].into_iter();
    names.filter_map(move |name| {
        let address = exported_value(environment, name)?.strip_prefix("http://")?;
        address.rsplit_once(':')?.1.parse().ok()
    })
}

/// The value that `tally.env` gives a variable last. It must need no escapes, as addresses do not.
fn exported_value<'e>(environment: &'e str, name: &str) -> Option<&'e str> {
    let prefix = format!("export {name}=");
    let mut lines = environment.lines().rev();
    let value = lines.find_map(|line| line.strip_prefix(prefix.as_str()))?;
    Some(value.trim_matches('\''))
}

fn write_signed(
    folder: &Path,
    copy: &LogCopy,
    manifest: &Manifest,
    authority: &[SignerKey],
) -> CliResult<()> {
    const INVALID: &str = "the version is not valid";
    let text = manifest.text();
    let signatures = authority.iter().map(|key| key.sign(&text)).collect();
    let note = SignedNote::assemble(&text, signatures).or_fail(Exit::Usage, INVALID)?;
    Leaf::parse(&note).or_fail(Exit::Usage, INVALID)?;
    file_io::write_inside(&folder.join("manifest.note"), note.bytes())?;
    let mut full_bundle = copy.bundle.clone();
    full_bundle.manifests.push(BundledManifest {
        note,
        leaf_index: None,
        receipt: None,
    });
    for bytes in policy_files(manifest).map(String::into_bytes) {
        full_bundle.files.insert(sha256(&bytes), bytes);
    }
    let folder = folder.join("bundle");
    bundle::write_folder(&full_bundle, &folder).or_unwritable(&folder)
}

/// Starts the nodes in `folder` that do not run yet, and waits until they answer. They outlive this program.
pub async fn run_recovery_nodes(
    folder: &Path,
    manifest: &Manifest,
    connections: &Connections,
    narrator: impl Narrator,
) -> CliResult<()> {
    let node_folder = |node: &NodeLine| folder.join("nodes").join(node.id.as_str());
    let folders: Vec<PathBuf> = manifest.nodes.iter().map(node_folder).collect();
    for folder in folders.iter().filter(|it| !is_node_running(it)) {
        let started = node_command(&find_node_program()?, folder)?.spawn();
        let pid = started
            .map(|node| node.id())
            .or_fail(Exit::Failed, "cannot start `tally-node`")?;
        file_io::replace(&folder.join("pid"), format!("{pid}\n").as_bytes())?;
    }
    let stop = format!("kill $(cat {}/nodes/*/pid)", shell::quote_path(folder));
    narrator.say(&format!(
        "the new nodes run in the background; `{stop}` stops them"
    ));
    let has_silent_node = |view: View| view.silent_addresses().next().is_some();
    let find_stopped = async || match folders.iter().find(|it| !is_node_running(it)) {
        None if has_silent_node(View::fetch(connections).await) => Err(()),
        stopped => Ok(stopped.cloned()),
    };
    // The recovery itself names the nodes that run and do not answer.
    let Ok(Some(stopped)) = poll_until(STARTUP_TIMEOUT, find_stopped).await else {
        return Ok(());
    };
    let log = file_io::read_text(&stopped.join("log"))?;
    let what = format!("the node in `{}` has stopped", stopped.display());
    let advice = "if its port is in use, end the rehearsal; then run this command again";
    let failure = CliError::new(Exit::Failed, what).advise(advice);
    Err(failure.why_each(log.lines().next_back()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn card_ports_are_those_of_plain_http() {
        let rehearsal = "export TALLY_NODES=127.0.0.1:7100\nexport TALLY_PAGES=http://127.0.0.1:7103\n\
            export TALLY_SECOND_PAGES='http://192.168.1.9:7113'\nexport TALLY_READERS=http://127.0.0.1:7105\n";
        assert_eq!(Vec::from_iter(card_ports(rehearsal)), [7103, 7113]);
        let other = "export TALLY_PAGES=https://report.example:443\nunset TALLY_SECOND_PAGES\n";
        assert_eq!(card_ports(other).count(), 0);
    }
}
