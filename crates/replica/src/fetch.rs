//! Fetches a snapshot from another member if the state ends before the log begins.
//!
//! A damaged state is set aside and rebuilt from the log. If the log no longer goes back to its
//! first entry, a snapshot from another member replaces the dropped entries before the node takes
//! part in consensus. The node's log and vote stay untouched, so it may vote, and every entry that
//! it acknowledged is still on its disk.
//!
//! The log stores the list of members for this purpose. The membership itself was lost with the
//! state, and its entry may be older than the first one in the log.
//!
//! The node fetches the state before it takes part. If the leader sent it, openraft would need a log that has forgotten
//! entries which it acknowledged.

use std::io;
use std::sync::Arc;

use openraft::async_runtime::WatchReceiver;
use tokio::time::timeout;

use proto::raft;

use crate::config::ReplicaConfig;
use crate::error::{Error, RefusedMessage};
use crate::interfaces::{Lane, Log, MetaKey, Peer, PeerFailure, State, Transport};
use crate::membership::PeerNode;
use crate::state_machine::Raft;
use crate::trace::Event;
use crate::types::LogId;
use crate::{applied_index, snapshot, wire};

/// Fetches a snapshot from another member and installs it, if `state` ends before `log` begins.
/// Returns the node that sent it, or `None` if nothing was missing. Call this before
/// [`Replica::start`](crate::Replica::start), with the same log and state.
///
/// # Errors
///
/// [`Error::Unavailable`] if no member sent one; the log lines say why. Nothing has changed, and
/// the caller can try again. [`Error::Invalid`] if the log does not name the members,
/// [`Error::Fatal`] if this node's own disk failed.
pub async fn fetch_missing_state<L: Log, S: State, T: Transport>(
    config: &ReplicaConfig,
    log: &L,
    state: &Arc<S>,
    transport: &T,
) -> Result<Option<u64>, Error> {
    let Some(last_purged) = missing_entry(log, &**state)? else {
        return Ok(None);
    };
    let peers = other_members(log, config.ordinal)?;
    let peers = peers.ok_or_else(|| Error::Invalid {
        what: format!(
            "it ends before the log begins, which is after index {}, and the log names no members \
             to fetch a snapshot from",
            last_purged.index
        ),
    })?;
    for (ordinal, node) in peers {
        let peer = transport.peer(ordinal, &node, Lane::Bulk);
        match fetch(config, log, state, &peer, last_purged).await {
            Ok(last) => {
                tracing::info!(from = ordinal, index = last.index, "a snapshot was fetched");
                return Ok(Some(ordinal));
            }
            Err(FetchFailure::Peer(why)) => {
                let address = &node.peer_address;
                tracing::warn!(peer = ordinal, address, why, "no snapshot from this member");
            }
            Err(FetchFailure::Local(error)) => return Err(error),
        }
    }
    Err(Error::Unavailable {
        what: "no other member gave a snapshot",
    })
}

/// The members other than `own_id`, as saved in the log, for calls before consensus runs. `None` if
/// the log has saved no members.
pub fn other_members<L: Log>(log: &L, own_id: u64) -> Result<Option<Vec<(u64, PeerNode)>>, Error> {
    let Some(members) = log.meta(MetaKey::Members).map_err(Error::fatal)? else {
        return Ok(None);
    };
    let members = wire::members_from_bytes(members).map_err(Error::fatal)?;
    let peers = members.nodes().filter(|(ordinal, _)| **ordinal != own_id);
    let peers = peers.map(|(ordinal, node)| (*ordinal, node.clone()));
    Ok(Some(peers.collect()))
}

/// The index of the last entry that the log or the state has; zero if there is none.
pub fn last_stored_index<L: Log, S: State>(log: &L, state: &S) -> Result<u64, Error> {
    let last_in_log = log.bounds().map_err(Error::fatal)?.last;
    let last = last_in_log.map(|it| it.index).max(applied_index(state)?);
    Ok(last.unwrap_or(0))
}

/// The last entry that the log has dropped, if the state lacks it.
pub(crate) fn missing_entry<L: Log, S: State>(log: &L, state: &S) -> Result<Option<LogId>, Error> {
    let bounds = log.bounds().map_err(Error::fatal)?;
    let last_purged = bounds.purged_log_id.map(wire::log_id_from_bytes);
    let last_purged = last_purged.transpose().map_err(Error::fatal)?;
    let last_applied = applied_index(state)?;
    Ok(last_purged.filter(|last_purged| last_applied < Some(last_purged.index)))
}

enum FetchFailure {
    /// The member sent none, or an unusable one.
    Peer(String),
    Local(Error),
}

impl From<PeerFailure> for FetchFailure {
    fn from(failure: PeerFailure) -> Self {
        Self::Peer(failure.to_string())
    }
}

impl From<RefusedMessage> for FetchFailure {
    fn from(refusal: RefusedMessage) -> Self {
        Self::Peer(refusal.to_string())
    }
}

async fn fetch<L: Log, S: State>(
    config: &ReplicaConfig,
    log: &L,
    state: &Arc<S>,
    peer: &impl Peer,
    last_purged: LogId,
) -> Result<LogId, FetchFailure> {
    // `reach` is the log index that the snapshot must at least cover.
    let request = raft::FetchSnapshotRequest {
        reach: last_purged.index,
    };
    let receiving = async {
        let frames = peer.fetch_snapshot(request).await?;
        let check = |header| snapshot::check_fetched_header(header, last_purged);
        let received = snapshot::receive(Arc::clone(state), config.executor, frames, check);
        Ok::<_, FetchFailure>(received.await?)
    };
    let received = timeout(config.snapshot_deadline, receiving)
        .await
        .unwrap_or_else(|_| Err(FetchFailure::Peer("it took too long".to_owned())))?;
    let last = received.header;
    let image = received.image;
    let fatal = |error| FetchFailure::Local(Error::fatal(error));
    let truncating = truncate_conflicting(config, log, last);
    truncating.await.map_err(fatal)?;
    let state = Arc::clone(state);
    let installing = config.executor.run(move || state.install(image));
    installing.await.map_err(fatal)?;
    Ok(last)
}

/// Truncates the log if it has another entry at the position of `last`, which is committed. This
/// happens before the snapshot is installed, because a node whose state and log contradict each
/// other would not start. The dropped entries were never committed.
async fn truncate_conflicting<L: Log>(
    config: &ReplicaConfig,
    log: &L,
    last: LogId,
) -> io::Result<()> {
    let range = last.index..last.index.saturating_add(1);
    let records = log.read(range, usize::MAX).await?;
    let Some(record) = records.into_iter().next() else {
        return Ok(());
    };
    let entry = wire::entry_from_bytes(record.payload).map_err(io::Error::other)?;
    if entry.log_id == last {
        return Ok(());
    }
    let index = last.index.checked_sub(1);
    log.truncate_after(index).await?;
    config.observer.on_event(&Event::Truncated { index });
    Ok(())
}

/// Saves the members in the log whenever they change, for a start without a state.
pub(crate) async fn save_members<S: State, L: Log>(raft: Raft<S>, log: Arc<L>) {
    let mut metrics = raft.metrics();
    let mut last_log_id = None;
    let mut saved_members = log.meta(MetaKey::Members).ok().flatten();
    loop {
        let new_members = {
            let metrics = metrics.borrow_watched();
            let current = &metrics.membership_config;
            let is_new = *current.log_id() != last_log_id;
            last_log_id = *current.log_id();
            is_new.then(|| wire::members_to_bytes(current.membership()))
        };
        if let Some(members) = new_members
            && saved_members.as_ref() != Some(&members)
        {
            // A failed write ends the node, which logs the error.
            if log.save(MetaKey::Members, members.clone()).await.is_err() {
                return;
            }
            saved_members = Some(members);
        }
        if metrics.changed().await.is_err() {
            return;
        }
    }
}

#[cfg(test)]
mod tests;
