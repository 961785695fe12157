//! Changes the membership, one change at a time.
//!
//! The caller passes the log position of the membership that it has read. If another change came in
//! between, the call ends with [`Error::MembershipChanged`] and writes nothing, so two administrators
//! cannot overwrite each other's change. Voters change in one joint step: until it is complete,
//! every decision needs a majority of the old voters and one of the new.

use std::collections::{BTreeMap, BTreeSet};

use openraft::async_runtime::WatchReceiver;
use openraft::errors::{ChangeMembershipError, ClientWriteError, RaftError};
use openraft::raft::Precondition;
use openraft::{ChangeMembers, ServerState};
use tokio::time::timeout;

use crate::error::Error;
use crate::interfaces::State;
use crate::membership::{MAX_NODES, PeerNode, node_problem};
use crate::types::LogId;
use crate::{Replica, ReplicaStatus, Role};

impl<S: State> Replica<S> {
    /// Adds a node that receives the log but has no vote. Its progress is in the status as
    /// `matched`.
    ///
    /// Does nothing if the node is already a member with the same addresses and the same data
    /// directory. A node with another data directory is refused, because it has lost its earlier
    /// votes and entries.
    pub async fn add_learner(
        &self,
        expected_index: u64,
        ordinal: u64,
        node: PeerNode,
    ) -> Result<(), Error> {
        let status = self.leader_status()?;
        let nodes = &status.members.nodes;
        let conflicts = |member: &PeerNode| {
            member.name == node.name || member.peer_address == node.peer_address
        };
        let problem = match nodes.get(&ordinal) {
            Some(member) if *member == node => return Ok(()),
            Some(member) => Some(format!(
                "node {ordinal} is a member already, at {} with another data directory; an ordinal is never used again",
                member.peer_address
            )),
            None if nodes.values().any(conflicts) || nodes.len() >= MAX_NODES => Some(format!(
                "node {ordinal} shares its name or its peer address with a member, or there are {MAX_NODES} members already"
            )),
            None => node_problem(&node).map(ToOwned::to_owned),
        };
        if let Some(what) = problem {
            return Err(Error::Invalid { what });
        }
        let change = ChangeMembers::AddNodes(BTreeMap::from([(ordinal, node)]));
        self.change(expected_index, change, true).await
    }

    /// Makes exactly `voters` the voters, in one joint step. Each must be a member. A voter that loses its vote
    /// is removed. This also completes a change that stopped between its two entries.
    pub async fn change_voters(
        &self,
        expected_index: u64,
        voters: BTreeSet<u64>,
    ) -> Result<(), Error> {
        let status = self.leader_status()?;
        if !status.is_joint_membership && status.members.voters == voters {
            return Ok(());
        }
        let change = ChangeMembers::ReplaceAllVoters(voters);
        self.change(expected_index, change, false).await
    }

    pub async fn remove_learner(&self, expected_index: u64, ordinal: u64) -> Result<(), Error> {
        let status = self.leader_status()?;
        if !status.members.nodes.contains_key(&ordinal) {
            return Ok(());
        }
        let change = ChangeMembers::RemoveNodes(BTreeSet::from([ordinal]));
        self.change(expected_index, change, true).await
    }

    /// Sets whether this node stands for election when it has no leader. Turn this off before you
    /// stop the node. It is then not handed the lead either, and stands only if reports wait.
    pub fn set_electable(&self, is_electable: bool) {
        self.inner.candidacy.set_drained(!is_electable);
        self.inner.links.set_drained(!is_electable);
    }

    async fn change(
        &self,
        expected_index: u64,
        change: ChangeMembers<u64, PeerNode>,
        keep_as_learner: bool,
    ) -> Result<(), Error> {
        let raft = &self.inner.raft;
        let last_change = || *raft.metrics().borrow_watched().membership_config.log_id();
        let changed_error = |found: Option<LogId>| Error::MembershipChanged {
            expected: expected_index,
            found: found.map_or(0, |found| found.index),
        };
        let current = last_change();
        let Some(position) = current.filter(|current| current.index == expected_index) else {
            return Err(changed_error(current));
        };
        let precondition = Precondition::LastMembershipLogId {
            last_membership_log_id: Some(position),
        };
        let request = Box::pin(async {
            self.wait_for_first_commit().await;
            let propose = || {
                raft.change_membership_if(change.clone(), keep_as_learner, [precondition.clone()])
            };
            self.write(propose).await
        });
        let Ok(result) = timeout(self.inner.config.membership_deadline, request).await else {
            return Err(Error::Unavailable {
                what: "the membership did not change within its deadline; read it again",
            });
        };
        match result {
            Ok(_) => Ok(()),
            Err(RaftError::Fatal(fatal)) => Err(Error::fatal(fatal)),
            Err(RaftError::APIError(
                ClientWriteError::PreconditionFailed(_)
                | ClientWriteError::ChangeMembershipError(ChangeMembershipError::InProgress(_)),
            )) => Err(changed_error(last_change())),
            Err(RaftError::APIError(ClientWriteError::ChangeMembershipError(
                ChangeMembershipError::UncommittedLeaderLog(_),
            ))) => Err(Error::Unavailable {
                what: "this node has only just become the leader",
            }),
            Err(RaftError::APIError(error)) => Err(self.write_error(error)),
        }
    }

    /// Waits until this leader has committed an entry of its own term, or no longer leads. Before
    /// that, it may not change the members.
    async fn wait_for_first_commit(&self) {
        let mut metrics = self.inner.raft.metrics();
        let first_commit = metrics.wait_until(|metrics| {
            let committed_leader = metrics.local_committed.map(|it| it.leader_id);
            metrics.state != ServerState::Leader || committed_leader == Some(metrics.vote.leader_id)
        });
        // If consensus has ended, the change says so.
        drop(first_commit.await);
    }

    pub(crate) fn leader_status(&self) -> Result<ReplicaStatus, Error> {
        let status = self.status();
        if status.role == Role::Leader {
            return Ok(status);
        }
        let is_other = |leader: &u64| *leader != status.ordinal;
        Err(Error::NotLeader {
            hint: status.leader.filter(is_other),
        })
    }
}
