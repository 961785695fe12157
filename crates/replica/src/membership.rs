//! The members of a cluster, and the checks of a membership.
//!
//! The Raft id of a node is the ordinal of its line in the manifest and is never used again.
//! Quorums of receipts count the manifest's lines; the voters here decide only what is committed.

use std::collections::{BTreeMap, BTreeSet};

pub use proto::raft::PeerNode;

use crate::error::Error;
use crate::types::Membership;

/// Most nodes a membership may name, voters and learners together: five voters, and as many
/// spares that are catching up.
pub(crate) const MAX_NODES: usize = 10;

/// Longest address or name, in bytes: a DNS name has at most 253, and a port five digits more.
const MAX_ADDRESS_BYTES: usize = 260;

pub(crate) fn node_problem(node: &PeerNode) -> Option<&'static str> {
    let required_fields = [&node.name, &node.peer_address, &node.api_address];
    if required_fields.iter().any(|field| field.is_empty()) {
        return Some("a node needs a name, a peer address and an API address");
    }
    let mut fields = required_fields.into_iter().chain([&node.incarnation]);
    if fields.any(|field| field.len() > MAX_ADDRESS_BYTES) {
        return Some("a name or an address of a node is too long");
    }
    None
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct MembersStatus {
    /// The voters. While the membership changes, these are the old and the new ones.
    pub voters: BTreeSet<u64>,
    /// All members, voters and learners, with their addresses.
    pub nodes: BTreeMap<u64, PeerNode>,
}

impl From<&Membership> for MembersStatus {
    fn from(membership: &Membership) -> Self {
        let nodes = membership.nodes();
        Self {
            voters: membership.voter_ids().collect(),
            nodes: nodes.map(|(id, node)| (*id, node.clone())).collect(),
        }
    }
}

/// Checks the first membership of a cluster: `ordinal` must be a member, the number of voters odd,
/// and no name or peer address may occur twice.
pub(crate) fn check_initial(ordinal: u64, nodes: &BTreeMap<u64, PeerNode>) -> Result<(), Error> {
    if !nodes.contains_key(&ordinal) {
        return Err(Error::invalid("this node is not among the first members"));
    }
    if nodes.len() > MAX_NODES || nodes.len().is_multiple_of(2) {
        return Err(Error::invalid(
            "a cluster begins with 1, 3, 5, 7 or 9 nodes",
        ));
    }
    if let Some(problem) = nodes.values().find_map(node_problem) {
        return Err(Error::invalid(problem));
    }
    let names: BTreeSet<_> = nodes.values().map(|node| &node.name).collect();
    let addresses: BTreeSet<_> = nodes.values().map(|node| &node.peer_address).collect();
    if names.len() < nodes.len() || addresses.len() < nodes.len() {
        return Err(Error::invalid("two nodes share a name or a peer address"));
    }
    Ok(())
}

pub(crate) fn find_problem(membership: &Membership) -> Option<&'static str> {
    let count = membership.nodes().count();
    if count == 0 || count > MAX_NODES {
        return Some("a membership with no node or too many nodes");
    }
    if membership.voter_ids().next().is_none() {
        return Some("a membership without voters");
    }
    membership.nodes().find_map(|(_, node)| node_problem(node))
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::{PeerNode, check_initial};

    fn nodes(count: u64) -> BTreeMap<u64, PeerNode> {
        (1..=count)
            .map(|ordinal| {
                let node = PeerNode {
                    name: format!("n{ordinal}"),
                    peer_address: format!("10.0.0.{ordinal}:7000"),
                    api_address: format!("10.0.0.{ordinal}:443"),
                    incarnation: String::new(),
                };
                (ordinal, node)
            })
            .collect()
    }

    #[test]
    fn three_nodes_with_addresses_of_their_own_may_begin() {
        check_initial(2, &nodes(3)).unwrap();
    }

    #[test]
    fn a_first_membership_that_cannot_work_is_refused() {
        let mut shared = nodes(3);
        shared.get_mut(&2).unwrap().peer_address = "10.0.0.1:7000".to_owned();
        let mut nameless = nodes(3);
        nameless.get_mut(&3).unwrap().name.clear();
        for (ordinal, nodes) in [
            (4, nodes(3)),
            (1, nodes(2)),
            (1, nodes(11)),
            (1, shared),
            (1, nameless),
        ] {
            assert!(check_initial(ordinal, &nodes).is_err(), "{nodes:?}");
        }
    }
}
