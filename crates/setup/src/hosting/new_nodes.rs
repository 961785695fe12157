//! Makes the keys of nodes that the signed election does not name yet: for one lost node, or for a recovery.

use std::path::{Path, PathBuf};

use admin::certificate::CertificateAuthority;
use admin::members::View;
use admin::recovery::read_leaves;
use cluster_client::{CliError, CliResult, Exit, Narrator, OrFail};
use receipt::{Manifest, NodeLine};
use tlog::Origin;

use super::{Installer, RETIRED_FOLDER};
use crate::deployment::{LogKey, MACHINES, Machine, parse_passphrase};
use crate::secrets;

/// The folder for the version that continues from a backup.
pub const RECOVERY_FOLDER: &str = "recovery";

impl<N: Narrator> Installer<'_, N> {
    /// Makes the keys of a node on `host`, and writes `machines.txt` with it and without the node `lost_node`.
    /// Returns its id.
    /// `manifest` is the version in force. `unlock` gives the machines' passphrase and their authority.
    pub fn add_node(
        &self,
        manifest: &Manifest,
        host: &str,
        lost_node: Option<&str>,
        unlock: impl FnOnce() -> CliResult<(String, CertificateAuthority)>,
    ) -> CliResult<String> {
        if let Some(lost_node) = lost_node {
            self.check_replacement(manifest, host, lost_node)?;
        }
        // Two folders for one host would keep both from being installed, so a repeated command keeps its node.
        let mut ids = self.ids_on(host)?.into_iter();
        let waiting_node = ids.find(|id| self.is_waiting(manifest, id));
        let ordinal = waiting_node.as_deref().and_then(ordinal_of);
        let machine = Machine::new_node(ordinal.unwrap_or_else(|| self.next_ordinal()), host);
        if ordinal.is_none() {
            let first_id = self.hosting.nodes.first().map_or("", String::as_str);
            let file = self.deployment.machine_folder(first_id).path("log.key");
            let log_key = LogKey {
                sealed: secrets::read_text(&file, |it| self.narrator.warn(it))?,
                public: secrets::read_without_warning(&file)?.verifier().clone(),
            };
            let (passphrase, ca) = unlock()?;
            let passphrase = parse_passphrase(&passphrase)?;
            self.deployment
                .write_machine(&machine, &log_key, &ca, &passphrase)?;
        }
        let lines =
            self.machine_lines(manifest, lost_node)? + &self.deployment.manifest_line(&machine)?;
        self.folder().write("machines.txt", lines)?;
        self.deployment.pack_machine(&machine, self.fingerprint())?;
        Ok(machine.id)
    }

    fn check_replacement(&self, manifest: &Manifest, host: &str, lost_node: &str) -> CliResult<()> {
        let nodes: Vec<&str> = manifest.nodes.iter().map(|it| it.id.as_str()).collect();
        if !nodes.contains(&lost_node) {
            let what =
                format!("the version in force has no node `{lost_node}`; nothing was changed");
            return Err(CliError::usage(what).why(format!("its nodes are {}", nodes.join(", "))));
        }
        let mut ids = self.ids_on(host)?.into_iter();
        let Some(id) = ids.find(|id| !self.is_waiting(manifest, id)) else {
            return Ok(());
        };
        let what = format!("{host} is the name of {id}; nothing was changed");
        Err(CliError::usage(what).advise("give the new machine a name of its own in the DNS"))
    }

    fn ids_on(&self, host: &str) -> CliResult<Vec<String>> {
        let mut ids = Vec::new();
        for id in self.folder().names_in(MACHINES) {
            let its_host = self.deployment.read_host(&id)?;
            if its_host.is_some_and(|it| it.eq_ignore_ascii_case(host)) {
                ids.push(id);
            }
        }
        Ok(ids)
    }

    /// Whether this node has keys, and has not taken part yet.
    fn is_waiting(&self, manifest: &Manifest, id: &str) -> bool {
        let mut lines = manifest.nodes_and_spares();
        let mut known_nodes = self.hosting.nodes.iter().chain(&self.hosting.installed);
        !lines.any(|it| it.id.as_str() == id) && !known_nodes.any(|it| it == id)
    }

    /// The lines of `machines.txt` for the version in force. A replacement by a spare leaves the file as it was.
    fn machine_lines(&self, manifest: &Manifest, lost_node: Option<&str>) -> CliResult<String> {
        let line = |keyword: &str, node: &NodeLine| {
            let NodeLine { ordinal, id, .. } = node;
            let cosigner = &node.cosigner;
            format!("{keyword} {ordinal} {id} {} {cosigner}", node.log_key)
        };
        let is_kept = |node: &&NodeLine| Some(node.id.as_str()) != lost_node;
        let nodes = manifest.nodes.iter().filter(is_kept);
        let mut lines: Vec<String> = nodes.map(|it| line("node", it)).collect();
        lines.extend(manifest.spares.iter().map(|it| line("spare", it)));
        let old_lines = self.folder().read("machines.txt")?;
        let witnesses = old_lines.lines().filter(|it| it.starts_with("witness "));
        lines.extend(witnesses.map(str::to_owned));
        Ok(lines.into_iter().map(|line| line + "\n").collect())
    }

    /// Refuses a recovery if the cluster works, or if a surviving node has more leaves than the copy.
    pub fn check_recovery(&self, view: &View, log_copy: &Path) -> CliResult<()> {
        // A leader that has lost its majority may not know that yet.
        if let (Ok(leader), true) = (view.leader(), self.has_majority(view)) {
            let what = format!(
                "the cluster still has a leader, {}; nothing was changed",
                leader.status.node
            );
            return Err(CliError::usage(what).advise(
                "replace single nodes instead; if the log itself is lost, stop all nodes first",
            ));
        }
        let copy_size = u64::try_from(read_leaves(log_copy)?.len()).unwrap_or(u64::MAX);
        if let Some(newer_status) = view.statuses().find(|it| it.checkpoint_size > copy_size) {
            let what = format!(
                "{} still has {} leaves, and the copy only {copy_size}; nothing was changed",
                newer_status.node, newer_status.checkpoint_size
            );
            return Err(CliError::usage(what).advise(
                "run setup without --recover, and unpack the backup that it names; to give up that node's log, stop the node",
            ));
        }
        if let Some(warning) = unasked_nodes_warning(view, "run setup without --recover") {
            self.narrator.warn(&warning);
        }
        Ok(())
    }

    /// Replaces the node on each host by a new one, and retires all others. Returns the new ids.
    ///
    /// `write_version` gets the name of their log and a file with each node's line for the manifest, and returns the
    /// new plan. Until it has succeeded, the old nodes' folders stay untouched.
    pub fn recover(
        &mut self,
        passphrase: &str,
        ca: &CertificateAuthority,
        write_version: impl FnOnce(&str, &[PathBuf]) -> CliResult<String>,
    ) -> CliResult<&[String]> {
        let folder = self.folder();
        let first_ordinal = self.next_ordinal();
        let origin = format!("{}/r{first_ordinal}", self.deployment.origin);
        let parsed =
            Origin::parse_election(&origin).or_fail(Exit::Usage, "the new log cannot be named")?;
        let passphrase = parse_passphrase(passphrase)?;
        let log_key = LogKey::new(&parsed, &passphrase)?;
        let machines: Vec<Machine> = (first_ordinal..)
            .zip(self.node_hosts()?)
            .map(|(ordinal, host)| Machine::new_node(ordinal, &host))
            .collect();
        folder.remove(RECOVERY_FOLDER)?;
        let mut line_files = Vec::new();
        for machine in &machines {
            let dir = self.deployment.machine_folder(&machine.id);
            self.deployment
                .write_machine(machine, &log_key, ca, &passphrase)?;
            dir.write("line", self.deployment.manifest_line(machine)?)?;
            line_files.push(dir.path("line"));
        }
        let plan = write_version(&origin, &line_files)?;
        let mut lines = String::new();
        for machine in &machines {
            self.deployment.pack_machine(machine, self.fingerprint())?;
            lines += &self.deployment.manifest_line(machine)?;
        }
        self.hosting.nodes = machines.into_iter().map(|it| it.id).collect();
        self.save_settings()?;
        folder.write("machines.txt", lines)?;
        folder.write("election.toml", plan)?;
        self.retire(&folder.names_in(MACHINES))?;
        Ok(&self.hosting.nodes)
    }

    /// An ordinal is never used twice.
    fn next_ordinal(&self) -> u64 {
        let ids = [MACHINES, RETIRED_FOLDER].map(|name| self.folder().names_in(name));
        let ordinals = ids.iter().flatten().filter_map(|id| ordinal_of(id));
        ordinals.max().unwrap_or_default().saturating_add(1)
    }
}

fn ordinal_of(id: &str) -> Option<u64> {
    id.strip_prefix('n')?.parse().ok()
}

/// A node that does not answer may be lost, or may have more than the copy. Only the organiser knows which.
pub(crate) fn unasked_nodes_warning(view: &View, next_step: &str) -> Option<String> {
    let silent = view.silent_addresses();
    let nodes = silent.map(|(at, why)| format!("{at}: {why}"));
    let nodes = nodes.reduce(|all, next| format!("{all}; {next}"))?;
    Some(format!(
        "not checked whether these nodes have more than the copy: {nodes}. If one of them still has its disk, \
         stop here, start that node, and {next_step}"
    ))
}

#[cfg(test)]
mod tests {
    use cluster_client::answer::NodeFailure;
    use cluster_client::connection::NodeAddress;
    use proto::v1::NodeStatus;

    use super::*;

    #[test]
    fn unasked_nodes_warning_names_only_nodes_without_an_answer() {
        let node = |address, answer| (NodeAddress::parse(address).unwrap(), answer);
        let mut view = View {
            nodes: vec![node("n1.example:443", Ok(NodeStatus::default()))],
        };
        assert_eq!(
            unasked_nodes_warning(&view, "run setup without --recover"),
            None
        );
        for address in ["n2.example:443", "n3.example:443"] {
            view.nodes.push(node(address, Err(NodeFailure::TimedOut)));
        }
        let warning = unasked_nodes_warning(&view, "run setup without --recover").unwrap();
        let nodes = "copy: n2.example:443: no answer in time; n3.example:443: no answer in time.";
        assert!(warning.contains(nodes), "{warning}");
    }
}
