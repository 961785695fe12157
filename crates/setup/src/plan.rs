//! The decisions before an election is made.

use std::net::SocketAddr;

use caucus::{ElectionId, ElectionRules, Roster};
use receipt::{ElectionKind, NodeId, WitnessLine};
use tlog::{Origin, UnixSeconds, VerifierKey};

/// Everything that people decide. The rest is random.
#[derive(Debug, Clone)]
pub struct Plan {
    /// The election's name, which is in every note.
    pub election: ElectionId,
    pub origin: Origin,
    pub kind: ElectionKind,
    pub roster: Roster,
    pub rules: ElectionRules,
    /// The voting nodes, by ordinal from 1.
    pub nodes: Vec<NodePlan>,
    pub opens: UnixSeconds,
    pub closes: UnixSeconds,
    /// Paper vouchers for each unit, for reports by telephone.
    pub vouchers_per_unit: u8,
    /// Outside witnesses: their keys for the manifest, their addresses for the nodes.
    pub witnesses: Vec<WitnessPlan>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct WitnessPlan {
    pub manifest_line: WitnessLine,
    /// The address at which nodes reach it: `https://…`, or `http://…` on this machine.
    pub url: String,
}

impl WitnessPlan {
    /// Reads `<id> <url> <vkey>`.
    pub fn parse(text: &str) -> Option<Self> {
        let [id, url, key] = text.split(' ').collect::<Vec<_>>()[..] else {
            return None;
        };
        let manifest_line = WitnessLine {
            id: NodeId::parse(id)?,
            key: VerifierKey::parse(key).ok()?,
        };
        let url = url.to_owned();
        Some(Self { manifest_line, url })
    }
}

#[derive(Debug, Clone)]
pub struct NodePlan {
    /// Its number in consensus.
    pub ordinal: u64,
    /// Its id, such as `n1`.
    pub id: NodeId,
    /// Where clients reach it.
    pub api_address: SocketAddr,
    /// Where the other nodes reach it.
    pub peer_address: SocketAddr,
    /// Where its operator reaches `/metrics`, `/livez` and `/readyz`.
    pub operations_address: SocketAddr,
}

impl NodePlan {
    /// Nodes `n1` to `n<count>` on this machine. Node i listens on `base + 10 (i - 1)` for
    /// clients, on the next port for its peers and on the one after for operations.
    ///
    /// `None` if the ports do not fit or there are no nodes.
    pub fn on_loopback(count: u16, base_port: u16) -> Option<Vec<NodePlan>> {
        let node_plan = |number: u16| {
            let first_port = base_port.checked_add(number.checked_sub(1)?.checked_mul(10)?)?;
            let address = |port| SocketAddr::from(([127, 0, 0, 1], port));
            let port = |offset: u16| first_port.checked_add(offset).map(address);
            NodePlan::numbered('n', u64::from(number), [port(0)?, port(1)?, port(2)?])
        };
        (count > 0 && base_port > 0).then(|| (1..=count).map(node_plan).collect())?
    }

    /// A node whose id is this letter and its ordinal. The addresses are for clients, peers and
    /// operations.
    pub fn numbered(letter: char, ordinal: u64, addresses: [SocketAddr; 3]) -> Option<NodePlan> {
        let [api, peers, operations] = addresses;
        Some(NodePlan {
            ordinal,
            id: NodeId::parse(&format!("{letter}{ordinal}"))?,
            api_address: api,
            peer_address: peers,
            operations_address: operations,
        })
    }
}
