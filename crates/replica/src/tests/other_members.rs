//! The other members of a cluster of three, for tests of one node. They do not answer, or report
//! their votes, or send a snapshot.

use std::collections::BTreeMap;

use futures::stream::{BoxStream, StreamExt};

use ledger::Changes;
use openraft::raft::VoteResponse;
use proto::raft;

use super::sim::disk::SimDisk;
use crate::config::BlockingExecutor;
use crate::interfaces::{
    AppendResponses, Lane, Peer, PeerFailure, SnapshotFrames, State, Transport,
};
use crate::snapshot::{self, ErrorSlot};
use crate::types::{LeaderId, LogId, Membership, SnapshotMeta, StoredMembership, Vote};
use crate::{PeerNode, wire};

/// Nodes 1 to 3, all voting.
pub(crate) fn members() -> Membership {
    let node = |ordinal| PeerNode {
        name: format!("n{ordinal}"),
        peer_address: format!("n{ordinal}:7000"),
        api_address: format!("n{ordinal}:443"),
        incarnation: String::new(),
    };
    let nodes: BTreeMap<u64, PeerNode> = (1..=3).map(|ordinal| (ordinal, node(ordinal))).collect();
    Membership::new(vec![[1, 2, 3].into()], nodes).unwrap()
}

type VoteState = (Vote, Option<LogId>);

#[derive(Default)]
pub(crate) struct OtherMembers {
    snapshots: BTreeMap<u64, LogId>,
    votes: BTreeMap<u64, VoteState>,
}

impl OtherMembers {
    /// Members that send a snapshot, with the last entry that each has applied.
    pub(crate) fn with_snapshots(snapshots: impl IntoIterator<Item = (u64, LogId)>) -> Self {
        Self {
            snapshots: snapshots.into_iter().collect(),
            votes: BTreeMap::new(),
        }
    }

    pub(crate) fn with_votes(votes: impl IntoIterator<Item = (u64, VoteState)>) -> Self {
        Self {
            snapshots: BTreeMap::new(),
            votes: votes.into_iter().collect(),
        }
    }
}

pub(crate) struct OtherMember {
    snapshot: Option<LogId>,
    vote: Option<VoteState>,
}

impl Transport for OtherMembers {
    type Peer = OtherMember;

    fn peer(&self, ordinal: u64, _node: &PeerNode, _lane: Lane) -> OtherMember {
        OtherMember {
            snapshot: self.snapshots.get(&ordinal).copied(),
            vote: self.votes.get(&ordinal).copied(),
        }
    }
}

fn no_answer<T>() -> Result<T, PeerFailure> {
    Err(PeerFailure::Unreachable("no answer".to_owned()))
}

impl Peer for OtherMember {
    async fn append(
        &self,
        _requests: BoxStream<'static, raft::AppendRequest>,
    ) -> Result<AppendResponses, PeerFailure> {
        no_answer()
    }

    async fn vote(&self, _request: raft::VoteRequest) -> Result<raft::VoteResponse, PeerFailure> {
        no_answer()
    }

    async fn pre_vote(
        &self,
        _request: raft::VoteRequest,
    ) -> Result<raft::VoteResponse, PeerFailure> {
        let Some((vote, last)) = self.vote else {
            return no_answer();
        };
        Ok(wire::encode_vote_response(&VoteResponse::new(
            vote, last, false,
        )))
    }

    async fn snapshot(
        &self,
        _frames: BoxStream<'static, raft::SnapshotFrame>,
    ) -> Result<raft::SnapshotResponse, PeerFailure> {
        no_answer()
    }

    async fn transfer_leader(
        &self,
        _request: raft::TransferLeaderRequest,
    ) -> Result<raft::TransferLeaderResponse, PeerFailure> {
        no_answer()
    }

    async fn probe(&self, _report: raft::LinkReport) -> Result<raft::LinkReport, PeerFailure> {
        no_answer()
    }

    async fn fetch_snapshot(
        &self,
        _request: raft::FetchSnapshotRequest,
    ) -> Result<SnapshotFrames, PeerFailure> {
        let Some(last) = self.snapshot else {
            return no_answer();
        };
        let frames = snapshot_up_to(&SimDisk::new(2, 0..1).open_state(), None, last);
        Ok(frames.map(Ok).boxed())
    }
}

/// The frames of a snapshot that covers the log of these members' cluster up to `last`. It comes
/// from the leader with this `vote`, or answers a fetch if there is none. It is made in `sender_state`,
/// which must be empty.
pub(crate) fn snapshot_up_to(
    sender_state: &impl State,
    vote: Option<&Vote>,
    last: LogId,
) -> BoxStream<'static, raft::SnapshotFrame> {
    let leader = LeaderId {
        term: 1,
        node_id: 1,
    };
    let founding_log_id = Some(LogId::new(leader, 0));
    let meta = SnapshotMeta {
        last_log_id: Some(last),
        last_membership: StoredMembership::new(founding_log_id, members()),
    };
    let nothing = Changes { rows: Vec::new() };
    sender_state
        .commit(nothing, wire::applied_to_bytes(&meta))
        .unwrap();
    snapshot::frames(
        snapshot::header(vote, &meta),
        sender_state.make_image().unwrap(),
        BlockingExecutor::InPlace,
        ErrorSlot::default(),
    )
}
