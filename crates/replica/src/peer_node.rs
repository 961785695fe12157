//! A node's name and addresses, as the other members use them.

/// Longest address or name, in bytes: a DNS name has at most 253, and a port five digits more.
const MAX_ADDRESS_BYTES: usize = 260;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PeerNode {
    /// The node's id in the manifest, for example `n1`.
    pub name: String,
    /// Host and port of its peer listener.
    pub peer_address: String,
    /// Host and port of its public API.
    pub api_address: String,
    /// The incarnation of its data directory, 32 hexadecimal digits. A node that lost its directory
    /// has a new one, and the other members refuse its messages.
    pub incarnation: String,
}

impl PeerNode {
    pub(crate) fn problem(&self) -> Option<&'static str> {
        let required = [&self.name, &self.peer_address, &self.api_address];
        if required.iter().any(|field| field.is_empty()) {
            return Some("a node needs a name, a peer address and an API address");
        }
        let mut fields = required.into_iter().chain([&self.incarnation]);
        if fields.any(|field| field.len() > MAX_ADDRESS_BYTES) {
            return Some("a name or an address of a node is too long");
        }
        None
    }
}
