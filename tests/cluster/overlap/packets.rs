//! Faults that drop some of one node's packets: by direction, port, peer and size.

use testkit::Random;
use tests::net::filter::{Filter, Server};
use tests::net::{API_PORT, CLIENT, PEER_PORT};

/// The packets that a node loses.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct PacketLoss {
    pub(super) direction: Direction,
    pub(super) ports: Ports,
    /// The place of the only node at the other end. Without it, the fault affects all.
    pub(super) peer: Option<usize>,
    /// Packets of up to this many bytes pass.
    pub(super) longer_than: usize,
}

/// The direction of the lost packets, seen from the faulty node.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Direction {
    In,
    Out,
    Both,
}

/// The connections that lose packets. The test always reaches the operations port.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Ports {
    /// All connections with other nodes.
    Any,
    /// The connections that other nodes open to this node's peer port.
    OwnPeer,
    /// The connections that this node opens to other nodes' peer ports.
    OthersPeer,
    /// The connections to this node's API port, also those of clients.
    OwnApi,
    /// Both `OwnPeer` and `OwnApi`.
    OwnPeerAndApi,
}

impl PacketLoss {
    /// A firewall lets no connection in. The node's own calls pass.
    pub(super) const INBOUND_BLOCKED: Self = Self {
        direction: Direction::In,
        ports: Ports::OwnPeerAndApi,
        peer: None,
        longer_than: 0,
    };
    /// A tunnel loses the node's packets of full size, which is 1,400 bytes in this network.
    pub(super) const LARGE_PACKETS: Self = Self {
        direction: Direction::Out,
        ports: Ports::Any,
        peer: None,
        longer_than: 1_300,
    };
    /// The node is cut off from the other nodes.
    pub(super) const CUT: Self = Self {
        direction: Direction::Both,
        ports: Ports::Any,
        peer: None,
        longer_than: 0,
    };

    /// Draws a fault. `peer` is the other end if the fault affects only one link.
    pub(super) fn draw(random: &mut Random, peer: usize) -> Self {
        let directions = [Direction::In, Direction::Out, Direction::Both];
        let ports = [
            Ports::Any,
            Ports::OwnPeer,
            Ports::OthersPeer,
            Ports::OwnApi,
            Ports::OwnPeerAndApi,
        ];
        Self {
            direction: *random.pick(&directions).unwrap(),
            ports: ports[random.weighted_index(&[3, 3, 3, 1, 1]).unwrap()],
            peer: random.chance_per_mille(350).then_some(peer),
            longer_than: *random.pick(&[0, 0, 0, 200, 700, 1_300]).unwrap(),
        }
    }

    /// The filters for this fault of `node`. `ordinals` has the members, and `all` also has the spares.
    pub(super) fn filters(self, node: u64, ordinals: &[u64], all: &[u64]) -> Vec<Filter> {
        let is_affected = |other: &u64| self.peer.is_none_or(|peer| ordinals[peer] == *other);
        let others = all.iter().copied().filter(is_affected).chain([CLIENT]);
        let mut filters = Vec::new();
        for other in others.filter(|other| *other != node) {
            for server in self.ports.servers(node, other) {
                filters.extend(self.direction.ways(node, other).map(|(from, to)| Filter {
                    from,
                    to,
                    server,
                    longer_than: self.longer_than,
                    only_opening: false,
                }));
            }
        }
        filters
    }
}

impl Direction {
    /// The senders and receivers.
    fn ways(self, node: u64, other: u64) -> impl Iterator<Item = (u64, u64)> {
        let inward = (self != Self::Out).then_some((other, node));
        let outward = (self != Self::In).then_some((node, other));
        inward.into_iter().chain(outward)
    }
}

impl Ports {
    /// Whether clients lose packets.
    pub(super) fn affects_clients(self) -> bool {
        matches!(self, Self::OwnApi | Self::OwnPeerAndApi)
    }

    /// The value of [`Filter::server`] for each filter between two parties.
    fn servers(self, node: u64, other: u64) -> Vec<Option<Server>> {
        let server = |party, port| Some(Server { party, port });
        match self {
            Self::Any | Self::OwnPeer | Self::OthersPeer if other == CLIENT => Vec::new(),
            Self::Any => vec![None],
            Self::OwnPeer => vec![server(node, PEER_PORT)],
            Self::OthersPeer => vec![server(other, PEER_PORT)],
            Self::OwnApi => vec![server(node, API_PORT)],
            Self::OwnPeerAndApi => vec![server(node, PEER_PORT), server(node, API_PORT)],
        }
    }
}
