//! Tracks what the followers have acknowledged, and detects one that has lost it.

use std::collections::BTreeMap;

use openraft::raft::AppendError;
use parking_lot::Mutex;

use super::unreachable;
use crate::types::{AppendResult, LeaderId, LogId, RpcError};

/// How far each node has acknowledged that its log is on disk, under the current leader.
///
/// A node that later denies this has lost its disk or runs on an old copy of it. Replication
/// must not overwrite that unnoticed, so such a node counts as unreachable. The exception is a node
/// that reports a torn log, because it does not vote until it has the entries again.
#[derive(Debug, Default)]
pub(super) struct Acknowledgements(Mutex<BTreeMap<u64, AckedLogId>>);

#[derive(Clone, Copy, Debug)]
struct AckedLogId {
    leader: LeaderId,
    log_id: LogId,
    is_regression_logged: bool,
}

impl Acknowledgements {
    pub(super) fn check_regression(
        &self,
        node: u64,
        leader: LeaderId,
        answer: AppendResult,
    ) -> Result<AppendResult, RpcError> {
        match &answer {
            Ok(Some(log_id)) => self.record_ack(node, leader, *log_id),
            Ok(None) | Err(AppendError::HigherVote(_)) => {}
            Err(AppendError::Conflict { log_id: at, .. }) => {
                if self.is_regression(node, leader, *at) {
                    return Err(unreachable("it has lost entries that it acknowledged"));
                }
            }
        }
        Ok(answer)
    }

    pub(super) fn record_ack(&self, node: u64, leader: LeaderId, log_id: LogId) {
        let mut nodes = self.0.lock();
        let first_ack = AckedLogId {
            leader,
            log_id,
            is_regression_logged: false,
        };
        let acknowledgement = nodes.entry(node).or_insert(first_ack);
        if acknowledgement.leader != leader {
            *acknowledgement = first_ack;
        }
        acknowledgement.log_id = acknowledgement.log_id.max(log_id);
    }

    fn is_regression(&self, node: u64, leader: LeaderId, at: LogId) -> bool {
        let mut nodes = self.0.lock();
        let Some(acknowledgement) = nodes.get_mut(&node) else {
            return false;
        };
        let is_regression =
            acknowledgement.leader == leader && at.index <= acknowledgement.log_id.index;
        if is_regression && !acknowledgement.is_regression_logged {
            acknowledgement.is_regression_logged = true;
            tracing::error!(
                peer = node,
                log_index = at.index,
                "a node has lost log entries that it acknowledged; it counts as unreachable"
            );
        }
        is_regression
    }
}

#[cfg(test)]
mod tests {
    use super::Acknowledgements;
    use crate::types::{LeaderId, LogId};
    use crate::wire::conflict_at;

    const LEADER: LeaderId = LeaderId {
        term: 2,
        node_id: 1,
    };

    fn log_id_at(index: u64) -> LogId {
        LogId::new(LEADER, index)
    }

    #[test]
    fn a_node_that_takes_an_acknowledgement_back_counts_as_unreachable() {
        let acknowledged = Acknowledgements::default();
        let conflict = |index| Err(conflict_at(log_id_at(index)));
        // Conflicts are normal while a leader finds out where a follower's log ends.
        assert!(
            acknowledged
                .check_regression(3, LEADER, conflict(9))
                .is_ok()
        );
        assert!(
            acknowledged
                .check_regression(3, LEADER, Ok(Some(log_id_at(5))))
                .is_ok()
        );
        assert!(
            acknowledged
                .check_regression(3, LEADER, conflict(6))
                .is_ok()
        );
        assert!(
            acknowledged
                .check_regression(3, LEADER, conflict(5))
                .is_err()
        );
        // Other nodes and other leaders are tracked separately.
        assert!(
            acknowledged
                .check_regression(2, LEADER, conflict(5))
                .is_ok()
        );
        let later = LeaderId {
            term: 3,
            node_id: 1,
        };
        assert!(acknowledged.check_regression(3, later, conflict(5)).is_ok());
    }
}
