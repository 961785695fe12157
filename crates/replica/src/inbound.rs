//! Checks every call of another node before it reaches consensus.
//!
//! openraft trusts its peers: it asserts, and so panics, on messages that no correct node sends. So
//! this module checks each message against the protocol and against the node that sent it, and
//! refuses an invalid one before openraft sees it.

mod snapshots;

use std::fmt::Display;
use std::sync::Arc;

use futures::stream::{self, BoxStream, Stream, StreamExt};
use openraft::async_runtime::WatchReceiver;
use parking_lot::Mutex;

use proto::raft;

pub(crate) use self::snapshots::IncomingSnapshots;
use crate::codec::MAX_COMMAND_BYTES;
use crate::error::RefusedMessage::{self, Invalid};
use crate::interfaces::State;
use crate::links::own_link_report;
use crate::types::{AppendEntries, LogId, Payload, Vote};
use crate::{Inner, membership, wire};

/// The receiving side of a replica. `from` is always the ordinal that the caller has
/// authenticated, never one that a message claims.
#[derive(derive_more::Debug)]
#[debug("Inbound({})", self.inner.config.ordinal)]
pub struct Inbound<S: State> {
    pub(crate) inner: Arc<Inner<S>>,
}

impl<S: State> Clone for Inbound<S> {
    fn clone(&self) -> Self {
        let inner = Arc::clone(&self.inner);
        Self { inner }
    }
}

impl<S: State> Inbound<S> {
    pub async fn vote(
        &self,
        from: u64,
        request: raft::VoteRequest,
    ) -> Result<raft::VoteResponse, RefusedMessage> {
        let request = wire::decode_vote_request(request)?;
        self.check_candidate(from, &request.vote)?;
        self.check_links(&request.vote)?;
        let call = self.inner.raft.vote(request);
        let answer = self.inner.rng.run_seeded(call).await;
        let answer = answer.map_err(|_| RefusedMessage::Stopped)?;
        Ok(wire::encode_vote_response(&answer))
    }

    /// Handles a pre-vote request: whether this node would vote for the caller.
    pub async fn pre_vote(
        &self,
        from: u64,
        request: raft::VoteRequest,
    ) -> Result<raft::VoteResponse, RefusedMessage> {
        let request = wire::decode_vote_request(request)?;
        self.check_candidate(from, &request.vote)?;
        let call = self.inner.raft.pre_vote(request);
        let answer = self.inner.rng.run_seeded(call).await;
        let mut answer = answer.map_err(|_| RefusedMessage::Stopped)?;
        // The caller still gets an answer, because a node with a torn log needs it before it can be probed.
        answer.vote_granted &= !self.inner.links.should_not_lead(from);
        Ok(wire::encode_vote_response(&answer))
    }

    /// Handles a probe, and answers with this node's report.
    pub fn probe(&self, from: u64, report: raft::LinkReport) -> raft::LinkReport {
        if from != self.inner.config.ordinal {
            let report = wire::decode_link_report(report);
            self.inner.links.record_probe(from, report);
        }
        own_link_report(&self.inner.links, &self.inner.raft)
    }

    /// Refuses a leader or candidate that is cut off or deposed. One that was already replaced is let
    /// through, so that the answer tells it.
    fn check_links(&self, vote: &Vote) -> Result<(), RefusedMessage> {
        let caller = vote.leader_id;
        if self.inner.links.should_not_lead(caller.node_id) && caller >= self.own_vote().leader_id {
            return Err(RefusedMessage::CutOff);
        }
        Ok(())
    }

    fn own_vote(&self) -> Vote {
        self.inner.raft.metrics().borrow_watched().vote
    }

    fn check_candidate(&self, from: u64, vote: &Vote) -> Result<(), RefusedMessage> {
        if from == self.inner.config.ordinal {
            return Err(Invalid("this node called itself"));
        }
        if vote.committed || vote.leader_id.node_id != from {
            return Err(Invalid("a candidate that names another node"));
        }
        if self.inner.torn_log.is_torn() {
            return Err(RefusedMessage::TornLog);
        }
        Ok(())
    }

    /// Handles a leader's stream of entries. The answers come in the order of the requests. The
    /// first invalid request ends them with its refusal.
    pub fn append<E>(
        &self,
        from: u64,
        requests: impl Stream<Item = Result<raft::AppendRequest, E>> + Send + 'static,
    ) -> BoxStream<'static, Result<raft::AppendResponse, RefusedMessage>>
    where
        E: Display + Send + 'static,
    {
        if from == self.inner.config.ordinal {
            let refused = Err(Invalid("this node called itself"));
            return stream::iter([refused]).boxed();
        }
        let refused = Arc::new(Mutex::new(None));
        let refusal = Arc::clone(&refused);
        let inbound = self.clone();
        let checked = requests
            .then(move |request| {
                let refusal = Arc::clone(&refusal);
                let inbound = inbound.clone();
                // An error means that the connection has ended, which the caller notices itself.
                let request = request.ok();
                async move {
                    let checked = inbound.check_against_log(from, request?).await;
                    let mut refusal = refusal.lock();
                    checked.map_err(|why| *refusal = Some(why)).ok()
                }
            })
            .take_while(|request| futures::future::ready(request.is_some()))
            .filter_map(futures::future::ready);
        let final_error = stream::once(async move { refused.lock().take().map(Err) });
        self.answers(checked)
            .chain(final_error.filter_map(futures::future::ready))
            .boxed()
    }

    /// Also refuses a leader whose log contradicts a committed entry. Only nodes that were restored from old copies can
    /// elect such a leader, and this node may then have the last copy of what they have lost.
    async fn check_against_log(
        &self,
        from: u64,
        request: raft::AppendRequest,
    ) -> Result<AppendEntries, RefusedMessage> {
        let request = check_append(from, request)?;
        self.check_links(&request.vote)?;
        self.inner.links.record_append();
        let last_committed = self.inner.raft.metrics().borrow_watched().local_committed;
        let is_replaced = request.vote.leader_id < self.own_vote().leader_id;
        let Some(last_committed) = last_committed.filter(|_| !is_replaced) else {
            return Ok(request);
        };
        let entries = request.entries.iter().map(|entry| entry.log_id);
        let log_ids = request.prev_log_id.into_iter().chain(entries);
        let older = log_ids.filter(|it| it.index <= last_committed.index && *it != last_committed);
        let older: Vec<LogId> = older.collect();
        if older.is_empty() {
            return Ok(request);
        }
        let agrees = self.inner.raft.with_raft_state(move |state| {
            let is_own = |id: &LogId| state.log_ids.get(id.index).is_none_or(|own| own == *id);
            older.iter().all(is_own)
        });
        let agrees = agrees.await.map_err(|_| RefusedMessage::Stopped)?;
        let conflict = Invalid("entries that contradict committed ones");
        agrees.then_some(request).ok_or(conflict)
    }

    fn answers(
        &self,
        requests: impl Stream<Item = AppendEntries> + Send + 'static,
    ) -> impl Stream<Item = Result<raft::AppendResponse, RefusedMessage>> + Send + 'static {
        let raft = self.inner.raft.clone();
        let open_stream = async move { raft.stream_append(requests).boxed() };
        let open_stream = self.inner.rng.run_seeded(open_stream);
        stream::once(open_stream).flatten().map(|answer| {
            let answer = answer.map_err(|_| RefusedMessage::Stopped)?;
            Ok(wire::encode_append_result(&answer))
        })
    }

    /// Handles the leader's offer of leadership to this node, or its notice that it was offered to
    /// another.
    pub async fn transfer_leader(
        &self,
        from: u64,
        request: raft::TransferLeaderRequest,
    ) -> Result<raft::TransferLeaderResponse, RefusedMessage> {
        let request = wire::decode_transfer(request)?;
        let vote = request.from_leader();
        if from == self.inner.config.ordinal || !vote.committed || vote.leader_id.node_id != from {
            return Err(Invalid("an offer from a node that does not lead"));
        }
        let offer = self.inner.raft.handle_transfer_leader(request);
        let answer = self.inner.rng.run_seeded(offer).await;
        let answer = answer.map_err(|_| RefusedMessage::Stopped)?;
        Ok(wire::encode_transfer_result(answer))
    }
}

/// Checks an append request: the leader's own vote, entries without a gap that continue `previous`,
/// none of a later leader, each with a valid payload.
fn check_append(from: u64, request: raft::AppendRequest) -> Result<AppendEntries, RefusedMessage> {
    let request = wire::decode_append(request)?;
    let leader = request.vote.leader_id;
    if !request.vote.committed || leader.node_id != from {
        return Err(Invalid("entries from a node that does not lead"));
    }
    let commit = request.leader_commit;
    if commit.is_some_and(|commit| commit.leader_id > leader) {
        return Err(Invalid("a commit of a later leader"));
    }
    let mut previous = request.prev_log_id;
    if previous.is_some_and(|log_id| log_id.leader_id > leader) {
        return Err(Invalid("entries after those of a later leader"));
    }
    for entry in &request.entries {
        check_sequence(previous, entry.log_id)?;
        if entry.log_id.leader_id > leader {
            return Err(Invalid("an entry of a later leader"));
        }
        check_payload(&entry.payload)?;
        previous = Some(entry.log_id);
    }
    Ok(request)
}

fn check_sequence(previous: Option<LogId>, log_id: LogId) -> Result<(), RefusedMessage> {
    let index = previous.map_or(Some(0), |previous| previous.index.checked_add(1));
    if Some(log_id.index) != index {
        return Err(Invalid("a gap in the entries"));
    }
    if previous.is_some_and(|previous| previous.leader_id > log_id.leader_id) {
        return Err(Invalid("an entry of an earlier leader than before"));
    }
    Ok(())
}

fn check_payload(payload: &Payload) -> Result<(), RefusedMessage> {
    match payload {
        Payload::Normal(command) if command.0.len() > MAX_COMMAND_BYTES => {
            Err(Invalid("a command that is too large"))
        }
        Payload::Blank | Payload::Normal(_) => Ok(()),
        Payload::Membership(membership) => {
            membership::find_problem(membership).map_or(Ok(()), |problem| Err(Invalid(problem)))
        }
    }
}

#[cfg(test)]
mod tests {
    use bytes::Bytes;

    use proto::raft;

    use super::check_append;
    use crate::types::{
        AppendEntries, CommandBytes, Entry, LeaderId, LogId, Membership, Payload, Vote,
    };
    use crate::wire;

    fn log_id_at(term: u64, index: u64) -> LogId {
        LogId::new(LeaderId { term, node_id: 1 }, index)
    }

    fn command(term: u64, index: u64) -> Entry {
        Entry {
            log_id: log_id_at(term, index),
            payload: Payload::Normal(CommandBytes(Bytes::from_static(b"c"))),
        }
    }

    fn request() -> AppendEntries {
        AppendEntries {
            vote: Vote::new_committed(3, 1),
            prev_log_id: Some(log_id_at(2, 6)),
            entries: vec![command(2, 7), command(3, 8)],
            leader_commit: Some(log_id_at(2, 6)),
        }
    }

    fn encoded(request: AppendEntries) -> raft::AppendRequest {
        wire::encode_append(request)
    }

    #[test]
    fn check_append_accepts_a_leaders_requests() {
        check_append(1, encoded(request())).unwrap();
        let mut heartbeat = request();
        heartbeat.entries.clear();
        heartbeat.prev_log_id = None;
        check_append(1, encoded(heartbeat)).unwrap();
    }

    /// A change that makes a request invalid, with its name.
    type Damage = (&'static str, fn(&mut AppendEntries));

    #[test]
    fn check_append_refuses_requests_that_no_leader_sends() {
        let damages: [Damage; 9] = [
            ("a gap", |r| r.entries[1].log_id.index = 9),
            ("a gap after previous", |r| {
                r.prev_log_id = Some(log_id_at(2, 5));
            }),
            ("not from the beginning", |r| r.prev_log_id = None),
            ("a candidate", |r| r.vote.committed = false),
            ("another's vote", |r| r.vote.leader_id.node_id = 2),
            ("falling terms", |r| r.entries[1].log_id = log_id_at(1, 8)),
            ("a later term", |r| r.entries[1].log_id = log_id_at(4, 8)),
            ("a later commit", |r| {
                r.leader_commit = Some(log_id_at(9, 6));
            }),
            ("no voters", |r| {
                r.entries[0].payload = Payload::Membership(Membership::default());
            }),
        ];
        for (what, damage) in damages {
            let mut request = request();
            damage(&mut request);
            assert!(check_append(1, encoded(request)).is_err(), "{what}");
        }
    }

    #[test]
    fn a_request_without_its_parts_is_refused() {
        let mut no_vote = encoded(request());
        no_vote.vote = None;
        let mut no_payload = encoded(request());
        no_payload.entries[0].payload = None;
        let mut no_leader = encoded(request());
        no_leader.previous.as_mut().unwrap().leader = None;
        for request in [no_vote, no_payload, no_leader] {
            assert!(check_append(1, request).is_err());
        }
    }
}
