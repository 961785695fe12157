//! Judges the leader by one measure: while reports wait, checkpoints must come.
//!
//! A node waits while a recorded report lacks a checkpoint, or while the leader has not answered one. Other nodes may not
//! see that report, so it says so in its probes, and they then test the leader themselves. A node that has waited too
//! long accuses the leader in its probes. If a majority does, [`LinkMap`](crate::LinkMap) counts that leader as deposed.

mod complaint;
#[cfg(test)]
mod tests;

use std::pin::pin;
use std::sync::atomic::AtomicBool;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

use futures::future::{Either, join, pending, select};
use ledger::{Command, UnixMillis};
use parking_lot::Mutex;
use tokio::time::{Instant, sleep, sleep_until};

use self::complaint::Complaint;
use crate::Replica;
use crate::interfaces::State;
use crate::link_report::{DISK_STALL_LIMIT, WatchdogStatus};

/// How often a node checks its work in one period of the probes.
const CHECKS_PER_PERIOD: u32 = 4;

/// A leader gets this many periods for a checkpoint, and the time of as many flushes.
const WAIT_PERIODS: u32 = 4;

/// The part of a node that turns log entries into receipts.
pub trait LeaderHealthSource: Sync {
    /// The size of the newest checkpoint that a majority has signed. `None` while the log gets no checkpoints on
    /// purpose, as during a recovery.
    fn checkpoint_size(&self) -> Option<u64>;

    /// Whether this node could use the lead.
    fn can_lead(&self) -> bool;

    /// Sends [`leader_test_entry`] to the leader in the same way as a report, and returns whether this node has applied it.
    fn test_leader(&self) -> impl Future<Output = bool> + Send;
}

/// An entry that every release stores and applies like a report. The ledger refuses it, so it changes no state.
pub fn leader_test_entry() -> Command {
    Command::note(UnixMillis::default(), Vec::new())
}

#[derive(Debug, Default)]
pub(crate) struct WatchdogState {
    has_unanswered_report: AtomicBool,
    needs_leader_test: AtomicBool,
    has_test_passed: AtomicBool,
    complaint: Mutex<Complaint>,
}

impl WatchdogState {
    pub(crate) fn last_deposed(&self) -> Option<u64> {
        self.complaint.lock().last_deposed
    }
}

impl<S: State> Replica<S> {
    /// Judges the leader until the future is dropped. Run it on the threads that serve reports: if they stop, the other
    /// nodes learn that this one is unfit to lead.
    pub async fn judge_leader(&self, health: &impl LeaderHealthSource) {
        join(self.watch_progress(health), self.run_leader_tests(health)).await;
    }

    /// Waits for a leader's answer to a report. If that takes long, all nodes begin to test the leader. `None` if
    /// another leader or term comes first; send the report again then.
    pub async fn await_answer<T>(&self, answer: impl Future<Output = T>) -> Option<T> {
        let term = self.read_status(|status| status.term);
        let complain_at = Instant::now() + self.inner.config.probe_period / 2;
        let complaining = async {
            sleep_until(complain_at).await;
            self.record_unanswered_report();
            pending::<()>().await;
        };
        let waiting = async {
            // A leader that hands over still answers what it has committed.
            sleep(self.inner.config.heartbeat_period).await;
            select(pin!(complaining), pin!(self.until_leader_after(term))).await;
        };
        match select(pin!(answer), pin!(waiting)).await {
            Either::Left((answer, _)) => Some(answer),
            Either::Right(_) => None,
        }
    }

    /// Records that a report got no outcome from the leader. A refusal is an outcome.
    pub fn record_unanswered_report(&self) {
        let watchdog = &self.inner.watchdog;
        watchdog.has_unanswered_report.store(true, Relaxed);
    }

    /// For how long reports have waited without a new checkpoint; zero if none waits.
    pub fn checkpoint_wait(&self) -> Duration {
        let waiting_since = self.inner.watchdog.complaint.lock().waiting_since;
        waiting_since.map_or(Duration::ZERO, |waiting_since| waiting_since.elapsed())
    }

    async fn until_leader_after(&self, term: u64) {
        let mut status = self.status_watch();
        let election = status.wait_for(|status| status.term > term && status.leader.is_some());
        // An error means that consensus has ended, and then no answer comes either.
        drop(election.await);
    }

    /// Counts checks instead of seconds, so that a node that was suspended does not blame the leader when it continues.
    async fn watch_progress(&self, health: &impl LeaderHealthSource) {
        let watchdog = &self.inner.watchdog;
        let links = &self.inner.links;
        let period = self.inner.config.probe_period;
        let interval = period / CHECKS_PER_PERIOD;
        let mut last_checkpoint = None;
        let mut last_applied = None;
        let mut stalled_checks = 0_u32;
        let mut leaderless_checks = 0_u32;
        loop {
            let link_map = links.link_map();
            let checkpoint = health.checkpoint_size();
            let (own_id, leader, term) = self.read_status(|it| (it.ordinal, it.leader, it.term));
            let (committed, applied) =
                self.read_status(|it| (it.committed_index, it.applied_index));
            let is_stalled = committed > applied && applied == last_applied;
            stalled_checks = stalled_checks.saturating_add(1) * u32::from(is_stalled);
            let is_leaderless = leader.is_none_or(|leader| !link_map.is_linked(own_id, leader));
            leaderless_checks = leaderless_checks.saturating_add(1) * u32::from(is_leaderless);
            let has_waiting_leaves = Some(self.applied_watch().borrow().tree_size) > checkpoint;
            let has_progress = checkpoint.is_none()
                || checkpoint > last_checkpoint
                || (watchdog.has_test_passed.load(Relaxed) && !has_waiting_leaves);
            last_checkpoint = checkpoint;
            last_applied = applied;
            let unanswered = &watchdog.has_unanswered_report;
            let is_waiting = unanswered.fetch_and(!has_progress, Relaxed);
            let mut complaint = *watchdog.complaint.lock();
            if has_progress {
                complaint.end_wait();
            } else if has_waiting_leaves || is_waiting || link_map.has_waiting_submission() {
                complaint.waiting_since.get_or_insert_with(Instant::now);
            }
            // A node that is cut off or cannot apply does not know whether the leader works.
            if is_stalled || link_map.is_cut_off(own_id) {
                complaint.restart_wait();
            }
            let max_wait =
                (period + links.disk_flushes.current_delay().min(DISK_STALL_LIMIT)) * WAIT_PERIODS;
            let leader = leader.filter(|leader| *leader != own_id);
            complaint.advance(interval, max_wait, (leader, term), link_map.deposed_leader);
            let before = std::mem::replace(&mut *watchdog.complaint.lock(), complaint);
            let wait = self.checkpoint_wait();
            if let Some(leader) = complaint.accused.filter(|it| before.accused != Some(*it)) {
                self.inner.config.observer.on_accused(leader, term, wait);
            }
            let needs_leader_test = complaint.waiting_since.is_some() && !has_waiting_leaves;
            watchdog.needs_leader_test.store(needs_leader_test, Relaxed);
            let is_leader_needed = wait >= period * 2 || leaderless_checks > CHECKS_PER_PERIOD * 2;
            self.inner.candidacy.set_leader_needed(is_leader_needed);
            // A node that has stopped cosigning may lack checkpoints for good.
            let can_lead = health.can_lead();
            links.set_watchdog_status(WatchdogStatus {
                has_waiting_report: (is_waiting && !has_progress)
                    || (has_waiting_leaves && wait >= period / 2 && can_lead),
                accused_leader: complaint.accused,
                cannot_lead: stalled_checks > CHECKS_PER_PERIOD || !can_lead,
            });
            sleep(interval).await;
        }
    }

    /// A test that has passed counts for one period, so that one node that always waits causes few entries.
    async fn run_leader_tests(&self, health: &impl LeaderHealthSource) {
        let watchdog = &self.inner.watchdog;
        let period = self.inner.config.probe_period;
        loop {
            sleep(period / CHECKS_PER_PERIOD).await;
            if !watchdog.needs_leader_test.load(Relaxed) {
                continue;
            }
            let new_leader = self.until_leader_after(self.read_status(|status| status.term));
            let testing = pin!(health.test_leader());
            let new_leader = pin!(new_leader);
            if let Either::Left((true, _)) = select(testing, new_leader).await {
                watchdog.has_test_passed.store(true, Relaxed);
                sleep(period).await;
                watchdog.has_test_passed.store(false, Relaxed);
            }
        }
    }
}
