//! Matches the given addresses with the members. Nodes are counted by their ids, because a node may have several
//! addresses, or none.
//!
//! A member without a given address is not asked at the one in the member list. That address may be closed to this
//! machine, or have another certificate, so a failure there would prove nothing.

use cluster_client::answer::NodeFailure;
use cluster_client::connection::NodeAddress;
use proto::v1::NodeStatus;
use proto::v1::node_status::Member;

use super::view::{self, RespondingNode, View};
use super::{health, links};

/// One node, or an address that does not respond.
#[derive(Debug, Clone, Copy)]
pub struct Contact<'v> {
    /// `None` if no node is known to be missing at this address.
    pub id: Option<&'v str>,
    pub address: &'v str,
    pub reach: Reach<'v>,
}

#[derive(Debug, Clone, Copy)]
pub enum Reach<'v> {
    Responds(RespondingNode<'v>),
    /// Its address was asked, and gave no usable answer.
    Fails(&'v NodeFailure),
    /// Its address was not given, and the node with this id cannot reach it.
    UnreachableFrom(&'v str),
    /// Its address was not given, and no node has reported a failure.
    NotContacted,
}

impl<'v> Contact<'v> {
    /// A member to which none of the given addresses is known to point. Followers count only if no leader answers.
    pub fn without_address(view: &'v View, member: &'v Member) -> Self {
        let leader = view.leader().ok().map(|it| it.status);
        let cannot_reach = |status: &&NodeStatus| {
            let is_leader = leader.is_some_and(|it| it.ordinal == status.ordinal);
            view::member(status, member.ordinal).is_some_and(|it| {
                let is_link_down = it.unreached || !it.connection_error.is_empty();
                is_link_down || (is_leader && !view::is_responding(status, it))
            })
        };
        let reporter = match leader {
            Some(_) => leader.filter(cannot_reach),
            None => view.statuses().find(cannot_reach),
        };
        Self {
            id: Some(member.name.as_str()),
            address: &member.api_address,
            reach: reporter.map_or(Reach::NotContacted, |it| Reach::UnreachableFrom(&it.node)),
        }
    }

    pub fn name(&self) -> &'v str {
        self.id.unwrap_or(self.address)
    }

    pub const fn status(&self) -> Option<&'v NodeStatus> {
        match self.reach {
            Reach::Responds(node) => Some(node.status),
            Reach::Fails(_) | Reach::UnreachableFrom(_) | Reach::NotContacted => None,
        }
    }

    pub const fn was_contacted(&self) -> bool {
        matches!(self.reach, Reach::Responds(_) | Reach::Fails(_))
    }
}

/// Each node once, in the order of the addresses. The voters without an address come last.
pub fn list(view: &View) -> Vec<Contact<'_>> {
    list_with_earlier_ids(view, |_| None)
}

/// `earlier_id` names the node that has answered at an address before.
pub(crate) fn list_with_earlier_ids<'v>(
    view: &'v View,
    earlier_id: impl Fn(&NodeAddress) -> Option<&'v str>,
) -> Vec<Contact<'v>> {
    let addressed_nodes = view.nodes.iter().enumerate();
    let addressed_nodes = addressed_nodes.map(|(index, (address, answer))| {
        let (id, reach) = match answer {
            Ok(status) => {
                let node = RespondingNode {
                    index,
                    address,
                    status,
                };
                (Some(status.node.as_str()), Reach::Responds(node))
            }
            Err(failure) => {
                let id = links::member_id_at(view, address).or_else(|| earlier_id(address));
                let missing_id = id.filter(|id| view.node(id).is_err());
                (missing_id, Reach::Fails(failure))
            }
        };
        let address = address.as_str();
        Contact { id, address, reach }
    });
    let voters = health::members(view).iter().filter(|it| it.voter);
    let voters = voters.map(|voter| Contact::without_address(view, voter));
    let mut contacts: Vec<Contact<'v>> = Vec::new();
    for contact in addressed_nodes.chain(voters) {
        if contacts.iter().all(|it| it.name() != contact.name()) {
            contacts.push(contact);
        }
    }
    contacts
}

/// The ids of the voters about which nothing is known.
pub fn uncontacted_voters(view: &View) -> impl Iterator<Item = &str> {
    let contacts = list(view).into_iter();
    let uncontacted_voters = contacts.filter(|it| matches!(it.reach, Reach::NotContacted));
    uncontacted_voters.map(|it| it.name())
}
