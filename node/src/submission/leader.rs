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

enum LeaderLocation {
    Here,
    Elsewhere(u64),
}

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
    let mut search = LeaderSearch::new(core);
    loop {
        match search.next().await? {
            LeaderLocation::Here => match local().await {
                Ok(answer) => return Ok(answer),
                Err(replica::Error::NotLeader { .. }) => search.mark_failed("leadership moved"),
                Err(replica::Error::Fatal { what }) => return Err(RecordError::Stopped(what)),
                Err(error) => return Err(unavailable(core, error.to_string())),
            },
            LeaderLocation::Elsewhere(peer) => match remote(peer).await {
                ForwardAnswer::Answer(answer) => return Ok(answer),
                ForwardAnswer::Rejected(what) => return Err(unavailable(core, what)),
                ForwardAnswer::NotLeader => search.mark_failed("the node does not lead"),
                ForwardAnswer::NoAnswer(what) => search.mark_failed(&what),
            },
        }
    }
}

/// The error for an operation without an outcome.
pub(crate) fn unavailable(core: &Core, what: String) -> RecordError {
    RecordError::Unavailable {
        what,
        leader: leader_address(core),
    }
}

/// The search for a leader. A leader that failed is not tried again until the cluster's status changes, and the whole
/// search has a deadline.
struct LeaderSearch<'a> {
    core: &'a Arc<Core>,
    status: watch::Receiver<replica::ReplicaStatus>,
    /// The leader that was found last, and its term.
    last_found: Option<(Option<u64>, u64)>,
    /// The leader that failed, and its term.
    failed: Option<(Option<u64>, u64)>,
    reason: String,
    deadline: Instant,
}

impl<'a> LeaderSearch<'a> {
    fn new(core: &'a Arc<Core>) -> Self {
        Self {
            core,
            status: core.replica.status_watch(),
            last_found: None,
            failed: None,
            reason: "no leader is known".to_owned(),
            deadline: Instant::now() + SEARCH_TIMEOUT,
        }
    }

    fn mark_failed(&mut self, reason: &str) {
        self.failed = self.last_found;
        reason.clone_into(&mut self.reason);
    }

    /// The first known leader that has not failed.
    async fn next(&mut self) -> Result<LeaderLocation, RecordError> {
        let failed = self.failed;
        let new_leader = self.status.wait_for(|status| {
            status.leader.is_some() && failed != Some((status.leader, status.term))
        });
        let last_found = match timeout_at(self.deadline, new_leader).await {
            Ok(Ok(status)) => Some((status.leader, status.term)),
            Ok(Err(_ended)) => return Err(RecordError::Stopped("consensus has ended".to_owned())),
            Err(_elapsed) => None,
        };
        self.last_found = last_found;
        match last_found {
            Some((Some(leader), _)) if leader != self.core.whoami.ordinal => {
                Ok(LeaderLocation::Elsewhere(leader))
            }
            Some(_) => Ok(LeaderLocation::Here),
            None => Err(unavailable(self.core, self.reason.clone())),
        }
    }
}

pub(crate) fn leader_address(core: &Core) -> Option<String> {
    core.replica.read_status(|status| {
        let leader = status.members.nodes.get(&status.leader?);
        leader.map(|node| node.api_address.clone())
    })
}
