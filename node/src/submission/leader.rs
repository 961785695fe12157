//! Runs an operation on the leader, so that clients need not know which node leads. The search for a leader lasts about
//! as long as an election.

use std::sync::Arc;
use std::time::Duration;

use tokio::sync::watch;
use tokio::time::{Instant, timeout_at};

use super::RecordError;
use crate::Core;
use crate::consensus::peer_calls::ForwardAnswer;

/// How long a node searches for a leader before it returns an error to the caller. This is longer than an election, and
/// shorter than the time after which a chair notices a delay.
const SEARCH_TIMEOUT: Duration = Duration::from_millis(600);

/// Runs an operation on the leader: `local` if this node leads, otherwise `remote` for the node that does. If a leader
/// has lost its role or does not answer, the next one is tried.
pub(crate) async fn run_on_leader<A, H, T>(
    core: &Arc<Core>,
    local: impl Fn() -> H,
    remote: impl Fn(u64) -> T,
) -> Result<A, RecordError>
where
    H: Future<Output = Result<A, replica::Error>>,
    T: Future<Output = ForwardAnswer<A>>,
{
    let mut status = core.replica.status_watch();
    let deadline = Instant::now() + SEARCH_TIMEOUT;
    let mut failed = None;
    let mut reason = "no leader is known".to_owned();
    while let Some((leader, term)) = next_leader(&mut status, failed, deadline).await? {
        failed = Some((leader, term));
        reason = if leader == core.whoami.ordinal {
            match local().await {
                Ok(answer) => return Ok(answer),
                Err(replica::Error::NotLeader { .. }) => "leadership moved".to_owned(),
                Err(replica::Error::Fatal { what }) => return Err(RecordError::Stopped(what)),
                Err(error) => return Err(unavailable(core, error.to_string())),
            }
        } else {
            match remote(leader).await {
                ForwardAnswer::Answer(answer) => return Ok(answer),
                ForwardAnswer::Rejected(what) => return Err(unavailable(core, what)),
                ForwardAnswer::NotLeader => "the node does not lead".to_owned(),
                ForwardAnswer::NoAnswer(what) => what,
            }
        };
    }
    Err(unavailable(core, reason))
}

/// Waits for a leader and returns it with its term, or `None` at the deadline. The leader that `failed` is not tried
/// again in the same term.
async fn next_leader(
    status: &mut watch::Receiver<replica::ReplicaStatus>,
    failed: Option<(u64, u64)>,
    deadline: Instant,
) -> Result<Option<(u64, u64)>, RecordError> {
    let is_new = |leader, term| failed != Some((leader, term));
    let new_leader = status.wait_for(|it| it.leader.is_some_and(|leader| is_new(leader, it.term)));
    match timeout_at(deadline, new_leader).await {
        Ok(Ok(status)) => Ok(status.leader.map(|leader| (leader, status.term))),
        Ok(Err(_ended)) => Err(RecordError::Stopped("consensus has ended".to_owned())),
        Err(_elapsed) => Ok(None),
    }
}

/// The error for an operation without an outcome.
pub(crate) fn unavailable(core: &Core, what: String) -> RecordError {
    RecordError::Unavailable {
        what,
        leader: leader_address(core),
    }
}

pub(crate) fn leader_address(core: &Core) -> Option<String> {
    core.replica.read_status(|status| {
        let leader = status.members.nodes.get(&status.leader?);
        leader.map(|node| node.api_address.clone())
    })
}
