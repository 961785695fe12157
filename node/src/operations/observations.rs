//! What this node has observed lately about itself and the other nodes, with times: clocks, connections, messages from
//! the leader, its own cosigning, and how long reports have waited. This module only records facts; `readiness` judges
//! them.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use ledger::RuleLevel;
use proto::raft::cosign_response::Refusal;
use proto::v1::node_activity::Witness;
use tlog::witness::gossip::MAX_ANSWER_AGE;

use crate::consensus::cluster_clock::PeerClocks;
use crate::figures::progress::LastChange;
use crate::process::backlog::Backlog;

/// How long after its last message a leader counts as active, and another node as present. The leader is called twice a
/// second. Every other node calls and is called once a second, and an answer may take one more second.
pub(crate) const PRESENCE_WINDOW: Duration = Duration::from_secs(2);

/// The observations. All times are measured since the start of the process.
#[derive(Debug, Default)]
pub(crate) struct Observations {
    /// The peers' clocks. A peer that sends its time also counts as present.
    pub(crate) clocks: PeerClocks,
    last_call: Option<Duration>,
    /// Since when other nodes answer this one although none of them calls it.
    uncalled_since: Option<Duration>,
    /// When a leader last showed that a majority follows it.
    last_leader_proof: Option<Duration>,
    /// The highest log position that a leader has reported as committed.
    committed: u64,
    /// When a leader last confirmed that this node's state is current.
    confirmed_at: Option<Duration>,
    /// Why the last refresh got no such confirmation.
    pub(crate) read_barrier_error: Option<String>,
    refusal_streak: Option<RefusalStreak>,
    /// The nodes that have reported that a freeze excludes their builds.
    peers_with_excluded_build: BTreeSet<u64>,
    /// The highest rule level that each node supports, and when it last reported it.
    rule_levels: BTreeMap<u64, (RuleLevel, Duration)>,
    /// The highest level that all nodes support, and since when.
    common_level: (RuleLevel, Duration),
    /// When this run received the newest checkpoint.
    pub(crate) last_checkpoint_at: Option<Duration>,
    /// Reports that wait for their receipts.
    pub(crate) unreceipted: Backlog,
    /// Log entries that wait for a majority.
    pub(crate) uncommitted: Backlog,
    /// Log entries that wait for this node's disk.
    pub(crate) unflushed: Backlog,
    /// Since when units are under review although no volunteer at headquarters works on any of them.
    unreviewed_since: Option<Duration>,
    /// Whether files that the next start needs were deleted.
    pub(crate) are_files_deleted: bool,
    /// When a further precinct last reported.
    pub(crate) last_progress: LastChange,
    /// The outside witnesses, by their ids.
    pub(crate) witnesses: BTreeMap<String, Witness>,
}

/// A series of requests in cosigning rounds that this node has refused to sign.
#[derive(Debug, Clone, Copy)]
struct RefusalStreak {
    reason: Refusal,
    first_at: Duration,
    last_at: Duration,
}

impl Observations {
    pub(crate) fn record_build_excluded(&mut self, peer: u64, is_excluded: bool) {
        if is_excluded {
            self.peers_with_excluded_build.insert(peer);
        } else {
            self.peers_with_excluded_build.remove(&peer);
        }
    }

    pub(crate) fn is_build_excluded(&self, peer: u64) -> bool {
        self.peers_with_excluded_build.contains(&peer)
    }

    pub(crate) fn record_rule_level(&mut self, peer: u64, level: RuleLevel, now: Duration) {
        self.rule_levels.insert(peer, (level, now));
    }

    /// The highest rule level that this node and all `peers` support, and how long that has been the case. A node
    /// without a recent report counts as the first level, because it may run another release by now.
    pub(crate) fn common_rule_level(
        &mut self,
        peers: impl Iterator<Item = u64>,
        now: Duration,
    ) -> (RuleLevel, Duration) {
        let level_of = |peer| match self.rule_levels.get(&peer) {
            Some((level, at)) if now.saturating_sub(*at) <= MAX_ANSWER_AGE => *level,
            Some(_) | None => RuleLevel::FIRST,
        };
        let level = peers.map(level_of).min().unwrap_or(RuleLevel::NEWEST);
        let level = level.min(RuleLevel::NEWEST);
        if level != self.common_level.0 {
            self.common_level = (level, now);
        }
        let (level, since) = self.common_level;
        (level, now.saturating_sub(since))
    }

    /// Whether each of `peers` has reported its level within the last second. Then none of them has changed to another
    /// release since.
    pub(crate) fn has_fresh_levels(
        &self,
        mut peers: impl Iterator<Item = u64>,
        now: Duration,
    ) -> bool {
        peers.all(|peer| {
            let report = self.rule_levels.get(&peer);
            report.is_some_and(|(_, at)| now.saturating_sub(*at) <= Duration::from_secs(1))
        })
    }

    /// Records whether units are under review while nobody works on any of them. Returns how long that has been the
    /// case.
    pub(crate) fn track_unattended_reviews(
        &mut self,
        unattended: bool,
        now: Duration,
    ) -> Option<Duration> {
        self.unreviewed_since = unattended.then(|| self.unreviewed_since.unwrap_or(now));
        self.unreviewed_since.map(|since| now.saturating_sub(since))
    }

    /// The number of voters that were heard lately. Node `own_id` counts as one of them.
    pub(crate) fn count_present(
        &self,
        voters: &BTreeSet<u64>,
        own_id: u64,
        now: Duration,
    ) -> usize {
        let is_present = |voter: &u64| {
            let silence = self.clocks.last_contact_age(*voter, now);
            silence.is_some_and(|silence| silence <= PRESENCE_WINDOW)
        };
        let present_voters = voters.iter().filter(|it| **it == own_id || is_present(it));
        present_voters.count()
    }

    pub(crate) fn record_peer_call(&mut self, now: Duration) {
        self.last_call = Some(now);
        self.uncalled_since = None;
    }

    pub(crate) fn record_peer_answer(&mut self, now: Duration) {
        let is_called = |at: Duration| now.saturating_sub(at) <= MAX_ANSWER_AGE;
        if !self.last_call.is_some_and(is_called) {
            self.uncalled_since.get_or_insert(now);
        }
    }

    /// Whether other nodes have answered this one for a while and none of them has called it. Each node calls every
    /// other one once a second if it can, so the others cannot reach this node.
    pub(crate) fn is_self_unreachable(&self, now: Duration) -> bool {
        self.uncalled_since
            .is_some_and(|since| now.saturating_sub(since) >= MAX_ANSWER_AGE)
    }

    /// Records the position up to which a leader with a majority has committed the log.
    pub(crate) fn record_leader_commit(&mut self, committed: u64, now: Duration) {
        self.last_leader_proof = Some(now);
        // An entry that was committed under one leader stays committed under all later ones.
        self.committed = self.committed.max(committed);
    }

    /// Whether a leader has shown lately that a majority follows it.
    pub(crate) fn has_leader(&self, now: Duration) -> bool {
        self.last_leader_proof
            .is_some_and(|at| now.saturating_sub(at) <= PRESENCE_WINDOW)
    }

    pub(crate) const fn committed_index(&self) -> u64 {
        self.committed
    }

    /// Records that a leader confirmed this node's state, which then had everything from before `requested_at`.
    pub(crate) fn record_state_current(&mut self, requested_at: Duration) {
        self.confirmed_at = self.confirmed_at.max(Some(requested_at));
    }

    /// The time since the last such confirmation; `None` if there was none since the start.
    pub(crate) fn state_age(&self, now: Duration) -> Option<Duration> {
        self.confirmed_at.map(|at| now.saturating_sub(at))
    }

    /// Records the answer to a request to cosign: a signature, or the reason for the refusal.
    pub(crate) fn record_cosigning(&mut self, refusal: Option<Refusal>, now: Duration) {
        self.refusal_streak = refusal.map(|reason| RefusalStreak {
            reason,
            first_at: self.refusal_streak.map_or(now, |streak| streak.first_at),
            last_at: now,
        });
    }

    /// Why this node has refused every tree in cosigning rounds, and for how long. `None` if that time is so short that
    /// the node may only be slow.
    pub(crate) fn refusal_streak(&self) -> Option<(Refusal, Duration)> {
        let streak = self.refusal_streak?;
        let duration = streak.last_at.saturating_sub(streak.first_at);
        (duration >= MAX_ANSWER_AGE).then_some((streak.reason, duration))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const fn at(seconds: u64) -> Duration {
        Duration::from_secs(seconds)
    }

    #[test]
    fn present_counts_nodes_that_answered_lately() {
        let mut observations = Observations::default();
        let voters = BTreeSet::from([1, 2, 3]);
        assert_eq!(observations.count_present(&voters, 1, at(9)), 1);
        for peer in [2, 4] {
            let sent_at = tlog::UnixSeconds::new(0);
            observations.clocks.record(peer, sent_at, at(0), at(9));
        }
        assert_eq!(observations.count_present(&voters, 1, at(11)), 2);
        assert_eq!(observations.count_present(&voters, 1, at(12)), 1);
    }

    #[test]
    fn a_rule_level_is_common_once_every_node_has_said_so_lately() {
        let mut observations = Observations::default();
        let newest = RuleLevel::NEWEST;
        observations.record_rule_level(2, newest, at(1));
        let common = |observations: &mut Observations, now| {
            observations.common_rule_level([2, 3].into_iter(), now)
        };
        assert_eq!(common(&mut observations, at(1)).0, RuleLevel::FIRST);
        observations.record_rule_level(3, newest, at(2));
        assert_eq!(common(&mut observations, at(2)), (newest, at(0)));
        assert_eq!(common(&mut observations, at(6)), (newest, at(4)));
        observations.record_rule_level(2, newest, at(6));
        assert_eq!(
            common(&mut observations, at(8)).0,
            RuleLevel::FIRST,
            "3 is silent"
        );
        observations.record_rule_level(3, newest, at(9));
        assert_eq!(
            common(&mut observations, at(9)),
            (newest, at(0)),
            "counted anew"
        );
        assert!(!observations.has_fresh_levels([2, 3].into_iter(), at(9)));
        assert!(observations.has_fresh_levels([3].into_iter(), at(10)));
        observations.record_rule_level(3, RuleLevel::FIRST, at(10));
        assert_eq!(
            common(&mut observations, at(10)).0,
            RuleLevel::FIRST,
            "it went back"
        );
    }

    /// Nodes that have just become reachable again may not have called yet. That is no fault.
    #[test]
    fn a_node_that_others_answer_and_never_call_is_unreached() {
        let mut observations = Observations::default();
        observations.record_peer_answer(at(1));
        assert!(!observations.is_self_unreachable(at(2)));
        assert!(observations.is_self_unreachable(at(6)));
        observations.record_peer_call(at(7));
        assert!(!observations.is_self_unreachable(at(7)));
        observations.record_peer_answer(at(12));
        assert!(
            !observations.is_self_unreachable(at(100)),
            "called until then"
        );
        observations.record_peer_answer(at(100));
        assert!(!observations.is_self_unreachable(at(101)));
        assert!(observations.is_self_unreachable(at(105)));
    }

    #[test]
    fn one_signature_ends_a_refusal_and_one_refusal_is_none_yet() {
        let mut observations = Observations::default();
        observations.record_cosigning(Some(Refusal::NotYet), at(10));
        assert_eq!(observations.refusal_streak(), None);
        observations.record_cosigning(Some(Refusal::NotYet), at(16));
        assert_eq!(
            observations.refusal_streak(),
            Some((Refusal::NotYet, at(6)))
        );
        observations.record_cosigning(None, at(17));
        observations.record_cosigning(Some(Refusal::NotYet), at(18));
        assert_eq!(observations.refusal_streak(), None);
    }
}
