//! Installs the machines through `ssh`. Each run inspects the machines, and completes them.
//!
//! ```text
//! settings ─► inspection (DNS, facts) ─► install ─► ports ─► start of the cluster ─► readiness ─► copies
//! ```
//!
//! The command starts the cluster and checks its readiness, because these steps ask people.

mod copies;
mod dns;
mod inspection;
mod install;
mod machine_facts;
mod new_nodes;
mod old_nodes;
mod ports;
mod server;
mod settings;
mod ssh;

use std::collections::BTreeSet;

use admin::members::View;
use cluster_client::{CliError, CliResult, Narrator, OrFail, shell};
use receipt::Fingerprint;

pub use self::inspection::Inspection;
pub use self::new_nodes::RECOVERY_FOLDER;
pub(crate) use self::new_nodes::unasked_nodes_warning;
pub use self::server::Server;
pub use self::settings::{HOSTING_FILE, HostingSettings, NTFY_URL, Package};
pub use self::ssh::{Ssh, SshError};
use crate::deployment::{Deployment, MACHINES};
use crate::folder::Folder;

/// The step that ends the start of the cluster, by making headquarters' cards.
pub const CLUSTER_START_STEP: &str = "headquarters";

/// The key of the backup service under an embargo. It can read all figures, and sign nothing.
pub const READ_KEY_FILE: &str = "backup-reader.key";

pub const HEALTH_SCRIPT: &str = "health-page.sh";

/// The folders of the nodes that no longer take part.
const RETIRED_FOLDER: &str = "retired";

/// One run on the machines. Call [`Installer::refresh_nodes`] first.
#[derive(derive_more::Debug)]
pub struct Installer<'r, N> {
    pub narrator: N,
    pub deployment: &'r Deployment,
    pub hosting: HostingSettings,
    pub genesis: tlog::Hash,
    /// Whether `ssh` may ask about host keys and passwords.
    pub is_interactive: bool,
    /// The lines of `tally.env` for nodes with these addresses.
    #[debug(skip)]
    pub environment_text: &'r dyn Fn(Vec<String>) -> CliResult<String>,
}

impl<'r, N: Narrator> Installer<'r, N> {
    const fn folder(&self) -> &'r Folder {
        &self.deployment.folder
    }

    fn fingerprint(&self) -> Fingerprint {
        Fingerprint::of(self.genesis)
    }

    pub fn save_settings(&self) -> CliResult<()> {
        let folder = self.folder();
        folder.write_toml(HOSTING_FILE, &self.hosting)?;
        let exports = (self.environment_text)(self.node_addresses()?)?;
        let user = &self.hosting.ssh_user;
        let hosts = Vec::from_iter(self.known_hosts()?).join(" ");
        let watchers = self.hosting.watchers.join(" ");
        let script = include_str!("hosting/health-page.sh");
        let variables = format!("ssh_user={user} watchers={}", shell::quote_word(&watchers));
        folder.write(HEALTH_SCRIPT, format!("{variables}\n{script}"))?;
        let environment = format!("{exports}ssh_user={user}\nmachines='{hosts}'\n");
        folder.write("tally.env", environment)
    }

    fn has_majority(&self, view: &View) -> bool {
        view.responding().count() > self.hosting.nodes.len() / 2
    }

    /// From then on one machine's fault does not keep setup from serving the others.
    pub fn has_cluster_started(&self) -> bool {
        self.folder().is_step_done(CLUSTER_START_STEP)
    }

    /// The hosts of the nodes, and all others that setup has ever changed.
    fn known_hosts(&self) -> CliResult<BTreeSet<String>> {
        let mut hosts = BTreeSet::from_iter(self.node_hosts()?);
        hosts.extend(self.hosting.machines.keys().cloned());
        Ok(hosts)
    }

    fn node_hosts(&self) -> CliResult<Vec<String>> {
        let host = |id: &String| {
            self.deployment.read_host(id)?.ok_or_else(|| {
                let what = format!("`{MACHINES}/{id}` is missing in the election's folder");
                CliError::usage(what).advise("put it back; setup reads the node's host name there")
            })
        };
        self.hosting.nodes.iter().map(host).collect()
    }

    fn node_addresses(&self) -> CliResult<Vec<String>> {
        let hosts = self.node_hosts()?;
        Ok(hosts.iter().map(|host| format!("{host}:443")).collect())
    }

    /// Chooses the watchers among the present nodes. Returns the nodes' addresses for clients.
    pub fn refresh_nodes(&mut self) -> CliResult<Vec<String>> {
        let hosts = self.node_hosts()?;
        self.hosting
            .choose_watchers(&hosts.iter().map(String::as_str).collect::<Vec<_>>());
        self.node_addresses()
    }

    /// The voters, if a node was replaced in the cluster and this folder has all of them.
    pub fn changed_voters(&self, view: &View) -> Option<Vec<String>> {
        let leader = view.leader().ok().filter(|it| !it.status.joint)?;
        let members = leader.status.members.iter();
        let mut voters: Vec<_> = members.filter(|it| it.voter).collect();
        voters.sort_by_key(|it| it.ordinal);
        let voters: Vec<String> = voters.iter().map(|it| it.name.clone()).collect();
        let known_ids = self.folder().names_in(MACHINES);
        let is_known = voters.iter().all(|id| known_ids.contains(id));
        (is_known && voters != self.hosting.nodes).then_some(voters)
    }

    /// Makes these voters the nodes. Returns their addresses for clients.
    pub fn adopt_voters(&mut self, voters: Vec<String>) -> CliResult<Vec<String>> {
        let old_nodes = std::mem::replace(&mut self.hosting.nodes, voters);
        let addresses = self.refresh_nodes()?;
        self.save_settings()?;
        let nodes = self.hosting.nodes.join(", ");
        self.narrator.say(&format!("the nodes are now {nodes}"));
        self.retire(&old_nodes)?;
        Ok(addresses)
    }

    /// Moves the folders of those that are no longer nodes aside, so that they are not installed again.
    fn retire(&self, ids: &[String]) -> CliResult<()> {
        let folder = self.folder();
        for id in ids.iter().filter(|id| !self.hosting.nodes.contains(id)) {
            Folder::at(folder.path(RETIRED_FOLDER)).create()?;
            let [from, to] = [MACHINES, RETIRED_FOLDER].map(|name| folder.path(name).join(id));
            std::fs::rename(from, to).or_unwritable(folder.root())?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests;
