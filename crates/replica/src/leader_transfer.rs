//! Hands leadership over to another voter.

use std::cmp::Reverse;

use openraft::async_runtime::WatchReceiver;
use tokio::time::timeout;

use crate::interfaces::State;
use crate::links::LinkMap;
use crate::types::Vote;
use crate::{Error, Replica, ReplicaStatus, Role};

impl<S: State> Replica<S> {
    /// Transfers leadership to the best voter that can lead, even if its disk is slow, and waits until
    /// another node leads. Does nothing if this node does not lead.
    pub async fn transfer_leadership(&self) -> Result<(), Error> {
        let status = self.status();
        if status.role != Role::Leader {
            return Ok(());
        }
        let target = self.next_leader(&status).ok_or(Error::Unavailable {
            what: "no other voter answers and can lead",
        })?;
        self.hand_over(target, status.term).await
    }

    /// Transfers leadership to this voter, and waits until another node leads. Only the leader can
    /// do this. It refuses a voter that cannot lead, or whose disk is slow.
    pub async fn transfer_leadership_to(&self, target: u64) -> Result<(), Error> {
        self.inner.links.wait_until_can_lead(target).await;
        let status = self.leader_status()?;
        let links = self.links();
        let slow_message = || {
            let milliseconds = links.flush_time(target).as_millis();
            format!(
                "its disk takes {milliseconds} ms for a flush, so an election would stop receipts for seconds"
            )
        };
        let problem = takeover_problem(&links, status.ordinal, target).map(str::to_owned);
        match problem.or_else(|| (!self.has_fast_disk(&links, target)).then(slow_message)) {
            None => self.hand_over(target, status.term).await,
            Some(problem) => {
                let member = status.members.nodes.get(&target);
                let name = member.map_or_else(|| format!("node {target}"), |it| it.name.clone());
                let what = format!("{name} does not take over: {problem}");
                Err(Error::Invalid { what })
            }
        }
    }

    async fn hand_over(&self, target: u64, term: u64) -> Result<(), Error> {
        let config = &self.inner.config;
        let trigger = self.inner.raft.trigger();
        let call = self.inner.rng.run_seeded(trigger.transfer_leader(target));
        call.await.map_err(Error::fatal)?;
        let election = async {
            let mut status = self.status_watch();
            loop {
                if let Some(leader) = self.leader_after(term) {
                    return Ok(leader);
                }
                if let Ok(Err(_ended)) = timeout(config.heartbeat_period, status.changed()).await {
                    return Err(Error::fatal("the replica has stopped"));
                }
            }
        };
        match timeout(config.transfer_deadline, election).await {
            Ok(Ok(leader)) if leader == config.ordinal => Err(Error::Unavailable {
                what: "no other node took over, and this node was elected again",
            }),
            Ok(election) => election.map(drop),
            Err(_) => Err(Error::Unavailable {
                what: "leadership was given up, and no new leader is known yet",
            }),
        }
    }

    /// The newest leader of a later term. A node with a stalled disk cannot save the new vote, so it
    /// learns this only from the probes.
    fn leader_after(&self, term: u64) -> Option<u64> {
        let own_vote = self.inner.raft.metrics().borrow_watched().vote;
        let links = self.links();
        let is_later = |vote: &Vote| vote.committed && vote.leader_id.term > term;
        let later_votes = links.votes().chain([own_vote]).filter(is_later);
        Some(later_votes.map(|vote| vote.leader_id).max()?.node_id)
    }

    /// Among the voters that answer and can lead: one that was not deposed last, then one with a quick
    /// disk, then the one with the longest log, then the one that answered last.
    fn next_leader(&self, status: &ReplicaStatus) -> Option<u64> {
        let links = self.links();
        let own_id = status.ordinal;
        let max_wait = self.inner.config.probe_period.as_millis();
        let voters = status.members.voters.iter().copied();
        let candidates = voters
            .filter(|voter| *voter != own_id && takeover_problem(&links, own_id, *voter).is_none());
        let ranked_voters = candidates.filter_map(|voter| {
            let matched_index = status.matched_indexes.get(&voter).copied().flatten()?;
            let silence_ms = status.answered_ms_ago.get(&voter).copied().flatten()?;
            let is_trusted = self.inner.watchdog.last_deposed() != Some(voter);
            let is_fast = self.has_fast_disk(&links, voter);
            let rank = (is_trusted, is_fast, matched_index, Reverse(silence_ms));
            (u128::from(silence_ms) <= max_wait).then_some((rank, voter))
        });
        ranked_voters.max().map(|(_, voter)| voter)
    }

    fn has_fast_disk(&self, links: &LinkMap, node: u64) -> bool {
        links.flush_time(node) < self.inner.config.election_min
    }
}

fn takeover_problem(links: &LinkMap, leader: u64, target: u64) -> Option<&'static str> {
    if links.is_cut_off(target) || links.probes_fail(leader, target) {
        Some("it does not respond, or its links to the other nodes are broken")
    } else if !links.can_vote(target) {
        Some("its disk has stalled, or it is recovering its log")
    } else if !links.can_lead(target) {
        Some("it is drained, stopping or full, or it no longer cosigns")
    } else {
        None
    }
}
