//! What a probe and its answer say about their sender.

use std::collections::BTreeSet;
use std::time::Duration;

use crate::types::Vote;

/// A node whose disk takes this long for a flush cannot be counted on to vote or to store entries.
pub(crate) const DISK_STALL_LIMIT: Duration = Duration::from_secs(3);

/// What one node knows first-hand.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct LinkReport {
    /// The members to which its probes fail.
    pub(crate) unreached: BTreeSet<u64>,
    /// The members whose probes to it fail, as they have told it.
    pub(crate) unreached_by: BTreeSet<u64>,
    /// The members that have told it that they are not [able to vote](Self::can_vote).
    pub(crate) unable_to_vote: BTreeSet<u64>,
    pub(crate) has_torn_log: bool,
    /// How long its disk has lately taken for a flush.
    pub(crate) flush_time: Duration,
    pub(crate) vote: Option<Vote>,
    pub(crate) watchdog: WatchdogStatus,
}

/// What a node says about the work on reports.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct WatchdogStatus {
    /// Whether a report waits there for the leader's answer or for a checkpoint.
    pub(crate) has_waiting_report: bool,
    /// The leader under which it has waited too long for a checkpoint.
    pub(crate) accused_leader: Option<u64>,
    pub(crate) cannot_lead: bool,
}

impl LinkReport {
    /// Whether the sender votes and stores entries.
    pub(crate) fn can_vote(&self) -> bool {
        !self.has_torn_log && self.flush_time < DISK_STALL_LIMIT
    }
}
