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
use crate::machine::Raft;
use crate::seams::State;
use crate::types::Vote;

/// A term that ends sooner than this many times `election_max` after the last vote in it has failed.
const LASTING: u32 = 6;

/// The pause for failed rounds doubles up to this many times `election_min`.
const MOST_BACKOFF: u32 = 8;

/// The reasons why this node may not stand.
#[derive(Debug)]
pub(crate) struct Candidacy {
    config: ReplicaConfig,
    reasons: watch::Sender<Reasons>,
}

#[derive(Clone, Copy, Debug, Default)]
#[expect(
    clippy::struct_excessive_bools,
    reason = "each reason comes and goes by itself"
)]
struct Reasons {
    is_torn: bool,
    is_drained: bool,
    /// A drained node stands nevertheless while reports wait or no node leads. It may be the only one with the whole log.
    is_needed: bool,
    is_saving: bool,
    /// The term of the last saved vote, and when it was on disk.
    saved: Option<(u64, Instant)>,
    /// How many terms in a row have failed before that one.
    failed_rounds: u32,
    /// How long this node stands back after that vote.
    pause: Duration,
}

impl Candidacy {
    pub(crate) fn new(config: &ReplicaConfig, is_torn: bool) -> Self {
        Self {
            config: config.clone(),
            reasons: watch::Sender::new(Reasons {
                is_torn,
                ..Reasons::default()
            }),
        }
    }

    pub(crate) fn set_drained(&self, is_drained: bool) {
        self.reasons.send_modify(|it| it.is_drained = is_drained);
    }

    pub(crate) fn set_needed(&self, is_needed: bool) {
        let change =
            |it: &mut Reasons| std::mem::replace(&mut it.is_needed, is_needed) != is_needed;
        self.reasons.send_if_modified(change);
    }

    #[cfg(test)]
    pub(crate) fn bar(&self) {
        self.reasons.send_modify(|it| it.is_torn = true);
    }

    /// Records that a torn log is complete again.
    pub(crate) fn repaired(&self) {
        self.reasons.send_modify(|it| it.is_torn = false);
    }

    /// Runs `saving`, which puts `vote` on disk, and starts the pause after it.
    pub(crate) async fn while_saving<T>(&self, vote: &Vote, saving: impl Future<Output = T>) -> T {
        let (began, term) = (Instant::now(), vote.leader_id.term);
        self.reasons.send_modify(|it| it.is_saving = true);
        let saved = saving.await;
        self.reasons.send_modify(|it| {
            let lasting = self.config.election_max.saturating_mul(LASTING);
            it.failed_rounds = match it.saved {
                Some((last, _)) if last == term => it.failed_rounds,
                Some((_, at)) if began < at + it.pause + lasting => {
                    it.failed_rounds.saturating_add(1)
                }
                Some(_) | None => 0,
            };
            it.pause = pause(&self.config, began.elapsed(), it.failed_rounds);
            (it.is_saving, it.saved) = (false, Some((term, Instant::now())));
        });
        saved
    }

    /// Switches openraft's elections on and off, until the task is aborted.
    pub(crate) async fn run<S: State>(self: Arc<Self>, raft: Raft<S>) {
        let mut reasons = self.reasons.subscribe();
        loop {
            let now = *reasons.borrow_and_update();
            let resumes = now.saved.map(|(_, at)| at + now.pause);
            let resumes = resumes.filter(|resumes| *resumes > Instant::now());
            let is_barred = now.is_torn || (now.is_drained && !now.is_needed) || now.is_saving;
            raft.runtime_config().elect(!is_barred && resumes.is_none());
            // This cannot fail, because `self` owns the sender.
            let changed = async { drop(reasons.changed().await) };
            match resumes {
                Some(resumes) => timeout_at(resumes, changed).await.unwrap_or_default(),
                None => changed.await,
            }
        }
    }
}

/// How long a node stands back after a vote whose flush took `flush`.
fn pause(config: &ReplicaConfig, flush: Duration, failed_rounds: u32) -> Duration {
    // The other node flushes twice. If that takes longer than a lease, the new leader begins with one
    // silence.
    let silence = config.quorum_loss_probe.unwrap_or_default() + config.election_max;
    let for_disks = flush.saturating_mul(2) + flush.saturating_mul(4).min(silence);
    let rounds = 2_u32.saturating_pow(failed_rounds).saturating_sub(1);
    let for_rounds = config.election_min.saturating_mul(rounds.min(MOST_BACKOFF));
    (for_disks + for_rounds).min(config.vote_deadline)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pause_grows_with_flushes_and_failed_rounds_up_to_a_limit() {
        let config = ReplicaConfig::new(1, 0);
        let after =
            |flush, rounds| pause(&config, Duration::from_millis(flush), rounds).as_millis();
        assert_eq!(
            [0, 1, 2, 3, 40].map(|rounds| after(5, rounds)),
            [30, 150, 390, 870, 990]
        );
        assert_eq!(
            [150, 700, 60_000].map(|flush| after(flush, 0)),
            [900, 2_040, 3_000]
        );
    }
}
