//! Proposing commands to the log.

use std::time::Duration;

use bytes::Bytes;
use headquarters::DeskReply;
use ledger::{Command, Outcome, RuleLevel, UnixMillis};
use openraft::async_runtime::WatchReceiver;
use openraft::errors::{ClientWriteError, ForwardReason, RaftError};
use openraft::raft::ClientWriteResponse;
use openraft::{Instant as _, ServerState};
use tokio::time::timeout;

use crate::interfaces::State;
use crate::types::{CommandBytes, Reply, TypeConfig};
use crate::{Error, Replica, codec};

type WriteResult =
    Result<ClientWriteResponse<TypeConfig>, RaftError<TypeConfig, ClientWriteError<TypeConfig>>>;

/// Extends the deadline of a command with this many bytes by three seconds for each whole MiB. The manifest of a large
/// election takes seconds to apply. If it were proposed again meanwhile, its copies would delay the heartbeats.
pub fn deadline_for(bytes: usize, base: Duration) -> Duration {
    let mebibytes = u32::try_from(bytes >> 20).unwrap_or(u32::MAX);
    base.saturating_add(Duration::from_secs(3).saturating_mul(mebibytes))
}

impl<S: State> Replica<S> {
    /// Proposes a command and returns its outcome once a majority has the command on disk. The
    /// outcome is final and the same on every node. Dropping the future does not withdraw the
    /// command.
    pub async fn propose(&self, command: Command) -> Result<Outcome, Error> {
        self.propose_with_level(command, RuleLevel::FIRST).await
    }

    /// Like [`propose`](Self::propose), and raises the rule level for later entries to `level` if
    /// it is lower. All members must support that level.
    pub async fn propose_with_level(
        &self,
        command: Command,
        level: RuleLevel,
    ) -> Result<Outcome, Error> {
        let bytes = codec::encode_with_level(command, level);
        match self.propose_bytes(bytes).await? {
            Reply::Outcome(outcome) => Ok(outcome),
            Reply::Nothing | Reply::Headquarters(_) => Err(Error::fatal(
                "a ledger command got the reply of another kind of entry",
            )),
        }
    }

    /// Proposes a command for headquarters, which is JSON of crate [`headquarters`].
    pub async fn propose_headquarters(
        &self,
        at: UnixMillis,
        json: Bytes,
    ) -> Result<DeskReply, Error> {
        let bytes = codec::encode_headquarters(at, json);
        match self.propose_bytes(bytes).await? {
            Reply::Headquarters(answer) => Ok(answer),
            Reply::Nothing | Reply::Outcome(_) => Err(Error::fatal(
                "a headquarters command got the reply of another kind of entry",
            )),
        }
    }

    async fn propose_bytes(&self, bytes: Result<Bytes, codec::CodecError>) -> Result<Reply, Error> {
        let bytes = bytes.map_err(Error::invalid)?;
        let deadline = deadline_for(bytes.len(), self.inner.config.proposal_deadline);
        let command = CommandBytes(bytes);
        let raft = &self.inner.raft;
        let writing = Box::pin(self.write(|| raft.client_write(command.clone())));
        let Ok(result) = timeout(deadline, writing).await else {
            return Err(Error::Unavailable {
                what: "no outcome within the proposal's deadline",
            });
        };
        match result {
            Ok(response) => Ok(response.data),
            Err(RaftError::APIError(error)) => Err(self.write_error(error)),
            Err(RaftError::Fatal(fatal)) => Err(Error::fatal(fatal)),
        }
    }

    /// Writes to the log. A new leader accepts writes only after a majority has answered it once.
    /// That takes one round trip, and this function waits for it, because no other node could
    /// accept the write.
    #[expect(clippy::result_large_err, reason = "the error is openraft's")]
    pub(crate) async fn write<F>(&self, propose: impl Fn() -> F) -> WriteResult
    where
        F: Future<Output = WriteResult>,
    {
        match self.inner.rng.run_seeded(propose()).await {
            Err(RaftError::APIError(ClientWriteError::ForwardToLeader(forward)))
                if forward.reason == ForwardReason::LeaseExpired =>
            {
                self.wait_for_quorum().await;
                self.inner.rng.run_seeded(propose()).await
            }
            result => result,
        }
    }

    /// Waits until a majority has answered this leader recently or it no longer leads, for at most
    /// `election_max`. openraft would refuse a proposal at once, even in a new leader's first milliseconds.
    async fn wait_for_quorum(&self) {
        let max_age = self.inner.config.election_max;
        let mut metrics = self.inner.raft.metrics();
        let has_quorum = metrics.wait_until(|metrics| {
            let last_ack = metrics.last_quorum_acked;
            metrics.state != ServerState::Leader
                || last_ack.is_some_and(|last_ack| last_ack.elapsed() < max_age)
        });
        // The caller tries the write again either way.
        let _ = timeout(max_age, has_quorum).await;
    }

    pub(crate) fn write_error(&self, error: ClientWriteError<TypeConfig>) -> Error {
        match error {
            ClientWriteError::ForwardToLeader(forward) => self.not_leader(&forward),
            ClientWriteError::LogEntryDiscarded(_) => Error::Unavailable {
                what: "leadership changed before the command was committed",
            },
            error @ (ClientWriteError::ChangeMembershipError(_)
            | ClientWriteError::PreconditionFailed(_)) => Error::invalid(error),
        }
    }
}
