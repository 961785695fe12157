//! Looks at all machines, and lists all their faults at once. It changes nothing.

use std::net::{SocketAddr, TcpStream};
use std::time::Duration;

use client_core::clock::{Clock as _, SystemClock};

use super::dns::{DnsName, PageServer, card_name_faults};
use super::machine_facts::{MachineFacts, Requirements};
use super::settings::{HostingSettings, Package};
use super::ssh::{Prober, Ssh, SshError};
use crate::cli::administrator::node::settings::SLOWEST_ROUND_TRIP_MS;
use crate::cli::shared::Output;

/// The ports for certbot and for phones.
const PUBLIC_PORTS: [u16; 2] = [80, 443];

/// The ports for consensus and for metrics.
const PRIVATE_PORTS: [u16; 2] = [7101, 7102];

const CONNECT_TIMEOUT: Duration = Duration::from_secs(3);

/// A round trip is the shortest of so many, because a busy machine adds its own delay.
const PING_COUNT: usize = 5;

/// A machine of the cluster.
pub(super) struct Server {
    /// Its node; `None` for the machine that only watches.
    pub(super) id: Option<String>,
    /// False for a spare, and for a new node that does not vote yet.
    pub(super) is_required: bool,
    pub(super) name: DnsName,
    /// `None` until it has answered.
    pub(super) session: Option<(Ssh, MachineFacts)>,
    pub(super) faults: Vec<String>,
}

impl Server {
    pub(super) fn new(id: Option<String>, host: &str, is_required: bool) -> Self {
        let name = DnsName::resolve(host);
        Self {
            id,
            is_required,
            name,
            session: None,
            faults: Vec::new(),
        }
    }

    pub(super) fn label(&self) -> &str {
        self.id.as_deref().unwrap_or(&self.name.text)
    }

    pub(super) fn ssh(&self) -> Option<&Ssh> {
        self.session.as_ref().map(|(ssh, _)| ssh)
    }

    pub(super) fn facts(&self) -> Option<&MachineFacts> {
        self.session.as_ref().map(|(_, facts)| facts)
    }

    /// Whether it has answered, and lacks its node or its firewall.
    pub(super) fn is_new(&self) -> bool {
        let id = self.id.as_ref();
        let lacks_node = |it: &MachineFacts| id.is_some_and(|id| !it.installed_nodes.contains(id));
        self.facts()
            .is_some_and(|it| !it.has_firewall || lacks_node(it))
    }
}

/// All machines and the names on the cards.
pub(super) struct Inspection {
    pub(super) servers: Vec<Server>,
    pub(super) card_names: Vec<DnsName>,
    /// The slowest between two machines, as far as one of them is bare.
    pub(super) round_trip_ms: u64,
}

/// What a survey needs besides the names.
pub(super) struct Inspector<'s> {
    pub(super) hosting: &'s HostingSettings,
    pub(super) package: &'s Package,
    pub(super) fingerprint: &'s str,
    pub(super) output: Output,
}

impl Inspector<'_> {
    pub(super) fn inspect_all(
        &self,
        mut servers: Vec<Server>,
        card_names: Vec<DnsName>,
    ) -> Inspection {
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
            let fault = server.name.fault_as_host().or(duplicate);
            server.faults.extend(fault);
            names.push(server.name.clone());
            let prober = server.faults.is_empty().then(|| self.inspect(server));
            probers.push(prober.flatten());
        }
        let mut round_trip_ms = 0;
        for (index, server) in servers.iter_mut().enumerate() {
            check_public_ports(server);
            for (other, (prober, source)) in probers.iter_mut().zip(&names).enumerate() {
                if other != index
                    && let Some(prober) = prober
                {
                    let measured = check_private_ports(server, prober, source);
                    round_trip_ms = round_trip_ms.max(measured.unwrap_or_default());
                }
            }
        }
        Inspection {
            servers,
            card_names,
            round_trip_ms,
        }
    }

    fn inspect(&self, server: &mut Server) -> Option<Prober> {
        let (user, host) = (&self.hosting.ssh_user, &server.name.text);
        let login = Ssh::new(user, host, self.output.can_ask()).and_then(|ssh| {
            let (text, prober) = ssh.inspect()?;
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
            package: self.package,
            fingerprint: self.fingerprint,
            node: server.id.as_deref(),
            time: SystemClock::start().unix().get(),
        };
        server.faults.extend(facts.faults(&expected));
        let ipv6_fault = server.name.ipv6_fault(&facts.ipv6_addresses);
        server.faults.extend(ipv6_fault);
        server.session = Some((ssh, facts));
        Some(prober)
    }
}

impl Inspection {
    /// The faults of the machines that `is_wanted` accepts, and of the names on the cards.
    pub(super) fn faults(&self, is_wanted: impl Fn(&Server) -> bool) -> Vec<String> {
        let servers = self.servers.iter().filter(|it| is_wanted(it));
        let server_faults = servers.flat_map(|it| {
            let faults = it.faults.iter();
            faults.map(|fault| format!("{}: {fault}", it.label()))
        });
        let servers = self.servers.iter();
        let nodes = servers.filter(|it| it.is_required && it.id.is_some());
        let nodes = nodes.map(|it| PageServer {
            name: &it.name,
            ipv6_addresses: it.facts().map(|facts| facts.ipv6_addresses.as_slice()),
        });
        server_faults
            .chain(card_name_faults(
                &self.card_names,
                &nodes.collect::<Vec<_>>(),
            ))
            .collect()
    }
}

fn login_fault(error: &SshError, user: &str, host: &str) -> String {
    let message = error.to_string();
    let last_line = message.lines().last().unwrap_or_default();
    let cause = last_line.trim_end_matches('.');
    match error {
        SshError::Connection(_) => {
            format!(
                "no login ({cause}); start the machine, and try `ssh {user}@{host}` until it works"
            )
        }
        SshError::Command(_) => format!(
            "{user} cannot run commands as root ({cause}); as root there, install `sudo` and run: \
             echo '{user} ALL=(ALL) NOPASSWD: ALL' > /etc/sudoers.d/tally"
        ),
    }
}

/// The ports among these on which `inspect.sh` listens.
fn probed_ports(server: &Server, ports: [u16; 2]) -> Vec<u16> {
    let listens = |port: &u16| {
        server
            .facts()
            .is_some_and(|it| (*port == 80 || !it.has_firewall) && !it.busy_ports.contains(port))
    };
    ports.into_iter().filter(listens).collect()
}

fn check_public_ports(server: &mut Server) {
    let (Some(address), true) = (server.name.address(), server.id.is_some()) else {
        return;
    };
    for port in probed_ports(server, PUBLIC_PORTS) {
        if TcpStream::connect_timeout(&SocketAddr::from((address, port)), CONNECT_TIMEOUT).is_err()
        {
            server.faults.push(format!(
                "port {port} is closed; open it to everybody in your provider's firewall"
            ));
        }
    }
}

/// Returns the round trip in milliseconds, if a port is open.
fn check_private_ports(server: &mut Server, prober: &mut Prober, source: &DnsName) -> Option<u64> {
    let address = server.name.address().filter(|_| server.id.is_some())?;
    let source = &source.text;
    let mut times = Vec::new();
    for port in probed_ports(server, PRIVATE_PORTS) {
        let old_len = times.len();
        times.extend((0..PING_COUNT).map_while(|_| prober.round_trip(address, port)));
        if times.len() == old_len {
            server.faults.push(format!(
                "port {port} is closed to {source}; open it in your provider's firewall"
            ));
        }
    }
    let shortest = u64::try_from(times.into_iter().min()?.as_millis()).ok()?;
    if shortest > SLOWEST_ROUND_TRIP_MS {
        server.faults.push(format!(
            "a round trip to {source} takes {shortest} ms, and {SLOWEST_ROUND_TRIP_MS} ms is the limit; rent machines that are closer together"
        ));
        return None;
    }
    Some(shortest)
}
