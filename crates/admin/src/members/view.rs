//! The status that every node reports, and which of them leads.

use std::collections::BTreeSet;
use std::time::Duration;

use cluster_client::answer::NodeFailure;
use cluster_client::connection::{Connections, NodeAddress};
use cluster_client::request::GetStatus;
use futures::future::join_all;
use proto::v1::NodeStatus;
use proto::v1::node_status::Member;

use super::{Error, poll_until};

pub use proto::members::{
    MAX_LAG_ENTRIES, entries_behind, is_caught_up, is_responding, member, member_named, voters,
};

pub const STATUS_TIMEOUT: Duration = Duration::from_secs(3);

/// The same with a test, which may take three seconds. A node that is late would count as safe to restart.
const SELF_TEST_TIMEOUT: Duration = Duration::from_secs(5);

/// How long nodes that have just started may take to become healthy.
const SETTLE_TIMEOUT: Duration = Duration::from_secs(30);

/// The message for a node whose genesis differs from that of the majority.
pub const OTHER_ELECTION: &str =
    "it serves another election; start this election's node on that machine";

/// The status of all nodes at one time.
#[derive(Debug, Clone)]
pub struct View {
    /// Each address with the node's status, in the order of the addresses.
    pub nodes: Vec<(NodeAddress, Result<NodeStatus, NodeFailure>)>,
}

#[derive(Debug, Clone, Copy)]
pub struct RespondingNode<'v> {
    /// Its number among the connections.
    pub index: usize,
    pub address: &'v NodeAddress,
    pub status: &'v NodeStatus,
}

impl View {
    pub async fn fetch(connections: &Connections) -> View {
        fetch_view(connections, None).await
    }

    /// Asks the nodes for their status until it is as expected, or until they have had time to settle.
    pub async fn fetch_until(
        connections: &Connections,
        is_expected: impl Fn(&View) -> bool,
    ) -> View {
        let poll = async || match View::fetch(connections).await {
            view if is_expected(&view) => Ok(view),
            view => Err(view),
        };
        let (Ok(view) | Err(view)) = poll_until(SETTLE_TIMEOUT, poll).await;
        view
    }

    /// The status with the newest member list, among the nodes that have a log.
    pub(crate) fn newest_members_status(&self) -> Option<&NodeStatus> {
        let started = self.statuses().filter(|it| it.tree_size > 0);
        started.max_by_key(|it| it.membership_index)
    }

    /// Asks every node to test the path of a report first, unless it has passed that test within the last second. Use
    /// this before you call the cluster healthy or stop a node.
    pub async fn fetch_with_self_test(connections: &Connections) -> View {
        Self::fetch_with_recent_self_test(connections, 1).await
    }

    /// Like [`Self::fetch_with_self_test`], for a caller that asks again and again and accepts a test that is so
    /// many seconds old.
    pub async fn fetch_with_recent_self_test(connections: &Connections, seconds: u64) -> View {
        let mut view = fetch_view(connections, Some(seconds)).await;
        if let Some(genesis) = view.genesis() {
            for (_, answer) in &mut view.nodes {
                if answer.as_ref().is_ok_and(|it| it.genesis != genesis) {
                    *answer = Err(NodeFailure::Misbehaved(OTHER_ELECTION.to_owned()));
                }
            }
        }
        if view.silent_addresses().next().is_some() {
            // A test may have passed just before that node failed.
            let answers = view.nodes.iter_mut().enumerate();
            let tests = answers.map(async |(index, (_, answer))| {
                if answer.as_ref().is_ok_and(|it| it.path_works == Some(true)) {
                    let retest = GetStatus {
                        self_test_age_seconds: Some(0),
                    };
                    *answer = connections.ask_one(index, SELF_TEST_TIMEOUT, &retest).await;
                }
            });
            join_all(tests).await;
        }
        view
    }

    /// The genesis of the election that a majority of the addresses serves.
    pub fn genesis(&self) -> Option<Vec<u8>> {
        let genesis_hashes = || self.statuses().map(|status| &status.genesis);
        let majority = self.nodes.len() / 2 + 1;
        let common = genesis_hashes()
            .find(|one| genesis_hashes().filter(|it| it == one).count() >= majority);
        common.map(|genesis| genesis.to_vec())
    }

    pub fn responding(&self) -> impl Iterator<Item = RespondingNode<'_>> {
        let nodes = self.nodes.iter().enumerate();
        nodes.filter_map(|(index, (address, answer))| {
            answer.as_ref().ok().map(|status| RespondingNode {
                index,
                address,
                status,
            })
        })
    }

    pub fn silent_addresses(&self) -> impl Iterator<Item = (&NodeAddress, &NodeFailure)> {
        let nodes = self.nodes.iter();
        nodes.filter_map(|(address, answer)| Some((address, answer.as_ref().err()?)))
    }

    /// Whether this member's public address was asked, and gave no answer.
    pub(super) fn is_silent(&self, member: &Member) -> bool {
        let mut failures = self.silent_addresses();
        failures.any(|(address, _)| address.as_str() == member.api_address)
    }

    /// A process that answers at several addresses counts once. Two machines with one id stay two.
    pub(crate) fn distinct_responding(&self) -> impl Iterator<Item = RespondingNode<'_>> {
        let mut processes = BTreeSet::new();
        self.responding().filter(move |node| {
            let status = node.status;
            processes.insert((&status.node, &status.incarnation, status.run))
        })
    }

    pub fn statuses(&self) -> impl Iterator<Item = &NodeStatus> {
        self.distinct_responding().map(|node| node.status)
    }

    pub fn node(&self, id: &str) -> Result<RespondingNode<'_>, Error> {
        let node = self.responding().find(|node| node.status.node == id);
        node.ok_or_else(|| Error::NoSuchNode(id.to_owned()))
    }

    /// The node that claims to lead. If two do, it is the one that more nodes name as the leader, and
    /// then the one with the later term, because the other has not heard of it yet.
    pub fn leader(&self) -> Result<RespondingNode<'_>, Error> {
        let leaders = self.responding().filter(|it| it.status.is_leader());
        let follower_count = |leader: &RespondingNode<'_>| {
            let ordinals = self.statuses().map(|status| status.leader);
            ordinals.filter(|it| *it == leader.status.ordinal).count()
        };
        let leader = leaders.max_by_key(|node| (follower_count(node), node.status.term));
        leader.ok_or_else(|| {
            let silent = self.silent_addresses();
            let failures = silent.map(|(at, why)| (at.clone(), why.clone()));
            Error::NoLeader(failures.collect())
        })
    }
}

/// Asks all nodes at the same time.
async fn fetch_view(connections: &Connections, self_test_age_seconds: Option<u64>) -> View {
    let timeout = self_test_age_seconds.map_or(STATUS_TIMEOUT, |_| SELF_TEST_TIMEOUT);
    let request = GetStatus {
        self_test_age_seconds,
    };
    let nodes = connections.ask_all(timeout, &request).await;
    View { nodes }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn node(ordinal: u64, role: &str, term: u64) -> (NodeAddress, Result<NodeStatus, NodeFailure>) {
        let status = NodeStatus {
            node: format!("n{ordinal}"),
            ordinal,
            role: role.to_owned(),
            term,
            ..NodeStatus::default()
        };
        (NodeAddress::parse("h:1").unwrap(), Ok(status))
    }

    #[test]
    fn of_two_that_say_they_lead_the_later_term_counts() {
        let view = View {
            nodes: vec![
                node(1, "leader", 3),
                node(2, "leader", 4),
                node(3, "follower", 4),
            ],
        };
        assert_eq!(view.leader().unwrap().status.ordinal, 2);
        assert_eq!(view.node("n3").unwrap().index, 2);
        assert!(view.node("n4").is_err());
        let leaderless_view = View {
            nodes: vec![node(1, "follower", 3)],
        };
        assert!(matches!(leaderless_view.leader(), Err(Error::NoLeader(_))));
    }
}
