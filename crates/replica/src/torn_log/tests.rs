//! One node with a torn log among members that report their votes or do not answer.

use std::sync::Arc;

use futures::stream::{self, StreamExt};

use proto::raft;

use crate::interfaces::{Log as _, MetaKey, Record};
use crate::tests::other_members::{OtherMembers, members};
use crate::tests::sim::disk::{SimDisk, SimState};
use crate::types::{AppendEntries, Entry, LeaderId, LogId, Payload, Vote};
use crate::{Error, RefusedMessage, Replica, ReplicaConfig, wire};

/// A disk with the founding membership and a vote for the first leader, whose log is torn.
async fn torn_disk() -> SimDisk {
    let disk = SimDisk::new(1, 100..200);
    let log = disk.open_log();
    let record = Record {
        index: 0,
        term: 1,
        payload: wire::entry_to_bytes(founding_entry()),
    };
    log.append(vec![record], Box::new(|_| {}));
    let vote = Vote::new_committed(1, 1);
    log.save(MetaKey::Vote, wire::vote_to_bytes(&vote))
        .await
        .unwrap();
    disk.tear();
    disk
}

async fn start_node_three(
    disk: &SimDisk,
    others: OtherMembers,
) -> Result<Replica<SimState>, Error> {
    let log = Arc::new(disk.open_log());
    let state = Arc::new(disk.open_state());
    let config = ReplicaConfig::new(3, 1);
    Replica::start(config, log, state, Arc::new(others)).await
}

fn vote_request(term: u64) -> raft::VoteRequest {
    raft::VoteRequest {
        vote: Some(wire::encode_vote(&Vote::new(term, 1))),
        last_log_id: Some(wire::encode_log_id(log_id_at(term, 9))),
        ..raft::VoteRequest::default()
    }
}

fn log_id_at(term: u64, index: u64) -> LogId {
    LogId::new(LeaderId { term, node_id: 1 }, index)
}

fn founding_entry() -> Entry {
    Entry {
        log_id: log_id_at(1, 0),
        payload: Payload::Membership(members()),
    }
}

fn blank(term: u64, index: u64) -> Entry {
    Entry {
        log_id: log_id_at(term, index),
        payload: Payload::Blank,
    }
}

/// Sends an append request from a leader of `term`, and returns whether the node accepted it.
async fn accepts_append(
    replica: &Replica<SimState>,
    term: u64,
    after: LogId,
    entries: Vec<Entry>,
) -> bool {
    let request = wire::encode_append(AppendEntries {
        vote: Vote::new_committed(term, 1),
        prev_log_id: Some(after),
        entries,
        leader_commit: None,
    });
    let requests = stream::iter([Ok::<_, RefusedMessage>(request)]);
    let mut answers = replica.inbound().append(1, requests);
    let answer = answers.next().await.unwrap().unwrap();
    wire::decode_append_result(answer).unwrap().is_ok()
}

#[tokio::test(start_paused = true)]
async fn a_torn_log_takes_no_part_before_enough_others_say_how_they_have_voted() {
    let disk = torn_disk().await;
    let first = (Vote::new_committed(1, 1), Some(log_id_at(1, 0)));
    for silent in [
        OtherMembers::default(),
        OtherMembers::with_votes([(1, first)]),
    ] {
        let refused = start_node_three(&disk, silent).await;
        assert!(matches!(refused, Err(Error::Unavailable { .. })));
        assert!(disk.is_torn());
    }
}

/// Node 2 was elected in term 2 with the vote that was torn off, and node 1 does not know that.
#[tokio::test(start_paused = true)]
async fn a_torn_log_refuses_the_leader_that_its_lost_vote_has_deposed() {
    let disk = torn_disk().await;
    let deposed = (Vote::new_committed(1, 1), Some(log_id_at(1, 5)));
    let newer = (Vote::new_committed(2, 2), Some(log_id_at(1, 0)));
    let others = OtherMembers::with_votes([(1, deposed), (2, newer)]);
    let replica = start_node_three(&disk, others).await.unwrap();
    assert!(!accepts_append(&replica, 1, log_id_at(1, 0), vec![blank(1, 1)]).await);
    assert!(accepts_append(&replica, 3, log_id_at(1, 0), vec![blank(3, 1)]).await);
    replica.shutdown().await;
}

#[tokio::test(start_paused = true)]
async fn a_torn_log_does_not_vote_before_it_goes_as_far_as_the_leaders() {
    let disk = torn_disk().await;
    let leader = (Vote::new_committed(2, 1), Some(log_id_at(2, 2)));
    let follower = (Vote::new_committed(2, 1), Some(log_id_at(2, 1)));
    let others = OtherMembers::with_votes([(1, leader), (2, follower)]);
    let replica = start_node_three(&disk, others).await.unwrap();
    let inbound = replica.inbound();
    assert_eq!(
        inbound.vote(1, vote_request(1)).await,
        Err(RefusedMessage::TornLog)
    );
    // One entry of the leader is not enough: this node may have acknowledged the later ones, too.
    assert!(accepts_append(&replica, 2, log_id_at(1, 0), vec![blank(2, 1)]).await);
    tokio::time::sleep(std::time::Duration::from_secs(1)).await;
    assert_eq!(
        inbound.pre_vote(1, vote_request(3)).await,
        Err(RefusedMessage::TornLog)
    );
    assert!(accepts_append(&replica, 2, log_id_at(2, 1), vec![blank(2, 2)]).await);
    while inbound.vote(1, vote_request(3)).await == Err(RefusedMessage::TornLog) {
        tokio::task::yield_now().await;
    }
    assert!(
        !disk.is_torn(),
        "the next start must find the log recovered"
    );
    assert!(matches!(
        replica.linearize_read().await,
        Err(Error::NotLeader { .. })
    ));
    replica.shutdown().await;
}

#[tokio::test(start_paused = true)]
async fn a_torn_log_may_be_accepted_by_a_person() {
    let disk = torn_disk().await;
    let log = Arc::new(disk.open_log());
    let state = Arc::new(disk.open_state());
    let mut config = ReplicaConfig::new(3, 1);
    config.accept_torn_log = true;
    let replica = Replica::start(config, log, state, Arc::new(OtherMembers::default()))
        .await
        .unwrap();
    assert!(replica.inbound().vote(1, vote_request(1)).await.is_ok());
    assert!(!disk.is_torn());
    replica.shutdown().await;
}

#[tokio::test(start_paused = true)]
async fn an_orderly_end_is_no_failure() {
    let disk = SimDisk::new(1, 100..200);
    let replica = start_node_three(&disk, OtherMembers::default())
        .await
        .unwrap();
    let watching = replica.clone();
    let failed = tokio::spawn(async move { watching.wait_for_failure().await });
    replica.shutdown().await;
    let waited = tokio::time::timeout(std::time::Duration::from_mins(1), failed).await;
    assert!(waited.is_err(), "{waited:?}");
}
