//! What the sender of a snapshot may rely on, whatever happens to its call.

use std::sync::Arc;
use std::time::Duration;

use futures::stream::{self, StreamExt};
use tokio::time::{sleep, timeout};

use super::IncomingSnapshots;
use crate::config::BlockingExecutor;
use crate::tests::other_members::{OtherMembers, members, snapshot_up_to};
use crate::tests::sim::disk::SimDisk;
use crate::tests::suite;
use crate::types::{AppendEntries, Entry, LeaderId, LogId, Payload, Vote};
use crate::{RefusedMessage, Replica, ReplicaConfig, wire};

/// A disk that needs a tenth of a second for each write.
fn slow_disk() -> SimDisk {
    SimDisk::new(1, 100_000..100_001)
}

fn config() -> ReplicaConfig {
    let mut config = ReplicaConfig::new(3, 1);
    config.executor = BlockingExecutor::InPlace;
    config
}

fn log_id_at(term: u64, index: u64) -> LogId {
    LogId::new(LeaderId { term, node_id: 1 }, index)
}

#[tokio::test]
async fn a_node_that_sends_its_snapshot_anew_takes_the_place_of_what_it_gave_up() {
    let receiving = IncomingSnapshots::default();
    let first = receiving.begin(1).unwrap();
    let slot_guard = receiving.slot.lock().await;
    assert!(receiving.begin(2).is_none(), "another is under way");
    let _second = receiving.begin(1).unwrap();
    first.notified().await;
    drop(slot_guard);
    assert!(receiving.begin(2).is_some(), "nothing is under way");
}

/// Consensus first saves the leader's vote, which takes this disk a while. By then the call has
/// been dropped, as happens when the sender's connection breaks, and the sender has started the
/// same snapshot again.
#[tokio::test(start_paused = true)]
async fn a_snapshot_is_installed_although_its_sender_has_gone_and_sends_it_again() {
    let ours = tempfile::tempdir().unwrap();
    let theirs = tempfile::tempdir().unwrap();
    let (_, state) = suite::open_rocks(ours.path());
    let log = Arc::new(slow_disk().open_log());
    let replica = Replica::start(
        config(),
        log,
        Arc::new(state),
        Arc::new(OtherMembers::default()),
    );
    let replica = replica.await.unwrap();
    let vote = Vote::new_committed(2, 1);
    let (_, theirs) = suite::open_rocks(theirs.path());
    let frames = snapshot_up_to(&theirs, Some(&vote), log_id_at(2, 9));
    let frames: Vec<_> = frames.collect().await;
    let send = |pause: Duration| {
        let slowly = move |frame| async move {
            sleep(pause).await;
            Ok::<_, RefusedMessage>(frame)
        };
        let frames = stream::iter(frames.clone()).then(slowly);
        let inbound = replica.inbound();
        async move { inbound.snapshot(1, frames).await }
    };
    let broken_off = timeout(Duration::from_millis(20), send(Duration::ZERO)).await;
    assert!(broken_off.is_err(), "{broken_off:?}");
    let answer = send(Duration::from_millis(10)).await.unwrap();
    assert_eq!(wire::decode_vote(answer.vote).unwrap(), vote);
    replica
        .wait_for_status(|status| status.applied_index == Some(9))
        .await;
    assert_eq!(replica.status().failure, None);
    replica.shutdown().await;
}

/// The entries that the snapshot covers are committed, but their write has not ended. A leader
/// whose snapshot is answered relies on them being on disk.
#[tokio::test(start_paused = true)]
async fn an_answered_snapshot_is_on_this_nodes_disk() {
    let disk = slow_disk();
    let log = Arc::new(disk.open_log());
    let state = Arc::new(disk.open_state());
    let replica = Replica::start(config(), log, state, Arc::new(OtherMembers::default()));
    let replica = replica.await.unwrap();
    let vote = Vote::new_committed(2, 1);
    let entry = |log_id, payload| Entry { log_id, payload };
    let request = wire::encode_append(AppendEntries {
        vote,
        prev_log_id: None,
        entries: vec![
            entry(log_id_at(1, 0), Payload::Membership(members())),
            entry(log_id_at(2, 1), Payload::Blank),
        ],
        leader_commit: Some(log_id_at(2, 1)),
    });
    let requests = stream::iter([Ok::<_, RefusedMessage>(request)]);
    let appending = tokio::spawn(replica.inbound().append(1, requests).collect::<Vec<_>>());
    replica
        .wait_for_status(|status| status.committed_index == Some(1))
        .await;
    assert_eq!(disk.durable_index(), None, "nothing is written yet");
    let theirs = SimDisk::new(2, 0..1).open_state();
    let frames = snapshot_up_to(&theirs, Some(&vote), log_id_at(2, 1)).map(Ok::<_, RefusedMessage>);
    replica.inbound().snapshot(1, frames).await.unwrap();
    assert_eq!(disk.durable_index(), Some(1));
    assert!(appending.await.unwrap().iter().all(Result::is_ok));
    replica.shutdown().await;
}

#[tokio::test(start_paused = true)]
async fn an_earlier_leader_that_sends_a_snapshot_is_told_at_once_that_there_is_another() {
    let disk = slow_disk();
    let log = Arc::new(disk.open_log());
    let state = Arc::new(disk.open_state());
    let replica = Replica::start(config(), log, state, Arc::new(OtherMembers::default()));
    let replica = replica.await.unwrap();
    let send = |vote: Vote, last| {
        let theirs = SimDisk::new(2, 0..1).open_state();
        let frames = snapshot_up_to(&theirs, Some(&vote), last).map(Ok::<_, RefusedMessage>);
        let inbound = replica.inbound();
        async move {
            let answer = timeout(Duration::from_secs(1), inbound.snapshot(1, frames)).await;
            wire::decode_vote(answer.unwrap().unwrap().vote).unwrap()
        }
    };
    let earlier = Vote::new_committed(2, 1);
    let newer = Vote::new_committed(3, 1);
    assert_eq!(send(newer, log_id_at(2, 9)).await, newer);
    assert_eq!(send(earlier, log_id_at(2, 20)).await, newer);
    replica.shutdown().await;
}
