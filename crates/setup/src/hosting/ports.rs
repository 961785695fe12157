//! Tries each node's ports from this computer and from the other machines.

use std::net::{SocketAddr, TcpStream};
use std::time::{Duration, Instant};

use super::server::Server;
use super::ssh::Prober;
use crate::SLOWEST_ROUND_TRIP_MS;

const PUBLIC_PORTS: [u16; 2] = [80, 443];

const PRIVATE_PORTS: [u16; 2] = [7101, 7102];

const CONNECT_TIMEOUT: Duration = Duration::from_secs(3);
const RETRY_PAUSE: Duration = Duration::from_millis(200);

/// A round trip is the shortest of so many, because a busy machine adds its own delay.
const PING_COUNT: usize = 5;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Phase {
    /// `inspect.sh` listens on a bare machine. An installed one may not admit a new machine yet.
    BeforeInstall,
    AfterInstall,
}

/// Adds the faults to the servers, which have these probers. Returns the slowest round trip in milliseconds.
pub(super) fn check(servers: &mut [Server], mut probers: Vec<Option<Prober>>, phase: Phase) -> u64 {
    let hosts: Vec<String> = servers.iter().map(|it| it.dns_name.text.clone()).collect();
    let mut slowest = 0;
    for server in servers.iter_mut().filter(|it| it.node_id.is_some()) {
        let should_probe = phase == Phase::AfterInstall && server.is_prepared
            || phase == Phase::BeforeInstall && server.is_new();
        let (Some(address), true) = (server.dns_name.only_ipv4(), should_probe) else {
            continue;
        };
        for port in PUBLIC_PORTS {
            if must_answer(server, port, phase)
                && let Err(error) = connect((address, port).into())
            {
                add_fault(server, port, "this computer", &error.to_string(), phase);
            }
        }
        for (prober, source) in probers.iter_mut().zip(&hosts) {
            if let Some(prober) = prober.as_mut().filter(|_| *source != server.dns_name.text) {
                slowest =
                    slowest.max(check_private_ports(server, prober, source, phase).unwrap_or(0));
            }
        }
    }
    slowest
}

fn must_answer(server: &Server, port: u16, phase: Phase) -> bool {
    let facts = server.facts().filter(|it| !it.busy_ports.contains(&port));
    facts.is_some_and(|it| phase == Phase::AfterInstall || !it.has_firewall)
}

/// A program that has just started may refuse for a moment.
fn connect(address: SocketAddr) -> std::io::Result<TcpStream> {
    let started_at = Instant::now();
    loop {
        match TcpStream::connect_timeout(&address, CONNECT_TIMEOUT) {
            Err(_) if started_at.elapsed() < CONNECT_TIMEOUT => std::thread::sleep(RETRY_PAUSE),
            result => return result,
        }
    }
}

fn add_fault(server: &mut Server, port: u16, source: &str, reason: &str, phase: Phase) {
    let firewall_advice = match (phase, port) {
        _ if server.facts().is_some_and(|it| it.has_ufw) => {
            format!("run `sudo ufw allow {port}/tcp` there")
        }
        (Phase::AfterInstall, 443) => {
            "let any other firewall on the machine allow 7100, to which Tally leads this port"
                .to_owned()
        }
        (Phase::BeforeInstall | Phase::AfterInstall, _) => {
            "allow it in any firewall on the machine".to_owned()
        }
    };
    server.faults.push(format!(
        "port {port} is closed to {source} ({reason}); {firewall_advice}, and open {port} in your provider's firewall"
    ));
}

/// Returns the round trip in milliseconds, if a port is open and the machines are close enough.
fn check_private_ports(
    server: &mut Server,
    prober: &mut Prober,
    source: &str,
    phase: Phase,
) -> Option<u64> {
    let address = server.dns_name.only_ipv4()?;
    let mut times = Vec::new();
    for port in PRIVATE_PORTS {
        let pings = (0..PING_COUNT).map(|_| prober.round_trip(address, port));
        match pings.collect::<Result<Vec<_>, _>>() {
            Ok(pings) => times.extend(pings),
            Err(reason) if must_answer(server, port, phase) => {
                add_fault(server, port, source, &reason, phase);
            }
            Err(_) => {}
        }
    }
    let shortest = u64::try_from(times.into_iter().min()?.as_millis()).ok()?;
    if shortest > SLOWEST_ROUND_TRIP_MS && phase == Phase::BeforeInstall {
        server.faults.push(format!(
            "a round trip to {source} takes {shortest} ms, and {SLOWEST_ROUND_TRIP_MS} ms is the limit; rent machines that are closer together"
        ));
        return None;
    }
    Some(shortest)
}
