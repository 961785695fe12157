//! The connections that carry the requests. Every node gets the same number, whether it is Tally's or etcd's, and all
//! clients share them.

use std::net::SocketAddr;

use anyhow::Context;
use tonic::transport::{Certificate, Channel, ClientTlsConfig, Endpoint};

/// Connections to each node. A node of Tally allows 64 open calls on one connection, so three nodes serve 768 clients.
pub(super) const PER_NODE: usize = 4;

/// Connects to every node. Adjacent connections in the list lead to different nodes. Each node must present a
/// certificate signed by this authority.
pub(super) async fn open(nodes: &[SocketAddr], ca_pem: &str) -> anyhow::Result<Vec<Channel>> {
    let tls = ClientTlsConfig::new().ca_certificate(Certificate::from_pem(ca_pem));
    let mut connections = Vec::new();
    for node in nodes.iter().cycle().take(nodes.len() * PER_NODE) {
        let endpoint = Endpoint::from_shared(format!("https://{node}"))?
            .tls_config(tls.clone())?
            .tcp_nodelay(true);
        let connecting = endpoint.connect().await;
        connections.push(connecting.with_context(|| format!("connect to {node}"))?);
    }
    Ok(connections)
}
