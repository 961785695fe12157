//! Converts openraft's values to `tally.raft.v1` and back, for the wire and for the disk.
//!
//! openraft's types are never serialised themselves. Every value converts to protobuf. In the other
//! direction a message may lack a required field; it is then refused with the name of the field.
//! `inbound.rs` checks whether a complete message is *allowed*.

use std::collections::BTreeSet;
use std::time::Duration;

use bytes::Bytes;
use openraft::raft::{
    AppendError, TransferLeaderError, TransferLeaderRequest, VoteRequest, VoteResponse,
};
use prost::Message;

use proto::raft;

use crate::config::milliseconds;
use crate::error::RefusedMessage;
use crate::link_report::{LinkReport, WatchdogStatus};
use crate::membership::MAX_NODES;
use crate::types::{
    AppendEntries, AppendResult, CommandBytes, Entry, LeaderId, LogId, Membership, Payload,
    SnapshotMeta, StoredMembership, TypeConfig, Vote,
};

/// A message that lacks a required field or has an invalid value.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub(crate) struct Unreadable(pub(crate) &'static str);

impl From<Unreadable> for RefusedMessage {
    fn from(error: Unreadable) -> Self {
        Self::Invalid(error.0)
    }
}

type Decoded<T> = Result<T, Unreadable>;

pub(crate) fn encode_vote(vote: &Vote) -> raft::Vote {
    raft::Vote {
        leader: Some(encode_leader(vote.leader_id)),
        committed: vote.committed,
    }
}

pub(crate) fn decode_vote(vote: Option<raft::Vote>) -> Decoded<Vote> {
    let vote = vote.ok_or(Unreadable("no vote"))?;
    Ok(Vote {
        leader_id: decode_leader(vote.leader)?,
        committed: vote.committed,
    })
}

fn encode_leader(leader: LeaderId) -> raft::LeaderId {
    raft::LeaderId {
        term: leader.term,
        node: leader.node_id,
    }
}

fn decode_leader(leader: Option<raft::LeaderId>) -> Decoded<LeaderId> {
    let leader = leader.ok_or(Unreadable("no leader id"))?;
    Ok(LeaderId {
        term: leader.term,
        node_id: leader.node,
    })
}

pub(crate) fn encode_log_id(log_id: LogId) -> raft::LogId {
    raft::LogId {
        leader: Some(encode_leader(log_id.leader_id)),
        index: log_id.index,
    }
}

pub(crate) fn decode_log_id(log_id: raft::LogId) -> Decoded<LogId> {
    Ok(LogId::new(decode_leader(log_id.leader)?, log_id.index))
}

fn decode_optional_id(log_id: Option<raft::LogId>) -> Decoded<Option<LogId>> {
    log_id.map(decode_log_id).transpose()
}

pub(crate) fn encode_members(membership: &Membership) -> raft::Membership {
    let node_set = |config: &BTreeSet<u64>| raft::NodeSet {
        nodes: config.iter().copied().collect(),
    };
    let nodes = membership.nodes();
    raft::Membership {
        configs: membership.get_joint_config().iter().map(node_set).collect(),
        nodes: nodes.map(|(id, node)| (*id, node.clone())).collect(),
    }
}

pub(crate) fn decode_members(membership: raft::Membership) -> Decoded<Membership> {
    if membership.configs.is_empty() && membership.nodes.is_empty() {
        return Ok(Membership::default());
    }
    if membership.configs.len() > 2 {
        return Err(Unreadable("a membership of more than two configurations"));
    }
    let configs = membership.configs.into_iter();
    let configs: Vec<_> = configs.map(|it| BTreeSet::from_iter(it.nodes)).collect();
    let nodes = membership.nodes;
    Membership::new(configs, nodes).map_err(|_| Unreadable("a membership without its nodes"))
}

pub(crate) fn encode_stored_members(stored: &StoredMembership) -> raft::StoredMembership {
    raft::StoredMembership {
        log_id: stored.log_id().map(encode_log_id),
        membership: Some(encode_members(stored.membership())),
    }
}

pub(crate) fn decode_stored_members(
    stored: Option<raft::StoredMembership>,
) -> Decoded<StoredMembership> {
    let stored = stored.ok_or(Unreadable("no membership"))?;
    let membership = stored.membership.ok_or(Unreadable("no membership"))?;
    Ok(StoredMembership::new(
        decode_optional_id(stored.log_id)?,
        decode_members(membership)?,
    ))
}

pub(crate) fn encode_entry(entry: Entry) -> raft::Entry {
    let payload = match entry.payload {
        Payload::Blank => raft::entry::Payload::Blank(raft::Blank {}),
        Payload::Normal(CommandBytes(bytes)) => raft::entry::Payload::Command(bytes),
        Payload::Membership(membership) => {
            raft::entry::Payload::Membership(encode_members(&membership))
        }
    };
    raft::Entry {
        log_id: Some(encode_log_id(entry.log_id)),
        payload: Some(payload),
    }
}

pub(crate) fn decode_entry(entry: raft::Entry) -> Decoded<Entry> {
    let log_id = decode_log_id(entry.log_id.ok_or(Unreadable("an entry without log id"))?)?;
    let missing = Unreadable("an entry without payload");
    let payload = match entry.payload.ok_or(missing)? {
        raft::entry::Payload::Blank(raft::Blank {}) => Payload::Blank,
        raft::entry::Payload::Command(bytes) => Payload::Normal(CommandBytes(bytes)),
        raft::entry::Payload::Membership(membership) => {
            Payload::Membership(decode_members(membership)?)
        }
    };
    Ok(Entry { log_id, payload })
}

pub(crate) fn entry_to_bytes(entry: Entry) -> Bytes {
    encode_entry(entry).encode_to_vec().into()
}

pub(crate) fn entry_from_bytes(bytes: Bytes) -> Decoded<Entry> {
    decode_entry(decode(bytes)?)
}

pub(crate) fn vote_to_bytes(vote: &Vote) -> Bytes {
    encode_vote(vote).encode_to_vec().into()
}

pub(crate) fn vote_from_bytes(bytes: Bytes) -> Decoded<Vote> {
    decode_vote(Some(decode(bytes)?))
}

pub(crate) fn log_id_to_bytes(log_id: LogId) -> Bytes {
    encode_log_id(log_id).encode_to_vec().into()
}

pub(crate) fn log_id_from_bytes(bytes: Bytes) -> Decoded<LogId> {
    decode_log_id(decode(bytes)?)
}

pub(crate) fn members_to_bytes(membership: &Membership) -> Bytes {
    encode_members(membership).encode_to_vec().into()
}

pub(crate) fn members_from_bytes(bytes: Bytes) -> Decoded<Membership> {
    decode_members(decode(bytes)?)
}

/// Encodes what a state has applied, which it stores in addition to its rows: log position and
/// membership.
pub(crate) fn applied_to_bytes(meta: &SnapshotMeta) -> Bytes {
    let applied = raft::Applied {
        log_id: meta.last_log_id.map(encode_log_id),
        membership: Some(encode_stored_members(&meta.last_membership)),
        // `work` says that this release applies commands of headquarters.
        work: true,
    };
    applied.encode_to_vec().into()
}

pub(crate) fn applied_from_bytes(bytes: Bytes) -> Decoded<SnapshotMeta> {
    let applied: raft::Applied = decode(bytes)?;
    Ok(SnapshotMeta {
        last_log_id: decode_optional_id(applied.log_id)?,
        last_membership: decode_stored_members(applied.membership)?,
    })
}

/// Whether the release that wrote this position applies commands of headquarters.
pub(crate) fn applies_headquarters(bytes: Bytes) -> bool {
    decode::<raft::Applied>(bytes).is_ok_and(|applied| applied.work)
}

fn decode<M: Message + Default>(bytes: Bytes) -> Decoded<M> {
    M::decode(bytes).map_err(|_| Unreadable("not a message of its type"))
}

pub(crate) fn encode_append(request: AppendEntries) -> raft::AppendRequest {
    raft::AppendRequest {
        vote: Some(encode_vote(&request.vote)),
        previous: request.prev_log_id.map(encode_log_id),
        entries: request.entries.into_iter().map(encode_entry).collect(),
        leader_commit: request.leader_commit.map(encode_log_id),
    }
}

pub(crate) fn decode_append(request: raft::AppendRequest) -> Decoded<AppendEntries> {
    let entries = request.entries.into_iter().map(decode_entry);
    Ok(AppendEntries {
        vote: decode_vote(request.vote)?,
        prev_log_id: decode_optional_id(request.previous)?,
        entries: entries.collect::<Decoded<_>>()?,
        leader_commit: decode_optional_id(request.leader_commit)?,
    })
}

pub(crate) fn encode_append_result(result: &AppendResult) -> raft::AppendResponse {
    use raft::append_response::Result as WireResult;
    let result = match *result {
        Ok(log_id) => WireResult::Success(raft::LogIdOption {
            log_id: log_id.map(encode_log_id),
        }),
        Err(AppendError::Conflict { log_id, .. }) => WireResult::Conflict(raft::Conflict {
            previous: Some(encode_log_id(log_id)),
        }),
        Err(AppendError::HigherVote(vote)) => WireResult::HigherVote(encode_vote(&vote)),
    };
    raft::AppendResponse {
        result: Some(result),
    }
}

pub(crate) fn decode_append_result(response: raft::AppendResponse) -> Decoded<AppendResult> {
    use raft::append_response::Result as WireResult;
    Ok(match response.result.ok_or(Unreadable("no result"))? {
        WireResult::Success(success) => Ok(decode_optional_id(success.log_id)?),
        WireResult::Conflict(conflict) => {
            let missing = Unreadable("a conflict without position");
            let previous = conflict.previous.ok_or(missing)?;
            Err(conflict_at(decode_log_id(previous)?))
        }
        WireResult::HigherVote(vote) => Err(AppendError::HigherVote(decode_vote(Some(vote))?)),
    })
}

/// The wire carries no hint, so the leader searches for the last entry that matches.
pub(crate) fn conflict_at(log_id: LogId) -> AppendError<TypeConfig> {
    AppendError::Conflict { log_id, hint: None }
}

pub(crate) fn encode_vote_request(request: &VoteRequest<TypeConfig>) -> raft::VoteRequest {
    raft::VoteRequest {
        vote: Some(encode_vote(&request.vote)),
        last_log_id: request.last_log_id.map(encode_log_id),
        transfer_from: request.leadership_transfer_from.as_ref().map(encode_vote),
    }
}

pub(crate) fn decode_vote_request(request: raft::VoteRequest) -> Decoded<VoteRequest<TypeConfig>> {
    let transfer_from = request.transfer_from.map(|from| decode_vote(Some(from)));
    Ok(VoteRequest {
        vote: decode_vote(request.vote)?,
        last_log_id: decode_optional_id(request.last_log_id)?,
        leadership_transfer_from: transfer_from.transpose()?,
    })
}

pub(crate) fn encode_vote_response(response: &VoteResponse<TypeConfig>) -> raft::VoteResponse {
    raft::VoteResponse {
        vote: Some(encode_vote(&response.vote)),
        granted: response.vote_granted,
        last_log_id: response.last_log_id.map(encode_log_id),
    }
}

pub(crate) fn decode_vote_response(
    response: raft::VoteResponse,
) -> Decoded<VoteResponse<TypeConfig>> {
    Ok(VoteResponse {
        vote: decode_vote(response.vote)?,
        vote_granted: response.granted,
        last_log_id: decode_optional_id(response.last_log_id)?,
    })
}

pub(crate) fn encode_transfer(
    request: &TransferLeaderRequest<TypeConfig>,
) -> raft::TransferLeaderRequest {
    raft::TransferLeaderRequest {
        from: Some(encode_vote(request.from_leader())),
        to: *request.to_node_id(),
        last_log_id: request.last_log_id().copied().map(encode_log_id),
    }
}

pub(crate) fn decode_transfer(
    request: raft::TransferLeaderRequest,
) -> Decoded<TransferLeaderRequest<TypeConfig>> {
    Ok(TransferLeaderRequest::new(
        decode_vote(request.from)?,
        request.to,
        decode_optional_id(request.last_log_id)?,
    ))
}

pub(crate) fn encode_transfer_result(
    result: Result<(), TransferLeaderError<TypeConfig>>,
) -> raft::TransferLeaderResponse {
    use raft::transfer_leader_response::Rejection;
    let rejection = result.err().map(|error| match error {
        TransferLeaderError::VoteChanged { expected, actual } => {
            Rejection::VoteChanged(raft::VoteChanged {
                expected: Some(encode_vote(&expected)),
                actual: Some(encode_vote(&actual)),
            })
        }
        TransferLeaderError::LogNotFlushed { expected, actual } => {
            Rejection::LogNotFlushed(raft::LogNotFlushed {
                expected: expected.map(encode_log_id),
                actual: actual.map(encode_log_id),
            })
        }
    });
    raft::TransferLeaderResponse { rejection }
}

pub(crate) fn decode_transfer_result(
    response: raft::TransferLeaderResponse,
) -> Decoded<Result<(), TransferLeaderError<TypeConfig>>> {
    use raft::transfer_leader_response::Rejection;
    Ok(match response.rejection {
        None => Ok(()),
        Some(Rejection::VoteChanged(changed)) => Err(TransferLeaderError::VoteChanged {
            expected: decode_vote(changed.expected)?,
            actual: decode_vote(changed.actual)?,
        }),
        Some(Rejection::LogNotFlushed(lag)) => Err(TransferLeaderError::LogNotFlushed {
            expected: decode_optional_id(lag.expected)?,
            actual: decode_optional_id(lag.actual)?,
        }),
    })
}

pub(crate) fn encode_link_report(report: &LinkReport, padding: Bytes) -> raft::LinkReport {
    raft::LinkReport {
        unreached: report.unreached.iter().copied().collect(),
        unreached_by: report.unreached_by.iter().copied().collect(),
        unable: report.unable_to_vote.iter().copied().collect(),
        torn_log: report.has_torn_log,
        flush_ms: milliseconds(report.flush_time),
        vote: report.vote.as_ref().map(encode_vote),
        waiting: report.watchdog.has_waiting_report,
        accused: report.watchdog.accused_leader.unwrap_or_default(),
        unfit: report.watchdog.cannot_lead,
        padding,
    }
}

pub(crate) fn decode_link_report(report: raft::LinkReport) -> LinkReport {
    LinkReport {
        unreached: report.unreached.into_iter().take(MAX_NODES).collect(),
        unreached_by: report.unreached_by.into_iter().take(MAX_NODES).collect(),
        unable_to_vote: report.unable.into_iter().take(MAX_NODES).collect(),
        has_torn_log: report.torn_log,
        flush_time: Duration::from_millis(report.flush_ms),
        vote: decode_vote(report.vote).ok(),
        watchdog: WatchdogStatus {
            has_waiting_report: report.waiting,
            accused_leader: Some(report.accused).filter(|ordinal| *ordinal != 0),
            cannot_lead: report.unfit,
        },
    }
}

#[cfg(test)]
mod tests {
    use std::collections::{BTreeMap, BTreeSet};

    use bytes::Bytes;
    use proptest::prelude::*;
    use prost::Message;

    use super::*;
    use crate::PeerNode;

    fn log_ids() -> impl Strategy<Value = LogId> {
        (any::<u64>(), any::<u64>(), any::<u64>())
            .prop_map(|(term, node_id, index)| LogId::new(LeaderId { term, node_id }, index))
    }

    fn votes() -> impl Strategy<Value = Vote> {
        (any::<u64>(), any::<u64>(), any::<bool>()).prop_map(|(term, node_id, committed)| Vote {
            leader_id: LeaderId { term, node_id },
            committed,
        })
    }

    fn memberships() -> impl Strategy<Value = Membership> {
        let voters = || proptest::collection::btree_set(0..9_u64, 1..5);
        (voters(), proptest::option::of(voters()), "[a-z0-9.:]{0,30}").prop_map(
            |(first, second, text)| {
                let configs: Vec<BTreeSet<u64>> = std::iter::once(first).chain(second).collect();
                let nodes: BTreeMap<u64, PeerNode> = (0..9)
                    .map(|ordinal| {
                        let node = PeerNode {
                            name: format!("n{ordinal}"),
                            peer_address: text.clone(),
                            api_address: String::new(),
                            incarnation: text.clone(),
                        };
                        (ordinal, node)
                    })
                    .collect();
                Membership::new(configs, nodes).unwrap()
            },
        )
    }

    fn entries() -> impl Strategy<Value = Entry> {
        let payload = prop_oneof![
            Just(Payload::Blank),
            proptest::collection::vec(any::<u8>(), 0..200)
                .prop_map(|bytes| Payload::Normal(CommandBytes(bytes.into()))),
            memberships().prop_map(Payload::Membership),
        ];
        (log_ids(), payload).prop_map(|(log_id, payload)| Entry { log_id, payload })
    }

    proptest! {
        #[test]
        fn entries_and_votes_decode_to_their_originals(entry in entries(), vote in votes(), log_id in log_ids()) {
            prop_assert_eq!(entry_from_bytes(entry_to_bytes(entry.clone())).unwrap(), entry);
            prop_assert_eq!(vote_from_bytes(vote_to_bytes(&vote)).unwrap(), vote);
            prop_assert_eq!(log_id_from_bytes(log_id_to_bytes(log_id)).unwrap(), log_id);
        }

        #[test]
        fn an_applied_position_comes_back(
            last in proptest::option::of(log_ids()),
            at in proptest::option::of(log_ids()),
            membership in memberships(),
        ) {
            let meta = SnapshotMeta {
                last_log_id: last,
                last_membership: StoredMembership::new(at, membership),
            };
            prop_assert_eq!(applied_from_bytes(applied_to_bytes(&meta)).unwrap(), meta);
        }

        #[test]
        fn an_append_comes_back(
            vote in votes(),
            previous in proptest::option::of(log_ids()),
            entries in proptest::collection::vec(entries(), 0..4),
            commit in proptest::option::of(log_ids()),
        ) {
            let request = AppendEntries {
                vote, prev_log_id: previous, entries, leader_commit: commit,
            };
            let bytes = encode_append(request.clone()).encode_to_vec();
            let back = decode_append(raft::AppendRequest::decode(&*bytes).unwrap()).unwrap();
            prop_assert_eq!(back.vote, request.vote);
            prop_assert_eq!(back.prev_log_id, request.prev_log_id);
            prop_assert_eq!(back.entries, request.entries);
            prop_assert_eq!(back.leader_commit, request.leader_commit);
        }

        #[test]
        fn an_answer_comes_back(log_id in proptest::option::of(log_ids()), vote in votes()) {
            let mut answers: Vec<AppendResult> = vec![
                Ok(log_id),
                Err(AppendError::HigherVote(vote)),
            ];
            answers.extend(log_id.map(|log_id| Err(conflict_at(log_id))));
            for answer in answers {
                prop_assert_eq!(decode_append_result(encode_append_result(&answer)).unwrap(), answer);
            }
        }

        #[test]
        fn no_bytes_make_a_reader_panic(bytes in proptest::collection::vec(any::<u8>(), 0..200)) {
            let bytes = Bytes::from(bytes);
            let _ = entry_from_bytes(bytes.clone());
            let _ = vote_from_bytes(bytes.clone());
            let _ = applied_from_bytes(bytes.clone());
            if let Ok(request) = raft::AppendRequest::decode(bytes.clone()) {
                let _ = decode_append(request);
            }
            if let Ok(response) = raft::AppendResponse::decode(bytes) {
                let _ = decode_append_result(response);
            }
        }
    }

    /// The position of an empty state can be stored, too.
    #[test]
    fn an_empty_position_comes_back() {
        let meta = SnapshotMeta::default();
        assert_eq!(applied_from_bytes(applied_to_bytes(&meta)).unwrap(), meta);
    }

    /// Entry 7 of leader 2 in term 3, as it is in existing logs.
    #[test]
    fn the_entry_format_is_what_it_was() {
        let entry = Entry {
            log_id: LogId::new(
                LeaderId {
                    term: 3,
                    node_id: 2,
                },
                7,
            ),
            payload: Payload::Normal(CommandBytes(Bytes::from_static(b"c"))),
        };
        assert_eq!(
            entry_to_bytes(entry),
            Bytes::from_static(b"\x0a\x08\x0a\x04\x08\x03\x10\x02\x10\x07\x1a\x01c")
        );
    }
}
