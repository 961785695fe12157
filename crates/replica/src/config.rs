//! All settings of a replica, with the reason for each default.

use std::sync::Arc;
use std::time::Duration;
use std::{fmt, io};

use openraft::{Config, SnapshotPolicy};

use crate::error::Error;
use crate::trace::Event;

/// How a replica behaves. [`ReplicaConfig::new`] has the defaults.
#[derive(Clone, Debug)]
pub struct ReplicaConfig {
    /// This node's ordinal in the manifest, its Raft id.
    pub ordinal: u64,
    /// The seed for random election timeouts. A node draws it from the operating system; a
    /// simulation repeats a run with the same seed.
    pub seed: u64,
    /// A name for the cluster in log lines; the election's id.
    pub cluster_name: String,
    pub executor: BlockingExecutor,
    /// Accepts a log whose end a power cut tore off, and votes at once. An operator sets this if so
    /// many other nodes are torn as well, or lost, that this one cannot recover from them.
    ///
    /// This can lose reports whose receipts were given in the last moments before the power cut:
    /// those that were torn off here and that no other node has. If another node leads, or has led
    /// in a term that this node has lost, it can also lose reports that were recorded there since.
    /// So use it only if the other nodes are known to be down.
    pub accept_torn_log: bool,
    /// Receives the duration of each apply step and the events for a trace.
    pub observer: Arc<dyn Observer>,

    /// How often a leader sends heartbeats. About twice the slowest usual round trip,
    /// scheduling included.
    pub heartbeat_period: Duration,
    /// The shortest time without a leader after which a follower stands for election, and how long
    /// a pre-vote may take. At least three round trips. Slower flushes only delay an election.
    pub election_min: Duration,
    /// The longest such time. Also how long a heartbeat may take, and how long a leader may lead
    /// without hearing from a majority.
    pub election_max: Duration,
    /// A leader without a majority alternates between silence and probing, this long each.
    /// Otherwise a follower that it still reaches would never stand for election, although it may
    /// reach a majority. At least twice `election_max`. With `None` the leader is never silent; the
    /// simulation uses that to show that the silence is needed.
    pub quorum_loss_probe_interval: Option<Duration>,
    /// How long a vote may take: three flushes of a slow disk. A node with a torn log waits as long at
    /// its start, so this must be the same on all nodes.
    pub vote_deadline: Duration,
    /// How often each other member is probed, and how long a probe may take. Three failures in a row
    /// break a link.
    pub probe_period: Duration,
    /// An append stream with pending requests must make progress within this time, plus the time that
    /// the follower's disk needs.
    pub append_stall_timeout: Duration,
    /// A proposal without an outcome after this time is reported as unavailable. It may still be
    /// recorded.
    pub proposal_deadline: Duration,
    /// How long a whole snapshot may take, sending and installing.
    pub snapshot_deadline: Duration,
    /// How long a transfer of leadership may take: an election on slow disks.
    pub transfer_deadline: Duration,
    /// How long a change of the membership may take, both its entries included.
    pub membership_deadline: Duration,

    pub max_request_entries: u64,
    /// Most entries applied and written in one step.
    pub max_apply_entries: usize,
    /// How long a written step waits before it is announced. Zero except in tests, where it exposes
    /// code that pairs data read from the state with an announced position.
    pub announce_delay: Duration,
    /// Most proposals waiting to be written to the log. If the queue is full, proposing waits.
    pub max_queued_proposals: u64,
    pub entries_per_snapshot: u64,
    /// Entries kept although a snapshot covers them, so that a node can catch up from the log after
    /// a short absence. At least `entries_per_snapshot`.
    pub keep_entries: u64,
}

impl ReplicaConfig {
    /// The defaults. A follower without a leader stands for election after 280 to 320 ms:
    /// `election_max` plus a random time between `election_min` and `election_max`.
    /// `./ops/bench --elections 600` shows that a machine with busy cores does not change its leader
    /// with these values.
    pub fn new(ordinal: u64, seed: u64) -> Self {
        Self {
            ordinal,
            seed,
            cluster_name: "tally".to_owned(),
            executor: BlockingExecutor::Threads,
            accept_torn_log: false,
            observer: Arc::new(()),
            heartbeat_period: Duration::from_millis(40),
            election_min: Duration::from_millis(120),
            election_max: Duration::from_millis(160),
            quorum_loss_probe_interval: Some(Duration::from_millis(480)),
            vote_deadline: Duration::from_secs(3),
            probe_period: Duration::from_secs(1),
            append_stall_timeout: Duration::from_millis(320),
            proposal_deadline: Duration::from_secs(5),
            snapshot_deadline: Duration::from_mins(2),
            transfer_deadline: Duration::from_secs(5),
            membership_deadline: Duration::from_secs(10),
            max_request_entries: 1024,
            max_apply_entries: 128,
            announce_delay: Duration::ZERO,
            max_queued_proposals: 8192,
            entries_per_snapshot: 20_000,
            keep_entries: 20_000,
        }
    }

    pub(crate) fn to_openraft(&self) -> Result<Config, Error> {
        if self.keep_entries < self.entries_per_snapshot {
            let what = "keep_entries must be at least entries_per_snapshot";
            return Err(Error::invalid(what));
        }
        let config = Config {
            cluster_name: self.cluster_name.clone(),
            heartbeat_interval: milliseconds(self.heartbeat_period),
            election_timeout_min: milliseconds(self.election_min),
            election_timeout_max: milliseconds(self.election_max),
            quorum_loss_probe_interval: self.quorum_loss_probe_interval.map(milliseconds),
            install_snapshot_timeout: milliseconds(self.snapshot_deadline),
            max_payload_entries: self.max_request_entries,
            max_append_entries: Some(4096),
            api_channel_size: Some(self.max_queued_proposals),
            api_batch_capacity: Some(4096),
            api_batch_linger_ms: Some(0),
            snapshot_policy: SnapshotPolicy::LogsSinceLast(self.entries_per_snapshot),
            max_in_snapshot_log_to_keep: self.keep_entries,
            // Purging less than a sixteenth of the kept entries at a time is not worth the
            // rewriting.
            purge_batch_size: self.keep_entries.div_ceil(16).min(1024),
            backoff: Some("20ms ..200ms".to_owned()),
            // A node that cannot win must not disturb the leader with repeated elections.
            enable_pre_vote: Some(true),
            // A restarted leader whose state lags must not answer as if it still led.
            enable_leader_restore: Some(false),
            // A follower with a torn log must get its entries again. openraft learns of no other log
            // that shrank: `network/acknowledged.rs` holds those answers back.
            allow_log_reversion: Some(true),
            ..Config::default()
        };
        let invalid = |error| Error::invalid(format!("raft settings: {error}"));
        config.validate().map_err(invalid)
    }
}

pub(crate) fn milliseconds(duration: Duration) -> u64 {
    u64::try_from(duration.as_millis()).unwrap_or(u64::MAX)
}

/// Where blocking work (applying, reading old records, snapshots) runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BlockingExecutor {
    /// On tokio's blocking threads, where checking signatures does not delay a heartbeat.
    Threads,
    /// On the calling thread. For simulations, whose order of events must not depend on threads.
    InPlace,
}

impl BlockingExecutor {
    /// Runs `work`. Fails if it panicked or the runtime is shutting down.
    pub(crate) async fn run<T, F>(self, work: F) -> io::Result<T>
    where
        F: FnOnce() -> io::Result<T> + Send + 'static,
        T: Send + 'static,
    {
        match self {
            Self::Threads => tokio::task::spawn_blocking(work)
                .await
                .unwrap_or_else(|error| Err(io::Error::other(error))),
            Self::InPlace => work(),
        }
    }
}

/// Receives measurements and events. Called on the thread that did the work, so it must not block.
pub trait Observer: Send + Sync {
    /// One step of `entries` log entries was applied and written.
    fn on_applied(&self, entries: usize, duration: Duration);

    /// This node accuses the leader, because reports have `waited` so long without a checkpoint.
    fn on_accused(&self, _leader: u64, _term: u64, _waited: Duration) {}

    /// An event for the trace of a run. Ignored by default.
    fn on_event(&self, _event: &Event) {}
}

impl Observer for () {
    fn on_applied(&self, _entries: usize, _took: Duration) {}
}

impl fmt::Debug for dyn Observer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Observer")
    }
}

#[cfg(test)]
mod tests {
    use super::ReplicaConfig;

    #[test]
    fn the_defaults_hold_together() {
        let config = ReplicaConfig::new(1, 0).to_openraft().unwrap();
        assert_eq!(config.enable_pre_vote, Some(true));
        assert_eq!(config.enable_leader_restore, Some(false));
    }

    #[test]
    fn more_entries_are_kept_without_another_setting() {
        let mut config = ReplicaConfig::new(1, 0);
        config.keep_entries = 1_000_000;
        assert!(config.to_openraft().is_ok());
    }

    #[test]
    fn settings_that_contradict_each_other_are_refused() {
        let mut too_few_entries = ReplicaConfig::new(1, 0);
        too_few_entries.keep_entries = 10;
        let mut too_short_timeout = ReplicaConfig::new(1, 0);
        too_short_timeout.election_min = too_short_timeout.heartbeat_period;
        for config in [too_few_entries, too_short_timeout] {
            assert!(config.to_openraft().is_err());
        }
    }
}
