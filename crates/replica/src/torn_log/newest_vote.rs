//! Finds out whom a node with a torn log may have voted for.
//!
//! The lost vote may have elected a newer leader than the node remembers. That leader also needed votes from other
//! members, one less than a majority, and each voter saves its vote on disk before it sends it. So the node asks the
//! other members. As soon as fewer members are missing than votes that such a leader needed, at least one member that
//! answered knows that leader:
//!
//! | voters | votes from others | others that may be missing | |
//! | --- | --- | --- | --- |
//! | 1 | 0 | | no other node knows what is missing: an operator decides |
//! | 3 | 1 | 0 | if another node is down, this one waits for it |
//! | 5 | 2 | 1 | if one more is down, this node returns; if two are, it waits |
//!
//! A node with a torn log refuses to answer, because it may have lost the same vote. So if a power cut has torn most
//! logs, no node returns by itself, and an operator decides ([`accept_torn_log`](ReplicaConfig::accept_torn_log)).
//!
//! An election that was still open at the power cut is covered as well. A vote counts only within `vote_deadline` after
//! the candidate has requested it. The node waits that long before it asks, so every election that its lost
//! vote could decide is over by then.
//!
//! The newest vote is saved as this node's own and sent to no other node. No candidate gains a vote from that. It only
//! makes this node refuse older leaders and candidates, as its lost vote did.

use std::collections::BTreeSet;
use std::io;

use futures::stream::{FuturesUnordered, StreamExt};
use tokio::time::sleep;

use super::fetch_vote;
use crate::config::ReplicaConfig;
use crate::error::Error;
use crate::interfaces::{Log, MetaKey, State, Transport};
use crate::types::{Membership, Payload, Vote};
use crate::{state_machine, wire};

const READ_BYTES: usize = 1 << 20;

const TOO_FEW_VOTES: &str =
    "a power cut tore the log, and too few members with a complete log report their votes";

/// Finds the newest vote that this node may have given, and saves it in the log.
///
/// # Errors
///
/// [`Error::Unavailable`] if too few other members report their votes. Nothing has changed, and the caller can try
/// again.
pub(crate) async fn save_newest_vote<L: Log, S: State, T: Transport>(
    config: &ReplicaConfig,
    log: &L,
    state: &S,
    transport: &T,
) -> Result<(), Error> {
    let membership = last_membership(log, state).await.map_err(Error::fatal)?;
    let own_leader = log.meta(MetaKey::Vote).map_err(Error::fatal)?;
    let own_leader = own_leader.map(wire::vote_from_bytes).transpose();
    let own_leader = own_leader.map_err(Error::fatal)?.map(|vote| vote.leader_id);
    sleep(config.vote_deadline).await;

    let peers = || membership.nodes().filter(|(id, _)| **id != config.ordinal);
    let mut missing: BTreeSet<u64> = peers().map(|(member, _)| *member).collect();
    let answers = peers().map(|(member, node)| async move {
        (*member, fetch_vote(transport, config, *member, node).await)
    });
    let mut answers: FuturesUnordered<_> = answers.collect();
    let mut newest = own_leader;
    while !has_enough_answers(&membership, config.ordinal, &missing) {
        match answers.next().await {
            Some((member, Ok(answer))) => {
                missing.remove(&member);
                newest = newest.max(Some(answer.vote.leader_id));
            }
            Some((member, Err(why))) => {
                tracing::info!(peer = member, why, "this member did not report its vote");
            }
            None => {
                let end = log.bounds().map_err(Error::fatal)?.last;
                let log_index = end.map(|last| last.index);
                tracing::warn!(log_index, ?missing, "{TOO_FEW_VOTES}");
                return Err(Error::Unavailable {
                    what: TOO_FEW_VOTES,
                });
            }
        }
    }
    match newest {
        // Saved as not committed: if it names this node itself, the node has lost entries of its own term and must not
        // lead on.
        Some(leader) if newest != own_leader => {
            let vote = Vote::new(leader.term, leader.node_id);
            let save = log.save(MetaKey::Vote, wire::vote_to_bytes(&vote));
            save.await.map_err(Error::fatal)
        }
        Some(_) | None => Ok(()),
    }
}

/// Whether the members that answered must know every leader that was elected with this node's vote. For this, each set
/// of voters must have fewer missing members than votes that the leader needed besides this node's. A node without a
/// vote may have been given one in an entry that it has lost, so it counts as a voter.
fn has_enough_answers(membership: &Membership, ordinal: u64, missing: &BTreeSet<u64>) -> bool {
    let sets = membership.get_joint_config();
    let is_covered = |voters: &BTreeSet<u64>| {
        let count = voters.len() + usize::from(!voters.contains(&ordinal));
        voters.intersection(missing).count() < count / 2
    };
    !sets.is_empty() && sets.iter().all(is_covered)
}

/// The last membership in the state and the log. A newer one may have been torn off.
async fn last_membership<L: Log, S: State>(log: &L, state: &S) -> io::Result<Membership> {
    let applied = state_machine::last_applied(state)?;
    let mut membership = applied.last_membership.membership().clone();
    let last_applied = applied.last_log_id;
    let mut next = last_applied.map_or(0, |last| last.index.saturating_add(1));
    loop {
        let records = log.read(next..u64::MAX, READ_BYTES).await?;
        let Some(last) = records.last() else {
            return Ok(membership);
        };
        next = last.index.saturating_add(1);
        for record in records {
            let entry = wire::entry_from_bytes(record.payload).map_err(io::Error::other)?;
            if let Payload::Membership(newer) = entry.payload {
                membership = newer;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::{BTreeMap, BTreeSet};

    use super::has_enough_answers;
    use crate::PeerNode;
    use crate::types::Membership;

    fn is_enough(sets: &[&[u64]], missing: &[u64]) -> bool {
        let sets: Vec<BTreeSet<u64>> = sets
            .iter()
            .map(|set| set.iter().copied().collect())
            .collect();
        let nodes = sets.iter().flatten().chain(&[1]);
        let nodes: BTreeMap<_, _> = nodes.map(|node| (*node, PeerNode::default())).collect();
        let membership = Membership::new(sets, nodes).unwrap();
        has_enough_answers(&membership, 1, &missing.iter().copied().collect())
    }

    /// Node 1 is torn.
    #[test]
    fn fewer_may_be_missing_than_a_leader_needed_beside_the_lost_vote() {
        assert!(!is_enough(&[&[1]], &[]), "a node alone");
        assert!(is_enough(&[&[1, 2]], &[]));
        assert!(!is_enough(&[&[1, 2]], &[2]));
        assert!(is_enough(&[&[1, 2, 3]], &[]));
        assert!(!is_enough(&[&[1, 2, 3]], &[3]));
        assert!(is_enough(&[&[1, 2, 3, 4]], &[4]));
        assert!(is_enough(&[&[1, 2, 3, 4, 5]], &[5]));
        assert!(!is_enough(&[&[1, 2, 3, 4, 5]], &[4, 5]));
        assert!(
            !is_enough(&[&[1, 2, 3], &[1, 2, 4]], &[4]),
            "both sets decide"
        );
        assert!(is_enough(&[&[2, 3, 4]], &[4]), "without a vote, so far");
        assert!(!is_enough(&[], &[]), "no members");
    }
}
