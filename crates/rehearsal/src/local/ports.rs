//! The ports of a rehearsal.

use std::net::{Ipv4Addr, SocketAddr, TcpListener};

use cluster_client::{CliError, CliResult};
use serde::{Deserialize, Serialize};
use setup::NodePlan;

const NODE_COUNT: u16 = 3;
const DEFAULT_BASE: u16 = 7100;

/// The first port. Each node has the three ports of [`NodePlan::on_loopback`], and one for its pages.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ports(pub u16);

impl Ports {
    #[must_use]
    pub fn first_free() -> Self {
        let mut candidates = (DEFAULT_BASE..8000).step_by(100).map(Self);
        candidates
            .find(|ports| ports.first_in_use().is_none())
            .unwrap_or(Self(DEFAULT_BASE))
    }

    pub fn node_plans(self) -> Vec<NodePlan> {
        NodePlan::on_loopback(NODE_COUNT, self.0).unwrap_or_default()
    }

    /// The addresses that browsers open: the two on the cards, and the public's.
    pub(super) fn proxy_addresses(self) -> [SocketAddr; 3] {
        [self.at_offset(3), self.at_offset(13), self.at_offset(5)]
    }

    pub fn health_address(self) -> SocketAddr {
        self.at_offset(23)
    }

    fn at_offset(self, offset: u16) -> SocketAddr {
        (Ipv4Addr::LOCALHOST, self.0.saturating_add(offset)).into()
    }

    pub fn expect_free(self) -> CliResult<()> {
        let Some(address) = self.first_in_use() else {
            return Ok(());
        };
        let advice = "stop the other rehearsal or program, or give another --base-port";
        Err(CliError::usage(format!("port {} is in use", address.port())).advise(advice))
    }

    fn first_in_use(self) -> Option<SocketAddr> {
        let nodes = self.node_plans().into_iter();
        let all = nodes.flat_map(|node| {
            [
                node.api_address,
                node.peer_address,
                node.operations_address,
                pages_address(&node),
            ]
        });
        all.chain(self.proxy_addresses())
            .chain([self.health_address()])
            .find(|address| TcpListener::bind(address).is_err())
    }
}

/// Where a node serves its pages without TLS.
pub(super) fn pages_address(node: &NodePlan) -> SocketAddr {
    let api = node.api_address;
    (api.ip(), api.port().saturating_add(4)).into()
}
