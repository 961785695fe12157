//! Decides when this node may stand for election. openraft's timer decides when it does.
//!
//! An election needs four flushes in a row: the candidate's vote, the voter's, and the result on both.
//! On slow disks each outlasts the election timeout, so a new round would end every round before it. A
//! node therefore stands back after each vote that it saves, for longer if the flush was slow or if
//! earlier rounds have failed. With quick disks the first pause is over before the timeout.

use std::sync::Arc;
use std::time::Duration;

use tokio::sync::watch;
use tokio::time::{Instant, timeout_at};

use crate::config::ReplicaConfig;
use crate::interfaces::State;
use crate::state_machine::Raft;
use crate::types::Vote;

/// A term that ends sooner than this many times `election_max` after the last vote in it has failed.
const MIN_TERM_TIMEOUTS: u32 = 6;

/// The pause for failed rounds doubles up to this many times `election_min`.
const MAX_BACKOFF: u32 = 8;

/// The reasons why this node may not stand.
#[derive(Debug)]
pub(crate) struct Candidacy {
    config: ReplicaConfig,
    blockers: watch::Sender<Blockers>,
}

#[derive(Clone, Copy, Debug, Default)]
#[expect(
    clippy::struct_excessive_bools,
    reason = "each reason comes and goes by itself"
)]
struct Blockers {
    has_torn_log: bool,
    is_drained: bool,
    /// A drained node stands nevertheless while reports wait or no node leads. It may be the only one with the whole log.
    is_leader_needed: bool,
    is_saving_vote: bool,
    /// The term of the last saved vote, and when it was on disk.
    last_vote: Option<(u64, Instant)>,
    /// How many terms in a row have failed before that one.
    failed_rounds: u32,
    /// How long this node stands back after that vote.
    pause: Duration,
}

impl Candidacy {
    pub(crate) fn new(config: &ReplicaConfig, has_torn_log: bool) -> Self {
        Self {
            config: config.clone(),
            blockers: watch::Sender::new(Blockers {
                has_torn_log,
                ..Blockers::default()
            }),
        }
    }

    pub(crate) fn set_drained(&self, is_drained: bool) {
        self.blockers.send_modify(|it| it.is_drained = is_drained);
    }

    pub(crate) fn set_leader_needed(&self, is_leader_needed: bool) {
        let change = |it: &mut Blockers| {
            std::mem::replace(&mut it.is_leader_needed, is_leader_needed) != is_leader_needed
        };
        self.blockers.send_if_modified(change);
    }

    #[cfg(test)]
    pub(crate) fn set_torn(&self) {
        self.blockers.send_modify(|it| it.has_torn_log = true);
    }

    pub(crate) fn set_repaired(&self) {
        self.blockers.send_modify(|it| it.has_torn_log = false);
    }

    /// Runs `saving`, which puts `vote` on disk, and starts the pause after it.
    pub(crate) async fn while_saving<T>(&self, vote: &Vote, saving: impl Future<Output = T>) -> T {
        let start = Instant::now();
        let term = vote.leader_id.term;
        self.blockers.send_modify(|it| it.is_saving_vote = true);
        let saved = saving.await;
        self.blockers.send_modify(|it| {
            let min_term = self.config.election_max.saturating_mul(MIN_TERM_TIMEOUTS);
            it.failed_rounds = match it.last_vote {
                Some((last_term, _)) if last_term == term => it.failed_rounds,
                Some((_, at)) if start < at + it.pause + min_term => {
                    it.failed_rounds.saturating_add(1)
                }
                Some(_) | None => 0,
            };
            it.pause = pause_after_vote(&self.config, start.elapsed(), it.failed_rounds);
            it.is_saving_vote = false;
            it.last_vote = Some((term, Instant::now()));
        });
        saved
    }

    /// Switches openraft's elections on and off, until the task is aborted.
    pub(crate) async fn run<S: State>(self: Arc<Self>, raft: Raft<S>) {
        let mut blockers = self.blockers.subscribe();
        loop {
            let current = *blockers.borrow_and_update();
            let resume_at = current.last_vote.map(|(_, at)| at + current.pause);
            let resume_at = resume_at.filter(|resume_at| *resume_at > Instant::now());
            let is_barred = current.has_torn_log
                || (current.is_drained && !current.is_leader_needed)
                || current.is_saving_vote;
            raft.runtime_config()
                .elect(!is_barred && resume_at.is_none());
            // This cannot fail, because `self` owns the sender.
            let blockers_change = async { drop(blockers.changed().await) };
            match resume_at {
                Some(resume_at) => timeout_at(resume_at, blockers_change)
                    .await
                    .unwrap_or_default(),
                None => blockers_change.await,
            }
        }
    }
}

/// How long a node stands back after a vote whose flush took `flush`.
fn pause_after_vote(config: &ReplicaConfig, flush: Duration, failed_rounds: u32) -> Duration {
    // The other node flushes twice. If that takes longer than a lease, the new leader begins with one
    // silence.
    let max_leader_silence =
        config.quorum_loss_probe_interval.unwrap_or_default() + config.election_max;
    let disk_pause = flush.saturating_mul(2) + flush.saturating_mul(4).min(max_leader_silence);
    let factor = 2_u32.saturating_pow(failed_rounds).saturating_sub(1);
    let backoff = config.election_min.saturating_mul(factor.min(MAX_BACKOFF));
    (disk_pause + backoff).min(config.vote_deadline)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pause_grows_with_flushes_and_failed_rounds_up_to_a_limit() {
        let config = ReplicaConfig::new(1, 0);
        let pause_ms = |flush, rounds| {
            pause_after_vote(&config, Duration::from_millis(flush), rounds).as_millis()
        };
        assert_eq!(
            [0, 1, 2, 3, 40].map(|rounds| pause_ms(5, rounds)),
            [30, 150, 390, 870, 990]
        );
        assert_eq!(
            [150, 700, 60_000].map(|flush| pause_ms(flush, 0)),
            [900, 2_040, 3_000]
        );
    }
}
