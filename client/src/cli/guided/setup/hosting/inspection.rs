//! Looks at all machines, and lists all their faults at once. It changes nothing.

use cluster_client::clock::{Clock as _, SystemClock};

use super::Installer;
use super::dns::{DnsName, PageServer, card_host_faults};
use super::machine_facts::{MachineFacts, Requirements};
use super::ports::{self, Phase};
use super::server::Server;
use super::settings::Package;
use super::ssh::{Prober, Ssh, SshError};

/// All machines and the names on the cards.
pub(super) struct Inspection {
    pub(super) servers: Vec<Server>,
    pub(super) card_hosts: Vec<DnsName>,
    /// The slowest between two machines.
    pub(super) round_trip_ms: u64,
}

impl Installer<'_> {
    pub(super) fn inspect_all(
        &self,
        mut servers: Vec<Server>,
        card_hosts: Vec<DnsName>,
        package: &Package,
    ) -> Inspection {
        let arguments = inspect_arguments(&servers, package);
        let mut probers: Vec<Option<Prober>> = Vec::new();
        let mut names: Vec<DnsName> = Vec::new();
        for server in &mut servers {
            let duplicate = names.iter().find(|it| it.same_machine(&server.name));
            let duplicate = duplicate.map(|it| {
                format!(
                    "{} leads to the same machine as {}; correct its A record",
                    server.name.text, it.text
                )
            });
            let fault = server.name.host_name_fault().or(duplicate);
            server.faults.extend(fault);
            names.push(server.name.clone());
            let prober = server
                .faults
                .is_empty()
                .then(|| self.inspect(server, package, &arguments));
            probers.push(prober.flatten());
        }
        let round_trip_ms = ports::check(&mut servers, probers, Phase::BeforeInstall);
        Inspection {
            servers,
            card_hosts,
            round_trip_ms,
        }
    }

    fn inspect(
        &self,
        server: &mut Server,
        package: &Package,
        arguments: &[String],
    ) -> Option<Prober> {
        let user = &self.hosting.ssh_user;
        let host = &server.name.text;
        let login = Ssh::new(user, host, self.setup.output.can_ask()).and_then(|ssh| {
            let (text, prober) = ssh.inspect(arguments)?;
            let facts =
                toml::from_str(&text).map_err(|error| SshError::Command(error.to_string()))?;
            Ok((ssh, facts, prober))
        });
        let (ssh, facts, prober): (Ssh, MachineFacts, Prober) = match login {
            Ok(login) => login,
            Err(error) => {
                server.faults.push(login_fault(&error, user, host));
                return None;
            }
        };
        let expected = Requirements {
            package,
            genesis: self.genesis,
            node: server.node_id.as_deref(),
            own_time: SystemClock::start().unix().get(),
        };
        server.faults.extend(facts.faults(&expected));
        server.has_other_election = facts.has_other_election(&self.genesis);
        let ipv6_fault = server.name.ipv6_fault(&facts.ipv6_addresses);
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
    let addresses = servers.iter().flat_map(|it| it.name.addresses());
    let mut arguments = vec![package.version.clone(), package.depends.clone()];
    arguments.extend(addresses.map(|it| it.to_string()));
    arguments
}

impl Inspection {
    /// The faults of the machines that `is_wanted` accepts, and of the names on the cards.
    pub(super) fn faults(&self, is_wanted: impl Fn(&Server) -> bool) -> Vec<String> {
        let servers = self.servers.iter().filter(|it| is_wanted(it));
        let server_faults = servers.flat_map(|it| {
            let faults = it.faults.iter();
            faults.map(|fault| format!("{}: {fault}", it.label()))
        });
        let name_faults = card_host_faults(&self.card_hosts, &self.page_servers());
        server_faults.chain(name_faults).collect()
    }

    pub(super) fn page_servers(&self) -> Vec<PageServer<'_>> {
        let servers = self.servers.iter();
        let nodes = servers.filter(|it| it.is_required && it.node_id.is_some());
        let nodes = nodes.map(|it| PageServer {
            name: &it.name,
            ipv6_addresses: it.facts().map(|facts| facts.ipv6_addresses.as_slice()),
        });
        nodes.collect()
    }
}

fn login_fault(error: &SshError, user: &str, host: &str) -> String {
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
