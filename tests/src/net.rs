//! A simulated network for a test. Every node is in a network namespace, and every packet goes through this program.
//!
//! Each namespace has one TUN device, and this process has the device's other end. A thread carries packets between the
//! devices (`switch`) and applies the faults of the links (`link`): it cuts them one way or both ways, and delays,
//! drops, duplicates or slows down packets. It also drops packets by port and size (`filter`). The kernel needs no
//! packet filter and no queueing discipline for this. Root and `/dev/net/tun` are required.

pub mod filter;
pub mod link;
mod namespace;
mod switch;

use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};

use anyhow::Context;

use filter::Filter;
use link::{Link, Links, PacketCounts};
use namespace::Namespace;
use switch::Switch;

/// The party number of the test itself. Nodes have their ordinals.
pub const CLIENT: u64 = 0;

/// The port of every node for clients.
pub const API_PORT: u16 = 7_000;
/// The port of every node for the other nodes.
pub const PEER_PORT: u16 = 7_001;
const OPERATIONS_PORT: u16 = 7_002;
const PORTS: [u16; 3] = [API_PORT, PEER_PORT, OPERATIONS_PORT];

/// A network with its namespaces; dropping it removes them.
#[derive(Debug)]
pub struct Network {
    subnet: [u8; 3],
    links: Arc<Links>,
    namespaces: Vec<Namespace>,
    _switch: Switch,
}

impl Network {
    /// Creates a network for `nodes` nodes and the test. No link has faults.
    pub fn open(nodes: u64, seed: u64) -> anyhow::Result<Self> {
        static OPENED: AtomicU32 = AtomicU32::new(0);
        // Tests run at the same time, in one process or in several. Each network therefore has its own name, and its
        // own subnet in 10.64.0.0/10.
        let network_number = OPENED.fetch_add(1, Ordering::Relaxed);
        let number = std::process::id()
            .wrapping_mul(16)
            .wrapping_add(network_number);
        let [.., high, low] = number.to_be_bytes();
        let subnet = [10, 64 | (high & 63), low];
        let name = format!("{:02x}{low:02x}", high & 63);
        let links = Arc::new(Links::new(nodes, seed));
        let mut devices = vec![namespace::create_device(&name, CLIENT)?];
        let address = |party| party_address(subnet, party);
        namespace::set_client_address(&name, address(CLIENT)?)?;
        let mut namespaces = Vec::new();
        for ordinal in 1..=nodes {
            devices.push(namespace::create_device(&name, ordinal)?);
            namespaces.push(Namespace::make(&name, ordinal, address(ordinal)?)?);
        }
        let switch = Switch::start(devices, subnet, Arc::clone(&links))?;
        Ok(Self {
            subnet,
            links,
            namespaces,
            _switch: switch,
        })
    }

    /// The API, peer and operations addresses of a node.
    pub fn addresses(&self, ordinal: u64) -> anyhow::Result<[SocketAddr; 3]> {
        let ip = IpAddr::V4(party_address(self.subnet, ordinal)?);
        Ok(PORTS.map(|port| SocketAddr::new(ip, port)))
    }

    /// The words to put before a command so that it runs in a node's namespace.
    pub fn command_prefix(&self, ordinal: u64) -> anyhow::Result<Vec<String>> {
        let index = usize::try_from(ordinal)?.checked_sub(1);
        let namespace = index.and_then(|index| self.namespaces.get(index));
        Ok(namespace
            .context("a node without a namespace")?
            .command_prefix())
    }

    /// Sets the link from one party to another. The other direction is unchanged.
    pub fn set_link(&self, from: u64, to: u64, link: Link) {
        self.links.set(from, to, link);
    }

    pub fn set_both(&self, one: u64, other: u64, link: Link) {
        self.set_link(one, other, link);
        self.set_link(other, one, link);
    }

    /// Cuts a node off from the other nodes. The test can still reach it.
    pub fn isolate(&self, ordinal: u64) {
        for other in self.links.nodes().filter(|other| *other != ordinal) {
            self.set_both(ordinal, other, Link::CUT);
        }
    }

    /// Drops the packets that match `filter`, in addition to all other faults.
    pub fn add_filter(&self, filter: Filter) {
        self.links.add_filter(filter);
    }

    /// Removes the faults of all links, and all filters.
    pub fn heal(&self) {
        self.links.heal();
    }

    /// The packet counts so far, over all links.
    pub fn packet_counts(&self) -> PacketCounts {
        self.links.packet_counts()
    }
}

fn party_address(subnet: [u8; 3], party: u64) -> anyhow::Result<Ipv4Addr> {
    let host = u8::try_from(party)?
        .checked_add(1)
        .context("too many nodes")?;
    let [a, b, c] = subnet;
    Ok(Ipv4Addr::new(a, b, c, host))
}
