//! Looks at all machines, and lists all their faults at once. It changes nothing.

use admin::health::{self, FileResponse, WebSite};
use cluster_client::clock::{Clock as _, SystemClock};
use cluster_client::{CliError, CliResult, Exit, Narrator};

use super::Installer;
use super::dns::{DnsName, PageServer, card_host_faults, public_name_faults};
use super::machine_facts::MachineFacts;
use super::ports::{self, Phase};
use super::server::Server;
use super::settings::Package;
use super::ssh::{Prober, Ssh, SshError};
use crate::deployment::{MACHINES, host_of};

/// Nodes and caches both serve it, also under an embargo.
const TOTALS_PATH: &str = "/v1/page/totals";

const CA_REFUSAL_SCRIPT: &str = "sed -n 's/^The authority says: //p' /var/log/tally-prepare.log";

/// All machines and the names on the cards.
#[derive(Debug)]
pub struct Inspection {
    pub servers: Vec<Server>,
    pub(super) card_hosts: Vec<DnsName>,
}

impl<N: Narrator> Installer<'_, N> {
    /// Checks all machines. Before the start, any fault ends the run.
    pub fn inspect_machines(&mut self, package: &Package) -> CliResult<Inspection> {
        self.narrator.say("checking the machines");
        let card_hosts = self.deployment.page_hosts();
        let mut inspection = Inspection {
            card_hosts: card_hosts.iter().map(|it| DnsName::resolve(it)).collect(),
            servers: self.servers()?,
        };
        let round_trip_ms = self.inspect_all(&mut inspection.servers, package);
        if self.has_cluster_started() {
            self.mark_lost_nodes(&mut inspection);
        } else {
            let mut faults = inspection.blocking_faults();
            let port_fault = self.deployment.port_fault();
            faults.extend(port_fault.map(|it| format!("{it}; install by hand")));
            if !faults.is_empty() {
                let what = "the machines are not ready; nothing was changed on them";
                return Err(CliError::new(Exit::Unhealthy, what).why_each(faults));
            }
        }
        let was_installed = |id: &String| self.hosting.installed.contains(id);
        let is_uninstalled = |it: &Server| it.session.is_none() || it.is_new();
        if !self.hosting.nodes.iter().any(was_installed)
            && inspection.servers.iter().all(is_uninstalled)
        {
            self.hosting.round_trip_ms = self.hosting.round_trip_ms.max(round_trip_ms);
            self.narrator.say(&format!(
                "the slowest round trip between two machines takes {} ms",
                self.hosting.round_trip_ms
            ));
        }
        Ok(inspection)
    }

    /// A node that began again with an empty disk would have forgotten what it has signed, so it is not installed.
    fn mark_lost_nodes(&self, inspection: &mut Inspection) {
        for server in inspection.servers.iter_mut().filter(|it| it.is_required) {
            let id = server.node_id.as_ref();
            if id.is_none_or(|id| !self.hosting.installed.contains(id)) {
                continue;
            }
            let fault = if server.has_other_election {
                "another election has replaced this one there"
            } else if server.is_new() {
                "its node's files are gone; replace the node, as /usr/share/doc/tally/recovery.md says"
            } else if server.session.is_none() {
                "if it stays down, follow \"A machine is down\" in /usr/share/doc/tally/recovery.md"
            } else {
                continue;
            };
            server.faults.push(fault.to_owned());
        }
    }

    /// The nodes, then the others. A spare whose name leads nowhere does not exist yet.
    fn servers(&self) -> CliResult<Vec<Server>> {
        let mut servers = Vec::new();
        for id in self.folder().names_in(MACHINES) {
            if let Some(host) = self.deployment.read_host(&id)? {
                let is_required = self.hosting.nodes.contains(&id);
                servers.push(Server::new(Some(id), &host, is_required));
            }
        }
        let monitor = self.hosting.monitor.as_ref();
        servers.extend(monitor.map(|host| Server::new(None, host, true)));
        servers.retain(|it| it.is_required || !it.dns_name.ipv4.is_empty());
        servers.sort_by_key(|it| !it.is_required);
        Ok(servers)
    }

    /// Returns the slowest round trip between two machines, in milliseconds.
    fn inspect_all(&self, servers: &mut [Server], package: &Package) -> u64 {
        let arguments = inspect_arguments(servers, package);
        let mut probers: Vec<Option<Prober>> = Vec::new();
        let mut names: Vec<DnsName> = Vec::new();
        for server in &mut *servers {
            let duplicate = names.iter().find(|it| it.is_same_machine(&server.dns_name));
            let name = &server.dns_name.text;
            let duplicate = duplicate.map(|DnsName { text, .. }| {
                format!("{name} leads to the same machine as {text}; correct its A record")
            });
            let fault = server.dns_name.host_name_fault().or(duplicate);
            server.faults.extend(fault);
            names.push(server.dns_name.clone());
            let is_sound = server.faults.is_empty();
            let prober = is_sound.then(|| self.inspect(server, package, &arguments));
            probers.push(prober.flatten());
        }
        ports::check(servers, probers, Phase::BeforeInstall)
    }

    fn inspect(
        &self,
        server: &mut Server,
        package: &Package,
        arguments: &[String],
    ) -> Option<Prober> {
        let user = &self.hosting.ssh_user;
        let host = &server.dns_name.text;
        let login = Ssh::new(user, host, self.is_interactive).and_then(|ssh| {
            let (text, prober) = ssh.inspect(arguments)?;
            let facts = toml::from_str(&text).map_err(|it| SshError::Command(it.to_string()))?;
            Ok((ssh, facts, prober))
        });
        let (ssh, facts, prober): (Ssh, MachineFacts, Prober) = match login {
            Ok(login) => login,
            Err(error) => {
                server.faults.push(login_fault(&error, user, host));
                return None;
            }
        };
        let now = SystemClock::start().unix().get();
        let faults = facts.faults(package, &self.genesis, server.node_id.as_deref(), now);
        server.faults.extend(faults);
        server.has_other_election = facts.has_other_election(&self.genesis);
        let ipv6_fault = server.dns_name.ipv6_fault(&facts.ipv6_addresses);
        server.faults.extend(ipv6_fault);
        server.session = Some((ssh, facts));
        Some(prober)
    }
}

/// Tries the ports of the nodes that this run has prepared, now with their firewalls.
pub(super) fn recheck_ports(servers: &mut [Server], package: &Package) {
    let arguments = inspect_arguments(servers, package);
    let probers = servers.iter_mut().map(|server| {
        let (ssh, facts) = server.session.as_mut().filter(|_| server.is_prepared)?;
        let (text, prober) = ssh.inspect(&arguments).ok()?;
        *facts = toml::from_str(&text).ok()?;
        server.has_other_election = false;
        Some(prober)
    });
    let probers = probers.collect();
    ports::check(servers, probers, Phase::AfterInstall);
}

fn inspect_arguments(servers: &[Server], package: &Package) -> Vec<String> {
    let addresses = servers.iter().flat_map(|it| it.dns_name.addresses());
    let mut arguments = vec![package.version.clone(), package.depends.clone()];
    arguments.extend(addresses.map(|it| it.to_string()));
    arguments
}

impl Inspection {
    /// The faults that keep the cluster from starting.
    pub fn blocking_faults(&self) -> Vec<String> {
        self.faults(|it| it.is_required)
    }

    /// The faults of the machines that `is_wanted` accepts, and of the names on the cards.
    pub fn faults(&self, is_wanted: impl Fn(&Server) -> bool) -> Vec<String> {
        let servers = self.servers.iter().filter(|it| is_wanted(it));
        let server_faults = servers.flat_map(|it| {
            let faults = it.faults.iter();
            faults.map(|fault| format!("{}: {fault}", it.label()))
        });
        let name_faults = card_host_faults(&self.card_hosts, &self.page_servers());
        server_faults.chain(name_faults).collect()
    }

    /// A sentence for each machine that lacks security updates.
    pub fn update_reminders(&self) -> impl Iterator<Item = String> {
        self.servers.iter().filter_map(|server| {
            let packages = &server.facts()?.security_updates;
            (!packages.is_empty()).then(|| format!(
                "{} lacks security updates for {}. Install them by the eve: `sudo apt-get dist-upgrade`.",
                server.label(),
                packages.join(", ")
            ))
        })
    }

    /// The faults of the public's address, or a sentence that says where it works. These faults stop nothing, because
    /// chairs do not need it.
    pub async fn check_public_name(&self, readers: Option<&str>) -> Vec<String> {
        let address = readers.unwrap_or_default();
        let (Some(host), Ok(site)) = (host_of(address), address.parse::<WebSite>()) else {
            let advice = "The public has no address that survives the loss of a machine. Add one with --readers URL.";
            return vec![advice.to_owned()];
        };
        let mut faults = public_name_faults(&DnsName::resolve(&host), &self.page_servers());
        // Like a browser, this trusts only public authorities.
        let paths = [TOTALS_PATH.to_owned()];
        let machines = health::download(&site, &[], &paths)
            .await
            .unwrap_or_default();
        for (machine, download) in &machines {
            let reason = match download.as_ref().map(|it| it.get(TOTALS_PATH)) {
                Ok(Some(FileResponse::File(_))) => continue,
                Ok(_) => "it has no results",
                Err(reason) => reason,
            };
            let mut fault = format!("{address} does not open at {} ({reason})", machine.ip());
            let mut servers = self.servers.iter();
            let server = servers.find(|it| it.dns_name.addresses().any(|it| it == machine.ip()));
            let refusal = server.and_then(|it| it.ssh()?.run(CA_REFUSAL_SCRIPT).ok());
            if let Some(refusal) = refusal.filter(|it| !it.is_empty()) {
                fault += "; its certificate for this name was refused: ";
                fault += String::from_utf8_lossy(&refusal).trim();
            }
            faults.push(fault);
        }
        if faults.is_empty() && !machines.is_empty() {
            let count = caucus::count_with_noun(machines.len(), "machine");
            return vec![format!(
                "{address} opens on {count}. Give this address to the press and the public."
            )];
        }
        faults.iter().map(|it| format!("✗ {it}")).collect()
    }

    fn page_servers(&self) -> Vec<PageServer<'_>> {
        let servers = self.servers.iter();
        let nodes = servers.filter(|it| it.is_required && it.node_id.is_some());
        let nodes = nodes.map(|it| PageServer {
            name: &it.dns_name,
            ipv6_addresses: it.facts().map(|facts| facts.ipv6_addresses.as_slice()),
        });
        nodes.collect()
    }
}

pub(super) fn login_fault(error: &SshError, user: &str, host: &str) -> String {
    let message = error.to_string();
    let last_line = message.trim().lines().last().unwrap_or_default();
    let cause = last_line.trim_end_matches('.');
    match error {
        SshError::Command(_) if cause.contains("sudo") => format!(
            "{user} cannot run commands as root ({cause}); as root there, install `sudo` and run: \
             echo '{user} ALL=(ALL) NOPASSWD: ALL' > /etc/sudoers.d/tally"
        ),
        SshError::Connection(_) | SshError::Command(_) => format!(
            "no login ({cause}); try `ssh {user}@{host}` until it works, or name another user with --ssh-user"
        ),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn login_fault_quotes_the_answer_and_blames_sudo_only_if_it_spoke() {
        for (answer, blames_sudo) in [
            (
                "Please login as the user \"admin\" rather than the user \"root\".\n\n",
                false,
            ),
            ("sudo: a password is required", true),
        ] {
            let fault = login_fault(&SshError::Command(answer.to_owned()), "root", "n1");
            assert!(
                fault.contains(answer.trim().trim_end_matches('.')),
                "{fault}"
            );
            assert_eq!(fault.contains("sudoers"), blames_sudo, "{fault}");
        }
    }
}
