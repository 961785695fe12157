//! Stops the nodes that a recovery has replaced. Their keys and data stay on the machines.

use cluster_client::{CliError, CliResult, Exit, Narrator, shell};
use receipt::{Fingerprint, Manifest};

use super::Installer;
use super::inspection::login_fault;
use super::ssh::{Ssh, SshError};

/// Prints the id and the election's fingerprint of each node on a machine.
const LIST_SCRIPT: &str = r#"shopt -s nullglob
for settings in /etc/tally/*/node.toml; do
  echo "$(basename "${settings%/*}") $(sed -n 's/^fingerprint = "\(.*\)"/\1/p' "$settings")"
done"#;

impl<N: Narrator> Installer<'_, N> {
    /// Stops and disables the nodes of this election's earlier logs. `versions` are all manifests of the bundle. Returns
    /// a sentence for each node, and for each machine that gave no answer.
    pub fn stop_old_nodes(&self, versions: &[&Manifest]) -> CliResult<Vec<String>> {
        let old_ids = self.old_node_ids(versions)?;
        let user = &self.hosting.ssh_user;
        let hosts = self.known_hosts()?;
        let mut sentences = Vec::new();
        let mut unreachable_hosts = Vec::new();
        let mut failures = Vec::new();
        for host in &hosts {
            let (ssh, listing) = match self.list_nodes(host) {
                Ok(answer) => answer,
                Err(error) => {
                    unreachable_hosts.push((host, login_fault(&error, user, host)));
                    continue;
                }
            };
            for id in self.nodes_to_stop(&listing, &old_ids) {
                self.narrator
                    .say(&format!("stopping the old node {id} on {host}"));
                let instance = shell::quote_word(id);
                let script = format!("systemctl disable --now tally-node@{instance}");
                match ssh.run(&script) {
                    Ok(_) => sentences.push(format!(
                        "The old node {id} on {host} is stopped, and does not start again."
                    )),
                    Err(error) => failures.push(format!("{id} on {host}: {error}")),
                }
            }
        }
        let failure = if unreachable_hosts.len() == hosts.len() {
            let what = "no machine was reached; nothing was stopped";
            CliError::new(Exit::NoAnswer, what)
        } else if failures.is_empty() {
            if sentences.is_empty() {
                sentences.push("No machine that was reached has an old node.".to_owned());
            }
            sentences.extend(unreachable_hosts.iter().map(|(host, why)| {
                format!(
                    "✗ {host} was not reached: {why}. If that machine comes back, run this again."
                )
            }));
            return Ok(sentences);
        } else {
            CliError::new(Exit::Failed, "not all old nodes were stopped").why_each(failures)
        };
        let unreachable = unreachable_hosts.iter();
        Err(failure
            .why_each(unreachable.map(|(host, why)| format!("{host}: {why}")))
            .advise("fix that, and run setup with --stop-old-nodes again"))
    }

    fn list_nodes(&self, host: &str) -> Result<(Ssh, String), SshError> {
        let ssh = Ssh::new(&self.hosting.ssh_user, host, self.is_interactive)?;
        let listing = String::from_utf8_lossy(&ssh.run(LIST_SCRIPT)?).into_owned();
        Ok((ssh, listing))
    }

    /// Fails unless a signed recovery leads to the present nodes. Until then the old ones may have the only log.
    pub(super) fn old_node_ids<'m>(&self, versions: &[&'m Manifest]) -> CliResult<Vec<&'m str>> {
        let ids = |manifest: &'m Manifest| manifest.nodes_and_spares().map(|line| line.id.as_str());
        let is_present = |id: &str| self.hosting.nodes.iter().any(|it| it == id);
        let mut recoveries = versions.iter().filter(|it| it.recovered_prefix.is_some());
        let Some(recovery) = recoveries.rfind(|it| ids(it).any(is_present)) else {
            let what =
                "`bundle` has no signed recovery with the present nodes; nothing was stopped";
            return Err(CliError::usage(what).advise(
                "do steps 1 to 3 of \"Go on from a backup\" in recovery.md (in /usr/share/doc/tally) first",
            ));
        };
        let earlier = versions.iter().filter(|it| it.origin != recovery.origin);
        let old_ids = earlier.flat_map(|it| ids(it));
        Ok(old_ids.filter(|id| !is_present(id)).collect())
    }

    /// Another election may use the same ids, so the fingerprint decides.
    pub(super) fn nodes_to_stop<'l>(&self, listing: &'l str, old_ids: &[&str]) -> Vec<&'l str> {
        let nodes = listing.lines().filter_map(|line| line.split_once(' '));
        let our_nodes = nodes.filter(|(_, fingerprint)| {
            Fingerprint::parse(fingerprint).is_ok_and(|it| it.matches(&self.genesis))
        });
        let ids = our_nodes.map(|(id, _)| id);
        ids.filter(|id| old_ids.contains(id)).collect()
    }
}
