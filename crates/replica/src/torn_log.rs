//! Recovers a node whose log was torn by a power cut.
//!
//! The part that was torn off may contain entries that this node has acknowledged to a leader, or the vote that elected
//! one. If the node continued as if nothing were missing, recorded entries could be lost in two ways. It could follow a
//! leader that its lost vote has deposed and form a majority with it, and the newer leader would overwrite what the two
//! recorded. Or it could elect a leader without the entries that it has lost. So the node returns in two steps.
//!
//! 1. Before it takes part in anything, it finds out whom it may have voted for ([`newest_vote`]).
//! 2. Before it votes or stands for election, its log must again have every entry that it may have
//!    acknowledged ([`recover`]). Entries that were committed under an earlier leader are in the log of
//!    every later leader. Entries that this node acknowledged to the current leader are in that leader's
//!    log. So the node asks the leader that it follows how far its log goes, and votes again once its own
//!    log goes as far, on disk. Meanwhile it acknowledges new entries as usual, because it has all entries
//!    before them.
//!
//! Neither step disturbs other nodes: both send the pre-vote request, which changes nothing on the receiver and which
//! every release answers.

mod newest_vote;

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use openraft::async_runtime::WatchReceiver;
use openraft::raft::{VoteRequest, VoteResponse};
use tokio::sync::watch;
use tokio::time::timeout;

use crate::candidacy::Candidacy;
use crate::config::ReplicaConfig;
use crate::interfaces::{Lane, Log, Peer, State, Transport};
use crate::membership::PeerNode;
use crate::state_machine::Raft;
use crate::types::{LogId, TypeConfig, Vote};
use crate::wire;

pub(crate) use newest_vote::save_newest_vote;

#[derive(Debug)]
pub(crate) struct TornLogRecovery {
    torn: AtomicBool,
    /// The last log entry that is on disk, kept up to date while the log is torn.
    flushed: watch::Sender<Option<LogId>>,
}

impl TornLogRecovery {
    pub(crate) fn new(is_torn: bool) -> Self {
        Self {
            torn: AtomicBool::new(is_torn),
            flushed: watch::Sender::new(None),
        }
    }

    /// Whether the node may not vote.
    pub(crate) fn is_torn(&self) -> bool {
        self.torn.load(Ordering::Acquire)
    }

    pub(crate) fn record_flushed(&self, last: Option<LogId>) {
        if self.is_torn() {
            self.flushed.send_modify(|it| *it = last.max(*it));
        }
    }

    async fn until_flushed(&self, last: Option<LogId>) {
        let mut flushed = self.flushed.subscribe();
        // This cannot fail, because `self` owns the sender.
        let _ = flushed.wait_for(|flushed| *flushed >= last).await;
    }
}

/// Lets this node vote again once its log has every entry of the leader's.
pub(crate) async fn recover<S: State, L: Log, T: Transport>(
    raft: Raft<S>,
    log: Arc<L>,
    transport: Arc<T>,
    config: ReplicaConfig,
    torn_log: Arc<TornLogRecovery>,
    candidacy: Arc<Candidacy>,
) {
    tracing::warn!("a power cut tore the log; this node does not vote until it has caught up");
    let Some(last) = end_of_leaders_log(&raft, &*transport, &config).await else {
        return;
    };
    torn_log.until_flushed(last).await;
    if let Err(error) = log.set_repaired().await {
        tracing::error!(%error, "cannot save that the log is recovered; this node still does not vote");
        return;
    }
    torn_log.torn.store(false, Ordering::Release);
    candidacy.set_repaired();
    tracing::info!("the log has caught up with the leader; this node votes again");
}

/// The last log entry of the leader that this node follows, requested after this node has started. `None` if the
/// replica ends before there is such a leader.
async fn end_of_leaders_log<S: State, T: Transport>(
    raft: &Raft<S>,
    transport: &T,
    config: &ReplicaConfig,
) -> Option<Option<LogId>> {
    let mut metrics = raft.metrics();
    loop {
        let leader_node = {
            let metrics = metrics.borrow_watched();
            let members = metrics.membership_config.membership();
            let leader = metrics.current_leader.filter(|it| *it != config.ordinal);
            let node = leader.and_then(|leader| members.get_node(&leader).cloned());
            node.map(|node| (metrics.vote, node))
        };
        let Some((vote, node)) = leader_node else {
            metrics.changed().await.ok()?;
            continue;
        };
        let leader = vote.leader_id.node_id;
        let answer = fetch_vote(transport, config, leader, &node).await;
        // A leader that was deposed meanwhile answers with another vote.
        if let Ok(answer) = answer
            && answer.vote == vote
        {
            return Some(answer.last_log_id);
        }
        tokio::time::sleep(config.heartbeat_period).await;
    }
}

/// Asks another member for its vote and the end of its log. This is a pre-vote request, which changes nothing on that
/// member. A member with a torn log refuses to answer.
async fn fetch_vote<T: Transport>(
    transport: &T,
    config: &ReplicaConfig,
    member: u64,
    node: &PeerNode,
) -> Result<VoteResponse<TypeConfig>, String> {
    let request = VoteRequest::new(Vote::new(0, config.ordinal), None);
    let peer = transport.peer(member, node, Lane::Control);
    let call = peer.pre_vote(wire::encode_vote_request(&request));
    match timeout(config.probe_period, call).await {
        Ok(Ok(answer)) => wire::decode_vote_response(answer).map_err(|error| error.to_string()),
        Ok(Err(failure)) => Err(failure.to_string()),
        Err(_) => Err("no answer in time".to_owned()),
    }
}

#[cfg(test)]
mod tests;
