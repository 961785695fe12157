//! openraft's types as this crate fills them in, and short names for them.
//!
//! These types are private to the crate and never serialised, so a new openraft changes no data.

use std::cell::Cell;
use std::sync::atomic::{AtomicU64, Ordering};

use bytes::Bytes;
use openraft::impls::leader_id_adv;
use openraft::rt::deterministic_rng::DeterministicRng;
use openraft::rt::task_local::TaskLocalFuture;
use openraft_rt_tokio::TokioRuntime;

use headquarters::DeskReply;
use ledger::Outcome;

use crate::membership::PeerNode;

openraft::declare_raft_types!(
    /// A command is opaque bytes here; the reply is the ledger's outcome. Randomness (election
    /// timers) comes from the seed in [`ReplicaConfig`](crate::ReplicaConfig), so that a
    /// simulation can repeat a run; every entry into openraft therefore goes through
    /// [`SeededRng::run_seeded`].
    pub(crate) TypeConfig:
        D = CommandBytes,
        R = Reply,
        NodeId = u64,
        Node = PeerNode,
        AsyncRuntime = DeterministicRng<TokioRuntime>,
);

pub(crate) type LeaderId = leader_id_adv::LeaderId<u64, u64>;
pub(crate) type LogId = openraft::LogId<LeaderId>;
pub(crate) type Vote = openraft::Vote<LeaderId>;
pub(crate) type Membership = openraft::Membership<u64, PeerNode>;
pub(crate) type StoredMembership = openraft::StoredMembership<LeaderId, Membership>;
pub(crate) type Payload = openraft::EntryPayload<CommandBytes, Membership>;
pub(crate) type Entry = openraft::Entry<LeaderId, Payload>;
pub(crate) type SnapshotMeta = openraft::SnapshotMeta<LeaderId, Membership>;
pub(crate) type Snapshot<I> = openraft::Snapshot<LeaderId, Membership, I>;
pub(crate) type Metrics = openraft::RaftMetrics<TypeConfig>;
pub(crate) type RpcError = openraft::errors::RPCError<TypeConfig>;
pub(crate) type AppendEntries = openraft::raft::AppendEntriesRequest<TypeConfig>;
pub(crate) type AppendResult = openraft::raft::AppendResult<TypeConfig>;

/// One encoded `tally.log.v1.Command`. The same buffer goes to the log, to the peers and to
/// `apply`.
#[derive(Clone, PartialEq, Eq, derive_more::Debug, derive_more::Display)]
#[debug("command of {} bytes", self.0.len())]
#[display("{self:?}")]
pub(crate) struct CommandBytes(pub(crate) Bytes);

#[derive(Clone, Debug)]
pub(crate) enum Reply {
    /// A blank entry or a membership, which the ledger does not see.
    Nothing,
    Outcome(Outcome),
    Headquarters(DeskReply),
}

/// Gives each entry into openraft its own seed. There is no other randomness in the crate.
#[derive(Debug)]
pub(crate) struct SeededRng(AtomicU64);

impl SeededRng {
    pub(crate) fn new(seed: u64) -> Self {
        Self(AtomicU64::new(seed))
    }

    /// Runs `work` with its own random numbers. Tasks that openraft spawns within inherit them.
    pub(crate) fn run_seeded<F: Future>(&self, work: F) -> TaskLocalFuture<Cell<u64>, F> {
        let seed = self.0.fetch_add(1, Ordering::Relaxed);
        DeterministicRng::<TokioRuntime>::scope(seed, work)
    }
}
