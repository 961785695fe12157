//! The status of a replica, without openraft's types.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use openraft::async_runtime::WatchReceiver;
use openraft::{Instant as _, ServerState};
use tokio::sync::watch;
use tokio::task::JoinHandle;
use tokio::time::timeout_at;

use crate::config::{Observer, milliseconds};
use crate::interfaces::State;
use crate::membership::MembersStatus;
use crate::state_machine::Raft;
use crate::trace::Event;
use crate::types::{LogId, Metrics};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    /// It orders the commands.
    Leader,
    Follower,
    Candidate,
    /// It follows without a vote.
    Learner,
    Stopped,
}

/// The status of a replica. Positions are log indexes, and `None` if there is none yet.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReplicaStatus {
    pub ordinal: u64,
    /// The ordinal of the node that leads, as far as this one knows.
    pub leader: Option<u64>,
    pub role: Role,
    pub term: u64,
    /// The last entry in this node's log, flushed or not.
    pub last_log_index: Option<u64>,
    /// The last entry this node knows to be committed.
    pub committed_index: Option<u64>,
    /// The last entry applied here.
    pub applied_index: Option<u64>,
    /// The last entry the current snapshot covers.
    pub snapshot_index: Option<u64>,
    /// The last entry removed from the log.
    pub purged_index: Option<u64>,
    /// The members, as the last membership entry has them.
    pub members: MembersStatus,
    /// The log position of that entry.
    pub membership_index: Option<u64>,
    /// Whether the membership is between two configurations.
    pub is_joint_membership: bool,
    /// On the leader: how far each follower's log is known to agree.
    pub matched_indexes: BTreeMap<u64, Option<u64>>,
    /// On the leader: milliseconds since a majority last answered, as of when this status was
    /// made.
    pub quorum_ack_ms_ago: Option<u64>,
    /// On the leader: milliseconds since each other node last answered.
    pub answered_ms_ago: BTreeMap<u64, Option<u64>>,
    pub failure: Option<String>,
}

impl ReplicaStatus {
    /// Whether the same node leads in the same term, with the same members and the same role for
    /// this node. Only log positions and answer times may differ.
    pub(crate) fn has_same_leadership(&self, metrics: &Metrics) -> bool {
        self.role == role(metrics)
            && (self.leader, self.term) == (metrics.current_leader, metrics.current_term)
            && self.membership_index == index(metrics.membership_config.log_id().as_ref())
    }

    /// Whether entries were appended or applied since this status.
    fn lags(&self, metrics: &Metrics) -> bool {
        (self.last_log_index, self.applied_index)
            != (metrics.last_log_index, index(metrics.last_applied.as_ref()))
    }
}

fn index(log_id: Option<&LogId>) -> Option<u64> {
    log_id.map(|log_id| log_id.index)
}

fn role(metrics: &Metrics) -> Role {
    match metrics.state {
        _ if metrics.running_state.is_err() => Role::Stopped,
        ServerState::Leader => Role::Leader,
        ServerState::Follower => Role::Follower,
        ServerState::Candidate => Role::Candidate,
        ServerState::Learner => Role::Learner,
        ServerState::Shutdown => Role::Stopped,
    }
}

impl From<&Metrics> for ReplicaStatus {
    fn from(metrics: &Metrics) -> Self {
        let failure = match &metrics.running_state {
            Ok(()) | Err(openraft::errors::Fatal::Stopped) => None,
            Err(fatal) => Some(fatal.to_string()),
        };
        let membership = metrics.membership_config.membership();
        let matched_log_ids = metrics.replication.iter().flatten();
        let heartbeat_times = metrics.heartbeat.iter().flatten();
        let heartbeat_times =
            heartbeat_times.map(|(id, at)| (*id, at.map(|at| milliseconds(at.elapsed()))));
        Self {
            ordinal: metrics.id,
            leader: metrics.current_leader,
            role: role(metrics),
            term: metrics.current_term,
            last_log_index: metrics.last_log_index,
            committed_index: index(metrics.local_committed.as_ref()),
            applied_index: index(metrics.last_applied.as_ref()),
            snapshot_index: index(metrics.snapshot.as_ref()),
            purged_index: index(metrics.purged.as_ref()),
            members: MembersStatus::from(membership),
            membership_index: index(metrics.membership_config.log_id().as_ref()),
            is_joint_membership: membership.get_joint_config().len() > 1,
            matched_indexes: matched_log_ids
                .map(|(ordinal, log_id)| (*ordinal, index(log_id.as_ref())))
                .collect(),
            quorum_ack_ms_ago: metrics
                .last_quorum_acked
                .map(|instant| milliseconds(instant.elapsed())),
            answered_ms_ago: heartbeat_times.collect(),
            failure,
        }
    }
}

/// Minimum time between two reports while the leader and the members stay the same. Positions
/// change several times for each entry, and each report copies the whole status.
const REPORT_INTERVAL: Duration = Duration::from_millis(10);

/// Reports the status of a running replica until it stops.
pub(crate) fn spawn_reporter<S: State>(
    raft: &Raft<S>,
    observer: Arc<dyn Observer>,
) -> (watch::Receiver<ReplicaStatus>, JoinHandle<()>) {
    let mut metrics = raft.metrics();
    let (sender, receiver) = watch::channel(ReplicaStatus::from(&*metrics.borrow_watched()));
    let reporter = tokio::spawn(async move {
        let mut led_term = None;
        let mut next_report = tokio::time::Instant::now();
        while metrics.changed().await.is_ok() {
            let has_changed = |metrics: &Metrics| !sender.borrow().has_same_leadership(metrics);
            let can_wait =
                |metrics: &Metrics| !has_changed(metrics) && sender.borrow().lags(metrics);
            while can_wait(&metrics.borrow_watched()) {
                // The next report includes position changes until then. A change of leader or
                // members is reported at once. So is a heartbeat, because on an idle node a timer
                // costs more than a report.
                let Ok(Ok(())) = timeout_at(next_report, metrics.changed()).await else {
                    break;
                };
            }
            let is_new_leadership = has_changed(&metrics.borrow_watched());
            let status = ReplicaStatus::from(&*metrics.borrow_watched());
            let leading_term = (status.role == Role::Leader).then_some(status.term);
            if let Some(term) = leading_term
                && leading_term != led_term
            {
                observer.on_event(&Event::Leads { term });
            }
            led_term = leading_term;
            let is_stopped = status.role == Role::Stopped;
            sender.send_if_modified(|last| {
                let should_wake = is_new_leadership || last.failure != status.failure;
                *last = status;
                should_wake
            });
            next_report = tokio::time::Instant::now() + REPORT_INTERVAL;
            if is_stopped {
                return;
            }
        }
    });
    (receiver, reporter)
}
