//! Runs openraft's timer only while an election may be due.
//!
//! That timer fires five times in each heartbeat interval, 125 times a second by default. A leader
//! needs it only for heartbeats, which this module requests instead. A follower needs it only to
//! stand for election, which it never does within `election_max` of a leader's last message.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use openraft::ServerState;
use openraft::async_runtime::WatchReceiver;
use tokio::task::JoinHandle;
use tokio::time::{Instant, timeout_at};

use crate::config::ReplicaConfig;
use crate::machine::Raft;
use crate::seams::State;
use crate::seeds::Seeds;

/// When this node last accepted a message of a leader.
#[derive(Debug, Default)]
pub(crate) struct LeaderContact(Mutex<Option<Instant>>);

impl LeaderContact {
    /// Records that a message was accepted now.
    pub(crate) fn renew(&self) {
        *self.last() = Some(Instant::now());
    }

    fn last(&self) -> MutexGuard<'_, Option<Instant>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Starts the task that switches the timer on and off, and requests a leader's heartbeats. It ends
/// with consensus.
pub(crate) fn start<S: State>(
    raft: &Raft<S>,
    seeds: &Arc<Seeds>,
    config: &ReplicaConfig,
) -> (Arc<LeaderContact>, JoinHandle<()>) {
    let contact = Arc::default();
    let (raft, seeds, config) = (raft.clone(), Arc::clone(seeds), config.clone());
    let task = tokio::spawn(run(raft, seeds, Arc::clone(&contact), config));
    (contact, task)
}

async fn run<S: State>(
    raft: Raft<S>,
    seeds: Arc<Seeds>,
    contact: Arc<LeaderContact>,
    config: ReplicaConfig,
) {
    let mut server = raft.server_metrics();
    loop {
        let now = Instant::now();
        let leads = server.borrow_watched().state == ServerState::Leader;
        let lease = contact.last().map(|last| last + config.election_max);
        let lease = lease.filter(|end| !leads && *end > now);
        raft.runtime_config().tick(!leads && lease.is_none());
        if leads && seeds.scope(raft.trigger().heartbeat()).await.is_err() {
            return;
        }
        let next = lease.unwrap_or(now + config.heartbeat);
        if let Ok(Err(_ended)) = timeout_at(next, server.changed()).await {
            return;
        }
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use tokio::runtime::Handle;
    use tokio::time::{Instant, sleep};

    use crate::suite::joined::JoinedNodes;

    /// With a paused clock, the runtime parks once for each moment at which a timer fires.
    #[tokio::test(start_paused = true)]
    async fn three_idle_nodes_together_wake_less_often_than_one_running_timer() {
        let joined = JoinedNodes::default();
        let _nodes = joined.start_all().await;
        let parks = || Handle::current().metrics().worker_park_count(0);
        let before = parks();
        sleep(Duration::from_secs(10)).await;
        let a_second = (parks() - before) / 10;
        assert!((25..125).contains(&a_second), "{a_second}");
    }

    #[tokio::test(start_paused = true)]
    async fn a_silent_leader_is_replaced_as_soon_as_with_a_running_timer() {
        let joined = JoinedNodes::default();
        let [leader, second, _third] = joined.start_all().await;
        assert_eq!(second.status().leader, Some(1));
        leader.shutdown().await;
        let silent = Instant::now();
        second.reached(|status| status.leader > Some(1)).await;
        // 280 to 320 ms after the last heartbeat, which was up to 40 ms ago, and one tick.
        let waited = silent.elapsed().as_millis();
        assert!((240..340).contains(&waited), "{waited} ms");
    }
}
